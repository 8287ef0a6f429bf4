/* Reads a program's responses.  Timeouts exclude the time spent waiting for a CPU
 * (response_timer.h), so that machine load cannot change a run. */
#include "runtime/program/response.h"

#include <poll.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/program/response_timer.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

#define POLL_INTERVAL_NS (100 * NS_PER_MS)    /* between checks of the timeout and of stderr */
#define EXIT_POLL_INTERVAL_NS (2 * NS_PER_MS) /* between checks for exit, once stdout is closed */

enum response_status response_add_line(struct response *self, const char *line, size_t length) {
    if (self->line_count == PROGRAM_LINES_MAX || self->lines.end + length > RESPONSE_BYTES_MAX)
        return RESPONSE_TOO_LONG;
    buffer_add_line(&self->lines, line, length);
    self->line_count++;
    return RESPONSE_COMPLETE;
}

bool response_next_line(const struct response *self, size_t *at, const char **line,
                        size_t *length) {
    if (*at >= self->lines.end)
        return false;
    *line = self->lines.data + *at;
    *length = (size_t)((const char *)memchr(*line, '\n', self->lines.end - *at) - *line);
    *at += *length + 1;
    return true;
}

size_t response_first_difference(const struct response *self, const struct response *other) {
    const struct buffer *a = &self->lines, *b = &other->lines;
    size_t line_at = 0;
    for (size_t i = 0; i < a->end && i < b->end && a->data[i] == b->data[i]; i++) {
        if (a->data[i] == '\n')
            line_at = i + 1;
    }

    return line_at;
}

void response_free(struct response *self) {
    free(self->lines.data);
    *self = (struct response){ .line_count = 0 };
}

void response_notify_slow_init(struct launcher *launcher) {
    void (*const slow_init)(void) = atomic_exchange(&launcher->on_slow_init, NULL);
    if (slow_init != NULL)
        slow_init();
}

bool response_is_cancelled(const struct process *process) {
    const struct launcher *launcher = process->launcher;
    return launcher != NULL && launcher->is_cancelled != NULL && launcher->is_cancelled();
}

/* Adds lines to the response until its `state` arrives, for at most wait_ns.  Returns
 * RESPONSE_TIMED_OUT if it is still incomplete.  *skipped counts the discarded chunks of overlong
 * lines. */
static enum response_status read_lines(struct response *self, struct process *process,
                                       int64_t wait_ns, int *skipped) {
    /* Only the kind of a line matters here, which can be parsed without node names. */
    static const struct trace_header no_nodes = { .cluster.node_count = 0 };
    const int64_t until_ns = sys_real_ns() + wait_ns;
    for (;;) {
        const char *line;
        size_t length;
        const enum process_read_result result = process_read_line(process, &line, &length);
        if (result == PROCESS_EXITED)
            return RESPONSE_EXITED;
        if (result == PROCESS_LINE_TOO_LONG && ++*skipped > RESPONSE_BYTES_MAX / PROGRAM_LINE_BYTES)
            return RESPONSE_TOO_LONG;

        if (result == PROCESS_LINE) {
            struct parsed_line parsed;
            const enum response_status status = response_add_line(self, line, length);
            if (status != RESPONSE_COMPLETE)
                return status;
            if (text_find(line, length, "\"state\"") < 0)
                continue; /* saves parsing most lines */
            (void)program_parse_line(&no_nodes, line, length, &parsed, NULL);
            if (parsed.kind == PARSED_STATE)
                return *skipped > 0 ? RESPONSE_LINE_DROPPED : RESPONSE_COMPLETE;
        }

        if (result != PROCESS_NO_DATA)
            continue;

        struct pollfd fds[2] = { { .fd = process->stdout_fd, .events = POLLIN },
                                 { .fd = process->stdin_fd, .events = POLLOUT } };
        const unsigned count = process_flush(process) ? 1 : 2;
        const int64_t left_ns = until_ns - sys_real_ns();
        if (left_ns <= 0 || response_is_cancelled(process))
            return RESPONSE_TIMED_OUT;

        (void)sys_poll(
            fds, count,
            time_min(left_ns, process->stdout_fd < 0 ? EXIT_POLL_INTERVAL_NS : POLL_INTERVAL_NS));
        /* A program that writes only to stderr must not fill the disk. */
        if (fds[0].revents == 0)
            process_trim_log(process);
    }
}

/* State of a wait that has outlasted the first poll interval. */
struct slow_wait {
    struct response_timer timer;
    struct wait_handle waiting;
};

static void restart_timeout(struct slow_wait *self, const struct process *process,
                            int64_t timeout_ns, int64_t spent_ns) {
    response_timer_start(&self->timer, process, timeout_ns, spent_ns);

    waiting_end(&self->waiting);
    self->waiting =
        waiting_begin(timeout_ns > RESPONSE_TIMEOUT_NS ? "a program to respond to \"init\""
                                                       : "a program to respond",
                      self->timer.limit_ns / 1000);
}

/* Continues reading a response, checking the timeout after each poll interval. */
static enum response_status read_slow_response(struct response *self, struct process *process,
                                               struct slow_wait *wait, int *skipped) {
    struct response_timer *timer = &wait->timer;
    for (;;) {
        if (self->line_count > 0 && timer->timeout_ns > RESPONSE_TIMEOUT_NS) /* it has started up */
            restart_timeout(wait, process, RESPONSE_TIMEOUT_NS, 0);

        const enum response_expiry expiry = response_timer_check(timer);
        const bool is_expired = expiry != EXPIRY_NONE;
        if (timer->timeout_ns > RESPONSE_TIMEOUT_NS && timer->used_ns >= RESPONSE_TIMEOUT_NS)
            response_notify_slow_init(process->launcher);

        const enum response_status status =
            read_lines(self, process, is_expired ? 0 : POLL_INTERVAL_NS, skipped);
        if (status != RESPONSE_TIMED_OUT || response_is_cancelled(process))
            return status;
        if (is_expired)
            return expiry == EXPIRY_TIMED_OUT ? RESPONSE_TIMED_OUT : RESPONSE_CPU_STARVED;
    }
}

enum response_status response_read(struct response *self, struct process *process,
                                   int64_t timeout_ns) {
    /* Nearly all responses arrive within POLL_INTERVAL_NS, and need no time accounting. */
    int skipped = 0;
    self->lines.end = 0;
    self->line_count = 0;
    enum response_status status = read_lines(self, process, POLL_INTERVAL_NS, &skipped);
    if (status != RESPONSE_TIMED_OUT || response_is_cancelled(process))
        return status;

    struct slow_wait wait = {};
    restart_timeout(&wait, process, timeout_ns, POLL_INTERVAL_NS);
    status = read_slow_response(self, process, &wait, &skipped);
    waiting_end(&wait.waiting);
    response_timer_stop(&wait.timer);
    return status;
}

enum err response_starved_error(const char *name, struct err_info *info) {
    return err_describe(info, ERR_BUSY,
                        "the machine is too busy: %s spent most of the time waiting for a CPU or "
                        "the disk, and did not respond; repeat this on a quiet machine",
                        name);
}
