/* What the copies of a service and their store are doing, and the answers to "why?" about them.
 *
 * Call these only in the run of a service.  All is derived from the work
 * (systems/subject/trace/work.h), and not from the role `leader`, which an old holder keeps for a
 * moment after a quick handover. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/tell/situation.h"
#include "core/tell/view.h"
#include "core/tell/why.h"
#include "core/tell/why_event.h"
#include "core/tell/why_lines.h"
#include "core/trace/state.h"
#include "systems/subject/trace/work.h"

/* The copies to show as working under a lock: those of a split brain, or else the latest alone. */
struct node_set why_service_holders(const struct state *state, uint8_t lock, int64_t now_us);
/* The copies to show as working under any lock. */
struct node_set why_service_workers(const struct state *state, int64_t now_us);
/* Adds the names of the locks under which the copy works, with commas; nothing if they have none.
 */
void why_service_add_locks(const struct state *state, uint8_t node, int64_t now_us,
                           struct text *out);
/* Returns a lock under which there is downtime at now_us, or NULL. */
const struct work_lock *why_service_vacant_lock(const struct state *state, int64_t now_us);

/* As state_status(), but a leader is a copy that works, and any other running node a follower. */
enum node_status why_service_status(const struct state *state, uint8_t node, int64_t now_us);
/* "working", "standby", "starting", "restarting", "store", "store leader", "paused" or "down". */
const char *why_service_word(const struct state *state, uint8_t node, int64_t now_us);
/* Has the copy a working link with none of the store's nodes? */
bool why_service_is_cut_off(const struct state *state, uint8_t node);
/* Returns what keeps the whole store from serving, as in "is down", or NULL if nothing is known
 * to.  `remedy` may be NULL; otherwise it gets what would help. */
const char *why_service_store_trouble(const struct state *state, enum remedy *remedy);

/* See struct subject_tell. */
struct phrase why_service_situation(const struct state *state, int64_t now_us,
                                    struct synopsis *out);
void why_service_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
void why_service_event(const struct state *before, const struct why_case *about, struct why *out);
