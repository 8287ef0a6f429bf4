/* The names of the nodes in a timeline.  Those from log files can be of any length. */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"

/* The members' names, safe to print. */
struct names {
    uint8_t count;
    char name[NODES_MAX][NAME_BYTES];
};
enum { NAME_COLS_MIN = 3 };
/* Shortens them to `cols` columns and keeps them distinct.  What they share is dropped first.
 * A numbered name gets at most 12 columns, since its number tells it apart. */
void names_fit(struct names *out, const struct names *full, int cols);
/* Returns the columns that the longest name takes. */
int names_cols(const struct names *self);
