/* Plays one scenario with many seeds.  One run of the series is `told`: the first that fails, or
 * else the first that is inconclusive, or else the last. */
#include "cli/seed_series.h"

#include <inttypes.h>
#include <stdio.h>

#include "cli/narrator.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "cli/outcome_print.h"
#include "cli/run_report.h"
#include "cli/scenario_batch.h"
#include "cli/scenario_job.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/verdict.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "report/report_job.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/session/log_folder.h"
#include "runtime/session/series_limits.h"
#include "runtime/session/setup.h"

enum { SEEDS_LISTED_MAX = 10 };

/* The seeds that have had one kind of result. */
struct seed_list {
    int count;
    uint64_t seed[SEEDS_LISTED_MAX]; /* the first ones */
};

struct seed_series {
    const struct options *options;
    struct scenario_batch *batch;
    int job_index;
    struct scenario_job job; /* a copy, with the current seed */
    struct outcome_printer *report;
    struct run_report *files;
    struct number_range seeds;
    int passed, exit;
    struct seed_list failed, open;
    struct seed_list broken; /* by an error, on a real cluster */
    int errors_in_a_row;
    bool has_told;
    struct outcome told;
    struct scenario_job told_job; /* with its seed and its record */
};

static struct number_range seeds_of(const struct options *options) {
    return options_range(options, "seeds", (struct number_range){ 0, 0 });
}

int seed_series_check(const struct options *options) {
    const struct number_range seeds = seeds_of(options);
    if (options_has(options, "seeds") && settings_have(&options->settings, SETTING_SEED))
        return setup_refuse("%s: --seed and --seeds: give one of them", options->command);
    if (seeds.last - seeds.first >= SERIES_SEEDS_MAX)
        return setup_refuse("%s: --seeds: `%.60s`; at most %d seeds", options->command,
                            options_text(options, "seeds"), SERIES_SEEDS_MAX);

    return EXIT_HOLDS;
}

int seed_series_length(const struct options *options) {
    const struct number_range seeds = seeds_of(options);
    return (int)(seeds.last - seeds.first) + 1;
}

/* ---- the sum ---- */

static void list_add(struct seed_list *self, uint64_t seed) {
    if (self->count < SEEDS_LISTED_MAX)
        self->seed[self->count] = seed;
    self->count++;
}

/* Writes ", 3 failed (4, 9, 17)", or nothing for an empty list. */
static void list_describe(const struct seed_list *self, const char *result, struct text *out) {
    if (self->count == 0)
        return;

    text_addf(out, ", %d %s (", self->count, result);
    for (int i = 0; i < self->count && i < SEEDS_LISTED_MAX; i++)
        text_addf(out, "%s%" PRIu64, i > 0 ? ", " : "", self->seed[i]);
    text_add(out, self->count > SEEDS_LISTED_MAX ? ", ...)" : ")");
}

/* Writes "of the seeds 1..20, 17 passed, 3 failed (4, 9, 17)". */
static void describe_sum(const struct seed_series *self, struct text *out) {
    const int left = seed_series_length(self->options) - self->passed - self->failed.count -
                     self->open.count - self->broken.count;

    text_addf(out, "of the seeds %" PRIu64 "..%" PRIu64 ", %d passed", self->seeds.first,
              self->seeds.last, self->passed);
    list_describe(&self->failed, "failed", out);
    list_describe(&self->open, "stayed inconclusive", out);
    list_describe(&self->broken, "ended with an error", out);
    if (left > 0)
        text_addf(out, "; stopped with %d still to play", left);
}

/* ---- one seed ---- */

/* Does a run with this exit code say more than the one that is told so far? */
static bool is_to_be_told(const struct seed_series *self, int exit) {
    if (exit == EXIT_VIOLATED)
        return self->failed.count == 0;
    if (exit == EXIT_HOLDS || exit == EXIT_INCONCLUSIVE)
        return self->failed.count == 0 && self->open.count == 0;

    return !self->has_told; /* it was broken off */
}

/* Counts a run, and keeps it if it is the one to be told. */
static void count_run(struct seed_series *self, const struct scenario_job *job,
                      const struct outcome *outcome) {
    const int exit = outcome->verdict.exit;
    const bool is_told = is_to_be_told(self, exit);
    report_job_discard(&self->files->job, is_told ? self->told_job.record : job->record);

    if (is_told) {
        self->has_told = true;
        self->told = *outcome;
        self->told_job = *job;
    }

    self->exit = exit_code_worse(self->exit, exit);
    if (exit == EXIT_HOLDS)
        self->passed++;
    else if (exit == EXIT_VIOLATED)
        list_add(&self->failed, job->header.seed);
    else if (exit == EXIT_INCONCLUSIVE)
        list_add(&self->open, job->header.seed);
}

/* Prints a run under a name that has its seed.  JSON has a key for that. */
static void report_run(struct seed_series *self, struct outcome *outcome) {
    const char *name = outcome->name;
    struct text seeded = text_local(NAME_BYTES + 32);
    text_addf(&seeded, "%s, seed %" PRIu64, name, outcome->header.seed);
    if (self->report->format != REPORT_JSON)
        outcome->name = seeded.data;

    outcome_print(self->report, outcome);
    outcome->name = name;
}

/* Is every run printed, and not only the one that is told? */
static bool shows_each_run(const struct seed_series *self) {
    return self->report->format != REPORT_TEXT || self->report->is_verbose;
}

/* Prints what is to be said of a run as soon as it has ended, before it is counted. */
static void show_run(struct seed_series *self, struct outcome *outcome) {
    const int exit = outcome->verdict.exit;
    if (shows_each_run(self) || (exit == EXIT_VIOLATED && self->failed.count == 0)) {
        report_run(self, outcome);
    } else if (outcome->header.engine != ENGINE_SIM && !options_has(self->options, "quiet")) {
        /* A run in real time takes long enough to need a sign of life. */
        print_verdict_line(self->report->out.out, outcome_word(outcome),
                           text_temp("%s, seed %" PRIu64, outcome->name, outcome->header.seed),
                           outcome_reason(outcome).data);
        fflush(self->report->out.out);
    }
}

/* Plays the job here, in place of the trace and the logs of the last run.  Returns EXIT_HOLDS, or
 * the exit code of the signal or the printed error that has kept it from that. */
static int play_in_turn(struct seed_series *self, struct outcome *outcome) {
    struct scenario_job *job = &self->job;
    if (signals_pending() != 0)
        return EXIT_SIGNAL_BASE + signals_pending();

    struct err_info info = { "" };
    const enum err err = log_folder_renew(&job->header, &info);
    if (err != ERR_NONE)
        return exit_code_report(err, &info);

    struct narrator silent = { .out = self->report->out.out, .level = NARRATE_SILENT };
    job->record = report_job_record(&self->files->job, &job->header);
    scenario_job_play(self->options, job, &silent, outcome);
    return EXIT_HOLDS;
}

/* Notes whether an error has ended the run.  Returns false if that ends the series. */
static bool count_error(struct seed_series *self, const struct outcome *outcome) {
    const int exit = outcome->verdict.exit;
    if (exit != EXIT_USAGE && exit != EXIT_ENVIRONMENT) {
        self->errors_in_a_row = 0;
        return true;
    }

    if (!outcome->header.subject->runs_in_real_time)
        return false;

    list_add(&self->broken, outcome->header.seed);
    return ++self->errors_in_a_row < SERIES_ERRORS_MAX;
}

/* Plays the job with one seed.  Returns false if the series cannot go on. */
static bool play_seed(struct seed_series *self, uint64_t seed) {
    struct outcome outcome = { .name = NULL };
    struct scenario_job *job = &self->job;
    job->header.seed = seed;

    /* The trace and the logs of a run that has failed are kept. */
    if (self->failed.count > 0) {
        job->trace[0] = '\0';
        log_folder_forget(&job->header);
    }

    if (self->batch->player == NULL) {
        const int code = play_in_turn(self, &outcome);
        self->exit = exit_code_worse(self->exit, code);
        if (code != EXIT_HOLDS)
            return false;
    } else if (!self->batch->player->take(self->batch, self->job_index, job, &outcome)) {
        self->exit = exit_code_worse(self->exit, EXIT_SIGNAL_BASE + signals_pending());
        return true; /* a later seed may have ended before the signal */
    }

    show_run(self, &outcome);
    count_run(self, job, &outcome);
    return count_error(self, &outcome);
}

/* ---- the series ---- */

/* Prints the end of the text: a run that was inconclusive, if it is the one to be told, and the
 * sum. */
static void show_sum(struct seed_series *self, const char *name, const char *sum) {
    if (self->failed.count == 0 && self->open.count > 0 && !shows_each_run(self))
        report_run(self, &self->told);

    FILE *out = self->report->out.out;
    print_verdict_line(out, verdict_word(self->exit), name, sum);
    if (self->exit == EXIT_HOLDS && self->has_told && self->told.caveat != NULL)
        print(out, VERDICT_INDENT "%s\n", self->told.caveat);
}

int seed_series_play(struct scenario_batch *batch, int job_index, struct outcome_printer *report,
                     struct run_report *files) {
    const int passed = report->passed, failed = report->failed;
    struct seed_series self = {
        .options = batch->options,
        .batch = batch,
        .job_index = job_index,
        .job = batch->jobs[job_index],
        .report = report,
        .files = files,
        .seeds = seeds_of(batch->options),
    };

    for (uint64_t seed = self.seeds.first; seed <= self.seeds.last; seed++) {
        if (ferror(stdout) || !play_seed(&self, seed))
            break;
    }

    struct text sum = text_local(OUTCOME_LINE_BYTES + 200);
    describe_sum(&self, &sum);
    if (report->format == REPORT_TEXT) {
        show_sum(&self, self.job.header.scenario, sum.data);
        /* The last line of the text counts scenarios, not seeds. */
        report->passed = passed + (self.exit == EXIT_HOLDS);
        report->failed = failed + (self.exit != EXIT_HOLDS);
    }

    /* A series that was broken off has not passed, although the run that is told has. */
    self.told.series = sum.data;
    if (self.told.verdict.exit == EXIT_HOLDS)
        self.told.verdict.exit = self.exit;
    if (self.has_told)
        run_report_add(files, &self.told_job, &self.told);

    return self.exit;
}
