/* Draws faults at random, and keeps those that may follow the schedule so far.
 *
 * Each seed switches only some families on (Groce et al., "Swarm Testing", ISSTA 2012), so
 * that the same fault often comes twice, and a rare one is not always drowned by the common ones.
 *
 * A slow system plays only a dozen seeds in a test, which is too few to leave the common faults to
 * chance.  So the first seeds each open with one of them.
 *
 * Simulated runs get the same episodes, but most of their seeds are turns, which take a tenth of
 * the messages.  Most mistakes need only two or three changes of which node runs, each at the right
 * step (Burckhardt et al., "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs",
 * ASPLOS 2010).  A change that comes at a random time seldom meets that step. */
#include "harness/random_faults/schedule_generator.h"

#include "harness/random_faults/schedule.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/election/quorum.h"
#include "core/scenario/faults.h"
#include "core/scenario/waiver.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/setup.h"

#define TARGET(symbol) (1u << TARGET_##symbol)

/* A system that offers this action waits for an operator once it has lost its majority. */
#define VERB_BOOTSTRAP "bootstrap"

enum {
    FAULTS_LEAST = 3,
    EPISODE_FAULTS_MAX = 3,
    BRIEF_MOST_TENTHS = 7,
    LONG_LEAST_TENTHS = 15,
    LONG_MOST_TENTHS = 25,
    DRAWS_MAX = 400,     /* for one fault; the second half is from all families */
    EPISODES_EVERY = 16, /* of so many seeds of a program, one has episodes */
    OUTAGES_EVERY = 47,
    OUTAGE_LEAST_TENTHS = 100,
    OUTAGE_MOST_TENTHS = 500,
    STABILITY_EVERY = 3,
    SLOW_ELECTIONS_EVERY = 5,
    SLOW_FAILOVERS = 2,
    SLOW_RETURNS_EVERY = 7,
    SLOW_TURNS_EVERY = 13,
    SCATTERED_EVERY = 2, /* of the built-in election */
    SCATTERED_FAULTS = 8,
    RECOVERY_TENTHS = 35,
};

/* ---- the menu ---- */

static int count_members(const struct trace_header *header) {
    return header->elect.nodes - system_setup(header)->store_nodes -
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
    targets |= system_setup(header)->store_nodes >= 1 ? TARGET(STORE) : 0;
    targets |= system_setup(header)->store_nodes >= 2 ? TARGET(STORE_LEADER) : 0;

    for (enum kind kind = 0; kind < KIND_COUNT; kind++)
        targets |= set_is_empty(header->programs.kinds.declared[kind]) ? 0 : of_kind[kind];
    return targets;
}

/* Has the run the nodes that the form's own words name, and does anything pass between them? */
static bool suits_unaimed(const struct fault_form *form, const struct trace_header *header) {
    const int store_nodes = system_setup(header)->store_nodes;
    if (form_has(form, TRAIT_REPLICAS))
        return store_nodes > 1;
    if (form->peers_min > 0)
        return store_nodes == 0 && count_members(header) >= form->peers_min;
    return store_nodes != 1;
}

static unsigned targets_of_form(const struct fault_form *form, const struct trace_header *header) {
    const bool is_of_disk = form->family == FAMILY_DISK || form->family == FAMILY_WIPE;
    if (form->like != NULL || form_has(form, TRAIT_NOT_DRAWN) ||
        !fault_form_suits(form, header->subject))
        return 0;
    if (form_has(form, TRAIT_UNAIMED))
        return suits_unaimed(form, header) ? TARGET(LEADER) : 0;

    /* A service keeps its lock on the disk of the store, and only that has a manager or server. */
    const bool is_of_component = form->family == FAMILY_MANAGER || form->family == FAMILY_SERVER;
    if ((is_of_disk || is_of_component) && system_setup(header)->store_nodes > 0)
        return system_setup(header)->store_nodes > 1 ? TARGET(STORE_LEADER) : TARGET(STORE);
    if (form_has(form, TRAIT_DAMAGES))
        return count_members(header) >= 3 ? TARGET(LEADER) | TARGET(NEXT) : 0;

    return targets_of_run(header) & ~(form_has(form, TRAIT_NOT_ALL) ? TARGET(ALL) : 0);
}

struct draw_menu draw_menu_of(const struct trace_header *header) {
    struct draw_menu menu = {
        .subject = header->subject,
        .nodes = header->elect.nodes,
        .spares_majority = header->subject != &subject_service &&
                           action_is_listed(system_setup(header)->actions, VERB_BOOTSTRAP),
        .can_fail_over = header->elect.nodes >= 3 && count_members(header) >= 2,
    };

    const struct fault_form *form;
    for (int i = 0; (form = fault_form_at(header->subject, i)) != NULL; i++) {
        const unsigned targets = targets_of_form(form, header);
        if (targets == 0)
            continue;

        ENSURE(menu.count < DRAWN_FORMS_MAX);
        menu.form[menu.count] = form;
        menu.targets[menu.count++] = (uint16_t)targets;
    }

    return menu;
}

/* Returns a bit for each target that the form can have. */
static unsigned targets_on_menu(const struct draw_menu *menu, const struct fault_form *form) {
    for (int i = 0; i < menu->count; i++) {
        if (menu->form[i] == form)
            return menu->targets[i];
    }

    return 0;
}

/* Are the nodes meant to survive this? */
static bool is_survivable(const struct draw_menu *menu, const struct fault_form *form) {
    if (menu->is_mild && !form_has(form, TRAIT_MILD))
        return false;
    return (waiver_faults_of_statements(form->begin) & menu->spared) == 0;
}

struct draw_menu draw_menu_of_simulation(const struct trace_header *header,
                                         const struct program_profile *profile, int message_count) {
    struct draw_menu menu = draw_menu_of(header);
    menu.has_turns = true;
    menu.tests_stability = header->programs.stable && menu.nodes > 2;
    menu.is_mild = header->subject->has_known_rules && header->elect.policy == QUORUM_NONE;
    menu.message_count = (uint16_t)message_count;
    menu.election_steps = profile->election_steps;
    menu.spared = survival_spared(profile->survives) | (profile->stores ? 0 : SURVIVES(SLOW_DISK));

    for (int i = 0; i < menu.count; i++) {
        const struct fault_form *form = menu.form[i];
        if (!is_survivable(&menu, form) || (form->family == FAMILY_TELL && message_count == 0))
            menu.targets[i] = 0;
    }

    return menu;
}

/* ---- what may follow what ---- */

/* Will the second fault find its target, while the first one lasts? */
static bool may_overlap(const struct draw_menu *menu, const struct aimed_fault *first,
                        const struct aimed_fault *second) {
    const bool first_has_leader = fault_victim(first) == VICTIM_LEADER;
    if (fault_overlaps(first) || fault_victim(first) == VICTIM_MOST)
        return false;

    if (second->moment == MOMENT_TAKEOVER)
        return menu->can_fail_over && first_has_leader && form_has(first->form, TRAIT_DEPOSES) &&
               second->target == TARGET_LEADER;
    if (second->moment == MOMENT_FAILOVER && !first_has_leader)
        return false;
    return fault_victim(first) != fault_victim(second);
}

static bool may_follow(const struct draw_menu *menu, const struct schedule *schedule,
                       const struct aimed_fault *fault) {
    if (menu->spares_majority && fault_victim(fault) == VICTIM_MOST)
        return false;
    if (fault->moment == MOMENT_SETTLED)
        return true;

    const struct aimed_fault *last = &schedule->fault[schedule->count - 1];
    if (menu->spares_majority ||
        ((last->form->traits | fault->form->traits) & TRAIT_DAMAGES) != 0 ||
        __builtin_popcount(schedule_last_episode(schedule)) == EPISODE_FAULTS_MAX)
        return false;

    return !fault_overlaps(fault) || may_overlap(menu, last, fault);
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
static int draw_form(struct rng *rng, const struct draw_menu *menu, uint64_t families) {
#define X(symbol, weight) weight,
    static const uint8_t family_weights[FAMILY_COUNT] = { FAULT_FAMILIES(X) };
#undef X
    const int family = draw_weighted(rng, family_weights, FAMILY_COUNT, families);

    uint8_t weights[DRAWN_FORMS_MAX] = { 0 };
    for (int i = 0; i < menu->count; i++)
        weights[i] = (int)menu->form[i]->family == family && menu->targets[i] != 0;
    return draw_weighted(rng, weights, menu->count, UINT64_MAX);
}

/* P is the time to replace a leader that is gone.  A partial fault is noticed so much later. */
static int noticing_tenths(const struct fault_form *form) {
    return form_has(form, TRAIT_DEPOSES) ? 0 : TENTHS_PER_P;
}

static int draw_length_tenths(struct rng *rng, const struct fault_form *form) {
    /* A node that votes with an empty disk before the failover is over may elect anybody. */
    const bool is_long =
        form->family == FAMILY_WIPE || (form->repair[0] != '\0' && rng_below(rng, 4) > 0);
    if (!is_long)
        return draw_between(rng, 1, BRIEF_MOST_TENTHS);

    return draw_between(rng, LONG_LEAST_TENTHS, LONG_MOST_TENTHS) + noticing_tenths(form);
}

static void draw_link(struct rng *rng, const struct draw_menu *menu, struct aimed_fault *fault) {
    fault->link[0] = (uint8_t)rng_below(rng, menu->nodes);
    fault->link[1] =
        (uint8_t)((fault->link[0] + draw_between(rng, 1, menu->nodes - 1)) % menu->nodes);
}

static struct aimed_fault draw_fault(struct rng *rng, const struct draw_menu *menu, int form) {
#define X(symbol, words, victim, weight) weight,
    static const uint8_t target_weights[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    /* Most faults that would overlap are refused, so those moments are drawn more often. */
    static const uint8_t moment_weights[] = { [MOMENT_SETTLED] = 4,
                                              [MOMENT_RETURN] = 2,
                                              [MOMENT_TAKEOVER] = 3,
                                              [MOMENT_FAILOVER] = 4,
                                              [MOMENT_TOGETHER] = 3 };
    struct aimed_fault fault = { .form = menu->form[form] };

    fault.target =
        (enum fault_target)draw_weighted(rng, target_weights, TARGET_COUNT, menu->targets[form]);
    draw_link(rng, menu, &fault);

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
static bool add_fault(struct schedule *schedule, struct rng *rng, const struct draw_menu *menu,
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

/* Adds the fault of this name as an episode of its own, and as long as any that is drawn.
 * Returns false if it is not on the menu. */
static bool add_plain_fault(struct schedule *schedule, const struct draw_menu *menu,
                            const char *name, enum fault_target target) {
    struct aimed_fault fault = { .form = fault_form_named(menu->subject, name),
                                 .target = target,
                                 .moment = MOMENT_SETTLED,
                                 .delay_tenths = TENTHS_PER_P / 2,
                                 .length_tenths = 1 };
    if (fault.form->repair[0] != '\0')
        fault.length_tenths = LONG_MOST_TENTHS + noticing_tenths(fault.form);
    if ((targets_on_menu(menu, fault.form) >> target & 1) == 0 ||
        !may_follow(menu, schedule, &fault))
        return false;

    append(schedule, &fault);
    return true;
}

/* Returns the faults with which a seed opens; none for most.  Each common fault first strikes the
 * leader.  Then it strikes the store, or else a leader that has taken over: many systems break ties
 * by name, so their first leader is a special case. */
static struct schedule opening_of(const struct draw_menu *menu, uint64_t seed) {
    static const char *const common[] = { "pause", "isolate", "cut-next", "kill" };
    const struct schedule none = { .count = 0 };
    if (seed < 1 || seed > 2 * COUNT_OF(common))
        return none;

    const char *name = common[(seed - 1) % COUNT_OF(common)];
    struct schedule opening = none;
    if (seed > COUNT_OF(common)) {
        if (add_plain_fault(&opening, menu, name, TARGET_STORE))
            return opening;
        if (!add_plain_fault(&opening, menu, "resign", TARGET_LEADER))
            return none;
    }

    return add_plain_fault(&opening, menu, name, TARGET_LEADER) ? opening : none;
}

/* ---- episodes ---- */

static struct schedule draw_episodes(struct rng *rng, const struct draw_menu *menu, uint64_t seed) {
    struct schedule schedule = opening_of(menu, seed);
    const int opened = schedule.count;
    const uint64_t families = rng_next(rng);
    const int count = draw_between(rng, FAULTS_LEAST, SCHEDULE_FAULTS_MAX);

    while (schedule.count < count &&
           add_fault(&schedule, rng, menu, families, schedule.count == opened)) {
        /* Nothing tells when a wiped node has its data again, so the episodes end with it. */
        if (schedule.fault[schedule.count - 1].form->family == FAMILY_WIPE)
            break;
    }

    return schedule;
}

/* For L3 (stability): a follower leaves and returns again and again, or misses most of what is sent
 * to it.  Whether that disturbs the leader often hangs on the moment. */
static struct schedule draw_returns(struct rng *rng, const struct draw_menu *menu) {
    static const char *const ways[] = { "isolate",     "isolate", "loss-inbound", "loss-inbound",
                                        "cut-inbound", "pause",   "kill" };
    struct schedule schedule = { .count = SCHEDULE_FAULTS_MAX };

    for (int i = 0; i < schedule.count; i++) {
        struct aimed_fault *fault = &schedule.fault[i];
        fault->form = fault_form_named(menu->subject, ways[rng_below(rng, COUNT_OF(ways))]);
        fault->target = TARGET_NEXT;
        /* The leader must have been followed for a while before it is held to this. */
        fault->delay_tenths = draw_between(rng, 1, BRIEF_MOST_TENTHS) + (i == 0) * TENTHS_PER_P;
        fault->length_tenths = draw_between(rng, TENTHS_PER_P, LONG_MOST_TENTHS);
    }

    return schedule;
}

/* Leaves no majority for many times P.  What grows meanwhile, such as a back-off or a term, must
 * not keep the cluster from recovering. */
static struct schedule draw_long_outage(struct rng *rng, const struct draw_menu *menu) {
    const bool isolates = rng_below(rng, 3) > 0;
    struct aimed_fault outage = {
        .form = fault_form_named(menu->subject, isolates ? "isolate" : "kill"),
        .target = isolates ? TARGET_ALL : TARGET_OTHERS,
        .delay_tenths = draw_between(rng, 1, BRIEF_MOST_TENTHS),
    };

    outage.length_tenths = draw_between(rng, OUTAGE_LEAST_TENTHS, OUTAGE_MOST_TENTHS);
    return (struct schedule){ 1, { outage } };
}

/* Strikes nodes at any time, and leaves the links alone.  Only then is the built-in election held
 * to its tightest bounds. */
static struct schedule draw_scattered(struct rng *rng, const struct draw_menu *menu) {
    static const char *const ways[] = { "kill-any", "kill-any",  "resign",   "kill",
                                        "resign",   "pause-any", "pause-any" };
    const int way_count = draw_between(rng, 2, COUNT_OF(ways));
    struct schedule schedule = { .count = SCATTERED_FAULTS };

    for (int i = 0; i < schedule.count; i++) {
        struct aimed_fault *fault = &schedule.fault[i];
        fault->form = fault_form_named(menu->subject, ways[draw_between(rng, 0, way_count - 1)]);
        fault->target = TARGET_LEADER;
        fault->moment = MOMENT_FAILOVER;
        fault->delay_tenths = rng_below(rng, 3) == 0 ? 0 : draw_between(rng, 1, LONG_MOST_TENTHS);
        fault->length_tenths = draw_between(rng, 1, 3 * LONG_MOST_TENTHS);
        draw_link(rng, menu, fault);
    }

    return schedule;
}

/* Isolates the leader, kills its successor and others, and brings all back at once.  A node that
 * has long been free to vote then meets some that have a later term, and must wait after their
 * start. */
static struct schedule draw_comeback(struct rng *rng, const struct draw_menu *menu) {
    const int delay_tenths = draw_between(rng, LONG_LEAST_TENTHS, LONG_MOST_TENTHS);
    const int length_tenths = draw_between(rng, 1, LONG_MOST_TENTHS);
    const struct fault_form *kill = fault_form_named(menu->subject, "kill");
    const struct aimed_fault isolation = { fault_form_named(menu->subject, "isolate"),
                                           TARGET_LEADER, .moment = MOMENT_SETTLED,
                                           .delay_tenths = 1,
                                           .length_tenths = delay_tenths + length_tenths };
    const struct aimed_fault successor = { kill, TARGET_LEADER, .moment = MOMENT_FAILOVER,
                                           .delay_tenths = delay_tenths,
                                           .length_tenths = length_tenths };
    const struct aimed_fault others = { kill,
                                        rng_below(rng, 2) == 0 ? TARGET_VOTERS : TARGET_MINORITY,
                                        .moment = MOMENT_TOGETHER, .length_tenths = length_tenths };

    /* A further fault would put off the deadline of the recovery. */
    const struct aimed_fault rest = { fault_form_named(menu->subject, "nothing"),
                                      .moment = MOMENT_RETURN, .delay_tenths = RECOVERY_TENTHS };
    return (struct schedule){ 4, { isolation, successor, others, rest } };
}

/* ---- turns ---- */

enum {
    TURNS_LEAST = 2,
    TURNS_MOST = 8,
    TELLS_MOST = 4,
    COMPANIONS_MOST = 2,
    TURN_FAULTS_MAX = 1 + COMPANIONS_MOST * (TELLS_MOST + 1),
    ENDING_FAULTS_MAX = 2,
    ALL_TIMERS_TENTHS = 25, /* after which every first timeout has passed */
};

/* A schedule of turns that is being drawn. */
struct turns {
    struct schedule schedule;
    const struct draw_menu *menu;
    struct rng *rng;
    enum turn_phase phase; /* of the last turn; PHASE_COUNT before the first */
};

static bool one_in(struct turns *self, uint32_t bound) {
    return rng_below(self->rng, bound) == 0;
}

/* Returns an index, by these weights. */
#define DRAW(self, ...)                                                                            \
    draw_weighted((self)->rng, (const uint8_t[]){ __VA_ARGS__ },                                   \
                  (int)sizeof((const uint8_t[]){ __VA_ARGS__ }), UINT64_MAX)

enum form_use { AS_TURN, AS_COMPANION, AS_LASTING };

/* A node that stays down is the commonest of lasting faults. */
static uint8_t lasting_weight(const struct fault_form *form) {
    if (!form_has(form, TRAIT_MAY_LAST))
        return 0;
    return form->family == FAMILY_RESTART ? 6 : form->family == FAMILY_PARTITION ? 2 : 1;
}

static const struct fault_form *draw_form_for(struct turns *self, enum form_use use) {
    uint8_t weights[DRAWN_FORMS_MAX] = { 0 };
    for (int i = 0; i < self->menu->count; i++) {
        const struct fault_form *form = self->menu->form[i];
        if (self->menu->targets[i] == 0)
            continue;

        if (use == AS_LASTING)
            weights[i] = lasting_weight(form);
        else
            weights[i] = (use == AS_TURN ? form->turn_weight : form->companion_weight)[self->phase];
    }

    const int drawn = draw_weighted(self->rng, weights, self->menu->count, UINT64_MAX);
    return drawn >= 0 ? self->menu->form[drawn] : fault_form_named(self->menu->subject, "nothing");
}

/* Draws how long a fault lasts.  Mostly its node returns as soon as the next one is set aside, or
 * when the votes for that one have had time to expire. */
static void draw_end(struct turns *self, struct aimed_fault *fault) {
    if (form_has(fault->form, TRAIT_BRIEF)) {
        fault->length_hops =
            (uint8_t)(fault->form->family == FAMILY_NETWORK ? draw_between(self->rng, 1, 3)
                                                            : DRAW(self, 6, 1, 1));
        return;
    }

    fault->outlasts = (uint8_t)DRAW(self, 14, 72, 12, 2);
    if (fault->outlasts == 0) {
        const int most_tenths = one_in(self, 4) ? 2 * TENTHS_PER_P : BRIEF_MOST_TENTHS;
        fault->length_tenths = draw_between(self->rng, 1, most_tenths);
        return;
    }

    enum { AT_ONCE, AFTER_HOPS, SOON, AFTER_VOTES_EXPIRE, LATE };
    switch (DRAW(self, 44, 8, 6, 38, 4)) {
    case AFTER_HOPS:
        fault->length_hops = (uint8_t)draw_between(self->rng, 1, 3);
        break;
    case SOON:
        fault->length_tenths = draw_between(self->rng, 1, TENTHS_PER_P / 2);
        break;
    case AFTER_VOTES_EXPIRE:
        fault->length_tenths = draw_between(self->rng, TENTHS_PER_P / 2 + 1, TENTHS_PER_P);
        break;
    case LATE:
        fault->length_tenths = draw_between(self->rng, TENTHS_PER_P + 1, 2 * TENTHS_PER_P);
        break;
    default:
        break;
    }
}

/* Adds a fault that comes together with the one before it, and returns it. */
static struct aimed_fault *add_together(struct turns *self, const struct fault_form *form,
                                        enum fault_target target) {
    struct aimed_fault *fault = &self->schedule.fault[self->schedule.count++];
    *fault = (struct aimed_fault){ .form = form, .target = target, .moment = MOMENT_TOGETHER };
    draw_link(self->rng, self->menu, fault);
    draw_end(self, fault);
    return fault;
}

/* Adds a fault that begins a turn, and returns it. */
static struct aimed_fault *add_at_step(struct turns *self, enum fault_moment moment,
                                       const struct fault_form *form) {
    static const enum fault_target targets[] = { TARGET_ACTOR, TARGET_LEADER, TARGET_NEXT };
    const int target = DRAW(self, 92, 4, 4);
    ENSURE(target >= 0);

    struct aimed_fault *fault = add_together(self, form, targets[target]);
    fault->moment = moment;
    fault->delay_tenths = draw_between(self->rng, TENTHS_PER_P / 2, LONG_LEAST_TENTHS);
    fault->skips = (uint8_t)DRAW(self, 88, 8, 2, 1, 1);
    fault->delay_hops = one_in(self, 7);

    /* Where an election has several phases, each is to be struck as often as the first. */
    if (moment == MOMENT_REQUEST && self->menu->election_steps > 1)
        fault->skips += (uint8_t)rng_below(self->rng, (uint32_t)self->menu->election_steps);
    return fault;
}

/* Tells a node some of the user's messages.  Half of the time it is then in a minority, where it
 * may act on them as if it had its quorum; and it often restarts with what it has made of them. */
static void add_tells(struct turns *self, const struct fault_form *form, struct aimed_fault *turn) {
    const enum fault_target target = one_in(self, 4) ? TARGET_NEXT : TARGET_ACTOR;
    for (int left = draw_between(self->rng, 1, TELLS_MOST); left > 0; left--) {
        add_together(self, form, target)->message =
            (uint16_t)rng_below(self->rng, self->menu->message_count);
    }

    const struct fault_form *minority = fault_form_named(self->menu->subject, "minority");
    if (targets_on_menu(self->menu, minority) != 0 && one_in(self, 2)) {
        turn->form = minority;
        turn->outlasts = (uint8_t)draw_between(self->rng, 0, 2);
        turn->length_tenths = draw_between(self->rng, TENTHS_PER_P, LONG_MOST_TENTHS);
    }

    if (one_in(self, 2))
        return;

    struct aimed_fault *restart =
        add_together(self, fault_form_named(self->menu->subject, "kill"), target);
    restart->outlasts = 0;
    restart->length_tenths = 0;
}

/* Adds what else happens in a turn, mostly to the nodes that it leaves running: a voter that
 * restarts must still know that it has voted for the node that is set aside. */
static void add_companion(struct turns *self, struct aimed_fault *turn) {
    const struct fault_form *form = draw_form_for(self, AS_COMPANION);
    if (form->family == FAMILY_TELL)
        add_tells(self, form, turn);
    else if (form->family == FAMILY_WIPE)
        (void)add_together(self, form, TARGET_NEXT);
    else
        (void)add_together(self, form, one_in(self, 8) ? TARGET_ACTOR : TARGET_VOTERS);
}

static enum fault_moment draw_step(struct turns *self) {
#define X(symbol, words, first, after_electing, after_leading)                                     \
    [MOMENT_##symbol] = {                                                                          \
        [PHASE_ELECTING] = after_electing, [PHASE_LEADING] = after_leading, [PHASE_COUNT] = first  \
    },
    static const uint8_t table[MOMENT_COUNT][PHASE_COUNT + 1] = { STEP_MOMENTS(X) };
#undef X

    uint8_t weights[MOMENT_COUNT];
    for (int i = 0; i < MOMENT_COUNT; i++)
        weights[i] = table[i][self->phase];
    return (enum fault_moment)draw_weighted(self->rng, weights, MOMENT_COUNT, UINT64_MAX);
}

/* Adds a turn, and returns whether it asks the leader to resign. */
static bool add_turn(struct turns *self, enum fault_moment moment) {
    const int first = self->schedule.count;
    self->phase = moment < MOMENT_ELECTION ? PHASE_ELECTING : PHASE_LEADING;

    struct aimed_fault *turn = add_at_step(self, moment, draw_form_for(self, AS_TURN));
    for (int left = DRAW(self, 20, 68, 12); left > 0; left--)
        add_companion(self, turn);

    /* A partition shows its harm only if both sides are left alone for a failover. */
    if (turn->outlasts > 0 && one_in(self, turn->form->family == FAMILY_PARTITION ? 2 : 10))
        turn->quiet_tenths = (uint8_t)draw_between(self->rng, TENTHS_PER_P, 2 * TENTHS_PER_P);

    bool resigns = false;
    for (int i = first; i < self->schedule.count; i++)
        resigns |= self->schedule.fault[i].form->family == FAMILY_SWITCHOVER;
    return resigns;
}

/* Random timeouts make a contested election rare.  A pause of all nodes lets theirs expire at once,
 * and while no link works, each begins an election of its own. */
static void add_contest(struct turns *self) {
    const bool pauses = !one_in(self, 3);
    self->schedule.fault[self->schedule.count++] =
        (struct aimed_fault){ .form = fault_form_named(self->menu->subject,
                                                       pauses ? "pause" : "isolate"),
                              .target = TARGET_ALL,
                              .moment = MOMENT_FAILOVER,
                              .length_tenths = ALL_TIMERS_TENTHS,
                              .quiet_tenths = pauses ? 0 : ALL_TIMERS_TENTHS };
}

/* Adds a fault that is there from the start until after the last turn.  A margin that is too small
 * shows only if messages are slow or clocks drift all the while. */
static void add_background(struct turns *self) {
    static const char *const ways[] = { "slow-links",  "slower-links",  "slower-links",
                                        "lossy-links", "duplicate-all", "slow-clock" };
    self->schedule.fault[self->schedule.count++] = (struct aimed_fault){
        .form = fault_form_named(self->menu->subject, ways[rng_below(self->rng, COUNT_OF(ways))]),
        .target = TARGET_ACTOR,
        .moment = MOMENT_FAILOVER,
        .outlasts = OUTLASTS_ALL,
    };
}

static struct schedule draw_turns(struct rng *rng, const struct draw_menu *menu) {
    struct turns self = { .menu = menu, .rng = rng, .phase = PHASE_COUNT };
    const int count =
        menu->leaves_faults ? DRAW(&self, 3, 1, 1) : draw_between(rng, TURNS_LEAST, TURNS_MOST);
    if (!menu->leaves_faults && one_in(&self, 4))
        add_background(&self);
    if (one_in(&self, menu->leaves_faults ? 2 : 4))
        add_contest(&self);

    bool resigns = false;
    for (int i = 0; i < count; i++) {
        if (self.schedule.count + TURN_FAULTS_MAX + ENDING_FAULTS_MAX > SCHEDULE_CAPACITY)
            break;

        const bool awaits_handover = resigns && one_in(&self, 3);
        resigns = add_turn(&self, awaits_handover ? MOMENT_HANDOVER : draw_step(&self));
    }

    return self.schedule;
}

/* Adds one or two faults that stay to the end of the run.  They strike a cluster that has settled,
 * or one in the middle of an election, which the others then have to finish. */
static void add_lasting_faults(struct turns *self) {
    const bool is_settled = one_in(self, 3);
    self->phase = PHASE_COUNT;

    /* Each draw has its own statement, since compilers differ in the order of arguments. */
    const struct fault_form *form = draw_form_for(self, AS_LASTING);
    struct aimed_fault *first =
        add_at_step(self, is_settled ? MOMENT_SETTLED : draw_step(self), form);
    first->is_lasting = true;
    if (is_settled) {
        first->target = one_in(self, 3) ? TARGET_NEXT : TARGET_LEADER;
        first->delay_tenths = draw_between(self->rng, 1, BRIEF_MOST_TENTHS);
    }

    if (one_in(self, 4))
        add_together(self, draw_form_for(self, AS_LASTING), TARGET_NEXT)->is_lasting = true;
}

/* Cuts many links one way for good, which an election that passes messages on must survive.  A
 * majority keeps the links among its nodes, so a leader is still due. */
static void add_lasting_cuts(struct turns *self) {
    const struct fault_form *form = fault_form_named(self->menu->subject, "cut-one-way");
    const uint8_t nodes = self->menu->nodes;
    struct node_set minority = set_all(nodes);
    while (2 * set_count(minority) >= nodes)
        minority = set_without(minority, (uint8_t)rng_below(self->rng, nodes));

    (void)add_turn(self, draw_step(self));
    for (int left = draw_between(self->rng, 1, 3 * nodes);
         left > 0 && self->schedule.count < SCHEDULE_CAPACITY; left--) {
        struct aimed_fault *cut = add_together(self, form, TARGET_LEADER);
        cut->is_lasting = true;
        if (!set_has(minority, cut->link[0]) && !set_has(minority, cut->link[1]))
            self->schedule.count--;
    }
}

/* ---- a network that is slow throughout ---- */

static void prepend(struct schedule *schedule, struct aimed_fault fault) {
    REQUIRE(schedule->count < SCHEDULE_CAPACITY);
    for (int i = schedule->count++; i > 0; i--)
        schedule->fault[i] = schedule->fault[i - 1];
    schedule->fault[0] = fault;
}

static void slow_down(struct schedule *schedule, const struct draw_menu *menu, int percent) {
    prepend(schedule, (struct aimed_fault){ fault_form_named(menu->subject, "slow-network"),
                                            .moment = MOMENT_FAILOVER, .is_lasting = true,
                                            .round_trip_percent = (uint8_t)percent });
}

/* For L3 (stability), whose judge learns from the loss of the first leader how slow the network may
 * be.  That is never more than half of a timeout. */
static struct schedule draw_slow_returns(struct rng *rng, const struct draw_menu *menu) {
    struct schedule schedule = draw_returns(rng, menu);
    prepend(&schedule, (struct aimed_fault){ fault_form_named(menu->subject, "kill"), TARGET_LEADER,
                                             .delay_tenths = TENTHS_PER_P,
                                             .length_tenths = LONG_LEAST_TENTHS });
    slow_down(&schedule, menu, draw_between(rng, 5, 50));
    return schedule;
}

/* For L3 (stability): a round trip takes about as long as an election timeout, so nodes ask again
 * before they are answered, and answers still arrive when the election is over.  Any further fault
 * would excuse the winner, so it is left alone until they have.  Then a quick restart of the leader
 * starts the next election. */
static struct schedule draw_slow_elections(struct rng *rng, const struct draw_menu *menu) {
    const int percent = draw_between(rng, 20, 160);
    struct schedule schedule = { .count = SLOW_FAILOVERS + 1 };

    for (int i = 0; i < schedule.count; i++) {
        schedule.fault[i] = (struct aimed_fault){
            .form = fault_form_named(menu->subject, i < SLOW_FAILOVERS ? "kill" : "nothing"),
            .target = TARGET_LEADER,
            .moment = MOMENT_SETTLED,
            .delay_tenths = 2 * percent * TENTHS_PER_P / 100,
        };
    }

    slow_down(&schedule, menu, percent);
    return schedule;
}

/* For safety: answers come just before a timeout, or just after it. */
static struct schedule draw_slow_turns(struct rng *rng, const struct draw_menu *menu) {
    struct schedule schedule = draw_turns(rng, menu);
    slow_down(&schedule, menu, draw_between(rng, 25, 110));
    return schedule;
}

/* ---- a whole schedule ---- */

/* Some faults were chosen by their names, and not from the menu. */
static void keep_survivable(struct schedule *schedule, const struct draw_menu *menu) {
    uint64_t dropped = 0;
    for (int i = 0; i < schedule->count; i++) {
        struct aimed_fault *fault = &schedule->fault[i];
        REQUIRE(fault->form != NULL);
        if (menu->is_mild)
            fault->is_lasting = fault->form->family == FAMILY_RESTART;
        dropped |= (uint64_t)!is_survivable(menu, fault->form) << i;
    }

    schedule_drop(schedule, dropped);
}

struct schedule schedule_draw(const struct draw_menu *menu, uint64_t seed) {
    struct rng rng;
    struct turns drawn = { .menu = menu, .rng = &rng };
    rng_init(&rng, seed);
    const bool may_be_slow =
        !menu->is_sequel && !menu->leaves_faults &&
        targets_on_menu(menu, fault_form_named(menu->subject, "slow-network")) != 0;

    if (may_be_slow && menu->tests_stability && seed % SLOW_RETURNS_EVERY == 0)
        drawn.schedule = draw_slow_returns(&rng, menu);
    else if (menu->tests_stability && seed % STABILITY_EVERY == 0)
        drawn.schedule = draw_returns(&rng, menu);
    else if (may_be_slow && menu->tests_stability && seed % SLOW_ELECTIONS_EVERY == 0)
        drawn.schedule = draw_slow_elections(&rng, menu);
    else if (!menu->has_turns || (seed % EPISODES_EVERY == 0 && !menu->leaves_faults))
        drawn.schedule = draw_episodes(&rng, menu, seed);
    else if (menu->subject->has_known_rules && seed % SCATTERED_EVERY == 0 && !menu->leaves_faults)
        drawn.schedule = one_in(&drawn, 2) ? draw_scattered(&rng, menu) : draw_comeback(&rng, menu);
    else if (seed % OUTAGES_EVERY == 0 && !menu->leaves_faults)
        drawn.schedule = draw_long_outage(&rng, menu);
    else if (may_be_slow && seed % SLOW_TURNS_EVERY == 0)
        drawn.schedule = draw_slow_turns(&rng, menu);
    else
        drawn.schedule = draw_turns(&rng, menu);

    if (menu->leaves_faults && menu->subject->has_known_rules && !one_in(&drawn, 4))
        add_lasting_cuts(&drawn);
    else if (menu->leaves_faults)
        add_lasting_faults(&drawn);

    keep_survivable(&drawn.schedule, menu);
    return drawn.schedule;
}
