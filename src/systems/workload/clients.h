/* Tracks the numbers that ringleader's clients write to a real system, and detects lost writes.
 *
 * Each client writes one number at a time.  After every fault, once a single leader is left, all
 * clients read the numbers back while writing continues.  This is a read round.  A read is fresh if
 * it contains a write later than those being checked.  An acknowledged number is lost if a fresh
 * read misses it, so a replica that merely lags proves nothing.  After READ_TIMEOUT_US, the
 * leader's read counts even if it is stale.  If no read is fresh by then, all stale reads count.
 * An unacknowledged write is never lost.
 *
 * If several leaders remain when a run stops waiting for recovery, each is read separately.  It is
 * unknown which of them would survive, so only writes missing from the most complete one count as
 * lost.
 *
 * Times are measured from the start of the run.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/lookups.h"

#define READ_DELAY_US                                                                              \
    (2 * US_PER_S) /* after a fault, so that an old leader has time to reappear                    \
                    */
#define READ_TIMEOUT_US (15 * US_PER_S)

struct write_record {
    int64_t invoked_us, acknowledged_us; /* TIME_NEVER: not acknowledged */
    struct node_set found_by;            /* clients whose last read found it */
    struct node_set duplicated_in;       /* clients whose last read found it more than once */
    uint8_t client;                      /* the writer */
    /* If by_leader is set, the leader that accepted the write.  Otherwise the client's own node. */
    uint8_t node;
    bool by_leader;
    bool is_after_backup; /* a restore may have removed it; see clients_roll_back() */
    bool is_lost, is_rolled_back, is_duplicated; /* already reported as such */
    /* Occurrences in each node's replica; see replica_comparison.h. */
    uint8_t stored_count[NODES_MAX];
};

/* Writes of one node or one client that are reported in one event. */
struct write_batch {
    uint32_t count;
    int64_t from_us, until_us;
    int64_t invoked_us; /* of the last write */
};

struct client {
    size_t pending_number;               /* being written now; 0: none */
    size_t last_acknowledged;            /* 0: none */
    int64_t next_write_us, next_read_us; /* earliest times */
    int64_t read_started_us;
    int reads_in_flight; /* only the latest one counts */
};

/* Initialize to zero and set `sink`.  Call clients_free() at the end.  A client is identified by
 * the node that it runs on.  The functions for writes also accept CLIENT_EXTERNAL. */
struct clients {
    struct event_sink *sink;     /* borrowed; receives the events */
    int64_t now_us;              /* set by the caller */
    struct write_record *writes; /* owned; number n is [n - 1] */
    size_t count, capacity;
    /* Set by the caller if the system stores no data.  Read rounds then finish without reads and
     * find no loss. */
    bool stores_nothing;
    /* Set by the caller.  A read is then fresh only if it has a later write from each primary. */
    bool is_multi_primary;
    int64_t newest_invoked_us; /* invocation time of the newest acknowledged write; 0: none */
    struct client client[CLIENTS_MAX];
    struct write_batch node_batches[2][CLIENTS_MAX][2]; /* [is lost][node][by_leader] */
    struct write_batch client_batches[2][CLIENTS_MAX];  /* [is lost][client] */
    struct lookups lookups;
    int64_t reported_us; /* when acknowledgements were last emitted */
    /* Writes up to this time must be read back; 0: no read is requested. */
    int64_t read_requested_us;
    int64_t read_due_us;               /* earliest start of the requested read */
    struct node_set separated_leaders; /* the leaders that are read separately, if any */
    struct read_round {
        struct node_set readers; /* empty if no round is in progress */
        struct node_set leaders, in_flight, complete, fresh;
        int64_t begun_us, until_us; /* the round checks writes acknowledged up to until_us */
        size_t checked_count;       /* numbers checked so far, after all reads have finished */
    } read_round;
};

void clients_free(struct clients *self);

/* Allocates and returns the number that `client` must write now.  Returns 0 if its previous write
 * is pending, its next write is not due, or clients_read_separately() was called. */
size_t clients_begin_write(struct clients *self, uint8_t client);

/* Allocates and returns a number for a write whose result is not recorded.  Returns 0 if
 * clients_read_separately() was called. */
size_t clients_allocate_spare_number(struct clients *self);

/* Records the result of a client's write.  `leader` is the node that accepted it according to the
 * client, or NODE_NONE. */
void clients_complete_write(struct clients *self, uint8_t client, bool acknowledged,
                            uint8_t leader);

/* Returns the number that `client` must look up now (see lookups.h), or 0. */
size_t clients_begin_lookup(struct clients *self, uint8_t client);

/* Records the result of a client's lookup.  `server` is the node that responded according to the
 * client, or NODE_NONE. */
void clients_complete_lookup(struct clients *self, uint8_t client, enum lookup_result result,
                             uint8_t server);

/* Drops the pending operations of a client whose node has gone down, and requests a new read. */
void clients_handle_node_down(struct clients *self, uint8_t client);

/* Records that the cluster was restored at until_us to its state at from_us.  If a write of that
 * interval is missing, it is reported as rolled back instead of lost. */
void clients_roll_back(struct clients *self, int64_t from_us, int64_t until_us);

/* Discards the current read round and requests a new one.  A round that is already reporting its
 * losses continues. */
void clients_request_read(struct clients *self);
/* Like clients_request_read(), but waits only for replication.  Use it when no fault has
 * occurred. */
void clients_request_read_without_fault(struct clients *self);

/* From now on, reads only `leaders`, each separately and once.  Stops all writes and lookups. */
void clients_read_separately(struct clients *self, struct node_set leaders);

/* Returns the clients that must start a read now: those in the round that have neither a fresh read
 * nor one in flight.  `available` holds the clients that can read.  If it is empty, no round
 * begins.  `leader` holds the current leader. */
struct node_set clients_begin_reads(struct clients *self, struct node_set available,
                                    struct node_set leader);

/* Records a number found by the client's read.  Ignores it while an older read of that client is in
 * flight, since it may come from that read. */
void clients_record_found(struct clients *self, uint8_t client, uint64_t number);

/* Records the end of a client's read.  `complete` means that it had no error.  Only the latest read
 * counts, and the next may start a second later. */
void clients_complete_read(struct clients *self, uint8_t client, bool complete);

/* Bound on the events of one call.  Each client has three batches, each of which is emitted as
 * acknowledged and as lost.  Up to 2 * CLIENTS_MAX lost batches may end before those.  The rest is
 * for stale lookups, writes missing from each leader, duplicates, rolled back writes and the end of
 * the round. */
enum { CLIENTS_EVENTS_MAX = 8 * CLIENTS_MAX + LOOKUPS_EVENTS_MAX + NODES_MAX + 3 };
/* Emits the due events, at most CLIENTS_EVENTS_MAX.  Call ten times a second.  If a read round
 * ends, returns the clients whose reads failed or did not count. */
struct node_set clients_emit_events(struct clients *self);

/* Returns the time at which the clients next write.  Once the cluster has started, the ticks are
 * shifted by half a period, because a scenario's times count from the tick at which it started.
 * Without the shift, a fault at a time such as 1s would race with a write of every client, and
 * machine load would decide which clients keep their connection. */
int64_t clients_next_tick_us(int64_t now_us, bool has_started);
