/* How a subject is told: in the story, in the status line, in the answers to "why?" and in the
 * lines that a headless run prints.  `before` is the state before the event. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_lines.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* The narrator of a headless run, as a subject sees it. */
struct narration_sink {
    void (*put_line)(struct narration_sink *self, int64_t t_us, const char *line);
    bool is_verbose;      /* every event is to be told */
    PRIVATE_STORAGE(512); /* for what the subject tells later */
};

struct subject_describe {
    /* ---- the view and its story ---- */

    /* Takes each event into view->own. */
    void (*on_view_event)(struct view *view, const struct event *event);
    /* Its own kinds of step.  The first row is that of INCIDENT_CUSTOM, the next of INCIDENT_CUSTOM
     * + 1. */
    const struct incident_step_info *steps;
    /* Adds its steps for an event; see describe/incident_steps.h.  The common causes, such as a
     * kill, are told already.  Returns true if the event is to get no step of a common effect. */
    bool (*on_incident_event)(struct incident *incident, const struct state *before,
                              const struct event *event);
    /* Adds what time has shown.  Returns true if that takes the place of on_incident_time(), and so
     * decides when an incident is over. */
    bool (*on_incident_time)(struct incident *incident, const struct state *state, int64_t now_us);

    /* ---- explanations ---- */

    /* Takes the place of situation_by_roles(), which it may call. */
    struct phrase (*situation)(const struct state *state, int64_t now_us, struct situation *out);
    /* Fills the empty answer that the dashboard shows for a node. */
    void (*explain_node)(const struct view *view, uint8_t node, int64_t now_us,
                         struct explanation *out);
    /* Names each lasting fault of its own that the node has, with node_faults_add(). */
    void (*node_faults)(const struct state *state, uint8_t node, bool is_brief, struct text *out);

    /* ---- a headless run ---- */

    /* Writes how the run is set up: a `headline` in place of the usual lines, a `note` below
     * them, or both. */
    void (*narrate_setup)(const struct trace_header *header, struct text *headline,
                          struct text *note);
    /* Puts out its lines for an event.  Returns true if the usual line is to be left out. */
    bool (*narrate_event)(struct narration_sink *sink, const struct state *before,
                          const struct event *event);
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_describe *subject_describe_of(const struct subject *subject) {
    static const struct subject_describe empty;
    return subject->describe != NULL ? subject->describe : &empty;
}
