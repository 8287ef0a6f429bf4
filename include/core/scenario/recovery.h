/* The condition `ready`: are nodes really back? */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* Returns why a node is not ready, in words that can follow "A is", or NULL if it is ready.  They
 * may be part of *state. */
const char *recovery_unready_reason(const struct state *state, uint8_t node, int64_t now_us);
/* Is each of these nodes ready?  *recheck_us is lowered to when time alone may change the answer.
 */
bool recovery_is_ready(const struct state *state, struct node_set nodes, int64_t now_us,
                       int64_t *recheck_us);
/* Adds "; ..." for each of these nodes that is not ready. */
void recovery_add_unready(const struct state *state, struct node_set nodes, int64_t now_us,
                          struct text *out);
