/* Tracks overlapping faults.  Of two faults on one link, the older decides whether messages are
 * held or lost, as with `cut` and `hold` themselves. */
#include "harness/random_faults/active_faults.h"

#include <string.h>

#include "harness/random_faults/schedule.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

static void command_batch_add(struct command_batch *self, const struct command *command) {
    if (self->count < (int)COUNT_OF(self->commands))
        self->commands[self->count] = *command;
    self->count++;
}

/* Appends the commands of `statements`, one per line.  Skips a statement that does not parse, as
 * when a selector matches no node in a small cluster. */
static void command_batch_add_statements(struct command_batch *self, const char *statements,
                                         const struct selector_context *context) {
    for (const char *at = statements, *end = at + strlen(at); at < end;) {
        struct statement statement;
        struct statement_error error;
        struct command commands[STATEMENT_COMMANDS_MAX];
        size_t length;
        const char *line = text_next_line(&at, end, &length);

        if (!statement_parse(line, length, context->cluster->node_count, &statement, &error))
            continue;

        const int count = statement_resolve_commands(&statement, context, commands);
        for (int i = 0; i < count; i++)
            command_batch_add(self, &commands[i]);
    }
}

/* ---- injecting ---- */

static void record_command(struct active_faults *self, struct active_fault *fault,
                           const struct command *command) {
    (void)cuts_apply(&self->cuts, command);
    (void)cuts_apply(&fault->cuts, command);

    if (command->kind == COMMAND_PARTITION)
        fault->disabled = command->group[0];
    if (command->kind == COMMAND_PAUSE)
        fault->paused = set_union(fault->paused, command->nodes);
    else if (command_is_deferred(command))
        fault->crash_pending = set_union(fault->crash_pending, command->nodes);
    else if (command_kills(command->kind))
        fault->killed = set_union(fault->killed, command->nodes);
}

struct active_fault *active_faults_add(struct active_faults *self,
                                       const struct scheduled_fault *fault, struct node_set target,
                                       const char *statements,
                                       const struct selector_context *context,
                                       struct command_batch *out) {
    const int first = out->count;
    command_batch_add_statements(out, statements, context);
    if (fault->definition->repair[0] == '\0' || out->count == first)
        return NULL;

    REQUIRE(self->count < SCHEDULE_CAPACITY);
    struct active_fault *added = &self->faults[self->count++];
    *added = (struct active_fault){ .fault = *fault, .end_us = TIME_NEVER };
    cuts_init(&added->cuts, context->cluster->node_count);
    for (int i = first; i < out->count && i < (int)COUNT_OF(out->commands); i++)
        record_command(self, added, &out->commands[i]);

    added->disabled = set_union(added->disabled, set_union(added->killed, added->paused));
    if (cuts_any(&added->cuts) && !fault_template_has_trait(fault->definition, TRAIT_FIXED_TARGET))
        added->disabled = set_union(added->disabled, target);

    self->killed = set_union(self->killed, added->killed);
    self->crash_pending = set_union(self->crash_pending, added->crash_pending);
    self->paused = set_union(self->paused, added->paused);
    return added;
}

/* ---- repairing ---- */

/* Returns the command that put a link into its state, or COMMAND_HEAL if it works. */
static enum command_kind link_state(const struct cuts *cuts, uint8_t from, uint8_t to) {
    if (cuts_can_reach(cuts, from, to))
        return COMMAND_HEAL;
    return cuts_is_held(cuts, from, to) ? COMMAND_HOLD : COMMAND_CUT;
}

static enum command_kind required_state(const struct active_faults *self, uint8_t from,
                                        uint8_t to) {
    for (int i = 0; i < self->count; i++) {
        if (!cuts_can_reach(&self->faults[i].cuts, from, to))
            return link_state(&self->faults[i].cuts, from, to);
    }

    return COMMAND_HEAL;
}

/* Returns the next command that a link needs, or COMMAND_COUNT.  A link that switches between cut
 * and held is healed first. */
static enum command_kind next_change(const struct active_faults *self, uint8_t from, uint8_t to) {
    const enum command_kind current = link_state(&self->cuts, from, to);
    const enum command_kind required = required_state(self, from, to);
    if (current == required)
        return COMMAND_COUNT;
    return current == COMMAND_HEAL ? required : COMMAND_HEAL;
}

static void change_links(struct active_faults *self, struct command command,
                         struct command_batch *out) {
    (void)cuts_apply(&self->cuts, &command);
    command_batch_add(out, &command);
}

static void repair_links(struct active_faults *self, struct command_batch *out) {
    bool has_active_cut = false;
    for (int i = 0; i < self->count; i++)
        has_active_cut |= cuts_any(&self->faults[i].cuts);
    if (!has_active_cut && cuts_any(&self->cuts))
        change_links(self, command_for(COMMAND_HEAL, SET_EMPTY), out);

    for (uint8_t from = 0; from < self->cuts.node_count; from++) {
        for (uint8_t to = 0; to < self->cuts.node_count; to++) {
            enum command_kind kind;
            while ((kind = next_change(self, from, to)) != COMMAND_COUNT) {
                const bool one_way = next_change(self, to, from) != kind;
                change_links(
                    self,
                    (struct command){ .kind = kind, .from = from, .to = to, .one_way = one_way },
                    out);
            }
        }
    }
}

static void add_command_unless_empty(struct command_batch *out, enum command_kind kind,
                                     struct node_set nodes) {
    const struct command command = command_for(kind, nodes);
    if (!set_is_empty(nodes))
        command_batch_add(out, &command);
}

static void repair_nodes(struct active_faults *self, struct command_batch *out) {
    struct node_set killed = SET_EMPTY, crash_pending = SET_EMPTY, paused = SET_EMPTY;
    for (int i = 0; i < self->count; i++) {
        killed = set_union(killed, self->faults[i].killed);
        crash_pending = set_union(crash_pending, self->faults[i].crash_pending);
        paused = set_union(paused, self->faults[i].paused);
    }

    /* `revive` also cancels a pending crash. */
    const struct node_set revived =
        set_minus(set_union(self->killed, set_minus(self->crash_pending, crash_pending)), killed);
    add_command_unless_empty(out, COMMAND_RESUME, set_minus(self->paused, paused));
    add_command_unless_empty(out, COMMAND_REVIVE, revived);

    self->paused = paused;
    self->killed = set_minus(self->killed, revived);
    self->crash_pending = set_minus(self->crash_pending, revived);
}

/* Appends the repairs other than heal, resume and revive, unless an active fault has the same
 * repair. */
static void repair_other(const struct active_faults *self, const struct fault_template *definition,
                         const struct selector_context *context, struct command_batch *out) {
    for (int i = 0; i < self->count; i++) {
        if (text_equal(self->faults[i].fault.definition->repair, definition->repair))
            return;
    }

    struct command_batch repairs;
    repairs.count = 0;
    command_batch_add_statements(&repairs, definition->repair, context);

    for (int i = 0; i < repairs.count; i++) {
        const enum command_kind kind = repairs.commands[i].kind;
        if (kind != COMMAND_HEAL && kind != COMMAND_RESUME && kind != COMMAND_REVIVE)
            command_batch_add(out, &repairs.commands[i]);
    }
}

void active_faults_repair(struct active_faults *self, int64_t now_us,
                          const struct selector_context *context, struct command_batch *out) {
    for (int i = self->count - 1; i >= 0; i--) {
        struct active_fault *fault = &self->faults[i];
        const struct fault_template *definition = fault->fault.definition;
        if (fault->end_us > now_us)
            continue;

        memmove(fault, fault + 1, (size_t)(--self->count - i) * sizeof *fault);
        repair_other(self, definition, context, out);
    }

    repair_links(self, out);
    repair_nodes(self, out);
}
