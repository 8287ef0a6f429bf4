/* Display data derived from a run's events, in addition to `struct state`: the latest incident, the
 * event log, and what node programs reported.  Times are cluster time in microseconds.
 *
 * A view takes about 300 KB, so keep it off the stack.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/election/reasons.h"
#include "core/describe/incident.h"
#include "core/describe/explanation_failover.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

enum { VIEW_LOG_MAX = 512, VIEW_DROPS_MAX = 16, VIEW_TYPES_MAX = 8, SIDE_CLIENTS = 2 };

/* A line of the event log, which omits routine events. */
struct view_line {
    struct event event; /* the first occurrence */
    int64_t last_us;    /* time of the last occurrence */
    uint32_t repeat_count;
    struct node_set to; /* for a node program's EVENT_SEND: all receivers of the broadcast */
};

/* A message that was lost, or ignored by its receiver. */
struct view_drop {
    struct state_message message;
    enum drop_reason reason;
};

/* A node's latest reports, verbatim.  Missing strings are "", and missing times are
 * TIME_DISTANT_PAST. */
struct view_report {
    char role[EVENT_WORD_BYTES];
    int64_t role_since_us;         /* valid only if `role` is set */
    char reason[EVENT_TEXT_BYTES]; /* the node's explanation of its role or leader */
    int64_t leader_changed_us;     /* when its leader last changed */
    int64_t last_alarm_us;
    char stored[EVENT_TEXT_BYTES]; /* the last value written to stable storage */
    int64_t stored_us;
    char error[EVENT_TEXT_BYTES];
    int64_t error_us;
    bool error_is_exit; /* the program exited, as opposed to violating the protocol */
};

/* Two simulated clients, one on each of the first two sides of a partition.  Each sends one write
 * when the partition starts.  A leader on that side acknowledges the write as soon as it can
 * commit.  If both writes are acknowledged, only the write on the surviving leader's side is
 * preserved after healing. */
struct side_clients {
    bool is_partitioned;
    struct side_client {
        struct node_set side; /* in the last partition; empty if there was none */
        enum side_write { SIDE_UNACKNOWLEDGED, SIDE_ACKNOWLEDGED, SIDE_PRESERVED, SIDE_LOST } write;
        uint8_t leader; /* the leader that acknowledged the write */
    } client[SIDE_CLIENTS];
};

struct view {
    struct trace_header header;
    uint8_t node_count;
    uint8_t ring_position[NODES_MAX]; /* indexed by node */
    const struct state *state;        /* Borrowed.  To copy a view, copy the state too. */
    struct incident incident;
    struct last_election last_election;
    struct side_clients clients;
    struct view_property {
        uint64_t unexpected;           /* violations that the scenario did not expect */
        int64_t first_us;              /* of the first violation, or TIME_DISTANT_PAST */
        char detail[EVENT_TEXT_BYTES]; /* of the first violation */
    } property[PROPERTY_COUNT];
    uint64_t unexpected_violations; /* unexpected ones */
    int drop_count;
    struct view_drop drops[VIEW_DROPS_MAX]; /* the most recent, oldest first */
    struct state_message last_delivered; /* saved because an EVENT_DROP may follow the delivery */
    uint64_t log_total;                  /* lines ever logged; the last VIEW_LOG_MAX are retained */
    struct view_line log[VIEW_LOG_MAX];
    struct view_report reported[NODES_MAX];
    struct view_message_type {
        char name[EVENT_WORD_BYTES]; /* "" if the slot is free */
        uint32_t weight;             /* moving average of the send frequency */
    } message_types[VIEW_TYPES_MAX]; /* the most frequent message types of node programs */
    char error[EVENT_TEXT_BYTES];    /* the last error of any program */
    int64_t error_us;
    PRIVATE_STORAGE(38 * 1024); /* for subject_describe.on_view_event */
};

/* Initializes an empty view.  The header is copied; `state` is borrowed, and the caller keeps it up
 * to date. */
void view_init(struct view *self, const struct trace_header *header, const struct state *state);
/* Updates the view.  Call before `event` is applied to the state. */
void view_handle_event(struct view *self, const struct event *event);
/* Returns true if a message other than a hop acknowledgement is in flight. */
bool view_has_message_in_flight(const struct view *self, int64_t now_us);
/* Returns true if `type` is a frequent message type, and `from` had not just changed its role at
 * `sent_us`. */
bool view_is_routine_message(const struct view *self, uint8_t from, const char *type,
                             int64_t sent_us);
/* Returns the number of retained log lines, at most VIEW_LOG_MAX. */
int view_log_count(const struct view *self);
/* Returns a log line; `age` 0 is the newest.  Requires age < view_log_count(). */
const struct view_line *view_log_at(const struct view *self, int age);
