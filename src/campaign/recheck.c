/* Rechecks a trace.  Each event is checked only after the recorded violations that follow it have
 * been read. */
#include "campaign/recheck.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/election/message.h"
#include "core/checker/monitor.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/io/lines.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"

static void expect_violation(struct monitor *monitor, const struct event *violation,
                             const struct event *cause) {
    if (violation->property == PROPERTY_NODE_PROTOCOL && cause->kind == EVENT_ERROR &&
        cause->has_ended)
        monitor->may_exit = set_with(monitor->may_exit, cause->node);
    else
        monitor->expected_violations |= UINT32_C(1) << violation->property;
}

/* Accepts a recorded livelock without checking it, because a livelock can only be detected in the
 * model checker's state graph. */
static void adopt_livelock(struct monitor *monitor, const struct event *event) {
    if (event->kind != EVENT_VIOLATION || monitor->header.engine != ENGINE_CHECK)
        return;

    struct violation livelock = { .property = (enum property)event->property, .t_us = event->t_us };
    memcpy(livelock.detail, event->detail, sizeof livelock.detail);
    if (property_is_liveness(livelock.property) &&
        monitor->state.violation_counts[livelock.property] == 0)
        monitor_add_violation(monitor, &livelock);
}

/* Checks *next, then replaces it with the next event that is not a violation.  Returns the status
 * of trace_source_next(). */
static enum engine_status check_next(struct recheck *self, struct event *next, enum err *err,
                                     struct err_info *info) {
    const struct event event = *next;
    struct event last;
    uint64_t last_line;
    enum engine_status status;

    self->line = self->source->lines.line_no;
    do {
        last = *next;
        last_line = self->source->lines.line_no;
        self->event_count++;
        if (last.kind == EVENT_VIOLATION && last.expected)
            expect_violation(self->monitor, &last, &event);
        status = trace_source_next(self->source, next, err, info);
    } while (status == ENGINE_EVENT && next->kind == EVENT_VIOLATION);

    if (event.kind != EVENT_VIOLATION)
        monitor_handle_event(self->monitor, &event);

    /* A missed deadline has no causing event. */
    self->line = last_line;
    (void)monitor_check_deadlines(self->monitor, last.t_us);
    adopt_livelock(self->monitor, &last);
    return status;
}

/* Violations and the exit code are not compared: they depend on options and on signals. */
static enum err check_counts(const struct trace_source *source, const struct trace_verdict *counted,
                             struct err_info *info) {
    const struct trace_verdict *stated = &source->verdict;
    const struct {
        const char *name;
        uint64_t stated, counted;
    } counts[] = {
        { "events", stated->events, counted->events },
        { "elections", stated->elections, counted->elections },
        { "expectations met", stated->expectations_met, counted->expectations_met },
        { "expectations failed", stated->expectations_failed, counted->expectations_failed },
#define X(symbol, name)                                                                            \
    { name " messages", stated->messages[MESSAGE_##symbol], counted->messages[MESSAGE_##symbol] },
        MESSAGE_KINDS(X)
#undef X
    };

    for (size_t i = 0; i < COUNT_OF(counts); i++) {
        if (counts[i].stated == counts[i].counted)
            continue;

        err_info_set(info, "the verdict counts %" PRIu64 " %s, but the trace has %" PRIu64,
                     counts[i].stated, counts[i].name, counts[i].counted);
        return lines_error(&source->lines, 1, info->text, info);
    }

    return ERR_NONE;
}

enum err recheck_all(struct recheck *self, struct err_info *info) {
    struct event event;
    enum err err;
    enum engine_status status = trace_source_next(self->source, &event, &err, info);
    while (status == ENGINE_EVENT)
        status = check_next(self, &event, &err, info);

    if (self->source->verdict.end_us > self->source->last_t_us)
        (void)monitor_check_deadlines(self->monitor, self->source->verdict.end_us);

    struct trace_verdict *counts = &self->monitor->verdict;
    counts->events = self->event_count;
    counts->ended_early = self->source->verdict.ended_early;
    counts->expectations_unreached = self->source->verdict.expectations_unreached;
    return err == ERR_NONE ? check_counts(self->source, counts, info) : err;
}
