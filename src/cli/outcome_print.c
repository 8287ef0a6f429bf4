/* Reports the outcomes of runs or traces as text, JSON, TAP or JUnit XML.  The text says why
 * a run failed, then its numbers, with -v the details, and then the failures. */
#include "cli/outcome_print.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/judge/unjudged.h"
#include "core/judge/verdict.h"
#include "core/tell/story.h"
#include "core/tell/story_words.h"
#include "core/trace/availability.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/junit.h"
#include "report/subject_report.h"
#include "report/told_story.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"

enum { OWN_LINES_BYTES = 4096 }; /* for the lines that a subject adds */

const struct option_row outcome_print_options[] = {
    FORMAT_OPTION("text", "json", "tap", "junit"),
    { "strict-liveness", "", .help = "late elections also fail a run on real threads" },
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* ---- parts of several formats ---------------------------------------------------------------- */

/* Prints a line below the verdict: into the test case of JUnit, and otherwise indented. */
static void put_line(struct outcome_printer *self, const char *line) {
    if (self->format == REPORT_JUNIT)
        junit_line(&self->junit, line);
    else
        print(self->out.out, VERDICT_INDENT "%s\n", line);
}

/* Prints several such lines, and overwrites their newlines. */
static void put_lines(struct outcome_printer *self, char *lines) {
    char *rest;
    for (char *line = strtok_r(lines, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest))
        put_line(self, line);
}

/* Returns what a subject gets to know of an outcome. */
static struct ended_run run_of(const struct outcome *outcome) {
    return (struct ended_run){
        .header = &outcome->header,
        .summary = &outcome->summary,
        .own_state = outcome->own,
        .end_us = outcome->t_us,
        .exit = outcome->verdict.exit,
    };
}

/* Are lost writes told among the failures, too?  The plain text tells them once, above. */
static bool repeats_loss(const struct outcome_printer *self) {
    return self->format == REPORT_JUNIT || self->is_verbose;
}

static void put_story(struct outcome_printer *self, const struct told_story *story) {
    for (int i = 0;; i++) {
        struct text line = text_local(STORY_SENTENCE_BYTES);
        if (!told_story_line(story, i, &line))
            return;
        put_line(self, line.data);
    }
}

/* Prints the failures of a run, for text and JUnit, their story, and the commands to repeat the run
 * and to look at it. */
static void put_failures(struct outcome_printer *self, const struct outcome *outcome) {
    const int count = outcome_failures_kept(outcome);
    for (int i = 0; i < count; i++) {
        if (!outcome->failure[i].is_loss || repeats_loss(self))
            put_line(self, outcome->failure[i].text);
    }

    if (outcome->failure_count > count)
        put_line(self, text_temp("... and %d more", outcome->failure_count - count));
    put_story(self, &outcome->story);

    /* Whatever else is missing, the seed of a run that we played is always told. */
    if (outcome->again[0] != '\0' && !outcome->look_repeats)
        put_line(self, text_temp("to repeat: %s", outcome->again));
    else if (outcome->scenario_file != NULL && outcome->has_results && !outcome->look_repeats)
        put_line(self, text_temp("to repeat: run the same command with --seed %" PRIu64,
                                 outcome->header.seed));
    if (outcome->look[0] != '\0')
        put_line(self, outcome->look);
}

/* ---- text ------------------------------------------------------------------------------------ */

/* Prints the counts of a run: "3 of 3 expectations met, 0 violations, 2 elections, ...". */
static void put_counts(struct outcome_printer *self, const struct outcome *outcome) {
    const struct trace_verdict *verdict = &outcome->verdict;
    struct text line = text_local(OUTCOME_LINE_BYTES);
    verdict_describe_expectations(verdict, &line);

    text_addf(&line, ", %" PRIu64 " violation%s", verdict->violations, plural(verdict->violations));
    text_addf(&line, ", %" PRIu64 " election%s", verdict->elections, plural(verdict->elections));
    text_addf(&line, ", %" PRIu64 " event%s", verdict->events, plural(verdict->events));
    text_addf(&line, ", seed %" PRIu64, outcome->header.seed);
    put_line(self, line.data);
}

/* Prints for how long two nodes claimed to lead. */
static void put_claims(struct outcome_printer *self, const struct summary *summary) {
    struct text line = text_local(OUTCOME_LINE_BYTES);
    summary_describe_claims(summary, &line);
    if (self->format == REPORT_TAP)
        print(self->out.out, "# %s\n", line.data);
    else
        put_line(self, line.data);
}

/* Prints what -v tells about the four numbers. */
static void put_number_details(struct outcome_printer *self, const struct outcome *outcome) {
    const struct summary *summary = &outcome->summary;
    if (summary->failovers > 1)
        put_line(self, text_temp("%" PRIu64 " failovers; the longest after a fault is shown",
                                 summary->failovers));

    if (summary->longest.length_us > 0) {
        struct text line = text_local(OUTCOME_LINE_BYTES);
        text_addf(&line, "longest outage %s", summary_time(summary->longest.length_us).data);
        outage_describe(&summary->longest, &line);
        put_line(self, line.data);
    }

    if (summary->claimed_us > 0 && !summary_hides_claims(summary))
        put_claims(self, summary);
}

/* Prints a line for each reason why properties were not checked. */
static void put_unjudged(struct outcome_printer *self, const struct unjudged *unjudged) {
    for (enum unjudged_reason why = UNJUDGED_NOT + 1; why < UNJUDGED_COUNT; why++) {
        struct text group = text_local(400);
        unjudged_describe_reason(unjudged, why, &group);
        if (group.length > 0)
            put_line(self, text_temp("not checked: %s", group.data));
    }
}

/* Prints what follows the numbers: the details if they are wanted, and what must be said anyway. */
static void put_remarks(struct outcome_printer *self, const struct outcome *outcome,
                        bool with_details) {
    const int exit = outcome->verdict.exit;
    const struct subject_report *report = subject_report_of(outcome->header.subject);
    const struct ended_run run = run_of(outcome);
    struct text remarks = text_local(OWN_LINES_BYTES), details = text_local(OWN_LINES_BYTES);
    struct text busy = text_local(OUTCOME_LINE_BYTES);

    if (report->describe_result != NULL)
        report->describe_result(&run, &remarks, with_details ? &details : NULL);
    put_lines(self, remarks.data);

    summary_describe_busy(&outcome->summary, &busy);
    if (busy.length > 0)
        put_line(self, busy.data);

    if (with_details) {
        put_counts(self, outcome);
        put_number_details(self, outcome);
        put_lines(self, details.data);
    }

    if (with_details || (exit == EXIT_INCONCLUSIVE && !outcome->cut_short && !outcome->is_in_doubt))
        put_unjudged(self, &outcome->unjudged);
    if (outcome->caveat != NULL && (!with_details || outcome->gave_up))
        put_line(self, outcome->caveat);

    if (outcome->hint[0] != '\0')
        put_line(self, outcome->hint);
    if (outcome->idle_faults[0] != '\0')
        put_line(self, outcome->idle_faults);
}

/* Prints the fourth number, the lost writes, unless the reason of the verdict has told it. */
static void put_writes(struct outcome_printer *self, const struct outcome *outcome) {
    struct text writes = text_local(VERDICT_REASON_BYTES);
    summary_describe_writes(&outcome->summary, &writes);
    if (strstr(outcome_reason(outcome).data, writes.data) == NULL)
        put_line(self, writes.data);
}

/* Did an error or a signal end the run, so that it has no verdict? */
static bool is_broken_off(const struct outcome *outcome) {
    return outcome->is_starved || text_equal(outcome_word(outcome), "ERROR");
}

/* Prints one outcome for people. */
static void put_text(struct outcome_printer *self, const struct outcome *outcome) {
    print_verdict_line(self->out.out, outcome_word(outcome), outcome->name,
                       outcome_reason(outcome).data);
    if (is_broken_off(outcome))
        return;

    put_line(self, print_numbers(&outcome->summary, 0).data);
    if (summary_hides_claims(&outcome->summary))
        put_claims(self, &outcome->summary);
    put_writes(self, outcome);
    put_remarks(self, outcome, self->is_verbose);
    if (outcome->verdict.exit != EXIT_HOLDS)
        put_failures(self, outcome);
}

/* ---- JSON ------------------------------------------------------------------------------------ */

/* Writes the figures beside `summary`.  Unlike it they count every node that claims to
 * lead, and the first election as an outage. */
static void put_json_outages(struct writer *out, const struct outcome *outcome) {
    writer_put(out, "outage_us", outcome->availability.longest.length_us);
    writer_put(out, "outage_from_us", outcome->availability.longest.from_us);
    writer_put(out, "two_leaders_us", outcome->availability.split_us);
}

/* Writes what ran. */
static void put_json_subject(struct writer *out, const struct trace_header *header) {
    writer_put(out, "engine", engine_name(header->engine));
    writer_put(out, "nodes", header->elect.nodes);
    writer_put(out, "quorum", quorum_table[header->elect.policy].name);
    if (header->subject->runs_command)
        writer_put(out, "program", header->programs.command);
}

/* Writes one outcome as an object. */
static void put_json(struct writer *out, const struct outcome *outcome) {
    const struct trace_verdict *verdict = &outcome->verdict;
    writer_new_line(out);
    writer_begin(out, NULL, '{');
    writer_put(out, "name", outcome->name);
    writer_put(out, "file", outcome->source);
    writer_put(out, "exit", verdict->exit);
    if (outcome->cut_short)
        writer_bool(out, "complete", false, NULL);

    put_json_subject(out, &outcome->header);
    writer_put(out, "t_us", outcome->t_us);
    writer_begin(out, "expectations", '{');
    writer_put(out, "met", verdict->expectations_met);
    writer_put(out, "failed", verdict->expectations_failed);
    if (verdict->expectations_unreached > 0) {
        writer_put(out, "not_reached", verdict->expectations_unreached);
        writer_put(out, "total", verdict_expectations(verdict));
    }

    writer_end(out);
    writer_put(out, "violations", verdict->violations);
    writer_put(out, "elections", verdict->elections);
    writer_put(out, "events", verdict->events);
    writer_seed(out, "seed", outcome->header.seed, NULL);

    const struct subject_report *report = subject_report_of(outcome->header.subject);
    const struct ended_run run = run_of(outcome);
    if (!report->omits_role_outages)
        put_json_outages(out, outcome);
    if (report->write_result != NULL)
        report->write_result(&run, out);

    writer_unjudged(out, "not_checked", &outcome->unjudged);
    if (outcome->hint[0] != '\0')
        writer_put(out, "hint", outcome->hint);
    if (outcome->idle_faults[0] != '\0')
        writer_put(out, "idle_faults", outcome->idle_faults);

    writer_begin(out, "failures", '[');
    for (int i = 0; i < outcome_failures_kept(outcome); i++)
        writer_put(out, NULL, outcome->failure[i].text);
    writer_end(out);
    if (outcome->story.count > 0) {
        writer_begin(out, "story", '[');
        for (int i = 0; i < outcome->story.count; i++)
            told_step_write(&outcome->story.step[i], out);
        writer_end(out);
        writer_put(out, "story_left_out", outcome->story.left_out);
    }

    writer_put(out, "reason", outcome_reason(outcome).data);
    writer_summary(out, "summary", &outcome->summary);
    writer_end(out);
}

/* ---- TAP and JUnit --------------------------------------------------------------------------- */

/* Prints a line of the YAML block in TAP.  `string` is quoted as in JSON, which is valid YAML,
 * too. */
static void put_yaml(FILE *out, const char *key, const char *string) {
    print(out, "  %s ", key);
    print_quoted(out, string);
    fputc('\n', out);
}

/* Prints the four numbers as a part of the YAML block. */
static void put_yaml_summary(FILE *out, const struct summary *summary) {
    fputs("  summary:\n", out);
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        const int64_t value = summary_value(summary, number);
        print(out, "    %s: %s\n", summary_info[number].key,
              value == SUMMARY_UNMEASURED ? "null" : short_format("%" PRId64, value).data);
    }

    const char *busy = summary->machine_busy ? "true" : "false";
    print(out, "    machine_busy: %s\n", summary->knows_machine ? busy : "null");
}

/* Writes one outcome as a test of TAP version 13: "ok" or "not ok", a YAML block with any failure
 * and the four numbers, and these again as a comment for people. */
static void put_tap(struct outcome_printer *self, const struct outcome *outcome) {
    FILE *out = self->out.out;
    const bool holds = outcome->verdict.exit == EXIT_HOLDS;
    print(out, "%s %d - ", holds ? "ok" : "not ok", self->passed + self->failed + 1);
    print_escaped(out, outcome->name, "#\\"); /* "x # TODO" would be a directive */
    fputs("\n  ---\n", out);

    if (!holds) {
        put_yaml(out, "file:", outcome->source);
        print(out, "  seed: \"%" PRIu64 "\"\n", outcome->header.seed);

        put_yaml(out, "message:", outcome_reason(outcome).data);
        if (outcome->failure_count > 0)
            fputs("  failures:\n", out);
        for (int i = 0; i < outcome_failures_kept(outcome); i++)
            put_yaml(out, "  -", outcome->failure[i].text);
    }

    put_yaml_summary(out, &outcome->summary);
    fputs("  ...\n", out);
    if (is_broken_off(outcome))
        return;

    print(out, "# %s\n", print_numbers(&outcome->summary, 0).data);
    if (summary_hides_claims(&outcome->summary))
        put_claims(self, &outcome->summary);
}

/* Writes one outcome as a JUnit test case, whose time is cluster time.  A violation is a
 * "failure", and anything else that did not pass is an "error". */
static void put_junit(struct outcome_printer *self, const struct outcome *outcome) {
    enum junit_result result = outcome->verdict.exit == EXIT_VIOLATED ? JUNIT_FAILED : JUNIT_ERROR;
    if (outcome->verdict.exit == EXIT_HOLDS)
        result = JUNIT_PASSED;

    junit_case(&self->junit, outcome->name, outcome->t_us, result, outcome_reason(outcome).data);
    if (result != JUNIT_PASSED)
        put_failures(self, outcome);
    if (is_broken_off(outcome))
        return;

    junit_output(&self->junit, print_numbers(&outcome->summary, 0).data);
    if (summary_hides_claims(&outcome->summary))
        put_claims(self, &outcome->summary);
    put_remarks(self, outcome, true);
}

/* ---- the report ------------------------------------------------------------------------------ */

void outcome_print_begin(struct outcome_printer *self, FILE *out, const struct options *options,
                         int total) {
    /* The words of --format are in the order of enum outcome_print_format. */
    *self = (struct outcome_printer){ .out = { .out = out, .json = options_json(options) },
                                      .format = (enum outcome_print_format)options_word_index(
                                          options, "format", REPORT_TEXT),
                                      .is_verbose = options_has(options, "verbose"),
                                      .total = total };
    if (self->format == REPORT_TAP)
        print(out, "TAP version 13\n1..%d\n", total);
    if (self->format == REPORT_JUNIT)
        junit_begin(&self->junit, out, "ringleader");

    writer_begin(&self->out, NULL, '{');
    writer_put(&self->out, "program", program_version);
    writer_begin(&self->out, "runs", '[');
}

void outcome_print(struct outcome_printer *self, const struct outcome *outcome) {
    if (self->format == REPORT_TAP)
        put_tap(self, outcome);
    else if (self->format == REPORT_JUNIT)
        put_junit(self, outcome);
    else if (self->format == REPORT_JSON)
        put_json(&self->out, outcome);
    else
        put_text(self, outcome);

    if (outcome->verdict.exit == EXIT_HOLDS)
        self->passed++;
    else
        self->failed++;

    fflush(self->out.out);
    output_note(self->out.out);
}

void outcome_print_end(struct outcome_printer *self) {
    struct writer *out = &self->out;
    const int count = self->passed + self->failed;
    if (self->format == REPORT_JUNIT) {
        for (int i = count; i < self->total; i++)
            junit_case(&self->junit, text_temp("run %d of %d", i + 1, self->total), 0,
                       JUNIT_SKIPPED, "ringleader was stopped before this run");
        junit_end(&self->junit);
    } else if (self->format == REPORT_TAP) {
        if (count < self->total)
            writer_text(out, "Bail out! ringleader was stopped before all scenarios were played\n");
    } else if (out->json || count > 1) {
        if (out->json)
            fputc('\n', out->out);

        /* This closes the list "runs" of outcome_print_begin(), and the last writer_end() its
         * object. */
        writer_end(out);
        writer_show(out, "passed", self->passed, "%s passed, ");
        writer_show(out, "failed", self->failed, "%s failed");
        writer_text(out, "\n");
        writer_end(out);
    }

    fflush(out->out);
}
