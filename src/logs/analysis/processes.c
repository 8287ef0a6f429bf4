/* Finds logs in which several servers write at once.  After a restart, the old process writes no
 * more, so a new id alone does not show that. */
#include "logs/analysis/processes.h"

#include <string.h>

#include "logs/read/fact.h"
#include "logs/read/log_rules.h"

enum { PROCESSES_MAX = 16 }; /* the latest ones of a log that have stated a role */

/* A process that has stated its role. */
struct role_holder {
    const struct log_entry *first, *last;
    bool is_replaced;   /* another process has stated its role since */
    int silent_changes; /* changes of its role letter since its last event */
};

struct role_holders {
    struct role_holder all[PROCESSES_MAX];
    int count;
};

static bool is_same_program(const struct log_entry *a, const struct log_entry *b) {
    return a->fact->process.id != 0 && b->fact->process.id != 0 &&
           a->fact->process.program == b->fact->process.program;
}

bool processes_differ(const struct log_entry *a, const struct log_entry *b) {
    return is_same_program(a, b) && a->fact->process.id != b->fact->process.id;
}

/* Returns true if `entry`, which is from another process, shows that it ran beside `holder`. */
static bool is_during(const struct role_holder *holder, const struct log_entry *entry) {
    return entry->fact->has_time && holder->first->fact->has_time &&
           entry->at_us >= holder->first->at_us - SAME_EVENT_US &&
           entry->at_us + entry_resolution_us(entry) < holder->last->at_us;
}

/* Returns true if `entry` states a role that is not part of the holder's.  Under one syslog tag,
 * the helpers of a follower may state its role, too, as in PostgreSQL. */
static bool competes_with(const struct role_holder *holder, const struct log_entry *entry) {
    return entry_has_meaning(entry, MEANS_ROLE) &&
           !fact_names_differ(holder->last->group, entry->group) &&
           (*entry->fact->process.program == '\0' || entry_has_meaning(entry, MEANS_LEADING) ||
            entry_has_meaning(holder->last, MEANS_LEADING));
}

/* Records a line with the id of `holder`.  Returns false if one process cannot have written it.
 * Servers in containers all have the same id, but none changes its role to and fro without an
 * event. */
static bool continue_holder(struct role_holder *holder, const struct log_entry *entry) {
    if (entry_has_meaning(entry, MEANS(START))) /* the id is used again */
        *holder = (struct role_holder){ .first = entry, .last = entry };

    if (entry_has_meaning(entry, MEANS_EVENT) || entry_has_meaning(holder->last, MEANS_EVENT))
        holder->silent_changes = 0;
    else if (entry->fact->process.role != holder->last->fact->process.role)
        holder->silent_changes++;
    holder->last = entry;
    return !holder->is_replaced && holder->silent_changes < 2;
}

/* Returns false if the line shows that several processes ran at once. */
static bool add_entry(struct role_holders *self, const struct log_entry *entry) {
    /* A helper logs the start, and in a container the server then has its old id again. */
    if (entry->fact->process.has_helpers && entry_has_meaning(entry, MEANS(START)))
        self->count = 0;

    bool is_known = false;
    for (struct role_holder *holder = self->all; holder < self->all + self->count; holder++) {
        if (!is_same_program(holder->last, entry))
            continue;

        if (!processes_differ(holder->last, entry)) {
            is_known = true;
            if (!continue_holder(holder, entry))
                return false;
        } else if (competes_with(holder, entry)) {
            holder->is_replaced = true;
            if (is_during(holder, entry))
                return false;
        }
    }

    if (is_known || !entry_has_meaning(entry, MEANS_ROLE))
        return true;
    if (self->count == PROCESSES_MAX)
        memmove(self->all, self->all + 1, (size_t)--self->count * sizeof *self->all);
    self->all[self->count++] = (struct role_holder){ .first = entry, .last = entry };
    return true;
}

void processes_mark_mixed(struct analysis *analysis) {
    struct role_holders holders = {};
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (entry > analysis->entries.data && entry->log != entry[-1].log)
            holders.count = 0;
        if (entry->node != LOG_NODE_NONE && entry->log->is_mixed)
            analysis->nodes[entry->node].is_mixed = true;

        if (entry->node != LOG_NODE_NONE && entry->fact->process.id != 0 &&
            !entry_is_from_sentinel(entry) &&
            (entry_has_meaning(entry, MEANS_ROLE) || entry_has_meaning(entry, MEANS_EVENT)) &&
            !add_entry(&holders, entry))
            analysis->nodes[entry->node].is_mixed = true;
    }
}
