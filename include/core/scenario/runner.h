/* Executes a scenario and checks its expectations.
 *
 * Call runner_handle_time() before an event is applied to the state, and runner_handle_event()
 * afterwards.  Call runner_next() after each event, and at the until_us of a RUNNER_WAIT.
 *
 * A lesson is a scenario with pages of text (`say` lines).  In interactive mode, the runner waits
 * for the user at each page, `ask` and `wait key`.  Otherwise it skips the text and executes each
 * `ask` itself.
 */
#pragma once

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
    RUNNER_SUBMIT,     /* submit the commands, all at the same instant */
    RUNNER_EXPECT,     /* the expectation on `line` has passed or failed */
    RUNNER_BACKGROUND, /* start a second runner for the line `background`; this runner continues */
    RUNNER_WAIT,       /* wait until until_us, an event or a key */
    RUNNER_DONE,
};

/* What the caller must do next.  Only the fields that the kind uses are set. */
struct runner_action {
    enum runner_action_kind kind;
    bool is_met;
    bool is_unexecutable; /* RUNNER_EXPECT: the line could not be executed */
    uint32_t line;
    const struct scenario_line *background; /* borrowed */
    char text[EVENT_TEXT_BYTES];            /* the statement and, on failure, the cluster's state */
    struct condition_interval interval;     /* the interval on which a failure depends */
    int64_t until_us;                       /* may be TIME_NEVER */
    int command_count;
    struct command commands[STATEMENT_COMMANDS_MAX];
};

/* What the current line waits for. */
enum runner_stage {
    STAGE_NEXT,   /* its start time, or the user turning the previous page */
    STAGE_LEADER, /* a leader, to resolve its selectors */
    STAGE_EFFECT, /* the events of its commands */
    STAGE_WATCH,  /* its condition */
    STAGE_ASK,    /* the user's command */
    STAGE_KEY,    /* the user's key */
    STAGE_CHOICE, /* the user's choice */
};

struct runner {
    const struct scenario_line *lines; /* borrowed, as is `state` */
    int line_count;
    const struct state *state;
    bool is_interactive;
    bool in_background; /* this runner was started for a RUNNER_BACKGROUND action */
    int64_t origin_us;  /* origin of absolute times */

    int line_index; /* of the current line */
    enum runner_stage stage;
    int64_t done_us; /* when the previous line finished */
    /* When the current line was reached.  In STAGE_EFFECT, when its commands were submitted. */
    int64_t start_us;
    int64_t satisfied_us; /* when the wait was satisfied; TIME_NEVER until then */
    struct condition_watch watch;
    struct command submitted;
    int repair_step;               /* STATEMENT_REPAIR: see repair_next_command() */
    int pending_commands;          /* STAGE_EFFECT: commands whose EVENT_COMMAND is outstanding */
    struct node_set awaited_nodes; /* STAGE_EFFECT: nodes whose event is outstanding */
    struct node_set responding_nodes; /* STAGE_EFFECT: nodes expected to respond to the command */

    uint8_t ask_leader;   /* STAGE_ASK: the last leader, even if the user has just killed it */
    bool is_key_pressed;  /* the user has pressed the expected key, or Enter to skip */
    int page, page_lines; /* first line and length of the displayed page */
    bool is_page_read;    /* the user has responded to the page */
    bool is_page_turned;
    bool keeps_page_open; /* after the page's last statement, wait for Enter instead of advancing */
    int lines_printed;    /* lines consumed by runner_next_text() */
    /* Index of the question's first choice, and the user's choice (1-based; 0 if none). */
    int first_choice, user_choice;
    bool is_interrupted; /* see runner_interrupt() */
    struct {             /* reset for each page */
        bool pauses_clock;
        int slow_factor; /* 0 for normal speed */
        bool is_failure; /* the note reports a failure */
        char note[EVENT_TEXT_BYTES];
    } this_page;
};

/* Returns the statement of the current line, which must exist. */
static inline const struct statement *runner_statement(const struct runner *self) {
    return &self->lines[self->line_index].statement;
}

/* Starts executing lines[0..count) at `now_us`.  If the cluster is still starting, execution begins
 * at EVENT_READY (the end of warm-up). */
void runner_start(struct runner *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us);

/* Starts a runner for a RUNNER_BACKGROUND action of `parent`, whose selectors it shares.  Copies
 * `line` to *copy, which the runner borrows. */
void runner_start_background(struct runner *self, struct scenario_line *copy,
                             const struct scenario_line *line, const struct runner *parent,
                             int64_t now_us);

/* Advances the runner's time.  Call before an event is applied to the state. */
void runner_handle_time(struct runner *self, int64_t now_us);

/* Handles an event.  Call after the event has been applied to the state. */
void runner_handle_event(struct runner *self, const struct event *event);

/* Sets *out to the caller's next action.  All events up to `now_us` must have been passed in, and
 * `now_us` must never decrease.  No line is executed during startup. */
void runner_next(struct runner *self, int64_t now_us, struct runner_action *out);
/* When the run ends, sets *out to the result of a condition that had to hold until then (see
 * condition_is_endless()).  The condition passes if its line began before `scenario_end_us`. */
void runner_finish(struct runner *self, int64_t scenario_end_us, int64_t now_us,
                   struct runner_action *out);

/* Returns when the current line is due.  Relative times count from the end of the previous line,
 * absolute times from the start of the scenario. */
int64_t runner_due_us(const struct runner *self);

/* Returns the number of `expect` lines without a result, excluding background ones. */
int runner_pending_expectations(const struct runner *self);

/* Returns the text of the next executed `say` that has not been returned yet, or NULL.  The text is
 * borrowed from the scenario. */
const char *runner_next_text(struct runner *self);

/* Appends a phrase that completes "waiting for ...", and sets the start and the deadline (possibly
 * TIME_NEVER) of the wait.  Returns false if there is no current line, or if it waits for the
 * user. */
bool runner_describe_wait(const struct runner *self, int64_t now_us, int64_t *since_us,
                          int64_t *until_us, struct text *out);

/* What limits the wait of the current line. */
enum runner_wait_limit {
    LIMIT_FIXED,        /* a fixed duration, or no wait */
    LIMIT_WAIT_TIMEOUT, /* the wait timeout, since the scenario sets no limit */
    LIMIT_WITHIN,       /* a `within`, explicit or default, that is <= the wait timeout */
    LIMIT_LONG_WITHIN,  /* a `within` that is > the wait timeout */
};
enum runner_wait_limit runner_wait_limit(const struct runner *self);

/* Returns true if the runner continues only after the user turns the page. */
bool runner_awaits_page_turn(const struct runner *self);
/* Returns true if the runner waits for the user to solve a `riddle` statement. */
bool runner_is_in_riddle(const struct runner *self);
/* Handles a key, and returns true if the scenario was waiting for it.  Enter turns the page,
 * executes an `ask`, or ends a `wait`.  A digit answers a question. */
bool runner_handle_key(struct runner *self, const char *name);

/* Fills `out` with the commands that the current `ask` requests, and returns their number. */
int runner_requested_commands(const struct runner *self,
                              struct command out[STATEMENT_COMMANDS_MAX]);

/* Returns true if the user may issue `command` in a lesson.  Allowed are commands that do not
 * affect the cluster, commands that do all or part of the current `ask`, and any command during a
 * `wait`. */
bool runner_allows(const struct runner *self, const struct command *command);
/* Suspends the runner after the user has issued a command that runner_allows() rejects.  The runner
 * stays on the page and ignores keys.  It resumes if the user solves a pending `riddle`
 * statement. */
void runner_interrupt(struct runner *self);
