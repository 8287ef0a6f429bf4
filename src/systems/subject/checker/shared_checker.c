/* Exemptions, warnings and hints for real systems and services. */
#include "systems/subject/checker/shared_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/checker/hints.h"
#include "core/checker/monitor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "systems/subject/checker/ineffective_faults.h"
#include "systems/subject/checker/member_checker.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/failure_context.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

/* A node may legitimately exit when its disk is replaced, full or failing.  It may notice only
 * after the repair, so it stays exempt until the next fault. */
static void track_damage(struct monitor *monitor, const struct command *command) {
    struct node_set *bad = &system_monitor(monitor)->bad_disks;
    if (command->kind == COMMAND_DISK) {
        *bad = command->is_full || command->fails ? set_union(*bad, command->nodes)
                                                  : set_minus(*bad, command->nodes);
        monitor->disk_damaged = set_union(monitor->disk_damaged, *bad);
    } else if (command_replaces_disk(command->kind)) {
        monitor->disk_damaged = set_union(monitor->disk_damaged, command->nodes);
    } else if (command_disturbs(command) && !command_has_trait(command, ENDS_FAULT)) {
        monitor->disk_damaged = set_union(
            *bad, set_union(state_wiped(&monitor->state), state_restored(&monitor->state)));
    }
}

static void track_missed_faults(struct monitor *monitor, const struct event *event) {
    const bool is_of_component = action_event_component(event) != COMPONENT_COUNT;
    if (is_of_component && action_has_failed(event) && monitor->faults == FAULTS_NONE)
        monitor->faults = FAULTS_ALL_MISSED;
    if (is_of_component ? !action_has_failed(event)
                        : event->kind == EVENT_COMMAND && command_is_fault(&event->command) &&
                              !command_targets_component(&event->command))
        monitor->faults = FAULTS_INJECTED;
}

void shared_checker_before_event(struct monitor *monitor, const struct event *event) {
    track_missed_faults(monitor, event);
    if (event->kind == EVENT_COMMAND)
        track_damage(monitor, &event->command);
    if (system_setup(&monitor->header)->counts_impacts)
        ineffective_faults_handle_event(&system_monitor(monitor)->ineffective_faults,
                                        &monitor->state, event);

    if (action_has_failed(event) && state_is_ready(&monitor->state)) {
        struct text warning = text_init(monitor->warning, sizeof monitor->warning);
        text_append(&warning, note_info[NOTE_WARNING].label);
        action_describe_event(event, &warning);
    }
}

/* An adapter declares the need with its advice.  Without that, durable terms on more than two
 * nodes are taken as a sign of an election by majority. */
static bool needs_majority(const struct monitor *monitor) {
    const char *advice = system_setup(&monitor->header)->advice[ADVICE_NO_MAJORITY];
    if (advice[0] == '\0')
        return monitor->programs.reports_term && set_count(state_voters(&monitor->state)) > 2;

    struct text applicable = text_local(ADAPTER_ADVICE_BYTES);
    server_settings_filter_advice(&system_state(&monitor->state)->settings, advice, &applicable);
    return applicable.length > 0;
}

struct node_set shared_checker_viable_nodes(const struct monitor *monitor) {
    const struct state *state = &monitor->state;
    const struct node_set survivors = health_surviving_nodes(state);
    struct node_set candidates = set_intersect(survivors, state_electable(state));
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (system_state(state)->node[node].component[COMPONENT_SERVER] == COMPONENT_IS_PAUSED)
            candidates = set_without(candidates, node);
    }
    if (set_is_empty(candidates) || state_count_votes(state, survivors) == 0)
        return SET_EMPTY;

    const struct node_set group = failure_context_main_group(state);
    if ((set_equal(group, survivors) && state_is_majority(state, group)) ||
        state->minority_elects || !needs_majority(monitor))
        return survivors;
    if (failure_context_lacks_majority(state))
        return SET_EMPTY;

    /* A leader that is cut off may go on leading. */
    return set_union(group, state_running_leaders(state, state->now_us));
}

bool shared_checker_describe_hint(const struct monitor *monitor, struct text *out) {
    if (member_checker_describe_hint(monitor, out) || hint_misnamed_role(monitor, out))
        return true;

    text_append(out, monitor->warning);
    return monitor->warning[0] != '\0';
}

void shared_checker_describe_ineffective_faults(const struct monitor *monitor, int64_t now_us,
                                                struct text *out) {
    ineffective_faults_describe(&system_monitor(monitor)->ineffective_faults, now_us, out);
}
