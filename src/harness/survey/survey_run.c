/* Executes the actions of a row's state machine in a run. */
#include "harness/survey/survey_run.h"

#include <stdlib.h>

#include "harness/survey/survey_control.h"
#include "harness/survey/survey_evidence.h"
#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_links.h"
#include "harness/survey/survey_row.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "runtime/session/session.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

struct survey_observer {
    struct campaign_run *campaign_run;
    struct survey_row *row;
    struct survey_shared *shared;
    bool has_ended;
    int64_t resume_us; /* the row does not advance before this */
    struct scenario scenario;
};

/* Makes the run inconclusive.  It ends once the note has become an event. */
static void end_as_inconclusive(struct survey_observer *self, struct run *run, const char *reason) {
    struct command note = { .kind = COMMAND_NOTE, .note_kind = NOTE_GAVE_UP };
    text_copy(note.note, sizeof note.note, reason);
    run_submit(run, &note);
    self->has_ended = true;
}

static void choose_link(struct survey_observer *self, struct run *run) {
    const struct session *session = run_session(run);
    const struct state *state = &session->monitor.state;

    struct survey_links links;
    survey_links_select(&links, state, state_leader(state, session->now_us),
                        header_is_custom_system(&session->header));
    const int to_last = survey_links_find_last_follower(&links);
    if (!atomic_exchange(&self->shared->has_started, true)) {
        self->shared->can_move_leader =
            to_last >= 0 && survey_links_can_move_leader(&session->header);
        self->shared->link_count = links.count;
    }

    if (self->row->plan.fault->survey->sequence != SEQUENCE_EACH_LINK)
        return;

    /* The row after the last link is the one with another leader. */
    const int part = (int)self->campaign_run->order.part;
    const int index = part > 0 && part == self->shared->link_count ? to_last : part;
    if (index < 0 || index >= links.count) {
        end_as_inconclusive(self, run, "this cluster has different roles than the first one");
        return;
    }

    self->row->link = links.links[index];
}

/* A phase becomes an expectation or a note in the trace, so that `explain` reaches the same verdict
 * and quotes the same log lines. */
static void report_phase(const struct survey_row *row, enum survey_phase which, struct run *run) {
    const struct phase_evidence *phase = &row->phase[which];
    if (phase->result < PHASE_PASSED)
        return;

    struct text evidence = text_local(EVENT_TEXT_BYTES);
    evidence_describe_labelled(row, which, &evidence);
    if (phase->result == PHASE_INCONCLUSIVE || phase->result == PHASE_ACCEPTED) {
        const struct command note = command_note(
            phase->result == PHASE_ACCEPTED ? NOTE_PLAIN : NOTE_UNDECIDED, evidence.data);
        run_submit(run, &note);
    } else if (!survey_row_is_violation(row, which)) {
        run_add_expectation(run, evidence.data, phase->result == PHASE_PASSED);
    }
}

static void end_row(struct survey_observer *self, struct run *run) {
    const enum survey_phase failed_phase = survey_row_failed_phase(self->row);
    self->has_ended = true;
    if (failed_phase == SURVEY_PHASE_COUNT || run_session(run)->monitor.verdict.exit != EXIT_PASS) {
        run_set_min_duration(run, 0);
        return;
    }

    struct text reason = text_local(NOTE_BYTES);
    evidence_describe(self->row, failed_phase, &reason);
    end_as_inconclusive(self, run, reason.data);
}

static void advance(struct survey_observer *self, struct run *run) {
    const struct session *session = run_session(run);
    const struct survey_action action =
        survey_row_advance(self->row, &session->monitor, session->now_us);

    switch (action.kind) {
    case SURVEY_WAIT:
        run_report_wait(run, action.wait_description, action.since_us, action.deadline_us);
        break;
    case SURVEY_RUN:
        survey_statements_parse(action.statements, &self->scenario);
        run_switch_scenario(run, &self->scenario);
        break;
    case SURVEY_COMPARE: {
        const struct command compare = health_compare_command();
        run_submit(run, &compare);
        break;
    }
    case SURVEY_REPORT:
        report_phase(self->row, action.phase, run);

        /* Evidence arrives on the clients' tick (see clients_next_tick_us()).  Inject the fault
         * between two ticks, or it would race with every client's write. */
        if (action.phase == PHASE_BASELINE)
            self->resume_us = (session->now_us / WRITE_INTERVAL_US + 1) * WRITE_INTERVAL_US;
        break;
    case SURVEY_END:
        end_row(self, run);
        break;
    }
}

static int64_t on_poll(void *context, struct run *run) {
    struct survey_observer *self = context;
    const struct session *session = run_session(run);
    const struct monitor *monitor = &session->monitor;
    const bool is_idle = session->runner.line_index == session->runner.line_count &&
                         session->pending_next == session->pending_count;

    if (!state_is_ready(&monitor->state))
        return TIME_NEVER;

    /* A violation can replace the note from end_as_inconclusive(), so any verdict ends the wait for
     * it. */
    const bool has_verdict = monitor->verdict.exit != EXIT_PASS;
    if (monitor->has_error && has_verdict)
        run_end(run);
    else if (monitor->gave_up_reason[0] != '\0' || monitor->verdict.commands_failed > 0 ||
             (self->has_ended && has_verdict))
        run_set_min_duration(run, 0);
    else if (is_idle && !self->has_ended && session->now_us >= self->resume_us)
        advance(self, run);

    if (self->campaign_run->spec.on_phase != NULL)
        self->campaign_run->spec.on_phase(
            self->has_ended ? "final check" : survey_phase_names[self->row->current_phase]);
    return session->now_us < self->resume_us ? self->resume_us : session->now_us + STEADY_POLL_US;
}

static void on_event(void *context, struct run *run, const struct event *event) {
    struct survey_observer *self = context;
    survey_row_handle_event(self->row, &run_session(run)->monitor, event);
    if (event->kind == EVENT_READY && !survey_row_tests_service(self->row))
        choose_link(self, run);
}

void survey_run_execute(struct campaign_run *run, struct survey_shared *shared) {
    struct survey_observer *self = xcalloc(1, sizeof *self);
    self->campaign_run = run;
    self->row = run->private_data;
    self->shared = shared;
    survey_row_init(self->row, self->row->plan);

    const struct run_observer observer = { self, .after_event = on_event, .before_step = on_poll };
    struct run_spec spec = run->spec;
    spec.min_duration_us = TIME_NEVER;
    spec.skips_member_check = true; /* the recovery phase includes it */
    run_execute(&spec, &observer, &run->result);
    free(self);

    survey_control_execute(run);
}
