/* Finds leadership periods in one pass over the sorted entries.  Only a node's statements about
 * itself are used. */
#include "logs/analysis/leadership.h"

#include "logs/analysis/clocks.h"
#include "logs/analysis/processes.h"
#include "logs/read/list.h"

/* In a graceful handover, the old leader may log its step-down this long after the new leader
 * starts. */
#define HANDOVER_US (500 * US_PER_MS)
/* Lines up to this long after the start of a shutdown count as part of it. */
#define SHUTDOWN_US (60 * US_PER_S)

/* The state of one node so far.  Any pointer may be NULL. */
struct node_history {
    struct leadership *leadership; /* the latest */
    /* First line of another node's leadership since this node's last claim. */
    const struct log_entry *takeover;
    const struct log_entry *stop;  /* its shutdown; cleared by a restart */
    const struct log_entry *crash; /* its crash; cleared by a restart */
    /* its latest start, or the first line after a gap in its log */
    const struct log_entry *restart;
    const struct log *log; /* the latest log that follows a gap */
};

struct leader_tracker {
    struct analysis *analysis;
    struct node_history nodes[LOG_NODES_MAX];
};

static bool are_mutually_exclusive(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return a != b && !analysis->nodes[a].shares_name_with[b] &&
           analysis->system->leadership_model != LEADS_TOGETHER;
}

/* ---- leadership periods ---- */

static struct leadership *begin_leadership(struct leader_tracker *self,
                                           const struct log_entry *entry) {
    struct analysis *analysis = self->analysis;
    struct leadership *leadership = &analysis->leaderships.data[analysis->leaderships.count++];
    *leadership = (struct leadership){ entry->node, FACT_NO_TERM, .first = entry, .last = entry };
    self->nodes[entry->node].leadership = leadership;
    return leadership;
}

static void end_leadership(struct leadership *leadership, struct log_entry *entry) {
    entry->ends_leadership = true;
    leadership->last = entry;
    leadership->is_ended = true;
    leadership->superseded_by = NULL;
}

static bool continues_leadership(const struct leadership *leadership,
                                 const struct log_entry *claim) {
    if (leadership->term != FACT_NO_TERM && claim->term != FACT_NO_TERM)
        return leadership->term == claim->term;
    return !entry_has_meaning(claim, MEANS(LEADER)) ||
           entry_is_same_event(leadership->first, claim);
}

/* Returns true if `claim` comes from a thread that has not yet noticed the step-down, or from a
 * manager that still holds the lock for a crashed server. */
static bool is_stale_claim(const struct leader_tracker *self, const struct log_entry *claim) {
    const struct node_history *node = &self->nodes[claim->node];
    const struct log_entry *end =
        node->leadership != NULL && node->leadership->is_ended ? node->leadership->last : NULL;
    if (entry_has_meaning(claim, MEANS(LEADER)))
        return false;
    if (node->crash != NULL && entry_is_same_event(node->crash, claim))
        return true;

    return claim->in_shutdown || (end != NULL && entry_is_same_event(end, claim) &&
                                  (node->restart == NULL || node->restart < end) &&
                                  self->analysis->system->leadership_model != LEADS_TOGETHER);
}

static void handle_claim(struct leader_tracker *self, struct log_entry *entry) {
    struct node_history *node = &self->nodes[entry->node];
    if (is_stale_claim(self, entry))
        return;

    if (leadership_is_ongoing(node->leadership) && !continues_leadership(node->leadership, entry))
        node->leadership->superseded_by = entry;
    if (!leadership_is_ongoing(node->leadership)) {
        (void)begin_leadership(self, entry);
        for (uint8_t other = 0; other < self->analysis->node_count; other++) {
            if (are_mutually_exclusive(self->analysis, entry->node, other) &&
                self->nodes[other].takeover == NULL)
                self->nodes[other].takeover = entry;
        }
    }

    node->leadership->last = entry;
    node->takeover = NULL;
    if (entry->term != FACT_NO_TERM)
        node->leadership->term = entry->term;
}

static void handle_step_down(struct leader_tracker *self, struct log_entry *entry) {
    struct node_history *node = &self->nodes[entry->node];
    struct leadership *leadership = node->leadership;
    /* Another server ends only its own leadership.  Scripts share a syslog tag, but not an id. */
    if (leadership_is_ongoing(leadership) && *entry->fact->process.program == '\0' &&
        processes_differ(leadership->last, entry)) {
        leadership->superseded_by = entry;
        leadership = begin_leadership(self, entry);
    }

    if (leadership == NULL && node->restart == NULL)
        leadership = begin_leadership(self, entry);
    if (leadership == NULL || leadership->is_ended)
        return;

    /* A restarted process cannot end the leadership of its previous incarnation. */
    if (leadership_is_ongoing(leadership) ||
        ((node->restart == NULL || node->restart < leadership->superseded_by) &&
         entry_is_same_event(leadership->superseded_by, entry)))
        end_leadership(leadership, entry);
}

/* Handles a line that shows that its writer is not the leader.  The node may have stopped leading
 * earlier, so the line marks the end only if it shows a transition of the same process, and
 * no other node took over before. */
static void handle_non_leader_line(const struct node_history *node, struct log_entry *entry) {
    const uint32_t changes = MEANS(FOLLOWER) | MEANS(STOP) | MEANS(CRASHED) | MEANS(LOST);
    if (!leadership_is_ongoing(node->leadership))
        return;

    if (entry->fact->has_time && entry_has_meaning(entry, changes) &&
        !processes_differ(node->leadership->last, entry) &&
        (node->takeover == NULL || entry_is_same_event(node->takeover, entry)))
        end_leadership(node->leadership, entry);
    else
        node->leadership->superseded_by = entry;
}

/* Returns true if `entry` invalidates the node's earlier statements: it is a start, follows a gap
 * in the log, or has a timestamp before the node's last claim. */
static bool is_fresh_start(const struct node_history *node, const struct log_entry *entry) {
    return entry_has_meaning(entry, MEANS(START)) ||
           (entry->log->follows_gap && entry->log != node->log) ||
           (leadership_is_ongoing(node->leadership) &&
            entry->at_us < node->leadership->last->at_us - SAME_EVENT_US);
}

static void handle_entry(struct leader_tracker *self, struct log_entry *entry) {
    struct node_history *node = &self->nodes[entry->node];
    if (is_fresh_start(node, entry)) {
        node->restart = entry;
        node->crash = NULL;
        node->stop = NULL;
        if (leadership_is_ongoing(node->leadership))
            node->leadership->superseded_by = entry;
    }

    if (entry->log->follows_gap)
        node->log = entry->log;
    if (entry_has_meaning(entry, MEANS(LEADER))) {
        node->stop = NULL;
        node->crash = NULL;
    }

    /* A problem in a different log may come from a different process. */
    entry->in_shutdown =
        node->stop != NULL && entry->fact->has_time &&
        (entry->log == node->stop->log || !entry_has_meaning(entry, MEANS(CAUSE))) &&
        !entry_is_same_line(node->stop, entry) &&
        entry->order_us - node->stop->order_us <= SHUTDOWN_US;

    if (entry_has_meaning(entry, MEANS_LEADING)) {
        if (entry->fact->has_time)
            handle_claim(self, entry);
    } else if (entry_has_meaning(entry, MEANS_STOPPED_LEADING) && entry->fact->has_time) {
        handle_step_down(self, entry);
    } else if (entry_has_meaning(entry, MEANS_ROLE | MEANS(STOP) | MEANS(CRASHED))) {
        handle_non_leader_line(node, entry);
    }

    if (entry_has_meaning(entry, MEANS(STOP)) && entry->fact->has_time && !entry->in_shutdown)
        node->stop = entry;
    if (entry_has_meaning(entry, MEANS(CRASHED)))
        node->crash = entry;
}

/* ---- overlaps -------------------------------------------------------------------------------- */

static bool is_certainly_before(const struct analysis *self, const struct log_entry *a,
                                const struct log_entry *b) {
    const struct interval interval = clocks_interval(self, a, b);
    return interval.is_known && interval.length_us > interval.error_us + HANDOVER_US;
}

/* Records the period, if any, in which `old` still claims leadership after `next` has begun. */
static void add_overlap(struct analysis *self, const struct leadership *old,
                        const struct leadership *next) {
    if (!is_certainly_before(self, next->first, old->last) ||
        !is_certainly_before(self, old->first, next->last))
        return;

    struct overlap overlap = {
        .earlier = old,
        .later = next,
        .first = old->first->at_us > next->first->at_us ? old->first : next->first,
        .last = next->last->at_us < old->last->at_us ? next->last : old->last,
        .assumes_clocks_agree =
            !clocks_offset_is_bounded(self, next->first->clock, old->last->clock),
    };
    overlap.interval = clocks_interval(self, overlap.first, overlap.last);
    overlap.interval.is_known &= !entry_is_same_line(overlap.first, overlap.last);
    list_add(&self->overlaps, overlap);
}

static void collect_overlaps(struct analysis *self) {
    const struct leadership *latest[LOG_NODES_MAX] = { NULL };
    LIST_EACH (const struct leadership, leadership, &self->leaderships) {
        for (uint8_t node = 0; node < self->node_count; node++) {
            if (latest[node] != NULL && are_mutually_exclusive(self, node, leadership->node))
                add_overlap(self, latest[node], leadership);
        }

        latest[leadership->node] = leadership;
    }
}

void leadership_collect(struct analysis *analysis) {
    /* Each entry begins at most one leadership, so the list is never reallocated and pointers stay
     * valid. */
    list_grow(&analysis->leaderships, analysis->entries.count);

    struct leader_tracker self = { .analysis = analysis };
    LIST_EACH (struct log_entry, entry, &analysis->entries) {
        if (entry->node != LOG_NODE_NONE && !analysis->nodes[entry->node].is_mixed &&
            !entry_is_from_sentinel(entry) && analysis_includes(analysis, entry))
            handle_entry(&self, entry);
    }

    collect_overlaps(analysis);
}
