/* The writes of a real system's clients, and what an outage costs them. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/kinds.h"
#include "core/trace/leaders.h"

struct interval_listener; /* see core/trace/summary_source.h */

#define WRITE_EVERY_US (100 * US_PER_MS) /* how often a client writes at most */
#define WRITES_GAP_US (500 * US_PER_MS)  /* a shorter time between two writes is not a pause */
#define WRITES_LAG_US (1500 * US_PER_MS) /* an acknowledged write has its event by then */
#define CLIENT_SILENT_US (15 * US_PER_S) /* a write that has no answer for so long is told */
enum { WRITE_SPANS_MAX = 96 };           /* of older spans only the cost is kept */
enum { CLIENT_SPANS_MAX = 2 * WRITE_SPANS_MAX };

/* A client has the number of the node beside it.  The outside client runs on no node. */
enum { CLIENT_EXTERNAL = NODES_MAX, CLIENTS_MAX };

#define EXTERNAL_CLIENT_NAME "outside" /* its $NODE, its host name, and its name in JSON */
/* In events about clients, the `node` of the outside client is NODE_NONE. */
static inline uint8_t client_of_node(uint8_t node) {
    return node < NODES_MAX ? node : CLIENT_EXTERNAL;
}
static inline uint8_t node_of_client(uint8_t client) {
    return client < NODES_MAX ? client : NODE_NONE;
}
/* "B's client" or "the outside client" */
struct short_text client_name(uint8_t client);

/* A node acknowledged writes without a pause; or (`lost`) those it acknowledged then are lost. */
struct write_span {
    int64_t from_us, until_us;
    uint8_t node;   /* or CLIENT_EXTERNAL */
    bool by_leader; /* clients name it as the leader; otherwise it is just the client's node */
    bool is_lost;
    uint32_t bridged_us; /* for split brain, it also counts as writing for so long before from_us */
};

/* Several nodes claimed to lead, and a write through the client beside one of them cannot have gone
 * to another. */
struct write_conflict {
    int64_t from_us, until_us; /* until_us is TIME_NEVER while it lasts */
    struct node_set nodes;
    struct sides sides; /* only of many primaries: those on one side are no rivals */
};
enum { WRITE_CONFLICTS_MAX = 16 };

struct write_metrics {
    int64_t longest_gap_us, longest_gap_from_us; /* the longest time without a durable write */
    int64_t downtime_us;                         /* all such times together */
    int64_t split_brain_us;                      /* how long two leaders acknowledged writes */
    struct node_set split_nodes;                 /* those leaders */
    int64_t until_us;                            /* counted up to here */
    int64_t last_durable_us;                     /* the last durable write before that */
};

/* The acknowledged writes that one of several leaders does not have. */
struct missing_writes {
    uint64_t count;
    int64_t from_us, until_us; /* when the first and the last were acknowledged; 0 without any */
};

/* How one client has been served.  The times are 0 until a write of it has been acknowledged. */
struct client_writes {
    int64_t last_us,
        last_requested_us;     /* when its last such write was acknowledged, and asked for */
    int64_t reported_us;       /* the first acknowledgement in the event that told of it */
    int64_t streak_start_us;   /* the first since its last pause */
    int64_t exited_us;         /* when it last exited; 0: never */
    struct write_metrics past; /* as in struct writes, and counted up to the same time */
};

/* Part of struct state. */
struct writes {
    bool has_many_leaders;
    bool stores_nothing;      /* so no write is lost, nor known to be kept */
    bool has_external_client; /* there is an outside client, so the pauses in a cost are its own */
    int64_t ready_us;         /* costs count from then; TIME_NEVER: still starting */
    int64_t last_us;          /* the last acknowledgement */
    int64_t checked_us;       /* all that was acknowledged until then was read back, or TIME_PAST */
    int64_t read_requested_us; /* the last `read` command, or TIME_NEVER */
    int64_t faulted_us;        /* the last command that acted on nodes or links */
    int64_t separated_us;      /* see writes_measured_us(); 0: it has not happened */
    uint64_t acknowledged, lost;
    uint64_t repeated;                     /* writes that were carried out more than once */
    uint64_t client_restarts, slow_writes; /* the latter: writes, for CLIENT_SILENT_US */
    struct node_writes {
        uint64_t acknowledged, lost;
        struct write_span lost_span;   /* from its first lost write to its last */
        struct missing_writes missing; /* if it is in read_separately */
    } node[CLIENTS_MAX];
    struct node_set read_separately; /* the leaders that were read back each on its own */
    struct write_metrics past;       /* of the spans that are no longer kept */
    struct node_set claimants;       /* the nodes that claim to lead */
    int64_t claimed_us;              /* when that set last changed */
    int conflict_count;
    struct write_conflict conflict[WRITE_CONFLICTS_MAX]; /* oldest first */
    int span_count;
    struct write_span span[WRITE_SPANS_MAX];

    /* The same writes by the client that made them. */
    struct client_writes client[CLIENTS_MAX];
    int client_span_count;
    struct write_span client_span[CLIENT_SPANS_MAX]; /* `node` is the client */
};

/* Has the cluster started? */
static inline bool writes_ready(const struct writes *self) {
    return self->ready_us != TIME_NEVER;
}
/* Returns t_us, or the earlier time at which ringleader itself separated several leaders to read
 * them back.  What happens from then on is not the system's doing, and is not measured. */
static inline int64_t writes_measured_us(const struct writes *self, int64_t t_us) {
    return self->separated_us > 0 && self->separated_us < t_us ? self->separated_us : t_us;
}
/* Was there a `read` command, and has the last one been answered? */
static inline bool writes_read_back(const struct writes *self) {
    return self->checked_us >= self->read_requested_us;
}
/* Have the writes been read back since the last fault, so that "none is lost" means something? */
bool writes_are_checked(const struct writes *self);
/* For how long no write has been acknowledged, to the outside client if there is one; 0 while they
 * are, and during the start. */
int64_t writes_stopped_us(const struct writes *self, int64_t now_us);
enum write_outcome { WRITES_NONE, WRITES_DURABLE, WRITES_LOST };
/* What became of the writes that a node acknowledged in [from_us, until_us).  The answer is
 * WRITES_LOST if any of them is lost. */
enum write_outcome writes_outcome(const struct writes *self, uint8_t node, int64_t from_us,
                                  int64_t until_us);
/* Requires until_us <= now.  If from_us is before past.until_us, the sums cover the whole run. */
struct write_metrics writes_metrics(const struct writes *self, int64_t from_us, int64_t until_us);
/* The same for the pauses of one client. */
struct write_metrics writes_metrics_of_client(const struct writes *self, uint8_t client,
                                              int64_t from_us, int64_t until_us);

/* Tells what writes_metrics(self, 0, until_us) adds to self->past. */
void writes_report_intervals(const struct writes *self, int64_t until_us,
                             const struct interval_listener *listener);
/* Tells what is added to self->past when that advances to until_us. */
void writes_report_past_intervals(const struct writes *self, int64_t until_us,
                                  const struct interval_listener *listener);

/* "6,665 acknowledged, 1,616 of them lost, written to A from 16.0 s to 51.2 s".  It says that none
 * is lost only once they have been read back. */
void writes_describe(const struct writes *self, struct text *out);
/* "1,616 acknowledged writes found lost, written to A from 16.0 s to 51.2 s".  It is for the
 * middle of a run, where a total of all writes would differ from that in the verdict. */
void writes_describe_loss(const struct writes *self, struct text *out);
/* "2 writes were carried out more than once" */
void writes_describe_repeated(uint64_t count, struct text *out);
/* "A lacks 200 writes acknowledged from 16.0 s to 51.2 s" */
void writes_describe_missing(uint8_t node, const struct missing_writes *missing, struct text *out);
/* Writes " from 16.0 s to 51.2 s", or " at 16.0 s". */
void writes_describe_times(int64_t from_us, int64_t until_us, struct text *out);

struct event;

/* Folds the next event of a trace into the writes.  Events of other kinds are ignored. */
void writes_event(struct writes *self, const struct event *event);
/* Does this SYSTEM_EVENT_ACKNOWLEDGED, which is not folded yet, add to the time in which two
 * leaders acknowledged writes?  If so, *out has those leaders and the stretch that it extends or
 * begins. */
bool writes_show_two_leaders(const struct writes *self, const struct event *event,
                             struct write_conflict *out);
/* From t_us on these nodes claim to lead.  are_partitioned: there is no path between any two of
 * them. */
void writes_set_leaders(struct writes *self, int64_t t_us, struct node_set claimants,
                        bool are_partitioned);
/* Takes the place of writes_set_leaders() where many lead: from t_us on the primaries are on these
 * sides. What they acknowledge within WRITES_GAP_US of a fault may have been agreed on before it.
 */
void writes_set_primaries(struct writes *self, int64_t t_us, struct node_set primaries,
                          struct sides sides);
/* Describes a SYSTEM_EVENT_ACKNOWLEDGED, SYSTEM_EVENT_LOST, SYSTEM_EVENT_MISSING_WRITES or
 * SYSTEM_EVENT_SERVED: how many writes, where and when. */
void writes_describe_event(const struct event *event, struct text *out);
