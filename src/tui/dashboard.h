/* tui/dashboard.h - all that the dashboard knows: the run, what of it is shown, what is open.
 *
 * Pages read it and draw (tui/pages/pages.h), keys change it (tui/keys.h), the frame loop turns
 * between both (tui/tui.c).  How the ring stands is asked of `view`, a fold of events: nothing
 * here reads a node's memory.  Several MB: there is one, and one thread uses it.
 */
#ifndef TUI_DASHBOARD_H
#define TUI_DASHBOARD_H

#include <stdio.h>

#include "tui/branches.h"
#include "tui/deeds.h"
#include "tui/draw/cast.h"
#include "tui/draw/cells.h"
#include "tui/draw/layout.h"
#include "tui/draw/theme.h"
#include "tui/keys.h"
#include "tui/lesson.h"
#include "tui/line.h"
#include "tui/script.h"
#include "tui/terminal/term.h"
#include "tui/view/pace.h"
#include "tui/view/playhead.h"
#include "tui/view/recorder.h"
#include "tui/view/until.h"

enum { ANSWER_BYTES = 200, HISTORY_LINES_MAX = 50, MENU_ROWS_MAX = 96 };

/* A list to choose from; its rows are filled by whoever opens it. */
struct menu_row {
    char name[40];
    char help[116];
    bool note;    /* says something about the row above; the cursor passes it */
    bool heading; /* such a note, but about the rows below */
};

struct menu {
    const char *title;
    void (*choose)(struct dashboard *d, int row);
    void (*fill)(struct dashboard *d); /* anew, with what d->search finds; NULL: no search */
    int count, at;                     /* at: the row under the cursor */
    struct menu_row row[MENU_ROWS_MAX];
};

struct dashboard {
    struct event_sink sink; /* the session that is shown tells here */
    /* ---- the run */
    struct session *session;   /* the branch that is shown */
    struct playhead playhead;  /* all events so far, and where among them the screen is */
    struct recorder *recorder; /* what was done so far; owned */
    struct branch_list branches;
    struct deeds deeds;
    struct until until;
    struct lesson lesson;
    struct beside *beside; /* owned: the second world (tui/worlds.h); NULL: there is one */
    struct beside *hidden; /* owned: a real second cluster that runs on while it is not shown */
    int64_t present_us;    /* cluster time now, wherever the screen is looking */
    bool up_to_date;       /* all that happened by then is in the history */
    char words[NODES_MAX][EVENT_TEXT_BYTES]; /* each program's last line on stderr, as of ... */
    int64_t words_us;                        /* ... then, in real time; 0: never */
    int64_t stopped_us; /* cluster time at which a condition stopped the clock */
    bool live;          /* false: a recording is shown */
    bool reading;       /* one of which more is still to be read */
    int64_t opening_us; /* where it is to open when that is read; 0: before things go wrong; -1: it
                           is open, or a key was faster */
    bool readonly, paused, ended;
    uint32_t speed_permille;      /* of the cluster's clock; 0: it follows the story */
    uint32_t past_speed_permille; /* the same of playing the past */
    struct pace pace;             /* as the engine was told */

    const struct key_row *keys;        /* the table (tui/keys.h) */
    void (*draw)(struct dashboard *d); /* the whole screen, into `cells` */

    /* ---- what of it is shown */
    const struct view *view; /* the present, or the past at the playhead */
    int64_t now_us;          /* the cluster time of that */
    enum page page;          /* MAIN, SPACE_TIME or BELIEFS */
    enum page on_top[4];     /* what lies on it, the last one on top */
    int on_top_count;
    uint8_t selected; /* node, always < nodes */

    /* ---- what pages keep */
    struct { /* MAIN */
        bool picked;
        int at;             /* the beat under the cursor */
        struct story story; /* as it was when that was picked */
    } beats;
    struct line filter; /* EVENTS */
    int log_scroll;     /* lines back from the newest */
    uint64_t log_lines; /* how many there were */
    int scroll;         /* of WHY and HELP: lines from the top */
    int scroll_most;    /* when it was drawn last */
    struct line search; /* of the help */
    int help_section;   /* shown while nothing is searched for */
    struct menu menu;
    struct {                   /* OUTPUT, of `:exec` */
        struct errand *errand; /* owned; NULL: the page shows the selected node's stderr */
        int status;            /* errand_status() */
        char title[TYPED_BYTES];
    } exec;
    struct {           /* SPACE_TIME */
        bool held;     /* stands still at top_us; else it follows what is shown */
        bool election; /* following, it shows the last election while nothing else goes on */
        int64_t top_us;
        int zoom;    /* steps nearer (> 0) or farther than what fits by itself */
        bool acks;   /* acknowledgements of hops, too */
        bool picked; /* an event: its number in the history */
        size_t pick;
    } stretch;
    uint8_t link_to; /* BELIEFS: the column under the cursor; the row is `selected` */
    struct {         /* WHY: answered once, when it was asked; a key asks anew */
        char question[64];
        uint8_t node;
        bool split;          /* the question is why two lead */
        int64_t shown_us;    /* what was on the screen then, */
        struct why standing; /* and why the node led, or did not */
        bool found;          /* an event that is asked about, too */
        size_t number;       /* in the history */
        uint64_t seq;
        int64_t t_us;
        struct why why;
    } asked;
    uint8_t group[NODES_MAX]; /* PARTITION: the group 0.. of each node */
    uint8_t cut_other;        /* CUT: the other end */
    int cut_direction;        /* CUT: 0 both, 1 selected > other, 2 other > selected */
    struct command pending;   /* CONFIRM: waits for yes */

    /* ---- the answer to the last key, for some seconds */
    char answer[ANSWER_BYTES]; /* "" for none */
    bool answer_bad;
    bool answer_echo; /* only repeats what was asked for: gone soon, and less than a warning */
    int64_t answered_us;

    /* ---- the screen; times are real time */
    struct cells cells; /* as drawn last */
    int rows, cols;
    int mouse_row, mouse_col; /* of the last click */
    bool ascii;
    enum theme theme;
    enum depth depth;
    int64_t timeline_us; /* what the whole timeline stood for when it was drawn */
    bool first_start;    /* nobody has pressed a key yet: say what to try */
    bool changed;        /* something to be shown has */
    bool unpainted;      /* the terminal was not ready for the last frame */
    int64_t real_us;     /* now */
    int64_t opened_us, drawn_us;
    int64_t taken_us;  /* of the last look at the engine */
    int64_t played_us; /* up to which the past has been played */
    bool pasting, pasted_blank;
    int pasted_ignored; /* characters */
    int64_t pasted_us;  /* of the last one */

    /* ---- the end, and what goes on beside the person */
    bool over;
    bool suspending; /* ^Z: give the terminal back and stop */
    int code;
    struct next_run *next; /* this run, and what begins in its place (tui/next.h); NULL: nothing */
    struct played played;
    bool act_done;                     /* the last page of this ring's own scenario was reached */
    const struct scenario_line *noted; /* the page whose notes were written last; NULL */
    struct script *script;             /* keys from a file; NULL: none, or over */
    bool script_failed;
    struct cast *cast; /* NULL: nothing is recorded */
    FILE *out;

    /* ---- from here on it stays when another run takes the place of this one */
    struct { /* PROMPT */
        struct line line;
        char wrong[ANSWER_BYTES]; /* what is wrong with it, "" for nothing; shown at `column` */
        int column;
        char hints[ANSWER_BYTES]; /* what could come next */
        struct line completed;    /* what Tab completes, as it was typed */
        int completed_next;       /* which completion Tab takes next; -1: the first */
        char history[HISTORY_LINES_MAX][TYPED_BYTES]; /* oldest first */
        int history_count, history_at;                /* at == count: the draft */
        struct line draft;
    } prompt;
    bool projector; /* for the last row of a hall */
    bool rehearsal; /* the speaker's notes are on the screen */
};

/* How all stands now, wherever the screen is looking. */
static inline const struct view *present_view(const struct dashboard *d) {
    return history_newest(&d->playhead.history);
}

static inline const struct state_node *selected_node(const struct dashboard *d) {
    return &d->view->state->node[d->selected];
}

/* Only a key would move what is shown. */
static inline bool time_stands(const struct dashboard *d) {
    return d->playhead.past ? !d->playhead.playing : !d->live || d->paused || d->ended;
}

/* ---- answers */

/* The answer to a key: what was done, or (refuse) why not.  Formats as text_addf(). */
void answer_with(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void answer_refuse(struct dashboard *d, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same, but empty: the caller may fill the text. */
struct text answer_begin(struct dashboard *d, bool bad);

/* The `:` line stays, or comes back, to be put right at this column. */
void prompt_refuse(struct dashboard *d, int column, const char *why);

/* ---- the ring */

/* May a key act on the ring?  If not, the answer says why. */
bool may_act(struct dashboard *d);
/* Carry these commands out in one instant; in the past that begins a branch.
 * False: it could not. */
bool act_on_ring(struct dashboard *d, const struct command *commands, int count);
/* A command of this kind that names nobody yet. */
struct command command_of(enum command_kind kind);
/* Why no key can act on the ring here; NULL: it can.  In the past that is why no branch begins. */
const char *why_not_act(const struct dashboard *d);
const char *why_no_branch(const struct dashboard *d);

/* From now on the present is that of this session. */
void follow_session(struct dashboard *d, struct playhead *playhead, struct session *session);
/* What happened since the last time, as far as one turn allows. */
void take_events(struct dashboard *d);
/* Of logs that are followed: takes in what has come.  The past is then another history. */
void follow_logs(struct dashboard *d);
/* Real time has passed: the playhead moves, if it plays. */
void play_past(struct dashboard *d);
/* The playhead has moved, or the present: what is shown is another moment. */
void show_moment(struct dashboard *d);
/* Read a recording for a moment (all of one that is no file, or where the clock stands still), and
 * begin to show it; the playhead paces.
 * at_us: where to start; 0: before things go wrong, or at the beginning */
void open_recording(struct dashboard *d, int64_t at_us);
/* Read on, as far as one turn allows. */
void read_recording(struct dashboard *d);
/* Cluster time of the newest event, or of the present. */
int64_t newest_us(const struct dashboard *d);
/* Events that are folded into what is shown. */
size_t shown_events(const struct dashboard *d);

/* ---- keys in words */

/* The label of the key that calls this function: so a text never names a wrong one. */
const char *key_label(const struct dashboard *d, key_function *function);
/* Its row in the table, for a CLICK_KEY. */
uint32_t key_number(const struct dashboard *d, key_function *function);
/* The title of the page's keys, and whether a key is told under it: each is told once, under that
 * of its first page. */
const char *page_title(enum page page);
bool key_is_told(const struct key_row *row, enum page page);
/* Lines a key scrolls, or rows a cursor moves; < 0: up. */
int lines_of(const struct dashboard *d, int code);

/* ---- pages */

/* Where everything is. */
void layout_of(const struct dashboard *d, struct layout *out);

static inline enum page page_on_top(const struct dashboard *d) {
    return d->on_top_count > 0 ? d->on_top[d->on_top_count - 1] : d->page;
}
/* Lay something on the page, or on what lies there. */
void page_open(struct dashboard *d, enum page page);
/* Take away what lies on top. */
void page_close(struct dashboard *d);
/* The page itself, with nothing on it. */
void page_home(struct dashboard *d);

#endif
