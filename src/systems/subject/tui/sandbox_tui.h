/* Dashboard hooks shared by real systems and services, the two subjects whose nodes run in a
 * sandbox of namespaces. */
#pragma once

#include "core/trace/command.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "tui/draw/appearance.h"
#include "tui/draw/strip.h"
#include "tui/pages/menu_faults.h"
#include "tui/pages/panel_lines.h"
#include "tui/subject_tui.h"

/* Adds the published ports of a running cluster to the status line, and how to get a shell. */
void sandbox_add_access_status(const struct trace_header *header, struct strip *strip);

/* Shows in the panel of a down node what its power loss has dropped. */
void sandbox_set_loss(struct panel *panel);

/* These are members of struct subject_tui. */
/* One element: the embedded assets/dashboard-help-systems.txt. */
extern const struct builtin sandbox_help[];
extern const struct glyph sandbox_glyphs[];
extern const struct node_exec sandbox_exec;
void sandbox_offer_faults(const struct fault_menu *menu);
bool sandbox_undo_fault(const struct command *fault, struct command *out);
