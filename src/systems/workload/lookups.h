/* Detects stale reads.
 *
 * A few times a second, each client looks up a number whose write was acknowledged.  If it is
 * missing, either the read is stale or the write is lost.  Only the next read round (see clients.h)
 * can decide that, so results are queued here until then.  A lookup of a lost write is ignored,
 * whatever its result.
 *
 * A client is identified by its node, or is CLIENT_EXTERNAL.  Times are measured from the start of
 * the run.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/writes.h"

#define LOOKUP_INTERVAL_US (3 * WRITE_INTERVAL_US)
/* Stale reads further apart than this belong to separate periods. */
#define STALE_GAP_US (5 * US_PER_S)

enum lookup_result { LOOKUP_UNKNOWN, LOOKUP_FOUND, LOOKUP_MISSING };

struct lookup {
    size_t number;
    int64_t invoked_us, completed_us;
    uint8_t client, server; /* `server` is the node that responded; see struct stale_interval */
    bool is_found;
};

/* Initialize to zero.  Call lookups_free() at the end. */
struct lookups {
    struct lookup_reader {
        size_t number; /* being looked up now; 0: none */
        /* When the last lookup started, and when a lookup last returned LOOKUP_MISSING (0:
         * never). */
        int64_t invoked_us, missed_us;
        uint8_t writer; /* for the caller: the client whose write was last looked up */
        bool is_stale;  /* the last checked lookup was stale */
        struct stale_interval stale_period; /* the period that the last stale lookup belongs to */
        uint32_t unreported_count;          /* stale reads of that period not yet emitted */
    } reader[CLIENTS_MAX];
    uint32_t completed_count; /* lookups with the result `found` or `missing` */
    struct lookup *pending;   /* owned; in order of completion */
    size_t count, capacity;
};

void lookups_free(struct lookups *self);

/* Returns true if the client's last lookup has completed and the next is due. */
bool lookups_is_due(const struct lookups *self, uint8_t client, int64_t now_us);
/* Records that `client` starts looking up `number`, whose write was acknowledged. */
void lookups_begin(struct lookups *self, uint8_t client, size_t number, int64_t now_us);
/* Records the result of the client's lookup. */
void lookups_end(struct lookups *self, uint8_t client, enum lookup_result result, uint8_t server,
                 int64_t now_us);
/* Drops the pending lookup of a client that has gone down. */
void lookups_handle_node_down(struct lookups *self, uint8_t client);

/* Returns true if a `missing` result is waiting to be checked. */
bool lookups_has_pending_miss(const struct lookups *self);

/* Returns whether the write of `number` survived or was lost, or WRITES_NONE if that is not known
 * yet. */
typedef enum write_outcome lookups_outcome_fn(const void *context, size_t number);

enum { LOOKUPS_EVENTS_MAX = 2 * CLIENTS_MAX };
/* Checks the queued results up to the first whose write has an unknown outcome, and emits at most
 * LOOKUPS_EVENTS_MAX events of kind SYSTEM_EVENT_STALE.  Returns false if more remain for the next
 * call. */
bool lookups_emit_stale_reads(struct lookups *self, lookups_outcome_fn *get_outcome,
                              const void *context, struct event_sink *sink, int64_t now_us);
