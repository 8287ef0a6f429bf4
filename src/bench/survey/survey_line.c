/* Sums up the runs of one fault, and puts the worst into words. */
#include "bench/survey/survey_line.h"

#include <string.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_advice.h"
#include "bench/survey/survey_json.h"
#include "bench/survey/survey_words.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/percentile.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/verdict.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/work.h"

#define NOT_KNOWN INT64_C(-1)
#define ENDLESS (INT64_MAX / 2) /* added to a time that had not ended */

/* ---- median and worst ---- */

/* Returns a number by which the cells of a column can be sorted, the worst last; or NOT_KNOWN. */
static int64_t badness(const struct survey_row *run, int column) {
    const struct summary *summary = &run->summary;
    if (column == SURVEY_VERDICT)
        return run->violated ? 3 : run->is_in_doubt ? 2 : !survey_row_is_void(run);
    if (text_equal(survey_cell(run, column).data, "-"))
        return NOT_KNOWN;
    if (column == SURVEY_LAST_STEP)
        return run->trial.has_two_successors ? TIME_NEVER : run->trial.last_step.took_us;

    const int64_t value = summary_value(summary, (enum summary_number)column);
    if (value == SUMMARY_UNMEASURED) /* a failover that was not needed, or has not come */
        return summary_needed_no_failover(summary) ? 0 : ENDLESS + summary->failover_due_us;
    return column < SUMMARY_TIMES && summary->goes_on[column] ? ENDLESS + value : value;
}

/* Fills one column from the runs that know it, or else from `any`. */
static void sum_up_column(struct survey_line *self, const struct survey_row runs[], int count,
                          const struct survey_row *any, int column) {
    const struct survey_row *sorted[SURVEY_REPEATS_MAX] = { any };
    int known = 0;
    for (const struct survey_row *run = runs; run < runs + count; run++) {
        if (run->status != SURVEY_MEASURED || badness(run, column) == NOT_KNOWN)
            continue;

        int place = known++;
        for (; place > 0 && badness(sorted[place - 1], column) > badness(run, column); place--)
            sorted[place] = sorted[place - 1];
        sorted[place] = run;
    }

    const struct survey_row *worst = sorted[known > 0 ? known - 1 : 0];
    self->median[column] = survey_cell(sorted[percentile_index(known, PERCENTILE_MEDIAN)], column);
    self->worst[column] = survey_cell(worst, column);
    if (column < SUMMARY_NUMBERS)
        self->value[column] = summary_value(&worst->summary, (enum summary_number)column);
}

static bool is_worse(const struct survey_row *run, const struct survey_row *other) {
    static const int columns[] = { SURVEY_VERDICT, SUMMARY_LOST_WRITES, SUMMARY_SPLIT_BRAIN,
                                   SUMMARY_DOWNTIME, SUMMARY_FAILOVER };
    if (run->status != SURVEY_MEASURED || other->status != SURVEY_MEASURED)
        return run->status > other->status;

    for (size_t i = 0; i < COUNT_OF(columns); i++) {
        if (badness(run, columns[i]) != badness(other, columns[i]))
            return badness(run, columns[i]) > badness(other, columns[i]);
    }

    return false;
}

static void count_run(struct survey_line *self, const struct survey *survey,
                      const struct survey_row *run) {
    self->took_us += run->took_us;
    self->exit = exit_code_worse(self->exit, survey_row_exit(survey, run));
    if (run->status != SURVEY_MEASURED)
        return;

    self->runs++;
    self->failed_runs += run->violated;
    self->is_split_timeless |= run->summary.is_split_timeless;
    self->is_in_doubt |= run->is_in_doubt;
    self->is_busy |= run->summary.machine_busy;
    self->gave_up |= run->gave_up;
    self->is_unread |= system_setup(&survey->header)->has_clients && !run->read_back;
    self->has_stale_reads |= client_summary(&run->summary)->stale_reads > 0;
    self->proves_little |= survey_row_is_of_service(run) && advice_proves_little(&run->trial);
}

/* ---- words ---- */

static struct text words_in(char words[SURVEY_WORDS_BYTES]) {
    return text_in(words, SURVEY_WORDS_BYTES);
}

/* Adds how many of several runs have failed, and how many have no result. */
static void describe_runs(const struct survey_line *self, const struct survey *survey,
                          const struct survey_row runs[], int count, struct text *out) {
    if (self->failed_runs > 0 && self->runs > 1)
        text_addf(out, "%d of %d runs %s. ", self->failed_runs, self->runs,
                  survey->strict ? "failed" : "would fail with --strict");

    if (self->runs < count) {
        const char *why = "the survey stopped";
        for (int i = 0; i < count; i++)
            why = runs[i].status == SURVEY_FAILED ? runs[i].remark : why;
        text_addf(out, "%d of %d runs had no result: %s. ", count - self->runs, count, why);
    }

    if (self->runs > 1)
        text_add(out, "In the worst run: ");
}

static const char *reason_of(const struct survey_line *self, const struct survey_row *worst) {
    if (self->is_void)
        return self->proof;
    if (worst->is_in_doubt || (worst->violated && survey_row_is_of_service(worst)))
        return self->remark;
    if (self->exit == EXIT_VIOLATED && !worst->gave_up)
        return self->numbers;
    return worst->remark[0] != '\0' ? worst->remark : "not every run has a complete result";
}

static void describe_measured(struct survey_line *self, const struct survey_row *worst) {
    for (enum survey_phase phase = SURVEY_DURING; phase <= SURVEY_OVER; phase++) {
        struct text words = words_in(self->phase[phase - SURVEY_DURING]);
        survey_describe_phase(worst, phase, &words);
    }

    struct text numbers = words_in(self->numbers), measure = words_in(self->measure);
    summary_describe(&worst->summary, SUMMARY_ASCII | SUMMARY_WITH_LOST, &numbers);
    if (survey_row_is_of_service(worst))
        work_describe_measure(&worst->trial.work, &measure);
    text_copy(self->reason, sizeof self->reason, reason_of(self, worst));
}

const struct survey_row *survey_line_make(struct survey_line *out, const struct survey *survey,
                                          const struct survey_row runs[], int count) {
    REQUIRE(count >= 1 && count <= SURVEY_REPEATS_MAX);

    const struct survey_row *worst = runs;
    memset(out, 0, sizeof *out);
    for (const struct survey_row *run = runs; run < runs + count; run++) {
        worst = is_worse(run, worst) ? run : worst;
        count_run(out, survey, run);
    }

    for (int column = 0; column < SURVEY_COLUMNS; column++)
        sum_up_column(out, runs, count, worst, column);

    /* A fault that fails once in five runs has not passed. */
    out->is_void = survey_row_is_void(worst);
    if (!out->is_void)
        out->worst[SURVEY_VERDICT] = short_format("%s", verdict_word(out->exit));
    out->median[SURVEY_VERDICT] = out->worst[SURVEY_VERDICT];

    struct text proof = words_in(out->proof), remark = words_in(out->remark);
    survey_describe_remark(worst, &remark);
    if (worst->status != SURVEY_MEASURED) {
        text_copy(out->reason, sizeof out->reason, worst->remark);
        return worst;
    }

    describe_runs(out, survey, runs, count, &proof);
    survey_describe_proof(worst, &proof);
    describe_measured(out, worst);
    survey_json_of_line(out, survey, worst, runs, count);
    return worst;
}
