/* The source of the downtime, split brain and lost write measurements.
 *
 * The default source is the nodes' roles.  A subject that observes what its leaders actually do
 * provides its own; see trace/subject_trace.h.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/availability.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"

struct writer;

/* Receives intervals of downtime or split brain. */
struct interval_listener {
    void (*on_interval)(void *context, bool is_downtime, int64_t from_us, int64_t until_us);
    void *context;
};

struct summary_source {
    /* Completes a summary whose failovers and leadership are set; also called for
     * LEADERSHIP_NEVER. */
    void (*measure)(struct summary *self, const struct state *state, int64_t now_us);
    /* Implements summary_split_brain_at(). */
    struct node_set (*split_brain_at)(const struct state *state, int64_t now_us);
    /* Calls summary_intervals_add() for the intervals that have become final since the last call,
     * or for all remaining ones if is_end is set. */
    void (*collect_intervals)(struct summary_intervals *self, const struct state *state,
                              int64_t now_us, bool is_end);

    /* ---- optional; the first two are for measurements that state_availability() omits ---- */

    /* Returns the longest outage since from_us.  Later events may still extend it. */
    struct outage (*longest_outage)(const struct state *state, int64_t from_us, int64_t now_us);
    /* Reports the intervals that the state still records. */
    void (*list_intervals)(const struct state *state, int64_t now_us,
                           const struct interval_listener *listener);
    /* Writes summary->private_data as members of the summary's JSON object. */
    void (*write_json)(struct writer *out, const struct summary *summary);
    /* Implements summary_of_store(). */
    bool (*measure_store)(const struct state *state, int64_t now_us, struct summary *out);
};

/* Returns the source of this run's metrics; never NULL. */
const struct summary_source *summary_source_of(const struct state *state);

/* Copies the downtime and split brain from `availability`. */
void summary_set_availability(struct summary *self, const struct availability *availability);
