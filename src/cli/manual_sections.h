/* Finds parts of the manual's pages, and prints their Markdown as it is.
 *
 * A section is a heading with all that follows, up to the next heading of the same or a higher
 * level.  In what is searched for, case does not matter, and a hyphen counts as a blank. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "runtime/io/builtin.h"

/* Prints the sections of a page that have this name, or its singular or plural.  Returns whether
 * there is one.  The names of a section are its heading, the parts of that between commas, and
 * those in a comment right below it:
 *
 *     ### pause, resume
 *     <!-- also: stall, freeze -->
 */
bool sections_print_named(FILE *out, const struct builtin *page, const char *name);

/* Prints the paragraphs of a page in which a word begins with `query`, below their headings.
 * Returns whether there is one. */
bool sections_print_mentions(FILE *out, const struct builtin *page, const char *query);
