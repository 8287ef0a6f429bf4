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
#include "logs/analyse/steps.h"
#include "logs/analyse/timing.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"

enum {
    /* A closed connection, or a request to take over, is logged within this time.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    LOGGED_WITHIN_US = 100000,
    /* A silence whose length a line states may have begun this much before the failure.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    STATED_EARLY_US = 100000,
    /* A member counts its pause from when a timer was due, up to this long after it began.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    TIMER_DUE_US = 300000,
    /* Lines this soon after the onset may still have been written before the failure.
     * Case: Kubernetes leases, tests/logs/series/kubernetes. */
    LAST_LINES_US = 100000,
    /* A member that started less than this before a failure may never have heard the leader.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Two masters, and clocks that differ". */
    JUST_STARTED_US = 10000000,
    /* A watcher that logs within this time of a win was running when the leader changed.
     * Case: Redis with Sentinel, tests/logs/series/valkey. */
    WATCHER_NEAR_US = 5000000,
    /* A leader that runs gives up no later than this after its last followers have left it.
     * Case: ZooKeeper, tests/logs/runs/zookeeper-link-then-partition. */
    GIVES_UP_WITHIN_US = 500000,
};

/* Lines that show that some member leads. */
#define MEANS_WON (MEANS(LEADER) | MEANS(LEADS) | MEANS(NAMES) | MEANS(FOLLOWS) | MEANS(COPIES))

/* ---- clues ----------------------------------------------------------------------------------- */

/* What one line says about when the leader failed. */
struct clue {
    const struct entry *entry;
    struct span at;     /* the onset, by this line alone */
    struct delay delay; /* from the onset to the line; not `given` if it has no upper bound */
    bool assumed;       /* the writer's clock is only assumed to agree */
};

/* All suspicions, the leader's own report, a closed connection, a missing "I lead". */
enum { CLUES_MAX = NODES_MAX * SUSPICION_LINES_MAX + 3 };

/* The clues that are taken to be about one failure. */
struct clues {
    struct analyzer *analyzer;
    const struct analysis *analysis;
    const struct contact *contact;
    struct clue clue[CLUES_MAX];
    int count;
};

static struct delay fixed_delay(int64_t least_us, int64_t most_us) {
    return (struct delay){ .given = true, .least.plus_us = least_us, .most.plus_us = most_us };
}

/* How long after a failure this line is written.  Unless more is known, that is `system->silence`:
 * the time from a fault to the first candidacy. */
static struct delay delay_of(const struct log_system *system, const struct entry *entry) {
    const struct delay *of_rule = &entry->fact->rule->delay;

    /* A win ends an election that began with the usual silence, whatever its rule's delay is. */
    if (entry_means(entry, MEANS_WON) && !entry_means(entry, MEANS(MISSED)))
        return system->silence;

    /* The line says how long the silence or the pause has lasted; its rule may correct that.
     * Case: keepalived, tests/logs/cases/keepalived-1955. */
    const int64_t stated_us = entry->fact->long_us;
    if (stated_us >= 0) {
        if (of_rule->given)
            return fixed_delay(stated_us + of_rule->least.plus_us,
                               stated_us + of_rule->most.plus_us);
        const int64_t uncounted_us = entry_means(entry, MEANS(PAUSED)) ? TIMER_DUE_US : 0;
        return fixed_delay(stated_us - STATED_EARLY_US, stated_us + uncounted_us);
    }

    if (of_rule->given)
        return *of_rule;

    /* A member may drop its leader at once, or only after the timeout.
     * Case: etcd, tests/logs/cases/etcd-9668. */
    if ((entry->means & ~MEANS(WATCHER)) == MEANS(LOST) || entry_means(entry, MEANS(VACANT)))
        return (struct delay){ .given = true, .most = system->silence.most };

    if (entry_means(entry, MEANS(GONE) | MEANS(HANDED)))
        return fixed_delay(0, LOGGED_WITHIN_US);

    return system->silence;
}

/* Did the writer of `entry` start around failed_us, and follow no leader since? */
static bool has_just_started(const struct analysis *analysis, const struct entry *entry,
                             int64_t failed_us) {
    const struct entry *first = entries_from(analysis, failed_us - JUST_STARTED_US);
    for (const struct entry *earlier = entry; earlier > first;) {
        earlier--;
        if (earlier->member != entry->member || earlier->watcher != entry->watcher)
            continue;
        if (entry_means(earlier, MEANS(FOLLOWS) | MEANS(COPIES)) ||
            (earlier->watcher && entry_means(earlier, MEANS(NAMES))))
            return false;
        if (entry_means(earlier, MEANS(START)))
            return true;
    }

    return false;
}

/* A verdict that members agree on comes late if they need several rounds.  So if the writer of a
 * verdict had warned shortly before, in a line with a delay of its own, the failure may be as early
 * as that says.  Case: Pacemaker, tests/logs/runs/pacemaker-late-verdict. */
static struct span widen_to_warning(const struct analysis *analysis, const struct entry *verdict,
                                    struct span onset) {
    const int64_t round_us = verdict->at.from_us - onset.from_us;
    const struct entry *first = entries_from(analysis, onset.from_us - round_us);
    for (const struct entry *entry = verdict; entry > first;) {
        entry--;
        const struct delay *delay = &entry->fact->rule->delay;
        if (entry->member == verdict->member && entry_means(entry, MEANS(TROUBLE)) &&
            delay->given) {
            const int64_t failed_us = entry->at.from_us - timing_delay(analysis, delay).to_us;
            onset.from_us = time_min(onset.from_us, failed_us);
        }
    }

    return onset;
}

/* When the leader failed, by this line alone: the line's time minus its delay. */
static struct clue clue_of(const struct clues *self, const struct entry *entry) {
    const struct contact *contact = self->contact;
    struct clue clue = { .entry = entry, .delay = delay_of(self->analysis->system, entry) };
    const struct span delay = timing_delay(self->analysis, &clue.delay);
    struct span onset = { entry->at.from_us - delay.to_us, entry->at.to_us - delay.from_us };
    if (entry_means(entry, MEANS(MISSED)))
        onset = widen_to_warning(self->analysis, entry, onset);
    clue.at = clocks_convert(self->analyzer, onset, entry->member, contact->clock, &clue.assumed);

    /* The delay depends on the election timeout, and the timer is not the leader's own. */
    const bool others_timeout = clue.delay.most.permille > 0 && entry->member != contact->leader;
    if (!others_timeout)
        return clue;

    /* The failure may be any time earlier if the writer's timer began with its own start (case:
     * NATS JetStream, tests/transcripts/logs_story.txt "Nothing compares the clocks of NATS"),
     * or if the line names a successor that had won some time before (case: etcd,
     * tests/transcripts/logs_special.txt "A successor that is only named later"). */
    if (has_just_started(self->analysis, entry, clue.at.from_us) ||
        (contact->won_before && entry_means(entry, MEANS_WON))) {
        clue.at.from_us = TIME_PAST;
        clue.delay.given = false;
    }

    return clue;
}

/* The onset on which the clues agree.  A line may come later than its delay says, but never
 * earlier.  So the earliest end counts, and the latest beginning that is not after it. */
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

/* Adds a clue unless it contradicts `onset`, in which case it is about something else. */
static void add_if_it_fits(struct clues *self, struct clue clue, struct span onset) {
    if (clue.at.from_us <= onset.to_us && onset.from_us <= clue.at.to_us)
        self->clue[self->count++] = clue;
}

/* Replaces the clues with those of the lines that show that this member has lost the leader. */
static void use_suspicion(struct clues *self, int member) {
    const struct suspicion *suspicion = &self->contact->suspicion[member];
    self->count = suspicion->count;
    for (int i = 0; i < suspicion->count; i++)
        self->clue[i] = clue_of(self, suspicion->line[i]);
}

/* ---- when it failed -------------------------------------------------------------------------- */

/* The member whose loss of contact cost the leader its majority, so that its lines date the
 * failure; or NODE_NONE.  `surely_failed`: the leader is known to have failed by until_us, however
 * few suspect it.  Leaves no clues behind. */
static int deciding_member(struct clues *self, bool surely_failed, int64_t until_us) {
    const struct contact *contact = self->contact;

    /* Sort the members that suspect the leader by when they lost it at the latest. */
    int64_t lost_by_us[NODES_MAX];
    int order[NODES_MAX];
    int count = 0;

    for (int i = 0; i < NODES_MAX; i++) {
        if (contact->suspicion[i].count == 0)
            continue;

        use_suspicion(self, i);
        lost_by_us[i] = intersect(self->clue, self->count).to_us;

        int place = count++;
        for (; place > 0 && lost_by_us[order[place - 1]] > lost_by_us[i]; place--)
            order[place] = order[place - 1];
        order[place] = i;
    }

    self->count = 0;

    const int quorum_loss = timing_quorum_loss(self->analysis);
    if (count == 0)
        return NODE_NONE;

    /* A member whose clock has stepped may notice late, so the one before it dates the failure.
     * Case: Redis with Sentinel, tests/logs/clocks/redis-there-and-back. */
    if (count >= quorum_loss && quorum_loss > 1) {
        const int sooner = order[quorum_loss - 2], later = order[quorum_loss - 1];
        const struct span between = { lost_by_us[sooner], lost_by_us[later] };
        if (steps_disturb(self->analyzer, (uint8_t)later, between))
            return sooner;
    }

    /* The majority is gone with the quorum_loss-th member that loses the leader. */
    if (count >= quorum_loss)
        return order[quorum_loss - 1];

    /* Too few suspect it.  If other members with a log do not, those few may have failed.
     * Case: etcd, tests/transcripts/logs_story.txt "A is cut off and campaigns". */
    if (!surely_failed && !contact->replaced && count < contact_witnesses(contact, self->analysis))
        return NODE_NONE;

    /* The successor, on whose clock the result is given, is the best witness.
     * Case: Consul, Nomad or Vault, tests/logs/series/vault-json "only B". */
    if (contact->suspicion[contact->clock].count > 0)
        return contact->clock;

    /* Else the last to lose the leader is, if that was recently.
     * Case: Redis with Sentinel, tests/logs/cases/redis-7145. */
    const int last = order[count - 1];
    const int64_t age_us = until_us - contact->suspicion[last].last_us;
    return age_us < timing_suspicion_lasts_us(self->analysis) ? last : NODE_NONE;
}

/* Narrows the onset with other lines up to until_us that agree with the clues so far.  Those of the
 * member `deciding` are among these already. */
static void add_fitting_clues(struct clues *self, int deciding, int64_t until_us) {
    const struct contact *contact = self->contact;
    const struct span onset = intersect(self->clue, self->count);

    /* Without an earliest time, a line about any older failure would fit.
     * Case: NATS JetStream, tests/transcripts/logs_story.txt
     * "Nothing compares the clocks of NATS". */
    if (onset.from_us == TIME_PAST)
        return;

    const bool is_unwatched =
        !activity_covers(&self->analysis->member[contact->leader], onset.from_us);
    for (int i = 0; i < NODES_MAX; i++) {
        if (i == deciding)
            continue;
        for (int k = 0; k < contact->suspicion[i].count; k++) {
            const struct clue clue = clue_of(self, contact->suspicion[i].line[k]);
            /* A leader without a log may have lost its followers one by one. */
            if (is_unwatched && entry_means(clue.entry, MEANS_CAMPAIGN | MEANS(LOST)) &&
                !entry_means(clue.entry, MEANS(GONE) | MEANS(MISSED)) &&
                clue.at.to_us < onset.to_us)
                continue;

            add_if_it_fits(self, clue, onset);
        }
    }

    /* The first connection that closes at that time, without a name, was the leader's.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Two masters, and clocks that differ". */
    const struct entry *entry =
        entries_from(self->analysis, time_max(onset.from_us, contact->acted_until_us));

    for (; entry < entries_end(self->analysis) && entry->at.from_us <= until_us; entry++) {
        if (entry_means(entry, MEANS(GONE)) && entry->member != contact->leader &&
            entry->fact->names->who[0] == '\0') {
            add_if_it_fits(self, clue_of(self, entry), onset);
            break;
        }
    }
}

/* A leader that logs "I lead" at a fixed interval, last with `heartbeat`, failed before the next
 * such line was due, unless it wrote something else before until_us.
 * Case: Patroni, tests/transcripts/logs_story.txt "What members call themselves counts for". */
static void add_missing_heartbeat(struct clues *self, const struct entry *heartbeat,
                                  int64_t until_us) {
    /* The interval is that of the line's repetitions if there are enough, else the system's. */
    const int64_t interval_us = timing_heartbeat_interval_us(self->analysis, heartbeat);
    /* A heartbeat may be 5 % late. */
    const int64_t jitter_us = interval_us / 20;
    const struct span onset = { heartbeat->last_us, heartbeat->last_us + interval_us + jitter_us };
    if (activity_next_us(&self->analysis->member[heartbeat->member], onset.to_us) < until_us)
        return;

    /* Its delay is 0: the span above is the onset already. */
    struct clue clue = { .entry = heartbeat, .delay.given = true };
    clue.at = clocks_convert(self->analyzer, onset, heartbeat->member, self->contact->clock,
                             &clue.assumed);

    /* If the other clues put the failure before its last "I lead", they are wrong: it stepped down
     * without logging it, and no one waited for a timeout.
     * Case: Patroni, tests/transcripts/logs_special.txt
     * "A win soon after the leader's last line". */
    if (intersect(self->clue, self->count).to_us < clue.at.from_us)
        self->count = 0;
    add_if_it_fits(self, clue, intersect(self->clue, self->count));
}

/* If clues whose delay is fixed give the onset, then clues whose delay is a multiple of the
 * election timeout give that timeout.  Narrows analyzer->measured_timeout. */
static void measure_timeout(const struct clues *self) {
    struct clue fixed[CLUES_MAX];
    int fixed_count = 0;
    for (int i = 0; i < self->count; i++) {
        if (self->clue[i].delay.most.permille == 0)
            fixed[fixed_count++] = self->clue[i];
    }

    if (fixed_count == 0)
        return;

    const struct span onset = intersect(fixed, fixed_count);
    struct span *timeout = &self->analyzer->measured_timeout;
    for (int i = 0; i < self->count; i++) {
        const struct delay *delay = &self->clue[i].delay;

        /* Only a delay that grows with the timeout at both ends can be solved for it. */
        if (!delay->given || delay->least.permille == 0 || delay->most.permille == 0)
            continue;

        /* Solve `written - onset = timeout * permille / 1000 + plus_us` at both extremes. */
        const struct span written = self->clue[i].entry->at;
        const int64_t least_us = written.from_us - onset.to_us - delay->most.plus_us;
        const int64_t most_us = written.to_us - onset.from_us - delay->least.plus_us;
        timeout->from_us = time_max(timeout->from_us, least_us / delay->most.permille * 1000);
        timeout->to_us = time_min(timeout->to_us, most_us / delay->least.permille * 1000);
    }
}

/* The onset on which the clues agree, and what they say about it.  `evidence` stands if there is no
 * clue.  *guessed: all clues that bound it rest on an election timeout that is only assumed. */
static struct onset combine_clues(const struct clues *self, const struct entry *evidence,
                                  bool *guessed) {
    struct analysis *analysis = self->analyzer->analysis;
    const struct contact *contact = self->contact;
    struct onset onset = { .at = intersect(self->clue, self->count), .evidence = evidence };
    *guessed = analysis->timeout_from == TIMEOUT_ASSUMED;

    for (const struct clue *clue = self->clue; clue < self->clue + self->count; clue++) {
        const uint8_t writer = clue->entry->member;
        /* The successor's own delays say how long it waited at least before it noticed. */
        if (writer == contact->clock && writer != contact->leader)
            onset.noticed_us =
                time_max(onset.noticed_us, timing_delay(analysis, &clue->delay).from_us);
        /* The evidence is the clue that sets the latest time of the onset. */
        if (clue->at.to_us == onset.at.to_us)
            onset.evidence = clue->entry;

        /* A closed connection counts unless its clue lies wholly after the onset. */
        if (clue->at.from_us <= onset.at.to_us && entry_means(clue->entry, MEANS(GONE)))
            onset.closed = true;

        const bool is_bound =
            clue->at.from_us == onset.at.from_us || clue->at.to_us == onset.at.to_us;
        if (!is_bound)
            continue;

        /* This clue sets an end of the onset. */
        onset.assumed |= clue->assumed;
        analysis->timeout_matters |= clue->delay.most.permille > 0;
        *guessed &= clue->delay.least.permille > 0;
    }

    return onset;
}

/* Does the log of the line's writer reach back to before the election that `won` shows?  It does
 * if it begins well before, or has the request for that election.
 * Case: Redis with Sentinel, tests/logs/cases/redis-14762. */
static bool shows_whole_election(const struct analysis *analysis, const struct entry *line,
                                 const struct entry *won) {
    if (analysis->member[line->member].logs.from_us < line->at.from_us - WATCHER_NEAR_US)
        return true;

    for (size_t i = 0; i < analysis->warnings.count; i++) {
        const struct entry *warning = &analysis->warnings.data[i];
        if (warning->fact->rule->cause->kind == CAUSE_REQUEST &&
            warning->at.from_us <= time_max(line->at.to_us, won->at.to_us))
            return true;
    }

    return false;
}

/* Did any watcher write shortly before or after this line, in a log that would show a failure? */
static bool is_watcher_near(const struct analysis *analysis, const struct entry *line) {
    const int64_t until_us = line->at.to_us + WATCHER_NEAR_US;
    const struct entry *entry = entries_from(analysis, line->at.from_us - WATCHER_NEAR_US);
    for (; entry < entries_end(analysis) && entry->at.from_us < until_us; entry++) {
        if (entry->watcher)
            return shows_whole_election(analysis, entry, line);
    }

    return false;
}

/* Members that miss the leader may themselves be cut off.  Their word dates its failure, at
 * `onset`, only if they are a majority, or if an election that they took part in follows at once.
 * The other arguments are those of failure_onset(). */
static bool are_witnesses_confirmed(const struct analysis *analysis, const struct contact *contact,
                                    const struct entry *won, struct span onset, int64_t until_us) {
    /* A leader that has kept its majority has no reason to write, so its silence confirms nothing.
     * Case: etcd, tests/logs/runs/etcd-disruptive-member. */
    const bool is_lost = contact_is_lost(contact, analysis, until_us);
    if (won == NULL)
        return !is_lost || leads_alone(analysis) ||
               contact_suspicions(contact) >= timing_quorum_loss(analysis);
    if (is_lost)
        return true;

    /* Case: Consul, Nomad or Vault, tests/logs/series/consul "only B". */
    const int64_t election_us = timing_delay(analysis, &analysis->system->silence).to_us;
    const bool follows_at_once =
        !contact->won_before && (contact->replaced || onset.to_us >= until_us - 2 * election_us);

    /* With a majority needed, the witness must win it, or the leader have a log.  Nor does it count
     * if the leader itself wins.  Case: etcd, tests/logs/runs/etcd-wins-again. */
    const bool deposes =
        leads_alone(analysis) ||
        (won->who != contact->leader && (!contact->unlogged || entry_means(won, MEANS(LEADER))));
    return follows_at_once && deposes;
}

struct onset failure_onset(struct analyzer *analyzer, const struct contact *contact,
                           const struct entry *own_report, const struct entry *won,
                           int64_t until_us) {
    const struct analysis *analysis = analyzer->analysis;
    struct clues self = { analyzer, analysis, .contact = contact };
    const bool lost = contact_is_lost(contact, analysis, until_us);

    /* The leader knows best how long it was paused (case: etcd, tests/logs/series/etcd
     * "without A"), and when it lost contact unless the others show that (case: etcd,
     * tests/transcripts/logs_special.txt "Old suspicions do not date a failure"). */
    const bool leader_knows =
        own_report != NULL && (entry_means(own_report, MEANS(PAUSED)) ||
                               (!lost && own_report->at.from_us <= until_us + GIVES_UP_WITHIN_US));

    /* Begin with the best witness: the leader, the member that cost it the majority, or the win. */
    const int deciding =
        leader_knows ? NODE_NONE : deciding_member(&self, won != NULL || lost, until_us);
    /* The line to go by if no member decides: the win, unless the leader knows better. */
    const struct entry *fallback = leader_knows || won == NULL ? own_report : won;
    if (deciding != NODE_NONE)
        use_suspicion(&self, deciding);
    else if (fallback != NULL)
        self.clue[self.count++] = clue_of(&self, fallback);

    /* One that acts alone and gives up only after the win may have counted from its waking. */
    if (own_report != NULL && !leader_knows && !analysis->system->quits_silently &&
        (!leads_alone(analysis) || own_report->at.from_us <= until_us))
        add_if_it_fits(&self, clue_of(&self, own_report), intersect(self.clue, self.count));

    /* If watchers were running and none missed the leader, a closed connection is no failure.
     * Case: Redis with Sentinel, tests/logs/cases/valkey-run-switchovers. */
    if (won == NULL || contact_suspicions(contact) > 0 || !is_watcher_near(analysis, won))
        add_fitting_clues(&self, deciding, until_us);
    if (contact->heartbeat != NULL)
        add_missing_heartbeat(&self, contact->heartbeat, until_us);

    measure_timeout(&self);

    bool guessed;
    struct onset onset = combine_clues(&self, fallback, &guessed);

    /* A leader that is merely missed by a few may have acted until it stepped down or was replaced.
     */
    const bool is_merely_missed = own_report == NULL && !onset.closed && contact->heartbeat == NULL;
    const bool may_have_led_on =
        is_merely_missed && !are_witnesses_confirmed(analysis, contact, won, onset.at, until_us);
    onset.at.to_us = may_have_led_on ? until_us : time_min(onset.at.to_us, until_us);

    /* The last quarter of a span that rests on a guessed timeout is not to be trusted.
     * Case: Redis with Sentinel, tests/transcripts/logs_special.txt
     * "A master that is missed soon after its promotion". */
    int64_t latest_us = onset.at.to_us;

    if (guessed && onset.at.from_us != TIME_PAST)
        latest_us -= (latest_us - onset.at.from_us) / 4;

    /* If the leader still acted after the onset, the timeout is shorter than we thought.
     * Case: Redis with Sentinel, tests/logs/series/redis "C jumps -90 s". */
    if (latest_us < contact->acted_until_us) {
        onset.at.to_us = time_max(until_us, contact->acted_until_us);
        onset.noticed_us = 0;
    }

    /* It failed after it last acted.  That time is on its own clock, so the onset now depends on
     * whether that clock is known.
     * Case: RabbitMQ, tests/transcripts/logs_story.txt "A leader that was replaced sooner". */
    if (onset.at.from_us < contact->acted_until_us && analysis->member[contact->leader].has_log)
        (void)clocks_convert(analyzer, onset.at, contact->leader, contact->clock, &onset.assumed);
    onset.at.from_us =
        time_min(time_max(onset.at.from_us, contact->acted_until_us), onset.at.to_us);
    return onset;
}

/* ---- how it failed --------------------------------------------------------------------------- */

/* A failure that lasts until another member hears the leader, in the line `heard`; NULL: never. */
static struct diagnosis until_heard(enum ending ending, const struct entry *heard) {
    return (struct diagnosis){ ending, span_at(heard != NULL ? heard->at.to_us : TIME_NEVER),
                               .line = heard };
}

/* A failure that lasts until the leader logs again, or is heard before that. */
static struct diagnosis until_running(enum ending ending, const struct aftermath *after) {
    if (after->heard != NULL && after->heard->at.to_us < after->next_us)
        return until_heard(ending, after->heard);

    const struct entry *own = after->own;
    /* next_us has no span of its own, so it gets the precision of the stamp of `own`. */
    const int64_t precision_us = own != NULL ? own->at.to_us - own->at.from_us : 0;
    const struct span back = { after->next_us, time_plus(after->next_us, precision_us) };
    return (struct diagnosis){ ending, back, .line = NULL };
}

/* How a leader failed whose log goes on after the failure, if that log is all there is to go by.
 * won_us is when another member won, or TIME_NEVER. */
static struct diagnosis classify_by_own_log(const struct analysis *analysis,
                                            const struct aftermath *after, int64_t won_us) {
    const struct diagnosis cut_off = until_heard(ENDING_PARTITIONED, after->heard);
    const bool wrote_before_win = after->next_us < won_us;

    /* In this system a leader that is cut off may log nothing.  It ran if it wrote meanwhile (case:
     * RabbitMQ, tests/transcripts/logs_story.txt "Several elections in one log: the"), or if it
     * would have reported a pause (case: keepalived, tests/logs/cases/keepalived-1686). */
    const int64_t notices_within_us = timing_notices_within_us(analysis);
    if (notices_within_us == TIME_NEVER) {
        const bool ran = wrote_before_win || rules_have_meaning(analysis->system, MEANS(PAUSED));
        return ran ? cut_off : until_running(ENDING_SILENT, after);
    }

    /* Lines that mean nothing may be from other programs that write to the same log.
     * Case: etcd, tests/transcripts/logs_special.txt "Lines of other programs". */
    if (after->own == NULL)
        return until_heard(ENDING_SILENT, after->heard);

    /* Had it run, it would have complained sooner.
     * Case: Kubernetes leases, tests/logs/series/kubernetes. */
    if (after->next_us - after->since_us > notices_within_us)
        return until_running(ENDING_PROBABLY_PAUSED, after);

    /* It complains in due time (case: etcd, tests/transcripts/logs_story.txt
     * "The story of a Raft cluster"), or writes anything while the others elect (case: Consul,
     * Nomad or Vault, tests/logs/cases/nomad-4749). */
    const uint64_t loss_reports =
        MEANS(DOWN) | MEANS(MISSED) | MEANS(GONE) | MEANS(LOST) | MEANS(TROUBLE) | MEANS_CAMPAIGN;

    /* The holder of a lock complains before that expires.  A later complaint may be about a
     * request that a pause has interrupted.  Case: Patroni,
     * tests/logs/runs/patroni-paused-in-request. */
    const bool is_overdue =
        analysis->system->leading == LEADS_ALONE && after->next_us - LAST_LINES_US > won_us;
    if ((entry_means(after->own, loss_reports) && !is_overdue) || wrote_before_win)
        return cut_off;

    /* If it says "I lead" as though nothing had happened, it was frozen.
     * Case: Patroni, tests/transcripts/logs_special.txt
     * "A leader that goes on as if nothing had happened". */
    const bool unaware =
        entry_means(after->own, MEANS(LEADS)) && !entry_means(after->own, MEANS(MISSED));
    return until_running(unaware ? ENDING_PROBABLY_PAUSED : ENDING_SILENT, after);
}

/* Counts the members that the leader's own watcher misses when another has won, at won_us.  Its
 * timers may expire a little later than those of the other side.
 * Case: Redis with Sentinel, tests/logs/cases/valkey-run-partition. */
static int count_missed(const struct analysis *analysis, const struct contact *contact,
                        int64_t won_us) {
    struct node_set missed = contact->missed;
    const int64_t until_us = time_plus(won_us, analysis->system->news_us);
    for (const struct entry *entry = entries_from(analysis, won_us);
         entry < entries_end(analysis) && entry->at.from_us <= until_us; entry++) {
        if (entry->member == contact->leader && entry_means(entry, MEANS(MISSED)) &&
            entry->who != NODE_NONE && entry->who != contact->leader)
            missed = set_with(missed, entry->who);
    }

    return set_count(missed);
}

/* How the leader failed, by what is logged about it `after` the failure.
 *   closed  a connection to it was closed at the onset
 *   won_us  when another member won, or TIME_NEVER */
static struct diagnosis classify(const struct analysis *analysis, const struct contact *contact,
                                 bool closed, const struct aftermath *after, int64_t won_us) {
    const struct entry *own = after->own;
    const struct entry *heard = after->heard;
    const bool log_goes_on = after->next_us != TIME_NEVER;

    /* One that is heard again well before its restart has died only later.
     * Case: keepalived, tests/logs/cases/keepalived-heard-then-crashed. */
    if (own != NULL && entry_means(own, MEANS(START)) && won_us != TIME_NEVER && heard != NULL &&
        heard->at.to_us + LAST_LINES_US < after->next_us) {
        const bool would_tell_pause = rules_have_meaning(analysis->system, MEANS(PAUSED));
        return until_heard(would_tell_pause ? ENDING_PARTITIONED : ENDING_SILENT, heard);
    }

    /* If the next thing that it does is to start, it had died.
     * Case: etcd, tests/transcripts/logs_story.txt "The story of a Raft cluster". */
    if (own != NULL && entry_means(own, MEANS(START)))
        return (struct diagnosis){ ENDING_DIED, own->at, .line = own };

    /* If its log ends, it died only if its connections closed and it is never heard again.
     * Case: Redis with Sentinel, tests/logs/series/redis "only A". */
    const struct diagnosis vanished =
        until_heard(closed && heard == NULL ? ENDING_DIED : ENDING_SILENT, heard);

    /* The watcher on its own machine misses it, so the network is not the cause.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Two masters, and clocks that differ". */
    if (contact_own_watcher_suspects(contact))
        return log_goes_on ? until_running(ENDING_PROBABLY_PAUSED, after) : vanished;

    /* That watcher misses the other members instead, so it is the network.  `missed` holds only
     * other members, so a small cluster needs no more than all of those.
     * Case: Redis with Sentinel, tests/logs/series/redis. */
    const int64_t enough =
        time_min(timing_quorum_loss(analysis), time_max(1, analysis->members - 1));
    if (analysis->system->leading == LEADS_WATCHED &&
        count_missed(analysis, contact, won_us) >= enough)
        return until_heard(ENDING_PARTITIONED, heard);

    return log_goes_on ? classify_by_own_log(analysis, after, won_us) : vanished;
}

/* A leader that stops running is lost to all at once, so the first member that missed it may be the
 * one that noticed in time. */
static void widen_to_first_suspicion(const struct analysis *analysis, const struct contact *contact,
                                     struct onset *onset) {
    for (int i = 0; i < NODES_MAX; i++) {
        const struct entry *first = contact->suspicion[i].line[0];
        if (contact->suspicion[i].count == 0 || first->member == contact->leader ||
            first->at.to_us + LAST_LINES_US >= onset->at.from_us)
            continue;

        const struct delay delay = delay_of(analysis->system, first);
        const int64_t from_us = first->at.from_us - timing_delay(analysis, &delay).to_us;
        onset->at.from_us = time_min(onset->at.from_us, time_max(from_us, contact->acted_until_us));
    }
}

/* Narrows the onset of a death or a freeze by the leader's own log: it ran until its last line. */
static void narrow_by_last_line(const struct member *leader, const struct diagnosis *how,
                                struct onset *onset) {
    if (how->ending != ENDING_DIED && how->ending != ENDING_PROBABLY_PAUSED)
        return;

    /* Lines after its downtime are from the restart, and no sign that it still ran.
     * Case: etcd, tests/transcripts/logs_story.txt "A is cut off and campaigns". */
    int64_t failed_by_us = onset->at.to_us;
    if (how->ending == ENDING_DIED && how->line != NULL && entry_means(how->line, MEANS(START))) {
        failed_by_us = time_min(failed_by_us, activity_downtime(leader, how->line).to_us);
        onset->at.to_us =
            time_max(onset->at.from_us, time_min(onset->at.to_us, how->line->at.to_us));
    }

    const int64_t last_line_us = activity_last_us(leader, failed_by_us);
    /* If it was still writing at failed_by_us, its log does not show when it stopped. */
    if (last_line_us < failed_by_us)
        onset->at.from_us = time_max(onset->at.from_us, time_minus(last_line_us, LAST_LINES_US));
}

/* Did the winner, as a follower, still hear the leader while it waited for its timeout?  Then it
 * took over by rank, and nothing failed.
 * Case: keepalived, tests/logs/cases/keepalived-893. */
static bool is_preemption(const struct analysis *analysis, uint8_t leader,
                          const struct entry *won) {
    const int64_t waited_us = timing_delay(analysis, &analysis->system->silence).to_us;
    for (const struct entry *entry = entries_from(analysis, won->at.from_us - waited_us);
         entry < won; entry++) {
        if (entry->member == won->member && entry->who == leader &&
            entry_means(entry, MEANS(RIVAL)) && entry_means(entry, MEANS(FOLLOWER)))
            return true;
    }

    return false;
}

/* Was the leader heard, or has it written lines, between its failure and the downtime before
 * `restart`, which may be NULL?  Then that restart follows a later failure.
 * Case: ZooKeeper, tests/logs/runs/zookeeper-later-crash. */
static bool has_run_before_restart(const struct analysis *analysis, int64_t failed_us,
                                   const struct entry *restart) {
    if (restart == NULL)
        return false;

    const struct aftermath after = contact_aftermath(analysis, restart->member, failed_us, NULL);
    const struct span downtime = activity_downtime(&analysis->member[restart->member], restart);
    return (after.heard != NULL && after.heard->at.to_us < after.next_us) ||
           (span_length_us(downtime) > 0 && after.next_us < downtime.from_us);
}

/* Where leaders quit without a line, a quiet log is no sign of a failure: the leader may have
 * handed over at the last moment.  Case: NATS JetStream, tests/logs/runs/nats-switchover. */
static void doubt_silent_quitter(const struct analysis *analysis, const struct contact *contact,
                                 const struct aftermath *after, const struct entry *won,
                                 struct onset *onset, struct diagnosis *how) {
    if (!analysis->system->quits_silently)
        return;

    /* Only a restart shows that it died, and only if it has not written on until then. */
    const struct member *leader = &analysis->member[contact->leader];
    if (how->ending == ENDING_DIED &&
        (how->line == NULL || after->next_us < activity_downtime(leader, how->line).from_us))
        *how = until_running(ENDING_SILENT, after);

    const bool gives_up =
        after->own != NULL && entry_means(after->own, MEANS(DOWN)) &&
        after->own->at.from_us - after->since_us <= timing_notices_within_us(analysis);
    if (won == NULL || onset->evidence != won || onset->closed || gives_up)
        return;

    /* Elections that fail leave no line either, until the members complain. */
    const int64_t unnoticed_us = time_minus(won->at.from_us, timing_notices_within_us(analysis));
    how->ending = ENDING_REPLACED;
    onset->at.from_us =
        time_min(onset->at.from_us, time_max(unnoticed_us, contact->acted_until_us));
    onset->at.to_us = won->at.to_us;
    onset->noticed_us = 0;
}

/* The ending that fits the lines after the failure best.  The arguments are those of
 * failure_diagnose(). */
static struct diagnosis best_diagnosis(const struct analysis *analysis,
                                       const struct contact *contact, struct onset *onset,
                                       const struct entry *won, const struct entry *restart) {
    const int64_t restart_us = restart != NULL ? restart->at.from_us : TIME_NEVER;
    /* Look for signs of life after its last lines, but do not skip its restart. */
    const int64_t failed_us = time_min(onset->at.to_us + LAST_LINES_US, restart_us);
    const int64_t won_us = won != NULL ? won->at.to_us : TIME_NEVER;
    const struct aftermath after = contact_aftermath(analysis, contact->leader, failed_us, won);
    struct diagnosis how = classify(analysis, contact, onset->closed, &after, won_us);

    /* One that takes part in the election of its successor has not died. */
    if (how.ending == ENDING_DIED && how.line == NULL &&
        contact_aftermath(analysis, contact->leader, failed_us + READ_AFTER_CLOSE_US, NULL).heard !=
            NULL)
        how.ending = ENDING_SILENT;

    /* A log that begins only later is not silent because of the failure.  Nor does it show that the
     * leader ran, unless it still leads there. */
    const bool leads_on = after.own != NULL && entry_means(after.own, MEANS(LEADS) | MEANS(DOWN));
    const bool is_shown = (how.ending == ENDING_DIED && onset->closed &&
                           !has_run_before_restart(analysis, failed_us, how.line)) ||
                          (how.ending == ENDING_PARTITIONED && leads_on);
    if (after.next_us != TIME_NEVER && analysis->member[contact->leader].logs.from_us > failed_us &&
        onset->evidence != NULL && onset->evidence->member != contact->leader && !is_shown)
        how.ending = ENDING_SILENT;

    /* It has announced its shutdown.  Case: Elasticsearch, tests/logs/cases/elasticsearch-99. */
    if (onset->evidence != NULL && entry_means(onset->evidence, MEANS(LEFT)))
        how.ending = ENDING_STOPPED;

    doubt_silent_quitter(analysis, contact, &after, won, onset, &how);
    if (how.ending == ENDING_DIED || how.ending == ENDING_PROBABLY_PAUSED ||
        (how.ending == ENDING_SILENT &&
         !activity_covers(&analysis->member[contact->leader], onset->at.from_us)))
        widen_to_first_suspicion(analysis, contact, onset);
    narrow_by_last_line(&analysis->member[contact->leader], &how, onset);

    if (won != NULL && contact->unlogged && is_preemption(analysis, contact->leader, won)) {
        *onset = (struct onset){ .at = won->at, .evidence = won };
        return until_heard(ENDING_REPLACED, NULL);
    }

    /* No watcher has missed it, so it may have died only after the win.
     * Case: Redis with Sentinel, tests/logs/runs/redis-killed-after-switchover. */
    const bool only_the_win_is_known = won != NULL && onset->evidence == won;
    if (only_the_win_is_known && how.ending == ENDING_DIED && how.line != NULL &&
        is_watcher_near(analysis, won)) {
        onset->at.to_us = time_max(onset->at.to_us, how.line->at.from_us);
        onset->noticed_us = 0;
    }

    if (!only_the_win_is_known || how.ending == ENDING_DIED)
        return how;

    /* No one missed it.  A running watcher would have, so it was replaced on request.
     * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
    if (is_watcher_near(analysis, won)) {
        *onset = (struct onset){ .at = won->at, .evidence = won };
        return until_heard(ENDING_REPLACED, NULL);
    }

    /* It may also have handed over, unless it is back within the time of ten elections and its own
     * log shows that it was away.
     * Case: Kubernetes leases, tests/logs/cases/kubernetes-66150. */
    const int64_t election_us = timing_delay(analysis, &analysis->system->silence).to_us;
    const bool back_late = how.back.to_us > won_us + 10 * election_us ||
                           analysis->member[contact->leader].logs.from_us > won_us;

    /* A silent leader has a `line` if another member, not its own log, shows that it is back. */
    if ((how.ending == ENDING_SILENT && (back_late || how.line != NULL)) ||
        (how.ending == ENDING_PROBABLY_PAUSED && back_late)) {
        how.ending = ENDING_REPLACED;
        onset->at.to_us = won_us;
        onset->noticed_us = 0;
    }

    return how;
}

/* Returns the first line of the shutdown that precedes a restart, or NULL if none is logged. */
static const struct entry *shutdown_before(const struct analysis *analysis,
                                           const struct entry *restart) {
    const struct span downtime = activity_downtime(&analysis->member[restart->member], restart);
    const struct entry *first = entries_from(analysis, downtime.from_us - JUST_STARTED_US);
    const struct entry *found = NULL;
    for (const struct entry *entry = restart; entry > first;) {
        entry--;
        if (!entry_is_of(entry, restart->member) || entry->at.from_us > downtime.from_us)
            continue;
        if (entry_means(entry, MEANS(START) | MEANS(LEADER)))
            break;
        if (entry_means(entry, MEANS(STOPPING) | MEANS(STOP)))
            found = entry;
    }

    return found;
}

struct diagnosis failure_diagnose(const struct analysis *analysis, const struct contact *contact,
                                  struct onset *onset, const struct entry *won,
                                  const struct entry *restart) {
    struct diagnosis how = best_diagnosis(analysis, contact, onset, won, restart);
    if (how.ending != ENDING_DIED || how.line == NULL || !entry_means(how.line, MEANS(START)))
        return how;

    /* Others may name a leader only after its shutdown.
     * Case: Consul, tests/transcripts/logs/excerpts.txt "A shutdown before the first mention". */
    const struct entry *shutdown = shutdown_before(analysis, how.line);
    if (shutdown != NULL && shutdown->at.from_us <= onset->at.to_us) {
        *onset = (struct onset){ .at = shutdown->at, .evidence = shutdown };
        return until_heard(ENDING_STOPPED, NULL);
    }

    /* A restart shows that a process has died, but not when: it may have hung or been partitioned
     * at first, and been killed much later.  It takes a connection that closed, or a restart at
     * once. And a log that begins with the restart does not show whether a shutdown came before.
     * Case: ZooKeeper, tests/logs/runs/zookeeper-killed-in-pause. */
    const struct span downtime = activity_downtime(&analysis->member[contact->leader], how.line);
    const bool shows_downtime = span_length_us(downtime) > 0;
    if (!onset->closed && !(shows_downtime && downtime.to_us <= onset->at.to_us + LAST_LINES_US)) {
        how.ending = ENDING_SILENT;
        how.until_restart = shows_downtime && shutdown == NULL;
    }

    return how;
}
