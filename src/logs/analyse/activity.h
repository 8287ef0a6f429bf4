/* When a member wrote lines of any kind.  That shows that it ran. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/analyse/findings.h"
#include "logs/read/fact.h"

/* Returns when the member next writes a line, from t_us on; or TIME_NEVER.  Any time within a span
 * counts as writing. */
int64_t activity_next_us(const struct member *self, int64_t t_us);

/* Returns when the member last wrote a line, up to t_us; or TIME_PAST.  Within a span that is t_us
 * itself. */
int64_t activity_last_us(const struct member *self, int64_t t_us);

/* The longest pause in its log shortly before a start: when it was down. */
struct span activity_downtime(const struct member *self, const struct entry *start);

/* Has the member, or its watcher, written lines both before and after t_us? */
bool activity_covers(const struct member *self, int64_t t_us);

/* The longest pause in its log that ends within `ends`; of no length if there is none. */
struct span activity_longest_pause(const struct member *self, struct span ends);

/* Is this pause far longer than those that the member has made in the time before it? */
bool activity_is_unusual(const struct member *self, struct span pause);

/* Is a rotated part of its log missing for some of this period? */
bool activity_is_missing(const struct member *self, struct span period);
