/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Failures end here: their words go to stderr once, as a line for people before
 * the worker runs and as a log line after that.
 */
#include "common/host/host.h"

#include <stdio.h>

#include "common/host/command_line.h"
#include "common/host/describe.h"
#include "common/host/live.h"
#include "common/host/version.h"

const struct flag host_flags[] = {
	{ "--describe", NULL, "print the worker's inputs, entities and outputs" },
	{ .name = NULL },
};

static void help(const struct worker *worker, struct buf *out)
{
	buf_printf(out, "tally-%s: %s\n\nusage: tally-%s [OPTION]...\n\nOptions:\n", worker->name,
	           worker->words, worker->name);
	args_help(host_flags, out);
	command_line_help(out);
}

/* What needs no configuration. */
static struct rc answer(const struct worker *worker, const struct command_line *line)
{
	SCOPED_BUF(out);

	if (line->help)
		help(worker, &out);
	else if (line->version)
		buf_printf(&out, "tally-%s " TALLY_VERSION "\n", worker->name);
	else if (line->json)
		describe_json(worker, &out);
	else
		describe_text(worker, &out);
	return command_line_print(buf_str(&out));
}

static struct rc run(const struct worker *worker, const struct command_line *line)
{
	static struct config config; /* large */
	bool answered;
	struct rc rc = command_line_config(line, &config, &answered);

	if (rc_ok(rc) && !answered) {
		command_line_start_log(&config, worker->name);
		rc = worker_validate(workers);
		if (rc_ok(rc))
			rc = live_run(worker, &config);
	}
	config_release(&config);
	return rc;
}

int host_main(const struct worker *worker, int argc, char **argv)
{
	static struct command_line line; /* large */
	const char *describe = NULL;
	struct rc rc;

	command_line_init(&line);
	rc = command_line_read(&line, host_flags, argc, argv, &describe);
	if (rc_ok(rc))
		rc = line.help || line.version || describe ? answer(worker, &line)
		                                           : run(worker, &line);
	if (!rc_ok(rc))
		fprintf(stderr, "tally-%s: %s\n", worker->name, rc_text());
	command_line_release(&line);
	return rc_exit_status(rc);
}
