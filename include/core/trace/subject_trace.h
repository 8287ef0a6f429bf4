/* What a subject adds to traces, and to the state that their events add up to. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"

struct subject_trace {
    /* Its own faults and events.  Each table ends with a row of zeroes; subjects may share one. */
    const struct command_info *commands;
    const struct event_info *events;

    /* The JSON form of header->programs.own; see trace/fields.h. */
    const struct json_field *header_fields;
    /* Is this header, which was read with those fields, that of one of its runs?  NULL: it is
     * if the run was started with `-- NAME`, the subject's name. */
    bool (*matches_header)(const struct trace_header *header);
    /* Returns what contradicts itself in such a header, or NULL. */
    const char *(*check_header)(const struct trace_header *header);

    /* Sets up state->own; the rest of the state is set up already. */
    void (*begin)(struct state *state, const struct trace_header *header);
    /* Takes each event, before the rest of the state does. */
    void (*fold)(struct state *state, const struct event *event);
    /* Is called after each event that can have changed who leads, or who reaches whom. */
    void (*leaders_changed)(struct state *state, const struct event *event);
    /* Corrects the availability that follows from the roles by what the subject has measured. */
    void (*measure)(const struct state *state, int64_t now_us, struct availability *out);
    /* Returns what the four numbers of this run are measured by, or NULL for the roles. */
    const struct summary_source *(*summary_source)(const struct state *state);
    /* Returns what it has measured of the user's application. */
    struct app_summary (*measure_app)(const struct state *state);
    /* state_reflects() for one of its own commands. */
    bool (*reflects)(const struct state *state, const struct command *command);
    /* What one of its own commands, which has been folded, has done to this leader. */
    enum fault_effect (*effect_on_leader)(const struct state *state, const struct command *command,
                                          uint8_t leader);
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_trace *subject_trace_of(const struct subject *subject) {
    static const struct subject_trace empty;
    return subject->trace != NULL ? subject->trace : &empty;
}

/* Return the nth of all commands or events, those that subjects add included; NULL after the last.
 */
const struct command_info *subjects_command(int n);
const struct event_info *subjects_event(int n);
