/* The processes of a cluster's members, as ringleader starts, instructs and ends them.
 *
 * Each is this very program, run again with MEMBER_ARGUMENT (member.h).  The outside client has
 * such a process, too, with the id CLIENT_EXTERNAL, and so has the application, EXTERNAL_APP. While
 * the cluster's thread runs, all calls need its lock, unless they say otherwise. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "systems/network/external_client.h"
#include "systems/node/config.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/writes.h"

/* What a member has been told.  The fault of its disk outlasts its life. */
struct member_state {
    bool is_frozen, is_stopping;
    int64_t disk_us;                     /* as in the `disk` request */
    char full_volume[SEARCH_TEXT_BYTES]; /* of the last `disk ... full`, or "" */
};

struct members {
    struct host *host;                /* borrowed; it has the processes of the nodes */
    const struct system_setup *setup; /* in the host's header */
    uint8_t nodes;
    struct system_config config;
    char shared[300];        /* $SHARED_DIR */
    int exec_pipe[2];        /* `ringleader exec` writes a struct member_exec_notice into it */
    struct process external; /* pid 0: there is no outside client */
    struct process app;
    uint8_t app_entry_node; /* its {host}; the owner sets it before the start */
    struct member_state requested[SANDBOXES_MAX];
};

/* Sets up a zeroed struct, and the host with it.  Nothing runs yet. */
void members_init(struct members *self, struct host *host, const struct trace_header *header,
                  const struct system_config *config, struct launcher *launcher);

/* Makes the pipe for `ringleader exec`.  ERR_NO_FD. */
enum err members_open_exec_pipe(struct members *self, struct err_info *info);

/* Makes the folder that all members share.  ERR_WRITE. */
enum err members_make_shared(struct members *self, struct err_info *info);

/* If the user wants the logs kept, has each member's stderr appended to a file in their folder.
 * ERR_WRITE. */
enum err members_save_logs(struct members *self, struct err_info *info);

/* Returns the process of any sandbox. */
struct process *members_process(struct members *self, uint8_t id);

/* Sends a request to the first process of a member, or of CLIENT_EXTERNAL. */
void members_send(struct members *self, uint8_t id, const char *line);

/* Starts such a process, and waits for the socket of its packets, which the caller then owns.  It
 * needs no lock: the thread touches nothing of a node that is dead.  ERR_UNSUPPORTED, and the
 * errors of process_start(). */
enum err members_start(struct members *self, uint8_t id, int *packet_fd, struct err_info *info);

/* Call it when a member's life ends. */
void members_forget(struct members *self, uint8_t id);

/* Ends the processes of these nodes, whose lives have ended, side by side.  It waits until nothing
 * runs in their sandboxes, so call it without the lock. */
void members_terminate(struct members *self, struct node_set targets);

/* Ends all processes, and closes the host.  Their folders are removed at once: databases are large,
 * and the launcher's folder may see many runs. */
void members_close(struct members *self);

/* Ends the life of a member whose process has exited.  If the cluster `is_starting`, that is no
 * finding: it returns ERR_USAGE, and the run must end instead. */
enum err members_handle_exit(struct members *self, uint8_t id, bool is_starting,
                             struct err_info *info);

/* Freezes or thaws all processes in a sandbox that runs. */
void members_freeze(struct members *self, uint8_t id, bool is_frozen);

/* Tells a member of the fault of its disk.  Call it at the start of each life. */
void members_send_disk(struct members *self, uint8_t id);

/* Begins the clean shutdown of a member that is alive. */
void members_shut_down(struct members *self, uint8_t id);

/* Passes a command on to one member, if it is about its disk, its clock or a clean shutdown. */
void members_handle_command(struct members *self, uint8_t id, const struct command *command);

/* Returns the members that are shutting down. */
struct node_set members_stopping(const struct members *self);

/* Emits an event for the next command that `ringleader exec` has begun.  Returns false if there is
 * none. */
bool members_emit_exec(struct members *self);
