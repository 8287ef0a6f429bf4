/* Tests the parsing of one log line: its timestamp, its writer, and the rules that match it. */
#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/line.h"
#include "logs/read/log_reader.h"
#include "logs/read/log_rules.h"

#include "unit/logs_fixture.h"

/* ---- timestamps ---- */

/* Reads a log with only this line, and prints "SECONDS+MILLISECONDS ZONE WRITER". */
static void timestamp_of(const char *line, struct text *out) {
    const struct facts *facts = read_log(line);
    const struct log *log = facts->logs;
    if (facts->log_count == 0 || !log->has_time) {
        text_append(out, "none");
        return;
    }

    const struct span at = input->origins.data->builder.last.at;
    EXPECT_TEXT(date_of(at.from_us), "2024-03-05 07:08:[...]");
    text_appendf(out, "%s+%d ", date_of(at.from_us) + strlen("2024-03-05 07:08:"),
                 (int)((at.to_us - at.from_us) / US_PER_MS));
    if (log->has_zone)
        calendar_append_zone(out, log->utc_offset_s);
    else
        text_append(out, "-");
    text_appendf(out, "%s%s", *log->source != '\0' ? " " : "", log->source);
}

TEST(every_format_gives_the_same_time) {
    SCRIPT(timestamp_of,
           "2024-03-05 07:08:09,250 [myid:1] - INFO  LOOKING          => 09.250+0 -\n"
           "    2024-03-05T07:08:09.250Z [INFO]  agent.server.raft: x => 09.250+0 UTC\n"
           "2024-03-05T08:08:09.3+01:00 a pg[8]: 2024-03-05 08:08:09,250 I => 09.250+0 +01:00 a\n"
           "2024-03-05T12:38:09.250+0530 I REPL [conn5] x             => 09.250+0 +05:30\n"
           "2024/03/05 07:08:09.250000 [INF] Starting                 => 09.250+0 -\n"
           "raft2024/03/05 07:08:09 INFO: 5ab3 became follower        => 09.000+999 -\n"
           "store2024/03/05 07:08:09 INFO: x                          => 09.000+999 -\n"
           "[31374] 2024/03/05 07:08:09.250000 [INF] Starting         => 09.250+0 -\n"
           "12297:X 05 Mar 2024 07:08:09.250 # +new-epoch 40          => 09.250+0 -\n"
           "redis-1  | 1:X 05 Mar 2024 07:08:09.250 # +new-epoch 40   => 09.250+0 - redis-1\n"
           "Sentinel_2 12297:X 05 Mar 07:08:09.250 # +new-epoch 40    => 09.250+0 -\n"
           "[6564] 05 Mar 07:08:09.250 # +new-epoch 289               => 09.250+0 -\n"
           "Mar  5 07:08:09 web1 Keepalived_vrrp[3021]: (V) x         => 09.000+999 - web1\n"
           "Mar 05 07:08:09.250000 web1 systemd: x                    => 09.250+0 - web1\n"
           "Mar  5 07:08:09 box daemon.info vrrp[1]: x                => 09.000+999 - box\n"
           "Mar 05 00:08:09 w k3s[1]: {\"ts\":\"2024-03-05T00:08:09.250-0700\"}"
           " => 09.250+0 -07:00 w\n"
           "Tue 2024-03-05 08:08:09 CET web1 etcd[1]: x               => 09.000+999 +01:00 web1\n"
           "Tue Mar  5 07:08:09 2024: (V) Entering MASTER STATE       => 09.000+999 -\n"
           "I0305 07:08:09.250000    6561 leaderelection.go:271] x    => 09.250+0 -\n"
           "2024-03-05T07:08:09.391420027Z {\"t\":{\"$date\":\"2024-03-05T07:08:09.250+00:00\"}}"
           " => 09.250+0 UTC\n"
           "2024-03-05T07:08:09.250420027Z stderr F ready             => 09.250+0 UTC\n"
           "2024-03-05T07:08:09.3Z stderr F I0305 09:08:09.250000 1 a.go:1] x => 09.250+0 +02:00\n"
           "[pod/e-0/etcd] 2024-03-05T07:08:09.250Z raft2024/03/05 07:08:09 x => 09.250+0 UTC e-0\n"
           "2024-03-05T07:08:11.600Z raft2024/03/05 07:08:09 late     => 09.000+999 UTC\n"
           "{\"log\":\"1:X 05 Mar 2024 07:08:09.250 # x\\n\",\"time\":\"2024-03-05T07:08:09.3Z\"}"
           " => 09.250+0 UTC\n"
           "{\"__REALTIME_TIMESTAMP\":\"1709622489250000\",\"_HOSTNAME\":\"a\",\"MESSAGE\":\"x\"}"
           " => 09.250+0 UTC a\n"
           "{\"level\":\"warn\",\"ts\":1709622489.25,\"msg\":\"x\"}   => 09.250+0 UTC\n"
           "{\"ts\":1.70962248925e+09}                                => 09.250+0 UTC\n"
           "{\"time\":1709622489250}                                  => 09.250+0 UTC\n"
           "{\"time\":1709622489}                                     => 09.000+999 UTC\n"
           "1.70962248925e+09\tINFO\tx                                => 09.250+0 UTC\n"
           "1709622489.250000 web1 etcd[1]: x                         => 09.250+0 UTC web1\n"
           "<30>1 2024-03-05T07:08:09.250Z web1 etcd 7 - - x          => 09.250+0 UTC web1\n"
           "<30>Mar  5 07:08:09 web1 etcd: x                          => 09.000+999 - web1\n"
           "level=info time=\"2024-03-05T07:08:09.250Z\" msg=x        => 09.250+0 UTC\n"
           "2024-03-05 07:08:09.250 UTC [301] LOG:  x                 => 09.250+0 UTC\n"
           "2024-03-05 @ 07:08:09.250\tx                              => 09.250+0 -\n"
           "Mar 5, 2024 @ 07:08:09.250\tx                             => 09.250+0 -\n"
           "12:X 05 Mar 2024 07:08:09.250 # not before Tue Mar  5 09:10:11 2024 => 09.250+0 -\n"
           "2024-03-05T07:08:09.250Z WARN until=2024-03-05T07:08:19.000Z => 09.250+0 UTC\n"
           "logs/b.log:12:2024-03-05 07:08:09.250 x                   => 09.250+0 - b\n"
           "b.log.1:{\"ts\":1709622489.25}                            => 09.250+0 UTC b\n"
           "\xEF\xBB\xBF\x1b[38;5;87m2024-03-05 07:08:09.250\x1b[0m x\r => 09.250+0 -\n");
    EXPECT_TEXT(read_log("==> b.log <==\n2024-03-05 07:08:09.250 x")->logs->source, "b");
}

TEST(the_timestamps_of_other_systems_and_of_viewers_give_the_same_time) {
    SCRIPT(timestamp_of,
           "2024-03-05  7:08:09 0 [Note] WSREP: x => 09.000+999 -\n"
           "240305  7:08:09 [Note] WSREP: x => 09.000+999 -\n"
           "[2024-03-05 07:08:09] [NOTICE] x => 09.000+999 -\n"
           "[2024-03-05T07:08:09,250][INFO ][o.e.c] [es1] x => 09.250+0 -\n"
           "Tue Mar  5 07:08:09.250 [rsMgr] replSet x => 09.250+0 -\n"
           "Mar 05 07:08:09.250 n1 pacemakerd    [26] (main) info: x => 09.250+0 - n1\n"
           "Mar 05 07:08:09 [26] n1    crmd:   notice: x => 09.000+999 - n1\n"
           "Mar 05 07:08:09.250 notice  [MAIN  ] x => 09.250+0 -\n"
           "{\"timestamp\": \"2024-03-05T07:08:09,250Z\", \"node.name\": \"es1\"}"
           " => 09.250+0 UTC es1\n"
           "{\"ts\":1709622489.25,\"logging_pod\":\"pg-1\",\"record\":{\"message\":\"x\"}}"
           " => 09.250+0 UTC pg-1\n"
           "3/5/2024, 7:08:09 AM x y => 09.000+999 -\n"
           "05.03.2024 07:08:09 x => 09.000+999 -\n"
           "5/3/2024 8:08:09 PM 2024-03-05 07:08:09.250 x => 09.250+0 -\n"
           "March 5th 2024, 07:08:09.250  x y  notice  srv-d => 09.250+0 -\n"
           "Mar 5, 2024 @ 07:08:09.250\tdb-1\tx y => 09.250+0 -\n"
           "> 2024-03-05 07:08:09.250 x => 09.250+0 -\n"
           "db_1 main 2024-03-05 07:08:09.250 x => none\n"
           "{\"host\":\"db-1\",\"message\":\"2024-03-05 07:08:09.250 x\"} => 09.250+0 - db-1\n"
           "it broke at 2024-03-05 07:08:09 or so => none\n");
}

TEST(a_level_is_not_a_host_and_a_date_in_a_sentence_is_not_a_timestamp) {
    SCRIPT(timestamp_of, "[INFO] 2024-03-05 07:08:09.250 x                 => 09.250+0 -\n"
                         "INFO 2024-03-05 07:08:09.250 x                   => 09.250+0 -\n"
                         "info | 2024-03-05 07:08:09.250 x                 => 09.250+0 -\n"
                         "4711 2024-03-05 07:08:09.250 x                   => 09.250+0 -\n"
                         "2024-03-05T07:08:09.250+00:00 INFO raft: x       => 09.250+0 UTC\n"
                         "2024/03/05 07:08:09.250 grpc error: x            => 09.250+0 -\n"
                         "Mar  5 07:08:09 Keepalived[1]: it says: x        => 09.000+999 -\n"
                         "   Build Date: '2023-01-01 10:00:00 +0000 UTC'   => none\n"
                         "Built 2023-01-01 10:00:00                        => none\n"
                         "-- Logs begin at Tue 2024-03-05 07:08:09 UTC. -- => none\n"
                         "12:34:56:78:9a:bc is an address                  => none\n"
                         "{\"t\":1200,\"type\":\"send\"}                   => none\n"
                         "2024-13-05 07:08:09 x                            => none\n"
                         "0001-01-01 00:00:00 x                            => none\n"
                         "2024-03-05 24:08:09 x                            => none\n");
}

/* Returns the dates of all facts, to the minute. */
static const char *dates(const struct facts *facts) {
    static char bytes[200];
    struct text out = text_init(bytes, sizeof bytes);
    assert_int_equal(facts->log_count, 1);
    for (size_t i = 0; i < facts->logs->fact_count; i++)
        text_appendf(&out, "%s%.16s", i > 0 ? ", " : "",
                     date_of(facts->logs->facts[i].line.at.from_us));
    return bytes;
}

/* Reads a log with one line for each timestamp in "TIMESTAMP; TIMESTAMP". */
static void dates_of(const char *timestamps, struct text *out) {
    begin_log();
    if (consume(&timestamps, "written in 2026:"))
        input->modified_us += 800 * US_PER_DAY;
    for (; *timestamps != '\0'; timestamps += strspn(timestamps, "; ")) {
        const int length = (int)strcspn(timestamps, ";");
        feed(text_temp("%.*s begins\n", length, timestamps));
        timestamps += length;
    }
    text_append(out, dates(end_log()));
}

TEST(a_missing_year_is_the_latest_that_the_date_of_the_file_allows) {
    SCRIPT(dates_of, "Mar  7 23:00:00                  => 2024-03-07 23:00\n"
                     "Mar  9 07:00:00                  => 2023-03-09 07:00\n"
                     "Mar  7 23:00:00; Mar  8 01:00:00 => 2024-03-07 23:00, 2024-03-08 01:00\n"
                     "Apr  1 07:00:00; Dec 31 23:59:00; Jan  1 00:01:00"
                     " => 2023-04-01 07:00, 2023-12-31 23:59, 2024-01-01 00:01\n"
                     "written in 2026: Feb 28 07:00:00; Feb 29 07:00:00; Mar  1 07:00:00"
                     " => 2024-02-28 07:00, 2024-02-29 07:00, 2024-03-01 07:00\n");
    assert_false(reader->facts.logs->has_year);
}

TEST(the_order_of_day_and_month_is_that_which_keeps_the_lines_together) {
    SCRIPT(dates_of,
           "3/5/24 11:59:00 PM; 3/6/24 12:01:00 AM => 2024-03-05 23:59, 2024-03-06 00:01\n"
           "05/03/2024 23:59:00; 06/03/2024 00:01:00 => 2024-03-05 23:59, 2024-03-06 00:01\n"
           "31/03/2024 23:59:00; 01/04/2024 00:01:00 => 2024-03-31 23:59, 2024-04-01 00:01\n");
}

TEST(a_timestamp_on_a_line_of_its_own_dates_the_message_after_it) {
    const struct facts *facts = read_log("=INFO REPORT==== 5-Mar-2024::07:08:09 ===\nit begins\n\n"
                                         "=INFO REPORT==== 5-Mar-2024::07:30:00 ===\nit begins\n");
    EXPECT_TEXT(dates(facts), "2024-03-05 07:08, 2024-03-05 07:30");
    EXPECT_TEXT(date_of(facts->logs->facts->line.at.to_us), "2024-03-05 07:08:09.999");
    assert_false(read_log("=INFO REPORT==== 5-Mar-2024::07:08:09 ===\nx\nit begins\n")
                     ->logs->facts->has_time);
}

TEST(a_year_a_date_or_a_zone_that_comes_later_or_in_another_log_counts_for_all_lines) {
    EXPECT_TEXT(dates(read_log("I0308 15:42:05.190439 1 a.go:1] begins\n"
                               "{\"ts\":1615214526.18,\"msg\":\"begins\"}\n"
                               "I0308 16:12:07.000000 1 a.go:1] begins\n")),
                "2021-03-08 14:42, 2021-03-08 14:42, 2021-03-08 15:12");
    assert_int_equal(reader->facts.logs->utc_offset_s, 3600);
    EXPECT_TEXT(dates(read_log("23:59:00.1 begins\n"
                               "00:01:00.1 begins\n"
                               "2020-05-02 00:02:00 begins\n"
                               "  12:00:00 is no stamp here\n")),
                "2020-05-01 23:59, 2020-05-02 00:01, 2020-05-02 00:02");
    begin_log();
    feed("Mar  1 07:00:00 begins\n");
    input = log_input_open(reader, "b.log");
    feed("2019-03-02 07:00:00 x\n");
    EXPECT_TEXT(date_of(end_log()->logs->facts->line.at.from_us), "2019-03-01 07:00:00.000");
}

/* ---- line boundaries and writers ---- */

TEST(a_truncated_line_yields_no_wrong_fact) {
    static const char power_cut[] = "2024-03-05 07:00:00 became leader at term 1\0\0\0"
                                    "2024-03-05 07:05:00 begins\n";
    begin_log();
    assert_int_equal(log_input_feed(input, power_cut, sizeof power_cut - 1, &info), ERR_NONE);
    feed("2024-03-05 07:06:00 it is cu2024-03-05 07:07:00 begins\n"
         "{\"ts\":\"2024-03-05T07:08:00Z\",\"msg\":\"begins\"}{\"ts\":\"2024-03-05T07:09:00Z\","
         "\"msg\":\"became leader at term 1{\"ts\":\"2024-03-05T07:10:00Z\",\"msg\":\"begins\"}\n"
         "2024-03-05 07:11:00 begins ");
    for (int i = 0; i < 20000; i++)
        feed("and goes on ");
    feed("\n2024-03-05 07:12:00 begins");
    const struct facts *facts = end_log();
    EXPECT_TEXT(dates(facts), "2024-03-05 07:05, 2024-03-05 07:07, 2024-03-05 07:08, "
                              "2024-03-05 07:10, 2024-03-05 07:11, 2024-03-05 07:12");
    EXPECT_TEXT(totals(facts), "1 logs, 9 lines, 4 damaged, 0 without a timestamp");
    assert_int_equal(facts->logs->facts[5].line.line_no, 5);
}

TEST(the_fragments_that_the_kubelet_writes_are_joined) {
    const struct facts *facts = read_log("2024-03-05T07:08:01.1Z stderr P became lea\n"
                                         "2024-03-05T07:08:01.1Z stdout F x\n"
                                         "2024-03-05T07:08:01.1Z stderr P der at term 7 since \n"
                                         "2024-03-05T07:08:01.1Z stderr F 2024-03-05 06:00:00\n"
                                         "2024-03-05T07:08:01.2Z stderr P begins and is cu\n");
    const struct log *log = facts->logs;
    EXPECT_TEXT(totals(facts), "1 logs, 3 lines, 1 damaged, [...]");
    assert_true(log->backward_jumps == 0 && log->fact_count == 2 && log->facts[0].term == 7);
    assert_true(log->facts[0].line.line_no == 1 && log->facts[1].line.line_no == 5);
}

TEST(the_fragments_that_docker_writes_are_joined_if_they_are_16_kb_long) {
    begin_log();
    feed("{\"log\":\"");
    for (size_t i = 0; i < 16384 - strlen("became lea"); i++)
        feed(".");
    FOR_EACH (text, "became lea", "{\"log\":\"der at term 7\\n", "{\"log\":\"short",
              "{\"log\":\"short")
        feed(text_temp("%s\",\"stream\":\"stderr\",\"time\":\"2024-03-05T07:08:01.1Z\"}\n", text));
    const struct facts *facts = end_log();
    EXPECT_TEXT(totals(facts), "1 logs, 3 lines, 0 damaged, [...]");
    assert_true(facts->logs->fact_count == 1 && facts->logs->facts->term == 7);
}

TEST(each_writer_in_a_file_has_its_own_log) {
    const struct facts *facts = read_log("Mar  5 07:00:00 a x[1]: x\n"
                                         "Mar  5 07:00:00 b x[1]: x\n"
                                         "it begins\n\n"
                                         "-- Boot 1f --\n"
                                         "Mar  5 07:00:01 a x[1]: x\n"
                                         "==> A.log <==\n2024-03-05 07:00:00 x\n"
                                         "==> A.sentinel.log <==\n2024-03-05 06:00:00 x\n");
    const struct log *log = facts->logs;
    EXPECT_TEXT(totals(facts), "4 logs, 6 lines, 0 damaged, 1 without a timestamp");
    EXPECT_TEXT(text_temp("%s %s %s", log[1].source, log[2].source, log[3].source), "b A A");
    assert_true(log[1].fact_count == 1 && log[3].backward_jumps == 0);
    facts = read_log("2024-03-05 07:00:00 x\nName | Role\nit begins\n");
    assert_int_equal(facts->logs->fact_count, 1);
}

TEST(the_quotes_that_a_spreadsheet_has_doubled_are_single_again) {
    EXPECT_TEXT(read_log("begins \"\"a\"\"\n")->logs->facts->line.text, "begins \"a\"");
    EXPECT_TEXT(read_log("begins \"\" a\n")->logs->facts->line.text, "begins \"\" a");
}

TEST(a_long_line_is_quoted_from_where_it_matches) {
    begin_log();
    feed("  2024-03-05 07:00:00 begins\n2024-03-05 07:00:01 ");
    for (int i = 0; i < 200; i++)
        feed(i == 100 ? "begins" : "éé");
    const struct fact *facts = end_log()->logs->facts;
    EXPECT_TEXT(facts[0].line.text, "2024-03-05 07:00:00 begins");
    EXPECT_TEXT(facts[1].line.text, "2024-03-05 07:00:01 …beginséé[...]é…");
    assert_true(strlen(facts[1].line.text) < FACT_TEXT_BYTES);
}

/* ---- patterns ---- */

static struct parsed_line_info found;

static void explain(const char *rules, const char *line) {
    if (rules != NULL)
        assert_int_equal(load_rules(rules), ERR_NONE);
    log_input_explain(reader, line, &found);
}

static void text_for_patterns(const char *line, struct text *out) {
    explain(FEW_RULES, line);
    text_append(out, found.text);
}

TEST(patterns_see_a_line_without_its_timestamps_and_json_as_fields) {
    SCRIPT(text_for_patterns,
           "no stamp                                => no stamp\n"
           "r-1  | 1:X 05 Mar 2024 07:08:09.250 # x => 1:X | # x\n"
           "Mar  5 07:08:09 a vrrp[3]: x            => | a vrrp[3]: x\n"
           "Mar  5 07:08:09 a redis[3]: 3:M 05 Mar 07:08:09.250 * x =>  a redis[3]: 3:M | * x\n"
           "<30>1 2024-03-05T07:08:09Z a vrrp 3 - [o x=\"1\"] x => |a vrrp[3]: x\n"
           "{\"a\":1, \"ts\":1709622489,\"msg\":\"m "
           "\\\"\\u00e9\\u003c\",\"o\":{\"b\":true,\"l\":[\"x\",{\"c\":null},2],\"msg\":\"n\"}}"
           " => m \"é< a=1 b=true l=x c=null l=2 msg=n\n"
           "{\"a\":\"\\ud83d\\ude00\\u0000\\n\",\"e\":{}} => a=\xF0\x9F\x98\x80\xEF\xBF\xBD \n"
           "{\"MESSAGE\":[27,91,49,109,120],\"_PID\":\"3\",\"SYSLOG_IDENTIFIER\":\"v\",\"_"
           "HOSTNAME\":\"a\"}"
           " => a v[3]: x\n"
           "{\"log\":\"{\\\"msg\\\":\\\"m\\\",\\\"k\\\":2}\\n\",\"stream\":\"stderr\"} => m k=2\n"
           "2024-03-05T07:08:09Z\tinfo\tm\t{\"k\": \"v\"} => |\tinfo\tm k=v\n"
           "{\"msg\":\"m\",\"k\":1,\"term\":12      => m k=1\n"
           "{\"msg\":\"leader at term 12            => leader at term\n");
}

/* Takes "PATTERN ~ LINE", and prints the captured fields, or whether the pattern matches. */
static void match(const char *both, struct text *out) {
    static const char *const names[] = { "me", "who", "as", "group", "key" };
    const char *tilde = strstr(both, " ~ ");
    explain(text_temp("stop  %.*s\n", (int)(tilde - both), both), tilde + strlen(" ~ "));
    const struct fact *fact = found.facts;
    struct text fields = text_local(200);
    if (found.fact_count > 0) {
        const char *const values[] = { fact->names.me, fact->names.who, fact->names.as,
                                       fact->names.group, fact->names.key };
        for (int i = 0; i < 5; i++) {
            if (*values[i] != '\0')
                text_appendf(&fields, " %s=%s", names[i], values[i]);
        }
        if (fact->term != FACT_NO_TERM)
            text_appendf(&fields, " term=%u", fact->term);
        if (fact->count != 0)
            text_appendf(&fields, " count=%u", fact->count);
        if (fact->duration_us >= 0)
            text_appendf(&fields, " us=%ld", (long)fact->duration_us);
    }
    text_append(out, fields.length > 0 ? fields.data + 1 : found.fact_count > 0 ? "yes" : "no");
}

TEST(each_field_matches_its_kind_of_text) {
    SCRIPT(match,
           "{me} won term {term} ~ x: a1.b won term 12.            => me=a1.b term=12\n"
           "{me} won term {term} ~ a1 Won term 12                  => no\n"
           "won term {term} ~ won term 4294967296                  => yes\n"
           "from {who} ~ from rabbit@10.0.0.1:80/x: no             => who=rabbit@10.0.0.1:80/x\n"
           "from {who} at ~ from [fe80::1]:2380 at                 => who=[fe80::1]:2380\n"
           "from {who}:{port} ok ~ from [::1]:80 ok                => who=[::1]\n"
           "from {who}/ ~ from bus-1/bus                           => who=bus-1\n"
           "from [{who}] ~ from [Iron Fist]                        => who=Iron Fist\n"
           "from {who} ~ from [INFO]                               => no\n"
           "at {ip} {port} ~ at 10.0.0.1 6379                      => who=10.0.0.1:6379\n"
           "is {who} {ip} {port} ~ is ab 10.0.0.1 26379            => who=ab as=10.0.0.1:26379\n"
           "round:{hex}, {n} x{count} ~ round:0x1f, 0xab x7        => term=31 count=7\n"
           "zxid {hex} ~ zxid 0x100000000                          => yes\n"
           "took {long} ~ took 1m2.5s, too long                    => us=62500000\n"
           "took {long} ~ took 36.9ms                              => us=36900\n"
           "took {long} ~ took 250µs                               => us=250\n"
           "took {long} ~ took 12 days                             => no\n"
           "took {ms} ms ~ took 1.5 ms                             => us=1500\n"
           "took {s}. ~ took 4.25.                                 => us=4250000\n"
           "> {group}: led ~ x> queue 'a' in '/': led: led          => group=queue 'a' in '/'\n"
           "({group}) up ~ (x (VI_1) up                            => group=VI_1\n"
           "lease {group} ~ lease ns/name: timed out               => group=ns/name\n"
           "n.leader:{key}, ~ n.leader:2.a,                        => key=2.a\n"
           "{who} votes for {who}. ~ a votes for b. c votes for c. => who=c\n");
}

TEST(only_choices_gaps_and_the_end_are_special_in_a_pattern) {
    SCRIPT(match, "a...b {term} ~ a b x b 3                               => term=3\n"
                  "a...b ~ b a                                            => no\n"
                  "is LEADING$ ~ is LEADING \r                            => yes\n"
                  "is LEADING$ ~ is LEADING - took                        => no\n"
                  "costs $ 1 ~ it costs $ 1                               => yes\n"
                  "{got|received} {|a }signal ~ received signal           => yes\n"
                  "{got|received} {|a }signal ~ got a signal              => yes\n"
                  "{got|received} {|a }signal ~ sent a signal             => no\n"
                  "{stepping down|giving it up} ~ now giving it up        => yes\n"
                  "(a|b) c ~ a c                                          => no\n"
                  "(a|b) c ~ (a|b) c                                      => yes\n"
                  "to {Voter {w} {who}} ~ to {Voter 1-2 b:1}              => who=b:1\n"
                  "leader {...,{who}} in ~ leader {'q',r@b} in            => who=r@b\n"
                  ":M |...Ready ~ 1:M 05 Mar 2024 07:08:09.250 * Ready    => yes\n"
                  ":M |...Ready ~ 1:S 05 Mar 2024 07:08:09.250 * :M Ready => no\n");
}

TEST(plain_text_of_any_length_is_found_at_any_offset) {
    for (int length = 1; length < 12; length++) {
        const char *word = text_temp("%.*s", length, "abcdefghijkl");
        FOR_EACH (before, "", "z", "zz", "zzz", "zzzz")
            SCRIPT(match, text_temp("%s ~ %s%s => yes", word, before, word));
    }
}

/* The prefilter looks for another part of a text if the first is common in the log. */
TEST(a_rule_that_has_often_nearly_matched_still_matches) {
    assert_int_equal(load_rules("start  the server begins\n"), ERR_NONE);
    for (int i = 0; i < 1000; i++) {
        explain(NULL, "no server begs");
        assert_int_equal(found.fact_count, 0);
        explain(NULL, "the server begins");
        assert_int_equal(found.fact_count, 1);
    }
}

/* Without a bound, this would exceed the test's time limit. */
TEST(matching_gives_up_on_a_hostile_line) {
    static char line[LOG_LINE_BYTES];
    for (size_t i = 0; i + 1 < sizeof line; i++)
        line[i] = i % 2 == 0 ? 'a' : '-';
    explain("stop  {w}-{w}-{w}-{w}-{w}-{me}...a...{me}-{term}\n", line);
    assert_int_equal(found.fact_count, 0);
}

/* ---- files of rules ---- */

TEST(of_each_system_the_first_matching_rule_counts_and_all_that_only_give_names) {
    static const char other[] = "stop  it is\n", replacement[] = "start  it is\n";
    const uint64_t means[] = { MEANS(NOTE), MEANS(LEADER), MEANS(SAME), MEANS(SAME), MEANS(START) };
    assert_false(load_rules("note  id={me}\nleader  it is so\nleads  it is\nsame  <{who} {as}>\n"));
    assert_false(log_reader_add_rules(reader, "other.logs", other, strlen(other), &info));
    assert_false(
        log_reader_add_rules(reader, "x/other.logs", replacement, strlen(replacement), &info));
    explain(NULL, "it is so id=3 <a b> <c d>");
    assert_int_equal(found.fact_count, 5);
    for (int i = 0; i < 5; i++)
        assert_int_equal(found.facts[i].rule->meanings, means[i]);
    EXPECT_TEXT(found.facts[3].names.as, "d");
}

TEST(settings_are_read_and_have_defaults) {
    explain("stop\t# x", "# x");
    assert_int_equal(found.facts[0].rule->system->leadership_model, LEADS_BY_MAJORITY);
    EXPECT_TEXT(found.facts[0].rule->system->term_word, "term");

    explain("# logs: My own\r\n= leads alone # no quorum\n= term epoch\n= minor meta\n\n"
            "steps-down lost <ask >no \"two  blanks\"   # {term}",
            "# 1");
    const struct log_rule *rule = found.facts[0].rule;
    const struct log_system *it = rule->system;
    EXPECT_TEXT(text_temp("%s|%s|%s|%s|%s|%s|%s", it->name, it->title, it->term_word,
                          it->minor_group_word, rule->received_message, rule->sent_message,
                          rule->detail),
                "mine|My own|epoch|meta|ask|no|two  blanks");
    assert_int_equal(it->leadership_model, LEADS_ALONE);
    assert_true(rule->meanings == (MEANS(STEPS_DOWN) | MEANS(LOST)) && rule->line_no == 6);
}

static void rule_error(const char *rule, struct text *out) {
    assert_int_equal(load_rules(rule), ERR_USAGE);
    EXPECT_TEXT(info.text, "rules/mine.logs:[...]");
    text_append(out, info.text + strlen("rules/mine.logs:"));
}

TEST(an_error_in_the_rules_is_reported_with_its_location) {
    SCRIPT(rule_error,
           "# nothing             => 1:1: the file contains no rules[...]\n"
           "leader became leader  => 1:21: expected two spaces[...]\n"
           "2s  x                 => 1:1: expected one of leader,[...]\n"
           ">a >b  x              => 1:4: a rule can have at most one `>`[...]\n"
           "> a  x                => 1:1: expected a short name[...]\n"
           "leader  é {trem}      => 1:11: unknown field {trem}; did you mean {term}?[...]\n"
           "leader  {me}...{term} => 1:9: a pattern needs some plain text[...]\n"
           "same  is {who}        => 1:7: `same` needs two names[...]\n"
           "= sahrds              => 1:3: unknown word `sahrds`; did you mean `shards`?[...]\n"
           "= leads alone always  => 1:15: unexpected `always`[...]\n"
           "stop  \x1b[2J         => 1:7: invalid control character: \\u001b[...]\n");
    assert_int_equal(load_rules("\nleeder  x"), ERR_USAGE);
    EXPECT_TEXT(info.text, "[...]:2:1: unknown word `leeder`; did you mean `leader`?[...]");
}
