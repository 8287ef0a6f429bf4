/* Reuses the processes of one node program, since starting a process takes longer than most
 * simulated runs.  Thread-safe.
 *
 * Reuse is sound if the `init` message makes a used process behave like a new one.  The pool tests
 * this with probes, which replay the input of a new process to a used one and compare the output.
 * Probes cannot prove soundness, so the pool's owner must repeat each failure without the pool.
 * The owner must also discard all runs that used a tainted pool (see pool_is_tainted()).  A leak
 * that rarely matters can pass every probe, and still hide the failure of an individual run.
 */
#pragma once

#include <stdatomic.h>
#include <stdint.h>

#include "runtime/program/response.h"
#include "runtime/program/host.h"

/* The reason why a pool has permanently stopped reusing processes. */
enum reuse_blocker {
    BLOCKER_NONE,
    BLOCKER_LEAKED_STATE, /* a used process behaved differently from a new one */
    BLOCKER_FILES,        /* the program has left files in $NODE_DIR */
};

/* ---- for the pool's owner, which provides it to runs as launcher.pool ---- */

struct process_pool *pool_open(void);

/* Ends the idle processes and frees the pool.  `self` may be NULL. */
void pool_close(struct process_pool *self);

enum reuse_blocker pool_reuse_blocker(struct process_pool *self);

/* Returns a flag that is set once reuse has stopped. */
const atomic_bool *pool_stopped_flag(const struct process_pool *self);

/* Returns true if reuse may have changed the result of a run. */
bool pool_is_tainted(const struct process_pool *self);

/* Marks the pool as tainted and stops reuse.  Call when a run had a different result without the
 * pool. */
void pool_taint(struct process_pool *self);

/* Probes the idle processes until the initial quota of probes is met.  No run may be using the
 * pool. */
void pool_probe_idle(struct process_pool *self);

/* ---- for runs; each function does nothing if `self` is NULL ---- */

/* Registers a run, borrowing `pool` and `host`.  Returns NULL if `pool` is NULL or has stopped. */
struct pool_run *pool_join(struct process_pool *pool, struct host *host);

/* Assigns an idle process to a node that is about to start.  Returns false if none is available. */
bool pool_acquire(struct pool_run *self, uint8_t node);

/* These record the line just sent to `node`, and the response to that line. */
void pool_record_line(struct pool_run *self, uint8_t node);
void pool_record_response(struct pool_run *self, uint8_t node, const struct response *response,
                          enum response_status status);

/* Returns the node's process, with its directory and log, to the pool if it is reusable. */
void pool_release(struct pool_run *self, uint8_t node);

/* Releases the processes of all nodes, and frees `self`. */
void pool_leave(struct pool_run *self);
