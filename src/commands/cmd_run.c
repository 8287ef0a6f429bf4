/* `run`: plays scenarios without a screen, and judges them. */
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/option_row.h"
#include "commands/report.h"
#include "commands/subcommands.h"
#include "io/builtin.h"
#include "io/interrupt.h"
#include "io/output.h"
#include "io/print.h"
#include "io/version.h"
#include "judge/monitor.h"
#include "run/engine.h"
#include "run/log_folder.h"
#include "run/options.h"
#include "run/session.h"
#include "run/setup.h"
#include "scenario/exercise.h"
#include "scenario/player.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "threads/cluster.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/subject.h"
#include "view/story.h"

static const struct option_row options[] = {
    { "for", "DUR", "keep running until at least this cluster time", TAKES_DURATION, .min = 1 },
    { "step", "N", "play only this step of an exercise", TAKES_NUMBER, .min = 1, .max = STEPS_MAX },
    SPEED_OPTION,
    TRACE_OPTION,
    LOGS_OPTION,
    FORCE_OPTION,
    { "verbose", "", "every event, including messages", .letter = 'v' },
    { 0 },
};

/* One scenario, ready to be played. */
struct job {
    const char *source; /* as given on the command line */
    const char *shown;  /* the same for messages: "stdin" for - */
    struct scenario *scenario;
    struct trace_header header;
    char trace[PATH_MAX]; /* the file of --trace, or "" */
};

/* ---- one scenario ---------------------------------------------------------------------------- */

/* Collects the failures of a run, each with the incident in which it happened. */
struct collector {
    struct event_sink sink; /* first, so that on_event() finds the rest */
    const struct job *job;
    const struct monitor *monitor;
    struct outcome *outcome;
    struct story story; /* the current incident */
    int64_t failed_us;  /* the millisecond after the first failure; 0: none has failed */
};

static void on_event(struct event_sink *sink, const struct event *event) {
    struct collector *self = (struct collector *)sink;
    struct outcome *outcome = self->outcome;
    const struct scenario *scenario = self->job->scenario;
    char failure[OUTCOME_LINE_BYTES];
    story_event(&self->story, &self->monitor->state, event);
    if (outcome->failure_count > 0) { /* its incident may go on */
        struct story *last = &outcome->failure[outcome_failures_kept(outcome) - 1].incident;
        if (last->began_us == self->story.began_us) *last = self->story;
    }

    if (event->kind == EVENT_EXPECT && !event->met) {
        int i = 0;
        while (i < scenario->count && scenario->line[i].line != event->scenario_line) i++;
        text_format(failure, sizeof failure,
                    "%.100s:%" PRIu32 ":%" PRIu32 ": failed at %" PRId64 " ms: %.200s",
                    self->job->shown, event->scenario_line,
                    i < scenario->count ? scenario->line[i].column : 1, event->t_us / US_PER_MS,
                    event->statement);
    } else if (event->kind == EVENT_VIOLATION && monitor_fails(self->monitor, event)) {
        text_format(failure, sizeof failure,
                    "violated at %" PRId64 " ms: %.240s (trace line %" PRIu32 ")",
                    event->t_us / US_PER_MS, event->statement, event->scenario_line + 1);
        outcome->violated_first |= outcome->failure_count == 0;
        if (event->property == PROPERTY_N1 && outcome->misbehaviour[0] == '\0')
            text_copy(outcome->misbehaviour, sizeof outcome->misbehaviour, failure);
    } else {
        return;
    }
    outcome_fail(outcome, failure, &self->story);
    if (self->failed_us == 0) self->failed_us = (event->t_us / US_PER_MS + 1) * US_PER_MS;
}

/* The command that shows the moment at_us: in the trace, or in one made by running it again. */
static void write_look(const struct options *line, const struct job *job, int64_t at_us,
                       struct text *out) {
    const char *trace = job->trace;
    if (trace[0] != '\0' && !text_equal(trace, "-")) {
        text_add(out, "look: ");
    } else if (job->header.engine != ENGINE_SIM || text_equal(job->source, "-")) {
        text_add(out, "to look: run it with --trace FILE, then ");
        trace = "FILE";
    } else {
        struct settings settings = line->settings;
        settings.given |= SETTING_BIT(SEED) | SETTING_BIT(ENGINE);
        settings.seed = job->header.seed;
        settings.engine = ENGINE_SIM;
        trace = "look.jsonl";
        text_addf(out, "look: ringleader run -q --trace %s", trace);
        settings_print_options(&settings, out);
        if (options_has(line, "for")) text_addf(out, " --for %s", options_text(line, "for"));
        if (options_has(line, "step")) text_addf(out, " --step %s", options_text(line, "step"));
        text_add_char(out, ' ');
        text_add_shell_word(out, job->source);
        settings_print_program(&settings, out);
        text_add(out, "; ");
    }
    text_add(out, "ringleader replay ");
    text_add_shell_word(out, trace);
    text_addf(out, " --at %s" VERSION_COMMENT, short_duration(at_us).at, program_version);
    if (out->cut) out->at[0] = '\0';
}

static void narrate_to_end(struct session *session, const struct job *job,
                           struct narrator *narrator) {
    static struct event event; /* large */
    /* The text of a built-in lesson explains the built-in election, which programs do not run. */
    const bool is_misleading =
        !subject_info[job->header.subject].has_known_rules && builtin_find(job->source) != NULL &&
        access(job->source, F_OK) != 0 && !settings_run_program(&job->scenario->header);
    while (!session->ended) {
        if (ferror(narrator->out)) session_end(session, 0);
        const enum engine_answer answer = session_next(session, true, &event);
        for (const char *text; (text = player_next_text(&session->player)) != NULL;) {
            if (is_misleading || narrator->level <= NARRATE_QUIET) continue;
            print(narrator->out, text[0] != '\0' ? "            %s\n" : "%s\n", text);
            fflush(narrator->out);
        }
        if (answer == ENGINE_EVENT) narrator_event(narrator, &event);
    }
}

/* Plays one scenario to its end; outcome->verdict.exit is its exit code. */
static void play(const struct options *line, const struct job *job, struct narrator *narrator,
                 struct outcome *outcome) {
    static struct session session; /* large */
    const struct session_options opening = { .header = &job->header,
                                             .scenario = job->scenario,
                                             .for_us = options_us(line, "for", 0) };
    struct collector collector = { { on_event }, job, &session.monitor, .outcome = outcome };
    *outcome = (struct outcome){ .name = job->header.scenario,
                                 .source = job->shown,
                                 .header = job->header };
    story_init(&collector.story);

    /* The engine is opened first, so that an earlier trace survives if that fails. */
    if (session_open(&session, &opening) == ERR_NONE && job->trace[0] != '\0') {
        FILE *trace =
            output_open(options_overwrite_policy(line), job->trace, OUTPUT_TRACE, &session.info);
        if (trace != NULL) session_write(&session, trace);
        else session.err = ERR_WRITE;
    }
    if (session.err != ERR_NONE) {
        outcome_error(outcome, session_close(&session), &session.info);
        return;
    }
    if (options_has(line, "speed"))
        engine_speed(&session.engine, (uint32_t)options_number(line, "speed", 1000), TIME_NEVER, 0);
    session.monitor.strict_liveness = options_has(line, "strict-liveness");
    session.to = &collector.sink;
    narrate_to_end(&session, job, narrator);
    (void)session_close(&session);

    outcome_end(outcome, &session.monitor, session.now_us, line);
    if (outcome->verdict.exit == EXIT_VIOLATED && job->header.subject == SUBJECT_PROGRAM &&
        job->scenario->suits[0] != '\0')
        outcome_fail(outcome, text_temp("%s suits %s", job->shown, job->scenario->suits), NULL);
    struct text look = text_in(outcome->look, sizeof outcome->look);
    if (collector.failed_us > 0) write_look(line, job, collector.failed_us, &look);
    outcome_error(outcome, session.err, &session.info);
}

/* Completes a job whose source and scenario are set.  Returns the exit code so far. */
static int prepare(const struct options *line, struct job *job, struct complaints *wrong) {
    struct scenario *scenario = job->scenario;
    const int step = (int)options_number(line, "step", 0);
    struct text trace = text_in(job->trace, sizeof job->trace);
    job->shown = text_equal(job->source, "-") ? "stdin" : job->source;
    if (!setup_header(&line->settings, scenario, job->source, &job->header, wrong))
        return setup_say(wrong);
    if (options_has(line, "trace"))
        output_trace_name(options_text(line, "trace"), job->header.scenario, &trace);
    if (step == 0) return EXIT_HOLDS;
    if (step > scenario->exercise.step_count)
        return setup_refuse("--step: %s has no step %d", job->shown, step);
    int kept = 0;
    for (int i = 0; i < scenario->count; i++) {
        if (exercise_plays(&scenario->exercise, step, i))
            scenario->line[kept++] = scenario->line[i];
    }
    scenario->count = kept;
    return EXIT_HOLDS;
}

int run_silently(const struct options *line, const struct scenario *scenario, const char *source,
                 struct outcome *out) {
    static struct scenario copy; /* large */
    static struct job job;       /* *out points into it */
    struct complaints wrong;
    copy = *scenario;
    job = (struct job){ .source = source, .scenario = &copy };
    const int code = prepare(line, &job, &wrong);
    if (code != EXIT_HOLDS) return code;
    play(line, &job, &(struct narrator){ .out = stderr, .level = NARRATE_SILENT }, out);
    return out->verdict.exit;
}

/* ---- all of them ----------------------------------------------------------------------------- */

/* Checks every trace file and log folder, and only then makes the folders. */
static int prepare_outputs(const struct options *line, struct job *jobs, int count) {
    const bool traces = options_has(line, "trace");
    struct err_info info;
    enum err err = ERR_NONE;
    if (!traces && !options_has(line, "logs")) return EXIT_HOLDS;
    for (struct job *job = jobs; err == ERR_NONE && job < jobs + count; job++) {
        for (const struct job *other = jobs; other < job; other++) {
            if (!text_equal(job->header.scenario, other->header.scenario)) continue;
            return setup_refuse(
                "--%s: %s and %s are both named `%s`: one %s would replace the other; "
                "give one a `name`",
                traces ? "trace" : "logs", other->shown, job->shown, job->header.scenario,
                traces ? "trace" : "folder");
        }
        if (traces)
            err = output_check(options_overwrite_policy(line), job->trace, OUTPUT_TRACE, &info);
        if (err == ERR_NONE)
            err = log_folder_check(options_log_folder(line),
                                   count > 1 ? job->header.scenario : NULL, &job->header, &info);
    }
    for (struct job *job = jobs; err == ERR_NONE && job < jobs + count; job++)
        err = log_folder_open(options_log_folder(line), count > 1 ? job->header.scenario : NULL,
                              &job->header, &info);
    return setup_fail(err, &info);
}

static int play_all(const struct options *line, const struct job *jobs, int count) {
    static struct outcome outcome; /* large */
    struct report report;
    struct narrator narrator;
    FILE *out = text_equal(jobs[0].trace, "-") ? stderr : stdout;
    enum narration level = options_has(line, "verbose") ? NARRATE_VERBOSE : NARRATE_NORMAL;
    if (options_has(line, "quiet")) level = NARRATE_SILENT;
    int code = EXIT_HOLDS;

    signals_install();
    report_begin(&report, out, line, count);
    const bool is_text = report.format == REPORT_TEXT;
    if (!is_text) level = NARRATE_QUIET;
    for (int i = 0; i < count && signals_pending() == 0 && !ferror(stdout); i++) {
        narrator_begin(&narrator, is_text ? out : stderr, level, &jobs[i].header);
        play(line, &jobs[i], &narrator, &outcome);
        code = exit_code_worse(code, outcome.verdict.exit);
        /* our reader has gone, so the run was stopped: it has neither passed nor failed */
        if (ferror(stdout) && outcome.verdict.exit == EXIT_HOLDS) break;
        report_outcome(&report, &outcome);
    }
    report_end(&report);
    return code;
}

/* Everything is read and checked before anything is run. */
static int run_main(const struct options *line) {
    const int count = line->operand_count;
    int code = EXIT_HOLDS, from_stdin = 0;
    for (int i = 0; i < count; i++) from_stdin += text_equal(line->operands[i], "-");
    if (from_stdin > 1) return setup_refuse("run: - is stdin, and that can be read only once");
    if (count > 1 && options_has(line, "trace") && strchr(options_text(line, "trace"), '%') == NULL)
        return setup_refuse("--trace: with several scenarios FILE must contain %%, which becomes "
                            "the scenario's name");
    REQUIRE(count > 0);
    struct job *jobs = calloc((size_t)count, sizeof *jobs);
    if (jobs == NULL) return setup_fail(ERR_NO_MEMORY, NULL);

    for (int i = 0; i < count; i++) {
        struct complaints wrong;
        jobs[i].source = line->operands[i];
        jobs[i].scenario = setup_load(jobs[i].source, &wrong);
        const int prepared =
            jobs[i].scenario != NULL ? prepare(line, &jobs[i], &wrong) : setup_say(&wrong);
        if (prepared == EXIT_HOLDS) (void)setup_say(&wrong); /* warnings */
        code = exit_code_worse(code, prepared);
    }
    if (code == EXIT_HOLDS) code = prepare_outputs(line, jobs, count);
    if (code == EXIT_HOLDS) code = play_all(line, jobs, count);
    for (int i = 0; i < count; i++) free(jobs[i].scenario);
    free(jobs);
    return code;
}

const struct subcommand cmd_run = {
    .name = "run",
    .operands = "SCENARIO...",
    .summary = "play scenarios headless, judge them; - is stdin",
    .options = { options, report_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .main = run_main,
};
