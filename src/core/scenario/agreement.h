/* Evaluates the `agreement` condition: whether all running nodes follow the same leader. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* Returns the nodes that `leader` can reach, directly or through other running nodes. */
struct node_set agreement_reachable_from(const struct state *state, uint8_t leader);
/* Returns the time from which a revived node that reports no leader is assumed to have rejoined. */
int64_t agreement_rejoined_us(const struct state *state, uint8_t node);

/* Returns true if all running nodes in `among` follow one leader that is running and can reach
 * them.  Sets *recheck_us to the time at which the result may change without an event, or to
 * TIME_NEVER. */
bool agreement_holds(const struct state *state, struct node_set among, int64_t now_us,
                     int64_t *recheck_us);

/* Appends " (...)" listing the nodes whose agreement was only assumed, if any. */
void agreement_append_caveat(const struct state *state, struct node_set among, int64_t now_us,
                             struct text *out);

/* Appends "; ..." for each reason why the nodes in `among` do not agree. */
void agreement_append_reasons(const struct state *state, struct node_set among, int64_t now_us,
                              struct text *out);

/* Returns the non-voters in `named` that do not follow the leader of `among`, or that this leader
 * cannot reach.  `named` holds the nodes that the condition lists by name.  Other non-voters, such
 * as learners, need not agree. */
struct node_set agreement_dissenting_non_voters(const struct state *state, struct node_set among,
                                                struct node_set named, int64_t now_us);
/* Appends "; not followed by ..." for the result of agreement_dissenting_non_voters(), unless it is
 * empty. */
void agreement_append_dissenting_non_voters(const struct state *state, struct node_set among,
                                            struct node_set named, int64_t now_us,
                                            struct text *out);
