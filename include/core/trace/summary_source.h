/* What downtime, split brain and lost writes are measured by.
 *
 * Usually that is the roles of the nodes.  A subject that sees what its leaders really do brings a
 * source of its own; see trace/subject_trace.h.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/availability.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"

struct writer;

/* Receives stretches of time: pauses, which are downtime, and those of a split brain. */
struct interval_listener {
    void (*on_interval)(void *context, bool is_downtime, int64_t from_us, int64_t until_us);
    void *context;
};

struct summary_source {
    /* Completes a summary that has the failovers and the leadership, even LEADERSHIP_NEVER. */
    void (*measure)(struct summary *self, const struct state *state, int64_t now_us);
    /* Answers summary_split_brain_at(). */
    struct node_set (*split_brain_at)(const struct state *state, int64_t now_us);
    /* Calls summary_intervals_add() for what has become certain since the last call, or at the end
     * of the run for all that is left. */
    void (*collect_intervals)(struct summary_intervals *self, const struct state *state,
                              int64_t now_us, bool is_end);

    /* ---- optional; the first two are for a source that state_availability() does not show ---- */

    /* Returns the longest outage since from_us.  It may yet grow in hindsight. */
    struct outage (*longest_outage)(const struct state *state, int64_t from_us, int64_t now_us);
    /* Tells the stretches that the state still knows. */
    void (*list_intervals)(const struct state *state, int64_t now_us,
                           const struct interval_listener *listener);
    /* Writes summary->own as members of the JSON object that holds the summary. */
    void (*write_json)(struct writer *out, const struct summary *summary);
    /* Answers summary_of_store(). */
    bool (*measure_store)(const struct state *state, int64_t now_us, struct summary *out);
};

/* Returns the source of this run's numbers; never NULL. */
const struct summary_source *summary_source_of(const struct state *state);

/* Fills in the downtime and the split brain as the availability has them. */
void summary_set_availability(struct summary *self, const struct availability *availability);
