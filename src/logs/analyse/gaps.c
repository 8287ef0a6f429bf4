/* What follows from the tenures: periods with no leader or with two, and failures of followers. */
#include "logs/analyse/gaps.h"

#include <stdlib.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"
#include "trace/logged.h"

enum { NOTICEABLE_US = 100000, MARGIN_US = 2000000 };

static const struct tenure *tenures_end(const struct analysis *analysis) {
    return analysis->tenures.at + analysis->tenures.count;
}

/* The member on whose clock its beginning was measured. */
static uint8_t beginning_clock(const struct tenure *tenure) {
    return tenure->began != NULL ? tenure->began->member : tenure->member;
}

static struct duration_range time_between(const struct analyzer *self, struct span from,
                                          uint8_t from_clock, struct span until,
                                          uint8_t until_clock) {
    struct duration_range length = { 0 };
    from = clocks_convert(self, from, from_clock, until_clock, &length.assumed);
    length.least_us = time_max(0, until.from_us - from.to_us);
    length.most_us = time_max(0, until.to_us - from.from_us);
    return length;
}

/* ---- no leader ------------------------------------------------------------------------------- */

static void add_gap(struct analyzer *self, struct gap gap) {
    if (gap.length.most_us < NOTICEABLE_US)
        return;
    if (gap.one_side || gap.unsure)
        gap.length.least_us = 0;
    self->no_memory |= !list_add(&self->analysis->gaps, gap);
}

/* How many members log near the end of the gap that they have no leader; all if watchers agree. */
static int count_leaderless(const struct analysis *analysis, const struct gap *gap,
                            int64_t within_us) {
    const uint32_t trouble = MEANS_CAMPAIGN | MEANS(MISSED) | MEANS(LOST) | MEANS(START);
    struct node_set set = SET_EMPTY;
    const struct entry *e = entries_from(analysis, gap->from.from_us);

    for (; e < entries_end(analysis) && e->at.from_us <= gap->until.to_us; e++) {
        if (entry_means(e, MEANS(ELECTED)))
            return analysis->members;
        if (entry_means(e, trouble) && e->last_us >= gap->until.from_us - within_us)
            set = set_with(set, e->member);
        if (entry_means(e, MEANS(FOLLOWER) | MEANS(FOLLOWS)) && gap->after == NULL)
            set = set_without(set, e->member);
    }

    return set_count(set);
}

/* In a gap longer than a failover, a member whose log is missing may have led.  Consecutive terms
 * rule that out, and so do the logs of all members.  But members that only wait for a lock do not
 * log who holds it, and their number is unknown. */
static bool may_hide_a_leader(const struct analysis *analysis, const struct gap *gap) {
    const int64_t failover_us =
        timing_delay(analysis, &analysis->system->silence).to_us + MARGIN_US;
    const struct tenure *before = gap->before, *after = gap->after;
    if (after != NULL && after->led_before)
        return true;
    if (after != NULL && gap->length.least_us <= failover_us)
        return false;
    if (after != NULL && before->term != FACT_NO_TERM && after->term == before->term + 1)
        return false;

    const bool too_few =
        count_leaderless(analysis, gap, failover_us) < timing_quorum_loss(analysis);
    if (leads_alone(analysis))
        return too_few;

    int witnesses = 0; /* members whose logs reach into the gap */
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        const bool dead = i == before->member && before->ending == ENDING_DIED;
        witnesses += member->has_log && member->logs.from_us <= gap->from.to_us &&
                     (dead || member->logs.to_us > gap->from.to_us);
    }

    return (witnesses < analysis->members || witnesses < 3) && (after != NULL || too_few);
}

/* `after` is NULL at the end of the logs. */
static void add_gap_between(struct analyzer *self, const struct tenure *before,
                            const struct tenure *after) {
    const struct analysis *analysis = self->analysis;
    const bool to_a_rival = before->reason != NULL && entry_means(before->reason, MEANS(RIVAL));
    if (before->ending == ENDING_NONE || before->ending == ENDING_UNKNOWN || to_a_rival)
        return;

    struct gap gap = { before->until, span_at(analysis->logs.to_us), .before = before,
                       .after = after };
    if (after != NULL)
        gap.until = after->ready;
    if (after != NULL && after->led_before)
        gap.until =
            (struct span){ time_max(gap.until.from_us, gap.from.from_us), after->began->at.to_us };

    const uint8_t clock = after != NULL ? beginning_clock(after) : before->clock;
    gap.length = time_between(self, gap.from, before->clock, gap.until, clock);
    gap.length.assumed |= before->assumed;
    if (after != NULL && clock == before->clock && !after->resumed && !after->hearsay)
        gap.length.least_us =
            time_min(gap.length.most_us, time_max(gap.length.least_us, before->noticed_us));
    if (analysis->system->leading == LEADS_UNATTENDED && before->quit != before->ended)
        gap.length.least_us = 0;

    const bool may_run = (before->ending == ENDING_SILENT || before->ending == ENDING_REPLACED) &&
                         (before->hearsay || timing_notices_within_us(analysis) == TIME_NEVER);
    gap.one_side = leads_alone(analysis) && after != NULL &&
                   (may_run || before->claimed.to_us > gap.until.to_us);
    gap.unsure = may_hide_a_leader(analysis, &gap);
    add_gap(self, gap);
}

/* While an isolated leader acts alone, the other members have none until they elect one. */
static void add_one_sided_gaps(struct analyzer *self) {
    const struct analysis *analysis = self->analysis;
    const struct tenure *after = analysis->tenures.at, *last[NODES_MAX] = { NULL };
    for (size_t i = 0; i < analysis->absences.count; i++) {
        const struct absence *absence = &analysis->absences.at[i];
        for (; after < tenures_end(analysis) && after->from.to_us < absence->from.to_us; after++)
            last[after->member] = after;

        const struct tenure *before = last[absence->member];
        if (absence->kind != ENDING_CUT_OFF || after == tenures_end(analysis) || before == NULL)
            continue;
        if (before->isolated.to_us == 0 || before->until.to_us <= after->from.from_us)
            continue;

        const uint8_t clock = beginning_clock(after);
        add_gap(self, (struct gap){ absence->from, after->ready,
                                    time_between(self, absence->from, clock, after->ready, clock),
                                    before, after, .one_side = true });
    }
}

/* The logs may begin in the middle of an election that was not caused by a start. */
static void add_opening_gap(struct analyzer *self) {
    const struct analysis *analysis = self->analysis;
    const struct tenure *after = analysis->tenures.count > 0 ? analysis->tenures.at : NULL;
    const struct span until = after != NULL ? after->ready : span_at(analysis->logs.to_us);

    for (const struct entry *e = analysis->entries.at; e < entries_end(analysis); e++) {
        if (entry_means(e, MEANS(START)) || e->at.to_us > until.from_us)
            return;
        if (!entry_means(e, MEANS_CAMPAIGN | MEANS(HANDED)))
            continue;

        const uint8_t clock = after != NULL ? beginning_clock(after) : e->member;
        add_gap(self,
                (struct gap){ e->at, until, time_between(self, e->at, e->member, until, clock),
                              .after = after });
        return;
    }
}

/* ---- two leaders ----------------------------------------------------------------------------- */

/* Did one of them hear the other while it was leading itself? */
static bool have_met(const struct analysis *analysis, const struct overlap *overlap) {
    const int64_t from_us = overlap->from.to_us - (overlap->newer->led_before ? US_PER_S : 0);
    const struct entry *e = entries_from(analysis, from_us);
    for (; e < entries_end(analysis) && e->at.from_us <= overlap->until.to_us; e++) {
        const bool theirs =
            e->member == overlap->older->member || e->member == overlap->newer->member;
        if (theirs && entry_means(e, MEANS(RIVAL)) && entry_means(e, MEANS(LEADS)))
            return true;
    }

    return false;
}

/* Until when it certainly believed that it led, as far as its own log reaches. */
static int64_t surely_claimed_us(const struct analysis *analysis, const struct tenure *tenure) {
    const struct member *member = &analysis->member[tenure->member];
    const int64_t claimed_us = tenure->claimed.from_us;
    if (tenure->quit != NULL && !entry_means(tenure->quit, MEANS(START)))
        return claimed_us;
    if (activity_next_us(member, claimed_us) != TIME_NEVER)
        return claimed_us;
    if (tenure->isolated.to_us == 0 && !tenure->led_before)
        return claimed_us;

    return time_max(tenure->from.from_us, activity_last_us(member, claimed_us));
}

static void add_overlap(struct analyzer *self, const struct tenure *older,
                        const struct tenure *newer) {
    struct analysis *analysis = self->analysis;
    const struct tenure *ends = older->claimed.to_us <= newer->claimed.to_us ? older : newer;
    const bool logged = ends->quit != NULL && ends->claimed.from_us == ends->quit->at.from_us;
    struct overlap overlap = { older, newer, .from = newer->from, .until = ends->claimed };
    overlap.until.from_us =
        time_min(surely_claimed_us(analysis, older), surely_claimed_us(analysis, newer));
    overlap.length = time_between(self, overlap.from, beginning_clock(newer), overlap.until,
                                  logged ? ends->quit->member : ends->clock);

    /* neither the coarse stamps of a handover nor the uncertain time of a death is an overlap */
    const bool lingers = older->claimed.to_us > older->until.to_us ||
                         (older->until.from_us > newer->from.to_us && leads_alone(analysis));
    const bool possible = lingers && ends->claimed.to_us - newer->from.to_us >= US_PER_S;
    const bool certain = overlap.length.least_us >= NOTICEABLE_US;
    if (!certain && !possible && !have_met(analysis, &overlap))
        return;

    overlap.can_have_acted = leads_alone(analysis) && (older->until.to_us > newer->from.from_us ||
                                                       older->claimed.from_us < newer->from.to_us);
    overlap.proven = overlap.can_have_acted && certain && logged && !older->hearsay &&
                     !newer->hearsay && (!overlap.length.assumed || have_met(analysis, &overlap));
    self->no_memory |= !list_add(&analysis->overlaps, overlap);
}

/* ---- failures of followers ------------------------------------------------------------------- */

/* What the lines so far say about one member. */
struct follower {
    const struct entry *last;     /* its last line on its role */
    const struct entry *missed;   /* the first line since then in which another member misses it */
    const struct entry *campaign; /* its first candidacy while another member leads */
    uint32_t tries;               /* the number of such candidacies */
    bool stops;                   /* it has logged a shutdown */
    const struct tenure *tenure;  /* its last one */
};

/* A start without a shutdown before it means that the member died. */
static void on_start(struct analyzer *self, const struct follower *f, const struct entry *start) {
    if (f->last == NULL || f->stops || entry_means(f->last, MEANS(START)))
        return;
    if (f->tenure != NULL && f->tenure->ending == ENDING_DIED &&
        f->tenure->until.to_us + US_PER_S >= f->last->at.from_us)
        return;

    struct span from = activity_downtime(&self->analysis->member[start->member], start);
    const struct entry *line = start;
    if (f->missed != NULL && f->missed->at.to_us >= from.from_us) {
        line = f->missed;
        from.to_us = time_min(from.to_us, line->at.to_us);
        if (entry_means(line, MEANS(GONE)))
            from.from_us = time_max(from.from_us, line->at.from_us - NOTICEABLE_US);
    }

    from.from_us = time_min(from.from_us, from.to_us);
    const struct absence absence = { start->member, ENDING_DIED, from, start->at.from_us, line };
    self->no_memory |= !list_add(&self->analysis->absences, absence);
}

/* A member that campaigned repeatedly while the others kept their leader was cut off. */
static void end_campaign(struct analyzer *self, struct follower *f, int64_t until_us) {
    struct analysis *analysis = self->analysis;
    const struct entry *first = f->tries > 1 ? f->campaign : NULL;
    f->campaign = NULL;
    f->tries = 0;
    if (first == NULL)
        return;
    if (f->tenure != NULL && f->tenure->ending == ENDING_CUT_OFF &&
        first->at.from_us - f->tenure->claimed.to_us < timing_suspicion_lasts_us(analysis))
        return; /* known from its tenure */
    const struct span delay = timing_delay(analysis, &analysis->system->silence);
    const struct span from = { first->at.from_us - delay.to_us, first->at.to_us - delay.from_us };
    const struct absence absence = { first->member, ENDING_CUT_OFF, from, until_us, first };
    self->no_memory |= !list_add(&analysis->absences, absence);
}

/* `current` is the last tenure of any member that began before this line, or NULL. */
static void on_own_line(struct analyzer *self, struct follower *f, const struct entry *e,
                        const struct tenure *current) {
    const uint32_t in_contact = MEANS(FOLLOWS) | MEANS(LEADER) | MEANS(HEARS) | MEANS(COPIES) |
                                MEANS(START) | MEANS(FOLLOWER);
    const struct span paused = { e->at.from_us - e->fact->long_us, e->at.to_us - e->fact->long_us };
    const bool was_leader =
        f->tenure != NULL && f->tenure->until.to_us + US_PER_S >= paused.from_us;
    const bool has_leader = current != NULL && current->member != e->member &&
                            current->ready.to_us < e->at.from_us &&
                            e->at.to_us < current->until.from_us;
    if (entry_means(e, MEANS(START)))
        on_start(self, f, e);

    if (entry_means(e, MEANS(WOKE)) && e->fact->long_us >= US_PER_S && !was_leader) {
        const struct absence absence = { e->member, ENDING_PAUSED, paused, e->at.from_us, e };
        self->no_memory |= !list_add(&self->analysis->absences, absence);
    }

    if (entry_means(e, MEANS_CAMPAIGN) && has_leader) {
        if (f->campaign == NULL)
            f->campaign = e;
        f->tries += e->fact->times;
    } else if (entry_means(e, in_contact)) {
        end_campaign(self, f, e->at.from_us);
    }

    if (entry_means(e, MEANS(START) | MEANS(STOP) | MEANS(STOPPING)))
        f->stops = !entry_means(e, MEANS(START));
    if (!entry_means(e, MEANS_ROLE | MEANS(START)))
        return;

    f->last = e;
    f->missed = NULL;
}

static int absences_by_time(const void *left, const void *right) {
    const struct absence *a = left, *b = right;
    const int from = compare(span_middle(a->from), span_middle(b->from));
    return from != 0 ? from : compare(a->member, b->member);
}

static void find_absences(struct analyzer *self) {
    struct analysis *analysis = self->analysis;
    struct follower all[NODES_MAX] = { { 0 } };
    const struct tenure *next = analysis->tenures.at, *current = NULL;

    for (const struct entry *e = analysis->entries.at; e < entries_end(analysis); e++) {
        for (; next < tenures_end(analysis) && next->from.to_us < e->at.from_us; next++)
            all[next->member].tenure = current = next;
        if (!e->watcher)
            on_own_line(self, &all[e->member], e, current);
        if (e->who == NODE_NONE || entry_is_of(e, e->who))
            continue;
        if (entry_hears(e, e->who))
            all[e->who].missed = NULL;
        else if (entry_means(e, MEANS(GONE) | MEANS(MISSED)) && all[e->who].missed == NULL)
            all[e->who].missed = e;
    }

    for (uint8_t i = 0; i < analysis->members; i++)
        end_campaign(self, &all[i], TIME_NEVER);
    qsort(analysis->absences.at, analysis->absences.count, sizeof(struct absence),
          absences_by_time);
}

static int gaps_by_time(const void *left, const void *right) {
    const struct gap *a = left, *b = right;
    const int from = compare(a->from.to_us, b->from.to_us);
    return from != 0 ? from : compare(a->until.to_us, b->until.to_us);
}

void gaps_find(struct analyzer *self) {
    struct analysis *analysis = self->analysis;
    const struct tenure *latest = NULL, *last[NODES_MAX] = { NULL }; /* latest: ends last so far */
    find_absences(self);
    add_opening_gap(self);

    for (const struct tenure *t = analysis->tenures.at; t < tenures_end(analysis); t++) {
        if (latest != NULL && t->ready.to_us > latest->until.from_us)
            add_gap_between(self, latest, t);
        if (latest == NULL || span_middle(t->until) >= span_middle(latest->until))
            latest = t;

        for (uint8_t i = 0; i < analysis->members; i++) {
            if (i != t->member && last[i] != NULL && last[i]->claimed.to_us >= t->from.to_us)
                add_overlap(self, last[i], t);
        }

        last[t->member] = t;
    }

    if (latest != NULL)
        add_gap_between(self, latest, NULL);
    add_one_sided_gaps(self);
    qsort(analysis->gaps.at, analysis->gaps.count, sizeof(struct gap), gaps_by_time);
}
