/* Takes the events of the session into the model. */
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

enum { EVENTS_PER_TURN = 5000 };
enum { STILL_FRAME_US = 150000 }; /* real time between frames while only bars drain */

/* Takes the next event of the session, which also adds it to the history, and tells the user
 * about expectations.  Returns false if there is nothing more to take for now: the engine is
 * idle, the breakpoint is hit, or the run or trace has ended. */
static bool take_event(struct dashboard *d) {
    struct event event;
    const int64_t shown_us = d->playhead->t_us;
    const enum engine_answer answer = session_next(d->session, ENGINE_POLL, &event);
    if (d->playhead->t_us != shown_us) /* the history has dropped the moment that was shown */
        answer_if_forgotten(d, shown_us);

    d->up_to_date = answer == ENGINE_IDLE;
    if (answer == ENGINE_EVENT) {
        command_log_event(d->command_log, &event, dashboard_present(d));
        d->changed = true;
        /* The expectations of a trace that is being read are old news, and are not announced. */
        if (event.kind == EVENT_EXPECT && !d->reading) {
            struct text statement = text_local(2 * EVENT_TEXT_BYTES);
            event_add_statement(event.statement, &d->session->header.elect.timers, &statement);

            if (!event.met)
                answer_refuse(d, "not met: %s", statement.data);
            else if (event.scenario_line == 0) /* the user has typed it */
                answer_with(d, "met: %s", statement.data);
        }

        return !breakpoint_check(d, event.t_us);
    }

    if (answer == ENGINE_TIME || answer == ENGINE_IDLE)
        return answer == ENGINE_TIME;

    /* The run has ended, or the trace is read to its end.  After a run without an error the
     * dashboard stays open. */
    if (!d->reading) {
        d->over = d->session->err != ERR_NONE;
        d->changed |= !d->ended;
        d->ended = true;
    } else if (d->session->info.text[0] != '\0') { /* a recording is shown up to its mistake */
        answer_refuse(d, "%s", d->session->info.text);
    }

    d->reading = false;
    return false;
}

void intake_events(struct dashboard *d) {
    d->taken_us = d->real_us;
    for (int i = 0; i < EVENTS_PER_TURN && take_event(d); i++)
        continue;

    /* Time alone is worth a frame if something moves, or if a paused clock shows it exactly. */
    const int64_t now_us = d->ended ? d->present_us : engine_now_us(&d->session->engine);
    if (now_us != d->present_us)
        d->changed |= d->paused || d->real_us - d->drawn_us >= STILL_FRAME_US ||
                      view_any_travels(dashboard_present(d), d->present_us);

    d->present_us = time_max(now_us, dashboard_present(d)->state->now_us);

    lesson_follow(d);
    /* Only a cluster that still runs has a clock whose speed can be set. */
    if (d->live && !d->ended)
        speed_update(d);
    dashboard_update_view(d);
    if (!d->ended)
        breakpoint_check(d, d->present_us);
}

bool intake_second_world(struct dashboard *d) {
    struct second_run *second = worlds_second(d);
    /* The second world must not pass a time up to which the first one's commands are known. */
    const int64_t to_us = d->up_to_date ? d->present_us : d->playhead->last_us;
    struct err_info why;
    if (second == NULL)
        return true;
    if (second_run_follow(second, &d->playhead->history, to_us, &why))
        return second->caught_up;

    lesson_lose_world(d);
    worlds_close(d);
    answer_refuse(d, "no second cluster: %s", why.text);
    return true;
}
