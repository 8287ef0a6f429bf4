/* Opens the operands of `explain`.  A pipe can be read only once, so whether it carries a trace or
 * a log shows only when its turn has come. */
#include "cli/full/explain_input.h"

#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/analyse/analysis.h"
#include "logs/read/files.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "runtime/io/lines.h"
#include "runtime/io/trace_or_logs.h"
#include "runtime/session/trace_source.h"

/* Whether the lines that merely mention leaders are collected. */
enum mentions_use { MENTIONS_SKIPPED, MENTIONS_COLLECTED };

/* Can the path be read only once?  One that does not exist gets its error when it is opened. */
static bool is_pipe(const char *path) {
    struct stat about;
    if (text_equal(path, "-"))
        return true;
    return stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode);
}

static void close_logs(struct explain_input *self) {
    analysis_free(self->analysis);
    log_reader_close(self->reader);
    self->analysis = NULL;
    self->reader = NULL;
}

static enum err refuse_trace(const char *path, struct err_info *info) {
    return err_describe(info, ERR_USAGE,
                        "explain takes one trace, or several logs; %.200s is a trace", path);
}

/* Reads the pipe at request->paths[at] as a log.  If it is the only path and carries a trace, that
 * takes the place of the reader. */
static enum err read_pipe(struct explain_input *self, const struct explain_request *request, int at,
                          struct err_info *info) {
    const char *path = request->paths[at];
    struct lines pipe;
    enum content content;
    enum err err = trace_or_logs_peek(&pipe, path, &content, info);
    if (content == CONTENT_TRACE && request->path_count == 1) {
        close_logs(self);
        return trace_source_adopt(&self->trace, pipe, info);
    }

    struct text name = text_local(16);
    if (content == CONTENT_TRACE)
        err = refuse_trace(pipe.path, info);
    if (err == ERR_NONE)
        err = log_files_read_descriptor(self->reader, lines_input_name(path, at + 1, &name),
                                        pipe.fd, pipe.unread.data, pipe.unread.end, info);
    lines_close(&pipe);
    return err;
}

static enum err read_logs(struct explain_input *self, const struct explain_request *request,
                          enum mentions_use mentions, struct err_info *info) {
    enum err err = logs_load(&self->reader, request->rules, info);
    const char *system = request->analysis.system;
    if (err == ERR_NONE && system != NULL && !log_reader_knows(self->reader, system))
        return err_describe(info, ERR_USAGE,
                            "--system: no system is called `%.40s`; without this option it is "
                            "recognised (ringleader help logs)",
                            system);
    if (err == ERR_NONE && mentions == MENTIONS_SKIPPED)
        log_reader_skip_mentions(self->reader);

    for (int i = 0; err == ERR_NONE && i < request->path_count; i++) {
        const char *path = request->paths[i];
        err = is_pipe(path) ? read_pipe(self, request, i, info)
                            : log_files_read(self->reader, path, info);
    }

    if (err != ERR_NONE || self->reader == NULL)
        return err;

    err = log_reader_check(self->reader, info);
    if (err != ERR_NONE)
        return err;

    const struct facts *facts = log_reader_finish(self->reader);
    if (facts == NULL)
        return ERR_NO_MEMORY;
    return analysis_new(&self->analysis, facts, &request->analysis, info);
}

enum err explain_input_open(struct explain_input *self, const struct explain_request *request,
                            struct err_info *info) {
    *self = (struct explain_input){ 0 };
    bool has_pipe = false;
    for (int i = 0; i < request->path_count; i++) {
        const char *path = request->paths[i];
        enum content content;
        if (!trace_or_logs_sniff(path, &content))
            return ERR_NO_MEMORY;
        if (content == CONTENT_TRACE)
            return request->path_count == 1 ? trace_source_open(&self->trace, path, info)
                                            : refuse_trace(path, info);
        has_pipe |= is_pipe(path);
    }

    if (has_pipe)
        return read_logs(self, request, MENTIONS_COLLECTED, info);

    /* Mentions are shown only if the logs are not understood, and it takes time to find them.  So
     * files are read for them a second time. */
    const enum err err = read_logs(self, request, MENTIONS_SKIPPED, info);
    if (err != ERR_TRACE)
        return err;

    close_logs(self);
    return read_logs(self, request, MENTIONS_COLLECTED, info);
}

void explain_input_close(struct explain_input *self) {
    trace_source_close(&self->trace);
    close_logs(self);
}
