/* Facts stay in the order of their lines.  A long log repeats itself, so of equal lines in a row
 * only the first and the last are kept. */
#include "logs/read/builder.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"

/* Threads write their lines up to this much out of order. */
#define DISORDER_US (2 * US_PER_S)
/* Equal lines that are further apart are both kept. */
#define REPETITION_US (60 * US_PER_S)

/* ---- stamps ---------------------------------------------------------------------------------- */

static void hold(struct held_line *out, struct span at, uint64_t number, struct slice text) {
    size_t bytes = text.length < sizeof out->text ? text.length : sizeof out->text - 1;
    while (bytes > 0 && bytes < text.length && text_is_continuation(text.data[bytes]))
        bytes--;

    out->at = at;
    out->number = number;
    memcpy(out->text, text.data, bytes);
    out->text[bytes] = '\0';
}

/* Returns whether the step is too large for the disorder of threads. */
static bool count_step(struct contrary_steps *steps, const struct held_line *higher,
                       const struct held_line *lower) {
    const int64_t step_us = higher->at.from_us - lower->at.to_us;
    steps->all += step_us > 0;
    if (step_us <= DISORDER_US)
        return false;

    if (steps->count++ == 0 || step_us > steps->higher.at.from_us - steps->lower.at.to_us) {
        steps->higher = *higher;
        steps->lower = *lower;
    }

    return true;
}

void builder_add_stamp(struct builder *self, struct span at, uint64_t line_no, struct slice text) {
    struct held_line line;
    hold(&line, at, line_no, text);
    if (self->stamped) {
        struct contrary_steps *back = &self->against[OLDEST_FIRST];
        struct contrary_steps *forward = &self->against[NEWEST_FIRST];
        const bool goes_back = count_step(back, &self->last, &line);
        const bool goes_forward = count_step(forward, &line, &self->last);
        if (forward->all > back->all ? goes_back : goes_forward)
            self->series_count = 0;
        self->covered.from_us = time_min(self->covered.from_us, at.from_us);
        self->covered.to_us = time_max(self->covered.to_us, at.to_us);
    } else {
        self->covered = at;
        LIST_EACH (struct fact, fact, &self->facts)
            fact->line.at = at;
    }

    self->stamped = true;
    self->last = line;
}

/* ---- repetitions ----------------------------------------------------------------------------- */

/* What a line says on who leads.  An event is kept each time. */
enum stance {
    STANCE_NONE,
    STANCE_EVENT,
    STANCE_LEADS,
    STANCE_FOLLOWS,
    STANCE_NAMES, /* it may be the leader itself */
    STANCE_MISSES,
    STANCE_STANDS_BY, /* with or without a leader */
};

static enum stance stance_of(const struct log_rule *rule) {
    if ((rule->means & MEANS_EVENT) != 0)
        return STANCE_EVENT;
    if ((rule->means & MEANS(LEADS)) != 0)
        return STANCE_LEADS;
    if ((rule->means & MEANS_NO_LEADER) != 0)
        return STANCE_MISSES;
    if ((rule->means & MEANS(FOLLOWS)) != 0)
        return STANCE_FOLLOWS;
    if ((rule->means & MEANS(FOLLOWER)) != 0)
        return STANCE_STANDS_BY;
    return (rule->means & MEANS_WHO_LEADS) != 0 ? STANCE_NAMES : STANCE_NONE;
}

bool builder_interrupts(const struct fact *fact, const struct fact *older) {
    const enum stance now = stance_of(fact->rule), then = stance_of(older->rule);
    if (fact->rule == older->rule && fact_names_differ(fact->names.me, older->names.me))
        return true;
    if (now == STANCE_NONE || fact->rule->system != older->rule->system ||
        rule_only_declares(older->rule) || fact_names_differ(fact->names.group, older->names.group))
        return false;
    if (now == STANCE_EVENT || older->rule->cause != NULL)
        return now == STANCE_EVENT;
    if (then == STANCE_NONE)
        return now != STANCE_MISSES;
    if (then == STANCE_EVENT)
        return true;
    if (now == STANCE_STANDS_BY || then == STANCE_STANDS_BY)
        return now == STANCE_LEADS || then == STANCE_LEADS;
    if (now == STANCE_MISSES || then == STANCE_MISSES)
        return now != then;

    const bool both_name =
        (fact->rule->means & MEANS_WHO_LEADS) != 0 && (older->rule->means & MEANS_WHO_LEADS) != 0;
    return (now != then && now != STANCE_NAMES && then != STANCE_NAMES) ||
           (both_name && fact_names_differ(fact->names.who, older->names.who));
}

static bool repeats(const struct builder *self, const struct series *series,
                    const struct fact *fact) {
    const struct fact *first = &self->facts.data[series->first];
    const struct fact_names *a = &first->names, *b = &fact->names;
    if (first->rule != fact->rule || a->me != b->me || a->who != b->who || a->group != b->group ||
        first->has_time != fact->has_time)
        return false;
    if (rule_only_declares(fact->rule))
        return a->as == b->as && a->key == b->key;

    const struct fact *latest = &self->facts.data[series->latest];
    if (llabs(fact->line.at.from_us - latest->line.at.from_us) > REPETITION_US ||
        latest->times == UINT32_MAX)
        return false;

    /* The worst line of a problem is kept.  A node that campaigns in vain counts up its term. */
    if (fact->rule->cause != NULL)
        return fact->long_us <= first->long_us && fact_compare_subjects(first, fact) == 0;
    return first->term == fact->term || (fact->rule->means & (MEANS(LEADS) | MEANS_WHO_LEADS)) == 0;
}

static bool add_repetition(struct builder *self, struct series *series, struct fact fact,
                           struct pool *texts) {
    static const char blank[FACT_TEXT_BYTES];
    if (series->latest_text == NULL) {
        series->latest_text = pool_copy(texts, (struct slice){ blank, sizeof blank });
        series->latest = self->facts.count;
        if (series->latest_text == NULL || !list_add(&self->facts, fact))
            return false;
    } else {
        fact.times += self->facts.data[series->latest].times;
    }

    memcpy(series->latest_text, fact.line.text, strlen(fact.line.text) + 1);
    fact.line.text = series->latest_text;
    self->facts.data[series->latest] = fact;
    return true;
}

/* Ends the series that the next fact interrupts, and begins its own. */
static void begin_series(struct builder *self, const struct fact *fact) {
    int kept = 0;
    for (int i = self->series_count == SERIES_MAX; i < self->series_count; i++) {
        if (!builder_interrupts(fact, &self->facts.data[self->series[i].first]))
            self->series[kept++] = self->series[i];
    }

    if (stance_of(fact->rule) != STANCE_EVENT)
        self->series[kept++] = (struct series){ self->facts.count, self->facts.count, NULL };
    self->series_count = kept;
}

bool builder_add_fact(struct builder *self, struct fact fact, struct pool *texts) {
    fact.line.at = self->last.at;
    fact.steps_back = self->against[OLDEST_FIRST].count;
    fact.steps_forward = self->against[NEWEST_FIRST].count;

    for (int i = self->series_count; i-- > 0;) {
        if (repeats(self, &self->series[i], &fact))
            return add_repetition(self, &self->series[i], fact, texts);
    }

    if (self->kept_text == NULL || !text_equal(self->kept_text, fact.line.text))
        self->kept_text = pool_copy(texts, slice_of(fact.line.text));
    fact.line.text = self->kept_text;
    if (fact.line.text == NULL || !list_grow(&self->facts, 1))
        return false;

    begin_series(self, &fact);
    self->facts.data[self->facts.count++] = fact;
    return true;
}

/* ---- the result ------------------------------------------------------------------------------ */

static void move(struct span *span, int64_t by_us) {
    *span = (struct span){ span->from_us + by_us, span->to_us + by_us };
}

void builder_shift(struct builder *self, int64_t by_us) {
    move(&self->last.at, by_us);
    move(&self->covered, by_us);
    LIST_EACH (struct fact, fact, &self->facts)
        move(&fact->line.at, by_us);
}

static int by_position(const void *left, const void *right) {
    const struct fact *a = left, *b = right;
    return a->position != b->position ? compare(a->position, b->position)
                                      : compare(a->rule->line, b->rule->line);
}

static struct quote quote_of(const struct held_line *line) {
    return (struct quote){ line->at, line->number, line->text };
}

void builder_take(struct builder *self, enum direction direction, struct log *out) {
    const struct contrary_steps *steps = &self->against[direction];
    for (size_t i = 0; direction == NEWEST_FIRST && i < self->facts.count; i++) {
        struct fact *fact = &self->facts.data[i];
        fact->position = -fact->position;
        fact->steps_back = steps->count - fact->steps_forward;
    }

    list_sort(&self->facts, by_position);
    out->has_time = self->stamped;
    out->covered = self->covered;
    out->facts = self->facts.data;
    out->fact_count = self->facts.count;
    out->steps_back = steps->count;
    out->largest_step = (struct log_step){ quote_of(&steps->higher), quote_of(&steps->lower) };
}
