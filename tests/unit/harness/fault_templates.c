/* Tests that one row of the fault table reaches the survey, the random search and the dashboard. */
#include "harness/random_faults/schedule_generator.h"
#include "harness/survey/survey_faults.h"
#include "core/scenario/faults.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/scenario/waiver.h"
#include "runtime/session/subject_builtin.h"
#include "systems/subject/system_subjects.h"

#include "unit/tui_fixture.h"

static const struct fault_template faults[] = {
    { "deaf", "loss 99 all > {target}", "loss 0", .family = FAMILY_PARTITION,
      .traits = TRAIT_TARGET_NOT_ALL, .description = "it hears next to nothing",
      .survey = &(const struct fault_survey){ .target = "next" } },
    {},
};

static bool is_drawn(const struct subject *subject, const struct fault_template *fault) {
    const struct schedule_generator menu = schedule_generator_for_run(
        &(struct trace_header){ .subject = subject, .cluster.node_count = 3 });
    for (uint64_t seed = 0; seed < 500; seed++) {
        if (schedule_generate(&menu, seed).faults[0].definition == fault)
            return true;
    }

    return false;
}

TEST(the_survey_and_the_random_search_use_the_same_row) {
    const struct trace_header header = { .subject = &subject_system };
    assert_true(is_drawn(&subject_system, survey_fault_find("reset", &header)));
}

TEST(the_classes_of_a_template_are_those_of_its_commands) {
    const struct fault_params params = { "A",   "A",   "A",
                                         "B",   "1s",  "1%",
                                         "1ms", "1ms", "{\"type\":\"x\"}" };
    const struct fault_template *fault;
    for (int i = 0; (fault = fault_template_at(&subject_builtin, i)) != NULL; i++) {
        struct text lines = text_local(SURVEY_STATEMENTS_BYTES);
        unsigned classes = 0;
        assert_true(fault_params_expand(&params, fault->inject, "\n", &lines));

        for (const char *at = lines.data, *end = at + lines.length; at < end;) {
            size_t length;
            const char *line = text_next_line(&at, end, &length);
            struct statement statement;
            struct statement_error error;
            assert_true(statement_parse(line, length, 3, &statement, &error));
            classes |= waiver_faults_of_command(&statement.command);
        }

        assert_string_equal(text_temp("%s %#x", fault->name, fault->classes),
                            text_temp("%s %#x", fault->name, classes));
    }
}

TEST(a_row_of_a_subject_is_drawn_surveyed_and_offered) {
    static const struct subject_scenario scenario = { .faults = faults };
    static struct subject toy;
    static const struct subject *const subjects[] = { &toy, NULL };
    toy = subject_builtin;
    toy.scenario = &scenario;
    subjects_register(subjects);

    assert_true(is_drawn(&toy, faults));
    assert_false(is_drawn(&subject_builtin, faults));

    struct text statements = text_local(SURVEY_STATEMENTS_BYTES);
    survey_fault_format_injection(faults, (struct fault_params){}, &statements);
    assert_string_equal(statements.data, "loss 99 all > next");

    open_with_leader("");
    type("f");
    EXPECT_ON_SCREEN("loss 99 all > A[...]it hears next to nothing");
}
