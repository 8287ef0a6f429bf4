/* The player runs a scenario and judges its expectations.
 *
 * Call player_time() before an event is folded into the state, and player_event() after.  Call
 * player_next() after each event, and when the time that it named has come.
 *
 * With `reader` set, pages, `ask` and `wait key` wait for a person.  Otherwise the player skips the
 * text and does itself what `ask` asks for.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/condition.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

enum player_action_kind {
    PLAYER_SUBMIT,     /* carry out the commands, all in one instant */
    PLAYER_EXPECT,     /* the expectation on `line` was met or has failed */
    PLAYER_BACKGROUND, /* start a second player for `background`, while this one goes on */
    PLAYER_WAIT,       /* nothing to do before until_us, unless an event or a key comes */
    PLAYER_DONE,
};

/* Only the members that the kind uses are set. */
struct player_action {
    enum player_action_kind kind;
    bool met;
    bool unplayed; /* EXPECT: as in struct event */
    uint32_t line;
    const struct scenario_line *background; /* borrowed */
    char text[EVENT_TEXT_BYTES]; /* the statement and, if it failed, the state of the ring */
    struct condition_span span;  /* on which a failure hangs */
    int64_t until_us;            /* may be TIME_NEVER */
    int command_count;
    struct command command[STATEMENT_COMMANDS_MAX];
};

/* What the current line waits for. */
enum player_stage {
    STAGE_NEXT,   /* its time, or for the page before it to be turned */
    STAGE_LEADER, /* a leader, to resolve its words */
    STAGE_EFFECT, /* the events of its commands */
    STAGE_WATCH,  /* its condition */
    STAGE_ASK,    /* the reader's command */
    STAGE_KEY,    /* the reader's key */
    STAGE_CHOICE, /* the reader's guess */
};

struct player {
    const struct scenario_line *line; /* borrowed, as is the state */
    int count;
    const struct state *state;
    bool reader;
    bool in_background; /* it is the second player of a PLAYER_BACKGROUND */
    int64_t began_us;   /* absolute times count from here */

    int index; /* of the current line */
    enum player_stage stage;
    int64_t done_us;  /* when the previous line was done */
    int64_t start_us; /* when this line was reached; in STAGE_EFFECT, when it was submitted */
    int64_t held_us;  /* when what it waits for came true; TIME_NEVER: not yet */
    struct condition_watch watch;
    struct command submitted;
    int pending;               /* EFFECT: commands whose COMMAND event is still to come */
    struct node_set awaited;   /* EFFECT: nodes whose own event is still to come */
    struct node_set answering; /* EFFECT: see subject_scenario.answering() */

    uint8_t asked_leader; /* ASK: who led last, even if the reader has just killed it */
    bool pressed;         /* the reader has pressed the key, or Enter to skip */
    int page, page_lines; /* the lines on display */
    bool read;            /* the reader has responded to that page */
    bool turned;          /* the reader has just turned it */
    bool stays;           /* it waits for Enter once more, instead of turning when its lines end */
    int printed;          /* lines that player_next_text() has passed */
    int question, guess;  /* index of the first choice; the reader's, from 1, or 0 */
    bool interrupted;     /* see player_interrupt() */
    struct {              /* until the next page */
        bool pauses;
        int slower;  /* a factor; 0: none */
        bool failed; /* the remark is about a failure */
        char remark[EVENT_TEXT_BYTES];
    } this_page;
};

/* Plays lines[0..count) from now on, or from the end of the start-up. */
void player_begin(struct player *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us);

/* Tells the player that time has reached now_us.  Call it before the state takes in an event. */
void player_time(struct player *self, int64_t now_us);

/* Tells the player of an event.  Call it after the state has taken it in. */
void player_event(struct player *self, const struct event *event);

/* Sets *out to what the caller is to do next.  All events up to now_us must have been passed in;
 * now_us must never decrease.  Nothing is played during the start-up. */
void player_next(struct player *self, int64_t now_us, struct player_action *out);
/* The run ends while an endless condition is being watched; its scenario was over at over_us.
 * Reports it as met, unless it has not been watched for any time. */
void player_end(struct player *self, int64_t over_us, int64_t now_us, struct player_action *out);

/* Returns how many of its `expect` lines have no result yet, without those in the background. */
int player_undecided(const struct player *self);

/* Returns the text of the next `say` that has been played since the last call (borrowed from the
 * scenario), or NULL. */
const char *player_next_text(struct player *self);

/* Adds what the current line waits for, to complete "waiting for ...", and sets since when it does
 * and until when at most, which may be TIME_NEVER.  Returns false if there is no line, or if it
 * waits for the reader. */
bool player_wait(const struct player *self, int64_t now_us, int64_t *since_us, int64_t *until_us,
                 struct text *what);

/* What limits the wait of the current line. */
enum player_limit {
    LIMIT_FIXED,       /* it takes its time whatever happens, or does not wait */
    LIMIT_PATIENCE,    /* the scenario gives no limit, so it is the run's patience */
    LIMIT_WITHIN,      /* its `within` or the default, which is no longer than the patience */
    LIMIT_LONG_WITHIN, /* its `within`, which is longer */
};
enum player_limit player_limit(const struct player *self);

/* What a page waits for, and what its `text` is then. */
enum page_wants {
    PAGE_NOTHING, /* it goes on by itself at due_us */
    PAGE_KEY,     /* the key's name: `Enter`, `Space`, `t` */
    PAGE_COMMAND, /* the command to give */
    PAGE_EVENT,   /* the condition and the state of the ring: "leader B (nobody leads)" */
    PAGE_GUESS,
    PAGE_RIDDLE,
};

struct player_page {
    int step, steps; /* from 1; they count pages, or lines if there are no pages */
    int line_count, choice_count;
    const char *line[PAGE_LINES_MAX], *choice[CHOICES_MAX]; /* borrowed from the scenario */
    enum page_wants wants;
    bool by_itself; /* EVENT: the reader only has to watch */
    char text[EVENT_TEXT_BYTES];
    int64_t due_us; /* may be TIME_NEVER */
};

/* Fills *out with what to show the reader now.  Returns false if no scenario is playing. */
bool player_page(const struct player *self, int64_t now_us, struct player_page *out);
/* Will it go on only when the reader turns the page? */
bool player_waits_for_turning(const struct player *self);
/* Does any line of the current page wait for this key? */
bool player_page_has_key(const struct player *self, const char *name);
/* Returns true if the scenario was waiting for this key.  Enter turns the page, carries out an
 * `ask`, or ends a `wait`.  A digit answers a question. */
bool player_key(struct player *self, const char *name);

/* Fills `out` with the commands that the reader is asked for now, and returns how many. */
int player_asked(const struct player *self, struct command out[STATEMENT_COMMANDS_MAX]);

/* May the reader give this command?  True if it disturbs nothing, if it is a step towards what
 * is asked, or during a `wait`. */
bool player_allows(const struct player *self, const struct command *command);
/* The reader has done what the page does not allow, so the player stays on that page and takes no
 * keys.  It still watches a riddle, and goes on once that is solved. */
void player_interrupt(struct player *self);
