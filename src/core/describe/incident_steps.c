/* Finds, adds, merges and drops the steps of an incident.
 *
 * A step's sentence must be true at its time, t_us.  A repetition for the same node is only
 * counted, and changes neither.  Events for several nodes at nearly the same time are merged into
 * one step, which takes the time of the last event.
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

/* ---- ranking ---- */

int incident_first_step_index(const struct incident *self, int kind, int from) {
    for (int i = from; i < self->count; i++) {
        if (self->steps[i].kind == kind)
            return i;
    }

    return -1;
}

static bool is_fault(const struct incident_step *step) {
    return incident_step_is_cause(step) && !incident_step_has_flag(step, IS_REPAIR);
}

int incident_last_fault(const struct incident_step *steps, int count) {
    int last = count - 1;
    while (last >= 0 && !is_fault(&steps[last]))
        last--;
    return last;
}

int incident_main_fault(const struct incident_step *steps, int count) {
    int on_leader = -1, before_election = -1;
    bool has_election = false;

    for (int i = count - 1; i >= 0; i--) {
        const struct incident_step *step = &steps[i];
        const bool is_election = step->kind == INCIDENT_LEAD;
        if (on_leader >= 0 && (is_election || incident_step_has_flag(step, IS_REPAIR)))
            break;
        if (before_election >= 0 && is_election)
            break;

        has_election |= is_election;
        if (step->affects_leader)
            on_leader = i;
        else if (has_election && before_election < 0 && is_fault(step) &&
                 step->kind != INCIDENT_START)
            before_election = i;
    }

    if (on_leader >= 0)
        return on_leader;
    return before_election >= 0 ? before_election : incident_last_fault(steps, count);
}

static int find_worst_damage(const struct incident *self) {
    for (int i = 0; i < self->count; i++) {
        if (incident_step_has_flag(&self->steps[i], IS_WORST_DAMAGE))
            return i;
    }

    return -1;
}

void incident_select_steps(const struct incident *self, int count, int selected,
                           bool is_retained[static INCIDENT_STEPS_MAX]) {
    int last_cause = self->count - 1;
    while (last_cause > 0 && !incident_step_is_cause(&self->steps[last_cause]))
        last_cause--;

    const int damage = find_worst_damage(self);
    const int split = incident_first_step_index(self, INCIDENT_SPLIT_BRAIN, 0);
    const int violation = incident_first_step_index(self, INCIDENT_VIOLATION, 0);

    /* Damage is detected late.  If a split brain preceded it, the cause lies before that. */
    int failure = damage >= 0 ? damage : violation;
    if (split >= 0 && (damage < 0 || split < damage))
        failure = split;

    const int fault = incident_main_fault(self->steps, failure >= 0 ? failure : self->count);
    const int last_fault = incident_last_fault(self->steps, failure);

    /* Each failure ranks below its fault.  The first new leader ranks above later ones, which
     * would otherwise read as the end of the failover. */
    const int lead = incident_first_step_index(self, INCIDENT_LEAD, fault + 1);
    const int last = self->count - 1;
    const int priority[] = { selected,
                             fault,
                             last_fault > lead ? last_fault : lead,
                             damage,
                             incident_main_fault(self->steps, split),
                             split,
                             incident_main_fault(self->steps, violation),
                             violation,
                             lead,
                             last_fault,
                             lead < 0 ? last : -1, /* without a new leader, this is the outcome */
                             last_cause,
                             last,
                             0,
                             incident_first_step_index(self, INCIDENT_LEAD, 0) };
    memset(is_retained, 0, INCIDENT_STEPS_MAX * sizeof is_retained[0]);
    for (size_t i = 0; i < COUNT_OF(priority) && count > 0; i++) {
        if (priority[i] < 0 || priority[i] >= self->count || is_retained[priority[i]])
            continue;
        is_retained[priority[i]] = true;
        count--;
    }

    /* Then the other causes, the leader changes, and the rest; newest first within each group. */
    static const unsigned flags[] = { IS_CAUSE, IS_CONTEXT, 0 };
    for (size_t pass = 0; pass < COUNT_OF(flags); pass++) {
        for (int i = last; i >= 0 && count > 0; i--) {
            if (is_retained[i] ||
                (incident_step_info_of(&self->steps[i])->flags & flags[pass]) != flags[pass])
                continue;
            is_retained[i] = true;
            count--;
        }
    }
}

/* ---- queries ---- */

struct incident_step *incident_find_step(struct incident *self, int kind, uint8_t node,
                                         bool since_last_cause) {
    for (int i = self->count - 1; i >= 0; i--) {
        struct incident_step *step = &self->steps[i];
        if (step->kind == kind && step->node == node)
            return step;
        if (since_last_cause && incident_step_is_cause(step))
            break;
    }

    return NULL;
}

/* Returns true if events after `step` get new steps instead of counting as repetitions. */
static bool starts_new_phase(const struct incident_step *step) {
    return incident_step_is_cause(step) || step->kind == INCIDENT_LEAD;
}

struct incident_step *incident_find_involving(struct incident *self, int kind, uint8_t involved,
                                              uint8_t main_node) {
    for (int i = self->count - 1; i >= 0 && !self->is_over && !starts_new_phase(&self->steps[i]);
         i--) {
        struct incident_step *step = &self->steps[i];
        if (step->kind == kind && (involved == NODE_NONE || set_has(step->nodes, involved)) &&
            (main_node == NODE_NONE || step->node == main_node))
            return step;
    }

    return NULL;
}

struct incident_step *incident_newest_step(struct incident *self, int kind) {
    /* An incident that is not over has at least one step. */
    return !self->is_over && self->steps[self->count - 1].kind == kind
               ? &self->steps[self->count - 1]
               : NULL;
}

struct incident_step *incident_mergeable_step(struct incident *self, const struct state *state,
                                              int kind, int64_t t_us) {
    /* Causes are merged within 100 ms, the dashboard's time resolution.  Effects are also merged
     * within the time that a message needs to visit every node. */
    enum { MERGE_WINDOW_US = US_PER_S / 10 };
    struct incident_step *step = incident_newest_step(self, kind);
    if (step == NULL)
        return NULL;

    const int64_t round_us = state->cluster.node_count * state->cluster.timers.hop_us;
    const int64_t window_us =
        incident_step_is_cause(step) ? MERGE_WINDOW_US : time_max(MERGE_WINDOW_US, round_us);
    return t_us - step->first_us <= window_us ? step : NULL;
}

int64_t incident_last_cause_us(const struct incident *self, bool skips_repairs) {
    for (int i = self->count - 1; i >= 0; i--) {
        const struct incident_step *step = &self->steps[i];
        if (incident_step_is_cause(step) &&
            !(skips_repairs && incident_step_has_flag(step, IS_REPAIR)))
            return step->last_us;
    }

    return TIME_DISTANT_PAST;
}

/* ---- one step ---- */

void incident_step_add_evidence(struct incident_step *step, uint64_t event) {
    if (step->evidence_count < INCIDENT_EVIDENCE_MAX)
        step->evidence_count++;
    step->evidence[step->evidence_count - 1] = (uint32_t)event;
}

void incident_step_set_text(struct incident_step *step, const char *text) {
    memset(step->text, 0, sizeof step->text);
    struct text quote = text_init(step->text, sizeof step->text);
    text_append(&quote, text);
    step->is_text_truncated = quote.truncated;
}

struct incident_step incident_step_make(const struct state *state, int kind, int64_t t_us,
                                        uint8_t node) {
    struct incident_step step;
    memset(&step, 0, sizeof step);
    step.kind = kind;
    if (kind >= INCIDENT_CUSTOM)
        step.custom_info = &subject_describe_of(state->subject)->step_kinds[kind - INCIDENT_CUSTOM];

    step.t_us = t_us;
    step.first_us = t_us;
    step.last_us = t_us;
    step.first_event = state->event_count;
    step.last_event = state->event_count;
    step.repeat_count = 1;
    incident_step_add_evidence(&step, state->event_count);

    step.node = node;
    step.nodes = node < NODES_MAX ? set_of(node) : SET_EMPTY;
    step.other = NODE_NONE;
    step.competing_leader = NODE_NONE;
    step.node_count = state->cluster.node_count;
    if (state->subject->has_known_rules) {
        step.voter_count = set_count(state_voters(state));
        step.quorum_size = state_quorum_size(state);
        step.needs_other_votes = !state_is_quorum(state, step.nodes);
    }

    return step;
}

void incident_step_repeat(struct incident_step *step, const struct state *state, int64_t t_us) {
    step->repeat_count++;
    step->last_us = t_us;
    step->last_event = state->event_count;
}

void incident_step_merge(struct incident_step *step, const struct state *state,
                         struct node_set nodes, int64_t t_us) {
    incident_step_repeat(step, state, t_us);
    incident_step_add_evidence(step, state->event_count);
    step->nodes = set_union(step->nodes, nodes);
    step->t_us = t_us;
}

void incident_step_merge_evidence(struct incident_step *step, const struct incident_step *earlier) {
    const struct incident_step original = *step;
    step->evidence_count = 0;

    /* Merge two sorted lists, without duplicates. */
    for (int i = 0, k = 0; i < original.evidence_count || k < earlier->evidence_count;) {
        const uint32_t current = i < original.evidence_count ? original.evidence[i] : UINT32_MAX;
        const uint32_t other = k < earlier->evidence_count ? earlier->evidence[k] : UINT32_MAX;
        incident_step_add_evidence(step, current < other ? current : other);
        i += current <= other;
        k += other <= current;
    }
}

/* ---- the list ---- */

void incident_remove_step(struct incident *self, const struct incident_step *step) {
    const int at = (int)(step - self->steps);
    self->count--;
    memmove(&self->steps[at], &self->steps[at + 1],
            (size_t)(self->count - at) * sizeof self->steps[0]);
}

/* Drops the least important step, but never the first, which identifies the incident. */
static void drop_least_important(struct incident *self) {
    bool is_retained[INCIDENT_STEPS_MAX];
    incident_select_steps(self, INCIDENT_STEPS_MAX - 1, 0, is_retained);

    int least = 0;
    while (is_retained[least])
        least++;

    const struct incident_step *step = &self->steps[least];
    if (step->kind == INCIDENT_TWO_LEADERS || step->kind == INCIDENT_SPLIT_BRAIN)
        self->dropped_conflict = *step;
    if (self->sink != NULL)
        self->sink->on_step_dropped(self->sink, step);
    incident_remove_step(self, step);
}

static void reset_election_attempts(struct incident *self) {
    for (int i = 0; i < NODES_MAX; i++)
        self->node[i].attempts.count = 0;
}

struct incident_step *incident_insert_step(struct incident *self, struct incident_step step) {
    if (self->count == INCIDENT_STEPS_MAX)
        drop_least_important(self);
    if (starts_new_phase(&step))
        reset_election_attempts(self);

    int at = self->count++;
    for (; at > 1 && self->steps[at - 1].t_us > step.t_us; at--)
        self->steps[at] = self->steps[at - 1];

    self->steps[at] = step;
    return &self->steps[at];
}

/* Begins a new incident.  Unless `first` is a cause, pending_loss, if set, becomes the first
 * step. */
static void begin_incident(struct incident *self, const struct incident_step *first) {
    const bool began_earlier =
        self->pending_loss.repeat_count > 0 && !incident_step_is_cause(first);
    if (self->sink != NULL && self->count > 0)
        self->sink->on_incident_end(self->sink, self->steps, self->count);

    self->is_over = false;
    self->count = 0;
    self->dropped_conflict.repeat_count = 0;
    self->began_us = began_earlier ? self->pending_loss.t_us : first->t_us;
    reset_election_attempts(self);
    if (began_earlier)
        incident_insert_step(self, self->pending_loss);
}

struct incident_step *incident_add_step(struct incident *self, const struct state *state, int kind,
                                        int64_t t_us, uint8_t node) {
    const struct incident_step step = incident_step_make(state, kind, t_us, node);
    if (self->is_over)
        begin_incident(self, &step);
    return incident_insert_step(self, step);
}

struct incident_step *incident_add_or_repeat(struct incident *self, const struct state *state,
                                             int kind, int64_t t_us, uint8_t node) {
    struct incident_step *step = incident_find_involving(self, kind, NODE_NONE, node);
    if (step == NULL)
        return incident_add_step(self, state, kind, t_us, node);

    incident_step_repeat(step, state, t_us);
    return step;
}

void incident_add_denial(struct incident *self, const struct state *state,
                         const struct incident_step *step) {
    struct incident_step *existing =
        incident_find_involving(self, step->kind, set_first(step->nodes), step->node);
    struct incident_step *newest = incident_mergeable_step(self, state, step->kind, step->t_us);

    if (existing != NULL)
        incident_step_repeat(existing, state, step->t_us);
    else if (newest != NULL && newest->node == step->node && newest->reason == step->reason &&
             newest->other == step->other)
        incident_step_merge(newest, state, step->nodes, step->t_us);
    else
        incident_insert_step(self, *step);
}
