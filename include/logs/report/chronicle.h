/* A chronicle: who led when, and what went wrong.  from_analysis() makes one from logs and
 * account_make() puts it into words. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/duration_range.h"
#include "base/text.h"
#include "trace/summary.h"

struct chronicle;
struct rivalry;
struct span;
struct vacancy;

/* Returns an empty chronicle, or NULL if memory runs out. */
struct chronicle *chronicle_new(void);
void chronicle_free(struct chronicle *self); /* NULL is allowed */

/* Adds a period with two leaders, or widens the last one if it is the same period. */
void chronicle_add_rivalry(struct chronicle *self, const struct rivalry *rivalry);
/* Returns the outage that is not over at the end, or NULL. */
const struct vacancy *chronicle_open_vacancy(const struct chronicle *self);
/* Is this period without a leader only a part of starting up, and so no downtime? */
bool chronicle_is_start_up(const struct chronicle *self, const struct vacancy *vacancy);
/* Computes the failovers and the four numbers of a chronicle of logs.  May set `no_memory`.  Logs
 * show only what happened, never that nothing did.  So a number for which they have no period stays
 * unmeasured, and is not 0. */
void chronicle_sum_up_logs(struct chronicle *self);

/* Writes a time with this many decimals.  A wall clock's has its date unless that is the first
 * day; the time of a run is always "2.010 s". */
void chronicle_add_instant(const struct chronicle *self, int64_t t_us, int digits,
                           struct text *out);
/* Writes a time no more exactly than it is known: "22:03:11.4", "about 22:03:11", or "between
 * 22:03:11 and 22:04:00".  After a `prefix`, such as "at ", the last is "some time between".
 * If such a range begins before the logs do, it is "22:04:00 or earlier". */
void chronicle_add_time(const struct chronicle *self, const char *prefix, const struct span *at,
                        struct text *out);
/* Writes a length, and "*" behind it if it assumes that the clocks agree. */
void chronicle_add_length(const struct chronicle *self, struct duration_range length,
                          struct text *out);
