/* Derives advice for the author of a service from the evidence of a row.
 *
 * A service's log lines, exits and sockets are observable, but its lock is not.  Advice is given
 * only if the run shows evidence for its cause.
 */
#include "harness/survey/survey_advice.h"

#include <stddef.h>
#include <stdint.h>

#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_row.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"

#define NOTABLE_US (2 * US_PER_S)  /* a passing row gets a note for a delay of at least this */
#define WAIT_LAG_US (US_PER_S / 2) /* the end of a wait is noticed within this time */
enum { EXITS_NOTABLE = 3, REGULAR_MOVES_MIN = 3 };

#define RETRY_ADVICE "make an instance keep retrying the lock, also after it has lost it"
#define TIMEOUT_ADVICE "give the client a timeout below the lease"

static void add_recommendation(struct advice *out, const char *recommendation) {
    text_appendf(&out->recommendations, "%s\n", recommendation);
}

/* ---- evidence ---- */

/* Returns when the fault's metrics were taken. */
static int64_t measured_us(const struct survey_row *row) {
    return row->service.closed_us;
}

static bool targets_holder(const struct survey_row *row) {
    return row->plan.fault->survey->target == NULL &&
           row->plan.fault->survey->scope == SCOPE_SERVICE;
}

static bool shuts_holder_down(const struct survey_row *row) {
    return targets_holder(row) && row->service.fault_command == COMMAND_SHUTDOWN;
}

/* Returns the time from the fault until another instance worked, or 0 if none did. */
static int64_t takeover_us(const struct survey_row *row) {
    const struct phase_evidence *phase = &row->phase[PHASE_FAILOVER];
    return phase->successor != NODE_NONE ? phase->takeover_us - row->last_fault_us : 0;
}

/* A period in which an instance waited for a response from the lock store. */
struct store_wait {
    uint8_t node; /* NODE_NONE: there was none */
    int64_t from_us, length_us;
    bool is_ongoing;
};

/* Returns the longest wait of these instances that overlaps [from_us, until_us]. */
static struct store_wait longest_wait_between(const struct survey_row *row,
                                              struct node_set instances, int64_t from_us,
                                              int64_t until_us) {
    struct store_wait longest = { .node = NODE_NONE };
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        const struct work_instance *instance = &row->service.work.instance[i];
        const bool is_ongoing = instance->store_wait_since_us != TIME_NEVER;
        const struct work_period wait =
            is_ongoing ? (struct work_period){ instance->store_wait_since_us,
                                               measured_us(row) - instance->store_wait_since_us }
                       : instance->longest_store_wait;
        if (set_has(instances, i) && wait.length_us > longest.length_us &&
            wait.from_us <= until_us && wait.from_us + wait.length_us >= from_us)
            longest = (struct store_wait){ i, wait.from_us, wait.length_us, is_ongoing };
    }

    return longest;
}

/* Returns when the fault was repaired and the store was available again. */
static int64_t repaired_us(const struct survey_row *row) {
    return time_max(row->repair_us, row->service.store_down_us);
}

/* If an outage outlasted the fault, returns the wait that ended together with the outage. */
static struct store_wait wait_causing_outage(const struct survey_row *row,
                                             struct work_period outage) {
    const int64_t end_us = outage.from_us + outage.length_us;
    const bool outlasts =
        outage.from_us <= repaired_us(row) && end_us - repaired_us(row) >= NOTABLE_US;
    struct node_set instances = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX && outlasts; i++) {
        const struct work_period wait = row->service.work.instance[i].longest_store_wait;
        if (wait.from_us + wait.length_us <= end_us + WAIT_LAG_US)
            instances = set_with(instances, i);
    }

    return longest_wait_between(row, instances, end_us - NOTABLE_US, end_us - NOTABLE_US);
}

/* Notes a wait.  Returns true if it shows that the client lacks a timeout below the lease.  One
 * that began before the fault may be a standby's blocking request for the lock. */
static bool add_wait(const struct survey_row *row, struct store_wait wait, struct advice *out) {
    if (wait.node == NODE_NONE)
        return false;

    text_appendf(&out->notes, "%s %s %s for a reply from the store\n", node_name(wait.node),
                 wait.is_ongoing ? "has waited" : "waited", summary_time(wait.length_us).data);
    return wait.from_us >= row->fault_us - WAIT_LAG_US && wait.length_us > row->service.lease_us;
}

/* ---- failures ---- */

/* Returns true if `node` held the lock, and the fault kept it from the store or from renewing. */
static bool was_affected(const struct survey_row *row, uint8_t node) {
    const char *target = row->plan.fault->survey->target;
    return node == row->phase[PHASE_FAULT].leader &&
           (target == NULL || text_starts_with(target, "store"));
}

/* Explains why the old holder kept working during an overlap, and what to change. */
static void explain_overlap(const struct survey_row *row, const struct work_overlap *overlap,
                            struct advice *out) {
    const struct work *work = &row->service.work;
    const uint8_t old = overlap->old_holder;
    const int64_t ended_us = work->instance[old].ended_us;
    const int64_t began_us = work->lock[overlap->lock_index].interval[old].first_us;
    const bool has_ignored_end =
        !work->uses_begin_end && ended_us > row->last_fault_us &&
        overlap->until_us - ended_us > NOTABLE_US &&
        began_us - ended_us <= work_idle_timeout_us(work, overlap->lock_index);
    const struct store_wait wait =
        longest_wait_between(row, set_of(old), overlap->from_us, overlap->until_us);
    /* A wait explains nothing if the overlap outlasted it, or if it was only the pause. */
    const bool is_ongoing = row->service.is_split_brain_ongoing &&
                            overlap->number == work->lock[overlap->lock_index].overlap.number;
    const bool is_wait_relevant = wait.is_ongoing || (!is_ongoing && !overlap->after_pause);

    if (has_ignored_end) {
        text_appendf(&out->notes, "%s kept working after a line that matches --ends\n",
                     node_name(old));
        add_recommendation(out, "stop the work itself when the lock is lost");
    } else if (is_wait_relevant && add_wait(row, wait, out)) {
        add_recommendation(
            out, TIMEOUT_ADVICE
            ", counting the time between two renewals, and stop working when one fails");
    } else if (overlap->is_old_holder_offline) {
        add_recommendation(out,
                           "check the lock before each batch, and stop working when that fails");
    }
}

static void describe_split_brain(const struct survey_row *row, struct advice *out) {
    const struct work *work = &row->service.work;
    const struct work_metrics metrics = work_metrics(work, measured_us(row));
    const struct work_overlap *overlap = &metrics.longest_overlap;
    const bool is_main_part = 2 * overlap->length_us >= metrics.split_brain_us;

    if (is_main_part)
        work_describe_overlap(work, overlap, &out->reason);
    else
        text_appendf(&out->reason, "instances worked concurrently %u times, for %s in total",
                     (unsigned)work->overlap_count, summary_time(metrics.split_brain_us).data);

    if (overlap->from_us < row->fault_us) {
        text_append(&out->reason, ", before any fault");
        add_recommendation(out, "make sure that each instance holds the lock before it works");
        return;
    }

    if (is_main_part && was_affected(row, overlap->old_holder) &&
        !work_lock_is_intermittent(work, overlap->lock_index) &&
        !work_overlap_is_in_flight(overlap))
        explain_overlap(row, overlap, out);
    if (work_needs_fencing(work, overlap) && !row->service.is_split_brain_ongoing)
        add_recommendation(out, WORK_FENCING_ADVICE);
}

static void explain_no_failover(const struct survey_row *row, struct advice *out) {
    const struct phase_evidence *phase = &row->phase[PHASE_FAILOVER];
    const bool has_no_successor =
        phase->successor == NODE_NONE && phase->problem == PROBLEM_NOT_SERVED;
    if (row->was_forced_down && targets_holder(row))
        add_recommendation(out, "release the lock on SIGTERM, and exit");
    else if (has_no_successor && row->round_count > 0)
        add_recommendation(out, RETRY_ADVICE);
    else if (has_no_successor && targets_holder(row))
        add_recommendation(
            out, "check that the lock expires when its holder stops responding, by a lease or by "
                 "the store's TCP keepalive, and that the other instances keep trying");
}

static void explain_no_recovery(const struct survey_row *row, struct advice *out) {
    const struct store_wait wait =
        longest_wait_between(row, set_all(NODES_MAX), measured_us(row), measured_us(row));

    if (add_wait(row, wait, out))
        add_recommendation(out, TIMEOUT_ADVICE);

    if (row->service.exit_count >= EXITS_NOTABLE)
        text_appendf(&out->notes, "the instances exited %u times after the repair%s%s\n",
                     (unsigned)row->service.exit_count,
                     row->service.last_output[0] != '\0' ? ", the last time with: " : "",
                     row->service.last_output);
}

static void explain_no_final_takeover(const struct survey_row *row, struct advice *out) {
    if (row->phase[PHASE_LAST_STEP].successor == NODE_NONE && row->last_survivor != NODE_NONE &&
        !row->service.is_store_wiped)
        add_recommendation(out, RETRY_ADVICE);
}

static void describe_two_successors(const struct survey_row *row, const struct work *work,
                                    struct advice *out) {
    struct work_overlap latest = row->service.work.longest_overlap;
    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        if (work->lock[lock].overlap.number > latest.number)
            latest = work->lock[lock].overlap;
    }

    text_appendf(&out->reason,
                 "%s worked concurrently when the leader was crashed in the last step",
                 short_names(latest.nodes).data);
}

static void describe_long_outage(const struct survey_row *row, int64_t max_downtime_us,
                                 struct advice *out) {
    const struct store_wait wait = wait_causing_outage(row, row->service.longest_outage);
    text_appendf(&out->reason, "no instance worked for %s%s, and --max-downtime is %s",
                 summary_time(row->service.longest_outage.length_us).data,
                 row->service.longest_outage.from_us == row->service.store_down_us
                     ? " after the store recovered"
                     : "",
                 summary_time(max_downtime_us).data);

    if (add_wait(row, wait, out)) {
        add_recommendation(out, TIMEOUT_ADVICE);
    } else if (targets_holder(row) && takeover_us(row) > max_downtime_us) {
        add_recommendation(out,
                           "shorten the lease, or the interval between attempts to get the lock");
    }
}

/* ---- notes on a passing row ---- */

static void add_slow_recovery(const struct survey_row *row, struct work_period outage,
                              struct advice *out) {
    const struct store_wait wait = wait_causing_outage(row, outage);
    if (wait.node == NODE_NONE)
        return;

    text_appendf(&out->notes, "the downtime outlasted the fault by %s\n",
                 summary_time(outage.from_us + outage.length_us - repaired_us(row)).data);
    if (add_wait(row, wait, out))
        add_recommendation(out, TIMEOUT_ADVICE);
}

/* Returns true if the handover after SIGTERM caused downtime comparable to that of a crash. */
static bool is_shutdown_like_crash(const struct survey_row *row) {
    return shuts_holder_down(row) && row->service.longest_outage.length_us >= NOTABLE_US &&
           survey_row_final_takeover_us(row) > 0 &&
           takeover_us(row) >= survey_row_final_takeover_us(row) / 2;
}

static void describe_pass(const struct survey_row *row, struct advice *out) {
    const struct work_metrics metrics = work_metrics(&row->service.work, measured_us(row));
    if (metrics.longest_overlap.number > 0) {
        work_describe_overlap(&row->service.work, &metrics.longest_overlap, &out->notes);
        text_append(&out->notes,
                    metrics.longest_overlap.after_pause ? "\n" : ", which --overlap allows\n");
        if (work_needs_fencing(&row->service.work, &metrics.longest_overlap))
            add_recommendation(out, WORK_FENCING_ADVICE);
    }

    if (is_shutdown_like_crash(row))
        text_appendf(&out->notes, "a takeover took %s after SIGTERM, and %s after a crash\n",
                     summary_time(takeover_us(row)).data,
                     summary_time(survey_row_final_takeover_us(row)).data);

    add_slow_recovery(row, metrics.longest_outage, out);
}

/* ---- the whole row ---- */

static void describe_tokens(const struct system_state *final_state, struct advice *out) {
    tokens_describe_wrong(&final_state->tokens, &final_state->work,
                          out->reason.length > 0 ? &out->notes : &out->reason);
    text_append_char(&out->notes, '\n');
    tokens_describe_late(&final_state->tokens, &final_state->work, &out->notes);
    text_append_char(&out->notes, '\n');
}

/* Describes what happened to the store in a failing row. */
static void describe_store(const struct survey_row *row, const struct system_state *final_state,
                           struct advice *out) {
    const bool has_lost_writes = final_state->writes.lost > 0;
    if (row->service.is_store_wiped)
        text_append(&out->notes, "the store lost all its data\n");
    else if (row->service.has_store_failed_over)
        text_append(&out->notes, "the store changed its leader\n");

    if (row->service.has_split_brain && row->service.has_store_failed_over && has_lost_writes &&
        !row->service.is_store_wiped)
        add_recommendation(out,
                           "keep the lock in a store whose failover loses no writes, such as etcd");

    if (final_state->tokens.wrong.number > 0 && final_state->tokens.wrong.t_us >= row->fault_us &&
        (row->service.is_store_wiped || has_lost_writes))
        add_recommendation(
            out, "take the tokens from a counter that survives a loss of the store's data");
}

/* Returns true if the row failed because of a job that was running when its instance got
 * SIGTERM. */
static bool has_dropped_job(const struct survey_row *row, const struct job_skip *skip) {
    return skip->count > 0 && skip->periods == 0 && !skip->may_be_running &&
           shuts_holder_down(row) && skip->node == row->phase[PHASE_FAULT].leader;
}

static void describe_lock_moves(const struct survey_row *row, struct advice *out) {
    const struct lock_moves *moves = &row->service.moves;
    const bool is_regular = moves->count >= REGULAR_MOVES_MIN &&
                            moves->longest_interval_us <= moves->shortest_interval_us * 3 / 2;

    if (is_regular)
        text_appendf(
            &out->notes, "the lock moved every %s without any fault\n",
            summary_time((moves->shortest_interval_us + moves->longest_interval_us) / 2).data);
    else if (moves->count > 0 && !row->service.has_split_brain) /* or others may only have joined */
        text_appendf(&out->notes, "the lock moved %u time%s without any fault\n",
                     (unsigned)moves->count, plural(moves->count));
}

void advice_describe(const struct survey_row *row, const struct system_state *final_state,
                     enum property violated, int64_t max_downtime_us, struct advice *out) {
    const enum survey_phase failed_phase = survey_row_failed_phase(row);
    describe_lock_moves(row, out);
    if (row->fault_us == TIME_NEVER)
        return;

    if (violated != PROPERTY_COUNT && row->service.has_split_brain)
        describe_split_brain(row, out);
    else if (violated == PROPERTY_SINGLE_LEADER && survey_row_has_last_step(row))
        describe_two_successors(row, &final_state->work, out);
    else if (failed_phase == PHASE_FAILOVER)
        explain_no_failover(row, out);
    else if (failed_phase == PHASE_RECOVERY &&
             row->phase[failed_phase].problem != PROBLEM_STORE_DOWN)
        explain_no_recovery(row, out);
    else if (failed_phase == PHASE_LAST_STEP)
        explain_no_final_takeover(row, out);
    else if (violated == PROPERTY_DOWNTIME_LIMIT && !survey_row_has_last_step(row))
        describe_long_outage(row, max_downtime_us, out);
    else if (failed_phase == SURVEY_PHASE_COUNT && violated == PROPERTY_COUNT)
        describe_pass(row, out);

    if (has_dropped_job(row, &final_state->jobs.first_failure))
        add_recommendation(out, "on SIGTERM, finish the running job or hand it back");

    describe_tokens(final_state, out);
    if (out->reason.length > 0)
        describe_store(row, final_state, out);
}
