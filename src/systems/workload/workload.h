/* Drives ringleader's clients of a running real system: requests writes, lookups and reads, and
 * collects the results, which clients.h interprets.  All calls need the cluster's lock. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"
#include "systems/network/virtual_network.h"
#include "systems/node/members.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/lag.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"
#include "systems/workload/replica_comparison.h"
#include "systems/workload/lag_meter.h"
#include "systems/workload/job_history.h"
#include "systems/workload/rollback.h"

struct workload {
    struct host *host; /* borrowed, as are the next three */
    const struct system_setup *setup;
    struct members *members;
    const struct virtual_network *network;
    struct clients clients;
    struct replica_comparison comparison;
    struct lag_meter lag_meter;
    struct rollback rollback;
    int64_t consumed_bytes; /* see workload_handle_backup() */
    struct lag emitted_lag[NODES_MAX];
    char client_error[CLIENTS_MAX][EVENT_TEXT_BYTES / 2]; /* each client's last failure, or "" */
    char external_error[EVENT_TEXT_BYTES]; /* why the external client's last write failed, or "" */
    /* Since the external client was last served: when a fresh client was last started beside it,
     * and how many of those were served. */
    int64_t fresh_client_us;
    int served_fresh_clients;
    bool is_measuring; /* the cluster has started */
    /* A `read` scenario command is pending, which does not wait for links to heal. */
    bool is_read_forced;
};

/* Initializes a zeroed workload.  `sink` receives the clients' events. */
void workload_init(struct workload *self, struct members *members,
                   const struct virtual_network *network, struct event_sink *sink);

void workload_close(struct workload *self);

void workload_handle_node_down(struct workload *self, uint8_t id);

/* Call while the nodes are paused for a backup.  Clients whose reads empty a queue append what they
 * took to $SHARED_DIR/consumed.  That file is part of the data, so a rollback cuts it back to the
 * size that it has now. */
void workload_handle_backup(struct workload *self);

/* Call just before a node starts again.  If that rolls the cluster back to a backup (rollback.h),
 * excuses the later writes and the application's later `jobs`, and emits SYSTEM_EVENT_RESTORED. */
void workload_handle_restart(struct workload *self, uint8_t id, struct job_history *jobs);

/* Handles a line that any client can send, including the external one: a write or lookup result, or
 * an error.  Returns false for other lines. */
bool workload_handle_client_line(struct workload *self, uint8_t client, const char *line);

/* Like workload_handle_client_line(), but also handles a node's read results. */
bool workload_handle_node_line(struct workload *self, uint8_t id, const char *line);

/* Emits the due client events, at most CLIENTS_EVENTS_MAX and a note.  Call ten times a second. */
void workload_emit_events(struct workload *self);

/* Sends the due write and lookup to a node's client (if it has one) or to CLIENT_EXTERNAL.  Lookups
 * wait for `is_ready`, because reads have no guarantees before the cluster has started. */
void workload_drive_client(struct workload *self, uint8_t client, bool is_ready);

/* Returns the members whose replication status is awaited in a run without clients. */
struct node_set workload_pending_statuses(const struct workload *self);

/* Returns true if writes succeed well enough for the cluster to count as started.  Without clients,
 * the running members must have passed the check of their replication status, if there is one. */
bool workload_has_started(const struct workload *self);

/* Returns true if a client has reported an error and no write has succeeded yet.  If there is an
 * external client, only its writes count. */
bool workload_has_startup_error(const struct workload *self);

/* Appends why workload_has_started() is false.  Returns the node whose log may explain it, or
 * NODE_NONE. */
uint8_t workload_describe_startup_delay(const struct workload *self, struct text *out);

/* Requests a read round (see clients.h).  Call after anything that may have lost writes. */
void workload_request_read(struct workload *self);

/* Requests a read round after `command`.  For `read`, the round does not wait for links to heal. */
void workload_handle_command(struct workload *self, const struct command *command);

/* Call when the run stops waiting for recovery.  If there are several leaders, reads each of them
 * separately. */
void workload_read_leaders_separately(struct workload *self);

/* Returns the leaders that are read separately.  No packet may pass between them, or a client that
 * picks the best leader would read the same one from both. */
struct node_set workload_separated_leaders(const struct workload *self);

/* Returns the nodes that must be sent the request `read` now. */
struct node_set workload_begin_reads(struct workload *self);

/* Appends why the clients have not read back yet. */
void workload_describe_read_delay(const struct workload *self, struct text *out);

/* Starts comparing each node's replica with the leader's, if the system supports that. */
void workload_request_comparison(struct workload *self);

/* Call before a node's new role is reported. */
void workload_handle_role_change(struct workload *self, uint8_t id);

/* Advances the comparison, with at most NODES_MAX events.  Call it ten times a second. */
void workload_tick_comparison(struct workload *self);

/* Records the position in a line of a node's state command. */
void workload_record_position(struct workload *self, uint8_t id, const struct state_line *line);

/* Emits an event for each node whose lag has changed.  Call it ten times a second. */
void workload_emit_lags(struct workload *self);
