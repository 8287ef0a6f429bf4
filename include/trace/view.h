/* trace/view.h - what a screen tells of a run beside how the ring stands: the log, the counts.
 *
 * The dashboard reads no node's memory.  Live threads, the simulator and a
 * recorded trace look the same, and what is shown at a time t is the fold of the
 * events up to t.  How the ring stands is asked of `state`, which somebody else folds.
 *
 * Pure.  Some 300 KB because of the log, so static.  A copy has to be lent a state of its own.
 * All times are cluster time in microseconds.
 */
#ifndef TRACE_VIEW_H
#define TRACE_VIEW_H

#include "trace/sides.h"
#include "trace/story.h"

enum {
    VIEW_NOTABLE_MAX = 512, /* events worth a line in the calm log */
    VIEW_ENDS_MAX = 16,     /* messages without effect, for a glance after their end */
    VIEW_TYPES_MAX = 8,     /* of programs' messages, those seen lately */
};

/* A token that was lost, or had no effect where it arrived. */
struct view_end {
    struct state_flight flight;
    enum drop_reason reason;
};

struct view_property {
    uint64_t unexpected;           /* how often when the scenario did not say so */
    int64_t first_us;              /* of the first time; TIME_PAST: never */
    char detail[EVENT_TEXT_BYTES]; /* of the first time */
};

struct view_line {
    struct event event; /* the first of its kind in a row */
    int64_t last_us;    /* when it happened last; event.t_us is the first time */
    uint32_t times;     /* 1, or how often the same thing was repeated meanwhile */
    struct node_set to; /* SEND of a program: all whom it sent that to at once */
};

/* What a node's program has told last: the state keeps what follows from that, this its words.
 * "" and TIME_PAST: nothing. */
struct view_told {
    char role[EVENT_WORD_BYTES];   /* in this life */
    char why[EVENT_TEXT_BYTES];    /* the reason it gave with that, or with whom it follows */
    int64_t follows_us;            /* since when it follows whom it follows, or nobody */
    int64_t woken_us;              /* its last alarm */
    char stored[EVENT_TEXT_BYTES]; /* across lives */
    int64_t stored_us;
    char error[EVENT_TEXT_BYTES]; /* what was wrong with it last, in this life */
    int64_t error_us;
};

/* How much of what programs say lately is of this type. */
struct view_type {
    char word[EVENT_WORD_BYTES]; /* "": free */
    uint32_t weight;
};

struct view {
    struct trace_header header;
    uint8_t nodes;
    uint8_t place[NODES_MAX];    /* node -> its place on the ring, 0 first */
    const struct state *state;   /* borrowed: the ring at the same moment */
    struct story story;          /* of the last incident */
    struct side_clients clients; /* of the last cut */
    struct view_property property[PROPERTY_COUNT];
    uint64_t violations; /* unexpected ones */
    uint32_t end_count;  /* ever; the last VIEW_ENDS_MAX are kept */
    struct view_end end[VIEW_ENDS_MAX];
    struct state_flight arrived; /* the last that arrived: it may have no effect */
    uint64_t notable_count;      /* lines ever; the last VIEW_NOTABLE_MAX are kept */
    struct view_line notable[VIEW_NOTABLE_MAX];
    struct view_told told[NODES_MAX];      /* of programs */
    struct view_type type[VIEW_TYPES_MAX]; /* of their messages */
    char error[EVENT_TEXT_BYTES];          /* the last of all, be it nobody's own */
    int64_t error_us;
};

void view_init(struct view *self, const struct trace_header *header, const struct state *state);
/* The next event, in the order of the trace, before it is folded into the state.  Total: strange
 * events are survived. */
void view_event(struct view *self, const struct event *event);

/* Is a message under way that a screen shows? */
bool view_any_travels(const struct view *self, int64_t now_us);

/* Does this message of a program say only that all is as it was: is much of what is said lately of
 * its type, and its sender what it was before?  Of a real system the event says so itself. */
bool view_is_routine(const struct view *self, uint8_t from, const char *type, int64_t sent_us);

/* Ends kept. */
int view_end_count(const struct view *self);
/* 0 is the newest.  Requires 0 <= back < view_end_count(). */
const struct view_end *view_end_at(const struct view *self, int back);

/* ---- the log -------------------------------------------------------------- */

/* Lines kept. */
int view_log_count(const struct view *self);
/* 0 is the newest.  Requires 0 <= back < view_log_count(). */
const struct view_line *view_log_at(const struct view *self, int back);

#endif
