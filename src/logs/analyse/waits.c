/* Keeps the wait of each process, and tells those that no other incident covers. */
#include "logs/analyse/waits.h"

#include "logs/analyse/incidents.h"

/* A node need not log that it has a leader again.  So a complaint holds only this long. */
#define COMPLAINT_US (90 * US_PER_S)

static bool holds_at(const struct wait *wait, const struct log_entry *now) {
    if (now == NULL)
        return wait->first != NULL && wait->over == NULL;
    if (wait->over != NULL)
        return entry_is_one_event(wait->over, now);
    return wait->first != NULL &&
           (wait->is_lasting || now->order_us - wait->last->order_us <= COMPLAINT_US);
}

void waits_close(struct waits *self, int process) {
    struct wait *wait = &self->of[process];
    const struct log_entry *last = wait->over != NULL ? wait->over : wait->last;
    const bool is_empty = wait->over != NULL && entry_same_line(last, wait->last);
    if (wait->first != NULL && wait->is_stated && !is_empty &&
        (wait->kind == WAIT_FOR_ANY || !entry_is_one_event(wait->first, last)))
        incidents_add(self->analysis,
                      (struct incident){ INCIDENT_NO_LEADER, wait->first->node, wait->missed,
                                         .first = wait->first, .last = last });
    *wait = (struct wait){ 0 };
}

void waits_miss(struct waits *self, const struct log_entry *entry, enum wait_kind kind) {
    struct wait *wait = &self->of[process_of(entry)];
    const bool names_leader =
        entry->who != NOBODY && entry_means(entry, MEANS(LOST) | MEANS(MISSED));

    /* Lines that were only counted lie between the two that stand for them. */
    const bool is_repetition =
        wait->first != NULL && (entry->fact->times > 1 || wait->last->fact->times > 1);
    const bool has_had_leader =
        wait->over != NULL || (wait->kind == WAIT_APART && kind == WAIT_FOR_CURRENT);
    if (has_had_leader || (!holds_at(wait, entry) && !is_repetition)) {
        waits_close(self, process_of(entry));
        *wait = (struct wait){ kind, .first = entry, .missed = NOBODY };
    }

    wait->last = entry;
    wait->is_stated |= entry_means(entry, MEANS_NO_LEADER) || entry->ends_lead;
    wait->is_lasting |= entry_means(entry, MEANS(LOST));
    if (names_leader)
        wait->missed = entry->who;
}

void waits_end(struct waits *self, const struct log_entry *entry) {
    struct wait *wait = &self->of[process_of(entry)];
    if (wait->over == NULL && holds_at(wait, entry))
        wait->over = entry;
}

const struct log_entry *waits_first(const struct waits *self, const struct log_entry *since,
                                    const struct log_entry *now) {
    const struct log_entry *first = NULL;
    for (int i = 0; i < 2 * self->analysis->node_count; i++) {
        const struct wait *wait = &self->of[i];
        if (holds_at(wait, now) && wait->kind != WAIT_APART &&
            (since == NULL || wait->first >= since) && (first == NULL || wait->first < first))
            first = wait->first;
    }

    return first;
}

const struct log_entry *waits_take(struct waits *self, const struct log_entry *first) {
    const struct log_entry *last = first;
    for (int i = 0; i < 2 * self->analysis->node_count; i++) {
        struct wait *wait = &self->of[i];
        if (wait->first == NULL || wait->first < first)
            continue;

        if (wait->last > last)
            last = wait->last;
        *wait = (struct wait){ 0 };
    }

    return last;
}
