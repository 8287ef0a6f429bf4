/* The pattern of a rule: plain text with {fields}, {one|another}, `...` for anything, and a final
 * `$`.  assets/manual/logs.md describes it. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/text.h"
#include "logs/read/forms.h"
#include "logs/read/slice.h"

/* symbol, name, the shape of what it matches */
#define PATTERN_FIELDS(X)                                                                          \
    X(ME, "me", WORD)                                                                              \
    X(WHO, "who", WORD)                                                                            \
    X(AS, "as", WORD)                                                                              \
    X(W, "w", WORD)                                                                                \
    X(IP, "ip", WORD)                                                                              \
    X(PORT, "port", DIGITS)                                                                        \
    X(N, "n", HEX)                                                                                 \
    X(TERM, "term", DIGITS)                                                                        \
    X(HEX, "hex", HEX)                                                                             \
    X(COUNT, "count", DIGITS)                                                                      \
    X(LONG, "long", DURATION)                                                                      \
    X(NS, "ns", NUMBER)                                                                            \
    X(MS, "ms", NUMBER)                                                                            \
    X(S, "s", NUMBER)                                                                              \
    X(GROUP, "group", PHRASE)                                                                      \
    X(KEY, "key", KEY)

enum pattern_field {
#define X(symbol, name, shape) PATTERN_##symbol,
    PATTERN_FIELDS(X)
#undef X
    PATTERN_FIELD_COUNT
};

#define PATTERN_HAS(symbol) (1u << PATTERN_##symbol)
#define PATTERN_HAS_DURATION                                                                       \
    (PATTERN_HAS(LONG) | PATTERN_HAS(NS) | PATTERN_HAS(MS) | PATTERN_HAS(S))

enum {
    CHOICES_MAX = 8,
    PATTERN_TOKENS_MAX = 32,
    PATTERN_BYTES_MAX = 1000,
    PATTERN_FIELD_BYTES_MAX = 255,
    PATTERN_MEMO_BYTES = 96
};

struct pattern {
    const char *text; /* borrowed */
    struct pattern_token {
        uint8_t shape, field;
        uint16_t at, length; /* in the text; for a choice, without the braces */
    } tokens[PATTERN_TOKENS_MAX];
    int count;
    unsigned fields;    /* PATTERN_HAS() of each */
    bool has_digits;    /* anywhere in its text */
    bool is_only_texts; /* with gaps between them, so that no backtracking is needed */
    bool repeats;       /* a field occurs twice, and both must match the same text */
};

/* It must be zeroed before its first use. */
struct match {
    struct slice whole;
    struct slice field[PATTERN_FIELD_COUNT];
    unsigned fields; /* PATTERN_HAS() of those that may be set */
};

/* Begins a match in which these fields may be set.  That is quicker than to zero all of it. */
static inline void match_reset(struct match *self, struct slice whole, unsigned fields) {
    for (unsigned left = self->fields; left != 0; left &= left - 1)
        self->field[__builtin_ctz(left)] = (struct slice){ 0 };

    self->whole = whole;
    self->fields = fields;
}

/* Where the choice with which a pattern begins was last found, and how that line began.  Most lines
 * for one pattern begin alike.  Zeroed, it knows of none. */
struct pattern_memo {
    char head[PATTERN_MEMO_BYTES];
    uint8_t head_bytes; /* so many decide where the choice is */
    uint8_t start, end; /* the earliest of any alternative */
};

/* Parses `text`, which the pattern borrows.  On failure, *wrong is the offset in `text` that
 * `message` refers to. */
bool pattern_read(struct pattern *self, struct slice text, size_t *wrong, struct text *message);

/* Literals of which a matching line must contain at least one.  Returns how many they are; 0 if the
 * pattern has no plain text.  A literal is in all lines of a template or in none, and may be empty.
 */
int pattern_required_literals(const struct pattern *self, struct slice out[CHOICES_MAX]);

/* Other such literals, none of which is in this line or has fewer than `least_bytes`.  Returns how
 * many they are; 0 if there are no such. */
int pattern_missing_literals(const struct pattern *self, struct slice line, size_t least_bytes,
                             struct slice out[CHOICES_MAX]);

/* May it match another line of the same template in another way than this one?  See templates.h. */
bool pattern_depends_on_digits(const struct pattern *self, struct slice line);

/* How it matches the lines of a form, of which `line` is one.  FORM_ALIKE includes that it matches
 * none of them. */
enum form_presence pattern_in_form(const struct pattern *self, const struct line_form *form,
                                   struct slice line);

/* Finds the first match in a NUL-terminated line.  Backtracking is limited to a multiple of the
 * line's length; beyond that, the line does not match.  `memo` belongs to this pattern, and affects
 * only the speed. */
bool pattern_find(const struct pattern *self, struct pattern_memo *memo, struct slice line,
                  struct match *out);

/* The value of a numeric field; `none` if the field is absent or too large. */
uint32_t pattern_number(const struct match *match, enum pattern_field field, uint32_t none);

/* The duration in {long}, {ns}, {ms} or {s}; -1 if there is none, or it is absurdly long. */
int64_t pattern_duration_us(const struct match *match);
