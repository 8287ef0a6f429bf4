/* Evaluates the `ready` condition: whether nodes have fully rejoined the cluster. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* Returns why `node` is not ready, as a phrase that follows "A is", or NULL if it is ready.  The
 * result may point into *state. */
const char *recovery_unready_reason(const struct state *state, uint8_t node, int64_t now_us);
/* Returns true if all `nodes` are ready.  If the result may change without an event, sets
 * *recheck_us to min(*recheck_us, that time). */
bool recovery_is_ready(const struct state *state, struct node_set nodes, int64_t now_us,
                       int64_t *recheck_us);
/* Appends "; A is ..." for each of `nodes` that is not ready. */
void recovery_append_unready(const struct state *state, struct node_set nodes, int64_t now_us,
                             struct text *out);
