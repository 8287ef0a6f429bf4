/* The names of the members of a cluster that is known from its logs. */
#pragma once

#include "base/node.h"
#include "base/text.h"
#include "trace/header.h"

/* The members' names, safe to print. */
struct names {
    char of[NODES_MAX][NAME_BYTES];
};
enum { NAME_COLS_MIN = 3 };
/* Shortens them to `cols` columns and keeps them distinct.  What they share is dropped first. */
void names_fit(struct names *out, const struct trace_header *header, int cols);
/* Returns the columns that the longest name takes. */
int names_cols(const struct names *self);
/* Writes the names of the members in the set: "a, b and c". */
void names_add(struct text *out, const struct names *self, struct node_set set);
