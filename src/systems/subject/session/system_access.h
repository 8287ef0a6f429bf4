/* How a service or an application finds a system: the lines "# variables:" and
 * "# cluster-variables:" of the system's file, and its host name. */
#pragma once

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "systems/node/config.h"
#include "systems/subject/session/adapter_file.h"

/* Fills in `store_name` and `variables` of *out.  ERR_USAGE: the variables are too long. */
enum err system_access_configure(const struct adapter_file *file, const struct trace_header *header,
                                 struct system_config *out, struct err_info *info);
/* Adds the names in "# variables:", with blanks between them. */
void system_access_add_names(const struct adapter_file *file, struct text *out);
