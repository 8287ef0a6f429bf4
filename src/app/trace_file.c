#include "app/trace_file.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "app/print.h"
#include "app/setup.h"
#include "base/check.h"
#include "trace/json.h"

/* ---- out ------------------------------------------------------------------------------ */

static void write_line(struct trace_file *self, const struct text *line) {
    ENSURE(!line->cut);
    if (fwrite(line->at, 1, line->length, self->file) == line->length &&
        fputc('\n', self->file) != EOF && fflush(self->file) == 0) {
        return;
    }
    self->failure = errno;
    self->file = NULL;
}

void trace_file_event(struct trace_file *self, const struct event *event) {
    char buffer[TRACE_LINE_BYTES];
    if (self->file == NULL) return;
    struct text line = text_in(buffer, sizeof buffer);
    write_event_line(event, self->header, &line);
    write_line(self, &line);
}

void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file) {
    char buffer[TRACE_LINE_BYTES];
    *self = (struct trace_file){ .file = file, .header = header };
    if (file == NULL) return;
    struct text line = text_in(buffer, sizeof buffer);
    write_header_line(header, &line);
    write_line(self, &line);
}

void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict) {
    char buffer[TRACE_LINE_BYTES];
    if (self->file == NULL) return;
    struct text line = text_in(buffer, sizeof buffer);
    write_verdict_line(verdict, self->header, &line);
    write_line(self, &line);
}

/* ---- in ------------------------------------------------------------------------------- */

enum { FOREIGN_LINE_MAX_BYTES = 1 << 20 }; /* ours are shorter; a later program may tell more */

/* The next line that is not empty, read as a record.  ERR_NONE with *ended at the end. */
static enum err next_record(struct recording *self, struct trace_line *out, bool *ended,
                            struct err_info *info) {
    for (;;) {
        const char *line = NULL;
        size_t bytes = 0;
        self->idle = self->hurried && lines_wait(&self->lines);
        if (self->idle) return ERR_NONE;
        enum err err = lines_next(&self->lines, &line, &bytes, info);
        *ended = bytes == 0;
        if (err != ERR_NONE || *ended) return err;
        const bool whole = line[bytes - 1] == '\n';
        if (self->lines.line_no == 1 && bytes >= 3 && memcmp(line, "\xef\xbb\xbf", 3) == 0) {
            line += 3; /* the mark of UTF-8 */
            bytes -= 3;
        }
        while (bytes > 0 && strchr("\r\n \t", line[bytes - 1]) != NULL) bytes--;
        if (bytes == 0) continue;
        int column;
        err = read_trace_line(line, bytes, &self->header.elect, out, &column, info);
        self->torn = err == ERR_TRACE && !whole && (size_t)column > bytes;
        return err == ERR_TRACE ? lines_refuse(&self->lines, column, info->text, info) : err;
    }
}

enum err recording_open(struct recording *self, const char *path, struct err_info *info) {
    struct trace_line record;
    bool ended = false;
    record.kind = LINE_EVENT; /* until one is read */
    *self = (struct recording){ .header.elect.nodes = NODES_MAX };
    enum err err = lines_open(&self->lines, path, FOREIGN_LINE_MAX_BYTES, info);
    if (err == ERR_NONE) err = next_record(self, &record, &ended, info);
    if (err == ERR_NONE && ended) {
        self->lines.line_no = 1;
        err = lines_refuse(&self->lines, 1, "the file is empty; expected a trace's header line",
                           info);
    } else if (err == ERR_NONE && record.kind != LINE_HEADER) {
        err = lines_refuse(&self->lines, 1, "expected the trace's header line first", info);
    }
    if (err != ERR_NONE) recording_close(self);
    else self->header = record.header;
    return err;
}

static enum err check_order(struct recording *self, const struct event *event,
                            struct err_info *info) {
    char message[160];
    if (self->has_verdict) return lines_refuse(&self->lines, 1, "an event after the verdict", info);
    if (event->t_us < self->t_us) {
        snprintf(message, sizeof message,
                 "time falls: t_us %" PRId64 " after %" PRId64 "; events must be in time order",
                 event->t_us, self->t_us);
        return lines_refuse(&self->lines, 1, message, info);
    }
    if (event->seq <= self->seq) {
        snprintf(message, sizeof message, "seq %" PRIu64 " after %" PRIu64 "; it must rise",
                 event->seq, self->seq);
        return lines_refuse(&self->lines, 1, message, info);
    }
    self->t_us = event->t_us;
    self->seq = event->seq;
    return ERR_NONE;
}

static enum err at_end(const struct recording *self, struct err_info *info) {
    if (self->has_verdict) return ERR_NONE;
    lines_refuse(&self->lines, 1,
                 self->torn
                     ? "the trace ends in the middle of this line: it was cut short, and is taken "
                       "as far as it goes"
                     : "the trace ends here without a verdict: it was cut short, and is taken as "
                       "far as it goes",
                 info);
    return ERR_CUT_SHORT;
}

enum recording_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                     struct err_info *info) {
    struct trace_line record;
    for (;;) {
        bool ended = false;
        *err = next_record(self, &record, &ended, info);
        if (self->idle) return RECORDING_IDLE;
        if (ended || (self->torn && !self->has_verdict)) {
            *err = at_end(self, info);
            return RECORDING_END;
        }
        if (*err != ERR_NONE) return RECORDING_FAILED;
        if (record.kind == LINE_HEADER) {
            *err = lines_refuse(&self->lines, 1, "a second header", info);
            return RECORDING_FAILED;
        }
        if (record.kind == LINE_VERDICT) {
            if (self->has_verdict) {
                *err = lines_refuse(&self->lines, 1, "a second verdict", info);
                return RECORDING_FAILED;
            }
            self->has_verdict = true;
            self->verdict = record.verdict;
            continue;
        }
        *err = check_order(self, &record.event, info);
        if (*err != ERR_NONE) return RECORDING_FAILED;
        *out = record.event;
        return RECORDING_EVENT;
    }
}

void recording_close(struct recording *self) {
    lines_close(&self->lines);
}

enum err recording_load(const char *path, struct trace_header *header, struct history *history,
                        struct err_info *info) {
    static struct recording recording;
    static struct event event;
    enum err err = recording_open(&recording, path, info);
    if (err != ERR_NONE) return err;
    if (!history_open(history, &recording.header)) err = ERR_NO_MEMORY;
    else history->bytes_max = SIZE_MAX;
    while (err == ERR_NONE && history->first == 0 &&
           recording_next(&recording, &event, &err, info) == RECORDING_EVENT) {
        history_add(history, &event);
    }
    if (history->first > 0) err = ERR_NO_MEMORY;
    *header = recording.header;
    recording_close(&recording);
    if (err == ERR_CUT_SHORT) {
        (void)setup_fail(err, info);
        err = ERR_NONE;
    }
    if (err != ERR_NONE) history_close(history);
    return err;
}

void recording_add_time(const struct trace_header *header, int64_t t_us, struct text *out) {
    if (header->elect.logs) logs_add_moment(&header->logs, t_us, out);
    else text_addf(out, "%" PRId64 ".%03" PRId64 " s", t_us / US_PER_S, t_us / US_PER_MS % 1000);
}

int64_t recording_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                        const char *command, FILE *talk) {
    if (at_us <= last_us) return at_us;
    struct text time = text_local(64);
    recording_add_time(header, last_us, &time);
    print(talk, "ringleader: %s: the %s at %s: as of then\n", command,
          header->elect.logs ? "logs end" : "trace ends", time.at);
    return last_us;
}
