/* Copies the nodes' directories for `backup`, and copies them back for `restore`.
 *
 * Each node has at most one backup.  The functions block, so call them without the cluster's lock.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"

/* Initialize to zero and set `host`.  Call backups_close() at the end. */
struct backups {
    struct host *host; /* borrowed */
    /* The process that copies a node's files.  Its own directory holds the backup. */
    struct process copier[NODES_MAX];
};

/* Removes all backups. */
void backups_close(struct backups *self);

/* Removes the backups of `nodes`, and checks that there is space for new ones.  Fails with
 * ERR_WRITE. */
enum err backups_make_space(struct backups *self, struct node_set nodes, struct err_info *info);

/* Waits until no process of `nodes` runs, and copies their directories.  `sandboxes` has the pid of
 * each node's member, which must have been asked to pause, or 0 if the node is down.  Fails with
 * ERR_BUSY, ERR_WRITE or an error of process_start(). */
enum err backups_take(struct backups *self, struct node_set nodes, const pid_t sandboxes[NODES_MAX],
                      struct err_info *info);

/* Replaces the directory of a node that is down with a copy of its backup.  Fails with ERR_USAGE if
 * there is none, ERR_WRITE, or an error of process_start(). */
enum err backups_restore(struct backups *self, uint8_t node, struct err_info *info);
