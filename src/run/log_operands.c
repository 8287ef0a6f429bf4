/* Reads the log files of a command line as one recording. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/text.h"
#include "io/lines.h"
#include "io/version.h"
#include "logs/analyse/analysis.h"
#include "logs/read/reader.h"
#include "logs/report/to_events.h"
#include "run/operands.h"
#include "run/options.h"
#include "run/recording.h"
#include "trace/event.h"

const char *recording_name_pipe(const char *path, int number, struct text *out) {
    if (text_equal(path, "-")) return "stdin";
    if (!text_starts(path, "/dev/fd/") && !text_starts(path, "/proc/self/fd/")) return path;
    text_addf(out, "pipe%d", number);
    return out->at;
}

/* Reads operand `at` as a log.  A pipe that turns out to be a trace is left open in self->lines. */
static enum err read_log(struct recording *self, const struct options *line, int at,
                         const char **trace, struct err_info *info) {
    const char *path = line->operands[at];
    struct stat about;
    if (!text_equal(path, "-") &&
        (stat(path, &about) != 0 || S_ISREG(about.st_mode) || S_ISDIR(about.st_mode)))
        return log_reader_path(self->reader, path, info);

    struct lines *file = &self->lines;
    enum content content;
    enum err err = operands_peek(file, path, &content, info);
    if (err != ERR_NONE) return err;
    const bool may_be_trace = line->operand_count == 1 && !text_equal(line->command, "outage");
    if (content == CONTENT_TRACE || (content == CONTENT_NOTHING && may_be_trace)) {
        *trace = file->path;
        if (at == 0) return ERR_NONE;
        return err_say(info, ERR_USAGE,
                       "%.150s is a trace and %.150s is not: name either a trace or logs", *trace,
                       line->operands[0]);
    }

    if (text_equal(line->command, "replay") && text_equal(path, "-") && file->file_bytes == 0 &&
        isatty(STDERR_FILENO))
        fputs("ringleader: reading stdin to its end; if it has none, add --follow\n", stderr);
    struct text name = text_local(16);
    err = log_reader_descriptor(self->reader, recording_name_pipe(path, at + 1, &name), file->fd,
                                file->unread.at, file->unread.end, info);
    lines_close(file);
    return err;
}

struct analysis_options recording_options(const struct options *line) {
    return (struct analysis_options){ .system = options_text(line, "system"),
                                      .group = options_text(line, "group"),
                                      .timeout_us = options_us(line, "timeout", 0) };
}

enum err operands_read_logs(struct recording *self, const struct options *line, const char **trace,
                            struct err_info *info) {
    enum err err = logs_read(&self->reader, options_text(line, "rules"), NULL, 0, info);
    for (int i = 0; err == ERR_NONE && *trace == NULL && i < line->operand_count; i++)
        err = read_log(self, line, i, trace, info);
    if (err == ERR_NONE && *trace == NULL) err = log_reader_check(self->reader, info);
    if (err != ERR_NONE || *trace != NULL) return err;

    struct text name = text_in(self->name, sizeof self->name);
    text_addf(&name, "%.40s", text_equal(line->operands[0], "-") ? "stdin" : line->operands[0]);
    if (line->operand_count > 1) text_addf(&name, " and %d more", line->operand_count - 1);
    self->lines.path = self->name;

    const struct analysis_options options = recording_options(line);
    return analysis_new(&self->analysis, self->reader, &options, info);
}

enum err recording_take_logs(struct recording *self, const struct options *line,
                             struct err_info *info) {
    const char *trace;
    enum err err = operands_read(self, line, false, &trace, info);
    if (err == ERR_NONE && trace != NULL)
        err = err_say(info, ERR_USAGE,
                      "%.150s is a trace, not a log: `ringleader verify` judges it, and "
                      "`ringleader replay` shows it",
                      trace);
    if (err != ERR_NONE) recording_close(self);
    return err;
}

enum err recording_make_events(struct recording *self) {
    self->events = calloc(1, sizeof *self->events);
    if (self->events == NULL || log_recording_open(self->events, self->analysis, false) != ERR_NONE)
        return ERR_NO_MEMORY;
    self->header = self->events->header;
    text_copy(self->header.program, sizeof self->header.program, program_version);
    return ERR_NONE;
}

bool operands_next_logged(struct recording *self, struct event *out) {
    self->has_verdict = !log_recording_next(self->events, out);
    if (self->has_verdict) self->verdict = self->events->verdict;
    else self->lines.line_no = out->seq + 1;
    return !self->has_verdict;
}

void operands_close_logs(struct recording *self) {
    if (self->events != NULL) log_recording_close(self->events);
    free(self->events);
    analysis_free(self->analysis);
    log_reader_close(self->reader);
    self->events = NULL;
    self->analysis = NULL;
    self->reader = NULL;
}
