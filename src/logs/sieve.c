/* Every line that a rule fits has one of the rule's clues in it.  A line is looked at only at every
 * STRIDE-th byte: the GRAM bytes there are hashed, and the table has STRIDE neighbouring grams of
 * each clue, so that one of them is met.  The few clues that are too short for that are searched.
 */
#include "logs/sieve.h"

#include <stdlib.h>

enum { GRAM = 5, STRIDE = 3, HASH_BITS = 14, SAME_MAX = 16, CLUES_MAX = UINT16_MAX };

struct clue {
    struct piece text;
    uint32_t rule;
    uint16_t offset; /* of the gram in it */
    uint16_t next;   /* with the same hash, from 1; 0: none */
};

struct candidate {
    const struct log_rule *rule;
    const struct pattern *pattern;
};

struct sieve {
    LIST(struct candidate) rules; /* system after system, in the order of their files */
    LIST(struct clue) clues;
    LIST(struct clue) short_clues;
    uint64_t *suspects;             /* a bit for each rule; all 0 between two lines */
    uint16_t first[1 << HASH_BITS]; /* as `next` */
};

static uint32_t hash_at(const char *at) {
    static const unsigned char ones[8] = { 0xFF, 0xFF, 0xFF, 0xFF, 0xFF };
    _Static_assert(GRAM == 5 && sizeof ones <= SIEVE_SLACK_BYTES, "the mask is of a gram");
    uint64_t bytes, mask;
    memcpy(&bytes, at, sizeof bytes);
    memcpy(&mask, ones, sizeof mask);
    return (uint32_t)((bytes & mask) * UINT64_C(0x9E3779B97F4A7C15) >> (64 - HASH_BITS));
}

static uint32_t hash_in(struct piece text, size_t offset) {
    char gram[SIEVE_SLACK_BYTES] = { 0 };
    memcpy(gram, text.at + offset, GRAM);
    return hash_at(gram);
}

/* Where the grams of a clue are likely to be rare: no other clue has them, and they reach from one
 * word into the next. */
static size_t rare_offset(const struct sieve *self, struct piece text) {
    size_t best = 0;
    int least = INT32_MAX;
    for (size_t at = 0; at + GRAM + STRIDE - 1 <= text.length && least > 0; at++) {
        int cost = is_lower(text.at[at + STRIDE]) ? 1 : 0;
        for (size_t i = 0; i < STRIDE; i++) cost += self->first[hash_in(text, at + i)] != 0 ? 2 : 0;
        if (cost >= least) continue;
        least = cost;
        best = at;
    }
    return best;
}

static bool add_clue(struct sieve *self, struct piece text, uint32_t rule) {
    if (text.length < GRAM + STRIDE - 1 || self->clues.count + STRIDE > CLUES_MAX)
        return list_add(&self->short_clues, (struct clue){ .text = text, .rule = rule });
    const size_t offset = rare_offset(self, text);
    for (size_t at = offset; at < offset + STRIDE; at++) {
        uint16_t *first = &self->first[hash_in(text, at)];
        if (!list_add(&self->clues, (struct clue){ text, rule, (uint16_t)at, *first }))
            return false;
        *first = (uint16_t)self->clues.count;
    }
    return true;
}

static bool add_file(struct sieve *self, const struct rule_file *file) {
    for (size_t i = 0; i < file->rules.count; i++) {
        const struct candidate rule = { &file->rules.at[i], &file->patterns.at[i] };
        struct piece clues[PATTERN_CLUES_MAX];
        for (int count = pattern_clues(rule.pattern, clues); count-- > 0;) {
            if (!add_clue(self, clues[count], (uint32_t)self->rules.count)) return false;
        }
        if (!list_add(&self->rules, rule)) return false;
    }
    return true;
}

struct sieve *sieve_open(struct rule_file *const *files, size_t count) {
    struct sieve *self = calloc(1, sizeof *self);
    bool good = self != NULL;
    for (size_t i = 0; good && i < count; i++) good = add_file(self, files[i]);
    if (good) self->suspects = calloc(self->rules.count / 64 + 1, sizeof *self->suspects);
    if (good && self->suspects != NULL) return self;
    sieve_close(self);
    return NULL;
}

void sieve_close(struct sieve *self) {
    if (self == NULL) return;
    free(self->rules.at);
    free(self->clues.at);
    free(self->short_clues.at);
    free(self->suspects);
    free(self);
}

static void suspect(struct sieve *self, const struct clue *clue) {
    self->suspects[clue->rule / 64] |= UINT64_C(1) << clue->rule % 64;
}

static void find_suspects(struct sieve *self, struct piece line) {
    for (size_t at = 0; at + GRAM <= line.length; at += STRIDE) {
        for (unsigned next = self->first[hash_at(line.at + at)]; next != 0;) {
            const struct clue *clue = &self->clues.at[next - 1];
            const size_t start = at - clue->offset;
            next = clue->next;
            if (at >= clue->offset && line.at[start] == *clue->text.at &&
                line.length - start >= clue->text.length &&
                memcmp(line.at + start, clue->text.at, clue->text.length) == 0)
                suspect(self, clue);
        }
    }
    for (size_t i = 0; i < self->short_clues.count; i++) {
        const struct clue *clue = &self->short_clues.at[i];
        if (piece_find(line, clue->text) != NULL) suspect(self, clue);
    }
}

/* Tells of the fit, and of a rule that says `same` of the later ones. */
static bool tell(const struct candidate *one, struct piece line, struct pattern_fit *fit,
                 sieve_hears *hears, void *context) {
    const bool again = (one->rule->means & MEANS(SAME)) != 0 && rule_only_declares(one->rule);
    for (int times = 1; hears(context, one->rule, fit); times++) {
        line = piece_between(fit->whole.at + fit->whole.length, line.at + line.length);
        if (!again || times == SAME_MAX || !pattern_find(one->pattern, line, fit)) return true;
    }
    return false;
}

bool sieve_sift(struct sieve *self, struct piece line, sieve_hears *hears, void *context) {
    const struct log_system *decided = NULL;
    bool wanted = true;
    find_suspects(self, line);
    for (size_t word = 0; word <= self->rules.count / 64; word++) {
        for (uint64_t *bits = &self->suspects[word]; *bits != 0; *bits &= *bits - 1) {
            const struct candidate *one =
                &self->rules.at[word * 64 + (size_t)__builtin_ctzll(*bits)];
            const bool declares = rule_only_declares(one->rule);
            struct pattern_fit fit;
            if (!wanted || (!declares && one->rule->system == decided) ||
                !pattern_find(one->pattern, line, &fit))
                continue;
            if (!declares) decided = one->rule->system;
            wanted = tell(one, line, &fit, hears, context);
        }
    }
    return wanted;
}
