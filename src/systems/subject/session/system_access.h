/* Configures how the user's service or application connects to the system: the host name, and the
 * environment variables from the adapter's "# variables:" and "# cluster-variables:" lines. */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "systems/node/node_config.h"
#include "systems/subject/session/adapter_file.h"

/* Fills in `store_name` and `variables` of *out.  Returns ERR_USAGE if the variables are too
 * long. */
enum err system_access_configure(const struct adapter_file *file, const struct trace_header *header,
                                 struct system_config *out, struct err_info *info);
/* Appends the names in "# variables:", separated by spaces. */
void system_access_append_names(const struct adapter_file *file, struct text *out);
