/* Tracks the writes of a real system's clients, and derives downtime, split brain and lost writes
 * from them.
 *
 * A client on each node writes continuously.  An optional external client writes from outside the
 * cluster.  In a read-back, started by the `read` command, the clients check which acknowledged
 * writes still exist.  A write is durable if it was acknowledged and not lost.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/kinds.h"
#include "core/trace/leaders.h"

struct interval_listener; /* see core/trace/summary_source.h */

#define WRITE_INTERVAL_US (100 * US_PER_MS) /* minimum interval between a client's writes */
/* A longer time without a durable write is a gap, which counts as downtime. */
#define WRITES_GAP_US (500 * US_PER_MS)
/* Maximum delay between an acknowledgement and its event. */
#define WRITES_LAG_US (1500 * US_PER_MS)
#define SLOW_WRITE_US (15 * US_PER_S) /* a write without a reply for this long is reported */
/* Older spans are evicted, and their metrics added to writes.evicted. */
enum { WRITE_SPANS_MAX = 96 };
enum { CLIENT_SPANS_MAX = 2 * WRITE_SPANS_MAX };

/* A client is identified by the number of its node.  The external client runs on no node. */
enum { CLIENT_EXTERNAL = NODES_MAX, CLIENTS_MAX };

#define EXTERNAL_CLIENT_NAME                                                                       \
    "external" /* the external client's $NODE, host name and name in JSON                          \
                */
/* In client events, the `node` of the external client is NODE_NONE. */
static inline uint8_t client_of_node(uint8_t node) {
    return node < NODES_MAX ? node : CLIENT_EXTERNAL;
}
static inline uint8_t node_of_client(uint8_t client) {
    return client < NODES_MAX ? client : NODE_NONE;
}
/* Returns "B's client" or "the external client". */
struct short_text client_name(uint8_t client);

/* An interval in which a node acknowledged writes without a gap.  If is_lost is set, the writes in
 * the interval were later found to be lost. */
struct write_span {
    int64_t from_us, until_us;
    uint8_t node; /* or CLIENT_EXTERNAL */
    /* If true, `node` is the leader that acknowledged the writes.  Otherwise it is the client's
     * node. */
    bool by_leader;
    bool is_lost;
    /* When computing split brain, the span starts this much earlier, to bridge the gap of a slow
     * write.  A leader that acknowledges writes at 10 s and 12 s, with no change of leaders
     * between, was also writing at 11 s. */
    uint32_t bridged_us;
};

/* An interval in which several nodes claimed to be leader, and none could forward its client's
 * writes to another. */
struct write_conflict {
    int64_t from_us, until_us; /* until_us is TIME_NEVER while ongoing */
    struct node_set nodes;
    /* multi-primary only: primaries on the same side of a partition do not conflict. */
    struct partition_sides sides;
};
enum { WRITE_CONFLICTS_MAX = 16 };

struct write_metrics {
    int64_t longest_gap_us, longest_gap_from_us; /* longest time without a durable write */
    int64_t downtime_us;                         /* total of all gaps */
    int64_t split_brain_us;                      /* how long two leaders acknowledged writes */
    /* The leaders that acknowledged writes during split_brain_us. */
    struct node_set split_brain_nodes;
    int64_t until_us;        /* the metrics cover the time up to here */
    int64_t last_durable_us; /* last durable write before until_us */
};

/* The acknowledged writes that are missing on one of several leaders. */
struct missing_writes {
    uint64_t count;
    int64_t from_us, until_us; /* acknowledgement times of the first and last; 0 if none */
};

/* The progress of one client.  The times are 0 until its first acknowledged write. */
struct client_writes {
    /* Acknowledgement and request time of the last acknowledged write. */
    int64_t last_us, last_requested_us;
    int64_t batch_start_us;       /* first acknowledgement that the latest event reported */
    int64_t acked_since_us;       /* first acknowledgement since the last gap */
    int64_t exited_us;            /* time of the client's last exit, or 0 */
    struct write_metrics evicted; /* this client's part of writes.evicted */
};

struct writes {
    bool is_multi_primary;
    bool stores_nothing;        /* the system stores no data, so writes are not read back */
    bool has_external_client;   /* if true, gaps are measured for the external client */
    int64_t ready_us;           /* time of EVENT_READY (the end of warm-up), or TIME_NEVER */
    int64_t last_us;            /* the last acknowledgement */
    int64_t read_back_until_us; /* writes acknowledged up to this time were read back, or
                                   TIME_DISTANT_PAST */
    int64_t read_requested_us;  /* time of the last `read` command, or TIME_NEVER */
    int64_t last_fault_us;      /* includes repairs */
    int64_t separated_us; /* when the leaders were partitioned for separate read-backs, or 0 */
    uint64_t acknowledged, lost;
    uint64_t repeated;
    uint64_t rolled_back; /* by a restore of the whole cluster; these are not lost */
    /* A write is slow if it has no reply for SLOW_WRITE_US. */
    uint64_t client_restarts, slow_writes;
    struct node_writes {
        uint64_t acknowledged, lost;
        struct write_span lost_span;   /* from the node's first lost write to its last */
        struct missing_writes missing; /* valid if the node is in read_separately */
    } node[CLIENTS_MAX];
    struct node_set read_separately; /* leaders that were read back separately */
    struct write_metrics evicted;    /* metrics of the evicted spans */
    struct node_set claimants;
    int64_t claimants_changed_us;
    int conflict_count;
    struct write_conflict conflict[WRITE_CONFLICTS_MAX]; /* oldest first */
    int span_count;
    struct write_span span[WRITE_SPANS_MAX];

    /* The same writes, grouped by client. */
    struct client_writes client[CLIENTS_MAX];
    int client_span_count;
    struct write_span client_span[CLIENT_SPANS_MAX]; /* `node` is the client */
};

static inline bool writes_are_ready(const struct writes *self) {
    return self->ready_us != TIME_NEVER;
}
/* If several leaders remain at the end of a run, ringleader partitions them to read back each one's
 * writes separately.  Nothing is measured after that.  Returns min(t_us, separated_us), or t_us if
 * they were not separated. */
static inline int64_t writes_clamp_time_us(const struct writes *self, int64_t t_us) {
    return self->separated_us > 0 && self->separated_us < t_us ? self->separated_us : t_us;
}
/* Returns true if there was a `read` command and the last one has completed. */
static inline bool writes_read_back_is_done(const struct writes *self) {
    return self->read_back_until_us >= self->read_requested_us;
}
/* Returns true if the writes were read back since the last fault, so that the count of lost writes
 * is valid. */
bool writes_are_checked(const struct writes *self);
/* Returns the time since the last acknowledged write.  If there is an external client, only its
 * writes count.  Returns 0 while writes succeed, and during startup. */
int64_t writes_current_outage_us(const struct writes *self, int64_t now_us);
enum write_outcome { WRITES_NONE, WRITES_DURABLE, WRITES_LOST };
/* Returns the outcome of the writes that `node` acknowledged in [from_us, until_us).  Returns
 * WRITES_LOST if any of them was lost. */
enum write_outcome writes_outcome(const struct writes *self, uint8_t node, int64_t from_us,
                                  int64_t until_us);
/* Returns the metrics of an interval.  until_us must not be in the future.  If from_us <=
 * evicted.until_us, the totals cover the whole run. */
struct write_metrics writes_metrics(const struct writes *self, int64_t from_us, int64_t until_us);
/* Like writes_metrics(), but for the gaps of one client. */
struct write_metrics writes_metrics_of_client(const struct writes *self, uint8_t client,
                                              int64_t from_us, int64_t until_us);

/* Reports each gap and split-brain interval between evicted.until_us and until_us to `listener`. */
void writes_report_intervals(const struct writes *self, int64_t until_us,
                             const struct interval_listener *listener);
/* Like writes_report_intervals(), but omits a gap that is still open at until_us.  These are the
 * intervals that are folded into `evicted` when it advances to until_us. */
void writes_report_evicted_intervals(const struct writes *self, int64_t until_us,
                                     const struct interval_listener *listener);

/* Appends "6,665 acknowledged, 1,616 of them lost, written to A from 16.0 s to 51.2 s".  States
 * that none were lost only after a read-back. */
void writes_describe(const struct writes *self, struct text *out);
/* Appends "1,616 acknowledged writes found lost, written to A from 16.0 s to 51.2 s".  Use during a
 * run.  Omits the number of acknowledged writes, which is not final yet. */
void writes_describe_loss(const struct writes *self, struct text *out);
/* Appends "2 writes were applied more than once". */
void writes_describe_repeated(uint64_t count, struct text *out);
/* Appends "800 writes from after the backup were rolled back by the restore". */
void writes_describe_rolled_back(uint64_t count, struct text *out);
/* Appends "A is missing 200 writes acknowledged from 16.0 s to 51.2 s". */
void writes_describe_missing(uint8_t node, const struct missing_writes *missing, struct text *out);
/* Appends " from 16.0 s to 51.2 s", or " at 16.0 s". */
void writes_describe_times(int64_t from_us, int64_t until_us, struct text *out);

struct event;

void writes_handle_event(struct writes *self, const struct event *event);
/* Returns true if applying this SYSTEM_EVENT_ACKNOWLEDGED would increase the split-brain time.  If
 * so, sets *out to the leaders and the interval that the event begins or extends. */
bool writes_show_two_leaders(const struct writes *self, const struct event *event,
                             struct write_conflict *out);
/* Records that `claimants` claim to be leader from t_us on.  are_partitioned means that no two of
 * them are connected. */
void writes_set_leaders(struct writes *self, int64_t t_us, struct node_set claimants,
                        bool are_partitioned);
/* Use instead of writes_set_leaders() for a multi-primary system.  Records which side of the
 * partition each primary is on, from t_us on.  Writes within WRITES_GAP_US after a fault are
 * ignored, because they may have been committed before the fault. */
void writes_set_primaries(struct writes *self, int64_t t_us, struct node_set primaries,
                          struct partition_sides sides);
/* Describes a SYSTEM_EVENT_ACKNOWLEDGED, SYSTEM_EVENT_LOST, SYSTEM_EVENT_MISSING_WRITES or
 * SYSTEM_EVENT_SERVED: how many writes, where and when. */
void writes_describe_event(const struct event *event, struct text *out);
