/* Describes a service's instances and its lock store for the dashboard's status line and panels.
 *
 * Valid only in the run of a service.  Everything is derived from the work that the instances print
 * (systems/subject/trace/work.h).  The role `leader` is not used, because an old holder keeps it
 * briefly after a quick handover.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/phrase.h"
#include "core/trace/state.h"
#include "systems/subject/trace/work.h"

/* Returns the instances to show as working under `lock`.  In a split brain, these are all instances
 * involved.  Otherwise only the instance that worked last is shown. */
struct node_set service_workers_of_lock(const struct state *state, uint8_t lock, int64_t now_us);
struct node_set service_workers(const struct state *state, int64_t now_us);
/* Appends the comma-separated names of the locks under which `node` works.  Skips unnamed locks. */
void service_append_locks(const struct state *state, uint8_t node, int64_t now_us,
                          struct text *out);
/* Returns a lock under which no instance works at now_us, if the gap counts as downtime.  Otherwise
 * returns NULL. */
const struct work_lock *service_find_idle_lock(const struct state *state, int64_t now_us);

/* Like state_status(), but a working instance is a leader and any other running node a follower. */
enum node_status service_node_status(const struct state *state, uint8_t node, int64_t now_us);
/* Returns "working", "standby", "starting", "restarting", "store", "store leader", "paused" or
 * "down". */
const char *service_node_label(const struct state *state, uint8_t node, int64_t now_us);
/* Returns true if `node` has no working link to any node of the lock store. */
bool service_is_partitioned_from_store(const struct state *state, uint8_t node);
/* Returns why the lock store is unavailable, such as "is down", or NULL.  Sets *advice to the
 * suggested repair, unless `advice` is NULL. */
const char *service_store_problem(const struct state *state, enum advice *advice);

/* Returns the sentence for the status line; see struct subject_describe. */
struct phrase service_status_line(const struct state *state, int64_t now_us, struct situation *out);
