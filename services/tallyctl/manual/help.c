/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/manual/help.h"

#include "common/host/command_line.h"
#include "common/host/wrap.h"

#define SUMMARY_COLUMN 21
/* Fewer shared options are easier to read in place than through a link. */
#define SHARED_OPTIONS_MIN 3

static const char *const group_titles[COMMAND_GROUPS] = {
	[COMMANDS_SETUP] = "Setup and reference data",
	[COMMANDS_EVENTS] = "Events and dead letters",
	[COMMANDS_PAYROLL] = "Commissions and payroll",
	[COMMANDS_SALES] = "Alerts, campaigns and links",
	[COMMANDS_AUDIT] = "Auditing",
	[COMMANDS_MONITORING] = "Monitoring",
	[COMMANDS_MAINTENANCE] = "Maintenance",
};

static void put_usage(const struct command *command, struct buf *out)
{
	buf_printf(out, "tallyctl %s", command->name);
	if (command->required)
		buf_printf(out, " %s", command->required);
	buf_printf(out, " [OPTION]...%s%s\n", *command->arguments ? " " : "", command->arguments);
}

/* ---- terminal ---- */

void help_overview(const char *prefix, struct buf *out)
{
	enum command_group group = COMMAND_GROUPS;

	buf_put_lit(out, "tallyctl: administer Tallyworks\n\n"
	                 "usage: tallyctl COMMAND [OPTION]... [ARGUMENT]...\n");
	for (const struct command *command = commands; command->name; command++) {
		if (prefix && !str_starts(str_from_c(command->name), str_from_c(prefix)))
			continue;
		if (command->group != group)
			buf_printf(out, "\n%s:\n", group_titles[command->group]);
		group = command->group;
		buf_printf(out, "  %s", command->name);
		wrap_text(out, SUMMARY_COLUMN, command->words);
	}
	buf_put_lit(out, "\nOptions:\n");
	args_help(command_line_flags, out);
	buf_put_lit(out, "\nRun 'tallyctl help COMMAND' for a command's options and an example.\n"
	                 "Run 'tallyctl help settings' for --brokers and the other settings.\n");
}

void help_command(const struct command *command, struct buf *out)
{
	buf_printf(out, "tallyctl %s: %s\n\nusage: ", command->name, command->words);
	put_usage(command, out);
	buf_put_char(out, '\n');
	wrap_text(out, 0, command->description);
	if (command->irreversible) {
		buf_put_lit(out, "\nIrreversible:");
		wrap_text(out, 0, command->irreversible);
	}
	if (command->required)
		buf_printf(out, "\nRequired: %s\n", command->required);
	buf_printf(out, "\nExample:\n  %s\n\nOptions:\n", command->example);
	args_help(command->flags, out);
	args_help(command_line_flags, out);
	buf_put_lit(out, "\nRun 'tallyctl help settings' for --brokers and the other settings.\n");
}

/* ---- Markdown ---- */

static void put_escaped(const char *text, struct buf *out)
{
	for (; *text; text++) {
		if (strchr("|<*", *text))
			buf_put_char(out, '\\');
		buf_put_char(out, *text);
	}
}

static bool has_option(const struct command *command, const struct flag *option)
{
	for (const struct flag *flag = command->flags; flag->name; flag++)
		if (strcmp(flag->name, option->name) == 0 &&
		    strcmp(flag->words, option->words) == 0)
			return true;
	return false;
}

/* Such an option is accepted only so that scripts for earlier releases still run. */
static bool is_obsolete(const struct flag *flag)
{
	return str_starts(str_from_c(flag->words), STR("has no effect")) ||
	       strcmp(flag->words, "accepted without effect") == 0;
}

/* Omits the options that the `similar` command has too, unless it is NULL. */
static void put_option_table(const struct flag *flags, const struct command *similar,
                             struct buf *out)
{
	unsigned rows = 0;

	for (; flags->name; flags++) {
		if (is_obsolete(flags) || (similar && has_option(similar, flags)))
			continue;
		if (rows++ == 0)
			buf_put_lit(out, "\n| Option | Meaning |\n|---|---|\n");
		buf_printf(out, "| `%s%s", flags->name, flags->value_name ? " " : "");
		put_escaped(flags->value_name ? flags->value_name : "", out);
		buf_put_lit(out, "` | ");
		put_escaped(flags->words, out);
		buf_put_lit(out, " |\n");
	}
}

static void put_link(const struct command *command, struct buf *out)
{
	buf_printf(out, "[%s](#", command->name);
	for (const char *c = command->name; *c; c++)
		buf_put_char(out, (char)(*c == ' ' ? '-' : *c));
	buf_put_char(out, ')');
}

/* Returns the earlier command that shares the most options, or NULL if too few match. */
static const struct command *find_similar(const struct command *command)
{
	const struct command *best = NULL;
	unsigned best_count = SHARED_OPTIONS_MIN - 1;

	for (const struct command *earlier = commands; earlier < command; earlier++) {
		unsigned count = 0;

		for (const struct flag *flag = command->flags; flag->name; flag++)
			count += has_option(earlier, flag);
		if (count > best_count) {
			best = earlier;
			best_count = count;
		}
	}
	return best;
}

static void put_options(const struct command *command, struct buf *out)
{
	const struct command *similar = find_similar(command);
	unsigned count = 0;

	put_option_table(command->flags, similar, out);
	if (!similar)
		return;
	buf_put_lit(out, "\nThe command also accepts these options of ");
	put_link(similar, out);
	for (const struct flag *flag = command->flags; flag->name; flag++)
		if (has_option(similar, flag))
			buf_printf(out, "%s `%s`", count++ ? "," : ":", flag->name);
	buf_put_lit(out, ".\n");
}

static void put_section(const struct command *command, struct buf *out)
{
	buf_printf(out, "\n### %s\n\n", command->name);
	if (command->required || *command->arguments) {
		buf_put_lit(out, "```text\n");
		put_usage(command, out);
		buf_put_lit(out, "```\n\n");
	}
	put_escaped(command->description, out);
	if (command->irreversible)
		buf_printf(out, "\n\n**Irreversible:** %s", command->irreversible);
	buf_put_char(out, '\n');
	/* An example without options or arguments would only repeat the heading. */
	if (strcmp(command->example + strlen("tallyctl "), command->name) != 0)
		buf_printf(out, "\n```sh\n%s\n```\n", command->example);
	put_options(command, out);
}

static void put_index(struct buf *out)
{
	buf_put_lit(out, "\n| Purpose | Commands |\n|---|---");
	for (const struct command *command = commands; command->name; command++) {
		if (command == commands || command->group != command[-1].group)
			buf_printf(out, " |\n| %s | ", group_titles[command->group]);
		else
			buf_put_lit(out, ", ");
		put_link(command, out);
	}
	buf_put_lit(out, " |\n");
}

void help_reference(struct buf *out)
{
	buf_put_lit(out, "# Command line\n\n"
	                 "<!-- Generated by `make docs`. Do not edit. -->\n\n"
	                 "`tallyctl` writes results to stdout and messages to stderr. "
	                 "[Errors](errors.md#exit-statuses) lists its exit statuses. "
	                 "An option that is named in a command's usage line is required. "
	                 "A command without a usage line takes no arguments.\n\n"
	                 "A value that resembles one of the command's options must follow `=`, "
	                 "as in `--reason=--wait`. An option that would have no effect is an "
	                 "error.\n");
	put_index(out);
	buf_put_lit(out, "\n## Common options\n\nEvery command accepts these options and all "
	                 "[settings](configuration.md), such as `--brokers` and `--redis-url`.\n");
	put_option_table(command_line_flags, NULL, out);
	for (const struct command *command = commands; command->name; command++) {
		if (command == commands || command->group != command[-1].group)
			buf_printf(out, "\n## %s\n", group_titles[command->group]);
		put_section(command, out);
	}
}
