/* scenario/player.h - plays a scenario on a clock and judges its expectations.
 *
 * Between the events and whoever carries out what it says: before an event is folded into the
 * state call player_time(), after it player_event(); ask player_next() after each event and
 * whenever the time it named has come.  Plain data that borrows the lines and the state.
 *
 * With a reader, somebody reads along: pages, `ask` and `wait key` wait for that person.  Without
 * one nothing is read, and what is asked for the player does itself.
 */
#ifndef SCENARIO_PLAYER_H
#define SCENARIO_PLAYER_H

#include "scenario/scenario.h"

enum player_action_kind {
    PLAYER_SUBMIT, /* carry out the commands, all now; their events must come back */
    PLAYER_EXPECT, /* `text`, line `line`, was met or failed */
    PLAYER_BESIDE, /* the line `beside` is to be judged by a player of its own from now on */
    PLAYER_WAIT,   /* nothing to do before until_us, unless an event or a key comes */
    PLAYER_DONE,   /* the scenario is over; so it stays */
};

/* Only what the kind needs is set. */
struct player_action {
    enum player_action_kind kind;
    bool met;
    uint32_t line;
    const struct scenario_line *beside; /* borrowed */
    char text[EVENT_TEXT_BYTES];        /* the statement; when it failed, also how things stand */
    int64_t until_us;                   /* TIME_NEVER: only an event or a key can help */
    int command_count;
    struct command command[STATEMENT_COMMANDS_MAX];
};

enum player_stage {
    STAGE_NEXT,   /* the line waits for its time, or for the page before it to be read */
    STAGE_LEADER, /* whom the line means is not yet known */
    STAGE_EFFECT, /* submitted; its events are awaited */
    STAGE_WATCH,  /* `expect`, `wait` and `riddle`: does it hold? */
    STAGE_ASK,    /* the reader is to do it */
    STAGE_KEY,    /* the reader is to press it */
    STAGE_CHOICE, /* the reader is to guess */
};

struct player {
    const struct scenario_line *line; /* [0, count) */
    int count;
    const struct state *state;
    bool reader;
    bool beside;      /* it plays one line while others go on */
    int64_t began_us; /* absolute times count from here */
    /* the line being played */
    int index;
    enum player_stage stage;
    int64_t done_us;              /* when the previous line was done */
    int64_t start_us;             /* when this line was reached */
    int64_t held_us;              /* WATCH, ASK: when it came true, TIME_NEVER: not yet */
    struct condition_watch watch; /* .refused: writes when the line before was carried out;
                                     violations count from the beginning */
    int untold;                   /* EFFECT: commands whose own event is to come */
    enum command_kind submitted;
    struct node_set awaited; /* EFFECT: nodes whose STOP, START, STALL or WAKE is to come */
    /* the reader */
    uint8_t asked_leader; /* ASK: who led last; a leader who was killed is no leader any more */
    bool pressed;         /* KEY: it was; ASK, WATCH: Enter, to go on */
    int page, page_lines; /* what is to be read: lines [page, page + page_lines) */
    bool read, turned;    /* that page; and the scenario had to wait for it */
    bool watched;         /* something has come true since a key was pressed */
    int said;             /* lines that player_said() has looked at */
    int question, guess;  /* the line of its first choice; the reader's, from 1, or 0 */
    bool detour;          /* see player_detour() */
    struct {              /* until the next page */
        bool pauses;
        int slower; /* times; 0: as ever */
        bool amiss; /* the remark tells of something that went wrong */
        char remark[EVENT_TEXT_BYTES];
    } here;
};

/* Plays lines[0..count) from now on; count 0: player_next() always answers DONE.  A real system has
 * to start first. state  knows all events so far */
void player_begin(struct player *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us);
/* Nothing has happened up to now_us since the last event. */
void player_time(struct player *self, int64_t now_us);
/* The state knows this event now. */
void player_event(struct player *self, const struct event *event);
/* What to do now.  Everything up to now_us must have been told; now_us never falls. */
void player_next(struct player *self, int64_t now_us, struct player_action *out);

/* The run ends, and what must be so to its end has been: PLAYER_EXPECT.  Requires: the line at hand
 * is being watched. */
void player_end(struct player *self, int64_t now_us, struct player_action *out);

/* When the line at hand is to be reached. */
int64_t player_due_us(const struct player *self);
/* Does it go on only when the reader has turned the page? */
bool player_waits_for_turning(const struct player *self);

/* The next line that was said since this was last asked; NULL: none. */
const char *player_said(struct player *self);

/* ---- for whoever reads along -------------------------------------------------------- */

/* What the scenario waits for. */
enum page_wants {
    PAGE_NOTHING, /* it goes on by itself at due_us */
    PAGE_KEY,     /* text: its name, as in `Enter`, `Space` or `b` */
    PAGE_DEED,    /* text: the command that is to be given, as it can be typed at the prompt */
    PAGE_EVENT,   /* text: what is to come true, and how things stand: "leader B (nobody leads)" */
    PAGE_GUESS,   /* the number of a choice */
    PAGE_RIDDLE,  /* whatever solves it */
};

struct player_page {
    int step, steps; /* 1-based; a step is a page or, where nothing is said, a line */
    int line_count;
    const char *line[PAGE_LINES_MAX]; /* to be read; borrowed from the scenario; "" parts them */
    int choice_count;
    const char *choice[CHOICES_MAX]; /* GUESS; borrowed */
    enum page_wants wants;
    bool by_itself; /* EVENT: it is expected, and the reader has only to watch */
    char text[EVENT_TEXT_BYTES];
    int64_t due_us; /* TIME_NEVER: when something has come true */
};

/* What is to be seen of the scenario now.  False: none plays. */
bool player_page(const struct player *self, int64_t now_us, struct player_page *out);
/* Does the page at hand ask for this key, now or before? */
bool player_page_has_key(const struct player *self, const char *name);
/* The commands that the reader is asked for now, and how many; 0: none. */
int player_asked(const struct player *self, struct command out[STATEMENT_COMMANDS_MAX]);
/* Does the page reckon with this command of the reader's: is it a step to what is asked for, or
 * does a `wait` leave the ring to the reader? */
bool player_allows(const struct player *self, const struct command *command);
/* A copy of `from` for another ring, on which the reader does what the page does not allow.  It
 * stays on that page; only a riddle is still watched, and once that is solved it is no detour. */
void player_detour(struct player *self, const struct player *from, const struct state *state,
                   int64_t now_us);

/* The reader has pressed a key.  True: the scenario waited for it.  Enter turns the page, does what
 * is asked for, and ends a `wait`.  No page is turned without a key: what was asked for, awaited or
 * expected below it is to be seen with its text until then. */
bool player_key(struct player *self, const char *name);

#endif
