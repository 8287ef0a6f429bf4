/* A line is parsed like the user's own.  Then it gets those of the user's settings and messages
 * that its command takes. */
#include "cli/full/searches.h"

#include <stdio.h>
#include <string.h>

#include "bench/check/check.h"
#include "bench/check/check_print.h"
#include "bench/explore/search.h"
#include "bench/sweep/sweep.h"
#include "cli/full/check_request.h"
#include "cli/full/commands.h"
#include "cli/full/sweep_request.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "cli/parse.h"
#include "cli/scenario_job.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/judge/unjudged.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/tell/story_words.h"
#include "core/trace/property.h"
#include "report/told_story.h"
#include "runtime/io/print.h"
#include "runtime/io/writer.h"
#include "runtime/session/setup.h"

/* A parsed line, with the words that it points into. */
struct search_line {
    struct options options;
    char words[400], *argv[40];
};

/* Parses our own words.  "-" stands in for an operand, since the caller has loaded that. */
static void parse_words(const char *words, bool has_operand, struct search_line *out) {
    struct err_info info;
    int count = 0;

    char *rest = text_format(out->words, sizeof out->words, "ringleader %s%s", words,
                             has_operand ? " -" : "");
    while (rest != NULL) {
        ENSURE(count + 1 < (int)COUNT_OF(out->argv));
        out->argv[count++] = strsep(&rest, " ");
    }

    out->argv[count] = NULL;
    ENSURE(options_parse(&out->options, count, out->argv, &info) == ERR_NONE);
}

/* Clears *out, puts the line for a shell into out->command, and parses it into *parsed.
 * `operand` is the scenario to name in it, or NULL. */
static void begin_line(const struct search_context *context, const char *words, const char *operand,
                       struct search_line *parsed, struct search_verdict *out) {
    struct options *options = &parsed->options;
    const struct options *user = context->user;
    parse_words(words, operand != NULL, parsed);

    const struct subcommand *command = subcommand_find(options->command);
    struct settings settings = user->settings;
    settings.given &= command->settings | SETTING_BIT(PROGRAM);
    settings_override(&options->settings, &settings);

    /* A -j in `words` wins over the user's. */
    const uint64_t jobs = options_number(options, "jobs", (uint64_t)options_jobs(user, JOBS_MAX));
    options_set(options, (struct option_value){ "jobs", .number = jobs });
    if (context->trace != NULL && command != &cmd_sweep)
        options_set(options, (struct option_value){ "trace", .text = context->trace });
    if (options_has(user, "force"))
        options_set(options, (struct option_value){ "force", .text = "" });

    *out = (struct search_verdict){ .broken = PROPERTY_COUNT };
    struct text line = text_in(out->command, sizeof out->command);
    text_addf(&line, "ringleader %s", words);
    settings_print_options(&settings, &line);

    /* A scenario says itself what its nodes are told. */
    for (int i = 0; command != &cmd_run && i < user->repeated_count; i++) {
        options->repeated[options->repeated_count++] = user->repeated[i];
        text_add(&line, " --tell ");
        text_add_shell_word(&line, user->repeated[i]);
    }

    if (operand != NULL) {
        text_add_char(&line, ' ');
        text_add_shell_path(&line, operand);
    }

    /* This ends the line with " -- PROGRAM". */
    settings_print_program(&user->settings, &line);
}

/* ---- run ---- */

static void tell_outcome(FILE *story, const struct outcome *outcome) {
    if (outcome->hint[0] != '\0')
        print(story, "  %s\n", outcome->hint);

    for (int i = 0;; i++) {
        struct text line = text_local(STORY_SENTENCE_BYTES);
        if (!told_story_line(&outcome->story, i, &line))
            return;
        print(story, "  %s\n", line.data);
    }
}

/* Lets a run pass that has missed only what a correct election need not give.  Of another, it makes
 * the first failure that is no such demand the one that was seen. */
static void waive_demands(const struct outcome *outcome, struct search_verdict *out) {
    out->holds = text_equal(outcome->reason, ONLY_DEMANDS_FAILED);
    out->fails = !out->holds;

    int first = 0;
    while (first < outcome_failures_kept(outcome) &&
           strstr(outcome->failure[first].text, EXTRA_DEMAND) != NULL)
        first++;
    if (first < outcome_failures_kept(outcome))
        text_copy(out->seen, sizeof out->seen, outcome->failure[first].text);
}

static int search_scenario(const struct search_context *context, const char *words,
                           const struct scenario *scenario, const char *source,
                           struct search_verdict *out) {
    struct search_line line;
    begin_line(context, words, source, &line, out);

    struct scenario_job job = { .source = source, .scenario = scenario };
    struct diagnostics wrong;
    const int refusal = scenario_job_prepare(&line.options, &job, &wrong);
    if (refusal != EXIT_HOLDS)
        return refusal;

    struct outcome outcome;
    struct narrator silent = { .out = stderr, .level = NARRATE_SILENT };
    scenario_job_play(&line.options, &job, &silent, &outcome);
    const int code = outcome.verdict.exit;
    if (code == EXIT_USAGE || code == EXIT_ENVIRONMENT)
        return code;

    /* A program that misbehaves explains whatever else has failed. */
    if (outcome.misbehaviour[0] != '\0')
        out->broken = PROPERTY_N1;
    text_copy(out->seen, sizeof out->seen,
              out->broken == PROPERTY_N1 ? outcome.misbehaviour : outcome.failure[0].text);

    out->holds = code == EXIT_HOLDS;
    out->fails = code == EXIT_VIOLATED;
    if (out->fails && out->broken != PROPERTY_N1)
        waive_demands(&outcome, out);

    out->t_us = outcome.failed_us;
    out->unjudged = outcome.unjudged;
    out->unexpected = !outcome.violated_first;
    out->is_late = out->broken != PROPERTY_N1 && (out->unexpected || outcome.is_late);
    out->is_unplayable = outcome.is_unplayable && out->broken != PROPERTY_N1;

    if (out->fails && context->story != NULL)
        tell_outcome(context->story, &outcome);
    return EXIT_HOLDS;
}

/* ---- check ---- */

static void take_check(const struct check *check, struct search_verdict *out) {
    out->unjudged = check->unjudged;
    out->complete = check->stats.limit == LIMIT_NONE;
    out->has_clock = check->program.method.timed;
    out->has_steps = check->broken != PROPERTY_COUNT && !check->program.forgets;
    out->states = check->stats.states;
    out->random_runs = check->program.runs;
    out->broken = check->broken;
    out->t_us = check->violated_us;
    out->fails = check->fails;
    out->holds = !check->fails && check->program.doubt == UNJUDGED_NOT;
    text_copy(out->seen, sizeof out->seen, check->detail);
}

static int search_states(const struct search_context *context, const char *words,
                         struct search_verdict *out) {
    struct search_line line;
    begin_line(context, words, NULL, &line, out);

    struct check check = { .searched = false };
    struct check_request request;
    struct err_info info = { "" };

    enum err err = check_request_read(&request, &line.options, &info);
    request.steps_only = true;
    if (err == ERR_NONE)
        err = check_run(&check, &request, context->story, &info);

    if (err == ERR_USAGE || err == ERR_BUDGET) {
        text_copy(out->seen, sizeof out->seen, info.text);
        return EXIT_HOLDS;
    }

    if (check.searched)
        take_check(&check, out);

    /* A gap in `memory` has no steps, but its report shows the two answers. */
    if (check.searched && check.program.forgets && context->story != NULL)
        check_print(&check, &(struct writer){ .out = context->story });
    return exit_code_report(err, &info);
}

/* ---- sweep ---- */

static int search_seeds(const struct search_context *context, const char *words,
                        const struct sweep_options *how, struct sweep_totals *sum,
                        struct search_verdict *out) {
    struct search_line line;
    begin_line(context, words, NULL, &line, out);

    const struct options *options = &line.options;
    struct sweep_options all = *how;
    struct err_info info = { "" };
    all.jobs = sweep_request_options(options).jobs;
    all.overwrite = sweep_request_options(options).overwrite;

    memset(sum, 0, sizeof *sum);
    sweep_request_read(&sum->request, options);
    const enum err err = sweep_run(sum, &all, &info);
    out->fails = sum->described > 0;
    out->holds = sum->counts.failed == 0;
    out->unjudged = sum->counts.unjudged;

    if (out->fails) {
        out->broken = property_by_name(sum->failures->property);
        out->t_us = (int64_t)sum->failures->t_us;
        text_copy(out->seen, sizeof out->seen, sum->failures->detail);
        text_copy(out->command, sizeof out->command, sum->failures->replay);
    }

    return exit_code_report(err, &info);
}

const struct searcher command_searcher = {
    .scenario = search_scenario,
    .states = search_states,
    .seeds = search_seeds,
};
