/* Writes and work are reported a while after they happen, so all of this is judged in hindsight. */
#include "systems/subject/scenario/workload.h"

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
#include "systems/subject/trace/commands.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

/* ---- are the clients served? ---- */

/* Is the demand about this client? */
static bool is_asked(const struct state *state, const struct write_demand *demand, uint8_t client) {
    const struct node_set with_client = system_state(state)->with_client;
    if (!set_is_empty(demand->who))
        return set_has(set_and(demand->who, with_client), client);
    return system_state(state)->writes.has_outside ? client == CLIENT_OUTSIDE
                                                   : set_has(with_client, client);
}

/* Returns where the client's latest run of writes without a pause begins, but not before the
 * demand.  A first write within WRITES_GAP_US leaves no pause. */
static int64_t run_begins_us(const struct client_writes *client,
                             const struct write_demand *demand) {
    return client->unbroken_us <= demand->from_us + WRITES_GAP_US ? demand->from_us
                                                                  : client->unbroken_us;
}

static bool meets(const struct client_writes *client, const struct write_demand *demand) {
    return client->last_asked_us >= demand->from_us && client->reported_us <= demand->by_us &&
           client->last_us >= run_begins_us(client, demand) + demand->for_us;
}

/* Takes in which clients meet the demand by now.  Call it after each event. */
static void note_writes(const struct state *state, struct write_demand *demand) {
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        demand->is_met[client] |= meets(&system_state(state)->writes.client[client], demand);
}

/* Is the demand met? */
static bool has_writes(const struct state *state, const struct write_demand *demand) {
    bool any = false, all = true;
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (!is_asked(state, demand, client))
            continue;
        any |= demand->is_met[client];
        all &= demand->is_met[client];
    }

    return any && (all || set_is_empty(demand->who));
}

/* Is the demand about some client, and has none of those met it?  If not, and `why` is not NULL, it
 * adds "; ..." to that. */
static bool lacks_writes(const struct state *state, const struct write_demand *demand,
                         struct text *why) {
    bool has_client = false;
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (!is_asked(state, demand, client))
            continue;

        has_client = true;
        if (!demand->is_met[client])
            continue;

        if (why != NULL)
            text_addf(why, "; %s was served", client_name(client).data);
        return false;
    }

    if (!has_client && why != NULL)
        text_addf(why, "; no client runs on %s", short_names(demand->who).data);
    return has_client;
}

/* Is it known at now_us that the writes have not gone on without a pause since the demand began? */
static bool writes_have_paused(const struct state *state, const struct write_demand *demand,
                               int64_t now_us) {
    bool any = false, all = true;
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        const struct client_writes *writes = &system_state(state)->writes.client[client];
        if (!is_asked(state, demand, client))
            continue;

        const bool is_silent = now_us > time_max(writes->last_us, demand->from_us) + WRITES_LAG_US;
        const bool has_paused = !demand->is_met[client] &&
                                (is_silent || run_begins_us(writes, demand) != demand->from_us);
        any |= has_paused;
        all &= has_paused;
    }

    return set_is_empty(demand->who) ? all : any;
}

/* Adds "; ..." about the clients that do not meet the demand. */
static void add_unserved(const struct state *state, const struct write_demand *demand,
                         struct text *out) {
    if (set_is_empty(demand->who) && !system_state(state)->writes.has_outside) {
        text_addf(out, "; the last write was acknowledged at %s",
                  short_seconds(system_state(state)->writes.last_us).data);
        return;
    }

    const struct node_set with_client = system_state(state)->with_client;
    if (!set_is_empty(demand->who) && set_is_empty(set_and(demand->who, with_client)))
        text_addf(out, "; no client runs on %s", short_names(demand->who).data);

    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        const struct client_writes *writes = &system_state(state)->writes.client[client];
        if (!is_asked(state, demand, client) || demand->is_met[client])
            continue;

        text_addf(out, "; %s ", client_name(client).data);
        if (writes->last_us == 0)
            text_add(out, "was never served");
        else if (run_begins_us(writes, demand) != demand->from_us)
            text_addf(out, "had to wait until %s", short_seconds(writes->unbroken_us).data);
        else
            text_addf(out, "was last served at %s", short_seconds(writes->last_us).data);
    }
}

/* The nodes are those that WHO stands for when it first stands for any.  `writes` holds until a
 * pause is known, so only an `expect` with `for` fails before its end. */
static int64_t look_for_writes(const struct condition_query *query, struct condition_watch *watch) {
    const struct condition *condition = query->condition;
    const struct state *state = query->state;
    const int64_t now_us = query->now_us, span_us = condition_span_us(condition, state);
    const bool is_negated = system_condition_is(condition, SYSTEM_CONDITION_UNSERVED);
    struct write_demand *demand = &system_watch(watch)->demand;

    if (watch->begun_us == TIME_NEVER) {
        watch->begun_us = now_us;
        *demand = (struct write_demand){
            .from_us = now_us,
            .by_us = condition->has_within || is_negated ? now_us + span_us : TIME_NEVER,
            .for_us = condition->lasting && !is_negated ? span_us : 0,
        };
    }

    if (query->has_who && set_is_empty(demand->who)) {
        demand->who = query->who;
        if (set_is_empty(demand->who))
            return TIME_NEVER;
    }

    note_writes(state, demand);
    if (is_negated) {
        const bool has_none = lacks_writes(state, demand, NULL);
        watch->since_us = has_none ? watch->begun_us : TIME_NEVER;
        watch->again_us = demand->by_us + WRITES_LAG_US;
        return has_none && now_us >= watch->again_us ? now_us : TIME_NEVER;
    }

    watch->since_us = writes_have_paused(state, demand, now_us) ? TIME_NEVER : watch->begun_us;
    watch->again_us = now_us + WRITES_GAP_US;
    return has_writes(state, demand) ? now_us : TIME_NEVER;
}

static void explain_writes(const struct condition_query *query, const struct condition_watch *watch,
                           struct text *out) {
    if (system_condition_is(query->condition, SYSTEM_CONDITION_UNSERVED))
        (void)lacks_writes(query->state, &system_watch(watch)->demand, out);
    else
        add_unserved(query->state, &system_watch(watch)->demand, out);
}

static enum condition_outlook writes_outlook(const struct condition_query *query,
                                             const struct condition_watch *watch) {
    const struct write_demand *demand = &system_watch(watch)->demand;
    const struct state *state = query->state;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(demand->who, node) && !demand->is_met[node] &&
            (health_client_is_starved(state, node) || set_has(health_exited(state), node)))
            return OUTLOOK_FAILING;
    }

    return OUTLOOK_OPEN;
}

const struct condition_judge writes_judge = {
    .look = look_for_writes,
    .outlook = writes_outlook,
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

/* Have the clients read their writes back since this condition was first checked? */
static bool is_read_back(const struct condition_query *query, const struct condition_watch *watch) {
    return system_state(query->state)->writes.checked_us >= watch->begun_us;
}

static void explain_read(const struct condition_query *query, const struct condition_watch *watch,
                         struct text *out) {
    text_add(out, is_read_back(query, watch) ? "; " : "; not read back: ");
    writes_describe(&system_state(query->state)->writes, out);
}

static bool nothing_is_lost(const struct condition_query *query, struct condition_watch *watch) {
    return is_read_back(query, watch) && system_state(query->state)->writes.lost == 0;
}

static enum condition_outlook lost_writes_outlook(const struct condition_query *query,
                                                  const struct condition_watch *watch) {
    if (system_state(query->state)->writes.lost == 0)
        return OUTLOOK_OPEN;
    return is_read_back(query, watch) ? OUTLOOK_LOST : OUTLOOK_FAILING;
}

const struct condition_judge lost_writes_judge = {
    .prepare = prepare_read,
    .holds = nothing_is_lost,
    .outlook = lost_writes_outlook,
    .explain = explain_read,
};

/* Clients that have never had an answer have shown nothing. */
static bool reads_are_fresh(const struct condition_query *query, struct condition_watch *watch) {
    const struct stale_reads *stale = &system_state(query->state)->stale;
    return is_read_back(query, watch) && stale->lookups > 0 &&
           stale->count == system_watch(watch)->stale_reads;
}

static enum condition_outlook stale_reads_outlook(const struct condition_query *query,
                                                  const struct condition_watch *watch) {
    if (system_state(query->state)->stale.count <= system_watch(watch)->stale_reads)
        return OUTLOOK_OPEN;
    return is_read_back(query, watch) ? OUTLOOK_LOST : OUTLOOK_FAILING;
}

static void explain_stale_reads(const struct condition_query *query,
                                const struct condition_watch *watch, struct text *out) {
    const struct stale_reads *stale = &system_state(query->state)->stale;
    if (!is_read_back(query, watch)) {
        explain_read(query, watch, out);
    } else if (stale->lookups == 0) {
        text_add(out, "; no `lookup` was answered");
    } else {
        text_add(out, "; ");
        stale_describe(stale->count, &stale->longest, out);
    }
}

static void forget_stale_reads(const struct condition_query *query, struct condition_watch *watch) {
    system_watch(watch)->stale_reads = system_state(query->state)->stale.count;
}

const struct condition_judge stale_reads_judge = {
    .prepare = prepare_read,
    .holds = reads_are_fresh,
    .outlook = stale_reads_outlook,
    .explain = explain_stale_reads,
    .decided = forget_stale_reads,
};

/* ---- outages and split brains ---- */

static bool clients_have_caught_up(const struct condition_query *query,
                                   const struct condition_watch *watch, int64_t *again_us) {
    if (!system_state(query->state)->has_clients)
        return true;

    /* A shorter time than WRITES_GAP_US between two writes is no outage, so look again then. */
    if (query->condition->kind == CONDITION_OUTAGE)
        *again_us = query->now_us + WRITES_GAP_US;
    return is_read_back(query, watch);
}

static const struct condition_meter clients_meter = {
    .request = request_read,
    .has_caught_up = clients_have_caught_up,
    .longest_outage = state_write_outage,
    .explain = explain_read,
};

static bool work_has_caught_up(const struct condition_query *query,
                               const struct condition_watch *watch, int64_t *again_us) {
    const int64_t now_us = query->now_us;
    if (query->condition->kind == CONDITION_UNSPLIT) {
        *again_us = watch->begun_us + WORK_LAG_US;
        return now_us >= *again_us;
    }

    /* Only its next work shows that a service has not just stopped working. */
    const struct availability current = state_availability(query->state, now_us);
    const int64_t worked_us = work_cost(&system_state(query->state)->work, now_us).worked_us;
    if (set_is_empty(current.able) || worked_us >= time_min(watch->begun_us, now_us))
        return true;

    *again_us = current.until_us;
    return false;
}

static const struct condition_meter work_meter = {
    .has_caught_up = work_has_caught_up,
    .replaces_outages = true,
};

const struct condition_meter *workload_meter(const struct state *state) {
    return state_goes_by_work(state) ? &work_meter : &clients_meter;
}
