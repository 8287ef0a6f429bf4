/* systems/system.h - a real, unmodified system as the nodes of a ring, in real time.
 *
 * Each member lives in a sandbox (systems/member.h).  One thread carries their Ethernet frames over
 * the ring's links, so every fault happens to real packets; systems/traffic.h chooses the few that
 * become events.  The same thread hears how members stand and drives their clients.
 */
#ifndef SYSTEMS_SYSTEM_H
#define SYSTEMS_SYSTEM_H

#include "program/launcher.h"
#include "systems/member.h"
#include "threads/cluster.h"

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
