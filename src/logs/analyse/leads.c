/* Reads the entries once, in order of time.  A node's word on itself comes first; that of others
 * counts where its own log says nothing. */
#include "logs/analyse/leads.h"

#include "logs/analyse/clocks.h"
#include "logs/analyse/incidents.h"
#include "logs/analyse/waits.h"
#include "logs/read/list.h"

/* What is known of one node so far.  Each pointer may be NULL. */
struct standing {
    struct lead *lead;             /* its latest */
    const struct log_entry *rival; /* the first line of another's lead since its own last claim */
    const struct log_entry *stop;  /* its shutdown, until it starts again */
    /* its latest start, or its first line after a hole in its log */
    const struct log_entry *restart;
    const struct log *log; /* the latest that follows a hole */
};

/* What one process has said so far on who leads. */
struct belief {
    const struct log_entry *naming; /* where it last named its leader, or lost it; or NULL */
    const struct lead *known;       /* the lead that it has named last, or NULL */
    bool has_started;               /* so a leader that it gives up may never have answered */
    bool is_apart;                  /* it has led, waited or started, and followed nobody since */
};

struct election {
    struct analysis *analysis;
    struct standing of[LOG_NODES_MAX];
    struct belief beliefs[PROCESSES_MAX];
    struct lead *current;          /* that which the next leader succeeds, or NULL */
    const struct log_entry *shown; /* the latest line that shows that lead, or NULL */
    /* the latest that shows any leader, even unnamed; or NULL */
    const struct log_entry *had_leader;
    /* the first that finds an unnamed one after that lead, or NULL */
    const struct log_entry *interim;
    struct waits waits;
};

static bool have_terms(const struct lead *lead, const struct log_entry *entry) {
    return lead->term != FACT_NO_TERM && entry->term != FACT_NO_TERM;
}

static bool differ(const struct election *self, uint8_t a, uint8_t b) {
    return self->analysis->nodes[a].differs[b];
}

/* Does the line name the leader that its writer has named last? */
static bool is_repetition(const struct election *self, const struct log_entry *entry) {
    const struct log_entry *before = self->beliefs[process_of(entry)].naming;
    return !entry_means(entry, MEANS_LEADING) && before != NULL && before->who == entry->who &&
           entry_means(before, MEANS_WHO_LEADS);
}

/* ---- a change of leader ---------------------------------------------------------------------- */

/* The first line that misses or ends the current leader after `since`, or NULL. */
static const struct log_entry *find_loss(const struct election *self, const struct log_entry *since,
                                         const struct log_entry *now) {
    const struct log_entry *miss = waits_first(&self->waits, since, now);
    const struct log_entry *end = self->current != NULL ? self->current->end : NULL;
    if (end == NULL || (since != NULL && end < since))
        return miss;
    return miss != NULL && miss < end && entry_is_one_event(miss, end) ? miss : end;
}

/* Adds the incident that leads from the current leader to the next. */
static void add_change(struct election *self, struct lead *next) {
    const struct log_entry *now = next->first;
    const bool has_interim = self->interim != NULL && !entry_is_one_event(self->interim, now);
    const struct lead *old = has_interim ? NULL : self->current;
    const struct log_entry *loss = find_loss(self, has_interim ? self->interim : self->shown, now);

    /* If the term falls, the clocks are wrong, or this is another cluster. */
    if (old != NULL && have_terms(old, now) && now->term < old->term)
        return;

    const bool is_failover = old != NULL && differ(self, old->node, next->node) &&
                             self->analysis->system->leading != LEADS_TOGETHER;
    if (loss == NULL) {
        next->displaced = is_failover ? old : NULL;
        return;
    }

    (void)waits_take(&self->waits, loss);
    incidents_add(self->analysis,
                  (struct incident){ is_failover ? INCIDENT_FAILOVER : INCIDENT_ELECTION,
                                     next->node, is_failover ? old->node : NOBODY, .first = loss,
                                     .last = now, .earlier = is_failover ? old : NULL });
}

static struct lead *begin_lead(struct election *self, uint8_t node, const struct log_entry *entry) {
    struct analysis *analysis = self->analysis;
    struct lead *lead = &analysis->leads.data[analysis->leads.count++];
    *lead = (struct lead){ node, FACT_NO_TERM, .first = entry, .last = entry };
    self->of[node].lead = lead;

    /* A line that only says that a node has led does not show when it began to. */
    const bool is_past = entry_means(entry, MEANS_LED | MEANS(LOST));
    if (is_past && self->current == NULL)
        self->current = lead;
    if (is_past)
        return lead;

    if (!entry_means(entry, MEANS(RIVAL)))
        add_change(self, lead);
    self->current = lead;
    self->shown = entry;
    for (uint8_t other = 0; other < analysis->node_count; other++) {
        if (differ(self, node, other) && self->of[other].rival == NULL)
            self->of[other].rival = entry;
    }

    for (int process = 0; process < 2 * analysis->node_count; process++) {
        struct wait *wait = &self->waits.of[process];
        if (wait->over != NULL)
            waits_close(&self->waits, process);
        wait->kind = WAIT_APART;
    }

    return lead;
}

static void extend_lead(struct election *self, struct lead *lead, const struct log_entry *entry) {
    /* A lock keeps a dead leader's name for a while, and the others go on repeating it. */
    if (lead->own_first == NULL || !is_repetition(self, entry))
        lead->last = entry;
    self->had_leader = entry;
    self->interim = NULL;
    if (entry->term != FACT_NO_TERM)
        lead->term = entry->term;
    if (!lead_is_open(self->current))
        self->current = lead;

    /* A leader that is cut off may go on claiming to lead while the others replace it. */
    const struct log_entry *miss = waits_first(&self->waits, self->shown, entry);
    if (lead == self->current && (miss == NULL || !entry_is_one_event(miss, entry)))
        self->shown = entry;
}

static void end_lead(struct election *self, struct lead *lead, struct log_entry *entry) {
    entry->ends_lead = true;
    lead->end = entry;
    lead->sequel = NULL;
    if (lead->own_first != NULL)
        lead->own_last = entry;

    /* Of two leaders, the other one is left. */
    for (uint8_t node = 0; self->current == lead && node < self->analysis->node_count; node++) {
        struct lead *other = self->of[node].lead;
        if (lead_is_open(other) && differ(self, node, lead->node) &&
            other->last->order_us >= lead->first->order_us && other->own_first != NULL &&
            entry->order_us - other->last->order_us <= NEARBY_US)
            self->current = other;
    }

    /* The current lead may be this very one, under another name. */
    const struct lead *current = self->current;
    if (current->own_first == NULL && !differ(self, current->node, lead->node))
        self->current = lead;
    if (self->current == lead && !entry_means(entry, MEANS(STOP)))
        waits_miss(&self->waits, entry, WAIT_FOR_ANY);
}

/* ---- what a node says of itself -------------------------------------------------------------- */

/* Is a claim part of its writer's latest lead, and no new election? */
static bool continues(const struct lead *lead, const struct log_entry *claim) {
    if (!lead_is_open(lead))
        return false;
    if (have_terms(lead, claim))
        return lead->term == claim->term;
    return !entry_means(claim, MEANS(LEADER)) || entry_is_one_event(lead->first, claim);
}

/* Is it a line of a leader's thread that has yet to notice the end? */
static bool is_straggler(const struct election *self, const struct log_entry *claim) {
    const struct standing *node = &self->of[claim->node];
    const struct log_entry *end = node->lead != NULL ? node->lead->end : NULL;
    if (entry_means(claim, MEANS(LEADER)))
        return false;

    return claim->in_shutdown || (end != NULL && entry_is_one_event(end, claim) &&
                                  (node->restart == NULL || node->restart < end) &&
                                  self->analysis->system->leading != LEADS_TOGETHER);
}

static void take_claim(struct election *self, const struct log_entry *entry) {
    struct standing *node = &self->of[entry->node];
    if (is_straggler(self, entry))
        return;

    struct lead *lead = node->lead;
    if (lead == NULL || !continues(lead, entry))
        lead = begin_lead(self, entry->node, entry);
    extend_lead(self, lead, entry);

    if (lead->own_first == NULL)
        lead->own_first = entry;
    lead->own_last = entry;
    node->rival = NULL;
    self->beliefs[process_of(entry)].known = lead;
    self->beliefs[process_of(entry)].naming = entry;
    self->beliefs[process_of(entry)].is_apart = true;
    waits_end(&self->waits, entry);
}

/* Takes a line that says that its writer has led until now. */
static void take_step_down(struct election *self, struct log_entry *entry) {
    struct standing *node = &self->of[entry->node];
    struct lead *lead = node->lead;
    if (lead == NULL && node->restart == NULL)
        lead = begin_lead(self, entry->node, entry);
    if (lead == NULL || lead->end != NULL)
        return;

    /* A new process cannot end the lead of the one before it. */
    if (lead_is_open(lead) || ((node->restart == NULL || node->restart < lead->sequel) &&
                               entry_is_one_event(lead->sequel, entry))) {
        if (lead->own_first == NULL)
            lead->own_first = entry;
        end_lead(self, lead, entry);
    }
}

/* Takes a line that says that its writer does not lead.  It need not have led until now, so the
 * line ends a lead only if it tells of a change, and no other node has taken over before it. */
static void take_denial(struct election *self, struct log_entry *entry) {
    const struct standing *node = &self->of[entry->node];
    const uint32_t changes = MEANS(FOLLOWER) | MEANS(STOP) | MEANS(CRASHED) | MEANS(LOST);
    if (!lead_is_open(node->lead))
        return;

    if (entry_means(entry, changes) &&
        (node->rival == NULL || entry_is_one_event(node->rival, entry)))
        end_lead(self, node->lead, entry);
    else
        node->lead->sequel = entry;
}

/* Nothing that a node has said holds beyond a start, a missing part of its log, or a line that is
 * stamped before its last claim. */
static bool is_fresh_start(const struct standing *node, const struct log_entry *entry) {
    const struct log_entry *claim = lead_is_open(node->lead) ? node->lead->own_last : NULL;
    return entry_means(entry, MEANS(START)) ||
           (entry->log->follows_hole && entry->log != node->log) ||
           (claim != NULL && entry->at_us < claim->at_us - ONE_EVENT_US);
}

static void take_own_word(struct election *self, struct log_entry *entry) {
    struct standing *node = &self->of[entry->node];
    if (is_fresh_start(node, entry)) {
        self->beliefs[process_of(entry)].is_apart = true;
        node->restart = entry;
        node->stop = NULL;
        if (lead_is_open(node->lead))
            node->lead->sequel = entry;
    }

    if (entry->log->follows_hole)
        node->log = entry->log;
    if (entry_means(entry, MEANS(LEADER)))
        node->stop = NULL;
    entry->in_shutdown = node->stop != NULL && !entry_same_line(node->stop, entry) &&
                         entry->order_us - node->stop->order_us <= NEARBY_US;

    if (entry_means(entry, MEANS_LEADING))
        take_claim(self, entry);
    else if (entry_means(entry, MEANS_LED))
        take_step_down(self, entry);
    else if (entry_means(entry, MEANS_ROLE | MEANS(STOP) | MEANS(CRASHED)))
        take_denial(self, entry);

    if (entry_means(entry, MEANS(STOP)) && !entry->in_shutdown)
        node->stop = entry;
}

/* ---- what a node says of others -------------------------------------------------------------- */

/* Does the node state its own role both before this time and after it? */
static bool speaks_for_itself(const struct election *self, uint8_t node,
                              const struct log_entry *now) {
    const struct span span = self->analysis->nodes[node].states_role;
    return span.from_us <= now->at_us + ONE_EVENT_US && now->at_us - ONE_EVENT_US <= span.to_us;
}

/* Does it name a lead that is not known yet?  Its writer may be late, or repeat itself. */
static bool is_news(const struct election *self, const struct log_entry *entry) {
    const struct lead *known = self->beliefs[process_of(entry)].known;
    const struct lead *lead = self->of[entry->who].lead;
    if (lead == NULL)
        return true;
    if (have_terms(lead, entry))
        return entry->term > lead->term;
    return known != NULL && known >= lead && !is_repetition(self, entry) &&
           (!entry_means(entry, MEANS(HEARS)) || lead == self->current);
}

/* Does the line name a lead that goes on, with no successor beside it? */
static bool confirms(const struct election *self, const struct lead *lead,
                     const struct log_entry *entry) {
    if (!lead_is_open(lead) || entry_means(lead->first, MEANS(LOST)) ||
        clocks_doubt_us(self->analysis, lead->first, entry) > NEARBY_US)
        return false;
    if (have_terms(lead, entry) && lead->term != entry->term)
        return false;
    if (!differ(self, lead->node, self->current->node))
        return true;
    return !lead_is_open(self->current) && speaks_for_itself(self, lead->node, entry);
}

static void take_naming(struct election *self, const struct log_entry *entry) {
    struct lead *lead = self->of[entry->who].lead;
    if (lead != NULL && confirms(self, lead, entry))
        extend_lead(self, lead, entry);
    else if (is_news(self, entry) && !speaks_for_itself(self, entry->who, entry))
        extend_lead(self, begin_lead(self, entry->who, entry), entry);

    self->beliefs[process_of(entry)].known = self->of[entry->who].lead;
    self->beliefs[process_of(entry)].naming = entry;
}

static enum wait_kind kind_of_wait(const struct election *self, const struct log_entry *entry) {
    const struct lead *current = self->current;
    if (current == NULL || !lead_is_open(current) || entry_means(current->first, MEANS(LOST)))
        return WAIT_FOR_ANY;
    if (entry_means(entry, MEANS(LOST)) && entry->who != NOBODY)
        return WAIT_FOR_CURRENT;

    /* Of lines with the same stamp, it is not known which came first. */
    const bool is_later = entry->at_us > current->first->at_us + entry_grain_us(current->first) ||
                          entry->node == current->first->node;
    return is_later && !self->beliefs[process_of(entry)].is_apart ? WAIT_FOR_CURRENT : WAIT_APART;
}

static void take_miss(struct election *self, const struct log_entry *entry) {
    const struct lead *own = self->of[entry->node].lead;
    if (entry->in_shutdown || (!entry->by_sentinel && lead_is_open(own)))
        return;

    const bool is_named = entry->who != NOBODY && entry_means(entry, MEANS(LOST));
    if (is_named && self->current == NULL && !self->beliefs[process_of(entry)].has_started)
        (void)begin_lead(self, entry->who, entry);

    /* It is late with the news, if it misses a leader that has a successor. */
    if (is_named && self->of[entry->who].lead != NULL &&
        differ(self, entry->who, self->current->node))
        return;

    waits_miss(&self->waits, entry, kind_of_wait(self, entry));
    if (entry_means(entry, MEANS_NO_LEADER)) {
        self->beliefs[process_of(entry)].naming = entry;
        self->beliefs[process_of(entry)].is_apart = true;
    }
}

/* Takes a line whose writer has a leader.  That is old news if the lead has ended. */
static void take_having(struct election *self, const struct log_entry *entry) {
    const struct lead *lead = entry->who != NOBODY ? self->of[entry->who].lead : NULL;
    const bool was_apart = self->beliefs[process_of(entry)].is_apart;
    self->beliefs[process_of(entry)].is_apart = false;
    waits_end(&self->waits, entry);
    if (lead != NULL && lead->end != NULL && lead == self->current)
        return;

    self->had_leader = entry;
    if (was_apart && entry->who == NOBODY && self->interim == NULL && self->current != NULL &&
        self->current->end != NULL)
        self->interim = entry;
}

static void take_view(struct election *self, const struct log_entry *entry) {
    const struct wait *wait = &self->waits.of[process_of(entry)];
    const bool is_of_leader = self->current != NULL && entry->who == self->current->node;
    if (entry_means(entry, MEANS_WHO_LEADS) && entry->who != NOBODY)
        take_naming(self, entry);

    if (entry_means(entry, MEANS(FOLLOWS) | MEANS(NAMES)))
        take_having(self, entry);
    else if (entry_means(entry, MEANS(HEARS)) && entry->who == wait->missed && !wait->is_stated)
        waits_close(&self->waits, process_of(entry));
    else if (entry_means(entry, MEANS_NO_LEADER) ||
             (entry_means(entry, MEANS(MISSED)) && is_of_leader))
        take_miss(self, entry);
    else if (entry_means(entry, MEANS(START) | MEANS(STOP)))
        waits_close(&self->waits, process_of(entry));
}

/* ---- all entries ----------------------------------------------------------------------------- */

static void add_open_incident(struct election *self, const struct log_entry *end) {
    const struct lead *old = self->current;
    const struct log_entry *loss =
        find_loss(self, self->had_leader, lead_is_open(old) ? end : NULL);
    if (loss == NULL)
        return;

    incidents_add(self->analysis, (struct incident){
                                      .kind = INCIDENT_OPEN,
                                      .node = loss->node,
                                      .other = old != NULL ? old->node : NOBODY,
                                      .first = loss,
                                      .last = waits_take(&self->waits, loss),
                                      .earlier = old != NULL ? old->displaced : NULL,
                                  });
}

/* Reads the entries of one node, or for NOBODY those of all. */
static void follow_election(struct analysis *analysis, uint8_t only) {
    struct election self = { .analysis = analysis, .waits.analysis = analysis };
    const struct log_entry *end = NULL;
    LIST_EACH (struct log_entry, entry, &analysis->entries) {
        if (entry->node == NOBODY || (only != NOBODY && entry->node != only) ||
            !analysis_tells(analysis, entry))
            continue;

        self.beliefs[process_of(entry)].has_started |= entry_means(entry, MEANS(START));
        if (!entry->by_sentinel)
            take_own_word(&self, entry);
        take_view(&self, entry);
        end = entry;
    }

    if (end != NULL)
        add_open_incident(&self, end);
    for (int process = 0; process < PROCESSES_MAX; process++)
        waits_close(&self.waits, process);
}

static int by_first_line(const void *left, const void *right) {
    const struct lead *a = left, *b = right;
    return a->first != b->first ? compare(a->first - b->first, 0) : compare(a->node, b->node);
}

void leads_find(struct analysis *analysis) {
    /* An entry begins at most its writer's lead and another, so the leads never have to move. */
    if (!list_grow(&analysis->leads, 2 * analysis->entries.count)) {
        analysis->lacks_memory = true;
        return;
    }

    if (analysis->system->leading != LEADS_TOGETHER) {
        follow_election(analysis, NOBODY);
        return;
    }

    for (uint8_t node = 0; node < analysis->node_count; node++)
        follow_election(analysis, node);
    list_sort(&analysis->leads, by_first_line);
}
