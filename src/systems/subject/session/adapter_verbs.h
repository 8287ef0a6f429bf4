/* The lines in the head of a system's file that give it further verbs (`# actions:`, `# manager:`,
 * `# once:`), and the one that says who runs them (`# user:`). */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "core/trace/header.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/system.h"

/* Checks these lines, and sets `actions` and `component` of *programs.  A bad one is ERR_USAGE. */
enum err adapter_verbs_read(const struct adapter_file *file, struct programs *programs,
                            struct err_info *info);

/* Sets the members of *config that follow from these lines.  Errors as adapter_verbs_read() and
 * adapter_file_format_command(). */
enum err adapter_verbs_configure(const struct adapter_file *file, struct system_config *config,
                                 struct err_info *info);

/* Do the file's commands run as user 0? */
bool adapter_verbs_need_root(const struct adapter_file *file);
