/* Defines steady state: the cluster or service is serving, and all its nodes are healthy.
 *
 * The phases of `survey` and the conditions `served` and `steady` share these definitions, which
 * are documented in assets/manual/results.md.  Times are cluster time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* The latest uninterrupted period of service.  Service means acknowledged writes of the external
 * client, or else of a client on the majority side.  Without clients, it means that a node on that
 * side works, or else leads. */
struct streak {
    int64_t from_us;           /* earlier requests and work do not count */
    int64_t first_us, last_us; /* first_us is TIME_NEVER while there is no service */
    int64_t max_gap_us;        /* a longer gap after last_us ends the streak */
};

/* Returns an empty streak that counts from from_us. */
struct streak streak_begin(int64_t from_us);
/* Extends or resets the streak.  Call after each event, and at least every STEADY_POLL_US. */
void streak_update(struct streak *self, const struct state *state, int64_t now_us);
#define STEADY_POLL_US (100 * US_PER_MS)
/* Returns true if the streak has lasted until until_us.  This requires a success, not just the
 * absence of errors. */
bool streak_has_lasted_until(const struct streak *self, const struct state *state, int64_t until_us,
                             int64_t now_us);

/* Returns how long a streak must last to show steady state: a few seconds, and long enough for a
 * second leader to exceed overlap_us. */
int64_t steady_window_us(const struct state *state, int64_t overlap_us);
/* Rounds a duration up to whole periods of --every, if that is set. */
int64_t steady_round_to_periods_us(const struct state *state, int64_t us);

/* Returns the running nodes on the side with the most voters or, for a service, the most store
 * nodes. */
struct node_set steady_reachable_nodes(const struct state *state);

/* Returns the nodes that prevent steady state.  Does not compare data (see health.h), and ignores
 * service exits before from_us. */
struct node_set steady_unhealthy_nodes(const struct state *state, int64_t from_us, int64_t now_us);
/* Appends what is wrong with each of these nodes, separated by semicolons. */
void steady_describe_unhealthy(const struct state *state, struct node_set nodes, int64_t now_us,
                               struct text *out);
/* Returns "no client was served", or the equivalent for a run without clients (static storage). */
const char *steady_unserved_text(const struct state *state);
