/* When and how a leader failed.
 *
 * No log records the failure itself.  Others notice it later, each kind of line after its own
 * delay.  So each line is a clue that gives a span, and the onset is where the spans intersect.
 *
 * A log that stops may mean dead, frozen, cut off or just quiet.  A member that is cut off logs
 * errors, a dead one restarts, and one that is heard again without a restart was alive. */
#include "logs/analyse/failure.h"

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/contact.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"

enum {
    CLOSED_WITHIN_US = 100000, /* a closed connection is noticed within this time */
    DUE_AFTER_US = 300000,     /* a pause is counted from when a timer was due */
    LAST_LINES_US = 100000,    /* lines this soon after the onset may predate the failure */

};

/* Lines that show that some member leads. */
#define MEANS_WON (MEANS(LEADER) | MEANS(LEADS) | MEANS(NAMES) | MEANS(FOLLOWS) | MEANS(COPIES))

/* ---- when it failed -------------------------------------------------------------------------- */

struct clue {
    const struct entry *entry;
    struct span at; /* the onset, by this line alone */
    struct delay delay;
    bool assumed;
};

enum { CLUES_MAX = NODES_MAX * SUSPICION_LINES_MAX + 3 };

struct clues {
    struct analyzer *analyzer;
    const struct analysis *analysis;
    const struct contact *contact;
    struct clue clue[CLUES_MAX];
    int count;
};

/* How long after a failure this line is written. */
static struct delay delay_of(const struct log_system *system, const struct entry *entry) {
    const struct delay *rule = &entry->fact->rule->delay;
    const int64_t long_us = entry->fact->long_us;
    if (entry_means(entry, MEANS_WON))
        return system->silence;
    if (long_us >= 0) {
        struct span extra = { -CLOSED_WITHIN_US,
                              entry_means(entry, MEANS(WOKE)) ? DUE_AFTER_US : 0 };
        if (rule->given)
            extra = (struct span){ rule->least.plus_us, rule->most.plus_us };
        return (struct delay){ true, { 0, long_us + extra.from_us }, { 0, long_us + extra.to_us } };
    }

    if (rule->given)
        return *rule;
    if (entry->means == MEANS(LOST))
        return (struct delay){ true, .most = system->silence.most };
    if (!entry_means(entry, MEANS(GONE) | MEANS(HANDED)))
        return system->silence;

    return (struct delay){ true, .most = { 0, CLOSED_WITHIN_US } };
}

/* A writer that has only just started cannot know how long the leader has been silent. */
static bool has_just_started(const struct analysis *analysis, const struct entry *entry,
                             int64_t since_us) {
    const struct entry *first = entries_from(analysis, since_us - EXPIRES_US / 3);
    for (const struct entry *e = entry; e > first;) {
        if ((--e)->member != entry->member || e->watcher != entry->watcher)
            continue;
        if (entry_means(e, MEANS(FOLLOWS) | MEANS(COPIES)))
            return false;
        if (entry_means(e, MEANS(START)))
            return true;
    }

    return false;
}

static struct clue clue_of(const struct clues *self, const struct entry *entry) {
    struct clue clue = { .entry = entry, .delay = delay_of(self->analysis->system, entry) };
    const struct span delay = timing_delay(self->analysis, &clue.delay);
    const struct span at = { entry->at.from_us - delay.to_us, entry->at.to_us - delay.from_us };
    clue.at =
        clocks_convert(self->analyzer, at, entry->member, self->contact->clock, &clue.assumed);
    if (clue.delay.most.permille > 0 && entry->member != self->contact->leader &&
        (has_just_started(self->analysis, entry, clue.at.from_us) ||
         (self->contact->won_before && entry_means(entry, MEANS_WON)))) {
        clue.at.from_us = TIME_PAST;
        clue.delay.given = false;
    }

    return clue;
}

/* A line may come later than its delay says, but never earlier.  So the earliest end counts, and
 * the latest beginning that is not after it. */
static struct span intersect(const struct clue *clue, int count) {
    struct span all = { TIME_PAST, TIME_NEVER };
    for (int i = 0; i < count; i++)
        all.to_us = time_min(all.to_us, clue[i].at.to_us);

    for (int i = 0; i < count; i++) {
        if (clue[i].at.from_us <= all.to_us)
            all.from_us = time_max(all.from_us, clue[i].at.from_us);
    }

    return all;
}

static void add_if_within(struct clues *self, struct clue clue, struct span span) {
    if (clue.at.from_us <= span.to_us && span.from_us <= clue.at.to_us)
        self->clue[self->count++] = clue;
}

/* Replaces the clues with those of one member's suspicion. */
static void use_suspicion(struct clues *self, int member) {
    const struct suspicion *suspicion = &self->contact->suspicion[member];
    self->count = suspicion->count;
    for (int i = 0; i < suspicion->count; i++)
        self->clue[i] = clue_of(self, suspicion->line[i]);
}

/* The member whose suspicion cost the leader its majority.  With fewer suspicions it is the
 * successor, or else the last one if that is recent.  NODE_NONE if there was no election and some
 * members suspected nothing. */
static int deciding_member(struct clues *self, bool elected, int64_t until_us) {
    const struct contact *contact = self->contact;
    int64_t end_us[NODES_MAX];
    int order[NODES_MAX], count = 0;

    for (int i = 0; i < NODES_MAX; i++) {
        if (contact->suspicion[i].count == 0)
            continue;

        use_suspicion(self, i);
        end_us[i] = intersect(self->clue, self->count).to_us;
        int at = count++;
        for (; at > 0 && end_us[order[at - 1]] > end_us[i]; at--)
            order[at] = order[at - 1];

        order[at] = i;
    }

    self->count = 0;
    const int needed = timing_quorum_loss(self->analysis);
    if (count == 0)
        return NODE_NONE;
    if (count >= needed)
        return order[needed - 1];
    if (!elected && !contact->replaced && count < contact_witnesses(contact, self->analysis))
        return NODE_NONE;
    if (contact->suspicion[contact->clock].count > 0)
        return contact->clock;

    const int64_t age_us = until_us - contact->suspicion[order[count - 1]].last_us;
    return age_us < timing_suspicion_lasts_us(self->analysis) ? order[count - 1] : NODE_NONE;
}

/* Adds the other lines that may be about the same failure. */
static void add_fitting(struct clues *self, int deciding, int64_t until_us) {
    const struct contact *contact = self->contact;
    const struct span anchor = intersect(self->clue, self->count);
    if (anchor.from_us == TIME_PAST)
        return; /* any line would fit */
    for (int i = 0; i < NODES_MAX; i++) {
        for (int k = 0; k < contact->suspicion[i].count && i != deciding; k++)
            add_if_within(self, clue_of(self, contact->suspicion[i].line[k]), anchor);
    }

    const struct entry *e =
        entries_from(self->analysis, time_max(anchor.from_us, contact->since_us));
    for (; e < entries_end(self->analysis) && e->at.from_us <= until_us; e++) {
        if (!entry_means(e, MEANS(GONE)) || e->member == contact->leader)
            continue;
        if (e->fact->who[0] != '\0')
            continue; /* with a name it is a suspicion */
        add_if_within(self, clue_of(self, e), anchor);
        break;
    }
}

/* A leader that logs `leads` at a steady rate failed before the next one was due. */
static void add_missing_beat(struct clues *self, const struct entry *beat, int64_t until_us) {
    const int64_t interval_us = timing_beat_interval_us(self->analysis, beat);
    const struct span at = { beat->last_us, beat->last_us + interval_us + interval_us / 20 };
    if (activity_next_us(&self->analysis->member[beat->member], at.to_us) < until_us)
        return;

    struct clue clue = { .entry = beat, .delay.given = true };
    clue.at = clocks_convert(self->analyzer, at, beat->member, self->contact->clock, &clue.assumed);

    /* it may have stepped down without logging it; then no one waited for a timeout */
    if (intersect(self->clue, self->count).to_us < clue.at.from_us)
        self->count = 0;
    add_if_within(self, clue, intersect(self->clue, self->count));
}

/* If clues that do not depend on T give the onset, the other clues give T. */
static void measure_timeout(const struct clues *self) {
    struct clue fixed[CLUES_MAX];
    struct span *measured = &self->analyzer->measured;
    int count = 0;

    for (int i = 0; i < self->count; i++) {
        if (self->clue[i].delay.most.permille == 0)
            fixed[count++] = self->clue[i];
    }

    const struct span at = intersect(fixed, count);
    for (int i = 0; i < self->count && count > 0; i++) {
        const struct delay *delay = &self->clue[i].delay;
        const struct span line = self->clue[i].entry->at;
        if (!delay->given || delay->least.permille == 0 || delay->most.permille == 0)
            continue;

        const int64_t least_us = line.from_us - at.to_us - delay->most.plus_us;
        const int64_t most_us = line.to_us - at.from_us - delay->least.plus_us;
        measured->from_us = time_max(measured->from_us, least_us / delay->most.permille * 1000);
        measured->to_us = time_min(measured->to_us, most_us / delay->least.permille * 1000);
    }
}

struct onset failure_onset(struct analyzer *analyzer, const struct contact *contact,
                           const struct entry *own, const struct entry *won, int64_t until_us) {
    struct analysis *analysis = analyzer->analysis;
    struct clues self = { analyzer, analysis, .contact = contact };
    const bool lost = contact_is_lost(contact, analysis, until_us);
    const bool knows =
        own != NULL && (entry_means(own, MEANS(WOKE)) || (!lost && own->at.from_us <= until_us));
    const int deciding = knows ? NODE_NONE : deciding_member(&self, won != NULL || lost, until_us);
    const struct entry *line = knows || won == NULL ? own : won;
    if (deciding != NODE_NONE)
        use_suspicion(&self, deciding);
    else if (line != NULL)
        self.clue[self.count++] = clue_of(&self, line);
    if (own != NULL && !knows)
        add_if_within(&self, clue_of(&self, own), intersect(self.clue, self.count));

    add_fitting(&self, deciding, until_us);
    if (contact->beat != NULL)
        add_missing_beat(&self, contact->beat, until_us);
    measure_timeout(&self);

    struct onset onset = { .at = intersect(self.clue, self.count), .evidence = line };
    bool guessed = analysis->timeout_from == TIMEOUT_ASSUMED;
    for (const struct clue *c = self.clue; c < self.clue + self.count; c++) {
        const bool binding = c->at.from_us == onset.at.from_us || c->at.to_us == onset.at.to_us;
        if (c->entry->member == contact->clock && c->entry->member != contact->leader)
            onset.noticed_us =
                time_max(onset.noticed_us, timing_delay(analysis, &c->delay).from_us);
        if (c->at.to_us == onset.at.to_us)
            onset.evidence = c->entry;

        onset.closed |= c->at.from_us <= onset.at.to_us && entry_means(c->entry, MEANS(GONE));
        onset.assumed |= binding && c->assumed;
        analysis->timeout_matters |= binding && c->delay.most.permille > 0;
        guessed &= !binding || c->delay.least.permille > 0;
    }

    /* the member that missed it may itself have been cut off, long before the next election */
    const bool unsure = contact->won_before && won != NULL && own == NULL && !lost &&
                        !onset.closed && contact->beat == NULL;
    onset.at.to_us = unsure ? until_us : time_min(onset.at.to_us, until_us);

    /* If the leader was still heard after the onset, the timeout is shorter than we thought.  For a
     * guessed timeout it is enough that it was heard after most of the span. */
    int64_t latest_us = onset.at.to_us;
    if (guessed && onset.at.from_us != TIME_PAST)
        latest_us -= (latest_us - onset.at.from_us) / 4;

    if (latest_us < contact->since_us) {
        onset.at.to_us = time_max(until_us, contact->since_us);
        onset.noticed_us = 0;
    }

    /* since_us is on the leader's clock, which may be unrelated */
    if (onset.at.from_us < contact->since_us && analysis->member[contact->leader].has_log)
        (void)clocks_convert(analyzer, onset.at, contact->leader, contact->clock, &onset.assumed);
    onset.at.from_us = time_min(time_max(onset.at.from_us, contact->since_us), onset.at.to_us);
    return onset;
}

/* ---- how it failed --------------------------------------------------------------------------- */

/* The failure lasts until another member hears it. */
static struct diagnosis until_heard(enum ending ending, const struct entry *heard) {
    return (struct diagnosis){ ending, span_at(heard != NULL ? heard->at.to_us : TIME_NEVER),
                               heard };
}

/* The failure lasts until it logs again, or is heard before that. */
static struct diagnosis until_running(enum ending ending, const struct aftermath *after) {
    if (after->heard != NULL && after->heard->at.to_us < after->next_us)
        return until_heard(ending, after->heard);
    const int64_t stamp_us = after->own != NULL ? after->own->at.to_us - after->own->at.from_us : 0;
    return (
        struct diagnosis){ ending, { after->next_us, time_plus(after->next_us, stamp_us) }, NULL };
}

static struct diagnosis classify(const struct analysis *analysis, const struct contact *contact,
                                 bool closed, const struct aftermath *after, int64_t won_us) {
    const struct entry *own = after->own, *heard = after->heard;
    const struct diagnosis cut_off = until_heard(ENDING_CUT_OFF, heard);
    const struct diagnosis vanished =
        until_heard(closed && heard == NULL ? ENDING_DIED : ENDING_SILENT, heard);
    if (own != NULL && entry_means(own, MEANS(START)))
        return (struct diagnosis){ ENDING_DIED, own->at, own };
    if (contact->suspicion[contact->leader].count > 0) /* its own watcher misses it */
        return after->next_us != TIME_NEVER ? until_running(ENDING_FROZEN, after) : vanished;

    const int64_t enough =
        time_min(timing_quorum_loss(analysis), time_max(1, analysis->members - 1));
    if (analysis->system->leading == LEADS_WATCHED && set_count(contact->missed) >= enough)
        return cut_off; /* its watcher misses the others */
    if (heard != NULL && entry_means(heard, MEANS(RIVAL)) && own == NULL)
        return cut_off;
    if (after->next_us == TIME_NEVER)
        return vanished;

    /* its log continues, and is all there is to go by */
    const uint32_t errors =
        MEANS(DOWN) | MEANS(MISSED) | MEANS(GONE) | MEANS(LOST) | MEANS(TROUBLE) | MEANS_CAMPAIGN;
    const int64_t within_us = timing_notices_within_us(analysis);
    if (within_us == TIME_NEVER) {
        const bool ran =
            after->next_us < won_us || rules_have_meaning(analysis->system, MEANS(WOKE));
        return ran ? cut_off : until_running(ENDING_SILENT, after);
    }

    if (own == NULL)
        return until_heard(ENDING_SILENT, heard); /* other programs write there */
    if (after->next_us - after->since_us > within_us)
        return until_running(ENDING_FROZEN, after);
    if (entry_means(own, errors) || after->next_us < won_us)
        return cut_off;

    return until_running(entry_means(own, MEANS(LEADS)) ? ENDING_FROZEN : ENDING_SILENT, after);
}

struct diagnosis failure_diagnose(const struct analysis *analysis, const struct contact *contact,
                                  struct onset *onset, const struct entry *won,
                                  const struct entry *start) {
    enum { NEAR_US = 5000000 };
    const struct member *member = &analysis->member[contact->leader];
    const int64_t since_us =
        time_min(onset->at.to_us + LAST_LINES_US, start != NULL ? start->at.from_us : TIME_NEVER);
    const struct aftermath after = contact_aftermath(analysis, contact->leader, since_us, won);
    struct diagnosis result = classify(analysis, contact, onset->closed, &after,
                                       won != NULL ? won->at.to_us : TIME_NEVER);
    int64_t by_us = onset->at.to_us;
    if (result.ending == ENDING_DIED && result.line != NULL &&
        entry_means(result.line, MEANS(START))) {
        /* lines after that pause may be from the restart, or it was only quiet then */
        by_us = time_min(by_us, activity_downtime(member, result.line).to_us);
        onset->at.to_us =
            time_max(onset->at.from_us, time_min(onset->at.to_us, result.line->at.to_us));
    }

    if (result.ending == ENDING_DIED || result.ending == ENDING_FROZEN) {
        const int64_t last_us = activity_last_us(member, by_us); /* it ran until its last line */
        if (last_us < by_us)
            onset->at.from_us = time_max(onset->at.from_us, time_minus(last_us, LAST_LINES_US));
    }

    if (won == NULL || onset->evidence != won || result.ending == ENDING_DIED)
        return result;

    /* No one missed it, and all we know is that another member won.  It may have handed over. */
    const struct entry *e = entries_from(analysis, won->at.from_us - NEAR_US);
    for (; e < entries_end(analysis) && e->at.from_us < won->at.to_us + NEAR_US; e++) {
        if (!e->watcher)
            continue;
        *onset =
            (struct onset){ .at = won->at, .evidence = won }; /* a watcher would have missed it */
        return until_heard(ENDING_REPLACED, NULL);
    }

    const int64_t soon_us =
        won->at.to_us + 10 * timing_delay(analysis, &analysis->system->silence).to_us;
    const bool back_late = result.back.to_us > soon_us;
    if ((result.ending == ENDING_SILENT && (back_late || result.line != NULL)) ||
        (result.ending == ENDING_FROZEN && back_late)) {
        result.ending = ENDING_REPLACED;
        onset->at.to_us = won->at.to_us;
        onset->noticed_us = 0;
    }

    return result;
}
