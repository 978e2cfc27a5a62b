/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command table, from which the help, the man page and the CLI reference are generated. Rows
 * are sorted by group. A command such as "alerts" must precede its subcommands.
 */
#include "services/tallyctl/command.h"
#include "services/tallyctl/gen/gen.h"

static const struct flag no_flags[] = { NO_FLAGS };

const struct command commands[] = {
	{
		.name = "topics create",
		.group = COMMANDS_SETUP,
		.arguments = "",
		.words = "create the topics and initial consumer offsets",
		.description = "Creates any missing topics and prepares the workers' consumer "
			       "groups. Existing topics are left unchanged. Run this command "
			       "before you start the workers.",
		.irreversible = "The partition count cannot be changed later.",
		.example = "tallyctl topics create --reference company.json",
		.flags = topics_create_flags,
		.defers_session = true,
		.resumable = true,
		.run = command_topics_create,
	},
	{
		.name = "topics check",
		.group = COMMANDS_SETUP,
		.arguments = "",
		.words = "check the configuration of the topics",
		.description = "Compares the topics with the required settings, and explains the "
			       "consequences of each difference.",
		.example = "tallyctl topics check",
		.flags = topics_check_flags,
		.run = command_topics_check,
	},
	{
		.name = "publish",
		.group = COMMANDS_SETUP,
		.arguments = "FILE...",
		.words = "publish people, teams, plans and other reference data",
		.description = "Validates JSON, CSV or XLSX files of reference data, and publishes "
			       "all of them or nothing. It then retries the events that lacked "
			       "the data, and recalculates the earlier sales that it affects.",
		.example = "tallyctl publish --dry-run people.xlsx plans.csv",
		.flags = publish_flags,
		.resumable = true,
		.run = command_publish,
	},
	{
		.name = "reference",
		.group = COMMANDS_SETUP,
		.arguments = "[KIND]...",
		.words = "list or export the published reference data",
		.description = "Lists the effective records of each KIND, such as people, units, "
			       "plans or targets. You can edit an export and publish it again.",
		.example = "tallyctl reference people --xlsx people.xlsx",
		.flags = reference_flags,
		.run = command_reference,
	},
	{
		.name = "import",
		.group = COMMANDS_EVENTS,
		.arguments = "FILE...",
		.words = "import orders, payments, deals and costs from CSV or XLSX",
		.description =
			"Compares sales exports with the stored data and shows the differences. "
			"With --yes, it sends them as events and reconciles the totals. "
			"Repeating an import changes nothing.",
		.irreversible = "Imported events can be corrected, but never deleted.",
		.example = "tallyctl import orders.csv --mapping shop.ini --yes",
		.flags = import_flags,
		.defers_session = true,
		.run = command_import,
	},
	{
		.name = "send",
		.group = COMMANDS_EVENTS,
		.arguments = "FILE...",
		.words = "validate and send events or stock counts",
		.description = "Sends each event to its topic and partition. FILE contains JSON "
			       "events, or stock counts or account balances as CSV or XLSX. Use - "
			       "for standard input.",
		.irreversible = "An event can be corrected by another event, but never deleted.",
		.example = "tallyctl send --wait events.json",
		.flags = send_flags,
		.defers_session = true,
		.run = command_send,
	},
	{
		.name = "validate",
		.group = COMMANDS_EVENTS,
		.arguments = "FILE...",
		.words = "check events without sending them",
		.description = "Checks events against their schemas without connecting to Kafka. "
			       "FILE contains JSON, or one event per line, optionally preceded by "
			       "its key and a tab. Use - for standard input.",
		.example = "tallyctl validate events.json",
		.flags = validate_flags,
		.defers_session = true,
		.run = command_validate,
	},
	{
		.name = "gen",
		.group = COMMANDS_EVENTS,
		.arguments = "",
		.required = "--orders N --out FILE",
		.words = "generate a sample company and its events",
		.description =
			"Writes sample events, reference data and the expected results to files. "
			"Some events are deliberately invalid unless you pass --faults 0. "
			"Use a separate installation, created with topics create --reference "
			"FILE.reference.json.",
		.example = "tallyctl gen --orders 1000 --faults 0 --out sample.events",
		.flags = gen_flags,
		.defers_session = true,
		.run = command_gen,
	},
	{
		.name = "dlq list",
		.group = COMMANDS_EVENTS,
		.arguments = "",
		.words = "count rejected records by reason",
		.description = "Counts the records that workers rejected (dead letters), and "
			       "suggests a fix for each reason.",
		.example = "tallyctl dlq list --since 7d",
		.flags = dlq_list_flags,
		.run = command_dlq_list,
	},
	{
		.name = "dlq show",
		.group = COMMANDS_EVENTS,
		.arguments = "",
		.words = "show rejected records",
		.description = "Prints dead letters, each with its reason and invalid field.",
		.example = "tallyctl dlq show --topic orders --reason bad_money",
		.flags = dlq_show_flags,
		.run = command_dlq_show,
	},
	{
		.name = "dlq redrive",
		.group = COMMANDS_EVENTS,
		.arguments = "",
		.words = "send rejected records again",
		.description = "Sends dead letters back to their input topic after you have fixed "
			       "the cause. Each record is sent exactly once, even if you interrupt "
			       "and repeat the command.",
		.example = "tallyctl dlq redrive --reason payee_unknown --dry-run",
		.flags = dlq_redrive_flags,
		.resumable = true,
		.run = command_dlq_redrive,
	},
	{
		.name = "dlq settle",
		.group = COMMANDS_EVENTS,
		.arguments = "",
		.required = "--note TEXT",
		.words = "close rejected records without sending them",
		.description = "Marks dead letters as handled, for example after the producer has "
			       "sent a replacement.",
		.irreversible = "A settled record can no longer be redriven.",
		.example = "tallyctl dlq settle --key o-1 --note 'sent again as fix-3'",
		.flags = dlq_settle_flags,
		.resumable = true,
		.run = command_dlq_settle,
	},
	{
		.name = "statement",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE MONTH",
		.words = "show a payee's statement for a month",
		.description = "Shows a payee's earnings and payout for a month. The statement of "
			       "an open month is preliminary.",
		.example = "tallyctl statement ann 2026-03",
		.flags = statement_flags,
		.run = command_statement,
	},
	{
		.name = "period close",
		.group = COMMANDS_PAYROLL,
		.arguments = "MONTH",
		.words = "close a month and issue its statements",
		.description = "Decides the month's contests and pools, and issues its statements. "
			       "Preview the result with --dry-run. If the command is interrupted, "
			       "run it again.",
		.irreversible = "A closed month cannot be reopened.",
		.example = "tallyctl period close 2026-03 --dry-run",
		.flags = period_close_flags,
		.run = command_period_close,
	},
	{
		.name = "period list",
		.group = COMMANDS_PAYROLL,
		.arguments = "",
		.words = "list the closed months",
		.description = "Lists the months that have been closed.",
		.example = "tallyctl period list",
		.flags = no_flags,
		.run = command_period_list,
	},
	{
		.name = "payroll",
		.group = COMMANDS_PAYROLL,
		.arguments = "MONTH",
		.words = "export the statements of a closed month",
		.description = "Exports one row per payee, as CSV on standard output or as an XLSX "
			       "workbook. The amount to pay is in the column 'settled' (CSV) or "
			       "'to pay' (XLSX).",
		.example = "tallyctl payroll 2026-03 --xlsx payroll.xlsx",
		.flags = payroll_flags,
		.run = command_payroll,
	},
	{
		.name = "payroll run",
		.group = COMMANDS_PAYROLL,
		.arguments = "ID",
		.words = "pay what the open months have earned so far",
		.description =
			"Pays each payee an advance, which the close deducts, and exports the "
			"amounts. Preview them with --dry-run. Repeating an ID only exports "
			"that run again.",
		.irreversible = "A run can be voided only if its payments are never transferred.",
		.example = "tallyctl payroll run 2026-03-15 --draw-share 50% --dry-run",
		.flags = payroll_run_flags,
		.resumable = true,
		.run = command_payroll_run,
	},
	{
		.name = "payroll runs",
		.group = COMMANDS_PAYROLL,
		.arguments = "",
		.words = "list the pay runs",
		.description = "Lists the runs with their dates, totals and voided amounts.",
		.example = "tallyctl payroll runs",
		.flags = no_flags,
		.run = command_payroll_runs,
	},
	{
		.name = "payroll export",
		.group = COMMANDS_PAYROLL,
		.arguments = "ID",
		.words = "export an existing pay run",
		.description = "Exports the payments of a run, without those that were voided. "
			       "This command never makes a run.",
		.example = "tallyctl payroll export 2026-03-15 --xlsx run.xlsx",
		.flags = payroll_export_flags,
		.run = command_payroll_export,
	},
	{
		.name = "payroll void",
		.group = COMMANDS_PAYROLL,
		.arguments = "RUN",
		.required = "--not-transferred --reason TEXT",
		.words = "withdraw payments that were never transferred",
		.description = "Subtracts a run's payments from the payees' balances, so that the "
			       "next payout includes them.",
		.irreversible = "Never void a payment that was or will be transferred, because it "
				"would be paid twice.",
		.example = "tallyctl payroll void 2026-03-15 --not-transferred --reason 'wrong ID'",
		.flags = payroll_void_flags,
		.resumable = true,
		.run = command_payroll_void,
	},
	{
		.name = "account",
		.group = COMMANDS_PAYROLL,
		.arguments = "[PAYEE]",
		.words = "list balances, debts and holds, or a payee's history",
		.description = "A positive balance is an outstanding advance, and a negative "
			       "balance is pay that the company owes. With PAYEE, lists that "
			       "payee's runs, statements and entries.",
		.example = "tallyctl account ann",
		.flags = no_flags,
		.run = command_account,
	},
	{
		.name = "account repay",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE AMOUNT",
		.required = "--id ID --reason TEXT",
		.words = "record money that a payee has paid back",
		.description = "Lowers the payee's outstanding advances or debt. A repayment is "
			       "not an earning.",
		.example =
			"tallyctl account repay ann 1000.00 --debt --id cheque-17 --reason cheque",
		.flags = account_repay_flags,
		.resumable = true,
		.run = command_account_repay,
	},
	{
		.name = "account return",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE AMOUNT",
		.required = "--reason TEXT",
		.words = "record a payment that the bank sent back",
		.description = "Records that all or part of a payment did not reach the payee, so "
			       "that the next payout includes it.",
		.example =
			"tallyctl account return ann 1000.00 --id bank-17 --reason 'wrong account'",
		.flags = account_return_flags,
		.resumable = true,
		.run = command_account_return,
	},
	{
		.name = "account waive",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE AMOUNT",
		.required = "--id ID --reason TEXT",
		.words = "forgive an advance or a debt",
		.description = "Lowers the payee's debt, or the advances that were paid in closed "
			       "months. A waiver is not an earning.",
		.example = "tallyctl account waive ann 1000.00 --id left-17 --reason 'has left'",
		.flags = account_repay_flags,
		.resumable = true,
		.run = command_account_waive,
	},
	{
		.name = "account offset",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE AMOUNT",
		.required = "--id ID --reason TEXT",
		.words = "repay a debt from pay that is owed",
		.description = "Lowers both the payee's debt and the pay that the company owes. "
			       "Payouts do this by themselves, except for the debt of a draw.",
		.example = "tallyctl account offset ann 800.00 --id left-17 --reason 'has left'",
		.flags = account_offset_flags,
		.resumable = true,
		.run = command_account_offset,
	},
	{
		.name = "account hold",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE",
		.required = "--reason TEXT",
		.words = "stop a payee's payments",
		.description = "Runs and closes pay the payee nothing until the release. The pay "
			       "remains owed.",
		.example = "tallyctl account hold ann --reason 'disputed order'",
		.flags = account_entry_flags,
		.resumable = true,
		.run = command_account_hold,
	},
	{
		.name = "account release",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE",
		.required = "--reason TEXT",
		.words = "resume a payee's payments",
		.description = "Ends a hold. The next run or close pays what is owed.",
		.example = "tallyctl account release ann --reason 'dispute settled'",
		.flags = account_entry_flags,
		.resumable = true,
		.run = command_account_release,
	},
	{
		.name = "account void",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE ENTRY",
		.required = "--reason TEXT",
		.words = "reverse an entry in a payee's account",
		.description = "Reverses a repayment, a return, a waiver, an offset or the void of "
			       "a run. The payee's history shows the ID of each entry. Reversing a "
			       "void states that the money was transferred.",
		.irreversible = "A reversal cannot be reversed.",
		.example = "tallyctl account void ann cheque-17 --reason 'cheque bounced'",
		.flags = account_entry_flags,
		.resumable = true,
		.run = command_account_void,
	},
	{
		.name = "approval",
		.group = COMMANDS_PAYROLL,
		.arguments = "",
		.words = "show whether payouts need approval",
		.description = "Shows whether payouts need approval, and any proposal that awaits "
			       "it.",
		.example = "tallyctl approval",
		.flags = no_flags,
		.run = command_approval,
	},
	{
		.name = "approval on",
		.group = COMMANDS_PAYROLL,
		.arguments = "",
		.required = "--reason TEXT",
		.words = "require two people for each close and pay run",
		.description = "One signed-in finance user then proposes each payout in the "
			       "dashboard, and another approves it. tallyctl can do neither.",
		.example = "tallyctl approval on --reason 'required by the auditors'",
		.flags = approval_switch_flags,
		.resumable = true,
		.run = command_approval_on,
	},
	{
		.name = "approval off",
		.group = COMMANDS_PAYROLL,
		.arguments = "",
		.required = "--reason TEXT",
		.words = "allow payouts without approval",
		.description = "A pending proposal becomes invalid. The lists of closes and runs "
			       "mark later payouts as unapproved.",
		.example = "tallyctl approval off --reason 'no second approver'",
		.flags = approval_switch_flags,
		.resumable = true,
		.run = command_approval_off,
	},
	{
		.name = "adjust",
		.group = COMMANDS_PAYROLL,
		.arguments = "PAYEE AMOUNT",
		.required = "--reason TEXT",
		.words = "add or deduct an amount of pay",
		.description = "Posts a manual adjustment. AMOUNT is in major units, such as "
			       "50.00. Put -- before a negative amount. To reverse an adjustment, "
			       "post the opposite amount.",
		.example = "tallyctl adjust --reason 'paid twice' --id fix-17 ann -- -20.00",
		.flags = adjust_flags,
		.run = command_adjust,
	},
	{
		.name = "items",
		.group = COMMANDS_PAYROLL,
		.arguments = "[DECISION [ID...]]",
		.words = "list or settle the open items",
		.description = "Lists the assumptions and differences that may affect pay. An item "
			       "stays open until it is corrected or settled. DECISION is accept, "
			       "ignore, post or dismiss, and only post changes pay.",
		.irreversible = "A decision cannot be withdrawn.",
		.example = "tallyctl items accept 3f9a61c07be2 --reason 'checked with sales'",
		.flags = items_flags,
		.resumable = true,
		.run = command_items,
	},
	{
		.name = "recalculate",
		.group = COMMANDS_PAYROLL,
		.arguments = "",
		.required = "{--since TIME | --customers | --yes}",
		.words = "finish a publication, or update orders whose terms are outdated",
		.description = "Shows how each payee's pay changes under the reference data that "
			       "is now published. With --yes, it posts the differences. "
			       "Publishing does this by itself, so the command normally finds "
			       "only terms from before an upgrade.",
		.example = "tallyctl recalculate --since 2026-03-01",
		.flags = recalculate_flags,
		.defers_session = true,
		.resumable = true,
		.run = command_recalculate,
	},
	{
		.name = "what-if",
		.group = COMMANDS_PAYROLL,
		.arguments = "FILE...",
		.required = "{--month MONTH | --year YEAR | --sales FILE}",
		.words = "compare pay under other plans",
		.description =
			"Replays past events with the plans, targets and people in FILE, "
			"and compares each payee's pay with the actual result. With --sales, "
			"it instead prints the statements for the sales in a CSV or XLSX "
			"file, and needs neither Kafka nor Redis. Nothing is published.",
		.example = "tallyctl what-if --month 2026-03 new-plan.csv",
		.flags = what_if_flags,
		.defers_session = true,
		.run = command_what_if,
	},
	{
		.name = "alerts",
		.group = COMMANDS_SALES,
		.arguments = "",
		.words = "list the firing alerts",
		.description = "Lists the firing business alerts with their keys, newest first.",
		.example = "tallyctl alerts",
		.flags = alerts_flags,
		.run = command_alerts,
	},
	{
		.name = "alerts ack",
		.group = COMMANDS_SALES,
		.arguments = "KEY",
		.required = "--by ID",
		.words = "acknowledge a firing alert",
		.description = "Records that you are handling an alert. The alert fires again if "
			       "its severity rises. Acknowledging a one-time alert resolves it.",
		.example = "tallyctl alerts ack lead_sla/l-1/accept --by ann",
		.flags = alerts_ack_flags,
		.run = command_alerts_ack,
	},
	{
		.name = "alerts silence",
		.group = COMMANDS_SALES,
		.arguments = "KEY",
		.required = "--by ID --until TIME",
		.words = "silence an alert until a given time",
		.description = "Suppresses an alert's firing notifications. Its resolution is "
			       "still published.",
		.example = "tallyctl alerts silence lead_sla/l-1/accept --by ann --until "
			   "2030-01-07T09:00:00Z",
		.flags = alerts_silence_flags,
		.run = command_alerts_silence,
	},
	{
		.name = "contacts request",
		.group = COMMANDS_SALES,
		.arguments = "FILE",
		.required = "--campaign ID --channel ID",
		.words = "ask which customers a campaign may contact",
		.description =
			"Requests permission to contact each customer in a CSV or XLSX file with a "
			"customer_key column, and prints the answers as CSV. An allowed contact "
			"counts towards frequency caps until you report it as failed.",
		.example = "tallyctl contacts request customers.csv --campaign spring --channel "
			   "sms --id april",
		.flags = contacts_request_flags,
		.run = command_contacts_request,
	},
	{
		.name = "contacts report",
		.group = COMMANDS_SALES,
		.arguments = "FILE",
		.words = "report the outcome of contacts",
		.description = "Reports the contacts in a CSV or XLSX file as sent, delivered, "
			       "failed and so on. FILE can be the output of 'contacts request'.",
		.example = "tallyctl contacts report answers.csv --status sent",
		.flags = contacts_report_flags,
		.run = command_contacts_report,
	},
	{
		.name = "link",
		.group = COMMANDS_SALES,
		.arguments = "KIND ID",
		.words = "create or revoke a link to the dashboard",
		.description = "Prints a signed, read-only link. KIND is payee, team, city, "
			       "region, partner or company; omit ID for company. The setting "
			       "dashboard.link.key.file is required. With --revoke, give either "
			       "KIND ID, or one link or link ID.",
		.example = "tallyctl link payee ann --days 30",
		.flags = link_flags,
		.defers_session = true,
		.run = command_link,
	},
	{
		.name = "audit",
		.group = COMMANDS_AUDIT,
		.arguments = "",
		.words = "list who made changes and who exported payroll",
		.description = "Lists the audit trail, newest first. It covers tallyctl and the "
			       "dashboard, but not events that other systems send to Kafka.",
		.example = "tallyctl audit --since 30d --action adjust",
		.flags = audit_flags,
		.run = command_audit,
	},
	{
		.name = "explain",
		.group = COMMANDS_AUDIT,
		.arguments = "ID|KEY [MEMBER]",
		.words = "trace an amount back to its events",
		.description = "Shows the events and calculation behind an order ID, a commission "
			       "ID or a Redis key. Keys include pay:PAYEE:MONTH, "
			       "sales:KIND:ID:PERIOD, alert:KEY, prospect:CUSTOMER and "
			       "balance:partner:ID; docs/guides/auditing.md lists them all. MEMBER "
			       "selects one entry, such as a lead or a leaderboard member.",
		.example = "tallyctl explain pay:ann:2026-03",
		.flags = explain_flags,
		.run = command_explain,
	},
	{
		.name = "verify",
		.group = COMMANDS_AUDIT,
		.arguments = "",
		.words = "compare Redis and the outputs with a replay",
		.description =
			"Replays the input topics, and compares the result with Redis and the "
			"output topics. The command changes neither, and is safe while "
			"workers run. It exits with status 65 if there are differences.",
		.example = "tallyctl verify --worker commissions",
		.flags = verify_flags,
		.run = command_verify,
	},
	{
		.name = "replay",
		.group = COMMANDS_AUDIT,
		.arguments = "",
		.required = "--until POSITION --prefix PREFIX",
		.words = "write an earlier state to Redis under another prefix",
		.description = "Rebuilds the state as of a time or offset under an unused Redis "
			       "prefix. The workers' keys are not changed.",
		.example = "tallyctl replay --until 2026-03-05T08:00:00Z --prefix march:",
		.flags = replay_flags,
		.run = command_replay,
	},
	{
		.name = "key",
		.group = COMMANDS_AUDIT,
		.arguments = "KIND ID [PERIOD]",
		.words = "list the Redis keys of a payee, team or order",
		.description = "Prints full Redis key names, including the hash tags of a cluster. "
			       "KIND is an entity such as order, or a scope such as payee or team. "
			       "A scope also needs a PERIOD.",
		.example = "tallyctl key payee ann 2026-03 --redis",
		.flags = key_flags,
		.defers_session = true,
		.run = command_key,
	},
	{
		.name = "describe",
		.group = COMMANDS_AUDIT,
		.arguments = "[WORKER]",
		.words = "list the workers' inputs, state and outputs",
		.description = "Lists the events that each worker reads, the entities that it "
			       "stores and the outputs that it publishes. No connection is needed.",
		.example = "tallyctl describe orders",
		.flags = no_flags,
		.defers_session = true,
		.run = command_describe,
	},
	{
		.name = "doctor",
		.group = COMMANDS_MONITORING,
		.arguments = "",
		.words = "check the whole installation",
		.description = "Checks the brokers, topics, permissions, Redis, clocks, workers "
			       "and history, and suggests a fix for each problem. It exits with "
			       "status 77 if it finds an error.",
		.example = "tallyctl doctor",
		.flags = doctor_flags,
		.run = command_doctor,
	},
	{
		.name = "top",
		.group = COMMANDS_MONITORING,
		.arguments = "",
		.words = "watch the workers and shards",
		.description = "Shows each shard's owner, lag and problems, and refreshes until "
			       "you interrupt it.",
		.example = "tallyctl top --once",
		.flags = top_flags,
		.run = command_top,
	},
	{
		.name = "lag",
		.group = COMMANDS_MONITORING,
		.arguments = "",
		.words = "show consumer lag, or wait for the workers",
		.description =
			"Shows the number of unprocessed records for each worker and partition.",
		.example = "tallyctl lag --wait --timeout 600",
		.flags = lag_flags,
		.run = command_lag,
	},
	{
		.name = "backup",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "DIR",
		.words = "back up the topics and committed offsets",
		.description = "Writes a consistent backup to DIR while the workers run. Later "
			       "runs add only new records.",
		.example = "tallyctl backup /var/lib/tallyworks/backup",
		.flags = backup_flags,
		.defers_session = true,
		.run = command_backup,
	},
	{
		.name = "restore",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "DIR",
		.words = "restore a backup into an empty cluster",
		.description =
			"Checks the backup in DIR and restores it. The topics must be absent or "
			"empty, and Redis must have no Tallyworks data. Stop all workers and "
			"producers first. If the command is interrupted, run it again.",
		.example = "tallyctl restore /var/lib/tallyworks/backup",
		.flags = restore_flags,
		.run = command_restore,
	},
	{
		.name = "erase",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "DIR",
		.required = "--list FILE",
		.words = "copy a backup without certain names and texts",
		.description =
			"Replaces the listed payees' names and the listed texts with random tokens "
			"in a copy of the latest backup in DIR. Restore the copy to erase them "
			"from the installation. IDs, keys and values that rules read never change; "
			"if a listed text remains there, the copy is written but the exit status "
			"is 77. Without --yes, the command only counts the matches. It needs no "
			"servers, and never changes DIR.",
		.example = "tallyctl erase backup --list requests.csv --into erased --yes",
		.flags = erase_flags,
		.defers_session = true,
		.run = command_erase,
	},
	{
		.name = "repair",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "",
		.words = "recover lost committed offsets",
		.description =
			"Derives missing or wrong committed offsets from the output topics. Stop "
			"the worker's processes first. Nothing is changed without --yes.",
		.example = "tallyctl repair --worker orders",
		.flags = repair_flags,
		.run = command_repair,
	},
	{
		.name = "upgrade",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "",
		.words = "show or finish an upgrade",
		.description =
			"Shows the running versions and the remaining steps. With --yes, it "
			"creates new topics and activates the new business rules. Until then, "
			"commands that publish, import, decide or pay exit with status 77.",
		.irreversible = "After --yes, you cannot return to the previous release.",
		.example = "tallyctl upgrade",
		.flags = upgrade_flags,
		.resumable = true,
		.run = command_upgrade,
	},
	{
		.name = "logic advance",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "",
		.required = "--worker NAME --to VERSION",
		.words = "activate newer rules for one worker",
		.description =
			"Switches all shards of one worker to a newer logic version. Normally, use "
			"'tallyctl upgrade', which advances all workers in a safe order.",
		.irreversible = "Builds that lack the new version can no longer run this worker.",
		.example = "tallyctl logic advance --worker orders --to 6 --dry-run",
		.flags = logic_advance_flags,
		.resumable = true,
		.run = command_logic_advance,
	},
	{
		.name = "archive",
		.group = COMMANDS_MAINTENANCE,
		.arguments = "",
		.required = "{--older-than DAYS | --restore}",
		.words = "move old orders out of Redis",
		.description = "Moves inactive orders from Redis into the orders topic, where "
			       "later events still find them. Aggregates and pay do not change. "
			       "Never limit that topic's retention afterwards.",
		.example = "tallyctl archive --older-than 400d --dry-run",
		.flags = archive_flags,
		.resumable = true,
		.run = command_archive,
	},
	{ .name = NULL },
};
