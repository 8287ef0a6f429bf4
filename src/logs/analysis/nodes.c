/* Resolves names to nodes.  A name belongs to a node if the node's log has that name, if the node
 * reports it for itself, or if a line pairs it with another name of the node. */
#include "logs/analysis/nodes.h"

#include <strings.h>

#include "logs/analysis/name.h"

enum {
    ALIASES_MAX = 8 * LOG_NODES_MAX,
    CACHED_NAMES = 251,
};

/* The source of an alias, from least to most reliable. */
enum alias_origin { ORIGIN_SENTINEL, ORIGIN_LABEL, ORIGIN_LINE };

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
    const char *endpoints[LOG_NODES_MAX]; /* names of leaders and writers that include a port */
    int endpoint_count;
    struct cached_name {
        const char *name;
        uint8_t node;
    } cache[CACHED_NAMES];
};

/* ---- name lookup ---- */

static bool same_host(struct slice a, struct slice b) {
    return a.length == b.length && a.length > 0 && strncasecmp(a.data, b.data, a.length) == 0;
}

/* "db" is short for db.example.org and for db_7f3a, but "10" is not short for 10.0.0.2. */
static bool is_short_for(struct slice a, struct slice b) {
    return a.length < b.length && (b.data[a.length] == '.' || b.data[a.length] == '_') &&
           strspn(a.data, "0123456789.") < a.length && strncasecmp(a.data, b.data, a.length) == 0;
}

static bool is_shared_host(const struct resolver *self, struct slice host) {
    int count = 0;
    for (int i = 0; i < self->endpoint_count; i++)
        count += same_host(name_host(self->endpoints[i]), host);
    return count > 1;
}

enum similarity { UNRELATED, SIMILAR_HOST, SAME_HOST, SAME_LABEL, SAME_NAME };

static enum similarity similarity_of(const struct alias *alias, const char *name,
                                     struct slice host) {
    if (strcasecmp(alias->name, name) == 0)
        return alias->origin == ORIGIN_LABEL ? SAME_LABEL : SAME_NAME;
    if (alias->origin == ORIGIN_SENTINEL) /* a sentinel may run on any host */
        return UNRELATED;
    if (same_host(alias->host, host))
        return alias->origin == ORIGIN_LINE ? SAME_HOST : SIMILAR_HOST;
    return is_short_for(alias->host, host) || is_short_for(host, alias->host) ? SIMILAR_HOST
                                                                              : UNRELATED;
}

/* Returns the node whose alias best matches the interned `name`, or LOG_NODE_NONE if the name is
 * unknown or ambiguous. */
static uint8_t find_node(struct resolver *self, const char *name) {
    struct cached_name *cached = &self->cache[(uintptr_t)name % CACHED_NAMES];
    if (cached->name == name)
        return cached->node;

    const struct slice host = name_host(name);
    uint8_t found = LOG_NODE_NONE;
    enum similarity best = UNRELATED;
    for (int i = 0; i < self->alias_count; i++) {
        const struct alias *alias = &self->aliases[i];
        const enum similarity similarity = similarity_of(alias, name, host);
        if (similarity == UNRELATED || similarity < best)
            continue;

        found = similarity > best || found == alias->node ? alias->node : LOG_NODE_NONE;
        best = similarity;
    }

    if (best <= SAME_HOST && is_shared_host(self, host))
        found = LOG_NODE_NONE;
    *cached = (struct cached_name){ name, found };
    return found;
}

/* ---- collecting aliases ---- */

static bool add_alias(struct resolver *self, const char *name, uint8_t node,
                      enum alias_origin origin) {
    if (node == LOG_NODE_NONE || self->analysis->nodes[node].is_mixed || !name_is_specific(name) ||
        self->alias_count == ALIASES_MAX)
        return false;
    for (int i = self->alias_count; i-- > 0;) {
        const struct alias *alias = &self->aliases[i];
        if (alias->name == name && alias->node == node && alias->origin == origin)
            return false;
    }

    self->aliases[self->alias_count++] = (struct alias){ name, name_host(name), node, origin };
    memset(self->cache, 0, sizeof self->cache);
    return true;
}

static enum alias_origin origin_of(const struct log_entry *entry) {
    return entry_is_from_sentinel(entry) ? ORIGIN_SENTINEL : ORIGIN_LINE;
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

static void add_self_reported_names(struct resolver *self) {
    const struct analysis *analysis = self->analysis;
    for (uint8_t node = 0; node < analysis->node_count; node++)
        (void)add_alias(self, analysis->nodes[node].name, node, ORIGIN_LABEL);

    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        const struct fact_names *names = &entry->fact->names;
        if (entry->fact->rule->system != analysis->system)
            continue;

        (void)add_alias(self, entry->log->source, entry->node, ORIGIN_LABEL);
        if (add_alias(self, names->me, entry->node, origin_of(entry)) &&
            !entry_is_from_sentinel(entry))
            add_endpoint(self, names->me);
        if (entry_has_meaning(entry, MEANS_KNOWN_LEADER | MEANS_LEADING | MEANS(LOST)))
            add_endpoint(self, names->who);
    }
}

/* Applies the lines that pair two names of one node, until no new alias is found. */
static void join_names(struct resolver *self) {
    for (bool has_changed = true; has_changed;) {
        has_changed = false;
        LIST_EACH (const struct log_entry, entry, &self->analysis->entries) {
            if (!entry_has_meaning(entry, MEANS(SAME)))
                continue;

            const struct fact_names *names = &entry->fact->names;
            const uint8_t who_node = find_node(self, names->who),
                          as_node = find_node(self, names->as);
            if (who_node == LOG_NODE_NONE)
                has_changed |= add_alias(self, names->who, as_node, origin_of(entry));
            else if (as_node == LOG_NODE_NONE)
                has_changed |= add_alias(self, names->as, who_node, origin_of(entry));
        }
    }
}

/* ---- results ---- */

static void resolve_entries(struct resolver *self) {
    LIST_EACH (struct log_entry, entry, &self->analysis->entries) {
        if (entry->node == LOG_NODE_NONE)
            continue;

        /* A node that follows itself is the leader.  A line that merely names its own writer as
         * leader may be stale. */
        entry->peer = find_node(self, entry->fact->names.who);
        if (entry->peer == entry->node && !entry_is_from_sentinel(entry) &&
            entry_has_meaning(entry, MEANS_KNOWN_LEADER)) {
            const uint32_t both = MEANS(FOLLOWS) | MEANS(NAMES);
            entry->meanings |= (entry->meanings & both) == both ? MEANS(LEADS) : 0;
            entry->meanings &= ~MEANS_KNOWN_LEADER;
        }
    }
}

static void mark_shared_names(const struct resolver *self) {
    struct log_node *nodes = self->analysis->nodes;
    for (const struct alias *a = self->aliases; a < self->aliases + self->alias_count; a++) {
        for (const struct alias *b = self->aliases; b < a; b++) {
            if (a->name == b->name && a->origin == ORIGIN_LINE && b->origin == ORIGIN_LINE &&
                name_kind_of(a->name) != NAME_LOOPBACK) {
                nodes[a->node].shares_name_with[b->node] = true;
                nodes[b->node].shares_name_with[a->node] = true;
            }
        }
    }
}

void nodes_resolve_peers(struct analysis *analysis) {
    struct resolver self = { .analysis = analysis };
    add_self_reported_names(&self);
    join_names(&self);
    resolve_entries(&self);
    mark_shared_names(&self);
}
