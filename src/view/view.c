/* The view: the log, what programs reported, dropped messages, violations and the two clients. */
#include "view/view.h"

#include <string.h>

#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/quorum.h"
#include "election/reasons.h"
#include "trace/cuts.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "view/story.h"

void view_init(struct view *self, const struct trace_header *header, const struct state *state) {
    memset(self, 0, sizeof *self);
    self->header = *header;
    self->nodes = header->elect.nodes;
    self->state = state;
    self->error_us = TIME_PAST;
    story_init(&self->story);
    for (int i = 0; i < PROPERTY_COUNT; i++)
        self->property[i].first_us = TIME_PAST;

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        struct view_report *report = &self->reported[i];
        report->follows_us = report->woken_us = report->stored_us = report->error_us = TIME_PAST;
        self->place[i] = i;
    }

    for (uint8_t i = 0; i < self->nodes; i++) {
        if (header->ring[i] < self->nodes)
            self->place[header->ring[i]] = i;
    }
}

/* ---- the log ---- */

int view_log_count(const struct view *self) {
    return (int)(self->notable_count < VIEW_NOTABLE_MAX ? self->notable_count : VIEW_NOTABLE_MAX);
}

const struct view_line *view_log_at(const struct view *self, int back) {
    REQUIRE(back >= 0 && back < view_log_count(self));
    return &self->notable[(self->notable_count - 1 - (uint64_t)back) % VIEW_NOTABLE_MAX];
}

/* For the built-in election: is it more than a renewal or a hop? */
static bool is_notable(const struct view *self, const struct event *event) {
    const struct state_node *node =
        event->node < self->nodes ? &self->state->node[event->node] : NULL;
    const struct event *last = self->notable_count > 0 ? &view_log_at(self, 0)->event : event;

    switch (event->kind) {
    case EVENT_VOTE:
        return node == NULL || node->voted != event->leader || node->term != event->term ||
               node->promise_us < event->t_us;
    case EVENT_LEASE:
        return node == NULL || !node->led;
    case EVENT_FOLLOW: /* "B votes for A" already says that B follows A */
        if (last->kind == EVENT_VOTE && last->node == event->node &&
            last->leader == event->leader && last->term == event->term)
            return false;
        return node == NULL || node->follows != event->leader || node->follows_term != event->term;
    case EVENT_LEADER_WRITE:
        return event->write_number == 1;
    case EVENT_WRITE:
        return !event->accepted;
    case EVENT_MEMBERSHIP:
        return self->header.elect.policy == QUORUM_ACTIVE;
    case EVENT_DROP:
        return event->message != MESSAGE_HOPACK && drop_table[event->reason].arrived;
    case EVENT_SEND:
        return event->direct && event->from == event->origin && event->copy_of == 0;
    case EVENT_DELIVER:
        return false;
    default:
        return true;
    }
}

/* For a program: is it news, or a message that is not routine? */
static bool is_news(const struct view *self, const struct event *event) {
    if (event->node >= self->nodes)
        return true;

    const struct state_node *node = &self->state->node[event->node];
    switch (event->kind) {
    case EVENT_ROLE:
        return event->explanation[0] != '\0' ||
               !text_equal(self->reported[event->node].role, event->role_name);
    case EVENT_LEASE:
        return event->lease_until_us != TIME_NEVER && !node->led;
    case EVENT_FOLLOW:
        return event->leader != event->node && event->leader < self->nodes &&
               event->leader != node->follows;
    case EVENT_SEND:
        return event->copy_of == 0 && !event->routine &&
               !view_is_routine(self, event->from, event->message_type, event->t_us);
    case EVENT_DROP:
        return false;
    default:
        return (event_info[event->kind].traits & IS_ROUTINE) == 0;
    }
}

static bool repeats(const struct view_line *line, const struct event *b, bool programs) {
    const struct event *a = &line->event;
    if (a->kind != b->kind || a->node != b->node)
        return false;
    if (a->kind == EVENT_LOG) {
        return a->logged.what == b->logged.what && a->other_member == b->other_member &&
               a->term == b->term && a->logged.watcher == b->logged.watcher &&
               text_equal(a->topic, b->topic);
    }

    if (!programs && a->term != b->term)
        return false;

    switch (a->kind) {
    case EVENT_PRE_VOTE:
    case EVENT_STORE:
        return true;
    case EVENT_SKIP:
        return a->skipped == b->skipped;
    case EVENT_ROLE:
        return programs && text_equal(a->role_name, b->role_name);
    case EVENT_FOLLOW:
        return programs && a->leader == b->leader;
    case EVENT_SEND:
        if (!programs)
            return a->message == b->message;
        return text_equal(a->message_type, b->message_type) &&
               (b->t_us == line->last_us || set_has(line->to, b->to));
    case EVENT_DROP:
        return a->reason == b->reason && a->message == b->message && a->origin == b->origin &&
               a->from == b->from && a->to == b->to;
    default:
        return false;
    }
}

/* A candidate without a quorum stands again and again.  One line counts such repetitions, so that
 * nothing worth reading scrolls away.  What is sent to several nodes at once is one line, too. */
static void log_event(struct view *self, const struct event *event) {
    const bool logs = subject_info[self->header.subject].has_log_events,
               programs = subject_info[self->header.subject].runs_command;
    if (logs && logged_weight(event) == WEIGHT_NONE)
        return;
    if (!logs && !(programs ? is_news(self, event) : is_notable(self, event)))
        return;

    for (int back = 0; back < view_log_count(self) && back < (logs ? 8 : 24); back++) {
        struct view_line *line = &self->notable[view_log_at(self, back) - self->notable];
        const struct event *old = &line->event;

        /* Do not look back past a line that changes the situation. */
        if (logs && logged_weight(old) > WEIGHT_DETAIL)
            break;
        if (programs &&
            (old->node >= self->nodes || (old->kind == EVENT_ROLE && old->role == ROLE_LEADER)))
            break;
        if (!repeats(line, event, programs))
            continue;

        if (event->t_us > line->last_us || (!programs && event->kind != EVENT_SEND))
            line->times++;
        else if (programs && event->kind == EVENT_SEND)
            line->to = set_with(line->to, event->to);
        line->last_us = event->t_us;
        return;
    }

    self->notable[self->notable_count++ % VIEW_NOTABLE_MAX] = (struct view_line){
        .event = *event,
        .last_us = event->t_us,
        .times = 1,
        .to = programs && event->kind == EVENT_SEND ? set_of(event->to) : SET_EMPTY,
    };
}

/* ---- programs ---- */

enum { MESSAGE_WEIGHT = 4096 };

/* Each message makes all earlier ones count a little less. */
static void weigh_type(struct view *self, const char *word) {
    enum { DECAY = 64 };
    struct view_type *found = NULL, *least = self->type;
    for (struct view_type *type = self->type; type < self->type + VIEW_TYPES_MAX; type++) {
        type->weight -= type->weight / DECAY;
        if (type->word[0] != '\0' && text_equal(type->word, word))
            found = type;
        if (type->weight < least->weight)
            least = type;
    }

    if (found == NULL) {
        found = least;
        found->weight = 0;
        text_copy(found->word, sizeof found->word, word);
    }

    found->weight += MESSAGE_WEIGHT;
}

bool view_is_routine(const struct view *self, uint8_t from, const char *type, int64_t sent_us) {
    enum { MESSAGES_MIN = 24, SHARE = 3 };
    uint32_t weight = 0, all = 0;
    for (int i = 0; i < VIEW_TYPES_MAX; i++) {
        all += self->type[i].weight;
        if (text_equal(self->type[i].word, type))
            weight = self->type[i].weight;
    }

    return from < self->nodes && all >= MESSAGES_MIN * MESSAGE_WEIGHT && weight >= all / SHARE &&
           sent_us > self->state->node[from].changed_us;
}

static void note_report(struct view *self, const struct event *event) {
    struct view_report *report = &self->reported[event->node];
    switch (event->kind) {
    case EVENT_START:
        report->role[0] = report->why[0] = report->error[0] = '\0';
        report->follows_us = report->woken_us = report->error_us = TIME_PAST;
        break;
    case EVENT_ROLE:
        text_copy(report->role, sizeof report->role, event->role_name);
        text_copy(report->why, sizeof report->why, event->explanation);
        break;
    case EVENT_FOLLOW:
        if (self->state->node[event->node].follows != event->leader)
            report->follows_us = event->t_us;
        if (event->explanation[0] != '\0')
            text_copy(report->why, sizeof report->why, event->explanation);
        break;
    case EVENT_ALARM:
        report->woken_us = event->t_us;
        break;
    case EVENT_STORE:
        text_copy(report->stored, sizeof report->stored, event->stored_value);
        report->stored_us = event->t_us;
        break;
    case EVENT_ERROR:
        text_copy(report->error, sizeof report->error, event->detail);
        report->error_us = event->t_us;
        break;
    default:
        break;
    }
}

/* ---- messages ---- */

bool view_any_travels(const struct view *self, int64_t now_us) {
    for (int i = 0; i < self->state->flight_count; i++) {
        const struct state_flight *flight = &self->state->flight[i];
        if (flight->message != MESSAGE_HOPACK && flight->due_us > now_us)
            return true;
    }
    return false;
}

/* Keeps dropped tokens, except those that were replaced or had already done their job. */
static void note_arrival(struct view *self, const struct event *event) {
    const enum drop_reason reason = event->reason;
    const struct state_flight *flight = state_flight(self->state, event->id);
    if (flight == NULL)
        flight = &self->arrived;
    if (flight->id != event->id || event->id == 0)
        return;

    if (event->kind == EVENT_DELIVER) {
        self->arrived = *flight;
    } else if (event->message != MESSAGE_HOPACK && reason != DROP_SUPERSEDED &&
               reason != DROP_OVERTAKEN && reason != DROP_UNANSWERED &&
               reason != DROP_NOT_FOLLOWER) {
        if (self->end_count == VIEW_ENDS_MAX)
            memmove(self->end, self->end + 1, (size_t)--self->end_count * sizeof self->end[0]);
        self->end[self->end_count++] = (struct view_end){ *flight, reason };
    }
}

/* ---- the clients on the two sides of a cut ---- */

/* The leader that commits on this side with this event, or NODE_NONE. */
static uint8_t find_committer(const struct state *before, const struct event *event,
                              struct node_set side) {
    if (event->kind == EVENT_LEASE && event->lease_until_us != TIME_NEVER) {
        const bool enough = !subject_info[before->subject].has_known_quorum ||
                            state_is_quorum(before, set_and(event->votes, side));
        return enough && set_has(side, event->node) ? event->node : NODE_NONE;
    }

    const uint8_t able = set_first(set_and(before->availability.able, side));
    return able != NODE_NONE && before->node[able].lease_us == TIME_NEVER ? able : NODE_NONE;
}

static void update_clients(struct side_clients *self, const struct state *before,
                           const struct event *event) {
    const bool both =
        self->client[0].write == SIDE_ACKNOWLEDGED && self->client[1].write == SIDE_ACKNOWLEDGED;
    for (struct side_client *client = self->client; client < self->client + SIDE_CLIENTS;
         client++) {
        if (self->cut && client->write == SIDE_UNACKNOWLEDGED) {
            client->leader = find_committer(before, event, client->side);
            if (client->leader != NODE_NONE)
                client->write = SIDE_ACKNOWLEDGED;
        } else if (!self->cut && client->write == SIDE_ACKNOWLEDGED) {
            /* Once all follow one leader, its data wins. */
            const uint8_t leader =
                state_agreed(before, set_all(before->elect.nodes), before->now_us);
            if (leader == NODE_NONE)
                continue;
            client->write = both && !set_has(client->side, leader) ? SIDE_LOST : SIDE_KEPT;
        }
    }

    if (event->kind != EVENT_COMMAND)
        return;

    /* New sides have new clients. */
    struct cuts cuts = before->cuts;
    struct node_set side[NODES_MAX];
    const bool was_cut = self->cut;
    if (!cuts_command(&cuts, &event->command))
        return;

    self->cut = cuts_sides(&cuts, side) > 1;
    if (!self->cut)
        return;
    if (was_cut && set_equal(side[0], self->client[0].side) &&
        set_equal(side[1], self->client[1].side))
        return;

    for (int i = 0; i < SIDE_CLIENTS; i++) {
        self->client[i] = (struct side_client){ side[i], SIDE_UNACKNOWLEDGED, NODE_NONE };
    }
}

void view_event(struct view *self, const struct event *event) {
    const struct subject_info *subject = &subject_info[self->header.subject];
    log_event(self, event);
    story_event(&self->story, self->state, event);
    if (subject->can_be_simulated)
        update_clients(&self->clients, self->state, event);
    if (subject->reports_roles && event->node < self->nodes)
        note_report(self, event);

    if (event->kind == EVENT_SEND && subject->speaks_node_protocol) {
        weigh_type(self, event->message_type);
    } else if (event->kind == EVENT_DELIVER || event->kind == EVENT_DROP) {
        note_arrival(self, event);
    } else if (event->kind == EVENT_ERROR && subject->runs_command) {
        text_copy(self->error, sizeof self->error, event->detail);
        self->error_us = event->t_us;
    } else if (event->kind == EVENT_VIOLATION && event->property < PROPERTY_COUNT) {
        struct view_property *property = &self->property[event->property];
        property->unexpected += !event->expected;
        self->violations += !event->expected;
        if (property->first_us != TIME_PAST)
            return;

        text_copy(property->detail, sizeof property->detail, event->detail);
        property->first_us = event->t_us;
    }
}
