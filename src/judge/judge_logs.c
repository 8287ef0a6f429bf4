/* Judges a trace made from log files.  Inferred events never cause a violation, which leaves:
 *   S1  where a leader needs a majority: two members have each logged that they won the same term
 *   S2  by their own lines two leaders could act at once, however their clocks differ
 */
#include "judge/judge_logs.h"

#include "base/node.h"
#include "base/text.h"
#include "judge/judge_safety.h"
#include "judge/monitor.h"
#include "judge/unjudged.h"
#include "judge/violations.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "trace/property.h"
#include "trace/term.h"

void judge_logs_event(struct monitor *monitor, const struct event *event) {
    const struct logged *logged = &event->logged;
    struct names names;
    if (event->kind != EVENT_LOG || event->node >= NODES_MAX)
        return;

    monitor->logs.suspected |= logged->what == LOGGED_TWO_MAY;
    if (logged->inferred)
        return;

    if (logged->what == LOGGED_TWO_ACT && event->other_member < NODES_MAX) {
        monitor->logs.proven = true;
        names_fit(&names, &monitor->header, NAME_BYTES - 1);
        struct text text =
            violations_add(&monitor->found, PROPERTY_S2, "%s and %s can both act for ",
                           names.of[event->other_member], names.of[event->node]);
        duration_range_describe(logged_duration(event), &text);
    }

    if (!logged->own_term || !monitor->header.logs.majority || event->term == TERM_NONE)
        return;

    monitor->logs.any_won = true;
    const struct node_set rivals = judge_safety_lead(&monitor->safety, event->node, event->term);
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (!set_has(rivals, i))
            continue;
        names_fit(&names, &monitor->header, NAME_BYTES - 1);
        violations_add(&monitor->found, PROPERTY_S1, "%s has won %s %u, and so had %s",
                       names.of[event->node], monitor->header.logs.term, event->term, names.of[i]);
    }
}

struct unjudged judge_logs_unjudged(const struct monitor *monitor) {
    struct unjudged out = { { UNJUDGED_NOT } };
    for (int i = 0; i < PROPERTY_COUNT; i++) { /* what could be judged if the nodes ran here */
        const unsigned runs = property_info[i].runs;
        const bool of_nodes = (runs & (FOR_PROGRAMS | FOR_SYSTEMS)) != 0 && i != PROPERTY_N1;
        if (of_nodes && (runs & FOR_LOGS) == 0)
            out.why[i] = UNJUDGED_LOGS;
    }

    if (!monitor->logs.any_won)
        out.why[PROPERTY_S1] = monitor->header.logs.majority ? UNJUDGED_WINNERS : UNJUDGED_ALONE;
    if (monitor->logs.suspected && !monitor->logs.proven)
        out.why[PROPERTY_S2] = UNJUDGED_UNPROVEN;
    return out;
}
