/* What the rules of a system say about its timing and its quorum. */
#include "logs/analyse/timing.h"

#include "base/time.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"

enum {
    /* A line that misses the leader stays valid at least this long.
     * Case: Consul, Nomad or Vault, tests/logs/series/nomad "only A". */
    SUSPICION_LASTS_US = 30000000,
    /* A leader may log that it gives up this much later than its rule says.
     * Case: Kubernetes leases, tests/logs/series/kubernetes. */
    GIVES_UP_LATE_US = 1000000,
};

struct span timing_delay(const struct analysis *analysis, const struct delay *delay) {
    const int64_t least_us = analysis->timeout.from_us * delay->least.permille / 1000;
    const int64_t most_us = analysis->timeout.to_us * delay->most.permille / 1000;
    return (struct span){ time_max(0, least_us + delay->least.plus_us),
                          time_max(0, most_us + delay->most.plus_us) };
}

int64_t timing_heartbeat_interval_us(const struct analysis *analysis,
                                     const struct entry *heartbeat) {
    const uint32_t lines = heartbeat->fact->times;
    const int64_t usual_us = analysis->system->heartbeat_us;

    /* The interval can be configured, so three lines or more count for more than the rules.  A
     * burst of lines does not.
     * Case: Patroni, tests/transcripts/logs_story.txt "What members call themselves counts for". */
    const int64_t seen_us =
        lines > 2 ? (heartbeat->last_us - heartbeat->at.from_us) / (lines - 1) : 0;
    return seen_us >= usual_us / 3 ? seen_us : usual_us;
}

int64_t timing_suspicion_lasts_us(const struct analysis *analysis) {
    /* In a slow system it lasts for three elections.
     * Case: Consul, Nomad or Vault, tests/logs/series/nomad "only A". */
    const int64_t election_us = timing_delay(analysis, &analysis->system->silence).to_us;
    return time_max(SUSPICION_LASTS_US, 3 * election_us);
}

int64_t timing_notices_within_us(const struct analysis *analysis) {
    const struct log_system *system = analysis->system;

    /* A leader that logs at a fixed interval may skip one turn while it waits for an answer.
     * Case: Patroni, tests/logs/series/patroni4. */
    int64_t within_us = system->heartbeat_us * 5 / 2;

    for (int i = 0; i < system->rule_count; i++) {
        const struct log_rule *rule = &system->rules[i];
        if ((rule->means & MEANS(DOWN)) == 0 || !rule->delay.given)
            continue;

        const int64_t gives_up_us = timing_delay(analysis, &rule->delay).to_us;
        within_us = time_max(within_us, gives_up_us + GIVES_UP_LATE_US);
    }

    return within_us > 0 ? within_us : TIME_NEVER;
}

int timing_quorum_loss(const struct analysis *analysis) {
    /* Where watchers choose the leader, a member that is only mentioned need not have a vote.
     * Case: Redis with Sentinel, tests/transcripts/logs_special.txt
     * "Servers that are only mentioned". */
    const bool watched = analysis->system->leading == LEADS_WATCHED;
    int voters = 0;
    for (uint8_t i = 0; i < analysis->members; i++)
        voters += !watched || analysis->member[i].has_log;

    /* If fewer than three members are known, the logs show only a part of the cluster.
     * Case: NATS JetStream, tests/logs/cases/nats-5065. */
    return voters < 3 ? 2 : (voters + 1) / 2;
}

int64_t timing_failover_us(const struct analysis *analysis) {
    return timing_delay(analysis, &analysis->system->silence).to_us + FAILOVER_MARGIN_US;
}
