/* How each event changes the state.  For the built-in election it mirrors election/elect.c. */
#include "core/trace/state_fold.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/state_messages.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

static const struct state_node new_node = {
    .voted_for = NODE_NONE,
    .follows = NODE_NONE,
    .last_sender = NODE_NONE,
    .vote_until_us = TIME_DISTANT_PAST,
    .released_us = TIME_DISTANT_PAST,
    .voted_us = TIME_DISTANT_PAST,
    .heartbeat_us = TIME_DISTANT_PAST,
    .lease_until_us = TIME_DISTANT_PAST,
    .lease_granted_us = TIME_DISTANT_PAST,
    .pre_vote_us = TIME_DISTANT_PAST,
    .last_attempt_us = TIME_DISTANT_PAST,
    .heartbeat_sent_us = TIME_DISTANT_PAST,
    .drifted_us = TIME_DISTANT_PAST,
    .revived_us = TIME_DISTANT_PAST,
};

void state_init(struct state *self, const struct trace_header *header) {
    /* To save time, the large in_flight array is not cleared. */
    const struct cluster_config *cluster = &header->cluster;
    const struct subject *subject = header->subject;
    REQUIRE(cluster->node_count >= 1 && cluster->node_count <= NODES_MAX);

    memset(self, 0, offsetof(struct state, in_flight));
    self->subject = header->subject;
    self->is_multi_primary = subject->has_startup && programs_are_multi_primary(&header->programs);
    self->is_store = header->programs.is_store;
    self->responds_synchronously = header->engine != ENGINE_THREADS;
    self->forwards_resign = subject->speaks_node_protocol && !program_is_for_maelstrom(header);
    text_copy(self->leader_sends, sizeof self->leader_sends, header->programs.leader_sends);
    self->cluster = *cluster;

    for (uint8_t i = 0; i < cluster->node_count; i++) {
        self->node[i] = new_node;
        if (subject->reports_roles)
            self->node[i].term = TERM_NONE;
    }

    self->wait_timeout_us = header_wait_timeout_us(header);
    cuts_init(&self->cuts, cluster->node_count);
    self->members = set_all(cluster->node_count);
    voters_init(&self->voters, cluster->node_count,
                subject->reports_roles ? header->programs.voters : SET_EMPTY);
    if (subject->has_startup)
        voters_set_kinds(&self->voters, &header->programs.kinds);
    self->membership_version = 1;
    self->availability.until_us = TIME_NEVER;
    failovers_init(&self->availability.failovers, self->is_multi_primary);
    self->ready_us = subject->has_startup ? TIME_NEVER : 0;
    self->separated_us = TIME_NEVER;

    if (subject_trace_of(subject)->init_state != NULL)
        subject->trace->init_state(self, header);
}

/* Clears the node's lease, so that its next one counts as an election. */
static void lose_lease(struct state_node *node) {
    node->lease_until_us = TIME_DISTANT_PAST;
    node->lease_term = 0;
    node->has_led = false;
}

/* Resets a starting node, except for its count of rejected writes.  The term and vote come from the
 * event; a program keeps its last reported term unless its disk was replaced. */
static void on_start(struct state *self, struct state_node *node, const struct event *event) {
    const struct state_node previous = *node;
    *node = new_node;
    node->live = true;
    node->started = true;
    node->reports_no_leader = previous.reports_no_leader;
    /* Only a polled node can stop without a command or an error. */
    node->stop_cause = self->subject->is_polled ? STOP_EXIT : STOP_KILL;
    node->rejected_writes = previous.rejected_writes;
    node->term = self->subject->reports_roles ? previous.term : event->term;
    node->started_with_empty_disk = previous.is_wiped;
    node->started_from_backup = previous.is_restored;
    if (node->started_with_empty_disk || node->started_from_backup) {
        node->term = TERM_NONE;
        failovers_handle_wipe(&self->availability.failovers, self, event->node, event->t_us);
    }

    if (self->subject->has_known_rules && event->voted_for < self->cluster.node_count)
        node->voted_for = event->voted_for;

    if (previous.started)
        node->revived_us = event->t_us;
    /* A polled node is not assumed to be a follower until it reports so. */
    if (self->subject->is_polled) {
        node->reports_no_leader = false;
        text_copy(node->role_name, sizeof node->role_name, ROLE_NAME_STARTING);
    }

    node->vote_until_us = event->vote_until_us;
    node->changed_us = event->t_us;
    self->disturbed_us = event->t_us;
}

/* Returns the nodes that may have voted for a candidate, assuming that no link has changed.
 * Includes nodes that have stopped or paused since, because a deferred fault may take effect right
 * after the vote. */
static struct node_set possible_voters(const struct state *self, uint8_t candidate) {
    struct node_set were_running = state_running(self);
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (self->node[i].changed_us >= self->node[candidate].changed_us)
            were_running = set_with(were_running, i);
    }

    return cuts_group(&self->cuts, were_running, candidate);
}

/* Applies a role or term change.  A node that no longer leads loses its lease.  In the built-in
 * election, stepping down also releases its vote for itself. */
static void on_role(struct state *self, struct state_node *node, const struct event *event) {
    /* Detect an election without a reachable majority, with no fault since the node became a
     * candidate. */
    if (self->subject->reports_roles && event->role == ROLE_LEADER &&
        node->role == ROLE_CANDIDATE && node->changed_us > self->disturbed_us &&
        !voters_is_majority(&self->voters, event->node, possible_voters(self, event->node)))
        self->minority_elects = true;
    if (self->subject->reports_roles)
        voters_set_role(&self->voters, event->node, event->role_name);

    if (node->role != ROLE_LEADER && event->role == ROLE_LEADER)
        state_adopt_first_heartbeats(self, event->node);
    if (node->role != event->role)
        node->changed_us = event->t_us;
    node->role = event->role;
    memcpy(node->role_name, event->role_name, sizeof node->role_name);
    node->term = event->term;
    node->reports_no_leader = event->reports_no_leader;
    node->stepped_down = false;
    if (!self->subject->reports_roles)
        state_end_pre_vote(node);
    if (event->role == ROLE_LEADER)
        return;
    /* A node that had a lease steps down: the loss of a leader. */
    if (node->has_led)
        self->disturbed_us = event->t_us;

    lose_lease(node);
    if (event->role != ROLE_FOLLOWER || !self->subject->has_known_rules)
        return;

    node->collected_votes = SET_EMPTY;
    node->resigned = event->reason == REASON_RESIGNED &&
                     !rule_is_broken(self->cluster.broken_rules, RULE_RESIGNED_GOES_LAST);
    if (!reason_is_step_down(event->reason) ||
        rule_is_broken(self->cluster.broken_rules, RULE_RELEASE))
        return;

    /* By rules 6 and 9 it may vote for others immediately, but starts no pre-vote before its own
     * vote would have expired. */
    node->stepped_down = true;
    node->last_attempt_us =
        time_max(node->vote_until_us, event->t_us) - self->cluster.timers.pre_vote_interval_us;
    node->vote_until_us = event->t_us;
}

/* Applies a vote for `leader`, which may be the node itself.  A vote for another node ends the
 * node's own pre-vote. */
static void on_vote(struct state_node *node, const struct event *event, uint8_t leader) {
    /* Unless the vote only renews one that is still valid, an EVENT_FOLLOW comes next. */
    node->follows_elected &=
        event->term == node->follows_term && event->t_us <= node->vote_until_us;
    node->term = event->term;
    node->voted_for = leader;
    node->vote_until_us = event->vote_until_us;
    node->released_us = TIME_DISTANT_PAST;
    /* A leader votes for itself with each heartbeat, even if no node is left to receive it. */
    if (node->role == ROLE_LEADER && event->reason == REASON_HEARTBEAT)
        node->heartbeat_us = event->t_us;
    if (node->drifted_us == event->t_us)
        return; /* a new clock rate only rescales the vote */
    node->voted_us = event->t_us;
    node->stepped_down = false;
    /* Its own new heartbeat begins with its own vote. */
    node->collected_votes = leader == event->node ? set_of(leader) : SET_EMPTY;
    if (leader == event->node)
        return;

    node->last_attempt_us = TIME_DISTANT_PAST;
    node->resigned = false;
    state_end_pre_vote(node);
}

static void on_voters(struct state *self, const struct event *event) {
    const bool is_forming = self->elections == 0 || !state_is_ready(self);
    if (self->subject->reports_roles)
        voters_set_view(&self->voters, event->node,
                        (struct voter_view){ event->voters, event->next_voters }, is_forming);
}

/* Adopts a node's view of the voters once enough nodes share it. */
static void adopt_voter_views(struct state *self) {
    const struct node_set proposers = voters_with_pending_view(&self->voters);
    for (uint8_t i = 0; i < self->cluster.node_count; i++) {
        if (!set_has(proposers, i))
            continue;

        const bool acts = state_is_leader(self, i, self->now_us) && !self->node[i].paused;
        voters_try_adopt(&self->voters, i, acts ? state_supporters(self, i) : SET_EMPTY);
    }
}

/* Returns true if the followed node has won.  A vote counts only in its own term. */
static bool follows_elected_leader(const struct state *self, const struct state_node *follower) {
    if (follower->follows == NODE_NONE)
        return false;

    const struct state_node *chosen = &self->node[follower->follows];
    return chosen->has_led &&
           (!self->subject->has_known_rules || chosen->lease_term == follower->follows_term);
}

/* Applies an event that concerns only its own node, which must exist. */
static void on_node_event(struct state *self, const struct event *event) {
    struct state_node *node = &self->node[event->node];
    const uint8_t leader = event->leader < self->cluster.node_count ? event->leader : NODE_NONE;
    switch (event->kind) {
    case EVENT_START:
        on_start(self, node, event);
        break;
    case EVENT_ROLE:
        on_role(self, node, event);
        break;
    case EVENT_VOTE:
        on_vote(node, event, leader);
        break;
    case EVENT_VOTERS:
        on_voters(self, event);
        break;
    case EVENT_STOP:
        node->live = false;
        node->paused = false;
        node->paused_by_command = false;
        node->hung = false;
        node->stepped_down = false;
        node->resigned = false;
        node->role = ROLE_FOLLOWER;
        node->follows = NODE_NONE;
        node->vote_until_us = TIME_DISTANT_PAST;
        node->voted_us = TIME_DISTANT_PAST;
        node->heartbeat_us = TIME_DISTANT_PAST;
        node->last_attempt_us = TIME_DISTANT_PAST;
        node->collected_votes = SET_EMPTY;
        node->changed_us = event->t_us;
        state_end_pre_vote(node);
        lose_lease(node);
        break;
    case EVENT_ERROR:
        if (event->has_ended)
            node->stop_cause = STOP_EXIT;
        break;
    case EVENT_PAUSE:
    case EVENT_RESUME:
    case EVENT_HANG:
    case EVENT_STORE: {
        /* A node is paused from PAUSE to RESUME, and from HANG to STORE. */
        const bool pauses = event->kind == EVENT_PAUSE || event->kind == EVENT_HANG;
        bool *flag = event->kind == EVENT_PAUSE || event->kind == EVENT_RESUME
                         ? &node->paused_by_command
                         : &node->hung;
        if (*flag != pauses)
            node->changed_us = event->t_us;

        *flag = pauses;
        node->paused = node->paused_by_command || node->hung;
        break;
    }
    case EVENT_PRE_VOTE:
        node->pre_vote_us = event->t_us;
        node->last_attempt_us = event->t_us;
        node->awaited_replies = SET_EMPTY; /* its SENDs follow */
        node->collected_votes = set_of(event->node);
        node->stepped_down = false;
        node->resigned = false;
        node->follows = NODE_NONE;
        break;
    case EVENT_LEASE:
        /* Only the first lease in a role is an election; the others renew it. */
        if (!node->has_led)
            self->elections++;
        node->has_led = true;
        node->lease_until_us = event->lease_until_us;
        node->lease_granted_us = event->t_us;
        node->lease_term = event->term;
        node->votes = event->votes;
        node->follows = NODE_NONE;
        for (uint8_t i = 0; i < self->cluster.node_count; i++)
            self->node[i].follows_elected |= follows_elected_leader(self, &self->node[i]);
        break;
    case EVENT_FOLLOW:
        node->follows = leader;
        node->follows_term = event->term;
        node->follows_elected = follows_elected_leader(self, node);
        /* A program that learns of its leader from a third node may get its heartbeats that way
         * too, where they cannot be recognised. */
        if (leader != NODE_NONE && leader != event->node && node->last_sender != NODE_NONE &&
            node->last_sender != leader)
            node->heartbeat_us = TIME_DISTANT_PAST;
        state_end_pre_vote(node);
        break;
    case EVENT_RELEASE: /* its leader resigned: its pre-vote starts one slot early */
        node->vote_until_us = event->t_us - self->cluster.timers.stagger_us;
        node->released_us = event->t_us;
        break;
    case EVENT_WRITE:
        self->rejected_writes += !event->accepted;
        node->rejected_writes += !event->accepted;
        break;
    default:
        break;
    }
}

void state_apply_event(struct state *self, const struct event *event) {
    /* The events that can change who acts or commits, with the outage cause of each.  All others
     * map to 0, which is OUTAGE_START. */
    static const enum outage_cause causes[EVENT_COUNT] = {
        [EVENT_START] = OUTAGE_STOP,      [EVENT_STOP] = OUTAGE_STOP,
        [EVENT_PAUSE] = OUTAGE_PAUSE,     [EVENT_STORE] = OUTAGE_DISK,
        [EVENT_HANG] = OUTAGE_DISK,       [EVENT_ROLE] = OUTAGE_ROLE,
        [EVENT_LEASE] = OUTAGE_LEASE,     [EVENT_RESUME] = OUTAGE_PAUSE,
        [EVENT_COMMAND] = OUTAGE_ROLE,    [EVENT_VOTERS] = OUTAGE_ROLE,
        [EVENT_MEMBERSHIP] = OUTAGE_ROLE,
    };
    const struct subject_trace *hooks = subject_trace_of(self->subject);
    struct availability *now = &self->availability;
    if (event->t_us >= now->until_us)
        availability_expire_leases(self, event->t_us, now);

    self->now_us = event->t_us;
    if (hooks->apply_event != NULL)
        hooks->apply_event(self, event);

    switch (event->kind) {
    case EVENT_SEND:
        state_apply_send(self, event);
        break;
    case EVENT_DELIVER:
    case EVENT_DROP:
        state_apply_arrival(self, event);
        break;
    case EVENT_COMMAND:
        state_apply_command(self, &event->command);
        failovers_handle_command(&now->failovers, self, &event->command);
        break;
    case EVENT_VIOLATION:
        if (event->property < PROPERTY_COUNT)
            self->violation_counts[event->property]++;
        break;
    case EVENT_MEMBERSHIP:
        self->members = event->members;
        self->joining = event->joining;
        self->leaving = event->leaving;
        self->membership_version = event->membership_version;
        break;
    case EVENT_BUSY:
        busy_handle_event(&self->busy, event);
        break;
    case EVENT_READY: /* startup time is not an outage */
        self->ready_us = event->t_us;
        *now = (struct availability){ .since_us = event->t_us,
                                      .counted_until_us = event->t_us,
                                      .leaders = now->leaders };
        failovers_init(&now->failovers, self->is_multi_primary);
        availability_update(self, event->t_us, OUTAGE_START, NODE_NONE, now);
        break;
    default:
        if (event->node < self->cluster.node_count)
            on_node_event(self, event);
    }

    if (causes[event->kind] != OUTAGE_START) {
        if (self->subject->reports_roles)
            adopt_voter_views(self);
        const bool is_silent = self->subject->is_polled && event->kind == EVENT_ROLE &&
                               text_equal(event->role_name, ROLE_NAME_UNKNOWN);
        availability_update(self, event->t_us, is_silent ? OUTAGE_SILENT : causes[event->kind],
                            event->node, now);
        if (hooks->leaders_changed != NULL)
            hooks->leaders_changed(self, event);
    }

    self->event_count++;
}
