/* Feeds the cached responses on the path to a host, which emits the same events as in any other
 * run. */
#include "harness/program_model/program_replay.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"
#include "harness/program_model/program_check.h"
#include "harness/program_model/timed_state.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/reasons.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "runtime/program/response.h"
#include "runtime/program/host.h"
#include "runtime/program/node_protocol.h"
#include "runtime/threads/memory.h"

/* Feeds the cached response of an action to the host, which emits the events.  Dropped messages,
 * crashes and invalid responses are handled as in a real run.  `before` is the state before the
 * action, or NULL for the initial state. */
static void replay_response(struct explorer *self, struct host *host, const uint16_t *before,
                            struct action action) {
    const struct cached_step *step = &self->cache.step[action.step];
    const uint64_t done = step->outcome[action.outcome].done_mask;
    const struct lost_sends lost = model_lost_sends(self, before, action);
    struct sim *sim = &host->sim;
    const char *line;
    int bit = 0;
    /* Leases start at this time, which the host has not set for an `init`. */
    host->node[action.node].request_local_us = network_local_us(&sim->network, action.node);
    for (size_t at = 0, length; response_next_line(&step->response, &at, &line, &length);) {
        /* After a crash partway, the remaining lines were never written. */
        if (action.outcome > 0 && done >> bit == 0)
            break;

        /* If the line is a message, it is in flight afterwards, with the id
         * network.last_message_id. */
        const enum parsed_kind kind = host_handle_line(host, action.node, line, length);
        const bool was_sent = (done >> bit & 1) != 0;
        if (kind == PARSED_MESSAGE && (!was_sent || (lost.all >> bit & 1) != 0)) {
            self->check->is_dropping_repeat = (lost.repeated >> bit & 1) != 0;
            const bool is_full = was_sent && !self->check->is_dropping_repeat;
            ENSURE(sim_drop(sim, sim->network.last_message_id, action.node,
                            is_full ? DROP_FULL : DROP_LOSS));
            self->check->is_dropping_repeat = false;
        }

        bit += kind == PARSED_MESSAGE || kind == PARSED_STORE;
    }

    if (action.outcome > 0)
        host_end_incarnation(host, action.node);
    if (step->response_status == RESPONSE_COMPLETE)
        return;

    /* The host needs the process for its stderr. */
    struct host_node *node = &host->node[action.node];
    /* The error message names the type of the pending input.  The host did not send the `init`
     * itself, so the field is empty. */
    if (node->request_type[0] == '\0')
        text_copy(node->request_type, sizeof node->request_type, "init");
    node->process = self->cache.process[action.node];
    memset(&self->cache.process[action.node], 0, sizeof node->process);
    /* The timeout appears only in the error message.  It is longer for a program that has written
     * nothing yet. */
    if (step->response_status == RESPONSE_EXITED)
        host_handle_exit(host, action.node, step->exit_description);
    else
        host_report_response_error(host, action.node, step->response_status,
                                   node->output_line_count == 0 ? RESPONSE_INIT_TIMEOUT_NS
                                                                : RESPONSE_TIMEOUT_NS);
}

/* Applies an action in the host, except for the node's response: a crash, wake, restart, request to
 * resign, injected message, or the delivery or loss of the oldest message on a link. */
static void replay_action(const struct explorer *self, struct host *host, struct action action) {
    struct sim *sim = &host->sim;
    struct command command = command_for(COMMAND_KILL, set_of(action.node));
    command.mid_response = action.outcome > 0;
    if (action.kind == ACTION_KILL || command.mid_response)
        network_command(&sim->network, &command);
    if (action.kind == ACTION_KILL)
        host_end_incarnation(host, action.node);
    if (action.kind == ACTION_WAKE)
        sim_fire_timer(sim, action.node);

    if (action.kind == ACTION_REVIVE || action.kind == ACTION_RESIGN) {
        command.kind = action.kind == ACTION_REVIVE ? COMMAND_REVIVE : COMMAND_RESIGN;
        network_command(&sim->network, &command);
    }

    if (action.kind == ACTION_INJECT) {
        struct command injection = command_for(COMMAND_TELL, set_of(action.node));
        text_copy(injection.body, sizeof injection.body,
                  strchr(self->check->config.messages[action.message], '{'));
        network_command(&sim->network, &injection);
    }

    if (action.kind == ACTION_REVIVE) {
        host->node[action.node].is_init_sent = true; /* start no process: the response is cached */
        network_start(&sim->network, action.node);
    }

    if (action.from == NODE_NONE)
        return;

    /* The list has the node's incoming messages by due time.  Those with id 0 are the host's own
     * error replies. */
    const struct sim_entry *oldest = sim->head[action.node];
    /* The model has made this move, so such a message is in the list. */
    while (oldest->frame.id == 0 || oldest->frame.message.from != action.from)
        oldest = oldest->next;
    const uint64_t id = oldest->frame.id;
    if (action.kind == ACTION_LOSE)
        ENSURE(sim_drop(sim, id, action.from, DROP_LOSS));
    else
        ENSURE(sim_deliver(sim, action.kind == ACTION_DUPLICATE ? sim_duplicate(sim, id) : id));
}

void program_replay(struct program_check *check, struct event_sink *sink) {
    struct explorer *self = check->explorer;
    const bool stuck = check->violated_property == PROPERTY_RECOVERY;
    struct host *host = xcalloc(1, sizeof *host);

    struct network *network = &host->sim.network;
    host_init(host, &check->header, self->cache.command, self->cache.launcher);
    network->sink = sink;

    /* Messages stay in flight until the path delivers or drops them. */
    struct command slow = command_for(COMMAND_DELAY, SET_EMPTY);
    slow.delay_us = TIME_NEVER / 2;
    (void)network_set_links(network, &slow);

    for (uint8_t node = 0; node < self->nodes; node++) {
        host->node[node].is_init_sent = true;
        network_start(network, node);
    }

    /* The first steps are the nodes' `init`, up to the first invalid response. */
    for (uint8_t node = 0; node < self->nodes && node < self->cache.step_count; node++) {
        const struct action init = { .kind = ACTION_REVIVE, .node = node, .step = node + 1u };
        replay_response(self, host, NULL, init);
    }

    for (uint32_t i = 0; i <= check->step_count; i++) {
        /* path[0] is the initial state, replayed above.  A move with step 0 has no response. */
        const struct action action = self->path[i].action;
        check->replay_step = i;
        network->now_us = check->method.is_timed
                              ? timed_now_ms(self, self->path[i].state) * US_PER_MS
                              : i * PROGRAM_REPLAY_STEP_US;
        if (i > 0)
            replay_action(self, host, action);
        if (i > 0 && action.step != 0)
            replay_response(self, host, self->path[i - 1].state, action);
        if (stuck && i == self->stuck_step)
            network_emit_note(network, NOTE_PLAIN, "from here on no node can become leader");
        if (self->loop_length > 0 && i == check->step_count - self->loop_length)
            network_emit_note(network, NOTE_PLAIN,
                              text_temp("the next %u steps can repeat forever", self->loop_length));
    }

    /* Advance time until the recovery deadline has passed. */
    const char *end = "deadlock: no message is in flight and no timer is pending";
    if (self->loop_length > 0)
        end = "and so on forever";
    if (self->has_unbounded_terms)
        end = "and so on, with increasing terms";

    network->now_us += PROGRAM_REPLAY_RECOVERY_US + 1;
    if (stuck)
        network_emit_note(network, NOTE_PLAIN, end);
    host_close(host, 0);
    free(host);
}
