/* Sets up and starts real systems, defined by a class in src/adapters, a user's adapter, or any
 * command with --state.  See assets/manual/embedded.md. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/threads/cluster.h"

/* Defaults for adapters that declare none. */
#define SYSTEM_NODES 3
#define SYSTEM_FAILOVER_US (3 * US_PER_S) /* how long a failover may take */
#define SYSTEM_OVERLAP_US                                                                          \
    (2 * US_PER_S) /* allowed overlap of leaders; far above the polling delay */

/* Returns true if the commands denote a real system or a service, rather than a program that uses
 * the node protocol. */
bool systems_match(const struct program_config *programs);
/* Runs the adapter of the system or store to fill in the nodes, timers, version and clients.
 * Returns ERR_USAGE if the system is not installed or does not support the settings, and may then
 * set *culprit to the offending setting. */
enum err systems_apply_defaults(struct settings *settings, enum setting *bad_setting,
                                struct err_info *info);

/* Has the adapter validate each node's options without starting a cluster.  Sets *are_checked to
 * false if the adapter has no such verb or this machine cannot run it.  Returns ERR_USAGE for
 * invalid options. */
enum err systems_check_options(const struct trace_header *header, bool *are_checked,
                               struct err_info *info);

/* Starts the cluster described by `header`.  The caller closes *out with cluster_close().  Each job
 * (start, state, write, read) runs the user's command for it, or else the adapter with that
 * verb. */
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);

/* Appends the installed version of a built-in system (or "not installed") and its install
 * command. */
void systems_describe(const char *name, struct text *version, struct text *install);

/* Sets *out (never freed) to the source of a template subclass of a built-in system or store. */
enum err systems_generate_subclass(const struct builtin *system, const char **out,
                                   struct err_info *info);
