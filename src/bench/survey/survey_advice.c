/* Chooses from the evidence of a trial what to tell the author of the service.
 *
 * We see a service's lines, its
 * exits and its sockets, but not its lock.  So where two causes fit, both are named. */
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
#include "systems/subject/trace/work.h"

#define NOTABLE_US (2 * US_PER_S)  /* a cost from which on a row that passes gets a remark */
#define WAIT_LAG_US (US_PER_S / 2) /* the end of a wait is noticed within this time */
enum { EXITS_NOTABLE = 3 };

#define CHECK_ADVICE "check the lock before each batch, and stop working when that fails"
#define TIMEOUT_ADVICE "give the client a timeout below the lease"

static struct short_text seconds(int64_t us) {
    return summary_time(us);
}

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
              wait.goes_on ? "has waited" : "waited", seconds(wait.length_us).data);
}

/* ---- failures ---- */

/* Adds why the old holder of an overlap went on, and returns what to change. */
static const char *explain_overlap(const struct service_trial *trial,
                                   const struct work_overlap *overlap, struct advice *out) {
    const char *old = node_name(overlap->old_holder);
    const int64_t told_us = trial->work.copy[overlap->old_holder].told_us;
    const struct advice_wait wait =
        wait_within(trial, set_of(overlap->old_holder), overlap->from_us, overlap->until_us);

    if (told_us > trial->began_us[TRIAL_FAULT] && overlap->until_us - told_us > NOTABLE_US &&
        !trial->work.is_belief) {
        text_addf(&out->remarks, "%s worked on after a line that matches --ends\n", old);
        return "stop the work itself when the lock is lost";
    }

    if (trial->summary.goes_on[SUMMARY_SPLIT_BRAIN] && !wait.goes_on) {
        text_addf(&out->remarks, "%s never noticed that it had lost the lock, or ignored it\n",
                  old);
        return CHECK_ADVICE;
    }

    if (overlap->after_pause)
        return CHECK_ADVICE;

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        return TIMEOUT_ADVICE
            ", counting the time between two renewals, and stop working when one fails";
    }

    if (trial->has_store_moved) {
        text_add(&out->remarks, "the store had changed its leader, and one that replicates "
                                "asynchronously can then give a lock out twice\n");
        return "keep the lock in a store with consensus, such as etcd, or send a fencing token "
               "with each write";
    }

    if (trial->is_store_wiped)
        text_add(&out->remarks, "the store had lost the lock with its data, which a holder learns "
                                "only when it asks the store\n");
    return CHECK_ADVICE;
}

static void describe_split_brain(const struct service_trial *trial, struct advice *out) {
    const struct work_cost cost = work_cost(&trial->work, measured_us(trial));
    const bool goes_on = trial->summary.goes_on[SUMMARY_SPLIT_BRAIN];
    const struct work_overlap *overlap = goes_on ? &cost.latest : &cost.worst;

    work_describe_overlap(&trial->work, overlap, &out->reason);
    if (overlap->from_us < trial->began_us[TRIAL_FAULT]) {
        text_add(&out->reason, ", before any fault");
        advise(out, "see that each copy has the lock before it works");
        return;
    }

    if (!work_overlap_is_late_batch(overlap))
        advise(out, explain_overlap(trial, overlap, out));
    if (overlap->after_pause && !goes_on)
        advise(out, WORK_FENCING_ADVICE);
}

static void describe_no_failover(const struct service_trial *trial, struct advice *out) {
    const uint8_t old = trial->failover.old_holder;
    text_addf(&out->reason, "no copy took over from %s within %s", node_name(old),
              seconds(trial_stage_us(trial, TRIAL_FAULT)).data);

    if (set_has(trial->work.awake, old)) {
        text_addf(&out->remarks, "%s had not exited after SIGTERM\n", node_name(old));
        advise(out, "release the lock on SIGTERM, and exit");
    } else if (trial->began_with == COMMAND_KILL && trial->times->handover_us > 0 &&
               trial->times->lease_us == 0) {
        text_add(&out->remarks, "a copy took over after a crash, so the lock seems to last as long "
                                "as its connection, which a power loss does not close\n");
        advise(out,
               "give the lock a lease, or let the store end silent connections (TCP keepalive)");
    } else {
        advise(out, "give the lock a lease, and let the waiting copies ask for it again");
    }

    advise(out, PATIENCE_ADVICE);
}

static void describe_nobody(const struct service_trial *trial, struct advice *out) {
    const struct advice_wait wait =
        wait_within(trial, set_all(NODES_MAX), measured_us(trial), measured_us(trial));
    text_addf(&out->reason, "no copy worked at the end, %s after the repair",
              seconds(trial_stage_us(trial, TRIAL_RECOVERY)).data);

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        advise(out, TIMEOUT_ADVICE);
    } else if (trial->has_store_moved) {
        text_add(&out->remarks, "the store had changed its leader\n");
        advise(out, "see that the client knows all of the store's nodes (STORE_HOSTS), and asks "
                    "for the lock again");
    } else {
        advise(out, "give the lock a lease that cannot grow, and after an error connect and ask "
                    "again, or exit");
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
        advise(out, "look at its log in the kept folder");
        return;
    }

    text_addf(&out->reason, "no copy took over within %s when %s was crashed in the last step",
              seconds(trial_stage_us(trial, TRIAL_LAST_STEP)).data, node_name(step->old_holder));
    advise(out, "give the wait for the lock a timeout, and then connect and ask again");

    if (trial->known_us > 0)
        text_addf(
            &out->remarks,
            "earlier takeovers took at most %s, so the waiting copies seem to compete no longer\n",
            seconds(trial->known_us).data);
    else
        advise(out, "give the lock a lease");

    advise(out, PATIENCE_ADVICE);
}

static void describe_two_successors(const struct service_trial *trial, struct advice *out) {
    text_addf(&out->reason, "%s worked at once when %s was crashed in the last step",
              short_names(trial->last_overlap.nodes).data, node_name(trial->last_step.old_holder));
    text_add(&out->remarks, "a waiting copy may have lost its session unnoticed\n");
    advise(out, CHECK_ADVICE);
}

static void describe_long_outage(const struct service_trial *trial, struct advice *out) {
    const struct advice_wait wait = wait_behind(trial, trial->outage);
    text_addf(&out->reason, "no copy worked for %s%s, and --max-downtime is %s",
              seconds(trial->outage.length_us).data,
              trial->outage.from_us == trial->store_away_us ? " after the store was back" : "",
              seconds(trial->times->max_downtime_us).data);

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        advise(out, TIMEOUT_ADVICE);
    } else {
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
                  seconds(tested_us).data, seconds(takeover_us).data);
        text_addf(&out->remedies, "give --set fault-time=%s\n",
                  short_duration(trial_outlast_us(takeover_us)).data);
    } else if (lacks_store_failover || !goes_by_lease) {
        text_addf(&out->remarks,
                  "%s in the %s of the fault, so this proves little about a longer one (--set "
                  "fault-time)\n",
                  lacks_store_failover ? "the store got no new leader" : "no copy took over",
                  seconds(lasted_us).data);
    }
}

static void add_slow_return(const struct service_trial *trial, struct work_gap outage,
                            struct advice *out) {
    const struct advice_wait wait = wait_behind(trial, outage);
    if (wait.node == NODE_NONE)
        return;

    text_addf(&out->remarks, "the downtime outlasted the fault by %s\n",
              seconds(outage.from_us + outage.length_us - repaired_us(trial)).data);
    add_wait(wait, out);
    advise(out, "give the client a timeout, since TCP tries less and less often");
    advise(out, "if the lock belongs to a connection, let the store end silent ones, too (TCP "
                "keepalive), or the lock outlives the client's timeout");
}

static void describe_pass(const struct service_trial *trial, struct advice *out) {
    const struct work_cost cost = work_cost(&trial->work, measured_us(trial));
    if (cost.worst.number > 0) {
        work_describe_overlap(&trial->work, &cost.worst, &out->remarks);
        text_add(&out->remarks, cost.worst.after_pause ? "\n" : ", which --overlap allows\n");
        if (cost.worst.after_pause)
            advise(out, WORK_FENCING_ADVICE);
    }

    if (trial->fault->survey->course == COURSE_HOLDER_DOWN &&
        trial->began_with == COMMAND_SHUTDOWN && trial->failover.new_holder != NODE_NONE &&
        trial->failover.took_us >= NOTABLE_US)
        advise(out, "for a quicker handover, see that the service releases the lock on SIGTERM");

    add_slow_return(trial, cost.longest, out);
    if (trial->last_step.new_holder != NODE_NONE)
        add_little_proof(trial, out);
}

/* ---- all of it ---- */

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
                  seconds(trial_stage_us(trial, TRIAL_FAULT)).data);
}
