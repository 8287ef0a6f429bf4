/* How the members' clocks differ.
 *
 * A cause comes before its effect, whatever two clocks say (Lamport, 1978).  So each pair of lines
 * bounds the difference of two clocks on one side, and shortest paths join the bounds.  Where they
 * contradict each other a clock has moved: a new era begins.  A clock is left as it is if that is
 * possible.
 */
#include <stdlib.h>
#include <string.h>

#include "logs/inquiry.h"

#define UNBOUNDED TIME_NEVER
enum {
    ELECTION_US = 5000000, /* pairs nearer to each other are of one election */
    VAGUE_US = 4000000,    /* bounds wider than this tell nothing that a length could use */
};

/* Members with a log; they come first. */
static uint8_t count_clocks(const struct inquiry *self) {
    uint8_t count = 0;
    while (count < self->account->members && self->account->member[count].has_log) count++;
    return count;
}

static void shift_entry(struct entry *entry, int64_t back_us) {
    entry->at = (struct span){ entry->at.from_us - back_us, entry->at.to_us - back_us };
    entry->last_us -= back_us;
}

/* ---- a clock that goes back ------------------------------------------------------------------ */

/* How far its stamps go back from those of the log before; 0: that is another's. */
static int64_t step_before(const struct inquiry *self, size_t at) {
    const struct log *log = &self->account->facts->logs[at];
    const struct part *part = &self->parts[at];
    if (!log->resumes || part->member == NODE_NONE || part[-1].member != part->member ||
        part[-1].watcher != part->watcher)
        return 0;
    return log[-1].spans[log[-1].span_count - 1].to_us - log->spans[0].from_us;
}

/* It is taken to be right afterwards: what it wrote before is moved back, to be before. */
static void undo_steps_back(struct inquiry *self) {
    struct account *account = self->account;
    for (size_t i = account->facts->log_count; i-- > 1;) {
        const struct log *log = &account->facts->logs[i];
        struct part *part = &self->parts[i];
        if (step_before(self, i) == 0) continue;
        int64_t step_us = step_before(self, i);
        for (size_t k = 1; k < account->facts->log_count; k++) { /* a busier log shows more of it */
            const int64_t apart_us =
                distance(account->facts->logs[k].spans[0].from_us, log->spans[0].from_us);
            if (self->parts[k].member == part->member && self->parts[k].watcher != part->watcher &&
                apart_us < step_before(self, k))
                step_us = later(step_us, step_before(self, k));
        }
        if (step_us > HOUR_US * 5 / 6 && step_us < HOUR_US) step_us = HOUR_US; /* summer ends */
        part[-1].back_us = part->back_us + step_us;
        struct member *member = &account->member[part->member];
        if (step_us > -member->jump_us) {
            member->jump_us = -step_us;
            member->jumped_us = log->spans[0].from_us - part->back_us;
        }
        for (size_t k = 0; k < part[-1].count; k++)
            shift_entry(&account->entries[part[-1].first + k], part[-1].back_us);
    }
}

/* ---- bounds ---------------------------------------------------------------------------------- */

static void clear_bounds(struct era *era) {
    for (int a = 0; a < NODES_MAX; a++) {
        for (int b = 0; b < NODES_MAX; b++) era->most_us[a][b] = a == b ? 0 : UNBOUNDED;
    }
}

/* b's clock is at most so far ahead of a's.  False, and nothing has changed: that cannot be. */
static bool add_bound(struct era *era, uint8_t a, uint8_t b, int64_t most_us) {
    if (most_us >= era->most_us[a][b]) return true;
    if (era->most_us[b][a] != UNBOUNDED && era->most_us[b][a] + most_us < 0) return false;
    for (int x = 0; x < NODES_MAX; x++) {
        for (int y = 0; y < NODES_MAX && era->most_us[x][a] != UNBOUNDED; y++) {
            if (era->most_us[b][y] == UNBOUNDED) continue;
            era->most_us[x][y] =
                earlier(era->most_us[x][y], era->most_us[x][a] + most_us + era->most_us[b][y]);
        }
    }
    return true;
}

/* How far b's clock may be ahead of a's. */
static struct span bounds_of(const struct era *era, uint8_t a, uint8_t b) {
    return (struct span){ era->most_us[b][a] == UNBOUNDED ? TIME_PAST : -era->most_us[b][a],
                          era->most_us[a][b] };
}

/* Where a member first speaks of a higher term; NULL. */
static const struct entry *next_term(const struct account *account, uint8_t member,
                                     const struct entry *last) {
    const struct entry *e = last != NULL ? last + 1 : account->entries;
    for (; e < entries_end(account); e++) {
        if (e->member == member && e->term != FACT_NO_TERM &&
            (last == NULL || e->term > last->term))
            return e;
    }
    return NULL;
}

static int by_number(const void *a, const void *b) {
    return compare(*(const int64_t *)a, *(const int64_t *)b);
}

/* Without causes: two that hear each other learn of a term at about the same time. */
static void bound_by_news(const struct account *account, struct era *era, uint8_t a, uint8_t b) {
    enum { TERMS_MAX = 64 };
    const int64_t news_us = account->system->news_us;
    int64_t apart_us[TERMS_MAX];
    size_t count = 0, near = 0;
    const struct entry *x = next_term(account, a, NULL), *y = next_term(account, b, NULL);
    while (x != NULL && y != NULL && count < TERMS_MAX) {
        if (x->term == y->term) apart_us[count++] = y->at.from_us - x->at.from_us;
        if (x->term <= y->term) x = next_term(account, a, x);
        else y = next_term(account, b, y);
    }
    qsort(apart_us, count, sizeof *apart_us, by_number);
    for (size_t i = 0; i < count; i++)
        near += distance(apart_us[i], apart_us[count / 2]) <= news_us;
    /* one of them may have been cut off: a single term does not prove that their clocks differ */
    if (2 * near <= count || (near == 1 && distance(apart_us[0], 0) > news_us)) return;
    (void)add_bound(era, a, b, apart_us[count / 2] + news_us);
    (void)add_bound(era, b, a, news_us - apart_us[count / 2]);
}

/* ---- eras ------------------------------------------------------------------------------------ */

static int pairs_by_time(const void *left, const void *right) {
    const struct pair *a = left, *b = right;
    return a->t_us != b->t_us ? compare(a->t_us, b->t_us) : compare(a->effect - b->effect, 0);
}

/* By the clock of one member, as far as the others' can be carried over to it by their shortest
 * pairs; never by that of `suspect`. */
static void order_pairs(struct inquiry *self, uint8_t suspect) {
    int64_t ahead_us[NODES_MAX] = { 0 };
    struct node_set placed = set_of(suspect == 0 ? 1 : 0);
    for (uint8_t round = 1; round < count_clocks(self); round++) {
        const struct node_set before = placed;
        for (const struct pair *p = self->pairs; p < self->pairs + self->pair_count; p++) {
            const uint8_t a = p->cause->member, b = p->effect->member;
            if (a == suspect || b == suspect || !set_has(before, a) || set_has(before, b)) continue;
            if (!set_has(placed, b) || ahead_us[a] + p->most_us < ahead_us[b])
                ahead_us[b] = ahead_us[a] + p->most_us;
            placed = set_with(placed, b);
        }
    }
    for (struct pair *p = self->pairs; p < self->pairs + self->pair_count; p++) {
        const struct entry *by = p->effect->member == suspect ? p->cause : p->effect;
        p->t_us = by->at.from_us - ahead_us[by->member];
    }
    qsort(self->pairs, self->pair_count, sizeof *self->pairs, pairs_by_time);
}

static bool add_bounds(struct era *era, const struct pair *from, const struct pair *end) {
    bool all = true;
    for (const struct pair *p = from; p < end; p++)
        all &= add_bound(era, p->cause->member, p->effect->member, p->most_us);
    return all;
}

/* Where a member's log has its longest pause between two times. */
static int64_t longest_pause_us(const struct member *member, int64_t from_us, int64_t to_us) {
    struct span longest = { to_us, to_us };
    for (size_t i = 1; i < member->wrote_count; i++) {
        const struct span pause = { member->wrote[i - 1].to_us, member->wrote[i].from_us };
        if (pause.from_us < from_us || pause.to_us > to_us) continue;
        if (pause.to_us - pause.from_us > longest.to_us - longest.from_us) longest = pause;
    }
    return span_middle(longest);
}

/* The era begins with the pair `first`; last_us: each member's last line in those before. */
static void begin_era(const struct inquiry *self, struct era *era, const struct pair *first,
                      const int64_t last_us[NODES_MAX]) {
    const struct pair *end = self->pairs + self->pair_count;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        const struct pair *p = first;
        while (p < end && p->cause->member != i && p->effect->member != i) p++;
        era->own_us[i] = TIME_NEVER;
        if (p == end) continue;
        const struct entry *own = p->effect->member == i ? p->effect : p->cause;
        const int64_t own_us = longest_pause_us(&self->lines[i], last_us[i], own->at.from_us);
        era->own_us[i] = later(later(own_us, last_us[i]), era[-1].own_us[i]);
    }
}

/* One election after the other, as long as their pairs agree. */
static void find_eras(struct inquiry *self, uint8_t suspect) {
    enum { ERAS_MAX = 256 };
    int64_t last_us[NODES_MAX];
    self->era_count = 0;
    struct era *era = inquiry_add(self, &self->eras, &self->era_count, sizeof *era);
    if (era == NULL) return;
    clear_bounds(era);
    for (int i = 0; i < NODES_MAX; i++) era->own_us[i] = last_us[i] = TIME_PAST;
    if (self->pair_count == 0) return;
    order_pairs(self, suspect);
    const struct pair *all_end = self->pairs + self->pair_count;
    for (const struct pair *first = self->pairs, *end; first < all_end; first = end) {
        for (end = first + 1; end < all_end && end->t_us - end[-1].t_us < ELECTION_US;) end++;
        struct era with = *era;
        if (add_bounds(&with, first, end) || first == self->pairs || self->era_count == ERAS_MAX) {
            *era = with;
        } else {
            era = inquiry_add(self, &self->eras, &self->era_count, sizeof *era);
            if (era == NULL) return;
            clear_bounds(era);
            (void)add_bounds(era, first, end);
            begin_era(self, era, first, last_us);
        }
        for (const struct pair *p = first; p < end; p++) {
            last_us[p->cause->member] = later(last_us[p->cause->member], p->cause->at.to_us);
            last_us[p->effect->member] = later(last_us[p->effect->member], p->effect->at.to_us);
        }
    }
}

/* The fewest eras are those in which the clock that has moved does not tell the order. */
static void find_fewest_eras(struct inquiry *self) {
    uint8_t best = NODE_NONE;
    find_eras(self, NODE_NONE);
    size_t fewest = self->era_count;
    if (fewest <= 1) return;
    for (uint8_t suspect = 0; suspect < count_clocks(self); suspect++) {
        find_eras(self, suspect);
        if (self->era_count >= fewest) continue;
        fewest = self->era_count;
        best = suspect;
    }
    find_eras(self, best);
}

/* ---- what is taken from each clock ----------------------------------------------------------- */

/* With how many others its clock can stay as it was. */
static int count_agreeing(const struct era *era, uint8_t count, uint8_t member) {
    int agreeing = 0;
    for (uint8_t i = 0; i < count; i++) {
        const struct span bounds = bounds_of(era, i, member);
        const int64_t ahead_us = era->ahead_us[member] - era->ahead_us[i];
        const bool known = bounds.from_us != TIME_PAST || bounds.to_us != UNBOUNDED;
        agreeing += known + (known && bounds.from_us <= ahead_us && ahead_us <= bounds.to_us);
    }
    return agreeing;
}

/* `ahead_us` holds what was taken so far.  Those that agree with most others keep that; each of
 * the rest goes to the middle of where it can be.  Returns the first. */
static uint8_t settle(struct era *era, uint8_t count) {
    struct node_set settled = SET_EMPTY;
    int agreeing[NODES_MAX];
    uint8_t first = 0;
    for (uint8_t i = 0; i < count; i++) agreeing[i] = count_agreeing(era, count, i);
    for (uint8_t round = 0; round < count; round++) {
        uint8_t next = NODE_NONE;
        struct span can = { TIME_PAST, UNBOUNDED };
        for (uint8_t i = 0; i < count; i++) {
            if (!set_has(settled, i) && (next == NODE_NONE || agreeing[i] > agreeing[next]))
                next = i;
        }
        for (uint8_t i = 0; i < count; i++) {
            if (!set_has(settled, i)) continue;
            const struct span bounds = bounds_of(era, i, next);
            if (bounds.from_us != TIME_PAST)
                can.from_us = later(can.from_us, era->ahead_us[i] + bounds.from_us);
            if (bounds.to_us != UNBOUNDED)
                can.to_us = earlier(can.to_us, era->ahead_us[i] + bounds.to_us);
        }
        int64_t *ahead_us = &era->ahead_us[next];
        const int64_t nearest_us = later(can.from_us, earlier(can.to_us, *ahead_us));
        const bool narrow = time_minus(can.to_us, can.from_us) <= VAGUE_US;
        if (nearest_us != *ahead_us) *ahead_us = narrow ? span_middle(can) : nearest_us;
        if (round == 0) first = next;
        settled = set_with(settled, next);
    }
    return first;
}

static void settle_eras(struct inquiry *self) {
    struct account *account = self->account;
    const uint8_t count = count_clocks(self);
    struct era *eras = self->eras, *last = &eras[self->era_count - 1];
    for (uint8_t a = 0; a < count && account->system->news_us > 0 && last == eras; a++) {
        for (uint8_t b = 0; b < a; b++) {
            if (last->most_us[a][b] == UNBOUNDED || last->most_us[b][a] == UNBOUNDED)
                bound_by_news(account, last, b, a);
        }
    }
    account->reference = settle(last, count); /* where clocks that went back are as they are */
    for (size_t i = self->era_count - 1; i-- > 0;) {
        memcpy(eras[i].ahead_us, eras[i + 1].ahead_us, sizeof eras->ahead_us);
        (void)settle(&eras[i], count);
    }
    for (struct era *era = eras; era <= last; era++) {
        era->from_us = TIME_NEVER;
        const struct era *before = era > eras ? era - 1 : era;
        for (uint8_t i = 0; i < count; i++) { /* half of a jump lies before the middle of a pause */
            const int64_t ahead_us = (before->ahead_us[i] + era->ahead_us[i]) / 2;
            if (era->own_us[i] != TIME_NEVER)
                era->from_us = earlier(era->from_us, time_minus(era->own_us[i], ahead_us));
        }
    }
    for (uint8_t i = 0; i < account->members; i++) {
        struct member *member = &account->member[i];
        member->ahead_us = last->ahead_us[i];
        member->ahead = bounds_of(last, account->reference, i);
        if (member->jump_us != 0) member->jumped_us -= member->ahead_us;
        for (const struct era *era = eras + 1; era <= last; era++) {
            const int64_t moved_us = era->ahead_us[i] - era[-1].ahead_us[i];
            if (distance(moved_us, 0) <= distance(member->jump_us, 0)) continue;
            member->jump_us = moved_us;
            member->jumped_us = era->from_us;
        }
    }
}

static int64_t ahead_at(const struct inquiry *self, uint8_t member, int64_t own_us) {
    size_t at = self->era_count - 1;
    while (at > 0 && self->eras[at].own_us[member] > own_us) at--;
    return self->eras[at].ahead_us[member];
}

/* ---- when each member wrote ------------------------------------------------------------------ */

static int spans_by_time(const void *a, const void *b) {
    return compare(((const struct span *)a)->from_us, ((const struct span *)b)->from_us);
}

static void join_spans(struct member *member) {
    size_t kept = 0;
    if (member->wrote_count == 0) return;
    qsort(member->wrote, member->wrote_count, sizeof *member->wrote, spans_by_time);
    for (size_t i = 1; i < member->wrote_count; i++) {
        struct span *last = &member->wrote[kept];
        if (member->wrote[i].from_us > last->to_us) member->wrote[++kept] = member->wrote[i];
        else last->to_us = later(last->to_us, member->wrote[i].to_us);
    }
    member->wrote_count = kept + 1;
}

static void add_wrote(struct inquiry *self, struct member *member, struct span span) {
    struct span *wrote = inquiry_add(self, &member->wrote, &member->wrote_count, sizeof *wrote);
    if (wrote != NULL) *wrote = span;
}

static void add_span(struct inquiry *self, uint8_t node, struct span span, bool watcher) {
    struct member *member = &self->account->member[node];
    member->logs = span_around(member->logs, span);
    add_wrote(self, &self->lines[node], span);
    if (!watcher) add_wrote(self, member, span);
}

/* In one stream of a member and its watcher: are all its facts in this span the watcher's?
 *   next  the first entry that was not looked at yet */
static bool is_only_watchers(const struct entry **next, const struct entry *end, struct span span) {
    bool watchers = false, own = false;
    for (; *next < end && (*next)->at.from_us <= span.to_us; ++*next) {
        watchers |= (*next)->watcher;
        own |= !(*next)->watcher;
    }
    return watchers && !own;
}

static void gather_spans(struct inquiry *self) {
    struct account *account = self->account;
    for (uint8_t i = 0; i < count_clocks(self); i++) account->member[i].logs = SPAN_EMPTY;
    for (size_t i = 0; i < account->facts->log_count; i++) {
        const struct log *log = &account->facts->logs[i];
        const struct part *part = &self->parts[i];
        const struct entry *next = account->entries + part->first, *end = next + part->count;
        for (size_t k = 0; k < log->span_count && part->member != NODE_NONE; k++) {
            const struct span span = { log->spans[k].from_us - part->back_us,
                                       log->spans[k].to_us - part->back_us };
            add_span(self, part->member, span, part->watcher || is_only_watchers(&next, end, span));
        }
        for (size_t k = 0; k < part->count && part->member == NODE_NONE; k++) { /* a mixed log */
            const struct entry *e = &account->entries[part->first + k];
            if (e->member == NODE_NONE) continue;
            add_span(self, e->member,
                     (struct span){ e->at.from_us, later(e->at.to_us, e->last_us) }, e->watcher);
        }
    }
    for (uint8_t i = 0; i < count_clocks(self); i++) join_spans(&self->lines[i]);
}

static void correct_span(const struct inquiry *self, uint8_t member, struct span *span) {
    span->from_us -= ahead_at(self, member, span->from_us);
    span->to_us = later(span->from_us, span->to_us - ahead_at(self, member, span->to_us));
}

static void correct(struct inquiry *self) {
    struct account *account = self->account;
    account->logs = SPAN_EMPTY;
    for (struct entry *e = account->entries; e < entries_end(account); e++) {
        if (e->member != NODE_NONE) shift_entry(e, ahead_at(self, e->member, e->at.from_us));
        if (e->member != account->reference) continue;
        account->zoned = e->log->zoned;
        account->zone_s = e->log->zone_s;
        account->dated = e->log->dated;
    }
    for (uint8_t i = 0; i < count_clocks(self); i++) {
        struct member *member = &account->member[i];
        for (size_t k = 0; k < member->wrote_count; k++) correct_span(self, i, &member->wrote[k]);
        join_spans(member);
        correct_span(self, i, &member->logs);
        account->logs = span_around(account->logs, member->logs);
    }
}

void clocks_align(struct inquiry *self) {
    undo_steps_back(self);
    gather_spans(self);
    causes_find(self);
    find_fewest_eras(self);
    if (self->no_memory) return;
    settle_eras(self);
    correct(self);
}

struct span clocks_carry(const struct inquiry *self, struct span span, uint8_t from, uint8_t to,
                         bool *assumed) {
    size_t at = self->era_count - 1;
    if (from == to) return span;
    while (at > 0 && self->eras[at].from_us > span.to_us) at--;
    const struct era *era = &self->eras[at];
    const struct span bounds = bounds_of(era, from, to);
    if (time_minus(bounds.to_us, bounds.from_us) > VAGUE_US) {
        *assumed = true;
        return span;
    }
    const int64_t taken_us = era->ahead_us[to] - era->ahead_us[from];
    return (struct span){ time_plus(span.from_us, bounds.from_us - taken_us),
                          time_plus(span.to_us, bounds.to_us - taken_us) };
}
