/* Feeds the session's events into the model. */
#include "tui/model/ingest.h"

#include "core/base/error.h"
#include "core/base/time.h"
#include "core/describe/view.h"
#include "core/trace/event.h"
#include "runtime/session/engine.h"
#include "runtime/session/comparison.h"
#include "runtime/session/session.h"
#include "runtime/threads/cluster.h"
#include "tui/model/status_message.h"
#include "tui/model/breakpoint.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/speed.h"
#include "tui/model/compare_mode.h"

enum { EVENTS_PER_BATCH = 5000 };
enum { STILL_FRAME_US = 150000 }; /* frame interval (real time) while only the timer bars change */

/* Consumes the session's next event, which adds it to the history, and reports expectations.
 * Returns false if the engine is idle, the breakpoint is hit, or the run or trace has ended. */
static bool consume_event(struct dashboard *d) {
    struct event event;
    const int64_t shown_us = d->playhead->t_us;
    const enum engine_status result = session_next(d->session, ENGINE_POLL, &event);
    if (d->playhead->t_us != shown_us) /* the history dropped the displayed time */
        status_message_warn_if_dropped(d, shown_us);

    d->is_up_to_date = result == ENGINE_IDLE;
    if (result == ENGINE_EVENT) {
        command_log_handle_event(d->command_log, &event, dashboard_present(d));
        d->needs_redraw = true;
        /* Do not announce expectations while a trace is being loaded. */
        if (event.kind == EVENT_EXPECT && !d->is_loading) {
            struct text statement = text_local(2 * EVENT_TEXT_BYTES);
            event_append_statement(event.statement, &d->session->header.cluster.timers, &statement);

            if (!event.met)
                status_message_error(d, "not met: %s", statement.data);
            else if (event.scenario_line == 0) /* typed at the prompt */
                status_message_info(d, "met: %s", statement.data);
        }

        return !breakpoint_check(d, event.t_us);
    }

    if (result == ENGINE_TIME || result == ENGINE_IDLE)
        return result == ENGINE_TIME;

    /* The run or trace has ended.  The dashboard stays open unless the run had an error. */
    if (!d->is_loading) {
        d->should_exit = d->session->err != ERR_NONE;
        d->needs_redraw |= !d->has_ended;
        d->has_ended = true;
        /* A corrupt recording is shown up to the error. */
    } else if (d->session->info.text[0] != '\0') {
        status_message_error(d, "%s", d->session->info.text);
    }

    d->is_loading = false;
    return false;
}

void ingest_events(struct dashboard *d) {
    d->last_poll_us = d->real_now_us;
    for (int i = 0; i < EVENTS_PER_BATCH && consume_event(d); i++)
        continue;

    /* Without events, redraw only if something moves or a paused clock shows the exact time. */
    const int64_t now_us = d->has_ended ? d->present_us : engine_now_us(&d->session->engine);
    if (now_us != d->present_us)
        d->needs_redraw |= d->is_paused || d->real_now_us - d->last_draw_us >= STILL_FRAME_US ||
                           view_has_message_in_flight(dashboard_present(d), d->present_us);

    d->present_us = time_max(now_us, dashboard_present(d)->state->now_us);

    lesson_update(d);
    if (d->is_live && !d->has_ended)
        speed_update(d);
    dashboard_update_view(d);
    if (!d->has_ended)
        breakpoint_check(d, d->present_us);
}

bool ingest_comparison_events(struct dashboard *d) {
    struct comparison *comparison = d->comparison_cluster;
    /* The comparison cluster must not run past the time up to which the main cluster's commands are
     * known. */
    const int64_t to_us = d->is_up_to_date ? d->present_us : d->playhead->last_us;
    struct err_info error;
    if (comparison == NULL)
        return true;
    if (comparison_follow(comparison, &d->playhead->history, to_us, &error))
        return comparison->caught_up;

    lesson_drop_comparison(d);
    compare_mode_close(d);
    status_message_error(d, "no second cluster: %s", error.text);
    return true;
}
