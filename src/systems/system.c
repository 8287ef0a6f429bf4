/* A real system, such as etcd, as a kind of node.  Each node is a "member": a sandbox whose
 * first process (member.c) runs the service, takes our requests as lines, and reports in lines.
 * One thread carries the members' Ethernet frames over the simulated links, collects their
 * states, and drives the clients that write numbers and read them back (clients.c).
 *
 * P (vote_until_us) is how long the system is expected to take for a failover.
 */
#include "systems/system.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/calendar.h"
#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/message.h"
#include "program/host.h"
#include "program/launcher.h"
#include "program/node_protocol.h"
#include "program/process.h"
#include "ring/frame.h"
#include "ring/make_event.h"
#include "ring/node_kind.h"
#include "ring/ring.h"
#include "sim/sim.h"
#include "systems/actions.h"
#include "systems/clients.h"
#include "systems/connections.h"
#include "systems/impact_counter.h"
#include "systems/environment.h"
#include "systems/fencing.h"
#include "systems/firewall.h"
#include "systems/first_leader.h"
#include "systems/log_scanner.h"
#include "systems/lookups.h"
#include "systems/member.h"
#include "systems/member_clock.h"
#include "systems/outside.h"
#include "systems/sandbox.h"
#include "systems/service.h"
#include "systems/state_failure.h"
#include "systems/traffic.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/cuts.h"
#include "trace/impact.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/kinds.h"
#include "trace/leaders.h"
#include "trace/packet_rules.h"
#include "trace/subject.h"
#include "trace/term.h"
#include "trace/voters.h"
#include "trace/writes.h"

#define END_NS INT64_C(1500000000) /* for the kernel to empty a sandbox */
enum {
    RETURN_FAILOVERS = 4,        /* reading waits so many P for a member that was revived */
    SWITCHOVER_ATTEMPTS_MAX = 3, /* a system may accept a switchover, and then abort it */
    FRAMES_AT_ONCE = 64,
    LINES_AT_ONCE = 1024,
};
static const char starting[] = ROLE_NAME_STARTING, unknown[] = ROLE_NAME_UNKNOWN; /* roles */

struct system_node {
    int packets; /* its socket; -1: none */
    bool frozen, stopping;
    bool is_ifdown;     /* in this life, since follow_interfaces() has taken it down */
    bool lacks_carrier; /* in this life, since follow_cables() has taken it */
    bool more;          /* there may be frames or lines */
    int64_t disk_us;    /* as in the `disk` request; it survives restarts */
};

/* The cluster's lock guards all that changes. */
struct system {
    struct cluster base;
    struct host host; /* processes, roles, and frames under way, as of programs */
    struct node_kind kind;
    uint8_t nodes;
    struct system_config config;
    char shared[300]; /* $SHARED_DIR */
    struct traffic_namer traffic;
    struct connections connections;
    struct firewall firewall;
    struct impact_counter impacts;
    struct clients clients;
    struct actions actions;
    struct fencing fencing;
    struct log_scanner logs;
    char complaint[CLIENTS_MAX][EVENT_TEXT_BYTES / 2]; /* how each has last failed, or "" */
    struct state_failure state_failure[NODES_MAX];
    struct outside outside;
    bool is_service; /* then `service` decides on roles and on the start */
    struct service service;
    struct first_leader first_leader; /* until it is ready */
    int64_t switchover_until_us;      /* see awaits_switchover(); 0: none was asked for */
    int switchover_attempts;
    bool owes_switchover;
    bool ready;         /* EVENT_READY was emitted */
    bool names_leaders; /* the state command has named a leader at least once */
    bool read_asked;    /* by a command: it does not wait for links to heal */
    int64_t start_us;   /* ready by then, or it is an error; TIME_NEVER */
    int64_t tick_us;    /* the next */
    int64_t paused_ns;  /* since; 0: time passes */
    int64_t zero_us;    /* the time of day at cluster time 0, by the last note; 0: none yet */
    int exec_pipe[2];   /* `ringleader exec` writes a struct member_exec_notice into it */
    char full_volume[NODES_MAX][SOUGHT_BYTES]; /* of the last `disk ... full`, or "" */
    struct system_node node[NODES_MAX];
};

/* Returns the system that contains this ring. */
static struct system *system_of(struct ring *ring) {
    return (struct system *)((char *)ring - offsetof(struct system, host.sim.ring));
}

/* Is there space in this step for the events of one more frame, line or tick?
 * A tick emits most: those of the clients, and a few (8 at most) of its own. */
_Static_assert((int)SERVICE_EVENTS_MAX <= (int)CLIENTS_EVENTS_MAX, "a service emits no more");
static bool has_event_space(const struct system *self) {
    return self->base.step_events + CLIENTS_EVENTS_MAX + 8 <= CLUSTER_STEP_EVENTS;
}

/* Returns the first process of a member, or for CLIENT_OUTSIDE that of the outside client. */
static struct process *process_of(struct system *self, uint8_t id) {
    return id == CLIENT_OUTSIDE ? &self->outside.process : &self->host.node[id].process;
}

/* Sends a request to such a process. */
static void send_line(struct system *self, uint8_t id, const char *line) {
    (void)process_write_line(process_of(self, id), line, strlen(line));
}

/* Adds a note for the user to the trace. */
__attribute__((format(printf, 3, 4))) static void note(struct system *self, enum note_kind kind,
                                                       const char *format, ...) {
    struct text text = text_local(NOTE_BYTES);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    ring_note(&self->host.sim.ring, kind, text.data);
}

/* Returns the clients, with their clock set to the present. */
static struct clients *clients_of(struct system *self) {
    self->clients.now_us = self->host.sim.ring.now_us;
    return &self->clients;
}

/* Notes that a fault has touched so many more things of a node. */
static void count_impact(struct system *self, uint8_t id, enum impact impact, uint64_t count) {
    impact_counter_add(&self->impacts, id, impact, count);
}

/* ---- packets ---------------------------------------------------------------------------- */

/* Are these two leaders read each on its own?  Then no packet passes between them, or a client that
 * looks for the best leader would read the same one from both. */
static bool are_read_apart(const struct system *self, uint8_t a, uint8_t b) {
    return set_has(self->clients.apart, a) && set_has(self->clients.apart, b);
}

/* Hands a member the segment with which a firewall on its link resets a connection. */
static void hand_reset(struct connections *connections, uint8_t to, const uint8_t *frame,
                       size_t length) {
    const struct system *self =
        (struct system *)((char *)connections - offsetof(struct system, connections));
    sandbox_write_frame(to == SANDBOX_OUTSIDE ? self->outside.packets : self->node[to].packets,
                        (struct ethernet_frame){ frame, length });
}

static void reset_connections(struct ring *ring, uint8_t one, uint8_t other) {
    struct system *self = system_of(ring);
    count_impact(self, one, IMPACT_CONNECTIONS_RESET,
                 connections_reset(&self->connections, one, other));
}

/* Applies the rules of `block` to a frame.  No rejection comes back over a link that is cut. */
static bool passes_firewall(struct system *self, uint8_t from, uint8_t to,
                            struct ethernet_frame frame) {
    const struct ring *ring = &self->host.sim.ring;
    const enum firewall_verdict verdict = firewall_judge(&self->firewall, from, to, frame);
    if (verdict != FIREWALL_PASSES && ring->node[to].alive)
        count_impact(self, from, IMPACT_PACKETS_DROPPED, 1);
    if (verdict == FIREWALL_REJECTS && ring_runs(ring, to) &&
        set_has(cuts_mutual(&ring->cuts, from), to))
        connections_reject(&self->connections, from, frame.data, frame.length);
    return verdict == FIREWALL_PASSES;
}

/* Hands the outside client a member's frame, if that is meant for it and gets there. */
static void send_to_outside(struct system *self, uint8_t from, struct ethernet_frame frame) {
    if (!set_has(self->outside.reach.from, from) || !sandbox_is_for(frame.data, SANDBOX_OUTSIDE))
        return;

    if (firewall_judge(&self->firewall, from, CLIENT_OUTSIDE, frame) == FIREWALL_PASSES)
        sandbox_write_frame(self->outside.packets, frame);
    else
        count_impact(self, from, IMPACT_PACKETS_DROPPED, 1);
}

/* The other way round.  A member that is paused gets the frame, too, and its kernel's answers wait
 * until it is resumed. */
static void send_from_outside(struct system *self, uint8_t to, struct ethernet_frame frame) {
    const struct ring *ring = &self->host.sim.ring;
    if (!ring->node[to].alive || !set_has(self->outside.reach.to, to) ||
        !sandbox_is_for(frame.data, to))
        return;

    const enum firewall_verdict verdict =
        firewall_judge(&self->firewall, CLIENT_OUTSIDE, to, frame);
    if (verdict == FIREWALL_PASSES)
        sandbox_write_frame(self->node[to].packets, frame);
    else
        count_impact(self, to, IMPACT_PACKETS_DROPPED, 1);

    if (verdict == FIREWALL_REJECTS && ring_runs(ring, to) && set_has(self->outside.reach.from, to))
        connections_reject(&self->connections, SANDBOX_OUTSIDE, frame.data, frame.length);
}

/* Takes the Ethernet frames that a member has sent, and puts each on the link to its receiver,
 * or on all links if it is not for one node.  Returns true if there may be more. */
static bool send_frames(struct system *self, uint8_t from) {
    uint8_t buffer[SANDBOX_FRAME_BYTES];
    for (int i = 0; i < FRAMES_AT_ONCE && has_event_space(self); i++) {
        struct ethernet_frame frame;
        if (!sandbox_read_frame(self->node[from].packets, buffer, &frame))
            return false;

        if (!connections_pass(&self->connections, from, frame.data, frame.length))
            continue;

        send_to_outside(self, from, frame);
        for (uint8_t to = 0; to < self->nodes; to++) {
            if (to != from && !are_read_apart(self, from, to) && sandbox_is_for(frame.data, to)) {
                struct ring *ring = &self->host.sim.ring;
                if (!passes_firewall(self, from, to, frame))
                    continue;

                /* Only a few frames become events.  The others travel `unreported`, as do the last
                 * ones of a node that has crashed. */
                struct packet_summary summary = { .term = TERM_NONE };
                const bool reported =
                    ring->node[from].alive && traffic_packet(&self->traffic, ring->now_us, from, to,
                                                             frame.data, frame.length, &summary);
                const struct message message = { .from = from, .term = summary.term };
                struct body body = {
                    .ethernet_frame = frame.data,
                    .length = frame.length,
                    .unreported = !reported,
                    .detail = summary.detail,
                    .routine = summary.routine,
                    .packets = summary.packets,
                    .bytes = summary.bytes < UINT32_MAX ? (uint32_t)summary.bytes : UINT32_MAX,
                };
                memcpy(body.type, summary.name, sizeof body.type);
                if (ring->node[to].alive && !cuts_reach(&ring->cuts, from, to))
                    count_impact(self, from, IMPACT_PACKETS_DROPPED, 1);
                (void)ring_send(ring, to, &message, &body);
            }
        }
    }

    return true;
}

/* Hands a frame that has arrived to a member. */
static void deliver(struct ring *ring, uint8_t id, const struct frame *frame) {
    const struct body *body = frame->body;
    sandbox_write_frame(system_of(ring)->node[id].packets,
                        (struct ethernet_frame){ body->ethernet_frame, body->length });
}

/* Takes the carrier from an interface that is unplugged, or gives it back. */
static void follow_cable(struct system *self, uint8_t id) {
    struct system_node *node = &self->node[id];
    const bool is_unplugged = set_has(self->host.sim.ring.cuts.unplugged, id);
    if (!self->host.sim.ring.node[id].alive || node->lacks_carrier == is_unplugged)
        return;

    node->lacks_carrier = is_unplugged;
    if (!sandbox_set_carrier(node->packets, !is_unplugged))
        host_error(&self->host, id,
                   text_temp("%s's carrier cannot be changed: %s", node_name(id), strerror(errno)));
    else if (is_unplugged)
        count_impact(self, id, IMPACT_CARRIERS_LOST, 1);
}

static void follow_cables(struct system *self) {
    for (uint8_t id = 0; id < self->nodes; id++)
        follow_cable(self, id);
}

/* Takes down the interfaces that a command with `ifdown` names, and brings those up again that are
 * no longer unplugged. */
static void follow_interfaces(struct system *self, const struct command *command) {
    const struct ring *ring = &self->host.sim.ring;
    const bool takes_down = command->kind == COMMAND_UNPLUG && command->is_ifdown;

    for (uint8_t id = 0; id < self->nodes; id++) {
        struct system_node *node = &self->node[id];
        const bool is_down = set_has(ring->cuts.unplugged, id) &&
                             (node->is_ifdown || (takes_down && set_has(command->who, id)));
        if (!ring->node[id].alive || is_down == node->is_ifdown)
            continue;

        node->is_ifdown = is_down;
        if (!sandbox_set_interface(node->packets, id, self->nodes, !is_down))
            host_error(
                &self->host, id,
                text_temp("%s's interface cannot be changed: %s", node_name(id), strerror(errno)));
    }
}

/* ---- lines from members---------------------------------------------------------------- */

/* Returns the node that a word names, by name or address, or NODE_NONE.  A port is cut off the
 * word. */
static uint8_t find_node(const struct system *self, char *word) {
    word[strcspn(word, ":")] = '\0';
    for (uint8_t id = 0; id < self->nodes; id++) {
        if (strcasecmp(word, node_name(id)) == 0 || text_equal(word, sandbox_address(id).data))
            return id;
    }

    return NODE_NONE;
}

/* Returns the nodes that run and have this role, or any role if it is NULL. */
static struct node_set with_role(const struct system *self, const char *role) {
    struct node_set set = SET_EMPTY;
    for (uint8_t id = 0; id < self->nodes; id++) {
        const bool has = role == NULL || text_equal(self->host.node[id].reported.role, role);
        if (has && ring_runs(&self->host.sim.ring, id))
            set = set_with(set, id);
    }

    return set;
}

static bool has_many_leaders(const struct system *self) {
    return programs_have_many_leaders(&self->host.header.programs);
}

/* Returns the running nodes that lead.  Of many primaries, one stands for those that it reaches. */
static struct node_set distinct_leaders(const struct system *self) {
    const struct node_set leaders = with_role(self, "leader");
    if (!has_many_leaders(self))
        return leaders;

    const struct sides sides =
        leaders_sides(&self->host.sim.ring.cuts, &self->host.header.programs.kinds,
                      with_role(self, NULL), leaders);
    return leaders_of_sides(&sides, leaders);
}

/* Returns the nodes on which a client runs, if the system has clients. */
static struct node_set with_client(const struct system *self) {
    return kinds_with_client(&self->host.header.programs.kinds, self->nodes);
}

/* Notes who leads a cluster that has not started yet. */
static void follow_first_leader(struct system *self) {
    const struct node_set leaders = with_role(self, "leader");
    if (has_many_leaders(self)) {
        /* Primaries that join the first one do not end its time. */
        const uint8_t first = self->first_leader.node;
        first_leader_see(&self->first_leader, set_has(leaders, first) ? first : set_first(leaders),
                         TERM_NONE, self->host.sim.ring.now_us);
        return;
    }

    const uint8_t leader = set_count(leaders) == 1 ? set_first(leaders) : NODE_NONE;
    const uint32_t term = leader != NODE_NONE ? self->host.node[leader].reported.term : TERM_NONE;
    first_leader_see(&self->first_leader, leader, term, self->host.sim.ring.now_us);
}

/* Cuts a last word such as "voters=A,B,C" off a line of a member's state command, and returns the
 * nodes that it names.  Without that word, or if it names a stranger, there are none. */
static struct node_set cut_voters(struct system *self, uint8_t id, char *line) {
    static const char key[] = " voters=";
    struct node_set voters = SET_EMPTY;
    char *word = strstr(line, key), *rest = NULL;
    if (word == NULL)
        return SET_EMPTY;

    *word = '\0';
    for (char *name = strtok_r(word + strlen(key), ", \r", &rest); name != NULL;
         name = strtok_r(NULL, ", \r", &rest)) {
        const uint8_t node = find_node(self, name);
        if (node == NODE_NONE) {
            host_report_mistake(&self->host, id, MISTAKE_FIELD,
                                "'s state names the voter `%.40s`, which is no node; expected ROLE "
                                "[TERM [LEADER]] voters=A,B,C",
                                name);
            return SET_EMPTY;
        }

        voters = set_with(voters, node);
    }

    return voters;
}

/* Takes in a line of a member's state command: "ROLE [TERM [LEADER]] [voters=A,B,C]".  A member
 * that is starting stays so while its state is unknown.  When one begins or ceases to lead or to
 * start, the clients are to read their numbers back. */
static void on_state(struct system *self, uint8_t id, const char *whole_line) {
    struct host_node *node = &self->host.node[id];
    /* What held before this line: it was the leader, and it was past "starting". */
    const bool led = reported_leads(&node->reported),
               started = !text_equal(node->reported.role, starting);
    struct parsed_line state = { .fields = STATE_HAS_ROLE };
    char role[64] = "", term[24] = "", leader[24] = "";
    uint64_t number;
    char line[300];
    text_copy(line, sizeof line, whole_line);
    state.view.voters = cut_voters(self, id, line);

    const int words = sscanf(line, "%63s %23s %23s", role, term, leader);
    if (words < 1 || (!started && text_equal(role, unknown)))
        return;

    const bool leads = strcasecmp(role, "leader") == 0 || strcasecmp(role, "master") == 0 ||
                       strcasecmp(role, "primary") == 0;
    text_copy(state.role, sizeof state.role, leads ? "leader" : role);
    if (self->is_service && set_has(self->service.store, id)) {
        /* A store's own terms and votes have nothing to do with who holds the lock. */
        state.view.voters = SET_EMPTY;
        text_copy(state.role, sizeof state.role, service_store_role(&self->service, role, leads));
        host_state(&self->host, id, &state);
        return;
    }

    /* The term is optional.  Our terms use the numbers from TERM_NAMED (2^31) on to pack a
     * number with a node's name, so a plain number that large is left out. */
    if (text_parse_uint(term, strlen(term), &number) && number < TERM_NAMED) {
        state.fields |= STATE_HAS_TERM;
        state.term = (uint32_t)number;
    }

    /* Once any member's line has had a LEADER, a line without one means "follows nobody".  So
     * does that of a member that cannot answer.  Otherwise the state command just does not tell.
     * host_state() reads node->names_leader for `names_no_leader` in ROLE events, which says
     * that this node does not tell whom it follows.  It only ever sets the flag, so we assign it
     * here: it must be cleared again when "starting" is over. */
    self->names_leaders |= words == 3;
    node->names_leader =
        self->names_leaders || text_equal(role, starting) || text_equal(role, unknown);
    if (node->names_leader)
        state.fields |= STATE_HAS_LEADER;

    /* A member that cannot answer has not changed its mind about the voters. */
    if (!text_equal(role, starting) && !text_equal(role, unknown))
        state.fields |= STATE_HAS_VOTERS;

    state.leader = find_node(self, leader);
    host_state(&self->host, id, &state);
    if (!self->ready)
        follow_first_leader(self);

    /* Read back if it has gained or lost the lead, or has entered or left "starting": `started`
     * is "was not starting", so it equals "is starting now" exactly on such a change. */
    if (self->ready && set_is_empty(self->clients.apart) &&
        (leads != led || started == text_equal(role, starting)))
        clients_want_read(clients_of(self));
}

/* Handles a line that the outside client can send, too: the answer to a write or a lookup, or a
 * complaint.  Returns false for any other. */
static bool on_client_line(struct system *self, uint8_t client, const char *line) {
    char answer[24] = "", node[24] = "";
    (void)sscanf(line, "%*s %23s %23s", answer, node);

    if (text_starts(line, "wrote ")) {
        /* "wrote yes [LEADER]" is an acknowledged write; LEADER is the node that took it. */
        clients_wrote(clients_of(self), client, text_equal(answer, "yes"), find_node(self, node));
        if (text_equal(answer, "yes"))
            self->complaint[client][0] = '\0';
    } else if (text_starts(line, "looked-up ")) {
        const enum lookup_answer said = text_equal(answer, "found")     ? LOOKUP_FOUND
                                        : text_equal(answer, "missing") ? LOOKUP_MISSING
                                                                        : LOOKUP_UNKNOWN;
        clients_looked_up(clients_of(self), client, said, find_node(self, node));
    } else if (text_starts(line, "complaint ")) {
        text_copy(self->complaint[client], sizeof self->complaint[client],
                  line + strlen("complaint "));
    } else {
        return false;
    }

    return true;
}

/* Handles a line from a member: its state, the answer to a write, a number that a read has
 * found, the end of a read, or a note, warning or error for the user. */
static void on_line(struct system *self, uint8_t id, const char *line) {
    const char *rest = line + strcspn(line, " ");
    struct text text = text_local(EVENT_TEXT_BYTES);
    char first[24] = "", second[24] = "";
    uint64_t number;
    if (state_failure_take_line(&self->state_failure[id], line))
        return;
    if (self->is_service && service_take_line(&self->service, id, line))
        return;
    if (actions_take_line(&self->actions, id, line))
        return;
    if (fencing_take_line(&self->fencing, id, line))
        return;
    if (impact_counter_take_line(&self->impacts, id, line))
        return;

    if (on_client_line(self, id, line))
        return;

    (void)sscanf(rest, "%23s %23s", first, second);

    if (text_starts(line, "state ")) {
        on_state(self, id, actions_delay_start(&self->actions) ? starting : rest);
    } else if (text_starts(line, "read ")) {
        /* "read whole" ends a read that had no error.  Once a client has printed something that
         * is not a number (a mistake), its reads do not count. */
        clients_read(clients_of(self), id,
                     text_equal(first, "whole") && self->host.node[id].mistakes == 0);
    } else if (!text_starts(line, "found ")) {
        /* Any other line is an error. */
        text_addf(&text, "%s%s", node_name(id), rest);
        if (text_starts(line, "note "))
            note(self, NOTE_REMARK, "%s", text.data);
        else if (text_starts(line, "warning "))
            note(self, NOTE_WARNING, "%s", text.data);
        else
            host_error(&self->host, id, text.data);
    } else if (second[0] == '\0' && text_parse_uint(first, strlen(first), &number)) {
        /* "found NUMBER" passes on a line of a client's read.  A blank one is ignored. */
        clients_found(clients_of(self), id, number);
    } else if (first[0] != '\0') {
        host_report_mistake(&self->host, id, MISTAKE_LINE,
                            "'s client reads `%.60s`; expected one number a line", rest + 1);
    }
}

/* Is there anything to be taken from this member now?  A copy of a service that is paused has to
 * hand over what it printed just before. */
static bool is_heard(const struct system *self, uint8_t id) {
    const struct ring *ring = &self->host.sim.ring;
    return ring_runs(ring, id) || (ring->node[id].alive && set_has(self->service.copies, id));
}

/* Ends the run, unless `err` is ERR_NONE or it has ended already. */
static void break_off(struct system *self, enum err err, const struct err_info *info) {
    if (err == ERR_NONE || self->base.broken)
        return;

    self->base.failure = err;
    self->base.failure_info = *info;
    self->base.broken = true;
}

/* Describes the end of a start command that is the fault of the command line, and not of the
 * system under test: a store has not come up, or a system's file has refused its options.  Returns
 * false if this end is neither. */
static bool describe_refused_start(const struct system *self, uint8_t id, struct err_info *info) {
    const struct process *process = &self->host.node[id].process;
    const int status = process_shell_status(process->status);
    const bool is_store = set_has(self->service.store, id);
    const bool is_refusal = set_is_empty(self->service.store) &&
                            !self->config.is_users[JOB_START] && status > 0 &&
                            status < SHELL_SIGNAL;
    if (self->ready || (!is_store && !is_refusal))
        return false;

    struct text text = text_in(info->text, sizeof info->text);
    if (is_store)
        text_addf(&text, "the store on %s did not start: it ended with ", node_name(id));
    else
        text_addf(&text, "the cluster cannot start: %s ended with ", node_name(id));
    process_describe_exit(process, &text);
    return true;
}

/* Takes a member's frames and lines, and ends its life if it has exited.  Returns true if there
 * may be more. */
static bool receive(struct system *self, uint8_t id) {
    struct host *host = &self->host;

    /* The last frames of a member go out before its exit is noticed: if its process has ended
     * and frames may be left, come back for them first. */
    if (ring_runs(&host->sim.ring, id) && send_frames(self, id) && host->node[id].process.pid == 0)
        return true;

    for (int i = 0;; i++) {
        struct text text = text_local(300);
        const char *line;
        size_t length;
        if (i == LINES_AT_ONCE || !has_event_space(self) || !service_has_space(&self->service))
            return true;

        /* PROCESS_ENDED comes only after all its lines were taken. */
        const enum process_read got = process_read_line(&host->node[id].process, &line, &length);
        if (got == PROCESS_ENDED)
            break;
        if (got != PROCESS_LINE)
            return false;

        text_add_n(&text, line, length);
        on_line(self, id, text.data);
    }

    /* It has exited.  That is no error after a `shutdown`, or while its disk fails or is full: a
     * careful database exits when it cannot write. */
    const bool is_full = self->node[id].disk_us == DISK_FULL;
    const bool no_disk = is_full || self->node[id].disk_us == DISK_FAILS;
    if (no_disk)
        note(self, NOTE_REMARK, "%s exited while its disk was %s", node_name(id),
             is_full ? "full" : "failing");
    if (no_disk || self->node[id].stopping) {
        host_kill(host, id);
        return false;
    }

    struct err_info info;
    if (describe_refused_start(self, id, &info)) {
        break_off(self, ERR_USAGE, &info);
        return false;
    }

    /* A start command that succeeds this early has probably put the service in the background. */
    if (!self->ready && host->node[id].process.status == 0)
        note(self, NOTE_WARNING, "a start command must stay in the foreground");
    /* With NULL, the error says how the process itself has ended. */
    host_ended(host, id, NULL);
    return false;
}

/* ---- the outside client ----------------------------------------------------------------- */

static void follow_links(struct ring *ring, const struct command *command) {
    struct system *self = system_of(ring);
    const enum rules_change change = packet_rules_command(&self->firewall.rules, command);
    if (change == RULES_FULL)
        host_error(&self->host, NODE_NONE,
                   text_temp("at most %d different rules can be in force", PACKET_RULES_MAX));
    if (change == RULES_UNCHANGED && command->kind == COMMAND_UNBLOCK)
        note(self, NOTE_WARNING, "`unblock` found no rule with these words on %s",
             short_names(command->who).data);

    follow_interfaces(self, command);
    outside_follow(&self->outside, &ring->cuts, command, set_first(with_role(self, "leader")));
}

/* Hands some of its frames to the members.  Returns true if there may be more. */
static bool send_outside_frames(struct system *self) {
    uint8_t buffer[SANDBOX_FRAME_BYTES];
    for (int i = 0; i < FRAMES_AT_ONCE; i++) {
        struct ethernet_frame frame;
        if (!sandbox_read_frame(self->outside.packets, buffer, &frame))
            return false;

        for (uint8_t to = 0; to < self->nodes; to++)
            send_from_outside(self, to, frame);
    }

    return true;
}

/* Takes its frames and lines.  Returns true if there may be more. */
static bool receive_outside(struct system *self) {
    struct process *process = &self->outside.process;
    const bool has_frames = send_outside_frames(self);
    while (has_event_space(self)) {
        struct text text = text_local(300);
        struct err_info info;
        const char *line;
        size_t length;
        const enum process_read got = process_read_line(process, &line, &length);
        if (got == PROCESS_ENDED)
            break_off(self, err_describe(&info, ERR_NO_SANDBOX, "the outside client has ended"),
                      &info);
        if (got != PROCESS_LINE)
            return has_frames;

        text_add_n(&text, line, length);
        (void)on_client_line(self, CLIENT_OUTSIDE, text.data);
    }

    return true;
}

/* ---- ten times a second ----------------------------------------------------------------- */

/* Adds the last line of a member's log to a message, if there is one. */
static void add_log(const struct system *self, uint8_t id, struct text *out) {
    struct text words = text_local(EVENT_TEXT_BYTES);
    process_last_stderr(&self->host.node[id].process, &words);
    if (words.length > 0)
        text_addf(out, "; %s's log ends: %s", node_name(id), words.data);
}

/* Returns when the newest acknowledged write was asked for, or 0.  Until the cluster has started,
 * only those of the outside client count, if there is one. */
static int64_t newest_write_us(const struct system *self) {
    const size_t number = self->clients.client[CLIENT_OUTSIDE].acknowledged;
    if (self->ready || !self->host.header.has_outside_client)
        return self->clients.newest_us;
    return number != 0 ? self->clients.written[number - 1].asked_us : 0;
}

/* Do writes succeed, if there are clients?  One that was asked for in the last 3 s shows it. */
static bool writes_succeed(const struct system *self) {
    const int64_t newest_us = newest_write_us(self);
    return !self->host.header.has_clients ||
           (newest_us > 0 && self->host.sim.ring.now_us - newest_us < 3 * US_PER_S);
}

/* Returns the running members that are starting, or whose role is unknown. */
static struct node_set without_role(const struct system *self) {
    return set_or(with_role(self, starting), with_role(self, unknown));
}

/* Has the cluster a leader that has lasted, and has every running member a role? */
static bool has_formed(const struct system *self) {
    return set_is_empty(without_role(self)) &&
           first_leader_has_lasted(&self->first_leader, self->host.sim.ring.now_us);
}

/* Returns the first client that has failed in a way that it can name, or NODE_NONE.  Once a
 * member's client has been served, only the outside one can hold up the start. */
static uint8_t complainer(const struct system *self) {
    const bool only_outside = self->host.header.has_outside_client && self->clients.newest_us != 0;
    for (uint8_t id = only_outside ? CLIENT_OUTSIDE : 0; id < CLIENTS_MAX; id++) {
        if (self->complaint[id][0] != '\0')
            return id;
    }

    return NODE_NONE;
}

/* Adds "A is WORDS" or "A and B are WORDS" after `before`.  Returns false, and adds nothing, if the
 * set is empty. */
static bool add_members(const char *before, struct node_set who, const char *words,
                        struct text *out) {
    if (!set_is_empty(who))
        text_addf(out, "%s%s %s %s", before, short_names(who).data,
                  set_count(who) == 1 ? "is" : "are", words);
    return !set_is_empty(who);
}

/* Adds that no node leads, or that several do.  Returns false, and adds nothing, if one leads. */
static bool add_lack_of_leader(const struct system *self, struct text *out) {
    const struct node_set leaders = distinct_leaders(self);
    if (set_is_empty(leaders))
        text_add(out, "no node leads");
    else if (set_count(leaders) > 1)
        text_addf(out, "%s claim to lead%s", short_names(leaders).data,
                  has_many_leaders(self) ? ", and do not reach each other" : "");
    return set_count(leaders) != 1;
}

/* Returns the first member without a role of whose `state` command this holds, or NODE_NONE. */
static uint8_t first_failing(const struct system *self,
                             bool (*holds)(const struct state_failure *failure)) {
    for (uint8_t id = 0; id < self->nodes; id++) {
        if (set_has(without_role(self), id) && holds(&self->state_failure[id]))
            return id;
    }

    return NODE_NONE;
}

/* Is the start held up by a `state` command that is broken? */
static bool state_crashes(const struct system *self) {
    return !actions_delay_start(&self->actions) &&
           first_failing(self, state_failure_is_crash) != NODE_NONE;
}

/* Adds the first reason why the cluster does not count as started.  Returns the member whose log
 * may say more, or NODE_NONE. */
static uint8_t describe_start(const struct system *self, struct text *out) {
    const struct first_leader *first = &self->first_leader;
    if (actions_delay_start(&self->actions))
        return actions_describe_start(&self->actions, out);

    const bool some_start = add_members("", with_role(self, starting), "still `starting`", out);
    add_members(some_start ? ", and " : "", with_role(self, unknown), "not answering `state`", out);

    const uint8_t failing =
        first_failing(self, state_crashes(self) ? state_failure_is_crash : state_failure_repeats);
    if (failing != NODE_NONE)
        text_addf(out, "; %s's `state` %s", node_name(failing), self->state_failure[failing].how);
    if (state_crashes(self))
        return NODE_NONE;
    if (!set_is_empty(without_role(self)))
        return set_first(without_role(self));

    if (self->owes_switchover && self->switchover_until_us != 0) {
        text_add(out, "the switchover that moves its first leader has not ended");
        return NODE_NONE;
    }

    if (has_formed(self) && self->host.header.has_outside_client && self->clients.newest_us != 0) {
        text_add(out, "the outside client cannot write (--outside-client no runs without)");
        if (complainer(self) != NODE_NONE)
            text_addf(out, "; it %s", self->complaint[CLIENT_OUTSIDE]);
        return NODE_NONE;
    }

    if (has_formed(self) && complainer(self) != NODE_NONE) {
        text_addf(out, "no write succeeds (--client none runs without); %s %s",
                  client_name(complainer(self)).data, self->complaint[complainer(self)]);
        return NODE_NONE;
    }

    if (has_formed(self)) {
        text_add(out, "no client answers a write with `yes` (--client none runs without)");
    } else if (first_leader_flaps(first)) {
        text_addf(out, "its leader keeps changing (%d times so far; one must last %s)",
                  first->ended, short_seconds(first->needs_us).data);
    } else if (!add_lack_of_leader(self, out)) {
        text_addf(out, "%s leads, and must last %s", node_name(first->node),
                  short_seconds(first->needs_us).data);
    } else if (self->base.begun && set_is_empty(with_role(self, "leader"))) {
        for (uint8_t id = 0; id < self->nodes; id++)
            text_addf(out, "%s%s %s", id > 0 ? ", " : " (", node_name(id),
                      self->host.node[id].reported.role);
        text_add_char(out, ')');
    }

    return 0;
}

/* Moves the leadership away from the first member, if the header asks for that.  Returns true until
 * it is done, or has failed.  The clients begin only afterwards, so that it costs no write. */
static bool awaits_switchover(struct system *self) {
    const struct ring *ring = &self->host.sim.ring;
    const struct kinds *kinds = &self->host.header.programs.kinds;
    const uint8_t first = set_first(set_minus(set_all(self->nodes), kinds_non_members(kinds)));
    const int64_t failover_us = ring->config.timers.vote_timeout_us;
    if (!self->owes_switchover)
        return false;

    if (self->actions.node[first].running[0] != '\0' || !has_formed(self))
        return true;

    const bool still_leads = self->first_leader.node == first;
    if (still_leads && ring->now_us < self->switchover_until_us)
        return true;

    if (still_leads && self->switchover_attempts < SWITCHOVER_ATTEMPTS_MAX) {
        const struct command resign = command_for(COMMAND_RESIGN, set_of(first));
        actions_command(&self->actions, first, &resign);
        first_leader_init(&self->first_leader, failover_us);
        self->switchover_attempts++;
        self->switchover_until_us = ring->now_us + 2 * failover_us;
        self->start_us = time_plus(self->start_us, self->switchover_until_us);
        return true;
    }

    if (still_leads)
        note(self, NOTE_WARNING, "%s was to hand over before the fault, but still leads",
             node_name(first));
    self->owes_switchover = false;
    return false;
}

/* Emits READY once the cluster has started: it has formed, and writes succeed.  If that has not
 * come by self->start_us, it reports an error, once. */
static void check_ready(struct system *self) {
    struct ring *ring = &self->host.sim.ring;
    struct text text = text_local(EVENT_TEXT_BYTES);
    follow_first_leader(self);
    self->ready = !awaits_switchover(self) && has_formed(self) && writes_succeed(self);
    if (self->ready)
        ring_emit_node(ring, EVENT_READY, NODE_NONE);
    if (self->ready || ring->now_us < self->start_us)
        return;

    text_addf(&text, "the cluster has not started within %s: ", short_seconds(self->start_us).data);
    const uint8_t suspect = describe_start(self, &text);
    if (suspect != NODE_NONE)
        add_log(self, suspect, &text);

    if (!state_crashes(self))
        host_missed_limit(&self->host, ring->now_us);
    host_error(&self->host, NODE_NONE, text.data);
    self->start_us = TIME_NEVER;
}

/* Lets a service do what is due.  If it cannot be judged, that ends the run. */
static void tick_service(struct system *self) {
    struct err_info info;
    self->service.is_disturbed = self->start_us == TIME_NEVER;
    break_off(self, service_tick(&self->service, &info), &info);
    self->ready = self->service.is_ready;
    if (self->service.copy[0].is_wanted || self->host.sim.ring.now_us < self->start_us)
        return;

    struct text text = text_in(info.text, sizeof info.text);
    text_addf(&text, "the store has not started within %s (--patience)",
              short_seconds(self->start_us).data);
    add_log(self, set_first(self->service.store), &text);
    break_off(self, ERR_USAGE, &info);
}

/* Returns the running nodes that have a vote, as far as the leader and the roles tell. */
static struct node_set running_voters(const struct system *self, uint8_t leader) {
    struct voters voters;
    const struct node_set view = self->host.node[leader].reported.view.voters;
    voters_init(&voters, self->nodes,
                set_is_empty(view) ? self->host.header.programs.voters : view);
    voters_take_kinds(&voters, &self->host.header.programs.kinds);
    for (uint8_t id = 0; id < self->nodes; id++)
        voters_take_role(&voters, id, self->host.node[id].reported.role);

    return set_and(voters_now(&voters), with_role(self, NULL));
}

/* Returns the nodes whose clients may read back now, or none.  Reading needs a single leader
 * that most running voters reach, and no cut links or blocked ports unless the user has asked for
 * it.  It waits a while for a member that is starting, which may yet turn out to be a second
 * leader. */
static struct node_set readers(const struct system *self) {
    const struct ring *ring = &self->host.sim.ring;
    const struct node_set leaders = distinct_leaders(self), running = with_role(self, NULL);
    const struct node_set late = with_role(self, starting);
    const int64_t waited_us = ring->now_us - self->clients.wanted_us;
    const bool needs_heal = cuts_any(&ring->cuts) || self->firewall.rules.count > 0;
    if (set_count(leaders) != 1 || (needs_heal && !self->read_asked) ||
        (!set_is_empty(late) && waited_us < RETURN_FAILOVERS * ring->config.timers.vote_timeout_us))
        return SET_EMPTY;

    /* `near` has the leader and the running nodes whose links with it work both ways. */
    const struct node_set near = set_and(running, cuts_mutual(&ring->cuts, set_first(leaders)));
    const struct node_set voters = running_voters(self, set_first(leaders));
    if (!set_is_empty(voters) && 2 * set_count(set_and(near, voters)) <= set_count(voters))
        return SET_EMPTY;

    /* One of many primaries that has lost that role may refuse to be read. */
    const struct node_set able = set_and(near, with_client(self));
    if (has_many_leaders(self))
        return set_and(able, with_role(self, "leader"));

    /* With these roles, the server beside a client may have nothing to read from. */
    static const char *const idle_roles[] = { ROLE_NAME_EXITED, "stopped", "spare",
                                              "removed",        "learner", "observer" };
    struct node_set idle = without_role(self);
    for (size_t i = 0; i < COUNT_OF(idle_roles); i++)
        idle = set_or(idle, with_role(self, idle_roles[i]));
    return set_minus(able, idle);
}

/* Logs use the time of day, the trace uses cluster time, which can pause.  A note relates the two
 * at the start and whenever they have drifted apart. */
static void note_time_of_day(struct system *self) {
    enum { SLIP_US = 100000 };
    struct text date = text_local(32), time = text_local(32);
    const int64_t day_us = sys_day_us(),
                  moved_us = day_us - self->host.sim.ring.now_us - self->zero_us;
    /* Without a folder for the logs they are not kept, and need no note. */
    if (self->host.header.log_folder[0] == '\0' || llabs(moved_us) < SLIP_US)
        return;

    self->zero_us += moved_us;
    calendar_add_date(&date, day_us, DATE_WITH_YEAR);
    calendar_add_time(&time, day_us, 3);
    note(self, NOTE_REMARK, "the time is %sT%sZ", date.data, time.data);
}

/* Lets the actions do what is due.  If a step that runs once has failed, that ends the run. */
static void tick_actions(struct system *self) {
    actions_tick(&self->actions);
    if (self->actions.failure.text[0] != '\0')
        break_off(self, ERR_USAGE, &self->actions.failure);
    if (self->actions.has_acted && !self->owes_switchover)
        clients_want_read(clients_of(self));
    self->actions.has_acted = false;
}

/* Asks a client for its next write and its next lookup, as far as they are due.  Reads promise
 * nothing before the cluster has started. */
static void drive_client(struct system *self, uint8_t client) {
    const size_t to_write = clients_next_write(&self->clients, client);
    if (to_write != 0)
        send_line(self, client, text_temp("write %zu", to_write));
    if (!self->ready || !self->host.header.has_lookups)
        return;

    const size_t to_look_up = clients_next_lookup(&self->clients, client);
    if (to_look_up != 0)
        send_line(self, client, text_temp("lookup %zu", to_look_up));
}

/* Does what is due ten times a second: reports on the clients, checks whether the cluster has
 * started, and asks the members for their next writes and reads. */
static void tick(struct system *self) {
    struct ring *ring = &self->host.sim.ring;
    struct clients *clients = clients_of(self);
    note_time_of_day(self);
    tick_actions(self);
    /* This emits the clients' events, and returns those whose reads it has just given up on. */
    const struct node_set failed = clients_report(clients);

    if (!set_is_empty(failed)) {
        struct text log = text_local(NOTE_BYTES);
        add_log(self, set_first(failed), &log);
        note(self, NOTE_WARNING, "reading back through %s failed, or found no recent write%s",
             short_set(failed).data, log.data);
    }

    /* The user's request lapses once no reading is wanted any more. */
    self->read_asked &= clients->wanted_us != 0;
    const bool was_ready = self->ready;
    if (self->is_service)
        tick_service(self);
    else if (!self->ready)
        check_ready(self);
    if (self->ready && !was_ready)
        log_scanner_start(&self->logs);

    self->tick_us = clients_next_tick_us(ring->now_us, self->ready);
    const bool ends_second = self->tick_us % US_PER_S < WRITE_EVERY_US;

    /* Of those that may read, these are the clients that are to begin now. */
    const struct node_set reads =
        self->is_service ? SET_EMPTY
                         : clients_next_reads(clients, readers(self), with_role(self, "leader"));

    /* Clients write once no member is starting, and always after READY: while a cluster forms,
     * nothing is promised.  The tick of READY itself is left to a fault at time 0. */
    const bool writes = self->host.header.has_clients && !self->owes_switchover &&
                        (self->ready ? was_ready : set_is_empty(with_role(self, starting)));

    for (uint8_t id = 0; id < self->nodes; id++) {
        if (!ring_runs(ring, id))
            continue;

        if (writes && set_has(with_client(self), id))
            drive_client(self, id);
        if (set_has(reads, id))
            send_line(self, id, "read");

        /* A closed stdout cannot be watched, so its exit is looked for at each tick.  Once a
         * second, a log that has grown huge is emptied. */
        self->node[id].more |= self->host.node[id].process.out < 0;
        if (ends_second && process_trim_log(&self->host.node[id].process))
            log_scanner_trimmed(&self->logs, id);
    }

    if (!self->host.header.has_outside_client)
        return;

    if (writes)
        drive_client(self, CLIENT_OUTSIDE);
    self->outside.more |= self->outside.process.out < 0;
    if (ends_second)
        process_trim_log(&self->outside.process);
}

/* ---- the thread ------------------------------------------------------------------------- */

/* Freezes the members that are paused, or all while the clock is stopped, and thaws the others. */
static void freeze(struct ring *ring) {
    struct system *self = system_of(ring);
    /* The pacer is also paused before time begins, which must not freeze the members.  paused_ns
     * lets work() tell afterwards how long the pause was. */
    const bool paused = self->base.begun && self->base.pacer.paused;
    if (paused && self->paused_ns == 0)
        self->paused_ns = sys_real_ns();

    for (uint8_t id = 0; id < self->nodes; id++) {
        const bool frozen = paused || ring->node[id].paused;
        if (!ring->node[id].alive || frozen == self->node[id].frozen)
            continue;
        self->node[id].frozen = frozen;
        send_line(self, id, frozen ? "freeze" : "thaw");
    }

    if (self->host.header.has_outside_client && paused != self->outside.frozen)
        send_line(self, CLIENT_OUTSIDE, paused ? "freeze" : "thaw");
    self->outside.frozen = paused;
}

/* Emits an event for each command that `ringleader exec` has begun.  It may do as much harm as a
 * fault, so the clients read their numbers back afterwards. */
static void receive_execs(struct system *self) {
    struct ring *ring = &self->host.sim.ring;
    struct member_exec_notice notice;

    while (has_event_space(self) &&
           read(self->exec_pipe[0], &notice, sizeof notice) == (ssize_t)sizeof notice) {
        if (notice.node >= self->nodes)
            continue;

        struct event event;
        make_event(&event, ring->now_us, EVENT_EXEC, notice.node);
        notice.command_line[sizeof notice.command_line - 1] = '\0';
        text_copy(event.command_line, sizeof event.command_line, notice.command_line);
        ring_emit(ring, &event);
        clients_want_read(clients_of(self));
    }
}

/* Notes what the `reset` commands since the last round have found.  Those of one statement come
 * in one step, so they share a note. */
static void note_resets(struct system *self) {
    if (!self->connections.has_news)
        return;

    const struct command news = connections_take_news(&self->connections);
    ring_command(&self->host.sim.ring, &news);
}

/* Does all that is due: the tick, frames that arrive, and what the members have sent.  Returns
 * how long to wait for the next round, in nanoseconds. */
static int64_t work(struct system *self) {
    struct cluster *cluster = &self->base;
    struct sim *sim = &self->host.sim;
    bool more = false;
    freeze(&sim->ring);
    if (cluster->pacer.paused)
        return 1000 * WRITE_EVERY_US;
    /* The factors of 1000 here turn microseconds into nanoseconds.  A pause of over a second is
     * noted. */
    if (self->paused_ns != 0 && sys_real_ns() - self->paused_ns > 1000 * US_PER_S)
        note(self, NOTE_REMARK,
             "the nodes' own clocks kept running meanwhile, so timeouts may have expired");

    self->paused_ns = 0;
    receive_execs(self);
    note_resets(self);
    const int64_t search_us = log_scanner_work(&self->logs);
    if (sim->ring.now_us >= self->tick_us)
        tick(self);
    while (sim_next_us(sim) <= sim->ring.now_us && has_event_space(self))
        (void)sim_step(sim, sim->ring.now_us, &cluster->sink);

    for (uint8_t id = 0; id < self->nodes; id++) {
        if (!is_heard(self, id) || !self->node[id].more)
            continue;
        self->node[id].more = receive(self, id);
        more |= self->node[id].more;
        cluster->broken |= self->host.node[id].process.no_memory;
    }

    if (fencing_is_due(&self->fencing))
        cluster_call_owner(cluster);

    if (self->outside.more)
        self->outside.more = receive_outside(self);
    more |= self->outside.more;

    while (self->is_service && has_event_space(self) && service_emit_line(&self->service))
        continue;
    while (has_event_space(self) && impact_counter_emit(&self->impacts, &sim->ring))
        continue;

    cluster->broken |=
        self->host.no_memory || self->clients.no_memory || self->connections.no_memory;
    /* Wake up at the pacer's limit, too, so that the members are frozen when it pauses. */
    const int64_t next_us = time_min(time_min(sim_next_us(sim), self->tick_us),
                                     time_min(search_us, cluster->pacer.limit_us));
    return more || next_us < sim->ring.now_us ? 0 : 1000 * (next_us - sim->ring.now_us);
}

/* Does one round of the cluster's thread, and watches two descriptors for each member: its
 * packets and its lines.  They follow the task's own in task->fds.  Returns how long to wait, in
 * nanoseconds. */
static int64_t run(struct task *task) {
    struct system *self = (struct system *)task->cluster;
    /* fds[0] is the pipe that wakes the task.  The rest are the results of the last sleep, in
     * the order of the task_watch() calls below; -1 keeps a place and is ignored by poll(). */
    for (int i = 0; i < 2 * self->nodes; i++)
        self->node[i / 2].more |= task->fds[1 + i].revents != 0;
    const struct pollfd *of_outside = &task->fds[1 + 2 * self->nodes];
    self->outside.more |= of_outside[0].revents != 0 || of_outside[1].revents != 0;
    const int64_t wait_ns = work(self);

    for (uint8_t id = 0; id < self->nodes; id++) {
        const bool watched = is_heard(self, id) && !self->base.pacer.paused;
        task_watch(task, watched && ring_runs(self->base.ring, id) ? self->node[id].packets : -1,
                   POLLIN);
        task_watch(task, watched ? self->host.node[id].process.out : -1, POLLIN);
    }

    task_watch(task, self->base.pacer.paused ? -1 : self->outside.packets, POLLIN);
    task_watch(task, self->base.pacer.paused ? -1 : self->outside.process.out, POLLIN);
    task_watch(task, self->base.pacer.paused ? -1 : self->exec_pipe[0], POLLIN);
    return wait_ns;
}

/* ---- lives ------------------------------------------------------------------------------ */

/* Starts a member's first process with the variables that describe it, and waits for the socket
 * of its packets.  If none comes, the sandbox has failed, and its log says why.  This needs no
 * lock: the thread touches nothing of a node that is dead.  `id` may be CLIENT_OUTSIDE. */
static enum err start_member(struct system *self, uint8_t id, struct err_info *info) {
    struct process *process = process_of(self, id);
    int *packets = id == CLIENT_OUTSIDE ? &self->outside.packets : &self->node[id].packets;
    struct text variables = text_local(ENVIRONMENT_BYTES);
    struct text why = text_in(info->text, sizeof info->text);
    if (id == CLIENT_OUTSIDE)
        environment_of_outside(&self->host.header, &self->config, self->shared, &variables);
    else
        environment_of_member(&self->host.header, &self->config, id, self->shared, &variables);
    environment_add(&variables, "RINGLEADER_DIR", self->host.launcher->folder);
    environment_add(&variables, MEMBER_EXEC_PIPE_VARIABLE,
                    text_temp("/proc/%ld/fd/%d", (long)getpid(), self->exec_pipe[1]));

    environment_add(&variables, MEMBER_CLOCK_VARIABLE,
                    self->host.header.programs.movable_clocks && id != CLIENT_OUTSIDE
                        ? text_temp("%" PRId64, self->host.sim.ring.node[id].clock_offset_us)
                        : "");

    /* Its stdin is a socket, so that it can pass a descriptor back to us. */
    process->variables = variables.data;
    process->in_is_socket = true;
    const enum err err = process_start(process, self->host.launcher, self->host.command, info);
    /* The list is on our stack, and was only borrowed for the start. */
    process->variables = NULL;
    if (err != ERR_NONE)
        return err;

    *packets = sandbox_receive_fd(process->in);
    if (*packets >= 0)
        return ERR_NONE;

    process_last_stderr(process, &why);
    return ERR_NO_SANDBOX;
}

/* Tells a member of the fault of its disk. */
static void send_disk(struct system *self, uint8_t id) {
    send_line(self, id,
              text_temp("disk %" PRId64 " %s", self->node[id].disk_us, self->full_volume[id]));
}

/* Begins the life of a member whose process runs: emits its START `event`, restores the faults of
 * its disk and its cable, and gives it the role "starting". */
static bool start(struct ring *ring, uint8_t id, struct event *event) {
    struct system *self = system_of(ring);
    self->host.node[id].begun = true; /* it gets no `init` */
    /* The callback for programs resets the node's reports and emits the event. */
    (void)program_nodes.start(ring, id, event);
    send_disk(self, id);
    follow_cables(self);
    actions_start(&self->actions, id);
    on_state(self, id, starting);
    service_follow_lives(&self->service);
    return true;
}

/* Ends a member's life, and forgets all about it but the fault of its disk. */
static void stop(struct ring *ring, uint8_t id) {
    struct system *self = system_of(ring);
    close(self->node[id].packets);
    self->node[id] = (struct system_node){ .packets = -1, .disk_us = self->node[id].disk_us };
    actions_stop(&self->actions, id);
    clients_forget(clients_of(self), id);
    self->complaint[id][0] = '\0';
    connections_forget(&self->connections, id);
    service_follow_lives(&self->service);
}

/* Ends the processes of these nodes, whose lives have ended, side by side.  When this returns,
 * nothing runs in their sandboxes. */
static void end_members(struct system *self, struct node_set who) {
    const int64_t until_ns = sys_real_ns() + END_NS;
    /* A member kills its sandbox and exits when its stdin closes. */
    for (uint8_t id = 0; id < self->nodes; id++) {
        if (set_has(who, id))
            process_hang_up(&self->host.node[id].process);
    }

    for (uint8_t id = 0; id < self->nodes; id++) {
        if (set_has(who, id))
            process_end(&self->host.node[id].process, until_ns - sys_real_ns());
    }
}

/* Kills the nodes in `who` as a power cut would: the others get no packet about it.  Unless
 * `all` is set, it kills only those that are shutting down.  Returns those of `who` that are
 * dead now. */
static struct node_set power_off(struct system *self, struct node_set who, bool all) {
    struct node_set dead = SET_EMPTY;
    if (!cluster_begin_step(&self->base))
        return dead;

    for (uint8_t id = 0; id < self->nodes; id++) {
        if (!set_has(who, id))
            continue;

        if (!all && self->node[id].stopping)
            note(self, NOTE_WARNING, "%s was still shutting down at `revive`, and has lost power",
                 node_name(id));

        /* end_members() ends the process below, without the lock. */
        if (all || self->node[id].stopping)
            host_end_life(&self->host, id);
        if (!self->base.ring->node[id].alive)
            dead = set_with(dead, id);
    }

    cluster_end_step(&self->base);
    end_members(self, dead);
    return dead;
}

/* Starts a member that is dead, and whose processes have ended.  False: the cluster cannot go on.
 */
static bool power_on(struct system *self, uint8_t id) {
    struct ring *ring = self->base.ring;
    ring->err = host_prepare_disk(&self->host, id, &ring->info);
    if (ring->err == ERR_NONE)
        ring->err = start_member(self, id, &ring->info);
    if (ring->err != ERR_NONE || !cluster_begin_step(&self->base))
        return false;

    ring_start(ring, id);
    freeze(ring);
    cluster_end_step(&self->base);
    return true;
}

/* Carries out the next request for fencing that is due.  It is called without the lock. */
static void switch_power(struct ring *ring) {
    struct system *self = system_of(ring);
    struct fence_request request;
    if (!cluster_begin_step(&self->base))
        return;

    if (!fencing_begin(&self->fencing, &request)) {
        cluster_end_step(&self->base);
        return;
    }

    if (request.action != FENCE_ON)
        host_end_life(&self->host, request.target);
    const bool is_off = !ring->node[request.target].alive;
    cluster_end_step(&self->base);

    if (is_off)
        end_members(self, set_of(request.target));
    if (is_off && request.action != FENCE_OFF && !power_on(self, request.target))
        return;

    if (!cluster_begin_step(&self->base))
        return;

    fencing_answer(&self->fencing, &request);
    if (self->ready)
        clients_want_read(clients_of(self));
    cluster_end_step(&self->base);
}

/* Kills the processes of the nodes in `who`, and then sends the frames with which their kernels
 * have closed the connections.  A member's network lasts as long as its packet socket is open. */
static void crash(struct system *self, struct node_set who) {
    int packets[NODES_MAX];
    if (!cluster_begin_step(&self->base))
        return;

    for (uint8_t id = 0; id < NODES_MAX; id++) {
        const bool crashes = set_has(who, id) && self->base.ring->node[id].alive;
        packets[id] = crashes ? fcntl(self->node[id].packets, F_DUPFD_CLOEXEC, 0) : -1;
        if (crashes && packets[id] < 0)
            note(self, NOTE_WARNING, "%s's connections are not closed: %s", node_name(id),
                 strerror(errno));
    }

    cluster_end_step(&self->base);
    (void)power_off(self, who, true);

    for (uint8_t id = 0; id < NODES_MAX; id++) {
        for (bool more = packets[id] >= 0; more && cluster_begin_step(&self->base);) {
            self->node[id].packets = packets[id];
            more = send_frames(self, id);
            self->node[id].packets = -1;
            cluster_end_step(&self->base);
        }
        sys_close(&packets[id]);
    }
}

/* The run has given up.  If several nodes lead, has each of them read back on its own. */
static void read_leaders_apart(struct system *self) {
    if (!self->host.header.has_clients || !cluster_begin_step(&self->base))
        return;

    const struct node_set leaders = distinct_leaders(self);
    if (set_count(leaders) > 1) {
        note(self, NOTE_SEPARATED,
             "%s are read back each on its own, and no longer reach each other",
             short_names(leaders).data);
        clients_read_apart(clients_of(self), leaders);
    }

    cluster_end_step(&self->base);
}

/* Is called for each command, without the lock.  It kills or revives members.  Any command but a
 * note or a search counts as a fault, after which the clients read their numbers back. */
static void change_lives(struct ring *ring, const struct command *command) {
    struct system *self = system_of(ring);
    struct node_set revived = SET_EMPTY;
    if (command->kind == COMMAND_KILL)
        (void)power_off(self, command->who, true);
    if (command->kind == COMMAND_CRASH)
        crash(self, command->who);
    /* A member that is still shutting down is killed first; one that runs stays as it is. */
    if (command->kind == COMMAND_REVIVE)
        revived = power_off(self, command->who, false);

    for (uint8_t id = 0; id < self->nodes; id++) {
        if (set_has(revived, id) && !power_on(self, id))
            return;
    }

    if (command_is_note(command, NOTE_GAVE_UP))
        read_leaders_apart(self);
    if (command->kind == COMMAND_NOTE || command->kind == COMMAND_SEARCH_LOG ||
        !cluster_begin_step(&self->base))
        return;

    follow_cables(self);
    self->start_us = TIME_NEVER; /* after a fault, a slow start is no error */
    self->read_asked |= command->kind == COMMAND_READ;
    clients_want_read(clients_of(self));
    cluster_end_step(&self->base);
}

/* Tells a member of the offset that its clock has now.  One that is dead hears of it as it starts.
 */
static void step_clock(struct system *self, uint8_t id) {
    const struct ring_node *node = &self->host.sim.ring.node[id];
    if (node->alive)
        send_line(self, id, text_temp("clock %" PRId64, node->clock_offset_us));
}

static void before_command(struct ring *ring, const struct command *command) {
    log_scanner_command(&system_of(ring)->logs, command);
}

/* Passes a command on to one member, if it is about its disk or a clean shutdown. */
static void command_node(struct ring *ring, uint8_t id, const struct command *command) {
    struct system *self = system_of(ring);
    struct system_node *node = &self->node[id];
    service_follow_lives(&self->service);
    actions_command(&self->actions, id, command);
    if (command->kind == COMMAND_DISK) {
        /* A dead member is told by start(). */
        node->disk_us = command->hangs     ? TIME_NEVER
                        : command->is_full ? DISK_FULL
                        : command->fails   ? DISK_FAILS
                                           : command->delay_us;
        text_copy(self->full_volume[id], SOUGHT_BYTES,
                  command_fills_volume(command) ? command->sought : "");
        if (ring->node[id].alive)
            send_disk(self, id);
    } else if (command->kind == COMMAND_CLOCK) {
        step_clock(self, id);
    } else if (command->kind == COMMAND_SHUTDOWN && ring->node[id].alive) {
        node->stopping = true;
        send_line(self, id, "shutdown");
    }
}

/* Begins the lives of all members at time 0.  It always returns true: there is nothing to wait
 * for. */
static bool begin(struct ring *ring) {
    struct system *self = system_of(ring);
    if (!cluster_begin_step(&self->base))
        return true;

    for (uint8_t id = 0; id < self->nodes; id++)
        ring_start(ring, id);
    cluster_end_step(&self->base);
    return true;
}

/* Returns those of `among` that keep their own time, which all members of a real system do. */
static struct node_set own_clocks(struct ring *ring, struct node_set among) {
    (void)ring;
    return among;
}

/* ---- long waits ------------------------------------------------------------------------- */

/* Adds why the clients have not read back yet. */
static void describe_reading(const struct system *self, struct text *out) {
    const struct clients *clients = &self->clients;
    if (!set_is_empty(clients->reading.readers)) {
        const struct node_set open = set_minus(clients->reading.readers, clients->reading.fresh);
        text_addf(out, "no `read` through %s has found the latest writes", short_names(open).data);
        if (!set_is_empty(open))
            add_log(self, set_first(open), out);
        return;
    }

    if (add_lack_of_leader(self, out))
        return;

    if (!writes_succeed(self))
        text_add(out, "no write succeeds");
    else if (!add_members("", with_role(self, starting), "still `starting`", out))
        text_add(out, set_is_empty(readers(self)) ? "the leader reaches no majority"
                                                  : "they are about to begin");
}

/* Adds what holds the cluster up.  Returns true if only clients that fail keep it from starting. */
static bool describe_delay(struct ring *ring, struct text *out) {
    struct system *self = system_of(ring);
    struct node_set stopping = SET_EMPTY;
    if (!cluster_begin_step(&self->base))
        return false;

    if (!self->ready && self->is_service) {
        text_add(out, ": ");
        service_describe_start(&self->service, out);
    } else if (!self->ready) {
        text_add(out, ": ");
        (void)describe_start(self, out);
    } else if (self->read_asked) {
        text_add(out, ": ");
        describe_reading(self, out);
    }

    for (uint8_t id = 0; id < self->nodes; id++) {
        if (self->node[id].stopping)
            stopping = set_with(stopping, id);
    }

    add_members("; ", stopping, "still shutting down", out);
    const bool client_fails =
        has_formed(self) && newest_write_us(self) == 0 && complainer(self) != NODE_NONE;
    const bool is_broken =
        !self->ready && (client_fails || (!self->is_service && state_crashes(self)));
    cluster_end_step(&self->base);
    return is_broken;
}

/* ---- opening and closing ---------------------------------------------------------------- */

/* Ends all members, and removes their folders at once: databases are large, and the launcher's
 * folder may see many runs. */
static void close_system(struct ring *ring) {
    struct system *self = system_of(ring);
    process_hang_up(&self->outside.process);
    end_members(self, set_all(self->nodes));
    outside_close(&self->outside, END_NS);
    for (uint8_t id = 0; id < self->nodes; id++) {
        if (self->node[id].packets >= 0)
            close(self->node[id].packets);
        process_remove_folder(&self->host.node[id].process);
    }

    /* The members have ended, so there is nothing to wait for: the timeout is 0. */
    host_close(&self->host, 0);
    clients_free(&self->clients);
    connections_free(&self->connections);
    sys_close(&self->exec_pipe[0]);
    sys_close(&self->exec_pipe[1]);
}

/* Makes the folder that all members share.  ERR_WRITE. */
static enum err make_shared(struct system *self, struct err_info *info) {
    struct launcher *launcher = self->host.launcher;

    /* `started` counts the launcher's processes, and so gives each run another folder. */
    snprintf(self->shared, sizeof self->shared, "%s/shared-%u", launcher->folder,
             atomic_load(&launcher->started));
    if (mkdir(self->shared, 0700) != 0)
        return err_describe(info, ERR_WRITE, "cannot make %s: %s", self->shared, strerror(errno));

    return ERR_NONE;
}

/* Makes the shared folder and the logs, and starts all members and the thread.  After an error
 * the caller closes the cluster. */
static enum err open_all(struct system *self, struct err_info *info) {
    struct launcher *launcher = self->host.launcher;
    /* This fails only for lack of descriptors, and has then filled in *info. */
    if (cluster_init(&self->base, &self->host.sim.ring, info) != ERR_NONE)
        return ERR_NO_FD;

    if (!sys_pipe(self->exec_pipe))
        return err_describe(info, ERR_NO_FD, "cannot make a pipe: %s", strerror(errno));

    /* The members read the machine's clock, so the speed cannot be changed. */
    self->base.has_fixed_speed = true;
    if (!traffic_init(&self->traffic, self->config.ports))
        return err_describe(info, ERR_USAGE, "ports: `%s`; expected PORT=WORD ...",
                            self->config.ports);
    if (make_shared(self, info) != ERR_NONE)
        return ERR_WRITE;

    /* If the user wants the logs kept, each member's stderr is appended to a file there. */
    const char *logs = self->host.header.log_folder;
    for (uint8_t id = 0; logs[0] != '\0' && id < self->nodes; id++) {
        char path[sizeof self->host.header.log_folder + 16];
        snprintf(path, sizeof path, "%s/%s.log", logs, node_name(id));
        FILE *file = fopen(path, "ae"); /* creates it with the user's usual permissions */
        if (file == NULL || fclose(file) != 0 ||
            !process_keep_log(&self->host.node[id].process, launcher, path))
            return err_describe(info, ERR_WRITE, "cannot write %s: %s", path, strerror(errno));
    }

    for (uint8_t id = 0; id < self->nodes; id++) {
        const enum err err = start_member(self, id, info);
        if (err != ERR_NONE)
            return err;
    }

    if (self->host.header.has_outside_client) {
        const enum err err = start_member(self, CLIENT_OUTSIDE, info);
        if (err != ERR_NONE)
            return err;
    }

    return task_start(&self->base.housekeeper, run, "the system", info);
}

/* Returns a new system that has no members and no thread yet, or NULL without memory.  Each member
 * will be this very program, run again with MEMBER_ARGUMENT. */
static struct system *new_system(const struct trace_header *header,
                                 const struct system_config *config, struct launcher *launcher) {
    struct system *self = calloc(1, sizeof *self);
    char command[64];
    if (self == NULL)
        return NULL;

    /* The host runs this in a shell, where /proc/self would be the shell. */
    snprintf(command, sizeof command, "exec /proc/%ld/exe " MEMBER_ARGUMENT, (long)getpid());
    host_init(&self->host, header, command, launcher);
    /* Timers and the last line of stderr are handled as for nodes that are programs. */
    self->kind = (struct node_kind){
        .start = start,
        .stop = stop,
        .take = deliver,
        .next_local_us = program_nodes.next_local_us,
        .time = program_nodes.time,
        .command = command_node,
        .reset = reset_connections,
        .before_command = before_command,
        .links_changed = follow_links,
        .begin = begin,
        .change_lives = change_lives,
        .serve_nodes = switch_power,
        .freeze = freeze,
        .own_clocks = own_clocks,
        .describe_delay = describe_delay,
        .last_stderr = program_nodes.last_stderr,
        .close = close_system,
    };
    self->host.sim.ring.kind = &self->kind;
    self->nodes = header->elect.nodes;
    self->config = *config;
    self->is_service = subject_info[header->subject].reports_work;
    if (self->is_service)
        service_init(&self->service, &self->host);
    actions_init(&self->actions, &self->host, config);
    self->owes_switchover = header->programs.moves_first_leader;
    self->fencing.host = &self->host;
    self->logs.host = &self->host;
    self->connections.hand = hand_reset;
    self->clients.sink = &self->base.sink;
    self->clients.has_many_leaders = has_many_leaders(self);
    outside_init(&self->outside, self->nodes);
    self->start_us = header_start_us(header);
    first_leader_init(&self->first_leader, header->elect.timers.vote_timeout_us);
    self->exec_pipe[0] = -1;
    self->exec_pipe[1] = -1;
    for (uint8_t id = 0; id < NODES_MAX; id++)
        self->node[id].packets = -1;

    return self;
}

int system_try(const struct trace_header *header, const struct system_config *config,
               const struct system_trial *trial, struct launcher *launcher) {
    struct system *self = new_system(header, config, launcher);
    struct err_info info;
    if (self == NULL)
        return -1;

    const uint8_t id = trial->node;
    struct process *process = &self->host.node[id].process;
    const int64_t until_ns = sys_real_ns() + trial->limit_ns;
    const bool runs =
        make_shared(self, &info) == ERR_NONE && start_member(self, id, &info) == ERR_NONE;
    if (runs)
        send_line(self, id, text_temp("disk %" PRId64, trial->disk_us));

    while (runs && process->pid != 0 && sys_real_ns() < until_ns) {
        (void)sys_poll(NULL, 0, 5 * NS_PER_MS);
        process_reap(process);
    }

    const int status = runs && process->pid == 0 ? process_shell_status(process->status) : -1;
    if (runs && trial->last_line != NULL)
        process_last_stderr(process, trial->last_line);
    close_system(&self->host.sim.ring);
    free(self);
    return status;
}

enum err system_probe_clocks(struct launcher *launcher, struct err_info *info) {
    static const struct trace_header header = { .subject = SUBJECT_SYSTEM,
                                                .elect.nodes = NODES_MIN,
                                                .programs.movable_clocks = true };
    struct system *self =
        new_system(&header, &(struct system_config){ .command = { ":" } }, launcher);
    if (self == NULL)
        return cluster_no_memory(info);

    const enum err err = start_member(self, 0, info);
    close_system(&self->host.sim.ring);
    free(self);
    return err;
}

enum err system_open(const struct trace_header *header, const struct system_config *config,
                     struct launcher *launcher, struct cluster **out, struct err_info *info) {
    struct system *self = new_system(header, config, launcher);
    *out = NULL;
    if (self == NULL)
        return cluster_no_memory(info);

    const enum err err = open_all(self, info);
    if (err == ERR_NONE)
        *out = &self->base;
    else
        cluster_close(&self->base);

    return err;
}
