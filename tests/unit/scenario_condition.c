/* Goal: `expect`, `wait` and a breakpoint know the same conditions, in the same words and with the
 * same errors.  That they come true at the same moment: tui_until.c. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
#include <string.h>

#include "scenario/language.h"

enum { NODES = 5 };

/* The condition behind this word; `within` where it needs that. */
static bool parse(const char *word, const char *text, const char *within, struct condition *out,
                  struct statement_error *error) {
    struct statement statement;
    struct text line = text_local(200);
    text_add(&line, word);
    text_add(&line, text);
    text_add(&line, within);
    const bool fine = statement_parse(line.at, line.length, NODES, &statement, error);
    error->column -= fine ? 0 : (uint32_t)strlen(word);
    *out = statement.condition;
    return fine;
}

static void all_three_read_the_same_conditions(void **state) {
    static const struct {
        const char *text, *canonical;
    } rows[] = {
        { "leader", "leader" },
        { "leader B", "leader B" },
        { "B leads", "leader B" },
        { "leader next in B majority", "leader next in B majority" },
        { "no leader", "no leader" },
        { "no leader in minority", "no leader in minority" },
        { "agreement in E C", "agreement in C E" },
        { "agreement for 2P", "agreement for 2P" },
        { "stable for 1500ms", "stable for 1500ms" },
        { "role A C stalled", "role A C stalled" },
        { "role leader leader", "role leader leader" },
        { "term 3", "term 3" },
        { "term A B>=4294967295", "term A B >= 4294967295" },
        { "term all >= 2", "term all >= 2" },
        { "lease < 0.2s", "lease < 200ms" },
        { "lease < 0.5L for 0s", "lease < 0.5L for 0s" },
        { "violation", "violation" },
        { "violation S2", "violation S2" },
        { "write refused", "write refused" },
    };
    bool seen[CONDITION_COUNT] = {
        [CONDITION_NONE] = true,
        [CONDITION_OUTAGE] = true,
        [CONDITION_NEVER] = true,
        [CONDITION_KEPT] = true,
    }; /* only `expect` has them */
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct condition condition[3];
        struct statement_error error = { 0 };
        const char *text = rows[i].text;
        const char *within = strstr(text, " for ") == NULL ? " within 1s" : "";
        const bool fine = parse("expect ", text, within, &condition[0], &error) &&
                          parse("wait ", text, "", &condition[1], &error) &&
                          condition_parse(text, NODES, &condition[2], &error);
        if (!fine) fail_msg("%s: %s", text, error.message);
        for (int k = 0; k < 3; k++) {
            struct text printed = text_local(100);
            condition_print(&condition[k], &printed);
            assert_string_equal(printed.at, rows[i].canonical);
            assert_int_equal(condition[k].kind, condition[0].kind);
        }
        seen[condition[0].kind] = true;
    }
    for (int kind = 0; kind < CONDITION_COUNT; kind++) assert_true(seen[kind]);
}

static void all_three_refuse_with_the_same_words(void **state) {
    static const struct {
        const char *text;
        uint32_t column;
        const char *message;
    } rows[] = {
        { "agreemnt", 1, "unknown word `agreemnt`; did you mean `agreement`? expected one of" },
        { "no laeder", 4, "unknown word `laeder`; did you mean `leader`? expected `leader`" },
        { "leader F", 8, "there is no node `F`: the nodes are A to E" },
        { "F leads", 1, "there is no node `F`: the nodes are A to E" },
        { "A leeds", 3, "unknown word `leeds`; did you mean `leads`? expected `leads`" },
        { "leader in x", 11, "expected one of a node (A to E), leader, next, others" },
        { "lease 200ms", 7, "expected `<`, not `200ms`" },
        { "lease < 200", 9, "`200` needs a unit: us, ms, s or m" },
        { "term 0", 6,
          "expected one of a node (A to E), leader, next, others, minority, majority, "
          "all or a term from 1 to 4294967295, not `0`" },
        { "term A 3", 8, "expected a node (A to E) or `>=`, not `3`" },
        { "role A boss", 8, "expected one of a node (A to E), follower, standing" },
        { "stable x", 8, "expected `for`, not `x`" },
        { "agreement for x", 15, "expected a duration such as 200ms, 1.5s or 2P, not `x`" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct condition condition;
        struct statement_error error[3] = { 0 };
        assert_false(parse("expect ", rows[i].text, "", &condition, &error[0]));
        assert_false(parse("wait ", rows[i].text, "", &condition, &error[1]));
        assert_false(condition_parse(rows[i].text, NODES, &condition, &error[2]));
        for (int k = 0; k < 3; k++) {
            const size_t length = strlen(rows[i].message);
            if (error[k].column != rows[i].column ||
                strncmp(error[k].message, rows[i].message, length) != 0)
                fail_msg("%s: %d: %u: %s", rows[i].text, k, error[k].column, error[k].message);
        }
    }
}

static void only_expect_has_a_time_limit(void **state) {
    struct condition condition;
    struct statement_error error;
    const char *message = "only `expect` has a `within`: this waits until it is true";
    assert_false(condition_parse("outage below 2s", NODES, &condition, &error));
    assert_false(condition_parse("leader within 2s", NODES, &condition, &error));
    assert_string_equal(error.message, message);
    assert_false(parse("wait ", "term 3 within 2s", "", &condition, &error));
    assert_string_equal(error.message, message);
    assert_int_equal(error.column, 8);
    assert_false(condition_parse("no leader in minority", 2, &condition, &error));
    assert_string_equal(error.message, "`minority` is nobody in a ring of 2 nodes");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_three_read_the_same_conditions),
        cmocka_unit_test(all_three_refuse_with_the_same_words),
        cmocka_unit_test(only_expect_has_a_time_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
