/* Goal: whoever is elected is seen to be, from standing to leading, and the clock never forgets to
 * go on. */
#include "sim_scene.h"
#include "tui/dashboard.h"

static struct scene scene;
static struct state ring;
static bool simulated = true; /* else real threads */

/* As the dashboard has them. */
static struct elect_config visible(uint8_t nodes, enum quorum_policy policy) {
    struct elect_config config = scene_config(nodes, policy);
    struct timers wanted = { .hop_us = (nodes <= 5 ? 40 : 20) * US_PER_MS,
                             .drift_ppm = DRIFT_PPM_DEFAULT };
    wanted.heartbeat_us = timers_derive(nodes, policy, &wanted).ring_us;
    config.timers = timers_derive(nodes, policy, &wanted);
    return config;
}

static uint32_t slowly(void) {
    return (uint32_t)(ring.elect.timers.hop_us * 1000 / PACE_HOP_US);
}

/* Will a node that stands now lead before it stands anew, if nobody interferes? */
static bool is_election(int at) {
    for (uint8_t node = 0; node < ring.elect.nodes; node++) {
        const struct state_node *n = &ring.node[node];
        if (n->role == ROLE_LEADER || (n->role == ROLE_FOLLOWER && n->stood_us == TIME_PAST))
            continue;
        for (int i = at + 1; i < scene.told.count; i++) {
            const struct event *event = &scene.told.event[i];
            if (event->kind == EVENT_COMMAND) return false;
            if (event->node != node) continue;
            if (event->kind == EVENT_ROLE && event->role == ROLE_LEADER) return true;
            if (event->kind == EVENT_STAND || event->kind == EVENT_STOP) break;
            if (event->kind == EVENT_ROLE && event->role == ROLE_FOLLOWER) break;
        }
    }
    return false;
}

/* Does a token still travel by which somebody was elected who leads by now? */
static bool more_votes_come(int64_t now_us) {
    for (int i = 0; i < ring.flight_count; i++) {
        const struct state_flight *flight = &ring.flight[i];
        const struct state_node *origin = &ring.node[flight->origin];
        if (flight->message == MESSAGE_LEADER && flight->due_us > now_us && origin->led &&
            origin->leased_us == now_us && origin->changed_us == now_us)
            return true;
    }
    return false;
}

/* Real time that passes between two moments. */
static int64_t real_us(struct pace pace, int64_t from_us, int64_t to_us) {
    const int64_t change_us = pace.change_us < to_us ? pace.change_us : to_us;
    return (change_us - from_us) * 1000 / pace.permille + (to_us - change_us) * 1000 / pace.then;
}

static void complain(const char *story, const char *what, int64_t t_us) {
    print_message("%s: %d nodes, %s, at %d ms: %s\n", story, ring.elect.nodes,
                  quorum_table[ring.elect.policy].name, (int)(t_us / US_PER_MS), what);
    fail();
}

/* What was recorded passes by once more.  From rest_us on there is nothing to be seen.  How long it
 * takes from from_us until somebody leads, in real time. */
static int64_t watch(const char *story, int64_t from_us, int64_t rest_us) {
    int64_t took_us = 0, now_us = 0;
    bool stands = false, told = false, led = false;
    state_init(&ring, &scene.sim.ring.config);
    struct pace pace = pace_of(&ring, 0, simulated, PACE_HOP_US);
    for (int i = 0; i + 1 < scene.told.count; i++) {
        const struct event *event = &scene.told.event[i];
        const int64_t next_us = event[1].t_us;
        if (event->t_us > now_us) stands = told = false;
        now_us = event->t_us;
        state_event(&ring, event);
        stands |= event->kind == EVENT_STAND;
        told |= event->kind == EVENT_COMMAND || event->kind == EVENT_START;
        led |= now_us >= from_us && event->kind == EVENT_ROLE && event->role == ROLE_LEADER;
        if (next_us == now_us) continue; /* all of an instant is seen at once */
        const bool elects = is_election(i);
        if (elects && stands && !told && now_us < pace.change_us && pace.permille != slowly())
            complain(story, "the election was not expected", now_us);
        pace = pace_of(&ring, now_us, simulated, PACE_HOP_US);
        const struct pace late = pace_of(&ring, next_us - 1, simulated, PACE_HOP_US);
        if (elects && (pace.permille != slowly() || late.permille != slowly()))
            complain(story, "an election is not shown", now_us);
        if (more_votes_come(now_us) && pace.permille != slowly())
            complain(story, "who follows last is not shown", now_us);
        if (now_us >= rest_us && (pace.permille < 1000 || pace.change_us < next_us))
            complain(story, "slow at rest", now_us);
        if (now_us >= from_us && !led) took_us += real_us(pace, now_us, next_us);
    }
    return took_us;
}

/* What is done after the first election, each when the one before has settled. */
static const char *const stories[][4] = {
    { "kill A", "revive A" },
    { "isolate A", "heal" },
    { "stall A", "wake A" },
    { "cut A B", "kill A", "heal" },
    { "cut A > B", "heal" },
    { "kill A B", "revive A B" },
    { "kill A", "kill B", "revive A", "revive B" },
};

static void open_ring(uint8_t nodes, enum quorum_policy policy) {
    const struct elect_config config = visible(nodes, policy);
    sim_init(&scene.sim, &config, 42, false);
    scene.told.sink.put = recorder_put;
    scene.told.count = 0;
    sim_start(&scene.sim, &scene.told.sink);
    state_init(&ring, &config);
}

static void play(uint8_t nodes, enum quorum_policy policy, const char *const story[4]) {
    open_ring(nodes, policy);
    const int64_t settle_us = timers_half_connected_recovery_us(&ring.elect.timers);
    int64_t now_us = settle_us;
    scene_run(&scene, now_us);
    for (int i = 0; i < 4 && story[i] != NULL; i++) {
        scene_do(&scene, story[i]);
        scene_run(&scene, now_us += settle_us);
    }
    scene_run(&scene, now_us + settle_us);
    (void)watch(story[0], 0, now_us);
}

static void every_election_is_slow_from_its_beginning_and_rest_is_not(void **state) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        for (size_t i = 0; i < sizeof stories / sizeof stories[0]; i++) {
            play(nodes, QUORUM_ACTIVE, stories[i]);
            play(nodes, QUORUM_MAJORITY, stories[i]);
            play(nodes, QUORUM_NONE, stories[i]);
        }
    }
}

/* Accidents come when they like, also in the middle of an election. */
static void random_accidents_are_no_exception(void **state) {
    static const char *const words[] = { "kill", "revive", "stall", "wake", "isolate", "heal" };
    struct chooser chooser;
    chooser_init(&chooser, 7);
    for (int round = 0; round < 300; round++) {
        const uint8_t nodes = (uint8_t)(NODES_MIN + round % (NODES_MAX - NODES_MIN + 1));
        open_ring(nodes, round / 10 % 2 == 0 ? QUORUM_ACTIVE : QUORUM_MAJORITY);
        int64_t now_us = 0;
        for (int i = 0; i < 8; i++) {
            char text[20];
            const char x = (char)('A' + choose(&chooser, nodes));
            const char y = (char)('A' + (x - 'A' + 1 + choose(&chooser, nodes - 1u)) % nodes);
            const uint32_t word = choose(&chooser, 8);
            if (word < 5) snprintf(text, sizeof text, "%s %c", words[word], x);
            else if (word == 5) snprintf(text, sizeof text, "heal");
            else snprintf(text, sizeof text, "cut %c %s%c", x, word == 6 ? "" : "> ", y);
            now_us += choose(&chooser, (uint32_t)ring.elect.timers.promise_us * 2);
            scene_run(&scene, now_us);
            scene_do(&scene, text);
        }
        now_us += 2 * timers_half_connected_recovery_us(&ring.elect.timers);
        scene_run(&scene, now_us + 2 * US_PER_S);
        (void)watch("random", 0, now_us);
    }
}

static bool is_slow(int64_t now_us) {
    return pace_of(&ring, now_us, true, PACE_HOP_US).permille == slowly();
}

/* Everything that was told, up to and with the last event of this kind. */
static const struct event *fold_until(enum event_kind kind) {
    int count = scene.told.count;
    while (scene.told.event[count - 1].kind != kind) count--;
    state_init(&ring, &scene.sim.ring.config);
    for (int i = 0; i < count; i++) state_event(&ring, &scene.told.event[i]);
    return &scene.told.event[count - 1];
}

static void a_token_outlives_its_candidate(void **state) {
    open_ring(5, QUORUM_ACTIVE);
    scene_run(&scene, 60 * US_PER_MS); /* all stand, and A will win */
    scene_do(&scene, "kill A B C D E");
    (void)fold_until(EVENT_STOP);
    assert_true(is_slow(79 * US_PER_MS)); /* the second hop */
    assert_false(is_slow(89 * US_PER_MS));
}

/* B asks for votes and has three when it is cut off: they never come home. */
static void votes_that_are_lost_are_not_waited_for(void **state) {
    open_ring(5, QUORUM_ACTIVE);
    scene_run(&scene, 5 * US_PER_S);
    scene_do(&scene, "kill A");
    const int killed = scene.told.count;
    int64_t now_us = 5 * US_PER_S;
    while (scene_next(&scene, killed, EVENT_ROLE, 1) == NULL)
        scene_run(&scene, now_us += US_PER_MS);
    scene_run(&scene, now_us += 2 * ring.elect.timers.hop_us);
    scene_do(&scene, "partition A B | C D E");
    scene_run(&scene, now_us += ring.elect.timers.hop_us);
    (void)fold_until(EVENT_SEND);
    assert_int_equal(state_status(&ring, 1, now_us), STATUS_ELECTED);
    assert_true(is_slow(now_us));
    scene_run(&scene, now_us += ring.elect.timers.ring_us);
    (void)fold_until(EVENT_SEND);
    assert_int_equal(state_status(&ring, 1, now_us), STATUS_ELECTED);
    assert_false(is_slow(now_us));
}

static void who_wakes_late_stands_at_once(void **state) {
    open_ring(3, QUORUM_MAJORITY);
    scene_run(&scene, 5 * US_PER_S);
    scene_do(&scene, "stall A B C");
    scene_run(&scene, 9 * US_PER_S);
    scene_do(&scene, "wake A B C");
    (void)fold_until(EVENT_STALL);
    assert_false(is_slow(9 * US_PER_S - 1));
    const int64_t woken_us = fold_until(EVENT_WAKE)->t_us;
    assert_true(is_slow(woken_us));
}

/* ---- other people's programs ------------------------------------------------------------------
 */

static void happens(enum event_kind kind, int64_t t_us, uint8_t node, enum role role) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = kind;
    event.t_us = t_us;
    event.node = event.from = node;
    event.to = 2;
    event.id = 1;
    event.role = role;
    event.until_us = TIME_NEVER;
    state_event(&ring, &event);
}

/* When one will stand only its program knows. */
static void a_missing_leader_of_programs_is_waited_for_slowly(void **unused) {
    const struct elect_config config = {
        .nodes = 3, .policy = QUORUM_NONE, .programs = true, .timers.hop_us = 5000
    };
    state_init(&ring, &config);
    for (uint8_t node = 0; node < 3; node++) happens(EVENT_START, 0, node, ROLE_FOLLOWER);
    assert_int_equal(pace_of(&ring, 0, true, PACE_HOP_US).permille, 8 * slowly());
    happens(EVENT_ROLE, 200000, 0, ROLE_ELECTED);
    happens(EVENT_SEND, 200000, 0, ROLE_FOLLOWER);
    assert_int_equal(pace_of(&ring, 201000, true, PACE_HOP_US).permille, slowly());
    happens(EVENT_DELIVER, 205000, 2, ROLE_FOLLOWER);
    happens(EVENT_ROLE, 205000, 0, ROLE_LEADER);
    happens(EVENT_LEASE, 205000, 0, ROLE_LEADER);
    assert_int_equal(pace_of(&ring, 206000, true, PACE_HOP_US).permille, 1000);
    happens(EVENT_STOP, 7000000, 0, ROLE_FOLLOWER); /* by itself: nobody has done anything */
    assert_int_equal(pace_of(&ring, 7000000, true, PACE_HOP_US).permille, 8 * slowly());
    assert_int_equal(pace_of(&ring, 17000000, true, PACE_HOP_US).permille,
                     1000); /* and not for ever */
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_missing_leader_of_programs_is_waited_for_slowly),
        cmocka_unit_test(every_election_is_slow_from_its_beginning_and_rest_is_not),
        cmocka_unit_test(a_token_outlives_its_candidate),
        cmocka_unit_test(votes_that_are_lost_are_not_waited_for),
        cmocka_unit_test(who_wakes_late_stands_at_once),
        cmocka_unit_test(random_accidents_are_no_exception),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
