/* Builds survey entries.  An entry keeps the verdict of its run, but has shorter text, since it
 * accompanies a table. */
#include "harness/survey/survey_entry.h"

#include <ctype.h>
#include <string.h>

#include "harness/survey/survey_advice.h"
#include "harness/survey/survey_checks.h"
#include "harness/survey/survey_evidence.h"
#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "campaign/results_json.h"
#include "campaign/run_entry.h"
#include "campaign/table.h"
#include "core/base/hash.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "runtime/io/writer.h"
#include "systems/subject/report/app_report.h"
#include "systems/subject/session/stores.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/log_quotes.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"
#include "systems/subject/trace/writes.h"

#define OTHER_OUTAGES_NOTABLE_US (5 * US_PER_S)
enum {
    DESCRIPTION_BYTES = 4000,
    ELECTIONS_EXPECTED = 2, /* one for the fault, and one for its end */
    FINGERPRINT_SHIFT = 12, /* leaves 52 bits, which all JSON parsers read exactly */
};

/* ---- the fault ---- */

static bool has_cut_link(const struct survey_row *row) {
    return row->plan.fault->survey->sequence == SEQUENCE_EACH_LINK && row->fault_us != TIME_NEVER;
}

static void describe_link(const struct survey_row *row, struct text *out) {
    const struct survey_link_end *end = row->link.end;
    text_appendf(out, "%s (%s) and %s (%s)", node_name(end[0].node), end[0].role,
                 node_name(end[1].node), end[1].role);
}

static void describe_details(const struct survey_row *row, struct text *out) {
    text_appendf(out, "%s\n", row->plan.fault->survey->legend);
    if (has_cut_link(row)) {
        text_append(out, "this link is between ");
        describe_link(row, out);
        text_append_char(out, '\n');
    }

    for (enum survey_phase phase = 0; phase < SURVEY_PHASE_COUNT; phase++) {
        if ((phase == PHASE_FAULT && !survey_row_has_fault(row)) ||
            (phase == PHASE_LAST_STEP && !survey_row_has_last_step(row)))
            break;

        evidence_describe_labelled(row, phase, out);
        text_append_char(out, '\n');
        if (phase == PHASE_BASELINE)
            evidence_describe_rounds(row, out);
    }

    if (survey_row_final_takeover_us(row) != SUMMARY_UNMEASURED)
        text_appendf(
            out,
            "that takeover, after a final crash of the leader, took %s and is not in the table\n",
            summary_time(survey_row_final_takeover_us(row)).data);
}

/* Names the link that was cut, and the operator procedure that the recovery relied on. */
static void add_label(struct results *results, const struct survey_row *row, struct entry *entry) {
    const struct survey_link_end *end = row->link.end;
    const char *procedure = row->procedure.action.data;
    struct text label = text_local(DESCRIPTION_BYTES);

    if (has_cut_link(row))
        text_appendf(&label, "%s%s-%s", node_name(end[0].node),
                     end[0].node == row->phase[PHASE_FAULT].leader ? "(leader)" : "",
                     node_name(end[1].node));
    if (!set_is_empty(row->procedure.nodes)) {
        text_appendf(&label, "%s[%s]", label.length > 0 ? " " : "", procedure);
        results_add_lines(
            results, &results->notes,
            text_temp("[%s]: The repair included this operator procedure.", procedure));
    }

    entry->label = results_copy_string(results, label.data);
}

/* Returns how long the fault lasted, or 0 if it is instantaneous or may heal by itself. */
static int64_t fault_duration_us(const struct survey_row *row) {
    const struct fault_template *fault = row->plan.fault;
    const enum survey_sequence sequence = fault->survey->sequence;
    if ((sequence != SEQUENCE_FAILOVER && sequence != SEQUENCE_EACH_LINK &&
         sequence != SEQUENCE_MIXED_VERSIONS) ||
        row->is_rolling || (fault->traits & TRAIT_MAY_SELF_HEAL) != 0 ||
        survey_fault_repair(fault)[0] == '\0' || row->repair_us == TIME_NEVER)
        return 0;

    return time_max(row->repair_us - row->fault_us, 0);
}

static void describe_jobs(const struct campaign_run *run, struct text *out) {
    const struct jobs jobs = jobs_at(&system_state(&run->result.details)->jobs, run->result.end_us);
    text_append_char(out, '\n');
    jobs_describe(&jobs, out);
}

static void write_json_members(const void *context, struct writer *out) {
    const struct survey_row *row = context;
    evidence_write_json(row, out);

    if (has_cut_link(row)) {
        struct text link = text_local(DESCRIPTION_BYTES);
        describe_link(row, &link);
        writer_put(out, "link", link.data);
    }
}

/* ---- a real system ---- */

/* Returns the downtime before the fault that is due only to writes that were lost later. */
static int64_t downtime_from_lost_writes_us(const struct survey_row *row,
                                            const struct writes *writes) {
    if (row->fault_us == TIME_NEVER || writes->evicted.until_us >= row->fault_us)
        return 0;

    return writes_metrics(writes, 0, row->fault_us).downtime_us - row->downtime_before_fault_us;
}

/* Describes the most important observation that the metrics do not show. */
static void describe_side_effects(const struct campaign_run *run, struct text *out) {
    const struct survey_row *row = run->private_data;
    const struct summary *summary = &run->result.verdict.summary;
    const int64_t before_us =
        downtime_from_lost_writes_us(row, &system_state(&run->result.details)->writes);
    const bool has_split = summary->split_brain_us > 0;

    if (!has_split && summary->counts_writes && client_summary(summary)->stale_reads > 0)
        summary_describe_stale(summary, out);
    else if (2 * row->downtime_before_fault_us > row->fault_us - row->phase[PHASE_BASELINE].from_us)
        text_append(out, "writes took more than half a second even before the fault");
    else if (before_us >= US_PER_S)
        text_appendf(out, "the downtime includes %s of lost writes before the fault",
                     short_seconds(before_us).data);
    else if (row->election_count > ELECTIONS_EXPECTED && !row->is_rolling)
        text_appendf(out, "a leader was elected %d times", (int)row->election_count);
    else if (!summary->is_upper_bound &&
             summary->downtime_us > summary->longest_outage.length_us + OTHER_OUTAGES_NOTABLE_US)
        text_appendf(out, "there were several outages; the longest lasted %s",
                     summary_longest_outage(summary).data);
    text_append_char(out, '\n');
}

static void describe_versions(const struct campaign_run *run, struct text *out) {
    const struct survey_row *row = run->private_data;
    if (!survey_needs_upgrade(row->plan.fault->survey) || set_is_empty(row->restarted))
        return;

    text_append(out, "at the end: ");
    versions_describe(system_state(&run->result.details)->settings.version, out);
    text_append_char(out, '\n');
}

/* A start command that ends is no event of the server's log, so no quote has its last line. */
static void describe_ended_nodes(const struct run_result *result, struct text *out) {
    for (int i = 0; i < result->failure_count && i < RUN_FAILURES_MAX; i++) {
        const struct event *event = &result->failures[i].event;
        if (event->kind != EVENT_VIOLATION || event->property != PROPERTY_NODE_PROTOCOL)
            continue;

        const char *title_end = strstr(event->detail, ": ");
        text_appendf(out, "%s\n", title_end != NULL ? title_end + strlen(": ") : event->detail);
    }
}

/* Names the largest loss of unsynced data, if it may explain lost writes or a failed recovery. */
static void describe_power_loss(const struct campaign_run *run, struct text *out) {
    const struct survey_row *row = run->private_data;
    const struct system_state *state = system_state(&run->result.details);
    const bool may_explain = state->writes.lost > 0 ||
                             run->result.property == PROPERTY_NODE_PROTOCOL ||
                             row->phase[PHASE_RECOVERY].problem != PROBLEM_NONE;
    if (state->power.largest.lost_bytes == 0 || !may_explain)
        return;

    power_loss_describe_lost(&state->power.largest, state->power.largest_node, out);
    text_append_char(out, '\n');
}

/* Returns true if there is a finding about the run's application. */
static bool describe_system(const struct campaign_run *run, const struct entry *entry,
                            struct advice *advice) {
    const struct summary *summary = &run->result.verdict.summary;
    const size_t old_length = advice->notes.length;
    run_describe_explanation(run, &advice->notes, &advice->recommendations);
    const bool has_app_finding = summary->app.is_measured && advice->notes.length > old_length;

    summary_describe_client_anomalies(summary, "", &advice->notes);
    describe_versions(run, &advice->notes);
    if ((survey_checks_failed_in(entry) & CHECK_BIT(CHECK_STALE_READS)) != 0)
        summary_describe_stale(summary, &advice->notes);
    text_appendf(&advice->notes, "\n%s\n", run->result.details.hint);
    text_append_char(&advice->recommendations, '\n');
    return has_app_finding;
}

/* ---- a service ---- */

static void describe_service(const struct campaign_run *run, const struct entry *entry,
                             struct advice *advice) {
    advice_describe(run->private_data, system_state(&run->result.details), run->result.property,
                    run->spec.header.max_downtime_us, advice);
    if (entry->exit_code != EXIT_PASS)
        describe_jobs(run, &advice->notes);
    if (entry->cause == CAUSE_BUSY_MACHINE && advice->reason.length > 0)
        text_append(&advice->reason, ", but CPU contention may be the cause");
}

/* ---- both ---- */

/* An election that only the repair made possible is not a failover.  pending_us is how long the row
 * waited for one, or 0 if none was possible. */
static void discard_failover(struct summary *summary, int64_t pending_us) {
    summary->failover_us = SUMMARY_UNMEASURED;
    summary->is_busy[SUMMARY_FAILOVER] = false;
    summary->leadership = pending_us > 0 ? LEADERSHIP_VACANT : LEADERSHIP_UNKNOWN;
    summary->failover_pending_us = pending_us;
}

static void copy_split_brain(struct summary *to, const struct summary *from) {
    to->split_brain_us = from->split_brain_us;
    to->split_brain_nodes = from->split_brain_nodes;
    to->is_split_instantaneous = from->is_split_instantaneous;
    to->is_ongoing[SUMMARY_SPLIT_BRAIN] = from->is_ongoing[SUMMARY_SPLIT_BRAIN];
    to->is_busy[SUMMARY_SPLIT_BRAIN] = from->is_busy[SUMMARY_SPLIT_BRAIN];
    to->waited_us[SUMMARY_SPLIT_BRAIN] = from->waited_us[SUMMARY_SPLIT_BRAIN];
}

/* A row's times exclude its last step and the final read of a store, but the failures found there
 * still count. */
static void set_metrics(const struct survey_row *row, struct entry *entry) {
    struct summary *summary = &entry->summary;
    if (survey_row_has_last_step(row) ||
        (survey_row_tests_service(row) && row->service.closed_us > 0)) {
        const struct summary full_run = *summary;
        *summary = row->summary;
        summary->lost_writes = full_run.lost_writes;
        summary->machine_busy |= entry->cause == CAUSE_BUSY_MACHINE;
        if (entry->exit_code != EXIT_PASS || entry->failure_kinds[0] != '\0')
            summary->jobs = full_run.jobs;
        if ((survey_checks_failed_in(entry) & CHECK_BIT(CHECK_SPLIT_BRAIN)) != 0)
            copy_split_brain(summary, &full_run);
        entry->metrics[SURVEY_LAST_STEP_US] = survey_row_final_takeover_us(row);
    }

    entry->fault_duration_us = fault_duration_us(row);
    if (row->fault_us != TIME_NEVER)
        entry->metrics[SURVEY_FAULT_BEGAN_US] = row->fault_us;
    entry->metrics[SURVEY_OUTAGE_US] = summary_app_observed_us(&summary->app) > 0
                                           ? summary->app.worst_outage_us
                                           : summary->longest_outage.length_us;

    const struct phase_evidence *failover = &row->phase[PHASE_FAILOVER];
    const struct fault_survey *fault = row->plan.fault->survey;
    const bool has_failover_phase = survey_row_has_fault(row) && !fault->is_total_outage;
    const int64_t pending_us = has_failover_phase ? failover->until_us - failover->from_us : 0;

    summary->is_lower_bound = row->was_down_at_repair;
    summary->app.is_lower_bound = (row->was_down_at_repair || row->was_app_down_at_repair) &&
                                  summary_app_observed_us(&summary->app) > 0 &&
                                  !summary->app.is_ongoing;
    if (!has_failover_phase || (row->failed_checks & CHECK_BIT(CHECK_NO_FAILOVER)) != 0 ||
        (failover->problem != PROBLEM_NONE && failover->problem != PROBLEM_APP))
        discard_failover(summary, pending_us);

    struct summary *store = &entry->store_summary;
    if (entry->has_store_summary &&
        (!has_failover_phase || failover->problem == PROBLEM_STORE_DOWN)) {
        store->is_lower_bound = store->downtime_us > 0 && row->repair_us != TIME_NEVER &&
                                fault->sequence != SEQUENCE_RESTART;
        discard_failover(store, pending_us);
    }
}

/* The worst phase that did not pass becomes the reason, unless a property was violated.  The others
 * become notes. */
static void describe_failed_phases(const struct campaign_run *run, struct advice *advice) {
    const struct survey_row *row = run->private_data;
    for (enum survey_phase phase = 0; phase < SURVEY_PHASE_COUNT; phase++) {
        const enum phase_problem problem = row->phase[phase].problem;
        if (problem == PROBLEM_NONE || survey_row_is_violation(row, phase))
            continue;

        const bool is_reason =
            (run->result.property == PROPERTY_COUNT || run->result.cause == CAUSE_GAVE_UP) &&
            phase == survey_row_failed_phase(row);
        evidence_describe(row, phase, is_reason ? &advice->reason : &advice->notes);
        text_append_char(&advice->notes, '\n');
        if (is_reason)
            evidence_advise(row, phase, &advice->recommendations);
    }
}

/* With several primaries nobody takes over, but one that lost its role has to regain it. */
static bool has_failed_over(const struct survey_row *row, const struct summary *summary) {
    return summary->failover_count > 0 || (summary->is_multi_primary && row->election_count > 0);
}

/* Returns a hash of the log rules that matched, in any order, and of the servers' exits. */
static uint64_t hash_quotes(const struct entry *entry, const struct log_quotes *quotes) {
    struct text advice = text_local(DESCRIPTION_BYTES);
    uint64_t hash = 0;
    for (const char *at = entry->log_advice; results_next_line(&at, &advice);)
        hash += advice.length > 0 ? hash_string(advice.data) : 0;
    for (uint8_t node = 0; node < NODES_MAX; node++)
        hash += quotes->exit[node].count > 0;
    return hash;
}

/* Returns the value of SURVEY_FINGERPRINT.  It leaves out times, counts and nodes, which differ
 * between any two runs.  Advice is tied to a cause; without advice, the logs tell causes apart. */
static int64_t fingerprint_of(const struct campaign_run *run, const struct entry *entry) {
    const struct survey_row *row = run->private_data;
    const struct system_state *state = system_state(&run->result.details);
    const struct app_evidence *app = &state->app.worst.evidence;
    const enum survey_phase phase = survey_row_failed_phase(row);
    const bool is_explained_by_logs = entry->log_excerpts[0] != '\0' && entry->advice[0] == '\0' &&
                                      !survey_row_tests_service(row);
    const bool has_app_outage = summary_app_observed_us(&entry->summary.app) > 0;

    const uint64_t facts[] = {
        run->result.cause,
        run->result.property,
        survey_checks_failed_in(entry),
        row->fault_us == TIME_NEVER,
        phase,
        phase < SURVEY_PHASE_COUNT ? row->phase[phase].problem : PROBLEM_NONE,
        hash_string(entry->advice),
        is_explained_by_logs ? hash_quotes(entry, &state->quotes) : 0,
        entry->summary.is_ongoing[SUMMARY_SPLIT_BRAIN],
        set_is_empty(state->failure.returned_leader),
        row->service.is_store_wiped,
        row->service.has_store_failed_over,
        has_app_outage ? app_connections_main_symptom(&app->connections) : CONNECTION_NONE,
        has_app_outage ? hash_without_numbers(app->error) : 0,
    };

    struct text text = text_local(DESCRIPTION_BYTES);
    for (size_t i = 0; i < COUNT_OF(facts); i++)
        text_appendf(&text, "%llu ", (unsigned long long)facts[i]);
    return (int64_t)(hash_string(text.data) >> FINGERPRINT_SHIFT);
}

/* Returns true if the run needs an explanation below the table. */
static bool describe_run(const struct campaign_run *run, struct entry *entry,
                         struct advice *advice) {
    const struct survey_row *row = run->private_data;
    set_metrics(row, entry);
    describe_failed_phases(run, advice);
    evidence_describe_procedures(row, &advice->notes);

    entry->is_skipped =
        entry->exit_code == EXIT_PASS && row->phase[PHASE_FAULT].result == PHASE_SKIPPED;
    if (entry->is_skipped)
        evidence_describe(row, PHASE_FAULT, &advice->reason);
    else if (entry->exit_code == EXIT_PASS && entry->failure_kinds[0] == '\0' &&
             !has_failed_over(row, &entry->summary))
        entry->is_skipped = evidence_describe_bypass(row, &advice->reason);
    if (survey_row_is_before_restore(row) && row->fault_us != TIME_NEVER)
        text_append(&advice->notes, "the row ended before the restore\n");
    else if (!survey_row_restores(row) && row->round_count > 0 &&
             row->round_count < SURVEY_ROUNDS && survey_row_failed_phase(row) == SURVEY_PHASE_COUNT)
        text_appendf(&advice->notes, "the row ended in round %d of %d\n", row->round_count + 1,
                     SURVEY_ROUNDS);
    if (row->was_forced_down)
        text_appendf(&advice->notes, "the shutdown of %s took over %s, and was forced\n",
                     short_names(row->targets).data, summary_time(SURVEY_SHUTDOWN_GRACE_US).data);

    describe_ended_nodes(&run->result, &advice->notes);
    describe_power_loss(run, &advice->notes);
    summary_describe_client_anomalies(&entry->store_summary, "in the store, ", &advice->notes);
    const bool has_app_finding =
        !survey_row_tests_service(row) && describe_system(run, entry, advice);
    if (survey_row_tests_service(row) && row->service.closed_us > 0 && !entry->is_skipped)
        describe_service(run, entry, advice);

    if (entry->cause == CAUSE_GAVE_UP && survey_row_failed_phase(row) == SURVEY_PHASE_COUNT &&
        row->phase[PHASE_BASELINE].from_us > 0 && !run->result.verdict.is_blocked)
        text_append(&advice->recommendations, SURVEY_TIMEOUT_ADVICE "\n");

    /* What the subject knows about the failure, such as a lost majority, replaces other advice,
     * except that on the application. */
    struct text of_subject = text_local(DESCRIPTION_BYTES);
    struct text *all = &advice->recommendations;
    run_describe_advice(run, &of_subject);
    if (of_subject.length > 0 && !has_app_finding)
        *all = text_init(all->data, all->capacity);
    text_appendf(all, "%s\n", of_subject.data);

    return entry->exit_code != EXIT_PASS || (has_app_finding && !entry->is_skipped);
}

/* Replaces the text of the entry.  The run's own notes become details. */
static void set_descriptions(struct results *results, const struct campaign_run *run,
                             struct entry *entry) {
    const struct survey_row *row = run->private_data;
    struct advice advice = { text_local(DESCRIPTION_BYTES), text_local(DESCRIPTION_BYTES),
                             text_local(DESCRIPTION_BYTES) };
    const bool needs_explanation = describe_run(run, entry, &advice);
    if (advice.reason.length > 0)
        entry->reason = results_copy_string(results, advice.reason.data);

    struct text details = text_local(DESCRIPTION_BYTES);
    if (!survey_row_tests_service(row))
        describe_side_effects(run, &details);
    describe_details(row, &details);
    if (!entry->summary.app.has_jobs)
        describe_jobs(run, &details);

    const char *run_notes = survey_row_tests_service(row) ? "" : entry->notes;
    entry->notes = entry->details = entry->advice = "";
    results_add_lines(results, &entry->notes, advice.notes.data);
    results_add_lines(results, &entry->advice, advice.recommendations.data);
    if (needs_explanation)
        entry->metrics[SURVEY_FINGERPRINT] = fingerprint_of(run, entry);

    /* The line about the client is a note for all rows. */
    struct text known = text_local(2 * DESCRIPTION_BYTES);
    text_append(&known, entry->notes);
    header_describe_client(&run->spec.header, &known);
    results_add_other_lines(results, &entry->details, details.data, known.data);
    results_add_other_lines(results, &entry->details, run_notes, known.data);
}

/* Adds the caveats of a passing verdict to the notes, once for all rows. */
static void note_caveats(struct results *results, const struct campaign_run *run) {
    const struct work *work = &system_state(&run->result.details)->work;
    struct text note = text_local(DESCRIPTION_BYTES);

    if (system_state(&run->result.details)->has_work && work->uses_begin_end &&
        !work->groups.has_job)
        work_describe_method(work, &note);
    else if (run->result.cause == CAUSE_PASSED)
        text_append(&note, verdict_caveat(&run->result.verdict));

    text_append_char(&note, '\n');
    power_losses_describe_caveat(&system_state(&run->result.details)->power, &note);
    if (system_setup(&run->spec.header)->has_app)
        app_report_describe_caveats(&system_state(&run->result.details)->app, &note);
    else
        jobs_describe_caveat(&system_state(&run->result.details)->jobs, work, &note);
    results_add_lines(results, &results->notes, note.data);
}

/* Adds a note if the checks relied on an assumed lease or failover time. */
static void note_assumptions(struct results *results, const struct campaign_run *run) {
    const struct survey_row *row = run->private_data;
    struct text note = text_local(DESCRIPTION_BYTES);

    if (system_setup(&run->spec.header)->is_failover_assumed && survey_row_tests_service(row))
        text_appendf(&note, "A lease of %s was assumed. Specify yours with --lease.\n",
                     short_duration(SERVICE_LEASE_US).data);
    else if (system_setup(&run->spec.header)->is_failover_assumed)
        text_appendf(&note,
                     "A failover time of %s was assumed. Specify yours with --set failover.\n",
                     short_duration(SYSTEM_FAILOVER_US).data);

    results_add_lines(results, &results->notes, note.data);
}

static void note_bypass(struct results *results, const struct survey_row *row) {
    struct text note = text_local(DESCRIPTION_BYTES);
    text_appendf(&note, "%s was skipped: ", row->plan.fault->name);
    if (evidence_describe_bypass(row, &note))
        results_add_lines(results, &results->notes, text_temp("%s.", note.data));
}

/* A row that passes has no explanation that would mention them. */
static void note_rolled_back_writes(struct results *results, const struct campaign_run *run) {
    const uint64_t count = system_state(&run->result.details)->writes.rolled_back;
    if (count == 0)
        return;

    struct text note = text_local(DESCRIPTION_BYTES);
    writes_describe_rolled_back(count, &note);
    results_add_lines(results, &results->notes, text_temp("%s, as expected.", note.data));
}

static void note_clause(struct results *results, struct text *clause) {
    if (clause->length == 0)
        return;

    clause->data[0] = (char)toupper((unsigned char)clause->data[0]);
    text_append_char(clause, '.');
    results_add_lines(results, &results->notes, clause->data);
}

static void note_methods(struct results *results, const struct campaign_run *run) {
    struct text client = text_local(DESCRIPTION_BYTES), members = text_local(DESCRIPTION_BYTES);
    const struct verdict *verdict = &run->result.verdict;
    if (verdict->has_store ? verdict->store.downtime_us > 0
                           : verdict->summary.downtime_us != SUMMARY_UNMEASURED)
        header_describe_client(&run->spec.header, &client);
    health_describe_method(&system_state(&run->result.details)->health, &members);

    note_clause(results, &client);
    note_clause(results, &members);
}

/* Returns the kinds of failure of a run: those of its phases, and the properties it violated. */
static uint32_t find_failed_checks(const struct campaign_run *run) {
    const struct survey_row *row = run->private_data;
    const struct app_summary *app = &run->result.verdict.summary.app;
    uint32_t checks = row->failed_checks;
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        const char *property = survey_checks[check].property;
        if (property != NULL &&
            (run->result.violated_properties >> property_by_name(property) & 1) != 0)
            checks |= CHECK_BIT(check);
    }

    /* These checks share their properties. */
    checks &= app->has_jobs ? ~(CHECK_BIT(CHECK_REPEATED_JOBS) | CHECK_BIT(CHECK_SKIPPED_JOBS))
                            : ~(CHECK_BIT(CHECK_DUPLICATE_JOBS) | CHECK_BIT(CHECK_LOST_JOBS));
    if ((checks & CHECK_BIT(CHECK_APP_OUTAGE)) != 0 && app->missed_limit_us == 0)
        checks ^= CHECK_BIT(CHECK_APP_OUTAGE) | CHECK_BIT(CHECK_APP_DOWNTIME);
    return checks;
}

struct entry *survey_entry_add(struct results *results, const struct campaign_run *run) {
    struct entry *entry = run_entry_add(results, run, run->spec.header.scenario);
    for (int i = 0; i < SURVEY_METRIC_COUNT; i++)
        entry->metrics[i] = SUMMARY_UNMEASURED;
    if (entry->is_measured) {
        struct text kinds = text_local(DESCRIPTION_BYTES);
        survey_checks_append_lines(find_failed_checks(run), &kinds);
        entry->failure_kinds = results_copy_string(results, kinds.data);
        set_descriptions(results, run, entry);
        add_label(results, run->private_data, entry);
        if (entry->is_skipped)
            note_bypass(results, run->private_data);
        if (entry->exit_code == EXIT_PASS)
            note_rolled_back_writes(results, run);
        note_methods(results, run);
        note_caveats(results, run);
        note_assumptions(results, run);
        results_json_add_members(results, entry, write_json_members, run->private_data);
    }

    return entry;
}

struct entry *survey_entry_add_skipped(struct results *results, const char *name,
                                       const char *path) {
    struct entry *entry = results_add(results, name, name);
    for (int i = 0; i < SURVEY_METRIC_COUNT; i++)
        entry->metrics[i] = SUMMARY_UNMEASURED;
    entry->is_skipped = true;
    entry->reason = results_copy_string(results, text_temp("it is skipped by %s", path));
    return entry;
}

/* ---- the layout of the table ---- */

static void widen_name_column(struct results *results, const char *name) {
    if (text_columns(name) > results->totals[SURVEY_NAME_WIDTH])
        results->totals[SURVEY_NAME_WIDTH] = text_columns(name);
}

void survey_entry_widen_table(struct results *results, const struct trace_header *header,
                              const struct fault_template *fault) {
    const struct system_setup *setup = system_setup(header);
    int64_t *columns = &results->totals[SURVEY_COLUMNS];

    *columns |= 1 << SUMMARY_FAILOVER | 1 << SUMMARY_DOWNTIME | 1 << SUMMARY_SPLIT_BRAIN;
    if (fault->survey->scope == SCOPE_SYSTEM && setup->has_clients && !setup->stores_nothing)
        *columns |= 1 << SUMMARY_LOST_WRITES;
    if (setup->has_app)
        *columns |= 1 << APP_DOWNTIME_COLUMN;
    if (setup->has_app && setup->begins[0] != '\0')
        *columns |= 1 << LOST_JOBS_COLUMN;
    if (setup->groups.has_job)
        *columns |= 1 << (setup->has_app ? DUPLICATE_JOBS_COLUMN : REPEATED_JOBS_COLUMN);
    if (setup->groups.has_job && setup->every_us > 0)
        *columns |= 1 << SKIPPED_JOBS_COLUMN;

    const struct short_text procedure = action_for_fault(
        setup->post_fault_actions, survey_fault_procedure_key(fault, header, false));
    widen_name_column(results,
                      results->totals[SURVEY_REPEATS] > 1 ? "  worst of 10" : SURVEY_HEADING);
    widen_name_column(
        results, text_temp("%s%s%s", fault->name,
                           fault->survey->sequence == SEQUENCE_EACH_LINK ? "-2 A(leader)-B" : "",
                           procedure.data[0] != '\0' ? text_temp(" [%s]", procedure.data) : ""));
}
