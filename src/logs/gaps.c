/* What lies between the reigns, and beside them: times without a leader, times with two, and what
 * happened to those who did not lead. */
#include <stdlib.h>

#include "logs/inquiry.h"

enum { NOTICEABLE_US = 100000, SPARE_US = 2000000 };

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

/* The logs of so many members go on into it. */
static int count_witnesses(const struct account *account, const struct gap *gap) {
    int count = 0;
    for (uint8_t i = 0; i < account->members; i++) {
        const struct member *member = &account->member[i];
        const bool dead = i == gap->before->member && gap->before->ending == ENDING_DIED;
        count += member->has_log && (dead || member->logs.to_us > gap->from.to_us) &&
                 member->logs.from_us <= gap->from.to_us;
    }
    return count;
}

/* Who logs, in its last part, that it has no leader; all of them if watchers agree. */
static struct node_set leaderless(const struct account *account, const struct gap *gap,
                                  int64_t within_us) {
    const uint32_t trouble = MEANS_STANDS | MEANS(MISSED) | MEANS(LOST) | MEANS(START);
    struct node_set set = SET_EMPTY;
    for (const struct entry *e = entries_from(account, gap->from.from_us);
         e < entries_end(account) && e->at.from_us <= gap->until.to_us; e++) {
        if (entry_means(e, MEANS(ELECTED))) return set_all(account->members);
        if (entry_means(e, trouble) && e->last_us >= gap->until.from_us - within_us)
            set = set_with(set, e->member);
        if (entry_means(e, MEANS(FOLLOWER) | MEANS(FOLLOWS)) && gap->after == NULL)
            set = set_without(set, e->member);
    }
    return set;
}

/* If it lasts longer than a failover takes, somebody whose log is missing may have led meanwhile.
 * Terms rule that out, or the logs of all members; but those who only wait for a lock say nothing
 * of who holds it, and nobody knows how many they are. */
static bool may_hide_a_leader(const struct account *account, const struct gap *gap) {
    const int64_t failover_us = delay_span(account, &account->system->silence).to_us + SPARE_US;
    const struct reign *before = gap->before, *after = gap->after;
    if (after != NULL && after->before) return true;
    if (after != NULL && gap->length.least_us <= failover_us) return false;
    if (after != NULL && before->term != FACT_NO_TERM && after->term == before->term + 1)
        return false;
    const int without = set_count(leaderless(account, gap, failover_us));
    if (account->system->leading != LEADS_BY_MAJORITY) return without < hearing_needs(account);
    const bool all = count_witnesses(account, gap) >= later(account->members, 3);
    return !all && (after != NULL || without < hearing_needs(account));
}

static void gap_after(struct inquiry *self, const struct reign *before, const struct reign *after) {
    const struct account *account = self->account;
    const struct span end = { account->logs.to_us, account->logs.to_us };
    struct gap gap = { .from = before->until,
                       .until = after != NULL ? after->ready : end,
                       .before = before,
                       .after = after };
    const uint8_t clock = after != NULL ? clock_of_beginning(after) : before->clock;
    const bool alone = account->system->leading != LEADS_BY_MAJORITY;
    const bool to_a_rival = before->reason != NULL && entry_means(before->reason, MEANS(RIVAL));
    if (before->ending == ENDING_NONE || before->ending == ENDING_UNKNOWN || to_a_rival) return;
    if (after != NULL && after->before)
        gap.until =
            (struct span){ later(gap.until.from_us, gap.from.from_us), after->began->at.to_us };
    gap.length = length_between(self, gap.from, before->clock, gap.until, clock);
    gap.length.assumed |= before->assumed;
    if (after != NULL && clock == before->clock && !after->again && !after->hearsay)
        gap.length.least_us =
            earlier(gap.length.most_us, later(gap.length.least_us, before->noticed_us));
    if (account->system->leading == LEADS_UNATTENDED && before->quit != before->ended)
        gap.length.least_us = 0;
    const bool may_live = (before->ending == ENDING_SILENT || before->ending == ENDING_REPLACED) &&
                          (before->hearsay || complains_within_us(account) == TIME_NEVER);
    gap.one_side = alone && after != NULL && (may_live || before->said.to_us > gap.until.to_us);
    gap.unsure = may_hide_a_leader(account, &gap);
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
    const struct entry *e =
        entries_from(account, overlap->from.to_us + (overlap->newer->before ? -US_PER_S : 0));
    for (; e < entries_end(account) && e->at.from_us <= overlap->until.to_us; e++) {
        const bool theirs =
            e->member == overlap->older->member || e->member == overlap->newer->member;
        if (theirs && entry_means(e, MEANS(RIVAL)) && entry_means(e, MEANS(LEADS))) return true;
    }
    return false;
}

/* Until then it has surely taken itself for the leader: its own log goes on so far. */
static int64_t vouched_us(const struct account *account, const struct reign *reign) {
    if (reign->quit != NULL && !entry_means(reign->quit, MEANS(START))) return reign->said.from_us;
    const struct member *member = &account->member[reign->member];
    if (member_next_us(member, reign->said.from_us) != TIME_NEVER ||
        (reign->deserted.to_us == 0 && !reign->before))
        return reign->said.from_us;
    return later(reign->from.from_us, member_last_us(member, reign->said.from_us));
}

static void overlap_of(struct inquiry *self, const struct reign *older, const struct reign *newer) {
    struct account *account = self->account;
    const struct reign *first = older->said.to_us <= newer->said.to_us ? older : newer; /* to end */
    const bool by_its_word = first->quit != NULL && first->said.from_us == first->quit->at.from_us;
    struct overlap overlap = {
        .older = older, .newer = newer, .from = newer->from, .until = first->said
    };
    overlap.until.from_us = earlier(vouched_us(account, older), vouched_us(account, newer));
    overlap.length = length_between(self, overlap.from, clock_of_beginning(newer), overlap.until,
                                    by_its_word ? first->quit->member : first->clock);
    /* the coarse stamps of a hand-over show no overlap, nor does the span in which one died */
    const bool goes_on =
        older->said.to_us > older->until.to_us ||
        (older->until.from_us > newer->from.to_us && account->system->leading != LEADS_BY_MAJORITY);
    const bool may_be = goes_on && first->said.to_us - newer->from.to_us >= US_PER_S;
    if (overlap.length.least_us < NOTICEABLE_US && !may_be && !have_met(account, &overlap)) return;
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
            if (i != reign->member && last[i] != NULL && last[i]->said.to_us >= reign->from.to_us)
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
    struct span from = member_pause_before(member, start);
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
    struct life life[NODES_MAX] = { { 0 } };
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
