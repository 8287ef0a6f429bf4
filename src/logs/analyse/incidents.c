/* Two leaders show in two logs whose claims overlap, or in one whose writer hears a rival. */
#include "logs/analyse/incidents.h"

#include "logs/analyse/clocks.h"
#include "logs/read/list.h"

/* In an orderly handover, the old leader may log its end this long after the new one begins. */
#define HANDOVER_US (500 * US_PER_MS)

void incidents_add(struct analysis *analysis, struct incident incident) {
    incident.interval = clocks_interval(analysis, incident.first, incident.last);
    incident.interval.is_known &=
        !incident.is_unannounced && !entry_same_line(incident.first, incident.last);
    if (incident.claim != NULL)
        incident.interval.assumes_clocks |=
            clocks_interval(analysis, incident.first, incident.claim).assumes_clocks;
    analysis->lacks_memory |= !list_add(&analysis->incidents, incident);
}

/* A lead that began unannounced is a failover, unless the old leader went on beside it. */
static void add_takeover(struct analysis *self, const struct lead *next) {
    const struct lead *old = next->displaced;
    const struct log_entry *until = lead_until(old);
    const bool gives_way = old->end != NULL && (next->end == NULL || old->end < next->end);
    if (until->order_us >= next->first->order_us && old->own_first != NULL && !gives_way)
        return;

    const bool is_late =
        until->at_us - next->first->at_us > time_max(HANDOVER_US, entry_grain_us(next->first));
    incidents_add(self, (struct incident){ INCIDENT_FAILOVER, next->node, old->node,
                                           .first = is_late ? old->first : until,
                                           .last = next->first, .earlier = old,
                                           .is_unannounced = old->end == NULL || is_late });
}

static bool is_surely_before(const struct analysis *self, const struct log_entry *a,
                             const struct log_entry *b) {
    const struct interval interval = clocks_interval(self, a, b);
    return interval.is_known && interval.length_us > interval.error_us + HANDOVER_US;
}

/* Adds the time in which an old leader still claims the lead beside the next, if there is any. */
static void add_overlap(struct analysis *self, const struct lead *old, const struct lead *next) {
    const struct log_entry *first = next->own_first, *claim = old->own_last;
    if (!is_surely_before(self, first, claim) ||
        !is_surely_before(self, old->own_first, next->own_last))
        return;

    struct incident overlap = { INCIDENT_TWO_LEADERS, next->node, old->node, .first = first,
                                .last = claim };
    if (old->own_first->at_us > first->at_us)
        overlap.first = old->own_first;
    if (next->own_last->at_us < claim->at_us) {
        overlap.last = next->own_last;
        overlap.claim = claim;
    }

    incidents_add(self, overlap);
}

static void add_overlaps(struct analysis *self) {
    const struct lead *latest[LOG_NODES_MAX] = { NULL };
    LIST_EACH (const struct lead, lead, &self->leads) {
        if (lead->own_first == NULL)
            continue;

        for (uint8_t node = 0; node < self->node_count; node++) {
            if (latest[node] != NULL && self->nodes[node].differs[lead->node])
                add_overlap(self, latest[node], lead);
        }

        latest[lead->node] = lead;
    }
}

/* Adds each series of lines in which a leader hears another, unless it lies in one of the overlaps,
 * which are the incidents from the index `overlap` on. */
static void add_rivalries(struct analysis *self, size_t overlap) {
    const size_t overlaps_end = self->incidents.count;
    struct incident series = { .kind = INCIDENT_TWO_LEADERS };
    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (!entry_means(entry, MEANS(RIVAL)) || !entry_means(entry, MEANS_LEADING) ||
            !analysis_tells(self, entry))
            continue;

        const struct incident *all = self->incidents.data;
        while (overlap < overlaps_end && all[overlap].last->at_us + ONE_EVENT_US < entry->at_us)
            overlap++;
        if (overlap < overlaps_end && all[overlap].first->at_us - ONE_EVENT_US <= entry->at_us)
            continue;

        if (series.first != NULL &&
            (entry->fact->times > 1 || entry_is_one_event(series.last, entry))) {
            series.last = entry->node == series.node ? entry : series.last;
            continue;
        }

        if (series.first != NULL)
            incidents_add(self, series);
        series = (struct incident){ INCIDENT_TWO_LEADERS, entry->node, entry->who, .first = entry,
                                    .last = entry };
    }

    if (series.first != NULL)
        incidents_add(self, series);
}

static int rank_of(const struct incident *incident) {
    return incident->kind < INCIDENT_FAILOVER ? (int)incident->kind : INCIDENT_FAILOVER;
}

static int64_t known_length_us(const struct incident *incident) {
    return incident->interval.is_known ? incident->interval.length_us : 0;
}

static int by_gravity(const void *left, const void *right) {
    const struct incident *a = left, *b = right;
    int order = compare(rank_of(a), rank_of(b));
    if (order == 0)
        order = compare(known_length_us(b), known_length_us(a));
    if (order == 0)
        order = compare(a->kind, b->kind);
    return order != 0 ? order : compare(a->first - b->first, 0);
}

void incidents_complete(struct analysis *analysis) {
    LIST_EACH (const struct lead, lead, &analysis->leads) {
        if (lead->displaced != NULL)
            add_takeover(analysis, lead);
    }

    const size_t first_overlap = analysis->incidents.count;
    if (analysis->system->leading != LEADS_TOGETHER)
        add_overlaps(analysis);
    add_rivalries(analysis, first_overlap);

    list_sort(&analysis->incidents, by_gravity);
}
