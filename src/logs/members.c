/* Who is who: which logs are of one member, and which ids, addresses and names. */
#include <string.h>
#include <strings.h>

#include "logs/inquiry.h"

enum { ALIASES_MAX = 160, CROWDED_MAX = 16, NEAR_US = 6000000 };

/* A part of a name. */
struct slice {
    const char *at;
    size_t length;
};

struct alias {
    const char *name;
    struct slice host;
    uint8_t member;
    bool watcher; /* the name of a watcher beside it */
    bool of_file; /* no line has it */
};

struct member_list {
    struct account *account;
    struct part *parts;
    struct alias alias[ALIASES_MAX];
    int alias_count;
    struct node_set named;             /* who has a name beside that of its file */
    struct slice crowded[CROWDED_MAX]; /* hosts with several members, at other ports */
    int crowded_count;
    bool by_watchers; /* a host that only a watcher is known to run on counts, too */
    bool full;        /* a member had no room */
};

/* ---- names ----------------------------------------------------------------------------------- */

/* "b" of rabbit@b, "10.0.0.2" of http://10.0.0.2:2380, "" of a port alone */
static struct slice host_of(const char *name) {
    const char *scheme = strstr(name, "://"), *user = strrchr(name, '@');
    const char *at = user != NULL ? user + 1 : scheme != NULL ? scheme + 3 : name;
    const char *colon = strrchr(at, ':');
    const bool port = colon != NULL && colon[1 + strspn(colon + 1, "0123456789")] == '\0';
    return (struct slice){ at, port ? (size_t)(colon - at) : strlen(at) };
}

static bool is_same(struct slice a, struct slice b) {
    return a.length == b.length && a.length > 0 && strncasecmp(a.at, b.at, a.length) == 0;
}

/* "b" is short for b.example.org and for b_7f3a, but "10" is not for 10.0.0.2. */
static bool is_short_for(struct slice a, struct slice b) {
    return a.length > 0 && a.length < b.length &&
           (b.at[a.length] == '.' || b.at[a.length] == '_') &&
           strspn(a.at, "0123456789.") < a.length && strncasecmp(a.at, b.at, a.length) == 0;
}

static bool is_crowded(const struct member_list *self, struct slice host) {
    for (int i = 0; i < self->crowded_count; i++) {
        if (is_same(self->crowded[i], host)) return true;
    }
    return false;
}

/* How sure it is that both are one: 4 the same name, 3 that of its file, 2 the same host, 1 nearly,
 * 0 not at all. */
static int likeness(const struct member_list *self, const struct alias *alias, const char *name,
                    struct slice host) {
    if (alias->name == name || strcasecmp(alias->name, name) == 0) return alias->of_file ? 3 : 4;
    if (alias->of_file && set_has(self->named, alias->member)) return 0;
    if (is_crowded(self, host) || (alias->watcher && !self->by_watchers)) return 0;
    if (is_same(alias->host, host)) return alias->watcher ? 1 : 2;
    return is_short_for(alias->host, host) || is_short_for(host, alias->host);
}

/* NODE_NONE: nobody's, or that of several. */
static uint8_t member_called(const struct member_list *self, const char *name) {
    const struct slice host = host_of(name);
    uint8_t found = NODE_NONE;
    int best = 0;
    for (int i = 0; i < self->alias_count && name[0] != '\0'; i++) {
        const int like = likeness(self, &self->alias[i], name, host);
        if (like == 0 || like < best) continue;
        found = like > best || found == self->alias[i].member ? self->alias[i].member : NODE_NONE;
        best = like;
    }
    return found;
}

static bool add_alias(struct member_list *self, const char *name, uint8_t member, bool watcher) {
    if (name[0] == '\0' || member == NODE_NONE || self->alias_count == ALIASES_MAX) return false;
    for (int i = 0; i < self->alias_count; i++) {
        if (self->alias[i].member != member || strcmp(self->alias[i].name, name) != 0) continue;
        self->alias[i].of_file = false;
        return false;
    }
    self->alias[self->alias_count++] =
        (struct alias){ name, host_of(name), member, watcher, false };
    return true;
}

/* A name that the logs themselves use for it.  False: it is nothing new. */
static bool add_name(struct member_list *self, const char *name, uint8_t member, bool watcher) {
    if (name[0] == '\0' || member == NODE_NONE) return false;
    if (!watcher) self->named = set_with(self->named, member);
    return add_alias(self, name, member, watcher);
}

/* The member of this name, a new one if need be. */
static uint8_t member_named(struct member_list *self, const char *name, bool has_log) {
    struct account *account = self->account;
    char kept[MEMBER_NAME_BYTES];
    text_copy(kept, sizeof kept, name);
    for (uint8_t i = 0; i < account->members; i++) {
        if (strcmp(account->member[i].name, kept) == 0) return i;
    }
    self->full |= has_log && account->members == NODES_MAX;
    if (account->members == NODES_MAX) return NODE_NONE;
    struct member *member = &account->member[account->members];
    memcpy(member->name, kept, sizeof kept);
    member->has_log = has_log;
    if (add_alias(self, name, account->members, false))
        self->alias[self->alias_count - 1].of_file = has_log;
    return account->members++;
}

/* ---- whose log it is ------------------------------------------------------------------------- */

static struct entry *entries_of(const struct member_list *self, size_t log) {
    return self->account->entries + self->parts[log].first;
}

static bool is_watchers(const struct member_list *self, size_t log) {
    uint32_t means = 0, own = 0;
    for (size_t i = 0; i < self->parts[log].count; i++) {
        const struct entry *entry = &entries_of(self, log)[i];
        means |= entry->means;
        if (!entry_means(entry, MEANS(WATCHER))) own |= entry->means & MEANS_ROLE;
    }
    return (means & MEANS(WATCHER)) != 0 && own == 0;
}

/* Do other lines of its file begin with another's name? */
static bool shares_its_file(const struct member_list *self, size_t log) {
    const struct facts *facts = self->account->facts;
    const struct log *own = &facts->logs[log];
    for (size_t i = 0; i < facts->log_count && own->source[0] != '\0'; i++) {
        const struct log *other = &facts->logs[i];
        if (other->source[0] != '\0' && strcmp(other->source, own->source) != 0 &&
            strcmp(other->path, own->path) == 0)
            return true;
    }
    return false;
}

static const struct fact *first_me(const struct member_list *self, size_t log,
                                   const struct log_rule *rule) {
    for (size_t i = 0; i < self->parts[log].count; i++) {
        const struct fact *fact = entries_of(self, log)[i].fact;
        if (fact->me[0] != '\0' && (rule == NULL || fact->rule == rule)) return fact;
    }
    return NULL;
}

/* Do the writers of two logs call themselves differently in the same kind of line? */
static bool are_two(const struct member_list *self, size_t one, size_t other) {
    enum { LOOKED_AT = 200 };
    for (size_t i = 0; i < self->parts[one].count && i < LOOKED_AT; i++) {
        const struct fact *own = entries_of(self, one)[i].fact;
        const struct fact *its = own->me[0] != '\0' ? first_me(self, other, own->rule) : NULL;
        if (its != NULL) return its->me != own->me;
    }
    return false;
}

static const char *name_of_log(const struct member_list *self, size_t log) {
    const struct facts *facts = self->account->facts;
    const struct log *own = &facts->logs[log];
    const struct fact *me = first_me(self, log, NULL);
    const bool piped = strcmp(own->path, "stdin") == 0;
    const bool joined =
        (own->resumes && are_two(self, log, log - 1)) ||
        (log + 1 < facts->log_count && own[1].resumes && are_two(self, log, log + 1));
    if (shares_its_file(self, log) || (piped && own->source[0] != '\0')) return own->source;
    return me != NULL && (joined || piped) ? me->me : own->stem;
}

/* A log without a fact is a rotated part, a quiet member, or something else in the folder. */
static void place_quiet_log(struct member_list *self, size_t log) {
    enum { QUIET_MEMBERS_MAX = 5 };
    const struct facts *facts = self->account->facts;
    const struct log *own = &facts->logs[log];
    const char *name = name_of_log(self, log);
    size_t longest = 0;
    bool seen = false; /* of its file */
    for (size_t i = 0; i < facts->log_count; i++) {
        const char *path = facts->logs[i].path;
        size_t common = 0;
        if (self->parts[i].count == 0) continue;
        seen |= strcmp(path, own->path) == 0;
        if (strcmp(name_of_log(self, i), name) != 0) continue;
        while (path[common] != '\0' && path[common] == own->path[common]) common++;
        if (++common <= longest) continue;
        longest = common;
        self->parts[log].member = self->parts[i].member;
        self->parts[log].watcher = self->parts[i].watcher;
    }
    if (longest > 0 || own->fact_count > 0 || (seen && own->source[0] == '\0')) return;
    if (facts->log_count <= QUIET_MEMBERS_MAX)
        self->parts[log].member = member_named(self, name, true);
}

/* The lines of several members, mixed, with nothing but {me} to tell them apart: A, B and A. */
static bool is_mixed(const struct member_list *self, size_t log) {
    const struct fact *first = first_me(self, log, NULL);
    bool other = false;
    for (size_t i = 0; first != NULL && i < self->parts[log].count; i++) {
        const struct fact *fact = entries_of(self, log)[i].fact;
        if (fact->rule != first->rule) continue;
        if (fact->me == first->me ? other : fact->at.from_us < first->last_us) return true;
        other |= fact->me != first->me;
    }
    return false;
}

static void place_log(struct member_list *self, size_t log, bool alone) {
    const struct log *own = &self->account->facts->logs[log];
    struct part *part = &self->parts[log];
    const bool mixed = alone && is_mixed(self, log);
    const bool goes_on = own->resumes && part[-1].count > 0 && !are_two(self, log, log - 1);
    const char *name = mixed ? first_me(self, log, NULL)->me : name_of_log(self, log);
    uint8_t member = goes_on ? part[-1].member : member_named(self, name, true);
    part->watcher = is_watchers(self, log);
    part->member = mixed ? NODE_NONE : member;
    (void)add_alias(self, own->source, part->member, part->watcher);
    bool stands = false;
    for (size_t i = 0; i < part->count; i++) {
        struct entry *entry = &entries_of(self, log)[i];
        if (mixed && entry->fact->me[0] != '\0') member = member_named(self, entry->fact->me, true);
        entry->member = member;
        entry->watcher = part->watcher || entry_means(entry, MEANS(WATCHER));
        (void)add_name(self, entry->fact->me, member, entry->watcher);
        /* the first vote of a watcher that stands is for itself */
        const bool votes = entry->fact->rule->sends[0] != '\0';
        if (stands && votes) (void)add_name(self, entry->fact->who, member, true);
        stands = !votes && (stands || (entry->watcher && entry_means(entry, MEANS(CANDIDATE))));
    }
}

static void place_logs(struct member_list *self) {
    const size_t logs = self->account->facts->log_count;
    size_t with_facts = 0;
    for (size_t i = 0; i < logs; i++) with_facts += self->parts[i].count > 0;
    for (size_t i = 0; i < logs; i++) {
        if (self->parts[i].count > 0) place_log(self, i, with_facts == 1);
    }
    for (size_t i = 0; i < logs; i++) {
        if (self->parts[i].count == 0) place_quiet_log(self, i);
    }
}

/* ---- whose name it is ------------------------------------------------------------------------ */

static void find_crowded_hosts(struct member_list *self) {
    const char *seen[4 * NODES_MAX];
    int count = 0;
    for (const struct entry *e = self->account->entries; e < entries_end(self->account); e++) {
        const char *own = e->watcher ? "" : e->fact->me;
        const char *name = entry_means(e, MEANS_WHO_LEADS) ? e->fact->who : own;
        const struct slice host = host_of(name);
        int i = 0;
        while (i < count && seen[i] != name) i++;
        if (i < count || host.at[host.length] == '\0' || count == 4 * NODES_MAX) continue;
        for (i = 0; i < count && self->crowded_count < CROWDED_MAX; i++) {
            if (is_same(host_of(seen[i]), host)) self->crowded[self->crowded_count++] = host;
        }
        seen[count++] = name;
    }
}

/* Lines that give two names of one member. */
static void join_names(struct member_list *self) {
    for (bool news = true; news;) {
        news = false;
        for (const struct entry *e = self->account->entries; e < entries_end(self->account); e++) {
            if (!entry_means(e, MEANS(SAME))) continue;
            const uint8_t who = member_called(self, e->fact->who);
            const uint8_t as = member_called(self, e->fact->as);
            if (who == NODE_NONE) news |= add_name(self, e->fact->who, as, e->watcher);
            else if (as == NODE_NONE) news |= add_name(self, e->fact->as, who, e->watcher);
        }
    }
}

/* The member without a name that says, about when this line names a leader, that it leads. */
static uint8_t leader_meant(const struct member_list *self, const struct entry *naming) {
    const uint32_t own = MEANS(LEADER) | (entry_means(naming, MEANS(RIVAL)) ? MEANS(LEADS) : 0);
    int64_t nearest_us = NEAR_US;
    uint8_t found = NODE_NONE;
    for (const struct entry *e = self->account->entries; e < entries_end(self->account); e++) {
        if (!entry_means(e, own) || e->member == NODE_NONE || set_has(self->named, e->member))
            continue;
        if (entry_is_of(naming, e->member)) continue;
        if (e->fact->group != naming->fact->group && e->fact->group[0] != '\0') continue;
        if (e->term != FACT_NO_TERM && e->term == naming->term) return e->member;
        const int64_t apart_us = distance(e->at.from_us, naming->at.from_us);
        if (apart_us >= nearest_us) continue;
        nearest_us = apart_us;
        found = e->member;
    }
    return found;
}

/* Nobody follows itself: is only one left that has no name, and has led? */
static uint8_t only_one_left(const struct member_list *self, const char *name) {
    struct node_set left = SET_EMPTY, speak = SET_EMPTY;
    for (const struct entry *e = self->account->entries; e < entries_end(self->account); e++) {
        if (e->member == NODE_NONE || e->watcher) continue;
        if (e->fact->who == name) speak = set_with(speak, e->member);
        if (entry_means(e, MEANS(LEADS))) left = set_with(left, e->member);
    }
    left = set_minus(left, set_or(speak, self->named));
    return set_count(left) == 1 ? set_first(left) : NODE_NONE;
}

enum guess { BY_TIME, BY_ELIMINATION, AS_LEADER, AS_PEER, GUESS_COUNT };

static uint8_t guess_member(struct member_list *self, const struct entry *entry, enum guess guess) {
    const struct log_rule *rule = entry->fact->rule;
    const bool leads = entry_means(entry, MEANS_WHO_LEADS);
    const bool peer = rule->sends[0] != '\0' || rule->receives[0] != '\0' ||
                      (entry_means(entry, MEANS(HEARS)) && entry->term != FACT_NO_TERM) ||
                      (entry_means(entry, MEANS(MISSED)) && entry->fact->long_us >= 0);
    if (guess == BY_TIME && leads) return leader_meant(self, entry);
    if (guess == BY_ELIMINATION && leads) return only_one_left(self, entry->fact->who);
    if ((guess == AS_LEADER && leads) || (guess == AS_PEER && peer && !entry->watcher))
        return member_named(self, entry->fact->who, false);
    return NODE_NONE;
}

/* The surer ways first.  What is left are members without a log. */
static void guess_names(struct member_list *self) {
    enum { TRIES_MAX = 200 }; /* each reads all entries */
    for (enum guess guess = BY_TIME; guess < GUESS_COUNT; guess++) {
        int tries = 0;
        self->by_watchers = guess >= AS_LEADER;
        join_names(self);
        for (const struct entry *e = self->account->entries; e < entries_end(self->account); e++) {
            if (e->fact->who[0] == '\0' || member_called(self, e->fact->who) != NODE_NONE) continue;
            if (guess < AS_LEADER && entry_means(e, MEANS_WHO_LEADS) && ++tries > TRIES_MAX) break;
            const uint8_t member = guess_member(self, e, guess);
            (void)add_name(self, e->fact->who, member, false);
            if (member != NODE_NONE) join_names(self);
        }
    }
}

/* What a line says of its own writer has another meaning.  Some take a name or a term from the
 * lines before. */
static void read_names(struct member_list *self) {
    struct account *account = self->account;
    struct node_set runs = SET_EMPTY;
    const char *voted[NODES_MAX] = { NULL }; /* whom the last vote that it has heard of was for */
    const struct entry *stood[NODES_MAX] = { NULL };
    for (struct entry *e = account->entries; e < entries_end(account); e++) {
        if (e->member == NODE_NONE) continue;
        e->who = member_called(self, e->fact->who);
        if (e->fact->rule->receives[0] != '\0' && e->fact->as[0] != '\0')
            voted[e->member] = e->fact->as;
        if (entry_means(e, MEANS(FOLLOWS)) && e->fact->who[0] == '\0' && voted[e->member] != NULL) {
            const uint8_t winner = member_called(self, voted[e->member]);
            if (winner != NODE_NONE && !account->member[winner].has_log) e->who = winner;
        }
        if (entry_means(e, MEANS(RIVAL)) && e->fact->who[0] == '\0' && account->members == 2)
            e->who = 1 - e->member;
        if (entry_is_of(e, e->who) && entry_means(e, MEANS(NAMES))) e->means = MEANS(LEADS);
        if (entry_is_of(e, e->who)) e->means &= ~MEANS(FOLLOWS);
        if (entry_means(e, MEANS(CANDIDATE))) stood[e->member] = e;
        const struct entry *candidacy = stood[e->member];
        if (entry_means(e, MEANS(LEADER)) && e->term == FACT_NO_TERM && candidacy != NULL &&
            candidacy->fact->group == e->fact->group)
            e->term = candidacy->term;
        if (entry_means(e, MEANS(LEADER) | MEANS(START))) stood[e->member] = NULL;
        if (!e->watcher) runs = set_with(runs, e->member);
        if (e->who != NODE_NONE && entry_means(e, MEANS_WHO_LEADS)) runs = set_with(runs, e->who);
    }
    for (uint8_t i = 0; i < account->members && account->system->leading == LEADS_WATCHED; i++)
        account->member[i].only_watches = !set_has(runs, i);
}

enum err members_find(struct inquiry *inquiry, struct err_info *info) {
    struct member_list self = { .account = inquiry->account, .parts = inquiry->parts };
    place_logs(&self);
    if (self.full)
        return err_say(info, ERR_TRACE,
                       "these are the logs of more than %d members; name those of one cluster, "
                       "without its clients and agents",
                       NODES_MAX);
    find_crowded_hosts(&self);
    guess_names(&self);
    read_names(&self);
    return ERR_NONE;
}
