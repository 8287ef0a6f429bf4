/* `check`: explores every behaviour of a small ring, of the built-in election or of programs. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "check/program_check.h"
#include "commands/option_row.h"
#include "commands/report.h"
#include "commands/subcommands.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/quorum.h"
#include "election/reasons.h"
#include "election/timers.h"
#include "explore/config.h"
#include "explore/search.h"
#include "explore/search_election.h"
#include "io/interrupt.h"
#include "io/output.h"
#include "io/print.h"
#include "io/version.h"
#include "io/writer.h"
#include "judge/monitor.h"
#include "judge/unjudged.h"
#include "program/launcher.h"
#include "ring/describe.h"
#include "run/history.h"
#include "run/options.h"
#include "run/programs.h"
#include "run/setup.h"
#include "run/trace_file.h"
#include "run/why_look.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/subject.h"
#include "why/why.h"

enum { MANY_ANSWERS = 20000 }; /* a Raft of five nodes has fewer */
enum { FIRST_PASS = 50000 };   /* states of programs: about a tenth of a second */

#define DEFAULT_MEMORY_GIB 4
#define DEFAULT_TERMS_TEXT TEXT_OF(EXPLORE_TERMS_MAX) ", the most"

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
    { "between-ticks", "", .help = "nodes and links fail and recover only between two ticks" },
    { "clocks", "exact|drift", "drift: each clock may be a fifth fast or slow, and P allows for it",
      TAKES_WORD, .words = WORD_LIST("exact", "drift") },
    { "terms", "T",
      "how far terms may spread (default " DEFAULT_TERMS_TEXT "); for programs the highest",
      TAKES_NUMBER, .min = 1, .max = EXPLORE_TERMS_MAX },
    { "channel", "K", "messages waiting for a stalled node, or on a program's link (default 2)",
      TAKES_NUMBER, .min = 1, .max = CHANNEL_MAX },
    { "no-reduction", "", .help = "explore without reductions (slower, same verdict)" },
    { "whole-answers", "",
      .help = "programs crash only between two answers, not in the middle of one" },
    { "states", "MAX", "stop after this many states", TAKES_NUMBER, .min = 1,
      .max = UINT32_MAX / 2 },
    { "memory", "SIZE",
      "stop at this much memory, 512M or 4G (default " TEXT_OF(DEFAULT_MEMORY_GIB) "G)",
      .type = TAKES_BYTES },
    { "time", "DUR", "stop after this much real time", TAKES_DURATION, .min = 1 },
    JOBS_OPTION,
    { "no-shorten", "", .help = "print the counterexample as found, without shortening it" },
    { "trace", "FILE", .help = "write the counterexample (JSON Lines; - = stdout)" },
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

struct check {
    const struct options *line; /* borrowed */
    bool programs;              /* else the built-in election */
    char command[PROGRAM_COMMAND_BYTES];
    struct explore_config config;
    struct search_limits limits;

    bool searched; /* the rest is valid */
    struct search_stats stats;
    double seconds;
    bool complete;        /* everything within the bounds was seen */
    enum property broken; /* PROPERTY_COUNT: none */
    bool fails;           /* it is broken, or no program ever leads */
    char detail[EVENT_TEXT_BYTES];
    struct unjudged unjudged;
    bool walked;     /* a random walk found the violation */
    int steps_found; /* before the election's counterexample was shortened */
    struct explore_result election;
    struct program_check program; /* one of these two stays zero */
};

/* ---- progress ---- */

enum {
    BASE_BYTES = 6 << 20, /* resident beside the search */
    LOG_EVERY_S = 30,
};

static struct progress {
    const struct check *check;
    bool terminal; /* else there is a line now and then, for a log */
    bool told;     /* what a walk has found */
    int64_t began_us, shown_us;
    struct sample {
        struct search_stats stats;
        int64_t us;
    } older, newer; /* two moments of this search, for its recent pace */
} progress;

static struct short_text roughly(double seconds) {
    if (seconds < 100) return short_format("%.0f s", seconds < 1 ? 1 : seconds);
    return short_format("%.0f min", seconds / 60);
}

/* While the queue grows, nothing tells when the search will end.  Once it shrinks, it is taken to
 * go on shrinking as it has of late, but to last no more levels than there have been.  On twelve
 * searches, nine in ten of these estimates were within a factor of four. */
static void add_outlook(const struct search_stats *now, int64_t now_us, bool wide,
                        struct text *out) {
    const struct search_stats *then = &progress.older.stats;
    const double seconds = (double)(now_us - progress.older.us) / US_PER_S;
    const double queue = (double)now->states - (double)now->expanded;
    const double shrunk = (double)then->states - (double)then->expanded - queue;
    if (progress.check->searched) {
        text_add(out, "; shortening");
    } else if (now->judged > 0) {
        text_addf(out, "; L1 %" PRIu64 "%%", 100 * now->judged / (now->states + 1));
    } else if (shrunk > 0) {
        const double by_levels = (double)now->depth / (double)(now->expanded - then->expanded);
        const double left = seconds * queue * (by_levels < 1 / shrunk ? by_levels : 1 / shrunk);
        text_addf(out, "; %s to %s left", roughly(left / 4).at, roughly(left * 4 + 1).at);
    } else {
        text_add(out, wide ? "; still growing" : "; growing");
        if (!wide || now->bytes <= then->bytes || options_has(progress.check->line, "time")) return;
        const double room = (double)progress.check->limits.memory_max - (double)now->bytes;
        text_addf(out, ", memory lasts %s",
                  roughly(seconds * room / (double)(now->bytes - then->bytes)).at);
    }
}

static void show_progress(const struct search_stats *stats) {
    const struct explore_result *result = &progress.check->election;
    const int64_t now_us = clock_now_us();
    if (result->violated && result->path.walked && !progress.told) {
        const enum property broken = result->path.violation.property;
        print(stderr, "%sa random walk violates %s (%s); looking for a shorter path\n",
              progress.terminal ? "\r\033[K" : "", property_name(broken),
              property_info[broken].title);
        progress.told = true;
    }
    const struct sample now = { *stats, now_us };
    if (stats->expanded < progress.newer.stats.expanded) progress.newer = progress.older = now;
    if (stats->expanded > progress.newer.stats.expanded / 8 * 9) {
        progress.older = progress.newer;
        progress.newer = now;
    }
    if (now_us - progress.shown_us < (progress.terminal ? US_PER_S / 5 : LOG_EVERY_S * US_PER_S))
        return;
    progress.shown_us = now_us;

    int columns = INT16_MAX;
#ifdef TIOCGWINSZ
    struct winsize size;
    if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) columns = size.ws_col;
#endif
    struct text line = text_local(200);
    text_addf(&line, "%" PRIu64 " states", stats->states);
    if (columns >= 100)
        text_addf(&line, " in %s", roughly((double)(now_us - progress.began_us) / US_PER_S).at);
    if (columns >= 80) text_addf(&line, ", all paths of %" PRIu32 " steps", stats->depth);
    else if (columns >= 50) text_addf(&line, ", depth %" PRIu32, stats->depth);
    add_outlook(stats, now_us, columns >= 80, &line);
    if (progress.terminal) print(stderr, "\r%.*s\033[K", columns - 1, line.at);
    else print(stderr, "%s\n", line.at);
    fflush(stderr);
}

/* ---- from the command line to a search ---- */

static uint8_t number(const struct options *line, const char *name, uint8_t otherwise) {
    return (uint8_t)options_number(line, name, otherwise);
}

static bool is_asked(const struct check *self, enum property property) {
    return (self->config.properties >> property & 1) != 0;
}

static void read_options(struct check *self, const struct options *line) {
    const bool programs = settings_have(&line->settings, SETTING_PROGRAM);
    const bool reduce = !options_has(line, "no-reduction");
    uint64_t bytes = options_number(line, "memory", (uint64_t)DEFAULT_MEMORY_GIB << 30);
    bytes = bytes > BASE_BYTES ? bytes - BASE_BYTES : 0;
    *self = (struct check){ .line = line, .programs = programs };
    self->limits = (struct search_limits){
        .jobs = options_jobs(line, SEARCH_JOBS_MAX),
        .states_max = options_number(line, "states", UINT32_MAX / 2),
        .memory_max = bytes < SIZE_MAX / 4 ? (size_t)bytes : SIZE_MAX / 4,
        .interrupted = signals_interrupt,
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
        .between_ticks = options_has(line, "between-ticks"),
        .reductions = reduce ? REDUCE_ALL : 1 << REDUCE_TERMS, /* or states would never end */
        .whole_answers = options_has(line, "whole-answers"),
        .symmetry = reduce,
        .first_pass = reduce ? FIRST_PASS : 0,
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
    const enum unjudged_reason why = config->liveness ? UNJUDGED_STOPPED : UNJUDGED_LIVENESS;
    if (is_asked(self, PROPERTY_L1) && !result->liveness.judged)
        self->unjudged.why[PROPERTY_L1] = no_quorum ? UNJUDGED_QUORUM : why;
    return ERR_NONE;
}

static enum err search_programs(struct check *self, struct err_info *info) {
    static const char allowed[] =
        " nodes resigns kills losses terms duplicates channel property states "
        "memory time jobs trace format force quiet no-reduction judge whole-answers ";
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

/* ---- the counterexample, as text and as a trace ---- */

/* Readable times: a tick is 10 ms, or 12 ms with drifting clocks, so that theirs are round too. */
enum { SHOWN_UNIT_US = 10000, SHOWN_UNIT_DRIFT_US = 2400, LINE_BYTES = 1024 };

/* Events go into the monitor, which looks for the one violation, and come out into `judged`. */
struct path_writer {
    struct event_sink judged; /* first, so that take_judged_event() finds the rest */
    struct check *check;
    FILE *text; /* for the steps; NULL: they are not wanted */
    struct trace_header header;
    struct monitor monitor;
    struct trace_file trace;
    bool found; /* the violation */

    struct explore_path path; /* the election: in readable times */
    struct history history;   /* the election: to ask why things happened */
    int step, lines;          /* programs: the current step, and its lines so far */
    int64_t step_us;
};

/* Describes an event that is worth a line below its step's heading; else adds nothing. */
static void describe_event(const struct event *event, bool last, struct text *out) {
    const bool leader = event->message == MESSAGE_LEADER;
    switch (event->kind) {
    case EVENT_COMMAND:
    case EVENT_VIOLATION:
    case EVENT_DUTY: return;
    case EVENT_DELIVER: /* if anything follows, that says the rest */
        if (!last || !event->direct || !leader || event->origin == event->to) return;
        text_addf(out, "%s does not answer", node_name(event->node));
        return;
    case EVENT_SEND: /* signing a LEADER token is an event of its own */
        if (event->copy_of != 0 || (event->why != WHY_BETTER && !reason_refuses(event->why)))
            return;
        text_addf(out, "%s %s%s%s", node_name(event->from),
                  event->message == MESSAGE_ELECTION ? "has no objection and " : "",
                  event->direct ? "sends it back" : "passes it on",
                  leader ? " without a vote" : "");
        if (leader && event->need != 0) text_addf(out, ", asking for term %u", event->need);
        return;
    case EVENT_ROLE:
        if (event->role == ROLE_FOLLOWER) break;
        text_addf(out, "%s %s, term %u", node_name(event->node),
                  event->role == ROLE_LEADER ? "leads" : "asks for votes", event->term);
        return;
    case EVENT_WRITE:
        if (event->accepted) return;
        break;
    case EVENT_DROP:
        if (event->message == MESSAGE_HOPACK || event->reason == DROP_LOSS) return;
        break;
    default: break;
    }
    event_say(event, out);
}

/* Other events give their own reason or need none, unless a broken rule made a difference. */
static bool needs_reason(const struct event *event, const struct why *why) {
    for (int i = 0; i < why->count; i++) {
        if (why->line[i].kind == WHY_IS_BROKEN) return true;
    }
    const enum event_kind kind = event->kind;
    return kind == EVENT_STAND || kind == EVENT_SIGN || kind == EVENT_LEASE || kind == EVENT_SEND ||
           kind == EVENT_DELIVER || kind == EVENT_SKIP ||
           (kind == EVENT_ROLE && event->role == ROLE_ELECTED);
}

/*     13     30 ms  A > C heartbeat of B, term 1 arrives
 *           C votes for B in term 1 (promised for 50 ms)
 *             because rule 3: free to vote: C has promised nobody its vote */
static void print_step(struct path_writer *self, const struct explore_step *step, size_t first) {
    static struct why why; /* large */
    const struct history *history = &self->history;
    print(self->text, "%4d  %8s  %s\n", step->number, short_time(step->now_us).at, step->heading);
    for (size_t i = first; i < history->count; i++) {
        struct event event;
        struct text line = text_local(LINE_BYTES), reason = text_local(LINE_BYTES);
        describe_event(history_get(history, i, &event), i + 1 == history->count, &line);
        if (line.length == 0) continue;
        print(self->text, "          %s\n", line.at);
        if (step->number == 0) continue;
        why_look(history, i, &why);
        if (!needs_reason(&event, &why)) continue;
        why_add_short(&why, &reason);
        print(self->text, "            because %s\n", reason.at);
    }
    if (step->number == self->path.loop)
        fputs("----- what follows can repeat for ever -----\n", self->text);
}

static void take_step(void *context, const struct explore_step *step) {
    struct path_writer *self = context;
    struct explore_path *path = &self->path;
    const size_t first = self->history.count;
    for (int i = 0; i < step->events; i++) monitor_event(&self->monitor, &step->event[i]);
    if (self->text != NULL && step->number <= path->length) print_step(self, step, first);
    path->violation.t_us = step->now_us;
    if (!step->calm || !property_is_liveness(path->violation.property)) return;

    /* A livelock breaks nothing at any one moment, so a replay opens at this note. */
    struct command note = { .kind = COMMAND_NOTE, .x = NODE_NONE, .y = NODE_NONE };
    struct event event;
    if (path->loop >= 0) {
        text_format(note.note, sizeof note.note,
                    "from here on the next %d steps can repeat for ever",
                    path->length - path->loop);
    } else {
        text_format(note.note, sizeof note.note, "from here on no further fault%s",
                    path->race ? ", and yet terms keep rising" : "");
    }
    describe_command(&event, step->now_us, &note);
    monitor_event(&self->monitor, &event);
}

/* "shortened from 50 steps to 12: 2 nodes instead of 5" */
static void print_shortened(const struct check *check, FILE *out) {
    const struct explore_path *path = &check->election.path;
    const struct explore_config *was = &check->config, *is = &path->config;
    struct text changes = text_local(LINE_BYTES);
    if (path->length == check->steps_found) return;
    if (is->elect.nodes != was->elect.nodes)
        text_addf(&changes, ", %d nodes instead of %d", is->elect.nodes, was->elect.nodes);
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (is->bound[i] == was->bound[i]) continue;
        text_addf(&changes, ", %s %d instead of %d", bound_names[i], is->bound[i], was->bound[i]);
    }
    if (path->race) text_add(&changes, ", the first rounds of the race of terms");
    if (changes.length > 0) changes.at[0] = ':';
    print(out, "shortened from %d steps to %d%s (--no-shorten shows it as found)\n",
          check->steps_found, path->length, changes.at);
}

static void print_walked(const struct check *check, FILE *out) {
    if (out == NULL || !check->walked) return;
    fputs("found by a random walk; within the bounds asked for, ", out);
    print(out, "every path of up to %" PRIu32 " steps was seen\n", check->stats.depth);
}

static enum err write_election(struct path_writer *self, FILE *out, FILE *trace,
                               struct err_info *info) {
    struct explore_path *path = &self->path;
    struct trace_header *header = &self->header;
    *path = self->check->election.path;
    (void)explore_configure(&path->config,
                            path->config.drift ? SHOWN_UNIT_DRIFT_US : SHOWN_UNIT_US);
    text_copy(header->program, sizeof header->program, program_version);
    header->engine = ENGINE_CHECK;
    header->elect = path->config.elect;
    for (uint8_t i = 0; i < header->elect.nodes; i++) header->ring[i] = i;
    /* a hop within its tick takes some time, though none that the model sees */
    if (header->elect.timers.hop_us == 0) header->elect.timers.hop_us = 1;
    if (!history_open(&self->history, header)) return err_say(info, ERR_NO_MEMORY, "out of memory");

    if (out != NULL) {
        print(out, "\ncounterexample, %d steps; a tick is shown as %" PRId64 " ms\n", path->length,
              path->config.tick_us / US_PER_MS);
        print_shortened(self->check, out);
        print_walked(self->check, out);
    }
    /* That something never ends shows only in the graph of all states; the rest the judges of the
     * trace must confirm. */
    const bool liveness = property_is_liveness(path->violation.property);
    monitor_init(&self->monitor, header, &self->judged);
    self->monitor.judged = liveness ? 0 : UINT32_C(1) << path->violation.property;
    trace_file_begin(&self->trace, header, trace);
    explore_replay(path, take_step, self);
    const bool confirmed = self->found || liveness;
    if (!self->found) monitor_violation(&self->monitor, &path->violation);
    trace_file_end(&self->trace, &self->monitor.verdict);
    history_close(&self->history);
    if (self->text != NULL && path->race)
        fputs("----- and so on: the search followed it until terms were too far apart -----\n",
              out);
    if (confirmed) return ERR_NONE;
    return err_say(info, ERR_TRACE,
                   "the trace's judge does not find this violation: a bug of the explorer");
}

/* The first line of a step says what happened, the others what came of it. */
static void print_program_event(struct path_writer *self, const struct event *event) {
    const enum event_kind kind = event->kind;
    if (kind == EVENT_VIOLATION) return;
    if (event->t_us > self->step_us) { /* each step has a time of its own */
        self->step_us = event->t_us;
        self->step++;
        self->lines = 0;
    }
    if (kind == EVENT_LEASE || kind == EVENT_START) return;
    if (kind == EVENT_STOP && self->lines <= 1) return; /* the line before has said it */
    if (kind == EVENT_ROLE && self->step == 0 && event->role == ROLE_FOLLOWER) return;
    struct text line = text_local(LINE_BYTES);
    if (kind == EVENT_COMMAND) text_add(&line, "--- ");
    event_say(event, &line);
    if (self->lines++ > 0) print(self->text, "          %s\n", line.at);
    else print(self->text, "%4d  %8s  %s\n", self->step, short_time(event->t_us).at, line.at);
}

static enum err write_programs(struct path_writer *self, FILE *out, FILE *trace,
                               struct err_info *info) {
    struct program_check *check = &self->check->program;
    if (out != NULL)
        print(out, "\ncounterexample, %u step%s\n", check->steps, plural(check->steps));
    print_walked(self->check, out);
    if (self->text != NULL) print(out, "   0  %8s  all start at once\n", short_time(0).at);
    self->lines = 1;
    monitor_init(&self->monitor, &check->header, &self->judged);
    self->monitor.judged = UINT32_C(1) << check->broken;
    trace_file_begin(&self->trace, &check->header, trace);
    const bool replayed = program_check_replay(check, &self->monitor.sink);
    /* let the time pass for which the judges still wait */
    const int64_t open_us = monitor_open_us(&self->monitor, self->monitor.state.now_us);
    if (open_us != TIME_PAST) monitor_time(&self->monitor, open_us + 1);
    trace_file_end(&self->trace, &self->monitor.verdict);
    return replayed ? ERR_NONE : err_say(info, ERR_NO_MEMORY, "out of memory");
}

static void take_judged_event(struct event_sink *sink, const struct event *event) {
    struct path_writer *self = (struct path_writer *)sink;
    trace_file_event(&self->trace, event);
    if (!self->check->programs) history_add(&self->history, event);
    else if (self->text != NULL) print_program_event(self, event);
    if (event->kind != EVENT_VIOLATION) return;
    text_copy(self->check->detail, sizeof self->check->detail, event->detail);
    self->found = true;
    self->monitor.judged = 0; /* once is enough */
}

/* Sets check->detail.  ERR_WRITE, ERR_NO_MEMORY; ERR_TRACE if the judges find no violation. */
static enum err write_counterexample(struct check *check, FILE *out, struct err_info *info) {
    static struct path_writer self; /* large */
    memset(&self, 0, sizeof self);
    self.judged.put = take_judged_event;
    self.check = check;
    self.text = options_has(check->line, "quiet") ? NULL : out;

    const char *path = options_text(check->line, "trace");
    FILE *trace = path != NULL
                      ? output_open(options_overwrite_policy(check->line), path, OUTPUT_TRACE, info)
                      : NULL;
    enum err err = check->programs ? write_programs(&self, out, trace, info)
                                   : write_election(&self, out, trace, info);
    if (path != NULL && trace == NULL) err = ERR_WRITE; /* *info has the reason */
    if (trace != NULL && err == ERR_NONE) err = output_close(trace, path, info);
    if (out == NULL || err == ERR_NO_MEMORY) return err;

    print(out, "VIOLATED: %s\n", check->detail);
    if (check->programs && check->broken == PROPERTY_L1)
        fputs("stuck for ever: no order of messages and wakes leads to a leader\n", out);
    if (path == NULL || (err == ERR_NONE && !text_equal(path, "-"))) {
        struct text file = text_local(1 << 15);
        text_add_shell_word(&file, path != NULL ? path : "FILE");
        print(out, "%s ringleader replay %s" VERSION_COMMENT "\n",
              path != NULL ? "open it:" : "to see it in the dashboard: add --trace FILE, then",
              file.at, program_version);
    }
    fputs("\n", out);
    return err;
}

/* Searches, and writes the counterexample on `out` unless that is NULL. */
static enum err check_run(struct check *self, const struct options *line, FILE *out,
                          struct err_info *info) {
    read_options(self, line);
    const int64_t began_us = clock_now_us();
    progress = (struct progress){ self,
                                  isatty(STDERR_FILENO) != 0,
                                  .began_us = began_us,
                                  .shown_us = began_us,
                                  .older.us = began_us,
                                  .newer.us = began_us };
    if (progress.terminal || (out != NULL && !options_has(line, "quiet")))
        self->limits.progress = show_progress;
    signals_install();
    if (options_has(line, "time"))
        signals_interrupt_after((int64_t)options_number(line, "time", 0));
    enum err err = self->programs ? search_programs(self, info) : search_election(self, info);
    self->searched = err == ERR_NONE;
    self->seconds = (double)(clock_now_us() - began_us) / US_PER_S;
    self->steps_found = self->election.path.length;
    self->walked = self->election.path.walked || self->program.walked;
    if (self->searched && self->election.violated && !options_has(line, "no-shorten"))
        explore_shorten(&self->election, &self->limits);
    if (progress.terminal && progress.shown_us > began_us) fputs("\r\033[K", stderr);
    if (self->searched && self->broken != PROPERTY_COUNT && !self->program.forgets)
        err = write_counterexample(self, out, info);
    program_check_close(&self->program);
    return err;
}

enum err check_silently(const struct options *line, struct finding *out, struct err_info *info) {
    static struct check self; /* large */
    const enum err err = check_run(&self, line, NULL, info);
    if (err != ERR_NONE) return err;
    const uint32_t first_term = self.program.first_term;
    out->first_term = first_term >= 1 && first_term <= EXPLORE_TERMS_MAX ? (int)first_term : 1;
    out->unjudged = self.unjudged;
    out->complete = self.stats.limit == LIMIT_NONE;
    out->broken = self.broken;
    out->holds = !self.fails;
    text_copy(out->seen, sizeof out->seen, self.detail);
    return ERR_NONE;
}

/* ---- the report ---- */

static const char *limit_name(const struct check *self) {
    static const char *const names[] = { "none", "states", "memory", "interrupted" };
    const bool timed = self->stats.limit == LIMIT_INTERRUPT && signals_pending() == 0;
    return timed ? "time" : names[self->stats.limit];
}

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
    if (config->between_ticks) writer_put(out, "between_ticks", config->between_ticks);
    writer_put(out, "channel", config->channel);
    writer_end(out);
    writer_begin(out, "reduction", '[');
    for (int i = 0; i < REDUCTION_COUNT && !programs; i++) {
        if ((config->reductions >> i & 1) != 0) writer_put(out, NULL, reduction_names[i]);
    }
    if (self->program.symmetric) writer_put(out, NULL, "names");
    if (self->program.sets) writer_put(out, NULL, "message sets");
    writer_end(out);
    writer_put(out, "limit", limit_name(self));

    if (programs) json_of_programs(self, out);
    else json_of_election(self, out);
    if (self->walked) writer_put(out, "random_walk", self->walked);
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

static void print_what_holds(const struct check *self, struct writer *writer) {
    FILE *out = writer->out;
    const struct explore_liveness *liveness = &self->election.liveness;
    fputs("safety: ", out);
    for (enum property p = 0; p < PROPERTY_COUNT; p++) {
        const bool judged =
            self->programs ? p == PROPERTY_S1 || p == PROPERTY_S3 || p == PROPERTY_S6
                           : (property_info[p].runs & FOR_CHECK) != 0 &&
                                 property_applies(p, SUBJECT_BUILTIN, self->config.elect.policy);
        if (!judged || property_is_liveness(p) || !is_asked(self, p)) continue;
        if (self->unjudged.why[p] == UNJUDGED_NOT) print(out, "%s ", property_name(p));
    }
    const bool verified = self->programs && self->stats.limit != LIMIT_INTERRUPT;
    print(out, "%shold in every state%s\n", verified ? "N1 " : "", self->complete ? "" : " seen");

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
    if (liveness->one_way > 0)
        writer_show(writer, NULL, liveness->one_way,
                    "          in %s of all states a link is cut one way: there a node must lead,\n"
                    "          but a node that the ring skips may stay unserved\n");
    if (liveness->no_quorum > 0)
        writer_show(
            writer, NULL, liveness->no_quorum,
            "          no leader is required in %s states: no quorum is up and connected\n");
    if (liveness->unsure > 0)
        writer_show(writer, NULL, liveness->unsure,
                    "          not judged: %s states from which a path leads beyond the bounds\n");
}

/* What the bounds do not say. */
static void print_caveats(const struct check *self, FILE *out) {
    const struct explore_config *c = &self->config;
    const double states = (double)self->stats.states + 1; /* the birthday bound: n^2 / 2 / 2^64 */
    print(out, "fingerprints of 64 bits: the chance that a state was missed is below %.1g\n",
          states * states / 0x1p65);
    if (self->programs) {
        const bool symmetric = self->program.symmetric, sets = self->program.sets;
        const char *twice = c->bound[BOUND_DUPLICATES] == 0 ? "delivered twice or " : "";
        if (symmetric) fputs("reductions: symmetry (the nodes are interchangeable)\n", out);
        if (sets) fputs(symmetric ? "            " : "reductions: ", out);
        if (sets)
            fputs("message sets (with any loss, duplication and order, on links of any size)\n",
                  out);
        print(out, "not explored: %s", sets ? "" : text_temp("messages %sovertaken, ", twice));
        print(out, "chance (`seed` is always 0)%s",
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
    if (c->between_ticks)
        fputs("not explored: nodes and links that fail or recover in the middle of a tick\n", out);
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
        print(out,
              "NOT complete: stopped by a limit (%s); every path of up to %" PRIu32
              " step%s was seen",
              limit_name(self), stats->depth, plural(stats->depth));
        if (advise) fputs("; fewer nodes, --kills 0 or --channel 1 have fewer states", out);
        if (self->programs || self->config.liveness) writer_unjudged(writer, NULL, &self->unjudged);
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
        print_what_holds(self, writer);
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
    if (trace != NULL &&
        output_check(options_overwrite_policy(line), trace, OUTPUT_TRACE, &info) != ERR_NONE)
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
