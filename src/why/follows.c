/* What follows from a decision, and the token it was about. */
#include "why.h"

/* ---- the token ------------------------------------------------------------------------------- */

/* Answers that came directly count together. */
static struct node_set signatures_of(const struct state *before, const struct event *sent) {
    for (int i = 0; i < before->flight_count; i++) {
        const struct state_flight *flight = &before->flight[i];
        if (flight->id == sent->id) return set_or(sent->signatures, state_answers(before, flight));
    }
    return sent->signatures;
}

static struct why_token as_sent(const struct state *before, const struct event *sent) {
    return (struct why_token){ .kind = sent->message,
                               .origin = sent->origin,
                               .term = sent->term,
                               .need = sent->need,
                               .sent_us =
                                   sent->message == MESSAGE_LEADER ? sent->sent_us : TIME_PAST,
                               .signatures = signatures_of(before, sent),
                               .known = true };
}

/* A node that is alone on the ring has its token back at once. */
static struct why_token home_at_once(const struct why_case *about, enum message_kind kind) {
    const struct event *event = about->event;
    const bool alone = about->cause == NULL || about->cause->kind == EVENT_STAND;
    return (struct why_token){ .kind = kind,
                               .origin = event->node,
                               .term = kind == MESSAGE_LEADER ? event->term : 0,
                               .sent_us = alone ? event->t_us : TIME_PAST,
                               .signatures = alone ? set_of(event->node) : SET_EMPTY,
                               .known = alone };
}

/* Of what kind the token was that a node's event is about. */
static enum message_kind kind_of(const struct event *event) {
    if (event->kind == EVENT_STAND) return MESSAGE_ELECTION;
    if (event->kind == EVENT_RELEASE) return MESSAGE_RELEASE;
    return event->kind == EVENT_ROLE && event->why == WHY_TOKEN_HOME ? MESSAGE_ELECTION
                                                                     : MESSAGE_LEADER;
}

struct why_token why_token(const struct state *before, const struct why_case *about) {
    const struct event *event = about->event, *sent = about->sent;
    struct why_token token;
    switch ((int)event->kind) {
    case EVENT_SEND: return as_sent(before, event);
    case EVENT_DELIVER:
    case EVENT_DROP:
        if (sent != NULL) return as_sent(before, sent);
        if (event->origin == event->node) {
            token = home_at_once(about, event->message);
            token.term = event->term;
            return token;
        }
        return (struct why_token){ .kind = event->message,
                                   .origin = event->origin,
                                   .term = event->term,
                                   .sent_us = TIME_PAST };
    default: break;
    }
    const enum message_kind kind = kind_of(event);
    const bool names_leader =
        event->kind == EVENT_SIGN || event->kind == EVENT_FOLLOW || event->kind == EVENT_RELEASE;
    const bool is_anothers = names_leader || event->why == WHY_SIGNED_ANOTHER;
    if (sent != NULL && sent->message == kind && is_anothers == (sent->origin != event->node)) {
        token = as_sent(before, sent);
    } else {
        token = home_at_once(about, kind);
        if (names_leader) token.origin = event->leader;
        else if (is_anothers)
            token.origin = about->answer != NULL ? about->answer->leader : NODE_NONE;
    }
    if (event->kind == EVENT_LEASE) {
        token.signatures = event->signatures;
        if (!token.known) token.sent_us = TIME_PAST;
        token.known = true;
    } else if (event->kind == EVENT_ROLE && event->why == WHY_NEVER_LED) {
        token.signatures = state_signers(before, event->node);
        token.known = true;
    } else if (event->kind == EVENT_ROLE && event->why == WHY_TERM_NEEDED) {
        token.need = event->term;
    }
    return token;
}

/* ---- what follows ---------------------------------------------------------------------------- */

static void on_stand(const struct about *a, struct why *out) {
    const uint32_t term = a->state->node[a->node].term + 1;
    if (a->state->node[a->node].tried_us != TIME_PAST && a->state->elect.policy != QUORUM_NONE) {
        why_breach(a->state, RULE_DIRECTLY, "it does not ask the others directly", out);
    }
    if (state_stands_directly(a->state, a->node)) {
        why_so(out, "nobody was elected round the ring since: this time it asks the others "
                    "directly (rule 8)");
    }
    if (why_broken(a->state, RULE_ELECTION_QUORUM)) {
        why_so(out,
               "once its candidacy is back it asks for votes in term %u, whoever passed it on "
               "(--break election-quorum)",
               term);
    } else {
        why_so(out,
               "once a quorum (%u of %u) has passed its candidacy on it asks for votes, in term %u",
               state_quorum_size(a->state), set_count(state_voters(a->state)), term);
    }
}

static void on_sign(const struct about *a, const struct event *event, struct why *out) {
    const char *left = why_time(time_minus(event->until_us, event->t_us));
    const bool own = event->leader == event->node;
    if (event->why == WHY_ANY_TERM) {
        why_breach(a->state, RULE_TERM_ORDER, "it votes whatever the term", out);
    } else if (event->why == WHY_SECOND_VOTE) {
        why_breach(a->state, RULE_VOTE_ONCE, "it votes a second time in that term", out);
    }
    if (event->until_us <= event->t_us) {
        why_breach(a->state, own ? RULE_SELF_PROMISE : RULE_PROMISE, "it promises nothing", out);
        if (!own) {
            why_so(out, "vote and term %u are stored, but it is free to vote for another at once",
                   event->term);
        }
    } else if (own) {
        why_so(out, "it promises itself its vote: it votes for nobody else for %s", left);
    } else {
        why_so(out, "vote and term %u are stored, and it votes for nobody else for %s", event->term,
               left);
    }
    why_breach(a->state, RULE_LEASE_WITHIN_PROMISE, "it promises for less than the lease", out);
    if (!own) return;
    why_if(out, "without that promise it could vote in a higher term while it still leads (--break "
                "self-promise)");
}

static void on_gave_up(const struct about *a, const struct event *event, struct why *out) {
    const struct state_node *n = &a->state->node[a->node];
    if (event->why == WHY_LEASE_ENDED && !state_reaches_quorum(a->state, a->node)) {
        why_so(out, "it could not be renewed: %s can talk to %u of %u, %u needed",
               node_name(a->node), state_votes(a->state, state_component(a->state, a->node)),
               set_count(state_voters(a->state)), state_quorum_size(a->state));
    }
    if (n->promise_us <= a->t_us) return;
    why_breach(a->state, RULE_RELEASE, "its promise to itself goes on", out);
    if (why_broken(a->state, RULE_RELEASE)) return;
    why_so(out,
           "it may vote for another at once, but stands no sooner than its promise to itself would "
           "have ended, in %s",
           why_time(time_minus(n->promise_us, a->t_us)));
}

static void on_role(const struct about *a, const struct event *event, struct why *out) {
    switch ((int)event->why) {
    case WHY_TOKEN_HOME:
        why_so(out,
               "it votes for itself in term %u, stored before it asks anybody; it leads only once "
               "a quorum has voted",
               event->term);
        return;
    case WHY_QUORUM_SIGNED:
        why_so(out, "it leads from now on, with fencing token %u", event->term);
        return;
    case WHY_TERM_NEEDED:
    case WHY_TERM_SPENT:
        why_breach(a->state, RULE_TERM_AT_ONCE, "it waits for the next heartbeat", out);
        if (why_broken(a->state, RULE_TERM_AT_ONCE)) return;
        why_so(out, "it asks for votes in term %u at once%s", event->term,
               event->why == WHY_TERM_NEEDED ? ", and all can vote" : "");
        return;
    case WHY_LEASE_ENDED:
    case WHY_RESIGNED:
    case WHY_NEVER_LED: on_gave_up(a, event, out); return;
    case WHY_BETTER_LEADER:
        why_so(out, "quorum none: nobody counts votes, so two may lead at once");
        return;
    default: why_so(out, "who votes for another leads no more"); return;
    }
}

static void on_lease(const struct about *a, const struct event *event, struct why *out) {
    const bool from_send = !why_broken(a->state, RULE_LEASE_FROM_SEND);
    why_breach(a->state, RULE_LEASE_FROM_SEND, "the lease counts from now, not from its sending",
               out);
    why_breach(a->state, RULE_GRANTED_TERM,
               "nobody asks whether its term was granted to another node", out);
    why_so(out, "it leads until %s, for another %s: L counts from the %s",
           why_clock(event->until_us), why_time(time_minus(event->until_us, event->t_us)),
           from_send ? "sending" : "arrival");
    if (!from_send) return;
    why_if(out, "counted from its arrival, the lease would outlast the promises it rests on "
                "(--break lease-from-send)");
}

/* Whom the token passed over on its way, if anybody. */
static void say_passed_over(const struct about *a, const struct event *event, struct why *out) {
    const uint8_t *next = a->state->elect.next;
    uint8_t node = next[event->from];
    for (int i = 0; i < a->state->elect.nodes && node != event->to && node != event->from; i++) {
        why_so(out, "%s comes before it on the ring, but %s", node_name(node),
               set_has(a->state->members, node) || a->state->elect.policy != QUORUM_ACTIVE
                   ? "did not answer (rule 7)"
                   : "is off the active list");
        if (next[node] >= a->state->elect.nodes) return;
        node = next[node];
    }
}

static void on_own_token(const struct about *a, const struct event *event, struct why *out) {
    if (event->message == MESSAGE_RELEASE) {
        why_so(out, "whoever promised it something for term %u, or before, is free by this token",
               event->term);
    } else if (event->direct) {
        why_so(out, "it asks the others directly, all at once: whoever can answer does");
    } else if (event->message == MESSAGE_ELECTION) {
        on_stand(a, out);
    } else {
        why_so(out, "back by %s with %u of %u votes it is worth a lease until then",
               why_clock(time_plus(event->sent_us, a->state->elect.timers.lease_us)),
               state_quorum_size(a->state), set_count(state_voters(a->state)));
    }
}

static void on_unsigned(const struct about *a, const struct event *event, const char *on,
                        struct why *out) {
    const uint32_t term = a->state->node[a->node].term;
    const bool asks = event->need > term;
    why_so(out, "it does not vote for it, but %s all the same", on);
    if (event->why == WHY_BOUND) {
        if (asks) why_breach(a->state, RULE_NEED_WHEN_FREE, "it asks for a higher term", out);
        return;
    }
    why_breach(a->state, RULE_NEED, "it asks for no higher term", out);
    if (asks) {
        why_so(out, "being free to vote it asks for term %u, in which it could", event->need);
    }
}

static void on_send(const struct about *a, const struct event *event, struct why *out) {
    const char *on = event->direct ? "sends it straight back" : "passes it on";
    if (event->origin == event->from) {
        on_own_token(a, event, out);
    } else if (event->message == MESSAGE_ELECTION) {
        why_so(out, "it has no objection, and %s", on);
        if (event->origin < event->from) {
            why_breach(a->state, RULE_GIVE_WAY, "it stands all the same", out);
        }
    } else if (event->message == MESSAGE_RELEASE) {
        why_so(out, "it %s, so that all hear it", on);
    } else if (set_has(event->signatures, event->from)) {
        why_so(out, "it has voted for it, and %s", on);
    } else {
        on_unsigned(a, event, on, out);
    }
    if (!event->direct) say_passed_over(a, event, out);
}

/* Of a token that arrived, and nothing tells what became of it. */
static void on_silence(const struct about *a, const struct why_case *about, struct why *out) {
    const bool direct = about->event->direct;
    if (a->token.origin == a->node) {
        why_so(out, "it ends here%s", direct ? "; other answers may still come" : "");
    } else {
        why_so(out, direct ? "it does not answer" : "it goes no further");
        if (a->t_us < a->state->node[a->node].promise_us) return;
        why_breach(a->state, RULE_NEED, "it asks for no higher term", out);
    }
}

void why_follows(const struct about *a, const struct why_case *about, struct why *out) {
    const struct event *event = about->event;
    if (event->kind == EVENT_DELIVER && about->answer != NULL) {
        event = about->answer;
        if (event->kind == EVENT_SIGN) why_so(out, "it votes for it");
    }
    switch ((int)event->kind) {
    case EVENT_STAND: on_stand(a, out); return;
    case EVENT_SIGN: on_sign(a, event, out); return;
    case EVENT_FOLLOW:
        why_so(out, "by its vote it acknowledges %s as leader of term %u", node_name(event->leader),
               event->term);
        return;
    case EVENT_ROLE: on_role(a, event, out); return;
    case EVENT_RELEASE: why_so(out, "it may sign for another at once, and stand"); return;
    case EVENT_LEASE: on_lease(a, event, out); return;
    case EVENT_SEND: on_send(a, event, out); return;
    case EVENT_DROP: why_so(out, "it ends here: %s", drop_table[event->reason].words); return;
    default: on_silence(a, about, out); return;
    }
}
