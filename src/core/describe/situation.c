/* Builds the status line's sentence about the cluster.
 *
 * The glyphs are messages as the dashboard draws them: ◇ a pre-vote, ◉ a request for votes, ♥ a
 * heartbeat and ○ a release.
 */
#include "core/describe/situation.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/describe/subject_describe.h"
#include "core/describe/explanation.h"
#include "core/describe/compact.h"
#include "core/describe/phrase.h"
#include "core/trace/cuts.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* Returns `many` if `nodes` has several nodes, else `one`. */
static const char *verb(struct node_set nodes, const char *one, const char *many) {
    return set_count(nodes) > 1 ? many : one;
}

/* Returns " term 3", or an empty phrase for TERM_NONE. */
static struct phrase term_suffix(uint32_t term) {
    return term == TERM_NONE ? NO_PHRASE : phrase_format(" term %s", compact_term(term).data);
}

/* Lists the nodes with the terms of their leases: "A (term 1) and B (term 2)". */
static struct phrase format_lease_terms(const struct state *state, struct node_set set) {
    struct text list = text_local(EXPLANATION_TEXT_BYTES);
    for (uint8_t node = 0, index = 0; node < state->cluster.node_count; node++) {
        if (!set_has(set, node))
            continue;
        text_append_separator(&list, index++, set_count(set), " and ");
        text_appendf(&list, "%s (term %u)", node_name(node), state->node[node].lease_term);
    }

    return phrase_format("%s", list.data);
}

/* Returns the running nodes that do not acknowledge the leader.  Returns none if no program reports
 * whom it follows. */
static struct node_set non_acknowledging_nodes(const struct state *state, uint8_t leader,
                                               int64_t now_us) {
    struct node_set set =
        set_intersect(state_running(state),
                      state_nodes_needing_leader(state, set_all(state->cluster.node_count)));
    bool reported = !state->subject->reports_roles;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (state_accepted_leader(state, node, now_us) == leader)
            set = set_without(set, node);
        reported |= state->node[node].follows != NODE_NONE;
    }

    return reported ? set : SET_EMPTY;
}

/* Returns the first two nodes of `set` that are in the same term, or the empty set. */
static struct node_set pair_in_one_term(const struct state *state, struct node_set set) {
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        for (uint8_t j = i + 1; j < state->cluster.node_count; j++) {
            if (set_has(set, i) && set_has(set, j) && state->node[i].term == state->node[j].term)
                return set_with(set_of(i), j);
        }
    }

    return SET_EMPTY;
}

/* Returns the nodes with this status, except those known to be unable to reach a quorum. */
static struct node_set nodes_with_status(const struct state *state, enum node_status status,
                                         int64_t now_us) {
    struct node_set set = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (state->subject->has_known_rules && !state_reaches_quorum(state, node))
            continue;
        if (state_status(state, node, now_us) == status)
            set = set_with(set, node);
    }

    return set;
}

struct node_set situation_leaders(const struct state *state, int64_t now_us) {
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set running = set_intersect(leaders, state_running(state));
    return set_is_empty(running) || !state->subject->reports_roles ? leaders : running;
}

bool situation_has_only_stale_leaders(const struct state *state, struct node_set leaders) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct state_node *node_state = &state->node[node];
        if (set_has(leaders, node) &&
            (node_state->term == TERM_NONE || node_state->lease_until_us != TIME_NEVER))
            return false;
    }

    return set_is_empty(pair_in_one_term(state, leaders));
}

bool situation_any_node_started(const struct state *state) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (state->node[node].started)
            return true;
    }

    return false;
}

struct node_set situation_joining_nodes(const struct state *state) {
    if (!state->subject->has_known_rules)
        return SET_EMPTY; /* learners are not waiting to join */
    return set_minus(state_live(state), state_voters(state));
}

/* ---- status sentences; these also set out->severity and out->advice ---- */

/* Returns how to restore a quorum: heal if enough voters are running, resume if enough are running
 * or paused, else revive. */
static enum advice advice_for_quorum(const struct state *state) {
    const uint8_t needed = state->subject->has_known_rules
                               ? state_quorum_size(state)
                               : (uint8_t)(set_count(state_voters(state)) / 2 + 1);
    if (state_count_votes(state, state_running(state)) >= needed)
        return ADVICE_HEAL;
    return state_count_votes(state, state_live(state)) >= needed ? ADVICE_RESUME : ADVICE_REVIVE;
}

/* Returns true if a vote is binding for longer than the lease that it grants.  Only the run's
 * settings or excessive clock drift can make this false. */
static bool votes_outlast_leases(const struct state *state) {
    const struct cluster_config *cluster = &state->cluster;
    for (uint8_t node = 0; node < cluster->node_count; node++) {
        if (!state_drift_is_allowed(state, node))
            return false;
    }

    /* Votes must count, no rule may be broken, and the timers must satisfy all inequalities. */
    return cluster->policy != QUORUM_NONE && cluster->broken_rules.bits == 0 &&
           timers_first_violation(&cluster->timers) == INEQUALITY_COUNT;
}

/* Describes several lease holders in the built-in election.  If fencing has already rejected a
 * write, reports that and offers no advice. */
static struct phrase describe_split_brain(const struct state *state, struct node_set leaders,
                                          struct situation *out) {
    const struct phrase names = format_lease_terms(state, leaders);
    out->severity = SITUATION_BAD;
    out->advice = ADVICE_EXPLAIN;
    if (state->cluster.policy == QUORUM_NONE &&
        state_are_partitioned(state, leaders, set_all(state->cluster.node_count)))
        return phrase_format("each side has its own leader, because none needs a majority");

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!set_has(leaders, node) || state->node[node].rejected_writes == 0)
            continue;
        if (!set_is_empty(pair_in_one_term(state, leaders)))
            break; /* fencing cannot separate leaders of the same term */
        out->advice = ADVICE_NONE;
        return phrase_format("%s lead; the resource has refused a write of %s", names.data,
                             node_name(node));
    }

    return phrase_format("%s hold valid leases concurrently", names.data);
}

/* Returns the leader with the highest term, breaking ties by name.  TERM_NONE is the largest value,
 * so a leader without a term counts as the newest. */
static uint8_t newest_leader(const struct state *state, struct node_set leaders) {
    uint8_t newest = set_first(leaders);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(leaders, node) && state->node[node].term > state->node[newest].term)
            newest = node;
    }
    return newest;
}

static const char *both_or_all(struct node_set leaders) {
    return set_count(leaders) > 2 ? "all" : "both";
}

struct phrase situation_describe_competing_leaders(const struct state *state,
                                                   struct node_set leaders, const char *action) {
    const uint8_t newest = newest_leader(state, leaders);
    const bool are_partitioned =
        !set_has(state_component(state, newest), set_first(set_without(leaders, newest)));
    return phrase_format("%s %s %s%s", compact_node_names(leaders).data, both_or_all(leaders),
                         action, are_partitioned ? ", and cannot reach each other" : "");
}

/* Describes several leaders among polled nodes.  Roles alone do not show whether the old leader
 * causes damage. */
static struct phrase describe_polled_leaders(const struct state *state, struct node_set leaders,
                                             struct situation *out) {
    const uint8_t newest = newest_leader(state, leaders);
    const struct node_set old = set_without(leaders, newest);
    const bool are_stale = situation_has_only_stale_leaders(state, leaders);
    out->severity = are_stale ? SITUATION_WARN : SITUATION_BAD;
    out->advice = state_needs_heal(state) ? ADVICE_HEAL : ADVICE_EXPLAIN;

    if (are_stale)
        return phrase_format("%s %s not heard yet that %s leads%s", compact_node_names(old).data,
                             verb(old, "has", "have"), node_name(newest),
                             term_suffix(state->node[newest].term).data);

    return situation_describe_competing_leaders(state, leaders, "claim to lead");
}

static const char *voters_noun(const struct state *state) {
    return set_count(state_voters(state)) < state->cluster.node_count ? "voters" : "nodes";
}

/* Describes several leaders among programs.  This is only a warning if the old leaders are merely
 * stale and at most one leader can commit. */
static struct phrase describe_program_leaders(const struct state *state, struct node_set leaders,
                                              struct situation *out) {
    const uint8_t newest = newest_leader(state, leaders);
    const struct state_node *node_state = &state->node[newest];
    const struct node_set old = set_without(leaders, newest),
                          can_commit = state->availability.serving;
    const bool are_stale = situation_has_only_stale_leaders(state, leaders);
    out->severity = are_stale && !leaders_are_several(can_commit) ? SITUATION_WARN : SITUATION_BAD;
    out->advice = state_needs_heal(state) ? ADVICE_HEAL : ADVICE_EXPLAIN;

    /* Report the two leaders that share a term; any others may just be stale. */
    const struct node_set pair = pair_in_one_term(state, leaders);
    if (set_count(leaders) > 2 && node_state->term != TERM_NONE && !set_is_empty(pair))
        return phrase_format("%s both lead%s", compact_node_names(pair).data,
                             term_suffix(state->node[set_first(pair)].term).data);

    const char *terms =
        node_state->term == TERM_NONE ? "they have no terms" : "they are in the same term";
    /* The leaders have leases, or no terms that distinguish them. */
    if (!are_stale && !set_is_empty(set_minus(leaders, state_running(state))))
        return phrase_format("%s %s claim to lead", compact_node_names(leaders).data,
                             both_or_all(leaders));
    if (!are_stale)
        return phrase_format(
            "%s can %s commit: %s", compact_node_names(leaders).data, both_or_all(leaders),
            node_state->lease_until_us != TIME_NEVER ? "they all hold leases" : terms);
    if (!set_is_empty(set_intersect(old, can_commit)))
        return phrase_format("the old leader %s can still commit: %s",
                             compact_node_names(set_intersect(old, can_commit)).data,
                             state->minority_elects ? "here a leader needs no majority"
                                                    : "a majority still backs the old term");
    if (set_count(old) > 1)
        return phrase_format("%s still claim to lead, but reach too few %s to commit",
                             compact_node_names(old).data, voters_noun(state));

    const struct node_set supporters = state_supporters(state, set_first(old));
    const struct node_set counted = voters_counted_by(&state->voters, set_first(old), supporters);
    return phrase_format(
        "%s still claims to lead, but cannot commit with %u of %u %s", compact_node_names(old).data,
        set_count(set_intersect(supporters, counted)), set_count(counted), voters_noun(state));
}

static struct node_set partitioned_from(const struct state *state, uint8_t leader) {
    return set_minus(state_running(state), state_component(state, leader));
}

/* Describes nodes that reach the leader but do not acknowledge it. */
static struct phrase describe_not_following(const struct state *state, struct node_set nodes,
                                            uint8_t leader, struct situation *out) {
    if (cuts_any(&state->cuts))
        out->advice = ADVICE_HEAL;
    return phrase_format("%s %s not follow %s yet", compact_node_names(nodes).data,
                         verb(nodes, "does", "do"), node_name(leader));
}

/* Returns "all 5 nodes", "both nodes" or "the 3 running nodes". */
static struct phrase describe_running_nodes(const struct state *state) {
    const uint8_t running = set_count(state_running(state));
    /* With two nodes both are running: the callers handle a single running node first. */
    if (state->cluster.node_count == 2)
        return phrase_format("both nodes");
    return phrase_format(
        running == state->cluster.node_count ? "all %u nodes" : "the %u running nodes", running);
}

/* Describes the nodes that are down or paused.  Empty if all nodes run. */
static struct phrase describe_absent_nodes(const struct state *state, struct situation *out) {
    const struct node_set down = state_down(state);
    const struct node_set absent =
        set_is_empty(down) ? set_minus(state_live(state), state_running(state)) : down;
    if (set_is_empty(absent))
        return NO_PHRASE;

    out->advice = set_is_empty(down) ? ADVICE_RESUME : ADVICE_REVIVE;
    return phrase_format("%s %s %s", compact_node_names(absent).data, verb(absent, "is", "are"),
                         set_is_empty(down) ? "paused" : "down");
}

/* Describes what prevents the built-in election's sole leader from working.  Empty if nothing
 * does. */
static struct phrase describe_lease_problem(const struct state *state, uint8_t leader,
                                            int64_t now_us, struct situation *out) {
    const struct state_node *node_state = &state->node[leader];
    const char *name = node_name(leader);
    if (node_state->paused) {
        out->advice = ADVICE_RESUME;
        return phrase_format("%s is paused, but its lease is valid for another %s", name,
                             compact_duration(time_minus(node_state->lease_until_us, now_us)).data);
    }

    if (state_reaches_quorum(state, leader))
        return NO_PHRASE;
    /* The leader reaches no quorum, so its lease will expire.  If that is safe, say why the others
     * must wait; otherwise say what the leader is missing. */
    if (state_quorum_is_pending(state) && set_has(state_main_component(state), leader))
        return phrase_format("%s cannot renew its lease until the membership has been updated",
                             name);
    if (votes_outlast_leases(state))
        return phrase_format(
            "%s has no quorum, but the others must wait until its lease has expired", name);

    out->advice = advice_for_quorum(state);
    return phrase_format("%s cannot renew its lease: it reaches %s votes, %u needed", name,
                         compact_votes(state, state_component(state, leader)).data,
                         state_quorum_size(state));
}

/* Describes the built-in election with one lease holder.  Reports the first of these that applies:
 * an old leader with an expired lease, a lease problem, partitioned or non-following nodes, a
 * reduced membership, normal operation. */
static struct phrase describe_lease_holder(const struct state *state, uint8_t leader,
                                           int64_t now_us, struct situation *out) {
    const bool counts_votes = state->cluster.policy != QUORUM_NONE;
    const char *name = node_name(leader);

    /* An expired leader in the same term violates election safety.  In another term it is
     * harmless. */
    const uint8_t old = set_first(set_without(state_expired_leaders(state, now_us), leader));
    if (old != NODE_NONE) {
        const bool same = state->node[old].term == state->node[leader].lease_term;
        if (same)
            out->severity = SITUATION_BAD;
        return phrase_format("%s still claims to lead%s, but its lease has expired: %s",
                             node_name(old), term_suffix(state->node[old].term).data,
                             same ? "the term has two leaders" : "it cannot act");
    }

    const struct phrase problem = describe_lease_problem(state, leader, now_us, out);
    if (!phrase_is_empty(&problem)) {
        out->severity = SITUATION_WARN;
        return problem;
    }

    const struct node_set partitioned = partitioned_from(state, leader);
    if (!set_is_empty(partitioned)) {
        const struct phrase cut =
            phrase_format("%s %s partitioned from %s", compact_node_names(partitioned).data,
                          verb(partitioned, "is", "are"), name);
        out->advice = ADVICE_HEAL;
        if (counts_votes)
            return phrase_format("%s: no quorum with %s votes", cut.data,
                                 compact_votes(state, partitioned).data);

        return phrase_format("%s, and will elect %s", cut.data,
                             verb(partitioned, "itself", "their own leader"));
    }

    const struct node_set joining = situation_joining_nodes(state);
    if (counts_votes && !set_is_empty(joining))
        return phrase_format("%s %s still joining, so %s not count yet",
                             compact_node_names(joining).data, verb(joining, "is", "are"),
                             verb(joining, "its vote does", "their votes do"));

    const struct node_set others = non_acknowledging_nodes(state, leader, now_us);
    if (!set_is_empty(others))
        return describe_not_following(state, others, leader, out);

    /* Under `quorum active`, half of all nodes or fewer can have a leader, which looks like a bug.
     */
    const uint8_t live = set_count(state_live(state));
    if (state->cluster.policy == QUORUM_ACTIVE && 2 * live <= state->cluster.node_count)
        return phrase_format(
            "%s leads because only live nodes count; --quorum majority would need %u of %u", name,
            state->cluster.node_count / 2 + 1, state->cluster.node_count);

    const struct phrase absent = describe_absent_nodes(state, out);
    if (!phrase_is_empty(&absent))
        return phrase_format(
            "%s, and %s leads without %s", absent.data, name,
            set_count(state_running(state)) + 1 == state->cluster.node_count ? "it" : "them");

    const struct phrase names = describe_running_nodes(state);
    if (!counts_votes)
        return phrase_format("%s agree, and each heartbeat (♥) tells them that %s leads",
                             names.data, name);

    return phrase_format("%s agree, and each heartbeat (♥) renews the lease of %s", names.data,
                         name);
}

/* Describes what prevents the sole leading program from working.  Empty if nothing does. */
static struct phrase describe_program_problem(const struct state *state, uint8_t leader,
                                              struct situation *out) {
    const char *name = node_name(leader);
    if (set_has(state_stuck_disks(state), leader)) {
        out->advice = ADVICE_FIX_DISK;
        return phrase_format("%s is still the leader, but its disk %s", name,
                             set_has(state->full_disks, leader) ? "is full" : "hangs");
    }

    if (state->node[leader].paused) {
        out->advice = ADVICE_RESUME;
        return phrase_format("%s was the leader when it was paused", name);
    }

    const bool split = !set_is_empty(partitioned_from(state, leader));
    if (split && !state_can_commit(state, leader)) {
        out->advice = ADVICE_HEAL;
        return phrase_format("%s leads, but reaches too few %s to commit", name,
                             voters_noun(state));
    }

    return NO_PHRASE;
}

/* Describes external nodes with a single leader: the leader's problem, else partitioned or
 * non-following nodes, else that all agree. */
static struct phrase describe_program_leader(const struct state *state, uint8_t leader,
                                             int64_t now_us, struct situation *out) {
    const char *name = node_name(leader);
    const struct phrase problem = describe_program_problem(state, leader, out);
    if (!phrase_is_empty(&problem)) {
        out->severity = SITUATION_WARN;
        return problem;
    }

    const struct node_set partitioned = partitioned_from(state, leader);
    if (!set_is_empty(partitioned)) {
        out->advice = ADVICE_HEAL;
        return phrase_format("%s %s partitioned from %s", compact_node_names(partitioned).data,
                             verb(partitioned, "is", "are"), name);
    }

    const struct node_set others = non_acknowledging_nodes(state, leader, now_us);
    if (!set_is_empty(others))
        return describe_not_following(state, others, leader, out);

    const struct node_set running = state_running(state);
    if (set_count(running) == 1)
        return phrase_format("%s leads alone", name);
    /* Not every program reports whom it follows, so agreement may be unknown. */
    if (state_agreed_leader(state, running, now_us) != leader ||
        !set_is_empty(state_non_reporting(state, now_us)))
        return phrase_format("%s claims to lead", name);

    const struct node_set relevant = state_nodes_needing_leader(state, running);
    if (set_equal(relevant, set_of(leader)))
        return phrase_format("%s claims to lead", name);
    if (!set_equal(relevant, running))
        return phrase_format("%s agree that %s leads", compact_node_names(relevant).data, name);

    return phrase_format("%s agree that %s leads", describe_running_nodes(state).data, name);
}

/* Describes external nodes without a leader: the candidates, or else the followers of a former
 * leader. */
static struct phrase describe_no_program_leader(const struct state *state, int64_t now_us,
                                                struct situation *out) {
    const struct node_set candidates = nodes_with_status(state, STATUS_CANDIDATE, now_us);
    /* If both apply, healing takes precedence. */
    if (!set_is_empty(state_stuck_disks(state)))
        out->advice = ADVICE_FIX_DISK;
    if (state_needs_heal(state))
        out->advice = ADVICE_HEAL;

    /* If not every node votes, the panels do not make a missing majority obvious. */
    const struct node_set connected = state_main_component(state);
    if (set_count(state_voters(state)) < state->cluster.node_count && state_is_ready(state) &&
        !state_is_majority(state, connected)) {
        out->severity = SITUATION_WARN;
        out->advice = advice_for_quorum(state);
        return phrase_format("no majority: %s voters can take part in an election",
                             compact_votes(state, connected).data);
    }

    if (set_count(candidates) > 1)
        return phrase_format("%s are candidates", compact_node_names(candidates).data);
    if (!set_is_empty(candidates))
        return phrase_format("%s is a candidate%s%s", compact_node_names(candidates).data,
                             state->node[set_first(candidates)].term == TERM_NONE ? "" : " in",
                             term_suffix(state->node[set_first(candidates)].term).data);

    const uint8_t expired = set_first(state_expired_leaders(state, now_us));
    if (expired != NODE_NONE)
        return phrase_format("%s still claims to lead, but its lease has expired",
                             node_name(expired));

    for (uint8_t leader = 0; leader < state->cluster.node_count; leader++) {
        struct node_set followers = set_without(state_running(state), leader);
        for (uint8_t node = 0; node < state->cluster.node_count; node++) {
            if (state->node[node].follows != leader)
                followers = set_without(followers, node);
        }

        if (set_is_empty(followers))
            continue;

        return phrase_format("%s still %s %s, which %s", compact_node_names(followers).data,
                             verb(followers, "follows", "follow"), node_name(leader),
                             state->node[leader].live ? "does not lead" : "is down");
    }

    return phrase_format("no %snode reports that it is the leader or a candidate",
                         set_equal(state_running(state), state_live(state)) ? "" : "running ");
}

/* Describes followers that wait for a vote to expire, or for their turn to send a pre-vote.  Names
 * the node whose turn comes first. */
static struct phrase describe_waiting_nodes(const struct state *state, struct node_set waiting,
                                            int64_t now_us) {
    uint8_t first = set_first(waiting);
    const uint8_t voted_for = state->node[first].voted_for;
    bool bound =
        voted_for < state->cluster.node_count; /* all are bound by a vote for the same node */
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!set_has(waiting, node))
            continue;
        if (state_next_pre_vote_us(state, node) < state_next_pre_vote_us(state, first))
            first = node;
        bound &=
            now_us < state->node[node].vote_until_us && state->node[node].voted_for == voted_for;
    }

    const int64_t free_us = time_minus(state->node[first].vote_until_us, now_us);
    const int64_t pre_vote_in_us = time_minus(state_next_pre_vote_us(state, first), now_us);

    if (bound && votes_outlast_leases(state) && !set_has(waiting, voted_for))
        return phrase_format(
            "the votes for %s must expire before a new election, to prevent a split brain",
            node_name(voted_for));
    if (bound) {
        return phrase_format("%s cannot vote again until %s for %s %s in %s",
                             compact_node_names(waiting).data,
                             verb(waiting, "its vote", "their votes"), node_name(voted_for),
                             verb(waiting, "expires", "expire"), compact_duration(free_us).data);
    }

    if (pre_vote_in_us <= 0)
        return phrase_format("%s is about to start a pre-vote", node_name(first));

    if (free_us > 0)
        return phrase_format("%s may vote again in %s", node_name(first),
                             compact_duration(free_us).data);

    return phrase_format("%s starts a pre-vote in %s", node_name(first),
                         compact_duration(pre_vote_in_us).data);
}

/* Describes the built-in election without a leader: the missing quorum, or the election's
 * progress. */
static struct phrase describe_no_lease_holder(const struct state *state, int64_t now_us,
                                              struct situation *out) {
    const struct node_set voters = state_voters(state), connected = state_main_component(state);
    const uint8_t reachable_votes = state_count_votes(state, connected),
                  needed = state_quorum_size(state);
    if (state->cluster.policy != QUORUM_NONE && reachable_votes < needed) {
        out->severity = SITUATION_WARN;
        if (state_quorum_is_pending(state))
            return phrase_format(
                "the quorum is being adjusted to the live nodes, one node at a time");

        out->advice = advice_for_quorum(state);
        if (set_is_empty(voters))
            return phrase_format("the membership is empty until a revived node has joined");

        return phrase_format("no quorum: only %s votes %s reachable, and %u are needed",
                             compact_votes(state, connected).data,
                             reachable_votes == 1 ? "is" : "are", needed);
    }

    const struct node_set candidates = nodes_with_status(state, STATUS_CANDIDATE, now_us);
    const struct node_set pre_candidates = nodes_with_status(state, STATUS_PRE_CANDIDATE, now_us);
    const struct node_set waiting = nodes_with_status(state, STATUS_FOLLOWER, now_us);
    bool releasing = false;
    for (int i = 0; i < state->in_flight_count; i++)
        releasing |= state->in_flight[i].message == MESSAGE_RESIGNATION &&
                     state->in_flight[i].due_us >= now_us;

    if (set_count(candidates) > 1)
        return phrase_format("%s request votes, and each node can vote for only one of them",
                             compact_node_names(candidates).data);
    if (!set_is_empty(candidates)) {
        const uint8_t node = set_first(candidates);
        const char *name = node_name(node);
        /* Between its role event and its first lease, a new leader still counts as a candidate. */
        if (state_lease_pending(state, node))
            return phrase_format("%s has won the election, and is about to get its lease", name);
        if (state->cluster.policy == QUORUM_NONE)
            return phrase_format("%s will lead when its announcement (◉) has gone round the ring",
                                 name);
        if (state_count_votes(state, state_votes_for(state, node)) >= needed)
            return phrase_format(
                "%s has a quorum, and will lead when its request (◉) has gone round the ring",
                name);

        return phrase_format(
            "the request (◉) of %s is going round the ring, and needs %u of %u votes", name, needed,
            set_count(voters));
    }

    if (set_count(pre_candidates) > 1)
        return phrase_format(
            "electing a leader: the first name in the alphabet wins the pre-vote (◇)");
    if (!set_is_empty(pre_candidates))
        return phrase_format(
            "the pre-vote (◇) of %s checks that it can win before it requests votes",
            compact_node_names(pre_candidates).data);
    if (releasing)
        return phrase_format(
            "the leader has resigned and releases (○) its votes, so no node has to wait");
    if (set_is_empty(waiting))
        return phrase_format("no running node can start an election");

    return describe_waiting_nodes(state, waiting, now_us);
}

/* ---- entry points ---- */

struct phrase situation_describe_by_roles(const struct state *state, int64_t now_us,
                                          struct situation *out) {
    const bool has_rules = state->subject->has_known_rules;
    const struct node_set leaders = situation_leaders(state, now_us);

    if (!situation_any_node_started(state))
        return phrase_format("the nodes are starting");
    if (set_is_empty(state_live(state))) {
        out->severity = SITUATION_WARN;
        out->advice = ADVICE_REVIVE;
        return phrase_format("every node is down");
    }

    if (!state_is_ready(state))
        return phrase_format(
            "starting: the cluster is ready when every node answers and %s one leads",
            state->is_multi_primary ? "at least" : "exactly");

    if (set_is_empty(leaders))
        return has_rules ? describe_no_lease_holder(state, now_us, out)
                         : describe_no_program_leader(state, now_us, out);
    if (!state_leaders_conflict(state, leaders))
        return has_rules ? describe_lease_holder(state, set_first(leaders), now_us, out)
                         : describe_program_leader(state, set_first(leaders), now_us, out);
    if (has_rules)
        return describe_split_brain(state, leaders, out);

    return state->subject->is_polled ? describe_polled_leaders(state, leaders, out)
                                     : describe_program_leaders(state, leaders, out);
}

void situation_summarize(const struct state *state, int64_t now_us, struct situation *out) {
    const struct subject_describe *hooks = subject_describe_of(state->subject);
    *out = (struct situation){ .severity = SITUATION_OK, .advice = ADVICE_NONE };

    const struct phrase text = hooks->describe_situation != NULL
                                   ? hooks->describe_situation(state, now_us, out)
                                   : situation_describe_by_roles(state, now_us, out);
    text_copy(out->text, sizeof out->text, text.data);
}
