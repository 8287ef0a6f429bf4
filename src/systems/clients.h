/* systems/clients.h - the numbers that a real system's clients write, and which of them are gone.
 *
 * Each client writes one number at a time.  After every disturbance, once one leader is left, they
 * all read back, while writing goes on.  A confirmed number is gone when a read lacks it that has a
 * later one: a replica that is merely behind accuses nobody.  If only such reads come for
 * READ_PATIENCE_US, they count, and so does the leader's.  What was not confirmed is never missed.
 *
 * Calls nothing of the operating system but realloc(); times are cluster time.
 */
#ifndef SYSTEMS_CLIENTS_H
#define SYSTEMS_CLIENTS_H

#include "trace.h"

#define WRITE_EVERY_US (100 * US_PER_MS)
#define READ_AFTER_US (2 * US_PER_S) /* a disturbance: by then an old leader has shown itself */
#define READ_PATIENCE_US (15 * US_PER_S)

struct written {
    int64_t asked_us, confirmed_us; /* TIME_NEVER: not confirmed, or known to be gone */
    struct node_set found_by;       /* in their last read */
    uint8_t node;                   /* with by_leader as in struct write_span */
    bool by_leader;
};

/* Writes of one node that become one event. */
struct batch {
    uint32_t count;
    int64_t from_us, until_us;
};

struct client {
    size_t number;             /* that it writes now; 0: none */
    int64_t write_us, read_us; /* not again before */
    int64_t reading_us;        /* when its last read began */
    int reads;                 /* under way; only the last one counts */
};

/* Begins zeroed, with a sink. */
struct clients {
    struct event_sink *sink; /* borrowed; gets CONFIRM, LOST and READ */
    int64_t now_us;          /* the owner's to set */
    struct written *written; /* owned; number n is [n - 1] */
    size_t count, room;
    bool no_memory;
    int64_t newest_us; /* when the newest confirmed write was asked for; 0: none was */
    struct client client[NODES_MAX];
    struct batch confirmed[NODES_MAX][2], lost[NODES_MAX][2]; /* [node][by_leader] */
    int64_t reported_us;                                      /* all confirmations, last */
    int64_t wanted_us; /* all up to then is to be read back; 0: nothing is */
    struct reading {
        struct node_set readers; /* empty: none is under way */
        struct node_set leader, asked, whole, fresh;
        int64_t begun_us, until_us; /* it judges what was confirmed until then */
        size_t judged;              /* numbers, once all have read */
    } reading;
};

void clients_close(struct clients *self);

/* The number that this client is to write now; 0: none. */
size_t clients_next_write(struct clients *self, uint8_t client);
/* Its answer.  leader: who took the write, as it says; NODE_NONE. */
void clients_wrote(struct clients *self, uint8_t client, bool confirmed, uint8_t leader);
/* Its node is gone, and what it owed. */
void clients_forget(struct clients *self, uint8_t client);

/* Something has changed, or somebody asks: a read under way is void, another is due. */
void clients_want_read(struct clients *self);
/* Who is to begin reading now.  able: who can; empty: it is not the time. */
struct node_set clients_next_reads(struct clients *self, struct node_set able,
                                   struct node_set leader);
void clients_found(struct clients *self, uint8_t client, uint64_t number);
void clients_read(struct clients *self, uint8_t client, bool whole);

enum { CLIENTS_EVENTS_MAX = 6 * NODES_MAX + 1 };
/* Emits what is due, at most so many events.  To be called ten times a second.  Returns whose reads
 * it has just given up on. */
struct node_set clients_report(struct clients *self);

#endif
