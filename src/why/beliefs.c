#include "why.h"

/* ---- who reaches whom ------------------------------------------------------------- */

static void add_group(const struct state *state, struct node_set group, struct text *out) {
    const struct node_set counts = set_and(group, state_voters(state));
    if (out->length > 0) text_add(out, "; ");
    text_add_set(out, group, " ");
    if (state->elect.policy == QUORUM_NONE) return;
    text_addf(out, ": %u of %u", set_count(counts), set_count(state_voters(state)));
    const bool quorum =
        quorum_holds(state->elect.policy, state->elect.nodes, state->members, group);
    text_add(out, quorum ? ", a quorum" : ", no quorum");
}

/* The largest groups first, then who does not run. */
static void add_groups(const struct state *state, struct text *out) {
    struct node_set left = state_awake(state);
    while (!set_is_empty(left)) {
        struct node_set best = SET_EMPTY;
        for (uint8_t i = 0; i < state->elect.nodes; i++) {
            if (!set_has(left, i)) continue;
            const struct node_set group = state_component(state, i);
            if (set_count(group) > set_count(best)) best = group;
        }
        add_group(state, best, out);
        left = set_minus(left, best);
    }
    const struct node_set down = set_minus(set_all(state->elect.nodes), state_live(state));
    const struct node_set stalled = set_minus(state_live(state), state_awake(state));
    if (!set_is_empty(down)) {
        text_add(out, out->length > 0 ? "; down: " : "down: ");
        text_add_set(out, down, " ");
    }
    if (!set_is_empty(stalled)) {
        text_add(out, out->length > 0 ? "; stalled: " : "stalled: ");
        text_add_set(out, stalled, " ");
    }
}

static void add_direction(const struct state *state, uint8_t from, uint8_t to, struct text *out) {
    text_addf(out, "%s > %s %s", node_name(from), node_name(to),
              state_reaches(state, from, to) ? "open" : "cut");
    if (!state_reaches(state, from, to) || state->delay_us[from][to] <= 0) return;
    text_addf(out, ", slower by %s", why_time(state->delay_us[from][to]));
}

void beliefs_link(const struct state *state, uint8_t from, uint8_t to, struct text *out) {
    add_direction(state, from, to, out);
    text_add(out, ", ");
    add_direction(state, to, from, out);
    if (state_reaches(state, from, to) != state_reaches(state, to, from)) {
        text_add(out, ": one way only, nothing passes for want of an answer");
    }
}

/* ---- the situation ------------------------------------------------------------------- */

struct node_set beliefs_unaware(const struct state *state, uint8_t leader, int64_t now_us) {
    struct node_set unaware = state_awake(state);
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (state_acknowledged(state, i, now_us) == leader) unaware = set_without(unaware, i);
    }
    return unaware;
}

/* Why the promise of the protocol does not hold in this run, as far as that is known. */
static void add_excuse(const struct state *state, struct text *out) {
    const struct elect_config *config = &state->elect;
    if (config->policy == QUORUM_NONE) {
        text_add(out, "; quorum none allows it: the textbook ring");
        return;
    }
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        if (!rule_broken(config->broken, (enum rule)i)) continue;
        text_addf(out, "; this run breaks the rule %s", rule_table[i].name);
        return;
    }
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (state->node[i].drifted_us == TIME_PAST) continue;
        text_add(out, "; clocks drift in this run");
        return;
    }
}

const char *beliefs_case_words(enum beliefs_case is) {
    switch (is) {
    case BELIEFS_OLD_LEADER:
        return "an old leader whose lease is over: legal, it cannot act and steps down";
    case BELIEFS_ONE_TERM:
        return "two leaders in one term (S1): somebody voted for both, or too few votes were "
               "enough";
    case BELIEFS_TWO_LEASES:
        return "two valid leases at once (S2): both may act (split brain), in one term or "
               "two";
    case BELIEFS_AGREED:
    case BELIEFS_DIVIDED:
    case BELIEFS_NOBODY:
    case BELIEFS_CASES: return "";
    }
    return "";
}

static void two_leases(const struct state *state, struct node_set leaders, struct beliefs *out,
                       struct text *says, struct text *means) {
    const uint8_t one = set_first(leaders), other = set_first(set_without(leaders, one));
    out->is = BELIEFS_TWO_LEASES;
    if (state->node[one].lease_term == state->node[other].lease_term) {
        text_addf(says,
                  "SPLIT BRAIN IN ONE TERM: %s hold valid leases at once, both in term %s (S1, S2)",
                  why_names(leaders), why_term(state->node[one].lease_term));
        text_add(means, "each may act as the leader, and with one fencing token for both not even "
                        "the fence tells their writes apart");
    } else {
        text_add(says, "SPLIT BRAIN: ");
        words_add_terms(says, state, leaders);
        text_add(says, " hold valid leases at once, in different terms (S2)");
        text_add(means, "each may act as the leader; only the fence still orders their writes");
    }
    add_excuse(state, means);
}

/* Two of the claimants in one term; false: there are none. */
static bool same_term(const struct state *state, struct node_set claimants, uint8_t *one,
                      uint8_t *other) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        for (uint8_t j = (uint8_t)(i + 1); j < state->elect.nodes; j++) {
            if (!set_has(claimants, i) || !set_has(claimants, j)) continue;
            if (state->node[i].term != state->node[j].term) continue;
            *one = i;
            *other = j;
            return true;
        }
    }
    return false;
}

static void one_term(const struct state *state, uint8_t one, uint8_t other, struct beliefs *out,
                     struct text *says, struct text *means) {
    out->is = BELIEFS_ONE_TERM;
    text_addf(says,
              "TWO LEADERS IN ONE TERM: %s and %s both call themselves leader of term %s (S1)",
              node_name(one), node_name(other), why_term(state->node[one].term));
    text_add(means, "somebody voted for both in that term, or too few votes were enough");
    add_excuse(state, means);
}

static void old_leader(const struct state *state, uint8_t old, uint8_t leader, struct beliefs *out,
                       struct text *says, struct text *means) {
    out->is = BELIEFS_OLD_LEADER;
    text_addf(says, "%s still calls itself leader of term %s, but its lease is over: it cannot act",
              node_name(old), why_term(state->node[old].term));
    if (leader == NODE_NONE) {
        text_add(means, "legal: a lease ends by the clock alone, and nobody else leads yet");
    } else {
        text_addf(means, "legal: %s leads term %s with the only valid lease", node_name(leader),
                  why_term(state->node[leader].lease_term));
    }
    text_addf(means, "; %s steps down %s", node_name(old),
              state->node[old].stalled ? "when it wakes" : "in its next step");
}

static void one_leader(const struct state *state, uint8_t leader, int64_t now_us,
                       struct beliefs *out, struct text *says, struct text *means) {
    const struct node_set others = beliefs_unaware(state, leader, now_us);
    const struct node_set far = set_minus(others, state_component(state, leader));
    const char *left = why_time(time_minus(state->node[leader].lease_us, now_us));
    out->is = set_is_empty(others) ? BELIEFS_AGREED : BELIEFS_DIVIDED;
    text_addf(says, "%s leads term %s", node_name(leader),
              why_term(state->node[leader].lease_term));
    if (!set_is_empty(others)) {
        text_addf(says, "; %s %s not acknowledge it", why_names(others),
                  set_count(others) > 1 ? "do" : "does");
    } else {
        text_add(says, set_count(state_awake(state)) > 1 ? ", and all who run acknowledge it"
                                                         : ", alone: nobody else runs");
    }
    if (!state_reaches_quorum(state, leader)) {
        text_addf(means, "yet it cannot renew, it reaches no quorum: its lease runs out in %s",
                  left);
    } else if (set_is_empty(others)) {
        text_addf(means, "its lease runs for another %s, every promise to it for longer", left);
    } else {
        text_add(means,
                 set_is_empty(far)
                     ? "legal: its next heartbeat tells them"
                     : "legal: it does not reach them, and without a quorum they elect nobody");
    }
}

static void nobody(const struct state *state, int64_t now_us, struct beliefs *out,
                   struct text *says, struct text *means) {
    static struct why why;
    out->is = BELIEFS_NOBODY;
    if (set_is_empty(state_awake(state))) {
        text_add(says, "nobody leads: no node runs");
        return;
    }
    const struct node_set group = state_connected(state);
    uint8_t best = NODE_NONE;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!set_has(group, i)) continue;
        const struct state_node *n = &state->node[i];
        if (n->role == ROLE_ELECTED || state_lease_pending(state, i)) {
            best = i;
            break;
        }
        if (best == NODE_NONE || n->promise_us < state->node[best].promise_us) best = i;
    }
    text_add(says, "nobody leads");
    why_node(state, best, now_us, &why);
    text_add(means, why.line[0].text);
}

void beliefs_explain(const struct state *state, int64_t now_us, struct beliefs *out) {
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set claimants = state_claimants(state);
    const struct node_set lapsed = state_lapsed(state, now_us);
    uint8_t one, other;
    struct text says = text_in(out->says, sizeof out->says);
    struct text means = text_in(out->means, sizeof out->means);
    struct text groups = text_in(out->groups, sizeof out->groups);
    add_groups(state, &groups);
    if (state->elect.programs) {
        told_beliefs(state, now_us, out);
    } else if (set_count(leaders) > 1) {
        two_leases(state, leaders, out, &says, &means);
    } else if (same_term(state, claimants, &one, &other)) {
        one_term(state, one, other, out, &says, &means);
    } else if (!set_is_empty(lapsed)) {
        old_leader(state, set_first(lapsed), set_first(leaders), out, &says, &means);
    } else if (!set_is_empty(leaders)) {
        one_leader(state, set_first(leaders), now_us, out, &says, &means);
    } else {
        nobody(state, now_us, out, &says, &means);
    }
}
