/* Adds causes and damage to the incident.  The common steps cover the election itself. */
#include "systems/subject/describe/incident_system.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/event_text.h"
#include "core/describe/incident.h"
#include "core/describe/incident_causes.h"
#include "core/describe/incident_steps.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/describe/step_kinds.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"

/* ---- causes ---- */

static int kind_of_action(const struct event *event) {
    static const int of_change[COMPONENT_CHANGE_COUNT][COMPONENT_COUNT] = {
        [COMPONENT_KILLED] = { SYSTEM_STEP_MANAGER_DOWN, SYSTEM_STEP_SERVER_DOWN },
        [COMPONENT_NOT_KILLED] = { SYSTEM_STEP_FAULT_MISSED, SYSTEM_STEP_FAULT_MISSED },
        [COMPONENT_STARTED] = { SYSTEM_STEP_MANAGER_STARTED, SYSTEM_STEP_SERVER_STARTED },
        [COMPONENT_EXITED] = { SYSTEM_STEP_MANAGER_DOWN, SYSTEM_STEP_SERVER_DOWN },
        [COMPONENT_PAUSED] = { SYSTEM_STEP_MANAGER_PAUSED, SYSTEM_STEP_SERVER_PAUSED },
        [COMPONENT_NOT_PAUSED] = { SYSTEM_STEP_FAULT_MISSED, SYSTEM_STEP_FAULT_MISSED },
        [COMPONENT_STOPPED] = { SYSTEM_STEP_MANAGER_DOWN, SYSTEM_STEP_SERVER_DOWN },
        [COMPONENT_NOT_STOPPED] = { SYSTEM_STEP_FAULT_MISSED, SYSTEM_STEP_FAULT_MISSED },
        [COMPONENT_RESUMED] = { SYSTEM_STEP_MANAGER_RESUMED, SYSTEM_STEP_SERVER_RESUMED },
    };

    if (action_event_component(event) != COMPONENT_COUNT)
        return of_change[system_event(event)->component_change][action_event_component(event)];
    if (system_event(event)->action_stage == ACTION_BEGAN)
        return SYSTEM_STEP_ACTION;
    return system_event(event)->action_stage == ACTION_DONE ? SYSTEM_STEP_ACTION_DONE
                                                            : SYSTEM_STEP_ACTION_FAILED;
}

/* Adds the step for an action or a component change.  Ignores the one-time steps during startup. */
static void add_action(struct incident *self, const struct state *before,
                       const struct event *event) {
    const int kind = kind_of_action(event);
    struct text text = text_local(EVENT_TEXT_BYTES);
    if (!state_is_ready(before))
        return;

    struct incident_step *step =
        incident_causes_add_nodes(self, NULL, before, kind, event->t_us, set_of(event->node));
    step->affects_leader &= incident_step_has_flag(step, IS_CAUSE);
    action_describe_event(event, &text);
    incident_step_set_text(step, text.data);
    text_copy(step->custom_name, sizeof step->custom_name, event->custom_name);
}

static void add_fence(struct incident *self, const struct state *before,
                      const struct event *event) {
    const int kind =
        system_event(event)->fence_action == FENCE_ON ? SYSTEM_STEP_POWER_ON : SYSTEM_STEP_FENCE;
    struct incident_step *step = incident_add_step(self, before, kind, event->t_us, event->node);
    struct text text = text_local(EVENT_TEXT_BYTES);

    step->other = system_event(event)->fenced_by;
    event_describe(event, &before->cluster, &text);
    incident_step_set_text(step, text.data);
}

static void add_exec(struct incident *self, const struct state *before, const struct event *event) {
    incident_step_set_text(
        incident_add_step(self, before, SYSTEM_STEP_EXEC, event->t_us, event->node),
        event->custom_text);
}

/* These steps belong to the incident of the power loss, and never begin one. */
static void add_power_loss(struct incident *self, const struct state *before,
                           const struct event *event) {
    const struct power_loss loss = power_loss_of_event(event);
    if (self->count > 0 && loss.lost_bytes > 0) {
        struct incident_step step =
            incident_step_make(before, SYSTEM_STEP_UNSYNCED_LOST, event->t_us, event->node);
        step.amount = (int64_t)loss.lost_bytes;
        step.repeat_count = loss.file_count;
        incident_step_set_text(&step, loss.file);
        incident_insert_step(self, step);
    }

    if (self->count > 0 && loss.untested != UNTESTED_NONE) {
        struct incident_step step =
            incident_step_make(before, SYSTEM_STEP_UNSYNCED_KEPT, event->t_us, event->node);
        step.custom_flags = loss.untested;
        incident_step_set_text(&step, loss.kept_file);
        incident_insert_step(self, step);
    }
}

static void add_reset(struct incident *self, const struct state *before,
                      const struct event *event) {
    const uint8_t one = event->command.from, other = event->command.to;
    struct incident_step *step =
        incident_mergeable_step(self, before, SYSTEM_STEP_RESET, event->t_us);
    step = incident_causes_add_command(self, step, before, SYSTEM_STEP_RESET, event->t_us);
    step->link[one] = set_with(step->link[one], other);
    step->link[other] = set_with(step->link[other], one);
}

static void add_rule(struct incident *self, const struct state *before, const struct event *event) {
    const struct command *command = &event->command;
    const int kind = system_command_kind(command) == SYSTEM_COMMAND_BLOCK ? SYSTEM_STEP_BLOCK
                                                                          : SYSTEM_STEP_UNBLOCK;
    struct text packets = text_local(INCIDENT_TEXT_BYTES);
    packet_filter_describe(command, &packets);

    struct incident_step *step = incident_mergeable_step(self, before, kind, event->t_us);
    if (step != NULL && !text_equal(step->text, packets.data))
        step = NULL;

    step = incident_causes_add_nodes(self, step, before, kind, event->t_us, command->nodes);
    text_copy(step->text, sizeof step->text, packets.data);
}

void system_incident_add_cause(struct incident *self, const struct state *before,
                               const struct event *event) {
    if (event->kind == EVENT_COMMAND && !state_reflects_command(before, &event->command)) {
        if (system_command_kind(&event->command) == SYSTEM_COMMAND_RESET)
            add_reset(self, before, event);
        if (command_changes_firewall(&event->command))
            add_rule(self, before, event);
    }

    if (event->node >= before->cluster.node_count)
        return;

    const enum system_event_kind kind = system_event_kind(event);
    if ((kind == SYSTEM_EVENT_ACTION && system_event(event)->action_stage != ACTION_RESTARTS) ||
        action_event_component(event) != COMPONENT_COUNT)
        add_action(self, before, event);
    if (kind == SYSTEM_EVENT_FENCE)
        add_fence(self, before, event);
    if (kind == SYSTEM_EVENT_POWER_LOSS)
        add_power_loss(self, before, event);
    if (kind == SYSTEM_EVENT_EXEC)
        add_exec(self, before, event);
}

/* ---- damage ---- */

/* Adds lost writes.  An incident has a single such step with the total, dated at the latest
 * detection. */
static void add_lost(struct incident *self, const struct state *before, const struct event *event) {
    struct incident_step step =
        incident_step_make(before, SYSTEM_STEP_WRITES_LOST, event->t_us, NODE_NONE);
    const int known = incident_first_step_index(self, SYSTEM_STEP_WRITES_LOST, 0);
    if (known >= 0) {
        step = self->steps[known];
        incident_remove_step(self, &self->steps[known]);
        incident_step_merge(&step, before, SET_EMPTY, event->t_us);
    }

    step.amount += system_event(event)->write_count;
    incident_insert_step(self, step);
}

/* Adds stale reads.  An incident has one such step per serving node, and one for reads whose server
 * is unknown. */
static void add_stale(struct incident *self, const struct state *before,
                      const struct event *event) {
    const struct stale_interval interval = stale_interval_of(event);
    struct incident_step step =
        incident_step_make(before, SYSTEM_STEP_STALE_READS, event->t_us, interval.server);
    uint32_t reads = system_event(event)->read_count;

    for (struct incident_step *known = self->steps; known < self->steps + self->count; known++) {
        if (known->kind != SYSTEM_STEP_STALE_READS || known->node != interval.server)
            continue;

        step = *known;
        reads += step.repeat_count;
        incident_remove_step(self, known);
        incident_step_merge(&step, before, SET_EMPTY, event->t_us);
        break;
    }

    step.repeat_count = reads;
    step.amount = time_max(step.amount, stale_length_us(&interval));
    incident_insert_step(self, step);
}

/* Adds a split brain when the clients first report writes that two leaders acknowledged at the same
 * time.  Clients report in batches, so the step is backdated. */
static void on_acknowledged(struct incident *self, const struct state *before,
                            const struct event *event) {
    struct write_conflict overlap;
    if (!system_state(before)->has_clients || self->count == 0 ||
        incident_first_step_index(self, INCIDENT_SPLIT_BRAIN, 0) >= 0 ||
        !writes_show_two_leaders(&system_state(before)->writes, event, &overlap))
        return;

    struct incident_step step = incident_step_make(
        before, INCIDENT_SPLIT_BRAIN, time_max(overlap.from_us, self->began_us), NODE_NONE);
    step.nodes = overlap.nodes;
    step.custom_info = &step_both_acknowledge;
    incident_insert_step(self, step);
}

static void add_missing_writes(struct incident *self, const struct state *before,
                               const struct event *event) {
    struct incident_step step =
        incident_step_make(before, SYSTEM_STEP_MISSING_WRITES, event->t_us, event->node);
    step.amount = system_event(event)->write_count;
    if (step.amount > 0)
        incident_insert_step(self, step);
}

bool system_incident_handle_event(struct incident *self, const struct state *before,
                                  const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    const bool has_node = event->node < before->cluster.node_count;
    system_incident_add_cause(self, before, event);

    if (kind == SYSTEM_EVENT_LOST)
        add_lost(self, before, event);
    if (kind == SYSTEM_EVENT_STALE)
        add_stale(self, before, event);
    if (kind == SYSTEM_EVENT_ACKNOWLEDGED && has_node)
        on_acknowledged(self, before, event);
    if (kind == SYSTEM_EVENT_MISSING_WRITES && has_node)
        add_missing_writes(self, before, event);

    /* The lost-writes step already covers a durability violation. */
    return event->kind == EVENT_VIOLATION && event->property == PROPERTY_DURABILITY;
}
