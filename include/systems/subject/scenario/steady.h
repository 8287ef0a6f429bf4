/* Defines steady state: the system under test is available, and all its nodes are healthy.
 *
 * The phases of the `survey` command and the scenario conditions `served` and `steady` share these
 * definitions, which are documented in assets/manual/results.md.  Times are cluster time.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* The latest interval of uninterrupted availability.  With an external client, the system is
 * available while it acknowledges that client's writes.  With other clients only, it must
 * acknowledge the writes of a client on the majority side of any partition.  Without clients, a
 * node on that side must print work lines, or be the leader if there are no such lines. */
struct served_interval {
    int64_t from_us;           /* earlier requests and work do not count */
    int64_t first_us, last_us; /* first_us is TIME_NEVER while the system is unavailable */
    int64_t max_gap_us;        /* a longer gap after last_us ends the interval */
};

/* Returns an empty interval that counts from from_us. */
struct served_interval served_interval_begin(int64_t from_us);
/* Extends or resets the interval.  Call after each event, and at least every STEADY_POLL_US. */
void served_interval_update(struct served_interval *self, const struct state *state,
                            int64_t now_us);
#define STEADY_POLL_US (100 * US_PER_MS)
/* Returns true if the interval has lasted until until_us.  The absence of errors is not enough:
 * there must be a success at or after that time. */
bool served_interval_has_lasted_until(const struct served_interval *self, const struct state *state,
                                      int64_t until_us, int64_t now_us);

/* Returns how long a served interval must last to show steady state: a few seconds, and long enough
 * for a second leader to exceed overlap_us. */
int64_t steady_window_us(const struct state *state, int64_t overlap_us);
/* Rounds a duration up to whole periods of --every, if that is set. */
int64_t steady_round_to_periods_us(const struct state *state, int64_t us);

/* Returns the running nodes on the side of the partition that has the most voters.  For a service,
 * the nodes of the lock store are the voters. */
struct node_set steady_reachable_nodes(const struct state *state);

/* Returns the nodes that prevent steady state.  Does not compare the nodes' data (see health.h).
 * Ignores exits of a service's instances before from_us. */
struct node_set steady_unhealthy_nodes(const struct state *state, int64_t from_us, int64_t now_us);
/* Appends what is wrong with each of these nodes, separated by semicolons. */
void steady_describe_unhealthy(const struct state *state, struct node_set nodes, int64_t now_us,
                               struct text *out);
/* Returns "no client was served", or the equivalent for a run without clients (static storage). */
const char *steady_unserved_text(const struct state *state);
