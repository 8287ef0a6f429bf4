/* Starts a cluster, applies a row's fault, and measures it.  All of this happens in a worker.
 *
 * Each fault gets a fresh cluster, because systems remember an earlier fault for minutes.  If the
 * system has clients, they write all the time, and read back at the end to find lost writes. */
#include "bench/survey/survey_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/cluster_pool.h"
#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_links.h"
#include "bench/survey/survey_script.h"
#include "bench/survey/survey_trial.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/threads/cluster.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/setup.h"

/* ---- the board ---- */

/* Raises both to the greater of the two. */
static void exchange_longest(_Atomic int64_t *shared_us, int64_t *own_us) {
    int64_t seen_us = *shared_us;
    while (seen_us < *own_us && !atomic_compare_exchange_weak(shared_us, &seen_us, *own_us))
        continue;
    *own_us = time_max(*own_us, seen_us);
}

void survey_board_exchange(struct survey_board *self, struct trial_times *times) {
    /* This is read first, since a run tells its lease before it takes its flag down. */
    times->is_lease_coming = false;
    for (int i = 0; i < SURVEY_FAULT_COUNT; i++)
        times->is_lease_coming |= self->may_show_lease[i];

    exchange_longest(&self->lease_us, &times->lease_us);
    exchange_longest(&self->handover_us, &times->handover_us);
    if (times->is_lock_kept)
        self->is_lock_kept = true;
    times->is_lock_kept = self->is_lock_kept;
}

/* ---- while it runs ---- */

/* Plays this scenario from now on.  The session borrows it. */
static void play_now(struct session *session, const struct scenario *scenario) {
    ENSURE(session_play(session, scenario, &session->info));
}

/* Tells the board of a cluster that has just started.  A row of `link-cut` gets its link, and the
 * scenario that cuts it. */
static void on_started(struct survey_run *self, struct session *session,
                       struct scenario *scenario) {
    struct survey_links links;
    const struct state *state = &session->monitor.state;
    struct survey_row *row = &self->row;
    survey_links_find(&links, state, state_leader(state, session->now_us));
    const int to_last = survey_links_to_last_follower(&links);
    self->board->link_count = links.count;
    self->board->can_move = to_last >= 0 && !state->has_many_leaders &&
                            action_is_listed(system_setup(&self->header)->actions, VERB_RESIGN);
    self->board->has_started = self->has_started = true;
    if (row->fault->course != COURSE_EACH_LINK)
        return;

    const int index = row->moves_leader ? to_last : row->link_index;
    if (index < 0 || index >= links.count) {
        survey_row_fail(row, "its cluster has other roles than the first one");
        session_end(session);
        return;
    }

    row->link = links.link[index];
    survey_script_of_row(self->survey, row, scenario);
    play_now(session, scenario);
}

/* The last line of a system's scenario waits for the end.  A cluster that has settled need not. */
static void steer_system(struct survey_row *row, struct session *session) {
    if (session->player.index == session->player.count - 1 &&
        survey_row_has_settled(row, &session->monitor, session->now_us))
        play_now(session, NULL);
}

/* Has the trial gone on for longer than it would have alone?  A second try knows better. */
static bool must_start_over(const struct survey_row *row) {
    return row->trial.is_overlong && !cluster_job_is_replay();
}

/* Lets the trial of a service decide how its run goes on. */
static void steer_service(struct survey_run *self, struct session *session,
                          struct scenario *scenario) {
    struct survey_row *row = &self->row;
    struct service_trial *trial = &row->trial;
    survey_board_exchange(self->board, trial->times);
    self->board->may_show_lease[row->fault - survey_faults] =
        trial_shows_lease(row->fault) && trial->stage <= TRIAL_FAULT;

    if (session->player.index == session->player.count) {
        const char *statements = trial_next(trial, &session->monitor, session->now_us);
        if (statements[0] != '\0') {
            survey_script_of_lines(statements, row->name, scenario);
            play_now(session, scenario);
        }
    }

    session->caller_wait.what = trial->waits_for;
    session->caller_wait.since_us = trial->mark[trial->stage].t_us;
    session->caller_wait.until_us = trial->limit_us;
    session->until_us = session->now_us + TRIAL_LOOK_US;
    if (survey_row_is_over(row) || must_start_over(row))
        session_end(session);
}

/* Opens the session, plays it to its end and closes it.  An error is described in session->info. */
static enum err play(struct survey_run *self, struct session *session, struct scenario *scenario) {
    struct event event;
    const struct job_files *files = &self->request->files;
    const bool is_service = survey_is_of_service(self->survey);
    if (!is_service)
        survey_script_of_row(self->survey, &self->row, scenario);

    const enum err err =
        self->only_learns ? ERR_NONE : job_files_open_logs(files, &self->header, &session->info);
    if (err != ERR_NONE)
        return err;

    const struct session_options opening = { .header = &self->header,
                                             .scenario = is_service ? NULL : scenario,
                                             .for_us = is_service ? TIME_NEVER : 0,
                                             .settles = !is_service };
    if (session_open(session, &opening) == ERR_NONE && !self->only_learns &&
        job_files_open_trace(files, &self->header, session) != ERR_NONE)
        session->err = ERR_WRITE;

    while (!session->ended) {
        if (session->engine.stopped)
            session->until_us = TIME_NEVER;
        else if (is_service)
            steer_service(self, session, scenario);
        else
            steer_system(&self->row, session);

        if (session_next(session, ENGINE_BLOCK, &event) != ENGINE_EVENT)
            continue;
        survey_row_event(&self->row, &session->monitor, &event);
        cluster_job_event(&event);
        if (event.kind == EVENT_READY)
            on_started(self, session, scenario);
    }

    return session_close(session);
}

/* ---- the job ---- */

void survey_run_header(const struct survey_request *request, const struct survey *survey,
                       const struct survey_row *row, int number, struct trace_header *out) {
    *out = survey->header;
    text_format(out->scenario, sizeof out->scenario, "%s%s", row->name,
                survey->repeats > 1 ? text_temp("-run-%d", number + 1) : "");
    if (survey_is_of_service(survey))
        return;

    /* Only the rows that move a clock pay for tracing, unless the user wants all to be alike. */
    system_setup(out)->movable_clocks =
        row->fault->proof == IMPACT_CLOCKS_MOVED || request->has_movable_clocks;
    system_setup(out)->moves_first_leader = row->moves_leader;
}

static void fail_run(struct survey_run *self, enum err err, const struct err_info *info) {
    struct survey_row *row = &self->row;
    const char *why = info->text[0] != '\0' ? info->text : err_text(err);
    survey_row_fail(row, text_temp("%.*s", (int)strcspn(why, "\n"), why));
    row->error_exit = exit_code_report(err, info);
    self->cannot_write = err == ERR_WRITE;
}

static enum job_answer measure(struct survey_run *self, struct session *session,
                               struct scenario *scenario) {
    struct survey_row *row = &self->row;
    const enum err err = play(self, session, scenario);
    survey_board_exchange(self->board, row->trial.times);
    row->took_us = session->now_us;

    if (err != ERR_NONE) {
        fail_run(self, err, &session->info);
        return JOB_IS_DONE;
    }

    if (signals_pending() != 0) {
        survey_row_fail(row, "the survey was interrupted");
        return JOB_IS_DONE;
    }

    survey_row_end(row, &session->monitor, session->now_us);
    if (!self->has_started && !row->is_in_doubt)
        row->error_exit = setup_refuse("survey: %s: %s", row->name, row->remark);

    if (self->only_learns)
        return JOB_IS_DONE;
    if (must_start_over(row))
        return JOB_IS_VOID;

    /* Another try would replace the evidence of a failure that may not come again. */
    if (row->violated &&
        (self->request->files.trace != NULL || self->request->files.logs.path != NULL))
        return JOB_IS_DONE;
    return row->is_in_doubt || row->summary.machine_busy ? JOB_WAS_BUSY : JOB_IS_DONE;
}

enum job_answer survey_run_play(void *data) {
    struct survey_run *self = data;
    struct session *session = calloc(1, sizeof *session);
    struct scenario *scenario = calloc(1, sizeof *scenario);

    enum job_answer answer = JOB_IS_DONE;
    if (session != NULL && scenario != NULL)
        answer = measure(self, session, scenario);
    else
        fail_run(self, ERR_NO_MEMORY, &(struct err_info){ "" });
    self->board->may_show_lease[self->row.fault - survey_faults] = false;

    free(scenario);
    free(session);
    return answer;
}

bool survey_run_has_failed(const void *data) {
    return ((const struct survey_run *)data)->row.violated;
}
