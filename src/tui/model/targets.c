/* The nodes that a key is meant for, where the user has not named them. */
#include "tui/model/targets.h"

#include "base/node.h"
#include "base/time.h"
#include "election/config.h"
#include "election/quorum.h"
#include "scenario/statement.h"
#include "trace/command.h"
#include "trace/component.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "why/why_service.h"

/* Returns the row of the last command up to the moment shown that killed, shut down or revived the
 * node, or -1 if there is none. */
static int last_life_command(const struct dashboard *d, uint8_t node) {
    const struct command_log *log = d->command_log;
    for (int i = log->count - 1; i >= 0; i--) {
        const struct recorded *row = &log->row[i];
        const enum command_kind kind = row->command.kind;
        if (row->kind != RECORDED_COMMAND || row->t_us > d->now_us)
            continue;
        if (!set_has(row->command.who, node))
            continue;
        if (command_kills(kind) || kind == COMMAND_SHUTDOWN || kind == COMMAND_REVIVE ||
            command_ends_component(kind))
            return i;
    }

    return -1;
}

/* Returns when the node went down, lost a component or began to shut down, or TIME_PAST if it is up
 * or has not started yet.  `row` is its last_life_command(). */
static int64_t down_since_us(const struct dashboard *d, uint8_t node, int row) {
    const struct command_log *log = d->command_log;
    const struct state_node *state = &d->view->state->node[node];
    if (!state->live && (state->started || row >= 0))
        return time_max(state->changed_us, 0);

    if (set_has(state_with_component(d->view->state, COMPONENT_IS_DOWN), node))
        return row >= 0 ? log->row[row].t_us : 0;

    /* A log that is `cut` may lack the revive that followed. */
    if (row >= 0 && !log->cut && log->row[row].command.kind == COMMAND_SHUTDOWN)
        return log->row[row].t_us;

    return TIME_PAST;
}

uint8_t targets_revive(const struct dashboard *d) {
    uint8_t last = NODE_NONE;
    int64_t last_us = TIME_PAST;
    int last_row = -1;

    for (uint8_t node = 0; node < d->view->nodes; node++) {
        const int row = last_life_command(d, node);
        const int64_t since_us = down_since_us(d, node, row);
        if (since_us == TIME_PAST)
            continue;
        if (node == d->selected)
            return node;

        /* Nodes that were killed while the clock was stopped differ only in their rows. */
        if (since_us > last_us || (since_us == last_us && row > last_row)) {
            last = node;
            last_us = since_us;
            last_row = row;
        }
    }

    return last;
}

uint8_t targets_leader(const struct dashboard *d) {
    const struct state *state = d->view->state;
    if (!subject_info[state->subject].reports_work)
        return state_leader(state, d->now_us);

    const struct node_set holders = why_service_holders(state, 0, d->now_us);
    return set_first(set_is_empty(holders) ? why_service_workers(state, d->now_us) : holders);
}

/* Returns the copy of a service that a partition cuts off: one that works, or else the selected
 * one, or the first.  Nothing goes with it, least of all the store. */
static uint8_t copy_to_cut_off(const struct dashboard *d) {
    const struct node_set copies = why_service_copies(d->view->state);
    if (targets_leader(d) != NODE_NONE)
        return targets_leader(d);
    return set_has(copies, d->selected) || set_is_empty(copies) ? d->selected : set_first(copies);
}

struct node_set targets_minority(const struct dashboard *d) {
    const struct state *state = d->view->state;
    if (subject_info[state->subject].reports_work)
        return set_of(copy_to_cut_off(d));

    const struct elect_config *elect = &state->elect;
    const uint8_t leader = state_leader(state, d->now_us);
    const uint8_t first = leader != NODE_NONE ? leader : d->selected;

    /* The nodes that the word `minority` would mean in a scenario, starting from `first`. */
    const struct who_context whom = who_context_now(state, first);
    const struct node_set minority = who_nodes(&whom, 1u << WHO_MINORITY);
    const struct node_set live = state_live(state);
    struct node_set side = set_of(first);

    /* Add them in the order of the ring, while the live rest is still a quorum.  Coming back to
     * `first` ends the walk. */
    for (uint8_t node = elect->next[first]; node != first; node = elect->next[node]) {
        if (!set_has(minority, node))
            continue;

        const struct node_set rest = set_minus(live, set_with(side, node));
        if (!quorum_holds(elect->policy, elect->nodes, live, rest))
            break;
        side = set_with(side, node);
    }

    return side;
}
