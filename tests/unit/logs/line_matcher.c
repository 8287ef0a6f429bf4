/* Tests the matching of single lines against the built-in rules. */
#include "logs/live/line_matcher.h"

#include "core/base/macros.h"
#include "unit/test.h"

#define SENTINEL "77:X 03 Mar 2025 01:00:00.100 # "
#define NO_REPLICA SENTINEL "-failover-abort-no-good-slave master shop 192.0.2.11 6379"

static struct line_matcher *matcher;

static void close_matcher(void) {
    line_matcher_close(matcher);
    matcher = NULL;
}

static void use(const char *system) {
    close_matcher();
    after_each_test = close_matcher;
    matcher = line_matcher_open(system);
}

static struct line_match match(const char *line) {
    struct line_match found;
    line_matcher_match(matcher, line, strlen(line), &found);
    return found;
}

TEST(a_problem_has_its_message_its_peer_and_advice) {
    use("valkey");
    const struct line_match found = match(NO_REPLICA);

    assert_int_equal(found.class, MATCH_OBSTACLE);
    assert_string_equal(found.text, "-failover-abort-no-good-slave master shop 192.0.2.11 6379");
    assert_string_equal(found.peer, "192.0.2.11:6379");
    assert_non_null(strstr(line_matcher_advice(matcher, found.rule_file, found.problem).text,
                           "replica-priority"));
    assert_string_equal(line_matcher_advice(matcher, found.rule_file, "no-such-problem").text, "");
}

TEST(roles_and_lost_peers_have_classes_of_their_own) {
    use("redis");
    assert_int_equal(match(SENTINEL "+sdown master shop 192.0.2.11 6379").class, MATCH_UNREACHABLE);
    assert_int_equal(match("7:M 03 Mar 2025 01:00:00.100 * MASTER MODE enabled").class,
                     MATCH_EVENT);
    assert_int_equal(match(SENTINEL "nothing of interest").class, MATCH_NONE);
    assert_string_equal(match(SENTINEL "nothing of interest").text, "nothing of interest");
}

TEST(the_lines_of_a_healthy_failover_are_routine) {
    use("redis");
    assert_int_equal(match(SENTINEL "+selected-slave slave b:1 b 1 @ shop 192.0.2.11 6379").class,
                     MATCH_ROUTINE);
    assert_int_equal(match(SENTINEL "+tilt #tilt mode entered").class, MATCH_ROUTINE_IF_FAULTY);

    /* The two messages of this block differ. */
    use("patroni");
    const struct line_match lost_race = match("2025-03-03 01:00:00,100 INFO: following a different "
                                              "leader because i am not the healthiest node");
    assert_int_equal(lost_race.class, MATCH_ROUTINE_IF_FAULTY);
    assert_true(lost_race.min_count > 1);
    assert_int_equal(match("2025-03-03 01:00:00,100 INFO: following a different leader because I "
                           "am not allowed to promote")
                         .class,
                     MATCH_OBSTACLE);
}

TEST(only_the_rules_of_the_system_and_of_its_parts_apply) {
    const char *of_postgres =
        "2025-03-03 01:00:00.100 UTC [9] FATAL:  sorry, too many clients already";
    use("patroni");
    assert_int_equal(match(NO_REPLICA).class, MATCH_NONE);
    assert_string_equal(match(of_postgres).rule_file, "postgresql");

    use("redis");
    assert_int_equal(match(of_postgres).class, MATCH_NONE);
}

TEST(an_unknown_system_gets_the_rules_that_fit_its_lines) {
    use("");
    assert_string_equal(match(NO_REPLICA).rule_file, "redis");
}

TEST(lines_that_differ_in_numbers_are_equal_but_lines_that_differ_in_peers_are_not) {
    use("etcd");
    const uint32_t key =
        match("raft2025/03/03 01:00:00 INFO: a1b2 became candidate at term 3").dedup_key;
    assert_int_equal(
        match("raft2025/03/03 01:00:02 INFO: a1b2 became candidate at term 4").dedup_key, key);

    use("redis");
    assert_int_not_equal(match(SENTINEL "+sdown master shop 192.0.2.11 6379").dedup_key,
                         match(SENTINEL "+sdown master shop 192.0.2.12 6379").dedup_key);
}

TEST(a_long_line_is_shortened_around_its_match_and_has_no_password) {
    struct text line = text_local(2000);
    text_appendf(&line,
                 SENTINEL "[thread]%300s state: Unable to AUTH to MASTER: password=phrase %300s",
                 "x", "y");
    use("redis");

    const struct line_match found = match(line.data);
    assert_true(
        text_starts_with(found.text, "... state: Unable to AUTH to MASTER: password=****** "));
    assert_string_equal(found.text + strlen(found.text) - 3, "...");
}

#define PATRONI "2025-03-03 01:00:00,100 INFO: "
#define ETCD_STEPS_DOWN                                                                            \
    "raft2025/03/03 01:00:00 WARN: a1b2 stepped down to follower since quorum is not active"

TEST(the_reason_for_a_step_down_is_marked_in_every_system_that_logs_one) {
    static const char *const lines[][2] = {
        { "patroni", PATRONI "demoting self because DCS is not accessible and I was a leader" },
        { "patroni", PATRONI "demoted self because failed to update leader lock in DCS" },
        { "patroni", PATRONI "demoting self because I do not have the lock and I was a leader" },
        { "patroni", PATRONI "demoted self after trying and failing to obtain lock" },
        { "patroni", PATRONI "removed leader lock because postgres is not running as primary" },
        { "etcd", ETCD_STEPS_DOWN },
        { "etcd", "raft2025/03/03 01:00:00 INFO: a1b2 [term: 2] received a MsgAppResp message with "
                  "higher term from c3d4 [term: 3]" },
        { "etcd",
          "raft2025/03/03 01:00:00 INFO: a1b2 [term 2] starts to transfer leadership to c3" },
        { "vault", "[WARN]  storage.raft: failed to contact quorum of nodes, stepping down" },
        { "vault", "[WARN]  core: leadership lost, stopping active operation" },
        { "mongodb", "I REPL [rs] Can't see a majority of the set, relinquishing primary" },
        { "mongodb", "I REPL [rs] Stepping down from primary, because a new term has begun" },
        { "zookeeper",
          "INFO Leader - Shutdown called. For the reason Not sufficient followers synced" },
        { "galera", "0 [Note] WSREP: Received NON-PRIMARY." },
        { "mysql", "[Repl] Member was expelled from the group due to network failures" },
        { "nats", "[WRN] JetStream cluster stream '$G > orders' has NO quorum, stalled" },
        { "rabbitmq", "[info] <0.1.0> queue 'orders' in vhost '/': leader saw append_entries_rpc "
                      "from {'%2F_orders',rabbit@B} for term 3 abdicates term: 2!" },
        { "redis", "7:S 03 Mar 2025 01:00:00.100 * REPLICAOF 192.0.2.12:6379 enabled (user request "
                   "from 'id=9 name=sentinel-1-cmd')" },
        { "valkey-cluster", "7:M 03 Mar 2025 01:00:00.100 # Cluster state changed: fail" },
        { "keepalived",
          "(shop) Master received advert from 192.0.2.12 with higher priority 9, ours 5" },
        { "keepalived", "(shop) Entering FAULT STATE" },
        { "pacemaker", "notice: Actions: Stop       address     (     A )  due to no quorum" },
        { "kubernetes", "leaderelection.go:1] failed to renew lease kube-system/shop: timed out" },
    };
    for (size_t i = 0; i < COUNT_OF(lines); i++) {
        if (i == 0 || !text_equal(lines[i][0], lines[i - 1][0]))
            use(lines[i][0]);
        const struct line_match found = match(lines[i][1]);
        if (!found.is_step_down_reason || found.class == MATCH_NONE)
            fail_msg("not marked: %s", lines[i][1]);
    }
}

TEST(neither_a_bare_demotion_nor_a_step_down_of_the_store_is_the_leaders_reason) {
    use("patroni");
    assert_false(match(PATRONI "Demoting self (offline)").is_step_down_reason);
    assert_false(match(PATRONI "following a different leader because i am not the healthiest node")
                     .is_step_down_reason);
    assert_false(match(ETCD_STEPS_DOWN).is_step_down_reason);
    assert_string_equal(match(ETCD_STEPS_DOWN).problem, "lost-majority");
}
