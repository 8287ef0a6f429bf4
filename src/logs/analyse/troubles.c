/* The rules say which lines show a trouble, and by their order which trouble lies deeper. */
#include "logs/analyse/troubles.h"

#include <stdlib.h>

#include "logs/read/list.h"

enum { LOOKED_AT_MAX = 500 }; /* entries on either side of an incident's first line */

static const struct log_cause *cause_of(const struct log_entry *entry) {
    return entry->fact->rule->cause;
}

static bool is_trouble(const struct log_entry *entry) {
    return cause_of(entry) != NULL && cause_of(entry)->kind != CAUSE_STEP;
}

static bool is_symptom(const struct log_entry *entry) {
    return cause_of(entry)->kind == CAUSE_SYMPTOM;
}

static bool can_unseat(const struct log_entry *entry) {
    return cause_of(entry)->kind == CAUSE_FAULT || cause_of(entry)->kind == CAUSE_REQUEST;
}

/* Less than 0 if the trouble in `a` lies deeper. */
static int compare_depth(const struct log_entry *a, const struct log_entry *b) {
    const struct log_rule *one = a->fact->rule, *other = b->fact->rule;
    int order = compare(a->in_shutdown, b->in_shutdown);
    if (order == 0 && !(can_unseat(a) && can_unseat(b)))
        order = compare(one->cause->kind, other->cause->kind);
    if (order == 0)
        order = compare(other->system->is_common, one->system->is_common);
    return order != 0 ? order : compare(one->cause->line, other->cause->line);
}

/* Returns the trouble to which an entry belongs, or NULL. */
static struct trouble *find_trouble(const struct analysis *self, const struct log_entry *entry) {
    LIST_EACH (struct trouble, trouble, &self->troubles) {
        const struct log_entry *first = trouble->first;
        if (first->fact->rule->says == entry->fact->rule->says &&
            analysis_writer(self, first) == analysis_writer(self, entry))
            return trouble;
    }

    return NULL;
}

static bool is_worse(const struct log_entry *a, const struct log_entry *b) {
    return a->in_shutdown != b->in_shutdown ? b->in_shutdown : a->fact->long_us > b->fact->long_us;
}

static void count_lines(struct analysis *self) {
    LIST_EACH (const struct log_entry, entry, &self->entries) {
        if (!is_trouble(entry))
            continue;

        struct trouble *trouble = find_trouble(self, entry);
        if (trouble == NULL) {
            const struct trouble first = { entry, entry, entry, .count = entry->fact->times };
            self->lacks_memory |= !list_add(&self->troubles, first);
            continue;
        }

        trouble->last = entry;
        trouble->count += entry->fact->times;
        if (is_worse(entry, trouble->worst))
            trouble->worst = entry;
    }

    size_t kept = 0;
    LIST_EACH (const struct trouble, trouble, &self->troubles) {
        if (trouble->count >= trouble->first->fact->rule->least_times)
            self->troubles.data[kept++] = *trouble;
    }

    self->troubles.count = kept;
}

/* May a line near an incident be told with it?  If so, notes whether that is the gravest one. */
static bool relate(const struct analysis *self, const struct incident *incident,
                   const struct log_entry *entry) {
    if (!is_trouble(entry) || entry->in_shutdown || !analysis_tells(self, entry))
        return false;

    struct trouble *trouble = find_trouble(self, entry);
    if (trouble != NULL && incident == self->incidents.data)
        trouble->is_near_gravest = true;
    return trouble != NULL && !is_symptom(entry);
}

static void look_around(const struct analysis *self, struct incident *incident) {
    const struct log_entry *begin = self->entries.data, *end = begin + self->entries.count;
    const struct log_entry *first = incident->is_unannounced ? incident->last : incident->first;
    while (first > begin && entry_same_line(first - 1, first))
        first--;

    for (const struct log_entry *entry = first; entry > begin && first - entry < LOOKED_AT_MAX;) {
        entry--;
        if (llabs(first->at_us - entry->at_us) > NEARBY_US || entry_means(entry, MEANS(LEADER)))
            break;
        if (is_trouble(entry) && can_unseat(entry) && relate(self, incident, entry) &&
            incident->before == NULL)
            incident->before = entry;
    }

    for (const struct log_entry *entry = first; entry < end && entry - first < LOOKED_AT_MAX;
         entry++) {
        if (entry > incident->last && !entry_same_line(entry, incident->last) &&
            incident->kind != INCIDENT_OPEN)
            break;
        if (entry->at_us < first->at_us - ONE_EVENT_US || !relate(self, incident, entry))
            continue;

        const bool is_first = entry_same_line(entry, first);
        if (is_first && incident->first->ends_lead && can_unseat(entry))
            incident->cause = entry;
        if (!is_first &&
            (incident->meanwhile == NULL || compare_depth(entry, incident->meanwhile) < 0))
            incident->meanwhile = entry;
    }
}

static int by_weight(const void *left, const void *right) {
    const struct trouble *a = left, *b = right;
    int order = compare(is_symptom(a->worst), is_symptom(b->worst));
    if (order == 0)
        order = compare(b->is_near_gravest, a->is_near_gravest);
    if (order == 0)
        order = compare_depth(a->worst, b->worst);
    if (order == 0)
        order = compare(b->worst->fact->long_us, a->worst->fact->long_us);
    return order != 0 ? order : compare(a->first - b->first, 0);
}

void troubles_find(struct analysis *analysis) {
    count_lines(analysis);
    LIST_EACH (struct incident, incident, &analysis->incidents)
        look_around(analysis, incident);

    list_sort(&analysis->troubles, by_weight);
}
