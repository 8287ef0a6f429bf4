/* Distinguishes a new holder with a wrong token from an old holder whose work is late. */
#include "systems/subject/trace/tokens.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"

/* An instance has taken over once it works alone for this much longer than the idle timeout. */
#define TAKEOVER_US US_PER_S

static void record_conflict(struct token_conflict *latest, const struct tokens *self,
                            uint8_t lock_index, uint8_t node, int64_t t_us) {
    const struct token_lock *lock = &self->lock[lock_index];
    *latest = (struct token_conflict){
        .number = latest->number + 1,
        .lock_index = lock_index,
        .node = node,
        .earlier_node = lock->holder,
        .token = lock->instance[node].token,
        .earlier_token = lock->highest,
        .t_us = t_us,
    };
}

static void record_wrong(struct tokens *self, uint8_t lock_index, uint8_t node, int64_t t_us) {
    struct token_instance *instance = &self->lock[lock_index].instance[node];
    if (!instance->is_wrong)
        record_conflict(&self->wrong, self, lock_index, node, t_us);
    instance->is_wrong = true;
}

static void on_work(struct tokens *self, const struct work *work, uint8_t lock_index, uint8_t node,
                    int64_t t_us) {
    struct token_lock *lock = &self->lock[lock_index];
    struct token_instance *instance = &lock->instance[node];
    if (lock->worker != node)
        lock->alone_since_us = t_us;
    lock->worker = node;
    if (!instance->has_token || instance->token == lock->highest || instance->is_wrong)
        return;

    if (!instance->is_late)
        record_conflict(&self->late, self, lock_index, node, t_us);
    instance->is_late = true;

    /* Jobs run in parallel, so one that outlasts the others is no takeover. */
    if (instance->has_resumed_work && !(work->uses_begin_end && work->groups.has_job) &&
        t_us - lock->alone_since_us > work_idle_timeout_us(work, lock_index) + TAKEOVER_US)
        record_wrong(self, lock_index, node, t_us);
}

/* Returns true if the instance can have received `token` while it was the highest. */
static bool can_be_late(const struct token_lock *lock, uint8_t node, uint64_t token,
                        bool is_same_process) {
    const struct token_instance *instance = &lock->instance[node];
    if (is_same_process && token <= instance->token)
        return token == instance->token;

    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (lock->instance[i].has_token && lock->instance[i].token == token)
            return false;
    }

    return token > instance->lower_bound && token < lock->highest;
}

/* Returns true if, without any fault, an instance ends its late work and begins again with the same
 * token. */
static bool reuses_old_token(const struct token_instance *instance, const struct work *work,
                             uint8_t node, uint64_t token) {
    return work->uses_begin_end && work->last_fault_us == 0 && instance->is_late &&
           token == instance->token && work->instance[node].ended_us > instance->last_line_us;
}

static void set_highest(struct token_lock *lock, uint8_t node, uint64_t token, int64_t t_us) {
    for (uint8_t i = 0; i < NODES_MAX && !lock->has_token; i++)
        lock->instance[i].lower_bound = token;

    lock->has_token = true;
    lock->highest = token;
    lock->holder = node;
    lock->acquired_us = t_us;
    lock->worker = node;
    lock->instance[node] = (struct token_instance){ .token = token,
                                                    .lower_bound = lock->instance[node].lower_bound,
                                                    .last_line_us = t_us,
                                                    .has_token = true };
}

/* Returns true if the instance released the lock after since_us, so that work at t_us implies a new
 * acquisition. */
static bool has_reacquired(const struct work *work, uint8_t lock, uint8_t node, int64_t since_us,
                           int64_t t_us) {
    const struct work_instance *instance = &work->instance[node];
    if (instance->started_us > since_us && instance->started_us <= t_us)
        return true;

    /* An --ends line may refer to a job or another lock, and a final batch may follow it. */
    const bool ends_releases_lock =
        work->lock_count == 1 && !work->groups.has_job && !work_lock_is_intermittent(work, lock);
    return ends_releases_lock && instance->ended_us > since_us &&
           (work->uses_begin_end ||
            t_us - instance->ended_us > work_idle_timeout_us(work, lock) + TAKEOVER_US);
}

/* A holder may get the same token again, but not after the store was wiped. */
static void repeat_highest(struct tokens *self, const struct work *work, uint8_t lock_index,
                           int64_t t_us) {
    struct token_lock *lock = &self->lock[lock_index];
    lock->worker = lock->holder;
    lock->instance[lock->holder].token = lock->highest;
    lock->instance[lock->holder].last_line_us = t_us;
    if (!has_reacquired(work, lock_index, lock->holder, lock->acquired_us, t_us))
        return;

    if (self->wiped_us > lock->acquired_us)
        record_wrong(self, lock_index, lock->holder, t_us);
    lock->acquired_us = t_us;
}

static void on_token(struct tokens *self, const struct work *work, uint8_t lock_index, uint8_t node,
                     uint64_t token, int64_t t_us) {
    struct token_lock *lock = &self->lock[lock_index];
    struct token_instance *instance = &lock->instance[node];
    const struct work_instance *process = &work->instance[node];
    if (!lock->has_token || token > lock->highest) {
        set_highest(lock, node, token, t_us);
        return;
    }

    if (token == lock->highest && node == lock->holder) {
        repeat_highest(self, work, lock_index, t_us);
        return;
    }

    /* The last line of a process may become an event after the start of the next. */
    if (t_us < process->started_us)
        return;

    const bool is_same_process =
        instance->has_token && instance->last_line_us >= process->started_us;
    const bool is_wrong = !can_be_late(lock, node, token, is_same_process) ||
                          reuses_old_token(instance, work, node, token);
    const int64_t idle_timeout_us = work_idle_timeout_us(work, lock_index);
    if (!is_same_process || t_us - instance->last_line_us > idle_timeout_us) {
        instance->has_resumed_work = t_us - idle_timeout_us > process->resumed_us;
        lock->alone_since_us = t_us;
    }

    instance->has_token = true;
    instance->token = token;
    instance->last_line_us = t_us;
    if (is_wrong)
        record_wrong(self, lock_index, node, t_us);
    on_work(self, work, lock_index, node, t_us);
}

static void on_line(struct tokens *self, const struct work *work, const struct event *event) {
    const char *digits = work_line(event)->token;
    const uint8_t lock_index = work_find_lock(work, event->custom_name);
    uint64_t token;
    if (system_event(event)->work_kind != WORK_ENDS && lock_index < work->lock_count &&
        text_parse_uint(digits, strlen(digits), &token))
        on_token(self, work, lock_index, event->node, token,
                 time_min(system_event(event)->printed_us, event->t_us));
}

/* With --begins, an instance keeps working without printing further lines. */
static void update_open_work(struct tokens *self, const struct work *work, uint8_t lock_index,
                             int64_t t_us) {
    const struct node_set workers = work_workers(work, lock_index, t_us);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(workers, node))
            on_work(self, work, lock_index, node, t_us);
    }
}

void tokens_handle_event(struct tokens *self, const struct work *work, const struct event *event) {
    if (!work->groups.has_token || event->node >= NODES_MAX)
        return;
    if (system_event_kind(event) == SYSTEM_EVENT_WORK)
        on_line(self, work, event);

    for (uint8_t i = 0; i < work->lock_count; i++) {
        if (event->kind == EVENT_START || system_event_kind(event) == SYSTEM_EVENT_EXIT)
            self->lock[i].instance[event->node].lower_bound = self->lock[i].highest;
        if (work->uses_begin_end)
            update_open_work(self, work, i, event->t_us);
    }
}

/* ---- formatting ---- */

void token_conflict_describe(const struct token_conflict *self, struct text *out) {
    text_appendf(out, "token %" PRIu64 " after %s had used token %" PRIu64, self->token,
                 self->earlier_node == self->node ? "it" : node_name(self->earlier_node),
                 self->earlier_token);
}

static void describe_conflict(const struct token_conflict *self, const char *verb,
                              const struct work *work, struct text *out) {
    text_appendf(out, "%s %s with ", node_name(self->node), verb);
    token_conflict_describe(self, out);
    work_describe_lock(work->lock[self->lock_index].name, out);
}

void tokens_describe_wrong(const struct tokens *self, const struct work *work, struct text *out) {
    const struct token_conflict *wrong = &self->wrong;
    if (wrong->number > 0)
        describe_conflict(wrong, wrong->node == wrong->earlier_node ? "began again" : "took over",
                          work, out);
}

void tokens_describe_late(const struct tokens *self, const struct work *work, struct text *out) {
    if (self->late.number == 0)
        return;

    describe_conflict(&self->late, "worked", work, out);
    text_append(out, ": the resource must reject that work");
}
