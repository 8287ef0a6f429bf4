/* One row of the table of faults reaches the survey, the random search and the dashboard. */
#include "harness/random_faults/schedule_generator.h"
#include "harness/survey/survey_faults.h"
#include "core/scenario/faults.h"
#include "core/scenario/subject_scenario.h"
#include "runtime/session/subject_builtin.h"
#include "systems/subject/subjects.h"

#include "unit/tui_fixture.h"

static const struct fault_form faults[] = {
    { "deaf", "loss 99 all > {target}", "loss 0", .family = FAMILY_PARTITION,
      .traits = TRAIT_NOT_ALL, .meaning = "it hears next to nothing",
      .survey = &(const struct fault_survey){ .target = "next" } },
    { 0 },
};

static bool is_drawn(const struct subject *subject, const struct fault_form *form) {
    const struct draw_menu menu =
        draw_menu_of(&(struct trace_header){ .subject = subject, .elect.nodes = 3 });
    for (uint64_t seed = 0; seed < 500; seed++) {
        if (schedule_draw(&menu, seed).fault[0].form == form)
            return true;
    }

    return false;
}

TEST(the_survey_plays_the_very_row_that_the_search_draws) {
    const struct trace_header header = { .subject = &subject_system };
    assert_true(is_drawn(&subject_system, survey_fault_find("reset", &header)));
}

TEST(a_row_of_a_subject_is_drawn_surveyed_and_offered) {
    static const struct subject_scenario scenario = { .faults = faults };
    static struct subject toy;
    static const struct subject *const subjects[] = { &toy, NULL };
    toy = subject_builtin;
    toy.scenario = &scenario;
    subjects_use(subjects);

    assert_true(is_drawn(&toy, faults));
    assert_false(is_drawn(&subject_builtin, faults));

    struct text statements = text_local(SURVEY_STATEMENTS_BYTES);
    survey_fault_add_beginning(faults, (struct form_words){ 0 }, &statements);
    assert_string_equal(statements.data, "loss 99 all > next");

    open_with_leader("");
    type("f");
    EXPECT_ON_SCREEN("loss 99 all > A[...]it hears next to nothing");
}
