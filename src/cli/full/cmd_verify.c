/* `verify`: judges recorded traces with the same monitor as a live run.  The monitor
 * is fed the events and finds the violations anew.  Those that the trace itself has only tell
 * which of them the scenario expected. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "cli/outcome_print.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/message.h"
#include "core/judge/monitor.h"
#include "core/judge/violations.h"
#include "core/tell/words.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "report/told_story.h"
#include "runtime/io/print.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"
#include "systems/subject/judge/properties.h"

static const struct option_row verify_options[] = {
    { "verbose", "", "the details of the verdict", .letter = 'v' },
    { 0 },
};

struct verifier {
    struct event_sink sink; /* first, so that on_event() finds the rest */
    struct trace_source source;
    struct monitor monitor;
    struct outcome outcome;
    struct story_teller teller;
    bool prints_notes; /* violations that do not fail the run */
    uint64_t line_no;  /* of the current event */
    uint64_t events;   /* in the trace, its violations included */
};

/* Receives the monitor's events, with the violations that it finds now.  A failed expectation,
 * or a violation that fails the run, is added to the outcome with its place in the file; other
 * violations are at most printed. */
static void on_event(struct event_sink *sink, const struct event *event) {
    struct verifier *self = (struct verifier *)sink;
    const bool violated = event->kind == EVENT_VIOLATION;
    teller_event(&self->teller, &self->monitor.state, event);
    if (!violated && (event->kind != EVENT_EXPECT || event->met))
        return;

    struct text text = text_local(OUTCOME_LINE_BYTES);
    text_addf(&text, "%.120s:%" PRIu64 ":1: ", self->source.lines.path, self->line_no);
    if (violated)
        text_addf(&text, "violated at %s", words_moment(event_violated_us(event)).data);
    else
        text_add(&text, "failed in the run");

    text_add(&text, ": ");
    if (violated)
        text_add(&text, event->detail);
    else
        event_add_statement(event->statement, &self->source.header.elect.timers, &text);

    if (self->outcome.failure_count < OUTCOME_FAILURES_MAX)
        self->outcome.failure[self->outcome.failure_count].is_loss =
            violated && event->property == PROPERTY_W1 && monitor_fails(&self->monitor, event);
    /* Expected violations do not fail the run, nor, without --strict-liveness, missed liveness
     * of the built-in election on threads, which depends on the machine's load. */
    if (!violated || monitor_fails(&self->monitor, event)) {
        outcome_fail(&self->outcome, text.data);
        teller_failure(&self->teller);
    } else if (self->prints_notes) {
        print(stdout, "%s (%s)\n", text.data, event->expected ? "expected" : "reported only");
    }
}

/* Feeds all events to the monitor, and returns the error that ended the reading, if any.  Each
 * event is judged only after the violations that follow it are read, because they say what was
 * expected. */
static enum err judge_events(struct verifier *self, struct err_info *info) {
    struct event event, next, last;
    struct monitor *monitor = &self->monitor;
    enum err err;
    enum engine_answer answer = trace_source_next(&self->source, &event, &err, info);

    /* `event` is to be judged, `last` is the last of it and its recorded violations, and `next`
     * is the event after those. */
    for (; answer == ENGINE_EVENT; event = next) {
        last = event;
        self->line_no = self->source.lines.line_no;
        uint64_t last_line_no = self->line_no;
        self->events++;

        for (;;) {
            answer = trace_source_next(&self->source, &next, &err, info);
            if (answer != ENGINE_EVENT || next.kind != EVENT_VIOLATION)
                break;

            last = next;
            last_line_no = self->source.lines.line_no;
            self->events++;
            if (!next.expected)
                continue;
            /* Tell the monitor what is expected. */
            if (next.property == PROPERTY_N1 && event.kind == EVENT_ERROR && event.ended)
                monitor->may_end = set_with(monitor->may_end, event.node); /* only this program */
            else
                monitor->expected |= UINT32_C(1) << next.property;
        }

        /* A recorded violation can be `event` only at the very start.  It is not fed either. */
        if (event.kind != EVENT_VIOLATION)
            monitor_event(monitor, &event);

        /* This checks the deadlines that have passed by then.  No event is their cause. */
        self->line_no = last_line_no;
        monitor_time(monitor, last.t_us);

        /* A livelock shows only on the graph of all states, not on one path: trust the explorer. */
        if (last.kind == EVENT_VIOLATION && monitor->header.engine == ENGINE_CHECK &&
            property_is_liveness((enum property)last.property) &&
            monitor->state.broken[last.property] == 0) {
            struct violation livelock = { .property = (enum property)last.property,
                                          .t_us = last.t_us };
            memcpy(livelock.detail, last.detail, sizeof livelock.detail);
            monitor_violation(monitor, &livelock);
        }
    }

    return err;
}

/* Returns ERR_TRACE if the counts in the trace's last line differ from ours, which means that
 * lines were lost or added.  Violations and the exit code are not compared: they depend on the
 * run's options, on signals, or on a full disk. */
static enum err check_counts(const struct verifier *self, struct err_info *info) {
    const struct trace_verdict *stated = &self->source.verdict, *counted = &self->outcome.verdict;
    const struct {
        const char *what;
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
    /* A trace that is cut short has no verdict to compare with. */
    for (size_t i = 0; self->source.has_verdict && i < COUNT_OF(counts); i++) {
        if (counts[i].stated == counts[i].counted)
            continue;
        return err_describe(info, ERR_TRACE,
                            "%.120s:%" PRIu64 ":1: the verdict counts %" PRIu64
                            " %s, but the trace has %" PRIu64,
                            self->source.lines.path, self->source.lines.line_no, counts[i].stated,
                            counts[i].what, counts[i].counted);
    }
    return ERR_NONE;
}

/* Judges the open trace source into self->outcome, and closes it.  Returns an error if it could
 * not be read to its end or its counts are wrong; a violation is not an error. */
static enum err judge_source(struct verifier *self, const struct options *options,
                             struct err_info *info) {
    self->source.header.programs.stable |= options->settings.programs.stable;
    self->outcome.header = self->source.header;
    self->sink.put = on_event;
    teller_init(&self->teller, &self->outcome.story);
    monitor_init(&self->monitor, &self->source.header, &self->sink);
    self->monitor.strict_liveness = options_has(options, "strict-liveness");

    enum err err = judge_events(self, info);
    /* Only the trace's last line knows what the run has not reached. */
    if (self->source.has_verdict)
        self->monitor.verdict.expectations_unreached = self->source.verdict.expectations_unreached;

    teller_end(&self->teller, &self->monitor.state);
    outcome_end(&self->outcome, &self->monitor, self->source.t_us, options);
    /* The trace's own verdict counts its own violations as events, so do not count ours. */
    self->outcome.verdict.events = self->events;
    if (err == ERR_NONE)
        err = check_counts(self, info);

    self->outcome.cut_short = err == ERR_CUT_SHORT;
    trace_source_close(&self->source);
    return err;
}

/* Judges and reports each trace in turn.  Returns the worst exit code. */
static int verify_main(const struct options *options) {
    struct verifier *self = calloc(1, sizeof *self);
    if (self == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    struct outcome_printer report;
    int code = EXIT_HOLDS;

    outcome_print_begin(&report, stdout, options, options->operand_count);
    for (int i = 0; i < report.total; i++) {
        const char *path = options->operands[i];
        struct err_info info = { "" };
        memset(self, 0, sizeof *self);
        enum err err = trace_source_open(&self->source, path, &info);

        self->prints_notes = report.format == REPORT_TEXT && !options_has(options, "quiet");
        self->outcome.source = text_equal(path, "-") ? "stdin" : path;
        self->outcome.name = self->outcome.source;
        self->outcome.header.subject = &subject_builtin; /* until a header has been read */
        if (err == ERR_NONE)
            err = judge_source(self, options, &info);
        outcome_error(&self->outcome, err, &info);
        /* A violation outranks a signal, which outranks errors and an inconclusive run. */
        code = exit_code_worse(code, self->outcome.verdict.exit);
        outcome_print(&report, &self->outcome);
    }

    outcome_print_end(&report);
    free(self);
    return code;
}

const struct subcommand cmd_verify = {
    .name = "verify",
    .operands = "TRACE...",
    .summary = "check recorded traces",
    .options = { verify_options, outcome_print_options },
    .settings = SETTING_BIT(STABLE),
    .has_verdict = true,
    .main = verify_main,
};
