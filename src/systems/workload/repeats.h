/* Finds the error that a program keeps printing.  Lines are alike if they differ only in their
 * numbers.  What it prints while all is well is no error. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum { REPEATS_KINDS_MAX = 32, REPEATS_LINE_BYTES = 160 };

/* It begins all zero. */
struct repeats {
    struct repeated_line {
        uint64_t fingerprint; /* a hash, which is the same for lines that are alike */
        bool is_normal;
        uint32_t count;    /* since it last began to come */
        uint64_t sequence; /* of the last such line among all */
        int64_t last_us, longest_gap_us;
        char text[REPEATS_LINE_BYTES];
    } kind[REPEATS_KINDS_MAX];
    uint64_t lines;
};

/* Returns a hash that is the same for lines that are alike. */
uint64_t repeats_fingerprint(const char *line);

/* Returns whether the line is one that keeps coming. */
bool repeats_add(struct repeats *self, const char *line, int64_t now_us);
/* Begins to count again.  With `mark_as_normal`, lines like those so far are never taken for
 * errors. */
void repeats_clear(struct repeats *self, bool mark_as_normal);
/* Returns the latest line that keeps coming, or "", and prefers one that names an error.  It lies
 * in *self. */
const char *repeats_find(const struct repeats *self, int64_t now_us);
