/* Parses, evaluates and explains conditions.
 *
 * A condition has up to two node lists, WHO and AMONG (`in ...`).  Each consists of node names and
 * of selectors such as `leader`, which are resolved at evaluation time.
 */
#include "core/scenario/condition.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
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
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"

const struct condition_info condition_info[] = {
#define X(symbol, listed, words, takes, bits, rest, help)                                          \
    [CONDITION_##                                                                                  \
        symbol] = { words,           words rest,       help, .arguments = ARGUMENTS_##takes,       \
                    .flags = (bits), .listing = listed },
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
enum { STANDARD_ROLE_COUNT = COUNT_OF(roles) };

/* Nodes are polled five times a second, so all roles are up to date after this time. */
#define FRESH_ROLES_US (500 * US_PER_MS)

enum { WHO, AMONG }; /* indexes into condition.selectors */

/* Returns true if `list` (WHO or AMONG) has any node name or selector. */
static bool is_specified(const struct condition *self, int list) {
    return self->selectors.selectors[list] != 0 ||
           !set_is_empty(list == WHO ? self->who : self->among);
}

/* Returns true for a `role` condition that expects exactly `status`. */
static bool expects_status(const struct condition *self, enum node_status status) {
    return self->kind == CONDITION_ROLE && self->custom_role[0] == '\0' &&
           roles[self->role].status == status;
}

/* Returns the standard role of which the custom role may be a misspelling, or NULL. */
static const char *nearest_role(const struct condition *self) {
    const char *names[STANDARD_ROLE_COUNT];
    for (int i = 0; i < STANDARD_ROLE_COUNT; i++)
        names[i] = roles[i].word;
    return self->custom_role[0] != '\0'
               ? text_closest_match(self->custom_role, names, STANDARD_ROLE_COUNT)
               : NULL;
}

bool condition_check_known(const struct condition *self, const struct subject *subject,
                           struct statement_error *error) {
    if (!subject_check_condition(subject, self, error))
        return false;
    if (self->custom_role[0] == '\0' || subject->reports_roles)
        return true;

    struct text known = text_local(STATEMENT_MESSAGE_BYTES);
    for (int i = 0; i < STANDARD_ROLE_COUNT; i++) {
        text_append_separator(&known, i, STANDARD_ROLE_COUNT, " or ");
        text_append(&known, roles[i].word);
    }

    const char *nearest = nearest_role(self);
    if (nearest == NULL)
        return statement_fail(error, 1,
                              "the built-in election has no role `%s`: expected one of %s",
                              self->custom_role, known.data);
    return statement_fail(error, 1, "unknown role `%s`; did you mean `%s`? expected one of %s",
                          self->custom_role, nearest, known.data);
}

uint32_t condition_expected_violations(const struct condition *self) {
    if (self->kind != CONDITION_VIOLATION)
        return 0;
    return self->property == PROPERTY_COUNT ? (1u << PROPERTY_COUNT) - 1 : 1u << self->property;
}

struct node_set condition_expected_exits(const struct condition *self) {
    if (!expects_status(self, STATUS_DOWN))
        return SET_EMPTY;
    return (self->selectors.selectors[WHO] >> SELECTOR_ALL & 1) != 0 ? set_all(NODES_MAX)
                                                                     : self->who;
}

const char *condition_unsupported_reason(const struct condition *self,
                                         const struct trace_header *run) {
    if (run->subject->has_known_rules)
        return NULL;
    if (self->kind == CONDITION_WRITE_REFUSED)
        return "only leaders of the built-in election write to a shared resource; the nodes run "
               "programs";

    if (expects_status(self, STATUS_PRE_CANDIDATE))
        return "a program that requests votes is a `candidate`";

    if (condition_property(self) >= PROPERTY_FIRST_CUSTOM ||
        property_applies(self->property, run->subject, run->cluster.policy))
        return NULL;

    return "this property is checked only in the built-in election; the nodes run programs";
}

/* ---- reading and printing -------------------------------------------------------------------- */

/* Reads WHO: one node name (or more if `several`), or a single selector.  A second selector is not
 * consumed, because in `role leader leader` it is the role.  Returns false if there is no WHO. */
static bool read_who(struct reader *in, bool several, struct condition *out) {
    uint8_t node;
    while ((several || set_is_empty(out->who)) && reader_node(in, &node))
        out->who = set_with(out->who, node);
    if (!set_is_empty(out->who))
        return true;

    out->selectors.selectors[WHO] =
        selector_read(in, 0, condition_info_of(out)->arguments == ARGUMENTS_ROLE);
    return out->selectors.selectors[WHO] != 0;
}

/* Reads a non-standard role.  Only the last word before `for` or `within` qualifies, so that an
 * error in the node list keeps its own message. */
static bool read_custom_role(struct reader *in, struct condition *out) {
    struct reader ahead = *in;
    const char *word;
    const size_t length = reader_any_word(&ahead, &word);
    const bool is_last = !reader_has_word(&ahead) || reader_word_equals(&ahead, "within") ||
                         reader_word_equals(&ahead, "for") || reader_word_equals(&ahead, "or");
    if (length < 2 || !is_last || reader_word_equals(in, "within") || reader_word_equals(in, "for"))
        return false;
    if (length >= sizeof out->custom_role)
        return reader_failf(in, "a role has at most %zu bytes", sizeof out->custom_role - 1);

    memcpy(out->custom_role, word, length);
    out->role = 0;
    *in = ahead;
    return true;
}

/* Reads the arguments after the condition's keyword. */
static bool read_arguments(struct reader *in, struct condition *out) {
    int64_t term;
    switch (condition_info_of(out)->arguments) {
    case ARGUMENTS_NOTHING:
        return true;
    case ARGUMENTS_LEADER:
        (void)read_who(in, false, out);
        [[fallthrough]];
    case ARGUMENTS_GROUP:
        if (!reader_word(in, "in"))
            return true;
        in->used_nodes = SET_EMPTY; /* `leader A in A B` is fine */
        return node_list_read(in, AMONG, &out->selectors, &out->among);
    case ARGUMENTS_NODES:
        (void)read_who(in, true, out);
        return true;
    case ARGUMENTS_TEXT:
        (void)read_who(in, true, out);
        return reader_quoted(in, out->text, sizeof out->text);
    case ARGUMENTS_ROLE:
        if (!read_who(in, true, out))
            return false;
        for (out->role = 0; out->role < STANDARD_ROLE_COUNT; out->role++) {
            if (reader_word(in, roles[out->role].word))
                return true;
        }
        return read_custom_role(in, out);
    case ARGUMENTS_TERM:
        if (read_who(in, true, out) && !reader_word(in, ">="))
            return false;
        if (!reader_int(in, "a term from 1 to 4294967295", 1, UINT32_MAX, &term))
            return false;
        out->term = (uint32_t)term;
        return true;
    case ARGUMENTS_LIMIT:
        return reader_word(in, "<") && reader_symbolic_duration(in, &out->limit);
    case ARGUMENTS_PROPERTY:
        out->property = PROPERTY_COUNT; /* any property */
        for (enum property i = 0; i < property_count_in_use() && out->property == PROPERTY_COUNT;
             i++) {
            if (reader_word(in, property_name(i)))
                out->property = i;
        }

        return true;
    case ARGUMENTS_DURATION:
        return reader_symbolic_duration(in, &out->limit);
    }

    UNREACHABLE();
}

/* Reads the trailing `for D` or `within D`.  `within` is allowed only if `in_expect`. */
static bool read_duration(struct reader *in, bool in_expect, struct condition *out) {
    if (reader_word_equals(in, "or"))
        return reader_fail_with(in, "conditions have no `or`: use one condition per line");

    /* `outage below D` takes neither: its limit decides. */
    if (out->kind == CONDITION_OUTAGE)
        return true;

    const char *for_error = condition_info_of(out)->for_error;
    if (for_error != NULL && reader_word_equals(in, "for"))
        return reader_fail_with(in, for_error);

    if (condition_has_flag(out, CHECKS_HISTORY)) {
        if (!in_expect)
            return true;

        out->has_default_duration = !reader_word(in, "within");
        return out->has_default_duration || reader_symbolic_duration(in, &out->duration);
    }

    /* A duration of 0 encodes `never leader` without `for`, so `for 0` is rejected. */
    if (condition_has_flag(out, IS_INVARIANT)) {
        out->is_sustained = true;
        if (!reader_word(in, "for"))
            return true;
        return reader_symbolic_duration(in, &out->duration) &&
               (out->duration.amount > 0 || reader_fail_with(in, "expected a time longer than 0"));
    }

    if (!in_expect && reader_word_equals(in, "within"))
        return reader_fail_with(
            in, "only `expect` accepts `within`: this statement waits until the condition is true");

    const bool needs_for = condition_has_flag(out, NEEDS_FOR);
    const bool has_within = in_expect && !needs_for && reader_word(in, "within");
    out->is_sustained = !has_within && for_error == NULL && reader_word(in, "for");
    out->has_within = in_expect && !out->is_sustained;
    out->has_default_duration = out->has_within && !has_within;
    if (!has_within && !out->is_sustained)
        return !needs_for;
    if (!reader_symbolic_duration(in, &out->duration))
        return false;

    return !reader_word_equals(in, out->is_sustained ? "within" : "for") ||
           reader_fail_with(in, "`within` and `for` cannot be combined: use one line with "
                                "`within`, then one with `for`");
}

/* Returns the keyword of the nth condition if it is allowed in `place`, and otherwise "". */
static const char *keyword_in(enum condition_place place, int nth) {
    const struct condition_info *info = subjects_condition_at(nth);
    return place == CONDITION_IN_EXPECT || (info->flags & EXPECT_ONLY) == 0 ? info->keyword : "";
}

/* Reads a condition's keyword and returns its index for subjects_condition_at(), or -1.  The first
 * word is read separately, because several keywords share one, such as `no`. */
static int read_keyword(struct reader *in, enum condition_place place) {
    struct text first = text_local(STATEMENT_MESSAGE_BYTES);
    text_append_n(&first, in->text + in->word_start, in->word_end - in->word_start);
    text_append_char(&first, ' ');
    bool has_read_first = false;

    for (int nth = 0; subjects_condition_at(nth) != NULL; nth++) {
        const char *keyword = keyword_in(place, nth), *skipped;
        if (text_starts_with(keyword, first.data)) {
            if (!has_read_first)
                (void)reader_any_word(in, &skipped);
            has_read_first = true;
            if (reader_word(in, keyword + first.length))
                return nth;
        } else if (!has_read_first && keyword[0] != '\0' && reader_word(in, keyword)) {
            return nth;
        }
    }

    if (has_read_first)
        (void)reader_fail(in);
    return -1;
}

static const struct removed_word removed_conditions[] = {
    { "no split brain", .instead = "every run is checked for it, and `overlap` sets the limit" },
    { "no new log", .instead = "use `no log`, which covers the whole run" },
    { .phrase = "never fenced" },
    { .phrase = "no writes" },
    { .phrase = "action fails" },
    {},
};

bool condition_read(struct reader *in, enum condition_place place, struct condition *out) {
    const bool in_expect = place == CONDITION_IN_EXPECT;
    memset(out, 0, sizeof *out);
    if (removed_word_reject(in, removed_conditions))
        return false;

    const int nth = read_keyword(in, place);
    if (nth >= 0) {
        out->kind = nth + 1 < CONDITION_CUSTOM ? (enum condition_kind)(nth + 1) : CONDITION_CUSTOM;
        if (out->kind == CONDITION_CUSTOM)
            out->custom_info = subjects_condition_at(nth);
        return (read_arguments(in, out) && read_duration(in, in_expect, out)) || reader_fail(in);
    }

    uint8_t node;
    /* `A leads` is an alias of `leader A`.  Node names are one letter long. */
    if (in->word_end - in->word_start != 1 || !reader_node(in, &node) || !reader_word(in, "leads"))
        return reader_fail(in);

    out->kind = CONDITION_LEADER;
    out->who = set_of(node);
    return read_duration(in, in_expect, out) || reader_fail(in);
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

    return read && statement_check_nodes(&statement, nodes, error);
}

int64_t condition_duration_us(const struct condition *self, const struct state *state) {
    return self->has_default_duration ? state->wait_timeout_us
                                      : timers_duration_us(&state->cluster.timers, self->duration);
}

void condition_print(const struct condition *self, struct text *out) {
    const enum condition_arguments arguments = condition_info_of(self)->arguments;
    text_append(out, condition_info_of(self)->keyword);
    node_list_print(self->who, self->selectors.selectors[WHO], out);
    if (is_specified(self, AMONG)) {
        text_append(out, " in");
        node_list_print(self->among, self->selectors.selectors[AMONG], out);
    }

    if (arguments == ARGUMENTS_ROLE)
        text_appendf(out, " %s",
                     self->custom_role[0] != '\0' ? self->custom_role : roles[self->role].word);
    if (arguments == ARGUMENTS_TEXT)
        reader_append_quoted(self->text, out);
    if (arguments == ARGUMENTS_TERM)
        text_appendf(out, is_specified(self, WHO) ? " >= %u" : " %u", self->term);
    if (arguments == ARGUMENTS_PROPERTY && self->property != PROPERTY_COUNT)
        text_appendf(out, " %s", property_name(self->property));
    if (arguments == ARGUMENTS_LIMIT)
        text_appendf(out, " < %s", short_symbolic_duration(self->limit).data);
    if (arguments == ARGUMENTS_DURATION)
        text_appendf(out, " %s", short_symbolic_duration(self->limit).data);
    if (self->is_sustained && !condition_is_endless(self))
        text_appendf(out, " for %s", short_symbolic_duration(self->duration).data);
}

/* ---- watching -------------------------------------------------------------------------------- */

static uint64_t count_violations(const struct state *state) {
    uint64_t count = 0;
    for (int i = 0; i < PROPERTY_COUNT; i++)
        count += state->violation_counts[i];
    return count;
}

void condition_watch_init(struct condition_watch *self, const struct state *state) {
    *self = (struct condition_watch){ .rejected_writes = state->rejected_writes,
                                      .total_violation_count = count_violations(state),
                                      .outages_from_us = state->now_us };
    memcpy(self->violations, state->violation_counts, sizeof self->violations);
    condition_watch_reset(self);

    const struct subject_scenario *hooks = subject_scenario_of(state->subject);
    if (hooks->begin_watch != NULL)
        hooks->begin_watch(self, state);
}

void condition_watch_reset(struct condition_watch *self) {
    self->leader = self->first_leader = NODE_NONE;
    self->follower = SET_EMPTY;
    self->since_us = TIME_NEVER;
    self->recheck_us = TIME_NEVER;
    self->started_us = TIME_NEVER;
    self->has_requested_measurement = false;
    self->checks_health = false;
}

static const struct condition_meter *meter_of(const struct state *state) {
    static const struct condition_meter empty;
    const struct subject_scenario *hooks = subject_scenario_of(state->subject);
    return hooks->meter != NULL ? hooks->meter(state) : &empty;
}

/* Returns NULL if the subject has no health checks beyond the nodes' roles. */
static const struct condition_health *health_checks(const struct state *state) {
    return subject_scenario_of(state->subject)->health;
}

void condition_handle_event(struct condition_watch *self, const struct state *state) {
    anchor_handle_event(&self->anchor, state);

    struct outage last = state->availability.last_outage;
    if (meter_of(state)->replaces_outages)
        last = state_availability(state, state->now_us).last_outage;

    const int64_t too_early_us = time_max(self->outages_from_us - last.from_us, 0);
    last.from_us += too_early_us;
    last.length_us -= too_early_us;
    if (last.length_us > self->outage.length_us)
        self->outage = last;
}

void condition_reset_outages(struct condition_watch *self, int64_t from_us) {
    self->outages_from_us = from_us;
    self->outage = (struct outage){};
}

/* Returns the context for resolving selectors.  `leader` is the current leader; `next`, `others`
 * and the like are relative to the anchor. */
static struct selector_context context_of(const struct condition_watch *watch,
                                          const struct state *state, int64_t now_us) {
    struct selector_context context = selector_context_current(state, state_leader(state, now_us));
    context.anchor = set_first(watch->anchor.node);
    context.participation = watch->anchor.participation;
    if (!set_is_empty(watch->follower))
        context.followers = watch->follower;
    return context;
}

/* Resolves `list` (WHO or AMONG) to a set of nodes.  An omitted list means all nodes. */
static struct node_set resolve(const struct condition *self, int list,
                               const struct condition_watch *watch, const struct state *state,
                               int64_t now_us) {
    if (!is_specified(self, list))
        return set_all(state->cluster.node_count);

    const struct selector_context context = context_of(watch, state, now_us);
    return set_union(list == WHO ? self->who : self->among,
                     selectors_resolve(&context, self->selectors.selectors[list]));
}

/* Returns the evaluator of a custom condition, or an empty evaluator. */
static const struct condition_evaluator *evaluator_of(const struct condition *self) {
    static const struct condition_evaluator empty;
    return self->kind == CONDITION_CUSTOM ? self->custom_info->evaluator : &empty;
}

static struct condition_query query_of(const struct condition *self,
                                       const struct condition_watch *watch,
                                       const struct state *state, int64_t now_us) {
    return (struct condition_query){ .condition = self,
                                     .state = state,
                                     .now_us = now_us,
                                     .has_who = is_specified(self, WHO),
                                     .who = resolve(self, WHO, watch, state, now_us) };
}

static enum condition_forecast custom_forecast(const struct condition *self,
                                               const struct condition_watch *watch,
                                               const struct state *state, int64_t now_us) {
    if (evaluator_of(self)->forecast == NULL)
        return FORECAST_UNDECIDED;

    const struct condition_query query = query_of(self, watch, state, now_us);
    return evaluator_of(self)->forecast(&query, watch);
}

bool condition_prepare(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us, struct command *out) {
    if (evaluator_of(condition)->prepare != NULL) {
        anchor_handle_condition(&self->anchor, &condition->selectors, state, now_us);
        const struct condition_query query = query_of(condition, self, state, now_us);
        return evaluator_of(condition)->prepare(&query, self, out);
    }

    self->checks_health = condition->kind == CONDITION_READY && health_checks(state) != NULL;
    if (self->checks_health)
        return health_checks(state)->request(state, out);

    const struct condition_meter *meter = meter_of(state);
    self->has_requested_measurement =
        condition->kind == CONDITION_OUTAGE && meter->request != NULL && meter->request(state, out);
    return self->has_requested_measurement;
}

static void record_expected_role(struct condition_watch *self, struct node_set who,
                                 const char *role) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(who, node))
            text_copy(self->expected_role[node], sizeof self->expected_role[node], role);
    }
}

struct node_set condition_nodes_in_expected_role(const struct condition_watch *self,
                                                 const struct state *state) {
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const char *role = self->expected_role[node];
        if (role[0] != '\0' && text_equal(role, state->node[node].role_name))
            found = set_with(found, node);
    }

    return found;
}

void condition_handle_result(struct condition_watch *self, const struct condition *condition,
                             const struct state *state, int64_t now_us) {
    self->rejected_writes = state->rejected_writes;
    self->has_requested_measurement = false;
    if (condition->kind == CONDITION_OUTAGE)
        condition_reset_outages(self, now_us);
    if (condition->kind == CONDITION_ROLE)
        record_expected_role(self, resolve(condition, WHO, self, state, now_us),
                             condition->custom_role);

    if (evaluator_of(condition)->on_decided != NULL) {
        const struct condition_query query = query_of(condition, self, state, now_us);
        evaluator_of(condition)->on_decided(&query, self);
    }

    if (condition->kind != CONDITION_VIOLATION)
        return;

    self->total_violation_count = count_violations(state);
    if (condition->property != PROPERTY_COUNT)
        self->violations[condition->property] = state->violation_counts[condition->property];
}

/* Returns the node's status.  Before its first start it counts as a follower, not as down. */
static enum node_status status_of(const struct state *state, uint8_t node, int64_t now_us) {
    return state->node[node].started ? state_status(state, node, now_us) : STATUS_FOLLOWER;
}

/* Returns the role that the node reported, unless it is down or paused or its lease has expired. */
static const char *role_of(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = status_of(state, node, now_us);
    const char *reported = state->node[node].role_name;
    return status == STATUS_FOLLOWER && reported[0] != '\0' ? reported : status_name(status);
}

static bool has_role(const struct condition *self, const struct state *state, uint8_t node,
                     int64_t now_us) {
    const enum node_status status = status_of(state, node, now_us);
    const char *role = role_of(state, node, now_us);
    if (self->custom_role[0] != '\0')
        return text_equal(role, self->custom_role);

    /* STATUS_FOLLOWER also covers all unknown roles. */
    if (status == STATUS_FOLLOWER)
        return text_equal(role, roles[self->role].word);
    return roles[self->role].status == status;
}

/* Returns the leaders that can satisfy `leader`.  Paused leaders, and stale leaders that have not
 * noticed their successor, count only if the condition names them. */
static struct node_set acting_leaders(const struct condition *self,
                                      const struct condition_watch *watch,
                                      const struct state *state, int64_t now_us) {
    const struct node_set acting = set_minus(state_running(state), watch->anchor.stale);
    return set_intersect(state_leaders(state, now_us), set_union(acting, self->who));
}

/* Returns true if `leader` is running and leads, and no other running leader has the same or a
 * later term. */
static bool is_sole_leader(const struct state *state, uint8_t leader, int64_t now_us) {
    const struct node_set running = state_running_leaders(state, now_us);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (node != leader && set_has(running, node) &&
            state->node[node].lease_term >= state->node[leader].lease_term)
            return false;
    }

    return set_has(running, leader);
}

/* Returns true if all `primaries` still lead and no competing group of primaries has split off. */
static bool are_primaries_stable(const struct state *state, struct node_set primaries) {
    const struct availability *now = &state->availability;
    return !set_is_empty(primaries) && set_is_empty(set_minus(primaries, now->leaders)) &&
           !now->has_conflict;
}

/* Returns true for `no leader` or `never leader` whose selectors match no electable node, so that
 * it would hold trivially.  Explicitly named nodes are watched regardless of their role. */
static bool is_unelectable_group(const struct condition *self, const struct state *state,
                                 struct node_set among) {
    return (self->kind == CONDITION_NO_LEADER || self->kind == CONDITION_NEVER) &&
           self->selectors.selectors[AMONG] != 0 && set_is_empty(self->among) &&
           set_is_empty(set_intersect(among, state_electable(state)));
}

bool condition_is_vacuous(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us) {
    return is_unelectable_group(self, state, resolve(self, AMONG, watch, state, now_us));
}

/* Returns true if the subject has no meter, or its measurements have reached the start of the
 * watch. */
static bool has_caught_up(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us, int64_t *recheck_us) {
    if (meter_of(state)->has_caught_up == NULL)
        return true;

    const struct condition_query query = query_of(self, watch, state, now_us);
    return meter_of(state)->has_caught_up(&query, watch, recheck_us);
}

/* Returns the longest outage since watch->outages_from_us, including an ongoing one. */
static struct outage longest_outage(const struct condition_watch *watch, const struct state *state,
                                    int64_t now_us) {
    if (watch->has_requested_measurement)
        return meter_of(state)->longest_outage(state, watch->outages_from_us, now_us);

    const struct availability availability = state_availability(state, now_us);

    /* All outages have ended, and condition_handle_event() has recorded the longest. */
    if (!availability_is_down(&availability))
        return watch->outage;

    struct outage ongoing = availability.last_outage;
    ongoing.from_us = time_max(ongoing.from_us, watch->outages_from_us);
    ongoing.length_us = now_us - ongoing.from_us;
    return ongoing.length_us > watch->outage.length_us ? ongoing : watch->outage;
}

/* Returns true if the condition holds at this instant, ignoring its duration.  Sets
 * watch->recheck_us if the result may change at a time that state_next_change_us() does not cover.
 */
static bool holds(const struct condition *self, struct condition_watch *watch,
                  const struct state *state, int64_t now_us) {
    const struct node_set who = resolve(self, WHO, watch, state, now_us);
    const struct node_set among = resolve(self, AMONG, watch, state, now_us);
    const struct node_set leaders = set_intersect(among, state_leaders(state, now_us));
    const int64_t limit_us = timers_duration_us(&state->cluster.timers, self->limit);
    struct node_set found = SET_EMPTY;
    watch->recheck_us = TIME_NEVER;

    switch (self->kind) {
    case CONDITION_LEADER:
        found = set_intersect(leaders, acting_leaders(self, watch, state, now_us));
        return !set_is_empty(set_intersect(found, who));
    case CONDITION_NO_LEADER:
        /* Selectors that match no node yet, because there has been no leader, prove nothing. */
        return set_is_empty(leaders) && !is_unelectable_group(self, state, among);
    case CONDITION_SINGLE:
        found = set_intersect(leaders, state_running(state));
        return !set_is_empty(found) && !state_leaders_conflict(state, found);
    case CONDITION_NEVER:
        return set_is_empty(leaders); /* the selectors may match no node until the end */
    case CONDITION_STABLE:
        if (state->is_multi_primary)
            return are_primaries_stable(state, watch->primaries);
        return watch->leader != NODE_NONE && is_sole_leader(state, watch->leader, now_us);
    case CONDITION_AGREEMENT:
        return agreement_holds(state, among, now_us, &watch->recheck_us) &&
               set_is_empty(agreement_dissenting_non_voters(state, among, self->among, now_us));
    case CONDITION_READY:
        return recovery_is_ready(state, who, now_us, &watch->recheck_us);
    case CONDITION_ROLE:
        for (uint8_t node = 0; node < state->cluster.node_count; node++) {
            if (set_has(who, node) && !has_role(self, state, node, now_us))
                return false;
        }
        return !set_is_empty(who);
    case CONDITION_TERM:
        for (uint8_t node = 0; node < state->cluster.node_count; node++) {
            const uint32_t term = term_number(state->node[node].term);
            /* A starting node still has the term of its previous incarnation. */
            const bool is_starting = text_equal(role_of(state, node, now_us), ROLE_NAME_STARTING);
            if (set_has(who, node) && term != TERM_NONE && term >= self->term && !is_starting)
                found = set_with(found, node);
        }

        /* With WHO, each of them must have reached the term; without it, any node will do. */
        return !set_is_empty(found) && (!is_specified(self, WHO) || set_equal(found, who));
    case CONDITION_LEASE:
        for (uint8_t node = 0; node < state->cluster.node_count; node++) {
            const int64_t lease_us = state->node[node].lease_until_us;
            if (lease_us == TIME_DISTANT_PAST || lease_us == TIME_NEVER)
                continue; /* no lease, or an unlimited one */
            if (lease_us - now_us < limit_us)
                return true;

            /* The first instant at which the remaining lease is below the limit. */
            watch->recheck_us = time_min(watch->recheck_us, lease_us - limit_us + 1);
        }
        return false;
    case CONDITION_VIOLATION:
        if (self->property == PROPERTY_COUNT)
            return count_violations(state) > watch->total_violation_count;
        return state->violation_counts[self->property] > watch->violations[self->property];
    case CONDITION_WRITE_REFUSED:
        return state->rejected_writes > watch->rejected_writes;
    case CONDITION_OUTAGE: {
        if (!has_caught_up(self, watch, state, now_us, &watch->recheck_us))
            return false;
        if (watch->has_requested_measurement)
            return longest_outage(watch, state, now_us).length_us < limit_us;

        const struct availability current = state_availability(state, now_us);
        if (!set_is_empty(current.serving))
            return watch->outage.length_us < limit_us;
        if (!availability_is_down(&current)) {
            watch->recheck_us = state_first_leader_due_us(state, limit_us);
            return false;
        }

        /* The outage is ongoing and may still exceed the limit. */
        watch->recheck_us =
            time_plus(time_max(current.last_outage.from_us, watch->outages_from_us), limit_us);
        return false;
    }
    case CONDITION_CUSTOM: {
        const struct condition_query query = query_of(self, watch, state, now_us);
        return evaluator_of(self)->holds(&query, watch);
    }
    case CONDITION_NONE:
        break;
    }

    UNREACHABLE();
}

/* Returns the time until which the condition may depend on stale or assumed reports, or
 * TIME_DISTANT_PAST.  Polled roles are stale from a fault until the next poll.  A starting program
 * is assumed to be a follower in its old term until it responds. */
static int64_t stale_until_us(const struct condition *self, const struct state *state,
                              int64_t now_us) {
    const struct subject *subject = state->subject;
    const bool is_reported = self->kind == CONDITION_ROLE && !expects_status(self, STATUS_DOWN) &&
                             !expects_status(self, STATUS_PAUSED);
    if (subject->is_polled) {
        const bool depends_on_roles =
            is_reported || self->kind == CONDITION_LEADER || self->kind == CONDITION_AGREEMENT ||
            self->kind == CONDITION_READY || self->kind == CONDITION_SINGLE;
        return depends_on_roles ? state->disturbed_us + FRESH_ROLES_US : TIME_DISTANT_PAST;
    }

    if (!subject->speaks_node_protocol)
        return TIME_DISTANT_PAST;
    if (self->kind == CONDITION_AGREEMENT && !set_is_empty(state_non_reporting(state, now_us)))
        return state->disturbed_us + state_propagation_us(state);
    if (!expects_status(self, STATUS_FOLLOWER) && self->kind != CONDITION_TERM)
        return TIME_DISTANT_PAST;

    int64_t last_start_us = 0;
    for (uint8_t node = 0; node < state->cluster.node_count; node++)
        last_start_us = time_max(last_start_us, state->node[node].revived_us);
    return last_start_us + state_propagation_us(state);
}

/* Returns when the condition will be satisfied if it keeps holding, or TIME_NEVER if it does not
 * hold.  A condition that held from the start waits for fresh reports, as far as `within`
 * allows. */
static int64_t due_us(const struct condition *self, const struct condition_watch *watch,
                      const struct state *state, int64_t now_us) {
    const int64_t duration_us = condition_duration_us(self, state);
    if (condition_is_endless(self))
        return TIME_NEVER;
    if (self->is_sustained)
        return time_plus(watch->since_us, duration_us);
    if (watch->since_us != watch->started_us)
        return watch->since_us;

    const int64_t fresh_us = stale_until_us(self, state, now_us);
    return time_max(watch->since_us, time_min(fresh_us, watch->started_us + duration_us));
}

/* Returns the nodes of a `ready` that fail the health check.  Requires watch->checks_health. */
static struct node_set unhealthy_nodes(const struct condition *self,
                                       const struct condition_watch *watch,
                                       const struct state *state, int64_t now_us) {
    return health_checks(state)->unhealthy(state, resolve(self, WHO, watch, state, now_us),
                                           watch->started_us, now_us);
}

int64_t condition_poll(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    anchor_handle_condition(&self->anchor, &condition->selectors, state, now_us);
    if (evaluator_of(condition)->poll != NULL) {
        const struct condition_query query = query_of(condition, self, state, now_us);
        return evaluator_of(condition)->poll(&query, self);
    }

    /* Resolve `follower` only once; otherwise a follower could never be seen to become leader. */
    if (condition->is_sustained && set_is_empty(self->follower)) {
        const struct selector_context context = context_of(self, state, now_us);
        self->follower = selectors_resolve(&context, 1u << SELECTOR_FOLLOWER);
    }

    if (self->started_us == TIME_NEVER) {
        self->started_us = now_us;
        self->first_leader = state_leader(state, now_us);
    }

    /* The condition has held since since_us, so a `for` that is complete by now counts even if the
     * condition has just become false.  Otherwise a new interval may start with the current leader.
     * holds() is called again because `stable` depends on self->leader. */
    int64_t true_us = due_us(condition, self, state, now_us);
    if (self->since_us == TIME_NEVER || !holds(condition, self, state, now_us)) {
        self->leader = state_leader(state, now_us);
        self->primaries = state->availability.leaders;
        self->since_us = holds(condition, self, state, now_us) ? now_us : TIME_NEVER;
        if (true_us > now_us)
            true_us = due_us(condition, self, state, now_us);
    }

    /* Health checks take time, so with `for` they only need to pass by the end. */
    if (true_us <= now_us && self->checks_health)
        return set_is_empty(unhealthy_nodes(condition, self, state, now_us)) ? now_us : TIME_NEVER;
    if (true_us <= now_us)
        return true_us;

    self->recheck_us = time_min(self->recheck_us, true_us);
    return TIME_NEVER;
}

bool condition_is_unsatisfiable(const struct condition_watch *self,
                                const struct condition *condition, const struct state *state,
                                int64_t now_us) {
    if (condition->kind == CONDITION_CUSTOM)
        return custom_forecast(condition, self, state, now_us) == FORECAST_FAILED;
    if (condition->kind != CONDITION_OUTAGE)
        return false;

    const int64_t limit_us = timers_duration_us(&state->cluster.timers, condition->limit);
    return longest_outage(self, state, now_us).length_us >= limit_us ||
           now_us >= state_first_leader_due_us(state, limit_us);
}

int64_t condition_recheck_us(const struct condition_watch *self, const struct state *state,
                             int64_t now_us) {
    const int64_t change_us = state_next_change_us(state, now_us);
    return self->recheck_us > now_us ? time_min(self->recheck_us, change_us) : change_us;
}

/* ---- explaining failures ---- */

/* Returns true if one of `nodes` leads without reaching a majority. */
static bool leads_in_minority(const struct state *state, struct node_set nodes, int64_t now_us) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(nodes, node) && state_is_leader(state, node, now_us) &&
            !state_is_majority(state, state_component(state, node)))
            return true;
    }

    return false;
}

/* Returns true if the condition needs a node that would not have recovered on a faster machine
 * either. */
static bool needs_broken_node(const struct condition *self, const struct condition_watch *watch,
                              const struct state *state, int64_t now_us) {
    struct node_set broken =
        health_checks(state) != NULL ? health_checks(state)->broken(state, now_us) : SET_EMPTY;
    for (uint8_t id = 0; id < state->cluster.node_count; id++) {
        /* It stays down or paused until a command says otherwise. */
        const struct state_node *node = &state->node[id];
        const bool is_stopped = node->live
                                    ? node->paused_by_command
                                    : !node->is_restarting && node->stop_cause != STOP_BY_PEER;
        if (node->started && is_stopped && self->kind != CONDITION_AGREEMENT &&
            (self->kind != CONDITION_ROLE || !has_role(self, state, id, now_us)))
            broken = set_with(broken, id);
    }

    const struct node_set named = set_intersect(resolve(self, WHO, watch, state, now_us),
                                                resolve(self, AMONG, watch, state, now_us));
    const bool has_broken = !set_is_empty(set_intersect(named, broken));
    if (self->kind == CONDITION_LEADER)
        return has_broken && set_is_empty(set_minus(named, broken));
    return has_broken && (self->kind == CONDITION_READY || self->kind == CONDITION_ROLE ||
                          self->kind == CONDITION_AGREEMENT);
}

/* Returns condition_interval.needed_nodes. */
static struct node_set needed_nodes(const struct condition *self,
                                    const struct condition_watch *watch, const struct state *state,
                                    int64_t now_us) {
    const struct node_set named = set_intersect(resolve(self, WHO, watch, state, now_us),
                                                resolve(self, AMONG, watch, state, now_us));
    if (self->kind == CONDITION_READY || self->kind == CONDITION_AGREEMENT)
        return set_intersect(named, state_electable(state));
    if (self->kind == CONDITION_STABLE && watch->first_leader != NODE_NONE &&
        !state->is_multi_primary)
        return set_of(watch->first_leader);

    const bool needs_one = self->kind == CONDITION_LEADER || expects_status(self, STATUS_LEADER) ||
                           condition_has_flag(self, READS_BACK) || watch->has_requested_measurement;
    return needs_one ? named : SET_EMPTY;
}

/* Returns true if no leader could reach all running nodes of `nodes`. */
static bool are_separated(const struct state *state, struct node_set nodes) {
    const struct node_set running = set_intersect(nodes, state_running(state));
    for (uint8_t leader = 0; leader < state->cluster.node_count; leader++) {
        if (set_is_empty(set_minus(running, agreement_reachable_from(state, leader))))
            return false;
    }

    return true;
}

struct condition_interval condition_failure_interval(const struct condition *self,
                                                     const struct condition_watch *watch,
                                                     const struct state *state, int64_t from_us,
                                                     int64_t now_us) {
    const struct condition_interval not_timing_related = { .needs_leader = false };
    const bool needs_leader =
        self->kind == CONDITION_NONE || condition_has_flag(self, NEEDS_LEADER);
    const enum condition_forecast forecast = custom_forecast(self, watch, state, now_us);
    if (forecast == FORECAST_FAILING || forecast == FORECAST_FAILED ||
        needs_broken_node(self, watch, state, now_us))
        return not_timing_related;

    const struct node_set needed = needed_nodes(self, watch, state, now_us);
    if ((self->kind == CONDITION_READY || self->kind == CONDITION_AGREEMENT) &&
        are_separated(state, needed))
        return not_timing_related;

    /* A leader that is cut off from the majority is replaced on any machine. */
    if (self->kind == CONDITION_STABLE && leads_in_minority(state, needed, now_us) &&
        leaders_are_several(state_leaders(state, now_us)))
        return not_timing_related;

    /* Slowness can cause an election, but cannot let a minority win it. */
    if (self->kind == CONDITION_NEVER &&
        leads_in_minority(state, resolve(self, AMONG, watch, state, now_us), now_us))
        return not_timing_related;

    if (self->kind == CONDITION_OUTAGE) {
        const struct outage outage = longest_outage(watch, state, now_us);
        const int64_t limit_us = timers_duration_us(&state->cluster.timers, self->limit);
        if (outage.length_us >= limit_us)
            return (struct condition_interval){ outage.from_us, outage.from_us + limit_us,
                                                .needs_leader = true };
    }

    /* For a `for D` condition, only the events just before the failure are relevant. */
    if (self->is_sustained)
        from_us = time_max(now_us - state->cluster.timers.vote_timeout_us, 0);
    return (struct condition_interval){ time_min(from_us, now_us - 1), now_us, needs_leader,
                                        needed };
}

/* Appends the leaders and their terms. */
static void describe_leaders(const struct state *state, int64_t now_us, struct text *out) {
    const struct node_set leaders = state_leaders(state, now_us);
    if (set_is_empty(leaders))
        text_append(out, "nobody leads");

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!set_has(leaders, node))
            continue;
        text_appendf(out, "%s%s leads", node == set_first(leaders) ? "" : ", ", node_name(node));
        term_describe(" in ", state->node[node].lease_term, out);
        if (state->node[node].paused)
            text_append(out, " but is paused");
    }
}

/* Appends why the current leaders do not satisfy a `leader` condition, unless that is obvious. */
static void explain_leader(const struct condition *self, const struct condition_watch *watch,
                           const struct state *state, int64_t now_us, struct text *out) {
    const struct anchor *anchor = &watch->anchor;
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set among = resolve(self, AMONG, watch, state, now_us);
    const struct node_set stale = set_intersect(set_intersect(leaders, among), anchor->stale);
    if (!set_is_empty(stale))
        text_appendf(out, "; %s led already before the fault", short_set(stale).data);

    const uint8_t old = set_first(set_minus(anchor->node, among));
    if (self->selectors.selectors[AMONG] == 0 || old == NODE_NONE || !anchor->is_deposed ||
        set_is_empty(set_intersect(among, state_electable(state))))
        return;

    /* With polling, the new leader is often seen to step down before the old one is seen to
     * lead.  A leader that a fault has hit did not give up. */
    const uint8_t last = state->availability.failovers.leader;
    const bool has_stepped_down =
        self->is_sustained && set_is_empty(leaders) && now_us > watch->started_us &&
        state->node[old].live && state->node[old].revived_us != TIME_DISTANT_PAST && last != old &&
        set_has(state_component(state, old), last) && state_can_elect(state);
    if (set_has(leaders, old))
        text_append(out, "; the old leader has taken the lead back, which is right only where "
                         "preemption is intended");
    else if (has_stepped_down)
        text_appendf(
            out,
            "; the new leader gave up after the old leader %s had returned, as with preemption",
            node_name(old));
}

static void append_unhealthy(const struct state *state, struct node_set nodes, int64_t now_us,
                             struct text *out) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!set_has(nodes, node))
            continue;

        text_append(out, "; ");
        health_checks(state)->describe(state, node, now_us, out);
    }
}

/* Returns true if a node list is empty, like `others` before the first leader. */
static bool has_empty_list(struct node_set who, struct node_set among) {
    return set_is_empty(who) || set_is_empty(among);
}

void condition_explain(const struct condition *self, const struct condition_watch *watch,
                       bool is_met, const struct state *state, int64_t now_us, struct text *out) {
    const struct node_set who = resolve(self, WHO, watch, state, now_us);
    const struct node_set among = resolve(self, AMONG, watch, state, now_us);
    const struct node_set leaders = state_leaders(state, now_us);
    const struct selector_context context = context_of(watch, state, now_us);
    if (is_met && self->kind == CONDITION_AGREEMENT)
        agreement_append_caveat(state, among, now_us, out);
    if (is_met)
        return;

    const struct condition_query query = query_of(self, watch, state, now_us);
    const struct condition_evaluator *evaluator = evaluator_of(self);
    if (evaluator->explain != NULL && condition_has_flag(self, HAS_CUSTOM_EXPLANATION)) {
        text_append(out, " (");
        evaluator->explain(&query, watch, out);
        text_append_char(out, ')');
        return;
    }

    if (has_empty_list(who, among) && set_is_empty(watch->anchor.node)) {
        text_append(out, " (selectors like `others` match no node until there has been a leader)");
        return;
    }

    text_append(out, " (");
    describe_leaders(state, now_us, out);
    if (has_empty_list(who, among))
        text_appendf(out, "; its selectors match no node%s",
                     selectors_have_empty_minority(&context, &self->selectors) ? NO_MINORITY_HINT
                                                                               : "");
    else if (is_unelectable_group(self, state, among))
        text_appendf(out, "; this tests nothing, as %s cannot lead", short_names(among).data);
    if (self->kind == CONDITION_AGREEMENT)
        agreement_append_reasons(state, among, now_us, out);
    agreement_append_dissenting_non_voters(state, among, self->among, now_us, out);
    if (self->kind == CONDITION_LEADER)
        explain_leader(self, watch, state, now_us, out);

    if (self->kind == CONDITION_READY && watch->checks_health)
        append_unhealthy(state, unhealthy_nodes(self, watch, state, now_us), now_us, out);
    else if (self->kind == CONDITION_READY)
        recovery_append_unready(state, who, now_us, out);
    else if (health_checks(state) != NULL &&
             (self->kind == CONDITION_ROLE || condition_has_flag(self, NEEDS_LEADER)))
        append_unhealthy(state,
                         set_intersect(set_intersect(who, state_running(state)),
                                       health_checks(state)->broken(state, now_us)),
                         now_us, out);
    if (evaluator->explain != NULL && !has_empty_list(who, among))
        evaluator->explain(&query, watch, out);

    if (watch->has_requested_measurement)
        meter_of(state)->explain(&query, watch, out);

    if (self->kind == CONDITION_OUTAGE && state->availability.failovers.leader == NODE_NONE) {
        text_append(out, "; no first leader was elected");
    } else if (self->kind == CONDITION_OUTAGE) {
        const struct outage longest = longest_outage(watch, state, now_us);
        text_appendf(out, "; the cluster was down for %s", short_time(longest.length_us).data);
        outage_describe(&longest, out);
    }

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const struct state_node *node_state = &state->node[node];
        const char *name = node_name(node);
        const bool is_starting = text_equal(role_of(state, node, now_us), ROLE_NAME_STARTING);
        if (!set_has(who, node))
            continue;
        if (self->kind == CONDITION_LEASE && set_has(leaders, node) &&
            node_state->lease_until_us != TIME_NEVER)
            text_appendf(out, "; its lease lasts %s",
                         short_time(node_state->lease_until_us - now_us).data);
        else if (self->kind == CONDITION_LEASE && set_has(leaders, node))
            text_append(out, "; it reports no lease");
        else if (self->kind == CONDITION_ROLE || (self->kind == CONDITION_TERM && is_starting))
            text_appendf(out, "; %s is %s", name, role_of(state, node, now_us));
        else if (self->kind == CONDITION_TERM && node_state->term == TERM_NONE)
            text_appendf(out, "; %s reports no term", name);
        else if (self->kind == CONDITION_TERM)
            text_appendf(out, "; %s is in term %s", name, short_term(node_state->term).data);
    }

    if (nearest_role(self) != NULL)
        text_appendf(out, "; did you mean `%s`?", nearest_role(self));
    text_append_char(out, ')');
}
