/* `compare`: plays a scenario in several worlds and prints their figures side by side.  A world
 * is one choice of settings, given by --with; by default there is one for each quorum policy.
 * Each world is played once for each seed.  A run "holds" if it meets the scenario's
 * expectations and violates no property.
 *
 * A session is one run: session_next() waits for its next event, and its monitor judges the
 * events and sums them up in a state.  setup_header() lays settings over those of a scenario and
 * checks them, which gives the header that configures a run; diagnostics_print() prints the
 * errors and warnings, and returns the exit code of the first error.  setup_fail() prints an
 * error and returns its exit code, or EXIT_HOLDS (0) for ERR_NONE; setup_refuse() prints a usage
 * error and returns EXIT_USAGE.
 *
 * A writer prints text or JSON from the same calls: writer_text() only text, writer_put() only
 * JSON, and writer_show() both, with the value as the %s of its format.  writer_begin() and
 * writer_end() bracket a JSON object or list. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "election/message.h"
#include "election/quorum.h"
#include "io/interrupt.h"
#include "io/print.h"
#include "io/version.h"
#include "io/writer.h"
#include "judge/monitor.h"
#include "run/session.h"
#include "run/setup.h"
#include "run/systems.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "threads/cluster.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/writes.h"

static const struct option_row compare_options[] = {
    { "with", "SETTINGS", "settings to compare (repeatable; default: the three policies)",
      .type = TAKES_TEXTS },
    { "seeds", "A..B", "every seed from A to B", TAKES_RANGE, .max = UINT64_MAX - 1 },
    { "for", "DUR", "keep running until at least this cluster time", TAKES_DURATION, .min = 1 },
    FORMAT_OPTION("text", "json", "csv"),
    { "strict", "", .help = "exit 1 when a world does not hold" },
    { 0 },
};

enum { SEEDS_MAX = 10000 };

/* What is measured in a run.  The order is that of the CSV, where the verdict comes before
 * UNABLE. */
enum figure {
    LEADER,
    LEADERLESS,
    SPLIT,
    ELECTIONS,
    MESSAGES,
    REFUSED,
    OUTAGE,
    NO_WRITES,
    LOST_WRITES,
    UNABLE,
    HARM,
    FIGURE_COUNT
};

/* Which figures exist depends on whether the nodes are a real system with clients. */
enum shown { ALWAYS, ONLY_WITH_CLIENTS, IN_TABLE_WITHOUT_CLIENTS, NOT_IN_TABLE };

static const struct {
    const char *key;        /* in CSV and JSON */
    const char *heading[2]; /* the two lines above its column */
    int width;
    enum shown shown;
} figures[FIGURE_COUNT] = {
    [LEADER] = { "first_leader_us", { "first", "leader" }, 9, IN_TABLE_WITHOUT_CLIENTS },
    [LEADERLESS] = { "leaderless_us", .shown = NOT_IN_TABLE },
    [SPLIT] = { "two_leaders_us", { "two", "leaders" }, 9, ALWAYS },
    [ELECTIONS] = { "elections", { "", "elected" }, 9, IN_TABLE_WITHOUT_CLIENTS },
    [MESSAGES] = { "messages", { "", "messages" }, 10, IN_TABLE_WITHOUT_CLIENTS },
    [REFUSED] = { "writes_refused", { "writes", "refused" }, 9, IN_TABLE_WITHOUT_CLIENTS },
    [OUTAGE] = { "outage_us", { "longest", "outage" }, 9, ALWAYS },
    [NO_WRITES] = { "write_outage_us", { "no", "writes" }, 9, ONLY_WITH_CLIENTS },
    [LOST_WRITES] = { "writes_lost", { "writes", "gone" }, 8, ONLY_WITH_CLIENTS },
    [UNABLE] = { "unable_us", { "nobody", "could act" }, 11, ALWAYS },
    [HARM] = { "harm_us", { "two did", "harm" }, 9, ALWAYS },
};

/* One world with one seed. */
struct trial_result {
    uint64_t seed;
    int64_t figure[FIGURE_COUNT]; /* LEADER is TIME_NEVER if no node ever led */
    bool holds;
    char wrong[16]; /* what failed first: a property, or "line 11" */
};

struct variant {
    char label[160];          /* as given, or its `name` */
    struct settings settings; /* of its --with */
    struct trace_header header;
    struct trial_result *runs; /* by rising seed */
};

struct comparison {
    struct variant world[OPTIONS_REPEATED_MAX];
    int world_count, run_count; /* each world has so many runs */
    bool clients;               /* in any world */
};

/* ---- playing --------------------------------------------------------------------------------- */

/* Plays the scenario once, in the world of `header` and with run->seed, and fills in the rest of
 * *run.  Returns EXIT_HOLDS if it could be played, whatever its verdict, and otherwise the exit
 * code of the error or signal. */
static int play(const struct options *options, const struct scenario *scenario,
                struct trace_header header, struct trial_result *run) {
    static struct session session; /* large, both */
    static struct event event;
    const struct state *state = &session.monitor.state;
    const struct trace_verdict *verdict = &session.monitor.verdict;
    int64_t *figure = run->figure;
    const struct session_options opening = { .header = &header,
                                             .scenario = scenario,
                                             .for_us = options_us(options, "for", 0) };

    /* `opening` points to this copy of the header, so it gets the seed, too. */
    header.seed = run->seed;
    figure[LEADER] = TIME_NEVER;

    if (session_open(&session, &opening) != ERR_NONE)
        return setup_fail(session.err, &session.info);

    while (!session.ended) {
        /* `true`: wait.  The session marks itself as ended after its last event or an error. */
        if (session_next(&session, true, &event) != ENGINE_EVENT)
            continue;
        /* A node begins to lead with its first lease. */
        if (event.kind == EVENT_LEASE && figure[LEADER] == TIME_NEVER)
            figure[LEADER] = event.t_us;

        /* Only the first failure is named. */
        if (run->wrong[0] != '\0')
            continue;
        if (event.kind == EVENT_EXPECT && !event.met)
            snprintf(run->wrong, sizeof run->wrong, "line %" PRIu32, event.scenario_line);
        /* A violation that the scenario expects does not fail the run. */
        if (event.kind == EVENT_VIOLATION && monitor_fails(&session.monitor, &event))
            text_copy(run->wrong, sizeof run->wrong, property_name((enum property)event.property));
    }

    const int code = setup_fail(session_close(&session), &session.info);

    /* These times add up over the run: without a leader, with two (split), with no leader that
     * could commit (unable), and with two that could, or with real clients did (harm).
     * `longest` is the longest single time without a leader. */
    const struct availability availability = state_availability(state, session.now_us);
    figure[LEADERLESS] = availability.leaderless_us;
    figure[OUTAGE] = availability.longest.length_us;
    figure[SPLIT] = availability.split_us;
    figure[UNABLE] = availability.unable_us;
    figure[HARM] = availability.harm_us;
    /* The built-in election's messages are counted by kind, those of programs by type. */
    for (int i = 0; i < MESSAGE_COUNT; i++)
        figure[MESSAGES] += (int64_t)verdict->messages[i];
    for (int i = 0; i < verdict->type_count; i++)
        figure[MESSAGES] += (int64_t)verdict->type[i].count;

    figure[ELECTIONS] = (int64_t)state->elections;
    /* The shared resource refuses a write with an old term. */
    figure[REFUSED] = (int64_t)state->refused;
    /* The longest time since the start (0) in which the clients could not write. */
    figure[NO_WRITES] = state_write_outage(state, 0, session.now_us).length_us;
    figure[LOST_WRITES] = (int64_t)state->writes.lost;

    /* Unless the clients have read their writes back, nobody knows whether any was lost. */
    const bool unread = state->has_clients && !writes_read_back(&state->writes);
    if (unread && run->wrong[0] == '\0')
        text_copy(run->wrong, sizeof run->wrong, "reading back");
    run->holds = verdict->exit == EXIT_HOLDS && !unread;
    return signals_pending() != 0 ? EXIT_SIGNAL_BASE + signals_pending() : code;
}

/* ---- for people: a row per world ------------------------------------------------------------- */

/* Orders two int64_t for qsort(), the smaller first. */
static int by_value(const void *a, const void *b) {
    const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

/* Returns whether the table has a column for this figure.  There is not space for all, so the
 * figures of the clients' writes displace others if any world has clients. */
static bool is_in_table(const struct comparison *self, enum figure figure) {
    const enum shown shown = figures[figure].shown;
    return shown == ALWAYS ||
           shown == (self->clients ? ONLY_WITH_CLIENTS : IN_TABLE_WITHOUT_CLIENTS);
}

/* Prints the rest of a world's row: the median of each figure over its runs, and the verdict. */
static void print_medians(const struct comparison *self, const struct variant *world) {
    static int64_t values[SEEDS_MAX];
    const int count = self->run_count;
    int holding = 0;

    for (enum figure figure = 0; figure < FIGURE_COUNT; figure++) {
        if (!is_in_table(self, figure))
            continue;

        for (int i = 0; i < count; i++)
            values[i] = world->runs[i].figure[figure];
        qsort(values, (size_t)count, sizeof values[0], by_value);
        /* Of an even number of runs the lower median is taken, so that it is a measured value. */
        const int64_t median = values[(count - 1) / 2];
        /* A figure is a duration if its key says so. */
        if (median != 0 && strstr(figures[figure].key, "_us") != NULL)
            print(stdout, "%*s", figures[figure].width, short_time(median).data);
        else
            print(stdout, "%*" PRId64, figures[figure].width, median);
    }

    for (int i = 0; i < count; i++)
        holding += world->runs[i].holds;
    if (count > 1)
        print(stdout, "  %d of %d hold\n", holding, count);
    else if (holding > 0)
        puts("  holds");
    else
        print(stdout, "  %s fails\n", world->runs[0].wrong);
}

/* Prints the table for people: a title, two lines of headings, and a row for each world. */
static void print_table(const struct comparison *self) {
    const struct variant *first = self->world, *end = first + self->world_count;
    int label_width = 0;
    for (const struct variant *world = first; world < end; world++) {
        if (text_columns(world->label) > label_width)
            label_width = text_columns(world->label);
    }

    print(stdout, "%s", first->header.scenario);
    if (self->run_count > 1)
        print(stdout, ", %d seeds: %" PRIu64 " to %" PRIu64 "; each figure is the median",
              self->run_count, first->runs[0].seed, first->runs[self->run_count - 1].seed);
    putchar('\n');

    for (int row = 0; row < 2; row++) {
        print(stdout, "\n%*s", label_width, "");
        for (enum figure i = 0; i < FIGURE_COUNT; i++) {
            if (is_in_table(self, i))
                print(stdout, "%*s", figures[i].width, figures[i].heading[row]);
        }
    }

    puts("  verdict");
    for (const struct variant *world = first; world < end; world++) {
        print(stdout, "%-*s", label_width, world->label);
        print_medians(self, world);
    }
}

/* ---- for programs: a row per run.  The writer's text is the CSV. ----------------------------- */

/* Writes a field of the CSV and the comma after it.  As RFC 4180 has it, a field with a comma or
 * a quote is put in quotes, and its own quotes are doubled. */
static void put_csv_field(struct writer *out, const char *string) {
    struct text field = text_local(400);
    for (const char *at = string; *at != '\0'; at++) {
        if (*at == '"')
            text_add_char(&field, '"');
        text_add_char(&field, *at);
    }

    writer_text(out, strpbrk(string, ",\"") != NULL ? "\"%s\"," : "%s,", field.data);
}

/* Writes one run of a world, as a line of the CSV or as an object of the JSON. */
static void put_run(struct writer *out, const struct comparison *self, const struct variant *world,
                    const struct trial_result *run) {
    writer_begin(out, NULL, '{');
    put_csv_field(out, self->world[0].header.scenario);
    put_csv_field(out, world->label);
    writer_put(out, "world", world->label);
    /* Like writer_show(), but the JSON gets a string: not every reader keeps 64 bits. */
    writer_seed(out, "seed", run->seed, "%s");

    for (enum figure i = 0; i < FIGURE_COUNT; i++) {
        /* The verdict's two columns stand before this figure's. */
        if (i == UNABLE) {
            writer_show(out, "holds", run->holds, ",%s,");
            writer_show(out, "wrong", run->holds ? NULL : run->wrong, "%s");
        }

        if (figures[i].shown == ONLY_WITH_CLIENTS && !self->clients)
            continue;

        writer_text(out, ",");
        /* A NULL value and format give null in the JSON and an empty field in the CSV. */
        if (run->figure[i] == TIME_NEVER)
            writer_string(out, figures[i].key, NULL, NULL);
        else
            writer_show(out, figures[i].key, run->figure[i], "%s");
    }

    writer_text(out, "\n");
    writer_end(out);
}

/* Writes all runs of all worlds, as CSV with a line of headings or as one JSON object. */
static void put_runs(struct writer *out, const struct comparison *self) {
    /* The headings must agree with the columns that put_run() writes. */
    writer_text(out, "scenario,world,seed");
    for (enum figure i = 0; i < FIGURE_COUNT; i++) {
        if (i == UNABLE)
            writer_text(out, ",holds,wrong");
        if (figures[i].shown != ONLY_WITH_CLIENTS || self->clients)
            writer_text(out, ",%s", figures[i].key);
    }

    writer_text(out, "\n");
    writer_begin(out, NULL, '{');
    writer_put(out, "scenario", self->world[0].header.scenario);
    writer_begin(out, "runs", '[');
    for (const struct variant *world = self->world; world < self->world + self->world_count;
         world++) {
        for (int i = 0; i < self->run_count; i++)
            put_run(out, self, world, &world->runs[i]);
    }

    writer_end(out);
    writer_put(out, "version", program_version);
    writer_end(out);
}

/* ---- the command ----------------------------------------------------------------------------- */

/* Sets the number of seeds, and each world's settings and label, from the options.  Returns
 * EXIT_HOLDS, or EXIT_USAGE after printing what is wrong. */
static int read_worlds(struct comparison *self, const struct options *options) {
#define X(symbol, name, help) "quorum=" name,
    static const char *const policies[] = { QUORUM_POLICIES(X) };
#undef X

    /* Without --seeds the span is 0, so each world has one run. */
    const struct option_range given =
        options_range(options, "seeds", (struct option_range){ 0, 0 });
    const uint64_t span = given.last - given.first;

    if (options_has(options, "seeds") && settings_have(&options->settings, SETTING_SEED))
        return setup_refuse("compare: --seed and --seeds: give one of them");
    if (span >= SEEDS_MAX)
        return setup_refuse("compare: --seeds: `%.60s`; at most %d seeds",
                            options_text(options, "seeds"), SEEDS_MAX);
    if (options->repeated_count == 0 && settings_have(&options->settings, SETTING_QUORUM))
        return setup_refuse("compare: --quorum with nothing to compare: the worlds are the three "
                            "policies; say --with SETTINGS");

    self->run_count = (int)span + 1;
    self->world_count = options->repeated_count > 0 ? options->repeated_count : QUORUM_COUNT;

    /* `repeated` has the texts of --with; "as-is" is a world that changes no setting. */
    for (int i = 0; i < self->world_count; i++) {
        const char *text = options->repeated_count > 0 ? options->repeated[i] : policies[i];
        struct settings *settings = &self->world[i].settings;
        struct statement_error error;

        if (!settings_parse(settings, text_equal(text, "as-is") ? "" : text, &error))
            return setup_refuse("compare: --with `%.100s`: %s", text, error.message);
        if (options_has(options, "seeds") && settings_have(settings, SETTING_SEED))
            return setup_refuse(
                "compare: --with `%.100s`: with --seeds it cannot have a seed of its own", text);

        text_copy(self->world[i].label, sizeof self->world[i].label,
                  settings_have(settings, SETTING_NAME) ? settings->name : text);
    }

    return EXIT_HOLDS;
}

/* Works out world->header, which configures its runs.  The world's settings override the
 * options, which override the scenario's.  If none of them names an engine or a seed, the
 * simulator (threads for a real system) and seed 1 give figures that can be compared.  Returns
 * EXIT_HOLDS, or EXIT_USAGE after printing what is wrong. */
static int make_header(const struct options *options, const struct scenario *scenario,
                       struct variant *world) {
    struct settings all = options->settings;
    struct diagnostics wrong;
    settings_override(&all, &world->settings);
    /* `given` has a bit for each setting that was stated and is not just a default. */
    const uint32_t given = all.given | scenario->header.given;
    /* systems_meant() says whether the nodes' command stands for a real system. */
    if ((given & SETTING_BIT(ENGINE)) == 0)
        all.engine = systems_meant(&all.programs) ? ENGINE_THREADS : ENGINE_SIM;
    if ((given & SETTING_BIT(SEED)) == 0)
        all.seed = 1;

    /* Mark the two defaults as stated, because only stated settings override the scenario's. */
    all.given |= (SETTING_BIT(ENGINE) | SETTING_BIT(SEED)) & ~given;
    (void)setup_header(&all, scenario, options->operands[0], &world->header, &wrong);
    if (diagnostics_print(&wrong) == EXIT_HOLDS)
        return EXIT_HOLDS;

    return setup_refuse("compare: the settings of `%s` are refused; nothing was run", world->label);
}

/* Checks the settings of all worlds, plays every world with every seed, and prints the result.
 * Returns the exit code; a run that does not hold affects it only with --strict. */
static int compare_main(const struct options *options) {
    static struct comparison self; /* large */
    struct diagnostics wrong;
    if (read_worlds(&self, options) != EXIT_HOLDS)
        return EXIT_USAGE;

    /* NULL means an error, which is in `wrong`.  Otherwise the scenario is ours to free. */
    struct scenario *scenario = setup_load(options->operands[0], &wrong);
    int code = diagnostics_print(&wrong);
    if (scenario == NULL)
        return code;

    for (int i = 0; i < self.world_count; i++) {
        code = exit_code_worse(code, make_header(options, scenario, &self.world[i]));
        self.clients |= self.world[i].header.has_clients;
    }

    const int total = self.world_count * self.run_count;
    struct trial_result *runs = calloc((size_t)total, sizeof *runs);
    bool all_hold = true;
    if (runs == NULL)
        code = setup_fail(ERR_NO_MEMORY, NULL);

    signals_install();
    /* `runs` holds the runs of one world after those of the other.  Without --seeds a world uses
     * the seed of its own header. */
    for (int i = 0; runs != NULL && i < total && code == EXIT_HOLDS; i++) {
        struct variant *world = &self.world[i / self.run_count];
        const int nth = i % self.run_count;
        world->runs = &runs[i - nth];
        const struct option_range own = { world->header.seed, world->header.seed };
        runs[i].seed = options_range(options, "seeds", own).first + (uint64_t)nth;
        code = play(options, scenario, world->header, &runs[i]);
        all_hold &= runs[i].holds;
    }

    if (code == EXIT_HOLDS) {
        /* Format 0 is "text". */
        if (options_word_index(options, "format", 0) == 0)
            print_table(&self);
        else
            put_runs(&(struct writer){ .out = stdout, .json = options_json(options) }, &self);
        if (!all_hold && options_has(options, "strict"))
            code = EXIT_VIOLATED;
    }

    free(runs);
    free(scenario);
    return code;
}

const struct subcommand cmd_compare = {
    .name = "compare",
    .operands = "SCENARIO",
    .summary = "a scenario in several worlds, side by side",
    .options = { compare_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .main = compare_main,
};
