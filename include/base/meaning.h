/* "Did you mean": which of our words somebody meant by one that we do not have.
 *
 * To teach it a word of another tool, add that to the table in base/meaning.c.  Case does not
 * count, and an underscore is taken for a hyphen.  The results point into `words`. */
#pragma once

#include <stddef.h>

/* Returns the one of `words` that means the same as `typed`, or NULL. */
const char *meaning_of(const char *typed, const char *const *words, size_t count);

/* Like meaning_of(), or else the word of which `typed` is a slip of the pen.  A word that is known
 * to mean something else is never taken for a slip.  NULL: there is nothing to suggest. */
const char *meaning_nearest(const char *typed, const char *const *words, size_t count);
