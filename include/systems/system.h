/* A real, unmodified system as the nodes of a ring, in real time.
 *
 * Each member lives in a sandbox (systems/member.c).  One thread carries their Ethernet frames over
 * the ring's links, so every fault happens to real packets; only a few of them become
 * events.  The same thread collects the members' states and drives their clients.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "program/launcher.h"
#include "systems/member.h"
#include "threads/cluster.h"
#include "trace/header.h"

enum { SYSTEM_PATH_BYTES = 16384 };

struct system_config {
    char command[JOB_COUNT][PROGRAM_COMMAND_BYTES]; /* for a shell; "": there is no client */
    char ports[200];                                /* as traffic_init() takes them */
    char path[SYSTEM_PATH_BYTES];                   /* the members' PATH */
    /* For a shell: runs the file with the verb "$1".  "": it has no further verbs. */
    char verb_command[PROGRAM_COMMAND_BYTES];
    /* All options of the file.  The commands above have only those without a scope. */
    char options[PROGRAM_BYTES];
    bool is_users[JOB_COUNT]; /* that command is not the file's, and takes no options */
    bool has_before_start, has_after_start; /* the verbs that run once */
    bool needs_root;                        /* the commands run as user 0 of the sandbox */
    int server_stop_signal;                 /* for `stop-server` */
    /* With a service, the above is for the nodes of its store, and this for its copies. */
    char store_name[NAME_BYTES]; /* a host name for the store, or "" */
    char variables[2048];        /* "NAME=VALUE " each, as a file's `# variables:` has them */
};

/* How system_try() runs a command.  With only a limit, that is in the first member. */
struct system_trial {
    uint8_t node;
    int64_t disk_us;        /* the delay of its disk, or DISK_FAILS or DISK_FULL */
    int64_t limit_ns;       /* of real time */
    struct text *last_line; /* gets the last line of its stderr, unless NULL */
};

/* Runs the start command of `config` alone in the sandbox of one member, whose packets go nowhere.
 * Returns its status as a shell reports it; -1 if it has not ended within the limit, or if there is
 * no sandbox. */
int system_try(const struct trace_header *header, const struct system_config *config,
               const struct system_trial *trial, struct launcher *launcher);

/* Starts and ends an idle member whose clock is movable.  ERR_NO_SANDBOX: this machine does not
 * allow that, and *info says why; also the errors of process_start(). */
enum err system_probe_clocks(struct launcher *launcher, struct err_info *info);

/* Starts all members.  Copies header and config, borrows the launcher.  On failure nothing is left
 * open and *out is NULL: ERR_NO_SANDBOX, ERR_USAGE (ports), ERR_WRITE (logs), and the errors of
 * process_start(). */
enum err system_open(const struct trace_header *header, const struct system_config *config,
                     struct launcher *launcher, struct cluster **out, struct err_info *info);
