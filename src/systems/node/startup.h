/* Decides when a cluster has started, and tells what holds it up until then.
 *
 * A real system has started once every member has a role, a leader has lasted, and writes succeed.
 * Then its application is started, if it has one, and has to be served.
 * A service decides that itself.  All calls need the cluster's lock; times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "runtime/program/host.h"
#include "systems/node/actions.h"
#include "systems/node/first_leader.h"
#include "systems/node/state_failure.h"
#include "systems/workload/application.h"
#include "systems/workload/service.h"
#include "systems/node/settings_query.h"
#include "systems/workload/workload.h"

struct startup {
    struct host *host; /* borrowed, as are the next three */
    struct actions *actions;
    const struct workload *workload;
    struct service *service; /* NULL for a real system */
    struct application application;

    bool is_ready;       /* EVENT_READY was emitted */
    int64_t deadline_us; /* it is ready by then, or that is an error; TIME_NEVER */
    struct first_leader first_leader;
    struct settings_query settings;
    struct state_failure state_failure[NODES_MAX];

    bool is_switchover_pending; /* the lead has yet to move away from the first member */
    int switchover_attempts;
    int64_t switchover_deadline_us; /* the last attempt may take so long; 0: there was none */
};

/* Begins at time 0.  The host has the header. */
void startup_init(struct startup *self, struct host *host, struct actions *actions,
                  const struct workload *workload, struct service *service);

/* Call it with each line of a member.  Returns true if the line tells that its `state` command has
 * failed or what its settings are, and so needs no further handling. */
bool startup_handle_line(struct startup *self, uint8_t id, const char *line);

/* Notes who leads a cluster that has not started yet. */
void startup_track_leader(struct startup *self);

/* Call it after a fault, after which a slow start is no error. */
void startup_cancel_deadline(struct startup *self);

/* Has it yet to start, with no fault so far? */
bool startup_is_in_progress(const struct startup *self);

/* Adds the first reason why it has not started.  `has_begun` says that cluster time has begun, so
 * that the nodes have roles. */
void startup_describe(const struct startup *self, bool has_begun, struct text *out);

/* Does a client or a `state` command that is broken keep it from starting? */
bool startup_is_broken(const struct startup *self);

/* Call it ten times a second, also after the start.  It emits EVENT_READY, or an error if at the
 * limit the nodes still contend for the lead.  The run must end after ERR_START_FAILED (something
 * else has held it up until the limit) and ERR_USAGE (a command is broken, or cannot be judged). */
enum err startup_tick(struct startup *self, struct err_info *info);
