/* Finds the few rules that a line may match, without trying each pattern.
 *
 * A line can only match a rule if it contains one of the rule's literals.  The line is hashed at
 * every STRIDE-th byte, GRAM bytes at a time.  The table holds STRIDE consecutive grams of each
 * literal, so one of them is always hit.  Shorter literals are searched for directly.
 *
 * Which grams are rare depends on the log, so a literal with many false hits is reindexed under its
 * next grams.  This affects only speed, never the result.
 */
#include "logs/read/prefilter.h"

#include <stdlib.h>
#include <string.h>

#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "runtime/threads/memory.h"

enum { GRAM = 5, STRIDE = 3, WINDOW_BYTES = GRAM + STRIDE - 1 };

enum { TAG_BITS = 5, TAGS = 1 << TAG_BITS, HASH_BITS = BUCKET_BITS + TAG_BITS };
enum { LITERALS_MAX = UINT16_MAX / STRIDE, MISSES_MAX = 64 };

/* A link identifies a gram: 1 + STRIDE * literal index + gram index.  0 is the null link. */
struct literal {
    const char *text;
    uint16_t rule;
    /* Index of a later literal with the same text, which has no grams; 0: none. */
    uint16_t next_duplicate;
    uint16_t next[STRIDE]; /* per gram: link to the next gram in the bucket */
    uint8_t tag[STRIDE];   /* per gram: the hash bits not used for the bucket */
    uint8_t length;        /* longer texts are truncated */
    uint8_t offset;        /* of the first gram in the text */
    uint8_t misses;        /* false hits on the current grams */
};

/* The hash of the GRAM bytes here, which has HASH_BITS bits.  It reads eight bytes, and multiplies
 * by 2^40 divided by the golden ratio (Fibonacci hashing). */
static uint32_t hash_at(const char *at) {
    uint64_t bytes;
    static_assert(sizeof bytes <= LOG_PADDING_BYTES, "hash_at() reads past the end of an n-gram");
    memcpy(&bytes, at, sizeof bytes);
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
    bytes = __builtin_bswap64(bytes);
#endif
    /* The zeros at the end of the factor shift out the bytes beyond the gram. */
    const uint64_t factor = UINT64_C(0x9E3779B97F) << (64 - 8 * GRAM);
    return (uint32_t)(bytes * factor >> (64 - HASH_BITS));
}

/* Hashes one gram of a literal.  The gram is copied because the literal has no padding. */
static uint32_t hash_of(const struct literal *literal, unsigned gram) {
    char bytes[sizeof(uint64_t)] = {};
    memcpy(bytes, literal->text + literal->offset + gram, GRAM);
    return hash_at(bytes);
}

static struct literal *literal_of(const struct prefilter *self, unsigned link) {
    return &self->literals.data[(link - 1) / STRIDE];
}

static unsigned gram_of(unsigned link) {
    return (link - 1) % STRIDE;
}

static void insert_grams(struct prefilter *self, struct literal *literal) {
    for (unsigned gram = 0; gram < STRIDE; gram++) {
        const uint32_t hash = hash_of(literal, gram), bucket = hash / TAGS;
        literal->tag[gram] = (uint8_t)(hash % TAGS);
        literal->next[gram] = self->bucket_heads[bucket];
        self->bucket_heads[bucket] =
            (uint16_t)(1 + STRIDE * (size_t)(literal - self->literals.data) + gram);
        self->tags[bucket] |= UINT32_C(1) << hash % TAGS;
    }
}

static void remove_from_bucket(struct prefilter *self, const struct literal *literal,
                               uint32_t bucket) {
    self->tags[bucket] = 0;
    for (uint16_t *link = &self->bucket_heads[bucket]; *link != 0;) {
        struct literal *other = literal_of(self, *link);
        const unsigned gram = gram_of(*link);
        if (other == literal) {
            *link = other->next[gram];
        } else {
            self->tags[bucket] |= UINT32_C(1) << other->tag[gram];
            link = &other->next[gram];
        }
    }
}

static void move_to_next_grams(struct prefilter *self, struct literal *literal) {
    for (unsigned gram = 0; gram < STRIDE; gram++)
        remove_from_bucket(self, literal, hash_of(literal, gram) / TAGS);

    literal->offset = (uint8_t)((literal->offset + 1) % (literal->length - WINDOW_BYTES + 1));
    literal->misses = 0;
    insert_grams(self, literal);
}

/* Returns the literal in the table that has the same text and grams as this new one, or NULL. */
static struct literal *find_equal(const struct prefilter *self, const struct literal *literal) {
    for (unsigned link = self->bucket_heads[hash_of(literal, 0) / TAGS]; link != 0;) {
        struct literal *other = literal_of(self, link);
        if (other->length == literal->length &&
            memcmp(other->text, literal->text, literal->length) == 0)
            return other;

        link = other->next[gram_of(link)];
    }

    return NULL;
}

void prefilter_add(struct prefilter *self, struct slice text, uint16_t rule) {
    struct literal literal = { text.data, rule,
                               .length =
                                   (uint8_t)(text.length < UINT8_MAX ? text.length : UINT8_MAX) };

    /* Search directly for a text too short for STRIDE grams, or if 16-bit links run out. */
    if (literal.length < WINDOW_BYTES || self->literals.count == LITERALS_MAX) {
        list_add(&self->short_literals, literal);
        return;
    }

    literal.offset = (uint8_t)((literal.length - WINDOW_BYTES) / 2);
    list_add(&self->literals, literal);

    /* Many rules share a literal, which is then compared with a line only once. */
    const uint16_t index = (uint16_t)(self->literals.count - 1);
    struct literal *equal = find_equal(self, &literal);
    if (equal == NULL) {
        insert_grams(self, &self->literals.data[index]);
        return;
    }

    while (equal->next_duplicate != 0)
        equal = &self->literals.data[equal->next_duplicate];
    equal->next_duplicate = index;
}

void prefilter_prepare(struct prefilter *self, size_t rule_count) {
    self->candidates = xmalloc(rule_count * sizeof *self->candidates);
}

/* Inserts `rule` into the short sorted candidate list, unless it is already there. */
static void add_candidate(struct prefilter *self, uint16_t rule) {
    uint16_t *candidates = self->candidates;
    size_t position = self->candidate_count;
    while (position > 0 && candidates[position - 1] > rule)
        position--;
    if (position > 0 && candidates[position - 1] == rule)
        return;

    if (position < self->candidate_count)
        memmove(candidates + position + 1, candidates + position,
                (self->candidate_count - position) * sizeof *candidates);
    candidates[position] = rule;
    self->candidate_count++;
}

static void add_candidates(struct prefilter *self, const struct literal *literal) {
    add_candidate(self, literal->rule);
    while (literal->next_duplicate != 0) {
        literal = &self->literals.data[literal->next_duplicate];
        add_candidate(self, literal->rule);
    }
}

/* Adds the rules of the literals that occur in `line` with a gram at `at`.  Stores a literal with
 * too many false hits in *noisy. */
static void try_bucket(struct prefilter *self, struct slice line, size_t at,
                       struct literal **noisy) {
    const uint32_t hash = hash_at(line.data + at);
    for (unsigned link = self->bucket_heads[hash / TAGS]; link != 0;) {
        struct literal *literal = literal_of(self, link);
        const unsigned gram = gram_of(link);
        link = literal->next[gram];
        if (literal->tag[gram] != hash % TAGS)
            continue;

        const size_t before = literal->offset + gram;
        if (at >= before && at - before + literal->length <= line.length &&
            line.data[at - before] == *literal->text &&
            memcmp(line.data + at - before, literal->text, literal->length) == 0)
            add_candidates(self, literal);
        else if (++literal->misses >= MISSES_MAX)
            *noisy = literal;
    }
}

static bool has_gram(const struct prefilter *self, const char *at) {
    const uint32_t hash = hash_at(at);
    return (self->tags[hash / TAGS] >> hash % TAGS & 1) != 0;
}

/* Returns the next position whose gram may be in the table, or a position past the last gram. */
static size_t next_hit(const struct prefilter *self, struct slice line, size_t at) {
    enum { UNROLLED = 4 };
    static_assert(UNROLLED * STRIDE + sizeof(uint64_t) <= LOG_PADDING_BYTES,
                  "next_hit() reads past the end of the line");

    while (at + GRAM <= line.length) {
        for (int i = 0; i < UNROLLED; i++, at += STRIDE) {
            if (has_gram(self, line.data + at))
                return at;
        }
    }

    return at;
}

void prefilter_scan(struct prefilter *self, struct slice line) {
    self->candidate_count = 0;

    struct literal *noisy = NULL;
    for (size_t at = 0; (at = next_hit(self, line, at)) + GRAM <= line.length; at += STRIDE)
        try_bucket(self, line, at, &noisy);

    /* Reindex only after the scan, which could otherwise have passed the new grams already. */
    if (noisy != NULL)
        move_to_next_grams(self, noisy);

    for (size_t i = 0; i < self->short_literals.count; i++) {
        const struct literal *literal = &self->short_literals.data[i];
        if (slice_find(line, (struct slice){ literal->text, literal->length }) != NULL)
            add_candidate(self, literal->rule);
    }
}

void prefilter_free(struct prefilter *self) {
    free(self->literals.data);
    free(self->short_literals.data);
    free(self->candidates);
}
