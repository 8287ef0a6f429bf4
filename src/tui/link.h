/* tui/link.h - the command line that shows what is on the screen now; in a page, its address. */
#ifndef TUI_LINK_H
#define TUI_LINK_H

#include "tui/dashboard.h"

/* Adds the words behind `ringleader tui`, quoted for a POSIX shell.  Returns NULL, or why there are
 * none. */
const char *link_write(const struct dashboard *d, struct text *out);

/* They are handed to the page.  False: this is none, or there are none. */
bool link_to_page(const struct dashboard *d);
/* They are kept for link_print(), and the answer says so. */
void link_to_terminal(struct dashboard *d);
/* The line that was kept last, if any; when the terminal has been given back. */
void link_print(FILE *out);

/* --node and --view, as far as they are given. */
void link_show_view(struct dashboard *d, const struct options *given);
/* Is this what was seen where --mark was written (NULL: there is none)?  If not, the answer says
 * so. */
bool link_is_as_marked(struct dashboard *d, const char *mark);

#endif
