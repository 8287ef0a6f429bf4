/* The steps of nodes that report their roles.  Their rules are unknown, so a step says only what
 * the trace shows: which role a node reported after which input, and who sent what to whom.
 *
 * `before` is the state before the current event.  A node that is polled may change its role
 * twice between two looks, and what made it do so is not known.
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

/* Gives a step the reason for a change of role: the program's own, or else what it was handed last.
 * That it is woken by its timer is a reason only if `timer_counts`. */
static void add_reason(struct story_step *step, const struct story *self,
                       const struct state *before, const struct event *event, bool timer_counts) {
    const struct story_node *own = &self->node[event->node];
    if (event->explanation[0] != '\0') {
        step->reason = BECAUSE_IT_SAYS;
        steps_quote(step, event->explanation);
        return;
    }

    /* In real time it may have been handed more before it has answered. */
    if (!before->answers_at_once || own->input.t_us != event->t_us ||
        own->input.kind == BECAUSE_UNKNOWN ||
        (own->input.kind == BECAUSE_OF_TIMER && !timer_counts))
        return;

    step->reason = (uint8_t)own->input.kind;
    step->other = own->input.from;
    steps_quote(step, own->input.message);
    steps_rest_on(step, own->input.event);
}

void programs_story_reason(const struct story *self, const struct state *before,
                           const struct event *event, struct story_step *step) {
    add_reason(step, self, before, event, false);
}

/* Are all nodes of the step still candidates? */
static bool are_candidates(const struct story_step *step, const struct state *state) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (set_has(step->who, i) && state->node[i].role != ROLE_CANDIDATE)
            return false;
    }

    return true;
}

/* Adds that a node is a candidate once more, and what came of its messages so far.  A node has one
 * such step, which moves to the time of its latest candidacy. */
static void add_again(struct story *self, const struct state *before, const struct event *event) {
    const struct story_candidacy *candidacy = &self->node[event->node].candidacy;
    struct story_step step = steps_make(before, STORY_AGAIN, event->t_us, event->node);
    const struct story_step *known = steps_find_naming(self, STORY_AGAIN, event->node, NODE_NONE);
    if (known != NULL) {
        step.first = known->first;
        steps_remove(self, known);
    }

    step.times = candidacy->count;
    step.first_us = candidacy->first_us;
    step.term = event->term;
    step.mute = set_minus(candidacy->reached, candidacy->answered);
    step.unreached = set_minus(candidacy->asked, candidacy->reached);
    steps_quote(&step, candidacy->request);
    steps_rest_on(&step, candidacy->first);
    steps_insert(self, step);
}

static void on_candidate(struct story *self, const struct state *before,
                         const struct event *event) {
    const uint8_t node = event->node;
    struct story_candidacy *candidacy = &self->node[node].candidacy;

    /* A node that is cut off from the leader keeps asking; that is no new incident. */
    if (self->over && !state_is_led(before, node, event->t_us) &&
        !set_is_empty(state_leaders(before, event->t_us)))
        return;

    if (!self->over && candidacy->count > 0) {
        candidacy->count++;
        if (!before->subject->is_polled)
            add_again(self, before, event);
        return;
    }

    struct story_step alone = steps_make(before, STORY_CANDIDATE, event->t_us, node);
    alone.term = event->term;
    add_reason(&alone, self, before, event, false);

    struct story_step *step = steps_joinable(self, before, STORY_CANDIDATE, event->t_us);
    if (step != NULL && are_candidates(step, before) && step->reason != BECAUSE_OF_MESSAGE &&
        alone.reason != BECAUSE_OF_MESSAGE) {
        steps_join(step, before, set_of(node), event->t_us);
        step->reason = BECAUSE_UNKNOWN;
        if (step->term != event->term)
            step->term = TERM_NONE;
    } else {
        *steps_add(self, before, STORY_CANDIDATE, event->t_us, node) = alone;
    }

    /* It may have sent its requests before it reported its role, or send them right after. */
    const struct story_node *own = &self->node[node];
    *candidacy = (struct story_candidacy){
        .count = 1, .first = before->events, .first_us = event->t_us, .asked = own->output.to
    };
    text_copy(candidacy->request, sizeof candidacy->request,
              set_is_empty(own->output.to) ? "" : own->output.message);
}

/* Adds that a node no longer claims to lead.  If its lease had expired, that is no new incident. */
static void on_step_down(struct story *self, const struct state *before,
                         const struct event *event) {
    if (self->over && !state_leads(before, event->node, event->t_us))
        return;

    if (before->subject->is_polled && text_equal(event->role_name, ROLE_NAME_UNKNOWN)) {
        steps_add(self, before, STORY_SILENT, event->t_us, event->node);
        return;
    }

    add_reason(steps_add(self, before, STORY_STEP_DOWN, event->t_us, event->node), self, before,
               event, true);
}

/* Adds the node to the newest step if that is of this kind and about the same word, or else gives
 * it a step of its own. */
static void add_word(struct story *self, const struct state *before, const struct event *event,
                     enum story_kind kind, const char *word) {
    struct story_step *step = steps_joinable(self, before, kind, event->t_us);
    for (uint8_t i = 0; i < before->elect.nodes && step != NULL && kind == STORY_OWN_ROLE; i++) {
        if (set_has(step->who, i) && !text_equal(self->node[i].role, word))
            step = NULL;
    }

    if (step != NULL)
        steps_join(step, before, set_of(event->node), event->t_us);
    else
        steps_quote(steps_add(self, before, kind, event->t_us, event->node), word);
}

static void on_role(struct story *self, const struct state *before, const struct event *event) {
    struct story_node *own = &self->node[event->node];
    const char *word = event->role_name;
    const bool is_no_answer = before->subject->is_polled && role_is_unanswered(word);

    if (own->is_returning && !is_no_answer && !text_equal(word, ROLE_NAME_EXITED)) {
        own->is_returning = false;
        add_word(self, before, event, STORY_BACK, "");
    }

    if (before->node[event->node].role == ROLE_LEADER && event->role != ROLE_LEADER)
        on_step_down(self, before, event);
    if (event->role == ROLE_CANDIDATE)
        on_candidate(self, before, event);

    const bool is_own_word = event->role == ROLE_FOLLOWER && !is_no_answer && word[0] != '\0' &&
                             !text_equal(word, "follower");
    const struct story_step *known =
        steps_find_naming(self, STORY_OWN_ROLE, event->node, NODE_NONE);
    if (is_own_word && !self->over && !text_equal(word, own->role) &&
        (known == NULL || !text_equal(known->text, word)))
        add_word(self, before, event, STORY_OWN_ROLE, word);

    text_copy(own->role, sizeof own->role, word);
}

/* Adds that a node goes by other voters than those that count.  Before the first election, nodes
 * only say what they were started with. */
static void on_voters(struct story *self, const struct state *before, const struct event *event) {
    if (before->elections == 0 || set_is_empty(event->voters) ||
        !set_is_empty(event->next_voters) || set_equal(event->voters, state_voters(before)))
        return;

    struct story_step *step = steps_joinable(self, before, STORY_VIEW, event->t_us);
    if (step != NULL && set_equal(step->list, event->voters))
        steps_join(step, before, set_of(event->node), event->t_us);
    else
        steps_add(self, before, STORY_VIEW, event->t_us, event->node)->list = event->voters;
}

/* Adds at a failure that all running programs are followers, since that explains a gap in the
 * story.  A role with a name of the program's own may mean anything, so then nothing is added. */
static void on_failure(struct story *self, const struct state *before, const struct event *event) {
    if (self->over || set_is_empty(state_awake(before)) ||
        steps_find_naming(self, STORY_NO_CANDIDATE, NODE_NONE, NODE_NONE) != NULL)
        return;

    for (uint8_t i = 0; i < before->elect.nodes; i++) {
        const char *role = self->node[i].role;
        if (before->node[i].live && role[0] != '\0' && !text_equal(role, "follower"))
            return;
    }

    steps_add(self, before, STORY_NO_CANDIDATE, event->t_us, NODE_NONE);
}

/* ---- messages ---- */

/* Notes a message that may be a candidate's request, or an answer to one. */
static void note_output(struct story *self, const struct event *event) {
    struct story_node *own = &self->node[event->from];
    struct story_candidacy *candidacy = &own->candidacy,
                           *answered = &self->node[event->to].candidacy;
    answered->answered = set_with(answered->answered, event->from);

    if (own->input.kind != BECAUSE_OF_MESSAGE || own->input.from != event->to) {
        if (!text_equal(own->output.message, event->message_type))
            own->output.to = SET_EMPTY;
        text_copy(own->output.message, sizeof own->output.message, event->message_type);
        own->output.to = set_with(own->output.to, event->to);

        if (candidacy->request[0] == '\0' && candidacy->first > own->input.event)
            text_copy(candidacy->request, sizeof candidacy->request, event->message_type);
    }

    /* What it sends as it stands again has had no time to arrive. */
    if (candidacy->first > own->input.event && text_equal(candidacy->request, event->message_type))
        candidacy->asked = set_with(candidacy->asked, event->to);
}

/* Notes what a program is handed.  `from` is NODE_NONE for its timer. */
static void note_input(struct story_node *own, const struct state *before,
                       const struct event *event, uint8_t from) {
    own->input.kind = from == NODE_NONE ? BECAUSE_OF_TIMER : BECAUSE_OF_MESSAGE;
    own->input.event = before->events;
    own->input.t_us = event->t_us;
    own->input.from = from;
    own->output.to = SET_EMPTY;
    text_copy(own->input.message, sizeof own->input.message,
              from == NODE_NONE ? "" : event->message_type);
}

static void on_deliver(struct story *self, const struct state *before, const struct event *event) {
    struct story_candidacy *candidacy = &self->node[event->from].candidacy;
    if (text_equal(candidacy->request, event->message_type))
        candidacy->reached = set_with(candidacy->reached, event->to);

    note_input(&self->node[event->to], before, event, event->from);
}

void programs_story_event(struct story *self, const struct state *before,
                          const struct event *event) {
    const uint8_t nodes = before->elect.nodes;
    const bool is_message = (event->kind == EVENT_SEND || event->kind == EVENT_DELIVER) &&
                            before->subject->speaks_node_protocol && event->from < nodes &&
                            event->to < nodes && event->from != event->to;
    if (is_message && event->kind == EVENT_SEND)
        note_output(self, event);
    if (is_message && event->kind == EVENT_DELIVER)
        on_deliver(self, before, event);

    /* What follows a command, a start or a pause is no answer to an earlier input. */
    for (uint8_t i = 0; i < nodes; i++) {
        const bool is_own = event->node == i && !is_message &&
                            (event->kind == EVENT_START || event->kind == EVENT_DELIVER);
        if (is_own || (event->kind == EVENT_COMMAND && set_has(event->command.who, i)))
            self->node[i].input.kind = BECAUSE_UNKNOWN;
    }

    const bool lacks_leader = (event->kind == EVENT_EXPECT && !event->met) ||
                              (event->kind == EVENT_VIOLATION && event->property == PROPERTY_L1);
    if (lacks_leader && before->subject->speaks_node_protocol)
        on_failure(self, before, event);
    if (event->node >= nodes)
        return;

    if (event->kind == EVENT_START)
        self->node[event->node].role[0] = '\0';
    if (event->kind == EVENT_ALARM)
        note_input(&self->node[event->node], before, event, NODE_NONE);
    if (event->kind == EVENT_ROLE)
        on_role(self, before, event);
    if (event->kind == EVENT_VOTERS)
        on_voters(self, before, event);
}
