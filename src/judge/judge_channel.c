#include "judge.h"

#include <inttypes.h>
#include <string.h>

/* NULL: it is not in flight. */
static struct flying *find(struct judge_channel *self, uint64_t id) {
    const uint32_t end = self->flying_count + self->ended_count;
    uint32_t from = 0, to = end;
    while (from < to) {
        const uint32_t middle = (from + to) / 2;
        if (self->flying[middle].id < id) from = middle + 1;
        else to = middle;
    }
    struct flying *found = &self->flying[from];
    return from < end && found->id == id && !found->ended ? found : NULL;
}

/* Places are freed all at once: when as many have ended as are in flight, or there is no room. */
static void free_places(struct judge_channel *self) {
    const uint32_t end = self->flying_count + self->ended_count;
    struct flying *kept = self->flying;
    for (uint32_t i = 0; i < end; i++) {
        if (!self->flying[i].ended) *kept++ = self->flying[i];
    }
    self->ended_count = 0;
}

static void erase(struct judge_channel *self, struct flying *gone) {
    gone->ended = true;
    self->flying_count--;
    if (++self->ended_count >= self->flying_count) free_places(self);
}

/* "S7 channel: message 17 from A to B was ..." */
static void accuse(const struct event *event, struct violations *out, const char *words) {
    struct text text = violations_add(out, PROPERTY_S7, "message ");
    text_addf(&text, "%" PRIu64 " from %s to %s %s", event->id, node_name(event->from),
              node_name(event->to), words);
}

static void on_send(struct judge_channel *self, const struct event *event, struct violations *out) {
    self->sent++;
    if (event->id <= self->last_id) {
        accuse(event, out, "has an id that is not above all earlier ones");
        return;
    }
    self->last_id = event->id;
    if (self->flying_count + self->ended_count == FLYING_MAX) free_places(self);
    if (self->flying_count == FLYING_MAX) {
        accuse(event, out, "is one more in flight than can be judged");
        return;
    }
    self->flying[self->flying_count++ + self->ended_count] =
        (struct flying){ .id = event->id,
                         .generation = self->cuts.generation[event->from][event->to],
                         .from = event->from,
                         .to = event->to,
                         .reordered = event->reordered };
}

static void judge_delivery(struct judge_channel *self, const struct event *event,
                           const struct flying *message, struct violations *out) {
    uint64_t *last = &self->last_delivered[event->from][event->to];
    if (!set_has(self->live, event->to)) {
        accuse(event, out, "was delivered to a dead node");
    }
    if (!cuts_reach(&self->cuts, event->from, event->to)) {
        accuse(event, out, "was delivered across a cut");
    } else if (self->cuts.generation[event->from][event->to] != message->generation) {
        accuse(event, out, "was delivered although its link was cut since it was sent");
    }
    if (message->reordered) return;
    if (event->id < *last) accuse(event, out, "was overtaken on its link");
    else *last = event->id;
}

static void on_end(struct judge_channel *self, const struct event *event, struct violations *out) {
    const bool delivered = event->kind == EVENT_DELIVER;
    struct flying *message = find(self, event->id);
    if (message == NULL) {
        accuse(event, out,
               delivered ? "was delivered, but is not in flight: never sent, or already ended"
                         : "was dropped, but is not in flight: never sent, or already ended");
        return;
    }
    if (message->from != event->from || message->to != event->to) {
        accuse(event, out, "was sent on another link");
    } else if (delivered) {
        judge_delivery(self, event, message, out);
    }
    if (delivered) self->delivered++;
    else self->dropped++;
    erase(self, message);
    ENSURE(self->sent >= self->delivered + self->dropped);
}

void judge_channel_init(struct judge_channel *self, const struct trace_header *header) {
    memset(self, 0, offsetof(struct judge_channel, flying));
    cuts_init(&self->cuts, header->elect.nodes);
}

void judge_channel_event(struct judge_channel *self, const struct event *event,
                         struct violations *out) {
    if (event->kind == EVENT_START) {
        self->live = set_with(self->live, event->node);
    } else if (event->kind == EVENT_STOP) {
        self->live = set_without(self->live, event->node);
    } else if (event->kind == EVENT_COMMAND) {
        (void)cuts_command(&self->cuts, &event->command);
    } else if (event->kind == EVENT_SEND) {
        on_send(self, event, out);
    } else if (event->kind == EVENT_DELIVER ||
               (event->kind == EVENT_DROP && !drop_table[event->reason].arrived)) {
        on_end(self, event, out);
    }
}
