/* systems.h - real systems as nodes, each in namespaces of its own. */
#pragma once

#include "program.h"

/* ==== The first process in a member's sandbox: `ringleader --member`. */

#define MEMBER_ARGUMENT "--member"
#define MEMBER_WAITS "waits for its disk" /* a note, once in each hang */
#define MEMBER_NEEDS_LINUX                                                                         \
    "real systems need Linux, which gives each node a network of its own: on macOS run "           \
    "ringleader in a Linux virtual machine"

enum member_job { JOB_START, JOB_STATE, JOB_WRITE, JOB_READ, JOB_COUNT };

/* Exits with the service's status.  If it cannot start, its last line on stderr says why. */
_Noreturn void member_main(void);

/* Runs a command in the sandbox of a member of another ringleader, and waits for it.  This process
 * must have no threads, and stays in the sandbox.
 *   run     that ringleader's process; 0: the only one
 *   status  as a shell reports it
 * ERR_USAGE: there is no such member, or several; ERR_NO_SANDBOX. */
enum err member_exec(long run, uint8_t node, char *const *command, int *status,
                     struct err_info *info);

/* ==== A real, unmodified system as the nodes of a ring, in real time.
 *
 * Each member lives in a sandbox (systems/member.c).  One thread carries their Ethernet frames over
 * the ring's links, so every fault happens to real packets; only a few of them become
 * events.  The same thread collects the members' states and drives their clients.
 */

enum { SYSTEM_PATH_BYTES = 16384 };

struct system_config {
    char command[JOB_COUNT][PROGRAM_COMMAND_BYTES]; /* for a shell; "": there is no client */
    char ports[200];                                /* as traffic_init() takes them */
    char path[SYSTEM_PATH_BYTES];                   /* the members' PATH */
};

/* Starts all members.  Copies header and config, borrows the launcher.  On failure nothing is left
 * open and *out is NULL: ERR_NO_SANDBOX, ERR_USAGE (ports), ERR_WRITE (logs), and the errors of
 * process_start(). */
enum err system_open(const struct trace_header *header, const struct system_config *config,
                     struct launcher *launcher, struct cluster **out, struct err_info *info);
