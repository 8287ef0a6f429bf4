/* Reads the events of a past run, from a trace or from the log files of a real system.
 *
 * A trace has one record of JSON on each line: a header, the events, and a verdict.  Logs are read
 * and analysed as a whole, and then give the same three things.  Which of the two a path holds is
 * told from its content. */
#include "run/trace_source.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "io/lines.h"
#include "io/print.h"
#include "io/trace_or_logs.h"
#include "io/version.h"
#include "logs/analyse/analysis.h"
#include "logs/read/reader.h"
#include "logs/report/to_events.h"
#include "run/log_operands.h"
#include "run/trace_source_options.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/jsonl.h"
#include "trace/logged.h"
#include "trace/subject.h"

/* ---- a trace ---- */

/* Parses the next line that is not empty into *out; ENGINE_EVENT stands for a record of any
 * kind.  A last line that is torn counts as ENGINE_END, with *err set. */
static enum engine_answer next_record(struct trace_source *self, struct trace_line *out,
                                      enum err *err, struct err_info *info) {
    for (;;) {
        const char *line = NULL;
        size_t bytes = 0;

        /* A caller that must not block sets no_wait. */
        if (self->no_wait && lines_wait(&self->lines))
            return ENGINE_IDLE;

        /* The line comes with its newline, so 0 bytes are the end of the file. */
        *err = lines_next(&self->lines, &line, &bytes, info);
        if (*err != ERR_NONE)
            return ENGINE_FAILED;
        if (bytes == 0)
            return ENGINE_END;

        const bool whole = line[bytes - 1] == '\n';
        if (self->lines.line_no == 1 && bytes >= 3 && memcmp(line, BYTE_ORDER_MARK, 3) == 0) {
            line += 3;
            bytes -= 3;
        }

        while (bytes > 0 && strchr("\r\n \t", line[bytes - 1]) != NULL)
            bytes--;
        if (bytes == 0)
            continue;

        int column;
        *err = jsonl_read_line(line, bytes, &self->header, out, &column, info);
        if (*err == ERR_NONE)
            return ENGINE_EVENT;

        /* Put the file and line into the message.  The line is torn if it has no newline and the
         * parser ran out of text: `column`, from 1, is where the JSON is broken. */
        (void)lines_refuse(&self->lines, column, info->text, info);

        /* A torn line after the verdict is no sign of a run that was cut short, but an error. */
        return !whole && (size_t)column > bytes && !self->has_verdict ? ENGINE_END : ENGINE_FAILED;
    }
}

/* Reads the first record, which must be the header, into self->header.  Requires that
 * self->lines is open. */
static enum err read_header(struct trace_source *self, struct err_info *info) {
    struct trace_line record;
    enum err err = ERR_NONE;
    self->of_trace = true;
    self->header.elect.nodes = NODES_MAX; /* until the header tells, any node's name is valid */
    if (next_record(self, &record, &err, info) != ENGINE_EVENT) {
        if (err != ERR_NONE)
            return err;
        self->lines.line_no = 1;
        return lines_refuse(&self->lines, 1, "the file is empty; expected a trace's header line",
                            info);
    }

    if (record.kind != LINE_HEADER)
        return lines_refuse(&self->lines, 1, "expected the trace's header line first", info);

    self->header = record.header;
    return ERR_NONE;
}

/* Opens the trace at `path`, and reads its header. */
enum err trace_source_open(struct trace_source *self, const char *path, struct err_info *info) {
    *self = (struct trace_source){ .of_trace = true };
    enum err err = lines_open(&self->lines, path, TRACE_LINE_READ_BYTES, info);
    if (err == ERR_NONE)
        err = read_header(self, info);
    if (err != ERR_NONE)
        trace_source_close(self);

    return err;
}

/* May this record follow those before it?  If not, *why gives the reason. */
static bool is_in_order(const struct trace_source *self, const struct trace_line *record,
                        struct err_info *why) {
    const struct event *event = &record->event;
    if (record->kind == LINE_HEADER)
        return err_describe(why, false, "a second header");
    if (record->kind == LINE_VERDICT)
        return !self->has_verdict || err_describe(why, false, "a second verdict");
    if (self->has_verdict)
        return err_describe(why, false, "an event after the verdict");
    if (event->t_us < self->t_us)
        return err_describe(why, false,
                            "time falls: t_us %" PRId64 " after %" PRId64
                            "; events must be in time order",
                            event->t_us, self->t_us);
    if (event->seq <= self->seq)
        return err_describe(why, false, "seq %" PRIu64 " after %" PRIu64 "; it must rise",
                            event->seq, self->seq);

    return true;
}

/* Reads on to the trace's next event, and stores the verdict if it passes it.  A trace that ends
 * without a verdict gives ENGINE_END with ERR_CUT_SHORT. */
static enum engine_answer next_of_trace(struct trace_source *self, struct event *out, enum err *err,
                                        struct err_info *info) {
    struct trace_line record;
    enum engine_answer answer = next_record(self, &record, err, info);
    while (answer == ENGINE_EVENT) {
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
        answer = next_record(self, &record, err, info);
    }

    if (answer == ENGINE_END && !self->has_verdict) {
        err_info_describe(
            info, "the trace ends %s: it was cut short, and is taken as far as it goes",
            *err != ERR_NONE ? "in the middle of this line" : "here without a verdict");
        (void)lines_refuse(&self->lines, 1, info->text, info);
        *err = ERR_CUT_SHORT;
    }

    return answer;
}

/* ---- log files ---- */

/* Turns the analysis of the logs into a header, and prepares its events for reading. */
enum err trace_source_make_events(struct trace_source *self) {
    self->events = calloc(1, sizeof *self->events);

    /* False says that the logs are finished, and do not grow any more. */
    if (self->events == NULL || to_events_open(self->events, self->analysis, false) != ERR_NONE)
        return ERR_NO_MEMORY;
    self->header = self->events->header;

    /* `program` is the name and version of ringleader itself. */
    text_copy(self->header.program, sizeof self->header.program, program_version);
    return ERR_NONE;
}

/* Takes the next event of the logs, and gives it the line number that it would have in a trace.
 * Returns false if there are no more; the verdict is then set.  The header would be line 1. */
static bool next_of_logs(struct trace_source *self, struct event *out) {
    self->has_verdict = !to_events_next(self->events, out);
    if (self->has_verdict)
        self->verdict = self->events->verdict;
    else
        self->lines.line_no = out->seq + 1;
    return !self->has_verdict;
}

/* Frees all that was made of logs.  It does nothing if there are none. */
static void close_logs(struct trace_source *self) {
    if (self->events != NULL)
        to_events_close(self->events);
    free(self->events);
    analysis_free(self->analysis);
    log_reader_close(self->reader);
    self->events = NULL;
    self->analysis = NULL;
    self->reader = NULL;
}

/* Reads and analyses all paths as logs.  The parameters are those of log_operands_read(). */
static enum err read_logs(struct trace_source *self, const struct trace_source_options *source,
                          bool empty_is_trace, bool with_mentions, const char **trace,
                          struct err_info *info) {
    /* A pipe shows only now what it holds.  If that is a trace, *trace is set, and the pipe
     * stays open in self->lines. */
    const enum err err = log_operands_read(&self->reader, source, empty_is_trace, with_mentions,
                                           &self->lines, trace, info);
    if (err != ERR_NONE || *trace != NULL)
        return err;

    /* Messages need one name for all the logs. */
    struct text name = text_in(self->name, sizeof self->name);
    text_addf(&name, "%.40s", text_equal(source->paths[0], "-") ? "stdin" : source->paths[0]);
    if (source->path_count > 1)
        text_addf(&name, " and %d more", source->path_count - 1);
    self->lines.path = self->name;

    return analysis_new(&self->analysis, self->reader, &source->analysis, info);
}

/* Sets *trace to a path that holds a trace.  If there is none, it sets it to NULL, and reads and
 * analyses all paths as logs.  With `empty_is_trace`, the first path is taken for a trace if all
 * are empty or missing. */
static enum err find_trace_or_read_logs(struct trace_source *self,
                                        const struct trace_source_options *source,
                                        bool empty_is_trace, const char **trace,
                                        struct err_info *info) {
    REQUIRE(source->path_count > 0 && source->paths[0] != NULL);

    memset(self, 0, sizeof *self);

    /* The first trace wins.  Anything else that has content cancels the guess at an empty
     * trace. */
    *trace = empty_is_trace ? source->paths[0] : NULL;
    for (int i = 0; i < source->path_count; i++) {
        enum content content;
        if (!trace_or_logs_sniff(source->paths[i], &content))
            return ERR_NO_MEMORY;
        if (content == CONTENT_OTHER)
            *trace = NULL;
        if (content != CONTENT_TRACE)
            continue;

        *trace = source->paths[i];
        break;
    }

    if (*trace != NULL)
        return ERR_NONE;

    /* The lines that merely mention leaders are shown only if the logs are not understood, and it
     * takes time to find them.  So files are read for them a second time. */
    const bool has_pipe = log_operands_have_pipe(source);
    const enum err err = read_logs(self, source, empty_is_trace, has_pipe, trace, info);
    if (err != ERR_TRACE || has_pipe)
        return err;

    close_logs(self);
    return read_logs(self, source, empty_is_trace, true, trace, info);
}

/* ---- either of them ---- */

/* Opens the source in the browser version, which reads one trace and no logs. */
static enum err take_in_browser(struct trace_source *self,
                                const struct trace_source_options *source, struct err_info *info) {
    enum content content;
    if (!trace_or_logs_sniff(source->paths[0], &content))
        return ERR_NO_MEMORY;
    if (content == CONTENT_OTHER || source->path_count > 1 || source->follow)
        return err_describe(info, ERR_USAGE, "the browser version has no log files; " PAGE_ADVICE);
    return trace_source_open(self, source->paths[0], info);
}

/* Opens the paths as a trace, or reads and analyses them as logs, whichever they hold.  With
 * `empty_is_trace`, an input that is empty or missing gets the error of a trace; without it,
 * logs that are refused stay open. */
static enum err take_either(struct trace_source *self, const struct trace_source_options *source,
                            bool empty_is_trace, struct err_info *info) {
    const char *trace;

    /* Below, `several_traces` means that the command opens any further traces itself. */
    enum err err = find_trace_or_read_logs(self, source, empty_is_trace, &trace, info);
    if (err == ERR_NONE && trace == NULL)
        return ERR_NONE;

    if (err == ERR_NONE && source->path_count > 1 && !source->several_traces) {
        err =
            err_describe(info, ERR_USAGE, "%s takes one trace, or several logs; %.200s is a trace",
                         source->command, trace);
    } else if (err == ERR_NONE) {
        close_logs(self);

        /* Without a buffer no pipe is open, so the trace is a file.  With several traces this
         * source is for the first path. */
        if (self->lines.unread.data == NULL)
            return trace_source_open(self, source->paths[0], info);
        err = read_header(self, info); /* of a pipe that is open already */
    }

    if (err != ERR_NONE && (trace != NULL || empty_is_trace))
        trace_source_close(self);
    return err;
}

enum err trace_source_take_analysed(struct trace_source *self,
                                    const struct trace_source_options *source,
                                    struct err_info *info) {
    return take_either(self, source, false, info);
}

/* Opens the paths as a trace or as logs, whichever they hold, so that their events can be read. */
enum err trace_source_take(struct trace_source *self, const struct trace_source_options *source,
                           struct err_info *info) {
    if (IN_BROWSER)
        return take_in_browser(self, source, info);

    enum err err = take_either(self, source, true, info);
    if (err != ERR_NONE || self->analysis == NULL)
        return err;

    err = trace_source_make_events(self);
    if (err != ERR_NONE)
        trace_source_close(self);
    return err;
}

/* Takes the next event of the trace or of the logs, and remembers its time and number. */
enum engine_answer trace_source_next(struct trace_source *self, struct event *out, enum err *err,
                                     struct err_info *info) {
    *err = ERR_NONE;
    if (IN_BROWSER || self->reader == NULL) {
        const enum engine_answer answer = next_of_trace(self, out, err, info);
        if (answer != ENGINE_EVENT)
            return answer;
    } else if (!next_of_logs(self, out)) {
        return ENGINE_END;
    }

    self->t_us = out->t_us;
    self->seq = out->seq;
    return ENGINE_EVENT;
}

void trace_source_close(struct trace_source *self) {
    lines_close(&self->lines);
    if (!IN_BROWSER)
        close_logs(self);
}

/* Writes a time of the run: as a date and time of day if it has a wall clock, as logs do, and
 * otherwise in seconds. */
void trace_source_add_time(const struct trace_header *header, int64_t t_us, struct text *out) {
    if (subject_info[header->subject].has_wall_clock)
        logs_add_moment(&header->logs, t_us, out);
    else
        text_addf(out, "%" PRId64 ".%03" PRId64 " s", t_us / US_PER_S, t_us / US_PER_MS % 1000);
}

/* Limits the time at_us that the user asked for to last_us, where the source ends.  If that
 * changes it, a note in the name of `command` goes to `out`. */
int64_t trace_source_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                           const char *command, FILE *out) {
    if (at_us <= last_us)
        return at_us;

    struct text time = text_local(64);
    trace_source_add_time(header, last_us, &time);
    print(out, "ringleader: %s: the %s at %s: as of then\n", command,
          header->subject == SUBJECT_LOGS ? "logs end" : "trace ends", time.data);
    return last_us;
}

/* Converts a time of day that was given for `option`, such as "22:03", to the run's time in *us.
 * Any other text is left to the caller. */
enum err trace_source_moment(const struct trace_header *header, const char *option,
                             const char *text, int64_t *us, struct err_info *info) {
    /* The result counts from the start of the logs, so an earlier time of day is negative. */
    if (text == NULL || !logs_parse_time(&header->logs, text, us))
        return ERR_NONE;
    if (*us < 0)
        *us = 0;

    if (subject_info[header->subject].has_wall_clock)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "--%s: `%.60s`: only logs have a time of day; expected %s",
                        option, text, DURATION_SYNTAX);
}
