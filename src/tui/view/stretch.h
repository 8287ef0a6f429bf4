/* tui/view/stretch.h - a stretch of time of a run: lanes, messages, marks; what the space-time
 * diagram draws.
 *
 * Events in, segments out; knows nothing of cells.  Only the events of the stretch are
 * read; how the ring stood where it begins comes from run/history.c.
 */
#ifndef TUI_VIEW_STRETCH_H
#define TUI_VIEW_STRETCH_H

#include "run.h"

enum {
    STRETCH_MESSAGES_MAX = 2048,
    STRETCH_MARKS_MAX = 2048,
    STRETCH_ROWS_MAX = 110,
    STRETCH_AFTER_MAX = 2000, /* events looked at below the stretch, for arrivals */
};

enum fate {
    FATE_UNDER_WAY, /* end_us is a guess */
    FATE_ARRIVED,
    FATE_LOST,      /* did not arrive */
    FATE_DISCARDED, /* arrived, and meant nothing */
};

struct stretch_message {
    size_t number; /* of its SEND in the history */
    uint64_t id;
    uint8_t from, to, origin;
    enum message_kind kind;
    uint32_t term;
    int64_t sent_us, end_us;
    bool routine; /* of a real system */
    enum fate fate;
    enum drop_reason reason;     /* LOST, DISCARDED */
    char word[EVENT_WORD_BYTES]; /* of a program: its type; else "" */
};

/* As event `number` sends it: under way. */
struct stretch_message message_sent(const struct event *event, size_t number);
/* A DELIVER or DROP of it. */
void message_end(struct stretch_message *self, const struct event *event);

/* Something that happened at one instant: to a node, or (NODE_NONE) to the whole ring. */
struct stretch_mark {
    size_t number;
    int64_t t_us;
    uint8_t node;
    enum event_kind kind;
    enum role role; /* ROLE */
    uint8_t leader; /* SIGN */
    uint32_t term;
    bool begins; /* LEASE: the first of a leadership */
};

/* How a lane looks at the end of a row. */
struct stretch_cell {
    enum node_status status;
    bool promised;
};

struct stretch {
    int64_t top_us, row_us, now_us; /* now_us: nothing is known after it */
    int rows;
    int known_rows; /* rows that begin by now_us */
    bool acks;      /* HOPACKs and routine ones are among the messages */
    int message_count, mark_count;
    bool crowded; /* there was more than could be kept */
    struct stretch_cell cell[NODES_MAX][STRETCH_ROWS_MAX];
    struct stretch_message message[STRETCH_MESSAGES_MAX];
    struct stretch_mark mark[STRETCH_MARKS_MAX];
};

/* Fills *out from its top_us, row_us, rows, now_us and acks.
 *   end     events that may be looked at (those folded into what is shown) */
void stretch_fill(struct moment *moment, const struct history *history, size_t end,
                  struct stretch *out);

/* The nearest event before or after `number` that can be picked on the node's lane; false: none
 * within 20000 events. */
bool stretch_next(const struct history *history, size_t end, size_t number, bool forward,
                  uint8_t node, bool acks, size_t *out);

/* ---- one token on its way round the ring ------------------------------------------- */

enum { JOURNEY_HOPS_MAX = 24 };

struct hop {
    struct stretch_message message;
    struct node_set signatures; /* that it carried */
    bool signs;                 /* the receiver signed it */
};

struct journey {
    int count;
    int picked; /* the hop that was asked about */
    bool home;  /* it came back to its origin */
    int64_t home_us;
    struct hop hop[JOURNEY_HOPS_MAX];
};

/* The hops of the token that event `number`, a SEND, DELIVER or DROP, is about.  False:
 * it is about none. */
bool journey_of(const struct history *history, size_t end, size_t number, struct journey *out);

#endif
