/* `explain`: who led when and what went wrong, from log files, traces or saved results. */
#include <stdio.h>

#include "campaign/reporter.h"
#include "cli/campaign_options.h"
#include "cli/full/explain_input.h"
#include "cli/full/explain_traces.h"
#include "cli/full/explain_why.h"
#include "cli/narrator.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "logs/report/account.h"
#include "logs/report/account_json.h"
#include "logs/report/one_line.h"
#include "logs/report/unread.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/files.h"
#include "report/repeat.h"
#include "report/sections.h"
#include "report/terminal.h"
#include "report/timeline.h"
#include "runtime/session/setup.h"

static const struct option_row output_options[] = {
    RESULTS_FORMAT_OPTION,
    REPORT_OPTION,
    FORCE_OPTION,
    QUIET_OPTION,
    { "verbose", "", "tell everything; -vv prints every event of a trace", .letter = 'v' },
    { 0 },
};

static const struct option_row trace_options[] = {
    JUDGE_OPTION,
    { "at", "DUR", "say why each node leads or does not at this time", .type = TAKES_DURATION },
    { "node", "X", .help = "say it of this node only; without --at, at the end" },
    { "event", "N", "say why the event with this number (`seq`) happened", TAKES_NUMBER,
      .is_setting = true, .min = 1, .max = UINT64_MAX },
    { 0 },
};

static const struct option_row log_options[] = {
    { "system", "NAME", .help = "which system, if the logs are of several, such as etcd" },
    { "group", "NAME", .help = "which queue, stream or lease, if the logs have several" },
    { "rules", "FILE", .help = "what your own lines mean (ringleader help log-rules)" },
    { "line", "LINE", .help = "say how this line of a log is understood" },
    { 0 },
};

/* ---- logs ---- */

/* Answers --line: prints how the rules for logs understand the given line. */
static enum err explain_line(const struct options *options, struct err_info *info) {
    struct log_reader *reader;
    enum err err = logs_load(&reader, options_text(options, "rules"), info);
    if (err == ERR_NONE)
        err = one_line_explain(reader, options_text(options, "line"), info);
    log_reader_close(reader);
    return err;
}

static enum err print_account(const struct analysis *analysis, const struct options *options) {
    const enum account_extent extent =
        options_has(options, "verbose") ? ACCOUNT_ALL : ACCOUNT_BRIEF;
    if (options_is(options, "format", "json")) {
        account_json_write(stdout, analysis, extent);
        return ERR_NONE;
    }

    struct document answer = { 0 };
    account_add(&answer, analysis, extent, NULL);

    const enum err err = answer.lacks_memory ? ERR_NO_MEMORY : ERR_NONE;
    if (err == ERR_NONE)
        terminal_write(&answer, stdout);
    document_free(&answer);
    return err;
}

/* Returns the exit code. */
static int report_account(const struct analysis *analysis, const struct report_request *request) {
    struct text command = text_local(COMMAND_LINE_BYTES);
    command_line_repeat(&request->line, &(struct line_changes){ 0 }, &command);

    struct document report = { 0 };
    struct timeline timeline = { 0 };
    sections_add_title(&report, text_temp("What the logs of %s say", account_subject(analysis)),
                       "");
    account_add(&report, analysis, ACCOUNT_ALL, &timeline);
    document_add(&report, BLOCK_HEADING, "How to repeat it");
    document_add(&report, BLOCK_PARAGRAPH, "This reads the same files again:");
    repeat_add_command(&report, command.data, NULL);

    const int code = report_files_write(request, &report);
    document_free(&report);
    timeline_free(&timeline);
    return code;
}

static int tell_logs(const struct analysis *analysis, const struct options *options) {
    const struct reporter_request output = options_reporter(options);
    if (output.format != RESULTS_TEXT && output.format != RESULTS_JSON)
        return setup_refuse("explain: --format %s needs a verdict, and logs have none",
                            options_text(options, "format"));

    int code = report_files_check(&output.report);
    if (code == EXIT_HOLDS)
        code = exit_code_report(print_account(analysis, options), NULL);
    if (code == EXIT_HOLDS && output.report.path_count > 0)
        code = report_account(analysis, &output.report);
    return code;
}

/* Of logs that were refused, prints the lines about leaders.  The refusal stands if a file was not
 * read at all, or if the options ask for something else. */
static enum err tell_unread(const struct explain_input *input, const struct options *options,
                            struct err_info *info) {
    if (!input->has_read_logs || options_has(options, "group"))
        return ERR_TRACE;

    const enum unread_form as_text = options_has(options, "verbose") ? UNREAD_ALL : UNREAD_FEW;
    const enum unread_form form = options_is(options, "format", "json") ? UNREAD_JSON : as_text;
    const enum err err = unread_write(input->reader, form, stdout, info);
    (void)fflush(stdout);
    return err;
}

/* ---- traces ---- */

static int tell_traces(struct explain_input *input, const struct options *options) {
    const struct question question = {
        .event = options_number(options, "event", 0),
        .at_us = options_us(options, "at", TIME_NEVER),
        .node = options_text(options, "node"),
        .wants_rules = options_has(options, "verbose"),
    };
    const bool asks_moment = options_has(options, "at") || question.node != NULL;
    if (asks_moment && question.event > 0)
        return setup_refuse(
            "explain: --set event asks about one event; --at and --node about a moment");

    struct traces_request request = {
        .limits = &options->settings,
        .required = options_word_bits(options, "require", 0),
        .question = asks_moment || question.event > 0 ? &question : NULL,
        .narration = NARRATE_SILENT,
        .output = options_reporter(options),
    };
    if (options_number(options, "verbose", 0) > 1 && request.output.format == RESULTS_TEXT)
        request.narration = NARRATE_VERBOSE;

    return explain_traces(input, &request);
}

/* ---- the command ---- */

static const struct option_row *first_given(const struct options *options,
                                            const struct option_row *row) {
    while (row->name != NULL && !options_has(options, row->name))
        row++;
    return row->name != NULL ? row : NULL;
}

static const struct option_row *first_for_traces(const struct options *options) {
    for (enum setting i = 0; i < settings_count(); i++) {
        if (settings_have(&options->settings, i))
            return option_of_setting(i);
    }

    return first_given(options, trace_options);
}

static int tell_input(struct explain_input *input, const struct options *options) {
    const struct option_row *row = first_given(options, log_options);
    if (row != NULL && input->reader == NULL)
        return setup_refuse("explain: --%s is only for log files", row->name);
    if (input->is_of_traces)
        return tell_traces(input, options);

    row = first_for_traces(options);
    if (row != NULL)
        return setup_refuse("explain: %s%s is only for traces", option_row_prefix(row), row->name);
    if (input->reader != NULL)
        return tell_logs(input->analysis, options);

    const struct reporter_request output = options_reporter(options);
    return reporter_retell(&input->results, &output);
}

static int explain_main(const struct options *options) {
    struct err_info info = { "" };
    if (options_has(options, "line"))
        return exit_code_report(explain_line(options, &info), &info);
    if (options->operand_count == 0)
        return setup_refuse("explain: expected log files, traces, saved results or a folder, or "
                            "one of them on stdin (ringleader explain --help)");

    const struct explain_request request = {
        .paths = options->operands,
        .path_count = options->operand_count,
        .rules = options_text(options, "rules"),
        .analysis.system = options_text(options, "system"),
        .analysis.group = options_text(options, "group"),
    };
    struct explain_input input;
    const enum err err = explain_input_open(&input, &request, &info);

    int code;
    if (err == ERR_NONE)
        code = tell_input(&input, options);
    else if (err == ERR_TRACE && input.reader != NULL)
        code = exit_code_report(tell_unread(&input, options, &info), &info);
    else
        code = exit_code_report(err, &info);

    explain_input_close(&input);
    return code;
}

const struct subcommand cmd_explain = {
    .name = "explain",
    .operands = "[LOG...|TRACE...|RESULTS...]",
    .summary = "tell what happened, from logs, traces or saved results",
    .options = { trace_options, log_options, output_options },
    .settings = TRACE_LIMITS,
    .main = explain_main,
};
