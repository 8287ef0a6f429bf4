/* Maps the commands of a run to the rows of the survey, whose procedures they then require. */
#include "systems/subject/trace/procedures.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

/* The rows that consist of one fault, in the order in which their procedures run.  The cluster must
 * be back before a node can rejoin it. */
static const char *const rows[] = {
    "restore",
    "kill-all",
    "wipe",
    "kill",
    "crash",
    "shutdown",
    "server-crash",
    "manager-crash",
    "full-disk",
    "hung-disk",
    "pause",
    "unplug",
    "partition",
    "follower-partition",
    "partition-outbound",
    "partition-inbound",
    "link-cut",
    "reset",
    "switchover",
    "clock-forward",
    "clock-back",
};
static_assert(COUNT_OF(rows) <= PROCEDURES_MAX, "each row may have a procedure");

void procedures_init(struct procedures *self, const struct trace_header *header) {
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct procedure *next = &self->list[self->count];
        next->fault = rows[i];
        text_copy(next->action, sizeof next->action,
                  action_for_fault(system_setup(header)->post_fault_actions, rows[i]).data);
        self->count += next->action[0] != '\0';
    }
}

/* Makes the procedure for `fault` due on `nodes`.  Returns false if there is none. */
static bool add_due(struct state *state, const char *fault, struct node_set nodes) {
    struct system_state *system = system_state(state);
    for (int i = 0; i < system->procedures.count; i++) {
        struct procedure *procedure = &system->procedures.list[i];
        if (!text_equal(procedure->fault, fault))
            continue;

        procedure->due_nodes =
            set_union(procedure->due_nodes, set_intersect(nodes, system->system_nodes));
        return true;
    }

    return false;
}

/* Returns the row that resembles a fault of command->nodes, or "". */
static const char *row_of_node_fault(const struct command *command) {
    switch (command->kind) {
    case COMMAND_KILL:
    case COMMAND_CRASH:
    case COMMAND_SHUTDOWN:
    case COMMAND_PAUSE:
    case COMMAND_UNPLUG:
        return command_keyword(command);
    case COMMAND_RESIGN:
        return "switchover";
    case COMMAND_DISK:
        return command->is_full ? "full-disk" : command->hangs ? "hung-disk" : "";
    case COMMAND_CLOCK:
        return command->step_us > 0 ? "clock-forward" : "clock-back";
    default:
        if (!command_kills_component(command))
            return "";
        return command_component(command) == COMPONENT_SERVER ? "server-crash" : "manager-crash";
    }
}

/* Returns the live nodes that will not reach a majority once `command` has cut its links. */
static struct node_set minority_after(const struct state *state, const struct command *command) {
    struct cuts cuts = state->cuts;
    struct node_set found = SET_EMPTY;
    (void)cuts_apply(&cuts, command);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!state_is_majority(state, cuts_two_way_peers(&cuts, node)))
            found = set_with(found, node);
    }

    return set_intersect(found, state_live(state));
}

static void on_fault(struct state *state, const struct command *command) {
    const struct node_set all = system_state(state)->system_nodes;
    const bool stops = command_kills(command->kind) || command->kind == COMMAND_SHUTDOWN;
    const struct node_set survivors =
        set_minus(set_intersect(state_live(state), all), command->nodes);
    if (stops && set_is_empty(survivors) && add_due(state, "kill-all", all))
        return;

    if (command->kind == COMMAND_ISOLATE || command->kind == COMMAND_PARTITION) {
        const struct node_set minority = minority_after(state, command);
        (void)add_due(state, "partition", set_intersect(minority, state_claimants(state)));
        (void)add_due(state, "follower-partition", set_minus(minority, state_claimants(state)));
    } else if (command->kind == COMMAND_CUT && command->one_way) {
        (void)add_due(state, "partition-outbound", set_of(command->from));
        (void)add_due(state, "partition-inbound", set_of(command->to));
    } else if (command->kind == COMMAND_CUT ||
               system_command_kind(command) == SYSTEM_COMMAND_RESET) {
        (void)add_due(state, command->kind == COMMAND_CUT ? "link-cut" : "reset",
                      set_with(set_of(command->from), command->to));
    } else {
        (void)add_due(state, row_of_node_fault(command), command->nodes);
    }
}

/* The procedure for another disk replaces those for the faults that the nodes had before. */
static void on_other_disk(struct state *state, const char *fault, struct node_set nodes) {
    struct procedures *self = &system_state(state)->procedures;
    if (!add_due(state, fault, nodes))
        return;

    for (struct procedure *other = self->list; other < self->list + self->count; other++) {
        if (!text_equal(other->fault, fault))
            other->due_nodes = set_minus(other->due_nodes, nodes);
    }
}

static void on_call(struct procedures *self, const struct command *call) {
    for (struct procedure *each = self->list; each < self->list + self->count; each++) {
        if (text_equal(each->action, command_action(call)))
            each->due_nodes = set_minus(each->due_nodes, call->nodes);
    }
}

/* Returns the call of the first action that is due, on all nodes that need it for any fault. */
static struct command next_call(const struct procedures *self) {
    struct command call = system_command_make(SYSTEM_COMMAND_CALL);
    char *action = system_command(&call)->action;
    for (const struct procedure *each = self->list; each < self->list + self->count; each++) {
        if (set_is_empty(call.nodes))
            text_copy(action, ACTION_NAME_BYTES, each->action);
        if (text_equal(action, each->action))
            call.nodes = set_union(call.nodes, each->due_nodes);
    }

    return call;
}

void procedures_handle_event(struct state *state, const struct event *event) {
    struct procedures *self = &system_state(state)->procedures;
    const bool is_restored = system_event_kind(event) == SYSTEM_EVENT_RESTORED;
    if (self->count == 0 ||
        (event->kind != EVENT_COMMAND && event->kind != EVENT_START && !is_restored))
        return;

    if (event->kind == EVENT_COMMAND && command_action(&event->command) != NULL)
        on_call(self, &event->command);
    if (event->kind == EVENT_COMMAND && command_is_fault(&event->command))
        on_fault(state, &event->command);
    if (event->kind == EVENT_START && state->node[event->node].is_wiped)
        on_other_disk(state, "wipe", set_of(event->node));
    if (is_restored)
        on_other_disk(state, "restore", system_state(state)->system_nodes);
    state->due_procedure = next_call(self);
}
