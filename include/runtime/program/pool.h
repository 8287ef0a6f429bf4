/* Reuses the processes of one program, since starting one takes longer than most simulated runs.
 *
 * Reuse is sound if `init` makes a used process behave like a new one.  The pool tests this but
 * cannot prove it.  The owner must therefore repeat each failure without the pool, and discard all
 * runs that used a tainted pool.  Thread-safe.
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "runtime/program/response.h"
#include "runtime/program/host.h"

/* The reason why a pool has permanently stopped reusing processes. */
enum reuse_blocker {
    BLOCKER_NONE,
    BLOCKER_LEAKED_STATE, /* a used process behaved differently from a new one */
    BLOCKER_FILES,        /* the program has left files in $NODE_DIR */
};

/* ---- for the owner, which lends the pool to runs as launcher.pool ---- */

/* Returns NULL if out of memory. */
struct process_pool *pool_open(void);

/* Ends the idle processes and frees the pool.  `self` may be NULL. */
void pool_close(struct process_pool *self);

enum reuse_blocker pool_reuse_blocker(struct process_pool *self);

/* Returns a flag that is set once reuse has stopped. */
const atomic_bool *pool_stopped_flag(const struct process_pool *self);

/* Returns true if reuse may have changed the result of a run. */
bool pool_is_tainted(const struct process_pool *self);

/* Taints the pool.  Call when a run ended differently without it. */
void pool_taint(struct process_pool *self);

/* Runs the initial probes that are still outstanding.  No run may be using the pool. */
void pool_probe_idle(struct process_pool *self);

/* ---- for runs; each function does nothing if `self` is NULL ---- */

/* Registers a run, borrowing `pool` and `host`.  Returns NULL if `pool` is NULL or has stopped, or
 * if out of memory. */
struct pool_run *pool_join(struct process_pool *pool, struct host *host);

/* Assigns an idle process to a node that is about to start.  Returns false if none is available. */
bool pool_acquire(struct pool_run *self, uint8_t node);

/* Record the line just sent to a node, and its response. */
void pool_record_line(struct pool_run *self, uint8_t node);
void pool_record_response(struct pool_run *self, uint8_t node, const struct response *response,
                          enum response_status status);

/* Returns the node's process, with its directory and log, to the pool if it is reusable. */
void pool_release(struct pool_run *self, uint8_t node);

/* Releases the processes of all nodes, and frees `self`. */
void pool_leave(struct pool_run *self);
