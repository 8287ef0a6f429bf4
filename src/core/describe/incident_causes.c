/* Adds the causes to an incident.  Causes of one kind at nearly the same time are merged into one
 * step, if one sentence is true of them all.
 *
 * Kills, pauses and the like get their steps from the resulting events, which may come later than
 * the command or not at all.  A command whose effect is already in place gets no step.  A side is a
 * group of nodes connected by links that work both ways.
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

struct incident_step *incident_causes_add_nodes(struct incident *self, struct incident_step *step,
                                                const struct state *before, int kind, int64_t t_us,
                                                struct node_set nodes) {
    if (step != NULL) {
        incident_step_merge(step, before, nodes, t_us);
    } else {
        step = incident_add_step(self, before, kind, t_us, set_first(nodes));
        step->nodes = nodes;
    }

    const uint8_t leader = set_first(set_intersect(nodes, state_leaders(before, t_us)));
    if (leader != NODE_NONE) {
        step->affects_leader |= !incident_step_has_flag(step, IS_REPAIR);
        /* A term makes the sentence call the node "the leader", which is wrong for one of many
         * primaries. */
        if (!before->is_multi_primary)
            step->term = before->node[leader].lease_term;
    }

    return step;
}

static void add_nodes(struct incident *self, const struct state *before,
                      enum incident_step_kind kind, int64_t t_us, struct node_set nodes) {
    if (!set_is_empty(nodes))
        incident_causes_add_nodes(self, incident_mergeable_step(self, before, kind, t_us), before,
                                  kind, t_us, nodes);
}

static void on_start(struct incident *self, const struct state *before, const struct event *event) {
    const struct node_set node = set_of(event->node);
    struct incident_step *first = &self->steps[0];

    if (event->revived) {
        /* If startup takes time, a node is back only when it reports a role again. */
        const bool takes_time = before->subject->has_startup;
        self->node[event->node].is_returning = takes_time;
        if (before->node[event->node].is_wiped)
            add_nodes(self, before, INCIDENT_WIPED, event->t_us, node);
        else if (before->node[event->node].is_restored)
            add_nodes(self, before, INCIDENT_RESTORED, event->t_us, node);
        else
            add_nodes(self, before, takes_time ? INCIDENT_RESTART : INCIDENT_REVIVE, event->t_us,
                      node);
    } else if (!self->is_over && first->kind == INCIDENT_START && first->t_us == event->t_us) {
        /* The initial start of all nodes is one step, whatever programs report in between. */
        incident_step_merge(first, before, node, event->t_us);
    } else {
        add_nodes(self, before, INCIDENT_START, event->t_us, node);
    }
}

static void on_stop(struct incident *self, const struct state *before, const struct event *event) {
    static const enum incident_step_kind kinds[] = {
        [STOP_EXIT] = INCIDENT_EXITED,
        [STOP_KILL] = INCIDENT_KILL,
        [STOP_CRASH] = INCIDENT_CRASH,
        [STOP_SHUTDOWN] = INCIDENT_SHUT_DOWN,
    };

    self->node[event->node].is_returning = false;
    if (before->node[event->node].stop_cause == STOP_BY_PEER)
        return; /* the subject has already added a step */

    add_nodes(self, before, kinds[before->node[event->node].stop_cause], event->t_us,
              set_of(event->node));
}

/* Adds a step for a revived node joining the membership, if that costs the leader its quorum.
 * Nothing else would explain the loss of leadership. */
static void on_membership(struct incident *self, const struct state *before,
                          const struct event *event) {
    const struct cluster_config *cluster = &before->cluster;
    const struct node_set joined = set_minus(event->members, before->members);
    const uint8_t leader = state_leader(before, event->t_us);
    if (leader == NODE_NONE || set_count(joined) != 1 || !state_reaches_quorum(before, leader))
        return;

    if (!quorum_reached(cluster->policy, cluster->node_count, event->members,
                        state_component(before, leader)))
        incident_add_step(self, before, INCIDENT_JOIN, event->t_us, set_first(joined));
}

/* ---- untrusted text ---- */

/* Stores a message body in the step, or only its type if the body does not fit. */
static void quote_body(struct incident_step *step, const char *body) {
    incident_step_set_text(step, body);
    if (!step->is_text_truncated)
        return;

    struct text type = text_local(NOTE_BYTES);
    const char *value = json_is_object(body) ? json_find(body, "type") : NULL;
    if (value != NULL)
        json_copy_raw(value, &type);
    incident_step_set_text(step, text_temp("{\"type\":%s}...", value != NULL ? type.data : "null"));
    step->is_text_truncated = true;
}

/* Adds a `tell`.  Identical messages are merged if they go to the same nodes again, or once each to
 * different nodes. */
static void add_tell(struct incident *self, const struct state *before, const struct event *event) {
    const struct node_set nodes = set_intersect(event->command.nodes, state_running(before));
    if (set_is_empty(nodes))
        return;

    struct incident_step *step = incident_mergeable_step(self, before, INCIDENT_TELL, event->t_us);
    if (step != NULL && (step->is_text_truncated || !text_equal(step->text, event->command.body)))
        step = NULL;

    const bool is_repeat = step != NULL && set_equal(step->nodes, nodes);
    const bool is_to_others =
        step != NULL && step->repeat_count == 1 && set_is_empty(set_intersect(step->nodes, nodes));
    step = incident_causes_add_nodes(self, is_repeat || is_to_others ? step : NULL, before,
                                     INCIDENT_TELL, event->t_us, nodes);
    if (is_to_others)
        step->repeat_count = 1;

    quote_body(step, event->command.body);
}

/* ---- links ---- */

/* Fills side[] with the sides.  Returns true if there are several, with no link between them in
 * either direction. */
static bool is_partition(const struct cuts *cuts, struct node_set side[static NODES_MAX]) {
    memset(side, 0, NODES_MAX * sizeof side[0]);
    const uint8_t count = cuts_split_into_groups(cuts, side);

    for (uint8_t i = 0; i < count; i++) {
        const struct node_set outside = set_minus(set_all(cuts->node_count), side[i]);
        for (uint8_t node = 0; node < cuts->node_count; node++) {
            if (set_has(side[i], node) && !set_is_empty(set_minus(outside, cuts->blocked[node])))
                return false;
        }
    }

    return count > 1;
}

/* Returns true if every link of this INCIDENT_CUT step connects two different sides. */
static bool is_cut_between_sides(const struct incident_step *cut, const struct node_set side[]) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        for (uint8_t from = 0; from < cut->node_count; from++) {
            if (set_has(side[i], from) && !set_is_empty(set_intersect(cut->link[from], side[i])))
                return false;
        }
    }

    return true;
}

/* Adds a partition step, which replaces the cuts that have just led up to it. */
static void add_partition(struct incident *self, const struct state *before,
                          const struct event *event, const struct node_set side[static NODES_MAX]) {
    struct incident_step *step = NULL;
    /* The command `partition` undoes earlier cuts, so those must remain a separate step. */
    if (event->command.kind != COMMAND_PARTITION) {
        step = incident_mergeable_step(self, before, INCIDENT_CUT, event->t_us);
        if (step == NULL || !is_cut_between_sides(step, side))
            step = incident_mergeable_step(self, before, INCIDENT_PARTITION, event->t_us);
    }

    if (step != NULL)
        incident_step_merge(step, before, SET_EMPTY, event->t_us);
    else
        step = incident_add_step(self, before, INCIDENT_PARTITION, event->t_us, NODE_NONE);
    step->kind = INCIDENT_PARTITION;
    step->nodes = event->command.nodes;
    memcpy(step->side, side, sizeof step->side);

    const struct node_set leaders = state_leaders(before, event->t_us);
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        step->affects_leader |=
            !set_is_empty(set_intersect(side[i], leaders)) && !state_is_majority(before, side[i]);
    }
}

struct incident_step *incident_causes_add_command(struct incident *self, struct incident_step *step,
                                                  const struct state *before, int kind,
                                                  int64_t t_us) {
    if (step == NULL)
        return incident_add_step(self, before, kind, t_us, NODE_NONE);

    incident_step_merge(step, before, SET_EMPTY, t_us);
    return step;
}

struct directed_links {
    struct node_set to[NODES_MAX]; /* indexed by sender */
};

static struct directed_links directed_links_minus(const struct node_set more[static NODES_MAX],
                                                  const struct node_set fewer[static NODES_MAX]) {
    struct directed_links rest;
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

/* Returns the newest step of this kind that was added at `t_us`, or NULL.  The step qualifies only
 * if no message has arrived since, and only links have changed. */
static struct incident_step *find_step_at_instant(struct incident *self, int kind, int64_t t_us) {
    for (int i = self->count - 1; i >= 0 && !self->is_over; i--) {
        struct incident_step *step = &self->steps[i];
        if (step->first_us != t_us || step->first_event < self->arrival_event)
            break;
        if (step->kind == kind)
            return step;
        if (!incident_kind_is_hold(step->kind) && step->kind != INCIDENT_CUT &&
            step->kind != INCIDENT_PARTITION && step->kind != INCIDENT_HEAL &&
            step->kind != INCIDENT_HEAL_SOME)
            break;
    }

    return NULL;
}

/* Returns the step into which a link command may be merged, or NULL.  Commands that affect both
 * held and cut links alternate between the two steps. */
static struct incident_step *mergeable_link_step(struct incident *self, const struct state *before,
                                                 enum incident_step_kind kind, int64_t t_us) {
    if (incident_kind_is_hold(kind))
        return find_step_at_instant(self, kind, t_us);

    struct incident_step *step = incident_mergeable_step(self, before, kind, t_us);
    if (step == NULL && !self->is_over && incident_kind_is_hold(self->steps[self->count - 1].kind))
        return find_step_at_instant(self, kind, t_us);
    return step;
}

static void add_links_to_step(struct incident_step *step, const struct directed_links *links) {
    for (int from = 0; from < NODES_MAX; from++)
        step->link[from] = set_union(step->link[from], links->to[from]);
}

/* Adds and returns a step with these links, or returns NULL if there are none. */
static struct incident_step *add_links(struct incident *self, const struct state *before,
                                       enum incident_step_kind kind, int64_t t_us,
                                       const struct directed_links *links) {
    if (!has_any_link(links->to))
        return NULL;

    struct incident_step *step = incident_causes_add_command(
        self, mergeable_link_step(self, before, kind, t_us), before, kind, t_us);
    add_links_to_step(step, links);
    return step;
}

/* Removes `links` from this instant's `repair` step, since no message has used the repair.  If no
 * links remain, the step of `successor_kind` replaces it. */
static void revert_repair(struct incident *self, enum incident_step_kind repair,
                          enum incident_step_kind successor_kind, int64_t t_us,
                          const struct directed_links *links) {
    struct incident_step *step = find_step_at_instant(self, repair, t_us);
    struct incident_step *successor = find_step_at_instant(self, successor_kind, t_us);
    if (step == NULL || successor == NULL)
        return;

    const struct directed_links rest = directed_links_minus(step->link, links->to);
    if (memcmp(rest.to, step->link, sizeof rest.to) == 0)
        return;

    memcpy(step->link, rest.to, sizeof step->link);
    if (repair == INCIDENT_HEAL)
        step->kind = INCIDENT_HEAL_SOME;
    if (has_any_link(rest.to))
        return;

    incident_step_merge_evidence(successor, step);
    incident_remove_step(self, step);
}

/* Returns the links whose held messages a command discards.  Messages released in this instant are
 * still on their link. */
static struct directed_links discarded_links(struct incident *self, const struct cuts *before,
                                             const struct cuts *after, int64_t t_us) {
    const struct incident_step *release = find_step_at_instant(self, INCIDENT_RELEASE, t_us);
    struct directed_links lost = {};

    for (uint8_t from = 0; from < after->node_count; from++) {
        for (uint8_t to = 0; to < after->node_count; to++) {
            const bool waited = cuts_is_held(before, from, to) ||
                                (release != NULL && set_has(release->link[from], to));
            if (waited && after->generation[from][to] != before->generation[from][to])
                lost.to[from] = set_with(lost.to[from], to);
        }
    }

    return lost;
}

/* Adds steps for the links that a command holds, releases or discards. */
static void add_holds(struct incident *self, const struct state *before, int64_t t_us,
                      const struct cuts *after, const struct directed_links *lost) {
    const struct directed_links held = directed_links_minus(after->held, before->cuts.held);
    const struct directed_links released = directed_links_minus(before->cuts.held, after->blocked);

    add_links(self, before, INCIDENT_RELEASE, t_us, &released);
    add_links(self, before, INCIDENT_DISCARD, t_us, lost);
    revert_repair(self, INCIDENT_RELEASE, INCIDENT_DISCARD, t_us, lost);

    struct incident_step *step = add_links(self, before, INCIDENT_HOLD, t_us, &held);
    if (step == NULL)
        return;

    const uint8_t leader = state_leader(before, t_us);
    step->affects_leader |= leader != NODE_NONE &&
                            state_is_majority(before, cuts_two_way_peers(&before->cuts, leader)) &&
                            !state_is_majority(before, cuts_two_way_peers(after, leader));

    revert_repair(self, INCIDENT_RELEASE, INCIDENT_HOLD, t_us, &held);
    revert_repair(self, INCIDENT_HEAL, INCIDENT_HOLD, t_us, &held);
    revert_repair(self, INCIDENT_HEAL_SOME, INCIDENT_HOLD, t_us, &held);
}

/* Adds a step saying that all links are healed; `healed` are the last ones. */
static void add_heal(struct incident *self, const struct state *before, int64_t t_us,
                     const struct directed_links *healed) {
    struct incident_step *partial = mergeable_link_step(self, before, INCIDENT_HEAL_SOME, t_us);
    struct incident_step *step =
        incident_causes_add_command(self, partial, before, INCIDENT_HEAL, t_us);

    step->kind = INCIDENT_HEAL;
    if (set_is_empty(before->cuts.unplugged))
        add_links_to_step(step, healed);
}

/* Returns true if the command creates a new or different partition, and fills side[].  Cuts
 * combined with held links are not a partition, because held messages are not lost. */
static bool makes_partition(enum command_kind kind, const struct cuts *old, const struct cuts *new,
                            struct node_set side[static NODES_MAX]) {
    struct node_set old_side[NODES_MAX];
    if (!is_partition(new, side))
        return false;
    if (kind == COMMAND_PARTITION)
        return true;

    return !cuts_any_held(new) &&
           (!is_partition(old, old_side) || memcmp(old_side, side, sizeof old_side) != 0);
}

/* Adds the steps for a command that cuts, holds or heals links, resulting in `after`. */
static void add_cuts(struct incident *self, const struct state *before, const struct event *event,
                     const struct cuts *after) {
    const enum command_kind kind = event->command.kind;
    const struct directed_links lost = discarded_links(self, &before->cuts, after, event->t_us);
    struct node_set side[NODES_MAX];

    /* Unplugged nodes and held links have their own steps, so exclude them here. */
    const struct cuts old = cuts_if_plugged(&before->cuts), new = cuts_if_plugged(after);
    const struct cuts old_cut = cuts_without_held(&old), new_cut = cuts_without_held(&new);
    const struct directed_links healed = directed_links_minus(old_cut.blocked, new_cut.blocked);
    const struct directed_links cut = directed_links_minus(new_cut.blocked, old_cut.blocked);

    if (kind == COMMAND_UNPLUG) {
        add_nodes(self, before, INCIDENT_UNPLUG, event->t_us,
                  set_minus(after->unplugged, before->cuts.unplugged));
    } else if (kind == COMMAND_PLUG) {
        add_nodes(self, before, INCIDENT_PLUG, event->t_us,
                  set_minus(before->cuts.unplugged, after->unplugged));
    } else if (!cuts_any(after)) {
        if (!cuts_any_held(&old) || cuts_any(&old_cut) || !set_is_empty(before->cuts.unplugged))
            add_heal(self, before, event->t_us, &healed);
    } else if (kind == COMMAND_HEAL || !cuts_any(&new)) {
        add_links(self, before, INCIDENT_HEAL_SOME, event->t_us, &healed);
    } else if (makes_partition(kind, &old, &new, side)) {
        add_partition(self, before, event, side);
    } else {
        const struct directed_links only_cut = directed_links_minus(cut.to, lost.to);
        add_links(self, before, INCIDENT_CUT, event->t_us, &only_cut);
    }

    add_holds(self, before, event->t_us, after, &lost);
}

/* Adds `delay`, `loss` or the like, or its end. */
static void add_link_fault(struct incident *self, const struct state *before,
                           const struct event *event) {
    const struct command *command = &event->command;
    struct incident_step *step =
        incident_mergeable_step(self, before, INCIDENT_LINK_FAULT, event->t_us);
    if (step != NULL && (step->command != command->kind || step->amount != command_amount(command)))
        step = NULL;

    step = incident_causes_add_command(self, step, before, INCIDENT_LINK_FAULT, event->t_us);
    step->command = (uint8_t)command->kind;
    step->amount = command_amount(command);
    for (uint8_t from = 0; from < step->node_count; from++) {
        if (command->from == NODE_NONE)
            step->link[from] = set_without(set_all(step->node_count), from);
        else if (command->from == from)
            step->link[from] = set_with(step->link[from], command->to);
    }
}

/* ---- commands ---- */

/* Adds a step for setting the clocks or disks of `nodes` to `amount`. */
static void add_setting(struct incident *self, const struct state *before,
                        enum incident_step_kind kind, int64_t t_us, struct node_set nodes,
                        int64_t amount) {
    if (set_is_empty(nodes))
        return;

    struct incident_step *step = incident_mergeable_step(self, before, kind, t_us);
    if (step != NULL && step->amount != amount)
        step = NULL;

    /* Ending a fault does not count as affecting the leader. */
    step = incident_causes_add_nodes(self, step, before, kind, t_us, nodes);
    step->amount = amount;
    step->affects_leader &= amount != 0;
}

static void add_clocks(struct incident *self, const struct state *before,
                       const struct event *event) {
    const struct command *command = &event->command;
    struct node_set nodes = command->nodes;

    /* `clock all resync` does not change clocks that were correct. */
    for (uint8_t i = 0; i < before->cluster.node_count && command->step_us == 0; i++) {
        if (before->clock_offset_us[i] == 0)
            nodes = set_without(nodes, i);
    }

    add_setting(self, before, INCIDENT_CLOCK, event->t_us, nodes, command->step_us);
}

static void add_disks(struct incident *self, const struct state *before,
                      const struct event *event) {
    const struct command *command = &event->command;
    const int64_t disk_us = command->hangs     ? INCIDENT_DISK_HANGS
                            : command->is_full ? INCIDENT_DISK_FULL
                            : command->fails   ? INCIDENT_DISK_FAILS
                                               : command->delay_us;

    /* `disk all works` does not change healthy disks. */
    const struct node_set nodes =
        disk_us == 0 ? set_intersect(command->nodes, self->bad_disks) : command->nodes;
    self->bad_disks =
        disk_us == 0 ? set_minus(self->bad_disks, nodes) : set_union(self->bad_disks, nodes);
    add_setting(self, before, INCIDENT_DISK, event->t_us, nodes, disk_us);
}

static void on_command(struct incident *self, const struct state *before,
                       const struct event *event) {
    const struct command *command = &event->command;

    /* A program decides for itself how to handle `resign`. */
    if (command->kind == COMMAND_RESIGN && before->forwards_resign) {
        add_nodes(self, before, INCIDENT_ASKED_TO_RESIGN, event->t_us,
                  set_intersect(command->nodes, state_running(before)));
    }

    if (command->kind == COMMAND_CUSTOM || state_reflects_command(before, command))
        return;

    struct cuts after = before->cuts;
    if (cuts_apply(&after, command))
        add_cuts(self, before, event, &after);
    else if (command_affects_links(command))
        add_link_fault(self, before, event);
    else if (command->kind == COMMAND_DRIFT)
        add_setting(self, before, INCIDENT_DRIFT, event->t_us, command->nodes, command->drift_ppm);
    else if (command->kind == COMMAND_CLOCK)
        add_clocks(self, before, event);
    else if (command->kind == COMMAND_DISK)
        add_disks(self, before, event);
    else if (command->kind == COMMAND_BACKUP)
        add_nodes(self, before, INCIDENT_BACKUP, event->t_us, command->nodes);
    else if (command->kind == COMMAND_TELL)
        add_tell(self, before, event);
    else if (command->kind == COMMAND_SHUTDOWN)
        add_nodes(self, before, INCIDENT_ASKED_TO_SHUT_DOWN, event->t_us,
                  set_intersect(command->nodes, state_live(before)));
}

void incident_causes_handle_event(struct incident *self, const struct state *before,
                                  const struct event *event) {
    if (event->kind == EVENT_COMMAND)
        on_command(self, before, event);
    if (event->kind == EVENT_DELIVER || event->kind == EVENT_DROP)
        self->arrival_event = before->event_count;
    if (event->kind == EVENT_MEMBERSHIP)
        on_membership(self, before, event);
    if (event->node >= before->cluster.node_count)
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
        /* A program that has exited gets its step from the EVENT_STOP that follows. */
        if (!event->has_ended)
            add_nodes(self, before, INCIDENT_ERROR, event->t_us, node);
        break;
    case EVENT_HANG:
        add_nodes(self, before, INCIDENT_HANG, event->t_us, node);
        break;
    case EVENT_PAUSE:
        add_nodes(self, before, INCIDENT_PAUSE, event->t_us, node);
        break;
    case EVENT_RESUME:
        add_nodes(self, before, INCIDENT_RESUME, event->t_us, node);
        break;
    case EVENT_ROLE:
        if (!before->subject->reports_roles && event->role == ROLE_FOLLOWER &&
            event->reason == REASON_RESIGNED)
            add_nodes(self, before, INCIDENT_RESIGN, event->t_us, node);
        break;
    default:
        break;
    }
}
