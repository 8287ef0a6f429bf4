/* A real system plays a fixed scenario, and a service whatever its trial asks for. */
#include "bench/survey/survey_run.h"

#include <stdlib.h>

#include "bench/survey/survey_links.h"
#include "bench/survey/survey_row.h"
#include "bench/survey/survey_script.h"
#include "bench/survey/survey_trial.h"
#include "campaign/run.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/statement.h"
#include "core/trace/state.h"
#include "runtime/session/session.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/setup.h"

struct survey_observer {
    struct campaign_run *job;
    struct survey_row *row;
    struct survey_board *board;
    struct text script; /* in the row */
    struct scenario scenario;
};

/* Leaves the run without a verdict.  It ends when the note has become an event. */
static void give_up(struct run *run, const char *why) {
    struct command note = { .kind = COMMAND_NOTE, .note_kind = NOTE_GAVE_UP };
    text_copy(note.note, sizeof note.note, why);
    run_submit(run, &note);
}

/* ---- a real system ---- */

static void choose_link(struct survey_observer *self, struct run *run) {
    const struct session *session = run_session(run);
    const struct state *state = &session->monitor.state;
    const struct system_setup *setup = system_setup(&session->header);

    struct survey_links links;
    survey_links_find(&links, state, state_leader(state, session->now_us),
                      header_is_own_system(&session->header));
    const int to_last = survey_links_to_last_follower(&links);
    if (!atomic_exchange(&self->board->has_started, true)) {
        self->board->can_move_leader = to_last >= 0 && !state->has_many_leaders &&
                                       !setup->moves_first_leader &&
                                       action_is_listed(setup->actions, VERB_RESIGN);
        self->board->link_count = links.count;
    }

    if (self->row->plan.fault->survey->course != COURSE_EACH_LINK)
        return;

    /* The row after the last link is that with another leader. */
    const int part = (int)self->job->place.part;
    const int index = part > 0 && part == self->board->link_count ? to_last : part;
    if (index < 0 || index >= links.count) {
        give_up(run, "its cluster has other roles than the first one");
        return;
    }

    self->row->link = links.link[index];
    survey_script_of_row(self->row, &self->scenario);
    run_switch_scenario(run, &self->scenario);
}

/* A row that has failed needs no last step. */
static bool is_decided(const struct survey_row *row, const struct monitor *monitor) {
    if (row->fault_us == TIME_NEVER)
        return monitor->gave_up[0] != '\0' ||
               (row->plan.has_last_step && state_is_ready(&monitor->state) &&
                monitor->verdict.violations > 0);

    return row->plan.has_last_step &&
           (monitor->verdict.expectations_failed > 0 ||
            (row->last_step.from_us != TIME_NEVER && monitor->verdict.violations > 0));
}

/* The last line of the scenario waits for the end.  A cluster that has settled need not. */
static int64_t steer_system(void *context, struct run *run) {
    struct survey_observer *self = context;
    const struct session *session = run_session(run);

    if (is_decided(self->row, &session->monitor))
        run_end(run);
    else if (session->player.index == session->player.count - 1 &&
             survey_row_has_settled(self->row, &session->monitor, session->now_us))
        run_switch_scenario(run, NULL);

    return TIME_NEVER;
}

/* ---- a service ---- */

/* Raises both to the greater of the two. */
static void exchange_longest(_Atomic int64_t *shared_us, int64_t *own_us) {
    int64_t seen_us = *shared_us;
    while (seen_us < *own_us && !atomic_compare_exchange_weak(shared_us, &seen_us, *own_us))
        continue;
    *own_us = time_max(*own_us, seen_us);
}

/* Gives the board and the trial what the other knows about the lease. */
static void exchange_lease(struct survey_board *board, struct service_trial *trial) {
    struct trial_times *times = trial->times;

    /* This is read first, since a run tells its lease before it takes its flag down. */
    times->is_lease_coming = false;
    for (int i = 0; i < SURVEY_FAULTS_MAX; i++)
        times->is_lease_coming |= board->may_show_lease[i];

    exchange_longest(&board->lease_us, &times->lease_us);
    exchange_longest(&board->handover_us, &times->handover_us);
    if (times->is_lock_kept)
        board->is_lock_kept = true;
    times->is_lock_kept = board->is_lock_kept;

    board->may_show_lease[survey_fault_index(trial->fault)] =
        trial_shows_lease(trial->fault) && trial->stage <= TRIAL_FAULT;
}

static void add_to_script(struct survey_observer *self, const struct run *run,
                          const char *statements) {
    const struct session *session = run_session(run);
    const int64_t after_us = session->now_us - session->player.done_us;
    survey_script_add(statements, after_us - after_us % US_PER_MS, &self->script);
}

static void play_statements(struct survey_observer *self, struct run *run, const char *statements) {
    struct text lines = text_local(2 * SURVEY_STATEMENTS_BYTES);
    trial_add_met_expectation(&self->row->trial, &lines);
    text_add(&lines, statements);
    add_to_script(self, run, lines.data);

    survey_script_of_statements(statements, &self->scenario);
    run_switch_scenario(run, &self->scenario);
}

/* Hands what the trial has missed to the judges of the run. */
static void end_trial(struct survey_observer *self, struct run *run) {
    const struct service_trial *trial = &self->row->trial;
    struct text kept = text_local(SURVEY_STATEMENTS_BYTES),
                played = text_local(SURVEY_STATEMENTS_BYTES);
    trial_add_missed_expectation(trial, "old-leader", &kept);
    trial_add_missed_expectation(trial, node_name(trial->failover.old_holder), &played);
    add_to_script(self, run, kept.length > 0 ? kept.data : "end");

    if (played.length > 0) {
        struct statement expectation;
        struct statement_error error;
        ENSURE(statement_parse(played.data, played.length, NODES_MAX, &expectation, &error));
        run_expect(run, &expectation);
    }

    if (trial->is_store_lost)
        give_up(run, text_temp("the store did not serve again within %s",
                               short_seconds(trial_stage_us(trial, TRIAL_RECOVERY)).data));
    else
        run_last_until(run, 0);
}

static void advance_trial(struct survey_observer *self, struct run *run) {
    const struct session *session = run_session(run);
    struct service_trial *trial = &self->row->trial;
    if (trial->stage == TRIAL_OVER || session->player.index < session->player.count)
        return;

    const char *statements = trial_next(trial, &session->monitor, session->now_us);
    if (statements[0] != '\0')
        play_statements(self, run, statements);
    if (trial->stage == TRIAL_OVER)
        end_trial(self, run);
}

static bool cannot_go_on(const struct service_trial *trial, const struct monitor *monitor) {
    if (monitor->gave_up[0] != '\0' || monitor->verdict.commands_failed > 0)
        return true;

    return monitor->verdict.exit != EXIT_HOLDS && (monitor->has_error || trial->is_store_lost);
}

static int64_t steer_service(void *context, struct run *run) {
    struct survey_observer *self = context;
    struct service_trial *trial = &self->row->trial;
    const struct session *session = run_session(run);

    exchange_lease(self->board, trial);
    advance_trial(self, run);
    run_wait_for(run, trial->waits_for, trial->began_us[trial->stage], trial->limit_us);

    /* It has gone on for longer than it would have alone, and a second try knows better. */
    self->job->starts_over =
        trial->is_overlong && !self->job->is_replay && !self->row->plan.only_learns;
    if (self->job->starts_over || cannot_go_on(trial, &session->monitor))
        run_end(run);

    return session->now_us + TRIAL_LOOK_US;
}

/* ---- both ---- */

static void on_event(void *context, struct run *run, const struct event *event) {
    struct survey_observer *self = context;
    survey_row_event(self->row, &run_session(run)->monitor, event);
    if (event->kind == EVENT_READY && !survey_row_is_of_service(self->row))
        choose_link(self, run);
}

static void play_system(struct survey_observer *self) {
    const struct run_observer observer = { self, .after = on_event, .steer = steer_system };
    struct run_spec spec = self->job->spec;
    spec.scenario = &self->scenario;
    spec.settles = true;
    spec.skips_member_check = true;

    survey_script_of_row(self->row, &self->scenario);
    run_play(&spec, &observer, &self->job->result);
}

static void play_service(struct survey_observer *self) {
    const struct run_observer observer = { self, .after = on_event, .steer = steer_service };
    struct run_spec spec = self->job->spec;
    spec.for_us = TIME_NEVER;

    self->script = text_in(self->row->script, sizeof self->row->script);
    run_play(&spec, &observer, &self->job->result);

    exchange_lease(self->board, &self->row->trial);
    self->board->may_show_lease[survey_fault_index(self->row->plan.fault)] = false;
}

void survey_run_play(struct campaign_run *run, struct survey_board *board) {
    struct survey_observer *self = calloc(1, sizeof *self);
    if (self == NULL) {
        run_result_of_error(ERR_NO_MEMORY, NULL, &run->result);
        return;
    }

    self->job = run;
    self->row = run->own;
    self->board = board;
    survey_row_begin(self->row, self->row->plan);

    if (survey_row_is_of_service(self->row))
        play_service(self);
    else
        play_system(self);

    free(self);
}
