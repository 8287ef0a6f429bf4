/* Finds the few rules that a line may match, without trying each pattern.
 *
 * A line can only match a rule if it contains one of the rule's literals.  The line is hashed at
 * every STRIDE-th byte, GRAM bytes at a time.  The table holds STRIDE consecutive grams of each
 * literal, so one of them is always hit.  Shorter literals are searched for directly. */
#include "logs/read/prefilter.h"

#include <stdlib.h>
#include <string.h>

#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"

enum { GRAM = 5, STRIDE = 3, LITERALS_MAX = UINT16_MAX };

struct literal {
    struct slice text;
    uint32_t rule;
    uint16_t offset; /* of the hashed gram in the text */
    uint16_t next;   /* with the same hash, counted from 1; 0: none */
};

/* The hash of the GRAM bytes here, which has HASH_BITS bits and indexes the table `first`.  It
 * reads eight bytes, and multiplies by 2^64 divided by the golden ratio (Fibonacci hashing). */
static uint32_t hash_at(const char *at) {
    static const unsigned char ones[8] = { 0xFF, 0xFF, 0xFF, 0xFF, 0xFF };
    _Static_assert(GRAM == 5 && sizeof ones <= LOG_SLACK_BYTES, "the mask covers one gram");
    uint64_t bytes, mask;
    memcpy(&bytes, at, sizeof bytes);
    memcpy(&mask, ones, sizeof mask);
    return (uint32_t)((bytes & mask) * UINT64_C(0x9E3779B97F4A7C15) >> (64 - HASH_BITS));
}

/* The hash of a gram in a text that has no slack after it. */
static uint32_t hash_in(struct slice text, size_t offset) {
    char gram[sizeof(uint64_t)] = { 0 };
    memcpy(gram, text.data + offset, GRAM);
    return hash_at(gram);
}

/* Registers a literal text, which is borrowed: lines that contain it may match the rule with
 * this number.  Returns false if memory runs out. */
bool prefilter_add(struct prefilter *self, struct slice text, uint32_t rule) {
    /* Search directly for a text too short for STRIDE grams, or if 16-bit links run out. */
    if (text.length < GRAM + STRIDE - 1 || self->literals.count + STRIDE > LITERALS_MAX)
        return list_add(&self->short_literals, (struct literal){ .text = text, .rule = rule });

    /* Prefer rare grams: those that no other literal has and that span two words. */
    size_t best = 0;
    int least = INT32_MAX;

    for (size_t at = 0; at + GRAM + STRIDE - 1 <= text.length && least > 0; at++) {
        /* A byte in the middle that is no lower-case letter is taken for the border of a word.
         * A hash that is in use costs more, since each hit on it has more literals to compare. */
        int cost = is_lower(text.data[at + STRIDE]) ? 1 : 0;
        for (size_t i = 0; i < STRIDE; i++)
            cost += self->first[hash_in(text, at + i)] != 0 ? 2 : 0;
        if (cost >= least)
            continue;

        least = cost;
        best = at;
    }

    /* Put each gram at the head of the chain of its hash; links count from 1. */
    for (size_t at = best; at < best + STRIDE; at++) {
        uint16_t *first = &self->first[hash_in(text, at)];
        if (!list_add(&self->literals, (struct literal){ text, rule, (uint16_t)at, *first }))
            return false;
        *first = (uint16_t)self->literals.count;
    }

    return true;
}

/* Allocates the set of candidates, one bit for each rule.  Returns false if memory runs out. */
bool prefilter_finish(struct prefilter *self, size_t rule_count) {
    self->word_count = rule_count / 64 + 1;
    self->candidates = calloc(self->word_count, sizeof *self->candidates);
    return self->candidates != NULL;
}

static void add_candidate(struct prefilter *self, uint32_t rule) {
    self->candidates[rule / 64] |= UINT64_C(1) << rule % 64;
    self->word = 0;
}

/* Makes the candidates those rules of which the line contains a literal.  LOG_SLACK_BYTES must
 * be readable after the line, because hash_at() reads beyond a gram. */
void prefilter_scan(struct prefilter *self, struct slice line) {
    /* `candidates` has a bit for each rule; the words before `word` are all 0 already. */
    while (self->word < self->word_count)
        self->candidates[self->word++] = 0;

    /* `first` holds for each hash its first literal, counted from 1; 0: none. */
    for (size_t at = 0; at + GRAM <= line.length; at += STRIDE) {
        for (unsigned next = self->first[hash_at(line.data + at)]; next != 0;) {
            const struct literal *literal = &self->literals.data[next - 1];
            const size_t start = at - literal->offset;
            next = literal->next;
            /* The hash is only a hint: the whole literal must fit into the line, and be there. */
            if (at < literal->offset || line.data[start] != *literal->text.data ||
                line.length - start < literal->text.length ||
                memcmp(line.data + start, literal->text.data, literal->text.length) != 0)
                continue;

            add_candidate(self, literal->rule);
        }
    }

    for (size_t i = 0; i < self->short_literals.count; i++) {
        const struct literal *literal = &self->short_literals.data[i];
        if (slice_find(line, literal->text) != NULL)
            add_candidate(self, literal->rule);
    }
}

/* Removes the candidate with the lowest number and stores it in *rule.  Returns false if none is
 * left. */
bool prefilter_next(struct prefilter *self, size_t *rule) {
    for (; self->word < self->word_count; self->word++) {
        uint64_t *bits = &self->candidates[self->word];
        if (*bits == 0)
            continue;

        /* Take the lowest bit that is set, and clear it. */
        *rule = self->word * 64 + (size_t)__builtin_ctzll(*bits);
        *bits &= *bits - 1;
        return true;
    }

    return false;
}

void prefilter_free(struct prefilter *self) {
    free(self->literals.data);
    free(self->short_literals.data);
    free(self->candidates);
}
