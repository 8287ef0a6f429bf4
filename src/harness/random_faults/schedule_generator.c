/* Generates fault schedules by rejection sampling.
 *
 * Each seed enables only some fault families (Groce et al., "Swarm Testing", ISSTA 2012), so that
 * the same fault often occurs twice, and rare faults are not crowded out by common ones.
 *
 * A test of a slow system runs only a dozen seeds, too few to leave the common faults to chance.
 * So each of the first seeds starts with one of them.
 *
 * Simulated runs get the same episodes, but most of their seeds use stages, which need a tenth of
 * the messages.  Most bugs need only two or three changes of which node runs, each at the right
 * step (Burckhardt et al., "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs",
 * ASPLOS 2010).  A change at a random time seldom hits that step.
 */
#include "harness/random_faults/schedule_generator.h"

#include "harness/random_faults/schedule.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/election/quorum.h"
#include "core/scenario/faults.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"

#define TARGET(symbol) (1u << TARGET_##symbol)

/* A system with this action needs an operator after it loses its majority. */
#define ACTION_NAME_BOOTSTRAP "bootstrap"

enum {
    FAULTS_MIN = 3,
    EPISODE_FAULTS_MAX = 3,
    BRIEF_MAX_TENTHS = 7,
    LONG_MIN_TENTHS = 15,
    LONG_MAX_TENTHS = 25,
    DRAWS_MAX = 400,      /* per fault; the second half draws from all families */
    EPISODES_ONE_IN = 16, /* one in this many seeds of a program uses episodes */
    OUTAGES_ONE_IN = 47,
    OUTAGE_MIN_TENTHS = 100,
    OUTAGE_MAX_TENTHS = 500,
    STABILITY_ONE_IN = 3,
    SLOW_ELECTIONS_ONE_IN = 5,
    SLOW_FAILOVERS = 2,
    SLOW_FLAPPING_ONE_IN = 7,
    SLOW_STAGES_ONE_IN = 13,
    SCATTERED_ONE_IN = 2, /* built-in election only */
    SCATTERED_FAULTS = 8,
    RECOVERY_TENTHS = 35,
};

/* ---- applicable faults ---- */

static int count_members(const struct trace_header *header) {
    return header->cluster.node_count - system_setup(header)->store_node_count -
           set_count(kinds_non_members(&header->programs.kinds));
}

static unsigned targets_of_run(const struct trace_header *header) {
    static const unsigned of_kind[KIND_COUNT] = { [KIND_WITNESS] = TARGET(WITNESS),
                                                  [KIND_MONITOR] = TARGET(MONITOR),
                                                  [KIND_ARBITER] = TARGET(ARBITER),
                                                  [KIND_PROXY] = TARGET(PROXY) };
    unsigned targets = TARGET(LEADER) | TARGET(ALL);
    targets |= count_members(header) >= 2 ? TARGET(NEXT) : 0;
    targets |= count_members(header) >= 3 ? TARGET(OTHERS) : 0;
    targets |= count_members(header) >= 5 ? TARGET(MINORITY) : 0;
    targets |= system_setup(header)->store_node_count >= 1 ? TARGET(STORE) : 0;
    targets |= system_setup(header)->store_node_count >= 2 ? TARGET(STORE_LEADER) : 0;

    for (enum kind kind = 0; kind < KIND_COUNT; kind++)
        targets |= set_is_empty(header->programs.kinds.declared[kind]) ? 0 : of_kind[kind];
    return targets;
}

/* Returns true if the run has the nodes that the template names, and they communicate. */
static bool untargeted_fault_applies(const struct fault_template *definition,
                                     const struct trace_header *header) {
    const int store_nodes = system_setup(header)->store_node_count;
    if (fault_template_has_trait(definition, TRAIT_REPLICATED_STORE))
        return store_nodes > 1;
    if (definition->min_peers > 0)
        return store_nodes == 0 && count_members(header) >= definition->min_peers;
    return store_nodes != 1;
}

static unsigned targets_of_template(const struct fault_template *definition,
                                    const struct trace_header *header) {
    const bool is_disk_fault =
        definition->family == FAMILY_DISK || definition->family == FAMILY_WIPE;
    if (definition->based_on != NULL || fault_template_has_trait(definition, TRAIT_NOT_RANDOM) ||
        !fault_template_applies_to(definition, header->subject))
        return 0;
    if (fault_template_has_trait(definition, TRAIT_FIXED_TARGET))
        return untargeted_fault_applies(definition, header) ? TARGET(LEADER) : 0;

    /* A service keeps its lock on the store's disk, and only the store has a manager or server. */
    const bool is_component_fault =
        definition->family == FAMILY_MANAGER || definition->family == FAMILY_SERVER;
    if ((is_disk_fault || is_component_fault) && system_setup(header)->store_node_count > 0)
        return system_setup(header)->store_node_count > 1 ? TARGET(STORE_LEADER) : TARGET(STORE);
    if (fault_template_has_trait(definition, TRAIT_DESTRUCTIVE))
        return count_members(header) >= 3 ? TARGET(LEADER) | TARGET(NEXT) : 0;

    return targets_of_run(header) &
           ~(fault_template_has_trait(definition, TRAIT_TARGET_NOT_ALL) ? TARGET(ALL) : 0);
}

struct schedule_generator schedule_generator_for_run(const struct trace_header *header) {
    struct schedule_generator generator = {
        .subject = header->subject,
        .nodes = header->cluster.node_count,
        .preserves_majority =
            header->subject != &subject_service &&
            action_is_listed(system_setup(header)->actions, ACTION_NAME_BOOTSTRAP),
        .can_fail_over = header->cluster.node_count >= 3 && count_members(header) >= 2,
    };

    const struct fault_template *definition;
    for (int i = 0; (definition = fault_template_at(header->subject, i)) != NULL; i++) {
        const unsigned targets = targets_of_template(definition, header);
        if (targets == 0)
            continue;

        ENSURE(generator.template_count < GENERATOR_TEMPLATES_MAX);
        generator.templates[generator.template_count] = definition;
        generator.targets[generator.template_count++] = (uint16_t)targets;
    }

    return generator;
}

static unsigned allowed_targets(const struct schedule_generator *generator,
                                const struct fault_template *definition) {
    for (int i = 0; i < generator->template_count; i++) {
        if (generator->templates[i] == definition)
            return generator->targets[i];
    }

    return 0;
}

static bool is_survivable(const struct schedule_generator *generator,
                          const struct fault_template *definition) {
    if (generator->is_mild && !fault_template_has_trait(definition, TRAIT_MILD))
        return false;
    return (definition->classes & generator->exempt_faults) == 0;
}

struct schedule_generator schedule_generator_for_simulation(const struct trace_header *header,
                                                            const struct program_profile *profile,
                                                            int message_count) {
    struct schedule_generator generator = schedule_generator_for_run(header);
    generator.has_stages = true;
    generator.tests_stability = header->programs.checks_stability && generator.nodes > 2;
    generator.is_mild = header->subject->has_known_rules && header->cluster.policy == QUORUM_NONE;
    generator.message_count = (uint16_t)message_count;
    generator.election_steps = profile->election_steps;
    generator.exempt_faults = fault_tolerance_exemptions(profile->tolerance) |
                              (profile->uses_storage ? 0 : SURVIVES(SLOW_DISK));

    for (int i = 0; i < generator.template_count; i++) {
        const struct fault_template *definition = generator.templates[i];
        if (!is_survivable(&generator, definition) ||
            (definition->family == FAMILY_TELL && message_count == 0))
            generator.targets[i] = 0;
    }

    return generator;
}

/* ---- constraints on consecutive faults ---- */

/* Returns true if the target of `second` exists while `first` is active. */
static bool may_overlap(const struct schedule_generator *generator,
                        const struct scheduled_fault *first, const struct scheduled_fault *second) {
    const bool first_targets_leader = fault_target_class(first) == TARGET_CLASS_LEADER;
    if (fault_overlaps_previous(first) || fault_target_class(first) == TARGET_CLASS_MOST)
        return false;

    if (second->trigger == TRIGGER_TAKEOVER)
        return generator->can_fail_over && first_targets_leader &&
               fault_template_has_trait(first->definition, TRAIT_FORCES_FAILOVER) &&
               second->target == TARGET_LEADER;
    if (second->trigger == TRIGGER_FAILOVER && !first_targets_leader)
        return false;
    return fault_target_class(first) != fault_target_class(second);
}

static bool may_follow(const struct schedule_generator *generator, const struct schedule *schedule,
                       const struct scheduled_fault *fault) {
    if (generator->preserves_majority && fault_target_class(fault) == TARGET_CLASS_MOST)
        return false;
    if (fault->trigger == TRIGGER_STABLE)
        return true;

    const struct scheduled_fault *last = &schedule->faults[schedule->count - 1];
    if (generator->preserves_majority ||
        ((last->definition->traits | fault->definition->traits) & TRAIT_DESTRUCTIVE) != 0 ||
        __builtin_popcount(schedule_last_episode_mask(schedule)) == EPISODE_FAULTS_MAX)
        return false;

    return !fault_overlaps_previous(fault) || may_overlap(generator, last, fault);
}

/* ---- drawing ---- */

static int draw_between(struct rng *rng, int min, int max) {
    return min + (int)rng_below(rng, (uint32_t)(max - min + 1));
}

/* Draws a weighted index among those with a bit in `allowed`.  Returns -1 if all their weights are
 * 0. */
static int draw_weighted(struct rng *rng, const uint8_t *weights, int count, uint64_t allowed) {
    uint32_t total = 0;
    int drawn = -1;
    for (int i = 0; i < count; i++) {
        if ((allowed >> i & 1) == 0 || weights[i] == 0)
            continue;

        total += weights[i];
        if (rng_below(rng, total) < weights[i])
            drawn = i;
    }

    return drawn;
}

/* Returns the index of a template in one of `families`, or -1 if the drawn family has none. */
static int draw_template(struct rng *rng, const struct schedule_generator *generator,
                         uint64_t families) {
#define X(symbol, weight) weight,
    static const uint8_t family_weights[FAMILY_COUNT] = { FAULT_FAMILIES(X) };
#undef X
    const int family = draw_weighted(rng, family_weights, FAMILY_COUNT, families);

    uint8_t weights[GENERATOR_TEMPLATES_MAX] = {};
    for (int i = 0; i < generator->template_count; i++)
        weights[i] = (int)generator->templates[i]->family == family && generator->targets[i] != 0;
    return draw_weighted(rng, weights, generator->template_count, UINT64_MAX);
}

/* Returns the time needed to detect a partial fault, in addition to the failover time. */
static int detection_tenths(const struct fault_template *definition) {
    return fault_template_has_trait(definition, TRAIT_FORCES_FAILOVER) ? 0 : TENTHS_PER_FAILOVER;
}

static int draw_duration_tenths(struct rng *rng, const struct fault_template *definition) {
    /* A node that votes with an empty disk before the failover is over may elect any node. */
    const bool is_long = definition->family == FAMILY_WIPE ||
                         (definition->repair[0] != '\0' && rng_below(rng, 4) > 0);
    if (!is_long)
        return draw_between(rng, 1, BRIEF_MAX_TENTHS);

    return draw_between(rng, LONG_MIN_TENTHS, LONG_MAX_TENTHS) + detection_tenths(definition);
}

static void draw_link(struct rng *rng, const struct schedule_generator *generator,
                      struct scheduled_fault *fault) {
    fault->link[0] = (uint8_t)rng_below(rng, generator->nodes);
    fault->link[1] =
        (uint8_t)((fault->link[0] + draw_between(rng, 1, generator->nodes - 1)) % generator->nodes);
}

static struct scheduled_fault
draw_fault(struct rng *rng, const struct schedule_generator *generator, int definition) {
#define X(symbol, words, victim, weight) weight,
    static const uint8_t target_weights[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    /* Most overlapping faults are rejected, so those triggers have higher weights. */
    static const uint8_t trigger_weights[] = { [TRIGGER_STABLE] = 4,
                                               [TRIGGER_AFTER_REPAIR] = 2,
                                               [TRIGGER_TAKEOVER] = 3,
                                               [TRIGGER_FAILOVER] = 4,
                                               [TRIGGER_WITH_PREVIOUS] = 3 };
    struct scheduled_fault fault = { .definition = generator->templates[definition] };

    fault.target = (enum fault_target)draw_weighted(rng, target_weights, TARGET_COUNT,
                                                    generator->targets[definition]);
    draw_link(rng, generator, &fault);

    fault.trigger =
        (enum fault_trigger)draw_weighted(rng, trigger_weights, sizeof trigger_weights, UINT64_MAX);
    fault.delay_tenths = draw_between(rng, 1, BRIEF_MAX_TENTHS);
    fault.duration_tenths = draw_duration_tenths(rng, fault.definition);
    return fault;
}

/* Appends a fault.  An overlapped fault lasts until the later one ends, so its own duration is set
 * to match; it then stays the same if shrinking removes the later one. */
static void append_fault(struct schedule *schedule, const struct scheduled_fault *fault) {
    const int overlap_offset_tenths[] = { [TRIGGER_TAKEOVER] = TENTHS_PER_FAILOVER,
                                          [TRIGGER_FAILOVER] = fault->delay_tenths,
                                          [TRIGGER_WITH_PREVIOUS] = 0 };
    struct scheduled_fault *added = &schedule->faults[schedule->count++];

    *added = *fault;
    if (fault_overlaps_previous(fault) && added[-1].definition->repair[0] != '\0')
        added[-1].duration_tenths = overlap_offset_tenths[fault->trigger] + fault->duration_tenths;
}

/* Adds a fault, preferably from `families`.  Returns false if no fault may follow. */
static bool add_fault(struct schedule *schedule, struct rng *rng,
                      const struct schedule_generator *generator, uint64_t families,
                      bool begins_episode) {
    for (int i = 0; i < DRAWS_MAX; i++) {
        const int definition =
            draw_template(rng, generator, i < DRAWS_MAX / 2 ? families : UINT64_MAX);
        if (definition < 0)
            continue;

        struct scheduled_fault fault = draw_fault(rng, generator, definition);
        if (begins_episode)
            fault.trigger = TRIGGER_STABLE;

        if (may_follow(generator, schedule, &fault)) {
            append_fault(schedule, &fault);
            return true;
        }
    }

    return false;
}

/* ---- initial faults of the first seeds ---- */

/* Adds the named fault as its own episode, with the maximum duration.  Returns false if the
 * generator does not allow it. */
static bool add_plain_fault(struct schedule *schedule, const struct schedule_generator *generator,
                            const char *name, enum fault_target target) {
    struct scheduled_fault fault = { .definition = fault_template_by_name(generator->subject, name),
                                     .target = target,
                                     .trigger = TRIGGER_STABLE,
                                     .delay_tenths = TENTHS_PER_FAILOVER / 2,
                                     .duration_tenths = 1 };
    if (fault.definition->repair[0] != '\0')
        fault.duration_tenths = LONG_MAX_TENTHS + detection_tenths(fault.definition);
    if ((allowed_targets(generator, fault.definition) >> target & 1) == 0 ||
        !may_follow(generator, schedule, &fault))
        return false;

    append_fault(schedule, &fault);
    return true;
}

/* Returns the fixed initial faults of a seed; most seeds have none.  Each common fault first
 * targets the leader.  Then it targets the store, or else a second leader: many systems break ties
 * by name, so their first leader is a special case. */
static struct schedule initial_faults(const struct schedule_generator *generator, uint64_t seed) {
    static const char *const common[] = { "pause", "isolate", "cut-next", "kill" };
    const struct schedule none = { .count = 0 };
    if (seed < 1 || seed > 2 * COUNT_OF(common))
        return none;

    const char *name = common[(seed - 1) % COUNT_OF(common)];
    struct schedule initial = none;
    if (seed > COUNT_OF(common)) {
        if (add_plain_fault(&initial, generator, name, TARGET_STORE))
            return initial;
        if (!add_plain_fault(&initial, generator, "resign", TARGET_LEADER))
            return none;
    }

    return add_plain_fault(&initial, generator, name, TARGET_LEADER) ? initial : none;
}

/* ---- episodes ---- */

static struct schedule draw_episodes(struct rng *rng, const struct schedule_generator *generator,
                                     uint64_t seed) {
    struct schedule schedule = initial_faults(generator, seed);
    const int initial_count = schedule.count;
    const uint64_t families = rng_next(rng);
    const int count = draw_between(rng, FAULTS_MIN, EPISODE_SCHEDULE_FAULTS_MAX);

    while (schedule.count < count &&
           add_fault(&schedule, rng, generator, families, schedule.count == initial_count)) {
        /* There is no way to know when a wiped node has its data again, so a wipe ends the
         * schedule. */
        if (schedule.faults[schedule.count - 1].definition->family == FAMILY_WIPE)
            break;
    }

    return schedule;
}

/* Tests stability: a follower repeatedly leaves and returns, or loses most of its inbound messages.
 * Whether that disturbs the leader often depends on timing. */
static struct schedule draw_flapping_follower(struct rng *rng,
                                              const struct schedule_generator *generator) {
    static const char *const names[] = { "isolate",     "isolate", "loss-inbound", "loss-inbound",
                                         "cut-inbound", "pause",   "kill" };
    struct schedule schedule = { .count = EPISODE_SCHEDULE_FAULTS_MAX };

    for (int i = 0; i < schedule.count; i++) {
        struct scheduled_fault *fault = &schedule.faults[i];
        fault->definition =
            fault_template_by_name(generator->subject, names[rng_below(rng, COUNT_OF(names))]);
        fault->target = TARGET_NEXT;
        /* Stability applies only after the leader has been followed for a while. */
        fault->delay_tenths =
            draw_between(rng, 1, BRIEF_MAX_TENTHS) + (i == 0) * TENTHS_PER_FAILOVER;
        fault->duration_tenths = draw_between(rng, TENTHS_PER_FAILOVER, LONG_MAX_TENTHS);
    }

    return schedule;
}

/* Removes the majority for many failover times.  Values that grow meanwhile, such as a backoff or a
 * term, must not prevent recovery. */
static struct schedule draw_long_outage(struct rng *rng,
                                        const struct schedule_generator *generator) {
    const bool isolates = rng_below(rng, 3) > 0;
    struct scheduled_fault outage = {
        .definition = fault_template_by_name(generator->subject, isolates ? "isolate" : "kill"),
        .target = isolates ? TARGET_ALL : TARGET_OTHERS,
        .delay_tenths = draw_between(rng, 1, BRIEF_MAX_TENTHS),
    };

    outage.duration_tenths = draw_between(rng, OUTAGE_MIN_TENTHS, OUTAGE_MAX_TENTHS);
    return (struct schedule){ 1, { outage } };
}

/* Injects node faults at random times, and no link faults.  Only then do the tightest bounds of the
 * built-in election apply. */
static struct schedule draw_scattered(struct rng *rng, const struct schedule_generator *generator) {
    static const char *const names[] = { "kill-any", "kill-any",  "resign",   "kill",
                                         "resign",   "pause-any", "pause-any" };
    const int name_count = draw_between(rng, 2, COUNT_OF(names));
    struct schedule schedule = { .count = SCATTERED_FAULTS };

    for (int i = 0; i < schedule.count; i++) {
        struct scheduled_fault *fault = &schedule.faults[i];
        fault->definition =
            fault_template_by_name(generator->subject, names[draw_between(rng, 0, name_count - 1)]);
        fault->target = TARGET_LEADER;
        fault->trigger = TRIGGER_FAILOVER;
        fault->delay_tenths = rng_below(rng, 3) == 0 ? 0 : draw_between(rng, 1, LONG_MAX_TENTHS);
        fault->duration_tenths = draw_between(rng, 1, 3 * LONG_MAX_TENTHS);
        draw_link(rng, generator, fault);
    }

    return schedule;
}

/* Isolates the leader, kills its successor and others, and restores them all together.  A node
 * whose vote expired long ago then meets nodes that have a later term and must wait after their
 * restart. */
static struct schedule draw_mass_rejoin(struct rng *rng,
                                        const struct schedule_generator *generator) {
    const int delay_tenths = draw_between(rng, LONG_MIN_TENTHS, LONG_MAX_TENTHS);
    const int duration_tenths = draw_between(rng, 1, LONG_MAX_TENTHS);
    const struct fault_template *kill = fault_template_by_name(generator->subject, "kill");
    const struct scheduled_fault isolation = {
        fault_template_by_name(generator->subject, "isolate"), TARGET_LEADER,
        .trigger = TRIGGER_STABLE, .delay_tenths = 1,
        .duration_tenths = delay_tenths + duration_tenths
    };
    const struct scheduled_fault successor = { kill, TARGET_LEADER, .trigger = TRIGGER_FAILOVER,
                                               .delay_tenths = delay_tenths,
                                               .duration_tenths = duration_tenths };
    const struct scheduled_fault others = {
        kill, rng_below(rng, 2) == 0 ? TARGET_VOTERS : TARGET_MINORITY,
        .trigger = TRIGGER_WITH_PREVIOUS, .duration_tenths = duration_tenths
    };

    /* A further fault would postpone the recovery deadline. */
    const struct scheduled_fault idle = { fault_template_by_name(generator->subject, "nothing"),
                                          .trigger = TRIGGER_AFTER_REPAIR,
                                          .delay_tenths = RECOVERY_TENTHS };
    return (struct schedule){ 4, { isolation, successor, others, idle } };
}

/* ---- stages ---- */

enum {
    STAGES_MIN = 2,
    STAGES_MAX = 8,
    MESSAGES_PER_STAGE_MAX = 4,
    COMPANIONS_MAX = 2,
    STAGE_FAULTS_MAX = 1 + COMPANIONS_MAX * (MESSAGES_PER_STAGE_MAX + 1),
    ENDING_FAULTS_MAX = 2,
    ALL_TIMERS_TENTHS = 25, /* by then every first timeout has expired */
};

struct stage_builder {
    struct schedule schedule;
    const struct schedule_generator *generator;
    struct rng *rng;
    enum stage_phase phase; /* of the last stage; PHASE_COUNT before the first */
};

static bool draw_one_in(struct stage_builder *self, uint32_t bound) {
    return rng_below(self->rng, bound) == 0;
}

#define DRAW(self, ...)                                                                            \
    draw_weighted((self)->rng, (const uint8_t[]){ __VA_ARGS__ },                                   \
                  (int)sizeof((const uint8_t[]){ __VA_ARGS__ }), UINT64_MAX)

enum template_use { AS_STAGE, AS_COMPANION, AS_PERMANENT };

/* A node that stays down is the most common permanent fault. */
static uint8_t permanent_weight(const struct fault_template *definition) {
    if (!fault_template_has_trait(definition, TRAIT_REPAIR_OPTIONAL))
        return 0;
    return definition->family == FAMILY_RESTART     ? 6
           : definition->family == FAMILY_PARTITION ? 2
                                                    : 1;
}

static const struct fault_template *draw_template_for(struct stage_builder *self,
                                                      enum template_use use) {
    uint8_t weights[GENERATOR_TEMPLATES_MAX] = {};
    for (int i = 0; i < self->generator->template_count; i++) {
        const struct fault_template *definition = self->generator->templates[i];
        if (self->generator->targets[i] == 0)
            continue;

        if (use == AS_PERMANENT)
            weights[i] = permanent_weight(definition);
        else
            weights[i] = (use == AS_STAGE ? definition->stage_weight
                                          : definition->companion_weight)[self->phase];
    }

    const int drawn =
        draw_weighted(self->rng, weights, self->generator->template_count, UINT64_MAX);
    return drawn >= 0 ? self->generator->templates[drawn]
                      : fault_template_by_name(self->generator->subject, "nothing");
}

/* Draws the duration of a fault.  Usually its node returns as soon as the next one is disabled, or
 * once the votes for that one have expired. */
static void draw_fault_duration(struct stage_builder *self, struct scheduled_fault *fault) {
    if (fault_template_has_trait(fault->definition, TRAIT_BRIEF)) {
        fault->duration_hops =
            (uint8_t)(fault->definition->family == FAMILY_NETWORK ? draw_between(self->rng, 1, 3)
                                                                  : DRAW(self, 6, 1, 1));
        return;
    }

    fault->outlasted_stages = (uint8_t)DRAW(self, 14, 72, 12, 2);
    if (fault->outlasted_stages == 0) {
        const int max_tenths = draw_one_in(self, 4) ? 2 * TENTHS_PER_FAILOVER : BRIEF_MAX_TENTHS;
        fault->duration_tenths = draw_between(self->rng, 1, max_tenths);
        return;
    }

    enum { IMMEDIATELY, AFTER_HOPS, SOON, AFTER_VOTES_EXPIRE, LATE };
    switch (DRAW(self, 44, 8, 6, 38, 4)) {
    case AFTER_HOPS:
        fault->duration_hops = (uint8_t)draw_between(self->rng, 1, 3);
        break;
    case SOON:
        fault->duration_tenths = draw_between(self->rng, 1, TENTHS_PER_FAILOVER / 2);
        break;
    case AFTER_VOTES_EXPIRE:
        fault->duration_tenths =
            draw_between(self->rng, TENTHS_PER_FAILOVER / 2 + 1, TENTHS_PER_FAILOVER);
        break;
    case LATE:
        fault->duration_tenths =
            draw_between(self->rng, TENTHS_PER_FAILOVER + 1, 2 * TENTHS_PER_FAILOVER);
        break;
    default:
        break;
    }
}

static struct scheduled_fault *add_simultaneous_fault(struct stage_builder *self,
                                                      const struct fault_template *definition,
                                                      enum fault_target target) {
    struct scheduled_fault *fault = &self->schedule.faults[self->schedule.count++];
    *fault = (struct scheduled_fault){ .definition = definition,
                                       .target = target,
                                       .trigger = TRIGGER_WITH_PREVIOUS };
    draw_link(self->rng, self->generator, fault);
    draw_fault_duration(self, fault);
    return fault;
}

static struct scheduled_fault *add_triggered_fault(struct stage_builder *self,
                                                   enum fault_trigger trigger,
                                                   const struct fault_template *definition) {
    static const enum fault_target targets[] = { TARGET_ACTOR, TARGET_LEADER, TARGET_NEXT };
    const int target = DRAW(self, 92, 4, 4);
    ENSURE(target >= 0);

    struct scheduled_fault *fault = add_simultaneous_fault(self, definition, targets[target]);
    fault->trigger = trigger;
    fault->delay_tenths = draw_between(self->rng, TENTHS_PER_FAILOVER / 2, LONG_MIN_TENTHS);
    fault->steps_to_skip = (uint8_t)DRAW(self, 88, 8, 2, 1, 1);
    fault->delay_hops = draw_one_in(self, 7);

    /* If an election has several phases, target each equally often. */
    if (trigger == TRIGGER_REQUEST && self->generator->election_steps > 1)
        fault->steps_to_skip +=
            (uint8_t)rng_below(self->rng, (uint32_t)self->generator->election_steps);
    return fault;
}

/* Sends a node some --send messages.  Half of the time the node is then in a minority, where it may
 * wrongly act as if it had a quorum.  It often restarts afterwards, with whatever it persisted. */
static void add_injected_messages(struct stage_builder *self,
                                  const struct fault_template *definition,
                                  struct scheduled_fault *stage) {
    const enum fault_target target = draw_one_in(self, 4) ? TARGET_NEXT : TARGET_ACTOR;
    for (int left = draw_between(self->rng, 1, MESSAGES_PER_STAGE_MAX); left > 0; left--) {
        add_simultaneous_fault(self, definition, target)->message_index =
            (uint16_t)rng_below(self->rng, self->generator->message_count);
    }

    const struct fault_template *minority =
        fault_template_by_name(self->generator->subject, "minority");
    if (allowed_targets(self->generator, minority) != 0 && draw_one_in(self, 2)) {
        stage->definition = minority;
        stage->outlasted_stages = (uint8_t)draw_between(self->rng, 0, 2);
        stage->duration_tenths = draw_between(self->rng, TENTHS_PER_FAILOVER, LONG_MAX_TENTHS);
    }

    if (draw_one_in(self, 2))
        return;

    struct scheduled_fault *restart = add_simultaneous_fault(
        self, fault_template_by_name(self->generator->subject, "kill"), target);
    restart->outlasted_stages = 0;
    restart->duration_tenths = 0;
}

/* Adds another fault to a stage, usually on the nodes that are still running: a voter that restarts
 * must remember its vote for the disabled node. */
static void add_companion(struct stage_builder *self, struct scheduled_fault *stage) {
    const struct fault_template *definition = draw_template_for(self, AS_COMPANION);
    if (definition->family == FAMILY_TELL)
        add_injected_messages(self, definition, stage);
    else if (definition->family == FAMILY_WIPE)
        (void)add_simultaneous_fault(self, definition, TARGET_NEXT);
    else
        (void)add_simultaneous_fault(self, definition,
                                     draw_one_in(self, 8) ? TARGET_ACTOR : TARGET_VOTERS);
}

static enum fault_trigger draw_step_trigger(struct stage_builder *self) {
#define X(symbol, words, first, after_electing, after_leading)                                     \
    [TRIGGER_##symbol] = { [PHASE_ELECTING] = after_electing,                                      \
                           [PHASE_LEADING] = after_leading,                                        \
                           [PHASE_COUNT] = first },
    static const uint8_t table[TRIGGER_COUNT][PHASE_COUNT + 1] = { STEP_TRIGGERS(X) };
#undef X

    uint8_t weights[TRIGGER_COUNT];
    for (int i = 0; i < TRIGGER_COUNT; i++)
        weights[i] = table[i][self->phase];
    return (enum fault_trigger)draw_weighted(self->rng, weights, TRIGGER_COUNT, UINT64_MAX);
}

/* Adds a stage.  Returns true if it asks the leader to resign. */
static bool add_stage(struct stage_builder *self, enum fault_trigger trigger) {
    const int first = self->schedule.count;
    self->phase = trigger < TRIGGER_ELECTION ? PHASE_ELECTING : PHASE_LEADING;

    struct scheduled_fault *stage =
        add_triggered_fault(self, trigger, draw_template_for(self, AS_STAGE));
    for (int left = DRAW(self, 20, 68, 12); left > 0; left--)
        add_companion(self, stage);

    /* A partition has an effect only if both sides run undisturbed for a failover. */
    if (stage->outlasted_stages > 0 &&
        draw_one_in(self, stage->definition->family == FAMILY_PARTITION ? 2 : 10))
        stage->quiet_tenths =
            (uint8_t)draw_between(self->rng, TENTHS_PER_FAILOVER, 2 * TENTHS_PER_FAILOVER);

    bool resigns = false;
    for (int i = first; i < self->schedule.count; i++)
        resigns |= self->schedule.faults[i].definition->family == FAMILY_SWITCHOVER;
    return resigns;
}

/* Forces a contested election, which randomized timeouts make rare.  Pausing all nodes makes their
 * timeouts expire together; isolating them makes each start its own election. */
static void add_contested_election(struct stage_builder *self) {
    const bool pauses = !draw_one_in(self, 3);
    self->schedule.faults[self->schedule.count++] =
        (struct scheduled_fault){ .definition = fault_template_by_name(
                                      self->generator->subject, pauses ? "pause" : "isolate"),
                                  .target = TARGET_ALL,
                                  .trigger = TRIGGER_FAILOVER,
                                  .duration_tenths = ALL_TIMERS_TENTHS,
                                  .quiet_tenths = pauses ? 0 : ALL_TIMERS_TENTHS };
}

/* Adds a fault that lasts from the start until after the last stage.  An insufficient safety margin
 * shows only if messages are slow or clocks drift throughout. */
static void add_background_fault(struct stage_builder *self) {
    static const char *const names[] = { "slow-links",  "slower-links",  "slower-links",
                                         "lossy-links", "duplicate-all", "slow-clock" };
    self->schedule.faults[self->schedule.count++] = (struct scheduled_fault){
        .definition = fault_template_by_name(self->generator->subject,
                                             names[rng_below(self->rng, COUNT_OF(names))]),
        .target = TARGET_ACTOR,
        .trigger = TRIGGER_FAILOVER,
        .outlasted_stages = OUTLASTS_ALL,
    };
}

static struct schedule draw_stages(struct rng *rng, const struct schedule_generator *generator) {
    struct stage_builder self = { .generator = generator, .rng = rng, .phase = PHASE_COUNT };
    const int count = generator->has_permanent_faults ? DRAW(&self, 3, 1, 1)
                                                      : draw_between(rng, STAGES_MIN, STAGES_MAX);
    if (!generator->has_permanent_faults && draw_one_in(&self, 4))
        add_background_fault(&self);
    if (draw_one_in(&self, generator->has_permanent_faults ? 2 : 4))
        add_contested_election(&self);

    bool resigns = false;
    for (int i = 0; i < count; i++) {
        if (self.schedule.count + STAGE_FAULTS_MAX + ENDING_FAULTS_MAX > SCHEDULE_CAPACITY)
            break;

        const bool awaits_handover = resigns && draw_one_in(&self, 3);
        resigns = add_stage(&self, awaits_handover ? TRIGGER_HANDOVER : draw_step_trigger(&self));
    }

    return self.schedule;
}

/* Adds one or two permanent faults, either in a stable cluster or during an election that the other
 * nodes must then finish. */
static void add_permanent_faults(struct stage_builder *self) {
    const bool starts_stable = draw_one_in(self, 3);
    self->phase = PHASE_COUNT;

    /* Each draw has its own statement, since compilers differ in the order of arguments. */
    const struct fault_template *definition = draw_template_for(self, AS_PERMANENT);
    struct scheduled_fault *first = add_triggered_fault(
        self, starts_stable ? TRIGGER_STABLE : draw_step_trigger(self), definition);
    first->is_permanent = true;
    if (starts_stable) {
        first->target = draw_one_in(self, 3) ? TARGET_NEXT : TARGET_LEADER;
        first->delay_tenths = draw_between(self->rng, 1, BRIEF_MAX_TENTHS);
    }

    if (draw_one_in(self, 4))
        add_simultaneous_fault(self, draw_template_for(self, AS_PERMANENT), TARGET_NEXT)
            ->is_permanent = true;
}

/* Permanently cuts many links one way, which an election that forwards messages must survive.  A
 * majority stays fully connected, so a leader is still required. */
static void add_permanent_cuts(struct stage_builder *self) {
    const struct fault_template *definition =
        fault_template_by_name(self->generator->subject, "cut-one-way");
    const uint8_t nodes = self->generator->nodes;
    struct node_set minority = set_all(nodes);
    while (2 * set_count(minority) >= nodes)
        minority = set_without(minority, (uint8_t)rng_below(self->rng, nodes));

    (void)add_stage(self, draw_step_trigger(self));
    for (int left = draw_between(self->rng, 1, 3 * nodes);
         left > 0 && self->schedule.count < SCHEDULE_CAPACITY; left--) {
        struct scheduled_fault *cut = add_simultaneous_fault(self, definition, TARGET_LEADER);
        cut->is_permanent = true;
        if (!set_has(minority, cut->link[0]) && !set_has(minority, cut->link[1]))
            self->schedule.count--;
    }
}

/* ---- slow network ---- */

static void prepend_fault(struct schedule *schedule, struct scheduled_fault fault) {
    REQUIRE(schedule->count < SCHEDULE_CAPACITY);
    for (int i = schedule->count++; i > 0; i--)
        schedule->faults[i] = schedule->faults[i - 1];
    schedule->faults[0] = fault;
}

static void add_slow_network(struct schedule *schedule, const struct schedule_generator *generator,
                             int percent) {
    prepend_fault(schedule, (struct scheduled_fault){
                                fault_template_by_name(generator->subject, "slow-network"),
                                .trigger = TRIGGER_FAILOVER, .is_permanent = true,
                                .round_trip_percent = (uint8_t)percent });
}

/* Tests stability on a slow network.  The checker learns the tolerable latency from the loss of the
 * first leader; it is never more than half a timeout. */
static struct schedule draw_slow_flapping_follower(struct rng *rng,
                                                   const struct schedule_generator *generator) {
    struct schedule schedule = draw_flapping_follower(rng, generator);
    prepend_fault(&schedule,
                  (struct scheduled_fault){ fault_template_by_name(generator->subject, "kill"),
                                            TARGET_LEADER, .delay_tenths = TENTHS_PER_FAILOVER,
                                            .duration_tenths = LONG_MIN_TENTHS });
    add_slow_network(&schedule, generator, draw_between(rng, 5, 50));
    return schedule;
}

/* Tests stability with a round trip of about one election timeout, so that nodes retry before they
 * get a reply, and replies arrive after the election.  Any further fault would exempt the winner
 * from the stability check, so none is injected until those replies have arrived.  A quick restart
 * of the leader then starts the next election. */
static struct schedule draw_slow_elections(struct rng *rng,
                                           const struct schedule_generator *generator) {
    const int percent = draw_between(rng, 20, 160);
    struct schedule schedule = { .count = SLOW_FAILOVERS + 1 };

    for (int i = 0; i < schedule.count; i++) {
        schedule.faults[i] = (struct scheduled_fault){
            .definition =
                fault_template_by_name(generator->subject, i < SLOW_FAILOVERS ? "kill" : "nothing"),
            .target = TARGET_LEADER,
            .trigger = TRIGGER_STABLE,
            .delay_tenths = 2 * percent * TENTHS_PER_FAILOVER / 100,
        };
    }

    add_slow_network(&schedule, generator, percent);
    return schedule;
}

/* Tests safety with replies that arrive just before or after a timeout. */
static struct schedule draw_slow_stages(struct rng *rng,
                                        const struct schedule_generator *generator) {
    struct schedule schedule = draw_stages(rng, generator);
    add_slow_network(&schedule, generator, draw_between(rng, 25, 110));
    return schedule;
}

/* ---- a whole schedule ---- */

/* Needed because some faults are chosen by name, bypassing the generator's list. */
static void drop_unsurvivable(struct schedule *schedule,
                              const struct schedule_generator *generator) {
    uint64_t dropped = 0;
    for (int i = 0; i < schedule->count; i++) {
        struct scheduled_fault *fault = &schedule->faults[i];
        REQUIRE(fault->definition != NULL);
        if (generator->is_mild)
            fault->is_permanent = fault->definition->family == FAMILY_RESTART;
        dropped |= (uint64_t)!is_survivable(generator, fault->definition) << i;
    }

    schedule_drop(schedule, dropped);
}

struct schedule schedule_generate(const struct schedule_generator *generator, uint64_t seed) {
    struct rng rng;
    struct stage_builder drawn = { .generator = generator, .rng = &rng };
    rng_init(&rng, seed);
    const bool may_be_slow =
        !generator->is_continuation && !generator->has_permanent_faults &&
        allowed_targets(generator, fault_template_by_name(generator->subject, "slow-network")) != 0;

    if (may_be_slow && generator->tests_stability && seed % SLOW_FLAPPING_ONE_IN == 0)
        drawn.schedule = draw_slow_flapping_follower(&rng, generator);
    else if (generator->tests_stability && seed % STABILITY_ONE_IN == 0)
        drawn.schedule = draw_flapping_follower(&rng, generator);
    else if (may_be_slow && generator->tests_stability && seed % SLOW_ELECTIONS_ONE_IN == 0)
        drawn.schedule = draw_slow_elections(&rng, generator);
    else if (!generator->has_stages ||
             (seed % EPISODES_ONE_IN == 0 && !generator->has_permanent_faults))
        drawn.schedule = draw_episodes(&rng, generator, seed);
    else if (generator->subject->has_known_rules && seed % SCATTERED_ONE_IN == 0 &&
             !generator->has_permanent_faults)
        drawn.schedule = draw_one_in(&drawn, 2) ? draw_scattered(&rng, generator)
                                                : draw_mass_rejoin(&rng, generator);
    else if (seed % OUTAGES_ONE_IN == 0 && !generator->has_permanent_faults)
        drawn.schedule = draw_long_outage(&rng, generator);
    else if (may_be_slow && seed % SLOW_STAGES_ONE_IN == 0)
        drawn.schedule = draw_slow_stages(&rng, generator);
    else
        drawn.schedule = draw_stages(&rng, generator);

    if (generator->has_permanent_faults && generator->subject->has_known_rules &&
        !draw_one_in(&drawn, 4))
        add_permanent_cuts(&drawn);
    else if (generator->has_permanent_faults)
        add_permanent_faults(&drawn);

    drop_unsurvivable(&drawn.schedule, generator);
    return drawn.schedule;
}
