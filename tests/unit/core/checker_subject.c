/* How the monitor judges a subject of which it knows only the table. */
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
    { 0 },
};
static const struct property_info other_properties[] = { { .name = "thrift" }, { 0 } };

static const struct subject toy = { .exempt_properties = ~PROPERTY_BIT(S2),
                                    .has_known_rules = true,
                                    .own_properties = { toy_properties } };
static const struct subject twin = { .own_properties = { toy_properties } };
static const struct subject other = { .own_properties = { other_properties } };
static const struct subject bare = { .exempt_properties = ~PROPERTY_BIT(S2),
                                     .has_known_rules = true };

static void begin(const struct subject *subject) {
    static const struct subject *const list[] = { &bare, &other, &toy, &twin, NULL };
    subjects_use(list);

    trace_begin(config_of(3, QUORUM_MAJORITY, (struct timers){ 0 }), put_to_monitor);
    trace.header.subject = subject;
    judge_from_start(UINT32_MAX);
}

TEST(own_properties_are_numbered_once_and_apply_to_those_who_bring_them) {
    begin(&toy);
    assert_int_equal(properties_in_use(), PROPERTY_OWN + 2);
    assert_int_equal(property_by_name("modesty"), PROPERTY_OWN + 1);
    assert_int_equal(property_by_name(""), PROPERTY_COUNT);

    assert_true(property_applies(property_by_name("modesty"), &twin, QUORUM_NONE));
    assert_false(property_applies(property_by_name("modesty"), &other, QUORUM_NONE));
    assert_false(property_applies(properties_in_use(), &toy, QUORUM_NONE));
}

TEST(a_row_and_one_function_are_enough_for_a_verdict) {
    begin(&toy);
    JUDGE("0 A starts");
    JUDGE("0 A wins term 1 until 100");
    struct verdict verdict = verdict_of(&monitor, trace.now_us, 0);
    assert_string_equal(verdict_reason(&verdict, NULL).data, "no violation");

    JUDGE("200 B wins term 2 until 300 => T1");
    verdict = verdict_of(&monitor, trace.now_us, 0);
    assert_int_equal(verdict.exit, EXIT_VIOLATED);
    assert_string_equal(verdict_reason(&verdict, NULL).data, "B has led");
    assert_int_equal(monitor_open_us(&monitor, trace.now_us), TIME_PAST);
}

TEST(an_own_property_replaces_none_of_the_usual_ones) {
    begin(&toy);
    JUDGE("0 A wins term 1 until 100");
    JUDGE("99 C wins term 2 until 200 => S2");
}

TEST(a_subject_without_judges_is_judged_by_its_traits) {
    begin(&bare);
    JUDGE("0 A wins term 1 until 100");
    JUDGE("99 B wins term 2 until 200 => S2");
}
