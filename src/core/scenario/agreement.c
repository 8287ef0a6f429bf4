/* Judges `agreement`.  It asks for more than state_agreed(), which tells whom the nodes name: right
 * after a fault they all still name the old leader, and that must not meet an expectation.
 *
 * A silent node never tells whom it follows.  It is taken to agree only if it calls itself a
 * follower and has had the time to find the leader.
 */
#include "core/scenario/agreement.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* Returns the nodes whose word counts. */
static struct node_set asked_of(const struct state *state, struct node_set among) {
    return set_and(state_concerned(state, among), state_awake(state));
}

struct node_set agreement_in_earshot(const struct state *state, uint8_t leader) {
    const struct node_set awake = state_awake(state);
    struct node_set reached = set_and(awake, set_of(leader)), before = SET_EMPTY;
    while (!set_equal(reached, before)) {
        before = reached;
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            if (set_has(before, node))
                reached = set_or(reached, set_minus(awake, state->cuts.blocked[node]));
        }
    }

    return reached;
}

bool agreement_means_follower(const char *role) {
    static const char *const words[] = { "",      "follower", "replica",  "standby",
                                         "slave", "backup",   "secondary" };
    for (size_t i = 0; i < COUNT_OF(words); i++) {
        if (text_equal(role, words[i]))
            return true;
    }
    return false;
}

/* Returns the asked nodes whose role says that they do not follow, or does not say that they do. */
static struct node_set out_of_role(const struct state *state, struct node_set asked,
                                   int64_t now_us) {
    const struct node_set silent = state_silent(state, now_us);
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const char *role = state->node[node].role_name;
        if (role_is_unanswered(role) || (set_has(silent, node) && !agreement_means_follower(role)))
            found = set_with(found, node);
    }

    return set_and(found, asked);
}

int64_t agreement_rejoined_us(const struct state *state, uint8_t node) {
    /* A polled node often calls itself a follower as soon as its process runs, so it gets the time
     * of a failover. */
    const int64_t needs_us =
        state->subject->is_polled ? state->elect.timers.vote_timeout_us : state_news_us(state);
    return time_plus(state->node[node].revived_us, needs_us);
}

/* Returns the asked nodes that are silent, and were revived too recently to be taken to agree. */
static struct node_set rejoining(const struct state *state, struct node_set asked, int64_t now_us) {
    struct node_set found = set_and(asked, state_silent(state, now_us));
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (agreement_rejoined_us(state, node) <= now_us)
            found = set_without(found, node);
    }

    return found;
}

bool agreement_holds(const struct state *state, struct node_set among, int64_t now_us,
                     int64_t *again_us) {
    const struct node_set asked = asked_of(state, among), late = rejoining(state, asked, now_us);
    const uint8_t leader = state_leader(state, now_us), named = state_agreed(state, among, now_us);

    *again_us = TIME_NEVER;
    if (!set_is_empty(late))
        *again_us = agreement_rejoined_us(state, set_first(late));
    else if (leader != NODE_NONE && !set_is_empty(state_silent(state, now_us)) &&
             now_us < state_announced_us(state, leader))
        *again_us = state_announced_us(state, leader);

    return named != NODE_NONE && set_is_empty(late) &&
           set_is_empty(set_minus(asked, agreement_in_earshot(state, named))) &&
           set_is_empty(out_of_role(state, asked, now_us));
}

void agreement_add_caveat(const struct state *state, struct node_set among, int64_t now_us,
                          struct text *out) {
    const struct node_set asked = asked_of(state, among);
    const struct node_set silent = set_and(asked, state_silent(state, now_us));
    if (set_is_empty(silent))
        return;

    /* Name them, unless all but the leaders are silent. */
    if (set_equal(silent, set_minus(asked, state_leaders(state, now_us))))
        text_add(out, " (no node reports whom it follows)");
    else
        text_addf(out, " (not asked, as they do not tell whom they follow: %s)",
                  short_set(silent).data);
}

/* Returns the asked nodes that tell whom they follow, and do not follow this leader. */
static struct node_set dissenting(const struct state *state, struct node_set asked, uint8_t leader,
                                  int64_t now_us) {
    struct node_set found = set_minus(asked, state_silent(state, now_us));
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state_leads_with(state, state_acknowledged(state, node, now_us), leader))
            found = set_without(found, node);
    }

    return found;
}

void agreement_add_reasons(const struct state *state, struct node_set among, int64_t now_us,
                           struct text *out) {
    const struct node_set asked = asked_of(state, among);
    const uint8_t leader = state_leader(state, now_us);
    if (set_is_empty(asked))
        text_add(out, "; nobody who is asked runs");
    if (leader == NODE_NONE || state->node[leader].paused)
        return;

    const struct node_set against = dissenting(state, asked, leader, now_us);
    const struct node_set apart =
        set_minus(set_minus(asked, against), agreement_in_earshot(state, leader));
    const struct node_set odd = out_of_role(state, asked, now_us);
    const struct node_set late = set_minus(rejoining(state, asked, now_us), odd);
    if (!set_is_empty(against))
        text_addf(out, "; not acknowledged by %s", short_set(against).data);
    if (!set_is_empty(apart))
        text_addf(out, "; it cannot reach %s", short_set(apart).data);

    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(odd, node))
            text_addf(out, "; %s is %s", node_name(node), state->node[node].role_name);
    }

    if (!set_is_empty(late)) {
        const uint8_t node = set_first(late);
        text_addf(
            out, "; %s names no leader, and is taken to agree only %s after its revival",
            node_name(node),
            short_time(agreement_rejoined_us(state, node) - state->node[node].revived_us).data);
    }
}

struct node_set agreement_strays(const struct state *state, struct node_set among,
                                 struct node_set named, int64_t now_us) {
    const struct node_set unasked =
        set_minus(set_and(named, state_awake(state)), asked_of(state, among));
    const uint8_t leader = state_agreed(state, among, now_us);
    if (leader == NODE_NONE)
        return SET_EMPTY;

    return set_or(dissenting(state, unasked, leader, now_us),
                  set_minus(unasked, agreement_in_earshot(state, leader)));
}

void agreement_add_strays(const struct state *state, struct node_set among, struct node_set named,
                          int64_t now_us, struct text *out) {
    const struct node_set strays = agreement_strays(state, among, named, now_us);
    if (!set_is_empty(strays))
        text_addf(out, "; not followed by %s", short_set(strays).data);
}
