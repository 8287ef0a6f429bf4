/* Random faults on a real system or a service.  One campaign runs seeds until one fails, then
 * subsets of that seed's schedule, and finally the smallest subset several times. */
#include "harness/test_suite/search_clusters.h"

#include <inttypes.h>
#include <stdlib.h>

#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_generator.h"
#include "harness/random_faults/schedule_script.h"
#include "harness/random_faults/shrinker.h"
#include "harness/test_suite/cluster_trial.h"
#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "runtime/threads/memory.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/report/app_report.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_state.h"

enum {
    REPEATS = 5,
    TRIES_PER_SUBSET = 2, /* a run in real time does not always fail again */
    /* Passing runs required unless seeds are specified.  That many seeds start with the common
     * faults. */
    PASSES_MIN = 4,
    NOTES_BYTES = 8000,
};

struct cluster_run {
    enum { PURPOSE_SEED, PURPOSE_SHRINK, PURPOSE_REPEAT } purpose;
    struct item_set subset;
    struct cluster_trial trial;
};

/* Too large for the stack. */
struct cluster_search {
    const struct test_request *request;
    struct reporter *reporter;
    struct schedule_generator generator;
    struct scenario scenario; /* scratch space */

    /* These hold references, and are NULL until a seed has failed. */
    struct campaign_run *first_failure;
    struct campaign_run *best_failure; /* the worst run with the fewest faults */

    struct shrinker shrinker;
    bool has_inconclusive_subset; /* a subset had no verdict, and might have failed */
    int repeats_started, repeats_checked, recurrences;
    const char *other_failures; /* one per line */
};

static const struct cluster_trial *trial_of(const struct campaign_run *run) {
    return &((const struct cluster_run *)run->private_data)->trial;
}

/* ---- choosing runs ---- */

/* Converts the schedule into self->scenario.  Returns false if that cannot run here. */
static bool try_schedule_as_scenario(struct cluster_search *self, const struct schedule *schedule) {
    struct trace_header header = self->request->spec.header;
    cluster_trial_prepare(schedule, &header);
    schedule_to_scenario(schedule, &header, &self->scenario);

    const struct scenario_line *line;
    struct statement_error error;
    struct err_info error_info;
    return scenario_validate(&self->scenario, &header, &error, 1) == 0 &&
           machine_probe_scenario(&self->scenario, &line, &error_info) == ERR_NONE;
}

static void init_generator(struct cluster_search *self) {
    self->generator = schedule_generator_for_run(&self->request->spec.header);
    for (int index = 0; index < self->generator.template_count; index++) {
        uint16_t *targets = &self->generator.targets[index];
        const struct scheduled_fault fault = { .definition = self->generator.templates[index],
                                               .target = (enum fault_target)__builtin_ctz(*targets),
                                               .link = { 0, 1 } };

        if (!try_schedule_as_scenario(self, &(struct schedule){ 1, { fault } }))
            *targets = 0;
    }
}

static void plan_run(const struct cluster_search *self, uint64_t seed,
                     const struct schedule *schedule, struct campaign_run *run) {
    struct cluster_run *data = run->private_data;
    data->trial.schedule = *schedule;
    text_format(run->name, sizeof run->name, "seed %" PRIu64, seed);

    struct trace_header *header = &run->spec.header;
    run->spec = self->request->spec;
    run->spec.collects_details = true;
    header->seed = seed;
    text_format(header->scenario, sizeof header->scenario, "seed-%" PRIu64, seed);
    cluster_trial_prepare(schedule, header);
}

/* Chooses a subset of the failed schedule.  Returns false if none is pending. */
static bool choose_subset(struct cluster_search *self, struct cluster_run *data) {
    if (!self->request->should_shrink || !self->first_failure->result.has_started)
        return false;

    data->purpose = shrinker_is_done(&self->shrinker) ? PURPOSE_REPEAT : PURPOSE_SHRINK;
    if (data->purpose == PURPOSE_SHRINK)
        return shrinker_next(&self->shrinker, &data->subset);
    if (self->repeats_started == REPEATS)
        return false;

    self->repeats_started++;
    data->subset = self->shrinker.best;
    return true;
}

static enum campaign_next next_subset(struct cluster_search *self, struct campaign_run *run) {
    struct cluster_run *data = run->private_data;
    if (!choose_subset(self, data))
        return NEXT_NONE;

    const struct schedule subset =
        schedule_select(&trial_of(self->first_failure)->schedule, (unsigned)data->subset.bits[0]);
    run->order = self->first_failure->order;
    plan_run(self, self->first_failure->spec.header.seed, &subset, run);
    return NEXT_EXTRA;
}

static enum campaign_next next_run(struct campaign *campaign, struct campaign_run *run) {
    struct cluster_search *self = campaign->context;
    if (self->first_failure != NULL)
        return next_subset(self, run);
    if (run->order.position >= campaign->count)
        return NEXT_NONE;

    const uint64_t seed = self->request->seeds.first + run->order.position;
    const struct schedule schedule = schedule_generate(&self->generator, seed);
    plan_run(self, seed, &schedule, run);
    return NEXT_RUN;
}

static bool is_needed(const struct campaign *campaign, const struct campaign_run *run) {
    const struct cluster_search *self = campaign->context;
    const struct cluster_run *data = run->private_data;
    if (data->purpose == PURPOSE_SEED)
        return self->first_failure == NULL || run->has_worker;
    return data->purpose == PURPOSE_REPEAT || shrinker_can_improve(&self->shrinker, data->subset);
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    struct cluster_run *data = run->private_data;
    (void)campaign;
    cluster_trial_execute(&data->trial, &run->spec, &run->result);
}

/* ---- entries ---- */

/* Omits line numbers, which mean nothing to a user who did not write the scenario. */
static const char *reason_of(struct results *results, const struct campaign_run *run) {
    const bool is_late =
        run->result.cause == CAUSE_EXPECTATION ||
        (run->result.property == PROPERTY_RECOVERY && trial_of(run)->has_reached_final_crash);
    if (!is_late || run->result.leader_wait_timed_out)
        return results_copy_string(results, verdict_reason(&run->result.verdict, NULL).data);

    return trial_of(run)->has_reached_final_crash && !trial_of(run)->has_final_takeover
               ? "no other node took over after a crash of the leader"
               : "the cluster did not recover in time";
}

static void submit_entry(struct cluster_search *self, struct entry *entry,
                         struct campaign_run *run) {
    schedule_to_scenario(&trial_of(run)->schedule, &run->spec.header, &self->scenario);
    entry->scenario = &self->scenario;
    reporter_add(self->reporter, entry, run);
    entry->scenario = NULL;
}

static void describe_finding(const struct cluster_search *self, struct text *out) {
    const struct schedule *schedule = &trial_of(self->best_failure)->schedule;
    const int found_count = trial_of(self->first_failure)->schedule.count;
    const bool is_shrunk = shrinker_is_done(&self->shrinker) && !self->has_inconclusive_subset;

    if (schedule->count == 0)
        text_append(out, "the failure needs none of the random faults");
    else
        text_appendf(out, "found with %d random fault%s", found_count,
                     plural((uint64_t)found_count));
    if (schedule->count > 0 && schedule->count < found_count)
        text_appendf(out, ", shrunk to %d", schedule->count);
    if (schedule->count > 1 && !is_shrunk)
        text_append(out, ", which may not all be needed");

    text_append(out, schedule->count > 0 ? ": " : "");
    schedule_describe(schedule, &self->best_failure->spec.header, out);
    text_append_char(out, '\n');

    if (self->repeats_checked > 0)
        text_appendf(out, "it recurred in %d of %d run%s (real time is not deterministic)\n",
                     self->recurrences, self->repeats_checked,
                     plural((uint64_t)self->repeats_checked));
}

static void report_failure(struct cluster_search *self) {
    struct results *results = &self->reporter->results;
    struct entry *entry = run_entry_add(results, self->best_failure, RANDOM_GROUP);

    struct text notes = text_local(NOTES_BYTES);
    describe_finding(self, &notes);
    text_append(&notes, entry->notes);
    text_append(&notes, self->other_failures);

    entry->notes = results_copy_string(results, notes.data);
    entry->reason = reason_of(results, self->best_failure);
    test_set_repeat_command(results, entry, SEARCH_RANDOM, entry->seed, NULL);
    submit_entry(self, entry, self->best_failure);
}

/* A run that has not failed gets an entry only for its files, or for the first error. */
static void report_other(struct cluster_search *self, struct campaign_run *run) {
    struct results *results = &self->reporter->results;
    const struct reporter_request *output = &self->reporter->request;
    const bool is_error = run->result.cause == CAUSE_ERROR;
    const bool has_files =
        output->save_path != NULL || (output->trace_path != NULL && results->count == 0);
    if (is_error ? results_worst_exit(results) != EXIT_PASS : !has_files)
        return;

    struct entry *entry = run_entry_add(results, run, RANDOM_GROUP);

    entry->is_skipped = !is_error && entry->exit_code != EXIT_PASS;
    submit_entry(self, entry, run);
}

/* ---- the result of a seed ---- */

static void handle_failure(struct cluster_search *self, struct campaign_run *run) {
    struct results *results = &self->reporter->results;
    results->totals[TOTAL_CLUSTERS_FAILED]++;
    if (self->first_failure != NULL) {
        results_add_lines(results, &self->other_failures,
                          text_temp("%s also failed: %s", run->name, reason_of(results, run)));
        return;
    }

    const struct cluster_trial *trial = trial_of(run);
    const struct shrink_task task = {
        .item_count = trial->schedule.count,
        .guess = { { schedule_last_episode_mask(&trial->schedule) } },
        .passes_required = TRIES_PER_SUBSET,
        .tries_empty = trial->has_reached_final_crash, /* the last step is itself a fault */
    };

    self->first_failure = campaign_run_retain(run);
    self->best_failure = campaign_run_retain(run);
    shrinker_init(&self->shrinker, task);
}

/* Counts an inconclusive run.  The first of each kind adds a note with the reason. */
static void count_inconclusive(struct results *results, const struct campaign_run *run) {
    const struct run_result *result = &run->result;
    if (result->cause == CAUSE_UNEXECUTABLE) {
        results->totals[TOTAL_CLUSTERS_UNEXECUTABLE]++;
        return;
    }

    const bool is_overloaded = result->cause == CAUSE_BUSY_MACHINE && result->has_started;
    const enum test_total total =
        is_overloaded ? TOTAL_CLUSTERS_OVERLOADED : TOTAL_CLUSTERS_INCONCLUSIVE;
    if (results->totals[total]++ == 0 && result->err == ERR_NONE)
        results_add_lines(results, &results->notes,
                          text_temp("%s had no verdict: %s", run->name,
                                    verdict_reason(&result->verdict, NULL).data));
}

/* Counts the anomalies of a run, so that they are reported even if it passes. */
static void count_anomalies(int64_t *total, const struct run_result *result) {
    const struct system_state *system = system_state(&result->details);
    total[TOTAL_CLUSTERS_WITH_REPEATED_WRITES] += system->writes.repeated > 0;
    total[TOTAL_CLUSTERS_WITH_CLIENT_RESTARTS] += system->writes.client_restarts > 0;
    total[TOTAL_WORST_STALE_LEADER] = time_max(total[TOTAL_WORST_STALE_LEADER],
                                               summary_stale_leader_us(&result->verdict.summary));

    total[TOTAL_STORES_WITH_LOST_WRITES] += result->verdict.store.lost_writes > 0;
    total[TOTAL_STORES_WITH_SPLIT_BRAIN] += result->verdict.store.split_brain_us > 0;

    total[TOTAL_APPS_WITH_EXITS] += system->app.exit_count > 0;
    total[TOTAL_APPS_NOT_RECOVERED] += result->verdict.summary.app.is_ongoing;
    total[TOTAL_APP_OUTAGE_US] = time_max(total[TOTAL_APP_OUTAGE_US], system->app.worst.length_us);
}

static void note_caveats(struct results *results, const struct run_result *result) {
    const struct system_state *system = system_state(&result->details);
    struct text caveat = text_local(NOTES_BYTES);
    power_losses_describe_caveat(&system->power, &caveat);
    if (system->app.is_present)
        app_report_describe_caveats(&system->app, &caveat);
    else
        jobs_describe_caveat(&system->jobs, &system->work, &caveat);
    results_add_lines(results, &results->notes, caveat.data);
}

static void handle_seed(struct cluster_search *self, struct campaign_run *run) {
    struct results *results = &self->reporter->results;
    const struct verdict *verdict = &run->result.verdict;
    results->totals[TOTAL_CLUSTER_RUNS]++;
    results->totals[TOTAL_FAULTS] += trial_of(run)->schedule.count;
    run_entry_add_setup(results, run, NULL);
    count_anomalies(results->totals, &run->result);
    if (run->result.has_started)
        results_add_checked(results, &verdict->unchecked);

    if (verdict->exit == EXIT_VIOLATED) {
        handle_failure(self, run);
        return;
    }

    if (verdict->exit == EXIT_PASS) {
        results->totals[TOTAL_CLUSTERS_PASSED]++;
        results->totals[TOTAL_CLUSTERS_NOT_REJOINED] += trial_of(run)->has_lost_node;
        note_caveats(results, &run->result);
    } else {
        count_inconclusive(results, run);
    }

    report_other(self, run);
}

/* ---- the results of shrinking and repeating ---- */

static bool has_verdict(const struct run_result *result) {
    return result->has_started &&
           (result->verdict.exit == EXIT_PASS || result->verdict.exit == EXIT_VIOLATED);
}

/* Returns true if a run has the same failure as `found`, even if something worse followed. */
static bool has_same_failure(const struct run_result *result, const struct run_result *found) {
    if (!result->has_started || result->verdict.exit != EXIT_VIOLATED)
        return false;

    for (int i = 0; i < result->failure_count && i < RUN_FAILURES_MAX; i++) {
        const struct run_failure *failure = &result->failures[i];
        if (failure->cause == CAUSE_VIOLATION && failure->event.property == found->property)
            return true;
    }

    return result->property == found->property;
}

/* One fault can have several outcomes, and a mild one must not hide a severe one. */
static bool is_worse(const struct summary *summary, const struct summary *other) {
    if (summary->lost_writes != other->lost_writes)
        return summary->lost_writes > other->lost_writes;
    return summary->split_brain_us > other->split_brain_us;
}

static void set_best_failure(struct cluster_search *self, struct campaign_run *run) {
    campaign_run_release(self->best_failure);
    self->best_failure = campaign_run_retain(run);
}

static void handle_subset(struct cluster_search *self, struct campaign_run *run) {
    const struct cluster_run *data = run->private_data;
    self->has_inconclusive_subset |= !has_verdict(&run->result);
    if (shrinker_report(&self->shrinker, data->subset,
                        has_same_failure(&run->result, &self->first_failure->result)))
        set_best_failure(self, run);
}

static void handle_repeat(struct cluster_search *self, struct campaign_run *run) {
    self->repeats_checked += has_verdict(&run->result);
    if (!has_same_failure(&run->result, &self->first_failure->result))
        return;

    self->recurrences++;
    if (is_worse(&run->result.verdict.summary, &self->best_failure->result.verdict.summary))
        set_best_failure(self, run);
}

/* An interrupted repeat does not count, since it could only have failed. */
static void handle_result(struct campaign *campaign, struct campaign_run *run) {
    struct cluster_search *self = campaign->context;
    const struct cluster_run *data = run->private_data;
    if (run->result.cause == CAUSE_INTERRUPTED)
        return;

    if (data->purpose == PURPOSE_SEED)
        handle_seed(self, run);
    else if (data->purpose == PURPOSE_SHRINK)
        handle_subset(self, run);
    else if (campaign->ending == ENDING_COMPLETE)
        handle_repeat(self, run);
}

/* ---- the search ---- */

static void run_campaign(struct cluster_search *self) {
    const struct test_request *request = self->request;
    struct campaign campaign = {
        .context = self,
        .count = test_seed_count(request),
        .private_data_bytes = sizeof(struct cluster_run),
        .mode = CAMPAIGN_WORKERS,
        .accepts_any_order = true,
        .plans_lazily = true,
        .next = next_run,
        .is_needed = is_needed,
        .execute = execute_run,
        .on_result = handle_result,
    };

    campaign_execute(&campaign, &request->limits);
    if (self->first_failure != NULL) {
        campaign.runs_remaining = 0;
        report_failure(self);
    }

    results_add_campaign(&self->reporter->results, &campaign);
    campaign_run_release(self->first_failure);
    campaign_run_release(self->best_failure);
}

void search_clusters_run(const struct test_request *request, struct reporter *reporter) {
    reporter->results.totals[TOTAL_CLUSTERS_NEEDED] = request->has_seeds ? 1 : PASSES_MIN;
    struct cluster_search *self = xcalloc(1, sizeof *self);

    self->request = request;
    self->reporter = reporter;
    self->other_failures = "";
    init_generator(self);
    run_campaign(self);
    free(self);
}

/* ---- reporting totals ---- */

static void append_count(int64_t count, const char *description, struct text *out) {
    if (count > 0)
        text_appendf(out, "; %" PRId64 " %s", count, description);
}

void search_clusters_describe(const struct results *results, struct text *out) {
    const int64_t *total = results->totals;
    const uint64_t runs = (uint64_t)total[TOTAL_CLUSTER_RUNS],
                   faults = (uint64_t)total[TOTAL_FAULTS];
    if (runs == 0)
        return;

    text_appendf(out, "%" PRIu64 " run%s in real time with %" PRIu64 " fault%s", runs, plural(runs),
                 faults, plural(faults));
    append_count(total[TOTAL_CLUSTERS_FAILED], "failed", out);
    append_count(total[TOTAL_CLUSTERS_NOT_REJOINED], "passed although a node did not rejoin", out);
    append_count(total[TOTAL_CLUSTERS_WITH_REPEATED_WRITES], "applied a write more than once", out);
    append_count(total[TOTAL_CLUSTERS_WITH_CLIENT_RESTARTS], "had to restart a client", out);
    append_count(total[TOTAL_STORES_WITH_LOST_WRITES], "lost writes in the store", out);
    append_count(total[TOTAL_STORES_WITH_SPLIT_BRAIN], "had a split brain in the store", out);
    append_count(total[TOTAL_APPS_WITH_EXITS], "had to restart your application", out);
    append_count(total[TOTAL_CLUSTERS_UNEXECUTABLE], "had a fault without a target node", out);
    append_count(total[TOTAL_CLUSTERS_OVERLOADED], "exceeded a limit on a busy machine", out);
    append_count(total[TOTAL_CLUSTERS_INCONCLUSIVE], "had no verdict", out);

    if (total[TOTAL_APP_OUTAGE_US] > 0)
        text_appendf(out, "; the longest outage of your application took %s%s",
                     total[TOTAL_APPS_NOT_RECOVERED] > 0 ? "at least " : "",
                     summary_time(total[TOTAL_APP_OUTAGE_US]).data);
}

int search_clusters_conclude(const struct results *results, struct text *reason) {
    const int64_t *total = results->totals;
    const int64_t passed = total[TOTAL_CLUSTERS_PASSED];
    if (total[TOTAL_CLUSTERS_NEEDED] == 0)
        return EXIT_PASS;

    if (total[TOTAL_CLUSTERS_OVERLOADED] > 0)
        text_append(reason, "a run exceeded a limit, but CPU contention may be the cause");
    else if (passed == 0)
        text_append(reason, "no run reached a verdict");
    else if (passed < total[TOTAL_CLUSTERS_NEEDED] || passed <= total[TOTAL_CLUSTERS_INCONCLUSIVE])
        text_appendf(reason, "only %" PRId64 " run%s reached a verdict", passed,
                     plural((uint64_t)passed));
    else
        return EXIT_PASS;

    if (passed == total[TOTAL_CLUSTER_RUNS] && total[TOTAL_CLUSTERS_NEEDED] == PASSES_MIN &&
        results_are_complete(results))
        text_append(reason, "; use a longer --time");
    return EXIT_INCONCLUSIVE;
}
