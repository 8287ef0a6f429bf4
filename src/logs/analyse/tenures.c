/* Who led, and until when it could act.
 *
 * The first pass finds claims: periods in which a member believed that it led.  Its own log counts;
 * where it has none, the lines of others do.  The second pass follows each claim through time and
 * cuts it into tenures, which end when the leader really could no longer act. */
#include "logs/analyse/tenures.h"

#include <stdlib.h>
#include <string.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/claims.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/contact.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/failure.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    LEARNS_WITHIN_US = 300000, /* a leader that is replaced learns of it within this time */
    BREAK_US = 1000000,        /* a shorter interruption does not end a tenure */
    FIRST_WRITE_US = 15000000, /* a later `copies` is not about the beginning of a tenure */
};

/* ---- the beginning of a tenure --------------------------------------------------------------- */

/* Do the logs of all members cover this time? */
static bool all_logs_cover(const struct analysis *analysis, int64_t t_us) {
    for (const struct member *m = analysis->member; m < analysis->member + analysis->members; m++) {
        if (!m->has_log || t_us < m->logs.from_us || t_us > m->logs.to_us)
            return false;
    }
    return analysis->members >= 3;
}

/* A write needs members that copy it, and clients need watchers that tell them where to go. */
static void find_ready(const struct analysis *analysis, struct tenure *tenure) {
    const bool watched = analysis->system->leading == LEADS_WATCHED;
    struct span *ready = &tenure->ready;
    struct node_set seen = SET_EMPTY;
    const int64_t until_us =
        ready->to_us + (watched ? 2 * analysis->system->news_us : FIRST_WRITE_US);

    for (const struct entry *e = tenure->began; e < entries_end(analysis); e++) {
        if (e->at.from_us >= until_us || e == tenure->quit)
            break;
        if (entry_means(e, MEANS(LEADER)) && e->member != tenure->member)
            break;
        if (e->who != tenure->member || set_has(seen, e->member))
            continue;

        if (watched && e->watcher && entry_means(e, MEANS(NAMES))) {
            ready->to_us = time_max(ready->to_us, e->at.to_us);
            seen = set_with(seen, e->member);
        } else if (entry_means(e, MEANS(COPIES))) {
            const struct span delay = timing_delay(analysis, &e->fact->rule->delay);
            if (set_is_empty(seen) && all_logs_cover(analysis, e->at.from_us))
                ready->from_us = time_max(ready->from_us, e->at.from_us + delay.from_us);

            ready->to_us = time_max(ready->to_us, e->at.to_us + delay.to_us);
            seen = set_with(seen, e->member);
            if (set_count(seen) + 1 >= timing_quorum_loss(analysis))
                return;
        }
    }

    /* the member that copied first has no log here */
    if (rules_have_meaning(analysis->system, MEANS(COPIES)) &&
        !all_logs_cover(analysis, tenure->from.to_us))
        ready->to_us = time_max(ready->to_us, tenure->from.to_us + analysis->timeout.to_us);
}

/* ---- the end of a tenure --------------------------------------------------------------------- */

/* Follows one claim through the entries. */
struct tracker {
    struct analyzer *analyzer;
    struct analysis *analysis;
    const struct member *member;
    const struct claim *claim, *next; /* next: the successor, or NULL */
    struct tenure tenure;             /* the current one */
    const struct entry *at;           /* the next entry to read */
    const struct entry *stopping;     /* the leader's `stopping`, or NULL */
    struct contact contact;
};

static struct span span_max(struct span a, struct span b) {
    return (struct span){ time_max(a.from_us, b.from_us), time_max(a.to_us, b.to_us) };
}

static void finish(struct tracker *self, enum ending ending, struct span until) {
    struct tenure *t = &self->tenure;
    if (t->led_before) { /* it may have failed before the first line */
        const bool first = t->from.from_us == t->from.to_us;
        t->from.from_us = time_min(t->from.from_us, until.from_us);
        t->from.to_us = first ? t->from.from_us : time_min(t->from.to_us, until.to_us);
        t->ready = t->from;
    }

    t->ending = ending;
    t->until = span_max(until, span_at(t->from.from_us));
    t->ready.from_us = time_min(t->ready.from_us, t->until.from_us);
    t->ready.to_us = time_min(t->ready.to_us, t->until.to_us);
    t->claimed = span_max(t->claimed, t->until);
    self->analyzer->no_memory |= !list_add(&self->analysis->tenures, *t);
}

static void finish_open(struct tracker *self) {
    const int64_t unknown_us = self->claim->unknown_us;
    finish(self, unknown_us != TIME_NEVER ? ENDING_UNKNOWN : ENDING_NONE,
           span_at(time_min(unknown_us, self->analysis->logs.to_us)));
}

static void add_absence(struct tracker *self, enum ending kind, const struct onset *onset,
                        int64_t until_us) {
    const struct absence absence = { self->tenure.member, kind, onset->at, until_us,
                                     onset->evidence };
    self->analyzer->no_memory |= !list_add(&self->analysis->absences, absence);
}

static void finish_failed(struct tracker *self, enum ending ending, const struct onset *onset,
                          int64_t back_us) {
    self->tenure.ended = onset->evidence;
    self->tenure.clock = self->contact.clock;
    self->tenure.assumed = onset->assumed;
    self->tenure.noticed_us = onset->noticed_us;
    finish(self, ending, onset->at);
    if (ending != ENDING_STOPPED && ending != ENDING_REPLACED && onset->evidence != NULL)
        add_absence(self, ending, onset, back_us);
}

/* Begins another tenure of the same claim. */
static void resume(struct tracker *self, struct span from, const struct entry *began) {
    const struct tenure was = self->tenure;
    self->tenure = (struct tenure){ was.member,
                                    was.term,
                                    .from = from,
                                    .ready = from,
                                    .hearsay = was.hearsay,
                                    .resumed = true,
                                    .other = NODE_NONE,
                                    .clock = was.member,
                                    .began = began,
                                    .quit = self->claim->tenure.quit };
    self->contact = (struct contact){ was.member, self->contact.clock, .since_us = from.from_us };
}

/* Looks for the leader's `stopping` in [from, end).  Is one known now? */
static bool find_stopping(struct tracker *self, const struct entry *from, const struct entry *end) {
    for (const struct entry *e = from; e < end && self->stopping == NULL; e++) {
        if (entry_is_of(e, self->tenure.member) && entry_means(e, MEANS(STOPPING)))
            self->stopping = e;
    }
    return self->stopping != NULL;
}

/* Why it stepped down, by the lines around `quit`. */
static enum ending explain_quit(struct tracker *self) {
    struct tenure *tenure = &self->tenure;
    const struct entry *quit = tenure->quit;

    /* with stamps of whole seconds, `stopping` may come after the successor's win */
    enum ending ending = find_stopping(self, self->at, quit) ? ENDING_STOPPED : ENDING_GAVE_WAY;
    tenure->reason = self->stopping;
    if (entry_means(quit, MEANS(FOLLOWS) | MEANS(NAMES)))
        tenure->other = quit->who;
    if (entry_means(quit, MEANS(STOP)))
        return ENDING_STOPPED;
    if (entry_means(quit, MEANS(DOWN)))
        return ENDING_CUT_OFF;

    const struct entry *e = entries_from(self->analysis, quit->at.from_us - BREAK_US);
    for (; e < entries_end(self->analysis) && e->at.from_us <= quit->at.to_us + BREAK_US; e++) {
        const bool own = entry_is_of(e, tenure->member);
        const bool newer = tenure->term == FACT_NO_TERM || e->term > tenure->term;
        if (!own && entry_means(e, MEANS(HANDED))) {
            tenure->other = e->member;
            return ending == ENDING_STOPPED ? ending : ENDING_RESIGNED;
        }

        if (!own || ending != ENDING_GAVE_WAY)
            continue;
        if (entry_means(e, MEANS(RESIGNS)) && e->fact->rule->words[0] != '\0' &&
            tenure->other == NODE_NONE) {
            ending = ENDING_RESIGNED;
            tenure->reason = e;
        } else if (entry_means(e, MEANS(HEARS) | MEANS(RIVAL)) && e <= quit && newer &&
                   (e->who != NODE_NONE || entry_means(e, MEANS(RIVAL)))) {
            tenure->other = e->who;
            tenure->reason = e;
        }
    }

    return ending;
}

/* ---- interruptions: the leader continues, and no one else was elected ------------------------ */

static bool is_long_pause(const struct tracker *self, const struct entry *entry) {
    const int64_t long_us = entry->fact->long_us;
    return entry_is_of(entry, self->tenure.member) && entry_means(entry, MEANS(WOKE)) &&
           long_us >= BREAK_US &&
           (self->tenure.led_before ||
            entry->at.to_us - long_us + LEARNS_WITHIN_US > self->tenure.from.from_us);
}

static void interrupt(struct tracker *self, enum ending ending, struct onset onset,
                      const struct entry *back) {
    self->tenure.quit = NULL;
    finish_failed(self, ending, &onset, back->at.from_us);
    resume(self, back->at, back);
}

/* Some `leads` are missing before this one, but too few to have cost it the leadership. */
static void check_beats(struct tracker *self, const struct entry *beat, const struct entry *entry) {
    const int64_t interval_us = timing_beat_interval_us(self->analysis, beat);
    const int64_t pause_us = entry->at.from_us - beat->last_us;
    if (pause_us < interval_us * 3 / 2 || pause_us > self->analysis->timeout.to_us + interval_us)
        return;
    if (activity_next_us(self->member, beat->last_us + BREAK_US) < entry->at.from_us - BREAK_US)
        return;

    const struct onset onset = { { beat->last_us, beat->last_us + interval_us }, .evidence = beat };
    interrupt(self, ENDING_FROZEN, onset, entry);
}

/* Reads up to `end`: the leader's `quit`, the successor's win, or the end of the entries. */
static void track_until(struct tracker *self, const struct entry *end, int64_t end_us) {
    const struct analysis *analysis = self->analysis;
    struct contact *contact = &self->contact;
    const int needed = timing_quorum_loss(analysis);

    for (; self->at < end; self->at++) {
        const struct entry *e = self->at;
        const bool continues = e->at.to_us + BREAK_US < end_us || end == entries_end(analysis);
        (void)find_stopping(self, e, e + 1);
        if (is_long_pause(self, e) && continues)
            interrupt(self, ENDING_PAUSED,
                      failure_onset(self->analyzer, contact, e, NULL, e->at.to_us), e);
        if (contact->beat != NULL && entry_is_of(e, contact->leader) &&
            entry_means(e, MEANS(LEADS)))
            check_beats(self, contact->beat, e);

        const struct contact before = *contact;
        contact_update(contact, analysis, e);
        if (!continues || contact->beat != NULL)
            continue;
        if (contact_suspicions(&before) < needed || contact_suspicions(contact) >= needed)
            continue;

        /* the majority had lost it, and hears it again with this line */
        const struct span measured = self->analyzer->measured;
        struct onset onset = failure_onset(self->analyzer, &before, NULL, NULL, e->at.to_us);
        const enum ending ending = failure_diagnose(analysis, &before, &onset, e, NULL).ending;
        const bool would_know =
            leads_alone(analysis) || timing_notices_within_us(analysis) != TIME_NEVER;
        self->analyzer->measured = measured;
        if (e->at.from_us - onset.at.to_us >= BREAK_US && (ending == ENDING_FROZEN || !would_know))
            interrupt(self, ending, onset, e);
    }
}

/* ---- one claim ------------------------------------------------------------------------------- */

/* The leader's `woke` about a pause that covers end_us, or NULL. */
static const struct entry *find_pause(const struct tracker *self, int64_t end_us) {
    int64_t until_us = activity_next_us(self->member, end_us);
    if (self->tenure.quit != NULL)
        until_us = time_min(until_us, self->tenure.quit->at.to_us);
    if (until_us == TIME_NEVER)
        return NULL;

    const struct entry *e = entries_from(self->analysis, end_us - BREAK_US);
    for (; e < entries_end(self->analysis) && e->at.from_us <= until_us + BREAK_US; e++) {
        if (is_long_pause(self, e) && e->at.from_us - e->fact->long_us < end_us)
            return e;
    }

    return NULL;
}

/* Its `quit` unless that is a restart; or NULL. */
static const struct entry *step_down(const struct tenure *tenure) {
    return tenure->quit != NULL && !entry_means(tenure->quit, MEANS(START)) ? tenure->quit : NULL;
}

/* A leader that acts alone has not learned that another has won.  False: it continues. */
static bool finish_alone(struct tracker *self, struct onset *onset, struct diagnosis how,
                         int64_t won_us) {
    struct tenure *tenure = &self->tenure;
    const struct entry *quit = step_down(tenure);
    const int64_t quit_us = tenure->quit != NULL ? tenure->quit->at.to_us : TIME_NEVER;
    const int64_t alive_us =
        quit != NULL ? quit_us : activity_last_us(self->member, quit_us - BREAK_US);
    if (how.ending == ENDING_REPLACED && onset->at.from_us >= won_us - BREAK_US && quit != NULL &&
        !tenure->hearsay)
        return false; /* a manual failover that it knows nothing about */
    if (how.ending == ENDING_CUT_OFF &&
        (alive_us >= won_us || how.line != NULL || tenure->hearsay)) {
        if (tenure->isolated.to_us == 0)
            tenure->isolated = onset->at;
        add_absence(self, ENDING_CUT_OFF, onset, time_min(how.back.to_us, quit_us));
        return false;
    }

    if (how.ending == ENDING_CUT_OFF) { /* but its lines end before the other has won */
        how.ending = ENDING_SILENT;
        onset->at = (struct span){ time_max(onset->at.from_us, alive_us), won_us };
        onset->noticed_us = 0;
    }

    const bool unknown = how.ending == ENDING_SILENT || how.ending == ENDING_REPLACED;
    const bool did_not_run = how.ending == ENDING_FROZEN || how.ending == ENDING_PAUSED ||
                             (unknown && self->contact.suspicion[tenure->member].count > 0);
    const bool resumes = (did_not_run || (unknown && quit != NULL)) &&
                         time_plus(how.back.to_us, quit != NULL ? LEARNS_WITHIN_US : 0) <= alive_us;
    if (resumes)
        tenure->quit = NULL;
    if (unknown && !did_not_run && quit != NULL)
        tenure->claimed = (struct span){ onset->at.from_us, resumes ? how.back.from_us : quit_us };

    finish_failed(self, how.ending, onset, how.back.to_us);
    if (!resumes)
        return true;

    resume(self, how.back, how.line);
    self->at = entries_from(self->analysis, how.back.from_us);
    return false;
}

/* The leader failed before it stepped down, if it ever did.  False: it continues.
 *   own  its `woke` or `down`, or NULL
 *   end  its `quit` or the successor's win, whichever is first; or NULL */
static bool finish_by_failure(struct tracker *self, const struct entry *own,
                              const struct entry *end, int64_t end_us) {
    struct tenure *tenure = &self->tenure;
    const struct entry *quit = step_down(tenure), *start = quit == NULL ? tenure->quit : NULL;
    const struct entry *won = self->next != NULL && end == self->next->tenure.began ? end : NULL;
    if (self->stopping != NULL)
        self->contact.since_us = self->stopping->at.from_us;

    struct onset onset = failure_onset(self->analyzer, &self->contact, own, won, end_us);
    struct diagnosis how = failure_diagnose(self->analysis, &self->contact, &onset, won, start);
    if (onset.evidence == NULL)
        onset.evidence = end;
    if (self->stopping != NULL)
        how = (struct diagnosis){ ENDING_STOPPED, span_at(TIME_NEVER), NULL };
    else if (own != NULL && entry_means(own, MEANS(WOKE)))
        how = (struct diagnosis){ ENDING_PAUSED, own->at, own };
    else if (own != NULL && own == end && how.ending != ENDING_FROZEN)
        how.ending = ENDING_CUT_OFF;

    tenure->reason = how.ending == ENDING_PAUSED ? own : self->stopping;
    if (how.ending == ENDING_REPLACED && won != NULL)
        tenure->other = self->next->tenure.member;
    if (leads_alone(self->analysis) && won != NULL)
        return finish_alone(self, &onset, how, end_us);

    if (leads_alone(self->analysis) && end == NULL && how.ending == ENDING_CUT_OFF) {
        finish_open(self);
        return true;
    }

    if (quit != NULL && how.ending == ENDING_CUT_OFF)
        tenure->claimed = quit->at;
    if (quit != NULL && (how.ending == ENDING_SILENT || how.ending == ENDING_REPLACED))
        tenure->claimed.to_us = quit->at.to_us;
    finish_failed(self, how.ending, &onset, how.back.to_us);
    return true;
}

/* The logs end without a successor.  Have all members that could tell lost the leader? */
static bool is_lost_at_the_end(const struct tracker *self) {
    const int count = contact_suspicions(&self->contact);
    if (count == 0)
        return false;
    if (count >= timing_quorum_loss(self->analysis) || self->contact.replaced)
        return true;

    return count >= contact_witnesses(&self->contact, self->analysis) &&
           self->member->activity.count == 0;
}

/* Follows the claim up to the next election.  False: it continues beside the winner. */
static bool track_to_successor(struct tracker *self) {
    const struct analysis *analysis = self->analysis;
    struct tenure *tenure = &self->tenure;
    const struct entry *quit = tenure->quit;
    const struct entry *won = self->next != NULL ? self->next->tenure.began : NULL;
    const struct entry *end = quit != NULL && (won == NULL || quit < won) ? quit : won;
    const int64_t end_us = end != NULL ? end->at.to_us : analysis->logs.to_us;

    if (self->claim->unknown_us != TIME_NEVER) {
        finish_open(self);
        return true;
    }

    const bool first = tenure->led_before && tenure->from.from_us == tenure->from.to_us;
    self->contact = (struct contact){
        .leader = tenure->member,
        .clock = won != NULL ? won->member : tenure->member,
        .since_us = time_max(self->contact.since_us, tenure->from.from_us - (first ? STALE_US : 0)),
        .unlogged =
            tenure->hearsay && activity_next_us(self->member, end_us - STALE_US) == TIME_NEVER,
        .won_before = self->next != NULL && self->next->tenure.led_before
    };
    track_until(self, end != NULL ? end : entries_end(analysis), end_us);

    const struct entry *own = find_pause(self, end_us);
    if (own == NULL && quit != NULL && entry_means(quit, MEANS(DOWN)) &&
        quit->fact->rule->delay.given && !(tenure->resumed && leads_alone(analysis)))
        own = quit;
    bool in_time = quit != NULL && !entry_means(quit, MEANS(START)), assumed = false;

    if (in_time && end != quit) {
        const struct span at =
            clocks_convert(self->analyzer, quit->at, quit->member, won->member, &assumed);
        in_time = at.from_us <= won->at.to_us + LEARNS_WITHIN_US;
    }

    const bool stops_late =
        in_time && self->stopping == NULL && find_stopping(self, self->at, quit);
    if (end == NULL && !is_lost_at_the_end(self)) {
        finish_open(self);
    } else if (in_time && own == NULL &&
               (leads_alone(analysis) || stops_late ||
                !contact_is_lost(&self->contact, analysis, end_us))) {
        tenure->ended = quit;
        finish(self, explain_quit(self), quit->at);
    } else if (!finish_by_failure(self, own, end, end_us)) {
        self->contact.since_us = end_us;
        return false;
    }

    return true;
}

static void track_claim(const struct claims *claims, const struct claim *claim) {
    struct analysis *analysis = claims->analyzer->analysis;
    const struct tenure *tenure = &claim->tenure;
    struct tracker self = { claims->analyzer,
                            analysis,
                            &analysis->member[tenure->member],
                            claim,
                            .tenure = *tenure,
                            .at = tenure->began + 1,
                            .contact.since_us = TIME_PAST };
    const bool first = tenure->led_before && tenure->from.from_us == tenure->from.to_us;
    if (first)
        self.at = entries_from(analysis, tenure->from.from_us);
    else if (tenure->led_before)
        self.at = entries_from(analysis, tenure->began->at.from_us - 2 * BREAK_US);
    else
        find_ready(analysis, &self.tenure);

    const struct claim *end = claims->list.at + claims->list.count;
    for (self.next = first ? claims->list.at : claim + 1; self.next < end; self.next++) {
        const struct tenure *next = &self.next->tenure;
        const bool older = tenure->term != FACT_NO_TERM && next->term < tenure->term;
        if (self.next == claim || !self.next->elected || older || next->began < self.at)
            continue;
        if (track_to_successor(&self))
            return;
    }

    self.next = NULL;
    (void)track_to_successor(&self);
}

static int by_beginning(const void *left, const void *right) {
    const struct tenure *a = left, *b = right;
    const int from = compare(a->from.to_us, b->from.to_us);
    return from != 0 ? from : compare(a->until.to_us, b->until.to_us);
}

void tenures_find(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    struct claims claims = { analyzer, analysis, .term = FACT_NO_TERM };
    claims_find(&claims);
    analyzer->measured = analysis->timeout;
    for (size_t i = 0; i < claims.list.count; i++)
        track_claim(&claims, &claims.list.at[i]);

    /* Failures whose time is known have narrowed the timeout, which now dates the others better. */
    const struct span measured = analyzer->measured;
    if (analysis->timeout_from == TIMEOUT_ASSUMED && measured.from_us <= measured.to_us &&
        memcmp(&measured, &analysis->timeout, sizeof measured) != 0) {
        analysis->timeout = measured;
        analysis->timeout_from = TIMEOUT_MEASURED;
        analysis->tenures.count = analysis->absences.count = 0;
        for (size_t i = 0; i < claims.list.count; i++)
            track_claim(&claims, &claims.list.at[i]);
    }

    qsort(analysis->tenures.at, analysis->tenures.count, sizeof(struct tenure), by_beginning);
    free(claims.list.at);
}
