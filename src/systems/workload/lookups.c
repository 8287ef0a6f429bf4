/* Keeps the answers to lookups until the fate of their writes is known, and joins the stale ones of
 * each client into stretches.  An answer `found` matters only where it can end a stretch, so a
 * healthy cluster leaves nothing to keep. */
#include "systems/workload/lookups.h"

#include <stdlib.h>
#include <string.h>

#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"

void lookups_free(struct lookups *self) {
    free(self->waiting);
}

/* ---- asking ----------------------------------------------------------------------------- */

bool lookups_is_due(const struct lookups *self, uint8_t client, int64_t now_us) {
    const struct lookup_reader *reader = &self->reader[client];
    return reader->number == 0 && now_us / LOOKUP_EVERY_US > reader->asked_us / LOOKUP_EVERY_US;
}

void lookups_begin(struct lookups *self, uint8_t client, size_t number, int64_t now_us) {
    self->reader[client].number = number;
    self->reader[client].asked_us = now_us;
}

void lookups_forget(struct lookups *self, uint8_t client) {
    self->reader[client].number = 0;
}

/* Appends an answer to those that wait.  Returns false if there is no memory. */
static bool keep(struct lookups *self, const struct lookup *lookup) {
    if (self->count == self->capacity) {
        const size_t capacity = 2 * self->capacity + 64;
        struct lookup *waiting = realloc(self->waiting, capacity * sizeof *waiting);
        if (waiting == NULL)
            return false;

        self->waiting = waiting;
        self->capacity = capacity;
    }

    self->waiting[self->count++] = *lookup;
    return true;
}

bool lookups_end(struct lookups *self, uint8_t client, enum lookup_answer answer, uint8_t server,
                 int64_t now_us) {
    struct lookup_reader *reader = &self->reader[client];
    const struct lookup lookup = { .number = reader->number,
                                   .asked_us = reader->asked_us,
                                   .answered_us = now_us,
                                   .client = client,
                                   .server = server,
                                   .is_found = answer == LOOKUP_FOUND };
    reader->number = 0;
    if (lookup.number == 0 || answer == LOOKUP_UNKNOWN)
        return true;

    self->answered++;
    if (!lookup.is_found)
        reader->missed_us = now_us;

    const bool matters =
        reader->missed_us != 0 && lookup.asked_us - reader->missed_us <= STALE_GAP_US;
    return !matters || keep(self, &lookup);
}

bool lookups_have_missed(const struct lookups *self) {
    for (size_t i = 0; i < self->count; i++) {
        if (!self->waiting[i].is_found)
            return true;
    }

    return false;
}

/* ---- judging ---------------------------------------------------------------------------- */

/* Emits the stale reads of a client that have no event yet.  Returns false if there are none. */
static bool emit(struct lookup_reader *reader, struct event_sink *sink, int64_t now_us) {
    struct event event;
    if (reader->unreported == 0)
        return false;

    system_event_make(&event, now_us, SYSTEM_EVENT_STALE, node_of_client(reader->stretch.client));
    system_event(&event)->server = reader->stretch.server;
    system_event(&event)->read_count = reader->unreported;
    event.span_from_us = reader->stretch.from_us;
    event.span_until_us = reader->stretch.until_us;
    reader->unreported = 0;
    sink->put(sink, &event);
    return true;
}

/* Takes in the lookup of a write that is kept.  Returns true if that has emitted the end of a
 * stretch. */
static bool judge(struct lookup_reader *reader, const struct lookup *lookup,
                  struct event_sink *sink, int64_t now_us) {
    const bool goes_on = !lookup->is_found && reader->is_stale &&
                         lookup->server == reader->stretch.server &&
                         lookup->asked_us - reader->stretch.until_us <= STALE_GAP_US;
    const bool has_emitted = !goes_on && emit(reader, sink, now_us);

    reader->is_stale = !lookup->is_found;
    if (lookup->is_found)
        return has_emitted;

    if (!goes_on)
        reader->stretch = (struct stale_stretch){ .from_us = lookup->answered_us,
                                                  .client = lookup->client,
                                                  .server = lookup->server };
    reader->stretch.until_us = lookup->answered_us;
    reader->unreported++;
    return has_emitted;
}

bool lookups_report(struct lookups *self, lookups_fate *fate, const void *context,
                    struct event_sink *sink, int64_t now_us) {
    size_t judged = 0;
    int events = 0;
    for (; judged < self->count && events < CLIENTS_MAX; judged++) {
        const struct lookup *lookup = &self->waiting[judged];
        const enum write_fate known = fate(context, lookup->number);
        if (known == WRITES_NONE)
            break;
        if (known == WRITES_KEPT)
            events += judge(&self->reader[lookup->client], lookup, sink, now_us);
    }

    self->count -= judged;
    if (judged > 0)
        memmove(self->waiting, self->waiting + judged, self->count * sizeof *self->waiting);
    if (events == CLIENTS_MAX)
        return false;

    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        (void)emit(&self->reader[client], sink, now_us);
    return true;
}
