/* How the ring is doing, in one sentence for the status line.
 *
 * The glyphs are messages as the dashboard draws them: ◇ a pre-vote, ◉ a request for votes, ♥ a
 * heartbeat and ○ a release.
 */
#include "core/describe/situation.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/describe/subject_describe.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_lines.h"
#include "core/describe/compact.h"
#include "core/trace/cuts.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* Chooses between "is" and "are", and the like. */
static const char *verb(struct node_set subject, const char *one, const char *many) {
    return set_count(subject) > 1 ? many : one;
}

/* " term 3", or nothing for a program that reports none. */
static struct phrase of_term(uint32_t term) {
    return term == TERM_NONE ? NO_PHRASE : why_phrase(" term %s", words_term(term).data);
}

/* Lists the nodes with the terms of their leases: "A (term 1) and B (term 2)". */
static struct phrase with_lease_terms(const struct state *state, struct node_set set) {
    struct text list = text_local(WHY_TEXT_BYTES);
    for (uint8_t node = 0, index = 0; node < state->elect.nodes; node++) {
        if (!set_has(set, node))
            continue;
        text_add_separator(&list, index++, set_count(set), " and ");
        text_addf(&list, "%s (term %u)", node_name(node), state->node[node].lease_term);
    }

    return why_phrase("%s", list.data);
}

/* Running nodes that do not acknowledge the leader; none if no program says whom it follows. */
static struct node_set unaware(const struct state *state, uint8_t leader, int64_t now_us) {
    struct node_set set =
        set_and(state_awake(state), state_concerned(state, set_all(state->elect.nodes)));
    bool reported = !state->subject->reports_roles;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state_acknowledged(state, node, now_us) == leader)
            set = set_without(set, node);
        reported |= state->node[node].follows != NODE_NONE;
    }

    return reported ? set : SET_EMPTY;
}

/* The first two of these nodes that are in the same term; empty if their terms all differ. */
static struct node_set pair_in_one_term(const struct state *state, struct node_set set) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        for (uint8_t j = i + 1; j < state->elect.nodes; j++) {
            if (set_has(set, i) && set_has(set, j) && state->node[i].term == state->node[j].term)
                return set_with(set_of(i), j);
        }
    }

    return SET_EMPTY;
}

/* The nodes that have this status, without those that are known to have no quorum in reach. */
static struct node_set with_status(const struct state *state, enum node_status status,
                                   int64_t now_us) {
    struct node_set set = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        /* A node whose component is no quorum will never lead. */
        if (state->subject->has_known_quorum && !state_reaches_quorum(state, node))
            continue;
        if (state_status(state, node, now_us) == status)
            set = set_with(set, node);
    }

    return set;
}

struct node_set situation_leaders(const struct state *state, int64_t now_us) {
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set awake = set_and(leaders, state_awake(state));
    return set_is_empty(awake) || !state->subject->reports_roles ? leaders : awake;
}

bool situation_old_leaders_linger(const struct state *state, struct node_set leaders) {
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const struct state_node *node_state = &state->node[node];
        if (set_has(leaders, node) &&
            (node_state->term == TERM_NONE || node_state->lease_us != TIME_NEVER))
            return false;
    }

    return set_is_empty(pair_in_one_term(state, leaders));
}

bool situation_has_started(const struct state *state) {
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state->node[node].started)
            return true;
    }

    return false;
}

struct node_set situation_joining(const struct state *state) {
    if (!state->subject->has_known_quorum)
        return SET_EMPTY; /* a learner waits for nothing */
    return set_minus(state_live(state), state_voters(state));
}

/* ---- the status line: these return its sentence, and set tone and remedy ---- */

/* What would bring a quorum together again: healing links if enough nodes are awake, else resuming
 * the paused if that is enough, else reviving the dead. */
static enum remedy remedy_for_quorum(const struct state *state) {
    const uint8_t needed = state->subject->has_known_quorum
                               ? state_quorum_size(state)
                               : (uint8_t)(set_count(state_voters(state)) / 2 + 1);
    if (state_votes(state, state_awake(state)) >= needed)
        return REMEDY_HEAL;
    return state_votes(state, state_live(state)) >= needed ? REMEDY_RESUME : REMEDY_REVIVE;
}

/* Does a vote bind for longer than the lease that it grants?  Only the run's settings, or a clock
 * beyond its bound, can make that false. */
static bool votes_outlast_leases(const struct state *state) {
    const struct elect_config *elect = &state->elect;
    for (uint8_t node = 0; node < elect->nodes; node++) {
        if (!state_drift_is_allowed(state, node))
            return false;
    }

    /* Votes must count, no rule may be switched off, and the timers must satisfy all their
     * inequalities. */
    return elect->policy != QUORUM_NONE && elect->broken.bits == 0 &&
           timers_broken(&elect->timers) == INEQUALITY_COUNT;
}

/* The status line when several nodes of the built-in election hold leases.  If the resource has
 * already refused a write of one (fencing), it says so and offers no remedy. */
static struct phrase split_brain(const struct state *state, struct node_set leaders,
                                 struct synopsis *out) {
    const struct phrase who = with_lease_terms(state, leaders);
    out->tone = SITUATION_BAD;
    out->remedy = REMEDY_ASK_WHY;
    if (state->elect.policy == QUORUM_NONE &&
        state_are_apart(state, leaders, set_all(state->elect.nodes)))
        return why_phrase("each side has its own leader, because none needs a majority");

    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!set_has(leaders, node) || state->node[node].refused == 0)
            continue;
        if (!set_is_empty(pair_in_one_term(state, leaders)))
            break; /* the fence cannot help */
        out->remedy = REMEDY_NONE;
        return why_phrase("%s lead; the resource has refused a write of %s", who.data,
                          node_name(node));
    }

    return why_phrase("%s hold valid leases at once", who.data);
}

/* Of several leaders, the one with the highest term, and of equals the first by name. TERM_NONE
 * is the largest number, so a leader that reports no term counts as the newest. */
static uint8_t newest_leader(const struct state *state, struct node_set leaders) {
    uint8_t newest = set_first(leaders);
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(leaders, node) && state->node[node].term > state->node[newest].term)
            newest = node;
    }
    return newest;
}

static const char *both_or_all(struct node_set leaders) {
    return set_count(leaders) > 2 ? "all" : "both";
}

struct phrase situation_of_rivals(const struct state *state, struct node_set leaders,
                                  const char *deed) {
    const uint8_t newest = newest_leader(state, leaders);
    const bool apart =
        !set_has(state_component(state, newest), set_first(set_without(leaders, newest)));
    return why_phrase("%s %s %s%s", words_names(leaders).data, both_or_all(leaders), deed,
                      apart ? ", and cannot reach each other" : "");
}

/* The status line when several nodes lead that are polled.  Their roles do not show whether the
 * old leader does harm. */
static struct phrase polled_rivals(const struct state *state, struct node_set leaders,
                                   struct synopsis *out) {
    const uint8_t newest = newest_leader(state, leaders);
    const struct node_set old = set_without(leaders, newest);
    const bool lingers = situation_old_leaders_linger(state, leaders);
    out->tone = lingers ? SITUATION_WARN : SITUATION_BAD;
    out->remedy = state_needs_heal(state) ? REMEDY_HEAL : REMEDY_ASK_WHY;

    /* The terms differ here, so `newest` is the one that the others have yet to hear of. */
    if (lingers)
        return why_phrase("%s %s not heard yet that %s leads%s", words_names(old).data,
                          verb(old, "has", "have"), node_name(newest),
                          of_term(state->node[newest].term).data);

    return situation_of_rivals(state, leaders, "claim to lead");
}

/* What a majority is one of. */
static const char *counted_word(const struct state *state) {
    return set_count(state_voters(state)) < state->elect.nodes ? "voters" : "nodes";
}

/* The status line when several programs lead.  It is only a warning if the old leaders are
 * merely out of date and at most one leader is `able`, that is, can commit. */
static struct phrase rival_programs(const struct state *state, struct node_set leaders,
                                    struct synopsis *out) {
    const uint8_t newest = newest_leader(state, leaders);
    const struct state_node *node_state = &state->node[newest];
    const struct node_set old = set_without(leaders, newest), able = state->availability.able;
    const bool lingers = situation_old_leaders_linger(state, leaders);
    out->tone = lingers && !leaders_are_several(able) ? SITUATION_WARN : SITUATION_BAD;
    out->remedy = state_needs_heal(state) ? REMEDY_HEAL : REMEDY_ASK_WHY;

    /* Two of several leaders share a term, and that is the harm; the others may be out of date. */
    const struct node_set pair = pair_in_one_term(state, leaders);
    if (set_count(leaders) > 2 && node_state->term != TERM_NONE && !set_is_empty(pair))
        return why_phrase("%s both lead%s", words_names(pair).data,
                          of_term(state->node[set_first(pair)].term).data);

    const char *terms =
        node_state->term == TERM_NONE ? "they have no terms" : "they are in the same term";
    /* Not lingering means that they have leases, or no terms that tell them apart. */
    if (!lingers && !set_is_empty(set_minus(leaders, state_awake(state))))
        return why_phrase("%s %s claim to lead", words_names(leaders).data, both_or_all(leaders));
    if (!lingers)
        return why_phrase("%s can %s commit: %s", words_names(leaders).data, both_or_all(leaders),
                          node_state->lease_us != TIME_NEVER ? "they hold leases at once" : terms);
    if (!set_is_empty(set_and(old, able)))
        return why_phrase("the old leader %s can still commit: %s",
                          words_names(set_and(old, able)).data,
                          state->minority_elects ? "here a leader needs no majority"
                                                 : "a majority still backs the old term");
    if (set_count(old) > 1)
        return why_phrase("%s still claim to lead, but reach too few %s to commit",
                          words_names(old).data, counted_word(state));

    const struct node_set backers = state_backers(state, set_first(old));
    const struct node_set counted = voters_counted_by(&state->voters, set_first(old), backers);
    return why_phrase("%s still claims to lead, but cannot commit with %u of %u %s",
                      words_names(old).data, set_count(set_and(backers, counted)),
                      set_count(counted), counted_word(state));
}

/* The awake nodes that have no path to the leader. */
static struct node_set cut_off_from(const struct state *state, uint8_t leader) {
    return set_minus(state_awake(state), state_component(state, leader));
}

/* The status line when these nodes reach the leader, but do not acknowledge it. */
static struct phrase not_following(const struct state *state, struct node_set nodes, uint8_t leader,
                                   struct synopsis *out) {
    if (cuts_any(&state->cuts))
        out->remedy = REMEDY_HEAL;
    return why_phrase("%s %s not follow %s yet", words_names(nodes).data, verb(nodes, "does", "do"),
                      node_name(leader));
}

/* "all 5 nodes", "both nodes" or "the 3 running nodes" */
static struct phrase all_awake(const struct state *state) {
    const uint8_t awake = set_count(state_awake(state));
    /* With two nodes both are awake: the callers deal with a single awake node first. */
    if (state->elect.nodes == 2)
        return why_phrase("both nodes");
    return why_phrase(awake == state->elect.nodes ? "all %u nodes" : "the %u running nodes", awake);
}

/* The status line when all running nodes follow the leader, but others are down or paused.  Empty
 * if all nodes run. */
static struct phrase absent_nodes(const struct state *state, struct synopsis *out) {
    const struct node_set down = state_down(state);
    const struct node_set absent =
        set_is_empty(down) ? set_minus(state_live(state), state_awake(state)) : down;
    if (set_is_empty(absent))
        return NO_PHRASE;

    out->remedy = set_is_empty(down) ? REMEDY_RESUME : REMEDY_REVIVE;
    return why_phrase("%s %s %s", words_names(absent).data, verb(absent, "is", "are"),
                      set_is_empty(down) ? "paused" : "down");
}

/* What keeps the only leader of the built-in election from its work.  Empty if nothing does. */
static struct phrase lease_trouble(const struct state *state, uint8_t leader, int64_t now_us,
                                   struct synopsis *out) {
    const struct state_node *node_state = &state->node[leader];
    const char *name = node_name(leader);
    if (node_state->paused) {
        out->remedy = REMEDY_RESUME;
        return why_phrase("%s is paused, but its lease is valid for another %s", name,
                          words_duration(time_minus(node_state->lease_us, now_us)).data);
    }

    if (state_reaches_quorum(state, leader))
        return NO_PHRASE;
    /* The leader's component is no quorum, so its lease will run out.  If that is safe, the line
     * says why the others have to wait; else it says what the leader lacks. */
    if (state_quorum_is_coming(state) && set_has(state_connected(state), leader))
        return why_phrase("%s cannot renew its lease until the membership has been updated", name);
    if (votes_outlast_leases(state))
        return why_phrase("%s has no quorum, but the others must wait until its lease has expired",
                          name);

    out->remedy = remedy_for_quorum(state);
    return why_phrase("%s cannot renew its lease: it reaches %s votes, %u needed", name,
                      words_votes(state, state_component(state, leader)).data,
                      state_quorum_size(state));
}

/* The status line when one node of the built-in election holds a lease.  It names the first that
 * applies: a lapsed leader, trouble with the lease, nodes that are cut off or do not acknowledge
 * it, a shrunken list of voters; else that all is well. */
static struct phrase one_holds_lease(const struct state *state, uint8_t leader, int64_t now_us,
                                     struct synopsis *out) {
    const bool counts_votes = state->elect.policy != QUORUM_NONE;
    const char *name = node_name(leader);

    /* A lapsed claimant in the leader's own term violates election safety; one of another term is
     * harmless. */
    const uint8_t old = set_first(set_without(state_lapsed(state, now_us), leader));
    if (old != NODE_NONE) {
        const bool same = state->node[old].term == state->node[leader].lease_term;
        if (same)
            out->tone = SITUATION_BAD;
        return why_phrase("%s still claims to lead%s, but its lease has expired: %s",
                          node_name(old), of_term(state->node[old].term).data,
                          same ? "the term has two leaders" : "it cannot act");
    }

    const struct phrase problem = lease_trouble(state, leader, now_us, out);
    if (!why_phrase_is_empty(&problem)) {
        out->tone = SITUATION_WARN;
        return problem;
    }

    const struct node_set far = cut_off_from(state, leader);
    if (!set_is_empty(far)) {
        const struct phrase cut = why_phrase("%s %s partitioned from %s", words_names(far).data,
                                             verb(far, "is", "are"), name);
        out->remedy = REMEDY_HEAL;
        if (counts_votes)
            return why_phrase("%s: no quorum with %s votes", cut.data,
                              words_votes(state, far).data);

        return why_phrase("%s, and will elect %s", cut.data,
                          verb(far, "itself", "their own leader"));
    }

    const struct node_set joining = situation_joining(state);
    if (counts_votes && !set_is_empty(joining))
        return why_phrase("%s %s still joining, so %s not count yet", words_names(joining).data,
                          verb(joining, "is", "are"),
                          verb(joining, "its vote does", "their votes do"));

    const struct node_set others = unaware(state, leader, now_us);
    if (!set_is_empty(others))
        return not_following(state, others, leader, out);

    /* Under `quorum active`, half of all nodes or fewer can have a leader, which looks like a bug.
     */
    const uint8_t live = set_count(state_live(state));
    if (state->elect.policy == QUORUM_ACTIVE && 2 * live <= state->elect.nodes)
        return why_phrase(
            "%s leads because only live nodes count; --quorum majority would need %u of %u", name,
            state->elect.nodes / 2 + 1, state->elect.nodes);

    const struct phrase absent = absent_nodes(state, out);
    if (!why_phrase_is_empty(&absent))
        return why_phrase("%s, and %s leads without %s", absent.data, name,
                          set_count(state_awake(state)) + 1 == state->elect.nodes ? "it" : "them");

    const struct phrase who = all_awake(state);
    if (!counts_votes)
        return why_phrase("%s agree, and each heartbeat (♥) tells them that %s leads", who.data,
                          name);

    return why_phrase("%s agree, and each heartbeat (♥) renews the lease of %s", who.data, name);
}

/* What keeps the only program that leads from its work.  Empty if nothing does. */
static struct phrase program_trouble(const struct state *state, uint8_t leader,
                                     struct synopsis *out) {
    const char *name = node_name(leader);
    if (set_has(state_stuck_disks(state), leader)) {
        out->remedy = REMEDY_FREE;
        return why_phrase("%s is still the leader, but its disk %s", name,
                          set_has(state->full_disks, leader) ? "is full" : "hangs");
    }

    if (state->node[leader].paused) {
        out->remedy = REMEDY_RESUME;
        return why_phrase("%s was the leader when it was paused", name);
    }

    const bool split = !set_is_empty(cut_off_from(state, leader));
    if (split && !state_can_commit(state, leader)) {
        out->remedy = REMEDY_HEAL;
        return why_phrase("%s leads, but reaches too few %s to commit", name, counted_word(state));
    }

    return NO_PHRASE;
}

/* The status line when one program or member leads: its own trouble, else who is cut off from it
 * or does not follow it yet, else that all agree. */
static struct phrase one_program_leads(const struct state *state, uint8_t leader, int64_t now_us,
                                       struct synopsis *out) {
    const char *name = node_name(leader);
    const struct phrase problem = program_trouble(state, leader, out);
    if (!why_phrase_is_empty(&problem)) {
        out->tone = SITUATION_WARN;
        return problem;
    }

    const struct node_set far = cut_off_from(state, leader);
    if (!set_is_empty(far)) {
        out->remedy = REMEDY_HEAL;
        return why_phrase("%s %s partitioned from %s", words_names(far).data,
                          verb(far, "is", "are"), name);
    }

    const struct node_set others = unaware(state, leader, now_us);
    if (!set_is_empty(others))
        return not_following(state, others, leader, out);

    const struct node_set awake = state_awake(state);
    if (set_count(awake) == 1)
        return why_phrase("%s leads alone", name);
    /* Not every program reports whom it follows, so agreement may be unknown. */
    if (state_agreed(state, awake, now_us) != leader || !set_is_empty(state_silent(state, now_us)))
        return why_phrase("%s says that it leads", name);

    const struct node_set asked = state_concerned(state, awake);
    if (set_equal(asked, set_of(leader)))
        return why_phrase("%s says that it leads", name);
    if (!set_equal(asked, awake))
        return why_phrase("%s agree that %s leads", words_names(asked).data, name);

    return why_phrase("%s agree that %s leads", all_awake(state).data, name);
}

/* The status line when no program or member leads: who is a candidate, or else who still follows
 * a former leader. */
static struct phrase no_program_leads(const struct state *state, int64_t now_us,
                                      struct synopsis *out) {
    const struct node_set candidates = with_status(state, STATUS_CANDIDATE, now_us);
    /* If both apply, healing is the remedy that is offered. */
    if (!set_is_empty(state_stuck_disks(state)))
        out->remedy = REMEDY_FREE;
    if (state_needs_heal(state))
        out->remedy = REMEDY_HEAL;

    /* Where not every node votes, a glance at the panels does not show that too few do. */
    const struct node_set connected = state_connected(state);
    if (set_count(state_voters(state)) < state->elect.nodes && state_is_ready(state) &&
        !state_is_majority(state, connected)) {
        out->tone = SITUATION_WARN;
        out->remedy = remedy_for_quorum(state);
        return why_phrase("no majority: %s voters can take part in an election",
                          words_votes(state, connected).data);
    }

    if (set_count(candidates) > 1)
        return why_phrase("%s are candidates", words_names(candidates).data);
    if (!set_is_empty(candidates))
        return why_phrase("%s is a candidate%s%s", words_names(candidates).data,
                          state->node[set_first(candidates)].term == TERM_NONE ? "" : " in",
                          of_term(state->node[set_first(candidates)].term).data);

    const uint8_t lapsed = set_first(state_lapsed(state, now_us));
    if (lapsed != NODE_NONE)
        return why_phrase("%s still claims to lead, but its lease has expired", node_name(lapsed));

    for (uint8_t leader = 0; leader < state->elect.nodes; leader++) {
        struct node_set followers = set_without(state_awake(state), leader);
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            if (state->node[node].follows != leader)
                followers = set_without(followers, node);
        }

        if (set_is_empty(followers))
            continue;

        return why_phrase("%s still %s %s, which %s", words_names(followers).data,
                          verb(followers, "follows", "follow"), node_name(leader),
                          state->node[leader].live ? "does not lead" : "is down");
    }

    return why_phrase("no %snode reports that it is the leader or a candidate",
                      set_equal(state_awake(state), state_live(state)) ? "" : "running ");
}

/* The status line when there are only followers, `waiting`: they wait for a vote to run out,
 * or for their turn to send a pre-vote.  It speaks of the one whose turn comes first. */
static struct phrase all_wait(const struct state *state, struct node_set waiting, int64_t now_us) {
    uint8_t first = set_first(waiting);
    const uint8_t whom = state->node[first].voted;
    bool bound = whom < state->elect.nodes; /* all of them, to the same node */
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!set_has(waiting, node))
            continue;
        if (state_next_pre_vote_us(state, node) < state_next_pre_vote_us(state, first))
            first = node;
        bound &= now_us < state->node[node].vote_until_us && state->node[node].voted == whom;
    }

    const int64_t free_us = time_minus(state->node[first].vote_until_us, now_us);
    const int64_t pre_vote_in_us = time_minus(state_next_pre_vote_us(state, first), now_us);

    if (bound && votes_outlast_leases(state) && !set_has(waiting, whom))
        return why_phrase(
            "the votes for %s must expire before a new election, to prevent a split brain",
            node_name(whom));
    if (bound) {
        return why_phrase("%s cannot vote again until %s for %s %s in %s",
                          words_names(waiting).data, verb(waiting, "its vote", "their votes"),
                          node_name(whom), verb(waiting, "expires", "expire"),
                          words_duration(free_us).data);
    }

    if (pre_vote_in_us <= 0)
        return why_phrase("%s is about to start a pre-vote", node_name(first));

    if (free_us > 0)
        return why_phrase("%s may vote again in %s", node_name(first),
                          words_duration(free_us).data);

    return why_phrase("%s starts a pre-vote in %s", node_name(first),
                      words_duration(pre_vote_in_us).data);
}

/* The status line when no node of the built-in election leads: that no quorum is connected, or
 * else how far the election has got. */
static struct phrase nobody_holds_lease(const struct state *state, int64_t now_us,
                                        struct synopsis *out) {
    const struct node_set voters = state_voters(state), connected = state_connected(state);
    const uint8_t together = state_votes(state, connected), needed = state_quorum_size(state);
    if (state->elect.policy != QUORUM_NONE && together < needed) {
        out->tone = SITUATION_WARN;
        if (state_quorum_is_coming(state))
            return why_phrase("the quorum is being adjusted to the live nodes, one node at a time");

        out->remedy = remedy_for_quorum(state);
        if (set_is_empty(voters))
            return why_phrase("the membership is empty until a revived node has joined");

        return why_phrase("no quorum: only %s votes %s reachable, and %u are needed",
                          words_votes(state, connected).data, together == 1 ? "is" : "are", needed);
    }

    const struct node_set candidates = with_status(state, STATUS_CANDIDATE, now_us);
    const struct node_set pre_candidates = with_status(state, STATUS_PRE_CANDIDATE, now_us);
    const struct node_set waiting = with_status(state, STATUS_FOLLOWER, now_us);
    /* Is a release still on its way? */
    bool releasing = false;
    for (int i = 0; i < state->flight_count; i++)
        releasing |=
            state->flight[i].message == MESSAGE_RESIGNATION && state->flight[i].due_us >= now_us;

    if (set_count(candidates) > 1)
        return why_phrase("%s request votes, and each node can vote for only one of them",
                          words_names(candidates).data);
    if (!set_is_empty(candidates)) {
        const uint8_t node = set_first(candidates);
        const char *name = node_name(node);
        /* Between its event of becoming leader and that of its lease, a node still counts as a
         * candidate. */
        if (state_lease_pending(state, node))
            return why_phrase("%s has won the election, and is about to get its lease", name);
        if (state->elect.policy == QUORUM_NONE)
            return why_phrase("%s will lead when its announcement (◉) has gone round the ring",
                              name);
        if (state_votes(state, state_votes_for(state, node)) >= needed)
            return why_phrase(
                "%s has a quorum, and will lead when its request (◉) has gone round the ring",
                name);

        return why_phrase("the request (◉) of %s is going round the ring, and needs %u of %u votes",
                          name, needed, set_count(voters));
    }

    if (set_count(pre_candidates) > 1)
        return why_phrase(
            "electing a leader: the first name in the alphabet wins the pre-vote (◇)");
    if (!set_is_empty(pre_candidates))
        return why_phrase("the pre-vote (◇) of %s checks that it can win before it requests votes",
                          words_names(pre_candidates).data);
    if (releasing)
        return why_phrase(
            "the leader has resigned and releases (○) its votes, so no node has to wait");
    if (set_is_empty(waiting))
        return why_phrase("no running node can start an election");

    return all_wait(state, waiting, now_us);
}

/* ---- the whole ---- */

struct phrase situation_by_roles(const struct state *state, int64_t now_us, struct synopsis *out) {
    const bool has_rules = state->subject->has_known_rules;
    const struct node_set leaders = situation_leaders(state, now_us);

    if (!situation_has_started(state))
        return why_phrase("the nodes are starting");
    if (set_is_empty(state_live(state))) {
        out->tone = SITUATION_WARN;
        out->remedy = REMEDY_REVIVE;
        return why_phrase("every node is down");
    }

    if (!state_is_ready(state))
        return why_phrase("starting: the cluster is ready when every node answers and %s one leads",
                          state->has_many_leaders ? "at least" : "exactly");

    if (set_is_empty(leaders))
        return has_rules ? nobody_holds_lease(state, now_us, out)
                         : no_program_leads(state, now_us, out);
    if (!state_leaders_conflict(state, leaders))
        return has_rules ? one_holds_lease(state, set_first(leaders), now_us, out)
                         : one_program_leads(state, set_first(leaders), now_us, out);
    if (has_rules)
        return split_brain(state, leaders, out);

    return state->subject->is_polled ? polled_rivals(state, leaders, out)
                                     : rival_programs(state, leaders, out);
}

void situation_summarize(const struct state *state, int64_t now_us, struct synopsis *out) {
    const struct subject_tell *tell = subject_tell_of(state->subject);
    *out = (struct synopsis){ .tone = SITUATION_CALM, .remedy = REMEDY_NONE };

    const struct phrase says = tell->situation != NULL ? tell->situation(state, now_us, out)
                                                       : situation_by_roles(state, now_us, out);
    text_copy(out->says, sizeof out->says, says.data);
}
