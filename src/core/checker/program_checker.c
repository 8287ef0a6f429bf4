/* Checks external programs, based on what they report: a role, and optionally a term, a lease and
 * the leader that they follow.  The properties are:
 *
 *  node protocol     no program exits or violates the protocol
 *  election safety   with terms: one leader per term
 *  single leader     with leases: no overlap; without terms: at most `overlap`
 *  vote and term     with terms: a node's term never decreases, even across restarts
 *  known leader      a followed node is the leader, or may have been elected
 *  recovery          with `recover`: a leader exists that soon after the last fault,
 *                    and a leader of an older term steps down within that time
 *
 * `overlap` and `recover` are user settings.  Polled nodes follow the same rules, but their reports
 * need confirmation and arrive too late for the known leader check.
 */
#include "core/checker/program_checker.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/reasons.h"
#include "core/checker/hints.h"
#include "core/checker/busy_checker.h"
#include "core/checker/safety_checker.h"
#include "core/checker/stability_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/term_set.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* A node may learn that it leads only from a timer, or after querying another node. */
#define GRACE_MIN_US US_PER_S
/* All lines of one response are read within this time. */
#define RESPONSE_US (25 * US_PER_MS)
/* A run is extended by at most this much to wait for a message. */
#define WAIT_MAX_US (10 * US_PER_S)
/* A poll may read the role and the term at different times, or a term that is not yet on disk.  A
 * report is confirmed once it is unchanged for this long, which takes two more polls. */
#define CONFIRM_US (500 * US_PER_MS)

void program_checker_init(struct monitor *monitor) {
    const struct cluster_config *cluster = &monitor->header.cluster;
    struct program_checker *self = &monitor->programs;
    *self = (struct program_checker){ .reported_leaderless_us = TIME_NEVER };
    if (monitor->header.programs.overlap_us > 0)
        self->max_overlap_us = monitor->header.programs.overlap_us;
    else
        self->max_overlap_us = time_max(OVERLAP_HOPS * cluster->timers.hop_us, OVERLAP_MIN_US);

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        self->node[i].term = TERM_NONE;
        self->node[i].min_term = TERM_NONE;
        self->node[i].confirm_at_us = TIME_NEVER;
        self->node[i].sent_us = TIME_DISTANT_PAST;
        self->node[i].last_loss_us = TIME_DISTANT_PAST;
        self->node[i].leading_since_us = TIME_NEVER;
    }
}

static bool is_applicable(const struct monitor *monitor, enum property property) {
    return property_applies(property, monitor->header.subject, monitor->header.cluster.policy);
}

/* Returns true if an election should succeed: a majority of the voters is running and connected,
 * and no messages are delayed or lost. */
static bool is_quiescent(const struct state *state) {
    return (state->link_faults & (1u << COMMAND_DELAY | 1u << COMMAND_LOSS)) == 0 &&
           set_is_empty(state->obstructed) && state_can_elect(state);
}

/* ---- election safety, and vote and term ---- */

/* Returns true if the reported terms are durable terms of the election under test. */
static bool has_durable_terms(const struct monitor *monitor) {
    return !monitor->header.programs.has_nonmonotonic_terms && !monitor->state.is_multi_primary &&
           is_applicable(monitor, PROPERTY_VOTE_AND_TERM);
}

/* Records that `leader` leads `term`, which refutes claims about other nodes in that term as of
 * now_us. */
static void refute_claims(struct program_checker *self, uint8_t leader, uint32_t term,
                          int64_t now_us) {
    for (int i = 0; i < self->claim_count; i++) {
        struct follow_claim *claim = &self->claim[i];
        if (claim->term != term || claim->other_leader != NODE_NONE)
            continue;

        claim->other_leader = leader;
        claim->due_us = time_max(claim->due_us, now_us);
    }
}

/* Records a leader, and reports each other node that has led the same term. */
static void check_leader(struct monitor *monitor, uint8_t leader, uint32_t term) {
    struct program_checker_node *node = &monitor->programs.node[leader];
    node->ever_led = true;
    if (term == TERM_NONE)
        return;

    refute_claims(&monitor->programs, leader, term, monitor->state.now_us);

    const struct node_set competitors =
        safety_checker_record_leader(&monitor->safety, leader, term);
    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (!set_has(competitors, i))
            continue;

        struct violations *found = &monitor->found;
        struct text text =
            node->confirm_at_us < found->now_us
                ? violations_add_overdue(found, node->confirm_at_us, PROPERTY_ELECTION_SAFETY, "%s",
                                         node_name(leader))
                : violations_add(found, PROPERTY_ELECTION_SAFETY, "%s", node_name(leader));
        text_appendf(&text, " leads in term %s, in which %s has led", short_term(term).data,
                     node_name(i));
    }
}

/* Returns true if the node's last report reflects its current state.  Polling a node that is
 * shutting down may return an empty status. */
static bool is_responsive(const struct state *state, uint8_t node) {
    return !state->subject->is_polled ||
           (set_has(set_minus(state_running(state), state->partly_down), node) &&
            state->node[node].stop_cause != STOP_SHUTDOWN &&
            !role_is_unresponsive(state->node[node].role_name));
}

/* Treats a polled node's last report as confirmed. */
static void confirm_report(struct monitor *monitor, uint8_t node_id) {
    struct program_checker_node *node = &monitor->programs.node[node_id];
    if (has_durable_terms(monitor) && is_responsive(&monitor->state, node_id)) {
        if (!node->has_disk_fault)
            node->min_term = node->term;
        if (monitor->state.node[node_id].role == ROLE_LEADER)
            check_leader(monitor, node_id, node->term);
    }

    node->confirm_at_us = TIME_NEVER;
}

void program_checker_handle_data_loss(struct monitor *monitor, uint8_t node_id) {
    struct program_checker *self = &monitor->programs;
    self->node[node_id].min_term = TERM_NONE;
    self->node[node_id].confirm_at_us = TIME_NEVER;
    self->node[node_id].has_stored = false;

    self->lost_data = set_with(self->lost_data, node_id);
    if (!state_is_majority(&monitor->state, self->lost_data))
        return;

    /* A majority may now hold an election in any term.  Only a current leader keeps its terms. */
    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (i != node_id && monitor->state.node[i].role == ROLE_LEADER)
            continue;

        monitor->safety.node[i].led_terms = (struct term_set){};
        self->node[i].maybe_led_any_term |= self->node[i].ever_led;
    }
}

/* Returns true for a role such as "Leader", "leading" or "master".  Only "leader" counts as
 * leading, so these produce a hint. */
static bool looks_like_leader_role(const char *role) {
    static const char *const prefixes[] = { "lead", "master", "primary", "coordinator", "active" };
    for (size_t i = 0; i < COUNT_OF(prefixes); i++) {
        if (text_find(role, strlen(role), prefixes[i]) == 0)
            return true;
    }

    return false;
}

static void report_term_regression(struct monitor *monitor, const struct event *event) {
    const struct program_checker_node *node = &monitor->programs.node[event->node];
    struct text text = violations_add(
        &monitor->found, PROPERTY_VOTE_AND_TERM, "%s fell from term %s to %s",
        node_name(event->node), short_term(node->min_term).data, short_term(event->term).data);
    if (!node->restarted)
        return;

    text_append(&text, ": it was revived");
    if (!monitor->state.subject->speaks_node_protocol)
        text_append(&text, ", and had not lost its disk");
    else if (node->disk_failed)
        text_append(&text, ", and had stored nothing since its disk failed");
    else if (node->has_stored)
        text_append(&text, " and did not restore the term from what it had stored");
    else
        text_append(&text, " and had stored nothing");
}

static void check_term(struct monitor *monitor, const struct event *event) {
    struct program_checker_node *node = &monitor->programs.node[event->node];
    const bool is_polled = monitor->state.subject->is_polled;
    if (term_is_newer(node->min_term, event->term)) {
        report_term_regression(monitor, event);
        node->min_term = event->term;
    }

    if (!is_polled)
        node->min_term = event->term;
    else if (event->term != node->term || node->restarted || event->role == ROLE_LEADER)
        node->confirm_at_us = event->t_us + CONFIRM_US;

    monitor->programs.reports_term = true;
    node->term = event->term;
    node->restarted = false;
}

/* For polled nodes, confirm_report() does this check later. */
static void check_leader_report(struct monitor *monitor, const struct event *event) {
    if (!monitor->state.subject->is_polled)
        check_leader(monitor, event->node, event->term);
}

static void check_role(struct monitor *monitor, const struct event *event) {
    struct program_checker_node *node = &monitor->programs.node[event->node];
    if (event->term != TERM_NONE && has_durable_terms(monitor) &&
        is_responsive(&monitor->state, event->node))
        check_term(monitor, event);

    /* A node that has led and reports the leader role again may only be announcing a higher term,
     * so it does not yet count as leading that term. */
    if (event->role != ROLE_LEADER) {
        if (looks_like_leader_role(event->role_name))
            memcpy(monitor->programs.misnamed_role, event->role_name, sizeof event->role_name);
    } else if (!monitor->state.node[event->node].has_led) {
        check_leader_report(monitor, event);
    } else if (event->term != TERM_NONE) {
        term_set_add(&node->maybe_led_terms,
                     event->term); /* a LEASE follows if it leads this term */
    }
}

/* Records which nodes a `disk` command prevents from storing a term. */
static void track_disks(struct program_checker *self, const struct command *command) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (!set_has(command->nodes, i))
            continue;

        self->node[i].disk_failed |= command->fails;
        self->node[i].has_disk_fault = command_is_fault(command);
    }
}

/* ---- single leader ---- */

/* Updates since when each node has led continuously; a paused node does not count.  Clears a node's
 * reported overlaps when it starts or stops leading, so that a new overlap is reported. */
static void track_leaders(struct program_checker *self, const struct state *state) {
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        struct program_checker_node *node = &self->node[i];
        const bool leads = state_is_leader(state, i, state->now_us) && !state->node[i].paused;
        /* node->lease_until_us is from the previous call.  If that lease has expired since,
         * leadership was interrupted, even if there is a new lease. */
        const bool led =
            node->leading_since_us != TIME_NEVER && state->now_us <= node->lease_until_us;
        node->lease_until_us = state->node[i].lease_until_us;
        if (leads && led)
            continue;

        node->leading_since_us = leads ? state->now_us : TIME_NEVER;
        node->reported_overlaps = SET_EMPTY;
        for (uint8_t k = 0; k < state->cluster.node_count; k++) {
            self->node[k].reported_overlaps = set_without(self->node[k].reported_overlaps, i);
        }
    }
}

static void mark_overlap(struct program_checker *self, uint8_t a, uint8_t b) {
    self->node[a].reported_overlaps = set_with(self->node[a].reported_overlaps, b);
    self->node[b].reported_overlaps = set_with(self->node[b].reported_overlaps, a);
}

/* Reports each other lease that overlaps that of `holder`.  check_overlaps() handles leaders that
 * report no lease expiry. */
static void check_lease(struct monitor *monitor, uint8_t holder) {
    const struct state *state = &monitor->state;
    if (state->node[holder].lease_until_us == TIME_NEVER)
        return;

    monitor->programs.reports_lease = true;
    if (!state_is_leader(state, holder, state->now_us))
        return;

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (i == holder || set_has(monitor->programs.node[holder].reported_overlaps, i))
            continue;
        if (state->node[i].lease_until_us == TIME_NEVER ||
            !state_is_leader(state, i, state->now_us))
            continue;

        violations_add(&monitor->found, PROPERTY_SINGLE_LEADER,
                       "%s holds a lease while %s's runs for another %s", node_name(holder),
                       node_name(i),
                       short_time(state->node[i].lease_until_us - state->now_us).data);
        mark_overlap(&monitor->programs, holder, i);
    }
}

/* Of two leaders, returns the one whose term is older, or NODE_NONE. */
static uint8_t older_leader(const struct state *state, uint8_t a, uint8_t b) {
    const uint32_t one = state->node[a].lease_term, other = state->node[b].lease_term;
    if (one == TERM_NONE || other == TERM_NONE || one == other || state->is_multi_primary)
        return NODE_NONE;
    return one < other ? a : b;
}

/* Returns true if the overlap limit applies to these two leaders.  Durable terms fence the older
 * leader unless it relies on a lease.  Multiple primaries compete only while partitioned. */
static bool are_competing(const struct monitor *monitor, uint8_t a, uint8_t b) {
    const struct program_checker *self = &monitor->programs;
    if (monitor->state.is_multi_primary)
        return !state_is_same_leader_group(&monitor->state, a, b);

    const uint8_t older = older_leader(&monitor->state, a, b);
    const bool has_lease = older != NODE_NONE && self->node[older].lease_until_us != TIME_NEVER;
    return has_lease || self->node[a].term == TERM_NONE || self->node[b].term == TERM_NONE;
}

/* Returns when the current overlap ends if nothing else happens, or TIME_DISTANT_PAST. */
static int64_t overlap_until_us(const struct monitor *monitor) {
    const struct program_checker_node *node = monitor->programs.node;
    int64_t until_us = TIME_DISTANT_PAST;
    for (uint8_t a = 0; a < monitor->state.cluster.node_count; a++) {
        for (uint8_t b = 0; b < a && node[a].leading_since_us != TIME_NEVER; b++) {
            if (node[b].leading_since_us != TIME_NEVER && are_competing(monitor, a, b))
                until_us =
                    time_max(until_us, time_min(node[a].lease_until_us, node[b].lease_until_us));
        }
    }

    return until_us;
}

/* Accumulates the overlap time up to this event. */
static void track_overlap(struct monitor *monitor, const struct event *event) {
    struct overlap_tracker *self = &monitor->programs.overlap;
    const int64_t now_us = event->t_us, until_us = overlap_until_us(monitor);
    if (event->kind == EVENT_COMMAND && command_is_fault(&event->command)) {
        self->fault_us = now_us;
        self->is_reported = false;
    }

    const int64_t lasted_us = time_min(self->until_us, now_us);
    overlap_sum_extend(&self->sum, lasted_us - self->from_us, lasted_us, self->fault_us);
    if (until_us > now_us && self->until_us <= now_us) {
        self->from_us = now_us;
        overlap_sum_start_next(&self->sum);
        overlap_sum_extend(&self->sum, 0, now_us, self->fault_us);
    }

    self->until_us = time_max(until_us, lasted_us);
}

/* Returns when the overlap of two leaders began to count.  For multiple primaries, that is no
 * earlier than the last fault. */
static int64_t overlap_since_us(const struct monitor *monitor, uint8_t a, uint8_t b) {
    const struct program_checker *self = &monitor->programs;
    const int64_t from_us =
        time_max(self->node[a].leading_since_us, self->node[b].leading_since_us);
    return monitor->state.is_multi_primary ? time_max(from_us, self->last_fault_us) : from_us;
}

/* Returns when two leaders violate the single leader property, or TIME_NEVER.  Overlaps are summed
 * until the sum has been reported.  After that, only an overlap that is too long by itself is
 * reported. */
static int64_t split_brain_deadline_us(const struct monitor *monitor, uint8_t a, uint8_t b) {
    const struct overlap_tracker *overlap = &monitor->programs.overlap;
    const int64_t from_us = overlap_since_us(monitor, a, b);
    if (!are_competing(monitor, a, b))
        return TIME_NEVER;

    int64_t counted_from_us = from_us;
    if (!overlap->is_reported && overlap->until_us > from_us)
        counted_from_us = time_min(from_us, overlap->from_us - overlap->sum.earlier_us);
    return time_max(from_us, time_plus(counted_from_us, monitor->programs.max_overlap_us));
}

/* Returns when the leader of the older term violates recovery by not stepping down, or
 * TIME_NEVER. */
static int64_t stale_leader_deadline_us(const struct monitor *monitor, uint8_t a, uint8_t b,
                                        int64_t from_us) {
    const struct program_config *limits = &monitor->header.programs;
    const struct state *state = &monitor->state;
    if (limits->recover_us == 0 || older_leader(state, a, b) == NODE_NONE)
        return TIME_NEVER;
    if (!limits->is_recover_assumed)
        return time_plus(from_us, limits->recover_us);

    /* Without an explicit limit, it need not step down before it can reach its successor. */
    if (!set_has(cuts_two_way_peers(&state->cuts, a), b) || !is_quiescent(state))
        return TIME_NEVER;
    return time_plus(time_max(from_us, monitor->programs.last_fault_us), limits->recover_us);
}

/* The deadline for one of two leaders to step down, and the property violated otherwise. */
struct overlap_limit {
    int64_t deadline_us;
    enum property property;
};

/* The deadline is TIME_NEVER if the nodes are not both leaders, a lease expires first, or the
 * overlap was already reported. */
static struct overlap_limit overlap_limit_of(const struct monitor *monitor, uint8_t one,
                                             uint8_t other) {
    const struct program_checker_node *a = &monitor->programs.node[one];
    const struct program_checker_node *b = &monitor->programs.node[other];
    const int64_t from_us = time_max(a->leading_since_us, b->leading_since_us);
    if (from_us == TIME_NEVER || set_has(a->reported_overlaps, other))
        return (struct overlap_limit){ .deadline_us = TIME_NEVER };

    const int64_t split_us = split_brain_deadline_us(monitor, one, other);
    const int64_t end_us =
        time_min(split_us, stale_leader_deadline_us(monitor, one, other, from_us));
    return (struct overlap_limit){
        .deadline_us =
            end_us < time_min(a->lease_until_us, b->lease_until_us) ? end_us : TIME_NEVER,
        .property = end_us == split_us ? PROPERTY_SINGLE_LEADER : PROPERTY_RECOVERY,
    };
}

static void report_split_brain(struct monitor *monitor, uint8_t a, uint8_t b, int64_t deadline_us) {
    struct program_checker *self = &monitor->programs;
    struct text text = violations_add_overdue(&monitor->found, deadline_us, PROPERTY_SINGLE_LEADER,
                                              "%s and %s lead at once", node_name(b), node_name(a));
    const bool is_sum = deadline_us - overlap_since_us(monitor, a, b) < self->max_overlap_us;
    if (self->max_overlap_us != OVERLAP_FORBIDDEN_US)
        text_appendf(&text, "%s more than %s", is_sum ? OVERLAP_SUM_TEXT : " for",
                     short_time(self->max_overlap_us).data);
    if (monitor->state.is_multi_primary)
        text_append(&text, ", and do not reach each other");

    self->overlap.is_reported = true;
    self->overlap_was_partitioned |= !set_has(cuts_two_way_peers(&monitor->state.cuts, a), b);
}

static void report_stale_leader(struct monitor *monitor, uint8_t a, uint8_t b,
                                int64_t deadline_us) {
    const struct state *state = &monitor->state;
    const uint8_t older = older_leader(state, a, b), newer = older == a ? b : a;

    violations_add_overdue(&monitor->found, deadline_us, PROPERTY_RECOVERY,
                           "%s still leads in term %s, for more than %s beside %s in term %s",
                           node_name(older), short_term(state->node[older].lease_term).data,
                           short_time(monitor->header.programs.recover_us).data, node_name(newer),
                           short_term(state->node[newer].lease_term).data);
}

static void check_overlaps(struct monitor *monitor) {
    for (uint8_t a = 0; a < monitor->state.cluster.node_count; a++) {
        for (uint8_t b = 0; b < a; b++) {
            const struct overlap_limit limit = overlap_limit_of(monitor, a, b);
            if (!violations_check_deadline(&monitor->found, limit.deadline_us))
                continue;

            if (limit.property == PROPERTY_SINGLE_LEADER)
                report_split_brain(monitor, a, b, limit.deadline_us);
            else
                report_stale_leader(monitor, a, b, limit.deadline_us);
            mark_overlap(&monitor->programs, a, b);
        }
    }
}

/* ---- known leader ----
 *
 * "I follow B in term 3" can be true before B reports it: B may notify the others first, or a third
 * node may have chosen B.  The claim therefore stays open until the messages in flight to B have
 * arrived and B has run for a grace period.  If one of them was lost, or arrived when B was in a
 * later term, the claim cannot be checked.
 *
 * An elected node may also legitimately never lead: its lease came too late, or its first heartbeat
 * got no reply.  A claim is thus false only if B cannot have been elected: another node has led
 * that term, or B has never sent a message.  The model checker applies the same rule to programs.
 */

/* Returns the end of the grace period in which a leader need not yet have reported its role. */
static int64_t grace_end_us(const struct program_checker *self, int64_t from_us) {
    return time_plus(from_us, time_max(self->max_overlap_us, GRACE_MIN_US));
}

/* Returns true unless the node certainly has not led `term` (any term, for TERM_NONE).  There is no
 * certainty if it crashed before it could report, the term is too old to be recorded, or it led
 * without reporting terms. */
static bool may_have_led(const struct monitor *monitor, uint8_t leader, uint32_t term) {
    const struct program_checker_node *node = &monitor->programs.node[leader];
    if (term == TERM_NONE)
        return node->ever_led || node->maybe_ever_led;
    return term_set_may_have(&monitor->safety.node[leader].led_terms, term) ||
           term_set_may_have(&node->maybe_led_terms, term) || node->maybe_led_any_term ||
           (node->ever_led && node->term == TERM_NONE);
}

/* A node that has never sent a message cannot have requested votes. */
static bool has_never_sent(const struct program_checker *self, uint8_t node) {
    return self->node[node].sent_us == TIME_DISTANT_PAST;
}

/* Returns a node that is known to have led this term, or NODE_NONE. */
static uint8_t leader_of_term(const struct monitor *monitor, uint32_t term) {
    for (uint8_t i = 0; i < monitor->state.cluster.node_count && term != TERM_NONE; i++) {
        if (term_set_has(&monitor->safety.node[i].led_terms, term))
            return i;
    }

    return NODE_NONE;
}

static void report_claim(struct monitor *monitor, const struct follow_claim *claim) {
    struct text text = violations_add_overdue(&monitor->found, claim->due_us, PROPERTY_KNOWN_LEADER,
                                              "%s follows %s", node_name(claim->follower),
                                              node_name(claim->leader));
    if (claim->term == TERM_NONE) {
        text_append(&text, ", which never had the role `leader`");
        if (claim->other_leader != NODE_NONE)
            text_appendf(&text, ", although %s leads and reaches it",
                         node_name(claim->other_leader));
        return;
    }

    text_appendf(&text, " in term %s, in which ", short_term(claim->term).data);
    if (claim->other_leader != NODE_NONE)
        text_appendf(&text, "%s has led and %s has not", node_name(claim->other_leader),
                     node_name(claim->leader));
    else
        text_appendf(&text, "%s never had the role `leader`", node_name(claim->leader));
}

/* Without terms, a claim is refuted if the follower maintains it although another leader has been
 * able to reach it, undisturbed, for the grace period.  Reports that case.  Returns true if the
 * claim must stay open. */
static bool check_termless_claim(struct monitor *monitor, const struct follow_claim *claim) {
    const struct state *state = &monitor->state;
    const struct state_node *follower = &state->node[claim->follower];
    const uint8_t leader = set_first(state->availability.leaders);
    if (follower->follows != claim->leader)
        return false;
    if (leader == NODE_NONE || leader == claim->follower || follower->paused ||
        !is_quiescent(state) || !set_has(cuts_two_way_peers(&state->cuts, leader), claim->follower))
        return true;

    struct follow_claim refuted = *claim;
    const int64_t since_us = time_max(state->availability.since_us, state->disturbed_us);
    refuted.other_leader = leader;
    refuted.due_us = time_max(claim->due_us, grace_end_us(&monitor->programs, since_us));
    if (refuted.due_us >= state->availability.until_us ||
        !violations_check_deadline(&monitor->found, refuted.due_us))
        return true;

    report_claim(monitor, &refuted);
    return false;
}

/* Resolves the open claims.  Drops a claim whose leader may have led.  Keeps one that is not yet
 * due, or that a later leader of its term could refute.  The rest are violations, unless a message
 * to the leader may have been lost. */
static void check_claims(struct monitor *monitor) {
    struct program_checker *self = &monitor->programs;
    int open_count = 0;
    for (int i = 0; i < self->claim_count; i++) {
        const struct follow_claim claim = self->claim[i];
        if (may_have_led(monitor, claim.leader, claim.term))
            continue;

        const bool is_refuted =
            claim.other_leader != NODE_NONE || has_never_sent(self, claim.leader);
        if (claim.inbound_count > 0 || monitor->state.node[claim.leader].paused ||
            !violations_check_deadline(&monitor->found, claim.due_us))
            self->claim[open_count++] = claim;
        else if (!claim.may_be_lost && is_refuted)
            report_claim(monitor, &claim);
        else if (!claim.may_be_lost &&
                 (claim.term != TERM_NONE || check_termless_claim(monitor, &claim)))
            self->claim[open_count++] = claim;
    }

    self->claim_count = open_count;
}

/* Frees a slot in a full table if the oldest claim is past its deadline. */
static void evict_oldest_claim(struct program_checker *self, int64_t now_us) {
    if (self->claim_count < CLAIMS_MAX || self->claim[0].due_us >= now_us)
        return;

    self->claim_count--;
    memmove(self->claim, self->claim + 1, (size_t)self->claim_count * sizeof *self->claim);
}

/* Opens a claim for an EVENT_FOLLOW, unless one for the same leader and term is open already or
 * the table is full. */
static void add_claim(struct monitor *monitor, const struct event *event) {
    struct program_checker *self = &monitor->programs;
    const struct program_checker_node *leader = &self->node[event->leader];
    for (int i = 0; i < self->claim_count; i++) {
        if (self->claim[i].leader == event->leader && self->claim[i].term == event->term)
            return;
    }

    evict_oldest_claim(self, event->t_us);
    if (self->claim_count == CLAIMS_MAX)
        return;

    self->claim[self->claim_count++] = (struct follow_claim){
        .follower = event->node,
        .leader = event->leader,
        .other_leader = leader_of_term(monitor, event->term),
        .term = event->term,
        .claimed_us = event->t_us,
        .due_us = grace_end_us(self, event->t_us),
        .last_id = self->last_id,
        .inbound_count = leader->inbound_count,
        .may_be_lost = event->t_us <= grace_end_us(self, leader->last_loss_us),
    };
}

/* Handles a delivered or dropped message.  If it was sent before a claim about its receiver, it may
 * be the message that makes the receiver lead.  The claim's grace period restarts, and the claim
 * cannot be checked if the message was lost or outdated. */
static void on_arrival(struct monitor *monitor, const struct event *event) {
    struct program_checker *self = &monitor->programs;
    struct program_checker_node *node = &self->node[event->to];

    /* The model checker handles full links itself. */
    const bool is_exempt =
        monitor->header.engine == ENGINE_CHECK && event->drop_reason == DROP_FULL;
    const bool lost = event->kind == EVENT_DROP && !is_exempt;
    if (node->inbound_count > 0)
        node->inbound_count--;
    if (lost)
        node->last_loss_us = event->t_us;

    for (int i = 0; i < self->claim_count; i++) {
        struct follow_claim *claim = &self->claim[i];

        /* Message IDs increase in send order. */
        if (claim->leader != event->to || event->id > claim->last_id)
            continue;
        /* A receiver past the claim's term may ignore the message.  A claim without a term is never
         * outdated, because TERM_NONE is the largest value. */
        if (lost || (node->term != TERM_NONE && node->term > claim->term))
            claim->may_be_lost = true;
        if (claim->inbound_count > 0)
            claim->inbound_count--;

        claim->due_us = grace_end_us(self, event->t_us);
    }
}

/* Updates the claims about a node that resumes, finishes a `store` or stops.  A node that stops
 * during a response may have led without reporting it. */
static void on_resume_or_stop(struct program_checker *self, const struct event *event) {
    struct program_checker_node *node = &self->node[event->node];
    const bool stops = event->kind == EVENT_STOP;
    for (int i = 0; i < self->claim_count; i++) {
        struct follow_claim *claim = &self->claim[i];
        if (claim->leader != event->node)
            continue;

        /* It could not report while it was paused. */
        if (event->kind == EVENT_RESUME || node->is_hung)
            claim->due_us = grace_end_us(self, event->t_us);
        if (stops)
            claim->may_be_lost = true;
    }

    if (event->kind == EVENT_RESUME) {
        node->confirm_at_us = time_max(node->confirm_at_us, event->t_us + CONFIRM_US);
        return;
    }

    /* A response lasts until its value is stored. */
    if (node->hung_after_send)
        node->sent_us = event->t_us;
    node->is_hung = false;
    node->hung_after_send = false;
    if (!stops)
        return;

    node->restarted = true;
    node->last_loss_us = event->t_us;
    self->last_fault_us = event->t_us;
    if (event->t_us > time_plus(node->sent_us, RESPONSE_US))
        return;

    /* It may have become the leader in the response during which it crashed. */
    node->maybe_ever_led = true;
    if (node->sent_term != TERM_NONE)
        term_set_add(&node->maybe_led_terms, node->sent_term);
    else
        node->maybe_led_any_term = true;
}

/* ---- recovery: a leader within `recover` ---- */

/* Returns true if `leader` serves a majority.  It serves the nodes that it reaches directly, and
 * those that follow it in their current term and reach it indirectly (such as through a database).
 * If no node reports its leader, any leader counts. */
static bool serves_majority(const struct monitor *monitor, uint8_t leader) {
    const struct state *state = &monitor->state;
    const struct node_set group = state_component(state, leader);
    struct node_set served = cuts_two_way_peers(&state->cuts, leader);

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        const struct state_node *other = &state->node[i];
        const bool current = set_has(group, i) && !term_is_newer(other->term, other->follows_term);
        if (other->role == ROLE_FOLLOWER && other->follows == leader && current)
            served = set_with(served, i);
    }

    return !monitor->programs.reports_leader || state_is_majority(state, served);
}

/* Returns since when no leader serves a majority, or TIME_NEVER.  `now` also reflects a lease that
 * has expired since the last event. */
static int64_t leaderless_since_us(const struct program_checker *self,
                                   const struct availability *now) {
    return set_is_empty(now->leaders) ? time_min(now->since_us, self->leaderless_from_us)
                                      : self->leaderless_from_us;
}

/* Returns the deadline for a leader to serve a majority: `recover` after the last fault or the loss
 * of the leader, whichever is later.  Returns TIME_NEVER if recovery is not being checked, is
 * complete, or was already reported for this period. */
static int64_t recovery_deadline_us(const struct monitor *monitor, const struct availability *now) {
    const int64_t since_us = leaderless_since_us(&monitor->programs, now);
    if (monitor->header.programs.recover_us == 0 || since_us == TIME_NEVER)
        return TIME_NEVER;
    if (monitor->programs.reported_leaderless_us == since_us || !is_quiescent(&monitor->state))
        return TIME_NEVER;

    const int64_t quiescent_us =
        time_max(monitor->programs.last_fault_us, monitor->programs.can_elect_since_us);
    return time_max(quiescent_us, since_us) + monitor->header.programs.recover_us;
}

/* Only links between running nodes matter.  Check-quorum helps against a one-way partition only if
 * some node still claims to lead. */
static void record_partition_kind(struct program_checker *self, const struct state *state) {
    const struct node_set running = state_running(state);
    bool is_one_way = false, is_partial = false;
    for (struct node_set rest = running; !set_is_empty(rest);) {
        const uint8_t node = set_pop(&rest);
        const struct node_set peers = cuts_two_way_peers(&state->cuts, node);
        const struct node_set reached = set_minus(running, state->cuts.blocked[node]);
        is_one_way |= !set_is_empty(set_minus(reached, peers));
        is_partial |= !set_is_empty(set_minus(state_component(state, node), peers));
    }

    const bool has_claimant = !set_is_empty(set_intersect(state_claimants(state), running));
    self->stuck_partition = is_one_way && has_claimant ? STUCK_ONE_WAY
                            : is_partial               ? STUCK_PARTIAL
                                                       : STUCK_NONE;
}

static bool leader_reaches_any(const struct state *state, struct node_set nodes) {
    const struct node_set leaders = state_running_leaders(state, state->now_us);
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (set_has(leaders, i) && !set_is_empty(set_minus(nodes, state->cuts.blocked[i])))
            return true;
    }

    return false;
}

/* Called when recovery or an expectation fails.  Records the nodes that may be undeclared
 * non-voters, if that would explain the failure. */
static void record_suspected_non_voters(struct monitor *monitor, int64_t failed_us) {
    /* The symptom is a group that is a majority only with nodes that never became candidates,
     * although they were without a leader for longer than a failover takes. */
    struct program_checker *self = &monitor->programs;
    const struct state *state = &monitor->state;
    if (voters_are_specified(&state->voters) || !self->reports_candidate)
        return;

    const struct availability now = state_availability(state, failed_us);
    const int64_t since_us = time_max(leaderless_since_us(self, &now), self->last_fault_us);
    if (!is_quiescent(state) ||
        failed_us < time_plus(since_us, state->cluster.timers.vote_timeout_us))
        return;

    /* If all nodes are connected, so are all voters. */
    const struct node_set group = state_main_component(state);
    if (set_equal(group, set_all(state->cluster.node_count)))
        return;

    const struct node_set never_candidates = set_minus(group, self->past_candidates);
    if (!state_is_majority(state, set_minus(group, never_candidates)) &&
        !leader_reaches_any(state, never_candidates))
        self->suspected_non_voters = never_candidates;
}

static void check_recovery(struct monitor *monitor, int64_t now_us) {
    const int64_t recover_us = monitor->header.programs.recover_us;
    if (recover_us == 0)
        return;

    /* Excludes leaders whose lease has expired by now_us. */
    const struct availability now = state_availability(&monitor->state, now_us);
    const int64_t deadline_us = recovery_deadline_us(monitor, &now);
    if (!violations_check_deadline(&monitor->found, deadline_us)) {
        /* The timer can also start without an event, when a lease expires. */
        (void)violations_check_deadline(&monitor->found, time_plus(now.until_us, recover_us));
        return;
    }

    monitor->programs.reported_leaderless_us = leaderless_since_us(&monitor->programs, &now);
    record_suspected_non_voters(monitor, deadline_us);
    record_partition_kind(&monitor->programs, &monitor->state);
    struct text text =
        violations_add_overdue(&monitor->found, deadline_us, PROPERTY_RECOVERY, "nobody leads");
    const struct node_set leaders = state_running_leaders(&monitor->state, deadline_us + 1);
    if (!set_is_empty(leaders)) {
        text_appendf(&text, " but %s, which lacks a two-way link with most %s,",
                     short_set(leaders).data,
                     voters_are_specified(&monitor->state.voters) ? "voters" : "nodes");
    }

    const char *since = "the loss of the leader";
    if (recover_us == deadline_us)
        since = "the start";
    else if (monitor->programs.last_fault_us + recover_us == deadline_us)
        since = "the last fault";
    else if (monitor->programs.can_elect_since_us + recover_us == deadline_us)
        since = "the change of the voters";
    text_appendf(&text, " %s after %s", short_time(recover_us).data, since);
}

/* Tracks candidates and whether an election is possible.  A voter change that makes it possible
 * restarts the recovery timer, like the end of a fault. */
static void track_voters(struct program_checker *self, const struct state *state,
                         const struct event *event) {
    if (event->kind == EVENT_ROLE && event->role != ROLE_FOLLOWER) {
        self->past_candidates = set_with(self->past_candidates, event->node);
        self->reports_candidate |= event->role == ROLE_CANDIDATE;
    }

    if ((event_info_of(event)->traits & IS_ROUTINE) != 0 || event->kind == EVENT_DROP)
        return;

    const bool can_elect = state_can_elect(state);
    const bool is_report = event->kind == EVENT_ROLE || event->kind == EVENT_VOTERS;
    if (can_elect && !self->could_elect && is_report)
        self->can_elect_since_us = event->t_us;
    self->could_elect = can_elect;
}

/* Detects a node that leads without having received messages from a majority in this
 * incarnation. */
static void detect_minority_leader(struct program_checker *self, const struct state *state,
                                   const struct event *event) {
    if (event->kind == EVENT_START)
        self->node[event->node].received_from = SET_EMPTY;
    if (event->kind == EVENT_DELIVER)
        self->node[event->to].received_from =
            set_with(self->node[event->to].received_from, event->from);
    if (event->kind == EVENT_ROLE && event->role == ROLE_LEADER) {
        const struct node_set supporters =
            set_with(self->node[event->node].received_from, event->node);
        self->elects_without_majority |= !state_is_majority(state, supporters);
    }
}

/* ---- monitor hooks ---- */

void program_checker_handle_time(struct monitor *monitor, int64_t now_us) {
    if (!state_is_ready(&monitor->state))
        return;

    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        if (!monitor->state.node[i].paused &&
            violations_check_deadline(&monitor->found, monitor->programs.node[i].confirm_at_us))
            confirm_report(monitor, i);
    }

    check_overlaps(monitor);
    check_recovery(monitor, now_us);
    check_claims(monitor);
}

static void check_event(struct monitor *monitor, const struct event *event) {
    struct program_checker *self = &monitor->programs;
    const struct state *state = &monitor->state;
    const uint8_t node_id = event->node;
    bool served = false;
    track_leaders(self, state);
    track_voters(self, state, event);
    detect_minority_leader(self, state, event);

    for (uint8_t i = 0; i < state->cluster.node_count && !served; i++) {
        served = set_has(state->availability.leaders, i) && serves_majority(monitor, i);
    }

    self->leaderless_from_us =
        served ? TIME_NEVER : time_min(self->leaderless_from_us, event->t_us);

    switch (event->kind) {
    case EVENT_START:
        self->last_fault_us = event->t_us;
        if (state->node[node_id].started_with_empty_disk ||
            state->node[node_id].started_from_backup) {
            self->node[node_id].term = TERM_NONE;
            program_checker_handle_data_loss(monitor, node_id);
        }
        break;
    case EVENT_READY: /* the nodes agree, which confirms their reports */
        for (uint8_t i = 0; i < state->cluster.node_count; i++)
            confirm_report(monitor, i);
        break;
    case EVENT_COMMAND:
        if (command_disturbs(&event->command))
            self->last_fault_us = event->t_us;
        if (event->command.kind == COMMAND_DISK)
            track_disks(self, &event->command);
        break;
    case EVENT_HANG:
        /* If it has just sent a message, the disk hangs during that same response. */
        self->node[node_id].is_hung = true;
        self->node[node_id].hung_after_send |=
            event->t_us <= time_plus(self->node[node_id].sent_us, RESPONSE_US);
        self->last_fault_us = event->t_us;
        break;
    case EVENT_STORE:
        self->has_reports = true;
        self->node[node_id].has_stored = true;
        self->node[node_id].disk_failed = false;
        on_resume_or_stop(self, event);
        break;
    case EVENT_RESUME:
    case EVENT_STOP:
        on_resume_or_stop(self, event);
        break;
    case EVENT_SEND:
        if (event->id > self->last_id)
            self->last_id = event->id;
        self->node[event->from].sent_us = event->t_us;
        self->node[event->from].sent_term = event->term;
        self->node[event->to].inbound_count++;
        break;
    case EVENT_DELIVER:
    case EVENT_DROP:
        on_arrival(monitor, event);
        break;
    case EVENT_ALARM:
        self->has_reports = true;
        break;
    case EVENT_ROLE:
        self->has_reports = true;
        check_role(monitor, event);
        break;
    case EVENT_LEASE:
        check_leader_report(monitor, event);
        check_lease(monitor, node_id);
        break;
    case EVENT_FOLLOW:
        self->has_reports = true;
        self->reports_leader = true;
        /* Polled nodes report too late to be checked.  Also ignore a node that names itself or an
         * unknown node. */
        if (!state->subject->is_polled && event->leader != node_id &&
            event->leader < state->cluster.node_count)
            add_claim(monitor, event);
        break;
    case EVENT_ERROR:
        violations_add(&monitor->found, PROPERTY_NODE_PROTOCOL, "%s", event->detail);
        break;
    default:
        break;
    }

    check_claims(monitor); /* this event may have resolved a claim */
}

void program_checker_handle_event(struct monitor *monitor, const struct event *event) {
    if (event->kind == EVENT_EXPECT && !event->met)
        record_suspected_non_voters(monitor, event->t_us);
    if (monitor_is_annotation(event))
        return;

    check_event(monitor, event);
    if (state_is_ready(&monitor->state))
        track_overlap(monitor, event);
    stability_checker_handle_event(monitor, event);
}

struct timed_failure program_checker_timed_failure(const struct monitor *monitor,
                                                   const struct event *violation) {
    const int64_t t_us = event_violation_start_us(violation);

    switch (violation->property) {
    case PROPERTY_RECOVERY:
        return timed_failure_from_limit(monitor->header.programs.recover_us, t_us, OVERDUE_OUTAGE);
    /* Leases must never overlap.  Leaders without a lease get time to step down. */
    case PROPERTY_SINGLE_LEADER:
        if (monitor->programs.reports_lease)
            return TIMED_FAILURE_CERTAIN;
        return timed_failure_from_limit(monitor->programs.max_overlap_us, t_us, OVERDUE_OVERLAP);
    case PROPERTY_KNOWN_LEADER: /* a program gets a grace period to report that it leads */
        return timed_failure_from_limit(GRACE_MIN_US, t_us, OVERDUE_UNTRACKED);
    default:
        return TIMED_FAILURE_CERTAIN;
    }
}

int64_t program_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct program_checker *self = &monitor->programs;
    const struct availability now = state_availability(&monitor->state, monitor->state.now_us);
    /* Recovery, unless its timer started after planned_end_us. */
    int64_t pending_until_us = recovery_deadline_us(monitor, &now);
    if (pending_until_us > time_plus(planned_end_us, monitor->header.programs.recover_us))
        pending_until_us = TIME_DISTANT_PAST;

    /* Open claims.  A paused leader would keep the run waiting forever. */
    for (int i = 0; i < self->claim_count; i++) {
        const struct follow_claim *claim = &self->claim[i];
        if (claim->claimed_us > planned_end_us || monitor->state.node[claim->leader].paused)
            continue;
        pending_until_us =
            time_max(pending_until_us,
                     claim->inbound_count > 0 ? claim->claimed_us + WAIT_MAX_US : claim->due_us);
    }

    /* A second leader of a term that awaits confirmation. */
    for (uint8_t i = 0; i < monitor->state.cluster.node_count; i++) {
        const struct program_checker_node *node = &self->node[i];
        if (node->leading_since_us == TIME_NEVER ||
            node->confirm_at_us - CONFIRM_US > planned_end_us)
            continue;

        const uint8_t first = leader_of_term(monitor, node->term);
        if (first != NODE_NONE && first != i)
            pending_until_us = time_max(pending_until_us, node->confirm_at_us);
    }

    /* Overlapping leaders. */
    for (uint8_t a = 0; a < monitor->state.cluster.node_count; a++) {
        for (uint8_t b = 0; b < a; b++) {
            const int64_t end_us = overlap_limit_of(monitor, a, b).deadline_us;
            const int64_t from_us =
                time_max(self->node[a].leading_since_us, self->node[b].leading_since_us);
            if (end_us != TIME_NEVER && from_us <= planned_end_us)
                pending_until_us = time_max(pending_until_us, end_us);
        }
    }

    return pending_until_us;
}

struct unchecked program_checker_unchecked(const struct monitor *monitor, int64_t now_us) {
    const struct program_checker *self = &monitor->programs;
    const struct state *state = &monitor->state;
    struct unchecked out = { .custom = NULL };

    if (!state_is_ready(state)) {
        out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_NOT_STARTED;
    } else {
        for (int i = 0; i < PROPERTY_COUNT && !self->reports_term; i++) {
            if ((property_info(i)->traits & NEEDS_TERMS) != 0 && is_applicable(monitor, i))
                out.reason[i] =
                    has_durable_terms(monitor) ? UNCHECKED_NO_TERMS : UNCHECKED_NO_DURABLE_TERMS;
        }

        /* With terms, two leaders may coexist, so only leases can violate single leader. */
        if (self->reports_term && !self->reports_lease)
            out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_NO_LEASES;
        if (!self->reports_leader && is_applicable(monitor, PROPERTY_KNOWN_LEADER))
            out.reason[PROPERTY_KNOWN_LEADER] = UNCHECKED_NO_LEADER_REPORTS;
    }

    out.reason[PROPERTY_STABILITY] = stability_checker_unchecked(monitor);
    if (monitor->header.programs.recover_us == 0)
        out.reason[PROPERTY_RECOVERY] = UNCHECKED_NEEDS_RECOVER;
    else if (set_is_empty(state_availability(state, now_us).leaders) && !is_quiescent(state))
        out.reason[PROPERTY_RECOVERY] = UNCHECKED_PERSISTENT_FAULT;
    return out;
}

/* A program is assumed to need a majority, unless a node has led without one. */
static struct node_set viable_nodes(const struct monitor *monitor) {
    const struct state *state = &monitor->state;
    struct node_set nodes = state_running(state);
    if (!monitor->programs.elects_without_majority && !state->minority_elects) {
        const struct cuts cuts = state_effective_cuts(state);
        nodes = state_largest_group(state, &cuts, nodes);
        if (!state_is_majority(state, nodes))
            return SET_EMPTY;
    }

    return set_is_empty(set_intersect(nodes, state_electable(state))) ? SET_EMPTY : nodes;
}

const struct subject_checker program_checker_ops = {
    .after_event = program_checker_handle_event,
    .handle_time = program_checker_handle_time,
    .timed_failure = program_checker_timed_failure,
    .viable_nodes = viable_nodes,
    .pending_until_us = program_checker_pending_until_us,
    .unchecked = program_checker_unchecked,
    .hint = hint_for_program,
};
