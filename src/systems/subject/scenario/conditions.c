/* The table of system conditions, and the evaluators for fencing, log, action and steady-state
 * conditions. */
#include "systems/subject/scenario/conditions.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/condition.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/scenario/steady.h"
#include "systems/subject/scenario/watch.h"
#include "systems/subject/scenario/workload_meter.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/log_search.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

/* ---- fencing ---- */

/* Discards earlier fencings of `nodes`, so that only later ones count. */
static void reset_fence_counts(struct system_watch *data, const struct state *state,
                               struct node_set nodes) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(nodes, node))
            data->fence_count[node] = system_state(state)->node[node].fence_count;
    }
}

static struct node_set fenced_targets(const struct system_watch *data, const struct state *state) {
    struct node_set fenced = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (system_state(state)->node[node].fence_count > data->fence_count[node])
            fenced = set_with(fenced, node);
    }

    return set_intersect(fenced, data->fence_targets);
}

static bool fencing_holds(const struct condition_query *query, struct condition_watch *watch) {
    struct system_watch *data = system_watch(watch);

    /* Resolve the targets only once, because a fenced node loses the role that selected it. */
    if (set_is_empty(data->fence_targets))
        data->fence_targets = query->who;

    const struct node_set fenced = fenced_targets(data, query->state);
    return !set_is_empty(fenced) && (!query->has_who || set_equal(fenced, data->fence_targets));
}

static void explain_fencing(const struct condition_query *query,
                            const struct condition_watch *watch, struct text *out) {
    const struct system_watch *data = system_watch(watch);
    const struct node_set fenced = fenced_targets(data, query->state);

    if (set_is_empty(data->fence_targets))
        text_append(out, "its selector matches no node");
    else
        text_appendf(out, "no new fencing of %s",
                     short_names(set_minus(data->fence_targets, fenced)).data);
}

static void fencing_decided(const struct condition_query *query, struct condition_watch *watch) {
    struct system_watch *data = system_watch(watch);
    reset_fence_counts(data, query->state, data->fence_targets);
    data->fence_targets = SET_EMPTY;
}

static const struct condition_evaluator fencing_evaluator = {
    .holds = fencing_holds,
    .explain = explain_fencing,
    .on_decided = fencing_decided,
};

/* ---- logs ---- */

static bool prepare_search(const struct condition_query *query, struct condition_watch *watch,
                           struct command *out) {
    system_watch(watch)->search_number = 0;
    if (set_is_empty(query->who))
        return false;

    *out = system_command_make(SYSTEM_COMMAND_SEARCH_LOG);
    out->nodes = query->who;

    struct system_command *search = system_command(out);
    text_copy(search->search_text, sizeof search->search_text, query->condition->text);
    search->is_since_start = system_condition_is(query->condition, SYSTEM_CONDITION_NO_LOG);

    system_watch(watch)->search_number = system_state(query->state)->log_search.number + 1;
    return true;
}

/* Returns the result of the watch's log search.  Returns SEARCH_INCOMPLETE if there were no logs to
 * search, or if another search replaced this one. */
static enum search_result result_of_search(const struct condition_query *query,
                                           const struct condition_watch *watch) {
    const struct log_search *search = &system_state(query->state)->log_search;
    const uint64_t number = system_watch(watch)->search_number;
    if (search->number < number)
        return SEARCH_PENDING;

    const bool is_same_search =
        search->number == number && text_equal(search->search_text, query->condition->text);
    return is_same_search ? search->result : SEARCH_INCOMPLETE;
}

static bool search_holds(const struct condition_query *query, struct condition_watch *watch) {
    const bool expects_text = system_condition_is(query->condition, SYSTEM_CONDITION_LOGGED);
    return result_of_search(query, watch) == (expects_text ? SEARCH_FOUND : SEARCH_ABSENT);
}

static enum condition_forecast search_forecast(const struct condition_query *query,
                                               const struct condition_watch *watch) {
    return result_of_search(query, watch) == SEARCH_PENDING ? FORECAST_UNDECIDED : FORECAST_FAILED;
}

static void explain_search(const struct condition_query *query, const struct condition_watch *watch,
                           struct text *out) {
    const struct log_search *search = &system_state(query->state)->log_search;
    const uint64_t number = system_watch(watch)->search_number;

    if (number == 0)
        text_append(out, "its selector matches no node");
    else if (search->number > number)
        text_append(out, "the search was canceled by a later one");
    else if (search->number < number)
        text_append(out, "the search did not start in time");
    else
        log_search_describe(search, out);
}

static const struct condition_evaluator log_evaluator = {
    .prepare = prepare_search,
    .holds = search_holds,
    .forecast = search_forecast,
    .explain = explain_search,
};

/* ---- actions ---- */

static bool action_holds(const struct condition_query *query, struct condition_watch *watch) {
    (void)watch;
    const struct last_call *call = &system_state(query->state)->last_call;
    return !set_is_empty(call->nodes) && set_equal(call->succeeded, call->nodes);
}

static enum condition_forecast action_forecast(const struct condition_query *query,
                                               const struct condition_watch *watch) {
    (void)watch;
    const struct last_call *call = &system_state(query->state)->last_call;
    return set_equal(call->ended, call->nodes) ? FORECAST_FAILED : FORECAST_UNDECIDED;
}

static void explain_action(const struct condition_query *query, const struct condition_watch *watch,
                           struct text *out) {
    (void)watch;
    const struct last_call *call = &system_state(query->state)->last_call;
    const struct node_set running = set_minus(call->nodes, call->ended);

    if (set_is_empty(call->nodes))
        text_append(out, "no action was called");
    else if (!set_is_empty(running))
        text_appendf(out, "it is still running on %s", short_names(running).data);
    else
        text_append(out, call->result_text);
}

static const struct condition_evaluator action_evaluator = {
    .holds = action_holds,
    .forecast = action_forecast,
    .explain = explain_action,
};

/* ---- the application ---- */

static bool is_app_settled(const struct condition_query *query, struct condition_watch *watch) {
    return app_has_settled(&system_state(query->state)->app, watch->started_us,
                           query->state->now_us);
}

static const struct condition_evaluator app_evaluator = { .holds = is_app_settled };

/* ---- scheduled jobs ---- */

static bool has_job_begun(const struct condition_query *query, struct condition_watch *watch) {
    const struct work *work = &system_state(query->state)->work;
    const uint8_t leader = state_leader(query->state, query->now_us);
    return leader != NODE_NONE && work->instance[leader].worked_us >= watch->started_us;
}

static const struct condition_evaluator job_evaluator = { .holds = has_job_begun };

/* ---- `served` and `steady` ---- */

static struct node_set unhealthy_nodes(const struct condition_query *query,
                                       const struct condition_watch *watch) {
    return system_condition_is(query->condition, SYSTEM_CONDITION_STEADY)
               ? steady_unhealthy_nodes(query->state, watch->started_us, query->now_us)
               : SET_EMPTY;
}

static bool awaits_app(const struct condition_query *query) {
    const struct app *app = &system_state(query->state)->app;
    return system_condition_is(query->condition, SYSTEM_CONDITION_STEADY) && app_is_checked(app) &&
           app->condition != APP_RECOVERED;
}

static int64_t poll_served_interval(const struct condition_query *query,
                                    struct condition_watch *watch) {
    struct served_interval *interval = &system_watch(watch)->served;
    const int64_t now_us = query->now_us;
    if (watch->started_us == TIME_NEVER || !set_is_empty(unhealthy_nodes(query, watch)))
        *interval = served_interval_begin(now_us);

    watch->started_us = time_min(watch->started_us, now_us);
    watch->recheck_us = now_us + STEADY_POLL_US;
    served_interval_update(interval, query->state, now_us);

    const int64_t until_us =
        time_plus(interval->first_us, steady_window_us(query->state, WORK_DEFAULT_OVERLAP_US));
    return served_interval_has_lasted_until(interval, query->state, until_us, now_us) &&
                   !awaits_app(query)
               ? now_us
               : TIME_NEVER;
}

static void explain_streak(const struct condition_query *query, const struct condition_watch *watch,
                           struct text *out) {
    const struct node_set unhealthy = unhealthy_nodes(query, watch);
    text_append(out, "; ");
    if (!set_is_empty(unhealthy))
        steady_describe_unhealthy(query->state, unhealthy, query->now_us, out);
    else if (system_watch(watch)->served.first_us == TIME_NEVER)
        text_append(out, steady_unserved_text(query->state));
    else if (awaits_app(query))
        text_append(out, "your application did not recover");
    else
        text_append(out, "it did not hold long enough");
}

static const struct condition_evaluator served_interval_evaluator = { .poll = poll_served_interval,
                                                                      .explain = explain_streak };

/* ---- the table ---- */

#define STREAKS_HAVE_NO_FOR                                                                        \
    "this condition always has to hold for a few seconds, and does not accept `for`"
#define NO_FENCING "only a real system whose adapter has `# fencing: yes` can fence a node"
#define NO_APP "only a real system with --app has an application"
#define NO_JOBS "only a service with a capture group `job` or with --every has jobs"
#define NO_ACTIONS "only a real system whose adapter has `# actions:` can run actions"
#define LOGS_HAVE_NO_FOR                                                                           \
    "log conditions do not accept `for`: `log` waits `within` a time, and `no log` checks past "   \
    "lines"

const struct condition_info system_conditions[] = {
    [SYSTEM_CONDITION_WRITES] = {
        .keyword = "writes",
        .listing = COMMON(CONDITIONS),
        .syntax = "writes [WHO]",
        .help = "a real system acknowledges a new write (of each client on WHO)",
        .arguments = ARGUMENTS_NODES,
        .flags = NEEDS_LEADER,
        .evaluator = &writes_evaluator,
        .lag_us = WRITES_LAG_US,
    },
    [SYSTEM_CONDITION_FENCED] = {
        .keyword = "fenced",
        .listing = TOPIC(SYSTEMS),
        .syntax = "fenced [WHO]",
        .help = "a real system has fenced some node, or each of WHO, since the last such line or "
                "the start",
        .arguments = ARGUMENTS_NODES,
        .flags = EXPECT_ONLY | HAS_CUSTOM_EXPLANATION,
        .evaluator = &fencing_evaluator,
        .unsupported_message = NO_FENCING,
    },
    [SYSTEM_CONDITION_LOGGED] = {
        .keyword = "log",
        .listing = TOPIC(SYSTEMS),
        .syntax = "log [WHO] \"TEXT\"",
        .help = "a real system's node (of WHO) has logged TEXT since the last command",
        .arguments = ARGUMENTS_TEXT,
        .flags = EXPECT_ONLY | HAS_CUSTOM_EXPLANATION | WAITS_AFTER_EXIT,
        .evaluator = &log_evaluator,
        .for_error = LOGS_HAVE_NO_FOR,
    },
    [SYSTEM_CONDITION_NO_LOG] = {
        .keyword = "no log",
        .listing = TOPIC(SYSTEMS),
        .syntax = "no log [WHO] \"TEXT\"",
        .help = "no node (of WHO) has logged TEXT since the start",
        .arguments = ARGUMENTS_TEXT,
        .flags = EXPECT_ONLY | HAS_CUSTOM_EXPLANATION | WAITS_AFTER_EXIT | CHECKS_HISTORY,
        .evaluator = &log_evaluator,
        .for_error = LOGS_HAVE_NO_FOR,
    },
    [SYSTEM_CONDITION_ACTION_SUCCEEDS] = {
        .keyword = "action succeeds",
        .listing = TOPIC(SYSTEMS),
        .syntax = "action succeeds",
        .help = "the last `call` or `resign` of a real system succeeds on each of its nodes",
        .arguments = ARGUMENTS_NOTHING,
        .flags = EXPECT_ONLY | HAS_CUSTOM_EXPLANATION | CHECKS_HISTORY,
        .evaluator = &action_evaluator,
        .unsupported_message = NO_ACTIONS,
    },
    [SYSTEM_CONDITION_NOTHING_LOST] = {
        .keyword = "nothing lost",
        .listing = TOPIC(CONDITIONS),
        .syntax = "nothing lost",
        .help = "a real system's clients read back all acknowledged writes, by default within "
                "--set wait-timeout=DUR",
        .arguments = ARGUMENTS_NOTHING,
        .flags = CHECKS_HISTORY | READS_BACK,
        .evaluator = &lost_writes_evaluator,
    },
    [SYSTEM_CONDITION_NO_STALE_READS] = {
        .keyword = "no stale reads",
        .listing = TOPIC(SYSTEMS),
        .syntax = "no stale reads",
        .help = "no read has missed a durable write that was acknowledged before it",
        .arguments = ARGUMENTS_NOTHING,
        .flags = EXPECT_ONLY | CHECKS_HISTORY | READS_BACK,
        .evaluator = &stale_reads_evaluator,
    },
    [SYSTEM_CONDITION_APP_SETTLED] = {
        .keyword = "app settled",
        .listing = TOPIC(RUNNER),
        .syntax = "app settled",
        .help = "the application recovered from the last fault, or its deadline passed, or the "
                "cluster is unavailable too",
        .arguments = ARGUMENTS_NOTHING,
        .evaluator = &app_evaluator,
        .lag_us = 2 * WRITES_LAG_US,
        .unsupported_message = NO_APP,
    },
    [SYSTEM_CONDITION_JOB] = {
        .keyword = "job",
        .listing = TOPIC(RUNNER),
        .syntax = "job",
        .help = "an instance of a scheduled service begins a job, which makes it the `leader`",
        .arguments = ARGUMENTS_NOTHING,
        .evaluator = &job_evaluator,
        .for_error = "the start of a job is an instant, so `job` does not accept `for`",
        .unsupported_message = NO_JOBS,
    },
    [SYSTEM_CONDITION_SERVED] = {
        .keyword = "served",
        .listing = TOPIC(RUNNER),
        .syntax = "served",
        .help = "for a few seconds, clients are served, or a reachable node works or leads",
        .arguments = ARGUMENTS_NOTHING,
        .flags = NEEDS_LEADER,
        .evaluator = &served_interval_evaluator,
        .for_error = STREAKS_HAVE_NO_FOR,
    },
    [SYSTEM_CONDITION_STEADY] = {
        .keyword = "steady",
        .listing = TOPIC(RUNNER),
        .syntax = "steady",
        .help = "like `served`, while all nodes run and have their roles, and the application has "
                "recovered; `ready` compares their data",
        .arguments = ARGUMENTS_NOTHING,
        .flags = NEEDS_LEADER,
        .evaluator = &served_interval_evaluator,
        .for_error = STREAKS_HAVE_NO_FOR,
    },
};

bool system_condition_needs_clients(const struct condition *condition) {
    const struct condition_evaluator *evaluator = condition_info_of(condition)->evaluator;
    return evaluator == &writes_evaluator || evaluator == &lost_writes_evaluator ||
           evaluator == &stale_reads_evaluator ||
           condition_property(condition) == PROPERTY_DURABILITY;
}

const char *system_condition_unsupported_reason(const struct condition *condition,
                                                const struct trace_header *run) {
    const struct condition_evaluator *evaluator = condition_info_of(condition)->evaluator;
    const struct system_setup *setup = system_setup(run);
    if (evaluator == &fencing_evaluator && !setup->has_fencing)
        return NO_FENCING;
    if (evaluator == &action_evaluator && setup->actions[0] == '\0')
        return NO_ACTIONS;
    if (evaluator == &job_evaluator && !header_is_scheduled(run))
        return NO_JOBS;
    if (evaluator == &app_evaluator || condition_property(condition) == PROPERTY_APPLICATION)
        return setup->has_app ? NULL : NO_APP;

    if (condition_property(condition) == PROPERTY_HEALTHY_MEMBERS)
        return "this property is checked after the last line; try `expect role`";
    if (condition_property(condition) == PROPERTY_RISING_TOKENS)
        return setup->groups.has_token
                   ? NULL
                   : "this property is checked only with a capture group `token`";
    if (condition_property(condition) == PROPERTY_STORE_DURABILITY)
        return header_checks_lost_writes(run) ? NULL
                                              : "this property is checked only with `max-lost`";

    const bool needs_limit = condition_property(condition) == PROPERTY_FRESH_READS;
    if ((evaluator == &stale_reads_evaluator || needs_limit) && setup->has_clients) {
        if (!setup->has_lookups)
            return "these clients only write; to read, they need the verb `lookup` and --set "
                   "lookup=yes";
        if (needs_limit && setup->max_stale_us == 0)
            return "this property is checked only with `max-stale`";
        return NULL;
    }

    if (condition_property(condition) != PROPERTY_COUNT &&
        !property_applies(condition->property, run->subject, run->cluster.policy))
        return "this property is not checked in real systems";
    return NULL;
}

void system_begin_watch(struct condition_watch *watch, const struct state *state) {
    system_watch(watch)->stale_reads = system_state(state)->stale.count;
    reset_fence_counts(system_watch(watch), state, set_all(NODES_MAX));
}
