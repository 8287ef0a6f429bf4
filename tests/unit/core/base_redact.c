/* Tests the filter for secrets.  systems/test_secrets.py checks that every output passes it. */
#include <ctype.h>
#include <fcntl.h>
#include <unistd.h>

#include "core/base/macros.h"
#include "core/base/redact.h"
#include "core/base/rng.h"
#include "runtime/program/redact_file.h"
#include "runtime/session/known_secrets.h"
#include "runtime/threads/memory.h"

#include "unit/test.h"

/* In the lines of these tests, ` stands for a double quote and ^ for a backslash. */
static void replace(char *line, const char *from, const char *to) {
    for (char *at = line; (at = strpbrk(at, from)) != NULL; at++)
        *at = to[strchr(from, *at) - from];
}

static void hidden(const char *line, struct text *out) {
    char copy[256];
    text_copy(copy, sizeof copy, line);
    replace(copy, "`^", "\"\\");
    redact_in_place(copy, strlen(copy));
    replace(copy, "\"\\", "`^");
    text_append(out, text_equal(copy, line) ? "unchanged" : copy);
}

TEST(the_value_of_a_key_is_hidden_however_it_is_quoted) {
    SCRIPT(hidden, "db_password=a,b`c user=u            => db_password=***** user=u\n"
                   "PASSWORD 'it''s so' x               => PASSWORD '********' x\n"
                   "password='cut of                    => password='******\n"
                   "{`password`: `a ^`b^^`, `k`: 1}     => {`password`: `*******`, `k`: 1}\n"
                   "{`password`:1234,`k`:1}             => {`password`:****,`k`:1}\n"
                   "{`password`:[`a`,`b`]}              => {`password`:[*******]}\n"
                   "{`m`:`password=abc`,`k`:1}          => {`m`:`password=***`,`k`:1}\n"
                   "`{^`passwd^`:^`a^^^` b^`}`          => `{^`passwd^`:^`*******^`}`\n"
                   "password^u003d^u0027a b^u0027 x     => password^u003d^u0027***^u0027 x\n"
                   "1,`{``password``:``a b``,``k``:1}`  => 1,`{``password``:``***``,``k``:1}`\n");
}

TEST(escapes_and_the_end_of_an_enclosing_string_are_recognised) {
    SCRIPT(hidden, "{`u`:`x:^/^/u:ab@h`,`n`:`r@h`}   => {`u`:`x:^/^/u:**@h`,`n`:`r@h`}\n"
                   "{`m`:`token^u003d42`,`k`:`v`}    => unchanged\n"
                   "{`m`:`bad password`,`k`:`v`}     => unchanged\n"
                   "{`m`:`password=`,`k`:`v`}        => unchanged\n"
                   "{`password`:``,`k`:`v`}          => unchanged\n"
                   "{`u`:`http://h:80`,`n`:`r@h`}    => unchanged\n");
}

/* Checks a row of tests/data/secrets.txt, without its first word. */
static void check_row(const char *row) {
    struct text line = text_local(256), expected = text_local(256);
    for (bool is_secret = false; *row != '\0'; row++) {
        if (*row == '<' || (*row == '>' && is_secret)) {
            is_secret = *row == '<';
            continue;
        }
        text_append_char(&line, *row);
        text_append_char(&expected, is_secret ? '*' : *row);
    }

    redact_in_place(line.data, line.length);
    assert_string_equal(line.data, expected.data);
}

TEST(the_shared_examples_hold) {
    assert_true(known_secrets_add("abd"));
    FILE *file = fopen("tests/data/secrets.txt", "r");
    REQUIRE(file != NULL);
    int checked = 0;
    for (char row[256]; fgets(row, sizeof row, file) != NULL;) {
        row[strcspn(row, "\n")] = '\0';
        if (*row == '\0' || *row == '#' ||
            (text_starts_with(row, "setting") && isdigit((unsigned char)strchr(row, '=')[2])))
            continue;
        check_row(strchr(row, ' ') + 1);
        checked++;
    }
    fclose(file);
    assert_true(checked > 0);
}

TEST(the_quotes_of_a_shell_command_stay_balanced) {
    SCRIPT(hidden, "--app 'TOKEN=abc' --works 'a b'   => --app 'TOKEN=***' --works 'a b'\n"
                   "'TOKEN='^''a b'^'' ./app' -q      => 'TOKEN='^''***'^'' ./app' -q\n"
                   "'TOKEN=a'^''b' -q                 => 'TOKEN=******' -q\n"
                   "sh -c 'TOKEN=abc; ./app'          => sh -c 'TOKEN=***; ./app'\n");
}

TEST(colours_do_not_separate_a_name_from_its_value) {
    char line[] = "\033[36mpassword\033[0m=\033[1mabc\033[0m x\nAUTH\nnext";
    redact_in_place(line, strlen(line));
    assert_string_equal(line, "\033[36mpassword\033[0m=\033[1m***\033[0m x\nAUTH\nnext");
}

TEST(display_text_hides_a_secret_wherever_it_is_cut_and_exact_text_keeps_it) {
    static const char line[] = "to x://u:Z1Z2Z3Z4@h with Z5Z6Z7Z8 now";
    assert_true(known_secrets_add("Z5Z6Z7Z8"));
    for (size_t bytes = 1; bytes <= sizeof line; bytes++) {
        char out[sizeof line];
        assert_null(strchr(text_format(out, bytes, "%s", line), 'Z'));
        text_copy(out, bytes, line);
        assert_true(bytes == sizeof line || strchr(out, 'Z') == NULL);
    }

    char exact[sizeof line];
    assert_true(text_copy_exact(exact, sizeof exact, line));
    assert_string_equal(exact, line);
}

TEST(variables_and_arguments_are_known_by_their_names) {
    static const char *const variables[][2] = {
        { "DB_PASSWORD", "swordfish" }, { "STRIPE_KEY", "sk_1234567890" },
        { "LOCK_KEY", "nightly" },      { "LAST_TOKEN", "4711" },
        { "TOKEN_TTL", "750ms" },       { "APP_CREDENTIALS", "/dev/null" },
        { "REDIS_PASSWORD", "redis" },  { "DSN", "x://u:p%40ss1@h" },
    };
    for (size_t i = 0; i < COUNT_OF(variables); i++)
        assert_int_equal(setenv(variables[i][0], variables[i][1], 1), 0);
    assert_true(known_secrets_add_environment());
    assert_true(known_secrets_add_arguments((char *[]){
        (char[]){ "--api-key" }, (char[]){ "k3y k3y" }, (char[]){ "PASSWORD=pw11&a=b" },
        (char[]){ "--app" }, (char[]){ "MAIL_KEY=k4y4k4 TOKEN=$API_TOKEN ./app" }, NULL }));

    SCRIPT(hidden,
           "swordfish swordfishes sk_1234567890x => ********* swordfishes *************x\n"
           "nightly 4711 750ms /dev/null redis   => unchanged\n"
           "k4y4k4 $API_TOKEN ./app              => ****** $API_TOKEN ./app\n"
           "the password is redis                => the password is *****\n"
           "p@ss1 p%40ss1 k3y k3y pw11 k3y%20k3y => ***** ******* ******* **** *********\n");
}

TEST(a_known_value_is_found_however_its_punctuation_is_escaped) {
    assert_true(known_secrets_add("Wä 'w\"/&w1"));
    FOR_EACH (spelling, "W%C3%A4+%27w%22/%26w1", "W\\u00e4 'w\\\"\\/\\u0026w1", "Wä \\'w\"/&w1",
              "Wä &#39;w&quot;/&amp;w1", "Wä '\\''w\"/&w1", "W\\xc3\\xa4\\ 'w\"/&w1") {
        char line[64];
        text_copy(line, sizeof line, spelling);
        redact_in_place(line, strlen(line));
        assert_int_equal(strspn(line, "*"), strlen(spelling));
    }

    assert_true(known_secrets_add("V'\\''v1"));
    SCRIPT(hidden, "V'^''^'^'''^''v1 => ****************\n");
    SCRIPT(hidden, "Wä 'w`/&w2 Wax'w`/&w1 => unchanged\n");
}

TEST(a_value_that_is_added_again_takes_no_more_space) {
    for (int i = 0; i < 2000; i++)
        assert_true(known_secrets_add(text_temp("%0200d", 7)));
}

TEST(markup_and_private_keys_keep_their_frame) {
    char text[] = "<password>abc</password> ACL SETUSER u on >abc ~*\n\033[1mBearer \033[0mabc\n"
                  "-----BEGIN PRIVATE KEY-----\nMIIE\nab==\n-----END PRIVATE KEY-----\nnext";
    redact_in_place(text, strlen(text));
    assert_string_equal(
        text, "<password>***</password> ACL SETUSER u on >*** ~*\n\033[1mBearer \033[0m***\n"
              "-----BEGIN PRIVATE KEY-----\n****\n****\n-----END PRIVATE KEY-----\nnext");
}

TEST(any_text_is_read_within_its_bounds_and_keeps_its_lines) {
    static const char *const parts[] = { "password", "AUTH", "token", "Bearer", "=",     ":",
                                         " ",        "\"",   "'",     "\\",     "u00",   "://",
                                         "@",        "\n",   "a1",    "@tcp(",  "mysql", " -p",
                                         "\033",     "[",    ",",     "-",      "$",     "<",
                                         "'\\''",    "is",   "\xff" };
    struct rng rng;
    rng_init(&rng, 1);
    for (int round = 0; round < 20000; round++) {
        struct text text = text_local(128);
        for (uint64_t left = 1 + rng_below(&rng, 10); left > 0; left--)
            text_append(&text, parts[rng_below(&rng, COUNT_OF(parts))]);

        char *copy = memcpy(xmalloc(text.length), text.data, text.length); /* without a NUL */
        redact_in_place(copy, text.length);
        for (size_t i = 0; i < text.length; i++)
            assert_true(copy[i] == text.data[i] || (copy[i] == '*' && text.data[i] != '\n'));
        free(copy);
    }
}

TEST(a_large_log_has_no_secret_left_between_its_chunks) {
    char dir[] = "/tmp/redact-XXXXXX", path[64];
    assert_true(known_secrets_add("Y5Y6Y7Y8"));
    assert_non_null(mkdtemp(dir));
    assert_true(text_format_exact(path, sizeof path, "%s/A.log", dir));
    FILE *file = fopen(path, "w+");
    REQUIRE(file != NULL);
    for (int i = 0; i < 30000; i++)
        assert_true(fputs("Y5Y6Y7Y8 x://u:Y1Y2Y3@h\n", file) >= 0);
    assert_int_equal(fflush(file), 0);

    char part[9] = "";
    assert_int_equal(redact_pread(fileno(file), part, 8, 4), 8);
    assert_string_equal(part, "**** x:/");

    redact_files(dir);
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    int count = 0;
    for (char line[64]; fgets(line, sizeof line, file) != NULL; count++)
        assert_string_equal(line, "******** x://u:******@h\n");
    assert_int_equal(count, 30000);
    assert_int_equal(fclose(file) | unlink(path) | rmdir(dir), 0);
}
