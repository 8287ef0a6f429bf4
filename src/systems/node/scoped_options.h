/* Options of a real system that are not for all nodes.
 *
 * Options are words for a shell.  A word may begin with a scope: `C:` or `B,C:` for these nodes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"

/* Checks the scopes against these nodes.  ERR_USAGE. */
enum err scoped_options_check(const char *options, struct node_set nodes, struct err_info *info);

/* Is it an option `action.NAME=...` or `loop.NAME=...`, without quotes or a scope before it? */
bool scoped_options_is_definition(const char *option);
/* Appends to the actions those that the options define: NAME for `action.NAME=TOOL ...`, and
 * NAME-on and NAME-off for `loop.NAME=TOOL ...`.  Those whose text has {target} require a target,
 * and those that read it from an @FILE may have one.  TOOL must be in the list `tools`, and no name
 * in `reserved`.  ERR_USAGE. */
enum err scoped_options_define_actions(const char *options, const char *tools, const char *reserved,
                                       struct programs *programs, struct err_info *info);

/* These add words, each after a blank and without its scope: those that have none, and those of a
 * node. */
void scoped_options_add_common(const char *options, struct text *out);
void scoped_options_add_of_node(const char *options, uint8_t node, struct text *out);
