/* Implements the campaign of `run`.  Runs are numbered by row, then by seed. */
#include "cli/scenario_campaign.h"

#include <inttypes.h>
#include <stdio.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "campaign/scenario_results.h"
#include "cli/event_printer.h"
#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "report/command_line.h"
#include "report/phrases.h"
#include "report/reproduce.h"
#include "runtime/io/print.h"
#include "runtime/session/programs.h"
#include "runtime/session/session.h"
#include "campaign/table.h"

struct scenario_campaign {
    const struct scenario_request *request;
    struct reporter reporter;
};

static const struct scenario_row *row_of(const struct scenario_request *request,
                                         const struct campaign_run *run) {
    return &request->rows[run->order.position / request->seed_count];
}

static enum campaign_next next_run(struct campaign *campaign, struct campaign_run *run) {
    const struct scenario_campaign *self = campaign->context;
    const struct scenario_request *request = self->request;
    if (run->order.position >= campaign->count)
        return NEXT_NONE;

    const struct scenario_row *row = row_of(request, run);
    run->spec = row->spec;
    run->spec.header.seed += run->order.position % request->seed_count;
    if (!request->is_series && row->trace_path[0] != '\0')
        run->spec.trace_path = row->trace_path;

    struct text name = text_init(run->name, sizeof run->name);
    text_append(&name, row->name);
    if (request->seed_count > 1)
        text_appendf(&name, ", seed %" PRIu64, run->spec.header.seed);

    /* Record now: a program may be nondeterministic, and an interrupted run still needs its
     * report. */
    run->is_recorded = row->spec.header.subject->runs_command ||
                       (!request->is_series && request->output.report.path_count > 0);
    return NEXT_RUN;
}

/* ---- event output ---- */

/* A built-in lesson's text describes the built-in election, so it does not apply to other
 * programs. */
static bool is_text_misleading(const struct session *session) {
    return session->scenario->is_built_in && !session->header.subject->has_known_rules &&
           !settings_have_command(&session->scenario->settings);
}

static int64_t print_scenario_text(void *context, struct run *run) {
    const struct event_printer *printer = context;
    if (printer->level <= PRINT_QUIET || is_text_misleading(run_session(run)))
        return TIME_NEVER;

    for (const char *text; (text = run_next_narration(run)) != NULL; (void)fflush(printer->out))
        print(printer->out, text[0] != '\0' ? "            %s\n" : "%s\n", text);
    return TIME_NEVER;
}

static void print_event(void *context, struct run *run, const struct event *event) {
    (void)print_scenario_text(context, run);
    event_printer_handle_event(context, event);
}

static void print_final_text(void *context, struct run *run, struct run_result *result) {
    (void)result;
    (void)print_scenario_text(context, run);
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    const struct scenario_campaign *self = campaign->context;
    const struct scenario_request *request = self->request;
    FILE *out = request->output.format == RESULTS_TEXT ? request->output.out : stderr;
    struct event_printer printer;
    const struct run_observer observer = { &printer, .after_event = print_event,
                                           .before_step = print_scenario_text,
                                           .on_end = print_final_text };

    event_printer_begin(&printer, out, run->is_rerun ? PRINT_SILENT : request->print_level,
                        &run->spec.header);
    run_execute(&run->spec, &observer, &run->result);
}

/* ---- results ---- */

/* Adds how to reproduce the run.  No command can repeat a scenario from stdin, but the --keep
 * directory has a copy. */
static void add_repro_command(struct results *results, struct entry *entry) {
    if (text_equal(entry->scenario_operand, "-")) {
        results_add_lines(
            results, &entry->incident,
            text_temp("to repeat: run the same command with --seed %" PRIu64, entry->seed));
        return;
    }

    struct text command = text_local(COMMAND_LINE_BYTES);
    reproduce_format_seed_command(results->command_line, entry->scenario_operand,
                                  entry->configuration, entry->seed, NULL, &command);
    entry->repeat_command = results_copy_string(results, command.data);
}

static void handle_result(struct campaign *campaign, struct campaign_run *run) {
    struct scenario_campaign *self = campaign->context;
    struct results *results = &self->reporter.results;
    const struct scenario_row *row = row_of(self->request, run);
    struct entry *entry = run_entry_add(results, run, row->name);

    entry->scenario_operand = row->operand;
    entry->configuration = row->configuration;
    if (entry->is_measured && entry->exit_code != EXIT_PASS)
        add_repro_command(results, entry);
    results->totals[SCENARIO_REAL_RUNS] +=
        run->result.has_started && run->spec.header.subject->runs_in_real_time;
    reporter_add(&self->reporter, entry, run);
}

static void set_subject_names(const struct scenario_request *request, struct results *results) {
    const char *lines = "";
    for (int i = 0; i < request->row_count; i++) {
        const struct trace_header *header = &request->rows[i].spec.header;
        struct text subject = text_local(2 * PROGRAM_BYTES);

        text_append(&subject, phrases_of(header).name);
        phrases_append_broken_rules(header, &subject);
        results_add_lines(results, &lines, subject.data);
    }

    struct text name = text_local(2 * PROGRAM_BYTES), all = text_local(4 * PROGRAM_BYTES);
    while (results_next_line(&lines, &name))
        text_appendf(&all, "%s%s", all.length > 0 ? "; " : "", name.data);
    results->subject = results_copy_string(results, all.data);
}

/* Skips built-in scenarios, which the program's version identifies. */
static uint64_t hash_scenarios(const struct scenario_request *request) {
    uint64_t hash = 0;
    for (int i = 0; i < request->row_count; i++) {
        const struct scenario *scenario = request->rows[i].scenario;
        if (!scenario->is_built_in)
            hash = hash_string(text_temp("%" PRIx64 " %" PRIx64, hash, scenario->text_hash));
    }

    return hash;
}

/* Gives all configurations of a scenario the same time axis, for comparison. */
static void align_timelines(struct results *results) {
    for (size_t i = 0; i < results->count; i++) {
        struct entry *entry = results->entries[i];
        if (entry->record == NULL || entry->configuration == NULL)
            continue;

        for (struct entry_group group = {}; table_next_group(results, &group);) {
            const struct entry *other = group.worst;
            if (other->record != NULL && other->scenario == entry->scenario)
                entry->min_timeline_us = time_max(entry->min_timeline_us, other->duration_us);
        }
    }
}

/* ---- campaign ---- */

enum campaign_mode scenario_campaign_mode(const struct scenario_row rows[], int count,
                                          bool is_series) {
    bool are_real = true, are_simulated = true;
    for (int i = 0; i < count; i++) {
        are_real &= rows[i].spec.header.subject->runs_in_real_time;
        are_simulated &= rows[i].spec.header.engine == ENGINE_SIM;
    }

    if (are_real)
        return CAMPAIGN_WORKERS;
    return are_simulated && is_series ? CAMPAIGN_THREADS : CAMPAIGN_SEQUENTIAL;
}

/* Events can be printed live only if the runs are sequential. */
static enum campaign_mode choose_mode(const struct scenario_request *request) {
    if (request->limits.max_parallel_runs == 1 || (request->row_count == 1 && !request->is_series))
        return CAMPAIGN_SEQUENTIAL;
    return scenario_campaign_mode(request->rows, request->row_count, request->is_series);
}

int scenario_campaign_execute(const struct scenario_request *request) {
    struct scenario_campaign self = { .request = request };
    const int code = reporter_open(&self.reporter, &scenario_results, &request->output);
    if (code != EXIT_PASS)
        return code;

    struct results *results = &self.reporter.results;
    set_subject_names(request, results);
    results->scenarios_hash = hash_scenarios(request);
    results->totals[SCENARIO_CONFIGURATIONS] = request->configuration_count;
    if (request->is_series) {
        results->totals[SCENARIO_RUNS_PER_GROUP] =
            (int64_t)(request->seed_count * request->limits.repeats);
        programs_set_determinism_seed(request->rows[0].spec.header.seed);
    }

    struct campaign campaign = {
        .context = &self,
        .count = (uint64_t)request->row_count * request->seed_count,
        .mode = choose_mode(request),
        .next = next_run,
        .execute = execute_run,
        .on_result = handle_result,
    };
    struct campaign_limits limits = request->limits;
    limits.hides_progress |= campaign.mode == CAMPAIGN_SEQUENTIAL && !request->is_series;

    campaign_execute(&campaign, &limits);
    results_add_campaign(results, &campaign);
    align_timelines(results);
    return reporter_close(&self.reporter);
}
