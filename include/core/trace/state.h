/* The state of the ring: who runs, who leads, who follows whom, which links work.
 *
 * The monitor of a run keeps one; looking back folds another (state_fold.h).  What changes with
 * time alone (a lease runs out) is not stored, so such questions take the time.  Copy it with `=`.
 * A program that leads without reporting a lease holds one until it reports otherwise.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/voters.h"

enum node_status {
    STATUS_DOWN,   /* killed, or not started yet */
    STATUS_PAUSED, /* whatever its role */
    STATUS_LEADER,
    STATUS_LEASE_EXPIRED, /* its role is leader, but its lease is over */
    STATUS_CANDIDATE,     /* it asks for votes, or its lease comes with the next event */
    STATUS_PRE_CANDIDATE, /* a follower whose pre-vote is under way */
    STATUS_FOLLOWER,
    STATUS_COUNT
};
const char *status_short_name(enum node_status status); /* for a narrow place: at most 9 letters */
const char *status_name(enum node_status status); /* for a sentence: "pre-candidate" in full */

/* How a node's life ends.  Only where nodes send packets does a crash differ from a kill. */
enum stop_cause { STOP_EXIT, STOP_KILL, STOP_CRASH, STOP_SHUTDOWN, STOP_BY_PEER };

/* A time that has not happened is TIME_PAST, a missing node NODE_NONE. */
struct state_node {
    bool live;                  /* started and not killed since */
    bool started;               /* ever */
    bool paused;                /* frozen, hung or both */
    bool paused_by_command;     /* by `pause` */
    bool hung;                  /* its `store` waits for a disk that hangs */
    bool has_led;               /* it has had a lease since it last lost its role */
    bool reports_no_leader;     /* a program that never reports a leader */
    bool is_wiped;              /* its next life will begin with an empty disk */
    bool started_empty;         /* this life began so, after a `wipe` */
    bool is_restarting;         /* it shuts down, and then starts again without a `revive` */
    enum stop_cause stop_cause; /* why it is down, or would be if it stopped now */
    enum role role;
    char role_name[EVENT_WORD_BYTES]; /* its own word for that in this life, or "" */
    uint32_t term;                    /* a program that has reported none: TERM_NONE */
    uint8_t voted_for;                /* in `term` */
    uint8_t follows; /* the leader it last acknowledged; see state_accepted_leader() */
    uint32_t follows_term;
    bool follows_winner;      /* `follows` has led at some time since this node acknowledged it */
    int64_t vote_until_us;    /* until then it votes only for `voted_for` */
    int64_t released_us;      /* when a resignation ended that vote early */
    int64_t heartbeat_us;     /* the last heartbeat it got, or sent as the leader */
    int64_t lease_until_us;   /* the end of its lease */
    int64_t leading_since_us; /* since when it has had a lease without a break */
    int64_t lease_granted_us; /* when that was granted or renewed */
    uint32_t lease_term;      /* its fencing token */
    struct node_set votes;    /* of that lease */
    int64_t pre_vote_us;      /* when its current pre-vote began */
    struct node_set awaited_replies; /* who may still answer it; itself if it goes round the ring */
    struct node_set collected_votes; /* who has voted on its last direct message, itself too */
    uint8_t last_sender;             /* a program: the sender of the last message it got */
    int64_t last_received_us;        /* when that arrived */
    int64_t last_attempt_us; /* its last pre-vote or giving way, since it last voted for another */
    bool stepped_down;       /* it stepped down: last_attempt_us makes it wait out its own vote */
    bool resigned;           /* with no pre-vote or vote since: it gives way to every node */
    int64_t heartbeat_sent_us; /* when it sent its last heartbeat */
    int64_t changed_us;        /* its last start, stop, pause, resume or change of role */
    int64_t revived_us;        /* its last start, unless that was the common one */
    int64_t drifted_us;        /* the last change of its clock's rate */
    uint64_t rejected_writes;  /* writes */
};

/* A message on its way. */
struct state_message {
    uint64_t id;
    uint64_t number; /* of its SEND among all events, from 0 */
    uint8_t from, to, origin;
    enum message_kind message;
    bool routine, direct;
    struct node_set votes;
    int64_t sent_us, due_us;
    int64_t origin_sent_us;      /* of a heartbeat: when it left its origin */
    char type[EVENT_WORD_BYTES]; /* a program's type of message, or "" */
};
/* The message of a SEND that has this number in its run; without due_us. */
struct state_message state_message_from_event(const struct event *event, uint64_t number);

enum {
    STATE_IN_FLIGHT_MAX = 256, /* beyond that, the oldest are forgotten */
#define X(symbol, word, shape, ...) +((shape) == SHAPE_DURATION || (shape) == SHAPE_PERCENT)
    STATE_LINK_FAULTS = COMMANDS(X)
#undef X
};

struct state {
    const struct subject *subject; /* these are from the header */
    bool has_many_leaders;         /* see trace/leaders.h */
    bool responds_synchronously;   /* a program answers each input before it gets the next */
    bool forwards_resign;          /* `resign` is passed on to a program, which does as it likes */
    struct elect_config elect;
    bool has_new_timers;     /* elect.timers are no longer those of the header */
    int64_t wait_timeout_us; /* see header_wait_timeout_us() */
    uint64_t events;         /* folded so far */
    int64_t now_us;          /* of the last event */
    int64_t ready_us;     /* when the run proper began; TIME_NEVER: the cluster is still starting */
    int64_t separated_us; /* of a NOTE_SEPARATED, after which nothing is measured; or TIME_NEVER */
    struct availability availability; /* summed up to its since_us; see state_availability() */
    struct state_node node[NODES_MAX];
    struct cuts cuts;
    int64_t delay_us[NODES_MAX][NODES_MAX]; /* [from][to], set by `delay` */
    int64_t other_faults[STATE_LINK_FAULTS - 1][NODES_MAX][NODES_MAX]; /* by `loss` and its like */
    uint32_t link_faults; /* bit i: enum command_kind i has left a fault on some link */
    int32_t drift_ppm[NODES_MAX];
    int64_t clock_offset_us[NODES_MAX];     /* each wall clock is so far ahead, by `clock` */
    struct node_set hung_disks, full_disks; /* a kill does not free a disk */
    /* What faults of the subject's own have left behind; its fold() sets them. */
    struct node_set obstructed;                 /* some of their traffic is stopped, until `heal` */
    struct node_set partly_down, partly_paused; /* they run, yet need `revive` or `resume` */
    struct node_set members, joining, leaving;  /* the membership, and queued changes */
    uint32_t version;
    struct voters voters; /* what the nodes say about them; see state_voters() */
    bool minority_elects; /* a program has won an election on a side without a majority */
    uint64_t elections;
    int64_t disturbed_us;                      /* the last command, start, or loss of a leader */
    uint64_t rejected_writes;                  /* writes at the shared resource */
    uint64_t violation_counts[PROPERTY_COUNT]; /* violations, including expected ones */
    struct busy busy;
    PRIVATE_STORAGE(45 * 1024);
    /* For a state that only judges read.  It then has no flights, nor what messages tell of a
     * node: asked, answers, heard, last_received_us, heartbeat_us, left_us, pre_vote_us,
     * last_attempt_us and stepped_down. */
    bool skips_messages;
    int in_flight_count;
    struct state_message in_flight[STATE_IN_FLIGHT_MAX];
};

/* Has the cluster started?  Always true for a subject that needs no time to start. */
static inline bool state_is_ready(const struct state *self) {
    return self->ready_us != TIME_NEVER;
}

/* NULL: no message with this id is on its way. */
const struct state_message *state_message(const struct state *self, uint64_t id);

/* ---- one node ---- */

/* Sums up a node in one status.  Requires node < the number of nodes.  Being down or paused hides
 * its role. */
enum node_status state_status(const struct state *self, uint8_t node, int64_t now_us);
/* It is alive (paused or not), its role is leader and its lease runs. */
static inline bool state_is_leader(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    return n->live && n->role == ROLE_LEADER && now_us < n->lease_until_us;
}
/* Its last lease was over when it was reported: a program has said that it holds none. */
static inline bool state_denies_lease(const struct state_node *node) {
    return node->has_led && node->lease_until_us <= node->lease_granted_us;
}
/* Its role is leader, and its lease comes with the next event. */
bool state_lease_pending(const struct state *self, uint8_t node);
/* Itself if it leads, or the leader it follows while its vote runs, or NODE_NONE. */
uint8_t state_accepted_leader(const struct state *self, uint8_t node, int64_t now_us);
/* Of whom a follower says that it is the leader, or NODE_NONE: the node that it acknowledges, once
 * that one has said so itself.  Until then it only votes for that node, or follows it. */
uint8_t state_named_leader(const struct state *self, uint8_t node, int64_t now_us);
/* Returns the nodes that would accept a write of this leader: those that are awake, have a working
 * link with it and know no later term.  The leader is one of them if it is awake. */
struct node_set state_supporters(const struct state *self, uint8_t leader);
/* The nodes whose next start will find an empty disk. */
struct node_set state_wiped(const struct state *self);
/* Can this leader commit a write?  A program with a term and no lease is assumed to need a majority
 * of backers, as in Raft.  That assumption is dropped where the program is seen not to count
 * majorities: a minority has elected a leader, or two nodes lead in one term. */
bool state_can_commit(const struct state *self, uint8_t leader);
/* Is the rate of its clock within the drift that the timers allow for? */
bool state_drift_is_allowed(const struct state *self, uint8_t node);
/* Has the ring failed the node, so that its next pre-vote will ask the others directly? */
bool state_pre_votes_directly(const struct state *self, uint8_t node);
/* When a follower will start a pre-vote if nothing happens; TIME_NEVER for programs. */
int64_t state_next_pre_vote_us(const struct state *self, uint8_t node);
/* The nodes that have voted for it in its term, itself included. */
struct node_set state_votes_for(const struct state *self, uint8_t node);
/* For a direct answer on its way back to the node that asked, returns the votes that this node has
 * collected so far, to which the answer will be added.  Returns the empty set for any other
 * message, and for an answer that is out of date: to a pre-vote that is over, or to an older
 * heartbeat. */
struct node_set state_collected_votes(const struct state *self, const struct state_message *flight);

/* ---- all nodes ---- */

/* The nodes that run, paused or not. */
struct node_set state_live(const struct state *self);
/* The nodes that do not run. */
struct node_set state_down(const struct state *self);
/* The nodes that run and are not paused. */
struct node_set state_running(const struct state *self);
/* The nodes that are down, wholly or in part: those for which `revive` has work. */
struct node_set state_revivable(const struct state *self);
/* The nodes that a command has paused, wholly or in part: likewise for `resume`. */
struct node_set state_resumable(const struct state *self);
/* The live nodes whose role is leader, whether or not their lease runs. */
struct node_set state_claimants(const struct state *self);
/* The nodes for which state_is_leader() holds. */
struct node_set state_leaders(const struct state *self, int64_t now_us);
/* Those of them that are not paused. */
struct node_set state_running_leaders(const struct state *self, int64_t now_us);
/* The nodes whose role is leader although their lease is over. */
struct node_set state_expired_leaders(const struct state *self, int64_t now_us);
/* Awake programs that never report a leader, and neither lead nor are candidates. */
struct node_set state_non_reporting(const struct state *self, int64_t now_us);
/* Are these more leaders than the cluster may have?  Primaries are only if some that are awake have
 * no path between them. */
bool state_leaders_conflict(const struct state *self, struct node_set leaders);
/* Is `one` the node `leader`, or a primary that leads together with it?  It may be NODE_NONE. */
bool state_leads_with(const struct state *self, uint8_t one, uint8_t leader);
/* What `leader` means in a statement: the highest term, then the first name; or NODE_NONE.  Of many
 * primaries it is the first that is awake, on the side with most votes if one is there. */
uint8_t state_leader(const struct state *self, int64_t now_us);
/* The nodes of the set that have to know the leader: those that can lead, and any that claims to,
 * and witnesses that name one.  If the set has none of them, all of it is meant. */
struct node_set state_must_know_leader(const struct state *self, struct node_set among);
/* The leader that all awake nodes of the set acknowledge; NODE_NONE if there is none, or none is
 * awake.  Silent programs are taken to agree from state_announced_us() on.  Only
 * state_must_know_leader() are asked. */
uint8_t state_agreed_leader(const struct state *self, struct node_set among, int64_t now_us);
/* How long news is assumed to take until every node that can get it has. */
int64_t state_propagation_us(const struct state *self);
/* By then every node that can hear of this leader has. */
int64_t state_announced_us(const struct state *self, uint8_t leader);
/* The next instant at which time alone changes an answer, or TIME_NEVER. */
int64_t state_next_change(const struct state *self, int64_t now_us);

/* ---- quorums and links ---- */

/* The nodes whose votes count now: the membership, those that the nodes have named
 * (trace/voters.h), or else all.  Whatever counts the votes or majorities of a run asks here, not
 * for the number of nodes. */
struct node_set state_voters(const struct state *self);
/* The nodes that can lead: no witnesses, learners and the like.  In the built-in election: all. */
struct node_set state_electable(const struct state *self);
/* The nodes that vote or can lead.  The rest, such as learners, have no part in an election. */
struct node_set state_participants(const struct state *self);
/* Without a known quorum: do the nodes that are awake and reach each other owe a leader? */
bool state_can_elect(const struct state *self);
/* How many of these nodes are voters. */
uint8_t state_votes(const struct state *self, struct node_set votes);
/* Are more than half of the voters among these nodes?  This is what a subject without a known
 * quorum is assumed to need. */
bool state_is_majority(const struct state *self, struct node_set nodes);
/* How many votes a leader needs now, by the run's quorum policy. */
uint8_t state_quorum_size(const struct state *self);
/* Are these votes enough for a leader now, by the run's quorum policy? */
bool state_is_quorum(const struct state *self, struct node_set votes);
/* Does the link from `from` to `to` work?  A node always reaches itself. */
static inline bool state_reaches(const struct state *self, uint8_t from, uint8_t to) {
    return cuts_reach(&self->cuts, from, to);
}
/* The nodes whose disk takes no new data: it hangs or is full. */
static inline struct node_set state_stuck_disks(const struct state *self) {
    return set_union(self->hung_disks, self->full_disks);
}
/* Is a link cut or a node obstructed? */
static inline bool state_needs_heal(const struct state *self) {
    return cuts_any(&self->cuts) || !set_is_empty(self->obstructed);
}
/* The node and the awake nodes connected to it by a path of links that work both ways. */
struct node_set state_component(const struct state *self, uint8_t node);
/* The component of awake nodes with the most votes, and of several the largest. */
struct node_set state_connected(const struct state *self);
/* Is there no path between any two of these nodes, if only `relays` pass things on? */
bool state_are_partitioned(const struct state *self, struct node_set nodes, struct node_set relays);
/* Are the connected nodes no quorum now, but will be one as soon as the membership has caught up
 * with the kills and revivals?  That happens only under the quorum `active`. */
bool state_quorum_is_pending(const struct state *self);
/* Is a node that leads among its component? */
bool state_reaches_leader(const struct state *self, uint8_t node, int64_t now_us);
/* Is the node's component a quorum? */
bool state_reaches_quorum(const struct state *self, uint8_t node);
/* Is a leader owed even though the cuts form no clean groups?  It is if all links within some awake
 * quorum work, and a lease outlasts the loss of a heartbeat, which such cuts will cause. */
bool state_has_connected_quorum(const struct state *self);
