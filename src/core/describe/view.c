/* Builds the view event by event.  self->state is always the state before the event. */
#include "core/describe/view.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/describe/incident.h"
#include "core/describe/subject_describe.h"
#include "core/describe/explanation_failover.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

void view_init(struct view *self, const struct trace_header *header, const struct state *state) {
    memset(self, 0, sizeof *self);
    self->header = *header;
    self->node_count = header->cluster.node_count;
    self->state = state;
    self->error_us = TIME_DISTANT_PAST;
    incident_init(&self->incident);
    for (int i = 0; i < PROPERTY_COUNT; i++)
        self->property[i].first_us = TIME_DISTANT_PAST;

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        struct view_report *report = &self->reported[i];
        report->leader_changed_us = TIME_DISTANT_PAST;
        report->last_alarm_us = TIME_DISTANT_PAST;
        report->stored_us = TIME_DISTANT_PAST;
        report->error_us = TIME_DISTANT_PAST;
        self->ring_position[i] = i;
    }

    /* An untrusted trace may name nodes that do not exist. */
    for (uint8_t i = 0; i < self->node_count; i++) {
        if (header->ring[i] < self->node_count)
            self->ring_position[header->ring[i]] = i;
    }
}

/* ---- the log ---- */

int view_log_count(const struct view *self) {
    return (int)(self->log_total < VIEW_LOG_MAX ? self->log_total : VIEW_LOG_MAX);
}

const struct view_line *view_log_at(const struct view *self, int age) {
    REQUIRE(age >= 0 && age < view_log_count(self));
    return &self->log[(self->log_total - 1 - (uint64_t)age) % VIEW_LOG_MAX];
}

/* Returns true if this event of the built-in election is logged.  Renewals and ordinary hops are
 * not; a first vote, a new leader or an ignored message is. */
static bool is_notable(const struct view *self, const struct event *event) {
    const struct state_node *node =
        event->node < self->node_count ? &self->state->node[event->node] : NULL;
    const struct event *last = self->log_total > 0 ? &view_log_at(self, 0)->event : event;

    switch (event->kind) {
    case EVENT_VOTE:
        /* A renewal is a vote for the same node and term, while the old vote is still valid. */
        return node == NULL || node->voted_for != event->leader || node->term != event->term ||
               node->vote_until_us < event->t_us;
    case EVENT_LEASE:
        return node == NULL || !node->has_led;
    case EVENT_FOLLOW: /* "B votes for A" already says that B follows A */
        if (last->kind == EVENT_VOTE && last->node == event->node &&
            last->leader == event->leader && last->term == event->term)
            return false;
        return node == NULL || node->follows != event->leader || node->follows_term != event->term;
    case EVENT_LEADER_WRITE:
        return event->write_number == 1;
    case EVENT_WRITE:
        /* Log only writes that were rejected for a stale fencing token. */
        return !event->accepted;
    case EVENT_MEMBERSHIP:
        /* The membership matters only if the quorum is based on it. */
        return self->header.cluster.policy == QUORUM_ACTIVE;
    case EVENT_DROP:
        return event->message != MESSAGE_ACKNOWLEDGEMENT && drop_table[event->drop_reason].arrived;
    case EVENT_SEND:
        /* Log only the direct requests that a node falls back to when the ring fails. */
        return event->direct && event->from == event->origin && event->duplicate_of == 0;
    case EVENT_DELIVER:
    case EVENT_BUSY:
        return false;
    case EVENT_CUSTOM:
        return (event->custom_info->traits & IS_ROUTINE) == 0;
    default:
        return true;
    }
}

/* Returns true if this event of a program is logged: a change, such as a new role, leader or lease,
 * or a message that is not routine. */
static bool is_notable_for_program(const struct view *self, const struct event *event) {
    if (event->node >= self->node_count)
        return (event_info_of(event)->traits & IS_ROUTINE) == 0;

    const struct state_node *node = &self->state->node[event->node];
    switch (event->kind) {
    case EVENT_ROLE:
        return event->explanation[0] != '\0' ||
               !text_equal(self->reported[event->node].role, event->role_name);
    case EVENT_LEASE:
        /* TIME_NEVER means leading without a lease, which the role already shows.  Renewals are not
         * logged, but giving up a lease and regaining one are. */
        return event->lease_until_us != TIME_NEVER &&
               (!node->has_led || state_reported_expired_lease(node) ||
                event->lease_until_us <= event->t_us);
    case EVENT_FOLLOW:
        /* Following itself is implied by the role, and following nobody is not shown. */
        return event->leader != event->node && event->leader < self->node_count &&
               event->leader != node->follows;
    case EVENT_SEND:
        return event->duplicate_of == 0 && !event->routine &&
               !view_is_routine_message(self, event->from, event->message_type, event->t_us);
    case EVENT_VOTERS:
        /* Do not log a node that merely adopts the others' list of voters. */
        return !set_is_empty(event->voters) &&
               (!set_equal(event->voters, state_voters(self->state)) ||
                !set_is_empty(event->next_voters));
    case EVENT_DROP:
        return false;
    default:
        return (event_info_of(event)->traits & IS_ROUTINE) == 0;
    }
}

/* Returns true if the event repeats this log line.  Repetitions by programs may differ in their
 * terms. */
static bool repeats_line(const struct view_line *line, const struct event *event, bool is_program) {
    const struct event *logged = &line->event;
    if (event_info_of(logged) != event_info_of(event) || logged->node != event->node)
        return false;
    if (!is_program && logged->term != event->term)
        return false;

    switch (logged->kind) {
    case EVENT_PRE_VOTE:
    case EVENT_STORE:
        return true;
    case EVENT_SKIP:
        return logged->skipped == event->skipped;
    case EVENT_ROLE:
        return is_program && text_equal(logged->role_name, event->role_name);
    case EVENT_FOLLOW:
        return is_program && logged->leader == event->leader;
    case EVENT_SEND:
        if (!is_program)
            return logged->message == event->message;
        /* The same broadcast to one more node, or a later broadcast to a previous receiver. */
        return text_equal(logged->message_type, event->message_type) &&
               (event->t_us == logged->t_us || set_has(line->to, event->to));
    case EVENT_DROP:
        return logged->drop_reason == event->drop_reason && logged->message == event->message &&
               logged->origin == event->origin && logged->from == event->from &&
               logged->to == event->to;
    default:
        return false;
    }
}

/* Adds the event to the log if it is notable.  Repetitions, such as the retries of a candidate
 * without a quorum, are counted in one line, and so is a broadcast. */
static void log_event(struct view *self, const struct event *event) {
    const bool is_program = self->header.subject->runs_command;
    if (!(is_program ? is_notable_for_program(self, event) : is_notable(self, event)))
        return;

    /* Search the recent lines, since the repetitions of several nodes interleave.  The limit is
     * arbitrary: beyond it a repetition just gets a new line. */
    for (int age = 0; age < view_log_count(self) && age < 24; age++) {
        struct view_line *line = &self->log[view_log_at(self, age) - self->log];
        const struct event *old = &line->event;

        /* For programs, stop at a line that changes the situation: an event without a node, such as
         * a command, or a new leader. */
        if (is_program && (old->node >= self->node_count ||
                           (old->kind == EVENT_ROLE && old->role == ROLE_LEADER)))
            break;
        if (!repeats_line(line, event, is_program))
            continue;

        /* Within one instant, messages and all events of a program count only once; a program's
         * message then just adds its receiver. */
        if (event->t_us > line->last_us || (!is_program && event->kind != EVENT_SEND))
            line->repeat_count++;
        else if (is_program && event->kind == EVENT_SEND)
            line->to = set_with(line->to, event->to);
        line->last_us = event->t_us;
        return;
    }

    self->log[self->log_total++ % VIEW_LOG_MAX] = (struct view_line){
        .event = *event,
        .last_us = event->t_us,
        .repeat_count = 1,
        .to = is_program && event->kind == EVENT_SEND ? set_of(event->to) : SET_EMPTY,
    };
}

/* ---- programs ---- */

enum { MESSAGE_WEIGHT = 4096 }; /* of one new message; large, so that it can decay in integers */

/* Counts a message type in an exponential moving average.  A new type replaces the rarest one. */
static void count_message_type(struct view *self, const char *name) {
    enum { DECAY = 64 };
    struct view_message_type *found = NULL, *least = self->message_types;
    for (struct view_message_type *type = self->message_types;
         type < self->message_types + VIEW_TYPES_MAX; type++) {
        type->weight -= type->weight / DECAY;
        if (type->name[0] != '\0' && text_equal(type->name, name))
            found = type;
        if (type->weight < least->weight)
            least = type;
    }

    if (found == NULL) {
        found = least;
        found->weight = 0;
        text_copy(found->name, sizeof found->name, name);
    }

    found->weight += MESSAGE_WEIGHT;
}

bool view_is_routine_message(const struct view *self, uint8_t from, const char *type,
                             int64_t sent_us) {
    enum { MESSAGES_MIN = 24, SHARE = 3 };
    uint32_t weight = 0, all = 0;
    for (int i = 0; i < VIEW_TYPES_MAX; i++) {
        all += self->message_types[i].weight;
        if (text_equal(self->message_types[i].name, type))
            weight = self->message_types[i].weight;
    }

    return from < self->node_count && all >= MESSAGES_MIN * MESSAGE_WEIGHT &&
           weight >= all / SHARE && sent_us > self->state->node[from].changed_us;
}

/* A program starts each incarnation as a follower, and the trace records only changes. */
static const char *current_role(const struct view *self, const struct view_report *report) {
    const bool is_implied = report->role[0] == '\0' && self->state->subject->speaks_node_protocol;
    return is_implied ? role_names[ROLE_FOLLOWER] : report->role;
}

/* Records what a program reports with this event.  A restart clears all but the stored value. */
static void record_report(struct view *self, const struct event *event) {
    struct view_report *report = &self->reported[event->node];
    switch (event->kind) {
    case EVENT_START:
        report->error[0] = '\0';
        report->role[0] = '\0';
        report->reason[0] = '\0';
        report->role_since_us = event->t_us;
        report->leader_changed_us = TIME_DISTANT_PAST;
        report->last_alarm_us = TIME_DISTANT_PAST;
        report->error_us = TIME_DISTANT_PAST;
        if (self->state->node[event->node].is_wiped) {
            report->stored[0] = '\0';
            report->stored_us = TIME_DISTANT_PAST;
        }
        break;
    case EVENT_ROLE:
        if (!text_equal(current_role(self, report), event->role_name))
            report->role_since_us = event->t_us;
        text_copy(report->role, sizeof report->role, event->role_name);
        text_copy(report->reason, sizeof report->reason, event->explanation);
        break;
    case EVENT_FOLLOW:
        if (self->state->node[event->node].follows != event->leader)
            report->leader_changed_us = event->t_us;
        if (event->explanation[0] != '\0')
            text_copy(report->reason, sizeof report->reason, event->explanation);
        break;
    case EVENT_LEASE: /* a node that leads follows nobody */
        if (self->state->node[event->node].follows != NODE_NONE)
            report->leader_changed_us = event->t_us;
        break;
    case EVENT_ALARM:
        report->last_alarm_us = event->t_us;
        break;
    case EVENT_STORE:
        text_copy(report->stored, sizeof report->stored, event->stored_value);
        report->stored_us = event->t_us;
        break;
    case EVENT_ERROR:
        text_copy(report->error, sizeof report->error, event->detail);
        report->error_us = event->t_us;
        report->error_is_exit = event->has_ended;
        break;
    default:
        break;
    }
}

/* ---- messages ---- */

bool view_has_message_in_flight(const struct view *self, int64_t now_us) {
    for (int i = 0; i < self->state->in_flight_count; i++) {
        const struct state_message *in_flight = &self->state->in_flight[i];
        if (in_flight->message != MESSAGE_ACKNOWLEDGEMENT && in_flight->due_us > now_us)
            return true;
    }
    return false;
}

/* Records dropped messages for display, except superseded and redundant ones.  A message that is
 * delivered and then ignored is no longer in flight at its EVENT_DROP, so the last delivery is
 * saved. */
static void record_arrival(struct view *self, const struct event *event) {
    const enum drop_reason reason = event->drop_reason;
    /* last_delivered may be another message, and has id 0 until the first delivery. */
    const struct state_message *in_flight = state_find_message(self->state, event->id);
    if (in_flight == NULL)
        in_flight = &self->last_delivered;
    if (in_flight->id != event->id || event->id == 0)
        return;

    if (event->kind == EVENT_DELIVER) {
        self->last_delivered = *in_flight;
    } else if (event->message != MESSAGE_ACKNOWLEDGEMENT && reason != DROP_SUPERSEDED &&
               reason != DROP_OVERTAKEN && reason != DROP_UNANSWERED &&
               reason != DROP_NOT_FOLLOWER) {
        if (self->drop_count == VIEW_DROPS_MAX)
            memmove(self->drops, self->drops + 1,
                    (size_t)--self->drop_count * sizeof self->drops[0]);
        self->drops[self->drop_count++] = (struct view_drop){ *in_flight, reason };
    }
}

/* ---- simulated clients ---- */

/* Returns the leader that could commit a write on this side with this event, or NODE_NONE.  A
 * leader with leases commits when it gets one, from a quorum of this side if votes are known.  A
 * leader without leases commits whenever the state says that it can. */
static uint8_t find_committer(const struct state *before, const struct event *event,
                              struct node_set side) {
    if (event->kind == EVENT_LEASE && event->lease_until_us != TIME_NEVER) {
        const bool enough = !before->subject->has_known_rules ||
                            state_is_quorum(before, set_intersect(event->votes, side));
        const bool is_valid = event->lease_until_us > event->t_us;
        return enough && is_valid && set_has(side, event->node) ? event->node : NODE_NONE;
    }

    const uint8_t committer = set_first(set_intersect(before->availability.serving, side));
    return committer != NODE_NONE && before->node[committer].lease_until_us == TIME_NEVER
               ? committer
               : NODE_NONE;
}

static void update_clients(struct side_clients *self, const struct state *before,
                           const struct event *event) {
    const bool both =
        self->client[0].write == SIDE_ACKNOWLEDGED && self->client[1].write == SIDE_ACKNOWLEDGED;
    for (struct side_client *client = self->client; client < self->client + SIDE_CLIENTS;
         client++) {
        if (self->is_partitioned && client->write == SIDE_UNACKNOWLEDGED) {
            client->leader = find_committer(before, event, client->side);
            if (client->leader != NODE_NONE)
                client->write = SIDE_ACKNOWLEDGED;
        } else if (!self->is_partitioned && client->write == SIDE_ACKNOWLEDGED) {
            /* Once all follow one leader, its data wins. */
            const uint8_t leader =
                state_agreed_leader(before, set_all(before->cluster.node_count), before->now_us);
            if (leader == NODE_NONE)
                continue;
            client->write = both && !set_has(client->side, leader) ? SIDE_LOST : SIDE_PRESERVED;
        }
    }

    if (event->kind != EVENT_COMMAND)
        return;

    struct cuts cuts = before->cuts;
    struct node_set side[NODES_MAX];
    const bool was_cut = self->is_partitioned;
    if (!cuts_apply(&cuts, &event->command))
        return;

    self->is_partitioned = cuts_split_into_groups(&cuts, side) > 1;
    if (!self->is_partitioned)
        return;
    /* The same two sides keep their clients.  Of more than two, only the first two have any. */
    if (was_cut && set_equal(side[0], self->client[0].side) &&
        set_equal(side[1], self->client[1].side))
        return;

    for (int i = 0; i < SIDE_CLIENTS; i++) {
        self->client[i] = (struct side_client){ side[i], SIDE_UNACKNOWLEDGED, NODE_NONE };
    }
}

void view_handle_event(struct view *self, const struct event *event) {
    const struct subject *subject = self->header.subject;
    log_event(self, event);
    incident_handle_event(&self->incident, self->state, event);
    last_election_update(&self->last_election, &self->incident, self->state);
    if (!subject->runs_in_real_time)
        update_clients(&self->clients, self->state, event);
    if (subject->reports_roles && event->node < self->node_count)
        record_report(self, event);
    if (subject_describe_of(subject)->on_view_event != NULL)
        subject_describe_of(subject)->on_view_event(self, event);

    if (event->kind == EVENT_SEND && subject->speaks_node_protocol) {
        count_message_type(self, event->message_type);
    } else if (event->kind == EVENT_DELIVER || event->kind == EVENT_DROP) {
        record_arrival(self, event);
    } else if (event->kind == EVENT_ERROR && subject->runs_command) {
        text_copy(self->error, sizeof self->error, event->detail);
        self->error_us = event->t_us;
    } else if (event->kind == EVENT_VIOLATION && event->property < PROPERTY_COUNT) {
        /* An expected violation is not counted, but may still be recorded as the first. */
        struct view_property *property = &self->property[event->property];
        property->unexpected += !event->expected;
        self->unexpected_violations += !event->expected;
        if (property->first_us != TIME_DISTANT_PAST)
            return;

        text_copy(property->detail, sizeof property->detail, event->detail);
        property->first_us = event_violation_start_us(event);
    }
}
