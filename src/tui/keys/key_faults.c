/* The keys that cause faults and repair them. */
#include "tui/keys/key_faults.h"

#include <sys/stat.h>

#include "base/node.h"
#include "base/text.h"
#include "ring/ring.h"
#include "trace/command.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "tui/model/act.h"
#include "tui/model/answer.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "why/words.h"
#include "tui/model/pending.h"
#include "tui/model/targets.h"

static void act_on_node(struct dashboard *d, enum command_kind kind, uint8_t node) {
    struct command command = command_for(kind, set_of(node));
    act_on_ring(d, &command, 1);
}

void key_kill_or_pause(struct dashboard *d) {
    const struct state_node *node = dashboard_selected(d);
    const bool is_paused = set_has(state_resumable(d->view->state), d->selected);
    if (!node->live && targets_revive(d) != d->selected)
        answer_refuse(d, "%s has not started yet", node_name(d->selected));
    else if (!node->live)
        answer_refuse(d, "%s is down%s: r revives it", node_name(d->selected),
                      d->key == 'k' ? " already" : "");
    else if (d->key == 'k')
        act_on_node(d, COMMAND_KILL, d->selected);
    else
        act_on_node(d, is_paused ? COMMAND_RESUME : COMMAND_PAUSE, d->selected);
}

void key_revive(struct dashboard *d) {
    const uint8_t node = targets_revive(d);
    if (node != NODE_NONE)
        act_on_node(d, COMMAND_REVIVE, node);
    else if (dashboard_selected(d)->frozen)
        answer_refuse(d, "%s is paused, not down: s resumes it", node_name(d->selected));
    else
        answer_refuse(d, "no node is down");
}

void key_kill_leader(struct dashboard *d) {
    const uint8_t leader = targets_leader(d);
    if (pending_would_wait(d))
        pending_add(d, PENDING_KILL);
    else if (leader != NODE_NONE)
        act_on_node(d, COMMAND_KILL, leader);
    else if (subject_info[d->view->header.subject].reports_work)
        answer_refuse(d, "no copy works; k kills the selected node");
    else
        answer_refuse(d, "there is no leader to kill");
}

void key_isolate(struct dashboard *d) {
    struct command heal[NODES_MAX];
    int count = 0;
    const struct command cut_off = command_for(COMMAND_ISOLATE, set_of(d->selected));
    if (!state_reflects(d->view->state, &cut_off)) {
        act_on_node(d, COMMAND_ISOLATE, d->selected);
        return;
    }

    for (uint8_t other = 0; other < d->view->nodes; other++) {
        if (other == d->selected)
            continue;
        heal[count++] = (struct command){ .kind = COMMAND_HEAL, .from = d->selected, .to = other };
    }

    act_on_ring(d, heal, count);
}

void key_heal(struct dashboard *d) {
    const struct command command = command_for(COMMAND_HEAL, SET_EMPTY);
    if (state_needs_heal(d->view->state))
        act_on_ring(d, &command, 1);
    else if (set_is_empty(d->view->state->hung_disks))
        answer_refuse(d, "no link is cut");
    else
        answer_refuse(d, "no link is cut; a disk hangs until `:disk all works`");
}

void key_undo(struct dashboard *d) {
    static struct command repairs[COMMAND_LOG_REPAIRS_MAX];
    int fault;
    if (!act_prepare(d))
        return;

    /* A fault that still waits for a leader is the last one. */
    if (pending_cancel(d))
        return;

    const int count =
        command_log_repair(d->command_log, d->view->state, d->now_us, &fault, repairs);
    if (count == 0) {
        const bool is_wiped = !set_is_empty(state_wiped(d->view->state));
        answer_refuse(d, "nothing to undo: %s",
                      is_wiped ? "a wiped disk stays wiped" : "no fault is in force");
        return;
    }

    const struct command undone = d->command_log->row[fault].command;
    act_on_ring(d, repairs, count);

    /* Undoing a fault does not bring the old leader back: say so. */
    const struct state *state = dashboard_present(d)->state;
    const uint8_t leader = state_leader(state, d->present_us);
    struct text answer = answer_begin(d);
    text_add(&answer, "undone: ");
    command_print(&undone, &answer);
    /* What a real system's members return as is their own affair. */
    if (command_kills(undone.kind) && !subject_info[state->subject].has_sandbox)
        text_addf(&answer, "; %s %s", words_names(repairs->who).data,
                  set_count(repairs->who) > 1 ? "return as followers" : "returns as a follower");
    if (leader != NODE_NONE && !subject_info[state->subject].reports_work)
        text_addf(&answer, "; %s still leads", node_name(leader));
}
