/* Which members have lost contact with a leader. */
#include "logs/analyse/contact.h"

#include <stddef.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/rules.h"

static void suspect(struct suspicion *self, const struct analysis *analysis,
                    const struct entry *entry) {
    /* not every system logs that contact is back; watchers do */
    const bool expired = entry->at.from_us - self->last_us > timing_suspicion_lasts_us(analysis);
    if ((expired && !entry->watcher) || entry_means(entry, MEANS(HANDED)))
        self->count = 0;
    self->last_us = time_max(self->last_us, entry->last_us);

    for (int i = 0; i < self->count; i++) {
        const struct entry *line = self->line[i];
        if (line->fact->rule == entry->fact->rule || entry_means(line, MEANS(HANDED)))
            return;
        if (entry_means(entry, MEANS_CAMPAIGN) && entry_means(line, MEANS_CAMPAIGN))
            return;
    }

    if (self->count < SUSPICION_LINES_MAX)
        self->line[self->count++] = entry;
}

static bool suspects_leader(const struct contact *self, const struct entry *entry) {
    const bool named = entry->who == self->leader, unnamed = entry->fact->who[0] == '\0';
    if (entry_means(entry, MEANS(MISSED)))
        return named || unnamed;
    if (entry_means(entry, MEANS(GONE)))
        return named || (unnamed && entry_means(entry, MEANS(LOST)));
    if (entry_means(entry, MEANS(LOST)))
        return self->unlogged && (named || unnamed);

    return entry_means(entry, MEANS(HANDED) | MEANS_CAMPAIGN) && !entry->watcher;
}

void contact_update(struct contact *self, const struct analysis *analysis,
                    const struct entry *entry) {
    if (entry_means(entry, MEANS(ELECTED)))
        self->replaced = true;
    if (entry->member != self->leader || (entry->watcher && entry->who == self->leader)) {
        struct suspicion *suspicion = &self->suspicion[entry->member];
        const bool follows = entry_means(entry, MEANS(FOLLOWS)) &&
                             (entry->who == self->leader || entry->fact->who[0] == '\0');

        /* just after a connection closed, what the leader had sent may still be read */
        const bool stale = suspicion->count > 0 && entry_means(suspicion->line[0], MEANS(GONE)) &&
                           entry->at.from_us - suspicion->line[0]->at.to_us < US_PER_S / 2;
        if (suspects_leader(self, entry))
            suspect(suspicion, analysis, entry);
        else if ((follows && !stale) || entry_hears(entry, self->leader))
            suspicion->count = 0;

        return;
    }

    /* a line of the leader, or of its watcher about another member */
    if (entry_means(entry, MEANS(LEADS)) && analysis->system->heartbeat_us > 0)
        *self = (struct contact){ self->leader, self->clock, entry->last_us, .beat = entry };
    if (entry->who == NODE_NONE || entry->who == self->leader)
        return;

    const bool misses = entry_means(entry, MEANS(MISSED) | MEANS(GONE));
    if (misses)
        self->missed = set_with(self->missed, entry->who);
    if (entry_means(entry, MEANS(HEARS)))
        self->missed = set_without(self->missed, entry->who);
    if (leads_alone(analysis))
        return;
    if (misses)
        suspect(&self->suspicion[entry->who], analysis, entry);
    else if (entry_means(entry, MEANS(HEARS)))
        self->suspicion[entry->who].count = 0;
}

int contact_suspicions(const struct contact *self) {
    int count = 0;
    for (int i = 0; i < NODES_MAX; i++)
        count += self->suspicion[i].count > 0;
    return count;
}

int contact_witnesses(const struct contact *self, const struct analysis *analysis) {
    int count = 0;
    for (uint8_t i = 0; i < analysis->members; i++)
        count += i != self->leader && analysis->member[i].has_log;
    return count;
}

struct aftermath contact_aftermath(const struct analysis *analysis, uint8_t member,
                                   int64_t since_us, const struct entry *won) {
    enum { LINES_MAX = 5000 };
    struct aftermath after = { since_us,
                               .next_us = activity_next_us(&analysis->member[member], since_us) };
    const struct entry *first = entries_from(analysis, since_us);

    for (const struct entry *e = first; e < entries_end(analysis) && e - first < LINES_MAX; e++) {
        const bool hiccup = entry_means(e, MEANS(WOKE)) && e->fact->long_us < US_PER_S;
        if (after.own == NULL && entry_is_of(e, member) && entry_means(e, ~MEANS_NOTHING) &&
            !hiccup)
            after.own = e;
        if (after.heard == NULL && (won == NULL || e >= won) && entry_hears(e, member))
            after.heard = e;
        if (after.own != NULL && (after.heard != NULL || entry_means(after.own, MEANS(START))))
            break;
    }

    return after;
}

bool contact_is_lost(const struct contact *self, const struct analysis *analysis, int64_t now_us) {
    const int64_t within_us = timing_notices_within_us(analysis);
    int64_t last_us = TIME_PAST;
    for (const struct suspicion *s = self->suspicion; s < self->suspicion + NODES_MAX; s++) {
        if (s->count == 0)
            continue;

        last_us = time_max(last_us, s->last_us);

        /* one suspicion is enough if the leader would have noticed but has written nothing since */
        const int64_t since_us = s->line[0]->at.to_us;
        const int64_t next_us = activity_next_us(&analysis->member[self->leader], since_us);
        if (within_us == TIME_NEVER || next_us == TIME_NEVER ||
            next_us <= time_max(now_us - US_PER_S, since_us + US_PER_S))
            continue;

        /* unless it only misses that member in turn, shortly before it ends */
        const struct entry *own = contact_aftermath(analysis, self->leader, since_us, NULL).own;
        if (own == NULL || !entry_means(own, MEANS(GONE)) || own->who != s - self->suspicion ||
            own->at.from_us - since_us > within_us)
            return true;
    }

    return contact_suspicions(self) >= timing_quorum_loss(analysis) &&
           last_us > now_us - timing_suspicion_lasts_us(analysis);
}
