/* Times, terms and names for narrow places */
#pragma once

#include <stdint.h>

#include "base/node.h"
#include "base/text.h"

/* At most six columns: "85 ms", "230 ms" (steps of 10 ms), "1.2 s", "73 s", "12 min". */
struct short_text words_duration(int64_t us);
struct short_text words_clock(int64_t us);   /* "12.3 s", "1:23.4", "1:02:03.4" */
struct short_text words_hours(int64_t us);   /* "1:02:03" */
struct short_text words_term(uint32_t term); /* at most five columns: "12345", "123k" */

/* For use as arguments of a format; each result is valid for 16 more calls. */
const char *why_names(struct node_set set); /* "A, B and C", "nobody"; "7 nodes" for many */
const char *why_clock(int64_t us);          /* "0.390 s" */
