/* Tests campaign results: the conclusion, the table, the JSON round trip and the merging of
 * shards. */
#include "unit/test.h"

#include "campaign/results.h"
#include "campaign/results_ci.h"
#include "campaign/results_json.h"
#include "campaign/table.h"
#include "report/terminal.h"

enum { STATES, DEPTH };

static int conclude(const struct results *results, struct text *reason) {
    text_appendf(reason, "%d states", (int)results->totals[STATES]);
    return results->totals[STATES] > 0 ? EXIT_PASS : EXIT_INCONCLUSIVE;
}

static const struct results_kind kind = {
    .name = "probe",
    .metric_keys = { "steps" },
    .totals = { { "states", TOTAL_IS_SUM }, { "depth", TOTAL_IS_MAXIMUM } },
    .conclude = conclude,
};

static struct entry *add(struct results *results, const char *group, int failover_s) {
    struct entry *entry = results_add(results, group, group);

    entry->order.position = results->count;
    entry->is_measured = true;
    entry->summary.failover_us = failover_s * INT64_C(1000000);
    return entry;
}

static const char *written(void (*write)(const struct results *, FILE *), struct results *results) {
    static char text[8000];
    FILE *file = fmemopen(text, sizeof text, "w");

    results_conclude(results, 0);
    write(results, file);
    fclose(file);
    return text;
}

static void save_and_read(struct results *results) {
    const struct results_kind *const kinds[] = { &kind, NULL };
    const char *json = written(results_json_write, results);
    struct err_info info;

    results_free(results);
    assert_int_equal(results_json_read(json, kinds, results, &info), ERR_NONE);
}

static void write_table(const struct results *results, FILE *out) {
    struct document document = {};

    table_add(&document, results,
              &(struct table_style){ .heading = "fault", .has_verdicts = true });
    terminal_write(&document, out);
    document_free(&document);
}

TEST(the_median_is_the_worse_of_the_middle_two_and_any_busy_run_marks_it) {
    struct results results;
    results_init(&results, &kind);
    add(&results, "kill", 30);
    add(&results, "kill", 1)->summary.is_busy[SUMMARY_FAILOVER] = true;
    add(&results, "kill", 2)->exit_code = EXIT_VIOLATED;

    struct summary *vacant = &add(&results, "kill", 0)->summary;
    vacant->failover_us = SUMMARY_UNMEASURED;
    vacant->leadership = LEADERSHIP_VACANT;
    vacant->failover_pending_us = 5000000;
    add(&results, "pause", 4)->is_skipped = true;

    save_and_read(&results);
    assert_string_equal(
        written(write_table, &results),
        "  fault         failover  verdict\n"
        "  kill           30.0 s*  FAIL\n"
        "    worst of 4    >5.0 s\n"
        "  pause            4.0 s  SKIP\n"
        "  The upper row shows the medians.\n"
        "  >T: A lower bound: no failover had succeeded when the fault or the run ended.\n"
        "  *: The machine was busy, which may have affected this time.\n");
    results_free(&results);
}

TEST(saved_shards_add_up) {
    struct results sum, shard;
    results_init(&sum, &kind);

    for (int i = 2; i > 0; i--) {
        struct unchecked unchecked = { .reason[PROPERTY_ELECTION_SAFETY] = UNCHECKED_NO_TERMS };
        unchecked.reason[i == 1 ? PROPERTY_SINGLE_LEADER : PROPERTY_RECOVERY] = UNCHECKED_NO_LEASES;
        results_init(&shard, &kind);
        results_add_checked(&shard, &unchecked);
        results_add_lines(&shard, &shard.notes, text_temp("both\nonly %d", i));
        shard.totals[STATES] = shard.totals[DEPTH] = i;

        struct entry *entry = add(&shard, "kill", 1);
        entry->order.position = (uint64_t)i;
        entry->metrics[0] = i;
        save_and_read(&shard);
        results_merge(&sum, &shard);
    }

    results_conclude(&sum, 0);
    assert_string_equal(sum.reason, "3 states");
    assert_int_equal(sum.totals[DEPTH], 2);
    assert_int_equal(sum.entries[0]->metrics[0], 1);
    assert_string_equal(sum.notes, "both\nonly 2\nonly 1\n");
    assert_string_equal(sum.unchecked_reasons[PROPERTY_ELECTION_SAFETY], "no node reports a term");
    assert_string_equal(sum.unchecked_reasons[PROPERTY_SINGLE_LEADER], "");
    assert_string_equal(sum.unchecked_reasons[PROPERTY_RECOVERY], "");
    results_free(&sum);
}

TEST(every_format_shows_an_uncertainty_that_belongs_to_no_entry) {
    struct results results;
    results_init(&results, &kind);
    add(&results, "kill", 1);

    assert_non_null(
        strstr(written(results_json_write, &results), "\"verdict\":\"INCONCLUSIVE\",\"exit\":3"));
    assert_non_null(strstr(written(results_write_junit, &results), "<error message=\"0 states\""));
    assert_non_null(strstr(written(results_write_tap, &results), "not ok 2 - conclusion"));
    results_free(&results);
}

TEST(a_time_limit_leaves_a_gap_only_if_runs_were_left) {
    struct results results;
    results_init(&results, &kind);
    results.totals[STATES] = 9;

    results_add_campaign(&results, &(struct campaign){ .ending = ENDING_TIME_LIMIT });
    results_conclude(&results, 0);
    assert_int_equal(results.exit_code, EXIT_PASS);

    results_add_campaign(&results,
                         &(struct campaign){ .ending = ENDING_TIME_LIMIT, .runs_remaining = 2 });
    results_conclude(&results, 0);
    assert_int_equal(results.exit_code, EXIT_INCONCLUSIVE);
    assert_string_equal(results.reason,
                        "the time limit was reached, with 2 runs remaining; 9 states");
    results_free(&results);
}
