/* `run`: plays scenarios without a screen, and judges them. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/narrator.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "cli/outcome_print.h"
#include "cli/run_report.h"
#include "cli/scenario_batch.h"
#include "cli/scenario_job.h"
#include "cli/seed_series.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/report_job.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/log_folder.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"

static const struct option_row run_options[] = {
    { "for", "DUR", "keep running until at least this cluster time", TAKES_DURATION, .min = 1 },
    { "seeds", "A..B",
      "play each scenario with every seed from A to B, and tell the first that fails", TAKES_RANGE,
      .max = UINT64_MAX - 1 },
    { "dry-run", "", .help = "only check that the scenarios suit what is under test" },
    CLUSTER_JOBS_OPTION,
    SPEED_OPTION,
    REPORT_OPTION,
    TRACE_OPTION,
    LOGS_OPTION,
    FORCE_OPTION,
    { "verbose", "", "the details of the verdict; -vv also prints every message", .letter = 'v' },
    { 0 },
};

/* Checks that every job may write its trace file and log folder, and only then makes the
 * folders.  Both are named after the scenario, so two jobs must not share a name.  Returns
 * EXIT_HOLDS, or the exit code of an error that it has printed. */
static int prepare_outputs(const struct options *options, struct scenario_job *jobs, int count) {
    const bool traces = options_has(options, "trace");
    struct err_info info;
    enum err err = ERR_NONE;
    if (!traces && !options_has(options, "logs"))
        return EXIT_HOLDS;

    for (struct scenario_job *job = jobs; err == ERR_NONE && job < jobs + count; job++) {
        for (const struct scenario_job *other = jobs; other < job; other++) {
            if (!text_equal(job->header.scenario, other->header.scenario))
                continue;

            return setup_refuse(
                "--%s: %s and %s are both named `%s`: one %s would replace the other; "
                "give one a `name`",
                traces ? "trace" : "logs", other->shown, job->shown, job->header.scenario,
                traces ? "trace" : "folder");
        }

        if (traces)
            err = output_check(options_overwrite_policy(options), job->trace, OUTPUT_TRACE, &info);
        if (err == ERR_NONE)
            err = log_folder_check(options_log_folder(options),
                                   count > 1 ? job->header.scenario : NULL, &job->header, &info);
    }

    for (struct scenario_job *job = jobs; err == ERR_NONE && job < jobs + count; job++)
        err = log_folder_open(options_log_folder(options), count > 1 ? job->header.scenario : NULL,
                              &job->header, &info);
    return exit_code_report(err, &info);
}

static bool is_side_by_side(const struct scenario_batch *batch) {
    return batch->player != NULL;
}

/* Plays a job of the batch, or waits for it if they run side by side.  Narrates it, reports its
 * verdict, and returns its exit code. */
static int play_one(struct scenario_batch *batch, int index, struct outcome_printer *report,
                    struct run_report *files) {
    struct outcome outcome;
    const struct options *options = batch->options;
    struct scenario_job job = batch->jobs[index];

    if (!is_side_by_side(batch)) {
        struct narrator narrator;
        narrator_begin(&narrator, batch->narration_out, batch->narration, &job.header);
        if (report_is_wanted(&files->job))
            job.record = report_job_record(&files->job, &job.header);
        scenario_job_play(options, &job, &narrator, &outcome);
    } else if (!batch->player->take(batch, index, &job, &outcome)) {
        return EXIT_SIGNAL_BASE + signals_pending();
    }

    /* our reader has gone, so the run was stopped: it has neither passed nor failed */
    if (ferror(stdout) && outcome.verdict.exit == EXIT_HOLDS)
        return EXIT_HOLDS;

    outcome_print(report, &outcome);
    if (report_is_wanted(&files->job))
        run_report_add(files, &job, &outcome);
    return outcome.verdict.exit;
}

/* Returns how much of each run is narrated.  Beside a report for machines only failures are. */
static enum narration narration_level(const struct options *options, bool is_text) {
    if (options_has(options, "seeds"))
        return NARRATE_SILENT;
    if (!is_text)
        return NARRATE_QUIET;
    if (options_has(options, "quiet"))
        return NARRATE_SILENT;

    return options_number(options, "verbose", 0) > 1 ? NARRATE_VERBOSE : NARRATE_NORMAL;
}

/* Plays the `count` jobs and reports their verdicts in order, also to `files` if --report was
 * given.  Returns the worst exit code.  Whatever else would disturb a trace or a report for
 * machines on stdout goes to stderr. */
static int play_all(const struct options *options, const struct scenario_job *jobs, int count,
                    struct run_report *files) {
    /* Only a single job can have its trace on stdout, so the first one tells. */
    FILE *out = text_equal(jobs[0].trace, "-") ? stderr : stdout;
    const bool is_text = options_word_index(options, "format", REPORT_TEXT) == REPORT_TEXT;
    struct scenario_batch batch = {
        .options = options,
        .jobs = jobs,
        .job_count = count,
        .seed_count = seed_series_length(options),
        .narration_out = is_text ? out : stderr,
        .narration = narration_level(options, is_text),
        .report = &files->job,
    };

    /* From here on a signal such as SIGINT is only noted, so that the run can end in order. */
    signals_install();
    if (command_set.side_by_side != NULL && command_set.side_by_side->suits(&batch))
        batch.player = command_set.side_by_side;

    int code = is_side_by_side(&batch) ? batch.player->open(&batch) : EXIT_HOLDS;
    if (code != EXIT_HOLDS)
        return code;

    struct outcome_printer report;
    outcome_print_begin(&report, out, options, count * batch.seed_count);
    for (int i = 0; i < count && !ferror(stdout); i++) {
        /* Side by side, a later job may have ended before the signal. */
        if (signals_pending() != 0 && !is_side_by_side(&batch))
            break;

        if (options_has(options, "seeds"))
            code = exit_code_worse(code, seed_series_play(&batch, i, &report, files));
        else
            code = exit_code_worse(code, play_one(&batch, i, &report, files));
    }

    if (is_side_by_side(&batch))
        batch.player->close(&batch);
    outcome_print_end(&report);
    return report_is_wanted(&files->job) ? run_report_close(files, code) : code;
}

/* Opens the outputs of jobs that are prepared, and plays them.  Returns the exit code. */
static int run_jobs(const struct options *options, struct scenario_job *jobs, int count) {
    struct run_report files = { .total = count };
    int code = report_job_open(&files.job, options_report(options));
    if (code == EXIT_HOLDS)
        code = prepare_outputs(options, jobs, count);
    return code == EXIT_HOLDS ? play_all(options, jobs, count, &files) : code;
}

/* Lets the subjects check what they can, and says what a dry run has left unchecked. */
static int end_dry_run(const struct scenario_job *jobs, int count) {
    const char *unchecked = NULL;
    for (int i = 0; i < count; i++) {
        REQUIRE(jobs[i].header.subject != NULL);
        const struct subject_session *session = subject_session_of(jobs[i].header.subject);
        if (session->dry_run == NULL)
            continue;

        struct text remark = text_local(2 * PROGRAM_BYTES);
        struct err_info info;
        const enum err err = session->dry_run(&jobs[i].header, &remark, &unchecked, &info);
        if (err != ERR_NONE)
            return exit_code_report(err, &info);
        if (i == 0 && remark.length > 0)
            print(stderr, "%s\n", remark.data);
    }

    print(stderr, "%d scenario%s can be played; nothing was run%s\n", count,
          plural((uint64_t)count),
          unchecked != NULL ? text_temp(", so %s are not checked", unchecked) : "");
    return EXIT_HOLDS;
}

/* Loads and checks all scenarios, and plays them only if nothing is wrong with any.  Returns the
 * exit code. */
static int run_main(const struct options *options) {
    const int count = options->operand_count;
    int code = EXIT_HOLDS, from_stdin = 0;
    for (int i = 0; i < count; i++)
        from_stdin += text_equal(options->operands[i], "-");
    if (from_stdin > 1)
        return setup_refuse("run: - is stdin, and that can be read only once");
    if (count > 1 && options_has(options, "trace") &&
        strchr(options_text(options, "trace"), '%') == NULL)
        return setup_refuse("--trace: with several scenarios FILE must contain %%, which becomes "
                            "the scenario's name");

    if (seed_series_check(options) != EXIT_HOLDS)
        return EXIT_USAGE;
    if (options_has(options, "seeds") && options_has(options, "trace") &&
        text_equal(options_text(options, "trace"), "-"))
        return setup_refuse("--trace: with --seeds it needs a file, which gets the first run that "
                            "fails");

    /* The parser of options has demanded at least one operand. */
    REQUIRE(count > 0);
    struct scenario_job *jobs = calloc((size_t)count, sizeof *jobs);
    if (jobs == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    for (int i = 0; i < count; i++) {
        struct diagnostics wrong;
        jobs[i].source = options->operands[i];
        jobs[i].loaded = setup_load(jobs[i].source, &wrong);
        jobs[i].scenario = jobs[i].loaded;
        const int prepared = jobs[i].scenario != NULL
                                 ? scenario_job_prepare(options, &jobs[i], &wrong)
                                 : diagnostics_print(&wrong);
        if (prepared == EXIT_HOLDS)
            (void)diagnostics_print(&wrong); /* warnings */
        code = exit_code_worse(code, prepared);
    }

    if (code == EXIT_HOLDS && options_has(options, "dry-run"))
        code = end_dry_run(jobs, count);
    else if (code == EXIT_HOLDS)
        code = run_jobs(options, jobs, count);

    for (int i = 0; i < count; i++)
        free(jobs[i].loaded);

    free(jobs);
    return code;
}

const struct subcommand cmd_run = {
    .name = "run",
    .operands = "SCENARIO...",
    .summary = "play scenarios headless and check them; - is stdin",
    .options = { run_options, outcome_print_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .main = run_main,
};
