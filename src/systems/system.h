/* Runs a real, unmodified system as the nodes of a cluster, in real time.
 *
 * Each member runs in a sandbox (systems/node/member.c).  One thread forwards their Ethernet frames
 * over the simulated links, so every fault applies to real packets.  Only a sample of the frames
 * become events.  The same thread collects the members' states and drives their clients.
 */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "runtime/threads/cluster.h"
#include "systems/node/config.h"

/* Starts all members.  Copies header and config, borrows the launcher.  On failure nothing is left
 * open and *out is NULL: ERR_UNSUPPORTED, ERR_USAGE (ports), ERR_WRITE (logs), and the errors of
 * process_start(). */
enum err system_open(const struct trace_header *header, const struct system_config *config,
                     struct launcher *launcher, struct cluster **out, struct err_info *info);
