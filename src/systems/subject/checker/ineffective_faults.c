/* Tracks each disk or link fault until a matching impact is counted.  Impacts are counted per node,
 * so with overlapping faults an ineffective one can go undetected; an effective fault is never
 * reported.  For a blocked port, any later dropped packet counts. */
#include "systems/subject/checker/ineffective_faults.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/system_commands.h"

#define COUNT_LAG_US (1500 * US_PER_MS) /* impacts are reported only once a second */

static void begin_fault(struct ineffective_faults *self, const struct event *event,
                        enum fault_resource target, struct node_set nodes) {
    if (set_is_empty(nodes) || self->count == INEFFECTIVE_FAULTS_MAX)
        return;

    struct ineffective_fault *fault = &self->fault[self->count++];
    *fault = (struct ineffective_fault){
        .from_us = event->t_us, .until_us = TIME_NEVER, .nodes = nodes, .resource = target
    };
    struct text command = text_init(fault->command, sizeof fault->command);
    command_print(&event->command, &command);
}

/* Ends the faults on `target` whose nodes have all been repaired. */
static void end_faults(struct ineffective_faults *self, enum fault_resource target,
                       struct node_set repaired, int64_t t_us) {
    for (struct ineffective_fault *fault = self->fault; fault < self->fault + self->count;
         fault++) {
        if (fault->resource == target && set_is_empty(set_minus(fault->nodes, repaired)))
            fault->until_us = time_min(fault->until_us, t_us);
    }
}

static void on_disk(struct ineffective_faults *self, const struct event *event) {
    const struct command *command = &event->command;
    end_faults(self, RESOURCE_DISK, command->nodes, event->t_us);
    if (command->fails || command->hangs || command->delay_us > 0)
        begin_fault(self, event, RESOURCE_DISK, command->nodes);
}

static void on_links(struct ineffective_faults *self, const struct cuts *before,
                     const struct event *event) {
    struct cuts after = *before;
    struct node_set affected = SET_EMPTY, repaired = SET_EMPTY;
    if (!cuts_apply(&after, &event->command))
        return;

    for (uint8_t node = 0; node < after.node_count; node++) {
        if (!set_is_empty(set_minus(after.blocked[node], before->blocked[node])))
            affected = set_with(affected, node);
        if (set_is_empty(after.blocked[node]))
            repaired = set_with(repaired, node);
    }

    end_faults(self, RESOURCE_LINK, repaired, event->t_us);
    begin_fault(self, event, RESOURCE_LINK, affected);
}

/* Returns true if the fault can have caused this SYSTEM_EVENT_IMPACT. */
static bool is_impact_of(const struct ineffective_fault *fault, const struct event *event) {
    const bool matches = fault->resource == RESOURCE_DISK
                             ? system_event(event)->impact == IMPACT_DISK_OPS_DELAYED ||
                                   system_event(event)->impact == IMPACT_DISK_OPS_FAILED
                             : system_event(event)->impact == IMPACT_PACKETS_DROPPED ||
                                   system_event(event)->impact == IMPACT_CARRIERS_LOST;
    return matches && set_has(fault->nodes, event->node) &&
           event->t_us <= time_plus(fault->until_us, COUNT_LAG_US);
}

static void on_impact(struct ineffective_faults *self, const struct event *event) {
    if (impact_bypass_name(system_event(event)->impact) != NULL) {
        self->bypass = impact_bypass_name(system_event(event)->impact);
        self->bypass_node = event->node;
    }

    int kept = 0;
    for (int i = 0; i < self->count; i++) {
        if (!is_impact_of(&self->fault[i], event))
            self->fault[kept++] = self->fault[i];
    }

    self->count = kept;
}

void ineffective_faults_handle_event(struct ineffective_faults *self, const struct state *before,
                                     const struct event *event) {
    if (system_event_kind(event) == SYSTEM_EVENT_IMPACT)
        on_impact(self, event);
    else if (event->kind == EVENT_COMMAND && event->command.kind == COMMAND_DISK)
        on_disk(self, event);
    else if (event->kind == EVENT_COMMAND &&
             system_command_kind(&event->command) == SYSTEM_COMMAND_BLOCK)
        begin_fault(self, event, RESOURCE_PORT, set_all(before->cluster.node_count));
    else if (event->kind == EVENT_COMMAND)
        on_links(self, &before->cuts, event);
}

void ineffective_faults_describe(const struct ineffective_faults *self, int64_t now_us,
                                 struct text *out) {
    int overdue_count = 0;
    while (overdue_count < self->count &&
           self->fault[overdue_count].from_us + COUNT_LAG_US <= now_us)
        overdue_count++;
    if (overdue_count == 0 && self->bypass != NULL)
        text_appendf(out, "%s%s can write through %s, which disk faults do not affect",
                     note_info[NOTE_WARNING].label, node_name(self->bypass_node), self->bypass);
    if (overdue_count == 0)
        return;

    const struct ineffective_fault *first = &self->fault[0];
    text_append(out, note_info[NOTE_WARNING].label);
    text_appendf(out, "`%s` did not appear to %s, so it may have tested nothing", first->command,
                 first->resource == RESOURCE_DISK ? "delay or fail any disk operation"
                                                  : "drop any packet between nodes");
    if (overdue_count > 1)
        text_appendf(out, "; the same applies to %d later fault%s", overdue_count - 1,
                     plural((uint64_t)overdue_count - 1));
}
