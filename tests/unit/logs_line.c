/* One line: its stamps, its writer, and the text that patterns see. */
#include "unit/logs_fed.h"

/* "TIME+MILLISECONDS ZONE SOURCE" of a log of this one line. */
static const char *time_of(const char *line) {
    static char bytes[200];
    const struct facts *facts = read_text(line);
    if (facts->log_count == 0) return "none";
    const struct log *log = facts->logs;
    struct text out = text_in(bytes, sizeof bytes);
    assert_memory_equal(when(log->spans->from_us), "2024-03-05 07:08:", 17);
    text_addf(&out, "%s+%d ", when(log->spans->from_us) + 17,
              (int)((log->spans->to_us - log->spans->from_us) / 1000));
    if (log->zoned) calendar_add_zone(&out, log->zone_s);
    else text_add(&out, "-");
    text_addf(&out, "%s%s", *log->source != '\0' ? " " : "", log->source);
    return bytes;
}

static void every_form_tells_the_same_moment(void **state) {
    static const char *const cases[][2] = {
        { "2024-03-05 07:08:09,250 [myid:1] - INFO  LOOKING", "09.250+0 -" },
        { "    2024-03-05T07:08:09.250Z [INFO]  agent.server.raft: x", "09.250+0 UTC" },
        { "2024-03-05T08:08:09.3+01:00 a pg[8]: 2024-03-05 08:08:09,250 I", "09.250+0 +01:00 a" },
        { "2024-03-05T12:38:09.250+0530 I REPL [conn5] x", "09.250+0 +05:30" },
        { "2024/03/05 07:08:09.250000 [INF] Starting", "09.250+0 -" },
        { "raft2024/03/05 07:08:09 INFO: 5ab3 became follower", "09.000+999 -" },
        { "[31374] 2024/03/05 07:08:09.250000 [INF] Starting", "09.250+0 -" },
        { "12297:X 05 Mar 2024 07:08:09.250 # +new-epoch 40", "09.250+0 -" },
        { "redis-1  | 1:X 05 Mar 2024 07:08:09.250 # +new-epoch 40", "09.250+0 - redis-1" },
        { "Sentinel_2 12297:X 05 Mar 07:08:09.250 # +new-epoch 40", "09.250+0 - Sentinel_2" },
        { "[6564] 05 Mar 07:08:09.250 # +new-epoch 289", "09.250+0 -" },
        { "Mar  5 07:08:09 web1 Keepalived_vrrp[3021]: (V) x", "09.000+999 - web1" },
        { "Mar 05 07:08:09.250000 web1 systemd: x", "09.250+0 - web1" },
        { "Mar  5 07:08:09 box daemon.info vrrp[1]: x", "09.000+999 - box" },
        { "Mar 05 00:08:09 w k3s[1]: {\"ts\":\"2024-03-05T00:08:09.250-0700\"}",
          "09.250+0 -07:00 w" },
        { "Tue 2024-03-05 08:08:09 CET web1 etcd[1]: x", "09.000+999 +01:00 web1" },
        { "Tue Mar  5 07:08:09 2024: (V) Entering MASTER STATE", "09.000+999 -" },
        { "I0305 07:08:09.250000    6561 leaderelection.go:271] x", "09.250+0 -" },
        { "2024-03-05T07:08:09.391420027Z {\"t\":{\"$date\":\"2024-03-05T07:08:09.250+00:00\"}}",
          "09.250+0 UTC" },
        { "2024-03-05T07:08:09.250420027Z stderr F ready", "09.250+0 UTC" },
        { "2024-03-05T07:08:09.3Z stderr F I0305 09:08:09.250000 1 a.go:1] x", "09.250+0 +02:00" },
        { "[pod/e-0/etcd] 2024-03-05T07:08:09.250Z raft2024/03/05 07:08:09 x", "09.250+0 UTC e-0" },
        { "2024-03-05T07:08:11.600Z raft2024/03/05 07:08:09 late", "09.000+999 UTC" },
        { "{\"log\":\"1:X 05 Mar 2024 07:08:09.250 # x\\n\",\"time\":\"2024-03-05T07:08:09.3Z\"}",
          "09.250+0 UTC" },
        { "{\"__REALTIME_TIMESTAMP\":\"1709622489250000\",\"_HOSTNAME\":\"a\",\"MESSAGE\":\"x\"}",
          "09.250+0 UTC a" },
        { "{\"level\":\"warn\",\"ts\":1709622489.25,\"msg\":\"x\"}", "09.250+0 UTC" },
        { "{\"ts\":1.70962248925e+09}", "09.250+0 UTC" },
        { "{\"time\":1709622489250}", "09.250+0 UTC" },
        { "{\"time\":1709622489}", "09.000+999 UTC" },
        { "1.70962248925e+09\tINFO\tx", "09.250+0 UTC" },
        { "1709622489.250000 web1 etcd[1]: x", "09.250+0 UTC web1" },
        { "<30>1 2024-03-05T07:08:09.250Z web1 etcd 7 - - x", "09.250+0 UTC web1" },
        { "<30>Mar  5 07:08:09 web1 etcd: x", "09.000+999 - web1" },
        { "level=info time=\"2024-03-05T07:08:09.250Z\" msg=x", "09.250+0 UTC" },
        { "2024-03-05 07:08:09.250 UTC [301] LOG:  x", "09.250+0 UTC" },
        { "2024-03-05 @ 07:08:09.250\tx", "09.250+0 -" },
        { "Mar 5, 2024 @ 07:08:09.250\tx", "09.250+0 -" },
        { "12:X 05 Mar 2024 07:08:09.250 # not before Tue Mar  5 09:10:11 2024", "09.250+0 -" },
        { "2024-03-05T07:08:09.250Z WARN until=2024-03-05T07:08:19.000Z", "09.250+0 UTC" },
        { "\xEF\xBB\xBF\x1b[38;5;87m2024-03-05 07:08:09.250\x1b[0m x\r\n", "09.250+0 -" },
        { "logs/b.log:12:2024-03-05 07:08:09.250 x", "09.250+0 - b" },
        { "b.log.1:{\"ts\":1709622489.25}", "09.250+0 UTC b" },
        { "==> b.log <==\n2024-03-05 07:08:09.250 x", "09.250+0 - b" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(time_of(cases[i][0]), cases[i][1]);
}

static void levels_tags_and_sentences_are_no_hosts_and_no_stamps(void **state) {
    static const char *const cases[][2] = {
        { "[INFO] 2024-03-05 07:08:09.250 x", "09.250+0 -" },
        { "INFO 2024-03-05 07:08:09.250 x", "09.250+0 -" },
        { "info | 2024-03-05 07:08:09.250 x", "none" },
        { "4711 2024-03-05 07:08:09.250 x", "09.250+0 -" },
        { "2024-03-05T07:08:09.250+00:00 INFO raft: x", "09.250+0 UTC" },
        { "2024/03/05 07:08:09.250 grpc error: x", "09.250+0 -" },
        { "Mar  5 07:08:09 Keepalived[1]: it says: x", "09.000+999 -" },
        { "   Build Date: '2023-01-01 10:00:00 +0000 UTC'", "none" },
        { "Built 2023-01-01 10:00:00", "none" },
        { "-- Logs begin at Tue 2024-03-05 07:08:09 UTC. --", "none" },
        { "2024-13-05 07:08:09 x\n0001-01-01 00:00:00 x\n2024-03-05 24:08:09 x", "none" },
        { "12:34:56:78:9a:bc is an address", "none" },
        { "{\"t\":1200,\"type\":\"send\"}", "none" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(time_of(cases[i][0]), cases[i][1]);
}

static void patterns_see_the_line_without_its_stamps(void **state) {
    static const char *const cases[][2] = {
        { "no stamp", "no stamp" },
        { "r-1  | 1:X 05 Mar 2024 07:08:09.250 # x", "1:X | # x" },
        { "Mar  5 07:08:09 a vrrp[3]: x", "| a vrrp[3]: x" },
        { "Mar  5 07:08:09 a redis[3]: 3:M 05 Mar 07:08:09.250 * x", " a redis[3]: 3:M | * x" },
        { "<30>1 2024-03-05T07:08:09Z a vrrp 3 - [o x=\"1\"] x", "|a vrrp[3]: x" },
        { "{\"a\":1, \"ts\":1709622489,\"msg\":\"m \\\"\\u00e9\\u003c\",\"o\":{\"b\":true,"
          "\"l\":[\"x\",{\"c\":null},2],\"msg\":\"n\"}}",
          "m \"é< a=1 b=true l=x c=null l=2 msg=n" },
        { "{\"a\":\"\\ud83d\\ude00\\u0000\\n\",\"e\":{}}", "a=\xF0\x9F\x98\x80\xEF\xBF\xBD " },
        { "{\"MESSAGE\":[27,91,49,109,120],\"_PID\":\"3\",\"SYSLOG_IDENTIFIER\":\"v\","
          "\"_HOSTNAME\":\"a\"}",
          "a v[3]: x" },
        { "{\"log\":\"{\\\"msg\\\":\\\"m\\\",\\\"k\\\":2}\\n\",\"stream\":\"stderr\"}", "m k=2" },
        { "2024-03-05T07:08:09Z\tinfo\tm\t{\"k\": \"v\"}", "|\tinfo\tm k=v" },
        { "{\"msg\":\"m\",\"k\":1,\"term\":12", "m k=1" },
        { "{\"msg\":\"leader at term 12", "leader at term" },
    };
    assert_int_equal(begin_with(LOG_RULES), ERR_NONE);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct log_explanation told;
        assert_int_equal(log_reader_explain(reader, cases[i][0], &told, &info), ERR_NONE);
        assert_string_equal(told.text, cases[i][1]);
    }
}

/* The times of all facts of the first log. */
static void assert_times(const struct facts *facts, const char *expected) {
    struct text out = text_local(200);
    for (size_t i = 0; i < facts->logs->fact_count; i++)
        text_addf(&out, "%s%.16s", i > 0 ? ", " : "", when(facts->logs->facts[i].at.from_us));
    assert_int_equal(facts->log_count, 1);
    assert_string_equal(out.at, expected);
}

static void a_year_is_the_latest_that_the_file_allows(void **state) {
    assert_times(read_text("Mar  7 23:00:00 begins\n"), "2024-03-07 23:00");
    assert_times(read_text("Mar  9 07:00:00 begins\n"), "2023-03-09 07:00");
    assert_times(
        read_text("Apr  1 07:00:00 begins\nDec 31 23:59:00 begins\nJan  1 00:01:00 begins\n"),
        "2023-04-01 07:00, 2023-12-31 23:59, 2024-01-01 00:01");
    assert_times(read_text("Mar  7 23:00:00 begins\nMar  8 01:00:00 begins\n"),
                 "2024-03-07 23:00, 2024-03-08 01:00");
    assert_false(log_reader_facts(reader)->logs->dated);
    begin_file();
    input->written_us += 800 * US_PER_DAY;
    feed("Feb 28 07:00:00 begins\nFeb 29 07:00:00 begins\nMar  1 07:00:00 begins\n");
    assert_times(end_file(), "2024-02-28 07:00, 2024-02-29 07:00, 2024-03-01 07:00");
}

static void a_year_a_date_or_a_zone_that_is_told_later_counts_for_all(void **state) {
    assert_times(read_text("I0308 15:42:05.190439 1 a.go:1] begins\n"
                           "{\"ts\":1615214526.18,\"msg\":\"begins\"}\n"
                           "I0308 16:12:07.000000 1 a.go:1] begins\n"),
                 "2021-03-08 14:42, 2021-03-08 14:42, 2021-03-08 15:12");
    assert_int_equal(log_reader_facts(reader)->logs->zone_s, 3600);
    assert_times(read_text("23:59:00.1 begins\n00:01:00.1 begins\n2020-05-02 00:02:00 begins\n"
                           "  12:00:00 is no stamp here\n"),
                 "2020-05-01 23:59, 2020-05-02 00:01, 2020-05-02 00:02");
    read_text("Mar  1 07:00:00 begins\n");
    input = log_reader_input(reader, "b.log", NULL);
    feed("2019-03-02 07:00:00 x\n");
    assert_string_equal(when(end_file()->logs->facts->at.from_us), "2019-03-01 07:00:00.000");
}

static void half_a_line_says_nothing_false(void **state) {
    static const char power_cut[] = "2024-03-05 07:00:00 became leader at term 1\0\0\0"
                                    "2024-03-05 07:05:00 begins\n";
    begin_file();
    assert_int_equal(log_input_feed(input, power_cut, sizeof power_cut - 1, &info), ERR_NONE);
    feed("2024-03-05 07:06:00 it is cu2024-03-05 07:07:00 begins\n"
         "{\"ts\":\"2024-03-05T07:08:00Z\",\"msg\":\"begins\"}{\"ts\":\"2024-03-05T07:09:00Z\","
         "\"msg\":\"became leader at term 1{\"ts\":\"2024-03-05T07:10:00Z\",\"msg\":\"begins\"}\n"
         "2024-03-05 07:11:00 begins ");
    for (int i = 0; i < 20000; i++) feed("and goes on ");
    feed("\n2024-03-05 07:12:00 begins");
    const struct facts *facts = end_file();
    assert_times(facts, "2024-03-05 07:05, 2024-03-05 07:07, 2024-03-05 07:08, 2024-03-05 07:10, "
                        "2024-03-05 07:11, 2024-03-05 07:12");
    assert_true(facts->lines == 9 && facts->damaged == 4 && facts->unstamped == 0);
    assert_int_equal(facts->logs->facts[5].line_no, 5);
}

static void each_writer_of_a_file_has_a_log(void **state) {
    const struct facts *facts = read_text("Mar  5 07:00:00 a x[1]: x\nMar  5 07:00:00 b x[1]: x\n"
                                          "it begins\n\n-- Boot 1f --\nMar  5 07:00:01 a x[1]: x\n"
                                          "==> A.log <==\n2024-03-05 07:00:00 x\n"
                                          "==> A.sentinel.log <==\n2024-03-05 06:00:00 x\n");
    assert_int_equal(facts->log_count, 4);
    assert_true(facts->lines == 6 && facts->unstamped == 1);
    assert_true(text_equal(facts->logs[1].source, "b") && facts->logs[1].fact_count == 1);
    assert_true(text_equal(facts->logs[2].source, "A") && text_equal(facts->logs[3].source, "A"));
    assert_false(facts->logs[3].resumes);
    assert_int_equal(read_text("2024-03-05 07:00:00 x\nName | Role\nit begins\n")->logs->fact_count,
                     1);
}

static void of_a_long_line_people_see_the_part_that_fits(void **state) {
    begin_file();
    feed("  2024-03-05 07:00:00 begins\n2024-03-05 07:00:01 ");
    for (int i = 0; i < 200; i++) feed(i == 100 ? "begins" : "éé");
    const struct fact *facts = end_file()->logs->facts;
    assert_string_equal(facts[0].text, "2024-03-05 07:00:00 begins");
    assert_true(text_starts(facts[1].text, "…beginséé") && strlen(facts[1].text) < FACT_TEXT_BYTES);
    assert_string_equal(facts[1].text + strlen(facts[1].text) - strlen("é…"), "é…");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_form_tells_the_same_moment),
        cmocka_unit_test(levels_tags_and_sentences_are_no_hosts_and_no_stamps),
        cmocka_unit_test(patterns_see_the_line_without_its_stamps),
        cmocka_unit_test(a_year_is_the_latest_that_the_file_allows),
        cmocka_unit_test(a_year_a_date_or_a_zone_that_is_told_later_counts_for_all),
        cmocka_unit_test(half_a_line_says_nothing_false),
        cmocka_unit_test(each_writer_of_a_file_has_a_log),
        cmocka_unit_test(of_a_long_line_people_see_the_part_that_fits),
    };
    return cmocka_run_group_tests(tests, NULL, close_reader);
}
