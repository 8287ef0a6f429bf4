/* Traces as files: writing and reading them. */
#include "run/trace_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "io/lines.h"
#include "io/print.h"
#include "run/operands.h"
#include "run/recording.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/jsonl.h"
#include "trace/logged.h"

static void write_line(struct trace_file *self, const struct text *line) {
    ENSURE(!line->cut);
    if (fwrite(line->at, 1, line->length, self->file) == line->length &&
        fputc('\n', self->file) != EOF && fflush(self->file) == 0)
        return;
    self->failure = errno;
    self->file = NULL;
}

void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file) {
    struct text line = text_local(TRACE_LINE_BYTES);
    *self = (struct trace_file){ .file = file, .header = header };
    if (file == NULL) return;
    write_header_line(header, &line);
    write_line(self, &line);
}

void trace_file_event(struct trace_file *self, const struct event *event) {
    char buffer[TRACE_LINE_BYTES]; /* not text_local(), which would zero it for each event */
    if (self->file == NULL) return;
    struct text line = text_in(buffer, sizeof buffer);
    write_event_line(event, self->header, &line);
    write_line(self, &line);
}

void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict) {
    struct text line = text_local(TRACE_LINE_BYTES);
    if (self->file == NULL) return;
    write_verdict_line(verdict, self->header, &line);
    write_line(self, &line);
}

/* Parses the next line that is not empty; ENGINE_EVENT stands for a record of any kind.  A last
 * line that is torn counts as the end. */
static enum engine_answer next_record(struct recording *self, struct trace_line *out, enum err *err,
                                      struct err_info *info) {
    for (;;) {
        const char *line = NULL;
        size_t bytes = 0;
        if (self->no_wait && lines_wait(&self->lines)) return ENGINE_IDLE;
        *err = lines_next(&self->lines, &line, &bytes, info);
        if (*err != ERR_NONE) return ENGINE_FAILED;
        if (bytes == 0) return ENGINE_END;

        const bool whole = line[bytes - 1] == '\n';
        if (self->lines.line_no == 1 && bytes >= 3 && memcmp(line, BYTE_ORDER_MARK, 3) == 0) {
            line += 3;
            bytes -= 3;
        }
        while (bytes > 0 && strchr("\r\n \t", line[bytes - 1]) != NULL) bytes--;
        if (bytes == 0) continue;

        int column;
        *err = read_trace_line(line, bytes, &self->header.elect, out, &column, info);
        if (*err == ERR_NONE) return ENGINE_EVENT;
        (void)lines_refuse(&self->lines, column, info->text, info);
        return !whole && (size_t)column > bytes && !self->has_verdict ? ENGINE_END : ENGINE_FAILED;
    }
}

enum err recording_read_header(struct recording *self, struct err_info *info) {
    struct trace_line record;
    enum err err = ERR_NONE;
    self->of_trace = true;
    self->header.elect.nodes = NODES_MAX;
    if (next_record(self, &record, &err, info) != ENGINE_EVENT) {
        if (err != ERR_NONE) return err;
        self->lines.line_no = 1;
        return lines_refuse(&self->lines, 1, "the file is empty; expected a trace's header line",
                            info);
    }
    if (record.kind != LINE_HEADER)
        return lines_refuse(&self->lines, 1, "expected the trace's header line first", info);
    self->header = record.header;
    return ERR_NONE;
}

enum err recording_open(struct recording *self, const char *path, struct err_info *info) {
    *self = (struct recording){ .of_trace = true };
    enum err err = lines_open(&self->lines, path, LINE_MAX_BYTES, info);
    if (err == ERR_NONE) err = recording_read_header(self, info);
    if (err != ERR_NONE) recording_close(self);
    return err;
}

/* May this record follow those before it? */
static bool is_in_order(const struct recording *self, const struct trace_line *record,
                        struct err_info *why) {
    const struct event *event = &record->event;
    if (record->kind == LINE_HEADER) return err_say(why, false, "a second header");
    if (record->kind == LINE_VERDICT)
        return !self->has_verdict || err_say(why, false, "a second verdict");
    if (self->has_verdict) return err_say(why, false, "an event after the verdict");
    if (event->t_us < self->t_us)
        return err_say(why, false,
                       "time falls: t_us %" PRId64 " after %" PRId64
                       "; events must be in time order",
                       event->t_us, self->t_us);
    if (event->seq <= self->seq)
        return err_say(why, false, "seq %" PRIu64 " after %" PRIu64 "; it must rise", event->seq,
                       self->seq);
    return true;
}

static enum engine_answer next_of_trace(struct recording *self, struct event *out, enum err *err,
                                        struct err_info *info) {
    struct trace_line record;
    enum engine_answer answer;
    while ((answer = next_record(self, &record, err, info)) == ENGINE_EVENT) {
        if (!is_in_order(self, &record, info)) {
            *err = lines_refuse(&self->lines, 1, info->text, info);
            return ENGINE_FAILED;
        }
        if (record.kind == LINE_EVENT) {
            *out = record.event;
            return ENGINE_EVENT;
        }
        self->has_verdict = true;
        self->verdict = record.verdict;
    }
    if (answer == ENGINE_END && !self->has_verdict) {
        err_info_say(info, "the trace ends %s: it was cut short, and is taken as far as it goes",
                     *err != ERR_NONE ? "in the middle of this line" : "here without a verdict");
        (void)lines_refuse(&self->lines, 1, info->text, info);
        *err = ERR_CUT_SHORT;
    }
    return answer;
}

enum engine_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                  struct err_info *info) {
    *err = ERR_NONE;
    if (IN_BROWSER || self->reader == NULL) {
        const enum engine_answer answer = next_of_trace(self, out, err, info);
        if (answer != ENGINE_EVENT) return answer;
    } else if (!operands_next_logged(self, out)) {
        return ENGINE_END;
    }
    self->t_us = out->t_us;
    self->seq = out->seq;
    return ENGINE_EVENT;
}

void recording_close(struct recording *self) {
    lines_close(&self->lines);
    if (!IN_BROWSER) operands_close_logs(self);
}

void recording_add_time(const struct trace_header *header, int64_t t_us, struct text *out) {
    if (header->elect.logs) logs_add_moment(&header->logs, t_us, out);
    else text_addf(out, "%" PRId64 ".%03" PRId64 " s", t_us / US_PER_S, t_us / US_PER_MS % 1000);
}

int64_t recording_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                        const char *command, FILE *out) {
    if (at_us <= last_us) return at_us;
    struct text time = text_local(64);
    recording_add_time(header, last_us, &time);
    print(out, "ringleader: %s: the %s at %s: as of then\n", command,
          header->elect.logs ? "logs end" : "trace ends", time.at);
    return last_us;
}
