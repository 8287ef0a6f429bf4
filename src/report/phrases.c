/* The default report texts.  core/trace/summary.h has the exact rules behind the definitions. */
#include "report/phrases.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/rules.h"
#include "core/election/quorum.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/subject_report.h"

static const struct report_phrases defaults = {
    .definition = {
        [SUMMARY_FAILOVER] =
            "The longest time from a fault on the leader until a lasting leader took over.",
        [SUMMARY_DOWNTIME] =
            "The total time in which no leader could act, after the first election.",
        [SUMMARY_SPLIT_BRAIN] = "The total time in which two nodes could both act as the leader.",
        [SUMMARY_LOST_WRITES] = "Acknowledged writes that are missing later.",
    },
    .harmless_overlap = "At most one of them could commit, so this is not a split brain.",
    .setting = {
        [SETTING_NODES] = "The size of the cluster. Its nodes are called A, B and so on.",
        [SETTING_SEED] = "The seed for all random choices of the test.",
        [SETTING_HOP] = "The time that a message took from one node to another.",
        [SETTING_HEARTBEAT] = "The time between two heartbeats of the leader.",
        [SETTING_LEASE] = "How long a leader could act without new votes.",
        [SETTING_VOTE_TIMEOUT] = "How long a node that had voted would vote for no other.",
        [SETTING_PRE_VOTE_INTERVAL] = "The time between a node's attempts to become the leader.",
        [SETTING_HOP_TIMEOUT] = "How long a node waited for its neighbour before it skipped it.",
        [SETTING_DRIFT] = "The tolerated clock drift, in parts per million.",
        [SETTING_BREAK] = "These rules of the election were switched off on purpose.",
        [SETTING_RING] = "The order in which messages went round the ring.",
        [SETTING_UNSAFE] = "The timers violated the safety inequalities, on purpose.",
        [SETTING_PROGRAM] = "The command that each node ran.",
        [SETTING_NAMES] = "What the program calls node A.",
        [SETTING_LEADER_SENDS] = "A node counted as the leader when it sent such a message.",
        [SETTING_OVERLAP] = ("The test fails if two nodes concurrently lead without durable "
                             "terms, or acknowledge writes, for longer than this."),
        [SETTING_RECOVER] = ("The test fails if no node leads this long after the last fault, or "
                             "if a leader of an older term remains for longer."),
        [SETTING_STABLE] = "The test fails if a leader that reaches a majority loses leadership.",
        [SETTING_MAX_DOWNTIME] = "The test fails if an outage lasts longer than this.",
    },
    .node_part = "a part",
};

void phrases_describe_nodes(const struct trace_header *header, const char *name, struct text *out) {
    text_appendf(out, "This test ran %d node%s of %s%s", header->cluster.node_count,
                 plural(header->cluster.node_count),
                 header->subject->speaks_node_protocol ? "the program " : "", name);
    text_append(out, header->engine == ENGINE_THREADS ? " on one machine, in real time."
                                                      : " in a simulation.");

    if (!set_is_empty(kinds_non_members(&header->programs.kinds))) {
        text_append_char(out, ' ');
        kinds_describe(&header->programs.kinds, out);
        text_append_char(out, '.');
    }
}

static const char *default_name(const struct trace_header *header) {
    return header->programs.command[0] != '\0' ? header->programs.command : "the built-in election";
}

static const char *explain_quorum(enum quorum_policy policy) {
    if (policy == QUORUM_NONE)
        return "A node could lead without any votes.";
    return policy == QUORUM_ACTIVE ? "A leader needed the votes of a majority of the live nodes."
                                   : "A leader needed the votes of a majority of all nodes.";
}

struct report_phrases phrases_of(const struct trace_header *header) {
    const struct subject_report *report = subject_report_of(header->subject);
    struct report_phrases self = defaults;
    struct text description = text_init(self.description, sizeof self.description);
    text_copy(self.name, sizeof self.name, default_name(header));
    phrases_describe_nodes(header, self.name, &description);

    if (programs_are_multi_primary(&header->programs)) {
        self.definition[SUMMARY_FAILOVER] =
            "Every node that accepts writes is a primary, so there is no failover.";
        self.definition[SUMMARY_SPLIT_BRAIN] =
            "The total time in which partitioned primaries both acknowledged writes.";
    }

    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        self.check[property] = property_info(property)->help;

    self.setting[SETTING_QUORUM] = explain_quorum(header->cluster.policy);
    if (!header->subject->has_known_rules)
        self.setting[SETTING_RING] = NULL;

    if (report->customize_phrases != NULL)
        report->customize_phrases(header, &self);
    return self;
}

void phrases_append_broken_rules(const struct trace_header *header, struct text *out) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        if (rule_is_broken(header->cluster.broken_rules, rule))
            text_appendf(out, ", with the rule %s switched off", rule_table[rule].name);
    }
}
