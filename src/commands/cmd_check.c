/* `check`: explores every behaviour of a small ring. */
#include "commands/check.h"

static const struct option_row options[] = {
    { "nodes", "N", "number of nodes, 2 to 5 (default 3)", TAKES_NUMBER, 'n', .min = NODES_MIN,
      .max = EXPLORE_NODES_MAX },
#define X(symbol, name, count, help) { name, "K", help, TAKES_NUMBER, .max = BOUND_MAX },
    BOUNDS(X)
#undef X
#define X(symbol, field, name, help) { name, "TICKS", help, TAKES_NUMBER, .max = 50 },
        TIMERS(X)
#undef X
            { "property", "P", "judge only this (repeatable)", TAKES_PROPERTIES,
              .words = WORD_LIST("S1", "S2", "S3", "S4", "S5", "S6", "S8", "L1") },
    { "liveness", "", "judge L1, too: a leader emerges from every state once faults stop",
      .type = TAKES_NOTHING },
    { "start", "boot|any", "begin at the start, or in arbitrary local states", TAKES_WORD,
      .words = WORD_LIST("boot", "any") },
    { "clocks", "exact|drift", "drift: each clock may be a fifth fast or slow, and P allows for it",
      TAKES_WORD, .words = WORD_LIST("exact", "drift") },
    { "terms", "T", "how far terms may spread, 1 to 14 (default 2); for programs the highest",
      TAKES_NUMBER, .min = 1, .max = TERMS_MAX },
    { "channel", "K", "messages waiting for a stalled node, or on a program's link (default 2)",
      TAKES_NUMBER, .min = 1, .max = CHANNEL_MAX },
    { "no-reduction", "", "explore without reductions (slower, same verdict)",
      .type = TAKES_NOTHING },
    { "whole-answers", "", "programs crash only between two answers, not in the middle of one",
      .type = TAKES_NOTHING },
    { "exact", "", "keep and compare full states, not only fingerprints", .type = TAKES_NOTHING },
    { "states", "MAX", "stop after this many states", TAKES_NUMBER, .min = 1,
      .max = UINT32_MAX / 2 },
    { "memory", "SIZE", "stop at this much memory, 512M or 4G (default 4G)", .type = TAKES_BYTES },
    JOBS_OPTION,
    { "no-shorten", "", "print the counterexample as found, without shortening it",
      .type = TAKES_NOTHING },
    { "trace", "FILE", "write the counterexample (JSON Lines; - = stdout)", .type = TAKES_TEXT },
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

const struct subcommand cmd_check = {
    .name = "check",
    .operands = "",
    .summary = "explore every behaviour of a small ring",
    .notes =
        "--kills to --resigns say what may go wrong, and how often: 0 to 15. The default is 0,\n"
        "but 1 for --kills, and with programs also for --duplicates.\n\n"
        "Times are in ticks: a message arrives within its tick, or up to --hop later, in any\n"
        "order with everything else.\n",
    .options = { options },
    .settings = SETTING_BIT(QUORUM) | SETTING_BIT(BREAK) | SETTING_BIT(UNSAFE) |
                SETTING_BIT(NAMES) | SETTING_BIT(LEADER_SENDS),
    .takes_program = true,
    .needs_virtual_time = true,
    .has_verdict = true,
    .main = check_main,
};
