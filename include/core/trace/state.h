/* The cluster state derived from events: which nodes run, who leads and follows, which links work.
 *
 * The monitor maintains one; viewing the past rebuilds another (state_fold.h).  Changes caused by
 * time alone, such as lease expiry, are not stored, so those queries take the time as an argument.
 * A state can be copied by assignment.  A program that leads without reporting a lease holds one
 * until it reports otherwise.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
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
    STATUS_PAUSED, /* regardless of its role */
    STATUS_LEADER,
    STATUS_LEASE_EXPIRED, /* its role is leader, but its lease has expired */
    STATUS_CANDIDATE,     /* requesting votes, or just elected (state_lease_pending()) */
    STATUS_PRE_CANDIDATE, /* a follower with a pre-vote in progress */
    STATUS_FOLLOWER,
    STATUS_COUNT
};
const char *status_short_name(enum node_status status); /* at most 9 characters */
const char *status_name(enum node_status status);       /* for sentences: "pre-candidate" */

/* Why a node stopped.  A crash differs from a kill only for nodes that send packets. */
enum stop_cause { STOP_EXIT, STOP_KILL, STOP_CRASH, STOP_SHUTDOWN, STOP_BY_PEER };

/* Unset times are TIME_DISTANT_PAST, and unset nodes NODE_NONE. */
struct state_node {
    bool live;    /* started and not killed since */
    bool started; /* at least once */
    bool paused;  /* paused_by_command, hung or both */
    bool paused_by_command;
    bool hung;                    /* the program's `store` request is blocked on a hung disk */
    bool has_led;                 /* has had a lease since it last lost its role */
    bool reports_no_leader;       /* a program that never reports a leader */
    bool is_wiped;                /* its next incarnation will start with an empty disk */
    bool started_with_empty_disk; /* this incarnation started after a `wipe` */
    bool is_restored;             /* its next incarnation will start from its backup */
    bool started_from_backup;     /* this incarnation started after a `restore` */
    bool is_restarting;           /* shutting down; will restart without a `revive` */
    enum stop_cause stop_cause;   /* why the node is down, or would be if it stopped now */
    enum role role;
    char role_name[EVENT_WORD_BYTES]; /* as reported in this incarnation, or "" */
    uint32_t term;                    /* TERM_NONE if a program has reported none */
    uint8_t voted_for;                /* in `term` */
    uint8_t follows; /* the leader it last acknowledged; see state_accepted_leader() */
    uint32_t follows_term;
    bool follows_elected;  /* `follows` has led since this node acknowledged it */
    int64_t vote_until_us; /* until then, votes only for `voted_for` */
    int64_t released_us;   /* when a resignation ended the vote early */
    int64_t voted_us;      /* its last vote or renewal in this incarnation */
    /* When it last received a leader's heartbeat, or sent one as the leader; see
     * state_message.is_leader_heartbeat. */
    int64_t heartbeat_us;
    int64_t lease_until_us;
    int64_t lease_granted_us; /* last grant or renewal */
    uint32_t lease_term;      /* the fencing token */
    struct node_set votes;    /* the votes behind the lease */
    int64_t pre_vote_us;      /* when its current pre-vote began */
    /* Nodes whose reply to the current pre-vote is awaited.  For a pre-vote on the ring, the node
     * itself. */
    struct node_set awaited_replies;
    struct node_set collected_votes; /* votes for the node's last broadcast, including its own */
    uint8_t last_sender;             /* sender of the last message received; programs only */
    /* When the node last started a pre-vote or yielded to one.  TIME_DISTANT_PAST if it has since
     * voted for another node. */
    int64_t last_attempt_us;
    /* Stepped down; last_attempt_us delays its pre-vote until its vote for itself would have
     * expired. */
    bool stepped_down;
    bool resigned; /* yields to every node until its next pre-vote or vote */
    int64_t heartbeat_sent_us;
    int64_t changed_us; /* its last start, stop, pause, resume or change of role */
    int64_t revived_us; /* its last restart */
    int64_t drifted_us; /* the last change of its clock's rate */
    uint64_t rejected_writes;
};

/* A message in flight. */
struct state_message {
    uint64_t id;
    uint64_t send_index; /* 0-based index of its EVENT_SEND */
    uint8_t from, to, origin;
    enum message_kind message;
    bool routine, direct;
    /* A heartbeat whose origin had the leader role when it sent it.  A candidate's
     * MESSAGE_HEARTBEAT only requests votes.  A program's heartbeats are known by their type, and
     * those among packets are not known at all. */
    bool is_leader_heartbeat;
    struct node_set votes;
    int64_t sent_us, due_us;
    int64_t origin_sent_us;      /* heartbeats only */
    char type[EVENT_WORD_BYTES]; /* a program's message type, or "" */
};
/* Returns the message of the EVENT_SEND with this index, without due_us.  A program's message is
 * not marked as a heartbeat. */
struct state_message state_message_from_event(const struct event *event, uint64_t send_index);

enum {
    STATE_IN_FLIGHT_MAX = 256, /* beyond this, the oldest are discarded */
#define X(symbol, listing, word, shape, ...)                                                       \
    +((shape) == SHAPE_DURATION || (shape) == SHAPE_PERCENT)
    STATE_LINK_FAULT_KINDS = COMMANDS(X)
#undef X
};

struct state {
    const struct subject *subject; /* this and the next six come from the header */
    bool is_multi_primary;         /* see trace/leaders.h */
    bool is_store;                 /* all nodes belong to a lock store */
    bool responds_synchronously;   /* each program responds to one input before it gets the next */
    bool forwards_resign;          /* `resign` is sent to the program, which may ignore it */
    char leader_sends[EVENT_WORD_BYTES]; /* --set leader-sends, or "" */
    struct cluster_config cluster;
    bool has_new_timers;     /* cluster.timers differ from the header's */
    int64_t wait_timeout_us; /* see header_wait_timeout_us() */
    uint64_t event_count;    /* applied so far */
    int64_t now_us;          /* time of the last event */
    int64_t ready_us;        /* when startup ended; TIME_NEVER while starting */
    int64_t separated_us;    /* time of NOTE_SEPARATED, which ends measurement; or TIME_NEVER */
    struct availability availability; /* up to its since_us; see state_availability() */
    struct state_node node[NODES_MAX];
    struct cuts cuts;
    int64_t delay_us[NODES_MAX][NODES_MAX]; /* [from][to], set by `delay` */
    /* [fault][from][to], for `loss`, `duplicate` and `reorder` */
    int64_t link_fault_ppm[STATE_LINK_FAULT_KINDS - 1][NODES_MAX][NODES_MAX];
    uint32_t link_faults; /* bit i: some link has a fault of enum command_kind i */
    int32_t drift_ppm[NODES_MAX];
    int64_t clock_offset_us[NODES_MAX];     /* wall clock offsets, set by `clock` */
    struct node_set hung_disks, full_disks; /* these survive a kill */
    struct node_set backed_up;              /* the nodes that have a backup */
    struct node_set faulty_disks;           /* also those that are slow or fail */
    /* Effects of subject-defined faults; set by subject_trace.apply_event. */
    /* Nodes with some traffic blocked, or whose name does not resolve, until `heal`. */
    struct node_set obstructed;
    uint8_t address_generation[NODES_MAX]; /* see node_address() */
    /* Running nodes with a process that needs `revive` or `resume`. */
    struct node_set partly_down, partly_paused;
    /* The next operator procedure that earlier faults require; names no node if there is none. */
    struct command due_procedure;
    struct node_set members, joining, leaving; /* the membership, and queued changes */
    uint32_t membership_version;
    struct voters voters; /* as reported by the nodes; see state_voters() */
    bool minority_elects; /* a program won an election without a reachable majority */
    uint64_t elections;
    int64_t disturbed_us;                      /* the last command, start, or loss of a leader */
    uint64_t rejected_writes;                  /* at the shared resource */
    uint64_t violation_counts[PROPERTY_COUNT]; /* including expected violations */
    struct busy busy;
    PRIVATE_STORAGE(56 * 1024);
    /* Set if only checkers read the state.  Skips tracking messages in flight and the node fields
     * derived from them: awaited_replies, collected_votes, last_sender,
     * heartbeat_us, heartbeat_sent_us, pre_vote_us, last_attempt_us and stepped_down. */
    bool skips_messages;
    int in_flight_count;
    struct state_message in_flight[STATE_IN_FLIGHT_MAX];
};

/* Returns true once the cluster has started; always true for a subject without a startup phase. */
static inline bool state_is_ready(const struct state *self) {
    return self->ready_us != TIME_NEVER;
}

const struct state_message *state_find_message(const struct state *self, uint64_t id);

/* ---- one node ---- */

/* Returns a node's status.  Being down or paused takes precedence over its role.  The node must
 * exist. */
enum node_status state_status(const struct state *self, uint8_t node, int64_t now_us);
/* Returns true if the node is alive (even if paused), has the leader role and holds a valid
 * lease. */
static inline bool state_is_leader(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    return n->live && n->role == ROLE_LEADER && now_us < n->lease_until_us;
}
/* Returns true if a program reported a lease that had already expired, meaning that it holds
 * none. */
static inline bool state_reported_expired_lease(const struct state_node *node) {
    return node->has_led && node->lease_until_us <= node->lease_granted_us;
}
/* Returns true between a node's EVENT_ROLE as leader and the EVENT_LEASE that follows it. */
bool state_lease_pending(const struct state *self, uint8_t node);
/* Returns the leader that `node` accepts: itself if it leads, otherwise the leader that it follows
 * while its vote is valid, otherwise NODE_NONE. */
uint8_t state_accepted_leader(const struct state *self, uint8_t node, int64_t now_us);
/* Like state_accepted_leader(), but only for a follower, and only once the followed node has been
 * elected.  Otherwise returns NODE_NONE. */
uint8_t state_named_leader(const struct state *self, uint8_t node, int64_t now_us);
/* Returns the nodes that would accept a write from `leader`: running, linked to it both ways, and
 * not in a later term.  Includes the leader if it is running. */
struct node_set state_supporters(const struct state *self, uint8_t leader);
/* Returns the nodes that will next start with an empty disk. */
struct node_set state_wiped(const struct state *self);
struct node_set state_restored(const struct state *self);
/* Returns true if this leader can commit a write.  A program with a term and no lease is assumed to
 * need a majority of state_supporters(), as in Raft.  The assumption is dropped if a minority has
 * elected a leader or two nodes lead in one term. */
bool state_can_commit(const struct state *self, uint8_t leader);
/* Returns true if the node's clock rate is within the drift bound of the timers. */
bool state_drift_is_allowed(const struct state *self, uint8_t node);
/* Returns true if the node's next pre-vote will be broadcast, because one has failed on the
 * ring. */
bool state_will_broadcast_pre_vote(const struct state *self, uint8_t node);
/* Returns when a follower will start a pre-vote if nothing happens; TIME_NEVER for programs. */
int64_t state_next_pre_vote_us(const struct state *self, uint8_t node);
/* Returns the nodes that have voted for `node` in its term, including itself. */
struct node_set state_votes_for(const struct state *self, uint8_t node);
/* For a direct reply in flight, returns the votes that its receiver has collected so far.  Returns
 * the empty set for other messages, and for a reply to a finished pre-vote or an older
 * heartbeat. */
struct node_set state_collected_votes(const struct state *self,
                                      const struct state_message *message);

/* ---- all nodes ---- */

/* Returns the nodes that are up, including paused ones. */
struct node_set state_live(const struct state *self);
struct node_set state_down(const struct state *self);
struct node_set state_running(const struct state *self);
/* Returns the nodes that are running, or that may start again without a command. */
struct node_set state_survivors(const struct state *self);
/* Returns the nodes that are wholly or partly down. */
struct node_set state_revivable(const struct state *self);
/* Returns the nodes that a command has wholly or partly paused. */
struct node_set state_resumable(const struct state *self);
/* Returns the live nodes with the leader role, even if their lease has expired. */
struct node_set state_claimants(const struct state *self);
struct node_set state_leaders(const struct state *self, int64_t now_us);
/* Like state_leaders(), but excludes paused nodes. */
struct node_set state_running_leaders(const struct state *self, int64_t now_us);
/* Returns the nodes with the leader role whose lease has expired. */
struct node_set state_expired_leaders(const struct state *self, int64_t now_us);
/* Returns the running programs that never report a leader and are neither leader nor candidate. */
struct node_set state_non_reporting(const struct state *self, int64_t now_us);
/* Returns true if these are more leaders than the cluster may have.  Multiple primaries conflict
 * only if running ones are partitioned from each other. */
bool state_leaders_conflict(const struct state *self, struct node_set leaders);
/* Returns true if `one` equals `leader`, or if both are primaries on the same side of a partition.
 * Either may be NODE_NONE. */
bool state_is_same_leader_group(const struct state *self, uint8_t one, uint8_t leader);
/* Returns the node that the selector `leader` stands for, or NODE_NONE: the leader with the highest
 * term, then the lowest ID.  Among multiple primaries it is the first running one, preferably on
 * the side with the most votes. */
uint8_t state_leader(const struct state *self, int64_t now_us);
/* Returns the nodes of `among` that must know the leader for the cluster to agree: those that can
 * lead or claim to, and voters that report a leader.  This leaves out learners, and a witness that
 * names no leader.  If that leaves no node, returns `among`. */
struct node_set state_nodes_needing_leader(const struct state *self, struct node_set among);
/* Returns the leader that all running nodes of state_nodes_needing_leader() accept, or NODE_NONE.
 * Programs that never report a leader are assumed to agree from state_announced_us() on. */
uint8_t state_agreed_leader(const struct state *self, struct node_set among, int64_t now_us);
/* Returns the assumed time for information to reach every reachable node. */
int64_t state_propagation_us(const struct state *self);
/* Returns when every reachable node is assumed to know this leader. */
int64_t state_announced_us(const struct state *self, uint8_t leader);
/* Returns the next time at which a query result changes without an event, or TIME_NEVER. */
int64_t state_next_change_us(const struct state *self, int64_t now_us);

/* ---- quorums and links ---- */

/* Returns the nodes whose votes count.  Under QUORUM_ACTIVE this is the membership.  Otherwise it
 * is the voters that the nodes report (trace/voters.h), by default all nodes.  Always use this, not
 * the node count, to compute a majority. */
struct node_set state_voters(const struct state *self);
/* Returns the nodes that can lead, which excludes witnesses and learners. */
struct node_set state_electable(const struct state *self);
/* Returns the nodes that vote or can lead. */
struct node_set state_participants(const struct state *self);
/* Returns true if the running, connected nodes must be able to elect a leader.  For subjects
 * without has_known_rules. */
bool state_can_elect(const struct state *self);
/* Returns how many of these nodes are voters. */
uint8_t state_count_votes(const struct state *self, struct node_set votes);
/* Returns true if `nodes` includes more than half of the voters.  This is the assumed quorum of a
 * subject without has_known_rules. */
bool state_is_majority(const struct state *self, struct node_set nodes);
/* Returns the current quorum size under the run's quorum policy. */
uint8_t state_quorum_size(const struct state *self);
bool state_is_quorum(const struct state *self, struct node_set votes);
/* Returns true if the link from `from` to `to` works.  A node always reaches itself. */
static inline bool state_reaches(const struct state *self, uint8_t from, uint8_t to) {
    return cuts_can_reach(&self->cuts, from, to);
}
static inline struct node_set state_stuck_disks(const struct state *self) {
    return set_union(self->hung_disks, self->full_disks);
}
static inline bool state_needs_heal(const struct state *self) {
    return cuts_any(&self->cuts) || !set_is_empty(self->obstructed);
}
/* Returns the connected component of `node`, over running nodes and two-way links. */
struct node_set state_component(const struct state *self, uint8_t node);
/* Returns the component of running nodes with the most votes; on a tie, the largest. */
struct node_set state_main_component(const struct state *self);
/* Like state_main_component(), but for these nodes and cuts. */
struct node_set state_largest_group(const struct state *self, const struct cuts *cuts,
                                    struct node_set nodes);
/* Returns true if no two of `nodes` are connected by a path through `relays`. */
bool state_are_partitioned(const struct state *self, struct node_set nodes, struct node_set relays);
/* Returns true if the connected nodes are not a quorum yet, but will be once the queued membership
 * changes are applied.  For example, three of five nodes were just killed, and are still members.
 * Only possible under the quorum `active`. */
bool state_quorum_is_pending(const struct state *self);
/* Returns true if the node's component contains a leader. */
bool state_reaches_leader(const struct state *self, uint8_t node, int64_t now_us);
bool state_reaches_quorum(const struct state *self, uint8_t node);
/* Returns true if a leader is required despite a partial partition.  For example, if only the link
 * between A and C is cut, A and B are a quorum of three nodes and reach each other.  Such a cut
 * loses heartbeats, so the result is false if the lease is too short to survive a lost one. */
bool state_has_connected_quorum(const struct state *self);
