/* The condition `agreement`: whether the running nodes follow one leader, and who does not. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"

/* Returns the nodes that can get news from the leader, directly or through awake nodes. */
struct node_set agreement_reachable_from(const struct state *state, uint8_t leader);
/* Is this word for a role one of the usual names of a follower?  "" is that of no report yet. */
bool agreement_is_follower_role(const char *role);
/* Returns from when on a node that names no leader is taken to have rejoined after its revival. */
int64_t agreement_rejoined_us(const struct state *state, uint8_t node);

/* Do all awake nodes of `among` follow one leader, which is awake and can reach them?  *recheck_us
 * is set to when time alone may change the answer for a silent node, or to TIME_NEVER. */
bool agreement_holds(const struct state *state, struct node_set among, int64_t now_us,
                     int64_t *recheck_us);

/* Adds " (...)" with the nodes that were only taken to agree, if there are any. */
void agreement_add_caveat(const struct state *state, struct node_set among, int64_t now_us,
                          struct text *out);

/* Adds "; ..." for each reason why these nodes do not agree. */
void agreement_add_reasons(const struct state *state, struct node_set among, int64_t now_us,
                           struct text *out);

/* A learner and its like are not asked, unless the condition has them by name.  Returns those of
 * `named` that do not follow the leader on which the others agree, or that it cannot reach. */
struct node_set agreement_dissenting_non_voters(const struct state *state, struct node_set among,
                                                struct node_set named, int64_t now_us);
/* Adds them to the reasons, if there are any. */
void agreement_add_dissenting_non_voters(const struct state *state, struct node_set among,
                                         struct node_set named, int64_t now_us, struct text *out);
