/* The free text of `note`, `say` and the like stays text, and never hides a statement. */
#include <string.h>

#include "core/base/macros.h"
#include "core/base/reader.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/scenario/one_liner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"

#include "unit/test.h"

static struct scenario scenario;

/* Prints the statements with `|` between them, and each note as it is. */
static void in_file(const char *text, struct text *out) {
    struct statement_error error;
    if (scenario_parse(text, strlen(text), "", &scenario, &error, 1) > 0) {
        text_appendf(out, "%u: %s", (unsigned)error.column, error.message);
        return;
    }

    for (int i = 0; i < scenario.count; i++) {
        const struct statement *statement = &scenario.line[i].statement;
        text_append(out, i > 0 ? "|" : "");
        if (statement->kind == STATEMENT_COMMAND && statement->command.kind == COMMAND_NOTE)
            command_print(&statement->command, out);
        else
            statement_print(statement, out);
    }
}

static void in_one_liner(const char *text, struct text *out) {
    char bytes[2 * SCRIPT_LINE_BYTES + 1];
    struct text lines = text_init(bytes, one_liner_split_bytes(strlen(text)));
    one_liner_split(text, strlen(text), &lines);
    assert_false(lines.truncated);
    in_file(lines.data, out);
}

static void at_prompt(const char *text, struct text *out) {
    struct statement statement;
    struct statement_error error;
    text_append(out, statement_parse(text, strlen(text), 3, &statement, &error)
                         ? statement.command.note
                         : error.message);
}

#define SWALLOWED "the statement after this `;` would only be text[...]\n"

TEST(text_does_not_swallow_a_statement) {
    SCRIPT(in_file, "1s note first; 2s kill A    => 14: " SWALLOWED
                    "note a;kill leader          => 7: " SWALLOWED
                    "note a; b; heal # c         => 10: " SWALLOWED
                    "note a#1; +1s kil A         => 9: " SWALLOWED
                    "note \"a\"; expect leader   => 9: " SWALLOWED
                    "note t[1]; kill A; note t[2] => 10: " SWALLOWED
                    "ask note a; end             => 11: " SWALLOWED
                    "say Look; kill A            => 9: " SWALLOWED
                    "wait key x; kill A          => 11: " SWALLOWED
                    "needs leases; 1s kill A     => 13: " SWALLOWED);
    SCRIPT(at_prompt, "note a; kill A => " SWALLOWED "note issue#12; b => issue#12; b\n");
}

TEST(prose_may_have_semicolons_and_number_signs) {
    SCRIPT(in_file, "note A dies; then B leads      => note A dies; then B leads\n"
                    "note slow; note that A waits;  => note slow; note that A waits;\n"
                    "say Wait; kill the leader now  => say Wait; kill the leader now\n"
                    "say a\\; kill A                => say a\\; kill A\n"
                    "note a # b; kill A             => note a\n"
                    "note #1 is issue#2 # why       => note #1 is issue#2\n"
                    "say You are #1                 => say You are #1\n"
                    "say # nothing                  => say\n"
                    "note \"a; kill A # b\" # why   => note a; kill A # b\n"
                    "note \"a\" and \"b\"           => note \"a\" and \"b\"\n");
}

TEST(a_semicolon_ends_the_note_of_a_one_liner) {
    SCRIPT(in_one_liner, "note a; kill A; note b # c;heal  => note a|kill A|note b # c|heal\n"
                         "note a\\; kill A; say b\\; end   => note a; kill A|say b\\; end\n"
                         "note 5\" disk; heal; note 3\" #1 => note 5\" disk|heal|note 3\" #1\n"
                         "note a [b; heal; note c]         => note a [b|heal|note c]\n"
                         "note t[1]; heal; note t[2]       => note t[1]|heal|note t[2]\n"
                         "+1s built-in note \"a; b\"; heal => note a; b|heal\n"
                         "tell A {\"type\":\"a\\;b\"}      => tell A {\"type\":\"a;b\"}\n"
                         "note a; kil A                    => [...]did you mean `kill`?[...]\n");
}

TEST(the_unquoted_name_of_a_test_is_a_note) {
    FOR_EACH (name, "test_x[SELECT 1; SELECT 2]", "test_x[a; kill leader]", "test_x[a; heal # b]",
              "test_x[issue#12] end", "test_x[[1]; [2]-\"]", "test_x[a\\\\b #\\n]", "--help",
              "it's \"fast\" # é") {
        struct text result = text_local(400);
        in_one_liner(text_temp("note %s", name), &result);
        assert_string_equal(result.data, text_temp("note %s", name));
    }
}

TEST(a_long_note_is_shortened_visibly) {
    struct text statement = text_local(SCRIPT_LINE_BYTES), result = text_local(400);
    text_append(&statement, "note t[");
    for (int i = 0; i < 1000; i++)
        text_append(&statement, "é");
    text_append(&statement, "; kill A]; heal");
    in_one_liner(statement.data, &result);
    EXPECT_TEXT(result.data, "note t[é[...]é...|heal");
}

TEST(any_note_is_the_same_after_saving_it) {
    static const char *const parts[] = { ";",  "#",      " ", "\"", "\\", "[",  "]",   "\n",
                                         "\t", "kill A", "é", "x",  "'",  "1s", "\xff" };
    struct rng rng;
    rng_init(&rng, 118);
    for (int i = 0; i < case_count(3000, 300000); i++) {
        struct text name = text_local(2000), line = text_local(2000), traced = text_local(400);
        for (uint32_t count = rng_below(&rng, i % 50 == 0 ? 200 : 8); count > 0; count--)
            text_append(&name, parts[rng_below(&rng, COUNT_OF(parts))]);

        struct statement statement = { .command = command_note(NOTE_PLAIN, name.data) }, read;
        struct statement_error error;
        statement_print(&statement, &line);
        assert_true(statement_parse(line.data, line.length, 3, &read, &error));
        assert_string_equal(read.command.note, statement.command.note);

        command_print(&statement.command, &traced);
        assert_true(command_parse(traced.data, 3, &read.command));
        assert_string_equal(read.command.note, statement.command.note);

        /* Parsing a whole scenario takes longer. */
        struct text result = text_local(400);
        if (i % 20 != 0)
            continue;
        text_append(&line, "; heal");
        text_append(&traced, "|heal");
        in_one_liner(line.data, &result);
        assert_string_equal(result.data, traced.data);
    }
}
