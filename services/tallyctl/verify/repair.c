/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tallyctl repair: sets K where it is lost (the group expired), was moved by hand
 * or has metadata that are not ours.
 *
 * All shards are planned (repair_plan.c) and proved (repair_proof.c) before any is changed,
 * and nothing is changed if one of them is refused.
 */
#include <inttypes.h>

#include "common/adapters/kafka/kafka_settings.h"
#include "common/host/connection.h"
#include "common/host/json.h"
#include "services/office/integrity/halt_reason.h"
#include "services/office/integrity/verify/repair.h"
#include "services/tallyctl/command.h"
#include "services/tallyctl/topics/group_rename.h"
#include "services/tallyctl/topics/topic_owner.h"
#include "services/tallyctl/verify/verify_progress.h"

struct repair {
	struct invocation *invocation;
	struct verify verify; /* Owns the session. */
	struct difference first_difference;
	int64_t origin;              /* -1: not said */
	int64_t only;                /* partition; -1: all */
	const struct worker *worker; /* NULL: all */
	bool yes;
	struct json j;
	struct worker_plan plans[FLEETS_MOST];
	unsigned plan_count;
	unsigned set, refused;
	char cluster_id[KAFKA_CLUSTER_ID_BYTES];
	struct buf running; /* names of the workers that must be stopped */
};

/* ---- looking ----------------------------------------------------------- */

static bool is_selected(const struct repair *r, const struct worker_plan *plan)
{
	return !r->worker || r->worker == plan->fleet->worker;
}

/* Redis is read first, so that a running worker never appears to be ahead of its log. */
static struct rc read_shards(struct session *session, struct worker_plan *plan)
{
	const struct fleet *fleet = plan->fleet;
	struct meta_row *rows =
		arena_alloc(session->memory, (size_t)fleet->partitions * sizeof(*rows));

	TRY(kafka_cluster_members(session->cluster, fleet->group, &plan->members));
	TRY(redis_admin_metas(session->redis, str_from_c(fleet->worker->topic), fleet->partitions,
	                      rows));
	return repair_read_shards(session, plan, rows);
}

/* ---- judging ----------------------------------------------------------- */

/* What Redis has says nothing of our shard then. */
static bool is_of_others(const struct repair *r, const struct fleet *fleet,
                         const struct shard_plan *s)
{
	char log[LOG_NAME_BYTES];

	connection_log_name(r->cluster_id, fleet->group, fleet->topic, log);
	return s->redis.log[0] && strcmp(s->redis.log, log) != 0;
}

static const char *others_words(const struct repair *r, const struct shard_plan *s)
{
	return arena_printf(r->verify.session->memory,
	                    "redis.prefix \"%s\" is used by another installation (%s): set "
	                    "redis.prefix, group.prefix and topic.prefix as for the workers",
	                    r->verify.session->config->redis_prefix, s->redis.log)
	        .ptr;
}

/* Applies to every shard, also of workers that are running or not selected. */
static struct rc check_log(struct repair *r, const struct worker_plan *plan, struct shard_plan *s)
{
	const struct fleet *fleet = plan->fleet;

	if (is_of_others(r, fleet, s))
		return repair_refuse(s, others_words(r, s));
	if (plan->damage.kind > DAMAGED_STATE)
		return repair_refuse(s, plan->damage.message.ptr);
	if (s->before.exists && str_starts(s->before.metadata, STR(CURSOR_RESTORING)))
		return repair_refuse(s, "a restore is incomplete: run tallyctl restore again");
	if (s->identity.diverged)
		return repair_refuse(
			s, "Kafka is older than Redis, which contains records that are not "
			   "in the log: " LOG_DIVERGED_REMEDY);
	return OK;
}

/* Nothing was ever put out, kept or committed. */
static bool is_new(const struct repair *r)
{
	for (const struct worker_plan *plan = r->plans; plan < r->plans + r->plan_count; plan++)
		for (int32_t p = 0; p < plan->fleet->partitions; p++)
			if (plan->shards[p].before.exists || plan->shards[p].redis.exists ||
			    plan->shards[p].evidence->cause >= 0)
				return false;
	return true;
}

static bool is_compacted(struct session *session, const char *topic)
{
	static const char *const name = "cleanup.policy";
	struct str policy;

	return rc_ok(kafka_cluster_topic_configs(session->cluster, topic, &name, 1, session->memory,
	                                         &policy)) &&
	       kafka_policy_compacts(policy.ptr);
}

static struct str halt_reason_at(const struct worker_plan *plan, const struct shard_plan *s,
                                 int64_t offset, struct str metadata, struct arena *arena)
{
	struct progress_row row = { .fleet = plan->fleet,
		                    .partition = s->partition,
		                    .log_start = s->log.start,
		                    .log_end = s->log.end,
		                    .output_cursor = offset,
		                    .metadata = metadata,
		                    .meta = s->redis };

	return halt_reason(&row, arena);
}

static bool has_halted_shard(const struct worker_plan *plan, struct arena *arena)
{
	FOR_EACH_N (const struct shard_plan, s, plan->shards, plan->fleet->partitions)
		if (!s->before.exists ||
		    halt_reason_at(plan, s, s->before.offset, s->before.metadata, arena).len)
			return true;
	return false;
}

/* Refuses the shards that would stay halted with their planned offsets. */
static void check_resumption(struct repair *r, struct worker_plan *plan)
{
	struct session *session = r->verify.session;
	struct committed *offsets = repair_proposal(plan, session->memory);
	bool compacted = is_compacted(session, plan->fleet->topic);

	FOR_EACH_N (struct shard_plan, s, plan->shards, plan->fleet->partitions) {
		struct str reason = halt_reason_at(plan, s, s->cursor,
		                                   offsets[s->partition].metadata, session->memory);

		if (!reason.len && compacted)
			reason = STR(
				"the input topic's cleanup.policy is not delete: set it to delete");
		if (reason.len && s->finding != FINDING_REFUSED &&
		    (r->only < 0 || r->only == s->partition)) {
			s->finding = FINDING_REFUSED;
			s->reason = reason.ptr;
		}
	}
}

static struct rc plan_worker(struct repair *r, struct worker_plan *plan, bool fresh)
{
	const struct fleet *fleet = plan->fleet;

	for (int32_t p = 0; p < fleet->partitions; p++)
		TRY(check_log(r, plan, &plan->shards[p]));
	if (plan->members || !is_selected(r, plan))
		return OK;
	for (int32_t p = 0; p < fleet->partitions; p++)
		TRY(fresh ? repair_refuse(
				    &plan->shards[p],
				    "no state or outputs of any worker found: a new installation "
				    "starts with tallyctl topics create")
		          : repair_plan_shard(&r->verify, fleet, &plan->shards[p],
		                              r->only < 0 || r->only == p ? r->origin : 0));
	check_resumption(r, plan);
	return repair_prove(&r->verify, plan);
}

static struct rc plan_all(struct repair *r)
{
	struct session *session = r->verify.session;
	struct fleet *fleets = r->verify.fleets;
	struct damage_report damage[FLEETS_MOST], worst = { 0 };

	if (r->worker) /* Fails if the installation lacks this worker. */
		TRY(session_fleet(session, r->worker, fleets));
	TRY(session_fleets(session, NULL, fleets, &r->plan_count));
	TRY(damage_find_each(session, fleets, r->plan_count, DAMAGE_IN_REFERENCE | DAMAGE_IN_REDIS,
	                     damage));
	for (unsigned i = 0; i < r->plan_count; i++) {
		r->plans[i].fleet = &fleets[i];
		r->plans[i].damage = damage[i];
		if (damage[i].kind > worst.kind)
			worst = damage[i];
		if (is_selected(r, &r->plans[i]) && r->only >= fleets[i].partitions)
			return rc_fail(RC_USAGE,
			               "--partition %" PRId64 ": %s has %" PRId32 " partitions",
			               r->only, fleets[i].topic, fleets[i].partitions);
		TRY(read_shards(session, &r->plans[i]));
	}
	for (unsigned i = 0; i < r->plan_count; i++)
		if (is_new(r) || (is_selected(r, &r->plans[i]) && !r->plans[i].members))
			TRY(outputs_read(session, &fleets[i], r->plans[i].evidence));
	TRY(reference_read(session, r->verify.reference));
	for (unsigned i = 0; i < r->plan_count; i++) {
		TRY(plan_worker(r, &r->plans[i], is_new(r)));
		TRY(repair_explain_refusals(session, &r->plans[i], worst));
	}
	return OK;
}

/* ---- saying ------------------------------------------------------------ */

static void say_text(const struct fleet *fleet, const struct shard_plan *s, struct buf *out)
{
	buf_printf(out, "%s: %s/%" PRId32 ": ", fleet->worker->name, fleet->topic, s->partition);
	if (s->finding == FINDING_FINE) {
		buf_printf(out, "ok, committed offset %" PRId64 "\n", s->before.offset);
		return;
	}
	if (s->finding == FINDING_REFUSED) {
		buf_printf(out, "cannot be repaired: %s\n", s->reason);
		return;
	}
	buf_printf(out, "%s; set it to %" PRId64, s->reason, s->cursor);
	if (s->before.exists)
		buf_printf(out, " (now %" PRId64 ")", s->before.offset);
	buf_printf(out,
	           ". Earlier records will not be published again; the %" PRId64
	           " offsets from there on will be processed\n",
	           s->log.end - s->cursor);
}

static void say_json(const struct fleet *fleet, const struct shard_plan *s, struct json *j)
{
	static const char *const words[] = { "fine", "set", "refused" };

	json_open(j, '{');
	json_put_text(j, "worker", fleet->worker->name);
	json_put_text(j, "topic", fleet->topic);
	json_put_i64(j, "partition", s->partition);
	json_put_text(j, "finding", words[s->finding]);
	json_put_text(j, "words", s->reason);
	json_put_i64(j, "before", s->before.exists ? s->before.offset : -1);
	json_put_i64(j, "input_cursor", s->redis.cursor);
	if (s->finding == FINDING_SET) {
		json_put_i64(j, "output_cursor", s->cursor);
		json_put_i64(j, "output_number", (int64_t)s->metadata.output_number);
	}
	json_close(j, '}');
}

/* ---- doing ------------------------------------------------------------- */

static struct rc apply(struct repair *r, const struct worker_plan *plan)
{
	const struct fleet *fleet = plan->fleet;
	struct committed *cursors = repair_proposal(plan, r->verify.session->memory);

	for (int32_t p = 0; p < fleet->partitions; p++)
		cursors[p].exists =
			plan->shards[p].finding == FINDING_SET && (r->only < 0 || p == r->only);
	TRY(audit_start(r->verify.session->audit));
	return kafka_cluster_commit(r->verify.session->cluster, fleet->group, fleet->topic,
	                            fleet->partitions, cursors);
}

/* Processes at work would go on from where they are; so their worker is left alone. That is a
 * failure only if the worker was named or needs a repair. */
static void leave_alone(struct repair *r, const struct worker_plan *plan)
{
	const struct fleet *fleet = plan->fleet;
	unsigned members = plan->members;

	if (r->worker || has_halted_shard(plan, r->invocation->memory))
		buf_printf(&r->running, "%s%s", r->running.len ? ", " : "", fleet->worker->name);
	if (r->invocation->json) {
		json_open(&r->j, '{');
		json_put_text(&r->j, "worker", fleet->worker->name);
		json_put_text(&r->j, "finding", "running");
		json_put_i64(&r->j, "members", members);
		json_close(&r->j, '}');
	} else {
		buf_printf(r->invocation->out, "%s: left alone, its group has %u members\n",
		           fleet->worker->name, members);
	}
}

/* A refused shard is reported even if it was not selected, because it stops the repair. */
static void report(struct repair *r, const struct worker_plan *plan)
{
	bool selected = is_selected(r, plan);

	if (selected && plan->members)
		leave_alone(r, plan);
	for (int32_t p = 0; p < plan->fleet->partitions; p++) {
		const struct shard_plan *s = &plan->shards[p];

		if (s->finding != FINDING_REFUSED &&
		    (!selected || plan->members || (r->only >= 0 && p != r->only)))
			continue;
		r->set += s->finding == FINDING_SET;
		r->refused += s->finding == FINDING_REFUSED;
		if (r->invocation->json)
			say_json(plan->fleet, s, &r->j);
		else
			say_text(plan->fleet, s, r->invocation->out);
	}
}

static void say_end(struct repair *r)
{
	struct buf *out = r->invocation->out;

	if (r->invocation->json) {
		json_close(&r->j, ']');
		json_put_i64(&r->j, "to_set", r->set);
		json_put_i64(&r->j, "refused", r->refused);
		json_put_bool(&r->j, "done", r->yes && !r->refused);
		json_end(&r->j);
	} else if (r->set == 0 && r->refused == 0 && r->running.len == 0) {
		buf_put_lit(out, "nothing to repair\n");
	} else if (r->set && !r->refused) {
		buf_printf(out,
		           r->yes ? "%u repaired\n"
		                  : "%u to repair; nothing was changed: apply with --yes\n",
		           r->set);
	}
}

static struct rc repair(struct repair *r)
{
	struct invocation *invocation = r->invocation;
	const char *old_prefix = invocation_text(invocation, "--rename-from");
	struct topic_owner owner;

	TRY(invocation_no_words(invocation));
	TRY(invocation_int(invocation, "--origin", 0, INT64_MAX, -1, &r->origin));
	TRY(invocation_int(invocation, "--partition", 0, INT32_MAX, -1, &r->only));
	r->yes = invocation_has(invocation, "--yes");
	TRY(invocation_worker(invocation, &r->worker));
	if (old_prefix)
		return group_rename(invocation, old_prefix, r->yes);
	TRY(topic_owner_find(invocation->session, &owner));
	TRY(topic_owner_check(invocation->session, owner));
	TRY(topic_owner_declare(invocation->session));
	r->verify.session = invocation->session;
	TRY(kafka_cluster_id(r->verify.session->cluster, r->cluster_id));
	TRY(plan_all(r));
	if (invocation->json) {
		json_open(&r->j, '{');
		json_put_open(&r->j, "shards", '[');
	}
	for (unsigned i = 0; i < r->plan_count; i++)
		report(r, &r->plans[i]);
	for (unsigned i = 0; r->yes && !r->refused && i < r->plan_count; i++)
		TRY(apply(r, &r->plans[i]));
	say_end(r);
	if (r->refused)
		return rc_fail(RC_REFUSED, "%u shards cannot be repaired, so nothing was changed",
		               r->refused);
	if (r->running.len)
		return rc_fail(RC_REFUSED,
		               "the groups of these workers have members: %.*s; stop all their "
		               "processes, then run it again",
		               STR_ARG(buf_str(&r->running)));
	return OK;
}

const struct flag repair_flags[] = {
	{ "--worker", "NAME", "only this worker" },
	{ "--partition", "P", "only this shard" },
	{ "--origin", "OFFSET",
	  "offset at which the shard started, if it is not 0 and cannot be determined" },
	{ "--rename-from", "PREFIX",
	  "move the offsets from this group.prefix to the configured one; workers with the old "
	  "prefix then halt" },
	{ "--yes", NULL, "apply the changes instead of previewing them" },
	NO_FLAGS,
};

struct rc command_repair(struct invocation *invocation)
{
	struct repair r = { .invocation = invocation,
		            .j = json_to(invocation->out),
		            .running.arena = invocation->memory };
	struct rc rc;

	r.verify = (struct verify){ .name = "repair",
		                    .show_progress = verify_print_progress,
		                    .reference = reference_store_new(),
		                    .memory_bytes = (size_t)VERIFY_MEMORY_MB << 20,
		                    .list_most = 1,
		                    .differences = &r.first_difference };
	rc = repair(&r);
	if (!rc_ok(rc) && r.refused == 0 && r.running.len == 0)
		buf_clear(invocation->out); /* half an answer is none */
	reference_store_free(r.verify.reference);
	return rc;
}
