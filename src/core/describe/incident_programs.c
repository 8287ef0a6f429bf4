/* Incident steps for nodes that report their roles.  Their rules are unknown, so a step states only
 * what the trace shows: which role a node reported after which input, and who sent what to whom.
 *
 * `before` is the state before the current event.  A polled node may change its role twice between
 * two polls, for unknown reasons.
 */
#include "core/describe/incident_programs.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/describe/incident.h"
#include "core/describe/incident_steps.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"

/* ---- roles ---- */

/* Sets the reason for a role change: the program's own explanation, or else its last input.  A
 * timer counts only if `timer_counts`. */
static void set_reason(struct incident_step *step, const struct incident *self,
                       const struct state *before, const struct event *event, bool timer_counts) {
    const struct incident_node *tracked = &self->node[event->node];
    if (event->explanation[0] != '\0') {
        step->reason = BECAUSE_REPORTED;
        incident_step_set_text(step, event->explanation);
        return;
    }

    /* In real time, more input may have been delivered before the program responded. */
    if (!before->responds_synchronously || tracked->input.t_us != event->t_us ||
        tracked->input.kind == BECAUSE_UNKNOWN ||
        (tracked->input.kind == BECAUSE_OF_TIMER && !timer_counts))
        return;

    step->reason = (uint8_t)tracked->input.kind;
    step->other = tracked->input.from;
    incident_step_set_text(step, tracked->input.message);
    incident_step_add_evidence(step, tracked->input.event);
}

void incident_programs_set_reason(const struct incident *self, const struct state *before,
                                  const struct event *event, struct incident_step *step) {
    set_reason(step, self, before, event, false);
}

static bool are_candidates(const struct incident_step *step, const struct state *state) {
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (set_has(step->nodes, i) && state->node[i].role != ROLE_CANDIDATE)
            return false;
    }

    return true;
}

/* Adds a step for a repeated election attempt, with the outcome of the requests so far.  Each node
 * has one such step, which moves to the time of its latest attempt. */
static void add_candidate_again(struct incident *self, const struct state *before,
                                const struct event *event) {
    const struct incident_election_attempts *attempts = &self->node[event->node].attempts;
    struct incident_step step =
        incident_step_make(before, INCIDENT_CANDIDATE_AGAIN, event->t_us, event->node);
    const struct incident_step *existing =
        incident_find_involving(self, INCIDENT_CANDIDATE_AGAIN, event->node, NODE_NONE);
    if (existing != NULL) {
        step.first_event = existing->first_event;
        incident_remove_step(self, existing);
    }

    step.repeat_count = attempts->count;
    step.first_us = attempts->first_us;
    step.term = event->term;
    step.unresponsive = set_minus(attempts->reached, attempts->responded);
    step.unreached = set_minus(attempts->requested, attempts->reached);
    incident_step_set_text(&step, attempts->request);
    incident_step_add_evidence(&step, attempts->first_event);
    incident_insert_step(self, step);
}

static void on_candidate(struct incident *self, const struct state *before,
                         const struct event *event) {
    const uint8_t node = event->node;
    struct incident_election_attempts *attempts = &self->node[node].attempts;

    /* A node that is partitioned from the leader keeps requesting votes; that is not a new
     * incident. */
    if (self->is_over && !state_reaches_leader(before, node, event->t_us) &&
        !set_is_empty(state_leaders(before, event->t_us)))
        return;

    if (!self->is_over && attempts->count > 0) {
        attempts->count++;
        if (!before->subject->is_polled)
            add_candidate_again(self, before, event);
        return;
    }

    struct incident_step single = incident_step_make(before, INCIDENT_CANDIDATE, event->t_us, node);
    single.term = event->term;
    set_reason(&single, self, before, event, false);

    struct incident_step *step =
        incident_mergeable_step(self, before, INCIDENT_CANDIDATE, event->t_us);
    if (step != NULL && are_candidates(step, before) && step->reason != BECAUSE_OF_MESSAGE &&
        single.reason != BECAUSE_OF_MESSAGE) {
        incident_step_merge(step, before, set_of(node), event->t_us);
        step->reason = BECAUSE_UNKNOWN;
        if (step->term != event->term)
            step->term = TERM_NONE;
    } else {
        *incident_add_step(self, before, INCIDENT_CANDIDATE, event->t_us, node) = single;
    }

    /* The node may send its requests just before or just after reporting its role. */
    const struct incident_node *tracked = &self->node[node];
    *attempts = (struct incident_election_attempts){ .count = 1,
                                                     .first_event = before->event_count,
                                                     .first_us = event->t_us,
                                                     .requested = tracked->output.to };
    text_copy(attempts->request, sizeof attempts->request,
              set_is_empty(tracked->output.to) ? "" : tracked->output.message);
}

/* Adds a step for a node that no longer claims to lead.  If its lease had expired, this begins no
 * new incident. */
static void on_step_down(struct incident *self, const struct state *before,
                         const struct event *event) {
    if (self->is_over && !state_is_leader(before, event->node, event->t_us))
        return;

    if (before->subject->is_polled && text_equal(event->role_name, ROLE_NAME_UNKNOWN)) {
        incident_add_step(self, before, INCIDENT_NO_RESPONSE, event->t_us, event->node);
        return;
    }

    set_reason(incident_add_step(self, before, INCIDENT_STEP_DOWN, event->t_us, event->node), self,
               before, event, true);
}

/* Merges the node into the newest step if that has the same kind and role, or else adds a step. */
static void add_role_step(struct incident *self, const struct state *before,
                          const struct event *event, enum incident_step_kind kind,
                          const char *role_name) {
    struct incident_step *step = incident_mergeable_step(self, before, kind, event->t_us);
    for (uint8_t i = 0;
         i < before->cluster.node_count && step != NULL && kind == INCIDENT_CUSTOM_ROLE; i++) {
        if (set_has(step->nodes, i) && !text_equal(self->node[i].role, role_name))
            step = NULL;
    }

    if (step != NULL)
        incident_step_merge(step, before, set_of(event->node), event->t_us);
    else
        incident_step_set_text(incident_add_step(self, before, kind, event->t_us, event->node),
                               role_name);
}

static void on_role(struct incident *self, const struct state *before, const struct event *event) {
    struct incident_node *tracked = &self->node[event->node];
    const char *role_name = event->role_name;
    const bool is_unresponsive = before->subject->is_polled && role_is_unresponsive(role_name);

    if (tracked->is_returning && !is_unresponsive && !text_equal(role_name, ROLE_NAME_EXITED)) {
        tracked->is_returning = false;
        add_role_step(self, before, event, INCIDENT_RETURNED, "");
    }

    if (before->node[event->node].role == ROLE_LEADER && event->role != ROLE_LEADER)
        on_step_down(self, before, event);
    if (event->role == ROLE_CANDIDATE)
        on_candidate(self, before, event);

    const bool is_custom_role = event->role == ROLE_FOLLOWER && !is_unresponsive &&
                                role_name[0] != '\0' && !text_equal(role_name, "follower");
    const struct incident_step *existing =
        incident_find_involving(self, INCIDENT_CUSTOM_ROLE, event->node, NODE_NONE);
    if (is_custom_role && !self->is_over && !text_equal(role_name, tracked->role) &&
        (existing == NULL || !text_equal(existing->text, role_name)))
        add_role_step(self, before, event, INCIDENT_CUSTOM_ROLE, role_name);

    text_copy(tracked->role, sizeof tracked->role, role_name);
}

/* Adds a step for a node whose voter list differs from the effective one.  Before the first
 * election, nodes only report their initial configuration. */
static void on_voters(struct incident *self, const struct state *before,
                      const struct event *event) {
    if (before->elections == 0 || set_is_empty(event->voters) ||
        !set_is_empty(event->next_voters) || set_equal(event->voters, state_voters(before)))
        return;

    struct incident_step *step =
        incident_mergeable_step(self, before, INCIDENT_LOCAL_VOTERS, event->t_us);
    if (step != NULL && set_equal(step->voter_set, event->voters))
        incident_step_merge(step, before, set_of(event->node), event->t_us);
    else
        incident_add_step(self, before, INCIDENT_LOCAL_VOTERS, event->t_us, event->node)
            ->voter_set = event->voters;
}

/* On a failure, adds a step if all running programs are followers, since that explains why nothing
 * happened.  Adds nothing if a node has a custom role, whose meaning is unknown. */
static void on_failure(struct incident *self, const struct state *before,
                       const struct event *event) {
    if (self->is_over || set_is_empty(state_running(before)) ||
        incident_find_involving(self, INCIDENT_NO_CANDIDATE, NODE_NONE, NODE_NONE) != NULL)
        return;

    for (uint8_t i = 0; i < before->cluster.node_count; i++) {
        const char *role = self->node[i].role;
        if (before->node[i].live && role[0] != '\0' && !text_equal(role, "follower"))
            return;
    }

    incident_add_step(self, before, INCIDENT_NO_CANDIDATE, event->t_us, NODE_NONE);
}

/* ---- messages ---- */

/* Records a message that may be a candidate's request, or a reply to one. */
static void record_output(struct incident *self, const struct event *event) {
    struct incident_node *tracked = &self->node[event->from];
    struct incident_election_attempts *attempts = &tracked->attempts,
                                      *receiver_attempts = &self->node[event->to].attempts;
    receiver_attempts->responded = set_with(receiver_attempts->responded, event->from);

    if (tracked->input.kind != BECAUSE_OF_MESSAGE || tracked->input.from != event->to) {
        if (!text_equal(tracked->output.message, event->message_type))
            tracked->output.to = SET_EMPTY;
        text_copy(tracked->output.message, sizeof tracked->output.message, event->message_type);
        tracked->output.to = set_with(tracked->output.to, event->to);

        if (attempts->request[0] == '\0' && attempts->first_event > tracked->input.event)
            text_copy(attempts->request, sizeof attempts->request, event->message_type);
    }

    /* Count only the first attempt: the latest requests have had no time to arrive. */
    if (attempts->first_event > tracked->input.event &&
        text_equal(attempts->request, event->message_type))
        attempts->requested = set_with(attempts->requested, event->to);
}

/* Records a program's input.  `from` is NODE_NONE for its timer. */
static void record_input(struct incident_node *tracked, const struct state *before,
                         const struct event *event, uint8_t from) {
    tracked->input.kind = from == NODE_NONE ? BECAUSE_OF_TIMER : BECAUSE_OF_MESSAGE;
    tracked->input.event = before->event_count;
    tracked->input.t_us = event->t_us;
    tracked->input.from = from;
    tracked->output.to = SET_EMPTY;
    text_copy(tracked->input.message, sizeof tracked->input.message,
              from == NODE_NONE ? "" : event->message_type);
}

static void on_deliver(struct incident *self, const struct state *before,
                       const struct event *event) {
    struct incident_election_attempts *attempts = &self->node[event->from].attempts;
    if (text_equal(attempts->request, event->message_type))
        attempts->reached = set_with(attempts->reached, event->to);

    record_input(&self->node[event->to], before, event, event->from);
}

void incident_programs_handle_event(struct incident *self, const struct state *before,
                                    const struct event *event) {
    const uint8_t nodes = before->cluster.node_count;
    const bool is_message = (event->kind == EVENT_SEND || event->kind == EVENT_DELIVER) &&
                            before->subject->speaks_node_protocol && event->from < nodes &&
                            event->to < nodes && event->from != event->to;
    if (is_message && event->kind == EVENT_SEND)
        record_output(self, event);
    if (is_message && event->kind == EVENT_DELIVER)
        on_deliver(self, before, event);

    /* Output after a command, a start or a pause is not a response to an earlier input. */
    for (uint8_t i = 0; i < nodes; i++) {
        const bool is_about_node = event->node == i && !is_message &&
                                   (event->kind == EVENT_START || event->kind == EVENT_DELIVER);
        if (is_about_node || (event->kind == EVENT_COMMAND && set_has(event->command.nodes, i)))
            self->node[i].input.kind = BECAUSE_UNKNOWN;
    }

    const bool is_leader_missing =
        (event->kind == EVENT_EXPECT && !event->met) ||
        (event->kind == EVENT_VIOLATION && event->property == PROPERTY_RECOVERY);
    if (is_leader_missing && before->subject->speaks_node_protocol)
        on_failure(self, before, event);
    if (event->node >= nodes)
        return;

    if (event->kind == EVENT_START)
        self->node[event->node].role[0] = '\0';
    if (event->kind == EVENT_ALARM)
        record_input(&self->node[event->node], before, event, NODE_NONE);
    if (event->kind == EVENT_ROLE)
        on_role(self, before, event);
    if (event->kind == EVENT_VOTERS)
        on_voters(self, before, event);
}
