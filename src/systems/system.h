/* Runs a real, unmodified system (a database or server cluster) as the nodes of a cluster, in real
 * time.
 *
 * Each node runs in a sandbox (systems/node/member.h).  One thread forwards the nodes' Ethernet
 * frames over the simulated links, so every fault applies to real packets.  Only a sample of the
 * frames become events.  The same thread collects the nodes' states and drives their clients.
 */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "runtime/threads/cluster.h"
#include "systems/node/node_config.h"

/* Starts all nodes.  Copies `header` and `config`, and borrows `launcher`.  On failure nothing is
 * left open and *out is NULL.  Fails with ERR_UNSUPPORTED, ERR_USAGE (malformed config->ports),
 * ERR_WRITE (a log cannot be created), or an error of process_start(). */
enum err system_open(const struct trace_header *header, const struct system_config *config,
                     struct launcher *launcher, struct cluster **out, struct err_info *info);
