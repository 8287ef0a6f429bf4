/* Real systems as nodes: a class of src/adapters, the user's file, or any command with --state.
 * assets/manual/embedded.md has the contract. */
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

/* The defaults, where a system's file names none. */
#define SYSTEM_NODES 3
#define SYSTEM_FAILOVER_US (3 * US_PER_S) /* how long a failover may take */
#define SYSTEM_OVERLAP_US                                                                          \
    (2 * US_PER_S) /* two may seem to lead so long: far above polling's delay */

/* Do these commands stand for a real system or a service, rather than for a program that speaks the
 * node protocol? */
bool systems_match(const struct programs *programs);
/* Runs the file of the system, or of a service's store, to fill in nodes, timers, version and
 * clients. ERR_USAGE: it is not installed, or does not suit the settings; *blamed may then be set
 * to the setting that is at fault. */
enum err systems_complete(struct settings *settings, enum setting *culprit, struct err_info *info);

/* Lets the system's file check the options of each node, without starting a cluster.  *are_checked
 * is false if the file has no verb for that, or if this machine cannot run it.  ERR_USAGE. */
enum err systems_check_options(const struct trace_header *header, bool *are_checked,
                               struct err_info *info);

/* Starts the members of the system in the header.  The caller closes *out with cluster_close().  On
 * failure *info says why.  Each job (start, state and, with clients, write and read) runs the
 * command that the user gave for it, or else the system's file with that verb. */
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);

/* Adds the installed version of a built-in system, or "not installed", to `version`, and how to
 * install it to `install`. */
void systems_describe(const char *name, struct text *version, struct text *install);

/* Sets *out, which is never freed, to the source of a short subclass of a built-in system or store.
 */
enum err systems_subclass(const struct builtin *system, const char **out, struct err_info *info);
