/* Schedules for programs: what may be drawn for which program, and how faults are dropped. */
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

enum { SEEDS = 2000, SURVIVES_ALL = SURVIVES_IF_CLAIMED, MESSAGES = 3 };

static struct trace_header programs(uint8_t nodes) {
    return (struct trace_header){ .subject = &subject_program, .elect.nodes = nodes };
}

static struct draw_menu menu_for(uint8_t nodes, unsigned survives, int messages) {
    const struct trace_header header = programs(nodes);
    const struct program_profile profile = { .failover_us = US_PER_S,
                                             .stores = true,
                                             .survives.claimed = survives };
    return draw_menu_of_simulation(&header, &profile, messages);
}

/* ---- the menu ---- */

static void assert_playable(const char *statements, uint8_t nodes) {
    const struct trace_header header = programs(nodes);
    for (const char *at = statements, *end = at + strlen(at); at < end;) {
        struct statement statement;
        struct statement_error error;
        size_t length;
        const char *line = text_next_line(&at, end, &length);

        if (!statement_parse(line, length, nodes, &statement, &error) ||
            !statement_suits(&statement, &header, &error))
            fail_msg("%u nodes: %s\n%s", nodes, error.message, statements);
    }
}

TEST(every_form_on_the_menu_can_be_played_on_programs) {
    const struct form_words words = { .target = "B", .message = "{\"type\":\"add\"}" };
    const struct timers timers = { .vote_timeout_us = US_PER_S, .drift_ppm = 100 };

    for (uint8_t nodes = 2; nodes <= NODES_MAX; nodes++) {
        const struct draw_menu menu = menu_for(nodes, SURVIVES_ALL, MESSAGES);
        for (int i = 0; i < menu.count; i++) {
            const struct aimed_fault fault = { .form = menu.form[i], .link = { 0, 1 } };
            struct text begin = text_local(200);
            if (menu.targets[i] == 0)
                continue;

            fault_add_beginning(&fault, words, &timers, "\n", &begin);
            assert_playable(begin.data, nodes);
            assert_playable(fault.form->repair, nodes);
        }
    }
}

/* ---- drawing ---- */

/* What the schedules of many seeds have among them. */
struct drawn {
    unsigned needs; /* a bit for each enum survivable_fault */
    bool tells, lasts, waits_for_steps;
};

static void take_fault(struct drawn *self, const struct draw_menu *menu,
                       const struct aimed_fault *fault) {
    const struct fault_form *form = fault->form;
    const bool breaks_disk = form->family == FAMILY_DISK && form_has(form, TRAIT_DAMAGES);

    int index = 0;
    while (index < menu->count && menu->form[index] != form)
        index++;

    assert_true(index < menu->count && menu->targets[index] != 0);
    assert_int_equal(form->traits & TRAIT_REAL, 0);
    assert_true(fault->link[0] < menu->nodes && fault->link[1] < menu->nodes);
    assert_true(form->family != FAMILY_TELL || fault->message < menu->message_count);
    assert_true(!fault->is_lasting || form_has(form, TRAIT_MAY_LAST) ||
                form->family == FAMILY_LATENCY);

    self->needs |= (unsigned)(form->family == FAMILY_WIPE) << SURVIVES_WIPE |
                   (unsigned)(form->family == FAMILY_CLOCK) << SURVIVES_CLOCK_STEP |
                   (unsigned)breaks_disk << SURVIVES_DISK_FAILURE;
    self->tells |= form->family == FAMILY_TELL;
    self->lasts |= fault->is_lasting && form->family != FAMILY_LATENCY;
    self->waits_for_steps |= fault->moment > MOMENT_TOGETHER;
}

static struct drawn draw_many(struct draw_menu menu) {
    struct drawn drawn = { 0 };
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        const struct schedule schedule = schedule_draw(&menu, seed);
        assert_uint_in_range(schedule.count, 1, SCHEDULE_CAPACITY);
        for (int i = 0; i < schedule.count; i++)
            take_fault(&drawn, &menu, &schedule.fault[i]);
    }

    return drawn;
}

TEST(a_cluster_of_any_size_gets_only_what_is_on_its_menu) {
    for (uint8_t nodes = 2; nodes <= NODES_MAX; nodes++) {
        struct draw_menu menu = menu_for(nodes, SURVIVES_ALL, MESSAGES);
        menu.tests_stability = nodes % 2 == 1;
        assert_true(draw_many(menu).waits_for_steps);
    }
}

TEST(a_fault_that_not_every_election_survives_is_drawn_just_if_the_program_names_it) {
    for (unsigned survives = 0; survives <= SURVIVES_ALL; survives++)
        assert_int_equal(draw_many(menu_for(3, survives, 0)).needs, survives);
}

/* Does any seed give a program that waives these faults a statement with this word? */
static bool draws(unsigned waived, const char *word) {
    const struct trace_header header = programs(5);
    const struct program_profile profile = { US_PER_S, .stores = true,
                                             .survives.waived = (uint16_t)waived };
    struct draw_menu menu = draw_menu_of_simulation(&header, &profile, MESSAGES);

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        menu.tests_stability = seed > SEEDS / 2;
        menu.leaves_faults = seed % 5 == 0;
        const struct schedule schedule = schedule_draw(&menu, seed);
        for (int i = 0; i < schedule.count; i++) {
            if (strstr(schedule.fault[i].form->begin, word) != NULL)
                return true;
        }
    }

    return false;
}

TEST(a_fault_is_drawn_unless_it_is_waived) {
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

TEST(a_program_is_told_something_just_if_there_are_messages) {
    assert_false(draw_many(menu_for(3, 0, 0)).tells);
    assert_true(draw_many(menu_for(3, 0, MESSAGES)).tells);
}

TEST(a_fault_lasts_only_if_that_is_asked_for) {
    struct draw_menu menu = menu_for(5, SURVIVES_ALL, MESSAGES);
    assert_false(draw_many(menu).lasts);

    menu.leaves_faults = true;
    assert_true(draw_many(menu).lasts);
}

/* ---- dropping ---- */

/* A turn of three faults that waits for a vote, and one that waits for an election. */
static struct schedule two_turns_without(uint64_t dropped) {
    struct schedule schedule = { 4,
                                 { aimed(MOMENT_VOTE, "pause", TARGET_ACTOR),
                                   aimed(MOMENT_TOGETHER, "kill", TARGET_VOTERS),
                                   aimed(MOMENT_TOGETHER, "isolate", TARGET_NEXT),
                                   aimed(MOMENT_ELECTION, "kill", TARGET_LEADER) } };
    schedule.fault[0].skips = 2;
    schedule.fault[0].delay_hops = 1;
    schedule.fault[0].delay_tenths = 9;

    schedule_drop(&schedule, dropped);
    return schedule;
}

TEST(a_turn_keeps_its_moment_as_long_as_it_has_a_fault) {
    const struct schedule kept = two_turns_without(1 << 0 | 1 << 1);
    const struct aimed_fault *first = &kept.fault[0];

    assert_int_equal(kept.count, 2);
    assert_true(first->target == TARGET_NEXT && first->moment == MOMENT_VOTE);
    assert_true(first->skips == 2 && first->delay_hops == 1 && first->delay_tenths == 9);
    assert_int_equal(two_turns_without(1 << 1).fault[1].moment, MOMENT_TOGETHER);
}

TEST(a_turn_that_is_dropped_leaves_the_next_one_alone) {
    const struct schedule kept = two_turns_without(schedule_first(3));

    assert_int_equal(kept.count, 1);
    assert_true(kept.fault[0].moment == MOMENT_ELECTION && kept.fault[0].skips == 0);
    assert_int_equal(two_turns_without(UINT64_MAX).count, 0);
}
