/* Tests the rows of a survey with an application, on a scripted database.  cluster_fixture.h
 * describes the notation, and unit/systems/app.c has the rules for the application alone. */
#include "unit/cluster_fixture.h"

TEST(an_application_that_hangs_on_the_old_primary_fails_with_the_advice_for_its_driver) {
    SCRIPT(describe_result,
           "db kill: wait-timeout 20, B leads 2, K writes 2, app, P works 2 => PASS\n"
           "db kill: wait-timeout 20, B leads 2, K writes 2, app, P hangs 0 => FAIL: your "
           "application did not recover, although the cluster was "
           "available for 20.0 s: [...]; It is still waiting on its connection to A, the old "
           "primary. > set timeouts\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"app_downtime_goes_on\":true[...]\"app\":{\"recovered\":false[...]");
}

TEST(an_application_that_recovers_only_in_part_fails_with_its_error) {
    SCRIPT(describe_result, "db switchover: wait-timeout 20, B leads 1, K writes 0, app, P limps "
                            "0, P errs 1 => FAIL: [...] from 10.0/s to 2.5/s; It keeps "
                            "printing `Error: READONLY`.\n"
                            "db kill: wait-timeout 20, B leads 2, K writes 2, app, P limps 2, P "
                            "errs 0 => FAIL: [...]: its throughput fell from [...]\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"app\":{\"recovered\":false,[...]\"baseline\":{\"throughput_per_s\":10.0"
                "[...]\"symptom\":\"slow\",\"outage\":{\"throughput_per_s\":2.[...]"
                "\"error\":\"Error: READONLY\"}[...]");
}

TEST(an_application_that_speeds_up_again_in_time_passes) {
    SCRIPT(describe_result, "db kill: wait-timeout 20, B leads 2, K writes 2, app, P limps 2..10, "
                            "P errs 0..10, P works 10 => PASS; Your "
                            "application was slow to recover: [...]\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL), "[...]\"app\":{\"recovered\":true[...]");
}

TEST(each_process_must_work_again) {
    SCRIPT(describe_result, "db kill: wait-timeout 20, B leads 2, K writes 2, worker, P works 2 => "
                            "FAIL: [...]: the second --app stopped "
                            "working, and --works `mail sent` stopped matching; [...]\n");
    SCRIPT(
        describe_result,
        "db kill: wait-timeout 20, B leads 2, K writes 2, worker, P works 2, Q works 2 => PASS\n");
    assert_null(strstr(results.notes, "its recovery was not checked"));
}

TEST(a_row_without_evidence_about_the_application_is_inconclusive) {
    SCRIPT(describe_result, "db kill: wait-timeout 20, B leads 2, K writes 2, app, P limps 2 => "
                            "INCONCLUSIVE: [...] no control [...]\n"
                            "db kill: wait-timeout 20, B leads 2, K writes 2, app, P pretends 0 => "
                            "INCONCLUSIVE: [...] without exchanging packets [...]\n");
    assert_null(strstr(printed(RESULTS_JSON, FOR_TERMINAL), "app_downtime_us"));
}

TEST(a_passing_row_names_the_idle_connection_that_delayed_the_application) {
    SCRIPT(describe_result,
           "db switchover: wait-timeout 20, B leads 1, K writes 0, app, P works 1 => PASS\n");
    run_alone(
        "db switchover: wait-timeout 20, B leads 1, K writes 0, app, P idles 0..12, P works 12");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]lost writes: Counts writes by ringleader's own clients[...]"
                "PASS  switchover: [...]an idle connection to A, the old primary[...]"
                "PASS  survey: 1 row passed; the longest outage of your application was 11.9 s\n");
}

TEST(a_rolling_restart_holds_each_node_down_for_the_application) {
    SCRIPT(describe_result,
           "db rolling-restart: app, wait-timeout 15, A leads 0, K writes 0, P works 0 => PASS\n");
    assert_false(entry->summary.app.is_lower_bound);
    EXPECT_TEXT(short_names(row.targets).data, "C");

    SCRIPT(describe_result, "db rolling-restart: app, wait-timeout 15, A leads 0, K writes 0, "
                            "P works 0, B hosts 0 => FAIL: your application did not [...]\n");
    assert_true(entry->summary.app.is_lower_bound);
    EXPECT_TEXT(short_names(row.targets).data, "B");
}

#define STUCK_AFTER_RESTORE                                                                        \
    ": app, wait-timeout 20, B leads 2..20, C leads 21, C writes 21, K writes 2..45, "             \
    "K sticks 46, "

TEST(a_restore_can_accept_a_stuck_client_and_still_checks_the_application) {
    SCRIPT(describe_verdict,
           "db restore []" STUCK_AFTER_RESTORE "P works 2 => FAIL: [...] a fresh client was "
           "served, but the running external client was not[...]\n"
           "db restore [stuck-client]" STUCK_AFTER_RESTORE "P works 2 => XFAIL: stuck-client, as "
           "expected\n"
           "db restore [stuck-client]" STUCK_AFTER_RESTORE "P works 2..45 => FAIL: your "
           "application did not recover[...]\n"
           "db restore [stuck-client app-outage app-no-recovery]" STUCK_AFTER_RESTORE
           "P works 2..45 => XFAIL: stuck-client, as expected; app-outage, as expected; "
           "app-no-recovery, as expected\n");
    assert_int_equal(row.round_count, 2);
    EXPECT_TEXT(entry->notes, "[...]was not; its last error: the term has gone back\n");
}
