/* How the members' clocks differ. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/analyse/analyzer.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"

/* Finds how the clocks differ, moves all entries to one clock, and notes when each member wrote.
 * The entries must still be grouped by log.  May set analyzer->no_memory. */
void clocks_align(struct analyzer *analyzer);

/* Widens a span measured on one member's clock by the uncertainty of another's.  Sets *assumed
 * instead if the logs do not relate the two clocks. */
struct span clocks_convert(const struct analyzer *self, struct span span, uint8_t from, uint8_t to,
                           bool *assumed);

/* The largest possible error of a member's `ahead_us`; TIME_NEVER: unbounded. */
int64_t clocks_error_us(const struct member *self);
