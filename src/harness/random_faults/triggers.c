/* A node reports its role at the end of an answer, after its messages.  So a step is judged only
 * when the node's next one begins, or when the caller knows that the instant is over. */
#include "harness/random_faults/triggers.h"

#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

#define MOMENT(symbol) (1u << MOMENT_##symbol)

static unsigned moments_of_leader(const struct moments *self, const struct state *state,
                                  uint8_t node) {
    const struct node_step *step = &self->node[node];
    if (step->is_elected)
        return MOMENT(ELECTION);

    /* Its heartbeats go to all, and on its timer.  Any other message may name a successor. */
    if (set_has(self->resigning, node) && !step->by_timer && step->sends > 0)
        return MOMENT(HANDOVER);

    /* Without a lease, a heartbeat is the nearest thing to a renewal. */
    const bool has_lease = state->node[node].lease_us != TIME_NEVER;
    return (has_lease ? step->renews : step->by_timer && step->sends > 0) ? MOMENT(RENEWAL) : 0;
}

/* A role with a name of the program's own, such as "discovery", may be that of a candidate. */
static bool is_follower(const struct state_node *node) {
    return node->role == ROLE_FOLLOWER &&
           (node->role_name[0] == '\0' || text_equal(node->role_name, "follower"));
}

/* Returns the moments that the node's last step is. */
static unsigned moments_of_step(const struct moments *self, const struct state *state,
                                uint8_t node) {
    const struct node_step *step = &self->node[node];
    if (set_has(self->leading, node))
        return moments_of_leader(self, state, node);
    if (step->steps_down)
        return MOMENT(HANDOVER);
    if (step->sends == 0)
        return 0;

    /* A program that stores does so in the steps that decide.  Its others, such as a pre-vote or
     * the repetition of a message, commit nobody to anything. */
    const bool commits = step->stores || step->changes_term;
    if (step->by_timer)
        return MOMENT(TIMEOUT) | (commits ? MOMENT(REQUEST) : 0);
    if (self->has_stored && !commits)
        return 0;
    if (step->sends > 1 || (commits && !is_follower(&state->node[node])))
        return MOMENT(REQUEST);

    /* What a node answers while it follows nobody may help to elect somebody. */
    const bool is_free = state->node[node].follows == NODE_NONE;
    return step->by_message && (commits || is_free) ? MOMENT(VOTE) : 0;
}

/* Judges the node's last step, and makes room for the next. */
static void end_step(struct moments *self, const struct state *state, uint8_t node) {
    struct node_step *step = &self->node[node];
    *step = (struct node_step){ .term = step->term,
                                .moments = step->moments | moments_of_step(self, state, node) };
}

static void take_role(struct moments *self, const struct event *event) {
    struct node_step *step = &self->node[event->node];
    const bool led = set_has(self->leading, event->node), leads = event->role == ROLE_LEADER;

    step->is_elected |= leads && !led;
    step->steps_down |= led && !leads;
    step->changes_term |= event->term != step->term;
    step->term = event->term;

    self->leading =
        leads ? set_with(self->leading, event->node) : set_without(self->leading, event->node);
    self->resigning = set_and(self->resigning, self->leading);
}

/* The events of the built-in election say by themselves which step they are. */
static unsigned moments_of_known_event(struct moments *self, const struct event *event) {
    switch (event->kind) {
    case EVENT_SEND:
        return event->message == MESSAGE_PRE_VOTE && event->from == event->origin ? MOMENT(TIMEOUT)
                                                                                  : 0;
    case EVENT_VOTE:
        if (event->term == self->node[event->node].term)
            return 0;
        self->node[event->node].term = event->term;
        return MOMENT(VOTE);
    case EVENT_ROLE:
        if (event->role == ROLE_FOLLOWER)
            return MOMENT(HANDOVER);
        return event->role == ROLE_LEADER ? MOMENT(ELECTION) : MOMENT(REQUEST);
    case EVENT_LEASE:
        return MOMENT(RENEWAL);
    default:
        return 0;
    }
}

bool moments_event(struct moments *self, const struct state *state, const struct event *event) {
    if (state->subject->has_known_rules) {
        const unsigned moments = moments_of_known_event(self, event);
        if (moments != 0)
            self->node[event->kind == EVENT_SEND ? event->from : event->node].moments |= moments;
        return moments != 0;
    }

    switch (event->kind) {
    case EVENT_ALARM:
        end_step(self, state, event->node);
        self->node[event->node].by_timer = true;
        return true;
    case EVENT_DELIVER:
        end_step(self, state, event->to);
        self->node[event->to].by_message = true;
        return true;
    case EVENT_SEND:
        self->node[event->from].sends += event->copy_of == 0;
        return true;
    case EVENT_STORE:
        self->node[event->node].stores = true;
        self->has_stored = true;
        return true;
    case EVENT_LEASE:
        self->node[event->node].renews = true;
        return true;
    case EVENT_ROLE:
        take_role(self, event);
        return true;
    case EVENT_COMMAND:
        if (event->command.kind == COMMAND_RESIGN)
            self->resigning = set_and(set_or(self->resigning, event->command.who), self->leading);
        return false;
    case EVENT_STOP:
        self->leading = set_without(self->leading, event->node);
        self->resigning = set_and(self->resigning, self->leading);
        self->node[event->node] = (struct node_step){ .term = self->node[event->node].term };
        return false;
    default:
        return false;
    }
}

struct node_set moments_nodes(struct moments *self, const struct state *state,
                              enum fault_moment moment) {
    struct node_set nodes = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        end_step(self, state, node);
        if ((self->node[node].moments >> moment & 1) != 0)
            nodes = set_with(nodes, node);
    }

    return nodes;
}

struct node_set moments_take(struct moments *self, const struct state *state,
                             enum fault_moment moment) {
    const struct node_set nodes = moments_nodes(self, state, moment);
    for (uint8_t node = 0; node < state->elect.nodes; node++)
        self->node[node].moments = 0;
    return nodes;
}
