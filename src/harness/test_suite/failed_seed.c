/* Reports a failed seed as a run of the saved scenario, so that `run` agrees with the report.  One
 * such run precedes shrinking, because none is possible after a signal. */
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
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

/* Limits on node starts, so that shrinking takes a few seconds even if each start is a new Python
 * process. */
enum { SHRINK_STARTS_MAX = 300, SHRINK_REUSED_STARTS_MAX = 2000 };

/* The commands of a trial, executed as a scenario. */
struct rerun {
    struct scenario *scenario; /* owned */
    struct campaign_run *run;  /* holds a reference; NULL if the commands are no valid scenario */
    int fault_count;
    const char *prefix;       /* the text before the fault count */
    unsigned waivable_faults; /* the waivable faults that remain after shrinking */
};

/* A `recover` in a scenario is a user requirement, so an assumed one is saved only if the failure
 * needs it. */
static struct trace_header rerun_header(const struct trial *trial) {
    struct trace_header header = plan_trace_header(&trial->recorded, program_version);
    if (header.programs.is_recover_assumed && trial->violation.property != PROPERTY_RECOVERY)
        header.programs.recover_us = 0;

    header.programs.is_recover_assumed = false;
    return header;
}

/* Programs get new processes, as they do in `run`. */
static struct rerun rerun_execute(const struct trial *trial) {
    const struct fault_plan *recorded = &trial->recorded;
    struct rerun rerun = { trial_to_scenario(trial), .fault_count = plan_count_faults(recorded),
                           .prefix = "with" };
    if (rerun.scenario == NULL)
        return rerun;

    const struct run_spec spec = { rerun_header(trial), rerun.scenario, .observes_last_fault = true,
                                   .collects_details = true };
    rerun.run = campaign_execute_one(&(struct campaign){}, &spec);
    return rerun;
}

static void rerun_free(struct rerun *self) {
    campaign_run_release(self->run);
    free(self->scenario);
}

static bool has_same_failure(const struct failed_seed *self, const struct rerun *rerun) {
    const struct campaign_run *run = rerun->run;
    return run != NULL && run->result.cause == CAUSE_VIOLATION &&
           !test_run_was_interrupted(&run->result) &&
           run->result.failures[0].event.property == self->trial->violation.property;
}

/* A failure whose time depends on process reuse is not the seed's own failure. */
static bool fails_at_same_time(const struct failed_seed *self, const struct rerun *rerun) {
    return has_same_failure(self, rerun) &&
           rerun->run->result.failures[0].event.t_us == self->trial->violation.t_us;
}

/* Shrinks a copy of the failure, with the processes of `pool` unless that is NULL, and reruns the
 * result with new processes. */
static struct rerun shrink(const struct failed_seed *self, struct process_pool *pool) {
    struct {
        struct fault_plan plan;
        struct trial trial;
    } *scratch = xmalloc(sizeof *scratch);

    const struct run_spec spec = {
        .deadline_us = time_plus(clock_now_us(), self->request->time_limit_us),
        .is_cancelled = pool != NULL ? pool_stopped_flag(pool) : NULL,
    };
    int starts =
        self->plan->programs == NULL || pool != NULL ? SHRINK_REUSED_STARTS_MAX : SHRINK_STARTS_MAX;
    scratch->plan = *self->plan;
    scratch->trial = *self->trial;
    programs_launcher.pool = pool;

    /* A protocol violation may take seconds to show, and seldom depends on a trigger. */
    if (self->trial->violation.property != PROPERTY_NODE_PROTOCOL)
        starts -= trial_shrink(&scratch->trial, &scratch->plan, &spec, starts / 2);

    plan_from_recording(&scratch->plan, &scratch->trial.recorded);
    (void)trial_shrink(&scratch->trial, &scratch->plan, &spec, starts);
    programs_launcher.pool = NULL;

    const bool is_cut_short = run_must_stop(&spec);
    struct rerun shrunk = rerun_execute(&scratch->trial);
    shrunk.prefix = is_cut_short ? "partly shrunk to" : "shrunk to";
    for (int i = 0; i < shrunk.fault_count && self->plan->programs != NULL; i++)
        shrunk.waivable_faults |=
            waiver_faults_of_command(&scratch->trial.recorded.commands[i].command);

    free(scratch);
    return shrunk;
}

/* A protocol violation may occur only in a new process. */
static bool may_reuse_processes(const struct failed_seed *self) {
    return self->plan->programs != NULL &&
           self->trial->violation.property != PROPERTY_NODE_PROTOCOL &&
           pool_reuse_blocker(self->pool) == BLOCKER_NONE;
}

static struct rerun shrink_and_confirm(const struct failed_seed *self) {
    if (may_reuse_processes(self)) {
        struct rerun shrunk = shrink(self, self->pool);
        if (may_reuse_processes(self) && has_same_failure(self, &shrunk))
            return shrunk;

        rerun_free(&shrunk);
    }

    return shrink(self, NULL);
}

/* ---- the entry ---- */

static struct entry *add_entry(const struct failed_seed *self, const struct campaign_run *run,
                               const char *note) {
    struct results *results = &self->reporter->results;
    const char *notes = "";
    results_add_lines(results, &notes, note);

    struct entry *entry = run_entry_add(results, run, RANDOM_GROUP);

    entry->name = results_copy_string(results, self->run->name);
    entry->order =
        (struct run_order){ .position = TEST_SCENARIO_COUNT + self->run->order.position };
    results_add_lines(results, &notes, entry->notes);
    entry->notes = notes;

    const bool is_permanent = self->request->permanent_faults == PERMANENT_YES &&
                              self->plan->options->has_permanent_faults;
    test_set_repeat_command(results, entry, SEARCH_RANDOM, entry->seed,
                            is_permanent ? "only" : NULL);
    return entry;
}

static void report_rerun(const struct failed_seed *self, const struct rerun *rerun) {
    struct text note = text_local(RUN_LINE_BYTES);
    if (rerun->fault_count == 0)
        text_append(&note, "found without any fault");
    else
        text_appendf(&note, "found by random faults, %s %d fault%s", rerun->prefix,
                     rerun->fault_count, plural((uint64_t)rerun->fault_count));
    text_appendf(&note, " on %d nodes", rerun->run->spec.header.cluster.node_count);

    struct entry *entry = add_entry(self, rerun->run, note.data);
    struct text advice = text_local(RUN_LINE_BYTES);
    waiver_append_advice(rerun->waivable_faults, &advice);
    results_add_lines(&self->reporter->results, &entry->advice, advice.data);

    reporter_add(self->reporter, entry, rerun->run);
    entry->scenario = NULL;
}

static void report_shrunk(const struct failed_seed *self, const struct rerun *original) {
    if (!self->request->limits.hides_progress)
        waiting_set_headline("shrinking a failed run", TIME_NEVER, "");

    struct rerun shrunk = shrink_and_confirm(self);
    waiting_clear_headline();

    report_rerun(self, has_same_failure(self, &shrunk) ? &shrunk : original);
    rerun_free(&shrunk);
}

/* Reports a failure that did not reproduce, and so has no trace.  A program that passes the rerun
 * is nondeterministic. */
static void report_unreproducible(const struct failed_seed *self, const struct rerun *rerun) {
    struct entry *entry = add_entry(
        self, self->run, "found by random faults; it could not be reproduced, so it is not saved");
    if (self->plan->programs == NULL || rerun->run == NULL ||
        rerun->run->result.cause != CAUSE_PASSED)
        return;

    entry->reason =
        "the program is not deterministic: it failed once, but passed with the same input";
    entry->advice = "Check whether it uses its own clock or random numbers. With --seed, two "
                    "instances are compared, and the field that differs is reported.\n";
}

bool failed_seed_report(const struct failed_seed *self) {
    /* Duplicate processes for the determinism test slow shrinking down, and are needed only for a
     * protocol violation. */
    if (self->trial->violation.property != PROPERTY_NODE_PROTOCOL)
        programs_end_determinism_check(self->plan->seed);

    struct rerun original = rerun_execute(self->trial);
    if (self->has_used_pool && !fails_at_same_time(self, &original)) {
        rerun_free(&original);
        return false;
    }

    if (!has_same_failure(self, &original))
        report_unreproducible(self, &original);
    else if (self->request->should_shrink)
        report_shrunk(self, &original);
    else
        report_rerun(self, &original);

    rerun_free(&original);
    return true;
}
