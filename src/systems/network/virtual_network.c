/* Forwards frames through the connection table, the firewall and the simulated link, in that
 * order. */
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
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

static void track_app_flow(struct virtual_network *self, uint8_t client,
                           struct ethernet_frame frame) {
    app_flows_observe(&self->app_flows, client, frame.data, frame.length,
                      self->host->sim.network.now_us);
}

static void inject_reset(struct connections *connections, uint8_t to, const uint8_t *frame,
                         size_t length) {
    struct virtual_network *self =
        (struct virtual_network *)((char *)connections -
                                   offsetof(struct virtual_network, connections));
    const uint8_t id = to == SANDBOX_APP        ? EXTERNAL_APP
                       : to == SANDBOX_EXTERNAL ? CLIENT_EXTERNAL
                                                : to;
    track_app_flow(self, to, (struct ethernet_frame){ frame, length });
    sandbox_write_frame(self->interfaces[id].packet_fd, (struct ethernet_frame){ frame, length });
}

void virtual_network_init(struct virtual_network *self, struct host *host,
                          struct impact_counter *impacts) {
    self->host = host;
    self->impacts = impacts;
    self->node_count = host->header.cluster.node_count;
    self->connections.inject_frame = inject_reset;
    external_client_init(&self->external, self->node_count);
    for (uint8_t id = 0; id < SANDBOXES_MAX; id++)
        self->interfaces[id].packet_fd = -1;
}

enum err virtual_network_label_ports(struct virtual_network *self, const char *ports,
                                     struct err_info *info) {
    if (!traffic_init(&self->traffic, ports))
        return err_describe(info, ERR_USAGE, "ports: `%s`; expected PORT=LABEL ..., at most %d",
                            text_excerpt(ports, 200), TRAFFIC_PORTS_MAX);

    const struct trace_header *header = &self->host->header;
    if (system_setup(header)->has_app)
        app_flows_init(&self->app_flows, &self->traffic,
                       header->programs.kinds.declared[KIND_PROXY],
                       system_setup(header)->assignment.proxy_port);
    return ERR_NONE;
}

void virtual_network_close(struct virtual_network *self) {
    for (uint8_t id = 0; id < SANDBOXES_MAX; id++)
        sys_close(&self->interfaces[id].packet_fd);
    connections_free(&self->connections);
}

void virtual_network_attach(struct virtual_network *self, uint8_t id, int packet_fd) {
    self->interfaces[id].packet_fd = packet_fd;
}

void virtual_network_detach(struct virtual_network *self, uint8_t id) {
    close(self->interfaces[id].packet_fd);
    self->interfaces[id] = (struct virtual_interface){ .packet_fd = -1 };
    connections_handle_node_down(&self->connections, id);
    app_flows_handle_node_down(&self->app_flows, id);
}

int virtual_network_socket(const struct virtual_network *self, uint8_t id) {
    return self->interfaces[id].packet_fd;
}

/* ---- frames ---- */

/* Applies the `block` rules to a frame, and returns true if it passes.  No rejection is sent back
 * over a cut link. */
static bool apply_firewall(struct virtual_network *self, uint8_t from, uint8_t to,
                           struct ethernet_frame frame) {
    const struct network *network = &self->host->sim.network;
    const enum firewall_verdict verdict = firewall_filter(&self->firewall, from, to, frame);
    if (verdict != FIREWALL_ACCEPT && network->node[to].alive)
        impact_counter_add(self->impacts, from, IMPACT_PACKETS_DROPPED, 1);
    if (verdict == FIREWALL_REJECT && network_is_running(network, to) &&
        set_has(cuts_two_way_peers(&network->cuts, from), to))
        connections_reject(&self->connections, from, frame.data, frame.length);
    return verdict == FIREWALL_ACCEPT;
}

static uint8_t address_of_external(uint8_t id) {
    return id == EXTERNAL_APP ? SANDBOX_APP : SANDBOX_EXTERNAL;
}

/* Delivers a node's frame to an external sandbox, if it is addressed to that sandbox and not
 * blocked. */
static void send_to_external(struct virtual_network *self, uint8_t from, uint8_t to,
                             struct ethernet_frame frame) {
    if (self->interfaces[to].packet_fd < 0 || !set_has(self->external.reach.from, from) ||
        !sandbox_frame_is_for(frame.data, address_of_external(to)))
        return;

    if (firewall_filter(&self->firewall, from, CLIENT_EXTERNAL, frame) != FIREWALL_ACCEPT) {
        impact_counter_add(self->impacts, from, IMPACT_PACKETS_DROPPED, 1);
        return;
    }

    track_app_flow(self, address_of_external(to), frame);
    sandbox_write_frame(self->interfaces[to].packet_fd, frame);
}

/* Delivers an external sandbox's frame to a node.  A paused node also gets it, but its kernel's
 * replies wait until it resumes. */
static void send_from_external(struct virtual_network *self, uint8_t from, uint8_t to,
                               struct ethernet_frame frame) {
    const struct network *network = &self->host->sim.network;
    if (!network->node[to].alive || !set_has(self->external.reach.to, to) ||
        !sandbox_frame_is_for(frame.data, to))
        return;

    const enum firewall_verdict verdict =
        firewall_filter(&self->firewall, CLIENT_EXTERNAL, to, frame);
    if (verdict == FIREWALL_ACCEPT)
        sandbox_write_frame(self->interfaces[to].packet_fd, frame);
    else
        impact_counter_add(self->impacts, to, IMPACT_PACKETS_DROPPED, 1);

    if (verdict == FIREWALL_REJECT && network_is_running(network, to) &&
        set_has(self->external.reach.from, to))
        connections_reject(&self->connections, address_of_external(from), frame.data, frame.length);
}

static void send_on_link(struct virtual_network *self, uint8_t from, uint8_t to,
                         struct ethernet_frame frame) {
    struct network *network = &self->host->sim.network;

    /* Only a sample of the frames become events.  The rest are sent as `unreported`, as are the
     * last frames of a crashed node. */
    struct packet_summary summary = { .packets = 0 };
    const bool reported =
        network->node[from].alive && traffic_sample_packet(&self->traffic, network->now_us, from,
                                                           to, frame.data, frame.length, &summary);
    const struct message message = { .from = from, .term = TERM_NONE };
    struct frame_body body = {
        .ethernet_frame = frame.data,
        .length = frame.length,
        .unreported = !reported,
        .detail = summary.detail,
        .routine = summary.is_routine,
        .packets = summary.packets,
        .bytes = summary.bytes < UINT32_MAX ? (uint32_t)summary.bytes : UINT32_MAX,
    };
    memcpy(body.type, summary.name, sizeof body.type);
    if (network->node[to].alive && !cuts_can_reach(&network->cuts, from, to))
        impact_counter_add(self->impacts, from, IMPACT_PACKETS_DROPPED, 1);
    (void)network_send(network, to, &message, &body);
}

bool virtual_network_forward(struct virtual_network *self, uint8_t from,
                             struct node_set separated) {
    uint8_t buffer[SANDBOX_FRAME_BYTES];
    struct ethernet_frame frame;
    if (!sandbox_read_frame(self->interfaces[from].packet_fd, buffer, &frame))
        return false;

    if (!connections_track(&self->connections, from, frame.data, frame.length))
        return true;

    track_app_flow(self, from, frame);
    send_to_external(self, from, CLIENT_EXTERNAL, frame);
    send_to_external(self, from, EXTERNAL_APP, frame);
    for (uint8_t to = 0; to < self->node_count; to++) {
        const bool are_separated = set_has(separated, from) && set_has(separated, to);
        if (to != from && !are_separated && sandbox_frame_is_for(frame.data, to) &&
            apply_firewall(self, from, to, frame))
            send_on_link(self, from, to, frame);
    }

    return true;
}

bool virtual_network_forward_external(struct virtual_network *self, uint8_t from) {
    uint8_t buffer[SANDBOX_FRAME_BYTES];
    struct ethernet_frame frame;
    if (!sandbox_read_frame(self->interfaces[from].packet_fd, buffer, &frame))
        return false;

    track_app_flow(self, address_of_external(from), frame);
    for (uint8_t to = 0; to < self->node_count; to++)
        send_from_external(self, from, to, frame);
    return true;
}

void virtual_network_deliver(struct virtual_network *self, uint8_t id, const struct frame *frame) {
    const struct frame_body *body = frame->body;
    const struct ethernet_frame arrived = { body->ethernet_frame, body->length };
    track_app_flow(self, id, arrived);
    sandbox_write_frame(self->interfaces[id].packet_fd, arrived);
}

/* ---- faults ---- */

static void sync_carrier(struct virtual_network *self, uint8_t id) {
    struct virtual_interface *interface = &self->interfaces[id];
    const bool is_unplugged = set_has(self->host->sim.network.cuts.unplugged, id);
    if (!self->host->sim.network.node[id].alive || interface->is_carrier_down == is_unplugged)
        return;

    interface->is_carrier_down = is_unplugged;
    if (!sandbox_set_carrier(interface->packet_fd, !is_unplugged))
        host_report_error(
            self->host, id,
            text_temp("cannot change the carrier of %s: %s", node_name(id), strerror(errno)));
    else if (is_unplugged)
        impact_counter_add(self->impacts, id, IMPACT_CARRIERS_LOST, 1);
}

void virtual_network_sync_carriers(struct virtual_network *self) {
    for (uint8_t id = 0; id < self->node_count; id++)
        sync_carrier(self, id);
}

void virtual_network_sync_links(struct virtual_network *self, const struct command *command) {
    struct network *network = &self->host->sim.network;
    const enum rules_change change = packet_rules_apply_command(&self->firewall.rules, command);
    if (change == RULES_FULL)
        host_report_error(self->host, NODE_NONE,
                          text_temp("at most %d different rules can be active", PACKET_RULES_MAX));
    if (change == RULES_UNCHANGED && system_command_kind(command) == SYSTEM_COMMAND_UNBLOCK)
        network_emit_note(
            &self->host->sim.network, NOTE_WARNING,
            text_temp("`unblock` found no matching rule on %s", short_names(command->nodes).data));

    external_client_update(&self->external, &network->cuts, command,
                           set_first(query_leaders(self->host)));
}

bool virtual_network_needs_heal(const struct virtual_network *self) {
    return cuts_any(&self->host->sim.network.cuts) || self->firewall.rules.count > 0;
}

void virtual_network_reset_connections(struct virtual_network *self, uint8_t one, uint8_t other) {
    impact_counter_add(self->impacts, one, IMPACT_CONNECTIONS_RESET,
                       connections_reset(&self->connections, one, other));
}

void virtual_network_report_resets(struct virtual_network *self) {
    if (!self->connections.has_unreported_resets)
        return;

    const struct command note = connections_consume_reset_note(&self->connections);
    network_command(&self->host->sim.network, &note);
}
