/* Classifies the steps of nodes as fault triggers.  A node reports its role after its messages, so
 * a step is classified only when the node's next step begins or the instant is over. */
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

#define TRIGGER(symbol) (1u << TRIGGER_##symbol)

static unsigned triggers_of_leader(const struct triggers *self, const struct state *state,
                                   uint8_t node) {
    const struct node_step *step = &self->node[node];
    if (step->is_elected)
        return TRIGGER(ELECTION);

    /* Heartbeats are sent on a timer.  Any other message may name a successor. */
    if (set_has(self->resigning, node) && !step->is_from_timer && step->send_count > 0)
        return TRIGGER(HANDOVER);

    /* Without a lease, a heartbeat is the nearest thing to a renewal. */
    const bool has_lease = state->node[node].lease_until_us != TIME_NEVER;
    return (has_lease ? step->renews : step->is_from_timer && step->send_count > 0)
               ? TRIGGER(RENEWAL)
               : 0;
}

/* A custom role such as "discovery" may be a candidate. */
static bool is_follower(const struct state_node *node) {
    return node->role == ROLE_FOLLOWER &&
           (node->role_name[0] == '\0' || text_equal(node->role_name, "follower"));
}

/* Returns the triggers that the node's last step matches. */
static unsigned triggers_of_step(const struct triggers *self, const struct state *state,
                                 uint8_t node) {
    const struct node_step *step = &self->node[node];
    if (set_has(self->leaders, node))
        return triggers_of_leader(self, state, node);
    if (step->steps_down)
        return TRIGGER(HANDOVER);
    if (step->send_count == 0)
        return 0;

    /* A program that persists state does so in its decisive steps.  Other steps, such as a pre-vote
     * or a retransmission, commit to nothing. */
    const bool commits = step->stores || step->changes_term;
    if (step->is_from_timer)
        return TRIGGER(TIMEOUT) | (commits ? TRIGGER(REQUEST) : 0);
    if (self->has_stored && !commits)
        return 0;
    if (step->send_count > 1 || (commits && !is_follower(&state->node[node])))
        return TRIGGER(REQUEST);

    /* A reply from a node without a leader may be a vote. */
    const bool is_free = state->node[node].follows == NODE_NONE;
    return step->is_from_message && (commits || is_free) ? TRIGGER(VOTE) : 0;
}

/* Classifies the node's last step and resets the record for the next. */
static void end_step(struct triggers *self, const struct state *state, uint8_t node) {
    struct node_step *step = &self->node[node];
    *step = (struct node_step){ .term = step->term,
                                .triggers = step->triggers | triggers_of_step(self, state, node) };
}

static void on_role(struct triggers *self, const struct event *event) {
    struct node_step *step = &self->node[event->node];
    const bool led = set_has(self->leaders, event->node), leads = event->role == ROLE_LEADER;

    step->is_elected |= leads && !led;
    step->steps_down |= led && !leads;
    step->changes_term |= event->term != step->term;
    step->term = event->term;

    self->leaders =
        leads ? set_with(self->leaders, event->node) : set_without(self->leaders, event->node);
    self->resigning = set_intersect(self->resigning, self->leaders);
}

/* Returns the triggers that an event of the built-in election matches.  Such an event identifies
 * its step directly. */
static unsigned handle_builtin_event(struct triggers *self, const struct event *event) {
    switch (event->kind) {
    case EVENT_SEND:
        return event->message == MESSAGE_PRE_VOTE && event->from == event->origin ? TRIGGER(TIMEOUT)
                                                                                  : 0;
    case EVENT_VOTE:
        if (event->term == self->node[event->node].term)
            return 0;
        self->node[event->node].term = event->term;
        return TRIGGER(VOTE);
    case EVENT_ROLE:
        if (event->role == ROLE_FOLLOWER)
            return TRIGGER(HANDOVER);
        return event->role == ROLE_LEADER ? TRIGGER(ELECTION) : TRIGGER(REQUEST);
    case EVENT_LEASE:
        return TRIGGER(RENEWAL);
    default:
        return 0;
    }
}

bool triggers_on_event(struct triggers *self, const struct state *state,
                       const struct event *event) {
    if (state->subject->has_known_rules) {
        const unsigned triggers = handle_builtin_event(self, event);
        if (triggers != 0)
            self->node[event->kind == EVENT_SEND ? event->from : event->node].triggers |= triggers;
        return triggers != 0;
    }

    switch (event->kind) {
    case EVENT_ALARM:
        end_step(self, state, event->node);
        self->node[event->node].is_from_timer = true;
        return true;
    case EVENT_DELIVER:
        end_step(self, state, event->to);
        self->node[event->to].is_from_message = true;
        return true;
    case EVENT_SEND:
        self->node[event->from].send_count += event->duplicate_of == 0;
        return true;
    case EVENT_STORE:
        self->node[event->node].stores = true;
        self->has_stored = true;
        return true;
    case EVENT_LEASE:
        self->node[event->node].renews = true;
        return true;
    case EVENT_ROLE:
        on_role(self, event);
        return true;
    case EVENT_COMMAND:
        if (event->command.kind == COMMAND_RESIGN)
            self->resigning =
                set_intersect(set_union(self->resigning, event->command.nodes), self->leaders);
        return false;
    case EVENT_STOP:
        self->leaders = set_without(self->leaders, event->node);
        self->resigning = set_intersect(self->resigning, self->leaders);
        self->node[event->node] = (struct node_step){ .term = self->node[event->node].term };
        return false;
    default:
        return false;
    }
}

struct node_set triggers_end_steps(struct triggers *self, const struct state *state,
                                   enum fault_trigger trigger) {
    struct node_set nodes = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        end_step(self, state, node);
        if ((self->node[node].triggers >> trigger & 1) != 0)
            nodes = set_with(nodes, node);
    }

    return nodes;
}

struct node_set triggers_consume(struct triggers *self, const struct state *state,
                                 enum fault_trigger trigger) {
    const struct node_set nodes = triggers_end_steps(self, state, trigger);
    for (uint8_t node = 0; node < state->cluster.node_count; node++)
        self->node[node].triggers = 0;
    return nodes;
}
