/* The `survey` command: injects each fault once into a real system or a service, and measures the
 * impact. */
#include <limits.h>
#include <string.h>

#include "harness/survey/survey.h"
#include "harness/survey/survey_faults.h"
#include "campaign/reporter.h"
#include "cli/campaign_options.h"
#include "cli/full/commands.h"
#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/system_setup.h"

static_assert((int)SURVEY_FAULTS_MAX <= (int)OPTION_CHOICES_MAX, "--only names each fault");

static const struct option_row survey_options[] = {
    { "fault-time", "DUR", "minimum duration of each fault, and of a service's long baselines",
      TAKES_DURATION, .min = 1, .is_setting = true, .listing = TOPIC(SURVEY) },
    { "only", "FAULT", "only these rows, such as kill,pause (ringleader list faults)",
      TAKES_CHOICES, .choice_at = survey_fault_name_at, .list_name = "faults" },
    { "expected", "FILE", .help = "accept the failures and apply the limits that FILE lists" },
    { "update", "", "write the measured results to the file of --expected",
      .requires_one_of = WORD_LIST("expected") },
    { "dry-run", "", "show the rows and the longest time, and run nothing", .needs = NEEDS(TEXT) },
    REPEAT_OPTION,
    CLUSTER_JOBS_OPTION,
    SHARD_OPTION,
    RESULTS_FORMAT_OPTION,
    REPORT_OPTION,
    { "trace", "FILE", .help = "write each row's events to FILE (% = row name)" },
    KEEP_RUNS_OPTION,
    FORCE_OPTION,
    { "quiet", "", "do not show progress", .letter = 'q' },
    { "verbose", "", "show each row's details and the evidence for each phase", .letter = 'v',
      .needs = NEEDS(TEXT) },
    {},
};

/* This function and the following ones return EXIT_PASS, or print an error and return its exit
 * code. */

static int make_header(const struct options *options, struct trace_header *out) {
    if (!systems_match(&options->settings.programs))
        return diagnostics_usage_error(
            "survey: expected a real system (ringleader list systems), an adapter with a line "
            "`# system: NAME`, a server with --works PATTERN or --state COMMAND (ringleader help "
            "embedded), or a service with --store (ringleader help locks); for a node program, use "
            "`ringleader test`");

    struct diagnostics diagnostics;
    (void)run_header_build(&options->settings, NULL, NULL, out, &diagnostics);
    return diagnostics_print(&diagnostics);
}

static int choose_faults(const struct options *options, struct survey_request *request) {
    const struct trace_header *header = &request->spec.header;
    const uint64_t names = options_choice_bits(options, "only", UINT64_MAX);
    bool is_chosen[SURVEY_FAULTS_MAX] = { false };

    for (int i = 0; survey_fault_name_at(i) != NULL; i++) {
        const char *name = survey_fault_name_at(i);
        const struct fault_template *fault = survey_fault_find(name, header);
        if (fault != NULL)
            is_chosen[survey_fault_index(fault)] = (names >> i & 1) != 0;
        else if ((names >> i & 1) != 0 && request->requires_all_faults)
            return diagnostics_usage_error("--only: `%s` %s", name,
                                           survey_fault_unsupported_reason(name, header));
    }

    for (int i = 0; i < SURVEY_FAULTS_MAX; i++) {
        if (is_chosen[i])
            request->faults[request->fault_count++] = survey_fault_at(i);
    }

    return EXIT_PASS;
}

static int check_traces(const struct survey_request *request) {
    if (strchr(request->output.trace_path, '%') == NULL)
        return diagnostics_usage_error(
            "--trace: FILE must contain %%, which becomes the fault's name");

    struct err_info info;
    enum err err = ERR_NONE;
    char path[PATH_MAX];
    for (int i = 0; err == ERR_NONE && i < request->fault_count; i++)
        err = reporter_trace_path(&request->output, request->faults[i]->name, path, &info);

    return diagnostics_report(err, &info);
}

static int survey_main(const struct options *options) {
    const struct settings *settings = &options->settings;
    struct survey_request request = {
        .spec = { .overwrite = options_overwrite_policy(options), .collects_details = true },
        .requires_all_faults = options_has(options, "only"),
        .is_dry_run = options_has(options, "dry-run"),
        .fault_us = options_duration_us(options, "fault-time", 0),
        .virtualizes_clocks = system_setup(settings)->movable_clocks,
        .expected_path = options_text(options, "expected"),
        .updates_expected = options_has(options, "update"),
        .limits = options_limits(options),
        .output = options_reporter(options),
    };

    int code = make_header(options, &request.spec.header);
    if (code == EXIT_PASS)
        code = choose_faults(options, &request);
    if (code == EXIT_PASS)
        code =
            options_check_needs(options, options_unmet_needs(options, request.spec.header.subject));
    if (code == EXIT_PASS && request.output.trace_path != NULL)
        code = check_traces(&request);

    return code == EXIT_PASS ? survey_execute(&request) : code;
}

const struct subcommand cmd_survey = {
    .name = "survey",
    .operands = "",
    .summary = "measure the impact of each fault on a real system or your service",
    .options = { survey_options },
    .settings = SETTING_BIT(NODES) | SETTING_BIT(MAX_DOWNTIME) | SETTING_BIT(VOTERS) |
                SETTING_BIT(OVERLAP) | SETTING_BIT(RECOVER) | SETTING_BIT(NAMES) |
                SETTING_BIT(LEASE) | (SETTINGS_CUSTOM_MASK & ~SETTING_BIT(PUBLISH)),
    .takes_program = true,
    .has_verdict = true,
    .main = survey_main,
};
