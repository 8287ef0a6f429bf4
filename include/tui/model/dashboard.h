/* The dashboard's model: the state of the run and of the screen.
 *
 * A page is a screen of the dashboard, such as the event list.  An overlay is a page drawn over the
 * current full page.  Pages draw the model, key handlers change it, and the main loop calls both.
 * The model does not draw or use the terminal, and each page keeps its private state in its own
 * file.  The cluster's state comes from `view`, which is computed from events, never from a node's
 * memory.  Single-threaded.
 */
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/runner_page.h"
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

/* The name of the main page. */
#define HOME_PAGE_NAME "dashboard"

struct asciicast;
struct cells;
struct page;
struct page_set;

/* The selected step of the last incident (a fault and the recovery from it). */
struct incident_cursor {
    bool is_selected;
    int step;
    /* A copy taken at selection, because the view's incident loses steps when the user moves back
     * in time. */
    struct incident incident;
};

struct dashboard {
    /* ---- the run ---- */
    struct session *session;         /* borrowed */
    struct playhead *playhead;       /* owned; the event history and the position shown */
    struct command_log *command_log; /* owned */
    struct {                         /* the scenario started by `:run` on the running cluster */
        struct scenario *scenario;   /* owned; may be NULL */
        char name[PROMPT_LINE_BYTES];
    } started;
    struct breakpoint breakpoint;
    struct pending pending;
    struct lesson lesson;
    /* Owned; the second cluster of --compare, or NULL.  A real cluster keeps running while it is
     * hidden, because it cannot be reopened. */
    struct comparison *comparison_cluster;
    struct comparison *comparison; /* borrowed: comparison_cluster while it is shown, or NULL */
    int64_t present_us;            /* current cluster time, even while the past is shown */
    bool is_up_to_date;            /* the history has all events up to present_us */
    bool is_live;                  /* false for a recording, which is always shown as the past */
    bool is_loading;               /* the recording is still being loaded */
    bool is_seeking;               /* fast-forwarding to the time of --at */
    bool is_readonly;              /* keys may not change the cluster */
    bool is_paused;
    bool has_ended;
    uint32_t speed_permille;          /* cluster clock speed; 0 means automatic */
    uint32_t playback_speed_permille; /* 0 means automatic */
    struct pace pace;                 /* the speed last sent to the engine */

    /* ---- the view ---- */
    const struct view *view;         /* the present, or the past at the playhead */
    int64_t now_us;                  /* cluster time of `view` */
    const struct page_set *page_set; /* the pages available in this run */
    const char *page_name;           /* name of the full page; static storage */
    const struct page *overlays[OVERLAYS_MAX];
    int overlay_count;
    uint8_t selected_node; /* always < view->nodes */
    struct incident_cursor incident_cursor;
    struct history_cursor *page_cursor; /* owned; history cursor for pages that show another time */

    /* ---- the last key and the status message ---- */
    int last_key;                              /* enum key_code */
    char status_message[STATUS_MESSAGE_BYTES]; /* "" for none */
    bool status_is_error;
    /* The message only echoes a command.  It expires sooner, and any warning replaces it. */
    bool status_is_echo;
    int64_t status_shown_us;

    /* ---- the screen; times are real time ---- */
    struct cells *cells;    /* owned; the last frame */
    struct asciicast *cast; /* borrowed; NULL: the screen is not recorded */
    struct {
        int row, col;
    } panel_at[NODES_MAX]; /* where the main page last drew each node */
    int rows, cols;
    bool is_ascii;
    bool is_too_small;  /* the last frame had no space for the cluster */
    bool shows_welcome; /* show suggested keys; true until the first key press */
    bool needs_redraw;
    int64_t real_now_us;
    int64_t last_draw_us;
    int64_t last_poll_us;
    int64_t last_playback_us;

    /* ---- exit and run control ---- */
    bool should_exit; /* ends the main loop */
    int exit_code;
    struct next_run *next_run; /* settings of this run; updated to start the next run */
    bool is_scenario_finished; /* the run's initial scenario has reached its last page */
    bool can_quit;             /* the display has a shell to return to */
    bool is_scripted;          /* keys come from a file */

    /* ---- the following members persist across runs ---- */
    int script_rows, script_cols; /* size requested by a key script, or 0 */
    enum theme theme;
    bool is_theme_chosen; /* if false, the display (terminal or browser) may choose the theme */
};

static inline bool dashboard_is_home(const struct dashboard *d) {
    return text_equal(d->page_name, HOME_PAGE_NAME);
}

/* Returns the view of the present, even while the screen shows the past. */
static inline const struct view *dashboard_present(const struct dashboard *d) {
    return history_newest_view(&d->playhead->history);
}

/* Returns the selected node's state in d->view. */
static inline const struct state_node *dashboard_selected_state(const struct dashboard *d) {
    return &d->view->state->node[d->selected_node];
}

/* Returns event `number`, which must still be in the history. */
static inline struct event dashboard_event(const struct dashboard *d, size_t number) {
    struct event event;
    return *history_get(&d->playhead->history, number, &event);
}

/* Stores the scenario's current step in *out.  Returns false if no scenario is running. */
static inline bool dashboard_scenario_step(const struct dashboard *d, struct runner_page *out) {
    return runner_page_get(&d->session->runner, d->present_us, out);
}

static inline bool dashboard_is_running_scenario(const struct dashboard *d) {
    struct runner_page unused;
    return dashboard_scenario_step(d, &unused);
}

/* Returns the scenario started by `:run`, if any.  Otherwise returns the run's initial scenario,
 * which may be NULL. */
static inline const struct scenario *dashboard_scenario(const struct dashboard *d) {
    return d->started.scenario != NULL ? d->started.scenario : d->session->scenario;
}

/* Returns true if the displayed time does not advance on its own. */
static inline bool dashboard_time_is_stopped(const struct dashboard *d) {
    return d->playhead->is_past ? !d->playhead->is_playing : d->is_paused || d->has_ended;
}

/* Returns true, and sets *out, if a lesson page is shown. */
bool dashboard_lesson_page(const struct dashboard *d, struct runner_page *out);
bool dashboard_shows_lesson(const struct dashboard *d);

/* Returns true if the nodes have log files rather than just stderr. */
bool dashboard_has_logs(const struct dashboard *d);

/* Returns true if keys may change the cluster.  Otherwise shows the reason as an error. */
bool dashboard_require_writable(struct dashboard *d);
/* Returns the reason why keys may not change the cluster, or NULL if they may. */
const char *dashboard_readonly_reason(const struct dashboard *d);

/* Updates `view` and `now_us` after the playhead or the present has moved. */
void dashboard_update_view(struct dashboard *d);
/* Returns the latest known cluster time: the present of a live run, or the time of a recording's
 * newest event. */
int64_t dashboard_newest_us(const struct dashboard *d);
/* Returns the number of events up to the displayed time. */
size_t dashboard_shown_event_count(const struct dashboard *d);

/* Makes the main loop exit with the code for `signal`.  Does nothing if `signal` is 0. */
void dashboard_exit_on_signal(struct dashboard *d, int signal);

/* Iterates over the events up to the displayed time, skipping messages and lease renewals.  Start
 * with *at = 0.  Returns false at the end.  See session/history.h for other searches. */
static inline bool dashboard_next_event(const struct dashboard *d, size_t *at, struct event *out) {
    *at = history_find(&d->playhead->history, HISTORY_CHANGES, *at, HISTORY_FORWARD, out) + 1;
    return *at <= dashboard_shown_event_count(d);
}
