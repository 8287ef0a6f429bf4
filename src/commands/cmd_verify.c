/* `verify`: recorded traces, judged again by the same judges as live runs. */
#include <inttypes.h>
#include <string.h>

#include "commands.h"
#include "commands/report.h"

struct verification {
    struct event_sink sink; /* the monitor tells here */
    struct recording recording;
    struct monitor monitor;
    struct outcome outcome;
    FILE *talk;         /* for what fails nothing; NULL: nobody listens */
    struct event cause; /* of logs: the event at hand */
    uint64_t line_no;   /* of the event at hand */
    uint64_t events;    /* of the trace, its violations included */
};

/* By the line of the log, also where that has been written into a trace. */
static void say_logged(const struct verification *self, struct text *out) {
    const struct event *cause = &self->cause;
    if (cause->logged.file[0] != '\0') text_addf(out, "%s:%u:1: ", cause->logged.file, cause->line);
    text_add(out, "violated at ");
    logs_add_moment(&self->recording.header.logs, cause->t_us, out);
    text_add(out, ": ");
}

/* The violations of the monitor, not those that stand in the trace. */
static void on_event(struct event_sink *sink, const struct event *event) {
    struct verification *self = (struct verification *)sink; /* its first member */
    char line[OUTCOME_LINE_BYTES];
    const bool violated = event->kind == EVENT_VIOLATION;
    if (event->kind == EVENT_LOG) self->cause = *event;
    if (!violated && (event->kind != EVENT_EXPECT || event->met)) return;
    struct text text = text_in(line, sizeof line);
    if (self->recording.header.elect.logs) {
        say_logged(self, &text);
    } else {
        text_addf(&text, "%.120s:%" PRIu64 ":1: ", self->recording.lines.path, self->line_no);
        if (violated) text_addf(&text, "violated at %" PRId64 " us: ", event->t_us);
        else text_add(&text, "failed in the run: ");
    }
    text_add(&text, event->text);
    if (!violated || monitor_fails(&self->monitor, event)) {
        outcome_fail(&self->outcome, line);
    } else if (self->talk != NULL) {
        print(self->talk, "%s (%s)\n", line, event->expected ? "expected" : "reported only");
    }
}
_Static_assert(offsetof(struct verification, sink) == 0, "on_event() finds it from its sink");

/* That something never ends shows on the graph of all states, and a path is only its beginning:
 * there the explorer's word counts. */
static void take_livelock(struct verification *self, const struct event *event) {
    struct violation violation = { .property = (enum property)event->property,
                                   .t_us = event->t_us };
    if (self->monitor.engine != ENGINE_CHECK || !property_is_liveness(violation.property)) return;
    if (self->monitor.state.broken[violation.property] > 0) return;
    memcpy(violation.detail, event->text, sizeof violation.detail);
    monitor_violation(&self->monitor, &violation);
}

/* A program that ended was let for its node alone. */
static void note_expected(struct verification *self, const struct event *event,
                          const struct event *violation) {
    struct monitor *monitor = &self->monitor;
    if (!violation->expected) return;
    if (violation->property == PROPERTY_N1 && event->kind == EVENT_ERROR && event->ended) {
        monitor->may_end = set_with(monitor->may_end, event->node);
    } else {
        monitor->expected |= UINT32_C(1) << violation->property;
    }
}

/* Each event waits for the violations that stand behind it: they say what the run expected. */
static enum err take_all(struct verification *self, struct err_info *info) {
    static struct event event, next, violation;
    enum err err;
    enum engine_answer answer = recording_next(&self->recording, &event, &err, info);
    while (answer == ENGINE_EVENT) {
        violation = event;
        self->line_no = self->recording.lines.line_no;
        self->events++;
        while ((answer = recording_next(&self->recording, &next, &err, info)) == ENGINE_EVENT &&
               next.kind == EVENT_VIOLATION) {
            violation = next;
            self->events++;
            note_expected(self, &event, &next);
        }
        if (event.kind != EVENT_VIOLATION) monitor_event(&self->monitor, &event);
        monitor_time(&self->monitor, violation.t_us);
        if (violation.kind == EVENT_VIOLATION) take_livelock(self, &violation);
        event = next;
    }
    return err;
}

/* A trace that ends with another count than it has lost lines on the way, or gained some.  Its
 * violations and its exit code are not held against ours: what fails a run depends on options
 * of the run, and a signal or a full disk may have ended it. */
static enum err check_verdict(const struct verification *self, struct err_info *info) {
    const struct trace_verdict *said = &self->recording.verdict, *counted = &self->outcome.verdict;
    const struct {
        const char *what;
        uint64_t said, counted;
    } counts[] = {
        { "events", said->events, counted->events },
        { "elections", said->elections, counted->elections },
        { "expectations met", said->expectations_met, counted->expectations_met },
        { "expectations failed", said->expectations_failed, counted->expectations_failed },
#define X(symbol, name, help)                                                                      \
    { name " messages", said->messages[MESSAGE_##symbol], counted->messages[MESSAGE_##symbol] },
        MESSAGE_KINDS(X)
#undef X
    };
    for (size_t i = 0; self->recording.has_verdict && i < sizeof counts / sizeof counts[0]; i++) {
        if (counts[i].said == counts[i].counted) continue;
        return err_say(info, ERR_TRACE,
                       "%.120s:%" PRIu64 ":1: the verdict counts %" PRIu64 " %s, but the trace has "
                       "%" PRIu64,
                       self->recording.lines.path, self->recording.lines.line_no, counts[i].said,
                       counts[i].what, counts[i].counted);
    }
    return ERR_NONE;
}

static enum err judge_trace(struct verification *self, const struct options *options,
                            struct err_info *info) {
    self->outcome.header = self->recording.header;
    self->sink.put = on_event;
    monitor_init(&self->monitor, &self->recording.header, &self->sink);
    self->monitor.strict_liveness = options_has(options, "strict-liveness");
    enum err err = take_all(self, info);
    outcome_end(&self->outcome, &self->monitor, self->recording.t_us,
                options_number(options, "judge", 0));
    self->outcome.verdict.events = self->events;
    if (err == ERR_NONE) err = check_verdict(self, info);
    self->outcome.cut_short = err == ERR_CUT_SHORT;
    recording_close(&self->recording);
    return err;
}

static int verify_main(const struct options *options) {
    static struct verification self; /* large */
    struct report report;
    int exit_code = EXIT_HOLDS;
    const bool talks = options_format(options) == REPORT_TEXT && !options_has(options, "quiet");
    struct err_info info = { "" };
    memset(&self, 0, sizeof self);
    enum err err = recording_take(&self.recording, options, &info);
    const bool traces = self.recording.of_trace; /* each has its verdict, all logs have one */
    if (err == ERR_USAGE || (err != ERR_NONE && !traces)) return setup_fail(err, &info);
    const int count = traces ? options->operand_count : 1;
    report_begin(&report, stdout, options_format(options), count);
    for (int i = 0; i < count; i++) {
        const char *path = traces ? options->operands[i] : self.recording.name,
                   *shown = strcmp(path, "-") == 0 ? "stdin" : path;
        struct trace_verdict *verdict = &self.outcome.verdict;
        if (i > 0) {
            memset(&self, 0, sizeof self);
            info.text[0] = '\0';
            err = recording_open(&self.recording, path, &info);
        }
        self.talk = talks ? stdout : NULL;
        text_copy(self.outcome.name, sizeof self.outcome.name, shown);
        text_copy(self.outcome.source, sizeof self.outcome.source, shown);
        if (err == ERR_NONE) err = judge_trace(&self, options, &info);
        if (err != ERR_NONE) {
            verdict->exit = exit_code_worse(verdict->exit, setup_fail(err, &info));
            outcome_fail(&self.outcome, info.text[0] != '\0' ? info.text : err_text(err));
        }
        exit_code = exit_code_worse(exit_code, verdict->exit);
        report_outcome(&report, &self.outcome);
        output_note(stdout);
    }
    report_end(&report);
    return exit_code;
}

static const struct option_row verify_options[] = {
    FORMAT_OPTION("text", "json", "tap", "junit"),
    { "strict-liveness", "", "L1-L3 fail a threaded run, too", .type = TAKES_NOTHING },
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

const struct subcommand cmd_verify = {
    .name = "verify",
    .operands = "TRACE|LOG...",
    .summary = "judge recorded traces, or logs, offline",
    .options = { verify_options, log_options },
    .has_verdict = true,
    .main = verify_main,
};
