/* Reads the lines of a copy of a service, and reports those of work with the time of their writing.
 */
#include "systems/workload/instance_output.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/uio.h>
#include <termios.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/process.h"
#include "runtime/program/redact.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"
#include "systems/node/sandbox_io.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

#define MERGE_US                                                                                   \
    (20 * US_PER_MS) /* a lock's lines of work are reported at most once in this time */
enum { LINES_AT_ONCE = 256, TERMINAL_COLUMNS = 1000 };

/* ---- opening ---- */

/* Opens a pseudo-terminal that passes all bytes on as they are, and is too wide for a logger to
 * break its lines. */
static bool open_terminal(int *ours, int *theirs) {
    struct termios modes;
    *ours = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK);
    const char *path = *ours >= 0 && unlockpt(*ours) == 0 ? ptsname(*ours) : NULL;
    *theirs = path != NULL ? open(path, O_RDWR | O_NOCTTY | O_CLOEXEC) : -1;
    if (*theirs < 0 || tcgetattr(*theirs, &modes) != 0)
        return false;

    cfmakeraw(&modes);
    (void)ioctl(*theirs, TIOCSWINSZ, &(struct winsize){ .ws_row = 24, .ws_col = TERMINAL_COLUMNS });
    return tcsetattr(*theirs, TCSANOW, &modes) == 0;
}

enum err copy_output_open(struct copy_output *self, const char *const sources[PATTERN_KINDS],
                          struct err_info *info) {
    *self = (struct copy_output){ .log_fd = STDERR_FILENO, .reports_all = true };
    for (int i = 0; i < COPY_STREAMS; i++) {
        self->stream[i].in = -1;
        if (!open_terminal(&self->stream[i].out, &self->service_fd[i]))
            return err_describe(info, ERR_NO_FD,
                                "cannot open a pseudo-terminal for the service's output: %s",
                                strerror(errno));
    }

    return patterns_open(sources, &self->patterns, info);
}

/* ---- lines of work ---- */

static void report(const struct copy_output *self, const char *word, const char *rest) {
    inside_report(text_temp("%s%s", self->prefix, word), rest);
}

static void report_work(const struct copy_output *self, const struct held_line *held) {
    const struct pattern_match *match = &held->match;
    char rest[sizeof *match + 100];
    snprintf(rest, sizeof rest, "%d %" PRId64 " %" PRIu32 " %s\t%s\t%s\t%s", (int)match->kind,
             held->printed_us, held->count - 1, match->lock, match->line.job, match->line.token,
             match->line.text);
    report(self, "work ", rest);
}

static void release(const struct copy_output *self, struct held_line *held) {
    if (held->count == 0)
        return;

    report_work(self, held);
    held->reported_us = held->printed_us;
    held->count = 0;
}

void copy_output_flush(struct copy_output *self) {
    for (int i = 0; i < WORK_LOCKS_MAX; i++)
        release(self, &self->held[i]);
}

/* Returns the place for a lock's lines: its own, or else the one that was unused for longest. */
static struct held_line *place_of(struct copy_output *self, const char *lock) {
    struct held_line *oldest = self->held;
    for (struct held_line *held = self->held; held < self->held + WORK_LOCKS_MAX; held++) {
        if (text_equal(held->match.lock, lock))
            return held;
        if (held->printed_us < oldest->printed_us)
            oldest = held;
    }

    release(self, oldest);
    oldest->reported_us = 0;
    return oldest;
}

/* Can one event stand for both lines?  Each line of a job counts, since it may be a repetition. */
static bool can_merge(const struct work_line *one, const struct work_line *other) {
    return one->job[0] == '\0' && other->job[0] == '\0' && text_equal(one->token, other->token);
}

static void on_match(struct copy_output *self, const struct pattern_match *match) {
    struct held_line alone = { .count = 0 };
    struct held_line *held = match->kind == WORK_PIECE ? place_of(self, match->lock) : &alone;
    if (!can_merge(&held->match.line, &match->line)) {
        release(self, held);
        held->reported_us = 0;
    }

    held->match = *match;
    held->printed_us = self->written_us;
    held->count++;
    self->matched_us = self->written_us;

    if (match->kind != WORK_PIECE) {
        copy_output_flush(self);
        report_work(self, held);
    } else if (held->printed_us - held->reported_us >= MERGE_US) {
        release(self, held);
    }
}

/* ---- all lines ---- */

/* Adds a line without what only a terminal needs: colours and other control sequences.  A tab
 * becomes a blank. */
static void add_plain(const char *line, size_t length, struct text *out) {
    for (size_t i = 0; i < length; i++) {
        if (line[i] == '\033' && i + 1 < length && line[i + 1] == '[') {
            /* The sequence ends with the first letter, or a sign near the letters. */
            for (i += 2; i < length && (line[i] < '@' || line[i] > '~'); i++)
                continue;
        } else if (line[i] == '\t') {
            text_add_char(out, ' ');
        } else if ((unsigned char)line[i] >= ' ') {
            text_add_char(out, line[i]);
        }
    }
}

/* What a service has said before its last work does not explain its end. */
static void forget_words_before_work(struct copy_output *self) {
    if (self->first_matched_us == 0)
        self->first_matched_us = self->written_us;
    if (self->written_us - self->first_matched_us >= FALSE_START_US)
        memset(&self->last_words, 0, sizeof self->last_words);
}

static void on_line(struct copy_output *self, const char *bytes, size_t length) {
    struct text line = text_local(PATTERN_LINE_BYTES);
    char end = '\n';
    struct pattern_match match;
    add_plain(bytes, length, &line);
    (void)!writev(self->log_fd, (struct iovec[]){ { line.data, line.length }, { &end, 1 } }, 2);

    const bool matches = patterns_match(self->patterns, line.data, &match);
    redact_in_place(line.data, line.length);
    if (matches) {
        text_copy(match.line.text, sizeof match.line.text, line.data);
        on_match(self, &match);
    }

    last_words_take(&self->last_words, line.data, line.length);
    if (matches && (match.kind != WORK_ENDS || self->ends_are_work))
        forget_words_before_work(self);
    else if (self->reports_all && line.length > 0)
        report(self, "said ", line.data);
}

/* Returns true if there may be more. */
static bool read_stream(struct copy_output *self, struct process *stream) {
    for (int count = 0; count < LINES_AT_ONCE; count++) {
        const char *line;
        size_t length;
        const enum process_read got = process_read_line(stream, &line, &length);
        if (got == PROCESS_LINE)
            on_line(self, line, length);
        else if (got != PROCESS_LONG)
            return false;
    }

    return true;
}

bool copy_output_read_lines(struct copy_output *self) {
    bool has_more = false;
    for (int i = 0; i < COPY_STREAMS; i++)
        has_more |= read_stream(self, &self->stream[i]);
    return has_more;
}

bool copy_output_read(struct copy_output *self, int64_t now_us, bool is_frozen) {
    if (copy_output_read_lines(self))
        return true;

    self->written_us = time_max(self->written_us, now_us);
    if (now_us - self->clock_us < COPY_CLOCK_US)
        return false;

    copy_output_flush(self);
    self->clock_us = now_us;
    if (!is_frozen)
        inside_report("clock ", text_temp("%" PRId64, now_us));
    return false;
}

void copy_output_exit(struct copy_output *self, int status, int64_t now_us, bool is_expected) {
    enum { ROUNDS_MAX = 64 }; /* a process that has left its group may print for ever */
    struct text words = text_local(COPY_LINE_BYTES);
    for (int i = 0; i < ROUNDS_MAX && copy_output_read(self, now_us, true); i++)
        continue;

    /* Its last line needs no newline. */
    for (int i = 0; i < COPY_STREAMS; i++) {
        struct buffer *rest = &self->stream[i].output;
        if (buffer_bytes(rest) > 0)
            on_line(self, rest->data + rest->begin, buffer_bytes(rest));
        free(rest->data);
        self->stream[i] = (struct process){ .in = -1, .out = self->stream[i].out };
    }

    copy_output_flush(self);
    last_words_describe(&self->last_words, &words);
    memset(&self->last_words, 0, sizeof self->last_words);
    self->first_matched_us = 0;
    if (!is_expected)
        report(self, "exit ", text_temp("%d %" PRId64 " %s", status, now_us, words.data));
}

/* ---- for the reader of the reports ---- */

int64_t copy_output_take_number(const char **at) {
    char *end;
    const int64_t number = strtoll(*at, &end, 10);
    *at = end + (*end == ' ');
    return number;
}

int64_t copy_output_cluster_us(int64_t real_us, int64_t now_us) {
    return time_max(now_us - time_max(sys_real_ns() / 1000 - real_us, 0), 0);
}
