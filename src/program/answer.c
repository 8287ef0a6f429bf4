#include "program.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SECOND_NS INT64_C(1000000000)
#define LAST_NS SECOND_NS
#define ENDING_NS INT64_C(2000000)
#define LOOK_NS INT64_C(100000000) /* what floods stderr fills the disk */
#define LATE_NS ANSWER_LATE_NS
#define ANOTHER_NS (3 * SECOND_NS)
enum { ANSWER_BYTES_MAX = 4 << 20, BUSY = 6 };

bool buffer_room(struct buffer *self, size_t bytes) {
    if (self->begin == self->end) self->begin = self->end = 0;
    if (self->end + bytes <= self->room) return true;
    if (self->at != NULL) memmove(self->at, self->at + self->begin, self->end - self->begin);
    self->end -= self->begin;
    self->begin = 0;
    if (self->end + bytes <= self->room) return true;
    const size_t room = 2 * (self->end + bytes);
    char *at = realloc(self->at, room);
    if (at == NULL) return false;
    self->at = at;
    self->room = room;
    return true;
}

enum answer_end answer_add(struct answer *self, const char *line, size_t length) {
    struct buffer *lines = &self->lines;
    if (self->count == PROGRAM_LINES_MAX || lines->end + length > ANSWER_BYTES_MAX)
        return ANSWER_TOO_LONG;
    if (!buffer_room(lines, length + 1)) return ANSWER_NO_MEMORY;
    memcpy(lines->at + lines->end, line, length);
    lines->at[lines->end + length] = '\n';
    lines->end += length + 1;
    self->count++;
    return ANSWER_WHOLE;
}

/* Looked at closely only where the word stands at all. */
static bool is_state(const char *line, size_t length) {
    static const struct trace_header nobody = { .elect.nodes = 0 };
    struct spoken spoken;
    struct text wrong = text_local(EVENT_TEXT_BYTES);
    if (text_find(line, length, "\"state\"") < 0) return false;
    (void)spoken_read(&nobody, line, length, &spoken, &wrong);
    return spoken.kind == SPOKEN_STATE;
}

static bool is_given_up(const struct process *process) {
    const struct launcher *launcher = process->launcher;
    return launcher != NULL && launcher->gives_up != NULL && launcher->gives_up();
}

/* Until it says something, or takes what it has not read yet.  False: time is over. */
static bool wait_for(struct process *process, int64_t until_ns) {
    struct pollfd fds[2] = { { .fd = process->out, .events = POLLIN },
                             { .fd = process->in, .events = POLLOUT } };
    const bool all_told = process_flush(process);
    const int64_t left_ns = until_ns - sys_real_ns();
    if (left_ns <= 0 || is_given_up(process)) return false;
    /* once it has closed its stdout it ends, and nothing tells when */
    const int64_t look_ns = process->out < 0 ? ENDING_NS : LOOK_NS;
    (void)sys_poll(fds, all_told ? 1 : 2, left_ns < look_ns ? left_ns : look_ns);
    if (fds[0].revents == 0) process_trim_log(process);
    return true;
}

static enum answer_end read_until(struct answer *self, struct process *process, int64_t until_ns) {
    const char *line;
    size_t length;
    for (int too_long = 0;;) {
        enum answer_end noted;
        switch (process_hear(process, &line, &length)) {
        case PROCESS_LINE:
            noted = answer_add(self, line, length);
            if (noted != ANSWER_WHOLE) return noted;
            if (is_state(line, length)) return self->lacks ? ANSWER_LACKS : ANSWER_WHOLE;
            break;
        case PROCESS_LONG:
            self->lacks = true;
            if (++too_long > ANSWER_BYTES_MAX / PROGRAM_LINE_BYTES) return ANSWER_TOO_LONG;
            break;
        case PROCESS_ENDED: return ANSWER_ENDED;
        case PROCESS_NOTHING:
            if (process->no_memory) return ANSWER_NO_MEMORY;
            if (!wait_for(process, until_ns)) return ANSWER_SILENT;
            break;
        }
    }
}

/* Time is over.  So that its author learns why it was silent, its stdin ends: does it speak now? */
static enum answer_end read_last(struct answer *self, struct process *process) {
    const int before = self->count;
    if (process->in < 0) return ANSWER_SILENT;
    (void)close(process->in);
    process->in = -1;
    const enum answer_end end = read_until(self, process, sys_real_ns() + LAST_NS);
    const bool whole = end == ANSWER_WHOLE || end == ANSWER_LACKS;
    return whole || (before == 0 && self->count > 0) ? ANSWER_BUFFERED : ANSWER_SILENT;
}

static void begin_answer(struct answer *self) {
    self->lines.end = 0;
    self->count = 0;
    self->lacks = false;
}

/* Silent for longer than patience_ns is only who does nothing.  On a busy machine others take their
 * time, up to BUSY times as much; but who has had the processor for so long computes for ever. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t patience_ns) {
    const int64_t before_ns = self->last_ns, waited_ns = sys_real_ns() - self->from_ns;
    const bool runs = process_is_busy(process, &self->last_ns);
    if (self->first_ns == 0) self->first_ns = self->last_ns;
    const bool works = runs || (before_ns > 0 && self->last_ns > before_ns);
    const bool has_time =
        waited_ns < BUSY * patience_ns && self->last_ns - self->first_ns < patience_ns / 2;
    return waited_ns >= patience_ns && !(works && has_time);
}

static enum answer_end read_for(struct answer *self, struct process *process, int64_t patience_ns) {
    const int64_t look_ns = patience_ns < LATE_NS ? patience_ns : LATE_NS;
    struct silence silence = { .from_ns = sys_real_ns() };
    for (;;) {
        const enum answer_end end = read_until(self, process, sys_real_ns() + look_ns);
        if (end != ANSWER_SILENT) return end;
        if (is_given_up(process)) return ANSWER_SILENT;
        if (!silence_is_too_long(&silence, process, patience_ns)) continue;
        if (process->launcher != NULL && !self->is_rehearsed) process->launcher->timed_out = true;
        return ANSWER_SILENT;
    }
}

enum answer_end answer_read(struct answer *self, struct process *process, int64_t patience_ns) {
    begin_answer(self);
    const enum answer_end end = read_for(self, process, patience_ns);
    if (end == ANSWER_SILENT && patience_ns >= ANSWER_STEP_NS) return read_last(self, process);
    return end;
}

bool answer_next(const struct answer *self, size_t *at, const char **line, size_t *length) {
    if (*at >= self->lines.end) return false;
    *line = self->lines.at + *at;
    *length = (size_t)((char *)memchr(*line, '\n', self->lines.end - *at) - *line);
    *at += *length + 1;
    return true;
}

void answer_free(struct answer *self) {
    free(self->lines.at);
    *self = (struct answer){ .count = 0 };
}

int64_t answer_of_another(struct answer *self, const struct host *host, int64_t until_ns) {
    struct process another = { .in = -1, .out = -1 };
    struct err_info info;
    const int64_t from_ns = sys_real_ns();
    if (process_start(&another, host->launcher, host->command, &info) != ERR_NONE)
        return TIME_NEVER;
    (void)process_tell(&another, host->line, host->told_bytes);
    (void)close(another.in);
    another.in = -1;
    begin_answer(self);
    (void)read_until(self, &another, until_ns);
    process_close(&another);
    return self->count > 0 ? sys_real_ns() - from_ns : TIME_NEVER;
}

/* Is it slow to start, or does it speak only when its stdin ends?  Then another that was started
 * later has spoken before it. */
enum answer_end answer_read_first(struct answer *self, const struct host *host,
                                  struct process *process, struct answer *another) {
    begin_answer(self);
    enum answer_end end = read_until(self, process, sys_real_ns() + LATE_NS);
    if (end != ANSWER_SILENT) return end;
    if (self->count == 0) {
        const int64_t took_ns = answer_of_another(another, host, sys_real_ns() + ANOTHER_NS);
        if (took_ns != TIME_NEVER) end = read_for(self, process, took_ns + LATE_NS / 2);
        if (end != ANSWER_SILENT) return end;
        if (took_ns != TIME_NEVER && self->count == 0) return read_last(self, process);
    }
    end = read_for(self, process, self->count > 0 ? ANSWER_STEP_NS : ANSWER_INIT_NS);
    return end == ANSWER_SILENT ? read_last(self, process) : end;
}

/* ---- what is said of it ----------------------------------------------------------------- */

struct short_text answer_type(const struct trace_header *header, const struct answer *answer,
                              int nth) {
    const char *line;
    size_t length, at = 0;
    struct spoken spoken;
    struct short_text out = { "nothing" };
    struct text wrong = text_local(EVENT_TEXT_BYTES), text = text_in(out.at, sizeof out.at);
    for (int i = 0; answer_next(answer, &at, &line, &length); i++) {
        if (i != nth) continue;
        (void)spoken_read(header, line, length, &spoken, &wrong);
        text_addf(&text, "\"%s\"", spoken.type[0] != '\0' ? spoken.type : "what is no message");
        return out;
    }
    text_add(&text, "nothing");
    return out;
}

void answer_say_wrong(struct host *host, uint8_t node, enum answer_end end, int64_t patience_ns) {
    const struct host_node *n = &host->node[node];
    const int seconds = (int)(patience_ns / SECOND_NS);
    if (end == ANSWER_NO_MEMORY) {
        host->no_memory = true;
    } else if (end == ANSWER_EXTRA) {
        host_say_extra(host, node);
    } else if (end == ANSWER_LACKS) {
        host_complain(host, node, MISTAKE_LENGTH,
                      " wrote a line of more than %d KB: it is left out",
                      PROGRAM_LINE_BYTES / 1024);
    } else if ((host->mistakes >> MISTAKE_SILENCE & 1) != 0) { /* it dies of it: a short word */
        struct text text = text_local(EVENT_TEXT_BYTES);
        program_add_name(&host->header, node, &text);
        text_addf(&text, " does not answer \"%s\", either", n->asked);
        host_error(host, node, false, text.at);
    } else if (end == ANSWER_BUFFERED) {
        host_complain(host, node, MISTAKE_SILENCE,
                      " answers only when its stdin ends: flush stdout after each line (Python: "
                      "print(..., flush=True); C: setvbuf(stdout, NULL, _IOLBF, 0)), and do not "
                      "read all of stdin first");
    } else if (end == ANSWER_TOO_LONG && n->process.skips) {
        host_complain(host, node, MISTAKE_SILENCE, " writes a line that does not end: %d MB so far",
                      ANSWER_BYTES_MAX >> 20);
    } else if (end == ANSWER_TOO_LONG) {
        host_complain(host, node, MISTAKE_SILENCE,
                      " answers \"%s\" without an end: %d lines, and no \"state\"", n->asked,
                      PROGRAM_LINES_MAX);
    } else if (end == ANSWER_DEAF) {
        host_complain(host, node, MISTAKE_SILENCE, " has not read its stdin for %d s", seconds);
    } else if (n->process.out < 0 && n->process.pid != 0) {
        host_complain(host, node, MISTAKE_SILENCE, " has closed its stdout, but goes on running");
    } else if (process_half_line(&n->process) > 0) {
        host_complain(host, node, MISTAKE_SILENCE,
                      " did not end its line with a newline within %d s", seconds);
    } else {
        host_complain(host, node, MISTAKE_SILENCE,
                      " did not end its answer to \"%s\" with a \"state\" within %d s%s", n->asked,
                      seconds,
                      n->reported ? ": it hangs, or forgot that every answer ends with one"
                                  : " (a program with a clock of its own needs --engine threads)");
    }
}
