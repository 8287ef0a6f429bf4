/* Who took itself for the leader, and when.  A member's own log counts; where it has none, or that
 * has ended, what the others say of it. */
#include "logs/inquiry.h"

enum {
    AT_ONCE_US = 2000000, /* lines nearer to each other tell of one change */
    STALE_US = 60000000,  /* so long the others may name a leader that is none any more */
    HEARD_WITHIN_US = 200000,
};
#define NO_CLAIM SIZE_MAX

struct speaker {
    size_t open;                             /* the claim that it has not given up */
    const struct entry *role;                /* its last line on what it is, in this life */
    const struct entry *first_role;          /* … and its first */
    bool started;                            /* its start is logged */
    uint8_t follows;                         /* whom it, or its watcher, has last named */
    int64_t stood_us, voted_us, followed_us; /* when it last did */
    int64_t closed_us;                       /* when it last lost a connection */
    int64_t ended_us;                        /* its last claim */
    int64_t vouched_us; /* until then some log would tell of the end of its claim */
};

struct claiming {
    struct inquiry *inquiry;
    const struct account *account;
    struct speaker speaker[NODES_MAX];
    uint32_t term; /* the highest that was led in; FACT_NO_TERM */
};

static struct claim *open_claim(const struct claiming *self, uint8_t member) {
    const size_t at = self->speaker[member].open;
    return at != NO_CLAIM ? &self->inquiry->claims[at] : NULL;
}

static struct claim *begin(struct claiming *self, uint8_t member, const struct entry *entry) {
    struct inquiry *inquiry = self->inquiry;
    struct claim *claim =
        inquiry_add(inquiry, &inquiry->claims, &inquiry->claim_count, sizeof *claim);
    if (claim == NULL) return NULL;
    *claim = (struct claim){ .reign = { .member = member,
                                        .term = entry_means(entry, MEANS(LOST)) ? FACT_NO_TERM
                                                                                : entry->term,
                                        .from = entry->at,
                                        .ready = entry->at,
                                        .hearsay = !entry_is_of(entry, member),
                                        .other = NODE_NONE,
                                        .began = entry },
                             .elected = true,
                             .unknown_us = TIME_NEVER };
    self->speaker[member].open = inquiry->claim_count - 1;
    self->speaker[member].vouched_us = self->account->member[entry->member].logs.to_us;
    const uint32_t term = claim->reign.term;
    if (term != FACT_NO_TERM && (self->term == FACT_NO_TERM || term > self->term))
        self->term = term;
    return claim;
}

/* It leads by now, and nothing tells since when: since the last claim at the earliest.  The first
 * of all counts from where its log begins. */
static void began_before(const struct claiming *self, struct claim *claim) {
    const struct entry *entry = claim->reign.began;
    const struct claim *last = claim > self->inquiry->claims ? claim - 1 : NULL;
    struct span from = entry->at;
    const int64_t log_us = self->account->member[entry->member].logs.from_us;
    /* its own log would tell if it had won since that began */
    const bool older = last != NULL && !claim->reign.hearsay && log_us <= last->reign.from.to_us;
    if (older) claim->elected = false;
    if (last == NULL || last->unknown_us != TIME_NEVER || older) {
        from.from_us = from.to_us = log_us;
    } else {
        const bool alone = self->account->system->leading != LEADS_BY_MAJORITY;
        const bool ended =
            last->reign.quit != NULL && !alone && !entry_means(last->reign.quit, MEANS(START));
        const struct span after = ended && last->reign.quit->member != entry->member
                                      ? last->reign.quit->at
                                      : last->reign.from;
        from.from_us = earlier(from.from_us, after.to_us);
    }
    claim->reign.before = true;
    claim->reign.from = claim->reign.ready = from;
}

static void quit(struct claiming *self, uint8_t member, const struct entry *entry) {
    struct claim *claim = open_claim(self, member);
    if (claim == NULL) return;
    claim->reign.quit = entry;
    self->speaker[member].open = NO_CLAIM;
    self->speaker[member].ended_us = entry->at.to_us;
}

/* Has another been elected since its claim began? */
static bool is_overtaken(const struct claiming *self, uint8_t member) {
    for (size_t i = self->speaker[member].open + 1; i < self->inquiry->claim_count; i++) {
        if (self->inquiry->claims[i].elected) return true;
    }
    return false;
}

/* ---- by its own lines ------------------------------------------------------------------------ */

static void on_leader(struct claiming *self, const struct entry *entry) {
    struct claim *claim = open_claim(self, entry->member);
    const uint32_t term = claim != NULL ? claim->reign.term : FACT_NO_TERM;
    const bool new_term =
        term != entry->term && term != FACT_NO_TERM && entry->term != FACT_NO_TERM;
    if (claim == NULL || new_term || is_overtaken(self, entry->member)) {
        (void)begin(self, entry->member, entry);
        return;
    }
    struct reign *reign = &claim->reign;
    if (entry->term != FACT_NO_TERM) reign->term = entry->term;
    if (!reign->hearsay) return;
    reign->from = reign->ready = entry->at; /* the others have only said it first */
    reign->began = entry;
    reign->hearsay = reign->before = false;
    claim->elected = true;
}

static void on_leads(struct claiming *self, const struct entry *entry) {
    const struct speaker *speaker = &self->speaker[entry->member];
    struct claim *claim = open_claim(self, entry->member);
    if (claim != NULL) {
        if (claim->reign.term == FACT_NO_TERM) claim->reign.term = entry->term;
        claim->reign.hearsay = false;
        return;
    }
    const bool same_breath = entry->at.from_us < time_plus(speaker->ended_us, HEARD_WITHIN_US);
    if ((same_breath && speaker->role != NULL) ||
        (claim = begin(self, entry->member, entry)) == NULL)
        return;
    if (speaker->role == NULL && !speaker->started) began_before(self, claim);
    if (entry_means(entry, MEANS(RIVAL))) claim->elected = false;
    if (self->account->system->leading != LEADS_WATCHED || speaker->role != NULL) return;
    claim->elected = false; /* it starts as what it was */
    claim->reign.again = speaker->started && self->inquiry->claim_count > 1;
}

/* Whoever gives up before it has said anything else has led. */
static void on_giving_up(struct claiming *self, const struct entry *entry) {
    const struct speaker *speaker = &self->speaker[entry->member];
    const struct entry *first = speaker->first_role != NULL ? speaker->first_role : entry;
    if (speaker->open != NO_CLAIM || speaker->started || speaker->ended_us != TIME_PAST) return;
    if (entry->at.from_us - first->at.to_us > AT_ONCE_US) return;
    struct claim *claim = begin(self, entry->member, entry);
    if (claim == NULL) return;
    began_before(self, claim);
    quit(self, entry->member, first);
}

static void on_own(struct claiming *self, const struct entry *entry) {
    const uint32_t leads = MEANS(LEADER) | MEANS(LEADS);
    struct speaker *speaker = &self->speaker[entry->member];
    const bool lost = entry_means(entry, MEANS(LOST)) && !entry_means(entry, MEANS(GONE));
    const bool itself = lost && entry->who == entry->member;
    if (entry_means(entry, MEANS(LEADER))) on_leader(self, entry);
    else if (entry_means(entry, MEANS(LEADS))) on_leads(self, entry);
    /* with `follower`, a line that others write, too */
    if ((itself || entry_means(entry, MEANS(DOWN) | MEANS(RESIGNS))) &&
        !entry_means(entry, MEANS(FOLLOWER)))
        on_giving_up(self, entry);
    if (lost || entry_means(entry, (MEANS_ROLE & ~leads) | MEANS(START) | MEANS(STOP)))
        quit(self, entry->member, entry);
    struct claim *claim = open_claim(self, entry->member);
    if (claim != NULL && entry_means(entry, MEANS(READY)) && !claim->ready) {
        claim->reign.ready = entry->at;
        claim->ready = true;
    }
    if (entry_means(entry, MEANS(START))) {
        speaker->started = true;
        speaker->role = speaker->first_role = NULL;
    } else if (entry_means(entry, MEANS_ROLE)) {
        speaker->role = entry;
        if (speaker->first_role == NULL) speaker->first_role = entry;
    }
}

/* ---- by the lines of others ------------------------------------------------------------------ */

/* Would its own log say so, if it led now? */
static bool speaks_for_itself(const struct claiming *self, uint8_t member, int64_t t_us) {
    const struct speaker *speaker = &self->speaker[member];
    return (speaker->role != NULL || speaker->started) &&
           member_next_us(&self->account->member[member], t_us - AT_ONCE_US) != TIME_NEVER;
}

/* It may be hours and many terms later, in a log that has not seen what went before. */
static void forget_unwitnessed(struct claiming *self, const struct entry *entry) {
    const int64_t began_us = self->account->member[entry->member].logs.from_us;
    for (uint8_t i = 0; i < self->account->members && entry->term != FACT_NO_TERM; i++) {
        struct claim *claim = open_claim(self, i);
        struct speaker *speaker = &self->speaker[i];
        if (claim == NULL || claim->reign.term == FACT_NO_TERM) continue;
        const int64_t vouched_us =
            later(speaker->vouched_us, member_last_us(&self->account->member[i], TIME_NEVER));
        if (entry->term <= claim->reign.term + 1 || began_us <= vouched_us) continue;
        if (is_overtaken(self, i)) continue;
        claim->unknown_us = vouched_us;
        speaker->open = NO_CLAIM;
    }
}

static bool is_news(const struct claiming *self, const struct entry *entry) {
    const struct speaker *named = &self->speaker[entry->who];
    const struct claim *claim = open_claim(self, entry->who);
    const bool lost = entry_means(entry, MEANS(LOST)), rival = entry_means(entry, MEANS(RIVAL));
    const struct speaker *writer = &self->speaker[entry->member];
    /* a term that nobody has claimed yet: only a later line of its own would tell */
    const bool unclaimed = self->term != FACT_NO_TERM && entry->term != FACT_NO_TERM && !lost;
    if (speaks_for_itself(self, entry->who, entry->at.from_us + (unclaimed ? AT_ONCE_US : 0)))
        return false;
    /* what a leader had sent may still be read when it is dead */
    if (writer->follows == entry->who && entry->at.from_us - US_PER_S / 2 < writer->closed_us)
        return false;
    if (entry->term != FACT_NO_TERM && self->term != FACT_NO_TERM && !lost)
        return entry->term > self->term;
    if (claim != NULL && (lost || rival || !is_overtaken(self, entry->who))) return false;
    if (entry->at.from_us - STALE_US < named->ended_us && !entry->watcher) return false;
    return writer->follows != entry->who;
}

/* Has its writer seen the election?  Who was away learns of a leader much later. */
static bool has_seen_it(const struct claiming *self, const struct entry *entry) {
    const struct speaker *speaker = &self->speaker[entry->member];
    const int64_t beat_us = self->account->system->beat_us;
    if (entry_means(entry, MEANS(LOST) | MEANS(RIVAL) | MEANS(START))) return false;
    if (entry->fact->who[0] == '\0') /* the name is that of the votes it has heard */
        return entry->at.from_us - 2 * AT_ONCE_US <= speaker->stood_us;
    if (beat_us > 0) return entry->at.from_us - beat_us * 3 / 2 <= speaker->followed_us;
    return entry->at.from_us - 2 * AT_ONCE_US <= speaker->voted_us;
}

static void began_just_now(const struct claiming *self, struct reign *reign) {
    const struct log_system *system = self->account->system;
    reign->from = reign->began->at;
    reign->from.from_us -= later(later(system->news_us, system->beat_us / 10), HEARD_WITHIN_US);
    reign->ready = reign->from;
    reign->before = false;
}

/* Two that come to name it at the same time have both seen it. */
static bool is_second_witness(const struct claiming *self, const struct reign *reign,
                              const struct entry *entry) {
    const uint32_t late = MEANS(LOST) | MEANS(RIVAL) | MEANS(START);
    return reign->hearsay && reign->before && entry->member != reign->began->member &&
           !entry_means(entry, late) && !entry_means(reign->began, late) &&
           self->speaker[entry->member].follows != entry->who &&
           entry->at.from_us - reign->began->at.to_us <
               later(self->account->system->news_us, US_PER_S);
}

static void on_hearsay(struct claiming *self, const struct entry *entry) {
    struct claim *claim = open_claim(self, entry->who);
    if (entry_means(entry, MEANS(DEMOTES))) {
        if (claim != NULL && !speaks_for_itself(self, entry->who, entry->at.from_us))
            quit(self, entry->who, entry);
        return;
    }
    if (is_news(self, entry) && (claim = begin(self, entry->who, entry)) != NULL) {
        if (has_seen_it(self, entry)) began_just_now(self, &claim->reign);
        else began_before(self, claim);
        claim->elected = !entry_means(entry, MEANS(RIVAL));
    } else if (claim != NULL && is_second_witness(self, &claim->reign, entry)) {
        began_just_now(self, &claim->reign);
    }
    if (entry_means(entry, MEANS(LOST) | MEANS(RIVAL))) return;
    int64_t *vouched_us = &self->speaker[entry->who].vouched_us;
    if (claim != NULL)
        *vouched_us = later(*vouched_us, self->account->member[entry->member].logs.to_us);
    self->speaker[entry->member].follows = entry->who;
}

/* Where others have said that they are ready, one that gives up soon without that has never led. */
static void drop_unready(struct inquiry *self) {
    bool any = false;
    size_t kept = 0;
    for (size_t i = 0; i < self->claim_count; i++) any |= self->claims[i].ready;
    for (size_t i = 0; i < self->claim_count; i++) {
        const struct reign *reign = &self->claims[i].reign;
        const bool soon =
            reign->quit != NULL && reign->quit->at.from_us - reign->from.to_us < STALE_US;
        if (!any || self->claims[i].ready || !soon || reign->before || reign->hearsay)
            self->claims[kept++] = self->claims[i];
    }
    self->claim_count = kept;
}

void claims_find(struct inquiry *inquiry) {
    struct claiming self = { .inquiry = inquiry,
                             .account = inquiry->account,
                             .term = FACT_NO_TERM };
    for (int i = 0; i < NODES_MAX; i++) {
        self.speaker[i] = (struct speaker){ .open = NO_CLAIM,
                                            .follows = NODE_NONE,
                                            .stood_us = TIME_PAST,
                                            .closed_us = TIME_PAST,
                                            .voted_us = TIME_PAST,
                                            .followed_us = TIME_PAST,
                                            .ended_us = TIME_PAST };
    }
    for (const struct entry *e = self.account->entries; e < entries_end(self.account); e++) {
        forget_unwitnessed(&self, e);
        struct speaker *speaker = &self.speaker[e->member];
        const struct log_rule *rule = e->fact->rule;
        if (!e->watcher) on_own(&self, e);
        if (entry_means(e, MEANS_WHO_LEADS) && e->who != NODE_NONE && !entry_is_of(e, e->who))
            on_hearsay(&self, e);
        if (entry_means(e, MEANS(CANDIDATE))) speaker->stood_us = e->at.to_us;
        if (entry_means(e, MEANS(GONE))) speaker->closed_us = e->at.to_us;
        if (entry_means(e, MEANS(LEADER))) speaker->follows = e->member;
        if (entry_means(e, MEANS(FOLLOWS)) && e->who == NODE_NONE) speaker->follows = NODE_NONE;
        if (rule->sends[0] != '\0' && rule->receives[0] != '\0') speaker->voted_us = e->last_us;
        if (entry_means(e, MEANS(FOLLOWS) | MEANS(FOLLOWER))) speaker->followed_us = e->last_us;
    }
    drop_unready(inquiry);
}
