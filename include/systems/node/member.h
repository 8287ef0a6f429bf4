/* The first process in a member's sandbox: `ringleader --member`. */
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

/* Makes the sandbox that the environment describes, and forks its first process.  Exits with the
 * service's status.  If it cannot start, its last line on stderr says why. */
_Noreturn void member_main(void);

/* What member_exec() writes, in one piece, to the pipe whose path is in this variable of a member.
 */
#define MEMBER_EXEC_PIPE_VARIABLE "RINGLEADER_EXEC_PIPE"
#define MEMBER_PARENT_VARIABLE "RINGLEADER_PARENT_DIR" /* launcher.parent_folder */
struct member_exec_notice {
    uint8_t node;
    char command_line[EVENT_TEXT_BYTES];
};

/* Runs a command in the sandbox of a member of another ringleader, and waits for it.  That
 * ringleader is told first, for its trace.  This process must have no threads, and stays in the
 * sandbox.
 *   run     that ringleader's process; 0: the only one
 *   status  as a shell reports it
 * ERR_USAGE: there is no such member, or several; ERR_UNSUPPORTED. */
enum err member_exec(long run, uint8_t node, char *const *command, int *status,
                     struct err_info *info);

/* A copy of a service that has ended starts again after this. */
#define MEMBER_RESTART_US US_PER_S
/* Environment variables for the first process: the number of all nodes; and for a copy of a service
 * its patterns by enum work_kind, and how to reach the store. */
#define MEMBER_NODES_VARIABLE "RINGLEADER_NODES"
#define MEMBER_NAMES_VARIABLE "RINGLEADER_NAMES" /* --names */
#define MEMBER_SELF_VARIABLE "RINGLEADER_SELF"   /* its letter, EXTERNAL_CLIENT_NAME or APP_NAME */
extern const char *const member_pattern_variables[WORK_ENDS + 1];
#define MEMBER_STORE_PORTS_VARIABLE "RINGLEADER_STORE_PORTS"
#define MEMBER_STORE_NAME_VARIABLE "RINGLEADER_STORE_NAME"
/* The name of the node to which those ports and that host name lead. */
#define MEMBER_ENTRY_VARIABLE "RINGLEADER_ENTRY"
/* If this one is set, the member may be that node. */
#define MEMBER_IS_ENTRY_VARIABLE "RINGLEADER_REACHED"
/* For an application: the command of each --app, with its index after this name, and that of
 * --request. */
#define MEMBER_APP_VARIABLE "RINGLEADER_APP_"
#define MEMBER_REQUEST_VARIABLE "RINGLEADER_REQUEST"
/* If this one is set, the member's commands run as user 0. */
#define MEMBER_ROOT_VARIABLE "RINGLEADER_ROOT"
/* The list for redact_inherit(). */
#define MEMBER_SECRETS_VARIABLE "RINGLEADER_SECRETS"
/* What is the user's own: some of member_job_variables, or the word for a copy of a service. */
#define MEMBER_USER_JOBS_VARIABLE "RINGLEADER_USERS"
#define MEMBER_USER_INSTANCE "copy"

/* In place of a delay in the request `disk`. */
enum { DISK_FAILS = -1, DISK_FULL = -2 };
/* The environment variables that pass the shell command of each job. */
extern const char *const member_job_variables[JOB_COUNT];
