/* Looks up nodes by name and role, and describes them for messages. */
#include "systems/node/query.h"

#include <string.h>
#include <strings.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "core/trace/node_names.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"
#include "systems/subject/trace/system_setup.h"

bool query_is_address_of(const char *text, size_t length, uint8_t node) {
    for (uint8_t generation = 0; generation < ADDRESS_GENERATIONS; generation++) {
        const struct short_text address = node_address(node, generation);
        if (strlen(address.data) == length && memcmp(text, address.data, length) == 0)
            return true;
    }

    return false;
}

uint8_t query_find_node(const struct host *host, char *word) {
    word[strcspn(word, ":")] = '\0';
    for (uint8_t id = 0; id < host->header.cluster.node_count; id++) {
        if (strcasecmp(word, header_node_name(&host->header, id).data) == 0 ||
            query_is_address_of(word, strlen(word), id))
            return id;
    }

    return NODE_NONE;
}

struct node_set query_running(const struct host *host) {
    struct node_set set = SET_EMPTY;
    for (uint8_t id = 0; id < host->header.cluster.node_count; id++) {
        if (network_is_running(&host->sim.network, id))
            set = set_with(set, id);
    }

    return set_intersect(set, header_system_nodes(&host->header));
}

struct node_set query_with_role(const struct host *host, const char *role) {
    struct node_set set = SET_EMPTY;
    for (uint8_t id = 0; id < host->header.cluster.node_count; id++) {
        if (text_equal(host->node[id].reported.role, role))
            set = set_with(set, id);
    }

    return set_intersect(set, query_running(host));
}

struct node_set query_leaders(const struct host *host) {
    return query_with_role(host, header_leader_role_name(&host->header));
}

/* Orders the nodes that claim to lead: by term, and then by the number of their followers. */
static uint64_t rank_leader(const struct host *host, uint8_t leader) {
    const uint32_t term = host->node[leader].reported.term;
    uint64_t rank = term != TERM_NONE ? (uint64_t)term * NODES_MAX : 0;
    for (struct node_set others = set_without(query_running(host), leader); !set_is_empty(others);)
        rank += host->node[set_pop(&others)].reported.leader == leader;
    return rank;
}

uint8_t query_current_leader(const struct host *host, struct node_set preferred) {
    struct node_set leaders = query_leaders(host);
    if (!set_is_empty(set_intersect(leaders, preferred)))
        leaders = set_intersect(leaders, preferred);

    uint8_t best = set_first(leaders);
    while (!set_is_empty(leaders)) {
        const uint8_t other = set_pop(&leaders);
        if (rank_leader(host, other) > rank_leader(host, best))
            best = other;
    }

    return best;
}

struct node_set query_without_role(const struct host *host) {
    return set_union(query_with_role(host, ROLE_NAME_STARTING),
                     query_with_role(host, ROLE_NAME_UNKNOWN));
}

struct node_set query_distinct_leaders(const struct host *host) {
    const struct node_set leaders = query_leaders(host);
    if (!header_is_multi_primary(&host->header))
        return leaders;

    const struct partition_sides sides = leaders_split_into_sides(
        &host->sim.network.cuts, &host->header.programs.kinds, query_running(host), leaders);
    return leaders_one_per_side(&sides, leaders);
}

struct node_set query_running_voters(const struct host *host, uint8_t leader) {
    struct voters voters;
    const struct node_set view = host->node[leader].reported.view.voters;
    voters_init(&voters, host->header.cluster.node_count,
                set_is_empty(view) ? host->header.programs.voters : view);
    voters_set_kinds(&voters, &host->header.programs.kinds);
    for (uint8_t id = 0; id < host->header.cluster.node_count; id++)
        voters_set_role(&voters, id, host->node[id].reported.role);

    return set_intersect(voters_current(&voters), query_running(host));
}

bool query_describe_nodes(const char *prefix, struct node_set nodes, const char *state,
                          struct text *out) {
    if (!set_is_empty(nodes))
        text_appendf(out, "%s%s %s %s", prefix, short_names(nodes).data,
                     set_count(nodes) == 1 ? "is" : "are", state);
    return !set_is_empty(nodes);
}

bool query_describe_leader_problem(const struct host *host, struct text *out) {
    const struct node_set leaders = query_distinct_leaders(host);
    if (set_is_empty(leaders))
        text_append(out, "there is no leader");
    else if (set_count(leaders) > 1)
        text_appendf(out, "%s claim to be the leader%s", short_names(leaders).data,
                     header_is_multi_primary(&host->header) ? ", and cannot reach each other" : "");
    return set_count(leaders) != 1;
}

void query_append_log_tail(const struct host *host, uint8_t id, struct text *out) {
    struct text tail = text_local(EVENT_TEXT_BYTES);
    process_append_error_line(&host->node[id].process, &tail);
    if (tail.length > 0)
        text_appendf(out, "; %s's log ends: %s", node_name(id), tail.data);
}
