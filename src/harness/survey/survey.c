/* A position is a fault.  The further rows of `link-cut` are its parts, and are added as soon as
 * the first cluster has shown how many links differ. */
#include "harness/survey/survey.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "harness/survey/survey_entry.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "harness/survey/survey_run.h"
#include "campaign/results.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "report/command_line.h"
#include "report/option_needs.h"
#include "report/phrases.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/trace/setup.h"

struct survey {
    const struct survey_request *request;
    struct reporter reporter;
    struct survey_board *board;
    struct run_place next_link; /* its part is 0 until `link-cut` has begun */
    struct scenario scenario;   /* of the row at hand */
};

/* ---- planning a run ---- */

static void plan_run(struct survey *self, const struct fault_form *fault,
                     struct campaign_run *run) {
    REQUIRE(fault != NULL);

    const struct survey_request *request = self->request;
    survey_row_begin(run->own, (struct survey_plan){ fault, request->fault_us });

    struct text name = text_in(run->name, sizeof run->name);
    text_add(&name, fault->name);
    if (run->place.part > 0)
        text_addf(&name, "-%d", (int)run->place.part + 1);

    run->spec = request->spec;
    text_copy(run->spec.header.scenario, sizeof run->spec.header.scenario, run->name);

    /* Only the rows that move a clock pay for tracing. */
    system_setup(&run->spec.header)->movable_clocks =
        fault->survey->proof == IMPACT_CLOCKS_MOVED || request->has_movable_clocks;

    run->priority = (int)fault->survey->priority;
    if (run->place.part > 0 && (int)run->place.part == self->board->link_count) {
        system_setup(&run->spec.header)->moves_first_leader = true;
        run->priority = PRIORITY_LONG;
    }
}

/* Can the system have the fault, on this machine?  If not, *info says why. */
static enum err check_fault(struct survey *self, const struct fault_form *fault,
                            struct err_info *info) {
    struct survey_row row;
    struct campaign_run run = { .own = &row };
    plan_run(self, fault, &run);

    struct text statements = text_local(SURVEY_STATEMENTS_BYTES),
                lines = text_local(SURVEY_SCRIPT_BYTES);
    survey_fault_add_beginning(fault, (struct form_words){ .from = "A", .to = "B" }, &statements);
    survey_statements_add(statements.data, 0, &lines);
    survey_statements_add(survey_fault_repair(fault), 0, &lines);
    survey_statements_parse(lines.data, &self->scenario);

    struct statement_error error;
    if (scenario_suits(&self->scenario, &run.spec.header, &error, 1) > 0)
        return err_describe(info, ERR_USAGE, "%s", error.message);

    const struct scenario_line *line;
    return machine_probe_scenario(&self->scenario, &line, info);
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
    if (has_further_link(self)) {
        run->place = self->next_link;
        self->next_link.part++;
        plan_run(self, self->request->fault[run->place.position], run);
        return NEXT_PART;
    }

    return run->place.position < campaign->count ? next_fault(self, run) : NEXT_NONE;
}

static void play(const struct campaign *campaign, struct campaign_run *run) {
    const struct survey *self = campaign->context;
    survey_run_play(run, self->board);
}

static void add_repetition(struct results *results, const struct survey_row *row,
                           struct entry *entry) {
    const struct line_changes changes = {
        .with = { { .name = "only", .text = row->plan.fault->name } },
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

static void take(struct campaign *campaign, struct campaign_run *run) {
    struct survey *self = campaign->context;
    const struct survey_row *row = run->own;
    struct entry *entry = survey_entry_add(&self->reporter.results, run);
    if (entry == NULL)
        return;

    /* The record of a link row names the ends by their roles, but has no expectations. */
    const bool prefers_record = row->plan.fault->survey->course == COURSE_EACH_LINK &&
                                survey_row_missed_phase(row) == SURVEY_PHASES;
    survey_statements_parse(row->script[0] != '\0' ? row->script : "+0s end\n", &self->scenario);
    entry->scenario = prefers_record ? NULL : &self->scenario;

    add_repetition(&self->reporter.results, row, entry);
    report(&self->reporter, entry, run);
    entry->scenario = NULL;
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
    results->total[SURVEY_FAULT_US] = request->fault_us;
    results->total[SURVEY_REPEATS] = (int64_t)request->limits.repeats;
    for (int i = 0; i < request->fault_count; i++)
        survey_entry_plan(results, &request->spec.header, request->fault[i]);
    reporter_introduce(&self->reporter);

    struct campaign campaign = {
        .context = self,
        .count = (uint64_t)request->fault_count,
        .own_bytes = sizeof(struct survey_row),
        .mode = PLAY_IN_WORKERS,
        .takes_any_order = true,
        .next = next,
        .play = play,
        .take = take,
    };
    campaign_play(&campaign, &request->limits);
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
    const int exit = play_all(self);

    (void)munmap(board, sizeof *board);
    free(self);
    return exit;
}
