/* Parses the pattern of a log rule.  A pattern is plain text with {fields} that capture text,
 * choices written as {one|another}, `...` for any text, and an optional final `$`.  See
 * assets/manual/log-rules.md. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"
#include "logs/read/slice.h"

/* X(symbol, name, shape of the text that the field matches) */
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
    X(DURATION, "long", DURATION)                                                                  \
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
    (PATTERN_HAS(DURATION) | PATTERN_HAS(NS) | PATTERN_HAS(MS) | PATTERN_HAS(S))

enum {
    CHOICES_MAX = 8,
    PATTERN_TOKENS_MAX = 32,
    PATTERN_BYTES_MAX = 1000,
    PATTERN_FIELD_BYTES_MAX = 255,
};

/* What a token of a pattern matches. */
enum pattern_shape {
    SHAPE_TEXT,
    SHAPE_CHOICE,
    SHAPE_GAP,
    SHAPE_END,
    SHAPE_WORD, /* this and all later shapes are fields */
    SHAPE_KEY,
    SHAPE_DIGITS,
    SHAPE_HEX,
    SHAPE_NUMBER,
    SHAPE_DURATION,
    SHAPE_PHRASE
};

struct pattern_token {
    enum pattern_shape shape;
    enum pattern_field field; /* if the token is a field */
    struct slice text;        /* of plain text, or of a choice without its braces */
};

struct pattern {
    struct pattern_token tokens[PATTERN_TOKENS_MAX];
    int count;
    unsigned fields; /* PATTERN_HAS() bits of the fields used */
};

/* The parts of a NUL-terminated line that a pattern has matched.  Fields not in the pattern are
 * empty. */
struct match {
    struct slice whole;
    struct slice field[PATTERN_FIELD_COUNT];
};

/* Parses `text`, which must outlive the pattern.  On failure, `message` describes the error and
 * *error_offset is its position in `text`. */
bool pattern_parse(struct pattern *self, struct slice text, size_t *error_offset,
                   struct text *message);

/* Stores literals in `out`, at least one of which occurs in every matching line.  Returns their
 * count, or 0 if the pattern has no plain text. */
int pattern_required_literals(const struct pattern *self, struct slice out[CHOICES_MAX]);

/* Returns the suffix of `line` in which a match can start, based only on the pattern's literals.
 * Returns an empty slice if a required literal is missing. */
struct slice pattern_narrow_search(const struct pattern *self, struct slice line);

/* Returns the value of a numeric field, or `fallback` if the field is absent or too large. */
uint32_t pattern_captured_number(const struct match *match, enum pattern_field field,
                                 uint32_t fallback);

/* Returns the duration in {long}, {ns}, {ms} or {s}, or -1 if it is absent or over 30 years. */
int64_t pattern_captured_duration_us(const struct match *match);
