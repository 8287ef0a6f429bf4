/* The player runs a scenario and judges its expectations.
 *
 * Call runner_on_time() before an event is folded into the state, and runner_on_event() after. Call
 * runner_next() after each event, and when the time that it named has come.
 *
 * With `is_interactive` set, pages, `ask` and `wait key` wait for a person.  Otherwise the player
 * skips the text and does itself what `ask` asks for.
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

enum runner_action_kind {
    RUNNER_SUBMIT,     /* carry out the commands, all in one instant */
    RUNNER_EXPECT,     /* the expectation on `line` was met or has failed */
    RUNNER_BACKGROUND, /* start a second player for `background`, while this one goes on */
    RUNNER_WAIT,       /* nothing to do before until_us, unless an event or a key comes */
    RUNNER_DONE,
};

/* Only the members that the kind uses are set. */
struct runner_action {
    enum runner_action_kind kind;
    bool is_met;
    bool is_unexecuted; /* EXPECT: as in struct event */
    uint32_t line;
    const struct scenario_line *background; /* borrowed */
    char text[EVENT_TEXT_BYTES];        /* the statement and, if it failed, the state of the ring */
    struct condition_interval interval; /* on which a failure hangs */
    int64_t until_us;                   /* may be TIME_NEVER */
    int command_count;
    struct command command[STATEMENT_COMMANDS_MAX];
};

/* What the current line waits for. */
enum runner_stage {
    STAGE_NEXT,   /* its time, or for the page before it to be turned */
    STAGE_LEADER, /* a leader, to resolve its words */
    STAGE_EFFECT, /* the events of its commands */
    STAGE_WATCH,  /* its condition */
    STAGE_ASK,    /* the reader's command */
    STAGE_KEY,    /* the reader's key */
    STAGE_CHOICE, /* the reader's guess */
};

struct runner {
    const struct scenario_line *lines; /* borrowed, as is the state */
    int count;
    const struct state *state;
    bool is_interactive;
    bool in_background; /* it is the second player of a RUNNER_BACKGROUND */
    int64_t origin_us;  /* absolute times count from here */

    int index; /* of the current line */
    enum runner_stage stage;
    int64_t done_us;      /* when the previous line was done */
    int64_t start_us;     /* when this line was reached; in STAGE_EFFECT, when it was submitted */
    int64_t satisfied_us; /* when what it waits for came true; TIME_NEVER: not yet */
    struct condition_watch watch;
    struct command submitted;
    int pending_commands;             /* EFFECT: commands whose COMMAND event is still to come */
    struct node_set awaited_nodes;    /* EFFECT: nodes whose own event is still to come */
    struct node_set responding_nodes; /* EFFECT: see subject_scenario.responding_nodes() */

    uint8_t ask_leader;   /* ASK: who led last, even if the reader has just killed it */
    bool is_key_pressed;  /* the reader has pressed the key, or Enter to skip */
    int page, page_lines; /* the lines on display */
    bool is_page_read;    /* the reader has responded to that page */
    bool is_page_turned;  /* the reader has just turned it */
    bool keeps_page_open; /* it waits for Enter once more, instead of turning when its lines end */
    int lines_printed;    /* lines that runner_next_text() has passed */
    int first_choice, guess; /* index of the first choice; the reader's, from 1, or 0 */
    bool is_interrupted;     /* see runner_interrupt() */
    struct {                 /* until the next page */
        bool pauses_clock;
        int slow_factor; /* a factor; 0: none */
        bool is_failure; /* the remark is about a failure */
        char note[EVENT_TEXT_BYTES];
    } this_page;
};

/* Plays lines[0..count) from now on, or from the end of the start-up. */
void runner_start(struct runner *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us);

/* Tells the player that time has reached now_us.  Call it before the state takes in an event. */
void runner_on_time(struct runner *self, int64_t now_us);

/* Tells the player of an event.  Call it after the state has taken it in. */
void runner_on_event(struct runner *self, const struct event *event);

/* Sets *out to what the caller is to do next.  All events up to now_us must have been passed in;
 * now_us must never decrease.  Nothing is played during the start-up. */
void runner_next(struct runner *self, int64_t now_us, struct runner_action *out);
/* The run ends while an endless condition is being watched; its scenario was over at over_us.
 * Reports it as met, unless it has not been watched for any time. */
void runner_finish(struct runner *self, int64_t scenario_end_us, int64_t now_us,
                   struct runner_action *out);

/* Returns how many of its `expect` lines have no result yet, without those in the background. */
int runner_pending_expectations(const struct runner *self);

/* Returns the text of the next `say` that has been played since the last call (borrowed from the
 * scenario), or NULL. */
const char *runner_next_text(struct runner *self);

/* Adds what the current line waits for, to complete "waiting for ...", and sets since when it does
 * and until when at most, which may be TIME_NEVER.  Returns false if there is no line, or if it
 * waits for the reader. */
bool runner_describe_wait(const struct runner *self, int64_t now_us, int64_t *since_us,
                          int64_t *until_us, struct text *out);

/* What limits the wait of the current line. */
enum runner_wait_limit {
    LIMIT_FIXED,        /* it takes its time whatever happens, or does not wait */
    LIMIT_WAIT_TIMEOUT, /* the scenario gives no limit, so it is the run's patience */
    LIMIT_WITHIN,       /* its `within` or the default, which is no longer than the patience */
    LIMIT_LONG_WITHIN,  /* its `within`, which is longer */
};
enum runner_wait_limit runner_wait_limit(const struct runner *self);

/* What a page waits for, and what its `text` is then. */
enum page_input {
    PAGE_NOTHING, /* it goes on by itself at due_us */
    PAGE_KEY,     /* the key's name: `Enter`, `Space`, `t` */
    PAGE_COMMAND, /* the command to give */
    PAGE_EVENT,   /* the condition and the state of the ring: "leader B (nobody leads)" */
    PAGE_GUESS,
    PAGE_RIDDLE,
};

struct runner_page {
    int step, steps; /* from 1; they count pages, or lines if there are no pages */
    int line_count, choice_count;
    const char *line[PAGE_LINES_MAX], *choice[CHOICES_MAX]; /* borrowed from the scenario */
    enum page_input awaits;
    bool is_automatic; /* EVENT: the reader only has to watch */
    char text[EVENT_TEXT_BYTES];
    int64_t due_us; /* may be TIME_NEVER */
};

/* Fills *out with what to show the reader now.  Returns false if no scenario is playing. */
bool runner_page(const struct runner *self, int64_t now_us, struct runner_page *out);
/* Will it go on only when the reader turns the page? */
bool runner_awaits_page_turn(const struct runner *self);
/* Does any line of the current page wait for this key? */
bool runner_page_has_key(const struct runner *self, const char *name);
/* Returns true if the scenario was waiting for this key.  Enter turns the page, carries out an
 * `ask`, or ends a `wait`.  A digit answers a question. */
bool runner_on_key(struct runner *self, const char *name);

/* Fills `out` with the commands that the reader is asked for now, and returns how many. */
int runner_requested_commands(const struct runner *self,
                              struct command out[STATEMENT_COMMANDS_MAX]);

/* May the reader give this command?  True if it disturbs nothing, if it is a step towards what
 * is asked, or during a `wait`. */
bool runner_allows(const struct runner *self, const struct command *command);
/* The reader has done what the page does not allow, so the player stays on that page and takes no
 * keys.  It still watches a riddle, and goes on once that is solved. */
void runner_interrupt(struct runner *self);
