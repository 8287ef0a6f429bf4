/* Searches the manual and prints the matching Markdown unchanged.
 *
 * A section runs from its heading to the next heading of the same or a higher level.  Searches
 * ignore case and treat a hyphen as a space.
 */
#pragma once

#include <stdio.h>

#include "runtime/io/builtin.h"

/* Prints the sections of `page` called `name` (singular or plural).  Returns true if there are any.
 * A section's names are its heading, the comma-separated parts of the heading, and the aliases in a
 * comment below the heading:
 *
 *     ### pause, resume
 *     <!-- also: stall, freeze -->
 */
bool sections_print_named(FILE *out, const struct builtin *page, const char *name);

/* Prints, under their headings, the paragraphs of `page` that have a word starting with `query`.
 * Returns true if there are any. */
bool sections_print_mentions(FILE *out, const struct builtin *page, const char *query);
