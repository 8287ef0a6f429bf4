/* The entry keeps the verdict of its run, but has fewer words, since it stands beside a table. */
#include "bench/survey/survey_entry.h"

#include <ctype.h>
#include <string.h>

#include "bench/survey/survey_advice.h"
#include "bench/survey/survey_baseline.h"
#include "bench/survey/survey_proof.h"
#include "bench/survey/survey_results.h"
#include "bench/survey/survey_row.h"
#include "bench/survey/survey_trial.h"
#include "campaign/results_json.h"
#include "campaign/run_entry.h"
#include "core/base/text.h"
#include "core/judge/verdict.h"
#include "core/trace/summary.h"
#include "runtime/io/writer.h"
#include "systems/subject/judge/properties.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/job_words.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

#define OTHER_OUTAGES_NOTABLE_US (5 * US_PER_S)
enum {
    WORDS_BYTES = 4000,
    ELECTIONS_USUAL = 2, /* one for the fault, and one for its end */
};

/* ---- what the fault has done ---- */

static bool has_cut_link(const struct survey_row *row) {
    return row->plan.fault->survey->course == COURSE_EACH_LINK && row->fault_us != TIME_NEVER;
}

static void describe_link(const struct survey_row *row, struct text *out) {
    const struct survey_link_end *end = row->link.end;
    text_addf(out, "%s (%s) and %s (%s)", node_name(end[0].node), end[0].part,
              node_name(end[1].node), end[1].part);
}

static void describe_details(const struct survey_row *row, struct text *out) {
    const char *noun = survey_row_is_of_service(row) ? "holder" : "leader";
    text_addf(out, "%s\n", row->plan.fault->survey->legend);
    impacts_describe(&row->proof.impacts, out);
    text_add_char(out, '\n');

    if (row->repair_us != TIME_NEVER)
        survey_proof_describe_fate(&row->proof, noun, "the repair", row->repair_us, out);
    else
        survey_proof_describe_fate(&row->proof, noun, "the fault began", row->fault_us, out);
}

static void describe_jobs(const struct campaign_run *run, struct text *out) {
    const struct jobs jobs = jobs_at(&system_state(&run->result.account)->jobs, run->result.end_us);
    text_add_char(out, '\n');
    jobs_describe(&jobs, out);
}

static void write_facts(const void *context, struct writer *out) {
    const struct survey_row *row = context;
    const struct survey_proof *proof = &row->proof;

    writer_begin(out, "impact", '{');
    for (enum impact impact = 0; impact < IMPACT_COUNT; impact++) {
        if (proof->impacts.count[impact] > 0)
            writer_put(out, impact_names[impact], proof->impacts.count[impact]);
    }
    writer_end(out);

    writer_begin(out, "old_leader", '{');
    writer_put(out, "node", proof->old != NODE_NONE ? node_name(proof->old) : NULL);
    writer_put(out, "fate", survey_fate_key(proof->fate));
    writer_end(out);

    if (has_cut_link(row)) {
        struct text link = text_local(WORDS_BYTES);
        describe_link(row, &link);
        writer_put(out, "link", link.data);
    }
}

/* ---- a real system ---- */

/* Returns the downtime that lies before the fault only because its writes were lost later. */
static int64_t lost_before_us(const struct survey_row *row, const struct writes *writes) {
    if (row->fault_us == TIME_NEVER || writes->past.until_us >= row->fault_us)
        return 0;

    return writes_cost(writes, 0, row->fault_us).paused_us - row->down_before_us;
}

/* Writes what the numbers do not show: a leader that lingered, and the most important other thing.
 */
static void describe_hidden(const struct campaign_run *run, struct text *out) {
    const struct survey_row *row = run->own;
    const struct summary *summary = &run->result.verdict.summary;
    const int64_t before_us = lost_before_us(row, &system_state(&run->result.account)->writes);
    const bool has_split = summary->split_brain_us > 0;

    if (!has_split && summary_hides_claims(summary)) {
        summary_describe_claims(summary, out);
        text_add_char(out, '\n');
    }

    if (run->result.account.hint[0] != '\0')
        text_addf(out, "%s", run->result.account.hint);
    else if (!has_split && summary->counts_writes && client_summary(summary)->stale_reads > 0)
        summary_describe_stale(summary, out);
    else if (row->down_before_us > SURVEY_BEFORE_US / 2)
        text_add(out, "writes took more than half a second even before the fault");
    else if (before_us >= US_PER_S)
        text_addf(out, "the downtime includes %s of lost writes before the fault",
                  short_seconds(before_us).data);
    else if (row->elections > ELECTIONS_USUAL && row->plan.fault->survey->course != COURSE_ROLLING)
        text_addf(out, "a leader was elected %d times", (int)row->elections);
    else if (summary->downtime_us > summary->longest.length_us + OTHER_OUTAGES_NOTABLE_US)
        text_addf(out, "there were several outages, the longest of %s",
                  short_seconds(summary->longest.length_us).data);
}

/* The numbers of a row leave its last step out. */
static void tell_last_step(const struct survey_row *row, struct entry *entry,
                           struct advice *words) {
    const struct trial_takeover *step = &row->last_step;
    entry->summary = row->before_last_step;
    if (step->new_holder == NODE_NONE)
        return;

    entry->figure[SURVEY_LAST_STEP_US] = step->took_us;
    if (entry->exit == EXIT_HOLDS && step->took_us >= row->plan.times.for_us) {
        text_addf(&words->remarks,
                  "this proves little: a failover took %s, which is longer than the fault\n",
                  summary_time(step->took_us).data);
        text_addf(&words->remedies, "give --set fault-time=%s\n",
                  short_duration(trial_outlast_us(step->took_us)).data);
    }
}

/* The run's own reason names a line of a scenario that the user has never seen. */
static void describe_expectation(const struct campaign_run *run, struct text *out) {
    const struct survey_row *row = run->own;
    if (row->last_step.from_us != TIME_NEVER) {
        text_addf(out, "no node took over when %s was crashed in the last step",
                  node_name(row->last_step.old_holder));
    } else if (row->lacks_failover) {
        text_addf(out, "no node took over from %s", node_name(row->proof.old));
    } else {
        text_add(out, "this ");
        run_failure_describe(&run->result.failure[0], &run->spec, out);
    }
}

static void tell_system(const struct campaign_run *run, struct entry *entry, struct advice *words) {
    const struct survey_row *row = run->own;
    if (row->last_step.from_us != TIME_NEVER)
        tell_last_step(row, entry, words);

    const struct run_result *result = &run->result;
    const enum property violated =
        result->cause == CAUSE_VIOLATION ? result->property : PROPERTY_COUNT;
    if (violated == PROPERTY_W1 && entry->summary.lost_writes > 0)
        entry->figure[SURVEY_FAILED_BY] = SUMMARY_LOST_WRITES;
    if (violated == PROPERTY_S2 && entry->summary.split_brain_us > 0)
        entry->figure[SURVEY_FAILED_BY] = SUMMARY_SPLIT_BRAIN;
    if (violated == PROPERTY_A1)
        entry->figure[SURVEY_FAILED_BY] = SURVEY_BY_APP;
    if (violated != PROPERTY_COUNT && row->fault_us == TIME_NEVER)
        entry->figure[SURVEY_FAILED_BY] = SURVEY_BEFORE_FAULT;

    if (result->cause == CAUSE_EXPECTATION)
        describe_expectation(run, &words->reason);

    if (has_cut_link(run->own)) {
        text_add(&words->remarks, "between ");
        describe_link(run->own, &words->remarks);
        text_add_char(&words->remarks, '\n');
    }

    run_explain(run, violated == PROPERTY_A1 ? &words->remedies : &words->remarks);
    summary_describe_mishaps(&entry->summary, "", &words->remarks);
    describe_hidden(run, &words->remarks);
    text_addf(&words->remedies, "%s\n", run_remedy(run));
}

/* ---- a service ---- */

static void tell_service(const struct campaign_run *run, struct entry *entry,
                         struct advice *words) {
    const struct survey_row *row = run->own;
    const struct service_trial *trial = &row->trial;
    const struct trial_takeover *step = &trial->last_step;
    if (step->old_holder != NODE_NONE)
        entry->figure[SURVEY_SUCCESSORS] =
            trial->has_two_successors ? 2 : step->new_holder != NODE_NONE;
    if (step->new_holder != NODE_NONE)
        entry->figure[SURVEY_LAST_STEP_US] = step->took_us;

    /* The job that fails a row is counted, even if that is decided in the last step. */
    const struct job_summary all_jobs = entry->summary.jobs;
    entry->summary = trial->summary;
    if (entry->exit != EXIT_HOLDS)
        entry->summary.jobs = all_jobs;
    entry->summary.machine_busy |= entry->cause == CAUSE_BUSY_MACHINE;
    if (entry->is_skipped || entry->cause == CAUSE_GAVE_UP)
        return;

    if (survey_fault_is_baseline(trial->fault))
        baseline_describe(trial, entry->exit != EXIT_HOLDS ? entry->reason : NULL, words);
    else
        advice_describe(trial, words);

    if (entry->exit != EXIT_HOLDS)
        describe_jobs(run, &words->remarks);

    advice_describe_end(trial, system_state(&run->result.account), words);
    if (entry->cause == CAUSE_BUSY_MACHINE && words->reason.length > 0)
        text_add(&words->reason, ", but waiting for a core can explain that");
}

/* ---- both ---- */

static void tell_run(const struct campaign_run *run, struct entry *entry, struct advice *words) {
    const struct survey_row *row = run->own;
    const enum impact proof = row->plan.fault->survey->proof;

    entry->is_skipped = entry->exit == EXIT_HOLDS && row->proof.impacts.count[proof] == 0;
    if (entry->is_skipped) {
        impact_describe(proof, 0, &words->reason);
        text_add(&words->reason, ", so the fault touched nothing");
    }

    summary_describe_mishaps(&entry->store, "in the store, ", &words->remarks);
    if (!survey_row_is_of_service(row))
        tell_system(run, entry, words);
    else if (row->trial.stage == TRIAL_OVER)
        tell_service(run, entry, words);

    if (entry->cause == CAUSE_GAVE_UP)
        text_add(&words->remedies, PATIENCE_ADVICE "\n");
}

/* The run's own remarks become details. */
static void replace_words(struct results *results, const struct campaign_run *run,
                          struct entry *entry) {
    const struct survey_row *row = run->own;
    struct advice words = { text_local(WORDS_BYTES), text_local(WORDS_BYTES),
                            text_local(WORDS_BYTES) };
    tell_run(run, entry, &words);
    if (words.reason.length > 0)
        entry->reason = results_copy(results, words.reason.data);

    struct text details = text_local(WORDS_BYTES);
    describe_details(row, &details);
    describe_jobs(run, &details);

    const char *of_run = survey_row_is_of_service(row) ? "" : entry->remarks;
    entry->remarks = entry->advice = "";
    results_add_lines(results, &entry->remarks, words.remarks.data);
    results_add_lines(results, &entry->advice, words.remedies.data);

    /* No line is added twice.  That about the client is a note for all rows. */
    struct text client = text_local(WORDS_BYTES);
    header_add_client(&run->spec.header, &client);
    const char *all = entry->remarks;
    results_add_lines(results, &all, client.data);
    const size_t told_bytes = strlen(all);

    results_add_lines(results, &all, details.data);
    results_add_lines(results, &all, of_run);
    if (!results->lacks_memory)
        entry->details = all + told_bytes;
}

/* Notes, once for all rows, how far a pass can be trusted. */
static void note_caveats(struct results *results, const struct campaign_run *run) {
    const struct work *work = &system_state(&run->result.account)->work;
    struct text note = text_local(WORDS_BYTES);

    if (system_state(&run->result.account)->has_work && work->is_belief && !work->groups.has_job)
        work_describe_measure(work, &note);
    else if (run->result.cause == CAUSE_HELD)
        text_add(&note, verdict_caveat(&run->result.verdict));

    text_add_char(&note, '\n');
    jobs_describe_caveat(&system_state(&run->result.account)->jobs, work, &note);
    results_add_lines(results, &results->notes, note.data);
}

static void note_client(struct results *results, const struct campaign_run *run) {
    struct text note = text_local(WORDS_BYTES);
    header_add_client(&run->spec.header, &note);
    if (note.length == 0)
        return;

    note.data[0] = (char)toupper((unsigned char)note.data[0]);
    text_add_char(&note, '.');
    results_add_lines(results, &results->notes, note.data);
}

static void clear_figures(struct entry *entry) {
    for (int i = 0; i < SURVEY_FIGURES; i++)
        entry->figure[i] = SUMMARY_UNMEASURED;
}

void survey_entry_add_skipped(struct results *results, const char *fault, uint64_t position) {
    struct entry *entry = results_add(results, fault, fault);
    if (entry == NULL)
        return;

    clear_figures(entry);
    entry->place.position = position;
    entry->is_skipped = true;
    entry->reason = "the row " SURVEY_NO_FAULT " has not passed";
    results_add_lines(
        results, &results->notes,
        "The other rows are skipped: what a fault does cannot be told until " SURVEY_NO_FAULT
        " passes.");
}

struct entry *survey_entry_add(struct results *results, const struct campaign_run *run) {
    struct entry *entry = run_entry_add(results, run, run->spec.header.scenario);
    if (entry == NULL)
        return NULL;

    clear_figures(entry);
    if (entry->is_measured) {
        replace_words(results, run, entry);
        if (entry->summary.downtime_us != SUMMARY_UNMEASURED)
            note_client(results, run);
        note_caveats(results, run);
        results_json_add_facts(results, entry, write_facts, run->own);
    }

    return entry;
}
