/* Lines name their election in {group}.  A shard, which no line names, is called after a node. */
#include "logs/analysis/groups.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "logs/read/list.h"

struct group {
    const char *name;
    const struct log_entry *last; /* of its lines that show a leader, or the lack of one */
    uint64_t events;              /* the number of such lines */
    bool is_minor;
};

typedef LIST(struct group) group_list;

/* A node is in the shard of the first node that it follows or notes, or that has the same {key}
 * or leader.  It stays there, so that a node which moves does not join two shards. */
static void find_shards(const struct analysis *self, uint8_t shard_of[LOG_NODES_MAX]) {
    const char *keys[LOG_NODES_MAX] = { NULL };
    bool has_shard[LOG_NODES_MAX] = { false };
    for (uint8_t node = 0; node < self->node_count; node++)
        shard_of[node] = node;

    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (!entry_means(entry, MEANS(FOLLOWS) | MEANS(NOTE)))
            continue;

        const struct fact_names *names = &entry->fact->names;
        const char *key = names->key[0] != '\0' || entry->who != NOBODY ? names->key : names->who;
        uint8_t mate = entry->who;
        for (uint8_t node = 0; node < self->node_count; node++) {
            if (key[0] != '\0' && node != entry->node && keys[node] == key)
                mate = node;
        }

        if (key[0] != '\0')
            keys[entry->node] = key;
        if (mate == NOBODY || (has_shard[entry->node] && has_shard[mate]))
            continue;

        if (has_shard[entry->node])
            shard_of[mate] = shard_of[entry->node];
        else
            shard_of[entry->node] = shard_of[mate];
        has_shard[entry->node] = true;
        has_shard[mate] = true;
    }
}

/* Gives each entry the shard that it is about.  Returns that of the node `wanted`, or `wanted`. */
static const char *name_shards(struct analysis *self, const char *wanted) {
    uint8_t shard_of[LOG_NODES_MAX] = { 0 };
    find_shards(self, shard_of);
    LIST_EACH (struct log_entry, entry, &self->entries) {
        if (entry->node != NOBODY)
            entry->group =
                self->nodes[shard_of[entry->who != NOBODY ? entry->who : entry->node]].name;
    }

    for (uint8_t node = 0; wanted != NULL && node < self->node_count; node++) {
        if (text_equal(self->nodes[node].name, wanted))
            return self->nodes[shard_of[node]].name;
    }

    return wanted;
}

static int by_name(const void *left, const void *right) {
    const struct group *a = left, *b = right;
    return a->name != b->name ? strcmp(a->name, b->name) : compare(a->last - b->last, 0);
}

/* Returns false if memory runs out. */
static bool list_groups(const struct analysis *self, group_list *groups) {
    const uint32_t events = MEANS_LEADING | MEANS_LED | MEANS_WHO_LEADS | MEANS_NO_LEADER;
    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (entry->group[0] != '\0' && entry_means(entry, events) &&
            !list_add(groups, (struct group){ .name = entry->group, .last = entry }))
            return false;
    }

    list_sort(groups, by_name);

    const char *minor = self->system->minor;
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
    return true;
}

static bool ends_without_leader(const struct group *group) {
    return entry_means(group->last, MEANS_NO_LEADER | MEANS(STEPS_DOWN));
}

static int by_weight(const void *left, const void *right) {
    const struct group *a = left, *b = right;
    if (ends_without_leader(a) != ends_without_leader(b))
        return ends_without_leader(a) ? -1 : 1;
    if (a->is_minor != b->is_minor)
        return a->is_minor ? 1 : -1;
    if (a->events != b->events)
        return a->events > b->events ? -1 : 1;
    return strcmp(a->name, b->name);
}

/* The shortest name that contains `wanted`, or NULL. */
static const char *find_wanted(const group_list *groups, const char *wanted) {
    const char *found = NULL;
    LIST_EACH (const struct group, group, groups) {
        if (strstr(group->name, wanted) != NULL &&
            (found == NULL || strlen(group->name) < strlen(found)))
            found = group->name;
    }

    return found;
}

static enum err choose(struct analysis *self, group_list *groups, const char *wanted,
                       struct err_info *info) {
    if (groups->count == 0 && wanted != NULL)
        return err_describe(info, ERR_TRACE, "--group: these logs contain only one election");
    if (groups->count == 0)
        return ERR_NONE;

    list_sort(groups, by_weight);
    const char *chosen = wanted != NULL ? find_wanted(groups, wanted) : groups->data->name;
    if (chosen == NULL)
        return err_describe(info, ERR_TRACE,
                            "--group: no election has `%.40s` in its name; one is %.100s", wanted,
                            groups->data->name);

    self->group = chosen;
    LIST_EACH (const struct group, group, groups) {
        if (group->name != chosen && !list_add(&self->other_groups, group->name))
            return ERR_NO_MEMORY;
    }

    return ERR_NONE;
}

enum err groups_choose(struct analysis *analysis, const char *wanted, struct err_info *info) {
    if (analysis->system->has_shards)
        wanted = name_shards(analysis, wanted);

    group_list groups = { 0 };
    const enum err err =
        list_groups(analysis, &groups) ? choose(analysis, &groups, wanted, info) : ERR_NO_MEMORY;
    free(groups.data);
    return err;
}
