/* What the logs cannot tell, and which further log would. */
#include "logs/teller.h"

static struct node_set ended_by(const struct account *account, enum ending one, enum ending other) {
    struct node_set set = SET_EMPTY;
    for (const struct reign *reign = account->reigns;
         reign < account->reigns + account->reign_count; reign++) {
        if (reign->ending == one || reign->ending == other) set = set_with(set, reign->member);
    }
    return set;
}

static void tell_limit(struct teller *self, const char *before, struct node_set who,
                       const char *after) {
    if (set_is_empty(who)) return;
    SAY(self, "- %s", before);
    say_names(self, who);
    SAY(self, "%s", after);
    teller_end_line(self);
}

static void tell_open_questions(struct teller *self) {
    const struct account *account = self->account;
    const bool alone = account->system->leading != LEADS_BY_MAJORITY;
    struct node_set unheard = SET_EMPTY;
    bool acted = false, unsure = !set_is_empty(ended_by(account, ENDING_UNKNOWN, ENDING_UNKNOWN));
    for (uint8_t i = 0; i < account->members; i++) {
        if (account->member[i].wrote_count == 0 && !account->member[i].only_watches)
            unheard = set_with(unheard, i);
    }
    for (size_t i = 0; i < account->overlap_count; i++)
        acted |= account->overlaps[i].can_have_acted;
    for (size_t i = 0; i < account->gap_count; i++)
        unsure |= account->gaps[i].unsure || account->gaps[i].after == NULL;
    tell_limit(self, "what ", unheard,
               set_count(unheard) > 1 ? " did: their own logs would" : " did: its own log would");
    tell_limit(self, "whether ", ended_by(account, ENDING_SILENT, ENDING_REPLACED),
               alone ? " died, froze, or lost the network and led on: the machine's journal would"
                     : " died, froze or lost the network: the machine's journal would");
    tell_limit(self, "why ", ended_by(account, ENDING_DIED, ENDING_FROZEN),
               " stopped running: the machine's journal or kernel log would");
    if (account->system->beat_us > 0)
        tell_limit(self, "whether the last writes of ",
                   ended_by(account, ENDING_CUT_OFF, ENDING_CUT_OFF),
                   ", which was cut off, are lost: the clients' logs would");
    if (account->system->leading == LEADS_UNATTENDED)
        tell_limit(self, "whether what ", ended_by(account, ENDING_DIED, ENDING_PAUSED),
                   " had set up worked on without it, beside the next: the clients' logs would");
    SAY(self, "- %s",
        acted    ? "whether clients used both leaders, and what is lost: the clients' logs would"
        : unsure ? "who led where they know of nobody: more of each member's log would"
                 : "how much longer clients needed to find a new leader: their logs would");
    teller_end_line(self);
}

/* Those whose clock is unknown, and whose log lies beside those of several that agree. */
static struct node_set apart_from_the_others(const struct account *account) {
    enum { APART_US = 900000000 }; /* no two zones are nearer to each other */
    struct node_set alone = SET_EMPTY, together = SET_EMPTY;
    for (uint8_t i = 0; i < account->members && account->member[i].has_log; i++) {
        const struct member *member = &account->member[i];
        int meets = 0;
        for (uint8_t k = 0; k < account->members && account->member[k].has_log; k++) {
            const struct span logs = account->member[k].logs;
            meets += logs.from_us - member->logs.to_us < APART_US &&
                     member->logs.from_us - logs.to_us < APART_US;
        }
        if (meets > 1) together = set_with(together, i);
        else if (member_within_us(member) == TIME_NEVER) alone = set_with(alone, i);
    }
    return set_is_empty(together) || account->zoned ? SET_EMPTY : alone;
}

static void tell_assumptions(struct teller *self) {
    const struct account *account = self->account;
    if (account_assumes_clocks(account)) {
        SAY(self, "- whether the clocks agree, as is assumed (* marks lengths): the time service's "
                  "logs would");
        teller_end_line(self);
    }
    tell_limit(self, "whether the log of ", apart_from_the_others(account),
               " is in another zone, for it lies apart: its machine's settings would");
    if (account->timeout_from != TIMEOUT_ASSUMED || !account->timeout_matters) return;
    if (account->system->timeout_name[0] == '\0') return; /* nobody can set it */
    SAY(self, "- %s, taken as ", account->system->timeout_name);
    say_length(self, (struct length){ account->timeout.from_us, account->timeout.to_us, false });
    SAY(self, ": the configuration would; give it as --timeout");
    teller_end_line(self);
}

static void tell_others(struct teller *self) {
    const struct account *account = self->account;
    if (account->group_count > 0) {
        SAY(self, "They also tell of %.80s", account->groups[0]);
        if (account->group_count > 1) SAY(self, " and %d more", account->group_count - 1);
        SAY(self, ": choose with --group");
        teller_end_line(self);
    }
    if (account->also == NULL) return;
    SAY(self, "They also tell of %s: --system %s", account->also->title, account->also->name);
    teller_end_line(self);
}

static void tell_counts(struct teller *self) {
    const struct facts *facts = self->account->facts;
    SAY(self, "Of %lu lines %lu are about this election", (unsigned long)facts->lines,
        (unsigned long)account_lines(self->account));
    if (facts->unstamped > 0)
        SAY(self, "; %lu have no time stamp", (unsigned long)facts->unstamped);
    if (facts->damaged > 0) SAY(self, "; %lu damaged", (unsigned long)facts->damaged);
    if (facts->skipped_count > 0) SAY(self, "; no log: %.80s", facts->skipped[0]);
    if (facts->skipped_count > 1) SAY(self, " and %zu more", facts->skipped_count - 1);
    teller_end_line(self);
}

void account_tell_limits(const struct account *account, struct listener *to) {
    struct teller self;
    teller_init(&self, account, to);
    SAY(&self, "These logs cannot tell");
    teller_end_line(&self);
    tell_open_questions(&self);
    tell_assumptions(&self);
    tell_others(&self);
    tell_counts(&self);
}
