/* Finds selectors, such as `leader` and `follower`, that match the nodes of a command.  Candidates
 * are tested with selectors_resolve(), which also resolves them when the scenario runs. */
#include "core/scenario/roles.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/anchor.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

#define SELECTOR(who) (1u << SELECTOR_##who)

/* Returns the nodes that a repair could act on, e.g. those that are down for `revive`.  Returns the
 * empty set for other commands. */
static struct node_set nodes_to_repair(const struct command *command, const struct state *state) {
    const struct node_set live = state_live(state);
    if (command->kind == COMMAND_REVIVE)
        return state_revivable(state);
    if (command->kind == COMMAND_RESUME)
        return set_union(set_minus(live, state_running(state)), state_resumable(state));
    if (command->kind == COMMAND_PLUG)
        return state->cuts.unplugged;
    return SET_EMPTY;
}

/* Returns true if the command repairs every node that needs it, so that `all` is equivalent. */
static bool repairs_all(const struct command *command, const struct state *state) {
    if (command->kind == COMMAND_DISK)
        return command_is_repair(command) && set_is_empty(state_stuck_disks(state));

    const struct node_set broken = nodes_to_repair(command, state);
    return !set_is_empty(broken) && set_is_empty(set_minus(broken, command->nodes));
}

/* Returns a copy of the command with its node names removed. */
static struct command without_names(const struct command *command) {
    struct command nameless = *command;
    nameless.nodes = SET_EMPTY;
    nameless.from = nameless.to = NODE_NONE;
    for (int i = 0; i < NODES_MAX; i++)
        nameless.group[i] = SET_EMPTY;
    return nameless;
}

/* Returns the roles before the command, for resolving a list that contains `nodes`. */
static struct selector_context roles_before(const struct role_tracker *self,
                                            const struct state *state, struct node_set nodes) {
    struct selector_context context = selector_context_current(state, set_first(self->leader));
    context.followers = self->followers;

    /* In the built-in election a node's position in the ring matters.  Elsewhere followers are
     * interchangeable, so `follower` may match any of them. */
    if (!state->subject->has_known_rules)
        context.followers = set_intersect(self->followers, nodes);
    return context;
}

/* Returns true if list number `list` of `selectors` will resolve to `nodes` when the scenario
 * runs. */
static bool resolves_to(const struct role_tracker *self, const struct command *command,
                        const struct unresolved_args *selectors, int list, struct node_set nodes,
                        const struct state *state) {
    const struct command nameless = without_names(command);
    struct selector_context context = roles_before(self, state, nodes);

    /* Many systems break ties by the order of their nodes, so it matters which link is cut. */
    if (command_affects_links(command))
        context.followers = self->followers;

    struct anchor anchor = self->anchor;
    anchor_handle_command(&anchor, &nameless, selectors, state, &context);
    anchor_adjust_context(&anchor, &nameless, selectors, &context);
    return set_equal(selectors_resolve(&context, selectors->selectors[list]), nodes);
}

/* Returns the selectors that match `nodes` in this command, or 0 if there are none. */
static uint16_t selectors_for(const struct role_tracker *self, const struct command *command,
                              const struct state *state, struct node_set nodes) {
    static const uint16_t choices[] = {
        SELECTOR(ALL),
        SELECTOR(LEADER),
        SELECTOR(FOLLOWER),
        SELECTOR(LEADER) | SELECTOR(FOLLOWER),
        SELECTOR(OTHERS),
        SELECTOR(MINORITY),
        SELECTOR(MAJORITY),
        SELECTOR(STORE),
        SELECTOR(STORE_LEADER),
        SELECTOR(LEADER) | SELECTOR(STORE),
        SELECTOR(LEADER) | SELECTOR(STORE_LEADER),
        SELECTOR(WITNESS),
        SELECTOR(MONITOR),
        SELECTOR(ARBITER),
        SELECTOR(PROXY),
        SELECTOR(LEADER) | SELECTOR(WITNESS),
        SELECTOR(LEADER) | SELECTOR(MONITOR),
        SELECTOR(LEADER) | SELECTOR(ARBITER),
        SELECTOR(LEADER) | SELECTOR(PROXY),
    };

    /* A `wipe` may refer to the leader that has been killed. */
    const bool has_no_leader =
        set_is_empty(self->leader) && !command_has_trait(command, FOLLOWS_STOP);

    for (size_t i = 0; i < COUNT_OF(choices); i++) {
        const struct unresolved_args selectors = { .selectors = { choices[i] } };
        if (has_no_leader && selectors_in_use(&selectors, SELECTORS_NEED_LEADER))
            continue;
        if (resolves_to(self, command, &selectors, 0, nodes, state))
            return choices[i];
    }

    return 0;
}

/* Stores the lists of nodes that a command names, and returns their number. */
static int get_node_lists(const struct command *command, struct node_set out[NODES_MAX]) {
    if (command_affects_links(command)) {
        if (command->from == NODE_NONE || command->to == NODE_NONE)
            return 0;

        out[0] = set_of(command->from);
        out[1] = set_of(command->to);
        return 2;
    }

    out[0] = command->nodes;
    for (int i = 0; i < command->group_count; i++)
        out[i] = command->group[i];
    return command->group_count > 0 ? command->group_count : !set_is_empty(command->nodes);
}

/* Returns the 1-based index of the partition group to omit, or 0.  Unnamed nodes form an implicit
 * group; the largest group is chosen, preferring one without the leader. */
static uint8_t find_implicit_group(const struct command *command, struct node_set leader,
                                   uint8_t nodes) {
    struct node_set named = SET_EMPTY;
    uint8_t implicit_group = 0;
    for (uint8_t i = 0; i < command->group_count; i++) {
        const struct node_set group = command->group[i];
        named = set_union(named, group);
        if (implicit_group == 0 ||
            set_count(group) > set_count(command->group[implicit_group - 1]) ||
            (set_count(group) == set_count(command->group[implicit_group - 1]) &&
             set_is_empty(set_intersect(group, leader))))
            implicit_group = i + 1;
    }

    return command->group_count > 1 && set_equal(named, set_all(nodes)) ? implicit_group : 0;
}

static struct unresolved_args selectors_of(const struct roles *roles) {
    struct unresolved_args selectors = { .selectors = {} };
    for (int i = 0; i < NODES_MAX; i++)
        selectors.selectors[i] = roles->selectors[i];
    return selectors;
}

static struct roles find_roles(const struct role_tracker *self, const struct command *command,
                               const struct state *state) {
    const struct roles by_name = { .leader = self->leader, .is_approximate = true };
    struct roles roles = { .leader = self->leader };
    struct node_set list[NODES_MAX];
    const int count = get_node_lists(command, list);
    if (repairs_all(command, state)) {
        roles.selectors[0] = SELECTOR(ALL);
        return roles;
    }

    /* A target argument is chosen deliberately, so the command keeps its names. */
    if (!set_is_empty(command->target))
        return by_name;

    uint16_t used = 0;
    roles.implicit_group = find_implicit_group(command, self->leader, state->cluster.node_count);
    for (int i = 0; i < count; i++) {
        if (i + 1 == roles.implicit_group)
            continue;

        /* `follower` is a single node, so it cannot appear in two lists. */
        roles.selectors[i] = selectors_for(self, command, state, list[i]);
        if (roles.selectors[i] == 0 || (roles.selectors[i] & used & SELECTOR(FOLLOWER)) != 0)
            return by_name;
        used |= roles.selectors[i];
    }

    /* A `leader` in one list moves the anchor for the other lists, too. */
    const struct unresolved_args selectors = selectors_of(&roles);
    for (int i = 0; i < count; i++) {
        if (roles.selectors[i] != 0 && roles.selectors[i] != SELECTOR(ALL) &&
            !resolves_to(self, command, &selectors, i, list[i], state))
            return by_name;
    }

    return roles;
}

/* Moves the anchor as the rewritten command will. */
static void update_anchor(struct role_tracker *self, const struct roles *roles,
                          const struct command *command, const struct state *state) {
    struct node_set list[NODES_MAX], followers = SET_EMPTY;
    const struct unresolved_args selectors = selectors_of(roles);
    const int count = get_node_lists(command, list);
    bool has_selectors = false;
    for (int i = 0; i < count; i++) {
        has_selectors |= roles->selectors[i] != 0;
        if ((roles->selectors[i] & SELECTOR(FOLLOWER)) != 0)
            followers = list[i];
    }

    const struct command rewritten = has_selectors ? without_names(command) : *command;
    const struct selector_context before = roles_before(self, state, followers);
    anchor_handle_command(&self->anchor, &rewritten, &selectors, state, &before);
}

struct roles role_tracker_handle_event(struct role_tracker *self, const struct event *event,
                                       const struct state *after) {
    struct roles roles = { .implicit_group = 0 };
    if (event->kind == EVENT_COMMAND) {
        roles = find_roles(self, &event->command, after);
        update_anchor(self, &roles, &event->command, after);
    }

    anchor_handle_event(&self->anchor, after);
    const uint8_t leader = anchor_leader(&self->anchor, after, event->t_us);
    self->leader = leader != NODE_NONE ? set_of(leader) : SET_EMPTY;
    self->followers = selector_follower_candidates(after, leader);
    return roles;
}

void roles_print(const struct roles *self, const struct command *command,
                 const struct trace_header *header, struct text *out) {
    struct command nameless = without_names(command);
    struct unresolved_args selectors = { .selectors = {} };
    int count = 0;
    for (int i = 0; i < NODES_MAX; i++) {
        if (self->selectors[i] != 0)
            selectors.selectors[count++] = self->selectors[i];
    }

    /* A command is rewritten completely or not at all, so names and selectors never mix. */
    if (count > 0 && header->engine != ENGINE_SIM) {
        nameless.group_count = command->group_count > 0 ? (uint8_t)count : 0;
        command_print_unresolved(&nameless, &selectors, out);
    } else {
        command_print_unresolved(command, &(struct unresolved_args){}, out);
    }
}

struct roles_warning roles_format_warning(const struct roles *self,
                                          const struct trace_header *header) {
    /* The built-in election prefers its nodes in a fixed order, so its names mostly stay right. */
    if (!self->is_approximate || header->engine == ENGINE_SIM || header->subject->has_known_rules)
        return (struct roles_warning){ "" };

    struct roles_warning warning;
    text_format(warning.line, sizeof warning.line,
                "# %s led here. In another run, these names may have other roles.\n",
                set_is_empty(self->leader) ? "No node" : node_name(set_first(self->leader)));
    return warning;
}
