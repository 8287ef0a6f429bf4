/* An n-gram index that finds the few rules that a line may match.  Rules are numbered from 0. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "logs/read/list.h"
#include "logs/read/slice.h"

enum {
    BUCKET_BITS = 13,
    PREFILTER_RULES_MAX = UINT16_MAX,
};

/* A zeroed prefilter is empty. */
struct prefilter {
    LIST(struct literal) literals, short_literals;
    /* Per bucket: link to the first n-gram (see struct literal), or 0. */
    uint16_t bucket_heads[1 << BUCKET_BITS];
    /* Per bucket: one bit for the tag (five more hash bits) of each of its n-grams. */
    uint32_t tags[1 << BUCKET_BITS];
    uint16_t *candidates; /* the rules that the last line may match, in ascending order */
    size_t candidate_count;
};

/* Makes `rule` a candidate for lines that contain `text`, which is borrowed and must not be empty.
 */
void prefilter_add(struct prefilter *self, struct slice text, uint16_t rule);

/* Call once, before the first line. */
void prefilter_prepare(struct prefilter *self, size_t rule_count);

/* Fills `candidates` for `line`.  LOG_PADDING_BYTES must be readable after the line. */
void prefilter_scan(struct prefilter *self, struct slice line);

/* Frees the contents, but not `self`. */
void prefilter_free(struct prefilter *self);
