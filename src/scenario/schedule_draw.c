/* Draws faults at random, and keeps those that may follow the schedule so far.
 *
 * As in sim/fault_plan.c, each seed switches only some families on (swarm testing), so that the
 * same fault often comes twice, and a rare one is not always drowned by the common ones.
 *
 * A slow system plays only a dozen seeds in a sweep, which is too few to leave the common faults to
 * chance.  So the first seeds each open with one of them. */
#include "scenario/schedule_draw.h"

#include <string.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/rng.h"
#include "scenario/schedule.h"
#include "trace/action.h"
#include "trace/header.h"
#include "trace/kinds.h"
#include "trace/subject.h"

#define TARGET(symbol) (1u << TARGET_##symbol)

/* A system that offers this action waits for an operator once it has lost its majority. */
#define VERB_BOOTSTRAP "bootstrap"

enum {
    FAULTS_LEAST = 3,
    EPISODE_FAULTS_MAX = 3,
    BRIEF_MOST_TENTHS = 7,
    LONG_LEAST_TENTHS = 15,
    LONG_MOST_TENTHS = 25,
    DRAWS_MAX = 400, /* for one fault; the second half is from all families */
};

/* ---- the menu ---- */

static int count_members(const struct trace_header *header) {
    return header->elect.nodes - header->programs.store_nodes -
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
    targets |= header->programs.store_nodes >= 1 ? TARGET(STORE) : 0;
    targets |= header->programs.store_nodes >= 2 ? TARGET(STORE_LEADER) : 0;

    for (enum kind kind = 0; kind < KIND_COUNT; kind++)
        targets |= set_is_empty(header->programs.kinds.declared[kind]) ? 0 : of_kind[kind];
    return targets;
}

/* Has the run the nodes that the form's own words name, and does anything pass between them? */
static bool suits_unaimed(const struct fault_form *form, const struct trace_header *header) {
    const int store_nodes = header->programs.store_nodes;
    if (strstr(form->begin, "store") != NULL)
        return store_nodes > 1;
    if (strstr(form->begin, "minority") != NULL)
        return store_nodes == 0 && count_members(header) >= 3;
    if (strstr(form->begin, "next") != NULL)
        return store_nodes == 0 && count_members(header) >= 2;
    return store_nodes != 1;
}

static unsigned targets_of_form(const struct fault_form *form, const struct trace_header *header) {
    const bool is_of_disk = form->family == FAMILY_DISK || form->family == FAMILY_WIPE;
    if ((form->traits & TRAIT_UNAIMED) != 0)
        return suits_unaimed(form, header) ? TARGET(LEADER) : 0;

    /* A service keeps its lock on the disk of the store. */
    if (is_of_disk && header->programs.store_nodes > 0)
        return header->programs.store_nodes > 1 ? TARGET(STORE_LEADER) : TARGET(STORE);
    if ((form->traits & TRAIT_DAMAGES) != 0)
        return count_members(header) >= 3 ? TARGET(LEADER) | TARGET(NEXT) : 0;

    /* A statement cannot have `all` at both ends of its links. */
    return targets_of_run(header) & ~(strstr(form->begin, " all") != NULL ? TARGET(ALL) : 0);
}

struct fault_menu fault_menu_of(const struct trace_header *header) {
    struct fault_menu menu = {
        .nodes = header->elect.nodes,
        .spares_majority = !subject_reports_work(header->subject) &&
                           action_is_listed(header->programs.actions, VERB_BOOTSTRAP),
        .can_fail_over = header->elect.nodes >= 3 && count_members(header) >= 2,
    };

    for (int i = 0; i < FAULT_FORM_COUNT; i++)
        menu.targets[i] = (uint16_t)targets_of_form(&fault_forms[i], header);
    return menu;
}

void fault_menu_avoid(struct fault_menu *self, const struct aimed_fault *fault) {
    self->avoided[fault_is_long(fault)] |= fault_cause(fault);
}

/* ---- what may follow what ---- */

/* Will the second fault find its target, while the first one lasts? */
static bool may_overlap(const struct fault_menu *menu, const struct aimed_fault *first,
                        const struct aimed_fault *second) {
    const bool first_has_leader = fault_victim(first) == VICTIM_LEADER;
    if (fault_overlaps(first) || fault_victim(first) == VICTIM_MOST)
        return false;

    if (second->moment == MOMENT_TAKEOVER)
        return menu->can_fail_over && first_has_leader &&
               (first->form->traits & TRAIT_DEPOSES) != 0 && second->target == TARGET_LEADER;
    if (second->moment == MOMENT_FAILOVER && !first_has_leader)
        return false;
    return fault_victim(first) != fault_victim(second);
}

static bool may_follow(const struct fault_menu *menu, const struct schedule *schedule,
                       const struct aimed_fault *fault) {
    if ((menu->avoided[fault_is_long(fault)] & fault_cause(fault)) != 0 ||
        (menu->spares_majority && fault_victim(fault) == VICTIM_MOST))
        return false;
    if (fault->moment == MOMENT_SETTLED)
        return true;

    const struct aimed_fault *last = &schedule->fault[schedule->count - 1];
    if (menu->spares_majority ||
        ((last->form->traits | fault->form->traits) & TRAIT_DAMAGES) != 0 ||
        __builtin_popcount(schedule_last_episode(schedule)) == EPISODE_FAULTS_MAX)
        return false;
    if (!fault_overlaps(fault))
        return true;

    /* The second fault changes the length of the first. */
    const uint64_t avoided = menu->avoided[false] | menu->avoided[true];
    return (avoided & fault_cause(last)) == 0 && may_overlap(menu, last, fault);
}

/* ---- drawing ---- */

static int draw_between(struct rng *rng, int least, int most) {
    return least + (int)rng_below(rng, (uint32_t)(most - least + 1));
}

/* Returns one of the indexes that have a bit in `allowed`, by their weights; -1 if none has any. */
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

/* Returns the index of a form in one of these families, or -1 if the drawn family has none. */
static int draw_form(struct rng *rng, const struct fault_menu *menu, uint64_t families) {
#define X(symbol, name, weight) weight,
    static const uint8_t family_weights[FAMILY_COUNT] = { FAULT_FAMILIES(X) };
#undef X
    const int family = draw_weighted(rng, family_weights, FAMILY_COUNT, families);

    uint8_t weights[FAULT_FORM_COUNT];
    for (int i = 0; i < FAULT_FORM_COUNT; i++)
        weights[i] = (int)fault_forms[i].family == family && menu->targets[i] != 0;
    return draw_weighted(rng, weights, FAULT_FORM_COUNT, UINT64_MAX);
}

/* P is the time to replace a leader that is gone.  A partial fault is noticed so much later. */
static int noticing_tenths(const struct fault_form *form) {
    return (form->traits & TRAIT_DEPOSES) != 0 ? 0 : TENTHS_PER_P;
}

static int draw_length_tenths(struct rng *rng, const struct fault_form *form) {
    /* A node that votes with an empty disk before the failover is over may elect anybody. */
    const bool is_long =
        form->family == FAMILY_WIPE || (form->repair[0] != '\0' && rng_below(rng, 4) > 0);
    if (!is_long)
        return draw_between(rng, 1, BRIEF_MOST_TENTHS);

    return draw_between(rng, LONG_LEAST_TENTHS, LONG_MOST_TENTHS) + noticing_tenths(form);
}

static struct aimed_fault draw_fault(struct rng *rng, const struct fault_menu *menu, int form) {
#define X(symbol, words, victim, weight) weight,
    static const uint8_t target_weights[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    /* Most faults that would overlap are refused, so those moments are drawn more often. */
    static const uint8_t moment_weights[] = { [MOMENT_SETTLED] = 4,
                                              [MOMENT_RETURN] = 2,
                                              [MOMENT_TAKEOVER] = 3,
                                              [MOMENT_FAILOVER] = 4,
                                              [MOMENT_TOGETHER] = 3 };
    struct aimed_fault fault = { .form = &fault_forms[form] };

    fault.target =
        (enum fault_target)draw_weighted(rng, target_weights, TARGET_COUNT, menu->targets[form]);
    fault.link[0] = (uint8_t)rng_below(rng, menu->nodes);
    fault.link[1] =
        (uint8_t)((fault.link[0] + draw_between(rng, 1, menu->nodes - 1)) % menu->nodes);

    fault.moment =
        (enum fault_moment)draw_weighted(rng, moment_weights, sizeof moment_weights, UINT64_MAX);
    fault.delay_tenths = draw_between(rng, 1, BRIEF_MOST_TENTHS);
    fault.length_tenths = draw_length_tenths(rng, fault.form);
    return fault;
}

/* A fault that another overlaps lasts until that one ends.  It gets about that length for itself,
 * so that it stays the same fault when shrinking leaves the other out. */
static void append(struct schedule *schedule, const struct aimed_fault *fault) {
    const int lead_tenths[] = { [MOMENT_TAKEOVER] = TENTHS_PER_P,
                                [MOMENT_FAILOVER] = fault->delay_tenths,
                                [MOMENT_TOGETHER] = 0 };
    struct aimed_fault *added = &schedule->fault[schedule->count++];

    *added = *fault;
    if (fault_overlaps(fault) && added[-1].form->repair[0] != '\0')
        added[-1].length_tenths = lead_tenths[fault->moment] + fault->length_tenths;
}

/* Adds a fault, if possible from these families.  Returns false if none may follow. */
static bool add_fault(struct schedule *schedule, struct rng *rng, const struct fault_menu *menu,
                      uint64_t families, bool begins_episode) {
    for (int i = 0; i < DRAWS_MAX; i++) {
        const int form = draw_form(rng, menu, i < DRAWS_MAX / 2 ? families : UINT64_MAX);
        if (form < 0)
            continue;

        struct aimed_fault fault = draw_fault(rng, menu, form);
        if (begins_episode)
            fault.moment = MOMENT_SETTLED;

        if (may_follow(menu, schedule, &fault)) {
            append(schedule, &fault);
            return true;
        }
    }

    return false;
}

/* ---- the openings of the first seeds ---- */

/* Adds the plainest fault of a family as an episode of its own, and as long as any that is drawn.
 * Returns false if it is not on the menu. */
static bool add_plain_fault(struct schedule *schedule, const struct fault_menu *menu,
                            enum fault_family family, enum fault_target target) {
    int form = 0;
    while (fault_forms[form].family != family)
        form++;

    struct aimed_fault fault = { .form = &fault_forms[form],
                                 .target = target,
                                 .moment = MOMENT_SETTLED,
                                 .delay_tenths = TENTHS_PER_P / 2,
                                 .length_tenths = 1 };
    if (fault.form->repair[0] != '\0')
        fault.length_tenths = LONG_MOST_TENTHS + noticing_tenths(fault.form);
    if ((menu->targets[form] >> target & 1) == 0 || !may_follow(menu, schedule, &fault))
        return false;

    append(schedule, &fault);
    return true;
}

/* Returns the faults with which a seed opens; none for most.  Each common family first strikes the
 * leader.  Then it strikes the store, or else a leader that has taken over: many systems break ties
 * by name, so their first leader is a special case. */
static struct schedule opening_of(const struct fault_menu *menu, uint64_t seed) {
    static const enum fault_family common[] = { FAMILY_PAUSE, FAMILY_PARTITION, FAMILY_LINK,
                                                FAMILY_RESTART };
    const struct schedule none = { .count = 0 };
    if (seed < 1 || seed > 2 * COUNT_OF(common))
        return none;

    const enum fault_family family = common[(seed - 1) % COUNT_OF(common)];
    struct schedule opening = none;
    if (seed > COUNT_OF(common)) {
        if (add_plain_fault(&opening, menu, family, TARGET_STORE))
            return opening;
        if (!add_plain_fault(&opening, menu, FAMILY_SWITCHOVER, TARGET_LEADER))
            return none;
    }

    return add_plain_fault(&opening, menu, family, TARGET_LEADER) ? opening : none;
}

/* ---- a whole schedule ---- */

struct schedule schedule_draw(const struct fault_menu *menu, uint64_t seed) {
    struct schedule schedule = opening_of(menu, seed);
    const int opened = schedule.count;
    struct rng rng;
    rng_init(&rng, seed);
    const uint64_t families = rng_next(&rng);
    const int count = draw_between(&rng, FAULTS_LEAST, SCHEDULE_FAULTS_MAX);

    while (schedule.count < count &&
           add_fault(&schedule, &rng, menu, families, schedule.count == opened)) {
        /* Nothing tells when a wiped node has its data again, so no other may be struck. */
        if (schedule.fault[schedule.count - 1].form->family == FAMILY_WIPE)
            break;
    }

    return schedule;
}
