/* Executes fault schedules in virtual time.  A stage is a group of faults that are injected
 * together.  While the next stage waits for its trigger, earlier faults stay active until their
 * end. */
#include "harness/random_faults/nemesis.h"

#include <string.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/triggers.h"
#include "harness/random_faults/active_faults.h"
#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_generator.h"
#include "harness/random_faults/shrinker.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

enum {
    /* A node that crashed mid-response restarts while its last messages are still in flight, which
     * tests whether it had persisted their content. */
    REVIVE_WITHIN_HOPS = 8,
    TAKEOVER_TENTHS = 20, /* time to wait for another leader, in tenths of the failover time */
    EXTRA_WAIT_TENTHS = 15,
    SLOW_ELECTION_TENTHS = 40,
    STEADY_RENEWALS = 2, /* renewals after which a leader is considered stable */
    STAGES_TAIL_TENTHS = 3,
    EPISODES_TAIL_TENTHS = 15,
};

static int64_t failover_tenths_us(const struct nemesis *self, int tenths) {
    return self->cluster.timers.vote_timeout_us * tenths / TENTHS_PER_FAILOVER;
}

static int64_t draw_below_us(struct nemesis *self, int64_t bound_us) {
    return rng_below(&self->rng, (uint32_t)time_min(time_max(bound_us, 1), UINT32_MAX));
}

static uint8_t draw_node(struct nemesis *self, struct node_set among) {
    uint32_t nth = rng_below(&self->rng, set_count(among));
    uint8_t node = 0;
    while (!set_has(among, node) || nth-- > 0)
        node++;
    return node;
}

/* Returns the end time of a fault whose duration starts now.  The end is drawn from the last tenth
 * of a failover time, since many vulnerable windows are shorter than that. */
static int64_t draw_end_us(struct nemesis *self, const struct scheduled_fault *fault,
                           int64_t now_us) {
    int64_t length_us = failover_tenths_us(self, fault->duration_tenths);
    if (length_us > 0)
        length_us -= draw_below_us(self, failover_tenths_us(self, 1));
    return now_us + length_us + fault->duration_hops * self->cluster.timers.hop_us;
}

/* ---- waiting for a stage ---- */

/* Sets the end time of each fault whose outlasted_stages have passed.  If `all` is true, sets it
 * for every fault that is not permanent. */
static void schedule_fault_ends(struct nemesis *self, int64_t now_us, bool all) {
    for (int i = 0; i < self->active.count; i++) {
        struct active_fault *active = &self->active.faults[i];
        struct scheduled_fault *fault = &active->fault;
        if (active->end_us != TIME_NEVER || fault->is_permanent)
            continue;

        if (!all && --fault->outlasted_stages > 0)
            continue;

        /* If the awaited stage never comes, add a random time in its place. */
        const int64_t from_us =
            all ? now_us + draw_below_us(self, failover_tenths_us(self, TENTHS_PER_FAILOVER))
                : now_us;
        active->end_us = draw_end_us(self, fault, from_us);
    }
}

static int64_t last_repair_us(const struct nemesis *self, int64_t now_us) {
    int64_t last_us = now_us;
    for (int i = 0; i < self->active.count; i++) {
        if (self->active.faults[i].end_us != TIME_NEVER)
            last_us = time_max(last_us, self->active.faults[i].end_us);
    }

    return last_us;
}

static void await_stage(struct nemesis *self, int64_t now_us) {
    self->actor = NODE_NONE;
    self->is_awaiting_trigger = false;
    self->has_extended_wait = false;
    self->renewal_count = 0;
    self->inject_us = TIME_NEVER;

    const struct scheduled_fault *fault = &self->schedule.faults[self->next_fault];
    const bool is_over = self->next_fault == self->schedule.count;
    if (is_over || fault->trigger == TRIGGER_STABLE)
        schedule_fault_ends(self, time_max(now_us + 1, self->quiet_until_us), true);
    if (is_over)
        return;

    const int64_t earliest_us = time_max(last_repair_us(self, now_us), self->quiet_until_us) + 1;
    const int64_t delay_us = failover_tenths_us(self, fault->delay_tenths);
    self->steps_to_skip = fault->steps_to_skip;
    self->await_from_us = time_max(now_us, self->quiet_until_us);
    self->is_awaiting_trigger =
        fault->trigger != TRIGGER_FAILOVER && fault->trigger != TRIGGER_AFTER_REPAIR;

    if (fault->trigger == TRIGGER_STABLE) {
        /* If no leader appears in that time the run has failed, except on a slow network. */
        const int64_t wait_us = self->has_slow_network
                                    ? failover_tenths_us(self, SLOW_ELECTION_TENTHS)
                                    : plan_recovery_us(self->plan);
        self->await_from_us = earliest_us;
        self->inject_us = earliest_us + wait_us + delay_us;
    } else if (fault->trigger == TRIGGER_FAILOVER) {
        self->inject_us = now_us + 1 + delay_us;
    } else if (fault->trigger == TRIGGER_TAKEOVER) {
        self->inject_us = now_us + failover_tenths_us(self, TAKEOVER_TENTHS);
    } else {
        self->inject_us = earliest_us + delay_us;
    }

    if (fault->trigger == TRIGGER_STABLE)
        self->poll_us = earliest_us;
}

/* Checks whether the instant that has just ended triggers the next fault. */
static void poll_trigger(struct nemesis *self, int64_t now_us) {
    const struct scheduled_fault *fault =
        &self->schedule.faults[self->is_awaiting_trigger ? self->next_fault : 0];
    const enum fault_trigger trigger =
        fault->trigger == TRIGGER_TAKEOVER ? TRIGGER_ELECTION : fault->trigger;
    const struct node_set renewers =
        triggers_end_steps(&self->triggers, self->state, TRIGGER_RENEWAL);
    struct node_set actors = triggers_consume(&self->triggers, self->state, trigger);

    self->poll_us = self->is_awaiting_trigger && now_us < self->await_from_us ? self->await_from_us
                                                                              : TIME_NEVER;
    if (!self->is_awaiting_trigger || now_us < self->await_from_us)
        return;

    if (trigger == TRIGGER_STABLE) {
        if (set_is_empty(state_leaders(self->state, now_us)))
            return;

        self->inject_us = now_us + failover_tenths_us(self, fault->delay_tenths);
        self->is_awaiting_trigger = false;
        return;
    }

    /* A stable leader causes no other steps, so trigger on a renewal instead of waiting. */
    self->renewal_count += !set_is_empty(renewers);
    if (self->renewal_count > STEADY_RENEWALS && trigger != TRIGGER_RENEWAL &&
        fault->trigger != TRIGGER_TAKEOVER) {
        actors = renewers;
    } else if (set_is_empty(actors) || self->steps_to_skip-- > 0) {
        return;
    }

    self->actor = draw_node(self, actors);
    self->inject_us = now_us + fault->delay_hops * self->cluster.timers.hop_us;
    self->is_awaiting_trigger = false;
}

/* Extends the wait for a trigger once, if an election can still succeed. */
static void extend_wait(struct nemesis *self, int64_t now_us) {
    if (!self->is_awaiting_trigger || self->has_extended_wait || !state_can_elect(self->state))
        return;

    self->has_extended_wait = true;
    self->inject_us = now_us + failover_tenths_us(self, EXTRA_WAIT_TENTHS);
}

/* ---- injecting ---- */

/* Returns the context for resolving node selectors in a stage.  The selectors `next` and `minority`
 * are relative to the actor, which also stands in for the leader if there is none. */
static struct selector_context selector_context_for(const struct nemesis *self, uint8_t actor,
                                                    int64_t now_us) {
    const uint8_t leader = state_leader(self->state, now_us);
    struct selector_context context =
        selector_context_current(self->state, leader != NODE_NONE ? leader : actor);
    context.cluster = &self->cluster;
    context.anchor = actor;
    return context;
}

/* Returns the nodes other than the actor that no fault has disabled, or else one random other
 * node. */
static struct node_set choose_voters(struct nemesis *self, uint8_t actor) {
    const struct node_set others = set_without(set_all(self->cluster.node_count), actor);
    struct node_set voters = others;
    for (int i = 0; i < self->active.count; i++)
        voters = set_minus(voters, self->active.faults[i].disabled);

    return set_is_empty(voters) ? set_of(draw_node(self, others)) : voters;
}

/* Returns the target nodes of a fault, or the empty set if its selector is sufficient. */
static struct node_set choose_target(struct nemesis *self, const struct scheduled_fault *fault,
                                     const struct selector_context *context) {
    switch (fault->target) {
    case TARGET_ACTOR:
        return set_of(context->anchor);
    case TARGET_VOTERS:
        return choose_voters(self, context->anchor);
    case TARGET_LEADER:
        return set_of(context->leader);
    case TARGET_NEXT:
        return selectors_resolve(context, 1u << SELECTOR_NEXT);
    default:
        return SET_EMPTY;
    }
}

static void begin_fault(struct nemesis *self, const struct scheduled_fault *fault,
                        const struct selector_context *context, int64_t now_us,
                        struct command_batch *out) {
    /* Permanent faults can accumulate over many schedules. */
    if (self->active.count == SCHEDULE_CAPACITY)
        return;

    /* There is no way to know when a wiped node is safe again, so a run has only one wipe. */
    if (fault->definition->family == FAMILY_WIPE && self->has_wiped)
        return;
    self->has_wiped |= fault->definition->family == FAMILY_WIPE;
    self->has_slow_network |= fault->definition->family == FAMILY_LATENCY;

    const struct node_set target = choose_target(self, fault, context);
    const struct short_text names = short_set(target);
    const struct fault_params params = {
        .target = set_is_empty(target) ? NULL : names.data,
        .message = fault->definition->family == FAMILY_TELL
                       ? self->options->messages[fault->message_index]
                       : "",
    };
    struct text statements = text_local(2 * NOTE_BYTES);
    fault_format_injection(fault, params, &self->cluster.timers, "\n", &statements);

    struct active_fault *active =
        active_faults_add(&self->active, fault, target, statements.data, context, out);
    if (active != NULL && fault->outlasted_stages == 0 && !fault->is_permanent)
        active->end_us = draw_end_us(self, fault, now_us + 1);
}

/* Injects the faults of the next stage.  Requests come first, since a paused node cannot handle
 * them. */
static void inject_stage(struct nemesis *self, int64_t now_us, struct command_batch *out) {
    uint8_t actor = self->actor != NODE_NONE ? self->actor : state_leader(self->state, now_us);
    if (actor == NODE_NONE)
        actor = draw_node(self, set_all(self->cluster.node_count));

    const struct selector_context context = selector_context_for(self, actor, now_us);
    const struct scheduled_fault *faults = self->schedule.faults;
    int end = self->next_fault;
    while (end < self->schedule.count &&
           (end == self->next_fault || faults[end].trigger == TRIGGER_WITH_PREVIOUS))
        end++;

    schedule_fault_ends(self, now_us, false);
    for (int i = self->next_fault; i < end; i++) {
        if (faults[i].definition->repair[0] == '\0')
            begin_fault(self, &faults[i], &context, now_us, out);
    }
    for (int i = self->next_fault; i < end; i++) {
        if (faults[i].definition->repair[0] != '\0')
            begin_fault(self, &faults[i], &context, now_us, out);
    }

    for (int i = self->next_fault; i < end; i++)
        self->quiet_until_us = time_max(self->quiet_until_us,
                                        now_us + failover_tenths_us(self, faults[i].quiet_tenths));

    self->next_fault = end;
    await_stage(self, now_us);
}

/* ---- a whole run ---- */

static void end_faults(struct nemesis *self, int64_t faults_end_us) {
    const struct schedule *last = &self->schedule;
    const bool has_stages = last->count > 0 && last->faults[0].trigger != TRIGGER_STABLE &&
                            !last->faults[last->count - 1].is_permanent;

    self->faults_end_us = faults_end_us;
    self->end_us = faults_end_us +
                   failover_tenths_us(self, has_stages ? STAGES_TAIL_TENTHS : EPISODES_TAIL_TENTHS);

    if (self->plan->programs != NULL)
        return;

    /* The built-in election must keep a stable leader; with permanent cuts, beyond the recovery
     * deadline. */
    self->end_us += 2 * self->cluster.timers.lease_us;
    if (self->has_permanent_faults && cuts_any(&self->active.cuts))
        self->end_us += plan_recovery_us(self->plan);
}

/* Starts the next schedule, without the faults that shrinking has dropped.  The first schedule gets
 * the plain seed, which selects its kind. */
static void begin_schedule(struct nemesis *self, int64_t now_us) {
    const int index = self->schedules_begun++;
    uint64_t seed = self->plan->seed + (uint64_t)index, dropped = 0;
    self->generator.is_continuation = index > 0;
    self->schedule = schedule_generate(&self->generator, index == 0 ? seed : rng_splitmix64(&seed));

    for (int i = 0; i < self->schedule.count && self->reached_fault_count < ITEMS_MAX; i++)
        dropped |= (uint64_t)item_set_has(self->plan->subset.dropped, self->reached_fault_count++)
                   << i;
    schedule_drop(&self->schedule, dropped);

    self->next_fault = 0;
    await_stage(self, now_us);
    if (self->schedule.count == 0)
        self->inject_us = now_us + 1; /* an empty stage, so that the run continues */
}

void nemesis_init(struct nemesis *self, const struct fault_plan *plan, const struct state *state) {
    const struct plan_options *options = plan->options;
    const struct trace_header header = plan_trace_header(plan, "");
    memset(self, 0, sizeof *self);
    self->options = options;
    self->state = state;
    self->plan = plan;
    self->triggers.has_stored = options->profile.uses_storage;
    self->cluster = header.cluster;
    if (plan->programs != NULL)
        self->cluster.timers.vote_timeout_us = options->profile.failover_us;
    self->generator =
        schedule_generator_for_simulation(&header, &options->profile, options->message_count);
    self->generator.has_permanent_faults = plan->has_permanent_faults;
    self->has_permanent_faults = self->generator.is_mild;
    self->commands_left = PLAN_COMMANDS_MAX - PLAN_FINAL_REPAIRS_MAX;
    cuts_init(&self->active.cuts, self->cluster.node_count);

    self->faults_end_us = TIME_NEVER;
    self->end_us = TIME_NEVER;
    self->poll_us = TIME_NEVER;
    for (int node = 0; node < NODES_MAX; node++)
        self->revive_us[node] = TIME_NEVER;

    self->max_schedules = plan_max_schedules(plan);

    uint64_t seed = ~plan->seed - plan->subset.variation; /* the run uses the plain seed */
    rng_init(&self->rng, rng_splitmix64(&seed));
    begin_schedule(self, 0);
}

void nemesis_on_event(struct nemesis *self, const struct event *event) {
    if (triggers_on_event(&self->triggers, self->state, event))
        self->poll_us = time_min(self->poll_us, event->t_us + 1);

    if (event->kind == EVENT_STOP && set_has(self->active.crash_pending, event->node)) {
        const int64_t within_us = REVIVE_WITHIN_HOPS * self->cluster.timers.hop_us;
        self->revive_us[event->node] = event->t_us + 1 + draw_below_us(self, within_us);
    }
}

/* Returns when the next fault ends, or a node that crashed mid-response restarts. */
static int64_t next_repair_us(const struct nemesis *self) {
    int64_t next_us = TIME_NEVER;
    for (int i = 0; i < self->active.count; i++)
        next_us = time_min(next_us, self->active.faults[i].end_us);
    for (int node = 0; node < self->cluster.node_count; node++)
        next_us = time_min(next_us, self->revive_us[node]);
    return next_us;
}

int64_t nemesis_next_us(const struct nemesis *self) {
    if (self->faults_end_us != TIME_NEVER)
        return TIME_NEVER;

    int64_t next_us = time_min(time_min(self->poll_us, self->inject_us), next_repair_us(self));
    if (self->options->fault_phase_us > 0)
        next_us = time_min(next_us, self->options->fault_phase_us);
    return next_us;
}

static void end_mid_response_crashes(struct nemesis *self, int64_t now_us) {
    for (uint8_t node = 0; node < self->cluster.node_count; node++) {
        if (self->revive_us[node] > now_us)
            continue;

        self->revive_us[node] = TIME_NEVER;
        for (int i = 0; i < self->active.count; i++)
            self->active.faults[i].crash_pending =
                set_without(self->active.faults[i].crash_pending, node);
    }
}

static void advance_schedule(struct nemesis *self, int64_t now_us) {
    if (self->schedules_begun >= self->max_schedules) {
        self->has_permanent_faults |= self->generator.has_permanent_faults;
        end_faults(self, now_us + 1);
        return;
    }

    begin_schedule(self, now_us);
}

void nemesis_invoke(struct nemesis *self, int64_t now_us, struct command_batch *out) {
    out->count = 0;
    if (self->options->fault_phase_us > 0 && now_us >= self->options->fault_phase_us) {
        end_faults(self, now_us);
        return;
    }

    if (now_us >= self->poll_us)
        poll_trigger(self, now_us);
    if (now_us >= self->inject_us)
        extend_wait(self, now_us);
    if (now_us < self->inject_us && now_us < next_repair_us(self))
        return;

    if (now_us >= self->inject_us)
        inject_stage(self, now_us, out);
    end_mid_response_crashes(self, now_us);
    const struct selector_context context = selector_context_for(self, 0, now_us);
    active_faults_repair(&self->active, now_us, &context, out);

    /* If the plan is full, its final repairs end all active faults. */
    self->commands_left -= out->count;
    if (self->commands_left < 0 || out->count > (int)COUNT_OF(out->commands)) {
        out->count = 0;
        end_faults(self, now_us);
    } else if (self->inject_us == TIME_NEVER && next_repair_us(self) == TIME_NEVER) {
        advance_schedule(self, now_us);
    }
}
