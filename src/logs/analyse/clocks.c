/* How the members' clocks differ.
 *
 * A cause comes before its effect, whatever two clocks say (Lamport, 1978).  So lines are paired: a
 * vote request with the vote, a win with the news of it.  Each pair bounds the difference of two
 * clocks on one side, and shortest paths combine the bounds.  steps.c takes the steps out of each
 * clock first.  Where bounds still contradict each other, a clock has drifted or jumped, and a new
 * period begins.  A clock is left uncorrected if that is possible.
 *
 * An endpoint is an entry as the sending (cause) or the arrival (effect) of a message.  A clock's
 * offset is how far it is ahead of the common clock, which is that of the reference member. */
#include "logs/analyse/clocks.h"

#include <stdlib.h>
#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/runs.h"
#include "logs/analyse/steps.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"
#include "logs/read/stems.h"

#define UNBOUNDED TIME_NEVER
enum {
    /* A message may be sent this long before the line about it is written.
     * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
     * "Two masters, and clocks that differ". */
    LOGGED_LATE_US = 1000,
    /* Where lines have no term, others may log a new leader this long before it does.
     * Case: Patroni, tests/logs/series/patroni. */
    NOTICED_EARLY_US = 300000,
    /* The time from a cause to its effect usually varies by this much.
     * Case: Consul, Nomad or Vault, tests/logs/series/nomad-five-json. */
    JITTER_US = 250000,
    /* A message that is not held up is logged within this time.
     * Case: Vault, tests/logs/runs/vault-queued-requests. */
    AT_ONCE_US = 10000,
    /* Where members poll, an effect may come this long after its cause.
     * Case: Consul, Nomad or Vault, tests/logs/series/consul "B +37 s". */
    SLOW_EFFECT_US = 12000000,
    /* Pairs that are closer than this belong to one election, during which no clock jumps.
     * Case: etcd, tests/transcripts/logs_story.txt "A log in another zone is". */
    ELECTION_US = 5000000,
    /* Bounds on an offset that are wider than this are useless for a duration.
     * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
    VAGUE_US = 4000000,
    /* Offsets that differ by no more than this are one and the same guess.
     * Case: Patroni, tests/logs/series/patroni-clocks. */
    SAME_OFFSET_US = 1000000,
    /* A single pair that is found by timing proves an offset of at most this much.
     * Case: Patroni, tests/logs/series/patroni "B +37 s". */
    SINGLE_PAIR_US = 60000000,
};

/* No clock is further off than this, not even in another time zone.
 * Case: Consul, Nomad or Vault, tests/logs/series/nomad-five-json "B -7200 s". */
#define OFFSET_MAX_US (15 * HOUR_US)

/* Bounds on the work. */
enum {
    TERM_CAUSES_MAX = 96, /* sendings of one kind in one term that are looked at */
    ROUTES_MAX = 24,      /* between two members */
    TRIED_MAX = 24,       /* causes, and effects, of a route from which offsets are guessed */
    SCORED_MAX = 192,     /* effects of a route by which a guess is scored */
};

/* The sending or the arrival of a message, or of the news that a member leads. */
struct endpoint {
    const char *kind;  /* the name of the message in the rules, or `leader_news` */
    const char *group; /* the election, if the logs have several; or "" */
    uint32_t tag; /* what cause and effect share: a term, or the hash of a {key}; or FACT_NO_TERM */
    uint8_t from, to; /* NODE_NONE: an unknown sender; a broadcast */
    bool arrives;
    bool first;   /* its cause, or an equal sending, may precede the log */
    int run;      /* how often its writer's clock was set back before; see runs.h */
    int64_t t_us; /* entry->at.from_us */
    struct entry *entry;
};

/* The `kind` of a win, and of the lines in which others name the winner. */
static const char leader_news[] = "";

/* A period in which no clock jumped. */
struct clock_period {
    int64_t from_us;                       /* on the common clock */
    int64_t own_us[NODES_MAX];             /* when it begins on each member's own clock */
    int64_t ahead_us[NODES_MAX];           /* what is subtracted from each member's times */
    int64_t most_us[NODES_MAX][NODES_MAX]; /* [a][b]: b's clock is at most this far ahead of a's */
};

struct aligner {
    struct analyzer *analyzer;
    struct analysis *analysis;
    uint8_t clocks; /* the number of members with a log */
    LIST(struct endpoint) endpoints;
    pair_list pairs;
    span_list lines[NODES_MAX]; /* when each member or its watcher wrote, on its own clock */
};

/* ---- causes and effects ---------------------------------------------------------------------- */

/* Hashes the {key} of a line into a tag.  It is FNV-1a, halved so that it is never FACT_NO_TERM. */
static uint32_t hash_of_key(const char *key) {
    uint32_t hash = UINT32_C(2166136261);
    for (const char *c = key; *c != '\0'; c++)
        hash = (hash ^ (uint8_t)*c) * UINT32_C(16777619);
    return hash / 2;
}

/* Completes `point`, which has its kind and direction, from the line `entry`, and adds it.
 * `broadcast` is the last line of the same log that sends to all, or NULL. */
static void add_endpoint(struct aligner *self, struct entry *entry, struct entry *broadcast,
                         struct endpoint point) {
    const struct analysis *analysis = self->analysis;
    const char *key = entry->fact->names->key;
    point.group = analysis->group[0] != '\0' && !entry->watcher ? entry->fact->names->group : "";
    point.tag = entry->term;
    point.from = point.arrives ? entry->who : entry->member;
    point.to = point.arrives ? entry->member : entry->who;
    point.entry = entry;

    /* A sender without a log has no line that could be the cause. */
    if (point.from != NODE_NONE && !analysis->member[point.from].has_log)
        return;

    /* Without a term, a {key} that both sides log tells which lines belong together.
     * Case: ZooKeeper, tests/logs/series/zookeeper "B ends early". */
    if (key[0] != '\0')
        point.tag = hash_of_key(key);

    /* What a writer receives from itself, it has broadcast.
     * Case: ZooKeeper, tests/logs/series/zookeeper-clocks. */
    if (point.from == point.to) {
        if (!point.arrives)
            return;

        /* For a member that is no watcher, it gives its last broadcast the {key} that it lacked.
         * Case: ZooKeeper, tests/logs/series/zookeeper-clocks. */
        if (!entry->watcher) {
            if (broadcast == NULL || key[0] == '\0')
                return;
            point.entry = broadcast;
        }

        point.to = NODE_NONE;
        point.arrives = false;
    }

    point.t_us = point.entry->at.from_us;
    point.run = runs_at(self->analyzer, (size_t)(entry->log - analysis->facts->logs),
                        point.entry->fact->at.from_us);
    self->analyzer->no_memory |= !list_add(&self->endpoints, point);
}

/* Where members name their leader at a fixed interval, an excerpt begins with such a line.  Is this
 * one, with nothing about the election before it?  Then it is no news.
 * Case: Patroni, tests/transcripts/logs/excerpts.txt "The first line of an excerpt". */
static bool only_opens_log(const struct analysis *analysis, const struct entry *naming) {
    return analysis->system->heartbeat_us > 0 &&
           (naming == analysis->entries.data || naming[-1].log != naming->log);
}

/* Lists all lines that can be one end of a pair.  The entries are still grouped by log. */
static void find_endpoints(struct aligner *self) {
    struct entry *last_naming = NULL;    /* the last line of this log that names a leader */
    struct entry *last_broadcast = NULL; /* its last broadcast */
    const struct entry *early = NULL; /* its writer's last {key} in the first election with one */
    bool is_early = true;             /* that election is not over */
    /* Where the winner must first gather its followers, they are earlier than it. */
    const bool follow_early = rules_have_meaning(self->analysis->system, MEANS(WINS));

    for (struct entry *entry = self->analysis->entries.data; entry < entries_end(self->analysis);
         entry++) {
        const char *sends = entry->fact->rule->sends, *receives = entry->fact->rule->receives;
        if (entry->member == NODE_NONE)
            continue;

        /* Forget both lines when another log begins, and the named leader also at a restart. */
        if (last_naming != NULL &&
            (last_naming->log != entry->log || entry_means(entry, MEANS(START))))
            last_naming = NULL;
        if (last_broadcast != NULL && last_broadcast->log != entry->log)
            last_broadcast = NULL;

        /* A member may have sent the same key in an election before its log begins.
         * Case: ZooKeeper, tests/logs/runs/zookeeper-kept-zxid. */
        const bool has_key = entry->who == entry->member && entry->fact->names->key[0] != '\0';
        is_early = early == NULL || early->log != entry->log ||
                   (is_early && !entry_means(entry, MEANS(FOLLOWS) | MEANS(LEADER)));
        if (is_early && has_key)
            early = entry;

        /* A line may be several endpoints: a sending (to all if it names nobody), an arrival, a
         * win, and the news of a win. */
        if (sends[0] != '\0' && entry->who == NODE_NONE)
            last_broadcast = entry;
        if (sends[0] != '\0')
            add_endpoint(self, entry, last_broadcast, (struct endpoint){ .kind = sends });
        if (receives[0] != '\0')
            add_endpoint(self, entry, last_broadcast,
                         (struct endpoint){ .kind = receives,
                                            .arrives = true,
                                            .first = has_key && entry->fact->names->key ==
                                                                    early->fact->names->key });
        if (entry_means(entry, MEANS(LEADER))) {
            add_endpoint(self, entry, last_broadcast, (struct endpoint){ .kind = leader_news });
            last_naming = entry;
        }
        if (!entry_means(entry, MEANS(FOLLOWS) | MEANS(NAMES)) || entry->who == NODE_NONE ||
            entry_names_in_passing(entry) || (follow_early && entry->fact->names->who[0] == '\0'))
            continue;

        const struct endpoint news = { .kind = leader_news,
                                       .arrives = true,
                                       .first = last_naming == NULL };
        const bool repeats = last_naming != NULL
                                 ? last_naming->who == entry->who &&
                                       last_naming->fact->names->group == entry->fact->names->group
                                 : only_opens_log(self->analysis, entry);

        /* Without a term, only the first line that names a leader is an effect of its win.
         * Case: Patroni, tests/logs/series/patroni-clocks. */
        if (entry->who != entry->member && (entry->term != FACT_NO_TERM || !repeats))
            add_endpoint(self, entry, last_broadcast, news);
        last_naming = entry;
    }
}

/* Records how far the effect's clock can at most be ahead, since the cause came first. */
static void add_pair(struct aligner *self, const struct endpoint *cause,
                     const struct endpoint *effect) {
    /* News of a win without a term may be logged well before the win is. */
    const bool vague = effect->kind == leader_news && effect->tag == FACT_NO_TERM;
    const int64_t delay_us =
        effect->kind == leader_news ? cause->entry->fact->rule->delay.most.plus_us : 0;
    const int64_t most_us = effect->entry->at.to_us - cause->t_us + delay_us +
                            (vague ? NOTICED_EARLY_US : LOGGED_LATE_US);
    self->analyzer->no_memory |=
        !list_add(&self->pairs, (struct pair){ cause->entry, effect->entry, .most_us = most_us });

    /* A message also tells the effect who sent it. */
    if (effect->kind == leader_news)
        return;

    effect->entry->cause = cause->entry;
    effect->entry->who = cause->from;
}

/* Only endpoints of the same kind of message and the same election can be paired. */
static int by_topic(const struct endpoint *a, const struct endpoint *b) {
    const int kind = strcmp(a->kind, b->kind);
    return kind != 0 ? kind : strcmp(a->group, b->group);
}

/* Orders endpoints by time, and those of the same time as their entries are ordered. */
static int by_time(const struct endpoint *a, const struct endpoint *b) {
    return a->t_us != b->t_us ? compare(a->t_us, b->t_us) : compare(a->entry - b->entry, 0);
}

/* Groups the endpoints by topic and tag; within a group, causes come before effects. */
static int by_tag(const void *left, const void *right) {
    const struct endpoint *a = left, *b = right;
    if (by_topic(a, b) != 0)
        return by_topic(a, b);
    if (a->tag != b->tag)
        return compare(a->tag, b->tag);
    if (a->arrives != b->arrives)
        return compare(a->arrives, b->arrives);
    return a->run != b->run ? compare(a->run, b->run) : by_time(a, b);
}

/* The first sending in `causes`, the group of the effect's tag, that fits the effect; or NULL.  If
 * the effect names no sender, only one sender may fit. */
static const struct endpoint *cause_with_tag(const struct endpoint *causes,
                                             const struct endpoint *effect) {
    const struct endpoint *found = NULL;
    /* The effect itself is in the group, after all sendings, so the loop ends there at the
     * latest. A sending fits if another member sent it, to all or to the effect's writer. */
    for (const struct endpoint *c = causes; !c->arrives && c - causes < TERM_CAUSES_MAX; c++) {
        if (c->from == effect->to || (c->to != NODE_NONE && c->to != effect->to))
            continue;
        if (c->from == effect->from)
            return c;

        /* Only a line that names no sender at all may take any.
         * Case: MongoDB, tests/logs/series/mongodb "C jumps +90 s". */
        if (effect->from != NODE_NONE || effect->entry->fact->names->who[0] != '\0')
            continue;
        if (found != NULL && found->from != c->from)
            return NULL;
        if (found == NULL)
            found = c;
    }

    return found;
}

/* ---- pairing by timing, for lines without a term --------------------------------------------- */

/* One member's broadcasts of one kind, and their arrivals at another member; oldest first. */
struct route {
    const struct endpoint *causes, *effects;
    size_t cause_count, effect_count;
    int sign; /* 1 from the first member of the traffic to the second, else -1 */
};

/* All routes between two members.  Offsets are those of the second clock against the first. */
struct traffic {
    struct route route[ROUTES_MAX];
    int count;
};

/* Orders endpoints by topic, sender and receiver.  A sender's broadcasts come before their
 * arrivals, because their receiver, NODE_NONE, is the largest. */
static int by_route(const struct endpoint *a, const struct endpoint *b) {
    if (by_topic(a, b) != 0)
        return by_topic(a, b);
    return a->from != b->from ? compare(a->from, b->from) : compare(b->to, a->to);
}

static int by_route_and_time(const void *a, const void *b) {
    return by_route(a, b) != 0 ? by_route(a, b) : by_time(a, b);
}

/* The last cause before the effect with this index, if the route's second clock is ahead_us ahead
 * of its first.  NULL if there is none within_us before it. */
static const struct endpoint *cause_before(const struct route *route, size_t effect,
                                           int64_t ahead_us, int64_t within_us) {
    const struct span at = route->effects[effect].entry->at;

    /* Move the effect to the sender's clock.  A cause may seem up to JITTER_US later than its
     * effect; the + 1 includes that bound. */
    const int64_t shift_us = route->sign * ahead_us;
    const size_t count =
        list_count_before(route->causes, route->cause_count, sizeof(struct endpoint),
                          offsetof(struct endpoint, t_us), at.to_us - shift_us + JITTER_US + 1);
    if (count == 0)
        return NULL;

    const struct endpoint *cause = &route->causes[count - 1];
    return at.from_us - shift_us - cause->entry->at.to_us <= within_us ? cause : NULL;
}

/* Scores a guess of the offset: counts the causes that an effect follows within_us, if the
 * second member's clock is ahead_us ahead of the first's.  No cause counts twice. */
static int count_fits(const struct traffic *traffic, int64_t ahead_us, int64_t within_us) {
    int count = 0;
    for (const struct route *route = traffic->route; route < traffic->route + traffic->count;
         route++) {
        const struct endpoint *counted = NULL;
        for (size_t i = 0; i < route->effect_count && i < SCORED_MAX; i++) {
            const struct endpoint *cause = cause_before(route, i, ahead_us, within_us);
            count += cause != NULL && cause != counted;
            if (cause != NULL)
                counted = cause;
        }
    }

    return count;
}

/* If the clocks agreed, would one member name a new leader before that has ever won? */
static bool news_precedes_win(const struct traffic *traffic) {
    for (int r = 0; r < traffic->count; r++) {
        const struct route *route = &traffic->route[r];
        for (size_t i = 0; i < route->effect_count && i < SCORED_MAX; i++) {
            /* The first leader that it names after a start may have won before the logs, and so may
             * one whose own log begins later. Case: NATS JetStream, tests/logs/series/nats "all
             * begin late". */
            const bool is_news = route->effects[i].kind == leader_news && !route->effects[i].first;
            const int64_t logs_from_us = route->causes->entry->log->spans[0].from_us;
            if (is_news && route->effects[i].t_us > logs_from_us &&
                cause_before(route, i, 0, TIME_NEVER) == NULL)
                return true;
        }
    }

    return false;
}

/* How many pairs some wrong offset is likely to explain.  A member that campaigns again and again
 * offers a cause for any effect, and an effect for any cause. */
static int fits_by_chance(const struct traffic *traffic) {
    enum { FEW_LINES = 2, CHANCE_FITS = 3 };
    for (int r = 0; r < traffic->count; r++) {
        const struct route *route = &traffic->route[r];
        if (route->causes->kind == leader_news ||
            (route->cause_count <= FEW_LINES && route->effect_count <= 2 * FEW_LINES))
            continue;

        /* Logs that begin at the same moment speak against any offset.
         * Case: Vault, tests/logs/runs/vault-many-campaigns. */
        const int64_t apart_us = route->causes->entry->log->spans[0].from_us -
                                 route->effects->entry->log->spans[0].from_us;
        return llabs(apart_us) <= SAME_OFFSET_US ? 2 * CHANCE_FITS : CHANCE_FITS;
    }

    return 0;
}

/* With equal clocks, do several effects in a row each follow another cause at once?  That is no
 * chance, whereas messages that have waited in the network fit many offsets. */
static bool fits_exactly(const struct traffic *traffic) {
    enum { EXACT_FITS = 3 };
    for (int r = 0; r < traffic->count; r++) {
        const struct route *route = &traffic->route[r];
        const struct endpoint *counted = NULL;
        int count = 0;
        for (size_t i = 0; i < route->effect_count && i < SCORED_MAX; i++) {
            const struct endpoint *cause = cause_before(route, i, 0, AT_ONCE_US);
            const bool fits = cause != NULL && span_length_us(cause->entry->at) < AT_ONCE_US &&
                              llabs(route->effects[i].t_us - cause->t_us) <= AT_ONCE_US;
            count = fits ? count + (cause != counted) : 0;
            counted = cause;
            if (count == EXACT_FITS)
                return true;
        }
    }

    return false;
}

/* Guesses from timing alone how far the second member's clock is ahead of the first's; 0 if no
 * guess is convincing.  Each distance from a cause to an effect is tried as the offset, and scored
 * by the number of pairs that it explains. */
static int64_t likely_offset_us(const struct traffic *traffic) {
    if (fits_exactly(traffic))
        return 0;

    /* Timings also match by chance.  So a single pair counts only if equal clocks are impossible.
     * Case: NATS JetStream, tests/logs/series/nats "all begin late". */
    const int64_t single_pair_us = news_precedes_win(traffic) ? SINGLE_PAIR_US : 0;

    /* An offset must explain more than equal clocks with slow effects do, and clearly more where
     * chance has many tries. Case: NATS JetStream, tests/transcripts/logs_special.txt "News that is
     * slow". */
    const int chance_fits = fits_by_chance(traffic);
    int best_fits = count_fits(traffic, 0, SLOW_EFFECT_US) + (chance_fits > 0);
    int64_t best_us = 0;
    bool unique = true;

    for (int r = 0; r < traffic->count; r++) {
        const struct route *route = &traffic->route[r];
        for (size_t cause = 0; cause < route->cause_count && cause < TRIED_MAX; cause++) {
            for (size_t effect = 0; effect < route->effect_count && effect < TRIED_MAX; effect++) {
                const int64_t apart_us = route->effects[effect].t_us - route->causes[cause].t_us;
                if (llabs(apart_us) >= OFFSET_MAX_US)
                    continue;

                const int64_t ahead_us = route->sign * apart_us;
                const int fits = count_fits(traffic, ahead_us, 2 * JITTER_US);
                if (fits < best_fits || fits <= chance_fits)
                    continue;
                /* A single pair counts only if its effect seems to precede its cause, and not by
                 * much. */
                if (fits == 1 && (apart_us > 0 || -apart_us > single_pair_us))
                    continue;

                if (fits > best_fits) {
                    best_fits = fits;
                    best_us = ahead_us;
                    unique = true;
                } else if (llabs(ahead_us - best_us) > SAME_OFFSET_US) {
                    unique = false;
                }
            }
        }
    }

    /* It must also explain more than any other offset.
     * Case: Redis with Sentinel, tests/logs/series/valkey "B +37 s". */
    return unique ? best_us : 0;
}

/* Does the effect with this index seem to precede `cause`, though an earlier sending can explain
 * it?  Messages wait in the network during a partition, and then arrive at any time.
 * Case: Consul, Nomad or Vault, tests/logs/clocks/nomad-one-clock. */
static bool may_be_delayed(const struct route *route, const struct endpoint *cause, size_t effect,
                           int64_t ahead_us) {
    return ahead_us == 0 && cause->kind != leader_news && cause > route->causes &&
           route->effects[effect].entry->at.to_us + LOGGED_LATE_US < cause->t_us;
}

/* Pairs by timing the lines without a tag that members a and b exchanged: each effect with the last
 * cause before it.  The first `tagged_pairs` pairs were found by their tags. */
static void pair_members(struct aligner *self, uint8_t a, uint8_t b, size_t tagged_pairs) {
    const struct endpoint *end = self->endpoints.data + self->endpoints.count, *causes = NULL;
    struct traffic traffic = { .count = 0 };
    size_t count, cause_count = 0;

    /* The endpoints are sorted into runs: a sender's broadcasts of one kind, then their arrivals at
     * each other member.  A run of each sort makes a route. */
    for (const struct endpoint *run = self->endpoints.data; run < end && traffic.count < ROUTES_MAX;
         run += count) {
        for (count = 1; run + count < end && by_route(run, run + count) == 0;)
            count++;
        if (!run->arrives) {
            causes = run;
            cause_count = count;
        } else if (causes != NULL && by_topic(causes, run) == 0 && causes->from == run->from &&
                   ((run->from == a && run->to == b) || (run->from == b && run->to == a))) {
            traffic.route[traffic.count++] =
                (struct route){ causes, run, cause_count, count, run->from == a ? 1 : -1 };
        }
    }

    /* How far b's clock is ahead: by the pairs with tags, or else by a guess.
     * Case: Patroni, tests/logs/series/patroni-clocks. */
    int64_t ahead_us = UNBOUNDED, behind_us = UNBOUNDED;
    for (size_t i = 0; i < tagged_pairs && traffic.count > 0; i++) {
        const struct pair *pair = &self->pairs.data[i];
        if (pair->cause->member == a && pair->effect->member == b)
            ahead_us = time_min(ahead_us, pair->most_us);
        if (pair->cause->member == b && pair->effect->member == a)
            behind_us = time_min(behind_us, pair->most_us);
    }

    /* Take the upper bound on the offset, else the lower one.  Each is off by only about the
     * time that the fastest message took.  But bounds that allow equal clocks may come from slow
     * messages alone.  Case: ZooKeeper, tests/logs/runs/zookeeper-slow-votes. */
    if (ahead_us >= 0 && behind_us >= 0)
        ahead_us = time_max(-behind_us, time_min(ahead_us, likely_offset_us(&traffic)));
    else if (ahead_us == UNBOUNDED)
        ahead_us = -behind_us;

    for (const struct route *route = traffic.route; route < traffic.route + traffic.count;
         route++) {
        for (size_t i = 0; i < route->effect_count; i++) {
            const struct endpoint *cause = cause_before(route, i, ahead_us, SLOW_EFFECT_US);
            if (cause != NULL && !may_be_delayed(route, cause, i, ahead_us))
                add_pair(self, cause, &route->effects[i]);
        }
    }
}

/* May an equal sending before the sender's log have caused the effect?  A {key}, unlike a term, can
 * be sent in several elections.  Case: ZooKeeper, tests/logs/runs/zookeeper-earlier-vote. */
static bool may_have_earlier_cause(const struct endpoint *cause, const struct endpoint *effect) {
    const int64_t unlogged_us = cause->entry->log->spans[0].from_us - effect->t_us;
    const bool has_key = effect->entry->fact->names->key[0] != '\0';
    return effect->t_us < cause->t_us &&
           (cause->first || (has_key && unlogged_us > 0 && unlogged_us < SINGLE_PAIR_US));
}

/* Fills self->endpoints, and self->pairs with the causes and effects that share a term or key. */
static void pair_by_tags(struct aligner *self) {
    self->endpoints.count = 0;
    self->pairs.count = 0;
    find_endpoints(self);
    if (self->endpoints.count == 0)
        return;

    qsort(self->endpoints.data, self->endpoints.count, sizeof(struct endpoint), by_tag);
    const struct endpoint *causes = self->endpoints.data;

    for (size_t i = 0; i < self->endpoints.count; i++) {
        const struct endpoint *point = &self->endpoints.data[i];
        if (by_topic(causes, point) != 0 || causes->tag != point->tag)
            causes = point;
        if (!point->arrives || point->tag == FACT_NO_TERM)
            continue;

        const struct endpoint *cause = cause_with_tag(causes, point);
        if (cause != NULL && !may_have_earlier_cause(cause, point))
            add_pair(self, cause, point);
    }
}

/* Can this win follow `last`, the one with the next lower term, and `own_last`, its writer's or
 * NULL?  It cannot if the cluster was set up anew, or excerpts are in the wrong order. */
static bool continues_terms(const struct endpoint *win, const struct endpoint *own_last,
                            const struct endpoint *last) {
    return (last->tag != win->tag || last->from == win->from) &&
           (own_last == NULL || own_last->tag == win->tag || own_last->entry < win->entry);
}

/* Adds a pair for each two wins in succession, since a majority elects in the order of the terms.
 * Adds none if the terms have started again.  The endpoints must be sorted by tag.
 * Case: Consul, Nomad or Vault, tests/transcripts/logs/clocks.txt "Terms show the order". */
static void pair_by_order_of_terms(struct aligner *self) {
    const size_t others = self->pairs.count;
    const struct endpoint *last = NULL, *own_last[NODES_MAX] = { NULL };
    if (leads_alone(self->analysis))
        return;

    for (size_t i = 0; i < self->endpoints.count; i++) {
        const struct endpoint *win = &self->endpoints.data[i];
        if (win->kind != leader_news || win->arrives || win->entry->term == FACT_NO_TERM ||
            win->tag != win->entry->term || strcmp(win->group, self->analysis->group) != 0)
            continue;

        if (last != NULL && !continues_terms(win, own_last[win->from], last)) {
            self->pairs.count = others;
            return;
        }

        if (last != NULL && last->from != win->from) {
            const struct pair pair = { last->entry, win->entry, win->entry->at.to_us - last->t_us,
                                       .only_ordered = true };
            self->analyzer->no_memory |= !list_add(&self->pairs, pair);
        }

        last = win;
        own_last[win->from] = win;
    }
}

/* Adds the pairs that only their timing shows. */
static void pair_by_timing(struct aligner *self) {
    if (self->endpoints.count == 0)
        return;

    /* Keep the broadcasts and the arrivals without a tag. */
    const size_t tagged_pairs = self->pairs.count;
    size_t kept = 0;

    for (size_t i = 0; i < self->endpoints.count; i++) {
        const struct endpoint *point = &self->endpoints.data[i];
        const bool unpaired = point->tag == FACT_NO_TERM && point->from != NODE_NONE;
        if (point->arrives ? unpaired : point->to == NODE_NONE)
            self->endpoints.data[kept++] = *point;
    }

    self->endpoints.count = kept;
    qsort(self->endpoints.data, kept, sizeof(struct endpoint), by_route_and_time);
    for (uint8_t b = 0; b < self->analysis->members; b++) {
        for (uint8_t a = 0; a < b; a++)
            pair_members(self, a, b, tagged_pairs);
    }
}

/* ---- bounds ---------------------------------------------------------------------------------- */

/* A period in which nothing is known of the clocks yet. */
static struct clock_period unbounded_period(void) {
    struct clock_period period = { 0 };
    for (int a = 0; a < NODES_MAX; a++) {
        period.own_us[a] = TIME_PAST;
        for (int b = 0; b < NODES_MAX; b++)
            period.most_us[a][b] = a == b ? 0 : UNBOUNDED;
    }

    return period;
}

/* Adds that b's clock is at most most_us ahead of a's, and all that follows for other members (one
 * step of an all-pairs shortest path search).  Returns false if that contradicts the bounds so far,
 * and nothing is added. */
static bool add_bound(struct clock_period *period, uint8_t a, uint8_t b, int64_t most_us) {
    int64_t(*most)[NODES_MAX] = period->most_us;

    /* Nothing is new if a bound as tight is known.  A cycle of negative length would put a clock
     * behind itself. */
    if (most_us >= most[a][b])
        return true;
    if (most[b][a] != UNBOUNDED && most[b][a] + most_us < 0)
        return false;

    for (int x = 0; x < NODES_MAX; x++) {
        for (int y = 0; y < NODES_MAX && most[x][a] != UNBOUNDED; y++) {
            if (most[b][y] != UNBOUNDED)
                most[x][y] = time_min(most[x][y], most[x][a] + most_us + most[b][y]);
        }
    }

    return true;
}

/* Adds the bounds of the pairs in [from, end).  Returns false if some contradict the others, and
 * are left out. */
static bool add_bounds(struct clock_period *period, const struct pair *from,
                       const struct pair *end) {
    bool all = true;
    for (const struct pair *pair = from; pair < end; pair++)
        all &= add_bound(period, pair->cause->member, pair->effect->member, pair->most_us);
    return all;
}

/* Returns the range of how far b's clock may be ahead of a's; an end that nothing bounds is
 * TIME_PAST or UNBOUNDED. */
static struct span bounds_of(const struct clock_period *period, uint8_t a, uint8_t b) {
    const int64_t behind_us = period->most_us[b][a];
    return (struct span){ behind_us == UNBOUNDED ? TIME_PAST : -behind_us, period->most_us[a][b] };
}

/* Returns the member's first line after `last` with a higher term, or if `last` is NULL its
 * first with any term.  Returns NULL if there is none. */
static const struct entry *next_term(const struct analysis *analysis, uint8_t member,
                                     const struct entry *last) {
    const struct entry *entry = last != NULL ? last + 1 : analysis->entries.data;
    for (; entry < entries_end(analysis); entry++) {
        if (entry->member == member && entry->term != FACT_NO_TERM &&
            (last == NULL || entry->term > last->term))
            return entry;
    }

    return NULL;
}

/* Compares times, or spans by their beginning. */
static int by_first_time(const void *a, const void *b) {
    return compare(*(const int64_t *)a, *(const int64_t *)b);
}

/* Bounds two clocks that no pairs relate.  Members in contact learn of a term at about the same
 * time, within the system's `news_us`, so the median distance of their first lines with each term
 * gives the offset. */
static void bound_by_terms(const struct analysis *analysis, struct clock_period *period, uint8_t a,
                           uint8_t b) {
    const int64_t news_us = analysis->system->news_us;
    int64_t apart_us[64];
    size_t count = 0, agreeing = 0;
    const struct entry *of_a = next_term(analysis, a, NULL), *of_b = next_term(analysis, b, NULL);

    /* Walk through both members' rising terms in step, and note the distance at each common one. */
    while (of_a != NULL && of_b != NULL && count < COUNT_OF(apart_us)) {
        if (of_a->term == of_b->term)
            apart_us[count++] = of_b->at.from_us - of_a->at.from_us;
        if (of_a->term <= of_b->term)
            of_a = next_term(analysis, a, of_a);
        else
            of_b = next_term(analysis, b, of_b);
    }

    qsort(apart_us, count, sizeof *apart_us, by_first_time);
    for (size_t i = 0; i < count; i++)
        agreeing += llabs(apart_us[i] - apart_us[count / 2]) <= news_us;

    /* One of them may have been cut off.  So most terms must agree (case: Redis with Sentinel,
     * tests/logs/series/redis-clocks "servers alone"), and a single term does not prove that the
     * clocks differ (case: Redis with Sentinel, tests/transcripts/logs_special.txt
     * "One epoch that is learned late"). */
    if (2 * agreeing <= count || (agreeing == 1 && llabs(apart_us[0]) > news_us))
        return;

    (void)add_bound(period, a, b, apart_us[count / 2] + news_us);
    (void)add_bound(period, b, a, news_us - apart_us[count / 2]);
}

/* ---- periods --------------------------------------------------------------------------------- */

/* Orders pairs for qsort() by the time that sort_pairs() has given them. */
static int pairs_by_time(const void *left, const void *right) {
    const struct pair *a = left, *b = right;
    return a->t_us != b->t_us ? compare(a->t_us, b->t_us) : compare(a->effect - b->effect, 0);
}

/* Sorts the pairs by time, which needs one clock: the first member's, to which the others are
 * related by their tightest pairs.  The clock of `suspect` (or NODE_NONE) may have jumped, and is
 * not used. */
static void sort_pairs(struct aligner *self, uint8_t suspect) {
    struct pair *end = self->pairs.data + self->pairs.count;
    int64_t ahead_us[NODES_MAX] = { 0 };
    /* The first member that is not the suspect gives the clock. */
    struct node_set placed = set_of(suspect == 0 ? 1 : 0);

    /* Relate the clocks to the first, breadth first. */
    for (uint8_t round = 1; round < self->clocks; round++) {
        const struct node_set before = placed;

        for (const struct pair *pair = self->pairs.data; pair < end; pair++) {
            const uint8_t cause = pair->cause->member, effect = pair->effect->member;
            if (cause == suspect || effect == suspect || !set_has(before, cause) ||
                set_has(before, effect))
                continue;

            /* Of the pairs that reach this clock in this round, keep the tightest. */
            if (!set_has(placed, effect) || ahead_us[cause] + pair->most_us < ahead_us[effect])
                ahead_us[effect] = ahead_us[cause] + pair->most_us;

            placed = set_with(placed, effect);
        }
    }

    /* Date each pair by its effect, or by its cause if the effect's clock is suspect. */
    for (struct pair *pair = self->pairs.data; pair < end; pair++) {
        const struct entry *trusted = pair->effect->member == suspect ? pair->cause : pair->effect;
        pair->t_us = trusted->at.from_us - ahead_us[trusted->member];
    }

    qsort(self->pairs.data, self->pairs.count, sizeof(struct pair), pairs_by_time);
}

/* Where a member enters the period that begins with the pair `first`: in the longest pause of its
 * log between last_us, its last paired line, and its next one.  TIME_NEVER: there is no next. */
static int64_t period_start_us(const struct aligner *self, uint8_t member, const struct pair *first,
                               int64_t last_us) {
    const struct pair *pair = first, *end = self->pairs.data + self->pairs.count;
    while (pair < end && pair->cause->member != member && pair->effect->member != member)
        pair++;
    if (pair == end)
        return TIME_NEVER;

    const int64_t next_us =
        (pair->effect->member == member ? pair->effect : pair->cause)->at.from_us;
    const span_list *lines = &self->lines[member];
    struct span longest = span_at(next_us);

    for (size_t i = 1; i < lines->count; i++) {
        const struct span pause = { lines->data[i - 1].to_us, lines->data[i].from_us };
        if (pause.from_us < last_us || pause.to_us > next_us)
            continue;
        if (pause.to_us - pause.from_us > longest.to_us - longest.from_us)
            longest = pause;
    }

    return time_max(span_middle(longest), last_us);
}

/* Cuts time into periods in which no clock jumped: adds the pairs of election after election to a
 * period until they contradict it.  The clock of `suspect` (or NODE_NONE) is not used to order
 * them.  Returns the number of periods. */
static size_t find_periods(struct aligner *self, uint8_t suspect) {
    enum { PERIODS_MAX = 256 };
    struct analyzer *analyzer = self->analyzer;
    const struct clock_period empty = unbounded_period();
    int64_t last_us[NODES_MAX]; /* of each member's last paired line so far */
    for (int i = 0; i < NODES_MAX; i++)
        last_us[i] = TIME_PAST;

    analyzer->periods.count = 0;
    analyzer->no_memory |= !list_add(&analyzer->periods, empty);
    if (analyzer->no_memory || self->pairs.count == 0)
        return 1;

    sort_pairs(self, suspect);
    const struct pair *all_end = self->pairs.data + self->pairs.count;
    for (const struct pair *first = self->pairs.data, *end; first < all_end; first = end) {
        for (end = first + 1; end < all_end && end->t_us - end[-1].t_us < ELECTION_US;)
            end++;

        /* [first, end) is one election.  If it contradicts the period so far, a clock has
         * jumped. */
        struct clock_period *period = &analyzer->periods.data[analyzer->periods.count - 1];
        struct clock_period extended = *period;
        /* The first election has no period before it, and the last period allowed takes all the
         * rest.  Both just leave out the pairs that contradict. */
        if (add_bounds(&extended, first, end) || first == self->pairs.data ||
            analyzer->periods.count == PERIODS_MAX) {
            *period = extended;
        } else {
            struct clock_period next = empty;
            (void)add_bounds(&next, first, end);
            for (uint8_t i = 0; i < NODES_MAX; i++)
                next.own_us[i] =
                    time_max(period_start_us(self, i, first, last_us[i]), period->own_us[i]);
            analyzer->no_memory |= !list_add(&analyzer->periods, next);
        }

        for (const struct pair *pair = first; pair < end; pair++) {
            last_us[pair->cause->member] =
                time_max(last_us[pair->cause->member], pair->cause->at.to_us);
            last_us[pair->effect->member] =
                time_max(last_us[pair->effect->member], pair->effect->at.to_us);
        }
    }

    return analyzer->periods.count;
}

/* ---- offsets --------------------------------------------------------------------------------- */

/* Chooses how far each of the clocks is ahead in a period, within its bounds.  Clocks that
 * agree with most others go first and keep their offset; the others move into the range that those
 * allow.  Returns the first, whose clock serves as the reference. */
static uint8_t settle_offsets(const struct aligner *self, struct clock_period *period) {
    const uint8_t count = self->clocks;
    int64_t *ahead_us = period->ahead_us;

    /* A clock scores 1 for each other clock that it is related to, and 1 more if they agree. */
    int score[NODES_MAX] = { 0 };
    for (uint8_t a = 0; a < count; a++) {
        for (uint8_t b = 0; b < count; b++) {
            const struct span bounds = bounds_of(period, a, b);
            const int64_t apart_us = ahead_us[b] - ahead_us[a];
            if (bounds.from_us == TIME_PAST && bounds.to_us == UNBOUNDED)
                continue;
            score[b] += bounds.from_us <= apart_us && apart_us <= bounds.to_us ? 2 : 1;
        }
    }

    /* A clock that never stepped is the better reference.
     * Case: ZooKeeper, tests/logs/clocks/zookeeper-four-steps. */
    for (uint8_t i = 0; i < count; i++)
        score[i] += self->analysis->member[i].jumps == 0 ? 2 * NODES_MAX : 0;

    /* Settle the clocks one by one, the highest score first. */
    struct node_set settled = SET_EMPTY;
    uint8_t first = 0;

    for (uint8_t round = 0; round < count; round++) {
        uint8_t next = NODE_NONE;
        struct span range = { TIME_PAST, UNBOUNDED };

        for (uint8_t i = 0; i < count; i++) {
            if (!set_has(settled, i) && (next == NODE_NONE || score[i] > score[next]))
                next = i;
        }

        /* Intersect the ranges that the settled clocks allow for this one. */
        for (uint8_t i = 0; i < count; i++) {
            if (!set_has(settled, i))
                continue;

            const struct span bounds = bounds_of(period, i, next);
            if (bounds.from_us != TIME_PAST)
                range.from_us = time_max(range.from_us, ahead_us[i] + bounds.from_us);
            if (bounds.to_us != UNBOUNDED)
                range.to_us = time_min(range.to_us, ahead_us[i] + bounds.to_us);
        }

        const int64_t nearest_us = time_max(range.from_us, time_min(range.to_us, ahead_us[next]));

        /* A clock that must move goes to the middle of a narrow range, else no further than it
         * must.
         * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
        const bool narrow = time_minus(range.to_us, range.from_us) <= VAGUE_US;
        if (nearest_us != ahead_us[next])
            ahead_us[next] = narrow ? span_middle(range) : nearest_us;
        if (round == 0)
            first = next;

        settled = set_with(settled, next);
    }

    return first;
}

/* Chooses the offset of each clock in each period, and notes in the members what the report tells
 * of their clocks.  Works backwards, so that a clock that was set counts as right afterwards. */
static void find_offsets(struct aligner *self) {
    struct analysis *analysis = self->analysis;
    struct clock_period *first = self->analyzer->periods.data;
    struct clock_period *last = first + self->analyzer->periods.count - 1;

    for (uint8_t a = 0; a < self->clocks && analysis->system->news_us > 0 && last == first; a++) {
        for (uint8_t b = 0; b < a; b++) {
            /* Where pairs leave an offset unbounded and no clock jumped, terms may bound it.
             * Case: Redis with Sentinel, tests/logs/cases/redis-4723. */
            if (last->most_us[a][b] == UNBOUNDED || last->most_us[b][a] == UNBOUNDED)
                bound_by_terms(analysis, last, b, a);
        }
    }

    analysis->reference = settle_offsets(self, last);

    /* An earlier period keeps the offsets of the next one as far as its bounds allow. */
    for (struct clock_period *period = last; period > first; period--) {
        memcpy(period[-1].ahead_us, period->ahead_us, sizeof period->ahead_us);
        (void)settle_offsets(self, period - 1);
        period->from_us = TIME_NEVER;

        for (uint8_t i = 0; i < self->clocks; i++) {
            /* own_us is the middle of a pause that holds the jump, so half of that is before it. */
            const int64_t ahead_us = (period[-1].ahead_us[i] + period->ahead_us[i]) / 2;
            if (period->own_us[i] != TIME_NEVER)
                period->from_us =
                    time_min(period->from_us, time_minus(period->own_us[i], ahead_us));
        }
    }

    /* Each member gets its offset at the end, and its largest jump. */
    for (uint8_t i = 0; i < analysis->members; i++) {
        struct member *member = &analysis->member[i];
        member->ahead_us = last->ahead_us[i];
        member->ahead = bounds_of(last, analysis->reference, i);
        /* steps_undo() has dated its jumps on the member's steady clock. */
        if (member->jump_us != 0)
            member->jumped_us -= member->ahead_us;

        for (const struct clock_period *period = first + 1; period <= last; period++) {
            const int64_t jump_us = period->ahead_us[i] - period[-1].ahead_us[i];

            /* What is left of a step of inexact size is no step of another clock. */
            if (self->analyzer->pieces.count > 0 || llabs(jump_us) <= llabs(member->jump_us))
                continue;

            member->jump_us = jump_us;
            member->jump_relative = true;
            member->jumped_us = period->from_us;
        }
    }
}

/* ---- correcting the times -------------------------------------------------------------------- */

/* Moves an entry, with its repetitions, back_us into the past. */
static void shift_entry(struct entry *entry, int64_t back_us) {
    entry->at = (struct span){ entry->at.from_us - back_us, entry->at.to_us - back_us };
    entry->last_us -= back_us;
}

/* Lists, for each line without a term that names a new leader, all wins of that leader.  Lists
 * nothing if they are too many. */
static void list_possible_news(struct aligner *self, pair_list *out) {
    enum { ENDPOINTS_MAX = 256, POSSIBLE_MAX = 256 };
    const struct endpoint *points = self->endpoints.data;
    size_t count = 0; /* the endpoints are sorted by topic, and this one comes first */
    while (count < self->endpoints.count && points[count].kind == leader_news)
        count++;

    for (size_t i = 0; i < count && count <= ENDPOINTS_MAX; i++) {
        const struct endpoint *news = &points[i];
        for (size_t k = 0; k < count && news->arrives && news->tag == FACT_NO_TERM; k++) {
            const struct endpoint *win = &points[k];
            const struct pair pair = { win->entry, news->entry, .most_us = news->t_us - win->t_us };
            if (!win->arrives && win->from == news->from && by_topic(win, news) == 0)
                self->analyzer->no_memory |= !list_add(out, pair);
        }
    }

    if (out->count > POSSIBLE_MAX)
        out->count = 0;
}

/* Do the pairs contradict steady clocks by more than drift explains? */
static bool pairs_show_a_step(const struct aligner *self) {
    struct clock_period period = unbounded_period();
    for (size_t i = 0; i < self->pairs.count; i++) {
        const struct pair *pair = &self->pairs.data[i];
        if (!add_bound(&period, pair->cause->member, pair->effect->member,
                       pair->most_us + SAME_OFFSET_US))
            return true;
    }

    return false;
}

/* Takes the steps out of each member's clock, and pairs the lines. */
static void find_steps_and_pairs(struct aligner *self) {
    pair_list possible = { 0 };
    runs_find(self->analyzer, false);
    pair_by_tags(self);
    pair_by_order_of_terms(self);
    if (pairs_show_a_step(self)) {
        runs_find(self->analyzer, true);
        pair_by_tags(self);
        pair_by_order_of_terms(self);
    }

    list_possible_news(self, &possible);
    if (steps_undo(self->analyzer, &self->pairs, &possible))
        pair_by_tags(self);

    /* The order of terms alone proves no offset: the logs may be of two lives of a cluster. */
    while (self->pairs.count > 0 && self->pairs.data[self->pairs.count - 1].only_ordered)
        self->pairs.count--;

    free(possible.data);
    pair_by_timing(self);
}

/* Sorts the spans by their beginning, and joins those that overlap. */
static void merge_spans(span_list *spans) {
    if (spans->count == 0)
        return;

    list_sort(spans->data, spans->count, sizeof *spans->data, by_first_time);

    struct span *last = spans->data;

    for (size_t i = 1; i < spans->count; i++) {
        if (spans->data[i].from_us > last->to_us) {
            last++;
            *last = spans->data[i];
        } else {
            last->to_us = time_max(last->to_us, spans->data[i].to_us);
        }
    }

    spans->count = (size_t)(last - spans->data) + 1;
}

/* Extends a span to include another. */
static void widen(struct span *span, struct span by) {
    *span = (struct span){ time_min(span->from_us, by.from_us), time_max(span->to_us, by.to_us) };
}

/* Notes that a member, or its watcher, wrote during this span.  Only the member's own lines show
 * that it ran. */
static void add_activity(struct aligner *self, uint8_t node, struct span span, bool watcher) {
    struct member *member = &self->analysis->member[node];
    widen(&member->logs, span);
    self->analyzer->no_memory |= !list_add(&self->lines[node], span);
    if (!watcher)
        self->analyzer->no_memory |= !list_add(&member->activity, span);
}

/* Notes from one log when its writers wrote. */
static void find_activity(struct aligner *self, const struct log *log,
                          const struct log_info *info) {
    const struct entry *entry = info->entries, *end = entry + info->count;

    /* If several members share the log, only the lines that match a rule have a known writer.
     * Case: ZooKeeper, tests/logs/cases/zookeeper-83. */
    for (; info->member == NODE_NONE && entry < end; entry++) {
        const struct span span = { entry->at.from_us, time_max(entry->at.to_us, entry->last_us) };
        if (entry->member != NODE_NONE)
            add_activity(self, entry->member, span, entry->watcher);
    }

    for (size_t i = 0; i < log->span_count && info->member != NODE_NONE; i++) {
        const struct span span =
            steps_steady(self->analyzer, (size_t)(info - self->analyzer->logs), log->spans[i]);

        bool watcher = false, own = false;
        for (; entry < end && entry->at.from_us <= span.to_us; entry++) {
            watcher |= entry->watcher;
            own |= !entry->watcher && !entry_means(entry, MEANS(CAUSE));
        }

        /* A member and its watcher may share a log, and a span may have only the watcher's lines.
         * Case: Redis with Sentinel, tests/transcripts/logs_story.txt
         * "In one journal, the lines of". */
        add_activity(self, info->member, span, info->watcher || (watcher && !own));
    }
}

/* Notes in its member if a rotated part is missing before the log with this index.
 * Case: Nomad, tests/transcripts/logs/excerpts.txt "A rotated part is missing". */
static void find_missing_part(struct analyzer *self, size_t index) {
    const struct log *log = &self->analysis->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    if (index == 0 || info->member == NODE_NONE || info->member != info[-1].member ||
        info->watcher || !stems_skip_a_part(log[-1].path, log->path))
        return;

    struct member *member = &self->analysis->member[info->member];
    const struct span missing = {
        steps_steady(self, index - 1, log[-1].spans[log[-1].span_count - 1]).to_us,
        steps_steady(self, index, log->spans[0]).from_us,
    };
    if (span_length_us(missing) > span_length_us(member->missing))
        member->missing = missing;
}

/* How far the member's clock was ahead of the common one when it showed own_us. */
static int64_t offset_at(const struct analyzer *self, uint8_t member, int64_t own_us) {
    /* Find the last period that had begun by then on this member's clock. */
    size_t i = self->periods.count - 1;
    while (i > 0 && self->periods.data[i].own_us[member] > own_us)
        i--;
    return self->periods.data[i].ahead_us[member];
}

/* Moves a span from the member's clock to the common one. */
static void correct_span(const struct analyzer *self, uint8_t member, struct span *span) {
    span->from_us -= offset_at(self, member, span->from_us);
    span->to_us = time_max(span->from_us, span->to_us - offset_at(self, member, span->to_us));
}

/* Moves all entries, and the activity of the first `clocks` members, to the common clock. */
static void correct_times(struct analyzer *self, uint8_t clocks) {
    struct analysis *analysis = self->analysis;
    for (struct entry *entry = analysis->entries.data; entry < entries_end(analysis); entry++) {
        if (entry->member != NODE_NONE)
            shift_entry(entry, offset_at(self, entry->member, entry->at.from_us));
        if (entry->member != analysis->reference)
            continue;

        /* The report gives times in the zone of the reference member's log. */
        analysis->zoned = entry->log->zoned;
        analysis->zone_s = entry->log->zone_s;
        analysis->dated = entry->log->dated;
        analysis->lacks_days = entry->log->lacks_days;
    }

    analysis->logs = (struct span){ TIME_NEVER, TIME_PAST };
    for (uint8_t i = 0; i < clocks; i++) {
        struct member *member = &analysis->member[i];
        for (size_t k = 0; k < member->activity.count; k++)
            correct_span(self, i, &member->activity.data[k]);
        merge_spans(&member->activity);
        correct_span(self, i, &member->logs);
        if (span_length_us(member->missing) > 0)
            correct_span(self, i, &member->missing);
        widen(&analysis->logs, member->logs);
    }
}

void clocks_align(struct analyzer *analyzer) {
    struct analysis *analysis = analyzer->analysis;
    struct aligner self = { .analyzer = analyzer, .analysis = analysis };
    /* The members that have a log come first. */
    while (self.clocks < analysis->members && analysis->member[self.clocks].has_log)
        analysis->member[self.clocks++].logs = (struct span){ TIME_NEVER, TIME_PAST };

    find_steps_and_pairs(&self);
    for (size_t i = 0; i < analysis->facts->log_count; i++) {
        find_activity(&self, &analysis->facts->logs[i], &analyzer->logs[i]);
        find_missing_part(analyzer, i);
    }

    for (uint8_t i = 0; i < self.clocks; i++)
        merge_spans(&self.lines[i]);

    /* If a clock jumped, find out whose: there are fewest periods when it is not used to sort the
     * pairs.
     * No test case needs this. */
    uint8_t jumped = NODE_NONE;
    size_t fewest = find_periods(&self, NODE_NONE);
    const bool any_jump = fewest > 1;

    for (uint8_t suspect = 0; any_jump && suspect < self.clocks; suspect++) {
        const size_t count = find_periods(&self, suspect);
        if (count >= fewest)
            continue;
        fewest = count;
        jumped = suspect;
    }

    if (any_jump)
        (void)find_periods(&self, jumped);
    if (!analyzer->no_memory) {
        find_offsets(&self);
        correct_times(analyzer, self.clocks);
        steps_finish(analyzer);
    }

    free(self.endpoints.data);
    free(self.pairs.data);
    for (int i = 0; i < NODES_MAX; i++)
        free(self.lines[i].data);
}

struct span clocks_convert(const struct analyzer *self, struct span span, uint8_t from, uint8_t to,
                           bool *assumed) {
    if (from == to)
        return span;

    const struct clock_period *period = &self->periods.data[self->periods.count - 1];
    while (period > self->periods.data && period->from_us > span.to_us)
        period--;
    const struct span bounds = bounds_of(period, from, to);
    if (time_minus(bounds.to_us, bounds.from_us) > VAGUE_US) {
        *assumed = true;
        return span;
    }

    /* The times are already corrected by applied_us; only what the bounds leave open is added. */
    const int64_t applied_us = period->ahead_us[to] - period->ahead_us[from];
    return (struct span){ time_plus(span.from_us, bounds.from_us - applied_us),
                          time_plus(span.to_us, bounds.to_us - applied_us) };
}

int64_t clocks_error_us(const struct member *self) {
    if (self->ahead.from_us == TIME_PAST || self->ahead.to_us == TIME_NEVER)
        return TIME_NEVER;
    return time_max(self->ahead_us - self->ahead.from_us, self->ahead.to_us - self->ahead_us);
}
