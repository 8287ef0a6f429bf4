/* Tests how the monitor checks a subject that is defined only by its `struct subject`. */
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/verdict.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"

#include "unit/checker_fixture.h"

static void forbid_leases_of_b(struct monitor *self, const struct event *event,
                               enum property property) {
    if (event->kind == EVENT_LEASE && event->node == 1)
        violations_add(&self->found, property, "B leads");
}

static const struct property_info toy_properties[] = {
    { "T1", "modesty", "modesty", "B has led", "B never leads", 0, forbid_leases_of_b },
    {},
};
static const struct property_info other_properties[] = { { .name = "thrift" }, {} };

static const struct subject toy = { .exempt_properties = ~PROPERTY_BIT(SINGLE_LEADER),
                                    .has_known_rules = true,
                                    .custom_properties = { toy_properties } };
static const struct subject twin = { .custom_properties = { toy_properties } };
static const struct subject other = { .custom_properties = { other_properties } };
static const struct subject bare = { .exempt_properties = ~PROPERTY_BIT(SINGLE_LEADER),
                                     .has_known_rules = true };

static void begin(const struct subject *subject) {
    static const struct subject *const list[] = { &bare, &other, &toy, &twin, NULL };
    subjects_register(list);

    trace_begin(config_of(3, QUORUM_MAJORITY, (struct timers){}), put_to_monitor);
    trace.header.subject = subject;
    check_from_start(UINT32_MAX);
}

TEST(custom_properties_are_numbered_once_and_apply_only_to_their_subjects) {
    begin(&toy);
    assert_int_equal(property_count_in_use(), PROPERTY_FIRST_CUSTOM + 2);
    assert_int_equal(property_by_name("modesty"), PROPERTY_FIRST_CUSTOM + 1);
    assert_int_equal(property_by_name(""), PROPERTY_COUNT);

    assert_true(property_applies(property_by_name("modesty"), &twin, QUORUM_NONE));
    assert_false(property_applies(property_by_name("modesty"), &other, QUORUM_NONE));
    assert_false(property_applies(property_count_in_use(), &toy, QUORUM_NONE));
}

TEST(a_row_and_one_function_are_enough_for_a_verdict) {
    begin(&toy);
    CHECK_LINE("0 A starts");
    CHECK_LINE("0 A wins term 1 until 100");
    struct verdict verdict = verdict_of(&monitor, trace.now_us, 0);
    assert_int_equal(verdict.cause, CAUSE_PASSED);
    assert_false(verdict.has_violation);

    CHECK_LINE("200 B wins term 2 until 300 => T1");
    verdict = verdict_of(&monitor, trace.now_us, 0);
    assert_int_equal(verdict.exit, EXIT_VIOLATED);
    assert_string_equal(verdict_reason(&verdict, NULL).data, "B has led");
    assert_int_equal(monitor_pending_until_us(&monitor, trace.now_us), TIME_DISTANT_PAST);
}

TEST(a_custom_property_replaces_no_standard_property) {
    begin(&toy);
    CHECK_LINE("0 A wins term 1 until 100");
    CHECK_LINE("99 C wins term 2 until 200 => S2");
}

TEST(a_subject_without_checkers_is_checked_by_its_traits) {
    begin(&bare);
    CHECK_LINE("0 A wins term 1 until 100");
    CHECK_LINE("99 B wins term 2 until 200 => S2");
}
