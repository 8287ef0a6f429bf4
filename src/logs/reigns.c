/* Until when a leader could act, whatever it thought of itself, and why no longer. */
#include <stdlib.h>

#include "logs/inquiry.h"

enum {
    AT_ONCE_US = 300000, /* a leader that is relieved hears of it within that */
    BREAK_US = 1000000,  /* a shorter one does not end a reign */

    FIRST_WRITE_US = 15000000, /* `copies` that comes later is not about the beginning */
};

/* One claim, which is followed through time. */
struct term_of_office {
    struct inquiry *inquiry;
    const struct account *account;
    const struct member *member;
    struct reign reign;       /* since its last break */
    const struct entry *at;   /* the next line to look at */
    const struct claim *next; /* who is elected after it; NULL */
    const struct claim *claim;
    struct hearing hearing;
    const struct entry *stopping;
};

static bool acts_alone(const struct term_of_office *self) {
    return self->account->system->leading != LEADS_BY_MAJORITY;
}

void absence_add(struct inquiry *self, struct absence absence) {
    struct account *account = self->account;
    struct absence *added =
        inquiry_add(self, &account->absences, &account->absence_count, sizeof absence);
    if (added != NULL) *added = absence;
}

/* ---- the beginning --------------------------------------------------------------------------- */

/* Is no log missing at that time? */
static bool all_tell(const struct account *account, int64_t t_us) {
    bool all = account->members >= 3;
    for (uint8_t i = 0; i < account->members; i++) {
        const struct member *member = &account->member[i];
        all = all && member->has_log && member->logs.from_us <= t_us && t_us <= member->logs.to_us;
    }
    return all;
}

/* A write needs others that copy it; clients need watchers that tell them where to go. */
static void find_ready(const struct account *account, struct reign *reign) {
    const bool watched = account->system->leading == LEADS_WATCHED;
    struct node_set told = SET_EMPTY;
    const int64_t until_us =
        reign->ready.to_us + (watched ? 2 * account->system->news_us : FIRST_WRITE_US);
    for (const struct entry *e = reign->began; e < entries_end(account) && e->at.from_us < until_us;
         e++) {
        if (e == reign->quit || (entry_means(e, MEANS(LEADER)) && e->member != reign->member))
            break;
        if (e->who != reign->member || set_has(told, e->member)) continue;
        if (watched && e->watcher && entry_means(e, MEANS(NAMES))) {
            reign->ready.to_us = later(reign->ready.to_us, e->at.to_us);
            told = set_with(told, e->member);
        } else if (entry_means(e, MEANS(COPIES))) {
            const struct span delay = delay_span(account, &e->fact->rule->delay);
            if (set_is_empty(told) && all_tell(account, e->at.from_us))
                reign->ready.from_us = later(reign->ready.from_us, e->at.from_us + delay.from_us);
            reign->ready.to_us = later(reign->ready.to_us, e->at.to_us + delay.to_us);
            told = set_with(told, e->member);
            if (set_count(told) + 1 >= hearing_needs(account)) return;
        }
    }
    /* whoever copies first has no log here */
    if (system_tells(account->system, MEANS(COPIES)) && !all_tell(account, reign->from.to_us))
        reign->ready.to_us = later(reign->ready.to_us, reign->from.to_us + account->timeout.to_us);
}

/* ---- the end --------------------------------------------------------------------------------- */

static void finish(struct term_of_office *self, enum ending ending, struct span until) {
    struct account *account = self->inquiry->account;
    struct reign *reign = &self->reign;
    if (reign->before) { /* it may have fallen silent before the first line */
        const bool first = reign->from.from_us == reign->from.to_us;
        reign->from.from_us = earlier(reign->from.from_us, until.from_us);
        reign->from.to_us = first ? reign->from.from_us : earlier(reign->from.to_us, until.to_us);
        reign->ready = reign->from;
    }
    reign->ending = ending;
    reign->until = (struct span){ later(until.from_us, reign->from.from_us),
                                  later(until.to_us, reign->from.from_us) };
    reign->ready = (struct span){ earlier(reign->ready.from_us, reign->until.from_us),
                                  earlier(reign->ready.to_us, reign->until.to_us) };
    reign->said = (struct span){ later(reign->said.from_us, reign->until.from_us),
                                 later(reign->said.to_us, reign->until.to_us) };
    struct reign *added =
        inquiry_add(self->inquiry, &account->reigns, &account->reign_count, sizeof *reign);
    if (added != NULL) *added = *reign;
}

static void finish_silent(struct term_of_office *self, enum ending ending,
                          const struct silence *silence, int64_t until_us) {
    self->reign.ended = silence->sign;
    self->reign.clock = self->hearing.clock;
    self->reign.assumed = silence->assumed;
    self->reign.noticed_us = silence->noticed_us;
    finish(self, ending, silence->at);
    if (ending == ENDING_STOPPED || ending == ENDING_REPLACED || silence->sign == NULL) return;
    absence_add(self->inquiry, (struct absence){ self->reign.member, ending, silence->at, until_us,
                                                 silence->sign });
}

/* It goes on after a break. */
static void go_on(struct term_of_office *self, struct span from, const struct entry *began) {
    const struct reign was = self->reign;
    self->reign = (struct reign){ .member = was.member,
                                  .term = was.term,
                                  .from = from,
                                  .ready = from,
                                  .hearsay = was.hearsay,
                                  .again = true,
                                  .other = NODE_NONE,
                                  .clock = was.member,
                                  .began = began,
                                  .quit = self->claim->reign.quit };
    self->hearing = (struct hearing){ .leader = was.member,
                                      .clock = self->hearing.clock,
                                      .since_us = from.from_us };
}

static void mind_stopping(struct term_of_office *self, const struct entry *entry) {
    if (self->stopping == NULL && entry_is_of(entry, self->reign.member) &&
        entry_means(entry, MEANS(STOPPING)))
        self->stopping = entry;
}

/* Up to its last word.  With whole seconds that may stand behind the win of the next. */
static bool says_stopping(struct term_of_office *self, const struct entry *quit) {
    for (const struct entry *e = self->at; e < quit; e++) mind_stopping(self, e);
    return self->stopping != NULL;
}

/* The lines around its last word say why. */
static enum ending explain_quit(struct term_of_office *self) {
    struct reign *reign = &self->reign;
    const struct entry *quit = reign->quit;
    enum ending ending = says_stopping(self, quit) ? ENDING_STOPPED : ENDING_GAVE_WAY;
    reign->reason = self->stopping;
    if (entry_means(quit, MEANS(FOLLOWS) | MEANS(NAMES))) reign->other = quit->who;
    if (entry_means(quit, MEANS(STOP))) return ENDING_STOPPED;
    if (entry_means(quit, MEANS(DOWN))) return ENDING_CUT_OFF;
    const struct entry *e = entries_from(self->account, quit->at.from_us - BREAK_US);
    for (; e < entries_end(self->account) && e->at.from_us <= quit->at.to_us + BREAK_US; e++) {
        const bool own = entry_is_of(e, reign->member), before = e <= quit;
        const bool newer = reign->term == FACT_NO_TERM || e->term > reign->term;
        if (!own && entry_means(e, MEANS(HANDED))) {
            reign->other = e->member;
            return ending == ENDING_STOPPED ? ending : ENDING_RESIGNED;
        }
        if (!own || ending != ENDING_GAVE_WAY) continue;
        if (entry_means(e, MEANS(RESIGNS)) && e->fact->rule->words[0] != '\0' &&
            reign->other == NODE_NONE) {
            ending = ENDING_RESIGNED;
            reign->reason = e;
        } else if (entry_means(e, MEANS(HEARS) | MEANS(RIVAL)) && before && newer &&
                   (e->who != NODE_NONE || entry_means(e, MEANS(RIVAL)))) {
            reign->other = e->who;
            reign->reason = e;
        }
    }
    return ending;
}

/* ---- breaks: it leads on, and nobody else was elected ---------------------------------------- */

static bool is_long_pause(const struct term_of_office *self, const struct entry *entry) {
    return entry_is_of(entry, self->reign.member) && entry_means(entry, MEANS(WOKE)) &&
           entry->fact->long_us >= BREAK_US &&
           (self->reign.before ||
            entry->at.to_us - entry->fact->long_us + AT_ONCE_US > self->reign.from.from_us);
}

static void take_break(struct term_of_office *self, enum ending ending,
                       const struct silence *silence, const struct entry *back) {
    self->reign.quit = NULL;
    finish_silent(self, ending, silence, back->at.from_us);
    go_on(self, back->at, back);
}

/* Before this `leads` some are missing, but fewer than would have cost it its office. */
static void mind_missing_beats(struct term_of_office *self, const struct entry *entry) {
    const struct entry *beat = self->hearing.beat;
    if (beat == NULL || !entry_is_of(entry, self->reign.member) ||
        !entry_means(entry, MEANS(LEADS)))
        return;
    const int64_t pace_us = beat_pace_us(self->account, beat),
                  pause_us = entry->at.from_us - beat->last_us;
    if (pause_us < pace_us * 3 / 2 || pause_us > self->account->timeout.to_us + pace_us) return;
    if (member_next_us(self->member, beat->last_us + BREAK_US) < entry->at.from_us - BREAK_US)
        return;
    const struct silence silence = { .at = { beat->last_us, beat->last_us + pace_us },
                                     .sign = beat };
    take_break(self, ENDING_FROZEN, &silence, entry);
}

/* The majority had lost it, and with this line hears it again. */
static void mind_return(struct term_of_office *self, const struct hearing *before,
                        const struct entry *entry) {
    const struct span measured = self->inquiry->measured;
    struct silence silence = hearing_silence(before, self->inquiry, NULL, NULL, entry->at.to_us);
    const enum ending ending = fate_of(self->account, before, &silence, entry, NULL).ending;
    const bool would_know = acts_alone(self) || complains_within_us(self->account) != TIME_NEVER;
    self->inquiry->measured = measured;
    if (entry->at.from_us - silence.at.to_us >= BREAK_US &&
        (ending == ENDING_FROZEN || !would_know))
        take_break(self, ending, &silence, entry);
}

/* Up to its own last word, or the win of another. */
static void listen(struct term_of_office *self, const struct entry *end, int64_t end_us) {
    const int needs = hearing_needs(self->account);
    for (; self->at < end; self->at++) {
        const struct entry *e = self->at;
        const bool goes_on = e->at.to_us + BREAK_US < end_us || end == entries_end(self->account);
        mind_stopping(self, e);
        if (is_long_pause(self, e) && goes_on) {
            const struct silence silence =
                hearing_silence(&self->hearing, self->inquiry, e, NULL, e->at.to_us);
            take_break(self, ENDING_PAUSED, &silence, e);
        }
        mind_missing_beats(self, e);
        const struct hearing before = self->hearing;
        hearing_take(&self->hearing, self->account, e);
        if (goes_on && self->hearing.beat == NULL && hearing_complaints(&before) >= needs &&
            hearing_complaints(&self->hearing) < needs)
            mind_return(self, &before, e);
    }
}

/* ---- one claim ------------------------------------------------------------------------------- */

/* The next that is elected, from `from` on. */
static const struct claim *find_successor(const struct term_of_office *self,
                                          const struct claim *from) {
    const struct claim *end = self->inquiry->claims + self->inquiry->claim_count;
    const uint32_t term = self->reign.term;
    for (; from < end; from++) {
        const bool older = term != FACT_NO_TERM && from->reign.term < term;
        if (from != self->claim && from->elected && !older && from->reign.began >= self->at)
            return from;
    }
    return NULL;
}

/* Its `woke` about a pause that reaches to end_us; NULL. */
static const struct entry *find_pause(const struct term_of_office *self, int64_t end_us) {
    const struct entry *e = entries_from(self->account, end_us - BREAK_US),
                       *quit = self->reign.quit;
    const int64_t next_us = member_next_us(self->member, end_us);
    const int64_t until_us =
        time_plus(quit != NULL ? earlier(next_us, quit->at.to_us) : next_us, BREAK_US);
    for (; e < entries_end(self->account) && e->at.from_us <= until_us && until_us != TIME_NEVER;
         e++) {
        if (is_long_pause(self, e) && e->at.from_us - e->fact->long_us < end_us) return e;
    }
    return NULL;
}

/* Nobody is elected after it, and it says nothing more.  Have all lost it who can tell? */
static bool is_lost_at_the_end(const struct term_of_office *self) {
    const int complaints = hearing_complaints(&self->hearing);
    if (complaints == 0) return false;
    if (complaints >= hearing_needs(self->account) || self->hearing.replaced) return true;
    return complaints >= hearing_witnesses(&self->hearing, self->account) &&
           self->member->wrote_count == 0;
}

static void finish_open(struct term_of_office *self) {
    const int64_t end_us = earlier(self->claim->unknown_us, self->account->logs.to_us);
    finish(self, self->claim->unknown_us != TIME_NEVER ? ENDING_UNKNOWN : ENDING_NONE,
           (struct span){ end_us, end_us });
}

static void finish_by_its_word(struct term_of_office *self) {
    const enum ending ending = explain_quit(self);
    self->reign.ended = self->reign.quit;
    finish(self, ending, self->reign.quit->at);
}

/* Its own line that it leads no more, in the life in which it led; NULL. */
static const struct entry *last_word(const struct reign *reign) {
    return reign->quit != NULL && !entry_means(reign->quit, MEANS(START)) ? reign->quit : NULL;
}

/* It acts alone, and has not learnt that another has won.  False: it goes on. */
static bool finish_alone(struct term_of_office *self, struct silence *silence, struct fate fate,
                         int64_t won_us) {
    struct reign *reign = &self->reign;
    const struct entry *quit = last_word(reign);
    const int64_t quit_us = reign->quit != NULL ? reign->quit->at.to_us : TIME_NEVER;
    const int64_t lives_us =
        quit != NULL ? quit_us : member_last_us(self->member, quit_us - BREAK_US);
    if (fate.ending == ENDING_REPLACED && silence->at.from_us >= won_us - BREAK_US &&
        quit != NULL && !reign->hearsay)
        return false; /* at an order, of which it knows nothing */
    if (fate.ending == ENDING_CUT_OFF &&
        (lives_us >= won_us || fate.line != NULL || reign->hearsay)) {
        if (reign->deserted.to_us == 0) reign->deserted = silence->at;
        absence_add(self->inquiry,
                    (struct absence){ reign->member, ENDING_CUT_OFF, silence->at,
                                      earlier(fate.back.to_us, quit_us), silence->sign });
        return false;
    }
    if (fate.ending == ENDING_CUT_OFF) { /* but its lines end before the other has won */
        fate.ending = ENDING_SILENT;
        silence->at = (struct span){ later(silence->at.from_us, lives_us), won_us };
        silence->noticed_us = 0;
    }
    const bool unknown = fate.ending == ENDING_SILENT || fate.ending == ENDING_REPLACED;
    const bool did_not_run = fate.ending == ENDING_FROZEN || fate.ending == ENDING_PAUSED ||
                             (unknown && self->hearing.complaint[reign->member].count > 0);

    const bool goes_on = (did_not_run || (unknown && quit != NULL)) &&
                         time_plus(fate.back.to_us, quit != NULL ? AT_ONCE_US : 0) <= lives_us;
    if (goes_on) reign->quit = NULL;
    if (unknown && !did_not_run && quit != NULL)
        reign->said = (struct span){ silence->at.from_us, goes_on ? fate.back.from_us : quit_us };
    finish_silent(self, fate.ending, silence, fate.back.to_us);
    if (!goes_on) return true;
    go_on(self, fate.back, fate.line);
    self->at = entries_from(self->account, fate.back.from_us);
    return false;
}

/* It could act no longer before it said so, if it ever did.  False: it goes on.
 *   own  its `woke` or `down`; NULL
 *   end  its last word, its start or the win, whichever comes first; NULL */
static bool finish_by_silence(struct term_of_office *self, const struct entry *own,
                              const struct entry *end) {
    struct reign *reign = &self->reign;
    const struct entry *quit = last_word(reign), *start = quit == NULL ? reign->quit : NULL;
    const struct entry *won = self->next != NULL && end == self->next->reign.began ? end : NULL;
    const int64_t end_us = end != NULL ? end->at.to_us : self->account->logs.to_us;
    if (self->stopping != NULL) self->hearing.since_us = self->stopping->at.from_us;
    struct silence silence = hearing_silence(&self->hearing, self->inquiry, own, won, end_us);
    struct fate fate = fate_of(self->account, &self->hearing, &silence, won, start);
    if (silence.sign == NULL) silence.sign = end;
    if (own != NULL && entry_means(own, MEANS(WOKE)))
        fate = (struct fate){ ENDING_PAUSED, own->at, own };
    else if (own != NULL && own == end && fate.ending != ENDING_FROZEN)
        fate.ending = ENDING_CUT_OFF;
    if (self->stopping != NULL)
        fate = (struct fate){ ENDING_STOPPED, { TIME_NEVER, TIME_NEVER }, NULL };
    reign->reason = fate.ending == ENDING_PAUSED ? own : self->stopping;
    if (fate.ending == ENDING_REPLACED) reign->other = self->next->reign.member;
    if (acts_alone(self) && won != NULL) return finish_alone(self, &silence, fate, end_us);
    if (acts_alone(self) && end == NULL && fate.ending == ENDING_CUT_OFF) {
        finish_open(self);
        return true;
    }
    if (quit != NULL && fate.ending == ENDING_CUT_OFF) reign->said = quit->at;
    if (quit != NULL && (fate.ending == ENDING_SILENT || fate.ending == ENDING_REPLACED))
        reign->said.to_us = quit->at.to_us;
    finish_silent(self, fate.ending, &silence, fate.back.to_us);
    return true;
}

/* Up to the next election.  False: it goes on beside the winner. */
static bool follow_until_next(struct term_of_office *self) {
    const struct entry *quit = self->reign.quit,
                       *won = self->next != NULL ? self->next->reign.began : NULL;
    const struct entry *end = quit != NULL && (won == NULL || quit < won) ? quit : won;
    const int64_t end_us = end != NULL ? end->at.to_us : self->account->logs.to_us;
    if (self->claim->unknown_us != TIME_NEVER) {
        finish_open(self);
        return true;
    }
    self->hearing = (struct hearing){
        .leader = self->reign.member,
        .clock = won != NULL ? won->member : self->reign.member,
        .since_us =
            later(self->hearing.since_us,
                  self->reign.from.from_us -
                      (self->reign.from.from_us == self->reign.from.to_us && self->reign.before
                           ? 60 * US_PER_S
                           : 0)),
        .unlogged = member_next_us(self->member, end_us - 60 * US_PER_S) == TIME_NEVER &&
                    self->reign.hearsay,
        .won_before = self->next != NULL && self->next->reign.before
    };
    listen(self, end != NULL ? end : entries_end(self->account), end_us);
    const struct entry *own = find_pause(self, end_us);
    const bool down = quit != NULL && entry_means(quit, MEANS(DOWN)) &&
                      quit->fact->rule->delay.given && !(self->reign.again && acts_alone(self));
    bool assumed = false;
    const bool knows =
        quit != NULL && !entry_means(quit, MEANS(START)) &&
        (end == quit ||
         clocks_carry(self->inquiry, quit->at, quit->member, won->member, &assumed).from_us <=
             won->at.to_us + AT_ONCE_US);
    const bool stops_late = knows && self->stopping == NULL && says_stopping(self, quit);
    if (end == NULL && !is_lost_at_the_end(self)) {
        finish_open(self);
    } else if (knows && own == NULL && !down &&
               (acts_alone(self) || stops_late ||
                !hearing_is_deserted(&self->hearing, self->account, end_us))) {
        finish_by_its_word(self);
    } else if (!finish_by_silence(self, own != NULL ? own : down ? quit : NULL, end)) {
        self->hearing.since_us = end_us;
        return false;
    }
    return true;
}

static void follow_claim(struct inquiry *inquiry, const struct claim *claim) {
    const struct account *account = inquiry->account;
    struct term_of_office self = { .inquiry = inquiry,
                                   .account = account,
                                   .member = &account->member[claim->reign.member],
                                   .reign = claim->reign,
                                   .at = claim->reign.began + 1,

                                   .claim = claim,
                                   .hearing.since_us = TIME_PAST };
    self.reign.clock = self.reign.member;
    const bool first = claim->reign.before && claim->reign.from.from_us == claim->reign.from.to_us;
    const struct claim *from = first ? inquiry->claims : claim + 1;
    if (!claim->reign.before) find_ready(account, &self.reign);
    else
        self.at = entries_from(account, first ? claim->reign.from.from_us
                                              : claim->reign.began->at.from_us - 2 * BREAK_US);
    do {
        self.next = find_successor(&self, from);
        if (self.next != NULL) from = self.next + 1;
    } while (!follow_until_next(&self) && self.next != NULL && !inquiry->no_memory);
}

static int by_beginning(const void *left, const void *right) {
    const struct reign *a = left, *b = right;
    const int from = compare(a->from.to_us, b->from.to_us);
    return from != 0 ? from : compare(a->until.to_us, b->until.to_us);
}

void reigns_find(struct inquiry *self) {
    struct account *account = self->account;
    for (size_t i = 0; i < self->claim_count; i++) follow_claim(self, &self->claims[i]);
    if (account->reign_count > 0)
        qsort(account->reigns, account->reign_count, sizeof *account->reigns, by_beginning);
}
