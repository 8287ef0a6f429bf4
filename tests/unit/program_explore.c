/* Goal: what the search of `check -- PROGRAM` rests on: which memories are the same, where a node
 * can die in its answer, which states stand for others, and how the way to a violation is told.
 * Method: nodes of a few lines of shell that give the same answer to whatever they are told. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "program.h"

#define TO_US "{\"dest\":\"ringleader\",\"body\":"
#define STATE(fields) "echo '" TO_US "{\"type\":\"state\",\"memory\":0" fields "}}'\n"
#define STORE "echo '" TO_US "{\"type\":\"store\",\"value\":1}}'\n"
#define SEND(to) "echo '{\"dest\":\"" to "\",\"body\":{\"type\":\"hello\"}}'\n"
/* What it does for each line it reads. */
#define NODE(answer) "while read -r line; do\n" answer "done"

static struct launcher launcher;
static struct trace_header header = { .engine = ENGINE_CHECK };
static struct explorer explorer;

static int open_launcher(void **state) {
    struct err_info info;
    return launcher_open(&launcher, "/tmp", &info) == ERR_NONE ? 0 : -1;
}

static int close_launcher(void **state) {
    launcher_close(&launcher);
    return 0;
}

static void open_nodes(const char *command, uint8_t nodes, uint8_t kills) {
    const struct world_config config = {
        .nodes = nodes, .kills = kills, .terms = 2, .channel = 2, .properties = UINT32_MAX
    };
    struct err_info info;
    header.elect = (struct elect_config){ .nodes = nodes, .programs = true };
    for (uint8_t i = 0; i < nodes; i++) header.ring[i] = i;
    assert_int_equal(explorer_open(&explorer, &header, &config, command, &launcher, &info),
                     ERR_NONE);
}

static const struct explored *explore(const char *command, uint8_t nodes, bool reduces) {
    static struct explored result;
    const struct explorer_limits limits = { .jobs = 1,
                                            .states_max = 100000,
                                            .memory_max = SIZE_MAX };
    struct err_info info;
    open_nodes(command, nodes, 1);
    explorer.reduces = reduces;
    assert_int_equal(explorer_run(&explorer, &limits, &info), ERR_NONE);
    result = explorer.result;
    return &result;
}

/* ---- words ------------------------------------------------------------------------------ */

static void the_order_of_keys_does_not_matter_that_of_a_list_does(void **state) {
    struct words words;
    header.elect.nodes = 3;
    words_init(&words, &header);
    const uint16_t one = words_take(&words, "{\"a\": [1, 2], \"b\": {\"x\": null, \"y\": \"\"}}");
    assert_int_not_equal(one, 0);
    assert_int_equal(words_take(&words, "{\"b\":{\"y\":\"\",\"x\":null},\"a\":[1,2]}"), one);
    assert_int_not_equal(words_take(&words, "{\"a\":[2,1],\"b\":{\"x\":null,\"y\":\"\"}}"), one);
    assert_string_equal(words_get(&words, one), "{\"a\":[1,2],\"b\":{\"x\":null,\"y\":\"\"}}");
    words_close(&words);
}

static void names_change_where_a_string_is_one(void **state) {
    static const uint8_t to[NODES_MAX] = { 1, 2, 0 };
    struct words words;
    header.elect.nodes = 3;
    words_init(&words, &header);
    const uint16_t was = words_take(&words, "{\"A\":[\"B\",\"AB\",\"D\"],\"C\":\"A\"}");
    const uint16_t is = words_rename(&words, was, to);
    assert_int_equal(words_take(&words, "{\"A\":\"B\",\"B\":[\"C\",\"AB\",\"D\"]}"), is);
    words_close(&words);
}

/* ---- answers ---------------------------------------------------------------------------- */

/* What leaves before the store is done with it, or without; of what leaves after it any part. */
static void a_node_can_die_between_any_two_things_it_does(void **state) {
    static const struct {
        int stores, sendings;
    } expected[] = { { 1, 3 }, { 0, 1 }, { 1, 1 }, { 1, 2 }, { 1, 2 } };
    open_nodes(NODE(SEND("B") STORE SEND("B") SEND("C") STATE()), 3, 1);
    struct book *book = &explorer.book;
    const uint32_t number = book_step(book, book_unborn(book, 0), INPUT_INIT + 1);
    const struct step *step = &book->step[number];
    assert_false(step->wrong);
    assert_int_equal(step->upshots, sizeof expected / sizeof expected[0]);
    for (uint32_t i = 0; i < step->upshots; i++) {
        const struct upshot *upshot = &book->upshot[step->first + i];
        assert_int_equal(upshot->stores, expected[i].stores);
        assert_int_equal(upshot->sendings, expected[i].sendings);
        assert_int_equal(book->local[upshot->local].alive, i == 0);
        assert_int_equal(book->local[upshot->local].stored != 0, expected[i].stores > 0);
    }
    assert_int_equal(book_step(book, book_unborn(book, 0), INPUT_INIT + 1), number);
    explorer_close(&explorer);
}

/* ---- states ----------------------------------------------------------------------------- */

/* All alive, one of two dead, all alive again. */
static void one_state_stands_for_all_that_differ_in_who_is_who(void **state) {
    static const char quiet[] = NODE(STATE());
    const struct explored *result = explore(quiet, 2, false);
    assert_int_equal(result->states, 4);
    assert_false(result->interchangeable);
    explorer_close(&explorer);
    result = explore(quiet, 2, true);
    assert_int_equal(result->states, 3);
    assert_true(result->interchangeable);
    assert_false(result->led);
    explorer_close(&explorer);
}

static void who_answers_by_name_stands_for_nobody_else(void **state) {
    const struct explored *result =
        explore(NODE("case $line in *'\"dest\":\"A\"'*) " STORE " ;; esac\n" STATE()), 2, true);
    assert_false(result->interchangeable);
    assert_int_equal(result->states, 4);
    explorer_close(&explorer);
}

static void what_is_missing_in_a_memory_is_found(void **state) {
    const struct explored *result =
        explore("n=0\n" NODE("n=$((n + 1)); case $line in *init*) n=0 ;; esac\n"
                             "[ $n != 2 ] || " SEND("B") STATE(",\"wake_in_ms\":1")),
                2, true);
    assert_true(result->forgets);
    assert_string_equal(result->gap.told, "\"wake\"");
    explorer_close(&explorer);
}

/* ---- the way to a violation ----------------------------------------------------------------- */

struct listener {
    struct explorer_reader reader;
    char heard[400];
    struct text text;
};

static void hear(struct event_sink *sink, const struct event *event) {
    struct listener *self = (struct listener *)sink;
    text_add(&self->text, event_name(event->kind));
    text_add_char(&self->text, ' ');
}

static void end_step(struct explorer_reader *reader, uint32_t number,
                     const struct world_move *move) {
    struct listener *self = (struct listener *)reader;
    text_add(&self->text, "| ");
}

static void the_shortest_way_is_told_as_every_run_is(void **state) {
    struct listener listener = { .reader = { .sink = { hear }, .step = end_step } };
    listener.text = text_in(listener.heard, sizeof listener.heard);
    const struct explored *result =
        explore(NODE("case $line in *'\"life\":2'*) " STATE(",\"term\":0") " ;; *) " STATE(
                    ",\"term\":1") " ;; esac\n"),
                2, true);
    assert_int_equal(result->broken, PROPERTY_S3);
    assert_int_equal(result->length, 2);
    assert_true(explorer_tell(&explorer, &listener.reader));
    assert_string_equal(listener.heard,
                        "start start role role | command stop | command start role | ");
    explorer_close(&explorer);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_order_of_keys_does_not_matter_that_of_a_list_does),
        cmocka_unit_test(names_change_where_a_string_is_one),
        cmocka_unit_test(a_node_can_die_between_any_two_things_it_does),
        cmocka_unit_test(one_state_stands_for_all_that_differ_in_who_is_who),
        cmocka_unit_test(who_answers_by_name_stands_for_nobody_else),
        cmocka_unit_test(what_is_missing_in_a_memory_is_found),
        cmocka_unit_test(the_shortest_way_is_told_as_every_run_is),
    };
    return cmocka_run_group_tests(tests, open_launcher, close_launcher);
}
