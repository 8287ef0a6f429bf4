#include "trace.h"

#include <string.h>

void view_init(struct view *self, const struct trace_header *header, const struct state *state) {
    memset(self, 0, sizeof *self);
    self->header = *header;
    self->nodes = header->elect.nodes;
    REQUIRE(self->nodes >= 1 && self->nodes <= NODES_MAX);
    for (uint8_t i = 0; i < self->nodes; i++) self->place[i] = i;
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (header->ring[i] < self->nodes) self->place[header->ring[i]] = i;
    }
    self->state = state;
    story_init(&self->story);
    for (int i = 0; i < PROPERTY_COUNT; i++) self->property[i].first_us = TIME_PAST;
    self->error_us = TIME_PAST;
    for (int i = 0; i < NODES_MAX; i++) {
        self->reported[i].follows_us = self->reported[i].woken_us = TIME_PAST;
        self->reported[i].stored_us = self->reported[i].error_us = TIME_PAST;
    }
}

/* ---- the log ---------------------------------------------------------------- */

/* A candidate without a quorum stands again and again: one line that counts says
 * it, and nothing worth reading scrolls away. */
static bool is_repetition(const struct event *a, const struct event *b) {
    if (a->kind != b->kind || a->node != b->node || a->term != b->term) return false;
    switch ((int)a->kind) {
    case EVENT_STAND: return true;
    case EVENT_SKIP: return a->to == b->to;
    case EVENT_SEND: return a->message == b->message;
    case EVENT_DROP:
        return a->reason == b->reason && a->message == b->message && a->origin == b->origin &&
               a->from == b->from && a->to == b->to;
    default: return false;
    }
}

static bool repeats_a_line(struct view *self, const struct event *event) {
    enum { WITHIN = 24 };
    const int count = view_log_count(self);
    for (int back = 0; back < count && back < WITHIN; back++) {
        const uint64_t at = self->notable_count - 1 - (uint64_t)back;
        struct view_line *line = &self->notable[at % VIEW_NOTABLE_MAX];
        if (!is_repetition(&line->event, event)) continue;
        if (event->kind != EVENT_SEND || event->t_us > line->last_us) line->times++;
        line->last_us = event->t_us;
        return true;
    }
    return false;
}

/* "B signs A" already says that B follows A. */
static bool said_by_signing(const struct view *self, const struct event *event) {
    if (self->notable_count == 0) return false;
    const struct event *last = &view_log_at(self, 0)->event;
    return last->kind == EVENT_SIGN && last->node == event->node && last->leader == event->leader &&
           last->term == event->term;
}

/* Worth a line of the calm log?  What is merely renewed is told from what is new. */
static bool is_notable(const struct view *self, const struct event *event) {
    const struct state_node *node =
        event->node < self->nodes ? &self->state->node[event->node] : NULL;
    switch ((int)event->kind) {
    case EVENT_SIGN:
        return node == NULL || node->voted != event->leader || node->term != event->term ||
               node->promise_us < event->t_us;
    case EVENT_LEASE: return node == NULL || !node->led;
    case EVENT_FOLLOW:
        if (said_by_signing(self, event)) return false;
        return node == NULL || node->follows != event->leader || node->follows_term != event->term;
    case EVENT_DUTY: return event->count == 1;
    case EVENT_WRITE: return !event->accepted;
    case EVENT_LIST: return self->header.elect.policy == QUORUM_ACTIVE; /* nobody else asks it */
    case EVENT_DROP: return event->message != MESSAGE_HOPACK && drop_table[event->reason].arrived;
    case EVENT_SEND: /* to everybody at once: one line */
        return event->direct && event->from == event->origin && event->copy_of == 0;
    case EVENT_DELIVER: return false;
    default: return true;
    }
}

/* The same of a program: what it tells anew, and what it sends beside the routine. */
static bool is_news(const struct view *self, const struct event *event) {
    if (event->node >= self->nodes) return true;
    const struct state_node *node = &self->state->node[event->node];
    switch ((int)event->kind) {
    case EVENT_ROLE:
        return event->text[0] != '\0' || !text_equal(self->reported[event->node].role, event->word);
    case EVENT_LEASE: return event->until_us != TIME_NEVER && !node->led;
    case EVENT_FOLLOW:
        return event->leader != event->node && event->leader < self->nodes &&
               event->leader != node->follows;
    case EVENT_SEND:
        return event->copy_of == 0 && !event->routine &&
               !view_is_routine(self, event->from, event->word, event->t_us);
    case EVENT_DROP:
    case EVENT_DELIVER:
    case EVENT_CONFIRM:
    case EVENT_ALARM: return false;
    default: return true;
    }
}

static bool tells_the_same(const struct view_line *line, const struct event *event) {
    const struct event *told = &line->event;
    if (told->kind != event->kind || told->node != event->node) return false;
    switch ((int)event->kind) {
    case EVENT_SEND:
        return text_equal(told->word, event->word) &&
               (event->t_us == line->last_us || set_has(line->to, event->to));
    case EVENT_ROLE: return text_equal(told->word, event->word);
    case EVENT_FOLLOW: return told->leader == event->leader;
    case EVENT_STORE: return true;
    default: return false;
    }
}

/* Whoever asks in vain asks again and again, and what goes to several at once is one line, too.
 * Only up to where something was done to the nodes, or one came to lead. */
static bool tells_again(struct view *self, const struct event *event) {
    enum { WITHIN = 24 };
    const int count = view_log_count(self);
    for (int back = 0; back < count && back < WITHIN; back++) {
        const uint64_t at = self->notable_count - 1 - (uint64_t)back;
        struct view_line *line = &self->notable[at % VIEW_NOTABLE_MAX];
        const bool leads = line->event.kind == EVENT_ROLE && line->event.role == ROLE_LEADER;
        if (leads || line->event.node >= self->nodes) return false;
        if (!tells_the_same(line, event)) continue;
        if (event->t_us > line->last_us) line->times++;
        else if (event->kind == EVENT_SEND) line->to = set_with(line->to, event->to);
        line->last_us = event->t_us;
        return true;
    }
    return false;
}

/* Of logs: the same line again, with none between that changes anything. */
static bool logs_again(struct view *self, const struct event *event) {
    enum { WITHIN = 8 };
    for (int back = 0; back < view_log_count(self) && back < WITHIN; back++) {
        const uint64_t at = self->notable_count - 1 - (uint64_t)back;
        struct view_line *line = &self->notable[at % VIEW_NOTABLE_MAX];
        const struct event *told = &line->event;
        if (logged_weight(told) > WEIGHT_DETAIL) return false;
        if (told->logged.what != event->logged.what || told->node != event->node ||
            told->leader != event->leader || told->term != event->term ||
            told->logged.watcher != event->logged.watcher || !text_equal(told->word, event->word))
            continue;
        line->times++;
        line->last_us = event->t_us;
        return true;
    }
    return false;
}

static bool needs_a_line(struct view *self, const struct event *event) {
    if (self->header.elect.logs) {
        const enum logged_weight weight = logged_weight(event);
        return weight > WEIGHT_DETAIL || (weight == WEIGHT_DETAIL && !logs_again(self, event));
    }
    if (self->header.elect.programs) return is_news(self, event) && !tells_again(self, event);
    return is_notable(self, event) && !repeats_a_line(self, event);
}

static void log_event(struct view *self, const struct event *event) {
    const bool programs = self->header.elect.programs;
    if (!needs_a_line(self, event)) return;
    self->notable[self->notable_count++ % VIEW_NOTABLE_MAX] = (struct view_line){
        .event = *event,
        .last_us = event->t_us,
        .times = 1,
        .to = programs && event->kind == EVENT_SEND ? set_of(event->to) : SET_EMPTY,
    };
}

int view_log_count(const struct view *self) {
    return (int)(self->notable_count < VIEW_NOTABLE_MAX ? self->notable_count : VIEW_NOTABLE_MAX);
}

const struct view_line *view_log_at(const struct view *self, int back) {
    REQUIRE(back >= 0 && back < view_log_count(self));
    return &self->notable[(self->notable_count - 1 - (uint64_t)back) % VIEW_NOTABLE_MAX];
}

/* ---- what programs tell ------------------------------------------------------------ */

enum { MESSAGE_WEIGHT = 4096, FADES = 64 };

/* What was said long ago counts less and less. */
static void weigh_type(struct view *self, const char *word) {
    struct view_type *found = NULL, *least = &self->type[0];
    for (int i = 0; i < VIEW_TYPES_MAX; i++) {
        struct view_type *type = &self->type[i];
        type->weight -= type->weight / FADES;
        if (type->word[0] != '\0' && text_equal(type->word, word)) found = type;
        if (type->weight < least->weight) least = type;
    }
    if (found == NULL) {
        found = least;
        found->weight = 0;
        text_copy(found->word, sizeof found->word, word);
    }
    found->weight += MESSAGE_WEIGHT;
}

bool view_is_routine(const struct view *self, uint8_t from, const char *type, int64_t sent_us) {
    enum { MESSAGES = 24, SHARE = 3 };
    uint32_t weight = 0, all = 0;
    for (int i = 0; i < VIEW_TYPES_MAX; i++) {
        all += self->type[i].weight;
        if (text_equal(self->type[i].word, type)) weight = self->type[i].weight;
    }
    return from < self->nodes && all >= MESSAGES * MESSAGE_WEIGHT && weight >= all / SHARE &&
           sent_us > self->state->node[from].changed_us;
}

static void hear(struct view *self, const struct event *event) {
    if (event->kind == EVENT_SEND && !self->header.elect.system) weigh_type(self, event->word);
    if (event->kind == EVENT_ERROR) {
        text_copy(self->error, sizeof self->error, event->text);
        self->error_us = event->t_us;
    }
    if (event->node >= self->nodes) return;
    struct view_report *told = &self->reported[event->node];
    switch ((int)event->kind) {
    case EVENT_START:
        told->role[0] = told->why[0] = told->error[0] = '\0';
        told->follows_us = told->woken_us = told->error_us = TIME_PAST;
        return;
    case EVENT_ROLE:
        text_copy(told->role, sizeof told->role, event->word);
        text_copy(told->why, sizeof told->why, event->text);
        return;
    case EVENT_FOLLOW:
        if (self->state->node[event->node].follows != event->leader) told->follows_us = event->t_us;
        if (event->text[0] != '\0') text_copy(told->why, sizeof told->why, event->text);
        return;
    case EVENT_ALARM: told->woken_us = event->t_us; return;
    case EVENT_STORE:
        text_copy(told->stored, sizeof told->stored, event->text);
        told->stored_us = event->t_us;
        return;
    case EVENT_ERROR:
        text_copy(told->error, sizeof told->error, event->text);
        told->error_us = event->t_us;
        return;
    default: return;
    }
}

/* ---- what broke ------------------------------------------------------------------ */

static void note_violation(struct view *self, const struct event *event) {
    if (event->kind != EVENT_VIOLATION || event->property >= PROPERTY_COUNT) return;
    struct view_property *property = &self->property[event->property];
    if (property->first_us == TIME_PAST) {
        text_copy(property->detail, sizeof property->detail, event->text);
        property->first_us = event->t_us;
    }
    if (event->expected) return;
    property->unexpected++;
    self->violations++;
}

/* ---- messages that end without effect ------------------------------------------------- */

/* Not where a newer token took its place, or what it is for has been reached already. */
static bool is_end(const struct event *event) {
    const enum drop_reason reason = event->reason;
    return event->kind == EVENT_DROP && event->message != MESSAGE_HOPACK &&
           reason != DROP_SUPERSEDED && reason != DROP_OVERTAKEN && reason != DROP_UNANSWERED &&
           reason != DROP_NOT_FOLLOWER;
}

/* The message is still under way. */
static void note_end(struct view *self, const struct event *event) {
    const struct state_flight *flight = &self->arrived;
    if (event->kind != EVENT_DELIVER && !is_end(event)) return;
    for (int i = 0; i < self->state->flight_count; i++) {
        if (self->state->flight[i].id == event->id) flight = &self->state->flight[i];
    }
    if (flight->id != event->id || event->id == 0) return;
    if (event->kind == EVENT_DELIVER) self->arrived = *flight;
    else
        self->end[self->end_count++ % VIEW_ENDS_MAX] =
            (struct view_end){ .flight = *flight, .reason = event->reason };
}

int view_end_count(const struct view *self) {
    return (int)(self->end_count < VIEW_ENDS_MAX ? self->end_count : VIEW_ENDS_MAX);
}

const struct view_end *view_end_at(const struct view *self, int back) {
    REQUIRE(back >= 0 && back < view_end_count(self));
    return &self->end[(self->end_count - 1 - (uint32_t)back) % VIEW_ENDS_MAX];
}

void view_event(struct view *self, const struct event *event) {
    log_event(self, event);
    if (self->header.elect.programs) hear(self, event);
    note_end(self, event);
    note_violation(self, event);
    story_event(&self->story, self->state, event);
    side_clients_event(&self->clients, self->state, event);
}

bool view_any_travels(const struct view *self, int64_t now_us) {
    for (int i = 0; i < self->state->flight_count; i++) {
        const struct state_flight *flight = &self->state->flight[i];
        if (flight->message != MESSAGE_HOPACK && flight->due_us > now_us) return true;
    }
    return false;
}
