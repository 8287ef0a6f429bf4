#include <string.h>

#include "explore/normalize.h"

/* The judge of channels must know of a message when it is sent that it will be overtaken.  That
 * shows only later: hence two rounds. */
static void note_order(struct path_replay *self, const struct event *event) {
    uint64_t *last = &self->last[event->from][event->to];
    if (event->id > *last) *last = event->id;
    else if (event->id < REORDERED_IDS_MAX) {
        self->reordered[event->id / 64] |= UINT64_C(1) << (event->id % 64);
    }
}

/* A state does not keep the ids of attempts.  A node makes one at a time for a token of a kind and
 * origin, so what it gives up is the last one. */
static void name_attempt(struct path_replay *self, struct event *event) {
    struct envelope *attempt = &self->attempt[event->from][event->message][event->origin];
    if (event->direct) return; /* nobody waits for an answer to that hop */
    if (event->kind == EVENT_SEND && event->copy_of == 0) {
        *attempt = (struct envelope){ .id = event->id, .to = event->to };
    } else if (event->kind == EVENT_DROP && event->id == 0) {
        event->id = attempt->id;
        event->to = attempt->to;
    }
}

static void complete_events(struct path_replay *self) {
    for (int i = 0; i < self->log.count; i++) {
        struct event *event = &self->log.event[i];
        if (event->kind == EVENT_SEND && event->id < REORDERED_IDS_MAX) {
            event->reordered = (self->reordered[event->id / 64] >> (event->id % 64) & 1) != 0;
        }
        if (event->kind == EVENT_SEND || event->kind == EVENT_DROP) name_attempt(self, event);
        if (event->kind == EVENT_DELIVER) note_order(self, event);
    }
}

static void walk(struct path_replay *self, const struct explore_config *config,
                 const struct search_path *path, struct path_sink *sink) {
    struct path_step step = { .before = &self->after, .after = &self->after, .log = &self->log };
    memset(self->last, 0, sizeof self->last);
    self->log.complete = true;
    start_make(config, path->start, &self->after, &self->log);
    for (int i = 0;; i++) {
        explore_normalize(&self->after);
        complete_events(self);
        if (sink != NULL) sink->step(sink, &step);
        if (i == path->length) return;
        explore_copy(&self->before, &self->after);
        const int moves = explore_moves(&self->before, self->moves);
        REQUIRE(path->move[i] < moves);
        step.before = &self->before;
        step.number = i + 1;
        step.move = self->moves[path->move[i]];
        explore_apply(&self->after, step.move, &self->log);
    }
}

void replay_path(struct path_replay *self, const struct explore_config *config,
                 const struct search_path *path, struct path_sink *sink) {
    memset(self, 0, sizeof *self);
    walk(self, config, path, NULL);
    walk(self, config, path, sink);
}
