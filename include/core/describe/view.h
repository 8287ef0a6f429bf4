/* What a reader is shown of a run besides its state: the story of the last incident, the
 * log, and what programs reported.  Pure folds of events.  Times are cluster time in microseconds.
 *
 * A view takes about 300 KB, so keep it off the stack.
 */
#pragma once

#include <stdbool.h>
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

/* A line of the log, which leaves out routine events. */
struct view_line {
    struct event event; /* the first of its repetitions */
    int64_t last_us;    /* the last one */
    uint32_t repeat_count;
    struct node_set to; /* a program's SEND: all its receivers in that instant */
};

/* A message that was lost, or had no effect where it arrived. */
struct view_drop {
    struct state_message flight;
    enum drop_reason reason;
};

/* What a program last reported, in its own words; "" and TIME_PAST for nothing. */
struct view_report {
    char role[EVENT_WORD_BYTES];
    int64_t role_since_us;         /* since when it reports that word; only if there is one */
    char reason[EVENT_TEXT_BYTES]; /* for its role or its leader */
    int64_t follows_us;            /* when its leader last changed */
    int64_t last_alarm_us;         /* its last alarm */
    char stored[EVENT_TEXT_BYTES]; /* only this survives a restart */
    int64_t stored_us;
    char error[EVENT_TEXT_BYTES];
    int64_t error_us;
};

/* Two imaginary clients, on the first two sides of a cut.  Each sends one write when the cut is
 * made, which a leader on its side acknowledges as soon as it can commit.  If both were
 * acknowledged, the leader that remains after healing keeps only its own side's write. */
struct side_clients {
    bool is_partitioned; /* it still is */
    struct side_client {
        struct node_set side; /* of the last cut; empty: there was none */
        enum side_write { SIDE_UNACKNOWLEDGED, SIDE_ACKNOWLEDGED, SIDE_PRESERVED, SIDE_LOST } write;
        uint8_t leader; /* that acknowledged it */
    } client[SIDE_CLIENTS];
};

struct view {
    struct trace_header header;
    uint8_t nodes;
    uint8_t ring_position[NODES_MAX]; /* [node]: its position on the ring */
    const struct state *state; /* borrowed, at the same moment; a copy of the view needs its own */
    struct incident incident;
    struct last_election last_election;
    struct side_clients clients;
    struct view_property {
        uint64_t unexpected;           /* violations that the scenario did not ask for */
        int64_t first_us;              /* of the first violation, or TIME_PAST */
        char detail[EVENT_TEXT_BYTES]; /* of that */
    } property[PROPERTY_COUNT];
    uint64_t violations; /* unexpected ones */
    int drop_count;
    struct view_drop drops[VIEW_DROPS_MAX]; /* the last ones, oldest first */
    struct state_message last_delivered;    /* the last delivery; a DROP may follow */
    uint64_t log_total;                     /* lines ever; the last VIEW_LOG_MAX are kept */
    struct view_line log[VIEW_LOG_MAX];
    struct view_report reported[NODES_MAX];
    struct view_message_type {
        char name[EVENT_WORD_BYTES]; /* "": free */
        uint32_t weight;             /* how often it was sent recently */
    } type[VIEW_TYPES_MAX];          /* of programs' messages */
    char error[EVENT_TEXT_BYTES];    /* the last error of any program */
    int64_t error_us;
    PRIVATE_STORAGE(38 * 1024); /* see subject_describe.view_on_event */
};

/* Starts an empty view.  The header is copied; `state` is borrowed, and the caller keeps it up
 * to date. */
void view_init(struct view *self, const struct trace_header *header, const struct state *state);
/* The next event, before it is folded into the state. */
void view_on_event(struct view *self, const struct event *event);
/* Is a message on its way that a screen shows?  Acknowledgements of hops do not count. */
bool view_has_message_in_flight(const struct view *self, int64_t now_us);
/* Is a program's message routine: of a frequent type, from a node whose role has not changed? */
bool view_is_routine(const struct view *self, uint8_t from, const char *type, int64_t sent_us);
/* Returns how many lines of the log are kept, at most VIEW_LOG_MAX. */
int view_log_count(const struct view *self);
/* Returns a line of the log; back 0 is the newest.  Requires back < view_log_count(). */
const struct view_line *view_log_at(const struct view *self, int age);
