#include "judge.h"

/* What one call works on. */
struct judging {
    struct judge_safety *self;
    const struct event *event;
    struct violations *out;
};

#define ACCUSE(j, property, ...) (void)violations_add((j)->out, property, __VA_ARGS__)

/* ---- S1 and the rising half of S3 --------------------------------------------------- */

static void judge_rise(const struct judging *j) {
    const struct judge_safety *self = j->self;
    const struct event *event = j->event;
    if (self->policy == QUORUM_NONE || self->granted_node == NODE_NONE ||
        self->granted_node == event->node || event->term > self->granted_term) {
        return;
    }
    ACCUSE(j, PROPERTY_S3, "%s was granted term %u after %s was granted term %u",
           node_name(event->node), event->term, node_name(self->granted_node), self->granted_term);
}

static void judge_grant(const struct judging *j) {
    struct judge_safety *self = j->self;
    const struct event *event = j->event;
    struct judged_node *node = &self->node[event->node];
    const bool renewed = node->lease_us > event->t_us && node->lease_term == event->term;
    if (!renewed) judge_rise(j);
    if (event->term > self->granted_term) {
        self->granted_node = event->node;
        self->granted_term = event->term;
    }
    if (term_set_has(&node->led, event->term)) return;
    term_set_add(&node->led, event->term);
    for (uint8_t other = 0; other < self->nodes; other++) {
        if (other == event->node || !term_set_has(&self->node[other].led, event->term)) continue;
        ACCUSE(j, PROPERTY_S1, "%s was granted term %u, which %s had led", node_name(event->node),
               event->term, node_name(other));
    }
}

/* ---- S2 ------------------------------------------------------------------------------ */

static void judge_overlap(const struct judging *j) {
    struct judge_safety *self = j->self;
    const struct event *event = j->event;
    struct judged_node *holder = &self->node[event->node];
    for (uint8_t i = 0; i < self->nodes; i++) {
        struct judged_node *other = &self->node[i];
        if (i == event->node || other->lease_us <= event->t_us) continue;
        if (holder->lease_us <= event->t_us || set_has(holder->overlaps, i)) continue;
        holder->overlaps = set_with(holder->overlaps, i);
        other->overlaps = set_with(other->overlaps, event->node);
        ACCUSE(j, PROPERTY_S2, "%s holds a lease of term %u while %s's lease runs for another %s",
               node_name(event->node), event->term, node_name(i),
               short_time(other->lease_us - event->t_us).at);
    }
}

static void end_lease(struct judge_safety *self, uint8_t node) {
    self->node[node].lease_us = TIME_PAST;
    self->node[node].uncovered = false;
    self->node[node].overlaps = SET_EMPTY;
    for (uint8_t other = 0; other < self->nodes; other++) {
        self->node[other].overlaps = set_without(self->node[other].overlaps, node);
    }
}

/* ---- S3: votes and terms ---------------------------------------------------------------- */

static void judge_term(const struct judging *j, uint32_t term) {
    const struct judged_node *node = &j->self->node[j->event->node];
    if (term >= node->term) return;
    ACCUSE(j, PROPERTY_S3, "%s fell from term %u to %u", node_name(j->event->node), node->term,
           term);
}

/* Whom else the node has signed for in the term, NODE_NONE for nobody. */
static uint8_t other_vote(const struct judge_safety *self, const struct judged_node *node,
                          uint32_t term, uint8_t voted) {
    if (term == node->term && node->voted != NODE_NONE && node->voted != voted) return node->voted;
    for (uint8_t leader = 0; leader < self->nodes; leader++) {
        if (leader != voted && term_set_has(&node->signed_for[leader], term)) return leader;
    }
    return NODE_NONE;
}

/* The node is in `term` now and has signed for `voted` in it (NODE_NONE: for nobody, as far as it
 * remembers). */
static void enter_term(const struct judging *j, uint32_t term, uint8_t voted) {
    struct judged_node *node = &j->self->node[j->event->node];
    judge_term(j, term);
    if (term == node->term && (voted == node->voted || voted == NODE_NONE)) return;
    const uint8_t other = other_vote(j->self, node, term, voted);
    if (voted != NODE_NONE && other != NODE_NONE) {
        ACCUSE(j, PROPERTY_S3, "%s votes for %s in term %u, in which it had voted for %s",
               node_name(j->event->node), node_name(voted), term, node_name(other));
    }
    node->term = term;
    node->voted = voted;
}

/* ---- S4 ------------------------------------------------------------------------------------ */

static void judge_certificate(const struct judging *j) {
    const struct judge_safety *self = j->self;
    const struct event *event = j->event;
    const char *holder = node_name(event->node);
    const uint8_t signatures = set_count(event->signatures);
    for (uint8_t signer = 0; signer < self->nodes; signer++) {
        if (!set_has(event->signatures, signer)) continue;
        if (term_set_has(&self->node[signer].signed_for[event->node], event->term)) continue;
        ACCUSE(j, PROPERTY_S4, "%s's lease of term %u counts a vote that %s never gave for it",
               holder, event->term, node_name(signer));
    }
    if (self->policy == QUORUM_ACTIVE && event->version != self->version) {
        ACCUSE(j, PROPERTY_S4,
               "%s's lease was counted by list version %u, but the list is at version %u", holder,
               event->version, self->version);
    }
    if (quorum_holds(self->policy, self->nodes, self->members, event->signatures)) return;
    ACCUSE(j, PROPERTY_S4, "%s's lease of term %u rests on %u vote%s (%s); a quorum takes %u",
           holder, event->term, signatures, signatures == 1 ? "" : "s",
           short_set(event->signatures).at, quorum_size(self->policy, self->nodes, self->members));
}

/* ---- S5 ------------------------------------------------------------------------------------ */

static void judge_cover(const struct judging *j, uint8_t holder) {
    struct judge_safety *self = j->self;
    struct judged_node *leader = &self->node[holder];
    struct node_set promised = SET_EMPTY;
    if (self->policy == QUORUM_NONE || leader->uncovered || leader->lease_us <= j->event->t_us)
        return;
    for (uint8_t node = 0; node < self->nodes; node++) {
        const struct judged_node *signer = &self->node[node];
        if (signer->promised_to == holder && signer->promise_us >= leader->lease_us) {
            promised = set_with(promised, node);
        }
    }
    if (quorum_holds(self->policy, self->nodes, leader->members, promised)) return;
    leader->uncovered = true;
    ACCUSE(j, PROPERTY_S5,
           "%s's lease runs for another %s, but only the promises of %s last as long",
           node_name(holder), short_time(leader->lease_us - j->event->t_us).at,
           short_set(promised).at);
}

static void judge_all_cover(const struct judging *j) {
    if (!set_is_empty(j->self->restating)) return;
    for (uint8_t node = 0; node < j->self->nodes; node++) judge_cover(j, node);
}

/* ---- the events ----------------------------------------------------------------------------- */

/* The event says whom the node is bound to, and until when. */
static void note_promise(const struct judging *j) {
    struct judged_node *node = &j->self->node[j->event->node];
    node->promised_to = j->event->leader;
    node->promise_us = j->event->until_us;
}

static void on_start(const struct judging *j) {
    enter_term(j, j->event->term, j->event->leader);
    note_promise(j);
    end_lease(j->self, j->event->node);
    judge_all_cover(j);
}

static void on_sign(const struct judging *j) {
    const struct event *event = j->event;
    enter_term(j, event->term, event->leader);
    term_set_add(&j->self->node[event->node].signed_for[event->leader], event->term);
    note_promise(j);
    judge_all_cover(j);
}

/* A promise that ends before its time, and must be nobody's any more who leads. */
static void on_release(const struct judging *j) {
    struct judged_node *node = &j->self->node[j->event->node];
    if (node->promise_us > j->event->t_us) node->promise_us = j->event->t_us;
    judge_all_cover(j);
}

static void on_role(const struct judging *j) {
    if (j->event->role == ROLE_FOLLOWER) {
        judge_term(j, j->event->term);
        end_lease(j->self, j->event->node);
    } else {
        enter_term(j, j->event->term, j->event->node);
    }
}

static void on_lease(const struct judging *j) {
    struct judge_safety *self = j->self;
    struct judged_node *node = &self->node[j->event->node];
    const bool restated = set_has(self->restating, j->event->node);
    if (!restated) judge_grant(j);
    if (!restated && self->policy != QUORUM_NONE) judge_certificate(j);
    if (node->lease_us <= j->event->t_us) end_lease(self, j->event->node);
    node->lease_us = j->event->until_us;
    node->lease_term = j->event->term;
    if (!restated) node->members = self->members;
    self->restating = set_without(self->restating, j->event->node); /* its SIGN came before */
    judge_overlap(j);
    judge_all_cover(j);
}

/* A LEADER token keeps its origin and its term all the way round: else whoever signs it would
 * acknowledge what nobody sent. */
static void on_send(const struct judging *j) {
    const struct event *event = j->event;
    if (event->message != MESSAGE_LEADER || event->origin >= NODES_MAX) return;
    struct term_set *announced = &j->self->node[event->origin].announced;
    if (event->from == event->origin) {
        if (event->copy_of == 0) term_set_add(announced, event->term);
        return;
    }
    if (term_set_has(announced, event->term) || term_set_forgot(announced, event->term)) return;
    ACCUSE(j, PROPERTY_S6, "%s passes on a heartbeat of %s in term %u, which it never sent",
           node_name(event->from), node_name(event->origin), event->term);
}

static void on_follow(const struct judging *j) {
    const struct event *event = j->event;
    if (event->leader < NODES_MAX &&
        term_set_has(&j->self->node[event->leader].announced, event->term)) {
        return;
    }
    ACCUSE(j, PROPERTY_S6, "%s acknowledges %s in term %u, in which it sent no heartbeat",
           node_name(event->node), node_name(event->leader), event->term);
}

/* ---- S8 ------------------------------------------------------------------------------------ */

/* A leader works under its lease's number, whatever term its node is in by now. */
static void on_duty(const struct judging *j) {
    const struct event *event = j->event;
    struct judged_node *node = &j->self->node[event->node];
    const char *name = node_name(event->node);
    term_set_add(&node->worked, event->term);
    if (node->lease_us <= event->t_us) {
        ACCUSE(j, PROPERTY_S8, "%s works under fencing token %u without a lease", name,
               event->term);
    } else if (node->lease_term != event->term) {
        ACCUSE(j, PROPERTY_S8, "%s works under fencing token %u, but its lease is of term %u", name,
               event->term, node->lease_term);
    }
}

static void on_write(const struct judging *j) {
    struct judge_safety *self = j->self;
    const struct event *event = j->event;
    const struct term_set *worked = &self->node[event->node].worked;
    if (!term_set_has(worked, event->term) && !term_set_forgot(worked, event->term)) {
        ACCUSE(j, PROPERTY_S8, "%s's write shows fencing token %u, under which it never worked",
               node_name(event->node), event->term);
    }
    if (!event->accepted) return;
    const bool shared = event->term == self->fence && self->fence_node != event->node &&
                        self->fence_node != NODE_NONE && self->policy != QUORUM_NONE;
    if (event->term >= self->fence && !shared) {
        self->fence = event->term;
        self->fence_node = event->node;
        return;
    }
    ACCUSE(j, PROPERTY_S8, "a write with fencing token %u was accepted after one with %u%s%s",
           event->term, self->fence, shared ? " of " : "",
           shared ? node_name(self->fence_node) : "");
}

/* ---- clocks ---------------------------------------------------------------------------------- */

/* A clock's new rate moves promises and leases in cluster time.  SIGN and LEASE follow one by one
 * with the new times, so S5 has to wait for all of them. */
static void end_restating(const struct judging *j) {
    const struct event *event = j->event;
    if (set_is_empty(j->self->restating)) return;
    if ((event->kind == EVENT_SIGN || event->kind == EVENT_LEASE) &&
        set_has(j->self->restating, event->node)) {
        return;
    }
    j->self->restating = SET_EMPTY;
    judge_all_cover(j);
}

/* ---- all together ---------------------------------------------------------------------------- */

void judge_safety_init(struct judge_safety *self, const struct trace_header *header) {
    *self = (struct judge_safety){
        .nodes = header->elect.nodes,
        .policy = header->elect.policy,
        .members = set_all(header->elect.nodes),
        .version = 1,
        .granted_node = NODE_NONE,
        .fence_node = NODE_NONE,
    };
    for (int i = 0; i < NODES_MAX; i++) {
        self->node[i].voted = NODE_NONE;
        self->node[i].promised_to = NODE_NONE;
        self->node[i].promise_us = TIME_PAST;
        self->node[i].lease_us = TIME_PAST;
    }
}

void judge_safety_event(struct judge_safety *self, const struct event *event,
                        struct violations *out) {
    const struct judging j = { self, event, out };
    out->t_us = event->t_us;
    end_restating(&j);
    switch ((int)event->kind) {
    case EVENT_START: on_start(&j); return;
    case EVENT_STOP: end_lease(self, event->node); return;
    case EVENT_ROLE: on_role(&j); return;
    case EVENT_SIGN: on_sign(&j); return;
    case EVENT_LEASE: on_lease(&j); return;
    case EVENT_RELEASE: on_release(&j); return;
    case EVENT_FOLLOW: on_follow(&j); return;
    case EVENT_DUTY: on_duty(&j); return;
    case EVENT_WRITE: on_write(&j); return;
    case EVENT_SEND: on_send(&j); return;
    case EVENT_LIST:
        self->members = event->members;
        self->version = event->version;
        return;
    case EVENT_COMMAND:
        if (event->command.kind == COMMAND_DRIFT) self->restating = event->command.who;
        return;
    default: return;
    }
}
