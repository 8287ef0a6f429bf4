/* Collects the facts of one log in line order.  Of a run of equal lines, only the first and the
 * last are stored. */
#include "logs/read/builder.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"

/* Threads may write their lines this far out of order. */
#define MAX_REORDERING_US (2 * US_PER_S)
/* Equal lines further apart than this are both stored. */
#define MAX_REPETITION_GAP_US (60 * US_PER_S)

/* ---- timestamps ---- */

static void save_line(struct saved_line *out, struct span at, uint64_t number, struct slice text) {
    size_t bytes = text.length < sizeof out->text ? text.length : sizeof out->text - 1;
    while (bytes > 0 && bytes < text.length && text_is_continuation(text.data[bytes]))
        bytes--;

    out->at = at;
    out->number = number;
    memcpy(out->text, text.data, bytes);
    out->text[bytes] = '\0';
}

/* Returns true if the jump is too large to be explained by threads logging out of order. */
static bool count_violation(struct order_violations *violations, const struct saved_line *higher,
                            const struct saved_line *lower) {
    const int64_t jump_us = higher->at.from_us - lower->at.to_us;
    violations->all += jump_us > 0;
    if (jump_us <= MAX_REORDERING_US)
        return false;

    if (violations->significant++ == 0 ||
        jump_us > violations->higher.at.from_us - violations->lower.at.to_us) {
        violations->higher = *higher;
        violations->lower = *lower;
    }

    return true;
}

void builder_add_timestamp(struct builder *self, struct span at, uint64_t line_no,
                           struct slice text) {
    struct saved_line line;
    save_line(&line, at, line_no, text);
    if (self->has_timestamp) {
        struct order_violations *back = &self->violations[OLDEST_FIRST];
        struct order_violations *forward = &self->violations[NEWEST_FIRST];
        const bool jumps_back = count_violation(back, &self->last, &line);
        const bool jumps_forward = count_violation(forward, &line, &self->last);
        if (forward->all > back->all ? jumps_back : jumps_forward)
            self->run_count = 0;
        self->time_range.from_us = time_min(self->time_range.from_us, at.from_us);
        self->time_range.to_us = time_max(self->time_range.to_us, at.to_us);
    } else {
        self->time_range = at;
        LIST_EACH (struct fact, fact, &self->facts)
            fact->line.at = at;
    }

    self->has_timestamp = true;
    self->timed_lines++;
    self->last = line;
}

/* ---- repetitions ----------------------------------------------------------------------------- */

/* What a line claims about leadership.  Events are never merged as repetitions. */
enum role_claim {
    CLAIM_NONE,
    CLAIM_EVENT,
    CLAIM_LEADER,
    CLAIM_FOLLOWER,
    CLAIM_NAMES_LEADER, /* the writer may be that leader */
    CLAIM_NO_LEADER,
    CLAIM_NOT_LEADER, /* with or without a known leader */
};

static enum role_claim role_claim_of(const struct log_rule *rule) {
    if ((rule->meanings & MEANS_EVENT) != 0)
        return CLAIM_EVENT;
    if ((rule->meanings & MEANS(LEADS)) != 0)
        return CLAIM_LEADER;
    if ((rule->meanings & MEANS_NO_LEADER) != 0)
        return CLAIM_NO_LEADER;
    if ((rule->meanings & MEANS(FOLLOWS)) != 0)
        return CLAIM_FOLLOWER;
    if ((rule->meanings & MEANS(FOLLOWER)) != 0)
        return CLAIM_NOT_LEADER;
    return (rule->meanings & MEANS_KNOWN_LEADER) != 0 ? CLAIM_NAMES_LEADER : CLAIM_NONE;
}

bool builder_supersedes(const struct fact *fact, const struct fact *older) {
    const enum role_claim now = role_claim_of(fact->rule), then = role_claim_of(older->rule);
    if (fact->rule == older->rule && fact_names_differ(fact->names.me, older->names.me))
        return true;
    if (now == CLAIM_NONE || fact->rule->system != older->rule->system ||
        rule_only_declares_names(older->rule) ||
        fact_names_differ(fact->names.group, older->names.group))
        return false;
    if (now == CLAIM_EVENT || older->rule->cause != NULL)
        return now == CLAIM_EVENT;
    if (then == CLAIM_NONE)
        return now != CLAIM_NO_LEADER;
    if (then == CLAIM_EVENT)
        return true;
    if (now == CLAIM_NOT_LEADER || then == CLAIM_NOT_LEADER)
        return now == CLAIM_LEADER || then == CLAIM_LEADER;
    if (now == CLAIM_NO_LEADER || then == CLAIM_NO_LEADER)
        return now != then;

    const bool both_name = (fact->rule->meanings & MEANS_KNOWN_LEADER) != 0 &&
                           (older->rule->meanings & MEANS_KNOWN_LEADER) != 0;
    return (now != then && now != CLAIM_NAMES_LEADER && then != CLAIM_NAMES_LEADER) ||
           (both_name && fact_names_differ(fact->names.who, older->names.who));
}

static bool is_repetition(const struct builder *self, const struct repeat_run *repeat_run,
                          const struct fact *fact) {
    const struct fact *first = &self->facts.data[repeat_run->first];
    const struct fact_names *a = &first->names, *b = &fact->names;
    if (first->rule != fact->rule || a->me != b->me || a->who != b->who || a->group != b->group ||
        first->has_time != fact->has_time || first->process.id != fact->process.id ||
        first->process.role != fact->process.role)
        return false;
    if (rule_only_declares_names(fact->rule))
        return a->as == b->as && a->key == b->key;

    const struct fact *latest = &self->facts.data[repeat_run->latest];
    if (llabs(fact->line.at.from_us - latest->line.at.from_us) > MAX_REPETITION_GAP_US ||
        latest->occurrences == UINT32_MAX)
        return false;

    /* A problem line with a longer duration is stored separately.  A candidate's term is ignored,
     * because it rises with every failed election. */
    if (fact->rule->cause != NULL)
        return fact->duration_us <= first->duration_us && fact_compare_names(first, fact) == 0;
    return first->term == fact->term ||
           (fact->rule->meanings & (MEANS(LEADS) | MEANS_KNOWN_LEADER)) == 0;
}

static void add_repetition(struct builder *self, struct repeat_run *repeat_run, struct fact fact,
                           struct pool *texts) {
    static const char blank[FACT_TEXT_BYTES];
    if (repeat_run->latest_text == NULL) {
        repeat_run->latest_text = pool_copy(texts, (struct slice){ blank, sizeof blank });
        repeat_run->latest = self->facts.count;
        list_add(&self->facts, fact);
    } else {
        fact.occurrences += self->facts.data[repeat_run->latest].occurrences;
    }

    memcpy(repeat_run->latest_text, fact.line.text, strlen(fact.line.text) + 1);
    fact.line.text = repeat_run->latest_text;
    self->facts.data[repeat_run->latest] = fact;
}

/* Ends the runs that `fact` supersedes, and starts a new run for it. */
static void begin_run(struct builder *self, const struct fact *fact) {
    int retained = 0;
    for (int i = self->run_count == REPEAT_RUNS_MAX; i < self->run_count; i++) {
        if (!builder_supersedes(fact, &self->facts.data[self->runs[i].first]))
            self->runs[retained++] = self->runs[i];
    }

    if (role_claim_of(fact->rule) != CLAIM_EVENT)
        self->runs[retained++] = (struct repeat_run){ self->facts.count, self->facts.count, NULL };
    self->run_count = retained;
}

void builder_add_fact(struct builder *self, struct fact fact, struct pool *texts) {
    fact.line.at = self->last.at;
    fact.backward_jumps = self->violations[OLDEST_FIRST].significant;
    fact.forward_jumps = self->violations[NEWEST_FIRST].significant;

    for (int i = self->run_count; i-- > 0;) {
        if (is_repetition(self, &self->runs[i], &fact)) {
            add_repetition(self, &self->runs[i], fact, texts);
            return;
        }
    }

    if (self->last_text == NULL || !text_equal(self->last_text, fact.line.text))
        self->last_text = pool_copy(texts, slice_of(fact.line.text));
    fact.line.text = self->last_text;

    begin_run(self, &fact);
    list_add(&self->facts, fact);
}

/* ---- result ---- */

static void shift_span(struct span *span, int64_t by_us) {
    *span = (struct span){ span->from_us + by_us, span->to_us + by_us };
}

void builder_shift_times(struct builder *self, int64_t shift_us) {
    shift_span(&self->last.at, shift_us);
    shift_span(&self->time_range, shift_us);
    LIST_EACH (struct fact, fact, &self->facts)
        shift_span(&fact->line.at, shift_us);
}

static int by_position(const void *left, const void *right) {
    const struct fact *a = left, *b = right;
    return a->position != b->position ? compare(a->position, b->position)
                                      : compare(a->rule->line_no, b->rule->line_no);
}

static struct log_quote quote_of(const struct saved_line *line) {
    return (struct log_quote){ line->at, line->number, line->text };
}

void builder_finish(struct builder *self, enum line_order order, struct log *out) {
    const struct order_violations *violations = &self->violations[order];
    for (size_t i = 0; order == NEWEST_FIRST && i < self->facts.count; i++) {
        struct fact *fact = &self->facts.data[i];
        fact->position = -fact->position;
        fact->backward_jumps = violations->significant - fact->forward_jumps;
    }

    list_sort(&self->facts, by_position);
    out->has_time = self->has_timestamp;
    out->timed_lines = self->timed_lines;
    out->time_range = self->time_range;
    out->facts = self->facts.data;
    out->fact_count = self->facts.count;
    out->backward_jumps = violations->significant;
    out->largest_jump =
        (struct time_jump){ quote_of(&violations->higher), quote_of(&violations->lower) };
}
