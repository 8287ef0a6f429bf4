/* `check`: explores every behaviour of a small ring, of the built-in election or of programs. */
#include <inttypes.h>
#include <unistd.h>

#include "commands/report.h"

enum { MANY_ANSWERS = 20000 }; /* a Raft of five nodes has fewer */

static const struct option_row options[] = {
    { "nodes", "N", "number of nodes, 2 to 5 (default 3)", TAKES_NUMBER, 'n', .min = NODES_MIN,
      .max = EXPLORE_NODES_MAX },
/* clang-format off */
#define X(symbol, name, count, help) { name, "K", help, TAKES_NUMBER, .max = BOUND_MAX },
    BOUNDS(X)
#undef X
#define X(symbol, field, name, help) { name, "TICKS", help, TAKES_NUMBER, .max = 50 },
    TIMERS(X)
#undef X
    /* clang-format on */
    { "property", "P", "judge only this (repeatable)", TAKES_PROPERTIES,
      .words = WORD_LIST("S1", "S2", "S3", "S4", "S5", "S6", "S8", "L1") },
    { "liveness", "", .help = "judge L1, too: a leader emerges from every state once faults stop" },
    { "start", "boot|any", "begin at the start, or in arbitrary local states", TAKES_WORD,
      .words = WORD_LIST("boot", "any") },
    { "clocks", "exact|drift", "drift: each clock may be a fifth fast or slow, and P allows for it",
      TAKES_WORD, .words = WORD_LIST("exact", "drift") },
    { "terms", "T", "how far terms may spread, 1 to 14 (default 2); for programs the highest",
      TAKES_NUMBER, .min = 1, .max = EXPLORE_TERMS_MAX },
    { "channel", "K", "messages waiting for a stalled node, or on a program's link (default 2)",
      TAKES_NUMBER, .min = 1, .max = CHANNEL_MAX },
    { "no-reduction", "", .help = "explore without reductions (slower, same verdict)" },
    { "whole-answers", "",
      .help = "programs crash only between two answers, not in the middle of one" },
    { "states", "MAX", "stop after this many states", TAKES_NUMBER, .min = 1,
      .max = UINT32_MAX / 2 },
    { "memory", "SIZE", "stop at this much memory, 512M or 4G (default 4G)", .type = TAKES_BYTES },
    JOBS_OPTION,
    { "no-shorten", "", .help = "print the counterexample as found, without shortening it" },
    { "trace", "FILE", .help = "write the counterexample (JSON Lines; - = stdout)" },
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* ---- from the command line to a search ---- */

static uint8_t number(const struct options *line, const char *name, uint8_t otherwise) {
    return (uint8_t)options_number(line, name, otherwise);
}

static bool is_asked(const struct check *self, enum property property) {
    return (self->config.properties >> property & 1) != 0;
}

static int64_t began_us, shown_us; /* the search, and the last progress line */

static void show_progress(const struct search_stats *stats) {
    const int64_t now_us = clock_now_us();
    if (now_us - shown_us < US_PER_S / 5) return;
    shown_us = now_us;
    const double seconds = (double)(now_us - began_us) / US_PER_S;
    print(stderr,
          "\r%" PRIu64 " states, %" PRIu64 " transitions, depth %" PRIu32
          ", %.0f s, %.2f M/s\033[K",
          stats->states, stats->transitions, stats->depth, seconds,
          (double)stats->transitions / seconds / 1e6);
    fflush(stderr);
}

static void read_options(struct check *self, const struct options *line) {
    const bool programs = settings_have(&line->settings, SETTING_PROGRAM);
    const bool reduce = !options_has(line, "no-reduction");
    const uint64_t bytes = options_number(line, "memory", UINT64_C(4) << 30);
    *self = (struct check){ .line = line, .programs = programs };
    self->limits = (struct search_limits){
        .jobs = options_jobs(line, SEARCH_JOBS_MAX),
        .states_max = options_number(line, "states", UINT32_MAX / 2),
        .memory_max = bytes < SIZE_MAX / 4 ? (size_t)bytes : SIZE_MAX / 4,
        .interrupted = signals_interrupt,
        .progress = isatty(STDERR_FILENO) != 0 ? show_progress : NULL,
    };
    self->config = (struct explore_config){
        .elect = { .nodes = number(line, "nodes", 3),
                   .policy = line->settings.quorum,
                   .broken = line->settings.broken },
        .channel = number(line, "channel", 2),
        .terms = number(line, "terms", programs ? 0 : EXPLORE_TERMS_MAX),
        .properties = (uint32_t)options_number(line, "property", UINT32_MAX),
        .ticks = { number(line, "hop", 0), number(line, "hop-timeout", 0),
                   number(line, "heartbeat", 0), number(line, "lease", 0),
                   number(line, "promise", 0), number(line, "stand", 0) },
        .drift = number(line, "clocks", 0) == 1,
        .any = number(line, "start", 0) == 1,
        .reductions = reduce ? REDUCE_ALL : 1 << REDUCE_TERMS, /* or states would never end */
        .whole_answers = options_has(line, "whole-answers"),
        .symmetry = reduce,
    };
#define X(symbol, name, count, help) self->config.bound[BOUND_##symbol] = number(line, name, count);
    BOUNDS(X)
#undef X
    if (programs) self->config.bound[BOUND_DUPLICATES] = number(line, "duplicates", 1);
    self->config.liveness = options_has(line, "liveness") ||
                            (options_has(line, "property") && is_asked(self, PROPERTY_L1));
}

static enum err search_election(struct check *self, struct err_info *info) {
    struct explore_config *config = &self->config;
    struct explore_result *result = &self->election;
    const bool no_quorum = config->elect.policy == QUORUM_NONE;
    if (config->whole_answers)
        return err_say(info, ERR_USAGE,
                       "check: --whole-answers needs a program for the nodes: -- PROGRAM");
    if (config->liveness && no_quorum) {
        return err_say(
            info, ERR_USAGE,
            "check: --liveness: nothing is promised with quorum none; use active or majority");
    }
    if (!explore_configure(config, EXPLORE_UNIT_US)) {
        return err_say(info, ERR_USAGE,
                       "check: these times are too long: a hop takes at most %d ticks, "
                       "everything else less than %d",
                       DELAY_TICKS_MAX, config->drift ? 50 : 250);
    }
    const enum timer_inequality broken = timers_broken(&config->elect.timers);
    if (broken != INEQUALITY_COUNT && !self->line->settings.unsafe) {
        struct text text = text_local(300);
        timers_explain(&config->elect.timers, broken, config->tick_us, &text);
        return err_say(info, ERR_USAGE, "check: %s (--unsafe allows it)", text.at);
    }
    if (explore_starts(config) > self->limits.states_max) {
        return err_say(info, ERR_USAGE,
                       "check: --start any: %" PRIu64 " ways to begin with these bounds, more than "
                       "the limit of %" PRIu64 " states; fewer nodes, or shorter times",
                       explore_starts(config), self->limits.states_max);
    }

    if (!explore_run(config, &self->limits, result))
        return err_say(info, ERR_NO_MEMORY, "out of memory for the search");
    self->stats = result->stats;
    self->broken = result->violated ? result->path.violation.property : PROPERTY_COUNT;
    self->fails = result->violated;
    /* without --terms, no move was meant to be left out */
    self->complete = self->stats.limit == LIMIT_NONE && self->stats.no_room == 0 &&
                     (self->stats.beyond_terms == 0 || options_has(self->line, "terms"));
    if (is_asked(self, PROPERTY_L1) && !result->liveness.judged)
        self->unjudged.why[PROPERTY_L1] = no_quorum ? UNJUDGED_QUORUM : UNJUDGED_LIVENESS;
    return ERR_NONE;
}

static enum err search_programs(struct check *self, struct err_info *info) {
    static const char allowed[] =
        " nodes resigns kills losses terms duplicates channel property states "
        "memory jobs trace format force quiet no-reduction judge whole-answers ";
    const struct options *line = self->line;
    for (int i = 0; i < line->value_count; i++) {
        if (strstr(allowed, text_temp(" %s ", line->value[i].name)) != NULL) continue;
        return err_say(
            info, ERR_USAGE,
            "check: --%s is about the built-in election; of programs every order of "
            "messages and wakes is explored, with --kills, --losses, --duplicates and --resigns",
            line->value[i].name);
    }
    const uint64_t judged =
        1u << PROPERTY_S1 | 1u << PROPERTY_S3 | 1u << PROPERTY_S6 | 1u << PROPERTY_L1;
    if ((options_number(line, "property", 0) & ~judged) != 0)
        return err_say(info, ERR_USAGE,
                       "check: of programs it judges S1, S3, S6 and L1; `sweep` judges more");

    struct program_check *check = &self->program;
    struct settings settings = line->settings;
    struct complaints complaints;
    settings.nodes = self->config.elect.nodes;
    settings.seed = 0;
    settings.given |= SETTING_BIT(NODES) | SETTING_BIT(SEED);
    if (!setup_header(&settings, NULL, NULL, &check->header, &complaints))
        return err_say(info, ERR_USAGE, "%s", complaints.first.text);
    check->header.engine = ENGINE_CHECK;
    check->config = self->config;

    enum err err = programs_prepare(&check->header, self->command, info);
    if (err != ERR_NONE) return err;
    err = program_check_run(check, self->command, &programs_launcher, &self->limits, info);
    if (err != ERR_NONE) return err;
    self->config = check->config;
    self->stats = check->stats;
    self->unjudged = check->unjudged;
    self->broken = check->forgets ? PROPERTY_N1 : check->broken;
    self->complete = self->stats.limit == LIMIT_NONE && self->broken == PROPERTY_COUNT;
    self->fails = self->broken != PROPERTY_COUNT || (self->complete && !check->led);
    if (check->forgets) {
        text_format(self->detail, sizeof self->detail,
                    "the `memory` of %s leaves out something that changes its answer to %s",
                    node_name(check->gap.node), check->gap.input);
    } else if (self->complete && !check->led) {
        text_copy(self->detail, sizeof self->detail, "nobody ever leads, whatever happens");
    }
    return ERR_NONE;
}

enum err check_run(struct check *self, const struct options *line, FILE *out,
                   struct err_info *info) {
    read_options(self, line);
    began_us = shown_us = clock_now_us();
    signals_install();
    enum err err = self->programs ? search_programs(self, info) : search_election(self, info);
    self->searched = err == ERR_NONE;
    self->seconds = (double)(clock_now_us() - began_us) / US_PER_S;
    self->steps_found = self->election.path.length;
    if (self->searched && self->election.violated && !options_has(line, "no-shorten"))
        explore_shorten(&self->election, &self->limits);
    if (shown_us > began_us) fputs("\r\033[K", stderr);
    if (self->searched && self->broken != PROPERTY_COUNT && !self->program.forgets)
        err = counterexample_write(self, out, info);
    program_check_close(&self->program);
    return err;
}

/* ---- the report ---- */

static const char *const limit_names[] = { "none", "states", "memory", "interrupted" };

static bool is_program_bound(int bound) {
    return bound == BOUND_KILLS || bound == BOUND_LOSSES || bound == BOUND_DUPLICATES ||
           bound == BOUND_RESIGNS;
}

static void json_of_election(const struct check *self, struct writer *out) {
    const struct explore_config *config = &self->config;
    const struct explore_path *path = &self->election.path;
    writer_put(out, "unsure", self->election.liveness.unsure);
    writer_put(out, "bytes", self->stats.bytes);
    writer_begin(out, "units", '{');
    writer_put(out, "tick", config->tick_us / config->unit_us);
#define X(symbol, field, name, help)                                                               \
    writer_put(out, name, config->elect.timers.field / config->unit_us);
    TIMERS(X)
#undef X
    writer_end(out);
    writer_rules(out, "broken", config->elect.broken);
    writer_unjudged(out, "not_judged", &self->unjudged);
    if (self->fails) writer_put(out, "steps", path->length);
    if (path->length == self->steps_found) return;
    writer_begin(out, "shortened", '{');
    writer_put(out, "from_steps", self->steps_found);
    writer_put(out, "nodes", path->config.elect.nodes);
    for (int i = 0; i < BOUND_COUNT; i++) writer_put(out, bound_names[i], path->config.bound[i]);
    writer_end(out);
}

static void json_of_programs(const struct check *self, struct writer *out) {
    const struct program_check *check = &self->program;
    const struct memory_gap *gap = &check->gap;
    writer_put(out, "bytes", self->stats.bytes);
    writer_put(out, "answers", check->answers);
    writer_put(out, "beyond_terms", self->stats.beyond_terms);
    writer_put(out, "full", self->stats.no_room);
    writer_put(out, "led", check->led);
    if (check->forgets) {
        writer_put(out, "detail", "`memory` leaves out something that changes an answer");
        writer_put(out, "node", node_name(gap->node));
        writer_put(out, "memory", gap->memory);
        writer_put(out, "told", gap->input);
        writer_begin(out, "answers", '[');
        for (int i = 0; i < 2; i++) writer_put(out, NULL, gap->answer[i]);
        writer_end(out);
        if (gap->missing[0] != '\0') writer_put(out, "missing", gap->missing);
    } else if (self->broken != PROPERTY_COUNT) {
        writer_put(out, "detail", self->detail);
        writer_put(out, "steps", check->steps);
    }
    writer_unjudged(out, "not_judged", &self->unjudged);
}

static void report_json(const struct check *self, struct writer *out) {
    const struct explore_config *config = &self->config;
    const struct explore_liveness *liveness = &self->election.liveness;
    const bool programs = self->programs;
    writer_begin(out, NULL, '{');
    writer_put(out, "nodes", config->elect.nodes);
    if (programs) writer_put(out, "program", self->program.header.programs.command);
    else writer_put(out, "quorum", quorum_table[config->elect.policy].name);
    writer_put(out, "states", self->stats.states);
    writer_put(out, "transitions", self->stats.transitions);
    writer_put(out, "depth", self->stats.depth);
    writer_put(out, "complete", self->complete);
    writer_put(out, "violations", self->fails ? 1 : 0);
    writer_put(out, "property",
               self->broken != PROPERTY_COUNT ? property_name(self->broken) : NULL);
    if (liveness->judged) {
        writer_put(out, "recovery_ticks_max", liveness->ticks_max);
        writer_put(out, "recovery_ticks_bound", liveness->bound_ticks);
    } else if (!programs) {
        writer_literal(out, "recovery_ticks_max", "null", NULL);
    }
    writer_put(out, "seconds", self->seconds);

    writer_begin(out, "bounds", '{');
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (!programs || is_program_bound(i)) writer_put(out, bound_names[i], config->bound[i]);
    }
    if (programs || options_has(self->line, "terms")) writer_put(out, "terms", config->terms);
    if (!programs) writer_put(out, "clocks", config->drift ? "drift" : "exact");
    if (!programs) writer_put(out, "start", config->any ? "any" : "boot");
    writer_put(out, "channel", config->channel);
    writer_end(out);
    writer_begin(out, "reduction", '[');
    for (int i = 0; i < REDUCTION_COUNT && !programs; i++) {
        if ((config->reductions >> i & 1) != 0) writer_put(out, NULL, reduction_names[i]);
    }
    if (self->program.symmetric) writer_put(out, NULL, "names");
    writer_end(out);
    writer_put(out, "limit", limit_names[self->stats.limit]);

    if (programs) json_of_programs(self, out);
    else json_of_election(self, out);
    writer_put(out, "version", program_version);
    writer_end(out);
}

static void print_setup(const struct check *self, FILE *out) {
    const struct explore_config *c = &self->config;
    print(out, "%d nodes, ", c->elect.nodes);
    if (self->programs) {
        print(out, "each `%s`", self->program.header.programs.command);
    } else {
        print(out, "quorum %s, from %s, clocks %s", quorum_table[c->elect.policy].name,
              c->any ? "arbitrary local states" : "the start",
              c->drift ? "a fifth fast or slow" : "exact");
    }
    for (int i = 0; i < BOUND_COUNT; i++) {
        const bool always = self->programs && is_program_bound(i) && i != BOUND_RESIGNS;
        if (c->bound[i] > 0 || always) print(out, ", %s %d", bound_names[i], c->bound[i]);
    }
    if (self->programs) {
        print(out,
              ", terms to %d\na link holds %d message%s, and none twice in a row; more are lost\n",
              c->terms, c->channel, plural(c->channel));
        return;
    }
    if (options_has(self->line, "terms")) print(out, ", terms at most %d apart", c->terms);
    if (c->bound[BOUND_STALLS] > 0)
        print(out, ", of a stalled node's messages %d are kept, more are lost", c->channel);
    const struct timers *t = &c->elect.timers;
    const double tick = (double)c->tick_us;
    print(out, "\nticks: d %g, TH %g, H %g, L %g, P %g, E %g, R %g\n", t->hop_us / tick,
          t->hop_timeout_us / tick, t->heartbeat_us / tick, t->lease_us / tick,
          t->promise_us / tick, t->stand_us / tick, t->ring_us / tick);
    narrator_broken(out, c->elect.broken);
}

static void print_what_holds(const struct check *self, FILE *out) {
    const struct explore_liveness *liveness = &self->election.liveness;
    fputs("safety: ", out);
    for (enum property p = 0; p < PROPERTY_COUNT; p++) {
        const bool judged = self->programs
                                ? p == PROPERTY_S1 || p == PROPERTY_S3 || p == PROPERTY_S6
                                : (property_info[p].runs & FOR_CHECK) != 0 &&
                                      property_applies(p, &self->config.elect);
        if (!judged || property_is_liveness(p) || !is_asked(self, p)) continue;
        if (self->unjudged.why[p] == UNJUDGED_NOT) print(out, "%s ", property_name(p));
    }
    print(out, "%shold in every state%s\n", self->programs ? "N1 " : "",
          self->complete ? "" : " seen");

    if (self->program.led && is_asked(self, PROPERTY_L1) &&
        self->unjudged.why[PROPERTY_L1] == UNJUDGED_NOT) {
        fputs("L1: a leader can come from every state, once the faults are over\n", out);
    }
    if (!liveness->judged) return;
    print(out,
          "liveness: without further faults, a leader emerges and stays wherever one is required; "
          "%" PRIu64 " states have none yet\n"
          "          at most %d ticks, L1 allows %d\n",
          liveness->leaderless, liveness->ticks_max, liveness->bound_ticks);
    if (liveness->one_way > 0) {
        print(out,
              "          in %" PRIu64 " of all states a link is cut one way: there somebody must "
              "lead,\n          but a node that the ring skips may stay unserved\n",
              liveness->one_way);
    }
    if (liveness->no_quorum > 0) {
        print(out,
              "          no leader is required in %" PRIu64
              " states: no quorum is up and connected\n",
              liveness->no_quorum);
    }
    if (liveness->unsure > 0) {
        print(out,
              "          not judged: %" PRIu64
              " states from which a path leads beyond the bounds\n",
              liveness->unsure);
    }
}

/* What the bounds do not say. */
static void print_caveats(const struct check *self, FILE *out) {
    const struct explore_config *c = &self->config;
    const double states = (double)self->stats.states; /* the birthday bound: n^2 / 2 / 2^64 */
    print(out, "fingerprints of 64 bits: the chance that a state was missed is below %.1g\n",
          states * states / 0x1p65);
    if (self->programs) {
        if (self->program.symmetric)
            fputs("reductions: symmetry (the nodes are interchangeable)\n", out);
        print(out, "not explored: messages %sovertaken, chance (`seed` is always 0)%s",
              c->bound[BOUND_DUPLICATES] == 0 ? "delivered twice or " : "",
              c->whole_answers ? ", a crash in the middle of an answer" : "");
        if (self->program.has_terms)
            print(out, ", terms above %d (%" PRIu64 " moves led there)", c->terms,
                  self->stats.beyond_terms);
        fputs("\n", out);
        return;
    }

    fputs("reductions: ", out);
    for (int i = 0, listed = 0; i < REDUCTION_COUNT; i++) {
        if ((c->reductions >> i & 1) == 0) continue;
        print(out, "%s%s", listed++ > 0 ? ", " : "", reduction_names[i]);
    }
    fputs("\n", out);
    /* A step stores its vote before its token leaves.  A kill in between is like a whole step whose
     * tokens are lost, which --losses explores.  But the acknowledgement leaves before the vote is
     * stored: killed there, a node has answered for a token that it never took. */
    if (c->bound[BOUND_KILLS] == 0) return;
    print(out, "not explored: a kill inside a step, after its acknowledgement%s\n",
          c->bound[BOUND_LOSSES] == 0 ? " or between storing a vote and passing it on" : "");
}

/* Requires that no property is violated. */
static void print_verdict(const struct check *self, struct writer *writer) {
    const struct search_stats *stats = &self->stats;
    FILE *out = writer->out;
    if (stats->limit != LIMIT_NONE) {
        const bool advise = self->programs && stats->limit != LIMIT_INTERRUPT;
        print(out, "NOT complete: stopped by a limit (%s)", limit_names[stats->limit]);
        if (advise) fputs("; fewer nodes, --kills 0 or --channel 1 have fewer states", out);
        if (self->programs) writer_unjudged(writer, NULL, &self->unjudged);
        if (advise && self->program.answers > MANY_ANSWERS) {
            fputs("\nnodes had very many different memories: only what decides belongs there, no "
                  "clock and no counter",
                  out);
        }
    } else if (!self->complete) {
        print(out,
              "NOT complete: %" PRIu64 " moves led to a term too far ahead, %" PRIu64
              " found no room for a message",
              stats->beyond_terms, stats->no_room);
    } else if (self->fails) {
        print(out, "FAILED: %s. When `wake` comes the time is over: act, and compare no clock",
              self->detail);
        if (stats->beyond_terms > 0)
            print(out, "; or does it take a term above %d (--terms)?", self->config.terms);
        if (stats->no_room > 0) {
            print(out, "; or does a link have to hold more than %d messages (--channel)?",
                  self->config.channel);
        }
    } else if (self->programs) {
        fputs("complete: every order of messages and wakes within these bounds was seen", out);
        writer_unjudged(writer, NULL, &self->unjudged);
    } else {
        print(out, "complete%s: every behaviour within these bounds was seen%s",
              self->election.liveness.unsure > 0 ? " for safety, NOT for liveness" : "",
              options_has(self->line, "terms") ? "" : ", in terms of any height");
        if (stats->beyond_terms > 0) {
            print(out, "; %" PRIu64 " moves would have led terms further apart",
                  stats->beyond_terms);
        }
        writer_unjudged(writer, NULL, &self->unjudged);
    }
    fputs("\n", out);
}

static void report_text(const struct check *self, struct writer *writer) {
    const struct search_stats *stats = &self->stats;
    const struct memory_gap *gap = &self->program.gap;
    FILE *out = writer->out;
    print_setup(self, out);
    if (self->programs) print(out, "%" PRIu32 " answers; ", self->program.answers);
    print(out,
          "%" PRIu64 " states, %" PRIu64 " transitions, depth %" PRIu32 "; %.2f s, %.2f million "
          "transitions/s, %d job%s, %.0f bytes a state\n",
          stats->states, stats->transitions, stats->depth, self->seconds,
          self->seconds > 0 ? (double)stats->transitions / self->seconds / 1e6 : 0,
          self->limits.jobs, plural(self->limits.jobs),
          stats->states > 0 ? (double)stats->bytes / (double)stats->states : 0);

    if (self->program.forgets) {
        print(
            out,
            "FAILED: %s\n  with the memory   %s\n  it answers        %s\n  but going on      %s\n",
            self->detail, gap->memory, gap->answer[0], gap->answer[1]);
        if (gap->missing[0] != '\0')
            print(out, "  missing, it seems: what it learned from %s\n", gap->missing);
        else
            fputs("  it depends on what its process did before, on its own clock, or on unseeded "
                  "chance\n",
                  out);
    } else if (self->broken == PROPERTY_COUNT) {
        print_what_holds(self, out);
        print_caveats(self, out);
        print_verdict(self, writer);
    } else if (!self->programs) {
        print_caveats(self, out);
    }
}

static int check_main(const struct options *line) {
    static struct check self; /* large */
    struct err_info info = { "" };
    const char *trace = options_text(line, "trace");
    if (trace != NULL && output_check(line, trace, OUTPUT_TRACE, &info) != ERR_NONE)
        return setup_fail(ERR_USAGE, &info);
    /* a trace on stdout has it to itself */
    FILE *out = trace != NULL && strcmp(trace, "-") == 0 ? stderr : stdout;
    struct writer writer = { .out = out, .json = options_json(line) };
    const int code = setup_fail(check_run(&self, line, writer.json ? NULL : out, &info), &info);
    if (!self.searched) return code;

    /* what was found counts, even if its trace could not be written */
    if (writer.json) report_json(&self, &writer);
    else report_text(&self, &writer);
    if (self.fails) return EXIT_VIOLATED;
    const bool sure = self.complete && self.election.liveness.unsure == 0 &&
                      !unjudged_any(&self.unjudged, options_number(line, "judge", 0));
    return sure ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}

const struct subcommand cmd_check = {
    .name = "check",
    .operands = "",
    .summary = "explore every behaviour of a small ring",
    .options = { options },
    .settings = SETTING_BIT(QUORUM) | SETTING_BIT(BREAK) | SETTING_BIT(UNSAFE) |
                SETTING_BIT(NAMES) | SETTING_BIT(LEADER_SENDS),
    .takes_program = true,
    .needs_virtual_time = true,
    .has_verdict = true,
    .main = check_main,
};
