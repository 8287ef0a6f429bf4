/* `survey`: each kind of fault happens to a real system or to a service with a lock, and a table
 * tells what each costs.
 *
 * This file reads the options and chooses the rows; bench/survey/survey_series.h plays them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_links.h"
#include "bench/survey/survey_print.h"
#include "bench/survey/survey_report.h"
#include "bench/survey/survey_run.h"
#include "bench/survey/survey_script.h"
#include "bench/survey/survey_series.h"
#include "bench/survey/survey_shard.h"
#include "bench/survey/survey_trial.h"
#include "cli/full/pool_request.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/session/log_folder.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/setup.h"

/* Without --for, a fault lasts this much longer than the system may take to fail over. */
#define DEFAULT_MARGIN_S 15

/* A survey measures a system with its default timeouts. */
static void survey_defaults(struct settings *out) {
    struct statement_error error;
    (void)settings_set(out, SETTING_TIMEOUTS, "default", &error);
}

/* Checks the options and fills *header for the system, which keeps its default timeouts
 * unless others are given.  Returns EXIT_HOLDS, or the exit code of an error that it has
 * printed. */
static int prepare(const struct options *options, struct trace_header *header) {
    const char *trace = options_text(options, "trace");
    struct settings settings = options->settings;
    struct statement_error error;
    struct diagnostics wrong;
    if (options->operand_count > 0 && programs_are_service(&settings.programs))
        return setup_refuse("survey: the service's command comes last, after two dashes: -- %.60s",
                            options->operands[0]);
    if (options->operand_count > 0 && options->program != NULL)
        return setup_refuse(
            "survey: the system comes before its options: ringleader survey -- %.60s OPTION...",
            options->operands[0]);
    /* `survey NAME` is short for `survey -- NAME`. */
    if (options->operand_count > 0)
        (void)settings_set(&settings, SETTING_PROGRAM, options->operands[0], &error);
    if (!systems_meant(&settings.programs))
        return setup_refuse("survey: expected a real system (ringleader list systems), or --state "
                            "COMMAND -- START (ringleader help systems), or a service with --store "
                            "(ringleader help locks)");
    if (trace != NULL && strchr(trace, '%') == NULL)
        return setup_refuse("--trace: FILE must contain %%, which becomes the fault's name");
    if (!settings_have(&settings, SETTING_TIMEOUTS))
        survey_defaults(&settings);

    (void)setup_header(&settings, NULL, NULL, header, &wrong);
    return diagnostics_print(&wrong);
}

static struct survey_request read_request(const struct options *options) {
    return (struct survey_request){
        .pool = pool_request_read(options),
        .files = pool_request_files(options),
        .links_max = (int)options_number(options, "links", SURVEY_ROWS_MAX),
        .has_movable_clocks = system_setup(&options->settings)->movable_clocks,
    };
}

/* Can this real system have the fault, on this machine?  If not, *info says why. */
static enum err check_fault(const struct survey_request *request, const struct survey *survey,
                            const struct survey_row *row, struct err_info *info) {
    struct scenario *scenario = calloc(1, sizeof *scenario);
    if (scenario == NULL)
        return ERR_NO_MEMORY;

    struct trace_header header;
    struct statement_error error;
    survey_run_header(request, survey, row, 0, &header);

    survey_script_of_row(survey, row, scenario);
    const struct scenario_line *line;
    const enum err err = scenario_suits(scenario, &header, &error, 1) > 0
                             ? err_describe(info, ERR_USAGE, "%s", error.message)
                             : machine_probe_scenario(scenario, &line, info);

    free(scenario);
    return err;
}

/* Checks the row's folders for --logs now, rather than when its turn comes. */
static enum err check_logs(const struct survey_request *request, const struct survey *survey,
                           const struct survey_row *row, struct err_info *info) {
    struct trace_header header;
    enum err err = ERR_NONE;
    for (int number = 0; err == ERR_NONE && number < survey->repeats; number++) {
        survey_run_header(request, survey, row, number, &header);
        err = log_folder_check(request->files.logs, header.scenario, &header, info);
    }

    return err;
}

/* Adds the row of a fault, or leaves it out if it cannot be had; that is an error if --only names
 * it. */
static enum err add_row(const struct options *options, struct survey *survey,
                        const struct survey_fault *fault, struct err_info *info) {
    const struct survey_request request = read_request(options);
    struct survey_row *row = survey_add_row(survey, fault);
    struct err_info why;
    row->is_asked_for = options_has(options, "only");

    const enum err err =
        survey_is_of_service(survey) ? ERR_NONE : check_fault(&request, survey, row, &why);
    if (err == ERR_NONE)
        return check_logs(&request, survey, row, info);
    if (err == ERR_NO_MEMORY)
        return err_describe(info, err, "%s", err_text(err));
    if (row->is_asked_for)
        return err_describe(info, err, "--only %s: %s", fault->name, why.text);

    survey_leave_out(survey, why.text);
    return ERR_NONE;
}

/* Adds a row for each fault that --only has chosen, or for all that the subject has.  Returns
 * EXIT_HOLDS, or the exit code of an error that it has printed. */
static int choose_rows(const struct options *options, struct survey *survey) {
    const uint64_t names = options_word_bits(options, "only", UINT64_MAX);
    for (int i = 0; survey_fault_names[i] != NULL; i++) {
        const char *name = survey_fault_names[i];
        const struct survey_fault *fault = survey_fault_find(name, &survey->header);
        if (fault != NULL)
            survey->is_chosen[fault - survey_faults] = (names >> i & 1) != 0;
        else if ((names >> i & 1) != 0 && options_has(options, "only"))
            return setup_refuse("--only: `%s` %s", name,
                                survey_fault_why_not(name, &survey->header));
    }

    for (int i = 0; i < SURVEY_FAULT_COUNT; i++) {
        if (!survey->is_chosen[i] || survey_shard_of(survey, &survey_faults[i]) != survey->shard)
            continue;

        struct err_info info;
        const enum err err = add_row(options, survey, &survey_faults[i], &info);
        if (err != ERR_NONE)
            return exit_code_report(err, &info);
    }

    return EXIT_HOLDS;
}

/* Takes the options that say how long faults last, and what fails a row. */
static void take_limits(const struct options *options, struct survey *survey) {
    const struct settings *given = &options->settings;
    survey->fault_us = options_us(
        options, "for", system_setup(&survey->header)->failover_us + DEFAULT_MARGIN_S * US_PER_S);
    survey->times = (struct trial_times){ .for_us = options_us(options, "for", 0),
                                          .failover_us = system_setup(given)->failover_us,
                                          .patience_us = given->programs.patience_us,
                                          .max_outage_us = given->max_outage_us };

    /* Whoever states a limit expects it to be enforced. */
    survey->strict = options_has(options, "strict") || settings_have(given, SETTING_MAX_OUTAGE) ||
                     settings_have(given, SETTING_MAX_LOST) ||
                     settings_have(given, SETTING_MAX_STALE) || survey_is_of_service(survey);

    /* The trial applies that limit.  The run would count the store's absence and the last step. */
    if (survey_is_of_service(survey))
        survey->header.max_outage_us = 0;
}

/* Takes the options that say which runs there are, and adds the rows.  Returns EXIT_HOLDS, or the
 * exit code of an error that it has printed. */
static int plan(const struct options *options, const struct command_line *line,
                struct survey *survey) {
    const struct shard_number shard = options_part(options, "shard", (struct shard_number){ 0, 0 });
    struct text command = text_in(survey->command, sizeof survey->command);
    report_job_describe_whole(line, &command);
    survey->shard = (int)shard.index;
    survey->shards = (int)shard.count;
    survey->repeats = (int)options_number(options, "repeat", 1);
    survey->day_us = sys_day_us();

    const int code = prepare(options, &survey->header);
    if (code != EXIT_HOLDS)
        return code;

    take_limits(options, survey);
    return choose_rows(options, survey);
}

static bool goes_with_merge(const char *option) {
    static const char *const names[] = { "merge", "format", "report", "force", "verbose", "quiet" };
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (text_equal(option, names[i]))
            return true;
    }

    return false;
}

/* Reads the rows from shards instead.  It returns as plan() does. */
static int merge(const struct options *options, struct survey *survey) {
    struct err_info info = { "" };
    if (options->operand_count > 0 || options->program != NULL)
        return setup_refuse(
            "survey: --merge reads the shards from stdin: cat FILE... | ringleader survey --merge");

    for (int i = 0; i < options->given_count; i++) {
        if (!goes_with_merge(options->given[i].name))
            return setup_refuse("survey: --merge runs nothing, so give --%s to the shards",
                                options->given[i].name);
    }

    return exit_code_report(survey_shard_merge(survey, &info), &info);
}

/* Plays or merges a survey, which begins as zeroes, and prints it.  Returns the exit code. */
static int run_survey(const struct options *options, struct survey *survey) {
    struct run_record *records[SURVEY_ROWS_MAX] = { NULL };
    struct report_job report;
    int code = report_job_open(&report, options_report(options));
    if (code == EXIT_HOLDS)
        code = options_has(options, "merge") ? merge(options, survey)
                                             : plan(options, &report.request.line, survey);
    if (code != EXIT_HOLDS)
        return code;

    /* The words of --format are in the order of enum survey_format. */
    struct survey_printer printer = {
        .out = stdout,
        .format = (enum survey_format)options_word_index(options, "format", SURVEY_TEXT),
        .verbose = options_has(options, "verbose"),
    };
    signals_install();
    survey_print_begin(&printer, survey);

    if (survey_is_merged(survey)) {
        for (int i = 0; i < survey->row_count; i++)
            survey_print_row(&printer, &survey->row[i]);
    } else {
        const struct survey_request request = read_request(options);
        code = survey_series_play(&request, survey, &printer, &report, records);
    }

    survey->signal = signals_pending();
    code = survey->signal != 0 ? EXIT_SIGNAL_BASE + survey->signal
                               : exit_code_worse(code, survey_verdict(survey));

    output_note(stdout);
    survey_print_end(&printer, survey);
    if (report_is_wanted(&report))
        survey_report(&report, survey, records, code);
    return report_job_close(&report, code);
}

static int survey_main(const struct options *options) {
    struct survey *survey = calloc(1, sizeof *survey);
    if (survey == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    const int code = run_survey(options, survey);
    free(survey);
    return code;
}

_Static_assert((int)SURVEY_FAULT_COUNT <= (int)OPTION_WORDS_MAX, "--only names each fault");

static const struct option_row survey_options[] = {
    { "for", "DUR",
      "how long each fault lasts (default: " TEXT_OF(
          DEFAULT_MARGIN_S) "s longer than --failover; for a service, until its lock has had time "
                            "to move)",
      TAKES_DURATION, .min = 1 },
    { "only", "FAULT", "measure only these faults, such as kill,partition,pause", TAKES_WORDS,
      .words = survey_fault_names },
    { "links", "N", "give link-cut at most N rows (default: one for each link that differs)",
      TAKES_NUMBER, .min = 1, .max = SURVEY_LINKS_MAX },
    { "repeat", "N", "run each fault N times, and print the median and the worst", TAKES_NUMBER,
      .min = 1, .max = SURVEY_REPEATS_MAX },
    CLUSTER_JOBS_OPTION,
    { "shard", "I/N", "run part I of N of the faults, such as 3/8", TAKES_PART, .min = 1,
      .max = SURVEY_SHARDS_MAX },
    { "merge", "", .help = "print one table from the JSON results of shards, read from stdin" },
    { "quiet", "", "show no progress", .letter = 'q' },
    { "verbose", "", "also tell what happened during and after each fault", .letter = 'v' },
    REPORT_OPTION,
    TRACE_OPTION,
    LOGS_OPTION,
    FORMAT_OPTION("text", "json", "junit"),
    FORCE_OPTION,
    { "strict", "", .help = "exit 1 if a fault loses writes or would otherwise fail `run`" },
    { 0 },
};

const struct subcommand cmd_survey = {
    .name = "survey",
    .operands = "[SYSTEM]",
    .summary = "measure what each fault costs a real system or your service",
    .options = { survey_options },
    .settings = SETTING_BIT(NODES) | SETTING_BIT(MAX_OUTAGE) | SETTING_BIT(VOTERS) |
                SETTING_BIT(OVERLAP) | SETTINGS_OF_SUBJECTS,
    .takes_program = true,
    .own_defaults = survey_defaults,
    .main = survey_main,
};
