/* A turn is a fault with all that come together with it.  While the next one waits for its moment,
 * the faults before it go on, or end when their time has come. */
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
    /* A node that died in an answer comes back while its last messages are still on their way.
     * That shows whether it had stored what they promise. */
    REVIVE_WITHIN_HOPS = 8,
    TAKEOVER_TENTHS = 20, /* for so long another leader is waited for */
    LONGER_TENTHS = 15,
    SLOW_ELECTION_TENTHS = 40,
    STEADY_RENEWALS = 2, /* after which a leader is taken to stay, unless it is struck */
    TURNS_TAIL_TENTHS = 3,
    EPISODES_TAIL_TENTHS = 15,
};

static int64_t tenths_us(const struct aim *self, int tenths) {
    return self->elect.timers.vote_timeout_us * tenths / TENTHS_PER_P;
}

static int64_t draw_below_us(struct aim *self, int64_t bound_us) {
    return rng_below(&self->rng, (uint32_t)time_min(time_max(bound_us, 1), UINT32_MAX));
}

static uint8_t draw_node(struct aim *self, struct node_set among) {
    uint32_t nth = rng_below(&self->rng, set_count(among));
    uint8_t node = 0;
    while (!set_has(among, node) || nth-- > 0)
        node++;
    return node;
}

/* Returns when a fault ends whose length counts from now.  A tenth of P is longer than many a
 * window, so it ends at any time within its last one. */
static int64_t draw_end_us(struct aim *self, const struct aimed_fault *fault, int64_t now_us) {
    int64_t length_us = tenths_us(self, fault->length_tenths);
    if (length_us > 0)
        length_us -= draw_below_us(self, tenths_us(self, 1));
    return now_us + length_us + fault->length_hops * self->elect.timers.hop_us;
}

/* ---- waiting for a turn ---- */

/* Lets the faults that have outlasted enough turns begin their last stretch; with `all`, every
 * one. */
static void count_turn(struct aim *self, int64_t now_us, bool all) {
    for (int i = 0; i < self->overlap.count; i++) {
        struct fault_in_force *in_force = &self->overlap.fault[i];
        struct aimed_fault *fault = &in_force->fault;
        if (in_force->end_us != TIME_NEVER || fault->is_lasting)
            continue;

        if (!all && --fault->outlasts > 0)
            continue;

        /* One that was to outlast a turn which does not come lasts as long as that would have. */
        const int64_t from_us =
            all ? now_us + draw_below_us(self, tenths_us(self, TENTHS_PER_P)) : now_us;
        in_force->end_us = draw_end_us(self, fault, from_us);
    }
}

/* Returns when the last of the faults ends whose ends are known. */
static int64_t repaired_us(const struct aim *self, int64_t now_us) {
    int64_t last_us = now_us;
    for (int i = 0; i < self->overlap.count; i++) {
        if (self->overlap.fault[i].end_us != TIME_NEVER)
            last_us = time_max(last_us, self->overlap.fault[i].end_us);
    }

    return last_us;
}

/* Begins to wait for the moment of the next fault. */
static void await_turn(struct aim *self, int64_t now_us) {
    self->actor = NODE_NONE;
    self->is_watching = false;
    self->has_waited_longer = false;
    self->renewals = 0;
    self->strike_us = TIME_NEVER;

    const struct aimed_fault *fault = &self->schedule.fault[self->next];
    const bool is_over = self->next == self->schedule.count;
    if (is_over || fault->moment == MOMENT_SETTLED)
        count_turn(self, time_max(now_us + 1, self->quiet_us), true);
    if (is_over)
        return;

    const int64_t free_us = time_max(repaired_us(self, now_us), self->quiet_us) + 1;
    const int64_t delay_us = tenths_us(self, fault->delay_tenths);
    self->skips = fault->skips;
    self->watch_us = time_max(now_us, self->quiet_us);
    self->is_watching = fault->moment != MOMENT_FAILOVER && fault->moment != MOMENT_RETURN;

    if (fault->moment == MOMENT_SETTLED) {
        /* If no leader comes in that time, the run has failed.  But on a slow network none is due.
         */
        const int64_t wait_us =
            self->is_slow ? tenths_us(self, SLOW_ELECTION_TENTHS) : plan_recovery_us(self->plan);
        self->watch_us = free_us;
        self->strike_us = free_us + wait_us + delay_us;
    } else if (fault->moment == MOMENT_FAILOVER) {
        self->strike_us = now_us + 1 + delay_us;
    } else if (fault->moment == MOMENT_TAKEOVER) {
        self->strike_us = now_us + tenths_us(self, TAKEOVER_TENTHS);
    } else {
        self->strike_us = free_us + delay_us;
    }

    if (fault->moment == MOMENT_SETTLED)
        self->look_us = free_us;
}

/* Looks at the instant that has just ended for the moment of the next fault. */
static void look(struct aim *self, int64_t now_us) {
    const struct aimed_fault *fault = &self->schedule.fault[self->is_watching ? self->next : 0];
    const enum fault_moment moment =
        fault->moment == MOMENT_TAKEOVER ? MOMENT_ELECTION : fault->moment;
    const struct node_set renewers = moments_nodes(&self->moments, self->state, MOMENT_RENEWAL);
    struct node_set actors = moments_take(&self->moments, self->state, moment);

    self->look_us = self->is_watching && now_us < self->watch_us ? self->watch_us : TIME_NEVER;
    if (!self->is_watching || now_us < self->watch_us)
        return;

    if (moment == MOMENT_SETTLED) {
        if (set_is_empty(state_leaders(self->state, now_us)))
            return;

        self->strike_us = now_us + tenths_us(self, fault->delay_tenths);
        self->is_watching = false;
        return;
    }

    /* Under a steady leader no other step comes, and its heartbeats would use up the time. */
    self->renewals += !set_is_empty(renewers);
    if (self->renewals > STEADY_RENEWALS && moment != MOMENT_RENEWAL &&
        fault->moment != MOMENT_TAKEOVER) {
        actors = renewers;
    } else if (set_is_empty(actors) || self->skips-- > 0) {
        return;
    }

    self->actor = draw_node(self, actors);
    self->strike_us = now_us + fault->delay_hops * self->elect.timers.hop_us;
    self->is_watching = false;
}

/* A step that has not come in time may still come, if an election is under way that can succeed.
 * So it is waited for once more. */
static void wait_longer(struct aim *self, int64_t now_us) {
    if (!self->is_watching || self->has_waited_longer || !state_can_elect(self->state))
        return;

    self->has_waited_longer = true;
    self->strike_us = now_us + tenths_us(self, LONGER_TENTHS);
}

/* ---- striking ---- */

/* Returns how the words for nodes are meant in a turn: `next` and `minority` count from its actor.
 * That is the leader, too, if no node leads. */
static struct who_context context_of(const struct aim *self, uint8_t actor, int64_t now_us) {
    const uint8_t leader = state_leader(self->state, now_us);
    struct who_context context = who_context_now(self->state, leader != NODE_NONE ? leader : actor);
    context.elect = &self->elect;
    context.first = actor;
    return context;
}

/* Returns the nodes other than the actor that no fault has set aside, or else any one of them. */
static struct node_set voters_of(struct aim *self, uint8_t actor) {
    const struct node_set others = set_without(set_all(self->elect.nodes), actor);
    struct node_set voters = others;
    for (int i = 0; i < self->overlap.count; i++)
        voters = set_minus(voters, self->overlap.fault[i].aside);

    return set_is_empty(voters) ? set_of(draw_node(self, others)) : voters;
}

/* Returns the nodes that a fault is aimed at, if that takes more than its words. */
static struct node_set target_of(struct aim *self, const struct aimed_fault *fault,
                                 const struct who_context *context) {
    switch (fault->target) {
    case TARGET_ACTOR:
        return set_of(context->first);
    case TARGET_VOTERS:
        return voters_of(self, context->first);
    case TARGET_LEADER:
        return set_of(context->leader);
    case TARGET_NEXT:
        return who_nodes(context, 1u << WHO_NEXT);
    default:
        return SET_EMPTY;
    }
}

static void begin_fault(struct aim *self, const struct aimed_fault *fault,
                        const struct who_context *context, int64_t now_us,
                        struct command_batch *out) {
    /* Faults that last can pile up over many schedules. */
    if (self->overlap.count == SCHEDULE_CAPACITY)
        return;

    /* Nothing tells when a wiped node is safe again, so a run has only one. */
    if (fault->form->family == FAMILY_WIPE && self->has_wiped)
        return;
    self->has_wiped |= fault->form->family == FAMILY_WIPE;
    self->is_slow |= fault->form->family == FAMILY_LATENCY;

    const struct node_set target = target_of(self, fault, context);
    const struct short_text names = short_set(target);
    const struct form_words words = {
        .target = set_is_empty(target) ? NULL : names.data,
        .message =
            fault->form->family == FAMILY_TELL ? self->options->messages[fault->message] : "",
    };
    struct text statements = text_local(2 * NOTE_BYTES);
    fault_add_beginning(fault, words, &self->elect.timers, "\n", &statements);

    struct fault_in_force *in_force =
        overlap_begin(&self->overlap, fault, target, statements.data, context, out);
    if (in_force != NULL && fault->outlasts == 0 && !fault->is_lasting)
        in_force->end_us = draw_end_us(self, fault, now_us + 1);
}

/* Begins the faults of the next turn.  A paused node takes no request, so those come first. */
static void strike(struct aim *self, int64_t now_us, struct command_batch *out) {
    uint8_t actor = self->actor != NODE_NONE ? self->actor : state_leader(self->state, now_us);
    if (actor == NODE_NONE)
        actor = draw_node(self, set_all(self->elect.nodes));

    const struct who_context context = context_of(self, actor, now_us);
    const struct aimed_fault *faults = self->schedule.fault;
    int end = self->next;
    while (end < self->schedule.count &&
           (end == self->next || faults[end].moment == MOMENT_TOGETHER))
        end++;

    count_turn(self, now_us, false);
    for (int i = self->next; i < end; i++) {
        if (faults[i].form->repair[0] == '\0')
            begin_fault(self, &faults[i], &context, now_us, out);
    }
    for (int i = self->next; i < end; i++) {
        if (faults[i].form->repair[0] != '\0')
            begin_fault(self, &faults[i], &context, now_us, out);
    }

    for (int i = self->next; i < end; i++)
        self->quiet_us = time_max(self->quiet_us, now_us + tenths_us(self, faults[i].quiet_tenths));

    self->next = end;
    await_turn(self, now_us);
}

/* ---- a whole run ---- */

static void end_faults(struct aim *self, int64_t calm_us) {
    const struct schedule *last = &self->schedule;
    const bool has_turns = last->count > 0 && last->fault[0].moment != MOMENT_SETTLED &&
                           !last->fault[last->count - 1].is_lasting;

    self->calm_us = calm_us;
    self->end_us = calm_us + tenths_us(self, has_turns ? TURNS_TAIL_TENTHS : EPISODES_TAIL_TENTHS);

    if (self->plan->programs != NULL)
        return;

    /* The built-in election owes a leader that lasts; where links stay cut, beyond the deadline. */
    self->end_us += 2 * self->elect.timers.lease_us;
    if (self->leaves_faults && cuts_any(&self->overlap.cuts))
        self->end_us += plan_recovery_us(self->plan);
}

/* Begins what shrinking has left of the next schedule.  The first gets the plain seed, which
 * chooses its kind. */
static void begin_schedule(struct aim *self, int64_t now_us) {
    const int index = self->schedules_begun++;
    uint64_t seed = self->plan->seed + (uint64_t)index, dropped = 0;
    self->menu.is_sequel = index > 0;
    self->schedule = schedule_draw(&self->menu, index == 0 ? seed : rng_splitmix64(&seed));

    for (int i = 0; i < self->schedule.count && self->reached < ITEMS_MAX; i++)
        dropped |= (uint64_t)items_have(self->plan->part.dropped, self->reached++) << i;
    schedule_drop(&self->schedule, dropped);

    self->next = 0;
    await_turn(self, now_us);
    if (self->schedule.count == 0)
        self->strike_us = now_us + 1; /* with nothing, so that the run goes on */
}

void aim_begin(struct aim *self, const struct fault_plan *plan, const struct state *state) {
    const struct plan_options *options = plan->aimed;
    const struct trace_header header = plan_header(plan, "");
    memset(self, 0, sizeof *self);
    self->options = options;
    self->state = state;
    self->plan = plan;
    self->moments.has_stored = options->profile.stores;
    self->elect = header.elect;
    if (plan->programs != NULL)
        self->elect.timers.vote_timeout_us = options->profile.failover_us;
    self->menu = draw_menu_of_simulation(&header, &options->profile, options->message_count);
    self->menu.leaves_faults = plan->leaves_faults;
    self->leaves_faults = self->menu.is_mild;
    self->commands_left = FAULTS_MAX - PLAN_CURES_MAX;
    cuts_init(&self->overlap.cuts, self->elect.nodes);

    self->calm_us = TIME_NEVER;
    self->end_us = TIME_NEVER;
    self->look_us = TIME_NEVER;
    for (int node = 0; node < NODES_MAX; node++)
        self->revive_us[node] = TIME_NEVER;

    self->schedule_count = plan_count_schedules(plan);

    uint64_t seed = ~plan->seed - plan->part.variation; /* the run uses the plain seed */
    rng_init(&self->rng, rng_splitmix64(&seed));
    begin_schedule(self, 0);
}

void aim_event(struct aim *self, const struct event *event) {
    if (moments_event(&self->moments, self->state, event))
        self->look_us = time_min(self->look_us, event->t_us + 1);

    if (event->kind == EVENT_STOP && set_has(self->overlap.dying, event->node)) {
        const int64_t within_us = REVIVE_WITHIN_HOPS * self->elect.timers.hop_us;
        self->revive_us[event->node] = event->t_us + 1 + draw_below_us(self, within_us);
    }
}

/* Returns when the next fault ends, or a node that died in an answer comes back. */
static int64_t next_repair_us(const struct aim *self) {
    int64_t next_us = TIME_NEVER;
    for (int i = 0; i < self->overlap.count; i++)
        next_us = time_min(next_us, self->overlap.fault[i].end_us);
    for (int node = 0; node < self->elect.nodes; node++)
        next_us = time_min(next_us, self->revive_us[node]);
    return next_us;
}

int64_t aim_next_us(const struct aim *self) {
    if (self->calm_us != TIME_NEVER)
        return TIME_NEVER;

    int64_t next_us = time_min(time_min(self->look_us, self->strike_us), next_repair_us(self));
    if (self->options->faults_us > 0)
        next_us = time_min(next_us, self->options->faults_us);
    return next_us;
}

/* A death in an answer is over once it has come. */
static void end_deaths(struct aim *self, int64_t now_us) {
    for (uint8_t node = 0; node < self->elect.nodes; node++) {
        if (self->revive_us[node] > now_us)
            continue;

        self->revive_us[node] = TIME_NEVER;
        for (int i = 0; i < self->overlap.count; i++)
            self->overlap.fault[i].dying = set_without(self->overlap.fault[i].dying, node);
    }
}

/* Begins the next schedule, or ends the faults if there is none. */
static void go_on(struct aim *self, int64_t now_us) {
    if (self->schedules_begun >= self->schedule_count) {
        self->leaves_faults |= self->menu.leaves_faults;
        end_faults(self, now_us + 1);
        return;
    }

    begin_schedule(self, now_us);
}

void aim_act(struct aim *self, int64_t now_us, struct command_batch *out) {
    out->count = 0;
    if (self->options->faults_us > 0 && now_us >= self->options->faults_us) {
        end_faults(self, now_us);
        return;
    }

    if (now_us >= self->look_us)
        look(self, now_us);
    if (now_us >= self->strike_us)
        wait_longer(self, now_us);
    if (now_us < self->strike_us && now_us < next_repair_us(self))
        return;

    if (now_us >= self->strike_us)
        strike(self, now_us, out);
    end_deaths(self, now_us);
    const struct who_context context = context_of(self, 0, now_us);
    overlap_repair(&self->overlap, now_us, &context, out);

    /* If the plan is full, its cures end all that is in force. */
    self->commands_left -= out->count;
    if (self->commands_left < 0 || out->count > (int)COUNT_OF(out->command)) {
        out->count = 0;
        end_faults(self, now_us);
    } else if (self->strike_us == TIME_NEVER && next_repair_us(self) == TIME_NEVER) {
        go_on(self, now_us);
    }
}
