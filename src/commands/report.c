/* Reports the outcomes of runs or traces as text, JSON, TAP or JUnit XML.  Text and JSON share
 * their code: writer_text() writes only text, writer_put() only JSON, and writer_show() both.
 *
 * An outcome has the verdict of one run, with its exit code and counts, and its first failures.
 * An incident is a disturbance and what follows until the cluster has settled; its story lists
 * the main steps, and began_us identifies it.  The subject is what ran: the built-in election,
 * programs, a real system, or a cluster known only from logs.  `unjudged` has, for each
 * property, why it could not be judged, or UNJUDGED_NOT if it was. */
#include "commands/report.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/junit.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/outcome.h"
#include "election/quorum.h"
#include "io/output.h"
#include "io/print.h"
#include "io/version.h"
#include "io/writer.h"
#include "judge/unjudged.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/property.h"
#include "trace/subject.h"
#include "trace/writes.h"
#include "view/story.h"
#include "why/words.h"

const struct option_row report_options[] = {
    FORMAT_OPTION("text", "json", "tap", "junit"),
    { "strict-liveness", "", .help = "L1-L3 fail a threaded run, too" },
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* Returns in one line why a run did not pass.  The text is valid until the next call. */
static const char *main_reason(const struct outcome *self) {
    static char text[64];
    if (self->failure_count > 0)
        return self->failure[0].text;
    if (self->verdict.exit == EXIT_INCONCLUSIVE)
        return "not everything could be judged";
    /* A run that a signal ended has the exit code EXIT_SIGNAL_BASE plus that signal's number. */
    if (self->verdict.exit <= EXIT_SIGNAL_BASE)
        return "failed";

    return text_format(text, sizeof text, "ended by signal %d",
                       self->verdict.exit - EXIT_SIGNAL_BASE);
}

/* ---- parts of several formats ---------------------------------------------------------------- */

/* Prints a line about a failure: escaped for JUnit, and otherwise indented. */
static void put_line(const struct report *self, const char *line) {
    if (self->format == REPORT_JUNIT)
        junit_print(self->out.out, "", line);
    else
        print(self->out.out, "      %s", line);
    fputc('\n', self->out.out);
}

/* Prints the failures of a run, for text and JUnit, and the command to look at them.  The story
 * of an incident is told once, after the last failure that happened in it. */
static void put_failures(const struct report *self, const struct outcome *outcome) {
    const int count = outcome_failures_kept(outcome);
    for (int i = 0; i < count; i++) {
        const struct story *story = &outcome->failure[i].incident;
        put_line(self, outcome->failure[i].text);
        /* The next failure is in the same incident.  A story without steps is no incident. */
        if (i + 1 < count && outcome->failure[i + 1].incident.count > 0 &&
            outcome->failure[i + 1].incident.began_us == story->began_us)
            continue;

        for (int k = 0; k < story->count; k++) {
            struct text line = text_local(100);
            text_addf(&line, "%10s  ", words_moment(story->step[k].t_us).data);
            /* `false` asks for the step's full sentence, not the brief one. */
            story_step_describe(&story->step[k], false, &line);
            put_line(self, line.data);
        }
    }

    if (outcome->failure_count > count)
        put_line(self, text_temp("... and %d more", outcome->failure_count - count));
    if (outcome->look[0] != '\0')
        put_line(self, outcome->look);
}

/* Writes the longest outage that logs show.  They give only a range for its length, and may not
 * show every outage. */
static void put_logged_outage(struct writer *out, const struct logs_state *logs) {
    struct text range = text_local(64);
    duration_range_describe(logs->longest, &range);
    /* least_us and most_us bound the length; `assumed`: only if the members' clocks agree. */
    if (logs->longest.most_us == 0)
        writer_text(out, "no outage is logged");
    else
        writer_text(out, "longest outage %s%s", range.data,
                    logs->longest.assumed ? " if the clocks agree" : "");

    /* most_us is TIME_NEVER if the outage goes beyond an end of the logs. */
    writer_put(out, "outage_least_us", logs->longest.least_us);
    if (logs->longest.most_us != TIME_NEVER)
        writer_put(out, "outage_most_us", logs->longest.most_us);
}

/* Writes what became of the writes of a real system's clients, if there were any.  on_terminal
 * gives them lines of their own; scripts get everything in one line. */
static void put_writes(struct writer *out, const struct outcome *outcome, bool on_terminal) {
    /* pause_us is the longest time without a durable write, and two_us the time in which two
     * leaders acknowledged writes. */
    const struct write_cost cost = writes_cost(&outcome->writes, 0, outcome->t_us);
    if (outcome->writes.acknowledged > 0) {
        struct text writes = text_local(600);
        writes_describe(&outcome->writes, &writes);
        writer_text(out, on_terminal ? "\n      writes: %s\n      " : "; writes: %s; ",
                    writes.data);
        if (cost.pause_us == 0)
            writer_text(out, "longest outage 0");
        else
            writer_text(out, "longest outage %s (no durable write)",
                        short_seconds(cost.pause_us).data);
    }

    if (!outcome->header.has_clients)
        return;

    writer_begin(out, "writes", '{');
    writer_put(out, "acknowledged", outcome->writes.acknowledged);
    writer_put(out, "lost", outcome->writes.lost);
    writer_put(out, "outage_us", cost.pause_us);
    writer_put(out, "outage_from_us", cost.pause_from_us);
    writer_put(out, "two_writers_us", cost.two_us);
    writer_end(out);
}

/* Writes the figures of availability and what could not be judged, as in "longest outage 155 ms,
 * two leaders 0; not judged: L1 (give --recover)".  on_terminal allows line breaks. */
static void put_outages(struct writer *out, const struct outcome *outcome, bool on_terminal) {
    if (subject_info[outcome->header.subject].has_log_events) {
        put_logged_outage(out, &outcome->logs);
    } else {
        /* split_us is the time with two leaders, and `longest` the longest time with none.  With
         * clients, "outage" is kept for the time without writes. */
        const int64_t split_us = outcome->availability.split_us;
        writer_text(out, "%s %s", outcome->header.has_clients ? "no leader for" : "longest outage",
                    short_time(outcome->availability.longest.length_us).data);
        writer_put(out, "outage_us", outcome->availability.longest.length_us);
        writer_put(out, "outage_from_us", outcome->availability.longest.from_us);
        writer_put(out, "two_leaders_us", split_us);
        writer_text(out, ", two leaders %s", split_us > 0 ? short_time(split_us).data : "0");
        put_writes(out, outcome, on_terminal);
    }

    writer_unjudged(out, "not_judged", &outcome->unjudged);
}

/* ---- the formats ----------------------------------------------------------------------------- */

/* Returns the word that begins a run's summary: CUT is for a trace that was cut short, OPEN for
 * any other inconclusive one.  Returns NULL if an error or a signal ended the run. */
static const char *verdict_word(const struct outcome *outcome) {
    switch (outcome->verdict.exit) {
    case EXIT_HOLDS:
        return "PASS";
    case EXIT_VIOLATED:
        return "FAIL";
    case EXIT_INCONCLUSIVE:
        return outcome->cut_short ? "CUT" : "OPEN";
    default:
        return NULL;
    }
}

/* Writes one outcome: as text a summary and then the failures, as JSON one object. */
static void put_text_or_json(struct report *self, const struct outcome *outcome) {
    const struct trace_header *header = &outcome->header;
    const struct trace_verdict *verdict = &outcome->verdict;
    const bool logs = header->subject == SUBJECT_LOGS;
    struct writer *out = &self->out;
    /* After an error or a signal the text has only this line; the JSON keeps its usual form. */
    if (verdict_word(outcome) == NULL && !out->json) {
        writer_text(out, "ERROR %s: %s\n", outcome->name, main_reason(outcome));
        return;
    }

    writer_new_line(out);
    writer_begin(out, NULL, '{');
    writer_text(out, "%-5s ", verdict_word(outcome));
    writer_show(out, "name", outcome->name, "%s: ");
    writer_put(out, "file", outcome->source);
    writer_put(out, "exit", verdict->exit);
    if (outcome->cut_short)
        /* With NULL for its format this is written only to the JSON. */
        writer_bool(out, "complete", false, NULL);

    writer_put(out, "engine", logs ? "logs" : engine_name(header->engine));
    writer_put(out, "nodes", header->elect.nodes);
    if (logs)
        writer_show(out, "system", header->logs.system, "logs of %s");
    else
        writer_put(out, "quorum", quorum_table[header->elect.policy].name);
    if (subject_info[header->subject].runs_command)
        writer_put(out, "program", header->programs.command);

    if (header->subject == SUBJECT_SYSTEM) {
        writer_put(out, "system", header->programs.system);
        writer_put(out, "timeouts", header->programs.timeouts);
    }

    writer_put(out, "t_us", outcome->t_us);
    writer_begin(out, "expectations", '{');
    writer_put(out, "met", verdict->expectations_met);
    writer_put(out, "failed", verdict->expectations_failed);
    writer_end(out);
    if (!logs)
        writer_text(out, "%" PRIu64 " of %" PRIu64 " expectations met", verdict->expectations_met,
                    verdict->expectations_met + verdict->expectations_failed);

    /* In these formats the first %s is the number, and the second the "s" of a plural. */
    writer_show(out, "violations", verdict->violations, ", %s violation%s");
    writer_show(out, "elections", verdict->elections, ", %s election%s");
    writer_show(out, "events", verdict->events, ", %s event%s");
    if (!logs)
        writer_seed(out, "seed", header->seed, ", seed %s");

    const bool on_terminal = isatty(fileno(out->out)) != 0; /* scripts get one line */
    writer_text(out, on_terminal ? "\n      " : "; ");
    put_outages(out, outcome, on_terminal);
    writer_text(out, "\n");
    /* A hint says why no program seems to lead, or repeats a real system's last warning. */
    if (outcome->hint[0] != '\0')
        writer_show(out, "hint", outcome->hint, "      %s\n");

    writer_begin(out, "failures", '[');
    for (int i = 0; i < outcome_failures_kept(outcome); i++)
        writer_put(out, NULL, outcome->failure[i].text);
    writer_end(out);
    writer_summary(out, "summary", &outcome->summary);
    writer_end(out);
    if (!out->json && verdict->exit != EXIT_HOLDS)
        put_failures(self, outcome);
}

/* Prints a line of the YAML block in TAP.  `string` is quoted as in JSON, which is valid YAML,
 * too. */
static void put_yaml(FILE *out, const char *key, const char *string) {
    print(out, "  %s ", key);
    print_quoted(out, string);
    fputc('\n', out);
}

/* Writes one outcome as a test of TAP version 13: "ok" or "not ok", a YAML block about any
 * failure, and the outages as a comment. */
static void put_tap(struct report *self, const struct outcome *outcome) {
    FILE *out = self->out.out;
    const bool holds = outcome->verdict.exit == EXIT_HOLDS;
    print(out, "%s %d - ", holds ? "ok" : "not ok", self->passed + self->failed + 1);
    print_escaped(out, outcome->name, "#\\"); /* "x # TODO" would be a directive */
    fputc('\n', out);

    if (!holds) {
        fputs("  ---\n", out);
        put_yaml(out, "file:", outcome->source);
        /* Only what we ran ourselves has a seed; logs have none. */
        if (subject_info[outcome->header.subject].takes_faults)
            print(out, "  seed: \"%" PRIu64 "\"\n", outcome->header.seed);

        put_yaml(out, "message:", main_reason(outcome));
        if (outcome->failure_count > 0)
            fputs("  failures:\n", out);
        for (int i = 0; i < outcome_failures_kept(outcome); i++)
            put_yaml(out, "  -", outcome->failure[i].text);

        fputs("  ...\n", out);
    }

    fputs("# ", out);
    put_outages(&self->out, outcome, false);
    fputc('\n', out);
}

/* Writes one outcome as a JUnit test case, whose time is cluster time.  A violation is a
 * "failure", and anything else that did not pass is an "error". */
static void put_junit(struct report *self, const struct outcome *outcome) {
    FILE *out = self->out.out;
    const char *kind = outcome->verdict.exit == EXIT_VIOLATED ? "failure" : "error";
    junit_print(out, JUNIT_CASE, outcome->name);
    print(out, "\" time=\"%" PRId64 ".%06" PRId64 "\">\n", outcome->t_us / US_PER_S,
          outcome->t_us % US_PER_S);
    if (outcome->verdict.exit != EXIT_HOLDS) {
        junit_print(out, text_temp("    <%s message=\"", kind), main_reason(outcome));
        fputs("\">", out);
        put_failures(self, outcome);
        print(out, "</%s>\n", kind);
    }

    fputs("    <system-out>", out);
    put_outages(&self->out, outcome, false);
    fputs("</system-out>\n  </testcase>\n", out);
}

/* Starts a report on `total` runs in the format of --format, and writes its head. */
void report_begin(struct report *self, FILE *out, const struct options *options, int total) {
    /* The words of --format are in the order of enum report_format. */
    *self = (struct report){ .out = { .out = out, .json = options_json(options) },
                             .format = (enum report_format)options_word_index(options, "format",
                                                                              REPORT_TEXT),
                             .total = total };
    if (self->format == REPORT_TAP)
        print(out, "TAP version 13\n1..%d\n", total);
    if (self->format == REPORT_JUNIT)
        print(out, JUNIT_HEAD, total);

    /* These write nothing unless the format is JSON. */
    writer_begin(&self->out, NULL, '{');
    writer_put(&self->out, "program", program_version);
    writer_begin(&self->out, "runs", '[');
}

/* Writes one outcome in the report's format, and counts it for the summary. */
void report_outcome(struct report *self, const struct outcome *outcome) {
    if (self->format == REPORT_TAP)
        put_tap(self, outcome);
    else if (self->format == REPORT_JUNIT)
        put_junit(self, outcome);
    else
        put_text_or_json(self, outcome);
    if (outcome->verdict.exit == EXIT_HOLDS)
        self->passed++;
    else
        self->failed++;

    /* The summary names each property that any run left unjudged, with the latest reason. */
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (outcome->unjudged.why[i] != UNJUDGED_NOT)
            self->unjudged.why[i] = outcome->unjudged.why[i];
    }

    fflush(self->out.out);
    /* Remember why a write failed, if one did, for the message at exit. */
    output_note(self->out.out);
}

/* Closes the report.  The text gets a summary only after several runs, and TAP bails out if
 * fewer were played than it announced. */
void report_end(struct report *self) {
    struct writer *out = &self->out;
    const int count = self->passed + self->failed;
    if (self->format == REPORT_JUNIT) {
        writer_text(out, "</testsuite>\n");
    } else if (self->format == REPORT_TAP) {
        if (count < self->total)
            writer_text(out, "Bail out! ended before all were played\n");
    } else if (out->json || count > 1) {
        if (out->json)
            fputc('\n', out->out);

        /* This closes the list "runs" of report_begin(), and the last writer_end() its object. */
        writer_end(out);
        writer_show(out, "passed", self->passed, "%s passed, ");
        writer_show(out, "failed", self->failed, "%s failed");
        if (!out->json)
            writer_unjudged(out, NULL, &self->unjudged);

        writer_text(out, "\n");
        writer_end(out);
    }

    fflush(out->out);
}
