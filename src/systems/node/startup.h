/* Decides when a cluster has started, and describes what it is still waiting for.
 *
 * A real system has started once every node has a role, a leader is stable, and writes succeed.
 * Without clients, the members' replication status replaces the last two, if the system has one.
 * The user's application, if any, is then started and must succeed too.  For the user's service,
 * service.h decides.  All calls need the cluster's lock.  Times are measured from the start of the
 * run.
 */
#pragma once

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
    int64_t deadline_us; /* not being ready by then is an error; may be TIME_NEVER */
    struct first_leader first_leader;
    struct settings_query settings;
    struct state_failure state_failure[NODES_MAX];

    bool is_switchover_pending; /* leadership must still move away from the first node */
    int switchover_attempts;
    int64_t switchover_deadline_us; /* for the latest attempt; 0: none yet */
};

/* Initializes `self` at time 0.  host->header must be set. */
void startup_init(struct startup *self, struct host *host, struct actions *actions,
                  const struct workload *workload, struct service *service);

/* Call with each line that node `id` sends to ringleader.  Returns true if the line was consumed:
 * it reports a failure of the `state` command, or the node's settings. */
bool startup_handle_line(struct startup *self, uint8_t id, const char *line);

/* Records the current leader of a cluster that has not started yet. */
void startup_track_leader(struct startup *self);

/* Call after a fault, since a slow start is then no longer an error. */
void startup_cancel_deadline(struct startup *self);

/* Returns true if the cluster has not started yet and no fault has been injected. */
bool startup_is_in_progress(const struct startup *self);

/* Appends the first reason why the cluster has not started.  Set is_clock_running once the run's
 * clock has started, after which the nodes have roles. */
void startup_describe_delay(const struct startup *self, bool is_clock_running, struct text *out);

/* Returns true if a broken client or `state` command prevents the start. */
bool startup_has_broken_command(const struct startup *self);

/* Call ten times a second, also after the start.  Emits EVENT_READY once the cluster has started.
 * If the nodes are still competing for leadership at the deadline, emits an error event.  If the
 * deadline passes for another reason, returns ERR_START_FAILED.  If a command is broken or cannot
 * be checked, returns ERR_USAGE.  The run must end after either error. */
enum err startup_tick(struct startup *self, struct err_info *info);
