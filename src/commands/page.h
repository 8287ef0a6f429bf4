/* commands/page.h - a page of the manual for a terminal.
 *
 * Pages are GitHub's Markdown, as much of it as assets/manual/ needs: headings, paragraphs, lists,
 * tables, code.  Pictures, comments and the addresses of links are left out.
 */
#ifndef COMMANDS_PAGE_H
#define COMMANDS_PAGE_H

#include <stdbool.h>
#include <stdio.h>

/* Code is printed as it stands; all else fits into so many columns, 30 or more.  The page ends with
 * a line break.
 *   bold  headings, code and what is marked are; else code is in `these` */
void page_print(FILE *out, const char *markdown, int columns, bool bold);

#endif
