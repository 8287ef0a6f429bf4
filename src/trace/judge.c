#include "trace.h"

void judge_init(struct judge *self, const struct trace_header *header) {
    judge_safety_init(&self->safety, header);
    judge_channel_init(&self->channel, header);
    judge_liveness_init(&self->liveness, header);
    judge_programs_init(&self->programs, header);
    if (header->elect.logs) judge_logs_init(&self->logs, header);
    self->max_outage_us = header->max_outage_us;
    self->too_long_us = TIME_PAST;
    self->may_lose = (uint64_t)header->programs.max_lost;
}

/* By when somebody has to be able to act, or O1 is broken; TIME_NEVER: somebody can, or it has been
 * reported. */
static int64_t outage_ends_us(const struct judge *self, const struct state_spent *spent) {
    const bool open = set_is_empty(spent->leaders) && spent->since_us != self->too_long_us;
    return self->max_outage_us > 0 && open ? time_plus(spent->since_us, self->max_outage_us)
                                           : TIME_NEVER;
}

/* The ring is as it was until now. */
static void judge_outage(struct judge *self, const struct state *state, int64_t now_us,
                         struct violation out[VIOLATIONS_MAX], int *count) {
    if (self->max_outage_us == 0 || !writes_ready(&state->writes)) return;
    const struct state_spent spent = state_spent(state, now_us);
    struct outage outage = spent.last;
    if (state->elect.clients) { /* they know better than who says that it leads */
        outage = state_write_outage(state, 0, now_us);
        if (outage.length_us <= self->max_outage_us || outage.from_us <= self->too_long_us) return;
    } else if (now_us <= outage_ends_us(self, &spent)) {
        return;
    }
    struct text text =
        violation_add(out, count, PROPERTY_O1, now_us, "nobody could act for more than %s",
                      short_time(self->max_outage_us).at);
    outage_say(&outage, &text);
    self->too_long_us = outage.from_us;
}

static void judge_writes(struct judge *self, const struct state *state,
                         struct violation out[VIOLATIONS_MAX], int *count) {
    if (state->writes.gone <= self->may_lose) return;
    struct text text = violation_add(out, count, PROPERTY_W1, state->now_us, "%s", "");
    writes_say(&state->writes, &text);
    self->may_lose = state->writes.gone;
}

/* How long it is worth waiting for the clients to read back; TIME_PAST: not at all. */
static int64_t reading_ends_us(const struct state *state) {
    enum { FAILOVERS = 20, FAILOVERS_WITH_FAULTS = 5 };
    const struct writes *writes = &state->writes;
    const struct node_set awake = state_awake(state);
    if (writes->asked_us == TIME_NEVER || writes_read_back(writes) || set_is_empty(awake))
        return TIME_PAST;
    const bool faults = cuts_any(&state->cuts) || set_count(awake) < state->elect.nodes ||
                        !set_is_empty(state->hung_disks);
    return writes->asked_us + 10 * US_PER_S +
           (faults ? FAILOVERS_WITH_FAULTS : FAILOVERS) * state->elect.timers.promise_us;
}

int judge_event(struct judge *self, struct state *state, const struct event *event,
                struct violation out[VIOLATIONS_MAX]) {
    int count = 0;
    if (state->elect.logs) {
        state_event(state, event);
        judge_logs_event(&self->logs, event, out, &count);
        return count;
    }
    if (event->kind == EVENT_EXPECT || event->kind == EVENT_VIOLATION) {
        count = judge_time(self, state, event->t_us, out);
        state_event(state, event);
        return count;
    }
    if (!self->programs.judged) judge_safety_event(&self->safety, event, out, &count);
    judge_channel_event(&self->channel, event, out, &count);
    judge_liveness_time(&self->liveness, state, event->t_us, out, &count);
    judge_programs_time(&self->programs, state, event->t_us, out, &count);
    judge_outage(self, state, event->t_us, out, &count);
    state_event(state, event);
    judge_liveness_event(&self->liveness, state, event, out, &count);
    judge_programs_event(&self->programs, state, event, out, &count);
    if (event->kind == EVENT_READ) judge_writes(self, state, out, &count);
    return count;
}

int judge_time(struct judge *self, const struct state *state, int64_t now_us,
               struct violation out[VIOLATIONS_MAX]) {
    int count = 0;
    if (state->elect.logs) return 0;
    judge_liveness_time(&self->liveness, state, now_us, out, &count);
    judge_programs_time(&self->programs, state, now_us, out, &count);
    judge_outage(self, state, now_us, out, &count);
    return count;
}

int64_t judge_open_us(const struct judge *self, const struct state *state, int64_t asked_us) {
    const int64_t now_us = asked_us > state->now_us ? asked_us : state->now_us;
    const struct state_spent spent = state_spent(state, now_us);
    const int64_t deadline_us = self->liveness.deadline_us;
    int64_t open_us = judge_programs_open_us(&self->programs, state, asked_us);
    if (deadline_us != TIME_NEVER && deadline_us - self->liveness.bound_us <= asked_us)
        open_us = deadline_us;
    if (reading_ends_us(state) > open_us) open_us = reading_ends_us(state);
    const int64_t outage_us = outage_ends_us(self, &spent);
    const bool open = outage_us != TIME_NEVER && spent.since_us <= asked_us;
    return open && outage_us > open_us ? outage_us : open_us;
}

struct unjudged judge_unjudged(const struct judge *self, const struct state *state,
                               int64_t now_us) {
    struct unjudged unjudged = { { UNJUDGED_NOT } };
    if (state->elect.logs) return judge_logs_unjudged(&self->logs);
    judge_programs_unjudged(&self->programs, state, now_us, &unjudged);
    if (self->programs.judged) return unjudged;
    if (self->liveness.judged) {
        const struct judge_liveness *liveness = &self->liveness;
        const bool asked = liveness->deadline_us != TIME_NEVER || liveness->agreed != NODE_NONE ||
                           state->broken[PROPERTY_L1] > 0;
        if (!asked && set_is_empty(state_spent(state, now_us).leaders))
            unjudged.why[PROPERTY_L1] = UNJUDGED_FAULTS;
        return unjudged;
    }
    for (int i = PROPERTY_L1; i <= PROPERTY_L3; i++) {
        unjudged.why[i] = state->elect.policy == QUORUM_NONE ? UNJUDGED_QUORUM : UNJUDGED_TIMERS;
    }
    return unjudged;
}
