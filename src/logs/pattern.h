/* logs/pattern.h - the pattern of a rule: a part of a log line, with {fields}, {one|another}, `...`
 * for anything, and `$` at its end for the end of the line. */
#ifndef LOGS_PATTERN_H
#define LOGS_PATTERN_H

#include "logs.h"

/* symbol, name, what it fits */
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

enum { PATTERN_TOKENS_MAX = 32, PATTERN_BYTES_MAX = 1000, PATTERN_FIELD_BYTES_MAX = 255 };

struct pattern {
    const char *text; /* borrowed */
    struct pattern_token {
        uint8_t shape, field;
        uint16_t at, length; /* in the text; of a choice without its braces */
    } tokens[PATTERN_TOKENS_MAX];
    int count;
    unsigned fields; /* PATTERN_HAS() of each */
    bool repeats;    /* a field stands twice, and must say the same */
};

/* False: *wrong is the offset in the text of what `message` then complains of. */
bool pattern_read(struct pattern *self, struct piece text, size_t *wrong, struct text *message);

/* Texts of which every line that fits has one, as long as can be; returns how many, at least 1. */
enum { PATTERN_CLUES_MAX = 8 };
int pattern_clues(const struct pattern *self, struct piece out[PATTERN_CLUES_MAX]);

struct pattern_fit {
    struct piece whole;
    struct piece field[PATTERN_FIELD_COUNT];
};
/* The first place in the line where it fits.  The work is bounded by a multiple of the line's
 * length: where that is not enough, it does not fit.
 *   line  with a NUL behind it and none in it */
bool pattern_find(const struct pattern *self, struct piece line, struct pattern_fit *out);

/* What the fields of a fit say.  A number that is not there or too large is `none`. */
uint32_t pattern_number(const struct pattern_fit *fit, enum pattern_field field, uint32_t none);
int64_t pattern_long_us(const struct pattern_fit *fit); /* {long}, {ms} or {s}; -1 */

#endif
