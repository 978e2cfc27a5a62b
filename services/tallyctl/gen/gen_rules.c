/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Generates the additional reference data of `tallyctl gen --leads`: working hours, deadlines,
 * round-robin queues, protection terms and targets.
 */
#include <inttypes.h>

#include "common/base/timestamp.h"
#include "services/tallyctl/gen/gen_company.h"

#define MONTHLY_TARGET 500000000
#define MONTHLY_LEADS 100

static const char fixed[] =
	"{\"kind\": \"calendar\", \"calendar_id\": \"all\", \"weekdays\": [1, 2, 3, 4, 5, 6, 7], "
	"\"from\": 540, \"to\": 1260},\n"
	"{\"kind\": \"deadline\", \"deadline_id\": \"assign\", \"minutes\": 5},\n"
	"{\"kind\": \"deadline\", \"deadline_id\": \"accept\", \"minutes\": 30},\n"
	"{\"kind\": \"deadline\", \"deadline_id\": \"touch\", \"minutes\": 120},\n"
	"{\"kind\": \"deadline\", \"deadline_id\": \"follow\", \"days\": 15},\n"
	"{\"kind\": \"deadline\", \"deadline_id\": \"reply\", \"minutes\": 480},\n"
	"{\"kind\": \"deadline\", \"deadline_id\": \"resolve\", \"days\": 15},\n"
	"{\"kind\": \"protection\", \"protection_id\": \"all\", \"days\": 7, \"extension_days\": "
	"7, "
	"\"own_days\": 30},\n"
	"{\"kind\": \"routing\", \"routing_id\": \"all\", \"rows\": [\n"
	" {\"rota_id\": \"online\", \"channel_id\": \"live\"},\n"
	" {\"rota_id\": \"fair\", \"channel_id\": \"tmall\", \"campaign_id\": "
	"\"wedding-fair\"}]},\n";

/* The two queues have no member in common. */
static void put_rota(const struct gen_company *c, const char *id, unsigned first, struct buf *out)
{
	buf_printf(out, "{\"kind\": \"rota\", \"rota_id\": \"%s\", \"members\": [", id);
	for (unsigned n = first; n < c->people; n += GEN_ROTA_STEP)
		buf_printf(out, "%s\"%s\"", n > first ? ", " : "", c->person[n].id);
	buf_put_lit(out, "]},\n");
}

static void put_target(const struct gen_company *c, const char *measure, int64_t monthly,
                       struct buf *out)
{
	buf_printf(out, "{\"measure\": \"%s\", \"year\": %.4s, \"months\": [", measure,
	           DATE_TEXT(c->books->first_day));
	for (unsigned month = 0; month < 12; month++)
		buf_printf(out, "%s%" PRId64, month ? ", " : "", monthly);
	buf_put_lit(out, "]}");
}

void gen_rules_write(const struct gen_company *c, struct buf *out)
{
	buf_put(out, str_of(fixed, sizeof(fixed) - 1));
	put_rota(c, "online", 0, out);
	put_rota(c, "fair", 1, out);
	buf_put_lit(out, "{\"kind\": \"target\", \"target_id\": \"company:all\", \"rows\": [\n ");
	put_target(c, "collected", MONTHLY_TARGET, out);
	buf_put_lit(out, ",\n ");
	put_target(c, "leads", MONTHLY_LEADS, out);
	buf_put_lit(out, "]},\n");
}
