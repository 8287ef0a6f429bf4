/* Parses, validates, prints and resolves one statement of a scenario or of the dashboard's
 * prompt. */
#include "core/scenario/statement.h"

#include <stdarg.h>
#include <string.h>

#include "core/base/free_text.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/timers.h"
#include "core/scenario/anchor.h"
#include "core/scenario/condition.h"
#include "core/scenario/one_liner.h"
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
    [STATEMENT_EXPECT] = "expect", [STATEMENT_REPAIR] = "repair",
    [STATEMENT_SAY] = "say",       [STATEMENT_ASK] = "ask",
    [STATEMENT_WAIT] = "wait",     [STATEMENT_KEY] = "wait key",
    [STATEMENT_CHOICE] = "choice", [STATEMENT_ANSWER] = "answer",
    [STATEMENT_RIDDLE] = "riddle", [STATEMENT_STOP_CLOCK] = "stop-clock",
    [STATEMENT_SLOW] = "slow",     [STATEMENT_HIDE] = "hide",
    [STATEMENT_END] = "end",
};

/* clang-format off */
const struct syntax_help statement_help[] = {
    { "name WORD", "header: the scenario's name", TOPIC(GENERAL) },
    { "program NAME", "header: the nodes run this example program (list nodes)", TOPIC(GENERAL) },
    { "for each X", "the lines up to `done` run once for each node, which X stands for",
      TOPIC(GENERAL) },
    { "repeat N", "the lines up to `done` run N times", TOPIC(GENERAL) },
    { "end", "stop here, without waiting for the effect of the last fault", TOPIC(GENERAL) },
    { "2P, 0.5H, 1TH ...",
      "DUR, D: multiples of a timer. P is the vote timeout, H the heartbeat interval, L the lease, "
      "E the pre-vote interval, TH the hop timeout, d a hop, and R a round of the ring",
      TOPIC(GENERAL) },

    { "kill WHO... mid-answer",
      "a program is killed between two lines of a multi-line response, usually one that stores "
      "(not always the next response)", TOPIC(NODES) },
    { "pause WHO... before-write",
      "the node pauses between its next check of the lease and its write", TOPIC(ELECTION) },
    { "repair [within D]",
      "ends every fault, runs a real system's operator procedures, and then acts as `expect ready`",
      COMMON(FAULTS) },

    { "expect CONDITION [within D]",
      "fails unless the condition becomes true within D (default: 20P, or a real system's "
      "wait-timeout)", COMMON(EXPECT) },
    { "expect CONDITION for D", "fails unless it is true from now on, for D", COMMON(EXPECT) },
    { "expect outage below D",
      "fails if an outage lasted D or longer; during an outage, it waits for the result",
      TOPIC(EXPECT) },
    { "wait CONDITION [for D]",
      "waits until the condition is true, or has been for D; never fails, but notes a timeout",
      TOPIC(EXPECT) },

    { "say [TEXT]", "text for the reader; consecutive lines are one page, turned with Enter",
      TOPIC(LESSONS) },
    { "ask COMMAND", "asks the reader to issue this command; `run` issues it automatically",
      TOPIC(LESSONS) },
    { "wait key [KEY]", "waits for this key (default: Enter); `run` skips it", TOPIC(LESSONS) },
    { "choice TEXT",
      "an answer to the page's question, 2 to 4 in a row; the reader picks one by its number",
      TOPIC(LESSONS) },
    { "answer N", "the N-th choice of the last question is the correct one", TOPIC(LESSONS) },
    { "riddle CONDITION",
      "the reader tries to make this true; the solution follows, up to an `expect` of the same "
      "condition", TOPIC(LESSONS) },
    { "stop-clock", "on this page the clock stops while it waits for the reader", TOPIC(LESSONS) },
    { "slow N", "on this page the clock runs at least N times slower", TOPIC(LESSONS) },
    { "hide WORD, ...",
      "the main page leaves out whatever has one of these words, until a `say` has used it",
      TOPIC(LESSONS) },
    { "built-in STATEMENT", "this line applies only to the built-in election", TOPIC(LESSONS) },
    { "needs WHAT", "the scenario needs this feature of the built-in election", TOPIC(LESSONS) },
    { "requires WORD...",
      "a real system or service without one of these is rejected (help scenarios)",
      TOPIC(LESSONS) },
    { "suits WHOM", "the programs that the scenario is intended for; shown when one fails",
      TOPIC(LESSONS) },
    { "demands TEXT", "what the `expect` lines below it require beyond a correct election",
      TOPIC(LESSONS) },
    {},
};

const struct syntax_help selector_help[] = {
#define X(symbol, listed, word, help) { word, help, listed },
    SELECTORS(X)
#undef X
    {},
};
/* clang-format on */

bool statement_fail(struct statement_error *error, uint32_t column, const char *format, ...) {
    struct text message = text_init(error->message, sizeof error->message);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&message, format, arguments);
    va_end(arguments);
    text_copy(error->reason, sizeof error->reason, error->message);
    error->column = column;
    return false;
}

bool statement_advise(struct statement_error *error, const char *advice) {
    const size_t length = strlen(error->message);
    text_copy(error->message + length, sizeof error->message - length, advice);
    return false;
}

bool statement_fail_if(struct statement_error *error, const char *message) {
    return message == NULL || statement_fail(error, 1, "%s", message);
}

/* Returns true if the next word is a node name or a selector. */
static bool is_followed_by_nodes(const struct reader *in) {
    struct reader ahead = *in;
    struct unresolved_args selectors = {};
    struct node_set names;
    const char *skipped;

    ahead.node_count = NODES_MAX; /* even a nonexistent node shows the intent */

    (void)reader_any_word(&ahead, &skipped);
    return node_list_read(&ahead, 0, &selectors, &names);
}

/* ---- reading and printing -------------------------------------------------------------------- */

bool statement_read_text(struct reader *in, char *out, size_t bytes) {
    const size_t start = in->word_start;
    return free_text_read(in, out, bytes) && !one_liner_reject_in_text(in, start, false);
}

static bool read_command(struct reader *in, struct statement *out) {
    const size_t keyword_end = in->word_end;
    if (!command_read(in, &out->command, &out->selectors))
        return false;
    if (out->command.kind != COMMAND_NOTE)
        return true;

    const size_t blanks = text_blanks_length(in->text + keyword_end, in->text + in->length);
    return !one_liner_reject_in_text(in, keyword_end + blanks, true);
}

/* Reads what follows the keyword of a statement, whose kind is in out->kind already.  A `wait` that
 * is followed by `key` becomes STATEMENT_KEY.  Returns false on a syntax error. */
static bool read_arguments(struct reader *in, struct statement *out) {
    char *text = out->text;
    int64_t number = 0;
    bool is_ok = true;

    switch (out->kind) {
    case STATEMENT_EXPECT:
        return condition_read(in, CONDITION_IN_EXPECT, &out->condition);
    case STATEMENT_REPAIR:
        out->condition = (struct condition){ .kind = CONDITION_READY, .has_within = true };
        out->condition.has_default_duration = !reader_word(in, "within");
        return out->condition.has_default_duration ||
               reader_symbolic_duration(in, &out->condition.duration);
    case STATEMENT_SAY:
        reader_begin_text(in);
        return !reader_has_word(in) || statement_read_text(in, text, NOTE_BYTES);
    case STATEMENT_ASK:
        return read_command(in, out);
    case STATEMENT_WAIT:
        if (!reader_word(in, "key"))
            return condition_read(in, CONDITION_IN_WAIT, &out->condition);
        out->kind = STATEMENT_KEY;
        if (reader_has_word(in))
            return statement_read_text(in, text, NOTE_BYTES);
        text_copy(text, NOTE_BYTES, "Enter");
        return true;
    case STATEMENT_CHOICE:
    case STATEMENT_HIDE:
        return statement_read_text(in, text, NOTE_BYTES);
    case STATEMENT_RIDDLE:
        return condition_read(in, CONDITION_IN_WAIT, &out->condition);
    case STATEMENT_ANSWER:
        is_ok = reader_int(in, "the number of a choice, from 1 to 4", 1, CHOICES_MAX, &number);
        out->correct_choice = (int)number;
        break;
    case STATEMENT_SLOW:
        is_ok = reader_int(in, "a factor from 1 to 100", 1, 100, &number);
        out->slow_factor = (int)number;
        break;
    default:
        break;
    }

    return is_ok;
}

bool statement_read(struct reader *in, struct statement *out) {
    memset(out, 0, sizeof *out);

    bool is_ok = read_command(in, out);
    for (unsigned kind = STATEMENT_EXPECT; kind < STATEMENT_KIND_COUNT && !is_ok; kind++) {
        /* `wait key` is read as a `wait`, and distinguished by its arguments. */
        if (kind == STATEMENT_KEY || !reader_word(in, keywords[kind]))
            continue;
        out->kind = (enum statement_kind)kind;
        is_ok = read_arguments(in, out) || reader_fail(in);
    }

    if (!is_ok && reader_word_equals(in, "until"))
        return reader_fail_with(in, "`until` is a dashboard command; use `wait` in a scenario");

    memcpy(out->name_column, in->node_column, sizeof out->name_column);
    return is_ok ? reader_end(in) : reader_fail(in);
}

bool statement_begins(const struct reader *in, bool follows_statement) {
    struct text word = text_local(40);
    text_append_n(&word, in->text + in->word_start, in->word_end - in->word_start);
    const bool is_command = command_by_keyword(word.data) != NULL;

    /* `drift A 5000` is a command, but `drift 5000` is a setting. */
    for (enum setting setting = 0; setting < settings_count(); setting++) {
        if (reader_word_equals(in, setting_name(setting)))
            return is_command && is_followed_by_nodes(in);
    }

    for (unsigned kind = STATEMENT_EXPECT; kind < STATEMENT_KIND_COUNT; kind++) {
        if (reader_word_equals(in, keywords[kind]))
            return true;
    }

    return is_command || follows_statement || is_followed_by_nodes(in);
}

bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error) {
    struct reader in;
    reader_init(&in, text, length, nodes);
    if (statement_read(&in, out))
        return statement_check_nodes(out, nodes, error);

    *error = in.error;
    return false;
}

void statement_print(const struct statement *self, struct text *out) {
    const struct condition *condition = &self->condition;
    const bool has_condition = condition->kind != CONDITION_NONE && self->kind != STATEMENT_REPAIR;
    if (self->kind == STATEMENT_COMMAND || self->kind == STATEMENT_ASK) {
        if (self->kind == STATEMENT_ASK)
            text_append(out, "ask ");
        command_print_unresolved(&self->command, &self->selectors, out);
        return;
    }

    text_append(out, keywords[self->kind]);
    if (self->kind == STATEMENT_ANSWER)
        text_appendf(out, " %d", self->correct_choice);
    if (self->kind == STATEMENT_SLOW)
        text_appendf(out, " %d", self->slow_factor);
    if (self->text[0] != '\0' || has_condition)
        text_append_char(out, ' ');

    one_liner_append_text(self->text, out);
    if (has_condition)
        condition_print(condition, out);

    /* condition_print() has written any `for D`, and `outage below D` has no deadline. */
    if (statement_is_expectation(self) && !condition->is_sustained &&
        !condition->has_default_duration && condition->kind != CONDITION_OUTAGE)
        text_appendf(out, " within %s", short_symbolic_duration(condition->duration).data);
}

/* ---- resolving selectors ---- */

static bool has_selector(uint16_t selectors, enum selector selector) {
    return (selectors >> selector & 1u) != 0;
}

/* Returns the selector for nodes of `kind`, which must not be KIND_MEMBER. */
static enum selector selector_of_kind(enum kind kind) {
    static_assert(SELECTOR_PROXY - SELECTOR_WITNESS == KIND_PROXY - KIND_WITNESS,
                  "each kind has a selector");
    return (enum selector)(SELECTOR_WITNESS + (kind - KIND_WITNESS));
}

struct node_set selector_follower_candidates(const struct state *state, uint8_t leader) {
    if (leader == NODE_NONE)
        return SET_EMPTY;

    const struct node_set excluded = set_union(state->voters.by_status[VOTER_STATUS_STORE],
                                               kinds_non_members(&state->voters.kinds));
    const struct node_set running = set_minus(state_running(state), excluded);
    const struct node_set connected =
        set_without(set_intersect(running, cuts_two_way_peers(&state->cuts, leader)), leader);
    const struct node_set electable = set_intersect(connected, state_electable(state));
    return set_is_empty(electable) ? connected : electable;
}

/* Returns true if `node` is more likely than `other` to be the current leader of the lock store.  A
 * stale leader may be paused or partitioned, and unaware of its successor. */
static bool outranks(const struct state *state, uint8_t node, uint8_t other) {
    const struct node_set running =
        set_intersect(state_running(state), state->voters.by_status[VOTER_STATUS_STORE]);
    if (set_has(running, node) != set_has(running, other))
        return set_has(running, node);
    if (state->node[node].term != state->node[other].term)
        return term_is_newer(state->node[node].term, state->node[other].term);

    return set_count(set_intersect(running, cuts_two_way_peers(&state->cuts, node))) >
           set_count(set_intersect(running, cuts_two_way_peers(&state->cuts, other)));
}

static struct node_set store_nodes(const struct state *state) {
    return state->is_store ? set_all(state->cluster.node_count)
                           : state->voters.by_status[VOTER_STATUS_STORE];
}

/* Returns the lock store's leader, or its only node, as a set that may be empty. */
static struct node_set find_store_leader(const struct state *state) {
    const struct node_set stores = store_nodes(state);
    uint8_t found = NODE_NONE;
    if (set_count(stores) <= 1)
        return stores;
    if (state->is_store) {
        found = state_leader(state, state->now_us);
        return found != NODE_NONE ? set_of(found) : SET_EMPTY;
    }

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const bool claims = state->node[node].live &&
                            text_equal(state->node[node].role_name, ROLE_NAME_STORE_LEADER);
        if (claims && (found == NODE_NONE || outranks(state, node, found)))
            found = node;
    }

    return found != NODE_NONE ? set_of(found) : SET_EMPTY;
}

bool statement_lacks_store(const struct statement *self, const struct state *state) {
    return (selectors_in_use(&self->selectors, SELECTORS_STORE) ||
            selectors_in_use(&self->condition.selectors, SELECTORS_STORE)) &&
           set_is_empty(store_nodes(state));
}

const char *selectors_missing_store_reason(const struct unresolved_args *selectors,
                                           const struct state *state) {
    if (selectors_in_use(selectors, SELECTORS_STORE) && set_is_empty(store_nodes(state)))
        return NO_STORE_ROLE;
    if (selectors_in_use(selectors, 1u << SELECTOR_STORE_LEADER) &&
        set_is_empty(find_store_leader(state)))
        return "no node leads the store";
    return NULL;
}

struct selector_context selector_context_current(const struct state *state, uint8_t leader) {
    return (struct selector_context){ .cluster = &state->cluster,
                                      .leader = leader,
                                      .anchor = leader,
                                      .followers = selector_follower_candidates(state, leader),
                                      .participation = participation_current(state),
                                      .stores = store_nodes(state),
                                      .store_leader = find_store_leader(state),
                                      .kinds = state->voters.kinds };
}

/* Returns the first of the followers after the leader in the ring, as a set that may be empty. */
static struct node_set first_follower(const struct selector_context *self) {
    /* A follower that was chosen earlier stays the same while nobody leads. */
    uint8_t node = self->leader != NODE_NONE ? self->leader : set_first(self->followers);
    for (int place = 0; place < self->cluster->node_count && node != NODE_NONE; place++) {
        if (set_has(self->followers, node))
            return set_of(node);
        node = self->cluster->next[node];
    }

    return SET_EMPTY;
}

/* Returns store nodes, non-members, and nodes that neither vote nor can lead. */
static struct node_set non_participants(const struct selector_context *self) {
    const struct participation *participation = &self->participation;
    const struct node_set passive =
        set_intersect(participation->non_voters, participation->non_leaders);
    const bool is_store_alone = set_equal(self->stores, set_all(self->cluster->node_count));
    return set_union(
        set_minus(passive, participation->admitted),
        set_union(is_store_alone ? SET_EMPTY : self->stores, kinds_non_members(&self->kinds)));
}

/* Returns the first node after the anchor in the ring that can lead, or else the first voter, as a
 * set that may be empty. */
static struct node_set next_of(const struct selector_context *self) {
    const uint8_t *next = self->cluster->next;
    struct node_set voter = SET_EMPTY;
    for (uint8_t node = next[self->anchor]; node != self->anchor; node = next[node]) {
        if (kinds_of_node(&self->kinds, node) != KIND_MEMBER)
            continue;
        if (!set_has(self->participation.non_leaders, node))
            return set_of(node);
        if (set_is_empty(voter) && !set_has(self->participation.non_voters, node))
            voter = set_of(node);
    }

    return voter;
}

/* Returns the anchor and the voters after it in the ring, up to just under half of all voters.  The
 * last other electable node, and non-member voters, are left to the majority.  The set is empty if
 * the anchor alone is half of the voters. */
static struct node_set minority_of(const struct selector_context *self) {
    const struct node_set all = set_all(self->cluster->node_count);
    const struct node_set voters = set_minus(all, self->participation.non_voters);
    const struct node_set electable = set_minus(all, self->participation.non_leaders);
    const uint8_t *next = self->cluster->next;
    struct node_set found = set_of(self->anchor);
    int places = (set_count(voters) - 1) / 2 - set_has(voters, self->anchor);
    if (places < 0)
        return SET_EMPTY;

    for (uint8_t node = next[self->anchor]; node != self->anchor && places > 0; node = next[node]) {
        if (!set_has(voters, node) || set_equal(set_minus(electable, found), set_of(node)) ||
            kinds_of_node(&self->kinds, node) != KIND_MEMBER)
            continue;
        found = set_with(found, node);
        places--;
    }

    return found;
}

struct node_set selectors_resolve(const struct selector_context *self, uint16_t selectors) {
    const struct node_set all = set_all(self->cluster->node_count);
    struct node_set found = has_selector(selectors, SELECTOR_ALL) ? all : SET_EMPTY;
    if (has_selector(selectors, SELECTOR_LEADER) && self->leader != NODE_NONE)
        found = set_with(found, self->leader);
    if (has_selector(selectors, SELECTOR_FOLLOWER))
        found = set_union(found, first_follower(self));
    if (has_selector(selectors, SELECTOR_STORE))
        found = set_union(found, self->stores);
    if (has_selector(selectors, SELECTOR_STORE_LEADER))
        found = set_union(found, self->store_leader);
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        if (has_selector(selectors, selector_of_kind(kind)))
            found = set_union(found, self->kinds.declared[kind]);
    }

    if (self->anchor == NODE_NONE)
        return found;

    const struct node_set participants = set_minus(all, non_participants(self));
    if (has_selector(selectors, SELECTOR_NEXT))
        found = set_union(found, next_of(self));
    if (has_selector(selectors, SELECTOR_OTHERS))
        found = set_union(found, set_without(participants, self->anchor));
    if (has_selector(selectors, SELECTOR_OLD_LEADER))
        found = set_with(found, self->anchor);
    if (has_selector(selectors, SELECTOR_MINORITY))
        found = set_union(found, minority_of(self));
    if (has_selector(selectors, SELECTOR_MAJORITY))
        found = set_union(found, set_minus(participants, minority_of(self)));

    return found;
}

bool selectors_have_empty_minority(const struct selector_context *self,
                                   const struct unresolved_args *selectors) {
    return selectors_in_use(selectors, 1u << SELECTOR_MINORITY) && self->anchor != NODE_NONE &&
           set_is_empty(minority_of(self));
}

/* Expands a link command, such as `cut leader others`, into one command per link, or per pair of
 * nodes if it acts in both directions.  selectors[0] gives the senders and selectors[1] the
 * receivers, unless the command names a node.  Returns the number of commands. */
static int resolve_links(const struct command *command, const uint16_t selectors[2],
                         const struct selector_context *context, struct command *out) {
    const struct node_set from = command->from != NODE_NONE
                                     ? set_of(command->from)
                                     : selectors_resolve(context, selectors[0]);
    const struct node_set to =
        command->to != NODE_NONE ? set_of(command->to) : selectors_resolve(context, selectors[1]);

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

int statement_resolve_commands(const struct statement *self, const struct selector_context *context,
                               struct command out[STATEMENT_COMMANDS_MAX]) {
    const uint16_t *selectors = self->selectors.selectors;
    REQUIRE(self->kind == STATEMENT_COMMAND || self->kind == STATEMENT_ASK);

    for (int i = 0; i < NODES_MAX; i++) {
        const bool needs_anchor = (selectors[i] & SELECTORS_GROUP) != 0 ||
                                  has_selector(selectors[i], SELECTOR_OLD_LEADER);
        if (has_selector(selectors[i], SELECTOR_STORE) && set_is_empty(context->stores))
            return 0;
        if (has_selector(selectors[i], SELECTOR_STORE_LEADER) &&
            set_is_empty(context->store_leader))
            return 0;
        if (has_selector(selectors[i], SELECTOR_FOLLOWER) && set_is_empty(first_follower(context)))
            return 0;
        if (has_selector(selectors[i], SELECTOR_LEADER) && context->leader == NODE_NONE)
            return 0;
        if (needs_anchor && context->anchor == NODE_NONE)
            return 0;
    }

    struct command command = self->command;
    /* A delay such as `2P` is converted only now; an absolute delay is already in the command. */
    if (self->selectors.delay.unit != DURATION_US)
        command.delay_us = timers_duration_us(&context->cluster->timers, self->selectors.delay);
    /* Link commands are `heal`, `cut`, and message faults such as `delay` and `loss`.  `out` has
     * space for one command per link. */
    if (command_affects_links(&command) && (selectors[0] != 0 || selectors[1] != 0))
        return resolve_links(&command, selectors, context, out);

    if (command.group_count == 0)
        command.nodes = set_union(command.nodes, selectors_resolve(context, selectors[0]));
    /* With few voters, a selector such as `minority` may match no node. */
    if (command.group_count == 0 && selectors[0] != 0 && set_is_empty(command.nodes))
        return 0;

    if (command_target_selector(&command, &self->selectors) != 0) {
        const struct node_set selected = selectors_resolve(context, selectors[NODE_LIST_TARGET]);
        if (set_is_empty(selected))
            return 0;
        command.target = set_of(set_first(selected));
    }

    if (command_has_trait(&command, HAS_PEERS) && selectors[NODE_LIST_TARGET] != 0) {
        command.target =
            set_union(command.target, selectors_resolve(context, selectors[NODE_LIST_TARGET]));
        if (set_is_empty(command.target))
            return 0;
    }

    /* `resign all to B` is for all but B. */
    if (set_count(command.nodes) > 1 && !command_has_trait(&command, HAS_PEERS))
        command.nodes = set_minus(command.nodes, command.target);

    /* A node belongs to the group that names it, or else to the first group that selects it. */
    struct node_set assigned = SET_EMPTY;
    for (uint8_t i = 0; i < command.group_count; i++)
        assigned = set_union(assigned, command.group[i]);

    for (uint8_t i = 0; i < command.group_count; i++) {
        command.group[i] = set_union(command.group[i],
                                     set_minus(selectors_resolve(context, selectors[i]), assigned));
        assigned = set_union(assigned, command.group[i]);
        /* Earlier groups contain all of this group's nodes. */
        if (set_is_empty(command.group[i]))
            return 0;
    }

    /* Unassigned store nodes, learners and non-members stay with the majority, which needs them. */
    for (uint8_t i = 0; i < command.group_count; i++) {
        if (!has_selector(selectors[i], SELECTOR_OTHERS) &&
            !has_selector(selectors[i], SELECTOR_MAJORITY))
            continue;
        command.group[i] =
            set_union(command.group[i], set_minus(non_participants(context), assigned));
        break;
    }

    *out = command;
    return 1;
}

/* ---- checking -------------------------------------------------------------------------------- */

bool statement_check_nodes(const struct statement *self, uint8_t nodes,
                           struct statement_error *error) {
    const uint16_t *column = self->name_column;
    uint8_t leftmost = NODE_NONE;
    for (uint8_t node = nodes; node < NODES_MAX; node++) {
        if (column[node] > 0 && (leftmost == NODE_NONE || column[node] < column[leftmost]))
            leftmost = node;
    }

    if (leftmost != NODE_NONE)
        return statement_fail(error, column[leftmost], NO_SUCH_NODE, node_name(leftmost),
                              node_name(nodes - 1));

    /* Whether a selector is empty does not depend on who leads, so assume that A does. */
    struct cluster_config ring = { .node_count = nodes };
    for (uint8_t node = 0; node < nodes; node++)
        ring.next[node] = (node + 1) % nodes;
    const struct selector_context context = { .cluster = &ring, .leader = NODE_NONE, .anchor = 0 };
    const struct condition *condition = &self->condition;
    const bool is_command = condition->kind == CONDITION_NONE;
    const struct unresolved_args *selectors = is_command ? &self->selectors : &condition->selectors;
    struct node_set assigned = SET_EMPTY;
    if (nodes == 1 && selectors_in_use(selectors, SELECTORS_GROUP | 1u << SELECTOR_FOLLOWER))
        return statement_fail(error, 1, "the cluster has only one node, A");

    for (int i = 0; i < NODES_MAX; i++) {
        const struct node_set selected = selectors_resolve(&context, selectors->selectors[i]);
        struct node_set named = i == 0 ? condition->who : condition->among;
        if (is_command)
            named = set_union(self->command.nodes, self->command.group[i]);

        /* A list can be empty only if it has no name, `leader`, `follower`, store or kind.  Of the
         * other selectors, only `minority` can be empty: in a ring of two. */
        const bool has_only_group_selectors =
            selectors->selectors[i] != 0 &&
            !has_selector(selectors->selectors[i], SELECTOR_LEADER) &&
            !has_selector(selectors->selectors[i], SELECTOR_FOLLOWER) &&
            (selectors->selectors[i] & (SELECTORS_STORE | SELECTORS_KIND)) == 0 &&
            set_is_empty(named);
        if (has_only_group_selectors && set_is_empty(selected))
            return statement_fail(
                error, 1, "`minority` is empty in a ring of %u nodes; try `old-leader`", nodes);
        if (has_only_group_selectors && set_is_empty(set_minus(selected, assigned)))
            return statement_fail(error, 1,
                                  "no node is left for group %d: all are in earlier groups", i + 1);
        if (self->command.group_count > 0)
            assigned = set_union(assigned, selected);
    }

    return true;
}

/* Returns true if the command or the condition uses one of `selectors` (bits of enum selector). */
static bool uses_selectors(const struct statement *self, unsigned selectors) {
    return selectors_in_use(&self->selectors, selectors) ||
           selectors_in_use(&self->condition.selectors, selectors);
}

/* Returns why the subject does not support the statement's selectors or successor, or NULL.
 * Whether a node program has the role `store` is known only at run time. */
static const char *unsupported_reason(const struct statement *self, const struct subject *subject) {
    const struct command *command = &self->command;
    const char *message = NULL;
    if (uses_selectors(self, SELECTORS_STORE))
        message = subject_missing_feature_reason(subject, FEATURE_STORE);
    if (message == NULL && command->kind == COMMAND_RESIGN &&
        command_has_target(command, &self->selectors))
        message = subject_missing_feature_reason(subject, FEATURE_SUCCESSOR);
    return message;
}

/* Checks that the run has a node of each kind that the statement names. */
static bool check_node_kinds(const struct statement *self, const struct trace_header *header,
                             struct statement_error *error) {
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        if (!uses_selectors(self, 1u << selector_of_kind(kind)) ||
            !set_is_empty(header->programs.kinds.declared[kind]))
            continue;

        const char *message = subject_missing_feature_reason(header->subject, FEATURE_KINDS);
        if (message != NULL)
            return statement_fail(error, 1, "there is no %s: %s", kind_names[kind], message);

        const uint8_t added =
            header->cluster.node_count < NODES_MAX ? header->cluster.node_count : NODES_MAX - 1;
        return statement_fail(error, 1, "this cluster has no %s; `kinds %s=%s` declares one",
                              kind_names[kind], node_name(added), kind_names[kind]);
    }

    return true;
}

bool statement_check_supported(const struct statement *self, const struct trace_header *header,
                               struct statement_error *error) {
    const struct subject_scenario *hooks = subject_scenario_of(header->subject);
    return subject_check_command(header->subject, &self->command, error) &&
           statement_fail_if(error, unsupported_reason(self, header->subject)) &&
           condition_check_known(&self->condition, header->subject, error) &&
           check_node_kinds(self, header, error) &&
           (hooks->validate == NULL || hooks->validate(self, header, error)) &&
           statement_fail_if(error, condition_unsupported_reason(&self->condition, header));
}
