/* Compact formatting of times, terms and node names. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* Formats a duration in at most six columns: "85 ms", "230 ms" (steps of 10 ms), "1.2 s", "73 s",
 * "12 min".  Negative durations count as 0. */
struct short_text compact_duration(int64_t us);

/* Formats a running clock, to a tenth of a second: "12.3 s", "1:23.4", "1:02:03.4". */
struct short_text compact_clock(int64_t us);

/* Formats a term in at most five columns: "12345", "123k". */
struct short_text compact_term(uint32_t term);

/* Formats a time in the run, to the millisecond: "0.390 s". */
struct short_text compact_timestamp(int64_t us);
/* The same without the unit, in at most eight columns: "12.345", or from 10000 s on "2:46:40". */
struct short_text compact_bare_timestamp(int64_t us);

/* Returns "120 ms ago", or "just now" below 0.1 ms. */
struct short_text compact_ago(int64_t us);

/* Returns "A, B and C" or "nobody"; more than five nodes are only counted: "7 nodes". */
struct short_text compact_node_names(struct node_set set);

/* Formats the number of voters in `set` and the total number of voters: "2 of 5". */
struct short_text compact_votes(const struct state *state, struct node_set set);
