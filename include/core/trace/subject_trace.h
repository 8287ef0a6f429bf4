/* The hooks through which a subject (system under test, subject.h) extends traces and the state. */
#pragma once

#include <stdint.h>

#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"

struct subject_trace {
    /* Subject-defined faults and events.  Each table ends with a zeroed row; subjects may share
     * one. */
    const struct command_info *commands;
    const struct event_info *events;

    /* The JSON fields of header->programs.private_data; see trace/fields.h. */
    const struct json_field *header_fields;
    /* Returns true if a header, read with header_fields, belongs to this subject.  If the hook is
     * NULL, a header matches when programs.command equals the subject's name. */
    bool (*matches_header)(const struct trace_header *header);
    /* Returns an error message if a header of this subject is inconsistent, or NULL. */
    const char *(*check_header)(const struct trace_header *header);

    /* Initializes state->private_data, after the rest of the state. */
    void (*init_state)(struct state *state, const struct trace_header *header);
    /* Applies each event, before the rest of the state is updated. */
    void (*apply_event)(struct state *state, const struct event *event);
    /* Called after each event that may have changed the leaders or the connectivity. */
    void (*leaders_changed)(struct state *state, const struct event *event);
    /* Corrects the role-based availability with the subject's own measurements. */
    void (*adjust_availability)(const struct state *state, int64_t now_us,
                                struct availability *out);
    /* Returns the source of the run's metrics, or NULL to use the roles. */
    const struct summary_source *(*summary_source)(const struct state *state);
    /* Returns the measurements of the user's application. */
    struct app_summary (*measure_app)(const struct state *state);
    /* Implements state_reflects_command() for a subject-defined command. */
    bool (*reflects_command)(const struct state *state, const struct command *command);
    /* Returns the effect on `leader` of a subject-defined command that has been applied. */
    enum fault_effect (*effect_on_leader)(const struct state *state, const struct command *command,
                                          uint8_t leader);
};

/* Returns the subject's hooks, or an empty table. */
static inline const struct subject_trace *subject_trace_of(const struct subject *subject) {
    static const struct subject_trace empty;
    return subject->trace != NULL ? subject->trace : &empty;
}

/* Return the nth command or event, including subject-defined ones; NULL after the last. */
const struct command_info *subjects_command_at(int n);
const struct event_info *subjects_event_at(int n);
