/* Writes results as JUnit XML and as TAP version 13. */
#include "campaign/results_ci.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/verdict.h"
#include "core/trace/summary.h"
#include "runtime/io/print.h"

enum { LINE_BYTES = 8192 };

static bool needs_conclusion(const struct results *results) {
    return results->count == 0 || !results_are_complete(results) ||
           results->exit_code != results_worst_exit(results);
}

/* Appends the reason, after XFAIL or XPASS, which these formats have no word for. */
static void describe_reason(const struct entry *entry, struct text *out) {
    if (entry->expectation != EXPECTATION_NONE)
        text_appendf(out, "%s: ", entry_verdict_word(entry));
    text_append(out, entry->reason);
}

/* ---- JUnit ---- */

enum junit_result { JUNIT_PASSED, JUNIT_FAILED, JUNIT_ERROR, JUNIT_SKIPPED, JUNIT_RESULTS };

static const char *const junit_elements[JUNIT_RESULTS] = { NULL, "failure", "error", "skipped" };

static enum junit_result result_of_exit(int exit) {
    if (exit == EXIT_PASS)
        return JUNIT_PASSED;

    return exit == EXIT_VIOLATED ? JUNIT_FAILED : JUNIT_ERROR;
}

/* JUnit has no expected failures.  Like pytest, we report them as skipped. */
static enum junit_result result_of_entry(const struct entry *entry) {
    return entry->is_skipped || entry->expectation == EXPECTATION_XFAIL
               ? JUNIT_SKIPPED
               : result_of_exit(entry->exit_code);
}

/* Prints `text` with XML's special characters escaped, between two pieces of markup. */
static void put_xml(FILE *out, const char *before, const char *text, const char *after) {
    static const char special[] = "<>&\"";
    static const char *const entities[] = { "lt", "gt", "amp", "quot" };

    print_lines(out, before);
    while (*text != '\0') {
        const char *found = strchr(special, *text);
        if (found != NULL)
            print(out, "&%s;", entities[found - special]);
        text += found != NULL ? 1 : print_character(out, text);
    }
    print_lines(out, after);
}

static void put_xml_lines(FILE *out, const char *lines) {
    struct text line = text_local(LINE_BYTES);
    while (results_next_line(&lines, &line))
        put_xml(out, "", line.data, "\n");
}

static void end_tag_with_time(FILE *out, int64_t us) {
    print(out, " time=\"%" PRId64 ".%06" PRId64 "\">\n", us / US_PER_S, us % US_PER_S);
}

static void begin_suite(FILE *out, const struct results *results) {
    int count[JUNIT_RESULTS] = {};
    int64_t time_us = 0;

    for (size_t i = 0; i < results->count; i++) {
        count[result_of_entry(results->entries[i])]++;
        time_us = time_plus(time_us, time_max(results->entries[i]->duration_us, 0));
    }
    if (needs_conclusion(results))
        count[result_of_exit(results->exit_code)]++;

    print(out, "<testsuite name=\"ringleader %s", results->kind->name);
    put_xml(out, results->subject[0] != '\0' ? ": " : "", results->subject, "\"");
    print(out, " tests=\"%d\" failures=\"%d\" errors=\"%d\" skipped=\"%d\"",
          (int)results->count + needs_conclusion(results), count[JUNIT_FAILED], count[JUNIT_ERROR],
          count[JUNIT_SKIPPED]);
    end_tag_with_time(out, time_us);
}

/* Writes the failure, error or skipped element of a test case that did not pass. */
static void put_problem(FILE *out, enum junit_result result, const char *reason,
                        const char *incident, const char *log_excerpts, const char *repeat) {
    if (result == JUNIT_PASSED)
        return;

    print(out, "    <%s", junit_elements[result]);
    put_xml(out, " message=\"", reason, "\">");
    put_xml_lines(out, incident);
    put_xml_lines(out, log_excerpts);
    if (repeat[0] != '\0')
        put_xml(out, "to repeat: ", repeat, "\n");
    print(out, "</%s>\n", junit_elements[result]);
}

static void put_output(FILE *out, const struct entry *entry, const char *reason) {
    struct text metrics = text_local(LINE_BYTES);
    struct text busy = text_local(RUN_LINE_BYTES);

    if (entry->is_measured)
        text_append(&metrics, print_format_metrics(&entry->summary, 0).data);
    if (entry->is_measured && entry->has_store_summary) {
        text_append_char(&metrics, '\n');
        summary_describe_store(&entry->store_summary, SUMMARY_ASCII, &metrics);
    }
    summary_describe_busy(&entry->summary, &busy);

    const char *incident = result_of_entry(entry) == JUNIT_PASSED ? entry->incident : "";
    const char *const parts[] = { entry->expectation == EXPECTATION_XPASS ? reason : "",
                                  incident,
                                  metrics.data,
                                  entry->notes,
                                  busy.data,
                                  entry->details,
                                  entry->advice };
    size_t first = 0;
    while (first < COUNT_OF(parts) && parts[first][0] == '\0')
        first++;
    if (first == COUNT_OF(parts))
        return;

    fputs("    <system-out>", out);
    for (size_t i = first; i < COUNT_OF(parts); i++)
        put_xml_lines(out, parts[i]);
    fputs("</system-out>\n", out);
}

static void put_case(FILE *out, const struct entry *entry) {
    struct text reason = text_local(LINE_BYTES);
    describe_reason(entry, &reason);

    put_xml(out, "  <testcase classname=\"ringleader\" name=\"", entry->name, "\"");
    end_tag_with_time(out, time_max(entry->duration_us, 0));

    struct text quotes = text_local(ENTRY_QUOTES_BYTES);
    entry_describe_quotes(entry, &quotes);
    put_problem(out, result_of_entry(entry), reason.data, entry->incident, quotes.data,
                entry->exit_code != EXIT_PASS ? entry->repeat_command : "");
    put_output(out, entry, reason.data);
    fputs("  </testcase>\n", out);
}

/* Of a suite's elements, only its properties may precede the test cases. */
static void put_unread(FILE *out, const char *lines) {
    if (*lines == '\0')
        return;

    struct text line = text_local(LINE_BYTES);
    fputs("  <properties>\n", out);
    while (results_next_line(&lines, &line))
        put_xml(out, "    <property name=\"unread\" value=\"", line.data, "\"/>\n");
    fputs("  </properties>\n", out);
}

void results_write_junit(const struct results *results, FILE *out) {
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n", out);
    begin_suite(out, results);
    put_unread(out, results->unread);
    for (size_t i = 0; i < results->count; i++)
        put_case(out, results->entries[i]);

    if (needs_conclusion(results)) {
        fputs("  <testcase classname=\"ringleader\" name=\"conclusion\">\n", out);
        put_problem(out, result_of_exit(results->exit_code), results->reason, "", "", "");
        fputs("  </testcase>\n", out);
    }

    fputs("</testsuite>\n", out);
}

/* ---- TAP ---- */

/* Writes a key with a JSON string, which is also valid YAML. */
static void put_yaml(FILE *out, const char *key, const char *string) {
    print(out, "  %s ", key);
    print_quoted(out, string);
    fputc('\n', out);
}

static void put_downtime_marks(FILE *out, const char *prefix, const struct summary *summary) {
    if (summary->is_ongoing[SUMMARY_DOWNTIME])
        print(out, "    %sdowntime_goes_on: true\n", prefix);
    if (summary->is_lower_bound)
        print(out, "    %sdowntime_is_lower_bound: true\n", prefix);
    if (summary->is_upper_bound)
        print(out, "    %sdowntime_is_upper_bound: true\n", prefix);
}

static void put_summary(FILE *out, const struct summary *summary) {
    fputs("  summary:\n", out);
    for (enum summary_metric number = 0; number < SUMMARY_METRIC_COUNT; number++) {
        const int64_t value = summary_value(summary, number);
        print(out, "    %s: %s\n", summary_info[number].key,
              value == SUMMARY_UNMEASURED ? "null" : short_format("%" PRId64, value).data);
    }

    put_downtime_marks(out, "", summary);
    if (summary->app.is_measured) {
        const struct summary app = summary_of_app(summary);
        print(out, "    " SUMMARY_APP_KEY ": %" PRId64 "\n", app.downtime_us);
        put_downtime_marks(out, "app_", &app);
    }

    const char *busy = summary->machine_busy ? "true" : "false";
    print(out, "    machine_busy: %s\n", summary->has_load_data ? busy : "null");
}

static void put_verdict(FILE *out, int exit, const char *reason) {
    put_yaml(out, "verdict:", verdict_label(exit));
    put_yaml(out, "message:", reason);
}

static void put_failure(FILE *out, const struct entry *entry) {
    put_verdict(out, entry->exit_code, entry->reason);
    print(out, "  seed: \"%" PRIu64 "\"\n", entry->seed);
    if (entry->repeat_command[0] != '\0')
        put_yaml(out, "repeat:", entry->repeat_command);
}

/* Writes lines as TAP comments.  A YAML list would not work: prove parses an item such as
 * "a.ring:2: failed" as a map. */
static void put_comments(FILE *out, const char *indent, const char *lines) {
    struct text line = text_local(LINE_BYTES);
    while (results_next_line(&lines, &line))
        print(out, "# %s%s\n", indent, line.data);
}

static void put_test(FILE *out, uint64_t number, const struct entry *entry) {
    const bool is_ok = entry->exit_code == EXIT_PASS || entry->is_skipped;
    struct text reason = text_local(LINE_BYTES);
    describe_reason(entry, &reason);

    print(out, "%s %" PRIu64 " - ",
          is_ok && entry->expectation != EXPECTATION_XFAIL ? "ok" : "not ok", number);
    print_escaped(out, entry->name, "#\\"); /* "x # TODO" would be a directive */
    if (entry->is_skipped || entry->expectation != EXPECTATION_NONE)
        print(out, " # %s %s", entry->is_skipped ? "SKIP" : "TODO", reason.data);

    fputs("\n  ---\n", out);
    if (!is_ok)
        put_failure(out, entry);
    put_summary(out, &entry->summary);
    fputs("  ...\n", out);

    if (entry->is_measured)
        put_comments(out, "", print_format_metrics(&entry->summary, 0).data);
    put_comments(out, "", entry->notes);
    if (!is_ok)
        put_comments(out, "  ", entry->incident);

    struct text quotes = text_local(ENTRY_QUOTES_BYTES);
    entry_describe_quotes(entry, &quotes);
    put_comments(out, "  ", quotes.data);
}

void results_write_tap(const struct results *results, FILE *out) {
    const uint64_t count = results->count + needs_conclusion(results);

    print(out, "TAP version 13\n1..%" PRIu64 "\n", count);
    put_comments(out, "unread: ", results->unread);
    if (results->subject[0] != '\0')
        print(out, "# under test: %s\n", results->subject);
    for (size_t i = 0; i < results->count; i++)
        put_test(out, i + 1, results->entries[i]);
    if (!needs_conclusion(results))
        return;

    print(out, "%s %" PRIu64 " - conclusion\n  ---\n",
          results->exit_code == EXIT_PASS ? "ok" : "not ok", count);
    put_verdict(out, results->exit_code, results->reason);
    fputs("  ...\n", out);
}
