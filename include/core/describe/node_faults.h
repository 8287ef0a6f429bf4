/* The faults that a node has although it may run, in few words. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/explanation_lines.h"
#include "core/trace/state.h"

/* Returns them, such as "unplugged, its disk is full", or "" if it has none.  If that takes more
 * than `cols` columns, the words are shorter. */
struct phrase node_faults_describe(const struct state *state, uint8_t node, int cols);
/* Appends one fault to such a list. */
void node_faults_add(struct text *out, const char *fault);

static inline bool node_faults_any(const struct state *state, uint8_t node) {
    return node_faults_describe(state, node, 0).data[0] != '\0';
}
