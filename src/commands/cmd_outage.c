/* `outage`: who led when and what went wrong, from log files or from a trace, in words or as JSON.
 * Both kinds of input become a chronicle, which is then put into words. */
#include <errno.h>
#include <stdio.h>

#include "base/error.h"
#include "base/text.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/report_job.h"
#include "commands/subcommands.h"
#include "io/output.h"
#include "io/writer.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "logs/report/account.h"
#include "logs/report/chronicle.h"
#include "logs/report/explain.h"
#include "logs/report/from_analysis.h"
#include "logs/report/from_trace.h"
#include "logs/report/outage_json.h"
#include "logs/report/unread.h"
#include "report/account_report.h"
#include "report/document.h"
#include "report/repeat.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "run/setup.h"
#include "run/trace_file.h"
#include "run/trace_source.h"
#include "run/trace_source_options.h"
#include "threads/cluster.h"
#include "trace/event.h"
#include "trace/subject.h"

/* Answers --explain: prints how the rules for logs understand the given line. */
static enum err explain(const struct options *options, struct err_info *info) {
    struct log_reader *reader;
    /* With no paths, this loads only the rules.  The reader is closed after an error, too. */
    enum err err = logs_load(&reader, options_text(options, "rules"), NULL, 0, info);
    if (err == ERR_NONE)
        err = explain_log_line(reader, options_text(options, "explain"), info);
    log_reader_close(reader);
    return err;
}

/* Writes the events of the logs as a trace, to the file of --trace, and passes them to the record,
 * which may be NULL.  Returns an error, described in *info, if that file may not be replaced or
 * cannot be written. */
static enum err write_trace(struct trace_source *source, const struct options *options,
                            struct run_record *record, struct err_info *info) {
    static struct event event;
    const char *path = options_text(options, "trace");
    struct trace_file trace;
    /* output_check() only tests whether the file may be replaced. */
    enum err err = output_check(options_overwrite_policy(options), path, OUTPUT_TRACE, info);
    if (err != ERR_NONE)
        return err;

    FILE *file = output_open(options_overwrite_policy(options), path, OUTPUT_TRACE, info);
    if (file == NULL)
        return ERR_WRITE;

    /* The trace's file becomes NULL when a write fails, and `failure` is that errno.
     * output_note() remembers errno for the message, which for stdout comes at exit. */
    trace_file_begin(&trace, &source->header, file);
    while (trace.file != NULL && trace_source_next(source, &event, &err, info) == ENGINE_EVENT) {
        trace_file_event(&trace, &event);
        run_record_event(record, &event);
    }

    trace_file_end(&trace, &source->verdict);
    errno = trace.failure;
    output_note(file);
    return file == stdout ? ERR_NONE : output_close(file, path, info);
}

/* Reads the events of an open trace into *chronicle and the record, which may be NULL.  A trace
 * that is cut short has one, too, and gives ERR_CUT_SHORT. */
static enum err read_trace(struct trace_source *source, struct chronicle **chronicle,
                           struct run_record *record, struct err_info *info) {
    static struct event event;
    enum err err = ERR_NONE;
    struct from_trace *reader = from_trace_begin(&source->header);
    if (reader == NULL)
        return ERR_NO_MEMORY;

    while (trace_source_next(source, &event, &err, info) == ENGINE_EVENT) {
        from_trace_event(reader, &event);
        run_record_event(record, &event);
    }

    *chronicle = from_trace_end(reader, err == ERR_CUT_SHORT);
    if (*chronicle != NULL)
        return err;

    info->text[0] = '\0';
    return ERR_NO_MEMORY;
}

/* Returns ERR_USAGE if a trace is given with an option that is only about logs. */
static enum err refuse_log_options(const struct options *options, const char *path,
                                   struct err_info *info) {
    const char *given = options_has(options, "trace") ? "trace" : NULL;
    for (const struct option_row *row = log_options; row->name != NULL; row++) {
        if (options_has(options, row->name))
            given = row->name;
    }

    if (given == NULL)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "outage: --%s is for log files, and %.150s is a trace",
                        given, path);
}

/* Makes the chronicle of an open source, carries out --trace, and records the events if a report is
 * wanted.  The caller frees *chronicle after an error, too. */
static enum err make_chronicle(struct trace_source *source, struct report_job *report,
                               struct chronicle **chronicle, struct err_info *info) {
    static struct event event;
    const struct options *options = report->options;
    if (source->analysis == NULL) {
        const enum err err = refuse_log_options(options, source->lines.path, info);
        if (err != ERR_NONE)
            return err;
        return read_trace(source, chronicle, report_job_record(report, &source->header), info);
    }

    *chronicle = from_analysis(source->analysis);
    if (*chronicle == NULL)
        return ERR_NO_MEMORY;
    if (!options_has(options, "trace") && !report_is_wanted(options))
        return ERR_NONE;

    /* Making the events also makes source->header. */
    enum err err = trace_source_make_events(source);
    if (err != ERR_NONE)
        return err;

    struct run_record *record = report_job_record(report, &source->header);
    if (options_has(options, "trace"))
        return write_trace(source, options, record, info);

    while (trace_source_next(source, &event, &err, info) == ENGINE_EVENT)
        run_record_event(record, &event);
    return err;
}

/* Fills the report from the chronicle and from the only record that the job has. */
static void make_report(struct report_job *report, const struct chronicle *chronicle) {
    struct document *document = &report->document;
    struct run_record *record = report->records;
    struct account account;
    run_record_end(record, 0);
    if (account_make(&account, chronicle, options_has(report->options, "all")) == ERR_NONE)
        account_report(document, &account, record);
    else
        document->lacks_memory = true;
    account_free(&account);

    document_add(document, BLOCK_HEADING, "How to repeat it");
    if (subject_info[record->header.subject].has_log_events) {
        document_add(document, BLOCK_PARAGRAPH, "This reads the same files again:");
        report_job_add_command(report);
    } else {
        repeat_add_recorded(document, record);
        sections_add_settings(document, &record->header);
    }
}

/* Prints the account of a chronicle.  ERR_NO_MEMORY. */
static enum err tell(const struct chronicle *chronicle, const struct options *options) {
    struct writer out = { .out = stdout, .json = options_json(options) };
    struct account account;
    const enum err err = account_make(&account, chronicle, options_has(options, "all"));
    /* Despite its name, outage_json_write() prints the text, too, if `out` is not for JSON. */
    if (err == ERR_NONE)
        outage_json_write(chronicle, &account, options_has(options, "verbose"), &out);

    account_free(&account);
    return err;
}

/* Of logs that were refused, prints the lines about leaders.  The refusal stands if a file was not
 * read at all, or if the options ask for something else. */
static enum err tell_unread(struct trace_source *source, const struct options *options,
                            struct err_info *info) {
    struct writer out = { .out = stdout, .json = options_json(options) };
    struct err_info check;
    const bool is_read =
        source->analysis != NULL || (log_reader_check(source->reader, &check) != ERR_NONE &&
                                     text_equal(check.text, info->text));
    if (!is_read || options_has(options, "trace") || options_has(options, "group"))
        return ERR_TRACE;

    const enum err err = unread_write(source->reader, options_has(options, "all"), &out, info);
    (void)fflush(stdout);
    return err;
}

/* Reads the logs or the trace, and tells who led when and what went wrong.  A trace on stdout takes
 * the place of that.  Returns the exit code. */
static int outage_main(const struct options *options) {
    static struct trace_source source;
    const char *trace = options_text(options, "trace");
    struct chronicle *chronicle = NULL;
    struct err_info info = { "" };
    if (options_has(options, "explain"))
        return exit_code_report(explain(options, &info), &info);
    if (options->operand_count == 0)
        return setup_refuse("outage: expected log files, a folder or a trace, or one of them on "
                            "stdin (ringleader help logs)");

    struct report_job report;
    const int refusal = report_job_open(&report, options);
    if (refusal != EXIT_HOLDS)
        return refusal;

    const struct trace_source_options source_options = options_trace_source(options);
    enum err err = trace_source_take_analysed(&source, &source_options, &info);
    if (err == ERR_NONE)
        err = make_chronicle(&source, &report, &chronicle, &info);
    else if (err == ERR_TRACE && source.reader != NULL)
        err = tell_unread(&source, options, &info);

    const bool is_read = err == ERR_NONE || err == ERR_CUT_SHORT;
    const bool trace_is_output = trace != NULL && text_equal(trace, "-");
    if (is_read && !trace_is_output && tell(chronicle, options) != ERR_NONE)
        err = err_describe(&info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
    if (is_read && report.records != NULL)
        make_report(&report, chronicle);

    chronicle_free(chronicle);
    trace_source_close(&source);
    return report_job_close(&report, exit_code_report(err, &info));
}

static const struct option_row outage_options[] = {
    { "trace", "FILE", .help = "also write the logs as a trace (- = only that, to stdout)" },
    REPORT_OPTION,
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    { "all", "", .help = "list every row of a table, not only the ten main ones" },
    { "verbose", "", "also say how many lines or events were read", .letter = 'v' },
    { "explain", "LINE", .help = "say how this line of a log is understood" },
    { 0 },
};

const struct subcommand cmd_outage = {
    .name = "outage",
    .operands = "[LOG...|TRACE]",
    .summary = "who led when, and what went wrong: from logs or a trace",
    .options = { outage_options, log_options },
    .main = outage_main,
};
