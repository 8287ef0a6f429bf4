/* Goal: every setting is read by one name in a header and on a command line, laid over others as
 * promised, and printed so that it is read again; what makes no sense is refused in words.
 * Method: values as tables, for each setting of the table. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "scenario/language.h"

static struct settings settings;
static struct statement_error error;

static const char *const values[SETTING_COUNT] = {
    [SETTING_NODES] = "4",
    [SETTING_QUORUM] = "none",
    [SETTING_SEED] = "0x10",
    [SETTING_HOP] = "2ms",
    [SETTING_HEARTBEAT] = "1s",
    [SETTING_LEASE] = "3s",
    [SETTING_PROMISE] = "4s",
    [SETTING_STAND] = "1s",
    [SETTING_HOP_TIMEOUT] = "9ms",
    [SETTING_DRIFT] = "500",
    [SETTING_BREAK] = "abstain+promise",
    [SETTING_ENGINE] = "sim",
    [SETTING_RING] = "A+C+B+D",
    [SETTING_NAME] = "all",
    [SETTING_UNSAFE] = "",
    [SETTING_PROGRAM] = "./raft --peers a,b",
    [SETTING_NAMES] = "n0",
    [SETTING_LEADER_SENDS] = "append_entries",
    [SETTING_OVERLAP] = "30ms",
    [SETTING_RECOVER] = "2s",
    [SETTING_MAX_OUTAGE] = "3s",
    [SETTING_STATE] = "./state --all",
    [SETTING_CLIENT] = "./client",
    [SETTING_TIMEOUTS] = "shipped",
    [SETTING_FAILOVER] = "40s",
    [SETTING_MAX_LOST] = "100",
};

static bool set(enum setting setting, const char *value) {
    return settings_set(&settings, setting, value, strlen(value), &error);
}

static int defaults(void **state) {
    settings_init(&settings);
    return 0;
}

static void set_all_settings(void) {
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        assert_non_null(values[i]);
        if (!set((enum setting)i, values[i])) fail_msg("%s", error.message);
    }
}

static void what_is_printed_is_read_again(void **state) {
    char first[800], second[800];
    struct settings again;
    set_all_settings();
    struct text text = text_in(first, sizeof first);
    settings_print(&settings, &text);
    settings_init(&again);
    uint32_t line = 0;
    for (const char *at = first; *at != '\0'; at += strcspn(at, "\n") + 1) {
        struct reader in;
        reader_init(&in, at, strcspn(at, "\n"), NODES_MAX);
        if (!settings_read(&again, &in, ++line)) fail_msg("%s", in.error.message);
    }
    assert_int_equal(line, SETTING_COUNT - 3); /* a file chooses none of the three commands */
    text = text_in(second, sizeof second);
    settings_print(&again, &text);
    assert_string_equal(first, second);
}

static void a_bad_value_is_refused_in_words(void **state) {
    static const struct {
        enum setting setting;
        const char *value, *says;
    } rows[] = {
        { SETTING_NODES, "11", "2 to 10" },
        { SETTING_NODES, "", "2 to 10" },
        { SETTING_NODES, "3#x", "`#`" },
        { SETTING_QUORUM, "majorty", "did you mean `majority`?" },
        { SETTING_QUORUM, "", "active" },
        { SETTING_BREAK, "vote-onse", "did you mean `vote-once`?" },
        { SETTING_BREAK, "", "expected a rule" },
        { SETTING_ENGINE, "sym", "did you mean `sim`?" },
        { SETTING_ENGINE, "check", "threads" },
        { SETTING_SEED, "-1", "a number" },
        { SETTING_SEED, "18446744073709551616", "a number" },
        { SETTING_HEARTBEAT, "3", "unit" },
        { SETTING_HOP, "-3ms", "duration" },
        { SETTING_LEASE, "0s", "longer than 0" },
        { SETTING_LEASE, "1000001s", "too long" },
        { SETTING_DRIFT, "1000001", "ppm" },
        { SETTING_RING, "A+A", "twice" },
        { SETTING_UNSAFE, "yes", "yes" },
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (set(rows[i].setting, rows[i].value) || strstr(error.message, rows[i].says) == NULL) {
            fail_msg("`%s`: \"%s\" does not say \"%s\"", rows[i].value, error.message,
                     rows[i].says);
        }
    }
}

static void what_is_laid_over_counts_where_it_speaks(void **state) {
    struct settings base;
    settings_init(&base);
    base.nodes = 3;
    base.quorum = QUORUM_MAJORITY;
    base.given = 1u << SETTING_NODES | 1u << SETTING_QUORUM;
    base.line[SETTING_NODES] = base.line[SETTING_QUORUM] = 7;
    assert_true(set(SETTING_QUORUM, "none"));
    settings_override(&base, &settings);
    assert_int_equal(base.nodes, 3);
    assert_int_equal(base.line[SETTING_NODES], 7);
    assert_int_equal(base.quorum, QUORUM_NONE);
    assert_int_equal(base.line[SETTING_QUORUM], 0);
}

static void broken_rules_add_up_until_none(void **state) {
    struct settings base;
    settings_init(&base);
    base.broken = rule_break(base.broken, RULE_ABSTAIN);
    assert_true(set(SETTING_BREAK, "vote-once") && set(SETTING_BREAK, "need"));
    settings_override(&base, &settings);
    assert_int_equal(base.broken.bits, 1u << RULE_ABSTAIN | 1u << RULE_VOTE_ONCE | 1u << RULE_NEED);
    settings_init(&settings);
    assert_true(set(SETTING_BREAK, "none+promise"));
    settings_override(&base, &settings);
    assert_int_equal(base.broken.bits, 1u << RULE_PROMISE);
}

static void a_ring_names_every_node_once(void **state) {
    assert_true(settings_check(&settings, &error));
    assert_true(set(SETTING_RING, "C B A D") && set(SETTING_NODES, "4"));
    assert_true(settings_check(&settings, &error));
    assert_true(set(SETTING_NODES, "6"));
    assert_false(settings_check(&settings, &error));
    assert_string_equal(error.message, "`ring` names 4 of 6 nodes; missing: E F");
    assert_int_equal(error.column, 1);
    assert_true(set(SETTING_NODES, "3"));
    assert_false(settings_check(&settings, &error));
    assert_string_equal(error.message, "there is no node `D`: the nodes are A to C");
    assert_int_equal(error.column, 7);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(what_is_printed_is_read_again, defaults),
        cmocka_unit_test_setup(a_bad_value_is_refused_in_words, defaults),
        cmocka_unit_test_setup(what_is_laid_over_counts_where_it_speaks, defaults),
        cmocka_unit_test_setup(broken_rules_add_up_until_none, defaults),
        cmocka_unit_test_setup(a_ring_names_every_node_once, defaults),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
