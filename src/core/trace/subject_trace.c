/* Lists the commands and events of all subjects.  A table that neighbours share counts once. */
#include "core/trace/subject_trace.h"

#include <stddef.h>

#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"

const struct command_info *subjects_command(int nth) {
    const struct command_info *listed = NULL;
    int index = COMMAND_OWN;
    if (nth < index)
        return &command_info[nth];

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct command_info *row = subject_trace_of(*each)->commands;
        if (row == NULL || row == listed)
            continue;

        for (listed = row; row->word != NULL; row++) {
            if (index++ == nth)
                return row;
        }
    }

    return NULL;
}

const struct event_info *subjects_event(int nth) {
    const struct event_info *listed = NULL;
    int index = EVENT_OWN;
    if (nth < index)
        return &event_info[nth];

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct event_info *row = subject_trace_of(*each)->events;
        if (row == NULL || row == listed)
            continue;

        for (listed = row; row->name != NULL; row++) {
            if (index++ == nth)
                return row;
        }
    }

    return NULL;
}
