/* Who led, and until when it could act.
 *
 * The first pass finds claims: periods in which a member believed that it led.  Its own log counts;
 * where it has none, the lines of others do.  The second pass follows each claim through time and
 * cuts it into tenures, which end when the leader really could no longer act.
 */
#include <stdlib.h>
#include <string.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/steps.h"
#include "logs/facts.h"
#include "logs/read/string_pool.h"

enum {
    SAME_CHANGE_US = 2000000,  /* lines closer than this are about one change of role */
    STALE_US = 60000000,       /* others may name a former leader for this long */
    HEARD_WITHIN_US = 200000,  /* others hear of a new leader within this time */
    LEARNS_WITHIN_US = 300000, /* a leader that is replaced learns of it within this time */
    BREAK_US = 1000000,        /* a shorter interruption does not end a tenure */
    FIRST_WRITE_US = 15000000, /* a later `copies` is not about the beginning of a tenure */
};
#define NO_CLAIM SIZE_MAX
/* Lines about a leader that may be written long after its election. */
#define MEANS_LATE (MEANS(LOST) | MEANS(RIVAL) | MEANS(START))

struct claim {
    struct tenure tenure; /* without its end */
    bool ready;           /* the member has logged `ready` */
    bool elected;         /* otherwise it resumed or started as the leader, and replaces no one */
    int64_t unknown_us;   /* no log covers it after this time; or TIME_NEVER */
};

/* What the lines so far say about one member. */
struct member_state {
    size_t open; /* the index of its current claim, or NO_CLAIM */
    const struct entry *first_role,
        *role;       /* its first and last line on its role since it started */
    bool started;    /* its start is logged */
    uint8_t follows; /* the leader that it or its watcher named last */
    int64_t campaigned_us, voted_us, followed_us; /* when it last did so */
    int64_t closed_us;                            /* when it last lost a connection */
    int64_t ended_us;                             /* when its last claim ended */
    int64_t covered_us; /* until then some log would show the end of its claim */
};

struct claims {
    struct analyzer *analyzer;
    const struct analysis *analysis;
    LIST(struct claim) list; /* in order of their beginning */
    struct member_state state[NODES_MAX];
    uint32_t term; /* the highest that was claimed, or FACT_NO_TERM */
};

/* ---- claims ---------------------------------------------------------------------------------- */

static struct claim *open_claim(const struct claims *self, uint8_t member) {
    const size_t index = self->state[member].open;
    return index != NO_CLAIM ? &self->list.at[index] : NULL;
}

/* NULL: no memory. */
static struct claim *begin_claim(struct claims *self, uint8_t member, const struct entry *entry) {
    const uint32_t term = entry_means(entry, MEANS(LOST)) ? FACT_NO_TERM : entry->term;
    const struct tenure tenure = { member,
                                   term,
                                   .from = entry->at,
                                   .ready = entry->at,
                                   .hearsay = !entry_is_of(entry, member),
                                   .other = NODE_NONE,
                                   .clock = member,
                                   .began = entry };
    if (!list_add(&self->list,
                  (struct claim){ tenure, .elected = true, .unknown_us = TIME_NEVER })) {
        self->analyzer->no_memory = true;
        return NULL;
    }
    self->state[member].open = self->list.count - 1;
    self->state[member].covered_us = self->analysis->member[entry->member].logs.to_us;
    if (term != FACT_NO_TERM && (self->term == FACT_NO_TERM || term > self->term))
        self->term = term;
    return open_claim(self, member);
}

/* Its election is not logged, so it began after the previous claim at the earliest.  The very first
 * claim counts from the beginning of the log. */
static void backdate(const struct claims *self, struct claim *claim) {
    const struct entry *entry = claim->tenure.began;
    const struct claim *last = claim > self->list.at ? claim - 1 : NULL;
    const int64_t log_us = self->analysis->member[entry->member].logs.from_us;
    /* its own log would show a win since the previous claim began */
    const bool older = last != NULL && !claim->tenure.hearsay && log_us <= last->tenure.from.to_us;
    struct span from = span_at(log_us);
    if (older) claim->elected = false;
    if (last != NULL && last->unknown_us == TIME_NEVER && !older) {
        const struct entry *quit = last->tenure.quit;
        const bool ended = quit != NULL && !leads_alone(self->analysis) &&
                           !entry_means(quit, MEANS(START)) && quit->member != entry->member;
        from = entry->at;
        from.from_us = time_min(from.from_us, ended ? quit->at.to_us : last->tenure.from.to_us);
    }
    claim->tenure.led_before = true;
    claim->tenure.from = claim->tenure.ready = from;
}

static void end_claim(struct claims *self, uint8_t member, const struct entry *entry) {
    struct claim *claim = open_claim(self, member);
    if (claim == NULL) return;
    claim->tenure.quit = entry;
    self->state[member].open = NO_CLAIM;
    self->state[member].ended_us = entry->at.to_us;
}

/* Has another member been elected since its claim began? */
static bool is_superseded(const struct claims *self, uint8_t member) {
    for (size_t i = self->state[member].open + 1; i < self->list.count; i++) {
        if (self->list.at[i].elected) return true;
    }
    return false;
}

static void on_leader(struct claims *self, const struct entry *entry) {
    struct claim *claim = open_claim(self, entry->member);
    const uint32_t term = claim != NULL ? claim->tenure.term : FACT_NO_TERM;
    const bool new_term =
        term != entry->term && term != FACT_NO_TERM && entry->term != FACT_NO_TERM;
    if (claim == NULL || new_term || is_superseded(self, entry->member)) {
        (void)begin_claim(self, entry->member, entry);
        return;
    }
    struct tenure *tenure = &claim->tenure;
    if (entry->term != FACT_NO_TERM) tenure->term = entry->term;
    if (!tenure->hearsay) return;
    tenure->from = tenure->ready = entry->at; /* the others merely logged it first */
    tenure->began = entry;
    tenure->hearsay = tenure->led_before = false;
    claim->elected = true;
}

static void on_leads(struct claims *self, const struct entry *entry) {
    const struct member_state *state = &self->state[entry->member];
    struct claim *claim = open_claim(self, entry->member);
    if (claim != NULL) {
        if (claim->tenure.term == FACT_NO_TERM) claim->tenure.term = entry->term;
        claim->tenure.hearsay = false;
        return;
    }
    const bool just_ended = entry->at.from_us < time_plus(state->ended_us, HEARD_WITHIN_US);
    if (just_ended && state->role != NULL) return;
    claim = begin_claim(self, entry->member, entry);
    if (claim == NULL) return;
    if (state->role == NULL && !state->started) backdate(self, claim);
    if (entry_means(entry, MEANS(RIVAL))) claim->elected = false;
    if (self->analysis->system->leading != LEADS_WATCHED || state->role != NULL) return;
    claim->elected = false; /* it starts in the role that it had */
    claim->tenure.resumed = state->started && self->list.count > 1;
}

static void on_own_line(struct claims *self, const struct entry *entry) {
    const uint32_t ends =
        (MEANS_ROLE & ~(MEANS(LEADER) | MEANS(LEADS))) | MEANS(START) | MEANS(STOP);
    struct member_state *state = &self->state[entry->member];
    struct claim *claim;
    if (entry_means(entry, MEANS(LEADER))) on_leader(self, entry);
    else if (entry_means(entry, MEANS(LEADS))) on_leads(self, entry);

    /* A member that steps down before it has logged any other role must have led.  Lines that also
     * mean `follower` do not count: other members write them, too. */
    const bool lost = entry_means(entry, MEANS(LOST)) && !entry_means(entry, MEANS(GONE));
    const bool steps_down =
        (lost && entry->who == entry->member) || entry_means(entry, MEANS(DOWN) | MEANS(RESIGNS));
    const bool unseen = state->open == NO_CLAIM && !state->started && state->ended_us == TIME_PAST;
    const struct entry *first = state->first_role != NULL ? state->first_role : entry;
    if (steps_down && unseen && !entry_means(entry, MEANS(FOLLOWER)) &&
        entry->at.from_us - first->at.to_us <= SAME_CHANGE_US &&
        (claim = begin_claim(self, entry->member, entry)) != NULL) {
        backdate(self, claim);
        end_claim(self, entry->member, first);
    }

    if (lost || entry_means(entry, ends)) end_claim(self, entry->member, entry);
    claim = open_claim(self, entry->member);
    if (claim != NULL && entry_means(entry, MEANS(READY)) && !claim->ready) {
        claim->tenure.ready = entry->at;
        claim->ready = true;
    }
    if (entry_means(entry, MEANS(START))) {
        state->started = true;
        state->role = state->first_role = NULL;
    } else if (entry_means(entry, MEANS_ROLE)) {
        state->role = entry;
        state->first_role = first;
    }
}

/* Would the member's own log show it if it led at this time? */
static bool is_logging(const struct claims *self, uint8_t member, int64_t t_us) {
    const struct member_state *state = &self->state[member];
    return (state->role != NULL || state->started) &&
           member_next_us(&self->analysis->member[member], t_us - SAME_CHANGE_US) != TIME_NEVER;
}

/* Drops open claims when a line comes many terms later, from a log that did not see them end. */
static void drop_uncovered(struct claims *self, const struct entry *entry) {
    const struct member *members = self->analysis->member;
    for (uint8_t i = 0; i < self->analysis->members && entry->term != FACT_NO_TERM; i++) {
        struct claim *claim = open_claim(self, i);
        if (claim == NULL || claim->tenure.term == FACT_NO_TERM ||
            entry->term <= claim->tenure.term + 1)
            continue;
        const int64_t covered_us =
            time_max(self->state[i].covered_us, member_last_us(&members[i], TIME_NEVER));
        if (members[entry->member].logs.from_us <= covered_us || is_superseded(self, i)) continue;
        claim->unknown_us = covered_us;
        self->state[i].open = NO_CLAIM;
    }
}

/* Does this line about another member reveal a new claim? */
static bool is_new_claim(const struct claims *self, const struct entry *entry) {
    const struct member_state *writer = &self->state[entry->member];
    const bool lost = entry_means(entry, MEANS(LOST)), rival = entry_means(entry, MEANS(RIVAL));
    /* for a term that no one has claimed yet, only a later line of its own counts */
    const bool by_term = self->term != FACT_NO_TERM && entry->term != FACT_NO_TERM && !lost;
    if (is_logging(self, entry->who, entry->at.from_us + (by_term ? SAME_CHANGE_US : 0)))
        return false;
    /* what a leader had sent may still be read after its death */
    if (writer->follows == entry->who && entry->at.from_us - US_PER_S / 2 < writer->closed_us)
        return false;
    if (by_term) return entry->term > self->term;
    if (open_claim(self, entry->who) != NULL && (lost || rival || !is_superseded(self, entry->who)))
        return false;
    if (entry->at.from_us - STALE_US < self->state[entry->who].ended_us && !entry->watcher)
        return false;
    return writer->follows != entry->who;
}

/* Did its writer see the election?  A member that was away learns of the leader much later. */
static bool saw_election(const struct claims *self, const struct entry *entry) {
    const struct member_state *writer = &self->state[entry->member];
    const int64_t beat_us = self->analysis->system->beat_us;
    if (entry_means(entry, MEANS_LATE)) return false;
    if (entry->fact->who[0] == '\0') /* the name comes from the votes that it received */
        return entry->at.from_us - 2 * SAME_CHANGE_US <= writer->campaigned_us;
    if (beat_us > 0) return entry->at.from_us - beat_us * 3 / 2 <= writer->followed_us;
    return entry->at.from_us - 2 * SAME_CHANGE_US <= writer->voted_us;
}

/* A line that says that another member leads or has led. */
static void on_hearsay(struct claims *self, const struct entry *entry) {
    const struct log_system *system = self->analysis->system;
    struct member_state *writer = &self->state[entry->member], *named = &self->state[entry->who];
    struct claim *claim = open_claim(self, entry->who);
    if (entry_means(entry, MEANS(DEMOTES))) {
        if (!is_logging(self, entry->who, entry->at.from_us)) end_claim(self, entry->who, entry);
        return;
    }
    bool witnessed = false;
    if (is_new_claim(self, entry) && (claim = begin_claim(self, entry->who, entry)) != NULL) {
        witnessed = saw_election(self, entry);
        if (!witnessed) backdate(self, claim);
        claim->elected = !entry_means(entry, MEANS(RIVAL));
    } else if (claim != NULL && claim->tenure.hearsay && claim->tenure.led_before) {
        /* two members that begin to name it at the same time have both seen its election */
        const struct entry *first = claim->tenure.began;
        witnessed = entry->member != first->member && writer->follows != entry->who &&
                    ((entry->means | first->means) & MEANS_LATE) == 0 &&
                    entry->at.from_us - first->at.to_us < time_max(system->news_us, US_PER_S);
    }
    if (witnessed) {
        struct span from = claim->tenure.began->at;
        from.from_us -= time_max(time_max(system->news_us, system->beat_us / 10), HEARD_WITHIN_US);
        claim->tenure.from = claim->tenure.ready = from;
        claim->tenure.led_before = false;
    }
    if (entry_means(entry, MEANS(LOST) | MEANS(RIVAL))) return;
    if (claim != NULL)
        named->covered_us =
            time_max(named->covered_us, self->analysis->member[entry->member].logs.to_us);
    writer->follows = entry->who;
}

static void find_claims(struct claims *self) {
    for (struct member_state *s = self->state; s < self->state + NODES_MAX; s++) {
        *s = (struct member_state){ .open = NO_CLAIM, .follows = NODE_NONE };
        s->campaigned_us = s->voted_us = s->followed_us = s->closed_us = s->ended_us = TIME_PAST;
    }
    for (const struct entry *e = self->analysis->entries.at; e < entries_end(self->analysis); e++) {
        struct member_state *state = &self->state[e->member];
        const struct log_rule *rule = e->fact->rule;
        drop_uncovered(self, e);
        if (!e->watcher) on_own_line(self, e);
        if (entry_means(e, MEANS_WHO_LEADS) && e->who != NODE_NONE && !entry_is_of(e, e->who))
            on_hearsay(self, e);
        if (entry_means(e, MEANS(CANDIDATE))) state->campaigned_us = e->at.to_us;
        if (entry_means(e, MEANS(GONE))) state->closed_us = e->at.to_us;
        if (entry_means(e, MEANS(LEADER))) state->follows = e->member;
        if (entry_means(e, MEANS(FOLLOWS)) && e->who == NODE_NONE) state->follows = NODE_NONE;
        if (rule->sends[0] != '\0' && rule->receives[0] != '\0') state->voted_us = e->last_us;
        if (entry_means(e, MEANS(FOLLOWS) | MEANS(FOLLOWER))) state->followed_us = e->last_us;
    }

    /* If leaders log `ready`, one that soon steps down without it has never led. */
    bool any_ready = false;
    size_t kept = 0;
    for (size_t i = 0; i < self->list.count; i++) any_ready |= self->list.at[i].ready;
    for (size_t i = 0; i < self->list.count; i++) {
        const struct tenure *t = &self->list.at[i].tenure;
        const bool soon = t->quit != NULL && t->quit->at.from_us - t->from.to_us < STALE_US;
        if (!any_ready || self->list.at[i].ready || !soon || t->led_before || t->hearsay)
            self->list.at[kept++] = self->list.at[i];
    }
    self->list.count = kept;
}

/* ---- the beginning of a tenure --------------------------------------------------------------- */

/* Do the logs of all members cover this time? */
static bool all_logs_cover(const struct analysis *analysis, int64_t t_us) {
    for (const struct member *m = analysis->member; m < analysis->member + analysis->members; m++) {
        if (!m->has_log || t_us < m->logs.from_us || t_us > m->logs.to_us) return false;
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
        if (e->at.from_us >= until_us || e == tenure->quit) break;
        if (entry_means(e, MEANS(LEADER)) && e->member != tenure->member) break;
        if (e->who != tenure->member || set_has(seen, e->member)) continue;
        if (watched && e->watcher && entry_means(e, MEANS(NAMES))) {
            ready->to_us = time_max(ready->to_us, e->at.to_us);
            seen = set_with(seen, e->member);
        } else if (entry_means(e, MEANS(COPIES))) {
            const struct span delay = delay_span(analysis, &e->fact->rule->delay);
            if (set_is_empty(seen) && all_logs_cover(analysis, e->at.from_us))
                ready->from_us = time_max(ready->from_us, e->at.from_us + delay.from_us);
            ready->to_us = time_max(ready->to_us, e->at.to_us + delay.to_us);
            seen = set_with(seen, e->member);
            if (set_count(seen) + 1 >= quorum_loss(analysis)) return;
        }
    }
    /* the member that copied first has no log here */
    if (system_has_rule(analysis->system, MEANS(COPIES)) &&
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
    if (entry_means(quit, MEANS(FOLLOWS) | MEANS(NAMES))) tenure->other = quit->who;
    if (entry_means(quit, MEANS(STOP))) return ENDING_STOPPED;
    if (entry_means(quit, MEANS(DOWN))) return ENDING_CUT_OFF;
    const struct entry *e = entries_from(self->analysis, quit->at.from_us - BREAK_US);
    for (; e < entries_end(self->analysis) && e->at.from_us <= quit->at.to_us + BREAK_US; e++) {
        const bool own = entry_is_of(e, tenure->member);
        const bool newer = tenure->term == FACT_NO_TERM || e->term > tenure->term;
        if (!own && entry_means(e, MEANS(HANDED))) {
            tenure->other = e->member;
            return ending == ENDING_STOPPED ? ending : ENDING_RESIGNED;
        }
        if (!own || ending != ENDING_GAVE_WAY) continue;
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
    const int64_t interval_us = beat_interval_us(self->analysis, beat);
    const int64_t pause_us = entry->at.from_us - beat->last_us;
    if (pause_us < interval_us * 3 / 2 || pause_us > self->analysis->timeout.to_us + interval_us)
        return;
    if (member_next_us(self->member, beat->last_us + BREAK_US) < entry->at.from_us - BREAK_US)
        return;
    const struct onset onset = { { beat->last_us, beat->last_us + interval_us }, .evidence = beat };
    interrupt(self, ENDING_FROZEN, onset, entry);
}

/* Reads up to `end`: the leader's `quit`, the successor's win, or the end of the entries. */
static void track_until(struct tracker *self, const struct entry *end, int64_t end_us) {
    const struct analysis *analysis = self->analysis;
    struct contact *contact = &self->contact;
    const int needed = quorum_loss(analysis);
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
        if (!continues || contact->beat != NULL) continue;
        if (contact_suspicions(&before) < needed || contact_suspicions(contact) >= needed) continue;

        /* the majority had lost it, and hears it again with this line */
        const struct span measured = self->analyzer->measured;
        struct onset onset = failure_onset(self->analyzer, &before, NULL, NULL, e->at.to_us);
        const enum ending ending = failure_diagnose(analysis, &before, &onset, e, NULL).ending;
        const bool would_know = leads_alone(analysis) || notices_within_us(analysis) != TIME_NEVER;
        self->analyzer->measured = measured;
        if (e->at.from_us - onset.at.to_us >= BREAK_US && (ending == ENDING_FROZEN || !would_know))
            interrupt(self, ending, onset, e);
    }
}

/* ---- one claim ------------------------------------------------------------------------------- */

/* The leader's `woke` about a pause that covers end_us, or NULL. */
static const struct entry *find_pause(const struct tracker *self, int64_t end_us) {
    int64_t until_us = member_next_us(self->member, end_us);
    if (self->tenure.quit != NULL) until_us = time_min(until_us, self->tenure.quit->at.to_us);
    if (until_us == TIME_NEVER) return NULL;
    const struct entry *e = entries_from(self->analysis, end_us - BREAK_US);
    for (; e < entries_end(self->analysis) && e->at.from_us <= until_us + BREAK_US; e++) {
        if (is_long_pause(self, e) && e->at.from_us - e->fact->long_us < end_us) return e;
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
        quit != NULL ? quit_us : member_last_us(self->member, quit_us - BREAK_US);
    if (how.ending == ENDING_REPLACED && onset->at.from_us >= won_us - BREAK_US && quit != NULL &&
        !tenure->hearsay)
        return false; /* a manual failover that it knows nothing about */
    if (how.ending == ENDING_CUT_OFF &&
        (alive_us >= won_us || how.line != NULL || tenure->hearsay)) {
        if (tenure->isolated.to_us == 0) tenure->isolated = onset->at;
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
    if (resumes) tenure->quit = NULL;
    if (unknown && !did_not_run && quit != NULL)
        tenure->claimed = (struct span){ onset->at.from_us, resumes ? how.back.from_us : quit_us };
    finish_failed(self, how.ending, onset, how.back.to_us);
    if (!resumes) return true;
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
    if (self->stopping != NULL) self->contact.since_us = self->stopping->at.from_us;
    struct onset onset = failure_onset(self->analyzer, &self->contact, own, won, end_us);
    struct diagnosis how = failure_diagnose(self->analysis, &self->contact, &onset, won, start);
    if (onset.evidence == NULL) onset.evidence = end;
    if (self->stopping != NULL)
        how = (struct diagnosis){ ENDING_STOPPED, span_at(TIME_NEVER), NULL };
    else if (own != NULL && entry_means(own, MEANS(WOKE)))
        how = (struct diagnosis){ ENDING_PAUSED, own->at, own };
    else if (own != NULL && own == end && how.ending != ENDING_FROZEN) how.ending = ENDING_CUT_OFF;
    tenure->reason = how.ending == ENDING_PAUSED ? own : self->stopping;
    if (how.ending == ENDING_REPLACED && won != NULL) tenure->other = self->next->tenure.member;
    if (leads_alone(self->analysis) && won != NULL) return finish_alone(self, &onset, how, end_us);
    if (leads_alone(self->analysis) && end == NULL && how.ending == ENDING_CUT_OFF) {
        finish_open(self);
        return true;
    }
    if (quit != NULL && how.ending == ENDING_CUT_OFF) tenure->claimed = quit->at;
    if (quit != NULL && (how.ending == ENDING_SILENT || how.ending == ENDING_REPLACED))
        tenure->claimed.to_us = quit->at.to_us;
    finish_failed(self, how.ending, &onset, how.back.to_us);
    return true;
}

/* The logs end without a successor.  Have all members that could tell lost the leader? */
static bool is_lost_at_the_end(const struct tracker *self) {
    const int count = contact_suspicions(&self->contact);
    if (count == 0) return false;
    if (count >= quorum_loss(self->analysis) || self->contact.replaced) return true;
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
            tenure->hearsay && member_next_us(self->member, end_us - STALE_US) == TIME_NEVER,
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
    if (first) self.at = entries_from(analysis, tenure->from.from_us);
    else if (tenure->led_before)
        self.at = entries_from(analysis, tenure->began->at.from_us - 2 * BREAK_US);
    else find_ready(analysis, &self.tenure);

    const struct claim *end = claims->list.at + claims->list.count;
    for (self.next = first ? claims->list.at : claim + 1; self.next < end; self.next++) {
        const struct tenure *next = &self.next->tenure;
        const bool older = tenure->term != FACT_NO_TERM && next->term < tenure->term;
        if (self.next == claim || !self.next->elected || older || next->began < self.at) continue;
        if (track_to_successor(&self)) return;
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
    find_claims(&claims);
    analyzer->measured = analysis->timeout;
    for (size_t i = 0; i < claims.list.count; i++) track_claim(&claims, &claims.list.at[i]);

    /* Failures whose time is known have narrowed the timeout, which now dates the others better. */
    const struct span measured = analyzer->measured;
    if (analysis->timeout_from == TIMEOUT_ASSUMED && measured.from_us <= measured.to_us &&
        memcmp(&measured, &analysis->timeout, sizeof measured) != 0) {
        analysis->timeout = measured;
        analysis->timeout_from = TIMEOUT_MEASURED;
        analysis->tenures.count = analysis->absences.count = 0;
        for (size_t i = 0; i < claims.list.count; i++) track_claim(&claims, &claims.list.at[i]);
    }
    qsort(analysis->tenures.at, analysis->tenures.count, sizeof(struct tenure), by_beginning);
    free(claims.list.at);
}
