/* Dashboard hooks shared by real systems and services, the two subjects whose nodes run in a
 * sandbox of namespaces. */
#pragma once

#include <stdbool.h>

#include "core/trace/command.h"
#include "runtime/io/builtin.h"
#include "tui/draw/appearance.h"
#include "tui/pages/menu_faults.h"
#include "tui/subject_tui.h"

/* These are members of struct subject_tui. */
/* One element: the embedded assets/dashboard-help-systems.txt. */
extern const struct builtin sandbox_help[];
extern const struct glyph sandbox_glyphs[];
extern const struct node_job sandbox_exec_job;
void sandbox_offer_faults(const struct fault_menu *menu);
bool sandbox_undo_fault(const struct command *fault, struct command *out);
