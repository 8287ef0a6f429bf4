/* The links of a cluster that differ, for the rows `link-cut` of a survey.
 *
 * Two links are alike if their ends play the same parts.  Many systems break ties by the order of
 * their nodes, so the first and the last follower count as different parts.  Beside these and the
 * leader, each other role (witness, store ...) is one part.  Three nodes have three links.
 *
 * In many systems the first node begins as the leader, and is also the one that prevails in a tie.
 * So one more row has another leader, and cuts a link of which the first node is no end. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

enum { SURVEY_LINKS_MAX = NODES_MAX * (NODES_MAX - 1) / 2 };

struct survey_link {
    struct survey_link_end {
        uint8_t node;
        char role[EVENT_WORD_BYTES]; /* "leader", "first follower", or the node's own word */
    } end[2];
};

struct survey_links {
    int count;
    struct survey_link link[SURVEY_LINKS_MAX]; /* those of the leader and its followers first */
};

/* Finds them in a cluster that has started.  Without a leader (NODE_NONE) there are none.
 * Of one's own system no symmetry is known, so `wants_all_links` asks for every link. */
void survey_links_find(struct survey_links *out, const struct state *state, uint8_t leader,
                       bool wants_all_links);
/* Returns the index of the link between the leader and the last follower, which that row cuts, or
 * -1 if there are fewer than two followers. */
int survey_links_to_last_follower(const struct survey_links *self);
