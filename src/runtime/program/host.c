/* Runs the user's programs as the nodes of a cluster.  Each program receives JSON lines: `init`,
 * messages, and `wake` when its timer expires.  It responds with messages, a `store` to its disk,
 * and a `state` with its role, term, leader and next wake time.
 *
 * The on_*() functions are the callbacks of program_nodes.
 *
 * Programs written for Maelstrom send no `state`.  Their roles are inferred from --set
 * leader-sends, which names a message type that only leaders send.
 */
#include "runtime/program/host.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/message.h"
#include "core/network/frame.h"
#include "core/network/make_event.h"
#include "core/network/node_clock.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/term.h"
#include "runtime/program/response.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/program/reported_state.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#define SEED_BOUND 0x80000000u
#define RELAY_DELAY_MAX_US                                                                         \
    (500 * US_PER_MS) /* a message sent on later than this is not a relay                          \
                       */
/* Offset between the nodes' random streams, so that adjacent seeds are unrelated.  Recorded runs
 * depend on this value. */
enum { SEED_STRIDE = 1054 };

/* ---- errors ------------------------------------------------------------------------- */

enum program_status { PROGRAM_RUNNING, PROGRAM_EXITED };

static void emit_error(struct host *self, uint8_t node, enum program_status status,
                       const char *text) {
    struct event event;
    make_event(&event, self->sim.network.now_us, EVENT_ERROR, node);
    event.has_ended = status == PROGRAM_EXITED;
    text_copy(event.detail, sizeof event.detail, text);
    if (self->missed_timeout_us > 0) {
        event.span_from_us = event.t_us - self->missed_timeout_us;
        event.span_until_us = event.t_us;
    }

    self->missed_timeout_us = 0;
    network_emit(&self->sim.network, &event);
}

void host_report_error(struct host *self, uint8_t node, const char *text) {
    emit_error(self, node, PROGRAM_RUNNING, text);
}

void host_set_missed_timeout(struct host *self, int64_t limit_us) {
    self->missed_timeout_us = limit_us;
}

void host_report_protocol_error(struct host *self, uint8_t node, enum protocol_error error,
                                const char *format, ...) {
    /* Notes are not recorded per node, because those bits prevent the reuse of the node's process
     * (see pool.c). */
    const bool was_reported = (self->protocol_errors >> error & 1) != 0,
               is_note = error >= PROTOCOL_NOTE_SERVICE;
    struct text text = text_local(EVENT_TEXT_BYTES);
    va_list arguments;
    if (!is_note)
        self->node[node].protocol_errors |= 1u << error;

    self->protocol_errors |= 1u << error;
    if (was_reported)
        return;

    text_append(&text, header_node_name(&self->header, node).data);
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);

    /* Emit no notes in virtual time.  A note is a command, so a comparison cluster would repeat
     * it. */
    if (!is_note)
        host_report_error(self, node, text.data);
    else if (self->on_lockstep_line == NULL)
        network_emit_note(&self->sim.network, NOTE_PLAIN, text.data);
}

void host_report_response_error(struct host *self, uint8_t node, enum response_status status,
                                int64_t timeout_ns) {
    const struct host_node *program = &self->node[node];
    const int seconds = (int)(timeout_ns / NS_PER_S);
    if (status == RESPONSE_EXTRA_OUTPUT) {
        host_report_protocol_error(
            self, node, PROTOCOL_ERROR_EXTRA_OUTPUT,
            " wrote more output after its \"state\": each response must end with exactly one");
    } else if (status == RESPONSE_LINE_DROPPED) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_LENGTH,
                                   " wrote a line of more than %d KB, which was ignored",
                                   PROGRAM_LINE_BYTES / 1024);
    } else if ((self->protocol_errors >> PROTOCOL_ERROR_NO_RESPONSE & 1) !=
               0) { /* report each further failure briefly */
        host_report_error(self, node,
                          text_temp("%s did not respond to \"%s\" either",
                                    program_peer_name(&self->header, node).data,
                                    program->request_type));
    } else if (status == RESPONSE_TOO_LONG && program->process.is_skipping_line) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_NO_RESPONSE,
                                   " wrote %d MB without ending the line",
                                   RESPONSE_BYTES_MAX >> 20);
    } else if (status == RESPONSE_TOO_LONG) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_NO_RESPONSE,
                                   " responded to \"%s\" with %d lines or %d MB but no \"state\"",
                                   program->request_type, PROGRAM_LINES_MAX,
                                   RESPONSE_BYTES_MAX >> 20);
    } else if (status == RESPONSE_STDIN_UNREAD) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_NO_RESPONSE,
                                   " has not read its stdin for %d s", seconds);
        /* The remaining cases are timeouts: stdout is closed, a partial line is buffered, or
         * nothing was written since `init`. */
    } else if (program->process.stdout_fd < 0 && program->process.pid != 0) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_NO_RESPONSE,
                                   " closed its stdout, but is still running");
    } else if (buffer_bytes(&program->process.output) > 0) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_NO_RESPONSE,
                                   " did not end its line with a newline within %d s", seconds);
    } else if (status == RESPONSE_NO_INIT_OK ||
               (text_equal(program->request_type, "init") && program->output_line_count == 0)) {
        host_report_protocol_error(self, node, PROTOCOL_ERROR_NO_RESPONSE,
                                   " did not respond to \"init\" with \"init_ok\" within %d s",
                                   seconds);
    } else {
        host_report_protocol_error(
            self, node, PROTOCOL_ERROR_NO_RESPONSE,
            " did not end its response to \"%s\" with a \"state\" within %d s%s",
            program->request_type, seconds,
            program->has_reported_state
                ? ": it hangs, does not flush, or omits the \"state\""
                : " (a program that uses its own clock needs --engine threads)");
    }
}

/* Counts and parses a line written by a program, and reports any error.  Returns false if the line
 * is malformed. */
static bool parse_output_line(struct host *self, uint8_t node, const char *line, size_t length,
                              struct parsed_line *out) {
    struct text error = text_local(EVENT_TEXT_BYTES);
    const uint32_t number = ++self->node[node].output_line_count;
    const bool is_valid = program_parse_line(&self->header, line, length, out, &error);
    /* A line without a body is not a message.  A valid line with an error text has an unknown
     * receiver; a PARSED_UNKNOWN_DEST without one addresses a Maelstrom service. */
    if (!is_valid && out->body == NULL)
        host_report_protocol_error(self, node, PROTOCOL_ERROR_LINE, ": line %u on stdout %s",
                                   number, error.data);
    else if (!is_valid)
        host_report_protocol_error(self, node, PROTOCOL_ERROR_FIELD, ": %s", error.data);
    else if (error.length > 0)
        host_report_protocol_error(self, node, PROTOCOL_ERROR_RECEIVER, " %s", error.data);
    else if (out->kind == PARSED_UNKNOWN_DEST)
        host_report_protocol_error(
            self, node, PROTOCOL_NOTE_SERVICE,
            " called an unsupported Maelstrom service and received an error");

    return is_valid;
}

/* ---- messages in flight ---- */

struct host_flight {
    struct sim_entry flight;
    struct frame_body body;
    char json[];
};

static void free_ended_flights(struct host *self) {
    for (struct sim_entry *flight; (flight = self->sim.free_list) != NULL;) {
        const struct frame *frame = &flight->frame;
        self->queued_bytes[frame->message.from][frame->to] -=
            HOST_ENVELOPE_BYTES + frame->body->length;
        self->sim.free_list = flight->next;
        free(flight);
    }
}

static bool transmit(struct network *network, const struct frame *frame) {
    struct host *self = (struct host *)network;
    const struct frame_body *body = frame->body;
    size_t *queued_bytes = &self->queued_bytes[frame->message.from][frame->to];
    free_ended_flights(self);
    if (*queued_bytes >= HOST_LINK_BYTES)
        return false;

    struct host_flight *copy = xmalloc(sizeof *copy + body->length);

    *queued_bytes += HOST_ENVELOPE_BYTES + body->length;
    copy->body = *body;
    copy->body.json = memcpy(copy->json, body->json, body->length);
    copy->flight.next = NULL;
    /* sim_enqueue() allocates from the free list, so make this flight its only element. */
    self->sim.free_list = &copy->flight;
    struct frame queued = *frame;
    queued.body = &copy->body;
    return sim_enqueue(network, &queued);
}
static_assert(offsetof(struct host, sim.network) == 0, "the network is cast to its host");

/* Sends `node` the Maelstrom error reply to a failed request.  The reply arrives one hop later.
 * `msg_id` is that of the request, or -1.  Maelstrom's `code` 1 is "node not found", and 11 is
 * "temporarily unavailable". */
static void reply_error(struct host *self, uint8_t node, int64_t msg_id, int code,
                        const char *reason) {
    struct text text = text_local(160);
    text_append(&text, "{\"type\":\"error\"");
    if (msg_id >= 0)
        text_appendf(&text, ",\"in_reply_to\":%lld", (long long)msg_id);
    text_appendf(&text, ",\"code\":%d,\"text\":\"%s\"}", code, reason);
    const struct frame_body body = {
        .unreported = true, .type = "error", .length = text.length, .json = text.data
    };
    const struct frame frame = { .message.from = node,
                                 .to = node,
                                 .due_us =
                                     self->sim.network.now_us + self->header.cluster.timers.hop_us,
                                 .reordered = true,
                                 .body = &body };
    (void)transmit(&self->sim.network, &frame);
}

/* ---- reported state ---- */

/* Emits a ROLE, LEASE, FOLLOW or VOTERS event with the node's last reported state.  `reason` is the
 * program's own explanation, or "". */
static void emit_state_event(struct host *self, uint8_t node, enum event_kind kind,
                             const char *reason) {
    const struct host_node *program = &self->node[node];
    struct event event;
    make_event(&event, self->sim.network.now_us, kind, node);
    event.term = program->reported.term;
    text_copy(event.explanation, sizeof event.explanation, reason);

    if (kind == EVENT_ROLE) {
        memcpy(event.role_name, program->reported.role, sizeof event.role_name);
        /* Any word but "leader" and "candidate" counts as a follower. */
        event.role = role_by_name(program->reported.role);
        /* Lets trace readers distinguish a program that never reports its leader from a node that
         * knows no leader; see state_non_reporting(). */
        event.reports_no_leader = program->is_leader_unreported;
    }

    /* The lease ends by the node's own clock, but events have cluster time. */
    if (kind == EVENT_LEASE)
        event.lease_until_us =
            node_clock_to_cluster(&self->sim.network.node[node].clock, program->lease_local_us);
    if (kind == EVENT_FOLLOW)
        event.leader = program->reported.leader;
    if (kind == EVENT_VOTERS) {
        event.term = 0;
        event.voters = program->reported.view.voters;
        event.next_voters = program->reported.view.next;
    }

    network_emit(&self->sim.network, &event);
}

/* Updates program->lease_local_us from a leader's `state`.  Returns true if there is a lease change
 * to report. */
static bool update_lease(struct host_node *program, const struct parsed_line *state,
                         bool was_leader) {
    /* A lease counts from the time of the request, which is the last time that the program was
     * given. */
    const int64_t now_us = program->request_local_us;
    if (!was_leader)
        /* No expiry: valid while the node reports being leader. */
        program->lease_local_us = TIME_NEVER;

    /* Null revokes only a lease that has an expiry, since programs without leases may write null
     * too. */
    const bool is_revoked = state->is_lease_null && program->lease_local_us != TIME_NEVER;
    if ((state->fields & STATE_HAS_LEASE) == 0 && !is_revoked)
        return false;
    if (state->lease_us == 0 && program->lease_local_us <= now_us)
        return false;

    program->lease_local_us = now_us + state->lease_us;
    return true;
}

void host_handle_state(struct host *self, uint8_t node, const struct parsed_line *state) {
    struct host_node *program = &self->node[node];
    const bool was_leader = reported_state_is_leader(&program->reported);
    const uint32_t term = program->reported.term;
    struct text reason = text_local(sizeof program->reason);
    unsigned changes = reported_state_update(&program->reported, node, state);
    program->has_reported_leader |= (state->fields & STATE_HAS_LEADER) != 0;
    /* is_leader_unreported should be the opposite of has_reported_leader.  If they are equal, the
     * last ROLE event is out of date. */
    if (program->is_leader_unreported == program->has_reported_leader)
        changes |= CHANGED_ROLE;

    program->is_leader_unreported = !program->has_reported_leader;
    if ((state->fields & STATE_HAS_REASON) != 0) {
        struct text uncut = text_local(4 * sizeof program->reason);
        json_decode_string(state->reason, &uncut);
        text_append_redacted(&reason, uncut.data, uncut.length);
    }

    if (reason.length > 0 && !text_equal(reason.data, program->reason)) {
        memcpy(program->reason, reason.data, sizeof program->reason);
        changes |= CHANGED_ROLE; /* the same role for another reason */
    }

    /* Emit the voters first: a new leader is checked against the voters in the same `state`. */
    if ((changes & CHANGED_VOTERS) != 0)
        emit_state_event(self, node, EVENT_VOTERS, "");
    if ((changes & CHANGED_ROLE) != 0)
        emit_state_event(self, node, EVENT_ROLE, reason.data);
    if (reported_state_is_leader(&program->reported)) {
        const bool is_new =
            (changes & CHANGED_LEADERSHIP) != 0 && (!was_leader || program->reported.term != term);
        if (update_lease(program, state, was_leader) || is_new)
            emit_state_event(self, node, EVENT_LEASE, "");
    }

    if ((changes & CHANGED_LEADER) != 0)
        emit_state_event(self, node, EVENT_FOLLOW, reason.data);
}

/* ---- --set leader-sends: the roles of programs that send no `state` --------------------- */

static void infer_state(struct host *self, uint8_t node, uint32_t term, uint8_t leader) {
    struct parsed_line state = { .fields = STATE_HAS_ROLE | STATE_HAS_LEADER | STATE_HAS_TERM,
                                 .term = term,
                                 .leader = leader };
    text_copy(state.role, sizeof state.role, leader == node ? "leader" : "follower");
    host_handle_state(self, node, &state);
}

/* Returns a hash of a JSON body that ignores its `msg_id` and the order of its members, so that
 * a message is recognised when a node passes it on. */
static uint64_t hash_body(const char *body) {
    uint64_t sum = 0;
    struct json_member member;
    for (const char *at = body; json_next(&at, &member);) {
        if (json_name_matches(member.name, "msg_id"))
            continue;

        const char *value_end = member.value + json_length(member.value);
        /* Hash the text of the name and value.  rng_splitmix64() mixes the bits, and summing makes
         * the result independent of the order. */
        uint64_t hash = 0;
        for (const char *byte = member.name; byte < value_end; byte++)
            hash = hash * 31 + (unsigned char)*byte;
        sum += rng_splitmix64(&hash);
    }

    return sum;
}

/* Infers that the receiver of a leader's message follows that leader, unless it reports its own
 * state or knows a newer term.  Records the message in case the node relays it. */
static void infer_from_delivery(struct host *self, const struct frame *frame) {
    struct host_node *program = &self->node[frame->to];
    struct relay_history *relay = &program->relay;
    const uint32_t term = frame->message.term;
    const uint8_t leader = frame->body->leader;
    if (program->has_reported_state || term_is_newer(program->reported.term, term))
        return;

    struct relayed_message received = { .hash = hash_body(frame->body->json), .leader = leader };
    for (int i = 0; i < RELAYED_MAX; i++) {
        /* If all heartbeats are identical, one sent back to their sender is this node's own, not a
         * relay. */
        if (relay->messages[i].hash == received.hash)
            received.known_to = set_of(frame->message.from);
    }

    relay->last_received_us = self->sim.network.now_us;
    relay->messages[relay->next_index] = received;
    relay->next_index = (relay->next_index + 1) % RELAYED_MAX;

    /* A message that names the receiver as leader means that the others elected it.  If the
     * receiver already knows a leader in this term, the message may be its own, relayed back, and
     * is ignored. */
    if (leader != frame->to || program->reported.leader == NODE_NONE ||
        term_is_newer(term, program->reported.term))
        infer_state(self, frame->to, term, leader);
}

/* Returns the leader that originated a message of the --set leader-sends type.  This is the sender,
 * `node`, unless the message names another node or is a relay.  A relay is sent within
 * RELAY_DELAY_MAX_US of being received, and at most once to each node. */
static uint8_t attribute_message(struct host *self, uint8_t node,
                                 const struct parsed_line *message) {
    struct relay_history *relay = &self->node[node].relay;
    if (message->leader != NODE_NONE)
        return message->leader;
    if (message->has_src && message->src != NODE_NONE && message->src != node)
        return message->src;
    /* The message is not a relay if the sender leads or has no recent leader message. */
    if (reported_state_is_leader(&self->node[node].reported) ||
        self->sim.network.now_us - relay->last_received_us >= RELAY_DELAY_MAX_US)
        return node;

    /* Find the oldest identical received message that the receiver does not have yet. */
    const uint64_t hash = hash_body(message->body);
    for (unsigned i = 0; i < RELAYED_MAX; i++) {
        struct relayed_message *received = &relay->messages[(relay->next_index + i) % RELAYED_MAX];
        if (received->hash != hash || set_has(received->known_to, message->to))
            continue;
        received->known_to = set_with(received->known_to, message->to);
        return received->leader;
    }

    return node;
}

/* ---- lines from a program ----------------------------------------------------------- */

/* Sends a message that a node's program has written.  For a program that reports no `state`, it
 * first infers the node's role and term from the message. */
static void send_message(struct host *self, uint8_t node, const struct parsed_line *parsed) {
    const struct host_node *program = &self->node[node];
    const bool maelstrom = program_is_for_maelstrom(&self->header);
    uint8_t leader = NODE_NONE;
    /* A message without a term has TERM_NONE.  One that lags behind the node's term says nothing
     * about the node's role. */
    if (maelstrom && !program->has_reported_state &&
        !term_is_newer(program->reported.term, parsed->term)) {
        /* A reply does not indicate a leader, even if it has that type. */
        if (text_equal(parsed->type, self->header.programs.leader_sends) && !parsed->is_reply)
            leader = attribute_message(self, node, parsed);
        if (leader != NODE_NONE || term_is_newer(parsed->term, program->reported.term))
            infer_state(self, node, parsed->term, leader);
    }

    const struct message message = { .from = node, .term = parsed->term };
    struct frame_body body = { .json = parsed->body,
                               .length = json_length(parsed->body),
                               .is_forwarded = maelstrom && parsed->has_src,
                               .src = parsed->src,
                               .implies_leader = leader != NODE_NONE,
                               .leader = leader };
    text_copy(body.type, sizeof body.type, parsed->type);
    /* This applies the link's faults, and may send the message once, twice or not at all. */
    (void)network_send(&self->sim.network, parsed->to, &message, &body);
}

static void store_json_copy(char **target, const char *value) {
    free(*target);
    *target = xstrndup(value, json_length(value));
}

/* Returns the local time from which the durations in a node's line count.  In real time that is
 * now.  In virtual time it is the later of the request and the completion of the last `store`. */
static int64_t line_local_us(const struct host *self, uint8_t node) {
    const struct host_node *program = &self->node[node];
    if (self->on_lockstep_line == NULL)
        return network_local_us(&self->sim.network, node);
    return time_max(program->store_done_local_us, program->request_local_us);
}

static void finish_store(struct host *self, uint8_t node) {
    struct host_node *program = &self->node[node];
    struct event event;
    self->sim.network.node[node].is_waiting_for_disk = false;

    free(program->stored_value);
    program->stored_value = program->pending_value;
    program->pending_value = NULL;
    make_event(&event, self->sim.network.now_us, EVENT_STORE, node);
    text_copy(event.stored_value, EVENT_BODY_BYTES + 1, program->stored_value);
    network_emit(&self->sim.network, &event);
}

/* Blocks a node on a disk write that starts at `from_local_us`.  If the disk hangs, the write does
 * not complete. */
static void wait_for_disk(struct host *self, uint8_t node, int64_t from_local_us) {
    struct host_node *program = &self->node[node];
    self->sim.network.node[node].is_waiting_for_disk = true;
    program->store_done_local_us =
        program->disk_hangs ? TIME_NEVER : from_local_us + program->store_latency_us;
    if (program->disk_hangs)
        network_emit_node(&self->sim.network, EVENT_HANG, node);
}

enum parsed_kind host_handle_line(struct host *self, uint8_t node, const char *line,
                                  size_t length) {
    struct host_node *program = &self->node[node];
    struct parsed_line parsed;
    /* A malformed line stays PARSED_IGNORED, except that the valid parts of a `state` or `store`
     * are still executed. */
    (void)parse_output_line(self, node, line, length, &parsed);

    switch (parsed.kind) {
    case PARSED_MESSAGE:
        send_message(self, node, &parsed);
        break;
    case PARSED_UNKNOWN_DEST:
        /* The receiver does not exist.  Only a request, which has a msg_id, gets a reply. */
        if (parsed.msg_id >= 0)
            reply_error(self, node, parsed.msg_id, 1, "there is no such node");
        break;
    case PARSED_STORE:
        if (program->disk_fails) {
            reply_error(self, node, parsed.msg_id, 11,
                        program->disk_is_full ? "the disk is full: the value was not stored"
                                              : "disk error: the value was not stored");
            break;
        }
        store_json_copy(&program->pending_value, parsed.stored_value);
        if (program->store_latency_us == 0 && !program->disk_hangs)
            finish_store(self, node);
        else
            wait_for_disk(self, node, line_local_us(self, node));
        break;
    case PARSED_STATE:
        program->has_reported_state = true;
        program->pending_responses -= program->pending_responses > 0;
        program->is_response_due = false;
        if ((parsed.fields & STATE_HAS_MEMORY) != 0) {
            program->has_memory = true;
            store_json_copy(&program->memory, parsed.memory);
        }
        if ((parsed.fields & STATE_HAS_WAKE) != 0) {
            /* wake_us is TIME_NEVER for null, which cancels the wake; time_plus() saturates. */
            program->uses_wake |= parsed.wake_us != TIME_NEVER;
            program->wake_local_us = time_plus(line_local_us(self, node), parsed.wake_us);
        }
        host_handle_state(self, node, &parsed);
        break;
    case PARSED_INIT_OK:
        self->fault_tolerance = parsed.fault_tolerance;
        break;
    case PARSED_IGNORED:
        break;
    }

    sim_reschedule(&self->sim, node);
    return parsed.kind;
}

/* ---- lines to a program ------------------------------------------------------------- */

/* Reads and reports the lines that a program wrote after its last `state`, which in virtual time
 * would be mistaken for its next response.  Skips at most PROGRAM_LINES_MAX. */
static void skip_extra_lines(struct host *self, uint8_t node) {
    const char *line;
    size_t length;
    struct parsed_line parsed;

    for (int i = 0; i < PROGRAM_LINES_MAX; i++) {
        if (process_read_line(&self->node[node].process, &line, &length) != PROCESS_LINE)
            return;
        /* Blank and malformed lines are not extra output; parse_output_line() reports the latter.
         */
        if (parse_output_line(self, node, line, length, &parsed) && parsed.body != NULL)
            host_report_response_error(self, node, RESPONSE_EXTRA_OUTPUT, 0);
    }
}

/* Sends a line to a node's program and marks a response as due.  `from` is the sender, or NODE_NONE
 * for ringleader.  `body` is JSON of `length` bytes, or NULL for `init`.  The line stays in
 * self->line. */
static void write_line(struct host *self, uint8_t node, uint8_t from, const char *type,
                       const char *body, size_t length) {
    struct host_node *program = &self->node[node];
    struct text line = text_init(self->line, sizeof self->line);
    /* Startup output is part of the first response, however early it arrives. */
    if (self->on_lockstep_line != NULL && body != NULL)
        skip_extra_lines(self, node);

    /* In real time, further lines may be sent before the response arrives. */
    if (self->on_lockstep_line != NULL || !program->is_response_due)
        text_copy(program->request_type, sizeof program->request_type, type);
    program->request_local_us = network_local_us(&self->sim.network, node);
    program->pending_responses++;
    program->is_response_due = true;

    const int64_t offset_us = self->sim.network.node[node].clock_offset_us;
    self->envelope =
        (struct line_envelope){ .from = from,
                                .to = node,
                                .now_ms = program->request_local_us / US_PER_MS,
                                .clock_offset_ms = offset_us / US_PER_MS,
                                .seed = rng_below(&program->rng, SEED_BOUND),
                                .id = self->line_bytes > 0 ? self->envelope.id + 1 : 0 };
    program_begin_line(&self->header, &self->envelope, &line);
    self->body_offset = line.length;
    if (body != NULL)
        text_append_n(&line, body, length);
    else
        program_append_init(&self->header, node, program->stored_value,
                            self->sim.network.node[node].incarnations + 1, &line);

    text_append_char(&line, '}');
    /* self->line has space for the longest line that a program may write, plus the envelope. */
    REQUIRE(!line.truncated);
    self->line_bytes = line.length;

    if (!process_write_line(&program->process, line.data, line.length))
        host_report_protocol_error(self, node, PROTOCOL_ERROR_BACKLOG,
                                   " is not reading its stdin: %d MB are queued",
                                   PROCESS_BACKLOG_BYTES >> 20);

    if (self->on_lockstep_line != NULL)
        self->on_lockstep_line(self, node);
}

/* Delivers a message to the node's program.  A message relayed on behalf of another node appears to
 * come from that node. */
static void on_frame(struct network *network, uint8_t node, const struct frame *frame) {
    const struct frame_body *body = frame->body;
    uint8_t from = body->is_forwarded ? body->src : frame->message.from;
    if (body->unreported)
        from = NODE_NONE; /* our own error reply */
    if (body->implies_leader)
        infer_from_delivery((struct host *)network, frame);

    write_line((struct host *)network, node, from, body->type, body->json, body->length);
}

/* Returns when on_timer() is due: at the completion of a pending `store`, otherwise at the wake. */
static int64_t next_local_us(const struct network *network, uint8_t node) {
    const struct host_node *program = &((const struct host *)network)->node[node];
    return network->node[node].is_waiting_for_disk ? program->store_done_local_us
                                                   : program->wake_local_us;
}

static void on_timer(struct network *network, uint8_t node) {
    static const char wake[] = "{\"type\":\"wake\"}";
    struct host *self = (struct host *)network;
    if (network->node[node].is_waiting_for_disk) {
        finish_store(self, node);
        return;
    }

    self->node[node].wake_local_us = TIME_NEVER;
    network_emit_node(network, EVENT_ALARM, node);
    write_line(self, node, NODE_NONE, "wake", wake, strlen(wake));
}

static void write_command(struct host *self, uint8_t node, const char *body) {
    const bool was_response_due = self->node[node].is_response_due;
    struct text type = text_local(EVENT_WORD_BYTES);
    json_decode_string(json_find(body, "type"), &type); /* validated by reader_json_message() */
    write_line(self, node, NODE_NONE, type.data, body, strlen(body));
    self->node[node].is_response_due = was_response_due;
}

/* Applies a user command to one node's program.  The network handles the rest, such as cutting
 * links or killing the node. */
static void on_command(struct network *network, uint8_t node, const struct command *command) {
    struct host *self = (struct host *)network;
    struct host_node *program = &self->node[node];
    const int64_t local_us = network_local_us(network, node);
    const bool hung = program->disk_hangs;

    switch (command->kind) {
    case COMMAND_KILL:
        /* A mid-response kill is only recorded here; the engine kills the node when the program
         * next writes. */
        program->crashes_mid_response |= command->mid_response && network->node[node].alive;
        break;
    case COMMAND_REVIVE:
        program->crashes_mid_response = false;
        break;
    case COMMAND_DRIFT: /* a running lease now ends at another cluster time */
        if (network->node[node].alive && reported_state_is_leader(&program->reported) &&
            program->lease_local_us != TIME_NEVER && program->lease_local_us > local_us)
            emit_state_event(self, node, EVENT_LEASE, "");
        break;
    case COMMAND_DISK:
        program->store_latency_us = command->delay_us;
        program->disk_fails = command->fails;
        program->disk_hangs = command->hangs;
        program->disk_is_full = command->is_full;
        /* A pending `store` starts to hang, or restarts if the disk has recovered. */
        if (network->node[node].is_waiting_for_disk && hung != program->disk_hangs)
            wait_for_disk(self, node, local_us);
        break;
    case COMMAND_TELL:
        if (network_is_running(network, node))
            write_command(self, node, command->body);
        break;
    case COMMAND_RESIGN:
        if (!network_is_running(network, node))
            break;
        if (program_is_for_maelstrom(&self->header))
            host_report_protocol_error(self, node, PROTOCOL_NOTE_RESIGN,
                                       " was not asked to resign: Maelstrom has no such message");
        else
            write_command(self, node, "{\"type\":\"resign\"}");
        break;
    default:
        break;
    }

    sim_reschedule(&self->sim, node);
}

/* Reports, once, that no node leads and no progress is possible.  Not reported while a node is
 * down, paused or partitioned, nor in real time for programs that never request a wake and may have
 * their own timers. */
static void on_idle(struct network *network) {
    struct host *self = (struct host *)network;
    bool uses_wake = self->on_lockstep_line != NULL;
    if (network->err != ERR_NONE)
        return; /* a response may be missing */

    if (self->is_deadlock_reported || sim_next_us(&self->sim) != TIME_NEVER ||
        cuts_any(&network->cuts))
        return;

    for (uint8_t node = 0; node < network->config.node_count; node++) {
        const struct host_node *program = &self->node[node];
        if (!network_is_running(network, node) || !program->has_reported_state ||
            reported_state_is_leader(&program->reported))
            return;
        if (network->node[node].is_waiting_for_disk ||
            (program->pending_responses > 0 && self->on_lockstep_line == NULL))
            return;
        uses_wake |= program->uses_wake;
    }

    if (!uses_wake)
        return;

    self->is_deadlock_reported = true;
    host_report_error(self, NODE_NONE,
                      "deadlock: there is no leader, no message is in flight and no node is "
                      "waiting for a \"wake\"; set \"wake_in_ms\" again after each \"wake\"");
}

/* ---- incarnations ---- */

enum err host_prepare_disk(struct host *self, uint8_t node, struct err_info *info) {
    struct host_node *program = &self->node[node];
    if (!self->sim.network.node[node].is_wiped)
        return ERR_NONE;

    free(program->stored_value);
    program->stored_value = NULL;
    process_remove_node_dir(&program->process);
    if (process_has_files(&program->process))
        return err_describe(info, ERR_WRITE, "wipe: cannot remove all files in %s's $NODE_DIR",
                            node_name(node));

    return ERR_NONE;
}

enum err host_init_node(struct host *self, uint8_t node, struct err_info *info) {
    struct host_node *program = &self->node[node];
    if (program->process.pid == 0) {
        const enum err err = process_start(&program->process, self->launcher, self->command, info);
        if (err != ERR_NONE)
            return err;
    }

    free(program->memory);
    program->memory = NULL;
    program->pending_responses = 0;
    program->is_response_due = false;
    program->is_init_sent = true;
    write_line(self, node, NODE_NONE, "init", NULL, 0);
    return ERR_NONE;
}

static bool on_start(struct network *network, uint8_t node, struct event *event) {
    struct host *self = (struct host *)network;
    struct host_node *program = &self->node[node];
    if (!program->is_init_sent && network->err == ERR_NONE)
        network->err = host_init_node(self, node, &network->info);
    if (!program->is_init_sent)
        return false;

    program->is_init_sent = false;
    program->output_line_count = 0;
    program->wake_local_us = TIME_NEVER;
    program->reason[0] = '\0';
    reported_state_restart(&program->reported);
    if (network->node[node].is_wiped || network->node[node].is_restored)
        program->reported.term = TERM_NONE;
    sim_reschedule(&self->sim, node);
    /* The term is unknown until this incarnation reports one. */
    event->term = TERM_NONE;
    network_emit(network, event);
    return true;
}

static void on_stop(struct network *network, uint8_t node) {
    struct host_node *program = &((struct host *)network)->node[node];
    program->crashes_mid_response = false;
    program->store_done_local_us = 0; /* a pending `store` is lost */
}

void host_end_incarnation(struct host *self, uint8_t node) {
    if (self->sim.network.node[node].alive)
        sim_kill(&self->sim, node);
}

void host_kill(struct host *self, uint8_t node) {
    if (!self->sim.network.node[node].alive)
        return;
    process_kill(&self->node[node].process);
    sim_kill(&self->sim, node);
}

void host_handle_exit(struct host *self, uint8_t node, const char *exit_status) {
    struct text text = text_local(EVENT_TEXT_BYTES), described = text_local(EVENT_TEXT_BYTES);
    if (exit_status == NULL) {
        process_describe_exit(&self->node[node].process, &described);
        exit_status = described.data;
    }

    text_appendf(&text, "%s exited unexpectedly with %s",
                 header_node_name(&self->header, node).data, exit_status);
    emit_error(self, node, PROGRAM_EXITED, text.data);
    host_kill(self, node);
}

static void last_stderr(struct network *network, uint8_t node, struct text *last,
                        struct text *path) {
    const struct process *process = &((struct host *)network)->node[node].process;
    if (process->launcher == NULL)
        return;
    process_append_last_stderr_line(process, last);
    process_append_log_path(process, path);
}

const struct node_kind program_nodes = {
    .start = on_start,
    .stop = on_stop,
    .receive = on_frame,
    .on_timer = on_timer,
    .next_timer_local_us = next_local_us,
    .handle_command = on_command,
    .links_changed = sim_links_changed,
    .notify_idle = on_idle,
    .last_stderr = last_stderr,
};

void host_init(struct host *self, const struct trace_header *header, const char *command,
               struct launcher *launcher) {
    /* The simulator (the first member) and the line (the last) are large, and need not be
     * cleared. */
    memset((char *)self + sizeof self->sim, 0, offsetof(struct host, line) - sizeof self->sim);
    sim_init(&self->sim, &header->cluster, header->seed);
    self->sim.network.kind = &program_nodes;
    self->sim.network.transport = transmit;
    self->header = *header;
    ENSURE(text_copy_exact(self->command, sizeof self->command, command));
    self->launcher = launcher;

    for (uint8_t i = 0; i < header->cluster.node_count; i++) {
        struct host_node *node = &self->node[i];
        uint64_t seed = header->seed + (uint64_t)i * SEED_STRIDE;
        rng_init(&node->rng, rng_splitmix64(&seed));
        /* Programs can read their clocks, so start them at 0 instead of the network's default
         * offsets. */
        self->sim.network.node[i].clock.local_us = 0;
        node->process.stdin_fd = -1;
        node->process.stdout_fd = -1;
        node->reported = reported_state_initial();
        node->wake_local_us = TIME_NEVER;
    }
}

void host_close(struct host *self, int64_t timeout_ns) {
    const int64_t until_ns = sys_real_ns() + timeout_ns;
    for (uint8_t i = 0; i < self->header.cluster.node_count; i++) { /* let them exit in parallel */
        sys_close(&self->node[i].process.stdin_fd);
        process_set_stopped(&self->node[i].process, false);
    }

    for (uint8_t i = 0; i < self->header.cluster.node_count; i++) {
        /* Kills immediately once the shared timeout has expired. */
        process_shut_down(&self->node[i].process, until_ns - sys_real_ns());
        process_close(&self->node[i].process);
        free(self->node[i].stored_value);
        free(self->node[i].pending_value);
        free(self->node[i].memory);
    }

    /* This moves all flights to the free list, without events. */
    sim_clear_frames(&self->sim);
    free_ended_flights(self);
}
