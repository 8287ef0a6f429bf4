/* Tests fault schedules: their generation, their scenarios and shrinking. */
#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_generator.h"
#include "harness/random_faults/schedule_script.h"
#include "harness/random_faults/shrinker.h"
#include "core/base/macros.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "unit/schedule_fixture.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/system_setup.h"
#include "unit/test.h"
#include "core/trace/header.h"

enum { SEEDS = 400 };

static struct trace_header cluster_of(uint8_t members, uint8_t store_nodes) {
    struct trace_header header = {
        .subject = store_nodes > 0 ? &subject_service : &subject_system,
        .cluster = { .node_count = (uint8_t)(members + store_nodes),
                     .timers.vote_timeout_us = 3 * US_PER_S },
    };
    system_setup(&header)->has_clients = store_nodes == 0;
    system_setup(&header)->store_node_count = store_nodes;
    return header;
}

/* ---- generation ---- */

TEST(every_template_and_trigger_for_systems_is_generated_and_makes_a_valid_scenario) {
    static struct scenario scenario;
    const struct fault_template *form;
    bool is_drawn[200] = { false };
    uint64_t triggers = 0;

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct trace_header header = cluster_of((uint8_t)(2 + seed % 5), (uint8_t)(seed % 4));
        const struct schedule_generator generator = schedule_generator_for_run(&header);
        const struct schedule schedule = schedule_generate(&generator, seed);
        struct schedule_script script;
        struct statement_error error;

        schedule_script_write(&schedule, &header, &script);
        if (scenario_parse(script.text, strlen(script.text), "drawn", &scenario, &error, 1) > 0)
            fail_msg("line %u: %s\n%s", error.line, error.message, script.text);
        assert_int_equal(scenario.count, script.statement_count);

        for (int i = 0; i < schedule.count; i++) {
            assert_true(statement_check_nodes(&scenario.line[script.injection_indexes[i]].statement,
                                              header.cluster.node_count, &error));
            for (int nth = 0; (form = fault_template_at(header.subject, nth)) != NULL; nth++)
                is_drawn[nth] |= form == schedule.faults[i].definition;
            triggers |= 1u << schedule.faults[i].trigger;
        }
    }

    /* Faults and step triggers that only programs support are never generated for a real system. */
    for (int i = 0; (form = fault_template_at(&subject_system, i)) != NULL; i++)
        assert_int_equal(is_drawn[i], form->based_on == NULL &&
                                          (form->traits & (TRAIT_SIMULATED | TRAIT_PROGRAMS |
                                                           TRAIT_NOT_RANDOM)) == 0);
    assert_int_equal(triggers, (2u << TRIGGER_WITH_PREVIOUS) - 1);
}

TEST(each_template_can_have_each_enabled_target) {
    static struct scenario scenario;
    struct trace_header header = cluster_of(9, 0);
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++)
        header.programs.kinds.declared[kind] = set_of((uint8_t)kind);

    const struct trace_header service = cluster_of(3, 3);
    const struct schedule_generator generators[] = { schedule_generator_for_run(&header),
                                                     schedule_generator_for_run(&service) };

    for (int i = 0; i < 2 * GENERATOR_TEMPLATES_MAX * TARGET_COUNT; i++) {
        const struct schedule_generator *generator = &generators[i % 2];
        const int form = i / 2 / TARGET_COUNT;
        const enum fault_target target = (enum fault_target)(i / 2 % TARGET_COUNT);
        struct schedule_script script;
        struct statement_error error;
        if ((generator->targets[form] >> target & 1) == 0)
            continue;

        const struct schedule one = {
            1, { fault_at(TRIGGER_STABLE, generator->templates[form]->name, target) }
        };
        schedule_script_write(&one, &header, &script);
        if (scenario_parse(script.text, strlen(script.text), "one", &scenario, &error, 1) > 0)
            fail_msg("%s\n%s", error.message, script.text);
    }
}

static void assert_survivable(const struct schedule *schedule) {
    for (int i = 0; i < schedule->count; i++) {
        const struct scheduled_fault *fault = &schedule->faults[i];
        assert_false(fault_overlaps_previous(fault) &&
                     (i == 0 || fault_overlaps_previous(fault - 1)));
        if (!fault_template_has_trait(fault->definition, TRAIT_DESTRUCTIVE))
            continue;

        assert_true(fault->target == TARGET_LEADER || fault->target == TARGET_NEXT);
        assert_int_equal(fault->trigger, TRIGGER_STABLE);
        if (i + 1 < schedule->count)
            assert_true(fault[1].trigger == TRIGGER_STABLE &&
                        fault->definition->family != FAMILY_WIPE);
    }
}

TEST(no_schedule_and_no_part_of_one_damages_a_disk_amid_other_faults) {
    const struct trace_header header = cluster_of(5, 0);
    const struct schedule_generator generator = schedule_generator_for_run(&header);

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct schedule schedule = schedule_generate(&generator, seed);
        for (unsigned part = 0; part <= schedule_prefix_mask(schedule.count); part++) {
            const struct schedule saved = schedule_select(&schedule, part);
            assert_survivable(&saved);
        }
    }
}

/* Returns the number of generated faults that satisfy `test`. */
static int count_drawn(struct schedule_generator generator,
                       bool (*test)(const struct scheduled_fault *)) {
    int count = 0;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct schedule schedule = schedule_generate(&generator, seed);
        for (int i = 0; i < schedule.count; i++)
            count += test(&schedule.faults[i]);
    }

    return count;
}

static bool risks_majority(const struct scheduled_fault *fault) {
    return fault->trigger != TRIGGER_STABLE || fault_target_class(fault) == TARGET_CLASS_MOST;
}

TEST(a_system_that_needs_a_bootstrap_keeps_its_majority) {
    struct trace_header header = cluster_of(3, 0);
    assert_true(count_drawn(schedule_generator_for_run(&header), risks_majority) > 0);

    text_copy(system_setup(&header)->actions, sizeof system_setup(&header)->actions,
              "resign bootstrap");
    assert_int_equal(count_drawn(schedule_generator_for_run(&header), risks_majority), 0);
}

static bool outlasts_partner(const struct scheduled_fault *fault) {
    return fault_overlaps_previous(fault) && fault[-1].definition->repair[0] != '\0' &&
           fault->duration_tenths > fault[-1].duration_tenths;
}

TEST(the_first_of_two_concurrent_faults_is_no_shorter_without_the_second) {
    const struct trace_header header = cluster_of(3, 0);
    assert_int_equal(count_drawn(schedule_generator_for_run(&header), outlasts_partner), 0);
}

TEST(a_generator_without_faults_gives_an_empty_schedule) {
    assert_int_equal(
        schedule_generate(&(struct schedule_generator){ &subject_system, .nodes = 3 }, 1).count, 0);
}

/* Returns true if one of the first eight seeds starts with this fault. */
static bool starts_with_fault(const struct schedule_generator *generator, const char *fault_text) {
    const struct trace_header header = cluster_of(3, 0);
    for (uint64_t seed = 1; seed <= 8; seed++) {
        const struct schedule schedule = schedule_generate(generator, seed);
        struct text reported = text_local(1000);
        schedule_describe(&schedule, &header, &reported);
        if (text_starts_with(reported.data, text_temp("%s; after the recovery", fault_text)))
            return true;
    }

    return false;
}

TEST(the_first_seeds_try_each_common_fault_on_the_first_leader_and_on_a_later_one) {
    static const char *const common[] = { "`kill leader` for 7.5 s", "`isolate leader` for 7.5 s",
                                          "`pause leader` for 7.5 s",
                                          "`cut leader next` for 10.5 s" };
    const struct trace_header header = cluster_of(3, 0);
    struct schedule_generator generator = schedule_generator_for_run(&header);
    for (size_t i = 0; i < COUNT_OF(common); i++) {
        assert_true(starts_with_fault(&generator, common[i]));
        assert_true(starts_with_fault(
            &generator, text_temp("`resign leader`; after the recovery, %s", common[i])));
    }

    generator.targets[0] = 0; /* no more `kill` */
    assert_false(starts_with_fault(&generator, common[0]));
}

TEST(the_first_seeds_of_a_service_also_target_its_store) {
    const struct trace_header header = cluster_of(3, 1);
    const struct schedule_generator generator = schedule_generator_for_run(&header);

    assert_true(starts_with_fault(&generator, "`pause leader` for 7.5 s"));
    assert_true(starts_with_fault(&generator, "`pause store` for 7.5 s"));
    assert_true(starts_with_fault(&generator, "`isolate store` for 7.5 s"));
    assert_true(starts_with_fault(&generator, "`kill store` for 7.5 s"));
}

/* ---- the scenario ---- */

TEST(a_fault_that_the_node_may_undo_is_described_with_its_longest_duration) {
    const struct trace_header header = cluster_of(3, 0);
    const struct schedule one = { 1, { fault_at(TRIGGER_STABLE, "server-crash", TARGET_LEADER) } };
    struct text reported = text_local(100);

    schedule_describe(&one, &header, &reported);
    assert_string_equal(reported.data, "`crash-server leader` for at most 6.0 s");
}

static struct schedule four_faults(void) {
    return (struct schedule){ 4,
                              { fault_at(TRIGGER_STABLE, "resign", TARGET_LEADER),
                                fault_at(TRIGGER_STABLE, "kill", TARGET_LEADER),
                                fault_at(TRIGGER_TAKEOVER, "pause", TARGET_LEADER),
                                fault_at(TRIGGER_AFTER_REPAIR, "cut-one-way", TARGET_LEADER) } };
}

TEST(an_episode_repairs_all_its_faults_before_it_expects_anything) {
    const struct trace_header header = cluster_of(3, 0);
    const struct schedule all = four_faults();
    const struct schedule episode = schedule_select(&all, schedule_last_episode_mask(&all));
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
                                     "+0s    wait nothing lost\n"
                                     "+0.1P  crash leader\n"
                                     "+0s    expect leader in others within 60s\n"
                                     "+0s    expect writes within 60s\n"
                                     "+0.5P  end\n");
}

/* ---- shrinking ---- */

/* Shrinks a failure that requires the faults in `needed`, and that does not reproduce in the first
 * `misses` attempts.  All pending runs start together and finish in reverse order. */
static unsigned shrink(unsigned needed, int misses, int *waves) {
    const struct schedule schedule = four_faults();
    struct shrinker shrinker;
    int runs[SHRINKER_CANDIDATES_MAX] = {};
    shrinker_init(&shrinker,
                  (struct shrink_task){ schedule.count,
                                        .guess = { { schedule_last_episode_mask(&schedule) } },
                                        .passes_required = 2, .tries_empty = needed == 0 });

    for (*waves = 0; !shrinker_is_done(&shrinker); ++*waves) {
        struct item_set parts[SHRINKER_CANDIDATES_MAX];
        int count = 0;
        while (shrinker_next(&shrinker, &parts[count]))
            count++;

        assert_true(count > 0);
        while (count-- > 0) {
            const uint64_t part = parts[count].bits[0];
            if (shrinker_can_improve(&shrinker, parts[count]))
                shrinker_report(&shrinker, parts[count],
                                (part & needed) == needed && runs[part]++ >= misses);
        }
    }

    return (unsigned)shrinker.best.bits[0];
}

TEST(just_the_needed_faults_are_left_even_if_each_first_try_passes) {
    int waves;
    for (unsigned needed = 0; needed <= schedule_prefix_mask(4); needed++) {
        assert_int_equal(shrink(needed, 0, &waves), needed);
        assert_int_equal(shrink(needed, 1, &waves), needed);
    }
}

TEST(one_fault_of_the_last_episode_is_found_in_the_time_of_one_run) {
    int waves;
    assert_int_equal(shrink(1 << 2, 0, &waves), 1 << 2);
    assert_int_equal(waves, 1);
}

TEST(a_failure_that_never_reproduces_keeps_its_faults) {
    int waves;
    assert_int_equal(shrink(1, 100, &waves), schedule_prefix_mask(4));
}

TEST(a_few_needed_items_among_many_take_far_fewer_runs_than_there_are_items) {
    const struct item_set needed = { { 1 << 3, 0, 1 << 20 } };
    struct shrinker shrinker;
    struct item_set part;
    int runs = 0;

    shrinker_init(&shrinker, (struct shrink_task){ .item_count = ITEMS_MAX, .passes_required = 1 });
    for (; shrinker_next(&shrinker, &part); runs++)
        shrinker_report(&shrinker, part, item_set_has(part, 3) && item_set_has(part, 148));

    assert_true(shrinker_is_done(&shrinker));
    assert_memory_equal(&shrinker.best, &needed, sizeof needed);
    assert_uint_in_range(runs, 1, 30);
}
