/* Words and draws the progress of a pool. */
#include "bench/pool/pool_progress.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/print.h"

#define REDRAW_US US_PER_S
enum { LINE_BYTES = 2000, SCREEN_BYTES = 32000, NAME_COLUMNS = 22 };

void pool_progress_init(struct pool_progress *self, int64_t notice_us, int64_t now_us) {
    const char *terminal = getenv("TERM");
    self->is_terminal = isatty(STDERR_FILENO) && terminal != NULL && !text_equal(terminal, "dumb");
    self->every_us = self->is_terminal && notice_us != TIME_NEVER ? REDRAW_US : notice_us;
    self->due_us = time_plus(now_us, self->every_us);
}

bool pool_progress_is_due(const struct pool_progress *self, int64_t now_us) {
    return now_us >= self->due_us;
}

/* ---- words ---- */

static struct short_text rough_time(int64_t us) {
    const long long seconds = (us + US_PER_S - 1) / US_PER_S;
    return seconds < 180 ? short_format("%lld s", seconds)
                         : short_format("%lld min", (seconds + 30) / 60);
}

static void describe_all(const struct pool_progress *self, struct text *out) {
    if (self->headline[0] != '\0') {
        text_addf(out, "%s", self->headline);
    } else {
        text_addf(out, "%d of %d run%s done", self->done, self->total,
                  plural((uint64_t)self->total));
        if (self->left_us != TIME_NEVER && self->left_us > 0)
            text_addf(out, ", about %s left", rough_time(self->left_us).data);
    }

    if (self->is_crowded)
        text_add(out, " (other programs keep the machine busy)");
}

static void describe_name(const struct job_progress *job, struct text *out) {
    text_addf(out, "%s", job->name);
    if (job->tries > 1)
        text_addf(out, " (try %d)", job->tries);
}

static struct short_text describe_time(const struct job_progress *job) {
    if (job->left_us == TIME_NEVER || job->left_us <= 0)
        return short_format("%s so far", rough_time(job->elapsed_us).data);
    return short_format("%s left", rough_time(job->left_us).data);
}

/* ---- in a log ---- */

/* A job has a line of its own only if somebody may wonder what it does. */
static void print_lines_of_log(const struct pool_progress *self) {
    struct text line = text_local(LINE_BYTES);
    describe_all(self, &line);
    for (int i = 0; i < self->count; i++) {
        text_add(&line, i == 0 ? "; running: " : ", ");
        describe_name(&self->job[i], &line);
    }
    print(stderr, "ringleader: %s\n", line.data);

    for (const struct job_progress *job = self->job; job < self->job + self->count; job++) {
        const bool is_late = job->left_us < -self->every_us;
        if (job->wait[0] != '\0' && (job->is_urgent || is_late || self->count == 1))
            print(stderr, "ringleader: %s: still waiting for %s\n", job->name, job->wait);
    }
}

/* ---- on a terminal ---- */

static void add_erasing(struct pool_progress *self, struct text *out) {
    if (self->lines > 0)
        text_addf(out, "\r\033[%dA\033[J", self->lines);
    self->lines = 0;
}

/* A line that wraps could not be erased. */
static void add_line(struct pool_progress *self, const char *line, int columns, struct text *out) {
    const char *mark = text_columns(line) >= columns && columns > 4 ? "..." : "";
    text_add_n(out, line, text_fit(line, columns - 1 - text_columns(mark)));
    text_addf(out, "%s\n", mark);
    self->lines++;
}

static void describe_job(const struct job_progress *job, struct text *out) {
    struct text name = text_local(LINE_BYTES);
    describe_name(job, &name);
    text_addf(out, "  %-*s %12s", NAME_COLUMNS, name.data, describe_time(job).data);
    if (job->wait[0] != '\0')
        text_addf(out, "  waiting for %s", job->wait);
}

static void draw(struct pool_progress *self) {
    struct winsize size;
    if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0 || size.ws_col == 0)
        size = (struct winsize){ .ws_row = 24, .ws_col = 80 };

    struct text screen = text_local(SCREEN_BYTES), line = text_local(LINE_BYTES);
    add_erasing(self, &screen);
    describe_all(self, &line);
    add_line(self, line.data, size.ws_col, &screen);

    for (int i = 0; i < self->count; i++) {
        const bool is_full =
            self->lines + 2 >= size.ws_row || screen.length + 2 * line.bytes > screen.bytes;
        if (is_full && i + 1 < self->count) {
            add_line(self, text_temp("  and %d more", self->count - i), size.ws_col, &screen);
            break;
        }

        line = text_in(line.data, line.bytes);
        describe_job(&self->job[i], &line);
        add_line(self, line.data, size.ws_col, &screen);
    }

    (void)!write(STDERR_FILENO, screen.data, screen.length);
}

void pool_progress_show(struct pool_progress *self, int64_t now_us) {
    self->due_us = now_us + self->every_us;
    if (self->is_terminal)
        draw(self);
    else
        print_lines_of_log(self);
}

void pool_progress_erase(struct pool_progress *self) {
    struct text codes = text_local(40);
    if (self->lines == 0)
        return;

    add_erasing(self, &codes);
    (void)!write(STDERR_FILENO, codes.data, codes.length);
    self->due_us = 0;
}
