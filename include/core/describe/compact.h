/* Times, terms and names for narrow places. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* At most six columns: "85 ms", "230 ms" (steps of 10 ms), "1.2 s", "73 s", "12 min".  A negative
 * time counts as 0. */
struct short_text compact_duration(int64_t us);

/* A running clock, to a tenth of a second: "12.3 s", "1:23.4", "1:02:03.4". */
struct short_text compact_clock(int64_t us);

/* Hours, minutes and seconds: "1:02:03". */
struct short_text compact_hours(int64_t us);

/* A term in at most five columns: "12345", "123k". */
struct short_text compact_term(uint32_t term);

/* A time of the run, to the millisecond: "0.390 s". */
struct short_text compact_timestamp(int64_t us);

/* "120 ms ago"; "just now" below 0.1 ms. */
struct short_text compact_ago(int64_t us);

/* "A, B and C" or "nobody"; more than five are only counted: "7 nodes". */
struct short_text compact_names(struct node_set set);

/* "2 of 5": how many of the voters are in the set. */
struct short_text compact_votes(const struct state *state, struct node_set set);
