/* Finds the periods in which a member believed that it led: its claims.
 *
 * A member's own log counts.  Where it has none, what others say about it does: that is hearsay. */
#include "logs/analyse/claims.h"

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* Lines of one member that are closer than this are about one change of its role.
     * Case: Consul, Nomad or Vault, tests/logs/series/consul "C ends early". */
    SAME_CHANGE_US = 2000000,
    /* From a vote or a candidacy to the news of who has won takes at most this long.
     * Case: ZooKeeper, tests/transcripts/logs_story.txt "A follower that names only leaders". */
    VOTE_TO_RESULT_US = 4000000,
    /* Others hear of a new leader within this time, unless the rules say that it takes longer.
     * Case: etcd, tests/logs/cases/etcd-9668. */
    HEARD_WITHIN_US = 200000,
    /* A member may log "I lead" this long after it stepped down, and mean the old claim.
     * Case: keepalived, tests/transcripts/logs_special.txt "A late line of a leader". */
    LATE_LEADS_US = 200000,
    /* Two members that first name a leader within this time have both seen its election.
     * Case: Patroni, tests/logs/series/patroni "without C". */
    NAMED_TOGETHER_US = 1000000,
    /* A winner that steps down within this time, and never logged `ready`, has not led.
     * Case: ZooKeeper, tests/transcripts/logs_special.txt "A winner that never gets ready". */
    NEVER_READY_US = 60000000,
};

#define NO_CLAIM SIZE_MAX

/* Lines about a leader that may be written long after its election. */
#define MEANS_LATE (MEANS(LOST) | MEANS(RIVAL) | MEANS(START))

/* What the lines so far say about one member.  A time is TIME_PAST until it has happened. */
struct member_history {
    size_t open_claim;              /* an index into the claims, or NO_CLAIM */
    const struct entry *first_role; /* its first line on its role since it started, or NULL */
    const struct entry *last_role;  /* its last such line, or NULL */
    bool start_logged;
    uint8_t follows;               /* the leader that it or its watcher named last, or NODE_NONE */
    uint8_t watched;               /* the leader that its watcher named last, or NODE_NONE */
    int64_t campaigned_us;         /* when it was last a candidate */
    int64_t returned_us;           /* when its watcher last started, or found that it had not run */
    bool found_in_place;           /* its last candidacy met a leader that was in place already */
    int64_t voted_us;              /* when it last answered a message of an election */
    int64_t followed_us;           /* when it last said that it follows */
    bool saw_vacancy;              /* that line said that nobody led */
    const struct entry *term_news; /* the first line with its newest term, or NULL */
    int64_t disconnected_us;       /* when it last lost a connection */
    int64_t claim_ended_us;        /* when its last claim ended */
    int64_t claim_covered_us;      /* until then some log would show the end of its open claim */
};

struct claim_finder {
    struct analyzer *analyzer;
    const struct analysis *analysis;
    struct claims claims;
    struct member_history history[NODES_MAX];
    uint32_t highest_term; /* of all claims so far, or FACT_NO_TERM */
};

/* ---- beginning and ending a claim ------------------------------------------------------------ */

/* The member's claim that has not ended yet, or NULL. */
static struct claim *open_claim_of(const struct claim_finder *self, uint8_t member) {
    const size_t index = self->history[member].open_claim;
    return index != NO_CLAIM ? &self->claims.list.data[index] : NULL;
}

/* The time of a line that reveals a claim, or of the win that it logs with a delay. */
static struct span began_at(const struct analysis *analysis, const struct entry *entry) {
    struct span from = entry->at;
    if (entry_means(entry, MEANS(LEADER)))
        from.from_us -= timing_delay(analysis, &entry->fact->rule->delay).to_us;
    return from;
}

/* Opens a claim of `member` at the time of the line that reveals it.  Returns NULL if memory runs
 * out. */
static struct claim *begin_claim(struct claim_finder *self, uint8_t member,
                                 const struct entry *entry) {
    /* "Lost leader X at term N" gives the writer's new term, not X's.
     * Case: etcd, tests/logs/cases/etcd-13352. */
    const uint32_t term = entry_means(entry, MEANS(LOST)) ? FACT_NO_TERM : entry->term;

    const struct span from = began_at(self->analysis, entry);

    const struct tenure tenure = { .member = member,
                                   .term = term,
                                   .from = from,
                                   .ready = from,
                                   .hearsay = !entry_is_of(entry, member),
                                   .other = NODE_NONE,
                                   .clock = member,
                                   .began = entry };
    const struct claim claim = { tenure, .elected = true, .unknown_us = TIME_NEVER,
                                 .seen_us = entry->last_us };

    if (!list_add(&self->claims.list, claim)) {
        self->analyzer->no_memory = true;
        return NULL;
    }

    self->history[member].open_claim = self->claims.list.count - 1;
    /* The log that reveals the claim would also show its end. */
    self->history[member].claim_covered_us = self->analysis->member[entry->member].logs.to_us;
    if (term != FACT_NO_TERM && (self->highest_term == FACT_NO_TERM || term > self->highest_term))
        self->highest_term = term;
    return open_claim_of(self, member);
}

/* Moves back the beginning of a claim whose election is in no log.  It began some time after the
 * previous claim; without one, it counts from the first line of the log that reveals it. */
static void backdate(const struct claim_finder *self, struct claim *claim) {
    const struct entry *revealing = claim->tenure.began;
    const struct claim *previous = claim > self->claims.list.data ? claim - 1 : NULL;
    const int64_t log_begins_us = self->analysis->member[revealing->member].logs.from_us;

    /* If its own log reaches back to the previous claim and shows no win, it is the older one,
     * unless it has itself named that other leader.
     * Case: keepalived, tests/transcripts/logs_special.txt "A leader whose log shows no win". */
    const bool is_older = previous != NULL && !claim->tenure.hearsay &&
                          !entry_is_of(previous->tenure.began, revealing->member) &&
                          log_begins_us <= previous->tenure.from.to_us;

    /* One whose log begins as it gives up may just have woken, and need not have replaced anybody.
     * Case: Vault, tests/logs/runs/vault-woken-leader. */
    const bool may_be_older = (previous == NULL || previous->tenure.led_before) &&
                              entry_means(revealing, MEANS(DOWN) | MEANS(RESIGNS)) &&
                              log_begins_us > revealing->at.from_us - SAME_CHANGE_US;
    if (is_older || may_be_older)
        claim->elected = false;

    struct span from = span_at(log_begins_us);
    /* The previous claim bounds this one only if the logs cover it to its end. */
    if (previous != NULL && previous->unknown_us == TIME_NEVER && !is_older) {
        /* Where leading takes a majority, it began after the previous leader stepped down.
         * Case: Consul, Nomad or Vault, tests/logs/series/consul "without A". */
        const struct entry *quit = previous->tenure.quit;
        const bool after_quit = quit != NULL && !leads_alone(self->analysis) &&
                                !entry_means(quit, MEANS(START)) &&
                                quit->member != revealing->member;
        const int64_t earliest_us = after_quit ? quit->at.to_us : previous->tenure.from.to_us;
        from = (struct span){ time_min(revealing->at.from_us, earliest_us), revealing->at.to_us };
    }

    claim->tenure.led_before = true;
    claim->tenure.from = from;
    claim->tenure.ready = from;
}

/* Closes the member's open claim, if it has one; `quit` shows that it no longer leads. */
static void end_claim(struct claim_finder *self, uint8_t member, const struct entry *quit) {
    struct claim *claim = open_claim_of(self, member);
    if (claim == NULL)
        return;

    claim->tenure.quit = quit;
    self->history[member].open_claim = NO_CLAIM;
    self->history[member].claim_ended_us = quit->at.to_us;
}

/* Has another member been elected since this member's open claim began? */
static bool is_superseded(const struct claim_finder *self, uint8_t member) {
    /* The member must have an open claim.  The claims after it in the list were revealed later. */
    for (size_t i = self->history[member].open_claim + 1; i < self->claims.list.count; i++) {
        if (self->claims.list.data[i].elected)
            return true;
    }
    return false;
}

/* ---- what a member says about itself --------------------------------------------------------- */

/* Does a former leader start in its old role?  That replaces nobody.
 * Case: repmgr, tests/logs/cases/repmgr-run-kill. */
static bool restarts_as_leader(const struct claim_finder *self, uint8_t member) {
    const struct member_history *history = &self->history[member];
    return self->analysis->system->is_unfenced && history->start_logged &&
           history->last_role == NULL && self->claims.list.count > 1;
}

/* The writer says that it has just become the leader. */
static void on_became_leader(struct claim_finder *self, const struct entry *entry) {
    struct claim *claim = open_claim_of(self, entry->member);
    const uint32_t open_term = claim != NULL ? claim->tenure.term : FACT_NO_TERM;

    /* It may win again without having logged that it stepped down.  Another term shows that.
     * Case: etcd, tests/transcripts/logs_special.txt "Two wins in a row". */
    const bool new_term =
        open_term != entry->term && open_term != FACT_NO_TERM && entry->term != FACT_NO_TERM;

    /* So does a second win in the same words, where leaders quit silently or somebody has filtered
     * the lines.  When the first lead ended is unknown.
     * Case: NATS JetStream, tests/logs/cases/nats-wins-again. */
    const bool is_repeated =
        claim != NULL && claim->tenure.began->fact->rule == entry->fact->rule &&
        entry->term == FACT_NO_TERM && self->analysis->system->heartbeat_us == 0;
    const bool wins_again = (self->analysis->system->quits_silently || is_repeated) &&
                            claim != NULL && !claim->tenure.hearsay &&
                            entry->at.from_us - claim->tenure.from.to_us > SAME_CHANGE_US;
    if (wins_again && (!is_superseded(self, entry->member) || leads_alone(self->analysis)))
        claim->unknown_us = claim->tenure.from.to_us;

    /* A leader in between shows it, too.  Case: NATS JetStream, tests/logs/series/nats210. */
    if (claim == NULL || new_term || wins_again || is_superseded(self, entry->member)) {
        claim = begin_claim(self, entry->member, entry);
        if (claim != NULL && restarts_as_leader(self, entry->member)) {
            claim->elected = false;
            claim->tenure.resumed = true;
        }
        return;
    }

    struct tenure *tenure = &claim->tenure;
    if (entry->term != FACT_NO_TERM)
        tenure->term = entry->term;

    /* If others merely logged the win first, its own line replaces their hearsay.
     * Case: etcd, tests/transcripts/logs_special.txt "A follower logs the win first". */
    if (!tenure->hearsay)
        return;

    tenure->from = began_at(self->analysis, entry);
    tenure->ready = tenure->from;
    tenure->began = entry;
    tenure->hearsay = false;
    tenure->led_before = false;
    claim->elected = true;
}

/* The writer says that it leads, but not since when. */
static void on_still_leads(struct claim_finder *self, const struct entry *entry) {
    const struct member_history *writer = &self->history[entry->member];
    struct claim *claim = open_claim_of(self, entry->member);
    if (claim != NULL) {
        if (claim->tenure.term == FACT_NO_TERM)
            claim->tenure.term = entry->term;
        claim->tenure.hearsay = false;
        claim->seen_us = entry->last_us;
        return;
    }

    /* A member that meets a rival while it is only about to lead has not led.
     * Case: keepalived, tests/logs/cases/keepalived-outranked. */
    if (entry_means(entry, MEANS(RIVAL)) && writer->last_role != NULL &&
        entry_means(writer->last_role, MEANS(PROBES)))
        return;

    /* A late "I lead" right after it stepped down opens no new claim. */
    const bool just_ended = entry->at.from_us < time_plus(writer->claim_ended_us, LATE_LEADS_US);

    /* After a restart last_role is NULL, and the line is not a late one of the old claim. */
    if (just_ended && writer->last_role != NULL)
        return;

    claim = begin_claim(self, entry->member, entry);
    if (claim == NULL)
        return;

    /* If this is the first that its log says of its role, it led before the log begins.
     * Case: keepalived, tests/logs/cases/keepalived-1686. */
    if (writer->last_role == NULL && !writer->start_logged)
        backdate(self, claim);

    /* A leader that complains of a second one has not replaced it.
     * Case: keepalived, tests/transcripts/logs_special.txt "A second leader that complains". */
    if (entry_means(entry, MEANS(RIVAL)))
        claim->elected = false;

    /* Where watchers choose the leader, a member starts in the role that it had, unelected.
     * Case: Redis with Sentinel, tests/logs/series/redis. */
    if (self->analysis->system->leading == LEADS_WATCHED && writer->last_role == NULL) {
        claim->elected = false;
        /* It goes on after a break if it has restarted and some claim came before this one. */
        claim->tenure.resumed = writer->start_logged && self->claims.list.count > 1;
    }
}

/* Is this a start of only the manager, after which the leader goes on without a new win?
 * Case: Patroni, tests/logs/cases/patroni-reload. */
static bool leads_through_start(const struct analysis *analysis, const struct entry *start) {
    const struct log_system *system = analysis->system;
    const int64_t within_us =
        system->leading == LEADS_UNATTENDED ? NEVER_READY_US : system->heartbeat_us;
    if (!entry_means(start, MEANS(START)) || within_us == 0)
        return false;

    const int64_t until_us = start->at.to_us + within_us;
    for (const struct entry *entry = start + 1;
         entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        if (entry_is_of(entry, start->member) && entry_means(entry, MEANS_ROLE | MEANS(START)))
            return entry_means(entry, MEANS(LEADS));
    }

    return false;
}

/* Does another member hold the majority by its own word, and log on after this line?  Then the
 * writer has not led lately.  Case: ZooKeeper, tests/logs/runs/zookeeper-late-logs. */
static bool another_leads_on(const struct claim_finder *self, const struct entry *entry) {
    for (uint8_t i = 0; i < self->analysis->members && !leads_alone(self->analysis); i++) {
        const struct claim *claim = open_claim_of(self, i);
        if (claim != NULL && !claim->tenure.hearsay && !claim->tenure.led_before &&
            activity_covers(&self->analysis->member[i], entry->at.from_us))
            return true;
    }

    return false;
}

/* A line that a member wrote itself: it may begin or end its claim. */
static void on_own_line(struct claim_finder *self, const struct entry *entry) {
    struct member_history *writer = &self->history[entry->member];
    const struct claim *open = open_claim_of(self, entry->member);
    if (leads_through_start(self->analysis, entry) ||
        (open != NULL && !is_superseded(self, entry->member) &&
         entry_may_lag(self->analysis, entry)))
        return;

    if (entry_means(entry, MEANS(LEADER)))
        on_became_leader(self, entry);
    else if (entry_means(entry, MEANS(LEADS)))
        on_still_leads(self, entry);

    /* A member that steps down before it has logged any other role must have led.
     * Case: etcd, tests/logs/cases/etcd-13352.
     *
     * LOST alone says that the writer knows no leader, so it is none itself; if it names itself,
     * it was the one.  With GONE it tells only of a connection to another member. */
    const bool has_no_leader = entry_means(entry, MEANS(LOST)) && !entry_means(entry, MEANS(GONE));
    const bool steps_down = (has_no_leader && entry->who == entry->member) ||
                            entry_means(entry, MEANS(DOWN) | MEANS(RESIGNS));
    const bool never_claimed = writer->open_claim == NO_CLAIM && !writer->start_logged &&
                               writer->claim_ended_us == TIME_PAST;
    const struct entry *first_role = writer->first_role != NULL ? writer->first_role : entry;

    /* Not if the line also means `follower`: members that never led write those, too.
     * Case: keepalived, tests/transcripts/logs_special.txt "A fault of a backup". */
    if (steps_down && never_claimed && !another_leads_on(self, entry) &&
        !entry_means(entry, MEANS(FOLLOWER)) &&
        entry->at.from_us - first_role->at.to_us <= SAME_CHANGE_US) {
        struct claim *unseen = begin_claim(self, entry->member, entry);
        if (unseen != NULL) {
            backdate(self, unseen);
            /* It may be an old leader that has only now found out.
             * Case: Kubernetes leases, tests/logs/series/kubernetes "all begin late". */
            unseen->elected &= !leads_alone(self->analysis);

            /* Of two lines with one stamp, that which gives the reason counts.
             * Case: etcd, tests/logs/cases/etcd-reason-second. */
            const bool is_reason =
                entry_means(entry, MEANS(DOWN)) && entry->at.from_us <= first_role->at.to_us;
            end_claim(self, entry->member, is_reason ? entry : first_role);
        }
    }

    /* To step down confirms what others have said. */
    if (steps_down && !entry_means(entry, MEANS(FOLLOWER)) && writer->open_claim != NO_CLAIM)
        open_claim_of(self, entry->member)->tenure.hearsay = false;

    const uint64_t ends_claim =
        (MEANS_ROLE & ~(MEANS(LEADER) | MEANS(LEADS))) | MEANS(START) | MEANS(STOP);
    if (has_no_leader || entry_means(entry, ends_claim))
        end_claim(self, entry->member, entry);

    /* Some leaders take writes only a while after their win, and log when.
     * Case: ZooKeeper, tests/transcripts/logs_story.txt "A follower that names only leaders". */
    struct claim *claim = open_claim_of(self, entry->member);
    if (claim != NULL && entry_means(entry, MEANS(READY)) && !claim->ready) {
        claim->tenure.ready = entry->at;
        claim->ready = true;
    }

    if (entry_means(entry, MEANS(START))) {
        writer->start_logged = true;
        writer->followed_us = TIME_PAST;
        writer->first_role = NULL;
        writer->last_role = NULL;
    } else if (entry_means(entry, MEANS_ROLE)) {
        writer->first_role = first_role;
        writer->last_role = entry;
    }
}

/* ---- what others say about it ---------------------------------------------------------------- */

/* Would the member's own log show it if it led at this time?  Then hearsay is not needed. */
static bool own_log_would_show(const struct claim_finder *self, uint8_t member, int64_t t_us) {
    const struct member_history *history = &self->history[member];
    /* It would if the log has shown a role or a start, and has not ended well before t_us. */
    const int64_t next_line_us =
        activity_next_us(&self->analysis->member[member], t_us - SAME_CHANGE_US);
    return (history->last_role != NULL || history->start_logged) && next_line_us != TIME_NEVER &&
           !activity_is_missing(&self->analysis->member[member], span_at(t_us));
}

/* Gives up open claims whose end no log shows: `entry` is at least two terms later, and comes from
 * a log that begins after all those that would have shown the end.
 * Case: etcd, tests/logs/cases/etcd-9668. */
static void drop_uncovered_claims(struct claim_finder *self, const struct entry *entry) {
    const struct member *members = self->analysis->member;
    if (entry->term == FACT_NO_TERM)
        return;

    for (uint8_t i = 0; i < self->analysis->members; i++) {
        struct claim *claim = open_claim_of(self, i);
        if (claim == NULL || claim->tenure.term == FACT_NO_TERM ||
            entry->term <= claim->tenure.term + 1)
            continue;

        const int64_t last_line_us = activity_last_us(&members[i], TIME_NEVER);
        const int64_t covered_us = time_max(self->history[i].claim_covered_us, last_line_us);
        if (members[entry->member].logs.from_us <= covered_us || is_superseded(self, i))
            continue;

        claim->unknown_us = covered_us;
        self->history[i].open_claim = NO_CLAIM;
    }
}

/* Does a watcher miss a member so soon after it was set to watch it that it may never have reached
 * it?  Case: Redis with Sentinel, tests/logs/cases/redis-never-reached. */
static bool is_only_configured(const struct analysis *analysis, const struct entry *loss) {
    const int64_t silence_us = timing_delay(analysis, &analysis->system->silence).to_us;
    const struct entry *entry = entries_from(analysis, loss->at.from_us - silence_us);
    for (; loss->watcher && entry < loss; entry++) {
        if (entry->log == loss->log && entry_means(entry, MEANS(START)))
            return true;
    }

    return false;
}

/* May this line about a leader come long after its election?  So does one that names it only in
 * passing.  Case: Nomad, tests/logs/series/nomad "without B". */
static bool may_be_late(const struct entry *entry) {
    return entry_means(entry, MEANS_LATE) || entry_names_in_passing(entry);
}

/* Does the named leader log its win within the precision of this line's stamp?  The lines that led
 * up to the win may then be sorted after this one.
 * Case: etcd, tests/logs/runs/etcd-coarse-news. */
static bool own_win_follows(const struct analysis *analysis, const struct entry *naming) {
    for (const struct entry *entry = naming;
         entry < entries_end(analysis) && entry->at.from_us <= naming->at.to_us; entry++) {
        if (entry_is_of(entry, naming->who) && entry_means(entry, MEANS(LEADER)))
            return entry->term == naming->term && entry->term != FACT_NO_TERM;
    }

    return false;
}

/* `entry` says that another member, `entry->who`, leads or has led.  Is that news? */
static bool reveals_new_claim(const struct claim_finder *self, const struct entry *entry) {
    const struct member_history *writer = &self->history[entry->member];
    const uint8_t named = entry->who;
    const bool lost = entry_means(entry, MEANS(LOST));
    const bool rival = entry_means(entry, MEANS(RIVAL));
    if (!lost && own_win_follows(self->analysis, entry))
        return false;

    /* Terms decide if both are known.  A LOST line has the writer's new term, not the leader's. */
    const bool by_term = self->highest_term != FACT_NO_TERM && entry->term != FACT_NO_TERM && !lost;

    /* The named member's own log has priority.  If terms decide, or it has shown no win, it must go
     * on after this line to have it.
     * Case: etcd, tests/transcripts/logs_story.txt "A leader is named by another". */
    const int64_t logging_us =
        entry->at.from_us +
        (by_term || (!lost && open_claim_of(self, named) == NULL) ? SAME_CHANGE_US : 0);
    if (own_log_would_show(self, named, logging_us))
        return false;

    /* The leader from which a watcher switches must not come after one that is known.
     * Case: Redis with Sentinel, tests/logs/series/valkey "all begin late". */
    if (entry_is_switch(entry))
        return self->claims.list.count == 0;
    if (lost && self->claims.list.count == 0 && is_only_configured(self->analysis, entry))
        return false;

    /* The leader that is lost just after another's win is its predecessor. */
    const size_t count = self->claims.list.count;
    const struct entry *newest = count > 0 ? self->claims.list.data[count - 1].tenure.began : NULL;
    if (lost && newest != NULL && entry_means(newest, MEANS(LEADER)) &&
        entry->at.from_us - newest->at.to_us < SAME_CHANGE_US)
        return false;

    /* What a leader had sent may still be read after its death has closed the connection.
     * Case: RabbitMQ, tests/logs/series/rabbitmq "B ends early". */
    if (writer->follows == named &&
        entry->at.from_us - READ_AFTER_CLOSE_US < writer->disconnected_us)
        return false;

    if (by_term)
        return entry->term > self->highest_term;

    /* A rival that is heard again after a while need not have led in between.
     * Case: keepalived, tests/logs/series/keepalived-2 "only A". */
    const struct claim *open = open_claim_of(self, named);
    if (rival && open != NULL) {
        const struct span silence = timing_delay(self->analysis, &self->analysis->system->silence);
        return entry->at.from_us - open->seen_us >= span_middle(silence);
    }

    /* The writer has lost a leader that it must have followed after the last one that is known. */
    if (lost && open != NULL && entry->term == FACT_NO_TERM && is_superseded(self, named) &&
        writer->last_role != NULL && writer->follows != named && !entry->watcher)
        return writer->last_role != entry && writer->last_role > newest;

    /* The writer turns to a second leader whose log has ended, so that has been elected since.
     * Case: Redis with Sentinel, tests/logs/runs/redis-promoted-again. */
    if (open != NULL && open->tenure.resumed && !lost && writer->follows != NODE_NONE)
        return writer->follows != named;

    /* Without terms, it is the member's open claim, unless another was elected in between.
     * Case: ZooKeeper, tests/transcripts/logs_story.txt "A follower that names only leaders". */
    if (open != NULL && (lost || !is_superseded(self, named)))
        return false;

    /* A writer that has itself led since the named member did has no stale name of it. */
    if (writer->claim_ended_us > self->history[named].claim_ended_us)
        return writer->follows != named;

    /* Nor has one that follows the newest leader.
     * Case: MySQL, tests/logs/runs/mysql-elected-again. */
    const bool has_moved_on = count > 0 && !may_be_late(entry) &&
                              self->claims.list.data[count - 1].tenure.member == writer->follows;

    /* A member may still name a leader that has just stepped down, unless watchers tell it.
     * Case: Redis with Sentinel, tests/logs/series/redis-clocks "only A". */
    if (entry->at.from_us - STALE_NAME_US < self->history[named].claim_ended_us && !has_moved_on &&
        self->analysis->system->leading != LEADS_WATCHED)
        return false;

    /* A member's own word that it no longer leads outweighs a lease that still has its name.  That
     * is news only if the writer has had another leader in between.
     * Case: Kubernetes leases, tests/logs/cases/kubernetes-3070. */
    const bool has_quit =
        self->history[named].last_role != NULL && self->history[named].claim_ended_us != TIME_PAST;
    if (has_quit && self->analysis->system->leading == LEADS_ALONE && writer->follows == NODE_NONE)
        return false;

    return writer->follows != named;
}

/* Did the writer of this line about a leader see the election, so that the line dates it?  A member
 * that was away learns of the leader much later. */
static bool saw_election(const struct claim_finder *self, const struct entry *entry) {
    const struct member_history *writer = &self->history[entry->member];
    const int64_t heartbeat_us = self->analysis->system->heartbeat_us;
    if (may_be_late(entry))
        return false;

    /* A member that has just restarted campaigns whether or not there is a leader. */
    if (entry->fact->names->who[0] == '\0' && writer->start_logged &&
        writer->followed_us == TIME_PAST && self->claims.list.count > 1)
        return false;

    /* The line has no name, which was taken from the last vote: it must have campaigned.
     * Case: ZooKeeper, tests/transcripts/logs_story.txt "A follower that names only leaders". */
    if (entry->fact->names->who[0] == '\0')
        return entry->at.from_us - VOTE_TO_RESULT_US <= writer->campaigned_us;

    /* Where members log their role at a fixed interval, it must not have missed a turn.
     * Case: Patroni, tests/logs/series/patroni "without A".
     * At that turn it must have known another leader, or that there was none.
     * Case: Patroni, tests/logs/cases/patroni-named-late. */
    if (heartbeat_us > 0)
        return entry->at.from_us - heartbeat_us * 3 / 2 <= writer->followed_us &&
               (writer->saw_vacancy || self->claims.list.count > 1);

    /* One that has learned the term from a third member may be answering a request that has waited
     * in the network.  Case: etcd, tests/transcripts/logs/excerpts.txt "A request that has waited".
     */
    const struct entry *news = writer->term_news;
    if (news != NULL && news->term == entry->term && entry_means(news, MEANS(HEARS)) &&
        news->who != NODE_NONE && news->who != entry->who)
        return false;

    /* A watcher that has been away reads the request for its vote and the result in one go. */
    if (entry->watcher && entry->at.to_us - HEARD_WITHIN_US < writer->voted_us)
        return false;

    return entry->at.from_us - VOTE_TO_RESULT_US <= writer->voted_us;
}

/* A line that says that another member, `entry->who`, leads or has led. */
static void on_hearsay(struct claim_finder *self, const struct entry *entry) {
    const struct log_system *system = self->analysis->system;
    struct member_history *writer = &self->history[entry->member];
    struct member_history *named = &self->history[entry->who];

    const bool was_open = named->open_claim != NO_CLAIM;
    const bool is_new = reveals_new_claim(self, entry);
    struct claim *claim =
        is_new ? begin_claim(self, entry->who, entry) : open_claim_of(self, entry->who);
    bool witnessed = false;
    if (is_new && claim != NULL) {
        witnessed = saw_election(self, entry);
        if (!witnessed)
            backdate(self, claim);
        /* A second leader of which another complains has not replaced the first. */
        claim->elected = !entry_means(entry, MEANS(RIVAL));
        claim->tenure.resumed = !claim->elected && was_open;
    } else if (claim != NULL && claim->tenure.hearsay && claim->tenure.led_before) {
        /* Two members that begin to name it at the same time have both seen its election.
         * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
        const struct entry *first = claim->tenure.began;
        const int64_t apart_us = entry->at.from_us - first->at.to_us;
        witnessed = entry->member != first->member && writer->follows != entry->who &&
                    !may_be_late(entry) && !may_be_late(first) &&
                    apart_us < time_max(system->news_us, NAMED_TOGETHER_US);

        /* One that has been away hears of it whenever it returns. */
        witnessed &= writer->returned_us < entry->at.from_us - VOTE_TO_RESULT_US;

        /* Two that have lost their connections together also return together.
         * Case: ZooKeeper, tests/logs/runs/zookeeper-both-return. */
        witnessed &= !writer->found_in_place || !self->history[first->member].found_in_place;

        /* What they read just after that may be from the leader that they had, unless another is
         * known.  Case: RabbitMQ, tests/logs/runs/rabbitmq-reset. */
        witnessed &= claim > self->claims.list.data ||
                     entry->at.from_us - READ_AFTER_CLOSE_US >= writer->disconnected_us;

        /* Watchers that name no leader before it have merely started together, and so have logs
         * that repeat the leader's name. */
        witnessed &=
            (!entry->watcher && system->heartbeat_us == 0) || claim > self->claims.list.data;
    }

    /* If its election was seen, it won shortly before the first line that names it.  Where members
     * log at a fixed interval, the news takes up to a tenth of that.
     * Case: Patroni, tests/logs/series/patroni4 "only C". */
    if (witnessed) {
        const int64_t news_us = time_max(system->news_us, system->heartbeat_us / 10);
        struct span from = claim->tenure.began->at;
        from.from_us -= time_max(news_us, HEARD_WITHIN_US);
        /* Nobody is elected before the handover with which its witness stepped down. */
        if (is_new && writer->claim_ended_us <= writer->voted_us && writer->voted_us <= from.to_us)
            from.from_us = time_max(from.from_us, writer->claim_ended_us);

        /* A member that has found the lock free looks again only at its next turn.
         * Case: Patroni, tests/logs/cases/patroni-lost-race. */
        if (system->heartbeat_us > 0 && writer->saw_vacancy) {
            /* A turn that has overrun is logged together with the next. */
            const int64_t looked_us =
                activity_last_us(&self->analysis->member[entry->member], from.from_us);
            from.from_us = time_min(time_max(looked_us, from.from_us - system->heartbeat_us),
                                    writer->followed_us);
        }

        claim->tenure.from = from;
        claim->tenure.ready = from;
        claim->tenure.led_before = false;
    }

    if (claim != NULL && entry_means(entry, MEANS(RIVAL)))
        claim->seen_us = time_max(claim->seen_us, entry->last_us);

    /* The writer now follows it, so the writer's log would show the end of the claim. */
    if (entry_means(entry, MEANS(LOST) | MEANS(RIVAL)))
        return;

    const int64_t log_ends_us = self->analysis->member[entry->member].logs.to_us;
    if (claim != NULL)
        named->claim_covered_us = time_max(named->claim_covered_us, log_ends_us);
    writer->follows = entry->who;
}

/* Does the writer take back at its next look that `who` leads?  A former leader that returns says
 * so for a moment.  Case: MongoDB, tests/logs/runs/mongodb-stale-primary. */
static bool is_taken_back(const struct analysis *analysis, const struct entry *naming) {
    /* A line with a term tells of an election that was won. */
    if (naming->term != FACT_NO_TERM)
        return false;

    for (const struct entry *entry = naming + 1;
         entry < entries_end(analysis) && entry->at.from_us <= naming->at.to_us + VOTE_TO_RESULT_US;
         entry++) {
        if (entry->member == naming->member && entry->who == naming->who)
            return entry_means(entry, MEANS(DENIES));
    }

    return false;
}

/* A replica can sync with another replica.  So a sync with a former leader shows nothing, as long
 * as the writer's own watcher names another.
 * Case: Redis with Sentinel, tests/logs/runs/redis-replica-of-replica. */
static bool syncs_with_former_leader(const struct claim_finder *self, const struct entry *entry) {
    const uint8_t watched = self->history[entry->member].watched;
    return !entry->watcher && entry->fact->names->who[0] == '\0' && watched != NODE_NONE &&
           watched != entry->who && open_claim_of(self, entry->who) != NULL &&
           is_superseded(self, entry->who);
}

/* Another member's line shows that `who` leads no more.  That counts if it has no log to say so.
 * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
static void on_denial(struct claim_finder *self, const struct entry *entry) {
    /* A writer that is still in an older term may be reading an old message.
     * Case: etcd, tests/logs/runs/etcd-deposed-at-once. */
    const struct claim *claim = open_claim_of(self, entry->who);
    if (claim != NULL && claim->tenure.term != FACT_NO_TERM && entry->term < claim->tenure.term)
        return;

    if (!own_log_would_show(self, entry->who, entry->at.from_us))
        end_claim(self, entry->who, entry);
    if (self->history[entry->member].follows == entry->who)
        self->history[entry->member].follows = NODE_NONE;
}

/* Does the writer of this line become a follower right away?  One that is a follower and yet takes
 * the leader for a rival is about to take over.
 * Case: keepalived, tests/logs/runs/keepalived-preempted-rival. */
static bool gives_way_after(const struct analysis *analysis, const struct entry *line) {
    for (const struct entry *entry = line;
         entry < entries_end(analysis) && entry->at.from_us <= line->last_us + SAME_CHANGE_US;
         entry++) {
        if (entry->member == line->member && entry_means(entry, MEANS(FOLLOWER)) &&
            !entry_means(entry, MEANS(RIVAL)))
            return true;
    }

    return false;
}

/* Only a member that gives way to a rival would notice its end.  Otherwise, a log of the rival that
 * begins later tells nothing of that claim.
 * Case: keepalived, tests/logs/runs/keepalived-late-rival. */
static void drop_unwatched_rival(struct claim_finder *self, uint8_t member) {
    struct claim *claim = open_claim_of(self, member);
    if (claim == NULL || claim->elected || !claim->tenure.hearsay ||
        self->analysis->member[member].logs.from_us <= claim->seen_us + SAME_CHANGE_US ||
        gives_way_after(self->analysis, claim->tenure.began))
        return;

    claim->unknown_us = claim->seen_us;
    self->history[member].open_claim = NO_CLAIM;
}

/* ---- all entries ----------------------------------------------------------------------------- */

/* Notes in its writer's history what a line shows, to judge later hearsay by. */
static void remember(struct member_history *writer, const struct entry *entry) {
    const struct log_rule *rule = entry->fact->rule;
    /* A line that both receives and sends a message is an answer, such as a vote. */
    const bool answers = rule->sends[0] != '\0' && rule->receives[0] != '\0';

    if (entry_means(entry, MEANS(CANDIDATE)))
        writer->campaigned_us = entry->at.to_us;
    /* A candidate that finds a leader in place has seen no election.
     * Case: ZooKeeper, tests/logs/series/zookeeper "only B". */
    if (entry_means(entry, MEANS(CANDIDATE) | MEANS(SEEKS)))
        writer->found_in_place = entry_means(entry, MEANS(SEEKS)) &&
                                 (writer->found_in_place || writer->campaigned_us != TIME_PAST);
    if (entry_means(entry, MEANS(SEEKS)))
        writer->campaigned_us = TIME_PAST;
    if (entry_means(entry, MEANS(GONE)))
        writer->disconnected_us = entry->at.to_us;
    if (entry_means(entry, MEANS(LEADER)))
        writer->follows = entry->member;
    if (entry_means(entry, MEANS(FOLLOWS)) && entry->who == NODE_NONE)
        writer->follows = NODE_NONE;
    if (entry->watcher && entry_means(entry, MEANS(NAMES) | MEANS(START)))
        writer->watched = entry_means(entry, MEANS(NAMES)) ? entry->who : NODE_NONE;
    if (entry->watcher && entry_means(entry, MEANS(START) | MEANS(TROUBLE)))
        writer->returned_us = entry->last_us;
    /* It must have followed the one that it loses, though it may not have said so. */
    if (entry_means(entry, MEANS(LOST)) && !entry->watcher && entry->who != NODE_NONE &&
        writer->follows != NODE_NONE)
        writer->follows = entry->who;
    if (entry->term != FACT_NO_TERM &&
        (writer->term_news == NULL || entry->term > writer->term_news->term))
        writer->term_news = entry;
    if (answers)
        writer->voted_us = entry->last_us;
    if (entry_means(entry, MEANS(FOLLOWS) | MEANS(FOLLOWER))) {
        writer->followed_us = entry->last_us;
        writer->saw_vacancy = entry_means(entry, MEANS(VACANT));
    }
}

/* If leaders in these logs say when they are `ready`, one that soon steps down without having said
 * so has never led.
 * Case: ZooKeeper, tests/transcripts/logs_special.txt "A winner that never gets ready". */
static void drop_claims_never_ready(struct claims *claims) {
    bool any_ready = false;
    for (size_t i = 0; i < claims->list.count; i++)
        any_ready |= claims->list.data[i].ready;
    if (!any_ready)
        return;

    size_t kept = 0;
    for (size_t i = 0; i < claims->list.count; i++) {
        const struct claim *claim = &claims->list.data[i];
        const struct tenure *tenure = &claim->tenure;
        const bool quits_soon =
            tenure->quit != NULL && tenure->quit->at.from_us - tenure->from.to_us < NEVER_READY_US;
        /* The line `ready` may be missing from the logs if the win is, or the member's own log. */
        if (claim->ready || !quits_soon || tenure->led_before || tenure->hearsay)
            claims->list.data[kept++] = *claim;
    }

    claims->list.count = kept;
}

struct claims claims_find(struct analyzer *analyzer) {
    const struct analysis *analysis = analyzer->analysis;
    struct claim_finder self = { analyzer, analysis, .highest_term = FACT_NO_TERM };
    for (int i = 0; i < NODES_MAX; i++) {
        self.history[i] = (struct member_history){ .open_claim = NO_CLAIM,
                                                   .follows = NODE_NONE,
                                                   .watched = NODE_NONE,
                                                   .campaigned_us = TIME_PAST,
                                                   .returned_us = TIME_PAST,
                                                   .voted_us = TIME_PAST,
                                                   .followed_us = TIME_PAST,
                                                   .disconnected_us = TIME_PAST,
                                                   .claim_ended_us = TIME_PAST };
    }

    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        const bool names_other_leader = entry_means(entry, MEANS_WHO_LEADS) &&
                                        entry->who != NODE_NONE && !entry_is_of(entry, entry->who);
        if (names_other_leader && is_taken_back(analysis, entry))
            continue;

        drop_uncovered_claims(&self, entry);
        drop_unwatched_rival(&self, entry->member);
        if (!entry->watcher)
            on_own_line(&self, entry);
        if (entry_means(entry, MEANS(DEMOTES) | MEANS(DENIES)) && entry->who != NODE_NONE)
            on_denial(&self, entry);
        else if (names_other_leader && !syncs_with_former_leader(&self, entry))
            on_hearsay(&self, entry);

        remember(&self.history[entry->member], entry);
    }

    drop_claims_never_ready(&self.claims);
    return self.claims;
}
