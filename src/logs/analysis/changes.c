/* Builds the timeline.  A line that repeats an earlier change of the same process only increments
 * its count. */
#include "logs/analysis/changes.h"

#include <stdlib.h>

#include "logs/read/builder.h"
#include "logs/read/list.h"

enum { ACTIVE_CHANGES_MAX = 8 };

/* The changes of one process that no later line has superseded, oldest first. */
struct active_changes {
    size_t changes[ACTIVE_CHANGES_MAX];
    int count;
};

static bool is_repetition(const struct role_change *change, const struct log_entry *entry) {
    const struct log_entry *first = change->first;
    const struct fact *a = first->fact, *b = entry->fact;
    const bool is_same_peer =
        first->peer != LOG_NODE_NONE ? first->peer == entry->peer : a->names.who == b->names.who;
    if (first->meanings != entry->meanings || entry->ends_leadership ||
        a->has_time != b->has_time || fact_names_differ(a->names.me, b->names.me) ||
        first->clock != entry->clock ||
        (entry_has_meaning(entry, MEANS_KNOWN_LEADER | MEANS(LOST)) && !is_same_peer))
        return false;

    /* A candidate's term is ignored, because it rises with every failed election. */
    if (entry_has_meaning(entry, MEANS_LEADING | MEANS_KNOWN_LEADER) && first->term != entry->term)
        return false;
    return !entry_has_meaning(entry, MEANS_EVENT) || entry_is_same_event(first, entry);
}

static void add_entry(struct analysis *self, struct active_changes *active_changes,
                      const struct log_entry *entry) {
    for (int i = 0; i < active_changes->count; i++) {
        struct role_change *change = &self->changes.data[active_changes->changes[i]];
        if (is_repetition(change, entry)) {
            change->count += entry_is_same_line(change->last, entry) ? 0 : entry->fact->occurrences;
            change->last = entry;
            return;
        }
    }

    int retained = 0;
    for (int i = active_changes->count == ACTIVE_CHANGES_MAX; i < active_changes->count; i++) {
        if (!builder_supersedes(entry->fact,
                                self->changes.data[active_changes->changes[i]].first->fact))
            active_changes->changes[retained++] = active_changes->changes[i];
    }

    active_changes->changes[retained] = self->changes.count;
    active_changes->count = retained + 1;
    list_add(&self->changes, (struct role_change){ entry, entry, entry->fact->occurrences });
}

void changes_collect(struct analysis *analysis) {
    /* A node may run a server and a Sentinel. */
    struct active_changes by_process[LOG_NODES_MAX][2] = {};
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (entry->node == LOG_NODE_NONE || !entry_has_meaning(entry, MEANS_CHANGE) ||
            !analysis_includes(analysis, entry))
            continue;

        add_entry(analysis, &by_process[entry->node][entry_is_from_sentinel(entry)], entry);
    }
}
