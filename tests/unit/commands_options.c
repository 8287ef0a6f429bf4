/* Goal: every option reaches its field, belongs to its commands only, and a line that makes
 * no sense is refused in words.
 * Method: whole command lines, as tables. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "commands/reference.h"

enum { ARGUMENTS_MAX = 24 };

static struct options options;
static struct err_info info;

/* Splits `line` at blanks; the words live until the next call. */
static enum err parse(const char *line) {
    static char words[400];
    static char *argv[ARGUMENTS_MAX + 1];
    int argc = 0;
    snprintf(words, sizeof words, "ringleader %s", line);
    memset(argv, 0, sizeof argv);
    for (char *word = strtok(words, " "); word != NULL; word = strtok(NULL, " ")) {
        assert_true(argc < ARGUMENTS_MAX);
        argv[argc++] = word;
    }
    info.text[0] = '\0';
    return options_parse(&options, argc, argv, &info);
}

static void accept(const char *line) {
    if (parse(line) != ERR_NONE) fail_msg("`%s`: %s", line, info.text);
}

/* ---- each option ----------------------------------------------------------------- */

#define HOLDS(line, condition)                                                                     \
    do {                                                                                           \
        accept(line);                                                                              \
        assert_true(condition);                                                                    \
    } while (0)

static uint64_t number(const char *kind) {
    return options_number(&options, kind, 0xbad);
}

static bool text_is(const char *kind, const char *text) {
    return strcmp(options_text(&options, kind), text) == 0;
}

static void each_option_has_its_value(void **state) {
    HOLDS("run --for 2m x", options_us(&options, "for", 0) == 120 * US_PER_S);
    HOLDS("run --speed 0.5 x", number("speed") == 500);
    HOLDS("run --trace - x", text_is("trace", "-"));
    HOLDS("snapshot --format svg x", number("format") == 2);
    HOLDS("snapshot --at 0s x", options_has(&options, "at") && number("at") == 0);
    HOLDS("snapshot --size 100x30 x",
          number("size") == 100 && options_second(&options, "size", 0) == 30);
    HOLDS("tui --theme light", text_is("theme", "light"));
    HOLDS("why --node c x", text_is("node", "c"));
    HOLDS("why --seq 7 x", number("seq") == 7);
    HOLDS("sweep --seeds 3", number("seeds") == 3 && options_second(&options, "seeds", 0) == 3);
    HOLDS("sweep --shard 2/8", number("shard") == 2 && options_second(&options, "shard", 0) == 8);
    HOLDS("sweep -n 3..5 -j 2", number("nodes") == 3 && number("jobs") == 2);
    HOLDS("check -n 5 --kills 0", number("nodes") == 5 && number("kills") == 0);
    HOLDS("check --memory 512m --start any",
          number("memory") == UINT64_C(512) << 20 && number("start") == 1);
    HOLDS("check --property S2 --property L1",
          number("property") == (1u << PROPERTY_S2 | 1u << PROPERTY_L1));
    HOLDS("compare --with as-is --with nodes=3 x",
          options.repeated_count == 2 && strcmp(options.repeated[1], "nodes=3") == 0);
    HOLDS("run -q x", options_has(&options, "quiet"));
    HOLDS("list -h", options_has(&options, "help"));
    HOLDS("-V", options_has(&options, "version"));
}

static void settings_are_options(void **state) {
    HOLDS("run -n 7 x", options.settings.nodes == 7);
    HOLDS("tui --seed 18446744073709551615", options.settings.seed == UINT64_MAX);
    HOLDS("compare --lease=3ms x", options.settings.timers.lease_us == 3000);
    HOLDS("sweep --drift 0", options.settings.timers.drift_ppm == 0);
    HOLDS("check --unsafe", options.settings.unsafe);
    HOLDS("run --break promise --break abstain x",
          options.settings.broken.bits == (1u << RULE_PROMISE | 1u << RULE_ABSTAIN));
}

static void options_stand_before_and_after_operands(void **state) {
    accept("run one -n 3 two --seed 9");
    assert_int_equal(options.operand_count, 2);
    assert_string_equal(options.operands[0], "one");
    assert_string_equal(options.operands[1], "two");
    assert_int_equal(options.settings.nodes, 3);
    assert_int_equal(options.settings.seed, 9);
    accept("verify one -- -n");
    assert_int_equal(options.operand_count, 2);
    assert_string_equal(options.operands[1], "-n");
}

static void behind_two_dashes_stands_what_nodes_run(void **state) {
    accept("run one -n 3 -- ./raft -n 5");
    assert_int_equal(options.operand_count, 1);
    assert_int_equal(options.settings.nodes, 3);
    assert_string_equal(options.settings.programs.command, "./raft -n 5");
    accept("-- bully");
    assert_string_equal(options.command, "tui");
    assert_string_equal(options.settings.programs.command, "bully");
    assert_int_equal(parse("run one --"), ERR_USAGE);
    assert_string_equal(info.text, "--: expected a program, such as ./raft or python3 raft.py");
}

static void without_a_command_it_is_the_dashboard(void **state) {
    accept("");
    assert_string_equal(options.command, "tui");
    assert_false(options.command_given);
    accept("first-election");
    assert_string_equal(options.command, "tui");
    assert_int_equal(options.operand_count, 1);
    accept("tui");
    assert_true(options.command_given);
}

/* Of two rows with one name or letter, only the first would ever be found. */
static void no_command_has_an_option_twice(void **state) {
    for (const struct subcommand *const *command = subcommands; *command != NULL; command++) {
        const struct option_row *rows[OPTIONS_MAX];
        const int count = subcommand_options(*command, rows);
        for (int i = 0; i < count; i++) {
            for (int j = 0; j < i; j++) {
                assert_string_not_equal(rows[i]->name, rows[j]->name);
                assert_true(rows[i]->letter == 0 || rows[i]->letter != rows[j]->letter);
            }
        }
    }
}

/* ---- refusals ----------------------------------------------------------------------- */

static void a_line_that_makes_no_sense_is_refused_in_words(void **state) {
    static const struct {
        const char *line, *says;
    } rows[] = {
        { "run -n 1 x", "from 2 to 10" },
        { "run -n 11 x", "from 2 to 10" },
        { "run -n 3x x", "from 2 to 10" },
        { "run --for 0ms x", "above 0" },
        { "run --for 3 x", "a unit: us, ms, s or m" },
        { "run --for -3ms x", "a number and a unit" },
        { "run --for 1000001s x", "to 1000000s" },
        { "run --speed 0 x", "0.01 to 10" },
        { "run --speed nan x", "0.01 to 10" },
        { "run --speed 1,5 x", "0.01 to 10" },
        { "run --quorum most x", "expected one of active, majority or none" },
        { "run --quorum majorty x", "did you mean `majority`? expected" },
        { "run --engine check x", "expected `threads` or `sim`" },
        { "run --format svg x", "expected text, json, tap or junit" },
        { "snapshot --format tap x", "expected text, ansi or svg" },
        { "snapshot --size 80 x", "WxH" },
        { "snapshot --size 0x3 x", "WxH" },
        { "run --break promis x", "did you mean `promise`?" },
        { "check --start bot", "expected boot or any; did you mean `boot`?" },
        { "check --property S7", "S6, S8 or L1" },
        { "check --memory 5", "512M or 4G" },
        { "check --kills 16", "from 0 to 15" },
        { "sweep --seeds 9..1", "from A to B" },
        { "sweep --shard 3/2", "1/8 to 8/8" },
        { "sweep -n 2..11", "2 to 10 nodes" },
        { "run --nods 3 x", "unknown option `--nods`; did you mean `--nodes`?" },
        { "run x --nonsense", "unknown option `--nonsense` (" },
        { "run x -qz", "unknown option `-z`" },
        { "run x --quiet=yes", "`--quiet` takes no value" },
        { "run x --seed", "`--seed` needs a value" },
        { "run x -n", "`-n` needs a value" },
        { "run", "an argument is missing; usage: ringleader run" },
        { "new a b", "`b` is one word too many; usage: ringleader new" },
        { "check a", "`a` is one word too many" },
        { "run --strict x", "--strict does not belong to `run`" }, /* not --strict-liveness */
        { "sweep --seed 3", "--seed does not belong to `sweep`" }, /* not --seeds */
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (parse(rows[i].line) != ERR_USAGE || strstr(info.text, rows[i].says) == NULL) {
            fail_msg("`%s`: \"%s\" does not say \"%s\"", rows[i].line, info.text, rows[i].says);
        }
    }
}

/* ---- command line beats scenario header beats default ---------------------------------- */

static struct trace_header header_of(const char *line, const char *text) {
    struct trace_header header;
    struct scenario *scenario = NULL;
    accept(line);
    if (text != NULL) {
        struct scenario_error error;
        scenario = malloc(sizeof *scenario);
        assert_int_equal(scenario_parse(text, strlen(text), "t", scenario, &error, 1), 0);
    }
    assert_true(
        setup_header(&options.settings, scenario, "t.ring", &header, &(struct complaints){ 0 }));
    free(scenario);
    return header;
}

static void the_command_line_beats_the_scenario_beats_the_default(void **state) {
    static const char text[] = "nodes 4\nquorum majority\nseed 11\nengine sim\nhop 2ms\n"
                               "lease 900ms\ndrift 500\nbreak abstain\n0s note x\n";
    struct trace_header header = header_of("run --seed 3 x", NULL);
    assert_int_equal(header.elect.nodes, 5);
    assert_int_equal(header.elect.policy, QUORUM_ACTIVE);
    assert_int_equal(header.engine, ENGINE_THREADS);
    assert_int_equal(header.elect.timers.hop_us, 1000);
    assert_int_equal(header.elect.timers.drift_ppm, DRIFT_PPM_DEFAULT);

    header = header_of("run x", text);
    assert_int_equal(header.elect.nodes, 4);
    assert_int_equal(header.elect.policy, QUORUM_MAJORITY);
    assert_int_equal(header.seed, 11);
    assert_int_equal(header.engine, ENGINE_SIM);
    assert_int_equal(header.elect.timers.hop_us, 2000);
    assert_int_equal(header.elect.timers.lease_us, 900000);
    assert_int_equal(header.elect.timers.drift_ppm, 500);

    header = header_of("run -n 3 --quorum none --seed 0 --engine threads --hop 3ms "
                       "--lease 800ms --drift 0 --break promise x",
                       text);
    assert_int_equal(header.elect.nodes, 3);
    assert_int_equal(header.elect.policy, QUORUM_NONE);
    assert_int_equal(header.seed, 0);
    assert_int_equal(header.engine, ENGINE_THREADS);
    assert_int_equal(header.elect.timers.hop_us, 3000);
    assert_int_equal(header.elect.timers.lease_us, 800000);
    assert_int_equal(header.elect.timers.drift_ppm, 0);
    /* breaking adds up */
    assert_true(rule_broken(header.elect.broken, RULE_PROMISE));
    assert_true(rule_broken(header.elect.broken, RULE_ABSTAIN));
}

/* ---- exit codes ------------------------------------------------------------------------------ */

static void a_violation_outranks_every_other_exit_code(void **state) {
    /* from the best to the worst */
    static const int codes[] = { EXIT_HOLDS,       EXIT_INCONCLUSIVE,     EXIT_USAGE,
                                 EXIT_ENVIRONMENT, EXIT_SIGNAL_BASE + 15, EXIT_VIOLATED };
    for (size_t i = 0; i < COUNT_OF(codes); i++) {
        for (size_t j = 0; j <= i; j++) {
            assert_int_equal(exit_code_worse(codes[i], codes[j]), codes[i]);
            assert_int_equal(exit_code_worse(codes[j], codes[i]), codes[i]);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_option_has_its_value),
        cmocka_unit_test(settings_are_options),
        cmocka_unit_test(a_violation_outranks_every_other_exit_code),
        cmocka_unit_test(options_stand_before_and_after_operands),
        cmocka_unit_test(behind_two_dashes_stands_what_nodes_run),
        cmocka_unit_test(without_a_command_it_is_the_dashboard),
        cmocka_unit_test(no_command_has_an_option_twice),
        cmocka_unit_test(a_line_that_makes_no_sense_is_refused_in_words),
        cmocka_unit_test(the_command_line_beats_the_scenario_beats_the_default),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
