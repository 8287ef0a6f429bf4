/* Chooses one node for each part in a cluster, and pairs them. */
#include "harness/survey/survey_links.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/statement.h"
#include "core/trace/state.h"

#define LAST_FOLLOWER "last follower"

struct parts_found {
    bool all_differ;
    int count;
    struct survey_link_end part[NODES_MAX];
};

/* Adds a node, unless another one has its part already. */
static void add_part(struct parts_found *self, uint8_t node, const char *part) {
    for (int i = 0; i < self->count && !self->all_differ; i++) {
        if (text_equal(self->part[i].part, part))
            return;
    }

    struct survey_link_end *end = &self->part[self->count++];
    end->node = node;
    text_copy(end->part, sizeof end->part, part);
}

static void add_followers(struct parts_found *self, struct node_set followers) {
    uint8_t last = NODE_NONE;
    for (uint8_t node = 0; node < NODES_MAX; node++)
        last = set_has(followers, node) ? node : last;

    if (set_count(followers) == 1)
        add_part(self, last, "follower");
    if (set_count(followers) > 1) {
        add_part(self, set_first(followers), "first follower");
        add_part(self, last, LAST_FOLLOWER);
    }

    for (uint8_t node = 0; node < NODES_MAX && self->all_differ; node++) {
        if (set_has(followers, node) && node != set_first(followers) && node != last)
            add_part(self, node, "follower");
    }
}

void survey_links_find(struct survey_links *out, const struct state *state, uint8_t leader,
                       bool all_differ) {
    struct parts_found found = { .all_differ = all_differ };
    out->count = 0;
    if (leader == NODE_NONE)
        return;

    const struct node_set followers = who_followers(state, leader);
    add_part(&found, leader, "leader");
    add_followers(&found, followers);
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (node != leader && !set_has(followers, node))
            add_part(&found, node, state->node[node].role_name);
    }

    for (int other = 1; other < found.count; other++) {
        for (int one = 0; one < other; one++)
            out->link[out->count++] =
                (struct survey_link){ { found.part[one], found.part[other] } };
    }
}

int survey_links_to_last_follower(const struct survey_links *self) {
    for (int i = 0; i < self->count; i++) {
        if (text_equal(self->link[i].end[1].part, LAST_FOLLOWER))
            return i;
    }
    return -1;
}
