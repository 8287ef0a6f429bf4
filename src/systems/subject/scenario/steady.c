/* Derives availability and health from writes, work lines or roles. */
#include "systems/subject/scenario/steady.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/state.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

#define MIN_WINDOW_US (3 * US_PER_S)
#define OVERLAP_MARGIN_US (2 * US_PER_S)
#define MAX_GAP_US (WRITES_LAG_US + WRITES_GAP_US) /* writes are reported in batches */
/* Maximum skew between two instances starting the same job. */
#define JOB_START_SKEW_US (5 * US_PER_S)

/* ---- availability ---- */

struct node_set steady_reachable_nodes(const struct state *state) {
    const struct node_set voters =
        system_state(state)->has_store ? system_state(state)->system_nodes : state_voters(state);
    const struct node_set running = state_running(state);
    struct node_set found = SET_EMPTY;
    int max_votes = 0;

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const int votes = set_count(set_intersect(state_component(state, node), voters));
        if (!set_has(running, node) || votes < max_votes)
            continue;

        found = set_with(votes > max_votes ? SET_EMPTY : found, node);
        max_votes = votes;
    }

    return found;
}

/* Returns the most recently served client on the majority side; all zero if there is none. */
static struct client_writes latest_internal_client(const struct state *state) {
    const struct client_writes *client = system_state(state)->writes.client;
    const struct node_set reachable = steady_reachable_nodes(state);
    struct client_writes latest = {};

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(reachable, node) && client[node].last_us > latest.last_us)
            latest = client[node];
    }

    return latest;
}

static int64_t longest_idle_timeout_us(const struct work *work) {
    int64_t max_us = 0;
    for (uint8_t lock = 0; lock < work->lock_count; lock++)
        max_us = time_max(max_us, work_idle_timeout_us(work, lock));
    return max_us;
}

/* Returns the time of the last work of `nodes` under each lock, minimized over all locks. */
static int64_t last_work_us(const struct work *work, struct node_set nodes, int64_t now_us) {
    int64_t all_us = work->lock_count > 0 ? now_us : TIME_DISTANT_PAST;

    for (const struct work_lock *lock = work->lock; lock < work->lock + work->lock_count; lock++) {
        int64_t last_us =
            set_is_empty(set_intersect(lock->open, nodes)) ? TIME_DISTANT_PAST : now_us;
        for (uint8_t node = 0; node < NODES_MAX; node++) {
            const struct work_interval *interval = &lock->interval[node];
            if (set_has(nodes, node))
                last_us = time_max(last_us, time_max(interval->first_us, interval->last_us));
        }

        all_us = time_min(all_us, last_us);
    }

    return all_us;
}

struct served_interval served_interval_begin(int64_t from_us) {
    return (
        struct served_interval){ .from_us = from_us, .first_us = TIME_NEVER, .last_us = from_us };
}

static void extend_interval(struct served_interval *self, int64_t success_us, int64_t max_gap_us) {
    if (success_us <= self->last_us)
        return;

    if (self->first_us == TIME_NEVER || success_us - self->last_us > self->max_gap_us)
        self->first_us = success_us;
    self->last_us = success_us;
    self->max_gap_us = max_gap_us;
}

void served_interval_update(struct served_interval *self, const struct state *state,
                            int64_t now_us) {
    const struct system_state *system = system_state(state);

    if (state_store_is_unavailable(state)) {
        *self = served_interval_begin(now_us); /* work without a store is not protected by a lock */
    } else if (state_is_measured_by_work(state)) {
        extend_interval(self, last_work_us(&system->work, steady_reachable_nodes(state), now_us),
                        time_max(longest_idle_timeout_us(&system->work), MAX_GAP_US));
    } else if (system->has_clients) {
        /* A slow client may take as long for its next write as for the last. */
        const struct client_writes client = system->writes.has_external_client
                                                ? system->writes.client[CLIENT_EXTERNAL]
                                                : latest_internal_client(state);
        if (client.last_requested_us >= self->from_us)
            extend_interval(self, client.last_us,
                            MAX_GAP_US + client.last_us - client.last_requested_us);

        /* The earlier writes of a batch count, too. */
        if (self->first_us == client.last_us)
            self->first_us = time_max(client.acked_since_us, self->from_us);
    } else if (!set_is_empty(
                   set_intersect(state_leaders(state, now_us), steady_reachable_nodes(state)))) {
        extend_interval(self, now_us, WRITES_GAP_US);
    }

    if (now_us > self->last_us + self->max_gap_us + WORK_LAG_US)
        self->first_us = TIME_NEVER;
}

bool served_interval_has_lasted_until(const struct served_interval *self, const struct state *state,
                                      int64_t until_us, int64_t now_us) {
    /* A job covers its whole period, even if it begins a little early. */
    const int64_t slack_us = system_state(state)->work.every_us / 2;
    return self->first_us != TIME_NEVER && now_us >= until_us &&
           self->last_us + slack_us >= until_us;
}

int64_t steady_round_to_periods_us(const struct state *state, int64_t us) {
    const int64_t period_us = time_max(system_state(state)->work.every_us, 1);
    return (us + period_us - 1) / period_us * period_us;
}

int64_t steady_window_us(const struct state *state, int64_t overlap_us) {
    const struct work *work = &system_state(state)->work;
    int64_t lines_us = 2 * longest_idle_timeout_us(work);
    if (work_is_scheduled(work))
        lines_us = time_min(longest_idle_timeout_us(work), JOB_START_SKEW_US);
    else if (work_lock_is_intermittent(work, 0))
        lines_us = longest_idle_timeout_us(work) / 2; /* until the next job */

    return steady_round_to_periods_us(
        state, time_max(MIN_WINDOW_US, overlap_us + lines_us + OVERLAP_MARGIN_US));
}

const char *steady_unserved_text(const struct state *state) {
    const struct system_state *system = system_state(state);
    if (state_store_is_unavailable(state))
        return "the store was unavailable";
    if (state_is_measured_by_work(state))
        return system->has_store ? "no reachable instance kept working"
                                 : "no reachable node kept working";
    if (!system->has_clients)
        return "no reachable node was the leader";
    return system->writes.has_external_client ? "the external client was not served"
                                              : "no client was served";
}

/* ---- health ---- */

/* Returns the problem of a node that is observed only through its output, or NULL. */
static const char *worker_problem(const struct state *state, uint8_t node, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const char *role = state->node[node].role_name;

    if (!set_has(state_running(state), node))
        return "is not running";
    if (role[0] == '\0' || text_equal(role, ROLE_NAME_STARTING))
        return "is still starting";
    if (set_has(work_split_brain_nodes(work, now_us), node))
        return "is not the only one working";
    return work->instance[node].store_wait_since_us != TIME_NEVER
               ? "is waiting for a reply from the store"
               : NULL;
}

/* Returns the instances that are restarting after an exit.  Some services exit whenever the lock is
 * taken, so restarts count only if another standby has been running since from_us. */
static struct node_set crashing_instances(const struct state *state, int64_t from_us,
                                          int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const struct node_set standbys =
        set_minus(state_instances(state), work_all_workers(work, now_us));
    struct node_set restarting = SET_EMPTY;
    bool has_stable_standby = false;

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (text_equal(state->node[node].role_name, ROLE_NAME_RESTARTING))
            restarting = set_with(restarting, node);
        else if (set_has(standbys, node) && node != work_last_worker(work))
            has_stable_standby |= work->instance[node].started_us <= from_us;
    }

    return has_stable_standby ? restarting : SET_EMPTY;
}

struct node_set steady_unhealthy_nodes(const struct state *state, int64_t from_us, int64_t now_us) {
    if (!system_state(state)->has_roles_by_work)
        return health_unready_nodes(state, set_all(state->cluster.node_count), now_us);

    struct node_set found = crashing_instances(state, from_us, now_us);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (worker_problem(state, node, now_us) != NULL)
            found = set_with(found, node);
    }

    return set_intersect(found, state_instances(state));
}

void steady_describe_unhealthy(const struct state *state, struct node_set nodes, int64_t now_us,
                               struct text *out) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!set_has(nodes, node))
            continue;

        text_append(out, node == set_first(nodes) ? "" : "; ");
        if (system_state(state)->has_roles_by_work) {
            const char *problem = worker_problem(state, node, now_us);
            text_appendf(out, "%s %s", node_name(node),
                         problem != NULL ? problem : "keeps exiting");
        } else {
            health_describe(state, node, now_us, out);
        }
    }
}
