/* Finds the error that a program keeps printing.  Lines count as the same if they differ only in
 * numbers and punctuation, as two lists of addresses do.  Lines printed during normal operation are
 * not errors. */
#pragma once

#include <stdint.h>

enum { REPEATS_ENTRIES_MAX = 32, REPEATS_LINE_BYTES = 160 };

/* Initialize to zero. */
struct repeats {
    struct repeated_line {
        uint64_t fingerprint; /* see hash_without_numbers() */
        bool is_normal;
        uint32_t count;    /* occurrences in the current burst */
        uint64_t sequence; /* position of the last occurrence among all lines */
        int64_t last_us, longest_gap_us;
        char text[REPEATS_LINE_BYTES];
    } entries[REPEATS_ENTRIES_MAX];
    uint64_t line_count;
};

/* Records `line`.  Returns true if it is a recurring error. */
bool repeats_add(struct repeats *self, const char *line, int64_t now_us);
/* Resets the counts.  With mark_as_normal, the lines seen so far are never treated as errors. */
void repeats_clear(struct repeats *self, bool mark_as_normal);
/* Returns the latest recurring line, preferring one that looks like an error, or "".  The string is
 * stored in *self. */
const char *repeats_find_recurring(const struct repeats *self, int64_t now_us);
