/* Tests the table of subjects: each subject has a unique name, consistent traits and properties. */
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"
#include "runtime/session/subject_session.h"
#include "systems/subject/system_subjects.h"

#include "unit/test.h"

static bool implies(bool premise, bool conclusion) {
    return !premise || conclusion;
}

TEST(every_subject_has_a_name_of_its_own) {
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        assert_ptr_equal(subject_by_name((*each)->name), *each);
    }
}

/* Code that tests one of these traits relies on the other. */
TEST(the_traits_of_a_subject_fit_together) {
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct subject *it = *each;
        assert_true(it->has_known_rules != it->reports_roles);
        assert_true(it->has_known_rules != it->has_message_types);
        assert_true(implies(it->is_polled, it->reports_roles));
        assert_true(implies(it->sends_packets, it->has_message_types));
        assert_true(implies(it->speaks_node_protocol, it->runs_command));
    }
}

TEST(a_subject_can_be_simulated_unless_it_runs_in_real_time) {
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++)
        assert_int_equal((*each)->session->simulate == NULL, (*each)->runs_in_real_time);
}

TEST(concurrent_leaders_are_checked_in_every_subject) {
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++)
        assert_true(property_applies(PROPERTY_SINGLE_LEADER, *each, QUORUM_NONE));
}

static const char *checked_in(const struct subject *subject, enum quorum_policy policy) {
    static char names[100];
    struct text out = text_init(names, sizeof names);
    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        if (property_applies(i, subject, policy))
            text_appendf(&out, "%s%s", out.length > 0 ? " " : "", property_code(i));
    }
    return names;
}

TEST(only_a_known_quorum_decides_which_properties_apply) {
    assert_string_equal(checked_in(&subject_builtin, QUORUM_MAJORITY),
                        "S1 S2 S3 S4 S5 S6 S7 S8 L1 L2 L3");
    assert_string_equal(checked_in(&subject_builtin, QUORUM_NONE), "S1 S2 S3 S6 S7 S8");
    assert_string_equal(checked_in(&subject_program, QUORUM_NONE), "S1 S2 S3 S6 S7 L1 L3 N1");
    assert_string_equal(checked_in(&subject_system, QUORUM_NONE), "S1 S2 S3 S7 L1 L3 N1 W1");
}
