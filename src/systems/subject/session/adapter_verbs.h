/* Parses the metadata lines with which an adapter declares its optional verbs (`# actions:`, `#
 * manager:`, `# setup-steps:`) and the user that runs them (`# user:`).  See adapter_file.h. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/system.h"

/* Validates the metadata lines, and sets `actions` and `component` of the struct system_setup in
 * *programs.  Returns ERR_USAGE for an invalid line. */
enum err adapter_verbs_read(const struct adapter_file *file, struct program_config *programs,
                            struct err_info *info);

/* Sets the members of *config that depend on the metadata lines.  Returns the errors of
 * adapter_verbs_read() and adapter_file_format_command(). */
enum err adapter_verbs_configure(const struct adapter_file *file, struct system_config *config,
                                 struct err_info *info);

bool adapter_verbs_need_root(const struct adapter_file *file);
