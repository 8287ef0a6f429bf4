/* deep: more random cases. */
/* Tests that the automatic speed slows down for every election, from the first campaign to the last
 * vote, and never without a reason. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"
#include "runtime/threads/sys.h"
#include "tui/model/ingest.h"
#include "tui/model/pace.h"
#include "tui/model/speed.h"

#include "unit/tui_fixture.h"

static struct sim sim;
static struct event events[20000];
static int count;
static struct state cluster_state;

static void record(struct event_sink *self, const struct event *event) {
    assert_true(count < (int)COUNT_OF(events));
    events[count++] = *event;
}
static struct event_sink sink = { record };

/* Starts a ring with the dashboard's timers. */
static void start(uint8_t nodes, enum quorum_policy policy) {
    static const uint8_t order[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    struct cluster_config config = { .policy = policy };
    struct timers expected = { .hop_us = (nodes <= 5 ? 40 : 20) * US_PER_MS,
                               .drift_ppm = DRIFT_PPM_DEFAULT };
    elect_set_ring(&config, order, nodes);
    expected.heartbeat_us = timers_derive(nodes, policy, &expected).round_us;
    config.timers = timers_derive(nodes, policy, &expected);
    count = 0;
    sim_init(&sim, &config, 42);
    sim_start(&sim, &sink);
    state_init(&cluster_state,
               &(struct trace_header){ .subject = &subject_builtin, .cluster = config });
}

static void run_to(int64_t until_us) {
    while (sim_step(&sim, until_us, &sink))
        continue;
}

static void submit(const char *text) {
    struct command command;
    assert_true(command_parse(text, cluster_state.cluster.node_count, &command));
    sim_command(&sim, &command, &sink);
}

static uint32_t slow(void) {
    return (uint32_t)(cluster_state.cluster.timers.hop_us * 1000 / PACE_HOP_US);
}

static struct pace pace_at(int64_t now_us) {
    return pace_compute(&cluster_state, now_us, true, PACE_HOP_US);
}

/* ---- whole runs ---- */

/* Returns true if a current candidate goes on to win this election, with no command in between. */
static bool is_election(int at) {
    for (uint8_t node = 0; node < cluster_state.cluster.node_count; node++) {
        const struct state_node *n = &cluster_state.node[node];
        if (n->role == ROLE_LEADER ||
            (n->role == ROLE_FOLLOWER && n->pre_vote_us == TIME_DISTANT_PAST))
            continue;
        for (int i = at + 1; i < count; i++) {
            const struct event *event = &events[i];
            if (event->kind == EVENT_COMMAND)
                return false;
            if (event->node != node)
                continue;
            if (event->kind == EVENT_ROLE && event->role == ROLE_LEADER)
                return true;
            if (event->kind == EVENT_PRE_VOTE || event->kind == EVENT_STOP)
                break;
            if (event->kind == EVENT_ROLE && event->role == ROLE_FOLLOWER)
                break;
        }
    }
    return false;
}

/* Returns true if the token that has just elected a leader is still collecting votes. */
static bool more_votes_come(int64_t now_us) {
    for (int i = 0; i < cluster_state.in_flight_count; i++) {
        const struct state_message *flight = &cluster_state.in_flight[i];
        const struct state_node *origin = &cluster_state.node[flight->origin];
        if (flight->message == MESSAGE_HEARTBEAT && flight->due_us > now_us && origin->has_led &&
            origin->lease_granted_us == now_us && origin->changed_us == now_us)
            return true;
    }
    return false;
}

/* Replays the run, instant by instant.  The ring is idle from rest_us on. */
static void check_pace(const char *commands, int64_t rest_us) {
    bool campaigns = false, disturbed = false;
    struct pace pace = pace_at(0);
    for (int i = 0; i + 1 < count; i++) {
        const int64_t now_us = events[i].t_us, next_us = events[i + 1].t_us;
        state_apply_event(&cluster_state, &events[i]);
        campaigns |= events[i].kind == EVENT_PRE_VOTE;
        disturbed |= events[i].kind == EVENT_COMMAND || events[i].kind == EVENT_START;
        if (next_us == now_us)
            continue;

        const char *wrong = NULL;
        const bool elects = is_election(i);
        if (elects && campaigns && !disturbed && now_us < pace.change_us &&
            pace.speed_permille != slow())
            wrong = "the election was not foreseen";
        pace = pace_at(now_us);
        if (elects &&
            (pace.speed_permille != slow() || pace_at(next_us - 1).speed_permille != slow()))
            wrong = "an election is too fast";
        if (more_votes_come(now_us) && pace.speed_permille != slow())
            wrong = "the last votes are too fast";
        if (now_us >= rest_us && (pace.speed_permille < 1000 || pace.change_us < next_us))
            wrong = "slow at rest";
        if (wrong != NULL) {
            fail_msg("%s: %d nodes, %s, at %s: %s", commands, cluster_state.cluster.node_count,
                     quorum_table[cluster_state.cluster.policy].name, short_time(now_us).data,
                     wrong);
        }
        campaigns = disturbed = false;
    }
}

/* Submits each command once the ring has settled. */
static void run_commands(uint8_t nodes, enum quorum_policy policy, const char *commands) {
    start(nodes, policy);
    const int64_t settle_us = timers_partial_partition_recovery_us(&cluster_state.cluster.timers);
    int64_t now_us = settle_us;
    for (const char *at = commands; *at != '\0'; at += strspn(at, ", "), now_us += settle_us) {
        run_to(now_us);
        submit(text_temp("%.*s", (int)strcspn(at, ","), at));
        at += strcspn(at, ",");
    }
    run_to(now_us + settle_us);
    check_pace(commands, now_us);
}

TEST(every_election_is_slow_from_its_beginning_and_a_ring_at_rest_is_not) {
    FOR_EACH (commands, "kill A, revive A", "isolate A, heal", "pause A, resume A",
              "cut A B, kill A, heal", "cut A > B, heal", "kill A B, revive A B",
              "kill A, kill B, revive A, revive B") {
        for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
            for (enum quorum_policy policy = 0; policy < QUORUM_COUNT; policy++)
                run_commands(nodes, policy, commands);
        }
    }
}

TEST(elections_are_also_slow_with_random_faults_in_the_middle) {
    static const char *const tokens[] = { "kill", "revive", "pause", "resume", "isolate" };
    struct rng rng;
    rng_init(&rng, 7);
    for (int round = 0; round < case_count(100, 300); round++) {
        const uint8_t nodes = (uint8_t)(NODES_MIN + round % (NODES_MAX - NODES_MIN + 1));
        int64_t now_us = 0;
        start(nodes, round / 10 % 2 == 0 ? QUORUM_ACTIVE : QUORUM_MAJORITY);
        for (int i = 0; i < 8; i++) {
            const char x = (char)('A' + rng_below(&rng, nodes));
            const char y = (char)('A' + (x - 'A' + 1 + rng_below(&rng, nodes - 1u)) % nodes);
            const uint32_t word = rng_below(&rng, 8);
            run_to(now_us +=
                   rng_below(&rng, (uint32_t)cluster_state.cluster.timers.vote_timeout_us * 2));
            if (word < 5)
                submit(text_temp("%s %c", tokens[word], x));
            else if (word == 5)
                submit("heal");
            else
                submit(text_temp("cut %c %s%c", x, word == 6 ? "" : "> ", y));
        }
        now_us += 2 * timers_partial_partition_recovery_us(&cluster_state.cluster.timers);
        run_to(now_us + 2 * US_PER_S);
        check_pace("random", now_us);
    }
}

/* ---- single instants ---- */

/* Takes "TIME COMMAND".  Prints the speed at that time, and the role of B. */
static void at(const char *line, struct text *out) {
    int64_t now_us;
    assert_true(consume_duration(&line, &now_us));
    run_to(now_us);
    if (*line != '\0')
        submit(line);
    while (cluster_state.event_count < (uint64_t)count)
        state_apply_event(&cluster_state, &events[cluster_state.event_count]);
    text_appendf(out, "%s, B is %s", pace_at(now_us).speed_permille == slow() ? "slow" : "fast",
                 status_short_name(state_status(&cluster_state, 1, now_us)));
}

TEST(a_campaign_is_followed_to_the_end_of_its_hop_even_if_all_nodes_die) {
    start(5, QUORUM_ACTIVE);
    SCRIPT(at, "60ms kill A B C D E => slow, B is down\n"
               "79ms                => slow, B is down\n"
               "89ms                => fast, B is down\n");
}

TEST(votes_that_are_lost_are_not_waited_for) {
    start(5, QUORUM_ACTIVE);
    SCRIPT(at, "5s kill A => fast, B is follower");
    int ms = 5000;
    while (cluster_state.node[1].role != ROLE_CANDIDATE)
        SCRIPT(at, text_temp("%dms => [...]", ++ms));
    SCRIPT(at, text_temp("%dms partition A B | C D E => slow, B is candidate", ms += 2 * 40));
    SCRIPT(at, text_temp("%dms => slow, B is candidate", ms += 40));
    SCRIPT(at, text_temp("%dms => fast, B is candidate",
                         ms + (int)cluster_state.cluster.timers.round_us / 1000));
}

TEST(nodes_that_resume_late_start_an_election_immediately) {
    start(3, QUORUM_MAJORITY);
    SCRIPT(at, "5s pause A B C => slow, B is paused\n"
               "8999999us      => fast, B is paused\n"
               "9s resume A B C  => slow, B is [...]\n");
}

static void put_event(int ms, uint8_t node, enum event_kind kind, enum role role) {
    state_apply_event(&cluster_state, &(struct event){ .t_us = ms * US_PER_MS,
                                                       .kind = kind,
                                                       .node = node,
                                                       .from = node,
                                                       .to = 2,
                                                       .id = 1,
                                                       .role = role,
                                                       .lease_until_us = TIME_NEVER });
}

/* Only the program knows when it will start an election. */
TEST(programs_without_a_leader_are_watched_fairly_slowly_but_not_forever) {
    state_init(&cluster_state,
               &(struct trace_header){
                   .subject = &subject_program,
                   .cluster = { .node_count = 3, .policy = QUORUM_NONE, .timers.hop_us = 5000 } });
    for (uint8_t node = 0; node < 3; node++)
        put_event(0, node, EVENT_START, ROLE_FOLLOWER);
    assert_int_equal(pace_at(0).speed_permille, 8 * slow());
    put_event(200, 0, EVENT_ROLE, ROLE_CANDIDATE);
    put_event(200, 0, EVENT_SEND, ROLE_FOLLOWER);
    assert_int_equal(pace_at(201000).speed_permille, slow());
    put_event(205, 2, EVENT_DELIVER, ROLE_FOLLOWER);
    put_event(205, 0, EVENT_ROLE, ROLE_LEADER);
    put_event(205, 0, EVENT_LEASE, ROLE_LEADER);
    assert_int_equal(pace_at(206000).speed_permille, 1000);
    put_event(7000, 0, EVENT_STOP, ROLE_FOLLOWER); /* without a command */
    assert_int_equal(pace_at(7 * US_PER_S).speed_permille, 8 * slow());
    assert_int_equal(pace_at(17 * US_PER_S).speed_permille, 1000);
}

TEST(a_late_frame_finds_the_election_at_its_beginning) {
    open_with_leader("");
    speed_set(&d, 0);
    type("K");
    while (d.pace.change_us == TIME_NEVER || d.present_us < d.pace.change_us - 50000)
        advance(0);
    const int64_t change_us = d.pace.change_us;
    assert_true(d.present_us < change_us);
    clock_advance(240000);
    d.real_now_us = clock_now_us();
    ingest_events(&d);
    assert_uint_in_range(d.present_us, change_us, change_us + 240 * 160);
    assert_int_equal(speed_current_permille(&d), 160);
}
