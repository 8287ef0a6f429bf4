/* tui/model/dashboard.h - what all parts of the dashboard share: the run, and what is shown of it.
 *
 * Pages draw it (pages/pages.h), keys change it (keys.c), and the frame loop alternates between the
 * two (loop.c).  A page's own state is in its file.  The cluster's state comes from `view`, which
 * is computed from events: nothing here reads a node's memory.  Several MB; one thread uses it.
 * Where a function returns false, it has put the reason into the dashboard's answer.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "io/builtin.h"
#include "run/history.h"
#include "run/options.h"
#include "run/second_run.h"
#include "run/session.h"
#include "run/setup.h"
#include "scenario/condition.h"
#include "scenario/player.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/state.h"
#include "tui/draw/draw.h"
#include "tui/model/link.h"
#include "tui/model/playhead.h"
#include "tui/terminal/display.h"
#include "tui/themes.h"
#include "view/view.h"

enum { ON_TOP_MAX = 4 };

struct page;
struct next_run;

enum { TYPED_BYTES = 200, ANSWER_BYTES = 200 }; /* a line at the prompt, and the answer to it */

/* ==== The frame loop (loop.c) */

/* A dashboard without a screen yet.  False: no memory. */
bool dashboard_open(struct dashboard *d, struct session *session, struct next_run *next);
void dashboard_close(struct dashboard *d);
/* Shows it until it is over, and restores the terminal.  A recording opens at at_us (0: just before
 * things go wrong).  `warning` is shown first, unless it is "".  `cast` records it, unless it is
 * NULL.  Returns the exit code; the caller reports a failed session. */
int dashboard_run(struct dashboard *d, int64_t at_us, const char *warning, struct cast *cast);
/* Takes what has happened, as much as one turn of the loop allows. */
void take_events(struct dashboard *d);
/* Reads logs to their end, and goes to --at or to the first incident (logs/follow.c). */
void open_logs(struct dashboard *d, int64_t at_us);
/* Of logs that grow: takes new lines, which rebuilds the whole history (logs/follow.c). */
void follow_logs(struct dashboard *d);

/* ==== Automatic speed (pace.c): slow during an election, so that the eye can follow each hop.
 * Speeds are permille of real time. */

enum { PACE_HOP_US = 400000, PACE_PROJECTOR_HOP_US = 1000000, PACE_WAIT_US = 500000 };
enum { SPEED_MIN_PERMILLE = 10, SPEED_MAX_PERMILLE = 10000 };

struct pace {
    uint32_t permille; /* now */
    int64_t change_us; /* `then` applies from here on; TIME_NEVER */
    uint32_t then;
};

/* hurries   double the speed while nothing happens for PACE_WAIT_US and no node leads.  Not for
 *           threads: the machine's delays would double, too
 * shown_us  the real time that a hop is to take */
struct pace pace_of(const struct state *state, int64_t now_us, bool hurries, int64_t shown_us);

/* ==== The cluster's clock, playing the past, and the breakpoint (time.c) */

/* Of the clock, or in the past of the playback; 0: automatic. */
void set_speed(struct dashboard *d, uint32_t permille);
uint32_t speed_now(const struct dashboard *d);
/* "slow 0.1×", "1×", "fast 2×" */
void speed_say(const struct dashboard *d, struct text *out);
/* Gives the engine the speed that is wanted; pace_update() only if that has changed. */
void pace_apply(struct dashboard *d);
void pace_update(struct dashboard *d);
void set_paused(struct dashboard *d, bool paused);
/* Shows the past at this time. */
void go_to(struct dashboard *d, int64_t t_us);
/* Answers if the playhead could not go to t_us because that is forgotten. */
void say_forgotten(struct dashboard *d, int64_t t_us);
/* Moves the playhead by the real time that has passed, if it plays. */
void play_past(struct dashboard *d);

/* Stops the clock or the playback when a condition becomes true. */
struct breakpoint {
    bool active;
    struct condition condition;
    struct condition_watch watch;
    int64_t checked_us;
    int64_t already_us; /* true since then, from before it was set; or TIME_NEVER */
    int64_t true_us;    /* true since then, once it is hit */
};

/* `:until CONDITION`, `:until off`, or nothing to ask for it.  False: only *error is set. */
bool breakpoint_command(struct dashboard *d, const char *words, struct statement_error *error);
/* In the present.  True: it is hit, and the clock is paused. */
bool breakpoint_check(struct dashboard *d, int64_t now_us);

/* ==== The recorder (recorder.c): all commands and their outcomes, for undo and `:save` */

enum { RECORDED_MAX = 2000, RECORDER_REPAIRS_MAX = NODES_MAX * NODES_MAX };

struct recorder {
    int count;
    bool cut;             /* more happened than it holds */
    uint64_t events;      /* seen so far */
    uint32_t broken;      /* a bit for each property that was ever violated */
    int64_t commanded_us; /* of the last command */
    uint32_t digest;      /* of what happened when and to which node */
    struct recorded {
        int64_t t_us;
        enum recorded_kind {
            RECORDED_COMMAND,
            RECORDED_MET,     /* `text` is an expectation */
            RECORDED_FAILED,  /* the same */
            RECORDED_OUTCOME, /* `text` expects what happened after the row before */
        } kind;
        struct command command;
        char text[120];
    } row[RECORDED_MAX];
};

uint32_t digest_add(uint32_t digest, int64_t value);
/* after: the view with this event in it. */
void recorder_event(struct recorder *self, const struct event *event, const struct view *after);
/* The commands that undo the last fault still in force at now_us; returns their number.
 *   fault  receives its row, or -1 */
int recorder_repair(const struct recorder *self, const struct state *state, int64_t now_us,
                    int *fault, struct command out[RECORDER_REPAIRS_MAX]);
/* Writes a scenario that repeats the run and expects its outcomes.  What is not guaranteed to
 * repeat becomes a comment.  state: after all events. */
void recorder_write(const struct recorder *self, const struct state *state,
                    const struct trace_header *header, const char *name, FILE *out);

/* ==== Branches (branches.c): acting in the past forks the run.  One is shown, the others wait. */

enum { BRANCHES_MAX = 12 };

struct branch {
    struct session *session; /* owned, except that of branch 0 */
    int parent;
    int64_t fork_us;
    struct command did;        /* the first command there */
    struct playhead playhead;  /* all events so far, and where among them the screen is */
    struct recorder *recorder; /* what was done so far; owned */
    bool paused;
    uint32_t speed_permille;       /* of the cluster's clock; 0: automatic */
    struct played {                /* what `:play` has started on the running ring */
        struct scenario *scenario; /* owned; NULL: none */
        char name[TYPED_BYTES];
    } played;
};

struct branches {
    int count, at;
    struct branch branch[BRANCHES_MAX];
};

/* Carries out commands in one instant; in the past, or off a lesson's track, on a new branch. */
bool act_on_ring(struct dashboard *d, const struct command *commands, int count);
/* Forks at the moment that is shown, and shows the new branch. */
bool branch_here(struct dashboard *d, const struct command *did);
void branch_show(struct dashboard *d, int to);
/* Shows this branch, as a user's choice. */
void branch_choose(struct dashboard *d, int to);
/* Closes all but the first `count`.  Unless that is 0, one of those must be shown. */
void branches_drop(struct dashboard *d, int count);

/* ==== Two worlds side by side (worlds.c): d->second follows the branch that is shown */

/* The second run, shown or hidden; NULL: there is none. */
struct second_run *worlds_second(const struct dashboard *d);
/* Replaces the second run.  worlds_choose() also makes it the one that `W` opens. */
bool worlds_open(struct dashboard *d, const struct settings *over);
bool worlds_choose(struct dashboard *d, const struct settings *over);
void worlds_close(struct dashboard *d);
/* Before each frame.  False: the second run has not caught up yet. */
bool worlds_follow(struct dashboard *d);
/* The i-th election or real system; NULL: no more. */
const char *worlds_name(int i);

/* ==== Lessons (lesson.c): scenarios with pages to read.
 *
 * A page always describes what is on the screen.  What the reader does unasked happens on a branch,
 * a detour.  Enter first returns from there, from the past, or from another page of the dashboard.
 */

struct lesson {
    const struct scenario_line *page; /* the first line of the page seen last; NULL */
    bool keyed;                       /* a key that the page asks for is being handled */
    bool holds;                       /* the page has paused the clock */
    bool differs;                     /* no detour was possible: its own ring was changed */
    struct node_set asked;            /* nodes that the reader still has to act on */
    struct {                          /* the screen that the lesson expects */
        const struct page *page;
        bool past, paused, two_worlds;
        struct settings second;
        char label[EVENT_TEXT_BYTES]; /* second_label() */
    } look;
    struct {
        int home, branches; /* the lesson's branch, and how many there were; 0: no detour */
        struct command first;
        bool keyed; /* that came from a key which the page asks for, in the past */
    } detour;
};

/* Is a page of a lesson on the screen?  lesson_page() also returns it. */
bool lesson_page(const struct dashboard *d, struct player_page *out);
bool is_reading(const struct dashboard *d);
/* After anything that may turn a page: clock, selection and screen follow it. */
void lesson_follow(struct dashboard *d);
/* Begins a detour if the page does not allow these commands. */
bool lesson_before_act(struct dashboard *d, const struct command *commands, int count);
/* True: the lesson takes the key, and *code becomes the key that is still to be handled, or
 * CODE_NONE.  Call lesson_keyed() after that.  lesson_key() lets Enter return to the lesson first.
 */
bool lesson_key(struct dashboard *d, int *code);
bool lesson_takes(struct dashboard *d, int *code);
void lesson_keyed(struct dashboard *d);
/* Does the screen differ from what the lesson expects?  Adds how, and what Enter does. */
bool lesson_off_track(const struct dashboard *d, struct text *out);
/* The second run has failed: a lesson that uses it goes on without. */
void lesson_lose_world(struct dashboard *d);
/* Rows for the lesson's page, the same for all of up to three lines; 0: there is none. */
int lesson_rows(const struct dashboard *d);

/* ==== The run that is shown, and the one that replaces it (next_run.c) */

struct next_run {
    const struct options *given;  /* the command line */
    struct options options;       /* the same with this run's scenario, settings and outputs */
    char typed[TYPED_BYTES];      /* the scenario, unless it is one of the command line */
    char *operand;                /* points to it */
    char trace[4096], logs[4096]; /* NAME-2 for the second run, and so on */
    int act;                      /* the last scenario of the command line that was shown */
    int number;                   /* from 1 */
    bool begins;                  /* the dashboard closes, and this run begins */
    bool again;                   /* a restart */
    bool from_library;            /* its file's settings beat the command line's */
    struct settings chosen;       /* the command line's, with the program chosen last */
    bool two_worlds;
    struct settings second; /* of the second world, or the one chosen last; or none is given */

    /* Loaded and checked before the previous run ends. */
    struct complaints wrong;
    struct trace_header header; /* not of a recording */
    struct scenario *scenario;  /* from malloc; NULL: none */
};

/* The run that the command line asks for.  Returns an exit code, and prints errors on stderr. */
int next_first(struct next_run *self, const struct options *given);
/* Its scenario's file or name; NULL: none, or that of --scenario. */
const char *next_source(const struct next_run *self);
/* Replaces the run by a scenario; only seed, engine and the user's program are kept. */
bool next_open(struct dashboard *d, const char *name);
/* The same by this scenario of the command line, with all its settings. */
bool next_act(struct dashboard *d, int act);
/* Restarts with the same seed and these settings (NULL: none) over the run's own. */
bool next_again(struct dashboard *d, const struct settings *over);

/* ==== The library of scenarios (library.c) */

/* The i-th built-in scenario; NULL: no more. */
const char *library_name(int i);
bool library_check_name(struct dashboard *d, const char *name);
/* Plays a scenario on the ring as it is. */
bool library_play(struct dashboard *d, const char *name);
void library_stop(struct dashboard *d);

/* ==== The playlist (playlist.c): the acts of a lecture, which are several scenarios on the command
 * line, or else the lessons of the course.  Each runs on a ring of its own. */

enum { NOTES_BYTES = 4096 };

/* The first lesson that is not done; -1: all are. */
int playlist_next_lesson(void);
/* "act 2 of 3", "lesson 2 of 9", or nothing. */
void playlist_say_place(const struct dashboard *d, struct text *out);
/* What Enter does on the last page.  False: this is another page. */
bool playlist_say_last_page(const struct dashboard *d, struct text *out);
/* Does nothing play, so that Enter would begin the next one? */
bool playlist_waits(const struct dashboard *d);
/* Enter was pressed.  True: it has begun the next one. */
bool playlist_enter(struct dashboard *d);
/* Are PgUp and PgDn a presenter's clicker now? */
bool playlist_has_clicker(const struct dashboard *d);
/* After anything that may turn a page: notes lessons as done, and writes the speaker's notes. */
void playlist_follow(struct dashboard *d);

/* Opens the file of --notes, if given, for the rest of the program.  Returns an exit code. */
int notes_open(const struct options *options);
/* The `speaker` lines of the current page. */
void notes_say(const struct dashboard *d, struct text *out);

/* ==== The user's defaults (config.c): $XDG_CONFIG_HOME/ringleader/config, which is only read
 *
 * Its lines are `theme NAME` and `speed X`, as at the prompt.  Scripts of keys never read it: what
 * they see must not depend on who runs them. */

struct choices {
    enum theme theme;
    uint32_t speed_permille; /* of the cluster's clock; 0: automatic */
};

/* Applies one line, without its line break.  False: *out is unchanged, and *error says why. */
bool config_parse(const char *line, size_t length, struct choices *out,
                  struct statement_error *error);
/* Fills in the options that are not given from every valid line.  `wrong` gets the first mistake as
 * "FILE:LINE:COLUMN: ...", or "". */
void config_read(struct options *line, char wrong[ANSWER_BYTES]);

/* ==== Progress (config.c): $XDG_STATE_HOME/ringleader/done, or the file of --progress
 *
 * It lists the built-in scenarios that were played to their last page; other lines are kept.  With
 * --keys only --progress is used.  If the file is unusable, progress lasts until the program ends.
 */

/* Call it before the others. */
void progress_read(const struct options *options);
bool progress_has(const struct builtin *scenario);
void progress_add(const struct builtin *scenario);
/* Forgets all progress, and says so in the answer. */
void progress_forget(struct dashboard *d);

/* ==== Scripts of keys (script.c) */

/* Checks the text (borrowed) and makes it the script.  Returns 0, or the first wrong line. */
uint32_t script_parse(const char *bytes, size_t length, bool has_terminal,
                      struct statement_error *error);
/* The same of a file, or stdin (-).  Prints errors on stderr and returns the exit code. */
int script_load(const char *path, bool has_terminal);
/* Plays as far as it can go now.  A failure ends the dashboard; script_report() prints why, once
 * the terminal is restored. */
void script_play(struct dashboard *d);
void script_report(const struct dashboard *d);

/* ==== The dashboard itself (dashboard.c) */

struct dashboard {
    /* ---- the run */
    struct branches branches;
    struct branch *branch;     /* the one that is shown, */
    struct session *session;   /* its session */
    struct playhead *playhead; /* and its playhead */
    struct actions actions;
    struct seek seek;
    struct breakpoint breakpoint;
    struct lesson lesson;
    struct second_run *second; /* owned; NULL: there is one world */
    int64_t present_us;        /* cluster time now, wherever the screen is looking */
    bool up_to_date;           /* all that happened by then is in the history */
    bool live;                 /* false: a recording is shown */
    bool reading;              /* the recording is not fully read yet */
    bool readonly, ended;
    uint32_t past_speed_permille; /* for playing the past; 0: automatic */
    struct pace pace;             /* as last given to the engine */

    /* ---- what is shown */
    const struct view *view;               /* the present, or the past at the playhead */
    int64_t now_us;                        /* its cluster time */
    const struct page *page;               /* the full page */
    const struct page *on_top[ON_TOP_MAX]; /* sheets and dialogs, the last one on top */
    int on_top_count;
    uint8_t selected; /* node, always < nodes */

    /* ---- the last key, and for some seconds the answer to it */
    int key;                   /* enum code */
    char answer[ANSWER_BYTES]; /* "" for none */
    bool answer_bad;
    bool answer_echo; /* it only repeats the command: shown briefly, and any warning replaces it */
    int64_t answered_us;

    /* ---- the screen; times are real time */
    int rows, cols;
    bool ascii;
    bool first_start;  /* no key was pressed yet: suggest some */
    bool changed;      /* the screen must be drawn again */
    int64_t real_us;   /* now */
    int64_t played_us; /* up to which the past has been played */

    /* ---- ending, and what runs besides the keyboard */
    bool over;
    int code;
    struct next_run *next;             /* this run, and the one that replaces it */
    bool finished;                     /* this ring's own scenario has reached its last page */
    const struct scenario_line *noted; /* the page whose notes were written last; NULL: none */
    bool scripted;                     /* keys come from a file */

    /* ---- from here on, members are kept when another run begins */
    struct cells cells;      /* as drawn last; only the part that is in use takes memory */
    struct term_key resized; /* rows and columns that a script has asked for; 0: none */
    enum theme theme;
    bool theme_chosen; /* else a browser's applies */
    bool projector;    /* large and bright, for a lecture hall */
    bool rehearsal;    /* the speaker's notes are on the screen */
};

/* The present, even while the screen shows the past. */
static inline const struct view *present_view(const struct dashboard *d) {
    return history_newest(&d->playhead->history);
}

static inline const struct state_node *selected_node(const struct dashboard *d) {
    return &d->view->state->node[d->selected];
}

/* Requires: the history has it. */
static inline struct event event_at(const struct dashboard *d, size_t number) {
    struct event event;
    return *history_get(&d->playhead->history, number, &event);
}

/* The current step of the scenario.  False: none plays.  out may be NULL. */
static inline bool scenario_step(const struct dashboard *d, struct player_page *out) {
    struct player_page unused;
    return player_page(&d->session->player, d->present_us, out != NULL ? out : &unused);
}

/* The one of `:play`, or else the run's own; NULL: none. */
static inline const struct scenario *current_scenario(const struct dashboard *d) {
    return d->branch->played.scenario != NULL ? d->branch->played.scenario : d->session->scenario;
}

/* True if only a key would move the time that is shown. */
static inline bool time_is_stopped(const struct dashboard *d) {
    return d->playhead->past ? !d->playhead->playing : !d->live || d->branch->paused || d->ended;
}

/* ---- answers */

/* The answer to a key: what was done, or (refuse) why not.  Formats as text_addf(). */
void answer_with(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Returns false. */
bool answer_refuse(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Refuses with playhead_none_before(). */
bool refuse_earlier(struct dashboard *d, const char *words);
/* Clears the answer and returns it for the caller to fill. */
struct text answer_begin(struct dashboard *d, bool bad);

/* ---- the ring */

/* May a key act on the ring?  If not, the answer says why. */
bool may_act(struct dashboard *d);
/* A command of this kind that names no node yet. */
struct command command_of(enum command_kind kind);
/* Why no key can act on the ring here; NULL: it can.  In the past, acting needs a branch. */
const char *why_not_act(const struct dashboard *d);
const char *why_no_branch(const struct dashboard *d);

/* Updates `view` and `now_us` after the playhead or the present has moved. */
void show_moment(struct dashboard *d);
/* Cluster time of the newest event, or of the present. */
int64_t newest_us(const struct dashboard *d);
/* The number of events up to the time that is shown. */
size_t shown_events(const struct dashboard *d);

/* The rows of the screen at its current size. */
void layout_of(const struct dashboard *d, struct layout *out);

/* ---- what shared keys do (keys.c has their table).  d->key tells which one was pressed. */

typedef void key_function(struct dashboard *d);
key_function key_pause, key_step, key_jump, key_now, key_speed;
key_function key_library, key_elections, key_worlds, key_worlds_choose, key_branches;
key_function key_read_on, key_continue, key_act_again, key_playlist;
key_function key_undo, key_save, key_picture, key_notes, key_close, key_suspend, key_quit;
