/* Tests the rules for roles and terms, which are the same for programs and for polled systems. */
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_program.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"

#include "unit/checker_fixture.h"

static const struct subject *const subjects[] = { &subject_program, &subject_system };
static const struct program_config usual = { .overlap_us = MS(2000) };

/* A leads in term 5. */
static void begin(const struct subject *subject, const struct program_config *limits) {
    trace_begin_programs(put_to_monitor);
    trace.header.subject = subject;
    trace.header.programs = *limits;
    check_from_start(UINT32_MAX);

    CHECK_LINE("0 ABC start\n0 A leads term 5\n0 BC is follower in term 5");
    if (subject->has_startup)
        put_to_monitor(&(struct event){ .kind = EVENT_READY, .node = NODE_NONE });
}

static void for_each_subject(const struct program_config *limits, const char *script) {
    for (size_t i = 0; i < COUNT_OF(subjects); i++) {
        begin(subjects[i], limits);
        SCRIPT(check_line, script);
    }
}

static void act_on_b(const char *name, enum action_stage stage) {
    struct event event = blank_system_event(SYSTEM_EVENT_ACTION, 1);
    text_copy(event.custom_name, sizeof event.custom_name, name);
    system_event(&event)->action_stage = (uint8_t)stage;
    put_to_monitor(&event);
}

TEST(a_term_falls_only_with_a_lost_disk) {
    for_each_subject(&usual,
                     "1 wipe C\n"
                     "1 BC stops\n"
                     "2 BC starts\n"
                     "3 C is follower in term 0\n"
                     "3 B is follower in term 1 => S3\n"
                     "details => vote and term: B fell from term 5 to 1: it was revived[...]\n"
                     "4 C is follower in term 7\n"
                     "1000 C is follower in term 6 => S3\n");
}

TEST(a_cluster_that_has_lost_its_disks_may_use_a_term_again) {
    for_each_subject(&usual, "1 wipe A B C\n"
                             "1 ABC stops\n"
                             "2 ABC starts\n"
                             "3 B leads term 5\n"
                             "9000\n");
}

TEST(an_old_leader_may_linger_as_long_as_recover_allows_while_it_is_awake) {
    static const struct program_config limited = { .recover_us = MS(3000) };
    for_each_subject(&usual, "1 B leads term 6\n60000\n");
    for_each_subject(
        &limited,
        "1 isolate A\n"
        "1 A pauses\n"
        "100 B leads term 6\n"
        "9000 A resumes\n"
        "10000 C stops\n"
        "12000\n"
        "12000.001 => L1\n"
        "details => recovery: A still leads in term 5, for more than 3.00 s beside B in term 6\n");
}

TEST(an_assumed_limit_runs_only_while_the_old_leader_can_hear_of_the_new) {
    static const struct program_config assumed = { .recover_us = MS(3000),
                                                   .is_recover_assumed = true };
    for_each_subject(&assumed, "1 isolate A\n"
                               "100 B leads term 6\n"
                               "9000 heal\n"
                               "12000\n"
                               "12000.001 => L1\n");
}

TEST(an_older_term_does_not_exempt_a_valid_lease) {
    begin(&subject_program, &usual);
    SCRIPT(check_line, "1 A leads term 5 until 9000\n"
                       "100 B leads term 6\n"
                       "2101 => S2\n");
}

TEST(terms_that_are_not_durable_may_fall_and_repeat_but_exempt_no_overlap) {
    static const struct program_config timeline = { .overlap_us = MS(2000),
                                                    .has_nonmonotonic_terms = true };
    begin(&subject_system, &timeline);
    SCRIPT(check_line, "1 A is follower in term 1\n"
                       "2 B leads term 5\n"
                       "1000 C leads term 6\n"
                       "3001 => S2\n");
}

TEST(one_poll_that_mixes_an_old_role_with_a_new_term_proves_nothing) {
    begin(&subject_system, &usual);
    SCRIPT(check_line, "100 B leads term 6\n"
                       "1000 A leads term 6\n"
                       "1200 A is follower in term 6\n"
                       "2000 C leads term 6\n");
    assert_int_equal(monitor_pending_until_us(&monitor, MS(2000)), MS(2500));
    SCRIPT(check_line, "9000 => S1\n"
                       "when => 2500001 us\n");
}

TEST(a_polled_term_may_be_lost_before_it_has_reached_the_disk) {
    begin(&subject_system, &usual);
    SCRIPT(check_line, "1 disk B hangs\n"
                       "2 B is candidate in term 6\n"
                       "5000 C is candidate in term 6\n"
                       "5001 BC stops\n"
                       "6000 BC starts\n"
                       "6001 BC is starting in term 0\n"
                       "7000 BC is follower in term 5\n"
                       "7001 B is follower in term 4 => S3\n");
}

TEST(a_polled_node_may_report_zero_only_while_it_shuts_down) {
    begin(&subject_system, &usual);
    SCRIPT(check_line, "1 shutdown B\n"
                       "2 B is follower in term 0\n"
                       "3 C is follower in term 0 => S3\n"
                       "2000 B stops\n"
                       "3000 B starts\n"
                       "3001 B is follower in term 0 => S3\n");
}

TEST(an_action_other_than_resign_may_replace_the_data_of_its_node) {
    begin(&subject_system, &usual);
    act_on_b("resign", ACTION_BEGAN);
    act_on_b("resign", ACTION_DONE);
    CHECK_LINE("1 B is follower in term 4 => S3");

    act_on_b("restore-snapshot", ACTION_BEGAN);
    CHECK_LINE("2 B is candidate in term 9\n3000");
    act_on_b("restore-snapshot", ACTION_DONE);
    SCRIPT(check_line, "4000 B is follower in term 2\n"
                       "5000 B is follower in term 1 => S3\n");
}

static void acknowledge(uint8_t node, int from_ms, int until_ms) {
    struct event event = blank_system_event(SYSTEM_EVENT_ACKNOWLEDGED, node);
    system_event(&event)->by_leader = true;
    system_event(&event)->write_count = 10;
    event.span_from_us = MS(from_ms);
    event.span_until_us = MS(until_ms);
    put_to_monitor(&event);
}

TEST(the_times_of_two_writers_add_up_until_the_next_fault) {
    static struct program_config limits = { .overlap_us = MS(2000) };
    programs_setup(&limits)->has_clients = true;

    for (int has_fault = 0; has_fault < 2; has_fault++) {
        begin(&subject_system, &limits);
        CHECK_LINE("1000 B leads term 6\n2500");
        acknowledge(A, 0, 2500);
        acknowledge(B, 1000, 2500);
        CHECK_LINE("2500 A is follower in term 6\n4000");
        acknowledge(B, 2500, 4000);

        CHECK_LINE(has_fault ? "4000 cut B C" : "4000 heal");
        CHECK_LINE("5000 C leads term 7\n6500");
        acknowledge(B, 4000, 6500);
        acknowledge(C, 5000, 6500);
        assert_int_equal(monitor.state.violation_counts[PROPERTY_SINGLE_LEADER], !has_fault);
    }
}
