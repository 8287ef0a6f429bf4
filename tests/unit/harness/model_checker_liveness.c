/* slow with a sanitizer: it simulates many runs. */
/* Tests the recovery check on synthetic graphs.  The depth-first search is compared with the
 * definitions, computed from the longest paths between all pairs of states. */
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "harness/model_checker/search_graph.h"
#include "harness/model_checker/search_liveness.h"
#include "core/base/rng.h"

#include "unit/model_checker_fixture.h"

enum { STATES = 9, NO_PATH = -100000, CHAIN = 2 * LIMIT_CHECK_INTERVAL };

static struct graph {
    int ticks[STATES][STATES]; /* duration of the move, or NO_PATH */
    bool leaderless[STATES], leaves[STATES];
    uint8_t bound_ticks;
} graph;

static void add(struct successors *out, uint32_t state, int ticks) {
    const bool leaderless = state >= STATES || graph.leaderless[state];
    memcpy(out->states + out->used_bytes, &state, sizeof state);
    successors_add(out, (struct successor){ .bytes = sizeof state,
                                            .ticks = (uint8_t)ticks,
                                            .flags = leaderless ? STATE_LEADERLESS : 0,
                                            .bound_ticks = graph.bound_ticks });
}

static void start(void *context, uint32_t index, struct successors *out) {
    add(out, context != NULL ? STATES : index, 0);
}

/* The states beyond the graph form one long cycle. */
static enum expand_result expand(void *context, const uint8_t *state, size_t bytes, bool alone,
                                 struct successors *out) {
    uint32_t from;
    memcpy(&from, state, bytes);
    if (from >= STATES)
        add(out, from + 1 == STATES + CHAIN ? STATES : from + 1, 1);
    for (uint32_t to = 0; from < STATES && to < STATES; to++) {
        if (graph.ticks[from][to] >= 0)
            add(out, to, graph.ticks[from][to]);
    }
    if (from < STATES && graph.leaves[from])
        successors_add(out, (struct successor){});
    return EXPANDED;
}

static const struct model model = { .initial_state_count = STATES,
                                    .successors_max = STATES + 1,
                                    .state_bytes_max = sizeof(uint32_t),
                                    .records_edges = true,
                                    .initial_state = start,
                                    .expand = expand };
static const struct search_limits ample = { .jobs = 1,
                                            .states_max = 1 << 20,
                                            .memory_max_bytes = 1 << 26 };

static uint32_t state_at(const struct search_path *path, uint32_t step) {
    uint32_t state = step == 0 ? path->initial_index : 0;
    while (step > 0 && search_fingerprint(&state, sizeof state) != path->fingerprints[step - 1])
        state++;
    return state;
}

static void generate_graph(struct rng *chance) {
    graph.bound_ticks = (uint8_t)rng_below(chance, 12);
    for (int a = 0; a < STATES; a++) {
        graph.leaderless[a] = rng_below(chance, 4) == 0;
        graph.leaves[a] = rng_below(chance, 20) == 0;
        for (int b = 0; b < STATES; b++)
            graph.ticks[a][b] =
                rng_below(chance, b > a ? 4 : 25) == 0 ? (int)rng_below(chance, 4) : NO_PATH;
    }
}

/* Computes the kind of livelock, and the expected statistics if there is no cycle. */
static struct explore_liveness by_definition(struct liveness_violation *out) {
    struct explore_liveness stats = {};
    int longest[STATES][STATES]; /* Floyd-Warshall */
    bool unstable[STATES];
    memcpy(longest, graph.ticks, sizeof longest);
    for (int i = 0; i < STATES * STATES * STATES; i++) {
        const int via = i / STATES / STATES, a = i / STATES % STATES, b = i % STATES;
        if (longest[a][via] >= 0 && longest[via][b] >= 0 &&
            longest[a][via] + longest[via][b] > longest[a][b])
            longest[a][b] = longest[a][via] + longest[via][b];
    }
    memcpy(unstable, graph.leaderless, sizeof unstable);
    for (int i = 0; i < STATES * STATES; i++)
        unstable[i / STATES] |=
            longest[i / STATES][i % STATES] >= 0 && graph.leaderless[i % STATES];
    for (int a = 0; a < STATES; a++) {
        bool leaves = graph.leaves[a];
        for (int b = 0; b < STATES; b++)
            leaves |= longest[a][b] >= 0 && graph.leaves[b];
        stats.undecided_states += unstable[a] && leaves;
        for (int i = 0; i < STATES * STATES && !leaves; i++) {
            const int last = i / STATES, before = last == a ? 0 : longest[a][last];
            if (unstable[last] && before >= 0 &&
                before + graph.ticks[last][i % STATES] > stats.longest_recovery_ticks)
                stats.longest_recovery_ticks = before + graph.ticks[last][i % STATES];
        }
    }
    out->kind = stats.longest_recovery_ticks > graph.bound_ticks ? LIVENESS_SLOW : LIVENESS_OK;
    for (int a = 0; a < STATES; a++) {
        if (longest[a][a] >= 0 && unstable[a] && out->kind != LIVENESS_LEADERLESS)
            out->kind = graph.leaderless[a] ? LIVENESS_LEADERLESS : LIVENESS_UNSTABLE;
    }
    return stats;
}

TEST(random_graphs_get_the_result_of_the_definitions) {
    int kinds[LIVENESS_UNSTABLE + 1] = {};
    struct rng chance;
    rng_init(&chance, 1);
    for (int round = 0; round < 1500; round++) {
        struct search_stats stats;
        struct explore_liveness found = {};
        struct liveness_violation livelock, expected;
        generate_graph(&chance);
        const struct explore_liveness due = by_definition(&expected);
        struct search *search = search_run(&model, &ample, &stats);
        search_check_liveness(search, false, &found, &livelock);
        search_close(search);
        assert_int_equal(livelock.kind, expected.kind);
        assert_int_equal(found.undecided_states, due.undecided_states);
        if (livelock.loop_start < 0)
            assert_int_equal(found.longest_recovery_ticks, due.longest_recovery_ticks);

        const struct search_path *path = &livelock.path;
        int ticks = 0;
        for (uint32_t i = 0; i < path->length; i++)
            ticks += graph.ticks[state_at(path, i)][state_at(path, i + 1)];
        assert_true(ticks >= 0); /* each step is a move */
        if (livelock.kind == LIVENESS_SLOW)
            assert_int_equal(ticks, due.longest_recovery_ticks);
        if (livelock.loop_start >= 0) {
            assert_true((uint32_t)livelock.loop_start < path->length);
            assert_int_equal(state_at(path, (uint32_t)livelock.loop_start),
                             state_at(path, path->length));
        }
        free(path->fingerprints);
        kinds[livelock.kind]++;
    }
    for (int i = 0; i <= LIVENESS_UNSTABLE; i++)
        assert_true(kinds[i] > 0 || i == LIVENESS_UNBOUNDED_TERMS);
}

static uint64_t checked;

static void note_progress(const struct search_stats *stats) {
    checked = stats->liveness_checked_states;
}

static bool once_checking_starts(void) {
    return checked > 0;
}

/* Returns the limit that was reached. */
static enum search_limit check_the_long_cycle(const struct search_limits *limits) {
    struct model cycle = model;
    struct search_stats stats;
    struct explore_liveness found = {};
    struct liveness_violation livelock;
    cycle.context = &cycle;
    struct search *search = search_run(&cycle, limits, &stats);
    assert_int_equal(stats.limit_reached, LIMIT_NONE);
    search_check_liveness(search, false, &found, &livelock);
    stats = search->stats;
    assert_true(stats.peak_memory_bytes <= limits->memory_max_bytes);
    assert_int_equal(found.is_checked, stats.limit_reached == LIMIT_NONE);
    assert_int_equal(livelock.path.length, found.is_checked ? CHAIN : 0);
    free(livelock.path.fingerprints);
    search_close(search);
    return stats.limit_reached;
}

TEST(limits_hold_while_liveness_is_checked) {
    struct search_limits limits = ample;
    assert_int_equal(check_the_long_cycle(&limits), LIMIT_NONE);
    limits.memory_max_bytes = 18 << 20; /* enough for the states, but not for the stack */
    assert_int_equal(check_the_long_cycle(&limits), LIMIT_MEMORY);
    limits = ample;
    limits.progress = note_progress;
    limits.is_interrupted = once_checking_starts;
    assert_int_equal(check_the_long_cycle(&limits), LIMIT_INTERRUPT);
}
