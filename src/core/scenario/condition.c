/* Conditions such as `leader in A B` or `lease < 200ms`: their syntax, whether they hold, and
 * why not.
 *
 * A condition has up to two lists of nodes, WHO and AMONG (`in ...`).  Each consists of names,
 * and of words such as `leader` that are resolved when it is checked.  Its span is the D of `for
 * D` (it is then "lasting") or of `within D`.  A watch is the state of one wait for a condition;
 * `state` is the cluster as the events so far describe it.
 */
#include "core/scenario/condition.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/timers.h"
#include "core/scenario/agreement.h"
#include "core/scenario/anchor.h"
#include "core/scenario/recovery.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"

const struct condition_info condition_info[] = {
#define X(symbol, words, takes, bits, rest, help)                                                  \
    [CONDITION_##                                                                                  \
        symbol] = { words, words rest, help, .shape = ARGUMENTS_##takes, .traits = (bits) },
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

/* Nodes that are polled are asked five times a second, so by then each has been asked anew. */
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

bool condition_is_known(const struct condition *self, const struct subject *subject,
                        struct statement_error *error) {
    if (!subject_has_condition(subject, self, error))
        return false;
    if (self->own_role[0] == '\0' || subject->reports_roles)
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

const char *condition_unsuitable(const struct condition *self, const struct trace_header *run) {
    if (run->subject->has_known_rules)
        return NULL;
    if (self->kind == CONDITION_WRITE_REFUSED)
        return "only leaders of the built-in election write to a shared resource; the nodes run "
               "programs";

    if (asks_for(self, STATUS_PRE_CANDIDATE))
        return "a program that requests votes is a `candidate`";

    if (condition_property(self) >= PROPERTY_OWN ||
        property_applies(self->property, run->subject, run->elect.policy))
        return NULL;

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

    out->words.who[WHO] = who_read_word(in, 0, condition_info_of(out)->shape == ARGUMENTS_ROLE);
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
    switch (condition_info_of(out)->shape) {
    case ARGUMENTS_NOTHING:
        return true;
    case ARGUMENTS_LEADER:
        (void)read_who(in, false, out); /* fall through */
    case ARGUMENTS_GROUP:
        if (!reader_word(in, "in"))
            return true;
        in->named = SET_EMPTY; /* `leader A in A B` is fine */
        return who_read(in, AMONG, &out->words, &out->among);
    case ARGUMENTS_NODES:
        (void)read_who(in, true, out);
        return true;
    case ARGUMENTS_TEXT:
        (void)read_who(in, true, out);
        return reader_quoted(in, out->text, sizeof out->text);
    case ARGUMENTS_ROLE:
        if (!read_who(in, true, out))
            return false;
        for (out->role = 0; out->role < ROLE_WORDS; out->role++) {
            if (reader_word(in, roles[out->role].word))
                return true;
        }
        return read_own_role(in, out);
    case ARGUMENTS_TERM:
        if (read_who(in, true, out) && !reader_word(in, ">="))
            return false;
        if (!reader_int(in, "a term from 1 to 4294967295", 1, UINT32_MAX, &term))
            return false;
        out->term = (uint32_t)term;
        return true;
    case ARGUMENTS_LIMIT:
        return reader_word(in, "<") && reader_counted(in, &out->limit);
    case ARGUMENTS_PROPERTY:
        out->property = PROPERTY_COUNT; /* without a name, any property is meant */
        for (enum property i = 0; i < properties_in_use() && out->property == PROPERTY_COUNT; i++) {
            if (reader_word(in, property_name(i)))
                out->property = i;
        }

        return true;
    case ARGUMENTS_DURATION:
        return reader_counted(in, &out->limit);
    }

    UNREACHABLE();
}

/* Reads the trailing `for D` or `within D`.  `in_expect` says that the condition belongs to an
 * `expect`, which alone may have `within`. */
static bool read_span(struct reader *in, bool in_expect, struct condition *out) {
    if (reader_is(in, "or"))
        return reader_fail_with(in, "conditions have no `or`: ask for one thing in each line");

    /* `outage below D` has no span: it is decided by its limit. */
    if (out->kind == CONDITION_OUTAGE)
        return true;

    const char *no_for = condition_info_of(out)->no_for;
    if (no_for != NULL && reader_is(in, "for"))
        return reader_fail_with(in, no_for);

    if (condition_has(out, LOOKS_BACK)) {
        if (!in_expect)
            return true;

        out->has_default_span = !reader_word(in, "within");
        return out->has_default_span || reader_counted(in, &out->span);
    }

    /* `never leader` without `for` keeps a span of 0, which means endless.  So `for 0` is
     * refused. */
    if (condition_has(out, SAYS_NEVER)) {
        out->lasting = true;
        if (!reader_word(in, "for"))
            return true;
        return reader_counted(in, &out->span) &&
               (out->span.amount > 0 || reader_fail_with(in, "expected a time longer than 0"));
    }

    if (!in_expect && reader_is(in, "within"))
        return reader_fail_with(in, "only `expect` has a `within`: this waits until it is true");

    const bool needs_for = condition_has(out, NEEDS_FOR);
    const bool says_within = in_expect && !needs_for && reader_word(in, "within");
    out->lasting = !says_within && no_for == NULL && reader_word(in, "for");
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

/* Returns the nth condition's words if it may stand in this place, and otherwise "". */
static const char *words_in(enum condition_place place, int nth) {
    const struct condition_info *info = subjects_condition(nth);
    return place == CONDITION_IN_EXPECT || (info->traits & EXPECT_ONLY) == 0 ? info->words : "";
}

/* Reads the words of any condition.  Returns its number for subjects_condition(), or -1.  Several
 * may begin with the same word, such as `no`, so that one is read on its own. */
static int read_words(struct reader *in, enum condition_place place) {
    struct text first = text_local(STATEMENT_MESSAGE_BYTES);
    text_add_n(&first, in->text + in->at, in->end - in->at);
    text_add_char(&first, ' ');
    bool has_read_first = false;

    for (int nth = 0; subjects_condition(nth) != NULL; nth++) {
        const char *words = words_in(place, nth), *skipped;
        if (text_starts(words, first.data)) {
            if (!has_read_first)
                (void)reader_any(in, &skipped);
            has_read_first = true;
            if (reader_word(in, words + first.length))
                return nth;
        } else if (!has_read_first && words[0] != '\0' && reader_word(in, words)) {
            return nth;
        }
    }

    if (has_read_first)
        (void)reader_fail(in);
    return -1;
}

bool condition_read(struct reader *in, enum condition_place place, struct condition *out) {
    const bool in_expect = place == CONDITION_IN_EXPECT;
    memset(out, 0, sizeof *out);

    const int nth = read_words(in, place);
    if (nth >= 0) {
        out->kind = nth + 1 < CONDITION_OWN ? (enum condition_kind)(nth + 1) : CONDITION_OWN;
        if (out->kind == CONDITION_OWN)
            out->own_info = subjects_condition(nth);
        return (read_arguments(in, out) && read_span(in, in_expect, out)) || reader_fail(in);
    }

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
    const enum condition_shape shape = condition_info_of(self)->shape;
    text_add(out, condition_info_of(self)->words);
    who_print(self->who, self->words.who[WHO], out);
    if (is_given(self, AMONG)) {
        text_add(out, " in");
        who_print(self->among, self->words.who[AMONG], out);
    }

    if (shape == ARGUMENTS_ROLE)
        text_addf(out, " %s", self->own_role[0] != '\0' ? self->own_role : roles[self->role].word);
    if (shape == ARGUMENTS_TEXT)
        reader_print_quoted(self->text, out);
    if (shape == ARGUMENTS_TERM)
        text_addf(out, is_given(self, WHO) ? " >= %u" : " %u", self->term);
    if (shape == ARGUMENTS_PROPERTY && self->property != PROPERTY_COUNT)
        text_addf(out, " %s", property_name(self->property));
    if (shape == ARGUMENTS_LIMIT)
        text_addf(out, " < %s", short_counted(self->limit).data);
    if (shape == ARGUMENTS_DURATION)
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

void condition_watch(struct condition_watch *self, const struct state *state) {
    *self = (struct condition_watch){ .refused = state->refused,
                                      .broken_any = count_violations(state),
                                      .outages_from_us = state->now_us };
    memcpy(self->broken, state->broken, sizeof self->broken);
    condition_next(self);

    const struct subject_scenario *own = subject_scenario_of(state->subject);
    if (own->begin_watch != NULL)
        own->begin_watch(self, state);
}

void condition_next(struct condition_watch *self) {
    self->leader = NODE_NONE;
    self->follower = SET_EMPTY;
    self->since_us = TIME_NEVER;
    self->again_us = TIME_NEVER;
    self->begun_us = TIME_NEVER;
    self->has_requested = false;
    self->checks_health = false;
}

static const struct condition_meter *meter_of(const struct state *state) {
    static const struct condition_meter empty;
    const struct subject_scenario *part = subject_scenario_of(state->subject);
    return part->meter != NULL ? part->meter(state) : &empty;
}

/* Returns NULL if roles say all about the nodes' health. */
static const struct condition_health *health_checks(const struct state *state) {
    return subject_scenario_of(state->subject)->health;
}

void condition_event(struct condition_watch *self, const struct state *state) {
    anchor_event(&self->anchor, state);

    struct outage last = state->availability.last_down;
    if (meter_of(state)->replaces_outages)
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

/* Returns the judge of a subject's own condition, or an empty one. */
static const struct condition_judge *judge_of(const struct condition *self) {
    static const struct condition_judge empty;
    return self->kind == CONDITION_OWN ? self->own_info->judge : &empty;
}

static struct condition_query query_of(const struct condition *self,
                                       const struct condition_watch *watch,
                                       const struct state *state, int64_t now_us) {
    return (struct condition_query){ .condition = self,
                                     .state = state,
                                     .now_us = now_us,
                                     .has_who = is_given(self, WHO),
                                     .who = resolve(self, WHO, watch, state, now_us) };
}

static enum condition_outlook own_outlook(const struct condition *self,
                                          const struct condition_watch *watch,
                                          const struct state *state, int64_t now_us) {
    if (judge_of(self)->outlook == NULL)
        return OUTLOOK_OPEN;

    const struct condition_query query = query_of(self, watch, state, now_us);
    return judge_of(self)->outlook(&query, watch);
}

bool condition_prepare(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us, struct command *out) {
    if (judge_of(condition)->prepare != NULL) {
        anchor_settle(&self->anchor, &condition->words, state, now_us);
        const struct condition_query query = query_of(condition, self, state, now_us);
        return judge_of(condition)->prepare(&query, self, out);
    }

    self->checks_health = condition->kind == CONDITION_READY && health_checks(state) != NULL;
    if (self->checks_health)
        return health_checks(state)->request(state, out);

    const struct condition_meter *meter = meter_of(state);
    const bool is_metered =
        condition->kind == CONDITION_OUTAGE || condition->kind == CONDITION_UNSPLIT;
    self->has_requested = is_metered && meter->request != NULL && meter->request(state, out);
    return self->has_requested;
}

static void note_expected_role(struct condition_watch *self, struct node_set who,
                               const char *role) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(who, node))
            text_copy(self->expected_role[node], sizeof self->expected_role[node], role);
    }
}

struct node_set condition_in_expected_role(const struct condition_watch *self,
                                           const struct state *state) {
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const char *role = self->expected_role[node];
        if (role[0] != '\0' && text_equal(role, state->node[node].role_name))
            found = set_with(found, node);
    }

    return found;
}

void condition_decided(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    self->refused = state->refused;
    self->has_requested = false;
    if (condition->kind == CONDITION_OUTAGE)
        condition_forget_outages(self, now_us);
    if (condition->kind == CONDITION_ROLE)
        note_expected_role(self, resolve(condition, WHO, self, state, now_us), condition->own_role);

    if (judge_of(condition)->decided != NULL) {
        const struct condition_query query = query_of(condition, self, state, now_us);
        judge_of(condition)->decided(&query, self);
    }

    if (condition->kind != CONDITION_VIOLATION)
        return;

    self->broken_any = count_violations(state);
    if (condition->property != PROPERTY_COUNT)
        self->broken[condition->property] = state->broken[condition->property];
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
    const struct node_set awake = state_awake_leaders(state, now_us);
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
    if (self->kind == CONDITION_OWN)
        return own_outlook(self, watch, state, now_us) == OUTLOOK_VACUOUS;
    return is_idle_group(self, state, resolve(self, AMONG, watch, state, now_us));
}

/* Has the subject's meter, if it has one, caught up with the beginning of the watch? */
static bool has_caught_up(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us, int64_t *again_us) {
    if (meter_of(state)->has_caught_up == NULL)
        return true;

    const struct condition_query query = query_of(self, watch, state, now_us);
    return meter_of(state)->has_caught_up(&query, watch, again_us);
}

/* Has the run had a split brain, by its four numbers?  One too short to have a length counts. */
static bool has_split(const struct summary *summary) {
    return summary->split_brain_us > 0 || summary->goes_on[SUMMARY_SPLIT_BRAIN] ||
           summary->is_split_timeless;
}

/* Returns the longest outage since watch->outages_from_us, including one that still goes on. */
static struct outage longest_outage(const struct condition_watch *watch, const struct state *state,
                                    int64_t now_us) {
    if (watch->has_requested)
        return meter_of(state)->longest_outage(state, watch->outages_from_us, now_us);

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
        if (!has_caught_up(self, watch, state, now_us, &watch->again_us))
            return false;

        const struct summary summary = summary_of(state, now_us);
        return summary.split_brain_us == 0 && !has_split(&summary);
    }
    case CONDITION_NEVER:
        return set_is_empty(leaders); /* its words may mean nobody yet, but not at its end */
    case CONDITION_STABLE:
        if (state->has_many_leaders)
            return primaries_stay(state, watch->primaries);
        return watch->leader != NODE_NONE && is_unrivalled(state, watch->leader, now_us);
    case CONDITION_AGREEMENT:
        return agreement_holds(state, among, now_us, &watch->again_us) &&
               set_is_empty(agreement_strays(state, among, self->among, now_us));
    case CONDITION_READY:
        return recovery_is_ready(state, who, now_us, &watch->again_us);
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
    case CONDITION_OUTAGE: {
        if (!has_caught_up(self, watch, state, now_us, &watch->again_us))
            return false;
        if (watch->has_requested)
            return longest_outage(watch, state, now_us).length_us < limit_us;

        const struct availability current = state_availability(state, now_us);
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
    case CONDITION_OWN: {
        const struct condition_query query = query_of(self, watch, state, now_us);
        return judge_of(self)->holds(&query, watch);
    }
    case CONDITION_NONE:
        break;
    }

    UNREACHABLE();
}

/* Returns until when it may be only old or assumed reports that make the condition true, or
 * TIME_PAST.  Polled roles are those from before a fault until the nodes are asked again.  A
 * program that starts is assumed to be a follower in its old term until it answers. */
static int64_t doubtful_until_us(const struct condition *self, const struct state *state,
                                 int64_t now_us) {
    const struct subject *subject = state->subject;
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

/* Returns the nodes of a `ready` that fail the subject's check.  Requires watch->checks_health. */
static struct node_set unhealthy(const struct condition *self, const struct condition_watch *watch,
                                 const struct state *state, int64_t now_us) {
    return health_checks(state)->unhealthy(state, resolve(self, WHO, watch, state, now_us),
                                           watch->begun_us, now_us);
}

int64_t condition_look(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    anchor_settle(&self->anchor, &condition->words, state, now_us);
    if (judge_of(condition)->look != NULL) {
        const struct condition_query query = query_of(condition, self, state, now_us);
        return judge_of(condition)->look(&query, self);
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

    /* The subject's check takes time, so with `for` it need only have passed by the end. */
    if (true_us <= now_us && self->checks_health)
        return set_is_empty(unhealthy(condition, self, state, now_us)) ? now_us : TIME_NEVER;
    if (true_us <= now_us)
        return true_us;

    self->again_us = time_min(self->again_us, true_us);
    return TIME_NEVER;
}

bool condition_is_lost(const struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    if (condition->kind == CONDITION_OWN)
        return own_outlook(condition, self, state, now_us) == OUTLOOK_LOST;
    if (condition->kind == CONDITION_UNSPLIT) {
        int64_t again_us;
        const struct summary summary = summary_of(state, now_us);
        return has_split(&summary) ||
               (summary.split_brain_us == SUMMARY_UNMEASURED &&
                summary.leadership != LEADERSHIP_NEVER &&
                (!self->has_requested || has_caught_up(condition, self, state, now_us, &again_us)));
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

/* Does the condition need a node that would not have recovered on a faster machine either? */
static bool needs_broken_node(const struct condition *self, const struct condition_watch *watch,
                              const struct state *state, int64_t now_us) {
    if (health_checks(state) == NULL)
        return false;

    const struct node_set broken = health_checks(state)->broken(state, now_us);
    const struct node_set named = set_and(resolve(self, WHO, watch, state, now_us),
                                          resolve(self, AMONG, watch, state, now_us));
    const bool has_broken = !set_is_empty(set_and(named, broken));
    if (self->kind == CONDITION_LEADER)
        return has_broken && set_is_empty(set_minus(named, broken));
    return has_broken && (self->kind == CONDITION_READY || self->kind == CONDITION_ROLE ||
                          self->kind == CONDITION_AGREEMENT);
}

struct condition_span condition_failed_span(const struct condition *self,
                                            const struct condition_watch *watch,
                                            const struct state *state, int64_t from_us,
                                            int64_t now_us) {
    const struct condition_span timeless = { .lacks_leader = false };
    const bool lacks_leader = self->kind == CONDITION_NONE || condition_has(self, NEEDS_LEADER);
    const enum condition_outlook outlook = own_outlook(self, watch, state, now_us);
    if (outlook == OUTLOOK_FAILING || outlook == OUTLOOK_LOST ||
        needs_broken_node(self, watch, state, now_us))
        return timeless;
    if (self->kind == CONDITION_UNSPLIT && condition_is_lost(watch, self, state, now_us))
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

    /* A polled new leader is often seen to give way before the old one is seen to lead. */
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

static void add_unhealthy(const struct state *state, struct node_set nodes, int64_t now_us,
                          struct text *out) {
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!set_has(nodes, node))
            continue;

        text_add(out, "; ");
        health_checks(state)->describe(state, node, now_us, out);
    }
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

    const struct condition_query query = query_of(self, watch, state, now_us);
    const struct condition_judge *judge = judge_of(self);
    if (judge->explain != NULL && condition_has(self, EXPLAINS_ITSELF)) {
        text_add(out, " (");
        judge->explain(&query, watch, out);
        text_add_char(out, ')');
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

    if (self->kind == CONDITION_READY && watch->checks_health)
        add_unhealthy(state, unhealthy(self, watch, state, now_us), now_us, out);
    else if (self->kind == CONDITION_READY)
        recovery_add_unready(state, who, now_us, out);
    else if (health_checks(state) != NULL &&
             (self->kind == CONDITION_ROLE || condition_has(self, NEEDS_LEADER)))
        add_unhealthy(
            state,
            set_and(set_and(who, state_awake(state)), health_checks(state)->broken(state, now_us)),
            now_us, out);
    if (judge->explain != NULL && !means_nobody(who, among))
        judge->explain(&query, watch, out);

    if (self->kind == CONDITION_UNSPLIT && condition_is_lost(watch, self, state, now_us)) {
        const struct summary summary = summary_of(state, now_us);
        text_add(out, "; ");
        summary_describe_number(&summary, SUMMARY_SPLIT_BRAIN, out);
    } else if (watch->has_requested) {
        meter_of(state)->explain(&query, watch, out);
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
