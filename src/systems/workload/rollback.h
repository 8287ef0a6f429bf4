/* Decides whether a restore has taken the whole cluster back in time, so that later writes may be
 * gone.  That is so only if all nodes that hold data were down at once, and each of them starts
 * from a backup.  Otherwise some node still has the writes, and the system must not lose them. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

/* Zero-initialize before use. */
struct rollback {
    int64_t backup_us[NODES_MAX]; /* when each node's latest backup was taken */
    /* The nodes that held data when the last of them went down.  Empty once the outage is known to
     * end with or without a rollback. */
    struct node_set holders;
    struct node_set restored; /* the holders that have started from a backup since */
    /* The writes of this interval may be gone: from the oldest of the restored backups until the
     * first start after the outage. */
    int64_t from_us, until_us;
};

void rollback_handle_backup(struct rollback *self, struct node_set nodes, int64_t now_us);

/* Call when a node has gone down.  `holders` are the nodes that hold data, up or down. */
void rollback_handle_stop(struct rollback *self, struct node_set holders, struct node_set live);

/* Call when a node starts.  `to_restore` are the nodes whose next start is from a backup, including
 * this start.  Returns true if the cluster is now rolled back; from_us and until_us are then
 * valid. */
bool rollback_handle_start(struct rollback *self, uint8_t node, struct node_set to_restore,
                           int64_t now_us);
