/* Runs the built-in scenarios that every correct election passes, apart from their optional
 * requirements and time limits. */
#include "harness/test_suite/scenario_search.h"

#include <stdlib.h>

#include "core/base/require.h"
#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/condition.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/waiver.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/setup.h"

static const char *const names[TEST_SCENARIO_COUNT] = {
    "leader-dies",   "all-die-and-return", "leader-in-minority",
    "flapping-node", "lossy-ring",         "everyone-restarts",
};

/* ---- adapting a scenario ---- */

/* Replaces an optional requirement by a wait, and gives any other expectation at least limit_us. */
static void relax_expectation(struct scenario_line *line, int64_t limit_us) {
    struct condition *condition = &line->statement.condition;
    if (!statement_is_expectation(&line->statement))
        return;

    if (line->extra_index > 0) {
        if (!condition_is_endless(condition))
            line->time = condition->duration;
        line->statement = (struct statement){ .kind = STATEMENT_SAY };
        line->extra_index = 0;
    } else if (condition->has_within) {
        condition->duration.amount = time_max(condition->duration.amount, limit_us);
    }
}

/* Removes waived faults.  Returns false if no fault is left, or if an expectation may depend on a
 * removed one. */
static bool remove_waived_faults(struct scenario *scenario, unsigned waived) {
    const unsigned probabilistic = SURVIVES(LOSS) | SURVIVES(DUPLICATE) | SURVIVES(REORDER);
    unsigned all = 0;

    for (int i = 0; i < scenario->count; i++) {
        struct statement *statement = &scenario->line[i].statement;
        if (statement->kind != STATEMENT_COMMAND && statement->kind != STATEMENT_ASK)
            continue;

        const unsigned faults = waiver_faults_of_command(&statement->command);
        all |= faults;
        if ((faults & waived) != 0)
            *statement = (struct statement){ .kind = STATEMENT_SAY };
    }

    return (all & ~waived) != 0 && (all & waived & ~probabilistic) == 0;
}

/* Adapts the scenario to the test and writes its header.  Returns NULL, or the reason why it does
 * not apply. */
static const char *adapt_scenario(const struct test_request *request, struct scenario *scenario,
                                  struct trace_header *out) {
    struct settings settings = *request->settings;
    settings.specified_mask |= SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE);
    settings.engine = ENGINE_SIM;
    settings.seed = request->seeds.first;

    settings.nodes = (uint8_t)time_max((int64_t)request->nodes.first, TEST_DEFAULT_NODES);
    if (settings_have(&scenario->settings, SETTING_NODES))
        settings.nodes = scenario->settings.nodes;

    struct diagnostics diagnostics;
    if (!set_is_empty(settings.programs.voters))
        return "every node would have to vote";
    if (settings.nodes < request->nodes.first || settings.nodes > request->nodes.last)
        return "a different number of nodes is needed";
    if (!run_header_build(&settings, scenario, NULL, out, &diagnostics))
        return "different timers are needed";

    scenario_resolve_durations(scenario, &out->cluster.timers);
    if (out->subject->has_known_rules)
        return out->cluster.policy == QUORUM_NONE && scenario->intended_for[0] != '\0'
                   ? "a quorum is needed"
                   : NULL;

    scenario->extra_count = 0;
    for (int i = 0; i < scenario->count; i++)
        relax_expectation(&scenario->line[i], test_recover_us(request));
    return NULL;
}

/* ---- the campaign ---- */

static enum campaign_next next_run(struct campaign *campaign, struct campaign_run *run) {
    struct scenario_search *self = campaign->context;
    struct results *results = &self->reporter->results;
    if (run->order.position >= campaign->count || test_is_over(results))
        return NEXT_NONE;

    const char *name = names[run->order.position];
    struct diagnostics diagnostics;
    free(self->scenario);
    self->scenario = setup_load_builtin(name, &diagnostics);
    ENSURE(self->scenario != NULL);

    text_copy(run->name, sizeof run->name, name);
    run->spec = (struct run_spec){ self->request->spec.header, self->scenario, .source_name = name,
                                   .observes_last_fault = true, .collects_details = true };
    self->skip_reason = adapt_scenario(self->request, self->scenario, &run->spec.header);
    if (!remove_waived_faults(self->scenario, (unsigned)results->totals[TOTAL_WAIVED]))
        self->skip_reason = "a waived fault is needed";
    run->is_recorded = run->spec.header.subject->runs_command;
    return NEXT_RUN;
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    const struct scenario_search *self = campaign->context;

    if (self->skip_reason == NULL)
        run_execute(&run->spec, NULL, &run->result);
    else
        run->result.has_started = true; /* otherwise the campaign would abort */
}

static void add_skipped_entry(struct results *results, const struct campaign_run *run,
                              const char *reason) {
    struct entry *entry = results_add(results, run->name, SCENARIOS_GROUP);
    entry->order = run->order;
    entry->is_skipped = true;
    entry->reason = reason;
}

static void handle_result(struct campaign *campaign, struct campaign_run *run) {
    const struct scenario_search *self = campaign->context;
    struct results *results = &self->reporter->results;
    if (test_run_was_interrupted(&run->result))
        return;

    if (self->skip_reason != NULL || run->result.cause == CAUSE_UNEXECUTABLE) {
        add_skipped_entry(results, run,
                          self->skip_reason != NULL ? self->skip_reason
                                                    : "a fault had no target node");
        return;
    }

    struct entry *entry = run_entry_add(results, run, SCENARIOS_GROUP);

    const bool has_failed = entry->exit_code == EXIT_VIOLATED;
    if (has_failed)
        test_set_repeat_command(results, entry, SEARCH_SCENARIOS, entry->seed, NULL);

    reporter_add(self->reporter, entry,
                 has_failed || self->reporter->request.save_path != NULL ? run : NULL);
    entry->scenario = NULL;
}

void scenario_search_run(struct scenario_search *self, uint64_t count) {
    struct campaign *campaign = &self->campaign;
    campaign->context = self;
    campaign->count = count;
    campaign->next = next_run;
    campaign->execute = execute_run;
    campaign->on_result = handle_result;

    campaign_execute(campaign, &self->request->limits);
    free(self->scenario);
    self->scenario = NULL;
}

void scenario_search_end(const struct scenario_search *self) {
    struct results *results = &self->reporter->results;
    struct campaign campaign = self->campaign;

    /* With unlimited seeds, the number of random runs decides whether the time was sufficient. */
    if (campaign.runs_remaining > 0 && !self->request->has_seeds &&
        test_has_search(self->request, SEARCH_RANDOM)) {
        results_add_lines(results, &results->notes,
                          "some scenarios: the test ended before they ran");
        campaign.runs_remaining = 0;
    }

    results_add_campaign(results, &campaign);
}
