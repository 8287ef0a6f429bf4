/* A service and the store of its lock.  assets/manual/locks.md has the contract. */
#pragma once

#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "scenario/setting.h"
#include "threads/cluster.h"
#include "trace/header.h"

/* The defaults of -n and --failover.  A service's lease is not known. */
#define SERVICE_COPIES 3
#define SERVICE_FAILOVER_US (10 * US_PER_S)

/* Checks the options of a service, and that it and its store can be run.  Fills in the settings
 * that were not given, and adds the store's nodes to settings->nodes.  ERR_USAGE says what is wrong
 * or not installed. */
enum err stores_complete(struct settings *settings, struct err_info *info);

/* Starts the store of the service in the header, and then its copies.  The caller closes *out with
 * cluster_close().  On failure *info says why. */
enum err stores_open(const struct trace_header *header, struct cluster **out,
                     struct err_info *info);
