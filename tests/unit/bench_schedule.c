/* Schedules of aimed faults: what is drawn, its scenario, and how it shrinks. */
#include "bench/faults/schedule.h"
#include "bench/faults/schedule_draw.h"
#include "bench/faults/schedule_script.h"
#include "bench/faults/schedule_shrink.h"
#include "core/base/macros.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "schedule_rig.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/setup.h"
#include "test.h"
#include "core/trace/header.h"

enum { SEEDS = 400 };

static struct trace_header cluster_of(uint8_t members, uint8_t store_nodes) {
    struct trace_header header = {
        .subject = store_nodes > 0 ? &subject_service : &subject_system,
        .elect = { .nodes = (uint8_t)(members + store_nodes),
                   .timers.vote_timeout_us = 3 * US_PER_S },
    };
    system_setup(&header)->has_clients = store_nodes == 0;
    system_setup(&header)->store_nodes = store_nodes;
    return header;
}

/* ---- drawing ---- */

TEST(every_real_form_and_moment_is_drawn_and_makes_a_valid_scenario) {
    static struct scenario scenario;
    uint64_t forms = 0, moments = 0;

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct trace_header header = cluster_of((uint8_t)(2 + seed % 5), (uint8_t)(seed % 4));
        const struct fault_menu menu = fault_menu_of(&header);
        const struct schedule schedule = schedule_draw(&menu, seed);
        struct schedule_script script;
        struct statement_error error;

        schedule_script_write(&schedule, &header, &script);
        if (scenario_parse(script.text, strlen(script.text), "drawn", &scenario, &error, 1) > 0)
            fail_msg("line %u: %s\n%s", error.line, error.message, script.text);
        assert_int_equal(scenario.count, script.count);

        for (int i = 0; i < schedule.count; i++) {
            assert_true(statement_check(&scenario.line[script.strikes[i]].statement,
                                        header.elect.nodes, &error));
            forms |= UINT64_C(1) << (schedule.fault[i].form - fault_forms);
            moments |= 1u << schedule.fault[i].moment;
        }
    }

    /* What only programs have is never drawn for a real system, and neither is a step. */
    for (int i = 0; i < FAULT_FORM_COUNT; i++)
        assert_int_equal(forms >> i & 1, (fault_forms[i].traits & TRAIT_SIMULATED) == 0);
    assert_int_equal(moments, (2u << MOMENT_TOGETHER) - 1);
}

TEST(each_form_can_have_each_target_that_is_on_the_menu) {
    static struct scenario scenario;
    struct trace_header header = cluster_of(9, 0);
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++)
        header.programs.kinds.declared[kind] = set_of((uint8_t)kind);

    const struct trace_header service = cluster_of(3, 3);
    const struct fault_menu menus[] = { fault_menu_of(&header), fault_menu_of(&service) };

    for (int i = 0; i < FAULT_FORM_COUNT * TARGET_COUNT; i++) {
        const int form = i / TARGET_COUNT;
        const enum fault_target target = (enum fault_target)(i % TARGET_COUNT);
        const struct schedule one = { 1,
                                      { aimed(MOMENT_SETTLED, fault_forms[form].begin, target) } };
        struct schedule_script script;
        struct statement_error error;
        if (((menus[0].targets[form] | menus[1].targets[form]) >> target & 1) == 0)
            continue;

        schedule_script_write(&one, &header, &script);
        if (scenario_parse(script.text, strlen(script.text), "one", &scenario, &error, 1) > 0)
            fail_msg("%s\n%s", error.message, script.text);
    }
}

static void assert_survivable(const struct schedule *schedule) {
    for (int i = 0; i < schedule->count; i++) {
        const struct aimed_fault *fault = &schedule->fault[i];
        assert_false(fault_overlaps(fault) && (i == 0 || fault_overlaps(fault - 1)));
        if ((fault->form->traits & TRAIT_DAMAGES) == 0)
            continue;

        assert_true(fault->target == TARGET_LEADER || fault->target == TARGET_NEXT);
        assert_int_equal(fault->moment, MOMENT_SETTLED);
        if (i + 1 < schedule->count)
            assert_true(fault[1].moment == MOMENT_SETTLED && fault->form->family != FAMILY_WIPE);
    }
}

TEST(no_schedule_and_no_part_of_one_damages_a_disk_amid_other_faults) {
    const struct trace_header header = cluster_of(5, 0);
    const struct fault_menu menu = fault_menu_of(&header);

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct schedule schedule = schedule_draw(&menu, seed);
        for (unsigned part = 0; part <= schedule_first(schedule.count); part++) {
            const struct schedule kept = schedule_part(&schedule, part);
            assert_survivable(&kept);
        }
    }
}

/* Returns how many drawn faults pass the test. */
static int count_drawn(struct fault_menu menu, bool (*test)(const struct aimed_fault *)) {
    int count = 0;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct schedule schedule = schedule_draw(&menu, seed);
        for (int i = 0; i < schedule.count; i++)
            count += test(&schedule.fault[i]);
    }

    return count;
}

static bool risks_majority(const struct aimed_fault *fault) {
    return fault->moment != MOMENT_SETTLED || fault_victim(fault) == VICTIM_MOST;
}

TEST(a_system_that_needs_a_bootstrap_keeps_its_majority) {
    struct trace_header header = cluster_of(3, 0);
    assert_true(count_drawn(fault_menu_of(&header), risks_majority) > 0);

    text_copy(system_setup(&header)->actions, sizeof system_setup(&header)->actions,
              "resign bootstrap");
    assert_int_equal(count_drawn(fault_menu_of(&header), risks_majority), 0);
}

static bool outlasts_partner(const struct aimed_fault *fault) {
    return fault_overlaps(fault) && fault[-1].form->repair[0] != '\0' &&
           fault->length_tenths > fault[-1].length_tenths;
}

TEST(the_first_of_two_faults_at_once_is_no_shorter_without_the_second) {
    const struct trace_header header = cluster_of(3, 0);
    assert_int_equal(count_drawn(fault_menu_of(&header), outlasts_partner), 0);
}

static bool pauses_leader_long(const struct aimed_fault *fault) {
    return fault->form->family == FAMILY_PAUSE && fault->target == TARGET_LEADER &&
           fault_is_long(fault);
}

TEST(a_fault_that_is_known_to_fail_is_no_longer_drawn) {
    const struct trace_header header = cluster_of(3, 0);
    const struct aimed_fault known = aimed(MOMENT_SETTLED, "pause @", TARGET_LEADER);
    struct fault_menu menu = fault_menu_of(&header);
    assert_true(count_drawn(menu, pauses_leader_long) > 0);

    fault_menu_avoid(&menu, &known);
    assert_int_equal(count_drawn(menu, pauses_leader_long), 0);
    assert_int_equal(schedule_draw(&(struct fault_menu){ .nodes = 3 }, 1).count, 0);
}

/* Does one of the first eight seeds open with these words? */
static bool opens_with(const struct fault_menu *menu, const char *words) {
    const struct trace_header header = cluster_of(3, 0);
    for (uint64_t seed = 1; seed <= 8; seed++) {
        const struct schedule schedule = schedule_draw(menu, seed);
        struct text told = text_local(1000);
        schedule_describe(&schedule, &header, &told);
        if (text_starts(told.data, text_temp("%s; after the recovery", words)))
            return true;
    }

    return false;
}

TEST(the_first_seeds_try_each_common_fault_on_the_first_leader_and_on_a_later_one) {
    static const char *const common[] = { "`kill leader` for 7.5 s", "`isolate leader` for 7.5 s",
                                          "`pause leader` for 7.5 s",
                                          "`cut leader next` for 10.5 s" };
    const struct trace_header header = cluster_of(3, 0);
    struct fault_menu menu = fault_menu_of(&header);
    for (size_t i = 0; i < COUNT_OF(common); i++) {
        assert_true(opens_with(&menu, common[i]));
        assert_true(
            opens_with(&menu, text_temp("`resign leader`; after the recovery, %s", common[i])));
    }

    menu.targets[0] = 0; /* no more `kill` */
    assert_false(opens_with(&menu, common[0]));
}

TEST(the_first_seeds_of_a_service_also_strike_its_store) {
    const struct trace_header header = cluster_of(3, 1);
    const struct fault_menu menu = fault_menu_of(&header);

    assert_true(opens_with(&menu, "`pause leader` for 7.5 s"));
    assert_true(opens_with(&menu, "`pause store` for 7.5 s"));
    assert_true(opens_with(&menu, "`isolate store` for 7.5 s"));
    assert_true(opens_with(&menu, "`kill store` for 7.5 s"));
}

/* ---- the scenario ---- */

TEST(a_fault_that_the_node_may_undo_is_told_with_its_longest_time) {
    const struct trace_header header = cluster_of(3, 0);
    const struct schedule one = { 1, { aimed(MOMENT_SETTLED, "crash-server @", TARGET_LEADER) } };
    struct text told = text_local(100);

    schedule_describe(&one, &header, &told);
    assert_string_equal(told.data, "`crash-server leader` for at most 6.0 s");
}

static struct schedule four_faults(void) {
    return (struct schedule){ 4,
                              { aimed(MOMENT_SETTLED, "resign leader", TARGET_LEADER),
                                aimed(MOMENT_SETTLED, "kill @", TARGET_LEADER),
                                aimed(MOMENT_TAKEOVER, "pause @", TARGET_LEADER),
                                aimed(MOMENT_RETURN, "cut < > ^", TARGET_LEADER) } };
}

TEST(an_episode_repairs_all_its_faults_before_it_expects_anything) {
    const struct trace_header header = cluster_of(3, 0);
    const struct schedule all = four_faults();
    const struct schedule episode = schedule_part(&all, schedule_last_episode(&all));
    struct schedule_script script;

    schedule_script_write(&episode, &header, &script);
    assert_string_equal(script.text, "+0.5P  kill leader\n"
                                     "+0s    wait leader in others\n"
                                     "+0s    pause leader\n"
                                     "+2P    resume all\n"
                                     "+0s    revive all\n"
                                     "+0.5P  expect leader within 60s\n"
                                     "+0s    cut B > C\n"
                                     "+2P    heal\n"
                                     "+1P    expect single leader within 60s\n"
                                     "+0s    expect writes within 60s\n"
                                     "+0s    wait ready\n"
                                     "+0s    expect single leader within 60s\n"
                                     "+0s    expect writes within 60s\n"
                                     "+0s    expect nothing lost\n");
}

/* ---- shrinking ---- */

/* Shrinks a failure that needs these faults, and stays away the first `misses` times that a part
 * has them.  All runs that are due begin together, and end in reverse order. */
static unsigned shrink(unsigned needed, int misses, int *waves) {
    const struct schedule schedule = four_faults();
    struct schedule_shrinker shrinker;
    int runs[SCHEDULE_PARTS] = { 0 };
    shrinker_begin(&shrinker, &schedule, needed == 0);

    for (*waves = 0; !shrinker_is_done(&shrinker); ++*waves) {
        unsigned parts[SCHEDULE_PARTS];
        int count = 0;
        while (shrinker_next(&shrinker, &parts[count]))
            count++;

        assert_true(count > 0);
        while (count-- > 0) {
            const unsigned part = parts[count];
            if (shrinker_wants(&shrinker, part))
                shrinker_result(&shrinker, part,
                                (part & needed) == needed && runs[part]++ >= misses);
        }
    }

    return shrinker.best;
}

TEST(just_the_needed_faults_are_left_even_if_each_first_try_passes) {
    int waves;
    for (unsigned needed = 0; needed <= schedule_first(4); needed++) {
        assert_int_equal(shrink(needed, 0, &waves), needed);
        assert_int_equal(shrink(needed, 1, &waves), needed);
    }
}

TEST(one_fault_of_the_last_episode_is_found_in_the_time_of_one_run) {
    int waves;
    assert_int_equal(shrink(1 << 2, 0, &waves), 1 << 2);
    assert_int_equal(waves, 1);
}

TEST(a_failure_that_never_comes_again_keeps_its_faults) {
    int waves;
    assert_int_equal(shrink(1, 100, &waves), schedule_first(4));
}
