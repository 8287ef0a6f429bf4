/* The built-in election as a model for the search, and its counterexamples.
 *
 * Safety is checked on each move.  Recovery (once faults stop, a leader is agreed in time) is
 * checked on the complete state graph.
 */
#include "harness/model_checker/search_election.h"

#include <stdlib.h>
#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/pack.h"
#include "harness/model_checker/reduce.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_graph.h"
#include "harness/model_checker/search_liveness.h"
#include "harness/model_checker/state_checker.h"
#include "harness/model_checker/walks.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/message.h"
#include "core/checker/safety_checker.h"
#include "core/checker/violations.h"
#include "core/network/make_event.h"
#include "core/describe/event_text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "runtime/threads/memory.h"

enum {
    PARALLEL_MIN_STATES = 1024,
    SHRINK_STATES_MAX = 1000000, /* for a search that only shrinks a path */
    SHRINK_WALK_STATES = 50000,  /* likewise for a walk, which needs many incomplete searches */
};

/* ---- the model ---- */

/* Normalizes and packs the state after a move, and appends it with its liveness data.  A state
 * beyond the bounds is only counted. */
static void add_successor(struct explore_state *state, struct move move, struct successors *out) {
    static const uint8_t flags[] = {
        [AGREEMENT_MISSING] = STATE_LEADERLESS,
        [LEADER_MISSING] = STATE_LEADERLESS | STATE_ONE_WAY,
        [LEADER_PRESENT] = STATE_ONE_WAY,
    };
    reduce_normalize(state);

    struct successor next = { .bytes = (uint16_t)pack_state(state, out->states + out->used_bytes),
                              .is_fault = move.kind >= MOVE_FIRST_FAULT,
                              .ticks = move.kind == MOVE_TICK ? move.operand : 0 };
    /* It could not be packed: it has too many messages or grants, or its terms are too far
     * apart. */
    if (next.bytes == 0) {
        if (state->has_overflowed)
            out->overflows++;
        else
            out->beyond_term_bound++;
    } else if (state->config->checks_liveness) {
        next.flags = flags[state_checker_agreement(state)];
        next.bound_ticks = (uint8_t)time_min(state_checker_recovery_ticks(state), UINT8_MAX);
    }

    successors_add(out, next);
}

static void initial_state(void *context, uint32_t index, struct successors *out) {
    struct explore_state state;
    struct move_log log;
    struct safety_checker checker;
    struct violation violation;
    log.logs_all = false;
    explore_initial_state(&state, context, index, &log);
    state_checker_restore(&checker, &state);

    /* No node has a lease or any history yet, so nothing can be violated. */
    ENSURE(!state_checker_check_move(&checker, &state, &log, &violation));
    /* A tick of length 0 stands in for the move to an initial state. */
    add_successor(&state, (struct move){ MOVE_TICK, 0, 0 }, out);
}

/* Adds a successor for each move, in order, up to the first violation. */
static void add_successors(const struct explore_config *config, const uint8_t *packed, size_t bytes,
                           struct successors *out, struct violation *violation) {
    struct explore_state state, after;
    struct move moves[MOVES_MAX];
    struct move_log log;
    struct safety_checker restored, checker;
    bool has_checker = false;
    log.logs_all = false;
    unpack_state(packed, bytes, config, &state);

    const int count = explore_enabled_moves(&state, moves);
    for (int i = 0; i < count; i++) {
        explore_copy(&after, &state);
        explore_apply(&after, moves[i], &log);
        if (log.count > 0 || log.has_forged_heartbeat) {
            if (!has_checker)
                state_checker_restore(&restored, &state);

            has_checker = true;
            memcpy(&checker, &restored, safety_checker_bytes(config->cluster.node_count));
            if (state_checker_check_move(&checker, &after, &log, violation)) {
                /* The violating move is counted, but leads to no state.  All violations have the
                 * same rank, 1. */
                successors_add(out, (struct successor){ .is_fault = true });
                out->violation_rank = 1;
                return;
            }
        }

        add_successor(&after, moves[i], out);
    }
}

static enum expand_result expand(void *context, const uint8_t *state, size_t bytes,
                                 bool is_exclusive, struct successors *out) {
    struct violation violation;
    (void)is_exclusive;
    add_successors(context, state, bytes, out, &violation);
    return EXPANDED;
}

struct model election_model(struct explore_config *config) {
    REQUIRE(explore_initial_state_count(config) < STATE_NONE);

    return (struct model){ .context = config,
                           .initial_state_count = (uint32_t)explore_initial_state_count(config),
                           .successors_max = MOVES_MAX,
                           .state_bytes_max = PACK_BYTES_MAX,
                           .parallel_min_states = PARALLEL_MIN_STATES,
                           .records_edges = config->checks_liveness,
                           .initial_state = initial_state,
                           .expand = expand };
}

/* ---- counterexamples ---- */

/* Converts a list of fingerprints into a path, by expanding each state again and finding the move
 * to the next.  From step fault_free_from on, only fault-free moves are used.  Appends the last
 * state's violating move, if any. */
static void find_moves(const struct search_path *states, uint32_t fault_free_from,
                       struct explore_path *path) {
    struct successor next[MOVES_MAX];
    uint8_t state[PACK_BYTES_MAX], *buffer = xmalloc(MOVES_MAX * sizeof state);

    /* `state` is the current packed state, and `buffer` holds its successors back to back.  Only
     * the config of *path is read. */
    struct successors out = { .items = next, .states = state };
    *path = (struct explore_path){ .config = path->config,
                                   .initial_index = states->initial_index,
                                   .loop_start = -1 };
    initial_state(&path->config, path->initial_index, &out);
    size_t bytes = out.used_bytes;

    for (uint32_t i = 0; i < EXPLORE_PATH_MAX; i++) {
        out = (struct successors){ .items = next, .states = buffer };
        add_successors(&path->config, state, bytes, &out, &path->violation);
        /* The violating move is the last that add_successors() has added. */
        if (out.violation_rank != 0)
            path->move_indexes[path->length++] = (uint8_t)(out.count - 1);
        if (i == states->length)
            break;

        /* The search has made this step, so some successor has the next fingerprint. */
        const uint8_t *at = buffer;
        uint8_t move = 0;
        while ((i >= fault_free_from && next[move].is_fault) ||
               search_fingerprint(at, next[move].bytes) != states->fingerprints[i]) {
            at += next[move++].bytes;
            ENSURE(move < out.count);
        }

        path->move_indexes[path->length++] = move;
        bytes = next[move].bytes;
        memcpy(state, at, bytes);
    }

    free(buffer);
}

/* Checks recovery after a complete search, and stores any counterexample and its description in
 * *out. */
static void check_liveness(struct search *search, struct explore_result *out) {
    struct explore_path *path = &out->path;
    struct liveness_violation livelock;

    /* The maximum term spread is not a chosen bound, so exceeding it without a fault is a
     * violation. */
    search_check_liveness(search, path->config.max_term_spread == EXPLORE_TERMS_MAX, &out->liveness,
                          &livelock);
    out->stats = search->stats;
    const bool violated = out->liveness.is_checked && livelock.kind != LIVENESS_OK;
    if (violated)
        find_moves(&livelock.path, livelock.fault_free_from, path);
    free(livelock.path.fingerprints);
    if (!violated)
        return;

    out->is_violated = true;

    struct violations violations = {};
    struct text text = violations_add(&violations, PROPERTY_RECOVERY, "without any further fault ");
    /* A path that was truncated at EXPLORE_PATH_MAX steps may have lost its loop. */
    path->loop_start = livelock.loop_start < path->length ? livelock.loop_start : -1;
    path->has_unbounded_terms = livelock.kind == LIVENESS_UNBOUNDED_TERMS;
    if (livelock.kind == LIVENESS_SLOW) {
        text_appendf(&text, "stable agreement on a leader can take %d ticks; the bound is %d",
                     out->liveness.longest_recovery_ticks, out->liveness.bound_ticks);
    } else if (path->has_unbounded_terms) {
        text_append(&text, "a term increases without bound");
    } else {
        text_appendf(&text, "the last %d steps can repeat %s",
                     (int)livelock.path.length - livelock.loop_start,
                     livelock.kind == LIVENESS_LEADERLESS
                         ? "forever, without stable agreement on a leader"
                         : "any number of times, and agreement can still be lost");
    }

    path->violation = violations.items[0];
}

void explore_run(const struct explore_config *config, const struct search_limits *limits,
                 struct explore_result *out) {
    *out = (struct explore_result){ .path = { .config = *config, .loop_start = -1 } };
    struct explore_config fixed = *config; /* the path changes while threads run */
    struct walks walks = { .result = out, .is_interrupted = limits->is_interrupted };
    struct model model = election_model(&fixed);
    /* A fixed seed makes the walks deterministic. */
    rng_init(&walks.rng, 0);
    model.simulate = walks_simulate;
    model.simulate_context = &walks;

    struct search *search = search_run(&model, limits, &out->stats);
    if (out->stats.violation_rank != 0) {
        struct search_path states;
        out->is_violated = true;
        out->stats.depth++; /* the violating move counts */
        search_build_path(search, out->stats.violating_state, &states);
        find_moves(&states, states.length, &out->path);
        free(states.fingerprints);
    } else if (config->checks_liveness && out->stats.limit_reached == LIMIT_NONE) {
        check_liveness(search, out);
    }

    search_close(search);
}

/* ---- replaying a path ----
 *
 * The search stores packed states.  A replay applies the same moves to one unpacked state, with
 * absolute times and terms.
 */

/* LOOP_REPETITIONS: how often a loop is shown, so that it outlasts any bound on recovery.
 * SHOWN_TERM_RISE: see truncate_unbounded_terms().  MESSAGE_IDS_MAX: messages with higher ids are
 * not marked as overtaken. */
enum { LOOP_REPETITIONS = 30, SHOWN_TERM_RISE = 2, MESSAGE_IDS_MAX = 4096 };

struct replay {
    const struct explore_path *path;
    struct explore_state state;
    struct move_log log;
    char heading[1024];
    bool overtaken[MESSAGE_IDS_MAX];                          /* by message id */
    uint64_t delivered[EXPLORE_NODES_MAX][EXPLORE_NODES_MAX]; /* the highest id on each link */
    /* [from][kind][origin]: the last attempt to forward a message */
    struct envelope attempt[EXPLORE_NODES_MAX][MESSAGE_COUNT][EXPLORE_NODES_MAX];
};

/* Adds the event data that is missing from a state: whether a message will be overtaken, which is
 * known from the first pass, and the id of the last attempt when a node abandons a hop. */
static void complete_event(struct replay *self, struct event *event) {
    /* Ids rise in the order of sending, so a message that arrives after a higher id was
     * overtaken. */
    if (event->kind == EVENT_DELIVER) {
        uint64_t *highest = &self->delivered[event->from][event->to];
        if (event->id > *highest)
            *highest = event->id;
        else if (event->id < MESSAGE_IDS_MAX)
            self->overtaken[event->id] = true;
    }

    if (event->kind != EVENT_SEND && event->kind != EVENT_DROP)
        return;

    const bool send = event->kind == EVENT_SEND;
    if (send && event->id < MESSAGE_IDS_MAX)
        event->reordered = self->overtaken[event->id];
    if (event->direct)
        return; /* a direct message is not acknowledged */
    /* A duplicate is not a new attempt.  A drop without an id is a node abandoning its own hop. */
    struct envelope *attempt = &self->attempt[event->from][event->message][event->origin];
    if (send && event->duplicate_of == 0)
        *attempt = (struct envelope){ event->id, event->to };

    if (!send && event->id == 0) {
        event->id = attempt->id;
        event->to = attempt->to;
    }
}

static void apply_and_describe_move(struct replay *self, struct move move, struct text *heading) {
    static const char *const outcomes[MOVE_COUNT] = {
        [MOVE_DELIVER] = " arrives",
        [MOVE_DELIVER_LOST_ACK] = " arrives; its acknowledgement is lost",
        [MOVE_DELIVER_LATE_ACK] = " arrives; its acknowledgement is delayed",
        [MOVE_LOSE] = " is lost",
        [MOVE_DUPLICATE] = " is duplicated",
        [MOVE_DELAY] = " is delayed",
    };
    struct explore_state *state = &self->state;

    /* These moves act on inflight[move.operand].  Describe the message as a send event before the
     * move removes it. */
    if (outcomes[move.kind] != NULL) {
        const struct inflight_message *flight = &state->inflight[move.operand];
        struct event event;
        make_event_send(&event, state->now_us, &flight->message,
                        (struct envelope){ flight->id, flight->to },
                        &state->node[flight->message.origin].clock);
        event_describe(&event, &state->config->cluster, heading);
        text_append(heading, outcomes[move.kind]);
    }

    explore_apply(state, move, &self->log);

    if (move.kind == MOVE_TICK || move.kind == MOVE_TICK_LATE)
        text_append(heading, "time passes");
    if (move.kind == MOVE_TICK_LATE)
        text_append(heading, ", a message is still delayed");
    if (move.kind == MOVE_TIMER)
        text_appendf(heading, "%s's timer fires", node_name(move.operand));
    if (move.kind == MOVE_UPDATE_MEMBERS)
        text_append(heading, "the membership changes");

    /* A fault of nodes or links logs its command first, which serves as the heading. */
    if (self->log.count > 0 && self->log.event[0].kind == EVENT_COMMAND) {
        text_append(heading, "--- ");
        command_print(&self->log.event[0].command, heading);
    }
}

/* Replays step `number`; 0 is the initial state, and steps beyond the path repeat its loop.
 * Returns true if the step was a fault. */
static bool replay_step(struct replay *self, int number) {
    const struct explore_path *path = self->path;
    struct text heading = text_init(self->heading, sizeof self->heading);
    bool fault = false;
    if (number == 0) {
        /* `overtaken` is kept for the second pass. */
        memset(self->delivered, 0, sizeof self->delivered);
        self->log.logs_all = true;
        explore_initial_state(&self->state, &path->config, path->initial_index, &self->log);
        text_append(&heading,
                    path->config.has_arbitrary_start ? "arbitrary states" : "all nodes start");
    } else {
        struct move moves[MOVES_MAX];
        int at = number - 1;
        if (at >= path->length)
            at = path->loop_start + (at - path->loop_start) % (path->length - path->loop_start);

        const int count = explore_enabled_moves(&self->state, moves);
        REQUIRE(path->move_indexes[at] < count);
        apply_and_describe_move(self, moves[path->move_indexes[at]], &heading);
        fault = moves[path->move_indexes[at]].kind >= MOVE_FIRST_FAULT;
    }

    reduce_normalize(&self->state);
    for (int i = 0; i < self->log.count; i++)
        complete_event(self, &self->log.event[i]);
    return fault;
}

void explore_replay(const struct explore_path *path,
                    void (*step)(void *context, const struct explore_step *step), void *context) {
    struct replay replay = { .path = path };
    const int period = path->loop_start >= 0 ? path->length - path->loop_start : 0;
    int length = path->length, last_fault_step = 0;
    for (int i = 1; i < LOOP_REPETITIONS && length + period <= EXPLORE_PATH_MAX; i++)
        length += period;

    /* A first pass finds the last fault and the overtaken messages. */
    for (int i = 0; i <= length; i++) {
        if (replay_step(&replay, i))
            last_fault_step = i;
    }

    /* A liveness violation is shown from the start of the loop, or else from the last fault. */
    if (path->loop_start >= 0)
        last_fault_step = path->loop_start;
    for (int i = 0; i <= length; i++) {
        (void)replay_step(&replay, i);
        step(context, &(struct explore_step){ .number = i,
                                              .now_us = replay.state.now_us,
                                              .heading = replay.heading,
                                              .event = replay.log.event,
                                              .event_count = replay.log.count,
                                              .ends_faults = i == last_fault_step });
    }
}

/* Truncates a path with unbounded terms where they have risen by SHOWN_TERM_RISE since the last
 * fault. */
static void truncate_unbounded_terms(struct explore_path *path) {
    struct replay replay = { .path = path };
    uint32_t term_after_faults = 0; /* the highest term after the last fault */
    for (int i = 0; i <= path->length; i++) {
        const bool fault = replay_step(&replay, i);
        uint32_t highest = 0;

        for (uint8_t node = 0; node < path->config.cluster.node_count; node++) {
            const uint32_t term = replay.state.node[node].elect.hard_state.term;
            if (term > highest)
                highest = term;
        }

        if (i == 0 || fault)
            term_after_faults = highest;
        if (highest >= term_after_faults + SHOWN_TERM_RISE)
            path->length = i;
    }
}

/* ---- shrinking ---- */

void explore_shrink(struct explore_result *result, const struct search_limits *limits) {
    /* The search finds the shallowest violation within its bounds, but that may use unnecessary
     * faults, and a path to a livelock is far from the shortest.  Search again with each bound as
     * low as possible, then with fewer nodes, and keep every path that is no longer than the last.
     * A walk comes from a ring too large for that, so its nodes are reduced first. */
    struct explore_path *best = &result->path;
    const enum property property = best->violation.property;
    const bool is_from_walk = best->is_from_simulation;
    struct search_limits shrink_limits = *limits;
    shrink_limits.states_max = is_from_walk ? SHRINK_WALK_STATES : SHRINK_STATES_MAX;
    shrink_limits.jobs = 1; /* deterministic */

    /* Each round lowers one value: a bound on faults or, with `bound` outside their range, the
     * number of nodes.  A search that was large is not repeated. */
    for (int i = 0;
         i <= BOUND_COUNT && (is_from_walk || result->stats.states <= shrink_limits.states_max);
         i++) {
        /* Start from the best path's bounds minus its unused faults, and check only the violated
         * property. */
        struct explore_config config = best->config;
        for (int k = 0; k < BOUND_COUNT; k++)
            config.bound[k] -= best->unused_faults[k];
        config.properties = UINT32_C(1) << property;
        config.checks_liveness = property_is_liveness(property);

        /* The node count is lowered in the first round (bound = -1) for a walk, and otherwise in
         * the last.  Values are tried in ascending order, and the first that shows the violation is
         * kept. */
        const int bound = is_from_walk ? i - 1 : i;
        const bool nodes = bound < 0 || bound == BOUND_COUNT;
        uint8_t *value = nodes ? &config.cluster.node_count : &config.bound[bound];
        const int upper_bound = *value + (bound < 0); /* a walk also retries its own node count */
        for (*value = nodes ? NODES_MIN : 0; *value < upper_bound; ++*value) {
            struct explore_result attempt_result;
            /* The timers depend on the node count.  Deriving them fails if one is too long to
             * pack. */
            if (!explore_configure(&config, EXPLORE_UNIT_US))
                continue;
            explore_run(&config, &shrink_limits, &attempt_result);
            if (!attempt_result.is_violated)
                continue;
            if (attempt_result.path.violation.property != property)
                continue;
            if (attempt_result.path.length > best->length)
                continue;

            *best = attempt_result.path;
            break;
        }
    }

    if (best->has_unbounded_terms)
        truncate_unbounded_terms(best);
}
