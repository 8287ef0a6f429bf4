/* Parses and generates ring configurations.  See lib_rings.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "core/base/macros.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/trace/property.h"

#include "lib_rings.h"

static bool set_option(struct explore_config *config, const char *name, const char *value) {
    const struct {
        const char *name;
        uint8_t *value;
    } numbers[] = {
        { "-n", &config->cluster.node_count },
        { "channel", &config->queue_capacity },
        { "hop-ticks", &config->ticks.hop },
        { "hop-timeout", &config->ticks.hop_timeout },
        { "lease-ticks", &config->ticks.lease },
        { "heartbeat", &config->ticks.heartbeat },
        { "pre-vote-interval", &config->ticks.pre_vote_interval },
        { "vote-timeout", &config->ticks.vote_timeout },
    };
    for (size_t i = 0; i < COUNT_OF(numbers); i++) {
        if (text_equal(name, numbers[i].name))
            return *numbers[i].value = atoi(value), true;
    }
    for (int i = 0; i < BOUND_COUNT; i++) {
        if (text_equal(name, bound_names[i]))
            return config->bound[i] = atoi(value), true;
    }
    for (int i = 0; i < QUORUM_COUNT && text_equal(name, "--quorum"); i++) {
        if (text_equal(value, quorum_table[i].name))
            return config->cluster.policy = i, true;
    }
    for (int i = 0; i < PROPERTY_COUNT && text_equal(name, "property"); i++) {
        if (text_equal(value, property_name(i)))
            return config->properties = 1u << i, true;
    }
    if (text_equal(name, "clocks"))
        return config->has_drift = text_equal(value, "drift");
    if (text_equal(name, "start"))
        return config->has_arbitrary_start = text_equal(value, "any");
    if (!text_equal(name, "--break") || rule_by_name(value) == RULE_COUNT)
        return false;
    config->cluster.broken_rules = rule_set_with(config->cluster.broken_rules, rule_by_name(value));
    return true;
}

bool configure(struct explore_config *config, const char *options, unsigned reductions) {
    *config = (struct explore_config){ .cluster = { .node_count = 3, .policy = QUORUM_ACTIVE },
                                       .queue_capacity = 2,
                                       .max_term_spread = EXPLORE_TERMS_MAX,
                                       .properties = UINT32_MAX,
                                       .reductions = reductions };
    char name[32], value[32];
    for (int used; sscanf(options += strspn(options, " ,"), "%31[^ ,=]%n", name, &used) == 1;
         options += used) {
        if (text_equal(name, "--set"))
            continue;
        if (text_equal(name, "between-ticks")) {
            config->faults_only_between_ticks = true;
            continue;
        }
        if (sscanf(options, "%*[^ =]%*c%31[^ ,]%n", value, &used) == 1 &&
            set_option(config, name, value))
            continue;
        printf("Bail out! %s: no such option, or a bad value\n", name);
        exit(2);
    }
    config->checks_liveness =
        config->cluster.policy != QUORUM_NONE && config->properties >> PROPERTY_RECOVERY & 1;
    return explore_configure(config, EXPLORE_UNIT_US);
}

/* Usually returns a property that the broken rule protects. */
static const char *random_property(struct rng *c, const char *caught, bool has_quorum) {
    static const enum property all[] = { PROPERTY_ELECTION_SAFETY,    PROPERTY_SINGLE_LEADER,
                                         PROPERTY_VOTE_AND_TERM,      PROPERTY_FENCING,
                                         PROPERTY_KNOWN_LEADER,       PROPERTY_QUORUM_CERTIFICATE,
                                         PROPERTY_LEASE_WITHIN_VOTES, PROPERTY_RECOVERY };
    const uint32_t count = has_quorum ? COUNT_OF(all) : 5;
    if (!text_starts_with(caught, "violates"))
        caught = "recovery";
    enum property property = all[rng_below(c, count)];
    for (int tries = 0; tries < 10 && strstr(caught, property_title(property)) == NULL; tries++)
        property = all[rng_below(c, count)];
    return property_name(property);
}

void append_random_ring(struct rng *c, uint32_t nodes, uint32_t faults_max, struct text *out) {
    static const enum quorum_policy policies[] = { QUORUM_MAJORITY, QUORUM_MAJORITY, QUORUM_ACTIVE,
                                                   QUORUM_ACTIVE, QUORUM_NONE };
    const enum quorum_policy policy = policies[rng_below(c, COUNT_OF(policies))];
    text_appendf(out, "-n %u --quorum %s", nodes, quorum_table[policy].name);
    uint8_t bound[BOUND_COUNT] = {};
    for (uint32_t left = 1 + rng_below(c, faults_max); left > 0; left--)
        bound[rng_below(c, 4) == 0 ? BOUND_KILLS : rng_below(c, BOUND_COUNT)]++;
    for (int k = 0; k < BOUND_COUNT; k++) {
        if (bound[k] > 0)
            text_appendf(out, " --set %s=%d", bound_names[k], bound[k]);
    }
    if (rng_below(c, 8) == 0)
        text_append(out, " --set hop-ticks=1");
    if (rng_below(c, 12) == 0)
        text_append(out, " --set clocks=drift");
}

void append_random_flaws(struct rng *c, struct text *out) {
    const char *caught = "violates election safety, single leader, vote and term, lease within "
                         "votes, fencing or recovery";
    for (uint32_t left = rng_below(c, 6); left > 0; left--) {
        const struct rule_info *rule = &rule_table[rng_below(c, RULE_COUNT)];
        text_appendf(out, " --break %s", rule->name);
        caught = rule->symptom;
    }
    if (rng_below(c, 3) == 0)
        text_appendf(out, " --set lease-ticks=%u", 2 + rng_below(c, 5));
    if (rng_below(c, 3) == 0)
        text_appendf(out, " --set vote-timeout=%u", 1 + rng_below(c, 5));
    if (rng_below(c, 5) == 0)
        text_appendf(out, " --set heartbeat=%u", 1 + rng_below(c, 4));
    if (rng_below(c, 5) == 0)
        text_appendf(out, " --set pre-vote-interval=%u", 1 + rng_below(c, 4));
    if (rng_below(c, 8) == 0)
        text_appendf(out, " --set hop-timeout=%u", 1 + rng_below(c, 3));
    text_appendf(out, " --set property=%s",
                 random_property(c, caught, strstr(out->data, "none") == NULL));
}
