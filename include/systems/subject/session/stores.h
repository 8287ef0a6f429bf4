/* A service and the store of its lock.  assets/manual/locks.md has the contract. */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/setup.h"

/* The defaults of -n and --lease. */
#define SERVICE_INSTANCES SYSTEM_NODES
#define SERVICE_LEASE_US (10 * US_PER_S)

struct adapter_file;

/* Checks that a service has its command, its store and its patterns.  ERR_USAGE. */
enum err stores_check_options(struct settings *settings, struct err_info *info);
/* Checks only --works, --begins and --ends, which one's own system can have, too. */
enum err stores_check_patterns(struct system_setup *setup, struct err_info *info);

/* Finds the file that --store names.  ERR_USAGE. */
enum err stores_find(const char *command, struct adapter_file *out, struct err_info *info);

/* Returns how many copies of the service run.  Call it before stores_add_nodes(). */
uint8_t stores_count_instances(const struct settings *settings);
/* Decides how many copies and nodes of the store there are, and makes settings->nodes their sum.
 * ERR_USAGE. */
enum err stores_add_nodes(const struct adapter_file *file, struct settings *settings,
                          struct err_info *info);

/* The stores that people are told of first, in that order; NULL ends the list. */
extern const char *const stores_common[];

/* Adds the installed version of one of these, or "not installed", to `version`, the command that
 * installs it to `install`, and the names of the variables that a service gets to `variables`. */
void stores_describe(const char *name, struct text *version, struct text *install,
                     struct text *variables);
