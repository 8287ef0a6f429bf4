/* A path of the search, taken again with all its events.
 *
 * The search keeps packed states.  Here the same moves are made on one state that lives on from
 * step to step, with absolute times and terms. */
#include <string.h>

#include "explore/election_model.h"

enum { LOOP_ROUNDS = 30, RACE_TERMS = 2, IDS_MAX = 4096 };

struct replay {
    const struct explore_path *path;
    struct explore_state state;
    struct move_log log;
    struct move move; /* the last one */
    char heading[1024];
    bool overtaken[IDS_MAX];                                  /* by message id */
    uint64_t delivered[EXPLORE_NODES_MAX][EXPLORE_NODES_MAX]; /* the highest id on each link */
    /* [from][kind][origin]: the last attempt to pass a token on */
    struct envelope attempt[EXPLORE_NODES_MAX][MESSAGE_COUNT][EXPLORE_NODES_MAX];
};

/* Adds what a state does not keep: whether a message will be overtaken, which is known only from an
 * earlier pass, and the id of the attempt that a node gives up, which is its last. */
static void complete_event(struct replay *self, struct event *event) {
    if (event->kind == EVENT_DELIVER) {
        uint64_t *highest = &self->delivered[event->from][event->to];
        if (event->id > *highest) *highest = event->id;
        else if (event->id < IDS_MAX) self->overtaken[event->id] = true;
    }
    if (event->kind != EVENT_SEND && event->kind != EVENT_DROP) return;
    const bool send = event->kind == EVENT_SEND;
    if (send && event->id < IDS_MAX) event->reordered = self->overtaken[event->id];
    if (event->direct) return; /* such a hop is not waited for */
    struct envelope *attempt = &self->attempt[event->from][event->message][event->origin];
    if (send && event->copy_of == 0) *attempt = (struct envelope){ event->id, event->to };
    if (!send && event->id == 0) {
        event->id = attempt->id;
        event->to = attempt->to;
    }
}

/* Makes a move and says what it is. */
static void make_move(struct replay *self, struct move move, struct text *heading) {
    static const char *const fates[MOVE_COUNT] = {
        [MOVE_DELIVER] = " arrives",
        [MOVE_DELIVER_LOST_ACK] = " arrives; its acknowledgement is lost",
        [MOVE_DELIVER_LATE_ACK] = " arrives; its acknowledgement is held back",
        [MOVE_LOSE] = " is lost",
        [MOVE_DOUBLE] = " is doubled",
        [MOVE_HOLD] = " is held back",
    };
    struct explore_state *state = &self->state;
    if (fates[move.kind] != NULL) {
        const struct flight *flight = &state->flight[move.a];
        struct event event;
        describe_send(&event, state->now_us, &flight->message,
                      (struct envelope){ flight->id, flight->to },
                      &state->node[flight->message.origin].clock);
        event_say(&event, heading);
        text_add(heading, fates[move.kind]);
    }
    explore_apply(state, move, &self->log);
    self->move = move;

    if (move.kind == MOVE_TICK || move.kind == MOVE_TICK_LATE) text_add(heading, "time passes");
    if (move.kind == MOVE_TICK_LATE) text_add(heading, ", a message is still held back");
    if (move.kind == MOVE_TIMER) text_addf(heading, "%s's timer fires", node_name(move.a));
    if (move.kind == MOVE_LIST) text_add(heading, "the active list changes");
    if (self->log.count > 0 && self->log.event[0].kind == EVENT_COMMAND) {
        text_add(heading, "--- ");
        command_print(&self->log.event[0].command, heading);
    }
}

/* Takes the step with this number; 0 is the start.  Beyond the path's end its loop is repeated.
 * Returns whether it was a fault. */
static bool take_step(struct replay *self, int number) {
    const struct explore_path *path = self->path;
    struct text heading = text_in(self->heading, sizeof self->heading);
    if (number == 0) {
        memset(self->delivered, 0, sizeof self->delivered);
        self->log.complete = true;
        explore_start(&self->state, &path->config, path->start, &self->log);
        text_add(&heading, path->config.any ? "arbitrary states" : "all start at once");
    } else {
        struct move moves[MOVES_MAX];
        int at = number - 1;
        if (at >= path->length) at = path->loop + (at - path->loop) % (path->length - path->loop);
        const int count = explore_moves(&self->state, moves);
        REQUIRE(path->move[at] < count);
        make_move(self, moves[path->move[at]], &heading);
    }
    reduce_normalize(&self->state);
    for (int i = 0; i < self->log.count; i++) complete_event(self, &self->log.event[i]);
    return number > 0 && self->move.kind >= MOVE_FIRST_FAULT;
}

void explore_replay(const struct explore_path *path,
                    void (*step)(void *context, const struct explore_step *step), void *context) {
    struct replay replay = { .path = path };
    const int period = path->loop >= 0 ? path->length - path->loop : 0;
    int length = path->length, calm = 0;
    for (int i = 1; i < LOOP_ROUNDS && length + period <= EXPLORE_PATH_MAX; i++) length += period;

    /* a first pass finds the last fault, and the messages that are overtaken */
    for (int i = 0; i <= length; i++) {
        if (take_step(&replay, i)) calm = i;
    }
    if (path->loop >= 0) calm = path->loop;
    for (int i = 0; i <= length; i++) {
        (void)take_step(&replay, i);
        step(context, &(struct explore_step){ .number = i,
                                              .now_us = replay.state.now_us,
                                              .heading = replay.heading,
                                              .event = replay.log.event,
                                              .events = replay.log.count,
                                              .calm = i == calm });
    }
}

void path_cut_race(struct explore_path *path) {
    struct replay replay = { .path = path };
    uint32_t calm_term = 0; /* the highest term after the last fault */
    for (int i = 0; i <= path->length; i++) {
        const bool fault = take_step(&replay, i);
        uint32_t highest = 0;
        for (uint8_t node = 0; node < path->config.elect.nodes; node++) {
            const uint32_t term = replay.state.node[node].elect.stable.term;
            if (term > highest) highest = term;
        }
        if (i == 0 || fault) calm_term = highest;
        if (highest >= calm_term + RACE_TERMS) path->length = i;
    }
}
