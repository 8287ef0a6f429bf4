/* Determines the topology of a real system from the settings and the adapter's metadata: the number
 * of nodes, the kind of each node (such as witness or proxy), and whether the system is
 * multi-primary. */
#pragma once

#include "core/base/error.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/trace/system_setup.h"

/* Sets the number of nodes, the proxy's port and its number of servers in setup->assignment, as the
 * adapter found them in the --config files.  Returns ERR_USAGE for an invalid number. */
enum err topology_read_config_counts(const struct adapter_file *file, struct system_setup *setup,
                                     struct err_info *info);

/* Fills in the settings `nodes`, `kinds` and `leaders` where *settings omits them, and checks that
 * the adapter supports them.  Without an adapter, all values are supported.  On ERR_USAGE, sets
 * *bad_setting if the offending setting is known. */
enum err topology_apply_defaults(const struct adapter_file *file, struct settings *settings,
                                 enum setting *bad_setting, struct err_info *info);

/* Assigns the --config files to the nodes in `header`.  Returns ERR_USAGE if a file names a
 * nonexistent node or a proxy has no file.  Unless the user chose the number of nodes, it is also
 * an error if a cluster member has no file or is missing from the proxy's file. */
enum err topology_assign_files(const struct adapter_file *file, const struct trace_header *header,
                               struct settings *settings, struct err_info *info);
