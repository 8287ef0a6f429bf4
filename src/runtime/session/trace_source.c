/* Reads a trace, which has one JSON record per line: a header, the events, and a verdict. */
#include "runtime/session/trace_source.h"

#include <inttypes.h>
#include <sys/stat.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text_lines.h"
#include "core/trace/event.h"
#include "core/trace/jsonl.h"
#include "runtime/io/lines.h"
#include "runtime/io/file_type.h"
#include "runtime/threads/cluster.h"

/* Parses the next non-empty line into *out, and returns ENGINE_EVENT for any kind of record.  A
 * truncated last line gives ENGINE_END, with *err set. */
static enum engine_status next_record(struct trace_source *self, struct trace_line *out,
                                      enum err *err, struct err_info *info) {
    for (;;) {
        const char *line = NULL;
        size_t bytes = 0;

        if (self->is_nonblocking && lines_would_block(&self->lines))
            return ENGINE_IDLE;

        *err = lines_next(&self->lines, &line, &bytes, info);
        if (*err != ERR_NONE)
            return ENGINE_FAILED;
        if (bytes == 0)
            return ENGINE_END;

        const bool has_newline = line[bytes - 1] == '\n';
        struct text_lines trimmed = text_lines_of(line, bytes);
        (void)text_lines_next(&trimmed);
        line = trimmed.line;
        bytes = trimmed.length;
        /* A crash of the machine can leave zeros at the end of a file. */
        while (bytes > 0 && line[bytes - 1] == '\0')
            bytes--;
        if (bytes == 0)
            continue;

        int column;
        *err = jsonl_read_line(line, bytes, &self->header, out, &column, info);
        if (*err == ERR_NONE)
            return ENGINE_EVENT;

        /* A truncated line may end within a character. */
        const size_t valid = text_utf8_length(line, bytes);
        if (valid < bytes && (has_newline || (size_t)column <= bytes))
            err_info_set(info, NOT_UTF8, (unsigned char)line[valid]);

        /* Add the file and line to the message.  The line is truncated if it has no newline and the
         * error's `column` is past its end. */
        (void)lines_error(&self->lines, column, info->text, info);

        /* A truncated line after the verdict is an error, not a sign of an interrupted run. */
        return !has_newline && (size_t)column > bytes && !self->has_verdict ? ENGINE_END
                                                                            : ENGINE_FAILED;
    }
}

static enum err read_header(struct trace_source *self, struct err_info *info) {
    struct trace_line record;
    enum err err = ERR_NONE;
    self->header.cluster.node_count =
        NODES_MAX; /* until the header is read, any node name is valid */
    if (next_record(self, &record, &err, info) != ENGINE_EVENT) {
        if (err != ERR_NONE)
            return err;
        self->lines.line_no = 1;
        return lines_error(&self->lines, 1, "the file is empty; expected a trace's header line",
                           info);
    }

    if (record.kind != LINE_HEADER)
        return lines_error(&self->lines, 1, "expected the trace's header line first", info);

    self->header = record.header;
    return ERR_NONE;
}

enum err trace_source_adopt(struct trace_source *self, struct lines file, struct err_info *info) {
    *self = (struct trace_source){ .lines = file };
    const enum err err = read_header(self, info);
    if (err != ERR_NONE)
        trace_source_close(self);

    return err;
}

static bool is_dir(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && S_ISDIR(status.st_mode);
}

enum err trace_source_open(struct trace_source *self, const char *path, struct err_info *info) {
    *self = (struct trace_source){};
    struct lines file;
    enum file_type type;
    enum err err = file_type_peek(&file, path, &type, info);
    struct text_lines first = text_lines_of(err == ERR_NONE ? file.unread.data : "",
                                            err == ERR_NONE ? file.unread.end : 0);
    (void)text_lines_next(&first);
    const size_t valid = text_utf8_length(first.line, first.length);
    if (type == FILE_TYPE_OTHER && valid < first.length)
        err = err_describe(info, ERR_TRACE, "%s:1:1: " NOT_UTF8, text_excerpt(file.path, 200),
                           (unsigned char)first.line[valid]);
    else if (type == FILE_TYPE_OTHER || type == FILE_TYPE_RESULTS || is_dir(path))
        err = err_describe(info, ERR_TRACE,
                           "%s is not a trace; read logs and results with `ringleader explain`",
                           text_excerpt(file.path, 200));
    if (err == ERR_NONE)
        return trace_source_adopt(self, file, info);

    lines_close(&file);
    return err;
}

/* Returns true if `record` may follow the previous records.  Otherwise sets *info. */
static bool is_in_order(const struct trace_source *self, const struct trace_line *record,
                        struct err_info *info) {
    const struct event *event = &record->event;
    if (record->kind == LINE_HEADER)
        return err_describe(info, false, "duplicate header");
    if (record->kind == LINE_VERDICT)
        return !self->has_verdict || err_describe(info, false, "duplicate verdict");
    if (self->has_verdict)
        return err_describe(info, false, "an event after the verdict");
    if (event->t_us < self->last_t_us)
        return err_describe(info, false,
                            "time goes backwards: t_us %" PRId64 " after %" PRId64
                            "; events must be in time order",
                            event->t_us, self->last_t_us);
    if (event->seq <= self->last_seq)
        return err_describe(info, false, "seq %" PRIu64 " after %" PRIu64 "; it must increase",
                            event->seq, self->last_seq);

    return true;
}

enum engine_status trace_source_next(struct trace_source *self, struct event *out, enum err *err,
                                     struct err_info *info) {
    struct trace_line record;
    *err = ERR_NONE;
    enum engine_status status = next_record(self, &record, err, info);
    while (status == ENGINE_EVENT) {
        if (!is_in_order(self, &record, info)) {
            *err = lines_error(&self->lines, 1, info->text, info);
            return ENGINE_FAILED;
        }

        if (record.kind == LINE_EVENT) {
            *out = record.event;
            self->last_t_us = out->t_us;
            self->last_seq = out->seq;
            return ENGINE_EVENT;
        }

        self->has_verdict = true;
        self->verdict = record.verdict;
        status = next_record(self, &record, err, info);
    }

    if (status == ENGINE_END && !self->has_verdict) {
        err_info_set(info, "the trace ends %s: it is truncated, and was read up to this point",
                     *err != ERR_NONE ? "in the middle of this line" : "here without a verdict");
        (void)lines_error(&self->lines, 1, info->text, info);
        *err = ERR_TRUNCATED;
    }

    return status;
}

void trace_source_close(struct trace_source *self) {
    lines_close(&self->lines);
}
