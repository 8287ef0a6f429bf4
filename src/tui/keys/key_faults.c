/* Key handlers that isolate a node, heal the network and undo a fault. */
#include "tui/keys/key_faults.h"

#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/describe/compact.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/model/pending.h"
#include "tui/subject_tui.h"

void key_isolate(struct dashboard *d) {
    struct command heal[NODES_MAX];
    int count = 0;
    const struct command isolate = command_for(COMMAND_ISOLATE, set_of(d->selected_node));
    if (!state_reflects_command(d->view->state, &isolate)) {
        action_submit_to_node(d, COMMAND_ISOLATE, d->selected_node);
        return;
    }

    for (uint8_t other = 0; other < d->view->node_count; other++) {
        if (other == d->selected_node)
            continue;
        heal[count++] =
            (struct command){ .kind = COMMAND_HEAL, .from = d->selected_node, .to = other };
    }

    action_submit(d, heal, count);
}

void key_heal(struct dashboard *d) {
    const struct command command = command_for(COMMAND_HEAL, SET_EMPTY);
    if (state_needs_heal(d->view->state))
        action_submit(d, &command, 1);
    else if (set_is_empty(d->view->state->hung_disks))
        status_message_error(d, "no link is cut");
    else
        status_message_error(d, "no link is cut; a disk hangs until `:disk all works`");
}

void key_undo(struct dashboard *d) {
    struct command repairs[COMMAND_LOG_REPAIRS_MAX];
    int fault;
    if (!action_prepare(d))
        return;

    /* A fault that is still waiting for a leader is the most recent one. */
    if (pending_cancel(d))
        return;

    const int count =
        command_log_find_repair(d->command_log, d->view->state, d->now_us, &fault, repairs);
    if (count == 0) {
        const bool is_wiped = !set_is_empty(state_wiped(d->view->state));
        status_message_error(d, "nothing to undo: %s",
                             is_wiped ? "a wiped disk stays wiped" : "no fault is active");
        return;
    }

    const struct command undone = d->command_log->rows[fault].command;
    action_submit(d, repairs, count);

    /* Point out that undoing a fault does not restore the old leader. */
    const struct state *state = dashboard_present(d)->state;
    const uint8_t leader = state_leader(state, d->present_us);
    struct text message = status_message_begin(d);
    text_append(&message, "undone: ");
    command_print(&undone, &message);
    /* A polled node's new role is unknown until the next poll. */
    if (command_kills(undone.kind) && !state->subject->is_polled)
        text_appendf(&message, "; %s %s", compact_node_names(repairs->nodes).data,
                     set_count(repairs->nodes) > 1 ? "return as followers"
                                                   : "returns as a follower");
    if (leader != NODE_NONE && !subject_tui_of(state->subject)->hides_election)
        text_appendf(&message, "; %s is still the leader", node_name(leader));
}
