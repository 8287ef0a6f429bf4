/* Callbacks with which a subject (a kind of system under test) adds to the incident summary, the
 * status line, explanations, and the output of a headless run.  `before` is always the state that
 * precedes the event. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/describe/phrase.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* The output of a headless run, as passed to narrate_event(). */
struct narration_sink {
    void (*put_line)(struct narration_sink *self, int64_t t_us, const char *line);
    bool is_verbose;      /* print every event */
    PRIVATE_STORAGE(512); /* for output that the subject defers */
};

struct subject_describe {
    /* ---- view and incident ---- */

    /* Updates the view's private data with each event. */
    void (*on_view_event)(struct view *view, const struct event *event);
    /* Subject-defined step kinds, numbered from INCIDENT_CUSTOM. */
    const struct incident_step_info *step_kinds;
    /* Adds the subject's steps for an event; see describe/incident_steps.h.  Common causes, such as
     * a kill, have been added already.  Returns true to suppress the common steps for effects. */
    bool (*on_incident_event)(struct incident *incident, const struct state *before,
                              const struct event *event);
    /* Adds steps for the passage of time.  If it returns true, the common handling of timeouts is
     * skipped, and the callback must decide when the incident is over. */
    bool (*on_incident_time)(struct incident *incident, const struct state *state, int64_t now_us);

    /* ---- explanations ---- */

    /* Replaces situation_describe_by_roles(), which it may call. */
    struct phrase (*describe_situation)(const struct state *state, int64_t now_us,
                                        struct situation *out);
    /* Fills the empty *out with the explanation that the dashboard shows for a node. */
    void (*explain_node)(const struct view *view, uint8_t node, int64_t now_us,
                         struct explanation *out);
    /* Appends the node's subject-specific faults, with node_faults_append(). */
    void (*describe_node_faults)(const struct state *state, uint8_t node, bool is_brief,
                                 struct text *out);

    /* ---- headless runs ---- */

    /* Describes the run's setup.  Text appended to `headline` replaces the default lines.  Text
     * appended to `note` is printed below them. */
    void (*narrate_setup)(const struct trace_header *header, struct text *headline,
                          struct text *note);
    /* Prints the subject's lines for an event.  Returns true to suppress the default line. */
    bool (*narrate_event)(struct narration_sink *sink, const struct state *before,
                          const struct event *event);
};

/* Returns the subject's callbacks, which are all NULL if it has none. */
static inline const struct subject_describe *subject_describe_of(const struct subject *subject) {
    static const struct subject_describe empty;
    return subject->describe != NULL ? subject->describe : &empty;
}
