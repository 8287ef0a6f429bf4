/* Reads the paths on a command line as logs.  A pipe can be read only once, so whether it
 * carries a trace or a log shows only here, from its first bytes. */
#include "run/log_operands.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/text.h"
#include "io/lines.h"
#include "io/trace_or_logs.h"
#include "logs/analyse/analysis.h"
#include "logs/read/files.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "run/trace_source_options.h"

/* Can the path be read only once, as stdin (-) or a pipe?  One that does not exist counts as a
 * file, and gets its error when it is opened. */
static bool is_pipe(const char *path) {
    struct stat about;
    if (text_equal(path, "-"))
        return true;
    return stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode);
}

bool log_operands_have_pipe(const struct trace_source_options *source) {
    for (int i = 0; i < source->path_count; i++) {
        if (is_pipe(source->paths[i]))
            return true;
    }

    return false;
}

/* Reads an open pipe as a log, beginning with the bytes that were peeked at, and closes it.
 * `at` is its index in source->paths. */
static enum err read_pipe(struct log_reader *reader, const struct trace_source_options *source,
                          int at, struct lines *pipe, struct err_info *info) {
    const char *path = source->paths[at];

    /* Something like `tail -f` never ends, and a person would wait for ever.  So give a hint, if
     * this command has --follow, stdin is no regular file (its size is 0), and a person reads
     * stderr. */
    if (source->could_follow && text_equal(path, "-") && pipe->file_bytes == 0 &&
        isatty(STDERR_FILENO))
        fputs("ringleader: reading stdin to its end; if it has none, add --follow\n", stderr);

    /* The input is called "stdin", or "pipe2" for the shell's <(...).  No line has been taken,
     * so the bytes that were peeked at are unread.data[0, end). */
    struct text name = text_local(16);
    const enum err err =
        log_files_read_descriptor(reader, lines_input_name(path, at + 1, &name), pipe->fd,
                                  pipe->unread.data, pipe->unread.end, info);
    lines_close(pipe);
    return err;
}

/* Reads each path into a new *reader.  It stops at a pipe that carries a trace: as the first
 * path, that is left open in *pipe and named in *trace; after logs it is an error.  With
 * `empty_is_trace`, a single pipe that brings nothing is taken for a trace. */
enum err log_operands_read(struct log_reader **reader, const struct trace_source_options *source,
                           bool empty_is_trace, bool with_mentions, struct lines *pipe,
                           const char **trace, struct err_info *info) {
    const bool may_be_trace = empty_is_trace && source->path_count == 1;

    /* Without paths this only makes a reader, with the built-in patterns for log lines and the
     * user's. */
    enum err err = logs_load(reader, source->rules, NULL, 0, info);
    if (err == ERR_NONE)
        err = analysis_check_system(*reader, source->analysis.system, info);
    if (err == ERR_NONE && !with_mentions)
        log_reader_skip_mentions(*reader);

    for (int i = 0; err == ERR_NONE && i < source->path_count; i++) {
        const char *path = source->paths[i];
        if (!is_pipe(path)) {
            err = log_files_read(*reader, path, info);
            continue;
        }

        /* This opens the pipe, and leaves what it has looked at unread in *pipe. */
        enum content content;
        err = trace_or_logs_peek(pipe, path, &content, info);
        if (err != ERR_NONE)
            return err;
        if (content == CONTENT_TRACE || (content == CONTENT_NOTHING && may_be_trace)) {
            *trace = pipe->path;
            if (i == 0)
                return ERR_NONE;
            return err_describe(info, ERR_USAGE,
                                "%.150s is a trace and %.150s is not: name either a trace or logs",
                                *trace, source->paths[0]);
        }

        err = read_pipe(*reader, source, i, pipe, info);
    }

    /* The check fails if none of the inputs was a log. */
    return err == ERR_NONE ? log_reader_check(*reader, info) : err;
}
