/* Tests the table and conclusion of `survey` without a cluster, using a recorded Redis run and rows
 * with given metrics. */
#include <stdio.h>
#include <stdlib.h>

#include "harness/survey/survey_faults.h"
#include "runtime/session/trace_source.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

#include "unit/survey_fixture.h"
#include "unit/test.h"

/* Modifications that record() applies to the run. */
enum change { UNCHANGED = 0, NO_WRITES_OF_B = 1, BUSY = 2, NO_VIOLATION = 4 };

static void follow(const struct event *event, unsigned changes) {
    const bool is_of_b = system_event_kind(event) == SYSTEM_EVENT_ACKNOWLEDGED && event->node == 1;
    if (((changes & NO_WRITES_OF_B) != 0 && is_of_b) ||
        ((changes & NO_VIOLATION) != 0 && event->kind == EVENT_VIOLATION))
        return;

    monitor_replay_event(&monitor, event);
}

/* Starts a survey whose first row is a recorded Redis partition, up to until_us.  The partition
 * lasts from 5.6 s to 14.6 s, and the writes are read back at 28.2 s. */
static struct entry *record(int64_t until_us, unsigned changes) {
    static struct trace_source source;
    struct err_info info;
    enum err err = trace_source_open(&source, "tests/data/systems/redis.jsonl", &info);
    assert_int_equal(err, ERR_NONE);

    struct system_setup *setup = system_setup(&source.header);
    text_copy(setup->advice[ADVICE_LOST_WRITES], ADAPTER_ADVICE_BYTES,
              "see `min-replicas-to-write`");
    text_copy(setup->advice[ADVICE_LOST_ON_RESTART], ADAPTER_ADVICE_BYTES, "see `appendonly`");
    monitor_init(&monitor, &source.header, NULL);
    survey_row_init(
        &row, (struct survey_plan){ .fault = survey_fault_find("partition", &source.header) });
    row.fault_us = 5600 * US_PER_MS;
    row.repair_us = 14600 * US_PER_MS;

    struct event event, busy = { .kind = EVENT_BUSY, .node = NODE_NONE };
    while (trace_source_next(&source, &event, &err, &info) == ENGINE_EVENT &&
           event.t_us <= until_us) {
        follow(&event, changes);
        if ((changes & BUSY) != 0 && event.t_us > busy.t_us + US_PER_S) {
            busy.span_from_us = busy.t_us;
            busy.t_us = event.t_us;
            busy.cpu_wait_us = (busy.t_us - busy.span_from_us) / 2;
            monitor_replay_event(&monitor, &busy);
        }
    }

    trace_source_close(&source);
    begin_results();
    return add_entry("partition");
}

TEST(rows_that_fail_alike_share_one_explanation) {
    record(TIME_NEVER, UNCHANGED);
    add_entry("unplug");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "It, 3 nodes\n"
                "  fault      failover  downtime  split brain  lost writes  verdict\n"
                "  partition     2.5 s     3.3 s       16.3 s    197 (9 s)  FAIL\n"
                "  unplug        2.5 s     3.3 s       16.3 s    197 (9 s)  FAIL\n"
                "  (T): Duration of the fault. A longer fault can lose more: --set fault-time.\n"
                "FAIL  partition: 197 of [...] acknowledged writes lost\n"
                "      advice: see `min-replicas-to-write`\n"
                "      likewise: unplug\n"
                "FAIL  survey: 2 of 2 rows failed: partition, unplug\n");
    assert_int_equal(printed_exit, EXIT_VIOLATED);
}

TEST(a_row_with_other_advice_or_another_failed_phase_has_its_own_explanation) {
    record(TIME_NEVER, UNCHANGED);
    row.phase[PHASE_RECOVERY] =
        (struct phase_evidence){ .result = PHASE_FAILED, .problem = PROBLEM_UNHEALTHY };
    add_entry("pause");
    row.phase[PHASE_RECOVERY] = (struct phase_evidence){};
    text_copy(system_setup(&monitor.header)->advice[ADVICE_LOST_WRITES], ADAPTER_ADVICE_BYTES,
              "use WAIT");
    add_entry("unplug");

    const char *text = printed(RESULTS_TEXT, FOR_TERMINAL);
    EXPECT_TEXT(text, "[...]FAIL  partition: [...]FAIL  pause: [...]did not return[...]"
                      "FAIL  unplug: [...]advice: use WAIT\nFAIL  survey[...]");
    assert_null(strstr(text, "likewise"));
}

TEST(a_busy_machine_is_reported_in_one_line_and_exempts_no_lost_write) {
    record(TIME_NEVER, BUSY);
    add_entry("unplug");
    const char *text = printed(RESULTS_TEXT, FOR_TERMINAL);
    EXPECT_TEXT(text, "[...]2.5 s*    3.3 s*      16.3 s*    197 (9 s)  FAIL\n[...]was busy[...]");
    assert_null(strstr(strstr(text, "busy") + 1, "busy"));
}

TEST(writes_that_were_not_read_back_are_not_called_safe) {
    record(20 * US_PER_S, NO_VIOLATION);
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]INCONCLUSIVE partition: [...]read[...]"
                "INCONCLUSIVE survey: 1 of 1 row remained inconclusive: partition\n");
}

TEST(json_has_the_summary) {
    record(TIME_NEVER, UNCHANGED);
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"runs\":[{\"name\":\"partition\",[...]"
                "\"summary\":{\"failover_us\":2497436,\"downtime_us\":3300381,"
                "\"split_brain_us\":16308786,\"lost_writes\":197,\"repeated_writes\":0,"
                "\"machine_busy\":false},[...]");
}

TEST(two_leader_claims_without_two_writers_get_a_note) {
    EXPECT_TEXT(record(TIME_NEVER, NO_WRITES_OF_B)->details,
                "[...]two nodes claimed to lead for 17.3 s[...]");
}

/* Adds comma-separated runs of the form "FAULT DOWNTIME SPLIT-BRAIN LOST OUTCOME", with times in
 * seconds.  OUTCOME is pass, skip, open (inconclusive), or the cause of a failure: lost or
 * split. */
static void add_runs(const char *line) {
    char name[24], down[8], split[8], lost[8], outcome[8];
    begin_results();
    results.totals[SURVEY_COLUMNS] = (1 << SUMMARY_METRIC_COUNT) - 1;
    results.totals[SURVEY_NAME_WIDTH] = 12;

    for (int length;
         sscanf(line, "%23s %7s %7s %7s %7[a-z]%n", name, down, split, lost, outcome, &length) == 5;
         line += length + (line[length] == ',')) {
        struct entry *entry = results_add(&results, name, name);
        entry->order.position = results.count;
        entry->is_measured = true;
        entry->is_skipped = text_equal(outcome, "skip");
        entry->reason = "no leader came";
        entry->summary.failover_us = US_PER_S;
        entry->summary.downtime_us = atoi(down) * US_PER_S;
        entry->summary.is_ongoing[SUMMARY_DOWNTIME] = strchr(down, '+') != NULL;
        entry->summary.is_lower_bound = strchr(down, '>') != NULL;
        entry->metrics[SURVEY_OUTAGE_US] = entry->summary.downtime_us;
        entry->summary.split_brain_us = atoi(split) * US_PER_S;
        entry->summary.lost_writes = atoi(lost);
        entry->metrics[SURVEY_LAST_STEP_US] = entry->metrics[SURVEY_FINGERPRINT] =
            SUMMARY_UNMEASURED;
        entry->exit_code = text_equal(outcome, "open") ? EXIT_INCONCLUSIVE : EXIT_PASS;

        if (text_equal(outcome, "lost") || text_equal(outcome, "split")) {
            entry->exit_code = EXIT_VIOLATED;
            entry->metrics[SURVEY_FINGERPRINT] = (unsigned char)outcome[0];
            entry->reason = outcome[0] == 'l' ? "writes lost" : "split brain";
            entry->advice = outcome[0] == 'l' ? "replicate\nflush\n" : "fence\n";
        }
    }
}

static void conclude(const char *line, struct text *out) {
    add_runs(line);
    results_conclude(&results, 0);
    text_appendf(out, "%d %s", results.exit_code, results.reason);
}

TEST(the_conclusion_names_the_rows_that_did_not_pass_or_else_the_longest_outage) {
    SCRIPT(conclude,
           "kill 0 0 0 pass, hung-disk 9 0 0 skip => 0 1 row passed; no downtime was seen\n"
           "kill 3 0 0 pass, unplug 5 0 0 pass => 0 2 rows passed; the longest outage was 5.0 s\n"
           "kill-all 9> 0 0 pass => 0 1 row passed; the longest outage was at least 9.0 s\n"
           "kill-all 9> 0 0 pass, kill 0 0 0 pass => "
           "0 2 rows passed; where a failover was possible, no downtime was seen\n"
           "kill 3 0 0 pass, pause 1 0 0 open => 3 1 of 2 rows remained inconclusive: pause\n"
           "kill 9 0 0 open, pause 9 9 0 split, wipe 5 0 7 lost, reset 0 0 0 skip => "
           "1 2 of 3 rows failed: pause, wipe; 1 remained inconclusive: kill\n");
}

TEST(every_row_that_did_not_pass_is_explained_before_the_setup) {
    add_runs("pause 1 2 0 split, kill 1 0 0 open, crash 1 1 0 split, wipe 1 0 1 lost, "
             "reset 1 0 0 open, unplug 1 0 0 open");
    results.entries[0]->setup = "Differs: a=1 on A\n";
    results.entries[1]->setup = "Differs: a=1 on B\n";
    results.entries[5]->reason = "another reason";
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]INCONCLUSIVE\n"
                "FAIL  pause: split brain\n      advice: fence\n      likewise: crash\n"
                "INCONCLUSIVE kill: no leader came\n      likewise: reset\n"
                "FAIL  wipe: writes lost\n      advice: replicate\n"
                "INCONCLUSIVE unplug: another reason\n"
                "- Differs: a=1 on A\nFAIL  survey: [...]");
}

/* Prints `count` rows that fail in different ways, with four quotes each. */
static const char *printed_with_quotes(size_t count, enum audience audience) {
    add_runs("a 1 0 1 lost, b 1 0 1 lost, c 1 0 1 lost, d 1 0 1 lost, e 1 0 1 lost, f 1 0 1 lost");
    for (size_t i = 0; i < results.count; i++) {
        results.entries[i]->metrics[SURVEY_FINGERPRINT] = (int64_t)(i < count ? i : 0);
        results.entries[i]->log_excerpts = "q1\nq2\nq3\nq4\n";
        results.entries[i]->log_advice = "\nin general\n\n\n";
    }
    results.entries[5]->advice = "";

    return printed(RESULTS_TEXT, audience);
}

TEST(many_explanations_have_fewer_quotes_and_verbose_output_has_everything) {
    EXPECT_TEXT(printed_with_quotes(1, FOR_TERMINAL),
                "[...]a: writes lost\n      q1\n      q2\n      q3\n      advice: replicate\n"
                "      likewise: b, c, d, e, f\nFAIL  survey[...]");
    EXPECT_TEXT(printed_with_quotes(4, FOR_TERMINAL),
                "[...]b: writes lost\n      q1\n      advice: replicate\nFAIL  c[...]");
    EXPECT_TEXT(printed_with_quotes(6, FOR_TERMINAL),
                "[...]e: writes lost\n      advice: replicate\n"
                "FAIL  f: writes lost\n      q1\nFAIL  survey[...]");
    EXPECT_TEXT(printed_with_quotes(1, FOR_VERBOSE),
                "[...]e: writes lost\n      q1\n      q2\n        in general\n      q3\n      q4\n"
                "      advice: replicate\n      advice: flush\n[...]");
}

TEST(repeated_runs_give_the_median_and_the_worst_and_one_failure_fails_them) {
    add_runs("kill 5 0 0 pass, kill 1+ 0 4 lost, kill 9 0 0 pass");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...] 9.0 s [...] 0  FAIL\n    worst of 3 [...] 1.0 s+ [...] 4\n[...]"
                "FAIL  kill (1 of 3 runs): writes lost\n[...]");
}

TEST(a_row_with_missing_runs_is_printed_at_the_end) {
    add_runs("kill 5 0 0 pass, pause 1 0 0 pass, pause 2 0 0 pass");
    results.totals[SURVEY_REPEATS] = 2;
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]verdict\n  pause [...]\n    worst of 2 [...]\n  kill [...]");
}

TEST(only_verbose_output_has_notes_on_rows_that_pass) {
    for (enum audience audience = FOR_TERMINAL; audience <= FOR_VERBOSE; audience++) {
        add_runs("kill 5 0 0 pass, hung-disk 0 0 0 skip");
        results.entries[0]->notes = "3 stale reads\n";
        EXPECT_TEXT(
            printed(RESULTS_TEXT, audience),
            audience == FOR_VERBOSE
                ? "[...]- kill: 3 stale reads.\n[...]"
                : "[...]SKIP\n  SKIP: The fault had no effect, or could be evaded.\nPASS[...]");
    }
}

TEST(a_sum_of_outages_is_called_a_sum) {
    add_runs("kill 5 0 0 pass");
    assert_null(strstr(printed(RESULTS_TEXT, FOR_TERMINAL), "sum"));

    add_runs("repeated-failover 6 0 0 pass, kill 3 0 0 pass");
    results.entries[0]->metrics[SURVEY_OUTAGE_US] = 2 * US_PER_S;
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]downtime: The sum[...]the longest outage was 3.0 s\n");
}

TEST(the_table_of_a_store_has_only_rows_that_affected_it) {
    for (int lost = 0; lost <= 1; lost++) {
        add_runs("kill 5 0 0 pass, store-kill 1 0 0 pass");
        results.entries[0]->has_store_summary = results.entries[1]->has_store_summary = true;
        results.entries[1]->store_summary.lost_writes = lost;
        EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                    lost > 0 ? "[...]the store itself [...] lost writes\n  store-kill [...]"
                             : "[...]PASS\nPASS  survey[...]");
    }
}

/* The line is "SETTING=VALUE ADVICE". */
static void advise(const char *line, struct text *out) {
    struct server_settings settings = {};
    const int length = (int)strcspn(line, " ");
    text_format(settings.lines[SOURCE_REPORTED], sizeof settings.lines[0], "A\tb=1\nA\t%.*s\n",
                length, line);
    server_settings_filter_advice(&settings, line + length + 1, out);
}

TEST(a_setting_that_is_in_force_is_not_recommended) {
    SCRIPT(advise, "a=0 set a [a=0|off]; retry => set a; retry\n"
                   "a=10 set a [a=0|off]; retry => retry\n"
                   "a=on retry; set a [a!=on] => retry\n"
                   "aa=on set a [a!=on]; unknown [a=] => set a; unknown\n"
                   "a=1 one [a=1] [b=1]; two [a=0] [b=1]; three [a=1] [b=0] => one\n"
                   "a=1 see [mysqld]; see x[a=0]; [=] => see [mysqld]; see x[a=0]; [=]\n");
}
