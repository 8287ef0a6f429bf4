/* Sorts the problem lines by description, writer and peer, and merges equal ones. */
#include "logs/analysis/problems.h"

#include <stdlib.h>

#include "logs/read/list.h"

static const struct log_rule *rule_of(const struct problem *problem) {
    return problem->first->fact->rule;
}

static int compare_addresses(const void *a, const void *b) {
    return compare((intptr_t)a, (intptr_t)b);
}

static int compare_description_and_writer(const struct problem *a, const struct problem *b) {
    int order = compare_addresses(rule_of(a)->cause, rule_of(b)->cause);
    if (order == 0)
        order = compare_addresses(rule_of(a)->description, rule_of(b)->description);
    return order != 0 ? order : strcmp(a->first->writer, b->first->writer);
}

static int compare_content(const struct problem *a, const struct problem *b) {
    const int order = compare_description_and_writer(a, b);
    return order != 0 ? order : fact_compare_names(a->first->fact, b->first->fact);
}

static int by_content(const void *left, const void *right) {
    const struct problem *a = left, *b = right;
    const int order = compare_content(a, b);
    return order != 0 ? order : compare(a->first - b->first, 0);
}

static int by_time(const void *left, const void *right) {
    const struct problem *a = left, *b = right;
    const int order = compare(a->first_of_kind - b->first_of_kind, 0);
    return order != 0 ? order : compare(a->first - b->first, 0);
}

static bool is_worse(const struct log_entry *a, const struct log_entry *b) {
    return a->in_shutdown != b->in_shutdown ? b->in_shutdown
                                            : a->fact->duration_us > b->fact->duration_us;
}

/* Merges adjacent single-line problems with the same content.  The list must be sorted. */
static void merge_equal(struct analysis *self) {
    size_t count = 0;
    LIST_EACH (const struct problem, line, &self->problems) {
        struct problem *last = count > 0 ? &self->problems.data[count - 1] : NULL;
        if (last == NULL || compare_content(last, line) != 0) {
            self->problems.data[count++] = *line;
            continue;
        }

        last->last = line->last;
        last->count += line->count;
        if (is_worse(line->worst, last->worst))
            last->worst = line->worst;
    }

    self->problems.count = count;
}

/* Applies the `min N times` clause of a rule, which counts a writer's lines across all peers. */
static void drop_rare(struct analysis *self) {
    struct problem *all = self->problems.data;
    size_t retained = 0;
    for (size_t first = 0, end = 0; first < self->problems.count; first = end) {
        uint64_t lines = 0;
        while (end < self->problems.count &&
               compare_description_and_writer(&all[first], &all[end]) == 0)
            lines += all[end++].count;

        const bool is_frequent = lines >= rule_of(&all[first])->min_count;
        for (size_t i = first; is_frequent && i < end; i++)
            all[retained++] = all[i];
    }

    self->problems.count = retained;
}

static void set_first_of_kind(struct analysis *self) {
    struct problem *all = self->problems.data;
    for (size_t first = 0, end = 0; first < self->problems.count; first = end) {
        const struct log_entry *earliest = all[first].first;
        for (; end < self->problems.count && problem_cause(&all[end]) == problem_cause(&all[first]);
             end++)
            earliest = all[end].first < earliest ? all[end].first : earliest;

        for (size_t i = first; i < end; i++)
            all[i].first_of_kind = earliest;
    }
}

void problems_collect(struct analysis *analysis) {
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        const struct problem line = { entry, entry, entry, .count = entry->fact->occurrences };
        if (entry->fact->rule->cause != NULL)
            list_add(&analysis->problems, line);
    }

    list_sort(&analysis->problems, by_content);
    merge_equal(analysis);
    drop_rare(analysis);
    set_first_of_kind(analysis);
    list_sort(&analysis->problems, by_time);
}
