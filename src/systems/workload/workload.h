/* Drives the clients of a running cluster: asks them to write, look up and read back, and takes
 * their answers.  What these mean is decided in clients.h.  All calls need the cluster's lock. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"
#include "systems/network/virtual_network.h"
#include "systems/node/members.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"
#include "systems/workload/comparison.h"

struct workload {
    struct host *host; /* borrowed, as are the next three */
    const struct system_setup *setup;
    struct members *members;
    const struct virtual_network *network;
    struct clients clients;
    struct comparison comparison;
    char client_error[CLIENTS_MAX][EVENT_TEXT_BYTES / 2]; /* how each has last failed, or "" */
    bool is_measuring;                                    /* the cluster has started */
    bool is_read_forced; /* by a command: it does not wait for links to heal */
};

/* Sets up a zeroed workload.  `sink` gets the clients' events. */
void workload_init(struct workload *self, struct members *members,
                   const struct virtual_network *network, struct event_sink *sink);

void workload_close(struct workload *self);

/* Call it when a member's life ends. */
void workload_forget(struct workload *self, uint8_t id);

/* Handles a line that the outside client can send, too: the answer to a write or a lookup, or a
 * complaint.  Returns false for any other. */
bool workload_handle_client_line(struct workload *self, uint8_t client, const char *line);

/* Likewise for a line of a member, whose client also reads back. */
bool workload_handle_member_line(struct workload *self, uint8_t id, const char *line);

/* Emits the clients' events that are due, at most CLIENTS_EVENTS_MAX and a note.  Call it ten times
 * a second. */
void workload_report(struct workload *self);

/* Asks the client of a node, if it has one, or CLIENT_EXTERNAL for the write and the lookup that
 * are due.  Reads promise nothing before the cluster has started, so lookups wait for `is_ready`.
 */
void workload_drive_client(struct workload *self, uint8_t client, bool is_ready);

/* Do writes succeed, as far as the start of the cluster needs that? */
bool workload_has_started(const struct workload *self);

/* Has no such write succeeded yet, while a client fails in a way that it can name? */
bool workload_fails_to_start(const struct workload *self);

/* Adds why writes do not succeed yet.  Returns the member whose log may say more, or NODE_NONE. */
uint8_t workload_describe_start(const struct workload *self, struct text *out);

/* Has the clients read their numbers back, since something may have lost writes. */
void workload_request_read(struct workload *self);

/* Likewise after a command.  After `read` they do not wait for links to heal. */
void workload_handle_command(struct workload *self, const struct command *command);

/* The run has given up.  If several nodes lead, has each of them read back on its own. */
void workload_read_leaders_separately(struct workload *self);

/* Returns the leaders that are read each on its own.  No packet may pass between them, or a client
 * that looks for the best leader would read the same one from both. */
struct node_set workload_separated_leaders(const struct workload *self);

/* Returns the members that are to get the request `read` now. */
struct node_set workload_next_reads(struct workload *self);

/* Adds why the clients have not read back yet. */
void workload_describe_read_delay(const struct workload *self, struct text *out);

/* Starts comparing the members with the leader, if the system can do that. */
void workload_request_comparison(struct workload *self);

/* Call it before a member's new role is reported. */
void workload_on_role_change(struct workload *self, uint8_t id);

/* Advances the comparison, with at most NODES_MAX events.  Call it ten times a second. */
void workload_compare(struct workload *self);
