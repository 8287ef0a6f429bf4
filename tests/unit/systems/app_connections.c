/* Tests the advice derived from an application's TCP frames during a ten-second outage, after B has
 * taken over from A.  D is the proxy, if there is one. */
#include "systems/subject/trace/app_connections.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "systems/network/app_flows.h"
#include "systems/network/connections.h"
#include "systems/node/sandbox.h"
#include "systems/subject/report/app_advice.h"
#include "systems/subject/trace/system_setup.h"

#include "campaign/results.h"
#include "unit/notation.h"

enum {
    APP = SANDBOX_APP,
    PORT = 79,
    SIDE_PORT = 80,
    PROXY_PORT = 81,
    HEADER_BYTES = 54,
    STEP_MS = 500
};

struct link {
    uint8_t client, server, server_port;
    uint16_t client_port;
};

static struct trace_header header;
static struct app_flows flows;
static struct app_connection_history history;
static struct app_connections seen;
static struct app_cluster_view cluster;
static int64_t now_us, usual_gap_us;

static void pass(struct link link, bool is_reply, uint8_t flags, size_t data_bytes) {
    uint8_t frame[HEADER_BYTES + 1] = { [0] = 2,  [6] = 2,       [12] = 8,    [14] = 0x45,
                                        [23] = 6, [46] = 5 << 4, [47] = flags };
    frame[is_reply ? 5 : 11] = frame[is_reply ? 33 : 29] = (uint8_t)(link.client + 1);
    frame[is_reply ? 11 : 5] = frame[is_reply ? 29 : 33] = (uint8_t)(link.server + 1);
    frame[is_reply ? 36 : 34] = (uint8_t)(link.client_port >> 8);
    frame[is_reply ? 37 : 35] = (uint8_t)link.client_port;
    frame[is_reply ? 35 : 37] = link.server_port;
    app_flows_observe(&flows, link.client, frame, HEADER_BYTES + data_bytes, now_us);
}

static struct link dial(uint8_t client, uint8_t server, uint8_t port) {
    static uint16_t next_port = 1000;
    const struct link link = { client, server, port, next_port++ };
    pass(link, false, FLAG_SYN, 0);
    return link;
}

static struct link open_link(uint8_t client, uint8_t server, uint8_t port) {
    const struct link link = dial(client, server, port);
    pass(link, true, FLAG_SYN | FLAG_ACK, 0);
    return link;
}

static void request(struct link link) {
    pass(link, false, FLAG_ACK, 1);
    pass(link, true, FLAG_ACK, 1);
    pass(link, false, FLAG_ACK, 0);
}

static void request_once(uint8_t client, uint8_t server) {
    const struct link link = open_link(client, server, PORT);
    request(link);
    pass(link, false, FLAG_FIN, 0);
}

/* Returns a connection that has been in use for five seconds. */
static struct link used(uint8_t server, uint8_t port) {
    const struct link link = open_link(APP, server, port);
    now_us += MS(5000);
    request(link);
    return link;
}

static void begin(bool has_proxy) {
    static const char *const advice[ADVICE_TOPIC_COUNT] = {
        [ADVICE_APP_BLOCKED] = "TIMEOUTS.",    [ADVICE_APP_OLD_PRIMARY] = "DRIVER.",
        [ADVICE_APP_SILENT_NODE] = "HOSTS.",   [ADVICE_APP_ONE_ADDRESS] = "PROXY.",
        [ADVICE_PROXY_SESSIONS] = "SESSIONS.",
    };
    memset(&header, 0, sizeof header);
    for (int i = ADVICE_APP_BLOCKED; i < ADVICE_TOPIC_COUNT; i++)
        text_copy(system_setup(&header)->advice[i], ADAPTER_ADVICE_BYTES, advice[i]);
    header.programs.kinds.declared[KIND_PROXY] = has_proxy ? set_of(D) : SET_EMPTY;

    memset(&flows, 0, sizeof flows);
    static struct traffic_sampler traffic;
    assert_true(traffic_init(&traffic, "79=client 80=side"));
    app_flows_init(&flows, &traffic, header.programs.kinds.declared[KIND_PROXY], PROXY_PORT);
    history = (struct app_connection_history){};
    seen = (struct app_connections){};
    cluster = (struct app_cluster_view){ set_of(A), .is_available = true };
    now_us = MS(1000);
    usual_gap_us = 0;
}

static void snapshot(void) {
    now_us += MS(STEP_MS);
    app_flows_summarize(&flows, now_us, usual_gap_us, &seen);
    app_connections_add_snapshot(&history, &seen, cluster, now_us);
}

#define DURING_OUTAGE for (int t_ms = 0; t_ms < 10000; t_ms += STEP_MS, snapshot())

static const char *report(int64_t resumed_us) {
    static char buffer[400];
    struct text text = text_init(buffer, sizeof buffer);
    app_advice_append_observation(&history, &header, resumed_us, &text);

    struct text advice = text_local(200), line = text_local(200);
    app_advice_append(&history, &header, &advice);
    for (const char *at = advice.data; results_next_line(&at, &line);)
        text_appendf(&text, " %s", line.data);
    assert_int_equal(text.length > 0, app_connections_have_symptom(&history));
    return buffer;
}

static void block(uint8_t node, int for_ms) {
    seen.blocked = for_ms >= 2000 ? set_of(node) : SET_EMPTY;
    seen.blocked_ms = (uint32_t)for_ms;
}

TEST(an_idle_connection_is_named_and_so_is_its_end) {
    begin(false);
    const struct link subscriber = used(A, PORT), sentinel = used(A, SIDE_PORT);
    DURING_OUTAGE {
        request(sentinel);
        request_once(APP, B);
    }

    struct text brief = text_local(40);
    app_connections_append_brief(&history, &brief);
    EXPECT_TEXT(brief.data, "is idle on A");
    EXPECT_TEXT(report(TIME_NEVER), "It keeps an idle connection to A, the old primary.");
    EXPECT_TEXT(report(now_us), "It kept an idle connection to A, the old primary.");

    pass(subscriber, true, FLAG_RST, 0);
    snapshot();
    assert_int_equal(history.current_symptoms, 0);
    EXPECT_TEXT(report(now_us), "It kept an idle connection to A, the old primary, and was served "
                                "again when that connection was closed.");
    EXPECT_TEXT(report(now_us + MS(5000)), "It kept an idle connection to A, the old primary.");
}

TEST(only_data_or_its_acknowledgement_on_a_client_port_is_a_reply) {
    begin(true);
    const struct link link = open_link(APP, A, PORT);
    pass(link, false, FLAG_ACK, 0); /* a keepalive */
    pass(link, true, FLAG_ACK, 0);
    request(open_link(APP, A, SIDE_PORT));
    request(open_link(D, A, PORT)); /* the proxy's health check */
    pass(link, false, FLAG_ACK, 1);
    pass(link, true, FLAG_RST, 0);
    assert_int_equal(flows.reply_count, 0);

    request_once(APP, C);
    request(open_link(APP, D, SIDE_PORT));
    const struct link publisher = open_link(APP, B, PORT);
    pass(publisher, false, FLAG_ACK, 1);
    pass(publisher, true, FLAG_ACK, 0);
    assert_int_equal(flows.reply_count, 3);

    uint8_t datagram[HEADER_BYTES] = { [0] = 2, [5] = APP + 1, [11] = A + 1, [12] = 8, [23] = 17 };
    app_flows_observe(&flows, APP, datagram, sizeof datagram, now_us);
    datagram[0] = 1; /* multicast */
    app_flows_observe(&flows, APP, datagram, sizeof datagram, now_us);
    assert_int_equal(flows.reply_count, 4);
}

TEST(side_ports_spare_connections_and_other_nodes_are_no_symptom) {
    begin(false);
    request(open_link(APP, A, PORT));
    used(A, SIDE_PORT);
    used(B, PORT);
    used(C, PORT);
    DURING_OUTAGE {}
    EXPECT_TEXT(report(TIME_NEVER), "");
}

TEST(a_connection_with_an_unacknowledged_request_is_not_idle) {
    begin(false);
    pass(used(A, PORT), false, FLAG_ACK, 1);
    DURING_OUTAGE {}
    EXPECT_TEXT(report(TIME_NEVER), "");
}

TEST(a_sparse_application_is_not_idle_between_its_requests) {
    begin(false);
    usual_gap_us = MS(8000);
    const struct link link = used(A, PORT);
    DURING_OUTAGE {
        if (t_ms == 5000)
            request(link);
    }
    EXPECT_TEXT(report(TIME_NEVER),
                "It keeps sending requests to A, the old primary. DRIVER. PROXY.");
}

TEST(timeouts_are_advised_only_if_one_connection_was_blocked_for_most_of_the_outage) {
    begin(false);
    DURING_OUTAGE block(A, t_ms);
    EXPECT_TEXT(report(TIME_NEVER),
                "It is still waiting on its connection to A, the old primary. TIMEOUTS.");

    begin(false);
    DURING_OUTAGE block(A, t_ms % 3500);
    EXPECT_TEXT(report(TIME_NEVER),
                "It waited on its connection to A, the old primary, but only for 3.0 s.");

    begin(false);
    DURING_OUTAGE {
        block(A, t_ms % 3500);
        dial(APP, A, PORT);
    }
    EXPECT_TEXT(report(TIME_NEVER), "It keeps reconnecting to A, the old primary. DRIVER. PROXY.");
}

TEST(half_a_pool_on_the_old_primary_gets_driver_advice_unless_a_pooler_is_between) {
    for (int has_pooler = 0; has_pooler <= 1; has_pooler++) {
        begin(false);
        text_copy(history.intermediary, sizeof history.intermediary, has_pooler ? "pgbouncer" : "");
        const struct link stale = used(A, PORT), good = used(B, PORT);
        DURING_OUTAGE {
            request(stale);
            request(good);
        }
        EXPECT_TEXT(report(now_us),
                    has_pooler ? "It kept sending requests to A, the old primary. Its requests may "
                                 "go through `pgbouncer`."
                               : "It kept sending requests to A, the old primary. DRIVER.");
    }
}

TEST(a_proxy_is_advised_only_if_it_never_contacted_another_address) {
    for (int asks_sentinel = 0; asks_sentinel <= 1; asks_sentinel++) {
        begin(false);
        if (asks_sentinel)
            dial(APP, A, SIDE_PORT);
        DURING_OUTAGE request_once(APP, A);
        EXPECT_TEXT(report(now_us),
                    asks_sentinel ? "It kept reconnecting to A, the old primary. DRIVER."
                                  : "It kept reconnecting to A, the old primary. DRIVER. PROXY.");
    }
}

TEST(a_driver_that_probes_the_old_primary_first_gets_no_advice) {
    begin(false);
    DURING_OUTAGE {
        request_once(APP, A);
        request_once(APP, B);
    }
    EXPECT_TEXT(report(now_us),
                "It reached another node, but also kept connecting to A, the old primary.");
}

TEST(an_old_primary_that_is_first_silent_and_then_read_only_is_one_reason) {
    begin(false);
    const struct link good = used(B, PORT);
    DURING_OUTAGE {
        request(good);
        dial(APP, A, PORT);
    }

    const struct link stale = open_link(APP, A, PORT);
    DURING_OUTAGE {
        request(good);
        request(stale);
    }
    EXPECT_TEXT(report(now_us), "It kept sending requests to A, the old primary. DRIVER.");
}

TEST(nothing_counts_while_the_cluster_is_down) {
    begin(false);
    cluster.is_available = false;
    DURING_OUTAGE request_once(APP, A);
    EXPECT_TEXT(report(now_us), "");
}

TEST(where_any_node_serves_only_a_silent_one_is_wrong) {
    for (int replies = 0; replies <= 1; replies++) {
        begin(false);
        system_setup(&header)->advice[ADVICE_APP_OLD_PRIMARY][0] = '\0';
        DURING_OUTAGE replies ? request_once(APP, A) : (void)dial(APP, A, PORT);
        EXPECT_TEXT(report(now_us),
                    replies ? "It kept reconnecting to A, the old primary."
                            : "It kept reconnecting to A, the old primary. HOSTS. PROXY.");
    }
}

TEST(a_driver_that_backs_off_from_a_dead_host_is_not_taken_for_one_that_gave_up) {
    for (int gives_up = 0; gives_up <= 1; gives_up++) {
        begin(false);
        dial(APP, B, PORT);
        now_us += MS(5000);
        for (int t_ms = 0, next_ms = 0; t_ms < 60000; t_ms += STEP_MS, snapshot()) {
            if (t_ms == next_ms && (!gives_up || t_ms < 4000)) {
                dial(APP, A, PORT);
                next_ms = 2 * t_ms + 1000;
            }
        }

        EXPECT_TEXT(
            report(now_us),
            gives_up
                ? "It kept reconnecting to A, the old primary, but only for 4.0 s."
                : "It kept reconnecting to A, the old primary, and tried no other node. HOSTS.");
    }
}

TEST(a_silent_proxy_is_not_the_fault_of_the_driver) {
    begin(true);
    DURING_OUTAGE dial(APP, D, PROXY_PORT);
    EXPECT_TEXT(report(now_us), "It kept reconnecting to D, the proxy.");
}

TEST(shutdown_sessions_is_advised_only_if_the_proxy_keeps_the_application_on_the_old_primary) {
    for (int is_saved = 0; is_saved <= 1; is_saved++) {
        begin(true);
        open_link(D, A, PORT); /* for ringleader's own client */
        now_us += MS(100);
        const struct link front = open_link(APP, D, PROXY_PORT);
        const struct link back = open_link(D, is_saved ? A : B, PORT);
        DURING_OUTAGE {
            request(front);
            request(back);
            request_once(D, A); /* a health check */
        }
        EXPECT_TEXT(report(now_us),
                    is_saved ? "The proxy kept it connected to A, the old primary. SESSIONS." : "");

        app_flows_handle_node_down(&flows, D);
        snapshot();
        assert_true(set_is_empty(seen.kept_by_proxy));
    }
}

TEST(a_full_table_keeps_the_connections_that_are_in_use) {
    begin(false);
    const struct link link = used(A, PORT);
    DURING_OUTAGE {
        request(link);
        for (int i = 0; i < APP_FLOWS_MAX / 4; i++)
            open_link(APP, B, PORT);
    }
    assert_int_equal(flows.count, APP_FLOWS_MAX);
    assert_int_equal(app_connections_main_symptom(&history), CONNECTION_IN_USE);
}
