/* Reusing processes: starting one takes longer than most simulated runs. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "runtime/program/host.h"
#include "runtime/program/launcher.h"

/* Returns the pool of processes with the host's command, which the launcher owns; or NULL if
 * there is no memory.  *records says that the caller is the first, and is to call pool_record()
 * for each line of a first life. */
struct process_pool *pool_open(const struct host *host, bool *records);

/* Records the line that a node has just got, for testing used processes with it later.  Only the
 * first of each type is kept. */
void pool_record(struct process_pool *self, struct host *host, uint8_t node);

/* Before a life begins: leaves the node with a process that is as good as new, or with none. */
void pool_take(struct process_pool *self, struct host *host, uint8_t node);

/* At the end of a run, moves the processes that gave their `memory` and made no mistake into the
 * pool.  `records` says that this run has recorded the probes, which others may now use. */
void pool_return(struct process_pool *self, struct host *host, bool records);

/* Lets the next runs begin with processes that no unprobed reuse can have changed. */
void pool_start_afresh(struct launcher *launcher);

/* Ends all idle processes, and frees the launcher's pools. */
void pool_free_all(struct launcher *launcher);
