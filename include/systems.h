/* systems.h - real systems as nodes, each in namespaces of its own. */
#ifndef SYSTEMS_H
#define SYSTEMS_H

#include "program.h"

/* ==== The first process in a member's sandbox: `ringleader --member`.
 *
 * It runs the service, the state command and the client, and ends when its stdin does, however
 * ringleader has ended; the kernel then kills everything in the sandbox.  Its stdin is a socket, on
 * which it first sends the sandbox's packet socket.  Then both sides speak in lines:
 *
 *   to it     freeze, thaw, shutdown, disk DELAY_US (as in struct disk), write NUMBER, read
 *   from it   state LINE            of the state command; `unknown` where that says nothing
 *             wrote LINE            once for each `write`: the client's answer
 *             found LINE            what the client reads, and then …
 *             read whole|failed     … once for each `read`
 *             note TEXT, warning TEXT, error TEXT
 */

#define MEMBER_ARGUMENT "--member"
#define MEMBER_WAITS "waits for its disk" /* a note, once in each hang */
#define MEMBER_NEEDS_LINUX                                                                         \
    "real systems need Linux, which gives each node a network of its own: on macOS run "           \
    "ringleader in a Linux virtual machine"

/* Its commands, each for a shell, come in these variables. */
#define MEMBER_JOBS(X) X(START) X(STATE) X(WRITE) X(READ)
#define MEMBER_VARIABLE(job) "RINGLEADER_" #job

enum member_job {
#define X(job) JOB_##job,
    MEMBER_JOBS(X)
#undef X
    JOB_COUNT
};

/* Exits as the service does.  What keeps it from starting is the last line on stderr. */
_Noreturn void member_main(void);

/* Runs a command in the sandbox of a member of another ringleader, and waits for it.  This process
 * must have no threads, and stays in the sandbox.
 *   run     that ringleader's process; 0: the only one
 *   status  as a shell would tell it
 * ERR_USAGE: there is no such member, or several; ERR_NO_SANDBOX. */
enum err member_exec(long run, uint8_t node, char *const *command, int *status,
                     struct err_info *info);

/* ==== A real, unmodified system as the nodes of a ring, in real time.
 *
 * Each member lives in a sandbox (systems/member.c).  One thread carries their Ethernet frames over
 * the ring's links, so every fault happens to real packets; systems/traffic.h chooses the few that
 * become events.  The same thread hears how members stand and drives their clients.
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

#endif
