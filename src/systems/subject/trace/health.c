/* Tracks the comparisons and server exits of each member, and combines them with its role. */
#include "systems/subject/trace/health.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/recovery.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"

enum { PERSISTENT_FAILURES = 3 };

const char *const health_method_names[HEALTH_METHOD_COUNT] = { "role", "local-read",
                                                               "replication-status" };

/* ---- events ---- */

static void on_compared(struct member_health *self, const struct event *event) {
    const struct system_event *payload = system_event(event);
    const enum comparison_result result = payload->comparison_result;
    const bool is_catching_up =
        result == COMPARISON_DIFFERENT && payload->missing_count < self->missing_writes;
    if (result == COMPARISON_PENDING || comparison_is_match(result) || is_catching_up)
        self->failure_count = 0;
    else if (self->failure_count++ == 0)
        self->failing_since_us = event->t_us;

    if (result == COMPARISON_EQUAL || result == COMPARISON_DIFFERENT)
        self->method = HEALTH_BY_LOCAL_READ;
    else if (comparison_is_match(result))
        self->method = result == COMPARISON_IN_SYNC ? HEALTH_BY_STATUS : HEALTH_BY_ROLE;

    self->result = result;
    self->leader_writes = payload->write_count;
    self->missing_writes = payload->missing_count;
    self->extra_writes = payload->extra_count;
    if (self->exit_count == 0)
        text_copy(self->reason, sizeof self->reason, event->custom_text);
}

static void on_server_exit(struct member_health *self, const struct event *event) {
    self->exit_count++;
    self->exit_status = system_event(event)->exit_status;
    text_copy(self->reason, sizeof self->reason, event->custom_text);
}

static void on_command(struct health *self, const struct event *event) {
    if (command_compares_members(&event->command))
        self->requested_us = event->t_us;

    /* Failures during a fault are irrelevant after its repair. */
    for (uint8_t node = 0; node < NODES_MAX && command_disturbs(&event->command); node++)
        self->member[node].failure_count = 0;
}

void health_handle_event(struct state *state, const struct event *event) {
    struct health *self = &system_state(state)->health;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (text_equal(state->node[node].role_name, ROLE_NAME_BACKOFF) &&
            set_has(state_running(state), node))
            self->last_backoff_us = event->t_us;
    }

    if (event->kind == EVENT_COMMAND)
        on_command(self, event);
    if (system_event_kind(event) == SYSTEM_EVENT_CLIENT_STUCK) {
        self->client_stuck_us = event->t_us;
        text_copy(self->client_error, sizeof self->client_error, event->custom_text);
    }
    if (event->node >= state->cluster.node_count)
        return;

    struct member_health *member = &self->member[event->node];
    if (system_event_kind(event) == SYSTEM_EVENT_COMPARED) {
        /* Comparisons fail while a member is joining, which can take arbitrarily long under load.
         * So such a failure does not increase the count. */
        const char *role = state->node[event->node].role_name;
        if (text_equal(role, ROLE_NAME_STARTING) || text_equal(role, "syncing"))
            member->failure_count -= member->failure_count > 0;

        on_compared(member, event);
        member->requested_us = self->requested_us;
    } else if (system_event_kind(event) == SYSTEM_EVENT_SERVER_EXIT) {
        on_server_exit(member, event);
    } else if (event->kind == EVENT_START ||
               (event->kind == EVENT_ROLE && !role_is_unresponsive(event->role_name) &&
                !text_equal(event->role_name, ROLE_NAME_EXITED))) {
        member->exit_count = 0;
    }
}

/* ---- queries ---- */

struct command health_compare_command(void) {
    return system_command_make(SYSTEM_COMMAND_COMPARE);
}

bool health_role_holds_data(const char *role) {
    return voter_status_from_role(VOTER_STATUS_FULL, role) == VOTER_STATUS_FULL ||
           text_equal(role, "learner") || text_equal(role, "observer");
}

const struct member_health *health_of(const struct state *state, uint8_t node) {
    return &system_state(state)->health.member[node];
}

static bool needs_comparison(const struct state *state, uint8_t node) {
    return system_state(state)->health.compares_data &&
           kinds_of_node(&state->voters.kinds, node) == KIND_MEMBER &&
           health_role_holds_data(state->node[node].role_name);
}

struct node_set health_unready_nodes(const struct state *state, struct node_set nodes,
                                     int64_t now_us) {
    struct node_set found = set_union(state->partly_down, state->partly_paused);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (recovery_unready_reason(state, node, now_us) != NULL)
            found = set_with(found, node);
    }

    return set_intersect(found, nodes);
}

struct node_set health_unhealthy_nodes(const struct state *state, struct node_set nodes,
                                       int64_t since_us, int64_t now_us) {
    struct node_set found = health_unready_nodes(state, nodes, now_us);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct member_health *member = health_of(state, node);
        const bool matches =
            comparison_is_match(member->result) && member->requested_us >= since_us;
        if (needs_comparison(state, node) && !matches)
            found = set_with(found, node);
    }

    return set_intersect(found, nodes);
}

static bool has_exited(const struct state *state, uint8_t id) {
    const struct state_node *node = &state->node[id];
    if (!node->live)
        return node->started && node->stop_cause == STOP_EXIT;
    return text_equal(node->role_name, ROLE_NAME_EXITED) || health_of(state, id)->exit_count > 1;
}

struct node_set health_exited_nodes(const struct state *state) {
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (has_exited(state, node))
            found = set_with(found, node);
    }

    return found;
}

struct node_set health_surviving_nodes(const struct state *state) {
    return set_minus(state_survivors(state), health_exited_nodes(state));
}

struct node_set health_broken_nodes(const struct state *state, int64_t now_us) {
    const int64_t served_us = time_min(system_state(state)->writes.last_us, now_us);
    struct node_set found = health_exited_nodes(state);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct member_health *member = health_of(state, node);
        if (member->failure_count >= PERSISTENT_FAILURES &&
            served_us >= time_plus(member->failing_since_us, HEALTH_PERSISTENT_US))
            found = set_with(found, node);
    }

    return found;
}

bool health_client_is_starved(const struct state *state, uint8_t client) {
    const struct client_writes *clients = system_state(state)->writes.client;
    const int64_t unserved_since_us = time_max(clients[client].last_us, state->disturbed_us);
    const struct node_set majority = state_main_component(state);
    for (uint8_t other = 0; other < CLIENTS_MAX; other++) {
        const int64_t from_us = time_max(unserved_since_us, clients[other].acked_since_us);
        if ((other == CLIENT_EXTERNAL || set_has(majority, other)) &&
            clients[other].last_us >= time_plus(from_us, HEALTH_PERSISTENT_US))
            return true;
    }

    return false;
}

bool health_client_is_stuck(const struct state *state) {
    const struct system_state *system = system_state(state);
    return system->health.client_stuck_us >
           time_max(system->writes.client[CLIENT_EXTERNAL].last_us, state->disturbed_us);
}

bool health_is_outage_certain(const struct state *state) {
    const struct node_set exited = health_exited_nodes(state);
    const struct node_set left = set_minus(state_running(state), exited);
    if (set_is_empty(left) || (!set_is_empty(exited) && !state_is_majority(state, left)))
        return true;
    return system_state(state)->writes.has_external_client &&
           (health_client_is_starved(state, CLIENT_EXTERNAL) || health_client_is_stuck(state));
}

bool health_is_any_client_served(const struct state *state, int64_t for_us, int64_t now_us) {
    const struct client_writes *clients = system_state(state)->writes.client;
    for (uint8_t i = 0; i < CLIENTS_MAX; i++) {
        if (clients[i].last_us + WRITES_LAG_US + WRITES_GAP_US >= now_us &&
            clients[i].last_us - clients[i].acked_since_us >= for_us)
            return true;
    }

    return false;
}

int64_t health_backoff_extension_us(const struct state *state, const struct trace_header *header,
                                    int64_t from_us) {
    const int64_t waited_us = time_minus(system_state(state)->health.last_backoff_us, from_us);
    if (system_setup(header)->configured_wait_timeout_us > 0 || waited_us <= 0)
        return 0;
    return time_min(waited_us, system_setup(header)->failover_backoff_us);
}

/* ---- descriptions ---- */

static void append_reason(const struct member_health *member, struct text *out) {
    if (member->reason[0] != '\0')
        text_appendf(out, ": %s", member->reason);
}

static void append_exit(const struct member_health *member, struct text *out) {
    text_appendf(out, " exited with status %u", member->exit_status);
    append_reason(member, out);
}

static void append_difference(const struct member_health *member, struct text *out) {
    if (member->missing_writes > 0)
        text_appendf(out, " is missing %s of the leader's %s write%s%s",
                     short_count(member->missing_writes).data,
                     short_count(member->leader_writes).data, plural(member->leader_writes),
                     member->extra_writes > 0 ? ", and" : "");
    if (member->extra_writes > 0)
        text_appendf(out, " has %s write%s that the leader does not have",
                     short_count(member->extra_writes).data, plural(member->extra_writes));
}

static void append_comparison(const struct member_health *member, struct text *out) {
    static const char *const phrases[COMPARISON_RESULT_COUNT] = {
        [COMPARISON_PENDING] = "must be compared with the leader again",
        [COMPARISON_IN_SYNC] = "is in sync, according to the system's replication status",
        [COMPARISON_NO_DATA] = "is not expected to hold the writes",
        [COMPARISON_FAILED] = "failed the replica check",
    };

    if (member->result == COMPARISON_EQUAL)
        text_appendf(out, " has the leader's %s write%s", short_count(member->leader_writes).data,
                     plural(member->leader_writes));
    else if (member->result == COMPARISON_DIFFERENT)
        append_difference(member, out);
    else
        text_appendf(out, " %s", phrases[member->result]);
    append_reason(member, out);
}

/* Appends which component is down or paused.  Returns false if both run. */
static bool append_component(const struct state *state, uint8_t node, struct text *out) {
    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        const enum component_status status = system_state(state)->node[node].component[i];
        if (status == COMPONENT_IS_RUNNING)
            continue;

        text_appendf(out, "'s %s is %s", component_name(i),
                     status == COMPONENT_IS_DOWN ? "down" : "paused");
        return true;
    }

    return false;
}

void health_describe(const struct state *state, uint8_t node, int64_t now_us, struct text *out) {
    const struct member_health *member = health_of(state, node);
    const char *unready = recovery_unready_reason(state, node, now_us);
    const bool is_running = set_has(state_running(state), node);

    text_append(out, node_name(node));
    if (is_running && has_exited(state, node) && member->exit_count > 0) {
        append_exit(member, out);
    } else if (is_running && has_exited(state, node)) {
        text_append(out, "'s server exited");
    } else if (append_component(state, node, out)) {
        return;
    } else if (unready != NULL) {
        text_appendf(out, " is %s", unready);
        if (is_running && member->failure_count > 0)
            append_reason(member, out);
    } else if (member->result == COMPARISON_DIFFERENT || member->result == COMPARISON_FAILED) {
        append_comparison(member, out);
    } else {
        text_append(out, "'s data has not been compared yet");
    }
}

void health_describe_stuck_client(const char *error, struct text *out) {
    text_append(out, "a fresh client was served, but the running external client was not");
    if (error[0] != '\0')
        text_appendf(out, "; its last error: %s", error);
}

void health_describe_method(const struct health *self, struct text *out) {
    bool used[HEALTH_METHOD_COUNT] = { false }, has_no_data = false;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        used[self->member[node].method] = true;
        has_no_data |= self->member[node].result == COMPARISON_NO_DATA;
    }

    if (used[HEALTH_BY_STATUS])
        text_append(out,
                    "members were checked by the system's replication status, not by their data");
    else if (self->requested_us > 0 && !used[HEALTH_BY_LOCAL_READ] &&
             (has_no_data || !self->compares_data))
        text_append(out, "members were checked by role only, not by their data");
}

void health_describe_event(const struct event *event, struct text *out) {
    struct member_health member = { .result = COMPARISON_PENDING };
    text_append(out, node_name(event->node));
    if (system_event_kind(event) == SYSTEM_EVENT_SERVER_EXIT) {
        on_server_exit(&member, event);
        append_exit(&member, out);
    } else {
        on_compared(&member, event);
        append_comparison(&member, out);
    }
}
