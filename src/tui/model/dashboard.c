/* What follows from the state of the dashboard. */
#include "tui/model/dashboard.h"

#include "base/error.h"
#include "base/macros.h"
#include "scenario/player.h"
#include "threads/sys.h"
#include "trace/header.h"
#include "trace/subject.h"
#include "tui/model/answer.h"
#include "tui/model/playhead.h"

/* Returns why the run cannot fork at the moment that is shown, or NULL if it can.  A fork
 * simulates the run again from its first event, so it needs the simulator and the whole history. */
const char *dashboard_why_no_branch(const struct dashboard *d) {
    if (!subject_info[d->session->header.subject].takes_faults)
        return "faults cannot be injected into logs; ? lists the keys";
    if (!d->live && !d->playhead->past) /* only a snapshot shows a trace as the present */
        return "this is a snapshot, so keys cannot act on it";
    if (!subject_info[d->session->header.subject].can_be_simulated)
        return "the past of a real system cannot be changed";
    if (d->session->header.engine == ENGINE_CHECK)
        return "cannot branch: the simulator cannot continue a trace from `check`";
    /* history.first is the number of the oldest event that has not been dropped. */
    if (d->playhead->history.first > 0)
        return "cannot branch: the start of the run is forgotten; --memory keeps more";

    return NULL;
}

/* Returns why no key can act on the cluster now, or NULL if keys can.  In the past and in a
 * trace, acting makes a branch, so it is possible only where a fork is. */
const char *dashboard_why_not_act(const struct dashboard *d) {
    if (d->readonly)
        return "--readonly: keys that act on the cluster do nothing";
    if (d->playhead->past || d->session->recorded)
        return dashboard_why_no_branch(d);
    if (!d->ended)
        return NULL;

    return IN_BROWSER ? "the run is over: :restart starts again" : "the run is over: q quits";
}

/* Returns true if a key may act on the cluster; otherwise puts the reason into the answer. */
bool dashboard_may_act(struct dashboard *d) {
    /* A link is being played back. */
    if (d->seek.active)
        return true; /* it was allowed when the link was made */

    /* Refuse an action whose effect the user could not see: the last frame showed no ring.  */
    const char *why_not =
        d->too_small ? "not done: the window is too small" : dashboard_why_not_act(d);
    return why_not == NULL || answer_refuse(d, "%s", why_not);
}

int64_t dashboard_newest_us(const struct dashboard *d) {
    const int64_t newest = d->playhead->recorded ? d->playhead->last_us : d->present_us;
    return newest > d->now_us ? newest : d->now_us;
}

/* Returns how many events have happened by the time that is shown: those before the playhead, or
 * in the present all of them. */
size_t dashboard_shown_events(const struct dashboard *d) {
    const struct playhead *playhead = d->playhead;
    /* `folded` is the number of events before the playhead. */
    return playhead->past || playhead->recorded ? playhead->folded : playhead->history.count;
}

void dashboard_update_view(struct dashboard *d) {
    d->view = d->playhead->past ? playhead_view(d->playhead) : dashboard_present(d);
    d->now_us = d->playhead->past ? d->playhead->t_us : d->present_us;
}

bool dashboard_lesson_page(const struct dashboard *d, struct player_page *out) {
    return dashboard_scenario_step(d, out) && out->line_count > 0;
}

bool dashboard_shows_lesson(const struct dashboard *d) {
    struct player_page page;
    return dashboard_lesson_page(d, &page);
}

/* Ends the dashboard with the exit code that a shell gives for this signal.  0 means no signal. */
void dashboard_end_by_signal(struct dashboard *d, int signal) {
    if (signal == 0)
        return;
    d->over = true;
    d->code = EXIT_SIGNAL_BASE + signal;
}
