/* Tracks the effects of an incident's causes, and detects its end.
 *
 * An incident begins with a cause (incident_causes.c), such as a kill or a partition.  Its effects
 * follow as further steps: a heartbeat is lost, a lease expires, a node requests votes.  Steps
 * specific to programs are in incident_programs.c.  The incident is over once one node leads
 * steadily, and the next step then begins a new incident.
 *
 * `before` is the state before the current event.
 */
#include "core/describe/incident.h"

#include <stddef.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/describe/incident_causes.h"
#include "core/describe/incident_programs.h"
#include "core/describe/incident_steps.h"
#include "core/describe/subject_describe.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"

#define X(symbol, claim, glyph, style, bits)                                                       \
    { claim, glyph, INCIDENT_STYLE_##style, .flags = (bits) },
const struct incident_step_info incident_step_info[INCIDENT_CUSTOM] = { INCIDENT_KINDS(X) };
#undef X

static_assert(offsetof(struct incident_step, text) + INCIDENT_TEXT_BYTES ==
                  sizeof(struct incident_step),
              "a step is compared as bytes, so it must not end with padding");

bool incident_step_equal(const struct incident_step *one, const struct incident_step *other) {
    /* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): steps are created fully zeroed */
    return memcmp(one, other, sizeof *one) == 0;
}

void incident_init(struct incident *self) {
    memset(self, 0, sizeof *self);
    self->is_over = true;
}

struct incident incident_condense(const struct incident *self, int max_steps, int selected,
                                  int index[static INCIDENT_STEPS_MAX]) {
    bool is_retained[INCIDENT_STEPS_MAX];
    incident_select_steps(self, max_steps, selected, is_retained);
    const int split = incident_first_step_index(self, INCIDENT_SPLIT_BRAIN, 0);
    const bool hides_split = split >= 0 && !is_retained[split];

    struct incident condensed = *self;
    condensed.count = 0;
    for (int i = 0; i < self->count; i++) {
        if (!is_retained[i])
            continue;

        /* If the split-brain step was dropped, the second leader's step reports it. */
        struct incident_step step = self->steps[i];
        if (hides_split && step.kind == INCIDENT_LEAD && step.competing_leader != NODE_NONE) {
            step.kind = INCIDENT_SECOND_LEADER;
            step.other = step.competing_leader;
            step.reason = BECAUSE_UNKNOWN;
            if (self->steps[split].t_us == step.t_us)
                step.reason = BECAUSE_BOTH_COMMIT;
        }

        index[condensed.count] = i;
        condensed.steps[condensed.count++] = step;
    }

    return condensed;
}

/* Extends the node's last step of this kind to the current event, to cover a whole round. */
static void extend_step(struct incident *self, const struct state *state, int kind, uint8_t node) {
    for (int i = self->count - 1; i >= 0 && !self->is_over; i--) {
        if (self->steps[i].kind != kind || !set_has(self->steps[i].nodes, node))
            continue;
        self->steps[i].last_event = state->event_count;
        return;
    }
}

/* Makes `event`, which set the timer, the only evidence for a timeout step. */
static void set_sole_evidence(struct incident_step *step, uint64_t event) {
    step->evidence_count = 0;
    incident_step_add_evidence(step, event);
}

/* ---- the built-in election ---- */

/* Adds a step for a lease expiring at `t_us`, once per reported lease.  This begins no new incident
 * while another node leads. */
static void add_lease_expiry(struct incident *self, const struct state *state, uint8_t node,
                             int64_t t_us) {
    const uint32_t term = state->node[node].lease_term;
    const struct incident_step *existing =
        incident_find_step(self, INCIDENT_LEASE_EXPIRED, node, true);
    const struct incident_step *renewed = incident_find_step(self, INCIDENT_NEW_LEASE, node, true);
    const struct incident_step *lead = incident_find_step(self, INCIDENT_LEAD, node, true);
    if (self->is_over && !set_is_empty(set_without(state_leaders(state, t_us), node)))
        return;
    if (existing != NULL && !self->is_over && (renewed == NULL || renewed < existing) &&
        (lead == NULL || lead < existing))
        return;

    struct incident_step *step = incident_add_step(self, state, INCIDENT_LEASE_EXPIRED, t_us, node);
    step->term = term;
    if (state->node[node].lease_until_us == t_us)
        set_sole_evidence(step, self->node[node].lease_event);
}

/* Adds a step if the dropped message is an active leader's heartbeat that has not reached a
 * majority, or will not.  A single loss may be harmless, so outside an incident it is only saved in
 * pending_loss, until the next lease clears it. */
static void on_heartbeat_drop(struct incident *self, const struct state *before,
                              const struct event *event) {
    const uint8_t leader = event->origin;
    if (!state_is_leader(before, leader, event->t_us) || before->node[leader].paused)
        return;

    /* Either the leader found too few votes or replies, or the heartbeat was lost in transit while
     * the leader cannot reach a quorum. */
    const bool failed =
        event->drop_reason == DROP_NO_QUORUM || event->drop_reason == DROP_UNANSWERED;
    if (!failed && (drop_table[event->drop_reason].arrived || state_reaches_quorum(before, leader)))
        return;

    const enum incident_step_kind kind =
        event->drop_reason == DROP_NO_QUORUM ? INCIDENT_NO_MAJORITY : INCIDENT_HEARTBEAT;
    struct incident_step *existing = &self->pending_loss;
    if (!self->is_over) {
        existing = incident_find_step(self, INCIDENT_HEARTBEAT, leader, true);
        existing = existing != NULL ? existing
                                    : incident_find_step(self, INCIDENT_NO_MAJORITY, leader, true);
    }

    if (existing != NULL && existing->repeat_count > 0)
        incident_step_repeat(existing, before, event->t_us);
    else if (self->is_over)
        self->pending_loss = incident_step_make(before, kind, event->t_us, leader);
    else
        incident_add_step(self, before, kind, event->t_us, leader);
}

/* Returns false if the node has a leader, or is in the minority while another side can elect
 * one. */
static bool should_report_attempts(const struct incident *self, const struct state *state,
                                   uint8_t node, int64_t t_us) {
    if (self->is_over || state_reaches_leader(state, node, t_us))
        return false;
    return state_reaches_quorum(state, node) ||
           !state_is_quorum(state, state_main_component(state));
}

/* Adds a step for a pre-vote.  Consecutive pre-votes share a step, and retries are only counted. */
static void on_pre_vote(struct incident *self, const struct state *before,
                        const struct event *event) {
    if (!should_report_attempts(self, before, event->node, event->t_us))
        return;

    struct incident_step *existing =
        incident_find_involving(self, INCIDENT_PRE_VOTE, event->node, NODE_NONE);
    struct incident_step *step = incident_newest_step(self, INCIDENT_PRE_VOTE);
    if (existing != NULL)
        incident_step_repeat(existing, before, event->t_us);
    else if (step != NULL)
        incident_step_merge(step, before, set_of(event->node), event->t_us);
    else
        incident_add_step(self, before, INCIDENT_PRE_VOTE, event->t_us, event->node);
}

/* Adds a step if the message shows a denial: a node denies a pre-vote by dropping it, and a vote
 * request by forwarding it without its vote. */
static void on_denial(struct incident *self, const struct state *before,
                      const struct event *event) {
    const bool is_drop = event->kind == EVENT_DROP;
    const uint8_t voter = is_drop ? event->to : event->from, candidate = event->origin;
    if (voter >= before->cluster.node_count || voter == candidate)
        return;

    const bool is_denied =
        is_drop ? event->message == MESSAGE_PRE_VOTE && event->drop_reason == DROP_VOTE_STILL_VALID
                : event->message == MESSAGE_HEARTBEAT && reason_rejects_vote(event->reason) &&
                      before->node[candidate].role == ROLE_CANDIDATE;
    if (!is_denied || !should_report_attempts(self, before, candidate, event->t_us))
        return;

    struct incident_step step = incident_step_make(
        before, is_drop ? INCIDENT_DENY_PRE_VOTE : INCIDENT_DENY, event->t_us, candidate);
    step.nodes = set_of(voter);
    step.reason =
        is_drop || event->reason == REASON_VOTE_STILL_VALID ? BECAUSE_OF_VOTE : BECAUSE_OF_TERM;
    if (step.reason == BECAUSE_OF_VOTE)
        step.other = before->node[voter].voted_for;
    if (step.reason == BECAUSE_OF_VOTE && step.other == NODE_NONE)
        /* The vote was forgotten, or the trace is from another tool. */
        step.reason = BECAUSE_UNKNOWN;

    /* A pre-vote that arrives after another node has requested votes delays nothing. */
    const bool is_overtaken = is_drop && step.other < before->cluster.node_count &&
                              state_status(before, step.other, event->t_us) == STATUS_CANDIDATE;
    if (!is_overtaken)
        incident_add_denial(self, before, &step);
}

static void on_role(struct incident *self, const struct state *before, const struct event *event) {
    const uint8_t node = event->node;
    if (event->role == ROLE_CANDIDATE) {
        extend_step(self, before, INCIDENT_PRE_VOTE, node);
        struct incident_step *request =
            incident_add_or_repeat(self, before, INCIDENT_REQUEST_VOTES, event->t_us, node);
        if (request->repeat_count == 1)
            request->term = event->term;
    }

    if (event->role != ROLE_FOLLOWER || event->reason == REASON_RESIGNED)
        return;

    if (event->reason == REASON_CANDIDATE_TIMEOUT && !self->is_over) {
        extend_step(self, before, INCIDENT_REQUEST_VOTES, node);
        incident_add_or_repeat(self, before, INCIDENT_GIVE_UP, event->t_us, node);
    } else if (event->reason == REASON_LEASE_EXPIRED) {
        /* The node's clock may expire the lease before the cluster's clock does. */
        if (state_is_leader(before, node, event->t_us))
            add_lease_expiry(self, before, node, event->t_us);
        /* Include this role change in the expiry step's range of events. */
        struct incident_step *expiry =
            self->is_over ? NULL : incident_find_step(self, INCIDENT_LEASE_EXPIRED, node, true);
        if (expiry != NULL)
            expiry->last_event = before->event_count;
    } else if (state_is_leader(before, node, event->t_us)) {
        incident_add_step(self, before, INCIDENT_STEP_DOWN, event->t_us, node);
    }
}

/* ---- leaders and followers ---- */

/* Moves the step `lead` before the violations of the same instant.  A program reports its role
 * before its lease, so a second leader in a term is detected before it leads. */
static void put_before_violations(struct incident *self, struct incident_step *lead) {
    for (; lead > self->steps + 1 && lead[-1].kind == INCIDENT_VIOLATION; lead--) {
        if (lead[-1].t_us != lead->t_us)
            return;

        const struct incident_step violation = lead[-1];
        lead[-1] = *lead;
        lead[-1].first_event = violation.first_event;
        *lead = violation;
    }
}

/* Adds a step for a node's first valid lease.  Programs can also claim to lead without a lease, and
 * acquire a new one after a gap. */
static void on_lease(struct incident *self, const struct state *before, const struct event *event) {
    const uint8_t node = event->node;
    struct incident_node *tracked = &self->node[node];
    const bool was_valid = state_is_leader(before, node, event->t_us);
    /* A lease shows that an earlier lost heartbeat was harmless. */
    self->pending_loss.repeat_count = 0;
    tracked->lease_event = before->event_count;
    tracked->has_led &= before->node[node].has_led;
    /* A program may lead in a new term without changing its role in between. */
    if (before->subject->reports_roles)
        tracked->has_led &= before->node[node].lease_term == event->term;
    if (before->node[node].role != ROLE_LEADER)
        return;

    if (event->lease_until_us <= event->t_us) {
        if (was_valid || !before->node[node].has_led)
            incident_add_step(self, before, INCIDENT_NO_LEASE, event->t_us, node);
    } else if (!tracked->has_led) {
        extend_step(self, before, INCIDENT_REQUEST_VOTES, node);
        struct incident_step *lead =
            incident_add_step(self, before, INCIDENT_LEAD, event->t_us, node);
        lead->term = event->term;
        lead->votes = state_count_votes(before, event->votes);
        if (!before->is_multi_primary)
            lead->competing_leader =
                set_first(set_without(state_leaders(before, event->t_us), node));
        incident_programs_set_reason(self, before, event, lead);
        put_before_violations(self, lead);
        tracked->has_led = true;
    } else if (!was_valid) {
        incident_add_step(self, before, INCIDENT_NEW_LEASE, event->t_us, node);
    }
}

/* Returns true if all nodes of an INCIDENT_FOLLOW step still follow its leader. */
static bool all_still_follow(const struct incident_step *step, const struct state *state,
                             int64_t t_us) {
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (set_has(step->nodes, i) && state_accepted_leader(state, i, t_us) != step->node)
            return false;
    }

    return true;
}

/* Adds a step for a node that follows a new leader (EVENT_VOTE in the built-in election,
 * EVENT_FOLLOW for programs).  Nodes that follow the same leader at nearly the same time share a
 * step. */
static void on_follow(struct incident *self, const struct state *before,
                      const struct event *event) {
    const uint8_t leader = event->leader;
    if (self->is_over || leader == event->node || leader >= before->cluster.node_count)
        return;

    /* Ignore a program that repeats its leader.  A vote counts as following only if it is for an
     * existing leader that the voter did not yet acknowledge. */
    if (event->kind == EVENT_FOLLOW && before->node[event->node].follows == leader)
        return;
    if (event->kind == EVENT_VOTE &&
        (!state_is_leader(before, leader, event->t_us) ||
         state_accepted_leader(before, event->node, event->t_us) == leader))
        return;

    struct incident_step *existing =
        incident_find_involving(self, INCIDENT_FOLLOW, event->node, leader);
    struct incident_step *step =
        incident_mergeable_step(self, before, INCIDENT_FOLLOW, event->t_us);
    if (existing != NULL)
        incident_step_repeat(existing, before, event->t_us);
    else if (step != NULL && step->node == leader && all_still_follow(step, before, event->t_us))
        incident_step_merge(step, before, set_of(event->node), event->t_us);
    else
        incident_add_step(self, before, INCIDENT_FOLLOW, event->t_us, leader)->nodes =
            set_of(event->node);
}

/* ---- damage, and two leaders ---- */

/* Adds or repeats a step for a refused write or a violation, and returns it.  Damage never begins
 * an incident: it is added to the last one even if that is over. */
static struct incident_step *add_damage(struct incident *self, const struct state *before,
                                        const struct event *event, int kind) {
    const uint8_t node = kind == INCIDENT_WRITE_REFUSED ? event->node : NODE_NONE;
    const uint8_t property = kind == INCIDENT_VIOLATION ? event->property : 0;
    for (struct incident_step *step = self->steps; step < self->steps + self->count; step++) {
        if (step->kind == kind && step->node == node && step->property == property) {
            incident_step_repeat(step, before, event->t_us);
            return step;
        }
    }

    /* Some violations are known only in hindsight. */
    const int64_t t_us = kind == INCIDENT_VIOLATION ? event_violation_start_us(event) : event->t_us;
    struct incident_step *step =
        incident_insert_step(self, incident_step_make(before, kind, t_us, node));
    step->property = property;
    return step;
}

static bool step_includes_nodes(const struct incident_step *step, int kind, struct node_set nodes) {
    return step->kind == kind && set_is_empty(set_minus(nodes, step->nodes));
}

/* Returns true if a step of this kind has named all `nodes` since one of them last became
 * leader. */
static bool has_step_for(const struct incident *self, enum incident_step_kind kind,
                         struct node_set nodes) {
    const struct incident_step *dropped = &self->dropped_conflict;
    const bool was_dropped =
        !self->is_over && dropped->repeat_count > 0 && step_includes_nodes(dropped, kind, nodes);

    for (int i = self->count - 1; i >= 0 && !self->is_over; i--) {
        const struct incident_step *step = &self->steps[i];
        if (step_includes_nodes(step, kind, nodes))
            return true;
        /* Primaries are split by link faults, not by elections. */
        if (kind == INCIDENT_PRIMARIES_SPLIT &&
            (step->kind == INCIDENT_HEAL || step->kind == INCIDENT_HEAL_SOME))
            return false;
        if (step->kind == INCIDENT_LEAD && set_has(nodes, step->node))
            return was_dropped && dropped->first_event > step->first_event;
    }

    return was_dropped;
}

/* Adds a step about several leaders, with their leases as evidence. */
static void add_leaders_step(struct incident *self, const struct state *state,
                             enum incident_step_kind kind, struct node_set nodes, int64_t t_us) {
    struct incident_step *step = incident_add_step(self, state, kind, t_us, NODE_NONE);
    step->nodes = nodes;
    step->evidence_count = 0;
    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (set_has(nodes, i))
            incident_step_add_evidence(step, self->node[i].lease_event);
    }
}

/* Adds a step for concurrent leaders since `since_us`, or for a split brain, unless there is one
 * already.  Polled roles cannot prove a split brain, so such subjects must report it themselves. */
static void add_two_leaders(struct incident *self, const struct state *state,
                            struct node_set leaders, int64_t since_us, int64_t now_us) {
    const struct node_set split =
        state->subject->is_polled ? SET_EMPTY : summary_split_brain_at(state, now_us);
    const enum incident_step_kind claim =
        state->is_multi_primary ? INCIDENT_PRIMARIES_SPLIT : INCIDENT_TWO_LEADERS;
    const enum incident_step_kind kind = set_is_empty(split) ? claim : INCIDENT_SPLIT_BRAIN;
    const struct node_set nodes = set_is_empty(split) ? leaders : split;
    if (has_step_for(self, INCIDENT_SPLIT_BRAIN, nodes) || has_step_for(self, kind, nodes))
        return;

    add_leaders_step(self, state, kind, nodes, since_us);
}

/* Adds a violation as damage.  A single-leader violation is reported by naming the leaders instead;
 * if they only claim to lead, a second step says that the overlap exceeded its limit. */
static void on_violation(struct incident *self, const struct state *before,
                         const struct event *event) {
    const struct availability *availability = &before->availability;
    const struct node_set leaders = state_leaders(before, event->t_us);
    const uint8_t property = event->property;

    /* A program's failure already has a step, from its EVENT_ERROR. */
    if (property == PROPERTY_NODE_PROTOCOL || property >= PROPERTY_COUNT)
        return;

    if (property != PROPERTY_SINGLE_LEADER || !leaders_are_several(leaders)) {
        add_damage(self, before, event, INCIDENT_VIOLATION);
    } else if (availability->has_conflict && availability->until_us == TIME_NEVER &&
               availability->since_us < event->t_us) {
        add_two_leaders(self, before, availability->leaders, availability->since_us,
                        availability->since_us);
        if (!has_step_for(self, INCIDENT_SPLIT_BRAIN, availability->leaders))
            add_damage(self, before, event, INCIDENT_VIOLATION)->reason = BECAUSE_OVERLAP_EXCEEDED;
    } else {
        add_two_leaders(self, before, leaders, event->t_us, event->t_us);
    }
}

/* ---- timeouts ---- */

/* Adds a step for the expiry of a node's vote for a former leader.  It is added once per leader and
 * term, and only if the node is running, has no leader, and can reach a quorum. */
static void add_vote_expiry(struct incident *self, const struct state *state, uint8_t node,
                            int64_t t_us) {
    const struct state_node *voter = &state->node[node];
    if (self->is_over || !voter->live || voter->paused || voter->voted_for == node ||
        voter->voted_for == NODE_NONE)
        return;

    for (const struct incident_step *step = self->steps; step < self->steps + self->count; step++) {
        if (step->kind == INCIDENT_VOTE_EXPIRED && step->node == voter->voted_for &&
            step->term == voter->term)
            return;
    }

    if (!state_reaches_quorum(state, node) || state_reaches_leader(state, node, t_us))
        return;

    struct incident_step *step =
        incident_add_step(self, state, INCIDENT_VOTE_EXPIRED, t_us, voter->voted_for);
    step->term = voter->term;
    step->other = node;
    set_sole_evidence(step, self->node[node].vote_event);
}

/* Adds a step if no side has a quorum, or will have one only after a membership change; each at
 * most once until the next leader.  Waits one hop after the last cause, because more commands may
 * belong to the same change. */
static void add_no_quorum(struct incident *self, const struct state *state, int64_t now_us) {
    if (now_us <= incident_last_cause_us(self, false) + state->cluster.timers.hop_us)
        return;

    const struct node_set largest = state_main_component(state);
    if (!set_is_empty(largest) && state_is_quorum(state, largest))
        return;

    int kind = state_quorum_is_pending(state) ? INCIDENT_QUORUM_PENDING : INCIDENT_NO_QUORUM;
    if (set_is_empty(largest))
        kind = INCIDENT_ALL_DOWN;
    for (int i = self->count - 1; i >= 0 && self->steps[i].kind != INCIDENT_LEAD; i--) {
        if (self->steps[i].kind == kind)
            return;
    }

    /* Date the step at the last change, not at the end of the wait. */
    const int64_t since_us = time_max(self->quorum_change_us, self->steps[self->count - 1].t_us);
    set_sole_evidence(incident_add_step(self, state, kind, since_us, NODE_NONE),
                      self->quorum_change_event);
}

static void add_voters(struct incident *self, const struct state *state) {
    const struct node_set reported =
        set_is_empty(self->voters) ? set_all(state->cluster.node_count) : self->voters;
    /* Without a list, the voters follow from the roles, which have their own steps. */
    if (set_is_empty(state->voters.effective) || state->event_count == 0 ||
        set_equal(reported, state_voters(state)))
        return;

    self->voters = state_voters(state);
    struct incident_step *step =
        incident_add_step(self, state, INCIDENT_VOTERS, state->now_us, NODE_NONE);
    step->voter_set = self->voters;
    set_sole_evidence(step, state->event_count - 1);
}

/* Returns true if a program leads steadily.  Its rules are unknown, so either all nodes must follow
 * it, or it must have led for some time (nodes may be partitioned, or not report their leader).  It
 * is not steady while it cannot commit or has not renewed its lease, a disk hangs, a node is
 * restarting, or its side has a candidate. */
static bool is_steady_program(struct incident *self, const struct state *state, uint8_t leader,
                              int64_t now_us) {
    enum { STEADY_HOPS = 100 };
    const struct state_node *node = &state->node[leader];
    const int64_t caused_us = incident_last_cause_us(self, false);
    const int64_t since_us = time_max(caused_us, state->availability.since_us);
    const struct node_set running = state_running(state), side = state_component(state, leader);
    if (node->paused || !set_is_empty(state_stuck_disks(state)) || !state_can_commit(state, leader))
        return false;
    if (node->lease_until_us != TIME_NEVER &&
        node->lease_granted_us < incident_last_cause_us(self, true))
        return false;

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if ((set_has(side, i) && state->node[i].role == ROLE_CANDIDATE) ||
            self->node[i].is_returning)
            return false;
    }

    /* A real cluster may need a whole vote timeout to notice a fault.  So it must be ready and have
     * no cut links, and the vote timeout must have passed, unless the last cause preceded
     * readiness. */
    if (state->subject->runs_in_real_time) {
        return state_is_ready(state) && !state_needs_heal(state) &&
               (caused_us < state->ready_us ||
                now_us >= time_plus(since_us, state->cluster.timers.vote_timeout_us));
    }

    /* Agreement on the old leader means nothing until the nodes can have noticed the cause. */
    const bool has_noticed = incident_find_step(self, INCIDENT_LEAD, leader, true) != NULL ||
                             now_us >= time_plus(caused_us, state->cluster.timers.vote_timeout_us);
    return (has_noticed && set_equal(side, running) &&
            state_agreed_leader(state, running, now_us) == leader) ||
           now_us >= time_plus(since_us, STEADY_HOPS * state->cluster.timers.hop_us);
}

/* Returns true if the sole leader leads steadily: it has had a majority since the last fault, and
 * every node that it reaches acknowledges it.  With one-way cuts that may never happen, so leading
 * for a vote timeout also suffices. */
static bool is_steady(struct incident *self, const struct state *state, uint8_t leader,
                      int64_t now_us) {
    if (!state->subject->has_known_rules)
        return is_steady_program(self, state, leader, now_us);

    /* Compute when the heartbeat that granted the lease was sent.  The lease runs on the leader's
     * clock. */
    const int64_t rate_ppm = PPM_PER_ONE + state->drift_ppm[leader],
                  local_lease_us = state->cluster.timers.lease_us;
    /* The lease's length in the cluster's time is local_lease_us * PPM_PER_ONE / rate_ppm, computed
     * in two parts so that it cannot overflow. */
    const int64_t lease_us = local_lease_us / rate_ppm * PPM_PER_ONE +
                             local_lease_us % rate_ppm * PPM_PER_ONE / rate_ppm;
    const int64_t sent_us = state->node[leader].lease_until_us - lease_us;
    if (sent_us < incident_last_cause_us(self, true))
        return false;

    const struct node_set side = state_component(state, leader);
    const bool agreed = state_agreed_leader(state, side, now_us) == leader;

    /* Without a quorum each side has a leader of its own. */
    if (state->cluster.policy == QUORUM_NONE)
        return agreed && set_equal(side, state_running(state));

    const struct incident_step *lead = incident_find_step(self, INCIDENT_LEAD, leader, true);
    const int64_t since_us = lead != NULL ? lead->t_us : incident_last_cause_us(self, false);
    return agreed || sent_us > since_us + state->cluster.timers.vote_timeout_us;
}

/* Ends the incident, making sure that its last step, apart from damage, names the leader. */
static void end_incident(struct incident *self, const struct state *state, uint8_t leader,
                         int64_t now_us) {
    const struct incident_step *last = &self->steps[self->count - 1];
    while (last > self->steps &&
           (incident_step_has_flag(last, IS_DAMAGE) || last->kind == INCIDENT_CUSTOM_ROLE))
        last--;

    const bool names_leader = last->kind == INCIDENT_LEAD || last->kind == INCIDENT_NEW_LEASE ||
                              last->kind == INCIDENT_FOLLOW;
    if (state->is_multi_primary) {
        add_leaders_step(self, state, INCIDENT_PRIMARIES, state->availability.leaders, now_us);
    } else if (!names_leader || last->node != leader) {
        struct incident_step *step =
            incident_add_step(self, state, INCIDENT_STILL_LEAD, now_us, leader);
        step->term = state->node[leader].lease_term;
        step->votes = state_count_votes(state, state->node[leader].votes);
        set_sole_evidence(step, self->node[leader].lease_event);
    }

    self->is_over = true;
    self->pending_loss.repeat_count = 0;
}

/* Evaluates the state after the events of the instant `now_us`.  Adds a step if two nodes lead or
 * no side can elect, and ends the incident if one node leads steadily.  If `may_have_more_events`,
 * an overlap of leaders may still end within the same instant. */
static void evaluate_instant(struct incident *self, const struct state *state, int64_t now_us,
                             bool may_have_more_events) {
    enum { POLL_US = 500000 }; /* the nodes are not all polled at the same instant */
    const struct availability *availability = &state->availability;
    const struct node_set leaders = state_leaders(state, now_us);
    const uint8_t count = set_count(leaders), leader = state_leader(state, now_us);
    add_voters(self, state);

    /* Polled nodes may briefly appear to lead together, so their conflict must persist. */
    if (!state->subject->is_polled && leaders_are_several(leaders) && !may_have_more_events)
        add_two_leaders(self, state, leaders, now_us, now_us);
    else if (leaders_are_several(leaders) && availability->has_conflict &&
             now_us - availability->since_us > POLL_US)
        add_two_leaders(self, state, availability->leaders, availability->since_us, now_us);

    if (self->is_over)
        return;
    if (count == 0)
        add_no_quorum(self, state, now_us);
    if (count > 0 && !state_leaders_conflict(state, leaders) &&
        is_steady(self, state, leader, now_us))
        end_incident(self, state, leader, now_us);
}

/* Adds the lease and vote expiries between the last event and `now_us`, visiting each in order. */
static void advance_time(struct incident *self, const struct state *state, int64_t now_us,
                         bool may_have_more_events) {
    const struct subject_describe *hooks = subject_describe_of(state->subject);
    if (hooks->on_incident_time != NULL && hooks->on_incident_time(self, state, now_us))
        return;

    int64_t t_us = state->now_us;
    evaluate_instant(self, state, t_us, may_have_more_events && t_us == now_us);
    for (;;) {
        t_us = state_next_change_us(state, t_us);
        if (t_us > now_us || t_us == TIME_NEVER)
            break;

        for (uint8_t i = 0; i < state->cluster.node_count; i++) {
            if (state->node[i].has_led && state->node[i].lease_until_us == t_us)
                add_lease_expiry(self, state, i, t_us);
        }

        for (uint8_t i = 0; i < state->cluster.node_count; i++) {
            if (state->node[i].vote_until_us == t_us)
                add_vote_expiry(self, state, i, t_us);
        }

        evaluate_instant(self, state, t_us, may_have_more_events && t_us == now_us);
    }

    if (now_us > state->now_us)
        evaluate_instant(self, state, now_us, may_have_more_events);
}

void incident_handle_time(struct incident *self, const struct state *state, int64_t now_us) {
    advance_time(self, state, now_us, false);
}

/* ---- events ---- */

/* Records the events that later steps may use as evidence. */
static void record_event(struct incident *self, const struct state *before,
                         const struct event *event) {
    const enum event_kind kind = event->kind;
    if (kind == EVENT_START || kind == EVENT_STOP || kind == EVENT_PAUSE || kind == EVENT_RESUME ||
        kind == EVENT_HANG || kind == EVENT_MEMBERSHIP ||
        (kind == EVENT_COMMAND && command_disturbs(&event->command))) {
        self->quorum_change_event = before->event_count;
        self->quorum_change_us = event->t_us;
    }

    if ((kind == EVENT_VOTE || kind == EVENT_START) && event->node < NODES_MAX)
        self->node[event->node].vote_event = before->event_count;
}

static void on_election_event(struct incident *self, const struct state *before,
                              const struct event *event) {
    const bool is_message = (event->kind == EVENT_SEND || event->kind == EVENT_DROP) &&
                            event->origin < before->cluster.node_count;
    if (is_message && event->kind == EVENT_DROP && event->message == MESSAGE_HEARTBEAT)
        on_heartbeat_drop(self, before, event);
    else if (is_message && !self->is_over)
        on_denial(self, before, event);
    if (event->node >= before->cluster.node_count)
        return;

    if (event->kind == EVENT_PRE_VOTE)
        on_pre_vote(self, before, event);
    if (event->kind == EVENT_ROLE)
        on_role(self, before, event);
    if (event->kind == EVENT_VOTE)
        on_follow(self, before, event);
    if (event->kind == EVENT_WRITE && !event->accepted)
        add_damage(self, before, event, INCIDENT_WRITE_REFUSED);
}

void incident_handle_event(struct incident *self, const struct state *before,
                           const struct event *event) {
    const struct subject_describe *hooks = subject_describe_of(before->subject);
    const bool reports_roles = before->subject->reports_roles;

    /* An instant is complete when time advances, and before a command. */
    if (event->t_us > before->now_us || event->kind == EVENT_COMMAND)
        advance_time(self, before, event->t_us, true);

    record_event(self, before, event);
    incident_causes_handle_event(self, before, event);
    if (hooks->on_incident_event != NULL && hooks->on_incident_event(self, before, event))
        return;

    if (reports_roles)
        incident_programs_handle_event(self, before, event);
    else
        on_election_event(self, before, event);

    if (event->kind == EVENT_VIOLATION)
        on_violation(self, before, event);
    if (event->node >= before->cluster.node_count)
        return;

    if (event->kind == EVENT_LEASE)
        on_lease(self, before, event);
    if (event->kind == EVENT_FOLLOW && reports_roles)
        on_follow(self, before, event);
}
