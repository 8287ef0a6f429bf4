/* The numbers that clients write, and which of them get lost.
 *
 * Each client writes one number at a time.  After every fault, once a single leader is left, all of
 * them read back while writing goes on.  An acknowledged number is lost if a read lacks it but has
 * a later one (a "fresh" read), so a replica that merely lags proves nothing.  If no read is fresh
 * within READ_TIMEOUT_US, stale reads count; the leader's then counts in any case.  A write that
 * was not acknowledged is never lost.
 *
 * If a run gives up on several leaders, each is read on its own ("apart").  Nobody knows which of
 * them would be kept, so only what the most complete one lacks counts as lost.
 *
 * Times are cluster time.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/lookups.h"

#define READ_DELAY_US (2 * US_PER_S) /* a fault: by then an old leader has shown up */
#define READ_TIMEOUT_US (15 * US_PER_S)

struct write_record {
    int64_t invoked_us, acknowledged_us; /* TIME_NEVER: not acknowledged */
    struct node_set found_by;            /* in their last read */
    struct node_set duplicated_in;       /* those of them that have found it more than once */
    uint8_t client;                      /* that wrote it */
    uint8_t node;                        /* with by_leader as in struct write_span */
    bool by_leader;
    bool is_lost, is_duplicated;     /* and reported as that */
    uint8_t stored_count[NODES_MAX]; /* how often each member stores it; see comparison.h */
};

/* Writes of one node, or of one client, that become one event. */
struct batch {
    uint32_t count;
    int64_t from_us, until_us;
    int64_t invoked_us; /* of the last */
};

struct client {
    size_t pending_number;               /* that it writes now; 0: none */
    size_t last_acknowledged;            /* the last number that was; 0: none */
    int64_t next_write_us, next_read_us; /* the earliest time for the next one */
    int64_t read_started_us;             /* when its last read began */
    int reads_in_flight;                 /* under way; only the last one counts */
};

/* Zero it and set `sink` to begin; call clients_free() at the end.  A `client` is a node, or where
 * it is about writing also CLIENT_EXTERNAL. */
struct clients {
    struct event_sink *sink; /* borrowed; gets ACKNOWLEDGED, SERVED, LOST, STALE, LACKS and READ */
    int64_t now_us;          /* set by the owner */
    struct write_record *writes; /* owned; number n is [n - 1] */
    size_t count, capacity;
    bool out_of_memory;
    bool stores_nothing;   /* set by the owner: a reading needs no reads, and finds no loss */
    bool has_many_leaders; /* set by the owner: a fresh read has a later write of each of them */
    int64_t newest_us;     /* when the newest acknowledged write was asked for; 0: none was */
    struct client client[CLIENTS_MAX];
    struct batch batch[2][CLIENTS_MAX][2]; /* [is lost][node][by_leader] */
    struct batch served[2][CLIENTS_MAX];   /* [is lost][client] */
    struct lookups lookups;
    int64_t reported_us;       /* when acknowledgements were last emitted */
    int64_t read_requested_us; /* a read back of all up to then is due; 0: none is */
    int64_t read_due_us;       /* it begins no earlier */
    struct node_set separated; /* the leaders that are read each on its own; or none */
    struct read_round {
        struct node_set readers; /* empty: none is under way */
        struct node_set leader, in_flight, complete, fresh;
        int64_t begun_us, until_us; /* it judges what was acknowledged until then */
        size_t checked_count;       /* numbers, once all have read */
    } read_round;
};

void clients_free(struct clients *self);

/* Returns the number that a client is to write now, and notes it.  Returns 0 if the client still
 * waits for an answer, if its turn has not come, if leaders are read apart, or if there is no
 * memory. */
size_t clients_next_write(struct clients *self, uint8_t client);

/* Takes the client's answer to its write.  `leader` is the node that it says took the write, or
 * NODE_NONE. */
void clients_complete_write(struct clients *self, uint8_t client, bool acknowledged,
                            uint8_t leader);

/* Returns the number that this client is to look up now, or 0 if it is not to. */
size_t clients_next_lookup(struct clients *self, uint8_t client);

/* Takes the client's answer to its lookup.  `server` is the node that it says answered, or
 * NODE_NONE. */
void clients_complete_lookup(struct clients *self, uint8_t client, enum lookup_result result,
                             uint8_t server);

/* Is called when the client's node has died, so that its pending answers will not come.  It asks
 * for a new read. */
void clients_forget(struct clients *self, uint8_t client);

/* Discards the read under way and asks for a new one.  One whose losses are being reported already
 * goes on. */
void clients_request_read(struct clients *self);
/* Likewise when nothing has happened to the cluster, so that only replication is waited for. */
void clients_request_prompt_read(struct clients *self);

/* From now on only these leaders are read, each on its own and once.  No client writes or
 * looks up any more. */
void clients_read_separately(struct clients *self, struct node_set leaders);

/* Returns the clients that are to start a read now: those of the reading that have no fresh read
 * yet and none under way.  `available` has those that can, and is empty if no reading may begin;
 * `leader` has the leader. */
struct node_set clients_next_reads(struct clients *self, struct node_set available,
                                   struct node_set leader);

/* Notes a number that the client's read has found.  It is ignored while an older read of that
 * client is still under way, since it may stem from that one. */
void clients_record_found(struct clients *self, uint8_t client, uint64_t number);

/* Notes that the client's read has ended; `complete` says that it did so without an error.  Only
 * its last read counts, and the next may begin a second later. */
void clients_complete_read(struct clients *self, uint8_t client, bool complete);

/* Three batches for each client, both acknowledged and lost; the lost ones that end before those;
 * stale reads; what leaders lack; REPEATED; and the READ. */
enum { CLIENTS_EVENTS_MAX = 8 * CLIENTS_MAX + LOOKUPS_EVENTS_MAX + NODES_MAX + 2 };
/* Emits what is due, at most CLIENTS_EVENTS_MAX events; call it ten times a second.  Returns the
 * clients whose reads it has just given up on. */
struct node_set clients_report(struct clients *self);

/* Returns when clients are asked next.  A scenario counts from the tick at which the cluster has
 * started, so later ticks are shifted by half a period.  Otherwise each fault at a round time would
 * race with a write of every client, and load would decide which of them keep their connection. */
int64_t clients_next_tick_us(int64_t now_us, bool has_started);
