/* The causes in a story.  Several of one kind at nearly the same time are one step, if one sentence
 * is true of them all.
 *
 * Kills, pauses and the like get their steps from the events that they lead to, which may come
 * later than the command or not at all.  A command whose effect is in place already gets none.
 * A side is a group of nodes that are connected by links that work both ways.
 */
#include "core/describe/incident_causes.h"

#include <string.h>

#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/describe/incident.h"
#include "core/describe/incident_steps.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"

/* ---- nodes ---- */

struct story_step *causes_add_nodes(struct story *self, struct story_step *step,
                                    const struct state *before, int kind, int64_t t_us,
                                    struct node_set nodes) {
    if (step != NULL) {
        steps_join(step, before, nodes, t_us);
    } else {
        step = steps_add(self, before, kind, t_us, set_first(nodes));
        step->who = nodes;
    }

    const uint8_t leader = set_first(set_and(nodes, state_leaders(before, t_us)));
    if (leader != NODE_NONE) {
        step->hits_leader |= !story_step_has(step, IS_REPAIR);
        /* The term makes the sentence say that it was the leader, which one of many is not. */
        if (!before->has_many_leaders)
            step->term = before->node[leader].lease_term;
    }

    return step;
}

static void add_nodes(struct story *self, const struct state *before, enum story_kind kind,
                      int64_t t_us, struct node_set nodes) {
    if (!set_is_empty(nodes))
        causes_add_nodes(self, steps_joinable(self, before, kind, t_us), before, kind, t_us, nodes);
}

static void on_start(struct story *self, const struct state *before, const struct event *event) {
    const struct node_set node = set_of(event->node);
    struct story_step *first = &self->step[0];

    if (event->revived) {
        /* Where a start takes time, a node is back only when it reports a role again. */
        const bool takes_time = before->subject->has_start_up;
        self->node[event->node].is_returning = takes_time;
        if (before->node[event->node].is_wiped)
            add_nodes(self, before, STORY_WIPED, event->t_us, node);
        else
            add_nodes(self, before, takes_time ? STORY_RESTART : STORY_REVIVE, event->t_us, node);
    } else if (!self->over && first->kind == STORY_START && first->t_us == event->t_us) {
        /* The common start is one step, whatever programs say in between. */
        steps_join(first, before, node, event->t_us);
    } else {
        add_nodes(self, before, STORY_START, event->t_us, node);
    }
}

static void on_stop(struct story *self, const struct state *before, const struct event *event) {
    static const enum story_kind kinds[] = {
        [STOP_EXIT] = STORY_ENDED,
        [STOP_KILL] = STORY_KILL,
        [STOP_CRASH] = STORY_CRASH,
        [STOP_SHUTDOWN] = STORY_SHUT_DOWN,
    };

    self->node[event->node].is_returning = false;
    if (before->node[event->node].stop_cause == STOP_BY_PEER)
        return; /* the subject has told who stopped it */

    add_nodes(self, before, kinds[before->node[event->node].stop_cause], event->t_us,
              set_of(event->node));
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
        steps_add(self, before, STORY_JOIN, event->t_us, set_first(joined));
}

/* ---- what a stranger has written ---- */

/* Keeps the body of a message in the step: whole, or else only its type. */
static void quote_body(struct story_step *step, const char *body) {
    steps_quote(step, body);
    if (!step->text_is_cut)
        return;

    struct text type = text_local(NOTE_BYTES);
    const char *value = json_is_object(body) ? json_find(body, "type") : NULL;
    if (value != NULL)
        json_quote(value, &type);
    steps_quote(step, text_temp("{\"type\":%s}", value != NULL ? type.data : "null"));
    step->text_is_cut = true;
}

/* One step tells that the same nodes are told the same again, or that others are told it once. */
static void add_tell(struct story *self, const struct state *before, const struct event *event) {
    const struct node_set nodes = set_and(event->command.who, state_awake(before));
    if (set_is_empty(nodes))
        return;

    struct story_step *step = steps_joinable(self, before, STORY_TELL, event->t_us);
    if (step != NULL && (step->text_is_cut || !text_equal(step->text, event->command.body)))
        step = NULL;

    const bool is_again = step != NULL && set_equal(step->who, nodes);
    const bool is_to_others =
        step != NULL && step->times == 1 && set_is_empty(set_and(step->who, nodes));
    step = causes_add_nodes(self, is_again || is_to_others ? step : NULL, before, STORY_TELL,
                            event->t_us, nodes);
    if (is_to_others)
        step->times = 1;

    quote_body(step, event->command.body);
}

/* ---- links ---- */

/* Fills side[] with the sides, and returns whether these are several, with no link left between
 * them in either direction. */
static bool is_partition(const struct cuts *cuts, struct node_set side[static NODES_MAX]) {
    memset(side, 0, NODES_MAX * sizeof side[0]);
    const uint8_t count = cuts_sides(cuts, side);

    for (uint8_t i = 0; i < count; i++) {
        const struct node_set outside = set_minus(set_all(cuts->nodes), side[i]);
        for (uint8_t node = 0; node < cuts->nodes; node++) {
            if (set_has(side[i], node) && !set_is_empty(set_minus(outside, cuts->blocked[node])))
                return false;
        }
    }

    return count > 1;
}

/* Do all links of this STORY_CUT lead from one of the sides to another? */
static bool lies_between(const struct story_step *cut, const struct node_set side[]) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        for (uint8_t from = 0; from < cut->nodes; from++) {
            if (set_has(side[i], from) && !set_is_empty(set_and(cut->link[from], side[i])))
                return false;
        }
    }

    return true;
}

/* Adds a partition.  It takes the place of the cuts that have just led up to it. */
static void add_partition(struct story *self, const struct state *before, const struct event *event,
                          const struct node_set side[static NODES_MAX]) {
    struct story_step *step = NULL;
    /* The command `partition` undoes earlier cuts, which must then stay a step of their own. */
    if (event->command.kind != COMMAND_PARTITION) {
        step = steps_joinable(self, before, STORY_CUT, event->t_us);
        if (step == NULL || !lies_between(step, side))
            step = steps_joinable(self, before, STORY_PARTITION, event->t_us);
    }

    if (step != NULL)
        steps_join(step, before, SET_EMPTY, event->t_us);
    else
        step = steps_add(self, before, STORY_PARTITION, event->t_us, NODE_NONE);
    step->kind = STORY_PARTITION;
    step->who = event->command.who;
    memcpy(step->side, side, sizeof step->side);

    const struct node_set leaders = state_leaders(before, event->t_us);
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        step->hits_leader |=
            !set_is_empty(set_and(side[i], leaders)) && !state_is_majority(before, side[i]);
    }
}

struct story_step *causes_add_command(struct story *self, struct story_step *step,
                                      const struct state *before, int kind, int64_t t_us) {
    if (step == NULL)
        return steps_add(self, before, kind, t_us, NODE_NONE);

    steps_join(step, before, SET_EMPTY, t_us);
    return step;
}

/* Some directions of links. */
struct directions {
    struct node_set to[NODES_MAX]; /* [from] */
};

static struct directions directions_minus(const struct node_set more[static NODES_MAX],
                                          const struct node_set fewer[static NODES_MAX]) {
    struct directions rest;
    for (int from = 0; from < NODES_MAX; from++)
        rest.to[from] = set_minus(more[from], fewer[from]);
    return rest;
}

static bool has_any_link(const struct node_set link[static NODES_MAX]) {
    for (int from = 0; from < NODES_MAX; from++) {
        if (!set_is_empty(link[from]))
            return true;
    }

    return false;
}

/* Returns the newest step of this kind that the commands of this instant have added, or NULL.  It
 * counts only while no message has arrived since, and nothing but links have changed. */
static struct story_step *step_of_instant(struct story *self, int kind, int64_t t_us) {
    for (int i = self->count - 1; i >= 0 && !self->over; i--) {
        struct story_step *step = &self->step[i];
        if (step->first_us != t_us || step->first < self->arrival_event)
            break;
        if (step->kind == kind)
            return step;
        if (!story_is_about_holding(step->kind) && step->kind != STORY_CUT &&
            step->kind != STORY_PARTITION && step->kind != STORY_HEAL &&
            step->kind != STORY_HEAL_SOME)
            break;
    }

    return NULL;
}

/* Returns the step that a command about links may join, or NULL.  Commands that are about both
 * held and cut links add to the steps of either in turn. */
static struct story_step *joinable_links(struct story *self, const struct state *before,
                                         enum story_kind kind, int64_t t_us) {
    if (story_is_about_holding(kind))
        return step_of_instant(self, kind, t_us);

    struct story_step *step = steps_joinable(self, before, kind, t_us);
    if (step == NULL && !self->over && story_is_about_holding(self->step[self->count - 1].kind))
        return step_of_instant(self, kind, t_us);
    return step;
}

static void name_links(struct story_step *step, const struct directions *links) {
    for (int from = 0; from < NODES_MAX; from++)
        step->link[from] = set_or(step->link[from], links->to[from]);
}

/* Adds a step with these links, and returns it.  Returns NULL if there are none. */
static struct story_step *add_links(struct story *self, const struct state *before,
                                    enum story_kind kind, int64_t t_us,
                                    const struct directions *links) {
    if (!has_any_link(links->to))
        return NULL;

    struct story_step *step =
        causes_add_command(self, joinable_links(self, before, kind, t_us), before, kind, t_us);
    name_links(step, links);
    return step;
}

/* Takes these links out of the step of this instant that has told of their repair, since no message
 * has made use of it.  The step of the kind `heir` takes the place of one that has no links left.
 */
static void take_back(struct story *self, enum story_kind repair, enum story_kind heir,
                      int64_t t_us, const struct directions *links) {
    struct story_step *step = step_of_instant(self, repair, t_us);
    struct story_step *successor = step_of_instant(self, heir, t_us);
    if (step == NULL || successor == NULL)
        return;

    const struct directions rest = directions_minus(step->link, links->to);
    if (memcmp(rest.to, step->link, sizeof rest.to) == 0)
        return;

    memcpy(step->link, rest.to, sizeof step->link);
    if (repair == STORY_HEAL)
        step->kind = STORY_HEAL_SOME;
    if (has_any_link(rest.to))
        return;

    steps_take_over(successor, step);
    steps_remove(self, step);
}

/* Returns the links whose held messages a command loses.  Those that were released in this instant
 * are still on their link. */
static struct directions discarded_by(struct story *self, const struct cuts *before,
                                      const struct cuts *after, int64_t t_us) {
    const struct story_step *release = step_of_instant(self, STORY_RELEASE, t_us);
    struct directions lost = { 0 };

    for (uint8_t from = 0; from < after->nodes; from++) {
        for (uint8_t to = 0; to < after->nodes; to++) {
            const bool waited = cuts_hold(before, from, to) ||
                                (release != NULL && set_has(release->link[from], to));
            if (waited && after->generation[from][to] != before->generation[from][to])
                lost.to[from] = set_with(lost.to[from], to);
        }
    }

    return lost;
}

/* Adds what a command does to messages that are held back, or are to be. */
static void add_holds(struct story *self, const struct state *before, int64_t t_us,
                      const struct cuts *after, const struct directions *lost) {
    const struct directions held = directions_minus(after->held, before->cuts.held);
    const struct directions released = directions_minus(before->cuts.held, after->blocked);

    add_links(self, before, STORY_RELEASE, t_us, &released);
    add_links(self, before, STORY_DISCARD, t_us, lost);
    take_back(self, STORY_RELEASE, STORY_DISCARD, t_us, lost);

    struct story_step *step = add_links(self, before, STORY_HOLD, t_us, &held);
    if (step == NULL)
        return;

    const uint8_t leader = state_leader(before, t_us);
    step->hits_leader |= leader != NODE_NONE &&
                         state_is_majority(before, cuts_mutual(&before->cuts, leader)) &&
                         !state_is_majority(before, cuts_mutual(after, leader));

    take_back(self, STORY_RELEASE, STORY_HOLD, t_us, &held);
    take_back(self, STORY_HEAL, STORY_HOLD, t_us, &held);
    take_back(self, STORY_HEAL_SOME, STORY_HOLD, t_us, &held);
}

/* Adds that no link is cut any more; `healed` are the last ones. */
static void add_heal(struct story *self, const struct state *before, int64_t t_us,
                     const struct directions *healed) {
    struct story_step *some = joinable_links(self, before, STORY_HEAL_SOME, t_us);
    struct story_step *step = causes_add_command(self, some, before, STORY_HEAL, t_us);

    step->kind = STORY_HEAL;
    if (set_is_empty(before->cuts.unplugged))
        name_links(step, healed);
}

/* Does the command make a partition, or another one than there was?  Fills side[] with its sides.
 * Cuts beside links that are held are none, for they do not lose all that would cross. */
static bool makes_partition(enum command_kind kind, const struct cuts *old, const struct cuts *new,
                            struct node_set side[static NODES_MAX]) {
    struct node_set was[NODES_MAX];
    if (!is_partition(new, side))
        return false;
    if (kind == COMMAND_PARTITION)
        return true;

    return !cuts_any_held(new) && (!is_partition(old, was) || memcmp(was, side, sizeof was) != 0);
}

/* Adds a command that cuts, holds or heals links, and leaves them as in `after`. */
static void add_cuts(struct story *self, const struct state *before, const struct event *event,
                     const struct cuts *after) {
    const enum command_kind kind = event->command.kind;
    const struct directions lost = discarded_by(self, &before->cuts, after, event->t_us);
    struct node_set side[NODES_MAX];

    /* Unplugged nodes and held links have steps of their own, so the others leave them out of
     * account. */
    const struct cuts old = cuts_if_plugged(&before->cuts), new = cuts_if_plugged(after);
    const struct cuts old_cut = cuts_without_held(&old), new_cut = cuts_without_held(&new);
    const struct directions healed = directions_minus(old_cut.blocked, new_cut.blocked);
    const struct directions cut = directions_minus(new_cut.blocked, old_cut.blocked);

    if (kind == COMMAND_UNPLUG) {
        add_nodes(self, before, STORY_UNPLUG, event->t_us,
                  set_minus(after->unplugged, before->cuts.unplugged));
    } else if (kind == COMMAND_PLUG) {
        add_nodes(self, before, STORY_PLUG, event->t_us,
                  set_minus(before->cuts.unplugged, after->unplugged));
    } else if (!cuts_any(after)) {
        if (!cuts_any_held(&old) || cuts_any(&old_cut) || !set_is_empty(before->cuts.unplugged))
            add_heal(self, before, event->t_us, &healed);
    } else if (kind == COMMAND_HEAL || !cuts_any(&new)) {
        add_links(self, before, STORY_HEAL_SOME, event->t_us, &healed);
    } else if (makes_partition(kind, &old, &new, side)) {
        add_partition(self, before, event, side);
    } else {
        const struct directions only_cut = directions_minus(cut.to, lost.to);
        add_links(self, before, STORY_CUT, event->t_us, &only_cut);
    }

    add_holds(self, before, event->t_us, after, &lost);
}

/* Adds `delay`, `loss` or the like, or its end. */
static void add_link_fault(struct story *self, const struct state *before,
                           const struct event *event) {
    const struct command *command = &event->command;
    struct story_step *step = steps_joinable(self, before, STORY_LINK_FAULT, event->t_us);
    if (step != NULL && (step->command != command->kind || step->amount != command_amount(command)))
        step = NULL;

    step = causes_add_command(self, step, before, STORY_LINK_FAULT, event->t_us);
    step->command = (uint8_t)command->kind;
    step->amount = command_amount(command);
    for (uint8_t from = 0; from < step->nodes; from++) {
        if (command->from == NODE_NONE)
            step->link[from] = set_without(set_all(step->nodes), from);
        else if (command->from == from)
            step->link[from] = set_with(step->link[from], command->to);
    }
}

/* ---- commands ---- */

/* Adds that the clocks or the disks of these nodes are set to this amount. */
static void add_setting(struct story *self, const struct state *before, enum story_kind kind,
                        int64_t t_us, struct node_set nodes, int64_t amount) {
    if (set_is_empty(nodes))
        return;

    struct story_step *step = steps_joinable(self, before, kind, t_us);
    if (step != NULL && step->amount != amount)
        step = NULL;

    /* That a leader's fault ends does not hit it. */
    step = causes_add_nodes(self, step, before, kind, t_us, nodes);
    step->amount = amount;
    step->hits_leader &= amount != 0;
}

static void add_clocks(struct story *self, const struct state *before, const struct event *event) {
    const struct command *command = &event->command;
    struct node_set nodes = command->who;

    /* `clock all resync` says nothing new of those that had the true time. */
    for (uint8_t i = 0; i < before->elect.nodes && command->step_us == 0; i++) {
        if (before->clock_offset_us[i] == 0)
            nodes = set_without(nodes, i);
    }

    add_setting(self, before, STORY_CLOCK, event->t_us, nodes, command->step_us);
}

static void add_disks(struct story *self, const struct state *before, const struct event *event) {
    const struct command *command = &event->command;
    const int64_t disk_us = command->hangs     ? STORY_DISK_HANGS
                            : command->is_full ? STORY_DISK_FULL
                            : command->fails   ? STORY_DISK_FAILS
                                               : command->delay_us;

    /* `disk all works` says nothing new of those that did. */
    const struct node_set nodes =
        disk_us == 0 ? set_and(command->who, self->bad_disks) : command->who;
    self->bad_disks =
        disk_us == 0 ? set_minus(self->bad_disks, nodes) : set_or(self->bad_disks, nodes);
    add_setting(self, before, STORY_DISK, event->t_us, nodes, disk_us);
}

static void on_command(struct story *self, const struct state *before, const struct event *event) {
    const struct command *command = &event->command;

    /* A program decides by itself what to do when it is asked to resign. */
    if (command->kind == COMMAND_RESIGN && before->hears_of_resign) {
        add_nodes(self, before, STORY_ASKED_TO_RESIGN, event->t_us,
                  set_and(command->who, state_awake(before)));
    }

    if (command->kind == COMMAND_OWN || state_reflects(before, command))
        return;

    struct cuts after = before->cuts;
    if (cuts_command(&after, command))
        add_cuts(self, before, event, &after);
    else if (command_affects_links(command))
        add_link_fault(self, before, event);
    else if (command->kind == COMMAND_DRIFT)
        add_setting(self, before, STORY_DRIFT, event->t_us, command->who, command->drift_ppm);
    else if (command->kind == COMMAND_CLOCK)
        add_clocks(self, before, event);
    else if (command->kind == COMMAND_DISK)
        add_disks(self, before, event);
    else if (command->kind == COMMAND_TELL)
        add_tell(self, before, event);
    else if (command->kind == COMMAND_SHUTDOWN)
        add_nodes(self, before, STORY_SHUTDOWN, event->t_us,
                  set_and(command->who, state_live(before)));
}

void causes_event(struct story *self, const struct state *before, const struct event *event) {
    if (event->kind == EVENT_COMMAND)
        on_command(self, before, event);
    if (event->kind == EVENT_DELIVER || event->kind == EVENT_DROP)
        self->arrival_event = before->events;
    if (event->kind == EVENT_MEMBERSHIP)
        on_membership(self, before, event);
    if (event->node >= before->elect.nodes)
        return;

    const struct node_set node = set_of(event->node);
    switch (event->kind) {
    case EVENT_START:
        on_start(self, before, event);
        break;
    case EVENT_STOP:
        on_stop(self, before, event);
        break;
    case EVENT_ERROR:
        /* A program that has `ended` is told of by the STOP that follows. */
        if (!event->ended)
            add_nodes(self, before, STORY_ERROR, event->t_us, node);
        break;
    case EVENT_HANG:
        add_nodes(self, before, STORY_HANG, event->t_us, node);
        break;
    case EVENT_PAUSE:
        add_nodes(self, before, STORY_PAUSE, event->t_us, node);
        break;
    case EVENT_RESUME:
        add_nodes(self, before, STORY_RESUME, event->t_us, node);
        break;
    case EVENT_ROLE:
        if (!before->subject->reports_roles && event->role == ROLE_FOLLOWER &&
            event->why == WHY_RESIGNED)
            add_nodes(self, before, STORY_RESIGN, event->t_us, node);
        break;
    default:
        break;
    }
}
