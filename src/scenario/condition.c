/* Conditions such as `leader in A B` or `lease < 200ms`: their syntax, whether they hold, and
 * why not.
 *
 * A condition has up to two lists of nodes, WHO and AMONG (`in ...`).  Each consists of names,
 * and of words such as `leader` that are resolved when it is checked.  Its span is the D of `for
 * D` (it is then "lasting") or of `within D`.  A watch is the state of one wait for a condition;
 * `state` is the cluster as the events so far describe it.
 */
#include "scenario/condition.h"

#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/timers.h"
#include "scenario/agreement.h"
#include "scenario/anchor.h"
#include "scenario/recovery.h"
#include "scenario/statement.h"
#include "trace/action.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/log_search.h"
#include "trace/property.h"
#include "trace/stale.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/summary.h"
#include "trace/term.h"
#include "trace/work.h"
#include "trace/writes.h"

/* What follows the words of a condition. */
enum condition_shape {
    TAKES_NOTHING,
    TAKES_LEADER,   /* [WHO] [in WHO...] */
    TAKES_GROUP,    /* [in WHO...] */
    TAKES_NODES,    /* [WHO] */
    TAKES_ROLE,     /* WHO ROLE */
    TAKES_TERM,     /* [WHO >=] K */
    TAKES_LIMIT,    /* < D */
    TAKES_PROPERTY, /* [PROPERTY] */
    TAKES_DURATION, /* D */
    TAKES_SOUGHT,   /* [WHO] "TEXT" */
};

static const struct {
    const char *words;
    enum condition_shape shape;
    bool expect_only;
} rows[CONDITION_COUNT] = {
#define X(symbol, words, shape, expect_only, syntax, help)                                         \
    [CONDITION_##symbol] = { words, TAKES_##shape, expect_only },
    CONDITIONS(X)
#undef X
};

static const struct {
    const char *word;
    enum node_status status;
} roles[] = {
    { "follower", STATUS_FOLLOWER }, { "pre-candidate", STATUS_PRE_CANDIDATE },
    { "leader", STATUS_LEADER },     { "down", STATUS_DOWN },
    { "paused", STATUS_PAUSED },     { "candidate", STATUS_CANDIDATE },
};
enum { ROLE_WORDS = COUNT_OF(roles) };

/* A real system is asked for its roles five times a second, so by then each has been asked anew. */
#define FRESH_ROLES_US (500 * US_PER_MS)

enum { WHO, AMONG }; /* indexes into a condition's `words` */

/* Does the condition have any name or word in this list, which is WHO or AMONG? */
static bool is_given(const struct condition *self, int list) {
    return self->words.who[list] != 0 || !set_is_empty(list == WHO ? self->who : self->among);
}

/* Is this a `role` condition that asks for exactly this status? */
static bool asks_for(const struct condition *self, enum node_status status) {
    return self->kind == CONDITION_ROLE && self->own_role[0] == '\0' &&
           roles[self->role].status == status;
}

/* Returns the standard role of which the condition's own word may be a misspelling, or NULL. */
static const char *nearest_role(const struct condition *self) {
    const char *words[ROLE_WORDS];
    for (int i = 0; i < ROLE_WORDS; i++)
        words[i] = roles[i].word;
    return self->own_role[0] != '\0' ? text_nearest(self->own_role, words, ROLE_WORDS) : NULL;
}

bool condition_knows_role(const struct condition *self, enum subject subject,
                          struct statement_error *error) {
    if (self->own_role[0] == '\0' || subject_info[subject].reports_roles)
        return true;

    struct text known = text_local(STATEMENT_MESSAGE_BYTES);
    for (int i = 0; i < ROLE_WORDS; i++) {
        text_add_separator(&known, i, ROLE_WORDS, " or ");
        text_add(&known, roles[i].word);
    }

    const char *nearest = nearest_role(self);
    if (nearest == NULL)
        return statement_fail(error, 1,
                              "the built-in election has no role `%s`: expected one of %s",
                              self->own_role, known.data);
    return statement_fail(error, 1, "unknown role `%s`; did you mean `%s`? expected one of %s",
                          self->own_role, nearest, known.data);
}

uint32_t condition_expected(const struct condition *self) {
    if (self->kind != CONDITION_VIOLATION)
        return 0;
    return self->property == PROPERTY_COUNT ? (1u << PROPERTY_COUNT) - 1 : 1u << self->property;
}

struct node_set condition_may_end(const struct condition *self) {
    if (!asks_for(self, STATUS_DOWN))
        return SET_EMPTY;
    return (self->words.who[WHO] >> WHO_ALL & 1) != 0 ? set_all(NODES_MAX) : self->who;
}

/* Tells whether the condition is about the clients' writes, so that they must be read back
 * first. */
static bool needs_read(const struct condition *self, const struct state *state) {
    return state->has_clients &&
           (self->kind == CONDITION_KEPT || self->kind == CONDITION_FRESH ||
            self->kind == CONDITION_OUTAGE || self->kind == CONDITION_UNSPLIT);
}

const char *condition_unsuitable(const struct condition *self, const struct trace_header *run) {
    if (condition_is_about_fencing(self) && !run->programs.has_fencing)
        return "only a real system whose file has `# fencing: yes` can fence a node";
    if (condition_is_about_action(self) && run->programs.actions[0] == '\0')
        return "only a real system whose file has `# actions:` runs any";
    if (subject_info[run->subject].has_known_rules)
        return NULL;
    if (self->kind == CONDITION_WRITE_REFUSED)
        return "only leaders of the built-in election write to a shared resource; the nodes run "
               "programs";

    /* `standing` is the pre-vote of the built-in election. */
    if (asks_for(self, STATUS_PRE_CANDIDATE))
        return "a program that requests votes is a `candidate`";

    const bool is_about_reads =
        self->kind == CONDITION_FRESH || condition_expected(self) == 1u << PROPERTY_R1;
    if (is_about_reads && run->has_clients) {
        if (!run->has_lookups)
            return "these clients only write; to read, they need the verb `lookup` and --lookup "
                   "yes";
        return self->kind == CONDITION_FRESH || run->max_stale_us > 0
                   ? NULL
                   : "this property is checked only with `max-stale`";
    }

    if (self->kind != CONDITION_VIOLATION || self->property == PROPERTY_COUNT ||
        property_applies(self->property, run->subject, run->elect.policy))
        return NULL;
    if (subject_info[run->subject].has_sandbox)
        return "this property is not checked in real systems";

    return "this property is checked only in the built-in election; the nodes run programs";
}

/* ---- reading and printing -------------------------------------------------------------------- */

/* Reads WHO: a node's name, or more than one if `several`, or else a single word.  A second word
 * is left alone, for in `role leader leader` it is the role.  Returns false if there is no WHO. */
static bool read_who(struct reader *in, bool several, struct condition *out) {
    uint8_t node;
    while ((several || set_is_empty(out->who)) && reader_node(in, &node))
        out->who = set_with(out->who, node);
    if (!set_is_empty(out->who))
        return true;

    out->words.who[WHO] = who_read_word(in, 0, rows[out->kind].shape == TAKES_ROLE);
    return out->words.who[WHO] != 0;
}

/* Reads a role that is none of the standard ones.  A word is taken for that only in the place of
 * the role, before the span; so a mistake in the list of nodes keeps its own message. */
static bool read_own_role(struct reader *in, struct condition *out) {
    struct reader ahead = *in;
    const char *word;
    const size_t length = reader_any(&ahead, &word);
    const bool is_last = !reader_more(&ahead) || reader_is(&ahead, "within") ||
                         reader_is(&ahead, "for") || reader_is(&ahead, "or");
    if (length < 2 || !is_last || reader_is(in, "within") || reader_is(in, "for"))
        return false;
    if (length >= sizeof out->own_role)
        return reader_failf(in, "a role has at most %zu bytes", sizeof out->own_role - 1);

    memcpy(out->own_role, word, length);
    out->role = 0;
    *in = ahead;
    return true;
}

/* Reads what follows the condition's keyword, according to the shape of out->kind. */
static bool read_arguments(struct reader *in, struct condition *out) {
    int64_t term;
    switch (rows[out->kind].shape) {
    case TAKES_NOTHING:
        return true;
    case TAKES_LEADER:
        (void)read_who(in, false, out); /* fall through */
    case TAKES_GROUP:
        if (!reader_word(in, "in"))
            return true;
        in->named = SET_EMPTY; /* `leader A in A B` is fine */
        return who_read(in, AMONG, &out->words, &out->among);
    case TAKES_NODES:
        (void)read_who(in, true, out);
        return true;
    case TAKES_SOUGHT:
        (void)read_who(in, true, out);
        return reader_quoted(in, out->sought, sizeof out->sought);
    case TAKES_ROLE:
        if (!read_who(in, true, out))
            return false;
        for (out->role = 0; out->role < ROLE_WORDS; out->role++) {
            if (reader_word(in, roles[out->role].word))
                return true;
        }
        return read_own_role(in, out);
    case TAKES_TERM:
        if (read_who(in, true, out) && !reader_word(in, ">="))
            return false;
        if (!reader_int(in, "a term from 1 to 4294967295", 1, UINT32_MAX, &term))
            return false;
        out->term = (uint32_t)term;
        return true;
    case TAKES_LIMIT:
        return reader_word(in, "<") && reader_counted(in, &out->limit);
    case TAKES_PROPERTY:
        /* Without a name this ends at PROPERTY_COUNT, which means any property. */
        while (out->property < PROPERTY_COUNT && !reader_word(in, property_name(out->property)))
            out->property++;
        return true;
    case TAKES_DURATION:
        return reader_counted(in, &out->limit);
    }

    UNREACHABLE();
}

/* Reads the trailing `for D` or `within D`.  `in_expect` says that the condition belongs to an
 * `expect`, which alone may have `within`.  `stable` needs `for`.
 * `outage below`, `nothing lost` and `never leader` have rules of their own. */
static bool read_span(struct reader *in, bool in_expect, struct condition *out) {
    if (reader_is(in, "or"))
        return reader_fail_with(in, "conditions have no `or`: ask for one thing in each line");

    /* `outage below D` has no span: it is decided by its limit. */
    if (out->kind == CONDITION_OUTAGE)
        return true;

    if (condition_is_about_logs(out) && reader_is(in, "for"))
        return reader_fail_with(
            in, "logs have no `for`: `log` waits `within` a time, and `no log` looks back");

    /* What needs a read, a search or the end of an action cannot have `for`. */
    if (out->kind == CONDITION_KEPT || out->kind == CONDITION_FRESH ||
        out->kind == CONDITION_UNSPLIT || out->kind == CONDITION_UNLOGGED ||
        out->kind == CONDITION_QUIET || condition_is_about_action(out)) {
        out->has_default_span = !reader_word(in, "within");
        return out->has_default_span || reader_counted(in, &out->span);
    }

    /* `never leader` without `for` keeps a span of 0, which means endless.  So `for 0` is
     * refused. */
    if (condition_is_never(out)) {
        out->lasting = true;
        if (!reader_word(in, "for"))
            return true;
        return reader_counted(in, &out->span) &&
               (out->span.amount > 0 || reader_fail_with(in, "expected a time longer than 0"));
    }

    if (!in_expect && reader_is(in, "within"))
        return reader_fail_with(in, "only `expect` has a `within`: this waits until it is true");

    const bool needs_for = out->kind == CONDITION_STABLE || out->kind == CONDITION_UNSERVED;
    const bool says_within = in_expect && !needs_for && reader_word(in, "within");
    out->lasting = !says_within && out->kind != CONDITION_LOGGED && reader_word(in, "for");
    out->has_within = in_expect && !out->lasting;
    out->has_default_span = out->has_within && !says_within;
    if (!says_within && !out->lasting)
        return !needs_for;
    if (!reader_counted(in, &out->span))
        return false;

    return !reader_is(in, out->lasting ? "within" : "for") ||
           reader_fail_with(in,
                            "`within` and `for` need a line each: first wait, then let it hold");
}

/* Reads the words of a condition that begins with `first`, a word that several share in an
 * `expect`. reader_word() would insist on the first of those.  Returns CONDITION_NONE if none fits.
 */
static enum condition_kind read_kind_after(struct reader *in, const char *first) {
    const char *prefix = text_temp("%s ", first);
    (void)reader_word(in, first);

    for (unsigned kind = 1; kind < CONDITION_COUNT; kind++) {
        if (text_starts(rows[kind].words, prefix) &&
            reader_word(in, rows[kind].words + strlen(prefix)))
            return (enum condition_kind)kind;
    }

    (void)reader_fail(in);
    return CONDITION_NONE;
}

/* Reads the words of any condition.  Returns CONDITION_NONE, which is kind 0, if none fits. */
static enum condition_kind read_kind(struct reader *in, bool in_expect) {
    static const char *const shared_words[] = { "no", "never", "action" };
    for (size_t i = 0; in_expect && i < COUNT_OF(shared_words); i++) {
        if (reader_is(in, shared_words[i]))
            return read_kind_after(in, shared_words[i]);
    }

    for (unsigned kind = 1; kind < CONDITION_COUNT; kind++) {
        if ((in_expect || !rows[kind].expect_only) && reader_word(in, rows[kind].words))
            return (enum condition_kind)kind;
    }
    return CONDITION_NONE;
}

bool condition_read(struct reader *in, enum condition_place place, struct condition *out) {
    const bool in_expect = place == CONDITION_IN_EXPECT;
    memset(out, 0, sizeof *out);

    out->kind = read_kind(in, in_expect);
    if (out->kind != CONDITION_NONE)
        return (read_arguments(in, out) && read_span(in, in_expect, out)) || reader_fail(in);

    uint8_t node;
    /* `A leads` is another way to write `leader A`.  A node's name is one letter long, and the
     * current word reaches from in->at to in->end. */
    if (in->end - in->at != 1 || !reader_node(in, &node) || !reader_word(in, "leads"))
        return reader_fail(in);

    out->kind = CONDITION_LEADER;
    out->who = set_of(node);
    return read_span(in, in_expect, out) || reader_fail(in);
}

bool condition_parse(const char *text, uint8_t nodes, struct condition *out,
                     struct statement_error *error) {
    struct reader in;
    struct statement statement = { .kind = STATEMENT_WAIT };
    reader_init(&in, text, strlen(text), nodes);
    const bool read =
        condition_read(&in, CONDITION_IN_WAIT, &statement.condition) && reader_end(&in);
    *out = statement.condition;
    *error = in.error;

    return read && statement_check(&statement, nodes, error);
}

int64_t condition_span_us(const struct condition *self, const struct state *state) {
    return self->has_default_span ? state->patience_us
                                  : timers_duration_us(&state->elect.timers, self->span);
}

void condition_print(const struct condition *self, struct text *out) {
    const enum condition_shape shape = rows[self->kind].shape;
    text_add(out, rows[self->kind].words);
    who_print(self->who, self->words.who[WHO], out);
    if (is_given(self, AMONG)) {
        text_add(out, " in");
        who_print(self->among, self->words.who[AMONG], out);
    }

    if (shape == TAKES_ROLE)
        text_addf(out, " %s", self->own_role[0] != '\0' ? self->own_role : roles[self->role].word);
    if (shape == TAKES_SOUGHT)
        reader_print_quoted(self->sought, out);
    if (shape == TAKES_TERM)
        text_addf(out, is_given(self, WHO) ? " >= %u" : " %u", self->term);
    if (shape == TAKES_PROPERTY && self->property != PROPERTY_COUNT)
        text_addf(out, " %s", property_name(self->property));
    if (shape == TAKES_LIMIT)
        text_addf(out, " < %s", short_counted(self->limit).data);
    if (shape == TAKES_DURATION)
        text_addf(out, " %s", short_counted(self->limit).data);
    if (self->lasting && !condition_is_endless(self))
        text_addf(out, " for %s", short_counted(self->span).data);
}

/* ---- watching -------------------------------------------------------------------------------- */

/* Returns how many violations there have been, of all properties. */
static uint64_t count_violations(const struct state *state) {
    uint64_t count = 0;
    for (int i = 0; i < PROPERTY_COUNT; i++)
        count += state->broken[i];
    return count;
}

/* From now on, only later fencings of these nodes count. */
static void forget_fencings(struct condition_watch *self, const struct state *state,
                            struct node_set nodes) {
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(nodes, node))
            self->fence_count[node] = state->node[node].fence_count;
    }
}

/* Returns those of the watch's targets that have been fenced. */
static struct node_set fenced_targets(const struct condition_watch *self,
                                      const struct state *state) {
    struct node_set fenced = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state->node[node].fence_count > self->fence_count[node])
            fenced = set_with(fenced, node);
    }

    return set_and(fenced, self->fence_targets);
}

void condition_watch(struct condition_watch *self, const struct state *state) {
    *self = (struct condition_watch){ .refused = state->refused,
                                      .broken_any = count_violations(state),
                                      .outages_from_us = state->now_us,
                                      .stale_reads = state->stale.count };
    memcpy(self->broken, state->broken, sizeof self->broken);
    forget_fencings(self, state, set_all(NODES_MAX));
    condition_next(self);
}

void condition_next(struct condition_watch *self) {
    self->leader = NODE_NONE;
    self->follower = SET_EMPTY;
    self->since_us = TIME_NEVER;
    self->again_us = TIME_NEVER;
    self->begun_us = TIME_NEVER;
    self->search_number = 0;
    self->fence_targets = SET_EMPTY;
}

void condition_event(struct condition_watch *self, const struct state *state) {
    anchor_event(&self->anchor, state);

    struct outage last = state->availability.last_down;
    if (subject_info[state->subject].reports_work)
        last = state_availability(state, state->now_us).last_down;

    const int64_t too_early_us = time_max(self->outages_from_us - last.from_us, 0);
    last.from_us += too_early_us;
    last.length_us -= too_early_us;
    if (last.length_us > self->outage.length_us)
        self->outage = last;
}

void condition_forget_outages(struct condition_watch *self, int64_t from_us) {
    self->outages_from_us = from_us;
    self->outage = (struct outage){ 0 };
}

void condition_decided(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    self->refused = state->refused;
    if (condition->kind == CONDITION_OUTAGE)
        condition_forget_outages(self, now_us);
    if (condition->kind == CONDITION_FRESH)
        self->stale_reads = state->stale.count;
    if (condition->kind == CONDITION_FENCED)
        forget_fencings(self, state, self->fence_targets);
    if (condition->kind != CONDITION_VIOLATION)
        return;

    self->broken_any = count_violations(state);
    if (condition->property != PROPERTY_COUNT)
        self->broken[condition->property] = state->broken[condition->property];
}

/* Returns the context in which the words of a condition are resolved.  `leader` means whoever
 * leads now; `next`, `others` and the like count from the anchor. */
static struct who_context context_of(const struct condition_watch *watch, const struct state *state,
                                     int64_t now_us) {
    struct who_context context = who_context_now(state, state_leader(state, now_us));
    context.first = set_first(watch->anchor.node);
    context.parts = watch->anchor.parts;
    if (!set_is_empty(watch->follower))
        context.followers = watch->follower;
    return context;
}

/* Returns the nodes that the list, WHO or AMONG, stands for now.  A list that is not given means
 * all nodes. */
static struct node_set resolve(const struct condition *self, int list,
                               const struct condition_watch *watch, const struct state *state,
                               int64_t now_us) {
    if (!is_given(self, list))
        return set_all(state->elect.nodes);

    const struct who_context context = context_of(watch, state, now_us);
    return set_or(list == WHO ? self->who : self->among,
                  who_nodes(&context, self->words.who[list]));
}

bool condition_prepare(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us, struct command *out) {
    *out = (struct command){ .kind = COMMAND_READ };
    if (!condition_is_about_logs(condition))
        return needs_read(condition, state);

    anchor_settle(&self->anchor, &condition->words, state, now_us);
    out->kind = COMMAND_SEARCH_LOG;
    out->who = resolve(condition, WHO, self, state, now_us);
    if (condition->kind != CONDITION_LOGGED)
        out->search_span = condition->kind == CONDITION_QUIET ? SEARCH_LATELY : SEARCH_SO_FAR;
    text_copy(out->sought, sizeof out->sought, condition->sought);
    if (set_is_empty(out->who))
        return false;

    self->search_number = state->log_search.number + 1;
    return true;
}

/* Returns the result of the search that the watch has asked for.  It is incomplete if there were no
 * logs to search, or if another search has taken its place. */
static enum search_result result_of_search(const struct condition *self,
                                           const struct condition_watch *watch,
                                           const struct state *state) {
    const struct log_search *search = &state->log_search;
    if (search->number < watch->search_number)
        return SEARCH_OPEN;

    const bool is_own =
        search->number == watch->search_number && text_equal(search->sought, self->sought);
    return is_own ? search->result : SEARCH_INCOMPLETE;
}

/* Returns the node's status.  Before its first start it counts as a follower, not as down. */
static enum node_status status_of(const struct state *state, uint8_t node, int64_t now_us) {
    return state->node[node].started ? state_status(state, node, now_us) : STATUS_FOLLOWER;
}

/* Returns the node's role in words: its own word, unless it is down, paused or its lease is over.
 */
static const char *role_of(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = status_of(state, node, now_us);
    const char *own = state->node[node].role_name;
    return status == STATUS_FOLLOWER && own[0] != '\0' ? own : status_name(status);
}

/* Does the node have the role that this `role` condition asks for? */
static bool has_role(const struct condition *self, const struct state *state, uint8_t node,
                     int64_t now_us) {
    const enum node_status status = status_of(state, node, now_us);
    const char *role = role_of(state, node, now_us);
    if (self->own_role[0] != '\0')
        return text_equal(role, self->own_role);

    /* The status of a follower also stands for every word that ringleader does not know. */
    if (status == STATUS_FOLLOWER)
        return text_equal(role, roles[self->role].word);
    return roles[self->role].status == status;
}

/* Returns the leaders that can meet `leader`.  One that is paused does not, nor an earlier one that
 * has merely not noticed its successor, unless the condition names it. */
static struct node_set acting_leaders(const struct condition *self,
                                      const struct condition_watch *watch,
                                      const struct state *state, int64_t now_us) {
    const struct node_set acting = set_minus(state_awake(state), watch->anchor.stale);
    return set_and(state_leaders(state, now_us), set_or(acting, self->who));
}

/* Is the node awake and the leader, with no other that is awake in the same term or a later one? */
static bool is_unrivalled(const struct state *state, uint8_t leader, int64_t now_us) {
    const struct node_set awake = set_and(state_leaders(state, now_us), state_awake(state));
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (node != leader && set_has(awake, node) &&
            state->node[node].lease_term >= state->node[leader].lease_term)
            return false;
    }

    return set_has(awake, leader);
}

/* Where many lead: do all of these still, and has no side with other primaries split off? */
static bool primaries_stay(const struct state *state, struct node_set primaries) {
    const struct availability *now = &state->availability;
    return !set_is_empty(primaries) && set_is_empty(set_minus(primaries, now->leaders)) &&
           !now->are_rivals;
}

/* Do the words of a condition against leading stand only for nodes that cannot lead, or for none?
 * Then it would hold whatever the nodes do.  A node that is named is watched whatever its role. */
static bool is_idle_group(const struct condition *self, const struct state *state,
                          struct node_set among) {
    return (self->kind == CONDITION_NO_LEADER || self->kind == CONDITION_NEVER) &&
           self->words.who[AMONG] != 0 && set_is_empty(self->among) &&
           set_is_empty(set_and(among, state_electable(state)));
}

bool condition_is_vacuous(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us) {
    if (condition_is_about_fencing(self))
        return set_is_empty(watch->fence_targets);
    return is_idle_group(self, state, resolve(self, AMONG, watch, state, now_us));
}

/* Have the clients read their writes back since this condition was first checked? */
static bool is_read_back(const struct condition_watch *watch, const struct state *state) {
    return state->writes.checked_us >= watch->begun_us;
}

/* Has the run had a split brain, by its four numbers?  One too short to have a length counts. */
static bool has_split(const struct summary *summary) {
    return summary->split_brain_us > 0 || summary->goes_on[SUMMARY_SPLIT_BRAIN] ||
           summary->is_split_timeless;
}

/* Returns the longest outage since watch->outages_from_us, including one that still goes on. */
static struct outage longest_outage(const struct condition_watch *watch, const struct state *state,
                                    int64_t now_us) {
    /* With clients, outages are the gaps between their successful writes. */
    if (state->has_clients)
        return state_write_outage(state, watch->outages_from_us, now_us);

    const struct availability availability = state_availability(state, now_us);

    /* The cluster is not down, so all outages have ended, and condition_event() has kept the
     * longest. */
    if (!availability_is_down(&availability))
        return watch->outage;

    struct outage open = availability.last_down;
    open.from_us = time_max(open.from_us, watch->outages_from_us);
    open.length_us = now_us - open.from_us;
    return open.length_us > watch->outage.length_us ? open : watch->outage;
}

/* Tells whether the condition is true at this instant, regardless of its span.  Sets
 * watch->again_us if time alone may change the answer at a moment that state_next_change() does
 * not know. */
static bool holds(const struct condition *self, struct condition_watch *watch,
                  const struct state *state, int64_t now_us) {
    const struct node_set who = resolve(self, WHO, watch, state, now_us);
    const struct node_set among = resolve(self, AMONG, watch, state, now_us);
    const struct node_set leaders = set_and(among, state_leaders(state, now_us));
    const int64_t limit_us = timers_duration_us(&state->elect.timers, self->limit);
    struct node_set found = SET_EMPTY;
    watch->again_us = TIME_NEVER;

    switch (self->kind) {
    case CONDITION_LEADER:
        found = set_and(leaders, acting_leaders(self, watch, state, now_us));
        return !set_is_empty(set_and(found, who));
    case CONDITION_NO_LEADER:
        /* A list whose words stand for nobody yet, for want of a leader, proves nothing. */
        return set_is_empty(leaders) && !is_idle_group(self, state, among);
    case CONDITION_SINGLE:
        found = set_and(leaders, state_awake(state));
        return !set_is_empty(found) && !state_leaders_conflict(state, found);
    case CONDITION_UNSPLIT: {
        if (subject_info[state->subject].reports_work && now_us < watch->begun_us + WORK_LAG_US) {
            watch->again_us = watch->begun_us + WORK_LAG_US;
            return false; /* the latest work is not known yet */
        }
        if (state->has_clients && !is_read_back(watch, state))
            return false;

        const struct summary summary = summary_of(state, now_us);
        return summary.split_brain_us == 0 && !has_split(&summary);
    }
    case CONDITION_NEVER:
        return set_is_empty(leaders); /* its words may mean nobody yet, but not at its end */
    case CONDITION_FENCED:
        found = fenced_targets(watch, state);
        return !set_is_empty(found) &&
               (!is_given(self, WHO) || set_equal(found, watch->fence_targets));
    case CONDITION_UNFENCED:
        return set_is_empty(fenced_targets(watch, state));
    case CONDITION_STABLE:
        if (state->has_many_leaders)
            return primaries_stay(state, watch->primaries);
        return watch->leader != NODE_NONE && is_unrivalled(state, watch->leader, now_us);
    case CONDITION_AGREEMENT:
        return agreement_holds(state, among, now_us, &watch->again_us) &&
               set_is_empty(agreement_strays(state, among, self->among, now_us));
    case CONDITION_READY:
        return recovery_is_ready(state, who, now_us, &watch->again_us);
    case CONDITION_FRESH: /* clients that have never had an answer have shown nothing */
        return is_read_back(watch, state) && state->stale.lookups > 0 &&
               state->stale.count == watch->stale_reads;
    case CONDITION_ROLE:
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            if (set_has(who, node) && !has_role(self, state, node, now_us))
                return false;
        }
        return !set_is_empty(who);
    case CONDITION_TERM:
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            const uint32_t term = term_number(state->node[node].term);
            /* The term of a node that is starting is still that of its last life. */
            const bool starts = text_equal(role_of(state, node, now_us), ROLE_NAME_STARTING);
            if (set_has(who, node) && term != TERM_NONE && term >= self->term && !starts)
                found = set_with(found, node);
        }

        /* With WHO, each of them must have reached the term; without it, any node will do. */
        return !set_is_empty(found) && (!is_given(self, WHO) || set_equal(found, who));
    case CONDITION_LEASE:
        for (uint8_t node = 0; node < state->elect.nodes; node++) {
            const int64_t lease_us = state->node[node].lease_us;
            if (lease_us == TIME_PAST || lease_us == TIME_NEVER)
                continue; /* it has no lease, or one without an end */
            if (lease_us - now_us < limit_us)
                return true;

            /* The first moment at which less than the limit is left of this lease. */
            watch->again_us = time_min(watch->again_us, lease_us - limit_us + 1);
        }
        return false;
    case CONDITION_VIOLATION:
        if (self->property == PROPERTY_COUNT)
            return count_violations(state) > watch->broken_any;
        return state->broken[self->property] > watch->broken[self->property];
    case CONDITION_WRITE_REFUSED:
        return state->refused > watch->refused;
    case CONDITION_LOGGED:
        return result_of_search(self, watch, state) == SEARCH_FOUND;
    case CONDITION_UNLOGGED:
    case CONDITION_QUIET:
        return result_of_search(self, watch, state) == SEARCH_ABSENT;
    case CONDITION_SUCCEEDS:
    case CONDITION_FAILS:
        found =
            self->kind == CONDITION_FAILS ? state->last_call.failed : state->last_call.succeeded;
        return !set_is_empty(found) && set_equal(found, state->last_call.nodes);
    case CONDITION_KEPT:
        return is_read_back(watch, state) && state->writes.lost == 0;
    case CONDITION_OUTAGE: {
        if (state->has_clients) {
            /* A shorter time than WRITES_GAP_US between two writes is no outage, so look again
             * then. */
            watch->again_us = now_us + WRITES_GAP_US;
            return is_read_back(watch, state) &&
                   longest_outage(watch, state, now_us).length_us < limit_us;
        }

        const struct availability current = state_availability(state, now_us);
        /* Only its next work shows that a service has not just stopped working. */
        if (subject_info[state->subject].reports_work && !set_is_empty(current.able) &&
            work_cost(&state->work, now_us).worked_us < time_min(watch->begun_us, now_us)) {
            watch->again_us = current.until_us;
            return false;
        }
        if (!set_is_empty(current.able))
            return watch->outage.length_us < limit_us;
        if (!availability_is_down(&current)) {
            watch->again_us = state_first_leader_due_us(state, limit_us);
            return false;
        }

        /* The outage goes on, and may yet become too long. */
        watch->again_us =
            time_plus(time_max(current.last_down.from_us, watch->outages_from_us), limit_us);
        return false;
    }
    case CONDITION_WRITES: /* both are judged in hindsight, by look_for_writes() */
    case CONDITION_UNSERVED:
    case CONDITION_NONE:
    case CONDITION_COUNT:
        break;
    }

    UNREACHABLE();
}

/* Returns until when it may be only old or assumed reports that make the condition true, or
 * TIME_PAST.  The roles of a real system are those from before a fault until it is asked again.  A
 * program that starts is assumed to be a follower in its old term until it answers. */
static int64_t doubtful_until_us(const struct condition *self, const struct state *state,
                                 int64_t now_us) {
    const struct subject_info *subject = &subject_info[state->subject];
    const bool is_reported = self->kind == CONDITION_ROLE && !asks_for(self, STATUS_DOWN) &&
                             !asks_for(self, STATUS_PAUSED);
    if (subject->is_polled) {
        const bool rests_on_roles = is_reported || self->kind == CONDITION_LEADER ||
                                    self->kind == CONDITION_AGREEMENT ||
                                    self->kind == CONDITION_READY || self->kind == CONDITION_SINGLE;
        return rests_on_roles ? state->disturbed_us + FRESH_ROLES_US : TIME_PAST;
    }

    if (!subject->speaks_node_protocol)
        return TIME_PAST;
    if (self->kind == CONDITION_AGREEMENT && !set_is_empty(state_silent(state, now_us)))
        return state->disturbed_us + state_news_us(state);
    if (!asks_for(self, STATUS_FOLLOWER) && self->kind != CONDITION_TERM)
        return TIME_PAST;

    int64_t started_us = 0;
    for (uint8_t node = 0; node < state->elect.nodes; node++)
        started_us = time_max(started_us, state->node[node].revived_us);
    return started_us + state_news_us(state);
}

/* Returns when the condition comes true if it goes on holding, or TIME_NEVER if it does not hold.
 * One that held already when its line began waits for fresh reports, as far as its `within`
 * allows. */
static int64_t due_us(const struct condition *self, const struct condition_watch *watch,
                      const struct state *state, int64_t now_us) {
    const int64_t span_us = condition_span_us(self, state);
    if (condition_is_endless(self))
        return TIME_NEVER;
    if (self->lasting)
        return time_plus(watch->since_us, span_us);
    if (watch->since_us != watch->begun_us)
        return watch->since_us;

    const int64_t fresh_us = doubtful_until_us(self, state, now_us);
    return time_max(watch->since_us, time_min(fresh_us, watch->begun_us + span_us));
}

/* Does for `writes` what condition_look() does.  Its nodes are those that WHO stands for when it
 * first stands for any.  It holds until a pause is known, so only an `expect` with `for` fails
 * before its end. */
static int64_t look_for_writes(struct condition_watch *self, const struct condition *condition,
                               const struct state *state, int64_t now_us) {
    const int64_t span_us = condition_span_us(condition, state);
    struct write_demand *demand = &self->demand;
    const bool is_negated = condition->kind == CONDITION_UNSERVED; /* of `writes within` */
    if (self->begun_us == TIME_NEVER) {
        self->begun_us = now_us;
        *demand = (struct write_demand){
            .from_us = now_us,
            .by_us = condition->has_within || is_negated ? now_us + span_us : TIME_NEVER,
            .for_us = condition->lasting && !is_negated ? span_us : 0,
        };
    }

    if (is_given(condition, WHO) && set_is_empty(demand->who)) {
        demand->who = resolve(condition, WHO, self, state, now_us);
        if (set_is_empty(demand->who))
            return TIME_NEVER;
    }

    recovery_note_writes(state, demand);
    if (is_negated) {
        const bool has_none = recovery_lacks_writes(state, demand, NULL);
        self->since_us = has_none ? self->begun_us : TIME_NEVER;
        self->again_us = demand->by_us + WRITES_LAG_US;
        return has_none && now_us >= self->again_us ? now_us : TIME_NEVER;
    }

    self->since_us = recovery_has_paused(state, demand, now_us) ? TIME_NEVER : self->begun_us;
    self->again_us = now_us + WRITES_GAP_US;
    return recovery_has_writes(state, demand) ? now_us : TIME_NEVER;
}

int64_t condition_look(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    anchor_settle(&self->anchor, &condition->words, state, now_us);
    if (condition_is_about_writes(condition))
        return look_for_writes(self, condition, state, now_us);

    /* A node that is fenced loses the role by which it was named. */
    if (condition_is_about_fencing(condition) && set_is_empty(self->fence_targets)) {
        self->fence_targets = resolve(condition, WHO, self, state, now_us);
        if (condition->kind == CONDITION_UNFENCED)
            forget_fencings(self, state, self->fence_targets);
    }

    /* Were `follower` chosen anew all the time, no follower could ever be seen to lead. */
    if (condition->lasting && set_is_empty(self->follower)) {
        const struct who_context context = context_of(self, state, now_us);
        self->follower = who_nodes(&context, 1u << WHO_FOLLOWER);
    }

    if (self->begun_us == TIME_NEVER)
        self->begun_us = now_us;

    /* It has held from since_us until now, so a stretch that is complete by now counts even if the
     * condition has just become false.  Otherwise a new stretch may begin, with the current
     * leader.  holds() is asked again because `stable` depends on self->leader. */
    int64_t true_us = due_us(condition, self, state, now_us);
    if (self->since_us == TIME_NEVER || !holds(condition, self, state, now_us)) {
        self->leader = state_leader(state, now_us);
        self->primaries = state->availability.leaders;
        self->since_us = holds(condition, self, state, now_us) ? now_us : TIME_NEVER;
        if (true_us > now_us)
            true_us = due_us(condition, self, state, now_us);
    }

    if (true_us <= now_us)
        return true_us;

    self->again_us = time_min(self->again_us, true_us);
    return TIME_NEVER;
}

bool condition_is_lost(const struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    if (condition_is_about_logs(condition))
        return result_of_search(condition, self, state) != SEARCH_OPEN;
    if (condition_is_about_action(condition))
        return set_equal(state->last_call.ended, state->last_call.nodes);
    if (condition->kind == CONDITION_KEPT)
        return is_read_back(self, state) && state->writes.lost > 0;
    if (condition->kind == CONDITION_FRESH)
        return is_read_back(self, state) && state->stale.count > self->stale_reads;
    if (condition->kind == CONDITION_UNSPLIT) {
        const struct summary summary = summary_of(state, now_us);
        return has_split(&summary) || (summary.split_brain_us == SUMMARY_UNMEASURED &&
                                       summary.leadership != LEADERSHIP_NEVER &&
                                       (!state->has_clients || is_read_back(self, state)));
    }
    if (condition->kind != CONDITION_OUTAGE)
        return false;

    const int64_t limit_us = timers_duration_us(&state->elect.timers, condition->limit);
    return longest_outage(self, state, now_us).length_us >= limit_us ||
           now_us >= state_first_leader_due_us(state, limit_us);
}

int64_t condition_again_us(const struct condition_watch *self, const struct state *state,
                           int64_t now_us) {
    const int64_t change_us = state_next_change(state, now_us);
    return self->again_us > now_us ? time_min(self->again_us, change_us) : change_us;
}

/* ---- why not? -------------------------------------------------------------------------------- */

/* Does one of these nodes lead although it does not reach a majority? */
static bool leads_in_minority(const struct state *state, struct node_set nodes, int64_t now_us) {
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(nodes, node) && state_leads(state, node, now_us) &&
            !state_is_majority(state, state_component(state, node)))
            return true;
    }

    return false;
}

struct condition_span condition_failed_span(const struct condition *self,
                                            const struct condition_watch *watch,
                                            const struct state *state, int64_t from_us,
                                            int64_t now_us) {
    const struct condition_span timeless = { .lacks_leader = false };
    const bool lacks_leader = self->kind == CONDITION_NONE || self->kind == CONDITION_LEADER ||
                              self->kind == CONDITION_AGREEMENT || self->kind == CONDITION_STABLE ||
                              self->kind == CONDITION_WRITES || self->kind == CONDITION_SINGLE;
    if (self->kind == CONDITION_FRESH && state->stale.count > watch->stale_reads)
        return timeless;
    if ((self->kind == CONDITION_UNSPLIT || condition_is_about_logs(self) ||
         condition_is_about_action(self)) &&
        condition_is_lost(watch, self, state, now_us))
        return timeless;
    if (self->kind == CONDITION_KEPT && state->writes.lost > 0)
        return timeless;

    /* Slowness can cause an election, but cannot let a minority win it. */
    if (self->kind == CONDITION_NEVER &&
        leads_in_minority(state, resolve(self, AMONG, watch, state, now_us), now_us))
        return timeless;

    if (self->kind == CONDITION_OUTAGE) {
        const struct outage outage = longest_outage(watch, state, now_us);
        const int64_t limit_us = timers_duration_us(&state->elect.timers, self->limit);
        if (outage.length_us >= limit_us)
            return (struct condition_span){ outage.from_us, outage.from_us + limit_us, true };
    }

    /* What had to last was broken by something of the last moments, not of all that time. */
    if (self->lasting)
        from_us = time_max(now_us - state->elect.timers.vote_timeout_us, 0);
    return (struct condition_span){ time_min(from_us, now_us - 1), now_us, lacks_leader };
}

/* Adds who leads, and in which term. */
static void describe_leaders(const struct state *state, int64_t now_us, struct text *out) {
    const struct node_set leaders = state_leaders(state, now_us);
    if (set_is_empty(leaders))
        text_add(out, "nobody leads");

    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!set_has(leaders, node))
            continue;
        text_addf(out, "%s%s leads", node == set_first(leaders) ? "" : ", ", node_name(node));
        /* This adds " in term 3", or nothing if the leader reports no term. */
        term_describe(" in ", state->node[node].lease_term, out);
        if (state->node[node].paused)
            text_add(out, " but is paused");
    }
}

/* Adds why the nodes that lead do not meet a `leader` condition, where that is not plain. */
static void explain_leader(const struct condition *self, const struct condition_watch *watch,
                           const struct state *state, int64_t now_us, struct text *out) {
    const struct anchor *anchor = &watch->anchor;
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set among = resolve(self, AMONG, watch, state, now_us);
    const struct node_set stale = set_and(set_and(leaders, among), anchor->stale);
    if (!set_is_empty(stale))
        text_addf(out, "; %s led already before the fault", short_set(stale).data);

    const uint8_t old = set_first(set_minus(anchor->node, among));
    if (self->words.who[AMONG] == 0 || old == NODE_NONE || !anchor->is_deposed ||
        set_is_empty(set_and(among, state_electable(state))))
        return;

    /* A real system's new leader is often seen to give way before the old one is seen to lead. */
    const bool has_given_way = self->lasting && set_is_empty(leaders) && now_us > watch->begun_us &&
                               state->node[old].live && state->node[old].revived_us != TIME_PAST;
    if (set_has(leaders, old))
        text_add(out, "; the old leader has taken the lead back, which is right only where "
                      "preemption is intended");
    else if (has_given_way)
        text_addf(
            out,
            "; the new leader gave up after the old leader %s had returned, as with preemption",
            node_name(old));
}

/* Adds, in parentheses, why a condition about logs has failed. */
static void explain_search(const struct condition_watch *watch, const struct state *state,
                           struct text *out) {
    text_add(out, " (");
    if (watch->search_number == 0)
        text_add(out, "its words stand for no node");
    else if (state->log_search.number > watch->search_number)
        text_add(out, "another search has ended this one");
    else if (state->log_search.number < watch->search_number)
        text_add(out, "there was no time to search");
    else
        log_search_describe(&state->log_search, out);
    text_add_char(out, ')');
}

/* Adds, in parentheses, why a condition about fencing has failed. */
static void explain_fencing(const struct condition *self, const struct condition_watch *watch,
                            const struct state *state, struct text *out) {
    const struct node_set fenced = fenced_targets(watch, state);
    const uint8_t first = set_first(fenced);

    if (set_is_empty(watch->fence_targets))
        text_add(out, " (its words stand for no node)");
    else if (self->kind == CONDITION_UNFENCED && first != NODE_NONE)
        text_addf(out, " (%s has fenced %s)", node_name(state->node[first].fenced_by),
                  node_name(first));
    else
        text_addf(out, " (no new fencing of %s)",
                  short_names(set_minus(watch->fence_targets, fenced)).data);
}

/* Adds, in parentheses, why a condition about the last action has failed. */
static void explain_action(const struct condition *self, const struct last_call *call,
                           struct text *out) {
    const struct node_set running = set_minus(call->nodes, call->ended);
    if (set_is_empty(call->nodes))
        text_add(out, " (no action has been called)");
    else if (!set_is_empty(running))
        text_addf(out, " (it still runs on %s)", short_names(running).data);
    else if (self->kind == CONDITION_FAILS && !set_is_empty(call->succeeded))
        text_addf(out, " (it has succeeded on %s)", short_names(call->succeeded).data);
    else
        text_addf(out, " (%s)", call->news);
}

/* Does the condition have a list of nodes that is empty, like `others` before the first leader? */
static bool means_nobody(struct node_set who, struct node_set among) {
    return set_is_empty(who) || set_is_empty(among);
}

void condition_explain(const struct condition *self, const struct condition_watch *watch, bool met,
                       const struct state *state, int64_t now_us, struct text *out) {
    const struct node_set who = resolve(self, WHO, watch, state, now_us);
    const struct node_set among = resolve(self, AMONG, watch, state, now_us);
    const struct node_set leaders = state_leaders(state, now_us);
    const struct who_context context = context_of(watch, state, now_us);
    if (met && self->kind == CONDITION_AGREEMENT)
        agreement_add_caveat(state, among, now_us, out);
    if (met)
        return;

    if (condition_is_about_logs(self)) {
        explain_search(watch, state, out);
        return;
    }

    if (condition_is_about_action(self)) {
        explain_action(self, &state->last_call, out);
        return;
    }

    if (condition_is_about_fencing(self)) {
        explain_fencing(self, watch, state, out);
        return;
    }

    if (means_nobody(who, among) && set_is_empty(watch->anchor.node)) {
        text_add(out, " (words like `others` stand for no node until there has been a leader)");
        return;
    }

    text_add(out, " (");
    describe_leaders(state, now_us, out);
    if (means_nobody(who, among))
        text_addf(out, "; its words stand for no node%s",
                  who_lacks_minority(&context, &self->words) ? WHO_NO_MINORITY : "");
    else if (is_idle_group(self, state, among))
        text_addf(out, "; this tests nothing, as %s cannot lead", short_names(among).data);
    if (self->kind == CONDITION_AGREEMENT)
        agreement_add_reasons(state, among, now_us, out);
    agreement_add_strays(state, among, self->among, now_us, out);
    if (self->kind == CONDITION_LEADER)
        explain_leader(self, watch, state, now_us, out);

    if (self->kind == CONDITION_READY)
        recovery_add_unready(state, who, now_us, out);
    if (self->kind == CONDITION_WRITES && !means_nobody(who, among))
        recovery_add_unserved(state, &watch->demand, out);
    if (self->kind == CONDITION_UNSERVED && !means_nobody(who, among))
        (void)recovery_lacks_writes(state, &watch->demand, out);

    if (self->kind == CONDITION_UNSPLIT && condition_is_lost(watch, self, state, now_us)) {
        const struct summary summary = summary_of(state, now_us);
        text_add(out, "; ");
        summary_describe_number(&summary, SUMMARY_SPLIT_BRAIN, out);
    } else if (self->kind == CONDITION_FRESH && is_read_back(watch, state)) {
        text_add(out, state->stale.lookups > 0 ? "; " : "; no `lookup` was answered");
        if (state->stale.lookups > 0)
            stale_describe(state->stale.count, &state->stale.longest, out);
    } else if (needs_read(self, state)) {
        text_add(out, is_read_back(watch, state) ? "; " : "; not read back: ");
        writes_describe(&state->writes, out);
    }

    if (self->kind == CONDITION_OUTAGE && state->availability.failovers.leader == NODE_NONE) {
        text_add(out, "; no first leader was elected");
    } else if (self->kind == CONDITION_OUTAGE) {
        const struct outage longest = longest_outage(watch, state, now_us);
        text_addf(out, "; the cluster was down for %s", short_time(longest.length_us).data);
        outage_describe(&longest, out);
    }

    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const struct state_node *node_state = &state->node[node];
        const char *name = node_name(node);
        const bool starts = text_equal(role_of(state, node, now_us), ROLE_NAME_STARTING);
        if (!set_has(who, node))
            continue;
        if (self->kind == CONDITION_LEASE && set_has(leaders, node) &&
            node_state->lease_us != TIME_NEVER)
            text_addf(out, "; its lease lasts %s", short_time(node_state->lease_us - now_us).data);
        else if (self->kind == CONDITION_LEASE && set_has(leaders, node))
            text_add(out, "; it reports no lease");
        else if (self->kind == CONDITION_ROLE || (self->kind == CONDITION_TERM && starts))
            text_addf(out, "; %s is %s", name, role_of(state, node, now_us));
        else if (self->kind == CONDITION_TERM && node_state->term == TERM_NONE)
            text_addf(out, "; %s reports no term", name);
        else if (self->kind == CONDITION_TERM)
            text_addf(out, "; %s is in term %s", name, short_term(node_state->term).data);
    }

    if (nearest_role(self) != NULL)
        text_addf(out, "; did you mean `%s`?", nearest_role(self));
    text_add_char(out, ')');
}
