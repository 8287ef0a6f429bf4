/* A service and the store of its lock.  assets/manual/locks.md has the contract. */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/threads/cluster.h"
#include "systems/subject/session/systems.h"

/* The defaults of -n and --set failover.  A service's lease is not known. */
#define SERVICE_COPIES SYSTEM_NODES
#define SERVICE_FAILOVER_US (10 * US_PER_S)

/* Checks the options of a service, and that it and its store can be run.  Fills in the settings
 * that were not given, and adds the store's nodes to settings->nodes.  ERR_USAGE says what is wrong
 * or not installed. */
enum err stores_complete(struct settings *settings, struct err_info *info);

/* The stores that people are told of first, in that order; NULL ends the list. */
extern const char *const stores_usual[];

/* Adds the installed version of one of these, or "not installed", to `version`, the command that
 * installs it to `install`, and the names of the variables that a service gets to `variables`. */
void stores_describe(const char *name, struct text *version, struct text *install,
                     struct text *variables);

/* Starts the store of the service in the header, and then its copies.  The caller closes *out with
 * cluster_close().  On failure *info says why. */
enum err stores_open(const struct trace_header *header, struct cluster **out,
                     struct err_info *info);
