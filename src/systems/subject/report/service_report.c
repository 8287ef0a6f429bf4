/* Reports on a service based on the work that its instances print.  Roles are not used, because
 * they lag behind the work. */
#include "systems/subject/report/service_report.h"

#include <inttypes.h>
#include <stdint.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "core/trace/voters.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "report/timeline.h"
#include "runtime/io/writer.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/failure_report.h"
#include "systems/subject/report/quote_report.h"
#include "systems/subject/report/sandbox_report.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"
#include "systems/subject/report/configuration_report.h"
#include "systems/subject/trace/work_summary.h"

#define LANE_WORKS LANE_LEADER
#define LANE_STANDBY LANE_FOLLOWER
#define LANE_STORE LANE_CUSTOM
#define LANE_STORE_LEADER (LANE_CUSTOM + 1)

/* ---- phrases ---- */

static void describe_service(const struct trace_header *header, struct text *out) {
    const struct node_set store = header_store_nodes(header);
    const struct node_set instances = header_instances(header);
    text_appendf(out,
                 "This test ran %d instance%s of the service %s (%s) on one machine, in real time.",
                 set_count(instances), set_count(instances) == 1 ? "" : "s",
                 header->programs.command, short_names(instances).data);
    text_appendf(out, " Their lock store ran on %s.", short_names(store).data);
}

static void define_metrics(const char *definition[]) {
    definition[SUMMARY_FAILOVER] =
        "The longest time from a fault on the working instance until another instance worked.";
    definition[SUMMARY_DOWNTIME] =
        "The total time in which no instance worked, even if the store was down.";
    definition[SUMMARY_SPLIT_BRAIN] =
        "The total time in which two instances worked under the same lock.";
    definition[SUMMARY_LOST_WRITES] =
        "Writes of the test bench's own clients that the store acknowledged and then lost. These "
        "clients also measure the store's downtime and split brain.";
}

static void define_store_metrics(const char *definition[]) {
    definition[SUMMARY_FAILOVER] =
        "The longest time from a fault on the store's leader until another node led the store.";
    definition[SUMMARY_DOWNTIME] =
        "The total time in which no write of the test bench's own clients succeeded durably.";
    definition[SUMMARY_SPLIT_BRAIN] =
        "The total time in which two leaders of the store both acknowledged their writes.";
    definition[SUMMARY_LOST_WRITES] = "Acknowledged writes of these clients that were later "
                                      "missing. This fails the test only with --max-lost.";
}

static const char *precision_note(const struct system_setup *setup) {
    if (setup->works[0] != '\0')
        return "Actual work was measured: an instance counts as working while it prints lines that "
               "match --works. The precision of the times depends on how often these lines are "
               "printed.";

    return "Claimed work was measured: an instance counts as working from --begins to --ends, even "
           "while it is blocked.";
}

static void explain_settings(const char *meaning[]) {
    meaning[SETTING_NODES] =
        "The number of instances of the service. They are called A, B and so on.";
    meaning[SETTING_PROGRAM] = "The command that each instance ran.";
    meaning[SETTING_OVERLAP] = "The test fails if two instances work at the same time for longer "
                               "than this in total between two faults.";
    meaning[SETTING_RECOVER] =
        "The test fails if no instance works this long after the last fault.";
    meaning[SETTING_STABLE] =
        "The test fails if a working instance that reaches the store is replaced.";
    meaning[SETTING_WAIT_TIMEOUT] =
        "The run ends if it has to wait longer than this for an instance to work.";
    meaning[SETTING_TIMEOUTS] =
        "Whether the store's timeouts were shortened. The service's timeouts were not changed.";

    meaning[SETTING_STORE] = "The store that held the instances' lock.";
    meaning[SETTING_STORE_NODES] =
        "The number of store nodes. Their names follow those of the instances.";
    meaning[SETTING_CLIENT] = "The command that wrote to the store and read the writes back.";
    meaning[SETTING_MAX_LOST] = "The test fails if the store loses more writes than this.";
    meaning[SETTING_WORKS] =
        "Each output line of the service that matched this pattern counted as work.";
    meaning[SETTING_BEGINS] = "A matching line marked the start of an instance's work.";
    meaning[SETTING_ENDS] = "A matching line marked the end of an instance's work.";
    meaning[SETTING_EVERY] = "The service was expected to run one job in each such period.";
    meaning[SETTING_IDLE] =
        "An instance that printed no work line for this long counted as stopped.";
}

static void customize_phrases(const struct trace_header *header, struct report_phrases *phrases) {
    const struct system_setup *setup = system_setup(header);
    struct text about = text_init(phrases->description, sizeof phrases->description);
    describe_service(header, &about);
    text_format(phrases->name, sizeof phrases->name, "%s with its lock in %s, %s",
                header->programs.command, setup->system_version, setup_timeouts_text(setup));

    sandbox_customize_phrases(phrases);
    define_metrics(phrases->definition);
    define_store_metrics(phrases->store_definition);
    explain_settings(phrases->setting);
    phrases->omits_lost_writes = true;
    phrases->precision = precision_note(setup);
    phrases->check[PROPERTY_SINGLE_LEADER] =
        "two instances do not work under the same lock for longer than --overlap";

    if (setup->groups.has_job) {
        phrases->check[PROPERTY_AT_MOST_ONCE] = "no job is finished twice";
        phrases->check[PROPERTY_AT_LEAST_ONCE] =
            "a job runs in each period, unless a fault prevents it";
        phrases->check[PROPERTY_SINGLE_LEADER] =
            "two instances do not run the same job at the same time for longer than --overlap";
        phrases->definition[SUMMARY_SPLIT_BRAIN] =
            "The total time in which two instances ran the same job.";
    }

    phrases->prerequisites =
        "The service and its store must be installed. The test needs user namespaces, not root.";
    if (setup->store[0] == '\0') {
        phrases->irreproducible_reason = "The trace does not record the --store of this service.";
        phrases->missing_option = (struct parsed_option){ "store", "STORE", .has_value = true };
    }
}

/* ---- sections ---- */

static void add_jobs(struct document *document, const struct summary *summary) {
    const struct job_examples *examples = summary_job_examples(summary);
    struct text text = text_local(800);
    summary_describe_jobs(summary, " and ", &text);
    if (text.length == 0)
        return;

    if (examples->repeat.times > 0) {
        text_append(&text, "; ");
        job_repeat_describe(&examples->repeat, &text);
    }
    if (examples->skip.count > 0) {
        text_append(&text, "; ");
        job_skip_describe(&examples->skip, &text);
    }

    document_add(document, BLOCK_PARAGRAPH, "The run had %s.", text.data);
}

static void add_notes(struct document *document, const struct summary *summary,
                      const struct trace_header *header) {
    add_jobs(document, summary);
    if (summary->is_split_instantaneous)
        document_add_with_tone(document, BLOCK_PARAGRAPH, TONE_STRONG,
                               "One instance printed a single work line while another instance was "
                               "working. Such an overlap has zero length.");
    document_add(document, BLOCK_NOTE, "%s", precision_note(system_setup(header)));
}

/* ---- the timeline ---- */

static void set_lane(struct run_record *record, int lane, int64_t from_us, enum lane_state state) {
    timeline_begin_interval(&record->timeline, lane, (struct lane_interval){ from_us, state, 0 });
}

static enum lane_state state_without_work(const struct run_record *record, uint8_t node,
                                          int64_t now_us) {
    const enum lane_state state = run_record_lane_state(record, node, now_us);
    if (state != LANE_FOLLOWER && state != LANE_LEADER && state != LANE_STALE_LEADER)
        return state;
    if (!set_has(header_store_nodes(&record->header), node))
        return LANE_STANDBY;

    const bool leads = text_equal(record->state.node[node].role_name, ROLE_NAME_STORE_LEADER);
    return leads ? LANE_STORE_LEADER : LANE_STORE;
}

static bool shows_work(const struct timeline *timeline, uint8_t node) {
    int count;
    const struct lane_interval *interval = timeline_intervals(timeline, node, &count);
    return count > 0 && interval[count - 1].state == LANE_WORKS;
}

/* Returns the end of the work interval of an instance that has just stopped working. */
static int64_t worked_until_us(const struct work *work, uint8_t node) {
    int64_t until_us = work->instance[node].worked_us;
    for (uint8_t lock = 0; lock < work->lock_count && work->uses_begin_end; lock++)
        until_us = time_max(until_us, work->lock[lock].summed_until_us);
    return until_us;
}

/* Work is known only after the fact, so lanes are backdated to the first and last work line. */
static void update_lanes(struct run_record *record, int64_t now_us) {
    const struct work *work = &system_state(&record->state)->work;
    const struct node_set working = work_all_workers(work, now_us - WORK_LAG_US);
    for (uint8_t node = 0; node < record->header.cluster.node_count; node++) {
        const bool has_worked = shows_work(&record->timeline, node);
        if (set_has(working, node) && !has_worked)
            set_lane(record, node, work_interval_start_us(work, node, now_us), LANE_WORKS);
        if (set_has(working, node))
            continue;

        /* Give a single line one microsecond so that it is visible. */
        if (has_worked)
            set_lane(record, node, worked_until_us(work, node) + 1, LANE_STANDBY);
        set_lane(record, node, now_us, state_without_work(record, node, now_us));
    }
}

static bool record_event(struct run_record *record, const struct event *event) {
    const bool restarts = event->kind == EVENT_ROLE && event->node < NODES_MAX &&
                          text_equal(event->role_name, ROLE_NAME_RESTARTING);
    if (restarts)
        record->polled_state[event->node] = LANE_STARTING;
    return restarts || sandbox_record_event(record, event);
}

/* ---- the result ---- */

void service_report_describe_work(const struct finished_run *run, struct text *notes) {
    const struct system_state *state = run->private_state;
    const struct work *work = &state->work;
    const struct jobs jobs = jobs_at(&state->jobs, run->end_us);
    jobs_describe(&jobs, notes);
    if (work->groups.has_job)
        jobs_describe_method(&jobs, notes);
    else
        work_describe_method(work, notes);
}

/* Appends the worst overlap, however short, and how the work was measured. */
static void describe_result(const struct finished_run *run, struct text *notes,
                            struct text *details) {
    const struct system_state *state = run->private_state;
    const struct work *work = &state->work;
    const struct work_overlap worst = work_metrics(work, run->end_us).longest_overlap;
    (void)details;

    if (run->store->counts_writes && run->store->downtime_us > 0)
        header_describe_client(run->header, notes);
    text_append_char(notes, '\n');
    summary_describe_client_anomalies(run->store, "in the store, ", notes);

    if (worst.number > 0) {
        if (work->overlap_count > 1)
            text_appendf(notes, "In the longest of %" PRIu32 " overlaps, ", work->overlap_count);
        work_describe_overlap(work, &worst, notes);
        text_append(notes, run->exit_code == EXIT_PASS &&
                                   run->summary->split_brain_us <= run->header->programs.overlap_us
                               ? ". To treat that as a failure, use --overlap 0.\n"
                               : ".\n");
    }
    if (work_needs_fencing(work, &worst))
        text_append(notes, WORK_FENCING_ADVICE "\n");

    tokens_describe_late(&state->tokens, work, notes);
    text_append(notes, state->tokens.late.number > 0 ? ".\n" : "");
    power_losses_describe_caveat(&state->power, notes);
    service_report_describe_work(run, notes);
}

static void describe_caveats(const struct finished_run *run, struct text *out,
                             struct text *advice) {
    const struct system_state *state = run->private_state;
    (void)advice;
    jobs_describe_caveat(&state->jobs, &state->work, out);
}

/* Tokens are written as strings, because some JSON parsers cannot represent 64-bit integers. */
static void write_token_conflict(const char *key, const struct token_conflict *conflict,
                                 const struct work *work, struct writer *out) {
    if (conflict->number == 0)
        return;

    writer_begin(out, key, '{');
    writer_put(out, "count", (int64_t)conflict->number);
    writer_put(out, "t_us", conflict->t_us);
    writer_put(out, "lock", work->lock[conflict->lock_index].name);
    writer_put(out, "node", node_name(conflict->node));
    writer_put(out, "token", text_temp("%" PRIu64, conflict->token));
    writer_put(out, "earlier_node", node_name(conflict->earlier_node));
    writer_put(out, "earlier_token", text_temp("%" PRIu64, conflict->earlier_token));
    writer_end(out);
}

static void write_locks(const struct work *work, int64_t end_us, struct writer *out) {
    writer_begin(out, "locks", '[');
    for (uint8_t i = 0; i < work->lock_count; i++) {
        const struct work_metrics metrics = work_metrics_of_lock(work, i, end_us);
        writer_begin(out, NULL, '{');
        writer_put(out, "name", work->lock[i].name);
        writer_put(out, "idle_us", work_idle_timeout_us(work, i));
        writer_put(out, "downtime_us", metrics.downtime_us);
        writer_put(out, "split_brain_us", metrics.split_brain_us);
        writer_end(out);
    }

    writer_end(out);
}

void service_report_write_work(const struct finished_run *run, struct writer *out) {
    const struct system_state *state = run->private_state;
    const struct work *work = &state->work;
    const struct work_overlap worst = work_metrics(work, run->end_us).longest_overlap;
    writer_begin(out, "work", '{');
    writer_put(out, "measured", work->uses_begin_end ? "claims" : "work");
    if (work->nodes_elect_leader && work->lock_count <= 1)
        writer_put(out, "idle_us", work_idle_timeout_us(work, 0));
    else
        write_locks(work, run->end_us, out);

    write_token_conflict("wrong_token", &state->tokens.wrong, work, out);
    write_token_conflict("late_token", &state->tokens.late, work, out);
    writer_put(out, "overlaps", (int64_t)work->overlap_count);
    if (worst.number > 0) {
        struct text text = text_local(400);
        work_describe_overlap(work, &worst, &text);
        writer_begin(out, "longest_overlap", '{');
        writer_put(out, "from_us", worst.from_us);
        writer_put(out, "length_us", worst.length_us);
        writer_bool(out, "after_pause", worst.after_pause);
        writer_put(out, "text", text.data);
        writer_end(out);
    }

    writer_end(out);
}

static void write_result(const struct finished_run *run, struct writer *out) {
    sandbox_write_setup(run, out);
    quote_report_write_json(run, out);
    service_report_write_work(run, out);
}

const struct subject_report service_report = {
    .customize_phrases = customize_phrases,
    .add_notes = add_notes,
    .add_settings = sandbox_add_settings,
    .describe_setup = configuration_describe,
    .caption = sandbox_describe_command,
    .lanes[LANE_WORKS] = { "leader", "█", "works", BAR_FULL },
    .lanes[LANE_STANDBY] = { "follower", "─", "does not work", BAR_LOW },
    .lanes[LANE_STORE] = { "hollow", "=", "store", BAR_LOW },
    .lanes[LANE_STORE_LEADER] = { "hollow", "≡", "leader of the store", BAR_FULL },
    .update_lanes = update_lanes,
    .record_event = record_event,
    .describe_result = describe_result,
    .explain = describe_caveats,
    .quote_logs = quote_report_describe,
    .append_advice = failure_report_advise,
    .write_result = write_result,
    .omits_role_outages = true,
};
