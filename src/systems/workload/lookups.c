/* Queues lookup results until the outcome of their writes is known, and merges each client's stale
 * reads into periods.  A `found` result is queued only if it can end such a period, so the queue of
 * a healthy cluster stays empty. */
#include "systems/workload/lookups.h"

#include <stdlib.h>
#include <string.h>

#include "core/trace/event.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"

void lookups_free(struct lookups *self) {
    free(self->pending);
}

/* ---- issuing lookups ---- */

bool lookups_is_due(const struct lookups *self, uint8_t client, int64_t now_us) {
    const struct lookup_reader *reader = &self->reader[client];
    return reader->number == 0 &&
           now_us / LOOKUP_INTERVAL_US > reader->invoked_us / LOOKUP_INTERVAL_US;
}

void lookups_begin(struct lookups *self, uint8_t client, size_t number, int64_t now_us) {
    self->reader[client].number = number;
    self->reader[client].invoked_us = now_us;
}

void lookups_handle_node_down(struct lookups *self, uint8_t client) {
    self->reader[client].number = 0;
}

static void enqueue(struct lookups *self, const struct lookup *lookup) {
    if (self->count == self->capacity) {
        self->capacity = 2 * self->capacity + 64;
        self->pending = xrealloc(self->pending, self->capacity * sizeof *self->pending);
    }

    self->pending[self->count++] = *lookup;
}

void lookups_end(struct lookups *self, uint8_t client, enum lookup_result result, uint8_t server,
                 int64_t now_us) {
    struct lookup_reader *reader = &self->reader[client];
    const struct lookup lookup = { .number = reader->number,
                                   .invoked_us = reader->invoked_us,
                                   .completed_us = now_us,
                                   .client = client,
                                   .server = server,
                                   .is_found = result == LOOKUP_FOUND };
    reader->number = 0;
    if (lookup.number == 0 || result == LOOKUP_UNKNOWN)
        return;

    self->completed_count++;
    if (!lookup.is_found)
        reader->missed_us = now_us;

    const bool is_relevant =
        reader->missed_us != 0 && lookup.invoked_us - reader->missed_us <= STALE_GAP_US;
    if (is_relevant)
        enqueue(self, &lookup);
}

bool lookups_has_pending_miss(const struct lookups *self) {
    for (size_t i = 0; i < self->count; i++) {
        if (!self->pending[i].is_found)
            return true;
    }

    return false;
}

/* ---- checking ---- */

/* Emits a client's unreported stale reads.  Returns false if there are none. */
static bool emit(struct lookup_reader *reader, struct event_sink *sink, int64_t now_us) {
    struct event event;
    if (reader->unreported_count == 0)
        return false;

    system_event_init(&event, now_us, SYSTEM_EVENT_STALE,
                      node_of_client(reader->stale_period.client));
    system_event(&event)->server = reader->stale_period.server;
    system_event(&event)->read_count = reader->unreported_count;
    event.span_from_us = reader->stale_period.from_us;
    event.span_until_us = reader->stale_period.until_us;
    reader->unreported_count = 0;
    sink->put(sink, &event);
    return true;
}

/* Checks the lookup of a write that survived.  Returns true if that ended a stale period and
 * emitted it. */
static bool check_lookup(struct lookup_reader *reader, const struct lookup *lookup,
                         struct event_sink *sink, int64_t now_us) {
    const bool continues_period =
        !lookup->is_found && reader->is_stale && lookup->server == reader->stale_period.server &&
        lookup->invoked_us - reader->stale_period.until_us <= STALE_GAP_US;
    const bool has_emitted = !continues_period && emit(reader, sink, now_us);

    reader->is_stale = !lookup->is_found;
    if (lookup->is_found)
        return has_emitted;

    if (!continues_period)
        reader->stale_period = (struct stale_interval){ .from_us = lookup->completed_us,
                                                        .client = lookup->client,
                                                        .server = lookup->server };
    reader->stale_period.until_us = lookup->completed_us;
    reader->unreported_count++;
    return has_emitted;
}

bool lookups_emit_stale_reads(struct lookups *self, lookups_outcome_fn *get_outcome,
                              const void *context, struct event_sink *sink, int64_t now_us) {
    size_t checked_count = 0;
    int events = 0;
    for (; checked_count < self->count && events < CLIENTS_MAX; checked_count++) {
        const struct lookup *lookup = &self->pending[checked_count];
        const enum write_outcome outcome = get_outcome(context, lookup->number);
        if (outcome == WRITES_NONE)
            break;
        if (outcome == WRITES_DURABLE)
            events += check_lookup(&self->reader[lookup->client], lookup, sink, now_us);
    }

    self->count -= checked_count;
    if (checked_count > 0)
        memmove(self->pending, self->pending + checked_count, self->count * sizeof *self->pending);
    if (events == CLIENTS_MAX)
        return false;

    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        (void)emit(&self->reader[client], sink, now_us);
    return true;
}
