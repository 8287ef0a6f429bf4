/* Chooses from the evidence of a trial what to tell the author of the service.
 *
 * We see a service's lines, its exits and its sockets, but not its lock.  Each piece of advice
 * stands under the condition that shows its reason, and where the run shows none there is none. */
#include "bench/survey/survey_advice.h"

#include <stddef.h>
#include <stdint.h>

#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_trial.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"

#define NOTABLE_US (2 * US_PER_S)  /* a cost from which on a row that passes gets a remark */
#define WAIT_LAG_US (US_PER_S / 2) /* the end of a wait is noticed within this time */
enum { EXITS_NOTABLE = 3 };

#define LEASE_ADVICE "give the lock a lease, and let the waiting copies ask for it again"
#define TIMEOUT_ADVICE "give the client a timeout below the lease"

static void advise(struct advice *out, const char *remedy) {
    text_addf(&out->remedies, "%s\n", remedy);
}

/* ---- evidence ---- */

/* When the numbers of the fault were taken. */
static int64_t measured_us(const struct service_trial *trial) {
    return trial->began_us[TRIAL_LAST_STEP];
}

/* A time in which a copy has waited for an answer from the store. */
struct advice_wait {
    uint8_t node; /* NODE_NONE: there was none */
    int64_t length_us;
    bool goes_on;
};

/* Returns the longest wait of these copies that has a part between the two times. */
static struct advice_wait wait_within(const struct service_trial *trial, struct node_set copies,
                                      int64_t from_us, int64_t until_us) {
    struct advice_wait longest = { .node = NODE_NONE };
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        const struct work_copy *copy = &trial->work.copy[i];
        const bool goes_on = copy->unanswered_us != TIME_NEVER;
        const struct work_gap wait =
            goes_on
                ? (struct work_gap){ copy->unanswered_us, measured_us(trial) - copy->unanswered_us }
                : copy->longest_unanswered;
        if (set_has(copies, i) && wait.length_us > longest.length_us && wait.from_us <= until_us &&
            wait.from_us + wait.length_us >= from_us)
            longest = (struct advice_wait){ i, wait.length_us, goes_on };
    }

    return longest;
}

/* When the fault was over, and the store served again. */
static int64_t repaired_us(const struct service_trial *trial) {
    return time_max(trial->began_us[TRIAL_RECOVERY], trial->store_away_us);
}

/* Returns a wait with whose end an outage has ended that had outlasted the fault. */
static struct advice_wait wait_behind(const struct service_trial *trial, struct work_gap outage) {
    const int64_t end_us = outage.from_us + outage.length_us;
    const bool outlasts =
        outage.from_us <= repaired_us(trial) && end_us - repaired_us(trial) >= NOTABLE_US;
    struct node_set copies = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX && outlasts; i++) {
        const struct work_gap wait = trial->work.copy[i].longest_unanswered;
        if (wait.from_us + wait.length_us <= end_us + WAIT_LAG_US)
            copies = set_with(copies, i);
    }

    return wait_within(trial, copies, end_us - NOTABLE_US, end_us - NOTABLE_US);
}

static void add_wait(struct advice_wait wait, struct advice *out) {
    text_addf(&out->remarks, "%s %s %s for an answer from the store\n", node_name(wait.node),
              wait.goes_on ? "has waited" : "waited", summary_time(wait.length_us).data);
}

/* ---- failures ---- */

/* Has the fault kept this copy from the store or from renewing, while it was the holder? */
static bool has_struck(const struct service_trial *trial, uint8_t node) {
    return node == trial->failover.old_holder &&
           trial->fault->survey->course != COURSE_STANDBY_AWAY;
}

/* Adds why the old holder of an overlap went on, and what to change. */
static void explain_overlap(const struct service_trial *trial, const struct work_overlap *overlap,
                            struct advice *out) {
    const char *old = node_name(overlap->old_holder);
    const int64_t told_us = trial->work.copy[overlap->old_holder].told_us;
    const bool has_told = told_us > trial->began_us[TRIAL_FAULT];
    const bool goes_on = trial->summary.goes_on[SUMMARY_SPLIT_BRAIN] &&
                         overlap->number == trial->work.lock[overlap->lock].overlap.number;
    const struct advice_wait wait =
        wait_within(trial, set_of(overlap->old_holder), overlap->from_us, overlap->until_us);

    if (has_told && overlap->until_us - told_us > NOTABLE_US && !trial->work.is_belief) {
        text_addf(&out->remarks, "%s worked on after a line that matches --ends\n", old);
        advise(out, "stop the work itself when the lock is lost");
    } else if (wait.goes_on || (wait.node != NODE_NONE && !goes_on && !overlap->after_pause)) {
        add_wait(wait, out);
        advise(out, TIMEOUT_ADVICE
               ", counting the time between two renewals, and stop working when one fails");
    } else if (!trial->is_store_wiped && !trial->has_store_moved) {
        /* Such a store might have confirmed the lock to both copies. */
        if (goes_on && !has_told && overlap->length_us > NOTABLE_US)
            text_addf(&out->remarks, "%s never noticed that it had lost the lock, or ignored it\n",
                      old);
        advise(out, "check the lock before each batch, and stop working when that fails");
    }
}

static void describe_split_brain(const struct service_trial *trial, struct advice *out) {
    const struct work *work = &trial->work;
    const struct work_cost cost = work_cost(work, measured_us(trial));
    const struct work_overlap *overlap = &cost.worst;
    const bool is_main_part = 2 * overlap->length_us >= cost.split_us;

    if (is_main_part)
        work_describe_overlap(work, overlap, &out->reason);
    else
        text_addf(&out->reason, "copies worked at once %u times, for %s in all",
                  (unsigned)work->overlap_count, summary_time(cost.split_us).data);

    if (overlap->from_us < trial->began_us[TRIAL_FAULT]) {
        text_add(&out->reason, ", before any fault");
        advise(out, "see that each copy has the lock before it works");
        return;
    }

    if (is_main_part && has_struck(trial, overlap->old_holder) &&
        !work_has_breaks(work, overlap->lock) && !work_overlap_is_late_batch(overlap))
        explain_overlap(trial, overlap, out);
    if (work_needs_fencing(work, overlap) && !trial->summary.goes_on[SUMMARY_SPLIT_BRAIN])
        advise(out, WORK_FENCING_ADVICE);
}

static void describe_no_failover(const struct service_trial *trial, struct advice *out) {
    const uint8_t old = trial->failover.old_holder;
    text_addf(&out->reason, "no copy took over from %s within %s", node_name(old),
              summary_time(trial_stage_us(trial, TRIAL_FAULT)).data);

    if (set_has(trial->work.awake, old)) {
        text_addf(&out->remarks, "%s had not exited after SIGTERM\n", node_name(old));
        advise(out, "release the lock on SIGTERM, and exit");
    } else if (trial->began_with == COMMAND_KILL && trial->times->handover_us > 0 &&
               trial->times->lease_us == 0) {
        text_add(&out->remarks, "a copy took over after a crash, so the lock seems to last as long "
                                "as its connection, which a power loss does not close\n");
        advise(out,
               "give the lock a lease, or let the store end silent connections (TCP keepalive)");
    } else if (trial->times->lease_us == 0) {
        advise(out, LEASE_ADVICE);
    }

    advise(out, PATIENCE_ADVICE);
}

static void describe_nobody(const struct service_trial *trial, struct advice *out) {
    const struct advice_wait wait =
        wait_within(trial, set_all(NODES_MAX), measured_us(trial), measured_us(trial));
    text_addf(&out->reason, "no copy worked at the end, %s after the repair",
              summary_time(trial_stage_us(trial, TRIAL_RECOVERY)).data);

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        advise(out, TIMEOUT_ADVICE);
    } else if (trial->is_store_wiped) {
        advise(out, "let the service create anew what it keeps in the store, such as a schedule or "
                    "a session");
    }

    if (trial->exits >= EXITS_NOTABLE)
        text_addf(&out->remarks, "the copies exited %u times after the repair%s%s\n",
                  (unsigned)trial->exits, trial->last_words[0] != '\0' ? ", last with: " : "",
                  trial->last_words);
}

static void describe_no_successor(const struct service_trial *trial, struct advice *out) {
    const struct trial_takeover *step = &trial->last_step;
    if (step->new_holder != NODE_NONE) {
        text_addf(&out->reason, "%s took over in the last step, but then the work stopped",
                  node_name(step->new_holder));
        return;
    }

    text_addf(&out->reason, "no copy took over within %s when %s was crashed in the last step",
              summary_time(trial_stage_us(trial, TRIAL_LAST_STEP)).data,
              node_name(step->old_holder));

    if (trial->known_us > 0)
        text_addf(
            &out->remarks,
            "earlier takeovers took at most %s, so the waiting copies seem to compete no longer\n",
            summary_time(trial->known_us).data);
    else if (!trial->is_store_wiped)
        advise(out, LEASE_ADVICE);

    advise(out, PATIENCE_ADVICE);
}

static void describe_two_successors(const struct service_trial *trial, struct advice *out) {
    text_addf(&out->reason, "%s worked at once when %s was crashed in the last step",
              short_names(trial->last_overlap.nodes).data, node_name(trial->last_step.old_holder));
}

static void describe_long_outage(const struct service_trial *trial, struct advice *out) {
    const struct advice_wait wait = wait_behind(trial, trial->outage);
    text_addf(&out->reason, "no copy worked for %s%s, and --max-downtime is %s",
              summary_time(trial->outage.length_us).data,
              trial->outage.from_us == trial->store_away_us ? " after the store was back" : "",
              summary_time(trial->times->max_downtime_us).data);

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        advise(out, TIMEOUT_ADVICE);
    } else if (trial_shows_lease(trial->fault) && trial->failover.new_holder != NODE_NONE &&
               trial->failover.took_us > trial->times->max_downtime_us) {
        advise(out, "shorten the lease, or the pause between two tries to get the lock");
    }
}

/* ---- remarks on a trial that passes ---- */

/* Tells of a fault that has ended before the lock can have moved. */
static void add_little_proof(const struct service_trial *trial, struct advice *out) {
    const enum survey_course course = trial->fault->survey->course;
    const bool goes_by_lease = trial_goes_by_lease(trial->fault);
    const bool lacks_store_failover = course == COURSE_STORE_FAILOVER && !trial->has_store_moved;
    if (!goes_by_lease && trial->failover.new_holder != NODE_NONE)
        return;

    const int64_t lasted_us = trial_stage_us(trial, TRIAL_FAULT);
    const int64_t tested_us = goes_by_lease ? trial->planned_us : lasted_us;
    const int64_t takeover_us = time_max(trial->known_us, trial->last_step.took_us);

    if (!lacks_store_failover && tested_us <= takeover_us) {
        text_addf(&out->remarks, "this proves little: %s %s, but a takeover can take %s\n",
                  course == COURSE_BRIEF ? "the service was watched for" : "the fault lasted",
                  summary_time(tested_us).data, summary_time(takeover_us).data);
        text_addf(&out->remedies, "give --set fault-time=%s\n",
                  short_duration(trial_outlast_us(takeover_us)).data);
    } else if (lacks_store_failover || !goes_by_lease) {
        text_addf(&out->remarks,
                  "%s in the %s of the fault, so this proves little about a longer one (--set "
                  "fault-time)\n",
                  lacks_store_failover ? "the store got no new leader" : "no copy took over",
                  summary_time(lasted_us).data);
    }
}

static void add_slow_return(const struct service_trial *trial, struct work_gap outage,
                            struct advice *out) {
    const struct advice_wait wait = wait_behind(trial, outage);
    if (wait.node == NODE_NONE)
        return;

    text_addf(&out->remarks, "the downtime outlasted the fault by %s\n",
              summary_time(outage.from_us + outage.length_us - repaired_us(trial)).data);
    add_wait(wait, out);
    advise(out, "give the client a timeout, since TCP tries less and less often");
}

/* Has the handover after SIGTERM cost downtime, and taken about as long as that after a crash? */
static bool is_shutdown_like_crash(const struct service_trial *trial) {
    return trial->fault->survey->course == COURSE_HOLDER_DOWN &&
           trial->began_with == COMMAND_SHUTDOWN && trial->failover.new_holder != NODE_NONE &&
           trial->outage.length_us >= NOTABLE_US &&
           trial->failover.took_us >= trial->last_step.took_us / 2;
}

static void describe_pass(const struct service_trial *trial, struct advice *out) {
    const struct work_cost cost = work_cost(&trial->work, measured_us(trial));
    if (cost.worst.number > 0) {
        work_describe_overlap(&trial->work, &cost.worst, &out->remarks);
        text_add(&out->remarks, cost.worst.after_pause ? "\n" : ", which --overlap allows\n");
        if (work_needs_fencing(&trial->work, &cost.worst))
            advise(out, WORK_FENCING_ADVICE);
    }

    if (is_shutdown_like_crash(trial))
        advise(out, "for a quicker handover, see that the service releases the lock on SIGTERM");

    add_slow_return(trial, cost.longest, out);
    if (trial->last_step.new_holder != NODE_NONE && !trial->has_violation)
        add_little_proof(trial, out);
}

/* ---- all of it ---- */

static void describe_tokens(const struct system_state *ended, struct advice *out) {
    tokens_describe_wrong(&ended->tokens, &ended->work,
                          out->reason.length > 0 ? &out->remarks : &out->reason);
    text_add_char(&out->remarks, '\n');
    tokens_describe_late(&ended->tokens, &ended->work, &out->remarks);
    text_add_char(&out->remarks, '\n');
}

/* Tells what had happened to the store in a trial that fails. */
static void describe_store(const struct service_trial *trial, const struct system_state *ended,
                           struct advice *out) {
    const bool has_lost_writes = ended->writes.lost > 0;
    if (trial->is_store_wiped)
        text_add(&out->remarks, "the store had lost all its data\n");
    else if (trial->has_store_moved)
        text_add(&out->remarks, "the store had changed its leader\n");

    if (ended->tokens.wrong.number > 0 && (trial->is_store_wiped || has_lost_writes))
        advise(out, "take the tokens from a counter that outlasts a loss of the store's data");
    if (trial->failure == TRIAL_SPLIT_BRAIN && trial->has_store_moved && has_lost_writes &&
        !trial->is_store_wiped)
        advise(out, "keep the lock in a store whose failover loses no writes, such as etcd");
}

/* Has the row failed by a job that the copy had begun when it got SIGTERM? */
static bool has_dropped_job(const struct service_trial *trial, const struct job_skip *skip) {
    return skip->count > 0 && skip->periods == 0 && !skip->may_run &&
           trial->fault->survey->course == COURSE_HOLDER_DOWN &&
           trial->began_with == COMMAND_SHUTDOWN && skip->node == trial->failover.old_holder;
}

void advice_describe_end(const struct service_trial *trial, const struct system_state *ended,
                         struct advice *out) {
    if (has_dropped_job(trial, &ended->jobs.first_failure))
        advise(out, "on SIGTERM, finish the running job or hand it back");

    describe_tokens(ended, out);
    if (out->reason.length > 0)
        describe_store(trial, ended, out);
}

void advice_describe(const struct service_trial *trial, struct advice *out) {
    static void (*const describers[])(const struct service_trial *, struct advice *) = {
        [TRIAL_PASSES] = describe_pass,
        [TRIAL_SPLIT_BRAIN] = describe_split_brain,
        [TRIAL_NO_FAILOVER] = describe_no_failover,
        [TRIAL_NOBODY_WORKS] = describe_nobody,
        [TRIAL_TWO_TAKE_OVER] = describe_two_successors,
        [TRIAL_NONE_TAKE_OVER] = describe_no_successor,
        [TRIAL_LONG_OUTAGE] = describe_long_outage,
    };

    REQUIRE(trial->stage == TRIAL_OVER);
    describers[trial->failure](trial, out);

    if (trial->is_store_killed)
        text_addf(&out->remarks, "the store had not stopped %s after SIGTERM, and was killed\n",
                  summary_time(trial_stage_us(trial, TRIAL_FAULT)).data);
}
