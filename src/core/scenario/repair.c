/* Derives the commands of a repair from the faults that the state records. */
#include "core/scenario/repair.h"

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/trace/state_faults.h"

/* With an amount of 0, each of these commands ends its own kind of fault. */
static const enum command_kind steps[] = {
    COMMAND_HEAL,  COMMAND_DELAY, COMMAND_LOSS, COMMAND_DUPLICATE, COMMAND_REORDER,
    COMMAND_DRIFT, COMMAND_CLOCK, COMMAND_DISK, COMMAND_RESUME,    COMMAND_REVIVE,
};

/* Returns the nodes on which a command of this kind has a fault to end. */
static struct node_set faulty_nodes(const struct state *state, enum command_kind kind) {
    if (kind == COMMAND_DISK)
        return state->faulty_disks;

    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct command command = command_for(kind, set_of(node));
        const bool is_stopping = state->node[node].stop_cause == STOP_SHUTDOWN;
        if (!state_reflects_command(state, &command) || (kind == COMMAND_REVIVE && is_stopping))
            found = set_with(found, node);
    }

    return found;
}

bool repair_next_command(const struct state *state, int *step, struct command *out) {
    while (*step < (int)COUNT_OF(steps)) {
        const struct node_set nodes = faulty_nodes(state, steps[*step]);
        *out = command_for(steps[(*step)++], SET_EMPTY);
        if (!command_affects_links(out))
            out->nodes = nodes;
        if (!set_is_empty(nodes))
            return true;
    }

    *out = state->due_procedure;
    return !set_is_empty(out->nodes);
}
