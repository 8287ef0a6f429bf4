/* view.h - what a reader is shown of a run besides its state: the story of the last incident, the
 * log, and what programs reported.  Pure folds of events.  Times are cluster time in microseconds.
 */
#pragma once

#include "trace.h"

/* ==== The story of the last incident, in five to ten steps.
 *
 * An incident begins with a cause and is over when a node leads steadily again: "cut: AB | CDE,
 * heartbeat lost, A's lease is over, promises over, C stands, C asks for votes, C leads term 2".
 * Copy a story with `=`.
 */

/* symbol, sign, its style, is it a cause?, short sentence, full sentence ("": the same).  In a
 * sentence @ is `who`, {a|b} the singular or plural to go with it, $ is `node` and * " term 3".
 * Sentences that need more are put together in view/story.c. */
#define STORY_KINDS(X)                                                                             \
    X(START, "▸", FOLLOWER, true, "@ {starts|start}", "")                                          \
    X(KILL, "✖", WARN, true, "@ {is|are} killed", "")                                              \
    X(REVIVE, "●", FOLLOWER, true, "@ {is|are} back", "")                                          \
    X(STALL, "‖", STALLED, true, "@ {is|are} stalled", "")                                         \
    X(WAKE, "▸", FOLLOWER, true, "@ {wakes|wake} up", "")                                          \
    X(RESIGN, "○", FOLLOWER, true, "@ {hands|hand} over", "")                                      \
    X(CUT, "✂", CUT, true, "", "")                                                                 \
    X(HEAL, "·", FOLLOWER, true, "links are healed", "")                                           \
    X(FAULT, "·", FOLLOWER, true, "", "") /* of messages, clocks or disks */                       \
    X(HEARTBEAT, "✗", BAD, false, "heartbeat lost", "$'s heartbeat")                               \
    X(LAPSE, "☆", WARN, false, "$'s lease is over", "$'s lease is over: it leads nobody")          \
    X(FREE, "·", FOLLOWER, false, "promises over", "votes are no longer promised to $")            \
    X(STUCK, "✗", BAD, false, "no majority", "no ")                                                \
    X(STAND, "◇", TOKEN_ELECTION, false, "@ {stands|stand}", "")                                   \
    X(ASK, "◉", TOKEN_LEADER, false, "", "") /* for votes */                                       \
    X(GIVE_UP, "✗", BAD, false, "$ gets no majority", "$ gives up: no majority in time")           \
    X(LEAD, "★", LEADER, false, "$ leads*", "")                                                    \
    X(STILL_LEAD, "★", LEADER, false, "$ still leads", "")                                         \
    X(FOLLOW, "●", FOLLOWER, false, "@ {follows|follow} $", "")                                    \
    X(TWO_LEADERS, "!", BAD, false, "", "@ {leads|lead at the same time}")                         \
    X(REFUSED, "✗", WARN, false, "resource refuses $", "the resource refuses $: old term")         \
    X(STEP_DOWN, "☆", WARN, false, "$ steps down", "")                                             \
    X(ENDED, "✖", BAD, true, "@ {has|have} ended", "@ ended by {itself|themselves}")               \
    X(ERROR, "✗", BAD, true, "@ {makes a mistake|make mistakes}", "@ {breaks|break} the protocol") \
    X(LOST, "✗", BAD, false, "", "") /* `amount` confirmed writes */                               \
    X(VIOLATION, "!", BAD, false, "", "")                                                          \
    X(LOGGED, "·", FOLLOWER, false, "", "") /* use logged_say() on the event `first` */

enum story_kind {
#define X(symbol, ...) STORY_##symbol,
    STORY_KINDS(X)
#undef X
    STORY_COUNT
};

struct story_step {
    int64_t t_us, last_us; /* when it happened first and last */
    uint64_t first, last; /* its events, numbered from 0; for what time alone did, the next event */
    int64_t amount; /* FAULT: us or ppm, or 1 for a disk that hangs; LOST: writes; LOGGED: weight */
    enum story_kind kind;
    uint32_t term;  /* of the lease or candidacy; KILL STALL: the term it led, or 0 */
    uint32_t times; /* how often it happened */
    struct node_set who;
    uint8_t node;  /* the first of them, or NODE_NONE; FREE FOLLOW: the leader */
    uint8_t votes; /* LEAD STILL_LEAD: its votes; STUCK: the size of the largest side */
    uint8_t nodes, voters, need; /* the size of the ring, of those who vote and of a quorum; the
                                    last two are 0 for programs */
    uint8_t command;             /* CUT FAULT: enum command_kind; LOGGED: enum logged_kind */
    uint8_t property;            /* VIOLATION */
    uint8_t x, y;                /* CUT FAULT: the link; NODE_NONE: all */
    uint8_t side_count;          /* CUT: see cuts_sides() */
    struct node_set side[NODES_MAX];
};

enum { STORY_STEPS_MAX = 24 };

struct story {
    int64_t began_us;
    bool over; /* the next disturbance begins a new incident */
    int count;
    struct story_step early_loss; /* a heartbeat lost while all was well; times 0: none */
    struct story_step step[STORY_STEPS_MAX]; /* oldest first; the first is never dropped */
};

void story_init(struct story *self);
/* The next event, with the state before it. */
void story_event(struct story *self, const struct state *before, const struct event *event);
/* Adds what time alone has done by now.  Use it on a copy: the next event does the same. */
void story_time(struct story *self, const struct state *state, int64_t now_us);
bool story_step_is_cause(const struct story_step *step);
const char *story_step_sign(const struct story_step *step); /* one column */
/* At most 35 columns, or if `brief` 18. */
void story_step_say(const struct story_step *step, bool brief, struct text *out);

/* For view/logs/, which makes the story of log files.  A new step begins an incident, if need be.
 */
void story_logged(struct story *self, const struct state *before, const struct event *event);
struct story_step *story_add(struct story *self, const struct state *state, enum story_kind kind,
                             int64_t t_us, uint8_t node);
struct story_step *story_repeat(struct story_step *step, const struct state *state, int64_t t_us);

/* ==== The view: what a screen needs besides the state.  About 300 KB, so keep it static. */

enum { VIEW_NOTABLE_MAX = 512, VIEW_ENDS_MAX = 16, VIEW_TYPES_MAX = 8, SIDE_CLIENTS = 2 };

/* A line of the log, which leaves out routine events. */
struct view_line {
    struct event event; /* the first of its repetitions */
    int64_t last_us;    /* the last one */
    uint32_t times;
    struct node_set to; /* a program's SEND: all its receivers in that instant */
};

/* A token that was lost, or had no effect where it arrived. */
struct view_end {
    struct state_flight flight;
    enum drop_reason reason;
};

/* What a program last reported, in its own words; "" and TIME_PAST for nothing. */
struct view_report {
    char role[EVENT_WORD_BYTES];
    char why[EVENT_TEXT_BYTES];    /* for its role or its leader */
    int64_t follows_us;            /* when its leader last changed */
    int64_t woken_us;              /* its last alarm */
    char stored[EVENT_TEXT_BYTES]; /* only this survives a restart */
    int64_t stored_us;
    char error[EVENT_TEXT_BYTES];
    int64_t error_us;
};

/* Two imaginary clients, on the first two sides of a cut.  Each sends one write when the cut is
 * made, which a leader on its side confirms as soon as it can commit.  If both were confirmed, the
 * leader that remains after healing keeps only the write of its own side. */
struct side_clients {
    bool cut; /* it still is */
    struct side_client {
        struct node_set side; /* of the last cut; empty: there was none */
        enum side_write { SIDE_UNCONFIRMED, SIDE_CONFIRMED, SIDE_KEPT, SIDE_GONE } write;
        uint8_t leader; /* that confirmed it */
    } client[SIDE_CLIENTS];
};

struct view {
    struct trace_header header;
    uint8_t nodes;
    uint8_t place[NODES_MAX];  /* [node]: its position on the ring */
    const struct state *state; /* borrowed, at the same moment; a copy of the view needs its own */
    struct story story;
    struct side_clients clients;
    struct view_property {
        uint64_t unexpected;           /* violations that the scenario did not ask for */
        int64_t first_us;              /* of the first violation, or TIME_PAST */
        char detail[EVENT_TEXT_BYTES]; /* of that */
    } property[PROPERTY_COUNT];
    uint64_t violations; /* unexpected ones */
    int end_count;
    struct view_end end[VIEW_ENDS_MAX]; /* the last ones, oldest first */
    struct state_flight arrived;        /* the last delivery; a DROP may follow */
    uint64_t notable_count;             /* lines ever; the last VIEW_NOTABLE_MAX are kept */
    struct view_line notable[VIEW_NOTABLE_MAX];
    struct view_report reported[NODES_MAX];
    struct view_type {
        char word[EVENT_WORD_BYTES]; /* "": free */
        uint32_t weight;             /* how often it was sent recently */
    } type[VIEW_TYPES_MAX];          /* of programs' messages */
    char error[EVENT_TEXT_BYTES];    /* the last error of any program */
    int64_t error_us;
};

void view_init(struct view *self, const struct trace_header *header, const struct state *state);
/* The next event, before it is folded into the state. */
void view_event(struct view *self, const struct event *event);
/* Is a message on its way that a screen shows? */
bool view_any_travels(const struct view *self, int64_t now_us);
/* Is a program's message routine: of a frequent type, from a node whose role has not changed? */
bool view_is_routine(const struct view *self, uint8_t from, const char *type, int64_t sent_us);
/* back 0 is the newest.  Requires back < the count. */
int view_log_count(const struct view *self);
const struct view_line *view_log_at(const struct view *self, int back);
