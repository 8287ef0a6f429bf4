/* Finds stale reads.
 *
 * A few times a second, each client is asked to look up a number whose write has been acknowledged.
 * If it is missing, either the read is stale or the write is lost.  Which of the two is known only
 * when the clients have read back, so answers wait here until then.  A lookup of a lost write
 * counts for nothing, whatever its answer was.
 *
 * A `client` is a node or CLIENT_EXTERNAL.  Times are cluster time.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"

#define LOOKUP_EVERY_US (3 * WRITE_EVERY_US)
#define STALE_GAP_US (5 * US_PER_S) /* stale reads that are further apart are not one stretch */

enum lookup_result { LOOKUP_UNKNOWN, LOOKUP_FOUND, LOOKUP_MISSING };

struct lookup {
    size_t number;
    int64_t invoked_us, completed_us;
    uint8_t client, server; /* as in struct stale_interval */
    bool is_found;
};

/* Zero it to begin; call lookups_free() at the end. */
struct lookups {
    struct lookup_reader {
        size_t number;                      /* that it looks up now; 0: none */
        int64_t invoked_us, missed_us;      /* its last lookup; its last `missing`, or 0 */
        uint8_t writer;                     /* for the caller: whose write it was last asked for */
        bool is_stale;                      /* its last read that has been judged was */
        struct stale_interval stale_period; /* to which that read belongs */
        uint32_t unreported;                /* reads of that stretch */
    } reader[CLIENTS_MAX];
    uint32_t completed_count; /* with `found` or `missing` */
    struct lookup *pending;   /* owned; in the order of their answers */
    size_t count, capacity;
};

void lookups_free(struct lookups *self);

/* Has this client answered its last lookup, and is it time for the next? */
bool lookups_is_due(const struct lookups *self, uint8_t client, int64_t now_us);
/* Notes that the client is asked for a number, whose write has been acknowledged. */
void lookups_begin(struct lookups *self, uint8_t client, size_t number, int64_t now_us);
/* Takes its answer.  Returns false if there is no memory. */
bool lookups_end(struct lookups *self, uint8_t client, enum lookup_result result, uint8_t server,
                 int64_t now_us);
/* Is called when the client has died, so that its answer will not come. */
void lookups_forget(struct lookups *self, uint8_t client);

/* Does an answer `missing` wait to be judged? */
bool lookups_has_pending_miss(const struct lookups *self);

/* Tells whether the write of a number is kept or lost; WRITES_NONE: that is not known yet. */
typedef enum write_outcome lookups_outcome_fn(const void *context, size_t number);

enum { LOOKUPS_EVENTS_MAX = 2 * CLIENTS_MAX };
/* Judges the answers up to the first whose write has no known fate, and emits at most
 * LOOKUPS_EVENTS_MAX events STALE.  Returns false if there are more; the next call goes on. */
bool lookups_report(struct lookups *self, lookups_outcome_fn *get_outcome, const void *context,
                    struct event_sink *sink, int64_t now_us);
