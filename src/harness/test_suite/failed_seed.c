/* What is told is a run of the scenario that is kept, so `run` agrees with it.  One is played
 * before shrinking, too, because after a signal none can be. */
#include "harness/test_suite/failed_seed.h"

#include <stdlib.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/scenario_search.h"
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/trial.h"
#include "harness/test_suite/trial_shrink.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/waiver.h"
#include "core/trace/header.h"
#include "runtime/io/version.h"
#include "runtime/program/pool.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

/* Shrinking takes a few seconds, also where each life of a node is a new Python process. */
enum { SHRINK_LIVES_MAX = 300, SHRINK_REUSED_LIVES_MAX = 2000 };

/* The commands of a trial, played as a scenario. */
struct rerun {
    struct scenario *scenario; /* owned */
    struct campaign_run *run;  /* held; NULL without memory */
    int faults;
    const char *how; /* the words before that number */
    unsigned needs;  /* the survivable faults among them, if they are shrunk */
};

/* A `recover` in a scenario is the user's demand, so one that the search has assumed is kept only
 * if the failure needs it. */
static struct trace_header rerun_header(const struct trial *trial) {
    struct trace_header header = plan_header(&trial->done, program_version);
    if (header.programs.is_recover_assumed && trial->violation.property != PROPERTY_L1)
        header.programs.recover_us = 0;

    header.programs.is_recover_assumed = false;
    return header;
}

/* Programs get new processes, as they will from `run`. */
static struct rerun rerun_play(const struct failed_seed *self, const struct trial *trial) {
    const struct fault_plan *done = &trial->done;
    struct rerun rerun = { trial_scenario(trial), .faults = plan_count_faults(done),
                           .how = "with" };
    if (rerun.scenario == NULL)
        return rerun;

    const struct run_spec spec = { rerun_header(trial), rerun.scenario, .observes_last_fault = true,
                                   .wants_account = true };
    rerun.run = campaign_play_one(&(struct campaign){ 0 }, &spec);
    self->reporter->results.lacks_memory |= rerun.run == NULL;
    return rerun;
}

static void rerun_free(struct rerun *self) {
    campaign_run_release(self->run);
    free(self->scenario);
}

static bool fails_alike(const struct failed_seed *self, const struct rerun *rerun) {
    const struct campaign_run *run = rerun->run;
    return run != NULL && run->result.cause == CAUSE_VIOLATION && !test_run_is_void(&run->result) &&
           run->result.failure[0].event.property == self->trial->violation.property;
}

/* A failure that a reused process has brought forward or put off is not that of its seed. */
static bool fails_at_same_time(const struct failed_seed *self, const struct rerun *rerun) {
    return fails_alike(self, rerun) &&
           rerun->run->result.failure[0].event.t_us == self->trial->violation.t_us;
}

/* Shrinks a copy of the failure, with the processes of `pool` unless that is NULL, and plays the
 * result with new ones. */
static struct rerun shrink(const struct failed_seed *self, struct process_pool *pool) {
    struct {
        struct fault_plan plan;
        struct trial trial;
    } *copy = malloc(sizeof *copy);
    self->reporter->results.lacks_memory |= copy == NULL;
    if (copy == NULL)
        return (struct rerun){ .run = NULL };

    const struct run_spec spec = {
        .deadline_us = time_plus(clock_now_us(), self->request->time_us),
        .is_unwanted = pool != NULL ? pool_stop(pool) : NULL,
    };
    int lives =
        self->plan->programs == NULL || pool != NULL ? SHRINK_REUSED_LIVES_MAX : SHRINK_LIVES_MAX;
    copy->plan = *self->plan;
    copy->trial = *self->trial;
    programs_launcher.pool = pool;

    /* A program that misbehaves may take seconds to do so, and seldom needs a certain moment. */
    if (self->trial->violation.property != PROPERTY_N1)
        lives -= trial_shrink(&copy->trial, &copy->plan, &spec, lives / 2);

    plan_adopt(&copy->plan, &copy->trial.done);
    (void)trial_shrink(&copy->trial, &copy->plan, &spec, lives);
    programs_launcher.pool = NULL;

    const bool is_cut_short = run_must_stop(&spec);
    struct rerun small = rerun_play(self, &copy->trial);
    small.how = is_cut_short ? "partly shrunk to" : "shrunk to";
    for (int i = 0; i < small.faults && self->plan->programs != NULL; i++)
        small.needs |= waiver_faults_of_command(&copy->trial.done.fault[i].command);

    free(copy);
    return small;
}

/* A program that has broken the protocol may have done so because its process was new. */
static bool may_reuse(const struct failed_seed *self) {
    return self->plan->programs != NULL && self->trial->violation.property != PROPERTY_N1 &&
           pool_obstacle(self->pool) == OBSTACLE_NONE;
}

static struct rerun shrink_soundly(const struct failed_seed *self) {
    if (may_reuse(self)) {
        struct rerun small = shrink(self, self->pool);
        if (may_reuse(self) && fails_alike(self, &small))
            return small;

        rerun_free(&small);
    }

    return shrink(self, NULL);
}

/* ---- the entry ---- */

static struct entry *add_entry(const struct failed_seed *self, const struct campaign_run *run,
                               const char *remark) {
    struct results *results = &self->reporter->results;
    const char *remarks = "";
    results_add_lines(results, &remarks, remark);

    struct entry *entry = run_entry_add(results, run, RANDOM_GROUP);
    if (entry == NULL)
        return NULL;

    entry->name = results_copy(results, self->run->name);
    entry->place =
        (struct run_place){ .position = TEST_SCENARIO_COUNT + self->run->place.position };
    results_add_lines(results, &remarks, entry->remarks);
    entry->remarks = remarks;

    const bool is_lasting =
        self->request->lasting == LASTING_YES && self->plan->aimed->leaves_faults;
    test_add_repeat(results, entry, SEARCH_RANDOM, entry->seed, is_lasting ? "only" : NULL);
    return entry;
}

static void tell_rerun(const struct failed_seed *self, const struct rerun *rerun) {
    struct text remark = text_local(RUN_LINE_BYTES);
    if (rerun->faults == 0)
        text_add(&remark, "found without any fault");
    else
        text_addf(&remark, "found by random faults, %s %d fault%s", rerun->how, rerun->faults,
                  plural((uint64_t)rerun->faults));
    text_addf(&remark, " on %d nodes", rerun->run->spec.header.elect.nodes);

    struct entry *entry = add_entry(self, rerun->run, remark.data);
    struct text advice = text_local(RUN_LINE_BYTES);
    waiver_advise(rerun->needs, &advice);
    if (entry != NULL)
        results_add_lines(&self->reporter->results, &entry->advice, advice.data);

    reporter_take(self->reporter, entry, rerun->run);
    if (entry != NULL)
        entry->scenario = NULL;
}

static void tell_shrunk(const struct failed_seed *self, const struct rerun *whole) {
    if (!self->request->limits.hides_progress)
        waiting_headline("a run has failed; shrinking it", TIME_NEVER, "");

    struct rerun small = shrink_soundly(self);
    waiting_end_headline();

    tell_rerun(self, fails_alike(self, &small) ? &small : whole);
    rerun_free(&small);
}

/* The first run has left no trace.  If a program passes the second, that is its mistake. */
static void tell_unrepeated(const struct failed_seed *self, const struct rerun *rerun) {
    struct entry *entry = add_entry(
        self, self->run, "found by random faults; it could not be played again, so it is not kept");
    if (entry == NULL || self->plan->programs == NULL || rerun->run == NULL ||
        rerun->run->result.cause != CAUSE_HELD)
        return;

    entry->reason = "the program is not repeatable: it failed, but not again with the same input";
    entry->advice = "Does it use its own clock or random numbers? With --seed, two copies are "
                    "compared, and a field that differs is named.\n";
}

bool failed_seed_tell(const struct failed_seed *self) {
    /* Twins slow shrinking down, and are needed only if the program itself has failed. */
    if (self->trial->violation.property != PROPERTY_N1)
        programs_end_twins(self->plan->seed);

    struct rerun whole = rerun_play(self, self->trial);
    if (self->has_used_pool && !fails_at_same_time(self, &whole)) {
        rerun_free(&whole);
        return false;
    }

    if (!fails_alike(self, &whole))
        tell_unrepeated(self, &whole);
    else if (self->request->shrinks)
        tell_shrunk(self, &whole);
    else
        tell_rerun(self, &whole);

    rerun_free(&whole);
    return true;
}
