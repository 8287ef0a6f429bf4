/* Shortens node names for a timeline.  Names from log files can be of any length. */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"

/* The nodes' names, safe to print. */
struct names {
    uint8_t count;
    char name[NODES_MAX][NAME_BYTES];
};
enum { NAME_COLS_MIN = 3 };
/* Shortens the names to `cols` columns, keeping them distinct.  Common prefixes and suffixes are
 * dropped first.  As a last resort, a number is appended ("etcd#3"), and the width is min(cols,
 * 12). */
void names_shorten(struct names *out, const struct names *full, int cols);
/* Returns the width of the longest name, in columns. */
int names_max_cols(const struct names *self);
