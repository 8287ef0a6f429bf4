/* A set of recent terms. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* The 64 terms up to `top`, which is bit 0.  A correct run never looks further back. */
struct term_set {
    uint32_t top;
    uint64_t mask; /* 0: empty */
};
/* Adds a term.  A new highest term shifts the window of 64 terms; one below the window is
 * ignored. */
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
/* Is the term in the set?  False for one that is too old to be remembered. */
static inline bool term_set_has(const struct term_set *self, uint32_t term) {
    return term <= self->top && self->top - term < 64 &&
           (self->mask >> (self->top - term) & 1) != 0;
}

/* Like term_set_has(), but true also for a term that is too old to be remembered. */
static inline bool term_set_may_have(const struct term_set *self, uint32_t term) {
    return term_set_has(self, term) || (term < self->top && self->top - term >= 64);
}
