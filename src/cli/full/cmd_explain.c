/* The `explain` command: describes log files, traces or saved results, or compares two surveys. */
#include <stdio.h>

#include "harness/survey/survey_comparison.h"
#include "campaign/reporter.h"
#include "cli/campaign_options.h"
#include "cli/full/explain_input.h"
#include "cli/full/explain_traces.h"
#include "cli/full/explain_query.h"
#include "cli/event_printer.h"
#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "logs/analysis/analysis.h"
#include "logs/read/load.h"
#include "logs/read/log_reader.h"
#include "logs/report/log_report.h"
#include "logs/report/log_report_json.h"
#include "logs/report/one_line.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/report_files.h"
#include "report/reproduce.h"
#include "report/sections.h"
#include "report/terminal.h"
#include "report/timeline.h"
#include "runtime/session/diagnostics.h"

static const struct option_row output_options[] = {
    RESULTS_FORMAT_OPTION,
    REPORT_OPTION,
    FORCE_OPTION,
    QUIET_OPTION,
    { "verbose", "", "show all details; -vv prints every event of a trace", .letter = 'v',
      .needs = NEEDS(FILES), .conflicts_with = "quiet" },
    {},
};

static const struct option_row trace_options[] = {
    REQUIRE_OPTION,
    { "at", "DUR", "explain each node's role at this time", TAKES_DURATION, .needs = NEEDS(TRACES),
      .conflicts_with = "event" },
    { "node", "X", "explain only this node (at the end, unless --at is given)",
      .needs = NEEDS(TRACES), .conflicts_with = "event" },
    { "event", "N", "explain the event with sequence number N (`seq`)", TAKES_NUMBER,
      .is_setting = true, .listing = TOPIC(EXPLAIN), .min = 1, .max = UINT64_MAX,
      .needs = NEEDS(TRACES) },
    {},
};

static const struct option_row log_options[] = {
    { "system", "NAME", .help = "select a system in mixed logs, such as etcd",
      .needs = NEEDS(FILES) | NEEDS(LOGS) },
    { "group", "NAME", .help = "select a queue, stream or lease in the logs",
      .needs = NEEDS(FILES) | NEEDS(LOGS) },
    { "rules", "FILE", .help = "load custom log rules (ringleader help log-rules)",
      .needs = NEEDS(LOGS) },
    { "zone", "[NAME=]OFFSET",
      .help = "the zone of times without one, or a zone such as PST=-08:00", .needs = NEEDS(LOGS) },
    { "dates", "FORM",
      .help = "day-first or month-first for 03/05/2024, and unknown months as in loka=10",
      .needs = NEEDS(LOGS) },
    { "line", "LINE", .help = "show how one log line is parsed" },
    {},
};

/* ---- logs ---- */

static struct log_time_request time_request(const struct options *options) {
    return (struct log_time_request){ options_text(options, "dates"),
                                      options_text(options, "zone") };
}

/* Implements --line: prints how the log rules match one line. */
static int explain_line(const struct options *options) {
    if (options->operand_count > 0 && !text_equal(options->operands[0], "-"))
        return diagnostics_usage_error("cannot use both --line and `%s`",
                                       text_excerpt(options->operands[0], 100));
    if (options_check_needs(options, NEEDS(FILES) | NEEDS(TRACES) | NEEDS(VERDICT)) != EXIT_PASS)
        return EXIT_USAGE;

    struct log_reader *reader;
    struct err_info info = {};
    const struct log_time_request times = time_request(options);
    enum err err = logs_load(&reader, options_text(options, "rules"), &info);
    if (err == ERR_NONE)
        err = log_reader_set_times(reader, &times, &info);
    if (err == ERR_NONE)
        one_line_explain(reader, options_text(options, "line"));
    log_reader_close(reader);
    return diagnostics_report(err, &info);
}

static void print_analysis(const struct analysis *analysis, const struct options *options) {
    const enum log_report_detail detail =
        options_has(options, "verbose") ? LOG_REPORT_ALL : LOG_REPORT_BRIEF;
    if (options_is(options, "format", "json")) {
        log_report_json_write(stdout, analysis);
        return;
    }

    struct document document = {};
    log_report_add(&document, analysis, detail, NULL);

    terminal_write(&document, stdout);
    document_free(&document);
}

static int write_analysis_report(const struct analysis *analysis,
                                 const struct report_request *request) {
    struct text command = text_local(COMMAND_LINE_BYTES);
    command_line_format(&request->line, &(struct command_line_edits){}, &command);

    struct document report = {};
    struct timeline timeline = {};
    sections_add_title(&report, text_temp("Log analysis of %s", log_report_title(analysis)), "");
    log_report_add(&report, analysis, LOG_REPORT_ALL, &timeline);
    document_add(&report, BLOCK_HEADING, "How to repeat it");
    document_add(&report, BLOCK_PARAGRAPH, "This reads the same files again:");
    reproduce_add_command(&report, command.data, NULL);

    const int code = report_files_write(request, &report);
    document_free(&report);
    timeline_free(&timeline);
    return code;
}

static int describe_logs(const struct analysis *analysis, const struct options *options) {
    const struct reporter_request output = options_reporter(options);
    if (output.format != RESULTS_TEXT && output.format != RESULTS_JSON)
        return diagnostics_usage_error("explain: --format %s needs a verdict, and logs have none",
                                       options_text(options, "format"));

    const int code = report_files_check(&output.report);
    if (code != EXIT_PASS)
        return code;

    print_analysis(analysis, options);
    return exit_code_most_severe(
        output.report.path_count > 0 ? write_analysis_report(analysis, &output.report) : code,
        analysis_is_complete(analysis) ? EXIT_PASS : EXIT_INCONCLUSIVE);
}

/* ---- traces ---- */

static int describe_traces(struct explain_input *input, const struct options *options) {
    const struct query query = {
        .event_seq = options_number(options, "event", 0),
        .at_us = options_duration_us(options, "at", TIME_NEVER),
        .node = options_text(options, "node"),
        .shows_rules = options_has(options, "verbose"),
    };
    const bool has_time_query = options_has(options, "at") || query.node != NULL;

    struct traces_request request = {
        .limits = &options->settings,
        .required = options_choice_bits(options, "require", 0),
        .query = has_time_query || query.event_seq > 0 ? &query : NULL,
        .print_level = PRINT_SILENT,
        .output = options_reporter(options),
    };
    if (options_number(options, "verbose", 0) > 1 && request.output.format == RESULTS_TEXT)
        request.print_level = PRINT_VERBOSE;

    return explain_traces(input, &request);
}

/* ---- command ---- */

static int describe_input(struct explain_input *input, const struct options *options) {
    /* With logs, --quiet only hides the notice that a report was written. */
    const unsigned unmet =
        UNMET_UNLESS(TRACES, input->has_traces) | UNMET_UNLESS(LOGS, input->reader != NULL) |
        UNMET_UNLESS(VERDICT, input->reader == NULL || options_has(options, "report"));
    if (options_check_needs(options, unmet) != EXIT_PASS)
        return EXIT_USAGE;

    if (input->has_traces)
        return describe_traces(input, options);
    if (input->reader != NULL)
        return describe_logs(input->analysis, options);

    const struct reporter_request output = options_reporter(options);
    if (!input->has_surveys)
        return reporter_print_loaded(&input->results, &output);
    if (output.format != RESULTS_TEXT && output.format != RESULTS_JSON)
        return diagnostics_usage_error(
            "explain: --format %s needs a verdict, and a comparison of two surveys has none",
            options_text(options, "format"));
    return survey_comparison_print(input->surveys, &output);
}

static int explain_main(const struct options *options) {
    struct err_info info = {};
    if (options_has(options, "line"))
        return explain_line(options);
    if (options->operand_count == 0)
        return diagnostics_usage_error(
            "explain: expected log files, traces, saved results or a directory, or "
            "one of them on stdin (ringleader explain --help)");

    const struct explain_request request = {
        .paths = options->operands,
        .path_count = options->operand_count,
        .rules = options_text(options, "rules"),
        .times = time_request(options),
        .analysis.system = options_text(options, "system"),
        .analysis.group = options_text(options, "group"),
    };
    struct explain_input input;
    const enum err err = explain_input_open(&input, &request, &info);
    const int code =
        err == ERR_NONE ? describe_input(&input, options) : diagnostics_report(err, &info);
    explain_input_close(&input);
    return code;
}

const struct subcommand cmd_explain = {
    .name = "explain",
    .operands = "[LOG...|TRACE...|RESULTS...]",
    .operand_traits = OPERANDS_MANY | OPERANDS_FILES | OPERANDS_STDIN,
    .summary = "explain logs, traces or saved results",
    .options = { trace_options, log_options, output_options },
    .settings = TRACE_LIMITS,
    .restricted = { TRACE_LIMITS, NEEDS(TRACES) },
    .main = explain_main,
};
