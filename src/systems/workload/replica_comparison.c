/* Compares replicas.  Nodes are read independently, so one that hangs delays only its own
 * result. */
#include "systems/workload/replica_comparison.h"

#include <stdio.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/workload/clients.h"

#define RETRY_MIN_US (300 * US_PER_MS)
#define RETRY_MAX_US (2 * US_PER_S)
#define STATUS_RETRY_MAX_US (500 * US_PER_MS) /* a status costs less than reading all data */

static struct event result_event(const struct replica_comparison *self, uint8_t node,
                                 enum comparison_result result, const char *reason) {
    struct event event;
    system_event_init(&event, self->clients->now_us, SYSTEM_EVENT_COMPARED, node);
    system_event(&event)->comparison_result = (uint8_t)result;
    text_copy(event.custom_text, sizeof event.custom_text, reason);
    return event;
}

/* ---- requests ---- */

void replica_comparison_request(struct replica_comparison *self) {
    self->is_active = true;
    self->requested_us = self->clients->now_us;
    self->matched = SET_EMPTY;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        self->nodes[node].since_us = self->requested_us;
        self->nodes[node].retry_us = 0;
    }
}

void replica_comparison_end_if_complete(struct replica_comparison *self, struct node_set nodes) {
    self->is_active &= !set_is_empty(set_minus(nodes, self->matched));
}

static void withdraw_match(struct replica_comparison *self, uint8_t node) {
    self->nodes[node].since_us = self->clients->now_us;
    if (!self->is_active || !set_has(self->matched, node))
        return;

    const struct event event = result_event(self, node, COMPARISON_PENDING, "");
    self->matched = set_without(self->matched, node);
    self->clients->sink->put(self->clients->sink, &event);
}

void replica_comparison_handle_role_change(struct replica_comparison *self, uint8_t node) {
    for (uint8_t other = 0; other < NODES_MAX; other++) {
        if (self->is_by_status)
            self->nodes[other].retry_us = 0;
        if (self->is_by_status || other == node)
            withdraw_match(self, other);
    }
}

void replica_comparison_handle_node_down(struct replica_comparison *self, uint8_t node) {
    self->reading = set_without(self->reading, node);
    self->finished = set_without(self->finished, node);
}

/* ---- reads ---- */

/* Returns true if the member's last read began after the request and in its current role. */
static bool has_current_read(const struct compared_node *member) {
    return member->read.begun_us > member->since_us;
}

static void begin_read(struct replica_comparison *self, uint8_t node) {
    struct clients *clients = self->clients;
    struct compared_node *member = &self->nodes[node];
    const size_t last_number = has_current_read(member) ? member->read.last_number : clients->count;

    member->read = (struct replica_read){ .begun_us = clients->now_us, .last_number = last_number };
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        member->read.in_flight[client] = clients->client[client].pending_number;
    for (size_t i = 0; i < clients->count; i++)
        clients->writes[i].stored_count[node] = 0;
    self->reading = set_with(self->reading, node);
}

static void fail_read(struct replica_read *read, const char *error) {
    read->result = COMPARISON_FAILED;
    text_copy(read->error, sizeof read->error, error);
}

void replica_comparison_handle_line(struct replica_comparison *self, uint8_t node,
                                    const char *line) {
    struct replica_read *read = &self->nodes[node].read;
    char word[24] = "", rest[2] = "";
    uint64_t number;
    const int word_count = sscanf(line, "%23s %1s", word, rest);
    if (word_count < 1 || read->result == COMPARISON_FAILED)
        return;

    if (word_count == 1 && text_equal(word, "in-sync")) {
        read->result = COMPARISON_IN_SYNC;
    } else if (word_count == 1 && text_equal(word, "no-data")) {
        read->result = COMPARISON_NO_DATA;
    } else if (word_count > 1 || !text_parse_uint(word, strlen(word), &number)) {
        struct text shown = text_local(61);
        text_append_redacted(&shown, line, strlen(line));
        fail_read(read,
                  text_temp("expected a number, `in-sync` or `no-data`, but got `%s`", shown.data));
    } else if (number > 0 && number <= self->clients->count) {
        uint8_t *counts = &self->clients->writes[number - 1].stored_count[node];
        *counts += *counts < UINT8_MAX;
    }
}

void replica_comparison_end_read(struct replica_comparison *self, uint8_t node, const char *error) {
    if (error != NULL)
        fail_read(&self->nodes[node].read, error);
    self->reading = set_without(self->reading, node);
    self->finished = set_with(self->finished, node);
}

/* ---- results ---- */

static bool was_in_flight(const struct replica_read *read, const struct clients *clients,
                          size_t number) {
    return read->in_flight[clients->writes[number - 1].client] == number;
}

static struct event compare(const struct replica_comparison *self, uint8_t node, uint8_t leader) {
    const struct replica_read *read = &self->nodes[node].read;
    struct event event = result_event(self, node, COMPARISON_EQUAL, "");
    struct system_event *fields = system_event(&event);

    for (size_t number = 1; number <= read->last_number; number++) {
        const uint8_t *counts = self->clients->writes[number - 1].stored_count;
        if (was_in_flight(read, self->clients, number))
            continue;

        fields->write_count += counts[leader];
        if (counts[node] < counts[leader])
            fields->missing_count += (uint32_t)(counts[leader] - counts[node]);
        else
            fields->extra_count += (uint32_t)(counts[node] - counts[leader]);
    }

    if (fields->missing_count > 0 || fields->extra_count > 0)
        fields->comparison_result = COMPARISON_DIFFERENT;
    return event;
}

/* Returns the leader that has most of the numbers in this read's range, or NODE_NONE if none has
 * been read since it began. */
static uint8_t reference_for(const struct replica_comparison *self, const struct replica_read *read,
                             struct node_set leaders) {
    uint8_t best = NODE_NONE;
    size_t best_count = 0;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct compared_node *leader = &self->nodes[node];
        if (!set_has(leaders, node) || !has_current_read(leader) ||
            leader->read.begun_us < read->begun_us || leader->read.result != COMPARISON_PENDING)
            continue;

        size_t count = 0;
        for (size_t number = 1; number <= read->last_number; number++)
            count += self->clients->writes[number - 1].stored_count[node] > 0 &&
                     !was_in_flight(read, self->clients, number);
        if (best == NODE_NONE || count > best_count) {
            best = node;
            best_count = count;
        }
    }

    return best;
}

static int64_t retry_delay_us(const struct replica_comparison *self,
                              const struct compared_node *member) {
    const int64_t now_us = self->clients->now_us;
    if (self->is_by_status)
        return time_min((now_us - member->since_us) / 8, STATUS_RETRY_MAX_US);
    return time_min(RETRY_MIN_US + (now_us - self->requested_us) / 8, RETRY_MAX_US);
}

/* Reports the result of a finished read, unless that is out of date. */
static void report(struct replica_comparison *self, uint8_t node, struct node_set leaders) {
    struct compared_node *member = &self->nodes[node];
    const struct replica_read *read = &member->read;
    const int64_t now_us = self->clients->now_us;
    if (read->begun_us <= self->requested_us)
        return;

    member->retry_us = now_us + retry_delay_us(self, member);
    struct event event = result_event(self, node, read->result, read->error);
    if (read->result == COMPARISON_PENDING && self->is_by_status) {
        event = result_event(self, node, COMPARISON_FAILED, "expected `in-sync` or `no-data`");
    } else if (read->result == COMPARISON_PENDING) {
        const uint8_t leader = reference_for(self, read, leaders);
        if (leader == NODE_NONE)
            return;
        event = compare(self, node, leader);
    }

    /* Two empty replicas prove nothing.  The next attempt includes newer writes. */
    const struct system_event *fields = system_event(&event);
    if (fields->comparison_result == COMPARISON_EQUAL && fields->write_count == 0) {
        event = result_event(self, node, COMPARISON_FAILED, "the leader's replica is empty");
        member->read.last_number = self->clients->count;
    }

    const bool matches = comparison_is_match(fields->comparison_result);
    if (matches && (!has_current_read(member) || set_has(self->matched, node)))
        return;

    text_copy(member->last_error, sizeof member->last_error, event.custom_text);
    self->matched = matches ? set_with(self->matched, node) : set_without(self->matched, node);
    self->clients->sink->put(self->clients->sink, &event);
}

static bool is_due(const struct replica_comparison *self, uint8_t node) {
    const struct clients *clients = self->clients;
    const int64_t since_us = time_max(self->nodes[node].since_us, self->leaderless_us);
    return !set_has(set_union(self->matched, self->reading), node) &&
           clients->now_us >= self->nodes[node].retry_us &&
           (self->is_by_status || clients->newest_invoked_us >= since_us ||
            clients->now_us >= since_us + COMPARISON_WRITE_WAIT_US);
}

struct node_set replica_comparison_step(struct replica_comparison *self, struct node_set readable,
                                        struct node_set leaders) {
    struct node_set next = SET_EMPTY;
    if (set_is_empty(leaders))
        self->leaderless_us = self->clients->now_us;
    if (!self->is_active || set_is_empty(leaders) ||
        !set_is_empty(set_intersect(leaders, self->reading)))
        return next;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(self->finished, node))
            report(self, node, leaders);
        if (set_has(readable, node) && is_due(self, node))
            next = set_union(set_with(next, node), leaders);
    }

    self->finished = SET_EMPTY;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(next, node))
            begin_read(self, node);
    }

    return next;
}
