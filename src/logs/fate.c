/* What a leader's silence was.  A log that stops may mean dead, frozen, cut off or just quiet.  Who
 * is cut off complains, who is dead starts anew, and whoever is heard again without a start has
 * lived. */
#include "logs/inquiry.h"

enum { LAST_WORDS_US = 100000, STARTING_US = 15000000, NEAR_US = 5000000 };

int64_t complains_within_us(const struct account *account) {
    const struct log_system *system = account->system;
    int64_t within_us = system->beat_us * 5 / 2;
    for (int i = 0; i < system->rule_count; i++) {
        const struct log_rule *rule = &system->rules[i];
        if ((rule->means & MEANS(DOWN)) != 0 && rule->delay.given)
            within_us = later(within_us, delay_span(account, &rule->delay).to_us + US_PER_S);
    }
    return within_us > 0 ? within_us : TIME_NEVER;
}

bool system_tells(const struct log_system *system, uint32_t meanings) {
    for (int i = 0; i < system->rule_count; i++) {
        if ((system->rules[i].means & meanings) != 0) return true;
    }
    return false;
}

struct span member_pause_before(const struct member *self, const struct entry *start) {
    struct span longest = { start->at.from_us, start->at.from_us };
    for (size_t i = member_span_after(self, start->at.from_us - STARTING_US); i < self->wrote_count;
         i++) {
        if (self->wrote[i].from_us > start->at.to_us) break;
        if (i == 0) continue;
        const struct span pause = { self->wrote[i - 1].to_us, self->wrote[i].from_us };
        if (pause.to_us - pause.from_us >= longest.to_us - longest.from_us) longest = pause;
    }
    return longest;
}

/* What is known of it after the silence has begun. */
struct afterwards {
    int64_t since_us;
    int64_t next_us;           /* its next line of any kind; TIME_NEVER */
    const struct entry *own;   /* the first in which it does something, or starts; NULL */
    const struct entry *heard; /* the first in which another hears it; NULL */
};

static struct afterwards look_ahead(const struct account *account, uint8_t member, int64_t since_us,
                                    const struct entry *won) {
    enum { LOOKED_AT = 5000 };
    struct afterwards found = { since_us, member_next_us(&account->member[member], since_us), NULL,
                                NULL };
    const struct entry *first = entries_from(account, since_us);
    for (const struct entry *e = first; e < entries_end(account) && e - first < LOOKED_AT; e++) {
        const bool trifle = entry_means(e, MEANS(WOKE)) && e->fact->long_us < US_PER_S;
        if (found.own == NULL && entry_is_of(e, member) && entry_means(e, ~MEANS_NOTHING) &&
            !trifle)
            found.own = e;
        if (found.heard == NULL && (won == NULL || e >= won) && entry_hears(e, member))
            found.heard = e;
        if (found.own != NULL && (found.heard != NULL || entry_means(found.own, MEANS(START))))
            break;
    }
    return found;
}

static struct fate heard_again(enum ending ending, const struct entry *heard) {
    const int64_t t_us = heard != NULL ? heard->at.to_us : TIME_NEVER;
    return (struct fate){ ending, { t_us, t_us }, heard };
}

static struct fate runs_again(enum ending ending, const struct afterwards *after) {
    if (after->heard != NULL && after->heard->at.to_us < after->next_us)
        return heard_again(ending, after->heard);
    const int64_t stamp_us = after->own != NULL ? after->own->at.to_us - after->own->at.from_us : 0;
    return (struct fate){ ending, { after->next_us, time_plus(after->next_us, stamp_us) }, NULL };
}

/* By its own log alone, which goes on. */
static struct fate by_its_log(const struct account *account, const struct afterwards *after,
                              int64_t won_us) {
    const uint32_t complaint =
        MEANS(DOWN) | MEANS(MISSED) | MEANS(GONE) | MEANS(LOST) | MEANS(TROUBLE) | MEANS_STANDS;
    const int64_t within_us = complains_within_us(account);
    const struct fate cut_off = heard_again(ENDING_CUT_OFF, after->heard);
    if (within_us == TIME_NEVER) {
        const bool lived = after->next_us < won_us || system_tells(account->system, MEANS(WOKE));
        return lived ? cut_off : runs_again(ENDING_SILENT, after);
    }
    if (after->own == NULL)
        return heard_again(ENDING_SILENT, after->heard); /* others write there */
    if (after->next_us - after->since_us > within_us) return runs_again(ENDING_FROZEN, after);
    if (entry_means(after->own, complaint) || after->next_us < won_us) return cut_off;
    return runs_again(entry_means(after->own, MEANS(LEADS)) ? ENDING_FROZEN : ENDING_SILENT, after);
}

static struct fate by_all_logs(const struct account *account, const struct hearing *hearing,
                               const struct silence *silence, const struct afterwards *after,
                               int64_t won_us) {
    const bool gone = silence->closed && after->heard == NULL;
    if (after->own != NULL && entry_means(after->own, MEANS(START)))
        return (struct fate){ ENDING_DIED, after->own->at, after->own };
    if (hearing->complaint[hearing->leader].count > 0) { /* the watcher beside it misses it */
        if (after->next_us != TIME_NEVER) return runs_again(ENDING_FROZEN, after);
        return heard_again(gone ? ENDING_DIED : ENDING_SILENT, after->heard);
    }
    const bool watcher_misses_others =
        account->system->leading == LEADS_WATCHED &&
        set_count(hearing->missed) >=
            earlier(hearing_needs(account), later(1, account->members - 1));
    const bool heard_leading =
        after->heard != NULL && entry_means(after->heard, MEANS(RIVAL)) && after->own == NULL;
    if (watcher_misses_others || heard_leading) return heard_again(ENDING_CUT_OFF, after->heard);
    if (after->next_us == TIME_NEVER)
        return heard_again(gone ? ENDING_DIED : ENDING_SILENT, after->heard);
    return by_its_log(account, after, won_us);
}

static bool watchers_write_near(const struct account *account, const struct entry *entry) {
    const struct entry *e = entries_from(account, entry->at.from_us - NEAR_US);
    for (; e < entries_end(account) && e->at.from_us < entry->at.to_us + NEAR_US; e++) {
        if (e->watcher) return true;
    }
    return false;
}

/* Nobody has missed it: all that is known is that another has won.  It may have handed over. */
static void mind_hand_over(const struct account *account, struct fate *fate,
                           struct silence *silence, const struct entry *won) {
    const int64_t soon_us =
        won->at.to_us + 10 * delay_span(account, &account->system->silence).to_us;
    if (watchers_write_near(account, won)) { /* they would have said that they miss it */
        *fate = heard_again(ENDING_REPLACED, NULL);
        *silence = (struct silence){ .at = won->at, .sign = won };
    } else if (fate->ending == ENDING_SILENT ||
               (fate->ending == ENDING_FROZEN && fate->back.to_us > soon_us)) {
        if (fate->back.to_us <= soon_us && fate->line == NULL) return; /* it has run again */
        fate->ending = ENDING_REPLACED;
        silence->at.to_us = won->at.to_us;
        silence->noticed_us = 0;
    }
}

struct fate fate_of(const struct account *account, const struct hearing *hearing,
                    struct silence *silence, const struct entry *won, const struct entry *start) {
    const struct member *member = &account->member[hearing->leader];
    const int64_t since_us =
        earlier(silence->at.to_us + LAST_WORDS_US, start != NULL ? start->at.from_us : TIME_NEVER);
    const struct afterwards after = look_ahead(account, hearing->leader, since_us, won);
    struct fate fate =
        by_all_logs(account, hearing, silence, &after, won != NULL ? won->at.to_us : TIME_NEVER);
    int64_t by_us = silence->at.to_us;
    if (fate.ending == ENDING_DIED && fate.line != NULL && entry_means(fate.line, MEANS(START))) {
        /* lines behind that pause may be of its next life, or it was only quiet then */
        by_us = earlier(by_us, member_pause_before(member, fate.line).to_us);
        silence->at.to_us =
            later(silence->at.from_us, earlier(silence->at.to_us, fate.line->at.to_us));
    }
    if (fate.ending == ENDING_DIED ||
        fate.ending == ENDING_FROZEN) { /* it ran until its last line */
        const int64_t last_us = member_last_us(member, by_us);
        if (last_us < by_us)
            silence->at.from_us = later(silence->at.from_us, time_minus(last_us, LAST_WORDS_US));
    }
    if (won != NULL && silence->sign == won && fate.ending != ENDING_DIED)
        mind_hand_over(account, &fate, silence, won);
    return fate;
}
