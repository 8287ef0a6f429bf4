#include "why.h"

static const struct state_node *node_of(const struct about *a) {
    return &a->state->node[a->node];
}

/* `waiver`: the rule that, broken, lets nobody ask; RULE_COUNT: none. */
static bool settle(const struct about *a, enum held held, enum rule waiver, bool fact) {
    const bool asked = waiver == RULE_COUNT || !why_broken(a->state, waiver);
    return held != BY_FACTS && asked ? held == HELD : fact;
}

static void excuse(const struct about *a, enum held held, enum rule waiver, bool yes,
                   struct why *out) {
    if (held == HELD && !yes) why_breach(a->state, waiver, "it counts all the same", out);
}

/* ---- rules 1 and 2 ------------------------------------------------------------------ */

void guard_follower(const struct about *a, enum held held, struct why *out) {
    const enum role role = node_of(a)->role;
    const bool yes = settle(a, held, RULE_COUNT, role == ROLE_FOLLOWER);
    why_guard(out, yes, "a follower: %s %s", node_name(a->node),
              yes                    ? "neither leads nor asks for votes"
              : role == ROLE_ELECTED ? "asks for votes already"
                                     : "is leader");
}

/* A node that is free because a broken rule made it promise nothing; false: it is not that. */
static bool is_unpromised(const struct about *a, const char *whom, struct why *out) {
    const struct state_node *n = node_of(a);
    const bool revived = n->beat_us == TIME_PAST; /* it has not signed since */
    const enum rule rule = revived               ? RULE_ABSTAIN
                           : n->voted == a->node ? RULE_SELF_PROMISE
                                                 : RULE_PROMISE;
    if (!why_broken(a->state, rule)) return false;
    why_guard(out, true,
              revived ? "free to vote: %s does not wait, whatever it promised %s (--break %s)"
                      : "free to vote: %s voted for %s without a promise (--break %s)",
              node_name(a->node), whom, rule_table[rule].name);
    return true;
}

void guard_free(const struct about *a, enum held held, struct why *out) {
    const struct state_node *n = node_of(a);
    const char *name = node_name(a->node),
               *whom = n->voted == a->node ? "itself" : node_name(n->voted);
    const bool passes = a->token.kind == MESSAGE_ELECTION && a->token.origin != a->node;
    const enum rule waiver = passes ? RULE_FREE_TO_PASS : RULE_COUNT;
    const int64_t left_us = time_minus(n->promise_us, a->t_us);
    const bool yes = settle(a, held, waiver, left_us <= 0);
    if (n->promise_us == TIME_PAST || n->voted == NODE_NONE) {
        why_guard(out, yes, "free to vote: %s has promised nobody its vote", name);
    } else if (!yes) {
        why_guard(out, false, "free to vote: %s has promised its vote to %s for another %s", name,
                  whom, why_time(left_us));
    } else if (n->gave_up) {
        why_guard(out, true,
                  "free to vote: %s gave up leading, and its promise to itself with it, %s", name,
                  why_ago(-left_us));
    } else if (n->released_us != TIME_PAST) {
        why_guard(out, true, "free to vote: %s resigned, and %s's promise ended with that, %s",
                  whom, name, why_ago(time_minus(a->t_us, n->released_us)));
    } else if (!is_unpromised(a, whom, out)) {
        why_guard(out, true, "free to vote: %s's promise to %s ended %s", name, whom,
                  why_ago(-left_us));
    }
    excuse(a, held, waiver, yes, out);
}

void guard_quorum(const struct about *a, enum held held, struct why *out) {
    const struct node_set counted = state_voters(a->state);
    const struct node_set counts = set_and(a->token.signatures, counted);
    const enum rule waiver =
        a->token.kind == MESSAGE_ELECTION ? RULE_ELECTION_QUORUM : RULE_HOME_QUORUM;
    const bool yes = settle(a, held, waiver, state_is_quorum(a->state, a->token.signatures));
    const char *what =
        a->token.kind == MESSAGE_ELECTION ? "passed on by a quorum" : "the votes of a quorum";
    if (a->state->elect.policy == QUORUM_NONE) {
        why_guard(out, true, "%s: with quorum none nobody counts", what);
    } else if (a->token.known) {
        why_guard(out, yes, "%s: %u of %u (%s), %u needed", what, set_count(counts),
                  set_count(counted), why_names(counts), state_quorum_size(a->state));
        excuse(a, held, waiver, yes, out);
    } else if (held == FAILED) { /* what is not known is not said */
        why_guard(out, false, "%s: fewer than %u of %u", what, state_quorum_size(a->state),
                  set_count(counted));
    }
}

void guard_candidate(const struct about *a, enum held held, struct why *out) {
    const bool yes = settle(a, held, RULE_COUNT, !set_is_empty(node_of(a)->answers));
    why_guard(out, yes,
              yes ? "a candidate: %s still waits for its candidacy to come back"
                  : "a candidate: %s has let a better one pass, or voted, since it stood",
              node_name(a->node));
}

void guard_better(const struct about *a, enum held held, struct why *out) {
    const bool earlier = a->token.origin < a->node;
    const bool yes = settle(a, held, RULE_EXTINCTION, earlier);
    why_guard(out, yes, "a better candidate: %s comes %s %s (the earlier letter wins)",
              node_name(a->token.origin), earlier ? "before" : "after", node_name(a->node));
    excuse(a, held, RULE_EXTINCTION, yes, out);
}

/* Since when it lets others try. */
void guard_waited(const struct about *a, enum held held, struct why *out) {
    const struct state_node *n = node_of(a);
    if (n->gave_up) {
        why_guard(
            out, held != FAILED,
            "what it had promised itself as a leader would be over: until then it let others try");
    } else if (n->tried_us == TIME_PAST) {
        why_guard(out, held != FAILED,
                  "E has passed since it or a better node stood: neither has since it started or "
                  "followed");
    } else {
        why_guard(out, held != FAILED,
                  "E has passed since it or a better node stood: that was %s ago, E = %s",
                  why_time(time_minus(a->t_us, n->tried_us)),
                  why_time(a->state->elect.timers.stand_us));
    }
}

void guard_turn(const struct about *a, enum held held, struct why *out) {
    const struct timers *t = &a->state->elect.timers;
    const bool directly = state_stands_directly(a->state, a->node);
    if (a->node == 0) return;
    why_guard(out, held != FAILED, "its turn: as node number %u it has waited %s longer", a->node,
              why_time(a->node * (directly ? t->hop_timeout_us : t->stagger_us)));
}

void guard_ring(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held == HELD,
              "elected round the ring: somebody has stood since %s last voted, and nobody leads",
              node_name(a->node));
}

/* ---- rule 3 ---------------------------------------------------------------------------- */

void guard_voted(const struct about *a, enum held held, struct why *out) {
    const struct state_node *n = node_of(a);
    const char *origin = node_name(a->token.origin), *name = node_name(a->node);
    const bool yes = settle(a, held, RULE_COUNT, n->voted == a->token.origin);
    if (yes) {
        why_guard(out, true, "voted for %s: that is %s's vote of term %u", origin, name, n->term);
    } else if (n->voted == NODE_NONE) {
        why_guard(out, false, "voted for %s: %s has never voted", origin, name);
    } else {
        why_guard(out, false, "voted for %s: %s's vote of term %u is for %s", origin, name, n->term,
                  n->voted == a->node ? "itself" : node_name(n->voted));
    }
}

void guard_not_lower(const struct about *a, enum held held, struct why *out) {
    const uint32_t term = node_of(a)->term;
    why_guard(out, settle(a, held, RULE_COUNT, a->token.term >= term),
              "a term not lower: %u, %s's is %u", a->token.term, node_name(a->node), term);
}

void guard_higher(const struct about *a, enum held held, struct why *out) {
    const uint32_t term = node_of(a)->term;
    why_guard(out, settle(a, held, RULE_COUNT, a->token.term > term),
              "a higher term: %u, %s's is %u", a->token.term, node_name(a->node), term);
}

/* ---- rule 4 ---------------------------------------------------------------------------- */

void guard_leading(const struct about *a, enum held held, struct why *out) {
    const enum role role = node_of(a)->role;
    const bool yes = settle(a, held, RULE_COUNT, role != ROLE_FOLLOWER);
    why_guard(out, yes, "leading, or asking for votes: %s %s", node_name(a->node),
              !yes                  ? "is a follower, it gave up before"
              : role == ROLE_LEADER ? "leads"
                                    : "asks for votes");
}

void guard_in_term(const struct about *a, enum held held, struct why *out) {
    const uint32_t term = node_of(a)->term;
    const bool yes = settle(a, held, RULE_HOME_TERM, a->token.term == term);
    why_guard(out, yes, "in its term: that is %u, %s's is %u", a->token.term, node_name(a->node),
              term);
    excuse(a, held, RULE_HOME_TERM, yes, out);
}

void guard_unspent(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held == HELD, "a new term: another node was granted %u or a later one",
              a->token.term);
}

void guard_in_time(const struct about *a, enum held held, struct why *out) {
    const int64_t lease_us = a->state->elect.timers.lease_us;
    const int64_t age_us = time_minus(a->t_us, a->token.sent_us);
    if (!a->token.known || a->token.sent_us == TIME_PAST) return;
    const bool yes = settle(a, held, RULE_LEASE_FROM_SEND, age_us < lease_us);
    why_guard(out, yes, "less than L since it was sent: that was %s, L = %s", why_ago(age_us),
              why_time(lease_us));
    excuse(a, held, RULE_LEASE_FROM_SEND, yes, out);
}

void guard_newest(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held == HELD,
              "the newest heartbeat: one sent no earlier has renewed the lease, to %s",
              why_clock(node_of(a)->lease_us));
}

void guard_needed(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held != FAILED,
              "a higher term is needed: a node free to vote asked for term %u, this is %u",
              a->token.need, node_of(a)->term);
}

void guard_spent(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held != FAILED,
              "a higher term is needed: another node was granted %u or a later one",
              node_of(a)->term);
}

/* ---- rules 5 and 6 --------------------------------------------------------------------- */

void guard_due(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held != FAILED, "its heartbeat is due: %s leads or asks for votes, H = %s",
              node_name(a->node), why_time(a->state->elect.timers.heartbeat_us));
}

void guard_home(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held == HELD, "a quorum voted round the ring: not for the last heartbeat of %s",
              node_name(a->node));
}

void guard_over(const struct about *a, enum held held, struct why *out) {
    const int64_t lease_us = node_of(a)->lease_us;
    if (lease_us == TIME_PAST) {
        why_guard(out, held != FAILED, "its lease is over: as events tell, it had none");
    } else {
        why_guard(out, held != FAILED, "its lease is over: it ran out %s",
                  why_ago(time_minus(a->t_us, lease_us)));
    }
}

void guard_renewed(const struct about *a, enum held held, struct why *out) {
    const struct state_node *n = node_of(a);
    if (n->lease_us == TIME_PAST) return;
    why_guard(
        out, held == HELD,
        "renewed in time: the last heartbeat that came back did so %s ago, and no other after it",
        why_time(time_minus(a->t_us, n->leased_us)));
}

void guard_timeout(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held != FAILED,
              "L has passed since it first asked for votes: that was %s ago, L = %s",
              why_time(time_minus(a->t_us, node_of(a)->changed_us)),
              why_time(a->state->elect.timers.lease_us));
}

/* ---- rule 9 ------------------------------------------------------------------------------ */

void guard_reign(const struct about *a, enum held held, struct why *out) {
    const uint32_t term = node_of(a)->term;
    const bool yes = settle(a, held, RULE_RELEASE_TERM, term <= a->token.term);
    why_guard(out, yes, "a promise for term %u or an earlier one: %s's is for term %u",
              a->token.term, node_name(a->node), term);
    excuse(a, held, RULE_RELEASE_TERM, yes, out);
}

void guard_stands_last(const struct about *a, enum held held, struct why *out) {
    why_guard(out, held != FAILED,
              "it has resigned: %s has neither stood nor followed anybody since",
              node_name(a->node));
}
