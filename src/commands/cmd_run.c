#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "commands.h"
#include "commands/report.h"

/* One scenario, ready to be played. */
struct job {
    const char *source; /* as given on the command line */
    const char *shown;  /* the same in messages: stdin for - */
    struct scenario *scenario;
    struct trace_header header;
};

enum {
    PATH_BYTES = 4096,
    PATIENCE_US = 2000000, /* of somebody who waits and sees a clock go by */
};

static void name_trace(const struct options *options, const struct job *job,
                       char path[PATH_BYTES]) {
    struct text text = text_in(path, PATH_BYTES);
    output_trace_name(options_text(options, "trace"), job->header.scenario, &text);
}

static uint32_t column_of(const struct scenario *scenario, uint32_t line) {
    for (int i = 0; i < scenario->count; i++) {
        if (scenario->line[i].line == line) return scenario->line[i].column;
    }
    return 1;
}

/* Who hears what happens while a scenario is played. */
struct run_listener {
    struct event_sink sink;
    const struct job *job;
    const struct monitor *monitor;
    struct outcome *outcome;
};

static void note_failure(const struct run_listener *self, const struct event *event) {
    const struct job *job = self->job;
    char line[OUTCOME_LINE_BYTES];
    struct text text = text_in(line, sizeof line);
    if (event->kind == EVENT_EXPECT && !event->met) {
        text_addf(&text, "%.100s:%" PRIu32 ":%" PRIu32 ": failed at %" PRId64 " ms: %.200s",
                  job->shown, event->line, column_of(job->scenario, event->line),
                  event->t_us / US_PER_MS, event->text);
    } else if (event->kind == EVENT_VIOLATION && monitor_fails(self->monitor, event)) {
        text_addf(&text, "violated at %" PRId64 " ms: %.240s (trace line %" PRIu32 ")",
                  event->t_us / US_PER_MS, event->text, event->line + 1);
        struct outcome *outcome = self->outcome;
        outcome->violated_first |= outcome->failure_count == 0;
        if (event->property == PROPERTY_N1 && outcome->misbehaviour[0] == '\0')
            text_copy(outcome->misbehaviour, sizeof outcome->misbehaviour, line);
    } else {
        return;
    }
    outcome_fail_there(self->outcome, line);
}

static void hear(struct event_sink *sink, const struct event *event) {
    const struct run_listener *self = (const struct run_listener *)sink; /* its first member */
    outcome_event(self->outcome, &self->monitor->state, event);
    note_failure(self, event);
}
_Static_assert(offsetof(struct run_listener, sink) == 0, "hear() finds the listener from its sink");

/* "ringleader replay TRACE --at 1500ms  # ringleader 0.1.0" */
static void add_replay(struct text *out, const char *trace, int64_t at_us) {
    text_add(out, "ringleader replay ");
    text_add_shell_word(out, trace);
    text_add(out, " --at ");
    text_add_duration(out, at_us);
    text_addf(out, VERSION_COMMENT, program_version);
}

/* What opens the place where it failed first: its trace, or one that the simulator writes again. */
static void say_look(const struct options *options, const struct job *job, const char *trace,
                     struct outcome *outcome) {
    struct text text = text_in(outcome->look, sizeof outcome->look);
    if (trace == NULL && (job->header.engine != ENGINE_SIM || strcmp(job->source, "-") == 0)) {
        text_add(&text, "to look: run it with --trace FILE, then ");
        add_replay(&text, "FILE", outcome->failed_us);
        return;
    }
    text_add(&text, "look: ");
    if (trace == NULL) {
        struct settings settings = options->settings;
        settings.given |= 1u << SETTING_SEED | 1u << SETTING_ENGINE;
        settings.seed = job->header.seed;
        settings.engine = ENGINE_SIM;
        trace = "look.jsonl";
        text_addf(&text, "ringleader run -q --trace %s", trace);
        options_print_settings(&settings, &text);
        if (options_has(options, "for")) {
            text_addf(&text, " --for %s", options_text(options, "for"));
        }
        if (options_has(options, "step")) {
            text_addf(&text, " --step %s", options_text(options, "step"));
        }
        text_add_char(&text, ' ');
        text_add_shell_word(&text, job->source);
        options_print_program(&settings, &text);
        text_add(&text, "; ");
    }
    add_replay(&text, trace, outcome->failed_us);
    if (text.cut) outcome->look[0] = '\0';
}

/* Whoever waits for real threads, and has not chosen them, learns once what does not take so long.
 * Scripts wait in peace. */
static void hint_at_simulator(const struct job *job, int64_t *hint_us) {
    if (job->header.engine != ENGINE_THREADS || job->header.elect.programs ||
        clock_now_us() < *hint_us)
        return;
    *hint_us = TIME_NEVER;
    fputs("ringleader: real threads take real time; this is done at once:\n", stderr);
    print_command(stderr, "            ringleader run --engine sim ", job->source);
}

static int64_t first_hint_us(const struct options *options) {
    const bool chosen = settings_have(&options->settings, SETTING_ENGINE);
    const bool quiet = options_has(options, "quiet") || isatty(STDERR_FILENO) == 0;
    return chosen || quiet ? TIME_NEVER : clock_now_us() + PATIENCE_US;
}

/* Plays what is opened to its end; the session keeps the verdict. */
static void play_session(struct session *session, const struct job *job, struct narrator *talk,
                         int64_t *hint_us) {
    static struct event event;
    /* Our lessons explain our election, which these nodes do not hold. */
    const bool tells_of_ours = job->header.elect.programs && builtin_find(job->source) != NULL &&
                               access(job->source, F_OK) != 0 &&
                               !settings_run_program(&job->scenario->header);
    while (!session->ended) {
        if (ferror(talk->out)) session_end(session, 0);
        hint_at_simulator(job, hint_us);
        const enum engine_answer answer = session_next(session, true, &event);
        for (const char *said; (said = player_said(&session->player)) != NULL;) {
            if (!tells_of_ours) narrator_say(talk, said);
        }
        if (answer != ENGINE_EVENT) continue;
        narrator_event(talk, &event);
        output_note(talk->out);
    }
}

/* What kept a scenario from being played to its end belongs into the report, too. */
static void fail(struct outcome *outcome, enum err err, const struct err_info *info) {
    if (err == ERR_NONE || err == ERR_PIPE_CLOSED) return;
    const int code = setup_fail(err, info);
    outcome->verdict.exit = exit_code_worse(outcome->verdict.exit, code);
    outcome_fail(outcome, info->text[0] != '\0' ? info->text : err_text(err));
}

/* Play one scenario to its end; outcome->verdict.exit is its exit code. */
static void play(const struct options *options, const struct job *job, struct narrator *talk,
                 struct outcome *outcome, int64_t *hint_us) {
    static struct session session; /* large; one run at a time */
    const struct session_options opening = {
        .header = &job->header,
        .scenario = job->scenario,
        .for_us = options_us(options, "for", 0),
    };
    struct run_listener listener = { { hear }, job, &session.monitor, outcome };
    FILE *trace = NULL;
    char path[PATH_BYTES];
    memset(outcome, 0, sizeof *outcome);
    outcome_begin(outcome, &job->header);
    text_copy(outcome->name, sizeof outcome->name, job->header.scenario);
    text_copy(outcome->source, sizeof outcome->source, job->shown);

    /* The engine first: a trace of an earlier run outlives an environment that refuses. */
    if (session_open(&session, &opening) == ERR_NONE && options_has(options, "trace")) {
        name_trace(options, job, path);
        trace = output_open(options, path, OUTPUT_TRACE, &session.info);
        if (trace != NULL) session_write(&session, trace);
        else session.err = ERR_WRITE;
    }
    if (session.err != ERR_NONE) {
        fail(outcome, session_close(&session), &session.info);
        return;
    }
    if (options_has(options, "speed")) {
        engine_speed(&session.engine, (uint32_t)options_number(options, "speed", 1000), TIME_NEVER,
                     0);
    }
    session.monitor.strict_liveness = options_has(options, "strict-liveness");
    session.to = &listener.sink;
    play_session(&session, job, talk, hint_us);
    (void)session_close(&session);
    outcome_end(outcome, &session.monitor, session.now_us, options_number(options, "judge", 0));
    if (outcome->verdict.exit == EXIT_VIOLATED && job->header.elect.programs &&
        !job->header.elect.system && job->scenario->suits[0] != '\0') {
        struct text text = text_local(OUTCOME_LINE_BYTES);
        text_addf(&text, "%s suits %s", job->shown, job->scenario->suits);
        outcome_fail(outcome, text.at);
    }
    if (outcome->failed_us > 0) {
        const bool to_file = trace != NULL && trace != stdout;
        say_look(options, job, to_file ? path : NULL, outcome);
    }
    fail(outcome, session.err, &session.info);
}

static int play_all(const struct options *options, const struct job *jobs, int count) {
    static struct outcome outcome;
    struct report report;
    struct narrator talk;
    const char *trace = options_text(options, "trace");
    const bool to_trace = trace != NULL && strcmp(trace, "-") == 0;
    FILE *out = to_trace ? stderr : stdout;
    enum narration level = options_has(options, "verbose") ? NARRATE_VERBOSE : NARRATE_NORMAL;
    if (options_has(options, "quiet")) level = NARRATE_SILENT;
    const bool talks = options_format(options) == REPORT_TEXT;
    int exit_code = EXIT_HOLDS;
    int64_t hint_us = first_hint_us(options);

    signals_install();
    report_begin(&report, out, options_format(options), count);
    for (int i = 0; i < count && signals_pending() == 0 && !ferror(stdout); i++) {
        narrator_init(&talk, talks ? out : stderr, talks ? level : NARRATE_QUIET);
        narrator_header(&talk, &jobs[i].header);
        play(options, &jobs[i], &talk, &outcome, &hint_us);
        exit_code = exit_code_worse(exit_code, outcome.verdict.exit);
        /* nobody reads on: what was broken off has neither passed nor failed */
        if (ferror(stdout) && outcome.verdict.exit == EXIT_HOLDS) break;
        report_outcome(&report, &outcome);
        output_note(out);
    }
    report_end(&report);
    if (signals_pending() != 0) return EXIT_SIGNAL_BASE + signals_pending();
    return output_end(exit_code);
}

static int check_usage(const struct options *options) {
    const char *problem = NULL, *trace = options_text(options, "trace");
    if (options->operand_count == 0) {
        problem = "run: expected at least one scenario file, or - for stdin "
                  "(ringleader list scenarios; ringleader run --help)";
    } else if (options->operand_count > 1 && trace != NULL && strchr(trace, '%') == NULL) {
        problem = "--trace: with several scenarios FILE must contain %, "
                  "which becomes the scenario's name";
    }
    int from_stdin = 0;
    for (int i = 0; i < options->operand_count; i++) {
        from_stdin += strcmp(options->operands[i], "-") == 0;
    }
    if (from_stdin > 1) problem = "run: - is stdin, and that can be read only once";
    if (problem == NULL) return EXIT_HOLDS;
    print(stderr, "ringleader: %s\n", problem);
    return EXIT_USAGE;
}

/* Of several scenarios each has a folder of its own. */
static int open_logs(const struct options *options, struct job *jobs, int count) {
    struct err_info info;
    enum err err = ERR_NONE;
    for (int i = 0; err == ERR_NONE && i < count; i++)
        err = output_check_logs(options, count > 1 ? jobs[i].header.scenario : NULL,
                                &jobs[i].header, &info);
    for (int i = 0; err == ERR_NONE && i < count; i++)
        err = output_open_logs(options, count > 1 ? jobs[i].header.scenario : NULL, &jobs[i].header,
                               &info);
    return setup_fail(err, &info);
}

/* No trace may replace what is no trace, nor another one of this run. */
static int check_traces(const struct options *options, const struct job *jobs, int count) {
    const bool traces = options_has(options, "trace");
    if (!traces && !options_has(options, "logs")) return EXIT_HOLDS;
    for (int i = 0; i < count; i++) {
        char path[PATH_BYTES];
        struct err_info info;
        if (traces) name_trace(options, &jobs[i], path);
        const enum err err = traces ? output_check(options, path, OUTPUT_TRACE, &info) : ERR_NONE;
        if (err != ERR_NONE) return setup_fail(err, &info);
        for (int j = 0; j < i; j++) {
            if (strcmp(jobs[i].header.scenario, jobs[j].header.scenario) != 0) continue;
            print(stderr,
                  "ringleader: --%s: %s and %s are both named `%s`: one %s would replace "
                  "the other; give one a `name`\n",
                  traces ? "trace" : "logs", jobs[j].shown, jobs[i].shown, jobs[i].header.scenario,
                  traces ? "trace" : "folder");
            return EXIT_USAGE;
        }
    }
    return EXIT_HOLDS;
}

/* With --step the lines of other steps go. */
static int keep_step(const struct options *options, const struct job *job) {
    struct scenario *scenario = job->scenario;
    const int step = (int)options_number(options, "step", 0);
    int kept = 0;
    if (step == 0) return EXIT_HOLDS;
    if (step > scenario->exercise.step_count)
        return setup_refuse("--step: %s has no step %d", job->shown, step);
    for (int i = 0; i < scenario->count; i++) {
        if (exercise_plays(&scenario->exercise, step, i))
            scenario->line[kept++] = scenario->line[i];
    }
    scenario->count = kept;
    return EXIT_HOLDS;
}

static const char *shown_as(const char *source) {
    return strcmp(source, "-") == 0 ? "stdin" : source;
}

int run_silently(const struct options *options, const struct scenario *scenario, const char *source,
                 struct outcome *out) {
    static struct scenario copy; /* large */
    struct job job = { .source = source, .shown = shown_as(source), .scenario = &copy };
    struct complaints wrong;
    struct narrator talk;
    int64_t hint_us = TIME_NEVER;
    copy = *scenario;
    if (!setup_header(&options->settings, &copy, source, &job.header, &wrong))
        return setup_say(&wrong);
    if (keep_step(options, &job) != EXIT_HOLDS) return EXIT_USAGE;
    narrator_init(&talk, stderr, NARRATE_SILENT);
    play(options, &job, &talk, out, &hint_us);
    return out->verdict.exit;
}

/* Everything is read and checked before anything is run. */
static int run_main(const struct options *options) {
    struct complaints wrong;
    int exit_code = check_usage(options);
    if (exit_code != EXIT_HOLDS) return exit_code;
    const int count = options->operand_count;
    struct job *jobs = count > 0 ? calloc((size_t)count, sizeof *jobs) : NULL;
    if (jobs == NULL) return setup_fail(ERR_NO_MEMORY, NULL);
    for (int i = 0; i < count; i++) {
        jobs[i].source = options->operands[i];
        jobs[i].shown = shown_as(jobs[i].source);
        jobs[i].scenario = setup_load(jobs[i].source, &wrong);
        if (jobs[i].scenario != NULL) {
            (void)setup_header(&options->settings, jobs[i].scenario, jobs[i].source,
                               &jobs[i].header, &wrong);
            exit_code = exit_code_worse(exit_code, keep_step(options, &jobs[i]));
        }
        exit_code = exit_code_worse(exit_code, setup_say(&wrong));
    }
    if (exit_code == EXIT_HOLDS) exit_code = check_traces(options, jobs, count);
    if (exit_code == EXIT_HOLDS) exit_code = open_logs(options, jobs, count);
    if (exit_code == EXIT_HOLDS) exit_code = play_all(options, jobs, count);
    for (int i = 0; i < count; i++) free(jobs[i].scenario);
    free(jobs);
    return exit_code;
}

static const struct option_row run_options[] = {
    { "for", "DUR", "keep running until at least this cluster time", TAKES_DURATION, .min = 1 },
    { "step", "N", "play only this step of an exercise", TAKES_NUMBER, .min = 1, .max = STEPS_MAX },
    SPEED_OPTION,
    TRACE_OPTION,
    LOGS_OPTION,
    FORMAT_OPTION("text", "json", "tap", "junit"),
    FORCE_OPTION,
    { "strict-liveness", "", "L1-L3 fail a threaded run, too", .type = TAKES_NOTHING },
    JUDGE_OPTION,
    QUIET_OPTION,
    { "verbose", "", "every event, including messages", .letter = 'v' },
    { 0 },
};

const struct subcommand cmd_run = {
    .name = "run",
    .operands = "SCENARIO...",
    .summary = "play scenarios headless, judge them; - is stdin",
    .options = { run_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .main = run_main,
};
