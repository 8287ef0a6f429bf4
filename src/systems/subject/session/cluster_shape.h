/* The shape of a real system's cluster: how many nodes it has, of which kinds, and whether several
 * of them lead.  The settings and the head of the system's file decide it together. */
#pragma once

#include "core/base/error.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/trace/setup.h"

/* Sets the numbers in setup->assignment to those that the files of --config describe.  ERR_USAGE.
 */
enum err cluster_shape_read_listed(const struct adapter_file *file, struct system_setup *setup,
                                   struct err_info *info);

/* Fills in `nodes`, `kinds` and `leaders` where *settings does not give them, and checks that the
 * file supports them.  A file without a head supports all.  ERR_USAGE; *blamed is then the setting
 * whose line is at fault, or else left as it is. */
enum err cluster_shape_complete(const struct adapter_file *file, struct settings *settings,
                                enum setting *culprit, struct err_info *info);

/* Fills in which of the nodes in `header` get each file of --config.  ERR_USAGE: a file is for a
 * node that does not exist, a proxy lacks one, or a member lacks one or is missing from the proxy's
 * although the user has not chosen their number. */
enum err cluster_shape_assign_files(const struct adapter_file *file,
                                    const struct trace_header *header, struct settings *settings,
                                    struct err_info *info);
