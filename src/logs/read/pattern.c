/* Parses patterns and converts the values of their captured fields.
 *
 * A pattern is a sequence of tokens: plain text, a choice {a|b}, a gap `...` that matches anything,
 * `$` for the end of the line, and fields such as {who} or {term}, which capture text of a certain
 * shape.
 */
#include "logs/read/pattern.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/slice.h"

#define DURATION_MAX_US 1e15 /* thirty years: a bound against overflow */

static const char *const field_names[] = {
#define X(symbol, name, shape) name,
    PATTERN_FIELDS(X)
#undef X
};

static const enum pattern_shape field_shapes[] = {
#define X(symbol, name, shape) SHAPE_##shape,
    PATTERN_FIELDS(X)
#undef X
};

static bool is_literal(const struct pattern_token *token) {
    return token->shape == SHAPE_TEXT || token->shape == SHAPE_CHOICE;
}

/* Removes the first alternative from `rest`, what is left of a token's text, and returns it.
 * After the last one, rest->data is NULL.  Plain text is a choice of one. */
static struct slice next_choice(const struct pattern_token *token, struct slice *rest) {
    const struct slice all = *rest;
    const char *bar = token->shape == SHAPE_CHOICE ? memchr(all.data, '|', all.length) : NULL;
    *rest = bar != NULL ? slice_between(bar + 1, all.data + all.length) : (struct slice){};
    return bar != NULL ? slice_between(all.data, bar) : all;
}

/* ---- parsing a pattern ----------------------------------------------------------------------- */

/* Returns the text inside the braces that open at `at`, or an empty slice if they are not
 * closed. */
static struct slice in_braces(struct slice text, size_t at) {
    if (text.data[at] != '{')
        return (struct slice){};

    size_t end = at + 1;
    while (end < text.length && text.data[end] != '{' && text.data[end] != '}')
        end++;
    if (end == text.length || text.data[end] != '}')
        return (struct slice){};

    return (struct slice){ text.data + at + 1, end - at - 1 };
}

/* Parses the token at `at` and returns its length.  Returns 0 for plain text, leaving *out
 * undefined. */
static size_t parse_special_token(struct slice text, size_t at, struct pattern_token *out) {
    *out = (struct pattern_token){ .shape = SHAPE_END };
    if (text.data[at] == '$')
        return at + 1 == text.length ? 1 : 0;

    out->shape = SHAPE_GAP;
    if (text.data[at] == '.')
        return text.length - at >= 3 && text_starts_with(text.data + at, "...") ? 3 : 0;

    const struct slice inner = in_braces(text, at);
    if (inner.length == 0)
        return 0;

    /* Braces hold a choice or the name of a field.  The 2 that is added counts the braces. */
    *out = (struct pattern_token){ SHAPE_CHOICE, .text = inner };
    if (memchr(inner.data, '|', inner.length) != NULL)
        return inner.length + 2;

    for (int field = 0; field < PATTERN_FIELD_COUNT; field++) {
        if (!slice_equals_string(inner, field_names[field]))
            continue;
        out->shape = field_shapes[field];
        out->field = (enum pattern_field)field;
        return inner.length + 2;
    }

    return 0;
}

/* The plain text at `at`, up to the next byte that may begin another token. */
static struct slice plain_text_at(struct slice text, size_t at) {
    size_t end = at + 1;
    while (end < text.length && text.data[end] != '{' && text.data[end] != '.' &&
           text.data[end] != '$')
        end++;
    return slice_between(text.data + at, text.data + end);
}

/* Appends a token, merging adjacent text and adjacent gaps.  Returns false if there are too
 * many. */
static bool add_token(struct pattern *self, struct pattern_token token) {
    struct pattern_token *last = self->count > 0 ? &self->tokens[self->count - 1] : NULL;
    /* A gap at the start is needless, because a match may begin anywhere in the line. */
    if (token.shape == SHAPE_GAP && (last == NULL || last->shape == SHAPE_GAP))
        return true;
    if (token.shape == SHAPE_TEXT && last != NULL && last->shape == SHAPE_TEXT) {
        last->text.length += token.text.length;
        return true;
    }

    if (self->count == PATTERN_TOKENS_MAX)
        return false;
    if (token.shape >= SHAPE_WORD)
        self->fields |= 1u << token.field;

    self->tokens[self->count++] = token;
    return true;
}

/* The alternatives of one token.  A line that matches the token contains at least one of them. */
struct literals {
    struct slice text[CHOICES_MAX];
    int count; /* 0 if the token has no such texts */
    size_t shortest_bytes;
};

static void find_literals(const struct pattern_token *token, struct literals *out) {
    struct slice rest = token->text;
    out->count = 0;
    out->shortest_bytes = rest.length;
    if (!is_literal(token))
        return;

    while (rest.data != NULL) {
        const struct slice choice = next_choice(token, &rest);
        if (choice.length == 0 || out->count == CHOICES_MAX) {
            out->count = 0;
            return;
        }

        out->text[out->count++] = choice;
        if (choice.length < out->shortest_bytes)
            out->shortest_bytes = choice.length;
    }
}

int pattern_required_literals(const struct pattern *self, struct slice out[CHOICES_MAX]) {
    /* Take the token whose shortest alternative is longest. */
    size_t longest_bytes = 0;
    int best_count = 0;
    for (int i = 0; i < self->count; i++) {
        struct literals literals;
        find_literals(&self->tokens[i], &literals);
        if (literals.count == 0 || literals.shortest_bytes <= longest_bytes)
            continue;

        longest_bytes = literals.shortest_bytes;
        best_count = literals.count;
        memcpy(out, literals.text, (size_t)literals.count * sizeof *out);
    }

    return best_count;
}

bool pattern_parse(struct pattern *self, struct slice text, size_t *error_offset,
                   struct text *message) {
    *self = (struct pattern){};
    *error_offset = 0;
    if (text.length > PATTERN_BYTES_MAX) {
        text_appendf(message, "pattern is longer than %d bytes", PATTERN_BYTES_MAX);
        return false;
    }

    for (size_t at = 0; at < text.length;) {
        struct pattern_token token;
        const size_t bytes = parse_special_token(text, at, &token);
        *error_offset = at;
        const struct slice inner = in_braces(text, at);

        if (bytes == 0 && inner.length >= 3) {
            /* A misspelled field would count as plain text, and never match. */
            struct text word = text_local(16);
            text_append_n(&word, inner.data, inner.length);
            /* Logs contain braces too, so do not treat short words or a different first letter as a
             * typo. */
            const char *suggestion =
                text_closest_match(word.data, field_names, PATTERN_FIELD_COUNT);

            if (suggestion != NULL && strlen(suggestion) >= 3 && suggestion[0] == word.data[0]) {
                text_appendf(message, "unknown field {%s}; did you mean {%s}?", word.data,
                             suggestion);
                return false;
            }
        }

        if (bytes == 0)
            token = (struct pattern_token){ SHAPE_TEXT, .text = plain_text_at(text, at) };
        if (!add_token(self, token)) {
            text_appendf(message, "pattern has more than %d parts", PATTERN_TOKENS_MAX);
            return false;
        }

        at += bytes > 0 ? bytes : token.text.length;
    }

    struct slice literals[CHOICES_MAX];
    *error_offset = 0;
    if (pattern_required_literals(self, literals) == 0) {
        text_append(message, "a pattern needs some plain text besides its fields");
        return false;
    }

    /* A phrase needs a following token to delimit it, so a trailing phrase matches one word. */
    struct pattern_token *last = &self->tokens[self->count - 1];
    if (last->shape == SHAPE_PHRASE)
        last->shape = SHAPE_WORD;

    return true;
}

/* ---- narrowing the search ---- */

static const char *find_literal(const struct pattern_token *token, struct slice line) {
    const char *first = NULL;
    for (struct slice rest = token->text; rest.data != NULL;) {
        const struct slice text = next_choice(token, &rest);
        const char *at = text.length > 0 ? slice_find(line, text) : line.data;
        if (at != NULL && (first == NULL || at < first))
            first = at;
    }

    return first;
}

struct slice pattern_narrow_search(const struct pattern *self, struct slice line) {
    const char *at = line.data, *end = line.data + line.length;
    for (int i = 0; i < self->count; i++) {
        if (!is_literal(&self->tokens[i]))
            continue;

        at = find_literal(&self->tokens[i], slice_between(at, end));
        if (at == NULL)
            return (struct slice){};
        if (i == 0)
            line = slice_between(at, end);
    }

    return line;
}

/* ---- the values of fields -------------------------------------------------------------------- */

/* Reads a number such as "12" or "12.5" into *out, and returns its end; `at` if there is none. */
static const char *read_number(const char *at, double *out) {
    const char *first = at;
    for (*out = 0; is_digit(*at) && at - first < PATTERN_FIELD_BYTES_MAX; at++)
        *out = *out * 10 + (*at - '0');
    if (at == first || *at != '.' || !is_digit(at[1]))
        return at;

    double unit = 1;
    for (at++; is_digit(*at) && at - first < PATTERN_FIELD_BYTES_MAX; at++) {
        unit /= 10;
        *out += unit * (*at - '0');
    }

    return at;
}

/* Reads a duration as Go writes it, such as "1m2.5s", and returns its end; `at` if there is
 * none. */
static const char *read_duration(const char *at, double *out_us) {
    static const struct {
        const char *name;
        double us;
        /* "ms" must come before "m".  The two micro signs are U+00B5 and the Greek letter. */
    } units[] = { { "ms", 1e3 },  { "us", 1 },  { "µs", 1 },  { "μs", 1 },
                  { "ns", 1e-3 }, { "s", 1e6 }, { "m", 6e7 }, { "h", 3.6e9 } };
    enum { UNITS = COUNT_OF(units) };
    *out_us = 0;

    /* Each part is a number and a unit; no duration needs more parts than there are units. */
    for (int parts = 0; parts < UNITS; parts++) {
        double amount;
        const char *unit = read_number(at, &amount);
        if (unit == at)
            break;

        int i = 0;
        while (i < UNITS && !text_starts_with(unit, units[i].name))
            i++;
        if (i == UNITS)
            break;

        *out_us += amount * units[i].us;
        at = unit + strlen(units[i].name);
    }

    return at;
}

uint32_t pattern_captured_number(const struct match *match, enum pattern_field field,
                                 uint32_t fallback) {
    const struct slice digits = match->field[field];
    const unsigned base = field_shapes[field] == SHAPE_HEX ? 16 : 10;
    uint64_t value = 0;

    for (size_t i = 0; i < digits.length; i++) {
        const char c = digits.data[i];
        /* The only `x` can be that of "0x".  `| 0x20` makes a letter lower case. */
        if (c != 'x')
            value = value * base + (unsigned)(is_digit(c) ? c - '0' : (c | 0x20) - 'a' + 10);
        if (value > UINT32_MAX)
            return fallback;
    }

    return digits.length > 0 ? (uint32_t)value : fallback;
}

int64_t pattern_captured_duration_us(const struct match *match) {
    const struct slice *field = match->field;
    static const struct {
        enum pattern_field field;
        double us;
    } units[] = { { PATTERN_NS, 1e-3 }, { PATTERN_MS, 1e3 }, { PATTERN_S, 1e6 } };
    double us = -1;
    if (field[PATTERN_DURATION].data != NULL)
        (void)read_duration(field[PATTERN_DURATION].data, &us);

    for (size_t i = 0; i < COUNT_OF(units) && us < 0; i++) {
        if (field[units[i].field].data == NULL)
            continue;
        (void)read_number(field[units[i].field].data, &us);
        us *= units[i].us;
    }

    return us >= 0 && us <= DURATION_MAX_US ? (int64_t)(us + 0.5) : -1;
}
