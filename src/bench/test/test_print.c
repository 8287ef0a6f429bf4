/* A failure is told with its story and the command that shows it again.  A pass is told with what
 * was covered, and what was not. */
#include "bench/test/test_print.h"

#include <stdio.h>
#include <string.h>

#include "bench/explore/config.h"
#include "bench/sweep/sweep_report.h"
#include "bench/test/test_run.h"
#include "bench/test/test_words.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/property.h"
#include "report/document.h"
#include "report/junit.h"
#include "report/repeat.h"
#include "report/report_job.h"
#include "report/sections.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"

enum { NAME_COLUMNS = 16, GAP_COLUMNS = 2 };

static const char *program_of(const struct test_request *request) {
    return request->programs->command;
}

/* Copies the next line of the story that is not empty, and moves *at on.  False: there is none. */
static bool next_story_line(const char **at, struct text *out) {
    *at = *at != NULL ? *at + strspn(*at, "\n") : "";
    const size_t length = strcspn(*at, "\n");
    text_add_n(out, *at, length);
    *at += length;
    return length > 0;
}

/* ---- text and JSON ---- */

static void put_story(struct writer *out, const struct test_result *result) {
    writer_begin(out, "story", '[');
    for (const char *at = result->story;;) {
        struct text line = text_local(TEST_WORDS_BYTES);
        if (!next_story_line(&at, &line))
            break;

        writer_put(out, NULL, line.data + strspn(line.data, " "));
        writer_text(out, "%s%s\n", line.data[0] == ' ' ? "" : "  ", line.data);
    }

    writer_end(out);
}

static void put_files(struct writer *out, const struct test_request *request,
                      const struct test_result *result) {
    const char *scenario = result->sweep.described > 0 ? result->sweep.failures->scenario : "";
    struct text trace_word = text_local(2 * SWEEP_PATH_BYTES);
    struct text scenario_word = text_local(2 * SWEEP_PATH_BYTES);
    text_add_shell_path(&trace_word, result->trace);
    text_add_shell_path(&scenario_word, scenario);
    writer_put(out, "trace", result->trace[0] != '\0' ? result->trace : NULL);
    writer_put(out, "scenario", scenario[0] != '\0' ? scenario : NULL);

    if (result->trace[0] != '\0')
        writer_text(out, "  to replay: ringleader replay %s\n", trace_word.data);
    else if (request->out_folder == NULL && request->trace == NULL)
        writer_text(out,
                    "  to watch it in the dashboard: test with --out DIR, which keeps the trace\n");
    if (scenario[0] != '\0')
        writer_text(out, "  scenario:  ringleader run %s -- %s\n", scenario_word.data,
                    program_of(request));
}

static void put_failure(struct writer *out, const struct test_request *request,
                        const struct test_result *result) {
    const struct search_verdict *failure = &result->failure;
    struct text finding = text_local(TEST_WORDS_BYTES);
    test_describe_finding(result, &finding);

    writer_begin(out, "failure", '{');
    writer_put(out, "search", test_search_info[result->found_by].key);
    writer_put(out, "property",
               failure->broken < PROPERTY_COUNT ? property_name(failure->broken) : NULL);
    writer_put(out, "detail", failure->seen);
    writer_put(out, "t_us", failure->t_us);
    writer_put(out, "found_us", result->found_us);
    writer_text(out, "found %s\n", finding.data);

    put_story(out, result);
    writer_put(out, "replay", failure->command);
    writer_text(out, "  to repeat: %s" VERSION_COMMENT "\n", failure->command, program_version);
    put_files(out, request, result);
    writer_end(out);
}

/* Writes the numbers of the searches, which only the JSON has as such. */
static void put_counts(struct writer *out, const struct test_result *result) {
    writer_begin(out, "covered", '{');
    writer_begin(out, test_search_info[TEST_SCENARIOS].key, '[');
    for (int i = 0; i < TEST_SCENARIO_COUNT; i++) {
        if (result->scenario[i] == SCENARIO_PASSED)
            writer_put(out, NULL, test_scenarios[i]);
    }
    writer_end(out);

    writer_put(out, test_search_info[TEST_FAULTS].key, result->faults.runs);
    writer_put(out, test_search_info[TEST_LASTING].key, result->lasting.runs);

    writer_begin(out, test_search_info[TEST_MODEL].key, '[');
    for (int nodes = 0; nodes <= EXPLORE_NODES_MAX; nodes++) {
        const struct test_model *model = &result->model[nodes];
        if (model->states + model->random_runs == 0)
            continue;

        writer_begin(out, NULL, '{');
        writer_put(out, "nodes", nodes);
        writer_put(out, "states", model->states);
        writer_put(out, "random_runs", model->random_runs);
        writer_bool(out, "complete", model->is_complete, NULL);
        writer_end(out);
    }

    writer_end(out);
    writer_end(out);
}

static void put_row(struct writer *out, const char *name, const char *words) {
    writer_text(out, "  %-*s", NAME_COLUMNS, name);
    writer_wrapped(out, GAP_COLUMNS + NAME_COLUMNS, GAP_COLUMNS + NAME_COLUMNS, words);
}

static void put_covered(struct writer *out, const struct test_request *request,
                        const struct test_result *result) {
    int rows = 0;
    for (enum test_search search = 0; search < TEST_SEARCH_COUNT; search++) {
        struct text words = text_local(TEST_WORDS_BYTES);
        if (!test_describe_search(request, result, search, &words))
            continue;

        if (rows++ == 0)
            writer_text(out, "covered:\n");
        put_row(out, test_search_info[search].name, words.data);
    }

    struct text checked = text_local(TEST_WORDS_BYTES);
    test_describe_checked(result, &checked);
    if (checked.length > 0)
        put_row(out, "properties", checked.data);
}

static void put_gaps(struct writer *out, const struct test_request *request,
                     const struct test_result *result) {
    writer_begin(out, "not_covered", '[');
    for (int i = 0;; i++) {
        struct text gap = text_local(TEST_WORDS_BYTES);
        if (!test_describe_gap(request, result, i, &gap))
            break;

        writer_put(out, NULL, gap.data);
        if (i == 0)
            writer_text(out, "not covered:\n");
        writer_text(out, "  ");
        writer_wrapped(out, GAP_COLUMNS, 2 * GAP_COLUMNS, gap.data);
    }

    writer_end(out);
}

void test_print(struct writer *out, const struct test_request *request,
                const struct test_result *result, int exit) {
    const bool tells_coverage = !result->has_failed && (out->json || !request->is_quiet);
    writer_begin(out, NULL, '{');
    writer_put(out, "program", program_of(request));

    if (result->has_failed)
        put_failure(out, request, result);
    else
        writer_literal(out, "failure", "null", NULL);

    put_counts(out, result);
    if (tells_coverage) {
        put_covered(out, request, result);
        put_gaps(out, request, result);
    }

    struct text verdict = text_local(TEST_WORDS_BYTES);
    test_describe_verdict(request, result, exit, &verdict);
    writer_text(out, "%s  %s: %s\n",
                exit == EXIT_HOLDS   ? "PASS"
                : result->has_failed ? "FAIL"
                                     : "OPEN",
                program_of(request), verdict.data);

    writer_put(out, "seconds", (double)result->took_us / US_PER_S);
    writer_put(out, "exit", exit);
    writer_put(out, "version", program_version);
    writer_end(out);
}

/* ---- JUnit ---- */

static void put_junit_failure(struct junit *junit, const struct test_result *result) {
    const bool is_scenario = result->found_by == TEST_SCENARIOS;
    junit_case(junit,
               is_scenario ? result->failed_scenario : test_search_info[result->found_by].name,
               JUNIT_UNTIMED, JUNIT_FAILED, result->failure.seen);
    junit_line(junit, result->failure.seen);

    for (const char *at = result->story;;) {
        struct text line = text_local(TEST_WORDS_BYTES);
        if (!next_story_line(&at, &line))
            break;
        junit_line(junit, line.data);
    }

    struct text again = text_local(sizeof result->failure.command + 100);
    text_addf(&again, "%s" VERSION_COMMENT, result->failure.command, program_version);
    junit_line(junit, again.data);
}

static void put_junit_scenarios(struct junit *junit, const struct test_request *request,
                                const struct test_result *result) {
    const char *why = test_why_no_scenarios(request);
    for (int i = 0; i < TEST_SCENARIO_COUNT; i++) {
        const char *name = test_scenarios[i];
        if (result->scenario[i] == SCENARIO_PASSED)
            junit_case(junit, name, JUNIT_UNTIMED, JUNIT_PASSED, NULL);
        else if (result->scenario[i] == SCENARIO_FAILED && result->has_failed)
            put_junit_failure(junit, result);
        else if (result->scenario[i] == SCENARIO_UNSUITED)
            junit_case(junit, name, JUNIT_UNTIMED, JUNIT_SKIPPED,
                       "it cannot be played on these nodes");
        else
            junit_case(junit, name, JUNIT_UNTIMED, JUNIT_SKIPPED,
                       why != NULL ? why : "the test ended before it");
    }
}

void test_print_junit(FILE *out, const struct test_request *request,
                      const struct test_result *result, int exit) {
    struct junit junit;
    junit_begin(&junit, out, "ringleader test");
    put_junit_scenarios(&junit, request, result);

    for (enum test_search search = TEST_FAULTS; search < TEST_SEARCH_COUNT; search++) {
        struct text words = text_local(TEST_WORDS_BYTES);
        const bool is_tried = test_describe_search(request, result, search, &words);

        if (result->has_failed && search == result->found_by) {
            put_junit_failure(&junit, result);
        } else if (!is_tried) {
            junit_case(&junit, test_search_info[search].name, JUNIT_UNTIMED, JUNIT_SKIPPED,
                       words.data);
        } else {
            junit_case(&junit, test_search_info[search].name, JUNIT_UNTIMED, JUNIT_PASSED, NULL);
            junit_line(&junit, words.data);
        }
    }

    if (exit != EXIT_HOLDS && !result->has_failed) {
        struct text verdict = text_local(TEST_WORDS_BYTES);
        test_describe_verdict(request, result, exit, &verdict);
        junit_case(&junit, "the whole test", JUNIT_UNTIMED, JUNIT_ERROR, verdict.data);
    }

    junit.time_us = result->took_us;
    junit_end(&junit);
}

/* ---- the report ---- */

static void add_failure(struct report_job *job, const struct test_result *result) {
    struct document *document = &job->document;
    struct text finding = text_local(TEST_WORDS_BYTES);
    test_describe_finding(result, &finding);
    document_add(document, BLOCK_HEADING, "The failure");
    document_add(document, BLOCK_PARAGRAPH, "It was found %s.", finding.data);

    if (result->examples.count > 0) {
        sweep_report_add_example(job, result->examples.plan);
    } else if (result->story != NULL && result->story[0] != '\0') {
        document_add(document, BLOCK_LOG, "`What happened");
        for (const char *at = result->story;;) {
            struct text line = text_local(TEST_WORDS_BYTES);
            if (!next_story_line(&at, &line))
                break;
            document_add(document, BLOCK_ROW, "%s", line.data);
        }
    }

    document_add(document, BLOCK_PARAGRAPH, "This command shows it again:");
    repeat_add_command(document, result->failure.command, NULL);
}

static void add_coverage(struct document *document, const struct test_request *request,
                         const struct test_result *result) {
    document_add(document, BLOCK_HEADING, "What was covered");
    document_add(document, BLOCK_TABLE, "Search\t~What it tried");
    for (enum test_search search = 0; search < TEST_SEARCH_COUNT; search++) {
        struct text words = text_local(TEST_WORDS_BYTES);
        if (test_describe_search(request, result, search, &words))
            document_add(document, BLOCK_ROW, "%s\t%s", test_search_info[search].name, words.data);
    }

    struct text checked = text_local(TEST_WORDS_BYTES);
    test_describe_checked(result, &checked);
    if (checked.length > 0)
        document_add(document, BLOCK_PARAGRAPH, "These properties were checked: %s.", checked.data);

    for (int i = 0;; i++) {
        struct text gap = text_local(TEST_WORDS_BYTES);
        if (!test_describe_gap(request, result, i, &gap))
            return;

        if (i == 0)
            document_add(document, BLOCK_HEADING, "What was not covered");
        document_add(document, BLOCK_ITEM, "%s", gap.data);
    }
}

void test_report(struct report_job *job, const struct test_request *request,
                 const struct test_result *result, int exit) {
    struct document *document = &job->document;
    struct text verdict = text_local(TEST_WORDS_BYTES);
    test_describe_verdict(request, result, exit, &verdict);
    sections_add_title(document, text_temp("Test of %s", program_of(request)), "");
    sections_add_verdict(document, exit, verdict.data);

    if (result->has_failed)
        add_failure(job, result);
    else
        add_coverage(document, request, result);

    document_add(document, BLOCK_HEADING, "How to repeat the whole test");
    report_job_add_command(job);
    document_add(document, BLOCK_REMARK, "It tries the same runs in the same order in %s.",
                 program_version);
}
