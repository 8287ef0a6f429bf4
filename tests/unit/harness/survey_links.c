/* Tests which links a survey cuts, depending on the roles in the cluster. */
#include <stdio.h>
#include <string.h>

#include "harness/survey/survey_links.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/network/make_event.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "systems/subject/system_subjects.h"

#include "unit/test.h"

static struct monitor monitor;
static int64_t now_us;

static void put(enum event_kind kind, uint8_t node, const char *role) {
    struct event event;
    make_event(&event, now_us, kind, node);
    event.term = TERM_NONE;
    if (kind == EVENT_LEASE)
        event.lease_until_us = TIME_NEVER;
    if (kind == EVENT_FOLLOW)
        event.leader = state_leader(&monitor.state, now_us);
    if (kind == EVENT_ROLE) {
        event.role = role_by_name(role);
        text_copy(event.role_name, sizeof event.role_name, role);
    }

    monitor_handle_event(&monitor, &event);
}

/* Reports `role` for the node.  "down" and "up" stop and start the node instead. */
static void become(uint8_t node, const char *role) {
    if (text_equal(role, "down") || text_equal(role, "up")) {
        put(role[0] == 'd' ? EVENT_STOP : EVENT_START, node, "");
        return;
    }

    put(EVENT_ROLE, node, role);
    if (text_equal(role, "leader"))
        put(EVENT_LEASE, node, "");
    if (text_equal(role, "follower"))
        put(EVENT_FOLLOW, node, "");
}

/* Starts a real system whose nodes have these roles, from A on. */
static void start_cluster(const char *roles) {
    static const uint8_t network_state[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    static struct trace_header header;
    char role[NODES_MAX][EVENT_WORD_BYTES];
    uint8_t nodes = 0;
    for (int length; sscanf(roles, "%23s%n", role[nodes], &length) == 1; roles += length)
        nodes++;

    header = (struct trace_header){ .subject = &subject_system };
    elect_set_ring(&header.cluster, network_state, nodes);
    header.cluster.timers =
        timers_derive(nodes, QUORUM_NONE, &(struct timers){ .vote_timeout_us = 3 * US_PER_S });
    now_us = 0;
    monitor_init(&monitor, &header, NULL);
    for (uint8_t node = 0; node < nodes; node++) {
        become(node, "up");
        become(node, role[node]);
    }

    put(EVENT_READY, NODE_NONE, "");
}

static bool all_differ;

static void links_of(const char *roles, struct text *out) {
    static struct survey_links links;
    start_cluster(roles);
    survey_links_select(&links, &monitor.state, state_leader(&monitor.state, now_us), all_differ);
    for (int i = 0; i < links.count; i++)
        text_appendf(out, "%s%s%s", i > 0 ? " " : "", node_name(links.links[i].end[0].node),
                     node_name(links.links[i].end[1].node));
    text_append(out, links.count == 0 ? "none" : "");
}

TEST(every_link_of_a_custom_system_is_cut) {
    all_differ = true;
    SCRIPT(links_of, "follower leader follower follower => BA BD AD BC AC DC\n");
}

TEST(each_link_that_differs_is_cut_once) {
    all_differ = false;
    SCRIPT(links_of, "leader follower                            => AB\n"
                     "leader follower follower                   => AB AC BC\n"
                     "follower leader follower                   => BA BC AC\n"
                     "follower follower leader follower follower => CA CE AE\n"
                     "leader follower witness witness            => AB AC BC\n"
                     "leader follower follower store             => AB AC BC AD BD CD\n"
                     "follower follower                          => none\n");
}
