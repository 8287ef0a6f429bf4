/* Short descriptions of the faults that a running node can have. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/phrase.h"
#include "core/trace/state.h"

/* Returns the node's faults, such as "unplugged, its disk is full", or "" if it has none.  Uses
 * shorter forms if the text would exceed `cols` columns. */
struct phrase node_faults_describe(const struct state *state, uint8_t node, int cols);
/* Appends `fault` to a comma-separated list. */
void node_faults_append(struct text *out, const char *fault);

static inline bool node_faults_any(const struct state *state, uint8_t node) {
    return node_faults_describe(state, node, 0).data[0] != '\0';
}
