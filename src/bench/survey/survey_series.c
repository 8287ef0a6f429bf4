/* The parent's side of a survey: it queues the runs, collects them, and makes the lines.
 *
 * The first cluster that starts shows how many links differ, and the further rows of `link-cut` are
 * put in then.  No row is printed before that, so the printed ones never move. */
#include "bench/survey/survey_series.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "bench/pool/cluster_pool.h"
#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_print.h"
#include "bench/survey/survey_run.h"
#include "bench/survey/survey_script.h"
#include "bench/survey/survey_trial.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"
#include "systems/subject/trace/setup.h"

enum { FAILED_STARTS_MAX = 3 }; /* if no cluster has started by then, none is going to */

/* The runs of one row. */
struct row_runs {
    struct survey_row *run; /* owned; as many as --repeat says */
    struct run_record *record[SURVEY_REPEATS_MAX];
    int open; /* those that are in the pool */
};

struct survey_series {
    const struct survey_request *request;
    struct survey *survey;
    struct survey_printer *printer;
    struct report_job *report;
    struct run_record **records;

    struct cluster_pool *pool;
    struct survey_board *board;
    struct row_runs runs[SURVEY_ROWS_MAX]; /* see runs_of() */
    bool has_all_rows;                     /* a cluster has started */
    int failed_starts;
    int printed; /* rows */
    bool gives_up;
    char errors[SURVEY_WORDS_BYTES]; /* the last that were passed on */
    enum err err;
    struct err_info info;
};

static struct row_runs *runs_of(struct survey_series *self, const struct survey_row *row) {
    return &self->runs[row->link_index > 0 ? SURVEY_FAULT_COUNT + row->link_index - 1
                                           : row->fault - survey_faults];
}

/* ---- queueing ---- */

/* The long rows of a system start first.  Those of a service keep the order of the table, in which
 * the ones that show the lease come before the ones that need it. */
static int priority_of(const struct survey *survey, const struct survey_row *row,
                       int64_t expected_us) {
    const int64_t switchover_us =
        row->moves_leader ? system_setup(&survey->header)->failover_us : 0;
    return (int)time_min(time_plus(expected_us, switchover_us) / US_PER_S, INT32_MAX);
}

static void queue_run(struct survey_series *self, const struct survey_row *row, int number,
                      bool only_learns) {
    struct survey_run run = { self->request, self->survey, self->board,
                              number,        only_learns,  .row = *row };
    survey_run_header(self->request, self->survey, row, number, &run.header);

    struct cluster_job job = { .expected_us = survey_script_expected_us(self->survey, row),
                               .data = &run,
                               .data_bytes = sizeof run,
                               .keeps_events = report_is_wanted(self->report),
                               .play = survey_run_play,
                               .has_failed = survey_run_has_failed };
    job.priority = priority_of(self->survey, row, job.expected_us);
    text_copy(job.name, sizeof job.name, run.header.scenario);
    if (self->err == ERR_NONE)
        self->err = cluster_pool_add(self->pool, &job, &self->info);
}

static void queue_row(struct survey_series *self, const struct survey_row *row) {
    struct row_runs *runs = runs_of(self, row);
    runs->run = calloc((size_t)self->survey->repeats, sizeof *runs->run);
    if (runs->run == NULL) {
        self->err = err_describe(&self->info, ERR_NO_MEMORY, "out of memory");
        return;
    }

    for (; runs->open < self->survey->repeats; runs->open++) {
        runs->run[runs->open] = *row;
        queue_run(self, row, runs->open, false);
    }
}

/* If the row that shows the lease is in another shard, this one has to see it for itself. */
static void queue_lesson(struct survey_series *self) {
    struct survey *survey = self->survey;
    bool is_needed = false;
    for (int i = 0; i < survey->row_count && !trial_shows_lease(survey->row[i].fault); i++)
        is_needed |= trial_goes_by_lease(survey->row[i].fault);
    if (!is_needed || survey->times.for_us > 0)
        return;

    for (int i = 0; i < SURVEY_FAULT_COUNT; i++) {
        const struct survey_fault *fault = &survey_faults[i];
        if (survey->is_chosen[i] && trial_shows_lease(fault) &&
            survey_find_row(survey, fault, 0) == NULL) {
            queue_run(self, survey_add_row(survey, fault), 0, true);
            survey->row_count--;
            return;
        }
    }
}

static void queue_further_links(struct survey_series *self) {
    struct survey *survey = self->survey;
    if (self->has_all_rows || !self->board->has_started)
        return;

    self->has_all_rows = true;
    struct survey_row *first =
        survey_find_row(survey, survey_fault_find("link-cut", &survey->header), 0);
    if (first == NULL)
        return;

    const int links = self->board->link_count, possible = links + self->board->can_move;
    const int wanted = self->request->links_max;
    const int rows = wanted < possible ? wanted : possible;
    survey_add_links(survey, first, rows);
    for (int i = 1; i < rows; i++) {
        first[i].moves_leader = i == links;
        queue_row(self, &first[i]);
    }
}

/* ---- collecting ---- */

static struct run_record *record_of(struct survey_series *self, const struct survey_run *run) {
    struct event event;
    struct run_record *record = report_job_record(self->report, &run->header);
    while (record != NULL && cluster_pool_event(self->pool, &event))
        run_record_event(record, &event);

    run_record_end(record, run->row.took_us);
    return record;
}

/* Many runs may have the same to say, and it is said once. */
static void pass_errors_on(struct survey_series *self, const char *errors) {
    if (errors[0] == '\0' || text_equal(errors, self->errors))
        return;

    print_lines(stderr, errors);
    text_copy(self->errors, sizeof self->errors, errors);
}

static void collect(struct survey_series *self, const struct job_result *result) {
    struct survey_run *run = result->data;
    struct survey_row *row = &run->row;
    pass_errors_on(self, result->errors);
    if (result->end != JOB_PLAYED && result->err != ERR_NONE) {
        pass_errors_on(self, text_temp("ringleader: a run has no result: %s\n", result->info.text));
        row->error_exit = (int)err_exit_code(result->err);
    }

    if (result->end == JOB_LOST) {
        survey_row_fail(row, result->info.text);
        self->board->may_show_lease[row->fault - survey_faults] = false;
    }

    self->failed_starts += result->end == JOB_PLAYED && !run->has_started && signals_pending() == 0;
    self->gives_up |=
        run->cannot_write || (self->failed_starts >= FAILED_STARTS_MAX && !self->has_all_rows);
    if (run->only_learns)
        return;

    struct row_runs *runs = runs_of(self, row);
    runs->open--;
    runs->run[run->number] = *row;
    if (result->end == JOB_PLAYED)
        runs->record[run->number] = record_of(self, run);
}

/* ---- printing ---- */

/* Makes the command that repeats a row of a service.  Alone, that row would not know the lease
 * which others have shown, so it is told how long its fault lasts. */
static void describe_again(const struct survey_series *self, struct survey_row *row,
                           const struct survey_row *worst) {
    struct text command = text_in(row->line.again, sizeof row->line.again);
    const int64_t planned_us = worst->trial.planned_us;
    const bool needs_length = trial_goes_by_lease(row->fault) && self->survey->times.for_us == 0 &&
                              planned_us != TRIAL_GUESS_US;
    report_job_describe_part(
        &self->report->request.line, row->fault->name,
        needs_length ? text_temp(" --for %s", short_duration(planned_us).data) : "", &command);
    if (command.cut)
        row->line.again[0] = '\0';
}

/* A cluster that does not start is the user's mistake, unless another one has started. */
static void judge_failed_starts(const struct survey_series *self, struct survey_row runs[],
                                int count) {
    for (struct survey_row *run = runs; run < runs + count; run++) {
        if (run->error_exit == EXIT_USAGE && self->has_all_rows)
            run->error_exit = EXIT_INCONCLUSIVE;
    }
}

static void print_next_row(struct survey_series *self) {
    struct survey_row *row = &self->survey->row[self->printed];
    struct row_runs *runs = runs_of(self, row);
    struct survey_row *all = runs->run != NULL ? runs->run : row;
    const int count = runs->run != NULL ? self->survey->repeats : 1;
    judge_failed_starts(self, all, count);

    const struct survey_row *worst = survey_line_make(&row->line, self->survey, all, count);
    row->status = worst->status;
    row->summary = worst->summary;
    if (survey_row_is_of_service(row) && row->status == SURVEY_MEASURED)
        describe_again(self, row, worst);

    self->records[self->printed++] = runs->record[worst - all];
    for (int i = 0; i < count; i++) {
        if (i != worst - all)
            report_job_discard(self->report, runs->record[i]);
    }

    survey_print_row(self->printer, row);
    free(runs->run);
    runs->run = NULL;
}

/* ---- all of it ---- */

static void play(struct survey_series *self) {
    struct survey *survey = self->survey;
    queue_lesson(self);
    for (int i = 0; i < survey->row_count; i++)
        queue_row(self, &survey->row[i]);

    /* Flushing shows each row at once, and fails if the reader of our output has gone. */
    while (cluster_pool_count(self->pool) > 0 && self->err == ERR_NONE && !self->gives_up &&
           fflush(stdout) == 0) {
        struct job_result result;
        const bool has_ended = cluster_pool_next(self->pool, &result);
        queue_further_links(self);
        if (!has_ended)
            continue;

        collect(self, &result);
        survey_board_exchange(self->board, &survey->times);
        while (self->has_all_rows && self->printed < survey->row_count &&
               runs_of(self, &survey->row[self->printed])->open == 0)
            print_next_row(self);
    }
}

int survey_series_play(const struct survey_request *request, struct survey *survey,
                       struct survey_printer *printer, struct report_job *report,
                       struct run_record *records[SURVEY_ROWS_MAX]) {
    struct survey_series self = { request, survey, printer, report, .records = records };
    self.board = sys_shared_memory(sizeof *self.board);
    self.err = self.board != NULL ? cluster_pool_open(&request->pool, &self.pool, &self.info)
                                  : ERR_NO_MEMORY;
    if (self.err == ERR_NONE)
        play(&self);

    cluster_pool_close(self.pool);
    while (self.printed < survey->row_count)
        print_next_row(&self);

    if (self.board != NULL)
        (void)munmap(self.board, sizeof *self.board);
    return exit_code_report(self.err, &self.info);
}
