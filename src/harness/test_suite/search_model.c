/* The model checker as a campaign, with one position and one entry per cluster size.
 *
 * As the only search, it explores each size completely.  Alongside the others it runs in rounds,
 * which are limited by state count and use one thread, so that the result is the same on any
 * machine.
 */
#include "harness/test_suite/search_model.h"

#include <inttypes.h>
#include <string.h>

#include "harness/program_model/model_check.h"
#include "harness/program_model/model_check_report.h"
#include "harness/program_model/model_request.h"
#include "harness/test_suite/scenario_search.h"
#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/save.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/scenario/setting.h"
#include "report/command_line.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/threads/waiting.h"

enum { ROUND_STATES_MIN = 100000, ROUND_GROWTH = 4, ROUND_STATES_MAX = 25600000 };

/* Most rules matter only after certain faults.  If a rule is broken and the user has chosen no
 * faults, these bounds are tried one by one; together they would have too many states. */
static const uint8_t faults_for_rules[][BOUND_COUNT] = {
    { [BOUND_KILLS] = 1 },
    { [BOUND_CUTS] = 1 },
    { [BOUND_PARTITIONS] = 1 },
    { [BOUND_LATE] = 1, [BOUND_RESIGNS] = 1 },
    { [BOUND_KILLS] = 2 },
    { [BOUND_KILLS] = 1, [BOUND_LATE] = 1 },
    { [BOUND_KILLS] = 1, [BOUND_PARTITIONS] = 1 },
    { [BOUND_KILLS] = 2, [BOUND_LOSSES] = 1 },
};

struct model_search {
    const struct test_request *request;
    struct model_progress *progress;
    struct reporter *reporter;
};

static bool is_only_search(const struct test_request *request) {
    return request->searches == 1u << SEARCH_MODEL;
}

struct number_range search_model_cluster_sizes(const struct test_request *request) {
    struct number_range nodes = request->nodes;
    if (is_only_search(request) && request->has_nodes)
        return nodes;

    if (nodes.first < TEST_DEFAULT_NODES && nodes.last >= TEST_DEFAULT_NODES)
        nodes.first = TEST_DEFAULT_NODES;
    if (is_only_search(request))
        nodes.last = nodes.first;
    else if (nodes.last > EXPLORE_NODES_MAX)
        nodes.last = EXPLORE_NODES_MAX;
    return nodes;
}

static enum campaign_next next_run(struct campaign *campaign, struct campaign_run *run) {
    const struct model_search *self = campaign->context;
    self->progress->is_done |= run->order.position >= campaign->count;
    if (self->progress->is_done || (campaign->runs_executed > 0 && !is_only_search(self->request)))
        return NEXT_NONE;

    struct settings settings = *self->request->settings;
    settings.nodes =
        (uint8_t)(search_model_cluster_sizes(self->request).first + run->order.position);
    settings.seed = 0;
    settings.engine = ENGINE_SIM;
    settings.specified_mask |= SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE);

    /* The user's time limits do not apply to model time. */
    settings_unset(&settings, SETTING_RECOVER);
    settings_unset(&settings, SETTING_MAX_DOWNTIME);

    struct diagnostics diagnostics;
    const bool is_valid = run_header_build(&settings, NULL, NULL, &run->spec.header, &diagnostics);
    ENSURE(is_valid);

    run->spec.header.engine = ENGINE_CHECK;
    text_format(run->name, sizeof run->name, MODEL_GROUP ", %d nodes", settings.nodes);
    return NEXT_RUN;
}

/* ---- one check ---- */

static const struct run_spec *current_spec; /* the callbacks of a search have no context */

static bool must_stop(void) {
    return run_must_stop(current_spec);
}

static void show_progress(const struct search_stats *stats) {
    waiting_set_headline(text_temp("%s states, all paths of %" PRIu32 " steps%s",
                                   short_count(stats->states).data, stats->depth,
                                   stats->liveness_checked_states > 0 ? "; checking recovery" : ""),
                         TIME_NEVER, "");
}

static void prepare_check(const struct model_search *self, struct campaign_run *run) {
    struct model_check *check = memset(run->private_data, 0, sizeof *check);
    check->header = run->spec.header;
    check->trace_path = run->spec.scratch_trace_path;
    check->request = *self->request->model;
    check->request.config.cluster.node_count = run->spec.header.cluster.node_count;

    struct search_limits *limits = &check->request.limits;
    current_spec = &run->spec;
    limits->is_interrupted = must_stop;
    limits->progress = self->request->limits.hides_progress ? NULL : show_progress;
    if (is_only_search(self->request))
        return;

    limits->jobs = 1;
    if (self->progress->states_max < limits->states_max)
        limits->states_max = self->progress->states_max;
}

static enum err run_checks(const struct model_search *self, struct campaign_run *run,
                           struct err_info *info) {
    const struct model_request *requested = self->request->model;
    const bool chooses_faults =
        requested->config.cluster.broken_rules.bits != 0 && !requested->has_fault_bounds;
    struct model_check *check = run->private_data;
    struct explore_config *config = &check->request.config;

    for (size_t i = 0; i < COUNT_OF(faults_for_rules); i++) {
        prepare_check(self, run);
        if (chooses_faults) {
            memcpy(config->bound, faults_for_rules[i], sizeof config->bound);
            config->checks_liveness = config->cluster.policy != QUORUM_NONE &&
                                      explore_checks_property(config, PROPERTY_RECOVERY);
        }

        const enum err err = model_check_run(check, info);
        if (err != ERR_NONE || !chooses_faults || check->outcome != MODEL_CHECK_PASSED)
            return err;
    }

    return ERR_NONE;
}

static bool can_explore(const struct model_check *check) {
    return check->outcome != MODEL_CHECK_REJECTED && check->outcome != MODEL_CHECK_INCONCLUSIVE;
}

/* Without random faults, a pass requires a complete search of at least one cluster size. */
static bool forbids_pass(const struct model_search *self, const struct model_check *check) {
    if (is_only_search(self->request))
        return check->outcome != MODEL_CHECK_PASSED;

    return check->outcome == MODEL_CHECK_STOPPED && self->progress->sizes_done == 0 &&
           self->request->limits.shard.index <= 1 && !test_has_search(self->request, SEARCH_RANDOM);
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    const struct model_search *self = campaign->context;
    const struct model_check *check = run->private_data;
    struct run_result *result = &run->result;
    struct err_info info = {};

    const enum err err = run_checks(self, run, &info);
    if (err != ERR_NONE) {
        run_result_from_error(err, &info, result);
        return;
    }

    run->spec.header = check->header;
    result->has_started = true;
    result->has_scratch_trace = check->has_trace;
    result->end_us = check->violation.t_us;
    result->property = model_check_failed_property(check);

    if (result->property != PROPERTY_COUNT) {
        result->verdict.exit = EXIT_VIOLATED;
        result->cause = CAUSE_VIOLATION;
    } else if (forbids_pass(self, check)) {
        result->verdict.exit = EXIT_INCONCLUSIVE;
        result->cause =
            check->outcome == MODEL_CHECK_STOPPED ? CAUSE_ENDED_EARLY : CAUSE_NOT_CHECKED;
    }
}

/* ---- its result ---- */

static const char *repeat_command(const struct model_search *self,
                                  const struct model_check *check) {
    struct results *results = &self->reporter->results;
    const char *states = text_temp("%" PRIu64, check->request.limits.states_max);
    const struct command_line_edits changes = {
        .without = { "time" },
        .with = { { .name = "only", .text = "model" },
                  { .name = "nodes",
                    .text = text_temp("%d", check->request.config.cluster.node_count) },
                  { .name = check->request.limits.jobs == 1 ? "jobs" : NULL, .text = "1" },
                  { is_only_search(self->request) ? NULL : "states", states, .is_setting = true } },
        .unmet_needs = test_unmet_needs(1u << SEARCH_MODEL, check->header.subject),
    };

    return results_format_command(results, &changes);
}

/* A later round with the same cluster size replaces the entry of the earlier one. */
static void update_entry(const struct model_search *self, struct campaign_run *run) {
    const struct model_check *check = run->private_data;
    struct results *results = &self->reporter->results;
    struct model_progress *progress = self->progress;
    if (progress->entry == NULL)
        progress->entry = results_add(results, run->name, MODEL_GROUP);

    struct entry *entry = progress->entry;

    entry->order.position = TEST_SCENARIO_COUNT + SEARCH_MODEL + run->order.position;
    entry->exit_code = run->result.verdict.exit;
    entry->cause = run->result.cause;
    entry->duration_us = run->result.end_us;
    entry->is_skipped = !can_explore(check) && !is_only_search(self->request);
    model_check_report_fill(check, results, entry);

    if (entry->exit_code == EXIT_VIOLATED)
        entry->repeat_command = repeat_command(self, check);
    if (entry->is_skipped)
        results_add_lines(results, &results->notes, text_temp(MODEL_GROUP ": %s", entry->reason));

    results->totals[TOTAL_MODEL_STATES] += (int64_t)check->stats.states - (int64_t)progress->states;
    progress->states = check->stats.states;
    reporter_add(self->reporter, entry, check->outcome == MODEL_CHECK_VIOLATED ? run : NULL);
    if (entry->exit_code == EXIT_VIOLATED && check->outcome != MODEL_CHECK_VIOLATED)
        save_create_dir(&self->reporter->save, results);
}

/* The next round gets more states if this one hit its limit, and otherwise more nodes. */
static void plan_next_round(const struct model_search *self, const struct model_check *check) {
    struct model_progress *progress = self->progress;
    if (check->stats.limit_reached == LIMIT_STATES && !is_only_search(self->request) &&
        progress->states_max < ROUND_STATES_MAX &&
        progress->states_max < self->request->model->limits.states_max)
        progress->states_max *= ROUND_GROWTH;
    else
        *progress = (struct model_progress){ .sizes_done = progress->sizes_done + 1 };

    progress->is_done = !can_explore(check) || model_check_failed_property(check) != PROPERTY_COUNT;
}

static void handle_result(struct campaign *campaign, struct campaign_run *run) {
    const struct model_search *self = campaign->context;
    const struct model_check *check = run->private_data;
    struct results *results = &self->reporter->results;
    if (run->result.err != ERR_NONE) {
        reporter_add(self->reporter, run_entry_add(results, run, MODEL_GROUP), NULL);
        self->progress->is_done = true;
        return;
    }

    /* A round that timed out may have covered less than the previous one. */
    if (check->outcome != MODEL_CHECK_STOPPED || is_only_search(self->request) ||
        check->stats.states > self->progress->states)
        update_entry(self, run);

    results->totals[TOTAL_WAIVED] |= check->program.waived_faults;
    if (can_explore(check) && check->stats.states + check->program.random_run_count > 0)
        results_add_checked(results, &check->unchecked);
    if (check->outcome == MODEL_CHECK_PASSED && is_only_search(self->request))
        model_check_report_limitations(check, results);
    plan_next_round(self, check);
}

void search_model_run_round(const struct test_request *request, struct model_progress *progress,
                            struct reporter *reporter) {
    struct results *results = &reporter->results;
    const struct number_range nodes = search_model_cluster_sizes(request);
    if (nodes.first > nodes.last) {
        results_add_lines(
            results, &results->notes,
            text_temp(MODEL_GROUP ": it supports at most %d nodes", EXPLORE_NODES_MAX));
        progress->is_done = true;
        return;
    }

    struct model_search self = { request, progress, reporter };
    struct campaign campaign = {
        .context = &self,
        .count = nodes.last - nodes.first + 1,
        .private_data_bytes = sizeof(struct model_check),
        .next = next_run,
        .execute = execute_run,
        .on_result = handle_result,
        .positions_started = progress->sizes_done,
    };
    const struct campaign_limits limits = { .shard = request->limits.shard,
                                            .deadline_us = request->limits.deadline_us,
                                            .hides_progress = true };

    if (is_only_search(request) && request->settings->programs.checks_stability)
        results->totals[TOTAL_REQUIRED] |= PROPERTY_BIT(STABILITY);
    if (progress->states_max == 0)
        progress->states_max = ROUND_STATES_MIN;
    campaign_execute(&campaign, &limits);

    progress->is_done |= campaign.ending != ENDING_COMPLETE;
    if (is_only_search(request) || campaign.ending == ENDING_ERROR)
        results_add_campaign(results, &campaign);
}

void search_model_describe(const struct results *results, struct text *out) {
    const char *separator = "";
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (!text_equal(entry->group, MODEL_GROUP) || entry->exit_code != EXIT_PASS ||
            entry->is_skipped)
            continue;

        text_appendf(out, "%s%s", separator, entry->reason);
        separator = "; ";
    }
}
