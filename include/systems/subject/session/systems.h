/* Sets up and starts a real system, a database or server cluster whose nodes run in namespaces.
 * The system is defined by a built-in adapter in src/adapters, by the user's adapter, or by any
 * command together with --state.  See assets/manual/embedded.md. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cluster.h"

/* Defaults, used if the adapter declares no value. */
#define SYSTEM_NODES 3
#define SYSTEM_FAILOVER_US (3 * US_PER_S) /* how long a failover may take */
#define SYSTEM_OVERLAP_US                                                                          \
    (2 * US_PER_S) /* allowed overlap of leaders; far above the polling delay */

/* Returns true if `programs` specifies a real system or a service, rather than a node program that
 * speaks the JSON node protocol. */
bool systems_match(const struct program_config *programs);
/* Runs the adapter of the system or lock store, and fills in the nodes, timers, version and clients
 * in *settings.  Returns ERR_USAGE if the system is not installed or does not support the settings.
 * Then sets *bad_setting if the offending setting is known. */
enum err systems_apply_defaults(struct settings *settings, enum setting *bad_setting,
                                struct err_info *info);

/* Asks the adapter to validate each node's options without starting a cluster.  Sets *are_checked
 * to false if the adapter has no verb `check-options`, or if this machine cannot run it.  Returns
 * ERR_USAGE for invalid options. */
enum err systems_check_options(const struct trace_header *header, bool *are_checked,
                               struct err_info *info);

struct config_hash {
    char argument[PROGRAM_BYTES]; /* of --config */
    uint64_t hash; /* of the contents that the nodes get, with the known secrets masked */
};

/* What is known of the --config files. */
struct config_listing {
    struct buffer settings; /* a string: the adapter's `# file-setting:` lines, "NAME\tVALUE" */
    struct buffer hashes;   /* a struct config_hash for each file */
};

/* Fills the zeroed *out.  Returns an error of loading the adapter or of reading a file.  Call
 * config_listing_free() even then. */
enum err systems_list_config(const struct trace_header *header, struct config_listing *out,
                             struct err_info *info);
void config_listing_free(struct config_listing *self);

/* Starts the cluster described by `header`.  The caller closes *out with cluster_close().  Each
 * verb (start, state, write, read) runs the user's command if one was specified, and the adapter
 * otherwise. */
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);

/* Appends the installed version of a built-in system (or "not installed") and its install
 * command. */
void systems_describe(const char *name, struct text *version, struct text *install);

/* Sets *out to Python source that subclasses the adapter of a built-in system or store, as a
 * template for the user.  *out is never freed. */
enum err systems_generate_subclass(const struct builtin *system, const char **out,
                                   struct err_info *info);
