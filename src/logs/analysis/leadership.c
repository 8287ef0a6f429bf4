/* Reads the entries once, in order of time.  Only what a node says of itself counts. */
#include "logs/analysis/leadership.h"

#include "logs/analysis/clocks.h"
#include "logs/read/list.h"

/* In an orderly handover, the old leader may log its end this long after the new one begins. */
#define HANDOVER_US (500 * US_PER_MS)
/* The lines up to this long after the beginning of a shutdown belong to it. */
#define SHUTDOWN_US (60 * US_PER_S)

/* What is known of one node so far.  Each pointer may be NULL. */
struct standing {
    struct lead *lead;             /* its latest */
    const struct log_entry *rival; /* the first line of another's lead since its own last claim */
    const struct log_entry *stop;  /* its shutdown, until it starts again */
    const struct log_entry *crash; /* likewise */
    /* its latest start, or its first line after a hole in its log */
    const struct log_entry *restart;
    const struct log *log; /* the latest that follows a hole */
};

struct election {
    struct analysis *analysis;
    struct standing of[LOG_NODES_MAX];
};

/* Should only one of these two nodes lead at a time? */
static bool are_rivals(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return a != b && !analysis->nodes[a].shares_name[b] &&
           analysis->system->leading != LEADS_TOGETHER;
}

/* ---- leads ----------------------------------------------------------------------------------- */

static struct lead *begin_lead(struct election *self, const struct log_entry *entry) {
    struct analysis *analysis = self->analysis;
    struct lead *lead = &analysis->leads.data[analysis->leads.count++];
    *lead = (struct lead){ entry->node, FACT_NO_TERM, .first = entry, .last = entry };
    self->of[entry->node].lead = lead;
    return lead;
}

static void end_lead(struct lead *lead, struct log_entry *entry) {
    entry->ends_lead = true;
    lead->last = entry;
    lead->is_ended = true;
    lead->sequel = NULL;
}

/* Is a claim part of its writer's latest lead, and no new election? */
static bool continues(const struct lead *lead, const struct log_entry *claim) {
    if (lead->term != FACT_NO_TERM && claim->term != FACT_NO_TERM)
        return lead->term == claim->term;
    return !entry_means(claim, MEANS(LEADER)) || entry_is_one_event(lead->first, claim);
}

/* Is it a line of a leader's thread that has yet to notice the end, or of a manager that holds the
 * lock for a server that has crashed? */
static bool is_straggler(const struct election *self, const struct log_entry *claim) {
    const struct standing *node = &self->of[claim->node];
    const struct log_entry *end =
        node->lead != NULL && node->lead->is_ended ? node->lead->last : NULL;
    if (entry_means(claim, MEANS(LEADER)))
        return false;
    if (node->crash != NULL && entry_is_one_event(node->crash, claim))
        return true;

    return claim->in_shutdown || (end != NULL && entry_is_one_event(end, claim) &&
                                  (node->restart == NULL || node->restart < end) &&
                                  self->analysis->system->leading != LEADS_TOGETHER);
}

static void take_claim(struct election *self, struct log_entry *entry) {
    struct standing *node = &self->of[entry->node];
    if (is_straggler(self, entry))
        return;

    if (lead_is_open(node->lead) && !continues(node->lead, entry))
        node->lead->sequel = entry;
    if (!lead_is_open(node->lead)) {
        (void)begin_lead(self, entry);
        for (uint8_t other = 0; other < self->analysis->node_count; other++) {
            if (are_rivals(self->analysis, entry->node, other) && self->of[other].rival == NULL)
                self->of[other].rival = entry;
        }
    }

    node->lead->last = entry;
    node->rival = NULL;
    if (entry->term != FACT_NO_TERM)
        node->lead->term = entry->term;
}

/* Takes a line that says that its writer has led until now. */
static void take_step_down(struct election *self, struct log_entry *entry) {
    struct standing *node = &self->of[entry->node];
    struct lead *lead = node->lead;
    if (lead == NULL && node->restart == NULL)
        lead = begin_lead(self, entry);
    if (lead == NULL || lead->is_ended)
        return;

    /* A new process cannot end the lead of the one before it. */
    if (lead_is_open(lead) || ((node->restart == NULL || node->restart < lead->sequel) &&
                               entry_is_one_event(lead->sequel, entry)))
        end_lead(lead, entry);
}

/* Takes a line that says that its writer does not lead.  It need not have led until now, so the
 * line ends a lead only if it shows a change, and no other node has taken over before it. */
static void take_denial(const struct standing *node, struct log_entry *entry) {
    const uint32_t changes = MEANS(FOLLOWER) | MEANS(STOP) | MEANS(CRASHED) | MEANS(LOST);
    if (!lead_is_open(node->lead))
        return;

    if (entry->fact->has_time && entry_means(entry, changes) &&
        (node->rival == NULL || entry_is_one_event(node->rival, entry)))
        end_lead(node->lead, entry);
    else
        node->lead->sequel = entry;
}

/* Nothing that a node has said holds beyond a start, a missing part of its log, or a line that is
 * stamped before its last claim. */
static bool is_fresh_start(const struct standing *node, const struct log_entry *entry) {
    return entry_means(entry, MEANS(START)) ||
           (entry->log->follows_hole && entry->log != node->log) ||
           (lead_is_open(node->lead) && entry->at_us < node->lead->last->at_us - ONE_EVENT_US);
}

static void take_entry(struct election *self, struct log_entry *entry) {
    struct standing *node = &self->of[entry->node];
    if (is_fresh_start(node, entry)) {
        node->restart = entry;
        node->crash = NULL;
        node->stop = NULL;
        if (lead_is_open(node->lead))
            node->lead->sequel = entry;
    }

    if (entry->log->follows_hole)
        node->log = entry->log;
    if (entry_means(entry, MEANS(LEADER))) {
        node->stop = NULL;
        node->crash = NULL;
    }

    /* A problem in another log may be that of another process. */
    entry->in_shutdown = node->stop != NULL && entry->fact->has_time &&
                         (entry->log == node->stop->log || !entry_means(entry, MEANS(CAUSE))) &&
                         !entry_same_line(node->stop, entry) &&
                         entry->order_us - node->stop->order_us <= SHUTDOWN_US;

    if (entry_means(entry, MEANS_LEADING)) {
        if (entry->fact->has_time)
            take_claim(self, entry);
    } else if (entry_means(entry, MEANS_LED) && entry->fact->has_time) {
        take_step_down(self, entry);
    } else if (entry_means(entry, MEANS_ROLE | MEANS(STOP) | MEANS(CRASHED))) {
        take_denial(node, entry);
    }

    if (entry_means(entry, MEANS(STOP)) && entry->fact->has_time && !entry->in_shutdown)
        node->stop = entry;
    if (entry_means(entry, MEANS(CRASHED)))
        node->crash = entry;
}

/* ---- overlaps -------------------------------------------------------------------------------- */

static bool is_surely_before(const struct analysis *self, const struct log_entry *a,
                             const struct log_entry *b) {
    const struct interval interval = clocks_interval(self, a, b);
    return interval.is_known && interval.length_us > interval.error_us + HANDOVER_US;
}

/* Adds the time in which an old leader still claims the lead beside the next, if there is any. */
static void add_overlap(struct analysis *self, const struct lead *old, const struct lead *next) {
    if (!is_surely_before(self, next->first, old->last) ||
        !is_surely_before(self, old->first, next->last))
        return;

    struct overlap overlap = {
        .earlier = old,
        .later = next,
        .first = old->first->at_us > next->first->at_us ? old->first : next->first,
        .last = next->last->at_us < old->last->at_us ? next->last : old->last,
        .assumes_clocks = !clocks_are_compared(self, next->first->clock, old->last->clock),
    };
    overlap.interval = clocks_interval(self, overlap.first, overlap.last);
    overlap.interval.is_known &= !entry_same_line(overlap.first, overlap.last);
    self->lacks_memory |= !list_add(&self->overlaps, overlap);
}

static void find_overlaps(struct analysis *self) {
    const struct lead *latest[LOG_NODES_MAX] = { NULL };
    LIST_EACH (const struct lead, lead, &self->leads) {
        for (uint8_t node = 0; node < self->node_count; node++) {
            if (latest[node] != NULL && are_rivals(self, node, lead->node))
                add_overlap(self, latest[node], lead);
        }

        latest[lead->node] = lead;
    }
}

void leads_find(struct analysis *analysis) {
    /* An entry begins at most one lead, so the leads never have to move. */
    if (!list_grow(&analysis->leads, analysis->entries.count)) {
        analysis->lacks_memory = true;
        return;
    }

    struct election self = { .analysis = analysis };
    LIST_EACH (struct log_entry, entry, &analysis->entries) {
        if (entry->node != NOBODY && !analysis->nodes[entry->node].is_mixed &&
            !entry_by_sentinel(entry) && analysis_tells(analysis, entry))
            take_entry(&self, entry);
    }

    find_overlaps(analysis);
}
