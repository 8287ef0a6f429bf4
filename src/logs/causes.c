/* Which line is the cause of which: a vote asked for and that vote given, a win and the news of it.
 * Lines with a term are paired by that; without one only their rhythm tells. */
#include <stdlib.h>
#include <string.h>

#include "logs/inquiry.h"

enum {
    LOGGED_LATE_US = 1000,     /* a message may be on its way before its line is written */
    NOTICED_EARLY_US = 300000, /* … and a new leader seen by others, where no term proves more */
    FITS_US = 250000,          /* the way from a cause to its effect varies by so much, as a rule */
    SLOW_US = 12000000,        /* … and takes so long where members only look now and then */
    MINUTE_US = 60000000,
    SAMPLE = 24, /* so many causes are tried for the rhythm */
};

/* An end of a message, or of the news that somebody leads. */
struct post {
    const char *kind, *group;
    uint32_t term;
    uint8_t from, to; /* NODE_NONE: unknown; to all */
    bool arrives;
    bool first; /* news that its writer has found on coming, however old */
    struct entry *entry;
};

struct posts {
    struct inquiry *inquiry;
    struct post *at;
    size_t count;
    struct entry *sent; /* the last in the log at hand that sends to all; NULL */
};

static const char news_of_leader[] = "";

/* A {key} pairs lines as a term does (FNV-1a). */
static uint32_t number_of(const char *key) {
    uint32_t number = UINT32_C(2166136261);
    for (; *key != '\0'; key++) number = (number ^ (uint8_t)*key) * UINT32_C(16777619);
    return number / 2;
}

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
    if (entry->fact->key[0] != '\0') post.term = number_of(entry->fact->key);
    if (post.from == post.to) { /* what it hears from itself it has sent to all */
        if (!entry->watcher) post.entry = self->sent;
        if (!arrives || post.entry == NULL || (!entry->watcher && entry->fact->key[0] == '\0'))
            return;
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
        if (named != NULL && (named->log != e->log || entry_means(e, MEANS(START)))) named = NULL;
        if (self->sent != NULL && self->sent->log != e->log) self->sent = NULL;
        if (rule->sends[0] != '\0' && e->who == NODE_NONE) self->sent = e;
        if (rule->sends[0] != '\0') add_post(self, e, rule->sends, false);
        if (rule->receives[0] != '\0') add_post(self, e, rule->receives, true);
        if (entry_means(e, MEANS(LEADER))) add_post(self, e, news_of_leader, false);
        if (entry_means(e, MEANS(LEADER))) named = e;
        if (!entry_means(e, MEANS(FOLLOWS) | MEANS(NAMES)) || e->who == NODE_NONE) continue;
        const bool again =
            named != NULL && named->who == e->who && named->fact->group == e->fact->group;
        const size_t count = self->count;
        if (e->who != e->member && (e->term != FACT_NO_TERM || !again))
            add_post(self, e, news_of_leader, true);
        if (self->count > count) self->at[count].first = named == NULL;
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

/* What one member has sent of one kind, and what another has got of it. */
struct route {
    struct row causes, effects;
};

/* All routes between two members, both ways. */
struct traffic {
    uint8_t first; /* offsets are those of the other's clock against this one's */
    struct route route[SAMPLE];
    int count;
};

/* The cause of an effect, at most so long before it, if the receiver's clock is so far ahead; NULL.
 */
static const struct post *cause_before(const struct route *route, const struct post *effect,
                                       int64_t ahead_us, int64_t within_us) {
    const struct span at = { effect->entry->at.from_us - ahead_us,
                             effect->entry->at.to_us - ahead_us };
    const struct post *cause = last_until(route->causes, at.to_us + FITS_US);
    return cause != NULL && at.from_us - cause->entry->at.to_us <= within_us ? cause : NULL;
}

static int64_t seen_from(const struct traffic *traffic, const struct route *route,
                         int64_t ahead_us) {
    return route->causes.at->from == traffic->first ? ahead_us : -ahead_us;
}

/* How many causes have an effect behind them. */
static int count_fits(const struct traffic *traffic, int64_t ahead_us, int64_t within_us) {
    int count = 0;
    for (const struct route *route = traffic->route; route < traffic->route + traffic->count;
         route++) {
        const struct post *counted = NULL;
        for (size_t i = 0; i < route->effects.count && i < 8 * SAMPLE; i++) {
            const struct post *cause = cause_before(route, &route->effects.at[i],
                                                    seen_from(traffic, route, ahead_us), within_us);
            count += cause != NULL && cause != counted;
            if (cause != NULL) counted = cause;
        }
    }
    return count;
}

/* Is there news of a new leader before it has won, as the clocks stand? */
static bool is_impossible(const struct traffic *traffic) {
    for (const struct route *route = traffic->route; route < traffic->route + traffic->count;
         route++) {
        for (size_t i = 0; i < route->effects.count && i < 8 * SAMPLE; i++) {
            const struct post *effect = &route->effects.at[i];
            if (effect->kind == news_of_leader && !effect->first &&
                cause_before(route, effect, 0, TIME_NEVER) == NULL)
                return true;
        }
    }
    return false;
}

/* Rhythms agree by chance, too.  So an offset counts only if it explains more than any other, and
 * more than clocks that agree and effects that are slow; a single pair only where an effect would
 * else come first, by less than a minute.  0: none does. */
static int64_t likely_ahead_us(const struct traffic *traffic) {
    const int64_t single_us = is_impossible(traffic) ? MINUTE_US : 0;
    int64_t best_us = 0;
    int best = count_fits(traffic, 0, SLOW_US);
    bool alone = true;
    for (const struct route *route = traffic->route; route < traffic->route + traffic->count;
         route++) {
        for (size_t i = 0; i < SAMPLE * SAMPLE; i++) {
            if (i / SAMPLE >= route->causes.count || i % SAMPLE >= route->effects.count) continue;
            const int64_t apart_us = route->effects.at[i % SAMPLE].entry->at.from_us -
                                     route->causes.at[i / SAMPLE].entry->at.from_us;
            const int64_t ahead_us = seen_from(traffic, route, apart_us);
            const int fits = distance(apart_us, 0) < 15 * HOUR_US
                                 ? count_fits(traffic, ahead_us, 2 * FITS_US)
                                 : 0;
            if (fits < best || fits == 0 || (fits == 1 && (apart_us > 0 || -apart_us > single_us)))
                continue;
            alone = fits > best || (alone && distance(ahead_us, best_us) <= US_PER_S);
            if (fits > best) best_us = ahead_us;
            best = fits;
        }
    }
    return alone ? best_us : 0;
}

static void find_traffic(const struct posts *self, uint8_t a, uint8_t b, struct traffic *out) {
    struct row causes = { NULL, 0 }, row;
    *out = (struct traffic){ .first = a };
    for (row.at = self->at; row.at < self->at + self->count && out->count < SAMPLE;
         row.at += row.count) {
        row.count = 1;
        while (row.at + row.count < self->at + self->count &&
               by_row(row.at, row.at + row.count) == 0)
            row.count++;
        if (!row.at->arrives) causes = row;
        if (!row.at->arrives || causes.at == NULL) continue;
        if (by_topic(causes.at, row.at) != 0 || causes.at->from != row.at->from) continue;
        if ((row.at->from == a && row.at->to == b) || (row.at->from == b && row.at->to == a))
            out->route[out->count++] = (struct route){ causes, row };
    }
}

static void pair_traffic(struct posts *self, const struct traffic *traffic, int64_t ahead_us) {
    for (const struct route *route = traffic->route; route < traffic->route + traffic->count;
         route++) {
        for (const struct post *effect = route->effects.at;
             effect < route->effects.at + route->effects.count; effect++) {
            const struct post *cause =
                cause_before(route, effect, seen_from(traffic, route, ahead_us), SLOW_US);
            if (cause != NULL) add_pair(self, cause, effect);
        }
    }
}

/* Where pairs with terms are known already, their rhythm counts. */
static void pair_by_rhythm(struct posts *self) {
    const struct inquiry *inquiry = self->inquiry;
    int64_t most_us[NODES_MAX][NODES_MAX];
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++) {
        const struct post *post = &self->at[i];
        const bool open = post->term == FACT_NO_TERM && post->from != NODE_NONE;
        if (post->arrives ? open : post->to == NODE_NONE) self->at[kept++] = *post;
    }
    self->count = kept;
    qsort(self->at, kept, sizeof *self->at, by_row_and_time);
    for (int i = 0; i < NODES_MAX * NODES_MAX; i++)
        most_us[i / NODES_MAX][i % NODES_MAX] = TIME_NEVER;
    for (size_t i = 0; i < inquiry->pair_count; i++) {
        int64_t *known_us =
            &most_us[inquiry->pairs[i].cause->member][inquiry->pairs[i].effect->member];
        *known_us = earlier(*known_us, inquiry->pairs[i].most_us);
    }
    for (uint8_t b = 0; b < inquiry->account->members; b++) {
        for (uint8_t a = 0; a < b; a++) {
            struct traffic traffic;
            find_traffic(self, a, b, &traffic);
            if (most_us[a][b] != TIME_NEVER) pair_traffic(self, &traffic, most_us[a][b]);
            else if (most_us[b][a] != TIME_NEVER) pair_traffic(self, &traffic, -most_us[b][a]);
            else pair_traffic(self, &traffic, likely_ahead_us(&traffic));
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
