/* How the clocks of the nodes differ. */
#pragma once

#include "logs/analysis/findings.h"

/* Finds the offsets of the clocks, moves all entries to the common clock and sorts them by time.
 * The lines that a node wrote into one log keep their order. */
void clocks_merge(struct analysis *analysis);

/* Do messages in both directions compare these clocks, or are they the same?  The first clock of a
 * node has the index of that node. */
bool clocks_are_compared(const struct analysis *analysis, uint8_t a, uint8_t b);

/* Do the logs of these nodes cover different times, by clocks that were not compared?  Then either
 * may be the earlier one. */
bool clocks_order_is_unknown(const struct analysis *analysis, uint8_t a, uint8_t b);

/* The time from one entry to another; 0 if their stamps are the other way round. */
struct interval clocks_interval(const struct analysis *analysis, const struct log_entry *from,
                                const struct log_entry *until);
