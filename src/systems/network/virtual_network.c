/* A frame passes the table of connections, then the firewall, and then a link of the ring. */
#include "systems/network/virtual_network.h"

#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/message.h"
#include "core/network/frame.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/term.h"
#include "runtime/program/host.h"
#include "runtime/threads/sys.h"
#include "systems/network/connections.h"
#include "systems/network/firewall.h"
#include "systems/network/external_client.h"
#include "systems/network/traffic.h"
#include "systems/node/impact_counter.h"
#include "systems/node/query.h"
#include "systems/node/sandbox.h"
#include "systems/subject/trace/commands.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/writes.h"

/* Shows app_flows a frame as its client sees it: when the client sends it, or when it arrives. */
static void observe(struct network *self, uint8_t client, struct ethernet_frame frame) {
    app_flows_take(&self->app_flows, client, frame.data, frame.length, self->host->sim.ring.now_us);
}

/* Hands a member the segment with which a firewall on its link resets a connection. */
static void hand_reset(struct connections *connections, uint8_t to, const uint8_t *frame,
                       size_t length) {
    struct network *self =
        (struct network *)((char *)connections - offsetof(struct network, connections));
    const uint8_t id = to == SANDBOX_APP       ? OUTSIDE_APP
                       : to == SANDBOX_OUTSIDE ? CLIENT_OUTSIDE
                                               : to;
    observe(self, to, (struct ethernet_frame){ frame, length });
    sandbox_write_frame(self->interface[id].packets, (struct ethernet_frame){ frame, length });
}

void network_init(struct network *self, struct host *host, struct impact_counter *impacts) {
    self->host = host;
    self->impacts = impacts;
    self->nodes = host->header.elect.nodes;
    self->connections.hand = hand_reset;
    outside_init(&self->outside, self->nodes);
    for (uint8_t id = 0; id < SANDBOXES_MAX; id++)
        self->interface[id].packets = -1;
}

enum err network_name_ports(struct network *self, const char *ports, struct err_info *info) {
    if (!traffic_init(&self->traffic, ports))
        return err_describe(info, ERR_USAGE, "ports: `%s`; expected PORT=LABEL ...", ports);

    const struct trace_header *header = &self->host->header;
    const uint16_t port = self->traffic.ports[0].number;
    const uint16_t proxy_port = system_setup(header)->assignment.proxy_port;
    if (system_setup(header)->has_app)
        app_flows_init(&self->app_flows, port, header->programs.kinds.declared[KIND_PROXY],
                       proxy_port != 0 ? proxy_port : port);
    return ERR_NONE;
}

void network_close(struct network *self) {
    for (uint8_t id = 0; id < SANDBOXES_MAX; id++)
        sys_close(&self->interface[id].packets);
    connections_free(&self->connections);
}

void network_attach(struct network *self, uint8_t id, int packets) {
    self->interface[id].packets = packets;
}

void network_detach(struct network *self, uint8_t id) {
    close(self->interface[id].packets);
    self->interface[id] = (struct network_interface){ .packets = -1 };
    connections_forget(&self->connections, id);
    app_flows_forget(&self->app_flows, id);
}

int network_socket(const struct network *self, uint8_t id) {
    return self->interface[id].packets;
}

/* ---- frames ---- */

/* Applies the rules of `block` to a frame.  No rejection comes back over a link that is cut. */
static bool passes_firewall(struct network *self, uint8_t from, uint8_t to,
                            struct ethernet_frame frame) {
    const struct ring *ring = &self->host->sim.ring;
    const enum firewall_verdict verdict = firewall_judge(&self->firewall, from, to, frame);
    if (verdict != FIREWALL_PASSES && ring->node[to].alive)
        impact_counter_add(self->impacts, from, IMPACT_PACKETS_DROPPED, 1);
    if (verdict == FIREWALL_REJECTS && ring_runs(ring, to) &&
        set_has(cuts_mutual(&ring->cuts, from), to))
        connections_reject(&self->connections, from, frame.data, frame.length);
    return verdict == FIREWALL_PASSES;
}

static uint8_t address_of_outside(uint8_t id) {
    return id == OUTSIDE_APP ? SANDBOX_APP : SANDBOX_OUTSIDE;
}

/* Hands a member's frame to a sandbox outside, if it is meant for that and gets there. */
static void send_to_outside(struct network *self, uint8_t from, uint8_t to,
                            struct ethernet_frame frame) {
    if (self->interface[to].packets < 0 || !set_has(self->outside.reach.from, from) ||
        !sandbox_is_for(frame.data, address_of_outside(to)))
        return;

    if (firewall_judge(&self->firewall, from, CLIENT_OUTSIDE, frame) != FIREWALL_PASSES) {
        impact_counter_add(self->impacts, from, IMPACT_PACKETS_DROPPED, 1);
        return;
    }

    observe(self, address_of_outside(to), frame);
    sandbox_write_frame(self->interface[to].packets, frame);
}

/* The other way round.  A member that is paused gets the frame, too, and its kernel's answers wait
 * until it is resumed. */
static void send_from_outside(struct network *self, uint8_t from, uint8_t to,
                              struct ethernet_frame frame) {
    const struct ring *ring = &self->host->sim.ring;
    if (!ring->node[to].alive || !set_has(self->outside.reach.to, to) ||
        !sandbox_is_for(frame.data, to))
        return;

    const enum firewall_verdict verdict =
        firewall_judge(&self->firewall, CLIENT_OUTSIDE, to, frame);
    if (verdict == FIREWALL_PASSES)
        sandbox_write_frame(self->interface[to].packets, frame);
    else
        impact_counter_add(self->impacts, to, IMPACT_PACKETS_DROPPED, 1);

    if (verdict == FIREWALL_REJECTS && ring_runs(ring, to) && set_has(self->outside.reach.from, to))
        connections_reject(&self->connections, address_of_outside(from), frame.data, frame.length);
}

static void send_on_link(struct network *self, uint8_t from, uint8_t to,
                         struct ethernet_frame frame) {
    struct ring *ring = &self->host->sim.ring;

    /* Only a few frames become events.  The others travel `unreported`, as do the last
     * ones of a node that has crashed. */
    struct packet_summary summary = { .packets = 0 };
    const bool reported =
        ring->node[from].alive &&
        traffic_packet(&self->traffic, ring->now_us, from, to, frame.data, frame.length, &summary);
    const struct message message = { .from = from, .term = TERM_NONE };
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
        impact_counter_add(self->impacts, from, IMPACT_PACKETS_DROPPED, 1);
    (void)ring_send(ring, to, &message, &body);
}

bool network_forward(struct network *self, uint8_t from, struct node_set apart) {
    uint8_t buffer[SANDBOX_FRAME_BYTES];
    struct ethernet_frame frame;
    if (!sandbox_read_frame(self->interface[from].packets, buffer, &frame))
        return false;

    if (!connections_pass(&self->connections, from, frame.data, frame.length))
        return true;

    observe(self, from, frame);
    send_to_outside(self, from, CLIENT_OUTSIDE, frame);
    send_to_outside(self, from, OUTSIDE_APP, frame);
    for (uint8_t to = 0; to < self->nodes; to++) {
        const bool are_apart = set_has(apart, from) && set_has(apart, to);
        if (to != from && !are_apart && sandbox_is_for(frame.data, to) &&
            passes_firewall(self, from, to, frame))
            send_on_link(self, from, to, frame);
    }

    return true;
}

bool network_forward_outside(struct network *self, uint8_t from) {
    uint8_t buffer[SANDBOX_FRAME_BYTES];
    struct ethernet_frame frame;
    if (!sandbox_read_frame(self->interface[from].packets, buffer, &frame))
        return false;

    observe(self, address_of_outside(from), frame);
    for (uint8_t to = 0; to < self->nodes; to++)
        send_from_outside(self, from, to, frame);
    return true;
}

void network_deliver(struct network *self, uint8_t id, const struct frame *frame) {
    const struct body *body = frame->body;
    const struct ethernet_frame arrived = { body->ethernet_frame, body->length };
    observe(self, id, arrived);
    sandbox_write_frame(self->interface[id].packets, arrived);
}

/* ---- faults ---- */

/* Takes the carrier from an interface that is unplugged, or gives it back. */
static void follow_cable(struct network *self, uint8_t id) {
    struct network_interface *interface = &self->interface[id];
    const bool is_unplugged = set_has(self->host->sim.ring.cuts.unplugged, id);
    if (!self->host->sim.ring.node[id].alive || interface->lacks_carrier == is_unplugged)
        return;

    interface->lacks_carrier = is_unplugged;
    if (!sandbox_set_carrier(interface->packets, !is_unplugged))
        host_error(self->host, id,
                   text_temp("%s's carrier cannot be changed: %s", node_name(id), strerror(errno)));
    else if (is_unplugged)
        impact_counter_add(self->impacts, id, IMPACT_CARRIERS_LOST, 1);
}

void network_follow_cables(struct network *self) {
    for (uint8_t id = 0; id < self->nodes; id++)
        follow_cable(self, id);
}

/* Takes down the interfaces that a command with `ifdown` names, and brings those up again that are
 * no longer unplugged. */
static void follow_interfaces(struct network *self, const struct command *command) {
    const struct ring *ring = &self->host->sim.ring;
    const bool takes_down = command->kind == COMMAND_UNPLUG && command->is_ifdown;

    for (uint8_t id = 0; id < self->nodes; id++) {
        struct network_interface *interface = &self->interface[id];
        const bool is_down = set_has(ring->cuts.unplugged, id) &&
                             (interface->is_ifdown || (takes_down && set_has(command->who, id)));
        if (!ring->node[id].alive || is_down == interface->is_ifdown)
            continue;

        interface->is_ifdown = is_down;
        if (!sandbox_set_interface(interface->packets, id, self->nodes, !is_down))
            host_error(
                self->host, id,
                text_temp("%s's interface cannot be changed: %s", node_name(id), strerror(errno)));
    }
}

void network_follow_links(struct network *self, const struct command *command) {
    struct ring *ring = &self->host->sim.ring;
    const enum rules_change change = packet_rules_command(&self->firewall.rules, command);
    if (change == RULES_FULL)
        host_error(self->host, NODE_NONE,
                   text_temp("at most %d different rules can be in force", PACKET_RULES_MAX));
    if (change == RULES_UNCHANGED && system_command_kind(command) == SYSTEM_COMMAND_UNBLOCK)
        ring_note(&self->host->sim.ring, NOTE_WARNING,
                  text_temp("`unblock` found no rule with these words on %s",
                            short_names(command->who).data));

    follow_interfaces(self, command);
    outside_follow(&self->outside, &ring->cuts, command, set_first(query_leaders(self->host)));
}

bool network_needs_heal(const struct network *self) {
    return cuts_any(&self->host->sim.ring.cuts) || self->firewall.rules.count > 0;
}

void network_reset(struct network *self, uint8_t one, uint8_t other) {
    impact_counter_add(self->impacts, one, IMPACT_CONNECTIONS_RESET,
                       connections_reset(&self->connections, one, other));
}

void network_note_resets(struct network *self) {
    if (!self->connections.has_news)
        return;

    const struct command news = connections_take_news(&self->connections);
    ring_command(&self->host->sim.ring, &news);
}
