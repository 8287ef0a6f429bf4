/* Builds a run's record from its events.
 *
 * The record has its own state and incident.  A struct incident holds only the current incident and
 * keeps modifying its steps, so each step is copied to the record's list whenever it changes.
 */
#include "report/run_record.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/roles.h"
#include "core/describe/incident.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/captions.h"
#include "report/subject_report.h"
#include "report/timeline.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"

/* ---- the lists ---- */

/* Appends an item.  A full list first drops the oldest items of its second half. */
static void add_item(struct record_list *list, const void *item, size_t bytes) {
    enum { HEAD_ITEMS = RECORD_LIST_MAX / 2, DROPPED = RECORD_LIST_MAX / 8 };
    struct buffer *items = &list->items;
    if (buffer_bytes(items) == RECORD_LIST_MAX * bytes) {
        char *gap = items->data + HEAD_ITEMS * bytes;
        memmove(gap, gap + DROPPED * bytes, (RECORD_LIST_MAX - HEAD_ITEMS - DROPPED) * bytes);
        items->end -= DROPPED * bytes;
        list->dropped_count += DROPPED;
    }

    buffer_add(items, item, bytes);
}

const struct event *run_record_actions(const struct run_record *self, int *count) {
    *count = (int)(buffer_bytes(&self->actions.items) / sizeof(struct event));
    return (const void *)self->actions.items.data;
}

static int step_count(const struct run_record *self) {
    return (int)(buffer_bytes(&self->steps.items) / sizeof(struct incident_step));
}

const struct incident_step *run_record_steps(const struct run_record *self, int *count) {
    *count = step_count(self);
    return (const void *)self->steps.items.data;
}

/* Returns NULL if the record has no such action. */
static struct command_context *context_at(const struct run_record *self, int action) {
    if ((size_t)action >= buffer_bytes(&self->contexts.items) / sizeof(struct command_context))
        return NULL;
    /* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): the buffer is not empty */
    return (struct command_context *)self->contexts.items.data + action;
}

const struct command_context *run_record_context(const struct run_record *self, int action) {
    static const struct command_context unknown;
    const struct command_context *context = context_at(self, action);
    return context != NULL ? context : &unknown;
}

/* ---- incident steps ---- */

/* A command that heals or cuts links may have a second step, for held messages. */
static bool may_change_kind(const struct incident_step *step) {
    return incident_step_is_cause(step) && !incident_kind_is_hold(step->kind);
}

/* A step is identified by its first event and its node.  Its kind changes only in cases such as
 * cuts that add up to a partition. */
static bool is_same_step(const struct incident_step *one, const struct incident_step *other) {
    return one->first_event == other->first_event && one->node == other->node &&
           (one->kind == other->kind || (may_change_kind(one) && may_change_kind(other)));
}

/* Returns the copy of a step in the list, or NULL. */
static struct incident_step *find_recorded_step(struct run_record *self,
                                                const struct incident_step *step) {
    struct incident_step *copy = (void *)self->steps.items.data;
    for (int i = step_count(self) - 1; i >= 0; i--) {
        if (is_same_step(&copy[i], step))
            return &copy[i];
    }

    return NULL;
}

/* Returns true if `step`, which is new or has just moved, belongs before `other`.  A program's
 * second leader in a term precedes the violation that it causes, although that is detected
 * first. */
static bool sorts_before(const struct incident_step *step, const struct incident_step *other) {
    if (step->t_us != other->t_us)
        return step->t_us < other->t_us;
    return step->kind == INCIDENT_LEAD && other->kind == INCIDENT_VIOLATION &&
           other->first_event >= step->first_event;
}

/* Moves a new or retimed copy to its chronological position. */
static void put_in_order(struct run_record *self, struct incident_step *copy) {
    const int count = step_count(self);
    struct incident_step *list = (void *)self->steps.items.data;
    const struct incident_step moved = *copy;

    for (; copy + 1 < list + count && !sorts_before(&moved, &copy[1]); copy++)
        copy[0] = copy[1];
    for (; copy > list && sorts_before(&moved, &copy[-1]); copy--)
        copy[0] = copy[-1];
    *copy = moved;
}

/* Copies the steps that have changed since `before`. */
static void copy_steps(struct run_record *self, const struct incident *before,
                       const struct incident *incident) {
    for (int i = 0; i < incident->count; i++) {
        const struct incident_step *step = &incident->steps[i];
        if (i < before->count && incident_step_equal(step, &before->steps[i]))
            continue;

        struct incident_step *copy = find_recorded_step(self, step);
        const bool moves = copy == NULL || copy->t_us != step->t_us;
        if (copy == NULL) {
            add_item(&self->steps, step, sizeof *copy);
            copy = find_recorded_step(self, step);
        }

        ENSURE(copy != NULL);
        *copy = *step;
        if (moves)
            put_in_order(self, copy);
    }
}

/* Copies the steps that timeouts add to an incident by `now_us`. */
static void copy_timeout_steps(struct run_record *self, const struct incident *incident,
                               int64_t now_us) {
    struct incident later = *incident;
    incident_handle_time(&later, &self->state, now_us);
    copy_steps(self, incident, &later);
}

/* Returns true if a step about held messages has replaced `step`, and taken over its evidence. */
static bool is_replaced(const struct incident_step *step, const struct incident *incident) {
    bool has_successor = false;
    for (const struct incident_step *other = incident->steps;
         other < incident->steps + incident->count; other++) {
        if (is_same_step(other, step))
            return false;

        for (int i = 0; i < other->evidence_count && incident_kind_is_hold(other->kind); i++)
            has_successor |= other->evidence[i] == step->first_event;
    }

    return has_successor;
}

/* Removes the copies of repairs that a command has undone in the same instant. */
static void remove_replaced(struct run_record *self, const struct incident *before,
                            int64_t now_us) {
    for (int i = before->count - 1; i >= 0 && before->steps[i].t_us == now_us; i--) {
        const struct incident_step *step = &before->steps[i];
        if (!incident_step_has_flag(step, IS_REPAIR) || !is_replaced(step, &self->incident))
            continue;

        int count;
        const struct incident_step *list = run_record_steps(self, &count);
        struct incident_step *copy = find_recorded_step(self, step);
        if (copy == NULL)
            continue;

        memmove(copy, copy + 1, (size_t)(list + count - (copy + 1)) * sizeof *copy);
        self->steps.items.end -= sizeof *copy;
    }
}

static void update_incident(struct run_record *self, const struct event *event) {
    const struct incident before = self->incident;
    incident_handle_event(&self->incident, &self->state, event);

    /* One call may end an incident and begin the next, and so hide the last steps of the first. */
    if (self->incident.began_us != before.began_us && before.count > 0)
        copy_timeout_steps(self, &before, event->t_us);
    copy_steps(self, &before, &self->incident);
    if (event->kind == EVENT_COMMAND)
        remove_replaced(self, &before, event->t_us);
}

/* ---- the lanes ---- */

enum lane_state run_record_lane_state(const struct run_record *self, uint8_t node, int64_t now_us) {
    const struct state *state = &self->state;
    switch (state_status(state, node, now_us)) {
    case STATUS_DOWN:
        return state->node[node].started ? LANE_DOWN : LANE_NONE;
    case STATUS_PAUSED:
        return LANE_PAUSED;
    case STATUS_LEADER:
        return state_can_commit(state, node) ? LANE_LEADER : LANE_STALE_LEADER;
    case STATUS_LEASE_EXPIRED:
        return LANE_STALE_LEADER;
    case STATUS_CANDIDATE:
        return LANE_CANDIDATE;
    case STATUS_PRE_CANDIDATE:
        return LANE_PRE_CANDIDATE;
    default:
        return self->polled_state[node] != LANE_NONE ? self->polled_state[node] : LANE_FOLLOWER;
    }
}

/* Brings the lanes of the nodes up to date with the state at now_us. */
static void update_nodes(struct run_record *self, int64_t now_us) {
    const struct subject_report *report = subject_report_of(self->header.subject);
    if (report->update_lanes != NULL) {
        report->update_lanes(self, now_us);
        return;
    }

    for (uint8_t node = 0; node < self->header.cluster.node_count; node++) {
        const enum lane_state state = run_record_lane_state(self, node, now_us);
        const uint32_t term = state == LANE_LEADER ? self->state.node[node].lease_term : 0;
        timeline_begin_interval(&self->timeline, node,
                                (struct lane_interval){ now_us, state, term });
    }
}

/* Updates the lanes at each timeout before `until_us`. */
static void advance_time(struct run_record *self, int64_t until_us) {
    for (int64_t t_us = state_next_change_us(&self->state, self->state.now_us); t_us < until_us;
         t_us = state_next_change_us(&self->state, t_us))
        update_nodes(self, t_us);
}

/* Updates the network lane.  A two-way partition is identified by its smaller side. */
static void update_network(struct run_record *self, int64_t now_us) {
    const struct cuts *cuts = &self->state.cuts;
    struct lane_interval interval = { .from_us = now_us };
    struct node_set side[NODES_MAX];

    if (cuts_any_held(cuts))
        interval.state = LANE_HELD_LINKS;
    else if (cuts_any(cuts))
        interval.state = cuts_are_clean(cuts) ? LANE_PARTITION : LANE_CUT_LINKS;
    if (interval.state == LANE_PARTITION && cuts_split_into_groups(cuts, side) == 2)
        interval.detail = side[set_count(side[1]) < set_count(side[0])].bits;

    timeline_begin_interval(&self->timeline, TIMELINE_NETWORK, interval);
}

/* Receives the intervals of downtime and split brain. */
static void on_interval(struct summary_intervals *intervals,
                        const struct summary_interval *interval) {
    struct run_record *self = (struct run_record *)intervals;
    const bool is_downtime = interval->metric == SUMMARY_DOWNTIME;
    const int lane = is_downtime ? TIMELINE_DOWNTIME : TIMELINE_SPLIT_BRAIN;
    if (interval->until_us <= self->from_us)
        return;

    timeline_begin_interval(
        &self->timeline, lane,
        (struct lane_interval){ .from_us = time_max(interval->from_us, self->from_us),
                                .state = is_downtime ? LANE_DOWNTIME : LANE_SPLIT_BRAIN });
    timeline_begin_interval(&self->timeline, lane,
                            (struct lane_interval){ .from_us = interval->until_us });
}

/* ---- events ---- */

/* Returns the context of a command that is issued now.  The nodes that a kill, pause, revive or
 * resume affects are not known yet; record_effect() adds them. */
static struct command_context context_of(const struct state *state, const struct command *command,
                                         const struct roles *roles) {
    struct command_context context = {
        .roles = *roles,
        .leader = state->is_multi_primary
                      ? SET_EMPTY
                      : set_intersect(roles->leader, state_leaders(state, state->now_us)),
        .live = state_live(state),
        .running = state_running(state),
        .wiped = state_wiped(state),
        .restored = state_restored(state),
    };

    switch (command->kind) {
    case COMMAND_KILL:
    case COMMAND_CRASH:
    case COMMAND_PAUSE:
        break;
    case COMMAND_REVIVE:
        context.partly_affected = set_intersect(command->nodes, state->partly_down);
        break;
    case COMMAND_RESUME:
        context.partly_affected = set_intersect(command->nodes, state->partly_paused);
        break;
    case COMMAND_RESIGN:
    case COMMAND_TELL:
    case COMMAND_SHUTDOWN:
        context.affected = set_intersect(command->nodes, context.live);
        break;
    case COMMAND_PLUG:
        context.affected = set_intersect(command->nodes, state->cuts.unplugged);
        break;
    default:
        context.affected = command->nodes;
    }

    return context;
}

static bool is_killed(const struct state_node *node) {
    return node->stop_cause == STOP_KILL || node->stop_cause == STOP_CRASH;
}

/* Records that the latest command of this kind that names `node` has affected it.  COMMAND_KILL
 * includes crashes. */
static void record_effect(struct run_record *self, enum command_kind kind, uint8_t node) {
    int count;
    const struct event *action = run_record_actions(self, &count);
    for (int i = count - 1; i >= 0 && node < NODES_MAX; i--) {
        struct command_context *context = context_at(self, i);
        if (context == NULL || action[i].kind != EVENT_COMMAND)
            continue;

        const struct command *command = &action[i].command;
        const bool is_of_kind =
            kind == COMMAND_KILL ? command_kills(command->kind) : command->kind == kind;
        if (is_of_kind && set_has(command->nodes, node)) {
            context->affected = set_with(context->affected, node);
            return;
        }
    }
}

/* Records a command, an expectation or a violation, and adds a timeline mark for faults and
 * failures. */
static void record_action(struct run_record *self, const struct event *event,
                          const struct roles *roles) {
    struct text label = text_local(400);
    struct command_context context = { .leader = SET_EMPTY };
    if (event->kind == EVENT_COMMAND)
        context = context_of(&self->state, &event->command, roles);
    add_item(&self->actions, event, sizeof *event);
    add_item(&self->contexts, &context, sizeof context);

    const bool is_note =
        event->kind == EVENT_COMMAND && command_is_note(&event->command, NOTE_PLAIN);
    if (is_note || (event->kind == EVENT_COMMAND && command_disturbs(&event->command))) {
        caption_append_command(&event->command, &self->header, &label);
        timeline_add_mark(&self->timeline, event->t_us, is_note ? MARK_NOTE : MARK_FAULT,
                          label.data);
    } else if (event->kind == EVENT_EXPECT && !event->met) {
        timeline_add_mark(&self->timeline, event->t_us, MARK_FAILURE, "expectation not met");
    } else if (event->kind == EVENT_VIOLATION && event->property < PROPERTY_COUNT) {
        text_appendf(&label, "%s violated%s", property_title(event->property),
                     event->expected ? " (expected)" : "");
        timeline_add_mark(&self->timeline, event->t_us, event->expected ? MARK_NOTE : MARK_FAILURE,
                          label.data);
    }
}

/* Records whether a polled node has responded with a role. */
static void record_role(struct run_record *self, const struct event *event) {
    if (!self->header.subject->is_polled || event->node >= NODES_MAX)
        return;

    self->polled_state[event->node] = LANE_NONE;
    if (text_equal(event->role_name, ROLE_NAME_STARTING))
        self->polled_state[event->node] = LANE_STARTING;
    if (text_equal(event->role_name, ROLE_NAME_UNKNOWN))
        self->polled_state[event->node] = LANE_UNKNOWN;
}

static void record_event(struct run_record *self, const struct event *event,
                         const struct roles *roles) {
    if (event->kind == EVENT_COMMAND && (command_is_note(&event->command, NOTE_TIME) ||
                                         command_has_trait(&event->command, IS_IMPLICIT)))
        return;

    switch (event->kind) {
    case EVENT_COMMAND:
    case EVENT_EXPECT:
    case EVENT_VIOLATION:
    case EVENT_READY:
        record_action(self, event, roles);
        break;
    case EVENT_START:
        record_effect(self, COMMAND_REVIVE, event->node);
        break;
    case EVENT_STOP:
        if (event->node < NODES_MAX && is_killed(&self->state.node[event->node]))
            record_effect(self, COMMAND_KILL, event->node);
        break;
    case EVENT_PAUSE:
        record_effect(self, COMMAND_PAUSE, event->node);
        break;
    case EVENT_RESUME:
        record_effect(self, COMMAND_RESUME, event->node);
        break;
    case EVENT_ROLE:
        record_role(self, event);
        break;
    default:
        break;
    }
}

void run_record_handle_event(struct run_record *self, const struct event *event) {
    if (self == NULL)
        return;

    const struct subject_report *report = subject_report_of(self->header.subject);
    advance_time(self, event->t_us);
    if (report->update_lanes != NULL)
        report->update_lanes(self, event->t_us);
    update_incident(self, event);
    summary_intervals_advance(&self->intervals, &self->state, event->t_us);
    state_apply_event(&self->state, event);
    const struct roles roles = role_tracker_handle_event(&self->tracker, event, &self->state);

    if (report->record_event == NULL || !report->record_event(self, event))
        record_event(self, event, &roles);

    update_nodes(self, event->t_us);
    if (event->kind == EVENT_COMMAND)
        update_network(self, event->t_us);
}

/* ---- beginning and end ---- */

struct run_record *run_record_new(const struct trace_header *header) {
    struct run_record *self = xcalloc(1, sizeof *self);
    self->intervals.put = on_interval;
    self->header = *header;
    self->summary = summary_unmeasured();
    state_init(&self->state, header);
    incident_init(&self->incident);
    timeline_init(&self->timeline, &self->header);
    return self;
}

void run_record_start_from(struct run_record *self, const struct state *state) {
    self->state = *state;
    self->from_us = state->now_us;
    summary_intervals_advance(&self->intervals, state, state->now_us);
    update_nodes(self, state->now_us);
    update_network(self, state->now_us);
}

void run_record_finish(struct run_record *self, int64_t now_us) {
    if (self == NULL)
        return;

    const struct subject_report *report = subject_report_of(self->header.subject);
    now_us = time_max(now_us, self->state.now_us);
    advance_time(self, now_us);
    if (self->state.event_count > 0)
        copy_timeout_steps(self, &self->incident, now_us);
    summary_intervals_end(&self->intervals, &self->state, now_us);
    self->summary = summary_of(&self->state, now_us);
    self->timeline.end_us = now_us;
    if (report->update_lanes != NULL)
        report->update_lanes(self, now_us);
}

void run_record_free(struct run_record *self) {
    if (self == NULL)
        return;

    timeline_free(&self->timeline);
    free(self->actions.items.data);
    free(self->contexts.items.data);
    free(self->steps.items.data);
    free(self);
}
