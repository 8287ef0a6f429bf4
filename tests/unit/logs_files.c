/* Files and folders: their names, archives, and what is no log. */
#include <fcntl.h>
#include <unistd.h>
#include <zstd.h>

#include "unit/logs_fed.h"

static void stems_tell_members_apart(void **state) {
    static const char *const cases[][2] = {
        { "x/A.log x/A.sentinel.log x/B.log.1 x/B.log-20261223.zst", "A A B B" },
        { "A.log A.sentinel.log A.log.2.gz", "A A A" },
        { "A.redis.log A.sentinel.log B.redis.log", "A A B" },
        { "syslog syslog.1 syslog.2.gz", "syslog syslog syslog" },
        { "db1-2026-12-23T10-00-00.000.log db1.log db2.log.2026-12-23", "db1 db1 db2" },
        { "a/etcd.log b/etcd.log b/etcd.log.1", "a b b" },
        { "./s/a/var/log/redis.log s/a/var/log/sentinel.log s/b/var/log/redis.log", "a a b" },
        { "east/etcd.log west/etcd.log", "east west" },
        { "dc1/a/e.log dc1/b/e.log dc2/a/e.log", "dc1/a dc1/b dc2/a" },
        { "redis/A.log redis/B.log sentinel/A.log sentinel/B.log", "A B A B" },
        { "now/A.log old/A.log.1 now/B.log", "A A B" },
        { "p/ns_e-0_1f/etcd/0.log p/ns_e-0_1f/etcd/1.log p/ns_e-1_2f/etcd/0.log", "e-0 e-0 e-1" },
        { "e-0/etcd/0.log e-1/etcd/3.log", "e-0 e-1" },
        { "1.log 2.log", "1 2" },
        { "10.0.0.1.log 10.0.0.2.log.1 10.0.0.2.sentinel.log", "10.0.0.1 10.0.0.2 10.0.0.2" },
        { "etcd.a.log etcd.b.log etcd.b.log.1", "a b b" },
        { "etcd.a.log etcd.a.log.1", "etcd etcd" },
        { "/x/.log", ".log" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char all[200], *rest = all;
        const char *paths[8];
        struct piece stems[8];
        size_t count = 0;
        text_copy(all, sizeof all, cases[i][0]);
        while (rest != NULL) paths[count++] = strsep(&rest, " ");
        stems_find(paths, count, stems);
        struct text out = text_local(200);
        for (size_t k = 0; k < count; k++) {
            text_add(&out, k > 0 ? " " : "");
            text_add_n(&out, stems[k].at, stems[k].length);
        }
        assert_string_equal(out.at, cases[i][1]);
    }
}

static char folder[] = "/tmp/logs_files.XXXXXX";
enum { LINES = 6000 }; /* more than one piece that is read */

static bool shell(const char *command) {
    return system(command) == 0;
}

static int enter(void **state) {
    static char text[LINES * 40], packed[sizeof text];
    size_t length = 0;
    if (mkdtemp(folder) == NULL || chdir(folder) != 0) return 1;
    for (int i = 0; i < LINES; i++) {
        length += (size_t)snprintf(text + length, 40, "%s %u\n", when(MARCH_5_US + i * US_PER_S),
                                   (unsigned)i * 2654435761u);
    }
    const size_t bytes = ZSTD_compress(packed, sizeof packed, text, length, 1);
    FILE *plain = fopen("A.log", "w"), *zstd = fopen("zstd", "w");
    fwrite(text, 1, length, plain);
    fwrite(packed, 1, bytes, zstd);
    return fclose(plain) | fclose(zstd);
}

static int leave(void **state) {
    char command[64];
    snprintf(command, sizeof command, "rm -r %s", folder);
    return close_reader(state) | !shell(command);
}

static enum err read_path(const char *path) {
    assert_int_equal(begin_with(LOG_RULES), ERR_NONE);
    const enum err err = log_reader_path(reader, path, &info);
    return err != ERR_NONE ? err : log_reader_check(reader, &info);
}

static void archives_are_known_by_their_bytes_and_give_what_they_have(void **state) {
    static const char *const programs[] = { "zstd", "gzip", "xz", "bzip2" };
    for (int i = 0; i < 4; i++) {
        char command[100];
        snprintf(command, sizeof command, "%s -1 < A.log > %s 2> /dev/null", programs[i],
                 programs[i]);
        if (i > 0 && !shell(command)) {
            assert_true(i > 1); /* only gzip is on every machine */
            continue;
        }
        assert_int_equal(read_path(programs[i]), ERR_NONE);
        const struct facts *facts = log_reader_facts(reader);
        assert_true(facts->lines == LINES && facts->damaged == 0 && facts->unstamped == 0);
        snprintf(command, sizeof command, "head -c -2000 %s > cut", programs[i]);
        assert_true(shell(command));
        assert_int_equal(read_path("cut"), ERR_NONE);
        assert_in_range(log_reader_facts(reader)->lines, LINES / 3, LINES - 1);
        assert_int_equal(log_reader_facts(reader)->damaged, 1);
    }
}

static void bytes_that_were_read_already_count(void **state) {
    char head[3];
    const int fd = open("zstd", O_RDONLY);
    assert_int_equal(read(fd, head, sizeof head), sizeof head);
    assert_int_equal(begin_with(LOG_RULES), ERR_NONE);
    assert_int_equal(log_reader_descriptor(reader, "stdin", fd, head, sizeof head, &info),
                     ERR_NONE);
    assert_int_equal(log_reader_facts(reader)->lines, LINES);
    close(fd);
}

static void what_is_no_log_gets_a_sentence(void **state) {
    static const char *const cases[][3] = {
        { ": > e", "e", "e is empty" },
        { "echo it begins > w", "w", "w has no line with a time stamp" },
        { "tail -c 3000 zstd > b", "b", "b is no log: it is not text" },
        { "head -c 20 zstd > z", "z", "z is a damaged archive" },
        { "tar cf t A.log", "t", "t is a tar archive: unpack it, and name its folder" },
        { "cp A.log n.csv", "n.csv", "n.csv is no log" },
        { "mkdir none", "none", "none is a folder without logs" },
        { "mkdir few; cp e w few", "few", "few/e is empty, and no other file is a log" },
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_true(shell(cases[i][0]));
        assert_int_equal(read_path(cases[i][1]), ERR_TRACE);
        assert_string_equal(info.text, cases[i][2]);
    }
    assert_int_equal(read_path("nowhere"), ERR_USAGE);
    assert_string_equal(info.text, "cannot open nowhere: No such file or directory");
}

static void a_folder_is_read_to_its_depths_and_each_file_once(void **state) {
    assert_true(shell(
        "mkdir -p f/a f/b && cp A.log f/a/e.log && cp zstd f/b/e.log.1 && cd f && "
        "cp ../A.log truth.csv && tail -n 9 ../A.log > b/e.log && tail -c 3000 ../zstd > db && "
        "ln -s e.log a/link.log && ln -s .. b/up && mkfifo pipe"));
    assert_int_equal(read_path("f/"), ERR_NONE);
    const struct facts *facts = log_reader_facts(reader);
    struct text out = text_local(200);
    for (size_t i = 0; i < facts->log_count; i++)
        text_addf(&out, "%s=%s ", facts->logs[i].path, facts->logs[i].stem);
    for (size_t i = 0; i < facts->skipped_count; i++) text_addf(&out, "-%s ", facts->skipped[i]);
    assert_string_equal(
        out.at, "f/a/e.log=a f/b/e.log.1=b f/b/e.log=b -f/b/up -f/db -f/pipe -f/truth.csv ");
}

static void a_copy_does_not_count_even_if_it_is_shorter(void **state) {
    assert_true(shell("mkdir c && head -n 700 A.log > c/A.log && cp A.log c/A.txt && "
                      "cp zstd c/A.zst && cp A.log c/B.log && sed '2,$s/$/ x/' A.log > c/B.x.log"));
    assert_int_equal(read_path("c"), ERR_NONE);
    const struct facts *facts = log_reader_facts(reader);
    assert_true(facts->log_count == 3 && facts->lines == 3 * LINES && facts->skipped_count == 0);
    assert_string_equal(facts->logs[0].path, "c/A.txt");
}

static void a_part_without_a_zone_has_that_of_the_part_before_it(void **state) {
    assert_true(
        shell("mkdir zones && cd zones && echo '2024-03-05 02:00:09 x' | tee A.log > B.log && "
              "printf '2024-03-05 02:00:00%s x\\n' ' +02:00' '' > A.log.1"));
    assert_int_equal(read_path("zones"), ERR_NONE);
    const struct log *logs = log_reader_facts(reader)->logs;
    assert_true(logs[1].zoned && logs[1].zone_s == 7200 && !logs[2].zoned);
    assert_int_equal(logs[1].spans[0].from_us, MARCH_5_US + 9 * US_PER_S);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stems_tell_members_apart),
        cmocka_unit_test(archives_are_known_by_their_bytes_and_give_what_they_have),
        cmocka_unit_test(bytes_that_were_read_already_count),
        cmocka_unit_test(what_is_no_log_gets_a_sentence),
        cmocka_unit_test(a_folder_is_read_to_its_depths_and_each_file_once),
        cmocka_unit_test(a_copy_does_not_count_even_if_it_is_shorter),
        cmocka_unit_test(a_part_without_a_zone_has_that_of_the_part_before_it),
    };
    return cmocka_run_group_tests(tests, enter, leave);
}
