/* How each event changes the state.  For the built-in election it mirrors election/elect.c. */
#include "core/trace/state_fold.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/elect.h"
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
    .voted = NODE_NONE,
    .follows = NODE_NONE,
    .heard = NODE_NONE,
    .vote_until_us = TIME_PAST,
    .released_us = TIME_PAST,
    .heartbeat_us = TIME_PAST,
    .lease_us = TIME_PAST,
    .leased_us = TIME_PAST,
    .pre_vote_us = TIME_PAST,
    .tried_us = TIME_PAST,
    .left_us = TIME_PAST,
    .drifted_us = TIME_PAST,
    .revived_us = TIME_PAST,
};

void state_init(struct state *self, const struct trace_header *header) {
    /* The large array of flights is not cleared, to save time. */
    const struct elect_config *elect = &header->elect;
    const struct subject *subject = header->subject;
    REQUIRE(elect->nodes >= 1 && elect->nodes <= NODES_MAX);

    /* `flight` is the last member. */
    memset(self, 0, offsetof(struct state, flight));
    self->subject = header->subject;
    self->has_many_leaders = subject->has_start_up && programs_have_many_leaders(&header->programs);
    self->answers_at_once = header->engine != ENGINE_THREADS;
    self->hears_of_resign = subject->speaks_node_protocol && !program_is_for_maelstrom(header);
    self->elect = *elect;

    for (uint8_t i = 0; i < elect->nodes; i++) {
        self->node[i] = new_node;
        if (subject->reports_roles)
            self->node[i].term = TERM_NONE;
    }

    self->patience_us = header_patience_us(header);
    cuts_init(&self->cuts, elect->nodes);
    self->members = set_all(elect->nodes);
    voters_init(&self->voters, elect->nodes,
                subject->reports_roles ? header->programs.voters : SET_EMPTY);
    if (subject->has_start_up)
        voters_take_kinds(&self->voters, &header->programs.kinds);
    /* The membership's versions count from 1. */
    self->version = 1;
    self->availability.until_us = TIME_NEVER;
    failovers_init(&self->availability.failovers, self->has_many_leaders);
    self->ready_us = subject->has_start_up ? TIME_NEVER : 0;
    self->separated_us = TIME_NEVER;

    if (subject_trace_of(subject)->begin != NULL)
        subject->trace->begin(self, header);
}

/* Records that the node has no lease, so that its next one counts as an election. */
static void lose_lease(struct state_node *node) {
    node->lease_us = TIME_PAST;
    node->lease_term = 0;
    node->led = false;
}

/* Resets a node that starts or is revived.  It keeps its count of refused writes, and gets the term
 * and the vote that the event tells.  A program keeps the term that it last reported, unless its
 * disk was wiped. */
static void on_start(struct state *self, struct state_node *node, const struct event *event) {
    const struct state_node was = *node;
    *node = new_node;
    node->live = true;
    node->started = true;
    node->silent = was.silent;
    /* Only a node that is polled can stop without a command or an error. */
    node->stop_cause = self->subject->is_polled ? STOP_EXIT : STOP_KILL;
    node->refused = was.refused;
    node->term = self->subject->reports_roles ? was.term : event->term;
    node->began_empty = was.is_wiped;
    if (node->began_empty) {
        node->term = TERM_NONE;
        failovers_wiped(&self->availability.failovers, self, event->node, event->t_us);
    }

    if (self->subject->has_vote_timeout && event->voted_for < self->elect.nodes)
        node->voted = event->voted_for;

    if (was.started)
        node->revived_us = event->t_us;
    /* A node that is polled is not taken for a follower before it has said so. */
    if (self->subject->is_polled) {
        node->silent = false;
        text_copy(node->role_name, sizeof node->role_name, ROLE_NAME_STARTING);
    }

    node->vote_until_us = event->vote_until_us;
    node->changed_us = event->t_us;
    self->disturbed_us = event->t_us;
}

/* Returns the nodes that can have voted for a candidate since it asked, if no link has changed.
 * Among them are those that have stopped or paused since: a fault that waits for a message or a
 * write strikes without a command, and may come right after the vote. */
static struct node_set possible_voters(const struct state *self, uint8_t candidate) {
    struct node_set were_awake = state_awake(self);
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (self->node[i].changed_us >= self->node[candidate].changed_us)
            were_awake = set_with(were_awake, i);
    }

    return cuts_group(&self->cuts, were_awake, candidate);
}

/* Applies a change of role or term.  A node that no longer leads loses its lease.  In the
 * built-in election, one that gives up or resigns is also released from its vote for itself. */
static void on_role(struct state *self, struct state_node *node, const struct event *event) {
    /* Was a program elected on a side without a majority, with no fault since it asked? */
    if (self->subject->reports_roles && event->role == ROLE_LEADER &&
        node->role == ROLE_CANDIDATE && node->changed_us > self->disturbed_us &&
        !voters_satisfy(&self->voters, event->node, possible_voters(self, event->node)))
        self->minority_elects = true;
    if (self->subject->reports_roles)
        voters_take_role(&self->voters, event->node, event->role_name);

    if (node->role != event->role)
        node->changed_us = event->t_us;
    node->role = event->role;
    memcpy(node->role_name, event->role_name, sizeof node->role_name);
    node->term = event->term;
    node->silent = event->silent;
    node->gave_up = false;
    if (!self->subject->reports_roles)
        state_end_pre_vote(node);
    if (event->role == ROLE_LEADER)
        return;
    /* A node that had a lease steps down: that is the loss of a leader. */
    if (node->led)
        self->disturbed_us = event->t_us;

    lose_lease(node);
    if (event->role != ROLE_FOLLOWER || !self->subject->has_known_rules)
        return;

    node->answers = SET_EMPTY;
    node->resigned =
        event->why == WHY_RESIGNED && !rule_broken(self->elect.broken, RULE_RESIGNED_GOES_LAST);
    /* It gives up if its lease ended, it never got one, or it resigned.  Only then is it
     * released. */
    if (!reason_gives_up(event->why) || rule_broken(self->elect.broken, RULE_RELEASE))
        return;

    /* By rules 6 (stepping down) and 9 (resigning) it may vote for others at once, but starts a
     * pre-vote no sooner than before.  So tried_us is set to E before the end of the vote. */
    node->gave_up = true;
    node->tried_us =
        time_max(node->vote_until_us, event->t_us) - self->elect.timers.pre_vote_interval_us;
    node->vote_until_us = event->t_us;
}

/* Applies the node's vote for `leader`, which may be itself, and when it expires.
 * A vote answers a heartbeat.  A vote for another node also ends the node's own attempts. */
static void on_vote(struct state_node *node, const struct event *event, uint8_t leader) {
    /* Unless the vote only renews one that is still valid, an EVENT_FOLLOW comes next. */
    node->follows_winner &= event->term == node->follows_term && event->t_us <= node->vote_until_us;
    node->term = event->term;
    node->voted = leader;
    node->vote_until_us = event->vote_until_us;
    node->released_us = TIME_PAST;
    if (node->drifted_us == event->t_us)
        return; /* a new clock rate only restates the vote */
    node->heartbeat_us = event->t_us;
    node->gave_up = false;
    /* Its own new heartbeat begins with its own vote. */
    node->answers = leader == event->node ? set_of(leader) : SET_EMPTY;
    if (leader == event->node)
        return;

    node->tried_us = TIME_PAST;
    node->resigned = false;
    state_end_pre_vote(node);
}

/* Takes in whom a node counts as voters. */
static void on_voters(struct state *self, const struct event *event) {
    const bool forms = self->elections == 0 || !state_is_ready(self);
    if (self->subject->reports_roles)
        voters_take_view(&self->voters, event->node,
                         (struct voter_view){ event->voters, event->next_voters }, forms);
}

/* Lets a node's list of voters count from now on, if enough nodes have come to share it. */
static void settle_voters(struct state *self) {
    const struct node_set proposers = voters_proposers(&self->voters);
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (!set_has(proposers, i))
            continue;

        const bool acts = state_leads(self, i, self->now_us) && !self->node[i].paused;
        voters_settle(&self->voters, i, acts ? state_backers(self, i) : SET_EMPTY);
    }
}

/* Has the node that this one follows won?  A vote counts only for the term in which it is given. */
static bool has_chosen_winner(const struct state *self, const struct state_node *follower) {
    if (follower->follows == NODE_NONE)
        return false;

    const struct state_node *chosen = &self->node[follower->follows];
    return chosen->led &&
           (!self->subject->has_vote_timeout || chosen->lease_term == follower->follows_term);
}

/* Applies an event that concerns only its own node, which must exist. */
static void on_node(struct state *self, const struct event *event) {
    struct state_node *node = &self->node[event->node];
    const uint8_t leader = event->leader < self->elect.nodes ? event->leader : NODE_NONE;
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
        node->frozen = false;
        node->hung = false;
        node->gave_up = false;
        node->resigned = false;
        node->role = ROLE_FOLLOWER;
        node->follows = NODE_NONE;
        node->vote_until_us = TIME_PAST;
        node->heartbeat_us = TIME_PAST;
        node->tried_us = TIME_PAST;
        node->answers = SET_EMPTY;
        node->changed_us = event->t_us;
        state_end_pre_vote(node);
        lose_lease(node);
        break;
    case EVENT_ERROR:
        if (event->ended)
            node->stop_cause = STOP_EXIT;
        break;
    case EVENT_PAUSE:
    case EVENT_RESUME:
    case EVENT_HANG:
    case EVENT_STORE: {
        /* A node is paused while it is frozen (from PAUSE to RESUME) or waits for its disk (from
         * HANG to STORE). */
        const bool pauses = event->kind == EVENT_PAUSE || event->kind == EVENT_HANG;
        bool *flag =
            event->kind == EVENT_PAUSE || event->kind == EVENT_RESUME ? &node->frozen : &node->hung;
        if (*flag != pauses)
            node->changed_us = event->t_us;

        *flag = pauses;
        node->paused = node->frozen || node->hung;
        break;
    }
    case EVENT_PRE_VOTE:
        node->pre_vote_us = event->t_us;
        node->tried_us = event->t_us;
        node->asked = SET_EMPTY; /* its SENDs follow */
        node->answers = set_of(event->node);
        node->gave_up = false;
        node->resigned = false;
        node->follows = NODE_NONE;
        break;
    case EVENT_LEASE:
        /* Only the first lease in a role is an election; the others renew it. */
        if (!node->led)
            self->elections++;
        if (node->lease_us < event->t_us)
            node->leading_us = event->t_us;
        node->led = true;
        node->lease_us = event->lease_until_us;
        node->leased_us = event->t_us;
        node->lease_term = event->term;
        node->votes = event->votes;
        node->follows = NODE_NONE;
        for (uint8_t i = 0; i < self->elect.nodes; i++)
            self->node[i].follows_winner |= has_chosen_winner(self, &self->node[i]);
        break;
    case EVENT_FOLLOW:
        node->follows = leader;
        node->follows_term = event->term;
        node->follows_winner = has_chosen_winner(self, node);
        if (self->subject->reports_roles && leader != NODE_NONE) {
            /* News from a third node is not a heartbeat.  If no message has been seen at all,
             * the news is taken to come from the leader.  A node that had to wait for its disk
             * reports its leader later than it has heard from it. */
            if (node->heard == NODE_NONE)
                node->heartbeat_us = event->t_us;
            else
                node->heartbeat_us = node->heard == event->leader ? node->heard_us : TIME_PAST;
        }
        state_end_pre_vote(node);
        break;
    case EVENT_RELEASE: /* its leader resigned: its pre-vote comes a little earlier than usual */
        node->vote_until_us = event->t_us - self->elect.timers.stagger_us;
        node->released_us = event->t_us;
        break;
    case EVENT_WRITE:
        self->refused += !event->accepted;
        node->refused += !event->accepted;
        break;
    default:
        break;
    }
}

void state_event(struct state *self, const struct event *event) {
    /* The events that can change who acts or commits, and what they do to a leader.
     * All others have 0, which is OUTAGE_START. */
    static const enum outage_cause causes[EVENT_COUNT] = {
        [EVENT_START] = OUTAGE_STOP,      [EVENT_STOP] = OUTAGE_STOP,
        [EVENT_PAUSE] = OUTAGE_PAUSE,     [EVENT_STORE] = OUTAGE_DISK,
        [EVENT_HANG] = OUTAGE_DISK,       [EVENT_ROLE] = OUTAGE_ROLE,
        [EVENT_LEASE] = OUTAGE_LEASE,     [EVENT_RESUME] = OUTAGE_PAUSE,
        [EVENT_COMMAND] = OUTAGE_ROLE,    [EVENT_VOTERS] = OUTAGE_ROLE,
        [EVENT_MEMBERSHIP] = OUTAGE_ROLE,
    };
    const struct subject_trace *own = subject_trace_of(self->subject);
    struct availability *now = &self->availability;
    if (event->t_us >= now->until_us)
        availability_expire(self, event->t_us, now);

    self->now_us = event->t_us;
    if (own->fold != NULL)
        own->fold(self, event);

    switch (event->kind) {
    case EVENT_SEND:
        state_take_send(self, event);
        break;
    case EVENT_DELIVER:
    case EVENT_DROP:
        state_take_arrival(self, event);
        break;
    case EVENT_COMMAND:
        state_take_command(self, &event->command);
        failovers_command(&now->failovers, self, &event->command);
        break;
    case EVENT_VIOLATION:
        if (event->property < PROPERTY_COUNT)
            self->broken[event->property]++;
        break;
    case EVENT_MEMBERSHIP:
        self->members = event->members;
        self->joining = event->joining;
        self->leaving = event->leaving;
        self->version = event->membership_version;
        break;
    case EVENT_BUSY:
        busy_event(&self->busy, event);
        break;
    case EVENT_READY: /* the time that a cluster takes to start is not an outage */
        self->ready_us = event->t_us;
        *now = (struct availability){ .since_us = event->t_us,
                                      .able_us = event->t_us,
                                      .leaders = now->leaders };
        failovers_init(&now->failovers, self->has_many_leaders);
        availability_update(self, event->t_us, OUTAGE_START, NODE_NONE, now);
        break;
    default:
        if (event->node < self->elect.nodes)
            on_node(self, event);
    }

    if (causes[event->kind] != OUTAGE_START) {
        if (self->subject->reports_roles)
            settle_voters(self);
        availability_update(self, event->t_us, causes[event->kind], event->node, now);
        if (own->leaders_changed != NULL)
            own->leaders_changed(self, event);
    }

    self->events++;
}
