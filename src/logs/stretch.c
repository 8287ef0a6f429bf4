/* What keeps memory from growing with a log: pauses are forgotten, repetitions are folded.
 * And what two logs of a writer have in common counts once. */
#include <stdlib.h>

#include "logs/rules.h"
#include "logs/writer.h"

#define PAUSE_US (US_PER_S / 2)
#define NEAR_US (30 * US_PER_S) /* pauses this near a fact are kept */
#define PACE_MAX_US (60 * US_PER_S)
#define JITTER_US (US_PER_S / 4)
enum { FAR_PAUSES_MAX = 2048 };

/* ---- spans ---------------------------------------------------------------------------------- */

static int by_value(const void *left, const void *right) {
    const int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

/* When facts begin and end, oldest first, and last the newest line, which a fact may yet follow. */
static int64_t *moments_of(const struct stretch *self) {
    const size_t count = 2 * self->facts.count;
    int64_t *moments = malloc((count + 1) * sizeof *moments);
    if (moments == NULL) return NULL;
    for (size_t i = 0; i < self->facts.count; i++) {
        moments[2 * i] = self->facts.at[i].at.from_us;
        moments[2 * i + 1] = self->facts.at[i].last_us;
    }
    moments[count] = self->spans.at[self->spans.count - 1].to_us;
    qsort(moments, count + 1, sizeof *moments, by_value);
    return moments;
}

/* Forgets the pauses far from facts that are shorter than this; returns how many far ones stay. */
static size_t forget_pauses(struct stretch *self, const int64_t *moments, int64_t shorter_us) {
    struct span *spans = self->spans.at;
    size_t kept = 0, far = 0;
    for (size_t i = 1; i < self->spans.count; i++) {
        const struct span pause = { spans[kept].to_us, spans[i].from_us };
        while (*moments < pause.from_us - NEAR_US) moments++;
        const bool is_far = *moments > pause.to_us + NEAR_US;
        if (is_far && pause.to_us - pause.from_us < shorter_us) {
            spans[kept].to_us = spans[i].to_us;
        } else {
            spans[++kept] = spans[i];
            far += is_far;
        }
    }
    self->spans.count = kept + 1;
    return far;
}

static bool thin_out(struct stretch *self) {
    int64_t *moments = moments_of(self);
    if (moments == NULL) return false;
    for (int64_t shorter_us = 2 * PAUSE_US;
         forget_pauses(self, moments, shorter_us) > FAR_PAUSES_MAX;)
        shorter_us *= 2;
    free(moments);
    self->spans_most =
        self->spans.count + self->spans.count / 2 + self->facts.count / 4 + FAR_PAUSES_MAX;
    return true;
}

/* The first span that does not end a pause or more before this time. */
static size_t span_from(const struct stretch *self, int64_t time_us) {
    size_t low = 0, high = self->spans.count;
    if (high > 1 && self->spans.at[high - 2].to_us + PAUSE_US <= time_us) low = high - 1;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (self->spans.at[middle].to_us + PAUSE_US <= time_us) low = middle + 1;
        else high = middle;
    }
    return low;
}

bool stretch_add_span(struct stretch *self, struct span at) {
    if (!list_grow(&self->spans)) return false;
    struct span *spans = self->spans.at;
    const size_t first = span_from(self, at.from_us), count = self->spans.count;
    size_t end = first; /* of those that it joins */
    for (; end < count && spans[end].from_us < at.to_us + PAUSE_US; end++) {
        if (spans[end].from_us < at.from_us) at.from_us = spans[end].from_us;
        if (spans[end].to_us > at.to_us) at.to_us = spans[end].to_us;
    }
    if (end < count) memmove(spans + first + 1, spans + end, (count - end) * sizeof *spans);
    spans[first] = at;
    self->spans.count = first + 1 + count - end;
    return self->spans.count <= self->spans_most ||
           self->spans.count <= 2 * (size_t)FAR_PAUSES_MAX || thin_out(self);
}

/* ---- what keeps facts apart ----------------------------------------------------------------- */

static bool folds(const struct log_rule *rule) {
    const uint32_t folding = 0
#define X(symbol, word, folds, says) | ((folds) ? MEANS(symbol) : 0)
        MEANINGS(X)
#undef X
        ;
    return (rule->means & ~folding) == 0 && rule->sends[0] == '\0' && rule->receives[0] == '\0';
}

static bool says_the_same(const struct fact *a, const struct fact *b) {
    return a->rule == b->rule && a->me == b->me && a->who == b->who && a->as == b->as &&
           a->group == b->group && a->key == b->key && a->term == b->term && a->count == b->count &&
           a->long_us == b->long_us;
}

static bool differ(const char *a, const char *b) {
    return a != b && *a != '\0' && *b != '\0';
}

/* Whom its writer takes for the leader. */
enum belief { BELIEVES_NOTHING, BELIEVES_ITSELF, BELIEVES_ANOTHER, BELIEVES_NOBODY };

static enum belief belief_of(const struct fact *fact) {
    const uint32_t means = fact->rule->means;
    if ((means & MEANS(LEADS)) != 0) return BELIEVES_ITSELF;
    if ((means & (MEANS(LOST) | MEANS(PROBES))) != 0) return BELIEVES_NOBODY;
    if ((means & (MEANS(FOLLOWS) | MEANS(NAMES) | MEANS(FOLLOWER))) == 0) return BELIEVES_NOTHING;
    return *fact->who != '\0' && fact->who == fact->me ? BELIEVES_ITSELF : BELIEVES_ANOTHER;
}

static uint32_t contact_of(const struct fact *fact) {
    const uint32_t means = fact->rule->means;
    if ((means & (MEANS(HEARS) | MEANS(RIVAL) | MEANS(FOLLOWS))) != 0) return MEANS(HEARS);
    return means & (MEANS(MISSED) | MEANS(GONE));
}

/* Does the newer one say something else than the older, so that the older one is over? */
static bool ends(const struct fact *newer, const struct fact *older) {
    if (newer->rule->system != older->rule->system) return false;
    if (!folds(newer->rule)) return true;
    if (differ(newer->group, older->group)) return false;
    if (newer->rule == older->rule && (newer->rule->means & (MEANS(TIMEOUT) | MEANS(TIMES))) != 0)
        return true;
    const uint32_t contact = contact_of(newer), earlier = contact_of(older);
    if (contact != 0 && earlier != 0 && contact != earlier && !differ(newer->who, older->who))
        return true;
    const enum belief belief = belief_of(newer), former = belief_of(older);
    if (belief == BELIEVES_NOTHING || former == BELIEVES_NOTHING) return false;
    return belief != former || differ(newer->who, older->who) ||
           (newer->term != older->term && newer->term != FACT_NO_TERM &&
            older->term != FACT_NO_TERM);
}

/* ---- facts ---------------------------------------------------------------------------------- */

/* A pace is known from two gaps that are alike: so the first line of a series stays a fact of its
 * own, and no pause hides between the first and the second. */
static bool keeps_pace(const struct fact *older, int64_t gap_before_us, const struct fact *newer) {
    const int64_t gap_us = newer->at.from_us - older->last_us;
    if (older->times == UINT32_MAX || newer->at.to_us < older->last_us) return false;
    if (rule_only_declares(older->rule)) return true;
    const int64_t pace_us = older->times > 1
                                ? (older->last_us - older->at.from_us) / (older->times - 1)
                                : gap_before_us;
    const int64_t width_us = newer->at.to_us - newer->at.from_us;
    int64_t slack_us = pace_us / 4 > JITTER_US ? pace_us / 4 : JITTER_US;
    if (width_us > slack_us && width_us < US_PER_S) slack_us = US_PER_S;
    return pace_us >= 0 && gap_us <= PACE_MAX_US && gap_us <= pace_us + slack_us &&
           (older->times > 1 || gap_us >= pace_us - slack_us);
}

bool stretch_add_fact(struct stretch *self, const struct fact *fact, struct pool *texts) {
    struct fold fold = { self->facts.count, -1 };
    bool folded = false;
    int open = 0;
    for (int i = 0; i < self->fold_count; i++) {
        struct fact *older = &self->facts.at[self->folds[i].fact];
        if (!says_the_same(older, fact)) {
            if (!ends(fact, older)) self->folds[open++] = self->folds[i];
        } else if (keeps_pace(older, self->folds[i].gap_us, fact)) {
            older->times++;
            if (fact->at.from_us > older->last_us) older->last_us = fact->at.from_us;
            fold = self->folds[i];
            folded = true;
        } else {
            fold.gap_us = fact->at.from_us - older->last_us;
        }
    }
    if (folds(fact->rule)) {
        if (open == FOLDS_MAX) memmove(self->folds, self->folds + 1, (size_t)--open * sizeof fold);
        self->folds[open++] = fold;
    }
    self->fold_count = open;
    if (folded) return true;
    self->late |= fold.fact > 0 && fact->at.to_us < self->facts.at[fold.fact - 1].at.from_us;
    if (!list_add(&self->facts, *fact)) return false;
    const char *text = pool_copy(texts, piece_of(fact->text));
    self->facts.at[fold.fact].text = text;
    return text != NULL;
}

/* ---- logs that overlap ---------------------------------------------------------------------- */

/* Of a folded fact only the first line's text is left. */
static bool is_same_line(const struct fact *known, const struct fact *line) {
    const int64_t to_us = known->at.to_us + (known->last_us - known->at.from_us);
    return known->at.from_us <= line->at.to_us && line->at.from_us <= to_us &&
           says_the_same(known, line) && (known->times > 1 || text_equal(known->text, line->text));
}

bool stretch_has_fact(const struct stretch *self, const struct fact *fact) {
    enum { NEWEST = 64 };
    const size_t count = self->facts.count;
    for (size_t i = count > NEWEST ? count - NEWEST : 0; i < count; i++) {
        if (is_same_line(&self->facts.at[i], fact)) return true;
    }
    return false;
}

/* Is that line in the log?  `*from` passes what is too old, and so serves facts in their order. */
static bool has_line(const struct log *log, const struct fact *fact, size_t *from) {
    while (*from < log->fact_count && log->facts[*from].at.to_us < fact->at.from_us) ++*from;
    for (size_t i = *from; i < log->fact_count && log->facts[i].at.from_us <= fact->at.to_us; i++) {
        if (is_same_line(&log->facts[i], fact)) return true;
    }
    return false;
}

/* What is said at a steady pace proves nothing: after a clock went back it is said again, too. */
static bool repeats(const struct log *earlier, const struct log *later, int64_t end_us) {
    bool any = later->echoes && later == earlier + 1;
    for (size_t i = 0, from = 0; i < later->fact_count; i++) {
        const struct fact *fact = &later->facts[i];
        if (folds(fact->rule)) continue;
        if (has_line(earlier, fact, &from)) any = true;
        else if (fact->at.to_us < end_us - US_PER_S) return false;
    }
    return any;
}

/* Leaves of a folded fact the lines behind that time.  False: there are none. */
static bool keep_behind(struct fact *fact, int64_t end_us) {
    if (fact->last_us <= end_us) return false;
    const int64_t pace_us = (fact->last_us - fact->at.from_us) / (fact->times - 1);
    const int64_t left = pace_us > 0 ? (fact->last_us - end_us - 1) / pace_us : 0;
    const int64_t from_us = fact->last_us - left * pace_us;
    fact->at = (struct span){ from_us, from_us + fact->at.to_us - fact->at.from_us };
    fact->times = (uint32_t)left + 1;
    return true;
}

void stretch_cut_overlap(const struct log *earlier, struct log *later) {
    const int64_t end_us = earlier->spans[earlier->span_count - 1].to_us;
    if (later->spans[0].from_us >= end_us || !repeats(earlier, later, end_us)) return;
    size_t kept = 0;
    for (size_t i = 0, from = 0; i < later->fact_count; i++) {
        struct fact fact = later->facts[i];
        const bool is_new =
            fact.at.from_us > end_us || (fact.times > 1 ? keep_behind(&fact, end_us)
                                                        : fact.at.to_us >= end_us - US_PER_S &&
                                                              !has_line(earlier, &fact, &from));
        if (!is_new) continue;
        size_t to = kept++;
        for (; to > 0 && later->facts[to - 1].at.from_us > fact.at.from_us; to--)
            later->facts[to] = later->facts[to - 1];
        later->facts[to] = fact;
    }
    later->fact_count = kept;
    const int64_t from_us =
        kept > 0 && later->facts[0].at.from_us < end_us ? later->facts[0].at.from_us : end_us + 1;
    size_t gone = 0;
    while (gone < later->span_count && later->spans[gone].to_us < from_us) gone++;
    later->span_count -= gone;
    memmove(later->spans, later->spans + gone, later->span_count * sizeof *later->spans);
    if (later->span_count > 0 && later->spans[0].from_us < from_us)
        later->spans[0].from_us = from_us;
    later->resumes = later->echoes = false;
}
