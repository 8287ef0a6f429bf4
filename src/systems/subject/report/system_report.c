/* Reports on a real system based on its clients' writes and on the roles that its nodes report. */
#include "systems/subject/report/system_report.h"

#include <ctype.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "report/subject_report.h"
#include "report/timeline.h"
#include "runtime/io/writer.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/app_report.h"
#include "systems/subject/report/failure_report.h"
#include "systems/subject/report/quote_report.h"
#include "systems/subject/report/sandbox_report.h"
#include "systems/subject/report/service_report.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/report/configuration_report.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"
#include "systems/subject/trace/writes.h"

#define POLL_US (200 * US_PER_MS) /* role polling interval */
#define POLLING_DELAY_NOTE                                                                         \
    "Each node's role was polled five times a second. A change of role is therefore seen up to "   \
    "0.2 s late"

#define ROLES_BY_WORK_NOTE                                                                         \
    "A node counted as the leader while its output showed that it was working. The precision of "  \
    "the times depends on that output."

/* ---- phrases ---- */

/* Appends the system's title and version without repeating its name. */
static void append_system_name(const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    const char *versions =
        setup->upgrade_version[0] == '\0'
            ? setup->system_version
            : text_temp("%s to %s", setup->system_version, setup->upgrade_version);
    if (setup->system_version[0] == '\0')
        text_appendf(out, "%s", header->programs.command);
    else if (text_starts_with(setup->system_version, setup->title))
        text_appendf(out, "%s", versions);
    else
        text_appendf(out, "%s (%s)", setup->title, versions);
}

static void describe_load(const struct trace_header *header, struct text *out) {
    const uint8_t nodes = header->cluster.node_count;
    const struct node_set with_client = header_client_nodes(header);
    if (system_setup(header)->has_clients)
        text_appendf(out, " A client on %s%s wrote up to ten times a second.",
                     set_count(with_client) == nodes ? "each node" : "each of ",
                     set_count(with_client) == nodes ? "" : short_names(with_client).data);
    if (system_setup(header)->has_external_client)
        text_append(out,
                    " Another client wrote from outside the cluster. In a partition, that client "
                    "reaches the larger side.");
}

static void define_metrics(const struct trace_header *header, struct report_phrases *phrases) {
    const char **definition = phrases->definition;
    phrases->precision = POLLING_DELAY_NOTE ".";
    if (!system_setup(header)->has_clients) {
        definition[SUMMARY_LOST_WRITES] =
            "Acknowledged writes that are missing later. Measuring this requires clients.";
        return;
    }

    definition[SUMMARY_DOWNTIME] = system_setup(header)->has_external_client
                                       ? "The total time in which no write of the external client "
                                         "succeeded. A write that was lost later counts as failed."
                                       : "The total time in which no write succeeded. A write that "
                                         "was lost later counts as failed.";
    if (!programs_are_multi_primary(&header->programs))
        definition[SUMMARY_SPLIT_BRAIN] =
            "The total time in which two leaders both acknowledged writes.";
    definition[SUMMARY_LOST_WRITES] =
        system_setup(header)->stores_nothing
            ? "This system stores no data."
            : "Writes that were acknowledged, but were missing when they were read back.";

    phrases->harmless_overlap =
        "They did not both acknowledge writes from this test's clients, so this does not count as "
        "a split brain. Other clients might have reached both.";
}

static void explain_settings(const struct system_setup *setup, const char *meaning[]) {
    meaning[SETTING_WAIT_TIMEOUT] =
        "The run ends if it has to wait longer than this for a single leader.";
    meaning[SETTING_KINDS] = "The purpose of these nodes. Only members were expected to lead.";
    meaning[SETTING_LEADERS] = "With many, every node that accepted writes counted as a leader.";

    meaning[SETTING_STATE] = "The command that queried each node's role.";
    meaning[SETTING_CLIENT] = "The command that wrote to the cluster and read the writes back.";
    meaning[SETTING_EXTERNAL_CLIENT] =
        "Whether a client also ran on a machine outside the cluster.";
    meaning[SETTING_LOOKUP] = "Whether the clients also read, to find stale reads.";
    meaning[SETTING_MAX_STALE] = "The test fails if a client has stale reads for longer than this.";
    meaning[SETTING_MAX_LOST] = "The test fails if more acknowledged writes are lost than this.";

    meaning[SETTING_APP] = "The application that ran outside the cluster.";
    meaning[SETTING_WORKS] =
        "The application counted as served whenever it printed a matching line.";
    meaning[SETTING_BEGINS] = "A matching line marked the start of a job of the application.";
    meaning[SETTING_ENDS] = "A matching line marked the end of a job.";
    meaning[SETTING_MAX_LOST_JOBS] = "The test fails if more jobs than this never end.";
    meaning[SETTING_MAX_DUPLICATE_JOBS] = "The test fails if more jobs than this end twice.";
    meaning[SETTING_JOB_TIMEOUT] =
        "Jobs that were still unfinished this long after the recovery counted as lost.";
    meaning[SETTING_REQUEST] = "The application counted as served whenever this command succeeded.";
    meaning[SETTING_IDLE] =
        "The application had an outage if it was not served for longer than this.";

    meaning[SETTING_TIMEOUTS] =
        setup_has_server_config(setup)
            ? "This applies only to timeouts that the configuration does not set."
        : text_equal(setup->timeouts, "short")
            ? "Long timeouts were shortened where possible, to speed up the test. With the default "
              "timeouts, the times and the losses can be much larger."
            : "The system ran with its default timeouts, unless an option changed them.";
    if (setup->system_version[0] != '\0')
        meaning[SETTING_PROGRAM] = "The test bench's name for its setup of this system, followed "
                                   "by any options that the tester specified.";
}

static void set_work_phrases(const struct system_setup *setup, struct report_phrases *phrases) {
    const char **meaning = phrases->setting;
    meaning[SETTING_WORKS] = "A node counted as the leader while it printed matching lines.";
    meaning[SETTING_BEGINS] = "A matching line marked the start of a node's work as the leader.";
    meaning[SETTING_ENDS] = "A matching line marked the end of a node's work.";
    meaning[SETTING_IDLE] = "A node that printed no work line for this long counted as stopped.";
    meaning[SETTING_EVERY] = "The leader was expected to run one job in each such period.";
    meaning[SETTING_OVERLAP] = "The test fails if two nodes work at the same time for longer than "
                               "this in total between two faults.";
    phrases->check[PROPERTY_SINGLE_LEADER] =
        "two nodes do not work at the same time for longer than --overlap";

    if (setup->has_roles_by_work)
        phrases->precision = ROLES_BY_WORK_NOTE;
    if (setup->has_clients)
        return;

    phrases->definition[SUMMARY_DOWNTIME] = "The total time in which no node worked.";
    phrases->definition[SUMMARY_SPLIT_BRAIN] = "The total time in which two nodes worked.";
    phrases->harmless_overlap = "They did not both work, so that does not count as a split brain.";
}

static void customize_phrases(const struct trace_header *header, struct report_phrases *phrases) {
    const struct system_setup *setup = system_setup(header);
    struct text name = text_init(phrases->name, sizeof phrases->name);
    struct text about = text_init(phrases->description, sizeof phrases->description);
    append_system_name(header, &name);
    phrases_describe_nodes(header, name.data, &about);
    describe_load(header, &about);
    if (setup->system_version[0] != '\0')
        text_appendf(&name, ", %s", setup_timeouts_text(setup));

    sandbox_customize_phrases(phrases);
    define_metrics(header, phrases);
    explain_settings(setup, phrases->setting);
    if (programs_print_work(&header->programs))
        set_work_phrases(setup, phrases);

    phrases->prerequisites = "The system must be installed; for the built-in systems, `ringleader "
                             "list systems` shows how. The test needs user namespaces, not root.";
    const bool is_command_missing = setup->has_roles_by_work
                                        ? setup->has_clients && setup->client_command[0] == '\0'
                                        : setup->state_command[0] == '\0';
    if (header_is_custom_system(header) && is_command_missing)
        phrases->irreproducible_reason =
            "The trace does not record the --state and --client commands of this system.";
    if (setup->has_app && setup_count_app_commands(setup) == 0)
        phrases->irreproducible_reason =
            "The trace does not record the --app and --request commands.";
}

/* ---- sections ---- */

static void describe_client_notes(const struct summary *summary, const struct trace_header *header,
                                  struct text *out) {
    if (summary->downtime_us != SUMMARY_UNMEASURED)
        header_describe_client(header, out);
    text_append_char(out, '\n');
    summary_describe_client_anomalies(summary, "", out);
}

static void add_client_notes(struct document *document, const struct summary *summary,
                             const struct trace_header *header) {
    struct text lines = text_local(600);
    describe_client_notes(summary, header, &lines);

    for (const char *at = lines.data, *end = at + lines.length; at < end;) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        if (length > 0)
            document_add(document, BLOCK_PARAGRAPH, "%c%.*s.", toupper((unsigned char)line[0]),
                         (int)length - 1, line + 1);
    }
}

static void add_clients(struct document *document, const struct summary *summary) {
    struct text clients = text_local(300), stale = text_local(200);
    summary_describe_clients(summary, &clients);
    if (clients.length > 0)
        document_add(document, BLOCK_PARAGRAPH, "%c%s. A client stops with its node.",
                     toupper((unsigned char)clients.data[0]), clients.data + 1);

    summary_describe_stale(summary, &stale);
    document_add_with_tone(document, BLOCK_PARAGRAPH,
                           client_summary(summary)->stale_reads > 0 ? TONE_BAD : TONE_PLAIN,
                           "%c%s. A read is stale if it misses a write that was acknowledged "
                           "before it began, and that was not lost.",
                           toupper((unsigned char)stale.data[0]), stale.data + 1);
}

/* Returns true if the failover exceeds the downtime by no more than the polling interval. */
static bool is_failover_seen_late(const struct summary *summary) {
    const int64_t excess_us = summary->failover_us - summary->downtime_us;
    return summary->downtime_us > 0 && !summary->is_upper_bound && excess_us > 0 &&
           excess_us <= POLL_US;
}

static void add_notes(struct document *document, const struct summary *summary,
                      const struct trace_header *header) {
    add_client_notes(document, summary, header);
    if (summary->counts_writes)
        add_clients(document, summary);
    sections_add_overlap_note(document, summary, header);
    if (system_setup(header)->has_roles_by_work)
        document_add(document, BLOCK_NOTE, ROLES_BY_WORK_NOTE);
    else
        document_add(document, BLOCK_NOTE, POLLING_DELAY_NOTE "%s.",
                     is_failover_seen_late(summary)
                         ? ", which can make the failover longer than the downtime"
                         : "");
}

/* ---- the timeline ---- */

static int count_clients(const struct trace_header *header) {
    return set_count(header_client_nodes(header)) +
           (system_setup(header)->has_external_client ? 1 : 0);
}

static bool record_event(struct run_record *record, const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    struct timeline *timeline = &record->timeline;
    if (kind == SYSTEM_EVENT_ACKNOWLEDGED || kind == SYSTEM_EVENT_LOST) {
        timeline->writes_per_s_max =
            count_clients(&record->header) * (int)(US_PER_S / WRITE_INTERVAL_US);
        timeline_add_writes(timeline, event->span_from_us,
                            time_min(event->span_until_us, event->t_us),
                            system_event(event)->write_count, kind == SYSTEM_EVENT_LOST);
        return true;
    }

    app_report_record_event(record, event);
    return sandbox_record_event(record, event);
}

/* ---- the result ---- */

/* Appends the downtime of each client and the stale reads.  Unless with_details is set, the
 * downtime appears only if there is an external client, and stale reads only if there were any. */
static void describe_clients(const struct summary *summary, bool with_details, struct text *out) {
    if (with_details || client_summary(summary)->has_external_client) {
        summary_describe_clients(summary, out);
        text_append_char(out, '\n');
    }

    if (with_details || client_summary(summary)->stale_reads > 0) {
        summary_describe_stale(summary, out);
        text_append_char(out, '\n');
    }
}

static void describe_result(const struct finished_run *run, struct text *notes,
                            struct text *details) {
    const struct system_state *state = run->private_state;
    const struct writes *writes = &state->writes;
    describe_client_notes(run->summary, run->header, notes);
    if (run->exit_code == EXIT_PASS && state->has_clients && !writes->stores_nothing) {
        health_describe_method(&state->health, notes);
        text_append_char(notes, '\n');
    }

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!set_has(writes->read_separately, node))
            continue;

        text_append(notes, "read separately, ");
        writes_describe_missing(node, &writes->node[node].missing, notes);
        text_append_char(notes, '\n');
    }

    if (run->summary->counts_writes)
        describe_clients(run->summary, details != NULL, notes);
    app_report_describe_caveats(&state->app, notes);
    power_losses_describe_caveat(&state->power, notes);

    if (state->has_work) {
        service_report_describe_work(run, notes);
        text_append_char(notes, '\n');
        jobs_describe_caveat(&state->jobs, &state->work, notes);
    }

    if (details != NULL && writes->acknowledged > 0) {
        text_append(details, "writes: ");
        writes_describe(writes, details);
    }
}

static void describe_findings(const struct finished_run *run, struct text *out,
                              struct text *advice) {
    const struct system_state *state = run->private_state;
    app_report_describe(run, out, advice);
    failure_report_describe_return(run, out);
    failure_report_describe_stuck_client(run, out);

    const struct work_overlap worst = work_metrics(&state->work, run->end_us).longest_overlap;
    if (worst.number > 0 && state->work.ready_us != TIME_NEVER) {
        work_describe_overlap(&state->work, &worst, out);
        text_append(out, run->exit_code == EXIT_PASS ? ", which --overlap allows\n" : "\n");
    }

    tokens_describe_wrong(&state->tokens, &state->work, out);
    text_append(out, state->tokens.wrong.number > 0 ? "\n" : "");
    tokens_describe_late(&state->tokens, &state->work, out);
    text_append(out, state->tokens.late.number > 0 ? "\n" : "");
}

static const char *advice_for_overlap(const struct work_overlap *overlap) {
    static const char *const of_kind[] = {
        [OVERLAP_UNCLASSIFIED] = "",
        [OVERLAP_SINCE_STARTUP] = "make sure that the nodes find each other ($PEERS, --names), and "
                                  "that only the leader prints such lines",
        [OVERLAP_NEW_IN_MINORITY] = "let a node work only while it is in contact with a majority",
        [OVERLAP_OLD_IN_MINORITY] = "let a node work only while a majority replies to it, and make "
                                    "it stop before the others elect a new leader",
        [OVERLAP_TWO_MAJORITIES] = "require the votes of a majority to become leader, and let each "
                                   "node vote for only one candidate at a time",
        [OVERLAP_NO_PARTITION] = "",
    };

    if (!overlap->after_pause)
        return of_kind[overlap->kind];
    return overlap->length_us > 0 ? "before each piece of work, have the leader check how long ago "
                                    "a majority last replied to it"
                                  : "";
}

static const char *choose_advice(const struct finished_run *run, enum property violated) {
    const struct system_setup *setup = system_setup(run->header);
    const struct system_state *state = run->private_state;
    if (violated == PROPERTY_DURABILITY && state->failure.was_rolled_back)
        return setup->advice[ADVICE_LOST_ON_RESTART]; /* the writes were not in the backup */
    if (violated == PROPERTY_DURABILITY &&
        (state->failure.was_all_wiped || state->failure.had_restored_leader))
        return ""; /* no setting brings back a disk */
    if (violated == PROPERTY_DURABILITY && state->failure.had_empty_leader)
        return setup->advice[ADVICE_LOST_ON_WIPE];
    if (violated == PROPERTY_DURABILITY && !set_is_empty(state->failure.returned_leader))
        return ""; /* the loss need not be that of an ordinary failover */
    if (violated == PROPERTY_DURABILITY && run->summary->failover_count == 0)
        return state->failure.had_restart ? setup->advice[ADVICE_LOST_ON_RESTART] : "";
    if (violated == PROPERTY_DURABILITY)
        return setup->advice[ADVICE_LOST_WRITES];

    const struct work_overlap worst = work_metrics(&state->work, run->end_us).longest_overlap;
    if (violated == PROPERTY_SINGLE_LEADER)
        return worst.number > 0 ? advice_for_overlap(&worst) : setup->advice[ADVICE_SPLIT_BRAIN];

    /* The advice on downtime names the timeouts of a failover, which takes a majority. */
    const bool was_failing_over = run->summary->failover_count > 0 ||
                                  run->summary->is_multi_primary ||
                                  run->summary->leadership == LEADERSHIP_VACANT;
    return violated == PROPERTY_DOWNTIME_LIMIT && was_failing_over &&
                   !failure_report_could_not_fail_over(run)
               ? setup->advice[ADVICE_DOWNTIME]
               : "";
}

static void describe_advice(const struct finished_run *run, enum property violated,
                            struct text *out) {
    const struct system_state *state = run->private_state;
    if (!failure_report_lacks_majority(run))
        server_settings_filter_advice(&state->settings, choose_advice(run, violated), out);
    failure_report_advise(run, violated, out);
}

static void write_result(const struct finished_run *run, struct writer *out) {
    const struct system_state *state = run->private_state;
    app_report_write(run, out);
    sandbox_write_setup(run, out);
    quote_report_write_json(run, out);
    if (state->has_work)
        service_report_write_work(run, out);
    if (!system_setup(run->header)->has_clients)
        return;

    const struct writes *writes = &state->writes;
    const struct write_metrics metrics = writes_metrics(writes, 0, run->end_us);
    writer_begin(out, "writes", '{');
    writer_put(out, "acknowledged", writes->acknowledged);
    writer_measured(out, "lost",
                    writes->stores_nothing ? SUMMARY_UNMEASURED : (int64_t)writes->lost);
    writer_put(out, "longest_gap_us", metrics.longest_gap_us);
    writer_put(out, "longest_gap_from_us", metrics.longest_gap_from_us);
    writer_put(out, "two_writers_us", metrics.split_brain_us);
    client_summary_write_missing_writes(out, writes);
    writer_end(out);
}

const struct subject_report system_report = {
    .customize_phrases = customize_phrases,
    .add_notes = add_notes,
    .add_settings = sandbox_add_settings,
    .describe_setup = configuration_describe,
    .caption = sandbox_describe_command,
    .record_event = record_event,
    .describe_result = describe_result,
    .explain = describe_findings,
    .quote_logs = quote_report_describe,
    .append_advice = describe_advice,
    .write_result = write_result,
};
