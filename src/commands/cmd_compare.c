/* `compare`: plays a scenario in several worlds, each with other settings, and puts what became of
 * it side by side. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "commands.h"

/* Symbol, key (CSV and JSON), the two lines above its column, its width (0: it has none). */
#define FIGURES(X)                                                                                 \
    X(LEADER, "first_leader_us", "first", "leader", 9)                                             \
    X(LEADERLESS, "leaderless_us", "", "", 0)                                                      \
    X(SPLIT, "two_leaders_us", "two", "leaders", 9)                                                \
    X(ELECTIONS, "elections", "", "elected", 9)                                                    \
    X(MESSAGES, "messages", "", "messages", 10)                                                    \
    X(REFUSED, "writes_refused", "writes", "refused", 9)                                           \
    X(OUTAGE, "outage_us", "longest", "outage", 9)                                                 \
    X(NO_WRITES, "write_outage_us", "no", "writes", 9)                                             \
    X(GONE, "writes_gone", "writes", "gone", 8)                                                    \
    X(UNABLE, "unable_us", "nobody", "could act", 11)                                              \
    X(HARM, "harm_us", "two did", "harm", 9)

enum figure {
#define X(symbol, key, above, below, width) FIGURE_##symbol,
    FIGURES(X)
#undef X
    FIGURE_COUNT
};

static const struct {
    const char *key, *above, *below;
    int width;
} figures[] = {
#define X(symbol, key, above, below, width) { key, above, below, width },
    FIGURES(X)
#undef X
};

/* One world with one seed. */
struct run {
    uint64_t seed;
    int64_t figure[FIGURE_COUNT]; /* LEADER: TIME_NEVER when nobody ever led */
    bool holds;
    char wrong[16]; /* what went wrong first: a property, or "line 11"; "" when it holds */
};

enum { SEEDS_MAX = 10000 };

struct contender {
    char label[160];          /* as given, or its `name` */
    struct settings settings; /* laid over the scenario's */
    struct trace_header header;
    int count;
    struct run *run; /* owned; by rising seed */
};

/* ---- one run ------------------------------------------------------------------------ */

static void take(struct run *run, const struct event *event, const struct monitor *monitor) {
    if (event->kind == EVENT_LEASE && run->figure[FIGURE_LEADER] == TIME_NEVER) {
        run->figure[FIGURE_LEADER] = event->t_us;
    }
    if (run->wrong[0] != '\0') return;
    if (event->kind == EVENT_EXPECT && !event->met) {
        snprintf(run->wrong, sizeof run->wrong, "line %" PRIu32, event->line);
    }
    if (event->kind == EVENT_VIOLATION && monitor_fails(monitor, event)) {
        snprintf(run->wrong, sizeof run->wrong, "%s",
                 property_name((enum property)event->property));
    }
}

static int play(const struct scenario *scenario, int64_t for_us, struct contender *world,
                uint64_t seed) {
    static struct session session; /* large; one run at a time */
    static struct event event;
    const struct session_options opening = { .header = &world->header,
                                             .scenario = scenario,
                                             .for_us = for_us };
    struct run *run = &world->run[world->count++];
    *run = (struct run){ .seed = seed, .figure = { [FIGURE_LEADER] = TIME_NEVER } };
    world->header.seed = seed;
    if (session_open(&session, &opening) != ERR_NONE) return setup_fail(session.err, &session.info);
    while (!session.ended) {
        if (session_next(&session, true, &event) == ENGINE_EVENT)
            take(run, &event, &session.monitor);
    }
    const int code = setup_fail(session_close(&session), &session.info);
    const struct state *state = &session.monitor.state;
    const struct availability spent = state_availability(state, session.now_us);
    run->figure[FIGURE_LEADERLESS] = spent.leaderless_us;
    run->figure[FIGURE_OUTAGE] = spent.longest.length_us;
    run->figure[FIGURE_SPLIT] = spent.split_us;
    run->figure[FIGURE_UNABLE] = spent.unable_us;
    run->figure[FIGURE_HARM] = spent.harm_us;
    const struct trace_verdict *verdict = &session.monitor.verdict;
    for (int i = 0; i < MESSAGE_COUNT; i++) {
        run->figure[FIGURE_MESSAGES] += (int64_t)verdict->messages[i];
    }
    for (int i = 0; i < verdict->type_count; i++) {
        run->figure[FIGURE_MESSAGES] += (int64_t)verdict->type[i].count;
    }
    run->figure[FIGURE_ELECTIONS] = (int64_t)state->elections;
    run->figure[FIGURE_REFUSED] = (int64_t)state->refused;
    run->figure[FIGURE_NO_WRITES] = state_write_outage(state, 0, session.now_us).length_us;
    run->figure[FIGURE_GONE] = (int64_t)state->writes.gone;
    const bool unread = state->elect.clients && !writes_read_back(&state->writes);
    if (unread && run->wrong[0] == '\0') text_copy(run->wrong, sizeof run->wrong, "reading back");
    run->holds = verdict->exit == EXIT_HOLDS && !unread;
    if (run->holds) run->wrong[0] = '\0';
    return signals_pending() != 0 ? EXIT_SIGNAL_BASE + signals_pending() : code;
}

static bool have_clients(const struct contender *worlds, int count) {
    while (count > 0 && !worlds[count - 1].header.elect.clients) count--;
    return count > 0;
}

/* Some figures are there only where clients write. */
static bool is_there(unsigned figure, bool clients) {
    return clients || (figure != FIGURE_NO_WRITES && figure != FIGURE_GONE);
}

/* ---- the table ---------------------------------------------------------------------- */

static int by_value(const void *a, const void *b) {
    const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

/* The lower of two in the middle. */
static int64_t median(const struct contender *world, unsigned figure) {
    static int64_t values[SEEDS_MAX];
    for (int i = 0; i < world->count; i++) values[i] = world->run[i].figure[figure];
    qsort(values, (size_t)world->count, sizeof values[0], by_value);
    return values[(world->count - 1) / 2];
}

/* There they take the place of those that say nothing about a real system. */
static int width_of(unsigned figure, bool clients) {
    const bool replaced = figure == FIGURE_LEADER || figure == FIGURE_ELECTIONS ||
                          figure == FIGURE_MESSAGES || figure == FIGURE_REFUSED;
    return (replaced && clients) || !is_there(figure, clients) ? 0 : figures[figure].width;
}

static void print_world(const struct contender *world, int left, bool clients) {
    int holding = 0;
    print(stdout, "%-*s", left, world->label);
    for (unsigned i = 0; i < FIGURE_COUNT; i++) {
        const int64_t value = median(world, i);
        const bool is_time = strstr(figures[i].key, "_us") != NULL;
        struct text cell = text_local(32);
        if (width_of(i, clients) == 0) continue;
        if (is_time && value != 0) text_add_time(&cell, value);
        else text_add_int(&cell, value);
        print(stdout, "%*s", figures[i].width, cell.at);
    }
    for (int i = 0; i < world->count; i++) holding += world->run[i].holds;
    if (world->count > 1) print(stdout, "  %d of %d hold\n", holding, world->count);
    else if (holding > 0) puts("  holds");
    else print(stdout, "  %s fails\n", world->run[0].wrong);
}

static void print_text(const struct contender *worlds, int count) {
    const int runs = worlds[0].count;
    const bool clients = have_clients(worlds, count);
    int left = 0;
    for (int i = 0; i < count; i++) {
        if (text_columns(worlds[i].label) > left) left = text_columns(worlds[i].label);
    }
    print(stdout, "%s", worlds[0].header.scenario);
    if (runs > 1) {
        print(stdout, ", %d seeds: %" PRIu64 " to %" PRIu64 "; each figure is the median", runs,
              worlds[0].run[0].seed, worlds[0].run[runs - 1].seed);
    }
    print(stdout, "\n\n%*s", left, "");
    for (unsigned i = 0; i < FIGURE_COUNT; i++)
        print(stdout, "%*s", width_of(i, clients),
              width_of(i, clients) > 0 ? figures[i].above : "");
    print(stdout, "\n%*s", left, "");
    for (unsigned i = 0; i < FIGURE_COUNT; i++)
        print(stdout, "%*s", width_of(i, clients),
              width_of(i, clients) > 0 ? figures[i].below : "");
    puts("  verdict");
    for (int i = 0; i < count; i++) print_world(&worlds[i], left, clients);
}

/* ---- for other programs: a row a run -------------------------------------------------- */

static void put_json(const struct contender *worlds, int count) {
    struct writer json = { .out = stdout, .json = true }, *out = &json;
    writer_begin(out, NULL, '{');
    writer_put(out, "scenario", worlds[0].header.scenario);
    writer_begin(out, "runs", '[');
    for (int i = 0; i < count; i++) {
        for (const struct run *run = worlds[i].run; run < worlds[i].run + worlds[i].count; run++) {
            writer_begin(out, NULL, '{');
            writer_put(out, "world", worlds[i].label);
            writer_seed(out, "seed", run->seed, NULL);
            for (unsigned j = 0; j < FIGURE_COUNT; j++) {
                if (!is_there(j, have_clients(worlds, count))) continue;
                if (run->figure[j] == TIME_NEVER) writer_string(out, figures[j].key, NULL, NULL);
                else writer_put(out, figures[j].key, run->figure[j]);
            }
            writer_put(out, "holds", run->holds);
            writer_string(out, "wrong", run->holds ? NULL : run->wrong, NULL);
            writer_end(out);
        }
    }
    writer_end(out);
    writer_put(out, "version", program_version);
    writer_end(out);
}

/* RFC 4180: in quotes when it must be. */
static void put_field(const char *string) {
    struct text field = text_local(2 * sizeof(((struct contender *)0)->label));
    for (const char *at = string; *at != '\0'; at++) {
        if (*at == '"') text_add_char(&field, '"');
        text_add_char(&field, *at);
    }
    print(stdout, strpbrk(string, ",\"") != NULL ? "\"%s\"" : "%s", field.at);
}

/* A row's figures and its verdict; without a run, their names.  Figures that came later stand
 * behind the verdict, so that every column keeps its number. */
static void put_columns(const struct run *run, bool clients) {
    for (unsigned i = 0; i < FIGURE_COUNT; i++) {
        if (i == FIGURE_UNABLE && run == NULL) fputs(",holds,wrong", stdout);
        if (i == FIGURE_UNABLE && run != NULL)
            print(stdout, ",%s,%s", run->holds ? "true" : "false", run->wrong);
        if (!is_there(i, clients)) continue;
        if (run == NULL) print(stdout, ",%s", figures[i].key);
        else if (run->figure[i] == TIME_NEVER) putchar(',');
        else print(stdout, ",%" PRId64, run->figure[i]);
    }
    putchar('\n');
}

static void put_csv(const struct contender *worlds, int count) {
    fputs("scenario,world,seed", stdout);
    put_columns(NULL, have_clients(worlds, count));
    for (int i = 0; i < count; i++) {
        for (const struct run *run = worlds[i].run; run < worlds[i].run + worlds[i].count; run++) {
            put_field(worlds[0].header.scenario);
            putchar(',');
            put_field(worlds[i].label);
            print(stdout, ",%" PRIu64, run->seed);
            put_columns(run, have_clients(worlds, count));
        }
    }
}

/* ---- worlds ------------------------------------------------------------------------- */

static int read_world(const char *text, bool has_seeds, struct contender *out) {
    struct statement_error error;
    text_copy(out->label, sizeof out->label, text);
    if (!settings_parse(&out->settings, strcmp(text, "as-is") == 0 ? "" : text, &error))
        return setup_refuse("compare: --with `%.100s`: %s", text, error.message);
    if (settings_have(&out->settings, SETTING_NAME)) {
        text_copy(out->label, sizeof out->label, out->settings.name);
    }
    if (!has_seeds || !settings_have(&out->settings, SETTING_SEED)) return EXIT_HOLDS;
    return setup_refuse("compare: --with `%.100s`: with --seeds it cannot have a seed of its own",
                        text);
}

/* The scenario's settings, over these the options' (for all worlds), over these the world's.
 * Without any engine it is sim where that can be, without any seed 1: figures that can be compared.
 */
static int prepare(const struct options *options, const struct scenario *scenario,
                   struct contender *world) {
    struct complaints wrong;
    struct settings all;
    settings_init(&all);
    settings_lay(&all, &options->settings);
    settings_lay(&all, &world->settings);
    all.engine = systems_meant(&all.programs) ? ENGINE_THREADS : ENGINE_SIM;
    all.seed = 1;
    all.given = 1u << SETTING_ENGINE | 1u << SETTING_SEED;
    all.given &= ~scenario->header.given;
    settings_lay(&all, &options->settings);
    settings_lay(&all, &world->settings);
    (void)setup_header(&all, scenario, options->operands[0], &world->header, &wrong);
    if (setup_say(&wrong) == EXIT_HOLDS) return EXIT_HOLDS;
    return setup_refuse("compare: so there is no world `%s`; nothing was run", world->label);
}

/* ---- all together ------------------------------------------------------------------- */

static int play_world(const struct options *options, const struct scenario *scenario,
                      struct contender *world) {
    const uint64_t first =
        options_has(options, "seeds") ? options_number(options, "seeds", 0) : world->header.seed;
    const uint64_t runs =
        options_has(options, "seeds")
            ? options_second(options, "seeds", 0) - options_number(options, "seeds", 0) + 1
            : 1;
    int code = EXIT_HOLDS;
    world->run = calloc((size_t)runs, sizeof *world->run);
    if (world->run == NULL) return setup_fail(ERR_NO_MEMORY, NULL);
    for (uint64_t i = 0; i < runs && code == EXIT_HOLDS; i++) {
        code = play(scenario, options_us(options, "for", 0), world, first + i);
    }
    return code;
}

/* Without --strict a world that does not hold is a result like any other. */
static int print_all(const struct options *options, const struct contender *worlds, int count) {
    if (options_number(options, "format", 0) == 0) print_text(worlds, count);
    else if (!options_json(options)) put_csv(worlds, count);
    else put_json(worlds, count);
    for (int i = 0; options_has(options, "strict") && i < count; i++) {
        for (int j = 0; j < worlds[i].count; j++) {
            if (!worlds[i].run[j].holds) return EXIT_VIOLATED;
        }
    }
    return EXIT_HOLDS;
}

static int compare_main(const struct options *options) {
    static struct contender worlds[OPTIONS_REPEATED_MAX];
    static const char *const policies[] = {
#define X(symbol, name, help) "quorum=" name,
        QUORUM_POLICIES(X)
#undef X
    };
    const char *const *texts = options->repeated_count > 0 ? options->repeated : policies;
    const int count = options->repeated_count > 0 ? options->repeated_count : QUORUM_COUNT;
    struct scenario *scenario = NULL;
    if (options_has(options, "seeds") && settings_have(&options->settings, SETTING_SEED)) {
        return setup_refuse("compare: --seed and --seeds: give one of them");
    }
    if (options_second(options, "seeds", 0) - options_number(options, "seeds", 0) >= SEEDS_MAX) {
        return setup_refuse("compare: --seeds: `%.60s`; at most %d seeds",
                            options_text(options, "seeds"), SEEDS_MAX);
    }
    if (options->repeated_count == 0 && settings_have(&options->settings, SETTING_QUORUM)) {
        return setup_refuse("compare: --quorum with nothing to compare: the worlds are the three "
                            "policies; say --with SETTINGS");
    }
    int code = EXIT_HOLDS;
    for (int i = 0; i < count && code == EXIT_HOLDS; i++) {
        code = read_world(texts[i], options_has(options, "seeds"), &worlds[i]);
    }
    if (code == EXIT_HOLDS) {
        struct complaints wrong;
        scenario = setup_load(options->operands[0], &wrong);
        code = setup_say(&wrong);
    }
    for (int i = 0; scenario != NULL && i < count; i++) {
        code = exit_code_worse(code, prepare(options, scenario, &worlds[i]));
    }
    signals_install();
    for (int i = 0; i < count && code == EXIT_HOLDS; i++) {
        code = play_world(options, scenario, &worlds[i]);
    }
    if (code == EXIT_HOLDS) code = print_all(options, worlds, count);
    for (int i = 0; i < count; i++) free(worlds[i].run);
    free(scenario);
    return code;
}

static const struct option_row compare_options[] = {
    { "with", "SETTINGS", "settings to compare (repeatable; default: the three policies)",
      .type = TAKES_TEXTS },
    { "seeds", "A..B", "every seed from A to B", TAKES_RANGE, .max = UINT64_MAX - 1 },
    { "for", "DUR", "keep running until at least this cluster time", TAKES_DURATION, .min = 1 },
    FORMAT_OPTION("text", "json", "csv"),
    { "strict", "", "exit 1 when a world does not hold", .type = TAKES_NOTHING },
    { 0 },
};

const struct subcommand cmd_compare = {
    .name = "compare",
    .operands = "SCENARIO",
    .summary = "a scenario in several worlds, side by side",
    .options = { compare_options },
    .notes =
        "SETTINGS is SETTING=VALUE,... or as-is: the scenario with another header (ringleader\n"
        "list statements); name=WORD heads its row. --SETTING VALUE is for all worlds.\n"
        "The default engine is sim, the default seed 1:\n\n"
        "  ringleader compare leader-dies\n"
        "  ringleader compare leader-dies --with as-is --with lease=2s\n"
        "  ringleader compare lossy-ring --seeds 1..20\n\n"
        "The table: when somebody first led, how long nobody did and how long two at once, how\n"
        "often a node came to lead, messages on all hops, writes of a leader refused for an old\n"
        "fencing token. CSV and JSON have a row for every run.\n",
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .main = compare_main,
};
