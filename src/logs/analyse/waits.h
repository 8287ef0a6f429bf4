/* Who is without a leader, as the entries go by.  A wait of one process lasts from its first line
 * that misses a leader to its next that has one. */
#pragma once

#include "logs/analyse/findings.h"

/* A node may run a server and a Sentinel, and each has a view of its own. */
enum { PROCESSES_MAX = 2 * LOG_NODES_MAX };

static inline int process_of(const struct log_entry *entry) {
    return 2 * entry->node + entry->by_sentinel;
}

enum wait_kind {
    WAIT_FOR_ANY,     /* no lead is known to last */
    WAIT_FOR_CURRENT, /* it has had the current leader, and misses it */
    WAIT_APART,       /* it has yet to learn of that leader, so this says nothing about it */
};

struct wait {
    enum wait_kind kind;
    const struct log_entry *first, *last; /* that miss a leader; NULL: it does not wait */
    const struct log_entry *over;         /* the line that has a leader again, or NULL */
    uint8_t missed;                       /* the leader that they name, or NOBODY */
    bool is_stated;                       /* one says more than that a connection is lost */
    bool is_lasting; /* one says that the leader is given up, which holds until it is revoked */
};

/* It starts zeroed, but for `analysis`. */
struct waits {
    struct analysis *analysis;
    struct wait of[PROCESSES_MAX];
};

/* Takes a line that misses a leader, or ends its writer's lead. */
void waits_miss(struct waits *self, const struct log_entry *entry, enum wait_kind kind);
/* Takes a line that shows that its writer has a leader. */
void waits_end(struct waits *self, const struct log_entry *entry);
/* Makes an incident of the wait of a process, unless that was a mere moment beside a leader. */
void waits_close(struct waits *self, int process);

/* Returns the first line of the earliest wait that is not apart, has begun from `since` on and
 * still holds at `now`; or NULL.  A follower may log a new leader a moment before that one does, so
 * a wait that is just over counts, too.  Either entry may be NULL, for no such limit. */
const struct log_entry *waits_first(const struct waits *self, const struct log_entry *since,
                                    const struct log_entry *now);
/* Drops the waits that have begun from `first` on, because another incident tells them.  Returns
 * the last of their lines, or `first`. */
const struct log_entry *waits_take(struct waits *self, const struct log_entry *first);
