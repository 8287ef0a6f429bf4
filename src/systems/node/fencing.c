/* Parses, queues and replies to fencing requests: "ACTION NODE [DELAY_MS]". */
#include "systems/node/fencing.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/event.h"
#include "core/trace/node_names.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"
#include "systems/node/fence_socket.h"
#include "systems/node/query.h"
#include "systems/subject/trace/events.h"

enum { FENCE_DELAY_MAX_MS = 600000 };

static bool is_requester_running(const struct fencing *self, const struct fence_request *request) {
    const struct network_node *node = &self->host->sim.network.node[request->requester];
    return node->alive && node->incarnations == request->incarnation;
}

static void reply(struct fencing *self, const struct fence_request *request, const char *text) {
    const char *line = text_temp(FENCE_PREFIX "%lu %s", request->caller, text);
    if (is_requester_running(self, request))
        (void)process_write_line(&self->host->node[request->requester].process, line, strlen(line));
}

void fencing_reply(struct fencing *self, const struct fence_request *request) {
    reply(self, request, self->host->sim.network.node[request->target].alive ? "on" : "off");
}

/* Parses a request.  `status` is represented by FENCE_ACTION_COUNT. */
static bool parse_request(const struct host *host, const char *arguments,
                          struct fence_request *out) {
    const struct network *network = &host->sim.network;
    struct reader in;
    int64_t delay_ms = 0;
    reader_init(&in, arguments, strlen(arguments), network->config.node_count);

    out->action = 0;
    while (out->action < FENCE_ACTION_COUNT && !reader_word(&in, fence_action_names[out->action]))
        out->action++;
    if (out->action == FENCE_ACTION_COUNT && !reader_word(&in, "status"))
        return false;

    char name[NODE_NAME_LENGTH_MAX + 2];
    out->target =
        reader_file_name(&in, name, sizeof name) ? query_find_node(host, name) : NODE_NONE;
    if (out->target == NODE_NONE)
        return false;
    if (reader_has_word(&in) && !reader_int(&in, "a delay", 0, FENCE_DELAY_MAX_MS, &delay_ms))
        return false;

    out->is_delayed = delay_ms > 0;
    out->due_us = network->now_us + delay_ms * US_PER_MS;
    return reader_end(&in);
}

static void enqueue(struct fencing *self, const struct fence_request *request) {
    int position = self->count++;
    for (; position > 0 && self->requests[position - 1].due_us > request->due_us; position--)
        self->requests[position] = self->requests[position - 1];
    self->requests[position] = *request;
}

bool fencing_handle_line(struct fencing *self, uint8_t node, const char *line) {
    if (!text_starts_with(line, FENCE_PREFIX))
        return false;

    const struct network *network = &self->host->sim.network;
    struct fence_request request = { .requester = node,
                                     .incarnation = network->node[node].incarnations };
    char *arguments;
    request.caller = strtoul(line + strlen(FENCE_PREFIX), &arguments, 10);

    if (!parse_request(self->host, arguments, &request))
        reply(self, &request, "error: expected off|on|reboot|status NODE [DELAY_MS]");
    else if (request.action == FENCE_ACTION_COUNT)
        fencing_reply(self, &request);
    else if (self->count == (int)COUNT_OF(self->requests))
        reply(self, &request, "error: too many requests are waiting");
    else
        enqueue(self, &request);

    return true;
}

bool fencing_has_due_request(const struct fencing *self) {
    return self->count > 0 && self->requests[0].due_us <= self->host->sim.network.now_us;
}

bool fencing_dequeue_due(struct fencing *self, struct fence_request *out) {
    struct network *network = &self->host->sim.network;
    while (fencing_has_due_request(self)) {
        *out = self->requests[0];
        self->count--;
        memmove(self->requests, self->requests + 1, (size_t)self->count * sizeof *out);
        if (!out->is_delayed && !is_requester_running(self, out))
            continue; /* the requester lost a fence race */

        struct event event;
        system_event_init(&event, network->now_us, SYSTEM_EVENT_FENCE, out->target);
        system_event(&event)->fenced_by = out->requester;
        system_event(&event)->fence_action = (uint8_t)out->action;
        network_emit(network, &event);
        return true;
    }

    return false;
}
