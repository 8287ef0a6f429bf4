/* Formats hints from the observations of program_checker.c. */
#include "core/checker/hints.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/checker/program_checker.h"
#include "core/checker/monitor.h"
#include "core/trace/header.h"

bool hint_misnamed_role(const struct monitor *monitor, struct text *out) {
    if (monitor->state.elections > 0 || monitor->programs.misnamed_role[0] == '\0')
        return false;
    text_appendf(
        out,
        "a node reports the role \"%s\", but only the role \"leader\" is recognized as leadership",
        monitor->programs.misnamed_role);
    return true;
}

/* Explains how to specify the voters, if non-voting nodes may be the reason that no leader was
 * elected. */
static bool hint_non_voters(const struct monitor *monitor, struct text *out) {
    const struct node_set never_candidates =
        set_minus(monitor->programs.suspected_non_voters, monitor->programs.past_candidates);
    if (set_is_empty(never_candidates))
        return false;

    text_appendf(out,
                 "%s never ran for leader; if not every node votes, specify the voters: --set "
                 "voters=NODES, or the role \"learner\"",
                 short_names(never_candidates).data);
    return true;
}

/* Explains that an election without a quorum has two leaders during a partition. */
static bool hint_overlap(const struct monitor *monitor, struct text *out) {
    if (!monitor->programs.overlap_was_partitioned || !monitor->programs.elects_without_majority)
        return false;

    text_append(out, "an election without a quorum has two leaders during a partition; use "
                     "--overlap DUR to allow this for up to DUR");
    return true;
}

/* Names the usual fix for a failure to recover under a one-way or partial partition (Ongaro's
 * thesis, sections 6.2 and 9.6). */
static bool hint_partition(const struct monitor *monitor, struct text *out) {
    if (monitor->programs.stuck_partition == STUCK_ONE_WAY)
        text_append(out, "no progress under a one-way partition: see check-quorum");
    if (monitor->programs.stuck_partition == STUCK_PARTIAL)
        text_append(out, "no progress under a partial partition: see check-quorum and pre-vote");
    return monitor->programs.stuck_partition != STUCK_NONE;
}

bool hint_for_program(const struct monitor *monitor, struct text *out) {
    enum { TYPES_SHOWN = 4 };
    if (hint_misnamed_role(monitor, out) ||
        (monitor->state.elections > 0 && hint_partition(monitor, out)) ||
        hint_non_voters(monitor, out) || hint_overlap(monitor, out))
        return true;

    const struct trace_verdict *verdict = &monitor->verdict;
    const char *type = monitor->header.programs.leader_sends;
    const bool has_option = type[0] != '\0';

    /* Leader detection works if the given type was sent or, without the option, if a node reported
     * its state. */
    const bool can_detect_leader =
        has_option ? monitor_has_sent(monitor, type) : monitor->programs.has_reports;
    if (can_detect_leader || verdict->type_count == 0 ||
        !monitor->state.subject->speaks_node_protocol)
        return false;

    if (has_option)
        text_appendf(out, "no node sends `%s`; the types sent are ", type);
    else
        text_append(out, "no node reports its role; a Maelstrom node needs --set leader-sends=");

    for (int i = 0; i < verdict->type_count && i <= TYPES_SHOWN; i++) {
        text_appendf(out, "%s%s", i > 0 ? ", " : "",
                     i < TYPES_SHOWN ? verdict->type[i].name : "...");
    }

    if (has_option)
        text_append(out, ": check `leader-sends`");
    return true;
}
