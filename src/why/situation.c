/* How the ring is doing: one sentence for the status line, and a few for the page of beliefs. */
#include "why/why_lines.h"

/* Chooses between "is" and "are", and the like. */
static const char *verb(struct node_set subject, const char *one, const char *many) {
    return set_count(subject) > 1 ? many : one;
}

/* "A (term 1) and B (term 2)" */
static void add_lease_terms(const struct state *state, struct node_set set, struct text *out) {
    for (uint8_t node = 0, index = 0; node < state->elect.nodes; node++) {
        if (!set_has(set, node)) continue;
        text_add_separator(out, index++, set_count(set), " and ");
        text_addf(out, "%s (term %s)", node_name(node),
                  words_term(state->node[node].lease_term).at);
    }
}

/* Running nodes that do not acknowledge the leader; none if no program says whom it follows. */
static struct node_set unaware(const struct state *state, uint8_t leader, int64_t now_us) {
    struct node_set set = state_awake(state);
    bool reported = !state->elect.programs;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state_acknowledged(state, node, now_us) == leader) set = set_without(set, node);
        reported |= state->node[node].follows != NODE_NONE;
    }
    return reported ? set : SET_EMPTY;
}

/* The first of these nodes and one that is in the same term; empty if their terms all differ. */
static struct node_set pair_in_one_term(const struct state *state, struct node_set set) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        for (uint8_t j = i + 1; j < state->elect.nodes; j++) {
            if (set_has(set, i) && set_has(set, j) && state->node[i].term == state->node[j].term)
                return set_with(set_of(i), j);
        }
    }
    return SET_EMPTY;
}

static struct node_set with_status(const struct state *state, enum node_status status,
                                   int64_t now_us) {
    struct node_set set = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        /* a node of the built-in election that reaches no quorum will never lead */
        if (!state->elect.programs && !state_reaches_quorum(state, node)) continue;
        if (state_status(state, node, now_us) == status) set = set_with(set, node);
    }
    return set;
}

struct node_set beliefs_leaders(const struct state *state, int64_t now_us) {
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set awake = set_and(leaders, state_awake(state));
    return set_is_empty(awake) ? leaders : awake;
}

bool beliefs_old_leaders_linger(const struct state *state, struct node_set leaders) {
    if (writes_cost(&state->writes, state->availability.since_us, state->now_us).two_us > 0)
        return false;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const struct state_node *n = &state->node[node];
        if (set_has(leaders, node) && (n->term == TERM_NONE || n->lease_us != TIME_NEVER))
            return false;
    }
    return set_is_empty(pair_in_one_term(state, leaders));
}

/* ---- the status line ------------------------------------------------------------------------- */

#define SHRUNKEN_LIST                                                                              \
    "the dead are struck off a list all see at once; not in Raft: --quorum majority"

/* What would bring a quorum together again. */
static enum remedy remedy_for_quorum(const struct state *state) {
    const uint8_t needed = state_quorum_size(state);
    if (state_votes(state, state_awake(state)) >= needed) return REMEDY_HEAL;
    return state_votes(state, state_live(state)) >= needed ? REMEDY_WAKE : REMEDY_REVIVE;
}

/* Does a vote bind for longer than the lease that it grants?  Only the run's settings, or a clock
 * beyond its bound, can make that false. */
static bool votes_outlast_leases(const struct state *state) {
    const struct elect_config *elect = &state->elect;
    for (uint8_t node = 0; node < elect->nodes; node++) {
        if (llabs(state->drift_ppm[node]) > elect->timers.drift_ppm) return false;
    }
    return elect->policy != QUORUM_NONE && elect->broken.bits == 0 &&
           timers_broken(&elect->timers) == INEQUALITY_COUNT;
}

static void summarize_split_brain(const struct state *state, struct node_set leaders,
                                  struct summary *out, struct text *says) {
    uint8_t refused = 0; /* the first whose write the resource has refused */
    while (refused < state->elect.nodes &&
           (!set_has(leaders, refused) || state->node[refused].refused == 0))
        refused++;
    out->tone = TONE_BAD;
    out->remedy = REMEDY_ASK_WHY;
    if (state->elect.policy == QUORUM_NONE) {
        text_add(says, "a leader needs no majority here, so two can lead");
    } else if (refused == state->elect.nodes || !set_is_empty(pair_in_one_term(state, leaders))) {
        add_lease_terms(state, leaders, says);
        text_add(says, " hold valid leases at once");
    } else {
        out->remedy = REMEDY_NONE;
        add_lease_terms(state, leaders, says);
        text_addf(says, " lead; the resource has refused a write of %s", node_name(refused));
    }
}

static void summarize_rival_programs(const struct state *state, struct node_set leaders,
                                     struct summary *out, struct text *says) {
    uint8_t newest = set_first(leaders);
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(leaders, node) && state->node[node].term > state->node[newest].term)
            newest = node;
    }
    const struct state_node *n = &state->node[newest];
    const struct node_set old = set_without(leaders, newest), able = state->availability.able;
    const bool lingers = beliefs_old_leaders_linger(state, leaders), system = state->elect.system;
    const char *all = set_count(leaders) > 2 ? "all" : "both";
    out->tone = lingers && (system || set_count(able) < 2) ? TONE_WARN : TONE_BAD;
    out->remedy = cuts_any(&state->cuts) ? REMEDY_HEAL : REMEDY_ASK_WHY;

    if (system && lingers) {
        text_addf(says, "%s %s not heard yet that %s leads", why_names(old),
                  verb(old, "has", "have"), node_name(newest));
        term_say(" ", n->term, says);
    } else if (system) {
        const bool apart = !set_has(state_component(state, newest), set_first(old));
        text_addf(says, "%s %s lead%s", why_names(leaders), all,
                  apart ? ", and cannot hear each other" : "");
    } else if (!lingers) {
        const char *terms =
            n->term == TERM_NONE ? "no term tells old from new" : "no term tells them apart";
        text_addf(says, "%s can %s commit: %s", why_names(leaders), all,
                  n->lease_us != TIME_NEVER ? "they hold leases at once" : terms);
    } else if (!set_is_empty(set_and(old, able))) {
        text_addf(says, "%s can do harm: %s", why_names(set_and(old, able)),
                  state->minority_elects ? "here a leader needs no majority"
                                         : "a majority still backs the old term");
    } else if (set_count(old) > 1) {
        text_addf(says, "%s do no harm: they reach too few to commit", why_names(old));
    } else {
        text_addf(says, "%s does no harm: %u of %u nodes back it, too few to commit",
                  why_names(old), set_count(state_backers(state, set_first(old))),
                  state->elect.nodes);
    }
}

/* What keeps the only leader from its work.  False: nothing does. */
static bool summarize_trouble(const struct state *state, uint8_t leader, int64_t now_us,
                              struct summary *out, struct text *says) {
    const struct state_node *n = &state->node[leader];
    const struct node_set group = state_component(state, leader);
    const bool programs = state->elect.programs;
    const bool split = !set_is_empty(set_minus(state_awake(state), group));
    const char *name = node_name(leader);
    if (set_has(state->hung_disks, leader)) {
        out->remedy = REMEDY_FREE;
        text_addf(says, "%s stays in office, but its disk hangs", name);
    } else if (n->stalled) {
        out->remedy = REMEDY_WAKE;
        if (programs) text_addf(says, "%s is stalled, and led when it froze", name);
        else
            text_addf(says, "%s is stalled, yet its lease holds the others off for %s", name,
                      words_duration(time_minus(n->lease_us, now_us)).at);
    } else if (programs && split && !state_can_commit(state, leader)) {
        out->remedy = REMEDY_HEAL;
        text_addf(says, "%s leads, but reaches too few to commit", name);
    } else if (programs && !split && writes_stopped_us(&state->writes, now_us) > 0) {
        if (!set_is_empty(state->hung_disks)) out->remedy = REMEDY_FREE;
        text_addf(says, "%s says that it leads, but no client's write is confirmed", name);
    } else if (programs || state_reaches_quorum(state, leader)) {
        return false;
    } else if (votes_outlast_leases(state)) {
        text_addf(says, "others can be elected only after %s's lease, so two never lead", name);
    } else {
        out->remedy = remedy_for_quorum(state);
        text_addf(says, "%s cannot renew its lease: it reaches %s votes, %u needed", name,
                  why_votes(state, group), state_quorum_size(state));
    }
    out->tone = TONE_WARN;
    return true;
}

static void summarize_leader(const struct state *state, uint8_t leader, int64_t now_us,
                             struct summary *out, struct text *says) {
    const struct node_set awake = state_awake(state), others = unaware(state, leader, now_us);
    const struct node_set far = set_minus(awake, state_component(state, leader));
    const uint8_t old = set_first(set_without(state_lapsed(state, now_us), leader));
    const bool programs = state->elect.programs, counts = state->elect.policy != QUORUM_NONE;
    const char *name = node_name(leader);
    if (!programs && old != NODE_NONE) {
        const bool same = state->node[old].term == state->node[leader].lease_term;
        if (same) out->tone = TONE_BAD;
        text_addf(says, "%s still calls itself leader of term %s, but its lease is over: %s",
                  node_name(old), words_term(state->node[old].term).at,
                  same ? "two leaders in one term" : "it cannot act");
    } else if (summarize_trouble(state, leader, now_us, out, says)) {
        return;
    } else if (!set_is_empty(far)) {
        out->remedy = REMEDY_HEAL;
        text_addf(says, "%s %s cut off", why_names(far), verb(far, "is", "are"));
        if (programs) text_addf(says, " from %s", name);
        else if (counts) text_addf(says, ", and %s votes elect nobody", why_votes(state, far));
        else text_addf(says, ", and will choose %s", verb(far, "itself", "their own leader"));
    } else if (!set_is_empty(others)) {
        if (cuts_any(&state->cuts)) out->remedy = REMEDY_HEAL;
        text_addf(says, programs ? "%s %s not follow %s yet" : "%s %s not acknowledge %s",
                  why_names(others), verb(others, "does", "do"), name);
    } else if (!programs && set_count(state_voters(state)) < state->elect.nodes) {
        text_add(says, SHRUNKEN_LIST);
    } else if (set_count(awake) == 1) {
        text_addf(says, "%s leads alone", name);
    } else if (programs && state_agreed(state, awake, now_us) != leader) {
        text_addf(says, "%s says that it leads", name);
    } else {
        if (state->elect.nodes == 2) text_add(says, "both nodes agree");
        else if (set_count(awake) == state->elect.nodes)
            text_addf(says, "all %u nodes agree", set_count(awake));
        else text_addf(says, "the %u nodes that run agree", set_count(awake));
        if (programs) text_addf(says, " that %s leads", name);
        else if (counts) text_addf(says, ", and each ♥ brings votes that renew %s's lease", name);
        else text_addf(says, ", and each ♥ says that %s leads", name);
    }
}

static void summarize_leaderless_programs(const struct state *state, int64_t now_us,
                                          struct summary *out, struct text *says) {
    const struct node_set candidates = with_status(state, STATUS_ELECTED, now_us);
    if (!set_is_empty(state->hung_disks)) out->remedy = REMEDY_FREE;
    if (cuts_any(&state->cuts)) out->remedy = REMEDY_HEAL;
    if (!set_is_empty(candidates)) {
        text_addf(says, "%s %s to lead", why_names(candidates), verb(candidates, "wants", "want"));
        if (set_count(candidates) == 1)
            term_say(" ", state->node[set_first(candidates)].term, says);
        return;
    }
    for (uint8_t leader = 0; leader < state->elect.nodes; leader++) {
        struct node_set followers = set_without(state_awake(state), leader);
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            if (state->node[node].follows != leader) followers = set_without(followers, node);
        }
        if (set_is_empty(followers)) continue;
        text_addf(says, "%s still %s %s, which %s", why_names(followers),
                  verb(followers, "follows", "follow"), node_name(leader),
                  state->node[leader].live ? "no longer leads" : "is down");
        return;
    }
    text_add(says, "nobody says that it leads, or wants to");
}

/* Followers wait for a promise to run out, or for their turn to stand. */
static void summarize_waiting(const struct state *state, struct node_set waiting, int64_t now_us,
                              struct text *says) {
    uint8_t first = set_first(waiting);
    const uint8_t whom = state->node[first].voted;
    bool bound = whom < state->elect.nodes; /* all of them, to the same node */
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!set_has(waiting, node)) continue;
        if (state_stands_us(state, node) < state_stands_us(state, first)) first = node;
        bound &= now_us < state->node[node].promise_us && state->node[node].voted == whom;
    }
    const int64_t free_us = time_minus(state->node[first].promise_us, now_us);
    const int64_t stands_us = time_minus(state_stands_us(state, first), now_us);
    const bool minority_elects = 2 * state_quorum_size(state) <= state->elect.nodes;

    if (minority_elects && set_count(state_voters(state)) < state->elect.nodes) {
        text_add(says, SHRUNKEN_LIST);
    } else if (bound && votes_outlast_leases(state)) {
        text_add(says, "a vote outlasts the lease that it gives, so two never lead");
    } else if (bound) {
        const bool revived = state_acknowledged(state, first, now_us) == NODE_NONE;
        text_add_set(says, waiting, NULL);
        text_addf(says, " %s to %s%s for %s",
                  revived ? verb(waiting, "keeps an old promise", "keep an old promise")
                          : verb(waiting, "has promised its vote", "have promised their votes"),
                  node_name(whom), state->node[whom].live ? "" : " (down)",
                  words_duration(free_us).at);
    } else if (stands_us > 0) {
        text_addf(says, "%s %s in %s", node_name(first),
                  free_us > 0 ? "may vote again" : "stands for election",
                  words_duration(stands_us).at);
    } else {
        text_addf(says, "%s stands for election in a moment", node_name(first));
    }
}

static void summarize_election(const struct state *state, int64_t now_us, struct summary *out,
                               struct text *says) {
    const struct node_set voters = state_voters(state), connected = state_connected(state);
    const uint8_t together = state_votes(state, connected), needed = state_quorum_size(state);
    if (state->elect.policy != QUORUM_NONE && together < needed) {
        out->tone = TONE_WARN;
        if (set_is_empty(voters)) {
            out->remedy = REMEDY_REVIVE;
            text_add(says, "the active list is empty until a revived node joins");
        } else if (2 * together > set_count(set_minus(voters, state->leaving))) {
            text_add(says, "the dead are struck off a list, one by one; then fewer votes will do");
        } else {
            out->remedy = remedy_for_quorum(state);
            text_addf(says, "%s votes in reach, %u needed, so that two never lead",
                      why_votes(state, connected), needed);
        }
        return;
    }

    const struct node_set elected = with_status(state, STATUS_ELECTED, now_us);
    const struct node_set standing = with_status(state, STATUS_STANDING, now_us);
    const struct node_set waiting = with_status(state, STATUS_FOLLOWER, now_us);
    bool releasing = false;
    for (int i = 0; i < state->flight_count; i++)
        releasing |=
            state->flight[i].message == MESSAGE_RELEASE && state->flight[i].due_us >= now_us;

    if (set_count(elected) > 1) {
        text_addf(says, "%s ask for votes: each node has one", why_names(elected));
    } else if (!set_is_empty(elected)) {
        const uint8_t node = set_first(elected);
        const char *name = node_name(node);
        if (state_lease_pending(state, node))
            text_addf(says, "%s is leader, and its lease comes with this very step", name);
        else if (state->elect.policy == QUORUM_NONE)
            text_addf(says, "%s tells the others, and leads when ◉ is home", name);
        else if (state_votes(state, state_signers(state, node)) < needed)
            text_addf(says, "◉ goes round: %s needs %u of %u votes", name, needed,
                      set_count(voters));
        else text_addf(says, "%s has enough votes, and leads when ◉ is home", name);
    } else if (set_count(standing) > 1) {
        text_add(says, "each candidate stops the ◇ of worse ones");
    } else if (!set_is_empty(standing)) {
        text_addf(says, "◇ asks: is there a better candidate than %s?", why_names(standing));
    } else if (releasing) {
        text_add(says, "○ sets the others free to vote: nobody has to wait");
    } else if (!set_is_empty(waiting)) {
        summarize_waiting(state, waiting, now_us, says);
    } else {
        text_add(says, "nobody is awake to stand");
    }
}

void beliefs_summary(const struct state *state, int64_t now_us, struct summary *out) {
    const bool programs = state->elect.programs;
    const struct node_set leaders =
        programs ? beliefs_leaders(state, now_us) : state_leaders(state, now_us);
    bool started = false;
    for (uint8_t node = 0; node < state->elect.nodes; node++) started |= state->node[node].started;

    *out = (struct summary){ .tone = TONE_CALM, .remedy = REMEDY_NONE };
    struct text says = text_in(out->says, sizeof out->says);
    if (!started) {
        text_add(&says, "the nodes wait for their common start");
    } else if (set_is_empty(state_live(state))) {
        out->tone = TONE_WARN;
        out->remedy = REMEDY_REVIVE;
        text_add(&says, "every node is down");
    } else if (!writes_ready(&state->writes)) {
        text_add(&says, "starting: ready when every member answers and just one leads");
    } else if (set_count(leaders) == 1) {
        summarize_leader(state, set_first(leaders), now_us, out, &says);
    } else if (set_is_empty(leaders)) {
        if (programs) summarize_leaderless_programs(state, now_us, out, &says);
        else summarize_election(state, now_us, out, &says);
    } else {
        if (programs) summarize_rival_programs(state, leaders, out, &says);
        else summarize_split_brain(state, leaders, out, &says);
    }
}

/* ---- the page of beliefs --------------------------------------------------------------------- */

void beliefs_link(const struct state *state, uint8_t from, uint8_t to, struct text *out) {
    const uint8_t ends[] = { from, to };
    for (int i = 0; i < 2; i++) {
        const uint8_t x = ends[i], y = ends[1 - i];
        text_addf(out, "%s%s > %s %s", i > 0 ? ", " : "", node_name(x), node_name(y),
                  state_reaches(state, x, y) ? "open" : "cut");
        if (state_reaches(state, x, y) && state->delay_us[x][y] > 0)
            text_addf(out, ", slower by %s", why_time(state->delay_us[x][y]));
    }
    if (state_reaches(state, from, to) != state_reaches(state, to, from))
        text_add(out, ": one way only, so no message is acknowledged");
}

/* The groups of connected nodes, largest first, and then the nodes that do not run. */
static void describe_groups(const struct state *state, struct text *out) {
    for (struct node_set left = state_awake(state); !set_is_empty(left);) {
        struct node_set group = SET_EMPTY;
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            if (set_has(left, node) && set_count(state_component(state, node)) > set_count(group))
                group = state_component(state, node);
        }
        text_addf(out, "%s%s", out->length > 0 ? "; " : "", short_set(group).at);
        if (state->elect.policy != QUORUM_NONE)
            text_addf(out, ": %s, %s quorum", why_votes(state, group),
                      state_is_quorum(state, group) ? "a" : "no");
        left = set_minus(left, group);
    }
    const struct node_set down = set_minus(set_all(state->elect.nodes), state_live(state));
    const struct node_set stalled = set_minus(state_live(state), state_awake(state));
    if (!set_is_empty(down))
        text_addf(out, "%sdown: %s", out->length > 0 ? "; " : "", short_set(down).at);
    if (!set_is_empty(stalled))
        text_addf(out, "%sstalled: %s", out->length > 0 ? "; " : "", short_set(stalled).at);
}

static enum beliefs_case describe_rival_programs(const struct state *state, struct node_set leaders,
                                                 struct text *says, struct text *means) {
    const bool lingers = beliefs_old_leaders_linger(state, leaders);
    text_addf(says, "%s lead at once", why_names(leaders));
    if (lingers && !state->elect.system && set_count(state->availability.able) < 2)
        text_add(means, "legal: an old leader goes on until it hears of the new term");
    return lingers ? BELIEFS_OLD_LEADER : BELIEFS_VIOLATED;
}

/* Two nodes of the built-in election hold a lease, or claim the same term. */
static enum beliefs_case describe_violation(const struct state *state, struct node_set leaders,
                                            struct node_set pair, struct text *says,
                                            struct text *means) {
    const uint8_t one = set_first(leaders);
    const uint8_t other = set_count(leaders) > 1 ? set_first(set_without(leaders, one)) : NODE_NONE;
    if (other == NODE_NONE) {
        text_addf(says, "TWO LEADERS IN ONE TERM: %s both call themselves leader of term %s (S1)",
                  why_names(pair), words_term(state->node[set_first(pair)].term).at);
        text_add(means, "somebody voted for both in that term, or too few votes were enough");
    } else {
        const bool same = state->node[one].lease_term == state->node[other].lease_term;
        text_add(says, "SPLIT BRAIN: ");
        add_lease_terms(state, leaders, says);
        text_addf(says, " hold valid leases at once, in %s",
                  same ? "one term (S1, S2)" : "different terms (S2)");
        text_addf(means, "each may act as the leader; %s",
                  same ? "not even the fence tells their writes apart"
                       : "only the fence still orders their writes");
    }
    if (state->elect.policy == QUORUM_NONE)
        text_add(means, "; quorum none allows it: the textbook ring");
    return BELIEFS_VIOLATED;
}

static enum beliefs_case describe_leader(const struct state *state, uint8_t leader, int64_t now_us,
                                         struct text *says, struct text *means) {
    const struct node_set others = unaware(state, leader, now_us);
    const char *left = why_time(time_minus(state->node[leader].lease_us, now_us));
    const enum beliefs_case is = set_is_empty(others) ? BELIEFS_AGREED : BELIEFS_DIVIDED;
    const char *agreed =
        state->elect.programs ? ", and nobody says otherwise" : ", and all who run acknowledge it";
    text_addf(says, "%s leads", node_name(leader));
    term_say(" ", state->node[leader].lease_term, says);
    if (is == BELIEFS_AGREED)
        text_add(says, verb(state_awake(state), ", alone: nobody else runs", agreed));
    else
        text_addf(says, "; %s %s not acknowledge it", why_names(others),
                  verb(others, "does", "do"));
    if (state->elect.programs) return is;

    if (!state_reaches_quorum(state, leader))
        text_addf(means, "yet it cannot renew, it reaches no quorum: its lease runs out in %s",
                  left);
    else if (set_is_empty(others))
        text_addf(means, "its lease runs for another %s, every promise to it for longer", left);
    else if (set_is_empty(set_minus(others, state_component(state, leader))))
        text_add(means, "legal: its next heartbeat tells them");
    else text_add(means, "legal: it does not reach them, and without a quorum they elect nobody");
    return is;
}

static enum beliefs_case describe(const struct state *state, int64_t now_us, struct text *says,
                                  struct text *means) {
    const bool programs = state->elect.programs;
    const struct node_set leaders =
        programs ? beliefs_leaders(state, now_us) : state_leaders(state, now_us);
    const struct node_set pair = pair_in_one_term(state, state_claimants(state));
    const uint8_t leader = set_first(leaders), old = set_first(state_lapsed(state, now_us));
    if (programs && set_count(leaders) > 1)
        return describe_rival_programs(state, leaders, says, means);
    if (!programs && (set_count(leaders) > 1 || !set_is_empty(pair)))
        return describe_violation(state, leaders, pair, says, means);
    if (!programs && old != NODE_NONE) {
        text_addf(says,
                  "%s still calls itself leader of term %s, but its lease is over: it cannot act",
                  node_name(old), words_term(state->node[old].term).at);
        if (leader == NODE_NONE)
            text_add(means, "legal: a lease ends by the clock alone, and nobody else leads yet");
        else
            text_addf(means, "legal: %s leads term %s with the only valid lease", node_name(leader),
                      words_term(state->node[leader].lease_term).at);
        text_addf(means, "; %s steps down %s", node_name(old),
                  state->node[old].stalled ? "when it wakes" : "in its next step");
        return BELIEFS_OLD_LEADER;
    }
    if (leader != NODE_NONE) return describe_leader(state, leader, now_us, says, means);
    text_add(says, "nobody leads"); /* the status line says why */
    return BELIEFS_NOBODY;
}

void beliefs_explain(const struct state *state, int64_t now_us, struct beliefs *out) {
    struct text says = text_in(out->says, sizeof out->says);
    struct text means = text_in(out->means, sizeof out->means);
    struct text groups = text_in(out->groups, sizeof out->groups);
    describe_groups(state, &groups);
    out->is = describe(state, now_us, &says, &means);
}
