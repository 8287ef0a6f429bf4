/* Decides which members have to be healthy at the end of a run, and by when. */
#include "systems/subject/checker/member_checker.h"

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/violations.h"
#include "core/scenario/recovery.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "systems/subject/checker/shared_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

/* ---- member selection ---- */

static bool is_link_good(const struct state *state, uint8_t from, uint8_t to) {
    enum { HARMLESS_DELAY_DIVISOR = 20 };
    return state_link_is_reliable(state, from, to) &&
           state->delay_us[from][to] <=
               state->cluster.timers.vote_timeout_us / HARMLESS_DELAY_DIVISOR &&
           !packet_rules_exist_between(&system_state(state)->packet_rules, from, to);
}

static struct node_set connected_to(const struct state *state, uint8_t node,
                                    struct node_set among) {
    for (uint8_t peer = 0; peer < state->cluster.node_count; peer++) {
        if (peer != node && !(is_link_good(state, node, peer) && is_link_good(state, peer, node)))
            among = set_without(among, peer);
    }

    return among;
}

/* Returns the leader and the fault-free nodes connected to it.  Returns the empty set unless there
 * is a single leader and these nodes form a majority. */
static struct node_set leader_partition(const struct monitor *monitor, int64_t now_us) {
    const struct member_check *self = &system_monitor(monitor)->members;
    const struct state *state = &monitor->state;
    const struct node_set leaders = state_running_leaders(state, now_us);
    const struct node_set faulty = set_union(set_union(self->bad_disks, state->partly_paused),
                                             set_intersect(state->partly_down, self->left_down));
    const struct node_set intact = set_minus(state_running(state), faulty);
    if (state_leaders_conflict(state, leaders))
        return SET_EMPTY;

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct node_set side = connected_to(state, node, intact);
        if (set_has(set_intersect(leaders, intact), node) && state_is_majority(state, side))
            return side;
    }

    return SET_EMPTY;
}

/* A member may replicate through any other member, so it needs good links to all nodes in
 * `side`. */
static struct node_set members_to_check(const struct monitor *monitor, struct node_set side,
                                        int64_t now_us) {
    const struct member_check *self = &system_monitor(monitor)->members;
    const struct state *state = &monitor->state;
    struct node_set found = set_intersect(side, self->nodes);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const bool is_retired =
            set_has(self->retired, node) && recovery_unready_reason(state, node, now_us) != NULL;
        if (is_retired || !set_equal(connected_to(state, node, side), side))
            found = set_without(found, node);
    }

    return found;
}

/* An action may remove its target or stop a working node.  An action on a node that is already out
 * of service counts as a repair. */
static void on_action(struct member_check *self, const struct state *state,
                      const struct command *command) {
    self->retired = set_union(self->retired, command->target);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const bool is_in_service = recovery_unready_reason(state, node, state->now_us) == NULL &&
                                   !text_equal(state->node[node].role_name, "spare");
        if (set_has(command->nodes, node))
            self->retired =
                is_in_service ? set_with(self->retired, node) : set_without(self->retired, node);
    }
}

static void on_command(struct member_check *self, const struct state *state,
                       const struct command *command) {
    if (command->kind == COMMAND_DISK) {
        self->bad_disks = command_is_repair(command) ? set_minus(self->bad_disks, command->nodes)
                                                     : set_union(self->bad_disks, command->nodes);
    } else if (command_ends_component(command)) {
        self->left_down = set_union(self->left_down, command->nodes);
    } else if (command->kind == COMMAND_REVIVE) {
        self->left_down = set_minus(self->left_down, command->nodes);
    } else if (command_action(command) != NULL &&
               !text_equal(command_action(command), VERB_RESIGN)) {
        on_action(self, state, command);
    } else if (system_command_kind(command) == SYSTEM_COMMAND_CHECK_MEMBERS) {
        self->stage = MEMBER_CHECK_NEEDS_LEADER;
        self->nodes = command->nodes;
        self->requested_us = state->now_us;
    }
}

/* ---- the check ---- */

/* Updates the set of unhealthy members.  Returns false if there is no leader to compare with. */
static bool update_unhealthy(struct monitor *monitor, int64_t now_us) {
    struct member_check *self = &system_monitor(monitor)->members;
    const struct node_set side = leader_partition(monitor, now_us);
    if (set_is_empty(side))
        return false;

    if (self->stage == MEMBER_CHECK_NEEDS_LEADER)
        self->from_us = now_us;
    self->deadline_us =
        time_plus(time_plus(self->from_us, state_recovery_timeout_us(&monitor->state)),
                  health_backoff_extension_us(&monitor->state, &monitor->header, self->from_us));

    self->unhealthy = health_unhealthy_nodes(
        &monitor->state, members_to_check(monitor, side, now_us), self->requested_us, now_us);
    self->stage = set_is_empty(self->unhealthy) ? MEMBER_CHECK_DECIDED : MEMBER_CHECK_WAITING;
    return true;
}

void member_checker_handle_event(struct monitor *monitor, const struct event *event,
                                 enum property property) {
    struct member_check *self = &system_monitor(monitor)->members;
    (void)property;
    if (event->kind == EVENT_COMMAND)
        on_command(self, &monitor->state, &event->command);
    if (self->stage == MEMBER_CHECK_NEEDS_LEADER || self->stage == MEMBER_CHECK_WAITING)
        (void)update_unhealthy(monitor, event->t_us);
}

static void describe_unhealthy(const struct monitor *monitor, struct text *out) {
    const struct node_set unhealthy = system_monitor(monitor)->members.unhealthy;
    for (uint8_t node = 0; node < monitor->state.cluster.node_count; node++) {
        if (!set_has(unhealthy, node))
            continue;

        text_append(out, node == set_first(unhealthy) ? "" : "; ");
        health_describe(&monitor->state, node, monitor->state.now_us, out);
    }
}

void member_checker_check_deadlines(struct monitor *monitor, int64_t now_us) {
    struct member_check *self = &system_monitor(monitor)->members;
    const struct system_setup *setup = system_setup(&monitor->header);
    if (self->stage != MEMBER_CHECK_WAITING)
        return;

    /* A revived follower that reports no leader becomes ready without an event. */
    const bool has_leader = update_unhealthy(monitor, time_min(now_us, self->deadline_us));
    int64_t next_check_us = TIME_NEVER;
    (void)recovery_is_ready(&monitor->state, self->unhealthy, now_us, &next_check_us);
    (void)violations_check_deadline(&monitor->found, next_check_us);
    if (self->stage != MEMBER_CHECK_WAITING ||
        !violations_check_deadline(&monitor->found, self->deadline_us))
        return;

    if (!has_leader || (setup->is_failover_assumed && setup->configured_wait_timeout_us == 0)) {
        self->stage = MEMBER_CHECK_INCONCLUSIVE;
        return;
    }

    struct text text =
        violations_add_overdue(&monitor->found, self->deadline_us, PROPERTY_HEALTHY_MEMBERS,
                               "after %s, ", short_seconds(self->deadline_us - self->from_us).data);
    describe_unhealthy(monitor, &text);
    self->stage = MEMBER_CHECK_DECIDED;
}

struct timed_failure member_checker_timed_failure(const struct monitor *monitor) {
    const struct member_check *self = &system_monitor(monitor)->members;
    if (!set_is_empty(set_intersect(self->unhealthy,
                                    health_broken_nodes(&monitor->state, self->deadline_us))))
        return TIMED_FAILURE_CERTAIN;
    return timed_failure_from_limit(self->deadline_us - self->from_us, self->deadline_us,
                                    OVERDUE_UNTRACKED);
}

/* ---- end of the run ---- */

/* A run that has failed or given up does not wait for its members. */
static bool decides_verdict(const struct monitor *monitor) {
    return monitor->verdict.exit != EXIT_VIOLATED && monitor->gave_up_reason[0] == '\0';
}

int64_t member_checker_pending_until_us(const struct monitor *monitor) {
    const struct member_check *self = &system_monitor(monitor)->members;
    return self->stage == MEMBER_CHECK_WAITING && decides_verdict(monitor) ? self->deadline_us
                                                                           : TIME_DISTANT_PAST;
}

static bool is_undecided(const struct monitor *monitor) {
    const enum member_check_stage stage = system_monitor(monitor)->members.stage;
    return (stage == MEMBER_CHECK_WAITING || stage == MEMBER_CHECK_INCONCLUSIVE) &&
           decides_verdict(monitor);
}

void member_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out) {
    static const struct custom_unchecked_reason not_healthy = {
        .text = "the run ended before all members were healthy",
        .forbids_pass = true,
        .inconclusive_text =
            "a member was not healthy yet; --set wait-timeout=DUR sets the deadline",
    };
    if (!is_undecided(monitor) || (out->custom != NULL && out->custom->forbids_pass))
        return;

    /* Only one subject-specific reason can be stored, and this one decides the verdict. */
    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        if (out->reason[i] == UNCHECKED_CUSTOM)
            out->reason[i] = UNCHECKED_NONE;
    }

    out->reason[PROPERTY_HEALTHY_MEMBERS] = UNCHECKED_CUSTOM;
    out->custom = &not_healthy;
}

bool member_checker_describe_hint(const struct monitor *monitor, struct text *out) {
    if (!is_undecided(monitor))
        return false;

    describe_unhealthy(monitor, out);
    return true;
}
