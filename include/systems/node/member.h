/* The init process (PID 1) of a member's sandbox: `ringleader --member`. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

#define MEMBER_ARGUMENT "--member"
#define MEMBER_NEEDS_LINUX                                                                         \
    "real systems need Linux, which gives each node a network of its own: on macOS run "           \
    "ringleader in a Linux virtual machine"

enum member_job { JOB_START, JOB_STATE, JOB_WRITE, JOB_READ, JOB_LOOKUP, JOB_REPLICA, JOB_COUNT };

/* Creates the sandbox described by the environment and forks its init process.  Exits with the
 * service's status.  If it cannot start, the last line on stderr gives the reason. */
_Noreturn void member_main(void);

/* Environment variable with the path of the pipe to which member_exec() atomically writes a struct
 * member_exec_notice. */
#define MEMBER_EXEC_PIPE_VARIABLE "RINGLEADER_EXEC_PIPE"
#define MEMBER_PARENT_VARIABLE "RINGLEADER_PARENT_DIR" /* launcher.parent_dir */
struct member_exec_notice {
    uint8_t node;
    char command_line[EVENT_TEXT_BYTES];
};

/* Runs `command` in the sandbox of a member of another ringleader process, and waits for it.
 * Notifies that ringleader first, for its trace.  The caller must have no threads, and stays in the
 * sandbox afterwards.  `ringleader_pid` is the pid of that ringleader, or 0 if only one is running.
 * *status is the exit status as a shell reports it.  ERR_USAGE: there is no such member, or
 * several. ERR_UNSUPPORTED. */
enum err member_exec(long ringleader_pid, uint8_t node, char *const *command, int *status,
                     struct err_info *info);

/* Delay before a service instance that has exited is restarted. */
#define MEMBER_RESTART_DELAY_US US_PER_S
/* Environment variables for the init process: the node count and, for a service instance, its
 * patterns (by enum work_kind) and how to reach the store. */
#define MEMBER_NODES_VARIABLE "RINGLEADER_NODES"
#define MEMBER_NAMES_VARIABLE "RINGLEADER_NAMES" /* --names */
#define MEMBER_SELF_VARIABLE "RINGLEADER_SELF"   /* its letter, EXTERNAL_CLIENT_NAME or APP_NAME */
extern const char *const member_pattern_variables[WORK_ENDS + 1];
#define MEMBER_STORE_PORTS_VARIABLE "RINGLEADER_STORE_PORTS"
#define MEMBER_STORE_NAME_VARIABLE "RINGLEADER_STORE_NAME"
/* The node to which the store's ports and host name are routed. */
#define MEMBER_ENTRY_VARIABLE "RINGLEADER_ENTRY"
/* Set if this member may be the entry node. */
#define MEMBER_IS_ENTRY_VARIABLE "RINGLEADER_REACHED"
/* For an application: the command of each --app (this prefix plus its index), and the command of
 * --request. */
#define MEMBER_APP_VARIABLE "RINGLEADER_APP_"
#define MEMBER_REQUEST_VARIABLE "RINGLEADER_REQUEST"
/* If set, the member's commands run as user 0. */
#define MEMBER_ROOT_VARIABLE "RINGLEADER_ROOT"
/* The list for redact_inherit(). */
#define MEMBER_SECRETS_VARIABLE "RINGLEADER_SECRETS"
/* Lists the user-supplied commands: names from member_job_variables, or MEMBER_USER_INSTANCE for a
 * service instance. */
#define MEMBER_USER_JOBS_VARIABLE "RINGLEADER_USERS"
#define MEMBER_USER_INSTANCE "copy"

/* Special values for the delay in a `disk` request. */
enum { DISK_FAILS = -1, DISK_FULL = -2 };
/* The environment variables that pass the shell command of each job. */
extern const char *const member_job_variables[JOB_COUNT];
