/* What `check -- PROGRAM` rests on: which memories are equal, where a node can crash in its answer,
 * and which states stand for others.  The nodes are a few lines of shell. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "program/explorer.h"

#define TO_US "{\"dest\":\"ringleader\",\"body\":"
#define STATE(fields) "echo '" TO_US "{\"type\":\"state\",\"memory\":0" fields "}}'\n"
#define STORE "echo '" TO_US "{\"type\":\"store\",\"value\":1}}'\n"
#define SEND(to) "echo '{\"dest\":\"" to "\",\"body\":{\"type\":\"hello\"}}'\n"
/* What it does for each line it reads. */
#define NODE(answer) "while read -r line; do\n" answer "done"

static struct launcher launcher;
static struct program_check check;

static int open_launcher(void **state) {
    struct err_info info;
    return launcher_open(&launcher, "/tmp", &info) == ERR_NONE ? 0 : -1;
}

static int close_launcher(void **state) {
    program_check_close(&check);
    launcher_close(&launcher);
    return 0;
}

/* With one kill.  Returns the cache of answers, which lasts until the next call. */
static struct cache *explore(const char *command, uint8_t nodes, bool symmetry) {
    const struct search_limits limits = { .jobs = 1, .states_max = 1000, .memory_max = SIZE_MAX };
    struct err_info info;
    program_check_close(&check);
    check = (struct program_check){
        .header = { .engine = ENGINE_CHECK,
                    .elect = { .nodes = nodes, .programs = true },
                    .ring = { 0, 1, 2 } },
        .config = { .elect = { .nodes = nodes },
                    .bound = { 1 },
                    .terms = 2,
                    .channel = 2,
                    .properties = UINT32_MAX,
                    .symmetry = symmetry },
    };
    assert_int_equal(program_check_run(&check, command, &launcher, &limits, &info), ERR_NONE);
    return &check.explorer->cache;
}

static void the_order_of_keys_does_not_matter_but_that_of_a_list_does(void **state) {
    struct cache *cache = explore(NODE(STATE()), 2, false);
    const uint16_t one =
        cache_value(cache, "{\"a\": [1, 2], \"b\": {\"x\": null, \"y\": \"\"}}", NULL);
    assert_string_equal(cache->value[one], "{\"a\":[1,2],\"b\":{\"x\":null,\"y\":\"\"}}");
    assert_int_equal(cache_value(cache, "{\"b\":{\"y\":\"\",\"x\":null},\"a\":[1,2]}", NULL), one);
    assert_int_not_equal(cache_value(cache, "{\"a\":[2,1],\"b\":{\"x\":null,\"y\":\"\"}}", NULL),
                         one);
    assert_int_not_equal(cache_value(cache, "{\"a\":[1,2],\"b\":{\"y\":null,\"x\":\"\"}}", NULL),
                         one);
    assert_int_not_equal(cache_value(cache, "[]", NULL), cache_value(cache, "{}", NULL));
}

static void a_string_is_renamed_if_it_is_a_name(void **state) {
    static const uint8_t rename[NODES_MAX] = { 1, 2, 0 };
    struct cache *cache = explore(NODE(STATE()), 3, false);
    const uint16_t renamed = cache_value(cache, "{\"A\":[\"B\",\"AB\",\"D\"],\"C\":\"A\"}", rename);
    assert_string_equal(cache->value[renamed], "{\"B\":[\"C\",\"AB\",\"D\"],\"A\":\"B\"}");
}

/* The whole answer; the first message without and with the store; then either of the other two. */
static void a_node_can_crash_between_any_two_things_it_does(void **state) {
    static const uint64_t done[] = { 0xf, 0x1, 0x3, 0x7, 0xb };
    struct cache *cache = explore(NODE(SEND("B") STORE SEND("B") SEND("C") STATE()), 3, false);
    const struct step *step = &cache->step[cache_first_step(cache, 0)];
    assert_int_equal(step->outcomes, COUNT_OF(done));
    for (uint32_t i = 0; i < step->outcomes; i++) {
        const struct local *after = &cache->local[step->outcome[i].local];
        assert_int_equal(step->outcome[i].done, done[i]);
        assert_int_equal(after->alive, i == 0);
        assert_int_equal(after->stored != 0, (done[i] & 0x2) != 0);
    }
}

/* Both alive, one of the two dead, both alive again. */
static void one_state_stands_for_all_its_renamings(void **state) {
    explore(NODE(STATE()), 2, false);
    assert_int_equal(check.stats.states, 4);
    explore(NODE(STATE()), 2, true);
    assert_int_equal(check.stats.states, 3);
    assert_true(check.symmetric);
}

static void a_node_that_acts_on_its_name_stands_for_no_other(void **state) {
    explore(NODE("case $line in *'\"dest\":\"A\"'*) " STORE " ;; esac\n" STATE()), 2, true);
    assert_false(check.symmetric);
    assert_int_equal(check.stats.states, 4);
}

static void a_counter_that_is_not_in_the_memory_is_found(void **state) {
    explore("n=0\n" NODE("n=$((n + 1)); case $line in *init*) n=0 ;; esac\n"
                         "[ $n != 2 ] || " SEND("B") STATE(",\"wake_in_ms\":1")),
            2, true);
    assert_true(check.forgets);
    assert_string_equal(check.gap.input, "\"wake\"");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_order_of_keys_does_not_matter_but_that_of_a_list_does),
        cmocka_unit_test(a_string_is_renamed_if_it_is_a_name),
        cmocka_unit_test(a_node_can_crash_between_any_two_things_it_does),
        cmocka_unit_test(one_state_stands_for_all_its_renamings),
        cmocka_unit_test(a_node_that_acts_on_its_name_stands_for_no_other),
        cmocka_unit_test(a_counter_that_is_not_in_the_memory_is_found),
    };
    return cmocka_run_group_tests(tests, open_launcher, close_launcher);
}
