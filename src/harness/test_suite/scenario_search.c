/* Every correct election passes these scenarios, but for their extra demands and time limits. */
#include "harness/test_suite/scenario_search.h"

#include <stdlib.h>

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
#include "runtime/session/setup.h"

static const char *const names[TEST_SCENARIO_COUNT] = {
    "leader-dies",   "all-die-and-return", "leader-in-minority",
    "flapping-node", "lossy-ring",         "everyone-restarts",
};

/* ---- fitting a scenario ---- */

/* Lets an extra demand only take its time, and any other expectation wait for at least so long. */
static void relax(struct scenario_line *line, int64_t limit_us) {
    struct condition *condition = &line->statement.condition;
    if (line->statement.kind != STATEMENT_EXPECT)
        return;

    if (line->demand > 0) {
        if (!condition_is_endless(condition))
            line->time = condition->span;
        line->statement = (struct statement){ .kind = STATEMENT_SAY };
        line->demand = 0;
    } else if (condition->has_within) {
        condition->span.amount = time_max(condition->span.amount, limit_us);
    }
}

/* Takes waived faults out.  Returns false if none is left, or if an expectation may rest on one. */
static bool spare(struct scenario *scenario, unsigned waived) {
    const unsigned by_chance = SURVIVES(LOSS) | SURVIVES(DUPLICATE) | SURVIVES(REORDER);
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

    return (all & ~waived) != 0 && (all & waived & ~by_chance) == 0;
}

/* Returns why the scenario does not suit the test, or else NULL and its header. */
static const char *fit(const struct test_request *request, struct scenario *scenario,
                       struct trace_header *out) {
    struct settings settings = *request->settings;
    settings.given |= SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE);
    settings.engine = ENGINE_SIM;
    settings.seed = request->seeds.first;

    settings.nodes = (uint8_t)time_max((int64_t)request->nodes.first, TEST_USUAL_NODES);
    if (settings_have(&scenario->header, SETTING_NODES))
        settings.nodes = scenario->header.nodes;

    struct diagnostics wrong;
    if (!set_is_empty(settings.programs.voters))
        return "every node would have to vote";
    if (settings.nodes < request->nodes.first || settings.nodes > request->nodes.last)
        return "another number of nodes is needed";
    if (!setup_header(&settings, scenario, NULL, out, &wrong))
        return "other timers are needed";

    scenario_use_real_times(scenario, &out->elect.timers);
    if (out->subject->has_known_rules)
        return out->elect.policy == QUORUM_NONE && scenario->suits[0] != '\0' ? "a quorum is needed"
                                                                              : NULL;

    scenario->demand_count = 0;
    for (int i = 0; i < scenario->count; i++)
        relax(&scenario->line[i], test_recover_us(request));
    return NULL;
}

/* ---- the campaign ---- */

static enum campaign_next next(struct campaign *campaign, struct campaign_run *run) {
    struct scenario_search *self = campaign->context;
    struct results *results = &self->reporter->results;
    if (run->place.position >= campaign->count || test_is_over(results))
        return NEXT_NONE;

    const char *name = names[run->place.position];
    struct diagnostics wrong;
    free(self->scenario);
    self->scenario = setup_load_builtin(name, &wrong);
    if (self->scenario == NULL) {
        results->lacks_memory = true;
        return NEXT_NONE;
    }

    text_copy(run->name, sizeof run->name, name);
    run->spec = (struct run_spec){ self->request->spec.header, self->scenario, .source = name,
                                   .observes_last_fault = true, .wants_account = true };
    self->why_skipped = fit(self->request, self->scenario, &run->spec.header);
    if (!spare(self->scenario, (unsigned)results->total[TOTAL_WAIVED]))
        self->why_skipped = "a waived fault is needed";
    run->is_recorded = run->spec.header.subject->runs_command;
    return NEXT_RUN;
}

static void play(const struct campaign *campaign, struct campaign_run *run) {
    const struct scenario_search *self = campaign->context;

    if (self->why_skipped == NULL)
        run_play(&run->spec, NULL, &run->result);
    else
        run->result.has_started = true; /* or the campaign would give up */
}

static void skip(struct results *results, const struct campaign_run *run, const char *why) {
    struct entry *entry = results_add(results, run->name, SCENARIOS_GROUP);
    if (entry == NULL)
        return;

    entry->place = run->place;
    entry->is_skipped = true;
    entry->reason = why;
}

static void take(struct campaign *campaign, struct campaign_run *run) {
    const struct scenario_search *self = campaign->context;
    struct results *results = &self->reporter->results;
    if (test_run_is_void(&run->result))
        return;

    if (self->why_skipped != NULL || run->result.cause == CAUSE_UNPLAYABLE) {
        skip(results, run,
             self->why_skipped != NULL ? self->why_skipped : "a fault found no node to strike");
        return;
    }

    struct entry *entry = run_entry_add(results, run, SCENARIOS_GROUP);
    if (entry == NULL)
        return;

    const bool has_failed = entry->exit == EXIT_VIOLATED;
    if (has_failed)
        test_add_repeat(results, entry, SEARCH_SCENARIOS, entry->seed, NULL);

    reporter_take(self->reporter, entry,
                  has_failed || self->reporter->request.keep != NULL ? run : NULL);
    entry->scenario = NULL;
}

void scenario_search_play(struct scenario_search *self, uint64_t count) {
    struct campaign *campaign = &self->campaign;
    campaign->context = self;
    campaign->count = count;
    campaign->next = next;
    campaign->play = play;
    campaign->take = take;

    campaign_play(campaign, &self->request->limits);
    free(self->scenario);
    self->scenario = NULL;
}

void scenario_search_end(const struct scenario_search *self) {
    struct results *results = &self->reporter->results;
    struct campaign campaign = self->campaign;

    /* Beside endless seeds, the number of their runs decides whether the time was enough. */
    if (campaign.unplayed > 0 && !self->request->has_seeds &&
        test_has_search(self->request, SEARCH_RANDOM)) {
        results_add_lines(results, &results->notes, "some scenarios: the test ended before them");
        campaign.unplayed = 0;
    }

    results_add_campaign(results, &campaign);
}
