/* Lines in order: neighbours, clocks that go back, folding, and spans. */
#include "unit/logs_fed.h"

static void line_at(int64_t ms, const char *says) {
    feed(when(MARCH_5_US + ms * US_PER_MS));
    feed(" ");
    feed(says);
    feed("\n");
}

static int64_t ms_of(int64_t us) {
    return (us - MARCH_5_US) / US_PER_MS;
}

/* Each fact as "FROM" or "FROM..TO" or "FROM-LASTxTIMES" in ms, with "/" between logs. */
static const char *told(const struct facts *facts) {
    static char bytes[600];
    struct text out = text_in(bytes, sizeof bytes);
    for (const struct log *log = facts->logs; log < facts->logs + facts->log_count; log++) {
        assert_int_equal(log->resumes, log > facts->logs);
        if (log->resumes) text_add(&out, " /");
        for (const struct fact *fact = log->facts; fact < log->facts + log->fact_count; fact++) {
            text_addf(&out, " %ld", (long)ms_of(fact->at.from_us));
            if (ms_of(fact->at.to_us) > ms_of(fact->at.from_us))
                text_addf(&out, "..%ld", (long)ms_of(fact->at.to_us));
            if (fact->times > 1)
                text_addf(&out, "-%ldx%u", (long)ms_of(fact->last_us), fact->times);
        }
    }
    return bytes + 1;
}

/* The same line at each of these seconds, up to -1. */
static const char *told_of(const char *says, const int *seconds) {
    begin_file();
    for (; *seconds >= 0; seconds++) line_at(*seconds * 1000, says);
    return told(end_file());
}
#define AT(...) ((const int[]){ __VA_ARGS__, -1 })
#define DAY "2024-03-05 00:00:"

static void neighbours_narrow_whole_seconds_and_lines_without_a_stamp(void **state) {
    assert_string_equal(
        told(read_text(DAY "01.200 x\n" DAY "01 begins\n" DAY "01 begins\n" DAY "01.700 x\n" DAY
                           "02 begins\nbegins\n" DAY "05.500 x\nbegins\n")),
        "1200..1700 1200..1700 2000..2999 2000..5500 5500");
    assert_string_equal(
        told(read_text("begins\n" DAY "01.700 x\n" DAY "01 begins\n" DAY "01.200 x\n")),
        "1700 1000..1999");
}

static void late_lines_are_sorted_in(void **state) {
    assert_string_equal(told_of("begins", AT(1, 2, 20, 5, 6, 21, 22, 19)),
                        "1000 2000 5000 6000 19000 20000 21000 22000");
    assert_string_equal(told_of("begins", AT(1, 30, 5, 6, 7, 8, 31)),
                        "1000 5000 6000 7000 8000 30000 31000");
    begin_file();
    for (int i = 0; i < 3000; i++)
        line_at(i == 2500 ? 50 : 1000 + i * 100, i % 2500 == 0 ? "begins" : "x");
    assert_string_equal(told(end_file()), "50 1000");
}

static void a_clock_that_goes_back_begins_another_log(void **state) {
    assert_string_equal(told_of("begins", AT(100, 101, 102, 10, 11, 12)),
                        "100000 101000 102000 / 10000 11000 12000");
    assert_string_equal(told_of("begins", AT(90, 100, 71, 81, 91, 101, 111)),
                        "90000 100000 / 71000 81000 91000 101000 111000");
    begin_file();
    for (int i = 0; i < 3000; i++)
        line_at(i * 100 - (i >= 960 ? 9000 : 0), i % 960 == 0 ? "begins" : "x");
    assert_string_equal(told(end_file()), "0 / 87000 183000 279000");
}

/* Each log as "FIRST-LAST:FACTS" in seconds, of one file with these runs of a line a second; "I
 * lead" but for every `nth` second. */
static const char *joined_of(int nth, const char *again, const int *runs) {
    static char bytes[100];
    struct text out = text_in(bytes, sizeof bytes);
    begin_file();
    for (const int *run = runs; *run >= 0; run += 2) {
        for (int s = run[0]; s <= run[1]; s++)
            line_at(s * 1000, s % nth == 0 ? "begins" : run == runs ? "I lead" : again);
    }
    const struct facts *facts = end_file();
    for (const struct log *log = facts->logs; log < facts->logs + facts->log_count; log++) {
        unsigned lines = 0;
        for (size_t i = 0; i < log->fact_count; i++) lines += log->facts[i].times;
        text_addf(&out, " %s%ld-%ld:%u", log->resumes ? "/ " : "",
                  (long)ms_of(log->spans[0].from_us) / 1000,
                  (long)ms_of(log->spans[log->span_count - 1].to_us) / 1000, lines);
    }
    return bytes + 1;
}

static void lines_that_come_again_count_once_and_are_no_jump(void **state) {
    assert_string_equal(joined_of(7, "I lead", AT(0, 60, 30, 90)), "0-60:61 61-90:30");
    assert_string_equal(joined_of(7, "I lead", AT(0, 60, 30, 50)), "0-60:61");
    /* where nothing happens meanwhile, only the last line tells it from a jump */
    assert_string_equal(joined_of(99, "I lead", AT(0, 60, 30, 90)), "0-60:61 61-90:30");
    assert_string_equal(joined_of(99, "heard b", AT(0, 60, 30, 90)), "0-60:61 / 30-90:61");
    assert_string_equal(told_of("begins", AT(1, 2, 3, 2, 9)), "1000 2000 3000 9000");
}

static void shuffled_lines_are_one_log(void **state) {
    begin_file();
    for (uint32_t i = 0, random = 1; i < 5000; i++) {
        random = random * 1664525u + 1013904223u;
        line_at(random >> 10, "begins");
    }
    const struct facts *facts = end_file();
    assert_in_range(facts->log_count, 1, 3);
    for (const struct log *log = facts->logs; log < facts->logs + facts->log_count; log++) {
        for (size_t i = 1; i < log->fact_count; i++)
            assert_true(log->facts[i - 1].at.from_us <= log->facts[i].at.from_us);
        for (size_t i = 1; i < log->span_count; i++)
            assert_true(log->spans[i - 1].to_us + US_PER_S / 2 <= log->spans[i].from_us);
    }
}

static void newest_first_is_turned_round_and_so_are_ties(void **state) {
    const struct facts *facts = read_text(DAY "03.000 x\n" DAY "02.500 x\n" DAY "02 heard b\n" DAY
                                              "02 missed b\n" DAY "01.000 begins\n");
    assert_string_equal(told(facts), "1000 2000..2500 2000..2500");
    assert_true(facts->logs->newest_first && facts->logs->facts[1].rule->means == MEANS(MISSED));
    assert_int_equal(ms_of(facts->logs->spans[0].from_us), 1000);
    begin_file();
    for (int i = 3000; i > 0; i--) line_at(i * 1000, i == 1000 ? "begins" : "I lead");
    assert_string_equal(told(end_file()),
                        "1000-998000x998 999000 1000000 1001000-2999000x1999 3000000");
}

static void what_repeats_at_a_steady_pace_is_folded_but_no_pause(void **state) {
    assert_string_equal(told_of("I lead", AT(0, 10, 20, 30, 42, 52)), "0 10000-52000x5");
    assert_string_equal(told_of("I lead", AT(0, 10, 20, 34, 44, 54, 64)),
                        "0 10000-20000x2 34000 44000-64000x3");
    assert_string_equal(told_of("I lead", AT(0, 40, 50, 60)), "0 40000 50000-60000x2");
    assert_string_equal(told_of("I lead", AT(0, 70, 140, 210)), "0 70000 140000 210000");
    assert_string_equal(told_of("begins", AT(0, 1, 2, 3)), "0 1000 2000 3000");
    assert_string_equal(told_of("id=3", AT(0, 1, 200, 207)), "0-207000x4");
}

/* Ten seconds apart: this line three times, the other one, and this one three times. */
static size_t facts_around(const char *line, const char *other) {
    begin_file();
    for (int i = 0; i < 6; i++) {
        line_at(i * 10000, line);
        if (i == 2) line_at(25000, other);
    }
    return end_file()->logs->fact_count;
}

static void nothing_is_folded_across_what_says_otherwise(void **state) {
    assert_int_equal(facts_around("I lead", "owner a; I am a"), 3);
    assert_int_equal(facts_around("I lead", "missed b"), 3);
    assert_int_equal(facts_around("I lead", "owner b; I am a"), 5);
    assert_int_equal(facts_around("I lead", "begins"), 5);
    assert_int_equal(facts_around("missed b", "heard c"), 3);
    assert_int_equal(facts_around("missed b", "heard b"), 5);
    assert_int_equal(facts_around("owner b; I am a", "owner c; I am a"), 5);
}

static void a_long_log_keeps_only_the_pauses_that_matter(void **state) {
    enum { LOOPS = 20000, EVENT = 3000, STALL = 9000 };
    begin_file();
    for (int64_t i = 0; i < LOOPS; i++) {
        if (i > STALL && i < STALL + 30) continue;
        line_at(i * 10000, i < EVENT       ? "x"
                           : i == EVENT    ? "begins"
                           : i < 2 * EVENT ? "I lead"
                                           : "x");
        if (i > EVENT && i < 2 * EVENT) line_at(i * 10000 + 7, "owner a; I am a");
    }
    const struct log *log = end_file()->logs;
    assert_int_equal(log->fact_count, 5);
    assert_in_range(log->span_count, 10, 4096);
    int near = 0, stalls = 0;
    for (size_t i = 0; i < log->span_count; i++) {
        near += labs((long)ms_of(log->spans[i].to_us) - EVENT * 10000) <= 30000;
        stalls += ms_of(log->spans[i].to_us) == STALL * 10000;
    }
    assert_true(near == 6 && stalls == 1);
}

static void a_log_that_is_rotated_within_a_second_keeps_its_order(void **state) {
    read_text(DAY "01 became leader at term 1\n" DAY "01.700 x\n");
    input = log_reader_input(reader, "a.log.1", NULL);
    feed(DAY "01.200 x\n" DAY "01 begins\n");
    const struct log *logs = end_file()->logs;
    assert_string_equal(logs[0].path, "a.log.1");
    assert_true(ms_of(logs[0].facts->at.to_us) == 1700 && ms_of(logs[1].facts->at.from_us) == 1200);
}

static void asking_in_between_changes_nothing(void **state) {
    char whole[600];
    for (int asked = 0; asked < 2; asked++) {
        begin_file();
        for (int i = 0; i < 2500; i++) {
            line_at((i == 7 ? 5 : i) * 1000, i % 700 == 7 ? "begins" : "I lead");
            if (asked && i % 97 == 0) assert_int_equal(log_reader_facts(reader)->lines, i + 1);
        }
        feed(DAY "59.000 beg");
        if (asked) assert_string_equal(told(log_reader_facts(reader)), whole);
        else text_copy(whole, sizeof whole, told(log_reader_facts(reader)));
    }
    feed("ins\n");
    assert_non_null(strstr(told(log_reader_facts(reader)), " 59000 "));
}

static void names_order_the_parts_where_stamps_cannot(void **state) {
    static const char *const paths[] = { "a.log",          "b.log",   "a.log.10.gz",
                                         "b.log-20240305", "a.log.2", "b.log-20240304.bz2",
                                         "a.log.1" };
    struct text order = text_local(200);
    assert_int_equal(begin_with(LOG_RULES), ERR_NONE);
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        input = log_reader_input(reader, paths[i], NULL);
        feed(text_equal(paths[i], "a.log.1") ? DAY "00 x\n" DAY "01 x\n" : DAY "01 x\n");
    }
    const struct facts *facts = end_file();
    for (size_t i = 0; i < facts->log_count; i++) text_addf(&order, "%s ", facts->logs[i].path);
    assert_string_equal(order.at, "a.log.1 a.log.10.gz a.log.2 a.log "
                                  "b.log-20240304.bz2 b.log-20240305 b.log ");
}

static void fragments_of_the_kubelet_are_one_line(void **state) {
    const struct facts *facts = read_text("2024-03-05T07:08:01.1Z stderr P became lea\n"
                                          "2024-03-05T07:08:01.1Z stdout F x\n"
                                          "2024-03-05T07:08:01.1Z stderr P der at term 7 since \n"
                                          "2024-03-05T07:08:01.1Z stderr F 2024-03-05 06:00:00\n"
                                          "2024-03-05T07:08:01.2Z stderr P begins and is cu\n");
    const struct log *log = facts->logs;
    assert_true(facts->lines == 3 && facts->damaged == 1 && facts->log_count == 1);
    assert_true(log->span_count == 1 && log->fact_count == 2);
    assert_true(log->facts[0].term == 7 && log->facts[0].line_no == 1 &&
                log->facts[1].line_no == 5);
}

static void long_fragments_of_docker_are_one_line(void **state) {
    static const char end[] = "\",\"stream\":\"stderr\",\"time\":\"2024-03-05T07:08:01.1Z\"}\n";
    begin_file();
    feed("{\"log\":\"");
    for (size_t i = 0; i < 16384 - strlen("became lea"); i++) feed(".");
    feed("became lea");
    feed(end);
    feed("{\"log\":\"der at term 7\\n");
    for (int i = 0; i < 2; i++) {
        feed(end);
        feed("{\"log\":\"short, and so whole");
    }
    feed(end);
    const struct facts *facts = end_file();
    assert_true(facts->lines == 3 && facts->damaged == 0 && facts->logs->fact_count == 1);
    assert_int_equal(facts->logs->facts->term, 7);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(neighbours_narrow_whole_seconds_and_lines_without_a_stamp),
        cmocka_unit_test(late_lines_are_sorted_in),
        cmocka_unit_test(a_clock_that_goes_back_begins_another_log),
        cmocka_unit_test(lines_that_come_again_count_once_and_are_no_jump),
        cmocka_unit_test(shuffled_lines_are_one_log),
        cmocka_unit_test(newest_first_is_turned_round_and_so_are_ties),
        cmocka_unit_test(what_repeats_at_a_steady_pace_is_folded_but_no_pause),
        cmocka_unit_test(nothing_is_folded_across_what_says_otherwise),
        cmocka_unit_test(a_long_log_keeps_only_the_pauses_that_matter),
        cmocka_unit_test(a_log_that_is_rotated_within_a_second_keeps_its_order),
        cmocka_unit_test(asking_in_between_changes_nothing),
        cmocka_unit_test(names_order_the_parts_where_stamps_cannot),
        cmocka_unit_test(fragments_of_the_kubelet_are_one_line),
        cmocka_unit_test(long_fragments_of_docker_are_one_line),
    };
    return cmocka_run_group_tests(tests, NULL, close_reader);
}
