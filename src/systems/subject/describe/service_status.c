/* The status of a service and its nodes.  The lock is observed only through the instances' output,
 * so the messages state observations, not causes. */
#include "systems/subject/describe/service_status.h"

#include <stddef.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/situation.h"
#include "core/describe/explanation.h"
#include "core/describe/compact.h"
#include "core/describe/phrase.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"

#define OVERLAP_SHOWN_US (10 * US_PER_S) /* how long the status line shows a past overlap */

/* ---- working instances ---- */

struct node_set service_workers_of_lock(const struct state *state, uint8_t lock, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    if (lock >= work->lock_count)
        return SET_EMPTY;

    /* The most recent lines may not have become events yet. */
    const struct node_set workers = work_workers(work, lock, now_us - WORK_LAG_US);
    const struct node_set split = set_intersect(workers, summary_split_brain_at(state, now_us));
    if (work->uses_begin_end || leaders_are_several(split))
        return work->uses_begin_end ? workers : split;

    const struct work_interval *interval = work->lock[lock].interval;
    uint8_t latest = set_first(workers);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(workers, node) && interval[node].last_us > interval[latest].last_us)
            latest = node;
    }

    return latest == NODE_NONE ? SET_EMPTY : set_of(latest);
}

struct node_set service_workers(const struct state *state, int64_t now_us) {
    struct node_set workers = SET_EMPTY;
    for (uint8_t lock = 0; lock < system_state(state)->work.lock_count; lock++)
        workers = set_union(workers, service_workers_of_lock(state, lock, now_us));
    return workers;
}

void service_append_locks(const struct state *state, uint8_t node, int64_t now_us,
                          struct text *out) {
    const struct work *work = &system_state(state)->work;
    const char *separator = "";
    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const char *name = work->lock[lock].name;
        if (name[0] == '\0' || !set_has(service_workers_of_lock(state, lock, now_us), node))
            continue;

        text_appendf(out, "%s%s", separator, name);
        separator = ", ";
    }
}

const struct work_lock *service_find_idle_lock(const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const struct work_metrics metrics = work_metrics(work, time_max(now_us, state->now_us));
    for (uint8_t lock = 0; lock < work->lock_count && metrics.is_down; lock++) {
        if (work->lock[lock].last_us <= metrics.last_outage.from_us &&
            set_is_empty(service_workers_of_lock(state, lock, now_us)))
            return &work->lock[lock];
    }

    return NULL;
}

/* ---- nodes and the store ---- */

static bool has_role(const struct state *state, uint8_t node, const char *role) {
    return text_equal(state->node[node].role_name, role);
}

enum node_status service_node_status(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = state_status(state, node, now_us);
    if (status == STATUS_DOWN || status == STATUS_PAUSED)
        return status;
    return set_has(service_workers(state, now_us), node) ? STATUS_LEADER : STATUS_FOLLOWER;
}

const char *service_node_label(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = service_node_status(state, node, now_us);
    if (status == STATUS_DOWN || status == STATUS_PAUSED)
        return status == STATUS_DOWN ? "down" : "paused";
    if (set_has(state_store_nodes(state), node))
        return has_role(state, node, ROLE_NAME_STORE_LEADER) ? "store leader" : "store";
    if (status == STATUS_LEADER)
        return ROLE_NAME_WORKING;
    if (has_role(state, node, ROLE_NAME_RESTARTING))
        return ROLE_NAME_RESTARTING;

    const bool starts = has_role(state, node, ROLE_NAME_STARTING) || has_role(state, node, "");
    return starts ? ROLE_NAME_STARTING : ROLE_NAME_STANDBY;
}

bool service_is_partitioned_from_store(const struct state *state, uint8_t node) {
    const struct node_set store = state_store_nodes(state);
    return set_is_empty(set_intersect(store, cuts_two_way_peers(&state->cuts, node)));
}

static struct node_set with_role(const struct state *state, struct node_set among,
                                 const char *role) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!has_role(state, node, role))
            among = set_without(among, node);
    }

    return among;
}

/* Returns the repair that would restore `nodes`. */
static enum advice advice_for(const struct state *state, struct node_set nodes) {
    if (!set_is_empty(set_minus(nodes, state_live(state))))
        return ADVICE_REVIVE;
    if (!set_is_empty(set_minus(nodes, state_running(state))))
        return ADVICE_RESUME;
    if (!set_is_empty(set_intersect(nodes, state_stuck_disks(state))))
        return ADVICE_FIX_DISK;
    return state_needs_heal(state) ? ADVICE_HEAL : ADVICE_NONE;
}

const char *service_store_problem(const struct state *state, enum advice *advice) {
    const struct node_set store = state_store_nodes(state);
    const struct node_set running = set_intersect(store, state_running(state));
    const struct node_set starting =
        set_union(with_role(state, running, ROLE_NAME_STARTING), with_role(state, running, ""));
    const struct node_set unresponsive = with_role(state, running, ROLE_NAME_UNKNOWN);
    if (advice != NULL)
        *advice = advice_for(state, store);

    if (set_is_empty(set_intersect(store, state_live(state))))
        return "is down";
    if (set_is_empty(running))
        return "is paused";
    if (set_equal(running, starting))
        return "is starting";
    if (set_equal(running, set_union(starting, unresponsive)))
        return "does not respond";
    if (set_count(store) > 1 && set_is_empty(with_role(state, running, ROLE_NAME_STORE_LEADER)))
        return "has no leader";
    return NULL;
}

/* Returns what keeps an instance from working or from reaching the store, such as "A is paused", or
 * an empty phrase. */
static struct phrase obstacle_of(const struct state *state, uint8_t node, int64_t now_us) {
    const int64_t wait_since_us = system_state(state)->work.instance[node].store_wait_since_us;
    if (!state->node[node].live)
        return phrase_format("%s is down", node_name(node));
    if (state->node[node].paused)
        return phrase_format("%s is paused", node_name(node));
    if (wait_since_us != TIME_NEVER)
        return phrase_format("%s has waited %s for the store", node_name(node),
                             compact_duration(time_minus(now_us, wait_since_us)).data);
    if (service_is_partitioned_from_store(state, node))
        return phrase_format("%s cannot reach the store", node_name(node));
    if (has_role(state, node, ROLE_NAME_RESTARTING))
        return phrase_format("%s exited and is restarting", node_name(node));
    return NO_PHRASE;
}

/* Returns the first obstacle among `instances`, or an empty phrase. */
static struct phrase first_obstacle(const struct state *state, struct node_set instances,
                                    int64_t now_us) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct phrase obstacle =
            set_has(instances, node) ? obstacle_of(state, node, now_us) : NO_PHRASE;
        if (!phrase_is_empty(&obstacle))
            return obstacle;
    }

    return NO_PHRASE;
}

static struct phrase with_obstacle(struct phrase status, struct phrase obstacle) {
    return phrase_is_empty(&obstacle) ? status
                                      : phrase_format("%s; %s", status.data, obstacle.data);
}

/* ---- status line ---- */

static struct phrase describe_workers(struct node_set workers) {
    return phrase_format("%s work%s", compact_node_names(workers).data,
                         set_count(workers) > 1 ? "" : "s");
}

static struct phrase describe_no_workers(const struct state *state, int64_t now_us) {
    const struct work_lock *vacant = service_find_idle_lock(state, now_us);
    if (vacant == NULL || set_is_empty(service_workers(state, now_us)))
        return phrase_format("nobody works");
    return phrase_format("nobody works under the lock `%s`", vacant->name);
}

static struct phrase describe_start(const struct state *state) {
    const struct work *work = &system_state(state)->work;
    const char *problem = service_store_problem(state, NULL);
    if (work->lock_count > 0)
        return phrase_format(
            "starting: waiting for all instances, and measuring how often they work");
    if (problem != NULL && situation_any_node_started(state))
        return phrase_format("starting: the store %s", problem);
    return phrase_format("starting: no output line has matched %s yet",
                         work->uses_begin_end ? "--begins" : "--works");
}

static struct phrase describe_no_work(const struct state *state, int64_t now_us,
                                      struct situation *out) {
    const struct node_set instances = state_instances(state);
    const uint8_t last = work_last_worker(&system_state(state)->work);
    const struct node_set holder = last == NODE_NONE ? SET_EMPTY : set_of(last);
    const struct phrase nobody = describe_no_workers(state, now_us);
    struct phrase obstacle = first_obstacle(state, holder, now_us);
    if (phrase_is_empty(&obstacle) && service_find_idle_lock(state, now_us) == NULL)
        return phrase_format("nobody works right now, but this gap is too short to be downtime");

    out->severity = SITUATION_WARN;
    if (set_is_empty(set_intersect(instances, state_running(state)))) {
        out->advice = advice_for(state, instances);
        return phrase_format("%s: none is running", nobody.data);
    }

    out->advice = advice_for(state, holder);
    if (!phrase_is_empty(&obstacle) && set_is_empty(service_workers(state, now_us)))
        return with_obstacle(nobody, obstacle);

    out->advice = advice_for(state, instances);
    return with_obstacle(nobody, first_obstacle(state, instances, now_us));
}

static struct phrase describe_work(const struct state *state, struct node_set workers,
                                   int64_t now_us, struct situation *out) {
    const struct work *work = &system_state(state)->work;
    const struct work_overlap latest = work_metrics(work, now_us).last_overlap;
    const struct node_set others = set_minus(state_instances(state), workers);
    const struct phrase obstacle = first_obstacle(state, workers, now_us);
    if (!phrase_is_empty(&obstacle)) {
        out->severity = SITUATION_WARN;
        out->advice = advice_for(state, workers);
        return phrase_format("%s, although %s", describe_workers(workers).data, obstacle.data);
    }

    if (latest.number != 0 && now_us - latest.until_us < OVERLAP_SHOWN_US) {
        struct text overlap = text_local(EXPLANATION_TEXT_BYTES);
        work_describe_overlap(work, &latest, &overlap);
        out->severity = SITUATION_WARN;
        return phrase_format("%s", overlap.data);
    }

    const struct phrase other = first_obstacle(state, others, now_us);
    if (set_is_empty(others) || !phrase_is_empty(&other))
        return with_obstacle(describe_workers(workers), other);
    return phrase_format("%s, and %s %s not", describe_workers(workers).data,
                         compact_node_names(others).data, set_count(others) > 1 ? "do" : "does");
}

static struct phrase describe_failed_job(const struct state *state, int64_t now_us) {
    const struct jobs jobs = jobs_at(&system_state(state)->jobs, now_us);
    struct text text = text_local(EXPLANATION_TEXT_BYTES);
    if (jobs.repeated > 0)
        job_repeat_describe(&jobs.repeat[0], &text);
    else if (jobs.failure_count > 0)
        job_skip_describe(&jobs.first_failure, &text);
    return phrase_format("%s", text.data);
}

static struct phrase summarize(const struct state *state, int64_t now_us, struct situation *out) {
    const struct node_set workers = service_workers(state, now_us);
    const struct node_set split = summary_split_brain_at(state, now_us);
    enum advice advice;
    const char *problem = service_store_problem(state, &advice);
    if (!state_is_ready(state))
        return describe_start(state);

    if (!set_is_empty(split)) {
        out->severity = SITUATION_BAD;
        out->advice = state_needs_heal(state) ? ADVICE_HEAL : ADVICE_NONE;
        return with_obstacle(
            phrase_format("split brain: %s together", describe_workers(split).data),
            first_obstacle(state, split, now_us));
    }

    if (problem != NULL) {
        out->severity = SITUATION_WARN;
        out->advice = advice;
        if (!set_is_empty(workers))
            return phrase_format("%s, although the store %s", describe_workers(workers).data,
                                 problem);
        return phrase_format("the store %s, and nobody works%s", problem,
                             service_find_idle_lock(state, now_us) != NULL ? ": that is downtime"
                                                                           : "");
    }

    const struct phrase failed_job = describe_failed_job(state, now_us);
    if (!phrase_is_empty(&failed_job) && service_find_idle_lock(state, now_us) == NULL) {
        out->severity = SITUATION_BAD;
        return failed_job;
    }

    if (set_is_empty(workers) || service_find_idle_lock(state, now_us) != NULL)
        return describe_no_work(state, now_us, out);
    return describe_work(state, workers, now_us, out);
}

struct phrase service_status_line(const struct state *state, int64_t now_us,
                                  struct situation *out) {
    return summarize(state, time_max(now_us, state->now_us), out);
}
