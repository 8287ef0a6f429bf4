/* Workload conditions.  Writes and work are reported with a delay, so they are checked after the
 * fact. */
#include "systems/subject/scenario/workload_meter.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/condition.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "systems/subject/scenario/conditions.h"
#include "systems/subject/scenario/watch.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

/* ---- `writes` ---- */

static bool applies_to_client(const struct state *state,
                              const struct write_requirement *requirement, uint8_t client) {
    const struct node_set with_client = system_state(state)->client_nodes;
    if (!set_is_empty(requirement->nodes))
        return set_has(set_intersect(requirement->nodes, with_client), client);
    return system_state(state)->writes.has_external_client ? client == CLIENT_EXTERNAL
                                                           : set_has(with_client, client);
}

/* Returns the start of the client's latest gapless series of writes, but no earlier than
 * requirement->from_us.  A first write within WRITES_GAP_US leaves no gap. */
static int64_t acked_since_us(const struct client_writes *client,
                              const struct write_requirement *requirement) {
    return client->acked_since_us <= requirement->from_us + WRITES_GAP_US ? requirement->from_us
                                                                          : client->acked_since_us;
}

static bool meets_requirement(const struct client_writes *client,
                              const struct write_requirement *requirement) {
    return client->last_requested_us >= requirement->from_us &&
           client->batch_start_us <= requirement->deadline_us &&
           client->last_us >= acked_since_us(client, requirement) + requirement->duration_us;
}

/* Records which clients meet the requirement.  Call after each event. */
static void update_requirement(const struct state *state, struct write_requirement *requirement) {
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        requirement->is_met[client] |=
            meets_requirement(&system_state(state)->writes.client[client], requirement);
}

static bool has_writes(const struct state *state, const struct write_requirement *requirement) {
    bool any = false, all = true;
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (!applies_to_client(state, requirement, client))
            continue;
        any |= requirement->is_met[client];
        all &= requirement->is_met[client];
    }

    return any && (all || set_is_empty(requirement->nodes));
}

/* Returns true if a gap in the writes since requirement->from_us is known at now_us. */
static bool writes_have_paused(const struct state *state,
                               const struct write_requirement *requirement, int64_t now_us) {
    bool any = false, all = true;
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        const struct client_writes *writes = &system_state(state)->writes.client[client];
        if (!applies_to_client(state, requirement, client))
            continue;

        const bool is_silent =
            now_us > time_max(writes->last_us, requirement->from_us) + WRITES_LAG_US;
        const bool has_paused =
            !requirement->is_met[client] &&
            (is_silent || acked_since_us(writes, requirement) != requirement->from_us);
        any |= has_paused;
        all &= has_paused;
    }

    return set_is_empty(requirement->nodes) ? all : any;
}

/* Appends "; ..." for the clients that do not meet the requirement. */
static void append_unserved(const struct state *state, const struct write_requirement *requirement,
                            struct text *out) {
    if (set_is_empty(requirement->nodes) && !system_state(state)->writes.has_external_client) {
        text_appendf(out, "; the last write was acknowledged at %s",
                     short_seconds(system_state(state)->writes.last_us).data);
        return;
    }

    const struct node_set with_client = system_state(state)->client_nodes;
    if (!set_is_empty(requirement->nodes) &&
        set_is_empty(set_intersect(requirement->nodes, with_client)))
        text_appendf(out, "; no client runs on %s", short_names(requirement->nodes).data);

    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        const struct client_writes *writes = &system_state(state)->writes.client[client];
        if (!applies_to_client(state, requirement, client) || requirement->is_met[client])
            continue;

        text_appendf(out, "; %s ", client_name(client).data);
        if (writes->last_us == 0)
            text_append(out, "was never served");
        else if (acked_since_us(writes, requirement) != requirement->from_us)
            text_appendf(out, "had to wait until %s", short_seconds(writes->acked_since_us).data);
        else
            text_appendf(out, "was last served at %s", short_seconds(writes->last_us).data);
    }
}

/* WHO is resolved once, when it first matches a node.  `writes` holds until a gap is known, so only
 * an `expect` with `for` can fail early. */
static int64_t poll_writes(const struct condition_query *query, struct condition_watch *watch) {
    const struct condition *condition = query->condition;
    const struct state *state = query->state;
    const int64_t now_us = query->now_us, span_us = condition_duration_us(condition, state);
    struct write_requirement *requirement = &system_watch(watch)->requirement;

    if (watch->started_us == TIME_NEVER) {
        watch->started_us = now_us;
        *requirement = (struct write_requirement){
            .from_us = now_us,
            .deadline_us = condition->has_within ? now_us + span_us : TIME_NEVER,
            .duration_us = condition->is_sustained ? span_us : 0,
        };
    }

    if (query->has_who && set_is_empty(requirement->nodes)) {
        requirement->nodes = query->who;
        if (set_is_empty(requirement->nodes))
            return TIME_NEVER;
    }

    update_requirement(state, requirement);
    watch->since_us =
        writes_have_paused(state, requirement, now_us) ? TIME_NEVER : watch->started_us;
    watch->recheck_us = now_us + WRITES_GAP_US;
    return has_writes(state, requirement) ? now_us : TIME_NEVER;
}

static void explain_writes(const struct condition_query *query, const struct condition_watch *watch,
                           struct text *out) {
    append_unserved(query->state, &system_watch(watch)->requirement, out);
}

static enum condition_forecast writes_forecast(const struct condition_query *query,
                                               const struct condition_watch *watch) {
    const struct write_requirement *requirement = &system_watch(watch)->requirement;
    const struct state *state = query->state;
    const struct node_set survivors = health_surviving_nodes(state);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(requirement->nodes, node) && !requirement->is_met[node] &&
            (health_client_is_starved(state, node) || !set_has(survivors, node)))
            return FORECAST_FAILING;
    }

    return FORECAST_UNDECIDED;
}

const struct condition_evaluator writes_evaluator = {
    .poll = poll_writes,
    .forecast = writes_forecast,
    .explain = explain_writes,
};

/* ---- reading back ---- */

static bool request_read(const struct state *state, struct command *out) {
    *out = system_command_make(SYSTEM_COMMAND_READ);
    return system_state(state)->has_clients;
}

static bool prepare_read(const struct condition_query *query, struct condition_watch *watch,
                         struct command *out) {
    (void)watch;
    return request_read(query->state, out);
}

/* Returns true if the clients have read back their writes since the watch began. */
static bool is_read_back(const struct condition_query *query, const struct condition_watch *watch) {
    return system_state(query->state)->writes.read_back_until_us >= watch->started_us;
}

static void explain_read(const struct condition_query *query, const struct condition_watch *watch,
                         struct text *out) {
    text_append(out, is_read_back(query, watch) ? "; " : "; not read back: ");
    writes_describe(&system_state(query->state)->writes, out);
}

static bool nothing_is_lost(const struct condition_query *query, struct condition_watch *watch) {
    return is_read_back(query, watch) && system_state(query->state)->writes.lost == 0;
}

static enum condition_forecast lost_writes_forecast(const struct condition_query *query,
                                                    const struct condition_watch *watch) {
    if (system_state(query->state)->writes.lost == 0)
        return FORECAST_UNDECIDED;
    return is_read_back(query, watch) ? FORECAST_FAILED : FORECAST_FAILING;
}

const struct condition_evaluator lost_writes_evaluator = {
    .prepare = prepare_read,
    .holds = nothing_is_lost,
    .forecast = lost_writes_forecast,
    .explain = explain_read,
};

/* The condition needs at least one successful lookup. */
static bool reads_are_fresh(const struct condition_query *query, struct condition_watch *watch) {
    const struct stale_reads *stale = &system_state(query->state)->stale;
    return is_read_back(query, watch) && stale->lookups > 0 &&
           stale->count == system_watch(watch)->stale_reads;
}

static enum condition_forecast stale_reads_forecast(const struct condition_query *query,
                                                    const struct condition_watch *watch) {
    if (system_state(query->state)->stale.count <= system_watch(watch)->stale_reads)
        return FORECAST_UNDECIDED;
    return is_read_back(query, watch) ? FORECAST_FAILED : FORECAST_FAILING;
}

static void explain_stale_reads(const struct condition_query *query,
                                const struct condition_watch *watch, struct text *out) {
    const struct stale_reads *stale = &system_state(query->state)->stale;
    if (!is_read_back(query, watch)) {
        explain_read(query, watch, out);
    } else if (stale->lookups == 0) {
        text_append(out, "; no `lookup` got a reply");
    } else {
        text_append(out, "; ");
        stale_describe(stale->count, &stale->longest, out);
    }
}

static void reset_stale_reads(const struct condition_query *query, struct condition_watch *watch) {
    system_watch(watch)->stale_reads = system_state(query->state)->stale.count;
}

const struct condition_evaluator stale_reads_evaluator = {
    .prepare = prepare_read,
    .holds = reads_are_fresh,
    .forecast = stale_reads_forecast,
    .explain = explain_stale_reads,
    .on_decided = reset_stale_reads,
};

/* ---- outages ---- */

static bool clients_have_caught_up(const struct condition_query *query,
                                   const struct condition_watch *watch, int64_t *next_check_us) {
    if (!system_state(query->state)->has_clients)
        return true;

    /* A gap shorter than WRITES_GAP_US is no outage, so check again after that time. */
    *next_check_us = query->now_us + WRITES_GAP_US;
    return is_read_back(query, watch);
}

static const struct condition_meter clients_meter = {
    .request = request_read,
    .has_caught_up = clients_have_caught_up,
    .longest_outage = state_longest_write_outage,
    .explain = explain_read,
};

static bool work_has_caught_up(const struct condition_query *query,
                               const struct condition_watch *watch, int64_t *next_check_us) {
    const int64_t now_us = query->now_us;

    /* Only the next work line proves that the service has not just stopped. */
    const struct availability current = state_availability(query->state, now_us);
    const int64_t worked_us = work_metrics(&system_state(query->state)->work, now_us).worked_us;
    if (set_is_empty(current.serving) || worked_us >= time_min(watch->started_us, now_us))
        return true;

    *next_check_us = current.until_us;
    return false;
}

static const struct condition_meter work_meter = {
    .has_caught_up = work_has_caught_up,
    .replaces_outages = true,
};

const struct condition_meter *workload_meter(const struct state *state) {
    return state_is_measured_by_work(state) ? &work_meter : &clients_meter;
}
