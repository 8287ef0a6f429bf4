/* How the clocks of the nodes differ. */
#pragma once

#include "logs/analyse/findings.h"

/* Finds the offsets of the clocks, moves all entries to the common clock and sorts them by time.
 * The lines that a node wrote into one log keep their order. */
void clocks_merge(struct analysis *analysis);

/* How far the clocks of two entries are known to be in doubt; 0 if they are the same. */
int64_t clocks_doubt_us(const struct analysis *analysis, const struct log_entry *a,
                        const struct log_entry *b);

/* The time from one entry to another; 0 if their stamps are the other way round. */
struct interval clocks_interval(const struct analysis *analysis, const struct log_entry *from,
                                const struct log_entry *until);
