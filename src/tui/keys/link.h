/* A moment of a run as a command line, which in a browser is a link. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "base/text.h"
#include "tui/model/dashboard.h"

/* The arguments of `ringleader tui` that show this moment.  Returns NULL, or why there are none. */
const char *link_write(const struct dashboard *d, struct text *out);
/* Hands the link to the browser.  False: this is not a browser, or there is no link; no answer is
 * given. */
bool link_to_page(const struct dashboard *d);
/* `:link`.  A terminal keeps the command line for link_print(). */
void link_show(struct dashboard *d);
/* Prints the command line that `:link` kept last, if any. */
void link_print(FILE *out);
/* For --mark, "1-3fa2": a version, and a digest of the run and of the moment that is shown. */
struct short_text link_mark(const struct dashboard *d);
