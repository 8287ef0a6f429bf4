/* Selects one election.  A rule captures the name of a line's election in the field {group}.
 * Shards have no name in the logs, so each is named after one of its nodes. */
#include "logs/analysis/groups.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "logs/read/list.h"

struct group {
    const char *name;
    const struct log_entry *last; /* the last line that shows a leader or the absence of one */
    uint64_t events;              /* the number of such lines */
    bool is_minor;
};

typedef LIST(struct group) group_list;

/* Assigns each node to the shard of the first node that it follows or mentions, or that has the
 * same {key} or leader.  The assignment is final, so a node that moves does not merge two
 * shards. */
static void find_shards(const struct analysis *self, uint8_t shard_of[LOG_NODES_MAX]) {
    const char *keys[LOG_NODES_MAX] = { NULL };
    bool has_shard[LOG_NODES_MAX] = { false };
    for (uint8_t node = 0; node < self->node_count; node++)
        shard_of[node] = node;

    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (!entry_has_meaning(entry, MEANS(FOLLOWS) | MEANS(NOTE)))
            continue;

        const struct fact_names *names = &entry->fact->names;
        const char *key =
            names->key[0] != '\0' || entry->peer != LOG_NODE_NONE ? names->key : names->who;
        uint8_t shard_peer = entry->peer;
        for (uint8_t node = 0; node < self->node_count; node++) {
            if (key[0] != '\0' && node != entry->node && keys[node] == key)
                shard_peer = node;
        }

        if (key[0] != '\0')
            keys[entry->node] = key;
        if (shard_peer == LOG_NODE_NONE || (has_shard[entry->node] && has_shard[shard_peer]))
            continue;

        if (has_shard[entry->node])
            shard_of[shard_peer] = shard_of[entry->node];
        else
            shard_of[entry->node] = shard_of[shard_peer];
        has_shard[entry->node] = true;
        has_shard[shard_peer] = true;
    }
}

/* Sets the group of each entry to its shard.  If `requested` names a node, returns that node's
 * shard, otherwise `requested`. */
static const char *assign_shard_groups(struct analysis *self, const char *requested) {
    uint8_t shard_of[LOG_NODES_MAX] = {};
    find_shards(self, shard_of);
    LIST_EACH (struct log_entry, entry, &self->entries) {
        if (entry->node != LOG_NODE_NONE)
            entry->group =
                self->nodes[shard_of[entry->peer != LOG_NODE_NONE ? entry->peer : entry->node]]
                    .name;
    }

    for (uint8_t node = 0; requested != NULL && node < self->node_count; node++) {
        if (text_equal(self->nodes[node].name, requested))
            return self->nodes[shard_of[node]].name;
    }

    return requested;
}

static int by_name(const void *left, const void *right) {
    const struct group *a = left, *b = right;
    return a->name != b->name ? strcmp(a->name, b->name) : compare(a->last - b->last, 0);
}

static void list_groups(const struct analysis *self, group_list *groups) {
    const uint32_t events =
        MEANS_LEADING | MEANS_STOPPED_LEADING | MEANS_KNOWN_LEADER | MEANS_NO_LEADER;
    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (entry->group[0] != '\0' && entry_has_meaning(entry, events))
            list_add(groups, (struct group){ .name = entry->group, .last = entry });
    }

    list_sort(groups, by_name);

    const char *minor = self->system->minor_group_word;
    size_t count = 0;
    LIST_EACH (const struct group, event, groups) {
        if (count == 0 || groups->data[count - 1].name != event->name)
            groups->data[count++] = *event;

        struct group *group = &groups->data[count - 1];
        group->last = event->last;
        group->events++;
        group->is_minor = minor[0] != '\0' && strstr(group->name, minor) != NULL;
    }

    groups->count = count;
}

static bool ends_without_leader(const struct group *group) {
    return entry_has_meaning(group->last, MEANS_NO_LEADER | MEANS(STEPS_DOWN));
}

static int by_priority(const void *left, const void *right) {
    const struct group *a = left, *b = right;
    if (ends_without_leader(a) != ends_without_leader(b))
        return ends_without_leader(a) ? -1 : 1;
    if (a->is_minor != b->is_minor)
        return a->is_minor ? 1 : -1;
    if (a->events != b->events)
        return a->events > b->events ? -1 : 1;
    return strcmp(a->name, b->name);
}

/* Returns the shortest group name that contains `requested`, or NULL. */
static const char *find_requested(const group_list *groups, const char *requested) {
    const char *found = NULL;
    LIST_EACH (const struct group, group, groups) {
        if (strstr(group->name, requested) != NULL &&
            (found == NULL || strlen(group->name) < strlen(found)))
            found = group->name;
    }

    return found;
}

static enum err choose(struct analysis *self, group_list *groups, const char *requested,
                       struct err_info *info) {
    if (groups->count == 0 && requested != NULL)
        return err_describe(info, ERR_TRACE, "--group: these logs contain only one election");
    if (groups->count == 0)
        return ERR_NONE;

    list_sort(groups, by_priority);
    const char *chosen = requested != NULL ? find_requested(groups, requested) : groups->data->name;
    if (chosen == NULL)
        return err_describe(info, ERR_TRACE,
                            "--group: no election has `%s` in its name; an example of a name is %s",
                            text_excerpt(requested, 40), text_excerpt(groups->data->name, 100));

    self->group = chosen;
    LIST_EACH (const struct group, group, groups) {
        if (group->name != chosen)
            list_add(&self->other_groups, group->name);
    }

    return ERR_NONE;
}

enum err groups_choose(struct analysis *analysis, const char *requested, struct err_info *info) {
    if (analysis->system->has_shards)
        requested = assign_shard_groups(analysis, requested);

    group_list groups = {};
    list_groups(analysis, &groups);
    const enum err err = choose(analysis, &groups, requested, info);
    free(groups.data);
    return err;
}
