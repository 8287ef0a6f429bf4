/* A name is a node's if the node signs with it, if a line pairs it with another of its names, or if
 * others call their leader so just when this node alone says that it leads.  Any other name of a
 * leader gets a node of its own, which may in truth be one of the rest. */
#include "logs/analyse/nodes.h"

#include <stdlib.h>
#include <strings.h>

#include "logs/analyse/name.h"

enum {
    ALIASES_MAX = 8 * LOG_NODES_MAX,
    CACHED_NAMES = 251,
    SEARCHES_MAX = 100, /* through all entries, for the node that has a name */
};

/* In lines with these meanings, {who} is not the writer. */
#define MEANS_PEER (MEANS(FOLLOWS) | MEANS(SEEKS) | MEANS(RIVAL) | MEANS(MISSED) | MEANS(HEARS))

/* Where a name of a node comes from, the surest last. */
enum alias_origin { OF_SENTINEL, OF_LABEL, OF_LINE };

struct alias {
    const char *name;
    struct slice host;
    uint8_t node;
    enum alias_origin origin;
};

struct resolver {
    struct analysis *analysis;
    struct alias aliases[ALIASES_MAX];
    int alias_count;
    unsigned kinds[LOG_NODES_MAX];        /* a bit for each kind of name that lines give a node */
    const char *endpoints[LOG_NODES_MAX]; /* the names of leaders and writers that have a port */
    int endpoint_count;
    bool uses_sentinel_hosts; /* a Sentinel may run anywhere, so its host is the last resort */
    struct cached_name {
        const char *name;
        uint8_t node;
    } cache[CACHED_NAMES];
};

/* ---- looking a name up ----------------------------------------------------------------------- */

static bool same_host(struct slice a, struct slice b) {
    return a.length == b.length && a.length > 0 && strncasecmp(a.data, b.data, a.length) == 0;
}

/* "db" is short for db.example.org and for db_7f3a, but "10" is not short for 10.0.0.2. */
static bool is_short_for(struct slice a, struct slice b) {
    return a.length < b.length && (b.data[a.length] == '.' || b.data[a.length] == '_') &&
           strspn(a.data, "0123456789.") < a.length && strncasecmp(a.data, b.data, a.length) == 0;
}

/* Do several nodes run on this host, on different ports? */
static bool is_shared_host(const struct resolver *self, struct slice host) {
    int count = 0;
    for (int i = 0; i < self->endpoint_count; i++)
        count += same_host(name_host(self->endpoints[i]), host);
    return count > 1;
}

enum likeness { UNLIKE, SIMILAR_HOST, SAME_HOST, SAME_LABEL, SAME_NAME };

static enum likeness likeness_of(const struct resolver *self, const struct alias *alias,
                                 const char *name, struct slice host) {
    if (strcasecmp(alias->name, name) == 0)
        return alias->origin == OF_LABEL ? SAME_LABEL : SAME_NAME;
    if (alias->origin == OF_SENTINEL && !self->uses_sentinel_hosts)
        return UNLIKE;
    if (same_host(alias->host, host))
        return alias->origin == OF_LINE ? SAME_HOST : SIMILAR_HOST;
    return is_short_for(alias->host, host) || is_short_for(host, alias->host) ? SIMILAR_HOST
                                                                              : UNLIKE;
}

/* The node whose alias is most like the interned name.  NOBODY: it is unknown or ambiguous. */
static uint8_t find_node(struct resolver *self, const char *name) {
    struct cached_name *cached = &self->cache[(uintptr_t)name % CACHED_NAMES];
    if (cached->name == name)
        return cached->node;

    const struct slice host = name_host(name);
    uint8_t found = NOBODY;
    enum likeness best = UNLIKE;
    for (int i = 0; i < self->alias_count; i++) {
        const struct alias *alias = &self->aliases[i];
        const enum likeness likeness = likeness_of(self, alias, name, host);
        if (likeness == UNLIKE || likeness < best)
            continue;

        found = likeness > best || found == alias->node ? alias->node : NOBODY;
        best = likeness;
    }

    if (best <= SAME_HOST && is_shared_host(self, host))
        found = NOBODY;
    *cached = (struct cached_name){ name, found };
    return found;
}

/* ---- what the lines state -------------------------------------------------------------------- */

/* Returns whether the name is new to that node. */
static bool add_alias(struct resolver *self, const char *name, uint8_t node,
                      enum alias_origin origin) {
    if (node == NOBODY || !name_is_specific(name) || self->alias_count == ALIASES_MAX)
        return false;
    for (int i = self->alias_count; i-- > 0;) {
        const struct alias *alias = &self->aliases[i];
        if (alias->name == name && alias->node == node && alias->origin == origin)
            return false;
    }

    self->aliases[self->alias_count++] = (struct alias){ name, name_host(name), node, origin };
    if (origin == OF_LINE)
        self->kinds[node] |= 1u << name_kind_of(name);
    memset(self->cache, 0, sizeof self->cache);
    return true;
}

static enum alias_origin origin_in(const struct log_entry *entry) {
    return entry->by_sentinel ? OF_SENTINEL : OF_LINE;
}

static void add_endpoint(struct resolver *self, const char *name) {
    for (int i = 0; i < self->endpoint_count; i++) {
        if (self->endpoints[i] == name)
            return;
    }

    const struct slice host = name_host(name);
    if (host.data[host.length] == ':' && self->endpoint_count < LOG_NODES_MAX)
        self->endpoints[self->endpoint_count++] = name;
}

static void add_own_names(struct resolver *self) {
    const struct analysis *analysis = self->analysis;
    for (uint8_t node = 0; node < analysis->node_count; node++)
        (void)add_alias(self, analysis->nodes[node].name, node, OF_LABEL);

    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        const struct fact_names *names = &entry->fact->names;
        if (entry->fact->rule->system != analysis->system)
            continue;

        (void)add_alias(self, entry->log->source, entry->node, OF_LABEL);
        if (add_alias(self, names->me, entry->node, origin_in(entry)) && !entry->by_sentinel)
            add_endpoint(self, names->me);
        if (entry_means(entry, MEANS_WHO_LEADS | MEANS_LEADING | MEANS(LOST)))
            add_endpoint(self, names->who);
    }
}

/* Applies the lines that give two names of one node, until nothing changes. */
static void join_names(struct resolver *self) {
    for (bool has_changed = true; has_changed;) {
        has_changed = false;
        LIST_EACH (const struct log_entry, entry, &self->analysis->entries) {
            if (!entry_means(entry, MEANS(SAME)))
                continue;

            const struct fact_names *names = &entry->fact->names;
            const uint8_t who = find_node(self, names->who), as = find_node(self, names->as);
            if (who == NOBODY)
                has_changed |= add_alias(self, names->who, as, origin_in(entry));
            else if (as == NOBODY)
                has_changed |= add_alias(self, names->as, who, origin_in(entry));
        }
    }
}

/* ---- the names of leaders -------------------------------------------------------------------- */

static bool speaks_of_peer(const struct log_entry *entry) {
    return !entry->by_sentinel && entry_means(entry, MEANS_PEER) &&
           !entry_means(entry, MEANS(NAMES));
}

/* Does the writer of `claim` say that it leads just when `naming` names a leader? */
static bool coincides(const struct log_entry *naming, const struct log_entry *claim) {
    enum { AT_ONCE_US = 100000 };
    if (!entry_means(claim, MEANS_LEADING) || fact_names_differ(claim->group, naming->group))
        return false;
    if (claim->term != FACT_NO_TERM && naming->term != FACT_NO_TERM)
        return claim->term == naming->term;

    /* A node may go on seeking its old leader while the new one is elected. */
    const int64_t apart_us = llabs(claim->at_us - naming->at_us);
    if (entry_means(claim, MEANS(LEADER)))
        return entry_means(naming, MEANS_WHO_LEADS) && apart_us <= ONE_EVENT_US;
    return apart_us <= AT_ONCE_US;
}

/* The only node that can have the name in `naming`, and says that it leads then; or NOBODY. */
static uint8_t find_claimant(const struct resolver *self, const struct log_entry *naming) {
    const char *name = naming->fact->names.who;
    bool claims[LOG_NODES_MAX] = { false }, is_other[LOG_NODES_MAX] = { false };
    LIST_EACH (const struct log_entry, entry, &self->analysis->entries) {
        if (entry->node == NOBODY)
            continue;

        claims[entry->node] |= coincides(naming, entry);
        is_other[entry->node] |= speaks_of_peer(entry) && entry->fact->names.who == name;
    }

    uint8_t found = NOBODY;
    for (uint8_t node = 0; node < self->analysis->node_count; node++) {
        if (!claims[node] || is_other[node] || (self->kinds[node] >> name_kind_of(name) & 1u) != 0)
            continue;
        if (found != NOBODY)
            return NOBODY;
        found = node;
    }

    return found;
}

static bool has_unknown_name(struct resolver *self, const struct log_entry *entry,
                             uint32_t meanings) {
    const char *name = entry->fact->names.who;
    return entry_means(entry, meanings) && name_is_specific(name) &&
           find_node(self, name) == NOBODY;
}

static void name_claimants(struct resolver *self, uint32_t meanings) {
    int searches = 0;
    LIST_EACH (const struct log_entry, entry, &self->analysis->entries) {
        if (!has_unknown_name(self, entry, meanings))
            continue;
        if (++searches > SEARCHES_MAX)
            return;
        if (add_alias(self, entry->fact->names.who, find_claimant(self, entry), OF_LINE))
            join_names(self);
    }
}

static bool is_alias(const struct resolver *self, const char *name) {
    for (int i = 0; i < self->alias_count; i++) {
        if (self->aliases[i].name == name && self->aliases[i].origin == OF_LINE)
            return true;
    }

    return false;
}

static void add_nodes_without_log(struct resolver *self) {
    struct analysis *analysis = self->analysis;
    self->uses_sentinel_hosts = true;
    memset(self->cache, 0, sizeof self->cache);

    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        const char *name = entry->fact->names.who;
        if (!has_unknown_name(self, entry, MEANS_WHO_LEADS | MEANS(LOST) | MEANS(SEEKS)) ||
            is_alias(self, name))
            continue;

        if (analysis->node_count == LOG_NODES_MAX ||
            !add_alias(self, name, analysis->node_count, OF_LINE)) {
            analysis->has_too_many_nodes = true;
            return;
        }

        analysis->nodes[analysis->node_count++].name = name;
        join_names(self);
    }
}

/* ---- the result ------------------------------------------------------------------------------ */

static bool lacks_who(const struct log_entry *entry) {
    const char *says = entry->fact->rule->says;
    return entry->fact->names.who[0] == '\0' &&
           (entry_means(entry, MEANS(FOLLOWS)) || (says != NULL && strstr(says, "{who}") != NULL));
}

static void resolve_entries(struct resolver *self) {
    const struct log_entry *sought[LOG_NODES_MAX] = { NULL };
    LIST_EACH (struct log_entry, entry, &self->analysis->entries) {
        if (entry->node == NOBODY)
            continue;

        entry->who = find_node(self, entry->fact->names.who);
        if (entry->by_sentinel)
            continue;

        const struct log_entry **seeking = &sought[entry->node];
        if (entry_means(entry, MEANS(CANDIDATE) | MEANS(START) | MEANS(LEADER)))
            *seeking = NULL;
        else if (entry_means(entry, MEANS(SEEKS)))
            *seeking = entry;
        else if (*seeking != NULL && (*seeking)->log == entry->log && lacks_who(entry))
            entry->who = (*seeking)->who;

        /* A node that follows itself leads.  One that merely repeats its name may be out of date.
         */
        if (entry->who == entry->node && entry_means(entry, MEANS_WHO_LEADS)) {
            const uint32_t both = MEANS(FOLLOWS) | MEANS(NAMES);
            entry->means |= (entry->means & both) == both ? MEANS(LEADS) : 0;
            entry->means &= ~MEANS_WHO_LEADS;
        }
    }
}

static void set_differs(struct analysis *analysis, uint8_t a, uint8_t b, bool differs) {
    analysis->nodes[a].differs[b] = differs && a != b;
    analysis->nodes[b].differs[a] = differs && a != b;
}

static bool differ_by_name(const struct resolver *self, uint8_t one, uint8_t other) {
    const struct log_node *a = &self->analysis->nodes[one], *b = &self->analysis->nodes[other];
    if ((self->kinds[one] & self->kinds[other]) != 0)
        return true;
    if (a->is_anonymous || b->is_anonymous)
        return false;
    return (a->has_log && b->has_log) || name_is_of_series(a->name, b->name);
}

/* Nodes differ if each has a log under its name, if they have different names of one kind, or if
 * one speaks of the other as its peer. */
static void tell_nodes_apart(const struct resolver *self) {
    struct analysis *analysis = self->analysis;
    for (uint8_t a = 0; a < analysis->node_count; a++) {
        for (uint8_t b = 0; b < a; b++)
            set_differs(analysis, a, b, differ_by_name(self, a, b));
    }

    for (const struct alias *a = self->aliases; a < self->aliases + self->alias_count; a++) {
        for (const struct alias *b = self->aliases; b < a; b++) {
            if (a->name == b->name && a->origin == OF_LINE && b->origin == OF_LINE &&
                name_kind_of(a->name) != NAME_LOOPBACK)
                set_differs(analysis, a->node, b->node, false);
        }
    }

    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (entry->who != NOBODY && speaks_of_peer(entry))
            set_differs(analysis, entry->node, entry->who, true);
    }
}

void nodes_find(struct analysis *analysis) {
    struct resolver self = { .analysis = analysis };
    add_own_names(&self);
    join_names(&self);
    name_claimants(&self, MEANS_WHO_LEADS);
    name_claimants(&self, MEANS(SEEKS));
    add_nodes_without_log(&self);
    resolve_entries(&self);
    tell_nodes_apart(&self);
}
