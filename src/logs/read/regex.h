/* Compiles the pattern of a log rule to a PCRE2 regular expression and matches it. */
#pragma once

#include "logs/read/pattern.h"
#include "logs/read/slice.h"

struct regex;

/* The result borrows the text of the pattern. */
struct regex *regex_compile(const struct pattern *pattern);

/* NULL is allowed. */
void regex_free(struct regex *self);

/* Finds the first match in `line`.  Backtracking is limited to a multiple of the line's length.  If
 * that limit is reached, the result is false. */
bool regex_find(struct regex *self, struct slice line, struct match *out);
