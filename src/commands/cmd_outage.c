/* `outage`: what log files tell, in words or as JSON.
 *
 * Rules say what the lines of a system's log mean; --rules adds the user's own.  A trace source
 * reads the logs, keeps what they tell in `analysis`, and can hand that out as events.
 * setup_fail() prints an error and returns its exit code, or EXIT_HOLDS (0) for ERR_NONE;
 * setup_refuse() prints a usage error and returns EXIT_USAGE. */
#include <errno.h>
#include <stdio.h>

#include "base/error.h"
#include "base/text.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "io/output.h"
#include "io/writer.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "logs/report/explain.h"
#include "logs/report/outage_json.h"
#include "run/setup.h"
#include "run/trace_file.h"
#include "run/trace_source.h"
#include "run/trace_source_options.h"
#include "threads/cluster.h"
#include "trace/event.h"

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

/* Writes the events of the logs as a trace, to the file of --trace.  Returns an error, described
 * in *info, if that file may not be replaced or cannot be written. */
static enum err write_trace(struct trace_source *source, const struct options *options,
                            struct err_info *info) {
    static struct event event;
    const char *path = options_text(options, "trace");
    struct trace_file trace;
    /* output_check() only tests whether the file may be replaced.  Making the events also makes
     * source->header. */
    enum err err = output_check(options_overwrite_policy(options), path, OUTPUT_TRACE, info);
    if (err == ERR_NONE)
        err = trace_source_make_events(source);
    if (err != ERR_NONE)
        return err;

    FILE *file = output_open(options_overwrite_policy(options), path, OUTPUT_TRACE, info);
    if (file == NULL)
        return ERR_WRITE;

    /* The trace's file becomes NULL when a write fails, and `failure` is that errno.
     * output_note() remembers errno for the message, which for stdout comes at exit. */
    trace_file_begin(&trace, &source->header, file);
    while (trace.file != NULL && trace_source_next(source, &event, &err, info) == ENGINE_EVENT)
        trace_file_event(&trace, &event);
    trace_file_end(&trace, &source->verdict);
    errno = trace.failure;
    output_note(file);
    return file == stdout ? ERR_NONE : output_close(file, path, info);
}

/* Reads the logs and reports who led when and what went wrong.  A trace on stdout takes the
 * place of the report.  Returns the exit code. */
static int outage_main(const struct options *options) {
    static struct trace_source source;
    const char *trace = options_text(options, "trace");
    struct writer out = { .out = stdout, .json = options_json(options) };
    struct err_info info = { "" };
    if (options_has(options, "explain"))
        return setup_fail(explain(options, &info), &info);
    if (options->operand_count == 0)
        return setup_refuse(
            "outage: expected log files, a folder, or a log on stdin (ringleader help logs)");

    const struct trace_source_options source_options = options_trace_source(options);
    enum err err = trace_source_take_logs(&source, &source_options, &info);
    if (err == ERR_NONE && trace != NULL)
        err = write_trace(&source, options, &info);
    /* Despite its name, outage_json_write() prints the text, too, if `out` is not for JSON. */
    if (err == ERR_NONE && (trace == NULL || !text_equal(trace, "-")))
        outage_json_write(source.analysis, options_has(options, "all"), &out);

    trace_source_close(&source);
    return setup_fail(err, &info);
}

static const struct option_row outage_options[] = {
    { "trace", "FILE", .help = "also write the logs as a trace (- = only that, to stdout)" },
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    { "all", "", .help = "list every leader, not only ten lines" },
    { "explain", "LINE", .help = "say how this line of a log is understood" },
    { 0 },
};

const struct subcommand cmd_outage = {
    .name = "outage",
    .operands = "[LOG...]",
    .summary = "who led when, and what went wrong: from log files",
    .options = { outage_options, log_options },
    .main = outage_main,
};
