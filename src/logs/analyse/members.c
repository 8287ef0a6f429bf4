/* Who is who: which logs, ids, addresses and names belong to the same member. */
#include "logs/analyse/members.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/error.h"
#include "base/node.h"
#include "base/text.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/findings.h"
#include "logs/analyse/writers.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/words.h"

enum { ALIASES_MAX = 160, SHARED_HOSTS_MAX = 16, CACHED_NAMES_MAX = 64 };

enum {
    /* A name that others give a leader is that of a member that wins within this time of it.
     * Case: keepalived, tests/logs/series/keepalived-2 "without A". */
    NAMED_NEAR_US = 6000000,
    /* A leader logs a replica's request for a sync within this time.
     * Case: Redis with Sentinel, tests/logs/runs/redis-nameless-successor. */
    SYNCED_WITHIN_US = 100000,
    /* A name and an address that one writer gives its leader within this time are one member's.
     * Case: Consul, tests/logs/cases/consul-name-and-address. */
    NAMED_TWICE_US = 2000000,
    /* Different lines of one log that show a start within this time show the same start, even if
     * a role is logged between them.
     * Case: etcd, tests/transcripts/logs/prefixes.txt "Sorted by their stamps". */
    SAME_START_US = 1000000,
};

/* One of the names of a member: that of its file, an id, an address, a host name. */
struct alias {
    const char *name;
    struct slice host;
    uint8_t member;
    bool watcher; /* it is the name of the member's watcher */
    bool of_file; /* it is only a file name and appears in no line */
};

struct resolver {
    struct analysis *analysis;
    const struct facts *facts;
    struct log_info *logs;
    struct alias alias[ALIASES_MAX];
    int alias_count;
    struct node_set named;                 /* members with a name other than that of their file */
    struct slice shared[SHARED_HOSTS_MAX]; /* hosts with several members on different ports */
    int shared_count;
    bool by_watchers; /* match the hosts of watchers, too */
    /* The answers of find_member().  Whatever changes one of the fields above empties this. */
    struct cached_name {
        const char *name;
        uint8_t member;
    } cached[CACHED_NAMES_MAX];
    int cached_count;
};

/* ---- names ----------------------------------------------------------------------------------- */

/* The host part of a name: "b" of rabbit@b, "10.0.0.2" of http://10.0.0.2:2380, "" of a port
 * alone. */
static struct slice host_of(const char *name) {
    const char *scheme = strstr(name, "://"), *user = strrchr(name, '@');
    const char *at = user != NULL ? user + 1 : scheme != NULL ? scheme + 3 : name;
    const char *colon = strrchr(at, ':');
    const bool port = colon != NULL && colon[1 + strspn(colon + 1, "0123456789")] == '\0';
    return (struct slice){ at, port ? (size_t)(colon - at) : strlen(at) };
}

static bool same_host(struct slice a, struct slice b) {
    return a.length == b.length && a.length > 0 && strncasecmp(a.data, b.data, a.length) == 0;
}

/* Is host name `a` a short form of `b`?  "db" is short for db.example.org and for db_7f3a, but
 * "10" is not short for 10.0.0.2. */
static bool is_short_for(struct slice a, struct slice b) {
    return a.length > 0 && a.length < b.length &&
           (b.data[a.length] == '.' || b.data[a.length] == '_') &&
           strspn(a.data, "0123456789.") < a.length && strncasecmp(a.data, b.data, a.length) == 0;
}

/* How well a name matches an alias, the worst first. */
enum likeness { UNLIKE, SIMILAR_HOST, SAME_HOST, SAME_FILE_NAME, SAME_NAME };

/* Compares a name from a line, whose host part is `host`, with one alias. */
static enum likeness match_score(const struct resolver *self, const struct alias *alias,
                                 const char *name, struct slice host) {
    /* What members call themselves counts for more than the names of their files.
     * Case: Patroni, tests/transcripts/logs_story.txt "What members call themselves counts for". */
    if (alias->name == name || strcasecmp(alias->name, name) == 0)
        return alias->of_file ? SAME_FILE_NAME : SAME_NAME;
    /* A file name is matched by its host part only while the member has no better name. */
    if (alias->of_file && set_has(self->named, alias->member))
        return UNLIKE;

    /* A watcher may run on another member's host, so its host is only a last resort.
     * Case: Redis with Sentinel, tests/transcripts/logs_special.txt
     * "A Sentinel on the host of a server". */
    if (alias->watcher && !self->by_watchers)
        return UNLIKE;

    /* A host with several members tells nothing.
     * Case: Redis with Sentinel, tests/transcripts/logs_special.txt "Two servers on one host". */
    for (int i = 0; i < self->shared_count; i++) {
        if (same_host(self->shared[i], host))
            return UNLIKE;
    }

    /* Otherwise the port may differ (case: Consul, Nomad or Vault, tests/logs/cases/consul-1674),
     * or the domain be left out (case: Consul, Nomad or Vault,
     * tests/logs/series/nomad-five-json). */
    if (same_host(alias->host, host))
        return alias->watcher ? SIMILAR_HOST : SAME_HOST;

    return is_short_for(alias->host, host) || is_short_for(host, alias->host) ? SIMILAR_HOST
                                                                              : UNLIKE;
}

/* The member whose alias matches the name best.  NODE_NONE: the name is unknown or ambiguous. */
static uint8_t find_member(struct resolver *self, const char *name) {
    if (name[0] == '\0')
        return NODE_NONE;

    for (int i = 0; i < self->cached_count; i++) {
        if (self->cached[i].name == name)
            return self->cached[i].member;
    }

    const struct slice host = host_of(name);
    uint8_t found = NODE_NONE;
    enum likeness best = UNLIKE;

    for (int i = 0; i < self->alias_count; i++) {
        const enum likeness score = match_score(self, &self->alias[i], name, host);
        if (score == UNLIKE || score < best)
            continue;
        /* Two members that match equally well make the name ambiguous. */
        found = score > best || found == self->alias[i].member ? self->alias[i].member : NODE_NONE;
        best = score;
    }

    if (self->cached_count < CACHED_NAMES_MAX)
        self->cached[self->cached_count++] = (struct cached_name){ name, found };
    return found;
}

/* Gives a member, or its watcher, another name.  Returns false if nothing was added. */
static bool add_alias(struct resolver *self, const char *name, uint8_t member, bool watcher) {
    if (name[0] == '\0' || member == NODE_NONE || self->alias_count == ALIASES_MAX)
        return false;

    for (int i = 0; i < self->alias_count; i++) {
        if (self->alias[i].member != member || !text_equal(self->alias[i].name, name))
            continue;
        /* The member has this name already, but now it is known from more than a file name. */
        if (self->alias[i].of_file)
            self->cached_count = 0;
        self->alias[i].of_file = false;
        return false;
    }

    self->cached_count = 0;
    self->alias[self->alias_count++] =
        (struct alias){ name, host_of(name), member, watcher, false };
    return true;
}

/* Adds an alias that appears in the lines, and so marks the member as named.  Returns false if
 * nothing was added. */
static bool add_name(struct resolver *self, const char *name, uint8_t member, bool watcher) {
    if (name[0] != '\0' && member != NODE_NONE && !watcher && !set_has(self->named, member)) {
        self->named = set_with(self->named, member);
        self->cached_count = 0;
    }

    return add_alias(self, name, member, watcher);
}

/* Returns the member with exactly this name, and adds it if it is new.  Returns NODE_NONE if
 * there is no space for it. */
static uint8_t add_member(struct resolver *self, const char *name, bool has_log) {
    struct analysis *analysis = self->analysis;
    struct member member = { .has_log = has_log };
    text_copy(member.name, sizeof member.name, name);
    if (strlen(name) >= sizeof member.name) {
        struct text marked = text_in(member.name, sizeof member.name);
        text_add_n(&marked, name, sizeof member.name - sizeof "…");
        text_add(&marked, "…");
    }

    for (uint8_t i = 0; i < analysis->members; i++) {
        if (text_equal(analysis->member[i].name, member.name))
            return i;
    }

    if (analysis->members == NODES_MAX)
        return NODE_NONE;

    analysis->member[analysis->members] = member;
    /* The name of a member with a log counts as a file name until some line uses it. */
    if (add_alias(self, name, analysis->members, false))
        self->alias[self->alias_count - 1].of_file = has_log;

    return analysis->members++;
}

/* ---- whose log it is ------------------------------------------------------------------------- */

/* Finds the member of a log in which no line matches a rule of this system.  It is a rotated part
 * of another log, a quiet member, or something unrelated. */
static void assign_quiet_log(struct resolver *self, size_t index) {
    enum { QUIET_MEMBERS_MAX = 5 };
    const struct log *log = &self->facts->logs[index];
    struct log_info *info = &self->logs[index];
    const char *name = writers_label(self->facts, index);

    /* Of the logs with entries and the same name, take the one whose path is most alike. */
    size_t longest = 0; /* common prefix of the paths */
    bool file_has_facts = false;

    for (size_t i = 0; i < self->facts->log_count; i++) {
        const char *path = self->facts->logs[i].path;
        size_t common = 0;
        if (self->logs[i].count == 0)
            continue;

        file_has_facts |= text_equal(path, log->path);
        if (!text_equal(writers_label(self->facts, i), name))
            continue;

        /* Another excerpt of a paste need not be the same member's. */
        const struct log *other = &self->facts->logs[i];
        if (log->is_paste && name == log->stem && text_equal(path, log->path) &&
            (other->excerpt != log->excerpt || other->pid != log->pid))
            continue;

        while (path[common] != '\0' && path[common] == log->path[common])
            common++;
        /* The 1 that is added lets `longest` be 0 only if no log has the same name. */
        if (++common <= longest)
            continue;

        longest = common;
        info->member = self->logs[i].member;
        info->watcher = self->logs[i].watcher;
    }

    /* It is no new member if it was placed above, matches the rules of another system, or is the
     * part without a source of a file that has entries. */
    if (longest > 0 || log->fact_count > 0 || (file_has_facts && log->source[0] == '\0'))
        return;

    /* Among a few logs, one that matches no rule at all is a member that had nothing to say.
     * Case: etcd, tests/transcripts/logs_special.txt "A log without a known line". */
    if (self->facts->log_count <= QUIET_MEMBERS_MAX)
        info->member = add_member(self, name, true);
}

/* Gives the members that wrote a log the names that they have in it. */
static void add_own_names(struct resolver *self, size_t index) {
    const struct log *log = &self->facts->logs[index];
    const struct log_info *info = &self->logs[index];
    struct entry *const end = info->entries + info->count;
    bool campaigns = false;
    (void)add_alias(self, log->source, info->member, info->watcher);

    for (struct entry *entry = info->entries; entry < end; entry++) {
        const uint8_t member = entry->member;
        (void)add_name(self, entry->fact->names->me, member, entry->watcher);

        const bool votes = entry->fact->rule->sends[0] != '\0';

        /* The first vote of a watcher that is a candidate is for itself, which gives away its id.
         * Case: Redis with Sentinel, tests/logs/cases/redis-7145. */
        if (campaigns && votes)
            (void)add_name(self, entry->fact->names->who, member, true);
        /* `campaigns` holds from a watcher's candidacy until the next message that it sends. */
        campaigns =
            !votes && (campaigns || (entry->watcher && entry_means(entry, MEANS(CANDIDATE))));
    }
}

/* ---- whose name it is ------------------------------------------------------------------------ */

/* Finds the hosts on which leaders, their followers or writers appear with different ports. */
static void find_shared_hosts(struct resolver *self) {
    const char *seen[4 * NODES_MAX];
    int count = 0;
    for (const struct entry *entry = self->analysis->entries.data;
         entry < entries_end(self->analysis); entry++) {
        const char *own = entry->watcher ? "" : entry->fact->names->me;
        const bool is_member =
            entry_means(entry, MEANS_WHO_LEADS) ||
            (entry_means(entry, MEANS(LEADS)) && entry_means(entry, MEANS(MISSED)));
        const char *name = is_member ? entry->fact->names->who : own;
        const struct slice host = host_of(name);
        int i = 0;
        while (i < count && seen[i] != name)
            i++;
        /* Skip a name that was seen before or has no port.  Names are interned. */
        if (i < count || host.data[host.length] == '\0' || count == 4 * NODES_MAX)
            continue;

        for (i = 0; i < count && self->shared_count < SHARED_HOSTS_MAX; i++) {
            if (same_host(host_of(seen[i]), host))
                self->shared[self->shared_count++] = host;
        }

        seen[count++] = name;
    }
}

/* Applies the lines that give two names of one member, until nothing changes. */
static void join_names(struct resolver *self) {
    for (bool changed = true; changed;) {
        changed = false;
        for (const struct entry *entry = self->analysis->entries.data;
             entry < entries_end(self->analysis); entry++) {
            if (!entry_means(entry, MEANS(SAME)))
                continue;
            const uint8_t who = find_member(self, entry->fact->names->who),
                          as = find_member(self, entry->fact->names->as);
            /* The known name tells whose the unknown one is.  If neither is known, add_name()
             * does nothing, and a later round may place them. */
            if (who == NODE_NONE)
                changed |= add_name(self, entry->fact->names->who, as, entry->watcher);
            else if (as == NODE_NONE)
                changed |= add_name(self, entry->fact->names->as, who, entry->watcher);
        }
    }
}

/* The members whose lines of these meanings are about a peer of this name, which is therefore not
 * theirs. */
static struct node_set users_of(const struct resolver *self, const char *name, uint64_t meanings) {
    struct node_set peers = SET_EMPTY;
    for (const struct entry *entry = self->analysis->entries.data;
         entry < entries_end(self->analysis); entry++) {
        if (entry->fact->names->who == name && entry->member != NODE_NONE && !entry->watcher &&
            entry_means(entry, meanings) && !entry_means(entry, MEANS(NAMES)))
            peers = set_with(peers, entry->member);
    }

    return peers;
}

/* Does the writer hear another rival at the same moment?  Then time does not tell who is who. */
static bool is_one_of_two_rivals(const struct analysis *analysis, const struct entry *naming) {
    enum { NEIGHBOURS = 4 }; /* a line may have several entries */
    const struct entry *first = naming - time_min(naming - analysis->entries.data, NEIGHBOURS);
    for (const struct entry *entry = first;
         entry < entries_end(analysis) && entry - naming <= NEIGHBOURS; entry++) {
        if (entry->log == naming->log && entry_means(entry, MEANS(RIVAL)) &&
            entry->fact->names->who[0] != '\0' &&
            entry->fact->names->who != naming->fact->names->who &&
            llabs(entry->at.from_us - naming->at.from_us) < NAMED_NEAR_US)
            return true;
    }

    return false;
}

/* Is `entry` a leader's line about the sync that a replica begins with the line `naming`?
 * Case: Redis with Sentinel, tests/logs/runs/redis-nameless-successor. */
static bool serves_sync(const struct analysis *analysis, const struct entry *naming,
                        const struct entry *entry) {
    return analysis->system->leading == LEADS_WATCHED && !naming->watcher &&
           entry_means(naming, MEANS(FOLLOWS) | MEANS(SEEKS)) && entry_means(entry, MEANS(LEADS)) &&
           llabs(entry->at.from_us - naming->at.from_us) < SYNCED_WITHIN_US;
}

/* `naming` calls the leader by an unknown name.  Returns the member without a name of its own that
 * claims to lead in that term, or at about that time; or NODE_NONE. */
static uint8_t leader_by_time(const struct resolver *self, const struct entry *naming) {
    /* A leader that is given up or sought in vain is not the one that wins at that time. */
    if (entry_means(naming, MEANS(LOST) | (naming->watcher ? 0 : MEANS(LEADERLESS))))
        return NODE_NONE;
    if (is_one_of_two_rivals(self->analysis, naming))
        return NODE_NONE;

    /* A rival may have won long ago, so for it a line that says "still leads" counts, too. */
    const uint64_t claims = MEANS(LEADER) | (entry_means(naming, MEANS(RIVAL)) ? MEANS(LEADS) : 0);
    const struct node_set peers =
        users_of(self, naming->fact->names->who, MEANS(HEARS) | MEANS(MISSED));
    int64_t nearest_us = NAMED_NEAR_US;
    uint8_t found = NODE_NONE;
    for (const struct entry *entry = self->analysis->entries.data;
         entry < entries_end(self->analysis); entry++) {
        if (!(entry_means(entry, claims) || serves_sync(self->analysis, naming, entry)) ||
            entry->member == NODE_NONE)
            continue;
        /* The name is not that of a member which has a name already, nor of the writer. */
        if (set_has(self->named, entry->member) || set_has(peers, entry->member) ||
            entry_is_of(naming, entry->member))
            continue;
        /* Skip a claim in another election of the same log.  Groups are interned. */
        if (entry->fact->names->group != naming->fact->names->group &&
            entry->fact->names->group[0] != '\0')
            continue;
        if (entry->term != FACT_NO_TERM && entry->term == naming->term)
            return entry->member;

        const int64_t apart_us = llabs(entry->at.from_us - naming->at.from_us);
        if (apart_us >= nearest_us)
            continue;
        nearest_us = apart_us;
        found = entry->member;
    }

    return found;
}

/* Whose is this unknown name of a leader?  No member follows itself, so it is the only leader
 * without a name that never mentions it; or NODE_NONE. */
static uint8_t leader_by_elimination(const struct resolver *self, const char *name) {
    struct node_set left = SET_EMPTY, excluded = self->named;
    for (const struct entry *entry = self->analysis->entries.data;
         entry < entries_end(self->analysis); entry++) {
        if (entry->member == NODE_NONE || entry->watcher)
            continue;
        if (entry->fact->names->who == name)
            excluded = set_with(excluded, entry->member);
        if (entry_means(entry, MEANS(LEADS)))
            left = set_with(left, entry->member);
    }

    left = set_minus(left, excluded);
    return set_count(left) == 1 ? set_first(left) : NODE_NONE;
}

/* A member that repeats the leader's name while it leads means itself.  Returns the writer of
 * `naming` if its last line on its role says that it leads, or if its first is a stepping down;
 * otherwise NODE_NONE.  Case: Consul, tests/logs/cases/consul-own-name. */
static uint8_t leader_by_own_role(struct resolver *self, const struct entry *naming) {
    const struct entry *role = NULL;
    /* A line with both names tells a deposed leader of its successor. */
    if (naming->fact->names->me[0] != '\0')
        return NODE_NONE;
    if (naming->means != MEANS(NAMES) || naming->watcher ||
        self->analysis->system->leading != LEADS_BY_MAJORITY)
        return NODE_NONE;

    for (const struct entry *entry = self->analysis->entries.data;
         entry < entries_end(self->analysis) && (entry < naming || role == NULL); entry++) {
        if (entry->member == naming->member && entry_means(entry, MEANS_ROLE) &&
            entry->fact->names->group == naming->fact->names->group)
            role = entry;
    }

    if (role == NULL ||
        set_has(users_of(self, naming->fact->names->who, MEANS(FOLLOWS)), naming->member))
        return NODE_NONE;

    const uint64_t leads = MEANS(LEADS) | (role < naming ? MEANS(LEADER) : MEANS(DOWN));
    return entry_means(role, leads) ? naming->member : NODE_NONE;
}

static bool is_address(const char *name) {
    return word_is_address(host_of(name));
}

/* Has the member an address, or with `false` a name that is none, in some line? */
static bool has_name_of_kind(const struct resolver *self, uint8_t member, bool address) {
    for (const struct alias *alias = self->alias; alias < self->alias + self->alias_count;
         alias++) {
        if (alias->member == member && !alias->of_file && is_address(alias->name) == address)
            return true;
    }

    return false;
}

/* A program may call its leader by name in one line, and by address in the next.  Returns the
 * member that the writer of `naming` has just named in the other way, or NODE_NONE. */
static uint8_t leader_just_named(struct resolver *self, const struct entry *naming) {
    const uint64_t has_leader = MEANS(FOLLOWS) | MEANS(NAMES);
    if (naming->watcher || !entry_means(naming, has_leader))
        return NODE_NONE;

    for (const struct entry *entry = naming; entry-- > self->analysis->entries.data;) {
        if (entry->log != naming->log || naming->at.from_us - entry->at.from_us > NAMED_TWICE_US)
            break;
        const bool tells_who_leads =
            entry_means(entry, MEANS_ROLE) || entry_means(entry, MEANS_WHO_LEADS);
        if (entry->member != naming->member || !tells_who_leads)
            continue;

        const uint8_t member = find_member(self, entry->fact->names->who);
        const bool fits = member != NODE_NONE && member != naming->member &&
                          entry_means(entry, has_leader) && !entry_names_in_passing(entry) &&
                          entry->fact->names->group == naming->fact->names->group &&
                          !has_name_of_kind(self, member, is_address(naming->fact->names->who));
        return fits ? member : NODE_NONE;
    }

    return NODE_NONE;
}

/* The ways to place an unknown name, the surest first.  The last two add a member without a log. */
enum guess { BY_TIME, BY_OWN_ROLE, BY_ELIMINATION, NEW_LEADER, NEW_PEER, GUESS_COUNT };

/* Gives the names that match no member yet to members, in one way of guessing. */
static void guess_names(struct resolver *self, enum guess guess) {

    enum { TRIES_MAX = 200 }; /* each try reads all entries */
    int tries = 0;
    /* Before a member is added for a name, try the hosts of the watchers, too. */
    self->by_watchers = guess >= NEW_LEADER;
    self->cached_count = 0;
    join_names(self);

    for (const struct entry *entry = self->analysis->entries.data;
         entry < entries_end(self->analysis); entry++) {
        const struct fact *fact = entry->fact;
        if (fact->names->who[0] == '\0' || find_member(self, fact->names->who) != NODE_NONE)
            continue;

        const bool leads = entry_means(entry, MEANS_WHO_LEADS | MEANS(SEEKS));

        /* A name is a member's, not a client's, if it takes part in an election, has a term (case:
         * etcd, tests/logs/cases/etcd-13352) or is missed for a stated time (case: Consul, Nomad or
         * Vault, tests/logs/cases/nomad-4749). */
        const bool peer = fact->rule->sends[0] != '\0' || fact->rule->receives[0] != '\0' ||
                          (entry_means(entry, MEANS(HEARS)) && entry->term != FACT_NO_TERM) ||
                          (entry_means(entry, MEANS(MISSED)) &&
                           (fact->long_us >= 0 || self->analysis->system->has_shards));
        /* NEW_PEER takes the peers that a member, not a watcher, mentions; all other guesses
         * take the names of leaders. */
        if (guess == NEW_PEER ? !peer || entry->watcher : !leads)
            continue;
        if (guess < NEW_LEADER && ++tries > TRIES_MAX)
            break;

        /* A member that never logs its own name is recognised by when it led (case: keepalived,
         * tests/logs/series/keepalived-2 "A ends early"), or by elimination (case: Patroni,
         * tests/transcripts/logs_special.txt "A leader that never logs its name"). */
        uint8_t member;
        if (guess == BY_TIME)
            member = leader_by_time(self, entry);
        else if (guess == BY_OWN_ROLE)
            member = leader_by_own_role(self, entry);
        else if (guess == BY_ELIMINATION)
            member = leader_by_elimination(self, fact->names->who);
        else
            member = leader_just_named(self, entry);

        if (guess >= NEW_LEADER && member == NODE_NONE)
            member = add_member(self, fact->names->who, false);

        (void)add_name(self, fact->names->who, member, false);
        if (member != NODE_NONE)
            join_names(self);
    }
}

/* Does the line speak of another member without naming it? */
static bool is_about_the_sought(const struct entry *entry) {
    const char *says = entry->fact->rule->says;
    return entry->fact->names->who[0] == '\0' &&
           (entry_means(entry, MEANS(FOLLOWS)) || (says != NULL && strstr(says, "{who}") != NULL));
}

/* The member that the writer of a repeated line seeks between its repetitions, or else `who`. */
static uint8_t sought_meanwhile(struct resolver *self, const struct entry *repeated) {
    for (const struct entry *entry = repeated;
         entry < entries_end(self->analysis) && entry->log == repeated->log &&
         entry->at.from_us < repeated->last_us;
         entry++) {
        if (entry_means(entry, MEANS(SEEKS)))
            return find_member(self, entry->fact->names->who);
    }

    return repeated->who;
}

/* The members that have lines about another election, and none about the one that is analysed. */
static struct node_set members_elsewhere(const struct analysis *analysis) {
    struct node_set here = SET_EMPTY, elsewhere = SET_EMPTY;
    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        const char *group = entry->fact->names->group;
        if (entry->member == NODE_NONE || group[0] == '\0' || analysis->group[0] == '\0')
            continue;

        struct node_set *set = group == analysis->group ? &here : &elsewhere;
        *set = set_with(*set, entry->member);
    }

    return set_minus(elsewhere, here);
}

/* Sets `who` in every entry.  A line about its own writer changes its meaning, and some lines take
 * a name or a term from earlier ones. */
static void resolve_entries(struct resolver *self) {
    struct analysis *analysis = self->analysis;
    struct node_set real = SET_EMPTY;        /* members that are more than a watcher */
    const char *voted[NODES_MAX] = { NULL }; /* the candidate of the last vote that each received */
    const struct entry *sought[NODES_MAX] = { NULL };
    const struct entry *candidacies[NODES_MAX] = { NULL };
    const bool is_pair = analysis->members == 2 && analysis->member[1].has_log &&
                         set_is_empty(members_elsewhere(analysis));

    for (struct entry *entry = analysis->entries.data; entry < entries_end(analysis); entry++) {
        if (entry->member == NODE_NONE)
            continue;

        entry->who = find_member(self, entry->fact->names->who);
        /* In a line about a received vote, {as} is the candidate that it is for. */
        if (entry->fact->rule->receives[0] != '\0' && entry->fact->names->as[0] != '\0')
            voted[entry->member] = entry->fact->names->as;

        /* It follows a leader that it does not name: the candidate of the last vote it received,
         * unless that has a log to speak for it.
         * Case: ZooKeeper, tests/transcripts/logs_story.txt
         * "A follower that names only leaders". */
        if (entry_means(entry, MEANS(FOLLOWS)) && entry->fact->names->who[0] == '\0' &&
            voted[entry->member] != NULL) {
            const uint8_t winner = find_member(self, voted[entry->member]);
            if (winner != NODE_NONE && !analysis->member[winner].has_log)
                entry->who = winner;
        }

        /* After a new election, it may follow another than the one that it had sought.
         * Case: ZooKeeper, tests/transcripts/logs/prefixes.txt "A viewer merges". */
        if (entry_means(entry, MEANS(CANDIDATE)) && !entry->watcher)
            sought[entry->member] = NULL;

        /* A line about the leader that has no name means the member that the writer last sought.
         * Case: Redis with Sentinel, tests/logs/cases/redis-513. */
        if (entry_means(entry, MEANS(SEEKS)) && !entry->watcher)
            sought[entry->member] = entry;
        else if (sought[entry->member] != NULL && is_about_the_sought(entry))
            entry->who = sought[entry->member]->who;
        else if (is_about_the_sought(entry))
            entry->who = sought_meanwhile(self, entry);

        /* Of two members with logs, an unnamed second leader is the other one.
         * Case: keepalived, tests/logs/cases/keepalived-1686.
         * Not if that is known only from another election.
         * Case: keepalived, tests/logs/cases/keepalived-two-instances. */
        if (is_pair && entry_means(entry, MEANS(RIVAL)) && entry->fact->names->who[0] == '\0')
            entry->who = 1 - entry->member;

        /* A member that names itself as its leader leads.  What it only repeats may be old news.
         * Case: etcd, tests/logs/cases/etcd-9668. */
        if (entry_is_of(entry, entry->who) && entry_means(entry, MEANS(NAMES)))
            entry->means = entry_means(entry, MEANS(FOLLOWS)) ? MEANS(LEADS) : MEANS(NOTE);

        /* Nor does it follow itself.  Case: Patroni, tests/logs/cases/patroni-2167. */
        if (entry_is_of(entry, entry->who))
            entry->means &= ~MEANS(FOLLOWS);
        if (entry_means(entry, MEANS(CANDIDATE)))
            candidacies[entry->member] = entry;

        const struct entry *candidacy = candidacies[entry->member];

        /* A win without a term has that of the candidacy before it.
         * Case: Consul, Nomad or Vault, tests/logs/series/consul. */
        if (entry_means(entry, MEANS(LEADER)) && entry->term == FACT_NO_TERM && candidacy != NULL &&
            candidacy->fact->names->group == entry->fact->names->group)
            entry->term = candidacy->term;
        /* A win or a restart uses up the candidacy. */
        if (entry_means(entry, MEANS(LEADER) | MEANS(START)))
            candidacies[entry->member] = NULL;
        if (!entry->watcher)
            real = set_with(real, entry->member);
        if (entry->who != NODE_NONE && entry_means(entry, MEANS_WHO_LEADS))
            real = set_with(real, entry->who);
    }

    /* A member of which only a watcher is known, and which no one calls the leader, never leads. */
    for (uint8_t i = 0;
         i < analysis->members && rules_have_meaning(analysis->system, MEANS(WATCHER)); i++)
        analysis->member[i].only_watches = !set_has(real, i);
}

/* A `leader` line with a delay only confirms a win.  If that is logged, too, the lead begins there.
 * Case: OpenSearch, tests/logs/cases/opensearch-run. */
static void confirm_wins(struct analysis *analysis) {
    struct entry *wins[NODES_MAX] = { NULL };
    for (struct entry *entry = analysis->entries.data; entry < entries_end(analysis); entry++) {
        if (entry->member == NODE_NONE || entry->term == FACT_NO_TERM)
            continue;

        struct entry *win = wins[entry->member];
        if (entry_means(entry, MEANS(WINS))) {
            wins[entry->member] = entry;
        } else if (entry_means(entry, MEANS(LEADER)) && entry->fact->rule->delay.given &&
                   win != NULL && win->term == entry->term) {
            win->means = MEANS(LEADER);
            entry->means = MEANS(LEADS) | MEANS(READY);
        }
    }
}

/* Where a win is only the result of the vote, so is the first word of a follower.  If its log shows
 * elsewhere when it hears its leader, it has had one only where it does.
 * Case: ZooKeeper, tests/logs/runs/zookeeper-deaf-winner. */
static void confirm_following(struct analysis *analysis) {
    const uint64_t synced = MEANS(FOLLOWS) | MEANS(HEARS);
    struct node_set logs_it = SET_EMPTY, will_hear = SET_EMPTY;
    if (!rules_have_meaning(analysis->system, MEANS(WINS)))
        return;

    for (const struct entry *entry = analysis->entries.data; entry < entries_end(analysis);
         entry++) {
        if (entry->member != NODE_NONE && (entry->means & synced) == synced)
            logs_it = set_with(logs_it, entry->member);
    }

    for (size_t i = analysis->entries.count; i-- > 0;) {
        struct entry *entry = &analysis->entries.data[i];
        if (entry->member == NODE_NONE || !set_has(logs_it, entry->member))
            continue;

        if ((entry->means & synced) == synced) {
            will_hear = set_with(will_hear, entry->member);
        } else if (entry_means(entry, MEANS(LOST) | MEANS(CANDIDATE) | MEANS(START))) {
            will_hear = set_without(will_hear, entry->member);
        } else if (entry_means(entry, MEANS(FOLLOWS)) && !set_has(will_hear, entry->member)) {
            entry->means = MEANS(FOLLOWER);
            entry->who = NODE_NONE;
        }
    }
}

/* Of two lines that show one start, only the first counts.  Where lines were sorted by stamps of
 * different precision, a win may stand between them, which the second must not end. */
static void join_starts(struct analysis *analysis) {
    const struct entry *starts[NODES_MAX] = { NULL };
    bool has_run[NODES_MAX] = { false }; /* it has logged a role or a stop since that start */
    for (struct entry *entry = analysis->entries.data; entry < entries_end(analysis); entry++) {
        if (entry->member == NODE_NONE)
            continue;

        has_run[entry->member] |= entry_means(entry, MEANS_ROLE | MEANS(STOP));
        if (entry->means != MEANS(START))
            continue;

        const struct entry *start = starts[entry->member];
        if (start != NULL && start->log == entry->log && start->fact->rule != entry->fact->rule &&
            (!has_run[entry->member] || entry->at.from_us - start->at.from_us < SAME_START_US)) {
            entry->means = MEANS(NOTE);
        } else {
            starts[entry->member] = entry;
            has_run[entry->member] = false;
        }
    }
}

enum err members_find(struct analyzer *analyzer) {
    struct resolver self = { analyzer->analysis, analyzer->analysis->facts,
                             .logs = analyzer->logs };
    if (!writers_find(analyzer))
        return ERR_NO_MEMORY;

    /* The name of a member with a log counts as a file name until some line uses it. */
    for (uint8_t i = 0; i < self.analysis->members; i++) {
        if (add_alias(&self, self.analysis->member[i].name, i, false))
            self.alias[self.alias_count - 1].of_file = true;
    }

    for (size_t i = 0; i < self.facts->log_count; i++)
        add_own_names(&self, i);

    for (size_t i = 0; i < self.facts->log_count; i++) {
        if (self.logs[i].count == 0)
            assign_quiet_log(&self, i);
    }

    find_shared_hosts(&self);
    for (enum guess guess = BY_TIME; guess < GUESS_COUNT; guess++)
        guess_names(&self, guess);
    join_starts(self.analysis);
    resolve_entries(&self);
    confirm_wins(self.analysis);
    confirm_following(self.analysis);
    return ERR_NONE;
}
