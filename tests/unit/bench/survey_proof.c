/* Which links a survey cuts, and what it says of the old leader, in clusters made of roles. */
#include <stdio.h>
#include <string.h>

#include "bench/survey/survey_links.h"
#include "bench/survey/survey_proof.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/timers.h"
#include "core/judge/monitor.h"
#include "core/ring/make_event.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "systems/subject/subjects.h"

#include "unit/test.h"

static struct monitor monitor;
static struct survey_proof proof;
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

    monitor_event(&monitor, &event);
    survey_proof_event(&proof, &monitor.state, &event);
}

/* The node reports this role, or with "down" and "up" it stops and starts. */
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
    static const uint8_t ring[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    static struct trace_header header;
    char role[NODES_MAX][EVENT_WORD_BYTES];
    uint8_t nodes = 0;
    for (int length; sscanf(roles, "%23s%n", role[nodes], &length) == 1; roles += length)
        nodes++;

    header = (struct trace_header){ .subject = &subject_system };
    elect_ring(&header.elect, ring, nodes);
    header.elect.timers =
        timers_derive(nodes, QUORUM_NONE, &(struct timers){ .vote_timeout_us = 3 * US_PER_S });
    now_us = 0;
    proof = (struct survey_proof){ .old = NODE_NONE };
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
    survey_links_find(&links, &monitor.state, state_leader(&monitor.state, now_us), all_differ);
    for (int i = 0; i < links.count; i++)
        text_addf(out, "%s%s%s", i > 0 ? " " : "", node_name(links.link[i].end[0].node),
                  node_name(links.link[i].end[1].node));
    text_add(out, links.count == 0 ? "none" : "");
}

TEST(ones_own_system_has_every_link_cut) {
    all_differ = true;
    STORY(links_of, "follower leader follower follower => BA BD AD BC AC DC\n");
}

TEST(each_link_that_differs_is_cut_once) {
    all_differ = false;
    STORY(links_of, "leader follower                            => AB\n"
                    "leader follower follower                   => AB AC BC\n"
                    "follower leader follower                   => BA BC AC\n"
                    "follower follower leader follower follower => CA CE AE\n"
                    "leader follower witness witness            => AB AC BC\n"
                    "leader follower follower store             => AB AC BC AD BD CD\n"
                    "follower follower                          => none\n");
}

/* A leads at first.  Each step, such as "A down", comes a second after the last, and the repair at
 * 2 s. */
static void fate_after(const char *steps, struct text *out) {
    char name, role[EVENT_WORD_BYTES];
    start_cluster("leader follower follower");
    survey_proof_begin(&proof, &monitor.state, 0);
    for (int length; sscanf(steps, " %c %23[a-z]%n", &name, role, &length) == 2;) {
        now_us += US_PER_S;
        become((uint8_t)(name - 'A'), role);
        steps += length + (steps[length] == ',');
    }

    survey_proof_describe_fate(&proof, "leader", "the repair", 2 * US_PER_S, out);
}

TEST(a_row_says_whether_the_old_leader_came_back_and_as_what) {
    STORY(fate_after,
          "B candidate => The leader A kept its role.\n"
          "A down, B leader => The old leader A was down at the end.\n"
          "A down, A up, A leader => The old leader A had that role again 1.0 s after the repair.\n"
          "A down, B leader, A up, A starting => "
          "The old leader A had not rejoined at the end (its role: `starting`).\n"
          "A down, B leader, A up, A syncing, A follower => "
          "The old leader A was back as a follower 3.0 s after the repair.\n"
          "B leader => The old leader A ended with that role, beside a rival.\n"
          "B leader, C follower, B candidate => The leader A kept its role.\n");
}
