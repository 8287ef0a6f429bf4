/* The distinct links of a cluster.  A survey has one `link-cut` row for each.
 *
 * Two links are equivalent if their ends have the same roles.  Many systems break ties by node
 * order, so the first and the last follower count as different roles.  The leader and every other
 * role (such as witness or store) count once.  A three-node cluster thus has three distinct links.
 *
 * In many systems the first node starts as leader and also wins ties.  An extra row therefore moves
 * leadership first, and cuts a link that does not involve the first node.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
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
    /* The links between the leader and its followers come first. */
    struct survey_link links[SURVEY_LINKS_MAX];
};

/* Selects the links of a running cluster that are worth cutting; there are none if `leader` is
 * NODE_NONE.  Followers are alike, so only the first and the last count: five nodes give the three
 * links between those two and the leader. wants_all_links selects every link, for a user's own
 * system whose symmetry is unknown. */
void survey_links_select(struct survey_links *out, const struct state *state, uint8_t leader,
                         bool wants_all_links);
/* Returns the most rows that `link-cut` can have.  The roles are not known before a cluster runs.
 */
int survey_links_max_rows(const struct trace_header *header);
/* Returns true if the extra row can move the leadership. */
bool survey_links_can_move_leader(const struct trace_header *header);
/* Returns the index of the link between the leader and the last follower, which the extra row cuts,
 * or -1 if there are fewer than two followers. */
int survey_links_find_last_follower(const struct survey_links *self);
