/* Starts, controls and terminates the members of a cluster.  A member is one sandbox with its
 * processes (see member.h).
 *
 * Each member is started by running ringleader again with MEMBER_ARGUMENT.  Its id is a node,
 * CLIENT_EXTERNAL (the external client) or EXTERNAL_APP (the user's application).  While the
 * cluster's thread runs, all calls need the cluster's lock unless noted otherwise.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "systems/network/external_client.h"
#include "systems/node/node_config.h"
#include "systems/node/resolver.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

/* The state last requested from a member.  A disk fault persists across restarts. */
struct member_state {
    bool is_paused, is_stopping;
    int64_t disk_delay_us; /* 0 for none, a delay, TIME_NEVER to hang, DISK_FAILS or DISK_FULL */
    /* The volume named in the last `disk ... full` command, or "". */
    char full_volume[SEARCH_TEXT_BYTES];
};

struct members {
    struct host *host;                /* borrowed; holds the nodes' processes */
    const struct system_setup *setup; /* in the host's header */
    uint8_t node_count;
    struct system_config config;
    char shared_dir[300];    /* $SHARED_DIR */
    int exec_pipe[2];        /* `ringleader exec` writes a struct member_exec_notice into it */
    struct process external; /* pid is 0 if there is no external client */
    struct process app;
    struct resolver resolver;
    struct member_state requested[SANDBOXES_MAX];
};

/* Initializes a zeroed struct and `host`.  Starts nothing. */
void members_init(struct members *self, struct host *host, const struct trace_header *header,
                  const struct system_config *config, struct launcher *launcher);

/* Creates the pipe for `ringleader exec`.  Fails with ERR_NO_FD. */
enum err members_open_exec_pipe(struct members *self, struct err_info *info);

/* Creates the directory that all members share, and their hosts files.  Fails with ERR_WRITE. */
enum err members_create_shared_dir(struct members *self, struct err_info *info);

/* Rewrites the hosts files after a change to `resolver`.  A failure becomes an error event. */
void members_update_hosts(struct members *self);

/* If the logs are to be saved, redirects each member's stderr to a file in the log directory.
 * Fails with ERR_WRITE. */
enum err members_save_logs(struct members *self, struct err_info *info);

/* Returns the process of any sandbox. */
struct process *members_process(struct members *self, uint8_t id);

/* Sends a request line to the init process of any sandbox. */
void members_send(struct members *self, uint8_t id, const char *line);

/* Starts a sandbox and waits for its packet socket, which the caller then owns.  Needs no lock,
 * because the cluster's thread does not touch a node that is down.  Fails with ERR_UNSUPPORTED,
 * ERR_USAGE (its variables are too long) or an error of process_start(). */
enum err members_start(struct members *self, uint8_t id, int *packet_fd, struct err_info *info);

void members_handle_node_down(struct members *self, uint8_t id);

/* Terminates the processes of `targets`, which are already marked as down, in parallel.  Waits
 * until their sandboxes are empty, so call it without the lock. */
void members_terminate(struct members *self, struct node_set targets);

/* Makes `targets`, which are already marked as down, drop their unsynced writes in parallel, and
 * sets out[id] for each.  Call without the lock, before members_terminate().  Fails with
 * ERR_WRITE. */
enum err members_cut_power(struct members *self, struct node_set targets,
                           struct power_loss out[static NODES_MAX], struct err_info *info);

/* Makes all that the running nodes have written so far durable. */
void members_sync_disks(struct members *self);

/* Terminates all processes and closes the host.  Removes their directories immediately, because
 * databases are large and many runs may share the launcher's directory. */
void members_close(struct members *self);

/* Handles the exit of a member's process.  If `is_starting` is set, the cluster is still starting,
 * so the exit is a setup error rather than a test result.  The function then returns ERR_USAGE, and
 * the run must end. */
enum err members_handle_exit(struct members *self, uint8_t id, bool is_starting,
                             struct err_info *info);

/* Pauses or resumes all processes in a running sandbox. */
void members_set_paused(struct members *self, uint8_t id, bool is_paused);

/* Sends a member its current disk fault.  Call at each start of the member. */
void members_send_disk_fault(struct members *self, uint8_t id);

/* Starts the graceful shutdown of a running member. */
void members_shut_down(struct members *self, uint8_t id);

/* Forwards a disk, clock or shutdown command to one member.  Ignores other commands. */
void members_handle_command(struct members *self, uint8_t id, const struct command *command);

struct node_set members_stopping_nodes(const struct members *self);

/* Emits an event for the next command started by `ringleader exec`.  Returns false if there is
 * none. */
bool members_emit_exec(struct members *self);
