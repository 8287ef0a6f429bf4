/* Tests what the rows of a survey conclude from the clients and the versions of a scripted database
 * or store, and how results with expected failures are saved.  cluster_fixture.h describes the
 * notation. */
#include "campaign/results_json.h"
#include "systems/subject/trace/configuration.h"

#include "unit/cluster_fixture.h"

/* ---- clients ---- */

TEST(max_downtime_limits_any_outage) {
    SCRIPT(
        describe_result,
        "db kill-all: max-downtime 15, B leads 9, K writes 9 => PASS\n"
        "db kill-all: max-downtime 5, B leads 9, K writes 9 => FAIL: an outage of 9.0 s [...]\n"
        "db hung-disk: max-downtime 3, A leads 0, K writes 0 => PASS\n"
        "db hung-disk: max-downtime 3, A leads 0, K writes 5 => FAIL: an outage of 5.0 s [...]\n");
}

TEST(the_downtime_is_that_of_the_external_client_or_else_ends_with_any_served_client) {
    SCRIPT(cells, "db follower-partition: A leads 0, A writes 0, K writes 9 => none | 9.0 s [...]\n"
                  "db follower-partition: inside, A leads 0, A writes 0, B writes 9 => "
                  "none | 0 | 0 | PASS\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"downtime_of\":\"all\",\"downtime_us\":{\"A\":0,\"B\":9000000,[...]"
                "\"stale_reads\":null[...]");
}

TEST(fresh_reads_do_not_pass_if_no_lookup_is_answered) {
    SCRIPT(describe_result, "db kill: max-stale 1, B leads 2, K writes 2 => INCONCLUSIVE: fresh "
                            "reads is required, but could not be checked\n");
}

TEST(a_system_without_data_has_no_count_of_lost_writes) {
    run_alone("db kill: B leads 2, K writes 2");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"lost_writes\":0,[...]\"lost\":0,[...]");

    SCRIPT(describe_result, "db kill: dataless, B leads 2, K writes 2 => PASS\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]answered, no data stored[...]\"lost_writes\":null,[...]\"lost\":null,[...]");
}

TEST(two_leaders_are_a_split_brain_only_if_both_acknowledge_writes) {
    SCRIPT(describe_result,
           "db partition: A leads 0..8, B leads 2, B writes 2, K writes 2 => PASS\n"
           "db partition: A leads 0..8, B leads 2, B writes 2, K writes 2, A writes 0..8 => FAIL: "
           "split brain of A and B\n");
}

#define PRIMARIES "many, A leads 0, B leads -1, C leads -1, B writes 0, C writes 0, K writes 0"

TEST(many_primaries_are_a_split_brain_only_if_they_write_on_both_sides_of_a_partition) {
    SCRIPT(cells, "db kill: " PRIMARIES " => none | 0 | 0 | PASS\n"
                  "db partition: " PRIMARIES " => none | 0 | 0 | PASS\n"
                  "db partition: " PRIMARIES ", A writes 0 => none | 0 | [...] s | FAIL\n");
    EXPECT_TEXT(entry->reason, "split brain of A, B and C");
}

TEST(losing_one_of_many_primaries_is_no_failover) {
    SCRIPT(cells, "db partition: many, A leads 0..2, B leads 1, K writes 0 => none | 0 | 0 | PASS\n"
                  "db partition: A leads 0..2, B leads 1, K writes 0 => 1.0 s | 0 | 0 | PASS\n");
}

/* Prints the advice for lost writes, on a cluster whose nodes report the setting in `line`. */
static void advise_on_loss(const char *line, struct text *out) {
    begin_database();
    text_copy(system_setup(&header)->advice[ADVICE_LOST_WRITES], ADAPTER_ADVICE_BYTES,
              "set min-replicas [min-replicas=0]; wait for a replica");
    run_row("kill: B leads 2, K writes 2, K forgets 0..1");
    EXPECT_TEXT(entry->reason, "10 of [...] acknowledged writes lost");

    struct event event = system_event_of(SYSTEM_EVENT_SETTING, 0);
    system_event(&event)->setting_source = SOURCE_REPORTED;
    text_copy(event.custom_text, sizeof event.custom_text, line);
    put(event);
    const char *advice = add_entry("kill")->advice;
    text_append_n(out, advice, strcspn(advice, "\n"));
}

TEST(a_row_recommends_no_setting_that_is_in_force) {
    SCRIPT(advise_on_loss, "min-replicas=0 => set min-replicas; wait for a replica\n"
                           "min-replicas=1 => wait for a replica\n");
}

/* ---- the store of a service ---- */

#define STORE_FAILOVER                                                                             \
    "store-failover: clients, lease 5, E leads 3, E writes 3, A works 0, B succeeds 5"

TEST(a_failover_of_the_store_is_no_failover_of_the_service) {
    SCRIPT(cells, STORE_FAILOVER " => none | 0 | 0 | 5.0 s | PASS\n");
    assert_int_equal(entry->store_summary.failover_us, 3 * US_PER_S);
}

TEST(writes_that_the_store_loses_are_counted_separately_and_fail_only_with_a_limit) {
    SCRIPT(describe_result, STORE_FAILOVER ", no-loss => PASS\n");
    SCRIPT(describe_result, STORE_FAILOVER ", D forgets 0..2 => PASS\n");
    SCRIPT(describe_result, STORE_FAILOVER
           ", no-loss, D forgets 0..2 => FAIL: the store lost more acknowledged writes [...]\n");
    assert_int_equal(entry->store_summary.lost_writes, 20);
    assert_int_equal(entry->summary.lost_writes, SUMMARY_UNMEASURED);
}

/* ---- upgrades ---- */

TEST(the_row_upgrade_takes_the_followers_first) {
    SCRIPT(describe_result, "db upgrade: upgrades, A leads 0, K writes 0 => PASS; at the end: "
                            "Release 2 on A, B and C\n");
    EXPECT_TEXT(row.script, "[...] upgrade B\n[...] upgrade C\n[...] upgrade A\n[...]");
}

TEST(an_upgrade_that_leaves_the_old_server_running_is_no_pass) {
    SCRIPT(describe_result,
           "db upgrade: upgrades, A leads 0, K writes 0, C stays 0 => "
           "INCONCLUSIVE: the upgrade is incomplete: C still runs Release 1[...]\n");
}

TEST(an_old_leader_must_rejoin_its_upgraded_followers) {
    SCRIPT(describe_result,
           "db upgrade-failover: upgrades, B leads 2, K writes 2 => PASS; at the end: Release 1 on "
           "A; Release 2 on B and C\n"
           "db upgrade-failover: upgrades, B leads 2, K writes 2, A rejects 0 => FAIL: [...]: A "
           "exited with status 7: unknown format[...]\n");
    assert_int_equal(row.phase[PHASE_FAILOVER].result, PHASE_PASSED);
    assert_int_equal(row.impacts.count[IMPACT_NODES_STOPPED], 1);
}

/* Prints the notes on a cluster of release 1 that was announced as `version`. */
static void describe_setup(const char *version, struct text *out) {
    begin_database();
    system_setup(&header)->reports_settings = true;
    text_copy(system_setup(&header)->system_version, NAME_BYTES, version);
    run_row("kill: B leads 2, K writes 2");
    text_append_n(out, entry->setup, strcspn(entry->setup, "\n"));
}

TEST(the_versions_are_reported_only_if_they_are_not_the_announced_one) {
    SCRIPT(describe_setup, "Release 1\n"
                           "Release 9 => Versions: Release 1 on A, B and C\n");
}

/* ---- expected failures in saved results ---- */

/* Saves the results as JSON, and reads them into *out. */
static void save_and_load(struct results *out) {
    const struct results_kind *const kinds[] = { &survey_results, NULL };
    struct err_info info;
    assert_int_equal(results_json_read(printed(RESULTS_JSON, FOR_TERMINAL), kinds, out, &info),
                     ERR_NONE);
}

/* Prints two merged shards, with a skipped row, an accepted failure and one that did not occur. */
static const char *merged(enum results_format format) {
    static struct results first, second;
    begin_database();
    survey_entry_add_skipped(&results, "reset", "known");
    run_row("kill [lost-writes]: B leads 2, K writes 2, K forgets 0..1");
    save_and_load(&first);

    begin_database();
    run_row("partition [split-brain]: B leads 2, K writes 2");
    results.entries[0]->order.position = 2;
    save_and_load(&second);

    results_merge(&first, &second);
    results_free(&second);
    results = first;
    const char *output = printed(format, FOR_TERMINAL);
    assert_int_equal(printed_exit, EXIT_PASS);
    return output;
}

TEST(every_format_of_merged_shards_knows_the_expected_failures) {
    EXPECT_TEXT(merged(RESULTS_TEXT),
                "[...]  reset [...] SKIP\n  kill [...] XFAIL\n  partition [...] XPASS\n[...]"
                "XPASS accepted, but did not occur: split-brain in partition\n[...]");
    EXPECT_TEXT(merged(RESULTS_JSON),
                "[...]\"passed\":0,\"failed\":0,[...]\"xfailed\":1,\"xpassed\":1,[...]"
                "\"expectation\":\"xfail\"[...]\"expectation\":\"xpass\"[...]");
    EXPECT_TEXT(merged(RESULTS_JUNIT), "[...]failures=\"0\" errors=\"0\" skipped=\"2\"[...]"
                                       "<skipped message=\"XFAIL: lost-writes[...]");
    EXPECT_TEXT(merged(RESULTS_TAP), "[...]\nok 1 - reset # SKIP[...]\nnot ok 2 - kill # TODO[...]"
                                     "\nok 3 - partition # TODO[...]");
}
