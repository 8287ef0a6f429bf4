/* Folds the events of a trace into a state, as during the run.  The numbers and their periods come
 * from trace/summary.h, so they are those that `run` has printed. */
#include "bench/account/trace_account.h"

#include <stdlib.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/reasons.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "runtime/threads/buffer.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work_stretches.h"

/* A leader that is polled for its role may take writes this long before it is seen. */
#define POLLED_LAG_US (500 * US_PER_MS)

/* ---- the lists ---- */

static void *items_of(const struct buffer *list, size_t item_bytes, size_t *count) {
    *count = buffer_bytes(list) / item_bytes;
    return list->data;
}

const struct trace_lead *trace_account_leads(const struct trace_account *self, size_t *count) {
    return items_of(&self->leads, sizeof(struct trace_lead), count);
}

const struct trace_period *trace_account_periods(const struct trace_account *self,
                                                 enum summary_number number, size_t *count) {
    return items_of(&self->periods[number], sizeof(struct trace_period), count);
}

const struct trace_fault *trace_account_faults(const struct trace_account *self, size_t *count) {
    return items_of(&self->faults, sizeof(struct trace_fault), count);
}

/* ---- leads ---- */

void trace_lead_describe_end(const struct trace_lead *lead, struct text *out) {
    static const char *const ends[] = {
#define X(symbol, words) words,
        TRACE_LEAD_ENDS(X)
#undef X
    };

    text_add(out, ends[lead->end]);
    if (lead->reason[0] != '\0')
        text_addf(out, ": %s", lead->reason);
}

static struct trace_lead *open_lead_of(struct trace_account *self, uint8_t node) {
    return (struct trace_lead *)(void *)self->leads.data + self->open_lead[node];
}

static enum trace_lead_end end_of(const struct trace_account *self, uint8_t node,
                                  const struct event *cause) {
    if (self->state.node[node].stop_cause == STOP_BY_PEER)
        return TRACE_LEAD_FENCED;
    if (set_has(self->shut_down, node))
        return TRACE_LEAD_SHUT_DOWN;
    if (self->is_of_service && (cause == NULL || system_event_kind(cause) == SYSTEM_EVENT_WORK))
        return TRACE_LEAD_IDLE;
    if (cause == NULL || cause->kind == EVENT_LEASE)
        return TRACE_LEAD_EXPIRED;

    if (system_event_kind(cause) == SYSTEM_EVENT_EXIT && cause->node == node)
        return TRACE_LEAD_EXITED;
    if (cause->kind == EVENT_STOP || cause->kind == EVENT_START)
        return set_has(self->exited, node) ? TRACE_LEAD_EXITED : TRACE_LEAD_KILLED;
    if (cause->kind == EVENT_PAUSE)
        return TRACE_LEAD_PAUSED;
    if (cause->kind == EVENT_HANG)
        return TRACE_LEAD_HUNG;

    if (cause->why == WHY_RESIGNED)
        return TRACE_LEAD_RESIGNED;
    if (self->header.subject->is_polled && text_equal(cause->role_name, ROLE_NAME_UNKNOWN))
        return TRACE_LEAD_SILENT;
    return TRACE_LEAD_STEPPED_DOWN;
}

static void begin_lead(struct trace_account *self, uint8_t node, int64_t t_us,
                       const struct event *cause) {
    const struct trace_lead lead = {
        .node = node,
        .term = self->state.node[node].term,
        .is_resumed = cause != NULL && (cause->kind == EVENT_RESUME || cause->kind == EVENT_STORE),
        .from_us = self->is_of_service
                       ? work_stretches_from_us(&system_state(&self->state)->work, node, t_us)
                       : t_us,
        .until_us = TIME_NEVER,
        .partitioned_us = TIME_NEVER,
    };

    self->open_lead[node] = buffer_bytes(&self->leads) / sizeof lead;
    if (buffer_add(&self->leads, &lead, sizeof lead))
        self->leaders = set_with(self->leaders, node);
    else
        self->lacks_memory = true;
}

static void end_lead(struct trace_account *self, uint8_t node, int64_t t_us,
                     const struct event *cause) {
    struct trace_lead *lead = open_lead_of(self, node);
    lead->until_us = self->is_of_service
                         ? work_stretches_until_us(&system_state(&self->state)->work, node)
                         : t_us;
    lead->end = end_of(self, node, cause);
    self->leaders = set_without(self->leaders, node);

    /* The built-in election names its reason, and a program may give its own. */
    if (cause != NULL && cause->kind == EVENT_ROLE && lead->end == TRACE_LEAD_STEPPED_DOWN)
        text_copy(lead->reason, sizeof lead->reason,
                  cause->why != WHY_NONE ? reason_table[cause->why].words : cause->explanation);
}

/* Begins and ends leads, so that these are the leaders at t_us.  The work of a service is known
 * only in hindsight, so its times lie earlier.  `cause` is NULL if time alone has made the change.
 */
static void set_leaders(struct trace_account *self, struct node_set leaders, int64_t t_us,
                        const struct event *cause) {
    for (uint8_t node = 0; node < self->header.elect.nodes; node++) {
        if (set_has(leaders, node) && !set_has(self->leaders, node))
            begin_lead(self, node, t_us, cause);
        else if (!set_has(leaders, node) && set_has(self->leaders, node))
            end_lead(self, node, t_us, cause);
    }
}

/* Ends the leads that time alone ends by t_us. */
static void pass_time(struct trace_account *self, int64_t t_us) {
    if (self->is_of_service) {
        set_leaders(self, work_stretches_open(&system_state(&self->state)->work, t_us), t_us, NULL);
        return;
    }

    for (int64_t expiry_us = self->state.availability.until_us; expiry_us <= t_us;) {
        const struct availability then = state_availability(&self->state, expiry_us);
        set_leaders(self, then.leaders, expiry_us, NULL);
        expiry_us = then.until_us;
    }
}

/* ---- periods ---- */

static void on_interval(struct summary_intervals *intervals,
                        const struct summary_interval *interval) {
    struct trace_account *self = (struct trace_account *)intervals;
    const struct trace_period period = {
        .from_us = interval->from_us,
        .length_us = interval->until_us - interval->from_us,
        .old_leader = interval->old_leader,
        .new_leader = interval->new_leader,
    };
    self->lacks_memory |= !buffer_add(&self->periods[interval->number], &period, sizeof period);
}

/* Returns the leads that have begun by t_us, and their number in *count. */
static const struct trace_lead *leads_begun(const struct trace_account *self, int64_t t_us,
                                            size_t *count) {
    const struct trace_lead *leads = trace_account_leads(self, count);
    for (size_t low = 0; low < *count;) {
        const size_t middle = low + (*count - low) / 2;
        if (leads[middle].from_us <= t_us)
            low = middle + 1;
        else
            *count = middle;
    }

    return leads;
}

/* Returns the node of the latest lead that lasts at t_us or ends just then, or else of the latest
 * before it, or else NODE_NONE. */
static uint8_t leader_at(const struct trace_account *self, int64_t t_us) {
    size_t count;
    const struct trace_lead *leads = leads_begun(self, t_us, &count);
    for (size_t i = count; i-- > 0;) {
        if (leads[i].until_us >= t_us)
            return leads[i].node;
    }

    return count > 0 ? leads[count - 1].node : NODE_NONE;
}

static void name_leaders_around(const struct trace_account *self, struct trace_period *outage) {
    const bool is_seen_late = self->header.subject->is_polled && !self->is_of_service;
    const int64_t until_us = outage->from_us + outage->length_us;
    const uint8_t next = leader_at(self, until_us + (is_seen_late ? POLLED_LAG_US : 0));
    outage->is_open = until_us >= self->state.now_us || next == NODE_NONE;

    /* Where several lead side by side, none hands over to another. */
    if (self->summary.has_many_leaders || system_state(&self->state)->work.lock_count > 1)
        return;

    outage->old_leader = leader_at(self, outage->from_us);
    outage->new_leader = outage->is_open ? NODE_NONE : next;
}

static void name_leaders_within(const struct trace_account *self, struct trace_period *split) {
    size_t count;
    const struct trace_lead *leads =
        leads_begun(self, split->from_us + split->length_us - 1, &count);
    for (size_t i = 0; i < count; i++) {
        if (leads[i].until_us > split->from_us)
            split->nodes = set_with(split->nodes, leads[i].node);
    }

    /* Clients can see a leader that the polls miss. */
    if (!leaders_are_several(split->nodes))
        split->nodes = self->summary.split_nodes;
}

/* ---- events ---- */

/* Lists a fault that the state has applied, and notes what it has done to the leader. */
static void take_fault(struct trace_account *self, const struct trace_fault *fault) {
    self->lacks_memory |= !buffer_add(&self->faults, fault, sizeof *fault);
    if (fault->command.kind == COMMAND_SHUTDOWN)
        self->shut_down = set_or(self->shut_down, fault->command.who);

    const struct failovers *failovers = &self->state.availability.failovers;
    if (command_has(&fault->command, CUTS_LINKS) && failovers->struck_us == fault->t_us &&
        set_has(self->leaders, failovers->leader))
        open_lead_of(self, failovers->leader)->partitioned_us = fault->t_us;
}

void trace_account_event(struct trace_account *self, const struct event *event) {
    summary_intervals_advance(&self->intervals, &self->state, event->t_us);
    pass_time(self, event->t_us);
    state_event(&self->state, event);

    const struct node_set leaders =
        self->is_of_service ? work_stretches_open(&system_state(&self->state)->work, event->t_us)
                            : self->state.availability.leaders;
    set_leaders(self, leaders, event->t_us, event);

    if (event->kind == EVENT_COMMAND && command_disturbs(&event->command))
        take_fault(self, &(struct trace_fault){ event->t_us, event->command });
    if (event->node >= self->header.elect.nodes)
        return;

    if (event->kind == EVENT_ERROR && event->ended)
        self->exited = set_with(self->exited, event->node);
    if (event->kind == EVENT_START) {
        self->exited = set_without(self->exited, event->node);
        self->shut_down = set_without(self->shut_down, event->node);
    }
}

struct trace_account *trace_account_new(const struct trace_header *header) {
    struct trace_account *self = calloc(1, sizeof *self);
    if (self == NULL)
        return NULL;

    self->header = *header;
    self->is_of_service = header->subject == &subject_service;
    self->intervals.put = on_interval;
    state_init(&self->state, header);
    return self;
}

bool trace_account_end(struct trace_account *self, bool is_cut_short) {
    self->is_cut_short = is_cut_short;
    summary_intervals_end(&self->intervals, &self->state, self->state.now_us);
    self->summary = summary_of(&self->state, self->state.now_us);

    size_t count;
    struct trace_period *outages =
        items_of(&self->periods[SUMMARY_DOWNTIME], sizeof *outages, &count);
    for (size_t i = 0; i < count; i++)
        name_leaders_around(self, &outages[i]);

    struct trace_period *splits =
        items_of(&self->periods[SUMMARY_SPLIT_BRAIN], sizeof *splits, &count);
    for (size_t i = 0; i < count; i++)
        name_leaders_within(self, &splits[i]);

    return !self->lacks_memory;
}

void trace_account_free(struct trace_account *self) {
    if (self == NULL)
        return;

    free(self->leads.data);
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++)
        free(self->periods[number].data);
    free(self->faults.data);
    free(self);
}
