/* The evidence that a cluster or a service works: it serves, and all of its nodes are healthy.
 *
 * The phases of `survey` and the conditions `served` and `steady` share these definitions, which
 * assets/manual/results.md states for users.  Times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* The latest uninterrupted period of service.  What counts is an acknowledged write of the outside
 * client, or else of one on the majority side; without clients, a node on that side that works, or
 * else leads. */
struct streak {
    int64_t from_us;           /* earlier requests and work do not count */
    int64_t first_us, last_us; /* first_us is TIME_NEVER while there is no service */
    int64_t max_gap_us;        /* a longer gap after last_us ends the streak */
};

/* Returns an empty streak that counts from from_us. */
struct streak streak_begin(int64_t from_us);
/* Call this after each event, and at least every STEADY_POLL_US. */
void streak_update(struct streak *self, const struct state *state, int64_t now_us);
#define STEADY_POLL_US (100 * US_PER_MS)
/* Has it lasted until until_us?  The absence of errors is not enough: that takes a success. */
bool streak_reaches(const struct streak *self, const struct state *state, int64_t until_us,
                    int64_t now_us);

/* Returns how long a streak must last to be evidence: a few seconds, and long enough for a second
 * leader to exceed overlap_us. */
int64_t steady_window_us(const struct state *state, int64_t overlap_us);
/* Rounds a duration up to whole periods of --every, if that is given. */
int64_t steady_whole_periods_us(const struct state *state, int64_t us);

/* Returns the running nodes on the side with most voters, or for a service with most store nodes.
 */
struct node_set steady_reachable(const struct state *state);

/* Returns the nodes that keep the cluster from its steady state, apart from their data, which
 * health.h compares.  Exits of a service before from_us are ignored. */
struct node_set steady_unhealthy(const struct state *state, int64_t from_us, int64_t now_us);
/* Appends what is wrong with each of these nodes, separated by semicolons. */
void steady_describe_unhealthy(const struct state *state, struct node_set nodes, int64_t now_us,
                               struct text *out);
/* Returns "no client was served", or what corresponds to that without clients; static storage. */
const char *steady_unserved_text(const struct state *state);
