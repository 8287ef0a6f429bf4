/* Which members have lost contact with a leader, and so suspect it. */
#include "logs/analyse/contact.h"

#include <stddef.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/rules.h"

enum {
    /* A member's report that it did not run for less than this says nothing about a failure.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    HICCUP_US = 1000000,
    /* A leader that writes nothing for longer than this after it was missed is silent.
     * Case: etcd, tests/transcripts/logs_special.txt
     * "A leader that is silent while it is missed". */
    SILENT_AFTER_US = 1000000,
};

/* Adds a line that shows a loss of contact to a suspicion, unless that has one of its kind. */
static void suspect(struct suspicion *self, const struct analysis *analysis,
                    const struct entry *entry) {
    /* Members need not log that contact is back, so an old suspicion expires.  Watchers do.
     * Case: Consul, Nomad or Vault, tests/logs/series/nomad "only A". */
    const bool is_old = entry->at.from_us - self->last_us > timing_suspicion_lasts_us(analysis);
    if (is_old && !entry->watcher && !(self->is_vacant && self->count > 0))
        self->count = 0;

    /* A member that is asked to take over was in contact until then.
     * Case: keepalived, tests/transcripts/logs_special.txt
     * "A member that is asked to take over". */
    if (entry_means(entry, MEANS(HANDED)))
        self->count = 0;
    self->is_vacant = (self->is_vacant && self->count > 0) || entry_means(entry, MEANS(VACANT));
    self->last_us = time_max(self->last_us, entry->last_us);

    /* Only the first line of each rule dates the failure.  After a request to take over, further
     * lines follow from that request. */
    for (int i = 0; i < self->count; i++) {
        const struct entry *known = self->line[i];
        if (known->fact->rule == entry->fact->rule || entry_means(known, MEANS(HANDED)))
            return;

        /* Only its first attempt at an election is timed by the failure.
         * Case: Consul, Nomad or Vault, tests/logs/series/consul. */
        if (entry_means(entry, MEANS_CAMPAIGN) && entry_means(known, MEANS_CAMPAIGN))
            return;
    }

    if (self->count < SUSPICION_LINES_MAX)
        self->line[self->count++] = entry;
}

/* Does this line of another member, or of a watcher, show that it has lost the leader? */
static bool suspects_leader(const struct contact *self, const struct entry *entry) {
    const bool names_leader = entry->who == self->leader;
    const bool names_nobody = entry->fact->names->who[0] == '\0';
    if (entry_means(entry, MEANS(MISSED) | MEANS(VACANT)))
        return names_leader || names_nobody;

    /* A closed connection without a name counts if the writer loses its leader with it.
     * Case: RabbitMQ, tests/transcripts/logs_story.txt "Several elections in one log: the". */
    if (entry_means(entry, MEANS(GONE)))
        return names_leader || (names_nobody && entry_means(entry, MEANS(LOST)));

    /* To follow it no longer is also what an orderly change looks like.  That counts only where the
     * leader has no log to tell.  A watcher would have said that it misses the leader.
     * Case: etcd, tests/logs/series/etcd-prevote-five. */
    if (entry_means(entry, MEANS(LOST)))
        return self->unlogged && !entry->watcher && (names_leader || names_nobody);

    /* A member that takes over or campaigns has given up its leader.  A watcher counts only by
     * the lines above. */
    return entry_means(entry, MEANS(HANDED) | MEANS_CAMPAIGN) && !entry->watcher;
}

/* A line that follows without a name is taken to mean this leader, unless that is down.
 * Case: ZooKeeper, tests/logs/runs/zookeeper-kept-zxid. */
static bool follows_leader(const struct contact *self, const struct analysis *analysis,
                           const struct entry *entry) {
    if (!entry_means(entry, MEANS(FOLLOWS)))
        return entry_names_in_passing(entry) && entry->who == self->leader;
    if (entry->who != NODE_NONE || entry->fact->names->who[0] != '\0')
        return entry->who == self->leader;

    return !contact_is_down(analysis, self->leader, entry->at);
}

/* A line of another member, or of the leader's own watcher about the leader. */
static void on_line_of_other(struct contact *self, const struct analysis *analysis,
                             const struct entry *entry) {
    struct suspicion *suspicion = &self->suspicion[entry->member];
    const bool follows = follows_leader(self, analysis, entry);

    /* Just after a connection closed, the writer may still follow what the leader had sent.
     * Case: RabbitMQ, tests/logs/series/rabbitmq "without C". */
    const bool just_closed = suspicion->count > 0 && entry_means(suspicion->line[0], MEANS(GONE)) &&
                             entry->at.from_us - suspicion->line[0]->at.to_us < READ_AFTER_CLOSE_US;

    /* To hear a member again does not show that it still leads, unless its own log would tell.
     * An unattended leader may itself have given up meanwhile.
     * Case: Pacemaker, tests/logs/runs/pacemaker-rejoin. */
    bool has_given_up = analysis->system->leading == LEADS_UNATTENDED;
    for (int i = 0; i < suspicion->count && !entry->watcher; i++)
        has_given_up |= entry_means(suspicion->line[i], MEANS_CAMPAIGN | MEANS(LOST));

    const struct member *leader = &analysis->member[self->leader];
    const bool would_tell =
        activity_covers(leader, entry->at.from_us) &&
        (suspicion->count == 0 || activity_covers(leader, suspicion->line[0]->at.from_us));
    const bool hears =
        entry_hears(entry, self->leader) &&
        (!has_given_up || entry_means(entry, MEANS(COPIES) | MEANS(RIVAL)) || would_tell);

    if (suspects_leader(self, entry))
        suspect(suspicion, analysis, entry);
    else if ((follows && !just_closed) || hears)
        suspicion->count = 0;

    if (follows || hears)
        self->unaware = set_without(self->unaware, entry->member);
    else if (entry_means(entry, MEANS(START)))
        self->unaware = set_with(self->unaware, entry->member);

    /* A log that has ended cannot take its suspicion back. */
    if (hears && leader->logs.to_us < entry->at.from_us)
        self->suspicion[self->leader].count = 0;
}

/* A line of the leader, or of its watcher about another member. */
static void on_line_of_leader(struct contact *self, const struct analysis *analysis,
                              const struct entry *entry) {
    /* Where it logs "I lead" at a fixed interval, each such line refutes all suspicions.
     * Case: Patroni, tests/transcripts/logs_story.txt "What members call themselves counts for". */
    if (entry_means(entry, MEANS(LEADS)) && analysis->system->heartbeat_us > 0) {
        *self = (struct contact){ .leader = self->leader,
                                  .clock = self->clock,
                                  .acted_until_us = entry->last_us,
                                  .heartbeat = entry };
    }

    if (entry->who == NODE_NONE || entry->who == self->leader)
        return;

    const bool misses = entry_means(entry, MEANS(MISSED) | MEANS(GONE));
    const bool hears = entry_means(entry, MEANS(HEARS));
    if (misses)
        self->missed = set_with(self->missed, entry->who);
    if (hears)
        self->missed = set_without(self->missed, entry->who);

    /* If it needs a majority, to miss a member is as bad as to be missed by it.
     * Case: Consul, Nomad or Vault, tests/logs/cases/nomad-4749. */
    if (leads_alone(analysis))
        return;
    if (misses && entry->last_us >= self->misses_count_us)
        suspect(&self->suspicion[entry->who], analysis, entry);
    else if (hears)
        self->suspicion[entry->who].count = 0;
}

void contact_update(struct contact *self, const struct analysis *analysis,
                    const struct entry *entry) {
    /* That a replica turns to the leader of its shard is the best sign of one without a log. */
    if (analysis->system->has_shards && entry_means(entry, MEANS(FOLLOWS)) &&
        entry->who == self->leader && !analysis->member[self->leader].has_log)
        self->acted_until_us = time_max(self->acted_until_us, entry->at.from_us);

    if (entry_means(entry, MEANS(ELECTED) | MEANS(VACANT)))
        self->replaced = true;

    if (entry->member != self->leader || (entry->watcher && entry->who == self->leader))
        on_line_of_other(self, analysis, entry);
    else
        on_line_of_leader(self, analysis, entry);
}

int contact_suspicions(const struct contact *self) {
    int count = 0;
    for (int i = 0; i < NODES_MAX; i++)
        count += self->suspicion[i].count > 0;
    return count;
}

bool contact_own_watcher_suspects(const struct contact *self) {
    return self->suspicion[self->leader].count > 0;
}

int contact_witnesses(const struct contact *self, const struct analysis *analysis) {
    int count = 0;
    for (uint8_t i = 0; i < analysis->members; i++)
        count += i != self->leader && analysis->member[i].has_log;
    return count;
}

int64_t contact_suspected_us(const struct contact *self) {
    int64_t last_us = TIME_PAST;
    for (int i = 0; i < NODES_MAX; i++) {
        if (self->suspicion[i].count > 0)
            last_us = time_max(last_us, self->suspicion[i].line[0]->at.from_us);
    }
    return last_us;
}

bool contact_is_in_doubt(const struct contact *self, const struct analysis *analysis,
                         int64_t now_us) {
    const int suspicions = contact_suspicions(self);
    if (suspicions == 0 || suspicions >= timing_quorum_loss(analysis))
        return suspicions > 0;

    for (uint8_t i = 0; i < analysis->members; i++) {
        if (self->suspicion[i].count == 0 && !set_has(self->unaware, i) &&
            activity_covers(&analysis->member[i], now_us))
            return false;
    }
    return true;
}

enum { ENTRIES_MAX = 5000 }; /* bounds the work for each failure */

static bool tells_something(const struct entry *entry) {
    /* A PAUSED line that states no duration (-1) is a hiccup, too. */
    const bool hiccup = entry_means(entry, MEANS(PAUSED)) && entry->fact->long_us < HICCUP_US;
    return entry_means(entry, ~MEANS_NOTHING) && !hiccup;
}

const struct entry *contact_next_line(const struct analysis *analysis, uint8_t member,
                                      int64_t since_us) {
    if (activity_last_us(&analysis->member[member], TIME_NEVER) < since_us)
        return NULL;

    const struct entry *first = entries_from(analysis, since_us);
    for (const struct entry *entry = first;
         entry < entries_end(analysis) && entry - first < ENTRIES_MAX; entry++) {
        if (entry_is_of(entry, member) && tells_something(entry))
            return entry;
    }

    return NULL;
}

bool contact_is_down(const struct analysis *analysis, uint8_t member, struct span at) {
    const struct entry *next = contact_next_line(analysis, member, at.to_us);
    return next != NULL && entry_means(next, MEANS(START)) &&
           activity_downtime(&analysis->member[member], next).from_us <= at.from_us;
}

struct aftermath contact_aftermath(const struct analysis *analysis, uint8_t member,
                                   int64_t since_us, const struct entry *won) {
    struct aftermath after = { .since_us = since_us,
                               .next_us = activity_next_us(&analysis->member[member], since_us) };

    const struct entry *first = entries_from(analysis, since_us);
    for (const struct entry *entry = first;
         entry < entries_end(analysis) && entry - first < ENTRIES_MAX; entry++) {
        if (after.own == NULL && entry_is_of(entry, member) && tells_something(entry))
            after.own = entry;
        if (after.heard == NULL && (won == NULL || entry >= won) && entry_hears(entry, member))
            after.heard = entry;

        /* After a restart, it no longer matters when others hear it. */
        if (after.own != NULL && (after.heard != NULL || entry_means(after.own, MEANS(START))))
            break;
    }

    return after;
}

/* Has the leader written nothing from when `member` began to suspect it until now_us, although it
 * would log being cut off and does write again later?  Then it did not run. */
static bool is_silent_since_suspected(const struct contact *self, const struct analysis *analysis,
                                      uint8_t member, int64_t now_us) {
    const int64_t notices_within_us = timing_notices_within_us(analysis);
    /* The caller makes sure that the member suspects the leader, so line[0] exists. */
    const int64_t suspected_us = self->suspicion[member].line[0]->at.to_us;
    const int64_t next_line_us = activity_next_us(&analysis->member[self->leader], suspected_us);

    /* It has said already that it has lost that member, or its log begins only later. */
    if (set_has(self->missed, member) ||
        !activity_covers(&analysis->member[self->leader], suspected_us))
        return false;

    /* The silence must last more than SILENT_AFTER_US, and to within that time of now_us. */
    if (notices_within_us == TIME_NEVER || next_line_us == TIME_NEVER ||
        next_line_us <= time_max(now_us - SILENT_AFTER_US, suspected_us + SILENT_AFTER_US))
        return false;

    /* If its next line, in due time, is that it has lost that member, the member had failed.
     * Case: etcd, tests/transcripts/logs_story.txt "A is cut off and campaigns". */
    const struct entry *next = contact_next_line(analysis, self->leader, suspected_us);
    return !(next != NULL && entry_means(next, MEANS(GONE)) && next->who == member &&
             next->at.from_us - suspected_us <= notices_within_us);
}

/* Would a majority, with the leader, have missed it by now_us if it had failed before `suspicion`,
 * and have they logged no change?  Case: etcd, tests/logs/runs/etcd-disruptive-member. */
static bool is_majority_content(const struct contact *self, const struct analysis *analysis,
                                const struct entry *suspicion, int64_t now_us) {
    const struct span silence = timing_delay(analysis, &analysis->system->silence);
    if (now_us - suspicion->at.from_us < span_length_us(silence))
        return false;

    struct node_set content = SET_EMPTY;
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        if (i != self->leader && self->suspicion[i].count == 0 && !set_has(self->unaware, i) &&
            activity_next_us(member, suspicion->at.from_us) < now_us - SILENT_AFTER_US / 2 &&
            activity_covers(member, suspicion->at.from_us) && activity_covers(member, now_us))
            content = set_with(content, i);
    }

    for (const struct entry *entry = suspicion;
         entry < entries_end(analysis) && entry->at.to_us < now_us; entry++) {
        if (entry_means(entry, MEANS_ROLE | MEANS(LOST) | MEANS(LEADERLESS) | MEANS(START)))
            content = set_without(content, entry->member);
    }

    return analysis->members - 1 - set_count(content) < timing_quorum_loss(analysis);
}

bool contact_is_lost(const struct contact *self, const struct analysis *analysis, int64_t now_us) {
    int64_t last_suspected_us = TIME_PAST;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (self->suspicion[i].count == 0)
            continue;

        /* It has just asked that member to take over.
         * Case: etcd, tests/logs/runs/etcd-switchover. */
        const struct entry *first = self->suspicion[i].line[0];
        if (entry_means(first, MEANS(HANDED)) && now_us - first->at.to_us < SILENT_AFTER_US)
            return false;

        last_suspected_us = time_max(last_suspected_us, self->suspicion[i].last_us);

        /* One suspicion is enough if the leader's own silence confirms it.
         * Case: Consul, Nomad or Vault, tests/logs/series/consul "without A". */
        if (is_silent_since_suspected(self, analysis, i, now_us) &&
            !is_majority_content(self, analysis, first, now_us))
            return true;
    }

    return contact_suspicions(self) >= timing_quorum_loss(analysis) &&
           last_suspected_us > now_us - timing_suspicion_lasts_us(analysis);
}
