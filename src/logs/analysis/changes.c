/* A line that repeats what its process has said since its last change is only counted. */
#include "logs/analysis/changes.h"

#include <stdlib.h>

#include "logs/read/builder.h"
#include "logs/read/list.h"

enum { CURRENT_MAX = 8 };

/* The statements of one process that no later line has contradicted, the oldest first. */
struct current {
    size_t changes[CURRENT_MAX]; /* indexes */
    int count;
};

static bool repeats(const struct change *change, const struct log_entry *entry) {
    const struct log_entry *first = change->first;
    const struct fact *a = first->fact, *b = entry->fact;
    const bool is_same_peer =
        first->who != NOBODY ? first->who == entry->who : a->names.who == b->names.who;
    if (first->means != entry->means || entry->ends_lead || a->has_time != b->has_time ||
        fact_names_differ(a->names.me, b->names.me) || first->clock != entry->clock ||
        (entry_means(entry, MEANS_WHO_LEADS | MEANS(LOST)) && !is_same_peer))
        return false;

    /* A node that campaigns in vain counts up its term. */
    if (entry_means(entry, MEANS_LEADING | MEANS_WHO_LEADS) && first->term != entry->term)
        return false;
    return !entry_means(entry, MEANS_EVENT) || entry_is_one_event(first, entry);
}

/* Returns false if memory runs out. */
static bool add_entry(struct analysis *self, struct current *current,
                      const struct log_entry *entry) {
    for (int i = 0; i < current->count; i++) {
        struct change *change = &self->changes.data[current->changes[i]];
        if (repeats(change, entry)) {
            change->count += entry_same_line(change->last, entry) ? 0 : entry->fact->times;
            change->last = entry;
            return true;
        }
    }

    int kept = 0;
    for (int i = current->count == CURRENT_MAX; i < current->count; i++) {
        if (!builder_interrupts(entry->fact, self->changes.data[current->changes[i]].first->fact))
            current->changes[kept++] = current->changes[i];
    }

    current->changes[kept] = self->changes.count;
    current->count = kept + 1;
    return list_add(&self->changes, (struct change){ entry, entry, entry->fact->times });
}

void changes_find(struct analysis *analysis) {
    /* A node may run a server and a Sentinel. */
    struct current of[LOG_NODES_MAX][2] = { 0 };
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (entry->node == NOBODY || !entry_means(entry, MEANS_CHANGE) ||
            !analysis_tells(analysis, entry))
            continue;

        if (!add_entry(analysis, &of[entry->node][entry_by_sentinel(entry)], entry)) {
            analysis->lacks_memory = true;
            return;
        }
    }
}
