/* Checks the channel and downtime limit properties, which apply to every subject.
 *
 * A new property needs a row in PROPERTIES (trace/property.h) and a check in one of the two hooks
 * at the end of this file.  Lists, help, reports and `expect violation` are generated from the row.
 * For example, in common_checker_before_event():
 *
 *    if (event->kind == EVENT_SEND && monitor->state.node[event->from].paused)
 *        violations_add(&monitor->found, PROPERTY_QUIET_PAUSE, "%s sends while paused",
 *                       node_name(event->from));
 *
 * A node's term changes with EVENT_ROLE and EVENT_VOTE, and in the built-in election with
 * EVENT_START.  A program's term may be TERM_NONE or include a name; see term_number().  The
 * monitor drops violations of properties that do not apply to the run.  A check's own state goes
 * into `struct monitor` (checker/monitor.h) above `state`, where it is zero-initialized.
 */
#include "core/checker/common_checker.h"

#include <inttypes.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/reasons.h"
#include "core/checker/monitor.h"
#include "core/checker/violations.h"
#include "core/trace/availability.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary_source.h"

/* ---- channel: messages arrive only if sent, in order, over intact links, at live nodes ---- */

enum { COMPACT_THRESHOLD = 256 }; /* compact when ended_count >= in_flight_count + this */

/* Reports a channel violation.  `problem` completes "message 7 from A to B ...". */
static void report_message(struct monitor *monitor, const struct event *event,
                           const char *problem) {
    violations_add(&monitor->found, PROPERTY_CHANNEL, "message %" PRIu64 " from %s to %s %s",
                   event->id, node_name(event->from), node_name(event->to), problem);
}

/* Removes the slots of ended messages, preserving the order. */
static void compact_slots(struct channel_checker *self) {
    const uint32_t end = self->in_flight_count + self->ended_count;
    struct in_flight_message *dest = self->in_flight;
    for (uint32_t i = 0; i < end; i++) {
        if (!self->in_flight[i].ended)
            *dest++ = self->in_flight[i];
    }

    self->ended_count = 0;
}

static void check_send(struct monitor *monitor, const struct event *event) {
    struct channel_checker *self = &monitor->channel;
    if (event->id <= self->last_id) {
        report_message(monitor, event, "has an id that is not above all earlier ones");
        return;
    }

    self->last_id = event->id;
    if (self->in_flight_count + self->ended_count == IN_FLIGHT_MAX)
        compact_slots(self);
    if (self->in_flight_count == IN_FLIGHT_MAX) {
        report_message(monitor, event, "is one more in flight than can be checked");
        return;
    }

    /* Each cut increments the link's generation, which reveals cuts while the message is in
     * flight. */
    const uint32_t generation = monitor->state.cuts.generation[event->from][event->to];
    self->in_flight[self->in_flight_count++ + self->ended_count] =
        (struct in_flight_message){ event->id, generation,       event->from,
                                    event->to, event->reordered, false };
}

/* Checks a message that was delivered or lost.  It must have been sent on this link.  A delivery
 * also requires a live receiver, no cut since the send, and FIFO order unless `reorder` affected
 * the message. */
static void check_arrival(struct monitor *monitor, const struct event *event, bool delivered) {
    struct channel_checker *self = &monitor->channel;
    const uint32_t end = self->in_flight_count + self->ended_count;

    /* Binary search.  IDs increase, so at most `later` slots follow the message; usually exactly
     * that many do, and the search ends immediately. */
    const uint64_t later = self->last_id - event->id;
    uint32_t low = later < end ? end - 1 - (uint32_t)later : 0;

    for (uint32_t high = end; low < high && self->in_flight[low].id < event->id;) {
        const uint32_t middle = (low + high) / 2;
        if (self->in_flight[middle].id < event->id)
            low = middle + 1;
        else
            high = middle;
    }

    struct in_flight_message *message = &self->in_flight[low];
    if (low == end || message->id != event->id || message->ended) {
        report_message(monitor, event,
                       delivered
                           ? "was delivered, but is not in flight: never sent, or already ended"
                           : "was dropped, but is not in flight: never sent, or already ended");
        return;
    }

    const uint8_t from = event->from, to = event->to;
    if (message->from != from || message->to != to) {
        report_message(monitor, event, "was sent on another link");
    } else if (delivered) {
        uint64_t *last = &self->last_delivered[from][to];
        if (!monitor->state.node[to].live)
            report_message(monitor, event, "was delivered to a node that is down");
        if (!cuts_can_reach(&monitor->state.cuts, from, to))
            report_message(monitor, event, "was delivered across a partition");
        else if (monitor->state.cuts.generation[from][to] != message->generation)
            report_message(monitor, event,
                           "was delivered although its link was cut since it was sent");
        /* Messages held back by `reorder` are exempt from the order check. */
        if (!message->reordered && event->id < *last)
            report_message(monitor, event, "was overtaken on its link");
        else if (!message->reordered)
            *last = event->id;
    }

    message->ended = true;
    self->ended_count++;
    self->in_flight_count--;
    if (self->ended_count >= self->in_flight_count + COMPACT_THRESHOLD)
        compact_slots(self);
}

/* ---- downtime limit: no outage is longer than `max-downtime` ---- */

/* Returns when the current outage will exceed `max-downtime`, or when the first leader is due.
 * Returns TIME_NEVER if no limit is set, a leader can commit, or the outage was already
 * reported. */
static int64_t outage_deadline_us(const struct monitor *monitor, const struct availability *now) {
    /* An outage is identified by its start time.  The wait for the first leader starts at 0. */
    const int64_t limit_us = monitor->header.max_downtime_us, from_us = now->last_outage.from_us;
    if (limit_us <= 0 || !set_is_empty(now->serving) || from_us == monitor->reported_outage_us)
        return TIME_NEVER;
    if (!availability_is_down(now))
        return state_first_leader_due_us(&monitor->state, limit_us);
    return time_plus(time_max(from_us, monitor->exempt_until_us), limit_us);
}

static void check_outage(struct monitor *monitor, int64_t now_us) {
    const int64_t limit_us = monitor->header.max_downtime_us;
    const struct availability now = state_availability(&monitor->state, now_us);
    struct outage outage = now.last_outage;
    int64_t deadline_us = outage_deadline_us(monitor, &now);

    const struct summary_source *source = summary_source_of(&monitor->state);
    if (source->longest_outage != NULL) {
        /* The subject's measurement is more reliable than reported roles.  Report the run's longest
         * outage if it is too long and began after the last one reported. */
        outage = source->longest_outage(&monitor->state, 0, now_us);
        if (outage.length_us <= limit_us || outage.from_us <= monitor->reported_outage_us)
            return;
        deadline_us = outage.from_us + limit_us;
    } else if (!violations_check_deadline(&monitor->found, deadline_us)) {
        /* An outage can also begin without an event, when a lease expires. */
        (void)violations_check_deadline(&monitor->found, time_plus(now.until_us, limit_us));
        return;
    }

    monitor->reported_outage_us = outage.from_us;
    if (now.failovers.leader == NODE_NONE && source->longest_outage == NULL) {
        violations_add_overdue(
            &monitor->found, deadline_us, PROPERTY_DOWNTIME_LIMIT,
            "no first leader was elected within %s",
            short_time(state_first_leader_due_us(&monitor->state, limit_us)).data);
        return;
    }

    struct text text =
        violations_add_overdue(&monitor->found, deadline_us, PROPERTY_DOWNTIME_LIMIT,
                               "the cluster was down for more than %s", short_time(limit_us).data);
    outage_describe(&outage, &text);
}

int64_t common_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    /* The state cannot be queried for a time before its last event. */
    const struct availability now =
        state_availability(&monitor->state, time_max(planned_end_us, monitor->state.now_us));
    const int64_t outage_us = outage_deadline_us(monitor, &now);
    const bool is_pending = outage_us != TIME_NEVER && now.last_outage.from_us <= planned_end_us;
    return is_pending ? outage_us : TIME_DISTANT_PAST;
}

/* ---- hooks ---- */

void common_checker_before_event(struct monitor *monitor, const struct event *event) {
    /* A message that was delivered and then ignored has both a DELIVER and a DROP event. */
    const bool lost = event->kind == EVENT_DROP && !drop_table[event->drop_reason].arrived;
    if (event->kind == EVENT_SEND)
        check_send(monitor, event);
    if (event->kind == EVENT_DELIVER || lost)
        check_arrival(monitor, event, !lost);
}

void common_checker_handle_time(struct monitor *monitor, int64_t now_us) {
    if (monitor->header.max_downtime_us != 0 && state_is_ready(&monitor->state))
        check_outage(monitor, now_us);
}
