/* logs/stems.h - which files are of one member, and what it is called: `stem` of `struct log`. */
#ifndef LOGS_STEMS_H
#define LOGS_STEMS_H

#include "logs.h"

/* out[i] is the part of paths[i] that tells it from the others; never empty unless the path is. */
void stems_find(const char *const *paths, size_t count, struct piece *out);

/* Are they two parts of one rotated log, by their names? */
bool stems_are_parts(const char *a, const char *b);
/* Of two such: is a the older by its name?  `.3` is older than `.2`, and that than none; dates. */
bool stems_is_older(const char *a, const char *b);

#endif
