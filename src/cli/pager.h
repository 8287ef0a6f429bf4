/* Shows long text, wrapped to the terminal's width and through a pager if needed. */
#pragma once

#include "runtime/io/manual.h"
#include "runtime/threads/memory.h"

struct pager {
    struct manual manual;      /* print with the manual_*() functions, or directly to manual.out */
    struct memory_stream page; /* the buffered output if stdout is a terminal */
};

/* Starts output for stdout.  The line width comes from $COLUMNS, or else from the terminal, and
 * defaults to 80.  Do not move *self before pager_close(). */
void pager_open(struct pager *self);

/* Shows the text.  If the text is taller than the terminal, runs $PAGER, `less` or `more` and waits
 * for the pager to exit.  Otherwise, or if there is no pager, prints the text. */
void pager_close(struct pager *self);
