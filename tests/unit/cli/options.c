/* Tests command-line parsing: option values, the commands that accept each option, and the errors
 * for invalid command lines. */
#include <inttypes.h>

#include "cli/full/commands.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"

#include "unit/test.h"

static struct options options;

__attribute__((constructor)) static void use_all_commands(void) {
    command_set = full_commands;
}

/* Splits the line at blanks and parses it.  Prints the error, or the command and its operands. */
static void parse(const char *line, struct text *out) {
    static char buffer[400], *argv[24];
    struct err_info info;
    int argc = 0;
    snprintf(buffer, sizeof buffer, "ringleader %s", line);
    for (argv[0] = strtok(buffer, " "); argv[argc] != NULL;)
        argv[++argc] = strtok(NULL, " ");
    const enum err err = options_parse(&options, argc, argv, &info);
    if (err != ERR_NONE) {
        assert_int_equal(err, ERR_USAGE);
        text_appendf(out, "error: %s", info.text);
        return;
    }
    text_append(out, options.command[0] != '\0' ? options.command : "dashboard");
    for (int i = 0; i < options.operand_count; i++)
        text_appendf(out, " `%s`", options.operands[i]);
    if (settings_have(&options.settings, SETTING_NODES))
        text_appendf(out, ", %d nodes", options.settings.nodes);
    if (settings_have_command(&options.settings))
        text_appendf(out, ", running `%s`", options.settings.programs.command);
}

TEST(options_may_come_before_or_after_operands_and_the_program_after_two_dashes) {
    SCRIPT(parse, "run one -n 3 two --seed 9   => run `one` `two`, 3 nodes\n"
                  "explain one -- -n           => explain `one` `-n`\n"
                  "run one -n 3 -- ./raft -n 5 => run `one`, 3 nodes, running `./raft -n 5`\n"
                  "run one --                  => error: --: expected a program, such as [...]\n");
}

TEST(headless_runs_a_demonstration_that_matches_the_nodes) {
    SCRIPT(parse, "--headless              => run `demo`\n"
                  "-n 10 --headless        => run `demo`, 10 nodes\n"
                  "--headless -- bully     => run `leader-dies`, running `bully`\n"
                  "demo --headless -q      => run `demo`\n"
                  "-- ./raft --headless    => dashboard, running `./raft --headless`\n");
}

TEST(the_default_command_is_the_dashboard) {
    SCRIPT(parse, "               => dashboard\n"
                  "first-election => dashboard `first-election`\n"
                  "-- bully       => dashboard, running `bully`\n"
                  "course         => course\n");
}

static void accept(const char *line) {
    struct text out = text_local(500);
    parse(line, &out);
    if (text_starts_with(out.data, "error"))
        fail_msg("%s: %s", line, out.data);
}

/* Parses "NAME: LINE" and prints the one or two numbers of the option NAME. */
static void number(const char *line, struct text *out) {
    const char *name = text_temp("%.*s", (int)strcspn(line, ":"), line);
    accept(strchr(line, ':') + 1);
    assert_true(options_has(&options, name));

    if (text_equal(name, "size")) {
        const struct option_size size = options_value(&options, name).size;
        text_appendf(out, "%" PRIu64 " %" PRIu64, size.columns, size.rows);
    } else if (text_equal(name, "seeds")) {
        const struct number_range range = options_value(&options, name).range;
        text_appendf(out, "%" PRIu64 " %" PRIu64, range.first, range.last);
    } else if (text_equal(name, "shard")) {
        const struct shard_number part = options_value(&options, name).shard;
        text_appendf(out, "%" PRIu64 " %" PRIu64, part.index, part.count);
    } else { /* every single value has 64 bits and shares its storage with `number` */
        text_appendf(out, "%" PRIu64, options_number(&options, name, 0xbad));
    }
}

TEST(each_kind_of_option_has_its_value) {
    SCRIPT(number,
           "time:     run --time 2m x                    => 120000000\n"
           "speed:    --speed 0.5                       => 500\n"
           "format:   explain --format junit x          => 2\n"
           "at:       explain --at 0s x                 => 0\n"
           "size:     --size 100x30                     => 100 30\n"
           "event:    explain --set event=7 x           => 7\n"
           "seeds:    test --seeds 3                   => 3 3\n"
           "shard:    test --shard 2/8                 => 2 8\n"
           "nodes:    test -n 3..5 -j 2                => 3\n"
           "jobs:     test -n 3..5 -j 2                => 2\n"
           "kills:    test  -n 5 --set kills=0              => 0\n"
           "memory:   test  --set memory=512m               => 536870912\n"
           "start:    test  --set start=any                 => 1\n"
           "property: test  --set property=election-safety --set property=vote-and-term => 5\n"
           "quiet:    run -q x                          => [...]\n"
           "help:     list -h                           => [...]\n"
           "version:  -V                                => [...]\n");
    accept("run --trace - x");
    EXPECT_TEXT(options_text(&options, "trace"), "-");
    accept("run --with as-is --with nodes=3 x");
    assert_int_equal(options.repeated_count, 2);
    EXPECT_TEXT(options.repeated[1], "nodes=3");
}

static void settings(const char *line, struct text *out) {
    accept(line);
    settings_print(&options.settings, out);
    out->data[strcspn(out->data, "\n")] = '\0';
}

TEST(settings_are_options_of_each_command_that_runs_something) {
    SCRIPT(settings, "--seed 18446744073709551615       => seed 18446744073709551615\n"
                     "run --set lease=3ms x                     => lease 3ms\n"
                     "test --set drift=0                       => drift 0\n"
                     "test  --set unsafe                        => unsafe\n"
                     "run --break vote-timeout --break wait-after-revive x => "
                     "break vote-timeout wait-after-revive\n");
}

static void repeated(const char *line, struct text *out) {
    accept(text_temp("run x %s", line));
    text_append(out, "run");
    settings_print_options(&options.settings, out);
}

TEST(set_takes_several_settings_and_a_list_keeps_its_commas) {
    SCRIPT(repeated, "--set lease=2s,unsafe -n 3      => run --nodes 3 --lease 2s --set unsafe\n"
                     "--set=hop=2ms --set hop=2ms     => run --set hop=2ms\n"
                     "--set voters=A,B,hop=2ms        => run --set hop=2ms --set voters=A+B\n"
                     "--set kinds=C=witness,D=witness => run --set kinds=C=witness+D=witness\n");
}

TEST(a_second_value_never_replaces_the_first) {
    SCRIPT(parse,
           "test --store a --store b     => error: --store takes one value, [...]`a` and `b`\n"
           "run x -n 3 --nodes=4         => error: --nodes takes one value[...]\n"
           "run x --set hop=1ms,hop=2ms  => error: --set hop takes one value[...]\n"
           "test --time 1s --time 2s     => error: --time takes one value[...]\n"
           "survey --config a --config b => survey\n"
           "survey --report a --report b => survey\n"
           "run x -v -v                  => run `x`\n");
}

TEST(a_name_is_either_an_option_or_a_setting) {
    SCRIPT(parse, "run x --hop 2s         => [...]`--hop`; did you mean `--set hop=2s`?\n"
                  "run x --set nodes=3    => [...]setting `nodes`; did you mean `--nodes`?\n"
                  "run x --set dirft=2    => [...]did you mean `--set drift=2`?[...]\n"
                  "run x --set kills=1    => error: --set kills is for [...], not for `run`[...]\n"
                  "run x --set lease      => error: `lease` needs a value: --set lease=DUR\n"
                  "run x --set unsafe=no  => error: `unsafe` takes no value: --set unsafe\n"
                  "run x --set hop=2      => error: --set hop: `2` needs a unit[...]\n"
                  "run x --set unsafe,    => error: --set: expected NAME=VALUE[...]\n"
                  "run x --quie           => error: unknown option `--quie`[...]\n");
}

TEST(the_subject_is_specified_the_same_way_in_all_commands) {
    SCRIPT(parse, "redis                 => dashboard, running `redis`\n"
                  "run leader-dies redis => run `leader-dies`, running `redis`\n"
                  "survey redis -q       => survey, running `redis`\n"
                  "test raft             => test, running `raft`\n"
                  "new node redis        => new `node`, running `redis`\n"
                  "test -- redis --help  => help `redis`[...]\n");
}

/* If two rows had the same name or letter, only the first would be found. */
TEST(no_command_has_an_option_twice) {
    for (const struct subcommand *const *command = full_commands.list; *command != NULL;
         command++) {
        const struct option_row *rows[OPTIONS_MAX];
        const int count = subcommand_get_options(*command, rows);
        for (int i = 0; i < count; i++) {
            for (int j = 0; j < i; j++) {
                assert_string_not_equal(rows[i]->name, rows[j]->name);
                assert_true(rows[i]->letter == 0 || rows[i]->letter != rows[j]->letter);
            }
        }
    }
}

TEST(a_bad_command_line_is_rejected_with_the_reason) {
    SCRIPT(parse,
           "run -n 1 x             => [...]from 2 to 10[...]\n"
           "run -n 11 x            => [...]from 2 to 10[...]\n"
           "run -n 3x x            => [...]from 2 to 10[...]\n"
           "run --time 0ms x        => [...]above 0[...]\n"
           "run --time 3 x          => [...]a unit: us, ms, s, m or h[...]\n"
           "run --time -3ms x       => [...]a number and a unit[...]\n"
           "run --time 1000001s x   => [...]to 1000000s[...]\n"
           "--speed 0              => [...]0.01 to 10[...]\n"
           "--speed nan            => [...]0.01 to 10[...]\n"
           "--speed 1,5            => [...]`1,5`: a number has no decimal comma[...]\n"
           "--set lease=1,5s,hop=1h => [...]`1,5s`: a number has no decimal comma[...]\n"
           "run --quorum most x    => [...]expected one of active, majority or none[...]\n"
           "run --quorum majorty x => [...]did you mean `majority`? expected[...]\n"
           "run --engine check x   => [...]expected `threads` or `sim`[...]\n"
           "run --format svg x     => [...]expected text, json, junit or tap[...]\n"
           "--size 80              => [...]WxH[...]\n"
           "--size 0x3             => [...]WxH[...]\n"
           "run --break hop-skp x  => [...]did you mean `hop-skip`?[...]\n"
           "test  --set start=bot      => [...]expected boot or any; did you mean `boot`?[...]\n"
           "test  --set property=channel    => [...]fencing or recovery[...]\n"
           "test  --set memory=5       => [...]K, M, G or T[...]\n"
           "test  --set kills=16       => [...]from 0 to 15[...]\n"
           "test --seeds 9..1     => [...]expected A..B[...]\n"
           "test --shard 3/2      => [...]shard I of N[...]\n"
           "test -n 2..11         => [...]nodes (2 to 10)[...]\n"
           "run --nods 3 x         => [...]unknown option `--nods`; did you mean `--nodes`?[...]\n"
           "run x --nonsense       => [...]unknown option `--nonsense` ([...]\n"
           "run x -qz              => [...]unknown option `-z`[...]\n"
           "run x --quiet=yes      => [...]`--quiet` takes no value[...]\n"
           "run x --seed           => [...]`--seed` needs a value[...]\n"
           "run x -n               => [...]`-n` needs a value[...]\n"
           "run                    => [...]`run` needs a scenario[...]\n"
           "list a b c             => [...]`c`; usage: ringleader list[...]\n"
           "test a                 => [...]`a` is not a system[...]\n"
           "run --keys k x         => [...]--keys is for [...], not for `run`[...]\n"
           "test --repeat 3        => [...]not for `test`[...]\n");
}

static void run_with(const char *line, struct text *out) {
    static const char text[] = "nodes 4\nquorum majority\nseed 11\nengine sim\nhop 2ms\n"
                               "lease 900ms\ndrift 500\nbreak wait-after-revive\n";
    static struct scenario scenario;
    struct statement_error error;
    struct trace_header header;
    assert_int_equal(scenario_parse(text, strlen(text), "t", &scenario, &error, 1), 0);
    const struct scenario *file = consume(&line, "FILE") ? &scenario : NULL;
    accept(text_temp("run x %s", line));
    assert_true(run_header_build(&options.settings, file, "t", &header, &(struct diagnostics){}));
    const struct cluster_config *cluster = &header.cluster;
    text_appendf(out, "%d %s seed %d %s hop %s lease %s drift %d", cluster->node_count,
                 quorum_table[cluster->policy].name, (int)header.seed, engine_name(header.engine),
                 short_duration(cluster->timers.hop_us).data,
                 short_duration(cluster->timers.lease_us).data, (int)cluster->timers.drift_ppm);
    if (rule_is_broken(cluster->broken_rules, RULE_WAIT_AFTER_REVIVE))
        text_append(out, " -wait-after-revive");
    if (rule_is_broken(cluster->broken_rules, RULE_VOTE_TIMEOUT))
        text_append(out, " -vote-timeout");
}

TEST(the_command_line_overrides_the_scenario_which_overrides_the_defaults) {
    SCRIPT(run_with,
           "--seed 3 => 5 active seed 3 threads hop 1ms lease [...] drift 10000\n"
           "FILE     => 4 majority seed 11 sim hop 2ms lease 900ms drift 500 -wait-after-revive\n"
           "FILE -n 3 --quorum none --seed 0 --engine threads --set hop=3ms --lease 800ms --set "
           "drift=0 "
           "--break vote-timeout => 3 none seed 0 threads hop 3ms lease 800ms drift 0 "
           "-wait-after-revive "
           "-vote-timeout");
}
