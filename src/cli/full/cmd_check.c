/* `check`: the model checker.  It explores every behaviour of a small cluster, whose nodes run
 * the built-in election or the user's programs. */
#include <stdio.h>

#include "bench/check/check.h"
#include "bench/check/check_print.h"
#include "bench/check/program_check.h"
#include "bench/explore/config.h"
#include "cli/full/check_request.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/judge/unjudged.h"
#include "core/trace/property.h"
#include "runtime/io/manual.h"
#include "runtime/io/output.h"
#include "runtime/io/writer.h"
#include "runtime/session/setup.h"

/* How often programs meet a kind of fault, where that differs from the built-in election. */
#define PROGRAM_BOUND(bound) ((bound) == BOUND_DUPLICATES ? "1" : NULL)

#define DEFAULT_TERMS_TEXT TEXT_OF(EXPLORE_TERMS_MAX) ", the most"

static const struct option_row check_options[] = {
    { "nodes", "N", "number of nodes, " RANGE_MARK, TAKES_NUMBER, 'n', .preset = "3",
      .min = NODES_MIN, .max = EXPLORE_NODES_MAX },
/* clang-format off */
#define X(symbol, name, count, help) \
    { name, "K", help, TAKES_NUMBER, .max = BOUND_MAX, .preset = #count, \
      .program_preset = PROGRAM_BOUND(BOUND_##symbol) },
    BOUNDS(X)
#undef X
#define X(symbol, field, name, help) { name, "TICKS", help, TAKES_NUMBER, .max = 50 },
    TIMERS(X)
#undef X
    /* clang-format on */
    { "property", "P", "check only this property (repeatable)", TAKES_PROPERTIES,
      .words = WORD_LIST("S1", "S2", "S3", "S4", "S5", "S6", "S8", "L1") },
    { "liveness", "",
      .help =
          "also check L1 (recovery): from every state, a leader is elected once the faults stop" },
    { "start", "boot|any", "begin when the nodes boot, or in any local states", TAKES_WORD,
      .words = WORD_LIST("boot", "any"), .preset = "boot" },
    { "between-ticks", "", .help = "nodes and links fail and recover only between two ticks" },
    { "clocks", "exact|drift",
      "with drift, each clock may be 20% fast or slow, and the vote timeout allows for that",
      TAKES_WORD, .words = WORD_LIST("exact", "drift"), .preset = "exact" },
    { "terms", "T",
      "how far the nodes' terms may be apart (default " DEFAULT_TERMS_TEXT
      "); for programs, the highest term (default: the one that is reached when each node has "
      "been a candidate " TEXT_OF(ELECTION_TRIES) " times)",
      TAKES_NUMBER, .min = 1, .max = EXPLORE_TERMS_MAX },
    { "channel", "K", "how many messages may wait for a paused node, or on a program's link",
      TAKES_NUMBER, .min = 1, .max = CHANNEL_MAX, .preset = "2" },
    { "tell", "MESSAGE",
      "a message that programs may get at any time, such as {\"type\":\"stand\"} (repeatable)",
      .type = TAKES_TEXTS },
    { "tells", "K", "how many messages of --tell are sent", TAKES_NUMBER,
      .preset = TEXT_OF(DEFAULT_TELLS), .max = BOUND_MAX },
    { "for", "DUR",
      "for programs with a clock: how long it runs (default: an election and two failovers)",
      TAKES_DURATION, .min = 1 },
    { "no-reduction", "", .help = "explore without reductions (slower, same verdict)" },
    { "whole-answers", "",
      .help = "programs crash only between two answers, not in the middle of one" },
    { "states", "MAX", "stop after this many states", TAKES_NUMBER, .min = 1,
      .max = UINT32_MAX / 2 },
    { "memory", "SIZE", "stop at this much memory, such as 512M", .type = TAKES_BYTES,
      .preset = TEXT_OF(DEFAULT_MEMORY_GIB) "G" },
    { "time", "DUR", "stop after this much real time", TAKES_DURATION, .min = 1 },
    JOBS_OPTION,
    { "no-shrink", "",
      .help = "print the built-in election's counterexample as found, not shrunk" },
    { "trace", "FILE", .help = "write the counterexample (JSON Lines; - = stdout)" },
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* Runs the search and reports it.  Returns EXIT_VIOLATED after a counterexample, EXIT_HOLDS if
 * the search was complete and could judge all that was asked, EXIT_INCONCLUSIVE if not, or the
 * exit code of an error. */
static int check_main(const struct options *options) {
    struct check check;
    struct check_request request;
    struct err_info info = { "" };

    /* Refuse a trace file that may not be replaced now, not after a long search. */
    const char *trace = options_text(options, "trace");
    enum err err = ERR_NONE;
    if (trace != NULL)
        err = output_check(options_overwrite_policy(options), trace, OUTPUT_TRACE, &info);
    if (err == ERR_NONE)
        err = check_request_read(&request, options, &info);
    if (err != ERR_NONE)
        return exit_code_report(err, &info);

    /* A trace on stdout has it to itself. */
    FILE *out = trace != NULL && text_equal(trace, "-") ? stderr : stdout;
    struct writer writer = { .out = out, .json = options_json(options) };
    err = check_run(&check, &request, writer.json ? NULL : out, &info);
    const int code = exit_code_report(err, &info);
    if (!check.searched)
        return code;

    /* What was found counts, even if its trace could not be written. */
    check_print(&check, &writer);
    if (check.fails)
        return EXIT_VIOLATED;

    uint64_t required = options_word_bits(options, "require", 0);
    if (options->settings.programs.stable)
        required |= 1u << PROPERTY_L3;

    const bool sure = check.complete && check.election.liveness.unsure == 0 &&
                      !unjudged_any(&check.unjudged, required);
    return sure ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}

static void tell_bounds(struct manual *out) {
    manual_lines(out, text_temp("Each fault may happen 0 to %d times (K).\n", BOUND_MAX));
}

const struct subcommand cmd_check = {
    .name = "check",
    .operands = "",
    .summary = "bounded model checking of a small cluster",
    .options = { check_options },
    .settings = SETTING_BIT(QUORUM) | SETTING_BIT(BREAK) | SETTING_BIT(UNSAFE) |
                SETTING_BIT(NAMES) | SETTING_BIT(LEADER_SENDS) | SETTING_BIT(VOTERS) |
                SETTING_BIT(STABLE),
    .takes_program = true,
    .needs_virtual_time = true,
    .has_verdict = true,
    .more_help = tell_bounds,
    .main = check_main,
};
