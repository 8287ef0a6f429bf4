/* tui/dashboard.h - what all parts of the dashboard share: the run, and what is shown of it.
 *
 * Pages draw it (pages/pages.h), keys change it (keys.c), and the frame loop alternates between the
 * two (loop.c).  A page's own state is in its file.  The cluster's state comes from `view`, which
 * is computed from events: nothing here reads a node's memory.  Several MB; one thread uses it.
 */
#ifndef TUI_DASHBOARD_H
#define TUI_DASHBOARD_H

#include <stdio.h>

#include "tui/control.h"
#include "tui/terminal/display.h"
#include "tui/web/link.h"

enum { ON_TOP_MAX = 4 };

struct dashboard {
    /* ---- the run */
    struct session *session;   /* the branch that is shown */
    struct playhead playhead;  /* all events so far, and where among them the screen is */
    struct recorder *recorder; /* what was done so far; owned */
    struct branches branches;
    struct actions actions;
    struct seek seek;
    struct breakpoint breakpoint;
    struct lesson lesson;
    struct second_run *second; /* owned; NULL: there is one world */
    int64_t present_us;        /* cluster time now, wherever the screen is looking */
    bool up_to_date;           /* all that happened by then is in the history */
    bool live;                 /* false: a recording is shown */
    bool reading;              /* the recording is not fully read yet */
    bool readonly, paused, ended;
    uint32_t speed_permille;      /* of the cluster's clock; 0: automatic */
    uint32_t past_speed_permille; /* the same for playing the past */
    struct pace pace;             /* as last given to the engine */

    /* ---- what is shown */
    const struct view *view;               /* the present, or the past at the playhead */
    int64_t now_us;                        /* its cluster time */
    const struct page *page;               /* the full page */
    const struct page *on_top[ON_TOP_MAX]; /* sheets and dialogs, the last one on top */
    int on_top_count;
    uint8_t selected; /* node, always < nodes */

    /* ---- the answer to the last key, for some seconds */
    char answer[ANSWER_BYTES]; /* "" for none */
    bool answer_bad;
    bool answer_echo; /* it only repeats the command: shown briefly, and any warning replaces it */
    int64_t answered_us;

    /* ---- the screen; times are real time */
    int rows, cols;
    bool ascii;
    enum depth depth;
    bool first_start;  /* no key was pressed yet: suggest some */
    bool changed;      /* the screen must be drawn again */
    int64_t real_us;   /* now */
    int64_t played_us; /* up to which the past has been played */

    /* ---- ending, and what runs besides the keyboard */
    bool over;
    int code;
    struct next_run *next; /* this run, and the one that replaces it */
    struct played played;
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
    return history_newest(&d->playhead.history);
}

static inline const struct state_node *selected_node(const struct dashboard *d) {
    return &d->view->state->node[d->selected];
}

/* Requires: the history has it. */
static inline struct event event_at(const struct dashboard *d, size_t number) {
    struct event event;
    return *history_get(&d->playhead.history, number, &event);
}

/* The current step of the scenario.  False: none plays.  out may be NULL. */
static inline bool scenario_step(const struct dashboard *d, struct player_page *out) {
    struct player_page unused;
    return player_page(&d->session->player, d->present_us, out != NULL ? out : &unused);
}

/* The one of `:play`, or else the run's own; NULL: none. */
static inline const struct scenario *current_scenario(const struct dashboard *d) {
    return d->played.scenario != NULL ? d->played.scenario : d->session->scenario;
}

/* True if only a key would move the time that is shown. */
static inline bool time_is_stopped(const struct dashboard *d) {
    return d->playhead.past ? !d->playhead.playing : !d->live || d->paused || d->ended;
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

/* ---- what shared keys do (keys.c has their table); code: the key that was pressed */

typedef void key_function(struct dashboard *d, int code);
key_function key_pause, key_step, key_jump, key_now, key_speed;
key_function key_library, key_elections, key_worlds, key_worlds_choose, key_branches;
key_function key_read_on, key_continue, key_act_again, key_playlist;
key_function key_undo, key_save, key_picture, key_notes, key_close, key_suspend, key_quit;

#endif
