/* Chooses from the evidence of a trial what to tell the author of the service.
 *
 * A sentence first says what was seen, and then what to change.  We see a service's lines, its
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
enum { EXITS_NOTABLE = 3, ADVICE_BYTES = 2000 };

#define CHECK_ADVICE "check the lock before each batch, and stop working when that fails"
#define TIMEOUT_ADVICE "give the client a timeout below the lease"

static struct short_text seconds(int64_t us) {
    return summary_time(us);
}

/* Begins a further sentence. */
static void add_blank(struct text *out) {
    if (out->length > 0)
        text_add_char(out, ' ');
}

/* ---- evidence ---- */

/* When the numbers of the fault were taken. */
static int64_t measured_us(const struct service_trial *trial) {
    return trial->mark[TRIAL_LAST_STEP].t_us;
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
    return time_max(trial->mark[TRIAL_RECOVERY].t_us, trial->store_away_us);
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

static void add_wait(struct advice_wait wait, struct text *out) {
    text_addf(out, " %s %s %s for an answer from the store", node_name(wait.node),
              wait.goes_on ? "has waited" : "waited", seconds(wait.length_us).data);
}

/* ---- failures ---- */

/* Adds why the old holder of an overlap went on, and what to change. */
static void add_split_remedy(const struct service_trial *trial, const struct work_overlap *overlap,
                             bool goes_on, struct text *out) {
    const char *old = node_name(overlap->old_holder);
    const int64_t told_us = trial->work.copy[overlap->old_holder].told_us;
    const struct advice_wait wait =
        wait_within(trial, set_of(overlap->old_holder), overlap->from_us, overlap->until_us);
    const bool has_worked_on = told_us > trial->mark[TRIAL_FAULT].t_us &&
                               overlap->until_us - told_us > NOTABLE_US && !trial->work.is_belief;

    if (has_worked_on) {
        text_addf(out,
                  " %s worked on after a line that matches --ends: stop the work itself when "
                  "the lock is lost.",
                  old);
    } else if (goes_on && !wait.goes_on) {
        text_addf(out,
                  " %s never noticed that it had lost the lock, or ignored it: " CHECK_ADVICE ".",
                  old);
    } else if (overlap->after_pause) {
        text_addf(out, " %s did not stop in time after its pause: " CHECK_ADVICE ".", old);
    } else if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        text_add(out, ": " TIMEOUT_ADVICE
                      ", counting the time between two renewals, and stop working when one fails.");
    } else if (trial->has_store_moved) {
        text_add(out, " The store had changed its leader, and one that replicates asynchronously "
                      "can then give a lock out twice: keep the lock in a store with consensus, "
                      "such as etcd, or send a fencing token with each write.");
    } else if (trial->is_store_wiped) {
        text_add(out, " The store had lost the lock with its data, which a holder learns only when "
                      "it asks the store: " CHECK_ADVICE ".");
    } else {
        text_addf(out, " %s stopped too late: " CHECK_ADVICE ".", old);
    }
}

static void describe_split_brain(const struct service_trial *trial, struct text *out) {
    const struct work_cost cost = work_cost(&trial->work, measured_us(trial));
    const bool goes_on = trial->summary.goes_on[SUMMARY_SPLIT_BRAIN];
    const struct work_overlap *overlap = goes_on ? &cost.latest : &cost.worst;
    work_describe_overlap(&trial->work, overlap, out);

    if (overlap->from_us < trial->mark[TRIAL_FAULT].t_us) {
        text_add(out, ", before any fault: see that each copy has the lock before it works.");
        return;
    }

    text_add(out, goes_on ? ", and had not stopped at the end." : ".");
    if (!work_overlap_is_late_batch(overlap))
        add_split_remedy(trial, overlap, goes_on, out);
    if (overlap->after_pause && !goes_on)
        text_add(out, " " WORK_FENCING_ADVICE);
}

static void describe_no_failover(const struct service_trial *trial, struct text *out) {
    text_addf(out, "No copy took over from %s within %s.", node_name(trial->failover.old_holder),
              seconds(trial_stage_us(trial, TRIAL_FAULT)).data);

    if (set_has(trial->work.awake, trial->failover.old_holder))
        text_add(out,
                 " It had not exited after SIGTERM: release the lock on that signal, and exit.");
    else if (trial->began_with == COMMAND_KILL && trial->times->handover_us > 0 &&
             trial->times->lease_us == 0)
        text_add(out, " One did after a crash, so the lock seems to last as long as its "
                      "connection, which a power loss does not close: give the lock a lease, or "
                      "let the store end silent connections (TCP keepalive).");
    else
        text_add(out, " Either the lock of a holder that is down does not expire, or the waiting "
                      "copies do not ask for it again: give it a lease, and let them retry.");

    text_add(out, " To wait longer, give --patience.");
}

static void describe_nobody(const struct service_trial *trial, struct text *out) {
    const struct advice_wait wait =
        wait_within(trial, set_all(NODES_MAX), measured_us(trial), measured_us(trial));
    text_addf(out, "No copy worked at the end, %s after the repair.",
              seconds(trial_stage_us(trial, TRIAL_RECOVERY)).data);

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        text_add(out, ": " TIMEOUT_ADVICE ".");
    } else if (trial->has_store_moved) {
        text_add(out, " The store had changed its leader: see that the client knows all of the "
                      "store's nodes (STORE_HOSTS), and asks for the lock again.");
    } else {
        text_add(out, " Either the lock is still taken by a holder that does not work, or the "
                      "copies no longer ask for it: give it a lease that cannot grow, and after an "
                      "error connect and ask again, or exit.");
    }

    if (trial->exits >= EXITS_NOTABLE)
        text_addf(out, " The copies exited %u times meanwhile%s%s", (unsigned)trial->exits,
                  trial->last_words[0] != '\0' ? ", last with: " : ".", trial->last_words);
}

static void describe_no_successor(const struct service_trial *trial, struct text *out) {
    const struct trial_takeover *step = &trial->last_step;
    text_addf(out, "When %s was crashed in the last step, ", node_name(step->old_holder));
    if (step->new_holder != NODE_NONE) {
        text_addf(out, "%s took over, but then the work stopped: look at its output (--logs).",
                  node_name(step->new_holder));
        return;
    }

    text_addf(out, "no copy took over within %s",
              seconds(trial_stage_us(trial, TRIAL_LAST_STEP)).data);
    if (trial->known_us > 0)
        text_addf(out,
                  "; earlier takeovers took at most %s. The waiting copies seem to compete no "
                  "longer: give their wait a timeout, and then connect and ask again.",
                  seconds(trial->known_us).data);
    else
        text_add(out, ". Either the waiting copies no longer compete, or the lock does not expire: "
                      "give their wait a timeout, and the lock a lease.");

    text_add(out, " To wait longer, give --patience.");
}

static void describe_two_successors(const struct service_trial *trial, struct text *out) {
    text_addf(out,
              "When %s was crashed in the last step, %s worked at once. A waiting copy may have "
              "lost its session unnoticed: " CHECK_ADVICE ".",
              node_name(trial->last_step.old_holder), short_names(trial->last_overlap.nodes).data);
}

static void describe_long_outage(const struct service_trial *trial, struct text *out) {
    const struct advice_wait wait = wait_behind(trial, trial->outage);
    text_addf(out, "No copy worked for %s%s, and --max-outage is %s.",
              seconds(trial->outage.length_us).data,
              trial->outage.from_us == trial->store_away_us ? " after the store was back" : "",
              seconds(trial->times->max_outage_us).data);

    if (wait.node != NODE_NONE) {
        add_wait(wait, out);
        text_add(out, ": " TIMEOUT_ADVICE ".");
    } else {
        text_add(out, " Shorten the lease, or the pause between two tries to get the lock.");
    }
}

/* ---- remarks on a trial that passes ---- */

/* Returns the longest takeover that is known, with that of the trial's own last step. */
static int64_t takeover_us(const struct service_trial *trial) {
    return time_max(trial->known_us, trial->last_step.took_us);
}

static bool lacks_store_failover(const struct service_trial *trial) {
    return trial->fault->course == COURSE_STORE_FAILOVER && !trial->has_store_moved;
}

bool advice_proves_little(const struct service_trial *trial) {
    if (trial->failure != TRIAL_PASSES)
        return false;
    if (trial_goes_by_lease(trial->fault))
        return lacks_store_failover(trial) || trial->planned_us <= takeover_us(trial);
    return trial->failover.new_holder == NODE_NONE;
}

static void add_little_proof(const struct service_trial *trial, struct text *out) {
    const struct short_text lasted = seconds(trial_stage_us(trial, TRIAL_FAULT));
    const bool is_too_short = trial_goes_by_lease(trial->fault)
                                  ? !lacks_store_failover(trial)
                                  : trial_stage_us(trial, TRIAL_FAULT) <= takeover_us(trial);
    add_blank(out);

    if (is_too_short)
        text_addf(out, "This proves little: %s %s, but a takeover can take %s. Give --for %s.",
                  trial->fault->course == COURSE_BRIEF ? "the service was watched for"
                                                       : "the fault lasted",
                  trial->fault->course == COURSE_BRIEF ? seconds(trial->planned_us).data
                                                       : lasted.data,
                  seconds(takeover_us(trial)).data,
                  short_duration(trial_outlast_us(takeover_us(trial))).data);
    else
        text_addf(out,
                  "%s in the %s of the fault, so this proves little about a longer one (--for).",
                  lacks_store_failover(trial) ? "The store got no new leader" : "No copy took over",
                  lasted.data);
}

static void describe_pass(const struct service_trial *trial, struct text *out) {
    const struct work_cost cost = work_cost(&trial->work, measured_us(trial));
    const struct advice_wait wait = wait_behind(trial, cost.longest);
    if (cost.worst.number > 0) {
        work_describe_overlap(&trial->work, &cost.worst, out);
        text_add(out,
                 cost.worst.after_pause ? ". " WORK_FENCING_ADVICE : ", which --overlap allows.");
    }

    if (wait.node != NODE_NONE) {
        const int64_t end_us = cost.longest.from_us + cost.longest.length_us;
        add_blank(out);
        text_addf(out, "The downtime outlasted the fault by %s.",
                  seconds(end_us - repaired_us(trial)).data);
        add_wait(wait, out);
        text_add(out, ", since TCP tries less and less often: give the client a timeout. If the "
                      "lock belongs to a connection, let the store end silent ones, too (TCP "
                      "keepalive), or the lock outlives the client's timeout.");
    }

    if (trial->fault->course == COURSE_HOLDER_DOWN && trial->began_with == COMMAND_SHUTDOWN &&
        trial->failover.new_holder != NODE_NONE && trial->failover.took_us >= NOTABLE_US) {
        add_blank(out);
        text_add(out, "For a quicker handover, see that the service releases the lock on SIGTERM.");
    }

    if (advice_proves_little(trial))
        add_little_proof(trial, out);
}

/* ---- all of it ---- */

static const struct {
    const char *key;
    void (*describe)(const struct service_trial *trial, struct text *out);
} results[] = {
    [TRIAL_PASSES] = { NULL, describe_pass },
    [TRIAL_SPLIT_BRAIN] = { "split_brain", describe_split_brain },
    [TRIAL_NO_FAILOVER] = { "no_failover", describe_no_failover },
    [TRIAL_NOBODY_WORKS] = { "nobody_works", describe_nobody },
    [TRIAL_TWO_TAKE_OVER] = { "two_take_over", describe_two_successors },
    [TRIAL_NONE_TAKE_OVER] = { "none_takes_over", describe_no_successor },
    [TRIAL_LONG_OUTAGE] = { "long_outage", describe_long_outage },
};

void advice_describe(const struct service_trial *trial, struct text *out) {
    REQUIRE(trial->stage == TRIAL_OVER);

    struct text words = text_local(ADVICE_BYTES); /* add_blank() needs a text that begins empty */
    results[trial->failure].describe(trial, &words);
    if (trial->is_store_killed) {
        add_blank(&words);
        text_addf(&words, "The store had not stopped %s after SIGTERM, and was killed.",
                  seconds(trial_stage_us(trial, TRIAL_FAULT)).data);
    }

    text_add(out, words.data);
}

const char *advice_failure_key(enum trial_failure failure) {
    return results[failure].key;
}

struct short_text advice_last_step_cell(const struct service_trial *trial) {
    if (trial->last_step.old_holder == NODE_NONE)
        return short_format("-");
    if (trial->has_two_successors)
        return short_format("two");
    if (trial->last_step.new_holder == NODE_NONE)
        return short_format(SUMMARY_MORE_THAN "%s",
                            seconds(trial_stage_us(trial, TRIAL_LAST_STEP)).data);
    return seconds(trial->last_step.took_us);
}

/* Adds what a stage has cost, to follow an opening such as "During the fault, ". */
static void add_cost(const struct service_trial *trial, enum trial_stage stage, struct text *out) {
    const struct trial_mark *from = &trial->mark[stage], *to = from + 1;
    const int64_t down_us = to->downtime_us - from->downtime_us;
    const int64_t split_us = to->split_us - from->split_us;
    if (down_us > 0)
        text_addf(out, "no copy worked for %s%s", seconds(down_us).data,
                  split_us > 0 ? ", and " : "");
    if (split_us > 0)
        text_addf(out, "two copies worked for %s", seconds(split_us).data);
    text_add(out, down_us > 0 || split_us > 0 ? "." : "there was no downtime and no split brain.");
}

static void add_takeover(const struct trial_takeover *takeover, struct text *out) {
    if (takeover->new_holder != NODE_NONE)
        text_addf(out, " %s took over from %s after %s.", node_name(takeover->new_holder),
                  node_name(takeover->old_holder), seconds(takeover->took_us).data);
}

void advice_describe_stage(const struct service_trial *trial, enum trial_stage stage,
                           struct text *out) {
    REQUIRE(trial->stage == TRIAL_OVER && stage != TRIAL_START && stage != TRIAL_OVER);

    const struct short_text length = seconds(trial_stage_us(trial, stage));
    if (trial_stage_us(trial, stage) < TRIAL_LOOK_US) /* left out, or over at once */
        return;

    if (stage == TRIAL_LAST_STEP)
        text_addf(out, "In the %s after %s was crashed, ", length.data,
                  node_name(trial->last_step.old_holder));
    else
        text_addf(out, "In the %s %s, ", length.data,
                  stage == TRIAL_FAULT ? "of the fault" : "after the repair");

    add_cost(trial, stage, out);
    if (stage != TRIAL_RECOVERY)
        add_takeover(stage == TRIAL_FAULT ? &trial->failover : &trial->last_step, out);
}
