/* A set of recent terms. */
#pragma once

#include <stdint.h>

/* A bitmap of the 64 terms up to `top`, which is bit 0.  A correct run never needs older terms. */
struct term_set {
    uint32_t top;
    uint64_t mask; /* 0: empty */
};
/* Adds a term.  A new highest term shifts the window; a term below the window is ignored. */
static inline void term_set_add(struct term_set *self, uint32_t term) {
    if (self->mask == 0) {
        *self = (struct term_set){ .top = term, .mask = 1 };
    } else if (term > self->top) {
        self->mask = term - self->top >= 64 ? 1 : self->mask << (term - self->top) | 1;
        self->top = term;
    } else if (self->top - term < 64) {
        self->mask |= UINT64_C(1) << (self->top - term);
    }
}
/* Returns true if the term is in the set; false if it is below the window. */
static inline bool term_set_has(const struct term_set *self, uint32_t term) {
    return term <= self->top && self->top - term < 64 &&
           (self->mask >> (self->top - term) & 1) != 0;
}

/* Like term_set_has(), but also true for a term below the window. */
static inline bool term_set_may_have(const struct term_set *self, uint32_t term) {
    return term_set_has(self, term) || (term < self->top && self->top - term >= 64);
}
