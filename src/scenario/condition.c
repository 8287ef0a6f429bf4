#include "scenario.h"

#include <string.h>

enum { WHOSE, AMONG }; /* the WHOs of a condition */

/* What a judge may look at. */
struct query {
    const struct condition *condition;
    const struct condition_watch *watch;
    const struct state *state;
    int64_t now_us;
    struct node_set who, among; /* whom they mean now; all, where none are given */
    int64_t again_us;           /* for the judge to set: time alone may change its answer then.
                                   What state_next_change() knows need not be here */
};

/* ---- judges ----------------------------------------------------------------------------- */

static struct node_set leaders(const struct query *q) {
    return set_and(q->among, state_leaders(q->state, q->now_us));
}

static bool somebody_leads(struct query *q) {
    return !set_is_empty(set_and(leaders(q), q->who));
}

static bool nobody_leads(struct query *q) {
    return set_is_empty(leaders(q)) && !set_is_empty(q->among);
}

/* Nor does a word that means nobody yet. */
static bool none_leads(struct query *q) {
    return set_is_empty(leaders(q));
}

static bool all_agree(struct query *q) {
    const uint8_t leader = state_leader(q->state, q->now_us);
    if (leader != NODE_NONE && !set_is_empty(state_silent(q->state, q->now_us)))
        q->again_us = state_announced_us(q->state, leader);
    return state_agreed(q->state, q->among, q->now_us) != NODE_NONE;
}

static bool leader_stays(struct query *q) {
    const uint8_t leader = q->watch->leader;
    return leader != NODE_NONE && state_leads(q->state, leader, q->now_us);
}

static enum node_status status_of(const struct state *state, uint8_t node, int64_t now_us) {
    /* the common start: everybody is there before the clock leaves 0 */
    return state->node[node].started ? state_status(state, node, now_us) : STATUS_FOLLOWER;
}

static bool all_have_role(struct query *q) {
    static const int statuses[] = {
#define X(symbol, word, statuses) [CONDITION_ROLE_##symbol] = statuses,
        CONDITION_ROLE_WORDS(X)
#undef X
    };
    for (uint8_t node = 0; node < q->state->elect.nodes; node++) {
        const enum node_status status = status_of(q->state, node, q->now_us);
        if (set_has(q->who, node) && (statuses[q->condition->role] >> status & 1) == 0)
            return false;
    }
    return !set_is_empty(q->who);
}

static bool is_given(const struct condition *self, int i) {
    return self->said.who[i] != 0 || !set_is_empty(i == WHOSE ? self->who : self->among);
}

static bool term_is_reached(struct query *q) {
    struct node_set reached = SET_EMPTY;
    for (uint8_t node = 0; node < q->state->elect.nodes; node++) {
        const uint32_t term = term_number(q->state->node[node].term);
        if (term != TERM_NONE && term >= q->condition->term) reached = set_with(reached, node);
    }
    reached = set_and(q->who, reached);
    return !set_is_empty(reached) && (!is_given(q->condition, WHOSE) || set_equal(reached, q->who));
}

static bool lease_runs_out(struct query *q) {
    const int64_t limit_us = timers_duration_us(&q->state->elect.timers, q->condition->limit);
    for (uint8_t node = 0; node < q->state->elect.nodes; node++) {
        const int64_t lease_us = q->state->node[node].lease_us;
        if (lease_us == TIME_PAST || lease_us == TIME_NEVER) continue;
        if (lease_us - q->now_us < limit_us) return true;
        const int64_t below_us = lease_us - limit_us + 1;
        if (below_us < q->again_us) q->again_us = below_us;
    }
    return false;
}

static bool is_violated(struct query *q) {
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        const bool asked = q->condition->property == i || q->condition->property == PROPERTY_COUNT;
        if (asked && q->state->broken[i] > q->watch->broken[i]) return true;
    }
    return false;
}

static bool write_is_refused(struct query *q) {
    return q->state->refused > q->watch->refused;
}

static bool is_read_back(const struct condition_watch *watch, const struct state *state) {
    return state->writes.checked_us >= watch->begun_us;
}

static bool nothing_is_lost(struct query *q) {
    return is_read_back(q->watch, q->state) && q->state->writes.gone == 0;
}

/* Of the outages that count, the longest so far, the last of which may go on. */
static struct outage longest_outage(const struct condition_watch *watch, const struct state *state,
                                    int64_t now_us) {
    const struct availability spent = state_availability(state, now_us);
    struct outage open = spent.last;
    if (state->elect.clients) return state_write_outage(state, watch->outages_from_us, now_us);
    if (!set_is_empty(spent.leaders)) return watch->outage;
    if (open.from_us < watch->outages_from_us) open.from_us = watch->outages_from_us;
    open.length_us = now_us - open.from_us;
    return open.length_us > watch->outage.length_us ? open : watch->outage;
}

/* While nobody can act, it may yet become too long. */
static bool outage_is_over(struct query *q) {
    const struct availability spent = state_availability(q->state, q->now_us);
    const int64_t limit_us = timers_duration_us(&q->state->elect.timers, q->condition->limit);
    const int64_t from_us =
        spent.since_us > q->watch->outages_from_us ? spent.since_us : q->watch->outages_from_us;
    if (q->state->elect.clients) {
        q->again_us = q->now_us + WRITES_GAP_US;
        return is_read_back(q->watch, q->state) &&
               longest_outage(q->watch, q->state, q->now_us).length_us < limit_us;
    }
    if (set_is_empty(spent.leaders)) q->again_us = time_plus(from_us, limit_us);
    return !set_is_empty(spent.leaders) && q->watch->outage.length_us < limit_us;
}

static const struct {
    const char *words, *syntax, *help;
    enum condition_shape shape;
    bool (*judge)(struct query *q);
} rows[CONDITION_COUNT] = {
#define X(symbol, words, shape, judge, syntax, help)                                               \
    [CONDITION_##symbol] = { words, syntax, help, CONDITION_##shape, judge },
    CONDITIONS(X)
#undef X
};

/* ---- watching --------------------------------------------------------------------------- */

void condition_watch(struct condition_watch *self, const struct state *state) {
    *self = (struct condition_watch){ .first = NODE_NONE,
                                      .refused = state->refused,
                                      .outages_from_us = state->now_us };
    memcpy(self->broken, state->broken, sizeof self->broken);
    condition_next(self);
}

void condition_event(struct condition_watch *self, const struct state *state) {
    struct outage last = state->availability.last;
    const int64_t before_us = self->outages_from_us - last.from_us;
    if (before_us > 0) {
        last.from_us += before_us;
        last.length_us -= before_us;
    }
    if (last.length_us > self->outage.length_us) self->outage = last;
}

void condition_forget_outages(struct condition_watch *self, int64_t now_us) {
    self->outages_from_us = now_us;
    self->outage = (struct outage){ 0 };
}

void condition_next(struct condition_watch *self) {
    self->leader = NODE_NONE;
    self->since_us = self->again_us = self->begun_us = TIME_NEVER;
}

void condition_fix(struct condition_watch *self, const struct unresolved *said,
                   const struct state *state, int64_t now_us) {
    for (int i = 0; i < NODES_MAX && self->first == NODE_NONE; i++) {
        if ((said->who[i] & ~(1u << WHO_ALL)) == 0) continue;
        self->first = state_leader(state, now_us);
        return;
    }
}

static struct node_set meant(const struct condition *self, int i,
                             const struct condition_watch *watch, const struct state *state,
                             int64_t now_us) {
    const struct whom whom = { &state->elect, state_leader(state, now_us), watch->first };
    if (!is_given(self, i)) return set_all(state->elect.nodes);
    return set_or(i == WHOSE ? self->who : self->among, whom_nodes(&whom, self->said.who[i]));
}

static bool is_so(struct condition_watch *self, const struct condition *condition,
                  const struct state *state, int64_t now_us) {
    struct query question = {
        .condition = condition,
        .watch = self,
        .state = state,
        .now_us = now_us,
        .who = meant(condition, WHOSE, self, state, now_us),
        .among = meant(condition, AMONG, self, state, now_us),
        .again_us = TIME_NEVER,
    };
    REQUIRE(condition->kind != CONDITION_NONE && condition->kind < CONDITION_COUNT);
    const bool so = rows[condition->kind].judge(&question);
    self->again_us = question.again_us;
    return so;
}

int64_t condition_look(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    const int64_t span_us = timers_duration_us(&state->elect.timers, condition->span);
    const int64_t lasts_us = condition_is_endless(condition) ? TIME_NEVER
                             : condition->lasting            ? span_us
                                                             : 0;
    condition_fix(self, &condition->said, state, now_us);
    if (self->begun_us == TIME_NEVER) self->begun_us = now_us;
    int64_t true_us = time_plus(self->since_us, lasts_us); /* as long as it was so until now */
    if (self->since_us == TIME_NEVER || !is_so(self, condition, state, now_us)) {
        self->leader = state_leader(state, now_us);
        self->since_us = is_so(self, condition, state, now_us) ? now_us : TIME_NEVER;
        if (true_us > now_us) true_us = time_plus(self->since_us, lasts_us);
    }
    if (true_us <= now_us) return true_us;
    if (true_us < self->again_us) self->again_us = true_us;
    return TIME_NEVER;
}

bool condition_is_lost(const struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us) {
    if (condition->kind == CONDITION_KEPT)
        return is_read_back(self, state) && state->writes.gone > 0;
    if (condition->kind != CONDITION_OUTAGE) return false;
    return longest_outage(self, state, now_us).length_us >=
           timers_duration_us(&state->elect.timers, condition->limit);
}

int64_t condition_again_us(const struct condition_watch *self, const struct state *state,
                           int64_t now_us) {
    const int64_t change_us = state_next_change(state, now_us);
    return self->again_us > now_us && self->again_us < change_us ? self->again_us : change_us;
}

/* ---- why not? ------------------------------------------------------------------------------ */

static void say_leaders(const struct state *state, int64_t now_us, struct text *out) {
    bool any = false;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!state_leads(state, node, now_us)) continue;
        text_addf(out, "%s%s leads", any ? ", " : "", node_name(node));
        if (state->node[node].lease_term != TERM_NONE) {
            text_addf(out, " in term %s", short_term(state->node[node].lease_term).at);
        }
        any = true;
    }
    if (!any) text_add(out, "nobody leads");
}

static void say_dissent(const struct state *state, struct node_set group, int64_t now_us,
                        struct text *out) {
    const uint8_t leader = state_leader(state, now_us);
    struct node_set set = set_and(group, state_awake(state));
    if (set_is_empty(set)) text_add(out, "; nobody who is asked runs");
    if (leader == NODE_NONE) return;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state_acknowledged(state, node, now_us) == leader) set = set_without(set, node);
    }
    set = set_minus(set, state_silent(state, now_us));
    if (set_is_empty(set)) return;
    text_add(out, "; not acknowledged by ");
    text_add_set(out, set, " ");
}

void condition_remark(const struct condition *self, const struct condition_watch *watch,
                      const struct state *state, int64_t now_us, struct text *out) {
    if (self->kind != CONDITION_AGREEMENT) return;
    const struct node_set among = meant(self, AMONG, watch, state, now_us);
    const struct node_set silent = set_and(among, state_silent(state, now_us));
    const struct node_set others =
        set_minus(set_and(among, state_awake(state)), state_leaders(state, now_us));
    if (set_is_empty(silent)) return;
    if (set_equal(silent, others)) text_add(out, " (no node tells whom it follows)");
    else
        text_addf(out, " (not asked, as they never tell whom they follow: %s)",
                  short_set(silent).at);
}

/* Without the states of those asked for, people would have to guess why. */
void condition_explain(const struct condition *self, const struct condition_watch *watch,
                       const struct state *state, int64_t now_us, struct text *out) {
    const enum condition_shape shape = rows[self->kind].shape;
    const struct node_set set = meant(self, WHOSE, watch, state, now_us);
    text_add(out, " (");
    say_leaders(state, now_us, out);
    if (self->kind == CONDITION_AGREEMENT) {
        say_dissent(state, meant(self, AMONG, watch, state, now_us), now_us, out);
    }
    if (condition_needs_read(self, state)) {
        text_add(out, is_read_back(watch, state) ? "; " : "; not read back: ");
        writes_say(&state->writes, out);
    }
    if (self->kind == CONDITION_OUTAGE) {
        const struct outage longest = longest_outage(watch, state, now_us);
        text_addf(out, "; nobody could act for %s", short_time(longest.length_us).at);
        outage_say(&longest, out);
    }
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        const struct state_node *n = &state->node[node];
        if (self->kind == CONDITION_LEASE && state_leads(state, node, now_us) &&
            n->lease_us != TIME_NEVER) {
            text_addf(out, "; its lease lasts %s", short_time(n->lease_us - now_us).at);
        }
        if (!set_has(set, node)) continue;
        if (shape == CONDITION_ROLES) {
            text_addf(out, "; %s is %s", node_name(node),
                      status_word(status_of(state, node, now_us)));
        } else if (shape == CONDITION_TERMS && n->term == TERM_NONE) {
            text_addf(out, "; %s tells no term", node_name(node));
        } else if (shape == CONDITION_TERMS) {
            text_addf(out, "; %s is in term %s", node_name(node), short_term(n->term).at);
        }
    }
    text_add_char(out, ')');
}

uint32_t condition_expected(const struct condition *self) {
    if (self->kind != CONDITION_VIOLATION) return 0;
    return self->property == PROPERTY_COUNT ? (1u << PROPERTY_COUNT) - 1 : 1u << self->property;
}

struct node_set condition_may_end(const struct condition *self) {
    if (self->kind != CONDITION_ROLE || self->role != CONDITION_ROLE_DOWN) return SET_EMPTY;
    return (self->said.who[WHOSE] >> WHO_ALL & 1) != 0 ? set_all(NODES_MAX) : self->who;
}

/* ---- reading ------------------------------------------------------------------------------- */

static const char *const role_words[] = {
#define X(symbol, word, statuses) [CONDITION_ROLE_##symbol] = word,
    CONDITION_ROLE_WORDS(X)
#undef X
};

static const char *const properties[] = {
#define X(symbol, name, title, breach, help) [PROPERTY_##symbol] = name,
    PROPERTIES(X)
#undef X
};

/* One node, or if `several` some; or one word: behind it `leader` is a role. */
static bool read_who(struct reader *in, bool several, struct condition *out) {
    uint8_t node;
    out->said.column[WHOSE] = (uint16_t)reader_column(in);
    if (several) out->who = reader_nodes(in);
    else if (reader_node(in, &node)) out->who = set_of(node);
    for (unsigned who = 0; who < WHO_COUNT && !is_given(out, WHOSE); who++) {
        if (reader_word(in, who_words[who])) out->said.who[WHOSE] = (uint8_t)(1u << who);
    }
    return is_given(out, WHOSE);
}

static bool read_among(struct reader *in, struct condition *out) {
    if (!reader_word(in, "in")) return true;
    in->named = SET_EMPTY; /* `leader A in A B` is fine */
    return who_read(in, AMONG, &out->said, &out->among) || reader_fail(in);
}

/* What stands behind the words. */
static bool read_rest(struct reader *in, struct condition *out) {
    int64_t term;
    int choice;
    switch (rows[out->kind].shape) {
    case CONDITION_PLAIN: return true;
    case CONDITION_LEADS: (void)read_who(in, false, out); return read_among(in, out);
    case CONDITION_GROUP: return read_among(in, out);
    case CONDITION_ROLES:
        if (!read_who(in, true, out)) return reader_fail(in);
        choice = reader_choice(in, role_words, CONDITION_ROLE_COUNT);
        out->role = (enum condition_role)choice;
        return choice >= 0 || reader_fail(in);
    case CONDITION_TERMS:
        if ((read_who(in, true, out) && !reader_word(in, ">=")) ||
            !reader_int(in, WANT_TERM, 1, UINT32_MAX, &term))
            return reader_fail(in);
        out->term = (uint32_t)term;
        return true;
    case CONDITION_LIMIT:
        return (reader_word(in, "<") && reader_counted(in, &out->limit)) || reader_fail(in);
    case CONDITION_PROPERTY:
        choice = reader_choice(in, properties, PROPERTY_COUNT);
        out->property = choice >= 0 ? (enum property)choice : PROPERTY_COUNT;
        return true;
    case CONDITION_OUTAGES: return reader_counted(in, &out->limit) || reader_fail(in);
    }
    UNREACHABLE();
}

/* How long it must be so, or may take to become so. */
static bool read_span(struct reader *in, bool within, struct condition *out) {
    const bool stable = out->kind == CONDITION_STABLE;
    if (out->kind == CONDITION_OUTAGE) return true;
    if (out->kind == CONDITION_KEPT) {
        out->span = (struct duration){ 20000, DURATION_PROMISE };
        return !reader_word(in, "within") || reader_counted(in, &out->span) || reader_fail(in);
    }
    if (out->kind == CONDITION_NEVER) {
        out->lasting = true;
        if (!reader_word(in, "for")) return true;
        if (!reader_counted(in, &out->span)) return reader_fail(in);
        return out->span.amount > 0 || reader_fail_with(in, "expected a time longer than 0");
    }
    if (!within && reader_is(in, "within"))
        return reader_fail_with(in, "only `expect` has a `within`: this waits until it is true");
    if (!within || stable || !reader_word(in, "within")) {
        out->lasting = reader_word(in, "for");
        if (!out->lasting) return (!within && !stable) || reader_fail(in);
    }
    return reader_counted(in, &out->span) || reader_fail(in);
}

bool condition_read(struct reader *in, bool within, struct condition *out) {
    uint8_t node;
    memset(out, 0, sizeof *out);
    for (unsigned kind = 1; kind < CONDITION_COUNT; kind++) {
        /* only `expect` looks back, or has a `never` */
        if ((kind == CONDITION_OUTAGE || kind == CONDITION_NEVER || kind == CONDITION_KEPT) &&
            !within)
            continue;
        if (!reader_word(in, rows[kind].words)) continue;
        out->kind = (enum condition_kind)kind;
        return read_rest(in, out) && read_span(in, within, out);
    }
    /* `A leads` is the same as `leader A` */
    if (in->end - in->at != 1 || !reader_node(in, &node) || !reader_word(in, "leads"))
        return reader_fail(in);
    out->kind = CONDITION_LEADER;
    out->who = set_of(node);
    return read_span(in, within, out);
}

bool condition_parse(const char *text, uint8_t nodes, struct condition *out,
                     struct statement_error *error) {
    struct reader reader;
    struct statement statement = { .kind = STATEMENT_WAIT };
    reader_init(&reader, text, strlen(text), nodes);
    const bool read = condition_read(&reader, false, &statement.condition) && reader_end(&reader);
    *out = statement.condition;
    *error = reader.error;
    return read && statement_check(&statement, nodes, error);
}

void condition_print(const struct condition *self, struct text *out) {
    const enum condition_shape shape = rows[self->kind].shape;
    text_add(out, rows[self->kind].words);
    who_print(self->who, self->said.who[WHOSE], out);
    if (is_given(self, AMONG)) {
        text_add(out, " in");
        who_print(self->among, self->said.who[AMONG], out);
    }
    if (shape == CONDITION_ROLES) text_addf(out, " %s", role_words[self->role]);
    if (shape == CONDITION_TERMS)
        text_addf(out, is_given(self, WHOSE) ? " >= %u" : " %u", self->term);
    if (shape == CONDITION_LIMIT) {
        text_add(out, " < ");
        text_add_counted(out, self->limit);
    }
    if (shape == CONDITION_OUTAGES) {
        text_add_char(out, ' ');
        text_add_counted(out, self->limit);
    }
    if (shape == CONDITION_PROPERTY && self->property != PROPERTY_COUNT)
        text_addf(out, " %s", properties[self->property]);
    if (!self->lasting || condition_is_endless(self)) return;
    text_add(out, " for ");
    text_add_counted(out, self->span);
}

bool condition_help(int i, const char **words, const char **syntax, const char **help) {
    if (i + 1 >= CONDITION_COUNT) return false;
    *words = rows[i + 1].words;
    *syntax = rows[i + 1].syntax;
    *help = rows[i + 1].help;
    return true;
}
