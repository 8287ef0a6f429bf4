/* How many clusters are started, and when, on machines that are made up. */
#include "bench/pool/capacity.h"
#include "bench/pool/machine.h"
#include "core/base/time.h"

#include "unit/test.h"

#define MIB (INT64_C(1) << 20)
#define STEP_US (100 * US_PER_MS)
#define START_US (2 * US_PER_S)

static struct capacity capacity;
static int64_t started_us[300];

/* Returns the number after a word of the line, or `otherwise`. */
static double given(const char *line, const char *word, double otherwise) {
    return strstr(line, word) != NULL ? atof(strstr(line, word) + strlen(word)) : otherwise;
}

/* Starts clusters for two minutes, of which none ends.  Each takes `load` cores, or `start` cores
 * in its first two seconds, and 100 MiB of memory and of disk.  The output is their number. */
static void fill(const char *line, struct text *out) {
    const double cores = given(line, "cores", 2);
    struct machine machine = { .cores = cores,
                               .quota_cores = given(line, "quota", cores),
                               .free_memory_bytes = (int64_t)given(line, "memory", 1e6) * MIB,
                               .free_disk_bytes = (int64_t)given(line, "disk", 1e6) * MIB };
    const int64_t run_us = (int64_t)(given(line, "load", 0.06) * STEP_US);
    const int64_t start_us = (int64_t)(given(line, "start", 0.2) * STEP_US);
    struct cluster_count count = { .queued = (int)given(line, "queued", 999) };
    capacity_init(&capacity, (int)given(line, "jobs", 0), false, machine, 0);

    for (int64_t now_us = STEP_US; now_us < 120 * US_PER_S; now_us += STEP_US) {
        const int ready = count.running - count.starting;
        const int64_t own_us = ready * run_us + count.starting * start_us;
        if (count.starting > 0 && now_us >= started_us[ready] + START_US) {
            count.starting--;
            machine.free_memory_bytes -= 100 * MIB;
            machine.free_disk_bytes -= 100 * MIB;
            capacity_note_start(&capacity, start_us * (START_US / STEP_US), START_US);
            capacity_note_memory(&capacity, 100 * MIB);
        }

        machine.used_us += own_us + (int64_t)(given(line, "strangers", 0) * STEP_US);
        capacity_note_run(&capacity, ready * run_us, ready * STEP_US, true);
        capacity_read(&capacity, machine, count, own_us, now_us);
        if (count.queued > 0 && capacity_admit(&capacity, count, now_us)) {
            started_us[count.running++] = now_us;
            count.starting++;
            count.queued--;
        }
    }

    text_add_int(out, count.running);
}

TEST(the_number_of_clusters_follows_from_what_one_costs) {
    STORY(fill, "load 0.06                   => 24\n"
                "load 0.3                    => 4\n"
                "load 0.3, cores 16          => 39\n"
                "load 0.3, cores 16, quota 2 => 4\n");
}

TEST(the_load_of_strangers_leaves_less_but_one_cluster_always_runs) {
    STORY(fill, "strangers 0.5 => 17\n"
                "strangers 2   => 1\n");
}

TEST(memory_and_disk_are_never_planned_in_full) {
    STORY(fill, "memory 1000 => 7\n"
                "disk 1000   => 7\n"
                "memory 250  => 1\n");
    assert_int_equal(capacity_shortage(&capacity), SHORTAGE_NONE);
}

TEST(the_last_few_get_no_round_of_their_own) {
    STORY(fill, "queued 26 => 26\n"
                "queued 48 => 24\n");
}

TEST(the_cores_are_not_filled_where_that_saves_no_round) {
    STORY(fill, "load 0.2, queued 14         => 7\n"
                "load 0.2, queued 10         => 5\n"
                "load 0.2, queued 7          => 7\n"
                "load 0.2, queued 10, jobs 7 => 7\n"
                "load 0.06, queued 30        => 18\n");
}

TEST(jobs_overrides_what_is_measured) {
    STORY(fill, "jobs 9, strangers 2 => 9\n"
                "jobs 1              => 1\n"
                "jobs 3, memory 310  => 3\n");
    assert_int_equal(capacity_shortage(&capacity), SHORTAGE_MEMORY);
    STORY(fill, "jobs 3, disk 300 => 3\n");
    assert_int_equal(capacity_shortage(&capacity), SHORTAGE_DISK);
}

TEST(dear_starts_lie_further_apart_than_cheap_ones) {
    STORY(fill, "start 0.1 => [...]\n");
    const int64_t cheap_us = started_us[10] - started_us[9];
    STORY(fill, "start 0.8 => [...]\n");
    assert_true(cheap_us > 0 && started_us[10] - started_us[9] > 4 * cheap_us);
}

TEST(clusters_that_are_cheap_during_their_faults_do_not_raise_the_number) {
    STORY(fill, "load 0.3 => 4\n");
    capacity_note_run(&capacity, 0, 1000 * US_PER_S, false);
    assert_int_equal(capacity_width(&capacity), 4);
}

TEST(disturbed_runs_lower_the_number) {
    STORY(fill, "load 0.06 => 24\n");
    for (int i = 0; i < 100; i++)
        capacity_note_end(&capacity, true);
    assert_uint_in_range(capacity_width(&capacity), 5, 17);
}

TEST(until_a_cluster_has_started_its_first_seconds_stand_for_its_cost) {
    capacity_init(&capacity, 0, false, (struct machine){ .cores = 2, .quota_cores = 2 }, 0);
    assert_int_equal(capacity_width(&capacity), 2);
    capacity_note_launch(&capacity, 400 * US_PER_MS, 3 * US_PER_S);
    assert_int_equal(capacity_width(&capacity), 11);
    capacity_note_run(&capacity, 2 * US_PER_S, 3 * US_PER_S, true);
    assert_int_equal(capacity_width(&capacity), 2);
}
