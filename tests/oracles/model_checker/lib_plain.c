/* See lib_plain.h: written from the descriptions only, and with no code of src/bench/explore. */
#include <stdlib.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/active.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"

#include "lib_plain.h"

enum { N = PLAIN_NODES_MAX, TERMS = PLAIN_TERM_MAX + 1, LETTERS_MAX = 64 };
enum { LONG_AGO = -30000, NO_HOP = 255 };

enum status { UP, PAUSED, DOWN };

struct letter {
    struct message message;
    uint8_t to, age_ticks;
    bool is_late;
};

/* What the judges remember. */
struct history {
    uint8_t leaders[TERMS];   /* S1: who has led in it, one bit each */
    uint8_t term[N];          /* S3: of its last vote */
    uint8_t granted, grantee; /* S3: the highest term of a lease, and whose */
    uint8_t votes[N][TERMS];  /* S3, S4: for whom it has voted in it, one bit each */
    uint8_t bound_to[N];      /* S5: one bit, or 0 once that vote is over */
    uint8_t voters[N];        /* S5: the active list when its lease was granted */
    uint8_t announced[N];     /* S6: terms in which it has sent a heartbeat, one bit each */
    uint8_t written, writer;  /* S8: the last write that was accepted */
};

/* Every clock shows 0: all times count from now. */
struct world {
    struct node {
        struct elect elect; /* of a dead node: zeros, but for `hard_state` */
        uint8_t status, rate;
        uint8_t unwritten;  /* the term of the write before which it paused, or 0 */
        int64_t vote_until; /* S5: the end of its last vote, which a crash does not end */
    } node[N];
    struct node_set blocked[NODES_MAX];
    struct active active;
    struct fence fence;
    struct history history;
    uint8_t left[PLAIN_FAULT_COUNT];
    uint8_t letter_count;
    struct letter letter[LETTERS_MAX];
};

static const struct plain_question *question;
static const struct timers *timers;
static uint8_t nodes;
static struct plain_answer answer;
static bool is_beyond; /* the move that is being made has led above the highest term */

static uint32_t renewable_term; /* of the lease that the node held before this step, or 0 */

#define EACH_NODE(i) for (uint8_t i = 0; i < nodes; i++)

static void *resized(void *memory, size_t bytes) {
    memory = realloc(memory, bytes);
    if (memory == NULL)
        abort();
    return memory;
}

/* ---- decisions ------------------------------------------------------------------ */

static bool leads(const struct world *w, uint8_t i) {
    return w->node[i].status != DOWN && elect_leads(&w->node[i].elect, 0);
}

static struct decision decision_of(const struct world *w) {
    struct decision decision = { 0 };
    const struct elect *all[N];
    memcpy(decision.left, w->left, sizeof decision.left);
    EACH_NODE(i) all[i] = &w->node[i].elect;
    EACH_NODE(i) {
        decision.node[i].status = " ~x"[w->node[i].status];
        decision.node[i].blocked = (uint8_t)w->blocked[i].bits;
        decision.node[i].is_member = set_has(w->active.members, i);
        decision_describe(&decision, i, all, &question->config, 0, 1);
    }
    return decision;
}

/* ---- the judges ----------------------------------------------------------------- */

static bool judges(int property) {
    return (question->judged >> property & 1) != 0;
}

static void demand(int property, bool holds) {
    if (!holds && judges(property) && answer.violated == 0)
        answer.violated = property;
}

/* The textbook ring does not promise that terms tell leaders apart. */
static bool has_quorum(void) {
    return question->config.policy != QUORUM_NONE;
}

static bool is_majority(unsigned some, unsigned all) {
    return !has_quorum() || 2 * __builtin_popcount(some & all) > __builtin_popcount(all);
}

static void judge_vote(struct world *w, uint8_t voter, struct hard_state vote) {
    struct history *h = &w->history;
    demand(3, vote.term >= h->term[voter]);
    if (judges(3))
        h->term[voter] = (uint8_t)vote.term;
    if (vote.voted == NODE_NONE || !(judges(3) || judges(4)))
        return;
    h->votes[voter][vote.term] |= 1u << vote.voted;
    demand(3, h->votes[voter][vote.term] == 1u << vote.voted);
}

static void judge_lease(struct world *w, uint8_t leader, uint32_t term, unsigned votes) {
    struct history *h = &w->history;
    if (judges(1))
        h->leaders[term] |= 1u << leader;
    demand(1, h->leaders[term] == 1u << leader);

    const bool is_renewal = term == renewable_term;
    demand(3, term > h->granted || leader == h->grantee || is_renewal || !has_quorum());
    if (judges(3) && term > h->granted)
        h->granted = (uint8_t)term, h->grantee = leader;

    unsigned voters = 0;
    EACH_NODE(i) voters |= (h->votes[i][term] >> leader & 1u) << i;
    /* a vote for an earlier heartbeat does not carry this lease */
    demand(4, is_majority(voters & votes, w->active.members.bits));
    if (judges(5))
        h->voters[leader] = (uint8_t)w->active.members.bits;
}

static void note_valid_vote(struct world *w, uint8_t i, uint8_t to, int64_t until) {
    if (!judges(5))
        return;
    w->history.bound_to[i] = to == NODE_NONE ? 0 : (uint8_t)(1u << to);
    w->node[i].vote_until = until;
}

/* A node that starts keeps only the vote that it knows of. */
static void judge_start(struct world *w, uint8_t i) {
    const struct elect *elect = &w->node[i].elect;
    judge_vote(w, i, elect->hard_state);
    note_valid_vote(w, i, elect->hard_state.voted, elect->vote_until_us);
}

static void judge_effect(struct world *w, uint8_t i, const struct effect *effect) {
    struct history *h = &w->history;
    const struct message *message = &effect->message;
    if (effect->kind == EFFECT_PERSIST || effect->kind == EFFECT_VOTE)
        judge_vote(w, i, effect->hard_state);
    if (effect->kind == EFFECT_VOTE)
        note_valid_vote(w, i, effect->hard_state.voted, effect->until_us);
    if (effect->kind == EFFECT_RELEASE)
        w->node[i].vote_until = 0;
    if (effect->kind == EFFECT_LEASE)
        judge_lease(w, i, effect->term, effect->votes.bits);
    if (effect->kind == EFFECT_SEND && message->kind == MESSAGE_HEARTBEAT && message->origin == i &&
        judges(6))
        h->announced[i] |= 1u << message->term;
    if (effect->kind == EFFECT_FOLLOW)
        demand(6, h->announced[effect->hard_state.voted] >> effect->hard_state.term & 1);
}

static void judge_instant(struct world *w) {
    int leaders = 0;
    EACH_NODE(i) if (w->node[i].vote_until <= 0) w->history.bound_to[i] = 0;
    EACH_NODE(leader) {
        if (!leads(w, leader)) {
            w->history.voters[leader] = 0;
            continue;
        }
        demand(2, ++leaders == 1);
        unsigned bound = 0;
        EACH_NODE(i) { /* for the rest of the lease, since no renewal is sure to come */
            const struct node *voter = &w->node[i], *holder = &w->node[leader];
            if (voter->vote_until * holder->rate >= holder->elect.lease_us * voter->rate)
                bound |= (w->history.bound_to[i] >> leader & 1u) << i;
        }
        demand(5, is_majority(bound, w->history.voters[leader]));
    }
}

static void write_to_fence(struct world *w, uint8_t writer, uint32_t term) {
    struct history *h = &w->history;
    if (!judges(8) || !fence_accepts(&w->fence, term))
        return;
    demand(8, term > h->written || (term == h->written && (writer == h->writer || !has_quorum())));
    h->written = (uint8_t)term;
    h->writer = writer;
}

static bool reaches(const struct world *w, uint8_t from, uint8_t to) {
    return w->node[from].status == UP && w->node[to].status == UP && !set_has(w->blocked[from], to);
}

/* L1: if the running nodes of a quorum all reach each other, one node must lead.  And if they have
 * no link to or from another running node, they must all acknowledge one of them.  The active list
 * will come to hold the nodes that are not dead. */
static bool lacks_leader(const struct world *w) {
    unsigned voters = 0;
    bool is_led = false;
    EACH_NODE(i) {
        if (question->config.policy != QUORUM_ACTIVE || w->node[i].status != DOWN)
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
                is_acknowledged &= elect_acknowledges(&w->node[b].elect, a, 0);
            }
            is_agreed |= is_acknowledged;
        }
        if (is_connected && !(is_apart ? is_agreed : is_led))
            return true;
    }
    return false;
}

/* ---- what can happen ------------------------------------------------------------ */

static bool is_cut(const struct world *w, const struct letter *letter) {
    return set_has(w->blocked[letter->message.from], letter->to);
}

static void post(struct world *w, struct letter letter) {
    if (w->letter_count == LETTERS_MAX)
        abort();
    w->letter[w->letter_count++] = letter;
}

static struct letter take(struct world *w, int at) {
    const struct letter letter = w->letter[at];
    w->letter_count--;
    memmove(&w->letter[at], &w->letter[at + 1], (w->letter_count - at) * sizeof letter);
    return letter;
}

static bool has_room(const struct world *w, uint8_t to) {
    int waiting = 0;
    for (int k = 0; k < w->letter_count; k++) {
        const struct letter *letter = &w->letter[k];
        waiting += letter->to == to && !letter->is_late && !is_cut(w, letter);
    }
    return w->node[to].status != PAUSED || waiting < question->channel;
}

/* Returns the term of the lease that was granted, or 0. */
static uint32_t perform(struct world *w, uint8_t i, const struct effects *effects) {
    uint32_t granted = 0;
    is_beyond = w->node[i].elect.hard_state.term > PLAIN_TERM_MAX;
    for (int k = 0; k < effects->count && !is_beyond; k++) {
        const struct effect *effect = &effects->v[k];
        judge_effect(w, i, effect);
        if (effect->kind == EFFECT_SEND && has_room(w, effect->to))
            post(w, (struct letter){ .message = effect->message, .to = effect->to });
        if (effect->kind == EFFECT_LEASE)
            granted = effect->term;
    }
    if (question->config.policy == QUORUM_ACTIVE)
        active_granted(&w->active, granted);
    return granted;
}

static void start(struct world *w, uint8_t i) {
    struct effects effects;
    struct node *node = &w->node[i];
    node->status = UP;
    elect_start(&node->elect, &question->config, i, node->elect.hard_state, 0, 0, &effects);
    judge_start(w, i);
}

static int64_t aged(int64_t time, int64_t by, int64_t oldest) {
    return time == TIME_PAST ? time : time_max(time - by, oldest);
}

/* A heartbeat that is this old gives no lease, and no later heartbeat is due H after it. */
static int64_t too_old(void) {
    return -time_max(timers->lease_us, timers->heartbeat_us + 1);
}

/* To be called before the nodes age.  `trier` has made the attempt that `tried_us` tells of. */
static void age_message(const struct world *w, struct message *m, uint8_t trier) {
    const int64_t slowest = time_max(timers->hop_timeout_us, timers->heartbeat_us) + 1;
    if (!m->direct)
        m->tried_us = aged(m->tried_us, w->node[trier].rate, -slowest);
    if (m->kind != MESSAGE_HEARTBEAT)
        return;
    /* Its origin knows its last heartbeat by this equation, however old it is. */
    const struct node *origin = &w->node[m->origin];
    if (origin->status != DOWN && m->sent_us + timers->heartbeat_us == origin->elect.heartbeat_us)
        m->sent_us =
            aged(origin->elect.heartbeat_us, origin->rate, too_old()) - timers->heartbeat_us;
    else if ((m->sent_us -= origin->rate) <= too_old())
        m->sent_us = LONG_AGO;
}

/* A time in the past stops ageing once every deadline that elect.c counts from it is over. */
static void let_a_tick_pass(struct world *w) {
    for (int k = 0; k < w->letter_count; k++) {
        struct letter *letter = &w->letter[k];
        struct message *message = &letter->message;
        age_message(w, message,
                    message->kind == MESSAGE_ACKNOWLEDGEMENT ? letter->to : message->from);
        if (!letter->is_late && letter->age_ticks < question->hop_ticks)
            letter->age_ticks++;
    }
    EACH_NODE(i) {
        struct elect *e = &w->node[i].elect;
        for (int k = 0; k < e->waiting_count; k++)
            age_message(w, &e->waiting[k].message, i);
    }
    EACH_NODE(i) {
        struct elect *e = &w->node[i].elect;
        const int64_t by = w->node[i].rate, slot = i * timers->hop_timeout_us;
        w->node[i].vote_until = aged(w->node[i].vote_until, by, 0);
        if (w->node[i].status == DOWN)
            continue;
        e->vote_until_us = aged(e->vote_until_us, by, -slot);
        e->pre_vote_us = aged(e->pre_vote_us, by, -slot - timers->pre_vote_interval_us);
        e->lease_us = aged(e->lease_us, by, 0);
        e->candidate_since_us = aged(e->candidate_since_us, by, -timers->lease_us);
        e->heartbeat_us = aged(e->heartbeat_us, by, too_old());
        for (int k = 0; k < e->waiting_count; k++)
            e->waiting[k].deadline_us = aged(e->waiting[k].deadline_us, by, 0);
    }
    struct active *active = &w->active;
    active->changed_us = aged(active->changed_us, question->tick, -active->delay_us);
    for (int k = 0; k < active->pending_count; k++)
        active->pending[k].ready_us = aged(active->pending[k].ready_us, question->tick, 0);
}

/* A hop's number only serves to find the entry that waits for it: let it be that entry's place. */
static void renumber_hops(struct world *w) {
    for (int k = 0; k < w->letter_count; k++) {
        struct message *message = &w->letter[k].message;
        if (message->direct)
            continue;
        const uint8_t trier =
            message->kind == MESSAGE_ACKNOWLEDGEMENT ? w->letter[k].to : message->from;
        const struct elect *e = &w->node[trier].elect;
        uint32_t hop = NO_HOP;
        for (uint32_t at = 0; at < e->waiting_count; at++) {
            if (e->waiting[at].message.hop == message->hop)
                hop = at + 1;
        }
        message->hop = hop;
    }
    EACH_NODE(i) {
        struct elect *e = &w->node[i].elect;
        for (e->hop = 0; e->hop < e->waiting_count; e->hop++)
            e->waiting[e->hop].message.hop = e->hop + 1;
    }
}

static int queue_of(const struct letter *letter) {
    return (letter->is_late * N + letter->message.from) * N + letter->to;
}

/* Drops what cannot arrive, and sorts the rest by link, each link in its order. */
static void sort_letters(struct world *w) {
    for (int k = w->letter_count; k-- > 0;) {
        const struct letter *letter = &w->letter[k];
        if (is_cut(w, letter) || (w->node[letter->to].status == DOWN && !letter->is_late))
            take(w, k);
    }
    for (int k = 1; k < w->letter_count; k++) {
        const struct letter letter = w->letter[k];
        int at = k;
        for (; at > 0 && queue_of(&w->letter[at - 1]) > queue_of(&letter); at--)
            w->letter[at] = w->letter[at - 1];
        w->letter[at] = letter;
    }
}

/* ---- states as bytes, and all that have been seen ------------------------------- */

/* One pass over the fields both writes and reads them. */
static struct {
    uint8_t *at;
    bool reads;
} tape;

#define SMALL(field) (tape.reads ? (void)((field) = *tape.at++) : (void)(*tape.at++ = (field)))

static void tape_time(int64_t *time) {
    int16_t few = *time == TIME_PAST ? INT16_MIN : (int16_t)*time;
    if (tape.reads)
        memcpy(&few, tape.at, sizeof few);
    else
        memcpy(tape.at, &few, sizeof few);
    *time = few == INT16_MIN ? TIME_PAST : few;
    tape.at += sizeof few;
}

/* No node reads `why`. */
static void tape_message(struct message *m) {
    SMALL(m->kind), SMALL(m->from), SMALL(m->origin), SMALL(m->votes.bits);
    SMALL(m->direct), SMALL(m->term), SMALL(m->need), SMALL(m->hop);
    tape_time(&m->sent_us), tape_time(&m->tried_us);
}

static void tape_node(struct node *node) {
    struct elect *e = &node->elect;
    SMALL(node->status), SMALL(node->rate), SMALL(node->unwritten), tape_time(&node->vote_until);
    SMALL(e->me), SMALL(e->role), SMALL(e->hard_state.term), SMALL(e->hard_state.voted),
        SMALL(e->follows);
    SMALL(e->lease_term), SMALL(e->resigned), SMALL(e->answers.bits), SMALL(e->hop);
    SMALL(e->backoff), SMALL(e->waiting_count);
    tape_time(&e->vote_until_us), tape_time(&e->lease_us), tape_time(&e->pre_vote_us);
    tape_time(&e->candidate_since_us), tape_time(&e->heartbeat_us);
    for (int k = 0; k < e->waiting_count; k++) {
        tape_message(&e->waiting[k].message);
        SMALL(e->waiting[k].to), tape_time(&e->waiting[k].deadline_us);
    }
}

/* No node reads the version of the active list. */
static void tape_world(struct world *w) {
    EACH_NODE(i) tape_node(&w->node[i]), SMALL(w->blocked[i].bits);
    struct active *active = &w->active;
    SMALL(active->members.bits), SMALL(active->granted), SMALL(active->pending_count);
    tape_time(&active->changed_us);
    for (int k = 0; k < active->pending_count; k++) {
        SMALL(active->pending[k].node), SMALL(active->pending[k].join);
        tape_time(&active->pending[k].ready_us);
    }
    SMALL(w->fence.highest), SMALL(w->letter_count);
    for (size_t k = 0; k < sizeof w->history; k++)
        SMALL(((uint8_t *)&w->history)[k]);
    for (int k = 0; k < PLAIN_FAULT_COUNT; k++)
        SMALL(w->left[k]);
    for (int k = 0; k < w->letter_count; k++) {
        tape_message(&w->letter[k].message);
        SMALL(w->letter[k].to), SMALL(w->letter[k].is_late), SMALL(w->letter[k].age_ticks);
    }
}

static struct {
    struct state_seen {
        uint8_t *bytes;
        uint32_t length, next; /* the next in its bucket, plus one */
        int16_t recovery_ticks;
    } * v;
    uint32_t *bucket; /* the first in it, plus one */
    struct edge {
        uint32_t from, to;
        bool is_tick;
    } * edge; /* the moves that are neither a fault nor the end of one */
    size_t edge_count, edge_capacity;
    uint32_t current; /* whose moves are being made */
} seen;

static uint32_t find_or_add(struct world *w) {
    static uint8_t bytes[sizeof *w];
    tape.at = bytes, tape.reads = false;
    tape_world(w);
    const uint32_t length = (uint32_t)(tape.at - bytes);
    uint64_t hash = 0, word;
    memset(tape.at, 0, sizeof word);
    for (uint32_t k = 0; k < length; k += sizeof word) {
        memcpy(&word, bytes + k, sizeof word);
        hash = (hash ^ hash >> 29 ^ word) * UINT64_C(0x9e3779b97f4a7c15);
    }
    uint32_t *first = &seen.bucket[(hash >> 32) % question->states_max];
    for (uint32_t at = *first; at != 0; at = seen.v[at - 1].next) {
        if (seen.v[at - 1].length == length && memcmp(seen.v[at - 1].bytes, bytes, length) == 0)
            return at - 1;
    }
    answer.is_stopped = answer.states == question->states_max;
    if (answer.is_stopped)
        return 0;
    seen.v[answer.states] = (struct state_seen){ memcpy(resized(NULL, length), bytes, length),
                                                 length, *first, lacks_leader(w) ? 0 : -1 };
    *first = (uint32_t)++answer.states;
    return *first - 1;
}

enum cause { BY_ITSELF, BY_TIME, BY_FAULT, BY_TIME_AND_FAULT };

/* A random walk keeps one of the states that it can reach, each with the same chance. */
static struct {
    struct rng rng;
    bool is_on, wants_fault, has_ticked;
    uint32_t choices;
    uint8_t chosen[sizeof(struct world)];
} walk;

static void reach(struct world *w, enum cause cause) {
    if (is_beyond) {
        answer.beyond++;
        is_beyond = false;
        return;
    }
    sort_letters(w);
    renumber_hops(w);
    judge_instant(w);
    if (walk.is_on) {
        if (rng_below(&walk.rng, ++walk.choices) != 0)
            return;
        tape.at = walk.chosen, tape.reads = false;
        tape_world(w);
        walk.has_ticked = cause == BY_TIME || cause == BY_TIME_AND_FAULT;
        return;
    }
    const uint32_t to = find_or_add(w);
    if (cause >= BY_FAULT || !question->liveness)
        return;
    if (seen.edge_count == seen.edge_capacity) {
        seen.edge_capacity = 2 * seen.edge_capacity + 1024;
        seen.edge = resized(seen.edge, seen.edge_capacity * sizeof *seen.edge);
    }
    seen.edge[seen.edge_count++] = (struct edge){ seen.current, to, cause == BY_TIME };
}

/* ---- all moves from a state ----------------------------------------------------- */

static struct world now, next;

/* Begins a move: `next` is as `now`. */
static struct world *anew(void) {
    return memcpy(&next, &now,
                  offsetof(struct world, letter) + now.letter_count * sizeof(struct letter));
}

static bool may_fail(void) {
    return !walk.is_on || walk.wants_fault;
}

static bool may(enum plain_fault fault) {
    return now.left[fault] > 0 && may_fail();
}

static struct world *spend(enum plain_fault fault) {
    anew()->left[fault]--;
    return &next;
}

static void step(struct world *w, uint8_t i, struct input input, enum cause cause) {
    struct effects effects;
    renewable_term = leads(w, i) ? w->node[i].elect.lease_term : 0;
    input.membership = active_membership(&w->active);
    elect_step(&w->node[i].elect, &question->config, &input, &effects);
    const uint32_t granted = perform(w, i, &effects);
    if (granted != 0 && w->left[PLAIN_PAUSE] > 0 && may_fail() && !question->between_ticks) {
        struct world paused = *w;
        paused.left[PLAIN_PAUSE]--;
        paused.node[i].status = PAUSED;
        paused.node[i].unwritten = (uint8_t)granted;
        reach(&paused, BY_FAULT);
    }
    if (granted != 0)
        write_to_fence(w, i, granted);
    reach(w, cause);
}

static bool may_arrive(int k) {
    const struct letter *letter = &now.letter[k];
    const bool is_first = k == 0 || queue_of(letter - 1) != queue_of(letter);
    return now.node[letter->to].status == UP && (letter->is_late ? may_fail() : is_first);
}

/* Requires that it may arrive.  True: time must wait for it. */
static bool move_letter(int k) {
    const struct letter *letter = &now.letter[k];
    take(anew(), k);
    step(&next, letter->to, (struct input){ INPUT_MESSAGE, .message = letter->message }, BY_ITSELF);
    if (letter->is_late)
        return false;
    if (may(PLAIN_LOSS)) {
        take(spend(PLAIN_LOSS), k);
        reach(&next, BY_FAULT);
    }
    if (may(PLAIN_DUPLICATE)) {
        post(spend(PLAIN_DUPLICATE), *letter);
        memcpy(&next.letter[k + 1], letter, (now.letter_count - k) * sizeof *letter);
        reach(&next, BY_FAULT);
    }
    if (may(PLAIN_LATE)) {
        spend(PLAIN_LATE)->letter[k] =
            (struct letter){ letter->message, letter->to, .is_late = true };
        reach(&next, BY_FAULT);
    }
    return letter->age_ticks >= question->hop_ticks;
}

/* election/active.h: the first change is made at once, later ones queue. */
static void change_list(struct world *w) {
    while (active_advance(&w->active, 0))
        continue;
}

/* True: time must wait for this node's timer. */
static bool move_timer(uint8_t i) {
    const struct node *node = &now.node[i];
    if (node->status != UP || elect_deadline(&node->elect, &question->config) > 0)
        return false;
    step(anew(), i, (struct input){ .kind = INPUT_TIME }, BY_ITSELF);
    return true;
}

static void fail_or_recover(uint8_t i) {
    const struct node *node = &now.node[i];
    const bool is_listed = question->config.policy == QUORUM_ACTIVE;
    if (node->status == DOWN) {
        start(anew(), i);
        if (is_listed)
            active_revived(&next.active, i, 0), change_list(&next);
        reach(&next, BY_FAULT);
        return;
    }
    if (may(PLAIN_KILL)) {
        spend(PLAIN_KILL)->node[i] = (struct node){ .elect.hard_state = node->elect.hard_state,
                                                    .status = DOWN,
                                                    .rate = node->rate,
                                                    .vote_until = node->vote_until };
        if (is_listed)
            active_killed(&next.active, i, 0), change_list(&next);
        reach(&next, BY_FAULT);
    }
    if (node->status == PAUSED) {
        anew()->node[i].status = UP;
        next.node[i].unwritten = 0;
        if (node->unwritten != 0)
            write_to_fence(&next, i, node->unwritten);
        reach(&next, BY_FAULT);
        return;
    }
    if (may(PLAIN_PAUSE)) {
        spend(PLAIN_PAUSE)->node[i].status = PAUSED;
        reach(&next, BY_FAULT);
    }
    if (may(PLAIN_RESIGN) && leads(&now, i))
        step(spend(PLAIN_RESIGN), i, (struct input){ .kind = INPUT_RESIGN }, BY_FAULT);
}

static void move_links(void) {
    memset(anew()->blocked, 0, sizeof next.blocked);
    if (memcmp(now.blocked, next.blocked, sizeof next.blocked) != 0)
        reach(&next, BY_FAULT);
    EACH_NODE(from) EACH_NODE(to) {
        if (!may(PLAIN_CUT) || from == to)
            continue;
        spend(PLAIN_CUT)->blocked[from] = set_with(now.blocked[from], to);
        reach(&next, BY_FAULT);
    }
    /* The last node is never in `group`, so each split comes once. */
    for (unsigned group = 1; group < (1u << nodes) / 2 && may(PLAIN_PARTITION); group++) {
        spend(PLAIN_PARTITION);
        EACH_NODE(i) { /* like the statement `partition`, it replaces all earlier cuts */
            next.blocked[i].bits =
                (uint16_t)(group >> i & 1 ? set_all(nodes).bits & ~group : group);
        }
        reach(&next, BY_FAULT);
    }
}

static void make_all_moves(void) {
    bool must_wait = active_advance(&anew()->active, 0);
    if (must_wait)
        reach(&next, BY_ITSELF);
    for (int k = 0; k < now.letter_count; k++)
        must_wait |= may_arrive(k) && move_letter(k);
    EACH_NODE(i) must_wait |= move_timer(i);
    if (may_fail() && !(question->between_ticks && must_wait)) {
        EACH_NODE(i) fail_or_recover(i);
        move_links();
    }
    if (must_wait)
        return;
    if (!walk.is_on)
        decisions_add(&answer.decisions, decision_of(&now));
    bool is_fault = false; /* to hold a message back any longer */
    for (int k = 0; k < now.letter_count; k++)
        is_fault |= now.letter[k].is_late && may_arrive(k);
    let_a_tick_pass(anew());
    reach(&next, is_fault ? BY_TIME_AND_FAULT : BY_TIME);
}

/* ---- the search ----------------------------------------------------------------- */

static void begin(unsigned fast_clocks, uint64_t number) {
    memset(&now, 0, sizeof now);
    active_init(&now.active, nodes, timers, question->config.broken);
    for (int k = 0; k < PLAIN_FAULT_COUNT; k++)
        now.left[k] = (uint8_t)question->faults[k];
    EACH_NODE(i) {
        const int fifths = !question->drift ? 5 : fast_clocks >> i & 1 ? 6 : 4;
        now.node[i].rate = (uint8_t)(question->tick * fifths / 5);
        now.node[i].elect.hard_state.voted = NODE_NONE;
        start(&now, i);
    }
    if (question->begin_with != NULL) {
        struct elect chosen[N];
        EACH_NODE(i) chosen[i] = now.node[i].elect;
        question->begin_with(number, chosen);
        EACH_NODE(i) now.node[i].elect = chosen[i], judge_start(&now, i);
    }
    EACH_NODE(i) { /* the first tick is empty */
        struct elect *e = &now.node[i].elect;
        if (question->between_ticks && e->hard_state.voted == NODE_NONE)
            e->vote_until_us = 1;
    }
    reach(anew(), BY_FAULT);
}

/* For each state, the most ticks to one that lacks a leader (-1: there is no way to such a state).
 * The numbers are raised until nothing changes. */
static int longest_recovery(void) {
    int longest = 0;
    for (bool has_changed = true; has_changed && longest < PLAIN_NEVER;) {
        has_changed = false;
        for (size_t k = seen.edge_count; k-- > 0;) {
            const struct edge edge = seen.edge[k];
            const int ticks = seen.v[edge.to].recovery_ticks + edge.is_tick;
            if (seen.v[edge.to].recovery_ticks < 0 || ticks > PLAIN_NEVER)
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

static void take_up(const struct plain_question *asked, bool is_walk) {
    question = asked;
    timers = &asked->config.timers;
    nodes = asked->config.nodes;
    if (nodes > N || timers->stagger_us != 0)
        abort();
    answer = (struct plain_answer){ 0 };
    walk.is_on = is_walk;
    clocks = asked->drift ? 1u << nodes : 1;
    starts = asked->begin_with != NULL ? (uint32_t)asked->starts : 1;
}

static void go_to(uint8_t *bytes) {
    tape.at = bytes, tape.reads = true;
    tape_world(&now);
}

struct plain_answer plain_search(const struct plain_question *asked) {
    take_up(asked, false);
    memset(&seen, 0, sizeof seen);
    seen.v = resized(NULL, asked->states_max * sizeof *seen.v);
    seen.bucket = calloc(asked->states_max, sizeof *seen.bucket);
    if (seen.bucket == NULL)
        abort();

    for (uint32_t k = 0; k < clocks * starts; k++)
        begin(k % clocks, k / clocks);
    for (; seen.current < answer.states && !answer.violated && !answer.is_stopped; seen.current++) {
        go_to(seen.v[seen.current].bytes);
        make_all_moves();
    }
    if (!answer.violated && !answer.is_stopped)
        answer.recovery_ticks = longest_recovery();

    for (size_t k = 0; k < answer.states; k++)
        free(seen.v[k].bytes);
    free(seen.v), free(seen.bucket), free(seen.edge);
    return answer;
}

static void add_hint(struct plain_hint *hint) {
    EACH_NODE(i) {
        const uint8_t status = now.node[i].status;
        *(status == UP ? &hint->up : status == DOWN ? &hint->down : &hint->paused) |= 1u << i;
        hint->blocked[i] |= now.blocked[i].bits;
    }
}

/* Faults and their ends come more often on some walks than on others. */
void plain_walk(const struct plain_question *asked, uint64_t seed, struct plain_walk *out) {
    take_up(asked, true);
    rng_init(&walk.rng, seed);
    const uint32_t steps_per_fault = 2u << rng_below(&walk.rng, 5);
    const int calm_ticks = (int)rng_below(&walk.rng, 5);
    const uint32_t fast_clocks = rng_below(&walk.rng, clocks);
    walk.choices = 0;
    begin(fast_clocks, rng_below(&walk.rng, starts));
    memset(out, 0, sizeof *out);
    for (uint32_t k = 0; k < 50 * nodes + 8 * steps_per_fault && walk.choices > 0; k++) {
        go_to(walk.chosen);
        add_hint(&out->hint[out->ticks]);
        walk.choices = 0;
        walk.wants_fault = out->ticks >= calm_ticks && rng_below(&walk.rng, steps_per_fault) == 0;
        make_all_moves();
        if (answer.violated)
            break;
        if (walk.choices > 0 && walk.has_ticked)
            out->decision[out->ticks++] = decision_of(&now);
        if (out->ticks == PLAIN_WALK_TICKS_MAX)
            break;
    }
    out->violated = answer.violated;
}
