/* Reads the output of a service instance, and reports work lines with the time they were
 * written. */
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
#include "core/base/redact.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"
#include "systems/node/sandbox_io.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

#define MERGE_US (20 * US_PER_MS) /* a lock's work lines are reported at most once per interval */
enum { LINE_BATCH_MAX = 256, TERMINAL_COLUMNS = 1000 };

/* ---- opening ---- */

/* Opens a raw pseudo-terminal that is wide enough to keep loggers from wrapping lines. */
static bool open_terminal(int *master_fd, int *slave_fd) {
    struct termios modes;
    *master_fd = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK);
    const char *path = *master_fd >= 0 && unlockpt(*master_fd) == 0 ? ptsname(*master_fd) : NULL;
    *slave_fd = path != NULL ? open(path, O_RDWR | O_NOCTTY | O_CLOEXEC) : -1;
    if (*slave_fd < 0 || tcgetattr(*slave_fd, &modes) != 0)
        return false;

    cfmakeraw(&modes);
    (void)ioctl(*slave_fd, TIOCSWINSZ,
                &(struct winsize){ .ws_row = 24, .ws_col = TERMINAL_COLUMNS });
    return tcsetattr(*slave_fd, TCSANOW, &modes) == 0;
}

enum err instance_output_open(struct instance_output *self,
                              const char *const sources[PATTERN_KINDS], struct err_info *info) {
    *self = (struct instance_output){ .log_fd = STDERR_FILENO, .reports_unmatched = true };
    for (int i = 0; i < INSTANCE_STREAMS; i++) {
        self->streams[i].stdin_fd = -1;
        if (!open_terminal(&self->streams[i].stdout_fd, &self->slave_fds[i]))
            return err_describe(info, ERR_NO_FD,
                                "cannot open a pseudo-terminal for the service's output: %s",
                                strerror(errno));
    }

    return patterns_open(sources, &self->patterns, info);
}

/* ---- work lines ---- */

static void report(const struct instance_output *self, const char *word, const char *rest) {
    sandbox_io_report(text_temp("%s%s", self->prefix, word), rest);
}

static void report_work(const struct instance_output *self, const struct pending_line *pending) {
    const struct pattern_match *match = &pending->match;
    char rest[sizeof *match + 100];
    ENSURE(text_format_exact(rest, sizeof rest, "%d %" PRId64 " %" PRIu32 " %d %s\t%s\t%s\t%s",
                             (int)match->kind, pending->printed_us, pending->count - 1,
                             match->works, match->lock, match->line.job, match->line.token,
                             match->line.text));
    report(self, "work ", rest);
}

static void flush_pending(const struct instance_output *self, struct pending_line *pending) {
    if (pending->count == 0)
        return;

    report_work(self, pending);
    pending->reported_us = pending->printed_us;
    pending->count = 0;
}

void instance_output_flush(struct instance_output *self) {
    for (int i = 0; i < WORK_LOCKS_MAX; i++)
        flush_pending(self, &self->pending[i]);
}

/* Returns the slot for a lock's lines, evicting the least recently used one if necessary. */
static struct pending_line *claim_slot(struct instance_output *self, const char *lock) {
    struct pending_line *oldest = self->pending;
    for (struct pending_line *pending = self->pending; pending < self->pending + WORK_LOCKS_MAX;
         pending++) {
        if (text_equal(pending->match.lock, lock))
            return pending;
        if (pending->printed_us < oldest->printed_us)
            oldest = pending;
    }

    flush_pending(self, oldest);
    oldest->reported_us = 0;
    return oldest;
}

/* Returns true if one event can represent both lines.  Lines with a job are never merged, since
 * each may be a duplicate. */
static bool can_merge(const struct work_line *one, const struct work_line *other) {
    return one->job[0] == '\0' && other->job[0] == '\0' && text_equal(one->token, other->token);
}

static void on_match(struct instance_output *self, const struct pattern_match *match) {
    struct pending_line unmerged = { .count = 0 };
    struct pending_line *pending =
        match->kind == WORK_PIECE ? claim_slot(self, match->lock) : &unmerged;
    if (!can_merge(&pending->match.line, &match->line)) {
        flush_pending(self, pending);
        pending->reported_us = 0;
    }

    const uint8_t merged_works = pending->count > 0 ? pending->match.works : 0;
    pending->match = *match;
    pending->match.works |= merged_works;
    pending->printed_us = self->written_us;
    pending->count++;
    self->matched_us = self->written_us;

    if (match->kind != WORK_PIECE) {
        instance_output_flush(self);
        report_work(self, pending);
    } else if (pending->printed_us - pending->reported_us >= MERGE_US) {
        flush_pending(self, pending);
    }
}

/* ---- all lines ---- */

/* Appends `line` without color codes and other control sequences.  A tab becomes a blank. */
static void append_plain(const char *line, size_t length, struct text *out) {
    for (size_t i = 0; i < length; i++) {
        if (line[i] == '\033' && i + 1 < length && line[i + 1] == '[') {
            /* The sequence ends with the first byte in the range @ to ~. */
            for (i += 2; i < length && (line[i] < '@' || line[i] > '~'); i++)
                continue;
        } else if (line[i] == '\t') {
            text_append_char(out, ' ');
        } else if ((unsigned char)line[i] >= ' ') {
            text_append_char(out, line[i]);
        }
    }
}

/* Output from before the last work line does not explain a later exit. */
static void reset_stderr_tail(struct instance_output *self) {
    if (self->first_matched_us == 0)
        self->first_matched_us = self->written_us;
    if (self->written_us - self->first_matched_us >= EARLY_FAILURE_US)
        memset(&self->stderr_tail, 0, sizeof self->stderr_tail);
}

static void on_line(struct instance_output *self, const char *bytes, size_t length) {
    char plain[PATTERN_LINE_BYTES];
    struct text line = text_init(plain, sizeof plain);
    char end = '\n';
    struct pattern_match match;
    append_plain(bytes, length, &line);
    (void)!writev(self->log_fd, (struct iovec[]){ { line.data, line.length }, { &end, 1 } }, 2);

    const bool had_given_up = patterns_have_given_up(self->patterns);
    const bool matches = patterns_match(self->patterns, line.data, &match);
    if (!had_given_up && patterns_have_given_up(self->patterns))
        sandbox_io_report("warning ", text_temp("printed a line on which a pattern needs more than "
                                                "%d steps; such lines do not match",
                                                MATCH_STEPS_MAX));
    const struct byte_range printed = { line.data, line.data + line.length };
    redact_output(printed, printed, line.data);
    if (matches) {
        text_copy(match.line.text, sizeof match.line.text, line.data);
        on_match(self, &match);
    }

    stderr_tail_add(&self->stderr_tail, line.data, line.length);
    if (matches && (match.kind != WORK_ENDS || self->ends_are_work))
        reset_stderr_tail(self);
    else if (self->reports_unmatched && line.length > 0)
        report(self, "output ", line.data);
}

static bool read_stream(struct instance_output *self, struct process *stream) {
    for (int count = 0; count < LINE_BATCH_MAX; count++) {
        const char *line;
        size_t length;
        const enum process_read_result result = sandbox_io_next_line(stream, &line, &length);
        if (result == PROCESS_LINE)
            on_line(self, line, length);
        else if (result != PROCESS_LINE_TOO_LONG)
            return false;
    }

    return true;
}

bool instance_output_read_lines(struct instance_output *self) {
    bool has_more = false;
    for (int i = 0; i < INSTANCE_STREAMS; i++)
        has_more |= read_stream(self, &self->streams[i]);
    return has_more;
}

bool instance_output_read(struct instance_output *self, int64_t now_us, bool is_paused) {
    if (instance_output_read_lines(self))
        return true;

    self->written_us = time_max(self->written_us, now_us);
    if (now_us - self->clock_us < INSTANCE_CLOCK_INTERVAL_US)
        return false;

    instance_output_flush(self);
    self->clock_us = now_us;
    if (!is_paused)
        sandbox_io_report("clock ", text_temp("%" PRId64, now_us));
    return false;
}

void instance_output_handle_exit(struct instance_output *self, int status, int64_t now_us,
                                 bool is_expected) {
    enum { ROUNDS_MAX = 64 }; /* a process that has left its group may print forever */
    struct text tail = text_local(INSTANCE_LINE_BYTES);
    for (int i = 0; i < ROUNDS_MAX && instance_output_read(self, now_us, true); i++)
        continue;

    /* Its last line needs no newline. */
    for (int i = 0; i < INSTANCE_STREAMS; i++) {
        struct buffer *rest = &self->streams[i].output;
        if (buffer_bytes(rest) > 0)
            on_line(self, rest->data + rest->begin, buffer_bytes(rest));
        free(rest->data);
        self->streams[i] =
            (struct process){ .stdin_fd = -1, .stdout_fd = self->streams[i].stdout_fd };
    }

    instance_output_flush(self);
    stderr_tail_describe(&self->stderr_tail, &tail);
    memset(&self->stderr_tail, 0, sizeof self->stderr_tail);
    self->first_matched_us = 0;
    if (!is_expected)
        report(self, "exit ", text_temp("%d %" PRId64 " %s", status, now_us, tail.data));
}

/* ---- parsing the reports ---- */

int64_t instance_output_parse_number(const char **at) {
    char *end;
    const int64_t number = strtoll(*at, &end, 10);
    *at = end + (*end == ' ');
    return number;
}

int64_t instance_output_to_cluster_us(int64_t real_us, int64_t now_us) {
    return time_max(now_us - time_max(sys_real_ns() / 1000 - real_us, 0), 0);
}
