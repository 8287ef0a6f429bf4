/* Who led, and until when it could act.
 *
 * A claim (claims.c) is a period in which a member believed that it led.  This file follows each
 * claim through the entries, the log lines that match a rule, and cuts it into tenures: unbroken
 * periods in which the leader could really act.  A tenure may end long before its claim does. */
#include "logs/analyse/tenures.h"

#include <stdlib.h>
#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/claims.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/contact.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/failure.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/proof.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* An excerpt begins at most this long before the line that it was taken for.
     * Case: ZooKeeper, tests/transcripts/logs/excerpts.txt "Two incidents a week apart". */
    LEAD_IN_US = 120000000,
    /* A leader that is replaced while it is in contact learns of that within this time.
     * Case: Patroni, tests/transcripts/logs_story.txt "What members call themselves counts for". */
    LEARNS_WITHIN_US = 300000,
    /* A shorter interruption does not end a tenure, and lines this close are about one event.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    BREAK_US = 1000000,
    /* A member that begins to copy from a leader later than this after its win is only catching up.
     * Case: MongoDB, tests/logs/series/mongodb. */
    FIRST_WRITE_US = 15000000,
    /* Members may miss a leader this long before the first line that names it.
     * Case: Consul, Nomad or Vault, tests/logs/series/consul "only B". */
    MISSED_BEFORE_NAMED_US = 2000000,
    /* A leader that runs logs something within this time of the others' loss of contact.
     * Case: Redis Cluster, tests/logs/runs/redis-cluster-unnoticed-pause. */
    REACTS_WITHIN_US = 5000000,
};

/* ---- the beginning of a tenure --------------------------------------------------------------- */

/* Are there logs of a whole cluster, three members or more, that all cover this time? */
static bool all_logs_cover(const struct analysis *analysis, int64_t t_us) {
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        if (!member->has_log || t_us < member->logs.from_us || t_us > member->logs.to_us)
            return false;
    }
    return analysis->members >= 3;
}

/* Did it lead already when the logs begin?  Such a tenure begins at an instant, the first line of a
 * log; any other whose election is not logged begins somewhere in a span. */
static bool led_from_the_start(const struct tenure *tenure) {
    return tenure->led_before && tenure->from.from_us == tenure->from.to_us;
}

/* Delays `tenure->ready`, when the winner could first act, by what other members log after the win.
 * A write needs members that copy it, and clients need watchers that tell them where to go. */
static void find_ready(const struct analysis *analysis, struct tenure *tenure) {
    const bool watched = analysis->system->leading == LEADS_WATCHED;
    struct span *ready = &tenure->ready;
    /* Wait only so long: for watchers, twice the time in which all learn of a new term. */
    const int64_t until_us =
        ready->to_us + (watched ? 2 * analysis->system->news_us : FIRST_WRITE_US);
    struct node_set joined = SET_EMPTY; /* those that name the winner or copy from it */

    for (const struct entry *entry = tenure->began; entry < entries_end(analysis); entry++) {
        if (entry->at.from_us >= until_us || entry == tenure->quit)
            break;
        if (entry_means(entry, MEANS(LEADER)) && entry->member != tenure->member)
            break;
        if (entry->who != tenure->member || set_has(joined, entry->member))
            continue;

        /* Clients may ask any watcher, so it may take until the last one names the winner.
         * Case: Redis with Sentinel, tests/logs/series/redis. */
        if (watched && entry->watcher && entry_means(entry, MEANS(NAMES))) {
            ready->to_us = time_max(ready->to_us, entry->at.to_us);
            joined = set_with(joined, entry->member);
            continue;
        }

        /* It can act after the first member copies from it, and surely when a majority does.
         * Case: MongoDB, tests/logs/series/mongodb. */
        if (entry_means(entry, MEANS(COPIES))) {
            /* For this meaning the rule's delay counts forward, from the line to the copying. */
            const struct span delay = timing_delay(analysis, &entry->fact->rule->delay);
            /* The first copy is a lower bound only if no missing log can hide an earlier one. */
            if (set_is_empty(joined) && all_logs_cover(analysis, tenure->from.to_us) &&
                all_logs_cover(analysis, entry->at.from_us))
                ready->from_us = time_max(ready->from_us, entry->at.from_us + delay.from_us);

            ready->to_us = time_max(ready->to_us, entry->at.to_us + delay.to_us);
            joined = set_with(joined, entry->member);
            /* The winner itself counts too. */
            if (set_count(joined) + 1 >= timing_quorum_loss(analysis))
                return;
        }
    }

    /* In a system whose rules know COPIES lines, the members that copied from it may have no log
     * here: allow them one election timeout.
     * Case: MongoDB, tests/logs/series/mongodb "only A". */
    if (rules_have_meaning(analysis->system, MEANS(COPIES)) &&
        !all_logs_cover(analysis, tenure->from.to_us))
        ready->to_us = time_max(ready->to_us, tenure->from.to_us + analysis->timeout.to_us);
}

/* ---- the end of a tenure --------------------------------------------------------------------- */

/* Follows one claim through the entries. */
struct tracker {
    struct analyzer *analyzer;
    struct analysis *analysis;
    const struct member *leader;
    const struct claim *claim;
    const struct claim *successor; /* the next claim that won an election, or NULL */
    struct tenure tenure;          /* the current one */
    const struct entry *unread;    /* the next entry to read */
    const struct entry *stopping;  /* the leader's line that it is asked to stop, or NULL */
    struct contact contact;        /* who has lost contact with the leader */
    int64_t followed_us;           /* when a member last said that it follows the leader */
    int64_t doubted_us;            /* since when no log vouches for the leader, or TIME_NEVER */
    int64_t read_us; /* when a member last read the name of the leader in a store that answered */
    int64_t store_failed_us[NODES_MAX]; /* when each last warned of that store, or 0 */
    bool was_unseen;                    /* the tenure before this one ended as unknown */
    struct node_set restarted;          /* the members that have started since */
    const struct entry *complaint;      /* the first since the leader's last line, or NULL */
    struct node_set complainers;        /* the members that have complained since then */
};

static struct span span_max(struct span a, struct span b) {
    return (struct span){ time_max(a.from_us, b.from_us), time_max(a.to_us, b.to_us) };
}

/* When a leader lost the contact for want of which it gives up in the line `quit`.  That was after
 * the last sign that all was well, and before its first warning since it last said "I lead".
 * Case: Patroni, tests/logs/series/patroni. */
static struct span find_loss_of_contact(struct tracker *self, const struct entry *quit) {
    struct analysis *analysis = self->analysis;
    const struct tenure *tenure = &self->tenure;
    const struct entry *first = entries_from(analysis, tenure->from.from_us);
    const struct entry *heartbeat = NULL; /* its last "I lead", with the repetitions … */
    int64_t said_us = TIME_PAST;          /* … and the time of the last of them */
    int64_t warned_us = TIME_PAST;        /* when it last warned */
    struct span lost = { tenure->led_before ? TIME_PAST : tenure->from.from_us, quit->at.to_us };

    for (const struct entry *entry = first; entry < quit; entry++) {
        if (!entry_is_of(entry, tenure->member))
            continue;

        /* A turn in which it has warned may end with "I lead" although the fault has begun, so
         * that line is no sign that all is well.  Of repeated lines, the first may still be one.
         * Case: Patroni, tests/transcripts/logs_special.txt "A leader that warns and leads on". */
        if (entry_means(entry, MEANS(LEADS)) && !entry_means(entry, MEANS(MISSED))) {
            if (warned_us <= said_us)
                lost.from_us = entry->last_us;
            lost.to_us = quit->at.to_us;
            said_us = entry->last_us;
            heartbeat = entry;
        } else if (entry_means(entry, MEANS(TROUBLE))) {
            if (heartbeat == NULL || entry->at.from_us >= said_us)
                lost.to_us = time_min(lost.to_us, entry->at.to_us);
            else
                lost.from_us = time_min(lost.from_us, heartbeat->at.from_us);
            warned_us = time_max(warned_us, entry->last_us);
        }
    }

    /* If its last "I lead" does not count, or there is none, the timeout may say more: it cannot
     * have held on for longer than the others wait for it. */
    const int64_t waited_us = timing_delay(analysis, &analysis->system->silence).to_us;
    if ((heartbeat == NULL || lost.from_us < said_us) &&
        lost.from_us < quit->at.from_us - waited_us) {
        lost.from_us = quit->at.from_us - waited_us;
        analysis->timeout_matters = true;
    }

    lost.from_us = time_min(lost.from_us, lost.to_us);
    return lost;
}

/* A leader that gives up for want of contact has led on for some time without it.  Sets `isolated`
 * if that may have begun before what is known so far; the tenure has ended already. */
static void date_isolation(struct tracker *self) {
    struct tenure *tenure = &self->tenure;
    const struct entry *quit = tenure->quit;
    if (tenure->ending != ENDING_PARTITIONED || quit == NULL || !entry_means(quit, MEANS(DOWN)))
        return;

    /* The delay of the rule has dated the fault, unless a heartbeat has cut that span short. */
    if (quit->fact->rule->delay.given && self->analysis->system->heartbeat_us == 0)
        return;

    const struct span lost = find_loss_of_contact(self, quit);
    if (tenure->isolated.to_us != 0)
        tenure->isolated.from_us = time_min(tenure->isolated.from_us, lost.from_us);
    else if (lost.from_us < tenure->until.from_us)
        tenure->isolated = (struct span){ lost.from_us, time_min(lost.to_us, tenure->until.to_us) };
}

/* A sign of life just before its end does not show that an unwatched leader had led again.  Makes
 * the tenure before that the current one, and returns its earliest end. */
static int64_t take_back_resumption(struct tracker *self) {
    struct tenure *tenure = &self->tenure;
    const struct tenure *before = &self->analysis->tenures.data[--self->analysis->tenures.count];
    tenure->from = before->from;
    tenure->ready = before->ready;
    tenure->began = before->began;
    tenure->resumed = before->resumed;
    tenure->led_before = before->led_before;
    return before->until.from_us;
}

/* Ends the current tenure within `until` and adds it to the analysis, with its times in order:
 * it begins, is ready to act, can no longer act, no longer claims to lead. */
static void finish(struct tracker *self, enum ending ending, struct span until) {
    struct tenure *tenure = &self->tenure;

    /* A leader whose election is not logged may have failed before the first line about it.
     * Case: etcd, tests/logs/cases/etcd-9668. */
    if (tenure->led_before) {
        const bool from_the_start = led_from_the_start(tenure);
        tenure->from.from_us = time_min(tenure->from.from_us, until.from_us);
        tenure->from.to_us =
            from_the_start ? tenure->from.from_us : time_min(tenure->from.to_us, until.to_us);
        tenure->ready = tenure->from;
    }

    if (self->was_unseen && ending_table[ending].inferred &&
        until.to_us - tenure->from.from_us < BREAK_US && !self->analyzer->no_memory)
        until.from_us = take_back_resumption(self);

    until.from_us = time_min(until.from_us, self->doubted_us);
    self->doubted_us = TIME_NEVER;
    self->was_unseen = ending == ENDING_UNKNOWN;
    tenure->ending = ending;
    tenure->until = span_max(until, span_at(tenure->from.from_us));
    if (tenure->resumed)
        tenure->from.to_us = time_min(tenure->from.to_us, tenure->until.to_us);
    tenure->ready.from_us = time_min(tenure->ready.from_us, tenure->until.from_us);
    tenure->ready.to_us = time_min(tenure->ready.to_us, tenure->until.to_us);
    tenure->claimed = span_max(tenure->claimed, tenure->until);
    date_isolation(self);
    self->analyzer->no_memory |= !list_add(&self->analysis->tenures, *tenure);
}

/* Ends the current tenure where the logs about it end: nothing shows that the leader failed. */
static void finish_open(struct tracker *self) {
    const int64_t unknown_us = self->claim->unknown_us;
    finish(self,
           time_min(unknown_us, self->doubted_us) != TIME_NEVER ? ENDING_UNKNOWN : ENDING_NONE,
           span_at(time_min(unknown_us, self->analysis->logs.to_us)));
}

/* Records that the leader was dead, frozen or cut off from the onset of its failure to until_us. */
static void add_absence(struct tracker *self, enum ending kind, const struct onset *onset,
                        int64_t until_us) {
    const struct absence absence = { self->tenure.member, kind, onset->at, until_us,
                                     onset->evidence };
    self->analyzer->no_memory |= !list_add(&self->analysis->absences, absence);
}

/* Ends the current tenure at the onset of a failure, which is over at back_us. */
static void finish_failed(struct tracker *self, enum ending ending, const struct onset *onset,
                          int64_t back_us) {
    self->tenure.ended = onset->evidence;
    self->tenure.clock = self->contact.clock;
    self->tenure.assumed = onset->assumed;
    self->tenure.noticed_us = onset->noticed_us;
    finish(self, ending, onset->at);

    /* A stop or a replacement is no failure of the member. */
    if (ending != ENDING_STOPPED && ending != ENDING_REPLACED && ending != ENDING_UNKNOWN &&
        onset->evidence != NULL)
        add_absence(self, ending, onset, back_us);
}

/* Begins another tenure of the same claim: the leader acts again, without an election.  `began` is
 * the line that shows it, or NULL. */
static void resume(struct tracker *self, struct span from, const struct entry *began) {
    const struct tenure previous = self->tenure;
    self->tenure = (struct tenure){ .member = previous.member,
                                    .term = previous.term,
                                    .from = from,
                                    .ready = from,
                                    .hearsay = previous.hearsay,
                                    .resumed = true,
                                    .other = NODE_NONE,
                                    .clock = previous.member,
                                    .began = began,
                                    .quit = self->claim->tenure.quit };
    self->contact = (struct contact){ .leader = previous.member,
                                      .clock = self->contact.clock,
                                      .misses_count_us = self->contact.misses_count_us,
                                      .acted_until_us = from.from_us };
}

/* Looks in [from, end) for the leader's line that it is asked to stop.  Is one known now? */
static bool find_stopping(struct tracker *self, const struct entry *from, const struct entry *end) {
    for (const struct entry *entry = from; entry < end && self->stopping == NULL; entry++) {
        if (entry_is_of(entry, self->tenure.member) && entry_means(entry, MEANS(STOPPING)))
            self->stopping = entry;
    }
    return self->stopping != NULL;
}

/* Why a leader that had not failed stepped down, judged by the lines around its `quit`, the line
 * that shows it.  Also sets the tenure's `reason`, and `other`, to whom it yielded. */
static enum ending explain_quit(struct tracker *self) {
    struct tenure *tenure = &self->tenure;
    const struct entry *quit = tenure->quit;
    enum ending ending = find_stopping(self, self->unread, quit) ? ENDING_STOPPED : ENDING_GAVE_WAY;
    tenure->reason = self->stopping;
    if (entry_means(quit, MEANS(FOLLOWS) | MEANS(NAMES) | MEANS(SEEKS)))
        tenure->other = quit->who;
    if (entry_means(quit, MEANS(STOP)))
        return ENDING_STOPPED;
    if (entry_means(quit, MEANS(DOWN)))
        return ENDING_PARTITIONED;

    const int64_t until_us = quit->at.to_us + BREAK_US;
    const struct entry *entry = entries_from(self->analysis, quit->at.from_us - BREAK_US);
    for (; entry < entries_end(self->analysis) && entry->at.from_us <= until_us; entry++) {
        const bool own = entry_is_of(entry, tenure->member);

        /* Another member says that it was asked to take over.
         * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
        if (!own && entry_means(entry, MEANS(HANDED))) {
            tenure->other = entry->member;
            return ending == ENDING_STOPPED ? ending : ENDING_RESIGNED;
        }

        /* Only the leader's own lines give a reason, and a stop or a resignation stands. */
        if (!own || ending != ENDING_GAVE_WAY)
            continue;

        /* The leader gives a reason of its own, for which the rule has words.
         * Case: Patroni, tests/transcripts/logs_story.txt
         * "What members call themselves counts for". */
        const bool gives_reason = entry_means(entry, MEANS(RESIGNS)) &&
                                  entry->fact->rule->words[0] != '\0' && tenure->other == NODE_NONE;

        /* Just before, it heard a higher term or a second leader.
         * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
        const bool higher_term = tenure->term == FACT_NO_TERM || entry->term > tenure->term;
        const bool hears_other = entry_means(entry, MEANS(RIVAL)) ||
                                 (entry_means(entry, MEANS(HEARS)) && entry->who != NODE_NONE &&
                                  !leads_alone(self->analysis));
        if (gives_reason) {
            ending = ENDING_RESIGNED;
            tenure->reason = entry;
        } else if (hears_other && higher_term && entry <= quit) {
            tenure->other = entry->who;
            tenure->reason = entry;
        }
    }

    return ending;
}

/* ---- interruptions: the leader continues, and no one else was elected ------------------------ */

/* Does the leader say here that it has not run for so long that its tenure was broken? */
static bool is_long_pause(const struct tracker *self, const struct entry *entry) {
    const int64_t pause_us = entry->fact->long_us;
    if (!entry_is_of(entry, self->tenure.member) || !entry_means(entry, MEANS(PAUSED)) ||
        pause_us < BREAK_US)
        return false;

    /* What such a leader has set up works on, and a pause that nobody can notice ends nothing.
     * Case: keepalived, tests/logs/cases/keepalived-short-pause. */
    const struct log_system *system = self->analysis->system;
    if (system->leading == LEADS_UNATTENDED &&
        pause_us < timing_delay(self->analysis, &system->silence).from_us)
        return false;

    /* A pause that began before the tenure did is not about it.
     * Case: keepalived, tests/logs/series/keepalived. */
    const int64_t paused_us = entry->at.to_us - pause_us;
    return self->tenure.led_before || paused_us + LEARNS_WITHIN_US > self->tenure.from.from_us;
}

/* Ends the current tenure at the onset of a failure, and begins the next at the line `back`. */
static void interrupt(struct tracker *self, enum ending ending, struct onset onset,
                      const struct entry *back) {
    /* The line that ends the claim belongs only to the claim's last tenure. */
    self->tenure.quit = NULL;
    finish_failed(self, ending, &onset, back->at.from_us);
    resume(self, back->at, back);
}

/* For a leader that logs "I lead" at a fixed interval; `previous` and `entry` are two such lines in
 * a row.  If some are missing between them, but too few to cost it the leadership, and it logged
 * nothing else either, it was frozen.  More may have been left out by whoever copied the log, so a
 * longer break in a regular series is only unknown.
 * Case: Patroni, tests/transcripts/logs_special.txt "A leader that skips a turn". */
static void check_missing_heartbeats(struct tracker *self, const struct entry *previous,
                                     const struct entry *entry) {
    const int64_t interval_us = timing_heartbeat_interval_us(self->analysis, previous);
    const int64_t pause_us = entry->at.from_us - previous->last_us;
    /* Some are missing if the pause lasted at least one and a half intervals. */
    if (pause_us < interval_us * 3 / 2)
        return;

    /* Did it write anything in between?  Lines within BREAK_US of a heartbeat belong to that. */
    const int64_t next_line_us = activity_next_us(self->leader, previous->last_us + BREAK_US);
    if (next_line_us < entry->at.from_us - BREAK_US)
        return;

    const struct onset onset = { .at = { previous->last_us, previous->last_us + interval_us },
                                 .evidence = previous };
    if (pause_us <= self->analysis->timeout.to_us + interval_us)
        interrupt(self, ENDING_PROBABLY_PAUSED, onset, entry);
    else if (pause_us < LONGEST_PAUSE_US && previous->fact->times > 2)
        interrupt(self, ENDING_UNKNOWN, onset, entry);
}

/* No log has watched the leader from `onset` until the line `back`.  Only the same term shows that
 * it has led on, or a watcher, which would learn of another leader. */
static void lose_sight(struct tracker *self, struct onset onset, const struct entry *back) {
    const struct analysis *analysis = self->analysis;
    const bool same_term = back->term != FACT_NO_TERM && back->term == self->tenure.term;
    const bool has_led_on = (back->watcher && !self->contact.replaced && !onset.closed) ||
                            (same_term && !leads_alone(analysis));
    if (has_led_on || back <= self->claim->tenure.began)
        return;

    /* A follower goes on naming a leader that has failed, so that shows no return.
     * Case: Consul, Nomad or Vault, tests/logs/series/consul "only B". */
    if (entry_names_in_passing(back)) {
        self->doubted_us = time_min(self->doubted_us, onset.at.from_us);
        return;
    }

    onset.at.to_us = time_max(onset.at.from_us, back->at.from_us);
    interrupt(self, ENDING_UNKNOWN, onset, back);

    /* A lock may have its name a turn before it is back, or be read a turn later.
     * Case: Patroni, tests/logs/series/patroni4 "only A". */
    struct span *from = &self->tenure.from;
    from->to_us += analysis->system->heartbeat_us;
    from->from_us -= time_min(analysis->system->heartbeat_us, span_length_us(onset.at));
    self->contact.acted_until_us = time_min(self->contact.acted_until_us, from->from_us);
}

/* If all that can tell of the leader have restarted since it was last followed, it may have been
 * down with them.  Case: Redis with Sentinel, tests/logs/runs/valkey-power-loss. */
static void check_restarts(struct tracker *self, const struct entry *entry) {
    if (entry_means(entry, MEANS(START)))
        self->restarted = set_with(self->restarted, entry->member);
    if (!entry_means(entry, MEANS(FOLLOWS) | MEANS(LOST)) || entry->who != self->tenure.member)
        return;

    bool is_watched = !self->tenure.hearsay && activity_covers(self->leader, entry->at.from_us);
    for (uint8_t i = 0; i < self->analysis->members; i++) {
        is_watched |= !set_has(self->restarted, i) &&
                      activity_covers(&self->analysis->member[i], entry->at.from_us) &&
                      !contact_is_down(self->analysis, i, entry->at);
    }

    const bool was_unseen = !is_watched && set_has(self->restarted, entry->member);
    if (entry_means(entry, MEANS(LOST))) {
        if (was_unseen && !entry->watcher)
            self->doubted_us = time_min(self->doubted_us, self->followed_us);
        return;
    }

    if (was_unseen)
        lose_sight(self, (struct onset){ .at = span_at(self->followed_us) }, entry);
    self->restarted = SET_EMPTY;
    self->followed_us = entry->last_us;
}

/* Returns until when the repetitions of a line are not followed within_us by a warning of its
 * writer. */
static int64_t untroubled_until_us(const struct analysis *analysis, const struct entry *line,
                                   int64_t within_us) {
    for (const struct entry *entry = line;
         entry < entries_end(analysis) && entry->at.from_us <= line->last_us + within_us; entry++) {
        if (entry->member == line->member && entry_means(entry, MEANS(TROUBLE)))
            return entry->at.from_us - within_us;
    }

    return line->last_us;
}

/* A member that does not reach the store of the lock goes on naming the leader from its cache.
 * Case: Patroni, tests/logs/runs/patroni-cached-leader. */
static void check_stale_names(struct tracker *self, const struct entry *entry) {
    const struct analysis *analysis = self->analysis;
    if (analysis->system->heartbeat_us == 0 || activity_covers(self->leader, entry->at.from_us))
        return;

    const int64_t lasts_us = timing_delay(analysis, &analysis->system->silence).to_us;
    int64_t *failed_us = &self->store_failed_us[entry->member];
    if (entry_means(entry, MEANS(TROUBLE))) {
        *failed_us = time_max(*failed_us, entry->last_us);
        if (entry->last_us > self->read_us)
            self->doubted_us = time_min(self->doubted_us, self->read_us - lasts_us);
    }

    if (!entry_means(entry, MEANS(FOLLOWS)) || entry->who != self->tenure.member)
        return;

    const int64_t read_us = untroubled_until_us(analysis, entry, lasts_us / 2);
    if (read_us < entry->at.from_us || read_us - lasts_us <= *failed_us)
        return;

    /* The repetitions of this line may have begun while the store was still out of reach.
     * Case: Patroni, tests/logs/runs/patroni-long-cache. */
    const int64_t fresh_us = time_max(entry->at.from_us, *failed_us);
    if (self->doubted_us != TIME_NEVER && fresh_us - self->read_us > lasts_us) {
        lose_sight(self, (struct onset){ .at = span_at(self->doubted_us) }, entry);
        if (self->tenure.began == entry)
            self->tenure.from.to_us += fresh_us - entry->at.from_us;
    }

    self->doubted_us = TIME_NEVER;
    self->read_us = time_max(self->read_us, read_us);
}

/* A suspicion that `entry` renews after it has expired was never refuted.
 * Case: Vault, tests/logs/runs/vault-silent-follower. */
static void check_expiry(struct tracker *self, const struct contact *before,
                         const struct entry *entry) {
    const struct analysis *analysis = self->analysis;
    const struct suspicion *former = &before->suspicion[entry->member];
    if (former->count == 0 || self->contact.suspicion[entry->member].line[0] != entry ||
        entry_means(entry, MEANS(HANDED)))
        return;
    if (activity_covers(self->leader, entry->at.from_us) ||
        !contact_is_in_doubt(before, analysis, former->last_us))
        return;

    const int64_t unnoticed_us = timing_delay(analysis, &analysis->system->silence).to_us;
    self->doubted_us = time_min(self->doubted_us, former->line[0]->at.from_us - unnoticed_us);
}

/* A majority had lost the leader, as `lost` records, and hears it again with the line `back`.
 * Interrupts the tenure if the leader really could not act meanwhile. */
static void on_contact_regained(struct tracker *self, const struct contact *lost,
                                const struct entry *back) {
    const struct analysis *analysis = self->analysis;

    /* This may have been no failure at all, so it must not count as a measure of the timeout. */
    const struct span measured_timeout = self->analyzer->measured_timeout;
    /* No report of its own and no win dates the failure. */
    struct onset onset = failure_onset(self->analyzer, lost, NULL, NULL, back->at.to_us);
    const enum ending ending = failure_diagnose(analysis, lost, &onset, back, NULL).ending;
    self->analyzer->measured_timeout = measured_timeout;

    /* A running leader that acts alone was not hindered, and one that would have logged the loss of
     * its majority has not lost it.
     * Case: Redis with Sentinel, tests/logs/series/redis. */
    const bool unhindered =
        leads_alone(analysis) || timing_notices_within_us(analysis) != TIME_NEVER;
    if (!activity_covers(self->leader, onset.at.to_us) ||
        !activity_covers(self->leader, back->at.from_us - BREAK_US)) {
        lose_sight(self, onset, back);
        return;
    }

    /* One that acts alone, but would log that it is cut off, was running only if it wrote lines.
     * Case: Redis Cluster, tests/logs/runs/redis-cluster-paused-winner. */
    const bool was_silent =
        leads_alone(analysis) && rules_have_meaning(analysis->system, MEANS(DOWN)) &&
        ending == ENDING_SILENT &&
        activity_next_us(self->leader, onset.at.to_us) > back->at.from_us - BREAK_US;
    if (back->at.from_us - onset.at.to_us >= BREAK_US &&
        (ending == ENDING_PROBABLY_PAUSED || was_silent || !unhindered))
        interrupt(self, ending, onset, back);
}

/* Does another member say here that it has lost the leader or, as the leader of another shard, the
 * cluster? */
static bool is_complaint(const struct tracker *self, const struct entry *entry) {
    if (set_has(self->analysis->other_shards, entry->member))
        return (entry->fact->rule->means & MEANS(DOWN)) != 0;

    return entry->who == self->tenure.member && entry_means(entry, MEANS(MISSED));
}

/* Has any member written lines in this period without complaining? */
static bool is_anyone_content(const struct tracker *self, struct span period) {
    for (uint8_t i = 0; i < self->analysis->members; i++) {
        if (!set_has(self->complainers, i) &&
            activity_next_us(&self->analysis->member[i], period.from_us) < period.to_us)
            return true;
    }

    return false;
}

/* Has a member found in this period that it cannot reach a majority? */
static bool is_quorum_missed(const struct analysis *analysis, struct span period) {
    for (size_t i = 0; i < analysis->warnings.count; i++) {
        const struct entry *warning = &analysis->warnings.data[i];
        if (warning->last_us >= period.from_us && warning->at.from_us <= period.to_us &&
            text_equal(warning->fact->rule->cause->name, "no-quorum"))
            return true;
    }

    return false;
}

/* The leader has written nothing from the first complaint until about the line `back`.  If a
 * majority has complained, it fell silent.  If fewer have, but the others are silent and out of
 * reach as well, it is unknown whether it led.
 * Case: repmgr, tests/logs/runs/repmgr-unnoticed-pause. */
static void doubt_silence(struct tracker *self, struct span silence, const struct entry *back) {
    const struct analysis *analysis = self->analysis;
    const bool by_majority = set_count(self->complainers) >= timing_quorum_loss(analysis);
    const struct span inside = { silence.from_us, silence.to_us - BREAK_US };
    if (silence.to_us - silence.from_us < REACTS_WITHIN_US)
        return;
    if (!by_majority && (is_anyone_content(self, inside) || !is_quorum_missed(analysis, inside)))
        return;

    const int64_t noticed_us = timing_delay(analysis, &analysis->system->silence).to_us;
    const int64_t from_us =
        time_max(activity_last_us(self->leader, silence.from_us), silence.from_us - noticed_us);
    const struct onset onset = { .at = { from_us, silence.from_us }, .evidence = self->complaint };
    interrupt(self, by_majority ? ENDING_SILENT : ENDING_UNKNOWN, onset, back);

    /* It need not log that it is back. */
    self->tenure.from = silence;
    self->tenure.ready = silence;
}

/* Members that cannot reach each other reach no verdict on a leader that acts alone.  Then their
 * complaints and its own silence are all that shows its failure. */
static void check_missed(struct tracker *self, const struct entry *entry) {
    const struct analysis *analysis = self->analysis;
    if (analysis->system->leading != LEADS_ALONE || analysis->system->heartbeat_us > 0)
        return;

    if (self->complaint != NULL) {
        const int64_t since_us = self->complaint->at.to_us;
        const int64_t writes_us = activity_next_us(self->leader, since_us);
        const bool has_verdict = self->contact.replaced ||
                                 contact_is_in_doubt(&self->contact, analysis, entry->at.from_us);
        const bool is_back = writes_us <= entry->at.to_us;
        if (is_back && !has_verdict && !entry_means(entry, MEANS(START)))
            doubt_silence(self, (struct span){ since_us, writes_us }, entry);

        if (is_back || entry_hears(entry, self->tenure.member)) {
            self->complaint = NULL;
            self->complainers = SET_EMPTY;
        }
    }

    if (is_complaint(self, entry) && activity_covers(self->leader, entry->at.from_us)) {
        self->complainers = set_with(self->complainers, entry->member);
        if (self->complaint == NULL)
            self->complaint = entry;
    }
}

/* Reads the entries before `end`, whose time is end_us: the leader's stepping down, its successor's
 * win, or the end of all entries.  Keeps `contact` up to date, and cuts the tenure wherever the
 * leader was interrupted and then went on. */
static void track_until(struct tracker *self, const struct entry *end, int64_t end_us) {
    const struct analysis *analysis = self->analysis;
    struct contact *contact = &self->contact;

    for (; self->unread < end; self->unread++) {
        const struct entry *entry = self->unread;
        /* The leader goes on for more than a moment after this line. */
        const bool leads_on = entry->at.to_us + BREAK_US < end_us || end == entries_end(analysis);
        (void)find_stopping(self, entry, entry + 1);
        check_restarts(self, entry);
        check_stale_names(self, entry);
        check_missed(self, entry);

        /* It logs that it was paused, and still leads afterwards.
         * Case: keepalived, tests/logs/cases/keepalived-1955. */
        if (is_long_pause(self, entry) && leads_on) {
            /* The pause may have begun long before the first line. */
            if (contact->acted_until_us < self->leader->logs.from_us)
                contact->acted_until_us =
                    time_min(contact->acted_until_us, entry->at.from_us - entry->fact->long_us);

            const struct onset onset =
                failure_onset(self->analyzer, contact, entry, NULL, entry->at.to_us);
            interrupt(self, ENDING_PAUSED, onset, entry);
        }

        /* It is missed, and its own watcher, which has missed nobody, finds that it did not run. */
        if (entry->watcher && entry->member == contact->leader && leads_on &&
            entry_means(entry, MEANS(TROUBLE)) && contact_suspicions(contact) > 0 &&
            set_is_empty(contact->missed) && !contact_own_watcher_suspects(contact)) {
            contact->replaced = true;
            const struct onset onset =
                failure_onset(self->analyzer, contact, NULL, NULL, entry->at.to_us);
            interrupt(self, ENDING_SILENT, onset, entry);
        }

        if (contact->heartbeat != NULL && entry_is_of(entry, contact->leader) &&
            entry_means(entry, MEANS(LEADS)))
            check_missing_heartbeats(self, contact->heartbeat, entry);

        /* The others had lost it and hear it again.
         * Case: ZooKeeper, tests/logs/series/zookeeper-2 "C jumps -90 s". */
        const struct contact before = *contact;
        contact_update(contact, analysis, entry);
        check_expiry(self, &before, entry);

        /* Contact that returns only to depose the leader does not undo its failure. */
        if (!leads_on && contact_suspicions(contact) < contact_suspicions(&before) &&
            contact_suspected_us(&before) < entry->at.from_us - BREAK_US &&
            (contact_is_lost(&before, analysis, entry->at.from_us) ||
             (before.unlogged && contact_is_in_doubt(&before, analysis, entry->at.from_us))))
            *contact = before;

        /* A leader with heartbeats is judged by those instead, above. */
        const bool runs_again =
            contact_own_watcher_suspects(&before) && !contact_own_watcher_suspects(contact);
        if (leads_on && contact->heartbeat == NULL &&
            contact_is_in_doubt(&before, analysis, entry->at.from_us) &&
            (runs_again || !contact_is_in_doubt(contact, analysis, entry->at.from_us)))
            on_contact_regained(self, &before, entry);
    }
}

/* ---- one claim ------------------------------------------------------------------------------- */

/* The line in which the leader, running again after end_us, says that it was paused since before
 * then; or NULL. */
static const struct entry *find_pause(const struct tracker *self, int64_t end_us) {
    int64_t runs_again_us = activity_next_us(self->leader, end_us);
    if (self->tenure.quit != NULL)
        runs_again_us = time_min(runs_again_us, self->tenure.quit->at.to_us);

    /* With coarse stamps, its last line may be in the second that ends at end_us.
     * Case: keepalived, tests/logs/runs/keepalived-all-paused. */
    const int64_t until_us = runs_again_us != TIME_NEVER ? runs_again_us + BREAK_US : end_us;
    const struct entry *entry = entries_from(self->analysis, end_us - BREAK_US - US_PER_S);
    for (; entry < entries_end(self->analysis) && entry->at.from_us <= until_us; entry++) {
        if (is_long_pause(self, entry) && entry->at.to_us + BREAK_US >= end_us &&
            (self->tenure.began == NULL || entry > self->tenure.began || !self->tenure.resumed) &&
            entry->at.from_us - entry->fact->long_us < end_us)
            return entry;
    }

    return NULL;
}

/* The line in which the leader stepped down; NULL if there is none, or only a restart shows that
 * its claim has ended. */
static const struct entry *step_down_line(const struct tenure *tenure) {
    return tenure->quit != NULL && !entry_means(tenure->quit, MEANS(START)) ? tenure->quit : NULL;
}

/* Does the leader say that it leads between this time and the end of its claim? */
static bool says_it_leads_since(const struct tracker *self, int64_t from_us) {
    for (const struct entry *entry = entries_from(self->analysis, from_us);
         entry < self->tenure.quit; entry++) {
        if (entry_is_of(entry, self->tenure.member) && entry_means(entry, MEANS(LEADS)))
            return true;
    }

    return false;
}

/* Another member has won at won_us, and this leader has not learned of it.  It needs no majority,
 * so it acts whenever it runs.  `onset` and `how` tell when and how it seems to have failed.  True:
 * its claim is finished.  Returns false if it goes on, or runs again, beside the winner. */
static bool finish_leading_alone(struct tracker *self, struct onset *onset, struct diagnosis how,
                                 int64_t won_us) {
    struct tenure *tenure = &self->tenure;
    const struct entry *step_down = step_down_line(tenure);
    const int64_t quit_us = tenure->quit != NULL ? tenure->quit->at.to_us : TIME_NEVER;
    /* When it was last seen running.  If only a restart ends its claim, the lines just before
     * that one belong to the new process. */
    const int64_t last_alive_us =
        step_down != NULL ? quit_us : activity_last_us(self->leader, quit_us - BREAK_US);

    /* Nothing failed: this is a manual failover that it knows nothing about yet.
     * Case: Redis with Sentinel, tests/logs/series/redis "only A". */
    if (how.ending == ENDING_REPLACED && onset->at.from_us >= won_us - BREAK_US &&
        step_down != NULL && !tenure->hearsay)
        return false;

    /* The winner gives way again at once, while this one runs. */
    const struct entry *yields = step_down_line(&self->successor->tenure);
    if (how.ending == ENDING_REPLACED && yields != NULL && yields->at.from_us <= won_us &&
        last_alive_us >= yields->at.from_us)
        return false;

    /* It is cut off but alive, and leads on for its side of the network.
     * Case: keepalived, tests/logs/cases/keepalived-1686.
     * An unfenced one has no reason to log more.  Case: repmgr, tests/logs/cases/repmgr-run-cut. */
    const bool runs_on = self->analysis->system->is_unfenced && tenure->quit == NULL;
    if (how.ending == ENDING_PARTITIONED &&
        (last_alive_us >= won_us || runs_on || how.line != NULL || tenure->hearsay)) {
        if (tenure->isolated.to_us == 0)
            tenure->isolated = onset->at;
        add_absence(self, ENDING_PARTITIONED, onset, time_min(how.back.to_us, quit_us));
        return false;
    }

    /* It seemed cut off, but its lines end before the other has won: it may as well be dead.
     * Case: keepalived, tests/transcripts/logs_special.txt
     * "A leader whose log ends just before the next win". */
    if (how.ending == ENDING_PARTITIONED) {
        how.ending = ENDING_SILENT;
        onset->at = (struct span){ time_max(onset->at.from_us, last_alive_us), won_us };
        onset->noticed_us = 0;
    }

    /* If even its own watcher missed it, it did not run.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Sentinels alone: what their servers did". */
    const bool cause_unknown = how.ending == ENDING_SILENT || how.ending == ENDING_REPLACED;
    const bool did_not_run = how.ending == ENDING_PROBABLY_PAUSED || how.ending == ENDING_PAUSED ||
                             (cause_unknown && contact_own_watcher_suspects(&self->contact));

    /* It acts again if it is back for a while before it steps down.
     * Case: Kubernetes leases, tests/logs/series/kubernetes. */
    const int64_t learns_us = time_plus(how.back.to_us, step_down != NULL ? LEARNS_WITHIN_US : 0);

    /* One that logs each turn, and just turns up as a follower, may have restarted in lines that
     * were left out.  Case: Patroni, tests/transcripts/logs/excerpts.txt "A restart that a search
     * left out". */
    const bool turns_up_following = self->analysis->system->heartbeat_us > 0 && step_down != NULL &&
                                    entry_means(step_down, MEANS(FOLLOWS)) &&
                                    !says_it_leads_since(self, won_us);
    const bool never_says_so = turns_up_following || (tenure->hearsay && step_down != NULL &&
                                                      entry_is_of(step_down, tenure->member));
    const bool resumes = !never_says_so && (did_not_run || (cause_unknown && step_down != NULL)) &&
                         learns_us <= last_alive_us;
    /* The line that ends the claim belongs only to the claim's last tenure. */
    if (resumes)
        tenure->quit = NULL;

    /* It may have run all along, and then it claimed to lead until it shows up again.
     * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
    if (cause_unknown && !did_not_run && step_down != NULL)
        tenure->claimed = (struct span){ onset->at.from_us, resumes ? how.back.from_us : quit_us };

    /* What an unattended leader has set up stays while only its process is away.  It was still
     * there if the leader takes it down afterwards. */
    if (self->analysis->system->leading == LEADS_UNATTENDED && !cause_unknown && step_down != NULL)
        tenure->claimed = (struct span){ onset->at.from_us, resumes ? how.back.from_us : quit_us };

    /* An unfenced one that only fell silent may lead on for as long as the logs go. */
    if (cause_unknown && runs_on)
        tenure->claimed = (struct span){ onset->at.from_us, self->analysis->logs.to_us };

    finish_failed(self, how.ending, onset, how.back.to_us);
    if (!resumes)
        return true;

    self->unread = entries_from(self->analysis, how.back.from_us);

    /* A log that begins only after the win does not show since when it has led again.
     * Case: repmgr, tests/logs/runs/repmgr-switchovers. */
    const bool is_unseen = self->leader->has_log && self->leader->logs.from_us > won_us;
    resume(self, how.back, how.line);
    if (is_unseen && (how.line == NULL || !entry_means(how.line, MEANS(RIVAL) | MEANS(COPIES)))) {
        tenure->from =
            (struct span){ won_us, time_max(how.back.to_us, self->leader->logs.from_us) };
        tenure->ready = tenure->from;
    }
    return false;
}

/* If the leader wrote this line after a silence in which it may have been paused, returns when that
 * silence began.  Otherwise returns TIME_NEVER. */
static int64_t silent_since_us(const struct tracker *self, const struct entry *line) {
    return time_max(proof_silence_before(self->leader, line).from_us, self->contact.acted_until_us);
}

/* Ends the tenure of a leader that failed before it stepped down, if it ever did.
 *   own_report  its own line that it was paused or has lost contact, or NULL
 *   end         the line that ends its claim or its successor's win, whichever is first; or NULL
 * True: its claim is finished.  False: it goes on beside the winner. */
static bool finish_by_failure(struct tracker *self, const struct entry *own_report,
                              const struct entry *end, int64_t end_us) {
    struct tenure *tenure = &self->tenure;
    const struct entry *step_down = step_down_line(tenure);
    const struct entry *restart = step_down == NULL ? tenure->quit : NULL;
    const bool ends_by_win = self->successor != NULL && end == self->successor->tenure.began;
    const struct entry *won = ends_by_win ? end : NULL;

    /* When and how it failed, going by the other members' lines.  A leader that was asked to
     * stop could act until then. */
    if (self->stopping != NULL)
        self->contact.acted_until_us = self->stopping->at.from_us;
    struct onset onset = failure_onset(self->analyzer, &self->contact, own_report, won, end_us);
    struct diagnosis how = failure_diagnose(self->analysis, &self->contact, &onset, won, restart);
    if (onset.evidence == NULL)
        onset.evidence = end;

    /* What it says itself counts for more: that it was asked to stop (case: RabbitMQ,
     * tests/logs/series/rabbitmq), that it was paused (case: keepalived,
     * tests/logs/series/keepalived), or that it gave up for want of contact (case: Patroni,
     * tests/logs/cases/patroni-1521). */
    if (self->stopping != NULL)
        how = (struct diagnosis){ ENDING_STOPPED, span_at(TIME_NEVER), .line = NULL };
    else if (own_report != NULL && entry_means(own_report, MEANS(PAUSED)))
        how = (struct diagnosis){ ENDING_PAUSED, own_report->at, .line = own_report };
    else if (own_report != NULL && own_report == end && how.ending != ENDING_PROBABLY_PAUSED)
        how.ending = ENDING_PARTITIONED;

    const struct entry *gives_up =
        own_report != NULL || leads_alone(self->analysis) ? own_report : step_down;
    if (how.ending == ENDING_PARTITIONED && gives_up != NULL &&
        !proof_of_running(self->analysis, tenure, gives_up, onset.at)) {
        const bool is_logged = activity_covers(self->leader, gives_up->at.from_us - BREAK_US);
        const int64_t ran_us =
            is_logged ? silent_since_us(self, gives_up) : self->contact.acted_until_us;
        if (won == NULL)
            onset.at.from_us = time_min(onset.at.from_us, ran_us);
        how = (struct diagnosis){ ENDING_SILENT, gives_up->at, .line = NULL };
    }

    /* A missing part of its log shows neither a pause, nor that it led again afterwards. */
    const struct span away = { onset.at.from_us, how.back.from_us };
    if (own_report == NULL && how.ending != ENDING_STOPPED &&
        activity_is_missing(self->leader, away) && self->leader->missing.from_us < onset.at.to_us)
        how = (struct diagnosis){ ENDING_SILENT, span_at(TIME_NEVER), .line = NULL };

    tenure->reason = how.ending == ENDING_PAUSED ? own_report : self->stopping;
    if (how.ending == ENDING_SILENT && how.until_restart)
        tenure->reason = how.line;
    if (how.ending == ENDING_REPLACED && won != NULL)
        tenure->other = self->successor->tenure.member;

    if (leads_alone(self->analysis) && won != NULL)
        return finish_leading_alone(self, &onset, how, end_us);

    /* A leader that needs no majority, and is only cut off, still leads when the logs end.
     * Case: Redis with Sentinel, tests/transcripts/logs_special.txt
     * "A master that is cut off and not replaced". */
    if (leads_alone(self->analysis) && end == NULL && how.ending == ENDING_PARTITIONED) {
        finish_open(self);
        return true;
    }

    /* One that was cut off believed that it led until it stepped down.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    if (step_down != NULL && how.ending == ENDING_PARTITIONED)
        tenure->claimed = step_down->at;

    /* One that fell silent for an unknown reason may have.
     * Case: RabbitMQ, tests/transcripts/logs_story.txt "Several elections in one log: the". */
    if (step_down != NULL && (how.ending == ENDING_SILENT || how.ending == ENDING_REPLACED))
        tenure->claimed.to_us = step_down->at.to_us;
    finish_failed(self, how.ending, &onset, how.back.to_us);
    return true;
}

/* The logs end without a successor.  Do they show that the leader is lost all the same? */
static bool is_lost_at_the_end(const struct tracker *self) {
    const int suspicions = contact_suspicions(&self->contact);
    if (suspicions == 0)
        return false;

    /* A leader that would log giving up, and writes on without doing so, has its majority. */
    const struct analysis *analysis = self->analysis;
    if (!leads_alone(analysis) && timing_notices_within_us(analysis) != TIME_NEVER &&
        !self->tenure.hearsay && !self->contact.replaced &&
        activity_next_us(self->leader, contact_suspected_us(&self->contact)) != TIME_NEVER)
        return false;

    /* A majority misses it, or its place is known to be vacant.  One member that misses it may
     * itself be cut off.
     * Case: Redis with Sentinel, tests/logs/cases/redis-7145. */
    return suspicions >= timing_quorum_loss(self->analysis) || self->contact.replaced;
}

/* Ends the tenure of a leader whose manager has found the server gone, in the line `quit`.  That
 * happened after it last said that it leads.
 * Case: Patroni, tests/logs/cases/patroni-run-crash. */
static void finish_crashed(struct tracker *self, const struct entry *quit) {
    const struct span delay = timing_delay(self->analysis, &quit->fact->rule->delay);
    const int64_t from_us = time_max(quit->at.from_us - delay.to_us, self->contact.acted_until_us);
    self->tenure.ended = quit;
    self->tenure.reason = quit;
    finish(self, ENDING_DIED, (struct span){ time_min(from_us, quit->at.to_us), quit->at.to_us });
}

/* A leader that really misses its majority gives up in due time.  Returns from when on its own
 * complaints can therefore date its failure.  Case: Vault, tests/logs/runs/vault-slow-heartbeats.
 */
static int64_t misses_count_us(const struct tracker *self) {
    const struct entry *quit = self->claim->tenure.quit;
    const int64_t within_us = timing_notices_within_us(self->analysis);
    if (within_us == TIME_NEVER)
        return TIME_PAST;

    return quit != NULL && entry_means(quit, MEANS(DOWN)) ? quit->at.from_us - within_us
                                                          : TIME_NEVER;
}

/* The former leader, if it was cut off or had not stepped down when this one was first seen.  It
 * would not miss this one.  Case: Vault, tests/logs/runs/vault-two-pauses. */
static struct node_set unaware_predecessor(const struct tracker *self) {
    const struct analysis *analysis = self->analysis;
    if (analysis->tenures.count == 0 || leads_alone(analysis))
        return SET_EMPTY;

    const struct tenure *former = &analysis->tenures.data[analysis->tenures.count - 1];
    const bool is_unaware =
        former->member != self->tenure.member && former->quit != NULL &&
        (former->quit > self->claim->tenure.began || former->ending == ENDING_PARTITIONED);
    return is_unaware ? set_of(former->member) : SET_EMPTY;
}

/* Forgets who missed the leader, to track it afresh up to end_us.  `won` is the line that shows its
 * successor's win, or NULL. */
static void reset_contact(struct tracker *self, const struct entry *won, int64_t end_us) {
    const struct tenure *tenure = &self->tenure;

    /* A leader that the first lines name may have failed before them.
     * Case: etcd, tests/logs/cases/etcd-9668. */
    const int64_t acted_us =
        tenure->from.from_us - (led_from_the_start(tenure) ? STALE_NAME_US : 0);
    const bool has_own_lines = activity_next_us(self->leader, end_us - STALE_NAME_US) != TIME_NEVER;
    self->contact =
        (struct contact){ .leader = tenure->member,
                          .clock = won != NULL ? won->member : tenure->member,
                          .acted_until_us = time_max(self->contact.acted_until_us, acted_us),
                          .misses_count_us = misses_count_us(self),
                          .unaware = unaware_predecessor(self),
                          .unlogged = tenure->hearsay && !has_own_lines,
                          .won_before =
                              self->successor != NULL && self->successor->tenure.led_before };
}

/* Did the leader step down before its successor won, or right after?  Either line may be NULL. */
static bool stepped_down_in_time(const struct tracker *self, const struct entry *step_down,
                                 const struct entry *won) {
    if (step_down == NULL)
        return false;
    /* Entries are sorted by time in one array, so their addresses give their order. */
    if (won == NULL || step_down <= won)
        return true;

    bool assumed = false;
    const struct span on_winners_clock =
        clocks_convert(self->analyzer, step_down->at, step_down->member, won->member, &assumed);
    return on_winners_clock.from_us <= won->at.to_us + LEARNS_WITHIN_US;
}

/* Until when a leader acted that stepped down in time: until that line, unless it may have been
 * away before.  `won` is the line that shows its successor, or NULL. */
static struct span date_quit(struct tracker *self, enum ending ending, const struct entry *won) {
    const struct entry *quit = self->tenure.quit;
    struct span until = quit->at;

    /* It has slept through a whole election, or been cut off from it.  Missing heartbeats do not
     * show that, for people leave them out.  Case: Patroni, tests/logs/cases/patroni-2779. */
    if (ending == ENDING_GAVE_WAY && won == quit && self->contact.won_before &&
        self->analysis->system->heartbeat_us == 0)
        until.from_us = time_min(until.from_us, silent_since_us(self, quit));

    /* Only others tell that it led.  Either they may have been missing it, or its log begins when
     * it is a follower already. */
    const bool is_unwatched =
        !self->tenure.resumed && !activity_covers(self->leader, quit->at.from_us - BREAK_US);
    const uint64_t follows =
        MEANS_CAMPAIGN | MEANS(FOLLOWS) | MEANS(LOST) | MEANS(RIVAL) | MEANS(LEADERLESS);
    if (entry_is_of(quit, self->tenure.member)
            ? self->tenure.hearsay && entry_means(quit, follows)
            : contact_suspicions(&self->contact) > 0 || is_unwatched)
        until.from_us = time_min(until.from_us, self->contact.acted_until_us);

    return until;
}

/* A leader steps down before it campaigns or loses another.  If this one turns up doing so after
 * a long silence, lines are missing.  Returns when that silence began, or else TIME_NEVER. Case:
 * ZooKeeper, tests/transcripts/logs/excerpts.txt "Two incidents a week apart". */
static int64_t left_off_us(const struct tracker *self) {
    const struct entry *quit = self->claim->tenure.quit;
    if (quit == NULL || !entry_is_of(quit, self->tenure.member) ||
        !entry_means(quit, MEANS_CAMPAIGN | MEANS(LOST)) ||
        entry_means(quit, MEANS(DOWN) | MEANS(RESIGNS)) || quit->who == self->tenure.member)
        return TIME_NEVER;

    const struct span silence = activity_longest_pause(
        self->leader, (struct span){ quit->at.from_us - LEAD_IN_US, quit->at.to_us });
    const bool is_long = span_length_us(silence) > LONGEST_PAUSE_US;
    return is_long && silence.to_us > self->tenure.from.to_us ? silence.from_us : TIME_NEVER;
}

/* Ends the tenure of a leader that stepped down before any other node shows that it had failed. */
static void finish_in_time(struct tracker *self, const struct entry *won) {
    const struct entry *quit = self->tenure.quit;
    const enum ending ending = explain_quit(self);
    const int64_t asleep_us = ending == ENDING_PARTITIONED && leads_alone(self->analysis)
                                  ? proof_asleep_since_us(self->analysis, quit)
                                  : TIME_NEVER;
    if (asleep_us != TIME_NEVER)
        finish(self, ENDING_SILENT, (struct span){ asleep_us, quit->at.to_us });
    else
        finish(self, ending, date_quit(self, ending, won));
}

/* Follows the claim until the leader steps down or `self->successor` wins, and decides how its
 * tenure ended.  Returns true if the claim is finished.  Returns false if it goes on beside the
 * winner. */
static bool track_to_successor(struct tracker *self) {
    const struct analysis *analysis = self->analysis;
    struct tenure *tenure = &self->tenure;
    /* No log covers the end of the claim, so nothing can be said of a failure. */
    if (self->claim->unknown_us != TIME_NEVER) {
        finish_open(self);
        return true;
    }

    const struct entry *quit = tenure->quit; /* it steps down or restarts; or NULL */
    const struct entry *step_down = step_down_line(tenure);
    const struct entry *won = self->successor != NULL ? self->successor->tenure.began : NULL;
    const int64_t unseen_us = left_off_us(self);
    if (unseen_us != TIME_NEVER && (won == NULL || won > quit)) {
        tenure->quit = NULL;
        finish(self, ENDING_UNKNOWN, (struct span){ unseen_us, quit->at.to_us });
        return true;
    }

    const struct entry *end = quit != NULL && (won == NULL || quit < won) ? quit : won;
    const int64_t end_us = end != NULL ? end->at.to_us : analysis->logs.to_us;
    reset_contact(self, won, end_us);
    track_until(self, end != NULL ? end : entries_end(analysis), end_us);

    /* It repeats "I lead" at its usual pace beyond the other's win, so nothing has struck it.
     * Case: Patroni, tests/logs/runs/patroni-late-promotion. */
    const struct entry *heartbeat = self->contact.heartbeat;
    if (won != NULL && end == won && heartbeat != NULL && heartbeat->last_us > end_us + BREAK_US)
        return false;

    if (quit != NULL && end == quit && entry_means(quit, MEANS(CRASHED))) {
        finish_crashed(self, quit);
        return true;
    }

    /* The leader may date its failure itself: by the length of a pause, or by giving up after a
     * delay that its rule states.
     * Case: Kubernetes leases, tests/logs/cases/kubernetes-165. */
    const struct entry *own_report = find_pause(self, end_us);
    const bool gives_up =
        quit != NULL && entry_means(quit, MEANS(DOWN)) && quit->fact->rule->delay.given;

    /* Not so one that acts alone and has resumed: that failure is known already.
     * Case: Kubernetes leases, tests/logs/series/kubernetes. */
    if (own_report == NULL && gives_up && !(tenure->resumed && leads_alone(analysis)))
        own_report = quit;

    /* With coarse stamps, the line that it is asked to stop may come after the other's win.
     * Case: etcd, tests/transcripts/logs_story.txt "With whole seconds a switchover is". */
    const bool in_time = stepped_down_in_time(self, step_down, won);
    const bool stops_late =
        in_time && self->stopping == NULL && find_stopping(self, self->unread, quit);

    if (end == NULL && !is_lost_at_the_end(self)) {
        finish_open(self);
        return true;
    }

    /* One that takes down what it has set up, after it and the majority have lost each other, had
     * served only its own side since then.
     * Case: Pacemaker, tests/logs/cases/pacemaker-run-cut. */
    const int quorum_loss = timing_quorum_loss(analysis);
    if (in_time && own_report == NULL && analysis->system->leading == LEADS_UNATTENDED &&
        self->stopping == NULL && tenure->isolated.to_us == 0 &&
        set_count(self->contact.missed) >= quorum_loss &&
        contact_is_lost(&self->contact, analysis, end_us)) {
        tenure->isolated = failure_onset(self->analyzer, &self->contact, NULL, NULL, end_us).at;
        tenure->ended = quit;
        finish(self, ENDING_PARTITIONED, quit->at);
        return true;
    }

    /* Stepping down in time is no orderly end if the majority had lost it before.  That does not
     * hinder a leader that acts alone, and is expected of one that was stopping.
     * Case: etcd, tests/transcripts/logs_special.txt
     * "A leader that is silent while it is missed". */
    if (in_time && own_report == NULL &&
        (leads_alone(analysis) || stops_late ||
         !contact_is_lost(&self->contact, analysis, end_us))) {
        tenure->ended = quit;
        finish_in_time(self, won);
        return true;
    }

    if (finish_by_failure(self, own_report, end, end_us))
        return true;

    /* It goes on, so any further failure is later than this win. */
    self->contact.acted_until_us = end_us;
    return false;
}

/* Adds the tenures of one claim to the analysis, and the absences of its leader. */
static void track_claim(struct analyzer *analyzer, const struct claims *claims,
                        const struct claim *claim) {
    struct analysis *analysis = analyzer->analysis;
    const struct tenure *tenure = &claim->tenure;
    struct tracker self = { .analyzer = analyzer,
                            .analysis = analysis,
                            .leader = &analysis->member[tenure->member],
                            .claim = claim,
                            .tenure = *tenure,
                            .unread = tenure->began + 1,
                            .doubted_us = TIME_NEVER,
                            .read_us = untroubled_until_us(analysis, tenure->began, 0),
                            .followed_us = tenure->from.from_us,
                            .contact.acted_until_us = TIME_PAST };

    /* If its election is not logged, lines before the one that reveals it are about it, too. */
    const bool from_the_start = led_from_the_start(tenure);
    if (from_the_start)
        self.unread = entries_from(analysis, tenure->from.from_us);
    else if (tenure->led_before)
        self.unread = entries_from(analysis, tenure->began->at.from_us - MISSED_BEFORE_NAMED_US);
    else
        find_ready(analysis, &self.tenure);

    /* Try each later winner as its successor: a leader that acts alone can outlast several.  One
     * that led from the start may be revealed only after its successor's win, so for it all
     * claims are tried.  A win before `unread` has been passed already. */
    const struct claim *end = claims->list.data + claims->list.count;
    for (const struct claim *other = from_the_start ? claims->list.data : claim + 1; other < end;
         other++) {
        /* It shows up anew, and nothing tells what has become of this claim. */
        if (other > claim && other->tenure.member == tenure->member &&
            !(other->elected && claim->elected) && tenure->quit == NULL) {
            const struct span unseen = { claim->seen_us, other->tenure.began->at.from_us };
            reset_contact(&self, NULL, unseen.to_us);
            track_until(&self, entries_from(analysis, unseen.from_us + 1), unseen.to_us);
            finish(&self, ENDING_UNKNOWN, unseen);
            return;
        }

        /* A winner of a lower term only seems later, by a wrong clock.
         * No test case needs this. */
        const bool lower_term = tenure->term != FACT_NO_TERM && other->tenure.term < tenure->term;
        if (other == claim || !other->elected || lower_term || other->tenure.began < self.unread)
            continue;

        self.successor = other;
        if (track_to_successor(&self))
            return;
    }

    self.successor = NULL;
    (void)track_to_successor(&self);
}

/* Adds the tenures of all claims, in the order of the claims. */
static void track_claims(struct analyzer *analyzer, const struct claims *claims) {
    for (size_t i = 0; i < claims->list.count; i++)
        track_claim(analyzer, claims, &claims->list.data[i]);
}

/* Orders tenures for qsort() by their beginning, then by their end. */
static int by_beginning(const void *left, const void *right) {
    const struct tenure *a = left, *b = right;
    const int from = compare(a->from.to_us, b->from.to_us);
    return from != 0 ? from : compare(a->until.to_us, b->until.to_us);
}

void tenures_find(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    const struct claims claims = claims_find(analyzer);
    analyzer->measured_timeout = analysis->timeout;
    track_claims(analyzer, &claims);

    /* Failures whose time is known may have narrowed an assumed election timeout.  Then start over,
     * for it dates the other failures better.
     * Case: Consul, Nomad or Vault, tests/logs/cases/nomad-4749. */
    const struct span measured = analyzer->measured_timeout;
    if (analysis->timeout_from == TIMEOUT_ASSUMED && measured.from_us <= measured.to_us &&
        memcmp(&measured, &analysis->timeout, sizeof measured) != 0) {
        analysis->timeout = measured;
        analysis->timeout_from = TIMEOUT_MEASURED;
        analysis->tenures.count = 0;
        analysis->absences.count = 0;
        track_claims(analyzer, &claims);
    }

    qsort(analysis->tenures.data, analysis->tenures.count, sizeof(struct tenure), by_beginning);
    free(claims.list.data);
}
