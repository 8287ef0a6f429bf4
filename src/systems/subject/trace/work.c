/* Measures the work of a service's instances from the lines that they print.
 *
 * A line marks only an instant, so all measurements are made after the fact.  Two instances overlap
 * if one prints during a gap of the other that is within the idle timeout.  This is detected at the
 * line that ends the gap.  So even a very quick handover is not an overlap, and a blocked instance
 * does not count as working even if it believes that it holds the lock.
 *
 * The other's lines may also be a turn: the lock was passed to it and back within the gap.  A job
 * can be arbitrarily short, so the distance between two lines never rules that out.  Such a gap is
 * an overlap only if the instance cannot have taken the lock again; see holds_throughout().  A turn
 * is no overlap, but it is no proof of a lock either.
 *
 * A fault can make the gaps exceed the idle timeout.  Instances still overlap if their lines
 * interleave while each keeps a steady cadence.
 */
#include "systems/subject/trace/work.h"

#include <string.h>

#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/open_jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

/* The idle timeout is twice the longest normal gap plus this margin: 0.6 s at ten lines per
 * second. */
#define IDLE_MARGIN_US (400 * US_PER_MS)
#define LEARN_MIN_US (2 * US_PER_S)
#define FIRST_JOBS_US                                                                              \
    (15 * US_PER_S) /* until then, apparently continuous work may turn out to be jobs */
enum {
    TURNS_MIN = 3, /* fewer turns may be handovers that a fault caused */
    LEARN_GAPS = 2,
    LEADER_GAPS = 5,        /* an instance that takes turns rarely has this many in a row */
    LEADER_PERIODS = 2,     /* the same, if --every says how often the others would work */
    SIMILAR_GAP_FACTOR = 3, /* maximum ratio between two gaps of a steady cadence */
};

void work_init(struct work *self, const struct trace_header *header) {
    memset(self, 0, sizeof *self);
    self->uses_begin_end = system_setup(header)->works[0] == '\0';
    self->every_us = system_setup(header)->every_us;
    self->configured_idle_timeout_us = system_setup(header)->idle_timeout_us;
    self->nodes_elect_leader = !programs_are_service(&header->programs);
    self->groups = system_setup(header)->groups;
    self->ready_us = TIME_NEVER;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        self->instance[i] = (struct work_instance){ .worked_us = TIME_DISTANT_PAST,
                                                    .ended_us = TIME_DISTANT_PAST,
                                                    .paused_us = TIME_DISTANT_PAST,
                                                    .resumed_us = TIME_DISTANT_PAST,
                                                    .started_us = TIME_DISTANT_PAST,
                                                    .store_wait_since_us = TIME_NEVER };
    }
}

/* ---- cadence ---- */

uint8_t work_find_lock(const struct work *self, const char *name) {
    uint8_t lock = 0;
    while (lock < self->lock_count && !text_equal(self->lock[lock].name, name))
        lock++;
    return lock;
}

static int64_t longest_similar_gap_us(int64_t gap_us) {
    return 2 * gap_us + IDLE_MARGIN_US;
}

static int64_t idle_timeout_us(const struct work *self, const struct work_lock *lock) {
    return self->configured_idle_timeout_us > 0 ? self->configured_idle_timeout_us
                                                : longest_similar_gap_us(lock->max_normal_gap_us);
}

int64_t work_idle_timeout_us(const struct work *self, uint8_t lock_index) {
    return idle_timeout_us(self, &self->lock[lock_index]);
}

/* With --begins, returns the instances that currently count as working. */
static struct node_set active_instances(const struct work *self, const struct work_lock *lock) {
    return set_intersect(lock->open, self->running);
}

/* With --begins, returns the instances that currently overlap. */
static struct node_set overlapping_instances(const struct work *self,
                                             const struct work_lock *lock) {
    const struct node_set working = active_instances(self, lock);
    if (!leaders_are_several(working))
        return SET_EMPTY;

    return self->groups.has_job ? open_jobs_overlapping_nodes(
                                      &self->open_jobs, work_find_lock(self, lock->name), working)
                                : working;
}

static bool is_cadence_configured(const struct work *self) {
    return self->configured_idle_timeout_us > 0 || self->every_us > 0;
}

/* Updates the normal gap when a job begins or ends at t_us.  Uses the time since the last start,
 * because the gap after a short job can be that long. */
static void learn_period(const struct work *self, struct work_lock *lock, int64_t t_us) {
    const bool is_early = lock->begin_count <= LEARN_GAPS && t_us - lock->first_us <= FIRST_JOBS_US;
    if (is_cadence_configured(self) || lock->begin_count == 0 ||
        (self->nodes_elect_leader && !self->groups.has_job))
        return;

    const bool has_ended = self->instance[lock->last_worker].ended_us >= lock->last_begin_us;
    if (!lock->is_cadence_learned || (is_early && has_ended && self->last_fault_us == 0))
        lock->max_normal_gap_us = time_max(lock->max_normal_gap_us, t_us - lock->last_begin_us);
}

/* A service may print in bursts, so wait for the end of any gap that is longer than all earlier
 * ones. */
static bool is_cadence_known(const struct work *self, const struct work_lock *lock,
                             int64_t now_us) {
    const int64_t seen_us = now_us - lock->first_us;
    const bool is_at_work = !set_is_empty(active_instances(self, lock));
    if (is_cadence_configured(self))
        return true;
    if (seen_us < time_max(LEARN_MIN_US, 2 * lock->max_normal_gap_us))
        return false;
    if (is_at_work && self->groups.has_job)
        return lock->begin_count > LEARN_GAPS;
    if (is_at_work && (lock->sampled_gap_count == 0 || self->nodes_elect_leader))
        return true;

    return lock->sampled_gap_count >= LEARN_GAPS &&
           (is_at_work || now_us - lock->last_us <= lock->max_normal_gap_us + WORK_LAG_US);
}

bool work_cadence_is_known(const struct work *self, int64_t now_us) {
    for (uint8_t i = 0; i < self->lock_count; i++) {
        if (!is_cadence_known(self, &self->lock[i], now_us))
            return false;
    }

    return self->lock_count > 0;
}

/* ---- downtime ---- */

/* Returns the outage that results if no instance works until until_us.  Its length may be 0. */
static struct work_period outage_until(const struct work *self, const struct work_lock *lock,
                                       int64_t until_us) {
    const int64_t from_us = time_max(lock->last_us, self->ready_us);
    if (!lock->is_cadence_learned || until_us - lock->last_us <= idle_timeout_us(self, lock) ||
        until_us <= from_us)
        return (struct work_period){};
    return (struct work_period){ from_us, until_us - from_us };
}

static void count_outage(struct work_lock *lock, struct work_period gap) {
    if (gap.length_us == 0)
        return;

    lock->downtime_us += gap.length_us;
    lock->last_outage = gap;
    if (gap.length_us > lock->longest_outage.length_us)
        lock->longest_outage = gap;
}

/* Ends the gap since lock->last_us with work at t_us. */
static void end_gap(const struct work *self, struct work_lock *lock, int64_t t_us) {
    count_outage(lock, outage_until(self, lock, t_us));
    if (t_us > self->ready_us)
        lock->longest_gap_us = time_max(lock->longest_gap_us, t_us - lock->last_us);
    if (!lock->is_cadence_learned && t_us > lock->first_us) {
        lock->sampled_gap_count++;
        if (!is_cadence_configured(self))
            lock->max_normal_gap_us = time_max(lock->max_normal_gap_us, t_us - lock->last_us);
        /* A lock that first appears after startup is learned during the run. */
        lock->is_cadence_learned =
            self->ready_us != TIME_NEVER && is_cadence_known(self, lock, t_us);
    }

    lock->last_us = t_us;
}

/* ---- overlaps ---- */

static void update_longest(struct work_overlap *worst, const struct work_overlap *overlap) {
    if (overlap->number == 0)
        return;
    if (worst->number == 0 || worst->number == overlap->number ||
        overlap->length_us > worst->length_us)
        *worst = *overlap;
}

static void begin_overlap(struct work *self, struct work_lock *lock, uint8_t one, uint8_t other,
                          int64_t from_us) {
    const bool one_is_old = lock->interval[one].held_since_us < lock->interval[other].held_since_us;
    const uint8_t old_holder = one_is_old ? one : other, new_holder = one_is_old ? other : one;
    lock->overlap = (struct work_overlap){
        .number = ++self->overlap_count,
        .lock_index = (uint8_t)(lock - self->lock),
        .old_holder = old_holder,
        .new_holder = new_holder,
        .nodes = set_with(set_of(one), other),
        .after_pause = lock->interval[old_holder].after_pause &&
                       lock->interval[old_holder].first_us >= from_us,
        .after_stop = !self->uses_begin_end && lock->interval[old_holder].first_us >
                                                   lock->interval[new_holder].held_since_us,
        .from_us = from_us,
        .until_us = from_us,
    };
    overlap_sum_start_next(&lock->overlap_sum);
}

/* Extends the latest overlap to until_us, counting only the time after from_us. */
static void extend_overlap(const struct work *self, struct work_lock *lock, int64_t from_us,
                           int64_t until_us) {
    struct work_overlap *overlap = &lock->overlap;
    const int64_t more_us = time_max(until_us - time_max(from_us, overlap->until_us), 0);
    overlap->length_us += more_us;
    overlap->after_stop &= !overlap->has_slow_holder;
    overlap->is_old_holder_offline |= lock->interval[overlap->old_holder].is_offline;
    overlap->until_us = time_max(overlap->until_us, until_us);
    lock->split_brain_us += more_us;
    overlap_sum_extend(&lock->overlap_sum, overlap->length_us, overlap->until_us,
                       self->last_fault_us);
}

/* Returns the time from the end of the latest overlap to from_us, when `late` works again.  Returns
 * 0 unless `steady` worked throughout and neither was interrupted. */
static int64_t slow_gap_us(const struct work *self, const struct work_lock *lock, uint8_t steady,
                           uint8_t late, int64_t from_us) {
    const struct work_overlap *overlap = &lock->overlap;
    const struct work_instance *instance = &self->instance[late];
    if (overlap->number == 0 || !set_has(overlap->nodes, late) ||
        lock->interval[steady].first_us > overlap->until_us)
        return 0;

    const int64_t interrupted_us =
        time_max(time_max(instance->resumed_us, instance->started_us), instance->ended_us);
    return interrupted_us > overlap->until_us ? 0 : from_us - overlap->until_us;
}

/* Records that `late` worked from from_us to until_us, during a gap between two lines of
 * `steady`. */
static void add_overlap(struct work *self, struct work_lock *lock, uint8_t steady, uint8_t late,
                        int64_t from_us, int64_t until_us) {
    struct work_overlap *overlap = &lock->overlap;
    const int64_t gap_us = slow_gap_us(self, lock, steady, late, from_us);
    const int64_t before_us = overlap->slow_gap_us;

    if (overlap->number != 0 && from_us - overlap->until_us <= idle_timeout_us(self, lock)) {
        overlap->nodes = set_with(set_with(overlap->nodes, steady), late);
    } else if (gap_us > 0 && gap_us <= SIMILAR_GAP_FACTOR * before_us &&
               before_us <= SIMILAR_GAP_FACTOR * gap_us) {
        /* The gaps are regular, so the previous gap also counts as work. */
        const int64_t earlier_us = overlap->has_slow_holder ? 0 : before_us;
        overlap->from_us -= earlier_us;
        overlap->length_us += earlier_us;
        lock->split_brain_us += earlier_us;
        overlap->has_slow_holder = true;
        overlap->slow_gap_us = gap_us;
        from_us = overlap->until_us;
    } else {
        begin_overlap(self, lock, steady, late, from_us);
        overlap->slow_gap_us = gap_us;
    }

    extend_overlap(self, lock, from_us, until_us);
    update_longest(&self->longest_overlap, overlap);
}

/* ---- --works ---- */

/* Returns true if a line at t_us would extend the instance's latest interval. */
static bool continues_interval(const struct work *self, const struct work_lock *lock, uint8_t node,
                               int64_t t_us) {
    const struct work_interval *interval = &lock->interval[node];
    const struct work_instance *instance = &self->instance[node];
    if (interval->is_closed || t_us - interval->last_us > idle_timeout_us(self, lock))
        return false;

    /* A line from just before a pause or a kill becomes an event only after it. */
    const int64_t interrupted_us = time_max(instance->resumed_us, instance->started_us);
    return interrupted_us <= interval->last_us || interrupted_us > t_us;
}

static void begin_interval(const struct work *self, struct work_lock *lock, uint8_t node,
                           int64_t t_us) {
    struct work_interval *interval = &lock->interval[node];
    const struct work_instance *instance = &self->instance[node];
    const bool has_released = interval->is_closed || instance->started_us > interval->last_us;

    interval->after_pause = !has_released && instance->resumed_us > interval->last_us &&
                            instance->paused_us - interval->last_us <= idle_timeout_us(self, lock);
    if (has_released || (self->nodes_elect_leader && !interval->after_pause) ||
        t_us - lock->last_us > idle_timeout_us(self, lock))
        interval->held_since_us = t_us;
    interval->first_us = t_us;
    interval->is_closed = false;
}

static void track_cadence(const struct work *self, struct work_lock *lock, uint8_t node,
                          int64_t t_us) {
    struct work_interval *interval = &lock->interval[node];
    const struct work_instance *instance = &self->instance[node];
    const int64_t interrupted_us =
        time_max(time_max(instance->resumed_us, instance->started_us), self->last_fault_us);
    if (interval->is_closed || interrupted_us >= interval->last_us ||
        t_us - interval->last_us > UINT32_MAX) {
        interval->last_gap_us = 0;
        interval->steady_cadence_since_us = t_us;
        return;
    }

    const int64_t gap_us = t_us - interval->last_us;
    if (gap_us > longest_similar_gap_us(interval->last_gap_us) ||
        interval->last_gap_us > longest_similar_gap_us(gap_us))
        interval->steady_cadence_since_us = interval->last_us;
    interval->last_gap_us = (uint32_t)gap_us;
}

/* Returns true if at least the last two gaps of the instance were similar, and longer than the idle
 * timeout. */
static bool has_slow_cadence(const struct work *self, const struct work_lock *lock, uint8_t node) {
    const struct work_interval *interval = &lock->interval[node];
    return interval->last_gap_us > idle_timeout_us(self, lock) &&
           interval->last_us - interval->steady_cadence_since_us > interval->last_gap_us;
}

/* Counts the overlaps between a slow instance that has just printed a line and other slow
 * instances. */
static void add_slow_overlaps(struct work *self, struct work_lock *lock, uint8_t node) {
    if (work_is_scheduled(self) || !lock->is_cadence_learned || !has_slow_cadence(self, lock, node))
        return;

    struct work_overlap *overlap = &lock->overlap;
    for (uint8_t other = 0; other < NODES_MAX; other++) {
        struct work_interval *interval = &lock->interval[node], *peer = &lock->interval[other];
        if (other == node || !has_slow_cadence(self, lock, other) ||
            (!interval->has_held && !peer->has_held) ||
            peer->last_us < interval->last_us - interval->last_gap_us)
            continue;

        const int64_t from_us =
            time_max(interval->steady_cadence_since_us, peer->steady_cadence_since_us);
        interval->held_since_us =
            time_min(interval->held_since_us, interval->steady_cadence_since_us);
        peer->held_since_us = time_min(peer->held_since_us, peer->steady_cadence_since_us);
        if (overlap->number == 0 || overlap->until_us < from_us)
            begin_overlap(self, lock, node, other, from_us);

        overlap->nodes = set_with(set_with(overlap->nodes, node), other);
        overlap->has_slow_holder = true;
        overlap->slow_gap_us = time_max(interval->last_gap_us, peer->last_gap_us);
        extend_overlap(self, lock, from_us, peer->last_us);
        update_longest(&self->longest_overlap, overlap);
    }
}

static bool is_much_longer(int64_t gap_us, int64_t usual_us) {
    return 2 * gap_us > 3 * usual_us;
}

/* Returns true if nobody else working for length_us means that the others were kept out. */
static bool shows_exclusion(const struct work *self, const struct work_lock *lock,
                            int64_t length_us) {
    const int gaps = self->every_us > 0 ? LEADER_PERIODS : LEADER_GAPS;
    return lock->solo_gap_us > 0 && length_us >= time_max(LEARN_MIN_US, gaps * lock->solo_gap_us);
}

/* Learns whether the lock has a leader, from a line of `node` at t_us.  It has one if an instance
 * worked alone for many gaps although `node` was already competing. */
static void detect_leader(const struct work *self, struct work_lock *lock, uint8_t node,
                          int64_t t_us) {
    if (lock->last_worker == node) {
        const bool is_rate_known = self->every_us > 0 || self->last_fault_us > 0 ||
                                   lock->has_leader ||
                                   (lock->is_cadence_learned &&
                                    shows_exclusion(self, lock, lock->last_us - lock->handover_us));
        if (!is_rate_known)
            lock->solo_gap_us = time_max(lock->solo_gap_us, t_us - lock->last_us);
        return;
    }

    /* With --every, one job in each period is as good, whoever runs it. */
    const int64_t since_us = time_max(self->every_us > 0 ? lock->first_us : lock->handover_us,
                                      self->instance[node].first_packet_us);
    lock->handover_us = t_us;
    if (lock->turn_count == 0)
        lock->has_leader |= shows_exclusion(self, lock, t_us - since_us);
    else if (lock->turn_count >= TURNS_MIN)
        lock->has_leader = false; /* it was only lucky, or drained a backlog */
}

/* The lock has survived a fault once an instance that reaches the store keeps the others out. */
static void detect_recovery(const struct work *self, struct work_lock *lock, uint8_t node) {
    const struct work_interval *own = &lock->interval[node];
    const int64_t since_us =
        time_max(self->disturbed_us, time_max(lock->handover_us, own->first_us));
    if (!set_has(self->cut_off, node) && shows_exclusion(self, lock, own->last_us - since_us))
        lock->is_disturbed = false;
}

/* Returns true if a fault has just ended a leader's solo work, and that leader is `own` or worked
 * in its gap.  At other times, a service may well change from one long hold to a lock per job. */
static bool is_leader_challenged(const struct work_lock *lock, const struct work_interval *own) {
    return lock->has_leader && lock->is_disturbed && lock->worker_at_fault != NODE_NONE &&
           lock->interval[lock->worker_at_fault].last_us >= own->last_us;
}

/* Returns true if `own` cannot have passed the lock on and taken it again in a gap of gap_us.  That
 * takes a reply from the store and yields a new token.  A leader kept all others out at its usual
 * rate, so it would also have had to wait; unlike the first two, that is only an inference. */
static bool holds_throughout(const struct work *self, const struct work_lock *lock,
                             const struct work_interval *own, int64_t gap_us) {
    return own->is_offline || own->repeats_token || self->nodes_elect_leader ||
           (is_leader_challenged(lock, own) && !is_much_longer(gap_us, lock->solo_gap_us));
}

/* Returns true if the lines of `other` in a gap of `own` may be a turn. */
static bool is_turn(const struct work *self, const struct work_lock *lock,
                    const struct work_interval *own, const struct work_interval *other,
                    int64_t gap_us) {
    if (own->is_offline || own->repeats_token)
        return false;

    /* Each printed several lines in a row.  A holder that only a fault has displaced may always
     * have printed in bursts. */
    const bool was_displaced = self->last_fault_us > 0 && lock->handover_count == 0;
    if (own->is_in_batch && other->is_in_batch &&
        (!was_displaced || is_much_longer(gap_us, lock->max_normal_gap_us)))
        return true;

    /* If `other` has held the lock since before the gap, then `own` is only slow. */
    return !own->has_held && !other->has_held;
}

/* Counts the lines of others in the gap that `node` ends at t_us, as overlaps or as a turn. */
static void check_gap(struct work *self, struct work_lock *lock, uint8_t node, int64_t t_us) {
    const struct work_interval *own = &lock->interval[node];
    const int64_t gap_us = t_us - own->last_us;
    if (self->every_us > 0 && is_much_longer(gap_us, self->every_us))
        return;

    bool has_turn = false;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        const struct work_interval *other = &lock->interval[i];
        if (i == node || other->last_us <= own->last_us)
            continue;

        if (is_turn(self, lock, own, other, gap_us))
            has_turn = true;
        else
            add_overlap(self, lock, node, i, time_max(own->last_us, other->first_us),
                        other->last_us);
    }

    lock->turn_count += has_turn;
}

/* Returns true if a gap beyond the idle timeout is a turn.  Several lines in a row show who works
 * during them, but a single line shows nothing, however long the turns are. */
static bool is_slow_turn(const struct work *self, const struct work_lock *lock,
                         const struct work_interval *own) {
    const struct work_interval *other = &lock->interval[lock->last_worker];
    return !work_is_scheduled(self) && !own->is_closed && self->last_fault_us < own->last_us &&
           !other->is_in_batch && !own->has_held && !other->has_held;
}

/* Records what a line says about the gap before it. */
static void read_evidence(struct work_lock *lock, uint8_t node, const struct work_line *line) {
    struct work_interval *own = &lock->interval[node];
    const uint32_t token_hash = line->token[0] != '\0' ? (uint32_t)hash_string(line->token) : 0;
    /* A token that all instances share is wrong, but says nothing about the lock. */
    own->repeats_token =
        token_hash != 0 && token_hash == own->token_hash &&
        (lock->last_worker == node || token_hash != lock->interval[lock->last_worker].token_hash);
    own->token_hash = token_hash;
    own->is_offline = line->is_offline;
}

/* Call before lock->last_worker is set to `node`. */
static void on_work_line(struct work *self, struct work_lock *lock, uint8_t node, int64_t t_us) {
    struct work_interval *current = &lock->interval[node];
    for (uint8_t other = 0; other < NODES_MAX && self->groups.has_job; other++)
        lock->interval[other].is_closed |= other != node;

    const bool continues = continues_interval(self, lock, node, t_us);
    const bool follows_other = lock->last_worker != node && lock->last_worker != NODE_NONE;
    detect_leader(self, lock, node, t_us);
    current->has_held = !current->is_closed && (follows_other || current->has_held) &&
                        holds_throughout(self, lock, current, t_us - current->last_us);
    if (follows_other && continues)
        check_gap(self, lock, node, t_us);
    else if (follows_other)
        lock->turn_count += is_slow_turn(self, lock, current);

    track_cadence(self, lock, node, t_us);
    if (!continues)
        begin_interval(self, lock, node, t_us);

    current->is_in_batch = lock->last_worker == node;
    current->last_us = t_us;
    detect_recovery(self, lock, node);
    add_slow_overlaps(self, lock, node);
    end_gap(self, lock, t_us);
}

/* ---- --begins and --ends ---- */

/* Accumulates the time up to t_us, during which the set of working instances was constant. */
static void accumulate_time(const struct work *self, struct work_lock *lock, int64_t t_us) {
    const struct node_set working = active_instances(self, lock);
    const int64_t before_us = lock->summed_until_us;
    lock->summed_until_us = time_max(before_us, t_us);
    if (set_is_empty(working))
        return;

    lock->last_us = lock->summed_until_us;
    lock->busy_us += lock->summed_until_us - before_us;
    if (!set_is_empty(overlapping_instances(self, lock)))
        extend_overlap(self, lock, lock->overlap.until_us, lock->summed_until_us);
}

/* Marks an instance as working.  `others` are already working. */
static void start_working(const struct work *self, struct work_lock *lock, uint8_t node,
                          struct node_set others, bool after_pause) {
    lock->interval[node].first_us = lock->summed_until_us;
    lock->interval[node].after_pause = after_pause;
    if (set_is_empty(others))
        end_gap(self, lock, lock->summed_until_us);
}

/* Begins or widens an overlap if `node` now overlaps with others.  `before` are the instances that
 * overlapped until now. */
static void track_overlap(struct work *self, struct work_lock *lock, uint8_t node,
                          struct node_set before) {
    const struct node_set now = overlapping_instances(self, lock);
    if (!set_has(now, node))
        return;

    if (set_is_empty(before))
        begin_overlap(self, lock, node, set_first(set_without(now, node)), lock->summed_until_us);
    lock->overlap.nodes = set_union(lock->overlap.nodes, now);
    update_longest(&self->longest_overlap, &lock->overlap);
}

/* Advances a lock to t_us.  Call before the set of working instances changes. */
static void advance_lock(struct work *self, struct work_lock *lock, int64_t t_us) {
    accumulate_time(self, lock, t_us);
    update_longest(&self->longest_overlap, &lock->overlap);
}

static void on_begin(struct work *self, struct work_lock *lock, const struct event *event,
                     int64_t t_us) {
    const uint8_t node = event->node, lock_index = (uint8_t)(lock - self->lock);
    const struct node_set others = active_instances(self, lock),
                          before = overlapping_instances(self, lock);
    const struct work_instance *instance = &self->instance[node];
    const bool is_paused =
        instance->paused_us > time_max(instance->resumed_us, instance->started_us);

    advance_lock(self, lock, t_us);
    if (work_line(event)->job[0] != '\0')
        open_jobs_begin(&self->open_jobs, lock_index, event);
    if (!set_has(self->running, node) && !is_paused) {
        open_jobs_abort(&self->open_jobs, lock_index, node, event->t_us);
        return;
    }

    if (!set_has(lock->open, node)) {
        lock->open = set_with(lock->open, node);
        lock->interval[node].held_since_us = lock->summed_until_us;
        if (!is_paused)
            start_working(self, lock, node, others, false);
    }

    track_overlap(self, lock, node, before);
}

/* ---- the first election ---- */

/* All nodes may start as leaders and then stop until one is elected.  That is not a normal gap, so
 * the line at t_us that ends it restarts the learning of the cadence. */
static void skip_first_election(struct work *self, struct work_lock *lock, int64_t t_us) {
    int workers = 0;
    for (uint8_t i = 0; i < NODES_MAX; i++)
        workers += self->instance[i].worked_us != TIME_DISTANT_PAST;

    const bool was_silent = set_is_empty(active_instances(self, lock)) &&
                            t_us - lock->last_us > idle_timeout_us(self, lock);
    if (self->has_reset_cadence || workers < 2 || !was_silent)
        return;

    self->has_reset_cadence = true;
    lock->first_us = t_us;
    lock->sampled_gap_count = 0;
    lock->max_normal_gap_us = self->every_us;
}

/* Discards the overlaps that the first election ended, which are part of startup. */
static void reset_overlaps(struct work *self) {
    self->overlap_count = 0;
    self->longest_overlap = (struct work_overlap){ .number = 0 };
    for (uint8_t i = 0; i < self->lock_count; i++) {
        self->lock[i].overlap = self->longest_overlap;
        self->lock[i].split_brain_us = 0;
        self->lock[i].turn_count = 0;
        memset(&self->lock[i].overlap_sum, 0, sizeof self->lock[i].overlap_sum);
    }
}

/* ---- events ---- */

static void release_lock(struct work *self, struct work_lock *lock, uint8_t node, int64_t t_us) {
    advance_lock(self, lock, t_us);
    open_jobs_abort(&self->open_jobs, (uint8_t)(lock - self->lock), node, t_us);
    lock->open = set_without(lock->open, node);
    lock->interval[node].is_closed = true;
}

/* Returns NULL if there are too many locks. */
static struct work_lock *find_or_add_lock(struct work *self, const char *name, int64_t t_us) {
    const uint8_t lock_index = work_find_lock(self, name);
    if (lock_index == WORK_LOCKS_MAX)
        return NULL;

    struct work_lock *lock = &self->lock[lock_index];
    if (lock_index < self->lock_count)
        return lock;

    self->lock_count++;
    *lock = (struct work_lock){ .first_us = t_us, .last_us = t_us, .summed_until_us = t_us };
    lock->is_cadence_learned = self->ready_us != TIME_NEVER && is_cadence_configured(self);
    lock->max_normal_gap_us = self->every_us;
    lock->solo_gap_us = self->every_us;
    lock->last_worker = NODE_NONE;
    lock->worker_at_fault = NODE_NONE;
    text_copy(lock->name, sizeof lock->name, name);
    for (uint8_t i = 0; i < NODES_MAX; i++)
        lock->interval[i] =
            (struct work_interval){ .last_us = TIME_DISTANT_PAST, .is_closed = true };
    return lock;
}

/* A line that names no lock ends the work under all locks. */
static void on_end(struct work *self, const char *name, uint8_t node, int64_t t_us) {
    for (struct work_lock *lock = self->lock; lock < self->lock + self->lock_count; lock++) {
        if (name[0] == '\0' || text_equal(lock->name, name))
            release_lock(self, lock, node, t_us);
    }
}

/* An --ends line finishes the job that it names.  Without a job, it aborts all jobs. */
static void on_end_line(struct work *self, const struct event *event, int64_t t_us) {
    const uint8_t node = event->node, lock_index = work_find_lock(self, event->custom_name);
    const char *job = work_line(event)->job;
    struct work_lock *lock = lock_index < self->lock_count ? &self->lock[lock_index] : NULL;
    if (lock != NULL && set_has(lock->open, node))
        learn_period(self, lock, t_us);

    if (job[0] == '\0') {
        on_end(self, event->custom_name, node, t_us);
    } else if (lock != NULL) {
        advance_lock(self, lock, t_us);
        open_jobs_finish(&self->open_jobs, lock_index, node, job);
        if (!open_jobs_node_is_busy(&self->open_jobs, lock_index, node))
            lock->open = set_without(lock->open, node);
    }
}

static void set_worker(const struct work *self, struct work_lock *lock, uint8_t node,
                       int64_t t_us) {
    const bool is_handover = lock->last_worker != node && lock->last_worker != NODE_NONE;
    lock->handover_count += is_handover && self->last_fault_us == 0;
    if (self->uses_begin_end) {
        learn_period(self, lock, t_us);
        lock->begin_count++;
        lock->last_begin_us = t_us;
    }

    lock->last_worker = node;
}

static void on_line(struct work *self, const struct event *event) {
    const struct system_event *payload = system_event(event);
    struct work_instance *instance = &self->instance[event->node];
    const int64_t t_us = time_min(payload->printed_us, event->t_us);
    if (payload->work_kind == WORK_ENDS) {
        instance->ended_us = t_us;
        on_end_line(self, event, t_us);
        return;
    }

    struct work_lock *lock = find_or_add_lock(self, event->custom_name, t_us);
    instance->worked_us = t_us;
    if (lock == NULL)
        return;

    if (self->nodes_elect_leader && self->ready_us == TIME_NEVER)
        skip_first_election(self, lock, t_us);

    if (!self->uses_begin_end) {
        read_evidence(lock, event->node, work_line(event));
        on_work_line(self, lock, event->node, time_max(t_us, lock->last_us));
    }

    set_worker(self, lock, event->node, t_us);
    if (self->uses_begin_end)
        on_begin(self, lock, event, t_us);
}

static void end_store_wait(struct work_instance *instance, int64_t t_us) {
    if (instance->store_wait_since_us != TIME_NEVER &&
        t_us - instance->store_wait_since_us > instance->longest_store_wait.length_us)
        instance->longest_store_wait = (struct work_period){ instance->store_wait_since_us,
                                                             t_us - instance->store_wait_since_us };
    instance->store_wait_since_us = TIME_NEVER;
}

static void on_pause(struct work *self, uint8_t node, int64_t t_us) {
    for (uint8_t i = 0; i < self->lock_count; i++)
        advance_lock(self, &self->lock[i], t_us);
    self->instance[node].paused_us = t_us;
    self->running = set_without(self->running, node);
}

static void on_resume(struct work *self, uint8_t node, int64_t t_us) {
    struct node_set before[WORK_LOCKS_MAX] = { SET_EMPTY };
    self->instance[node].resumed_us = t_us;
    for (struct work_lock *lock = self->lock; lock < self->lock + self->lock_count; lock++) {
        advance_lock(self, lock, t_us);
        before[lock - self->lock] = overlapping_instances(self, lock);
        if (set_has(set_minus(lock->open, self->running), node))
            start_working(self, lock, node, active_instances(self, lock), true);
    }

    self->running = set_with(self->running, node);
    for (uint8_t i = 0; i < self->lock_count; i++)
        track_overlap(self, &self->lock[i], node, before[i]);
}

static void on_stop(struct work *self, uint8_t node, int64_t t_us) {
    /* With --works, leave the interval open, because its last lines may still arrive. */
    if (self->uses_begin_end)
        on_end(self, "", node, t_us);
    end_store_wait(&self->instance[node], t_us);
    self->instance[node].paused_us = TIME_DISTANT_PAST;
    self->running = set_without(self->running, node);
}

static void on_system_event(struct work *self, const struct event *event) {
    const struct system_event *payload = system_event(event);
    struct work_instance *instance = &self->instance[event->node];
    switch (system_event_kind(event)) {
    case SYSTEM_EVENT_WORK:
        on_line(self, event);
        break;
    case SYSTEM_EVENT_EXIT:
        instance->exit_count++;
        instance->started_us = time_min(payload->printed_us, event->t_us);
        on_end(self, "", event->node, time_min(payload->printed_us, event->t_us));
        break;
    case SYSTEM_EVENT_STORE_WAIT:
        end_store_wait(instance, event->t_us);
        if (!event->has_ended)
            instance->store_wait_since_us = time_min(event->span_from_us, event->t_us);
        break;
    default:
        break;
    }
}

static void on_fault_or_repair(struct work *self, const struct event *event) {
    const bool is_fault = command_is_fault(&event->command);
    self->disturbed_us = event->t_us;
    if (is_fault)
        self->last_fault_us = event->t_us;

    for (struct work_lock *lock = self->lock; lock < self->lock + self->lock_count; lock++) {
        lock->is_disturbed = true;
        if (is_fault)
            lock->worker_at_fault = lock->last_worker;
    }
}

void work_handle_event(struct work *self, const struct event *event) {
    if (event->kind == EVENT_COMMAND && command_disturbs(&event->command))
        on_fault_or_repair(self, event);

    if (event->kind == EVENT_READY) {
        self->ready_us = event->t_us;
        for (uint8_t i = 0; i < self->lock_count; i++)
            self->lock[i].is_cadence_learned = true;
        if (self->nodes_elect_leader &&
            set_is_empty(work_split_brain_nodes(self, event->t_us - WORK_LAG_US)))
            reset_overlaps(self);
    }

    if (event->node >= NODES_MAX)
        return;

    struct work_instance *instance = &self->instance[event->node];
    switch (event->kind) {
    case EVENT_CUSTOM:
        on_system_event(self, event);
        break;
    case EVENT_SEND:
        if (instance->first_packet_us == 0)
            instance->first_packet_us = event->t_us;
        break;
    case EVENT_START:
        instance->started_us = event->t_us;
        self->running = set_with(self->running, event->node);
        break;
    case EVENT_STOP:
        on_stop(self, event->node, event->t_us);
        break;
    case EVENT_PAUSE:
        on_pause(self, event->node, event->t_us);
        break;
    case EVENT_RESUME:
        on_resume(self, event->node, event->t_us);
        break;
    default:
        break;
    }
}

/* ---- queries ---- */

struct node_set work_workers(const struct work *self, uint8_t lock_index, int64_t now_us) {
    const struct work_lock *lock = &self->lock[lock_index];
    struct node_set workers = SET_EMPTY;
    if (self->uses_begin_end)
        return active_instances(self, lock);

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        const struct work_interval *interval = &lock->interval[i];
        const bool is_slow = lock->overlap.has_slow_holder && lock->overlap.old_holder == i &&
                             !interval->is_closed &&
                             now_us - lock->overlap.until_us <= 2 * lock->overlap.slow_gap_us;
        if (is_slow || continues_interval(self, lock, i, now_us))
            workers = set_with(workers, i);
    }

    return set_intersect(workers, self->running);
}

struct node_set work_leaders(const struct work *self, int64_t now_us) {
    if (self->lock_count == 0)
        return SET_EMPTY;

    const struct work_lock *lock = &self->lock[0];
    const struct node_set workers = work_workers(self, 0, now_us);
    if (work_lock_is_undecided(self, 0) && set_is_empty(work_split_brain_nodes(self, now_us)))
        return set_intersect(workers, set_of(lock->last_worker));
    if (!work_is_scheduled(self))
        return workers;
    if (!set_is_empty(workers))
        return set_of(set_has(workers, lock->last_worker) ? lock->last_worker : set_first(workers));

    const struct work_instance *last = &self->instance[lock->last_worker];
    const bool is_between_jobs =
        last->worked_us > last->started_us && now_us - lock->last_us <= idle_timeout_us(self, lock);
    return is_between_jobs ? set_intersect(set_of(lock->last_worker), self->running) : SET_EMPTY;
}

struct node_set work_all_workers(const struct work *self, int64_t now_us) {
    struct node_set workers = SET_EMPTY;
    for (uint8_t i = 0; i < self->lock_count; i++)
        workers = set_union(workers, work_workers(self, i, now_us));
    return workers;
}

int64_t work_interval_start_us(const struct work *self, uint8_t node, int64_t now_us) {
    int64_t since_us = now_us;
    for (uint8_t lock = 0; lock < self->lock_count; lock++) {
        if (set_has(work_workers(self, lock, now_us - WORK_LAG_US), node))
            since_us = time_min(since_us, self->lock[lock].interval[node].first_us);
    }

    return since_us;
}

uint8_t work_last_worker(const struct work *self) {
    uint8_t last = 0;
    for (uint8_t i = 1; i < NODES_MAX; i++) {
        if (self->instance[i].worked_us > self->instance[last].worked_us)
            last = i;
    }

    return self->instance[last].worked_us != TIME_DISTANT_PAST ? last : NODE_NONE;
}

struct node_set work_split_brain_nodes(const struct work *self, int64_t now_us) {
    for (uint8_t i = 0; i < self->lock_count; i++) {
        const struct work_overlap *overlap = &self->lock[i].overlap;
        const struct node_set workers =
            self->uses_begin_end ? overlapping_instances(self, &self->lock[i])
                                 : set_intersect(work_workers(self, i, now_us), overlap->nodes);
        const int64_t within_us = time_max(work_idle_timeout_us(self, i), 2 * overlap->slow_gap_us);
        if (leaders_are_several(workers) &&
            (self->uses_begin_end || now_us - overlap->until_us <= within_us))
            return workers;
    }

    return SET_EMPTY;
}

struct work_overlap work_overlap_at(const struct work *self, uint8_t lock_index, int64_t now_us) {
    struct work_lock lock = self->lock[lock_index];
    accumulate_time(self, &lock, now_us);
    return lock.overlap;
}

struct overlap_sum work_overlap_sum_at(const struct work *self, uint8_t lock_index,
                                       int64_t now_us) {
    struct work_lock lock = self->lock[lock_index];
    accumulate_time(self, &lock, now_us);
    return lock.overlap_sum;
}

bool work_lock_is_undecided(const struct work *self, uint8_t lock_index) {
    return self->lock[lock_index].turn_count >= TURNS_MIN;
}

bool work_lock_is_intermittent(const struct work *self, uint8_t lock_index) {
    return work_is_scheduled(self) || work_lock_is_undecided(self, lock_index) ||
           (self->uses_begin_end && lock_index < self->lock_count &&
            self->lock[lock_index].sampled_gap_count > 0);
}

bool work_needs_fencing(const struct work *self, const struct work_overlap *overlap) {
    const bool may_be_two_jobs =
        work_lock_is_intermittent(self, overlap->lock_index) && !self->groups.has_job;
    return overlap->after_pause && !self->groups.has_token && !may_be_two_jobs;
}

static void add_metrics(struct work_metrics *metrics, const struct work_lock *lock, bool is_down) {
    metrics->downtime_us = time_max(metrics->downtime_us, lock->downtime_us);
    metrics->split_brain_us = time_max(metrics->split_brain_us, lock->split_brain_us);
    metrics->worked_us = time_min(metrics->worked_us, lock->last_us);
    update_longest(&metrics->longest_overlap, &lock->overlap);
    if (lock->overlap.number > metrics->last_overlap.number)
        metrics->last_overlap = lock->overlap;
    if (lock->longest_outage.length_us > metrics->longest_outage.length_us)
        metrics->longest_outage = lock->longest_outage;

    /* Prefer the oldest ongoing outage, or else the one that ended last. */
    const struct work_period *gap = &lock->last_outage, *other = &metrics->last_outage;
    if (is_down ? !metrics->is_down || gap->from_us < other->from_us
                : !metrics->is_down &&
                      gap->from_us + gap->length_us > other->from_us + other->length_us)
        metrics->last_outage = *gap;
    metrics->is_down |= is_down;
}

/* Advances a copy of a lock to now_us, and merges it into the metrics. */
static void add_lock_until(const struct work *self, uint8_t lock_index, int64_t now_us,
                           struct work_metrics *metrics) {
    struct work_lock lock = self->lock[lock_index];
    accumulate_time(self, &lock, now_us);

    /* A line that ends the gap in time may not have become an event yet. */
    const bool is_down = outage_until(self, &lock, now_us - WORK_LAG_US).length_us > 0;
    if (is_down)
        count_outage(&lock, outage_until(self, &lock, now_us));
    else if (lock.is_cadence_learned && set_is_empty(active_instances(self, &lock)))
        metrics->down_at_us = time_min(
            metrics->down_at_us, lock.last_us + idle_timeout_us(self, &lock) + WORK_LAG_US + 1);
    if (!self->uses_begin_end)
        metrics->longest_gap_us =
            time_max(metrics->longest_gap_us,
                     time_max(lock.longest_gap_us, now_us - WORK_LAG_US - lock.last_us));
    add_metrics(metrics, &lock, is_down);
}

struct work_metrics work_metrics(const struct work *self, int64_t now_us) {
    struct work_metrics metrics = { .longest_overlap = self->longest_overlap,
                                    .worked_us = now_us,
                                    .down_at_us = TIME_NEVER };
    for (uint8_t i = 0; i < self->lock_count; i++)
        add_lock_until(self, i, now_us, &metrics);
    return metrics;
}

struct work_metrics work_metrics_of_lock(const struct work *self, uint8_t lock_index,
                                         int64_t now_us) {
    struct work_metrics metrics = { .worked_us = now_us, .down_at_us = TIME_NEVER };
    add_lock_until(self, lock_index, now_us, &metrics);
    return metrics;
}
