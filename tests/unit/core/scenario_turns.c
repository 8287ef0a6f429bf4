/* Tests fault schedules for programs: which faults may be generated for which program, and how
 * faults are dropped. */
#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_generator.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/statement.h"
#include "runtime/session/subject_program.h"
#include "unit/schedule_fixture.h"
#include "unit/test.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"

enum { SEEDS = 2000, SURVIVES_ALL = SURVIVES_OPT_IN, MESSAGES = 3 };

static struct trace_header programs(uint8_t nodes) {
    return (struct trace_header){ .subject = &subject_program, .cluster.node_count = nodes };
}

static struct schedule_generator generator_for(uint8_t nodes, unsigned survives, int messages) {
    const struct trace_header header = programs(nodes);
    const struct program_profile profile = { .failover_us = US_PER_S,
                                             .uses_storage = true,
                                             .tolerance.claimed = survives };
    return schedule_generator_for_simulation(&header, &profile, messages);
}

/* ---- available faults ---- */

static void assert_executable(const char *statements, uint8_t nodes) {
    const struct trace_header header = programs(nodes);
    for (const char *at = statements, *end = at + strlen(at); at < end;) {
        struct statement statement;
        struct statement_error error;
        size_t length;
        const char *line = text_next_line(&at, end, &length);

        if (!statement_parse(line, length, nodes, &statement, &error) ||
            !statement_check_supported(&statement, &header, &error))
            fail_msg("%u nodes: %s\n%s", nodes, error.message, statements);
    }
}

TEST(every_available_fault_can_be_injected_into_programs) {
    const struct fault_params tokens = { .target = "B", .message = "{\"type\":\"add\"}" };
    const struct timers timers = { .vote_timeout_us = US_PER_S, .drift_ppm = 100 };

    for (uint8_t nodes = 2; nodes <= NODES_MAX; nodes++) {
        const struct schedule_generator generator = generator_for(nodes, SURVIVES_ALL, MESSAGES);
        for (int i = 0; i < generator.template_count; i++) {
            const struct scheduled_fault fault = { .definition = generator.templates[i],
                                                   .link = { 0, 1 } };
            struct text begin = text_local(200);
            if (generator.targets[i] == 0)
                continue;

            fault_format_injection(&fault, tokens, &timers, "\n", &begin);
            assert_executable(begin.data, nodes);
            assert_executable(fault.definition->repair, nodes);
        }
    }
}

/* ---- generation ---- */

/* The features that occur in the schedules of many seeds. */
struct drawn {
    unsigned needs; /* a bit for each enum survivable_fault */
    bool sends_messages, lasts, waits_for_steps;
};

static void record_fault(struct drawn *self, const struct schedule_generator *generator,
                         const struct scheduled_fault *fault) {
    const struct fault_template *form = fault->definition;
    const bool breaks_disk =
        form->family == FAMILY_DISK && fault_template_has_trait(form, TRAIT_DESTRUCTIVE);

    int index = 0;
    while (index < generator->template_count && generator->templates[index] != form)
        index++;

    assert_true(index < generator->template_count && generator->targets[index] != 0);
    assert_int_equal(form->traits & TRAIT_REAL_TIME, 0);
    assert_true(fault->link[0] < generator->nodes && fault->link[1] < generator->nodes);
    assert_true(form->family != FAMILY_TELL || fault->message_index < generator->message_count);
    assert_true(!fault->is_permanent || fault_template_has_trait(form, TRAIT_REPAIR_OPTIONAL) ||
                form->family == FAMILY_LATENCY);

    self->needs |= (unsigned)(form->family == FAMILY_WIPE) << SURVIVES_WIPE |
                   (unsigned)(form->family == FAMILY_CLOCK) << SURVIVES_CLOCK_STEP |
                   (unsigned)breaks_disk << SURVIVES_DISK_FAILURE;
    self->sends_messages |= form->family == FAMILY_TELL;
    self->lasts |= fault->is_permanent && form->family != FAMILY_LATENCY;
    self->waits_for_steps |= fault->trigger > TRIGGER_WITH_PREVIOUS;
}

static struct drawn draw_many(struct schedule_generator generator) {
    struct drawn drawn = {};
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct schedule schedule = schedule_generate(&generator, seed);
        assert_uint_in_range(schedule.count, 1, SCHEDULE_CAPACITY);
        for (int i = 0; i < schedule.count; i++)
            record_fault(&drawn, &generator, &schedule.faults[i]);
    }

    return drawn;
}

TEST(a_cluster_of_any_size_gets_only_its_available_faults) {
    for (uint8_t nodes = 2; nodes <= NODES_MAX; nodes++) {
        struct schedule_generator generator = generator_for(nodes, SURVIVES_ALL, MESSAGES);
        generator.tests_stability = nodes % 2 == 1;
        assert_true(draw_many(generator).waits_for_steps);
    }
}

TEST(an_optional_fault_is_generated_only_if_the_program_declares_it) {
    for (unsigned survives = 0; survives <= SURVIVES_ALL; survives++)
        assert_int_equal(draw_many(generator_for(3, survives, 0)).needs, survives);
}

/* Returns true if any seed generates a statement with `word` for a program that waives these
 * faults. */
static bool draws(unsigned waived, const char *word) {
    const struct trace_header header = programs(5);
    const struct program_profile profile = { US_PER_S, .uses_storage = true,
                                             .tolerance.waived = (uint16_t)waived };
    struct schedule_generator generator =
        schedule_generator_for_simulation(&header, &profile, MESSAGES);

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        generator.tests_stability = seed > SEEDS / 2;
        generator.has_permanent_faults = seed % 5 == 0;
        const struct schedule schedule = schedule_generate(&generator, seed);
        for (int i = 0; i < schedule.count; i++) {
            if (strstr(schedule.faults[i].definition->inject, word) != NULL)
                return true;
        }
    }

    return false;
}

TEST(a_fault_is_generated_unless_it_is_waived) {
    static const struct {
        unsigned fault;
        const char *word;
    } rows[] = {
        { SURVIVES(DUPLICATE), "duplicate" }, { SURVIVES(REORDER), "reorder" },
        { SURVIVES(LOSS), "loss" },           { SURVIVES(DELAY), "delay" },
        { SURVIVES(DELAY), "{latency}" },     { SURVIVES(PARTITION), "cut" },
        { SURVIVES(PARTITION), "isolate" },   { SURVIVES(PAUSE), "pause" },
        { SURVIVES(RESTART), "kill" },        { SURVIVES(DRIFT), "drift" },
        { SURVIVES(SLOW_DISK), "disk" },
    };

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_false(draws(rows[i].fault, rows[i].word));
        assert_true(draws(~rows[i].fault, rows[i].word));
    }
}

TEST(a_program_is_sent_messages_only_if_some_are_specified) {
    assert_false(draw_many(generator_for(3, 0, 0)).sends_messages);
    assert_true(draw_many(generator_for(3, 0, MESSAGES)).sends_messages);
}

TEST(a_fault_is_permanent_only_on_request) {
    struct schedule_generator generator = generator_for(5, SURVIVES_ALL, MESSAGES);
    assert_false(draw_many(generator).lasts);

    generator.has_permanent_faults = true;
    assert_true(draw_many(generator).lasts);
}

/* ---- dropping ---- */

/* Returns two turns: three faults that wait for a vote, and a turn that waits for an election. */
static struct schedule two_turns_without(uint64_t dropped) {
    struct schedule schedule = { 4,
                                 { fault_at(TRIGGER_VOTE, "pause", TARGET_ACTOR),
                                   fault_at(TRIGGER_WITH_PREVIOUS, "kill", TARGET_VOTERS),
                                   fault_at(TRIGGER_WITH_PREVIOUS, "isolate", TARGET_NEXT),
                                   fault_at(TRIGGER_ELECTION, "kill", TARGET_LEADER) } };
    schedule.faults[0].steps_to_skip = 2;
    schedule.faults[0].delay_hops = 1;
    schedule.faults[0].delay_tenths = 9;

    schedule_drop(&schedule, dropped);
    return schedule;
}

TEST(a_turn_keeps_its_trigger_as_long_as_it_has_a_fault) {
    const struct schedule saved = two_turns_without(1 << 0 | 1 << 1);
    const struct scheduled_fault *first = &saved.faults[0];

    assert_int_equal(saved.count, 2);
    assert_true(first->target == TARGET_NEXT && first->trigger == TRIGGER_VOTE);
    assert_true(first->steps_to_skip == 2 && first->delay_hops == 1 && first->delay_tenths == 9);
    assert_int_equal(two_turns_without(1 << 1).faults[1].trigger, TRIGGER_WITH_PREVIOUS);
}

TEST(a_turn_that_is_dropped_leaves_the_next_one_alone) {
    const struct schedule saved = two_turns_without(schedule_prefix_mask(3));

    assert_int_equal(saved.count, 1);
    assert_true(saved.faults[0].trigger == TRIGGER_ELECTION && saved.faults[0].steps_to_skip == 0);
    assert_int_equal(two_turns_without(UINT64_MAX).count, 0);
}
