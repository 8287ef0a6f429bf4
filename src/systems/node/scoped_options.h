/* Handles options of a real system that apply only to some nodes.
 *
 * Options are shell words.  A word may start with a scope, such as `C:` or `B,C:`, which restricts
 * it to those nodes.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"

/* Returns ERR_USAGE if a scope is malformed or names a node that is not in `nodes`. */
enum err scoped_options_check(const char *options, struct node_set nodes, struct err_info *info);

/* Returns ERR_USAGE if an option appears twice without a scope, or twice for the same node. */
enum err scoped_options_check_duplicates(const char *options, struct err_info *info);

/* Appends the options that have no scope, each preceded by a blank. */
void scoped_options_append_common(const char *options, struct text *out);
/* Appends the options scoped to `node`, without their scopes, each preceded by a blank. */
void scoped_options_append_for_node(const char *options, uint8_t node, struct text *out);
