/* What the rules of a system say about its timing and its quorum. */
#include "logs/analyse/timing.h"

#include "base/time.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"

struct span timing_delay(const struct analysis *analysis, const struct delay *delay) {
    const int64_t least_us = analysis->timeout.from_us * delay->least.permille / 1000;
    const int64_t most_us = analysis->timeout.to_us * delay->most.permille / 1000;
    return (struct span){ time_max(0, least_us + delay->least.plus_us),
                          time_max(0, most_us + delay->most.plus_us) };
}

int64_t timing_beat_interval_us(const struct analysis *analysis, const struct entry *beat) {
    const uint32_t times = beat->fact->times;
    const int64_t seen_us = times > 2 ? (beat->last_us - beat->at.from_us) / (times - 1) : 0;
    return seen_us >= analysis->system->heartbeat_us / 3 ? seen_us : analysis->system->heartbeat_us;
}

int64_t timing_suspicion_lasts_us(const struct analysis *analysis) {
    return time_max(EXPIRES_US, 3 * timing_delay(analysis, &analysis->system->silence).to_us);
}

int64_t timing_notices_within_us(const struct analysis *analysis) {
    const struct log_system *system = analysis->system;
    int64_t within_us = system->heartbeat_us * 5 / 2;
    for (int i = 0; i < system->rule_count; i++) {
        const struct log_rule *rule = &system->rules[i];
        if ((rule->means & MEANS(DOWN)) != 0 && rule->delay.given)
            within_us = time_max(within_us, timing_delay(analysis, &rule->delay).to_us + US_PER_S);
    }

    return within_us > 0 ? within_us : TIME_NEVER;
}

int timing_quorum_loss(const struct analysis *analysis) {
    int voters = 0;
    for (uint8_t i = 0; i < analysis->members; i++)
        voters += analysis->system->leading != LEADS_WATCHED || analysis->member[i].has_log;
    return voters < 3 ? 2 : (voters + 1) / 2;
}
