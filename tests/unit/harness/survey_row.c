/* Tests the state machine of a survey row on a scripted service or database: the lengths of its
 * phases, its verdict and its advice.  cluster_fixture.h describes the notation. */
#include "unit/cluster_fixture.h"

/* Prints the durations of the failover, the recovery and the last step, in seconds. */
static void lengths(const char *line, struct text *out) {
    run_alone(line);
    for (enum survey_phase i = PHASE_FAILOVER; i < SURVEY_PHASE_COUNT; i++)
        text_appendf(out, "%s%d", i > PHASE_FAILOVER ? " " : "",
                     (int)((row.phase[i].until_us - row.phase[i].from_us) / US_PER_S));
}

/* ---- the four phases ---- */

TEST(a_row_passes_only_if_clients_are_served_while_the_fault_lasts) {
    SCRIPT(describe_result,
           "db kill: B leads 2, K writes 2 => PASS\n"
           "db kill: A leads 47, K writes 47 => FAIL: no node took over within 46.0 s, and "
           "the external client was not served\n"
           "db kill: B leads 2, K writes 47 => FAIL: B led, but after 46.0 s [...]\n"
           "db kill: B leads 2, K writes 2..4, K writes 47 => FAIL: [...]\n"
           "db kill: B leads 2, K limps 2, K writes 60 => FAIL: [...]\n"
           "db kill: B leads 2, K limps 2, latency 4 => PASS[...]\n");
}

TEST(a_client_on_an_isolated_leader_is_no_evidence) {
    SCRIPT(describe_result,
           "db partition: A leads 0, A writes 0, K writes 47 => FAIL: no node took over [...]\n"
           "db partition: inside, A leads 0, A writes 0 => FAIL: [...] no client was served\n"
           "db partition: inside, B leads 2, C writes 2 => PASS\n");
}

TEST(the_same_leader_may_keep_serving_but_a_late_impact_is_detected) {
    SCRIPT(describe_result,
           "db reset: A leads 0, K writes 0 => PASS\n"
           "db reset: A leads 0, K writes 0..6 => FAIL: no node took over [...]\n"
           "db reset: A leads 0, K writes 0..6, K writes 50 => PASS\n"
           "db switchover: A leads 0, K writes 0 => FAIL: leadership did not move within 46.0 s\n"
           "db switchover: B leads 1, K writes 0 => PASS\n");
}

TEST(a_slow_switchover_is_waited_for) {
    SCRIPT(describe_result,
           "db switchover: void, A acts 0..30, A resigned 31, B leads 9, K writes 0 => PASS\n"
           "db switchover: void, A acts 0..30, A leads 0, K writes 0 => SKIP\n");
}

TEST(an_outage_that_only_the_repair_ended_is_a_lower_bound) {
    SCRIPT(cells, "db kill: B leads 2, K writes 2 => 2.0 s | 2.0 s | 0 | PASS\n"
                  "db kill: B leads 47, K writes 47 => >46.0 s | >47.0 s | 0 | FAIL\n"
                  "db kill-all: B leads 9, K writes 9 => - | >9.0 s | 0 | PASS\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"failover_us\":null,[...]\"downtime_is_lower_bound\":true[...]");
}

TEST(a_member_that_does_not_recover_is_named) {
    SCRIPT(describe_result,
           "db kill: B leads 2, K writes 2, A syncs 0..30 => PASS\n"
           "db kill: B leads 2, K writes 2, A differs 0..30 => PASS\n"
           "db kill: B leads 2, K writes 2, A syncs 0 => FAIL: the steady state did not "
           "return within [...]: A is syncing\n"
           "db kill: B leads 2, K writes 2, C differs 0 => FAIL: [...]: C is missing 4 of the "
           "leader's 9 writes\n"
           "db kill-all: => FAIL: the steady state did not return [...]\n"
           "db rolling-restart: A leads 0, K writes 0 => PASS\n"
           "db rolling-restart: A leads 0, K writes 0, B lingers 0 => FAIL: B did not shut "
           "down within 46.0 s\n");
}

TEST(no_fault_is_injected_without_a_baseline) {
    SCRIPT(describe_result, "kill: B works -1, B assumes -1 => FAIL: split brain of A and B[...]\n"
                            "db kill: C differs -1 => FAIL: no steady state was reached within "
                            "[...]: C is missing [...]\n");
    assert_true(row.fault_us == TIME_NEVER);
}

TEST(a_service_without_a_lock_fails_the_baseline) {
    FOR_EACH (fault, "kill", "store-pause") {
        run_alone(text_temp("%s: B works -1, B assumes -1", fault));
        assert_int_equal(entry->exit_code, EXIT_VIOLATED);
        assert_int_equal(row.phase[PHASE_BASELINE].result, PHASE_FAILED);
    }
}

TEST(an_operator_procedure_runs_only_for_its_fault_and_is_reported) {
    SCRIPT(describe_result,
           "db pause: operator, B leads 2, K writes 2 => PASS\n"
           "db kill: operator, B leads 2, K writes 2 => PASS; as part of the repair, the "
           "operator procedure `rejoin` ran on A\n");
    EXPECT_TEXT(row.script, "[...] kill leader\n[...] expect served within 52s\n+0ms revive "
                            "all\n+0ms call rejoin old-leader\n+0ms expect steady [...]");
}

TEST(the_evidence_is_in_the_details_and_in_json) {
    run_alone("db kill: B leads 2, K writes 2");
    EXPECT_TEXT(entry->details, "The leader loses power.\n"
                                "baseline passed: served continuously for 3.0 s; A, B and C "
                                "healthy, with the leader's data\n"
                                "fault passed: 1 node stopped\n"
                                "failover passed: served continuously for 3.0 s; B led\n"
                                "recovery passed: served [...]");
    EXPECT_TEXT(
        printed(RESULTS_JSON, FOR_TERMINAL),
        "[...]\"failover\":{\"result\":\"passed\",[...]"
        "\"served_us\":3000000,\"old_leader\":\"A\",\"new_leader\":\"B\"},\"recovery\":[...]"
        "\"C\":{\"check\":\"local-read\",\"compared\":9,\"missing\":0,\"extra\":0}[...]");
}

/* The other tests would be too slow with a whole survey. */
TEST(no_row_passes_if_nothing_works_after_its_fault) {
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        if (fault->survey->scope == SCOPE_SYSTEM)
            begin_database();
        else
            begin_survey(3);
        if (survey_needs_upgrade(fault->survey))
            text_copy(system_setup(&header)->actions, ACTION_LIST_BYTES, VERB_UPGRADE);

        run_row(text_temp("%s: A works 0..1", fault->name));
        assert_int_not_equal(entry->exit_code, EXIT_PASS);
    }
}

TEST(the_disks_are_observed_in_each_row_that_may_need_it) {
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        struct text statements = text_local(1000);
        survey_fault_format_injection(fault, (struct fault_params){ .from = "A", .to = "B" },
                                      &statements);
        text_append(&statements, survey_fault_repair(fault));
        FOR_EACH (word, "kill ", "shutdown ", "disk ") {
            if (strstr(statements.data, word) != NULL && !survey_fault_affects_disks(fault))
                fail_msg("%s has `%s`", fault->name, word);
        }
    }

    begin_database();
    assert_false(survey_fault_affects_disks(survey_fault_find("partition", &header)));
}

/* ---- deadlines ---- */

TEST(a_missed_deadline_fails_only_if_it_is_not_a_guess) {
    SCRIPT(
        describe_result,
        "kill: B works 90, A succeeds 90 => INCONCLUSIVE: no instance took over within 70.0 s[...] "
        "--lease DUR[...]\n"
        "kill: lease 90, B works 90, A succeeds 90 => PASS\n"
        "kill: lease 5, B works 90 => FAIL: no instance took over within 50.0 s[...]\n"
        "kill: wait-timeout 20, B works 90 => FAIL: no instance took over within 20.0 s[...]\n"
        "kill: wait-timeout 20, B works 19, A succeeds 1 => PASS\n"
        "db kill: assumed, B leads 50, K writes 50 => INCONCLUSIVE: [...] --set failover=DUR\n");
}

TEST(load_extends_a_deadline_by_the_measured_wait) {
    SCRIPT(
        describe_result,
        "db kill: busy 0.5, B leads 85, K writes 85 => PASS\n"
        "db kill: busy 0.5, B leads 95, K writes 95 => FAIL: no node took over within 91.5 s[...]\n"
        "db kill: busy 0.9, B leads 190, K writes 190 => INCONCLUSIVE: [...] CPU contention [...] "
        "--set wait-timeout=DUR\n");
}

TEST(load_exempts_a_member_that_is_syncing_but_not_one_that_stays_different) {
    SCRIPT(describe_result,
           "db kill: busy 0.6, B leads 2, K writes 2, A syncs 0..99, A differs 0..99 => PASS\n"
           "db kill: busy 0.6, B leads 2, K writes 2, A differs 0..99 => FAIL: [...]\n");
}

TEST(load_exempts_neither_an_exit_nor_errors_while_others_are_served) {
    SCRIPT(describe_result,
           "db kill: busy 0.9, B leads 2, K writes 2, A died 0 => FAIL: [...] A's server exited\n"
           "db kill: busy 0.9, B leads 2, B writes 2, K writes 60 => FAIL: [...] 46.0 s [...]\n");
}

TEST(load_exempts_neither_a_majority_that_has_exited_nor_a_leader_that_keeps_serving) {
    SCRIPT(describe_result,
           "db kill: busy 0.9, B died 0, C died 0 => FAIL: no node took over within 46.0 s[...]\n"
           "db switchover: busy 0.9, A resigned 1, A leads 0, A writes 0, K writes 0 => FAIL: "
           "leadership did not move [...]\n");
}

TEST(without_a_majority_neither_load_nor_a_guessed_deadline_makes_a_row_inconclusive) {
    SCRIPT(describe_result,
           "db kill: pair, quorum, busy 0.9 => FAIL: no node took over within 46.0 s[...] > only 1 "
           "of 2 voters[...]\n"
           "db partition: pair, quorum, busy 0.9 => FAIL: no node took over within 46.0 s[...]\n"
           "db kill: pair, quorum, assumed, A leads 47, K writes 47 => FAIL: [...]\n"
           "db kill: pair, busy 0.9, B leads 190, K writes 190 => INCONCLUSIVE: [...] CPU "
           "contention [...]\n"
           "db kill: quorum, busy 0.9, B leads 190, K writes 190 => INCONCLUSIVE: [...] CPU "
           "contention [...]\n");
}

TEST(load_does_not_exempt_the_downtime_while_all_nodes_are_down) {
    SCRIPT(
        describe_verdict,
        "db kill-all [downtime<=3s]: busy 0.9, A leads 9, K writes 9 => FAIL: downtime [...]\n"
        "db kill-all: max-downtime 3, busy 0.9, A leads 9, K writes 9 => FAIL: an outage [...]\n");
}

TEST(load_does_not_exempt_a_split_brain_that_lasts_however_long_the_wait) {
    SCRIPT(describe_result, "partition: busy 1, A works 0, B works 5 => FAIL: [...]\n");
}

TEST(a_disk_fault_that_the_server_can_evade_is_skipped_unless_it_fails_over_or_fails) {
    SCRIPT(describe_result, "db hung-disk: A leads 0, K writes 0 => PASS[...]\n"
                            "db hung-disk: A maps 1, A leads 0, K writes 0 => SKIP\n"
                            "db hung-disk: A maps 1, B leads 2, K writes 2 => PASS[...]\n"
                            "db hung-disk: A maps 1, A leads 0 => FAIL: [...]\n");
}

/* ---- durations ---- */

TEST(a_fault_of_the_holder_lasts_until_another_instance_has_worked_for_a_while) {
    SCRIPT(lengths, "partition: B works 5, A succeeds 5   => 9 4 9\n"
                    "partition: B works 60, A succeeds 60 => 64 4 64\n"
                    "partition: for 20, B works 5, A succeeds 5 => 20 4 9\n"
                    "crash: lease 20, B works 1, A succeeds 1 => 20 4 5\n"
                    "partition: overlap 30, B works 5, A limps 0..8, A succeeds 5 => 137 [...]\n");
}

TEST(the_other_faults_outlast_the_lease) {
    SCRIPT(lengths, "store-pause: A works 0, B succeeds 5 => 16 16 9\n"
                    "store-pause: lease 5, A works 0, B succeeds 5 => 10 10 9\n"
                    "store-kill: lease 60, A works 0, B succeeds 5 => 79 79 9\n"
                    "reset: lease 5, A works 0, B succeeds 5 => 10 4 9\n"
                    "store-restart: lease 5, D starts 0..8, A works 0, B succeeds 5 => 0 18 9\n"
                    "store-failover: lease 5, E leads 30, A works 0, B succeeds 5 => 40 4 9\n");
}

TEST(a_store_gets_the_time_to_shut_down_gracefully) {
    SCRIPT(describe_result,
           "store-restart: D lingers 0..4, A works 0, B succeeds 5 => PASS\n"
           "store-restart: D lingers 0, A works 0, B succeeds 5 => PASS; the shutdown of D "
           "took over 30.0 s, and was forced\n");
}

TEST(a_fault_without_effect_is_skipped_unless_the_service_fails) {
    SCRIPT(describe_result, "reset: void, A works 0, A assumes 0, B works 5 => FAIL: [...]\n"
                            "reset: void, A works 0, B succeeds 5 => SKIP\n");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]  SKIP: The fault had no effect, or could be evaded.\n[...]INCONCLUSIVE "
                "survey: nothing was tested\n");
}

TEST(the_last_step_waits_until_no_instance_waits_for_tcp) {
    SCRIPT(lengths,
           "standby-partition: lease 5, A works 0, B waits 0..13, B succeeds 5 => 10 6 9\n");
}

TEST(an_instance_in_a_crash_loop_has_not_recovered_unless_all_standbys_exit) {
    SCRIPT(
        describe_result,
        "kill: lease 5, B works 5, A loops 0, A succeeds 1 => FAIL: [...]: A keeps exiting[...]\n"
        "kill: lease 5, B works 5, A loops 0, C loops 0, A succeeds 1 => PASS\n");
}

/* ---- the table ---- */

TEST(the_last_step_has_its_own_column) {
    SCRIPT(cells, "kill: B works 5, A succeeds 20 => 5.0 s | 5.0 s | 0 | 20.0 s | PASS\n"
                  "reset: lease 5, A works 0 => none | 0 | 0 | FAIL\n"
                  "reset: A works 0, B succeeds 5, B assumes 0, C succeeds 7 => none | 0 | 2.2 s+ "
                  "| 5.0 s | FAIL\n"
                  "partition: A works 0, B works 5 => 5.0 s | 0 | 20.9 s+ | FAIL\n");
}

/* ---- messages and advice ---- */

TEST(a_split_brain_gets_advice_that_matches_the_observations) {
    SCRIPT(
        describe_result,
        "partition: A works 0, A assumes 0, B works 5 => FAIL: A continued to work for 20.9 s "
        "after B began to work > check the lock before each batch, and stop working when that "
        "fails\n"

        /* It does ask the store, so the cause is unknown. */
        "reset: A works 0, B works 1 => FAIL: A continued to work for [...] after B began to work\n"

        "store-refusal: A ends 1, A works 17, B works 17.5 => FAIL: A continued to work for [...] "
        "after B began to work\n"

        "partition: A works 0..20, A waits 0..20, B works 5, A succeeds 5 => FAIL: A continued to "
        "work for 15.0 s after B began to work; A waited 20.0 s for a reply from the store > give "
        "the client a timeout below the lease, counting the time between two "
        "renewals, and stop working when one fails\n"

        "partition: A works 0, A waits 1, B works 5 => FAIL: [...]; A has waited 24.9 s for a "
        "reply from the store > give [...]\n"

        "partition: A works 0, A ends 3, B works 5 => FAIL: [...]; A kept working after a line "
        "that "
        "matches --ends > stop the work itself when the lock is lost\n"

        "partition: A limps 0, B works 5 => FAIL: A continued to work for [...]\n"

        "partition: A works 0..8, A assumes 0, C waits 0..9, B works 5, A succeeds 5 => FAIL: "
        "[...] began to "
        "work > check the lock before each batch, and stop working when that fails\n"

        "pause: A works 0..12, A assumes 0, B works 5, A succeeds 5 => FAIL: A resumed and "
        "continued to work "
        "[...] > check the lock before each batch, and stop working when that fails "
        "> " WORK_FENCING_ADVICE "\n"

        "pause: overlap 0, A works 0..8.4, B works 5, A succeeds 5 => FAIL: A finished the batch "
        "that was in flight when it was paused, after B began to work > " WORK_FENCING_ADVICE "\n"

        "store-wipe: A works 0..4, B works 1, A succeeds 5 => FAIL: [...]; the store lost "
        "all its data\n"

        "reset: A works 0, A assumes 0, A ends 25, B works 5 => FAIL: [...] began to work > check "
        "[...]\n"

        "pause: B works 5..12, B assumes 0, C works 8 => FAIL: B continued to work for 4.0 s after "
        "C began to "
        "work\n"

        "store-partition: loses, E leads 3, A works 0..12, B works 6, B assumes 0, A succeeds 5 => "
        "FAIL: "
        "[...] > keep the lock in a store whose failover loses no writes, such as etcd\n"

        "store-partition: E leads 3, A works 0..12, B works 6, B assumes 0, A succeeds 5 => FAIL: "
        "[...]; the "
        "store changed its leader\n");
}

TEST(work_that_stops_gets_advice_that_matches_the_observations) {
    SCRIPT(
        describe_result,
        "crash: lease 5 => FAIL: no instance took over [...] > check that the lock expires [...]\n"
        "shutdown: lease 5, A lingers 0, A works 0 => FAIL: leadership did not move "
        "[...] > release the lock on SIGTERM, and exit\n"
        "store-kill: lease 5, B waits -1 => FAIL: [...] for a reply from the store\n"
        "store-kill: lease 5, B waits 2 => FAIL: [...]: B is waiting for a reply from the "
        "store[...] > give the client a timeout below the lease\n"
        "store-restart: lease 5 => FAIL: [...]: no reachable instance kept working\n"
        "store-wipe: lease 5, A exits 20, B exits 21, C exits 22 => FAIL: [...]; the "
        "instances exited 3 times after the repair, the last time with: READONLY; the store lost "
        "all its data\n");
}

TEST(a_wrong_token_is_blamed_on_the_store_only_if_the_store_lost_data) {
    SCRIPT(describe_result,
           "store-wipe: A works 0, A counts -1, B counts 0, B succeeds 5 => FAIL: B took over "
           "with token 1 after A had used token 1; the store lost all its data > take the "
           "tokens from [...]\n"
           "reset: A works 0, A counts -1, B counts 0, B succeeds 5 => FAIL: B took over with "
           "token 1 after A had used token 1\n");
}

TEST(a_token_that_is_the_same_after_a_wipe_needs_another_in_the_last_step) {
    const struct tokens *tokens = &system_state(&monitor.state)->tokens;
    SCRIPT(describe_result, "store-wipe: A works 0, A counts -1, B succeeds 5 => PASS[...]\n");
    assert_int_equal(tokens->wiped_us, row.phase[PHASE_LAST_STEP].from_us);

    SCRIPT(describe_result, "store-wipe: A works 0, B succeeds 5 => PASS[...]\n");
    assert_true(tokens->wiped_us < row.phase[PHASE_LAST_STEP].from_us);
}

TEST(the_last_step_finds_waiting_instances_that_are_broken) {
    SCRIPT(describe_result,
           "store-kill: lease 5, A works 0 => FAIL: no instance took over within 50.0 s when the "
           "leader "
           "was crashed in the last step\n"
           "reset: lease 5, A works 0, B succeeds 5..6 => FAIL: B led in the last step, but after "
           "50.0 s no reachable instance kept working\n"
           "standby-partition: A works 0, B succeeds 5, B assumes 0, C succeeds 7 => FAIL: B and C "
           "worked "
           "concurrently when the leader was crashed in the last step\n");
}

TEST(downtime_fails_only_with_a_limit_and_while_the_store_serves) {
    SCRIPT(
        describe_result,
        "kill: B works 20, A succeeds 20 => PASS\n"

        "kill: max-downtime 6, B works 5, A succeeds 5 => PASS\n"

        "kill: max-downtime 6, B works 5, A succeeds 20 => FAIL: [...]\n"

        "store-refusal: max-downtime 2, A works 16, B succeeds 1 => PASS\n"

        "store-pause: max-downtime 2, A works 16, B succeeds 1 => PASS\n"

        "kill: max-downtime 3, B works 5, A succeeds 5 => FAIL: no instance worked for 5.0 s, and "
        "--max-downtime is 3.0 s > shorten the lease[...]\n"

        "store-kill: max-downtime 2, A waits 0..28, A works 28, B succeeds 5 => FAIL: no instance "
        "worked for 11.3 s after the store recovered, and --max-downtime is 2.0 s; A waited 28.0 "
        "s for a reply from the store > give the client a timeout below the lease\n");
}

TEST(a_passing_row_reports_an_unusual_cost) {
    SCRIPT(
        describe_result,
        "pause: A works 0..9.3, B works 5, A succeeds 5 => PASS; A finished the batch that was in "
        "flight when it was paused, after B began to work > " WORK_FENCING_ADVICE "\n"

        "partition: A works 0..5.7, B works 5, A succeeds 5 => PASS; A continued to work for "
        "[...], which --overlap allows\n"

        "store-kill: A waits 0..28, A works 28, B succeeds 5 => PASS; the downtime outlasted the "
        "fault by 11.3 s; A waited 28.0 s for a reply from the store > give the client a "
        "timeout below the lease\n"

        "shutdown: B works 5, A succeeds 5 => PASS; a takeover took 5.0 s after SIGTERM, and 5.0 s "
        "after a crash\n"

        "shutdown: B works 0.2, A succeeds 5 => PASS\n");
}

TEST(a_wait_is_blamed_only_if_an_outage_of_the_fault_has_ended_with_it) {
    SCRIPT(describe_result,
           "store-kill: B waits 0..40, A works 28, B succeeds 5                 => PASS\n"
           "store-kill: A waits 0..16, A works 28, B succeeds 5                 => PASS\n"
           "store-kill: D starts 0..27, A waits 0..28, A works 28, B succeeds 5 => PASS\n"
           "store-kill: A waits 0..19, A works 0..19, A works 21, B succeeds 5  => PASS\n");
}

TEST(a_fault_that_is_too_short_never_passes) {
    SCRIPT(describe_result,
           "store-pause: A works 0, B succeeds 30 => INCONCLUSIVE: the fault was too short to be "
           "detected, "
           "since a takeover took 30.0 s > [...] --lease DUR\n"
           "store-pause: lease 30, A works 0, B succeeds 30 => PASS\n"
           "partition: A works 0, B succeeds 0.1 => INCONCLUSIVE: no instance took over [...]\n"
           "store-failover: lease 5, D leads 60, A works 0 => FAIL: [...] the store was "
           "unavailable\n");
}

TEST(a_busy_machine_exempts_a_missed_limit_but_no_split_brain_that_lasts) {
    SCRIPT(describe_result,
           "kill: busy 0.7, max-downtime 4, B works 5, A succeeds 5 => INCONCLUSIVE: no instance "
           "worked "
           "[...], but CPU contention may be the cause > [...]\n"
           "partition: busy 0.7, A works 0..6.3, B works 5, A succeeds 5 => INCONCLUSIVE: [...]\n"
           "partition: busy 0.7, A works 0, B works 5 => FAIL: [...]\n");
}

TEST(a_store_that_does_not_come_back_is_not_the_fault_of_the_service) {
    SCRIPT(describe_result, "store-kill: lease 5, D starts 0 => INCONCLUSIVE: [...]: the store was "
                            "unavailable > to wait "
                            "longer, use --set wait-timeout=DUR\n");
}

TEST(the_last_step_tests_the_instance_that_lost_the_lock) {
    SCRIPT(describe_result,
           "partition: lease 5, B works 5, A succeeds 5 => PASS\n"
           "store-kill: lease 5, B works 12, C succeeds 5 => FAIL: A did not work [...]\n"
           "partition: lease 5, B works 5, C succeeds 5 => FAIL: A did not work again "
           "within 50.0 s when the other instances were crashed in the last step > make an "
           "instance keep retrying the lock, also after it has lost it\n");
    EXPECT_TEXT(row.script, "[...] crash B C\n[...]");
}

/* ---- repeated failovers ---- */

TEST(a_cluster_must_fail_over_three_times) {
    SCRIPT(describe_result,
           "db repeated-failover: B leads 2..12, K writes 2..12 => FAIL: in round 2, after the "
           "fault of B, no node took over within 46.0 s[...]\n"
           "db repeated-failover: B leads 2..12, C leads 13..23, K writes 2..23 => FAIL: in round "
           "3, after the fault of C, no node took over [...]\n"
           "db repeated-failover: B leads 2..12, C leads 13, K writes 2, B differs 13 => FAIL: in "
           "round 2, after the fault of B, the steady state did not return [...]\n"
           "db repeated-failover: operator, B leads 2..12, C leads 13..23, A leads 24, K writes 2 "
           "=> PASS; as part of the repair, the operator procedure `rejoin` ran on A, B and C\n");
    EXPECT_TEXT(entry->details, "[...]\nround 1 passed: B took over from A\n"
                                "round 2 passed: C took over from B\n"
                                "round 3 passed: A took over from C\n[...]");
}

TEST(the_first_holder_leads_again_and_suffers_the_fault_again) {
    SCRIPT(describe_result,
           "repeated-failover: lease 5, B works 5..14 => FAIL: in round 2, after the fault of B "
           "and C, no instance took over [...] > make an instance keep retrying [...]\n"
           "repeated-failover: lease 5, B works 5..14, A works 18, C works 32 => FAIL: A continued "
           "to work [...]; the row ended in round 3 of 3[...]\n"
           "repeated-failover: lease 5, B works 5..14, A works 18..27, C works 32 => FAIL: A did "
           "not work again [...]\n"
           "repeated-failover: lease 5, B works 5..14, A works 18..27, C works 32, A succeeds 5 "
           "=> PASS\n");
    EXPECT_TEXT(row.script, "[...] isolate leader\n[...] isolate B C\n[...] isolate leader\n[...]");

    /* The standbys have waited for a long time before the first failover. */
    assert_int_equal(row.fault_us, READY_US + SURVEY_SOAK_US);
}

/* ---- expected failures ---- */

TEST(only_the_listed_kinds_of_failure_are_accepted) {
    SCRIPT(describe_verdict,
           "db kill [no-failover]: A leads 47, K writes 47 => XFAIL: no-failover, as expected\n"
           "db kill [lost-writes]: A leads 47, K writes 47 => FAIL: no node took over [...]; "
           "no-failover was not expected\n"
           "db kill []: A leads 47, K writes 47 => FAIL: [...]\n"
           "db kill [no-failover]: B leads 2, K writes 2 => XPASS: no expected failure occurred\n"
           "db kill []: B leads 2, K writes 2 => PASS\n");
}

TEST(a_limit_applies_to_failing_and_passing_rows_and_gives_both_values) {
    SCRIPT(
        describe_verdict,
        "db kill [downtime<=5s failover<=5s]: B leads 4, K writes 4 => PASS\n"
        "db kill [downtime<=3s]: B leads 4, K writes 4 => FAIL: downtime 4.[...] s, expected at "
        "most 3.0 s\n"
        "db kill [downtime<=3.99s]: B leads 4, K writes 4 => FAIL: downtime just over 4.0 s[...]\n"
        "db kill [failover<=3s]: B leads 4, K writes 4 => FAIL: failover [...]\n"
        "db kill [lost-writes<=1]: loses, B leads 4, K writes 4 => XFAIL: lost-writes 1, "
        "expected at most 1\n"
        "db kill [lost-writes<=0]: loses, B leads 4, K writes 4 => FAIL: lost-writes 1, "
        "expected at most 0\n"
        "db kill [lost-writes<=0]: B leads 4, K writes 4 => PASS\n"
        "partition [split-brain<=1m]: lease 5, A works 0..9, B works 5, A succeeds 5 => XFAIL: "
        "split-brain [...]\n"
        "partition [split-brain<=1s]: lease 5, A works 0..9, B works 5, A succeeds 5 => FAIL: "
        "split-brain [...] s, expected at most 1.0 s\n");
}

TEST(a_line_replaces_max_downtime_only_for_what_it_names) {
    SCRIPT(describe_verdict,
           "db kill [lost-writes]: max-downtime 3, B leads 4, K writes 4 => FAIL: an outage [...]\n"
           "db kill [downtime<=5s]: max-downtime 3, B leads 4, K writes 4 => PASS\n"
           "db kill [downtime]: max-downtime 3, B leads 4, K writes 4 => PASS\n"
           "db kill [no-failover]: max-downtime 3, B leads 4, K writes 4 => FAIL: downtime [...], "
           "expected at most 3.0 s\n"
           "db kill [no-failover downtime<=5s]: max-downtime 3, A leads 47, K writes 47 => XFAIL: "
           "[...]\n");
}

TEST(an_accepted_failure_does_not_hide_a_later_one) {
    SCRIPT(
        describe_verdict,
        "db kill [no-failover]: => FAIL: the steady state did not return [...]; no-recovery was "
        "not expected[...]\n"
        "partition [split-brain]: lease 5, A works 0..9, B works 5 => FAIL: A did not work "
        "again [...]; no-standby was not expected\n"
        "repeated-failover [split-brain]: lease 5, A works 0..7, B works 5..14 => FAIL: in round "
        "2, [...]\n"
        "db repeated-failover [no-failover]: A leads 47..57, K writes 47..57 => FAIL: in round "
        "2, after the fault of A, the steady state did not return [...]\n");
    EXPECT_TEXT(entry->details, "[...]\nround 1 xfailed\n[...]");
}

TEST(a_row_goes_on_without_a_member_whose_failure_is_accepted) {
    SCRIPT(
        describe_verdict,
        "db kill [unhealthy-member]: B leads 2, K writes 2, A differs => XFAIL: [...]\n"
        "db kill [unhealthy-member]: unread, B leads 2, K writes 2, A differs => INCONCLUSIVE: "
        "[...]\n"
        "db kill [no-failover no-recovery]: unread => XFAIL: [...]\n"
        "kill [unhealthy-member]: lease 5, B works 5, A loops 9 => FAIL: [...]no-standby was not "
        "expected\n");
}

TEST(a_limit_covers_the_last_step) {
    SCRIPT(describe_verdict,
           "reset [split-brain<=1s]: lease 5, A works, B succeeds 5, B assumes 0, C succeeds "
           "5 => FAIL: split-brain [...], "
           "expected at most 1.0 s\n");
}

TEST(an_inconclusive_row_is_never_accepted) {
    SCRIPT(describe_verdict,
           "db kill [no-failover]: assumed, A leads 47, K writes 47 => INCONCLUSIVE: [...]\n"
           "db kill [update]: assumed, A leads 47, K writes 47 => INCONCLUSIVE: [...]\n"
           "db kill [downtime<=3s]: busy 0.5, B leads 4, K writes 4 => INCONCLUSIVE: downtime [...]"
           ", but CPU contention may be the cause\n"
           "db kill [no-failover no-recovery unhealthy-member]: B differs -9 => FAIL: [...]\n"
           "db kill [update]: B differs -9 => FAIL: [...]\n");
}

TEST(an_update_finds_every_failure_of_a_row) {
    SCRIPT(describe_verdict,
           "partition [update]: lease 5, A works 0..9, B works 5 => XFAIL: no-standby, as "
           "expected; split-brain [...]\n"
           "db kill [update]: max-downtime 3, B leads 4, K writes 4 => PASS\n");
}

/* ---- the standbys' restart ---- */

TEST(each_standby_is_restarted_and_one_must_take_over) {
    SCRIPT(
        describe_result,
        "standby-restart: A works 0, A assumes 0, C works 9 => FAIL: A continued to work [...]\n"
        "standby-restart: lease 5, A works 0 => FAIL: no instance took over [...] last step[...]\n"
        "standby-restart: A works 0, B lingers 0, C succeeds 5 => PASS; the shutdown of [...]\n"
        "standby-restart: A works 0, C succeeds 5 => PASS\n");
    EXPECT_TEXT(row.script, "[...] shutdown B\n[...] shutdown C\n[...] crash leader\n[...]");
}

/* ---- the row without a fault ---- */

TEST(the_row_without_a_fault_only_waits_a_minute) {
    SCRIPT(describe_result,
           "no-fault: A works 0, A assumes 0, B works 50 => FAIL: split brain of A and B[...]\n"
           "no-fault: lease 5, A works 0..30 => FAIL: no steady state was reached [...]\n");
    SCRIPT(cells, "no-fault: A works 0 => - | 0 | 0 | PASS\n");
    assert_int_equal(now_us, READY_US + SURVEY_SOAK_US);
    assert_int_equal(system_state(&monitor.state)->work.last_fault_us, 0);
}

TEST(a_lock_that_moves_without_a_fault_is_reported) {
    SCRIPT(describe_result,
           "no-fault: A works 0..8, A assumes 0, B assumes 0, C assumes 0, B works 6..14, C works "
           "12..20, A works 18 => FAIL: [...]; "
           "the lock moved every 6.0 s without any fault\n"
           "no-fault: A works 0..5, B works 6..11, C works 12..39, A works 40 "
           "=> PASS; the lock moved 3 times without any fault\n"
           "no-fault: lease 5, A works 0..5, B works 6..11, C works 12..17, A works 18..23 => "
           "FAIL: [...]; the lock moved every 6.0 s without any fault\n");
}

/* ---- scheduled jobs ---- */

TEST(short_jobs_without_a_lock_fail_before_their_overlaps_add_up) {
    SCRIPT(describe_result,
           "no-fault: claims, A ticks 0, B ticks 0 => FAIL: split brain of A and B\n");
}

TEST(a_job_that_is_dropped_at_a_shutdown_gets_advice) {
    SCRIPT(describe_result,
           "shutdown: claims, every 2, B works 1 => FAIL: [...] no node finished it[...] > "
           "on SIGTERM, finish the running job or hand it back\n");
}

TEST(a_scheduled_service_is_observed_for_whole_periods) {
    SCRIPT(lengths, "crash: every 60, B works 100, A succeeds 0 => 240 120 120\n"
                    "partition: every 2, B works 3, A succeeds 0 => 60 [...]\n");
}

TEST(a_skipped_job_is_counted_and_checked_before_the_last_step) {
    SCRIPT(describe_result,
           "crash: every 2, B works 5, A succeeds 0    => PASS\n"
           "reset: every 2, A works 0, A skips 63..65, C succeeds 0 => FAIL: [...] skipped "
           "[...]\n"
           "shutdown: every 2, B works 5, A succeeds 0 => FAIL: [...] skipped [...]\n");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]repeated jobs  skipped jobs[...]  0             2  [...]");
}

/* ---- the whole survey ---- */

/* Prints the faults of a service whose store has the given number of nodes. */
static void faults(const char *line, struct text *out) {
    begin_survey((uint8_t)atoi(line));
    for (int i = 0; survey_fault_at(i) != NULL; i++) {
        if (survey_fault_find(survey_fault_at(i)->name, &header) == survey_fault_at(i))
            text_appendf(out, "%s%s", out->length > 0 ? " " : "", survey_fault_at(i)->name);
    }
}

TEST(the_faults_depend_on_the_store) {
    SCRIPT(faults, "1 => no-fault partition reset pause kill repeated-failover store-kill "
                   "store-pause store-refusal "
                   "store-wipe store-restart "
                   "standby-partition standby-restart crash shutdown clock-forward clock-back\n"
                   "3 => [...] store-wipe store-partition store-failover store-switchover "
                   "store-restart [...]\n");
}

static const char *printed_rows(enum results_format format) {
    begin_survey(1);
    run_row("kill: B works 5, A succeeds 5");
    run_row("reset: A works 0..8, A assumes 0, B works 5, A succeeds 5");
    run_row("partition: A works 0, A assumes 0, B works 5");
    return printed(format, FOR_TERMINAL);
}

TEST(the_text_has_each_piece_of_advice_once) {
    EXPECT_TEXT(printed_rows(RESULTS_TEXT),
                "It, 3 nodes\n"
                "  fault      failover  downtime  split brain  verdict\n"
                "  kill          5.0 s     5.0 s            0  PASS\n[...]"
                "FAIL  reset: A continued to work for 3.0 s after B began to work\n[...]"
                "FAIL  partition: A continued to work for 20.9 s after B began to work\n"
                "      advice: check the lock before each batch, and stop working when that fails\n"
                "[...]- A lease of 10s was assumed. Specify yours with --lease.\n"
                "FAIL  survey: 2 of 3 rows failed: reset, partition\n");
}

TEST(json_and_junit_have_the_verdict_and_the_advice) {
    EXPECT_TEXT(printed_rows(RESULTS_JSON),
                "[...]\"name\":\"partition\",[...]\"exit\":1,[...]\"last_step_us\":null,[...]"
                "\"advice\":[\"check the lock[...]");
    EXPECT_TEXT(
        printed_rows(RESULTS_JUNIT),
        "[...]failures=\"2\"[...]<failure message=\"A continued to work[...]check the lock[...]");
}

TEST(a_row_that_is_skipped_because_of_mmap_says_so) {
    run_alone("db hung-disk: A maps 1, A leads 0, K writes 0");
    EXPECT_TEXT(results.notes,
                "[...]hung-disk was skipped: the server can write through mmap[...]");
}
