/* Applies fault commands to the state, and tests whether they are in effect. */
#include "core/trace/state_faults.h"

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/subject_trace.h"

/* Returns true for per-link faults with a magnitude, such as `delay` and `loss`, but not for
 * cuts. */
static bool is_link_fault(enum command_kind kind) {
    if (kind == COMMAND_CUSTOM)
        return false;
    return command_info[kind].shape == SHAPE_DURATION || command_info[kind].shape == SHAPE_PERCENT;
}

/* Returns the index of a link fault in link_fault_ppm, or -1 for `delay`, which has a separate
 * array. */
static int fault_index(enum command_kind kind) {
    int index = 0;
    for (enum command_kind k = 0; k < kind; k++)
        index += k != COMMAND_DELAY && is_link_fault(k);
    return kind == COMMAND_DELAY ? -1 : index;
}

/* A command that names no link applies to all links. */
static bool names_link(const struct command *command, uint8_t from, uint8_t to) {
    return command->from == NODE_NONE || (command->from == from && command->to == to);
}

bool state_link_is_reliable(const struct state *self, uint8_t from, uint8_t to) {
    return state_reaches(self, from, to) &&
           self->link_fault_ppm[fault_index(COMMAND_LOSS)][from][to] == 0 &&
           self->link_fault_ppm[fault_index(COMMAND_REORDER)][from][to] == 0;
}

struct cuts state_effective_cuts(const struct state *self) {
    const int loss = fault_index(COMMAND_LOSS);
    struct cuts cuts = self->cuts;
    for (uint8_t from = 0; from < cuts.node_count; from++) {
        for (uint8_t to = 0; to < cuts.node_count; to++) {
            if (to != from && self->link_fault_ppm[loss][from][to] >= PPM_PER_ONE)
                cuts.blocked[from] = set_with(cuts.blocked[from], to);
        }
    }

    return cuts;
}

bool state_reflects_command(const struct state *self, const struct command *command) {
    /* Try the command on a copy: a cut or heal is in place if it changes nothing. */
    struct cuts cuts = self->cuts;
    if (cuts_apply(&cuts, command))
        return cuts_equal(&cuts, &self->cuts) &&
               (!command_heals_all(command) || set_is_empty(self->obstructed));

    const struct subject_trace *hooks = subject_trace_of(self->subject);
    if (command->kind == COMMAND_CUSTOM)
        return hooks->reflects_command != NULL && hooks->reflects_command(self, command);

    /* `index` is used only for link faults. */
    const int index = fault_index(command->kind);
    bool all = true;
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        const struct state_node *n = &self->node[i];
        const bool named = set_has(command->nodes, i);

        switch (command->kind) {
        case COMMAND_SHUTDOWN:
        case COMMAND_KILL:
        case COMMAND_CRASH:
            all &= !named || !n->live;
            break;
        case COMMAND_WIPE:
            all &= !named || n->is_wiped;
            break;
        case COMMAND_RESTORE:
            all &= !named || n->is_restored;
            break;
        case COMMAND_REVIVE:
            all &= !named || !set_has(state_revivable(self), i);
            break;
        case COMMAND_PAUSE:
            all &= !command->before_write && (!named || n->paused_by_command);
            break;
        case COMMAND_RESUME:
            all &= !named || !set_has(state_resumable(self), i);
            break;
        case COMMAND_DISK:
            all &= (command->hangs || command->is_full) &&
                   (!named || set_has(command->hangs ? self->hung_disks : self->full_disks, i));
            break;
        case COMMAND_RESIGN:
            all &= !named || !state_is_leader(self, i, self->now_us);
            break;
        case COMMAND_DRIFT:
            all &= !named || self->drift_ppm[i] == command->drift_ppm;
            break;
        case COMMAND_CLOCK:
            all &= !named || (command->step_us == 0 && self->clock_offset_us[i] == 0);
            break;
        default:
            if (!is_link_fault(command->kind))
                return false;
            const int64_t *amount = index < 0 ? self->delay_us[i] : self->link_fault_ppm[index][i];
            for (uint8_t to = 0; to < self->cluster.node_count; to++) {
                all &= !names_link(command, i, to) || amount[to] == command_amount(command);
            }
        }
    }

    return all;
}

/* Records why the command's live nodes are about to stop.  `revive` kills a node that is still
 * shutting down. */
static void record_stop_cause(struct state *self, const struct command *command) {
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        struct state_node *node = &self->node[i];
        if (!set_has(command->nodes, i) || !node->live)
            continue;

        if (command->kind == COMMAND_SHUTDOWN)
            node->stop_cause = STOP_SHUTDOWN;
        else if (command->kind == COMMAND_CRASH && self->subject->sends_packets)
            node->stop_cause = STOP_CRASH;
        else if (command_kills(command->kind) ||
                 (command->kind == COMMAND_REVIVE && node->stop_cause == STOP_SHUTDOWN))
            node->stop_cause = STOP_KILL;
    }
}

void state_apply_command(struct state *self, const struct command *command) {
    if (command_disturbs(command))
        self->disturbed_us = self->now_us;
    cuts_apply(&self->cuts, command);
    record_stop_cause(self, command);
    if (command_is_note(command, NOTE_SEPARATED))
        self->separated_us = self->now_us;
    if (command->kind == COMMAND_DISK) {
        self->faulty_disks = command_is_repair(command)
                                 ? set_minus(self->faulty_disks, command->nodes)
                                 : set_union(self->faulty_disks, command->nodes);
        self->hung_disks = command->hangs ? set_union(self->hung_disks, command->nodes)
                                          : set_minus(self->hung_disks, command->nodes);
        self->full_disks = command->is_full ? set_union(self->full_disks, command->nodes)
                                            : set_minus(self->full_disks, command->nodes);
    }

    if (command->kind == COMMAND_BACKUP)
        self->backed_up = set_union(self->backed_up, command->nodes);
    for (uint8_t i = 0; i < self->cluster.node_count && command_replaces_disk(command->kind); i++) {
        if (!set_has(command->nodes, i) || !self->subject->runs_command)
            continue;
        self->node[i].is_wiped = command->kind == COMMAND_WIPE;
        self->node[i].is_restored = command->kind == COMMAND_RESTORE;
    }

    /* drifted_us lets on_vote() recognize a vote that is only rescaled to the new rate. */
    for (uint8_t i = 0; i < self->cluster.node_count && command->kind == COMMAND_DRIFT; i++) {
        if (!set_has(command->nodes, i))
            continue;
        self->node[i].drifted_us = self->now_us;
        self->drift_ppm[i] = command->drift_ppm;
    }

    for (uint8_t i = 0; i < self->cluster.node_count && command->kind == COMMAND_CLOCK; i++) {
        if (set_has(command->nodes, i))
            self->clock_offset_us[i] = command_clock_offset_us(command, self->clock_offset_us[i]);
    }

    if (!is_link_fault(command->kind))
        return;

    /* Set the amount (microseconds for a delay, else parts per million) on the named links.  The
     * fault's bit stays set while any link has it. */
    const int index = fault_index(command->kind);
    self->link_faults &= ~(1u << command->kind);
    for (uint8_t from = 0; from < self->cluster.node_count; from++) {
        int64_t *amount = index < 0 ? self->delay_us[from] : self->link_fault_ppm[index][from];

        for (uint8_t to = 0; to < self->cluster.node_count; to++) {
            if (names_link(command, from, to))
                amount[to] = command_amount(command);
            if (amount[to] != 0)
                self->link_faults |= 1u << command->kind;
        }
    }
}
static_assert(COMMAND_REORDER < 32, "link_faults has a bit for each fault of a link");
