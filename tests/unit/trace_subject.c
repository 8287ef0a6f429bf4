/* The table of subjects: each has a row, its traits fit together, and it has properties. */
#include "base/text.h"
#include "election/quorum.h"
#include "trace/property.h"
#include "trace/subject.h"

#include "test.h"

static bool implies(bool premise, bool conclusion) {
    return !premise || conclusion;
}

TEST(every_subject_has_a_row_of_its_own) {
    for (enum subject subject = 0; subject < SUBJECT_COUNT; subject++) {
        const char *word = subject_info[subject].help_word;
        assert_non_null(word);
        for (enum subject other = 0; other < subject; other++)
            assert_string_not_equal(word, subject_info[other].help_word);
    }
}

/* Code that has asked for one of these traits relies on the other. */
TEST(the_traits_of_a_subject_fit_together) {
    for (enum subject subject = 0; subject < SUBJECT_COUNT; subject++) {
        const struct subject_info *it = &subject_info[subject];
        assert_true(it->has_known_rules != it->reports_roles);
        assert_true(it->has_known_rules != it->names_messages);
        assert_true(implies(it->has_vote_timeout, it->has_known_quorum));
        assert_true(implies(it->is_polled, it->reports_roles));
        assert_true(implies(it->sends_packets, it->names_messages));
        assert_true(implies(it->speaks_node_protocol || it->has_sandbox, it->runs_command));
    }
}

TEST(a_subject_is_simulated_or_runs_in_real_time_or_is_only_read) {
    for (enum subject subject = 0; subject < SUBJECT_COUNT; subject++) {
        const struct subject_info *it = &subject_info[subject];
        assert_int_equal(it->can_be_simulated + it->runs_in_real_time, 1);
    }
}

TEST(two_leaders_at_once_are_judged_in_every_subject) {
    for (enum subject subject = 0; subject < SUBJECT_COUNT; subject++)
        assert_true(property_applies(PROPERTY_S2, subject, QUORUM_NONE));
}

static const char *judged_in(enum subject subject, enum quorum_policy policy) {
    static char names[100];
    struct text out = text_in(names, sizeof names);
    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        if (property_applies(i, subject, policy))
            text_addf(&out, "%s%s", out.length > 0 ? " " : "", property_name(i));
    }
    return names;
}

TEST(only_a_known_quorum_decides_which_properties_apply) {
    assert_string_equal(judged_in(SUBJECT_BUILTIN, QUORUM_MAJORITY),
                        "S1 S2 S3 S4 S5 S6 S7 S8 L1 L2 L3");
    assert_string_equal(judged_in(SUBJECT_BUILTIN, QUORUM_NONE), "S1 S2 S3 S6 S7 S8");
    assert_string_equal(judged_in(SUBJECT_PROGRAM, QUORUM_NONE), "S1 S2 S3 S6 S7 L1 L3 N1");
    assert_string_equal(judged_in(SUBJECT_SYSTEM, QUORUM_NONE), "S2 S7 L1 L3 N1 W1");
}
