/* The numbers that clients write, and which of them get lost. */
#include "systems/clients.h"

#include <stdlib.h>

#include "base/node.h"
#include "base/time.h"
#include "ring/make_event.h"
#include "trace/event.h"
#include "trace/writes.h"

#define BATCH_US US_PER_S
#define REPLICATION_US US_PER_S /* younger writes are left to the next read */
_Static_assert(BATCH_US + WRITES_GAP_US <= WRITES_LAG_US, "or writes would seem to stop");

/* ---- events ----------------------------------------------------------------------------- */

/* False: the batch was empty. */
static bool emit(struct clients *self, enum event_kind kind, uint8_t node, bool by_leader) {
    struct batch *batch = &self->batch[kind == EVENT_LOST][node][by_leader];
    struct event event;
    if (batch->count == 0)
        return false;

    make_event(&event, self->now_us, kind, node);
    event.by_leader = by_leader;
    event.write_count = batch->count;
    event.first_write_us = batch->from_us;
    event.last_write_us = batch->until_us;
    batch->count = 0;
    self->sink->put(self->sink, &event);
    return true;
}

static void emit_all(struct clients *self, enum event_kind kind) {
    for (uint8_t i = 0; i < 2 * NODES_MAX; i++)
        (void)emit(self, kind, i / 2, i % 2 != 0);
}

/* True: the write follows a gap and starts a new batch. */
static bool add(struct clients *self, enum event_kind kind, const struct written *write) {
    struct batch *batch = &self->batch[kind == EVENT_LOST][write->node][write->by_leader];
    const int64_t t_us = write->acknowledged_us;
    const bool paused = llabs(t_us - batch->until_us) > WRITES_GAP_US;
    if (paused)
        (void)emit(self, kind, write->node, write->by_leader);
    if (batch->count == 0 || t_us < batch->from_us)
        batch->from_us = t_us;
    if (batch->count == 0 || t_us > batch->until_us)
        batch->until_us = t_us;

    batch->count++;
    return paused;
}

/* ---- writing ---------------------------------------------------------------------------- */

size_t clients_next_write(struct clients *self, uint8_t client) {
    struct client *it = &self->client[client];
    if (it->number != 0 || self->now_us < it->write_us)
        return 0;
    if (self->count == self->capacity) {
        const size_t capacity = 2 * self->capacity + 1024;
        struct written *written = realloc(self->written, capacity * sizeof *written);
        self->no_memory |= written == NULL;
        if (written == NULL)
            return 0;

        self->written = written;
        self->capacity = capacity;
    }

    self->written[self->count] =
        (struct written){ self->now_us, TIME_NEVER, SET_EMPTY, client, false };
    it->write_us = (self->now_us / WRITE_EVERY_US + 1) * WRITE_EVERY_US;
    return it->number = ++self->count;
}

void clients_wrote(struct clients *self, uint8_t client, bool acknowledged, uint8_t leader) {
    const size_t number = self->client[client].number;
    self->client[client].number = 0;
    if (number == 0 || !acknowledged)
        return;

    struct written *write = &self->written[number - 1];
    write->acknowledged_us = self->now_us;
    write->by_leader = leader != NODE_NONE;
    if (write->by_leader)
        write->node = leader;
    if (write->asked_us > self->newest_us)
        self->newest_us = write->asked_us;
    if (add(self, EVENT_ACKNOWLEDGED, write))
        emit_all(self, EVENT_ACKNOWLEDGED); /* report a recovery at once */
}

void clients_forget(struct clients *self, uint8_t client) {
    self->client[client] = (struct client){ .number = 0 };
    clients_want_read(self);
}

/* ---- reading ---------------------------------------------------------------------------- */

void clients_want_read(struct clients *self) {
    self->wanted_us = self->now_us;
    if (self->reading.judged == 0)
        self->reading = (struct reading){ .judged = 0 };
}

static bool is_late(const struct clients *self) {
    return self->now_us > self->reading.begun_us + READ_TIMEOUT_US;
}

struct node_set clients_next_reads(struct clients *self, struct node_set able,
                                   struct node_set leader) {
    struct reading *reading = &self->reading;
    struct node_set next = SET_EMPTY;
    if (set_is_empty(reading->readers)) {
        if (self->wanted_us == 0 || self->newest_us < self->wanted_us + READ_AFTER_US)
            return next;
        *reading = (struct reading){ able, leader, .begun_us = self->now_us,
                                     .until_us = self->newest_us - REPLICATION_US };
    }

    const struct node_set open =
        set_minus(reading->readers, set_or(reading->asked, reading->fresh));
    for (uint8_t i = 0; i < NODES_MAX && !is_late(self); i++) {
        if (!set_has(open, i) || self->now_us < self->client[i].read_us)
            continue;
        self->client[i].reads++;
        self->client[i].reading_us = self->now_us;
        next = set_with(next, i);
    }

    for (size_t i = 0; i < self->count && !set_is_empty(next); i++)
        self->written[i].found_by = set_minus(self->written[i].found_by, next);
    reading->asked = set_or(reading->asked, next);
    reading->whole = set_minus(reading->whole, next);
    return next;
}

void clients_found(struct clients *self, uint8_t client, uint64_t number) {
    if (self->client[client].reads != 1 || number == 0 || number > self->count)
        return;
    self->written[number - 1].found_by = set_with(self->written[number - 1].found_by, client);
}

void clients_read(struct clients *self, uint8_t client, bool whole) {
    struct reading *reading = &self->reading;
    if (--self->client[client].reads > 0 || !set_has(reading->asked, client))
        return;

    self->client[client].read_us = self->now_us + US_PER_S;
    reading->asked = set_without(reading->asked, client);
    if (!whole)
        return;

    reading->whole = set_with(reading->whole, client);
    for (size_t i = self->count; i > 0 && self->written[i - 1].asked_us > reading->until_us; i--) {
        if (set_has(self->written[i - 1].found_by, client))
            reading->fresh = set_with(reading->fresh, client);
    }
}

/* The clients whose reads count; empty while more reads are expected. */
static struct node_set valid_readers(const struct clients *self) {
    const struct reading *reading = &self->reading;
    if (!is_late(self))
        return set_equal(reading->fresh, reading->readers) ? reading->fresh : SET_EMPTY;

    const struct node_set trusted =
        set_is_empty(reading->fresh) ? reading->readers : reading->leader;
    if (!set_is_empty(set_and(reading->asked, trusted)))
        return SET_EMPTY;
    return set_or(reading->fresh, set_and(reading->whole, trusted));
}

/* False: there is more to report than fits into one step. */
static bool report_lost(struct clients *self, struct node_set readers) {
    for (int events = 0; self->reading.judged < self->count;) {
        if (events == 2 * NODES_MAX)
            return false;

        struct written *write = &self->written[self->reading.judged++];
        if (write->acknowledged_us > self->reading.until_us)
            continue;
        if (set_is_empty(set_minus(readers, write->found_by))) {
            events += emit(self, EVENT_LOST, write->node, write->by_leader);
        } else {
            events += add(self, EVENT_LOST, write);
            write->acknowledged_us = TIME_NEVER;
        }
    }

    emit_all(self, EVENT_LOST);
    return true;
}

struct node_set clients_report(struct clients *self) {
    const struct node_set readers = valid_readers(self);
    struct reading *reading = &self->reading;
    struct event event;
    if (!set_is_empty(readers) || self->now_us - self->reported_us >= BATCH_US) {
        emit_all(self, EVENT_ACKNOWLEDGED);
        self->reported_us = self->now_us;
    }

    const struct node_set failed = set_minus(reading->readers, readers);
    if (set_is_empty(readers)) {
        if (!is_late(self) || !set_is_empty(reading->asked))
            return SET_EMPTY;
        *reading = (struct reading){ .judged = 0 }; /* all reads have failed: others begin */
        return failed;
    }

    if (set_is_empty(reading->fresh)) {
        /* Reads that stay stale also lack what was confirmed while they were being repeated. */
        int64_t first_us = TIME_NEVER;
        for (uint8_t i = 0; i < NODES_MAX; i++)
            if (set_has(readers, i))
                first_us = time_min(first_us, self->client[i].reading_us);
        reading->until_us = first_us - REPLICATION_US;
    }

    if (!report_lost(self, readers))
        return SET_EMPTY;

    make_event(&event, self->now_us, EVENT_READ, NODE_NONE);
    event.readers = readers;
    event.checked_until_us = reading->until_us;
    self->sink->put(self->sink, &event);
    if (self->wanted_us <= reading->until_us)
        self->wanted_us = 0;

    *reading = (struct reading){ .judged = 0 };
    return failed;
}
