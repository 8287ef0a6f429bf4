/* Computes and words the four numbers of a run: failover time, downtime, split brain and lost
 * writes. */
#include "trace/summary.h"

#include <stddef.h>
#include <string.h>

#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "trace/busy.h"
#include "trace/failovers.h"
#include "trace/kinds.h"
#include "trace/leaders.h"
#include "trace/property.h"
#include "trace/stale.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/work.h"
#include "trace/writes.h"

const struct summary_info summary_info[SUMMARY_NUMBERS] = {
    [SUMMARY_FAILOVER] = { "failover", "failover_us" },
    [SUMMARY_DOWNTIME] = { "downtime", "downtime_us" },
    [SUMMARY_SPLIT_BRAIN] = { "split brain", "split_brain_us" },
    [SUMMARY_LOST_WRITES] = { "lost writes", "lost_writes" },
};

/* ---- the numbers ---- */

struct summary summary_unmeasured(void) {
    struct summary self = { .failover_us = SUMMARY_UNMEASURED,
                            .downtime_us = SUMMARY_UNMEASURED,
                            .split_brain_us = SUMMARY_UNMEASURED,
                            .lost_writes = SUMMARY_UNMEASURED,
                            .stale_reads = SUMMARY_UNMEASURED };
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        self.client_downtime_us[client] = SUMMARY_UNMEASURED;

    return self;
}

/* Fills in the failover time, and what became of the leadership. */
static void take_failovers(struct summary *self, const struct availability *availability,
                           int64_t now_us) {
    const struct failovers *failovers = &availability->failovers;
    self->failovers = failovers->count;
    if (failovers->count > 0)
        self->failover_us = failovers->longest.length_us;

    const int64_t due_us = failovers_due_us(failovers);
    if (due_us != TIME_PAST)
        self->failover_due_us = now_us - due_us;

    if (failovers->lost_us != TIME_PAST)
        self->leadership = LEADERSHIP_VACANT;
    else if (failovers->count > 0)
        self->leadership = LEADERSHIP_MOVED;
    else if (set_has(availability->leaders, failovers->first_leader))
        self->leadership = LEADERSHIP_STAYED;
    else
        self->leadership = LEADERSHIP_UNKNOWN; /* its successor led before it had stopped */
}

/* Copies of a service may take turns.  That is no failover, and nobody is missed between two jobs.
 */
static void leave_out_turns(struct summary *self, const struct availability *availability) {
    const struct failovers *failovers = &availability->failovers;
    if (failovers->count > 0 && !failovers->longest.is_by_fault && availability->downtime_us == 0) {
        self->failovers = 0;
        self->failover_us = SUMMARY_UNMEASURED;
    }

    const bool is_between_jobs = self->leadership == LEADERSHIP_VACANT &&
                                 !set_is_empty(availability->able) &&
                                 failovers->struck_us == TIME_PAST;
    if (is_between_jobs)
        self->failover_due_us = 0;
    if (is_between_jobs || self->leadership == LEADERSHIP_MOVED)
        self->leadership = self->failovers > 0 ? LEADERSHIP_MOVED : LEADERSHIP_STAYED;
}

/* Fills in the downtime of each client, and the stale reads.  Like lost writes, these are 0 only
 * once the clients have read back. */
static void take_clients(struct summary *self, const struct state *state, int64_t now_us) {
    const struct writes *writes = &state->writes;
    const struct node_set with_client = kinds_with_client(&state->voters.kinds, state->elect.nodes);
    for (uint8_t client = 0; client < CLIENTS_MAX && writes->client_span_count > 0; client++) {
        if (set_has(with_client, client) || (client == CLIENT_OUTSIDE && writes->has_outside))
            self->client_downtime_us[client] =
                writes_cost_of_client(writes, client, 0, now_us).paused_us;
    }

    if (state->stale.count > 0 || (state->stale.lookups > 0 && writes_are_checked(writes)))
        self->stale_reads = (int64_t)state->stale.count;
    self->longest_stale = state->stale.longest;
}

/* Fills in what the clients of a real system have measured.  Clients that never had a write
 * acknowledged may be at fault themselves, and have measured nothing. */
static void take_writes(struct summary *self, const struct state *state, int64_t now_us) {
    const struct writes *writes = &state->writes;
    if (writes->acknowledged == 0)
        return;

    const struct write_cost cost = writes_cost(writes, 0, now_us);
    self->downtime_us = cost.paused_us;
    self->longest = state_write_outage(state, 0, now_us);
    self->split_brain_us = cost.two_us;
    self->split_nodes = cost.two_nodes;
    if (writes->lost > 0 || writes_are_checked(writes))
        self->lost_writes = (int64_t)writes->lost;
    take_clients(self, state, now_us);
}

/* Without clients, is it known whether a node that claims to lead can also commit?  Of a real
 * system it is not, but a service shows its work. */
static bool knows_who_commits(const struct state *state) {
    return !subject_info[state->subject].is_polled || subject_info[state->subject].reports_work;
}

/* Returns the four numbers, as yet without regard to a busy machine. */
static struct summary measure(const struct state *state, const struct availability *availability,
                              int64_t now_us) {
    struct summary self = summary_unmeasured();
    self.has_many_leaders = state->has_many_leaders;
    self.has_clients = state->has_clients;
    self.is_polled = subject_info[state->subject].is_polled;
    self.has_outside_client = state->writes.has_outside;
    self.acknowledged_writes = state->writes.acknowledged;
    self.leadership = LEADERSHIP_NEVER;
    if (!writes_ready(&state->writes) || availability->failovers.leader == NODE_NONE)
        return self;

    take_failovers(&self, availability, now_us);
    if (state->has_many_leaders && self.leadership != LEADERSHIP_VACANT)
        self.leadership = LEADERSHIP_SHARED;
    if (subject_info[state->subject].reports_work)
        leave_out_turns(&self, availability);
    /* A service claims nothing: its roles only lag behind its work. */
    self.claimed_us = subject_info[state->subject].reports_work ? 0 : availability->split_us;
    self.goes_on[SUMMARY_SPLIT_BRAIN] = !set_is_empty(summary_split_brain_at(state, now_us));
    if (state->has_clients) {
        take_writes(&self, state, now_us);
        /* Whether a blocked port has kept primaries apart is not known. */
        if (state->has_many_leaders && state->was_firewalled && self.split_brain_us == 0)
            self.split_brain_us = SUMMARY_UNMEASURED;
        return self;
    }

    self.downtime_us = availability->downtime_us;
    self.goes_on[SUMMARY_DOWNTIME] = set_is_empty(availability->able);
    self.longest = availability->longest_down;
    if (knows_who_commits(state) || availability->harm_us == 0) {
        self.split_brain_us = availability->harm_us;
        self.split_nodes = knows_who_commits(state) ? availability->harmful : SET_EMPTY;
    }

    return self;
}

/* How much waiting for a core there was in the known stretches of each of the three times. */
struct waiting_within {
    const struct busy *busy;
    int64_t ready_us; /* the cluster was seen to be well then, whatever its start had cost */
    int64_t length_us[SUMMARY_TIMES], waited_us[SUMMARY_TIMES];
};

/* Adds a stretch.  The waiting in the lead_us before it counts, too, for it may be the cause. */
static void add_waiting(struct waiting_within *self, enum summary_number number, int64_t from_us,
                        int64_t length_us, int64_t lead_us) {
    if (length_us <= 0)
        return;

    const int64_t cause_us = time_min(from_us, time_max(from_us - lead_us, self->ready_us));
    const int64_t waited_us = busy_waited_us(self->busy, cause_us, from_us + length_us);
    self->length_us[number] += length_us;
    self->waited_us[number] = time_plus(self->waited_us[number], waited_us);
}

static void on_waiting_stretch(void *context, bool is_pause, int64_t from_us, int64_t until_us) {
    add_waiting(context, is_pause ? SUMMARY_DOWNTIME : SUMMARY_SPLIT_BRAIN, from_us,
                until_us - from_us, 0);
}

/* Adds an outage.  One that no kill or pause began may be that of a leader that was held up. */
static void add_waiting_in_outage(struct waiting_within *self, const struct outage *outage,
                                  int64_t failover_us) {
    const bool by_itself = outage->cause == OUTAGE_ROLE || outage->cause == OUTAGE_LEASE;
    add_waiting(self, SUMMARY_DOWNTIME, outage->from_us, outage->length_us,
                by_itself ? failover_us : 0);
}

/* Finds the waiting within those stretches that the state still knows. */
static struct waiting_within find_waiting(const struct state *state, const struct availability *now,
                                          int64_t now_us) {
    const int64_t failover_us = state->elect.timers.vote_timeout_us;
    const struct failover *longest = &now->failovers.longest;
    struct waiting_within found = { .busy = &state->busy };
    found.ready_us = writes_ready(&state->writes) ? state->writes.ready_us : 0;

    add_waiting(&found, SUMMARY_FAILOVER, longest->from_us, longest->length_us,
                longest->is_by_fault ? 0 : failover_us);

    if (state->has_clients) {
        writes_tell(&state->writes, now_us, &(struct write_listener){ on_waiting_stretch, &found });
        return found;
    }

    add_waiting_in_outage(&found, &now->longest_down, failover_us);
    if (now->last_down.from_us != now->longest_down.from_us)
        add_waiting_in_outage(&found, &now->last_down, failover_us);
    add_waiting(&found, SUMMARY_SPLIT_BRAIN, now->last_harm_from_us,
                now->last_harm_until_us - now->last_harm_from_us, 0);
    return found;
}

/* Marks the times that waiting for a core can have lengthened.  A stretch that the state no longer
 * knows is taken to have been as busy as the run on average. */
static void mark_busy(struct summary *self, const struct state *state,
                      const struct availability *now, int64_t now_us) {
    const struct waiting_within found = find_waiting(state, now, now_us);
    const int64_t run_us = now_us - found.ready_us;
    const int64_t in_run_us = busy_waited_us(&state->busy, found.ready_us, now_us);
    self->core_wait_us = busy_waited_us(&state->busy, TIME_PAST, now_us);

    bool has_times = false;
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++) {
        const int64_t value_us = summary_value(self, number);
        const int64_t unknown_us = time_max(value_us - found.length_us[number], 0);
        const int64_t waited_us =
            time_plus(found.waited_us[number], busy_share_us(in_run_us, unknown_us, run_us));
        self->is_busy[number] = value_us > 0 && busy_changes_time(waited_us, value_us);
        self->machine_busy |= self->is_busy[number];
        has_times |= value_us > 0;
    }

    /* That nothing happened is a result, too, and is one of the whole run. */
    self->machine_busy |= !has_times && busy_changes_time(in_run_us, run_us);
}

struct summary summary_of(const struct state *state, int64_t now_us) {
    const struct availability availability = state_availability(state, now_us);
    struct summary self = measure(state, &availability, now_us);
    self.is_split_timeless = self.split_brain_us == 0 && !self.goes_on[SUMMARY_SPLIT_BRAIN] &&
                             (state->broken[PROPERTY_S2] > 0 || !set_is_empty(self.split_nodes));
    self.knows_machine = true;
    if (state->busy.span_count > 0)
        mark_busy(&self, state, &availability, now_us);
    return self;
}

struct node_set summary_split_brain_at(const struct state *state, int64_t now_us) {
    if (subject_info[state->subject].reports_work)
        return work_split_at(&state->work, now_us);

    const struct availability now = state_availability(state, now_us);
    if (!now.are_rivals)
        return SET_EMPTY;

    /* now.since_us is when these nodes began to claim the leadership together. */
    if (state->has_clients)
        return writes_cost(&state->writes, now.since_us, now_us).two_nodes;
    return knows_who_commits(state) && leaders_conflict(now.able) ? now.able : SET_EMPTY;
}

int64_t summary_value(const struct summary *self, enum summary_number number) {
    REQUIRE(number < SUMMARY_NUMBERS);

    const int64_t values[] = { self->failover_us, self->downtime_us, self->split_brain_us,
                               self->lost_writes };
    return values[number];
}

bool summary_needed_no_failover(const struct summary *self) {
    return self->leadership == LEADERSHIP_STAYED || self->leadership == LEADERSHIP_SHARED;
}

bool summary_hides_claims(const struct summary *self) {
    return self->is_polled && self->claimed_us - time_max(self->split_brain_us, 0) >= US_PER_S;
}

bool summary_downtime_is_provisional(const struct summary *self) {
    return self->has_clients && self->lost_writes == SUMMARY_UNMEASURED &&
           self->downtime_us != SUMMARY_UNMEASURED;
}

/* ---- words ---- */

struct short_text summary_time(int64_t us) {
    if (us == 0)
        return short_format("0 s");
    if (us < 100)
        return short_format("<0.1 ms");
    return us < US_PER_S ? short_time(us) : short_seconds(us);
}

static bool is_marked(const struct summary *self, enum summary_number number) {
    return number < SUMMARY_TIMES && self->is_busy[number];
}

static bool goes_on(const struct summary *self, enum summary_number number) {
    return number < SUMMARY_TIMES && self->goes_on[number];
}

struct short_text summary_cell(const struct summary *self, enum summary_number number) {
    const int64_t value = summary_value(self, number);
    if (is_marked(self, number) || goes_on(self, number))
        return short_format("%s%s%s", summary_time(value).data,
                            is_marked(self, number) ? SUMMARY_BUSY_MARK : "",
                            goes_on(self, number) ? SUMMARY_GOES_ON_MARK : "");
    if (value != SUMMARY_UNMEASURED) {
        const bool is_time = number < SUMMARY_TIMES && value > 0;
        return is_time ? summary_time(value) : short_count((uint64_t)value);
    }

    if (number == SUMMARY_FAILOVER && summary_needed_no_failover(self))
        return short_format("none");
    if (number == SUMMARY_FAILOVER && self->leadership == LEADERSHIP_VACANT)
        return short_format(SUMMARY_MORE_THAN "%s", summary_time(self->failover_due_us).data);
    return short_format("-");
}

bool summary_cell_is(const char *cell, const char *word) {
    if (text_equal(word, SUMMARY_NOT_COME))
        return text_starts(cell, SUMMARY_MORE_THAN);
    if (text_equal(word, SUMMARY_BUSY_MARK))
        return strstr(cell, "s" SUMMARY_BUSY_MARK) != NULL;
    if (text_equal(word, SUMMARY_GOES_ON_MARK))
        return strstr(cell, "s" SUMMARY_GOES_ON_MARK) != NULL ||
               strstr(cell, SUMMARY_BUSY_MARK SUMMARY_GOES_ON_MARK) != NULL;
    return text_equal(cell, word);
}

void summary_describe_number(const struct summary *self, enum summary_number number,
                             struct text *out) {
    const char *name = summary_info[number].name;
    const int64_t value = summary_value(self, number);
    const bool is_failover = number == SUMMARY_FAILOVER;

    if (value > 0 && number == SUMMARY_LOST_WRITES)
        text_addf(out, "%s lost write%s", summary_cell(self, number).data, plural((uint64_t)value));
    else if (value > 0 || (value == 0 && is_failover) || goes_on(self, number))
        text_addf(out, "%s %s%s", name, summary_time(value).data,
                  is_marked(self, number) ? " (busy machine)" : "");
    else if (number == SUMMARY_SPLIT_BRAIN && self->is_split_timeless)
        text_addf(out, "%s 0 s (%s)", name,
                  set_is_empty(self->split_nodes) ? "two claimed to lead" : "for an instant");
    else if (value == 0 || (is_failover && summary_needed_no_failover(self)))
        text_addf(out, "no %s", name);
    else if (is_failover && self->leadership == LEADERSHIP_VACANT)
        text_add(out, "no new leader");
    else
        text_addf(out, "%s not measured", name);
}

/* Writes a number as briefly as it can still be understood: "down 3.3s". */
static void describe_briefly(const struct summary *self, enum summary_number number,
                             struct text *out) {
    static const char *const names[SUMMARY_NUMBERS] = { "failover", "down", "split", "lost" };
    const struct short_text cell = summary_cell(self, number);
    text_addf(out, "%s ", names[number]);

    for (const char *at = cell.data; *at != '\0'; at++) {
        if (*at != ' ')
            text_add_char(out, *at);
    }
}

void summary_describe(const struct summary *self, unsigned style, struct text *out) {
    if (self->leadership == LEADERSHIP_NEVER) {
        text_add(out, (style & SUMMARY_SHORT) != 0 ? "no leader yet" : "no leader was elected");
        return;
    }

    const bool with_lost = (style & SUMMARY_WITH_LOST) != 0 && self->has_clients;
    const enum summary_number end = with_lost ? SUMMARY_NUMBERS : SUMMARY_TIMES;
    for (enum summary_number number = 0; number < end; number++) {
        if (number > 0)
            text_add(out, (style & SUMMARY_ASCII) != 0 ? ", " : " · ");
        if ((style & SUMMARY_SHORT) != 0) {
            describe_briefly(self, number, out);
            continue;
        }

        summary_describe_number(self, number, out);
        if (number == SUMMARY_DOWNTIME && summary_downtime_is_provisional(self))
            text_add(out, " so far");
        if (goes_on(self, number))
            text_add(out, " (" SUMMARY_GOES_ON ")");
    }
}

void summary_describe_writes(const struct summary *self, struct text *out) {
    if (!self->has_clients)
        return;

    const struct short_text all = short_count(self->acknowledged_writes);
    const char *ending = plural(self->acknowledged_writes);
    if (self->acknowledged_writes == 0)
        text_add(out, "no write was acknowledged");
    else if (self->lost_writes == SUMMARY_UNMEASURED)
        text_addf(out, "%s acknowledged write%s, not read back", all.data, ending);
    else
        text_addf(out, "%s of %s acknowledged write%s lost",
                  self->lost_writes == 0 ? "none" : summary_cell(self, SUMMARY_LOST_WRITES).data,
                  all.data, ending);
}

void summary_describe_claims(const struct summary *self, struct text *out) {
    if (self->claimed_us == 0)
        return;

    text_addf(out, "%s for %s",
              self->has_many_leaders ? "primaries were apart" : "two nodes claimed to lead",
              summary_time(self->claimed_us).data);
    if (!summary_hides_claims(self) || !self->has_clients)
        return;

    text_add(out, self->split_brain_us > 0 ? ", longer than both were seen to acknowledge writes"
                                           : ", but were not both seen to acknowledge writes");
}

static bool has_client_with_downtime(const struct summary *self) {
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (self->client_downtime_us[client] > 0)
            return true;
    }

    return false;
}

void summary_describe_clients(const struct summary *self, struct text *out) {
    if (!has_client_with_downtime(self))
        return;

    const char *before = "downtime of each client: ";
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (self->client_downtime_us[client] == SUMMARY_UNMEASURED)
            continue;

        text_addf(out, "%s%s", before, summary_time(self->client_downtime_us[client]).data);
        if (client == CLIENT_OUTSIDE)
            text_add(out, " outside the cluster");
        else
            text_addf(out, " on %s", node_name(client));
        before = ", ";
    }
}

void summary_describe_stale(const struct summary *self, struct text *out) {
    if (self->stale_reads == SUMMARY_UNMEASURED)
        text_add(out, "stale reads not measured");
    else
        stale_describe((uint64_t)self->stale_reads, &self->longest_stale, out);
}

void summary_describe_busy(const struct summary *self, struct text *out) {
    if (!self->machine_busy)
        return;

    /* The simulator has no events that say for how long. */
    text_add(out, "The machine was busy: the run waited ");
    if (self->core_wait_us > 0)
        text_addf(out, "up to %s ", summary_time(self->core_wait_us).data);
    text_add(out, "for a core. Repeat it on a quiet machine.");
}

/* ---- intervals ---- */

/* Hands out the interval of this number that is being collected, if there is one. */
static void close_interval(struct summary_intervals *self, enum summary_number number) {
    struct summary_interval *open = &self->open[number];
    if (open->until_us > open->from_us)
        self->put(self, open);
    open->from_us = open->until_us;
}

/* Adds a stretch of downtime or split brain.  Stretches that touch become one interval. */
static void add_stretch(struct summary_intervals *self, enum summary_number number, int64_t from_us,
                        int64_t until_us) {
    struct summary_interval *open = &self->open[number];
    if (until_us <= from_us)
        return;

    if (from_us != open->until_us)
        close_interval(self, number);
    if (open->until_us > open->from_us)
        from_us = open->from_us;
    *open = (struct summary_interval){ number, from_us, until_us, NODE_NONE, NODE_NONE };
}

/* Receives the stretches that the clients' writes show. */
static void on_write_stretch(void *context, bool is_pause, int64_t from_us, int64_t until_us) {
    add_stretch(context, is_pause ? SUMMARY_DOWNTIME : SUMMARY_SPLIT_BRAIN, from_us, until_us);
}

/* Without clients the intervals follow from how the totals grow.  Between two events leases can
 * only expire, so a split brain lies at the beginning of that time, and downtime at its end. */
static void follow_totals(struct summary_intervals *self, const struct state *state,
                          const struct availability *now, int64_t t_us) {
    add_stretch(self, SUMMARY_DOWNTIME, t_us - (now->downtime_us - self->downtime_us), t_us);
    if (knows_who_commits(state))
        add_stretch(self, SUMMARY_SPLIT_BRAIN, self->now_us,
                    self->now_us + now->harm_us - self->split_brain_us);

    self->downtime_us = now->downtime_us;
    self->split_brain_us = now->harm_us;
}

/* With clients the intervals are known only at the end, since a write may yet turn out to be lost.
 * But the state keeps only the latest writes.  If it has just summed up older ones, their intervals
 * are taken from the copy that was made before. */
static void follow_writes(struct summary_intervals *self, const struct state *state) {
    const struct write_listener listener = { on_write_stretch, self };
    if (self->writes.acknowledged > 0)
        writes_tell_past(&self->writes, state->writes.past.until_us, &listener);
    self->writes = state->writes;
}

/* A service's intervals are known in hindsight.  Of an outage that goes on, `to_end` takes what
 * there is.  downtime_us and split_brain_us are the times up to which all has been added. */
static void follow_work(struct summary_intervals *self, const struct work *work,
                        const struct availability *now, bool to_end) {
    const struct outage *down = &now->last_down;
    if (to_end || !set_is_empty(now->able)) {
        add_stretch(self, SUMMARY_DOWNTIME, time_max(down->from_us, self->downtime_us),
                    down->from_us + down->length_us);
        self->downtime_us = time_max(self->downtime_us, down->from_us + down->length_us);
    }

    /* A line that matches --ends was printed before its event, and takes some of this back. */
    if (!to_end && work->is_belief && !set_is_empty(work_split_at(work, now->last_harm_until_us)))
        return;

    add_stretch(self, SUMMARY_SPLIT_BRAIN, time_max(now->last_harm_from_us, self->split_brain_us),
                now->last_harm_until_us);
    self->split_brain_us = time_max(self->split_brain_us, now->last_harm_until_us);
}

void summary_intervals_advance(struct summary_intervals *self, const struct state *state,
                               int64_t t_us) {
    if (!writes_ready(&state->writes))
        return;

    const struct availability now = state_availability(state, t_us);
    if (now.failovers.count > self->failovers) {
        const struct failover *last = &now.failovers.last;
        self->put(self, &(struct summary_interval){ SUMMARY_FAILOVER, last->from_us,
                                                    last->from_us + last->length_us,
                                                    last->old_leader, last->new_leader });
        self->failovers = now.failovers.count;
    }

    if (state->has_clients)
        follow_writes(self, state);
    else if (subject_info[state->subject].reports_work)
        follow_work(self, &state->work, &now, false);
    else
        follow_totals(self, state, &now, t_us);
    self->now_us = t_us;
}

void summary_intervals_end(struct summary_intervals *self, const struct state *state,
                           int64_t now_us) {
    summary_intervals_advance(self, state, now_us);
    if (state->has_clients)
        writes_tell(&state->writes, now_us, &(struct write_listener){ on_write_stretch, self });
    if (subject_info[state->subject].reports_work) {
        const struct availability now = state_availability(state, now_us);
        follow_work(self, &state->work, &now, true);
    }

    close_interval(self, SUMMARY_DOWNTIME);
    close_interval(self, SUMMARY_SPLIT_BRAIN);
}
