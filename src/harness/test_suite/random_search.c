/* Runs seeds in rounds, and aggregates the passing runs.
 *
 * The seeds of a program reuse its processes.  If that turns out to be unsound, the search restarts
 * with new processes, in the same order.
 */
#include "harness/test_suite/random_search.h"

#include <inttypes.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/sometimes.h"
#include "harness/test_suite/failed_seed.h"
#include "harness/test_suite/profile.h"
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/trial.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/verdict.h"
#include "core/scenario/waiver.h"
#include "core/describe/compact.h"
#include "core/trace/summary.h"
#include "core/trace/survives.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/version.h"
#include "runtime/program/pool.h"
#include "runtime/session/programs.h"

enum {
    FIRST_SEEDS = 8,
    ROUND_SEEDS = 120,              /* in the second round; doubles with each further round */
    ROUND_SEEDS_WITHOUT_MEMORY = 8, /* such runs are longer, and the scenarios wait for them */
    DOUBLINGS_MAX = 7,
    SEEDS_PER_PERMANENT = 2, /* transient-fault runs per permanent-fault run */
};

struct seed_run {
    struct fault_plan plan;
    struct trial trial;
    bool uses_pool;
};

/* ---- totals ---- */

static void update_max_total(struct results *results, enum test_total total, int64_t us) {
    results->totals[total] = time_max(results->totals[total], us);
}

static void count_run(struct results *results, const struct trial *trial,
                      const struct verdict *verdict) {
    results->totals[TOTAL_RANDOM_RUNS]++;
    results->totals[TOTAL_PERMANENT_FAULT_RUNS] += trial->recorded.has_permanent_faults;
    results->totals[TOTAL_TAKEOVER_RUNS] += set_count(trial->leaders) > 1;
    results->totals[TOTAL_FAULTS] += plan_count_faults(&trial->recorded);
    results->totals[TOTAL_SITUATIONS] |= (int64_t)trial->situations;

    update_max_total(results, TOTAL_WORST_FAILOVER, verdict->summary.failover_us);
    update_max_total(results, TOTAL_WORST_OUTAGE, verdict->summary.longest_outage.length_us);
    update_max_total(results, TOTAL_WORST_SPLIT_BRAIN, verdict->summary.split_brain_us);
    update_max_total(results, TOTAL_WORST_STALE_LEADER, summary_stale_leader_us(&verdict->summary));
    update_max_total(results, TOTAL_WORST_RECOVERY, trial->recovery_us);

    results_add_checked(results, &verdict->unchecked);
}

static void reset_totals(struct results *results) {
    static const enum test_total totals[] = {
        TOTAL_RANDOM_RUNS,        TOTAL_PERMANENT_FAULT_RUNS, TOTAL_FAULTS,
        TOTAL_WORST_FAILOVER,     TOTAL_WORST_OUTAGE,         TOTAL_WORST_SPLIT_BRAIN,
        TOTAL_WORST_STALE_LEADER, TOTAL_WORST_RECOVERY,       TOTAL_TAKEOVER_RUNS,
    };

    for (size_t i = 0; i < COUNT_OF(totals); i++)
        results->totals[totals[i]] = 0;
}

/* ---- the campaign of a series ---- */

static bool may_reuse_processes(const struct random_search *self) {
    return self->reuses_processes && pool_reuse_blocker(self->pool) == BLOCKER_NONE;
}

static bool must_restart(const struct random_search *self) {
    return self->reuses_processes && pool_is_tainted(self->pool);
}

static bool is_needed(const struct campaign *campaign, const struct campaign_run *run) {
    const struct random_search *self = ((const struct seed_series *)campaign->context)->search;
    (void)run;
    return self->failure == NULL && !must_restart(self) && !test_is_over(&self->reporter->results);
}

static enum campaign_next next_run(struct campaign *campaign, struct campaign_run *run) {
    struct seed_series *series = campaign->context;
    series->is_done = run->order.position >= campaign->count;
    if (series->is_done || campaign->positions_started >= series->seeds_target ||
        !is_needed(campaign, run))
        return NEXT_NONE;

    struct seed_run *data = run->private_data;
    struct fault_plan *plan = &data->plan;
    plan_generate(plan, &series->options,
                  series->search->request->seeds.first + run->order.position);
    data->uses_pool =
        may_reuse_processes(series->search) && !programs_claim_determinism_check(plan->seed);
    run->spec.header = plan_trace_header(plan, program_version);
    text_format(run->name, sizeof run->name, "seed %" PRIu64, plan->seed);
    return NEXT_RUN;
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    struct seed_run *data = run->private_data;
    (void)campaign;
    trial_execute(&data->trial, &data->plan, &run->spec, NULL, &run->result);
}

static void handle_result(struct campaign *campaign, struct campaign_run *run) {
    struct random_search *self = ((struct seed_series *)campaign->context)->search;
    const struct seed_run *data = run->private_data;
    if (test_run_was_interrupted(&run->result))
        return;

    if (data->trial.has_failed)
        self->failure = campaign_run_retain(run);
    else if (run->result.err == ERR_NONE)
        count_run(&self->reporter->results, &data->trial, &run->result.verdict);
    else
        (void)run_entry_add(&self->reporter->results, run, RANDOM_GROUP);
}

static void run_series(struct seed_series *series) {
    struct random_search *self = series->search;
    struct results *results = &self->reporter->results;
    if (series->is_done || !is_needed(&series->campaign, NULL))
        return;

    struct campaign_limits limits = self->request->limits;
    if (self->transient.seeds_target + self->permanent.seeds_target == 1)
        limits.deadline_us = self->request->first_run_deadline_us;

    programs_launcher.pool = self->reuses_processes ? self->pool : NULL;
    campaign_execute(&series->campaign, &limits);
    programs_launcher.pool = NULL;

    if (series->campaign.ending == ENDING_ERROR)
        results->ending = ENDING_ERROR;
}

static void rewind_series(struct random_search *self, struct seed_series *out) {
    const struct test_request *request = self->request;
    out->search = self;
    out->seeds_target = 0;
    out->is_done = request->permanent_faults ==
                   (out->options.has_permanent_faults ? PERMANENT_NO : PERMANENT_ONLY);

    const unsigned permanent_faults = SURVIVES(PARTITION) | SURVIVES(RESTART);
    if (out->options.has_permanent_faults &&
        (out->options.profile.tolerance.waived & permanent_faults) == permanent_faults)
        out->is_done = true;

    out->campaign = (struct campaign){
        .context = out,
        .count = test_seed_count(request),
        .private_data_bytes = sizeof(struct seed_run),
        .mode = request->limits.max_parallel_runs == 1 ? CAMPAIGN_SEQUENTIAL : CAMPAIGN_THREADS,
        .next = next_run,
        .execute = execute_run,
        .on_result = handle_result,
        .is_needed = is_needed,
    };
}

/* ---- rounds ---- */

static void rewind_rounds(struct random_search *self) {
    rewind_series(self, &self->transient);
    rewind_series(self, &self->permanent);
    self->rounds_done = 0;
}

static void run_round(struct random_search *self, int round) {
    if (round == 0) {
        struct seed_series *first = self->transient.is_done ? &self->permanent : &self->transient;

        /* The first seed runs alone, so that no other competes with it for a busy machine. */
        first->seeds_target = 1;
        run_series(first);

        first->seeds_target = FIRST_SEEDS;
        run_series(first);
        return;
    }

    const uint64_t seeds = self->is_memory_missing ? ROUND_SEEDS_WITHOUT_MEMORY : ROUND_SEEDS;
    self->transient.seeds_target += seeds << time_min(round - 1, DOUBLINGS_MAX);
    run_series(&self->transient);

    self->permanent.seeds_target = 1 + self->transient.seeds_target / SEEDS_PER_PERMANENT;
    run_series(&self->permanent);
}

/* Returns the failed run, with a reference held, or NULL. */
static struct campaign_run *run_pending_rounds(struct random_search *self) {
    while (self->rounds_done < self->rounds_target)
        run_round(self, self->rounds_done++);

    struct campaign_run *failure = self->failure;
    self->failure = NULL;
    return failure;
}

static bool report_failure(struct random_search *self, const struct campaign_run *run) {
    const struct seed_run *data = run->private_data;
    if (!failed_seed_report(&(struct failed_seed){ self->request, self->reporter, run, &data->plan,
                                                   &data->trial, self->pool, data->uses_pool }))
        return false;

    count_run(&self->reporter->results, &data->trial, &run->result.verdict);
    self->transient.campaign.runs_remaining = self->permanent.campaign.runs_remaining = 0;
    return true;
}

/* Reports a failure, unless process reuse caused it, or a probe shows that reuse may have hidden an
 * earlier one. */
static void confirm_failure(struct random_search *self, const struct campaign_run *run) {
    if (((const struct seed_run *)run->private_data)->uses_pool)
        pool_probe_idle(self->pool);

    if (!must_restart(self) && !report_failure(self, run) && signals_pending() == 0)
        pool_taint(self->pool);
}

static uint64_t first_seed(const struct test_request *request) {
    return request->seeds.first + request->limits.shard.index - 1;
}

/* Repeats all rounds with new processes.  If they find no failure, tries `suspect`, a run that
 * failed with reused processes, unless it is NULL. */
static void restart_with_new_processes(struct random_search *self,
                                       const struct campaign_run *suspect) {
    self->reuses_processes = false;
    programs_end_determinism_check(first_seed(self->request));
    reset_totals(&self->reporter->results);
    rewind_rounds(self);

    struct campaign_run *failure = run_pending_rounds(self);
    if (failure != NULL || suspect != NULL)
        (void)report_failure(self, failure != NULL ? failure : suspect);
    campaign_run_release(failure);
}

bool random_search_run_round(struct random_search *self) {
    self->rounds_target++;
    struct campaign_run *failure = run_pending_rounds(self);
    if (failure != NULL)
        confirm_failure(self, failure);
    if (must_restart(self) && !test_is_over(&self->reporter->results))
        restart_with_new_processes(self, failure);

    campaign_run_release(failure);
    return !self->transient.is_done || !self->permanent.is_done;
}

/* ---- profiling ---- */

static void execute_profile(const struct campaign *campaign, struct campaign_run *run) {
    profile_measure(&run->spec, campaign->context, &run->result);
}

/* Reports a protocol violation here, since it would recur with every seed and may take seconds.
 * Other bugs are left to the seeds. */
static void measure_profile(struct random_search *self, struct plan_options *options) {
    struct results *results = &self->reporter->results;
    const struct run_spec spec = { profile_header(options), .collects_details = true };

    struct campaign_run *run = campaign_execute_one(
        &(struct campaign){ .context = &options->profile, .execute = execute_profile }, &spec);

    text_copy(run->name, sizeof run->name, "first run");
    const bool has_failed =
        run->result.property == PROPERTY_NODE_PROTOCOL && !test_run_was_interrupted(&run->result);
    if (has_failed) {
        struct entry *entry = run_entry_add(results, run, RANDOM_GROUP);
        test_set_repeat_command(results, entry, SEARCH_RANDOM, self->request->seeds.first, NULL);
        reporter_add(self->reporter, entry, run);
    } else if (run->result.cause == CAUSE_ERROR) {
        (void)run_entry_add(results, run, RANDOM_GROUP);
    }

    campaign_run_release(run);
}

/* Notes the opt-in faults that the program has neither claimed nor waived. */
static void note_unclaimed_faults(struct results *results, struct fault_tolerance survives) {
    const unsigned faults = fault_tolerance_exemptions(survives) & ~(unsigned)survives.waived;
    struct text note = text_local(RUN_LINE_BYTES);
    if (faults == 0)
        return;

    waiver_append_faults(faults, &note);
    text_append(&note, ": if the program should survive that, add ");
    waiver_append_json_field(faults, "", &note);
    text_append(&note, " to `init_ok`");
    results_add_lines(results, &results->notes, note.data);
}

static void prepare_programs(struct random_search *self, struct plan_options *options) {
    const struct test_request *request = self->request;
    self->programs = request->settings->programs;
    self->programs.is_recover_assumed = self->programs.recover_us == 0;
    self->programs.recover_us = test_recover_us(request);

    options->programs = &self->programs;
    options->policy = QUORUM_MAJORITY; /* which survives every kind of fault */
    options->timers.hop_us = request->spec.header.cluster.timers.hop_us;

    measure_profile(self, options);
    self->reporter->results.totals[TOTAL_WAIVED] = options->profile.tolerance.waived;
}

static void note_coverage_gaps(const struct test_request *request,
                               const struct plan_options *options, struct results *results) {
    if (request->permanent_faults == PERMANENT_NO)
        results_add_lines(results, &results->notes,
                          "cuts and crashes that are never repaired: if a leader is required even "
                          "then, use --set permanent-faults=yes");
    if (request->settings->programs.recover_us == 0)
        results_add_lines(results, &results->notes,
                          text_temp("a leader sooner than %s after the last fault: use --recover",
                                    compact_duration(TEST_RECOVER_US).data));
    note_unclaimed_faults(results, options->profile.tolerance);
}

/* ---- the search ---- */

static struct plan_options options_of(const struct test_request *request) {
    return (struct plan_options){
        .nodes_min = (uint8_t)request->nodes.first,
        .nodes_max = (uint8_t)request->nodes.last,
        .policy = request->settings->quorum,
        .broken = request->settings->broken_rules,
        .timers = request->settings->timers,
        .max_downtime_us = request->settings->max_downtime_us,
        .recover_us = request->settings->programs.recover_us,
        .fault_phase_us = request->fault_phase_us,
        .messages = request->messages,
        .message_count = request->message_count,
    };
}

static void prepare_totals(const struct random_search *self, const struct plan_options *options) {
    int64_t *total = self->reporter->results.totals;
    total[TOTAL_RANDOM_RUNS_REQUIRED] = self->request->has_seeds ? 0 : TEST_RUNS_MIN;

    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        if (options->programs != NULL || !sometimes_applies(kind, options->policy))
            total[TOTAL_SITUATIONS] |= INT64_C(1) << kind;
    }
}

void random_search_profile_only(struct random_search *self) {
    struct plan_options options = options_of(self->request);
    if (self->request->spec.header.subject->runs_command)
        prepare_programs(self, &options);
}

void random_search_begin(struct random_search *self) {
    const struct test_request *request = self->request;
    struct plan_options options = options_of(request);

    /* Only the first seed starts each program twice, to test that it is deterministic. */
    programs_set_determinism_seed(first_seed(request));
    if (request->spec.header.subject->runs_command) {
        prepare_programs(self, &options);
        note_coverage_gaps(request, &options, &self->reporter->results);
        self->is_memory_missing = !options.profile.has_memory;
        self->pool = pool_open();
        self->reuses_processes = true;
    }

    prepare_totals(self, &options);
    self->transient.options = self->permanent.options = options;
    self->permanent.options.has_permanent_faults = true;
    rewind_rounds(self);

    (void)random_search_run_round(self);
    programs_end_determinism_check(first_seed(request));
}

static void note_reuse_blocker(struct results *results, enum reuse_blocker blocker) {
    static const char *const note[] = {
        [BLOCKER_NONE] = "",
        [BLOCKER_LEAKED_STATE] =
            "more runs: processes could not be reused; make each `init` reset all state",
        [BLOCKER_FILES] =
            "more runs: processes could not be reused; use `store`, not files in $NODE_DIR",
    };

    results_add_lines(results, &results->notes, note[blocker]);
}

void random_search_end(struct random_search *self) {
    /* If the time ran out in another search, this only counts the remaining seeds. */
    run_series(&self->transient);
    run_series(&self->permanent);

    results_add_campaign(&self->reporter->results, &self->transient.campaign);
    results_add_campaign(&self->reporter->results, &self->permanent.campaign);

    if (self->pool != NULL)
        note_reuse_blocker(&self->reporter->results, pool_reuse_blocker(self->pool));
    pool_close(self->pool);
}
