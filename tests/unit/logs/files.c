/* Tests reading whole logs: line order, repetitions, and files, archives and directories. */
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/files.h"
#include "logs/read/input.h"
#include "logs/read/log_reader.h"
#include "logs/read/log_rules.h"
#include "logs/read/slice.h"
#include "logs/read/stems.h"

#include "unit/logs_fixture.h"

/* ---- order ---- */

#define AT "2024-03-05 00:00:"

static void log_at(int64_t ms, const char *message) {
    feed(text_temp("%s %s\n", date_of(MARCH_5_US + ms * US_PER_MS), message));
}

static long ms_of(int64_t us) {
    return (long)((us - MARCH_5_US) / US_PER_MS);
}

/* Formats each fact as SECOND or SECONDxTIMES.  A / marks where the timestamps went backwards. */
static const char *times(const struct facts *facts) {
    static char bytes[600];
    struct text out = text_init(bytes, sizeof bytes);
    const struct log *log = facts->logs;
    assert_int_equal(facts->log_count, 1);

    uint32_t steps = 0;
    for (const struct fact *fact = log->facts; fact < log->facts + log->fact_count; fact++) {
        for (; steps < fact->backward_jumps; steps++)
            text_append(&out, " /");
        text_appendf(&out, " %s", short_decimal(ms_of(fact->line.at.from_us), 1000).data);
        if (fact->occurrences > 1)
            text_appendf(&out, "x%u", fact->occurrences);
    }

    assert_int_equal(steps, log->backward_jumps);
    return bytes + 1;
}

/* Reads a log described as "MESSAGE: SECOND SECOND; MESSAGE: ...". */
static void facts_of(const char *plan, struct text *out) {
    begin_log();
    while (*plan != '\0') {
        const char *message = text_temp("%.*s", (int)strcspn(plan, ":"), plan);
        plan += strlen(message) + strlen(": ");
        while (*plan >= '0' && *plan <= '9')
            log_at(consume_number(&plan) * 1000, message);
        plan += strspn(plan, "; ");
    }
    text_append(out, times(end_log()));
}

TEST(a_line_without_a_timestamp_has_no_time_and_is_not_counted_with_one_that_has) {
    const struct log *log = read_log("I lead\n" AT "01 I lead\n" AT "09 x\n")->logs;
    assert_true(log->fact_count == 2 && !log->facts[0].has_time && log->facts[1].has_time);
    assert_true(ms_of(log->time_range.from_us) == 1000 && ms_of(log->time_range.to_us) == 9999);
    assert_false(read_log("I lead\n")->logs->has_time);
}

TEST(lines_keep_their_order_and_timestamps_that_run_backwards_are_counted) {
    SCRIPT(facts_of, "begins: 1 4 3 5              => 1 4 3 5\n"
                     "begins: 100 10               => 100 / 10\n"
                     "begins: 1 20 5 6 60 9 22 19  => 1 20 / 5 6 60 / 9 22 / 19\n");

    const struct time_jump *largest = &reader->facts.logs->largest_jump;
    EXPECT_TEXT(largest->before.text, "2024-03-05 00:01:00.000 begins");
    EXPECT_TEXT(largest->after.text, "2024-03-05 00:00:09.000 begins");
    assert_int_equal(largest->after.line_no, 6);
}

TEST(a_log_with_the_newest_line_first_is_reversed_even_within_a_second) {
    begin_log();
    FOR_EACH (line, "04.000 x", "03.500 x", "02 I lead", "02 I run in term 1", "01.000 begins")
        feed(text_temp(AT "%s\n", line));
    const struct facts *facts = end_log();
    EXPECT_TEXT(times(facts), "1 2 2");
    assert_int_equal(facts->logs->facts[1].rule->meanings, MEANS(CANDIDATE));

    SCRIPT(facts_of, "begins: 30 20 10 90 80 => 80 90 / 10 20 30\n"
                     "I lead: 90 80 70 60; begins: 50; I lead: 40 30 20 => 20x2 40 50 60x3 90\n");
}

TEST(names_order_the_parts_of_a_log_where_timestamps_cannot) {
    struct text order = text_local(200);
    assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
    FOR_EACH (path, "a.log", "b.log", "a.log.10.gz", "b.log-20240305", "a.log.2",
              "b.log-20240304.bz2", "a.log.1") {
        input = log_input_open(reader, path);
        feed(text_equal(path, "a.log.1") ? AT "00 x\n" AT "01 x\n" : AT "01 x\n");
    }
    const struct facts *facts = end_log();
    for (size_t i = 0; i < facts->log_count; i++)
        text_appendf(&order, "%s ", facts->logs[i].path);
    EXPECT_TEXT(order.data,
                "a.log.1 a.log.10.gz a.log.2 a.log b.log-20240304.bz2 b.log-20240305 b.log ");
}

/* ---- repetitions ---- */

TEST(of_equal_lines_the_first_and_the_last_are_retained_and_all_are_counted) {
    SCRIPT(facts_of, "I lead: 0 10 20 30 42 52    => 0 52x5\n");
    const struct fact *facts = reader->facts.logs->facts;
    EXPECT_TEXT(facts[0].line.text, AT "00.000 I lead");
    EXPECT_TEXT(facts[1].line.text, AT "52.000 I lead");
    assert_int_equal(facts[1].line.line_no - facts[0].line.line_no, 5);

    SCRIPT(facts_of, "id=3: 0 1 200 207 => 0 207x3\n"
                     "I lead: 0 1 2; took 1s: 3; I lead: 4 5 => 0 3 5x4\n"
                     "I run in term 1: 0; I run in term 2: 1; I run in term 3: 2 => 0 2x2\n");
}

TEST(events_are_all_retained) {
    SCRIPT(facts_of, "begins: 0 1 2 3 => 0 1 2 3\n"
                     "became leader at term 1: 0 1 2 3 => 0 1 2 3\n");
}

TEST(nothing_is_folded_across_a_pause_a_step_back_or_a_change) {
    SCRIPT(facts_of, "I lead: 0 10 20 90 100 110 => 0 20x2 90 110x2\n"
                     "I lead: 20 30 40 10 20 30 => 20 40x2 / 10 30x2\n"
                     "I lead: 0 1 2; begins: 3; I lead: 4 5 6 => 0 2x2 3 4 6x2\n"
                     "I hold term 1: 0 1 2; I hold term 3: 4 5 6 => 0 2x2 4 6x2\n");
}

TEST(flapping_is_never_folded_away) {
    static const char *const pairs[][2] = {
        { "I lead", "owner b; I am a" },
        { "I lead", "I run in term 1" },
        { "owner b; I am a", "owner c; I am a" },
        { "owner b; I am a", "I run in term 1" },
        { "id=1", "id=2" },
    };
    for (size_t pair = 0; pair < COUNT_OF(pairs); pair++) {
        begin_log();
        for (int s = 0; s < 8; s++)
            log_at(s * 1000, pairs[pair][s % 2]);
        EXPECT_TEXT(times(end_log()), "0 1 2 3 4 5 6 7");
    }
}

TEST(the_worst_line_of_a_problem_is_retained) {
    SCRIPT(facts_of, "took 2s: 0 1 2; took 9s: 3; took 1s: 4 5 6 => 0 2x2 3 6x3\n");
}

/* Such lines make the prefilter look for other parts of the pattern. */
TEST(no_match_is_missed_among_many_lines_that_nearly_match) {
    enum { ROUNDS = 600 };
    begin_log();
    for (int i = 0; i < ROUNDS; i++) {
        log_at(i, "became leade, ecame leader");
        log_at(i, text_temp("%*sbecame leader at term %d", i % 40, "", i));
    }

    assert_int_equal(end_log()->logs->fact_count, ROUNDS);
}

/* ---- files and directories ---- */

static void members_of(const char *line, struct text *out) {
    char *rest = text_temp("%s", line);
    const char *paths[8];
    struct slice stems[8];
    size_t count = 0;
    while (rest != NULL)
        paths[count++] = strsep(&rest, " ");
    stems_find(paths, count, stems);
    for (size_t i = 0; i < count; i++) {
        text_append(out, i > 0 ? " " : "");
        text_append_n(out, stems[i].data, stems[i].length);
    }
}

TEST(the_names_of_files_and_dirs_show_whose_logs_they_are) {
    SCRIPT(members_of,
           "x/A.log x/A.sentinel.log x/B.log.1 x/B.log-20261223.zst => A A B B\n"
           "A.log A.sentinel.log A.log.2.gz                       => A A A\n"
           "A.redis.log A.sentinel.log B.redis.log                => A A B\n"
           "syslog syslog.1 syslog.2.gz                           => syslog syslog syslog\n"
           "db1-2026-12-23T10-00-00.000.log db1.log db2.log.2026-12-23 => db1 db1 db2\n"
           "a/etcd.log b/etcd.log b/etcd.log.1                    => a b b\n"
           "./s/a/var/log/redis.log s/a/var/log/sentinel.log s/b/var/log/redis.log => a a b\n"
           "east/etcd.log west/etcd.log                           => east west\n"
           "dc1/a/e.log dc1/b/e.log dc2/a/e.log                   => dc1/a dc1/b dc2/a\n"
           "redis/A.log redis/B.log sentinel/A.log sentinel/B.log => A B A B\n"
           "now/A.log old/A.log.1 now/B.log                       => A A B\n"
           "p/ns_e-0_1f/etcd/0.log p/ns_e-0_1f/etcd/1.log p/ns_e-1_2f/etcd/0.log => e-0 e-0 e-1\n"
           "e-0/etcd/0.log e-1/etcd/3.log                         => e-0 e-1\n"
           "1.log 2.log                                           => 1 2\n"
           "10.0.0.1.log 10.0.0.2.log.1 10.0.0.2.sentinel.log     => 10.0.0.1 10.0.0.2 10.0.0.2\n"
           "etcd.a.log etcd.b.log etcd.b.log.1                    => a b b\n"
           "etcd.a.log etcd.a.log.1                               => etcd etcd\n"
           "/x/.log                                               => .log\n");
}

static char dir[] = "/tmp/logs_files.XXXXXX";

static void remove_dir(void) {
    (void)!system(text_temp("rm -r %s", dir));
}

/* Creates A.log, which is too long for a single read, and a compressed copy named `packed`. */
static void enter_dir(void) {
    static char text[6000 * 40];
    if (*text != '\0')
        return;
    assert_true(mkdtemp(dir) != NULL && chdir(dir) == 0 && atexit(remove_dir) == 0);
    struct text log = text_init(text, sizeof text);
    for (unsigned i = 0; i < 6000; i++)
        text_appendf(&log, "%s %u\n", date_of(MARCH_5_US + i * US_PER_S), i * 2654435761u);
    FILE *plain = fopen("A.log", "w");
    fwrite(text, 1, log.length, plain);
    assert_int_equal(fclose(plain), 0);
    assert_int_equal(system("gzip < A.log > packed"), 0);
}

/* "$ COMMAND" runs a setup command.  Any other line is a path to read. */
static void open_path(const char *line, struct text *out) {
    enter_dir();
    if (consume(&line, "$")) {
        assert_int_equal(system(line), 0);
        return;
    }
    assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
    enum err err = log_files_read(reader, line, &info);
    if (err == ERR_NONE)
        err = log_reader_check_has_logs(reader, &info);
    if (err != ERR_NONE) {
        text_appendf(out, "%s: %s", err_text(err), info.text);
        return;
    }
    const struct facts *facts = log_reader_finish(reader);
    for (size_t i = 0; i < facts->log_count; i++)
        text_appendf(out, "%s=%s ", facts->logs[i].path, facts->logs[i].stem);
    for (size_t i = 0; i < facts->skipped_count; i++)
        text_appendf(out, "-%s ", facts->skipped_paths[i]);
    for (size_t i = 0; i < facts->unread_count; i++)
        text_appendf(out, "!%s ", facts->unread[i].path);
    text_append(out, totals(facts));
}

TEST(an_archive_is_recognised_by_its_bytes_and_read_as_far_as_it_goes) {
    enter_dir();
    FOR_EACH (packer, "zstd", "gzip", "xz", "bzip2") {
        const char *pack = text_temp("%s -1 < A.log > %s 2> /dev/null", packer, packer);
        if (system(pack) != 0) {
            assert_string_not_equal(packer, "gzip"); /* the others may not be installed */
            continue;
        }
        SCRIPT(open_path, text_temp("%s => [...], 6000 lines, 0 damaged, 0 without a timestamp\n"
                                    "$ head -c -2000 %s > cut\n"
                                    "cut => [...] lines, 1 damaged, [...]\n",
                                    packer, packer));
        assert_uint_in_range(reader->facts.lines, 1500, 5999);
    }
}

TEST(no_cut_of_an_archive_goes_unnoticed) {
    enter_dir();
    assert_int_equal(
        system("head -n 40 A.log > x.log; cp x.log y.log; tar cf whole.tar x.log y.log"), 0);
    FOR_EACH (packer, "cat", "gzip", "xz -0", "bzip2", "zstd", "zip -q - x.log y.log") {
        if (system(text_temp("%s < whole.tar > cut 2> /dev/null", packer)) != 0)
            continue; /* it is not installed */

        /* The zeros that pad a tar file, and the index of a zip file, hold no lines. */
        struct stat file;
        assert_int_equal(stat("cut", &file), 0);
        const bool is_tar = text_equal(packer, "cat");
        for (off_t bytes = file.st_size - 1; bytes > 0;
             bytes -= is_tar ? 1 + (bytes - 1) % 256 : 7) {
            assert_int_equal(truncate("cut", bytes), 0);
            assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
            (void)log_files_read(reader, "cut", &info);
            const struct facts *facts = log_reader_finish(reader);
            if (facts->unread_count == 0 && facts->lines != 80)
                fail_msg("%s, cut to %ld bytes", packer, (long)bytes);
        }
    }
}

TEST(bytes_that_the_caller_has_read_already_count) {
    char head[3];
    enter_dir();
    const int fd = open("packed", O_RDONLY);
    assert_int_equal(read(fd, head, sizeof head), sizeof head);
    assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
    assert_false(log_files_read_descriptor(reader, "stdin", fd, head, sizeof head, &info));
    assert_int_equal(log_reader_finish(reader)->lines, 6000);
    close(fd);
}

TEST(a_file_that_is_not_a_log_is_rejected_with_the_reason) {
    SCRIPT(open_path, "$ : > e; echo words > w; tail -c 3000 packed > b; head -c 20 packed > z\n"
                      "$ cp A.log n.csv; mkdir none few; cp e w few\n"
                      "e       => bad trace: e is empty\n"
                      "w       => bad trace: w has no timestamp in a supported format\n"
                      "b       => bad trace: b is not UTF-8 text: [...]\n"
                      "z       => bad trace: z is damaged (truncated gzip data)[...]\n"
                      "n.csv   => bad trace: n.csv is not a log\n"
                      "none    => bad trace: none is a directory without logs\n"
                      "few     => bad trace: few/e is empty, and no other file is a log\n"
                      "nowhere => bad usage: cannot open nowhere: No such file or directory\n");
}

TEST(an_archive_that_asks_for_a_huge_window_is_rejected) {
    /* Frames of zstd with one line, and with windows of 64 and 128 MiB. */
    SCRIPT(open_path, "$ printf '\\50\\265\\57\\375\\0\\200\\261\\0\\0%s\\n' '" AT "00 x' > wide\n"
                      "wide => [...], 1 lines, 0 damaged, [...]\n"
                      "$ printf '\\50\\265\\57\\375\\0\\210\\261\\0\\0%s\\n' '" AT "00 x' > wide\n"
                      "wide => bad trace: wide needs more than 64 MiB of memory [...]\n");
    if (system("xz --lzma2=dict=96MiB,mf=hc3 < A.log > wide 2> /dev/null") != 0)
        return; /* xz is not installed */

    SCRIPT(open_path, "wide => bad trace: wide needs more than 64 MiB of memory [...]\n"
                      "$ xz --lzma2=dict=64MiB,mf=hc3 < A.log > wide; tar cf t wide\n"
                      "wide => [...], 6000 lines, 0 damaged, [...]\n"
                      "t    => [...], 6000 lines, 0 damaged, [...]\n"
                      "$ xz --lzma2=dict=32MiB,mf=hc3 < t > t.xz\n"
                      "t.xz => bad trace: t.xz/wide needs more than 64 MiB of memory [...]\n");
}

TEST(gzip_is_read_to_its_last_byte_and_its_checksum_counts) {
    SCRIPT(open_path, "$ head -c -8 packed > cut; (cat cut; printf 12345678) > wrong\n"
                      "$ (head -n 9 A.log | gzip; tail -n 3 A.log | gzip; printf '\\0\\0') > two\n"
                      "cut   => [...], 6000 lines, 1 damaged, [...]\n"
                      "wrong => [...], 6000 lines, 1 damaged, [...]\n"
                      "two   => [...], 12 lines, 0 damaged, [...]\n");
}

static bool accepts(const char *line) {
    const enum err err = log_input_feed(input, line, strlen(line), &info);
    assert_true(err == ERR_NONE || err == ERR_BUDGET);
    return err == ERR_NONE;
}

TEST(the_names_in_the_logs_have_a_limit) {
    static char header[60000];
    begin_log();
    for (int i = 0; i == 0 || accepts(header); i++) {
        assert_true(i < 1000);
        snprintf(header, sizeof header, "==> %050000d <==\n", i);
    }
    EXPECT_TEXT(info.text, "at a.log, the names in the logs exceed 32 MiB: [...]");
}

TEST(the_writers_of_all_files_have_a_limit) {
    begin_log();
    for (int i = 0; accepts(text_temp("db%d | 2024-03-05 07:00:00 x\n", i)); i++) {
        assert_true(i < 10000);
        if (i % 100 == 0)
            input = log_input_open(reader, "b.log");
    }
    EXPECT_TEXT(info.text, "at b.log, the logs exceed 10000 log sources: [...]");
}

TEST(the_facts_have_a_limit_to_which_repetitions_do_not_count) {
    begin_log();
    for (int i = 0; i < 1000; i++)
        log_at(i, "I lead");

    int accepted = 0;
    while (accepted < 600000 && accepts(AT "01 begins\n"))
        accepted++;
    assert_int_equal(accepted, 500000 - 2);
    EXPECT_TEXT(info.text, "at a.log, the logs exceed 500000 distinct lines [...]");
}

TEST(a_dir_is_read_recursively_and_each_file_once) {
    SCRIPT(open_path,
           "$ mkdir -p f/a f/b; cp A.log f/a/e.log; cp packed f/b/e.log.1; tail A.log > f/b/e.log\n"
           "$ cp A.log f/truth.csv; tail -c 3000 packed > f/db\n"
           "$ ln -s e.log f/a/link.log; ln -s .. f/b/up; mkfifo f/pipe\n"
           "f/ => f/a/e.log=a f/b/e.log.1=b f/b/e.log=b -f/pipe -f/truth.csv !f/b/up !f/db 3[...]");
}

TEST(a_copy_of_a_log_does_not_count_even_if_it_is_shorter) {
    SCRIPT(open_path,
           "$ mkdir c; head -n 700 A.log > c/A.log; cp A.log c/A.txt; cp packed c/A.zst\n"
           "$ cp A.log c/B.log; sed '2,$s/$/ x/' A.log > c/B.x.log\n"
           "c => c/A.txt=A c/B.log=B c/B.x.log=B 3 logs, 18000 lines, [...]\n");
}

TEST(a_part_of_a_log_without_a_zone_has_that_of_the_part_before_it) {
    SCRIPT(open_path, "$ mkdir zones; echo '2024-03-05 02:00:09 begins' > zones/A.log\n"
                      "$ cp zones/A.log zones/B.log\n"
                      "$ printf '2024-03-05 02:00:00%s x\\n' ' +02:00' '' > zones/A.log.1\n"
                      "zones => zones/A.log.1=A zones/A.log=A zones/B.log=B [...]\n");
    const struct log *logs = reader->facts.logs;
    assert_true(logs[1].has_zone && logs[1].utc_offset_s == 7200 && !logs[2].has_zone);
    assert_int_equal(ms_of(logs[1].facts->line.at.from_us), 9000);
}
