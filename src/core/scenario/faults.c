/* The fault templates that need only the common commands. */
#include "core/scenario/faults.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"

/* The weights favour the faults that found bugs fastest in several election algorithms, such as
 * pausing a node while its messages are held, so that it resumes with stale state.  Changing the
 * entries, their order or their weights changes the faults of every seed. */
static const struct fault_template common[] = {
    { "kill", "kill {target}", "revive all", .family = FAMILY_RESTART, .classes = SURVIVES(RESTART),
      .traits = TRAIT_FORCES_FAILOVER | TRAIT_REPAIR_OPTIONAL | TRAIT_MILD,
      .stage_weight = { 1, 2 } },
    { "crash", "crash {target}", "revive all", .family = FAMILY_RESTART,
      .classes = SURVIVES(RESTART), .traits = TRAIT_FORCES_FAILOVER | TRAIT_REAL_TIME,
      .description = "kill -9 of its processes; its peers notice" },
    { "shutdown", "shutdown {target}", "revive all", .family = FAMILY_RESTART,
      .traits = TRAIT_FORCES_FAILOVER | TRAIT_REAL_TIME,
      .description = "a graceful shutdown, with SIGTERM" },
    { "restart", "kill {target}", "revive all", .family = FAMILY_RESTART,
      .classes = SURVIVES(RESTART), .traits = TRAIT_SIMULATED | TRAIT_BRIEF,
      .stage_weight = { 2, 1 }, .companion_weight = { 8, 44 } },
    { "kill-mid-answer", "kill {target} mid-answer", "revive all", .family = FAMILY_RESTART,
      .classes = SURVIVES(RESTART), .traits = TRAIT_PROGRAMS, .stage_weight = { 1, 0 },
      .companion_weight = { 32, 3 } },

    { "isolate", "isolate {target}", "heal", .family = FAMILY_PARTITION,
      .classes = SURVIVES(PARTITION), .traits = TRAIT_FORCES_FAILOVER | TRAIT_REPAIR_OPTIONAL,
      .stage_weight = { 2, 3 } },
    { "unplug", "unplug {target}", "heal", .family = FAMILY_PARTITION,
      .traits = TRAIT_FORCES_FAILOVER | TRAIT_REAL_TIME,
      .description = "its cable is pulled: eth0 has no carrier" },
    { "cut-outbound", "cut {target} > all", "heal", .family = FAMILY_PARTITION,
      .classes = SURVIVES(PARTITION), .traits = TRAIT_REPAIR_OPTIONAL | TRAIT_TARGET_NOT_ALL,
      .stage_weight = { 1, 1 } },
    { "cut-inbound", "cut all > {target}", "heal", .family = FAMILY_PARTITION,
      .classes = SURVIVES(PARTITION), .traits = TRAIT_REPAIR_OPTIONAL | TRAIT_TARGET_NOT_ALL,
      .stage_weight = { 1, 1 } },
    { "minority", "partition minority | majority", "heal", .family = FAMILY_PARTITION,
      .classes = SURVIVES(PARTITION), .traits = TRAIT_FIXED_TARGET | TRAIT_REPAIR_OPTIONAL,
      .min_peers = 3, .stage_weight = { 10, 12 } },
    /* With four nodes, this is the even split. */
    { "pair", "partition {target} next", "heal", .family = FAMILY_PARTITION,
      .classes = SURVIVES(PARTITION), .traits = TRAIT_SIMULATED | TRAIT_REPAIR_OPTIONAL,
      .stage_weight = { 4, 6 } },

    { "pause", "pause {target}", "resume all", .family = FAMILY_PAUSE, .classes = SURVIVES(PAUSE),
      .traits = TRAIT_FORCES_FAILOVER, .stage_weight = { 10, 6 }, .companion_weight = { 1, 1 } },

    /* Node names cover the links that selectors cannot express; many systems break ties by name. */
    { "cut-next", "cut leader next", "heal", .family = FAMILY_LINK, .classes = SURVIVES(PARTITION),
      .traits = TRAIT_FIXED_TARGET | TRAIT_REPAIR_OPTIONAL, .min_peers = 2,
      .stage_weight = { 1, 1 }, .companion_weight = { 2, 2 } },
    { "cut-link", "cut {from} {to}", "heal", .family = FAMILY_LINK, .classes = SURVIVES(PARTITION),
      .traits = TRAIT_FIXED_TARGET | TRAIT_REPAIR_OPTIONAL, .stage_weight = { 5, 1 },
      .description = "one link fails: cut A B, or cut A > B for one direction",
      .menu_command = "cut {target} " },
    { "cut-one-way", "cut {from} > {to}", "heal", .family = FAMILY_LINK,
      .classes = SURVIVES(PARTITION),
      .traits = TRAIT_FIXED_TARGET | TRAIT_REPAIR_OPTIONAL | TRAIT_ONE_WAY,
      .stage_weight = { 1, 1 } },

    { "resign", "resign leader", "", .family = FAMILY_SWITCHOVER,
      .traits = TRAIT_FIXED_TARGET | TRAIT_MILD, .stage_weight = { 0, 4 },
      .companion_weight = { 14, 32 }, .description = "the leader hands over, without a timeout",
      .menu_command = "resign {leader}" },

    { "delay", "delay 0.2P {target} > all", "delay 0ms", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY), .traits = TRAIT_TARGET_NOT_ALL, .stage_weight = { 1, 1 },
      .description = "all links: each message takes longer", .menu_command = "delay 250ms" },
    { "loss", "loss 30 {target} > all", "loss 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(LOSS), .traits = TRAIT_TARGET_NOT_ALL, .stage_weight = { 1, 1 },
      .description = "all links: 10% of the messages are lost", .menu_command = "loss 10" },
    { "duplicate", "duplicate 30 {target} > all", "duplicate 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DUPLICATE), .traits = TRAIT_TARGET_NOT_ALL,
      .description = "all links: 10% arrive twice", .menu_command = "duplicate 10" },
    { "reorder", "reorder 30 {target} > all", "reorder 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(REORDER), .traits = TRAIT_TARGET_NOT_ALL, .stage_weight = { 1, 1 },
      .description = "all links: 10% are reordered", .menu_command = "reorder 10" },
    { "duplicate-all", "duplicate 100", "duplicate 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DUPLICATE), .traits = TRAIT_SIMULATED | TRAIT_FIXED_TARGET,
      .companion_weight = { 24, 2 } },
    { "loss-inbound", "loss 70 all > {target}", "loss 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(LOSS), .traits = TRAIT_SIMULATED | TRAIT_TARGET_NOT_ALL,
      .stage_weight = { 1, 1 } },
    { "delay-inbound", "delay 0.5P all > {target}", "delay 0ms", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY), .traits = TRAIT_SIMULATED | TRAIT_TARGET_NOT_ALL,
      .stage_weight = { 2, 7 } },
    { "slow-links", "delay 0.1P", "delay 0ms", .family = FAMILY_NETWORK, .classes = SURVIVES(DELAY),
      .traits = TRAIT_SIMULATED | TRAIT_FIXED_TARGET },
    { "slower-links", "delay 0.25P", "delay 0ms", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY), .traits = TRAIT_SIMULATED | TRAIT_FIXED_TARGET },
    { "lossy-links", "loss 15\nreorder 30", "loss 0\nreorder 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(LOSS) | SURVIVES(REORDER),
      .traits = TRAIT_SIMULATED | TRAIT_FIXED_TARGET },
    /* Messages sent during this fault are overtaken by all later ones. */
    { "overtaking", "delay 1.5P\nreorder 100", "delay 0ms\nreorder 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY) | SURVIVES(REORDER), .traits = TRAIT_SIMULATED | TRAIT_BRIEF,
      .companion_weight = { 2, 2 } },

    { "hung-disk", "disk {target} hangs", "disk all works", .family = FAMILY_DISK,
      .classes = SURVIVES(SLOW_DISK) | SURVIVES(PAUSE), .stage_weight = { 1, 1 },
      .companion_weight = { 2, 2 }, .description = "each sync to its disk hangs" },
    { "slow-disk", "disk {target} slow 1s", "disk all works", .family = FAMILY_DISK,
      .classes = SURVIVES(SLOW_DISK), .description = "each sync to its disk takes a second" },
    { "full-disk", "disk {target} full", "disk all works\nrevive all", .family = FAMILY_DISK,
      .classes = SURVIVES(DISK_FAILURE), .traits = TRAIT_DESTRUCTIVE, .companion_weight = { 3, 3 },
      .description = "writes that need space fail" },
    { "failing-disk", "disk {target} fails", "disk all works\nrevive all", .family = FAMILY_DISK,
      .classes = SURVIVES(DISK_FAILURE), .traits = TRAIT_DESTRUCTIVE, .stage_weight = { 2, 2 },
      .companion_weight = { 8, 8 }, .description = "nothing can be synced to its disk" },
    { "wipe", "wipe {target}\ncrash {target}", "revive all", .family = FAMILY_WIPE,
      .classes = SURVIVES(WIPE) | SURVIVES(RESTART), .traits = TRAIT_DESTRUCTIVE,
      .description = "its next start finds an empty disk", .menu_command = "wipe {target}" },
    { "brief-wipe", "wipe {target}\nkill {target}", "revive all", .family = FAMILY_WIPE,
      .classes = SURVIVES(WIPE) | SURVIVES(RESTART),
      .traits = TRAIT_DESTRUCTIVE | TRAIT_SIMULATED | TRAIT_BRIEF, .stage_weight = { 1, 1 },
      .companion_weight = { 20, 20 } },

    { "clock-forward", "clock {target} +{step}", "clock all resync", .family = FAMILY_CLOCK,
      .classes = SURVIVES(CLOCK_STEP), .stage_weight = { 1, 1 }, .companion_weight = { 10, 10 },
      .description = "its clock jumps forward" },
    { "clock-back", "clock {target} -{step}", "clock all resync", .family = FAMILY_CLOCK,
      .classes = SURVIVES(CLOCK_STEP), .stage_weight = { 4, 4 }, .companion_weight = { 5, 5 },
      .description = "its clock jumps back" },

    { "hold-paused", "hold {target} all\npause {target}", "heal\nresume all", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION) | SURVIVES(PAUSE), .traits = TRAIT_PROGRAMS,
      .stage_weight = { 24, 52 } },
    { "hold-cut-paused", "hold {target} > all\ncut all > {target}\npause {target}",
      "heal\nresume all", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION) | SURVIVES(PAUSE), .traits = TRAIT_PROGRAMS,
      .stage_weight = { 9, 9 } },
    { "hold", "hold {target} all", "heal", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION), .traits = TRAIT_PROGRAMS,
      .stage_weight = { 2, 2 } },
    { "hold-outbound", "hold {target} > all", "heal", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION), .traits = TRAIT_PROGRAMS,
      .stage_weight = { 2, 2 } },
    { "hold-inbound", "hold all > {target}", "heal", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION), .traits = TRAIT_PROGRAMS,
      .stage_weight = { 30, 8 } },
    { "hold-cut", "hold {target} > all\ncut all > {target}", "heal", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION), .traits = TRAIT_PROGRAMS,
      .stage_weight = { 2, 2 } },
    { "hold-link", "hold {from} > {to}", "heal", .family = FAMILY_HOLD,
      .classes = SURVIVES(DELAY) | SURVIVES(PARTITION),
      .traits = TRAIT_PROGRAMS | TRAIT_FIXED_TARGET, .stage_weight = { 4, 1 } },
    /* A stage that only repairs the previous fault. */
    { "nothing", "", "", .family = FAMILY_HOLD,
      .traits = TRAIT_SIMULATED | TRAIT_FIXED_TARGET | TRAIT_MILD, .stage_weight = { 3, 3 } },

    { "slow-clock", "drift all {drift}\ndrift {target} -{drift}", "drift all 0",
      .family = FAMILY_DRIFT, .classes = SURVIVES(DRIFT), .traits = TRAIT_SIMULATED | TRAIT_MILD,
      .companion_weight = { 2, 2 } },
    { "fast-clock", "drift all -{drift}\ndrift {target} {drift}", "drift all 0",
      .family = FAMILY_DRIFT, .classes = SURVIVES(DRIFT), .traits = TRAIT_SIMULATED | TRAIT_MILD,
      .companion_weight = { 1, 1 }, .description = "its clock runs 2% too fast",
      .menu_command = "drift {target} 2%" },
    { "tell", "tell {target} {message}", "", .family = FAMILY_TELL, .traits = TRAIT_PROGRAMS,
      .companion_weight = { 15, 70 } },
    { "slow-network", "delay {latency}", "delay 0ms", .family = FAMILY_LATENCY,
      .classes = SURVIVES(DELAY), .traits = TRAIT_PROGRAMS | TRAIT_FIXED_TARGET },
};

const struct fault_template *fault_template_at(const struct subject *subject, int nth) {
    const struct fault_template *custom = subject_scenario_of(subject)->faults;
    int index = (int)COUNT_OF(common);
    if (nth < index)
        return &common[nth];

    for (; custom != NULL && custom->name != NULL; custom++) {
        if (index++ == nth)
            return custom;
    }

    return NULL;
}

const struct fault_template *fault_template_by_name(const struct subject *subject,
                                                    const char *name) {
    for (int i = 0;; i++) {
        const struct fault_template *fault = fault_template_at(subject, i);
        REQUIRE(fault != NULL);
        if (text_equal(fault->name, name))
            return fault;
    }
}

bool fault_template_applies_to(const struct fault_template *self, const struct subject *subject) {
    if (fault_template_has_trait(self, TRAIT_PROGRAMS))
        return subject->speaks_node_protocol;
    return !fault_template_has_trait(self, subject->runs_in_real_time ? TRAIT_SIMULATED
                                                                      : TRAIT_REAL_TIME);
}

/* Returns the value of the placeholder at the start of `at`, or NULL. */
static const char *param_at(const struct fault_params *self, const char *at) {
    const struct {
        const char *name, *value;
    } params[] = {
        { "{target}", self->target },   { "{leader}", self->leader },
        { "{from}", self->from },       { "{to}", self->to },
        { "{step}", self->clock_step }, { "{drift}", self->drift },
        { "{slack}", self->slack },     { "{message}", self->message },
        { "{latency}", self->latency },
    };

    for (size_t i = 0; i < COUNT_OF(params); i++) {
        if (text_starts_with(at, params[i].name))
            return params[i].value;
    }

    return NULL;
}

bool fault_params_expand(const struct fault_params *self, const char *statements,
                         const char *separator, struct text *out) {
    for (const char *at = statements; *at != '\0'; at++) {
        if (*at == '{') {
            const char *value = param_at(self, at);
            if (value == NULL)
                return false;

            text_append(out, value);
            at += strcspn(at, "}");
        } else if (*at == '\n') {
            text_append(out, separator);
        } else {
            text_append_char(out, *at);
        }
    }

    return true;
}
