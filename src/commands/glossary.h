/* The entries of the manual's glossary, assets/manual/glossary.md. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct glossary_entry {
    const char *markdown; /* static storage: from its heading on */
    size_t bytes;
};

/* Finds the entry for a word or phrase.  Case, hyphens and the "s" of a plural do not matter.
 * Returns false if there is none. */
bool glossary_find(const char *word, struct glossary_entry *out);

/* Returns the name of an entry that is spelt like `word`, or NULL.  It lasts until the next call.
 */
const char *glossary_nearest(const char *word);
