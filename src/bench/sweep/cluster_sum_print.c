/* All formats are made of the same sentences.  A merged sum comes from a file, so each of its texts
 * is printed as foreign. */
#include "bench/sweep/cluster_sum_print.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "bench/sweep/cluster_sum.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/verdict.h"
#include "core/tell/words.h"
#include "report/document.h"
#include "report/junit.h"
#include "report/repeat.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "runtime/io/print.h"
#include "runtime/io/writer.h"

enum { LINES_BYTES = 32768, SENTENCES_BYTES = 4096 };

/* ---- words ---- */

/* Adds each line behind `lead`. */
static void add_lines(const char *lead, const char *lines, struct text *out) {
    for (const char *at = lines, *end = at + strlen(at); at < end;) {
        size_t length;
        const char *begin = text_next_line(&at, end, &length);
        struct text line = text_local(SUM_ARGUMENTS_BYTES);
        text_add_n(&line, begin, length);
        text_addf(out, "%s%s\n", lead, line.data);
    }
}

/* Adds lines on what was seen, what it takes, and how sure that is. */
static void describe_failure(const struct cluster_failure *failure, struct text *out) {
    text_addf(out, "%s\n", failure->detail);
    if (failure->faults < failure->found_faults)
        text_addf(out, "shrunk from %" PRIu64 " to ", failure->found_faults);
    text_addf(out, "%" PRIu64 " fault%s%s%s%s\n", failure->faults, plural(failure->faults),
              failure->is_shrunk || failure->faults < 2 ? "" : ", which may not all be needed",
              failure->faults > 0 ? ": " : "", failure->schedule);

    text_addf(out, "found after %s; ", words_duration((int64_t)failure->found_us).data);
    if (failure->repeats > 0)
        text_addf(out, "it came again in %" PRIu64 " of %" PRIu64 " run%s", failure->recurrences,
                  failure->repeats, plural(failure->repeats));
    else
        text_add(out, "how often it comes again was not measured");
    text_add(out, " (real time is not deterministic)\n");
}

static void describe_repetition(const struct cluster_sum *sum,
                                const struct cluster_failure *failure, struct text *out) {
    const bool is_saved = failure->scenario[0] != '\0';
    if (!is_saved) {
        text_add(out, "its scenario, which --out DIR would save with its trace:\n");
        add_lines("    ", failure->statements, out);
    }

    text_add(out, "to repeat: ringleader run ");
    text_add_shell_path(out, is_saved ? failure->scenario : "FILE");
    text_addf(out, "%s\n", sum->arguments);
    if (failure->trace[0] == '\0')
        return;

    text_add(out, "to replay: ringleader replay ");
    text_add_shell_path(out, failure->trace);
    text_add_char(out, '\n');
}

static void describe_verdict(const struct cluster_sum *sum, struct text *out) {
    const uint64_t passed = sum->runs - sum->failed - sum->inconclusive;
    text_addf(out, "%" PRIu64 " of %" PRIu64 " run%s ", sum->failed > 0 ? sum->failed : passed,
              sum->runs, plural(sum->runs));
    if (sum->failed > 0)
        text_addf(out, "failed, in %d way%s", sum->failure_count,
                  plural((uint64_t)sum->failure_count));
    else
        text_add(out, "passed");

    if (sum->missing[0] != '\0')
        text_addf(out, "; still to run: --shard %s", sum->missing);
    else if (!sum->is_complete)
        text_add(out, "; the sweep was stopped before its end");
    else if (sum->runs == 0)
        text_add(out, "; --time was too short for a whole run");
}

/* Adds lines on what was tried, and what was not. */
static void describe_coverage(const struct cluster_sum *sum, struct text *out) {
    text_addf(out, "%" PRIu64 " fault%s in %s, with up to %" PRIu64 " cluster%s at a time",
              sum->faults, plural(sum->faults), words_duration((int64_t)sum->took_us).data,
              sum->side_by_side, plural(sum->side_by_side));
    if (sum->reruns > 0)
        text_addf(out, "; %" PRIu64 " more run%s to shrink and repeat", sum->reruns,
                  plural(sum->reruns));
    text_add_char(out, '\n');

    if (sum->not_rejoined > 0)
        text_addf(
            out,
            "%" PRIu64
            " run%s ended with a node that did not rejoin by itself, while the others served\n",
            sum->not_rejoined, plural(sum->not_rejoined));
    if (sum->inconclusive > 0)
        text_addf(out, "%" PRIu64 " run%s had no verdict; %s\n", sum->inconclusive,
                  plural(sum->inconclusive), sum->doubt);
    if (sum->lacks_client)
        text_add(out, "no client wrote, so lost writes were not checked\n");
}

/* ---- stdout ---- */

static void print_indented(const char *lines) {
    struct text indented = text_local(LINES_BYTES);
    add_lines("  ", lines, &indented);
    print_lines(stdout, indented.data);
}

void cluster_sum_print_failure(const struct cluster_sum *sum, const struct cluster_failure *failure,
                               struct sum_style style) {
    struct text lines = text_local(LINES_BYTES);
    if (style.format != SUM_TEXT)
        return;

    describe_failure(failure, &lines);
    if (!style.is_quiet)
        add_lines("", failure->story, &lines);
    describe_repetition(sum, failure, &lines);

    print(stdout, "seed %" PRIu64 ": %s\n", failure->seed, failure->kind);
    print_indented(lines.data);
    print(stdout, "\n");
}

static void print_text_end(const struct cluster_sum *sum) {
    struct text verdict = text_local(SENTENCES_BYTES), coverage = text_local(SENTENCES_BYTES);
    describe_verdict(sum, &verdict);
    describe_coverage(sum, &coverage);
    print_verdict_line(stdout, verdict_word(cluster_sum_exit(sum)), sum->subject, verdict.data);

    for (int i = 0; i < sum->failure_count; i++) {
        const struct cluster_failure *failure = &sum->failure[i];
        print(stdout, VERDICT_INDENT "%s: seed %" PRIu64, failure->kind, failure->seed);
        if (failure->alike > 0)
            print(stdout, " and %" PRIu64 " more", failure->alike);
        print(stdout, "\n");
    }

    struct text indented = text_local(SENTENCES_BYTES);
    add_lines(VERDICT_INDENT, coverage.data, &indented);
    print_lines(stdout, indented.data);
}

/* Adds each line to the last case, and spoils the text. */
static void put_junit_lines(struct junit *junit, struct text *lines) {
    char *rest;
    for (char *line = strtok_r(lines->data, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest))
        junit_line(junit, line);
}

/* A case is named after its kind of failure, which unlike its seed is the same in the next sweep.
 */
static void print_junit(const struct cluster_sum *sum) {
    struct junit junit;
    junit_begin(&junit, stdout, "ringleader sweep");
    for (int i = 0; i < sum->failure_count; i++) {
        const struct cluster_failure *failure = &sum->failure[i];
        struct text lines = text_local(LINES_BYTES);
        describe_failure(failure, &lines);
        describe_repetition(sum, failure, &lines);

        junit_case(&junit, failure->kind, JUNIT_UNTIMED, JUNIT_FAILED, failure->detail);
        put_junit_lines(&junit, &lines);
    }

    struct text verdict = text_local(SENTENCES_BYTES), coverage = text_local(SENTENCES_BYTES);
    const bool is_open = !sum->is_complete || cluster_sum_exit(sum) == EXIT_INCONCLUSIVE;
    describe_verdict(sum, &verdict);
    describe_coverage(sum, &coverage);

    junit_case(&junit, "the sweep is complete", (int64_t)sum->took_us,
               is_open ? JUNIT_ERROR : JUNIT_PASSED, verdict.data);
    junit_line(&junit, verdict.data);
    put_junit_lines(&junit, &coverage);
    junit_end(&junit);
}

void cluster_sum_print_end(const struct cluster_sum *sum, struct sum_style style) {
    if (style.format == SUM_JSON)
        cluster_sum_write(sum, &(struct writer){ .out = stdout, .json = true });
    else if (style.format == SUM_JUNIT)
        print_junit(sum);
    else
        print_text_end(sum);
}

/* ---- the report ---- */

/* Adds each line as an item, and spoils the text. */
static void add_items(struct document *document, struct text *lines) {
    char *rest;
    for (char *line = strtok_r(lines->data, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest))
        document_add(document, BLOCK_ITEM, "%s", line);
}

static void report_failure(struct document *document, const struct cluster_sum *sum,
                           const struct cluster_failure *failure, const struct run_record *record) {
    struct text lines = text_local(LINES_BYTES);
    document_add(document, BLOCK_HEADING, "Seed %" PRIu64 ": %s", failure->seed, failure->kind);
    describe_failure(failure, &lines);
    add_items(document, &lines);

    if (record != NULL) {
        sections_add_timeline(document, record, record->timeline.end_us);
        sections_add_folded_course(document, record);
    } else {
        lines = text_in(lines.data, lines.bytes);
        add_lines("", failure->story, &lines);
        document_add_text(document, BLOCK_CODE, TONE_PLAIN, lines.data);
    }

    struct text command = text_local(REPORT_COMMAND_BYTES);
    text_addf(&command, "ringleader run -%s", sum->arguments);
    lines = text_in(lines.data, lines.bytes);
    add_lines("", failure->statements, &lines);
    repeat_add_command_with_lines(document, command.data, lines.data);
}

void cluster_sum_report(struct report_job *job, const struct cluster_sum *sum,
                        struct run_record *const records[], int exit) {
    struct document *document = &job->document;
    struct text verdict = text_local(SENTENCES_BYTES), coverage = text_local(SENTENCES_BYTES);
    describe_verdict(sum, &verdict);
    describe_coverage(sum, &coverage);

    sections_add_title(
        document, text_temp("Random faults on %s", sum->subject),
        "Each run had a fresh cluster, and a schedule of faults drawn from its seed.");
    sections_add_verdict(document, exit, verdict.data);
    add_items(document, &coverage);

    for (int i = 0; i < sum->failure_count; i++)
        report_failure(document, sum, &sum->failure[i], records[i]);
}
