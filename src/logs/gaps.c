/* What lies between the reigns, and beside them: times without a leader, times with two, and what
 * happened to those who did not lead. */
#include <stdlib.h>

#include "logs/inquiry.h"

enum { NOTICEABLE_US = 100000, RESTART_US = 15000000 };

static const struct reign *reigns_end(const struct account *account) {
    return account->reigns + account->reign_count;
}

/* Whose clock its beginning was read off. */
static uint8_t clock_of_beginning(const struct reign *reign) {
    return reign->began != NULL ? reign->began->member : reign->member;
}

static struct length length_between(const struct inquiry *self, struct span from,
                                    uint8_t from_clock, struct span until, uint8_t until_clock) {
    struct length length = { 0 };
    from = clocks_carry(self, from, from_clock, until_clock, &length.assumed);
    length.least_us = later(0, until.from_us - from.to_us);
    length.most_us = later(0, until.to_us - from.from_us);
    return length;
}

/* ---- nobody ---------------------------------------------------------------------------------- */

static void add_gap(struct inquiry *self, struct gap gap) {
    struct account *account = self->account;
    if (gap.length.most_us < NOTICEABLE_US) return;
    if (gap.one_side || gap.unsure) gap.length.least_us = 0;
    struct gap *added = inquiry_add(self, &account->gaps, &account->gap_count, sizeof gap);
    if (added != NULL) *added = gap;
}

/* Those who only wait for a lock say nothing of who holds it.  If one waits for far longer than a
 * failover takes, and logs no trouble, somebody else may have held it. */
static bool may_hide_a_leader(const struct account *account, const struct gap *gap) {
    const int64_t failover_us = delay_span(account, &account->system->silence).to_us;
    const int64_t from_us = gap->from.to_us + 2 * failover_us + RESTART_US;
    if (gap->after != NULL && gap->after->before) return true;
    if (gap->until.from_us <= from_us || gap->before == NULL) return false;
    if (gap->after != NULL && gap->before->term != FACT_NO_TERM &&
        gap->after->term == gap->before->term + 1)
        return false;
    const uint32_t trouble =
        MEANS_STANDS | MEANS(START) | MEANS(MISSED) | MEANS(LOST) | MEANS(ELECTED);
    const struct entry *e =
        entries_from(account, gap->until.from_us - 2 * failover_us - RESTART_US);
    for (; e < entries_end(account) && e->at.from_us <= gap->until.to_us; e++) {
        if (entry_means(e, trouble)) return false;
    }
    return true;
}

static int count_logs(const struct account *account) {
    int count = 0;
    for (uint8_t i = 0; i < account->members; i++) count += account->member[i].has_log;
    return count;
}

static void gap_after(struct inquiry *self, const struct reign *before, const struct reign *after) {
    const struct account *account = self->account;
    const struct span end = { account->logs.to_us, account->logs.to_us };
    struct gap gap = { .from = before->until,
                       .until = after != NULL ? after->ready : end,
                       .before = before,
                       .after = after };
    const uint8_t clock = after != NULL ? clock_of_beginning(after) : before->clock;
    if (before->ending == ENDING_NONE || before->ending == ENDING_UNKNOWN) return;
    if (after != NULL && after->before && after->began != NULL)
        gap.until.to_us = after->began->at.to_us;
    gap.length = length_between(self, gap.from, before->clock, gap.until, clock);
    gap.length.assumed |= before->assumed;
    if (after != NULL && clock == before->clock && !after->again && !after->hearsay)
        gap.length.least_us =
            earlier(gap.length.most_us, later(gap.length.least_us, before->noticed_us));
    const bool alone = account->system->leading != LEADS_BY_MAJORITY;
    gap.one_side = alone && after != NULL && before->said.to_us > gap.until.to_us;
    gap.unsure =
        may_hide_a_leader(account, &gap) || (after == NULL && count_logs(account) < 2 && alone);
    add_gap(self, gap);
}

/* Where leaders act alone: those who had lost it had nobody until they had another. */
static void gaps_of_one_side(struct inquiry *self) {
    const struct account *account = self->account;
    const struct reign *after = account->reigns, *last[NODES_MAX] = { NULL };
    for (size_t i = 0; i < account->absence_count; i++) {
        const struct absence *absence = &account->absences[i];
        for (; after < reigns_end(account) && after->from.to_us < absence->from.to_us; after++)
            last[after->member] = after;
        const struct reign *before = last[absence->member];
        if (absence->kind != ENDING_CUT_OFF || after == reigns_end(account) || before == NULL)
            continue;
        if (before->deserted.to_us == 0 || before->until.to_us <= after->from.from_us) continue;
        const uint8_t clock = clock_of_beginning(after);
        add_gap(self, (struct gap){ absence->from, after->ready,
                                    length_between(self, absence->from, clock, after->ready, clock),
                                    before, after, .one_side = true });
    }
}

/* The logs begin in the middle of an election that no start has brought about. */
static void gap_at_the_beginning(struct inquiry *self) {
    const struct account *account = self->account;
    const struct reign *after = account->reign_count > 0 ? account->reigns : NULL;
    const struct span end = { account->logs.to_us, account->logs.to_us };
    const struct span until = after != NULL ? after->ready : end;
    for (const struct entry *e = account->entries; e < entries_end(account); e++) {
        if (entry_means(e, MEANS(START)) || e->at.to_us > until.from_us) return;
        if (!entry_means(e, MEANS_STANDS | MEANS(HANDED))) continue;
        const uint8_t clock = after != NULL ? clock_of_beginning(after) : e->member;
        add_gap(self,
                (struct gap){ e->at, until, length_between(self, e->at, e->member, until, clock),
                              .after = after });
        return;
    }
}

static int gaps_by_time(const void *left, const void *right) {
    const struct gap *a = left, *b = right;
    const int from = compare(a->from.to_us, b->from.to_us);
    return from != 0 ? from : compare(a->until.to_us, b->until.to_us);
}

static void find_gaps(struct inquiry *self) {
    struct account *account = self->account;
    const struct reign *last = NULL; /* that acts for longest */
    gap_at_the_beginning(self);
    for (const struct reign *reign = account->reigns; reign < reigns_end(account); reign++) {
        if (last != NULL && reign->ready.to_us > last->until.from_us) gap_after(self, last, reign);
        if (last == NULL || span_middle(reign->until) >= span_middle(last->until)) last = reign;
    }
    if (last != NULL) gap_after(self, last, NULL);
    gaps_of_one_side(self);
    if (account->gap_count > 0)
        qsort(account->gaps, account->gap_count, sizeof *account->gaps, gaps_by_time);
}

/* ---- two ------------------------------------------------------------------------------------- */

/* One of them has heard the other while it led itself. */
static bool have_met(const struct account *account, const struct overlap *overlap) {
    const struct entry *e = entries_from(account, overlap->from.from_us);
    for (; e < entries_end(account) && e->at.from_us <= overlap->until.to_us; e++) {
        const bool theirs =
            e->member == overlap->older->member || e->member == overlap->newer->member;
        if (theirs && entry_means(e, MEANS(RIVAL)) && entry_means(e, MEANS(LEADS))) return true;
    }
    return false;
}

static void overlap_of(struct inquiry *self, const struct reign *older, const struct reign *newer) {
    struct account *account = self->account;
    const struct reign *first = older->said.to_us <= newer->said.to_us ? older : newer; /* to end */
    const bool by_its_word = first->quit != NULL && first->said.from_us == first->quit->at.from_us;
    struct overlap overlap = {
        .older = older, .newer = newer, .from = newer->from, .until = first->said
    };
    overlap.until.from_us = earlier(older->said.from_us, newer->said.from_us);
    overlap.length = length_between(self, overlap.from, clock_of_beginning(newer), overlap.until,
                                    by_its_word ? first->quit->member : first->clock);
    /* the coarse stamps of a hand-over show no overlap, nor does the span in which one died */
    const bool may_be =
        older->said.to_us > older->until.to_us && older->said.to_us - newer->from.to_us > US_PER_S;
    if (overlap.length.least_us < NOTICEABLE_US && !may_be) return;
    overlap.can_have_acted =
        account->system->leading != LEADS_BY_MAJORITY &&
        (older->until.to_us > newer->from.from_us || older->said.from_us < newer->from.to_us);
    overlap.proven = overlap.can_have_acted && overlap.length.least_us >= NOTICEABLE_US &&
                     by_its_word && !older->hearsay && !newer->hearsay &&
                     (!overlap.length.assumed || have_met(account, &overlap));
    struct overlap *added =
        inquiry_add(self, &account->overlaps, &account->overlap_count, sizeof overlap);
    if (added != NULL) *added = overlap;
}

static void find_overlaps(struct inquiry *self) {
    const struct account *account = self->account;
    const struct reign *last[NODES_MAX] = { NULL };
    for (const struct reign *reign = account->reigns; reign < reigns_end(account); reign++) {
        for (uint8_t i = 0; i < account->members; i++) {
            if (i != reign->member && last[i] != NULL && last[i]->said.to_us > reign->from.from_us)
                overlap_of(self, last[i], reign);
        }
        last[reign->member] = reign;
    }
}

/* ---- those who did not lead ------------------------------------------------------------------ */

struct life {
    const struct entry *last;   /* its last line on what it does */
    const struct entry *missed; /* the first since then in which another misses it */
    const struct entry *stands; /* the first of its candidacies while another leads */
    uint32_t tries;
    bool ends;                 /* it has said so */
    const struct reign *reign; /* its last */
};

/* It starts, and has not said that it ends. */
static void on_start(struct inquiry *self, const struct life *life, const struct entry *start) {
    const struct member *member = &self->account->member[start->member];
    if (life->last == NULL || life->ends || entry_means(life->last, MEANS(START))) return;
    if (life->reign != NULL && life->reign->ending == ENDING_DIED &&
        life->reign->until.to_us + US_PER_S >= life->last->at.from_us)
        return;
    struct span from = { later(life->last->last_us,
                               member_last_us(member, start->at.from_us - RESTART_US)),
                         start->at.from_us };
    const struct entry *sign = start;
    if (life->missed != NULL && life->missed->at.to_us >= from.from_us) {
        sign = life->missed;
        from.to_us = earlier(from.to_us, sign->at.to_us);
        if (entry_means(sign, MEANS(GONE)))
            from.from_us = later(from.from_us, sign->at.from_us - NOTICEABLE_US);
    }
    from.from_us = earlier(from.from_us, from.to_us);
    absence_add(self,
                (struct absence){ start->member, ENDING_DIED, from, start->at.from_us, sign });
}

/* It has stood again and again beside a leader that the others have kept. */
static void on_found(struct inquiry *self, struct life *life, int64_t until_us) {
    const struct account *account = self->account;
    const struct entry *stands = life->stands;
    const bool was_leader =
        life->reign != NULL && stands != NULL && life->reign->ending == ENDING_CUT_OFF &&
        stands->at.from_us - life->reign->said.to_us < complaint_lasts_us(account);
    if (stands != NULL && life->tries > 1 && !was_leader) {
        const struct span delay = delay_span(account, &account->system->silence);
        const struct span from = { stands->at.from_us - delay.to_us,
                                   stands->at.to_us - delay.from_us };
        absence_add(self,
                    (struct absence){ stands->member, ENDING_CUT_OFF, from, until_us, stands });
    }
    life->stands = NULL;
    life->tries = 0;
}

static void take_own_line(struct inquiry *self, struct life *life, const struct entry *e,
                          const struct reign *reign) {
    const bool led = reign != NULL && reign->member != e->member &&
                     reign->ready.to_us < e->at.from_us && e->at.to_us < reign->until.from_us;
    const bool leads = life->reign != NULL &&
                       life->reign->until.to_us + US_PER_S >= e->at.from_us - e->fact->long_us;
    if (entry_means(e, MEANS(START))) on_start(self, life, e);
    if (entry_means(e, MEANS(WOKE)) && e->fact->long_us >= US_PER_S && !leads) {
        const struct span from = { e->at.from_us - e->fact->long_us,
                                   e->at.to_us - e->fact->long_us };
        absence_add(self, (struct absence){ e->member, ENDING_PAUSED, from, e->at.from_us, e });
    }
    if (entry_means(e, MEANS_STANDS) && led) {
        if (life->stands == NULL) life->stands = e;
        life->tries += e->fact->times;
    } else if (entry_means(e, MEANS(FOLLOWS) | MEANS(LEADER) | MEANS(HEARS) | MEANS(COPIES) |
                                  MEANS(START) | MEANS(FOLLOWER))) {
        on_found(self, life, e->at.from_us);
    }
    if (entry_means(e, MEANS(START) | MEANS(STOP) | MEANS(STOPPING)))
        life->ends = !entry_means(e, MEANS(START));
    if (!entry_means(e, MEANS_ROLE | MEANS(START))) return;
    life->last = e;
    life->missed = NULL;
}

static int absences_by_time(const void *left, const void *right) {
    const struct absence *a = left, *b = right;
    const int from = compare(span_middle(a->from), span_middle(b->from));
    return from != 0 ? from : compare(a->member, b->member);
}

static void find_absences(struct inquiry *self) {
    struct account *account = self->account;
    struct life life[NODES_MAX] = { { NULL } };
    const struct reign *next = account->reigns, *reign = NULL;
    for (const struct entry *e = account->entries; e < entries_end(account); e++) {
        for (; next < reigns_end(account) && next->from.to_us < e->at.from_us; next++)
            life[next->member].reign = reign = next;
        if (!e->watcher) take_own_line(self, &life[e->member], e, reign);
        if (e->who == NODE_NONE || entry_is_of(e, e->who)) continue;
        if (entry_hears(e, e->who)) life[e->who].missed = NULL;
        else if (entry_means(e, MEANS(GONE) | MEANS(MISSED)) && life[e->who].missed == NULL)
            life[e->who].missed = e;
    }
    for (uint8_t i = 0; i < account->members; i++) on_found(self, &life[i], TIME_NEVER);
    if (account->absence_count > 0)
        qsort(account->absences, account->absence_count, sizeof *account->absences,
              absences_by_time);
}

void gaps_find(struct inquiry *self) {
    find_absences(self);
    find_gaps(self);
    find_overlaps(self);
}
