/* Which line is the cause of which: a vote asked for and that vote given, a win and the news of it.
 * Lines with a term are paired by that; without one only their rhythm tells. */
#include <stdlib.h>
#include <string.h>

#include "logs/inquiry.h"

enum {
    LOGGED_LATE_US = 1000,     /* a message may be on its way before its line is written */
    NOTICED_EARLY_US = 300000, /* … and a new leader seen by others, where no term proves more */
    FITS_US = 500000,          /* an effect comes so soon after its cause, as a rule */
    SAMPLE = 24,               /* so many causes are tried for the rhythm */
};

/* An end of a message, or of the news that somebody leads. */
struct post {
    const char *kind, *group;
    uint32_t term;
    uint8_t from, to; /* NODE_NONE: unknown; to all */
    bool arrives;
    struct entry *entry;
};

struct posts {
    struct inquiry *inquiry;
    struct post *at;
    size_t count;
};

static const char news_of_leader[] = "";

static void add_post(struct posts *self, struct entry *entry, const char *kind, bool arrives) {
    const struct account *account = self->inquiry->account;
    struct post post = { .kind = kind,
                         .group =
                             account->group[0] != '\0' && !entry->watcher ? entry->fact->group : "",
                         .term = entry->term,
                         .from = arrives ? entry->who : entry->member,
                         .to = arrives ? entry->member : entry->who,
                         .arrives = arrives,
                         .entry = entry };
    if (post.from != NODE_NONE && !account->member[post.from].has_log) return;
    if (post.from == post.to) { /* what a watcher hears from itself it has sent to all */
        if (!arrives || !entry->watcher) return;
        post.to = NODE_NONE;
        post.arrives = false;
    }
    struct post *added = inquiry_add(self->inquiry, &self->at, &self->count, sizeof post);
    if (added != NULL) *added = post;
}

static void find_posts(struct posts *self) {
    struct account *account = self->inquiry->account;
    const struct entry *named = NULL; /* last in the log at hand */
    for (struct entry *e = account->entries; e < entries_end(account); e++) {
        const struct log_rule *rule = e->fact->rule;
        if (e->member == NODE_NONE) continue;
        if (named != NULL && named->log != e->log) named = NULL;
        if (rule->sends[0] != '\0') add_post(self, e, rule->sends, false);
        if (rule->receives[0] != '\0') add_post(self, e, rule->receives, true);
        if (entry_means(e, MEANS(LEADER))) add_post(self, e, news_of_leader, false);
        if (entry_means(e, MEANS(LEADER))) named = e;
        if (!entry_means(e, MEANS(FOLLOWS) | MEANS(NAMES)) || e->who == NODE_NONE) continue;
        const bool again =
            named != NULL && named->who == e->who && named->fact->group == e->fact->group;
        if (e->who != e->member && (e->term != FACT_NO_TERM || !again))
            add_post(self, e, news_of_leader, true);
        named = e;
    }
}

static int by_topic(const struct post *a, const struct post *b) {
    const int kind = strcmp(a->kind, b->kind);
    return kind != 0 ? kind : strcmp(a->group, b->group);
}

static int by_time(const struct post *a, const struct post *b) {
    const int time = compare(a->entry->at.from_us, b->entry->at.from_us);
    return time != 0 ? time : compare(a->entry - b->entry, 0);
}

static void add_pair(struct posts *self, const struct post *cause, const struct post *effect) {
    struct inquiry *inquiry = self->inquiry;
    struct pair *pair = inquiry_add(inquiry, &inquiry->pairs, &inquiry->pair_count, sizeof *pair);
    const bool vague = effect->kind == news_of_leader && effect->term == FACT_NO_TERM;
    if (pair == NULL) return;
    *pair = (struct pair){ .cause = cause->entry,
                           .effect = effect->entry,
                           .most_us = effect->entry->at.to_us - cause->entry->at.from_us +
                                      (vague ? NOTICED_EARLY_US : LOGGED_LATE_US) };
    if (effect->kind == news_of_leader) return;
    effect->entry->cause = cause->entry;
    effect->entry->who = cause->from;
}

/* ---- by terms -------------------------------------------------------------------------------- */

/* Causes before effects. */
static int by_term(const void *left, const void *right) {
    const struct post *a = left, *b = right;
    if (by_topic(a, b) != 0) return by_topic(a, b);
    if (a->term != b->term) return compare(a->term, b->term);
    return a->arrives != b->arrives ? compare(a->arrives, b->arrives) : by_time(a, b);
}

/* The first cause that fits; of a sender without a name, only if there is but one. */
static const struct post *cause_in_term(const struct post *causes, const struct post *effect) {
    const struct post *found = NULL;
    for (const struct post *cause = causes; !cause->arrives && cause < causes + 4 * SAMPLE;
         cause++) {
        if (cause->from == effect->to || (cause->to != NODE_NONE && cause->to != effect->to))
            continue;
        if (cause->from == effect->from) return cause;
        if (effect->from != NODE_NONE || effect->entry->fact->who[0] != '\0') continue;
        if (found != NULL && found->from != cause->from) return NULL;
        if (found == NULL) found = cause;
    }
    return found;
}

static void pair_by_terms(struct posts *self) {
    qsort(self->at, self->count, sizeof *self->at, by_term);
    const struct post *causes = self->at;
    for (const struct post *post = self->at; post < self->at + self->count; post++) {
        if (by_topic(causes, post) != 0 || causes->term != post->term) causes = post;
        if (!post->arrives || post->term == FACT_NO_TERM) continue;
        const struct post *cause = cause_in_term(causes, post);
        if (cause != NULL) add_pair(self, cause, post);
    }
}

/* ---- by rhythm ------------------------------------------------------------------------------- */

/* What one sender has sent to all, or what one receiver has got of it, oldest first. */
struct row {
    const struct post *at;
    size_t count;
};

static int by_row(const struct post *a, const struct post *b) {
    if (by_topic(a, b) != 0) return by_topic(a, b);
    return a->from != b->from ? compare(a->from, b->from) : compare(b->to, a->to);
}

static int by_row_and_time(const void *a, const void *b) {
    return by_row(a, b) != 0 ? by_row(a, b) : by_time(a, b);
}

/* The last that is not after t_us; NULL. */
static const struct post *last_until(struct row row, int64_t t_us) {
    size_t low = 0, high = row.count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (row.at[middle].entry->at.from_us <= t_us) low = middle + 1;
        else high = middle;
    }
    return low > 0 ? &row.at[low - 1] : NULL;
}

/* How many causes have an effect right behind them, if the clocks are so far apart. */
static int count_fits(struct row causes, struct row effects, int64_t apart_us) {
    const struct post *counted = NULL;
    int count = 0;
    for (size_t i = 0; i < effects.count && i < 8 * SAMPLE; i++) {
        const int64_t t_us = effects.at[i].entry->at.from_us - apart_us;
        const struct post *cause = last_until(causes, t_us + FITS_US);
        if (cause == NULL || cause == counted || t_us - cause->entry->at.to_us > FITS_US) continue;
        counted = cause;
        count++;
    }
    return count;
}

/* Of offsets that fit equally well the smallest counts.  A single pair may be a coincidence, the
 * more so the further apart its lines are. */
static int64_t likely_apart_us(struct row causes, struct row effects) {
    const int64_t single_us = (causes.count > 1 ? 10 : 60) * US_PER_S;
    int64_t best_us = 0;
    int best = count_fits(causes, effects, 0);
    for (size_t i = 0; i < causes.count && i < SAMPLE; i++) {
        for (size_t k = 0; k < effects.count && k < 2 * SAMPLE; k++) {
            const int64_t apart_us =
                effects.at[k].entry->at.from_us - causes.at[i].entry->at.from_us;
            if (distance(apart_us, 0) > 15 * HOUR_US) continue;
            const int fits = count_fits(causes, effects, apart_us);
            if (fits < best || (fits == best && distance(apart_us, 0) >= distance(best_us, 0)))
                continue;
            if (fits == 1 && distance(apart_us, 0) > single_us) continue;
            best = fits;
            best_us = apart_us;
        }
    }
    return best_us;
}

static void pair_by_rhythm(struct posts *self) {
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++) {
        const struct post *post = &self->at[i];
        const bool open = post->term == FACT_NO_TERM && post->from != NODE_NONE;
        if (post->arrives ? open : post->to == NODE_NONE) self->at[kept++] = *post;
    }
    qsort(self->at, kept, sizeof *self->at, by_row_and_time);
    struct row causes = { NULL, 0 }, row;
    for (row.at = self->at; row.at < self->at + kept; row.at += row.count) {
        row.count = 1;
        while (row.at + row.count < self->at + kept && by_row(row.at, row.at + row.count) == 0)
            row.count++;
        if (!row.at->arrives) causes = row;
        if (!row.at->arrives || causes.at == NULL) continue;
        if (by_topic(causes.at, row.at) != 0 || causes.at->from != row.at->from) continue;
        const int64_t apart_us = likely_apart_us(causes, row);
        for (const struct post *effect = row.at; effect < row.at + row.count; effect++) {
            const struct post *cause =
                last_until(causes, effect->entry->at.to_us - apart_us + FITS_US);
            if (cause != NULL) add_pair(self, cause, effect);
        }
    }
}

void causes_find(struct inquiry *inquiry) {
    struct posts self = { .inquiry = inquiry };
    find_posts(&self);
    if (self.count > 0) {
        pair_by_terms(&self);
        pair_by_rhythm(&self);
    }
    free(self.at);
}
