/* Estimates the clock offsets between nodes and merges their logs into one order. */
#pragma once

#include "logs/analysis/findings.h"

/* Estimates the clock offsets, converts all timestamps to the reference clock
 * (analysis->common_clock) and sorts the entries by time.  The lines of one node in one log keep
 * their order. */
void clocks_merge(struct analysis *analysis);

/* Returns true if clocks `a` and `b` are the same, or if messages in both directions bound their
 * offset.  A node's first clock has the same index as the node. */
bool clocks_offset_is_bounded(const struct analysis *analysis, uint8_t a, uint8_t b);

/* Returns true if the logs of nodes `a` and `b` do not overlap in time and their clock offset is
 * unknown, so that either log may be the earlier one. */
bool clocks_order_is_unknown(const struct analysis *analysis, uint8_t a, uint8_t b);

/* Returns the time between two entries.  Its length is 0 if `until` has the earlier timestamp. */
struct interval clocks_interval(const struct analysis *analysis, const struct log_entry *from,
                                const struct log_entry *until);
