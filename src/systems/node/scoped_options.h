/* Options of a real system that are not for all nodes.
 *
 * Options are words for a shell.  A word may begin with a scope: `C:` or `B,C:` for these nodes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"

/* Checks the scopes against these nodes.  ERR_USAGE. */
enum err scoped_options_check(const char *options, struct node_set nodes, struct err_info *info);

/* Returns ERR_USAGE if a name is given twice without a scope, or twice for the same node. */
enum err scoped_options_check_duplicates(const char *options, struct err_info *info);

/* These add words, each after a blank and without its scope: those that have none, and those of a
 * node. */
void scoped_options_add_common(const char *options, struct text *out);
void scoped_options_add_for_node(const char *options, uint8_t node, struct text *out);
