/* The model of the dashboard: the run, and what is shown of it.
 *
 * Pages draw it, keys change it, and the frame loop alternates between the two.  The model calls
 * none of them, and neither draws nor knows the terminal.  A page's own state is in its file.  The
 * cluster's state comes from `view`, which is computed from events: nothing here reads a node's
 * memory.  One thread uses it. */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "runtime/session/history.h"
#include "runtime/session/comparison.h"
#include "runtime/session/session.h"
#include "tui/model/breakpoint.h"
#include "tui/model/command_log.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/pace.h"
#include "tui/model/pending.h"
#include "tui/model/playhead.h"
#include "tui/themes.h"

#pragma once

enum { OVERLAYS_MAX = 4 };

/* The name of the first page. */
#define HOME_PAGE_NAME "dashboard"

/* The model only holds these for the layers above it. */
struct asciicast;
struct cells;
struct page;
struct page_set;

/* The step of the last incident's story that the user has picked. */
struct incident_cursor {
    bool is_selected;
    int step;
    struct incident incident; /* as it was when picked: seen from the past, it would be shorter */
};

struct dashboard {
    /* ---- the run */
    struct session *session;         /* borrowed */
    struct playhead *playhead;       /* owned: all events so far, and where the screen is */
    struct command_log *command_log; /* owned: what was done so far */
    struct {                         /* what `:play` has started on the running ring */
        struct scenario *scenario;   /* owned; NULL: none */
        char name[PROMPT_LINE_BYTES];
    } started;
    struct breakpoint breakpoint;
    struct pending pending;
    struct lesson lesson;
    struct comparison *comparison; /* owned; NULL: there is one world */
    int64_t present_us;            /* cluster time now, wherever the screen is looking */
    bool is_up_to_date;            /* all that happened by then is in the history */
    bool is_live;                  /* false: a recording is shown, which is always in the past */
    bool is_loading;               /* the recording is not fully read yet */
    bool is_seeking;               /* on the way to the time of --at */
    bool is_readonly;              /* keys may not act on the cluster */
    bool is_paused;
    bool has_ended;                   /* the live run is over */
    uint32_t speed_permille;          /* of the cluster's clock; 0: automatic */
    uint32_t playback_speed_permille; /* for playing the past; 0: automatic */
    struct pace pace;                 /* as last given to the engine */

    /* ---- what is shown */
    const struct view *view;                  /* the present, or the past at the playhead */
    int64_t now_us;                           /* its cluster time */
    const struct page_set *page_set;          /* the pages that this run has */
    const char *page_name;                    /* of the full page; a string that lasts */
    const struct page *overlay[OVERLAYS_MAX]; /* sheets and dialogs, the last one on top */
    int overlay_count;
    uint8_t selected; /* node, always < nodes */
    struct incident_cursor incident_cursor;
    struct history_cursor *page_cursor; /* owned: for pages that look at another moment */

    /* ---- the last key, and for some seconds the answer to it */
    int key;                                   /* enum code */
    char status_message[STATUS_MESSAGE_BYTES]; /* "" for none */
    bool status_is_error;                      /* it is a refusal */
    bool status_is_echo; /* it only repeats the command: shown briefly, and any warning replaces it
                          */
    int64_t status_shown_us;

    /* ---- the screen; times are real time */
    struct cells *cells;    /* owned; as drawn last */
    struct asciicast *cast; /* borrowed; NULL: the screen is not recorded */
    struct {
        int row, col;
    } panel_at[NODES_MAX]; /* where the main page last drew each node */
    int rows, cols;
    bool ascii;
    bool is_too_small;   /* the last frame could not show the ring */
    bool shows_welcome;  /* no key was pressed yet: suggest some */
    bool needs_redraw;   /* the screen must be drawn again */
    int64_t real_us;     /* now */
    int64_t drawn_us;    /* of the last frame */
    int64_t polled_us;   /* when events were last taken */
    int64_t playback_us; /* up to which the past has been played */

    /* ---- ending, and what runs besides the keyboard */
    bool should_exit; /* ends the frame loop */
    int exit_code;
    struct next_run *next;     /* this run, and the one that replaces it */
    bool is_scenario_finished; /* this ring's own scenario has reached its last page */
    bool can_quit;             /* the display has a shell to return to */
    bool is_scripted;          /* keys come from a file */

    /* ---- from here on, members are kept when another run begins */
    int script_rows, script_cols; /* the size that a script has asked for; 0: none */
    enum theme theme;
    bool is_theme_chosen; /* else the display may choose one */
};

/* Is the first page the full page? */
static inline bool dashboard_is_home(const struct dashboard *d) {
    return text_equal(d->page_name, HOME_PAGE_NAME);
}

/* The present, even while the screen shows the past. */
static inline const struct view *dashboard_present(const struct dashboard *d) {
    return history_newest(&d->playhead->history);
}

/* The state of the selected node at the moment that is shown; it lives in d->view. */
static inline const struct state_node *dashboard_selected(const struct dashboard *d) {
    return &d->view->state->node[d->selected];
}

/* Returns the event of this number, which the history must still have. */
static inline struct event dashboard_event(const struct dashboard *d, size_t number) {
    struct event event;
    return *history_get(&d->playhead->history, number, &event);
}

/* Stores the current step of the scenario in *out.  Returns false if no scenario is playing. */
static inline bool dashboard_scenario_step(const struct dashboard *d, struct runner_page *out) {
    return runner_page(&d->session->runner, d->present_us, out);
}

/* Is a scenario playing? */
static inline bool dashboard_is_running_scenario(const struct dashboard *d) {
    struct runner_page unused;
    return dashboard_scenario_step(d, &unused);
}

/* Returns the scenario that `:play` has started, or else the run's own; NULL if there is none. */
static inline const struct scenario *dashboard_scenario(const struct dashboard *d) {
    return d->started.scenario != NULL ? d->started.scenario : d->session->scenario;
}

/* True if only a key would move the time that is shown. */
static inline bool dashboard_time_is_stopped(const struct dashboard *d) {
    return d->playhead->is_past ? !d->playhead->is_playing : d->is_paused || d->has_ended;
}

/* Is a page of a lesson on the screen?  If so, *out is that page. */
bool dashboard_lesson_page(const struct dashboard *d, struct runner_page *out);
/* Is a page of a lesson on the screen? */
bool dashboard_shows_lesson(const struct dashboard *d);

/* Do the nodes keep logs, rather than just write to stderr? */
bool dashboard_has_logs(const struct dashboard *d);

/* May a key act on the ring?  If not, the answer says why. */
bool dashboard_may_act(struct dashboard *d);
/* Why no key can act on the ring here; NULL: it can. */
const char *dashboard_readonly_reason(const struct dashboard *d);

/* Updates `view` and `now_us` after the playhead or the present has moved. */
void dashboard_update_view(struct dashboard *d);
/* Cluster time of the newest event, or of the present. */
int64_t dashboard_newest_us(const struct dashboard *d);
/* The number of events up to the time that is shown. */
size_t dashboard_shown_events(const struct dashboard *d);

/* Ends the dashboard with the exit code of this signal; 0 does nothing. */
void dashboard_end_by_signal(struct dashboard *d, int signal);

/* Walks over the events up to the time that is shown, but not over messages and renewals of leases.
 * Begin with *at = 0.  False: there are no more.  (session/history.h has other searches.) */
static inline bool dashboard_next_event(const struct dashboard *d, size_t *at, struct event *out) {
    *at = history_find(&d->playhead->history, HISTORY_CHANGES, *at, HISTORY_FORWARD, out) + 1;
    return *at <= dashboard_shown_events(d);
}
