/* When a leader fell silent.  Nobody logs that: others notice it later, each kind of line after a
 * delay of its own.  So each is a sign that leaves a span, and the answer is what they share. */
#include "logs/inquiry.h"

enum {
    CLOSED_WITHIN_US = 100000,
    DUE_AFTER_US = 300000, /* a pause is counted from when a timer was due */
    FORGOTTEN_US = 30000000
};

/* Lines that show that somebody leads. */
#define MEANS_WON (MEANS(LEADER) | MEANS(LEADS) | MEANS(NAMES) | MEANS(FOLLOWS) | MEANS(COPIES))

struct span delay_span(const struct account *account, const struct delay *delay) {
    const int64_t least_us = account->timeout.from_us * delay->least.permille / 1000;
    const int64_t most_us = account->timeout.to_us * delay->most.permille / 1000;
    return (struct span){ later(0, least_us + delay->least.plus_us),
                          later(0, most_us + delay->most.plus_us) };
}

int64_t beat_pace_us(const struct account *account, const struct entry *beat) {
    const uint32_t times = beat->fact->times;
    const int64_t pace_us = times > 2 ? (beat->last_us - beat->at.from_us) / (times - 1) : 0;
    return pace_us >= account->system->beat_us / 3 ? pace_us : account->system->beat_us;
}

/* ---- complaints ------------------------------------------------------------------------------ */

int64_t complaint_lasts_us(const struct account *account) {
    return later(FORGOTTEN_US, 3 * delay_span(account, &account->system->silence).to_us);
}

static void complain(struct complaint *self, const struct account *account,
                     const struct entry *entry) {
    const bool stands = entry_means(entry, MEANS_STANDS);
    /* not every system logs that all is well again; watchers do */
    if (entry->at.from_us - self->last_us > complaint_lasts_us(account) && !entry->watcher)
        self->count = 0;
    if (entry_means(entry, MEANS(HANDED))) self->count = 0;
    self->last_us = later(self->last_us, entry->last_us);
    for (int i = 0; i < self->count; i++) {
        const struct entry *sign = self->sign[i];
        if (sign->fact->rule == entry->fact->rule || entry_means(sign, MEANS(HANDED))) return;
        if (stands && entry_means(sign, MEANS_STANDS)) return;
    }
    if (self->count < COMPLAINT_SIGNS_MAX) self->sign[self->count++] = entry;
}

/* A line of the leader itself, or of the watcher beside it, about another. */
static void take_own(struct hearing *self, const struct account *account,
                     const struct entry *entry) {
    const struct log_system *system = account->system;
    if (entry_means(entry, MEANS(LEADS)) && system->beat_us > 0) {
        *self = (struct hearing){ self->leader, self->clock, entry->last_us, .beat = entry };
    }
    if (entry->who == NODE_NONE || entry->who == self->leader) return;
    const bool misses = entry_means(entry, MEANS(MISSED) | MEANS(GONE));
    if (misses) self->missed = set_with(self->missed, entry->who);
    if (entry_means(entry, MEANS(HEARS))) self->missed = set_without(self->missed, entry->who);
    if (system->leading != LEADS_BY_MAJORITY) return;
    if (misses) complain(&self->complaint[entry->who], account, entry);
    else if (entry_means(entry, MEANS(HEARS))) self->complaint[entry->who].count = 0;
}

static bool is_complaint(const struct hearing *self, const struct entry *entry) {
    const bool named = entry->who == self->leader, unnamed = entry->fact->who[0] == '\0';
    if (entry_means(entry, MEANS(MISSED))) return named || unnamed;
    if (entry_means(entry, MEANS(GONE)))
        return named || (unnamed && entry_means(entry, MEANS(LOST)));
    if (entry_means(entry, MEANS(LOST))) return self->unlogged && (named || unnamed);
    return entry_means(entry, MEANS(HANDED) | MEANS_STANDS) && !entry->watcher;
}

bool entry_hears(const struct entry *entry, uint8_t member) {
    const bool hears = entry_means(entry, MEANS(HEARS) | MEANS(COPIES) | MEANS(RIVAL));
    return entry->who == member && !entry_is_of(entry, member) &&
           (hears || (entry->fact->rule->receives[0] != '\0' && !entry->watcher));
}

/* Then what the leader had sent before may still be read. */
static bool is_just_closed(const struct complaint *self, const struct entry *entry) {
    return self->count > 0 && entry_means(self->sign[0], MEANS(GONE)) &&
           entry->at.from_us - self->sign[0]->at.to_us < US_PER_S / 2;
}

void hearing_take(struct hearing *self, const struct account *account, const struct entry *entry) {
    struct complaint *complaint = &self->complaint[entry->member];
    const bool follows = entry_means(entry, MEANS(FOLLOWS)) &&
                         (entry->who == self->leader || entry->fact->who[0] == '\0');
    if (entry_means(entry, MEANS(ELECTED))) self->replaced = true;
    if (entry->member == self->leader && !(entry->watcher && entry->who == self->leader))
        take_own(self, account, entry);
    else if (is_complaint(self, entry)) complain(complaint, account, entry);
    else if ((follows && !is_just_closed(complaint, entry)) || entry_hears(entry, self->leader))
        complaint->count = 0;
}

int hearing_complaints(const struct hearing *self) {
    int count = 0;
    for (int i = 0; i < NODES_MAX; i++) count += self->complaint[i].count > 0;
    return count;
}

int hearing_witnesses(const struct hearing *self, const struct account *account) {
    int count = 0;
    for (uint8_t i = 0; i < account->members; i++)
        count += i != self->leader && account->member[i].has_log;
    return count;
}

int hearing_needs(const struct account *account) {
    int voters = 0;
    for (uint8_t i = 0; i < account->members; i++)
        voters += account->system->leading != LEADS_WATCHED || account->member[i].has_log;
    return (later(voters, 3) + 1) / 2;
}

bool hearing_is_deserted(const struct hearing *self, const struct account *account,
                         int64_t now_us) {
    const int64_t within_us = complains_within_us(account);
    int64_t last_us = TIME_PAST;
    for (int i = 0; i < NODES_MAX; i++) {
        const struct complaint *complaint = &self->complaint[i];
        if (complaint->count == 0) continue;
        last_us = later(last_us, complaint->last_us);
        /* one is enough if the leader, which would have missed it too, has not written since */
        const int64_t since_us = complaint->sign[0]->at.to_us;
        const int64_t next_us = member_next_us(&account->member[self->leader], since_us);
        if (within_us != TIME_NEVER && next_us > later(now_us - US_PER_S, since_us + US_PER_S) &&
            next_us != TIME_NEVER)
            return true;
    }
    return hearing_complaints(self) >= hearing_needs(account) &&
           last_us > now_us - complaint_lasts_us(account);
}

/* ---- signs ----------------------------------------------------------------------------------- */

struct sign {
    const struct entry *entry;
    struct span at; /* when the silence began, by this line alone */
    struct delay delay;
    bool assumed;
};

enum { SIGNS_MAX = NODES_MAX * COMPLAINT_SIGNS_MAX + 3 };

struct signs {
    const struct hearing *hearing;
    struct inquiry *inquiry;
    struct sign sign[SIGNS_MAX];
    int count;
};

static struct delay fixed_delay(int64_t least_us, int64_t most_us) {
    return (struct delay){ true, { 0, least_us }, { 0, most_us } };
}

static struct delay delay_of(const struct account *account, const struct entry *entry) {
    const struct delay *own = &entry->fact->rule->delay;
    const int64_t long_us = entry->fact->long_us;
    if (entry_means(entry, MEANS_WON)) return account->system->silence;
    if (long_us >= 0 && own->given)
        return fixed_delay(long_us + own->least.plus_us, long_us + own->most.plus_us);
    if (long_us >= 0)
        return fixed_delay(long_us - CLOSED_WITHIN_US,
                           long_us + (entry_means(entry, MEANS(WOKE)) ? DUE_AFTER_US : 0));
    if (own->given) return *own;
    if (entry->means == MEANS(LOST))
        return (struct delay){ true, { 0, 0 }, account->system->silence.most };
    return entry_means(entry, MEANS(GONE) | MEANS(HANDED)) ? fixed_delay(0, CLOSED_WITHIN_US)
                                                           : account->system->silence;
}

/* Who has only just started does not know for how long the leader has been silent. */
static bool has_just_come(const struct account *account, const struct entry *entry,
                          int64_t since_us) {
    const struct entry *first = entries_from(account, since_us - FORGOTTEN_US / 3);
    for (const struct entry *e = entry; e > first;) {
        if ((--e)->member != entry->member || e->watcher != entry->watcher) continue;
        if (entry_means(e, MEANS(FOLLOWS) | MEANS(COPIES))) return false;
        if (entry_means(e, MEANS(START))) return true;
    }
    return false;
}

static struct sign sign_of(const struct signs *self, const struct entry *entry) {
    const struct account *account = self->inquiry->account;
    struct sign sign = { .entry = entry, .delay = delay_of(account, entry) };
    const struct span delay = delay_span(account, &sign.delay);
    sign.at = (struct span){ entry->at.from_us - delay.to_us, entry->at.to_us - delay.from_us };
    sign.at =
        clocks_carry(self->inquiry, sign.at, entry->member, self->hearing->clock, &sign.assumed);
    if (sign.delay.most.permille > 0 && entry->member != self->hearing->leader &&
        (has_just_come(account, entry, sign.at.from_us) ||
         (self->hearing->won_before && entry_means(entry, MEANS_WON)))) {
        sign.at.from_us = TIME_PAST;
        sign.delay.given = false;
    }
    return sign;
}

/* What signs share.  A line may come later than its delay says, never earlier: so the earliest end
 * counts, and the latest beginning that is not after it. */
static struct span shared_by(const struct sign *sign, int count) {
    struct span shared = { TIME_PAST, TIME_NEVER };
    for (int i = 0; i < count; i++) shared.to_us = earlier(shared.to_us, sign[i].at.to_us);
    for (int i = 0; i < count; i++) {
        if (sign[i].at.from_us <= shared.to_us)
            shared.from_us = later(shared.from_us, sign[i].at.from_us);
    }
    return shared;
}

static bool overlap(struct span a, struct span b) {
    return a.from_us <= b.to_us && b.from_us <= a.to_us;
}

static void add_complaint(struct signs *self, const struct complaint *complaint) {
    for (int i = 0; i < complaint->count; i++)
        self->sign[self->count++] = sign_of(self, complaint->sign[i]);
}

/* The complaint that cost the leader its majority; of fewer that of its successor, else the last,
 * unless that is of a time long before, or nobody was elected and some were content. */
static int deciding_complaint(struct signs *self, bool elected, int64_t until_us) {
    const struct hearing *hearing = self->hearing;
    const struct account *account = self->inquiry->account;
    int64_t end_us[NODES_MAX];
    int order[NODES_MAX], count = 0;
    for (int i = 0; i < NODES_MAX; i++) {
        if (hearing->complaint[i].count == 0) continue;
        add_complaint(self, &hearing->complaint[i]);
        end_us[i] = shared_by(self->sign, self->count).to_us;
        self->count = 0;
        int at = count++;
        for (; at > 0 && end_us[order[at - 1]] > end_us[i]; at--) order[at] = order[at - 1];
        order[at] = i;
    }
    const int needs = hearing_needs(account);
    if (count == 0) return NODE_NONE;
    if (count >= needs) return order[needs - 1];
    if (!elected && !hearing->replaced && count < hearing_witnesses(hearing, account))
        return NODE_NONE;
    if (hearing->complaint[hearing->clock].count > 0) return hearing->clock;
    const bool recent =
        until_us - hearing->complaint[order[count - 1]].last_us < complaint_lasts_us(account);
    return recent ? order[count - 1] : NODE_NONE;
}

/* Other lines that may be of the same silence. */
static void add_fitting(struct signs *self, int deciding, int64_t until_us) {
    const struct account *account = self->inquiry->account;
    const struct hearing *hearing = self->hearing;
    const struct span anchor = shared_by(self->sign, self->count);
    if (anchor.from_us == TIME_PAST) return; /* any would fit */
    for (int i = 0; i < NODES_MAX; i++) {
        for (int k = 0; k < hearing->complaint[i].count && i != deciding; k++) {
            const struct sign sign = sign_of(self, hearing->complaint[i].sign[k]);
            if (overlap(sign.at, anchor)) self->sign[self->count++] = sign;
        }
    }

    const struct entry *e = entries_from(account, later(anchor.from_us, hearing->since_us));
    for (; e < entries_end(account) && e->at.from_us <= until_us; e++) {
        if (!entry_means(e, MEANS(GONE)) || e->member == hearing->leader) continue;
        if (e->fact->who[0] != '\0') continue; /* with a name it is a complaint */
        const struct sign sign = sign_of(self, e);
        if (overlap(sign.at, anchor)) self->sign[self->count++] = sign;
        break;
    }
}

/* A leader that says `leads` at a steady pace would have said it once more. */
static void add_missing_beat(struct signs *self, int64_t until_us) {
    const struct entry *beat = self->hearing->beat;
    if (beat == NULL) return;
    const struct account *account = self->inquiry->account;
    const int64_t pace_us = beat_pace_us(account, beat);
    struct sign sign = { .entry = beat, .delay = fixed_delay(0, 0) };
    sign.at = (struct span){ beat->last_us, beat->last_us + pace_us + pace_us / 20 };
    if (member_next_us(&account->member[beat->member], sign.at.to_us) < until_us) return;
    sign.at =
        clocks_carry(self->inquiry, sign.at, beat->member, self->hearing->clock, &sign.assumed);
    /* it may have given its office up without a word: then nobody has waited */
    if (shared_by(self->sign, self->count).to_us < sign.at.from_us) self->count = 0;
    if (overlap(sign.at, shared_by(self->sign, self->count))) self->sign[self->count++] = sign;
}

/* Where signs without T tell when it began, those with T tell T. */
static void measure_timeout(const struct signs *self) {
    struct sign fixed[SIGNS_MAX];
    struct span *measured = &self->inquiry->measured;
    int count = 0;
    for (int i = 0; i < self->count; i++) {
        if (self->sign[i].delay.most.permille == 0) fixed[count++] = self->sign[i];
    }
    const struct span at = shared_by(fixed, count);
    for (int i = 0; i < self->count && count > 0; i++) {
        const struct delay *delay = &self->sign[i].delay;
        const struct span line = self->sign[i].entry->at;
        if (!delay->given || delay->least.permille == 0 || delay->most.permille == 0) continue;
        const int64_t least_us = line.from_us - at.to_us - delay->most.plus_us;
        const int64_t most_us = line.to_us - at.from_us - delay->least.plus_us;
        measured->from_us = later(measured->from_us, least_us / delay->most.permille * 1000);
        measured->to_us = earlier(measured->to_us, most_us / delay->least.permille * 1000);
    }
}

/* Is the time-out shorter than was thought?  If it is only `guessed`, it is enough that most of the
 * span lies where the leader was still heard. */
static bool came_too_soon(const struct silence *silence, bool guessed, int64_t heard_us) {
    const struct span at = silence->at;
    if (!guessed || at.from_us == TIME_PAST) return at.to_us < heard_us;
    return at.to_us - (at.to_us - at.from_us) / 4 < heard_us;
}

struct silence hearing_silence(const struct hearing *hearing, struct inquiry *inquiry,
                               const struct entry *own, const struct entry *won, int64_t until_us) {
    struct signs self = { .hearing = hearing, .inquiry = inquiry };
    const bool deserted = hearing_is_deserted(hearing, inquiry->account, until_us);
    const bool knows = own != NULL && (entry_means(own, MEANS(WOKE)) ||
                                       (!deserted && own->at.from_us <= until_us));
    const int deciding =
        knows ? NODE_NONE : deciding_complaint(&self, won != NULL || deserted, until_us);
    const struct entry *sign = knows || won == NULL ? own : won;
    if (deciding != NODE_NONE) add_complaint(&self, &hearing->complaint[deciding]);
    else if (sign != NULL) self.sign[self.count++] = sign_of(&self, sign);
    if (own != NULL && !knows && overlap(sign_of(&self, own).at, shared_by(self.sign, self.count)))
        self.sign[self.count++] = sign_of(&self, own);
    add_fitting(&self, deciding, until_us);
    add_missing_beat(&self, until_us);
    measure_timeout(&self);
    struct silence silence = { .at = shared_by(self.sign, self.count), .sign = sign };
    bool guessed = inquiry->account->timeout_from == TIMEOUT_ASSUMED;
    for (const struct sign *s = self.sign; s < self.sign + self.count; s++) {
        const bool counts = s->at.from_us == silence.at.from_us || s->at.to_us == silence.at.to_us;
        if (s->entry->member == hearing->clock && s->entry->member != hearing->leader)
            silence.noticed_us =
                later(silence.noticed_us, delay_span(inquiry->account, &s->delay).from_us);
        if (s->at.to_us == silence.at.to_us) silence.sign = s->entry;
        silence.closed |= s->at.from_us <= silence.at.to_us && entry_means(s->entry, MEANS(GONE));
        silence.assumed |= counts && s->assumed;
        inquiry->account->timeout_matters |= counts && s->delay.most.permille > 0;
        guessed &= !counts || s->delay.least.permille > 0;
    }
    /* who has missed it may have been cut off itself, for long before the next election */
    const bool unsure = hearing->won_before && won != NULL && own == NULL && !deserted &&
                        !silence.closed && hearing->beat == NULL;
    silence.at.to_us = unsure ? until_us : earlier(silence.at.to_us, until_us);
    if (came_too_soon(&silence, guessed, hearing->since_us)) {
        silence.at.to_us = later(until_us, hearing->since_us);
        silence.noticed_us = 0;
    }
    if (silence.at.from_us < hearing->since_us && hearing->leader != hearing->clock &&
        inquiry->account->member[hearing->leader].has_log) /* that is by the leader's clock */
        (void)clocks_carry(inquiry, silence.at, hearing->leader, hearing->clock, &silence.assumed);
    silence.at.from_us = earlier(later(silence.at.from_us, hearing->since_us), silence.at.to_us);
    return silence;
}
