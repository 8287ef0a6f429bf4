/* Watches the events of a run for the rare situations that random faults should reach. */
#include "harness/random_faults/sometimes.h"

#include "core/base/node.h"
#include "core/election/elect.h"
#include "core/election/reasons.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

#define X(symbol, policies, help) { help, policies },
const struct sometimes_info sometimes_table[SOMETIMES_COUNT] = { SOMETIMES(X) };
#undef X

static void mark_seen(struct sometimes *self, enum sometimes_kind kind, bool happened) {
    self->seen |= (uint64_t)happened << kind;
}

static void on_role(struct sometimes *self, const struct state *before, const struct event *event) {
    if (event->role == ROLE_FOLLOWER)
        self->leading_since_cut = set_without(self->leading_since_cut, event->node);
    if (event->reason == REASON_LEASE_EXPIRED) {
        mark_seen(self, SOMETIMES_MINORITY,
                  !state_is_quorum(before, cuts_two_way_peers(&before->cuts, event->node)));
    }

    mark_seen(self, SOMETIMES_NEVER_LED, event->reason == REASON_CANDIDATE_TIMEOUT);
    mark_seen(self, SOMETIMES_TERM_NEEDED, event->reason == REASON_TERM_NEEDED);
    for (uint8_t other = 0; other < before->cluster.node_count && event->role == ROLE_CANDIDATE;
         other++) {
        mark_seen(self, SOMETIMES_TWO_CANDIDATES,
                  other != event->node && before->node[other].role == ROLE_CANDIDATE);
    }
}

static bool has_one_way_link(const struct cuts *cuts) {
    for (uint8_t node = 0; node < cuts->node_count; node++) {
        const struct node_set reached = set_minus(set_all(cuts->node_count), cuts->blocked[node]);
        if (!set_equal(reached, cuts_two_way_peers(cuts, node)))
            return true;
    }

    return false;
}

static void on_lease(struct sometimes *self, const struct state *before,
                     const struct event *event) {
    const uint8_t nodes = before->cluster.node_count, votes = set_count(event->votes);
    const bool is_election = !before->node[event->node].has_led;
    mark_seen(self, SOMETIMES_NODE_DOWN,
              is_election && !set_equal(state_live(before), set_all(nodes)));
    mark_seen(self, SOMETIMES_TWO_ROLES,
              !set_is_empty(set_without(state_expired_leaders(before, event->t_us), event->node)));

    /* The node still leads although its lease from before the cuts has expired. */
    mark_seen(self, SOMETIMES_HALF_CONNECTED,
              set_has(self->leading_since_cut, event->node) && has_one_way_link(&before->cuts) &&
                  event->t_us > self->cut_us + before->cluster.timers.lease_us);
    mark_seen(self, SOMETIMES_BARE_QUORUM, votes < nodes && votes == state_quorum_size(before));
    mark_seen(self, SOMETIMES_FAST_AND_SLOW,
              !set_is_empty(self->fast_clocks) && !set_is_empty(self->slow_clocks));
}

/* Detects reordering (ids rise in send order) and the delivery of both copies of a message. */
static void on_deliver(struct sometimes *self, const struct event *event) {
    uint64_t *max = &self->max_delivered_id[event->from][event->to];
    if (event->id < *max)
        mark_seen(self, SOMETIMES_OVERTAKEN, true);
    else
        *max = event->id;

    struct sometimes_duplicate *copy = &self->duplicates[event->id % SOMETIMES_DUPLICATES_MAX];
    /* The message has no duplicate, or a later one has taken its place in the array. */
    if (copy->id != event->id)
        return;

    const struct sometimes_duplicate *other =
        &self->duplicates[copy->other % SOMETIMES_DUPLICATES_MAX];
    copy->delivered = true;
    mark_seen(self, SOMETIMES_DUPLICATE, other->id == copy->other && other->delivered);
}

static void on_command(struct sometimes *self, const struct state *before,
                       const struct event *event) {
    const struct command *command = &event->command;
    if (command_changes_cuts(command)) {
        self->leading_since_cut = state_claimants(before);
        self->cut_us = event->t_us;
    }

    if (command->kind != COMMAND_DRIFT)
        return;

    self->fast_clocks = set_minus(self->fast_clocks, command->nodes);
    self->slow_clocks = set_minus(self->slow_clocks, command->nodes);
    if (command->drift_ppm > 0)
        self->fast_clocks = set_union(self->fast_clocks, command->nodes);
    if (command->drift_ppm < 0)
        self->slow_clocks = set_union(self->slow_clocks, command->nodes);
}

void sometimes_handle_event(struct sometimes *self, const struct state *before,
                            const struct event *event) {
    const uint8_t node = event->node;
    switch (event->kind) {
    case EVENT_STOP:
        self->leading_since_cut = set_without(self->leading_since_cut, node);
        mark_seen(self, SOMETIMES_ALL_DOWN, set_is_empty(set_without(state_live(before), node)));
        break;
    case EVENT_LEADER_WRITE:
        self->leader_write_us = event->t_us;
        self->leader_write_node = set_of(node);
        break;
    case EVENT_PAUSE:
        /* The node paused at the instant at which it began a write to the shared resource. */
        mark_seen(self, SOMETIMES_BEFORE_WRITE,
                  set_has(self->leader_write_node, node) && event->t_us == self->leader_write_us);
        break;
    case EVENT_RESUME:
        mark_seen(self, SOMETIMES_RESUMED_LATE,
                  set_has(state_expired_leaders(before, event->t_us), node));
        break;
    case EVENT_SEND:
        /* A node forwards a resignation without being released by it.  If it follows the sender
         * nevertheless, it does so in a later term. */
        if (event->reason == REASON_NO_VOTE_TO_RELEASE) {
            mark_seen(self, SOMETIMES_LATE_RELEASE,
                      state_accepted_leader(before, event->from, event->t_us) == event->origin);
        }
        if (event->duplicate_of == 0)
            break;
        self->duplicates[event->id % SOMETIMES_DUPLICATES_MAX] =
            (struct sometimes_duplicate){ .id = event->id, .other = event->duplicate_of };
        self->duplicates[event->duplicate_of % SOMETIMES_DUPLICATES_MAX] =
            (struct sometimes_duplicate){ .id = event->duplicate_of, .other = event->id };
        break;
    case EVENT_DROP:
        mark_seen(self, SOMETIMES_LOST_ON_CUT, event->drop_reason == DROP_PARTITION);
        mark_seen(self, SOMETIMES_LOST, event->drop_reason == DROP_LOSS);
        mark_seen(self, SOMETIMES_SUPERSEDED, event->drop_reason == DROP_SUPERSEDED);
        mark_seen(self, SOMETIMES_EXTINCT, event->drop_reason == DROP_LOWER_PRIORITY);
        /* The reasons from this one on apply to a message that has returned to its origin. */
        mark_seen(self, SOMETIMES_RETURNED_UNUSED, event->drop_reason >= DROP_NOT_FOLLOWER);
        break;
    case EVENT_MEMBERSHIP:
        mark_seen(self, SOMETIMES_LIST_QUEUED,
                  !set_is_empty(set_union(event->joining, event->leaving)));
        mark_seen(self, SOMETIMES_LIST_EMPTY, set_is_empty(event->members));
        mark_seen(self, SOMETIMES_LIST_JOIN,
                  !set_is_empty(set_minus(event->members, before->members)));
        break;
    case EVENT_SKIP:
        mark_seen(self, SOMETIMES_SKIPPED_LIVE, set_has(state_running(before), event->skipped));
        break;
    case EVENT_WRITE:
        mark_seen(self, SOMETIMES_LATE_WRITE, !event->accepted);
        break;
    case EVENT_RELEASE:
        mark_seen(self, SOMETIMES_RESIGNED, true);
        break;
    case EVENT_ROLE:
        on_role(self, before, event);
        break;
    case EVENT_LEASE:
        on_lease(self, before, event);
        break;
    case EVENT_DELIVER:
        on_deliver(self, event);
        break;
    case EVENT_COMMAND:
        on_command(self, before, event);
        break;
    default:
        break;
    }
}
