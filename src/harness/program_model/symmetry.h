/* Symmetry reduction for the model checker of node programs.
 *
 * One state represents all states that differ only in node names.  This is sound if the nodes are
 * interchangeable, which is verified on their responses: each new step is queried again with the
 * names permuted in the input and the memory, and the response must be permuted in the same way.
 * Raft nodes are interchangeable.  Nodes that rank each other by name or form a ring are not.
 */
#pragma once

#include <stdint.h>

#include "harness/program_model/model.h"

/* Allocates self->symmetry, to be released with free().  Records a cache error on failure. */
void symmetry_open(struct explorer *self);

/* Verifies symmetry for the newly cached steps.  Returns false if the nodes are not
 * interchangeable. */
bool symmetry_verify(struct explorer *self);

/* Writes to `out` the canonical representative of `state` under node permutation, and returns the
 * permutation that produces it. */
int symmetry_canonicalize(struct explorer *self, const uint16_t *state, uint16_t *out);

/* Writes to `out` the image of `state` under a permutation of the nodes. */
void symmetry_apply(struct explorer *self, int permutation, const uint16_t *state, uint16_t *out);

/* Caches the images of a local state under all permutations, so that threads only read them. */
void symmetry_precompute_local(struct explorer *self, uint16_t local);
/* Like symmetry_precompute_local(), for all JSON values and message sets. */
void symmetry_precompute_values(struct explorer *self);
