/* Feeds the pool of clusters with runs, until the seeds or the time are used up.
 *
 * A run plays the schedule of a new seed, or is a rerun that a finding has asked for.  Only one
 * seed waits in the pool at a time, so that each is drawn with all that is known by then. */
#include "bench/sweep/cluster_sweep.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/faults/schedule.h"
#include "bench/faults/schedule_draw.h"
#include "bench/pool/cluster_pool.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/cluster_sum_print.h"
#include "bench/sweep/finding_evidence.h"
#include "bench/sweep/findings.h"
#include "bench/sweep/harm.h"
#include "bench/sweep/schedule_run.h"
#include "bench/sweep/sweep.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/tell/words.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/setup.h"

enum {
    JOBS_AT_ONCE = CLUSTER_JOBS_MAX + 1,
    FAILED_STARTS_MAX = 3, /* if no cluster has started by then, none will */
};

/* What is closer to a result starts first. */
enum priority { PRIORITY_SEED, PRIORITY_SHRINK, PRIORITY_REPEAT };

/* A job in the pool, whose id is its index. */
struct sweep_job {
    enum { JOB_UNUSED, JOB_OF_SEED, JOB_OF_FINDING } use;
    struct finding_run rerun;
};

/* Large, and mostly never touched. */
struct cluster_sweep {
    const struct cluster_sweep_request *request;
    const struct trace_header *header;
    struct report_job *report;
    struct fault_menu menu;
    struct scenario scratch; /* for making the menu */
    int64_t began_us;

    struct cluster_pool *pool;
    struct sweep_job job[JOBS_AT_ONCE];
    uint64_t seeds_begun, reruns_begun;
    bool is_seeds_turn;
    bool has_started;  /* some cluster */
    bool is_exhausted; /* further seeds would show nothing new */
    bool is_ending;    /* the runs that were left have been interrupted */
    enum err err;      /* that ends the sweep */
    struct err_info info;

    struct findings findings;
    struct evidence evidence[FINDINGS_MAX];     /* of each finding, */
    struct cluster_failure *told[FINDINGS_MAX]; /* and its place in the sum, or NULL */
    struct cluster_sum sum;
    struct run_record *records[FINDINGS_MAX]; /* of each failure in the sum */
};

static int64_t elapsed_us(const struct cluster_sweep *self) {
    return clock_now_us() - self->began_us;
}

static void note_error(struct cluster_sweep *self, enum err err, const char *text) {
    if (self->err != ERR_NONE || err == ERR_NONE)
        return;

    self->err = err;
    text_copy(self->info.text, sizeof self->info.text, text);
}

/* ---- setting up ---- */

/* Leaves on the menu what the subject and the machine can do. */
static void make_menu(struct cluster_sweep *self) {
    self->menu = fault_menu_of(self->header);
    for (int form = 0; form < FAULT_FORM_COUNT; form++) {
        uint16_t *targets = &self->menu.targets[form];
        if (*targets == 0)
            continue;

        const struct aimed_fault fault = { .form = &fault_forms[form],
                                           .target = (enum fault_target)__builtin_ctz(*targets),
                                           .link = { 0, 1 } };
        struct schedule_run run;
        schedule_run_init(&run, &self->request->files, self->header,
                          &(struct schedule){ 1, { fault } });
        if (!schedule_run_is_possible(&run, &self->scratch))
            *targets = 0;
    }
}

static void begin_sum(struct cluster_sweep *self) {
    const struct cluster_sweep_request *request = self->request;
    struct cluster_sum *sum = &self->sum;
    text_copy(sum->version, sizeof sum->version, program_version);
    sum->shard = (struct shard_number){ self->request->sweep.shard, self->request->sweep.shards };
    sum->lacks_client =
        !system_setup(self->header)->has_clients && self->header->subject != &subject_service;
    if (request->has_seeds)
        text_format(sum->seeds, sizeof sum->seeds, "%" PRIu64 "..%" PRIu64,
                    self->request->sweep.first_seed, self->request->sweep.last_seed);

    struct text subject = text_in(sum->subject, sizeof sum->subject);
    text_addf(&subject, "%s", phrases_of(self->header).name);

    struct text arguments = text_in(sum->arguments, sizeof sum->arguments);
    if (request->has_nodes)
        text_addf(&arguments, " --nodes %d", self->request->sweep.plan.nodes_min);
    settings_print_options(request->settings, &arguments);
    settings_print_program(request->settings, &arguments);
}

static void begin(struct cluster_sweep *self) {
    self->began_us = clock_now_us();
    self->findings.as_found = self->request->sweep.as_found;

    begin_sum(self);
    make_menu(self);
}

/* ---- choosing the next run ---- */

static void submit(struct cluster_sweep *self, const struct schedule_run *run, int id,
                   enum priority priority) {
    struct err_info info = { "" };
    struct cluster_job job = {
        .id = (uint64_t)id,
        .priority = (int)priority,
        .data = run,
        .data_bytes = sizeof *run,
        .keeps_events = self->request->out_folder != NULL || report_is_wanted(self->report),
        .play = schedule_run_play,
        .has_failed = schedule_run_has_failed,
    };

    text_copy(job.name, sizeof job.name, run->header.scenario);
    note_error(self, cluster_pool_add(self->pool, &job, &info), info.text);
}

static bool add_seed(struct cluster_sweep *self, int id) {
    if (self->is_exhausted || self->seeds_begun == sweep_seed_count(&self->request->sweep))
        return false;

    const uint64_t seed = sweep_nth_seed(&self->request->sweep, self->seeds_begun++);
    const struct schedule schedule = schedule_draw(&self->menu, seed);
    self->is_exhausted = schedule.count == 0;
    if (self->is_exhausted)
        return false;

    struct schedule_run run;
    schedule_run_init(&run, &self->request->files, self->header, &schedule);
    run.header.seed = seed;
    text_format(run.header.scenario, sizeof run.header.scenario, "seed-%" PRIu64, seed);

    self->job[id].use = JOB_OF_SEED;
    submit(self, &run, id, PRIORITY_SEED);
    return true;
}

static bool add_rerun(struct cluster_sweep *self, enum finding_stage stage, int id) {
    struct finding_run *rerun = &self->job[id].rerun;
    if (!findings_next(&self->findings, stage, rerun))
        return false;

    const struct finding *finding = &self->findings.finding[rerun->index];
    const struct schedule schedule = schedule_part(&finding->found, rerun->part);
    struct schedule_run run;
    schedule_run_init(&run, &self->request->files, self->header, &schedule);
    run.sought = finding->harm;
    run.header.seed = finding->seed;
    text_format(run.header.scenario, sizeof run.header.scenario, "seed-%" PRIu64 "-%s-%" PRIu64,
                finding->seed, rerun->is_repeat ? "repeat" : "shrink", ++self->reruns_begun);

    self->job[id].use = JOB_OF_FINDING;
    submit(self, &run, id, rerun->is_repeat ? PRIORITY_REPEAT : PRIORITY_SHRINK);
    return true;
}

static bool add_any_rerun(struct cluster_sweep *self, int id) {
    return add_rerun(self, FINDING_SHRINKING, id) || add_rerun(self, FINDING_REPEATING, id);
}

/* Has no finding had all its repeats handed out yet? */
static bool awaits_first_result(const struct cluster_sweep *self) {
    for (int i = 0; i < FINDINGS_MAX; i++) {
        if (self->findings.finding[i].repeats_begun == FINDING_REPEATS)
            return false;
    }

    return true;
}

/* Until the first result, and in the last quarter of the time, reruns do not wait for seeds.  In
 * between they take turns, so that easy failures do not use up the time for rare ones. */
static void add_next(struct cluster_sweep *self) {
    int id = 0;
    while (id < JOBS_AT_ONCE && self->job[id].use != JOB_UNUSED)
        id++;
    if (id == JOBS_AT_ONCE)
        return;

    const bool is_urgent =
        awaits_first_result(self) || elapsed_us(self) > self->request->limit_us / 4 * 3;
    if ((is_urgent && add_any_rerun(self, id)) || cluster_pool_queued(self->pool) > 0)
        return;

    self->is_seeds_turn = !self->is_seeds_turn;
    if (self->is_seeds_turn && add_seed(self, id))
        return;
    if (!add_any_rerun(self, id))
        (void)add_seed(self, id);
}

/* ---- results ---- */

static void take_seed(struct cluster_sweep *self, const struct schedule_run *run) {
    struct cluster_sum *sum = &self->sum;
    sum->runs++;
    sum->faults += (uint64_t)(run->struck - run->missed);

    if (run->is_open) {
        const char *why = run->detail[0] != '\0' ? run->detail : run->error;
        sum->suspect += run->is_suspect;
        if (sum->inconclusive++ == 0 || run->is_suspect)
            text_format(sum->doubt, sizeof sum->doubt, "seed %" PRIu64 ": %.*s", run->header.seed,
                        (int)strcspn(why, "\n"), why);
        return;
    }

    if (run->harm == HARM_NONE) {
        sum->not_rejoined += run->is_deserted;
        return;
    }

    const struct schedule found = schedule_part(&run->schedule, schedule_first(run->struck));
    const int index = findings_add(&self->findings, run->header.seed, run->harm, &found);
    sum->failed++;
    self->is_exhausted |= self->request->stops_at_failure;
    if (index < 0)
        return;

    self->evidence[index].found_us = elapsed_us(self);
    note_error(self, evidence_take(&self->evidence[index], run, self->pool), "");
}

static void take_rerun(struct cluster_sweep *self, struct finding_run rerun,
                       const struct schedule_run *run) {
    const enum rerun_result verdict = run->harm != HARM_NONE ? RERUN_FAILED : RERUN_PASSED;
    self->sum.reruns++;
    if (!findings_result(&self->findings, rerun, run->is_open ? RERUN_OPEN : verdict))
        return;

    struct evidence *evidence = &self->evidence[rerun.index];
    if (rerun.is_repeat)
        note_error(self, evidence_take_worse(evidence, run, self->pool), "");
    else
        note_error(self, evidence_take(evidence, run, self->pool), "");
}

/* A cluster that does not start costs one run.  But if none does, the options are to blame. */
static void check_start(struct cluster_sweep *self, const struct schedule_run *run) {
    const bool is_last = self->sum.runs == sweep_seed_count(&self->request->sweep);
    self->has_started |= run->has_started || cluster_pool_has_started(self->pool);
    if (run->err == ERR_WRITE || run->err == ERR_NO_MEMORY)
        note_error(self, run->err, run->error);
    if (self->has_started || (self->sum.runs < FAILED_STARTS_MAX && !is_last))
        return;

    if (run->err != ERR_NONE)
        note_error(self, run->err, run->error);
    else
        note_error(self, run->verdict.exit == EXIT_INCONCLUSIVE ? ERR_BUSY : ERR_USAGE,
                   text_temp("sweep: no cluster has started: %s", run->detail));
}

/* A run that was cut short counts only for a harm that it has seen.  As a repeat it does not count
 * at all, since it could fail but not pass. */
static bool counts(const struct cluster_sweep *self, const struct sweep_job *job,
                   const struct schedule_run *run) {
    if (!self->is_ending && signals_pending() == 0)
        return true;
    if (job->use == JOB_OF_FINDING && job->rerun.is_repeat)
        return false;
    return !run->is_open || run->is_suspect;
}

static void take_result(struct cluster_sweep *self, const struct job_result *result) {
    const struct sweep_job job = self->job[result->id];
    struct schedule_run *run = result->data;
    self->job[result->id].use = JOB_UNUSED;

    if (result->end == JOB_NOT_STARTED)
        note_error(self, result->err, text_temp("sweep: %s", result->info.text));
    if (result->end == JOB_NOT_STARTED || !counts(self, &job, run))
        return;

    if (result->end == JOB_LOST) {
        print_lines(stderr, result->errors);
        print_lines(stderr, text_temp("ringleader: %s has no result: %s\n", run->header.scenario,
                                      result->info.text));
        run->err = result->err;
        text_copy(run->error, sizeof run->error, result->info.text);
    }

    if (job.use == JOB_OF_SEED)
        take_seed(self, run);
    else
        take_rerun(self, job.rerun, run);
    check_start(self, run);
}

static void drop_needless_reruns(struct cluster_sweep *self) {
    for (int id = 0; id < JOBS_AT_ONCE; id++) {
        struct sweep_job *job = &self->job[id];
        if (job->use == JOB_OF_FINDING && !findings_need(&self->findings, job->rerun)) {
            cluster_pool_cancel(self->pool, (uint64_t)id);
            job->use = JOB_UNUSED;
        }
    }
}

static void tell(struct cluster_sweep *self, int index) {
    struct evidence *evidence = &self->evidence[index];
    struct cluster_failure *failure = &self->sum.failure[self->sum.failure_count];
    const char *folder = self->request->out_folder;
    struct err_info info = { "" };

    evidence_describe(evidence, &self->findings.finding[index], failure);
    if (folder != NULL)
        note_error(self, evidence_save(evidence, folder, &self->sum, failure, &info), info.text);
    self->records[self->sum.failure_count++] = evidence_record(evidence, self->report);
    self->told[index] = failure;
    evidence_free(evidence);

    cluster_sum_print_failure(&self->sum, failure, self->request->style);
    fflush(stdout);
    output_note(stdout);
}

/* Tells the findings that are complete, and steers later seeds away from those that are known. */
static void review_findings(struct cluster_sweep *self) {
    for (int i = 0; i < FINDINGS_MAX; i++) {
        const struct finding *finding = &self->findings.finding[i];
        const struct schedule schedule = finding_schedule(finding);
        if (finding->is_shrunk && schedule.count == 1)
            fault_menu_avoid(&self->menu, &schedule.fault[0]);
        if (schedule.count == 0 && finding->recurrences == FINDING_REPEATS)
            self->is_exhausted = true;

        if (finding->stage == FINDING_COMPLETE && self->told[i] == NULL)
            tell(self, i);
        if (self->told[i] != NULL)
            self->told[i]->alike = finding->alike;
    }
}

/* ---- all of it ---- */

static void show_progress(const struct cluster_sweep *self) {
    struct text line = text_local(SUM_WORDS_BYTES);
    text_addf(&line, "%" PRIu64 " seed%s played, %" PRIu64 " failed", self->sum.runs,
              plural(self->sum.runs), self->sum.failed);
    if (self->request->limit_us != TIME_NEVER)
        text_addf(&line, ", %s left",
                  words_duration(time_max(self->request->limit_us - elapsed_us(self), 0)).data);
    cluster_pool_headline(self->pool, line.data);
}

static void play_all(struct cluster_sweep *self) {
    while (!ferror(stdout)) {
        self->is_ending = self->err != ERR_NONE || elapsed_us(self) >= self->request->limit_us;
        if (self->is_ending)
            cluster_pool_interrupt(self->pool);
        else if (signals_pending() == 0)
            add_next(self);
        if (cluster_pool_count(self->pool) == 0)
            return;

        struct job_result result;
        show_progress(self);
        if (!cluster_pool_next(self->pool, &result))
            continue;

        take_result(self, &result);
        drop_needless_reruns(self);
        review_findings(self);
    }
}

static void end_sum(struct cluster_sweep *self) {
    struct cluster_sum *sum = &self->sum;
    const bool has_used_time = sum->seeds[0] == '\0' && elapsed_us(self) >= self->request->limit_us;
    sum->is_complete =
        has_used_time || self->is_exhausted || sum->runs == sweep_seed_count(&self->request->sweep);
    sum->took_us = (uint64_t)elapsed_us(self);
    sum->side_by_side = (uint64_t)cluster_pool_peak(self->pool);
}

static int sweep_clusters(struct cluster_sweep *self) {
    begin(self);
    signals_install();
    self->err = cluster_pool_open(&self->request->pool, &self->pool, &self->info);
    if (self->err != ERR_NONE)
        return exit_code_report(self->err, &self->info);

    play_all(self);
    end_sum(self);
    cluster_pool_close(self->pool);
    if (self->err != ERR_NONE && !self->has_started)
        return exit_code_report(self->err, &self->info);

    findings_end(&self->findings);
    review_findings(self);
    cluster_sum_print_end(&self->sum, self->request->style);

    int code =
        exit_code_worse(cluster_sum_exit(&self->sum), exit_code_report(self->err, &self->info));
    if (signals_pending() != 0)
        code = exit_code_worse(code, EXIT_SIGNAL_BASE + signals_pending());
    if (report_is_wanted(self->report)) {
        cluster_sum_report(self->report, &self->sum, self->records, code);
        document_add(&self->report->document, BLOCK_HEADING, "How to repeat the sweep");
        report_job_add_command(self->report);
    }

    return code;
}

int cluster_sweep_run(const struct cluster_sweep_request *request, struct report_job *report) {
    struct cluster_sweep *self = calloc(1, sizeof *self);
    if (self == NULL)
        return exit_code_report(ERR_NO_MEMORY, &(struct err_info){ "" });

    self->request = request;
    self->header = request->header;
    self->report = report;
    const int code = sweep_clusters(self);

    for (int i = 0; i < FINDINGS_MAX; i++)
        evidence_free(&self->evidence[i]);
    free(self);
    return code;
}

int cluster_sweep_merge(const struct cluster_shards *shards, struct sum_style style,
                        struct report_job *report) {
    struct cluster_sum *sum = calloc(1, sizeof *sum);
    if (sum == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    struct run_record *const no_records[FINDINGS_MAX] = { NULL };
    cluster_shards_merge(shards, sum);

    for (int i = 0; i < sum->failure_count; i++)
        cluster_sum_print_failure(sum, &sum->failure[i], style);
    cluster_sum_print_end(sum, style);

    const int code = cluster_sum_exit(sum);
    if (report_is_wanted(report))
        cluster_sum_report(report, sum, no_records, code);

    free(sum);
    return code;
}
