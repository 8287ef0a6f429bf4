/* What only the built-in election knows, and what only programs do. */
#include "scenario.h"

/* What programs lack; NULL: nothing. */
static const char *why_no_program(const struct statement *self, const struct elect_config *nodes) {
    const struct condition *condition = &self->condition;
    if (self->command.kind == COMMAND_STALL && self->command.midway)
        return "only the built-in election has a duty to be frozen in; the nodes run programs";
    if (condition->kind == CONDITION_WRITE_REFUSED)
        return "only leaders of the built-in election write to a shared resource; the nodes run "
               "programs";
    if (condition->kind == CONDITION_ROLE && condition->role == CONDITION_ROLE_STANDING)
        return "a program that stands for election is a `candidate`";
    if (condition->kind == CONDITION_VIOLATION && condition->property != PROPERTY_COUNT &&
        !property_applies(condition->property, nodes))
        return nodes->system ? "this property is not judged in real systems"
                             : "this property is judged only in the built-in election; the nodes "
                               "run programs";
    return NULL;
}

static const char *why_no_election(const struct statement *self) {
    if (self->command.kind == COMMAND_TELL)
        return "the built-in election hears no such messages; `resign` asks a leader to hand over";
    if (self->command.kind == COMMAND_DISK)
        return "the disks of the built-in election always work; those of programs can fail";
    return NULL;
}

/* What only real systems have, and what they lack. */
static const char *why_no_system(const struct statement *self, const struct elect_config *nodes) {
    const enum command_kind kind = self->command.kind;
    const bool writes = kind == COMMAND_READ || self->condition.kind == CONDITION_KEPT ||
                        condition_expected(&self->condition) == 1u << PROPERTY_W1;
    if (!nodes->system && (writes || kind == COMMAND_SHUTDOWN))
        return "this is for real systems (ringleader help systems)";
    if (!nodes->system) return NULL;
    if (writes && !nodes->clients) return "nobody writes: give --client COMMAND";
    if (kind == COMMAND_DRIFT) return "a real system lives by the clock of this machine";
    if (kind == COMMAND_TELL || kind == COMMAND_RESIGN || self->command.midway)
        return "a real system does not talk to ringleader; try `shutdown`, or `ringleader exec`";
    return NULL;
}

bool statement_suits(const struct statement *self, const struct elect_config *nodes,
                     struct statement_error *error) {
    const char *why_not = why_no_system(self, nodes);
    if (why_not == NULL)
        why_not = nodes->programs ? why_no_program(self, nodes) : why_no_election(self);
    if (why_not == NULL) return true;
    error->column = 1;
    text_copy(error->message, sizeof error->message, why_not);
    return false;
}
