/* Runs a survey as a campaign with one run_order.position per fault.  The additional rows of
 * `link-cut` are parts of its position, and are added once the first cluster has shown how many
 * distinct links there are. */
#include "harness/survey/survey.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "harness/survey/expected_file.h"
#include "harness/survey/expected_update.h"
#include "harness/survey/expected_verdict.h"
#include "harness/survey/survey_entry.h"
#include "harness/survey/survey_inputs.h"
#include "harness/survey/survey_preview.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "harness/survey/survey_run.h"
#include "harness/survey/survey_selection.h"
#include "campaign/results.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "report/command_line.h"
#include "report/option_needs.h"
#include "report/phrases.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "systems/subject/trace/system_setup.h"

struct survey {
    const struct survey_request *request;
    struct survey_selection selection;
    struct expected_file expected; /* empty without --expected */
    struct reporter reporter;
    struct survey_shared *shared;
    struct run_order next_link; /* its part is 0 until `link-cut` has begun */
    struct scenario scenario;   /* of the current row */
};

/* ---- planning a run ---- */

static void plan_run(struct survey *self, const struct fault_template *fault,
                     struct campaign_run *run) {
    REQUIRE(fault != NULL);

    const struct survey_request *request = self->request;
    survey_row_init(run->private_data,
                    (struct survey_plan){ .fault = fault, .fault_time_us = request->fault_us });

    text_copy(run->name, sizeof run->name, survey_row_name(fault, (int)run->order.part).data);
    run->spec = request->spec;
    text_copy(run->spec.header.scenario, sizeof run->spec.header.scenario, run->name);

    /* Only the rows that need it pay the cost of intercepting clock calls or writes. */
    struct system_setup *setup = system_setup(&run->spec.header);
    const enum impact impact = fault->survey->expected_impact;
    setup->movable_clocks = impact == IMPACT_CLOCKS_STEPPED || request->virtualizes_clocks;
    setup->movable_addresses |= fault->survey->moves_address;
    setup->has_reliable_disks = !survey_fault_affects_disks(fault) && !setup->has_fencing;

    run->priority = (int)fault->survey->priority;
    if (run->order.part > 0 && (int)run->order.part == self->shared->link_count) {
        setup->switches_over_first = true;
        run->priority = PRIORITY_LONG;
    }

    const struct expected_row expected = expected_file_find(&self->expected, run->name);
    expected_prepare_run(&expected, request->updates_expected, run);
}

/* If the --expected file skips the row at `order`, reports that and returns true. */
static bool skip_row(struct survey *self, struct run_order order) {
    struct results *results = &self->reporter.results;
    const struct short_text name =
        survey_row_name(self->request->faults[order.position], (int)order.part);
    if (!expected_file_find(&self->expected, name.data).is_skipped)
        return false;

    struct entry *entry = survey_entry_add_skipped(results, name.data, self->expected.path);
    entry->order = order;
    reporter_add(&self->reporter, entry, NULL);
    return true;
}

/* ---- the campaign ---- */

static bool has_next_link(const struct survey *self) {
    const int part = (int)self->next_link.part, links = self->shared->link_count;
    return part > 0 && part < links + self->shared->can_move_leader;
}

static enum campaign_next next_fault(struct survey *self, struct campaign_run *run) {
    const struct fault_template *fault = self->request->faults[run->order.position];
    if (!survey_selection_runs(&self->selection, (int)run->order.position) ||
        skip_row(self, run->order))
        return NEXT_SKIP;

    if (fault->survey->sequence == SEQUENCE_EACH_LINK)
        self->next_link = (struct run_order){ run->order.position, .part = 1 };

    plan_run(self, fault, run);
    return NEXT_RUN;
}

static enum campaign_next next_run(struct campaign *campaign, struct campaign_run *run) {
    struct survey *self = campaign->context;
    while (has_next_link(self) && skip_row(self, self->next_link))
        self->next_link.part++;
    if (has_next_link(self)) {
        run->order = self->next_link;
        self->next_link.part++;
        plan_run(self, self->request->faults[run->order.position], run);
        return NEXT_PART;
    }

    return run->order.position < campaign->count ? next_fault(self, run) : NEXT_NONE;
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    const struct survey *self = campaign->context;
    survey_run_execute(run, self->shared);
}

static void add_repeat_command(struct results *results, const struct survey_row *row,
                               struct entry *entry) {
    const struct command_line_edits changes = {
        .with = { { .name = "only", .text = row->plan.fault->name } },
    };

    entry->repeat_command = results_format_command(results, &changes);
}

/* Reports an entry.  The final "show" command refers to the first failure, if that was saved. */
static void report_entry(struct reporter *reporter, struct entry *entry, struct campaign_run *run) {
    struct results *results = &reporter->results;
    const char *shown = results->show_command;
    if (entry == survey_first_problem(results))
        results->show_command = "";

    reporter_add(reporter, entry, run);
    if (results->show_command[0] == '\0')
        results->show_command = shown;
}

static void handle_result(struct campaign *campaign, struct campaign_run *run) {
    struct survey *self = campaign->context;
    const struct survey_row *row = run->private_data;
    struct entry *entry = survey_entry_add(&self->reporter.results, run);

    const struct survey_request *request = self->request;
    if (request->expected_path != NULL) {
        const struct expected_row expected = expected_file_find(&self->expected, entry->group);
        expected_check_run(&expected, request->updates_expected,
                           request->spec.header.max_downtime_us, run, &self->reporter.results,
                           entry);
        campaign->runs_failed = results_count_exit(&self->reporter.results, EXIT_VIOLATED);
    }

    /* The recording of a link row names the link's ends by role, but has no expectations. */
    const bool prefers_record = row->plan.fault->survey->sequence == SEQUENCE_EACH_LINK &&
                                survey_row_failed_phase(row) == SURVEY_PHASE_COUNT;
    survey_statements_parse(row->script[0] != '\0' ? row->script : "+0s end\n", &self->scenario);
    entry->scenario = prefers_record ? NULL : &self->scenario;

    add_repeat_command(&self->reporter.results, row, entry);
    report_entry(&self->reporter, entry, run);
    entry->scenario = NULL;
}

/* The file is read again, since it may have been edited, or updated by another shard. */
static int update_and_close(struct survey *self) {
    const struct survey_request *request = self->request;
    struct text changes = text_local(EXPECTED_FILE_BYTES);
    results_conclude(&self->reporter.results, 0);

    const int read_exit =
        expected_file_read(&self->expected, request->expected_path, &request->spec.header, true);
    const int write_exit =
        expected_update_file(&self->expected, read_exit == EXIT_PASS, &self->reporter.results,
                             request->limits.repeats, &changes);
    const int exit_code = reporter_close(&self->reporter);

    print_lines(request->output.format == RESULTS_TEXT ? request->output.out : stderr,
                changes.data);
    return exit_code_most_severe(exit_code, exit_code_most_severe(read_exit, write_exit));
}

static int execute_all(struct survey *self) {
    const struct survey_request *request = self->request;
    int exit_code = request->expected_path != NULL
                        ? expected_file_read(&self->expected, request->expected_path,
                                             &request->spec.header, request->updates_expected)
                        : EXIT_PASS;
    if (exit_code == EXIT_PASS)
        exit_code = survey_select(&self->selection, request);
    if (exit_code == EXIT_PASS)
        exit_code = reporter_open(&self->reporter, &survey_results, &request->output);
    if (exit_code != EXIT_PASS)
        return exit_code;

    struct results *results = &self->reporter.results;
    struct err_info info;
    const enum err err = survey_inputs_record(results, &request->spec.header, &info);
    if (err != ERR_NONE || request->is_dry_run) {
        results_free(results);
        return err != ERR_NONE
                   ? diagnostics_report(err, &info)
                   : survey_preview(&self->selection, &self->expected, request->output.out);
    }

    results->subject = results_copy_string(results, phrases_of(&request->spec.header).name);
    results->totals[SURVEY_NODES] = request->spec.header.cluster.node_count;
    results->totals[SURVEY_FAULT_US] = request->fault_us;
    results->totals[SURVEY_REPEATS] = (int64_t)request->limits.repeats;
    for (int i = 0; i < request->fault_count; i++)
        survey_entry_widen_table(results, &request->spec.header, request->faults[i]);

    struct text skipped = text_local(SURVEY_SKIPPED_BYTES);
    survey_selection_describe_skipped(&self->selection, &skipped);
    results_add_lines(results, &results->notes, skipped.data);
    reporter_print_header(&self->reporter);

    struct campaign campaign = {
        .context = self,
        .count = (uint64_t)request->fault_count,
        .private_data_bytes = sizeof(struct survey_row),
        .mode = CAMPAIGN_WORKERS,
        .accepts_any_order = true,
        .next = next_run,
        .execute = execute_run,
        .on_result = handle_result,
    };
    campaign_execute(&campaign, &request->limits);
    results_add_campaign(results, &campaign);

    return request->updates_expected ? update_and_close(self) : reporter_close(&self->reporter);
}

int survey_execute(const struct survey_request *request) {
    struct survey *self = xcalloc(1, sizeof *self);
    struct survey_shared *shared = sys_shared_memory(sizeof *shared);

    self->request = request;
    self->shared = shared;
    const int exit_code = execute_all(self);

    (void)munmap(shared, sizeof *shared);
    free(self);
    return exit_code;
}
