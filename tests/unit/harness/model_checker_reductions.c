/* no sanitizer: millions of states. */
/* Tests that no reduction omits a behaviour.  Small rings are explored with and without each
 * reduction.  Every state reached without it must also be reached with it, with at least as many
 * faults left.  For `acks` and `unused acks`, states with an acknowledgement in flight are skipped.
 * For `order of steps`, `unused messages` and `idle cuts`, only states in which time may advance
 * are compared.  tests/oracles/model_checker/agree.c compares whole searches, and the orders within
 * single ticks on larger rings. */
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "harness/model_checker/pack.h"
#include "harness/model_checker/reduce.h"
#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "core/base/macros.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/trace/property.h"

#include "unit/model_checker_fixture.h"

enum { BUCKETS = 1 << 18 };

/* A packed state.  `next` links the hash bucket, and `later` the order of discovery. */
struct seen {
    struct seen *next, *later;
    enum { UNTRIED, IN_PROGRESS, ENDS } tick;
    size_t bytes;
    uint8_t at[];
};

struct reached {
    struct seen *bucket[BUCKETS];
    struct seen *first, *last;
    size_t count;
    uint16_t reductions; /* the reductions that were enabled */
};

static struct reached without, with;
static struct explore_config config;
static struct successor next[MOVES_MAX];
static uint8_t next_states[MOVES_MAX * PACK_BYTES_MAX];

/* Returns the successors of a state under `config`, valid until the next call. */
static struct successors expand(const uint8_t *at, size_t bytes) {
    struct successors out = { .items = next, .states = next_states };
    election_model(&config).expand(&config, at, bytes, true, &out);
    return out;
}

static void reached_free(struct reached *self) {
    for (struct seen *each = self->first, *later; each != NULL; each = later) {
        later = each->later;
        free(each);
    }
    memset(self, 0, sizeof *self);
}

static struct seen **bucket_of(struct reached *self, const uint8_t *at, size_t bytes) {
    return &self->bucket[search_fingerprint(at, bytes) % BUCKETS];
}

static struct seen *find(struct reached *self, const uint8_t *at, size_t bytes) {
    for (struct seen *each = *bucket_of(self, at, bytes); each != NULL; each = each->next) {
        if (each->bytes == bytes && memcmp(each->at, at, bytes) == 0)
            return each;
    }
    return NULL;
}

static void reach(struct reached *self, const uint8_t *at, size_t bytes) {
    struct seen **bucket = bucket_of(self, at, bytes);
    if (find(self, at, bytes) != NULL)
        return;
    struct seen *fresh = malloc(sizeof *fresh + bytes);
    assert_non_null(fresh);
    *fresh = (struct seen){ .next = *bucket, .bytes = bytes };
    memcpy(fresh->at, at, bytes);
    *bucket = fresh;
    if (self->last != NULL)
        self->last->later = fresh;
    else
        self->first = fresh;
    self->last = fresh;
    self->count++;
}

static void reach_all(struct reached *self, struct successors out) {
    assert_int_equal(out.violation_rank, 0);
    for (size_t i = 0; i < out.count; out.states += next[i++].bytes) {
        if (next[i].bytes > 0)
            reach(self, out.states, next[i].bytes);
    }
}

static void explore(struct reached *self, const struct explore_config *requested) {
    config = *requested;
    const struct model model = election_model(&config);
    reached_free(self);
    self->reductions = config.reductions;
    for (uint32_t i = 0; i < model.initial_state_count; i++) {
        struct successors out = { .items = next, .states = next_states };
        model.initial_state(&config, i, &out);
        reach_all(self, out);
    }
    for (const struct seen *each = self->first; each != NULL; each = each->later) {
        reach_all(self, expand(each->at, each->bytes));
    }
}

/* ---- coverage ---- */

/* A packed state begins with the number of messages and the remaining count of each nonzero
 * bound. */
static size_t head_bytes(void) {
    size_t bytes = 1;
    for (int i = 0; i < BOUND_COUNT; i++)
        bytes += config.bound[i] > 0;
    return bytes;
}

/* Returns true if `with` contains the state, possibly with more faults left.  Tries all counts from
 * byte i on. */
static bool is_covered(uint8_t *at, size_t bytes, size_t i) {
    if (i == head_bytes())
        return find(&with, at, bytes) != NULL;
    const uint8_t left = at[i];
    bool found = false;
    for (; at[i] <= 2 && !found; at[i]++)
        found = is_covered(at, bytes, i + 1); /* no bound is higher */
    at[i] = left;
    return found;
}

/* Returns true if some move must happen before time can advance. */
static bool is_within_a_tick(const struct move *moves, int count) {
    for (int i = 0; i < count; i++) {
        if (moves[i].kind == MOVE_TICK || moves[i].kind == MOVE_TICK_LATE)
            return false;
    }
    return true;
}

/* Delivers the acknowledgements that the reduced search delivers immediately. */
static void deliver_acks(struct explore_state *explored) {
    uint8_t saved = 0;
    for (int i = 0; i < explored->inflight_count; i++) {
        const struct inflight_message flight = explored->inflight[i];
        if (flight.message.kind == MESSAGE_ACKNOWLEDGEMENT && !flight.is_late &&
            reduce_ack_is_immediate(explored, flight.to, &flight.message)) {
            elect_handle_ack(&explored->node[flight.to].elect, &explored->config->cluster.timers,
                             &flight.message, local_us(explored, flight.to));
        } else {
            explored->inflight[saved++] = flight;
        }
    }
    explored->inflight_count = saved;
}

static bool is_skipped(enum reduction off, const struct explore_state *explored) {
    struct move moves[MOVES_MAX];
    const int count = explore_enabled_moves(explored, moves);
    if (off == REDUCE_JUMP)
        return count == 1 && moves[0].kind == MOVE_TICK;
    if (off == REDUCE_ORDER || off == REDUCE_UNUSED_MESSAGES || off == REDUCE_CUTS)
        return is_within_a_tick(moves, count);
    for (int i = 0; i < explored->inflight_count; i++) {
        if (explored->inflight[i].message.kind != MESSAGE_ACKNOWLEDGEMENT)
            continue;
        return off == REDUCE_ACKS || off == REDUCE_UNUSED_ACKS;
    }
    return false;
}

/* Returns the number of states that are reached only with the reduction off.  `without` is reused
 * where possible, so free it before changing the ring. */
static size_t missing(struct setup setup, enum reduction off) {
    static struct explore_state explored;
    struct explore_config full = config_for(setup), reduced;
    full.reductions =
        1 << REDUCE_ACKS | 1 << REDUCE_UNUSED_ACKS | 1 << REDUCE_TERMS | 1 << REDUCE_HOPS;
    full.reductions &= (uint16_t)~(1 << off);
    if (off == REDUCE_TERMS)
        full.max_term_spread = 5; /* absolute terms are unbounded */
    reduced = full;
    reduced.reductions |= (uint16_t)(1 << off);
    if (without.count == 0 || full.reductions != without.reductions)
        explore(&without, &full);
    explore(&with, &reduced);

    size_t lost = 0;
    for (const struct seen *each = without.first; each != NULL; each = each->later) {
        uint8_t packed[PACK_BYTES_MAX];
        unpack_state(each->at, each->bytes, &full, &explored);
        if (is_skipped(off, &explored))
            continue;
        explored.config = &reduced;
        reduce_normalize(&explored);
        if (off == REDUCE_SAFE_HOPS && possible_mid_tick_faults(&explored) == 0)
            deliver_acks(&explored);
        lost += !is_covered(packed, pack_state(&explored, packed), 1);
    }
    assert_true(without.count >= with.count || off == REDUCE_ACKS);
    return lost;
}

/* ---- each reduction ---- */

static const struct setup rings[] = {
    RING(2, MAJORITY, "1 kill, 1 late"),
    RING(2, MAJORITY, "1 loss, 1 late"),
    RING(2, MAJORITY, "1 loss, 2 late", .slow = true),
    RING(2, MAJORITY, "1 kill, 1 pause"),
    RING(2, MAJORITY, "1 kill, 1 loss, 1 duplicate"),
    RING(2, MAJORITY, "1 late, 1 partition"),
    RING(2, MAJORITY, "1 kill, 1 cut"),
    RING(2, MAJORITY, "1 kill, 1 loss", .hop = 1),
    RING(2, ACTIVE, "2 kills"),
    RING(2, MAJORITY, "1 kill", .drift = true),
    RING(3, MAJORITY, "1 kill"),
    RING(2, MAJORITY, "", .any = true),
    RING(3, NONE, ""),
    RING(3, ACTIVE, "1 kill"),
    RING(3, MAJORITY, "1 kill, 1 loss"),
    RING(2, MAJORITY, "1 late, 1 resign"),
    RING(3, MAJORITY, "1 loss, 1 resign"),
    RING(2, ACTIVE, "1 kill, 1 resign"),
    RING(3, ACTIVE, "1 kill, 1 resign", .slow = true),
    RING(4, MAJORITY, "1 kill"),
    RING(3, MAJORITY, "1 cut"),
    RING(2, MAJORITY, "2 cuts"),
    RING(2, MAJORITY, "1 pause, 1 cut"),
    RING(3, ACTIVE, "1 partition", .slow = true),
    RING(3, MAJORITY, "1 kill, 1 cut", .between_ticks = true),
    RING(2, ACTIVE, "1 pause, 1 cut", .between_ticks = true),
    RING(3, MAJORITY, "1 pause, 1 cut", .between_ticks = true, .slow = true),
};

TEST(no_reduction_loses_a_state) {
    for (size_t i = 0; i < COUNT_OF(rings); i++) {
        if (rings[i].slow && !runs_all_cases())
            continue;
        reached_free(&without);
        for (enum reduction off = 0; off < REDUCTION_COUNT; off++) {
            const size_t lost = missing(rings[i], off);
            if (lost > 0)
                fail_msg("reduction %d: %zu states of ring %zu lost", (int)off, lost, i);
        }
    }
}

TEST(an_ack_is_not_delivered_before_a_slow_ack_that_is_yet_to_be_sent) {
    reached_free(&without);
    assert_int_equal(missing((struct setup)RING(3, MAJORITY, "1 kill, 1 late"), REDUCE_ACKS), 0);
}

/* ---- the order of steps ---- */

static void explore_every_order(struct setup setup) {
    struct explore_config every = config_for(setup);
    every.reductions &= (uint16_t)~(1 << REDUCE_ORDER);
    explore(&without, &every);
}

/* Returns false if the state is on a cycle of moves that take no time. */
static bool tick_ends(struct seen *self) {
    static struct explore_state explored;
    struct move moves[MOVES_MAX];
    struct seen *after[MOVES_MAX];
    int count = 0;
    if (self->tick != UNTRIED)
        return self->tick == ENDS;
    self->tick = IN_PROGRESS;
    unpack_state(self->at, self->bytes, &config, &explored);
    (void)explore_enabled_moves(&explored, moves);
    struct successors out = expand(self->at, self->bytes);
    for (size_t i = 0; i < out.count; out.states += next[i++].bytes) {
        if (next[i].bytes == 0 || !is_within_a_tick(&moves[i], 1))
            continue;
        after[count++] = find(&without, out.states, next[i].bytes);
    }
    for (int i = 0; i < count; i++) {
        if (!tick_ends(after[i]))
            return false;
    }
    self->tick = ENDS;
    return true;
}

TEST(a_tick_has_no_cycle) {
    for (size_t i = 0; i < COUNT_OF(rings); i++) {
        if (rings[i].slow && !runs_all_cases())
            continue;
        explore_every_order(rings[i]);
        for (struct seen *each = without.first; each != NULL; each = each->later) {
            assert_true(tick_ends(each));
        }
    }
}

/* Returns true if one of the explored orders has a violation within this tick. */
static bool finds_violation(const uint8_t *at, size_t bytes) {
    uint8_t states[4 * PACK_BYTES_MAX];
    struct successor after[4];
    const struct successors out = expand(at, bytes);
    if (out.violation_rank != 0 || next[0].ticks > 0)
        return out.violation_rank != 0;
    assert_true(out.count <= 4);
    memcpy(states, out.states, out.used_bytes);
    memcpy(after, next, sizeof after);
    for (size_t i = 0, offset = 0; i < out.count; offset += after[i++].bytes) {
        if (finds_violation(states + offset, after[i].bytes))
            return true;
    }
    return false;
}

/* A leads, but its vote has expired.  A is about to sign C's token, and B is about to be granted a
 * lease.  There are two leases only if B moves first. */
TEST(a_step_that_ends_a_lease_is_not_moved_before_anothers_grant) {
    static struct explore_state explored;
    static struct move_log log;
    uint8_t packed[PACK_BYTES_MAX];
    config = config_for((struct setup)RING(3, MAJORITY, "", .broken = { "own-vote-timeout" }));
    config.properties = 1u << PROPERTY_SINGLE_LEADER;
    explore_initial_state(&explored, &config, 0, &log);
    const int64_t now_us = explored.now_us, later_us = now_us + 2 * config.tick_us;
    struct elect *a = &explored.node[0].elect, *b = &explored.node[1].elect,
                 *c = &explored.node[2].elect;
    a->role = ROLE_LEADER;
    a->hard_state = (struct hard_state){ .term = 1, .voted_for = 0 };
    a->lease_term = 1;
    a->candidate_since_us = now_us;
    a->lease_until_us = a->next_heartbeat_us = later_us;
    b->role = ROLE_CANDIDATE;
    b->hard_state = (struct hard_state){ .term = 3, .voted_for = 1 };
    b->candidate_since_us = now_us;
    b->vote_until_us = b->next_heartbeat_us = later_us;
    c->hard_state = (struct hard_state){ .term = 3, .voted_for = 1 };
    c->vote_until_us = later_us;
    const struct message mine = { .kind = MESSAGE_HEARTBEAT,
                                  .origin = 1,
                                  .from = 0,
                                  .term = 3,
                                  .votes = { 6 },
                                  .sent_us = now_us };
    const struct message others = { .kind = MESSAGE_HEARTBEAT,
                                    .origin = 2,
                                    .from = 2,
                                    .term = 2,
                                    .votes = { 4 },
                                    .sent_us = now_us };
    explored.inflight[explored.inflight_count++] =
        (struct inflight_message){ .message = mine, .to = 1 };
    explored.inflight[explored.inflight_count++] =
        (struct inflight_message){ .message = others, .to = 0 };
    reduce_normalize(&explored);
    assert_true(finds_violation(packed, pack_state(&explored, packed)));
}

AFTER_EACH_TEST {
    reached_free(&without);
    reached_free(&with);
}
