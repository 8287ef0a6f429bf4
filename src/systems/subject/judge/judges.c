/* The warnings and hints about a real system or a service. */
#include "systems/subject/judge/judges.h"

#include "core/base/text.h"
#include "core/judge/hints.h"
#include "core/judge/monitor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "systems/subject/judge/idle_faults.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/setup.h"

void system_judge_note_warnings(struct monitor *monitor, const struct event *event) {
    if (system_setup(&monitor->header)->counts_impacts)
        idle_faults_event(&system_monitor(monitor)->idle_faults, &monitor->state, event);

    if (action_went_wrong(event) && state_is_ready(&monitor->state)) {
        struct text warning = text_in(monitor->warning, sizeof monitor->warning);
        text_add(&warning, note_info[NOTE_WARNING].label);
        action_describe_event(event, &warning);
    }
}

bool system_judge_hint(const struct monitor *monitor, struct text *out) {
    if (hint_at_misnamed_role(monitor, out))
        return true;
    if (monitor->warning[0] == '\0')
        return hint_at_voters(monitor, out);

    text_add(out, monitor->warning);
    return true;
}

void system_judge_idle_faults(const struct monitor *monitor, int64_t now_us, struct text *out) {
    idle_faults_describe(&system_monitor(monitor)->idle_faults, now_us, out);
}
