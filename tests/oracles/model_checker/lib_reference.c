/* The reference search.  See lib_reference.h; it must not use code from src/harness/model_checker.
 */
#include <stdlib.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"

#include "lib_reference.h"

enum { N = REFERENCE_NODES_MAX, TERMS = REFERENCE_TERM_MAX + 1, PACKETS_MAX = 64 };
enum { LONG_AGO = -30000, NO_HOP = 255 };

enum status { UP, PAUSED, DOWN };

struct packet {
    struct message message;
    uint8_t to, age_ticks;
    bool is_late;
};

/* The state of the safety checks. */
struct history {
    uint8_t leaders[TERMS];   /* election safety: bitmask of each term's leaders */
    uint8_t term[N];          /* vote and term: the term of each node's last vote */
    uint8_t granted, grantee; /* vote and term: the highest lease term, and its holder */
    uint8_t votes[N][TERMS];  /* bitmask of each node's votes in each term */
    uint8_t bound_to[N];      /* lease within votes: one bit, or 0 after the vote expired */
    uint8_t voters[N];        /* lease within votes: the active list at the grant */
    uint8_t announced[N];     /* known leader: bitmask of the terms with a heartbeat */
    uint8_t written, writer;  /* fencing: the last accepted write */
};

/* All times are relative to now: every clock reads 0. */
struct cluster {
    struct node {
        struct elect elect; /* zeroed while the node is down, except `hard_state` */
        uint8_t status, rate;
        uint8_t unwritten;  /* the term of the write before which it paused, or 0 */
        int64_t vote_until; /* expiry of its last vote, which survives a crash */
    } node[N];
    struct node_set blocked[NODES_MAX];
    struct membership_manager active;
    struct fence fence;
    struct history history;
    uint8_t left[REFERENCE_FAULT_COUNT];
    uint8_t packet_count;
    struct packet packet[PACKETS_MAX];
};

static const struct reference_query *query;
static const struct timers *timers;
static uint8_t nodes;
static struct reference_result result;
static bool is_beyond_term_max; /* the current move exceeded the highest term */

static uint32_t renewable_term; /* term of the node's lease before this step, or 0 */

#define EACH_NODE(i) for (uint8_t i = 0; i < nodes; i++)

static void *resized(void *memory, size_t bytes) {
    memory = realloc(memory, bytes);
    if (memory == NULL)
        abort();
    return memory;
}

/* ---- decisions ------------------------------------------------------------------ */

static bool leads(const struct cluster *w, uint8_t i) {
    return w->node[i].status != DOWN && elect_is_leader(&w->node[i].elect, 0);
}

static struct decision decision_of(const struct cluster *w) {
    struct decision decision = {};
    const struct elect *all[N];
    memcpy(decision.left, w->left, sizeof decision.left);
    EACH_NODE(i) all[i] = &w->node[i].elect;
    EACH_NODE(i) {
        decision.node[i].status = " ~x"[w->node[i].status];
        decision.node[i].blocked = (uint8_t)w->blocked[i].bits;
        decision.node[i].is_member = set_has(w->active.members, i);
        decision_describe(&decision, i, all, &query->config, 0, 1);
    }
    return decision;
}

/* ---- property checks ---- */

static bool is_checked(int property) {
    return (query->checked >> property & 1) != 0;
}

static void require_property(int property, bool holds) {
    if (!holds && is_checked(property) && result.violated == 0)
        result.violated = property;
}

/* The textbook ring does not guarantee a single leader per term. */
static bool has_quorum(void) {
    return query->config.policy != QUORUM_NONE;
}

static bool is_majority(unsigned some, unsigned all) {
    return !has_quorum() || 2 * __builtin_popcount(some & all) > __builtin_popcount(all);
}

static void check_vote(struct cluster *w, uint8_t voter, struct hard_state vote) {
    struct history *h = &w->history;
    require_property(3, vote.term >= h->term[voter]);
    if (is_checked(3))
        h->term[voter] = (uint8_t)vote.term;
    if (vote.voted_for == NODE_NONE || !(is_checked(3) || is_checked(4)))
        return;
    h->votes[voter][vote.term] |= 1u << vote.voted_for;
    require_property(3, h->votes[voter][vote.term] == 1u << vote.voted_for);
}

static void check_lease(struct cluster *w, uint8_t leader, uint32_t term, unsigned votes) {
    struct history *h = &w->history;
    if (is_checked(1))
        h->leaders[term] |= 1u << leader;
    require_property(1, h->leaders[term] == 1u << leader);

    const bool is_renewal = term == renewable_term;
    require_property(3, term > h->granted || leader == h->grantee || is_renewal || !has_quorum());
    if (is_checked(3) && term > h->granted)
        h->granted = (uint8_t)term, h->grantee = leader;

    unsigned voters = 0;
    EACH_NODE(i) voters |= (h->votes[i][term] >> leader & 1u) << i;
    /* A vote for an earlier heartbeat does not support this lease. */
    require_property(4, is_majority(voters & votes, w->active.members.bits));
    if (is_checked(5))
        h->voters[leader] = (uint8_t)w->active.members.bits;
}

static void note_valid_vote(struct cluster *w, uint8_t i, uint8_t to, int64_t until) {
    if (!is_checked(5))
        return;
    w->history.bound_to[i] = to == NODE_NONE ? 0 : (uint8_t)(1u << to);
    w->node[i].vote_until = until;
}

/* A restarted node keeps only its stored vote. */
static void check_start(struct cluster *w, uint8_t i) {
    const struct elect *elect = &w->node[i].elect;
    check_vote(w, i, elect->hard_state);
    note_valid_vote(w, i, elect->hard_state.voted_for, elect->vote_until_us);
}

static void check_effect(struct cluster *w, uint8_t i, const struct effect *effect) {
    struct history *h = &w->history;
    const struct message *message = &effect->message;
    if (effect->kind == EFFECT_PERSIST || effect->kind == EFFECT_VOTE)
        check_vote(w, i, effect->hard_state);
    if (effect->kind == EFFECT_VOTE)
        note_valid_vote(w, i, effect->hard_state.voted_for, effect->until_us);
    if (effect->kind == EFFECT_RELEASE)
        w->node[i].vote_until = 0;
    if (effect->kind == EFFECT_LEASE)
        check_lease(w, i, effect->term, effect->votes.bits);
    if (effect->kind == EFFECT_SEND && message->kind == MESSAGE_HEARTBEAT && message->origin == i &&
        is_checked(6))
        h->announced[i] |= 1u << message->term;
    if (effect->kind == EFFECT_FOLLOW)
        require_property(6,
                         h->announced[effect->hard_state.voted_for] >> effect->hard_state.term & 1);
}

static void check_instant(struct cluster *w) {
    int leaders = 0;
    EACH_NODE(i) if (w->node[i].vote_until <= 0) w->history.bound_to[i] = 0;
    EACH_NODE(leader) {
        if (!leads(w, leader)) {
            w->history.voters[leader] = 0;
            continue;
        }
        require_property(2, ++leaders == 1);
        unsigned bound = 0;
        EACH_NODE(i) { /* for the rest of the lease, since a renewal may never come */
            const struct node *voter = &w->node[i], *holder = &w->node[leader];
            if (voter->vote_until * holder->rate >= holder->elect.lease_until_us * voter->rate)
                bound |= (w->history.bound_to[i] >> leader & 1u) << i;
        }
        require_property(5, is_majority(bound, w->history.voters[leader]));
    }
}

static void write_to_fence(struct cluster *w, uint8_t writer, uint32_t term) {
    struct history *h = &w->history;
    if (!is_checked(8) || !fence_try_write(&w->fence, term))
        return;
    require_property(8, term > h->written ||
                            (term == h->written && (writer == h->writer || !has_quorum())));
    h->written = (uint8_t)term;
    h->writer = writer;
}

static bool reaches(const struct cluster *w, uint8_t from, uint8_t to) {
    return w->node[from].status == UP && w->node[to].status == UP && !set_has(w->blocked[from], to);
}

/* The recovery property: if a quorum of running nodes is fully connected, some node must lead.  If
 * that quorum has no link to or from another running node, all its nodes must follow one of them.
 * The active list eventually contains exactly the nodes that are not down. */
static bool is_leader_missing(const struct cluster *w) {
    unsigned voters = 0;
    bool is_led = false;
    EACH_NODE(i) {
        if (query->config.policy != QUORUM_ACTIVE || w->node[i].status != DOWN)
            voters |= 1u << i;
        is_led |= leads(w, i);
    }
    for (unsigned group = 1; group < 1u << nodes; group++) {
        if (!is_majority(group, voters))
            continue;
        bool is_connected = true, is_apart = true, is_agreed = false;
        EACH_NODE(a) {
            if ((group >> a & 1) == 0)
                continue;
            bool is_acknowledged = leads(w, a);
            EACH_NODE(b) {
                if ((group >> b & 1) == 0) {
                    is_apart &= !reaches(w, a, b) && !reaches(w, b, a);
                    continue;
                }
                is_connected &= reaches(w, a, b);
                is_acknowledged &= elect_accepts_leader(&w->node[b].elect, a, 0);
            }
            is_agreed |= is_acknowledged;
        }
        if (is_connected && !(is_apart ? is_agreed : is_led))
            return true;
    }
    return false;
}

/* ---- transitions ---- */

static bool is_cut(const struct cluster *w, const struct packet *packet) {
    return set_has(w->blocked[packet->message.from], packet->to);
}

static void enqueue(struct cluster *w, struct packet packet) {
    if (w->packet_count == PACKETS_MAX)
        abort();
    w->packet[w->packet_count++] = packet;
}

static struct packet dequeue(struct cluster *w, int at) {
    const struct packet packet = w->packet[at];
    w->packet_count--;
    memmove(&w->packet[at], &w->packet[at + 1], (w->packet_count - at) * sizeof packet);
    return packet;
}

static bool has_capacity(const struct cluster *w, uint8_t to) {
    int waiting = 0;
    for (int k = 0; k < w->packet_count; k++) {
        const struct packet *packet = &w->packet[k];
        waiting += packet->to == to && !packet->is_late && !is_cut(w, packet);
    }
    return w->node[to].status != PAUSED || waiting < query->channel;
}

/* Returns the term of the lease that was granted, or 0. */
static uint32_t perform(struct cluster *w, uint8_t i, const struct effects *effects) {
    uint32_t granted = 0;
    is_beyond_term_max = w->node[i].elect.hard_state.term > REFERENCE_TERM_MAX;
    for (int k = 0; k < effects->count && !is_beyond_term_max; k++) {
        const struct effect *effect = &effects->items[k];
        check_effect(w, i, effect);
        if (effect->kind == EFFECT_SEND && has_capacity(w, effect->to))
            enqueue(w, (struct packet){ .message = effect->message, .to = effect->to });
        if (effect->kind == EFFECT_LEASE)
            granted = effect->term;
    }
    if (query->config.policy == QUORUM_ACTIVE)
        membership_record_grant(&w->active, granted);
    return granted;
}

static void start(struct cluster *w, uint8_t i) {
    struct effects effects;
    struct node *node = &w->node[i];
    node->status = UP;
    elect_start(&node->elect, &query->config, i, node->elect.hard_state, 0, 0, &effects);
    check_start(w, i);
}

static int64_t aged(int64_t time, int64_t by, int64_t oldest) {
    return time == TIME_DISTANT_PAST ? time : time_max(time - by, oldest);
}

/* Returns the age at which a heartbeat no longer gives a lease or schedules the next heartbeat. */
static int64_t too_old(void) {
    return -time_max(timers->lease_us, timers->heartbeat_us + 1);
}

/* Call this before the nodes are aged.  `candidate` made the attempt that `hop_sent_us` refers
 * to. */
static void age_message(const struct cluster *w, struct message *m, uint8_t candidate) {
    const int64_t slowest = time_max(timers->hop_timeout_us, timers->heartbeat_us) + 1;
    if (!m->direct)
        m->hop_sent_us = aged(m->hop_sent_us, w->node[candidate].rate, -slowest);
    if (m->kind != MESSAGE_HEARTBEAT)
        return;
    /* The origin recognizes its last heartbeat by this equality, regardless of age. */
    const struct node *origin = &w->node[m->origin];
    if (origin->status != DOWN &&
        m->sent_us + timers->heartbeat_us == origin->elect.next_heartbeat_us)
        m->sent_us =
            aged(origin->elect.next_heartbeat_us, origin->rate, too_old()) - timers->heartbeat_us;
    else if ((m->sent_us -= origin->rate) <= too_old())
        m->sent_us = LONG_AGO;
}

/* A past timestamp stops ageing once all deadlines that elect.c derives from it have expired. */
static void advance_tick(struct cluster *w) {
    for (int k = 0; k < w->packet_count; k++) {
        struct packet *packet = &w->packet[k];
        struct message *message = &packet->message;
        age_message(w, message,
                    message->kind == MESSAGE_ACKNOWLEDGEMENT ? packet->to : message->from);
        if (!packet->is_late && packet->age_ticks < query->hop_ticks)
            packet->age_ticks++;
    }
    EACH_NODE(i) {
        struct elect *e = &w->node[i].elect;
        for (int k = 0; k < e->pending_hop_count; k++)
            age_message(w, &e->pending_hops[k].message, i);
    }
    EACH_NODE(i) {
        struct elect *e = &w->node[i].elect;
        const int64_t by = w->node[i].rate, slot = i * timers->hop_timeout_us;
        w->node[i].vote_until = aged(w->node[i].vote_until, by, 0);
        if (w->node[i].status == DOWN)
            continue;
        e->vote_until_us = aged(e->vote_until_us, by, -slot);
        e->last_pre_vote_us = aged(e->last_pre_vote_us, by, -slot - timers->pre_vote_interval_us);
        e->lease_until_us = aged(e->lease_until_us, by, 0);
        e->candidate_since_us = aged(e->candidate_since_us, by, -timers->lease_us);
        e->next_heartbeat_us = aged(e->next_heartbeat_us, by, too_old());
        for (int k = 0; k < e->pending_hop_count; k++)
            e->pending_hops[k].deadline_us = aged(e->pending_hops[k].deadline_us, by, 0);
    }
    struct membership_manager *active = &w->active;
    active->changed_us = aged(active->changed_us, query->tick, -active->change_delay_us);
    for (int k = 0; k < active->pending_count; k++)
        active->pending[k].ready_us = aged(active->pending[k].ready_us, query->tick, 0);
}

/* A hop number only identifies its pending entry, so it is normalized to the index of that
 * entry. */
static void renumber_hops(struct cluster *w) {
    for (int k = 0; k < w->packet_count; k++) {
        struct message *message = &w->packet[k].message;
        if (message->direct)
            continue;
        const uint8_t candidate =
            message->kind == MESSAGE_ACKNOWLEDGEMENT ? w->packet[k].to : message->from;
        const struct elect *e = &w->node[candidate].elect;
        uint32_t hop = NO_HOP;
        for (uint32_t at = 0; at < e->pending_hop_count; at++) {
            if (e->pending_hops[at].message.hop == message->hop)
                hop = at + 1;
        }
        message->hop = hop;
    }
    EACH_NODE(i) {
        struct elect *e = &w->node[i].elect;
        for (e->last_hop = 0; e->last_hop < e->pending_hop_count; e->last_hop++)
            e->pending_hops[e->last_hop].message.hop = e->last_hop + 1;
    }
}

static int queue_of(const struct packet *packet) {
    return (packet->is_late * N + packet->message.from) * N + packet->to;
}

/* Drops undeliverable messages and sorts the rest by link, keeping each link's order. */
static void sort_packets(struct cluster *w) {
    for (int k = w->packet_count; k-- > 0;) {
        const struct packet *packet = &w->packet[k];
        if (is_cut(w, packet) || (w->node[packet->to].status == DOWN && !packet->is_late))
            dequeue(w, k);
    }
    for (int k = 1; k < w->packet_count; k++) {
        const struct packet packet = w->packet[k];
        int at = k;
        for (; at > 0 && queue_of(&w->packet[at - 1]) > queue_of(&packet); at--)
            w->packet[at] = w->packet[at - 1];
        w->packet[at] = packet;
    }
}

/* ---- state encoding and the visited set ---- */

/* The same pass over the fields serves for encoding and decoding. */
static struct {
    uint8_t *at;
    bool reads;
} codec;

#define SMALL(field) (codec.reads ? (void)((field) = *codec.at++) : (void)(*codec.at++ = (field)))

static void codec_time(int64_t *time) {
    int16_t few = *time == TIME_DISTANT_PAST ? INT16_MIN : (int16_t)*time;
    if (codec.reads)
        memcpy(&few, codec.at, sizeof few);
    else
        memcpy(codec.at, &few, sizeof few);
    *time = few == INT16_MIN ? TIME_DISTANT_PAST : few;
    codec.at += sizeof few;
}

/* Omits the message's reason, which no node reads. */
static void codec_message(struct message *m) {
    SMALL(m->kind), SMALL(m->from), SMALL(m->origin), SMALL(m->votes.bits);
    SMALL(m->direct), SMALL(m->term), SMALL(m->needed_term), SMALL(m->hop);
    codec_time(&m->sent_us), codec_time(&m->hop_sent_us);
}

static void codec_node(struct node *node) {
    struct elect *e = &node->elect;
    SMALL(node->status), SMALL(node->rate), SMALL(node->unwritten), codec_time(&node->vote_until);
    SMALL(e->id), SMALL(e->role), SMALL(e->hard_state.term), SMALL(e->hard_state.voted_for),
        SMALL(e->is_following);
    SMALL(e->lease_term), SMALL(e->resigned), SMALL(e->collected_votes.bits), SMALL(e->last_hop);
    SMALL(e->backoff_exponent), SMALL(e->pending_hop_count);
    codec_time(&e->vote_until_us), codec_time(&e->lease_until_us), codec_time(&e->last_pre_vote_us);
    codec_time(&e->candidate_since_us), codec_time(&e->next_heartbeat_us);
    for (int k = 0; k < e->pending_hop_count; k++) {
        codec_message(&e->pending_hops[k].message);
        SMALL(e->pending_hops[k].to), codec_time(&e->pending_hops[k].deadline_us);
    }
}

/* Omits the version of the active list, which no node reads. */
static void codec_cluster(struct cluster *w) {
    EACH_NODE(i) codec_node(&w->node[i]), SMALL(w->blocked[i].bits);
    struct membership_manager *active = &w->active;
    SMALL(active->members.bits), SMALL(active->granted_term), SMALL(active->pending_count);
    codec_time(&active->changed_us);
    for (int k = 0; k < active->pending_count; k++) {
        SMALL(active->pending[k].node), SMALL(active->pending[k].is_join);
        codec_time(&active->pending[k].ready_us);
    }
    SMALL(w->fence.highest_token), SMALL(w->packet_count);
    for (size_t k = 0; k < sizeof w->history; k++)
        SMALL(((uint8_t *)&w->history)[k]);
    for (int k = 0; k < REFERENCE_FAULT_COUNT; k++)
        SMALL(w->left[k]);
    for (int k = 0; k < w->packet_count; k++) {
        codec_message(&w->packet[k].message);
        SMALL(w->packet[k].to), SMALL(w->packet[k].is_late), SMALL(w->packet[k].age_ticks);
    }
}

static struct {
    struct state_seen {
        uint8_t *bytes;
        uint32_t length, next; /* index + 1 of the next state in the bucket */
        int16_t recovery_ticks;
    } *v;
    uint32_t *bucket; /* index + 1 of each bucket's first state */
    struct edge {
        uint32_t from, to;
        bool is_tick;
    } *edge; /* moves other than faults and repairs */
    size_t edge_count, edge_capacity;
    uint32_t current; /* the state being expanded */
} seen;

static uint32_t find_or_add(struct cluster *w) {
    static uint8_t bytes[sizeof *w];
    codec.at = bytes, codec.reads = false;
    codec_cluster(w);
    const uint32_t length = (uint32_t)(codec.at - bytes);
    uint64_t hash = 0, word;
    memset(codec.at, 0, sizeof word);
    for (uint32_t k = 0; k < length; k += sizeof word) {
        memcpy(&word, bytes + k, sizeof word);
        hash = (hash ^ hash >> 29 ^ word) * UINT64_C(0x9e3779b97f4a7c15);
    }
    uint32_t *first = &seen.bucket[(hash >> 32) % query->states_max];
    for (uint32_t at = *first; at != 0; at = seen.v[at - 1].next) {
        if (seen.v[at - 1].length == length && memcmp(seen.v[at - 1].bytes, bytes, length) == 0)
            return at - 1;
    }
    result.is_stopped = result.states == query->states_max;
    if (result.is_stopped)
        return 0;
    seen.v[result.states] = (struct state_seen){ memcpy(resized(NULL, length), bytes, length),
                                                 length, *first, is_leader_missing(w) ? 0 : -1 };
    *first = (uint32_t)++result.states;
    return *first - 1;
}

enum cause { BY_STEP, BY_TIME, BY_FAULT, BY_TIME_AND_FAULT };

/* A random walk picks one successor uniformly at random. */
static struct {
    struct rng rng;
    bool is_on, wants_fault, has_ticked;
    uint32_t choices;
    uint8_t chosen[sizeof(struct cluster)];
} walk;

static void reach(struct cluster *w, enum cause cause) {
    if (is_beyond_term_max) {
        result.moves_beyond_term_max++;
        is_beyond_term_max = false;
        return;
    }
    sort_packets(w);
    renumber_hops(w);
    check_instant(w);
    if (walk.is_on) {
        if (rng_below(&walk.rng, ++walk.choices) != 0)
            return;
        codec.at = walk.chosen, codec.reads = false;
        codec_cluster(w);
        walk.has_ticked = cause == BY_TIME || cause == BY_TIME_AND_FAULT;
        return;
    }
    const uint32_t to = find_or_add(w);
    if (cause >= BY_FAULT || !query->liveness)
        return;
    if (seen.edge_count == seen.edge_capacity) {
        seen.edge_capacity = 2 * seen.edge_capacity + 1024;
        seen.edge = resized(seen.edge, seen.edge_capacity * sizeof *seen.edge);
    }
    seen.edge[seen.edge_count++] = (struct edge){ seen.current, to, cause == BY_TIME };
}

/* ---- all moves from a state ----------------------------------------------------- */

static struct cluster now, next;

/* Copies `now` to `next`. */
static struct cluster *begin_move(void) {
    return memcpy(&next, &now,
                  offsetof(struct cluster, packet) + now.packet_count * sizeof(struct packet));
}

static bool may_fail(void) {
    return !walk.is_on || walk.wants_fault;
}

static bool may(enum reference_fault fault) {
    return now.left[fault] > 0 && may_fail();
}

static struct cluster *use_fault(enum reference_fault fault) {
    begin_move()->left[fault]--;
    return &next;
}

static void step(struct cluster *w, uint8_t i, struct input input, enum cause cause) {
    struct effects effects;
    renewable_term = leads(w, i) ? w->node[i].elect.lease_term : 0;
    input.membership = membership_snapshot(&w->active);
    elect_step(&w->node[i].elect, &query->config, &input, &effects);
    const uint32_t granted = perform(w, i, &effects);
    if (granted != 0 && w->left[REFERENCE_PAUSE] > 0 && may_fail() && !query->between_ticks) {
        struct cluster paused = *w;
        paused.left[REFERENCE_PAUSE]--;
        paused.node[i].status = PAUSED;
        paused.node[i].unwritten = (uint8_t)granted;
        reach(&paused, BY_FAULT);
    }
    if (granted != 0)
        write_to_fence(w, i, granted);
    reach(w, cause);
}

static bool may_arrive(int k) {
    const struct packet *packet = &now.packet[k];
    const bool is_first = k == 0 || queue_of(packet - 1) != queue_of(packet);
    return now.node[packet->to].status == UP && (packet->is_late ? may_fail() : is_first);
}

/* The message must be deliverable.  Returns true if time cannot advance before it arrives. */
static bool move_packet(int k) {
    const struct packet *packet = &now.packet[k];
    dequeue(begin_move(), k);
    step(&next, packet->to, (struct input){ INPUT_MESSAGE, .message = packet->message }, BY_STEP);
    if (packet->is_late)
        return false;
    if (may(REFERENCE_LOSS)) {
        dequeue(use_fault(REFERENCE_LOSS), k);
        reach(&next, BY_FAULT);
    }
    if (may(REFERENCE_DUPLICATE)) {
        enqueue(use_fault(REFERENCE_DUPLICATE), *packet);
        memcpy(&next.packet[k + 1], packet, (now.packet_count - k) * sizeof *packet);
        reach(&next, BY_FAULT);
    }
    if (may(REFERENCE_LATE)) {
        use_fault(REFERENCE_LATE)->packet[k] =
            (struct packet){ packet->message, packet->to, .is_late = true };
        reach(&next, BY_FAULT);
    }
    return packet->age_ticks >= query->hop_ticks;
}

/* As in election/membership.h, the first change is immediate and later changes are queued. */
static void change_list(struct cluster *w) {
    while (membership_advance(&w->active, 0))
        continue;
}

/* Returns true if time cannot advance before this node's timer fires. */
static bool move_timer(uint8_t i) {
    const struct node *node = &now.node[i];
    if (node->status != UP || elect_deadline_us(&node->elect, &query->config) > 0)
        return false;
    step(begin_move(), i, (struct input){ .kind = INPUT_TIME }, BY_STEP);
    return true;
}

static void fail_or_recover(uint8_t i) {
    const struct node *node = &now.node[i];
    const bool is_listed = query->config.policy == QUORUM_ACTIVE;
    if (node->status == DOWN) {
        start(begin_move(), i);
        if (is_listed)
            membership_handle_revive(&next.active, i, 0), change_list(&next);
        reach(&next, BY_FAULT);
        return;
    }
    if (may(REFERENCE_KILL)) {
        use_fault(REFERENCE_KILL)->node[i] =
            (struct node){ .elect.hard_state = node->elect.hard_state,
                           .status = DOWN,
                           .rate = node->rate,
                           .vote_until = node->vote_until };
        if (is_listed)
            membership_handle_kill(&next.active, i, 0), change_list(&next);
        reach(&next, BY_FAULT);
    }
    if (node->status == PAUSED) {
        begin_move()->node[i].status = UP;
        next.node[i].unwritten = 0;
        if (node->unwritten != 0)
            write_to_fence(&next, i, node->unwritten);
        reach(&next, BY_FAULT);
        return;
    }
    if (may(REFERENCE_PAUSE)) {
        use_fault(REFERENCE_PAUSE)->node[i].status = PAUSED;
        reach(&next, BY_FAULT);
    }
    if (may(REFERENCE_RESIGN) && leads(&now, i))
        step(use_fault(REFERENCE_RESIGN), i, (struct input){ .kind = INPUT_RESIGN }, BY_FAULT);
}

static void move_links(void) {
    memset(begin_move()->blocked, 0, sizeof next.blocked);
    if (memcmp(now.blocked, next.blocked, sizeof next.blocked) != 0)
        reach(&next, BY_FAULT);
    EACH_NODE(from) EACH_NODE(to) {
        if (!may(REFERENCE_CUT) || from == to)
            continue;
        use_fault(REFERENCE_CUT)->blocked[from] = set_with(now.blocked[from], to);
        reach(&next, BY_FAULT);
    }
    /* The last node is never in `group`, so each split comes once. */
    for (unsigned group = 1; group < (1u << nodes) / 2 && may(REFERENCE_PARTITION); group++) {
        use_fault(REFERENCE_PARTITION);
        EACH_NODE(i) { /* like the statement `partition`, this replaces all earlier cuts */
            next.blocked[i].bits =
                (uint16_t)(group >> i & 1 ? set_all(nodes).bits & ~group : group);
        }
        reach(&next, BY_FAULT);
    }
}

static void make_all_moves(void) {
    bool must_wait = membership_advance(&begin_move()->active, 0);
    if (must_wait)
        reach(&next, BY_STEP);
    for (int k = 0; k < now.packet_count; k++)
        must_wait |= may_arrive(k) && move_packet(k);
    EACH_NODE(i) must_wait |= move_timer(i);
    if (may_fail() && !(query->between_ticks && must_wait)) {
        EACH_NODE(i) fail_or_recover(i);
        move_links();
    }
    if (must_wait)
        return;
    if (!walk.is_on)
        decisions_add(&result.decisions, decision_of(&now));
    bool is_fault = false; /* delaying a message any further is a fault */
    for (int k = 0; k < now.packet_count; k++)
        is_fault |= now.packet[k].is_late && may_arrive(k);
    advance_tick(begin_move());
    reach(&next, is_fault ? BY_TIME_AND_FAULT : BY_TIME);
}

/* ---- the search ----------------------------------------------------------------- */

static void begin(unsigned fast_clocks, uint64_t number) {
    memset(&now, 0, sizeof now);
    membership_init(&now.active, nodes, timers, query->config.broken_rules);
    for (int k = 0; k < REFERENCE_FAULT_COUNT; k++)
        now.left[k] = (uint8_t)query->faults[k];
    EACH_NODE(i) {
        const int fifths = !query->drift ? 5 : fast_clocks >> i & 1 ? 6 : 4;
        now.node[i].rate = (uint8_t)(query->tick * fifths / 5);
        now.node[i].elect.hard_state.voted_for = NODE_NONE;
        start(&now, i);
    }
    if (query->init_nodes != NULL) {
        struct elect chosen[N];
        EACH_NODE(i) chosen[i] = now.node[i].elect;
        query->init_nodes(number, chosen);
        EACH_NODE(i) now.node[i].elect = chosen[i], check_start(&now, i);
    }
    EACH_NODE(i) { /* the first tick is empty */
        struct elect *e = &now.node[i].elect;
        if (query->between_ticks && e->hard_state.voted_for == NODE_NONE)
            e->vote_until_us = 1;
    }
    reach(begin_move(), BY_FAULT);
}

/* Computes for each state the maximum number of ticks to a state without a leader (-1 if there is
 * no such path), by iterating to a fixed point. */
static int longest_recovery(void) {
    int longest = 0;
    for (bool has_changed = true; has_changed && longest < REFERENCE_NEVER;) {
        has_changed = false;
        for (size_t k = seen.edge_count; k-- > 0;) {
            const struct edge edge = seen.edge[k];
            const int ticks = seen.v[edge.to].recovery_ticks + edge.is_tick;
            if (seen.v[edge.to].recovery_ticks < 0 || ticks > REFERENCE_NEVER)
                continue;
            if (ticks <= seen.v[edge.from].recovery_ticks)
                continue;
            seen.v[edge.from].recovery_ticks = (int16_t)ticks;
            if (ticks > longest)
                longest = ticks;
            has_changed = true;
        }
    }
    return longest;
}

static uint32_t clocks, starts;

static void init_search(const struct reference_query *requested, bool is_walk) {
    query = requested;
    timers = &requested->config.timers;
    nodes = requested->config.node_count;
    if (nodes > N || timers->stagger_us != 0)
        abort();
    result = (struct reference_result){};
    walk.is_on = is_walk;
    clocks = requested->drift ? 1u << nodes : 1;
    starts = requested->init_nodes != NULL ? (uint32_t)requested->starts : 1;
}

static void load_state(uint8_t *bytes) {
    codec.at = bytes, codec.reads = true;
    codec_cluster(&now);
}

struct reference_result reference_search(const struct reference_query *requested) {
    init_search(requested, false);
    memset(&seen, 0, sizeof seen);
    seen.v = resized(NULL, requested->states_max * sizeof *seen.v);
    seen.bucket = calloc(requested->states_max, sizeof *seen.bucket);
    if (seen.bucket == NULL)
        abort();

    for (uint32_t k = 0; k < clocks * starts; k++)
        begin(k % clocks, k / clocks);
    for (; seen.current < result.states && !result.violated && !result.is_stopped; seen.current++) {
        load_state(seen.v[seen.current].bytes);
        make_all_moves();
    }
    if (!result.violated && !result.is_stopped)
        result.recovery_ticks = longest_recovery();

    for (size_t k = 0; k < result.states; k++)
        free(seen.v[k].bytes);
    free(seen.v), free(seen.bucket), free(seen.edge);
    return result;
}

static void add_hint(struct reference_hint *hint) {
    EACH_NODE(i) {
        const uint8_t status = now.node[i].status;
        *(status == UP ? &hint->up : status == DOWN ? &hint->down : &hint->paused) |= 1u << i;
        hint->blocked[i] |= now.blocked[i].bits;
    }
}

/* The rate of faults and repairs varies from walk to walk. */
void reference_walk(const struct reference_query *requested, uint64_t seed,
                    struct reference_walk *out) {
    init_search(requested, true);
    rng_init(&walk.rng, seed);
    const uint32_t steps_per_fault = 2u << rng_below(&walk.rng, 5);
    const int fault_free_ticks = (int)rng_below(&walk.rng, 5);
    const uint32_t fast_clocks = rng_below(&walk.rng, clocks);
    walk.choices = 0;
    begin(fast_clocks, rng_below(&walk.rng, starts));
    memset(out, 0, sizeof *out);
    for (uint32_t k = 0; k < 50 * nodes + 8 * steps_per_fault && walk.choices > 0; k++) {
        load_state(walk.chosen);
        add_hint(&out->hint[out->ticks]);
        walk.choices = 0;
        walk.wants_fault =
            out->ticks >= fault_free_ticks && rng_below(&walk.rng, steps_per_fault) == 0;
        make_all_moves();
        if (result.violated)
            break;
        if (walk.choices > 0 && walk.has_ticked)
            out->decision[out->ticks++] = decision_of(&now);
        if (out->ticks == REFERENCE_WALK_TICKS_MAX)
            break;
    }
    out->violated = result.violated;
}
