/* One statement of a scenario or of the dashboard's prompt: reading, checking, printing and
 * resolving it. */
#include "core/scenario/statement.h"

#include <stdarg.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/timers.h"
#include "core/scenario/anchor.h"
#include "core/scenario/condition.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

static const char *const keywords[STATEMENT_KIND_COUNT] = {
    [STATEMENT_EXPECT] = "expect",
    [STATEMENT_SAY] = "say",
    [STATEMENT_ASK] = "ask",
    [STATEMENT_WAIT] = "wait",
    [STATEMENT_KEY] = "wait key",
    [STATEMENT_CHOICE] = "choice",
    [STATEMENT_ANSWER] = "answer",
    [STATEMENT_RIDDLE] = "riddle",
    [STATEMENT_STOP_CLOCK] = "stop-clock",
    [STATEMENT_SLOW] = "slow",
    [STATEMENT_END] = "end",
};

/* clang-format off */
const char *const statement_help[][2] = {
    { "expect CONDITION [within D]",
      "fails unless the condition becomes true within D "
      "(default: 20P, or a real system's patience)" },
    { "expect CONDITION for D", "fails unless the condition is true from now on, for D" },
    { "expect outage below D",
      "fails if an outage lasted D or longer; during an outage, it waits for the result" },
    { "say [TEXT]", "text for the reader; consecutive lines are one page, turned with Enter" },
    { "ask COMMAND", "the reader does this; `run` does it by itself" },
    { "wait CONDITION [for D]",
      "waits until the condition is true, or has been for D; never fails, but notes a miss" },
    { "wait key [KEY]", "waits for this key (default: Enter); `run` skips it" },
    { "choice TEXT",
      "an answer to the page's question, 2 to 4 in a row; the reader guesses by its number" },
    { "answer N", "the N-th choice of the last question was right" },
    { "riddle CONDITION",
      "the reader tries to make this true; the solution follows, up to an `expect` of the same" },
    { "stop-clock", "on this page the clock stops while it waits for the reader" },
    { "slow N", "on this page the clock runs at least N times slower" },
    { "end", "stop here, without waiting for the effect of the last fault" },
    { NULL },
};

const char *const statement_context_help[][2] = {
#define X(symbol, word, help) { word, "WHO: " help },
    WHO_WORDS(X)
#undef X
    { "for each X", "the lines up to `done` are played for each node in turn, which X stands for" },
    { "repeat N", "the lines up to `done` are played N times" },
    { "built-in STATEMENT", "this line applies only to the built-in election" },
    { "needs WHAT", "the scenario needs this feature of the built-in election" },
    { "requires WORD...",
      "a real system or service that lacks one of these is rejected (help scenarios)" },
    { "suits WHOM", "the programs that it is meant for; shown when one fails" },
    { "demands TEXT", "what the `expect` lines below it ask beyond a correct election" },
    { "program NAME", "header: the nodes run this program of the gallery (list nodes)" },
    { "beside SETTINGS", "header: the dashboard shows a second cluster, as with --beside" },
    { "2P, 0.5H, 1TH ...",
      "DUR, D: multiples of a timer. P is the vote timeout, H the heartbeat interval, L the lease, "
      "E the pre-vote interval, TH the hop timeout, d a hop, and R a round of the ring" },
    { NULL },
};
/* clang-format on */

bool statement_fail(struct statement_error *error, uint32_t column, const char *format, ...) {
    struct text message = text_in(error->message, sizeof error->message);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&message, format, arguments);
    va_end(arguments);
    error->column = column;
    return false;
}

bool statement_passes(struct statement_error *error, const char *refusal) {
    return refusal == NULL || statement_fail(error, 1, "%s", refusal);
}

/* Is the word after the current one a node's name, or a word such as `leader`? */
static bool nodes_follow(const struct reader *in) {
    struct reader ahead = *in;
    struct unresolved words = { 0 };
    struct node_set names;
    const char *skipped;

    ahead.nodes = NODES_MAX; /* even a node that this run lacks shows what was meant */

    /* Skip the current word, and try to read a list of nodes, as the statement's first (0).
     * Only whether there is one matters. */
    (void)reader_any(&ahead, &skipped);
    return who_read(&ahead, 0, &words, &names);
}

/* ---- reading and printing -------------------------------------------------------------------- */

/* Reads what follows the keyword of a statement, whose kind is in out->kind already.  A `wait` that
 * is followed by `key` becomes STATEMENT_KEY.  Returns false on a syntax error. */
static bool read_arguments(struct reader *in, struct statement *out) {
    char *text = out->text;
    int64_t number = 0;
    bool read = true;

    switch (out->kind) {
    case STATEMENT_EXPECT:
        return condition_read(in, CONDITION_IN_EXPECT, &out->condition);
    case STATEMENT_SAY:
        return !reader_more(in) || reader_text(in, text, NOTE_BYTES);
    case STATEMENT_ASK:
        return command_read(in, &out->command, &out->words);
    case STATEMENT_WAIT:
        if (!reader_word(in, "key"))
            return condition_read(in, CONDITION_IN_WAIT, &out->condition);
        out->kind = STATEMENT_KEY;
        if (reader_more(in))
            return reader_text(in, text, NOTE_BYTES);
        text_copy(text, NOTE_BYTES, "Enter");
        return true;
    case STATEMENT_CHOICE:
        return reader_text(in, text, NOTE_BYTES);
    case STATEMENT_RIDDLE:
        return condition_read(in, CONDITION_IN_WAIT, &out->condition);
    case STATEMENT_ANSWER:
        read = reader_int(in, "the number of a choice, from 1 to 4", 1, CHOICES_MAX, &number);
        out->right_choice = (int)number;
        break;
    case STATEMENT_SLOW:
        read = reader_int(in, "a factor from 1 to 100", 1, 100, &number);
        out->slow_factor = (int)number;
        break;
    default:
        break;
    }

    return read;
}

bool statement_read(struct reader *in, struct statement *out) {
    memset(out, 0, sizeof *out);

    /* The kind is now STATEMENT_COMMAND, which is 0; all kinds from STATEMENT_EXPECT on have a
     * keyword. */
    bool read = command_read(in, &out->command, &out->words);
    for (unsigned kind = STATEMENT_EXPECT; kind < STATEMENT_KIND_COUNT && !read; kind++) {
        /* `wait key` is read as a `wait`, and told apart by its arguments. */
        if (kind == STATEMENT_KEY || !reader_word(in, keywords[kind]))
            continue;
        out->kind = (enum statement_kind)kind;
        read = read_arguments(in, out) || reader_fail(in);
    }

    if (!read && reader_is(in, "until"))
        return reader_fail_with(in, "`until` stops the dashboard's clock; a scenario has `wait`");

    memcpy(out->name_column, in->column, sizeof out->name_column);
    return read ? reader_end(in) : reader_fail(in);
}

bool statement_begins(const struct reader *in, bool follows_statement) {
    struct text word = text_local(40);
    text_add_n(&word, in->text + in->at, in->end - in->at);
    const bool is_command = command_by_word(word.data) != NULL;

    /* `drift A 5000` is a command, but `drift 5000` is a setting. */
    for (enum setting setting = 0; setting < settings_count(); setting++) {
        if (reader_is(in, setting_word(setting)))
            return is_command && nodes_follow(in);
    }

    for (unsigned kind = STATEMENT_EXPECT; kind < STATEMENT_KIND_COUNT; kind++) {
        if (reader_is(in, keywords[kind]))
            return true;
    }

    return is_command || follows_statement || nodes_follow(in);
}

bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error) {
    struct reader in;
    reader_init(&in, text, length, nodes);
    if (statement_read(&in, out))
        return statement_check(out, nodes, error);

    *error = in.error;
    return false;
}

void statement_print(const struct statement *self, struct text *out) {
    const struct condition *condition = &self->condition;
    if (self->kind == STATEMENT_COMMAND || self->kind == STATEMENT_ASK) {
        if (self->kind == STATEMENT_ASK)
            text_add(out, "ask ");
        command_print_unresolved(&self->command, &self->words, out);
        return;
    }

    text_add(out, keywords[self->kind]);
    if (self->kind == STATEMENT_ANSWER)
        text_addf(out, " %d", self->right_choice);
    if (self->kind == STATEMENT_SLOW)
        text_addf(out, " %d", self->slow_factor);
    if (self->text[0] != '\0' || condition->kind != CONDITION_NONE)
        text_add_char(out, ' ');

    text_add(out, self->text);
    if (condition->kind != CONDITION_NONE)
        condition_print(condition, out);

    /* condition_print() has written any `for D`, and `outage below D` has no deadline. */
    if (self->kind == STATEMENT_EXPECT && !condition->lasting && !condition->has_default_span &&
        condition->kind != CONDITION_OUTAGE)
        text_addf(out, " within %s", short_counted(condition->span).data);
}

/* ---- from words to nodes --------------------------------------------------------------------- */

/* Is this word in the bit mask `words`? */
static bool has(uint16_t words, enum who who) {
    return (words >> who & 1u) != 0;
}

/* Returns the word for the nodes of a kind, which must not be KIND_MEMBER. */
static enum who word_of_kind(enum kind kind) {
    _Static_assert(WHO_PROXY - WHO_WITNESS == KIND_PROXY - KIND_WITNESS, "each kind has a word");
    return (enum who)(WHO_WITNESS + (kind - KIND_WITNESS));
}

struct node_set who_followers(const struct state *state, uint8_t leader) {
    if (leader == NODE_NONE)
        return SET_EMPTY;

    const struct node_set aside =
        set_or(state->voters.with[STANDING_STORE], kinds_non_members(&state->voters.kinds));
    const struct node_set awake = set_minus(state_awake(state), aside);
    const struct node_set near =
        set_without(set_and(awake, cuts_mutual(&state->cuts, leader)), leader);
    const struct node_set electable = set_and(near, state_electable(state));
    return set_is_empty(electable) ? near : electable;
}

/* Of two nodes that claim to lead the store, is `one` rather its leader than `other`?  The other
 * may be paused or partitioned, and not know of its successor yet. */
static bool outranks(const struct state *state, uint8_t one, uint8_t other) {
    const struct node_set awake = set_and(state_awake(state), state->voters.with[STANDING_STORE]);
    if (set_has(awake, one) != set_has(awake, other))
        return set_has(awake, one);
    if (state->node[one].term != state->node[other].term)
        return term_is_newer(state->node[one].term, state->node[other].term);

    return set_count(set_and(awake, cuts_mutual(&state->cuts, one))) >
           set_count(set_and(awake, cuts_mutual(&state->cuts, other)));
}

/* Returns the node that leads the store, or its only node, as a set that may be empty. */
static struct node_set who_store_leader(const struct state *state) {
    const struct node_set stores = state->voters.with[STANDING_STORE];
    uint8_t found = NODE_NONE;
    if (set_count(stores) <= 1)
        return stores;

    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const bool claims = state->node[node].live &&
                            text_equal(state->node[node].role_name, ROLE_NAME_STORE_LEADER);
        if (claims && (found == NODE_NONE || outranks(state, node, found)))
            found = node;
    }

    return found != NODE_NONE ? set_of(found) : SET_EMPTY;
}

const char *who_lacks_store(const struct unresolved *words, const struct state *state) {
    if (who_uses(words, WHO_STORE_WORDS) && set_is_empty(state->voters.with[STANDING_STORE]))
        return "there is no store: no node has the role `store`";
    if (who_uses(words, 1u << WHO_STORE_LEADER) && set_is_empty(who_store_leader(state)))
        return "no node leads the store";
    return NULL;
}

struct who_context who_context_now(const struct state *state, uint8_t leader) {
    return (struct who_context){ .elect = &state->elect,
                                 .leader = leader,
                                 .first = leader,
                                 .followers = who_followers(state, leader),
                                 .parts = parts_now(state),
                                 .stores = state->voters.with[STANDING_STORE],
                                 .store_leader = who_store_leader(state),
                                 .kinds = state->voters.kinds };
}

/* Returns the first of the followers after the leader in the ring, as a set that may be empty. */
static struct node_set first_follower(const struct who_context *self) {
    /* A follower that was chosen earlier stays the same while nobody leads. */
    uint8_t node = self->leader != NODE_NONE ? self->leader : set_first(self->followers);
    for (int place = 0; place < self->elect->nodes && node != NODE_NONE; place++) {
        if (set_has(self->followers, node))
            return set_of(node);
        node = self->elect->next[node];
    }

    return SET_EMPTY;
}

/* Returns the nodes of a store, those of other kinds, and those that neither vote nor can lead. */
static struct node_set bystanders(const struct who_context *self) {
    const struct parts *parts = &self->parts;
    const struct node_set idle = set_and(parts->non_voters, parts->non_leaders);
    return set_or(set_minus(idle, parts->admitted),
                  set_or(self->stores, kinds_non_members(&self->kinds)));
}

/* Returns the first node after self->first in the ring that can lead, or else that has a vote, as a
 * set that may be empty. */
static struct node_set next_of(const struct who_context *self) {
    const uint8_t *next = self->elect->next;
    struct node_set voter = SET_EMPTY;
    for (uint8_t node = next[self->first]; node != self->first; node = next[node]) {
        if (kinds_of_node(&self->kinds, node) != KIND_MEMBER)
            continue;
        if (!set_has(self->parts.non_leaders, node))
            return set_of(node);
        if (set_is_empty(voter) && !set_has(self->parts.non_voters, node))
            voter = set_of(node);
    }

    return voter;
}

/* Returns self->first and the voters after it in the ring, as many as are less than half of all
 * voters.  The last other node that can lead is left to the majority, and so are the voters of
 * other kinds.  The set is empty if
 * self->first is half of the voters by itself. */
static struct node_set minority_of(const struct who_context *self) {
    const struct node_set all = set_all(self->elect->nodes);
    const struct node_set voters = set_minus(all, self->parts.non_voters);
    const struct node_set electable = set_minus(all, self->parts.non_leaders);
    const uint8_t *next = self->elect->next;
    struct node_set found = set_of(self->first);
    int places = (set_count(voters) - 1) / 2 - set_has(voters, self->first);
    if (places < 0)
        return SET_EMPTY;

    for (uint8_t node = next[self->first]; node != self->first && places > 0; node = next[node]) {
        if (!set_has(voters, node) || set_equal(set_minus(electable, found), set_of(node)) ||
            kinds_of_node(&self->kinds, node) != KIND_MEMBER)
            continue;
        found = set_with(found, node);
        places--;
    }

    return found;
}

struct node_set who_nodes(const struct who_context *self, uint16_t words) {
    const struct node_set all = set_all(self->elect->nodes);
    struct node_set found = has(words, WHO_ALL) ? all : SET_EMPTY;
    if (has(words, WHO_LEADER) && self->leader != NODE_NONE)
        found = set_with(found, self->leader);
    if (has(words, WHO_FOLLOWER))
        found = set_or(found, first_follower(self));
    if (has(words, WHO_STORE))
        found = set_or(found, self->stores);
    if (has(words, WHO_STORE_LEADER))
        found = set_or(found, self->store_leader);
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        if (has(words, word_of_kind(kind)))
            found = set_or(found, self->kinds.declared[kind]);
    }

    if (self->first == NODE_NONE)
        return found;

    const struct node_set participants = set_minus(all, bystanders(self));
    if (has(words, WHO_NEXT))
        found = set_or(found, next_of(self));
    if (has(words, WHO_OTHERS))
        found = set_or(found, set_without(participants, self->first));
    if (has(words, WHO_OLD_LEADER))
        found = set_with(found, self->first);
    if (has(words, WHO_MINORITY))
        found = set_or(found, minority_of(self));
    if (has(words, WHO_MAJORITY))
        found = set_or(found, set_minus(participants, minority_of(self)));

    return found;
}

bool who_lacks_minority(const struct who_context *self, const struct unresolved *words) {
    return who_uses(words, 1u << WHO_MINORITY) && self->first != NODE_NONE &&
           set_is_empty(minority_of(self));
}

/* Expands a command on links, such as `cut leader others`, into `out`: one command for each
 * link, or for each pair of nodes if it acts in both directions. words[0] stands for the senders
 * and words[1] for the receivers, where the command names no node.  Returns the number of
 * commands. */
static int resolve_links(const struct command *command, const uint16_t words[2],
                         const struct who_context *context, struct command *out) {
    const struct node_set from =
        command->from != NODE_NONE ? set_of(command->from) : who_nodes(context, words[0]);
    const struct node_set to =
        command->to != NODE_NONE ? set_of(command->to) : who_nodes(context, words[1]);

    /* `heal A B` and `cut A B` act both ways; `cut A > B` and faults such as `delay` do not. */
    const bool both_directions = command_is_two_way(command);
    int count = 0;

    for (uint8_t sender = 0; sender < NODES_MAX; sender++) {
        for (uint8_t receiver = 0; receiver < NODES_MAX; receiver++) {
            if (sender == receiver || !set_has(from, sender) || !set_has(to, receiver))
                continue;

            /* The same pair has been added already, the other way round. */
            if (both_directions && receiver < sender && set_has(from, receiver) &&
                set_has(to, sender))
                continue;

            out[count] = *command;
            out[count].from = sender;
            out[count++].to = receiver;
        }
    }

    return count;
}

int statement_commands(const struct statement *self, const struct who_context *context,
                       struct command out[STATEMENT_COMMANDS_MAX]) {
    const uint16_t *words = self->words.who;
    REQUIRE(self->kind == STATEMENT_COMMAND || self->kind == STATEMENT_ASK);

    for (int i = 0; i < NODES_MAX; i++) {
        /* `next`, `others`, `minority` and `majority` are relative to context->first. */
        const bool pinned = (words[i] & WHO_GROUP_WORDS) != 0 || has(words[i], WHO_OLD_LEADER);
        if (has(words[i], WHO_STORE) && set_is_empty(context->stores))
            return 0;
        if (has(words[i], WHO_STORE_LEADER) && set_is_empty(context->store_leader))
            return 0;
        if (has(words[i], WHO_FOLLOWER) && set_is_empty(first_follower(context)))
            return 0;
        if (has(words[i], WHO_LEADER) && context->leader == NODE_NONE)
            return 0;
        if (pinned && context->first == NODE_NONE)
            return 0;
    }

    struct command command = self->command;
    /* A delay such as `2P` is known only now; one in plain time is in the command already. */
    if (self->words.delay.unit != DURATION_US)
        command.delay_us = timers_duration_us(&context->elect->timers, self->words.delay);
    /* The commands on links are `heal`, `cut`, and the faults of messages, such as `delay` and
     * `loss`.  `out` has space for one on every link. */
    if (command_affects_links(&command) && (words[0] != 0 || words[1] != 0))
        return resolve_links(&command, words, context, out);

    /* Only a partition has groups. */
    if (command.group_count == 0)
        command.who = set_or(command.who, who_nodes(context, words[0]));
    /* Among few voters, a word such as `minority` may stand for nobody. */
    if (command.group_count == 0 && words[0] != 0 && set_is_empty(command.who))
        return 0;

    if (who_of_target(&command, &self->words) != 0) {
        const struct node_set meant = who_nodes(context, words[WHO_INDEX_TARGET]);
        if (set_is_empty(meant))
            return 0;
        command.target = set_of(set_first(meant));
    }

    if (command_has(&command, HAS_PEERS) && words[WHO_INDEX_TARGET] != 0) {
        command.target = set_or(command.target, who_nodes(context, words[WHO_INDEX_TARGET]));
        if (set_is_empty(command.target))
            return 0;
    }

    /* `resign all to B` is for all but B. */
    if (set_count(command.who) > 1 && !command_has(&command, HAS_PEERS))
        command.who = set_minus(command.who, command.target);

    /* A node belongs to the group that names it, or else to the first whose word includes it. */
    struct node_set taken = SET_EMPTY;
    for (uint8_t i = 0; i < command.group_count; i++)
        taken = set_or(taken, command.group[i]);

    for (uint8_t i = 0; i < command.group_count; i++) {
        command.group[i] = set_or(command.group[i], set_minus(who_nodes(context, words[i]), taken));
        taken = set_or(taken, command.group[i]);
        /* The groups before it have taken all its nodes. */
        if (set_is_empty(command.group[i]))
            return 0;
    }

    /* A store, learners and other kinds that no group names stay with the many, who need them. */
    for (uint8_t i = 0; i < command.group_count; i++) {
        if (!has(words[i], WHO_OTHERS) && !has(words[i], WHO_MAJORITY))
            continue;
        command.group[i] = set_or(command.group[i], set_minus(bystanders(context), taken));
        break;
    }

    *out = command;
    return 1;
}

/* ---- checking -------------------------------------------------------------------------------- */

bool statement_check(const struct statement *self, uint8_t nodes, struct statement_error *error) {
    const uint16_t *column = self->name_column;
    uint8_t leftmost = NODE_NONE;
    for (uint8_t node = nodes; node < NODES_MAX; node++) {
        if (column[node] > 0 && (leftmost == NODE_NONE || column[node] < column[leftmost]))
            leftmost = node;
    }

    if (leftmost != NODE_NONE)
        return statement_fail(error, column[leftmost], NO_SUCH_NODE, node_name(leftmost),
                              node_name(nodes - 1));

    /* Whether a word means nobody does not depend on who leads, so assume that A does. */
    struct elect_config ring = { .nodes = nodes };
    for (uint8_t node = 0; node < nodes; node++)
        ring.next[node] = (node + 1) % nodes;
    const struct who_context context = { .elect = &ring, .leader = NODE_NONE, .first = 0 };
    const struct condition *condition = &self->condition;
    const bool is_command = condition->kind == CONDITION_NONE;
    const struct unresolved *words = is_command ? &self->words : &condition->words;
    struct node_set taken = SET_EMPTY;

    /* Go through the statement's lists of nodes: a partition has one for each group, a condition
     * has WHO and `in WHO...`. */
    for (int i = 0; i < NODES_MAX; i++) {
        const struct node_set meant = who_nodes(&context, words->who[i]);
        struct node_set named = i == 0 ? condition->who : condition->among;
        if (is_command)
            named = set_or(self->command.who, self->command.group[i]);

        /* A list can be empty only if it has no name, `leader`, `follower`, store or kind.  Of the
         * other words, only `minority` can mean nobody: in a ring of two. */
        const bool only_words = words->who[i] != 0 && !has(words->who[i], WHO_LEADER) &&
                                !has(words->who[i], WHO_FOLLOWER) &&
                                (words->who[i] & (WHO_STORE_WORDS | WHO_KIND_WORDS)) == 0 &&
                                set_is_empty(named);
        if (only_words && set_is_empty(meant))
            return statement_fail(
                error, 1, "`minority` is nobody in a ring of %u nodes; try `old-leader`", nodes);
        if (only_words && set_is_empty(set_minus(meant, taken)))
            return statement_fail(error, 1, "nobody is left for group %d: all are in those before",
                                  i + 1);
        if (self->command.group_count > 0)
            taken = set_or(taken, meant);
    }

    return true;
}

/* Does the command or the condition have one of these words, which are bits of enum who? */
static bool uses(const struct statement *self, unsigned words) {
    return who_uses(&self->words, words) || who_uses(&self->condition.words, words);
}

/* Returns why the subject lacks the statement's command or one of its words, or NULL.  Whether any
 * node has the role `store` shows only during the run. */
static const char *lacking(const struct statement *self, const struct subject *subject) {
    const struct command *command = &self->command;
    const char *refusal = NULL;
    if (uses(self, WHO_STORE_WORDS))
        refusal = subject_lacks_feature(subject, FEATURE_STORE);
    if (refusal == NULL && command->kind == COMMAND_RESIGN &&
        command_has_target(command, &self->words))
        refusal = subject_lacks_feature(subject, FEATURE_SUCCESSOR);
    return refusal;
}

/* Checks that the run has a node of each kind that the statement names. */
static bool has_kinds(const struct statement *self, const struct trace_header *run,
                      struct statement_error *error) {
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        if (!uses(self, 1u << word_of_kind(kind)) ||
            !set_is_empty(run->programs.kinds.declared[kind]))
            continue;

        const char *refusal = subject_lacks_feature(run->subject, FEATURE_KINDS);
        if (refusal != NULL)
            return statement_fail(error, 1, "there is no %s: %s", kind_words[kind], refusal);

        const uint8_t added = run->elect.nodes < NODES_MAX ? run->elect.nodes : NODES_MAX - 1;
        return statement_fail(error, 1, "this cluster has no %s; `kinds %s=%s` declares one",
                              kind_words[kind], node_name(added), kind_words[kind]);
    }

    return true;
}

bool statement_suits(const struct statement *self, const struct trace_header *run,
                     struct statement_error *error) {
    const struct subject_scenario *own = subject_scenario_of(run->subject);
    return subject_has_command(run->subject, &self->command, error) &&
           statement_passes(error, lacking(self, run->subject)) &&
           condition_is_known(&self->condition, run->subject, error) &&
           has_kinds(self, run, error) && (own->suits == NULL || own->suits(self, run, error)) &&
           statement_passes(error, condition_unsuitable(&self->condition, run));
}
