/* The story of the last incident: which steps it has, and their words.
 *
 * An incident begins with a cause, such as a kill or a partition.  Its effects follow as further
 * steps: a heartbeat is lost, a lease expires, a node requests votes.  It is `over` once one node
 * leads steadily, and the next step then begins a new story.  Each step knows its range of events,
 * from `first` to `last`.
 *
 * A step's sentence must be true at its time, t_us.  What happens again to the same node is only
 * counted, and changes neither.  What happens to several nodes at nearly the same time is joined
 * into one step, which then carries the time of the last of them.
 *
 * `before` is the state before the current event.  A promise is a voter's pledge to vote for
 * nobody else for the time P; a hop is the time that one message takes; a side is a group of
 * nodes that are connected; "programs" are other people's nodes, whose quorum is unknown.
 *
 * Of a step: `node` is the one node that it is about and `who` all that its sentence names.  It
 * happened `times` times, from first_us to last_us.  `term` is that of its lease, election or
 * promise, or 0.  `nodes`, `voters` and `need` are the sizes of the cluster, of those who vote and
 * of a quorum; the last two are 0 for programs.  Among the kinds, HEARTBEAT is a lost heartbeat,
 * LAPSE the end of a lease, FREE the end of the promises, STUCK that no side has a majority, ASK
 * that a node asks for votes, and REFUSED a write that fencing has stopped.  kinds[] has each
 * kind's symbol and sentences.
 *
 * Of the state: `events` is the number of the current event.  A node's lease_us and promise_us are
 * the ends of its lease and promise, lease_term is the term of that lease or 0, and `led` says
 * that it has had a lease in its present role.  state_leads() holds for a live leader whose lease
 * runs, even if it is stalled; availability.leaders are the awake ones, unchanged since
 * availability.since_us.  state_component() returns a node's side, and state_connected() the
 * largest side.  state_agreed() returns the leader that all awake nodes of a set acknowledge, or
 * NODE_NONE.  leaders_conflict() means more than one leader.  With QUORUM_NONE nobody counts
 * votes.
 */
#include "view/story.h"

#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/quorum.h"
#include "election/reasons.h"
#include "trace/command.h"
#include "trace/cuts.h"
#include "trace/event.h"
#include "trace/leaders.h"
#include "trace/logged.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/summary.h"
#include "trace/term.h"
#include "trace/writes.h"

#define X(symbol, glyph, style, ...) { glyph, __VA_ARGS__ },
static const struct {
    const char *glyph;
    bool is_cause;
    const char *brief, *full;
} kinds[] = { STORY_KINDS(X) };
#undef X

/* A step has padding, so its bytes cannot be compared.  Of each union, the widest member stands for
 * all. */
bool story_step_equal(const struct story_step *one, const struct story_step *other) {
    const bool same_time = one->t_us == other->t_us && one->first_us == other->first_us &&
                           one->last_us == other->last_us && one->first == other->first &&
                           one->last == other->last && one->times == other->times;

    const bool same_matter = one->kind == other->kind && one->command == other->command &&
                             one->delay_us == other->delay_us && one->term == other->term &&
                             one->property == other->property &&
                             one->hits_leader == other->hits_leader &&
                             one->has_rival == other->has_rival;

    const bool same_nodes = set_equal(one->who, other->who) && one->node == other->node &&
                            one->from == other->from && one->to == other->to &&
                            one->other_member == other->other_member;

    const bool same_counts = one->votes == other->votes && one->nodes == other->nodes &&
                             one->voters == other->voters && one->need == other->need;

    bool same_sides = one->side_count == other->side_count;
    for (int i = 0; i < one->side_count && same_sides; i++)
        same_sides = set_equal(one->side[i], other->side[i]);

    return same_time && same_matter && same_nodes && same_counts && same_sides;
}

bool story_step_is_cause(const struct story_step *step) {
    return kinds[step->kind].is_cause;
}

/* Returns the step's symbol.  A program that asks for votes (need is 0) has that of a candidate. */
const char *story_step_glyph(const struct story_step *step) {
    return step->kind == STORY_ASK && step->need == 0 ? "◆" : kinds[step->kind].glyph;
}

void story_init(struct story *self) {
    *self = (struct story){ .over = true };
}

/* ---- which steps matter most ---- */

/* Is it a cause that can only help, and so cannot cost a leader its majority? */
static bool is_repair(enum story_kind kind) {
    return kind == STORY_REVIVE || kind == STORY_WAKE || kind == STORY_HEAL;
}

/* Returns the place of the first step of this kind from place `from` on, or -1. */
static int first_of(const struct story *self, enum story_kind kind, int from) {
    for (int i = from; i < self->count; i++) {
        if (self->step[i].kind == kind)
            return i;
    }

    return -1;
}

/* Returns the place of the fault from which a reader counts the failover.  That is the first
 * cause that hit a leader, or else the last harmful one before a node became leader. */
static int find_fault(const struct story *self) {
    for (int i = 0; i < self->count; i++) {
        if (self->step[i].hits_leader)
            return i;
    }

    int fault = 0;
    for (int i = 0; i < self->count && self->step[i].kind != STORY_LEAD; i++) {
        if (story_step_is_cause(&self->step[i]) && !is_repair(self->step[i].kind))
            fault = i;
    }

    return fault;
}

/* Marks the `count` steps that matter most in kept[], with the step `picked` (-1: none) first. */
static void choose_steps(const struct story *self, int count, int picked,
                         bool kept[static STORY_STEPS_MAX]) {
    int last_cause = self->count - 1;
    while (last_cause > 0 && !story_step_is_cause(&self->step[last_cause]))
        last_cause--;

    /* The first new leader comes before every later step.  Without it, a later leader or
     * follower would read as the end of the failover. */
    const int fault = find_fault(self), lead = first_of(self, STORY_LEAD, fault);
    const int last = self->count - 1;
    const int wanted[] = { picked,
                           fault,
                           lead,
                           first_of(self, STORY_LOST, 0),
                           first_of(self, STORY_SPLIT_BRAIN, 0),
                           first_of(self, STORY_VIOLATION, 0),
                           lead < 0 ? last : -1, /* Without a new leader, this is the outcome. */
                           last_cause,
                           last,
                           0 };
    memset(kept, 0, STORY_STEPS_MAX * sizeof kept[0]);
    for (size_t i = 0; i < COUNT_OF(wanted) && count > 0; i++) {
        if (wanted[i] < 0 || wanted[i] >= self->count || kept[wanted[i]])
            continue;
        kept[wanted[i]] = true;
        count--;
    }

    for (int i = self->count - 1; i >= 0 && count > 0; i--) {
        count -= !kept[i];
        kept[i] = true;
    }
}

struct story story_fit(const struct story *self, int rows, int picked,
                       int index[static STORY_STEPS_MAX]) {
    bool kept[STORY_STEPS_MAX];
    choose_steps(self, rows, picked, kept);
    const int split = first_of(self, STORY_SPLIT_BRAIN, 0);
    const bool hides_split = split >= 0 && !kept[split];

    struct story fitted = *self;
    fitted.count = 0;
    for (int i = 0; i < self->count; i++) {
        if (!kept[i])
            continue;

        /* A split brain without a row of its own is told with the leader that began it. */
        struct story_step step = self->step[i];
        if (hides_split && step.kind == STORY_LEAD && step.has_rival && i < split)
            step.kind = STORY_RIVAL;

        index[fitted.count] = i;
        fitted.step[fitted.count++] = step;
    }

    return fitted;
}

/* ---- the list of steps ---- */

/* Returns the last step of this kind about this node, or NULL.  With `recent` it looks back only
 * as far as the last cause. */
static struct story_step *find(struct story *self, enum story_kind kind, uint8_t node,
                               bool recent) {
    for (int i = self->count - 1; i >= 0; i--) {
        struct story_step *step = &self->step[i];
        if (step->kind == kind && step->node == node)
            return step;
        if (recent && story_step_is_cause(step))
            break;
    }

    return NULL;
}

/* Returns the newest step if it is of this kind and the incident is not over, else NULL.  An
 * incident that is not over has at least one step. */
static struct story_step *newest(struct story *self, enum story_kind kind) {
    return !self->over && self->step[self->count - 1].kind == kind ? &self->step[self->count - 1]
                                                                   : NULL;
}

/* Returns the newest step if it is of this kind and began so shortly before t_us that one sentence
 * may tell both, else NULL.  Causes have a tenth of a second, which is what the dashboard shows
 * of a time.  Effects also have the time in which a message visits every node. */
static struct story_step *joinable(struct story *self, const struct state *state,
                                   enum story_kind kind, int64_t t_us) {
    enum { TOGETHER_US = US_PER_S / 10 };
    const int64_t round_us = state->elect.nodes * state->elect.timers.hop_us;
    const int64_t span_us = kinds[kind].is_cause ? TOGETHER_US : time_max(TOGETHER_US, round_us);
    struct story_step *step = newest(self, kind);
    return step != NULL && t_us - step->first_us <= span_us ? step : NULL;
}

/* Adds nodes to the newest step.  Its sentence is true of them all only from t_us on, so
 * that becomes its time. */
static void join(struct story_step *step, const struct state *state, struct node_set nodes,
                 int64_t t_us) {
    story_repeat(step, state, t_us);
    step->who = set_or(step->who, nodes);
    step->t_us = t_us;
}

/* Returns the step of this kind since the last cause whose sentence names the node, or NULL.  It
 * must be about the node `about`, unless that is NODE_NONE. */
static struct story_step *find_naming(struct story *self, enum story_kind kind, uint8_t node,
                                      uint8_t about) {
    for (int i = self->count - 1; i >= 0 && !self->over; i--) {
        struct story_step *step = &self->step[i];
        if (story_step_is_cause(step))
            break;
        if (step->kind == kind && set_has(step->who, node) &&
            (about == NODE_NONE || step->node == about))
            return step;
    }

    return NULL;
}

/* Makes a step that happens once, at t_us and with the current event.  `node` may be NODE_NONE. */
static struct story_step new_step(const struct state *state, enum story_kind kind, int64_t t_us,
                                  uint8_t node) {
    return (struct story_step){
        .kind = kind,
        .t_us = t_us,
        .first_us = t_us,
        .last_us = t_us,
        .first = state->events,
        .last = state->events,
        .times = 1,
        .node = node,
        .who = node < NODES_MAX ? set_of(node) : SET_EMPTY,
        .nodes = state->elect.nodes,
        .voters =
            !subject_info[state->subject].has_known_quorum ? 0 : set_count(state_voters(state)),
        .need = !subject_info[state->subject].has_known_quorum ? 0 : state_quorum_size(state),
        .from = NODE_NONE,
        .to = NODE_NONE,
    };
}

/* Removes the step at this place. */
static void remove_step(struct story *self, int at) {
    self->count--;
    memmove(&self->step[at], &self->step[at + 1],
            (size_t)(self->count - at) * sizeof self->step[0]);
}

/* Appends a step and returns its place.  A full story drops the step that matters least, but
 * never the first, by which an incident is known. */
static struct story_step *append(struct story *self, struct story_step step) {
    if (self->count == STORY_STEPS_MAX) {
        bool kept[STORY_STEPS_MAX];
        choose_steps(self, STORY_STEPS_MAX - 1, 0, kept);

        int least = 0;
        while (kept[least])
            least++;
        remove_step(self, least);
    }

    self->step[self->count] = step;
    return &self->step[self->count++];
}

/* Adds a step and returns it.  If the last incident is over, this begins a new one.  Unless the
 * step is a cause, that incident then begins with the heartbeat that was lost while all seemed
 * well (early_loss), if there is one. */
struct story_step *story_add(struct story *self, const struct state *state, enum story_kind kind,
                             int64_t t_us, uint8_t node) {
    if (self->over) {
        const bool began_earlier = self->early_loss.times > 0 && !kinds[kind].is_cause;
        self->over = false;
        self->count = 0;
        self->began_us = began_earlier ? self->early_loss.t_us : t_us;
        if (began_earlier)
            append(self, self->early_loss);
    }

    return append(self, new_step(state, kind, t_us, node));
}

/* Counts that a step has happened again, at t_us and with the current event.  Returns the step. */
struct story_step *story_repeat(struct story_step *step, const struct state *state, int64_t t_us) {
    step->times++;
    step->last_us = t_us;
    step->last = state->events;
    return step;
}

/* Repeats the node's step of this kind since the last cause, or else adds one. */
static struct story_step *add_or_repeat(struct story *self, const struct state *state,
                                        enum story_kind kind, int64_t t_us, uint8_t node) {
    struct story_step *step = self->over ? NULL : find(self, kind, node, true);
    return step != NULL ? story_repeat(step, state, t_us)
                        : story_add(self, state, kind, t_us, node);
}

/* Extends the node's last step of this kind to the current event, to cover a whole round. */
static void extend(struct story *self, const struct state *state, enum story_kind kind,
                   uint8_t node) {
    for (int i = self->count - 1; i >= 0 && !self->over; i--) {
        if (self->step[i].kind != kind || !set_has(self->step[i].who, node))
            continue;
        self->step[i].last = state->events;
        return;
    }
}

/* Returns when the last cause happened, or TIME_PAST.  With `harmful` it skips repairs, which
 * cannot cost a leader its majority. */
static int64_t last_cause_us(const struct story *self, bool harmful) {
    for (int i = self->count - 1; i >= 0; i--) {
        const enum story_kind kind = self->step[i].kind;
        if (kinds[kind].is_cause && !(harmful && is_repair(kind)))
            return self->step[i].last_us;
    }

    return TIME_PAST;
}

/* Is the node connected to a leader? */
static bool is_led(const struct state *state, uint8_t node, int64_t t_us) {
    const struct node_set leaders = state_leaders(state, t_us);
    return !set_is_empty(leaders) && !set_is_empty(set_and(leaders, state_component(state, node)));
}

/* ---- causes: several of one kind at nearly the same time are one step ---- */

/* Adds a cause that happens to the event's node, or adds the node to the newest step if it can
 * be joined.  If the node was leading, the step notes its term. */
static void add_cause(struct story *self, const struct state *before, const struct event *event,
                      enum story_kind kind) {
    struct story_step *step = joinable(self, before, kind, event->t_us), *first = &self->step[0];

    /* The common start is one step, whatever programs say in between. */
    if (kind == STORY_START && !self->over && first->kind == kind && first->t_us == event->t_us)
        step = first;
    if (step != NULL)
        join(step, before, set_of(event->node), event->t_us);
    else
        step = story_add(self, before, kind, event->t_us, event->node);

    if (!state_leads(before, event->node, event->t_us))
        return;

    step->hits_leader |= !is_repair(kind);
    if (before->node[event->node].lease_term != 0)
        step->term = before->node[event->node].lease_term;
}

/* Adds that a node was killed or has exited.  A program's exit comes as an ERROR and as a STOP,
 * in either order; the two are one step, STORY_ENDED. */
static void add_end(struct story *self, const struct state *before, const struct event *event) {
    const bool stop = event->kind == EVENT_STOP;
    struct story_step *other = newest(self, stop ? STORY_ENDED : STORY_KILL);
    if (other != NULL && other->last_us == event->t_us && set_has(other->who, event->node))
        other->kind = STORY_ENDED;
    else
        add_cause(self, before, event, stop ? STORY_KILL : STORY_ENDED);
}

/* Does the step's partition leave a leader on a side that has at most half of the nodes? */
static bool partitions_leader(const struct story_step *step, const struct state *state) {
    const struct node_set leaders = state_leaders(state, step->t_us);
    for (uint8_t i = 0; i < step->side_count; i++) {
        if (2 * set_count(step->side[i]) <= step->nodes &&
            !set_is_empty(set_and(step->side[i], leaders)))
            return true;
    }

    return false;
}

/* Adds a cause for a command that changes links, clocks or disks, unless its effect is in place
 * already.  Kills, stalls and the like get their steps from the events that they lead to. */
static void on_command(struct story *self, const struct state *before, const struct event *event) {
    const struct command *command = &event->command;
    /* Try the command on a copy of the cuts: `cut` is true if it cuts or heals links.  Of the
     * disk commands, only those that hang a disk or free a hung one are told. */
    struct cuts cuts = before->cuts;
    const bool cut = cuts_command(&cuts, command);
    const bool disk = command->kind == COMMAND_DISK &&
                      (command->hangs || !set_is_empty(set_and(command->who, before->hung_disks)));
    const bool fault =
        /* The commands that affect links are cut and heal, and the faults of messages, such as
         * delay and loss.  The amount is the delay, or the rate or drift in ppm; 0 ends the
         * fault. */
        !cut && (command_affects_links(command->kind) || command->kind == COMMAND_DRIFT);
    const bool ends_fault = fault && command_amount(command) == 0;
    /* state_reflects(): the command would change nothing, as its effect is in place. */
    if (!(cut || disk || fault) || state_reflects(before, command))
        return;
    if (ends_fault && self->over)
        return; /* the fault did no harm */

    /* Cuts at nearly the same time are one step, and so are heals, and faults of one kind; the step
     * names a link only if all name the same.  A disk command is never merged: each gets its own
     * step. */
    enum story_kind kind = STORY_FAULT;
    if (cut)
        kind = command->kind == COMMAND_HEAL || !cuts_any(&cuts) ? STORY_HEAL : STORY_CUT;
    struct story_step *step = joinable(self, before, kind, event->t_us);
    if (step != NULL && (cut || (fault && step->command == command->kind))) {
        join(step, before, command->who, event->t_us);
        if (step->from != command->from || step->to != command->to) {
            step->from = NODE_NONE;
            step->to = NODE_NONE;
        }
    } else {
        step = story_add(self, before, kind, event->t_us, NODE_NONE);
        step->command = (uint8_t)command->kind;
        step->from = command->from;
        step->to = command->to;
    }

    /* Keep what the sentence needs, as of the newest command: the sides, or the fault's amount. */
    step->who = set_or(step->who, command->who);
    if (cut)
        step->side_count = cuts_sides(&cuts, step->side);
    else if (disk)
        step->disk_hangs = command->hangs;
    else if (command_info[command->kind].shape == SHAPE_DURATION)
        step->delay_us = command->delay_us;
    else
        step->ppm = command_amount(command);

    step->hits_leader = kind == STORY_CUT && partitions_leader(step, before);
}

/* ---- effects ---- */

/* Adds that the node's lease ended at t_us, once for each term.  While another node leads, that
 * begins no new incident. */
static void add_lapse(struct story *self, const struct state *state, uint8_t node, int64_t t_us) {
    const uint32_t term = state->node[node].lease_term;
    const struct story_step *known = find(self, STORY_LAPSE, node, true);
    if (self->over && !set_is_empty(set_without(state_leaders(state, t_us), node)))
        return;
    /* It has been told since the last cause.  Without a term, two lapses cannot be told apart. */
    if (known != NULL && (term == 0 || known->term == term))
        return;

    story_add(self, state, STORY_LAPSE, t_us, node)->term = term;
}

/* Adds a step if the dropped message is an acting leader's heartbeat that has not reached a
 * majority, or will not.  One such loss need not do harm, so outside an incident it is only kept
 * in early_loss, until the next lease clears it. */
static void on_drop(struct story *self, const struct state *before, const struct event *event) {
    const uint8_t leader = event->origin;
    /* `origin` is the node that started the message; NODE_NONE is above every node's number. */
    if (event->message != MESSAGE_HEARTBEAT || leader >= before->elect.nodes)
        return;
    if (!state_leads(before, leader, event->t_us) || before->node[leader].stalled)
        return;

    /* The leader itself found too few votes or answers.  Any other drop counts only if the
     * heartbeat was lost on its way (not `arrived`) and the leader is cut off from a quorum. */
    const bool failed = event->reason == DROP_NO_QUORUM || event->reason == DROP_UNANSWERED;
    if (!failed && (drop_table[event->reason].arrived || state_reaches_quorum(before, leader)))
        return;

    if (!self->over)
        add_or_repeat(self, before, STORY_HEARTBEAT, event->t_us, leader);
    else if (self->early_loss.times > 0)
        story_repeat(&self->early_loss, before, event->t_us);
    else
        self->early_loss = new_step(before, STORY_HEARTBEAT, event->t_us, leader);
}

/* Adds that a node without a leader starts a pre-vote.  Nodes that do so one after the other
 * share a step, and a node that tries again is only counted. */
static void on_pre_vote(struct story *self, const struct state *before, const struct event *event) {
    if (self->over || is_led(before, event->node, event->t_us))
        return;
    /* A node in the minority is of no interest while another side can elect a leader. */
    if (!state_reaches_quorum(before, event->node) &&
        state_is_quorum(before, state_connected(before)))
        return;

    struct story_step *known = find_naming(self, STORY_PRE_VOTE, event->node, NODE_NONE);
    struct story_step *step = newest(self, STORY_PRE_VOTE);
    if (known != NULL)
        story_repeat(known, before, event->t_us);
    else if (step != NULL)
        join(step, before, set_of(event->node), event->t_us);
    else
        story_add(self, before, STORY_PRE_VOTE, event->t_us, event->node);
}

/* Adds the step for a change of role in the built-in election: a node asks for votes, resigns,
 * gives up without a majority, or steps down because its lease has ended. */
static void on_role(struct story *self, const struct state *before, const struct event *event) {
    const uint8_t node = event->node;
    if (event->role == ROLE_CANDIDATE) {
        extend(self, before, STORY_PRE_VOTE, node);
        add_or_repeat(self, before, STORY_ASK, event->t_us, node)->term = event->term;
    }

    if (event->role != ROLE_FOLLOWER)
        return;
    /* WHY_NEVER_LED is the reason of a candidate that got no quorum in time. */
    if (event->why == WHY_RESIGNED) {
        add_cause(self, before, event, STORY_RESIGN);
    } else if (event->why == WHY_NEVER_LED && !self->over) {
        extend(self, before, STORY_ASK, node);
        add_or_repeat(self, before, STORY_GIVE_UP, event->t_us, node)->term = event->term;
    } else if (event->why == WHY_LEASE_ENDED) {
        /* Its own clock may end the lease before the cluster's does. */
        if (state_leads(before, node, event->t_us))
            add_lapse(self, before, node, event->t_us);
        /* Let the lapse's range of events include this change of role. */
        struct story_step *lapse = self->over ? NULL : find(self, STORY_LAPSE, node, true);
        if (lapse != NULL)
            lapse->last = before->events;
    }
}

/* Is the sentence of a step of candidates or of followers still true of all that it names? */
static bool still_holds(const struct story_step *step, const struct state *state) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct state_node *node = &state->node[i];
        const bool holds =
            step->kind == STORY_ASK ? node->role == ROLE_CANDIDATE : node->follows == step->node;
        if (set_has(step->who, i) && !holds)
            return false;
    }

    return true;
}

/* Adds the step for a program's change of role: a leader steps down, or a candidate asks for
 * votes. */
static void on_program_role(struct story *self, const struct state *before,
                            const struct event *event) {
    const uint8_t node = event->node;
    if (event->role == ROLE_FOLLOWER && before->node[node].role == ROLE_LEADER && !self->over) {
        const bool is_silent = subject_info[before->subject].is_polled &&
                               text_equal(event->role_name, ROLE_NAME_UNKNOWN);
        story_add(self, before, is_silent ? STORY_SILENT : STORY_STEP_DOWN, event->t_us, node)
            ->term = event->term;
    }

    if (event->role != ROLE_CANDIDATE)
        return;

    /* A node that is cut off from the leader keeps asking; that is no new incident. */
    if (self->over && !is_led(before, node, event->t_us) &&
        !set_is_empty(state_leaders(before, event->t_us)))
        return;

    /* A step keeps the term of its first candidacy, which belongs to its time. */
    struct story_step *known = find_naming(self, STORY_ASK, node, NODE_NONE);
    struct story_step *step = joinable(self, before, STORY_ASK, event->t_us);
    if (known != NULL)
        story_repeat(known, before, event->t_us);
    else if (step != NULL && still_holds(step, before))
        join(step, before, set_of(node), event->t_us);
    else
        story_add(self, before, STORY_ASK, event->t_us, node)->term = event->term;
}

/* Moves the step `lead` before a violation of the same instant, and returns its new place.  A
 * program reports its role before its lease, so a term's second leader is found before it leads. */
static struct story_step *put_before_violation(struct story *self, struct story_step *lead) {
    if (lead == self->step || lead[-1].kind != STORY_VIOLATION || lead[-1].t_us != lead->t_us)
        return lead;

    const struct story_step violation = lead[-1];
    lead[-1] = *lead;
    lead[-1].first = violation.first;
    *lead = violation;
    return lead - 1;
}

/* Adds that a node leads, if this is its first lease.  A renewal in the same instant updates the
 * term of that step. */
static void on_lease(struct story *self, const struct state *before, const struct event *event) {
    struct story_step *lead = find(self, STORY_LEAD, event->node, true);
    /* A lease shows that an earlier lost heartbeat did no harm. */
    self->early_loss.times = 0;
    if (!before->node[event->node].led) {
        extend(self, before, STORY_ASK, event->node);
        lead = story_add(self, before, STORY_LEAD, event->t_us, event->node);
        /* state_votes() counts those of the nodes that are voters. */
        lead->votes = state_votes(before, event->votes);
        lead->has_rival =
            !set_is_empty(set_without(state_leaders(before, event->t_us), event->node));
        lead = put_before_violation(self, lead);
    }

    if (lead != NULL && lead->t_us == event->t_us)
        lead->term = event->term;
}

/* Adds that a node has found a leader that is new to it, by a VOTE of the built-in election or a
 * program's FOLLOW.  Nodes that find the same leader at nearly the same time share a step. */
static void on_follow(struct story *self, const struct state *before, const struct event *event) {
    const uint8_t leader = event->leader;
    if (self->over || leader == event->node || leader >= before->elect.nodes)
        return;

    /* A program that names the same leader again says nothing new.  A vote counts as following
     * only if it is for a node that leads already, and that the voter did not yet acknowledge. */
    if (event->kind == EVENT_FOLLOW && before->node[event->node].follows == leader)
        return;
    if (event->kind == EVENT_VOTE &&
        (!state_leads(before, leader, event->t_us) ||
         state_acknowledged(before, event->node, event->t_us) == leader))
        return;

    struct story_step *known = find_naming(self, STORY_FOLLOW, event->node, leader);
    struct story_step *step = joinable(self, before, STORY_FOLLOW, event->t_us);
    if (known != NULL)
        story_repeat(known, before, event->t_us);
    else if (step != NULL && step->node == leader && still_holds(step, before))
        join(step, before, set_of(event->node), event->t_us);
    else
        story_add(self, before, STORY_FOLLOW, event->t_us, leader)->who = set_of(event->node);
}

/* Adds or repeats a step for a refused write or a violation.
 * Damage never begins an incident: it is added to the last one even if that is over. */
static void add_damage(struct story *self, const struct state *before, const struct event *event,
                       enum story_kind kind) {
    const uint8_t node = kind == STORY_REFUSED ? event->node : NODE_NONE;
    struct story_step *step = find(self, kind, node, false);
    if (step != NULL && step->property == event->property)
        story_repeat(step, before, event->t_us);
    else
        append(self, new_step(before, kind, event->t_us, node))->property = event->property;
}

/* Adds that acknowledged writes are lost, as damage.  An incident has one such step, with their
 * total.  It moves to the time at which the last of them were found missing. */
static void add_lost(struct story *self, const struct state *before, const struct event *event) {
    struct story_step step = new_step(before, STORY_LOST, event->t_us, NODE_NONE);
    step.lost_writes = event->write_count;

    const int known = first_of(self, STORY_LOST, 0);
    if (known >= 0) {
        step.lost_writes += self->step[known].lost_writes;
        step.first = self->step[known].first;
        step.first_us = self->step[known].first_us;
        remove_step(self, known);
    }

    append(self, step);
}

/* Has the incident a step of this kind that names at least as many nodes? */
static bool tells_of_as_many(struct story *self, enum story_kind kind, struct node_set nodes) {
    const struct story_step *step = self->over ? NULL : find(self, kind, NODE_NONE, false);
    return step != NULL && set_count(nodes) <= set_count(step->who);
}

/* Adds that these nodes claim to lead at once, or that they are in a split brain, unless the story
 * already tells of as many.  More leaders at nearly the same time join that step; later ones get a
 * step of their own.  With clients, only their writes show a split brain: see on_acknowledged().
 * The step is dated back to since_us, when that began, but not to before the previous step. */
static void add_two_leaders(struct story *self, const struct state *state, struct node_set leaders,
                            int64_t since_us, int64_t now_us) {
    if (tells_of_as_many(self, STORY_SPLIT_BRAIN, leaders))
        return;

    const struct node_set split =
        state->has_clients ? SET_EMPTY : summary_split_brain_at(state, now_us);
    const enum story_kind kind = set_is_empty(split) ? STORY_TWO_LEADERS : STORY_SPLIT_BRAIN;
    const struct node_set who = set_is_empty(split) ? leaders : split;
    if (tells_of_as_many(self, kind, who))
        return;

    const int64_t previous_us = self->count > 0 ? self->step[self->count - 1].t_us : since_us;
    const int64_t t_us = time_min(time_max(since_us, previous_us), now_us);
    struct story_step *step = joinable(self, state, kind, t_us);
    if (step != NULL)
        join(step, state, who, t_us);
    else
        step = story_add(self, state, kind, t_us, NODE_NONE);
    step->who = who;
}

/* Adds a split brain, as damage, when the clients first report writes that two leaders acknowledged
 * at the same time.  They report in batches, so the step is dated back to when that began, but not
 * to before the previous step. */
static void on_acknowledged(struct story *self, const struct state *before,
                            const struct event *event) {
    struct write_rivalry overlap;
    if (!before->has_clients || self->count == 0 || first_of(self, STORY_SPLIT_BRAIN, 0) >= 0 ||
        !writes_show_two_leaders(&before->writes, event, &overlap))
        return;

    const int64_t t_us = time_max(overlap.from_us, self->step[self->count - 1].t_us);
    append(self, new_step(before, STORY_SPLIT_BRAIN, t_us, NODE_NONE))->who = overlap.nodes;
}

/* Adds that a revived node becomes a member, if that costs the leader its quorum: nothing else
 * would explain why it falls. */
static void on_membership(struct story *self, const struct state *before,
                          const struct event *event) {
    const struct elect_config *elect = &before->elect;
    const struct node_set joined = set_minus(event->members, before->members);
    const uint8_t leader = state_leader(before, event->t_us);
    if (leader == NODE_NONE || set_count(joined) != 1 || !state_reaches_quorum(before, leader))
        return;

    if (!quorum_holds(elect->policy, elect->nodes, event->members, state_component(before, leader)))
        story_add(self, before, STORY_JOIN, event->t_us, set_first(joined))->who = joined;
}

/* Adds a violation as damage.  One of S2 (single leader) is told by naming the leaders instead. */
static void on_violation(struct story *self, const struct state *before,
                         const struct event *event) {
    const struct node_set leaders = state_leaders(before, event->t_us);
    const uint8_t property = event->property;

    /* N1 (program) and W1 (durability) have steps of their own, from the ERROR and the LOST. */
    if (property == PROPERTY_N1 || property == PROPERTY_W1 || property >= PROPERTY_COUNT)
        return;
    if (property == PROPERTY_S2 && leaders_conflict(leaders))
        add_two_leaders(self, before, leaders, event->t_us, event->t_us);
    else
        add_damage(self, before, event, STORY_VIOLATION);
}

/* ---- what time alone does ---- */

/* Adds that the promises to a former leader are over, because that of `node` ended at t_us.  It
 * is told once for each leader and term, and only if it matters: the node is awake, has no
 * leader, and is connected to a quorum. */
static void add_free(struct story *self, const struct state *state, uint8_t node, int64_t t_us) {
    const struct state_node *voter = &state->node[node];
    /* `voted` is whom it voted for in its `term`, and so whom the promise was to. */
    if (self->over || !voter->live || voter->stalled || voter->voted == node ||
        voter->voted == NODE_NONE)
        return;

    for (const struct story_step *step = self->step; step < self->step + self->count; step++) {
        if (step->kind == STORY_FREE && step->node == voter->voted && step->term == voter->term)
            return;
    }

    if (state_reaches_quorum(state, node) && !is_led(state, node, t_us))
        story_add(self, state, STORY_FREE, t_us, voter->voted)->term = voter->term;
}

/* Adds that no side has a quorum, if so, or that one will have as soon as the membership has caught
 * up; each only once until the next leader.  It waits for a hop after the last cause, because
 * further commands may belong to the same change. */
static void add_stuck(struct story *self, const struct state *state, int64_t now_us) {
    if (now_us <= last_cause_us(self, false) + state->elect.timers.hop_us)
        return;

    const enum story_kind kind = state_quorum_is_coming(state) ? STORY_ADJUST : STORY_STUCK;
    for (int i = self->count - 1; i >= 0 && self->step[i].kind != STORY_LEAD; i--) {
        if (self->step[i].kind == kind)
            return;
    }

    const struct node_set largest = state_connected(state);
    if (!set_is_empty(largest) && state_is_quorum(state, largest))
        return;

    /* Date the step like the one before it, not by the end of the wait. */
    const int64_t since_us = self->step[self->count - 1].last_us;
    story_add(self, state, kind, since_us, NODE_NONE)->largest_side = set_count(largest);
}

/* Does this program lead steadily, so that the incident is over?  What it needs to lead is
 * unknown.  It is steady if all follow it, or if it has led for a while: some nodes may be cut
 * off, and not all report their leader.  It is not while a disk hangs or its side has a
 * candidate. */
static bool is_steady_program(const struct story *self, const struct state *state, uint8_t leader,
                              int64_t now_us) {
    enum { WHILE_HOPS = 100 };
    const int64_t caused_us = last_cause_us(self, false);
    const int64_t since_us = time_max(caused_us, state->availability.since_us);
    const struct node_set awake = state_awake(state), side = state_component(state, leader);
    if (state->node[leader].stalled || !set_is_empty(state->hung_disks))
        return false;

    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (set_has(side, i) && state->node[i].role == ROLE_CANDIDATE)
            return false;
    }

    /* A real system may take the time of a failover, P, to notice a fault.  So it must have
     * started up (writes_ready(), at ready_us) and have no cut, and then P must pass, unless the
     * last cause was before the start-up ended. */
    if (subject_info[state->subject].runs_in_real_time) {
        return writes_ready(&state->writes) && !cuts_any(&state->cuts) &&
               (caused_us < state->writes.ready_us ||
                now_us >= time_plus(since_us, state->elect.timers.promise_us));
    }

    return (set_equal(side, awake) && state_agreed(state, awake, now_us) == leader) ||
           now_us >= time_plus(since_us, WHILE_HOPS * state->elect.timers.hop_us);
}

/* Does the only leader lead steadily, so that the incident is over?  It does if it has had a
 * majority since the last harm, and every node that can know it does.  With one-way cuts that
 * may never happen; then it is enough that it keeps leading for P. */
static bool is_steady(struct story *self, const struct state *state, uint8_t leader,
                      int64_t now_us) {
    if (!subject_info[state->subject].has_known_rules)
        return is_steady_program(self, state, leader, now_us);

    /* When the heartbeat left that granted the lease, which runs on the leader's own clock. */
    const int64_t rate_ppm = PPM_PER_ONE + state->drift_ppm[leader],
                  own_us = state->elect.timers.lease_us;
    /* The lease's length in the cluster's time is own_us * PPM_PER_ONE / rate_ppm, computed in
     * two parts so that it cannot overflow. */
    const int64_t lease_us =
        own_us / rate_ppm * PPM_PER_ONE + own_us % rate_ppm * PPM_PER_ONE / rate_ppm;
    const int64_t sent_us = state->node[leader].lease_us - lease_us;
    if (sent_us < last_cause_us(self, true))
        return false;

    const struct node_set side = state_component(state, leader);
    const bool agreed = state_agreed(state, side, now_us) == leader;

    /* Without a quorum each side has a leader of its own. */
    if (state->elect.policy == QUORUM_NONE)
        return agreed && set_equal(side, state_awake(state));

    const struct story_step *lead = find(self, STORY_LEAD, leader, true);
    const int64_t since_us = lead != NULL ? lead->t_us : last_cause_us(self, false);
    return agreed || sent_us > since_us + state->elect.timers.promise_us;
}

/* Looks at the nodes once all events of the instant now_us are in.  Adds a step if two lead or
 * if no side can elect, and ends the incident if one node leads steadily. */
static void settle(struct story *self, const struct state *state, int64_t now_us) {
    enum { POLL_US = 500000 }; /* members of a real system are not all polled at the same instant */
    const struct node_set leaders = state_leaders(state, now_us);
    const uint8_t count = set_count(leaders), leader = set_first(leaders);
    /* Polled members may seem to lead together for a moment, so there the conflict has to last. */
    const bool lasts = leaders_conflict(state->availability.leaders) &&
                       now_us - state->availability.since_us > POLL_US;
    const bool is_polled = subject_info[state->subject].is_polled;
    if (leaders_conflict(leaders) && (lasts || !is_polled))
        add_two_leaders(self, state, leaders, is_polled ? state->availability.since_us : now_us,
                        now_us);
    if (self->over)
        return;
    if (count == 0)
        add_stuck(self, state, now_us);
    if (count != 1 || !is_steady(self, state, leader, now_us))
        return;

    /* The story ends with the leader, apart from any damage. */
    const struct story_step *last = &self->step[self->count - 1];
    while (last > self->step && (last->kind == STORY_REFUSED || last->kind == STORY_LOST ||
                                 last->kind == STORY_VIOLATION))
        last--;

    if ((last->kind != STORY_LEAD && last->kind != STORY_FOLLOW) || last->node != leader) {
        struct story_step *step = story_add(self, state, STORY_STILL_LEAD, now_us, leader);
        step->term = state->node[leader].lease_term;
        step->votes = state_votes(state, state->node[leader].votes);
    }

    self->over = true;
    self->early_loss.times = 0;
}

/* Adds what time alone has done between the last event and now_us: leases and promises end.  It
 * visits each instant at which one does. */
void story_time(struct story *self, const struct state *state, int64_t now_us) {
    /* Log files have no leases or promises; story_logged() makes their steps. */
    if (subject_info[state->subject].has_log_events)
        return;

    int64_t t_us = state->now_us;
    settle(self, state, t_us);
    for (;;) {
        /* The next instant after t_us at which time alone changes the state, or TIME_NEVER. */
        t_us = state_next_change(state, t_us);
        if (t_us > now_us || t_us == TIME_NEVER)
            break;

        for (uint8_t i = 0; i < state->elect.nodes; i++) {
            if (state->node[i].led && state->node[i].lease_us == t_us)
                add_lapse(self, state, i, t_us);
        }

        for (uint8_t i = 0; i < state->elect.nodes; i++) {
            if (state->node[i].promise_us == t_us)
                add_free(self, state, i, t_us);
        }

        settle(self, state, t_us);
    }

    if (now_us > state->now_us)
        settle(self, state, now_us);
}

/* Adds the steps that the time up to this event, and then the event itself, give rise to. */
void story_event(struct story *self, const struct state *before, const struct event *event) {
    const bool reports_roles = subject_info[before->subject].reports_roles;
    if (subject_info[before->subject].has_log_events) {
        story_logged(self, before, event);
        return;
    }

    /* An instant is complete when time moves on, and before a command. */
    if (event->t_us > before->now_us || event->kind == EVENT_COMMAND)
        story_time(self, before, event->t_us);
    if (event->kind == EVENT_COMMAND)
        on_command(self, before, event);
    if (event->kind == EVENT_DROP)
        on_drop(self, before, event);
    if (event->kind == EVENT_VIOLATION)
        on_violation(self, before, event);
    if (event->kind == EVENT_MEMBERSHIP)
        on_membership(self, before, event);
    /* The remaining events matter only if they belong to a node. */
    if (event->node >= before->elect.nodes)
        return;

    switch (event->kind) {
    case EVENT_START:
        add_cause(self, before, event, event->revived ? STORY_REVIVE : STORY_START);
        break;
    case EVENT_STOP:
        add_end(self, before, event);
        break;
    case EVENT_ERROR:
        /* `ended`: the program has exited.  Otherwise it has broken the node protocol. */
        if (event->ended)
            add_end(self, before, event);
        else
            add_cause(self, before, event, STORY_ERROR);
        break;
    case EVENT_HANG:
    case EVENT_STALL:
        add_cause(self, before, event, STORY_STALL);
        break;
    case EVENT_WAKE:
        add_cause(self, before, event, STORY_WAKE);
        break;
    case EVENT_PRE_VOTE:
        on_pre_vote(self, before, event);
        break;
    case EVENT_ROLE:
        if (reports_roles)
            on_program_role(self, before, event);
        else
            on_role(self, before, event);
        break;
    case EVENT_LEASE:
        on_lease(self, before, event);
        break;
    case EVENT_VOTE:
        on_follow(self, before, event);
        break;
    case EVENT_FOLLOW:
        if (reports_roles)
            on_follow(self, before, event);
        break;
    case EVENT_ACKNOWLEDGED:
        on_acknowledged(self, before, event);
        break;
    case EVENT_LOST:
        add_lost(self, before, event);
        break;
    case EVENT_WRITE:
        /* A write that the resource did not accept was stopped by fencing. */
        if (!event->accepted)
            add_damage(self, before, event, STORY_REFUSED);
        break;
    default:
        break;
    }
}

/* ---- words ---- */

/* Writes a sentence of STORY_KINDS with its placeholders filled in from the step:
 *   @      the nodes `who`: "A and B" ("AB" if brief), their number if many, or "all"
 *   $      the step's node
 *   *      " term 3"
 *   {a|b}  a if `who` is one node, else b */
static void expand(const char *sentence, const struct story_step *step, bool brief,
                   struct text *out) {
    const uint8_t count = set_count(step->who);
    for (const char *at = sentence; *at != '\0'; at++) {
        if (*at == '@') {
            if (count == step->nodes)
                text_add(out, "all");
            else if (count > (brief ? 5 : 4))
                text_addf(out, brief ? "%u" : "%u nodes", count);
            else if (brief)
                text_add(out, short_letters(step->who).data);
            else if (!set_is_empty(step->who))
                text_add(out, short_names(step->who).data);
        } else if (*at == '$') {
            text_add(out, node_name(step->node));
        } else if (*at == '*') {
            term_describe(" ", step->term, out);
        } else if (*at == '|' || (*at == '{' && count != 1)) { /* skip the other form */
            at = strchr(at, *at == '|' ? '}' : '|');
        } else if (*at != '{' && *at != '}') {
            text_add_char(out, *at);
        }
    }
}

/* Writes a partition as its sides, "partition: AB | CDE".  The brief form has only their sizes if
 * the nodes are many.  If all nodes are still connected, it names the link where it can. */
static void describe_cut(const struct story_step *step, bool brief, struct text *out) {
    enum { BRIEF_COLS = 8 }; /* These are left for the sides in a brief sentence. */
    if (step->side_count == 1 && step->command == COMMAND_CUT && step->from < NODES_MAX) {
        text_addf(out, "link %s-%s is cut", node_name(step->from), node_name(step->to));
        return;
    }
    if (step->side_count == 1) {
        text_add(out, "some links are cut");
        return;
    }
    if (step->side_count > 3) {
        text_addf(out, brief ? "%u-way partition" : "partition into %u sides", step->side_count);
        return;
    }

    /* The sizes of the sides would count nodes that are down, and disagree with the votes. */
    if (brief && step->nodes + step->side_count - 1 > BRIEF_COLS) {
        text_add(out, step->side_count == 2 ? "partition in two" : "partition in three");
        return;
    }

    text_add(out, brief ? "partition " : "partition: ");
    for (uint8_t i = 0; i < step->side_count; i++) {
        if (i > 0)
            text_add(out, brief ? "|" : " | ");
        text_add(out, short_letters(step->side[i]).data);
    }
}

/* Writes a fault of disks, messages or clocks, or its end: "A's disk hangs", "delay 20 ms",
 * "loss 5%", "no more loss". */
static void describe_fault(const struct story_step *step, struct text *out) {
    const struct command_info *command = &command_info[step->command];
    const uint8_t count = set_count(step->who);
    if (command->shape == SHAPE_DISK) {
        const char *verb = step->disk_hangs ? "hang" : "work";
        if (count == 1)
            text_addf(out, "%s's disk %ss", short_set(step->who).data, verb);
        else
            text_addf(out, "%u disks %s", count, verb);
    } else if (command->shape == SHAPE_DURATION ? step->delay_us == 0 : step->ppm == 0) {
        text_addf(out, "no more %s", command->word);
    } else if (command->shape == SHAPE_DURATION) {
        text_addf(out, "%s %s", command->word, short_time(step->delay_us).data);
    } else if (command->shape == SHAPE_DRIFT) {
        text_addf(out, "%s ", command->word);
        if (count == 1)
            text_addf(out, "%s ", short_set(step->who).data);
        text_add_int(out, step->ppm);
    } else {
        text_addf(out, "%s %s%%", command->word, short_decimal(step->ppm, PPM_PER_ONE / 100).data);
    }
}

/* Appends what only the full sentence has space for.  step->need is the size of a quorum: 1 if a
 * leader needs no votes, and 0 for programs. */
static void describe_details(const struct story_step *step, struct text *out) {
    const uint8_t count = set_count(step->who);
    switch (step->kind) {
    case STORY_KILL:
    case STORY_STALL:
        /* add_cause() noted a term only if the node led.  With several nodes, "it" would be
         * unclear. */
        if (step->term != 0 && step->times == 1)
            expand(": it led*", step, false, out);
        break;
    case STORY_HEARTBEAT:
        text_add(out, step->need > 1 ? " finds no majority" : " is lost");
        break;
    case STORY_STUCK:
        if (step->largest_side == 0)
            text_add(out, "node is running");
        else
            text_addf(out, "quorum: it takes %u of %u votes", step->need, step->voters);
        break;
    case STORY_PRE_VOTE:
        /* Some node has tried again if the step has happened more often than it has nodes. */
        expand(step->times <= count ? "{starts a pre-vote|have begun pre-votes}"
                                    : "{keeps|keep} trying pre-votes",
               step, false, out);
        break;
    case STORY_ASK:
        if (step->need > 1)
            text_addf(out, ": it needs %u of %u", step->need, step->voters);
        else if (step->need == 1)
            text_add(out, " as the leader");
        else if (step->term != TERM_NONE && count == 1)
            expand(step->times > 1 ? ", from* on" : " in*", step, false, out);
        break;
    case STORY_LEAD:
    case STORY_STILL_LEAD:
        /* With a longer term the sentence would be too wide. */
        if (step->need > 1 && step->term < 100)
            text_addf(out, " with %u of %u votes", step->votes, step->voters);
        else if (step->voters == 1 && step->term < 100)
            text_add(out, " as the only voter");
        break;
    default:
        break;
    }
}

/* Writes the step's sentence from STORY_KINDS, and then what a fixed sentence cannot say.
 * `brief` selects the short form. */
void story_step_describe(const struct story_step *step, bool brief, struct text *out) {
    const char *full = kinds[step->kind].full;
    const uint8_t count = set_count(step->who);

    /* "pre-vote by 8" would read like the name of a node. */
    if (brief && step->kind == STORY_PRE_VOTE && count > 5 && count < step->nodes) {
        text_addf(out, "%u pre-votes", count);
        return;
    }

    /* An empty full sentence means that the brief one serves for both.  Where that is empty as
     * well, the switch writes it all. */
    expand(brief || full[0] == '\0' ? kinds[step->kind].brief : full, step, brief, out);

    switch (step->kind) {
    case STORY_CUT:
        describe_cut(step, brief, out);
        break;
    case STORY_FAULT:
        describe_fault(step, out);
        break;
    case STORY_ASK:
        if (step->need > 0)
            expand(step->need > 1 ? "$ requests votes" : "$ announces itself", step, brief, out);
        else if (brief && count > 3)
            text_addf(out, "%u candidates", count);
        else
            expand("@ {is a candidate|are candidates}", step, brief, out);
        break;
    case STORY_LOST:
        text_addf(out, "%s %swrite%s lost", short_count(step->lost_writes).data,
                  brief ? "" : "acknowledged ", plural(step->lost_writes));
        break;
    case STORY_VIOLATION:
        text_add(out, property_info[step->property].breach);
        break;
    case STORY_LOGGED:
        /* The number of the event, counted from 1.  To show its text, callers use
         * logged_describe(). */
        text_addf(out, "event %lu", (unsigned long)step->first + 1);
        break;
    default:
        break;
    }

    if (!brief)
        describe_details(step, out);
}

/* Adds the step for an event of log files.  An incident never ends during an outage
 * (logs.outage_us is then its beginning).  Claimants are members that say they lead or are said
 * to. */
void story_logged(struct story *self, const struct state *before, const struct event *event) {
    enum {
        /* After this long with one leader and nothing to tell, an incident is over.
         * Case: etcd, tests/logs/cases/etcd-13352. */
        CALM_US = 5000000,
        /* After this long with nothing to tell, it is over whoever leads.
         * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
        QUIET_US = 60000000,
    };

    /* An event's weight says where it is shown: from WEIGHT_STORY on in the story, and with
     * WEIGHT_MARK, the highest, also on the timeline. */
    const enum logged_weight weight = logged_weight(event);
    if (event->kind != EVENT_LOG || weight < WEIGHT_STORY)
        return;

    /* A new incident begins after a calm time with one leader, or after a long silence. */
    const int64_t gap_us = self->count > 0 ? event->t_us - self->step[self->count - 1].last_us : 0;
    const bool calm = gap_us > CALM_US && set_count(logs_claimants(&before->logs)) == 1;
    const bool ended = gap_us > QUIET_US || (calm && weight == WEIGHT_MARK);
    self->over = self->count == 0 || (ended && before->logs.outage_us == TIME_NEVER);

    /* A lesser event that repeats a step since the last mark is only counted. */
    for (int i = self->count - 1; i >= 0 && !self->over && weight == WEIGHT_STORY; i--) {
        struct story_step *step = &self->step[i];
        if (step->weight == WEIGHT_MARK)
            break;
        /* The same means the same kind of line, from the same member, about the same other one. */
        if (step->logged_kind != event->logged.what || step->node != event->node ||
            step->other_member != event->other_member)
            continue;

        story_repeat(step, before, event->t_us);
        return;
    }

    struct story_step *step = story_add(self, before, STORY_LOGGED, event->t_us, event->node);
    step->logged_kind = event->logged.what;
    step->weight = (uint8_t)weight;
    step->other_member = event->other_member;
}
