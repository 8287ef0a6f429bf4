/* The table of `survey` and its conclusion, without a cluster: from a recorded run of Redis, and
 * from rows whose numbers are given. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_print.h"
#include "bench/survey/survey_shard.h"
#include "bench/survey/survey_words.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/trace/event.h"
#include "core/trace/summary.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

#include "unit/test.h"

static struct survey survey;
static struct monitor monitor;
static bool hides_writes_of_b; /* from record() */
static bool hides_impact;      /* record() counts no dropped packets */
static int64_t settled_us;     /* when record() first found the cluster settled */
static bool is_busy;           /* record() has the run wait for a core half of the time */

static struct survey_row *add_row(const char *name) {
    for (int i = 0; i < SURVEY_FAULT_COUNT; i++) {
        if (text_equal(survey_faults[i].name, name))
            return survey_add_row(&survey, &survey_faults[i]);
    }

    fail_msg("there is no fault %s", name);
    return NULL;
}

/* Begins a survey whose first row is a recorded partition of Redis, up to until_us.  The partition
 * lasts from 5.6 s to 14.6 s, and the writes are read back at 28.2 s. */
static struct survey_row *record(int64_t until_us) {
    static struct trace_source source;
    static struct event event;
    struct err_info info;
    enum err err = trace_source_open(&source, "tests/tools/pictures/redis.jsonl", &info);
    assert_int_equal(err, ERR_NONE);

    memset(&survey, 0, sizeof survey);
    survey.header = source.header;
    survey.fault_us = 9 * US_PER_S;
    struct survey_row *row = add_row("partition");
    struct event busy = { .kind = EVENT_BUSY, .node = NODE_NONE };
    settled_us = TIME_NEVER;
    monitor_init(&monitor, &source.header, NULL);
    while (trace_source_next(&source, &event, &err, &info) == ENGINE_EVENT &&
           event.t_us <= until_us) {
        if (hides_writes_of_b && system_event_kind(&event) == SYSTEM_EVENT_ACKNOWLEDGED &&
            event.node == 1)
            continue;

        monitor_replay(&monitor, &event);
        survey_row_event(row, &monitor, &event);
        if (row->phase == SURVEY_AFTER && survey_row_has_settled(row, &monitor, event.t_us))
            settled_us = time_min(settled_us, event.t_us);
        if (event.kind == EVENT_DROP && !hides_impact) {
            struct event impact;
            system_event_make(&impact, event.t_us, SYSTEM_EVENT_IMPACT, 0);
            system_event(&impact)->impact = IMPACT_PACKETS_DROPPED;
            system_event(&impact)->impact_count = 10;
            survey_row_event(row, &monitor, &impact);
        }
        if (is_busy && event.t_us > busy.t_us + US_PER_S) {
            busy.span_from_us = busy.t_us;
            busy.t_us = event.t_us;
            busy.core_wait_us = (busy.t_us - busy.span_from_us) / 2;
            monitor_replay(&monitor, &busy);
        }
    }

    trace_source_close(&source);
    survey_row_end(row, &monitor, monitor.state.now_us);
    return row;
}

/* Each row is its own only run. */
static void make_lines(void) {
    for (struct survey_row *row = survey.row; row < survey.row + survey.row_count; row++)
        survey_line_make(&row->line, &survey, row, 1);
}

/* Returns the whole output, which is valid until the next call. */
static const char *printed_lines(enum survey_format format, bool verbose) {
    static char output[32000];
    struct survey_printer printer = { .out = fmemopen(output, sizeof output, "w"),
                                      .format = format,
                                      .verbose = verbose };
    survey_print_begin(&printer, &survey);
    for (int i = 0; i < survey.row_count; i++)
        survey_print_row(&printer, &survey.row[i]);
    survey_print_end(&printer, &survey);

    assert_int_equal(fclose(printer.out), 0);
    return output;
}

static const char *printed(enum survey_format format, bool verbose) {
    make_lines();
    return printed_lines(format, verbose);
}

TEST(the_table_has_the_four_numbers_a_legend_and_a_conclusion) {
    const struct survey_row *row = record(TIME_NEVER);
    EXPECT_TEXT(printed(SURVEY_TEXT, false),
                "redis: Redis 7.0.15, short timeouts\n"
                "Measured on 1970-01-01. Each fault lasts 9.0 s, on a fresh cluster of 3 nodes.\n"
                "\n"
                "fault               failover time       downtime    split brain    lost writes\n"
                "partition                   2.5 s          3.3 s         16.3 s            197\n"
                "    80 packets dropped. The old leader A was back as a follower 10.8 s after the\n"
                "    repair.\n"
                "\n"
                "Legend (`ringleader help results` defines the four numbers):\n"
                "  partition          The leader is partitioned from all other nodes.\n"
                "  failover time      The time from the fault until a new leader took over.\n"
                "  downtime           The total time in which no write succeeded.\n"
                "  split brain        The total time in which two leaders acknowledged writes.\n"
                "  lost writes        Acknowledged writes that a later read did not find.\n"
                "\n"
                "Conclusion: `partition` lost 197 acknowledged writes, and caused 16.3 s of split\n"
                "brain and 3.3 s of downtime. With --strict, the survey would fail because of\n"
                "`partition`.\n");

    assert_int_equal(survey_row_exit(&survey, row), EXIT_HOLDS);
    survey.strict = true;
    assert_int_equal(survey_row_exit(&survey, row), EXIT_VIOLATED);
}

TEST(a_busy_machine_marks_the_times_of_a_row_but_excuses_no_lost_write) {
    is_busy = true;
    struct survey_row *row = record(TIME_NEVER);
    is_busy = false;
    EXPECT_TEXT(printed(SURVEY_TEXT, false),
                "[...]2.5 s*         3.3 s*        16.3 s*            197\n[...]"
                "    The machine was busy: the run waited up to [...]"
                "  *                  The machine was busy, which can have changed this time.[...]"
                "The machine was busy during `partition`[...]");
    EXPECT_TEXT(printed(SURVEY_JSON, false), "[...]\"machine_busy\":true[...]");

    survey.strict = true;
    assert_int_equal(survey_row_exit(&survey, row), EXIT_VIOLATED);

    row->violated = false;
    row->is_in_doubt = true;
    assert_int_equal(survey_row_exit(&survey, row), EXIT_INCONCLUSIVE);
}

TEST(the_downtimes_of_the_two_phases_add_up_to_that_in_the_table) {
    struct survey_row *row = record(TIME_NEVER);
    row->summary.downtime_us = 5980 * US_PER_MS;
    row->during = (struct survey_detail){ .no_writes_us = 2210 * US_PER_MS };
    row->after = (struct survey_detail){ .no_writes_us = 3740 * US_PER_MS };
    EXPECT_TEXT(printed(SURVEY_TEXT, true),
                "[...] 6.0 s [...]\n"
                "    During the fault, no write succeeded for 2.3 s.\n"
                "    After the repair, no write succeeded for 3.7 s.\n[...]");
}

TEST(two_claims_to_lead_are_told_from_a_split_brain) {
    record(TIME_NEVER);
    survey.row[0].after =
        (struct survey_detail){ .two_leaders_us = 213 * US_PER_MS, .two_writers_us = TIME_NEVER };
    EXPECT_TEXT(printed(SURVEY_TEXT, true),
                "[...]After the repair, two nodes claimed to lead for 213 ms, but were not[...]");
}

TEST(a_case_of_junit_that_passes_with_lost_writes_mentions_strict) {
    record(TIME_NEVER);
    EXPECT_TEXT(printed(SURVEY_JUNIT, false), "[...]with --strict, this test case fails.[...]");
}

TEST(verbose_tells_the_time_of_the_fault_from_the_time_after_it) {
    record(TIME_NEVER);
    EXPECT_TEXT(printed(SURVEY_TEXT, true),
                "[...] after the\n    repair.\n"
                "    During the fault, no write succeeded for 3.3 s, two nodes claimed to lead\n"
                "    for 6.5 s, and two leaders acknowledged writes for 5.7 s.\n"
                "    After the repair, two nodes claimed to lead for 10.8 s, and two leaders\n"
                "    acknowledged writes for 10.6 s.\n"
                "    At the end, the new leader B led (197 of 704 acknowledged writes lost).\n"
                "\n"
                "Legend[...]");
}

TEST(writes_that_were_not_read_back_are_not_called_safe) {
    const struct survey_row *row = record(20 * US_PER_S);
    assert_int_equal(survey_row_exit(&survey, row), EXIT_INCONCLUSIVE);
    EXPECT_TEXT(printed(SURVEY_TEXT, false),
                "[...] -\n"
                "    80 packets dropped. The old leader A ended with that role, beside a rival.\n"
                "    Note: no client could read the writes back [...]\n"
                "  -                  This could not be measured.\n"
                "  +                  It was still going on when the run ended.\n"
                "\n"
                "Conclusion: lost writes could not be counted;[...]may be longer.\n");
    EXPECT_TEXT(printed(SURVEY_JUNIT, false),
                "[...]errors=\"1\"[...]<error message=\"no client could read[...]");
}

TEST(a_run_that_ends_within_its_fault_has_no_numbers) {
    record(10 * US_PER_S);
    add_row("pause");
    EXPECT_TEXT(
        printed(SURVEY_TEXT, true),
        "[...]partition                       -              -              -              -\n"
        "    Not measured: the run ended before the fault was over.\n"
        "\n"
        "Legend[...]\n"
        "Conclusion: nothing was measured.[...]");
    EXPECT_TEXT(printed(SURVEY_JSON, false),
                "[...]\"faults\":[],\"not_measured\":[\"partition\",\"pause\"],[...]");
}

TEST(json_has_the_summary_beside_its_earlier_fields) {
    record(TIME_NEVER);
    EXPECT_TEXT(printed(SURVEY_JSON, false),
                "[...]\"faults\":[{\"fault\":\"partition\",\"name\":\"partition\","
                "\"summary\":{\"failover_us\":2497436,\"downtime_us\":3300381,"
                "\"split_brain_us\":16308786,\"lost_writes\":197,\"machine_busy\":false},"
                "\"clients\":{\"downtime_of\":\"all\",\"downtime_us\":{},\"stale_reads\":null},"
                "\"next_leader_us\":2497436,"
                "\"during\":{\"no_writes_us\":3300381,\"no_leader_us\":0,"
                "\"two_leaders_us\":6503968,\"two_writers_us\":5700324},\"after\":{[...]},"
                "\"leader\":\"next\",\"acknowledged\":704,\"lost\":197,\"read_back\":true,"
                "\"gave_up\":false,\"violated\":true,\"remark\":\"\","
                "\"touched\":true,\"impact\":{\"packets-dropped\":80},"
                "\"old_leader\":{\"node\":\"A\",\"fate\":\"back\",\"role\":\"follower\"},"
                "\"cells\":{\"failover time\":\"2.5 s\",[...],\"lost writes\":\"197\"}}],"
                "\"not_measured\":[],\"left_out\":{},\"interrupted\":false,"
                "\"conclusion\":\"Conclusion: `partition` lost 197 [...]\"}\n");
}

TEST(junit_agrees_with_the_exit_code) {
    record(TIME_NEVER);
    survey_row_fail(add_row("pause"), "A said <no>");
    add_row("kill-all");
    EXPECT_TEXT(printed(SURVEY_JUNIT, false),
                "[...]tests=\"3\" failures=\"0\" errors=\"1\" skipped=\"1\" time=\"28.2[...]"
                "name=\"partition\" time=\"28.2[...]<system-out>[...]197 lost writes\n"
                "[...]name=\"pause\"[...]<error message=\"A said &lt;no&gt;\">"
                "[...]name=\"kill-all\"[...]<skipped [...]");

    survey.strict = true;
    EXPECT_TEXT(printed(SURVEY_JUNIT, false),
                "[...]failures=\"1\"[...]<failure message=\"failover 2.5 s, downtime 3.3 s, "
                "split brain 16.3 s, 197 lost writes\"[...]");
}

TEST(a_fault_that_touched_nothing_does_not_count_as_passed) {
    hides_impact = true;
    struct survey_row *row = record(TIME_NEVER);
    hides_impact = false;
    survey.strict = true;
    assert_int_equal(survey_row_exit(&survey, row), EXIT_VIOLATED); /* harm counts in any case */

    row->violated = false;
    EXPECT_TEXT(printed(SURVEY_TEXT, false),
                "[...]0 packets dropped, so the fault touched nothing.[...]");
    EXPECT_TEXT(printed(SURVEY_JSON, false), "[...]\"touched\":false,\"impact\":{}[...]");
    EXPECT_TEXT(printed(SURVEY_JUNIT, false), "[...]skipped=\"1\"[...]");
    assert_int_equal(survey_row_exit(&survey, row), EXIT_HOLDS);

    row->is_asked_for = true;
    EXPECT_TEXT(printed(SURVEY_JUNIT, false), "[...]errors=\"1\"[...]");
    assert_int_equal(survey_row_exit(&survey, row), EXIT_INCONCLUSIVE);
}

TEST(the_rows_of_further_links_follow_the_first) {
    memset(&survey, 0, sizeof survey);
    survey.header.subject = &subject_system;
    add_row("kill");
    struct survey_row *first = add_row("link-cut");
    add_row("kill-all");
    add_row("switchover");
    survey_leave_out(&survey, "it has no action `resign`: try another");
    survey_add_links(&survey, first, 3);

    struct text conclusion = text_local(SURVEY_WORDS_BYTES);
    survey_conclude(&survey, &conclusion);
    EXPECT_TEXT(conclusion.data,
                "[...] before `kill`, `link-cut`, `link-cut-2`, `link-cut-3` and `kill-all`. "
                "`switchover` was left out: it has no action `resign`.");
    assert_int_equal(survey.row[3].link_index, 2);
}

TEST(two_claims_without_two_writers_get_a_note) {
    hides_writes_of_b = true;
    record(TIME_NEVER);
    hides_writes_of_b = false;
    EXPECT_TEXT(
        survey.row[0].remark,
        "two nodes claimed to lead for 17.3 s, but were not both seen to acknowledge writes");
}

TEST(no_line_is_wider_than_80_columns) {
    const struct survey_row measured = *record(TIME_NEVER);
    survey.row_count = 0;
    for (int i = 0; survey_faults[i].scope == FOR_SYSTEM; i++) {
        *survey_add_row(&survey, &survey_faults[i]) = measured;
        survey.row[i].fault = &survey_faults[i];
        text_copy(survey.row[i].name, sizeof survey.row[i].name, survey_faults[i].name);
    }

    const char *at = printed(SURVEY_TEXT, true);
    EXPECT_TEXT(at, "[...]link-cut[...]`clock-failover`.\n");
    for (; *at != '\0'; at += strcspn(at, "\n") + 1)
        assert_true(strcspn(at, "\n") <= 80);
}

/* Returns "-" as not measured, and a number multiplied by `unit`. */
static int64_t number_of(const char *word, int64_t unit) {
    return text_equal(word, "-") ? SUMMARY_UNMEASURED : atoi(word) * unit;
}

/* Rows are separated by commas.  Each is "FAULT DOWNTIME SPLIT-BRAIN LOST [violated|void]" with
 * times in seconds, "FAULT failed", or a fault that was not run. */
static void conclude(const char *line, struct text *out) {
    memset(&survey, 0, sizeof survey);
    survey.header.subject = &subject_system;
    for (; *line != '\0'; line += strspn(line, ",")) {
        char name[24], down[8], split[8], lost[8], violated[12];
        const int length = (int)strcspn(line, ",");
        const int words = sscanf(text_temp("%.*s", length, line), "%23s %7s %7s %7s %11s", name,
                                 down, split, lost, violated);
        struct survey_row *row = add_row(name);
        line += length;
        if (words == 2)
            survey_row_fail(row, "it did not start");
        if (words < 4)
            continue;

        row->status = SURVEY_MEASURED;
        row->violated = words == 5 && text_equal(violated, "violated");
        row->proof.impacts.count[row->fault->proof] = words == 4 || row->violated;
        row->summary = (struct summary){ .downtime_us = number_of(down, US_PER_S),
                                         .split_brain_us = number_of(split, US_PER_S),
                                         .lost_writes = number_of(lost, 1) };
    }

    make_lines();
    survey_conclude(&survey, out);
}

TEST(the_conclusion_claims_only_what_was_measured) {
    STORY(conclude,
          "kill 0 0 0, pause 0 0 0 => "
          "Conclusion: no fault lost an acknowledged write; no fault caused split"
          " brain; and no fault caused downtime.\n"

          "kill 3 0 0, partition 9 4 60 violated, pause 2 1 0, kill-all 5 0 7 violated => "
          "Conclusion: `partition` and `kill-all` lost acknowledged writes; "
          "`partition` and `pause` caused split brain; and `partition` caused the"
          " longest downtime, 9.0 s. With --strict, the survey would fail because"
          " of `partition` and `kill-all`.\n"

          /* --max-lost has allowed the loss, so --strict would not fail. */
          "kill 3 0 1 => "
          "Conclusion: `kill` lost 1 acknowledged write, and caused no split "
          "brain and 3.0 s of downtime.\n"

          /* Without clients. */
          "kill 3 0 -, partition 1 - - => "
          "Conclusion: lost writes could not be counted; `kill` caused no split "
          "brain; and `kill` caused the longest downtime, 3.0 s. Split brain "
          "could not be measured for `partition`.\n"

          "kill 3 - - => "
          "Conclusion: lost writes could not be counted; split brain could not be"
          " measured; and `kill` caused 3.0 s of downtime.\n"

          "kill 0 0 0, pause - - - => "
          "Conclusion: `kill` lost no acknowledged write; `kill` caused no split "
          "brain; and `kill` caused no downtime. Lost writes could not be "
          "measured for `pause`. Split brain could not be measured for `pause`. "
          "Downtime could not be measured for `pause`.\n"

          "kill 0 0 0, shutdown 0 0 0, pause failed, link-cut, kill-all => "
          "Conclusion: `kill` and `shutdown` lost no acknowledged write; `kill` "
          "and `shutdown` caused no split brain; and `kill` and `shutdown` caused"
          " no downtime. The run of `pause` ended early, without a result. The "
          "survey stopped before `link-cut` and `kill-all`.\n"

          "kill 0 0 0, hung-disk 0 0 0 void, pause 0 0 0 => "
          "Conclusion: no fault lost an acknowledged write; no fault caused split brain; and no "
          "fault caused downtime. The fault touched nothing in `hung-disk`, which does not count "
          "as passed.\n"

          "hung-disk 0 0 0 void => "
          "Conclusion: nothing was measured. The fault touched nothing in `hung-disk`, which does "
          "not count as passed.\n"

          "kill failed => "
          "Conclusion: nothing was measured. The run of `kill` ended early, "
          "without a result.\n");
}

TEST(a_row_does_not_end_while_the_old_master_still_writes_after_the_healing) {
    struct survey_row *row = record(TIME_NEVER);
    assert_true(settled_us == TIME_NEVER);

    /* It was demoted at 25.4 s. */
    assert_false(survey_row_has_settled(row, &monitor, 35 * US_PER_S));
    assert_true(survey_row_has_settled(row, &monitor, 36 * US_PER_S));

    /* A client that is not served, or was not a moment ago, is harm that goes on. */
    struct client_writes *client = &system_state(&monitor.state)->writes.client[0];
    *client = (struct client_writes){ .last_us = 5 * US_PER_S };
    assert_false(survey_row_has_settled(row, &monitor, 36 * US_PER_S));
    *client = (struct client_writes){ .last_us = 36 * US_PER_S, .unbroken_us = 30 * US_PER_S };
    assert_false(survey_row_has_settled(row, &monitor, 36 * US_PER_S));
}

/* ---- several runs ---- */

/* Each word is a run: its downtime in seconds, which may have a "+", or "-" for one that failed. */
static void repeat(const char *line, struct text *out) {
    static struct survey_row runs[5];
    struct survey_row *row = record(TIME_NEVER);
    for (; *line != '\0'; line += strcspn(line, " "), line += strspn(line, " ")) {
        struct survey_row *run = &runs[survey.repeats++];
        *run = *row;
        run->summary.downtime_us = atoi(line) * US_PER_S;
        run->summary.goes_on[SUMMARY_DOWNTIME] = line[1] == '+';
        run->violated = atoi(line) == 2;
        if (line[0] == '-')
            survey_row_fail(run, "it did not start");
    }

    survey.strict = true;
    survey_line_make(&row->line, &survey, runs, survey.repeats);
    text_addf(out, "%s, %s, exit %d", row->line.median[SUMMARY_DOWNTIME].data,
              row->line.worst[SUMMARY_DOWNTIME].data, survey_verdict(&survey));
}

TEST(repeated_runs_give_the_median_and_the_worst_and_one_failure_fails_them) {
    STORY(repeat, "5 1 9 3 4 => 4.0 s, 9.0 s, exit 0\n"
                  "1 3       => 1.0 s, 3.0 s, exit 0\n"
                  "5 1+ 9    => 9.0 s, 1.0 s+, exit 0\n"
                  "- - 3     => 3.0 s, 3.0 s, exit 3\n"
                  "7 2 - 1   => 2.0 s, 7.0 s, exit 1\n");
    EXPECT_TEXT(
        printed_lines(SURVEY_TEXT, false),
        "[...]partition                   2.5 s          2.0 s         16.3 s            197\n"
        "  worst of 3                2.5 s          7.0 s         16.3 s            197\n"
        "    1 of 3 runs failed. 1 of 4 runs had no result: it did not start.[...]"
        "Conclusion: at worst, [...]7.0 s[...]");
    EXPECT_TEXT(printed_lines(SURVEY_JSON, false),
                "[...]\"violated\":true[...]\"worst_cells\":{[...]\"7.0 s\"[...]\"runs\":[{[...]");
}

/* ---- shards ---- */

/* Makes a survey of `kill` and `partition`, or one of its two shards. */
static void record_shard(int shard) {
    static struct survey_row measured;
    measured = *record(TIME_NEVER);
    survey.row_count = 0;
    survey.repeats = 1;
    survey.shard = shard;
    survey.shards = shard > 0 ? 2 : 0;

    FOR_EACH (name, "kill", "partition") {
        measured.fault = survey_fault_find(name, &survey.header);
        text_copy(measured.name, sizeof measured.name, name);
        survey.is_chosen[measured.fault - survey_faults] = true;
        if (survey_shard_of(&survey, measured.fault) == shard)
            *add_row(name) = measured;
    }
}

/* The line has the digits of shards, and may go on with "OLD NEW", which is replaced in the last.
 */
static void merge(const char *line, struct text *out) {
    char shards[8], old[40] = "", new[40] = "";
    FILE *file = tmpfile();
    (void)sscanf(line, "%7s %39s %39s", shards, old, new);
    fputs("ringleader: 0 of 1 run done\n", file);
    for (const char *digit = shards; *digit != '\0'; digit++) {
        record_shard(*digit - '0');
        const char *json = printed(SURVEY_JSON, false), *at = strstr(json, old);
        if (digit[1] == '\0')
            fprintf(file, "%.*s%s%s", (int)(at - json), json, new, at + strlen(old));
        else
            fputs(json, file);
    }

    struct err_info info;
    rewind(file);
    dup2(fileno(file), STDIN_FILENO);
    memset(&survey, 0, sizeof survey);
    survey.header.subject = &subject_system;
    if (survey_shard_merge(&survey, &info) == ERR_NONE) {
        text_addf(out, "exit %d: ", survey_verdict(&survey));
        survey_conclude(&survey, out);
    } else {
        text_add(out, info.text);
    }
    fclose(file);
}

TEST(merged_shards_print_what_one_survey_would_in_every_format) {
    for (enum survey_format format = SURVEY_TEXT; format <= SURVEY_JUNIT; format++) {
        static char whole[32000];
        record_shard(0);
        text_copy(whole, sizeof whole, printed(format, true));
        STORY(merge, "212 => exit 0[...]\n");
        assert_string_equal(printed_lines(format, true), whole);
    }
}

TEST(a_shard_that_is_missing_is_named_and_a_wrong_one_is_refused) {
    STORY(merge,
          "2 => exit 3: [...] No shard has brought `kill`. Still to run: --shard 1/2.[...]\n"
          "0 => stdin:2:1: this is not the JSON of a `survey --shard`\n"
          "12 command\":\" command\":\"x => stdin:3:1: this is a shard of another survey[...]\n"
          "12 version\":\" version\":\"x => stdin:3:1: this shard is of x[...]\n"
          "12 index\":2 index\":1 => stdin:3:1: `fault` is missing, or is not[...]\n"
          "12 link\":0 link\":3 => stdin:3:1: `rows` is missing, or is not[...]\n"
          "12 status\":2 status\":9 => stdin:3:1: `status` is missing, or is not[...]\n"
          "12 { [ => stdin:3:1: expected one object per line[...]\n"
          "12 proof\":\" proof\":\"\\u001b => exit 0[...]\n");
    assert_null(strchr(printed_lines(SURVEY_TEXT, true), '\033'));
}
