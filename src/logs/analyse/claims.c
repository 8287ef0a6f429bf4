/* Finds the periods in which a member believed that it led. */
#include "logs/analyse/claims.h"

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    SAME_CHANGE_US = 2000000, /* lines closer than this are about one change of role */
    HEARD_WITHIN_US = 200000, /* others hear of a new leader within this time */
};

#define NO_CLAIM SIZE_MAX

/* Lines about a leader that may be written long after its election. */
#define MEANS_LATE (MEANS(LOST) | MEANS(RIVAL) | MEANS(START))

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
    if (older)
        claim->elected = false;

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
    if (claim == NULL)
        return;
    claim->tenure.quit = entry;
    self->state[member].open = NO_CLAIM;
    self->state[member].ended_us = entry->at.to_us;
}

/* Has another member been elected since its claim began? */
static bool is_superseded(const struct claims *self, uint8_t member) {
    for (size_t i = self->state[member].open + 1; i < self->list.count; i++) {
        if (self->list.at[i].elected)
            return true;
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
    if (entry->term != FACT_NO_TERM)
        tenure->term = entry->term;
    if (!tenure->hearsay)
        return;

    tenure->from = tenure->ready = entry->at; /* the others merely logged it first */
    tenure->began = entry;
    tenure->hearsay = tenure->led_before = false;
    claim->elected = true;
}

static void on_leads(struct claims *self, const struct entry *entry) {
    const struct member_state *state = &self->state[entry->member];
    struct claim *claim = open_claim(self, entry->member);
    if (claim != NULL) {
        if (claim->tenure.term == FACT_NO_TERM)
            claim->tenure.term = entry->term;
        claim->tenure.hearsay = false;
        return;
    }

    const bool just_ended = entry->at.from_us < time_plus(state->ended_us, HEARD_WITHIN_US);
    if (just_ended && state->role != NULL)
        return;

    claim = begin_claim(self, entry->member, entry);
    if (claim == NULL)
        return;
    if (state->role == NULL && !state->started)
        backdate(self, claim);
    if (entry_means(entry, MEANS(RIVAL)))
        claim->elected = false;
    if (self->analysis->system->leading != LEADS_WATCHED || state->role != NULL)
        return;

    claim->elected = false; /* it starts in the role that it had */
    claim->tenure.resumed = state->started && self->list.count > 1;
}

static void on_own_line(struct claims *self, const struct entry *entry) {
    const uint32_t ends =
        (MEANS_ROLE & ~(MEANS(LEADER) | MEANS(LEADS))) | MEANS(START) | MEANS(STOP);
    struct member_state *state = &self->state[entry->member];
    struct claim *claim;
    if (entry_means(entry, MEANS(LEADER)))
        on_leader(self, entry);
    else if (entry_means(entry, MEANS(LEADS)))
        on_leads(self, entry);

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

    if (lost || entry_means(entry, ends))
        end_claim(self, entry->member, entry);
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
           activity_next_us(&self->analysis->member[member], t_us - SAME_CHANGE_US) != TIME_NEVER;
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
            time_max(self->state[i].covered_us, activity_last_us(&members[i], TIME_NEVER));
        if (members[entry->member].logs.from_us <= covered_us || is_superseded(self, i))
            continue;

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
    if (by_term)
        return entry->term > self->term;
    if (open_claim(self, entry->who) != NULL && (lost || rival || !is_superseded(self, entry->who)))
        return false;
    if (entry->at.from_us - STALE_US < self->state[entry->who].ended_us && !entry->watcher)
        return false;

    return writer->follows != entry->who;
}

/* Did its writer see the election?  A member that was away learns of the leader much later. */
static bool saw_election(const struct claims *self, const struct entry *entry) {
    const struct member_state *writer = &self->state[entry->member];
    const int64_t heartbeat_us = self->analysis->system->heartbeat_us;
    if (entry_means(entry, MEANS_LATE))
        return false;
    if (entry->fact->who[0] == '\0') /* the name comes from the votes that it received */
        return entry->at.from_us - 2 * SAME_CHANGE_US <= writer->campaigned_us;
    if (heartbeat_us > 0)
        return entry->at.from_us - heartbeat_us * 3 / 2 <= writer->followed_us;

    return entry->at.from_us - 2 * SAME_CHANGE_US <= writer->voted_us;
}

/* A line that says that another member leads or has led. */
static void on_hearsay(struct claims *self, const struct entry *entry) {
    const struct log_system *system = self->analysis->system;
    struct member_state *writer = &self->state[entry->member], *named = &self->state[entry->who];
    struct claim *claim = open_claim(self, entry->who);
    if (entry_means(entry, MEANS(DEMOTES))) {
        if (!is_logging(self, entry->who, entry->at.from_us))
            end_claim(self, entry->who, entry);
        return;
    }

    bool witnessed = false;
    if (is_new_claim(self, entry) && (claim = begin_claim(self, entry->who, entry)) != NULL) {
        witnessed = saw_election(self, entry);
        if (!witnessed)
            backdate(self, claim);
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
        from.from_us -=
            time_max(time_max(system->news_us, system->heartbeat_us / 10), HEARD_WITHIN_US);
        claim->tenure.from = claim->tenure.ready = from;
        claim->tenure.led_before = false;
    }

    if (entry_means(entry, MEANS(LOST) | MEANS(RIVAL)))
        return;
    if (claim != NULL)
        named->covered_us =
            time_max(named->covered_us, self->analysis->member[entry->member].logs.to_us);

    writer->follows = entry->who;
}

void claims_find(struct claims *self) {
    for (struct member_state *s = self->state; s < self->state + NODES_MAX; s++) {
        *s = (struct member_state){ .open = NO_CLAIM, .follows = NODE_NONE };
        s->campaigned_us = s->voted_us = s->followed_us = s->closed_us = s->ended_us = TIME_PAST;
    }

    for (const struct entry *e = self->analysis->entries.at; e < entries_end(self->analysis); e++) {
        struct member_state *state = &self->state[e->member];
        const struct log_rule *rule = e->fact->rule;
        drop_uncovered(self, e);
        if (!e->watcher)
            on_own_line(self, e);
        if (entry_means(e, MEANS_WHO_LEADS) && e->who != NODE_NONE && !entry_is_of(e, e->who))
            on_hearsay(self, e);
        if (entry_means(e, MEANS(CANDIDATE)))
            state->campaigned_us = e->at.to_us;
        if (entry_means(e, MEANS(GONE)))
            state->closed_us = e->at.to_us;
        if (entry_means(e, MEANS(LEADER)))
            state->follows = e->member;
        if (entry_means(e, MEANS(FOLLOWS)) && e->who == NODE_NONE)
            state->follows = NODE_NONE;
        if (rule->sends[0] != '\0' && rule->receives[0] != '\0')
            state->voted_us = e->last_us;
        if (entry_means(e, MEANS(FOLLOWS) | MEANS(FOLLOWER)))
            state->followed_us = e->last_us;
    }

    /* If leaders log `ready`, one that soon steps down without it has never led. */
    bool any_ready = false;
    size_t kept = 0;
    for (size_t i = 0; i < self->list.count; i++)
        any_ready |= self->list.at[i].ready;

    for (size_t i = 0; i < self->list.count; i++) {
        const struct tenure *t = &self->list.at[i].tenure;
        const bool soon = t->quit != NULL && t->quit->at.from_us - t->from.to_us < STALE_US;
        if (!any_ready || self->list.at[i].ready || !soon || t->led_before || t->hearsay)
            self->list.at[kept++] = self->list.at[i];
    }

    self->list.count = kept;
}
