#include "run.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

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

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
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
        if (self->lines.line_no == 1 && bytes >= 3 && memcmp(line, BYTE_ORDER_MARK, 3) == 0) {
            line += 3;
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

static enum err read_header(struct recording *self, struct err_info *info) {
    struct trace_line record;
    bool ended = false;
    record.kind = LINE_EVENT; /* until one is read */
    self->header.elect.nodes = NODES_MAX;
    enum err err = next_record(self, &record, &ended, info);
    if (err == ERR_NONE && ended) {
        self->lines.line_no = 1;
        err = lines_refuse(&self->lines, 1, "the file is empty; expected a trace's header line",
                           info);
    } else if (err == ERR_NONE && record.kind != LINE_HEADER) {
        err = lines_refuse(&self->lines, 1, "expected the trace's header line first", info);
    }
    if (err == ERR_NONE) self->header = record.header;
    return err;
}

enum err recording_open(struct recording *self, const char *path, struct err_info *info) {
    memset(self, 0, sizeof *self);
    self->of_trace = true;
    enum err err = lines_open(&self->lines, path, FOREIGN_LINE_MAX_BYTES, info);
    if (err == ERR_NONE) err = read_header(self, info);
    if (err != ERR_NONE) recording_close(self);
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

static enum recording_answer next_of_logs(struct recording *self, struct event *out) {
    self->has_verdict = !log_recording_next(self->told, out);
    if (self->has_verdict) {
        self->verdict = self->told->verdict;
        return RECORDING_END;
    }
    self->t_us = out->t_us;
    self->seq = out->seq;
    self->lines.line_no = out->seq + 1;
    return RECORDING_EVENT;
}

enum recording_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                     struct err_info *info) {
    struct trace_line record;
    *err = ERR_NONE;
    if (self->reader != NULL) return next_of_logs(self, out);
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
    if (self->told != NULL) log_recording_close(self->told);
    if (self->account != NULL) account_close(self->account);
    free(self->told);
    free(self->account);
    log_reader_close(self->reader);
    self->told = NULL;
    self->account = NULL;
    self->reader = NULL;
}

/* ---- a trace, or logs? ---------------------------------------------------------------- */

enum content {
    CONTENT_TRACE,
    CONTENT_OTHER,   /* a log, if anything */
    CONTENT_NOTHING, /* empty, or not to be read */
    CONTENT_PIPE,    /* it can be read only once, and nobody has looked yet */
};

/* Also one that was torn, or written anew by another program. */
static bool is_record(const char *line, size_t bytes) {
    static const char *const begins[] = { "{\"type\":\"header\"", "{\"type\":\"event\",\"t_us\"",
                                          "{\"type\":\"event\"}", "{\"type\":\"verdict\"" };
    struct json_member member;
    size_t wrong;
    int signs = 0; /* an event has two */
    for (size_t i = 0; i < sizeof begins / sizeof begins[0]; i++) {
        const size_t length = strlen(begins[i]) < bytes ? strlen(begins[i]) : bytes;
        if (length > strlen("{\"type\":\"") && memcmp(line, begins[i], length) == 0) return true;
    }
    if (!json_check(line, bytes, &wrong)) return false;
    while (json_next(&line, &member)) {
        if (json_string_is(member.name, "timers_us")) return true;
        signs += json_string_is(member.name, "t_us") || json_string_is(member.name, "seq");
    }
    return signs > 1;
}

/* By its first line; by the second, too, where that is there: the first may be damaged. */
static enum content content_of(const struct lines *file) {
    const char *at = file->buffer, *end = at + file->end;
    int lines = 0;
    if (file->end >= 3 && memcmp(at, BYTE_ORDER_MARK, 3) == 0) at += 3;
    while (at < end && lines < 2) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        const size_t bytes = (size_t)((newline != NULL ? newline : end) - at);
        if (is_record(at, bytes)) return CONTENT_TRACE;
        /* a device without an end; a log file may well begin with a long hole */
        if (bytes > file->bytes_max && file->file_bytes == 0) return CONTENT_TRACE;
        lines += bytes > 1 || (bytes == 1 && *at != '\r');
        at += bytes + (newline != NULL);
    }
    return lines > 0 ? CONTENT_OTHER : CONTENT_NOTHING;
}

static enum err peek(struct lines *file, const char *path, struct err_info *info) {
    const enum err err = lines_open(file, path, FOREIGN_LINE_MAX_BYTES, info);
    return err == ERR_NONE ? lines_peek(file, info) : err;
}

static bool is_pipe(const char *path) {
    struct stat about;
    return text_equal(path, "-") ||
           (stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode));
}

/* Fails only for want of memory: why a file cannot be read is said when it is. */
static enum err look_at(const char *path, enum content *out) {
    struct err_info info;
    struct stat about;
    struct lines file;
    *out = is_pipe(path) ? CONTENT_PIPE : CONTENT_OTHER;
    if (*out == CONTENT_PIPE || (stat(path, &about) == 0 && S_ISDIR(about.st_mode)))
        return ERR_NONE;
    const enum err err = peek(&file, path, &info);
    *out = err == ERR_NONE ? content_of(&file) : CONTENT_NOTHING;
    lines_close(&file);
    return err == ERR_NO_MEMORY ? err : ERR_NONE;
}

bool recording_is_trace(const char *path) {
    enum content content;
    return look_at(path, &content) == ERR_NONE && content == CONTENT_TRACE;
}

static enum err refuse_both(const char *trace, const char *log, struct err_info *info) {
    return err_say(info, ERR_USAGE,
                   "%.150s is a trace and %.150s is not: name either a trace or logs", trace, log);
}

/* What is neither will be told what is wrong with it as a trace. */
static enum err check_beside_trace(const struct options *line, const char *trace,
                                   struct err_info *info) {
    for (int i = 0; i < line->operand_count; i++) {
        const char *path = line->operands[i];
        struct log_reader *reader;
        enum content content;
        enum err err = look_at(path, &content);
        if (err != ERR_NONE) return err;
        if (content != CONTENT_OTHER) continue;
        err = logs_read(&reader, NULL, &path, 1, &(struct err_info){ "" });
        log_reader_close(reader);
        if (err == ERR_NONE) return refuse_both(trace, path, info);
        if (err == ERR_NO_MEMORY) return err;
    }
    if (line->operand_count > 1 && !text_equal(line->command, "verify"))
        return err_say(info, ERR_USAGE, "%s takes one trace, or several logs; %.200s is a trace",
                       line->command, trace);
    return ERR_NONE;
}

const char *recording_name_pipe(const char *path, int number, struct text *out) {
    if (text_equal(path, "-")) return "stdin";
    if (!text_starts(path, "/dev/fd/") && !text_starts(path, "/proc/self/fd/")) return path;
    text_addf(out, "pipe%d", number);
    return out->at;
}

/* Operand `at`.  If it is the first and turns out to be a trace, it is left open in self->lines. */
static enum err read_pipe(struct recording *self, const struct options *line, int at,
                          const char **trace, struct err_info *info) {
    const char *path = line->operands[at];
    struct lines *file = &self->lines;
    struct text name = text_local(16);
    enum err err = peek(file, path, info);
    if (err != ERR_NONE) return err;
    const enum content content = content_of(file);
    const bool may_be_trace = line->operand_count == 1 && !text_equal(line->command, "outage");
    if (content == CONTENT_TRACE || (content == CONTENT_NOTHING && may_be_trace)) {
        *trace = file->path;
        return at > 0 ? refuse_both(*trace, line->operands[0], info) : ERR_NONE;
    }
    if (text_equal(line->command, "replay") && text_equal(path, "-") && file->file_bytes == 0 &&
        isatty(STDERR_FILENO))
        fputs("ringleader: reading stdin to its end; if it has none, add --follow\n", stderr);
    err = log_reader_descriptor(self->reader, recording_name_pipe(path, at + 1, &name), file->fd,
                                file->buffer, file->end, info);
    lines_close(file);
    return err;
}

static enum err read_logs(struct recording *self, const struct options *line, const char **trace,
                          struct err_info *info) {
    enum err err = logs_read(&self->reader, options_text(line, "rules"), NULL, 0, info);
    for (int i = 0; err == ERR_NONE && *trace == NULL && i < line->operand_count; i++) {
        const char *path = line->operands[i];
        err = is_pipe(path) ? read_pipe(self, line, i, trace, info)
                            : log_reader_path(self->reader, path, info);
    }
    return err == ERR_NONE && *trace == NULL ? log_reader_check(self->reader, info) : err;
}

/* Leaves a reader with logs, or in *trace an operand that is a trace, or neither if all are empty.
 */
static enum err sort_out(struct recording *self, const struct options *line, const char **trace,
                         struct err_info *info) {
    bool any = false;
    memset(self, 0, sizeof *self);
    *trace = NULL;
    for (int i = 0; *trace == NULL && i < line->operand_count; i++) {
        enum content content;
        if (look_at(line->operands[i], &content) != ERR_NONE) return ERR_NO_MEMORY;
        if (content == CONTENT_TRACE) *trace = line->operands[i];
        any |= content != CONTENT_NOTHING;
    }
    return *trace == NULL && any ? read_logs(self, line, trace, info) : ERR_NONE;
}

struct account_options recording_options(const struct options *line) {
    return (struct account_options){ .system = options_text(line, "system"),
                                     .group = options_text(line, "group"),
                                     .timeout_us = options_us(line, "timeout", 0) };
}

static enum err open_account(struct recording *self, const struct options *line,
                             struct err_info *info) {
    const struct account_options options = recording_options(line);
    const struct facts *facts = log_reader_facts(self->reader);
    struct text name = text_in(self->name, sizeof self->name);
    text_addf(&name, "%.40s", text_equal(line->operands[0], "-") ? "stdin" : line->operands[0]);
    if (line->operand_count > 1) text_addf(&name, " and %d more", line->operand_count - 1);
    self->lines.path = self->name;
    self->account = calloc(1, sizeof *self->account);
    if (facts == NULL || self->account == NULL) return ERR_NO_MEMORY;
    return account_open(self->account, facts, &options, info);
}

enum err recording_tell(struct recording *self) {
    self->told = calloc(1, sizeof *self->told);
    if (self->told == NULL || log_recording_open(self->told, self->account) != ERR_NONE)
        return ERR_NO_MEMORY;
    self->header = self->told->header;
    text_copy(self->header.program, sizeof self->header.program, program_version);
    return ERR_NONE;
}

static enum err open_trace(struct recording *self, const struct options *line, const char *trace,
                           struct err_info *info) {
    log_reader_close(self->reader);
    self->reader = NULL;
    self->of_trace = true;
    const enum err err = trace != NULL ? check_beside_trace(line, trace, info) : ERR_NONE;
    if (err != ERR_NONE) return err;
    return self->lines.buffer != NULL ? read_header(self, info)
                                      : recording_open(self, line->operands[0], info);
}

enum err recording_take(struct recording *self, const struct options *line, struct err_info *info) {
    const char *trace;
    enum err err = sort_out(self, line, &trace, info);
    if (err == ERR_NONE && (trace != NULL || self->reader == NULL))
        err = open_trace(self, line, trace, info);
    else if (err == ERR_NONE) err = open_account(self, line, info);
    if (err == ERR_NONE && self->reader != NULL) err = recording_tell(self);
    if (err != ERR_NONE) recording_close(self);
    return err;
}

enum err recording_take_logs(struct recording *self, const struct options *line,
                             struct err_info *info) {
    const char *trace;
    enum err err = sort_out(self, line, &trace, info);
    if (err == ERR_NONE && self->reader == NULL && trace == NULL) /* it says what is wrong */
        err = read_logs(self, line, &trace, info);
    if (err == ERR_NONE && trace != NULL)
        err = err_say(info, ERR_USAGE,
                      "%.150s is a trace, not a log: `ringleader verify` judges it, and "
                      "`ringleader replay` shows it",
                      trace);
    if (err == ERR_NONE) err = open_account(self, line, info);
    if (err != ERR_NONE) recording_close(self);
    return err;
}

enum err recording_load(const struct options *line, struct trace_header *header,
                        struct history *history, struct err_info *info) {
    static struct recording recording;
    static struct event event;
    enum err err = recording_take(&recording, line, info);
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
