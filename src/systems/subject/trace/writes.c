/* Computes downtime, split brain and lost writes from the clients' events.
 *
 * Each member has a client that writes continuously.  SYSTEM_EVENT_ACKNOWLEDGED reports
 * acknowledged writes; after a read-back (SYSTEM_EVENT_READ), SYSTEM_EVENT_LOST reports the missing
 * ones.  Both are stored as spans: closed intervals per node.  A write is durable if it was
 * acknowledged and not lost.  A gap is more than WRITES_GAP_US without a durable write.
 *
 * SYSTEM_EVENT_SERVED reports the same per client, in separate spans.  The run's downtime consists
 * of the external client's gaps, or else the gaps common to all clients.
 *
 * Split brain is the time in which the spans of two leaders overlap.  Slow writes produce spans of
 * zero length, so a gap is bridged if the node cannot have lost its leadership during it.
 */
#include "systems/subject/trace/writes.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "core/trace/leaders.h"
#include "core/trace/summary_source.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_commands.h"

enum { ALL_CLIENTS = CLIENTS_MAX }; /* pseudo-client that selects the per-node spans */

/* Returns the client whose gaps are the run's downtime, or ALL_CLIENTS. */
static uint8_t reference_client(const struct writes *self) {
    return self->has_external_client ? CLIENT_EXTERNAL : ALL_CLIENTS;
}

/* Counts the time since the last durable write if it is long enough to be a gap.  `listener` may be
 * NULL, here and below. */
static void count_gap(struct write_metrics *metrics, const struct interval_listener *listener) {
    const int64_t gap_us = metrics->until_us - metrics->last_durable_us;
    if (gap_us <= WRITES_GAP_US)
        return;

    metrics->downtime_us += gap_us;
    if (listener != NULL)
        listener->on_interval(listener->context, true, metrics->last_durable_us, metrics->until_us);
    if (gap_us <= metrics->longest_gap_us)
        return;

    metrics->longest_gap_us = gap_us;
    metrics->longest_gap_from_us = metrics->last_durable_us;
}

/* Returns the conflict that covers t_us, or an empty one, and lowers *next_us to the time of the
 * next change. */
static const struct write_conflict *conflict_at(const struct writes *self, int64_t t_us,
                                                int64_t *next_us) {
    static const struct write_conflict none = { .from_us = 0 };
    for (int i = 0; i < self->conflict_count; i++) {
        const struct write_conflict *conflict = &self->conflict[i];
        if (conflict->until_us <= t_us)
            continue;

        const bool begun = conflict->from_us <= t_us;
        *next_us = time_min(*next_us, begun ? conflict->until_us : conflict->from_us);
        return begun ? conflict : &none;
    }

    return &none;
}

/* Returns true if writes acknowledged by `leaders` during this conflict are a split brain. */
static bool is_split(const struct writes *self, const struct write_conflict *conflict,
                     struct node_set leaders) {
    if (!self->is_multi_primary)
        return leaders_are_several(leaders);
    return leaders_are_several(
        leaders_one_per_side(&conflict->sides, set_intersect(leaders, conflict->nodes)));
}

/* Returns the nodes that write as leaders at t_us, and lowers *next_us to the start of the next
 * bridged gap. */
static struct node_set leaders_at(const struct writes *self, const struct write_conflict *conflict,
                                  int64_t t_us, int64_t *next_us) {
    struct node_set leaders = SET_EMPTY;
    for (const struct write_span *span = self->span; span < self->span + self->span_count; span++) {
        const int64_t from_us = span->from_us - span->bridged_us;
        if (from_us > t_us)
            *next_us = time_min(*next_us, from_us);
        else if (t_us <= span->until_us &&
                 (span->by_leader || set_has(conflict->nodes, span->node)))
            leaders = set_with(leaders, span->node);
    }

    return leaders;
}

/* Advances the metrics to until_us by sweeping over the span edges; the set of writers is constant
 * between two edges.  A gap is counted once it ends.  The listener receives only the gaps of the
 * reference client. */
static void count_until(const struct writes *self, uint8_t client, int64_t until_us,
                        struct write_metrics *metrics, const struct interval_listener *listener) {
    const bool of_all = client == ALL_CLIENTS;
    const struct write_span *spans = of_all ? self->span : self->client_span;
    const int span_count = of_all ? self->span_count : self->client_span_count;

    while (metrics->until_us < until_us) {
        struct node_set writers = SET_EMPTY, lost_writers = SET_EMPTY;
        int64_t next_us = until_us;
        const struct write_conflict *conflict = conflict_at(self, metrics->until_us, &next_us);
        const struct node_set leaders =
            of_all ? leaders_at(self, conflict, metrics->until_us, &next_us) : SET_EMPTY;

        /* Find the spans that cover the current time, and the next edge. */
        for (int i = 0; i < span_count; i++) {
            const struct write_span *span = &spans[i];
            const bool begun = span->from_us <= metrics->until_us;
            const int64_t edge_us = begun ? span->until_us + 1 : span->from_us;
            if (edge_us <= metrics->until_us || (!of_all && span->node != client))
                continue;
            if (edge_us < next_us)
                next_us = edge_us;
            if (!begun)
                continue;
            if (span->is_lost)
                lost_writers = set_with(lost_writers, span->node);
            else
                writers = set_with(writers, span->node);
        }

        if (is_split(self, conflict, leaders)) {
            metrics->split_brain_us += next_us - metrics->until_us;
            metrics->split_brain_nodes = set_union(metrics->split_brain_nodes, leaders);
            if (listener != NULL)
                listener->on_interval(listener->context, false, metrics->until_us, next_us);
        }

        /* If some node's writes are not lost, this interval is durable and ends any gap before
         * it. */
        if (!set_is_empty(set_minus(writers, lost_writers))) {
            count_gap(metrics, client == reference_client(self) ? listener : NULL);
            metrics->last_durable_us = next_us - 1;
        }

        metrics->until_us = next_us;
    }
}

static int64_t last_write_us(const struct writes *self, uint8_t client) {
    return client == ALL_CLIENTS ? self->last_us : self->client[client].last_us;
}

/* Returns how long no write has been acknowledged.  Returns 0 before the first write, during
 * startup, and while events of recent writes may still arrive (WRITES_LAG_US). */
static int64_t stopped_us(const struct writes *self, uint8_t client, int64_t now_us) {
    const int64_t quiet_us = writes_clamp_time_us(self, now_us) - last_write_us(self, client);
    return self->acknowledged > 0 && quiet_us > WRITES_LAG_US && writes_are_ready(self) ? quiet_us
                                                                                        : 0;
}

int64_t writes_current_outage_us(const struct writes *self, int64_t now_us) {
    return stopped_us(self, reference_client(self), now_us);
}

static struct write_metrics compute_client_metrics(const struct writes *self, uint8_t client,
                                                   int64_t from_us, int64_t until_us,
                                                   const struct interval_listener *listener) {
    struct write_metrics metrics = { .until_us = from_us, .last_durable_us = from_us };
    if (!writes_are_ready(self) || self->acknowledged == 0)
        return metrics;
    if (from_us <= self->evicted.until_us)
        metrics = client == ALL_CLIENTS ? self->evicted : self->client[client].evicted;
    /* Ignore a longest gap that ended by from_us. */
    if (metrics.longest_gap_from_us + metrics.longest_gap_us <= from_us)
        metrics.longest_gap_us = 0;

    until_us = writes_clamp_time_us(self, until_us);
    if (until_us > last_write_us(self, client) && stopped_us(self, client, until_us) == 0)
        until_us = last_write_us(self, client) + 1; /* later writes may not be reported yet */
    count_until(self, client, until_us, &metrics, listener);
    count_gap(&metrics, client == reference_client(self) ? listener : NULL);
    return metrics;
}

/* Returns the metrics of the run.  Split brain is always computed from the writes of all
 * clients. */
static struct write_metrics compute_metrics(const struct writes *self, int64_t from_us,
                                            int64_t until_us,
                                            const struct interval_listener *listener) {
    const struct write_metrics all =
        compute_client_metrics(self, ALL_CLIENTS, from_us, until_us, listener);
    if (reference_client(self) == ALL_CLIENTS)
        return all;

    struct write_metrics metrics =
        compute_client_metrics(self, CLIENT_EXTERNAL, from_us, until_us, listener);
    metrics.split_brain_us = all.split_brain_us;
    metrics.split_brain_nodes = all.split_brain_nodes;
    return metrics;
}

struct write_metrics writes_metrics_of_client(const struct writes *self, uint8_t client,
                                              int64_t from_us, int64_t until_us) {
    return compute_client_metrics(self, client, from_us, until_us, NULL);
}

struct write_metrics writes_metrics(const struct writes *self, int64_t from_us, int64_t until_us) {
    return compute_metrics(self, from_us, until_us, NULL);
}

void writes_report_intervals(const struct writes *self, int64_t until_us,
                             const struct interval_listener *listener) {
    (void)compute_metrics(self, 0, until_us, listener);
}

void writes_report_evicted_intervals(const struct writes *self, int64_t until_us,
                                     const struct interval_listener *listener) {
    struct write_metrics metrics = self->evicted;
    count_until(self, ALL_CLIENTS, until_us, &metrics, listener);
    if (reference_client(self) == ALL_CLIENTS)
        return;

    metrics = self->client[CLIENT_EXTERNAL].evicted;
    count_until(self, CLIENT_EXTERNAL, until_us, &metrics, listener);
}

bool writes_are_checked(const struct writes *self) {
    /* Clients also read back on their own, but a pending `read` command takes precedence. */
    const bool is_waiting =
        self->read_requested_us != TIME_NEVER && !writes_read_back_is_done(self);
    return self->read_back_until_us >= self->last_fault_us && !is_waiting;
}

enum write_outcome writes_outcome(const struct writes *self, uint8_t node, int64_t from_us,
                                  int64_t until_us) {
    enum write_outcome outcome = WRITES_NONE;
    for (int i = 0; i < self->span_count; i++) {
        const struct write_span *span = &self->span[i];
        if (span->node != node || span->until_us < from_us || span->from_us >= until_us)
            continue;
        if (span->is_lost)
            return WRITES_LOST;
        outcome = WRITES_DURABLE;
    }

    return outcome;
}

/* ---- events ---- */

static struct write_span span_of(const struct event *event) {
    const struct system_event *payload = system_event(event);
    const bool lost = system_event_kind(event) == SYSTEM_EVENT_SERVED
                          ? payload->is_lost
                          : system_event_kind(event) == SYSTEM_EVENT_LOST;
    return (struct write_span){ event->span_from_us, event->span_until_us,
                                client_of_node(event->node),
                                payload->by_leader && event->node < NODES_MAX, .is_lost = lost };
}

static struct missing_writes missing_writes_of(const struct event *event) {
    return (struct missing_writes){ system_event(event)->write_count, event->span_from_us,
                                    event->span_until_us };
}

static void widen(struct write_span *self, struct write_span by) {
    if (by.from_us < self->from_us)
        self->from_us = by.from_us;
    if (by.until_us > self->until_us)
        self->until_us = by.until_us;
}

/* Adds the metrics up to until_us to the past totals, so that earlier spans can be evicted. */
static void advance_evicted_totals(struct writes *self, int64_t until_us) {
    count_until(self, ALL_CLIENTS, until_us, &self->evicted, NULL);
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        count_until(self, client, until_us, &self->client[client].evicted, NULL);
}

/* Adds a span to `spans`, or extends an adjacent span of acknowledged writes of the same node.  If
 * the array is full, evicts the span that ends first after adding it to self->past. */
static void add_span(struct writes *self, struct write_span *spans, int *count, int capacity,
                     struct write_span added) {
    struct write_span *oldest = spans;
    for (struct write_span *span = spans; span < spans + *count; span++) {
        const bool same = span->node == added.node && span->by_leader == added.by_leader;
        if (same && !added.is_lost && !span->is_lost &&
            added.from_us - span->until_us <= WRITES_GAP_US) {
            widen(span, added);
            return;
        }

        if (span->until_us < oldest->until_us)
            oldest = span;
    }

    if (*count < capacity) {
        spans[(*count)++] = added;
        return;
    }

    advance_evicted_totals(self, oldest->until_us + 1);
    *oldest = added;
}

/* Returns the time of the last fault, repair, or change among the nodes that claim to lead. */
static int64_t last_change_us(const struct writes *self) {
    const int64_t changed_us = time_max(self->last_fault_us, self->claimants_changed_us);
    if (self->conflict_count == 0)
        return changed_us;

    const struct write_conflict *last = &self->conflict[self->conflict_count - 1];
    return time_max(changed_us, last->until_us == TIME_NEVER ? last->from_us : last->until_us);
}

/* Returns bridged_us for a new span.  The bridge reaches back to the node's previous write, unless
 * the cluster changed in between: the new span could then be a failback or a delayed reply.
 *
 * A node that does not claim to lead needs two earlier spans.  Roles are polled, so its first span
 * may be the end of one term, and its second the start of the next.
 */
static uint32_t bridge_us(const struct writes *self, const struct write_span *added) {
    int64_t last_us = TIME_DISTANT_PAST, second_last_us = TIME_DISTANT_PAST;
    for (const struct write_span *span = self->span; span < self->span + self->span_count; span++) {
        if (span->node != added->node || span->by_leader != added->by_leader || span->is_lost)
            continue;
        second_last_us = time_max(second_last_us, time_min(last_us, span->until_us));
        last_us = time_max(last_us, span->until_us);
    }

    const int64_t from_us = set_has(self->claimants, added->node) ? last_us : second_last_us;
    if (added->is_lost || from_us <= last_change_us(self) || from_us > added->from_us)
        return 0;
    return (uint32_t)time_min(added->from_us - from_us, UINT32_MAX);
}

static void add_served(struct writes *self, const struct event *event) {
    const struct write_span span = span_of(event);
    struct client_writes *client = &self->client[span.node];
    add_span(self, self->client_span, &self->client_span_count, CLIENT_SPANS_MAX, span);
    if (span.is_lost)
        return;

    if (span.from_us - client->last_us > WRITES_GAP_US)
        client->acked_since_us = span.from_us;
    client->batch_start_us = span.from_us;
    client->last_us = span.until_us;
    client->last_requested_us = system_event(event)->requested_us;
}

void writes_handle_event(struct writes *self, const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    if (event->kind == EVENT_READY) {
        self->ready_us = event->t_us;
        self->evicted =
            (struct write_metrics){ .until_us = event->t_us, .last_durable_us = event->t_us };
        for (uint8_t client = 0; client < CLIENTS_MAX; client++)
            self->client[client].evicted = self->evicted;
    }

    if (kind == SYSTEM_EVENT_READ)
        self->read_back_until_us = payload->checked_until_us;
    if (event->kind == EVENT_COMMAND && system_command_kind(&event->command) == SYSTEM_COMMAND_READ)
        self->read_requested_us = event->t_us;
    if (event->kind == EVENT_COMMAND && command_disturbs(&event->command))
        self->last_fault_us = event->t_us;
    if (event->kind == EVENT_COMMAND && command_is_note(&event->command, NOTE_SEPARATED))
        self->separated_us = event->t_us;
    if (kind == SYSTEM_EVENT_MISSING_WRITES && event->node < NODES_MAX) {
        self->read_separately = set_with(self->read_separately, event->node);
        self->node[event->node].missing = missing_writes_of(event);
    }

    if (kind == SYSTEM_EVENT_REPEATED)
        self->repeated += payload->write_count;
    if (kind == SYSTEM_EVENT_ROLLED_BACK)
        self->rolled_back += payload->write_count;
    if (kind == SYSTEM_EVENT_CLIENT_SILENT)
        self->slow_writes++;
    if (kind == SYSTEM_EVENT_CLIENT_EXIT) {
        self->client_restarts++;
        self->client[client_of_node(event->node)].exited_us = event->t_us;
    }

    if (kind == SYSTEM_EVENT_SERVED)
        add_served(self, event);
    if (kind != SYSTEM_EVENT_ACKNOWLEDGED && kind != SYSTEM_EVENT_LOST)
        return;

    struct node_writes *node = &self->node[client_of_node(event->node)];
    struct write_span span = span_of(event);
    span.bridged_us = bridge_us(self, &span);
    add_span(self, self->span, &self->span_count, WRITE_SPANS_MAX, span);
    if (kind == SYSTEM_EVENT_ACKNOWLEDGED) {
        self->acknowledged += payload->write_count;
        node->acknowledged += payload->write_count;
        self->last_us = time_max(self->last_us, event->span_until_us);
    } else {
        if (node->lost == 0)
            node->lost_span = span;
        widen(&node->lost_span, span);
        self->lost += payload->write_count;
        node->lost += payload->write_count;
    }
}

/* A listener that stores the last contiguous split-brain interval in a struct write_conflict. */
static void record_last_overlap(void *context, bool is_gap, int64_t from_us, int64_t until_us) {
    struct write_conflict *last = context;
    if (is_gap)
        return;

    if (from_us != last->until_us)
        last->from_us = from_us;
    last->until_us = until_us;
}

bool writes_show_two_leaders(const struct writes *self, const struct event *event,
                             struct write_conflict *out) {
    struct writes after = *self;
    writes_handle_event(&after, event);

    *out = (struct write_conflict){ .from_us = TIME_DISTANT_PAST, .until_us = TIME_DISTANT_PAST };
    const struct interval_listener listener = { record_last_overlap, out };
    if (compute_metrics(&after, 0, event->t_us, &listener).split_brain_us <=
        writes_metrics(self, 0, event->t_us).split_brain_us)
        return false;

    out->nodes = writes_metrics(&after, out->from_us, event->t_us).split_brain_nodes;
    return leaders_are_several(out->nodes);
}

/* Returns true if several nodes of the conflict still acknowledge writes at t_us, each at its own
 * rate. */
static bool are_leaders_writing(const struct writes *self, const struct write_conflict *conflict,
                                int64_t t_us) {
    struct node_set writers = SET_EMPTY;
    for (const struct write_span *span = self->span; span < self->span + self->span_count; span++) {
        const int64_t recent_us = t_us - WRITES_LAG_US - span->bridged_us;
        if (set_has(conflict->nodes, span->node) &&
            span->until_us >= time_max(conflict->from_us, recent_us))
            writers = set_with(writers, span->node);
    }

    return leaders_are_several(writers);
}

static void add_conflict(struct writes *self, struct write_conflict added) {
    if (self->conflict_count == WRITE_CONFLICTS_MAX) { /* evict the oldest */
        advance_evicted_totals(self, self->conflict[0].until_us);
        self->conflict_count--;
        memmove(self->conflict, self->conflict + 1,
                sizeof self->conflict - sizeof self->conflict[0]);
    }

    self->conflict[self->conflict_count++] = added;
}

static void set_claimants(struct writes *self, int64_t t_us, struct node_set claimants) {
    if (!set_equal(self->claimants, claimants))
        self->claimants_changed_us = t_us;
    self->claimants = claimants;
}

void writes_set_leaders(struct writes *self, int64_t t_us, struct node_set claimants,
                        bool are_partitioned) {
    set_claimants(self, t_us, claimants);

    /* A conflict begins only while a partition separates the claimants, because a stale leader that
     * reaches the real one may forward its client's writes.  The conflict outlasts the partition if
     * both were acknowledging writes. */
    struct write_conflict *last =
        &self->conflict[self->conflict_count > 0 ? self->conflict_count - 1 : 0];
    if (last->until_us == TIME_NEVER) {
        if (set_equal(last->nodes, claimants) &&
            (are_partitioned || are_leaders_writing(self, last, t_us)))
            return;
        last->until_us = t_us;
    }

    if (leaders_are_several(claimants) && are_partitioned)
        add_conflict(self, (struct write_conflict){ t_us, TIME_NEVER, .nodes = claimants });
}

void writes_set_primaries(struct writes *self, int64_t t_us, struct node_set primaries,
                          struct partition_sides sides) {
    set_claimants(self, t_us, primaries);

    struct write_conflict *last =
        &self->conflict[self->conflict_count > 0 ? self->conflict_count - 1 : 0];
    if (self->conflict_count > 0 && last->until_us == TIME_NEVER) {
        if (memcmp(&last->sides, &sides, sizeof sides) == 0)
            return;

        last->until_us = t_us;
        if (t_us <= last->from_us)
            self->conflict_count--;
    }

    const int64_t from_us = time_max(t_us, self->last_fault_us + WRITES_GAP_US);
    if (leaders_are_several(leaders_one_per_side(&sides, primaries)))
        add_conflict(self, (struct write_conflict){ from_us, TIME_NEVER, primaries, sides });
}

/* ---- formatting ---- */

struct short_text client_name(uint8_t client) {
    return client == CLIENT_EXTERNAL ? short_format("the external client")
                                     : short_format("%s's client", node_name(client));
}

void writes_describe_times(int64_t from_us, int64_t until_us, struct text *out) {
    const struct short_text from = short_seconds(from_us), to = short_seconds(until_us);
    if (text_equal(from.data, to.data))
        text_appendf(out, " at %s", from.data);
    else
        text_appendf(out, " from %s to %s", from.data, to.data);
}

/* Appends " to A from 16.0 s to 51.2 s".  Uses "through A" if A was only the client's node and not
 * known to be the leader. */
static void describe_span(struct write_span span, struct text *out) {
    if (span.node == CLIENT_EXTERNAL)
        text_appendf(out, " by %s", client_name(span.node).data);
    else
        text_appendf(out, " %s %s", span.by_leader ? "to" : "through", node_name(span.node));
    writes_describe_times(span.from_us, span.until_us, out);
}

void writes_describe_missing(uint8_t node, const struct missing_writes *missing, struct text *out) {
    if (missing->count == 0) {
        text_appendf(out, "%s is missing no acknowledged write", node_name(node));
        return;
    }

    text_appendf(out, "%s is missing %s write%s acknowledged", node_name(node),
                 short_count(missing->count).data, plural(missing->count));
    writes_describe_times(missing->from_us, missing->until_us, out);
}

static void describe_lost_spans(const struct writes *self, struct text *out) {
    const char *separator = ", written";
    for (uint8_t i = 0; i < CLIENTS_MAX; i++) {
        if (self->node[i].lost == 0)
            continue;
        text_append(out, separator);
        describe_span(self->node[i].lost_span, out);
        separator = ",";
    }
}

void writes_describe(const struct writes *self, struct text *out) {
    text_appendf(out, "%s acknowledged", short_count(self->acknowledged).data);
    if (self->lost > 0)
        text_appendf(out, ", %s of them lost", short_count(self->lost).data);
    else if (writes_read_back_is_done(self) && !self->stores_nothing)
        text_append(out, ", none of them lost");
    describe_lost_spans(self, out);
}

void writes_describe_loss(const struct writes *self, struct text *out) {
    text_appendf(out, "%s acknowledged write%s found lost", short_count(self->lost).data,
                 plural(self->lost));
    describe_lost_spans(self, out);
}

void writes_describe_repeated(uint64_t count, struct text *out) {
    text_appendf(out, "%s %s applied more than once", short_count(count).data,
                 count == 1 ? "write was" : "writes were");
}

void writes_describe_rolled_back(uint64_t count, struct text *out) {
    text_appendf(out, "%s write%s from after the backup %s rolled back by the restore",
                 short_count(count).data, plural(count), count == 1 ? "was" : "were");
}

void writes_describe_event(const struct event *event, struct text *out) {
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    if (kind == SYSTEM_EVENT_MISSING_WRITES) {
        const struct missing_writes missing = missing_writes_of(event);
        writes_describe_missing(event->node, &missing, out);
        return;
    }

    if (kind == SYSTEM_EVENT_SERVED) {
        text_appendf(out, "%s has %s %s write%s", client_name(client_of_node(event->node)).data,
                     short_count(payload->write_count).data,
                     payload->is_lost ? "lost" : "acknowledged", plural(payload->write_count));
        writes_describe_times(event->span_from_us, event->span_until_us, out);
        return;
    }

    text_appendf(out, "%s acknowledged write%s", short_count(payload->write_count).data,
                 plural(payload->write_count));
    if (kind == SYSTEM_EVENT_LOST)
        text_appendf(out, " %s LOST, written", payload->write_count == 1 ? "is" : "are");
    describe_span(span_of(event), out);
}
