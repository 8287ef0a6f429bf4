/* Keys that do something to the ring: kill, stall, isolate, heal ... */
#include "tui/dashboard.h"

static void act_on(struct dashboard *d, enum command_kind kind, uint8_t node) {
    struct command command = command_of(kind);
    command.who = set_of(node);
    (void)act_on_ring(d, &command, 1);
}

void key_kill(struct dashboard *d, int code) {
    (void)code;
    if (!may_act(d)) return;
    if (!selected_node(d)->live)
        answer_refuse(d, "%s is down already: %s revives it", node_name(d->selected),
                      key_label(d, key_revive));
    else act_on(d, COMMAND_KILL, d->selected);
}

void key_kill_leader(struct dashboard *d, int code) {
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    (void)code;
    if (!may_act(d)) return;
    if (leader == NODE_NONE)
        answer_refuse(d, "nobody leads at the moment, so there is no leader to kill");
    else act_on(d, COMMAND_KILL, leader);
}

void key_hand_over(struct dashboard *d, int code) {
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    (void)code;
    if (!may_act(d)) return;
    if (d->view->header.elect.system) {
        answer_refuse(d, "a real system cannot be told to resign; try :shutdown leader, or :exec");
    } else if (leader == NODE_NONE) {
        answer_refuse(d, "nobody leads at the moment, so there is nothing to hand over");
    } else if (d->view->state->node[leader].frozen) {
        answer_refuse(d, "%s leads, but is stalled: it can do nothing until %s wakes it",
                      node_name(leader), key_label(d, key_stall));
    } else {
        act_on(d, COMMAND_RESIGN, leader);
    }
}

void key_revive(struct dashboard *d, int code) {
    (void)code;
    if (!may_act(d)) return;
    if (!selected_node(d)->live) act_on(d, COMMAND_REVIVE, d->selected);
    else if (selected_node(d)->frozen)
        answer_refuse(d, "%s is stalled, not down: %s wakes it", node_name(d->selected),
                      key_label(d, key_stall));
    else answer_refuse(d, "%s is not down", node_name(d->selected));
}

void key_stall(struct dashboard *d, int code) {
    (void)code;
    if (!may_act(d)) return;
    if (!selected_node(d)->live)
        answer_refuse(d, "%s is down: %s revives it", node_name(d->selected),
                      key_label(d, key_revive));
    else act_on(d, selected_node(d)->frozen ? COMMAND_WAKE : COMMAND_STALL, d->selected);
}

void key_disk(struct dashboard *d, int code) {
    struct statement disk = { .command = command_of(COMMAND_DISK) };
    struct statement_error error;
    (void)code;
    if (!may_act(d)) return;
    disk.command.who = set_of(d->selected);
    disk.command.hangs = !set_has(d->view->state->hung_disks, d->selected);
    if (!statement_suits(&disk, &d->view->state->elect, &error))
        answer_refuse(d, "%s", error.message);
    else (void)act_on_ring(d, &disk.command, 1);
}

void key_isolate(struct dashboard *d, int code) {
    const uint8_t node = d->selected;
    (void)code;
    if (!may_act(d)) return;
    if (!state_isolated(d->view->state, node)) {
        act_on(d, COMMAND_ISOLATE, node);
        return;
    }
    struct command heal[NODES_MAX];
    int count = 0;
    for (uint8_t other = 0; other < d->view->nodes; other++) {
        if (other == node) continue;
        heal[count] = command_of(COMMAND_HEAL);
        heal[count].x = node;
        heal[count++].y = other;
    }
    (void)act_on_ring(d, heal, count);
}

void key_heal(struct dashboard *d, int code) {
    const struct command heal = command_of(COMMAND_HEAL);
    (void)code;
    if (!may_act(d)) return;
    if (cuts_any(&d->view->state->cuts)) (void)act_on_ring(d, &heal, 1);
    else if (set_is_empty(d->view->state->hung_disks)) answer_refuse(d, "no link is cut");
    else answer_refuse(d, "no link is cut; a disk hangs until `:free disk all`");
}

/* Who led before the fault does not lead again only because it is undone. */
static void say_what_follows(const struct dashboard *d, const struct command *undone,
                             struct text *out) {
    const struct state *state = present_view(d)->state;
    const uint8_t leader = state_leader(state, d->present_us);
    if (undone->kind == COMMAND_KILL && !state->elect.system) {
        text_add(out, "; ");
        words_add_names(out, undone->who);
        text_add(out,
                 set_count(undone->who) > 1 ? " return as followers" : " returns as a follower");
    }
    if (leader != NODE_NONE) text_addf(out, "; %s still leads", node_name(leader));
}

void key_undo(struct dashboard *d, int code) {
    static struct command repairs[RECORDER_REPAIRS_MAX];
    int fault;
    (void)code;
    if (!may_act(d)) return;
    const int count = recorder_repair(d->recorder, d->view->state, d->now_us, &fault, repairs);
    if (count == 0) {
        answer_refuse(d, "nothing to undo: no fault is in force");
        return;
    }
    const struct command undone = d->recorder->row[fault].command;
    const bool branches = d->playhead.past; /* that says more */
    if (!act_on_ring(d, repairs, count) || branches) return;
    struct text words = answer_begin(d, false);
    text_add(&words, "undone: ");
    command_print(&undone, &words);
    say_what_follows(d, &undone, &words);
}
