/* Follows the nodes from a total outage to their restart. */
#include "systems/workload/rollback.h"

#include "core/base/time.h"

void rollback_handle_backup(struct rollback *self, struct node_set nodes, int64_t now_us) {
    while (!set_is_empty(nodes))
        self->backup_us[set_pop(&nodes)] = now_us;
}

void rollback_handle_stop(struct rollback *self, struct node_set holders, struct node_set live) {
    /* An outage continues as long as only restored nodes have run. */
    if (!set_is_empty(set_intersect(holders, live)) || !set_is_empty(self->holders))
        return;

    self->holders = holders;
    self->restored = SET_EMPTY;
    self->from_us = self->until_us = TIME_NEVER;
}

bool rollback_handle_start(struct rollback *self, uint8_t node, struct node_set to_restore,
                           int64_t now_us) {
    /* A node that is restored again also loses what it has acknowledged since. */
    if (!set_is_empty(set_intersect(self->restored, to_restore)))
        self->until_us = TIME_NEVER;
    self->restored = set_minus(self->restored, to_restore);

    const struct node_set waiting = set_minus(self->holders, self->restored);
    if (!set_has(waiting, node))
        return false;
    if (!set_has(to_restore, node)) {
        self->holders = SET_EMPTY;
        return false;
    }

    self->restored = set_with(self->restored, node);
    self->from_us = time_min(self->from_us, self->backup_us[node]);
    self->until_us = time_min(self->until_us, now_us);
    if (!set_is_empty(set_minus(waiting, to_restore)))
        return false;

    for (struct node_set rest = waiting; !set_is_empty(rest);)
        self->from_us = time_min(self->from_us, self->backup_us[set_pop(&rest)]);
    self->holders = SET_EMPTY;
    return true;
}
