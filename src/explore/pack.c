#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "explore/normalize.h"

enum { NIBBLE_NONE = 15, UNPACK_AT_TICKS = 1000 };
/* First byte of a node; life takes two bits, role the next two. */
enum { ROLE_SHIFT = 2, FOLLOWS = 16, HOLDS_WRITE = 32, FAST_CLOCK = 64, HAS_STOOD = 128 };
enum { RESIGNED = 128 }; /* with a node's answers */
enum { JOINS = 128 };    /* in a change of the active list */
enum { LATE = 128 };     /* instead of the ticks a message may still travel */

uint64_t pack_fingerprint(const uint8_t *at, size_t bytes) {
    const uint64_t low = XXH3_128bits(at, bytes).low64;
    return low == 0 ? 1 : low;
}

/* ---- what is packed at all ------------------------------------------------------------------- */

static bool has_cuts(const struct explore_config *config) {
    return config->bound[BOUND_PARTITIONS] > 0 || config->bound[BOUND_CUTS] > 0;
}

static bool has_travel(const struct explore_config *config) {
    return config->delay_ticks > 0 || config->bound[BOUND_LATE] > 0;
}

/* Can a write with a smaller fencing token still come?  If not, none ever will. */
static bool is_fence_open(const struct explore_state *state) {
    const uint32_t highest = state->fence.highest;
    for (int i = 0; i < state->config->elect.nodes; i++) {
        const struct explore_node *node = &state->node[i];
        if (node->elect.stable.term < highest) return true;
        if (node->life == LIFE_DOWN) continue;
        if (node->holds_write && node->write_term < highest) return true;
        if (node->elect.role == ROLE_LEADER && node->elect.lease_term < highest) return true;
    }
    return !terms_only_rise(state->config);
}

/* ---- terms -------------------------------------------------------------------------- */

/* Smallest and greatest term of all that is left. */
struct span {
    uint32_t least, most;
};

static void widen(struct span *span, uint32_t term) {
    if (term < span->least) span->least = term;
    if (term > span->most) span->most = term;
}

/* need may be one more than any term: nobody has it yet. */
static void widen_message(struct span *span, const struct message *message) {
    if (message->kind != MESSAGE_LEADER && message->kind != MESSAGE_RELEASE) return;
    widen(span, message->term);
    if (message->need != 0) widen(span, message->need - 1);
}

static void widen_node(struct span *span, const struct explore_node *node) {
    widen(span, node->elect.stable.term);
    if (node->life == LIFE_DOWN) return;
    if (node->holds_write) widen(span, node->write_term);
    if (node->elect.role == ROLE_LEADER) widen(span, node->elect.lease_term);
    for (int i = 0; i < node->elect.waiting_count; i++) {
        widen_message(span, &node->elect.waiting[i].message);
    }
}

static struct span span_of(const struct explore_state *state, bool fence_open) {
    const struct grants *grants = &state->grants;
    struct span span = { .least = UINT32_MAX, .most = 0 };
    for (int i = 0; i < state->config->elect.nodes; i++) widen_node(&span, &state->node[i]);
    for (int i = 0; i < state->flight_count; i++) widen_message(&span, &state->flight[i].message);
    for (int i = 0; i < grants->count; i++) widen(&span, grants->v[i].term);
    if (grants->highest_node != NODE_NONE) widen(&span, grants->highest_term);
    if (fence_open) widen(&span, state->fence.highest);
    return span;
}

/* ---- packing --------------------------------------------------------------------------- */

/* What all fields need.  The place to write to goes from call to call by value: bytes may alias
 * anything, and the compiler would read all this again after each of them. */
struct packer {
    const struct explore_state *state;
    const struct explore_config *config;
    bool fence_open;
    uint32_t shift; /* subtracted from every term but 0 */
};

static unsigned term_of(const struct packer *p, uint32_t term) {
    return term == 0 ? 0 : (term - p->shift) & 15;
}

static unsigned nibble_of(uint8_t node) {
    return node == NODE_NONE ? NIBBLE_NONE : node;
}

static uint8_t *put(uint8_t *at, unsigned byte) {
    *at = (uint8_t)byte;
    return at + 1;
}

/* Time left, in units; what is over is 0. */
static inline uint8_t *put_left(uint8_t *at, int64_t left_us) {
    if (left_us <= 0) return put(at, 0);
    REQUIRE(left_us <= UINT8_MAX * EXPLORE_UNIT_US);
    const unsigned left = (unsigned)left_us, units = left / EXPLORE_UNIT_US;
    REQUIRE(units * EXPLORE_UNIT_US == left);
    return put(at, units);
}

static uint8_t *put_token(const struct packer *p, uint8_t *at, const struct message *message,
                          struct essence essence) {
    if (message->kind == MESSAGE_RELEASE) return put(at, term_of(p, message->term));
    at = put(at, essence.signatures);
    if (message->kind != MESSAGE_LEADER) return at;
    at = put(at, term_of(p, message->term) << 4 | term_of(p, message->need));
    return put(at, essence.left);
}

static uint8_t *put_flight(const struct packer *p, uint8_t *at, const struct flight *flight) {
    const struct message *message = &flight->message;
    const struct essence essence = essence_of_flight(p->state, flight);
    at = put(at, (unsigned)message->kind << 6 | (unsigned)message->from << 3 | flight->to);
    at = put(at, (unsigned)message->origin << 5 | essence.place);
    if (has_travel(p->config)) at = put(at, flight->late ? LATE : flight->rest);
    if (explore_has_slow_hops(p->config)) at = put(at, essence.age);
    return message->kind == MESSAGE_HOPACK ? at : put_token(p, at, message, essence);
}

static uint8_t *put_waiting(const struct packer *p, uint8_t *at, const struct waiting *waiting,
                            int64_t now_us) {
    const struct message *message = &waiting->message;
    at = put(at, (unsigned)message->kind << 6 | (unsigned)message->origin << 3 | waiting->to);
    at = put_left(at, waiting->deadline_us - now_us);
    return put_token(p, at, message, essence_of_token(p->state, message));
}

static uint8_t *put_role(const struct packer *p, uint8_t *at, const struct explore_node *node) {
    const struct elect *elect = &node->elect;
    const int64_t now_us = node->clock.local_us;
    at = put_left(at, elect->beat_us - now_us);
    at = put(at, node->signers.bits);
    if (elect->role == ROLE_ELECTED) {
        return put_left(at, elect->elected_at_us + p->config->elect.timers.lease_us - now_us);
    }
    at = put_left(at, elect->lease_us - now_us);
    at = put(at, term_of(p, elect->lease_term));
    return p->config->elect.policy == QUORUM_ACTIVE ? put(at, node->members.bits) : at;
}

static uint8_t *put_node(const struct packer *p, uint8_t *at, const struct explore_node *node) {
    const struct elect *elect = &node->elect;
    const int64_t now_us = node->clock.local_us;
    const bool up = node->life != LIFE_DOWN, free = elect_free(elect, now_us);
    const bool stood = up && elect->stood_us != TIME_PAST;
    at = put(at, (unsigned)node->life | (up ? (unsigned)elect->role << ROLE_SHIFT : 0) |
                     (up && elect->follows && !free ? FOLLOWS : 0u) |
                     (node->holds_write ? HOLDS_WRITE : 0u) |
                     (node->clock.ppm > 0 ? FAST_CLOCK : 0u) | (stood ? HAS_STOOD : 0u));
    at = put(at, term_of(p, elect->stable.term) << 4 | nibble_of(elect->stable.voted));
    at = put_left(at, free ? 0 : elect->promise_us - now_us);
    if (!up) return at;
    if (stood) at = put_left(at, elect_stand_deadline(elect, &p->config->elect) - now_us);
    at = put(at, elect->answers.bits | (elect->resigned ? RESIGNED : 0u));
    if (node->holds_write) at = put(at, term_of(p, node->write_term));
    at = put(at, elect->waiting_count | (unsigned)elect->backoff << 4);
    if (elect->role != ROLE_FOLLOWER) at = put_role(p, at, node);
    for (int i = 0; i < elect->waiting_count; i++) {
        at = put_waiting(p, at, &elect->waiting[i], now_us);
    }
    return at;
}

static uint8_t *put_list(const struct explore_state *state, uint8_t *at) {
    const struct active *active = &state->active;
    const bool changed = active->changed_us != TIME_PAST;
    at = put(at, active->members.bits);
    at = put_left(at, changed ? active->changed_us + active->hold_off_us - state->now_us : 0);
    at = put(at, active->pending_count);
    for (int i = 0; i < active->pending_count; i++) {
        at = put(at, active->pending[i].node | (active->pending[i].join ? JOINS : 0u));
        at = put_left(at, active->pending[i].ready_us - state->now_us);
    }
    return at;
}

/* Grants in order of (term, node): a set has one form. */
static uint8_t *put_grants(const struct packer *p, uint8_t *at) {
    const struct grants *grants = &p->state->grants;
    at = put(at, grants->count);
    uint8_t *first = at;
    for (int i = 0; i < grants->count; i++) {
        const unsigned byte = term_of(p, grants->v[i].term) << 4 | grants->v[i].node;
        uint8_t *place = at++;
        for (; place > first && place[-1] > byte; place--) *place = place[-1];
        *place = (uint8_t)byte;
    }
    at = put(at, term_of(p, grants->highest_term) << 4 | nibble_of(grants->highest_node));
    return put(at, p->fence_open ? term_of(p, p->state->fence.highest) : 0);
}

bool pack_state(const struct explore_state *state, struct pack *out) {
    const struct explore_config *config = state->config;
    REQUIRE(config->unit_us == EXPLORE_UNIT_US);
    if (state->overflow) return false;
    const bool fence_open = is_fence_open(state);
    const struct span span = span_of(state, fence_open);
    const bool relative =
        explore_reduces(config, REDUCE_TERMS) && terms_only_rise(config) && span.least > 1;
    const struct packer p = { .state = state,
                              .config = config,
                              .fence_open = fence_open,
                              .shift = relative ? span.least - 1 : 0 };
    if (span.most - p.shift > config->terms) return false;
    uint8_t *at = put(out->at, state->flight_count);
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (config->bound[i] > 0) at = put(at, state->left[i]);
    }
    for (int i = 0; has_cuts(config) && i < config->elect.nodes; i++) {
        at = put(at, state->blocked[i].bits);
    }
    if (config->elect.policy == QUORUM_ACTIVE) at = put_list(state, at);
    at = put_grants(&p, at);
    for (int i = 0; i < config->elect.nodes; i++) at = put_node(&p, at, &state->node[i]);
    for (int i = 0; i < state->flight_count; i++) at = put_flight(&p, at, &state->flight[i]);
    out->bytes = (size_t)(at - out->at);
    ENSURE(out->bytes <= PACK_BYTES_MAX);
    return true;
}

/* ---- unpacking, field by field the same ----------------------------------------------- */

struct unpacker {
    struct explore_state *state;
    const struct explore_config *config;
    const uint8_t *at, *end;
    int64_t now_us; /* on the cluster's clock and on every node's */
};

static unsigned get(struct unpacker *u) {
    REQUIRE(u->at < u->end);
    return *u->at++;
}

static int64_t get_left(struct unpacker *u) {
    return (int64_t)get(u) * EXPLORE_UNIT_US;
}

static uint8_t node_of(unsigned nibble) {
    return nibble == NIBBLE_NONE ? NODE_NONE : (uint8_t)nibble;
}

static void get_token(struct unpacker *u, struct message *message) {
    if (message->kind == MESSAGE_RELEASE) {
        message->term = get(u);
        return;
    }
    message->signatures.bits = (uint16_t)get(u);
    if (message->kind == MESSAGE_ELECTION) return;
    const unsigned terms = get(u);
    message->term = terms >> 4;
    message->need = terms & 15;
    message->sent_us = u->now_us + get_left(u) - u->config->elect.timers.lease_us;
}

static void get_flight(struct unpacker *u, struct flight *flight) {
    const unsigned ends = get(u), names = get(u);
    struct message *message = &flight->message;
    *flight = (struct flight){ .to = ends & 7 };
    message->kind = (enum message_kind)(ends >> 6);
    message->from = ends >> 3 & 7;
    message->origin = (uint8_t)(names >> 5);
    message->direct = (names & 31) == PLACE_DIRECT;
    message->hop = message->direct ? 0 : names & 31;
    if (has_travel(u->config)) {
        const unsigned rest = get(u);
        flight->late = rest == LATE;
        flight->rest = flight->late ? 0 : (uint8_t)rest;
    }
    message->tried_us = u->now_us;
    if (explore_has_slow_hops(u->config)) message->tried_us -= get_left(u);
    if (message->kind != MESSAGE_HOPACK) get_token(u, message);
}

static void get_waiting(struct unpacker *u, struct elect *elect, int at) {
    const unsigned names = get(u);
    struct waiting *waiting = &elect->waiting[at];
    *waiting = (struct waiting){ .to = names & 7, .deadline_us = u->now_us + get_left(u) };
    waiting->message.kind = (enum message_kind)(names >> 6);
    waiting->message.from = elect->me;
    waiting->message.origin = names >> 3 & 7;
    waiting->message.hop = (uint32_t)at + 1;
    get_token(u, &waiting->message);
}

static void get_role(struct unpacker *u, struct explore_node *node) {
    struct elect *elect = &node->elect;
    elect->beat_us = u->now_us + get_left(u);
    node->signers.bits = (uint16_t)get(u);
    if (elect->role == ROLE_ELECTED) {
        elect->elected_at_us = u->now_us + get_left(u) - u->config->elect.timers.lease_us;
        return;
    }
    elect->elected_at_us = u->now_us;
    elect->lease_us = u->now_us + get_left(u);
    elect->lease_term = get(u);
    if (u->config->elect.policy == QUORUM_ACTIVE) node->members.bits = (uint16_t)get(u);
}

/* As if it had last stood just so long ago that it still waits for what is left. */
static void get_stood(struct unpacker *u, struct elect *elect) {
    const int64_t deadline_us = u->now_us + get_left(u);
    elect->stood_us = 0;
    elect->stood_us = deadline_us - elect_stand_deadline(elect, &u->config->elect);
}

static void get_node(struct unpacker *u, uint8_t at) {
    struct explore_node *node = &u->state->node[at];
    struct elect *elect = &node->elect;
    const unsigned flags = get(u), vote = get(u);
    memset(node, 0, offsetof(struct explore_node, elect.waiting));
    node->life = (enum life)(flags & 3);
    node->holds_write = (flags & HOLDS_WRITE) != 0;
    node->clock = (struct node_clock){ .cluster_us = u->now_us, .local_us = u->now_us };
    if (u->config->drift) {
        node->clock.ppm = (flags & FAST_CLOCK) != 0 ? EXPLORE_DRIFT_PPM : -EXPLORE_DRIFT_PPM;
    }
    elect->me = at;
    elect->stable = (struct stable){ .term = vote >> 4, .voted = node_of(vote & 15) };
    elect->lease_us = elect->elected_at_us = elect->beat_us = elect->stood_us = TIME_PAST;
    const int64_t bound_us = get_left(u);
    elect->promise_us = TIME_PAST;
    if (node->life != LIFE_DOWN && (flags & HAS_STOOD) != 0) get_stood(u, elect);
    if (bound_us > 0) elect->promise_us = u->now_us + bound_us;
    if (node->life == LIFE_DOWN) return;
    const unsigned answers = get(u);
    elect->answers.bits = answers & (RESIGNED - 1);
    elect->resigned = (answers & RESIGNED) != 0;
    elect->role = (enum role)(flags >> ROLE_SHIFT & 3);
    elect->follows = (flags & FOLLOWS) != 0;
    if (node->holds_write) node->write_term = get(u);
    const unsigned hops = get(u);
    elect->waiting_count = hops & 15;
    elect->backoff = (uint8_t)(hops >> 4);
    elect->hop = elect->waiting_count;
    if (elect->role != ROLE_FOLLOWER) get_role(u, node);
    for (int i = 0; i < elect->waiting_count; i++) get_waiting(u, elect, i);
}

static void get_list(struct unpacker *u) {
    struct active *active = &u->state->active;
    active->members.bits = (uint16_t)get(u);
    const int64_t hold_us = get_left(u);
    active->changed_us = hold_us > 0 ? u->now_us + hold_us - active->hold_off_us : TIME_PAST;
    active->pending_count = (uint8_t)get(u);
    for (int i = 0; i < active->pending_count; i++) {
        const unsigned change = get(u);
        active->pending[i] = (struct active_change){ .node = change & (JOINS - 1),
                                                     .join = (change & JOINS) != 0,
                                                     .ready_us = u->now_us + get_left(u) };
    }
}

static void get_grants(struct unpacker *u) {
    struct grants *grants = &u->state->grants;
    grants->count = (uint8_t)get(u);
    for (int i = 0; i < grants->count; i++) {
        const unsigned grant = get(u);
        grants->v[i].term = grant >> 4;
        grants->v[i].node = grant & 15;
    }
    const unsigned highest = get(u);
    grants->highest_term = highest >> 4;
    grants->highest_node = node_of(highest & 15);
    active_granted(&u->state->active, grants->highest_term);
    u->state->fence.highest = get(u);
}

void unpack_state(const uint8_t *at, size_t bytes, const struct explore_config *config,
                  struct explore_state *out) {
    struct unpacker u = { .state = out,
                          .config = config,
                          .at = at,
                          .end = at + bytes,
                          .now_us = UNPACK_AT_TICKS * config->tick_us };
    memset(out, 0, offsetof(struct explore_state, flight));
    out->config = config;
    out->now_us = u.now_us;
    out->flight_count = (uint8_t)get(&u);
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (config->bound[i] > 0) out->left[i] = (uint8_t)get(&u);
    }
    for (int i = 0; has_cuts(config) && i < config->elect.nodes; i++) {
        out->blocked[i].bits = (uint16_t)get(&u);
    }
    active_init(&out->active, config->elect.nodes, &config->elect.timers, config->elect.broken);
    if (config->elect.policy == QUORUM_ACTIVE) get_list(&u);
    get_grants(&u);
    for (uint8_t i = 0; i < config->elect.nodes; i++) get_node(&u, i);
    for (int i = 0; i < out->flight_count; i++) get_flight(&u, &out->flight[i]);
    ENSURE(u.at == u.end);
}
