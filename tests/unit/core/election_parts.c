/* Tests the building blocks of the election: the active list, quorums, timers, the leader's writes,
 * the self-check and the rule tables. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/protocol.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

#include "unit/election_fixture.h"

/* ---- the active list: changes are 200 apart, and a node joins 430 after its revival ---- */

static struct {
    struct membership_manager list;
    uint8_t behind[2 * sizeof(struct membership_change)]; /* guard bytes that must not change */
} space;

static void list_of(uint8_t nodes, struct rule_set broken) {
    ring_of(nodes, QUORUM_ACTIVE);
    memset(&space, 0xa5, sizeof space);
    membership_init(&space.list, nodes, &config.timers, broken);
}
#define INTACT ((struct rule_set){})

/* Takes a time and optionally `kill XY` or `revive XY`.  Prints the list after all changes that are
 * due. */
static void change(const char *text, struct text *out) {
    struct membership_manager *list = &space.list;
    char *line = text_temp("%s", text);
    const int64_t now_us = next_time(&line);
    const bool kills = text_equal(next_word(&line), "kill");
    for (const char *node_word = next_word(&line); *node_word != '\0'; node_word++) {
        (kills ? membership_handle_kill
               : membership_handle_revive)(list, (uint8_t)(*node_word - 'A'), now_us);
    }
    while (membership_advance(list, now_us))
        continue;

    text_appendf(out, "list %u: %s", list->version, letters(list->members).data);
    const struct node_set leaving = membership_leaving(list), joining = membership_joining(list);
    if (!set_is_empty(leaving))
        text_appendf(out, ", %s to leave", letters(leaving).data);
    if (!set_is_empty(joining))
        text_appendf(out, ", %s to join", letters(joining).data);
    if (membership_next_change_us(list) != TIME_NEVER)
        text_appendf(out, " at %s", ms_of(membership_next_change_us(list)).data);
    for (int i = list->pending_count; i < NODES_MAX; i++) { /* equal lists must be bytewise equal */
        static const struct membership_change nothing;
        assert_memory_equal(&list->pending[i], &nothing, sizeof nothing);
    }
    for (size_t i = 0; i < sizeof space.behind; i++)
        assert_int_equal(space.behind[i], 0xa5);
}

TEST(the_first_change_is_immediate_and_later_changes_are_made_one_by_one_in_order) {
    list_of(4, INTACT);
    SCRIPT(change, "0 => list 1: ABCD\n"
                   "0 kill DCB => list 2: ABC, BC to leave at 200\n"
                   "199 => list 2: ABC, BC to leave at 200\n"
                   "200 => list 3: AB, B to leave at 400\n"
                   "399 => list 3: AB, B to leave at 400\n"
                   /* The wait begins when a change is made. */
                   "1000 kill A => list 4: A, A to leave at 1200\n"
                   "1200 => list 5: -\n"
                   "1300 revive B => list 5: -, B to join at 1730\n"
                   "1730 => list 6: B\n");
    list_of(3, INTACT);
    membership_handle_kill(&space.list, C, MS(5));
    assert_int_equal(membership_next_change_us(&space.list), MS(5));
}

TEST(a_revived_node_joins_when_it_has_had_time_to_vote) {
    list_of(3, INTACT);
    SCRIPT(change, "0 kill C => list 2: AB\n"
                   "100 revive C => list 2: AB, C to join at 530\n"
                   "529 => list 2: AB, C to join at 530\n"
                   "530 => list 3: ABC\n"
                   /* A change that is ready overtakes one that is not, and then delays it. */
                   "1000 kill C => list 4: AB\n"
                   "1010 revive C => list 4: AB, C to join at 1440\n"
                   "1020 kill B => list 4: AB, B to leave, C to join at 1200\n"
                   "1300 => list 5: A, C to join at 1500\n"
                   "1499 => list 5: A, C to join at 1500\n"
                   "1500 => list 6: AC\n"
                   "1510 kill C => list 6: AC, C to leave at 1700\n"
                   "1520 revive B => list 6: AC, C to leave, B to join at 1700\n");
}

TEST(a_kill_and_a_revival_cancel_each_other_and_a_repetition_does_nothing) {
    list_of(3, INTACT);
    SCRIPT(change, "0 revive A => list 1: ABC\n"
                   "0 kill CBB => list 2: AB, B to leave at 200\n"
                   "50 kill C => list 2: AB, B to leave at 200\n"
                   "50 revive B => list 2: AB\n"
                   "60 revive C => list 2: AB, C to join at 490\n"
                   "100 kill C => list 2: AB\n"
                   "5000 revive C => list 2: AB, C to join at 5430\n"
                   "5050 revive C => list 2: AB, C to join at 5430\n");
}

TEST(all_ten_nodes_can_wait_for_a_change) {
    list_of(10, INTACT);
    SCRIPT(change, "0 kill ABCDEFGHIJ => list 2: BCDEFGHIJ, BCDEFGHIJ to leave at 200\n"
                   "10 revive ABCDEFGHIJ => list 2: BCDEFGHIJ, A to join at 440\n"
                   "440 => list 3: ABCDEFGHIJ\n");
}

TEST(without_the_rule_membership_delay_the_list_changes_immediately) {
    list_of(3, rule_set_with(INTACT, RULE_MEMBERSHIP_DELAY));
    SCRIPT(change, "0 kill AB => list 3: C\n"
                   "0 revive B => list 4: BC\n");
}

TEST(the_membership_has_the_members_the_down_nodes_and_the_highest_granted_term) {
    list_of(4, INTACT);
    SCRIPT(change, "0 kill DC => list 2: ABC, C to leave at 200\n");
    EXPECT_TEXT(letters(membership_snapshot(&space.list).members).data, "ABC");
    EXPECT_TEXT(letters(membership_snapshot(&space.list).absent).data, "D");
    membership_handle_revive(&space.list, D,
                             MS(10)); /* not yet a member, but must receive messages */
    EXPECT_TEXT(letters(membership_snapshot(&space.list).members).data, "ABC");
    EXPECT_TEXT(letters(membership_snapshot(&space.list).absent).data, "-");

    static const uint32_t granted[] = { 0, 4, 3, 4, 7 }, highest[] = { 0, 4, 4, 4, 7 };
    for (size_t i = 0; i < COUNT_OF(granted); i++) {
        membership_record_grant(&space.list, granted[i]);
        assert_int_equal(membership_snapshot(&space.list).granted_term, highest[i]);
    }
}

/* ---- quorums ---- */

TEST(majority_takes_more_than_half_of_the_configured_nodes) {
    static const uint8_t needed[NODES_MAX + 1] = { 0, 0, 2, 2, 3, 3, 4, 4, 5, 5, 6 };
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        assert_int_equal(quorum_size(QUORUM_MAJORITY, nodes, SET_EMPTY), needed[nodes]);
        for (unsigned bits = 0; bits < 1u << nodes; bits++) {
            const struct node_set set = { (uint16_t)bits };
            /* the list does not matter */
            assert_int_equal(quorum_reached(QUORUM_MAJORITY, nodes, set_of(0), set),
                             set_count(set) >= needed[nodes]);
        }
    }
}

TEST(active_takes_more_than_half_of_the_list_and_counts_only_its_members) {
    for (unsigned list = 0; list < 1u << 5; list++) {
        const struct node_set members = { (uint16_t)list };
        for (unsigned bits = 0; bits < 1u << 5; bits++) {
            const struct node_set set = { (uint16_t)bits };
            int in_list = 0;
            for (uint8_t i = 0; i < 5; i++)
                in_list += set_has(members, i) && set_has(set, i);
            assert_int_equal(quorum_reached(QUORUM_ACTIVE, 5, members, set),
                             in_list * 2 > set_count(members));
        }
    }
}

TEST(the_quorum_size_is_the_smallest_number_of_votes_that_suffices) {
    assert_int_equal(quorum_size(QUORUM_NONE, 7, set_all(7)), 1);
    for (uint8_t count = 0; count <= NODES_MAX; count++) {
        const struct node_set members = set_all(count);
        const uint8_t size = quorum_size(QUORUM_ACTIVE, NODES_MAX, members);
        assert_int_equal(size, count / 2 + 1);
        if (count == 0)
            continue;
        assert_true(quorum_reached(QUORUM_ACTIVE, NODES_MAX, members, set_all(size)));
        assert_false(
            quorum_reached(QUORUM_ACTIVE, NODES_MAX, members, set_all((uint8_t)(size - 1))));
    }
}

TEST(quorum_none_counts_no_votes_and_needs_one_node_that_is_awake) {
    const struct node_set blocked[NODES_MAX] = { SET_EMPTY };
    assert_true(quorum_reached(QUORUM_NONE, 3, SET_EMPTY, SET_EMPTY));
    assert_true(quorum_is_connected(QUORUM_NONE, 3, set_all(3), set_of(B), blocked));
    assert_false(quorum_is_connected(QUORUM_NONE, 3, set_all(3), SET_EMPTY, blocked));
}

TEST(two_quorums_of_lists_that_are_one_change_apart_share_a_node) {
    for (uint16_t list = 1; list < 1u << 5; list++) {
        for (uint16_t bits = 0; bits < 1u << 5; bits++) {
            const struct node_set votes = { bits }, rest = set_minus(set_all(5), votes);
            if (!quorum_reached(QUORUM_ACTIVE, 5, (struct node_set){ list }, votes))
                continue;
            for (int changed = 0; changed < 5; changed++) {
                const struct node_set after = { (uint16_t)(list ^ 1u << changed) };
                assert_false(quorum_reached(QUORUM_ACTIVE, 5, after, rest));
            }
        }
    }
}

static bool reach_each_other(struct node_set set, const struct node_set blocked[]) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(set, i) && !set_is_empty(set_intersect(set, blocked[i])))
            return false;
    }
    return true;
}

/* Compares with a brute-force search over all subsets. */
TEST(a_quorum_is_connected_when_all_in_it_reach_each_other) {
    struct rng chance;
    int found = 0;
    rng_init(&chance, 8);
    enum { RINGS = 1000 };
    for (int ring = 0; ring < RINGS; ring++) {
        struct node_set blocked[NODES_MAX] = { { 0 } };
        const uint8_t nodes = (uint8_t)(NODES_MIN + rng_below(&chance, NODES_MAX - 1));
        const struct node_set members = { (uint16_t)rng_below(&chance, 1u << nodes) };
        const struct node_set absent = set_of((uint8_t)rng_below(&chance, NODES_MAX));
        const struct node_set awake = set_minus(set_all(nodes), absent);
        const enum quorum_policy policy = ring % 2 == 0 ? QUORUM_ACTIVE : QUORUM_MAJORITY;
        for (uint32_t cuts = rng_below(&chance, 3u * nodes); cuts > 0; cuts--) {
            const uint8_t from = (uint8_t)rng_below(&chance, nodes);
            const uint8_t to = (uint8_t)rng_below(&chance, nodes);
            if (from != to)
                blocked[from] = set_with(blocked[from], to);
        }
        bool expected = false;
        for (unsigned bits = 1; bits < 1u << nodes; bits++) {
            const struct node_set set = { (uint16_t)bits };
            if (!set_is_empty(set_minus(set, awake)) || !reach_each_other(set, blocked))
                continue;
            expected = expected || quorum_reached(policy, nodes, members, set);
        }
        assert_int_equal(quorum_is_connected(policy, nodes, members, awake, blocked), expected);
        found += expected;
    }
    assert_uint_in_range(found, RINGS / 5, RINGS * 4 / 5);
}

/* ---- timers ---- */

/* Takes the number of nodes, the policy, and the timers that the user sets. */
static void derive(const char *text, struct text *out) {
    struct timers t = { .drift_ppm = DRIFT_PPM_DEFAULT, .stagger_us = 1 /* not a user setting */ };
    char *line = text_temp("%s", text);
    const uint8_t nodes = (uint8_t)next_number(&line);
    const char *word = next_word(&line);
    enum quorum_policy policy = 0;
    while (!text_equal(word, quorum_table[policy].name))
        policy++;
    while (*(word = next_word(&line)) != '\0') {
        if (text_equal(word, "d"))
            t.hop_us = next_time(&line);
        if (text_equal(word, "TH"))
            t.hop_timeout_us = next_time(&line);
        if (text_equal(word, "H"))
            t.heartbeat_us = next_time(&line);
        if (text_equal(word, "L"))
            t.lease_us = next_time(&line);
        if (text_equal(word, "P"))
            t.vote_timeout_us = next_time(&line);
        if (text_equal(word, "E"))
            t.pre_vote_interval_us = next_time(&line);
    }
    t = timers_derive(nodes, policy, &t);
    text_appendf(out, "TH %s, R %s, H %s, L %s, P %s, E %s", ms_of(t.hop_timeout_us).data,
                 ms_of(t.round_us).data, ms_of(t.heartbeat_us).data, ms_of(t.lease_us).data,
                 ms_of(t.vote_timeout_us).data, ms_of(t.pre_vote_interval_us).data);
    assert_int_equal(t.stagger_us, MS(2));
    assert_int_equal(t.leader_write_us, t.heartbeat_us);
}

TEST(the_timers_follow_from_the_ring_and_from_those_that_the_user_sets) {
    SCRIPT(derive, "3 active => TH 25, R 53, H 106, L 265, P 270.354, E 106\n"
                   "5 active => TH 25, R 105, H 210, L 525, P 535.607, E 210\n"
                   "10 active => TH 25, R 235, H 470, L 1175, P 1198.738, E 470\n"
                   "2 majority => TH 25, R 27, H 100, L 227, P 231.586, E 54\n"
                   "3 majority => TH 25, R 28, H 100, L 228, P 232.607, E 56\n"
                   "4 majority => TH 25, R 29, H 100, L 229, P 233.627, E 58\n"
                   "5 majority => TH 25, R 55, H 110, L 275, P 280.556, E 110\n"
                   "3 none => TH 25, R 53, H 106, L 265, P 270.354, E 106\n"
                   "3 majority, d 20 => TH 50, R 110, H 220, L 550, P 561.112, E 220\n"
                   "5 majority, d 40, TH 100, H 700, P 9000 "
                   "=> TH 100, R 400, H 700, L 1800, P 9000, E 800\n"
                   "3 majority, d 20, TH 70, L 5000, E 3000 "
                   "=> TH 70, R 130, H 260, L 5000, P 5101.011, E 3000\n");
}

TEST(the_bounds_of_recovery_follow_from_the_timers) {
    struct timers t = { .lease_us = 2000,
                        .vote_timeout_us = 3000,
                        .round_us = 10,
                        .heartbeat_us = 100,
                        .pre_vote_interval_us = 500 };
    assert_int_equal(timers_handover_us(&t), 30);                      /* 3R */
    assert_int_equal(timers_crash_recovery_us(&t), 3530);              /* P + E + 3R */
    assert_int_equal(timers_join_delay_us(&t), 3110);                  /* P + H + R */
    assert_int_equal(timers_recovery_us(&t), 5540);                    /* L + P + E + 4R */
    assert_int_equal(timers_partial_partition_recovery_us(&t), 10540); /* L + P more */
    assert_int_equal(timers_duration_us(&t, (struct duration){ 1500, DURATION_VOTE_TIMEOUT }),
                     4500);
    assert_int_equal(timers_duration_us(&(struct timers){ .lease_us = 1999999 },
                                        (struct duration){ 1000 * 1000, DURATION_LEASE }),
                     1999999000);
    t.pre_vote_interval_us = 50;
    assert_int_equal(timers_recovery_us(&t), 5220); /* L + P + 2H + 2R is longer now */
}

TEST(the_membership_delay_is_a_lease_on_the_slowest_clock_rounded_up) {
    assert_int_equal(timers_membership_delay_us(&(struct timers){ .lease_us = 265000 }), 265000);
    assert_int_equal(
        timers_membership_delay_us(&(struct timers){ .lease_us = 265000, .drift_ppm = 10000 }),
        267677);
    assert_int_equal(timers_membership_delay_us(&(struct timers){ .lease_us = 1, .drift_ppm = 1 }),
                     2);
}

TEST(the_vote_timeout_is_the_shortest_that_is_safe) {
    for (uint32_t rho = 0; rho <= 500000; rho += 12500) {
        const struct timers requested = { .hop_us = 777, .drift_ppm = rho };
        struct timers t = timers_derive(5, QUORUM_ACTIVE, &requested);
        assert_true(timers_satisfy(&t, INEQUALITY_VOTE_COVERS_LEASE));
        t.vote_timeout_us--;
        assert_false(timers_satisfy(&t, INEQUALITY_VOTE_COVERS_LEASE));
    }
}

TEST(derived_timers_always_hold) {
    static const int64_t hops[] = { 1,     100,     1000,     9999,        10000,
                                    40000, 1000000, 60000000, TIMER_MAX_US };
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        for (int policy = 0; policy < QUORUM_COUNT; policy++) {
            for (size_t i = 0; i < COUNT_OF(hops); i++) {
                const uint32_t rho = i % 2 == 0 ? 10000 : DRIFT_PPM_MAX;
                const struct timers requested = { .hop_us = hops[i], .drift_ppm = rho };
                const struct timers t =
                    timers_derive(nodes, (enum quorum_policy)policy, &requested);
                for (unsigned rule = 0; rule < INEQUALITY_COUNT; rule++) {
                    assert_true(timers_satisfy(&t, (enum timer_inequality)rule));
                }
                assert_true(timers_recovery_us(&t) > 0 &&
                            timers_membership_delay_us(&t) >= t.lease_us);
            }
        }
    }
}

TEST(an_inequality_is_rejected_at_its_bound_with_the_numbers) {
    /* N=5 majority, d=1 ms: TH 25, R 55, H 110, L 275, P 281, E 110 ms */
    static const struct {
        enum timer_inequality inequality;
        size_t field;
        int64_t holds_us, fails_us;
        const char *text;
    } rows[] = {
        { INEQUALITY_VOTE_COVERS_LEASE, offsetof(struct timers, vote_timeout_us), 280556, 280555,
          "the vote timeout must outlast the lease, even if clocks drift: "
          "vote-timeout 280555us, lease 275ms, drift 10000 ppm" },
        { INEQUALITY_TIMEOUT_COVERS_HOP, offsetof(struct timers, hop_timeout_us), 2001, 2000,
          "the hop timeout must be longer than two hops: "
          "hop-timeout 2ms, hop 1ms" },
        { INEQUALITY_LEASE_COVERS_HEARTBEAT, offsetof(struct timers, lease_us), 165001, 165000,
          "the lease must outlast a heartbeat interval and a round of the ring: "
          "lease 165ms, heartbeat 110ms, round 55ms" },
        { INEQUALITY_PRE_VOTE_COVERS_RING, offsetof(struct timers, pre_vote_interval_us), 55001,
          55000,
          "the pre-vote interval must be longer than a round of the ring: "
          "pre-vote-interval 55ms, round 55ms" },
        { INEQUALITY_HEARTBEAT_COVERS_RING, offsetof(struct timers, heartbeat_us), 55000, 54999,
          "the heartbeat interval must be at least a round of the ring: "
          "heartbeat 54999us, round 55ms" },
    };
    assert_int_equal(COUNT_OF(rows), INEQUALITY_COUNT);
    for (size_t i = 0; i < INEQUALITY_COUNT; i++) {
        char buffer[256];
        struct timers t = config_of(5, QUORUM_MAJORITY, (struct timers){}).timers;
        int64_t *const field = (int64_t *)(void *)((char *)&t + rows[i].field);
        assert_int_equal(rows[i].inequality, i);
        *field = rows[i].holds_us;
        assert_true(timers_satisfy(&t, rows[i].inequality));
        *field = rows[i].fails_us;
        assert_false(timers_satisfy(&t, rows[i].inequality));
        assert_int_equal(timers_first_violation(&t), rows[i].inequality);
        struct text text = text_init(buffer, sizeof buffer);
        timers_describe_inequality(&t, rows[i].inequality, 0, &text);
        assert_string_equal(buffer, rows[i].text);
    }
}

TEST(in_ticks_an_inequality_names_no_duration) {
    char buffer[256];
    const struct timers t = { .vote_timeout_us = 36, .lease_us = 66, .drift_ppm = 0 };
    struct text text = text_init(buffer, sizeof buffer);
    timers_describe_inequality(&t, INEQUALITY_VOTE_COVERS_LEASE, 12, &text);
    assert_string_equal(buffer, "the vote timeout must outlast the lease, even if clocks drift: "
                                "vote-timeout 3 ticks, lease 5.5 ticks, drift 0 ppm");
    text = text_init(buffer, sizeof buffer);
    timers_describe_inequality(&t, INEQUALITY_VOTE_COVERS_LEASE, 36, &text);
    assert_non_null(strstr(buffer, "vote-timeout 1 tick, lease 1.8 ticks"));
}

/* ---- the leader's writes ---- */

static struct write_schedule write_schedule;

/* Takes a node state, a time, or `deadline` and a time. */
static void work(const char *line, struct text *out) {
    struct leader_write write = {};
    if (node_of(line) != NODE_NONE) {
        set_state(line);
    } else if (consume(&line, "deadline")) {
        const int64_t at_us =
            leader_write_deadline_us(&write_schedule, &node, MS(consume_number(&line)));
        text_append(out, at_us == TIME_DISTANT_PAST ? "at once" : ms_of(at_us).data);
    } else if (leader_write_step(&write_schedule, &config, &node, MS(consume_number(&line)),
                                 &write)) {
        text_appendf(out, "%s's write %u of term %u", node_name(write.node), write.number,
                     write.term);
    }
}

TEST(a_leader_writes_at_intervals_while_its_lease_runs_and_shows_the_term_of_that_lease) {
    ring_of(3, QUORUM_MAJORITY);
    leader_write_init(&write_schedule);
    SCRIPT(work, "B follower, term 5, voted B, bound 900\n"
                 "10\n"
                 "deadline 10 => never\n"
                 "B candidate\n"
                 "10\n"
                 "B leader, term 5, lease 400, token 4\n"
                 "deadline 0 => at once\n"
                 "10 => B's write 1 of term 4\n"
                 "deadline 10 => 110\n"
                 "109\n"
                 "110 => B's write 2 of term 4\n"
                 "399 => B's write 3 of term 4\n"
                 "deadline 400 => never\n"
                 "B leader, term 5, lease 600\n"
                 "599 => B's write 1 of term 5\n"
                 "B leader, term 5, lease 700\n"
                 "700\n");
}

TEST(the_fence_refuses_a_token_below_the_highest) {
    struct fence fence = {};
    assert_true(fence_try_write(&fence, 1));
    assert_true(fence_try_write(&fence, 1));
    assert_true(fence_try_write(&fence, 4));
    assert_false(fence_try_write(&fence, 3));
    assert_false(fence_try_write(&fence, 0));
    assert_int_equal(fence.highest_token, 4); /* a refused write changes nothing */
    assert_true(fence_try_write(&fence, 4));
    assert_true(fence_try_write(&fence, UINT32_MAX));
    assert_false(fence_try_write(&fence, UINT32_MAX - 1));
}

/* ---- the self-check ---- */

static jmp_buf failed;

static void catch_failure(const char *message) {
    longjmp(failed, 1);
}

static void check(const char *line, struct text *out) {
    set_state(line);
    require_on_failure = catch_failure;
    if (setjmp(failed) == 0)
        elect_check_invariants(&node, &config);
    else
        text_append(out, "impossible");
    require_on_failure = NULL;
}

TEST(the_self_check_knows_impossible_states) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(check, "A follower, term 3, voted B, follows, bound 300, tried 9\n"
                  "A leader, term 5, token 4, bound 200\n"
                  "A follower, voted A, since 0 => impossible\n"
                  "A follower, voted A, beat 100 => impossible\n"
                  "A follower, voted A, lease 200 => impossible\n"
                  "A candidate, voted B => impossible\n"
                  "A candidate, follows => impossible\n"
                  "A candidate, beat never => impossible\n"
                  "A leader, lease never => impossible\n"
                  "A leader, token 2 => impossible\n"
                  "A leader, bound 199 => impossible\n");
}

TEST(a_lease_may_outlast_its_vote_only_with_a_broken_rule_or_unsafe_timers) {
    for (int unsafe = 0; unsafe < 2; unsafe++) {
        ring_of(3, QUORUM_MAJORITY);
        config.timers.vote_timeout_us = config.timers.lease_us;
        SCRIPT(check, "A leader, bound 199 => impossible\n");
        if (unsafe)
            config.timers.vote_timeout_us--;
        else
            config.broken_rules = rule_set_with(INTACT, RULE_VOTE_ONCE);
        SCRIPT(check, "A leader, bound 199\n"
                      "A leader, bound 199, token 2 => impossible\n");
    }
}

TEST(a_lease_and_a_vote_end_exactly_at_their_expiry) {
    set_state("A leader");
    assert_true(elect_is_leader(&node, MS(200) - 1) && !elect_is_leader(&node, MS(200)));
    assert_true(!elect_can_vote(&node, MS(300) - 1) && elect_can_vote(&node, MS(300)));
    set_state("A candidate");
    assert_false(elect_is_leader(&node, 0));
}

/* ---- the tables ---- */

TEST(a_breakable_rule_is_found_by_name_and_names_the_property_that_catches_it) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        const char *symptom = rule_table[rule].symptom;
        assert_int_equal(rule_by_name(rule_table[rule].name), rule);
        assert_true(text_starts_with(symptom, "violates ") ||
                    strstr("causes a livelock, makes terms rise", symptom) != NULL);
        assert_true(rule_is_broken(rule_set_with(INTACT, rule), rule));
        assert_false(rule_is_broken(rule_set_with(INTACT, rule), (rule + 1) % RULE_COUNT));
    }
    assert_int_equal(rule_by_name("luck"), RULE_COUNT);
}

/* A definition begins a line and is followed by its parameters. */
static bool defines(const char *function) {
    char line[256], call[64];
    bool found = false;
    FILE *file = fopen("src/core/election/elect.c", "re");
    if (file == NULL)
        fail_msg("cannot read src/core/election/elect.c");
    snprintf(call, sizeof call, " %s(", function);
    while (!found && fgets(line, sizeof line, file) != NULL) {
        found = line[0] != ' ' && strstr(line, call) != NULL;
    }
    fclose(file);
    return found;
}

TEST(every_rule_names_its_function_in_elect_c) {
    assert_false(defines("rule_9_luck"));
    for (unsigned rule = 0; rule < PROTOCOL_COUNT; rule++) {
        const char *function = protocol_table[rule].function;
        assert_non_null(function);
        if (!defines(function))
            fail_msg("elect.c has no %s()", function);
    }
}
