/* Finds the few rules that a line may match.  Rules are known by their number, from 0. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "logs/read/list.h"
#include "logs/read/slice.h"

enum {
    BUCKET_BITS = 13,
    PREFILTER_RULES_MAX = UINT16_MAX,
};

/* Zeroed, it is empty. */
struct prefilter {
    LIST(struct literal) literals, short_literals;
    uint16_t first[1 << BUCKET_BITS]; /* of each bucket the link to its first gram; 0: none */
    uint32_t tags[1 << BUCKET_BITS];  /* of each bucket a bit for the tag of each of its grams */
    uint16_t *candidates; /* the rules that the last line may match, in ascending order */
    size_t candidate_count;
};

/* A line that contains `text`, which is borrowed and not empty, may match this rule.  Returns false
 * if memory runs out. */
bool prefilter_add(struct prefilter *self, struct slice text, uint16_t rule);

/* Call once, before the first line.  Returns false if memory runs out. */
bool prefilter_prepare(struct prefilter *self, size_t rule_count);

/* Finds the candidates for a line, after which LOG_PADDING_BYTES must be readable. */
void prefilter_scan(struct prefilter *self, struct slice line);

/* Frees what it owns, but not `self`. */
void prefilter_free(struct prefilter *self);
