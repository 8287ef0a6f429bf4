/* The list of a story's steps: how they are found, added, joined and dropped.
 *
 * A step's sentence must be true at its time, t_us.  What happens again to the same node is only
 * counted, and changes neither.  What happens to several nodes at nearly the same time is joined
 * into one step, which then carries the time of the last of them.
 */
#include "core/describe/incident_steps.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/incident.h"
#include "core/describe/subject_describe.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* ---- which steps matter most ---- */

int steps_first(const struct story *self, int kind, int from) {
    for (int i = from; i < self->count; i++) {
        if (self->step[i].kind == kind)
            return i;
    }

    return -1;
}

static bool is_fault(const struct story_step *step) {
    return story_step_is_cause(step) && !story_step_has(step, IS_REPAIR);
}

int steps_last_fault(const struct story_step *steps, int count) {
    int last = count - 1;
    while (last >= 0 && !is_fault(&steps[last]))
        last--;
    return last;
}

int steps_main_fault(const struct story_step *steps, int count) {
    int on_leader = -1, before_election = -1;
    bool has_election = false;

    for (int i = count - 1; i >= 0; i--) {
        const struct story_step *step = &steps[i];
        const bool is_election = step->kind == STORY_LEAD;
        if (on_leader >= 0 && (is_election || story_step_has(step, IS_REPAIR)))
            break;
        if (before_election >= 0 && is_election)
            break;

        has_election |= is_election;
        if (step->hits_leader)
            on_leader = i;
        else if (has_election && before_election < 0 && is_fault(step) && step->kind != STORY_START)
            before_election = i;
    }

    if (on_leader >= 0)
        return on_leader;
    return before_election >= 0 ? before_election : steps_last_fault(steps, count);
}

static int find_worst_damage(const struct story *self) {
    for (int i = 0; i < self->count; i++) {
        if (story_step_has(&self->step[i], IS_WORST_DAMAGE))
            return i;
    }

    return -1;
}

void steps_choose(const struct story *self, int count, int picked,
                  bool kept[static STORY_STEPS_MAX]) {
    int last_cause = self->count - 1;
    while (last_cause > 0 && !story_step_is_cause(&self->step[last_cause]))
        last_cause--;

    const int damage = find_worst_damage(self);
    const int split = steps_first(self, STORY_SPLIT_BRAIN, 0);
    const int violation = steps_first(self, STORY_VIOLATION, 0);

    /* Damage is detected late.  If a split brain preceded it, the cause lies before that. */
    int failure = damage >= 0 ? damage : violation;
    if (split >= 0 && (damage < 0 || split < damage))
        failure = split;

    const int fault = steps_main_fault(self->step, failure >= 0 ? failure : self->count);
    const int last_fault = steps_last_fault(self->step, failure);

    /* Each failure ranks below its fault.  The first new leader ranks above later ones, which
     * would otherwise read as the end of the failover. */
    const int lead = steps_first(self, STORY_LEAD, fault + 1);
    const int last = self->count - 1;
    const int wanted[] = { picked,
                           fault,
                           last_fault > lead ? last_fault : lead,
                           damage,
                           steps_main_fault(self->step, split),
                           split,
                           steps_main_fault(self->step, violation),
                           violation,
                           lead,
                           last_fault,
                           lead < 0 ? last : -1, /* Without a new leader, this is the outcome. */
                           last_cause,
                           last,
                           0,
                           steps_first(self, STORY_LEAD, 0) };
    memset(kept, 0, STORY_STEPS_MAX * sizeof kept[0]);
    for (size_t i = 0; i < COUNT_OF(wanted) && count > 0; i++) {
        if (wanted[i] < 0 || wanted[i] >= self->count || kept[wanted[i]])
            continue;
        kept[wanted[i]] = true;
        count--;
    }

    /* Then the other causes, the changes of leader, and the rest; of each the newest first. */
    static const unsigned traits[] = { IS_CAUSE, IS_CONTEXT, 0 };
    for (size_t pass = 0; pass < COUNT_OF(traits); pass++) {
        for (int i = last; i >= 0 && count > 0; i--) {
            if (kept[i] || (story_info_of(&self->step[i])->traits & traits[pass]) != traits[pass])
                continue;
            kept[i] = true;
            count--;
        }
    }
}

/* ---- finding ---- */

struct story_step *steps_find(struct story *self, int kind, uint8_t node, bool recent) {
    for (int i = self->count - 1; i >= 0; i--) {
        struct story_step *step = &self->step[i];
        if (step->kind == kind && step->node == node)
            return step;
        if (recent && story_step_is_cause(step))
            break;
    }

    return NULL;
}

/* After such a step, what has happened before is worth telling again. */
static bool turns_the_page(const struct story_step *step) {
    return story_step_is_cause(step) || step->kind == STORY_LEAD;
}

struct story_step *steps_find_naming(struct story *self, int kind, uint8_t named, uint8_t about) {
    for (int i = self->count - 1; i >= 0 && !self->over && !turns_the_page(&self->step[i]); i--) {
        struct story_step *step = &self->step[i];
        if (step->kind == kind && (named == NODE_NONE || set_has(step->who, named)) &&
            (about == NODE_NONE || step->node == about))
            return step;
    }

    return NULL;
}

struct story_step *steps_newest(struct story *self, int kind) {
    /* An incident that is not over has at least one step. */
    return !self->over && self->step[self->count - 1].kind == kind ? &self->step[self->count - 1]
                                                                   : NULL;
}

struct story_step *steps_joinable(struct story *self, const struct state *state, int kind,
                                  int64_t t_us) {
    /* Causes have a tenth of a second, which is what the dashboard shows of a time.  Effects also
     * have the time in which a message visits every node. */
    enum { TOGETHER_US = US_PER_S / 10 };
    struct story_step *step = steps_newest(self, kind);
    if (step == NULL)
        return NULL;

    const int64_t round_us = state->elect.nodes * state->elect.timers.hop_us;
    const int64_t span_us =
        story_step_is_cause(step) ? TOGETHER_US : time_max(TOGETHER_US, round_us);
    return t_us - step->first_us <= span_us ? step : NULL;
}

int64_t steps_last_cause_us(const struct story *self, bool harmful) {
    for (int i = self->count - 1; i >= 0; i--) {
        const struct story_step *step = &self->step[i];
        if (story_step_is_cause(step) && !(harmful && story_step_has(step, IS_REPAIR)))
            return step->last_us;
    }

    return TIME_PAST;
}

/* ---- one step ---- */

void steps_rest_on(struct story_step *step, uint64_t event) {
    if (step->basis_count < STORY_BASIS_MAX)
        step->basis_count++;
    step->basis[step->basis_count - 1] = (uint32_t)event;
}

void steps_quote(struct story_step *step, const char *text) {
    memset(step->text, 0, sizeof step->text);
    struct text quote = text_in(step->text, sizeof step->text);
    text_add(&quote, text);
    step->text_is_cut = quote.cut;
}

struct story_step steps_make(const struct state *state, int kind, int64_t t_us, uint8_t node) {
    struct story_step step;
    memset(&step, 0, sizeof step);
    step.kind = kind;
    if (kind >= STORY_OWN)
        step.own_info = &subject_tell_of(state->subject)->steps[kind - STORY_OWN];

    step.t_us = t_us;
    step.first_us = t_us;
    step.last_us = t_us;
    step.first = state->events;
    step.last = state->events;
    step.times = 1;
    steps_rest_on(&step, state->events);

    step.node = node;
    step.who = node < NODES_MAX ? set_of(node) : SET_EMPTY;
    step.other = NODE_NONE;
    step.rival = NODE_NONE;
    step.nodes = state->elect.nodes;
    if (state->subject->has_known_quorum) {
        step.voters = set_count(state_voters(state));
        step.need = state_quorum_size(state);
        step.needs_others = !state_is_quorum(state, step.who);
    }

    return step;
}

void steps_repeat(struct story_step *step, const struct state *state, int64_t t_us) {
    step->times++;
    step->last_us = t_us;
    step->last = state->events;
}

void steps_join(struct story_step *step, const struct state *state, struct node_set nodes,
                int64_t t_us) {
    steps_repeat(step, state, t_us);
    steps_rest_on(step, state->events);
    step->who = set_or(step->who, nodes);
    step->t_us = t_us;
}

void steps_take_over(struct story_step *step, const struct story_step *earlier) {
    const struct story_step own = *step;
    step->basis_count = 0;

    /* Both lists are in order, and may have events in common. */
    for (int i = 0, k = 0; i < own.basis_count || k < earlier->basis_count;) {
        const uint32_t mine = i < own.basis_count ? own.basis[i] : UINT32_MAX;
        const uint32_t other = k < earlier->basis_count ? earlier->basis[k] : UINT32_MAX;
        steps_rest_on(step, mine < other ? mine : other);
        i += mine <= other;
        k += other <= mine;
    }
}

/* ---- the list ---- */

void steps_remove(struct story *self, const struct story_step *step) {
    const int at = (int)(step - self->step);
    self->count--;
    memmove(&self->step[at], &self->step[at + 1],
            (size_t)(self->count - at) * sizeof self->step[0]);
}

/* Drops the step that matters least, but never the first, by which an incident is known. */
static void make_space(struct story *self) {
    bool kept[STORY_STEPS_MAX];
    steps_choose(self, STORY_STEPS_MAX - 1, 0, kept);

    int least = 0;
    while (kept[least])
        least++;

    const struct story_step *step = &self->step[least];
    if (step->kind == STORY_TWO_LEADERS || step->kind == STORY_SPLIT_BRAIN)
        self->dropped_leaders = *step;
    if (self->sink != NULL)
        self->sink->put_dropped(self->sink, step);
    steps_remove(self, step);
}

static void forget_candidacies(struct story *self) {
    for (int i = 0; i < NODES_MAX; i++)
        self->node[i].candidacy.count = 0;
}

struct story_step *steps_insert(struct story *self, struct story_step step) {
    if (self->count == STORY_STEPS_MAX)
        make_space(self);
    if (turns_the_page(&step))
        forget_candidacies(self);

    int at = self->count++;
    for (; at > 1 && self->step[at - 1].t_us > step.t_us; at--)
        self->step[at] = self->step[at - 1];

    self->step[at] = step;
    return &self->step[at];
}

/* Unless its first step is a cause, an incident begins with the heartbeat that was lost while all
 * seemed well (early_loss), if there is one. */
static void begin_incident(struct story *self, const struct story_step *first) {
    const bool began_earlier = self->early_loss.times > 0 && !story_step_is_cause(first);
    if (self->sink != NULL && self->count > 0)
        self->sink->put_incident(self->sink, self->step, self->count);

    self->over = false;
    self->count = 0;
    self->dropped_leaders.times = 0;
    self->began_us = began_earlier ? self->early_loss.t_us : first->t_us;
    forget_candidacies(self);
    if (began_earlier)
        steps_insert(self, self->early_loss);
}

struct story_step *steps_add(struct story *self, const struct state *state, int kind, int64_t t_us,
                             uint8_t node) {
    const struct story_step step = steps_make(state, kind, t_us, node);
    if (self->over)
        begin_incident(self, &step);
    return steps_insert(self, step);
}

struct story_step *steps_add_or_repeat(struct story *self, const struct state *state, int kind,
                                       int64_t t_us, uint8_t node) {
    struct story_step *step = steps_find_naming(self, kind, NODE_NONE, node);
    if (step == NULL)
        return steps_add(self, state, kind, t_us, node);

    steps_repeat(step, state, t_us);
    return step;
}

void steps_add_refusal(struct story *self, const struct state *state,
                       const struct story_step *step) {
    struct story_step *known =
        steps_find_naming(self, step->kind, set_first(step->who), step->node);
    struct story_step *newest = steps_joinable(self, state, step->kind, step->t_us);

    if (known != NULL)
        steps_repeat(known, state, step->t_us);
    else if (newest != NULL && newest->node == step->node && newest->reason == step->reason &&
             newest->other == step->other)
        steps_join(newest, state, step->who, step->t_us);
    else
        steps_insert(self, *step);
}
