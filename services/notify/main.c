/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command line of tally-notify. notifier.h describes how the service works.
 */
#include <signal.h>
#include <stdio.h>

#include "common/adapters/system_clock.h"
#include "common/host/command_line.h"
#include "common/host/version.h"
#include "services/notify/flags.h"
#include "services/notify/protocol.h"
#include "services/notify/service.h"

static struct rc print_help(struct arena *arena)
{
	struct buf out = { .arena = arena };

	buf_put_lit(&out, "tally-notify: deliver alerts to Alertmanager, webhooks and chats\n\n"
	                  "usage: tally-notify --notify-file FILE [OPTION]...\n\nOptions:\n");
	args_help(notifier_flags, &out);
	command_line_help(&out);
	return command_line_print(buf_str(&out));
}

static struct rc send_test(const struct destination *d, bool json, struct arena *arena)
{
	struct notification test = {
		.kind = NOTIFICATION_TEST,
		.title = PHRASE(d->language, arena, "test", str_from_c(d->name)),
		.at_ms = system_wall_ms(),
		.details = STR(""),
		.link = arena_printf(arena, "%s/#/alerts", d->dashboard_url),
	};
	struct notification_batch batch = { d, &test, .wall_ms = system_wall_ms(), .arena = arena };
	struct retry_advice advice;
	struct http_post request;

	protocol_build_request(&batch, &request);
	TRY(rc_within(protocol_send(d->protocol, &request, arena, &advice),
	              "%s did not accept the test message", d->name));
	return command_line_print(
		json ? STR("{\"delivered\":true}\n")
		     : arena_printf(arena, "%s accepted the test message\n", d->name));
}

static struct rc run(struct command_line *line, struct config *config, const char *test_name)
{
	bool check_only = line->check_config, printed;
	struct destination_list destinations;

	/* The configuration is not reported as valid before the destinations have been checked. */
	line->check_config = false;
	TRY(command_line_config(line, config, &printed));
	if (printed)
		return OK;
	if (!http_url_is_valid(config->dashboard_url))
		return rc_fail(RC_CONFIG,
		               "dashboard.url must be an http:// or https:// URL without #");
	TRY(destinations_read(config->notify_file, config->dashboard_url, &line->memory,
	                      &destinations));
	command_line_start_log(config, "notify");
	if (check_only)
		return command_line_print(line->json ? STR("{\"valid\":true}\n")
		                                     : STR("the configuration is valid\n"));
	if (!test_name)
		return notifier_service_run(config, destinations);
	for (unsigned i = 0; i < destinations.count; i++)
		if (strcmp(destinations.items[i].name, test_name) == 0)
			return send_test(&destinations.items[i], line->json, &line->memory);
	return rc_fail(RC_USAGE, "--test: %s has no destination named %s", config->notify_file,
	               test_name);
}

static struct rc run_command_line(struct command_line *line, int argc, char **argv)
{
	static struct config config;
	const char *test_name = NULL;
	struct rc rc;

	TRY(command_line_read(line, notifier_flags, argc, argv, &test_name));
	if (line->help)
		return print_help(&line->memory);
	if (line->version)
		return command_line_print(STR("tally-notify " TALLY_VERSION "\n"));
	TRY(http_post_init());
	rc = run(line, &config, test_name);
	config_release(&config);
	http_post_cleanup();
	return rc;
}

int main(int argc, char **argv)
{
	static struct command_line line;
	struct rc rc;

	signal(SIGPIPE, SIG_IGN);
	command_line_init(&line);
	rc = run_command_line(&line, argc, argv);
	if (!rc_ok(rc))
		fprintf(stderr, "tally-notify: %s\n", rc_text());
	command_line_release(&line);
	return rc_exit_status(rc);
}
