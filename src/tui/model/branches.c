/* Forks the run, and switches between its branches.
 *
 * Acting in the past starts a branch: a session of its own that shares the events up to that
 * moment.  Branch 0 is the original run.  One branch is shown, and the others are paused.  The
 * answer is the line that tells the user what a key did.
 *
 * d->branch, d->session and d->playhead point into the branch that is shown, of index
 * branches.at.  d->playhead has the run's events (`history`) and the screen's position in them:
 * `past` if that is not the present, `playing` if it moves, `recorded` if the run is a
 * recording, which has no present.  d->present_us is the time that the cluster has reached;
 * d->now_us and d->view are the time and the cluster that the screen shows, which may be past.
 * d->live: the run is not a recording.  d->reading: it is one, and its file is not read to the
 * end yet.  d->ended: a live run is over.  A command log keeps a branch's commands for undo and
 * `:save`. */
#include "tui/model/branches.h"

#include <stdlib.h>

#include "base/require.h"
#include "base/text.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/session.h"
#include "trace/command.h"
#include "trace/event.h"
#include "tui/model/actions.h"
#include "tui/model/answer.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/model/playhead.h"
#include "tui/model/speed.h"

/* Pauses the branch that is shown, and points the dashboard at the branch of index `to`, at its
 * present and with its own speed. */
void branches_show(struct dashboard *d, int to) {
    REQUIRE(to >= 0 && to < d->branches.count);

    if (to == d->branches.at)
        return;

    engine_pause(&d->session->engine, true);

    d->branches.at = to;
    d->branch = &d->branches.branch[to];
    d->session = d->branch->session;
    d->playhead = &d->branch->playhead;
    d->playhead->past = d->playhead->recorded; /* a recording has no present */
    d->playhead->playing = false;
    d->live = !d->playhead->recorded;
    /* A session has `ended` after its last event.  For a live run that is the end of the run;
     * for a recording it only means that the file is read. */
    d->ended = d->live && d->session->ended;
    d->reading = !d->live && !d->session->ended;
    /* The story is the list of the steps of the last incident, and the user may have picked one.
     * The cursor then holds a copy of that story, which the main page renews only in the present.
     */
    if (d->playhead->past)
        d->story_cursor.picked = false; /* it would keep the other branch's story */
    d->present_us = engine_now_us(&d->session->engine);
    /* Give this branch's engine its speed, and let it run unless the user had paused it. */
    speed_apply(d);
    engine_pause(&d->session->engine, d->branch->paused);
    dashboard_update_view(d);
}

/* Closes and frees the newest branches until only `count` are left. */
void branches_drop(struct dashboard *d, int count) {
    while (d->branches.count > count) {
        struct branch *branch = &d->branches.branch[--d->branches.count];
        /* Detach the scenario and the playhead (`to` gets the events) first: both are freed
         * here, and closing the session may still produce events.  played.scenario is that of
         * `:play`. */
        session_play(branch->session, NULL, NULL);
        branch->session->to = NULL;
        playhead_close(&branch->playhead);
        free(branch->command_log);
        free(branch->played.scenario);
        if (d->branches.count == 0)
            break; /* that session is the caller's */
        session_close(branch->session);
        free(branch->session);
    }
}

/* Makes a new branch at the moment that is shown, with a copy of the events up to there, and
 * shows it.  `did` is the command that causes the fork; it only labels the branch.  Returns
 * false, with the reason in the answer, if there can be no branch. */
bool branches_fork(struct dashboard *d, const struct command *did) {
    const struct playhead *from = d->playhead;
    const size_t count = dashboard_shown_events(d);
    const int to = d->branches.count;
    /* dashboard_why_no_branch() is NULL if the run can fork at this moment. */
    if (dashboard_why_no_branch(d) != NULL)
        return answer_refuse(d, "%s", dashboard_why_no_branch(d));
    if (to == BRANCHES_MAX)
        return answer_refuse(d, "no more than %d branches", to);

    struct session *session = calloc(1, sizeof *session);
    if (session == NULL)
        return answer_refuse(d, "no branch: out of memory");

    /* The new branch runs if the picture was moving: by playback in the past, or else by the
     * clock. */
    struct branch *branch = &d->branches.branch[d->branches.count++];
    *branch = (struct branch){ .session = session,
                               .parent = d->branches.at,
                               .fork_us = d->now_us,
                               .did = *did,
                               .command_log = calloc(1, sizeof *branch->command_log),
                               .paused = from->past ? !from->playing : d->branch->paused,
                               .speed_permille = d->branch->speed_permille };

    /* session_fork() simulates the first `count` events again, and fails unless they repeat
     * exactly.  Its reason is in session->info. */
    const bool forked = session_fork(session, d->session, &from->history, count, d->now_us);
    /* `false`: a branch is live, and no recording.  On failure, dropping to `to` branches frees
     * this one. */
    if (!forked || branch->command_log == NULL ||
        !playhead_open(&branch->playhead, &session->header, false)) {
        answer_refuse(d, "%s", forked ? "no branch: out of memory" : session->info.text);
        branches_drop(d, to);
        return false;
    }

    branch->playhead.history.bytes_max = from->history.bytes_max;
    /* Copy the shared events.  The command log gets each with the cluster as it is after it. */
    for (size_t i = 0; i < count; i++) {
        struct event event;
        playhead_add(&branch->playhead, history_get(&from->history, i, &event));
        command_log_event(branch->command_log, &event, history_newest(&branch->playhead.history));
    }

    /* From now on the session's events go to the new history. */
    playhead_follow(&branch->playhead, session);
    branches_show(d, to);
    return true;
}

/* Shows the branch of index `to` at the user's wish, and notes that for links. */
void branches_choose(struct dashboard *d, int to) {
    if (to == d->branches.at)
        return;
    /* Users count branches from 1. */
    actions_note(d, text_temp("branch %d", to + 1));
    branches_show(d, to);
}
