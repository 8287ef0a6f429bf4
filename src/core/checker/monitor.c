/* Feeds each event to the state and the checkers, and emits the violations that they collect in
 * self->found.  The subject supplies most checkers; see checker/subject_checker.h. */
#include "core/checker/monitor.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/busy_checker.h"
#include "core/checker/common_checker.h"
#include "core/checker/liveness_checker.h"
#include "core/checker/program_checker.h"
#include "core/checker/safety_checker.h"
#include "core/checker/stability_checker.h"
#include "core/checker/subject_checker.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"

/* Returns the index of a message type in the verdict, or type_count if it is absent. */
static int find_type(const struct trace_verdict *verdict, const char *type) {
    int i = 0;
    while (i < verdict->type_count && !text_equal(verdict->type[i].name, type))
        i++;
    return i;
}

bool monitor_has_sent(const struct monitor *self, const char *type) {
    return find_type(&self->verdict, type) < self->verdict.type_count;
}

/* ---- events ---- */

static void sink_put(struct event_sink *sink, const struct event *event) {
    monitor_handle_event((struct monitor *)sink, event);
}
static_assert(offsetof(struct monitor, sink) == 0, "sink_put() finds the monitor from its sink");

void monitor_init(struct monitor *self, const struct trace_header *header,
                  struct event_sink *downstream) {
    /* `test` calls this for every seed, so avoid clearing the large arrays.  The fields not cleared
     * here are initialized below or before use. */
    memset(self, 0, offsetof(struct monitor, state));
    memset(&self->channel, 0, offsetof(struct channel_checker, in_flight));
    self->sink.put = sink_put;
    self->downstream = downstream;

    self->checked_properties = UINT32_MAX;
    self->header = *header;
    self->reported_outage_us = TIME_DISTANT_PAST;
    state_init(&self->state, header);
    safety_checker_init(&self->safety, header);
    liveness_checker_init(self);
    program_checker_init(self);
    stability_checker_init(self);

    const struct subject_checker *checker = subject_checker_of(self->state.subject);
    if (checker->init != NULL)
        checker->init(self);
}

bool monitor_violation_fails_run(const struct monitor *self, const struct event *violation) {
    const bool depends_on_load = property_is_liveness((enum property)violation->property) &&
                                 self->header.engine == ENGINE_THREADS &&
                                 self->state.subject->has_known_rules;
    const bool has_limit =
        violation->property == PROPERTY_RECOVERY && self->header.programs.recover_us > 0;
    return !violation->expected && (!depends_on_load || has_limit || self->strict_liveness);
}

/* Ranks a failure by significance.  A failed program ranks highest, because it explains whatever
 * follows.  Then come data loss, safety violations, and finally missed deadlines and
 * expectations. */
static int main_failure_rank(const struct event *event) {
    if (event->kind != EVENT_VIOLATION)
        return 1;
    if (event->property == PROPERTY_NODE_PROTOCOL)
        return 4;
    if ((property_info(event->property)->traits & GUARDS_DATA) != 0)
        return 3;

    const bool is_late = event->property == PROPERTY_DOWNTIME_LIMIT ||
                         property_is_liveness((enum property)event->property);
    return is_late ? 1 : 2;
}

/* Sets the main failure and the exit code of a failed run.  If machine load can explain all
 * failures, the run is inconclusive, unless a signal ended it. */
static void update_exit_code(struct monitor *self) {
    struct trace_verdict *verdict = &self->verdict;
    self->is_failure_uncertain = !busy_checker_main_failure(self, &self->main_failure);
    if (!self->is_failure_uncertain)
        verdict->exit = EXIT_VIOLATED;
    else if (verdict->exit == EXIT_PASS || verdict->exit == EXIT_VIOLATED)
        verdict->exit = EXIT_INCONCLUSIVE;
}

static void record_failure(struct monitor *self, const struct event *event) {
    const bool is_violation = event->kind == EVENT_VIOLATION;
    const struct ranked_failure failure = {
        .rank = main_failure_rank(event),
        .is_violation = is_violation,
        .property = event->property,
        .line = is_violation ? 0 : event->scenario_line,
        .node = self->has_error ? self->error_node : NODE_NONE,
        .has_exited = self->error_is_exit,
    };

    busy_checker_add_failure(self, event, &failure);
    update_exit_code(self);
}

/* Updates the verdict for a program's message, an expectation, a note, a violation or an error. */
static void count_by_kind(struct monitor *self, const struct event *event) {
    struct trace_verdict *verdict = &self->verdict;
    if (event->kind == EVENT_SEND) {
        int i = find_type(verdict, event->message_type);
        if (i == TYPES_MAX)
            i--; /* the last entry counts all further types */
        if (i == verdict->type_count) {
            text_copy(verdict->type[i].name, EVENT_WORD_BYTES,
                      i + 1 < TYPES_MAX ? event->message_type : "...");
            verdict->type_count++;
        }

        verdict->type[i].count++;
    } else if (event->kind == EVENT_EXPECT && event->met) {
        verdict->expectations_met++;
    } else if (event->kind == EVENT_EXPECT && event->is_unexecuted) {
        /* A fault that matched no node tested nothing, and is not a failure of the nodes. */
        verdict->expectations_failed++;
        verdict->commands_failed++;
        if (verdict->exit == EXIT_PASS)
            verdict->exit = EXIT_INCONCLUSIVE;
    } else if (event->kind == EVENT_EXPECT) {
        verdict->expectations_failed++;
        record_failure(self, event);
    } else if (event->kind == EVENT_COMMAND && command_is_note(&event->command, NOTE_WARNING)) {
        struct text warning = text_init(self->warning, sizeof self->warning);
        command_describe(&event->command, &warning);
    } else if (event->kind == EVENT_COMMAND && command_is_note(&event->command, NOTE_GAVE_UP)) {
        text_copy(self->gave_up_reason, sizeof self->gave_up_reason, event->command.note);
        self->gave_up_us = event->t_us;
    } else if (event->kind == EVENT_VIOLATION && monitor_violation_fails_run(self, event)) {
        verdict->violations++;
        record_failure(self, event);
    } else if (event->kind == EVENT_VIOLATION) {
        self->has_expected_violation |= event->expected;
    } else if (event->kind == EVENT_ERROR) {
        self->has_error = true;
        self->error_node = event->node;
        self->error_us = event->t_us;
        self->error_is_exit = event->has_ended;
    }
}

static inline void count_event(struct monitor *self, const struct event *event) {
    self->verdict.events++;

    /* Built-in messages have a kind; a program's messages have a type string. */
    if (event->kind == EVENT_SEND && event->message_type[0] == '\0')
        self->verdict.messages[event->message]++;
    else if (event->kind != EVENT_DELIVER)
        count_by_kind(self, event);
}

/* Numbers and counts the event and sends it downstream. */
static void emit_event(struct monitor *self, const struct event *event) {
    struct event numbered = *event;
    numbered.seq = ++self->seq;

    count_event(self, event);
    if (self->downstream != NULL)
        self->downstream->put(self->downstream, &numbered);
}

/* Emits an EVENT_VIOLATION and applies it to the state.  `cause` is the sequence number of the
 * violating event.  Trace time never decreases, so a violation detected in hindsight gets the time
 * of the last event and records when it began. */
static void emit_violation(struct monitor *self, const struct violation *violation, uint64_t cause,
                           bool is_exempt) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = EVENT_VIOLATION;
    event.node = NODE_NONE;
    event.t_us = time_max(violation->t_us, self->state.now_us);
    event.began_us = violation->t_us < event.t_us ? violation->t_us : 0;
    event.property = (uint8_t)violation->property;
    event.expected = is_exempt || (self->expected_violations >> violation->property & 1u) != 0;
    event.cause_seq = violation->is_deadline_miss ? 0 : (uint32_t)cause;
    memcpy(event.detail, violation->detail, sizeof event.detail);
    emit_event(self, &event);
    state_apply_event(&self->state, &event);
}

/* Emits the violations in self->found, except for properties not checked in this run.  On-request
 * properties always apply.  If `may_exit` is set, the event is a permitted program exit, so a node
 * protocol violation is marked as expected. */
static void emit_found_violations(struct monitor *self, bool may_exit) {
    const uint64_t cause = self->seq;
    for (int i = 0; i < self->found.count; i++) {
        const struct violation *found = &self->found.items[i];
        const bool applies =
            property_is_on_request(found->property) ||
            property_applies(found->property, self->state.subject, self->state.cluster.policy);
        if (!applies || (self->checked_properties >> found->property & 1u) == 0)
            continue;

        emit_violation(self, found, cause, may_exit && found->property == PROPERTY_NODE_PROTOCOL);
    }
}

/* Applies the event to the state and collects its violations in self->found. */
static inline void check_event(struct monitor *self, const struct event *event) {
    const struct subject_checker *checker = subject_checker_of(self->state.subject);
    self->found.count = 0;
    self->found.now_us = event->t_us;

    if (checker->before_event != NULL)
        checker->before_event(self, event);
    common_checker_before_event(self, event);

    state_apply_event(&self->state, event);
    if (checker->after_event != NULL)
        checker->after_event(self, event);

    for (int i = 0; i < CUSTOM_PROPERTY_TABLES; i++) {
        const struct property_info *extra = self->state.subject->custom_properties[i];
        for (; extra != NULL && extra->name != NULL; extra++)
            extra->check(self, event, property_by_name(extra->name));
    }

    self->verdict.elections = self->state.elections;
    if (self->header.engine == ENGINE_THREADS && busy_checker_handle_event(self, event))
        update_exit_code(self);
}

/* Collects the deadlines missed by now_us in self->found. */
static inline void check_deadlines(struct monitor *self, int64_t now_us) {
    const struct subject_checker *checker = subject_checker_of(self->state.subject);
    self->found.count = 0;
    self->found.now_us = now_us;
    self->found.next_check_us = TIME_NEVER;

    if (checker->handle_time != NULL)
        checker->handle_time(self, now_us);
    common_checker_handle_time(self, now_us);
}

void monitor_handle_event(struct monitor *self, const struct event *event) {
    check_deadlines(self, event->t_us);
    if (self->found.count > 0)
        emit_found_violations(self, false);

    emit_event(self, event);
    check_event(self, event);
    if (self->found.count == 0)
        return;

    const struct node_set may_exit = set_union(self->may_exit, self->disk_damaged);
    emit_found_violations(self, event->kind == EVENT_ERROR && event->has_ended &&
                                    set_has(may_exit, event->node));
}

int64_t monitor_check_deadlines(struct monitor *self, int64_t now_us) {
    check_deadlines(self, now_us);
    if (self->found.count > 0)
        emit_found_violations(self, false);
    return self->found.next_check_us;
}

void monitor_add_violation(struct monitor *self, const struct violation *violation) {
    emit_violation(self, violation, self->seq, false);
}

void monitor_replay_event(struct monitor *self, const struct event *event) {
    self->seq = event->seq;
    count_event(self, event);
    check_deadlines(self, event->t_us);
    check_event(self, event);
}

/* ---- end of the run ---- */

int64_t monitor_pending_until_us(const struct monitor *self, int64_t planned_end_us) {
    const struct subject_checker *checker = subject_checker_of(self->state.subject);
    const int64_t pending_until_us = checker->pending_until_us != NULL
                                         ? checker->pending_until_us(self, planned_end_us)
                                         : TIME_DISTANT_PAST;
    return time_max(
        time_max(pending_until_us, common_checker_pending_until_us(self, planned_end_us)),
        busy_checker_pending_until_us(self, planned_end_us));
}

struct node_set monitor_viable_nodes(const struct monitor *self) {
    if (!self->state.node[0].started || !state_is_ready(&self->state))
        return set_all(self->state.cluster.node_count);
    return subject_checker_of(self->state.subject)->viable_nodes(self);
}

bool monitor_hint(const struct monitor *self, struct text *out) {
    const struct subject_checker *checker = subject_checker_of(self->state.subject);
    return checker->hint != NULL && checker->hint(self, out);
}

struct unchecked monitor_unchecked(const struct monitor *self, int64_t now_us) {
    const struct subject_checker *checker = subject_checker_of(self->state.subject);
    if (checker->unchecked == NULL)
        return (struct unchecked){ .custom = NULL };
    return checker->unchecked(self, now_us);
}
