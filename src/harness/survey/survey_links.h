/* The distinct links of a cluster, for the `link-cut` rows of a survey.
 *
 * Two links are equivalent if their ends have the same roles.  Many systems break ties by node
 * order, so the first and the last follower count as different roles.  The leader and each other
 * role (witness, store ...) count once.  Three nodes have three links.
 *
 * In many systems the first node starts as leader and also wins ties.  So one more row uses another
 * leader, and cuts a link that does not involve the first node.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

enum { SURVEY_LINKS_MAX = NODES_MAX * (NODES_MAX - 1) / 2 };

struct survey_link {
    struct survey_link_end {
        uint8_t node;
        char role[EVENT_WORD_BYTES]; /* "leader", "first follower", or the node's reported role */
    } end[2];
};

struct survey_links {
    int count;
    /* Links between the leader and its followers first. */
    struct survey_link links[SURVEY_LINKS_MAX];
};

/* Finds the distinct links of a started cluster; there are none if `leader` is NODE_NONE.
 * wants_all_links returns every link, for a custom system whose symmetry is unknown. */
void survey_links_find(struct survey_links *out, const struct state *state, uint8_t leader,
                       bool wants_all_links);
/* Returns the index of the link between the leader and the last follower, which the extra row cuts,
 * or -1 if there are fewer than two followers. */
int survey_links_find_last_follower(const struct survey_links *self);
