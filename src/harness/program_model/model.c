/* The state space of a cluster of node programs.  The moves are:
 * - The first message on a link is delivered, duplicated or lost.
 * - A node that requested a wake (a timer) is woken, at any time.
 * - A node crashes, possibly partway through a response, or restarts.
 * - A leader is asked to resign, or a node receives a --send message.
 *
 * A link holds link_capacity messages and never the same one twice in a row; further messages are
 * dropped.  Time is not modelled, except in timed mode (timed_state.c).
 *
 * The invariants are those of a trace of programs: election safety (at most one leader per term),
 * vote and term (a node's term never decreases), known leader (a node that is followed in a term
 * has led in it) and the node protocol.  A fault-free search checks none of them.  It tests whether
 * a leader is still reachable, and reports one as a recovery "violation" to end the search.
 */
#include "harness/program_model/model.h"

#include <stdlib.h>
#include <string.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/symmetry.h"
#include "harness/program_model/timed_state.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/trace/property.h"
#include "core/trace/term.h"
#include "runtime/program/reported_state.h"
#include "runtime/threads/memory.h"

/* The fault budget has four bits per kind of fault.  Each constant is one fault of its kind. */
enum { KILL_UNIT = 1, LOSS_UNIT = 1 << 4, DUPLICATE_UNIT = 1 << 8, RESIGN_UNIT = 1 << 12 };

/* PARALLEL_MIN_STATES: smaller BFS levels are expanded by one thread.
 * ANY_MOVE: a value of `violated` that matches every move. */
enum { PARALLEL_MIN_STATES = 8192, ANY_MOVE = PROPERTY_COUNT + 1 };
enum { SET_MOVES_MAX = 5000, SET_GROWTH_MAX = 2000 }; /* per state; below successors_max */

/* The expansion of one state. */
struct expander {
    struct move_scope scope;
    const uint16_t *state;
    uint16_t *next; /* the state after the current move */
    struct successors *out;
    bool is_exclusive;     /* no other thread runs, so programs may be queried */
    bool has_cache_miss;   /* with exclusive access, this means that message sets failed */
    uint32_t added, moves; /* with message sets: new messages and moves so far */
    /* If out->next is NULL, only one move is needed.  end_move() writes it to `found`, and then
     * clears the pointer unless this is a random walk. */
    struct transition *found;
    const struct action *filter; /* required kind and outcome; NULL: any */
    uint8_t violated;            /* or ANY_MOVE */
    uint64_t fingerprint;
    uint32_t rank; /* of the best random move so far */
};

/* Returns the remaining budget for one kind of fault.  `unit` is KILL_UNIT, LOSS_UNIT, etc.
 * BOUND_MAX serves as the four-bit mask. */
static unsigned faults_left(const struct explorer *self, const uint16_t *state, unsigned unit) {
    return state[self->budget_offset] / unit & BOUND_MAX;
}

static uint16_t initial_budget(const struct explorer *self) {
    const uint8_t *bound = self->check->config.bound;
    return (uint16_t)(bound[BOUND_KILLS] * KILL_UNIT + bound[BOUND_LOSSES] * LOSS_UNIT +
                      bound[BOUND_DUPLICATES] * DUPLICATE_UNIT +
                      bound[BOUND_RESIGNS] * RESIGN_UNIT);
}

int model_fault_count(const struct explorer *self, const uint16_t *state) {
    int faults = 0;
    /* No count is above its bound, so the subtraction never borrows from the next four bits. */
    for (int used = initial_budget(self) - state[self->budget_offset]; used > 0; used >>= 4)
        faults += used & BOUND_MAX;
    if (self->injections_offset != 0)
        faults += self->check->config.max_injections - state[self->injections_offset];
    return faults;
}

struct transition *model_extend_path(struct explorer *self) {
    self->path = xrealloc(self->path, (self->check->step_count + 2) * sizeof *self->path);
    struct transition *path = &self->path[++self->check->step_count];
    *path = path[-1];
    return path;
}

/* ---- links ---- */

static void dequeue_message(const struct explorer *self, uint16_t *state,
                            const struct action *action) {
    uint16_t *link = state + model_link_offset(self, action->from, action->node);
    for (int i = 1; i < self->link_capacity; i++)
        link[i - 1] = link[i];
    link[self->link_capacity - 1] = 0;
}

/* Enqueues the messages that the action's outcome sends.  A message is dropped if its link is full
 * or already ends with the same message. */
static struct lost_sends enqueue_sends(const struct explorer *self, uint16_t *state,
                                       const struct action *action) {
    const struct cached_step *step = &self->cache.step[action->step];
    const uint64_t done = step->outcome[action->outcome].done_mask;
    struct lost_sends lost = {};

    for (const struct step_send *send = step->send; send < step->send + step->send_count; send++) {
        if ((done >> send->bit & 1) == 0)
            continue;

        uint16_t *link = state + model_link_offset(self, action->node, send->to);
        int count = 0;
        while (count < self->link_capacity && link[count] != 0)
            count++;
        const bool repeated = count > 0 && link[count - 1] == send->body;

        if (!repeated && count < self->link_capacity) {
            link[count] = send->body;
            continue;
        }

        lost.all |= UINT64_C(1) << send->bit;
        lost.repeated |= (uint64_t)repeated << send->bit;
        /* Only a second, slower search sets tracks_overflow, since the flag adds states. */
        if (!repeated && self->tracks_overflow)
            state[self->overflow_offset] = 1;
    }

    return lost;
}

struct lost_sends model_lost_sends(const struct explorer *self, const uint16_t *before,
                                   struct action action) {
    uint16_t state[STATE_LENGTH_MAX] = {};
    if (before != NULL)
        memcpy(state, before, (size_t)self->state_length * sizeof *state);
    /* The delivered message makes space first; a duplicated one stays on its link. */
    if (action.kind == ACTION_DELIVER)
        dequeue_message(self, state, &action);
    return enqueue_sends(self, state, &action);
}

/* ---- invariants ---- */

static bool is_checked(const struct explorer *self, enum property property) {
    return explore_checks_property(&self->check->config, property);
}

/* Returns the offset in a state of the entry for a term.  If terms are named, each term number has
 * one entry for no name and one per node, indexed by term % TERM_NAMES. */
static int term_offset(const struct explorer *self, uint32_t term) {
    if (term == TERM_NONE)
        return self->links_offset - 1;
    const uint32_t name = term_is_named(term) ? term % TERM_NAMES : 0;
    return self->terms_offset + (int)term_number(term) * self->entries_per_term + (int)name;
}

/* Returns true if the node has or may have led in the term at offset `at`.  Leading without a term
 * counts for every term, and the entry for no term matches every term. */
static bool has_led(const struct explorer *self, const uint16_t *state, uint8_t node, int at) {
    const int none = self->links_offset - 1;
    unsigned sets = state[at] | state[none];
    for (int i = self->terms_offset; at == none && i < none; i++)
        sets |= state[i];
    return ((sets >> LED_SHIFT | sets >> MAY_HAVE_LED_SHIFT) >> node & 1) != 0;
}

/* Records in the term's entry that the action's node leads, or which node it follows.  Returns true
 * if it is the second leader of the term, which violates election safety. */
static bool record_leader(struct explorer *self, uint16_t *state, const struct action *action) {
    const struct cached_step *step = &self->cache.step[action->step];
    const int at = term_offset(self, step->term);
    const unsigned node_bit = 1u << action->node;
    const bool is_complete = action->outcome == 0;

    /* Without terms, any message may be a leadership claim, so following its sender is valid. */
    if (step->term == TERM_NONE && step->outcome[action->outcome].send_count > 0 &&
        (state[at] & node_bit) == 0 && is_checked(self, PROPERTY_KNOWN_LEADER))
        state[at] = (uint16_t)((state[at] & ~(node_bit << FOLLOWED_SHIFT)) |
                               node_bit << MAY_HAVE_LED_SHIFT);

    if (step->is_leader && (state[at] & node_bit) == 0) {
        /* The node has not reported leading in this term, or crashed first, but others may have
         * received its messages. */
        if (!is_complete || !step->reports_leading) {
            if (is_complete || step->outcome[action->outcome].send_count > 0)
                state[at] |= node_bit << MAY_HAVE_LED_SHIFT;
            return false;
        }

        /* Message sets over-approximate real links, so a leader found there proves nothing. */
        if (!self->has_seen_leader && !self->check->uses_sets)
            self->has_seen_leader = true;
        /* LED_SHIFT is 0, so no shift is needed.  Leaders without terms cannot violate election
         * safety. */
        const bool second = (state[at] & NODE_SET_MASK) != 0 && step->term != TERM_NONE;
        state[at] = (uint16_t)((state[at] &
                                ~(node_bit << MAY_HAVE_LED_SHIFT | node_bit << FOLLOWED_SHIFT)) |
                               node_bit);
        if (second && is_checked(self, PROPERTY_ELECTION_SAFETY))
            return true;
    }

    /* Mark a followed node that has not led yet, for settle_known_leader(). */
    if (is_complete && step->followed_leader != NODE_NONE &&
        is_checked(self, PROPERTY_KNOWN_LEADER) &&
        !has_led(self, state, step->followed_leader, at)) {
        state[at] |= 1u << step->followed_leader << FOLLOWED_SHIFT;
    }

    return false;
}

/* Returns true if a message is in flight or may have been lost: a link overflowed, or a crash or
 * loss occurred (the budget bits below DUPLICATE_UNIT). */
static bool may_have_pending_message(const struct explorer *self, const uint16_t *state) {
    bool is_pending = state[self->overflow_offset] != 0 ||
                      (initial_budget(self) - state[self->budget_offset]) % DUPLICATE_UNIT > 0;
    for (int i = self->links_offset; i < self->state_length; i++)
        is_pending |= state[i] != 0;
    return is_pending;
}

/* Returns true if a node that has not led cannot have won the term at offset `at`, because another
 * node led that term.  Without terms, it cannot have won if it has sent no message, which
 * record_leader() records only for a node that reports no term. */
static bool cannot_be_elected(const struct explorer *self, const uint16_t *state, uint8_t node,
                              int at) {
    if (at == self->links_offset - 1)
        return self->cache.local[state[node]].reported.term == TERM_NONE;
    return (state[at] >> LED_SHIFT & NODE_SET_MASK) != 0;
}

/* Returns true if the known-leader property is violated: a node is followed in a term in which it
 * has not led and never can.  Once that node moves to a later term, its mark is cleared in `state`.
 * `action` led from `before` to `state`, and left its node in `term`. */
static bool settle_known_leader(const struct explorer *self, const uint16_t *before,
                                uint16_t *state, const struct action *action, uint32_t term) {
    for (int at = self->terms_offset; at < self->links_offset; at++) {
        const unsigned followed = state[at] >> FOLLOWED_SHIFT;
        for (uint8_t leader = 0; followed >> leader != 0; leader++) {
            if ((followed >> leader & 1) == 0)
                continue;

            /* With message sets, pending messages cannot be detected. */
            const bool is_refuted = cannot_be_elected(self, state, leader, at);
            if (self->check->uses_sets && is_refuted)
                return true;
            if (self->check->uses_sets)
                continue;

            /* The inverse of term_offset(). */
            const uint32_t number = (uint32_t)((at - self->terms_offset) / self->entries_per_term);
            const uint32_t name = (uint32_t)((at - self->terms_offset) % self->entries_per_term);
            const uint32_t entry_term =
                self->entries_per_term == 1 ? number : term_with_name(number, NODE_NONE) + name;
            const bool later =
                term != TERM_NONE && at != self->links_offset - 1 && term > entry_term;
            const bool settled = leader == action->node && later;

            /* There is no violation while the followed node may still learn that it won: a message
             * is in flight or may have been lost, or a timer is running.  If the node has just
             * moved to a later term, a message must explain that. */
            /* `before` is NULL only for the initial state, where `settled` is false. */
            bool is_exempt = may_have_pending_message(self, settled ? before : state);
            if (settled)
                is_exempt |= action->kind != ACTION_WAKE;
            for (int node = 0; !settled && node < self->nodes; node++)
                is_exempt |= self->cache.local[state[node]].has_timer;
            if (is_refuted && !is_exempt && !has_led(self, state, leader, at))
                return true;
            if (settled)
                state[at] &= (uint16_t)~(1u << leader << FOLLOWED_SHIFT);
        }
    }

    return false;
}

/* ---- moves ---- */

static inline uint16_t *begin_move(const struct expander *self) {
    return memcpy(self->next, self->state,
                  (size_t)self->scope.explorer->state_length * sizeof *self->next);
}

/* Draws a rank for this move.  Returns true if it is the highest so far, which makes the move the
 * random walk's pick.  Priority, from highest: a
 * violation, the preferred class, a message, a wake or restart, a fault.  Ties are broken
 * randomly. */
static bool draw_move_rank(struct expander *self, const struct action *action) {
    enum { FAULT, NODE_MOVE, LINK_MOVE, PREFERRED, VIOLATION };
    const int budget = self->scope.explorer->budget_offset;
    uint32_t move_class = action->from == NODE_NONE ? NODE_MOVE : LINK_MOVE;
    if (self->next[budget] != self->state[budget] || action->kind == ACTION_INJECT)
        move_class = FAULT;
    /* scope.preferred_class is random for each step: FAULT, NODE_MOVE, or higher. */
    if (move_class == self->scope.preferred_class)
        move_class = PREFERRED;
    if (action->violated_property != PROPERTY_COUNT)
        move_class = VIOLATION;

    /* Rank 0 is reserved for "no move". */
    const uint32_t rank = move_class << 24 | (1 + rng_below(self->scope.rng, 1 << 16));
    if (rank > self->rank)
        self->rank = rank;
    return rank == self->rank;
}

/* Finishes the move to self->next.  In a search (out->next is set), adds the successor or records
 * the violation.  Otherwise saves the move in self->found if it matches or wins the draw. */
static void end_move(struct expander *self, const struct action *action) {
    struct explorer *explorer = self->scope.explorer;
    struct successors *out = self->out;
    const uint16_t bytes = (uint16_t)((size_t)explorer->state_length * sizeof *self->next);
    if (out->items != NULL && action->violated_property != PROPERTY_COUNT) {
        if (self->scope.uses_sets && out->violation_rank != 0)
            return; /* one is enough */
        /* The lowest rank is reported: the first property, and then the fewest faults. */
        const uint32_t rank = (action->violated_property + 1u) << 8 |
                              (uint32_t)model_fault_count(explorer, self->next);
        if (out->violation_rank == 0 || rank < out->violation_rank)
            out->violation_rank = rank;

        /* A successor without bytes is counted as a transition, but not followed. */
        successors_add(out, (struct successor){ .is_fault = true });
        return;
    }

    if (out->items == NULL && self->found == NULL)
        return;
    /* With message sets, skip stuttering moves, and fail if there are too many moves. */
    if (action->violated_property == PROPERTY_COUNT && action->step != 0 && self->scope.uses_sets) {
        if (memcmp(self->next, self->state, bytes) == 0)
            return;
        self->has_cache_miss |= ++self->moves > SET_MOVES_MAX;
        if (self->has_cache_miss)
            return;
    }

    const struct local_state *local = &explorer->cache.local[self->next[action->node]];
    if (self->scope.is_guided && action->violated_property == PROPERTY_COUNT && !local->is_on_path)
        return;

    uint16_t *chosen = (uint16_t *)(out->states + out->used_bytes);
    if (self->scope.uses_symmetry)
        (void)symmetry_canonicalize(explorer, self->next, chosen);
    else
        memcpy(chosen, self->next, bytes);

    if (out->items != NULL) {
        successors_add(out, (struct successor){ .bytes = bytes });
        return;
    }

    bool matches = self->violated == ANY_MOVE || self->violated == action->violated_property;
    if (self->filter != NULL)
        matches &= self->filter->kind == action->kind && self->filter->outcome == action->outcome;
    if (self->fingerprint != 0)
        matches &= self->fingerprint == search_fingerprint(chosen, bytes);
    if (self->scope.rng != NULL ? !draw_move_rank(self, action) : !matches)
        return;

    self->found->action = *action;
    memcpy(self->found->state, self->next, bytes);
    if (self->scope.rng == NULL)
        self->found = NULL;
}

static bool has_fault_budget(const struct expander *self, unsigned unit) {
    return !self->scope.is_fault_free && faults_left(self->scope.explorer, self->state, unit) > 0;
}

/* Returns true if the term's number is above `highest`, or the term is named and the state layout
 * has no names. */
static bool exceeds_term_bound(const struct explorer *self, uint32_t term, uint32_t highest) {
    if (term == TERM_NONE)
        return false;
    return term_number(term) > highest || (term_is_named(term) && self->entries_per_term == 1);
}

/* Returns the step for a node's input.  Returns 0 and sets has_cache_miss if the step is not cached
 * and access is not exclusive, or if the response is invalid with message sets. */
static inline uint32_t step_for(struct expander *self, uint8_t node, uint32_t input) {
    struct cache *cache = &self->scope.explorer->cache;
    const struct node_query query = { self->state[node],
                                      timed_now_ms(self->scope.explorer, self->state), input };
    uint32_t step = cache_lookup(cache, query);
    if (step == 0 && self->is_exclusive)
        step =
            cache_step(cache, query, self->scope.uses_sets ? QUERY_SPECULATIVE : QUERY_REACHABLE);
    if (self->scope.uses_sets && step != 0 && cache->step[step].is_invalid)
        step = 0;

    self->has_cache_miss |= step == 0;
    return step;
}

/* With message sets: adds a message to its link in self->next, and counts it if it is new there. */
static inline void add_message(struct expander *self, uint8_t from, struct step_send send) {
    struct explorer *explorer = self->scope.explorer;
    uint16_t *set = self->next + model_link_offset(explorer, from, send.to);
    const uint16_t with = cache_set_with(&explorer->cache, *set, send.body, self->is_exclusive);
    self->added += with != *set;
    self->has_cache_miss |= with == 0 || self->added > SET_GROWTH_MAX;
    *set = with;
}

/* Charges a crash to the budget in `state`.  The caller sets the node's local state. */
static void count_crash(const struct explorer *self, uint16_t *state, uint8_t node) {
    state[self->budget_offset] -= KILL_UNIT;
    if (self->crashes_offset != 0)
        state[self->crashes_offset + node]++;
}

/* Clears the crash counts of nodes that can never restart again, to merge states. */
static void clear_crash_counts(const struct explorer *self, uint16_t *state) {
    if (self->crashes_offset == 0 || faults_left(self, state, KILL_UNIT) > 0)
        return;
    for (int node = 0; node < self->nodes; node++) {
        if (self->cache.local[state[node]].is_alive)
            state[self->crashes_offset + node] = 0;
    }
}

static bool is_noop(const struct explorer *self, const struct cached_step *step) {
    const bool sets_time =
        step->wake_ms != DURATION_UNCHANGED || step->lease_ms != DURATION_UNCHANGED;
    return step->outcome[0].local == step->local && step->outcome[0].done_mask == 0 &&
           !(self->now_offset != 0 && sets_time);
}

/* Applies an input to the action's node, and generates and checks a move for each outcome: the
 * complete response and, while the budget allows, crashes partway through it. */
static void apply_input(struct expander *self, struct action action, uint32_t input) {
    struct explorer *explorer = self->scope.explorer;
    const bool fault_free = self->scope.is_fault_free;
    action.step = step_for(self, action.node, input);
    if (action.step == 0)
        return;

    const struct cached_step *step = &explorer->cache.step[action.step];
    if (step->is_invalid ||
        (step->term_decreases && is_checked(explorer, PROPERTY_VOTE_AND_TERM))) {
        /* A fault-free search ignores invalid responses. */
        if (fault_free && step->is_invalid)
            return;
        action.violated_property =
            step->is_invalid ? PROPERTY_NODE_PROTOCOL : PROPERTY_VOTE_AND_TERM;
        (void)begin_move(self);
        end_move(self, &action);
        return;
    }

    /* A move beyond the term bound is not explored, but may still violate the known-leader
     * invariant. */
    if (exceeds_term_bound(explorer, step->term, self->scope.max_term)) {
        self->out->beyond_term_bound++;
        if (fault_free)
            return;

        action.violated_property = PROPERTY_KNOWN_LEADER;
        if (settle_known_leader(explorer, self->state, begin_move(self), &action, step->term))
            end_move(self, &action);
        return;
    }

    /* Injecting an ignored message would only use up the bound. */
    if (action.kind == ACTION_INJECT && is_noop(explorer, step))
        return;

    const bool crashes = has_fault_budget(self, KILL_UNIT);
    for (const uint32_t count = crashes ? step->outcome_count : 1; action.outcome < count;
         action.outcome++) {
        const struct step_outcome *outcome = &step->outcome[action.outcome];
        uint16_t *next = begin_move(self);
        if (action.kind == ACTION_DELIVER)
            dequeue_message(explorer, next, &action);
        if (action.kind == ACTION_DUPLICATE)
            next[explorer->budget_offset] -= DUPLICATE_UNIT;
        if (action.kind == ACTION_RESIGN)
            next[explorer->budget_offset] -= RESIGN_UNIT;
        if (action.kind == ACTION_INJECT)
            next[explorer->injections_offset]--;
        if (action.outcome > 0)
            count_crash(explorer, next, action.node);
        next[action.node] = outcome->local;
        clear_crash_counts(explorer, next);
        const bool overlaps =
            explorer->now_offset != 0 && timed_apply_step(explorer, next, action.node, step);
        /* With message sets, sending any message of a response sends them all. */
        for (int i = 0; self->scope.uses_sets && outcome->send_count > 0 && i < step->send_count;
             i++)
            add_message(self, action.node, step->send[i]);
        const uint64_t lost =
            self->scope.uses_sets ? 0 : enqueue_sends(explorer, next, &action).all;
        if (lost != 0)
            self->out->overflows += (uint64_t)__builtin_popcountll(lost);

        /* A node that crashes midway has not reported its new term. */
        const uint32_t term = action.outcome == 0 ? step->term : TERM_NONE;
        /* A leader within the user's term bound counts even in a fault-free search. */
        if (fault_free && step->reports_leading &&
            !exceeds_term_bound(explorer, term, explorer->check->config.highest_term))
            explorer->has_seen_leader = true;
        if (fault_free)
            action.violated_property = step->is_leader ? PROPERTY_RECOVERY : PROPERTY_COUNT;
        else if (record_leader(explorer, next, &action))
            action.violated_property = PROPERTY_ELECTION_SAFETY;
        else if (overlaps && is_checked(explorer, PROPERTY_SINGLE_LEADER))
            action.violated_property = PROPERTY_SINGLE_LEADER;
        else if (settle_known_leader(explorer, self->state, next, &action, term))
            action.violated_property = PROPERTY_KNOWN_LEADER;
        else
            action.violated_property = PROPERTY_COUNT;
        end_move(self, &action);
    }
}

/* Generates the moves for the first message on a link: delivery, duplication and loss.  Dropping it
 * at a node that is down is not a fault.  With message sets, any message of the link may arrive. */
static inline void expand_link(struct expander *self, uint8_t from, uint8_t to) {
    const struct explorer *explorer = self->scope.explorer;
    const uint16_t body = self->state[model_link_offset(explorer, from, to)];
    if (body == 0)
        return;

    struct action action = { ACTION_DELIVER, to, from, .violated_property = PROPERTY_COUNT };
    const bool alive = explorer->cache.local[self->state[to]].is_alive;
    if (self->scope.uses_sets) {
        const struct value_set *sets = explorer->cache.set;
        action.kind = ACTION_FROM_SET;
        for (uint16_t set = body; alive && set != 0; set = sets[set].rest)
            apply_input(self, action, (uint32_t)from << 16 | sets[set].max_value);
        return;
    }

    if (alive) {
        apply_input(self, action, (uint32_t)from << 16 | body);
        action.kind = ACTION_DUPLICATE;
        if (has_fault_budget(self, DUPLICATE_UNIT))
            apply_input(self, action, (uint32_t)from << 16 | body);
        if (!has_fault_budget(self, LOSS_UNIT))
            return;
    }

    action.kind = alive ? ACTION_LOSE : ACTION_DELIVER_TO_DOWN;
    dequeue_message(explorer, begin_move(self), &action);
    if (alive)
        self->next[explorer->budget_offset] -= LOSS_UNIT;
    end_move(self, &action);
}

/* Generates the move that wakes a node with a pending timer, or restarts a node that is down. */
static void expand_node(struct expander *self, uint8_t node) {
    const struct explorer *explorer = self->scope.explorer;
    const struct local_state *local = &explorer->cache.local[self->state[node]];
    struct action action = { ACTION_WAKE, node, NODE_NONE, .violated_property = PROPERTY_COUNT };
    if (local->has_timer &&
        (explorer->now_offset == 0 || timed_timer_is_due(explorer, self->state, node)))
        apply_input(self, action, INPUT_WAKE);
    if (local->is_alive)
        return;

    /* If only one crash is allowed, states have no crash counter. */
    const unsigned crashes =
        explorer->crashes_offset != 0 ? self->state[explorer->crashes_offset + node] : 1;
    action.kind = ACTION_REVIVE;
    apply_input(self, action, INPUT_INIT + 1 + crashes);
}

/* Generates the move in which a node crashes between two responses. */
static void expand_kill(struct expander *self, uint8_t node) {
    struct explorer *explorer = self->scope.explorer;
    if (!has_fault_budget(self, KILL_UNIT) || !explorer->cache.local[self->state[node]].is_alive)
        return;

    uint16_t *next = begin_move(self);
    next[node] = cache_after_crash(&explorer->cache, self->state[node]);
    count_crash(explorer, next, node);
    clear_crash_counts(explorer, next);
    if (explorer->now_offset != 0)
        (void)timed_apply_step(explorer, next, node, NULL);
    end_move(self,
             &(struct action){ ACTION_KILL, node, NODE_NONE, .violated_property = PROPERTY_COUNT });
}

static void expand_resign(struct expander *self, uint8_t node) {
    const struct local_state *local = &self->scope.explorer->cache.local[self->state[node]];
    const struct action action = { ACTION_RESIGN, node, NODE_NONE,
                                   .violated_property = PROPERTY_COUNT };
    if (has_fault_budget(self, RESIGN_UNIT) && reported_state_is_leader(&local->reported))
        apply_input(self, action, INPUT_RESIGN_REQUEST);
}

/* Generates the moves in which a node receives a --send message. */
static void expand_inject(struct expander *self, uint8_t node, uint8_t message) {
    const struct explorer *explorer = self->scope.explorer;
    const struct action action = { ACTION_INJECT, node, NODE_NONE, PROPERTY_COUNT,
                                   .message = message };
    if (explorer->injections_offset == 0 || self->state[explorer->injections_offset] == 0 ||
        self->scope.is_fault_free)
        return;
    if (explorer->cache.local[self->state[node]].is_alive)
        apply_input(self, action, INPUT_INJECTED + (uint32_t)message);
}

/* In timed mode, generates the move that advances time. */
static void expand_wait(struct expander *self) {
    const struct explorer *explorer = self->scope.explorer;
    if (explorer->now_offset != 0 &&
        timed_advance(explorer, begin_move(self), self->scope.allows_any_delay))
        end_move(self, &(struct action){ ACTION_WAIT, 0, NODE_NONE,
                                         .violated_property = PROPERTY_COUNT });
}

/* ---- message sets ----
 *
 * Most states differ only in the contents of the links, and most elections are safe for any
 * contents.  So a link can be modelled as the set of all messages ever sent on it, each of which
 * may arrive at any time, repeatedly, or never (like `msgs` in Lamport's TLA+ specification of
 * Paxos).
 *
 * State A covers state B if it has the same local states, crash budget and checker state, and a
 * superset of B's messages.  A then simulates every step of B; a loss needs no step.  So if no
 * invariant is violated with sets, none is violated with links of any capacity.  The converse is
 * false: a counterexample found with sets may be spurious.
 *
 * Adding a message preserves covering.  Three reductions use this to merge states:
 *  - A node that crashes after sending one message of a response has sent them all.
 *  - Messages that a node can send without changing state are added immediately, as the only move.
 *  - So are stale messages: those that some cached step sends to the node in a term below its own.
 */

void model_switch_to_sets(struct explorer *self) {
    struct cache *cache = &self->cache;
    uint16_t *start = self->path->state;
    self->check->uses_sets = true;
    self->has_tried_sets = true;
    if (self->symmetry != NULL)
        (void)symmetry_verify(self); /* also caches the images of all steps */
    memset(start + self->links_offset, 0,
           (size_t)(self->state_length - self->links_offset) * sizeof *start);

    for (const struct cached_step *step = cache->step + 1; step <= cache->step + cache->step_count;
         step++) {
        const uint8_t from = cache->local[step->local].node;
        for (int i = 0; i < step->send_count && !step->is_invalid; i++) {
            const struct step_send send = step->send[i];
            uint16_t *link = start + model_link_offset(self, from, send.to);
            uint16_t *stale = self->stale_sets[from * self->nodes + send.to];
            if (step->input == INPUT_INIT + 1)
                *link = cache_set_with(cache, *link, send.body, true);
            /* The message is stale in every higher term.  One without a term (TERM_NONE, the
             * highest number) never is. */
            for (uint32_t term = EXPLORE_TERMS_MAX; term > term_number(step->term); term--)
                stale[term] = cache_set_with(cache, stale[term], send.body, true);
        }
    }
}

/* With message sets: adds the messages that a node sends on this input, if its local state does not
 * change. */
static inline void add_replies(struct expander *self, uint8_t node, uint32_t input) {
    const uint32_t number = step_for(self, node, input);
    const struct cached_step *step = &self->scope.explorer->cache.step[number];
    if (number == 0 || step->send_count == 0 || step->outcome[0].local != self->state[node])
        return;
    for (int i = 0; i < step->send_count; i++)
        add_message(self, node, step->send[i]);
}

/* With message sets: generates the single move that adds all stale messages, and all replies that
 * change no local state, up to a fixed point.  Returns true if the state needs no other moves,
 * because this move was generated or a response is not cached. */
static bool saturate_sets(struct expander *self) {
    const struct explorer *explorer = self->scope.explorer;
    const struct value_set *sets = explorer->cache.set;
    const uint16_t *next = begin_move(self);

    for (uint32_t before = UINT32_MAX; self->added != before && !self->has_cache_miss;) {
        before = self->added;
        for (uint8_t to = 0; to < explorer->nodes; to++) {
            const struct local_state *local = &explorer->cache.local[self->state[to]];
            const uint32_t term = term_number(local->reported.term);
            if (local->has_timer)
                add_replies(self, to, INPUT_WAKE);

            for (uint8_t from = 0; from < explorer->nodes; from++) {
                const uint16_t *stale = explorer->stale_sets[from * explorer->nodes + to];
                /* A node that reports no term (TERM_NONE, the highest number) has no stale
                 * messages. */
                uint16_t set = term > EXPLORE_TERMS_MAX ? 0 : stale[term];
                for (; set != 0; set = sets[set].rest)
                    add_message(self, from,
                                (struct step_send){ .to = to, .body = sets[set].max_value });

                set = local->is_alive ? next[model_link_offset(explorer, from, to)] : 0;
                for (; set != 0; set = sets[set].rest)
                    add_replies(self, to, (uint32_t)from << 16 | sets[set].max_value);
            }
        }
    }

    if (self->added == 0 || self->has_cache_miss)
        return self->has_cache_miss;

    end_move(self, &(struct action){ .violated_property = PROPERTY_COUNT });
    return true;
}

/* ---- all moves ---- */

/* Generates every move from self->state.  Plain crashes come first, because the first of several
 * shortest paths is reported. */
static void expand_all(struct expander *self) {
    const struct explorer *explorer = self->scope.explorer;
    if (self->scope.uses_sets && saturate_sets(self))
        return;

    for (uint8_t node = 0; node < explorer->nodes && has_fault_budget(self, KILL_UNIT); node++)
        expand_kill(self, node);

    for (uint8_t from = 0; from < explorer->nodes; from++) {
        for (uint8_t to = 0; to < explorer->nodes; to++)
            expand_link(self, from, to);
    }

    for (uint8_t node = 0; node < explorer->nodes; node++)
        expand_node(self, node);
    for (uint8_t node = 0; node < explorer->nodes && has_fault_budget(self, RESIGN_UNIT); node++)
        expand_resign(self, node);
    for (uint8_t message = 0; message < explorer->check->config.message_count; message++) {
        for (uint8_t node = 0; node < explorer->nodes; node++)
            expand_inject(self, node, message);
    }

    expand_wait(self);
}

bool model_apply(const struct move_scope *scope, struct transition *at, struct action action) {
    /* Generate only the moves with the same input as `action`, to avoid extra queries. */
    uint16_t before[STATE_LENGTH_MAX], next[STATE_LENGTH_MAX], chosen[STATE_LENGTH_MAX];
    memcpy(before, at->state, (size_t)scope->explorer->state_length * sizeof *before);
    struct successors none = { .states = (uint8_t *)chosen };
    struct expander self = { *scope, before, next, &none, .is_exclusive = true, .found = at };
    self.filter = &action;
    self.violated = ANY_MOVE;

    if (action.from != NODE_NONE)
        expand_link(&self, action.from, action.node);
    else if (action.kind == ACTION_KILL)
        expand_kill(&self, action.node);
    else if (action.kind == ACTION_RESIGN)
        expand_resign(&self, action.node);
    else if (action.kind == ACTION_INJECT)
        expand_inject(&self, action.node, action.message);
    else if (action.kind == ACTION_WAIT)
        expand_wait(&self);
    else
        expand_node(&self, action.node);
    return self.found == NULL;
}

bool model_find_move(const struct move_scope *scope, struct transition *at, uint8_t violated,
                     uint64_t fingerprint) {
    uint16_t next[STATE_LENGTH_MAX], chosen[STATE_LENGTH_MAX];
    struct successors none = { .states = (uint8_t *)chosen };
    struct expander self = {
        *scope, at->state, next, &none, .is_exclusive = true, .found = at + 1
    };
    self.violated = violated;
    self.fingerprint = fingerprint;
    expand_all(&self);
    /* Callers request only moves that the search has made. */
    ENSURE(self.found == NULL || scope->rng != NULL || scope->explorer->cache.err != ERR_NONE);
    return self.rank > 0;
}

bool model_advance(struct explorer *explorer, struct transition *at, uint8_t from, uint8_t node,
                   bool *lost) {
    const struct move_scope fault_free = { .explorer = explorer,
                                           .is_fault_free = true,
                                           .max_term = UINT32_MAX };
    uint16_t next[STATE_LENGTH_MAX], chosen[STATE_LENGTH_MAX];
    struct successors none = { .states = (uint8_t *)chosen };
    struct expander self = {
        fault_free, at->state, next, &none, .is_exclusive = true, .found = at
    };
    self.violated = ANY_MOVE;
    if (from == NODE_NONE)
        expand_node(&self, node);
    else
        expand_link(&self, from, node);

    *lost |= none.overflows > 0;
    return self.found == NULL;
}

/* If `needed`, appends `count` entries to the state layout and returns their offset; else returns
 * 0. */
static int add_layout_part(struct explorer *self, bool needed, int count) {
    if (!needed)
        return 0;
    self->state_length += count;
    return self->state_length - count;
}

/* Sets the offsets of the parts of a state.  All per-node parts precede the budget. */
static void compute_layout(struct explorer *self) {
    const struct explore_config *config = &self->check->config;
    const bool timed = self->check->method.is_timed;
    self->nodes = config->cluster.node_count;
    self->link_capacity = config->queue_capacity;
    self->entries_per_term = self->cache.has_named_terms ? self->nodes + 1 : 1;

    self->state_length = self->nodes;
    self->crashes_offset = add_layout_part(self, config->bound[BOUND_KILLS] > 1, self->nodes);
    self->wakes_offset = add_layout_part(self, timed, self->nodes);
    self->leases_offset = add_layout_part(self, timed, self->nodes);
    self->slow_offset = add_layout_part(self, timed, self->nodes);
    self->budget_offset = add_layout_part(self, true, 1);
    self->overflow_offset = add_layout_part(self, true, 1);
    self->injections_offset = add_layout_part(self, config->message_count > 0, 1);
    self->late_offset = add_layout_part(self, timed, 1);
    self->now_offset = add_layout_part(self, timed, 1);
    /* The terms from 0 to the highest, and one entry for no term. */
    self->terms_offset =
        add_layout_part(self, true, (config->highest_term + 1) * self->entries_per_term + 1);
    self->links_offset =
        add_layout_part(self, true, self->nodes * self->nodes * self->link_capacity);
}

bool model_init(struct explorer *self, struct transition *out) {
    const struct explore_config *config = &self->check->config;
    struct cache *cache = &self->cache;
    compute_layout(self);

    struct action *action = &out->action;
    *out = (struct transition){ .action = { .kind = ACTION_REVIVE,
                                            .violated_property = PROPERTY_COUNT } };
    out->state[self->budget_offset] = initial_budget(self);
    if (self->injections_offset != 0)
        out->state[self->injections_offset] = config->max_injections;
    if (self->late_offset != 0)
        out->state[self->late_offset] = config->bound[BOUND_LATE];

    for (; action->node < self->nodes; action->node++) {
        action->step = cache_first_step(cache, action->node);
        if (action->step == 0)
            return false;

        const struct cached_step *step = &cache->step[action->step];
        if (step->is_invalid)
            action->violated_property = PROPERTY_NODE_PROTOCOL;
        /* If terms turn out to have names, the caller starts again with a layout that has them. */
        if (step->is_invalid || (cache->has_named_terms && self->entries_per_term == 1))
            return false;

        if (exceeds_term_bound(self, step->term, config->highest_term)) {
            return cache_set_error(cache, ERR_USAGE,
                                   text_temp("%s starts in term %u: raise --set terms",
                                             node_name(action->node), term_number(step->term)));
        }

        out->state[action->node] = step->outcome[0].local;
        (void)enqueue_sends(self, out->state, action);
        const bool overlaps =
            self->now_offset != 0 && timed_apply_step(self, out->state, action->node, step);
        if (record_leader(self, out->state, action))
            action->violated_property = PROPERTY_ELECTION_SAFETY;
        else if (overlaps && is_checked(self, PROPERTY_SINGLE_LEADER))
            action->violated_property = PROPERTY_SINGLE_LEADER;
        if (action->violated_property != PROPERTY_COUNT)
            return false;
    }

    if (settle_known_leader(self, NULL, out->state, action, TERM_NONE))
        action->violated_property = PROPERTY_KNOWN_LEADER;
    return action->violated_property == PROPERTY_COUNT;
}

/* ---- search callbacks ---- */

static void add_initial_state(void *context, uint32_t index, struct successors *out) {
    const struct move_scope *scope = context;
    uint16_t next[STATE_LENGTH_MAX];
    struct expander self = {
        .scope = *scope, .state = scope->initial_state, .out = out, .next = next
    };
    (void)index;
    (void)begin_move(&self);
    end_move(&self, &(struct action){ .violated_property = PROPERTY_COUNT });
}

/* Emits the successors of a state.  Programs can be queried only with exclusive access; on a cache
 * miss without it, EXPAND_RETRY_EXCLUSIVE asks the search to retry. */
static enum expand_result expand(void *context, const uint8_t *state, size_t bytes,
                                 bool is_exclusive, struct successors *out) {
    const struct move_scope *scope = context;
    uint16_t next[STATE_LENGTH_MAX];
    struct expander self = { *scope, (const uint16_t *)state, next, out,
                             .is_exclusive = is_exclusive };
    (void)bytes;
    expand_all(&self);
    if (!is_exclusive)
        return self.has_cache_miss ? EXPAND_RETRY_EXCLUSIVE : EXPANDED;
    /* With exclusive access, a miss means that message sets grew too large or hit an invalid
     * response, or that the cache has failed.  program_check_run() then retries without sets. */
    if (self.has_cache_miss)
        cache_set_error(&scope->explorer->cache, ERR_BUDGET, "the search with message sets failed");

    scope->explorer->memory_bytes =
        scope->explorer->cache.memory_bytes + scope->explorer->quiescent_states.end;
    if (scope->uses_symmetry && !symmetry_verify(scope->explorer))
        return EXPAND_ABORT;

    return scope->explorer->cache.err == ERR_NONE ? EXPANDED : EXPAND_ABORT;
}

/* Precomputes all lazily cached data, so that worker threads only read.  Returns false after an
 * error. */
static bool prepare_for_threads(void *context) {
    const struct move_scope *scope = context;
    struct explorer *self = scope->explorer;
    struct cache *cache = &self->cache;

    for (uint32_t i = 1; i <= cache->local_count; i++) {
        (void)cache_after_crash(cache, (uint16_t)i);
        if (scope->uses_symmetry)
            symmetry_precompute_local(self, (uint16_t)i);
    }

    if (scope->uses_symmetry)
        symmetry_precompute_values(self);
    self->memory_bytes = cache->memory_bytes + self->quiescent_states.end;
    return cache->err == ERR_NONE;
}

struct model model_for_search(struct move_scope *scope) {
    /* A state has at most one input for each link and node, plus the --send messages.  For each
     * input, successors_max allows all outcomes twice (delivered, duplicated) and one more move (a
     * loss or a crash). */
    const struct explorer *self = scope->explorer;
    const size_t nodes = (size_t)self->nodes;
    const size_t inputs = nodes * (nodes + 1 + self->check->config.message_count);
    return (struct model){ .context = scope,
                           .initial_state_count = 1,
                           .successors_max = inputs * (2 * OUTCOMES_MAX + 1),
                           .state_bytes_max =
                               (size_t)self->state_length * sizeof *scope->initial_state,
                           .parallel_min_states = PARALLEL_MIN_STATES,
                           .finishes_level =
                               /* Otherwise the first violation suffices. */
                           !scope->is_fault_free && !scope->uses_sets,
                           .memory_bytes = &self->memory_bytes,
                           .initial_state = add_initial_state,
                           .expand = expand,
                           .prepare = prepare_for_threads };
}
