/* Tests `survey --update` on a file, with given results. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/survey/expected_file.h"
#include "harness/survey/expected_update.h"
#include "harness/survey/survey_results.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/system_setup.h"

#include "unit/test.h"

static struct trace_header header = { .subject = &subject_system, .cluster.node_count = 3 };
static struct results results;
static char content[2000], changes[2000];

static struct entry *add_run(const char *row, double downtime_s, int lost, const char *kinds) {
    if (results.kind == NULL)
        results_init(&results, &survey_results);

    struct entry *entry = results_add(&results, row, row);
    entry->is_measured = true;
    entry->summary.downtime_us = (int64_t)(downtime_s * US_PER_S);
    entry->summary.lost_writes = lost;
    entry->failure_kinds = kinds;
    return entry;
}

/* Updates a file that holds `before`, and clears the results.  Sets `content` and `changes`. */
static void update(const char *before, size_t repeats) {
    static struct expected_file file;
    char path[] = "/tmp/ringleader-expected-XXXXXX";
    FILE *stream = fdopen(mkstemp(path), "w");
    fputs(before, stream);
    assert_int_equal(fchmod(fileno(stream), 0640), 0);
    fclose(stream);

    struct text out = text_init(changes, sizeof changes);
    assert_int_equal(expected_file_read(&file, path, &header, true), EXIT_PASS);
    assert_int_equal(expected_update_file(&file, true, &results, repeats, &out), EXIT_PASS);
    assert_int_equal(expected_file_read(&file, path, &header, true), EXIT_PASS);
    text_copy(content, sizeof content, file.text);

    struct stat status;
    assert_int_equal(stat(path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0640);
    unlink(path);
    results_free(&results);
}

TEST(a_new_file_has_the_worst_of_all_runs_with_the_margin) {
    add_run("kill", 4.1, 0, "");
    add_run("kill", 2, 0, "");
    add_run("partition", 6, 0, "");
    add_run("partition", 2, 40, "lost-writes\n");
    add_run("hung-disk", 60, 0, "no-failover\n");
    add_run("hung-disk", 60, 0, "no-failover\n");
    update("", 2);
    EXPECT_TEXT(content, "# [...]\n"
                         "kill                downtime<=10s\n"
                         "partition           lost-writes<=160  downtime<=12s\n"
                         "hung-disk           no-failover\n");
}

TEST(only_the_terms_of_changed_rows_are_rewritten) {
    add_run("kill", 20, 0, "");
    add_run("pause", 4, 0, "");
    add_run("crash", 0, 0, "");
    update("# ours\r\n\r\n pause  lost-writes downtime<=9s # a race\r\nwipe\tlost-writes<=5\r\n"
           "kill downtime<=10s#slow",
           1);
    EXPECT_TEXT(content, "# ours\r\n\r\n pause  downtime<=9s # a race\r\nwipe\tlost-writes<=5\r\n"
                         "kill downtime<=33s#slow\r\ncrash               downtime<=3s\r\n");
    EXPECT_TEXT(changes, "Updated [...]:\n"
                         "- pause  lost-writes  downtime<=9s\n"
                         "+ pause  downtime<=9s\n"
                         "- kill downtime<=10s\n"
                         "+ kill downtime<=33s\n"
                         "+ crash               downtime<=3s\n");
}

TEST(a_limit_stays_while_it_is_close_and_a_bare_name_gets_none) {
    const char *before = "kill downtime<=8s\npause downtime<=15s\nwipe lost-writes downtime\n"
                         "crash lost-writes<=0 downtime<=9s\n";
    add_run("kill", 4, 0, "");
    add_run("pause", 4, 0, "");
    add_run("wipe", 4, 300, "lost-writes\n");
    add_run("crash", 4, 0, "");
    update(before, 1);
    EXPECT_TEXT(content, before);
    EXPECT_TEXT(changes, "Nothing changed in [...].\n");

    add_run("kill", 4, 0, "");
    add_run("pause", 4, 0, "");
    update("kill downtime<=5s\npause downtime<=1m\n", 1);
    EXPECT_TEXT(content, "kill downtime<=9s\npause downtime<=9s\n");
}

TEST(a_loose_option_is_replaced_by_limits_and_removes_none) {
    system_setup(&header)->max_lost.count = 1000;
    add_run("kill", 4, 0, "");
    add_run("pause", 4, 20, "");
    update("kill lost-writes<=5 downtime<=9s\n", 1);
    system_setup(&header)->max_lost.count = 0;
    EXPECT_TEXT(content, "kill lost-writes<=5 downtime<=9s\n"
                         "pause               lost-writes<=130  downtime<=9s\n");
}

TEST(an_option_that_was_met_is_not_loosened) {
    system_setup(&header)->max_lost.count = 5;
    add_run("kill", 4, 3, "");
    add_run("pause", 4, 6, "lost-writes\n");
    update("kill downtime<=9s\npause downtime<=9s\n", 1);
    system_setup(&header)->max_lost.count = 0;
    EXPECT_TEXT(content, "kill lost-writes<=5  downtime<=9s\n"
                         "pause lost-writes<=109  downtime<=9s\n");
}

TEST(a_row_without_a_full_result_changes_nothing) {
    const char *before = "kill downtime<=1s\npause downtime<=1s\nhung-disk no-failover\n";
    add_run("kill", 4, 0, "");
    add_run("kill", 4, 0, "")->exit_code = EXIT_INCONCLUSIVE;
    add_run("pause", 4, 0, ""); /* its second run was never started */
    add_run("hung-disk", 0, 0, "")->is_skipped = true;
    add_run("hung-disk", 0, 0, "")->is_skipped = true;
    update(before, 2);
    EXPECT_TEXT(content, before);
    EXPECT_TEXT(changes, "Nothing changed in [...].\n"
                         "Not updated, for lack of a full result: kill, pause.\n");
}
