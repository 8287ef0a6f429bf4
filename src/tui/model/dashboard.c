/* Queries on the dashboard's state. */
#include "tui/model/dashboard.h"

#include "core/base/error.h"
#include "core/base/time.h"
#include "core/scenario/runner_page.h"
#include "tui/model/status_message.h"
#include "tui/model/playhead.h"
#include "tui/subject_tui.h"

const char *dashboard_readonly_reason(const struct dashboard *d) {
    if (d->is_readonly)
        return "--readonly: keys that change the cluster are disabled";
    if (!d->is_live)
        return "this is a recording: it cannot be changed";
    if (!d->has_ended)
        return NULL;

    return d->can_quit ? "the run is over: q quits" : "the run is over: :restart starts again";
}

bool dashboard_has_logs(const struct dashboard *d) {
    return subject_node_appearance(d->view->state, d->selected_node, d->now_us).log_name != NULL;
}

bool dashboard_require_writable(struct dashboard *d) {
    /* Reject an action whose effect the user could not see. */
    const char *reason =
        d->is_too_small ? "not done: the window is too small" : dashboard_readonly_reason(d);
    return reason == NULL || status_message_error(d, "%s", reason);
}

int64_t dashboard_newest_us(const struct dashboard *d) {
    const int64_t newest = d->is_live ? d->present_us : d->playhead->last_us;
    return time_max(newest, d->now_us);
}

size_t dashboard_shown_event_count(const struct dashboard *d) {
    const struct playhead *playhead = d->playhead;
    return playhead->is_past ? playhead->event_count : playhead->history.count;
}

void dashboard_update_view(struct dashboard *d) {
    d->view = d->playhead->is_past ? playhead_view(d->playhead) : dashboard_present(d);
    d->now_us = d->playhead->is_past ? d->playhead->t_us : d->present_us;
}

bool dashboard_lesson_page(const struct dashboard *d, struct runner_page *out) {
    return dashboard_scenario_step(d, out) && out->line_count > 0;
}

bool dashboard_shows_lesson(const struct dashboard *d) {
    struct runner_page page;
    return dashboard_lesson_page(d, &page);
}

void dashboard_exit_on_signal(struct dashboard *d, int signal) {
    if (signal == 0)
        return;
    d->should_exit = true;
    d->exit_code = EXIT_SIGNAL_BASE + signal;
}
