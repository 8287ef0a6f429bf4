/* Tests how replication lag is derived from the positions that the nodes report. */
#include "systems/workload/lag_meter.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "systems/subject/trace/lag.h"
#include "unit/test.h"

static struct lag_meter meter;
static struct node_set paused;

/* Takes "MS NODE ROLE POSITION [LEADER]", where -1 is no position, or "MS NODE lag". */
static void step(const char *line, struct text *out) {
    char *rest, name, role[16], position[16] = "", leader = 0;
    const int64_t now_us = strtol(line, &rest, 10) * US_PER_MS;
    assert_true(sscanf(rest, " %c %15s %15s %c", &name, role, position, &leader) >= 2);
    const uint8_t node = (uint8_t)(name - 'A');

    if (text_equal(role, "pauses")) {
        paused = set_with(paused, node);
    } else if (text_equal(role, "lag")) {
        const struct lag lag = lag_meter_measure(&meter, node, paused, now_us);
        if (lag.status == LAG_BEHIND)
            text_append_int(out, (now_us - lag.since_us) / US_PER_MS);
        else
            text_append(out, lag.status == LAG_SMALL ? "small" : "unknown");
    } else {
        const struct lag_report report = {
            .is_leader = text_equal(role, "leader"),
            .is_replicating = text_equal(role, "follower"),
            .leader = leader != 0 ? (uint8_t)(leader - 'A') : NODE_NONE,
            .has_position = position[0] != '-',
            .position = strtoull(position, NULL, 10),
        };
        lag_meter_record(&meter, node, report, now_us);
    }
}

static void check(const char *script) {
    meter = (struct lag_meter){};
    paused = SET_EMPTY;
    SCRIPT(step, script);
    lag_meter_free(&meter);
}

TEST(the_lag_is_the_age_of_the_oldest_missing_data) {
    check("0 A leader 10\n"
          "100 A leader 20\n"
          "1000 A leader 30\n"
          "1000 B follower 10 A\n"
          "1099 B lag => small\n"
          "1100 B lag => 1000\n"
          "1100 A lag => unknown\n"
          "5000 A leader 40\n"
          "5000 B follower 25 A\n"
          "5000 B lag => 4000\n"
          "5100 B follower 45 A\n"
          "5100 B lag => small\n");
}

TEST(nobody_lags_behind_an_idle_leader) {
    check("0 A leader 10\n"
          "9000 A leader 10\n"
          "9000 B follower 10\n"
          "9000 B lag => small\n");
}

TEST(an_old_position_counts_only_for_a_paused_follower) {
    check("0 B follower 10 A\n"
          "0 A leader 20\n"
          "3000 A leader 30\n"
          "3000 B lag => unknown\n"
          "3000 B pauses\n"
          "3999 B lag => 3999\n"
          "4000 B lag => unknown\n"
          "4000 A leader 30\n"
          "4000 A pauses\n"
          "4000 B lag => unknown\n");
}

TEST(the_lag_is_unknown_without_both_positions) {
    check("0 A leader 10\n"
          "0 B follower -1 A\n"
          "0 B lag => unknown\n"
          "0 B follower 10 A\n"
          "0 A leader -1\n"
          "0 B lag => unknown\n");
}

TEST(a_failover_does_not_hide_the_lag) {
    check("0 B follower 20 A\n"
          "5000 B leader 30\n"
          "5000 C disconnected 10\n"
          "5000 C lag => 5000\n");
}

TEST(a_position_in_another_log_does_not_count_as_caught_up) {
    check("0 A leader 90\n"
          "0 B leader 20\n"
          "0 C follower 90\n"
          "0 C lag => unknown\n"
          "0 C follower 90 A\n"
          "0 C lag => small\n"
          "0 A disconnected 90 B\n"
          "0 A lag => unknown\n"
          "0 C lag => unknown\n");
}

TEST(data_that_the_leader_has_lost_is_not_missing) {
    check("0 A leader 90\n"
          "5000 A leader 5\n"
          "5000 B follower 5 A\n"
          "5000 B lag => small\n");
}
