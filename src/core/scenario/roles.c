/* Finds the words, such as `leader` and `follower`, that stand for the nodes of a command.  It
 * tries them with who_nodes(), which also resolves them when the script is played. */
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

#define WORD(who) (1u << WHO_##who)

/* Returns the nodes that a repair has something to do for: those that are down for `revive`, and
 * so on.  For any other command it returns none. */
static struct node_set in_need_of(const struct command *command, const struct state *state) {
    const struct node_set live = state_live(state);
    if (command->kind == COMMAND_REVIVE)
        return state_revivable(state);
    if (command->kind == COMMAND_RESUME)
        return set_or(set_minus(live, state_awake(state)), state_resumable(state));
    if (command->kind == COMMAND_PLUG)
        return state->cuts.unplugged;
    return SET_EMPTY;
}

/* Does the command repair all the nodes that need it?  Then `all` says the same, whichever nodes
 * the faults before it have struck. */
static bool repairs_all(const struct command *command, const struct state *state) {
    if (command->kind == COMMAND_DISK)
        return command_is_repair(command) && set_is_empty(state_stuck_disks(state));

    const struct node_set in_need = in_need_of(command, state);
    return !set_is_empty(in_need) && set_is_empty(set_minus(in_need, command->who));
}

/* Returns the command without its names, as it stands in a script that has words for them. */
static struct command without_names(const struct command *command) {
    struct command nameless = *command;
    nameless.who = SET_EMPTY;
    nameless.from = nameless.to = NODE_NONE;
    for (int i = 0; i < NODES_MAX; i++)
        nameless.group[i] = SET_EMPTY;
    return nameless;
}

/* Returns who led and followed before the command, for a list with these nodes. */
static struct who_context roles_before(const struct role_tracker *self, const struct state *state,
                                       struct node_set nodes) {
    struct who_context context = who_context_now(state, set_first(self->leader));
    context.followers = self->followers;

    /* In the built-in election a node's place in the ring matters.  Elsewhere one follower is as
     * good as another, so `follower` may stand for any. */
    if (!state->subject->has_known_rules)
        context.followers = set_and(self->followers, nodes);
    return context;
}

/* Will list number `list` of `words` stand for these nodes when the script is played? */
static bool will_mean(const struct role_tracker *self, const struct command *command,
                      const struct unresolved *words, int list, struct node_set nodes,
                      const struct state *state) {
    const struct command nameless = without_names(command);
    struct who_context context = roles_before(self, state, nodes);

    /* Many systems break ties by the order of their nodes, so it matters which link is cut. */
    if (command_affects_links(command))
        context.followers = self->followers;

    struct anchor anchor = self->anchor;
    anchor_aim(&anchor, &nameless, words, state, &context);
    anchor_apply(&anchor, &nameless, words, &context);
    return set_equal(who_nodes(&context, words->who[list]), nodes);
}

/* Returns the words that stand for these nodes of the command, or 0 if there are none. */
static uint16_t words_for(const struct role_tracker *self, const struct command *command,
                          const struct state *state, struct node_set nodes) {
    static const uint16_t choices[] = {
        WORD(ALL),
        WORD(LEADER),
        WORD(FOLLOWER),
        WORD(LEADER) | WORD(FOLLOWER),
        WORD(OTHERS),
        WORD(MINORITY),
        WORD(MAJORITY),
        WORD(STORE),
        WORD(STORE_LEADER),
        WORD(LEADER) | WORD(STORE),
        WORD(LEADER) | WORD(STORE_LEADER),
        WORD(WITNESS),
        WORD(MONITOR),
        WORD(ARBITER),
        WORD(PROXY),
        WORD(LEADER) | WORD(WITNESS),
        WORD(LEADER) | WORD(MONITOR),
        WORD(LEADER) | WORD(ARBITER),
        WORD(LEADER) | WORD(PROXY),
    };

    /* A `wipe` may mean the leader that has been killed. */
    const bool lacks_leader = set_is_empty(self->leader) && command->kind != COMMAND_WIPE;

    for (size_t i = 0; i < COUNT_OF(choices); i++) {
        const struct unresolved words = { .who = { choices[i] } };
        if (lacks_leader && who_uses(&words, WHO_LEADER_WORDS))
            continue;
        if (will_mean(self, command, &words, 0, nodes, state))
            return choices[i];
    }

    return 0;
}

/* Stores the lists of nodes that a command names, and returns their number. */
static int lists_of(const struct command *command, struct node_set out[NODES_MAX]) {
    if (command_affects_links(command)) {
        if (command->from == NODE_NONE || command->to == NODE_NONE)
            return 0;

        out[0] = set_of(command->from);
        out[1] = set_of(command->to);
        return 2;
    }

    out[0] = command->who;
    for (int i = 0; i < command->group_count; i++)
        out[i] = command->group[i];
    return command->group_count > 0 ? command->group_count : !set_is_empty(command->who);
}

/* Returns the group of a partition that is best left unnamed, counted from 1, or 0.  The nodes
 * that a partition does not name form one more group.  That is the largest without the leader. */
static uint8_t find_rest(const struct command *command, struct node_set leader, uint8_t nodes) {
    struct node_set named = SET_EMPTY;
    uint8_t rest = 0;
    for (uint8_t i = 0; i < command->group_count; i++) {
        const struct node_set group = command->group[i];
        named = set_or(named, group);
        if (rest == 0 || set_count(group) > set_count(command->group[rest - 1]) ||
            (set_count(group) == set_count(command->group[rest - 1]) &&
             set_is_empty(set_and(group, leader))))
            rest = i + 1;
    }

    return command->group_count > 1 && set_equal(named, set_all(nodes)) ? rest : 0;
}

static struct unresolved words_of(const struct roles *roles) {
    struct unresolved words = { .who = { 0 } };
    for (int i = 0; i < NODES_MAX; i++)
        words.who[i] = roles->who[i];
    return words;
}

static struct roles find_roles(const struct role_tracker *self, const struct command *command,
                               const struct state *state) {
    const struct roles by_name = { .leader = self->leader, .is_approximate = true };
    struct roles roles = { .leader = self->leader };
    struct node_set list[NODES_MAX];
    const int count = lists_of(command, list);
    if (repairs_all(command, state)) {
        roles.who[0] = WORD(ALL);
        return roles;
    }

    /* A target is chosen for its own sake, so the command keeps its names. */
    if (!set_is_empty(command->target))
        return by_name;

    uint16_t used = 0;
    roles.rest = find_rest(command, self->leader, state->elect.nodes);
    for (int i = 0; i < count; i++) {
        if (i + 1 == roles.rest)
            continue;

        /* `follower` is one node, so it cannot stand for two different ones. */
        roles.who[i] = words_for(self, command, state, list[i]);
        if (roles.who[i] == 0 || (roles.who[i] & used & WORD(FOLLOWER)) != 0)
            return by_name;
        used |= roles.who[i];
    }

    /* A `leader` in one list moves the anchor for the other lists, too. */
    const struct unresolved words = words_of(&roles);
    for (int i = 0; i < count; i++) {
        if (roles.who[i] != 0 && roles.who[i] != WORD(ALL) &&
            !will_mean(self, command, &words, i, list[i], state))
            return by_name;
    }

    return roles;
}

/* Moves the anchor as the retold command will. */
static void follow_anchor(struct role_tracker *self, const struct roles *roles,
                          const struct command *command, const struct state *state) {
    struct node_set list[NODES_MAX], followers = SET_EMPTY;
    const struct unresolved words = words_of(roles);
    const int count = lists_of(command, list);
    bool has_words = false;
    for (int i = 0; i < count; i++) {
        has_words |= roles->who[i] != 0;
        if ((roles->who[i] & WORD(FOLLOWER)) != 0)
            followers = list[i];
    }

    const struct command told = has_words ? without_names(command) : *command;
    const struct who_context before = roles_before(self, state, followers);
    anchor_aim(&self->anchor, &told, &words, state, &before);
}

struct roles role_tracker_event(struct role_tracker *self, const struct event *event,
                                const struct state *after) {
    struct roles roles = { .rest = 0 };
    if (event->kind == EVENT_COMMAND) {
        roles = find_roles(self, &event->command, after);
        follow_anchor(self, &roles, &event->command, after);
    }

    anchor_event(&self->anchor, after);
    const uint8_t leader = anchor_leader(&self->anchor, after, event->t_us);
    self->leader = leader != NODE_NONE ? set_of(leader) : SET_EMPTY;
    self->followers = who_followers(after, leader);
    return roles;
}

void roles_print(const struct roles *self, const struct command *command,
                 const struct trace_header *header, struct text *out) {
    struct command nameless = without_names(command);
    struct unresolved words = { .who = { 0 } };
    int count = 0;
    for (int i = 0; i < NODES_MAX; i++) {
        if (self->who[i] != 0)
            words.who[count++] = self->who[i];
    }

    /* A command is retold as a whole or not at all, so no name is left beside the words. */
    if (count > 0 && header->engine != ENGINE_SIM) {
        nameless.group_count = command->group_count > 0 ? (uint8_t)count : 0;
        command_print_unresolved(&nameless, &words, out);
    } else {
        command_print(command, out);
    }
}

struct roles_warning roles_warning(const struct roles *self, const struct trace_header *header) {
    /* The built-in election prefers its nodes in a fixed order, so its names mostly stay right. */
    if (!self->is_approximate || header->engine == ENGINE_SIM || header->subject->has_known_rules)
        return (struct roles_warning){ "" };

    struct roles_warning warning;
    text_format(warning.line, sizeof warning.line,
                "# %s led here. In another run, these names may have other roles.\n",
                set_is_empty(self->leader) ? "No node" : node_name(set_first(self->leader)));
    return warning;
}
