/* Chooses the default target nodes of the fault and repair keys. */
#include "tui/model/targets.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/subject_tui.h"

/* Returns the row of the last command up to the displayed time that killed, shut down or revived
 * the node, or -1. */
static int last_lifecycle_command(const struct dashboard *d, uint8_t node) {
    const struct command_log *log = d->command_log;
    for (int i = log->count - 1; i >= 0; i--) {
        const struct command_log_row *row = &log->rows[i];
        if (row->kind != LOGGED_COMMAND || row->t_us > d->now_us)
            continue;
        if (!set_has(row->command.nodes, node))
            continue;

        struct command inverse;
        if (row->command.kind == COMMAND_REVIVE ||
            (command_log_invert_fault(d->view->header.subject, &row->command, &inverse) &&
             inverse.kind == COMMAND_REVIVE))
            return i;
    }

    return -1;
}

/* Returns when the node went down, wholly or in part, or began to shut down, or TIME_DISTANT_PAST
 * if it is up or has not started yet.  `row` is its last_lifecycle_command(). */
static int64_t down_since_us(const struct dashboard *d, uint8_t node, int row) {
    const struct command_log *log = d->command_log;
    const struct state_node *state = &d->view->state->node[node];
    if (!state->live && (state->started || row >= 0))
        return time_max(state->changed_us, 0);

    if (set_has(d->view->state->partly_down, node))
        return row >= 0 ? log->rows[row].t_us : 0;

    /* A truncated log may be missing a later revive. */
    if (row >= 0 && !log->is_truncated && log->rows[row].command.kind == COMMAND_SHUTDOWN)
        return log->rows[row].t_us;

    return TIME_DISTANT_PAST;
}

uint8_t targets_revive(const struct dashboard *d) {
    uint8_t last = NODE_NONE;
    int64_t last_us = TIME_DISTANT_PAST;
    int last_row = -1;

    for (uint8_t node = 0; node < d->view->node_count; node++) {
        const int row = last_lifecycle_command(d, node);
        const int64_t since_us = down_since_us(d, node, row);
        if (since_us == TIME_DISTANT_PAST)
            continue;
        if (node == d->selected_node)
            return node;

        /* Break ties by row, for nodes killed while the clock was stopped. */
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
    const struct subject_tui *tui = subject_tui_of(state->subject);
    if (tui->choose_targets != NULL)
        return tui->choose_targets(state, d->now_us, d->selected_node).leader;
    return state_leader(state, d->now_us);
}

struct node_set targets_minority(const struct dashboard *d) {
    const struct state *state = d->view->state;
    const struct subject_tui *tui = subject_tui_of(state->subject);
    if (tui->choose_targets != NULL)
        return tui->choose_targets(state, d->now_us, d->selected_node).minority;

    const struct cluster_config *cluster = &state->cluster;
    const uint8_t leader = state_leader(state, d->now_us);
    const uint8_t first = leader != NODE_NONE ? leader : d->selected_node;

    /* The nodes that the word `minority` would mean in a scenario, starting from `first`. */
    const struct selector_context context = selector_context_current(state, first);
    const struct node_set minority = selectors_resolve(&context, 1u << SELECTOR_MINORITY);
    const struct node_set live = state_live(state);
    struct node_set side = set_of(first);

    /* Add them in ring order while the remaining live nodes are still a quorum. */
    for (uint8_t node = cluster->next[first]; node != first; node = cluster->next[node]) {
        if (!set_has(minority, node))
            continue;

        const struct node_set rest = set_minus(live, set_with(side, node));
        if (!quorum_reached(cluster->policy, cluster->node_count, live, rest))
            break;
        side = set_with(side, node);
    }

    return side;
}
