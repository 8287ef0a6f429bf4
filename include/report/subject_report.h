/* Callbacks with which a subject (a kind of system under test) extends a run's report, and the
 * result that `ringleader run` prints. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/timeline.h"
#include "runtime/io/writer.h"

/* A run that has ended, or could not start.  All pointers are borrowed. */
struct finished_run {
    const struct trace_header *header;
    const struct summary *summary;
    /* The lock store's metrics; they count no writes if there is no lock store. */
    const struct summary *store;
    /* The subject's private data in `struct state`, at end_us.  All zero if the run could not
     * start. */
    const void *private_state;
    int64_t end_us;
    int exit_code;
    enum property violated; /* the property in the verdict's reason, or PROPERTY_COUNT */
};

struct subject_report {
    /* ---- report text ---- */

    /* Overrides the default phrases that do not apply to this run. */
    void (*customize_phrases)(const struct trace_header *header, struct report_phrases *phrases);
    /* Adds the notes below the metrics.  Replaces sections_add_overlap_note(). */
    void (*add_notes)(struct document *document, const struct summary *summary,
                      const struct trace_header *header);
    /* Adds the rows of the settings table.  Replaces sections_add_setting_rows(). */
    void (*add_settings)(struct document *document, const struct run_record *record);
    /* Describes the effect of a subject-defined command, without a full stop; see
     * report/captions.h. */
    void (*caption)(const struct command *command, const struct command_context *context,
                    struct text *out);

    /* ---- the timeline ---- */

    /* Lane styles.  A zeroed entry selects the default. */
    struct lane_style lanes[LANE_STATE_COUNT];
    /* Updates the nodes' lanes up to `now_us`, instead of run_record_lane_state().  Called before
     * and after each event, and at the end. */
    void (*update_lanes)(struct run_record *record, int64_t now_us);
    /* Called after each event has been applied to record->state.  Returns true to suppress the
     * default handling. */
    bool (*record_event)(struct run_record *record, const struct event *event);

    /* ---- the result ---- */

    /* Appends lines to `notes`, to be shown below the metrics.  Empty lines are dropped.  `details`
     * receives the lines for -v, and is NULL without -v. */
    void (*describe_result)(const struct finished_run *run, struct text *notes,
                            struct text *details);
    /* Appends lines on the run's setup.  For a series of runs, each distinct line is printed
     * once.  `altered` receives the names of the user's settings that did not have their
     * configured effect, one per line and the most important first. */
    void (*describe_setup)(const struct finished_run *run, struct text *out, struct text *altered);
    /* Appends complete sentences that always accompany the verdict, as lines.  What to do about
     * them goes to `advice`, which may be `out`: one piece per line, the most important first. */
    void (*explain)(const struct finished_run *run, struct text *out, struct text *advice);
    /* Appends the node log lines that are relevant to a run that did not pass.  For each of them,
     * `advice` receives one line: the general advice of its log rule, which may be empty. */
    void (*quote_logs)(const struct finished_run *run, struct text *quotes, struct text *advice);
    /* Appends a hint on how to avoid the violation, if there is one, as a clause without a full
     * stop. */
    void (*append_advice)(const struct finished_run *run, enum property violated, struct text *out);
    /* Adds fields to the run's JSON object. */
    void (*write_result)(const struct finished_run *run, struct writer *out);
    /* Omit the outages derived from node roles from the JSON, because they would be misleading. */
    bool omits_role_outages;
};

/* Returns subject->report, or an empty struct if that is NULL. */
static inline const struct subject_report *subject_report_of(const struct subject *subject) {
    static const struct subject_report empty;
    return subject->report != NULL ? subject->report : &empty;
}
