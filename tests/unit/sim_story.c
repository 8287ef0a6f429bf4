/* Goal: of every kind of incident a person is told five to ten things in their order, and how it
 * ended.
 * Method: rings in virtual time; a sweep of random faults for what must hold of all stories. */
#include "view.h"
#include "unit/sim_scene.h"

#include "sim.h"

static struct scene scene;
static struct state state;
static struct story story;

/* Everything so far is folded anew. */
static void fold(void) {
    state_init(&state, &scene.sim.ring.config);
    story_init(&story);
    for (int i = 0; i < scene.told.count; i++) {
        story_event(&story, &state, &scene.told.event[i]);
        state_event(&state, &scene.told.event[i]);
    }
    story_time(&story, &state, scene.sim.ring.now_us);
}

static void told(const char *expected) {
    char words[1000];
    struct text text = text_in(words, sizeof words);
    fold();
    for (int i = 0; i < story.count; i++) {
        if (i > 0) text_add(&text, "; ");
        story_step_say_short(&story.step[i], &text);
    }
    assert_string_equal(words, expected);
}

static void told_and_over(const char *expected) {
    told(expected);
    assert_true(story.over);
}

static void a_ring(uint8_t nodes, enum quorum_policy policy) {
    scene_open(&scene, nodes, policy);
    scene_run(&scene, US_PER_S);
}

static void then(const char *command, int64_t run_us) {
    scene_do(&scene, command);
    scene_run(&scene, scene.sim.ring.now_us + run_us);
}

static void a_common_start(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    told_and_over("all start; A stands; A asks for votes; A leads term 1");
}

static void a_leader_is_killed(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    then("kill A", US_PER_S);
    told_and_over("A is killed; promises over; B stands; B asks for votes; B leads term 2");
}

static void a_leader_hands_over(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    then("resign A", US_PER_S);
    told_and_over("A hands over; B stands; B asks for votes; B leads term 2");
}

static void a_leader_is_stalled_and_finds_another_when_it_goes_on(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    then("stall A", US_PER_S);
    told_and_over("A is stalled; A's lease is over; promises over; B stands; B asks for votes; "
                  "B leads term 2");
    then("wake A", US_PER_S);
    told_and_over("A wakes up; A follows B");
}

static void a_leader_is_cut_off(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    then("isolate A", US_PER_S);
    told_and_over("cut: A | BCDE; heartbeat lost; A's lease is over; promises over; B stands; "
                  "B asks for votes; B leads term 2");
}

static void healing_one_link_after_the_other_cuts_none(void **unused) {
    a_ring(3, QUORUM_MAJORITY);
    then("isolate A", 2 * US_PER_S);
    scene_do(&scene, "heal A B");
    then("heal A C", US_PER_S);
    told_and_over("links are healed; A follows B");
}

static void a_leader_in_the_minority(void **unused) {
    a_ring(5, QUORUM_ACTIVE);
    then("partition A B | C D E", 2 * US_PER_S);
    told_and_over("cut: AB | CDE; heartbeat lost; A's lease is over; promises over; C stands; "
                  "C asks for votes; C leads term 2");
    then("heal", US_PER_S);
    told_and_over("links are healed; AB follow C");
}

static void a_leader_in_the_majority_is_not_disturbed(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    then("partition A B C | D E", 2 * US_PER_S);
    told_and_over("cut: ABC | DE; heartbeat lost; A still leads");
}

static void no_side_has_a_majority(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    then("partition A B | C D | E", 9 * US_PER_S);
    told("cut: AB|CD|E; heartbeat lost; A's lease is over; no majority; all stand");
    assert_false(story.over);
    assert_true(story.step[4].times > 5);
    then("heal", US_PER_S);
    told_and_over("cut: AB|CD|E; heartbeat lost; A's lease is over; no majority; all stand; "
                  "links are healed; B stands; B asks for votes; B leads term 2");
}

static void a_candidate_dies_in_its_election(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    scene_do(&scene, "kill A");
    while (scene_node(&scene, 'B')->elect.role != ROLE_ELECTED) {
        scene_run(&scene, scene.sim.ring.now_us + US_PER_MS);
    }
    then("kill B", US_PER_S);
    told_and_over("A is killed; promises over; B stands; B asks for votes; B is killed; "
                  "promises over; C stands; C asks for votes; C leads term 3");
}

static void all_die_and_come_back(void **unused) {
    a_ring(3, QUORUM_MAJORITY);
    then("kill A B C", US_PER_S);
    told("all are killed; no majority");
    assert_false(story.over);
    then("revive A B C", US_PER_S);
    told_and_over("all are killed; no majority; all are back; promises over; A stands; "
                  "A asks for votes; A leads term 2");
}

static void a_follower_dies_and_returns(void **unused) {
    a_ring(5, QUORUM_ACTIVE);
    then("kill C", US_PER_S);
    told_and_over("C is killed; A still leads");
    then("revive C", 2 * US_PER_S);
    told_and_over("C is back; C follows A");
}

/* Commands that come in the very instant in which all is well again begin another incident. */
static void what_comes_at_once_is_another_incident(void **unused) {
    a_ring(5, QUORUM_MAJORITY);
    scene_do(&scene, "kill A");
    do {
        scene_run(&scene, scene.sim.ring.now_us + 100);
        fold();
    } while (!story.over);
    scene_do(&scene, "kill B");
    told("B is killed");
    scene_do(&scene, "note nothing");
    scene_do(&scene, "kill B"); /* the dead */
    told("B is killed");
    assert_int_equal(story.step[0].times, 1);
}

static void a_clock_that_runs_slow_prolongs_no_majority(void **unused) {
    a_ring(3, QUORUM_MAJORITY);
    scene_do(&scene, "drift A -600000");
    then("isolate A", 100 * US_PER_MS);
    fold();
    assert_false(story.over);
}

static void a_split_brain_heals(void **unused) {
    a_ring(5, QUORUM_NONE);
    then("partition A B | C D E", 2 * US_PER_S);
    told(
        "cut: AB | CDE; promises over; CDE stand; C tells the others; C leads term 2; two leaders; "
        "resource refuses A");
    assert_false(story.over);
    then("heal", 2 * US_PER_S);
    told_and_over("cut: AB | CDE; promises over; CDE stand; C tells the others; C leads term 2; "
                  "two leaders; resource refuses A; links are healed; CDE follow A");
}

/* ---- random faults ---------------------------------------------------------------------- */

struct teller {
    struct event_sink sink;
    int incidents, long_ones, from_nowhere;
};

static void is_well_told(struct teller *self) {
    if (story.count == 0) return;
    self->incidents++;
    self->long_ones += story.count > 10;
    self->from_nowhere += story.step[0].kind == STORY_HEARTBEAT;
    assert_int_not_equal(story.step[0].kind, STORY_STAND); /* what is told first has a cause */
    assert_int_not_equal(story.step[0].kind, STORY_FOLLOW);
    for (int i = 0; i < story.count; i++) {
        char words[200];
        const struct story_step *beat = &story.step[i];
        struct text text = text_in(words, sizeof words);
        story_step_say_short(beat, &text);
        assert_in_range(text_columns(words), 1, 18);
        text = text_in(words, sizeof words);
        story_step_say(beat, &text);
        assert_in_range(text_columns(words), 1, 35);
        assert_int_equal(text_columns(story_step_sign(beat)), 1);
        assert_true(beat->first <= beat->last && beat->last <= state.events);
        assert_true(beat->t_us >= (i > 0 ? story.step[i - 1].t_us : story.began_us));
    }
}

static void put(struct event_sink *sink, const struct event *event) {
    static struct story before;
    struct teller *self = (struct teller *)sink;
    before = story;
    story_event(&story, &state, event);
    if (story.began_us != before.began_us) {
        const struct story next = story;
        story = before;
        is_well_told(self);
        story = next;
    }
    state_event(&state, event);
}

static void random_incidents_are_short_and_in_order(void **unused) {
    static struct trial trial;
    static struct fault_plan plan;
    struct teller teller = { .sink = { .put = put } };
    for (uint64_t seed = 1; seed <= 120; seed++) {
        const struct plan_options wish = { .nodes_min = NODES_MIN,
                                           .nodes_max = NODES_MAX,
                                           .policy = (enum quorum_policy)(seed % QUORUM_COUNT),
                                           .timers = { .drift_ppm = DRIFT_PPM_DEFAULT } };
        plan_draw(&plan, &wish, seed);
        state_init(&state, &plan.config);
        story_init(&story);
        assert_true(trial_run(&trial, &plan, &teller.sink));
        story_time(&story, &state, plan.end_us);
        is_well_told(&teller);
        const uint8_t leader = state_leader(&state, plan.end_us);
        if (leader == NODE_NONE) continue; /* all are dead */
        assert_true(story.over);
        int last = story.count - 1;
        while (story.step[last].kind == STORY_REFUSED) last--; /* somebody who woke up late */
        assert_int_equal(story.step[last].node, leader);
    }
    assert_true(teller.from_nowhere > 0); /* lost messages, long after the command */
    assert_in_range(teller.long_ones, 0, teller.incidents / 4); /* several faults in one */
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_common_start),
        cmocka_unit_test(a_leader_is_killed),
        cmocka_unit_test(a_leader_hands_over),
        cmocka_unit_test(a_leader_is_stalled_and_finds_another_when_it_goes_on),
        cmocka_unit_test(a_leader_is_cut_off),
        cmocka_unit_test(healing_one_link_after_the_other_cuts_none),
        cmocka_unit_test(a_leader_in_the_minority),
        cmocka_unit_test(a_leader_in_the_majority_is_not_disturbed),
        cmocka_unit_test(no_side_has_a_majority),
        cmocka_unit_test(a_candidate_dies_in_its_election),
        cmocka_unit_test(all_die_and_come_back),
        cmocka_unit_test(a_follower_dies_and_returns),
        cmocka_unit_test(what_comes_at_once_is_another_incident),
        cmocka_unit_test(a_clock_that_runs_slow_prolongs_no_majority),
        cmocka_unit_test(a_split_brain_heals),
        cmocka_unit_test(random_incidents_are_short_and_in_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
