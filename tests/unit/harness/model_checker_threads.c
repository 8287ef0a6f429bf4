/* threads: it runs under ThreadSanitizer, too. */
/* slow with a sanitizer: it searches many states. */
/* Tests that the search visits every state exactly once, with any number of threads and while its
 * table grows.  The model is a grid in which each move goes one step right or down. */
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_graph.h"

#include "unit/model_checker_fixture.h"

enum { WIDTH = 24, HEIGHT = 20000 }; /* a column is enough work for several threads */

struct point {
    uint16_t x, y;
};

static void add(struct successors *out, int x, int y) {
    if (x == WIDTH || y == HEIGHT)
        return;
    memcpy(out->states + out->used_bytes, &(struct point){ x, y }, sizeof(struct point));
    successors_add(out, (struct successor){ .bytes = sizeof(struct point) });
}

/* Each point of the left edge is a start. */
static void start(void *context, uint32_t index, struct successors *out) {
    add(out, 0, (int)index);
}

/* `context` is NULL, or the column in which moves are violations.  The lowest rank is in row 7. */
static enum expand_result expand(void *context, const uint8_t *state, size_t bytes, bool alone,
                                 struct successors *out) {
    struct point at;
    memcpy(&at, state, bytes);
    add(out, at.x + 1, at.y);
    if (at.y % 100 == 0 && !alone)
        return EXPAND_RETRY_EXCLUSIVE;
    add(out, at.x, at.y + 1);
    if (context != NULL && at.x == *(int *)context)
        out->violation_rank = at.y == 7 ? 1 : 2;
    return EXPANDED;
}

static const struct model grid = { .initial_state_count = HEIGHT,
                                   .successors_max = 2,
                                   .state_bytes_max = sizeof(struct point),
                                   .finishes_level = true,
                                   .initial_state = start,
                                   .expand = expand };

static struct search_limits limits_for(int jobs) {
    return (struct search_limits){ .jobs = jobs,
                                   .states_max = UINT32_MAX,
                                   .memory_max_bytes = SIZE_MAX };
}

TEST(every_state_and_move_is_counted_once) {
    for (int jobs = 1; jobs <= 3; jobs += 2) {
        const struct search_limits limits = limits_for(jobs);
        struct search_stats stats;
        search_close(search_run(&grid, &limits, &stats));
        assert_int_equal(stats.states, WIDTH * HEIGHT);
        assert_int_equal(stats.transitions, (WIDTH - 1) * HEIGHT + WIDTH * (HEIGHT - 1));
        assert_int_equal(stats.depth, WIDTH - 1);
        assert_int_equal(stats.limit_reached, LIMIT_NONE);
        assert_true(stats.peak_memory_bytes < 24 * stats.states);
    }
}

TEST(the_best_violation_of_a_level_is_found_by_a_shortest_path) {
    const struct search_limits limits = limits_for(3);
    struct model model = grid;
    struct search_stats stats;
    struct search_path path;
    model.context = &(int){ 20 };
    struct search *search = search_run(&model, &limits, &stats);
    assert_int_equal(stats.violation_rank, 1);
    search_build_path(search, stats.violating_state, &path);
    assert_int_equal(path.initial_index, 7);
    assert_int_equal(path.length, 20);
    assert_int_equal(path.fingerprints[19], search_fingerprint(&(struct point){ 20, 7 }, 4));
    free(path.fingerprints);
    search_close(search);
}

static bool always(void) {
    return true;
}

TEST(a_limit_ends_the_search_and_is_named) {
    struct search_limits limits = limits_for(1);
    struct search_stats stats;
    limits.states_max = 1000;
    search_close(search_run(&grid, &limits, &stats));
    assert_int_equal(stats.limit_reached, LIMIT_STATES);
    assert_uint_in_range(stats.states, 1000, 1001);

    limits = limits_for(2);
    limits.memory_max_bytes = 8 << 20;
    search_close(search_run(&grid, &limits, &stats));
    assert_int_equal(stats.limit_reached, LIMIT_MEMORY);
    assert_true(stats.peak_memory_bytes <= limits.memory_max_bytes);

    limits = limits_for(2);
    limits.is_interrupted = always;
    search_close(search_run(&grid, &limits, &stats));
    assert_int_equal(stats.limit_reached, LIMIT_INTERRUPT);
}
