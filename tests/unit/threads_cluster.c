#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>

#include "unit/threads_rig.h"

/* Cluster time after which a claim is given up; only a failing test waits that long. */
#define LONG_US (60 * US_PER_S)

static struct rig rig;

static void every_start_is_told_at_time_zero_before_anything_else(void **state) {
    rig_open(&rig, 10, QUORUM_ACTIVE);
    for (uint8_t i = 0; i < 10; i++) {
        assert_true(rig_next(&rig, TIME_NEVER));
        assert_int_equal(rig.last.kind, EVENT_START);
        assert_int_equal(rig.last.node, i);
        assert_int_equal(rig.last.t_us, 0);
        assert_false(rig.last.revived);
    }
    rig_close(&rig);
}

static bool command_came(const struct rig *self) {
    return self->last.kind == EVENT_COMMAND;
}
static bool stop_came(const struct rig *self) {
    return self->last.kind == EVENT_STOP;
}

static void a_kill_is_told_as_command_then_stop_then_list_and_nothing_of_the_node(void **state) {
    rig_open(&rig, 3, QUORUM_ACTIVE);
    assert_true(rig_until(&rig, rig_agrees, LONG_US));
    rig_do(&rig, "kill A");
    assert_true(rig_until(&rig, command_came, LONG_US));
    while (!stop_came(&rig)) {
        assert_true(rig_next(&rig, TIME_NEVER));
        if (rig.last.node != 0 || rig.last.kind == EVENT_STOP) continue;
        if (rig.last.kind == EVENT_WRITE) continue; /* set out before */
        assert_int_equal(rig.last.kind, EVENT_DROP);
        assert_int_equal(rig.last.reason, DROP_DOWN);
    }
    assert_true(rig_next(&rig, TIME_NEVER));
    assert_int_equal(rig.last.kind, EVENT_LIST);
    assert_int_equal(rig.last.version, 2);
    assert_false(set_has(rig.last.members, 0));
    rig_close(&rig);
}

static void killing_the_dead_is_told_and_does_nothing(void **state) {
    rig_open(&rig, 2, QUORUM_ACTIVE);
    rig_do(&rig, "kill A");
    rig_do(&rig, "kill A");
    rig_do(&rig, "stall A");
    rig_do(&rig, "wake A");
    rig_do(&rig, "revive B");
    assert_true(rig_until(&rig, rig_leads_b, LONG_US)); /* the last survivor leads alone */
    const int64_t until_us = rig.t_us + LONG_US; /* it may lead before it has heard them all */
    while (rig.count[EVENT_COMMAND] < 5) assert_true(rig_next(&rig, until_us));
    assert_int_equal(rig.count[EVENT_STOP], 1);
    assert_int_equal(rig.count[EVENT_STALL] + rig.count[EVENT_WAKE], 0);
    assert_int_equal(rig.count[EVENT_START], 2);
    rig_close(&rig);
}

static bool a_stepped_down(const struct rig *self) {
    return self->last.kind == EVENT_ROLE && self->last.node == 0 &&
           self->last.role == ROLE_FOLLOWER;
}

static void a_stalled_leader_does_nothing_until_it_wakes_to_its_lease_gone(void **state) {
    rig_open(&rig, 3, QUORUM_ACTIVE);
    assert_true(rig_until(&rig, rig_leads_a, LONG_US));
    rig_do(&rig, "stall A");
    while (rig.last.kind != EVENT_STALL) assert_true(rig_next(&rig, TIME_NEVER));
    const int64_t until_us = rig.t_us + 2 * timers_recovery_us(&rig.header.elect.timers);
    while (rig_next(&rig, until_us)) {
        assert_true(rig.last.node != 0 || rig.last.kind == EVENT_WRITE ||
                    rig.last.kind == EVENT_DROP);
    }
    rig_do(&rig, "wake A");
    assert_true(rig_until(&rig, a_stepped_down, LONG_US));
    assert_int_equal(rig.last.why, WHY_LEASE_ENDED);
    assert_true(rig_until(&rig, rig_agrees, LONG_US));
    rig_close(&rig);
}

static void a_stalled_node_can_be_killed(void **state) {
    rig_open(&rig, 2, QUORUM_ACTIVE);
    rig_do(&rig, "stall A B");
    rig_do(&rig, "kill A B");
    rig_do(&rig, "revive A B");
    assert_true(rig_until(&rig, rig_agrees, LONG_US));
    assert_int_equal(rig.count[EVENT_STOP], 2);
    rig_close(&rig);
}

static bool a_is_stalled(const struct rig *self) {
    return self->stalled[0];
}
static bool a_write_was_refused(const struct rig *self) {
    return self->writes_refused > 0;
}

static void a_write_from_before_a_stall_is_refused_after_the_successors(void **state) {
    rig_open(&rig, 3, QUORUM_ACTIVE);
    assert_true(rig_until(&rig, rig_leads_a, LONG_US));
    rig_do(&rig, "stall A mid-duty");
    struct event before = { 0 };
    while (!a_is_stalled(&rig)) {
        before = rig.last;
        assert_true(rig_next(&rig, TIME_NEVER));
    }
    assert_int_equal(before.kind, EVENT_DUTY); /* one instant: tested, told, frozen */
    assert_int_equal(before.node, 0);
    assert_int_equal(before.t_us, rig.t_us);
    assert_true(rig_until(&rig, rig_leads_b, LONG_US));
    const uint64_t writes = rig.count[EVENT_WRITE];
    while (rig.count[EVENT_WRITE] == writes) assert_true(rig_next(&rig, rig.t_us + LONG_US));
    assert_true(rig.last.accepted);
    assert_int_equal(rig.last.node, 1);
    rig_do(&rig, "wake A");
    assert_true(rig_until(&rig, a_write_was_refused, LONG_US));
    assert_int_equal(rig.last.node, 0);
    assert_int_equal(rig.last.term, before.term);
    assert_int_equal(rig.last.count, before.count);
    assert_true(rig.last.highest > before.term);
    rig_close(&rig);
}

static void lossy_links_double_and_lose_and_every_message_is_accounted_for(void **state) {
    rig_open(&rig, 3, QUORUM_ACTIVE);
    rig_do(&rig, "loss 20");
    rig_do(&rig, "duplicate 20");
    rig_do(&rig, "reorder 20");
    while (rig.dropped[DROP_LOSS] < 10) assert_true(rig_next(&rig, rig.t_us + LONG_US));
    rig_do(&rig, "loss 0");
    rig_do(&rig, "kill A B C"); /* whatever is under way is dropped */
    while (rig.count[EVENT_STOP] < 3) assert_true(rig_next(&rig, rig.t_us + LONG_US));
    rig_run(&rig, 20 * rig.header.elect.timers.hop_us);
    uint64_t ended = rig.count[EVENT_DELIVER];
    for (int i = 0; i < DROP_COUNT; i++) {
        if (!drop_table[i].arrived) ended += rig.dropped[i];
    }
    assert_int_equal(rig.count[EVENT_SEND], ended);
    rig_close(&rig);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_start_is_told_at_time_zero_before_anything_else),
        cmocka_unit_test(a_kill_is_told_as_command_then_stop_then_list_and_nothing_of_the_node),
        cmocka_unit_test(killing_the_dead_is_told_and_does_nothing),
        cmocka_unit_test(a_stalled_leader_does_nothing_until_it_wakes_to_its_lease_gone),
        cmocka_unit_test(a_stalled_node_can_be_killed),
        cmocka_unit_test(a_write_from_before_a_stall_is_refused_after_the_successors),
        cmocka_unit_test(lossy_links_double_and_lose_and_every_message_is_accounted_for),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
