/* Sets up a service and its lock store.  A service is the user's program, whose instances compete
 * for a lock.  The lock store, such as Redis or etcd, holds that lock.  See
 * assets/manual/locks.md. */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/system_setup.h"

/* The defaults of -n and --lease. */
#define SERVICE_INSTANCES SYSTEM_NODES
#define SERVICE_LEASE_US (10 * US_PER_S)

struct adapter_file;

/* Checks that the settings include the service's command, --store, and valid output patterns.
 * Returns ERR_USAGE otherwise. */
enum err stores_check_options(struct settings *settings, struct err_info *info);
/* Checks the output patterns --works, --begins and --ends.  They also apply to a custom system, the
 * user's own server. */
enum err stores_check_patterns(struct system_setup *setup, struct err_info *info);

/* Finds the adapter named by --store.  Returns ERR_USAGE if there is none. */
enum err stores_find(const char *command, struct adapter_file *out, struct err_info *info);

/* Returns the number of service instances.  Call before stores_add_nodes(). */
uint8_t stores_count_instances(const struct settings *settings);
/* Determines the numbers of instances and store nodes, and sets settings->nodes to their sum.
 * Returns ERR_USAGE if they are invalid. */
enum err stores_add_nodes(const struct adapter_file *file, struct settings *settings,
                          struct err_info *info);

/* Turns the options --store and --store-nodes into those of a real system that consists of the
 * store alone.  Call before the run is prepared.  Returns ERR_USAGE if -n was specified. */
enum err stores_run_alone(struct settings *settings, struct err_info *info);
/* Validates settings->nodes for such a system, or sets it to the store's default. */
enum err stores_choose_nodes_alone(const struct adapter_file *file, struct settings *settings,
                                   struct err_info *info);

/* The stores shown in help and error messages, in that order; NULL-terminated. */
extern const char *const stores_common[];

/* Describes one of stores_common.  Appends its installed version (or "not installed"), its install
 * command, and the names of the environment variables passed to the service. */
void stores_describe(const char *name, struct text *version, struct text *install,
                     struct text *variables);
