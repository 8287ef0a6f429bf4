/* The rule of evidence: nothing is claimed beyond the lines that show it.
 *
 * - That a member leads is shown by its own lines, and by members that follow it.  A lead is known
 *   up to the last such line.  What follows is unknown.
 * - That a leader ran is shown by its own lines.  A silence of its log shows nothing, once others
 *   have missed it or its usual lines are missing.
 * - That a member has no leader is shown by its own lines.  Such a period is called a wait.  It
 *   says nothing about the cluster, for that member may be the one that is cut off.
 * - That nobody leads is shown by a line that speaks for the whole cluster (VACANT), or by so many
 *   members waiting at once that no majority is left.  That, too, is known up to the last line.
 * - The mere lack of a leader's lines shows an outage only if no unseen leader fits into it.
 *
 * Which line is which kind of evidence is up to the rules of each system.  findings.h describes
 * entries, tenures and watchers, and read/rules.h the meanings. */
#include "logs/analyse/proof.h"

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/contact.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/steps.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* Lines of a member without a leader that are further apart than this are about two waits.
     * Case: NATS JetStream, tests/logs/cases/nats-5065. */
    SAME_WAIT_US = 90000000,
    /* The same for lines about the whole cluster, which come with each attempt at a failover.
     * Case: Patroni, tests/logs/cases/patroni-2072. */
    SAME_OUTAGE_US = 600000000,
    /* Requests that found no leader may be logged this long after one is known again.
     * Case: Consul, Nomad or Vault, tests/logs/series/consul. */
    LATE_ERROR_US = 1000000,
    /* A member that wakes from a pause may write other lines for this long before it reacts.  No
     * shorter silence is taken for a pause.
     * Case: ZooKeeper, tests/logs/runs/zookeeper-short-pause. */
    WAKING_US = 1000000,
    /* A winner is usually ready within this time.
     * Case: Vault, tests/logs/runs/vault-resting-winner. */
    SLOW_START_US = 3000000,
    /* A replica that has lost its connection tries again within this time.
     * Case: Patroni, tests/logs/runs/patroni-restart-with-lock. */
    RECONNECTS_US = 6000000,
    /* A leader that waits for its store may log this much later that it has stepped down.
     * Case: Patroni, tests/transcripts/logs/excerpts.txt "A demotion that is logged late". */
    BELATED_US = 60000000,
};

/* The longest time for which the failure of a leader can go unnoticed. */
static int64_t unnoticed_us(const struct analysis *analysis) {
    return timing_delay(analysis, &analysis->system->silence).to_us;
}

/* The longest time from the failure of a leader to a line that results from it. */
static int64_t logged_after_us(const struct analysis *analysis, const struct entry *entry) {
    return time_max(unnoticed_us(analysis),
                    timing_delay(analysis, &entry->fact->rule->delay).to_us);
}

/* ---- that a leader ran ----------------------------------------------------------------------- */

struct span proof_silence_before(const struct member *member, const struct entry *line) {
    const struct span silence = activity_longest_pause(
        member, (struct span){ line->at.from_us - WAKING_US, line->at.to_us });
    const bool may_be_pause =
        span_length_us(silence) >= WAKING_US && span_length_us(silence) <= LONGEST_PAUSE_US;
    return may_be_pause ? silence : span_at(TIME_NEVER);
}

/* Returns the first line within a period in which another member has given up the leader of this
 * tenure, or NULL. */
static const struct entry *first_doubt(const struct analysis *analysis, const struct tenure *tenure,
                                       struct span period) {
    const uint64_t replaces = MEANS(LEADER) | (leads_alone(analysis) ? 0 : MEANS_CAMPAIGN);
    if (!tenure->led_before || !leads_alone(analysis))
        period.from_us = time_max(period.from_us, tenure->from.to_us);

    for (const struct entry *entry = entries_from(analysis, period.from_us);
         entry < entries_end(analysis) && entry->at.to_us < period.to_us; entry++) {
        const bool is_verdict = entry->who == tenure->member && entry_means(entry, MEANS(VACANT));
        if (entry->member != tenure->member && (is_verdict || entry_means(entry, replaces)))
            return entry;
    }

    return NULL;
}

/* Does a running leader of this system log whom it misses before it gives up? */
static bool warns_before_giving_up(const struct log_system *system) {
    const uint64_t warning = MEANS(LEADS) | MEANS(MISSED);
    for (int i = 0; i < system->rule_count; i++) {
        if ((system->rules[i].means & warning) == warning)
            return true;
    }

    return false;
}

/* Is this warning about a request that its writer never sent?  A holder that wakes and finds its
 * lock taken ends with one, too.  Case: Kubernetes leases, tests/logs/runs/kubernetes-woken. */
static bool is_about_unsent_request(const struct entry *warning) {
    return text_equal(warning->fact->rule->cause->name, "unsent-request");
}

/* Are the warnings missing that a running leader would have written since from_us?  One that holds
 * a lock logs its failed attempts to keep it, which an excerpt may leave out.
 * Case: Kubernetes leases, tests/logs/runs/kubernetes-pause. */
static bool gives_up_unwarned(const struct analysis *analysis, const struct tenure *tenure,
                              const struct entry *gives_up, int64_t from_us) {
    if (leads_alone(analysis)) {
        for (size_t i = 0; i < analysis->warnings.count; i++) {
            const struct entry *warning = &analysis->warnings.data[i];
            if (warning->log == gives_up->log && warning->last_us >= from_us &&
                warning->fact->line_no < gives_up->fact->line_no &&
                !is_about_unsent_request(warning))
                return false;
        }

        return !tenure->led_before && analysis->system->heartbeat_us == 0;
    }

    for (const struct entry *entry = entries_from(analysis, from_us); entry < gives_up; entry++) {
        if (entry->member == tenure->member && entry_means(entry, MEANS(MISSED) | MEANS(PAUSED)))
            return analysis->system->quits_silently;
    }

    return analysis->system->quits_silently || warns_before_giving_up(analysis->system);
}

int64_t proof_asleep_since_us(const struct analysis *analysis, const struct entry *gives_up) {
    /* One that is cut off gives up first, and learns of its successor only when it has contact
     * again.  One that wakes does both at once.  Case: Redis Cluster,
     * tests/logs/cases/redis-cluster-woken. */
    const int64_t until_us = gives_up->at.to_us + WAKING_US;
    for (const struct entry *entry = gives_up;
         entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        if (entry_is_of(entry, gives_up->member) && entry_means(entry, MEANS(FOLLOWS)) &&
            entry->who != NODE_NONE) {
            const int64_t wrote_us = activity_last_us(&analysis->member[gives_up->member],
                                                      gives_up->at.from_us - WAKING_US);
            return wrote_us != TIME_PAST ? wrote_us : TIME_NEVER;
        }
    }

    return TIME_NEVER;
}

bool proof_of_running(const struct analysis *analysis, const struct tenure *tenure,
                      const struct entry *gives_up, struct span onset) {
    /* A leader that wakes from a pause gives up in the same words as one that is cut off.  Case:
     * ZooKeeper, tests/logs/runs/zookeeper-pause. */
    const struct member *leader = &analysis->member[tenure->member];
    const int64_t wrote_us =
        time_max(activity_last_us(leader, onset.to_us), onset.from_us - LONGEST_PAUSE_US);
    const struct span silence = proof_silence_before(leader, gives_up);
    const bool was_silent = silence.from_us < (leads_alone(analysis) ? onset.from_us : onset.to_us);

    /* A log that begins as it gives up does not show what it did before. */
    if (analysis->system->heartbeat_us == 0 &&
        leader->logs.from_us > gives_up->at.from_us - WAKING_US)
        return false;

    /* A holder of a lock tries for a whole timeout after it wakes. */
    if ((was_silent || leads_alone(analysis)) &&
        first_doubt(analysis, tenure,
                    (struct span){ time_min(wrote_us, silence.from_us), onset.from_us }) != NULL)
        return false;

    /* It has noticed nothing itself before it was deposed. */
    if (was_silent && !entry_means(gives_up, MEANS(DOWN)))
        return false;

    return !was_silent || !(activity_is_unusual(leader, silence) ||
                            gives_up_unwarned(analysis, tenure, gives_up, onset.from_us));
}

/* ---- that a member leads --------------------------------------------------------------------- */

/* Returns the time at which this line shows the member leading, or TIME_PAST. */
static int64_t shows_leading_us(const struct analysis *analysis, const struct entry *entry,
                                uint8_t member) {
    if (entry_is_of(entry, member)) {
        const bool leads = entry_means(entry, MEANS(LEADER) | MEANS(LEADS) | MEANS(READY));
        return leads ? entry->last_us : TIME_PAST;
    }

    if (entry->who != member || !entry_means(entry, MEANS_WHO_LEADS | MEANS(COPIES)))
        return TIME_PAST;

    /* A leader may have failed one timeout before it is missed, and a lock that names it outlives
     * it for as long. */
    if (entry_means(entry, MEANS(LOST)))
        return entry->at.from_us - unnoticed_us(analysis);
    if (analysis->system->leading == LEADS_ALONE || entry_names_in_passing(entry))
        return entry->last_us - unnoticed_us(analysis);

    return entry->last_us;
}

/* Does the writer of this line, which may be NULL, lose another leader than that of the tenure?
 * Then it has changed leaders without a line.  Case: Vault, tests/logs/runs/vault-silent-change. */
static bool loses_another(const struct tenure *tenure, const struct entry *entry) {
    return entry != NULL && !entry->watcher && entry_means(entry, MEANS(LOST)) &&
           entry->who != NODE_NONE && entry->who != tenure->member;
}

/* Returns the last evidence for a tenure of which no line shows the end. */
static int64_t last_seen_us(const struct analysis *analysis, const struct tenure *tenure) {
    int64_t seen_us = tenure->led_before ? TIME_PAST : tenure->from.to_us;
    const int64_t until_us = tenure->until.to_us + unnoticed_us(analysis);
    bool was_lost = false;
    for (const struct entry *entry = entries_from(analysis, tenure->from.from_us);
         entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        /* To say again that it is lost is no new sign of it. */
        const bool is_loss = entry->who == tenure->member && entry_means(entry, MEANS(LOST));
        /* A rival that is heard after a break has a tenure of its own. */
        const bool is_new_rival = entry_means(entry, MEANS(RIVAL)) && entry != tenure->began &&
                                  entry->member != tenure->member &&
                                  entry->at.from_us - unnoticed_us(analysis) > seen_us;
        /* So has a leader that is elected again. */
        const int64_t shown_us = shows_leading_us(analysis, entry, tenure->member);
        const bool is_later = time_min(shown_us, entry->at.from_us) > tenure->until.to_us ||
                              (loses_another(tenure, tenure->ended) && entry > tenure->ended);
        if ((!is_loss || !was_lost) && !is_new_rival && !is_later)
            seen_us = time_max(seen_us, shown_us);
        was_lost |= is_loss;
    }

    /* A leader that does not repeat that it leads would log stepping down, so any line counts. */
    if (!tenure->hearsay && analysis->system->heartbeat_us == 0 &&
        !analysis->system->quits_silently)
        seen_us = time_max(
            seen_us, activity_last_us(&analysis->member[tenure->member], tenure->until.to_us));

    return seen_us != TIME_PAST ? time_min(seen_us, tenure->until.to_us) : tenure->from.from_us;
}

/* Does the member lead at t_us by its own last word?  Then it would not miss another leader,
 * though its watcher would. */
static bool leads_itself(const struct analysis *analysis, uint8_t member, int64_t t_us) {
    enum { ENTRIES_MAX = 1000 }; /* bounds the work for each tenure */
    if (analysis->system->leading == LEADS_WATCHED)
        return false;

    const struct entry *entry = entries_from(analysis, t_us);
    for (int i = 0; i < ENTRIES_MAX && entry > analysis->entries.data; i++) {
        entry--;
        if (entry->member == member && entry_means(entry, MEANS_ROLE))
            return entry_means(entry, MEANS(LEADER) | MEANS(LEADS));
    }

    return false;
}

/* Has the member warned of a failure, in this period or just before, that it had yet to act on?
 * Case: Pacemaker with Corosync, tests/logs/runs/pacemaker-lost-token. */
static bool has_warned(const struct analysis *analysis, uint8_t member, struct span period) {
    for (const struct entry *entry =
             entries_from(analysis, period.from_us - unnoticed_us(analysis));
         entry < entries_end(analysis) && entry->at.from_us < period.to_us; entry++) {
        if (entry->member == member && entry_means(entry, MEANS(TROUBLE)) &&
            entry->fact->rule->delay.given)
            return true;
    }

    return false;
}

/* Returns until when, within a period, another member's log vouches for the leader: it has logged
 * no change of its own. */
static int64_t vouched_until_us(const struct analysis *analysis, uint8_t witness,
                                struct span period) {
    const struct member *member = &analysis->member[witness];
    if (!member->has_log || leads_itself(analysis, witness, period.from_us + LATE_ERROR_US) ||
        has_warned(analysis, witness, period))
        return TIME_PAST;

    for (const struct entry *entry = entries_from(analysis, period.from_us);
         entry < entries_end(analysis) && entry->at.from_us < period.to_us; entry++) {
        if (entry->member != witness)
            continue;
        if (entry_means(entry, MEANS(START)))
            return activity_downtime(member, entry).from_us - unnoticed_us(analysis);

        /* Members take a moment to fall in behind a new leader. */
        const bool changes = entry_means(entry, MEANS_CAMPAIGN | MEANS(LOST) | MEANS(LEADERLESS) |
                                                    MEANS(FOLLOWER) | MEANS(STOP));
        if (changes &&
            (entry->last_us > period.from_us + LATE_ERROR_US || entry_means(entry, MEANS(GONE))))
            return entry->at.from_us - logged_after_us(analysis, entry);
    }

    /* It may have been down at the end of the period. */
    const struct entry *next = contact_next_line(analysis, witness, period.to_us);
    if (next != NULL && entry_means(next, MEANS(START)) &&
        activity_downtime(member, next).from_us < period.to_us)
        return activity_downtime(member, next).from_us - unnoticed_us(analysis);

    return member->logs.to_us >= period.to_us ? period.to_us
                                              : member->logs.to_us - unnoticed_us(analysis);
}

/* Returns the earliest time in a period from which some member may have been without a leader. */
static int64_t before_missed_us(const struct analysis *analysis, struct span period) {
    for (const struct entry *entry = entries_from(analysis, period.from_us);
         entry < entries_end(analysis) && entry->at.from_us < period.to_us; entry++) {
        if (entry_means(entry, MEANS(LEADERLESS)))
            return time_max(period.from_us, entry->at.from_us - logged_after_us(analysis, entry));
    }

    return period.to_us;
}

/* May there have been other elections between the tenure's own and this line?  Terms tell.  Where
 * only the winner logs an election, it takes all logs. */
static bool may_skip_elections(const struct analysis *analysis, const struct tenure *tenure,
                               const struct entry *entry) {
    /* A former leader that has not heard of this one has been away, and learns everything late. */
    if (entry->member != tenure->member && entry_means(entry, MEANS(GONE)) &&
        leads_itself(analysis, entry->member, entry->at.from_us - LATE_ERROR_US))
        return true;

    /* Its writer has changed leaders without a line. */
    if (entry_names_in_passing(entry) || loses_another(tenure, entry))
        return true;

    if (entry->term != FACT_NO_TERM && tenure->term != FACT_NO_TERM)
        return entry->term > tenure->term + 1;
    if (tenure->hearsay)
        return !rules_have_meaning(analysis->system, MEANS(FOLLOWS)) && analysis->members > 2;
    if (!analysis->system->quits_silently)
        return false;

    /* Unless it has died, its own log must go on, too. */
    const bool is_replaced = tenure->ending == ENDING_REPLACED;
    const int64_t until_us = is_replaced ? tenure->until.to_us : tenure->until.from_us;
    bool is_missing = analysis->members < 3;
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        is_missing |=
            (i != tenure->member || tenure->ending != ENDING_DIED) &&
            !(activity_covers(member, tenure->from.to_us) && activity_covers(member, until_us));
    }

    return is_missing;
}

/* Has the winner missed so many voters since from_us that its election may have had to wait for
 * them?  Case: RabbitMQ, tests/logs/runs/rabbitmq-no-majority. */
static bool may_have_lacked_votes(const struct analysis *analysis, const struct tenure *tenure,
                                  int64_t from_us) {
    const struct entry *won = tenure->ended;
    if (!entry_means(won, MEANS(LEADER)))
        return false;

    struct node_set away = set_of(tenure->member);
    for (const struct entry *entry = entries_from(analysis, from_us); entry < won; entry++) {
        if (entry->member != won->member || entry->who == NODE_NONE || entry->who == tenure->member)
            continue;

        if (entry_means(entry, MEANS(MISSED)))
            away = set_with(away, entry->who);
        else if (entry_means(entry, MEANS(HEARS)) && entry->at.to_us < tenure->until.from_us)
            away = set_without(away, entry->who);
    }

    return set_count(away) >= timing_quorum_loss(analysis);
}

/* Was the member that saw the leader's connection close itself missed since from_us?  Then it may
 * have seen that late.  Case: RabbitMQ, tests/logs/runs/rabbitmq-no-majority. */
static bool was_witness_away(const struct analysis *analysis, const struct tenure *tenure,
                             int64_t from_us) {
    const struct entry *closed = tenure->ended;
    if (!entry_means(closed, MEANS(GONE)))
        return false;

    bool is_away = false;
    for (const struct entry *entry = entries_from(analysis, from_us); entry < closed; entry++) {
        if (entry->who == closed->member && entry_means(entry, MEANS(MISSED)))
            is_away = activity_next_us(&analysis->member[closed->member], entry->at.to_us) >
                      closed->at.from_us - LATE_ERROR_US;
    }

    return is_away;
}

/* Does the watcher that wrote this line find right afterwards that it has not run for a while? */
static bool had_paused(const struct analysis *analysis, const struct entry *line) {
    const int64_t until_us = line->at.to_us + LATE_ERROR_US;
    for (const struct entry *entry = line;
         entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        if (entry->log == line->log && entry_means(entry, MEANS(TROUBLE)))
            return true;
    }

    return false;
}

/* A watcher may demote the leader while another, which pauses, is promoting it.  Then they all name
 * a leader that is none.  Case: Redis with Sentinel, tests/logs/runs/redis-demoted-winner. */
static bool may_be_demoted(const struct analysis *analysis, const struct tenure *tenure) {
    const struct entry *entry = tenure->began;
    if (!tenure->hearsay || entry == NULL || !entry->watcher || !entry_means(entry, MEANS(NAMES)))
        return false;

    bool is_demoted = had_paused(analysis, entry);
    const struct entry *first = entries_from(analysis, entry->at.from_us - SAME_WAIT_US);
    while (entry > first) {
        entry--;
        /* The election began with the last line that has a term. */
        if (entry->watcher && entry->term != FACT_NO_TERM)
            return is_demoted;

        is_demoted |= entry->who == tenure->member && entry_means(entry, MEANS(DEMOTES));
    }

    return false;
}

/* Would the others have logged in time if the leader had failed since from_us?  Only then does
 * their silence vouch for it. */
static bool would_be_missed(const struct analysis *analysis, const struct tenure *tenure,
                            int64_t from_us) {
    /* Members that name their leader at a fixed interval vouch only with those lines. */
    if (analysis->system->heartbeat_us > 0)
        return false;

    /* Nobody follows one that has come back beside its successor, unless it announces itself. */
    if (leads_alone(analysis))
        return analysis->system->leading == LEADS_UNATTENDED || !tenure->resumed ||
               tenure == analysis->tenures.data || tenure[-1].member == tenure->member;

    return !was_witness_away(analysis, tenure, from_us) &&
           !may_have_lacked_votes(analysis, tenure, from_us);
}

/* A winner that is slow to take up its work is known to lead only from then on. */
static void doubt_beginning(struct tenure *tenure) {
    if (tenure->ready.from_us - tenure->from.to_us > SLOW_START_US)
        tenure->from.to_us = tenure->ready.from_us;
}

/* Widens a tenure whose beginning or end was stamped by a clock that may have been behind. */
static void doubt_stamps(const struct analyzer *analyzer, struct tenure *tenure) {
    if (tenure->ended != NULL && tenure->ended->member != tenure->member) {
        tenure->until.to_us += steps_may_be_later_us(analyzer, tenure->ended);
        tenure->claimed.to_us = time_max(tenure->claimed.to_us, tenure->until.to_us);
    }

    const int64_t later_us =
        tenure->began != NULL ? steps_may_be_later_us(analyzer, tenure->began) : 0;
    if (later_us > 0 && !tenure->resumed) {
        tenure->from.to_us = time_min(tenure->from.to_us + later_us, tenure->until.to_us);
        tenure->ready.to_us = time_max(tenure->ready.to_us, tenure->from.to_us);
    }
}

/* Notes that a tenure may have ended as early as this. */
static void widen_end(struct tenure *tenure, int64_t from_us) {
    if (tenure->claimed.from_us == tenure->until.from_us)
        tenure->claimed.from_us = time_min(tenure->claimed.from_us, from_us);
    tenure->until.from_us = time_min(tenure->until.from_us, from_us);
}

/* Does the line that ended a tenure show that its leader led until then? */
static bool dates_the_end(const struct analysis *analysis, const struct tenure *tenure) {
    const struct entry *ended = tenure->ended;
    const bool is_inferred = ending_table[tenure->ending].inferred;
    if (ended == NULL || entry_means(ended, MEANS(HANDED)))
        return true;

    /* A watcher's switchover is dated by its own line, not by a timeout. */
    if (ended->watcher && tenure->ending == ENDING_REPLACED &&
        tenure->until.from_us >= ended->at.from_us)
        return true;
    if (!entry_is_of(ended, tenure->member))
        return !is_inferred;

    /* Its own line stands, unless it would write the same as a follower, and may have become one
     * unseen. */
    const bool may_skip = may_skip_elections(analysis, tenure, ended);
    const bool may_follow = is_inferred ? may_skip || tenure->hearsay : may_skip && tenure->hearsay;
    return !may_follow ||
           !entry_means(ended, MEANS(FOLLOWER) | MEANS(START) | MEANS(STOP) | MEANS(STOPPING));
}

/* A failure that is dated by the timeouts of others may have come sooner if none of them was
 * watching all the time.  Widens the end of such a tenure back to what is vouched for. */
static void doubt_end(const struct analysis *analysis, struct tenure *tenure) {
    const struct entry *ended = tenure->ended;
    if (dates_the_end(analysis, tenure))
        return;

    if (may_be_demoted(analysis, tenure)) {
        tenure->until.from_us = time_min(tenure->until.from_us, tenure->from.to_us);
        tenure->claimed.from_us = tenure->until.from_us;
        return;
    }

    const struct span unseen = { last_seen_us(analysis, tenure), tenure->until.from_us };
    if (unseen.from_us >= unseen.to_us)
        return;

    int64_t vouched_us = unseen.from_us;
    const bool can_vouch = !may_skip_elections(analysis, tenure, ended) &&
                           would_be_missed(analysis, tenure, unseen.from_us);
    for (uint8_t i = 0; i < analysis->members && can_vouch; i++) {
        /* A log that begins late may begin amid campaigns. */
        const bool reacts = i == ended->member &&
                            (!entry_means(ended, MEANS_CAMPAIGN) || ended->term != FACT_NO_TERM);
        if (i != tenure->member && (reacts || analysis->member[i].logs.from_us <= unseen.from_us))
            vouched_us = time_max(vouched_us, vouched_until_us(analysis, i, unseen));
    }

    /* Where followers log no election, one that stays quiet does not outweigh one that complains.
     */
    const bool is_logged = activity_covers(&analysis->member[tenure->member], tenure->until.to_us);
    if (analysis->system->quits_silently && (tenure->ending == ENDING_REPLACED || !is_logged))
        vouched_us = time_min(
            vouched_us,
            before_missed_us(analysis, (struct span){ unseen.from_us, tenure->until.to_us }));

    widen_end(tenure, vouched_us);
}

/* Has the member that campaigned in the line `doubt` settled down again while the leader was still
 * silent?  A winner whose log is missing leaves no other trace.
 * Case: Vault, tests/logs/runs/vault-unseen-successor. */
static bool may_have_been_replaced(const struct analysis *analysis, const struct tenure *tenure,
                                   const struct entry *doubt) {
    const int64_t woke_us = tenure->ended->at.from_us - WAKING_US;
    for (const struct entry *entry = doubt;
         entry < entries_end(analysis) && entry->at.to_us < woke_us; entry++) {
        if (entry_is_of(entry, doubt->member) && entry->who != tenure->member &&
            entry_means(entry, MEANS(FOLLOWER) | MEANS(FOLLOWS)))
            return !leads_alone(analysis);
    }

    return false;
}

/* A leader that steps down out of a silence, during which the others have given it up, may have
 * failed before they did.  Case: Redis Cluster, tests/logs/runs/redis-cluster-unseen-successor. */
static void doubt_late_quit(const struct analysis *analysis, struct tenure *tenure) {
    if ((tenure->ending != ENDING_GAVE_WAY && tenure->ending != ENDING_PARTITIONED) ||
        tenure->ended == NULL || !entry_is_of(tenure->ended, tenure->member))
        return;

    const struct member *leader = &analysis->member[tenure->member];
    const struct span silence = proof_silence_before(leader, tenure->ended);
    const struct entry *doubt = first_doubt(analysis, tenure, silence);
    if (doubt == NULL)
        return;

    /* It takes a verdict, an election that has come to an end, or turns that the leader has failed
     * to log. Case: Patroni, tests/logs/runs/patroni-late-demotion. */
    const int64_t turn_us = analysis->system->heartbeat_us;
    const bool lacks_turns =
        span_length_us(silence) > 2 * turn_us && analysis->facts->lines > EXCERPT_LINES_MAX;
    if (turn_us > 0 && (lacks_turns || activity_is_unusual(leader, silence))) {
        tenure->ending = ENDING_SILENT;
        tenure->isolated = (struct span){ 0, 0 };
    } else if (!(entry_means(doubt, MEANS(VACANT)) ||
                 may_have_been_replaced(analysis, tenure, doubt)) ||
               tenure->isolated.to_us != 0) {
        return;
    }

    widen_end(tenure,
              time_max(silence.from_us, doubt->at.from_us - logged_after_us(analysis, doubt)));
}

/* A leader that logs stepping down only afterwards need not have led beside its successor.
 * Case: Patroni, tests/transcripts/logs/excerpts.txt "A demotion that is logged late". */
static void doubt_belated_quit(const struct analysis *analysis, struct tenure *tenure) {
    const struct entry *quit = tenure->quit;
    if (quit == NULL || !entry_means(quit, MEANS(BELATED)))
        return;

    const int64_t earliest_us = quit->at.from_us - BELATED_US;
    for (const struct entry *entry = entries_from(analysis, earliest_us); entry < quit; entry++) {
        if (entry->member != tenure->member && entry_means(entry, MEANS(LEADER) | MEANS(LEADS))) {
            widen_end(tenure, time_max(earliest_us, tenure->from.from_us));
            tenure->claimed.from_us = tenure->until.from_us;
            return;
        }
    }
}

/* A connection that closes dates a death.  If the leader did not die, and the line does not even
 * name it, its failure may have come at any time that fits the next win. Case: NATS JetStream,
 * tests/logs/runs/nats-reset. */
static void doubt_closing(const struct analysis *analysis, struct tenure *tenure,
                          const struct tenure *next) {
    const struct entry *ended = tenure->ended;
    if ((tenure->ending != ENDING_PARTITIONED && tenure->ending != ENDING_SILENT) ||
        ended == NULL || ended->means != MEANS(GONE) || ended->fact->names->who[0] != '\0' ||
        next->led_before)
        return;

    const struct span silence = timing_delay(analysis, &analysis->system->silence);
    widen_end(tenure, time_max(last_seen_us(analysis, tenure), next->from.from_us - silence.to_us));
    tenure->until.to_us = time_max(tenure->until.to_us, next->from.to_us - silence.from_us);
    tenure->claimed.to_us = time_max(tenure->claimed.to_us, tenure->until.to_us);
}

/* Does this warning say that the replication from the leader to its writer is broken? */
static bool breaks_replication(const struct entry *warning) {
    return warning->member != NODE_NONE &&
           text_equal(warning->fact->rule->cause->name, "replication-broken");
}

/* Finds the first stretch of a period in which every member that has a log then fails to replicate
 * from the leader, which has none.  Returns false if there is no such stretch. */
static bool find_unreplicated(const struct analysis *analysis, uint8_t leader, struct span period,
                              struct span *out) {
    struct node_set writers = SET_EMPTY;
    bool found = false;
    const size_t first =
        list_count_before(analysis->warnings.data, analysis->warnings.count, sizeof(struct entry),
                          offsetof(struct entry, at.from_us), time_plus(period.from_us, 1));

    for (size_t i = first; i < analysis->warnings.count; i++) {
        const struct entry *warning = &analysis->warnings.data[i];
        if (warning->at.from_us >= period.to_us)
            break;
        if (!breaks_replication(warning) || warning->member == leader)
            continue;

        if (set_is_empty(writers) || warning->at.from_us - out->to_us > RECONNECTS_US) {
            if (found)
                break;
            writers = SET_EMPTY;
            *out = warning->at;
        }

        writers = set_with(writers, warning->member);
        out->to_us = time_max(out->to_us, warning->last_us);
        found = span_length_us(*out) >= LATE_ERROR_US;
        for (uint8_t k = 0; k < analysis->members; k++)
            found &= set_has(writers, k) || !activity_covers(&analysis->member[k], out->from_us);
    }

    return found;
}

/* Ends a tenure in an unknown way, at some time within `unseen`. */
static void lose_track(struct tenure *tenure, struct span unseen) {
    tenure->ending = ENDING_UNKNOWN;
    tenure->until = unseen;
    tenure->claimed = unseen;
    tenure->seen_us = unseen.from_us;
    tenure->ended = tenure->reason = tenure->quit = NULL;
    tenure->other = NODE_NONE;
    tenure->isolated = (struct span){ 0, 0 };
    tenure->noticed_us = 0;
}

/* Cuts the tenure with this index in two.  Its first part ends within `unseen`.  The rest begins
 * between that and again_us, as the line `again` shows, which may be NULL.  Returns false if memory
 * runs out. */
static bool split_tenure(struct analysis *analysis, size_t index, struct span unseen,
                         int64_t again_us, const struct entry *again) {
    struct tenure rest = analysis->tenures.data[index];
    rest.from = (struct span){ unseen.from_us, again_us };
    rest.ready = rest.from;
    rest.began = again;
    rest.resumed = true;
    rest.led_before = false;
    lose_track(&analysis->tenures.data[index], unseen);
    if (!list_add(&analysis->tenures, rest))
        return false;

    /* Keep them in the order of their beginnings. */
    struct tenure *place = &analysis->tenures.data[analysis->tenures.count - 1];
    for (; place > &analysis->tenures.data[index + 1] && place[-1].from.to_us > rest.from.to_us;
         place--)
        *place = place[-1];
    *place = rest;
    return true;
}

/* A manager keeps the lock while it restarts a server that has crashed.  So a lock does not show
 * that its holder leads while no replica reaches it.  Ends the tenure with this index there, and
 * inserts another if it is seen again.  Returns false if memory runs out.
 * Case: Patroni, tests/logs/runs/patroni-restart-with-lock. */
static bool doubt_lock(struct analysis *analysis, size_t index) {
    struct tenure *tenure = &analysis->tenures.data[index];
    const struct span period = { tenure->from.to_us, tenure->seen_us };
    struct span broken;
    if (analysis->system->heartbeat_us == 0 ||
        !find_unreplicated(analysis, tenure->member, period, &broken))
        return true;

    if (broken.to_us + RECONNECTS_US < period.to_us)
        return split_tenure(analysis, index, broken, broken.to_us + RECONNECTS_US, NULL);

    widen_end(tenure, broken.from_us);
    tenure->seen_us = broken.from_us;
    return true;
}

/* ---- that some log would show the end of a lead ---------------------------------------------- */

/* Returns the first line that shows the leader of a tenure leading after this time, or NULL.  A new
 * win is no such line. */
static const struct entry *first_sign_after(const struct analysis *analysis,
                                            const struct tenure *tenure, int64_t t_us) {
    const int64_t until_us = tenure->until.to_us + unnoticed_us(analysis);
    for (const struct entry *entry = entries_from(analysis, t_us);
         entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        const bool steps_down =
            entry_is_of(entry, tenure->member) && entry_means(entry, MEANS(DOWN) | MEANS(RESIGNS));
        if (!entry_means(entry, MEANS(LEADER)) && entry->at.from_us > t_us &&
            (steps_down || shows_leading_us(analysis, entry, tenure->member) > t_us))
            return entry;
    }

    return NULL;
}

/* Returns until when, from t_us on, the leader's own log or that of a witness would show the end of
 * its tenure.  A log that begins while another still would takes over from it. */
static int64_t watched_until_us(const struct analysis *analysis, const struct tenure *tenure,
                                struct node_set witnesses, int64_t t_us) {
    int64_t until_us = t_us;
    struct node_set asked = SET_EMPTY;
    for (uint8_t round = 0; round < analysis->members; round++) {
        for (uint8_t i = 0; i < analysis->members; i++) {
            const struct span logs = analysis->member[i].logs;
            if (set_has(asked, i) || !analysis->member[i].has_log || logs.from_us > until_us)
                continue;

            asked = set_with(asked, i);
            if (i == tenure->member) {
                const struct member *leader = &analysis->member[i];
                const bool breaks_off =
                    activity_is_missing(leader, (struct span){ until_us, logs.to_us });
                until_us = time_max(until_us, breaks_off ? leader->missing.from_us : logs.to_us);
            } else if (set_has(witnesses, i) || logs.from_us > t_us) {
                const struct span rest = { logs.from_us > t_us ? until_us : t_us, tenure->seen_us };
                until_us = time_max(until_us, vouched_until_us(analysis, i, rest));
            }
        }
    }

    return until_us;
}

/* Finds the first period of a tenure that no log watches, and in which a whole failover can hide.
 * The witnesses are at first all members, and later those that name the leader again.  Returns
 * false if there is no such period. */
static bool find_hole(const struct analysis *analysis, const struct tenure *tenure,
                      struct span *out) {
    const struct member *leader = &analysis->member[tenure->member];
    struct node_set witnesses = set_all(analysis->members);
    const int64_t named_us = tenure->began != NULL ? tenure->began->at.to_us : TIME_PAST;
    for (int64_t t_us = time_max(tenure->from.to_us, named_us); t_us < tenure->seen_us;
         t_us = out->to_us) {
        *out =
            (struct span){ watched_until_us(analysis, tenure, witnesses, t_us), tenure->seen_us };
        if (out->from_us >= out->to_us)
            return false;

        const struct entry *sign = first_sign_after(analysis, tenure, out->from_us);
        if (sign != NULL)
            out->to_us = time_min(out->to_us, sign->at.from_us);
        if (leader->has_log && leader->logs.from_us > out->from_us)
            out->to_us = time_min(out->to_us, leader->logs.from_us);

        if (span_length_us(*out) > unnoticed_us(analysis) + LATE_ERROR_US)
            return true;

        witnesses = sign != NULL ? set_of(sign->member) : SET_EMPTY;
    }

    return false;
}

/* Do both lines have the term of the leader that they are about, and is it the same? */
static bool have_same_term(const struct entry *one, const struct entry *other) {
    return one != NULL && one->term != FACT_NO_TERM && one->term == other->term &&
           !entry_means(one, MEANS(LOST)) && !entry_means(other, MEANS(LOST));
}

/* Excerpts of different times do not show who led between them, unless the term is the same.  Ends
 * the tenure with this index where the logs leave off, and inserts another if it is seen again.
 * Returns false if memory runs out.  Case: etcd, tests/transcripts/logs/excerpts.txt "Excerpts of
 * different times". */
static bool doubt_hole(struct analysis *analysis, size_t index) {
    struct tenure *tenure = &analysis->tenures.data[index];
    struct span hole;
    if (!find_hole(analysis, tenure, &hole))
        return true;

    const struct entry *again = first_sign_after(analysis, tenure, hole.to_us - 1);
    if (again != NULL && have_same_term(tenure->began, again) && !leads_alone(analysis))
        return true;

    /* An unattended leader logs nothing but changes, so its first line need not be where its log
     * begins.  Case: keepalived, tests/logs/cases/keepalived-1686. */
    const bool shows_itself =
        again != NULL ? entry_is_of(again, tenure->member)
                      : tenure->ended != NULL && entry_means(tenure->ended, MEANS(HANDED));
    if (shows_itself && analysis->system->leading == LEADS_UNATTENDED)
        return true;

    if (again != NULL && tenure->ending != ENDING_UNKNOWN)
        return split_tenure(analysis, index, hole, time_min(again->at.to_us, tenure->until.to_us),
                            again);

    if (tenure->ending == ENDING_REPLACED || tenure->ending == ENDING_SILENT) {
        widen_end(tenure, hole.from_us);
        tenure->seen_us = hole.from_us;
    } else {
        lose_track(tenure, (struct span){ hole.from_us, tenure->until.to_us });
    }

    return true;
}

/* ---- that a member has no leader ------------------------------------------------------------- */

/* What the lines so far say about one member, or about its watcher. */
struct waiter {
    size_t wait;      /* the index of its wait, if … */
    bool is_waiting;  /* … it has one that is not over */
    bool may_follow;  /* since its last evidence it has become a follower, perhaps of somebody */
    bool leads;       /* by its own last word */
    bool is_starting; /* it has had no leader since it started */
    const struct entry *had_one; /* its last line that shows a leader, or NULL */
};

static bool shows_no_leader(const struct waiter *waiter, const struct entry *entry) {
    /* A watcher also campaigns and changes leaders in a switchover, while the leader is well. */
    if (entry_is_switch(entry))
        return false;

    const uint64_t campaign = entry->watcher ? 0 : MEANS_CAMPAIGN;
    if (entry_means(entry, MEANS(VACANT) | MEANS(LOST) | campaign))
        return true;

    return entry_means(entry, MEANS(LEADERLESS)) && !waiter->leads &&
           (waiter->had_one == NULL ||
            entry->last_us - waiter->had_one->at.from_us > LATE_ERROR_US);
}

/* Does the line show that its writer has a leader?  `wait` is its open one, or NULL. */
static bool shows_a_leader(const struct wait *wait, const struct entry *entry) {
    if (entry->watcher && entry_means(entry, MEANS(HEARS)))
        return wait != NULL && entry->who == wait->lost && entry->who != NODE_NONE;

    return entry_means(entry, MEANS(LEADER) | MEANS(LEADS) | MEANS(FOLLOWS) | MEANS(NAMES));
}

/* Is the line close enough to the last evidence of a wait to belong to it? */
static bool continues(const struct analysis *analysis, const struct waiter *waiter,
                      const struct wait *wait, const struct entry *entry) {
    const int64_t apart_us = entry->at.from_us - wait->seen_us;
    if (waiter->may_follow)
        return apart_us <= unnoticed_us(analysis);

    return apart_us <= (entry->watcher ? SAME_OUTAGE_US : SAME_WAIT_US);
}

/* Adds a line without a leader to the writer's wait, or begins one.  Returns false if memory runs
 * out. */
static bool add_to_wait(struct analysis *analysis, struct waiter *waiter,
                        const struct entry *entry) {
    if (!waiter->is_waiting ||
        !continues(analysis, waiter, &analysis->waits.data[waiter->wait], entry)) {
        const struct wait wait = { entry, .seen_us = entry->last_us, .lost = NODE_NONE,
                                   .after_start = waiter->is_starting && !entry->watcher };
        if (!list_add(&analysis->waits, wait))
            return false;
        waiter->wait = analysis->waits.count - 1;
    }

    struct wait *wait = &analysis->waits.data[waiter->wait];
    wait->has_holes |= !entry->watcher &&
                       entry->at.from_us - wait->seen_us > unnoticed_us(analysis) + LATE_ERROR_US;
    wait->seen_us = time_max(wait->seen_us, entry->last_us);
    if (wait->lost == NODE_NONE && entry_means(entry, MEANS(LOST) | MEANS(VACANT)))
        wait->lost = entry->who;

    /* Unless it says whom it has lost, that is the last leader that it named. */
    if (wait->lost == NODE_NONE && !waiter->is_waiting && waiter->had_one != NULL &&
        entry_means(waiter->had_one, MEANS(FOLLOWS)))
        wait->lost = waiter->had_one->who;

    waiter->is_waiting = true;
    waiter->may_follow = false;
    return true;
}

/* Takes the next line of a member or its watcher into account.  Returns false if memory runs
 * out. */
static bool follow_waiter(struct analysis *analysis, struct waiter *waiter,
                          const struct entry *entry) {
    struct wait *wait = waiter->is_waiting ? &analysis->waits.data[waiter->wait] : NULL;
    if (entry_means(entry, MEANS(START) | MEANS(STOP))) {
        *waiter = (struct waiter){ .is_starting = !entry_means(entry, MEANS(NAMES)) };
        return true;
    }

    if (waiter->leads && entry_may_lag(analysis, entry))
        return true;

    if (entry_means(entry, MEANS_ROLE))
        waiter->leads = entry_means(entry, MEANS(LEADER) | MEANS(LEADS));
    if (shows_no_leader(waiter, entry))
        return add_to_wait(analysis, waiter, entry);

    waiter->may_follow |= entry_means(entry, MEANS(FOLLOWER));
    if (!shows_a_leader(wait, entry))
        return true;

    if (wait != NULL) {
        wait->over = entry;
        if (entry->watcher ||
            (!wait->has_holes && entry->at.from_us - wait->seen_us <= unnoticed_us(analysis)))
            wait->seen_us = entry->at.from_us;
    }

    *waiter = (struct waiter){ .leads = waiter->leads, .had_one = entry };
    return true;
}

void proof_find(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        struct tenure *tenure = &analysis->tenures.data[i];
        doubt_beginning(tenure);
        doubt_end(analysis, tenure);
        doubt_late_quit(analysis, tenure);
        doubt_belated_quit(analysis, tenure);
        if (i + 1 < analysis->tenures.count)
            doubt_closing(analysis, tenure, tenure + 1);
        doubt_stamps(analyzer, tenure);

        tenure->seen_us =
            tenure->ending == ENDING_NONE ? last_seen_us(analysis, tenure) : tenure->until.from_us;
    }

    for (size_t i = 0; i < analysis->tenures.count && !analyzer->no_memory; i++)
        analyzer->no_memory |= !doubt_hole(analysis, i) || !doubt_lock(analysis, i);

    struct waiter members[NODES_MAX] = { { 0 } }, watchers[NODES_MAX] = { { 0 } };
    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        struct waiter *waiters = entry->watcher ? watchers : members;
        analyzer->no_memory |= !follow_waiter(analysis, &waiters[entry->member], entry);
    }
}

/* ---- that nobody leads ----------------------------------------------------------------------- */

/* Returns since when a line about the whole cluster holds.  A watcher hears of every new leader, so
 * its line confirms all of its wait.
 * Case: Redis with Sentinel, tests/logs/cases/redis-5274. */
static int64_t vacant_since_us(const struct analysis *analysis, const struct entry *entry) {
    for (size_t i = 0; i < analysis->waits.count && entry->watcher; i++) {
        const struct wait *wait = &analysis->waits.data[i];
        if (wait->first->log == entry->log && wait->first <= entry &&
            wait->seen_us >= entry->at.from_us)
            return wait->first->at.from_us;
    }

    return entry->at.from_us;
}

/* The first stretch of the period that lines about the whole cluster cover. */
static bool find_vacant(const struct analysis *analysis, struct span period, struct span *out) {
    bool found = false;
    for (const struct entry *entry = entries_from(analysis, period.from_us);
         entry < entries_end(analysis) && entry->at.from_us <= period.to_us; entry++) {
        if (found && (entry->at.from_us - out->to_us > SAME_OUTAGE_US ||
                      entry_means(entry, MEANS(FOLLOWS) | MEANS(LEADS))))
            break;

        /* The leader may have been back for a while when that is logged.  The rule decides, for
         * in an excerpt the leader may have been taken for that of another shard. */
        const struct log_rule *rule = entry->fact->rule;
        if (found && (rule->means & MEANS(HEARS)) != 0 && rule->delay.given) {
            const int64_t back_us = entry->at.from_us - timing_delay(analysis, &rule->delay).to_us;
            out->to_us = time_min(out->to_us, back_us);
            return out->from_us <= out->to_us;
        }

        if (!entry_means(entry, MEANS(VACANT)))
            continue;

        if (!found)
            *out = (struct span){ time_max(vacant_since_us(analysis, entry), period.from_us),
                                  entry->at.to_us };
        out->to_us = time_max(out->to_us, time_min(entry->last_us, period.to_us));
        found = true;
    }

    return found;
}

/* Returns until when so many members wait that no majority is left, given until when each does. */
static int64_t no_majority_until_us(const struct analysis *analysis, const int64_t until_us[]) {
    int64_t latest_us = TIME_PAST;
    for (uint8_t i = 0; i < analysis->members; i++) {
        int waiting = 0;
        for (uint8_t k = 0; k < analysis->members; k++)
            waiting += until_us[k] >= until_us[i];
        if (waiting >= timing_quorum_loss(analysis))
            latest_us = time_max(latest_us, until_us[i]);
    }

    return latest_us;
}

/* The first stretch of the period in which that many members wait. */
static bool find_no_majority(const struct analysis *analysis, struct span period,
                             struct span *out) {
    int64_t until_us[NODES_MAX];
    bool found = false;
    for (int i = 0; i < NODES_MAX; i++)
        until_us[i] = TIME_PAST;

    for (size_t i = 0; i < analysis->waits.count; i++) {
        const struct wait *wait = &analysis->waits.data[i];
        const int64_t from_us = time_max(wait->first->at.from_us, period.from_us);
        if (from_us > (found ? out->to_us : period.to_us))
            break;

        until_us[wait->first->member] = time_min(wait->seen_us, period.to_us);
        const int64_t to_us = no_majority_until_us(analysis, until_us);
        if (to_us < from_us)
            continue;

        *out = (struct span){ found ? out->from_us : from_us, to_us };
        found = true;
    }

    return found;
}

/* Finds the first stretch of a period in which the lines show that nobody led.  Returns false if
 * there is none. */
static bool find_outage(const struct analysis *analysis, struct span period, struct span *out) {
    return find_vacant(analysis, period, out) ||
           (!leads_alone(analysis) && find_no_majority(analysis, period, out));
}

/* ---- that no unseen member led --------------------------------------------------------------- */

/* How many members log, at most within_us before the end of the gap, that they have no leader. */
static int count_leaderless(const struct analysis *analysis, const struct gap *gap,
                            int64_t within_us) {
    /* A start counts only where a member would go on to name the leader that it finds. */
    const bool names_leader =
        analysis->system->leading != LEADS_ALONE || analysis->system->heartbeat_us > 0;
    const uint64_t trouble =
        MEANS_CAMPAIGN | MEANS(MISSED) | MEANS(LOST) | (names_leader ? MEANS(START) : 0);
    struct node_set leaderless = SET_EMPTY;
    const struct entry *entry = entries_from(analysis, gap->from.from_us);

    for (; entry < entries_end(analysis) && entry->at.from_us <= gap->until.to_us; entry++) {
        /* Watchers elect one of themselves only when they agree that there is no leader.
         * Case: Redis with Sentinel, tests/transcripts/logs_special.txt
         * "A Sentinel that is elected". */
        if (entry_means(entry, MEANS(ELECTED)))
            return analysis->members;
        if (entry_means(entry, trouble) && entry->last_us >= gap->until.from_us - within_us)
            leaderless = set_with(leaderless, entry->member);
    }

    return set_count(leaderless);
}

static bool ends_by_restart(const struct tenure *tenure) {
    return tenure->quit != NULL && entry_means(tenure->quit, MEANS(START));
}

/* Do the logs of a whole cluster cover the gap?  That of a leader that failed need not go on. */
static bool is_seen_by_all(const struct analysis *analysis, const struct gap *gap) {
    const int64_t elected_us = gap->from.from_us + FAILOVER_MARGIN_US;
    const int64_t until_us =
        gap->until.from_us - time_min(timing_failover_us(analysis), gap->length.least_us / 2);
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        const bool is_down = i == gap->before->member && gap->before->ending == ENDING_DIED &&
                             !ends_by_restart(gap->before) && member->logs.to_us <= gap->from.to_us;
        if (!member->has_log || member->logs.from_us > time_min(gap->from.to_us, elected_us) ||
            (!is_down && member->logs.to_us < time_max(until_us, gap->from.from_us)))
            return false;
        if (activity_is_missing(member, (struct span){ gap->from.from_us, gap->until.to_us }))
            return false;

        /* If its clock has stepped ahead, what it did then only seems to come later. */
        const int64_t writes_us = activity_next_us(member, gap->until.from_us);
        if (steps_possible_us(analysis, i, (struct span){ gap->from.to_us, writes_us }) > 0)
            return false;
    }

    const bool may_be_a_pair = leads_alone(analysis) && gap->before->member != gap->after->member &&
                               gap->length.least_us <= timing_failover_us(analysis);
    return analysis->members - set_count(analysis->other_shards) >= (may_be_a_pair ? 2 : 3);
}

/* Has the leader of a shard, which only stops serving while it is cut off, heard from another
 * member again within the gap?  Case: Valkey Cluster, tests/logs/runs/valkey-cluster-back-unseen.
 */
static bool regains_contact(const struct analysis *analysis, const struct gap *gap) {
    const struct entry *quit = gap->before->quit;
    if (!analysis->system->has_shards || quit == NULL || !entry_means(quit, MEANS(DOWN)))
        return false;

    for (const struct entry *entry = quit;
         entry < entries_end(analysis) && entry->at.to_us < gap->until.from_us; entry++) {
        if (entry_hears(entry, quit->member) ||
            (entry->member == quit->member && entry_means(entry, MEANS(HEARS))))
            return true;
    }

    return false;
}

/* For how long after the beginning of a gap no unseen leader can have come and gone.  A successor
 * has to wait for a leader that fails, but not for one that steps down. */
static int64_t too_short_to_hide_us(const struct analysis *analysis, const struct gap *gap) {
    const struct tenure *before = gap->before, *after = gap->after;
    if (before != NULL && (before->ending == ENDING_RESIGNED ||
                           (before->ending == ENDING_GAVE_WAY && leads_alone(analysis))))
        return FAILOVER_MARGIN_US;

    /* Nor does one that restarts or returns in its old role wait for anything. */
    if (before != NULL && (ends_by_restart(before) || regains_contact(analysis, gap)) &&
        leads_alone(analysis) && analysis->member[before->member].logs.to_us < gap->until.from_us)
        return FAILOVER_MARGIN_US;

    /* If the same member comes back, there must have been no time for two quick failovers. */
    const bool returns = before != NULL && after != NULL && before->member == after->member;
    const int64_t quickest_us = timing_delay(analysis, &analysis->system->silence).from_us;
    if (returns && after->resumed && after->began != NULL && before->quit != NULL)
        return quickest_us; /* it has restarted, whether or not another leads */

    return time_min(returns ? 2 * quickest_us + FAILOVER_MARGIN_US : TIME_NEVER,
                    timing_failover_us(analysis));
}

/* May the holder of a lock have given up because another had taken it?  Its log would show an
 * unnamed other, if it reaches back so far. */
static bool may_have_been_overtaken(const struct analysis *analysis, const struct gap *gap) {
    const struct tenure *tenure = gap->before;
    if (!leads_alone(analysis) || tenure->quit == NULL || !entry_means(tenure->quit, MEANS(DOWN)))
        return false;

    for (const struct entry *entry = entries_from(analysis, tenure->until.from_us);
         entry < tenure->quit; entry++) {
        if (entry->member == tenure->member && entry->means == MEANS(HEARS) &&
            entry->fact->names->who[0] == '\0')
            return true;
    }

    const bool is_unseen =
        gap->after->member != tenure->member &&
        !activity_covers(&analysis->member[tenure->member], tenure->until.from_us);
    return tenure->led_before && (tenure->ending == ENDING_SILENT || is_unseen);
}

/* Where leaders quit without a line, all who run complain of a long outage.  Is there a former
 * leader that writes lines in the gap, but has neither complained nor said that it no longer leads?
 * Then its win may only seem to be older, by a clock that was set back.
 * Case: NATS JetStream, tests/logs/runs/nats-unseen-step. */
static bool has_content_winner(const struct analysis *analysis, const struct gap *gap) {
    const int64_t overdue_us = time_plus(gap->from.to_us, timing_notices_within_us(analysis));
    for (uint8_t i = 0; i < analysis->members && analysis->system->quits_silently; i++) {
        if (i != gap->before->member && leads_itself(analysis, i, gap->until.from_us) &&
            activity_next_us(&analysis->member[i], overdue_us) < gap->until.from_us - WAKING_US)
            return true;
    }

    return false;
}

/* May a member whose log is missing have led during this gap between two tenures? */
static bool may_hide_a_leader(const struct analysis *analysis, const struct gap *gap) {
    const int64_t failover_us = timing_failover_us(analysis);
    const struct tenure *before = gap->before, *after = gap->after;

    /* The next leader's election is in no log, so there may have been others.
     * Case: ZooKeeper, tests/logs/series/zookeeper-2 "all begin late". */
    if (after->led_before || may_have_been_overtaken(analysis, gap))
        return true;

    /* The gap is too short (case: Consul, Nomad or Vault, tests/logs/cases/consul-1674), and cannot
     * have begun much earlier (case: NATS JetStream, tests/logs/runs/nats-undated-crash). */
    if (gap->length.least_us <= too_short_to_hide_us(analysis, gap) &&
        (gap->length.least_us == 0 || span_length_us(gap->from) <= 2 * failover_us))
        return false;

    /* There is no term in between, and the old leader cannot have gone on in its own after a
     * restart. Case: Consul, Nomad or Vault, tests/logs/series/vault-json "only A". */
    if (before->term != FACT_NO_TERM && after->term == before->term + 1 &&
        !(leads_alone(analysis) && ends_by_restart(before)))
        return false;
    if (!is_seen_by_all(analysis, gap) || has_content_winner(analysis, gap))
        return true;

    /* Members that only wait for a lock do not log who holds it, and their number is unknown.  So
     * only their reports of trouble count.
     * Case: Patroni, tests/logs/series/patroni-clocks "B -7200 s". */
    return leads_alone(analysis) && gap->length.least_us > failover_us &&
           count_leaderless(analysis, gap, failover_us) < timing_quorum_loss(analysis);
}

/* Makes a gap in which an unseen member may have led sure for as long as lines show that nobody
 * did.  No other leader fits into the time of one failover before those lines. */
static void keep_what_is_proven(const struct analysis *analysis, struct gap *gap) {
    struct span proven = { 0, 0 };
    if (!find_outage(analysis, (struct span){ gap->from.from_us, gap->until.to_us }, &proven))
        return;

    const bool follows_at_once =
        proven.from_us - gap->from.to_us <= too_short_to_hide_us(analysis, gap);
    const int64_t least_us = proven.to_us - (follows_at_once ? gap->from.to_us : proven.from_us);
    gap->length.least_us = time_min(gap->length.least_us, time_max(least_us, 0));
    gap->until.from_us = time_min(gap->until.from_us, time_max(proven.to_us, gap->from.from_us));
    if (!follows_at_once)
        gap->from.to_us = proven.from_us;
    gap->unsure = false;
}

void proof_limit_gap(const struct analysis *analysis, struct gap *gap) {
    gap->unsure = gap->before == NULL || gap->after == NULL || may_hide_a_leader(analysis, gap);
    if (gap->unsure)
        keep_what_is_proven(analysis, gap);
}
