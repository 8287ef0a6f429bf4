#include "judge.h"

void judge_init(struct monitor *self, const struct trace_header *header) {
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
static int64_t outage_ends_us(const struct monitor *self, const struct availability *spent) {
    const bool open = set_is_empty(spent->leaders) && spent->since_us != self->too_long_us;
    return self->max_outage_us > 0 && open ? time_plus(spent->since_us, self->max_outage_us)
                                           : TIME_NEVER;
}

/* The ring is as it was until now. */
static void judge_outage(struct monitor *self, const struct state *state, int64_t now_us,
                         struct violations *out) {
    if (self->max_outage_us == 0 || !writes_ready(&state->writes)) return;
    const struct availability spent = state_availability(state, now_us);
    struct outage outage = spent.last;
    if (state->elect.clients) { /* they know better than who says that it leads */
        outage = state_write_outage(state, 0, now_us);
        if (outage.length_us <= self->max_outage_us || outage.from_us <= self->too_long_us) return;
    } else if (now_us <= outage_ends_us(self, &spent)) {
        return;
    }
    struct text text = violations_add(out, PROPERTY_O1, "nobody could act for more than %s",
                                      short_time(self->max_outage_us).at);
    outage_say(&outage, &text);
    self->too_long_us = outage.from_us;
}

static void judge_writes(struct monitor *self, const struct state *state, struct violations *out) {
    if (state->writes.gone <= self->may_lose) return;
    struct text text = violations_add(out, PROPERTY_W1, "%s", "");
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

int judge_event(struct monitor *self, struct state *state, const struct event *event,
                struct violations *out) {
    out->count = 0;
    out->t_us = event->t_us;
    if (state->elect.logs) {
        state_event(state, event);
        judge_logs_event(&self->logs, event, out);
        return out->count;
    }
    if (event->kind == EVENT_EXPECT || event->kind == EVENT_VIOLATION) {
        judge_time(self, state, event->t_us, out);
        state_event(state, event);
        return out->count;
    }
    if (!self->programs.judged) judge_safety_event(&self->safety, event, out);
    judge_channel_event(&self->channel, event, out);
    judge_liveness_time(&self->liveness, state, event->t_us, out);
    judge_programs_time(&self->programs, state, event->t_us, out);
    judge_outage(self, state, event->t_us, out);
    state_event(state, event);
    judge_liveness_event(&self->liveness, state, event, out);
    judge_programs_event(&self->programs, state, event, out);
    if (event->kind == EVENT_READ) judge_writes(self, state, out);
    return out->count;
}

int judge_time(struct monitor *self, const struct state *state, int64_t now_us,
               struct violations *out) {
    out->count = 0;
    out->t_us = now_us;
    if (state->elect.logs) return 0;
    judge_liveness_time(&self->liveness, state, now_us, out);
    judge_programs_time(&self->programs, state, now_us, out);
    judge_outage(self, state, now_us, out);
    return out->count;
}

int64_t monitor_open_us(const struct monitor *self, int64_t asked_us) {
    const struct state *state = &self->state;
    const int64_t now_us = asked_us > state->now_us ? asked_us : state->now_us;
    const struct availability spent = state_availability(state, now_us);
    const int64_t deadline_us = self->liveness.deadline_us;
    int64_t open_us = judge_programs_open_us(&self->programs, state, asked_us);
    if (deadline_us != TIME_NEVER && deadline_us - self->liveness.bound_us <= asked_us)
        open_us = deadline_us;
    if (reading_ends_us(state) > open_us) open_us = reading_ends_us(state);
    const int64_t outage_us = outage_ends_us(self, &spent);
    const bool open = outage_us != TIME_NEVER && spent.since_us <= asked_us;
    return open && outage_us > open_us ? outage_us : open_us;
}

struct unjudged monitor_unjudged(const struct monitor *self, int64_t now_us) {
    const struct state *state = &self->state;
    struct unjudged unjudged = { { UNJUDGED_NOT } };
    if (state->elect.logs) return judge_logs_unjudged(&self->logs);
    judge_programs_unjudged(&self->programs, state, now_us, &unjudged);
    if (self->programs.judged) return unjudged;
    if (self->liveness.judged) {
        const struct judge_liveness *liveness = &self->liveness;
        const bool asked = liveness->deadline_us != TIME_NEVER || liveness->agreed != NODE_NONE ||
                           state->broken[PROPERTY_L1] > 0;
        if (!asked && set_is_empty(state_availability(state, now_us).leaders))
            unjudged.why[PROPERTY_L1] = UNJUDGED_FAULTS;
        return unjudged;
    }
    for (int i = PROPERTY_L1; i <= PROPERTY_L3; i++) {
        unjudged.why[i] = state->elect.policy == QUORUM_NONE ? UNJUDGED_QUORUM : UNJUDGED_TIMERS;
    }
    return unjudged;
}

struct text violations_add(struct violations *self, enum property property, const char *format,
                           ...) {
    va_list arguments;
    if (self->count == VIOLATIONS_MAX) self->count--;
    struct violation *violation = &self->v[self->count++];
    violation->property = property;
    violation->t_us = self->t_us;
    struct text text = text_in(violation->detail, sizeof violation->detail);
    text_addf(&text, "%s %s: ", property_name(property), property_info[property].title);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    return text;
}

/* ---- what could not be judged ------------------------------------------------------------ */

const char *unjudged_reason(enum unjudged_reason why) {
    static const char *const reasons[] = {
#define X(symbol, says) [UNJUDGED_##symbol] = says,
        UNJUDGED_REASONS(X)
#undef X
    };
    REQUIRE(why != UNJUDGED_NOT && why < UNJUDGED_COUNT);
    return reasons[why];
}

bool unjudged_any(const struct unjudged *self, uint64_t wanted) {
    const bool all = (wanted >> PROPERTY_COUNT & 1) != 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (self->why[i] != UNJUDGED_NOT && (all || (wanted >> i & 1) != 0)) return true;
    }
    return false;
}

void unjudged_say(const struct unjudged *self, struct text *out) {
    const char *between = "";
    for (unsigned why = 1; why < UNJUDGED_COUNT; why++) {
        bool any = false;
        for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
            if (self->why[i] != why) continue;
            text_addf(out, "%s%s", between, property_name((enum property)i));
            between = ", ";
            any = true;
        }
        if (any) text_addf(out, " (%s)", unjudged_reason((enum unjudged_reason)why));
    }
}

void unjudged_add(struct unjudged *self, const struct unjudged *other) {
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (other->why[i] < self->why[i]) self->why[i] = other->why[i];
    }
}
