/* Chooses one node per role in a cluster, and pairs them. */
#include "harness/survey/survey_links.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/statement.h"
#include "core/trace/state.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"

#define LAST_FOLLOWER "last follower"

struct role_list {
    bool wants_all_links;
    int count;
    struct survey_link_end endpoints[NODES_MAX];
};

/* Adds a node, unless another node already has its role. */
static void add_role(struct role_list *self, uint8_t node, const char *role) {
    for (int i = 0; i < self->count && !self->wants_all_links; i++) {
        if (text_equal(self->endpoints[i].role, role))
            return;
    }

    struct survey_link_end *end = &self->endpoints[self->count++];
    end->node = node;
    text_copy(end->role, sizeof end->role, role);
}

static void add_followers(struct role_list *self, struct node_set followers) {
    uint8_t last = NODE_NONE;
    for (uint8_t node = 0; node < NODES_MAX; node++)
        last = set_has(followers, node) ? node : last;

    if (set_count(followers) == 1)
        add_role(self, last, "follower");
    if (set_count(followers) > 1) {
        add_role(self, set_first(followers), "first follower");
        add_role(self, last, LAST_FOLLOWER);
    }

    for (uint8_t node = 0; node < NODES_MAX && self->wants_all_links; node++) {
        if (set_has(followers, node) && node != set_first(followers) && node != last)
            add_role(self, node, "follower");
    }
}

void survey_links_select(struct survey_links *out, const struct state *state, uint8_t leader,
                         bool wants_all_links) {
    struct role_list found = { .wants_all_links = wants_all_links };
    out->count = 0;
    if (leader == NODE_NONE)
        return;

    const struct node_set followers = selector_follower_candidates(state, leader);
    add_role(&found, leader, "leader");
    add_followers(&found, followers);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (node != leader && !set_has(followers, node))
            add_role(&found, node, state->node[node].role_name);
    }

    for (int other = 1; other < found.count; other++) {
        for (int one = 0; one < other; one++)
            out->links[out->count++] =
                (struct survey_link){ { found.endpoints[one], found.endpoints[other] } };
    }
}

int survey_links_max_rows(const struct trace_header *header) {
    const int nodes = header->cluster.node_count;
    return nodes * (nodes - 1) / 2 + (nodes > 2 && survey_links_can_move_leader(header));
}

bool survey_links_can_move_leader(const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    return !header_is_multi_primary(header) && !setup->switches_over_first &&
           action_is_listed(setup->actions, VERB_RESIGN);
}

int survey_links_find_last_follower(const struct survey_links *self) {
    for (int i = 0; i < self->count; i++) {
        if (text_equal(self->links[i].end[1].role, LAST_FOLLOWER))
            return i;
    }
    return -1;
}
