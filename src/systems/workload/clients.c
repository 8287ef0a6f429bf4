/* Finds writes that a real system has acknowledged and then lost.  Each node has a client that
 * writes numbers from a shared counter (1, 2, 3 ...) one at a time.  After a fault, all clients
 * read the numbers back in a "read round".
 *
 * A read is "complete" if it ended without an error.  It is "fresh" if it also contains a number
 * invoked after the round's until_us, which shows that its replica is not merely lagging.
 */
#include "systems/workload/clients.h"

#include <stdlib.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/lookups.h"

#define BATCH_US US_PER_S
#define REPLICATION_US US_PER_S /* younger writes are left to the next read */
static_assert(BATCH_US + WRITES_GAP_US <= WRITES_LAG_US,
              "a longer delay would look like a gap in the writes");

/* ---- events ----------------------------------------------------------------------------- */

/* Returns the event for a batch of this node or client, and empties the batch. */
static struct event flush_batch(const struct clients *self, struct write_batch *batch,
                                enum system_event_kind kind, uint8_t node) {
    struct event event;
    system_event_init(&event, self->now_us, kind, node_of_client(node));
    system_event(&event)->write_count = batch->count;
    event.span_from_us = batch->from_us;
    event.span_until_us = batch->until_us;
    batch->count = 0;
    return event;
}

/* Emits a batch as one ACKNOWLEDGED or LOST event, and empties it.  Returns false if it was
 * empty. */
static bool emit(struct clients *self, enum system_event_kind kind, uint8_t node, bool by_leader) {
    /* The first index is 0 for acknowledged writes, and 1 for lost ones. */
    struct write_batch *batch = &self->node_batches[kind == SYSTEM_EVENT_LOST][node][by_leader];
    if (batch->count == 0)
        return false;

    struct event event = flush_batch(self, batch, kind, node);
    system_event(&event)->by_leader = by_leader;
    self->sink->put(self->sink, &event);
    return true;
}

/* Like emit(), for a client's batch.  The event is SERVED for both kinds. */
static bool emit_served(struct clients *self, enum system_event_kind kind, uint8_t client) {
    struct write_batch *batch = &self->client_batches[kind == SYSTEM_EVENT_LOST][client];
    if (batch->count == 0)
        return false;

    struct event event = flush_batch(self, batch, SYSTEM_EVENT_SERVED, client);
    struct system_event *fields = system_event(&event);
    fields->is_lost = kind == SYSTEM_EVENT_LOST;
    fields->requested_us = fields->is_lost ? 0 : batch->invoked_us;
    self->sink->put(self->sink, &event);
    return true;
}

static void emit_all(struct clients *self, enum system_event_kind kind) {
    for (uint8_t i = 0; i < 2 * CLIENTS_MAX; i++)
        (void)emit(self, kind, i / 2, i % 2 != 0);
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        (void)emit_served(self, kind, client);
}

/* Writes that are less than WRITES_GAP_US (half a second) apart belong together. */
static bool follows_gap(const struct write_batch *batch, const struct write_record *write) {
    return llabs(write->acknowledged_us - batch->until_us) > WRITES_GAP_US;
}

static void extend(struct write_batch *batch, const struct write_record *write) {
    const int64_t t_us = write->acknowledged_us;
    if (batch->count == 0 || t_us < batch->from_us)
        batch->from_us = t_us;
    if (batch->count == 0 || t_us > batch->until_us)
        batch->until_us = t_us;

    batch->invoked_us = write->invoked_us;
    batch->count++;
}

/* Adds a write to its node's and its client's batch of this kind.  If there is a gap before the
 * write, emits the batch first.  Returns the number of events emitted. */
static int add_to_batches(struct clients *self, enum system_event_kind kind,
                          const struct write_record *write) {
    struct write_batch *node_batch =
        &self->node_batches[kind == SYSTEM_EVENT_LOST][write->node][write->by_leader];
    struct write_batch *client_batch =
        &self->client_batches[kind == SYSTEM_EVENT_LOST][write->client];
    int events = 0;
    if (follows_gap(node_batch, write))
        events += emit(self, kind, write->node, write->by_leader);
    if (follows_gap(client_batch, write))
        events += emit_served(self, kind, write->client);

    extend(node_batch, write);
    extend(client_batch, write);
    return events;
}

void clients_free(struct clients *self) {
    free(self->writes);
    lookups_free(&self->lookups);
}

/* ---- writing ---------------------------------------------------------------------------- */

/* Returns the number of a new write, or 0. */
static size_t add_write(struct clients *self, uint8_t client) {
    if (!set_is_empty(self->separated_leaders))
        return 0;
    if (self->count == self->capacity) {
        self->capacity = 2 * self->capacity + 1024;
        self->writes = xrealloc(self->writes, self->capacity * sizeof *self->writes);
    }

    /* Invoked now, not yet acknowledged or found, and attributed to the client's own node. */
    self->writes[self->count] = (struct write_record){
        .invoked_us = self->now_us, .acknowledged_us = TIME_NEVER, .client = client, .node = client
    };
    return ++self->count;
}

size_t clients_allocate_spare_number(struct clients *self) {
    return add_write(self, CLIENT_EXTERNAL);
}

size_t clients_begin_write(struct clients *self, uint8_t client) {
    struct client *writer = &self->client[client];
    if (writer->pending_number != 0 || self->now_us < writer->next_write_us)
        return 0;

    writer->next_write_us = (self->now_us / WRITE_INTERVAL_US + 1) * WRITE_INTERVAL_US;
    writer->pending_number = add_write(self, client);
    return writer->pending_number;
}

int64_t clients_next_tick_us(int64_t now_us, bool has_started) {
    const int64_t shift_us = has_started ? WRITE_INTERVAL_US / 2 : 0;
    return now_us + WRITE_INTERVAL_US - (now_us + shift_us) % WRITE_INTERVAL_US;
}

void clients_complete_write(struct clients *self, uint8_t client, bool acknowledged,
                            uint8_t leader) {
    const size_t number = self->client[client].pending_number;
    self->client[client].pending_number = 0;
    /* The number is 0 if clients_handle_node_down() or clients_read_separately() has dropped the
     * write. */
    if (number == 0 || !acknowledged)
        return;

    struct write_record *write = &self->writes[number - 1];
    self->client[client].last_acknowledged = number;
    write->acknowledged_us = self->now_us;
    write->by_leader = leader != NODE_NONE;
    if (write->by_leader)
        write->node = leader;
    if (write->invoked_us > self->newest_invoked_us)
        self->newest_invoked_us = write->invoked_us;

    const bool is_recovery =
        follows_gap(&self->node_batches[0][write->node][write->by_leader], write) ||
        follows_gap(&self->client_batches[0][client], write);
    (void)add_to_batches(self, SYSTEM_EVENT_ACKNOWLEDGED, write);
    if (is_recovery)
        emit_all(self, SYSTEM_EVENT_ACKNOWLEDGED); /* report recovery immediately */
}

void clients_handle_node_down(struct clients *self, uint8_t client) {
    self->client[client] =
        (struct client){ .last_acknowledged = self->client[client].last_acknowledged };
    lookups_handle_node_down(&self->lookups, client);
    clients_request_read(self);
}

void clients_roll_back(struct clients *self, int64_t from_us, int64_t until_us) {
    /* This includes the writes in flight, whose acknowledgement may be on its way. */
    for (size_t i = 0; i < self->count; i++) {
        struct write_record *write = &self->writes[i];
        write->is_after_backup |= write->acknowledged_us >= from_us && write->invoked_us < until_us;
    }
}

/* ---- looking up ------------------------------------------------------------------------- */

/* Returns the last acknowledged number of a client, if that is among the newest of all and not
 * known to be lost or from before a restore; or else 0. */
static size_t recent_number(const struct clients *self, uint8_t client) {
    const size_t number = self->client[client].last_acknowledged;
    if (number == 0 || self->writes[number - 1].is_lost || self->writes[number - 1].is_after_backup)
        return 0;
    return self->writes[number - 1].invoked_us + WRITES_GAP_US >= self->newest_invoked_us ? number
                                                                                          : 0;
}

size_t clients_begin_lookup(struct clients *self, uint8_t client) {
    /* A client looks up the other clients' writes in rotation.  Its own writes would hide that it
     * is served by a deposed leader, as would those of any single client that may be on the same
     * side. */
    uint8_t *writer = &self->lookups.reader[client].writer;
    size_t number = 0;
    if (!lookups_is_due(&self->lookups, client, self->now_us) ||
        !set_is_empty(self->separated_leaders))
        return 0;

    for (int i = 0; i < CLIENTS_MAX && number == 0; i++) {
        *writer = (uint8_t)((*writer + 1) % CLIENTS_MAX);
        number = *writer != client ? recent_number(self, *writer) : 0;
    }

    if (number == 0)
        number = recent_number(self, client);
    if (number != 0)
        lookups_begin(&self->lookups, client, number, self->now_us);
    return number;
}

void clients_complete_lookup(struct clients *self, uint8_t client, enum lookup_result result,
                             uint8_t server) {
    lookups_end(&self->lookups, client, result, server, self->now_us);
}

/* Returns the outcome of a write according to the round whose losses have just been reported. */
static enum write_outcome outcome_of(const void *context, size_t number) {
    const struct clients *self = context;
    const struct write_record *write = &self->writes[number - 1];
    if (write->acknowledged_us > self->read_round.until_us)
        return WRITES_NONE;
    return write->is_lost || write->is_rolled_back ? WRITES_LOST : WRITES_DURABLE;
}

/* ---- reading ---------------------------------------------------------------------------- */

static void request_read_after(struct clients *self, int64_t delay_us) {
    self->read_requested_us = self->now_us;
    self->read_due_us = time_max(self->read_due_us, self->now_us + delay_us);
    if (self->read_round.checked_count == 0)
        self->read_round = (struct read_round){ .checked_count = 0 };
}

void clients_request_read(struct clients *self) {
    request_read_after(self, READ_DELAY_US);
}

void clients_request_read_without_fault(struct clients *self) {
    request_read_after(self, REPLICATION_US);
}

void clients_read_separately(struct clients *self, struct node_set leaders) {
    /* Separating the leaders may redirect a client to another one, so discard the operations in
     * flight. */
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        self->client[client].pending_number = 0;
        lookups_handle_node_down(&self->lookups, client);
    }

    self->separated_leaders = leaders;
    clients_request_read(self);
}

static bool has_timed_out(const struct clients *self) {
    return self->now_us > self->read_round.begun_us + READ_TIMEOUT_US;
}

struct node_set clients_begin_reads(struct clients *self, struct node_set available,
                                    struct node_set leader) {
    /* A requested round begins, with the available clients, once a write invoked after read_due_us
     * has been acknowledged. */
    struct read_round *read_round = &self->read_round;
    struct node_set next = SET_EMPTY;
    if (set_is_empty(read_round->readers) && !set_is_empty(self->separated_leaders)) {
        if (self->read_requested_us == 0 || self->now_us < self->read_due_us)
            return next;
        *read_round = (struct read_round){ self->separated_leaders, self->separated_leaders,
                                           .begun_us = self->now_us,
                                           .until_us = self->now_us - REPLICATION_US };
    } else if (set_is_empty(read_round->readers)) {
        if (self->read_requested_us == 0 || self->newest_invoked_us < self->read_due_us)
            return next;
        *read_round = (struct read_round){ .readers = available,
                                           .leaders = leader,
                                           .begun_us = self->now_us,
                                           .until_us = self->newest_invoked_us - REPLICATION_US };
    }

    if (self->stores_nothing)
        read_round->fresh = read_round->readers;

    const struct node_set pending =
        set_minus(read_round->readers, set_union(read_round->in_flight, read_round->fresh));
    for (uint8_t i = 0; i < NODES_MAX && !has_timed_out(self); i++) {
        if (!set_has(pending, i) || self->now_us < self->client[i].next_read_us)
            continue;
        self->client[i].reads_in_flight++;
        self->client[i].read_started_us = self->now_us;
        next = set_with(next, i);
    }

    /* A new read replaces all that its client has found before. */
    for (size_t i = 0; i < self->count && !set_is_empty(next); i++) {
        self->writes[i].found_by = set_minus(self->writes[i].found_by, next);
        self->writes[i].duplicated_in = set_minus(self->writes[i].duplicated_in, next);
    }

    read_round->in_flight = set_union(read_round->in_flight, next);
    read_round->complete = set_minus(read_round->complete, next);
    return next;
}

void clients_record_found(struct clients *self, uint8_t client, uint64_t number) {
    if (self->client[client].reads_in_flight != 1 || number == 0 || number > self->count)
        return;

    struct write_record *write = &self->writes[number - 1];
    if (set_has(write->found_by, client))
        write->duplicated_in = set_with(write->duplicated_in, client);
    write->found_by = set_with(write->found_by, client);
}

/* Returns true if, for some node, the client's read has none of the writes that the node
 * acknowledged after until_us.  With several leaders, a read may be up to date with one and lag
 * behind another. */
static bool lags_behind_some(const struct clients *self, uint8_t client) {
    const struct read_round *read_round = &self->read_round;
    struct node_set writers = SET_EMPTY, seen = SET_EMPTY;

    for (size_t i = self->count; i > 0 && self->writes[i - 1].invoked_us > read_round->until_us;
         i--) {
        const struct write_record *write = &self->writes[i - 1];
        if (write->acknowledged_us <= read_round->begun_us)
            writers = set_with(writers, write->node);
        if (write->acknowledged_us != TIME_NEVER && set_has(write->found_by, client))
            seen = set_with(seen, write->node);
    }

    return !set_is_empty(set_minus(writers, seen));
}

void clients_complete_read(struct clients *self, uint8_t client, bool complete) {
    struct read_round *read_round = &self->read_round;
    if (--self->client[client].reads_in_flight > 0 || !set_has(read_round->in_flight, client))
        return;

    self->client[client].next_read_us = self->now_us + US_PER_S;
    read_round->in_flight = set_without(read_round->in_flight, client);
    if (!complete)
        return;

    read_round->complete = set_with(read_round->complete, client);
    /* A leader does not lag, even if no client writes to it any more. */
    if (set_has(self->separated_leaders, client))
        read_round->fresh = set_with(read_round->fresh, client);

    if (self->is_multi_primary && lags_behind_some(self, client))
        return;

    /* Numbers are in invocation order, so those after until_us are at the end. */
    for (size_t i = self->count; i > 0 && self->writes[i - 1].invoked_us > read_round->until_us;
         i--) {
        if (set_has(self->writes[i - 1].found_by, client))
            read_round->fresh = set_with(read_round->fresh, client);
    }
}

/* Returns the clients whose reads count, or none while more reads are expected.  Before the
 * timeout, all reads must be fresh.  After it, the fresh reads count, plus the leader's if it is
 * complete.  If none is fresh, all complete reads count. */
static struct node_set valid_readers(const struct clients *self) {
    const struct read_round *read_round = &self->read_round;
    if (!has_timed_out(self) || !set_is_empty(self->separated_leaders))
        return set_equal(read_round->fresh, read_round->readers) ? read_round->fresh : SET_EMPTY;

    const struct node_set trusted =
        set_is_empty(read_round->fresh) ? read_round->readers : read_round->leaders;
    /* Wait for a read in flight that would count. */
    if (!set_is_empty(set_intersect(read_round->in_flight, trusted)))
        return SET_EMPTY;
    return set_union(read_round->fresh, set_intersect(read_round->complete, trusted));
}

/* Continues through the acknowledged writes and reports as lost those that any of `readers` has not
 * found.  Returns false if the events do not fit into this step (one hold of the cluster's lock),
 * in which case the next call continues. */
static bool report_lost(struct clients *self, struct node_set readers) {
    for (int events = 0; self->read_round.checked_count < self->count;) {
        /* Stop while the two events that the next write can add still fit. */
        if (events + 2 > 2 * CLIENTS_MAX)
            return false;

        struct write_record *write = &self->writes[self->read_round.checked_count++];
        /* Skip writes that are too recent to check, or unacknowledged (TIME_NEVER). */
        if (write->is_lost || write->acknowledged_us > self->read_round.until_us)
            continue;
        /* A write that all have found, or that may be missing, ends the run of lost ones before it.
         */
        if (write->is_after_backup || set_is_empty(set_minus(readers, write->found_by))) {
            events += emit(self, SYSTEM_EVENT_LOST, write->node, write->by_leader);
            events += emit_served(self, SYSTEM_EVENT_LOST, write->client);
        } else {
            events += add_to_batches(self, SYSTEM_EVENT_LOST, write);
            write->is_lost = true;
        }
    }

    emit_all(self, SYSTEM_EVENT_LOST);
    return true;
}

static struct missing_writes missing_writes(const struct clients *self, uint8_t client) {
    struct missing_writes missing = {};
    for (size_t i = 0; i < self->count; i++) {
        const struct write_record *write = &self->writes[i];
        if (write->acknowledged_us > self->read_round.until_us || write->is_after_backup ||
            set_has(write->found_by, client))
            continue;

        if (missing.count++ == 0 || write->acknowledged_us < missing.from_us)
            missing.from_us = write->acknowledged_us;
        missing.until_us = time_max(missing.until_us, write->acknowledged_us);
    }

    return missing;
}

static uint8_t most_complete(const struct clients *self, struct node_set leaders) {
    uint8_t best = set_first(leaders);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(leaders, node) &&
            missing_writes(self, node).count < missing_writes(self, best).count)
            best = node;
    }

    return best;
}

static void report_missing_writes(struct clients *self) {
    for (uint8_t node = 0; node < NODES_MAX && !self->stores_nothing; node++) {
        if (!set_has(set_intersect(self->separated_leaders, self->read_round.fresh), node))
            continue;

        const struct missing_writes missing = missing_writes(self, node);
        struct event event;
        system_event_init(&event, self->now_us, SYSTEM_EVENT_MISSING_WRITES, node);
        system_event(&event)->write_count = (uint32_t)missing.count;
        event.span_from_us = missing.from_us;
        event.span_until_us = missing.until_us;
        self->sink->put(self->sink, &event);
    }
}

/* Reports the writes from after a restored backup that one of `readers` newly misses. */
static void report_rolled_back(struct clients *self, struct node_set readers) {
    struct write_batch batch = {};
    for (size_t i = 0; i < self->count; i++) {
        struct write_record *write = &self->writes[i];
        if (!write->is_after_backup || write->is_lost || write->is_rolled_back ||
            write->acknowledged_us > self->read_round.until_us ||
            set_is_empty(set_minus(readers, write->found_by)))
            continue;

        write->is_rolled_back = true;
        extend(&batch, write);
    }

    if (batch.count == 0)
        return;

    const struct event event = flush_batch(self, &batch, SYSTEM_EVENT_ROLLED_BACK, NODE_NONE);
    self->sink->put(self->sink, &event);
}

/* Reports the writes, acknowledged or not, that one of `readers` has newly found more than once. */
static void report_duplicates(struct clients *self, struct node_set readers) {
    struct event event;
    system_event_init(&event, self->now_us, SYSTEM_EVENT_REPEATED, NODE_NONE);
    for (size_t i = 0; i < self->count; i++) {
        struct write_record *write = &self->writes[i];
        if (write->is_duplicated || set_is_empty(set_intersect(write->duplicated_in, readers)))
            continue;

        write->is_duplicated = true;
        system_event(&event)->write_count++;
    }

    if (system_event(&event)->write_count > 0)
        self->sink->put(self->sink, &event);
}

struct node_set clients_emit_events(struct clients *self) {
    /* Only a read round can determine whether a lookup that missed a write was stale. */
    if (self->read_requested_us == 0 && set_is_empty(self->separated_leaders) &&
        lookups_has_pending_miss(&self->lookups))
        clients_request_read(self);

    const struct node_set readers = valid_readers(self);
    struct read_round *read_round = &self->read_round;
    struct event event;
    struct system_event *fields = system_event(&event);
    /* Report all acknowledged writes before a round may report them as lost. */
    if (!set_is_empty(readers) || self->now_us - self->reported_us >= BATCH_US) {
        emit_all(self, SYSTEM_EVENT_ACKNOWLEDGED);
        self->reported_us = self->now_us;
    }

    const bool is_separated = !set_is_empty(self->separated_leaders);
    const struct node_set failed =
        set_minus(read_round->readers, is_separated ? read_round->fresh : readers);
    if (set_is_empty(readers)) {
        if (!has_timed_out(self) || !set_is_empty(read_round->in_flight))
            return SET_EMPTY;

        /* The leaders that could be read show their missing writes, but not which are lost. */
        report_missing_writes(self);
        if (is_separated && !set_is_empty(read_round->readers))
            self->read_requested_us = 0;
        *read_round =
            (struct read_round){ .checked_count = 0 }; /* all reads have failed, so start over */
        return failed;
    }

    if (set_is_empty(read_round->fresh)) {
        /* Reads that stay stale also miss the writes acknowledged during their retries. */
        int64_t first_us = TIME_NEVER;
        for (uint8_t i = 0; i < NODES_MAX; i++)
            if (set_has(readers, i))
                first_us = time_min(first_us, self->client[i].read_started_us);
        read_round->until_us = first_us - REPLICATION_US;
    }

    if (!self->stores_nothing &&
        !report_lost(self, is_separated ? set_of(most_complete(self, readers)) : readers))
        return SET_EMPTY;
    if (!self->stores_nothing)
        report_rolled_back(self, readers);
    if (!lookups_emit_stale_reads(&self->lookups, outcome_of, self, self->sink, self->now_us))
        return SET_EMPTY;

    report_missing_writes(self);
    report_duplicates(self, readers);
    system_event_init(&event, self->now_us, SYSTEM_EVENT_READ, NODE_NONE);
    fields->readers = self->stores_nothing ? SET_EMPTY : readers;
    fields->checked_until_us = read_round->until_us;
    fields->read_count = self->lookups.completed_count;
    self->sink->put(self->sink, &event);
    /* A fault after until_us still needs its own round. */
    if (self->read_requested_us <= read_round->until_us)
        self->read_requested_us = 0;

    *read_round = (struct read_round){ .checked_count = 0 };
    return failed;
}
