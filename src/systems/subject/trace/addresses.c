/* The running cluster and the state of its trace both use these rules, so they cannot disagree. */
#include "systems/subject/trace/addresses.h"

#include "core/trace/node_names.h"
#include "systems/subject/trace/system_commands.h"

bool addresses_apply_command(struct addresses *self, const struct command *command) {
    const struct addresses before = *self;
    const enum system_command_kind kind = system_command_kind(command);
    if (kind == SYSTEM_COMMAND_READDRESS)
        self->moving = set_union(self->moving, command->nodes);
    else if (kind == SYSTEM_COMMAND_UNRESOLVE)
        self->unresolved = set_union(self->unresolved, command->nodes);
    else if (kind == SYSTEM_COMMAND_RESOLVE)
        self->unresolved = set_minus(self->unresolved, command->nodes);
    else if (command_heals_all(command))
        self->unresolved = SET_EMPTY;

    return !set_equal(self->moving, before.moving) ||
           !set_equal(self->unresolved, before.unresolved);
}

bool addresses_handle_start(struct addresses *self, uint8_t node) {
    if (!set_has(self->moving, node))
        return false;

    self->moving = set_without(self->moving, node);
    self->generation[node] = (uint8_t)((self->generation[node] + 1) % ADDRESS_GENERATIONS);
    return true;
}
