/* Key handlers that kill, pause and revive a node. */
#include "tui/keys/key_kill_revive.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/pending.h"
#include "tui/model/targets.h"
#include "tui/model/touch.h"
#include "tui/subject_tui.h"

void key_kill_or_pause(struct dashboard *d) {
    const struct state_node *node = dashboard_selected_state(d);
    const bool is_paused = set_has(state_resumable(d->view->state), d->selected_node);
    if (!node->live && targets_revive(d) != d->selected_node)
        status_message_error(d, "%s has not started yet", node_name(d->selected_node));
    else if (!node->live)
        status_message_error(d, "%s is %sdown%s", node_name(d->selected_node),
                             d->last_key == 'k' ? "already " : "", if_keyboard(": r revives it"));
    else if (d->last_key == 'k')
        action_submit_to_node(d, COMMAND_KILL, d->selected_node);
    else
        action_submit_to_node(d, is_paused ? COMMAND_RESUME : COMMAND_PAUSE, d->selected_node);
}

void key_revive(struct dashboard *d) {
    const uint8_t node = targets_revive(d);
    if (node != NODE_NONE)
        action_submit_to_node(d, COMMAND_REVIVE, node);
    else if (dashboard_selected_state(d)->paused_by_command)
        status_message_error(d, "%s is paused, not down%s", node_name(d->selected_node),
                             if_keyboard(": s resumes it"));
    else
        status_message_error(d, "no node is down");
}

void key_kill_leader(struct dashboard *d) {
    const uint8_t leader = targets_leader(d);
    if (pending_should_queue(d))
        pending_add(d, PENDING_KILL);
    else if (leader != NODE_NONE)
        action_submit_to_node(d, COMMAND_KILL, leader);
    else
        status_message_error(d, "%s",
                             subject_phrase(d->view->header.subject, PHRASE_NO_LEADER_TO_KILL));
}
