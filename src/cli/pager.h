/* Long text for people: how wide it may be, and the pager that shows it on a terminal. */
#pragma once

#include <stddef.h>

#include "runtime/io/manual.h"

struct pager {
    struct manual manual; /* print the text through this, or to its `out` */
    char *text;           /* owned: what was printed, if stdout is a terminal */
    size_t bytes;
};

/* Begins a text for stdout.  Its width is $COLUMNS, or else the terminal's, or else 80.  *self must
 * stay where it is until pager_close(). */
void pager_open(struct pager *self);

/* Shows the text.  If it is longer than the terminal, that is done by $PAGER, `less` or `more`, and
 * this waits for the reader; without any of them it is printed.  Returns the exit code. */
int pager_close(struct pager *self);
