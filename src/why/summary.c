/* What a person may want to know beside who leads: why it is so, or what comes next. */
#include "why.h"

/* What brings enough nodes together again. */
static enum remedy way_out(const struct state *state) {
    const uint8_t needed = state_quorum_size(state);
    if (state_votes(state, state_awake(state)) >= needed) return REMEDY_HEAL;
    return state_votes(state, state_live(state)) >= needed ? REMEDY_WAKE : REMEDY_REVIVE;
}

/* Does a vote bind for longer than the lease that it helps to grant?  The protocol's answer is
 * yes; what weakens it is given in the run's settings, or by a clock out of its bounds. */
static bool votes_outlast_leases(const struct state *state) {
    const struct elect_config *elect = &state->elect;
    for (uint8_t i = 0; i < elect->nodes; i++) {
        const int64_t drift_ppm = state->drift_ppm[i];
        if (drift_ppm > elect->timers.drift_ppm || -drift_ppm > elect->timers.drift_ppm) {
            return false;
        }
    }
    return elect->policy != QUORUM_NONE && elect->broken.bits == 0 &&
           timers_broken(&elect->timers) == INEQUALITY_COUNT;
}

/* Why fewer votes are enough than at the start (policy `active`).  False: they are not. */
static bool say_struck_off(const struct state *state, struct text *says) {
    if (set_count(state_voters(state)) == state->elect.nodes) return false;
    text_add(says,
             "the dead are struck off a list all see at once; not in Raft: --quorum majority");
    return true;
}

/* ---- somebody leads ---------------------------------------------------------------------- */

static void say_split(const struct state *state, struct node_set leaders, struct summary *out,
                      struct text *says) {
    const uint32_t term = state->node[set_first(leaders)].lease_term;
    bool one_term = true;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (set_has(leaders, i)) one_term = one_term && state->node[i].lease_term == term;
    }
    out->tone = TONE_BAD;
    out->way = REMEDY_ASK_WHY;
    if (state->elect.policy == QUORUM_NONE) {
        text_add(says, "a leader needs no majority here, so two can lead");
        return;
    }
    if (one_term) text_add(says, why_names(leaders));
    else words_add_terms(says, state, leaders);
    for (uint8_t i = 0; i < state->elect.nodes && !one_term; i++) {
        if (!set_has(leaders, i) || state->node[i].refused == 0) continue;
        text_addf(says, " lead; the resource has refused a write of %s", node_name(i));
        out->way = REMEDY_NONE;
        return;
    }
    text_add(says, " hold valid leases at once");
    if (one_term) {
        text_addf(says, ", %s in term %s", set_count(leaders) > 2 ? "all" : "both", why_term(term));
    }
}

/* Its heartbeats bring back what its lease is made of. */
static void say_agreed(const struct state *state, const char *name, struct text *says) {
    const uint8_t awake = set_count(state_awake(state)), nodes = state->elect.nodes;
    if (awake == 1) {
        text_addf(says, "%s leads alone", name);
        return;
    }
    if (nodes == 2) text_add(says, "both nodes agree");
    else if (awake == nodes) text_addf(says, "all %u nodes agree", awake);
    else text_addf(says, "the %u nodes that run agree", awake);
    const bool counts = state->elect.policy != QUORUM_NONE;
    text_addf(says,
              counts ? ", and each ♥ brings votes that renew %s's lease"
                     : ", and each ♥ says that %s leads",
              name);
}

/* It leads on, and they cannot talk to it. */
static void say_cut_off(const struct state *state, struct node_set far, struct text *says) {
    const bool many = set_count(far) > 1;
    text_addf(says, "%s %s cut off", why_names(far), many ? "are" : "is");
    if (state->elect.policy == QUORUM_NONE) {
        text_addf(says, ", and will choose %s", many ? "their own leader" : "itself");
    } else {
        text_addf(says, ", and %u of %u votes elect nobody", state_votes(state, far),
                  set_count(state_voters(state)));
    }
}

static void say_in_minority(const struct state *state, uint8_t leader, struct summary *out,
                            struct text *says) {
    const char *name = node_name(leader);
    out->tone = TONE_WARN;
    if (votes_outlast_leases(state)) {
        text_addf(says, "others can be elected only after %s's lease, so two never lead", name);
        return;
    }
    out->way = way_out(state);
    text_addf(says, "%s cannot renew its lease: it reaches %u of %u votes, %u needed", name,
              state_votes(state, state_component(state, leader)), set_count(state_voters(state)),
              state_quorum_size(state));
}

static void say_leader(const struct state *state, uint8_t leader, int64_t now_us,
                       struct summary *out, struct text *says) {
    const struct state_node *node = &state->node[leader];
    const struct node_set lapsed = set_without(state_lapsed(state, now_us), leader);
    const struct node_set far = set_minus(state_awake(state), state_component(state, leader));
    const struct node_set others = beliefs_unaware(state, leader, now_us);
    const char *name = node_name(leader);
    if (!set_is_empty(lapsed)) {
        const uint8_t old = set_first(lapsed);
        const bool same = state->node[old].term == node->lease_term;
        if (same) out->tone = TONE_BAD;
        text_addf(says, "%s still calls itself leader of term %s, but its lease is over: %s",
                  node_name(old), why_term(state->node[old].term),
                  same ? "two leaders in one term" : "it cannot act");
    } else if (node->stalled) {
        out->tone = TONE_WARN;
        out->way = REMEDY_WAKE;
        text_addf(says, "%s is stalled, yet its lease holds the others off for %s", name,
                  why_lasting(time_minus(node->lease_us, now_us)));
    } else if (!state_reaches_quorum(state, leader)) {
        say_in_minority(state, leader, out, says);
    } else if (!set_is_empty(far)) {
        out->way = REMEDY_HEAL;
        say_cut_off(state, far, says);
    } else if (!set_is_empty(others)) {
        if (cuts_any(&state->cuts)) out->way = REMEDY_HEAL;
        text_addf(says, "%s %s not acknowledge %s", why_names(others),
                  set_count(others) > 1 ? "do" : "does", name);
    } else if (!say_struck_off(state, says)) {
        say_agreed(state, name, says);
    }
}

/* ---- nobody leads -------------------------------------------------------------------------- */

/* Too few can reach one another: say how many, and what would help. */
static bool say_no_quorum(const struct state *state, struct summary *out, struct text *says) {
    const uint8_t together = state_votes(state, state_connected(state));
    if (state->elect.policy == QUORUM_NONE || together >= state_quorum_size(state)) return false;
    out->tone = TONE_WARN;
    if (set_is_empty(state_voters(state))) {
        out->way = REMEDY_REVIVE;
        text_add(says, "the active list is empty until a revived node joins");
        return true;
    }
    if (!set_is_empty(state->leaving) &&
        2 * together > set_count(set_minus(state_voters(state), state->leaving))) {
        text_add(says, "the dead are struck off a list, one by one; then fewer votes will do");
        return true;
    }
    out->way = way_out(state);
    text_addf(says, "%u of %u votes in reach, %u needed, so that two never lead", together,
              set_count(state_voters(state)), state_quorum_size(state));
    return true;
}

/* Followers that must wait: for a promise to run out, or for their turn to stand. */
static void say_waiting(const struct state *state, struct node_set waiting, int64_t now_us,
                        struct text *says) {
    uint8_t first = set_first(waiting);
    const uint8_t whom = state->node[first].voted;
    bool bound = whom < state->elect.nodes; /* all, to the same */
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!set_has(waiting, i)) continue;
        if (state_stands_us(state, i) < state_stands_us(state, first)) first = i;
        bound = bound && now_us < state->node[i].promise_us && state->node[i].voted == whom;
    }
    const int64_t free_us = time_minus(state->node[first].promise_us, now_us);
    const int64_t stands_us = time_minus(state_stands_us(state, first), now_us);
    const bool few = 2 * state_quorum_size(state) <= state->elect.nodes; /* a minority will elect */
    if (few && say_struck_off(state, says)) return;
    if (bound && votes_outlast_leases(state)) {
        text_add(says, "a vote outlasts the lease that it gives, so two never lead");
    } else if (bound) {
        const bool abstain = state_acknowledged(state, first, now_us) == NODE_NONE;
        const bool many = set_count(waiting) > 1;
        text_add_set(says, waiting, NULL);
        if (abstain) text_addf(says, " %s an old promise", many ? "keep" : "keeps");
        else text_addf(says, " %s", many ? "have promised their votes" : "has promised its vote");
        text_addf(says, " to %s%s for %s", node_name(whom), state->node[whom].live ? "" : " (down)",
                  why_lasting(free_us));
    } else if (stands_us > 0) {
        text_addf(says, "%s %s in %s", node_name(first),
                  free_us > 0 ? "may vote again" : "stands for election", why_lasting(stands_us));
    } else {
        text_addf(says, "%s stands for election in a moment", node_name(first));
    }
}

static void say_asking(const struct state *state, uint8_t node, struct text *says) {
    const uint8_t needed = state_quorum_size(state);
    const char *name = node_name(node);
    if (state_lease_pending(state, node)) {
        text_addf(says, "%s is leader, and its lease comes with this very step", name);
    } else if (state->elect.policy == QUORUM_NONE) {
        text_addf(says, "%s tells the others, and leads when ◉ is home", name);
    } else if (state_votes(state, state_signers(state, node)) < needed) {
        text_addf(says, "◉ goes round: %s needs %u of %u votes", name, needed,
                  set_count(state_voters(state)));
    } else {
        text_addf(says, "%s has enough votes, and leads when ◉ is home", name);
    }
}

/* On its way from whoever has handed over. */
static bool release_is_under_way(const struct state *state, int64_t now_us) {
    for (int i = 0; i < state->flight_count; i++) {
        const struct state_flight *flight = &state->flight[i];
        if (flight->message == MESSAGE_RELEASE && flight->due_us >= now_us) return true;
    }
    return false;
}

static void say_election(const struct state *state, int64_t now_us, struct text *says) {
    struct node_set are[STATUS_COUNT] = { 0 };
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        struct node_set *set = &are[state_status(state, i, now_us)];
        if (state_reaches_quorum(state, i)) *set = set_with(*set, i); /* else it will never lead */
    }
    const struct node_set elected = are[STATUS_ELECTED], standing = are[STATUS_STANDING];
    if (set_count(elected) > 1) {
        text_addf(says, "%s ask for votes: each node has one", why_names(elected));
    } else if (!set_is_empty(elected)) {
        say_asking(state, set_first(elected), says);
    } else if (set_count(standing) > 1) {
        text_add(says, "each candidate stops the ◇ of worse ones");
    } else if (!set_is_empty(standing)) {
        text_addf(says, "◇ asks: is there a better candidate than %s?",
                  node_name(set_first(standing)));
    } else if (release_is_under_way(state, now_us)) {
        text_add(says, "○ sets the others free to vote: nobody has to wait");
    } else if (!set_is_empty(are[STATUS_FOLLOWER])) {
        say_waiting(state, are[STATUS_FOLLOWER], now_us, says);
    } else {
        text_add(says, "nobody is awake to stand");
    }
}

void beliefs_summary(const struct state *state, int64_t now_us, struct summary *out) {
    const struct node_set leaders = state_leaders(state, now_us);
    bool started = false;
    *out = (struct summary){ .tone = TONE_CALM, .way = REMEDY_NONE };
    struct text says = text_in(out->says, sizeof out->says);
    for (uint8_t i = 0; i < state->elect.nodes; i++) started = started || state->node[i].started;
    if (!started) {
        text_add(&says, "the nodes wait for their common start");
    } else if (set_is_empty(state_live(state))) {
        out->tone = TONE_WARN;
        out->way = REMEDY_REVIVE;
        text_add(&says, "every node is down");
    } else if (state->elect.programs) {
        told_summary(state, now_us, out);
    } else if (set_count(leaders) > 1) {
        say_split(state, leaders, out, &says);
    } else if (!set_is_empty(leaders)) {
        say_leader(state, set_first(leaders), now_us, out, &says);
    } else if (say_no_quorum(state, out, &says)) {
        return;
    } else {
        say_election(state, now_us, &says);
    }
}
