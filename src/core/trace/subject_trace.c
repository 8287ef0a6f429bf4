/* Enumerates the commands and events of all subjects.  A table shared by adjacent subjects counts
 * once. */
#include "core/trace/subject_trace.h"

#include <stddef.h>

#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"

const struct command_info *subjects_command_at(int n) {
    const struct command_info *listed = NULL;
    int index = COMMAND_CUSTOM;
    if (n < index)
        return &command_info[n];

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct command_info *row = subject_trace_of(*each)->commands;
        if (row == NULL || row == listed)
            continue;

        for (listed = row; row->keyword != NULL; row++) {
            if (index++ == n)
                return row;
        }
    }

    return NULL;
}

const struct event_info *subjects_event_at(int n) {
    const struct event_info *listed = NULL;
    int index = EVENT_CUSTOM;
    if (n < index)
        return &event_info[n];

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct event_info *row = subject_trace_of(*each)->events;
        if (row == NULL || row == listed)
            continue;

        for (listed = row; row->name != NULL; row++) {
            if (index++ == n)
                return row;
        }
    }

    return NULL;
}
