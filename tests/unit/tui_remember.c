/* Goal: the file of choices is read whatever is in its place, and written so that nothing of its
 * owner's is lost.  Method: folders of our own, and what people and accidents leave in them. */
#include "tui_rig.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tui/remember.h"

static char folder[] = "/tmp/ringleader-XXXXXX", path[100];
static struct choices choices;
static char wrong[ANSWER_BYTES];

static void put(const char *text) {
    unlink(path); /* a fifo would wait */
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(text, file);
    assert_int_equal(fclose(file), 0);
}

static void has(const char *text) {
    char bytes[1000] = "";
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    bytes[fread(bytes, 1, sizeof bytes - 1, file)] = '\0';
    fclose(file);
    assert_string_equal(bytes, text);
}

static void reads(enum theme theme, const char *mistake) {
    remembered(&choices, wrong);
    assert_int_equal(choices.theme, theme);
    if ((*mistake == '\0') != (wrong[0] == '\0') || strstr(wrong, mistake) == NULL)
        fail_msg("`%s`, not `%s`", wrong, mistake);
}

static void all_but_the_mistakes_is_read(void **state) {
    put("# mine\r\nspeed 0.5\r\n\r\ncolor red\r\nkey x\r\ntheme light");
    reads(THEME_LIGHT, "~/ringleader/config:4:1: expected `theme` or `speed`, not `color`");
    assert_int_equal(choices.speed_permille, 500);
}

static void whatever_is_in_its_place_hurts_nobody(void **state) {
    static char large[1 << 17];
    put("theme light\n\x7f"
        "ELF\x01\x02\n\xff\xfe");
    reads(THEME_LIGHT, ":2:1: a control character");
    memset(large, '#', sizeof large - 1);
    put(large);
    reads(THEME_DARK, "config is not read: it is too large");
    unlink(path);
    reads(THEME_DARK, "");
    assert_int_equal(mkfifo(path, 0600), 0);
    reads(THEME_DARK, "it is no file");
    unlink(path);
    assert_int_equal(mkdir(path, 0700), 0);
    reads(THEME_DARK, "it is no file");
    rmdir(path);
    assert_int_equal(symlink(path, path), 0);
    reads(THEME_DARK, "config is not read: ");
    unlink(path);
}

static void comments_and_words_of_others_stay(void **state) {
    char why[ANSWER_BYTES];
    open_ring("");
    d.speed_permille = 0;
    put("# for the beamer\ntheme contrast\n\nfont large\nspeed 2\ntheme mono");
    d.theme = THEME_LIGHT;
    assert_true(remember(&d, false, why));
    assert_string_equal(d.answer, "remembered in ~/ringleader/config: theme light");
    has("# for the beamer\ntheme light\n\nfont large\n");
    d.speed_permille = 250;
    assert_true(remember(&d, false, why));
    has("# for the beamer\ntheme light\n\nfont large\nspeed 0.25\n");
    assert_true(remember(&d, true, why));
    has("# for the beamer\n\nfont large\n");
    close_ring();
}

static void a_link_stays_a_link_and_nothing_is_left_beside(void **state) {
    char why[ANSWER_BYTES], collected[120];
    struct stat status;
    snprintf(collected, sizeof collected, "%s/dotfile", folder);
    open_ring("");
    d.theme = THEME_MONO;
    unlink(path);
    put("");
    assert_int_equal(rename(path, collected), 0);
    assert_int_equal(symlink(collected, path), 0);
    assert_true(remember(&d, false, why));
    has("theme mono\nspeed 1\n");
    assert_int_equal(lstat(path, &status), 0);
    assert_true(S_ISLNK(status.st_mode));
    unlink(path);
    assert_int_equal(unlink(collected), 0);
    snprintf(collected, sizeof collected, "%s/ringleader", folder);
    assert_int_equal(rmdir(collected), 0); /* it is empty */
    assert_true(remember(&d, false, why)); /* and comes back */
    has("theme mono\nspeed 1\n");
    close_ring();
}

static void what_cannot_be_written_is_told(void **state) {
    char why[ANSWER_BYTES];
    open_ring("");
    unlink(path);
    assert_int_equal(mkfifo(path, 0600), 0);
    assert_false(remember(&d, false, why));
    assert_string_equal(why, "cannot write ~/ringleader/config: it is no file");
    unlink(path);
    setenv("XDG_CONFIG_HOME", "/dev/null", 1);
    assert_false(remember(&d, false, why));
    assert_string_equal(why, "cannot write /dev/null/ringleader/config: Not a directory");
    unsetenv("XDG_CONFIG_HOME");
    unsetenv("HOME");
    assert_false(remember(&d, false, why));
    assert_string_equal(why, "HOME is not set: there is no place for it");
    reads(THEME_DARK, "");
    close_ring();
}

static int make_home(void **state) {
    if (mkdtemp(folder) == NULL) return -1;
    setenv("HOME", folder, 1);
    setenv("XDG_CONFIG_HOME", folder, 1);
    snprintf(path, sizeof path, "%s/ringleader", folder);
    if (mkdir(path, 0700) != 0) return -1;
    strcat(path, "/config");
    return 0;
}

static int remove_home(void **state) {
    unlink(path);
    *strrchr(path, '/') = '\0';
    return rmdir(path) == 0 && rmdir(folder) == 0 ? 0 : -1;
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_but_the_mistakes_is_read),
        cmocka_unit_test(whatever_is_in_its_place_hurts_nobody),
        cmocka_unit_test(comments_and_words_of_others_stay),
        cmocka_unit_test(a_link_stays_a_link_and_nothing_is_left_beside),
        cmocka_unit_test(what_cannot_be_written_is_told),
    };
    return cmocka_run_group_tests(tests, make_home, remove_home);
}
