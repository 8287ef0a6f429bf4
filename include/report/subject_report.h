/* What a subject adds to the report of a run, and to the result that `run` prints. */
#pragma once

#include <stdbool.h>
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

/* A run that has ended, or that could not begin.  All pointers are borrowed. */
struct finished_run {
    const struct trace_header *header;
    const struct summary *summary;
    const struct summary *store; /* as in struct verdict; it counts no writes if there is none */
    const void *private_state;   /* state.own at end_us; zeroes if it could not begin */
    int64_t end_us;
    int exit_code;
    enum property violated; /* the one that the reason of the verdict tells of, or PROPERTY_COUNT */
};

#define QUOTE_ADVICE_INDENT "  "

struct subject_report {
    /* ---- the text of a report ---- */

    /* Replaces those of the usual phrases that do not fit this run. */
    void (*customize_phrases)(const struct trace_header *header, struct report_phrases *phrases);
    /* Adds what stands below the four numbers, in place of sections_add_overlap_note(). */
    void (*add_notes)(struct document *document, const struct summary *summary,
                      const struct trace_header *header);
    /* Completes the table of settings, in place of sections_add_setting_rows(). */
    void (*add_settings)(struct document *document, const struct run_record *record);
    /* Says what one of its own commands did, without a full stop; see report/captions.h. */
    void (*caption)(const struct command *command, const struct command_context *context,
                    struct text *out);

    /* ---- the timeline ---- */

    /* How its lanes look.  A row of zeroes leaves the usual look. */
    struct lane_style lanes[LANE_STATE_COUNT];
    /* Sets the lanes of the nodes up to now_us, which otherwise show run_record_lane_state().  It
     * is called before and after each event, and at the end. */
    void (*update_lanes)(struct run_record *record, int64_t now_us);
    /* Takes each event after record->state has.  Returns true if it has dealt with the event, so
     * that the record is not to take it in the usual way. */
    bool (*record_event)(struct run_record *record, const struct event *event);

    /* ---- the result ---- */

    /* Writes lines for below the numbers; empty ones are dropped.  `details` takes those of -v,
     * and is NULL if they are not wanted. */
    void (*describe_result)(const struct finished_run *run, struct text *notes,
                            struct text *details);
    /* Writes lines on how the run was set up.  A campaign tells each once, however many runs have
     * it. */
    void (*describe_setup)(const struct finished_run *run, struct text *out);
    /* Writes lines of whole sentences that belong to the verdict, wherever that is told. */
    void (*explain)(const struct finished_run *run, struct text *out);
    /* Writes the lines of the nodes' logs that bear on a run that has not passed, each followed by
     * a line of advice, which begins with QUOTE_ADVICE_INDENT, if there is any. */
    void (*quote_logs)(const struct finished_run *run, struct text *out);
    /* Appends what to change against a violation, if anything, as a clause. */
    void (*add_advice)(const struct finished_run *run, enum property violated, struct text *out);
    /* Adds members to the run's object in JSON. */
    void (*write_result)(const struct finished_run *run, struct writer *out);
    /* That object lacks the outages that follow from the roles alone, since they would mislead. */
    bool omits_role_outages;
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_report *subject_report_of(const struct subject *subject) {
    static const struct subject_report empty;
    return subject->report != NULL ? subject->report : &empty;
}
