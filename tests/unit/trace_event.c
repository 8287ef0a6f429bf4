/* Goal: the tables of events, engines and properties hold together, and every
 * event can be said in words. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "trace_lines.h"

static const char *say(const struct event *event) {
    static char buffer[512];
    struct text text = text_in(buffer, sizeof buffer);
    event_say(event, &text);
    assert_false(text.cut);
    return buffer;
}

static void every_event_is_said_in_words(void **state) {
    static const char *const words[EVENT_COUNT] = {
        [EVENT_START] = "B is revived, term 3, had voted for C; votes for nobody else for 270 ms",
        [EVENT_STOP] = "B is dead",
        [EVENT_STALL] = "B is stalled",
        [EVENT_WAKE] = "B wakes up",
        [EVENT_STAND] = "B stands for election",
        [EVENT_ROLE] = ("B asks for votes, term 4: a quorum is free to vote for it"),
        [EVENT_SIGN] = "B votes for A in term 1 (promised for 270 ms)",
        [EVENT_LEASE] = "B holds the lease of term 4 for 200 ms, by the votes of BDE",
        [EVENT_FOLLOW] = "B follows A in term 4",
        [EVENT_RELEASE] = "B is free: D has resigned",
        [EVENT_DUTY] = "B sends write 9 of term 4",
        [EVENT_WRITE] = "resource REFUSES B's write 9, fencing token 4 (it has seen 5)",
        [EVENT_SEND] = "copy B > C direct heartbeat of A, term 3, votes of AB, needs term 5",
        [EVENT_DELIVER] = "B > C direct heartbeat of A, term 3 arrives",
        [EVENT_DROP] = "B > C direct heartbeat of A, term 3 dropped: the link is cut",
        [EVENT_SKIP] = "B skips D: no answer",
        [EVENT_LIST] = "active list 3: A B D; to join: C; to leave: B",
        [EVENT_COMMAND] = "partition A B | C D E",
        [EVENT_EXPECT] = "expect leader A within 2s: met",
        [EVENT_VIOLATION] = "expected violation: two \"leases\"\\u000a\\u0009at once \\ \\u0001",
        [EVENT_CLOCK] = "the process did not run for 3600.00 s; that time is left out",
        [EVENT_ALARM] = "B is woken, as it had asked",
        [EVENT_HANG] = "B waits for its disk",
        [EVENT_STORE] = "B stores [1,\"A\"]",
        [EVENT_ERROR] = "B ended by itself with status 1",
        [EVENT_READY] = "the cluster has started",
        [EVENT_CONFIRM] = "1,616 confirmed writes to B from 16.0 s to 51.2 s",
        [EVENT_LOST] = "1,616 confirmed writes are GONE, written to B from 16.0 s to 51.2 s",
        [EVENT_READ] = "the writes up to 2.0 s are read back, through A B",
        [EVENT_LOG] = "a log says: n2 became leader at term 4",
    };
    for (unsigned kind = 0; kind < EVENT_COUNT; kind++) {
        const struct event event = sample_event((enum event_kind)kind);
        assert_non_null(words[kind]);
        assert_string_equal(say(&event), words[kind]);
    }
}

static const char *say_broken(const struct event *event, enum rule rule) {
    static char buffer[512];
    struct text text = text_in(buffer, sizeof buffer);
    event_say_broken(event, rule_break((struct rule_set){ 0 }, rule), &text);
    assert_false(text.cut);
    return buffer;
}

static void what_a_broken_rule_leaves_out_is_not_said_to_have_held(void **state) {
    struct event event = sample_event(EVENT_ROLE);
    assert_string_equal(say_broken(&event, RULE_ELECTION_QUORUM),
                        "B asks for votes, term 4: its candidacy came back while it was free to "
                        "vote; whoever passed it on (--break election-quorum)");
    assert_string_equal(say_broken(&event, RULE_HOME_QUORUM), say(&event)); /* another's rule */
    event.role = ROLE_LEADER;
    event.why = WHY_QUORUM_SIGNED;
    assert_string_equal(say_broken(&event, RULE_HOME_QUORUM),
                        "B leads, term 4: its heartbeat came back in time, in its term; nobody "
                        "counts its votes (--break home-quorum)");
    assert_string_equal(say_broken(&event, RULE_HOME_TERM),
                        "B leads, term 4: its heartbeat came back in time, with the votes of a "
                        "quorum; any term will do (--break home-term)");
    assert_string_equal(say_broken(&event, RULE_LEASE_FROM_SEND),
                        "B leads, term 4: its heartbeat came back, with the votes of a quorum in "
                        "its term; the lease counts from its arrival (--break lease-from-send)");
    event = sample_event(EVENT_SIGN);
    event.until_us = event.t_us - 10 * US_PER_MS;
    assert_string_equal(say(&event), "B votes for A in term 1 without a promise");
    event = sample_event(EVENT_START);
    event.until_us = event.t_us;
    assert_string_equal(say(&event), "B is revived, term 3, had voted for C; does not wait");
}

static void words_tell_the_cases_of_an_event_apart(void **state) {
    struct event event = sample_event(EVENT_START);
    event.revived = false;
    event.leader = NODE_NONE;
    event.term = 0;
    assert_string_equal(say(&event), "B starts, term 0");
    event = sample_event(EVENT_SIGN);
    event.leader = event.node;
    assert_string_equal(say(&event), "B votes for itself in term 1 (promised for 270 ms)");
    event = sample_event(EVENT_ROLE);
    event.role = ROLE_FOLLOWER;
    event.why = WHY_LEASE_ENDED;
    assert_string_equal(say(&event),
                        "B is a follower again, term 4: its lease ended before it was renewed");
    event = sample_event(EVENT_WRITE);
    event.accepted = true;
    assert_string_equal(say(&event), "resource accepts B's write 9, fencing token 4");
    event = sample_event(EVENT_DROP);
    event.reason = DROP_WORSE;
    event.message = MESSAGE_ELECTION;
    assert_string_equal(say(&event),
                        "B ignores A's candidacy: the receiver is the better candidate");
    event = sample_event(EVENT_SEND);
    event.copy_of = 0;
    event.need = 0;
    event.direct = false;
    event.message = MESSAGE_HOPACK;
    assert_string_equal(say(&event), "B > C acknowledgement of A");
    event.message = MESSAGE_RELEASE;
    assert_string_equal(say(&event), "B > C resignation of A, term 3");
    event = sample_event(EVENT_LIST);
    event.members = event.joining = event.leaving = SET_EMPTY;
    assert_string_equal(say(&event), "active list 3: empty");
    event = sample_event(EVENT_VIOLATION);
    event.expected = false;
    event.text[3] = '\0';
    assert_string_equal(say(&event), "VIOLATION: two");
}

static void names_are_found_again_and_each_once(void **state) {
    for (unsigned i = 0; i < EVENT_COUNT; i++) {
        for (unsigned k = 0; k < i; k++) {
            assert_string_not_equal(event_name((enum event_kind)k), event_name((enum event_kind)i));
        }
        assert_true(strlen(event_info[i].help) > 0);
    }
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        assert_int_equal(property_by_name(property_name((enum property)i)), i);
        assert_true(strlen(property_info[i].title) > 0);
        assert_true(strlen(property_info[i].help) > 0);
    }
    assert_int_equal(property_by_name("S9"), PROPERTY_COUNT);
    assert_int_equal(property_by_name("s1"), PROPERTY_COUNT);
}

static void what_is_judged_depends_on_the_policy(void **state) {
    const struct elect_config majority = { .policy = QUORUM_MAJORITY },
                              active = { .policy = QUORUM_ACTIVE },
                              none = { .policy = QUORUM_NONE };
    for (unsigned i = 0; i < PROPERTY_N1; i++) {
        const enum property property = (enum property)i;
        const bool with_none =
            property != PROPERTY_S4 && property != PROPERTY_S5 && property < PROPERTY_L1;
        assert_true(property_applies(property, &majority));
        assert_true(property_applies(property, &active));
        assert_int_equal(property_applies(property, &none), with_none);
        assert_int_equal(property_is_liveness(property), property >= PROPERTY_L1);
    }
}

static void of_programs_only_what_they_can_tell_is_judged(void **state) {
    const struct elect_config programs = { .policy = QUORUM_NONE, .programs = true },
                              ours = { .policy = QUORUM_MAJORITY };
    static const enum property judged[] = { PROPERTY_S1, PROPERTY_S2, PROPERTY_S3, PROPERTY_S6,
                                            PROPERTY_S7, PROPERTY_L1, PROPERTY_N1 };
    unsigned count = 0;
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        count += property_applies((enum property)i, &programs);
    }
    assert_int_equal(count, sizeof judged / sizeof judged[0]);
    for (unsigned i = 0; i < count; i++) assert_true(property_applies(judged[i], &programs));
    assert_false(property_applies(PROPERTY_N1, &ours));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_event_is_said_in_words),
        cmocka_unit_test(what_a_broken_rule_leaves_out_is_not_said_to_have_held),
        cmocka_unit_test(words_tell_the_cases_of_an_event_apart),
        cmocka_unit_test(names_are_found_again_and_each_once),
        cmocka_unit_test(what_is_judged_depends_on_the_policy),
        cmocka_unit_test(of_programs_only_what_they_can_tell_is_judged),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
