/* Applies the events of a real system or service to its part of the state. */
#include "systems/subject/trace/system_state.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/availability.h"
#include "core/trace/cuts.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/subject_trace.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/header_fields.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/log_search.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_summary.h"
#include "systems/subject/trace/writes.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/procedures.h"
#include "core/trace/leaders.h"

/* ---- events ---- */

static void init_system(struct state *state, const struct trace_header *header) {
    struct system_state *system = system_state(state);
    system->has_clients = system_setup(header)->has_clients;
    system->has_manager = system_setup(header)->component[COMPONENT_MANAGER][0] != '\0';
    system->has_store = system_setup(header)->store_node_count > 0;
    system->has_work = system->has_store || programs_print_work(&header->programs);
    system->has_roles_by_work = system->has_store || system_setup(header)->has_roles_by_work;
    system->system_nodes = header_system_nodes(header);
    system->client_nodes = header_client_nodes(header);
    text_copy(system->leader_role_name, sizeof system->leader_role_name,
              header_leader_role_name(header));
    system->detector = system_setup(header)->detector;
    system->configured_wait_timeout_us = system_setup(header)->configured_wait_timeout_us;
    system->declared_failover_us = system_setup(header)->declared_failover_us;
    failovers_init(&system->store.failovers, header_is_multi_primary(header));

    system->writes = (struct writes){
        .is_multi_primary = header_is_multi_primary(header),
        .stores_nothing = system_setup(header)->stores_nothing,
        .has_external_client = system_setup(header)->has_external_client,
        .ready_us = TIME_NEVER,
        .read_requested_us = TIME_NEVER,
        .read_back_until_us = TIME_DISTANT_PAST,
    };
    system->health.compares_data = system_setup(header)->compares_members;
    procedures_init(&system->procedures, header);
    app_init(state, header);
    work_init(&system->work, header);
    jobs_init(&system->jobs, header);

    /* The store nodes are known before they report their roles. */
    for (uint8_t i = 0; i < header->cluster.node_count; i++) {
        if (set_has(header_store_nodes(header), i))
            voters_set_role(&state->voters, i, "store");
    }
}

static void on_command(struct state *state, const struct command *command) {
    struct system_state *system = system_state(state);
    for (uint8_t i = 0; i < state->cluster.node_count && command->kind == COMMAND_REVIVE; i++)
        system->node[i].is_powered_on_by_peer &= !set_has(command->nodes, i);

    (void)packet_rules_apply_command(&system->packet_rules, command);
    (void)addresses_apply_command(&system->addresses, command);
    state->obstructed =
        set_union(packet_rules_nodes(&system->packet_rules), system->addresses.unresolved);
    system->had_firewall_rule |= system_command_kind(command) == SYSTEM_COMMAND_BLOCK;

    if (command_replaces_disk(command->kind) && system->has_store &&
        !set_is_empty(set_intersect(command->nodes, system->system_nodes)))
        system->tokens.wiped_us = state->now_us;
    if (system_command_kind(command) == SYSTEM_COMMAND_SEARCH_LOG)
        log_search_begin(&system->log_search, command);
}

/* A running node counts as fenced only at the STOP event that follows. */
static void on_fence(struct state_node *node, struct system_node_state *system_node,
                     const struct system_event *fence) {
    system_node->is_powered_on_by_peer = fence->fence_action != FENCE_OFF;
    if (fence->fence_action == FENCE_ON)
        return;

    if (node->live)
        node->stop_cause = STOP_BY_PEER;
    else
        system_node->fence_count++;
}

static struct node_set nodes_with_component_status(const struct state *state,
                                                   enum component_status status) {
    struct node_set found = SET_EMPTY;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const uint8_t *component = system_state(state)->node[i].component;
        if (component[COMPONENT_MANAGER] == status || component[COMPONENT_SERVER] == status)
            found = set_with(found, i);
    }

    return set_intersect(found, state_live(state));
}

static void on_node(struct state *state, const struct event *event) {
    struct state_node *node = &state->node[event->node];
    struct system_node_state *system_node = &system_state(state)->node[event->node];
    const struct system_event *payload = system_event(event);
    const enum system_event_kind kind = system_event_kind(event);

    struct addresses *addresses = &system_state(state)->addresses;
    if (event->kind == EVENT_START && addresses_handle_start(addresses, event->node))
        state->address_generation[event->node] = addresses->generation[event->node];

    if (event->kind == EVENT_START || event->kind == EVENT_STOP) {
        system_node->fence_count += event->kind == EVENT_STOP && node->stop_cause == STOP_BY_PEER;
        system_node->has_running_action &= node->is_restarting;
        system_node->component[COMPONENT_MANAGER] = COMPONENT_IS_RUNNING;
        system_node->component[COMPONENT_SERVER] = COMPONENT_IS_RUNNING;
    } else if (kind == SYSTEM_EVENT_ACTION && payload->action_stage != ACTION_NOT_RUN) {
        system_node->has_running_action = !action_has_ended(event);
        node->is_restarting = payload->action_stage == ACTION_RESTARTS;
        if (node->is_restarting)
            node->stop_cause = STOP_SHUTDOWN;
    } else if (kind == SYSTEM_EVENT_MANAGER || kind == SYSTEM_EVENT_SERVER) {
        uint8_t *status = &system_node->component[action_event_component(event)];
        *status = (uint8_t)component_status_after(*status, payload->component_change);
    } else if (kind == SYSTEM_EVENT_FENCE) {
        on_fence(node, system_node, payload);
    } else if (kind == SYSTEM_EVENT_LAG) {
        system_node->has_measured_lag = true;
        system_node->lag = (struct lag){ payload->lag_status, payload->behind_since_us };
    }

    state->partly_down = nodes_with_component_status(state, COMPONENT_IS_DOWN);
    state->partly_paused = nodes_with_component_status(state, COMPONENT_IS_PAUSED);
}

static bool reaches_majority(const struct state *state, uint8_t node) {
    return state_is_majority(
        state, set_intersect(cuts_two_way_peers(&state->cuts, node), state_running(state)));
}

static enum overlap_kind classify_overlap(const struct state *state,
                                          const struct work_overlap *overlap) {
    if (!state_is_ready(state))
        return OVERLAP_SINCE_STARTUP;
    if (!reaches_majority(state, overlap->new_holder))
        return OVERLAP_NEW_IN_MINORITY;
    if (!reaches_majority(state, overlap->old_holder))
        return OVERLAP_OLD_IN_MINORITY;

    const bool are_connected =
        set_has(cuts_two_way_peers(&state->cuts, overlap->old_holder), overlap->new_holder);
    return are_connected ? OVERLAP_NO_PARTITION : OVERLAP_TWO_MAJORITIES;
}

/* struct work has no link state, so this tells it who is cut off, and classifies new overlaps. */
static void fold_work(struct state *state, const struct event *event) {
    struct work *work = &system_state(state)->work;
    const uint32_t known = work->overlap_count;
    if (system_event_kind(event) == SYSTEM_EVENT_WORK && event->node < NODES_MAX) {
        const struct node_set reached = set_intersect(cuts_two_way_peers(&state->cuts, event->node),
                                                      system_state(state)->system_nodes);
        work->cut_off = set_is_empty(reached) ? set_with(work->cut_off, event->node)
                                              : set_without(work->cut_off, event->node);
    }

    work_handle_event(work, event);
    jobs_handle_event(&system_state(state)->jobs, state, event);
    tokens_handle_event(&system_state(state)->tokens, work, event);
    state->availability.failovers.has_rotating_leader =
        work_lock_is_intermittent(work, 0) || work->lock[0].handover_count > 1;

    for (uint8_t lock = 0; lock < work->lock_count && work->nodes_elect_leader; lock++) {
        struct work_overlap *overlap = &work->lock[lock].overlap;
        if (overlap->number > known)
            overlap->kind = classify_overlap(state, overlap);
    }

    if (work->nodes_elect_leader && work->longest_overlap.number > known)
        work->longest_overlap.kind = classify_overlap(state, &work->longest_overlap);
}

/* Replaces the adapter's declared failover time with the one derived from the nodes' settings. */
static void adjust_failover(struct state *state) {
    struct system_state *system = system_state(state);
    struct timers *timers = &state->cluster.timers;
    if (system->declared_failover_us == 0 || system->settings.failover_us == 0 ||
        system->settings.failover_us == system->declared_failover_us)
        return;

    const int64_t rest_us = time_max(timers->vote_timeout_us - system->declared_failover_us, 0);
    timers_from_failover(rest_us + system->settings.failover_us, timers);
    system->declared_failover_us = system->settings.failover_us;
    state->has_new_timers = true;
    if (system->configured_wait_timeout_us == 0)
        state->wait_timeout_us = time_max(
            state->wait_timeout_us, default_wait_timeout_us(state->subject, timers->lease_us));
}

static void fold_system(struct state *state, const struct event *event) {
    struct system_state *system = system_state(state);
    log_quotes_handle_event(state, event);
    writes_handle_event(&system->writes, event);
    power_losses_handle_event(&system->power, event);
    health_handle_event(state, event);
    app_handle_event(state, event);
    last_call_handle_event(&system->last_call, event);
    procedures_handle_event(state, event);
    server_settings_handle_event(&system->settings, event);
    if (system->has_clients)
        stale_handle_event(&system->stale, event);
    if (system->has_work)
        fold_work(state, event);
    else if (system->app.has_jobs)
        jobs_handle_event(&system->jobs, state, event);

    if (event->kind == EVENT_COMMAND)
        on_command(state, &event->command);
    else if (system_event_kind(event) == SYSTEM_EVENT_SEARCHED)
        log_search_set_result(&system->log_search, event);
    else if (event->kind == EVENT_READY ||
             (system_event_kind(event) == SYSTEM_EVENT_SETTING && state_is_ready(state)))
        adjust_failover(state);
    else if (event->node < state->cluster.node_count)
        on_node(state, event);
}

/* Groups the primaries by partition side.  Service instances do not relay between them. */
static struct partition_sides sides_of(const struct state *state, struct node_set primaries) {
    const struct node_set running =
        set_intersect(state_running(state), system_state(state)->system_nodes);
    return leaders_split_into_sides(&state->cuts, &state->voters.kinds, running, primaries);
}

static void update_store(struct state *state, const struct event *event) {
    struct system_state *system = system_state(state);
    struct node_set leaders = SET_EMPTY;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (text_equal(state->node[i].role_name, system->leader_role_name))
            leaders = set_with(leaders, i);
    }
    leaders = set_intersect(leaders, set_intersect(system->system_nodes, state_running(state)));

    const bool is_elected = event->kind == EVENT_ROLE &&
                            set_has(set_minus(leaders, system->store.leaders), event->node);
    if (event->kind == EVENT_COMMAND)
        failovers_handle_command(&system->store.failovers, state, &event->command);
    failovers_update(&system->store.failovers, state, event->t_us, leaders, leaders,
                     is_elected ? event->node : NODE_NONE);

    const struct partition_sides sides = sides_of(state, leaders);
    const struct node_set distinct =
        system->writes.is_multi_primary ? leaders_one_per_side(&sides, leaders) : leaders;
    availability_set_leaders(state, event->t_us, leaders, leaders_are_several(distinct),
                             &system->store);
}

static void fold_service(struct state *state, const struct event *event) {
    struct system_state *system = system_state(state);
    fold_system(state, event);
    if (event->kind != EVENT_READY)
        return;

    /* Discard the store's history during startup. */
    system->store = (struct availability){ .since_us = event->t_us };
    failovers_init(&system->store.failovers, system->writes.is_multi_primary);
    update_store(state, event);
}

/* Passes faults to the jobs, and the current leaders to the writes. */
static void on_leaders_changed(struct state *state, const struct event *event) {
    struct system_state *system = system_state(state);
    if (system->has_store)
        update_store(state, event);
    jobs_update_faults(&system->jobs, state, event);
    if (!system->has_clients)
        return;

    const struct node_set leaders = state_system_availability(state)->leaders;
    if (system->writes.is_multi_primary)
        writes_set_primaries(&system->writes, state->now_us, leaders, sides_of(state, leaders));
    else
        writes_set_leaders(&system->writes, state->now_us, leaders,
                           state_are_partitioned(state, leaders, system->system_nodes));
}

/* ---- queries ---- */

int64_t state_recovery_timeout_us(const struct state *state) {
    enum { FAILOVERS = 4, MARGIN_S = 30 };
    if (system_state(state)->configured_wait_timeout_us > 0)
        return system_state(state)->configured_wait_timeout_us;

    return FAILOVERS * state_failover_us(state) + MARGIN_S * US_PER_S;
}

bool state_is_measured_by_work(const struct state *state) {
    const struct system_state *system = system_state(state);
    return system->has_work && (system->has_store || !system->has_clients);
}

const struct availability *state_system_availability(const struct state *state) {
    return system_state(state)->has_store ? &system_state(state)->store : &state->availability;
}

bool state_store_is_unavailable(const struct state *state) {
    const struct system_state *system = system_state(state);
    const struct node_set instances =
        set_minus(set_all(state->cluster.node_count), system->system_nodes);
    return system->has_store &&
           set_is_empty(set_minus(system->store.leaders,
                                  packet_rules_blocking_all(&system->packet_rules, instances)));
}

struct node_set state_nodes_with_action(const struct state *state) {
    struct node_set found = SET_EMPTY;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (state->node[i].live && system_state(state)->node[i].has_running_action)
            found = set_with(found, i);
    }
    return found;
}

bool state_exit_is_expected(const struct state *state, const struct event *event) {
    /* A server that was asked to stop reports no error; see Server.run() of the adapters. */
    return set_has(state->partly_down, event->node) ||
           (set_has(state_nodes_with_action(state), event->node) && event->custom_text[0] == '\0');
}

struct outage state_longest_write_outage(const struct state *state, int64_t from_us,
                                         int64_t now_us) {
    const struct write_metrics metrics =
        writes_metrics(&system_state(state)->writes, from_us, now_us);
    return (struct outage){ metrics.longest_gap_from_us, metrics.longest_gap_us, OUTAGE_CUSTOM,
                            NODE_NONE, "no write succeeded" };
}

/* Client writes are better evidence of a split brain than leadership claims. */
static void measure_writes(const struct state *state, int64_t now_us, struct availability *out) {
    if (!system_state(state)->has_clients)
        return;

    const struct write_metrics metrics = writes_metrics(&system_state(state)->writes, 0, now_us);
    out->split_brain_us = metrics.split_brain_us;
}

static struct outage work_outage(const struct work *work, struct work_period gap) {
    return (struct outage){ gap.from_us, gap.length_us, OUTAGE_CUSTOM, NODE_NONE,
                            work->nodes_elect_leader ? "no node worked" : "no instance worked" };
}

/* Replaces the role-based metrics with work-based ones. */
static void measure_work(const struct state *state, int64_t now_us, struct availability *out) {
    const struct work *work = &system_state(state)->work;
    const struct work_metrics metrics = work_metrics(work, now_us);
    out->downtime_us = metrics.downtime_us;
    out->longest_outage = work_outage(work, metrics.longest_outage);
    out->last_outage = work_outage(work, metrics.last_outage);
    out->until_us = metrics.down_at_us;

    out->split_brain_us = metrics.split_brain_us;
    out->split_brain_nodes = metrics.longest_overlap.nodes;
    out->last_split_brain_from_us = metrics.last_overlap.from_us;
    out->last_split_brain_until_us = metrics.last_overlap.until_us;

    /* A gap that may still turn out to be normal is attributed to the last worker. */
    out->serving = metrics.is_down ? SET_EMPTY : work_all_workers(work, now_us);
    if (!metrics.is_down && set_is_empty(out->serving) && out->failovers.leader != NODE_NONE)
        out->serving = set_of(out->failovers.leader);
}

static void measure(const struct state *state, int64_t now_us, struct availability *out) {
    if (state_is_measured_by_work(state))
        measure_work(state, now_us, out);
    else
        measure_writes(state, now_us, out);
}

static const struct summary_source *summary_source(const struct state *state) {
    return state_is_measured_by_work(state) ? work_summary_source(state)
                                            : client_summary_source(state);
}

static bool is_in_effect(const struct state *state, const struct command *command) {
    const struct system_state *system = system_state(state);
    if (command_changes_firewall(command)) {
        struct packet_rules rules = system->packet_rules;
        return packet_rules_apply_command(&rules, command) == RULES_UNCHANGED;
    }

    if (command_changes_addresses(command)) {
        struct addresses addresses = system->addresses;
        return !addresses_apply_command(&addresses, command);
    }

    if (!command_targets_component(command))
        return false;

    const enum component_status expected =
        command_ends_component(command) ? COMPONENT_IS_DOWN : COMPONENT_IS_PAUSED;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (set_has(command->nodes, i) &&
            system->node[i].component[command_component(command)] != expected)
            return false;
    }

    return true;
}

/* Returns true if firewall rules separate the leader from a majority or from the external
 * client. */
static bool is_behind_firewall(const struct state *state, uint8_t leader) {
    struct node_set unfiltered = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!packet_rules_exist_between(&system_state(state)->packet_rules, leader, node))
            unfiltered = set_with(unfiltered, node);
    }

    return set_count(unfiltered) == 1 || !state_is_majority(state, unfiltered) ||
           packet_rules_exist_between(&system_state(state)->packet_rules, leader, CLIENT_EXTERNAL);
}

static enum fault_effect effect_on_leader(const struct state *state, const struct command *command,
                                          uint8_t leader) {
    const enum system_command_kind kind = system_command_kind(command);
    if (command_changes_firewall(command) && !is_behind_firewall(state, leader))
        return FAULT_EFFECT_CLEAR;
    if (kind == SYSTEM_COMMAND_BLOCK)
        return FAULT_EFFECT_OBSTRUCT;
    if (kind == SYSTEM_COMMAND_RESET)
        return command->from == leader || command->to == leader ? FAULT_EFFECT_HIT
                                                                : FAULT_EFFECT_NONE;

    const bool removes_leader =
        command_targets_component(command) ||
        (kind == SYSTEM_COMMAND_CALL && (text_equal(command_action(command), VERB_RESIGN) ||
                                         action_restarts_node(command_action(command))));
    return removes_leader && set_has(command->nodes, leader) ? FAULT_EFFECT_HIT : FAULT_EFFECT_NONE;
}

const struct subject_trace system_trace = {
    .commands = system_commands,
    .events = system_events,
    .header_fields = system_setup_fields,
    .matches_header = system_matches_header,
    .check_header = system_check_header,
    .init_state = init_system,
    .apply_event = fold_system,
    .leaders_changed = on_leaders_changed,
    .adjust_availability = measure,
    .summary_source = summary_source,
    .measure_app = app_measure,
    .reflects_command = is_in_effect,
    .effect_on_leader = effect_on_leader,
};

const struct subject_trace service_trace = {
    .commands = system_commands,
    .events = system_events,
    .header_fields = system_setup_fields,
    .matches_header = service_matches_header,
    .check_header = system_check_header,
    .init_state = init_system,
    .apply_event = fold_service,
    .leaders_changed = on_leaders_changed,
    .adjust_availability = measure_work,
    .summary_source = work_summary_source,
    .reflects_command = is_in_effect,
    .effect_on_leader = effect_on_leader,
};
