/* The terms that programs report. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

#define TERM_NONE UINT32_MAX /* the program reports none */
/* Returns true if `term` is later than `known`.  Any term is later than TERM_NONE. */
static inline bool term_is_newer(uint32_t term, uint32_t known) {
    return term != TERM_NONE && (known == TERM_NONE || term > known);
}

/* A named term is a number and a node, which breaks ties: [3, "B"] is newer than [3, "A"] and older
 * than [4, "A"].  It is packed so that a newer term is a greater integer. */
enum { TERM_NAMES = 16, TERM_NUMBER_MAX = 100000000 };
#define TERM_NAMED UINT32_C(0x80000000)
/* Packs a number, at most TERM_NUMBER_MAX, and a node or NODE_NONE into a term. */
static inline uint32_t term_with_name(uint32_t number, uint8_t node) {
    return TERM_NAMED + number * TERM_NAMES + (node == NODE_NONE ? 0 : node + 1u);
}
/* Returns true if the term was packed by term_with_name(). */
static inline bool term_is_named(uint32_t term) {
    return term != TERM_NONE && term >= TERM_NAMED;
}
static inline uint32_t term_number(uint32_t term) {
    return term_is_named(term) ? (term - TERM_NAMED) / TERM_NAMES : term;
}
/* Returns the node that the term names, or NODE_NONE. */
static inline uint8_t term_node(uint32_t term) {
    const bool nobody = !term_is_named(term) || term % TERM_NAMES == 0;
    return nobody ? NODE_NONE : (uint8_t)(term % TERM_NAMES - 1);
}
/* Returns a term as "3", or as "3/B" if it names a node. */
struct short_text short_term(uint32_t term);
/* Appends `prefix` and "term 3"; nothing for TERM_NONE. */
void term_describe(const char *prefix, uint32_t term, struct text *out);
