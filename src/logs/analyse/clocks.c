/* How the members' clocks differ.
 *
 * A cause comes before its effect, whatever two clocks say (Lamport, 1978).  So lines are paired: a
 * vote request with the vote, a win with the news of it.  Each pair bounds the difference of two
 * clocks on one side, and shortest paths combine the bounds.  Where bounds contradict each other, a
 * clock has jumped and a new period begins.  A clock is left uncorrected if that is possible.
 */
#include "logs/analyse/clocks.h"

#include <stdlib.h>
#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

#define UNBOUNDED TIME_NEVER
enum {
    LOGGED_LATE_US = 1000,     /* a message may be sent before its line is written */
    NOTICED_EARLY_US = 300000, /* without a term, others may log a new leader before it does */
    JITTER_US = 250000,        /* the usual variation of the time from cause to effect */
    SLOW_US = 12000000,        /* that time itself, if members poll */
    ELECTION_US = 5000000,     /* pairs closer than this belong to one election */
    VAGUE_US = 4000000,        /* wider bounds are useless for a duration */
    SAMPLE = 24,               /* causes that are tried when pairing by timing */
};

/* The sending or the arrival of a message, or of the news that a member leads. */
struct endpoint {
    const char *kind, *group;
    uint32_t term;
    uint8_t from, to; /* NODE_NONE: an unknown sender; a broadcast */
    bool arrives;
    bool first;   /* the first news after its writer started, which may be old */
    int64_t t_us; /* entry->at.from_us */
    struct entry *entry;
};

static const char leader_news[] = ""; /* a `kind` */

struct pair {
    const struct entry *cause, *effect;
    int64_t most_us; /* the effect's clock is at most this far ahead of the cause's */
    int64_t t_us;    /* for sorting */
};

/* A period in which no clock jumped. */
struct clock_period {
    int64_t from_us;                       /* on the common clock */
    int64_t own_us[NODES_MAX];             /* the same on each member's clock */
    int64_t ahead_us[NODES_MAX];           /* what is subtracted from each member's times */
    int64_t most_us[NODES_MAX][NODES_MAX]; /* [a][b]: b's clock is at most this far ahead of a's */
};

struct aligner {
    struct analyzer *analyzer;
    struct analysis *analysis;
    uint8_t clocks; /* the number of members with a log */
    LIST(struct endpoint) endpoints;
    LIST(struct pair) pairs;
    span_list lines[NODES_MAX]; /* when each member or its watcher wrote, on its own clock */
};

/* ---- causes and effects ---------------------------------------------------------------------- */

/* `broadcast` is the last line of the same log that sends to all, or NULL. */
static void add_endpoint(struct aligner *self, struct entry *entry, struct entry *broadcast,
                         struct endpoint point) {
    const struct analysis *analysis = self->analysis;
    const char *key = entry->fact->key;
    point.group = analysis->group[0] != '\0' && !entry->watcher ? entry->fact->group : "";
    point.term = entry->term;
    point.from = point.arrives ? entry->who : entry->member;
    point.to = point.arrives ? entry->member : entry->who;
    point.entry = entry;
    if (point.from != NODE_NONE && !analysis->member[point.from].has_log)
        return;
    if (key[0] != '\0') { /* the hash of a {key} (FNV-1a) serves as a term */
        uint32_t hash = UINT32_C(2166136261);
        for (const char *c = key; *c != '\0'; c++)
            hash = (hash ^ (uint8_t)*c) * UINT32_C(16777619);
        point.term = hash / 2;
    }

    if (point.from == point.to) { /* what it receives from itself it has broadcast */
        if (!entry->watcher)
            point.entry = broadcast;
        if (!point.arrives || point.entry == NULL || (!entry->watcher && key[0] == '\0'))
            return;
        point.to = NODE_NONE;
        point.arrives = false;
    }

    point.t_us = point.entry->at.from_us;
    self->analyzer->no_memory |= !list_add(&self->endpoints, point);
}

static void find_endpoints(struct aligner *self) {
    struct entry *named = NULL, *sent = NULL; /* this log's last leader, its last broadcast */
    for (struct entry *e = self->analysis->entries.at; e < entries_end(self->analysis); e++) {
        const char *sends = e->fact->rule->sends, *receives = e->fact->rule->receives;
        if (e->member == NODE_NONE)
            continue;
        if (named != NULL && (named->log != e->log || entry_means(e, MEANS(START))))
            named = NULL;
        if (sent != NULL && sent->log != e->log)
            sent = NULL;
        if (sends[0] != '\0' && e->who == NODE_NONE)
            sent = e;
        if (sends[0] != '\0')
            add_endpoint(self, e, sent, (struct endpoint){ .kind = sends });
        if (receives[0] != '\0')
            add_endpoint(self, e, sent, (struct endpoint){ receives, .arrives = true });

        if (entry_means(e, MEANS(LEADER))) {
            add_endpoint(self, e, sent, (struct endpoint){ .kind = leader_news });
            named = e;
        }

        if (!entry_means(e, MEANS(FOLLOWS) | MEANS(NAMES)) || e->who == NODE_NONE)
            continue;

        const struct endpoint news = { leader_news, .arrives = true, .first = named == NULL };
        const bool repeats =
            named != NULL && named->who == e->who && named->fact->group == e->fact->group;
        if (e->who != e->member && (e->term != FACT_NO_TERM || !repeats))
            add_endpoint(self, e, sent, news);

        named = e;
    }
}

static void add_pair(struct aligner *self, const struct endpoint *cause,
                     const struct endpoint *effect) {
    const bool vague = effect->kind == leader_news && effect->term == FACT_NO_TERM;
    const int64_t most_us =
        effect->entry->at.to_us - cause->t_us + (vague ? NOTICED_EARLY_US : LOGGED_LATE_US);
    self->analyzer->no_memory |=
        !list_add(&self->pairs, (struct pair){ cause->entry, effect->entry, most_us, 0 });
    if (effect->kind == leader_news)
        return;

    effect->entry->cause = cause->entry;
    effect->entry->who = cause->from;
}

static int by_topic(const struct endpoint *a, const struct endpoint *b) {
    const int kind = strcmp(a->kind, b->kind);
    return kind != 0 ? kind : strcmp(a->group, b->group);
}

static int by_time(const struct endpoint *a, const struct endpoint *b) {
    return a->t_us != b->t_us ? compare(a->t_us, b->t_us) : compare(a->entry - b->entry, 0);
}

/* Within a term, causes come before effects. */
static int by_term(const void *left, const void *right) {
    const struct endpoint *a = left, *b = right;
    if (by_topic(a, b) != 0)
        return by_topic(a, b);
    if (a->term != b->term)
        return compare(a->term, b->term);
    return a->arrives != b->arrives ? compare(a->arrives, b->arrives) : by_time(a, b);
}

/* The first cause that fits.  If the effect names no sender, only one sender may fit. */
static const struct endpoint *cause_in_term(const struct endpoint *causes,
                                            const struct endpoint *effect) {
    const struct endpoint *found = NULL;
    for (const struct endpoint *c = causes; !c->arrives && c - causes < 4 * SAMPLE; c++) {
        if (c->from == effect->to || (c->to != NODE_NONE && c->to != effect->to))
            continue;
        if (c->from == effect->from)
            return c;
        if (effect->from != NODE_NONE || effect->entry->fact->who[0] != '\0')
            continue;
        if (found != NULL && found->from != c->from)
            return NULL;
        if (found == NULL)
            found = c;
    }

    return found;
}

/* ---- pairing by timing, for lines without a term --------------------------------------------- */

/* One member's broadcasts of one kind, and their arrivals at another member; oldest first. */
struct route {
    const struct endpoint *causes, *effects;
    size_t cause_count, effect_count;
    int sign; /* 1 from the first member of the traffic to the second, else -1 */
};

/* All routes between two members.  Offsets are those of the second clock against the first. */
struct traffic {
    struct route route[SAMPLE];
    int count;
};

/* A sender's broadcasts come before their arrivals. */
static int by_route(const struct endpoint *a, const struct endpoint *b) {
    if (by_topic(a, b) != 0)
        return by_topic(a, b);
    return a->from != b->from ? compare(a->from, b->from) : compare(b->to, a->to);
}

static int by_route_and_time(const void *a, const void *b) {
    return by_route(a, b) != 0 ? by_route(a, b) : by_time(a, b);
}

/* The cause at most `within_us` before an effect, given this clock offset; or NULL. */
static const struct endpoint *cause_before(const struct route *route, size_t effect,
                                           int64_t ahead_us, int64_t within_us) {
    const struct span at = route->effects[effect].entry->at;
    const int64_t shift_us = route->sign * ahead_us;
    const size_t count =
        list_count_before(route->causes, route->cause_count, sizeof(struct endpoint),
                          offsetof(struct endpoint, t_us), at.to_us - shift_us + JITTER_US + 1);
    if (count == 0)
        return NULL;

    const struct endpoint *cause = &route->causes[count - 1];
    return at.from_us - shift_us - cause->entry->at.to_us <= within_us ? cause : NULL;
}

/* How many causes have an effect, given this clock offset. */
static int count_fits(const struct traffic *traffic, int64_t ahead_us, int64_t within_us) {
    int count = 0;
    for (const struct route *r = traffic->route; r < traffic->route + traffic->count; r++) {
        const struct endpoint *counted = NULL;

        for (size_t i = 0; i < r->effect_count && i < 8 * SAMPLE; i++) {
            const struct endpoint *cause = cause_before(r, i, ahead_us, within_us);
            count += cause != NULL && cause != counted;
            if (cause != NULL)
                counted = cause;
        }
    }

    return count;
}

/* Timings also match by chance.  So an offset counts only if it explains more than any other, and
 * more than equal clocks with slow effects do.  A single pair counts only if the news of a leader
 * would otherwise precede its win, by less than a minute.  0: no offset counts. */
static int64_t likely_offset_us(const struct traffic *traffic) {
    const struct route *end = traffic->route + traffic->count;
    int64_t single_us = 0, best_us = 0;
    for (const struct route *r = traffic->route; r < end; r++) {
        for (size_t i = 0; i < r->effect_count && i < 8 * SAMPLE; i++) {
            const bool news = r->effects[i].kind == leader_news && !r->effects[i].first;
            if (news && cause_before(r, i, 0, TIME_NEVER) == NULL)
                single_us = 60 * US_PER_S;
        }
    }

    int best = count_fits(traffic, 0, SLOW_US);
    bool unique = true;
    for (const struct route *r = traffic->route; r < end; r++) {
        for (size_t i = 0; i < SAMPLE * SAMPLE; i++) {
            if (i / SAMPLE >= r->cause_count || i % SAMPLE >= r->effect_count)
                continue;

            const int64_t apart_us = r->effects[i % SAMPLE].t_us - r->causes[i / SAMPLE].t_us;
            const int64_t ahead_us = r->sign * apart_us;
            if (llabs(apart_us) >= 15 * HOUR_US)
                continue;

            const int fits = count_fits(traffic, ahead_us, 2 * JITTER_US);
            if (fits < best || fits == 0 || (fits == 1 && (apart_us > 0 || -apart_us > single_us)))
                continue;

            unique = fits > best || (unique && llabs(ahead_us - best_us) <= US_PER_S);
            if (fits > best)
                best_us = ahead_us;
            best = fits;
        }
    }

    return unique ? best_us : 0;
}

/* Pairs the lines of two members.  Their offset is taken from pairs with terms if there are any. */
static void pair_members(struct aligner *self, uint8_t a, uint8_t b, size_t term_pairs) {
    const struct endpoint *end = self->endpoints.at + self->endpoints.count, *causes = NULL;
    struct traffic traffic = { .count = 0 };
    size_t count, cause_count = 0;
    for (const struct endpoint *p = self->endpoints.at; p < end && traffic.count < SAMPLE;
         p += count) {
        for (count = 1; p + count < end && by_route(p, p + count) == 0;)
            count++;
        if (!p->arrives) {
            causes = p;
            cause_count = count;
        } else if (causes != NULL && by_topic(causes, p) == 0 && causes->from == p->from &&
                   ((p->from == a && p->to == b) || (p->from == b && p->to == a))) {
            traffic.route[traffic.count++] =
                (struct route){ causes, p, cause_count, count, p->from == a ? 1 : -1 };
        }
    }

    int64_t ahead_us = UNBOUNDED, behind_us = UNBOUNDED;
    for (size_t i = 0; i < term_pairs && traffic.count > 0; i++) {
        const struct pair *p = &self->pairs.at[i];
        if (p->cause->member == a && p->effect->member == b)
            ahead_us = time_min(ahead_us, p->most_us);
        if (p->cause->member == b && p->effect->member == a)
            behind_us = time_min(behind_us, p->most_us);
    }

    if (ahead_us == UNBOUNDED)
        ahead_us = behind_us != UNBOUNDED ? -behind_us : likely_offset_us(&traffic);
    for (const struct route *r = traffic.route; r < traffic.route + traffic.count; r++) {
        for (size_t i = 0; i < r->effect_count; i++) {
            const struct endpoint *cause = cause_before(r, i, ahead_us, SLOW_US);
            if (cause != NULL)
                add_pair(self, cause, &r->effects[i]);
        }
    }
}

static void find_pairs(struct aligner *self) {
    find_endpoints(self);
    if (self->endpoints.count == 0)
        return;

    qsort(self->endpoints.at, self->endpoints.count, sizeof(struct endpoint), by_term);
    const struct endpoint *causes = self->endpoints.at;
    for (size_t i = 0; i < self->endpoints.count; i++) {
        const struct endpoint *point = &self->endpoints.at[i];
        if (by_topic(causes, point) != 0 || causes->term != point->term)
            causes = point;
        if (!point->arrives || point->term == FACT_NO_TERM)
            continue;

        const struct endpoint *cause = cause_in_term(causes, point);
        if (cause != NULL)
            add_pair(self, cause, point);
    }

    /* what has no term is paired by timing */
    const size_t term_pairs = self->pairs.count;
    size_t kept = 0;

    for (size_t i = 0; i < self->endpoints.count; i++) {
        const struct endpoint *point = &self->endpoints.at[i];
        const bool unpaired = point->term == FACT_NO_TERM && point->from != NODE_NONE;
        if (point->arrives ? unpaired : point->to == NODE_NONE)
            self->endpoints.at[kept++] = *point;
    }

    self->endpoints.count = kept;
    qsort(self->endpoints.at, kept, sizeof(struct endpoint), by_route_and_time);
    for (uint8_t b = 0; b < self->analysis->members; b++) {
        for (uint8_t a = 0; a < b; a++)
            pair_members(self, a, b, term_pairs);
    }
}

/* ---- bounds ---------------------------------------------------------------------------------- */

/* Adds that b's clock is at most this far ahead of a's.  False: that is a contradiction. */
static bool add_bound(struct clock_period *period, uint8_t a, uint8_t b, int64_t most_us) {
    int64_t(*most)[NODES_MAX] = period->most_us;
    if (most_us >= most[a][b])
        return true;
    if (most[b][a] != UNBOUNDED && most[b][a] + most_us < 0)
        return false;

    for (int x = 0; x < NODES_MAX; x++) {
        for (int y = 0; y < NODES_MAX && most[x][a] != UNBOUNDED; y++) {
            if (most[b][y] != UNBOUNDED)
                most[x][y] = time_min(most[x][y], most[x][a] + most_us + most[b][y]);
        }
    }

    return true;
}

static bool add_bounds(struct clock_period *period, const struct pair *from,
                       const struct pair *end) {
    bool all = true;
    for (const struct pair *p = from; p < end; p++)
        all &= add_bound(period, p->cause->member, p->effect->member, p->most_us);
    return all;
}

/* How far b's clock may be ahead of a's. */
static struct span bounds_of(const struct clock_period *period, uint8_t a, uint8_t b) {
    const int64_t behind_us = period->most_us[b][a];
    return (struct span){ behind_us == UNBOUNDED ? TIME_PAST : -behind_us, period->most_us[a][b] };
}

/* The member's first line after `last` with a higher term, or NULL. */
static const struct entry *next_term(const struct analysis *analysis, uint8_t member,
                                     const struct entry *last) {
    const struct entry *e = last != NULL ? last + 1 : analysis->entries.at;
    for (; e < entries_end(analysis); e++) {
        if (e->member == member && e->term != FACT_NO_TERM &&
            (last == NULL || e->term > last->term))
            return e;
    }

    return NULL;
}

/* Compares times, or spans by their beginning. */
static int by_first_time(const void *a, const void *b) {
    return compare(*(const int64_t *)a, *(const int64_t *)b);
}

/* A fallback without pairs: two members in contact learn of a term at about the same time. */
static void bound_by_terms(const struct analysis *analysis, struct clock_period *period, uint8_t a,
                           uint8_t b) {
    const int64_t news_us = analysis->system->news_us;
    int64_t apart_us[64];
    size_t count = 0, near = 0;
    const struct entry *x = next_term(analysis, a, NULL), *y = next_term(analysis, b, NULL);

    while (x != NULL && y != NULL && count < COUNT_OF(apart_us)) {
        if (x->term == y->term)
            apart_us[count++] = y->at.from_us - x->at.from_us;
        if (x->term <= y->term)
            x = next_term(analysis, a, x);
        else
            y = next_term(analysis, b, y);
    }

    qsort(apart_us, count, sizeof *apart_us, by_first_time);
    for (size_t i = 0; i < count; i++)
        near += llabs(apart_us[i] - apart_us[count / 2]) <= news_us;

    /* one of them may have been cut off: a single term does not prove that their clocks differ */
    if (2 * near <= count || (near == 1 && llabs(apart_us[0]) > news_us))
        return;

    (void)add_bound(period, a, b, apart_us[count / 2] + news_us);
    (void)add_bound(period, b, a, news_us - apart_us[count / 2]);
}

/* ---- periods --------------------------------------------------------------------------------- */

static int pairs_by_time(const void *left, const void *right) {
    const struct pair *a = left, *b = right;
    return a->t_us != b->t_us ? compare(a->t_us, b->t_us) : compare(a->effect - b->effect, 0);
}

/* Sorts the pairs on one member's clock, to which the others are related by their tightest pairs.
 * The clock of `suspect` is not used. */
static void sort_pairs(struct aligner *self, uint8_t suspect) {
    struct pair *end = self->pairs.at + self->pairs.count;
    int64_t ahead_us[NODES_MAX] = { 0 };
    struct node_set placed = set_of(suspect == 0 ? 1 : 0);

    for (uint8_t round = 1; round < self->clocks; round++) {
        const struct node_set before = placed;
        for (const struct pair *p = self->pairs.at; p < end; p++) {
            const uint8_t a = p->cause->member, b = p->effect->member;
            if (a == suspect || b == suspect || !set_has(before, a) || set_has(before, b))
                continue;
            if (!set_has(placed, b) || ahead_us[a] + p->most_us < ahead_us[b])
                ahead_us[b] = ahead_us[a] + p->most_us;
            placed = set_with(placed, b);
        }
    }

    for (struct pair *p = self->pairs.at; p < end; p++) {
        const struct entry *by = p->effect->member == suspect ? p->cause : p->effect;
        p->t_us = by->at.from_us - ahead_us[by->member];
    }

    qsort(self->pairs.at, self->pairs.count, sizeof(struct pair), pairs_by_time);
}

/* Where a member enters the period that begins with the pair `first`: in the longest pause of its
 * log between last_us, its last paired line, and its next one.  TIME_NEVER: there is no next. */
static int64_t period_start_us(const struct aligner *self, uint8_t member, const struct pair *first,
                               int64_t last_us) {
    const struct pair *p = first, *end = self->pairs.at + self->pairs.count;
    while (p < end && p->cause->member != member && p->effect->member != member)
        p++;
    if (p == end)
        return TIME_NEVER;

    const int64_t next_us = (p->effect->member == member ? p->effect : p->cause)->at.from_us;
    const span_list *lines = &self->lines[member];
    struct span longest = span_at(next_us);

    for (size_t i = 1; i < lines->count; i++) {
        const struct span pause = { lines->at[i - 1].to_us, lines->at[i].from_us };
        if (pause.from_us < last_us || pause.to_us > next_us)
            continue;
        if (pause.to_us - pause.from_us > longest.to_us - longest.from_us)
            longest = pause;
    }

    return time_max(span_middle(longest), last_us);
}

/* Adds election after election to a period until their pairs contradict it.  Returns the number of
 * periods. */
static size_t find_periods(struct aligner *self, uint8_t suspect) {
    enum { PERIODS_MAX = 256 };
    struct analyzer *analyzer = self->analyzer;
    struct clock_period empty = { 0 };
    int64_t last_us[NODES_MAX];

    for (int a = 0; a < NODES_MAX; a++) {
        empty.own_us[a] = last_us[a] = TIME_PAST;
        for (int b = 0; b < NODES_MAX; b++)
            empty.most_us[a][b] = a == b ? 0 : UNBOUNDED;
    }

    analyzer->periods.count = 0;
    analyzer->no_memory |= !list_add(&analyzer->periods, empty);
    if (analyzer->no_memory || self->pairs.count == 0)
        return 1;

    sort_pairs(self, suspect);
    const struct pair *all_end = self->pairs.at + self->pairs.count;
    for (const struct pair *first = self->pairs.at, *end; first < all_end; first = end) {
        for (end = first + 1; end < all_end && end->t_us - end[-1].t_us < ELECTION_US;)
            end++;

        struct clock_period *period = &analyzer->periods.at[analyzer->periods.count - 1];
        struct clock_period next = *period;
        if (add_bounds(&next, first, end) || first == self->pairs.at ||
            analyzer->periods.count == PERIODS_MAX) {
            *period = next;
        } else {
            next = empty;
            (void)add_bounds(&next, first, end);
            for (uint8_t i = 0; i < NODES_MAX; i++)
                next.own_us[i] =
                    time_max(period_start_us(self, i, first, last_us[i]), period->own_us[i]);
            analyzer->no_memory |= !list_add(&analyzer->periods, next);
        }

        for (const struct pair *p = first; p < end; p++) {
            last_us[p->cause->member] = time_max(last_us[p->cause->member], p->cause->at.to_us);
            last_us[p->effect->member] = time_max(last_us[p->effect->member], p->effect->at.to_us);
        }
    }

    return analyzer->periods.count;
}

/* ---- offsets --------------------------------------------------------------------------------- */

/* Moves `ahead_us` into the bounds.  Clocks that agree with most others go first and keep their
 * offset; the others move to the middle of their range.  Returns the first. */
static uint8_t settle_offsets(struct clock_period *period, uint8_t count) {
    int64_t *ahead_us = period->ahead_us;
    int score[NODES_MAX] = { 0 };
    for (uint8_t a = 0; a < count; a++) {
        for (uint8_t b = 0; b < count; b++) {
            const struct span bounds = bounds_of(period, a, b);
            const int64_t apart_us = ahead_us[b] - ahead_us[a];
            if (bounds.from_us == TIME_PAST && bounds.to_us == UNBOUNDED)
                continue;
            score[b] += bounds.from_us <= apart_us && apart_us <= bounds.to_us ? 2 : 1;
        }
    }

    struct node_set settled = SET_EMPTY;
    uint8_t first = 0;
    for (uint8_t round = 0; round < count; round++) {
        uint8_t next = NODE_NONE;
        struct span range = { TIME_PAST, UNBOUNDED };

        for (uint8_t i = 0; i < count; i++) {
            if (!set_has(settled, i) && (next == NODE_NONE || score[i] > score[next]))
                next = i;
        }

        for (uint8_t i = 0; i < count; i++) {
            if (!set_has(settled, i))
                continue;

            const struct span bounds = bounds_of(period, i, next);
            if (bounds.from_us != TIME_PAST)
                range.from_us = time_max(range.from_us, ahead_us[i] + bounds.from_us);
            if (bounds.to_us != UNBOUNDED)
                range.to_us = time_min(range.to_us, ahead_us[i] + bounds.to_us);
        }

        const int64_t nearest_us = time_max(range.from_us, time_min(range.to_us, ahead_us[next]));
        const bool narrow = time_minus(range.to_us, range.from_us) <= VAGUE_US;
        if (nearest_us != ahead_us[next])
            ahead_us[next] = narrow ? span_middle(range) : nearest_us;
        if (round == 0)
            first = next;

        settled = set_with(settled, next);
    }

    return first;
}

/* Works backwards from the last period, in which clocks that were set back count as right. */
static void find_offsets(struct aligner *self) {
    struct analysis *analysis = self->analysis;
    struct clock_period *first = self->analyzer->periods.at;
    struct clock_period *last = first + self->analyzer->periods.count - 1;

    for (uint8_t a = 0; a < self->clocks && analysis->system->news_us > 0 && last == first; a++) {
        for (uint8_t b = 0; b < a; b++) {
            if (last->most_us[a][b] == UNBOUNDED || last->most_us[b][a] == UNBOUNDED)
                bound_by_terms(analysis, last, b, a);
        }
    }

    analysis->reference = settle_offsets(last, self->clocks);
    for (struct clock_period *p = last; p > first; p--) {
        memcpy(p[-1].ahead_us, p->ahead_us, sizeof p->ahead_us);
        (void)settle_offsets(p - 1, self->clocks);
        p->from_us = TIME_NEVER;
        for (uint8_t i = 0; i < self->clocks; i++) { /* half of a jump is before mid-pause */
            const int64_t ahead_us = (p[-1].ahead_us[i] + p->ahead_us[i]) / 2;
            if (p->own_us[i] != TIME_NEVER)
                p->from_us = time_min(p->from_us, time_minus(p->own_us[i], ahead_us));
        }
    }

    for (uint8_t i = 0; i < analysis->members; i++) {
        struct member *member = &analysis->member[i];
        member->ahead_us = last->ahead_us[i];
        member->ahead = bounds_of(last, analysis->reference, i);
        if (member->jump_us != 0)
            member->jumped_us -= member->ahead_us;

        for (const struct clock_period *p = first + 1; p <= last; p++) {
            const int64_t jump_us = p->ahead_us[i] - p[-1].ahead_us[i];
            if (llabs(jump_us) <= llabs(member->jump_us))
                continue;
            member->jump_us = jump_us;
            member->jumped_us = p->from_us;
        }
    }
}

/* ---- correcting the times -------------------------------------------------------------------- */

static void shift_entry(struct entry *entry, int64_t back_us) {
    entry->at = (struct span){ entry->at.from_us - back_us, entry->at.to_us - back_us };
    entry->last_us -= back_us;
}

/* How far a log's stamps go back from those of the log before it; 0 if that has another writer. */
static int64_t step_back_us(const struct analyzer *self, size_t index) {
    const struct log *log = &self->analysis->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    if (!log->resumes || info->member == NODE_NONE || info[-1].member != info->member ||
        info[-1].watcher != info->watcher)
        return 0;
    return log[-1].spans[log[-1].span_count - 1].to_us - log->spans[0].from_us;
}

/* A clock that was set back counts as right afterwards, so its earlier lines are moved back. */
static void undo_steps_back(struct analyzer *self) {
    const struct facts *facts = self->analysis->facts;
    for (size_t i = facts->log_count; i-- > 1;) {
        const int64_t began_us = facts->logs[i].spans[0].from_us;
        struct log_info *info = &self->logs[i];
        int64_t step_us = step_back_us(self, i);
        if (step_us == 0)
            continue;

        for (size_t k = 1; k < facts->log_count; k++) { /* a busier log shows more of the step */
            if (self->logs[k].member == info->member && self->logs[k].watcher != info->watcher &&
                llabs(facts->logs[k].spans[0].from_us - began_us) < step_back_us(self, k))
                step_us = time_max(step_us, step_back_us(self, k));
        }

        if (step_us > HOUR_US * 5 / 6 && step_us < HOUR_US)
            step_us = HOUR_US; /* end of DST */
        info[-1].back_us = info->back_us + step_us;
        struct member *member = &self->analysis->member[info->member];
        if (step_us > -member->jump_us) {
            member->jump_us = -step_us;
            member->jumped_us = began_us - info->back_us;
        }

        for (size_t k = 0; k < info[-1].count; k++)
            shift_entry(&info[-1].entries[k], info[-1].back_us);
    }
}

/* Sorts them and joins those that overlap. */
static void merge_spans(span_list *spans) {
    if (spans->count == 0)
        return;

    qsort(spans->at, spans->count, sizeof *spans->at, by_first_time);
    struct span *last = spans->at;
    for (size_t i = 1; i < spans->count; i++) {
        if (spans->at[i].from_us > last->to_us)
            *++last = spans->at[i];
        else
            last->to_us = time_max(last->to_us, spans->at[i].to_us);
    }

    spans->count = (size_t)(last - spans->at) + 1;
}

static void widen(struct span *span, struct span by) {
    *span = (struct span){ time_min(span->from_us, by.from_us), time_max(span->to_us, by.to_us) };
}

static void add_activity(struct aligner *self, uint8_t node, struct span span, bool watcher) {
    struct member *member = &self->analysis->member[node];
    widen(&member->logs, span);
    self->analyzer->no_memory |= !list_add(&self->lines[node], span);
    if (!watcher)
        self->analyzer->no_memory |= !list_add(&member->activity, span);
}

static void find_activity(struct aligner *self, const struct log *log,
                          const struct log_info *info) {
    const struct entry *e = info->entries, *end = e + info->count;
    for (; info->member == NODE_NONE && e < end; e++) { /* a mixed log */
        const struct span span = { e->at.from_us, time_max(e->at.to_us, e->last_us) };
        if (e->member != NODE_NONE)
            add_activity(self, e->member, span, e->watcher);
    }

    for (size_t i = 0; i < log->span_count && info->member != NODE_NONE; i++) {
        const struct span span = { log->spans[i].from_us - info->back_us,
                                   log->spans[i].to_us - info->back_us };

        /* a member and its watcher may share a log: a span may have only the watcher's facts */
        bool watcher = false, own = false;
        for (; e < end && e->at.from_us <= span.to_us; e++) {
            watcher |= e->watcher;
            own |= !e->watcher;
        }

        add_activity(self, info->member, span, info->watcher || (watcher && !own));
    }
}

static int64_t offset_at(const struct analyzer *self, uint8_t member, int64_t own_us) {
    size_t i = self->periods.count - 1;
    while (i > 0 && self->periods.at[i].own_us[member] > own_us)
        i--;
    return self->periods.at[i].ahead_us[member];
}

static void correct_span(const struct analyzer *self, uint8_t member, struct span *span) {
    span->from_us -= offset_at(self, member, span->from_us);
    span->to_us = time_max(span->from_us, span->to_us - offset_at(self, member, span->to_us));
}

static void correct_times(struct analyzer *self, uint8_t clocks) {
    struct analysis *analysis = self->analysis;
    for (struct entry *e = analysis->entries.at; e < entries_end(analysis); e++) {
        if (e->member != NODE_NONE)
            shift_entry(e, offset_at(self, e->member, e->at.from_us));
        if (e->member != analysis->reference)
            continue;

        analysis->zoned = e->log->zoned;
        analysis->zone_s = e->log->zone_s;
        analysis->dated = e->log->dated;
    }

    analysis->logs = (struct span){ TIME_NEVER, TIME_PAST };
    for (uint8_t i = 0; i < clocks; i++) {
        struct member *member = &analysis->member[i];
        for (size_t k = 0; k < member->activity.count; k++)
            correct_span(self, i, &member->activity.at[k]);
        merge_spans(&member->activity);
        correct_span(self, i, &member->logs);
        widen(&analysis->logs, member->logs);
    }
}

void clocks_align(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    struct aligner self = { .analyzer = analyzer, .analysis = analysis };
    while (self.clocks < analysis->members && analysis->member[self.clocks].has_log)
        analysis->member[self.clocks++].logs = (struct span){ TIME_NEVER, TIME_PAST };
    undo_steps_back(analyzer);
    for (size_t i = 0; i < analysis->facts->log_count; i++)
        find_activity(&self, &analysis->facts->logs[i], &analyzer->logs[i]);
    for (uint8_t i = 0; i < self.clocks; i++)
        merge_spans(&self.lines[i]);

    find_pairs(&self);

    /* there are fewest periods when the clock that jumped is not used to sort the pairs */
    uint8_t jumped = NODE_NONE;
    size_t fewest = find_periods(&self, NODE_NONE);
    const bool any_jump = fewest > 1;

    for (uint8_t suspect = 0; any_jump && suspect < self.clocks; suspect++) {
        const size_t count = find_periods(&self, suspect);
        if (count >= fewest)
            continue;
        fewest = count;
        jumped = suspect;
    }

    if (any_jump)
        (void)find_periods(&self, jumped);
    if (!analyzer->no_memory) {
        find_offsets(&self);
        correct_times(analyzer, self.clocks);
    }

    free(self.endpoints.at);
    free(self.pairs.at);
    for (int i = 0; i < NODES_MAX; i++)
        free(self.lines[i].at);
}

struct span clocks_convert(const struct analyzer *self, struct span span, uint8_t from, uint8_t to,
                           bool *assumed) {
    if (from == to)
        return span;

    const struct clock_period *period = &self->periods.at[self->periods.count - 1];
    while (period > self->periods.at && period->from_us > span.to_us)
        period--;
    const struct span bounds = bounds_of(period, from, to);
    if (time_minus(bounds.to_us, bounds.from_us) > VAGUE_US) {
        *assumed = true;
        return span;
    }

    const int64_t applied_us = period->ahead_us[to] - period->ahead_us[from];
    return (struct span){ time_plus(span.from_us, bounds.from_us - applied_us),
                          time_plus(span.to_us, bounds.to_us - applied_us) };
}

int64_t clocks_error_us(const struct member *self) {
    if (self->ahead.from_us == TIME_PAST || self->ahead.to_us == TIME_NEVER)
        return TIME_NEVER;
    return time_max(self->ahead_us - self->ahead.from_us, self->ahead.to_us - self->ahead_us);
}
