/* What the copies of a service and their store are doing, for the status line and the panels.
 *
 * Call these only in the run of a service.  All is derived from the work
 * (systems/subject/trace/work.h), and not from the role `leader`, which an old holder keeps for a
 * moment after a quick handover. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/explanation_lines.h"
#include "core/trace/state.h"
#include "systems/subject/trace/work.h"

/* The copies to show as working under a lock: those of a split brain, or else the latest alone. */
struct node_set service_holders(const struct state *state, uint8_t lock, int64_t now_us);
/* The copies to show as working under any lock. */
struct node_set service_workers(const struct state *state, int64_t now_us);
/* Adds the names of the locks under which the copy works, with commas; nothing if they have none.
 */
void service_add_locks(const struct state *state, uint8_t node, int64_t now_us, struct text *out);
/* Returns a lock under which there is downtime at now_us, or NULL. */
const struct work_lock *service_vacant_lock(const struct state *state, int64_t now_us);

/* As state_status(), but a leader is a copy that works, and any other running node a follower. */
enum node_status service_node_status(const struct state *state, uint8_t node, int64_t now_us);
/* "working", "standby", "starting", "restarting", "store", "store leader", "paused" or "down". */
const char *service_node_label(const struct state *state, uint8_t node, int64_t now_us);
/* Has the copy a working link with none of the store's nodes? */
bool service_is_partitioned_from_store(const struct state *state, uint8_t node);
/* Returns what keeps the whole store from serving, as in "is down", or NULL if nothing is known
 * to.  `advice` may be NULL; otherwise it gets what would help. */
const char *service_store_problem(const struct state *state, enum advice *advice);

/* See struct subject_describe. */
struct phrase service_status_line(const struct state *state, int64_t now_us, struct situation *out);
