/* `explain`: who led when and what went wrong, from log files or from a trace, in words or as JSON.
 */
#include <stdio.h>

#include "bench/account/trace_account.h"
#include "bench/account/trace_answer.h"
#include "bench/account/trace_json.h"
#include "cli/full/explain_input.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "logs/report/account.h"
#include "logs/report/account_json.h"
#include "logs/report/one_line.h"
#include "logs/report/unread.h"
#include "report/document.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "report/terminal.h"
#include "report/timeline.h"
#include "runtime/io/writer.h"
#include "runtime/session/setup.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"

static const struct option_row log_options[] = {
    { "system", "NAME", .help = "which system, if the logs are of several: etcd, patroni, ..." },
    { "group", "NAME", .help = "which queue, stream or lease, if the logs have several" },
    { "rules", "FILE", .help = "what your own service's lines mean (ringleader help log-rules)" },
    { 0 },
};

/* Answers --line: prints how the rules for logs understand the given line. */
static enum err explain_line(const struct options *options, struct err_info *info) {
    struct log_reader *reader;
    enum err err = logs_load(&reader, options_text(options, "rules"), info);
    if (err == ERR_NONE)
        err = one_line_explain(reader, options_text(options, "line"), info);
    log_reader_close(reader);
    return err;
}

/* Prints and frees an answer.  Returns false if it has lacked memory. */
static bool print_answer(struct document *answer) {
    const bool has_memory = !answer->lacks_memory;
    if (has_memory)
        terminal_write(answer, stdout);
    document_free(answer);
    return has_memory;
}

/* ---- a trace ---- */

/* Returns ERR_USAGE if a trace is given with an option that is only about logs. */
static enum err refuse_log_options(const struct options *options, const char *path,
                                   struct err_info *info) {
    const char *given = NULL;
    for (const struct option_row *row = log_options; row->name != NULL; row++) {
        if (options_has(options, row->name))
            given = row->name;
    }

    if (given == NULL)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "explain: --%s is for log files, and %.150s is a trace",
                        given, path);
}

/* Returns false without memory. */
static bool print_trace(const struct trace_account *account, const struct options *options) {
    if (options_json(options)) {
        trace_json_write(account, stdout);
        return true;
    }

    struct document answer = { 0 };
    if (options_has(options, "all"))
        trace_answer_whole(&answer, account);
    else
        trace_answer_within(&answer, account, ANSWER_LINES_MAX);
    return print_answer(&answer);
}

/* Prints the answer for an open trace, and fills the report if one is wanted.  A trace that is cut
 * short has an answer, too, and gives ERR_CUT_SHORT. */
static enum err explain_trace(const struct options *options, struct trace_source *trace,
                              struct report_job *report, struct err_info *info) {
    enum err err = refuse_log_options(options, trace->lines.path, info);
    if (err != ERR_NONE)
        return err;

    struct trace_account *account = trace_account_new(&trace->header);
    if (account == NULL)
        return ERR_NO_MEMORY;

    struct run_record *record = report_job_record(report, &trace->header);
    struct event event;
    while (trace_source_next(trace, &event, &err, info) == ENGINE_EVENT) {
        trace_account_event(account, &event);
        run_record_event(record, &event);
    }

    if (err == ERR_NONE || err == ERR_CUT_SHORT) {
        run_record_end(record, 0);
        if (!trace_account_end(account, err == ERR_CUT_SHORT) || !print_trace(account, options))
            err = err_describe(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
        else if (record != NULL)
            trace_answer_report(&report->document, account, record);
    }

    trace_account_free(account);
    return err;
}

/* ---- logs ---- */

/* Prints the answer for logs, and fills the report if one is wanted.  That borrows *timeline, which
 * the caller frees. */
static enum err explain_logs(const struct options *options, const struct analysis *analysis,
                             struct report_job *report, struct timeline *timeline) {
    const enum account_extent extent = options_has(options, "all") ? ACCOUNT_ALL : ACCOUNT_BRIEF;
    if (report_is_wanted(report)) {
        struct document *document = &report->document;
        sections_add_title(document,
                           text_temp("What the logs of %s say", account_subject(analysis)), "");
        account_add(document, analysis, ACCOUNT_ALL, timeline);
        document_add(document, BLOCK_HEADING, "How to repeat it");
        document_add(document, BLOCK_PARAGRAPH, "This reads the same files again:");
        report_job_add_command(report);
    }

    if (options_json(options)) {
        account_json_write(stdout, analysis, extent);
        return ERR_NONE;
    }

    struct document answer = { 0 };
    account_add(&answer, analysis, extent, NULL);
    return print_answer(&answer) ? ERR_NONE : ERR_NO_MEMORY;
}

/* Of logs that were refused, prints the lines about leaders.  The refusal stands if a file was not
 * read at all, or if the options ask for something else. */
static enum err tell_unread(const struct explain_input *input, const struct options *options,
                            struct err_info *info) {
    struct writer out = { .out = stdout, .json = options_json(options) };
    struct err_info check;
    const bool is_read =
        input->analysis != NULL ||
        (log_reader_check(input->reader, &check) != ERR_NONE && text_equal(check.text, info->text));
    if (!is_read || options_has(options, "group"))
        return ERR_TRACE;

    const enum err err = unread_write(input->reader, options_has(options, "all"), &out, info);
    (void)fflush(stdout);
    return err;
}

/* ---- the command ---- */

/* Reads the logs or the trace, and tells who led when and what went wrong.  Returns the exit code.
 */
static int explain_main(const struct options *options) {
    struct explain_input input;
    struct timeline timeline = { 0 }; /* of log files */
    struct err_info info = { "" };
    if (options_has(options, "line"))
        return exit_code_report(explain_line(options, &info), &info);
    if (options->operand_count == 0)
        return setup_refuse("explain: expected log files, a folder or a trace, or one of them on "
                            "stdin (ringleader help logs)");

    struct report_job report;
    const int refusal = report_job_open(&report, options_report(options));
    if (refusal != EXIT_HOLDS)
        return refusal;

    const struct explain_request request = {
        .paths = options->operands,
        .path_count = options->operand_count,
        .rules = options_text(options, "rules"),
        .analysis.system = options_text(options, "system"),
        .analysis.group = options_text(options, "group"),
    };
    enum err err = explain_input_open(&input, &request, &info);
    if (err == ERR_NONE && input.reader == NULL)
        err = explain_trace(options, &input.trace, &report, &info);
    else if (err == ERR_NONE)
        err = explain_logs(options, input.analysis, &report, &timeline);
    else if (err == ERR_TRACE && input.reader != NULL)
        err = tell_unread(&input, options, &info);

    const int code = report_job_close(&report, exit_code_report(err, &info));
    timeline_free(&timeline);
    explain_input_close(&input);
    return code;
}

static const struct option_row explain_options[] = {
    REPORT_OPTION,
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    { "all", "", .help = "tell everything, and for logs the merged timeline" },
    { "line", "LINE", .help = "say how this line of a log is understood" },
    { 0 },
};

const struct subcommand cmd_explain = {
    .name = "explain",
    .operands = "[LOG...|TRACE]",
    .summary = "who led when, and what went wrong: from logs or a trace",
    .options = { explain_options, log_options },
    .main = explain_main,
};
