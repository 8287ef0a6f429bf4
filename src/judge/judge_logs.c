/* Judges a trace made from the log files of a cluster.  Events that were only inferred never
 * cause a violation, which leaves two properties:
 *
 * S1 (election safety), where a leader needs a majority: it is broken if two members have each
 * logged that they won the same term.
 *
 * S2 (single leader): it is broken if by their own lines two leaders could act at once,
 * however their clocks differ.
 *
 * LOGGED_TWO_ACT says that event->node and other_member provably could both act, and
 * LOGGED_TWO_MAY that they may have.  judge_safety_lead() records that a node has led a term, and
 * returns the others that have.  names_fit() makes the members' names for display, in at most the
 * given width.  header.logs.term is the system's own word for a term.  A property's `runs` has a
 * bit for each kind of run in which it is judged.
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

/* Reports the violations that one event of the logs proves. */
void judge_logs_event(struct monitor *monitor, const struct event *event) {
    const struct logged *logged = &event->logged;
    struct names names;
    if (event->kind != EVENT_LOG || event->node >= NODES_MAX)
        return;

    /* These flags are for judge_logs_unjudged().  A suspicion counts even if it is inferred. */
    monitor->logs.suspected |= logged->what == LOGGED_TWO_MAY;
    if (logged->inferred)
        return;

    /* S2 (single leader): the analysis of the logs has proven that two could act at once. */
    if (logged->what == LOGGED_TWO_ACT && event->other_member < NODES_MAX) {
        monitor->logs.proven = true;
        names_fit(&names, &monitor->header, NAME_BYTES - 1);
        struct text text =
            violations_add(&monitor->found, PROPERTY_S2, "%s and %s can both act for ",
                           names.of[event->other_member], names.of[event->node]);
        duration_range_describe(logged_duration(event), &text);
    }

    /* S1 (election safety) counts only lines in which a member itself says that it won a term. */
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

/* Lists what the logs could not decide: the properties that need running nodes, S1 (election
 * safety) if no member has logged a win, and S2 (single leader) if two leaders are suspected
 * but not proven.  N1 (program) is about running a program, so it does not apply at all. */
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
