/* A position is a fault.  The further rows of `link-cut` are its parts, and are added as soon as
 * the first cluster has shown how many links differ.
 *
 * The baseline is the row of a service that has no fault.  The other rows run beside it, but their
 * results are held back until it has ended, and are dropped if it has failed.  So each shard plays
 * it, though only the first one tells of a pass. */
#include "bench/survey/survey.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "bench/survey/survey_entry.h"
#include "bench/survey/survey_results.h"
#include "bench/survey/survey_row.h"
#include "bench/survey/survey_run.h"
#include "bench/survey/survey_script.h"
#include "bench/survey/survey_trial.h"
#include "campaign/results.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/scenario/scenario.h"
#include "report/command_line.h"
#include "report/option_needs.h"
#include "report/phrases.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/setup.h"

struct held_run {
    struct held_run *next;
    struct campaign_run *run;
};

struct survey {
    const struct survey_request *request;
    struct reporter reporter;
    struct survey_board *board;
    const struct fault_form *teacher; /* is still to be played, only to show the lease; or NULL */
    struct run_place next_link;       /* its part is 0 until `link-cut` has begun */
    struct scenario scenario;         /* of the row at hand */

    bool lacks_baseline;    /* it belongs to another shard, and is still to be played */
    uint64_t baselines_due; /* runs of it that have not ended */
    bool has_baseline_failed;
    struct held_run *held; /* in the order in which they have ended */
};

static bool is_of_service(const struct survey_request *request) {
    return request->spec.header.subject == &subject_service;
}

static bool is_in_shard(const struct survey_request *request, int position) {
    return (uint64_t)position % request->limits.shard.count + 1 == request->limits.shard.index;
}

static bool is_baseline(const struct campaign_run *run) {
    const struct survey_row *row = run->own;
    return survey_fault_is_baseline(row->plan.fault);
}

static int64_t fault_us(const struct survey_request *request) {
    if (request->fault_us > 0 || is_of_service(request))
        return request->fault_us;

    return system_setup(&request->spec.header)->failover_us + SURVEY_MARGIN_S * US_PER_S;
}

/* ---- planning a run ---- */

static int64_t expected_us(const struct scenario *scenario, const struct fault_form *fault,
                           const struct trace_header *header) {
    int64_t us = 0;
    for (int i = 0; i < scenario->count; i++)
        us = time_plus(us, timers_duration_us(&header->elect.timers, scenario->line[i].time));

    /* Its lines wait for as long as the restarts take, which is a guess. */
    if (fault->survey->course == COURSE_ROLLING)
        us += system_setup(header)->failover_us + header->elect.nodes * SURVEY_CALM_US;
    return us;
}

/* The long rows start first. */
static void plan_system(struct survey *self, const struct fault_form *fault,
                        struct campaign_run *run) {
    struct system_setup *setup = system_setup(&run->spec.header);
    setup->moves_first_leader |=
        run->place.part > 0 && (int)run->place.part == self->board->link_count;

    survey_script_of_row(run->own, &self->scenario);
    run->expected_us = expected_us(&self->scenario, fault, &run->spec.header);

    const int64_t whole_us =
        time_plus(run->expected_us, setup->moves_first_leader ? setup->failover_us : 0);
    run->priority = (int)time_min(whole_us / US_PER_S, INT32_MAX);
}

static void plan_run(struct survey *self, const struct fault_form *fault,
                     struct campaign_run *run) {
    REQUIRE(fault != NULL);

    const struct survey_request *request = self->request;
    const struct trial_times times = { .for_us = fault_us(request),
                                       .failover_us = request->failover_us,
                                       .patience_us = request->patience_us,
                                       .every_us = system_setup(&request->spec.header)->every_us,
                                       .max_downtime_us = request->spec.header.max_downtime_us };
    survey_row_begin(run->own, (struct survey_plan){
                                   fault, times, .only_learns = fault == self->teacher,
                                   .has_clients = system_setup(&request->spec.header)->has_clients,
                                   .has_app = system_setup(&request->spec.header)->has_app,
                                   .must_fail_over = header_must_fail_over(&request->spec.header),
                                   .has_last_step = header_has_last_step(&request->spec.header) });

    struct text name = text_in(run->name, sizeof run->name);
    text_add(&name, fault->name);
    if (run->place.part > 0)
        text_addf(&name, "-%d", (int)run->place.part + 1);

    run->spec = request->spec;
    text_copy(run->spec.header.scenario, sizeof run->spec.header.scenario, run->name);

    /* Only the rows that move a clock pay for tracing. */
    system_setup(&run->spec.header)->movable_clocks =
        fault->survey->proof == IMPACT_CLOCKS_MOVED || request->has_movable_clocks;
    if (!is_of_service(request))
        plan_system(self, fault, run);
}

/* Can the system have the fault, on this machine?  If not, *info says why. */
static enum err check_fault(struct survey *self, const struct fault_form *fault,
                            struct err_info *info) {
    struct survey_row row;
    struct campaign_run run = { .own = &row };
    plan_run(self, fault, &run);
    if (is_of_service(self->request)) {
        struct text statements = text_local(SURVEY_STATEMENTS_BYTES);
        survey_fault_add_beginning(fault, (struct form_words){ 0 }, &statements);
        survey_script_of_statements(statements.data, &self->scenario);
    }

    struct statement_error error;
    if (scenario_suits(&self->scenario, &run.spec.header, &error, 1) > 0)
        return err_describe(info, ERR_USAGE, "%s", error.message);

    const struct scenario_line *line;
    return machine_probe_scenario(&self->scenario, &line, info);
}

/* Returns a fault of another shard that shows the lease, if this one needs that before any of its
 * own does; else NULL. */
static const struct fault_form *find_teacher(const struct survey_request *request) {
    const struct fault_form *teacher = NULL;
    bool is_shown = request->fault_us > 0, is_needed = false;

    for (int i = 0; i < request->fault_count; i++) {
        const struct fault_form *fault = request->fault[i];
        if (is_in_shard(request, i)) {
            is_needed |= !is_shown && trial_goes_by_lease(fault);
            is_shown |= trial_shows_lease(fault);
        } else if (teacher == NULL && trial_shows_lease(fault)) {
            teacher = fault;
        }
    }

    return is_needed ? teacher : NULL;
}

/* ---- the campaign ---- */

static bool has_further_link(const struct survey *self) {
    const int part = (int)self->next_link.part, links = self->board->link_count;
    return part > 0 && part < self->request->links_max &&
           part < links + self->board->can_move_leader;
}

static enum campaign_next next_fault(struct survey *self, struct campaign_run *run) {
    const struct fault_form *fault = self->request->fault[run->place.position];
    struct results *results = &self->reporter.results;

    struct err_info why;
    if (check_fault(self, fault, &why) != ERR_NONE) {
        why.text[strcspn(why.text, ":;")] = '\0'; /* advice follows */
        results_add_lines(results, &results->notes,
                          text_temp("%s was left out: %s.", fault->name, why.text));
        return NEXT_SKIP;
    }

    if (fault->survey->course == COURSE_EACH_LINK)
        self->next_link = (struct run_place){ run->place.position, .part = 1 };

    plan_run(self, fault, run);
    return NEXT_RUN;
}

static enum campaign_next next(struct campaign *campaign, struct campaign_run *run) {
    struct survey *self = campaign->context;
    if (self->has_baseline_failed)
        return NEXT_NONE;

    if (self->lacks_baseline) {
        self->lacks_baseline = false;
        run->place.position = 0;
        plan_run(self, self->request->fault[0], run);
        return NEXT_EXTRA;
    }

    if (self->teacher != NULL) {
        plan_run(self, self->teacher, run);
        self->teacher = NULL;
        return NEXT_EXTRA;
    }

    if (has_further_link(self)) {
        run->place = self->next_link;
        self->next_link.part++;
        plan_run(self, self->request->fault[run->place.position], run);
        return NEXT_PART;
    }

    return run->place.position < campaign->count ? next_fault(self, run) : NEXT_NONE;
}

static bool wants(const struct campaign *campaign, const struct campaign_run *run) {
    const struct survey *self = campaign->context;
    return !self->has_baseline_failed || is_baseline(run);
}

static void play(const struct campaign *campaign, struct campaign_run *run) {
    const struct survey *self = campaign->context;
    survey_run_play(run, self->board);
}

/* Alone, a row would not know the lease that others have shown, so it is told its length. */
static void add_repetition(struct results *results, const struct survey_row *row,
                           struct entry *entry) {
    const int64_t planned_us = row->trial.planned_us;
    const bool needs_length = trial_goes_by_lease(row->plan.fault) && row->plan.times.for_us == 0 &&
                              planned_us > 0 && planned_us != TRIAL_GUESS_US;
    const struct short_text length = short_duration(planned_us);
    const struct line_changes changes = {
        .with = { { .name = "only", .text = row->plan.fault->name },
                  { needs_length ? "fault-time" : NULL, length.data, .is_setting = true } },
        .unmet_needs = UNMET_UNLESS(LINK_CUT, text_equal(row->plan.fault->name, "link-cut")),
    };

    entry->repeat = results_command(results, &changes);
}

/* The last line is to show the failure that the conclusion tells of, if that is kept. */
static void report(struct reporter *reporter, struct entry *entry, struct campaign_run *run) {
    struct results *results = &reporter->results;
    const char *shown = results->show;
    if (entry == survey_worst_entry(results))
        results->show = "";

    reporter_take(reporter, entry, run);
    if (results->show[0] == '\0')
        results->show = shown;
}

static void add_entry(struct survey *self, struct campaign_run *run) {
    const struct survey_row *row = run->own;
    struct entry *entry =
        row->plan.only_learns ? NULL : survey_entry_add(&self->reporter.results, run);
    if (entry == NULL)
        return;

    /* A link is kept as the record has it, which names its ends by their roles. */
    survey_script_of_row(row, &self->scenario);
    entry->scenario = row->plan.fault->survey->course == COURSE_EACH_LINK ? NULL : &self->scenario;

    add_repetition(&self->reporter.results, row, entry);
    report(&self->reporter, entry, run);
    entry->scenario = NULL;
}

static void hold(struct survey *self, struct campaign_run *run) {
    struct held_run **end = &self->held;
    while (*end != NULL)
        end = &(*end)->next;

    *end = calloc(1, sizeof **end);
    if (*end != NULL)
        (*end)->run = campaign_run_hold(run);
    else
        self->reporter.results.lacks_memory = true;
}

static void release_held(struct survey *self) {
    while (self->held != NULL) {
        struct held_run *held = self->held;
        self->held = held->next;
        if (!self->has_baseline_failed)
            add_entry(self, held->run);

        campaign_run_release(held->run);
        free(held);
    }
}

static void take_baseline(struct survey *self, struct campaign_run *run) {
    const struct run_result *result = &run->result;
    self->has_baseline_failed |= result->has_started && (result->verdict.exit == EXIT_VIOLATED ||
                                                         result->cause == CAUSE_BUSY_MACHINE);
    if (is_in_shard(self->request, 0) || result->verdict.exit != EXIT_HOLDS)
        add_entry(self, run);
    if (--self->baselines_due == 0)
        release_held(self);
}

static void take(struct campaign *campaign, struct campaign_run *run) {
    struct survey *self = campaign->context;
    const struct survey_row *row = run->own;

    /* A worker that was killed has not taken its flag down. */
    if (run->result.err != ERR_NONE)
        self->board->may_show_lease[survey_fault_index(row->plan.fault)] = false;

    if (is_baseline(run))
        take_baseline(self, run);
    else if (self->baselines_due > 0)
        hold(self, run);
    else
        add_entry(self, run);
}

static void skip_other_rows(struct survey *self) {
    for (int i = 1; i < self->request->fault_count; i++) {
        const struct fault_form *fault = self->request->fault[i];
        struct err_info why;
        if (is_in_shard(self->request, i) && check_fault(self, fault, &why) == ERR_NONE)
            survey_entry_add_skipped(&self->reporter.results, fault->name, (uint64_t)i);
    }
}

static int check_all_faults(struct survey *self) {
    for (int i = 0; i < self->request->fault_count; i++) {
        const struct fault_form *fault = self->request->fault[i];
        struct err_info why, info;
        const enum err err = check_fault(self, fault, &why);
        if (err != ERR_NONE)
            return exit_code_report(
                err_describe(&info, err, "--only %s: %s", fault->name, why.text), &info);
    }

    return EXIT_HOLDS;
}

static int play_all(struct survey *self) {
    const struct survey_request *request = self->request;
    int refusal = request->needs_all ? check_all_faults(self) : EXIT_HOLDS;
    if (refusal == EXIT_HOLDS)
        refusal = reporter_open(&self->reporter, &survey_results, &request->output);
    if (refusal != EXIT_HOLDS)
        return refusal;

    struct results *results = &self->reporter.results;
    results->subject = results_copy(results, phrases_of(&request->spec.header).name);
    results->total[SURVEY_NODES] = request->spec.header.elect.nodes;
    results->total[SURVEY_FAULT_US] = fault_us(request);

    struct campaign campaign = {
        .context = self,
        .count = (uint64_t)request->fault_count,
        .own_bytes = sizeof(struct survey_row),
        .mode = PLAY_IN_WORKERS,
        .takes_any_order = true,
        .next = next,
        .play = play,
        .take = take,
        .wants = wants,
    };
    campaign_play(&campaign, &request->limits);

    release_held(self);
    if (self->has_baseline_failed)
        skip_other_rows(self);
    results_add_campaign(results, &campaign);

    return reporter_close(&self->reporter);
}

int survey_play(const struct survey_request *request) {
    struct survey *self = calloc(1, sizeof *self);
    struct survey_board *board = self != NULL ? sys_shared_memory(sizeof *board) : NULL;
    if (board == NULL) {
        free(self);
        return exit_code_report(ERR_NO_MEMORY, NULL);
    }

    self->request = request;
    self->board = board;
    self->teacher = find_teacher(request);
    if (is_of_service(request) && request->limits.shard.index <= (uint64_t)request->fault_count) {
        self->lacks_baseline = !is_in_shard(request, 0);
        self->baselines_due = self->lacks_baseline ? 1 : request->limits.repeats;
    }

    const int exit = play_all(self);

    (void)munmap(board, sizeof *board);
    free(self);
    return exit;
}
