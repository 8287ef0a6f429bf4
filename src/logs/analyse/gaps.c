/* What follows from the tenures: periods with no leader or with two, and failures of followers. */
#include "logs/analyse/gaps.h"

#include <stdlib.h>

#include "base/duration_range.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/proof.h"
#include "logs/analyse/steps.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* An assumed timeout is trusted to date a failure up to this long before the first line.
     * Case: Redis with Sentinel, tests/logs/cases/redis-14762. */
    UNSEEN_US = 10000000,
    /* A gap or an overlap that is shorter than this is not worth telling.
     * Case: etcd, tests/logs/cases/etcd-13352. */
    NOTICEABLE_US = 100000,
    /* An overlap that is not certain is told only if it may have lasted this long.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    POSSIBLE_OVERLAP_US = 1000000,
    /* Two leaders may hear each other this long before the first line that reveals the newer one.
     * Case: keepalived, tests/logs/cases/keepalived-1686. */
    RIVAL_EARLY_US = 1000000,
    /* The closed connection of a dead member is logged within this time.
     * Case: etcd, tests/logs/series/etcd35-five "without A". */
    CLOSED_WITHIN_US = 100000,
    /* What a member logs this soon after its tenure ended is about the failure that ended it.
     * Case: etcd, tests/logs/series/etcd-prevote-five. */
    SAME_FAILURE_US = 1000000,
    /* A follower's pause is a failure if it lasts this long.
     * Case: etcd, tests/logs/series/etcd. */
    LONG_PAUSE_US = 1000000,
    /* A step of a clock of up to this size may leave no trace in logs without messages.
     * Case: Patroni, tests/transcripts/logs/clocks.txt "A step is no split brain". */
    UNNOTICED_STEP_US = 60000000,
    /* Clocks that differ by no more than this are merely skewed, and stay so.
     * Case: Redis with Sentinel, tests/logs/series/redis-clocks. */
    SKEW_US = 5000000,
};

static const struct tenure *tenures_end(const struct analysis *analysis) {
    return analysis->tenures.data + analysis->tenures.count;
}

/* The member on whose clock the beginning of a tenure was measured. */
static uint8_t beginning_clock(const struct tenure *tenure) {
    return tenure->began != NULL ? tenure->began->member : tenure->member;
}

/* The shortest and longest time from one span to another, allowing for the uncertainty between the
 * clocks of the two members that measured them. */
static struct duration_range time_between(const struct analyzer *self, struct span from,
                                          uint8_t from_clock, struct span until,
                                          uint8_t until_clock) {
    struct duration_range length = { 0 };
    from = clocks_convert(self, from, from_clock, until_clock, &length.assumed);
    length.least_us = time_max(0, until.from_us - from.to_us);
    length.most_us = time_max(0, until.to_us - from.from_us);

    const struct span period = { time_min(from.from_us, until.from_us), until.to_us };
    const int64_t doubt_us = steps_doubt_us(self, period, from_clock, until_clock);
    length.least_us = time_max(0, length.least_us - doubt_us);
    length.most_us = doubt_us == TIME_NEVER ? TIME_NEVER : length.most_us + doubt_us;
    length.assumed |= doubt_us == TIME_NEVER;
    return length;
}

/* ---- no leader ------------------------------------------------------------------------------- */

/* May the gap have begun well before the first lines?  Then nothing bounds its length. */
static bool may_precede_logs(const struct analysis *analysis, const struct gap *gap) {
    /* Case: Redis with Sentinel, tests/logs/cases/redis-14762. */
    if (gap->from.from_us < analysis->logs.from_us - UNSEEN_US &&
        analysis->timeout_from == TIMEOUT_ASSUMED)
        return true;

    const struct tenure *before = gap->before;
    if (before == NULL || !before->led_before)
        return false;

    /* A leader that is deposed in the first lines may just have returned. */
    if (before->ending == ENDING_GAVE_WAY)
        return gap->from.from_us < analysis->logs.from_us + SAME_FAILURE_US;

    /* So may the member that misses the first leader, if another has had none all along.
     * Case: Vault, tests/logs/runs/vault-woken-witness. */
    return before == analysis->tenures.data && before->began != NULL &&
           entry_means(before->began, MEANS(LOST)) && analysis->waits.count > 0 &&
           analysis->waits.data[0].first->at.to_us < gap->from.to_us;
}

/* Adds a period without a leader.  If some leader may have acted in it, it may have had no length
 * at all. */
static void add_gap(struct analyzer *self, struct gap gap) {
    if (gap.length.most_us < NOTICEABLE_US && gap.after != NULL)
        return;

    if (may_precede_logs(self->analysis, &gap))
        gap.length.most_us = TIME_NEVER;
    if (gap.one_side || gap.unsure || gap.length.least_us < US_PER_MS)
        gap.length.least_us = 0;
    self->no_memory |= !list_add(&self->analysis->gaps, gap);
}

/* How much of the gap may be due to the correction of a clock.  Its offset may have been measured
 * at another time, with a step in between.  A correction without which the gap would end before it
 * begins is beyond doubt.
 * Case: ZooKeeper, tests/transcripts/logs/clocks.txt "An offset that was measured later". */
static int64_t added_by_offset_us(const struct gap *gap) {
    const struct entry *ended = gap->before->ended,
                       *began = gap->after != NULL ? gap->after->began : NULL;
    if (ended == NULL || began == NULL || ended->member == began->member)
        return 0;

    const int64_t added_us = time_max(ended->fact->at.from_us - ended->at.from_us,
                                      began->at.from_us - began->fact->at.from_us);
    return added_us > FAILOVER_MARGIN_US && added_us <= gap->length.most_us ? added_us : 0;
}

/* Does a nearby tenure belong into the gap by its term?  Then some clock was wrong.
 * Case: Consul, Nomad or Vault, tests/transcripts/logs/clocks.txt "Terms show the order". */
static bool lacks_its_tenure(const struct analysis *analysis, const struct gap *gap) {
    enum { NEARBY = 8 };
    if (gap->after == NULL || gap->after->term == FACT_NO_TERM)
        return false;

    const size_t index = (size_t)(gap->after - analysis->tenures.data);
    for (size_t i = index > NEARBY ? index - NEARBY : 0;
         i < analysis->tenures.count && i <= index + NEARBY; i++) {
        const struct tenure *other = &analysis->tenures.data[i];
        if ((other < gap->before || other > gap->after) && gap->before->term < other->term &&
            other->term < gap->after->term)
            return true;
    }

    return false;
}

/* A gap that is longer than any failover may hold a step ahead of the clock that measured its end.
 * If another clock measured its beginning, and nothing compares the two, the step may also have
 * been earlier. Case: keepalived, tests/transcripts/logs/clocks.txt "A silence or a step". */
static void allow_for_step(const struct analysis *analysis, struct gap *gap, uint8_t clock) {
    if (gap->length.least_us <= timing_failover_us(analysis))
        return;

    const int64_t middle_us = gap->from.to_us + gap->length.least_us / 2;
    const struct entry *ended = gap->before->ended;
    const bool two_clocks =
        gap->length.assumed && gap->after != NULL && ended != NULL && ended->member != clock;
    const struct span period = { two_clocks ? TIME_PAST : middle_us, gap->until.to_us };
    const int64_t step_us =
        lacks_its_tenure(analysis, gap)
            ? gap->length.least_us
            : time_max(steps_possible_us(analysis, clock, period), added_by_offset_us(gap));
    gap->length.least_us = time_max(0, gap->length.least_us - step_us);
    gap->length.assumed |= step_us > 0;
}

/* Is the gap more likely the difference between two clocks than an outage?  It is if nothing
 * compares the clocks, and it lasts longer than any failover while no log has a line before and
 * after its middle.
 * Case: Patroni, tests/logs/series/patroni-clocks "B -7200 s". */
static bool may_be_clock_offset(const struct analysis *analysis, const struct gap *gap) {
    const int64_t middle_us = gap->from.to_us + gap->length.least_us / 2;
    if (!gap->length.assumed || gap->length.least_us <= timing_failover_us(analysis))
        return false;

    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        if (member->has_log && member->logs.from_us <= middle_us && middle_us <= member->logs.to_us)
            return false;
    }

    return true;
}

/* Adds the gap from the end of one tenure until the next leader can act.  `after` is NULL at the
 * end of the logs. */
static void add_gap_between(struct analyzer *self, const struct tenure *before,
                            const struct tenure *after) {
    const struct analysis *analysis = self->analysis;

    /* A leader that yields to a second one leaves no gap.
     * Case: keepalived, tests/logs/cases/keepalived-1686. */
    const bool to_a_rival = before->reason != NULL && entry_means(before->reason, MEANS(RIVAL));
    if (before->ending == ENDING_NONE || before->ending == ENDING_UNKNOWN || to_a_rival)
        return;

    /* Nor does one that leads on beside its successor. */
    if (after != NULL && leads_alone(analysis) && before->until.from_us > after->from.to_us)
        return;

    struct gap gap = { before->until, span_at(analysis->logs.to_us), .before = before,
                       .after = after };
    if (after != NULL)
        gap.until = after->ready;

    /* If the next election is in no log, the gap ends by the first line that names the winner.
     * Case: Kubernetes leases, tests/logs/series/kubernetes "all begin late". */
    if (after != NULL && after->led_before)
        gap.until =
            (struct span){ time_max(gap.until.from_us, gap.from.from_us), after->began->at.to_us };

    /* A winner that is out of sight from its first mention on may not have ended the gap for long.
     * Case: Vault, tests/logs/runs/vault-two-pauses. */
    if (after != NULL && after->led_before && after->ending == ENDING_UNKNOWN &&
        after->until.from_us < after->began->at.from_us)
        gap.until.to_us = time_max(gap.until.to_us, after->until.to_us);

    const uint8_t clock = after != NULL ? beginning_clock(after) : before->clock;
    gap.length = time_between(self, gap.from, before->clock, gap.until, clock);
    gap.length.assumed |= before->assumed;
    if (may_be_clock_offset(analysis, &gap))
        gap.length = (struct duration_range){ .most_us = TIME_NEVER, .assumed = true };

    /* The successor waited for its timeout, so the gap is at least that long.
     * Case: etcd, tests/logs/cases/etcd-9668. */
    if (after != NULL && clock == before->clock && !after->resumed && !after->hearsay)
        gap.length.least_us =
            time_min(gap.length.most_us, time_max(gap.length.least_us, before->noticed_us));

    /* What a dead leader had set up, such as an address, may have kept working.  Only a tenure
     * that was ended by its own `quit` line has taken that down.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    if (analysis->system->leading == LEADS_UNATTENDED && before->quit != before->ended)
        gap.length.least_us = 0;
    /* It may have kept running if nothing shows why it ended, and it has no log or would not
     * have logged being cut off. */
    const int64_t log_ends_us = analysis->member[before->member].logs.to_us;
    const bool is_log_cut = analysis->system->heartbeat_us > 0 && log_ends_us < gap.until.from_us;
    const bool may_run =
        (before->ending == ENDING_SILENT || before->ending == ENDING_REPLACED) &&
        !tenure_is_silent_until_restart(before) &&
        (before->hearsay || is_log_cut || timing_notices_within_us(analysis) == TIME_NEVER);

    /* A leader that needs no majority may have gone on serving those who could reach it.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Sentinels alone: what their servers did". */
    gap.one_side = leads_alone(analysis) && after != NULL &&
                   (may_run || before->claimed.to_us > gap.until.to_us);
    proof_limit_gap(analysis, &gap);
    allow_for_step(analysis, &gap, clock);
    add_gap(self, gap);
}

/* While an isolated leader acts alone, the other members have none until they elect one.
 * Case: keepalived, tests/logs/cases/keepalived-1686. */
static void add_one_sided_gaps(struct analyzer *self) {
    const struct analysis *analysis = self->analysis;
    const struct tenure *after = analysis->tenures.data, *last[NODES_MAX] = { NULL };
    for (size_t i = 0; i < analysis->absences.count; i++) {
        const struct absence *absence = &analysis->absences.data[i];
        /* `after` becomes the first tenure that begins after this absence does, and `last` holds
         * each member's tenure before that. */
        for (; after < tenures_end(analysis) && after->from.to_us < absence->from.to_us; after++)
            last[after->member] = after;

        const struct tenure *before = last[absence->member];
        if (absence->kind != ENDING_PARTITIONED || after == tenures_end(analysis) || before == NULL)
            continue;
        /* The leader must have led on in isolation until after the next one began. */
        if (before->isolated.to_us == 0 || before->until.to_us <= after->from.from_us)
            continue;

        const uint8_t clock = beginning_clock(after);
        add_gap(self, (struct gap){ absence->from, after->ready,
                                    time_between(self, absence->from, clock, after->ready, clock),
                                    before, after, .one_side = true });
    }
}

/* Where an address is taken without a vote, its old holder may have been well all the time, unless
 * it said that it gives up.  Case: keepalived, tests/logs/cases/keepalived-flapping-backup. */
static bool may_be_needless(const struct analysis *analysis, const struct entry *campaign) {
    for (const struct entry *entry = analysis->entries.data; entry < campaign; entry++) {
        if (entry_means(entry, MEANS(HANDED)))
            return false;
    }

    return analysis->system->leading == LEADS_UNATTENDED;
}

/* The logs may begin without a leader.  That is normal for a cluster that is starting.
 * Case: MongoDB, tests/logs/cases/mongodb-138. */
static void add_opening_gap(struct analyzer *self) {
    const struct analysis *analysis = self->analysis;
    const struct tenure *after = analysis->tenures.count > 0 ? analysis->tenures.data : NULL;
    const struct span until = after != NULL ? after->ready : span_at(analysis->logs.to_us);
    if (analysis->waits.count == 0 || analysis_started_us(analysis) != TIME_PAST)
        return;

    /* A wait that ends with a leader whom no line names is told only as that member's. */
    const struct wait *wait = &analysis->waits.data[0];
    const struct entry *first = wait->first;
    if (after != NULL ? first->at.from_us > until.from_us : wait->over != NULL)
        return;
    if (may_be_needless(analysis, first))
        return;

    const uint8_t clock = after != NULL ? beginning_clock(after) : first->member;
    struct gap gap = { first->at, until, time_between(self, first->at, first->member, until, clock),
                       .after = after };
    proof_limit_gap(analysis, &gap);
    add_gap(self, gap);
}

/* ---- two leaders ----------------------------------------------------------------------------- */

/* Did one of the two leaders hear the other while it was leading itself?  That proves an overlap
 * whatever the clocks say. */
static bool have_met(const struct analysis *analysis, const struct overlap *overlap) {
    const int64_t from_us = overlap->from.to_us - (overlap->newer->led_before ? RIVAL_EARLY_US : 0);
    const struct entry *entry = entries_from(analysis, from_us);
    for (; entry < entries_end(analysis) && entry->at.from_us <= overlap->until.to_us; entry++) {
        const bool theirs =
            entry->member == overlap->older->member || entry->member == overlap->newer->member;
        /* One line has both meanings if its writer hears a rival while it leads. */
        if (theirs && entry_means(entry, MEANS(RIVAL)) && entry_means(entry, MEANS(LEADS)))
            return true;
    }

    return false;
}

/* Until when a leader certainly believed that it led. */
static int64_t surely_claimed_us(const struct analysis *analysis, const struct tenure *tenure) {
    const struct member *member = &analysis->member[tenure->member];
    const int64_t claimed_us = tenure->claimed.from_us;
    if (tenure->ending == ENDING_NONE)
        return time_max(tenure->seen_us, tenure->from.from_us);

    /* It is certain if the leader logged stepping down, or wrote any line later. */
    if (tenure->quit != NULL && !entry_means(tenure->quit, MEANS(START)))
        return claimed_us;
    if (activity_next_us(member, claimed_us) != TIME_NEVER)
        return claimed_us;

    /* Its log ends before the claim does.  If it was cut off, or never seen elected, only its last
     * line is certain.
     * Case: keepalived, tests/logs/cases/keepalived-1686. */
    if (tenure->isolated.to_us == 0 && !tenure->led_before)
        return claimed_us;

    return time_max(tenure->from.from_us, activity_last_us(member, claimed_us));
}

/* Does the older leader say within the overlap that it holds a lock, which has only one holder? */
static bool hold_one_lock(const struct analysis *analysis, const struct overlap *overlap) {
    if (analysis->system->heartbeat_us == 0)
        return false;

    const struct entry *entry = entries_from(analysis, overlap->older->from.from_us);
    for (; entry < entries_end(analysis) && entry->at.from_us <= overlap->until.to_us; entry++) {
        if (entry_is_of(entry, overlap->older->member) && entry->last_us > overlap->from.to_us &&
            entry_means(entry, MEANS(LEADER) | MEANS(LEADS)))
            return true;
    }

    return false;
}

/* How much of an overlap may be due to a clock.  An offset need not have held all the time, a jump
 * may have been at another moment, and two holders of one lock hint at a jump that nothing else
 * shows.  Case: Patroni, tests/transcripts/logs/clocks.txt "A step is no split brain". */
static int64_t added_by_clocks_us(const struct analysis *analysis, const struct overlap *overlap) {
    const uint8_t leaders[] = { overlap->older->member, overlap->newer->member };
    int64_t most_us = hold_one_lock(analysis, overlap) ? UNNOTICED_STEP_US : 0;
    for (size_t i = 0; i < COUNT_OF(leaders); i++) {
        const struct member *member = &analysis->member[leaders[i]];
        most_us = time_max(most_us, time_max(llabs(member->ahead_us), llabs(member->jump_us)));
    }

    return most_us > SKEW_US && !have_met(analysis, overlap) ? most_us : 0;
}

/* Adds that two members claimed to lead at once, if that is certain or likely enough. */
static void add_overlap(struct analyzer *self, const struct tenure *older,
                        const struct tenure *newer) {
    struct analysis *analysis = self->analysis;
    const struct tenure *first_to_end =
        older->claimed.to_us <= newer->claimed.to_us ? older : newer;
    /* The overlap lasts from the newer one's beginning until either claim ends.  That end is
     * logged if it is the time of the line `quit`; it is then on the clock of that line's
     * writer. */
    const bool end_is_logged = first_to_end->quit != NULL &&
                               first_to_end->claimed.from_us == first_to_end->quit->at.from_us;
    struct overlap overlap = { older, newer, .from = newer->from, .until = first_to_end->claimed };

    /* A log does not show that its member led before its first line. */
    const struct member *member = &analysis->member[newer->member];
    if (newer->led_before && !newer->hearsay && member->activity.count > 0 &&
        entry_is_of(newer->began, newer->member))
        overlap.from.to_us = time_max(overlap.from.to_us, member->activity.data[0].from_us);

    overlap.until.from_us =
        time_min(surely_claimed_us(analysis, older), surely_claimed_us(analysis, newer));
    overlap.length = time_between(self, overlap.from, beginning_clock(newer), overlap.until,
                                  end_is_logged ? first_to_end->quit->member : first_to_end->clock);

    /* Neither the coarse stamps of a handover nor the uncertain time of a death is an overlap: the
     * older leader must have gone on claiming.
     * Case: Patroni, tests/logs/series/patroni "without B". */
    const bool is_demoted = older->quit != NULL && entry_means(older->quit, MEANS(DEMOTES)) &&
                            older->quit == older->ended;
    const bool lingers =
        is_demoted || older->claimed.to_us > older->until.to_us ||
        ((older->until.from_us > newer->from.to_us || older->ending == ENDING_UNKNOWN) &&
         leads_alone(analysis));

    /* A former leader that is found still leading, and gives way, may have led all the time.
     * Case: Redis with Sentinel, tests/logs/runs/redis-found-at-demotion. */
    const bool is_found =
        newer->resumed && newer->ending == ENDING_GAVE_WAY && leads_alone(analysis);
    const int64_t since_us = is_found ? newer->from.from_us : newer->from.to_us;
    const bool possible = lingers && first_to_end->claimed.to_us - since_us >= POSSIBLE_OVERLAP_US;
    const bool certain = overlap.length.least_us >= NOTICEABLE_US;

    /* However short it was, it counts if they heard each other.
     * Case: keepalived, tests/logs/cases/keepalived-1686. */
    if (!certain && !possible && !have_met(analysis, &overlap))
        return;

    /* One that is found leading again may have done so since the other's unseen election. */
    if (newer->resumed && older->led_before &&
        (newer->began == NULL || !entry_is_of(newer->began, newer->member)))
        overlap.length.most_us = TIME_NEVER;

    const int64_t added_us = added_by_clocks_us(analysis, &overlap);
    overlap.length.least_us = time_max(0, overlap.length.least_us - added_us);
    overlap.length.assumed |= added_us > 0;

    /* With a majority needed, at most one of them could act.  Without, both may have, unless the
     * older one could certainly no longer act and only its claim lasted into the newer tenure. */
    overlap.can_have_acted = leads_alone(analysis) && (older->until.to_us > newer->from.from_us ||
                                                       older->claimed.from_us < newer->from.to_us);
    /* A proof needs a certain length, a logged end and both leaders' own lines.  If the length
     * assumes that the clocks agree, they must also have heard each other. */
    overlap.proven = overlap.can_have_acted && certain && end_is_logged && !older->hearsay &&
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

/* A start without a shutdown before it means that the member died.  Adds that absence. */
static void on_start(struct analyzer *self, const struct follower *follower,
                     const struct entry *start) {
    /* Without an earlier line this is its first start.  After a shutdown it did not die, and
     * after a mere start it had no role yet. */
    if (follower->last == NULL || follower->stops || entry_means(follower->last, MEANS(START)))
        return;

    /* If it died as the leader, that is known already.  Case: etcd, tests/logs/series/etcd. */
    const struct tenure *tenure = follower->tenure;
    if (tenure != NULL &&
        (tenure->ending == ENDING_DIED || tenure_is_silent_until_restart(tenure)) &&
        tenure->until.to_us + SAME_FAILURE_US >= follower->last->at.from_us)
        return;

    struct span from = activity_downtime(&self->analysis->member[start->member], start);
    const struct entry *line = start;

    /* Another member that missed it tells better when it died.
     * Case: etcd, tests/logs/series/etcd35-five "without A". */
    if (follower->missed != NULL && follower->missed->at.to_us >= from.from_us) {
        line = follower->missed;
        from.to_us = time_min(from.to_us, line->at.to_us);
        if (entry_means(line, MEANS(GONE)))
            from.from_us = time_max(from.from_us, line->at.from_us - CLOSED_WITHIN_US);
    }

    from.from_us = time_min(from.from_us, from.to_us);
    const struct absence absence = { start->member, ENDING_DIED, from, start->at.from_us, line };
    self->no_memory |= !list_add(&self->analysis->absences, absence);
}

/* A member is in contact again at until_us.  If it campaigned before while the others kept their
 * leader, adds that it was cut off. */
static void end_campaign(struct analyzer *self, struct follower *follower, int64_t until_us) {
    struct analysis *analysis = self->analysis;

    /* A single candidacy does not show that.
     * Case: Consul, Nomad or Vault, tests/logs/series/nomad-five-json "only A". */
    const struct entry *first = follower->tries > 1 ? follower->campaign : NULL;
    follower->campaign = NULL;
    follower->tries = 0;
    if (first == NULL)
        return;

    /* If it was cut off as the leader, that is known already.
     * Case: etcd, tests/logs/series/etcd-json. */
    if (follower->tenure != NULL && follower->tenure->ending == ENDING_PARTITIONED &&
        first->at.from_us - follower->tenure->claimed.to_us < timing_suspicion_lasts_us(analysis))
        return;

    /* It was cut off one election timeout (`silence`) before its first candidacy. */
    const struct span delay = timing_delay(analysis, &analysis->system->silence);
    const struct span from = { first->at.from_us - delay.to_us, first->at.to_us - delay.from_us };
    const struct absence absence = { first->member, ENDING_PARTITIONED, from, until_us, first };
    self->no_memory |= !list_add(&analysis->absences, absence);
}

/* Looks for a failure of a follower in one of its own lines.  `current` is the last tenure of any
 * member that began before this line, or NULL. */
static void on_own_line(struct analyzer *self, struct follower *follower, const struct entry *entry,
                        const struct tenure *current) {
    const uint64_t in_contact = MEANS(FOLLOWS) | MEANS(LEADER) | MEANS(HEARS) | MEANS(COPIES) |
                                MEANS(START) | MEANS(FOLLOWER);
    /* When the pause began, if this is a PAUSED line.  The pause of a leader is known already. */
    const struct span paused = { entry->at.from_us - entry->fact->long_us,
                                 entry->at.to_us - entry->fact->long_us };
    const bool was_leader = follower->tenure != NULL &&
                            follower->tenure->until.to_us + SAME_FAILURE_US >= paused.from_us;
    /* Another member can certainly act as the leader at this time. */
    const bool has_leader = current != NULL && current->member != entry->member &&
                            current->ready.to_us < entry->at.from_us &&
                            entry->at.to_us < current->until.from_us;
    if (entry_means(entry, MEANS(START)))
        on_start(self, follower, entry);

    if (entry_means(entry, MEANS(PAUSED)) && entry->fact->long_us >= LONG_PAUSE_US && !was_leader) {
        const struct absence absence = { entry->member, ENDING_PAUSED, paused, entry->at.from_us,
                                         entry };
        self->no_memory |= !list_add(&self->analysis->absences, absence);
    }

    if (entry_means(entry, MEANS_CAMPAIGN) && has_leader) {
        if (follower->campaign == NULL)
            follower->campaign = entry;
        follower->tries += entry->fact->times;
    } else if (entry_means(entry, in_contact)) {
        end_campaign(self, follower, entry->at.from_us);
    }

    /* A shutdown is remembered until the next start. */
    if (entry_means(entry, MEANS(START) | MEANS(STOP) | MEANS(STOPPING)))
        follower->stops = !entry_means(entry, MEANS(START));
    if (!entry_means(entry, MEANS_ROLE | MEANS(START)))
        return;

    follower->last = entry;
    follower->missed = NULL;
}

/* Orders absences for qsort() by when they probably began, then by member. */
static int absences_by_time(const void *left, const void *right) {
    const struct absence *a = left, *b = right;
    const int from = compare(span_middle(a->from), span_middle(b->from));
    return from != 0 ? from : compare(a->member, b->member);
}

/* Adds the failures of members that did not lead, and sorts all absences by time. */
static void find_absences(struct analyzer *self) {
    struct analysis *analysis = self->analysis;
    struct follower followers[NODES_MAX] = { { 0 } };
    const struct tenure *next = analysis->tenures.data, *current = NULL;

    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        for (; next < tenures_end(analysis) && next->from.to_us < entry->at.from_us; next++) {
            current = next;
            followers[next->member].tenure = next;
        }

        if (!entry->watcher)
            on_own_line(self, &followers[entry->member], entry, current);
        /* Keep the first line in which another member misses `who` since it was last heard. */
        if (entry->who == NODE_NONE || entry_is_of(entry, entry->who))
            continue;
        if (entry_hears(entry, entry->who))
            followers[entry->who].missed = NULL;
        else if (entry_means(entry, MEANS(GONE) | MEANS(MISSED)) &&
                 followers[entry->who].missed == NULL)
            followers[entry->who].missed = entry;
    }

    for (uint8_t i = 0; i < analysis->members; i++)
        end_campaign(self, &followers[i], TIME_NEVER);
    qsort(analysis->absences.data, analysis->absences.count, sizeof(struct absence),
          absences_by_time);
}

/* Orders gaps for qsort() by their beginning, then by their end. */
static int gaps_by_time(const void *left, const void *right) {
    const struct gap *a = left, *b = right;
    const int from = compare(a->from.to_us, b->from.to_us);
    return from != 0 ? from : compare(a->until.to_us, b->until.to_us);
}

/* Does a tenure outlast one that began before it?  Where two can lead at once, an outage begins
 * only when both have surely ended. */
static bool ends_later(const struct analysis *analysis, const struct tenure *tenure,
                       const struct tenure *earlier) {
    if (leads_alone(analysis))
        return earlier->ending != ENDING_NONE && tenure->until.to_us >= earlier->until.to_us;

    return tenure->ending == ENDING_UNKNOWN ||
           span_middle(tenure->until) >= span_middle(earlier->until);
}

void gaps_find(struct analyzer *self) {
    struct analysis *analysis = self->analysis;
    const struct tenure *latest = NULL; /* of the tenures so far, the one that ends last */
    const struct tenure *last[NODES_MAX] = { NULL }; /* of each member */

    find_absences(self);
    add_opening_gap(self);
    for (const struct tenure *tenure = analysis->tenures.data; tenure < tenures_end(analysis);
         tenure++) {
        /* There may be a gap if this leader can act only after all earlier ones have ended. */
        if (latest != NULL && tenure->ready.to_us > latest->until.from_us)
            add_gap_between(self, latest, tenure);
        if (latest == NULL || ends_later(analysis, tenure, latest))
            latest = tenure;
        /* There may be an overlap with each other member that still claims to lead. */
        for (uint8_t i = 0; i < analysis->members; i++) {
            if (i != tenure->member && last[i] != NULL &&
                last[i]->claimed.to_us >= tenure->from.to_us)
                add_overlap(self, last[i], tenure);
        }
        last[tenure->member] = tenure;
    }

    if (latest != NULL)
        add_gap_between(self, latest, NULL);
    add_one_sided_gaps(self);
    qsort(analysis->gaps.data, analysis->gaps.count, sizeof(struct gap), gaps_by_time);
}
