/* What the makers and the readers of a chronicle share: its memory, the four numbers of logs, and
 * how its times are written.  periods.h describes what it holds. */
#include "logs/report/chronicle.h"

#include <stdlib.h>

#include "base/duration_range.h"
#include "base/calendar.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/ending.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/report/periods.h"
#include "trace/header.h"
#include "trace/summary.h"

enum {
    /* A time that is known to within this is printed with tenths of a second.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    TENTHS_WITHIN_US = 200000,
    /* A time that is less certain than this gets "about".
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    ABOUT_FROM_US = 1000000,
    /* A time that is less certain than this is printed as a range.
     * Case: Consul, Nomad or Vault, tests/logs/cases/consul-1674. */
    RANGE_FROM_US = 20000000,
};

struct chronicle *chronicle_new(void) {
    struct chronicle *self = calloc(1, sizeof *self);
    if (self != NULL)
        self->incident_us = TIME_NEVER;

    return self;
}

void chronicle_free(struct chronicle *self) {
    if (self == NULL)
        return;

    free(self->leads.data);
    free(self->vacancies.data);
    free(self->rivalries.data);
    free(self->faults.data);
    free(self->failovers.data);
    free(self);
}

/* ---- sums ------------------------------------------------------------------------------------ */

/* Adds two times or lengths.  A sum that no trace could hold has no bound, and is TIME_NEVER. */
static int64_t sum_us(int64_t one_us, int64_t other_us) {
    if (one_us >= TRACE_TIME_MAX_US || other_us >= TRACE_TIME_MAX_US)
        return TIME_NEVER;

    return one_us + other_us < TRACE_TIME_MAX_US ? one_us + other_us : TIME_NEVER;
}

/* Returns the latest time at which a period with two leaders can have ended. */
static int64_t latest_end_us(const struct rivalry *rivalry) {
    return sum_us(rivalry->from.from_us, rivalry->length.most_us);
}

void chronicle_add_rivalry(struct chronicle *self, const struct rivalry *rivalry) {
    const size_t count = self->rivalries.count;
    struct rivalry *last = count > 0 ? &self->rivalries.data[count - 1] : NULL;

    /* A leader that resumes may have led all along.  The analysis then has the same period twice,
     * with the two nodes exchanged.
     * Case: Redis with Sentinel, tests/logs/series/valkey. */
    const bool same = self->analysis != NULL && count > 0 && last->older == rivalry->newer &&
                      last->newer == rivalry->older && last->both_acted == rivalry->both_acted &&
                      span_middle(rivalry->from) < latest_end_us(last);
    if (!same) {
        self->no_memory |= !list_add(&self->rivalries, *rivalry);
        return;
    }

    const int64_t later_us = time_max(rivalry->from.from_us - last->from.from_us, 0);
    last->length.least_us = time_max(last->length.least_us, rivalry->length.least_us);
    last->length.most_us =
        time_max(last->length.most_us, sum_us(later_us, rivalry->length.most_us));
    last->length.assumed |= rivalry->length.assumed;
}

const struct vacancy *chronicle_open_vacancy(const struct chronicle *self) {
    const size_t count = self->vacancies.count;
    const struct vacancy *last = count > 0 ? &self->vacancies.data[count - 1] : NULL;
    return last != NULL && last->after == NODE_NONE ? last : NULL;
}

bool chronicle_is_start_up(const struct chronicle *self, const struct vacancy *vacancy) {
    /* The analysis passes over a leader that steps down while the cluster starts, so such a lead
     * ends before the first incident.  Case: Consul, Nomad or Vault, tests/logs/series/vault. */
    if (self->analysis == NULL || vacancy->before == NODE_NONE || vacancy->after == NODE_NONE)
        return false;

    const struct lead *lead = &self->leads.data[vacancy->lead];
    const bool stepped_down = lead->ending == ENDING_GAVE_WAY || lead->ending == ENDING_RESIGNED;
    return stepped_down && lead->until.to_us < self->incident_us;
}

/* Adds a length to a total. */
static void add_to(struct duration_range *total, struct duration_range length) {
    total->least_us = time_min(sum_us(total->least_us, length.least_us), TRACE_TIME_MAX_US);
    total->most_us = sum_us(total->most_us, length.most_us);
    total->assumed |= length.assumed;
}

/* Returns the total time of split brain.  Where three nodes lead, two periods cover the same time,
 * so the lower bound counts only the longest of those that may intersect. */
static struct duration_range total_split_brain(const struct chronicle *self) {
    struct duration_range total = { 0 };
    int64_t until_us = TIME_PAST, counted_us = 0;
    for (size_t i = 0; i < self->rivalries.count; i++) {
        const struct rivalry *rivalry = &self->rivalries.data[i];
        if (!rivalry->both_acted)
            continue;

        if (rivalry->from.to_us >= until_us)
            counted_us = 0;

        struct duration_range length = rivalry->length;
        length.least_us = time_max(length.least_us - counted_us, 0);
        add_to(&total, length);
        counted_us += length.least_us;
        until_us = time_max(until_us, latest_end_us(rivalry));
    }

    return total;
}

/* Returns when the fault began in spite of which a leader led on for a while, until it gave up or
 * had shut down.  Returns NULL if the lead did not end in such a way. */
static const struct span *earlier_fault(const struct lead *lead) {
    if (lead_gave_up(lead))
        return &lead->since;

    return lead->ending == ENDING_STOPPED && lead->asked_to_stop ? &lead->asked : NULL;
}

/* Returns how long the leader after a vacancy surely led before it could act. */
static int64_t warm_up_us(const struct chronicle *self, const struct vacancy *vacancy) {
    for (size_t i = vacancy->lead + 1; i < self->leads.count; i++) {
        const struct lead *lead = &self->leads.data[i];
        if (lead->node == vacancy->after && lead->from.to_us >= vacancy->from.from_us)
            return lead->led_before ? 0 : time_max(lead->ready.from_us - lead->from.from_us, 0);
    }

    return 0;
}

/* Returns the failover of which a vacancy between two different leaders is a part.  It begins with
 * the fault, which may be earlier, and may end as soon as the next leader is elected.
 * Case: Patroni, tests/logs/series/patroni.
 * Case: MongoDB, tests/logs/series/mongodb. */
static struct vacancy failover_around(const struct chronicle *self, const struct vacancy *vacancy) {
    struct vacancy failover = *vacancy;
    struct duration_range *length = &failover.length;
    length->least_us = time_max(length->least_us - warm_up_us(self, vacancy), 0);

    const struct span *fault = earlier_fault(&self->leads.data[vacancy->lead]);
    if (fault == NULL || fault->from_us >= vacancy->from.from_us)
        return failover;

    failover.from = *fault;
    length->most_us = sum_us(length->most_us, vacancy->from.from_us - fault->from_us);
    if (length->least_us > 0)
        length->least_us += time_max(vacancy->from.from_us - fault->to_us, 0);

    return failover;
}

/* Adds the failover from a leader that led on after a fault until the next one had taken over, so
 * that no vacancy lies between them. */
static void add_seamless_failover(struct chronicle *self, size_t index) {
    const struct lead *lead = &self->leads.data[index];
    const struct span *fault = earlier_fault(lead);
    if (fault == NULL || index + 1 == self->leads.count)
        return;

    const struct lead *next = lead + 1;
    if (next->node == lead->node || next->from.to_us <= fault->from_us)
        return;

    const struct vacancy failover = {
        .from = *fault,
        .length.most_us = time_max(lead->until.to_us, next->ready.to_us) - fault->from_us,
        .before = lead->node,
        .after = next->node,
        .lead = index,
    };
    self->no_memory |= !list_add(&self->failovers, failover);
}

/* Orders failovers for qsort() by their old leaders, then by their beginnings. */
static int failovers_by_time(const void *left, const void *right) {
    const struct vacancy *a = left, *b = right;
    const int lead = compare((int64_t)a->lead, (int64_t)b->lead);
    return lead != 0 ? lead : compare(a->from.to_us, b->from.to_us);
}

/* Lists the failovers of logs whose length is known at least roughly. */
static void find_failovers(struct chronicle *self) {
    bool *has_vacancy = calloc(self->leads.count + 1, sizeof *has_vacancy); /* after each lead */
    if (has_vacancy == NULL) {
        self->no_memory = true;
        return;
    }

    for (size_t i = 0; i < self->vacancies.count; i++) {
        const struct vacancy *vacancy = &self->vacancies.data[i];
        if (vacancy->before == NODE_NONE)
            continue;

        has_vacancy[vacancy->lead] = true;
        if (vacancy->after == NODE_NONE || vacancy->after == vacancy->before ||
            chronicle_is_start_up(self, vacancy))
            continue;

        const struct vacancy failover = failover_around(self, vacancy);
        self->no_memory |= !list_add(&self->failovers, failover);
    }

    for (size_t i = 0; i < self->leads.count; i++) {
        if (!has_vacancy[i])
            add_seamless_failover(self, i);
    }

    free(has_vacancy);
    if (self->failovers.count > 0)
        qsort(self->failovers.data, self->failovers.count, sizeof(struct vacancy),
              failovers_by_time);
}

void chronicle_sum_up_logs(struct chronicle *self) {
    struct duration_range times[SUMMARY_TIMES] = { { 0 } };
    struct duration_range *failover = &times[SUMMARY_FAILOVER];
    times[SUMMARY_SPLIT_BRAIN] = total_split_brain(self);

    for (size_t i = 0; i < self->vacancies.count; i++) {
        const struct vacancy *vacancy = &self->vacancies.data[i];
        if (!chronicle_is_start_up(self, vacancy))
            add_to(&times[SUMMARY_DOWNTIME], vacancy->length);
    }

    /* The longest lasts at least as long as each must, and at most as long as any may. */
    if (!self->together)
        find_failovers(self);
    for (size_t i = 0; i < self->failovers.count; i++) {
        const struct duration_range length = self->failovers.data[i].length;
        failover->least_us = time_max(failover->least_us, length.least_us);
        failover->most_us = time_max(failover->most_us, length.most_us);
        failover->assumed |= length.assumed;
    }

    /* Where no log says what became of a leader, anything may have happened. */
    bool has_blank = false;
    for (size_t i = 0; i < self->leads.count; i++)
        has_blank |= self->leads.data[i].ending == ENDING_UNKNOWN;

    self->summary = summary_unmeasured();
    self->summary.has_many_leaders = self->together;
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++) {
        if (times[number].most_us <= 0)
            continue;

        if (has_blank)
            times[number].most_us = TIME_NEVER;
        summary_set_range(&self->summary, number, times[number]);
    }

    const struct vacancy *open = chronicle_open_vacancy(self);
    if (open != NULL && !open->unsure && !self->together)
        self->summary.leadership = LEADERSHIP_VACANT;
}

/* ---- times ----------------------------------------------------------------------------------- */

void chronicle_add_instant(const struct chronicle *self, int64_t t_us, int digits,
                           struct text *out) {
    if (self->analysis == NULL) {
        text_addf(out, "%ld.%03ld s", (long)(t_us / US_PER_S), (long)(t_us / US_PER_MS % 1000));
        return;
    }

    const int64_t local_us = t_us + self->zone_us;
    const struct date date = calendar_date(local_us);
    const struct date first = calendar_date(self->covered.from_us + self->zone_us);
    if (calendar_days(date) != calendar_days(first)) {
        /* The year is added only if it has changed and the logs state it. */
        calendar_add_date(out, local_us,
                          date.year != first.year && self->dated ? DATE_WITH_YEAR
                                                                 : DATE_WITHOUT_YEAR);
        text_add_char(out, ' ');
    }

    calendar_add_time(out, local_us, digits);
}

void chronicle_add_time(const struct chronicle *self, const char *prefix, const struct span *at,
                        struct text *out) {
    const int64_t width_us = at->to_us - at->from_us;
    if (width_us > RANGE_FROM_US && at->from_us < self->covered.from_us) {
        text_add(out, prefix);
        chronicle_add_instant(self, at->to_us, 0, out);
        text_add(out, " or earlier");
        return;
    }

    if (width_us > RANGE_FROM_US) {
        if (prefix[0] != '\0')
            text_addf(out, "%ssome time ", prefix);
        text_add(out, "between ");
        chronicle_add_instant(self, at->from_us, 0, out);
        text_add(out, " and ");
        chronicle_add_instant(self, at->to_us, 0, out);
        return;
    }

    text_add(out, prefix);
    if (width_us > ABOUT_FROM_US)
        text_add(out, "about ");

    /* A stamp with milliseconds is taken as it was written. */
    const int64_t t_us = width_us <= US_PER_MS ? at->from_us : span_middle(*at);
    chronicle_add_instant(self, t_us, width_us <= TENTHS_WITHIN_US ? 1 : 0, out);
}

void chronicle_add_length(const struct chronicle *self, struct duration_range length,
                          struct text *out) {
    if (self->analysis == NULL) {
        text_add(out, summary_time(length.most_us).data);
        return;
    }

    duration_range_describe(length, out);
    if (length.assumed)
        text_add_char(out, '*');
}
