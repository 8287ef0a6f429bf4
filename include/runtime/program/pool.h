/* Reusing the processes of one program: starting one takes longer than most simulated runs.
 *
 * That is sound if `init` makes a used process behave like a new one.  The pool tests this, but
 * cannot prove it.  So its owner must repeat each failure without it, and discard all runs that
 * have used it once it is tainted.  Any thread may use a pool.
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "runtime/program/response.h"
#include "runtime/program/host.h"

/* Why a pool has stopped reusing processes, which is for good. */
enum reuse_blocker {
    BLOCKER_NONE,
    BLOCKER_LEAKED_STATE, /* a used process and a new one have behaved differently */
    BLOCKER_FILES,        /* the program has left files in $NODE_DIR */
};

/* ---- for its owner, who lends it to runs as launcher.pool ---- */

/* Returns NULL without memory. */
struct process_pool *pool_open(void);

/* Ends the idle processes.  NULL may be closed. */
void pool_close(struct process_pool *self);

enum reuse_blocker pool_blocker(struct process_pool *self);

/* Becomes true with the first obstacle. */
const atomic_bool *pool_stopped_flag(const struct process_pool *self);

/* Is there an obstacle that may have changed a run? */
bool pool_is_tainted(const struct process_pool *self);

/* Taints the pool, because a run has ended differently without it. */
void pool_taint(struct process_pool *self);

/* Makes up for the tests that a young pool has not had yet.  No run may be using it. */
void pool_probe_idle(struct process_pool *self);

/* ---- for a run; each does nothing if `self` is NULL ---- */

/* Returns NULL if `pool` is, if it has an obstacle, or without memory.  Borrows both. */
struct pool_run *pool_join(struct process_pool *pool, struct host *host);

/* Gives a dead node a used process if there is one for it, and returns whether it has. */
bool pool_acquire(struct pool_run *self, uint8_t node);

/* Record the line that a node has just got, and its answer. */
void pool_record_line(struct pool_run *self, uint8_t node);
void pool_record_response(struct pool_run *self, uint8_t node, const struct response *response,
                          enum response_status status);

/* Takes the node's process away if it can be reused, with its folder and its log. */
void pool_release(struct pool_run *self, uint8_t node);

/* Ends all lives, and frees `self`. */
void pool_leave(struct pool_run *self);
