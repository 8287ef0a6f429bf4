/* Estimates clock offsets from logged messages.  A message is sent before it is received (Lamport,
 * 1978), so each message logged by both sender and receiver gives a one-sided bound on their clock
 * offset.  A clock is corrected only if it violates such a bound. */
#include "logs/analysis/clocks.h"

#include <stdlib.h>

#include "logs/read/list.h"
#include "runtime/threads/memory.h"

/* A message may be sent this long before the timestamp of its log line. */
#define LOGGING_DELAY_US (100 * US_PER_MS)
/* Maximum offset between two clocks, including time zone differences. */
#define OFFSET_MAX_US (26 * HOUR_US)

enum {
    SENDS_MAX = 256, /* sends with the same name and term that are searched for each receive */
    INTERVAL_UNCERTAINTY_RATIO =
        4, /* an interval is reported only if it is this many times its uncertainty */
};

struct message_event {
    const struct log_entry *entry;
    const char *name;
    bool is_receive;
};

/* Upper bound on how far the receiver's clock is ahead of the sender's.  If `sent` is NULL, no
 * bound is known. */
struct bound {
    const struct log_entry *sent, *received;
    int64_t max_us;
};

struct aligner {
    struct analysis *analysis;
    LIST(struct message_event) events;
    struct bound bounds[LOG_CLOCKS_MAX][LOG_CLOCKS_MAX]; /* by sender and receiver */
    bool is_aligned[LOG_CLOCKS_MAX];
};

/* Assigns a clock to each node, and a new clock wherever the node's timestamps jump backwards. */
static void assign_clocks(struct analysis *self) {
    const struct log_entry *previous[LOG_NODES_MAX] = { NULL };
    for (uint8_t node = 0; node < self->node_count; node++)
        self->clocks[self->clock_count++] = (struct log_clock){ node, .error_us = TIME_NEVER };

    LIST_EACH (struct log_entry, entry, &self->entries) {
        if (entry->node == LOG_NODE_NONE)
            continue;

        const struct log_entry *before = previous[entry->node];
        const bool continues = before != NULL && before->log == entry->log;
        previous[entry->node] = entry;
        entry->clock = continues ? before->clock : entry->node;
        if (!continues || before->fact->backward_jumps == entry->fact->backward_jumps)
            continue;

        struct log_clock *clock = &self->clocks[entry->clock];
        clock->uncertainty_us =
            time_max(clock->uncertainty_us, time_jump_us(&entry->log->largest_jump));
        if (self->clock_count < LOG_CLOCKS_MAX) {
            entry->clock = self->clock_count++;
            self->clocks[entry->clock] = *clock;
        }
    }
}

/* ---- messages -------------------------------------------------------------------------------- */

static void collect_message_events(struct aligner *self) {
    LIST_EACH (const struct log_entry, entry, &self->analysis->entries) {
        const struct log_rule *rule = entry->fact->rule;
        if (!entry->fact->has_time || entry->node == LOG_NODE_NONE ||
            self->analysis->nodes[entry->node].is_mixed)
            continue;

        const struct message_event send_event = { entry, rule->sent_message, .is_receive = false };
        const struct message_event arrival = { entry, rule->received_message, .is_receive = true };
        if (send_event.name[0] != '\0')
            list_add(&self->events, send_event);
        if (arrival.name[0] != '\0')
            list_add(&self->events, arrival);
    }
}

/* Returns 0 if both events can belong to the same message. */
static int compare_topic(const struct message_event *a, const struct message_event *b) {
    int order = compare(a->entry->term, b->entry->term);
    if (order == 0)
        order = strcmp(a->name, b->name);
    if (order == 0)
        order = strcmp(a->entry->fact->names.key, b->entry->fact->names.key);
    return order != 0 ? order : strcmp(a->entry->group, b->entry->group);
}

/* Sorts by compare_topic().  Among equal events, sends come first, in log order. */
static int by_topic(const void *left, const void *right) {
    const struct message_event *a = left, *b = right;
    int order = compare_topic(a, b);
    if (order == 0)
        order = compare(a->is_receive, b->is_receive);
    return order != 0 ? order : compare(a->entry - b->entry, 0);
}

/* Returns the first send in `topic` that matches `arrival`, or NULL.  Also returns NULL if several
 * nodes could be the sender. */
static const struct log_entry *find_send(const struct message_event *topic,
                                         const struct log_entry *arrival) {
    const bool names_sender = arrival->fact->names.who[0] != '\0';
    const struct log_entry *found = NULL;
    for (int i = 0; i < SENDS_MAX && !topic[i].is_receive; i++) {
        const struct log_entry *sent = topic[i].entry;
        const bool is_for_all = sent->fact->names.who[0] == '\0' || sent->peer == sent->node;
        if ((!is_for_all && sent->peer != arrival->node) ||
            (names_sender && sent->node != arrival->peer))
            continue;

        if (found != NULL && found->node != sent->node)
            return NULL;
        if (found == NULL)
            found = sent;
    }

    return found;
}

static void collect_bounds(struct aligner *self) {
    list_sort(&self->events, by_topic);

    const struct message_event *topic = self->events.data;
    LIST_EACH (const struct message_event, end, &self->events) {
        if (compare_topic(topic, end) != 0)
            topic = end;

        const struct log_entry *received = end->entry;
        const struct log_entry *sent = end->is_receive ? find_send(topic, received) : NULL;
        if (sent == NULL || sent->node == received->node)
            continue;

        const int64_t max_us = received->at_us + entry_resolution_us(received) - sent->at_us;
        struct bound *bound = &self->bounds[sent->clock][received->clock];
        if (llabs(max_us) <= OFFSET_MAX_US && (bound->sent == NULL || max_us < bound->max_us))
            *bound = (struct bound){ sent, received, max_us };
    }
}

/* ---- offsets --------------------------------------------------------------------------------- */

/* The possible offsets of a clock from the common clock, given its messages with the clocks aligned
 * so far. */
struct offset_range {
    int64_t min_us, max_us;
    const struct bound *lower, *upper; /* NULL: unbounded on that side */
};

static struct offset_range range_of(const struct aligner *self, uint8_t clock) {
    struct offset_range offset_range = { .min_us = -4 * OFFSET_MAX_US,
                                         .max_us = 4 * OFFSET_MAX_US };
    for (uint8_t other = 0; other < self->analysis->clock_count; other++) {
        const struct bound *in = &self->bounds[other][clock], *out = &self->bounds[clock][other];
        const int64_t ahead_us = self->analysis->clocks[other].offset_us;
        if (!self->is_aligned[other])
            continue;

        if (in->sent != NULL && ahead_us + in->max_us < offset_range.max_us) {
            offset_range.max_us = ahead_us + in->max_us;
            offset_range.upper = in;
        }

        if (out->sent != NULL && ahead_us - out->max_us > offset_range.min_us) {
            offset_range.min_us = ahead_us - out->max_us;
            offset_range.lower = out;
        }
    }

    return offset_range;
}

/* Sets the offset of a clock.  The offset is 0 if the messages allow that.  Otherwise it is the
 * middle of the possible range if the range is narrow, and the end nearer to 0 if it is wide. */
static void align_clock(struct aligner *self, uint8_t index) {
    struct log_clock *clocks = self->analysis->clocks, *clock = &clocks[index];
    const struct offset_range offset_range = range_of(self, index);
    const int64_t low_us = time_min(offset_range.min_us, offset_range.max_us);
    const int64_t high_us = time_max(offset_range.min_us, offset_range.max_us);
    const bool is_narrow = high_us - low_us <= SAME_EVENT_US;
    self->is_aligned[index] = true;

    if (low_us > LOGGING_DELAY_US || high_us < -LOGGING_DELAY_US)
        clock->offset_us = is_narrow ? (low_us + high_us) / 2 : low_us > 0 ? low_us : high_us;

    const struct bound *violated =
        offset_range.min_us > -offset_range.max_us ? offset_range.lower : offset_range.upper;
    if (violated != NULL)
        clock->evidence = (struct log_message){ *violated->sent, *violated->received };

    clock->is_inconsistent = !is_narrow && offset_range.min_us > offset_range.max_us;
    if (clock->is_inconsistent)
        clock->uncertainty_us = time_max(clock->uncertainty_us, high_us - low_us);
    if (is_narrow && offset_range.lower != NULL && offset_range.upper != NULL)
        clock->error_us = time_plus(time_max(high_us - clock->offset_us, clock->offset_us - low_us),
                                    time_max(clocks[offset_range.lower->received->clock].error_us,
                                             clocks[offset_range.upper->sent->clock].error_us));
}

/* Returns the first clock that has exchanged messages in both directions, or else clock 0. */
static uint8_t choose_common_clock(const struct aligner *self) {
    for (uint8_t a = 0; a < self->analysis->clock_count; a++) {
        for (uint8_t b = 0; b < self->analysis->clock_count; b++) {
            if (self->bounds[a][b].sent != NULL && self->bounds[b][a].sent != NULL)
                return a;
        }
    }

    return 0;
}

/* Aligns the clocks one by one, always taking the one with the narrowest offset range next. */
static void align_all_clocks(struct aligner *self) {
    struct analysis *analysis = self->analysis;
    analysis->common_clock = choose_common_clock(self);
    analysis->clocks[analysis->common_clock].error_us = 0;
    self->is_aligned[analysis->common_clock] = true;

    for (int left = analysis->clock_count - 1; left > 0; left--) {
        uint8_t next = 0;
        int64_t narrowest_us = TIME_NEVER;
        for (uint8_t clock = 0; clock < analysis->clock_count; clock++) {
            const struct offset_range offset_range = range_of(self, clock);
            const int64_t width_us = llabs(offset_range.max_us - offset_range.min_us);
            if (!self->is_aligned[clock] && width_us < narrowest_us) {
                narrowest_us = width_us;
                next = clock;
            }
        }

        align_clock(self, next);
    }
}

/* ---- merged order ---- */

static int by_order(const void *left, const void *right) {
    const struct log_entry *a = left, *b = right;
    if (a->order_us != b->order_us)
        return compare(a->order_us, b->order_us);
    if (a->log->file != b->log->file)
        return compare(a->log->file, b->log->file);
    if (a->fact->position != b->fact->position)
        return compare(a->fact->position, b->fact->position);
    return compare(a->fact - b->fact, 0);
}

static void sort_entries(struct analysis *self) {
    const struct log_entry *previous[LOG_NODE_NONE + 1] = { NULL };
    for (uint8_t node = 0; node < self->node_count; node++) {
        self->nodes[node].time_range.from_us -= self->clocks[node].offset_us;
        self->nodes[node].time_range.to_us -= self->clocks[node].offset_us;
    }

    LIST_EACH (struct log_entry, entry, &self->entries) {
        const int64_t ahead_us =
            entry->clock != LOG_NODE_NONE ? self->clocks[entry->clock].offset_us : 0;
        const struct log_entry *before = previous[entry->node];
        previous[entry->node] = entry;
        entry->at_us -= ahead_us;
        entry->order_us = entry->at_us;
        if (before != NULL && before->log == entry->log)
            entry->order_us = time_max(entry->at_us, before->order_us);
    }

    list_sort(&self->entries, by_order);
}

void clocks_merge(struct analysis *analysis) {
    struct aligner *self = xcalloc(1, sizeof *self);
    self->analysis = analysis;
    assign_clocks(analysis);
    collect_message_events(self);
    collect_bounds(self);
    align_all_clocks(self);
    free(self->events.data);
    free(self);
    sort_entries(analysis);
}

/* Returns the error bound of the offset between two clocks, or TIME_NEVER if no messages bound
 * it. */
static int64_t error_between_us(const struct analysis *self, uint8_t a, uint8_t b) {
    return a == b ? 0 : time_plus(self->clocks[a].error_us, self->clocks[b].error_us);
}

static int64_t uncertainty_between_us(const struct analysis *self, uint8_t a, uint8_t b) {
    return a == b ? 0 : time_max(self->clocks[a].uncertainty_us, self->clocks[b].uncertainty_us);
}

bool clocks_offset_is_bounded(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return error_between_us(analysis, a, b) != TIME_NEVER;
}

bool clocks_order_is_unknown(const struct analysis *analysis, uint8_t a, uint8_t b) {
    const struct log_node *one = &analysis->nodes[a], *other = &analysis->nodes[b];
    return one->has_time && other->has_time && !clocks_offset_is_bounded(analysis, a, b) &&
           (one->time_range.to_us < other->time_range.from_us ||
            other->time_range.to_us < one->time_range.from_us);
}

struct interval clocks_interval(const struct analysis *analysis, const struct log_entry *from,
                                const struct log_entry *until) {
    const int64_t length_us = time_max(until->at_us - from->at_us, 0);
    const int64_t error_us = error_between_us(analysis, from->clock, until->clock);
    const bool crosses_clock_jump =
        from->node == until->node &&
        (from->clock != until->clock ||
         (from->log == until->log && from->fact->backward_jumps != until->fact->backward_jumps));

    return (struct interval){
        .is_known = !crosses_clock_jump &&
                    length_us >= INTERVAL_UNCERTAINTY_RATIO *
                                     uncertainty_between_us(analysis, from->clock, until->clock),
        .length_us = length_us,
        .error_us = time_max(entry_resolution_us(from), entry_resolution_us(until)) +
                    (error_us != TIME_NEVER ? error_us : 0),
    };
}
