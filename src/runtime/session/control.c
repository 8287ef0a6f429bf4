/* Reads the callers' requests, runs a batch for each, and writes the replies. */
#include "runtime/session/control.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/scenario/anchor.h"
#include "core/scenario/batch.h"
#include "core/scenario/one_liner.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "core/trace/node_names.h"
#include "core/trace/state.h"
#include "runtime/io/writer.h"
#include "runtime/session/control_socket.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"

enum { CALLERS_MAX = 128 };
#define REQUEST_TIMEOUT_NS (10 * NS_PER_S) /* for a caller to send its whole request */

struct caller {
    int fd;
    enum { CALLER_SENDING, CALLER_WAITING, CALLER_ANSWERED } stage;
    int64_t accepted_ns;
    struct buffer request;
    struct scenario_line *lines; /* owned */
    struct batch batch;          /* zeroed while the caller is sending */
};

struct control {
    struct control_listener listener;
    bool is_read_only;
    struct monitor *monitor;
    struct runner context; /* see batch_start() */
    int caller_count;
    struct caller *callers[CALLERS_MAX]; /* owned; in the order in which they connected */
};

/* ---- replies ---- */

static void write_node(const struct control *self, uint8_t node, int64_t now_us,
                       struct writer *out) {
    const struct state *state = &self->monitor->state;
    const struct state_node *seen = &state->node[node];
    const bool has_network = state->subject->sends_packets;
    const char *role = seen->role_name[0] != '\0' ? seen->role_name
                       : seen->paused             ? role_names[seen->role]
                                                  : status_name(state_status(state, node, now_us));

    writer_begin(out, NULL, '{');
    writer_put(out, "name", node_name(node));
    writer_string(out, "host",
                  has_network ? header_node_name(&self->monitor->header, node).data : NULL);
    writer_string(out, "address",
                  has_network ? node_address(node, state->address_generation[node]).data : NULL);
    writer_string(out, "role", seen->live ? role : NULL);
    writer_string(out, "state", !seen->live ? "down" : seen->paused ? "paused" : "up");
    writer_end(out);
}

static void write_results(const struct batch *batch, struct writer *out) {
    writer_begin(out, "commands", '[');
    for (const char *at = batch->commands, *end = at + strlen(at); at < end;) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        writer_string(out, NULL, text_temp("%.*s", (int)length, line));
    }
    if (batch->unlisted_count > 0)
        writer_string(out, NULL, text_temp("and %d more", batch->unlisted_count));
    writer_end(out);

    writer_begin(out, "affected", '[');
    for (struct node_set rest = batch->affected_nodes; !set_is_empty(rest);)
        writer_string(out, NULL, node_name(set_pop(&rest)));
    writer_end(out);
}

static void write_cluster(const struct control *self, int64_t now_us, struct writer *out) {
    const struct state *state = &self->monitor->state;
    const char *program = self->monitor->header.programs.command;
    const uint8_t leader = anchor_leader(&self->context.watch.anchor, state, now_us);

    writer_put(out, "run", self->listener.id);
    writer_string(out, "subject", program[0] != '\0' ? text_excerpt(program, 60) : "built-in");
    writer_bool(out, "started", state_is_ready(state));
    writer_string(out, "leader", leader != NODE_NONE ? node_name(leader) : NULL);
    writer_begin(out, "nodes", '[');
    for (uint8_t node = 0; node < state->cluster.node_count; node++)
        write_node(self, node, now_us, out);
    writer_end(out);
}

/* Sends the reply, which always fits into the socket's empty buffer.  `error` is NULL for
 * EXIT_PASS. */
static void reply(const struct control *self, struct caller *caller, int64_t now_us,
                  enum exit_code code, const char *error) {
    struct memory_stream json;
    struct writer out = { .out = memory_stream_open(&json) };
    caller->stage = CALLER_ANSWERED;

    writer_begin(&out, NULL, '{');
    writer_bool(&out, "ok", code == EXIT_PASS);
    writer_number(&out, "exit", code);
    writer_string(&out, "error", error);
    write_results(&caller->batch, &out);
    write_cluster(self, time_max(now_us, self->monitor->state.now_us), &out);
    writer_end(&out);

    char *bytes = memory_stream_close(&json);
    if (write(caller->fd, bytes, json.bytes) != (ssize_t)json.bytes)
        sys_close(&caller->fd);
    free(bytes);
}

/* ---- requests ---- */

/* Appends the error, after the line of text[0..length) that has it. */
static void describe_error(const char *text, size_t length, const struct statement_error *error,
                           struct text *out) {
    const char *at = text, *line = "";
    size_t line_length = 0;
    for (uint32_t number = 0; number < error->line && at < text + length; number++)
        line = text_next_line(&at, text + length, &line_length);

    const size_t indent = line_length > 0 ? strspn(line, " \t") : 0;
    const char *quote = text_temp("%.*s", (int)(line_length - indent), line + indent);
    text_appendf(out, "`%s`: %s", text_excerpt(quote, 80), error->message);
}

/* Keeps the lines of `scenario`, and starts the caller's batch. */
static void start_batch(struct control *self, struct caller *caller,
                        const struct scenario *scenario, int64_t now_us) {
    const size_t bytes = (size_t)scenario->count * sizeof *scenario->line;
    caller->lines = xmalloc(bytes);

    memcpy(caller->lines, scenario->line, bytes);
    struct monitor *monitor = self->monitor;
    monitor->expected_violations |= scenario_expected_violations(scenario, monitor->header.subject);
    monitor->may_exit = set_union(monitor->may_exit, scenario_expected_exits(scenario));
    batch_start(&caller->batch, caller->lines, scenario->count, &self->context, now_us);
    caller->stage = CALLER_WAITING;
}

static void handle_request(struct control *self, struct caller *caller, const char *request,
                           size_t length, int64_t now_us) {
    struct scenario *scenario = xmalloc(sizeof *scenario);
    struct statement_error error;
    struct text message = text_local(400);

    const size_t capacity = one_liner_split_bytes(length);
    struct text lines = text_init(xmalloc(capacity), capacity);
    one_liner_split(request, length, &lines);
    if (scenario_parse(lines.data, lines.length, "", scenario, &error, 1) > 0 ||
        !batch_validate(scenario, &self->monitor->header, self->is_read_only, &error) ||
        !batch_check_store(scenario, &self->monitor->state, &error) ||
        !scenario_check_restores(scenario, &self->monitor->header, self->monitor->state.backed_up,
                                 &error)) {
        describe_error(lines.data, lines.length, &error, &message);
        reply(self, caller, now_us, EXIT_USAGE, message.data);
    } else if (scenario->count == 0) {
        reply(self, caller, now_us, EXIT_PASS, NULL);
    } else {
        start_batch(self, caller, scenario, now_us);
    }

    free(lines.data);
    free(scenario);
}

/* Reads from a caller whose socket is readable.  Whatever follows its request is discarded. */
static void read_from(struct control *self, struct caller *caller, const struct engine *engine) {
    char bytes[16384];
    const ssize_t count = read(caller->fd, bytes, sizeof bytes);
    if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR))
        sys_close(&caller->fd);
    if (count <= 0 || caller->stage != CALLER_SENDING)
        return;

    struct buffer *request = &caller->request;
    const size_t length = strnlen(bytes, (size_t)count);
    const bool is_complete = length < (size_t)count;
    if (buffer_bytes(request) + length > CONTROL_REQUEST_BYTES_MAX) {
        reply(self, caller, 0, EXIT_USAGE,
              text_temp("the statements are longer than %d bytes", CONTROL_REQUEST_BYTES_MAX));
        return;
    }

    buffer_add(request, bytes, length + is_complete);
    if (is_complete)
        handle_request(self, caller, request->data, buffer_bytes(request) - 1,
                       engine_now_us(engine));
}

/* ---- connections ---- */

/* Accepts one caller.  One too many is refused, because it could otherwise wait behind callers that
 * are waiting for it. */
static void accept_caller(struct control *self) {
    struct caller accepted = { .fd = control_socket_accept(&self->listener),
                               .accepted_ns = sys_real_ns() };
    if (accepted.fd < 0)
        return;

    if (self->caller_count < CALLERS_MAX) {
        struct caller *caller = xmalloc(sizeof *caller);
        *caller = accepted;
        self->callers[self->caller_count++] = caller;
        return;
    }

    reply(self, &accepted, 0, EXIT_ENVIRONMENT,
          text_temp("too many calls are in progress: at most %d", CALLERS_MAX));
    sys_close(&accepted.fd);
}

/* Frees the callers whose connections are closed, which cancels their batches. */
static void remove_closed(struct control *self) {
    int kept = 0;
    for (int i = 0; i < self->caller_count; i++) {
        struct caller *caller = self->callers[i];
        if (caller->fd >= 0) {
            self->callers[kept++] = caller;
            continue;
        }

        free(caller->request.data);
        free(caller->lines);
        free(caller);
    }

    self->caller_count = kept;
}

void control_receive(struct control *self, const struct engine *engine) {
    struct pollfd fds[1 + CALLERS_MAX];
    const int count = self->caller_count;
    fds[count] = (struct pollfd){ .fd = self->listener.fd, .events = POLLIN };
    for (int i = 0; i < count; i++)
        fds[i] = (struct pollfd){ .fd = self->callers[i]->fd, .events = POLLIN };
    (void)sys_poll(fds, 1 + (unsigned)count, 0);

    for (int i = 0; i < count; i++) {
        struct caller *caller = self->callers[i];
        if (fds[i].revents != 0)
            read_from(self, caller, engine);
        else if (caller->stage == CALLER_SENDING &&
                 sys_real_ns() - caller->accepted_ns > REQUEST_TIMEOUT_NS)
            sys_close(&caller->fd);
    }

    remove_closed(self);
    if (fds[count].revents != 0)
        accept_caller(self);
}

struct wake_fds control_wake_fds(const struct control *self) {
    struct wake_fds wake = {};
    if (self == NULL)
        return wake;

    wake.fds[wake.count++] = (struct pollfd){ .fd = self->listener.fd, .events = POLLIN };
    for (int i = self->caller_count - 1; i >= 0 && wake.count < WAKE_FDS_MAX; i--) {
        if (self->callers[i]->stage == CALLER_SENDING)
            wake.fds[wake.count++] = (struct pollfd){ self->callers[i]->fd, POLLIN, 0 };
    }

    return wake;
}

enum err control_open(const struct control_options *options, struct control **out,
                      struct err_info *info) {
    *out = NULL;
    if (!options->is_enabled)
        return ERR_NONE;

    struct control *self = xcalloc(1, sizeof *self);
    const long first_id = options->required_id != 0 ? options->required_id : (long)getpid();
    const enum err err = control_socket_listen(&self->listener, first_id, info);
    if (err != ERR_NONE) {
        free(self);
        return options->required_id != 0 ? err : ERR_NONE;
    }

    self->is_read_only = options->is_read_only;
    *out = self;
    return ERR_NONE;
}

void control_attach(struct control *self, struct monitor *monitor) {
    self->monitor = monitor;
    runner_start(&self->context, NULL, 0, &monitor->state, 0);
}

void control_close(struct control **self) {
    if (*self == NULL)
        return;

    control_socket_close(&(*self)->listener);
    for (int i = 0; i < (*self)->caller_count; i++)
        sys_close(&(*self)->callers[i]->fd);
    remove_closed(*self);
    free(*self);
    *self = NULL;
}

/* ---- batches ---- */

bool control_is_busy(const struct control *self) {
    for (int i = 0; self != NULL && i < self->caller_count; i++) {
        if (self->callers[i]->stage == CALLER_WAITING)
            return true;
    }

    return false;
}

void control_handle_time(struct control *self, int64_t now_us) {
    for (int i = 0; i < self->caller_count; i++) {
        if (self->callers[i]->stage == CALLER_WAITING)
            batch_handle_time(&self->callers[i]->batch, now_us);
    }
}

void control_handle_event(struct control *self, const struct event *event) {
    runner_handle_event(&self->context, event);
    for (int i = 0; i < self->caller_count; i++) {
        if (self->callers[i]->stage == CALLER_WAITING)
            batch_handle_event(&self->callers[i]->batch, event);
    }
}

void control_next(struct control *self, int64_t now_us, int64_t effect_timeout_us,
                  struct runner_action *out) {
    int64_t until_us = TIME_NEVER;
    for (int i = 0; i < self->caller_count; i++) {
        struct caller *caller = self->callers[i];
        if (caller->stage != CALLER_WAITING)
            continue;

        batch_next(&caller->batch, now_us, effect_timeout_us, out);
        if (out->kind == RUNNER_WAIT)
            until_us = time_min(until_us, out->until_us);
        else if (out->kind != RUNNER_DONE)
            return;
        else if (caller->batch.failure[0] != '\0')
            reply(self, caller, now_us, EXIT_VIOLATED, caller->batch.failure);
        else
            reply(self, caller, now_us, EXIT_PASS, NULL);
    }

    out->kind = RUNNER_WAIT;
    out->until_us = until_us;
}
