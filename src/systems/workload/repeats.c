/* Counts recurring lines in a small LRU table. */
#include "systems/workload/repeats.h"

#include <string.h>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/stderr_tail.h"

#define EXPIRY_US (5 * US_PER_S) /* a line that is this overdue has stopped recurring */
enum { COUNT_MIN = 3 };

/* Returns true for a line of a stack trace or a closing bracket. */
static bool is_continuation(const char *line) {
    return line[0] == ' ' || line[strspn(line, "}]),;^")] == '\0';
}

static struct repeated_line *claim_slot(struct repeats *self, uint64_t fingerprint) {
    struct repeated_line *oldest = self->entries;
    for (struct repeated_line *entry = self->entries; entry < self->entries + REPEATS_ENTRIES_MAX;
         entry++) {
        if (entry->fingerprint == fingerprint)
            return entry;
        if (entry->sequence < oldest->sequence)
            oldest = entry;
    }

    *oldest = (struct repeated_line){ .fingerprint = fingerprint };
    return oldest;
}

static bool has_expired(const struct repeated_line *entry, int64_t now_us) {
    return now_us > entry->last_us + 2 * entry->longest_gap_us + EXPIRY_US;
}

static bool is_recurring(const struct repeated_line *entry, int64_t now_us) {
    return entry->count >= COUNT_MIN && !entry->is_normal && !has_expired(entry, now_us);
}

bool repeats_add(struct repeats *self, const char *line, int64_t now_us) {
    if (is_continuation(line))
        return false;

    struct repeated_line *entry = claim_slot(self, hash_without_numbers(line));
    if (entry->count >= COUNT_MIN && has_expired(entry, now_us))
        entry->count = 0;
    entry->longest_gap_us =
        entry->count > 0 ? time_max(entry->longest_gap_us, now_us - entry->last_us) : 0;
    entry->count++;
    entry->sequence = ++self->line_count;
    entry->last_us = now_us;
    text_copy(entry->text, sizeof entry->text, line);
    return is_recurring(entry, now_us);
}

void repeats_clear(struct repeats *self, bool mark_as_normal) {
    for (struct repeated_line *entry = self->entries; entry < self->entries + REPEATS_ENTRIES_MAX;
         entry++) {
        entry->is_normal |= mark_as_normal && entry->count > 0;
        entry->count = 0;
    }
}

static bool is_more_informative(const struct repeated_line *entry,
                                const struct repeated_line *other) {
    const bool names_error = stderr_tail_is_error_line(entry->text);
    return names_error != stderr_tail_is_error_line(other->text)
               ? names_error
               : entry->sequence > other->sequence;
}

const char *repeats_find_recurring(const struct repeats *self, int64_t now_us) {
    const struct repeated_line *found = NULL;
    for (int i = 0; i < REPEATS_ENTRIES_MAX; i++) {
        const struct repeated_line *entry = &self->entries[i];
        if (is_recurring(entry, now_us) && (found == NULL || is_more_informative(entry, found)))
            found = entry;
    }

    return found != NULL ? found->text : "";
}
