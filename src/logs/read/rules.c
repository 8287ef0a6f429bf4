/* Rule files (assets/manual/logs.md): parsing them, and matching lines against their patterns.
 *
 * A pattern is plain text with {fields}, {one|another}, `...` for anything, and a final `$`. */
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/facts.h"
#include "logs/read/parsing.h"
#include "logs/read/string_pool.h"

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

enum {
    CHOICES_MAX = 8,
    PATTERN_TOKENS_MAX = 32,
    PATTERN_BYTES_MAX = 1000,
    PATTERN_FIELD_BYTES_MAX = 255
};

struct pattern {
    const char *text; /* borrowed */
    struct pattern_token {
        uint8_t shape, field;
        uint16_t at, length; /* in the text; for a choice, without the braces */
    } tokens[PATTERN_TOKENS_MAX];
    int count;
    unsigned fields; /* PATTERN_HAS() of each */
    bool repeats;    /* a field occurs twice, and both must match the same text */
};

struct match {
    struct piece whole;
    struct piece field[PATTERN_FIELD_COUNT];
};

struct rule_file {
    struct log_system system;
    LIST(struct log_rule) rules;
    LIST(struct pattern) patterns; /* one for each rule */
    struct pool pool;
};

enum shape {
    CAPTURE_TEXT,
    CAPTURE_CHOICE,
    CAPTURE_GAP,
    CAPTURE_END,
    CAPTURE_WORD, /* this and all later shapes are fields */
    CAPTURE_KEY,
    CAPTURE_DIGITS,
    CAPTURE_HEX,
    CAPTURE_NUMBER,
    CAPTURE_DURATION,
    CAPTURE_PHRASE
};

enum { STEPS_AT_LEAST = 4000, STEPS_PER_BYTE = 16 };
#define LONG_MAX_US 1e15 /* thirty years */

static const char *const field_names[] = {
#define X(symbol, name, shape) name,
    PATTERN_FIELDS(X)
#undef X
};
static const uint8_t field_shapes[] = {
#define X(symbol, name, shape) CAPTURE_##shape,
    PATTERN_FIELDS(X)
#undef X
};

static struct piece text_of(const struct pattern *self, const struct pattern_token *token) {
    return (struct piece){ self->text + token->at, token->length };
}

/* Removes the first alternative from a token's text; after the last, rest->at is NULL.  Plain text
 * is a choice of one. */
static struct piece next_choice(const struct pattern_token *token, struct piece *rest) {
    const struct piece all = *rest;
    const char *bar = token->shape == CAPTURE_CHOICE ? memchr(all.at, '|', all.length) : NULL;
    *rest = bar != NULL ? piece_between(bar + 1, all.at + all.length) : (struct piece){ 0 };
    return bar != NULL ? piece_between(all.at, bar) : all;
}

static bool is_captured(unsigned field) {
    return field != PATTERN_W && field != PATTERN_N;
}

/* ---- parsing a pattern ----------------------------------------------------------------------- */

/* The text in the braces that open at `at`, if they are properly closed. */
static struct piece in_braces(struct piece text, size_t at) {
    if (text.at[at] != '{') return (struct piece){ 0 };
    size_t end = at + 1;
    while (end < text.length && text.at[end] != '{' && text.at[end] != '}') end++;
    if (end == text.length || text.at[end] != '}') return (struct piece){ 0 };
    return (struct piece){ text.at + at + 1, end - at - 1 };
}

/* Parses the token at `at` and returns its length; 0 if it is plain text. */
static size_t special_at(struct piece text, size_t at, struct pattern_token *out) {
    *out = (struct pattern_token){ .shape = CAPTURE_END };
    if (text.at[at] == '$') return at + 1 == text.length ? 1 : 0;
    out->shape = CAPTURE_GAP;
    if (text.at[at] == '.')
        return text.length - at >= 3 && text_starts(text.at + at, "...") ? 3 : 0;
    const struct piece inner = in_braces(text, at);
    if (inner.length == 0) return 0;
    *out = (struct pattern_token){ CAPTURE_CHOICE, 0, (uint16_t)(at + 1), (uint16_t)inner.length };
    if (memchr(inner.at, '|', inner.length) != NULL) return inner.length + 2;
    for (int field = 0; field < PATTERN_FIELD_COUNT; field++) {
        if (!piece_is(inner, field_names[field])) continue;
        out->shape = field_shapes[field];
        out->field = (uint8_t)field;
        return inner.length + 2;
    }
    return 0;
}

static bool add_token(struct pattern *self, struct pattern_token token) {
    struct pattern_token *last = self->count > 0 ? &self->tokens[self->count - 1] : NULL;
    if (token.shape == CAPTURE_GAP && (last == NULL || last->shape == CAPTURE_GAP)) return true;
    if (token.shape == CAPTURE_TEXT && last != NULL && last->shape == CAPTURE_TEXT) {
        last->length++;
        return true;
    }
    if (self->count == PATTERN_TOKENS_MAX) return false;
    if (token.shape >= CAPTURE_WORD) {
        self->repeats |= is_captured(token.field) && (self->fields >> token.field & 1u) != 0;
        self->fields |= 1u << token.field;
    }
    self->tokens[self->count++] = token;
    return true;
}

/* Finds the token whose shortest alternative is longest: a matching line must contain one of its
 * literals.  Returns how many those are; 0 if the pattern has no plain text. */
static int required_literals(const struct pattern *self, struct piece out[CHOICES_MAX]) {
    size_t longest = 0;
    int best_count = 0;
    for (const struct pattern_token *token = self->tokens; token < self->tokens + self->count;
         token++) {
        if (token->shape != CAPTURE_TEXT && token->shape != CAPTURE_CHOICE) continue;
        struct piece rest = text_of(self, token), literals[CHOICES_MAX];
        size_t shortest = rest.length;
        int count = 0;
        for (; rest.at != NULL && count < CHOICES_MAX; count++) {
            literals[count] = next_choice(token, &rest);
            if (literals[count].length < shortest) shortest = literals[count].length;
        }
        if (rest.at != NULL || shortest <= longest) continue;
        longest = shortest;
        best_count = count;
        memcpy(out, literals, (size_t)count * sizeof *out);
    }
    return best_count;
}

/* On failure, *wrong is the offset in `text` that `message` refers to. */
static bool pattern_read(struct pattern *self, struct piece text, size_t *wrong,
                         struct text *message) {
    *self = (struct pattern){ .text = text.at };
    *wrong = 0;
    if (text.length > PATTERN_BYTES_MAX) {
        text_addf(message, "a pattern has at most %d bytes", PATTERN_BYTES_MAX);
        return false;
    }
    for (size_t at = 0; at < text.length;) {
        struct pattern_token token;
        const size_t bytes = special_at(text, at, &token);
        *wrong = at;
        const struct piece inner = in_braces(text, at);
        if (bytes == 0 && inner.length >= 3) {
            /* A misspelled field would count as plain text, and never match. */
            struct text word = text_local(16);
            text_add_n(&word, inner.at, inner.length);
            const char *meant = text_nearest(word.at, field_names, PATTERN_FIELD_COUNT);
            if (meant != NULL && strlen(meant) >= 3 && meant[0] == word.at[0]) {
                text_addf(message, "there is no field {%s}; did you mean {%s}?", word.at, meant);
                return false;
            }
        }
        if (bytes == 0) token = (struct pattern_token){ CAPTURE_TEXT, 0, (uint16_t)at, 1 };
        if (!add_token(self, token)) {
            text_addf(message, "a pattern has at most %d parts", PATTERN_TOKENS_MAX);
            return false;
        }
        at += bytes > 0 ? bytes : 1;
    }
    struct piece literals[CHOICES_MAX];
    *wrong = 0;
    if (required_literals(self, literals) == 0) {
        text_add(message, "a pattern needs some plain text besides its fields");
        return false;
    }
    struct pattern_token *last = &self->tokens[self->count - 1];
    if (last->shape == CAPTURE_PHRASE) last->shape = CAPTURE_WORD;
    return true;
}

/* ---- what fields match ----------------------------------------------------------------------- */

static bool is_hex(char c) {
    return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
}

static bool in_shape(unsigned shape, char c) {
    switch (shape) {
    case CAPTURE_WORD:
        return is_word_char(c) || c == '.' || c == ':' || c == '@' || c == '/' || c == '-';
    case CAPTURE_KEY: return is_word_char(c) || c == '.';
    case CAPTURE_HEX: return is_hex(c);
    case CAPTURE_PHRASE: return c != '\0' && c != '|' && c != '(';
    default: return is_digit(c);
    }
}

/* Reads "12" or "12.5"; returns its end. */
static const char *read_number(const char *at, double *out) {
    double unit = 1;
    const char *first = at;
    for (*out = 0; is_digit(*at) && at - first < PATTERN_FIELD_BYTES_MAX; at++)
        *out = *out * 10 + (*at - '0');
    if (at == first || *at != '.' || !is_digit(at[1])) return at;
    for (at++; is_digit(*at) && at - first < PATTERN_FIELD_BYTES_MAX; at++) {
        unit /= 10;
        *out += unit * (*at - '0');
    }
    return at;
}

/* Reads "1m2.5s" as Go writes it. */
static const char *read_duration(const char *at, double *out_us) {
    static const struct {
        const char *name;
        double us;
    } units[] = { { "ms", 1e3 },  { "us", 1 },  { "µs", 1 },  { "μs", 1 },
                  { "ns", 1e-3 }, { "s", 1e6 }, { "m", 6e7 }, { "h", 3.6e9 } };
    enum { UNITS = COUNT_OF(units) };
    *out_us = 0;
    for (int parts = 0; parts < UNITS; parts++) {
        double amount;
        const char *unit = read_number(at, &amount);
        int i = 0;
        while (i < UNITS && !text_starts(unit, units[i].name)) i++;
        if (unit == at || i == UNITS) break;
        *out_us += amount * units[i].us;
        at = unit + strlen(units[i].name);
    }
    return at;
}

/* The most bytes that a field can match here. */
static size_t field_length(unsigned shape, const char *at) {
    double value;
    if (shape == CAPTURE_NUMBER) return (size_t)(read_number(at, &value) - at);
    if (shape == CAPTURE_DURATION) return (size_t)(read_duration(at, &value) - at);
    if (shape == CAPTURE_WORD && *at == '[') { /* "[::1]:2380" or "[::1]" */
        int colons = 0;
        const char *end = at + 1;
        for (; end - at < 64 && (is_word_char(*end) || *end == ':' || *end == '.' || *end == '%');
             end++)
            colons += *end == ':';
        if (*end++ != ']' || colons < 2) return 0;
        if (*end == ':' && is_digit(end[1])) {
            for (end++; is_digit(*end) && end - at < 72;) end++;
        }
        return (size_t)(end - at);
    }
    if (shape == CAPTURE_PHRASE && is_blank(*at)) return 0;
    size_t length = shape == CAPTURE_HEX && at[0] == '0' && at[1] == 'x' && is_hex(at[2]) ? 2 : 0;
    while (length < PATTERN_FIELD_BYTES_MAX && in_shape(shape, at[length])) length++;
    return length;
}

/* ---- matching a pattern ---------------------------------------------------------------------- */

struct backtracker {
    const struct pattern *pattern;
    const char *end;
    struct match *match;
    long steps; /* remaining */
    /* For each `...`: the rest is known not to match from here on; or NULL. */
    const char *fails_from[PATTERN_TOKENS_MAX];
};

static bool matches(struct backtracker *self, int index, const char *at);

static bool matches_text(struct backtracker *self, int index, const char *at, struct piece text) {
    return (size_t)(self->end - at) >= text.length && memcmp(at, text.at, text.length) == 0 &&
           matches(self, index + 1, at + text.length);
}

/* The earliest start of any alternative of a token, or NULL.  *end is the earliest end. */
static const char *find_texts(const struct pattern *pattern, int index, struct piece line,
                              const char **end) {
    const struct pattern_token *token = &pattern->tokens[index];
    const char *first = NULL;
    for (struct piece rest = text_of(pattern, token); rest.at != NULL;) {
        const struct piece text = next_choice(token, &rest);
        const char *at = text.length > 0 ? piece_find(line, text) : line.at;
        if (at == NULL) continue;
        if (first == NULL || at + text.length < *end) *end = at + text.length;
        if (first == NULL || at < first) first = at;
    }
    return first;
}

/* The first position at or after `from` where the tokens from `index` on match, or NULL. */
static const char *find_match(struct backtracker *self, int index, const char *from) {
    const unsigned shape = self->pattern->tokens[index].shape;
    for (const char *at = from; at <= self->end && self->steps > 0; at++) {
        if (shape == CAPTURE_TEXT || shape == CAPTURE_CHOICE) {
            const char *end,
                *next = find_texts(self->pattern, index, piece_between(at, self->end), &end);
            self->steps -=
                ((shape == CAPTURE_TEXT && next != NULL ? next : self->end) - at) / STEPS_PER_BYTE;
            if (next == NULL) return NULL;
            at = next;
        } else if (shape >= CAPTURE_WORD && at > from && in_shape(shape, at[-1]) &&
                   in_shape(shape, *at) && (shape != CAPTURE_PHRASE || at[-1] != ' ')) {
            self->steps--;
            continue; /* a field never starts in the middle of a word */
        }
        if (matches(self, index, at)) return at;
    }
    return NULL;
}

static bool matches_field(struct backtracker *self, int index, const char *at) {
    const struct pattern_token *token = &self->pattern->tokens[index];
    struct piece *field = &self->match->field[token->field];
    const struct piece before = *field;
    const size_t most = field_length(token->shape, at);
    self->steps -= (long)most / 4;
    for (size_t i = 0; i < most && self->steps > 0; i++) {
        const struct piece taken = { at, token->shape == CAPTURE_PHRASE ? i + 1 : most - i };
        /* A shorter word must end at a word character or a `]`.  Numbers are never shortened. */
        const char last = at[taken.length - 1];
        const bool is_all = taken.length == most;
        if (token->shape == CAPTURE_WORD &&
            !(*at == '[' ? last == ']' || is_all : is_word_char(last)))
            continue;
        if ((token->shape == CAPTURE_NUMBER || token->shape == CAPTURE_DURATION) && !is_all)
            continue;
        if (before.at != NULL && is_captured(token->field) && !piece_equal(before, taken)) continue;
        *field = taken;
        if (matches(self, index + 1, at + taken.length)) return true;
    }
    *field = before;
    return false;
}

static bool matches(struct backtracker *self, int index, const char *at) {
    if (index == self->pattern->count) {
        self->match->whole.at = at;
        return true;
    }
    if (--self->steps < 0) return false;
    const struct pattern_token *token = &self->pattern->tokens[index];
    struct piece text = text_of(self->pattern, token);
    switch (token->shape) {
    case CAPTURE_TEXT: return *at == *text.at && matches_text(self, index, at, text);
    case CAPTURE_GAP:
        if (index + 1 == self->pattern->count) return matches(self, index + 1, at);
        if (self->fails_from[index] != NULL && at >= self->fails_from[index]) return false;
        if (find_match(self, index + 1, at) != NULL) return true;
        if (!self->pattern->repeats) self->fails_from[index] = at;
        return false;
    case CAPTURE_END: return at == self->end && matches(self, index + 1, at);
    case CAPTURE_CHOICE:
        while (text.at != NULL) {
            if (matches_text(self, index, at, next_choice(token, &text))) return true;
        }
        return false;
    default: return matches_field(self, index, at);
    }
}

/* Finds the first match in a NUL-terminated line.  Backtracking is limited to a multiple of the
 * line's length; beyond that, the line does not match. */
static bool pattern_find(const struct pattern *self, struct piece line, struct match *out) {
    /* Most candidate lines lack one of the pattern's other literals, which is cheap to check. */
    const char *from = line.at, *end = line.at + line.length;
    for (int i = 0; i < self->count; i++) {
        const unsigned shape = self->tokens[i].shape;
        if ((shape == CAPTURE_TEXT || shape == CAPTURE_CHOICE) &&
            find_texts(self, i, piece_between(from, end), &from) == NULL)
            return false;
    }
    struct backtracker backtracker = { .pattern = self,
                                       .end = end,
                                       .match = out,
                                       .steps =
                                           STEPS_AT_LEAST + STEPS_PER_BYTE * (long)line.length };
    *out = (struct match){ 0 };
    const char *start = find_match(&backtracker, 0, line.at);
    if (start != NULL) out->whole = piece_between(start, out->whole.at);
    return start != NULL;
}

/* `none` if the field is absent or too large. */
static uint32_t pattern_number(const struct match *match, enum pattern_field field, uint32_t none) {
    const struct piece digits = match->field[field];
    const unsigned base = field_shapes[field] == CAPTURE_HEX ? 16 : 10;
    uint64_t value = 0;
    for (size_t i = 0; i < digits.length; i++) {
        const char c = digits.at[i];
        if (c != 'x')
            value = value * base + (unsigned)(is_digit(c) ? c - '0' : (c | 0x20) - 'a' + 10);
        if (value > UINT32_MAX) return none;
    }
    return digits.length > 0 ? (uint32_t)value : none;
}

enum { RULES_MAX = 1000, TIMEOUTS_MAX = 1000 };

static const char *const meaning_words[] = {
#define X(symbol, word, folds, says) word,
    MEANINGS(X)
#undef X
};

/* ---- durations and delays -------------------------------------------------------------------- */

static bool parse_duration(struct piece text, int64_t *out_us) {
    return text_parse_duration(text.at, text.length, out_us) && *out_us >= 0 &&
           *out_us <= STATEMENT_DURATION_MAX_US;
}

/* "1.5s", "T", "0.9T", "T-2s" */
static bool parse_end(struct piece text, struct delay_end *out) {
    const char *t = memchr(text.at, 'T', text.length), *end = text.at + text.length;
    *out = (struct delay_end){ 0 };
    if (t == NULL) return parse_duration(text, &out->plus_us);
    int64_t permille = 1000;
    if (t > text.at) {
        struct text factor = text_local(24); /* read as ms, the µs are thousandths */
        text_add_n(&factor, text.at, (size_t)(t - text.at));
        text_add(&factor, "ms");
        if (!parse_duration(piece_of(factor.at), &permille) ||
            permille > INT64_C(1000) * TIMEOUTS_MAX)
            return false;
    }
    out->permille = (int32_t)permille;
    if (t + 1 == end) return true;
    if ((t[1] != '+' && t[1] != '-') || !parse_duration(piece_between(t + 2, end), &out->plus_us))
        return false;
    if (t[1] == '-') out->plus_us = -out->plus_us;
    return true;
}

/* Reads a delay.  If `fixed`, it must not mention T. */
static bool read_delay(struct reader *words, bool fixed, struct delay *out) {
    const char *from = words->text + words->at, *to = words->text + words->end;
    const char *dots = memmem(from, (size_t)(to - from), "..", 2);
    if (!parse_end(piece_between(from, dots != NULL ? dots : to), &out->least) ||
        !parse_end(piece_between(dots != NULL ? dots + 2 : from, to), &out->most) ||
        (fixed && (out->least.permille != 0 || out->most.permille != 0 || out->least.plus_us == 0)))
        return reader_fail_with(words, fixed ? "expected a time-out such as 1s or 1s..5s"
                                             : "expected a delay such as 2s, 0.9T..2T or T-2s..T");
    if (out->least.permille >= out->most.permille && out->least.plus_us >= out->most.plus_us &&
        (out->least.permille > out->most.permille || out->least.plus_us > out->most.plus_us))
        return reader_fail_with(words, "the shorter time comes first");
    out->given = true;
    return reader_any(words, &from) > 0;
}

/* ---- settings -------------------------------------------------------------------------------- */

static bool read_setting(struct reader *words, struct log_system *out) {
    if (!reader_word(words, "=")) return false;
    if (reader_word(words, "leads")) {
        if (reader_word(words, "alone")) out->leading = LEADS_ALONE;
        else if (reader_word(words, "unattended")) out->leading = LEADS_UNATTENDED;
        else if (reader_word(words, "watched")) out->leading = LEADS_WATCHED;
        else if (reader_word(words, "with") && reader_word(words, "a") &&
                 reader_word(words, "majority"))
            out->leading = LEADS_BY_MAJORITY;
        else return false;
        return true;
    }
    if (reader_word(words, "timeout")) {
        struct delay range;
        if (!read_delay(words, true, &range)) return false;
        out->timeout_least_us = range.least.plus_us;
        out->timeout_most_us = range.most.plus_us;
        return !reader_more(words) ||
               reader_text(words, out->timeout_name, sizeof out->timeout_name);
    }
    if (reader_word(words, "silence")) return read_delay(words, false, &out->silence);
    if (reader_word(words, "beat")) return reader_duration(words, &out->beat_us);
    if (reader_word(words, "news")) return reader_duration(words, &out->news_us);
    if (reader_word(words, "term")) return reader_text(words, out->term, sizeof out->term);
    if (reader_word(words, "minor")) return reader_text(words, out->minor, sizeof out->minor);
    return false;
}

/* ---- rules ----------------------------------------------------------------------------------- */

/* ">ask" */
static bool read_message(struct reader *words, char out[LOG_WORD_BYTES]) {
    const char *word = words->text + words->at;
    size_t length = 1;
    while (words->at + length < words->length &&
           (is_word_char(word[length]) || word[length] == '-'))
        length++;
    if (out[0] != '\0') return reader_fail_with(words, "a rule has one `>` and one `<` at most");
    if (length < 2 || length > LOG_WORD_BYTES)
        return reader_fail_with(words, "expected a short name for the message, as in `>ask`");
    text_copy(out, length, word + 1);
    words->end = words->at + length;
    return reader_any(words, &word) > 0;
}

static bool fail_at(struct reader *words, struct piece line, const char *at, const char *message) {
    words->failed = true;
    words->error.column = 1;
    for (const char *c = line.at; c < at; c++) words->error.column += (*c & 0xC0) != 0x80;
    text_copy(words->error.message, sizeof words->error.message, message);
    return false;
}

static bool read_rule(struct reader *words, struct piece line, struct log_rule *rule,
                      struct pattern *pattern) {
    /* The meanings end at two blanks or a tab outside quotes. */
    const char *end = line.at + line.length, *gap = skip_blanks(line.at);
    for (bool quoted = false; gap < end; gap++) {
        if (quoted && *gap == '\\' && gap + 1 < end) gap++;
        else if (*gap == '"') quoted = !quoted;
        else if (!quoted && (*gap == '\t' || (*gap == ' ' && is_blank(gap[1])))) break;
    }
    if (gap == end)
        return fail_at(words, line, end, "expected two blanks between the meaning and its pattern");
    reader_init(words, line.at, (size_t)(gap - line.at), NODES_MAX);
    while (reader_more(words)) {
        const bool has_meaning =
            rule->means != 0 || rule->sends[0] != '\0' || rule->receives[0] != '\0';
        bool good;
        if (reader_starts(words, "<>")) {
            good = read_message(words, reader_starts(words, ">") ? rule->sends : rule->receives);
        } else if (has_meaning && !rule->delay.given && reader_starts(words, "0123456789T")) {
            good = read_delay(words, false, &rule->delay);
        } else if (has_meaning && rule->words[0] == '\0' && reader_starts(words, "\"")) {
            good = reader_quoted(words, rule->words, sizeof rule->words);
        } else {
            const int meaning = reader_choice(words, meaning_words, MEANING_COUNT);
            good = meaning >= 0;
            if (good) rule->means |= UINT32_C(1) << meaning;
        }
        if (!good) return reader_fail(words);
    }
    const struct piece text = piece_between(skip_blanks(gap), end);
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    size_t wrong;
    if (!pattern_read(pattern, text, &wrong, &message))
        return fail_at(words, line, text.at + wrong, message.at);
    rule->pattern = text.at;

    const unsigned fields = pattern->fields;
    const unsigned longs = PATTERN_HAS(LONG) | PATTERN_HAS(NS) | PATTERN_HAS(MS) | PATTERN_HAS(S);
    const unsigned names =
        fields & (PATTERN_HAS(ME) | PATTERN_HAS(WHO) | PATTERN_HAS(AS) | PATTERN_HAS(IP));
    const char *missing = NULL;
    if ((rule->means & MEANS(TIMEOUT)) != 0 && (fields & longs) == 0)
        missing = "`timeout` needs {long}, {ms} or {s} in its pattern";
    else if ((rule->means & MEANS(TIMES)) != 0 && (fields & PATTERN_HAS(COUNT)) == 0)
        missing = "`times` needs {count} in its pattern";
    else if ((rule->means & MEANS(SAME)) != 0 && (names & (names - 1)) == 0)
        missing = "`same` needs two names in its pattern, such as {who} and {as}";
    return missing == NULL || fail_at(words, line, text.at, missing);
}

/* ---- the file -------------------------------------------------------------------------------- */

/* On ERR_USAGE, `words` holds the message. */
static enum err read_line(struct rule_file *self, struct piece line, int number,
                          struct reader *words) {
    static const char title[] = "# logs:";
    const char *first = skip_blanks(line.at);
    reader_init(words, line.at, line.length, NODES_MAX);
    if (words->failed) return ERR_USAGE;
    if (text_starts(first, title))
        text_copy(self->system.title, LOG_WORDS_BYTES, skip_blanks(first + sizeof title - 1));
    if (*first == '#' || *first == '\0') return ERR_NONE;
    if (*first == '=') {
        const bool good =
            read_setting(words, &self->system) ? reader_end(words) : reader_fail(words);
        return good ? ERR_NONE : ERR_USAGE;
    }
    struct log_rule rule = { .system = &self->system, .line = number };
    struct pattern pattern;
    if (self->rules.count == RULES_MAX) (void)reader_fail_with(words, "too many rules");
    if (words->failed || !read_rule(words, line, &rule, &pattern)) return ERR_USAGE;
    return list_add(&self->rules, rule) && list_add(&self->patterns, pattern) ? ERR_NONE
                                                                              : ERR_NO_MEMORY;
}

static enum err read_file(struct rule_file *self, struct piece path, struct piece text,
                          struct err_info *info) {
    const char *name = pool_copy(&self->pool, path);
    char *at = pool_copy(&self->pool, text);
    if (name == NULL || at == NULL) return logs_no_memory(info);
    struct log_system *system = &self->system;
    *system = (struct log_system){ .path = name,
                                   .timeout_least_us = US_PER_S,
                                   .timeout_most_us = 30 * US_PER_S,
                                   .silence = { .given = true, .most.permille = 2000 },
                                   .term = "term" };
    const char *slash = strrchr(name, '/'), *base = slash != NULL ? slash + 1 : name;
    const char *dot = strrchr(base, '.');
    const bool has_suffix = dot != NULL && dot > base && text_equal(dot, ".logs");
    struct text stem = text_in(system->name, sizeof system->name);
    text_add_n(&stem, base, has_suffix ? (size_t)(dot - base) : strlen(base));
    text_copy(system->title, sizeof system->title, system->name);

    char *end = at + text.length;
    if (text_starts(at, "\xEF\xBB\xBF")) at += 3;
    for (int number = 1; at < end; number++) {
        char *next = memchr(at, '\n', (size_t)(end - at));
        char *last = next != NULL ? next : end;
        while (last > at && (is_blank(last[-1]) || last[-1] == '\r')) last--;
        *last = '\0';
        struct reader words;
        const enum err err = read_line(self, piece_between(at, last), number, &words);
        if (err == ERR_NO_MEMORY) return logs_no_memory(info);
        if (err != ERR_NONE)
            return err_say(info, err, "%s:%d:%u: %s", name, number, (unsigned)words.error.column,
                           words.error.message);
        at = next != NULL ? next + 1 : end;
    }
    if (self->rules.count == 0)
        return err_say(info, ERR_USAGE, "%s:1:1: there is no rule, such as `leader  I lead now`",
                       name);
    system->rules = self->rules.at;
    system->rule_count = (int)self->rules.count;
    return ERR_NONE;
}

static void free_file(struct rule_file *self) {
    free(self->rules.at);
    free(self->patterns.at);
    pool_free(&self->pool);
    free(self);
}

/* ---- matching all rules at once -------------------------------------------------------------- */

/* A line can only match a rule if it contains one of the rule's literals.  The line is hashed at
 * every STRIDE-th byte, GRAM bytes at a time.  The table holds STRIDE consecutive grams of each
 * literal, so one of them is always hit.  Shorter literals are searched for directly. */
enum { GRAM = 5, STRIDE = 3, HASH_BITS = 14, SAME_MAX = 16, LITERALS_MAX = UINT16_MAX };

struct literal {
    struct piece text;
    uint32_t rule;
    uint16_t offset; /* of the hashed gram in the text */
    uint16_t next;   /* with the same hash, counted from 1; 0: none */
};

struct compiled_rule {
    const struct log_rule *rule;
    const struct pattern *pattern;
};

struct matcher {
    LIST(struct rule_file *) files;
    LIST(struct compiled_rule) rules; /* of all files, in order */
    LIST(struct literal) literals, short_literals;
    uint16_t first[1 << HASH_BITS]; /* heads of the `next` chains */
    /* ---- of the current line */
    struct piece line;
    uint64_t *candidates; /* a bit for each rule still to be tried; NULL until compiled */
    size_t word;          /* the candidates before this word are all 0 */
    const struct log_system *decided; /* one of its rules has matched */
    const struct compiled_rule *matched;
    struct match match;
    int repeats_left; /* how often `matched` may match again */
};

struct matcher *matcher_open(void) {
    return calloc(1, sizeof(struct matcher));
}

void matcher_close(struct matcher *self) {
    if (self == NULL) return;
    for (size_t i = 0; i < self->files.count; i++) free_file(self->files.at[i]);
    free(self->files.at);
    free(self->rules.at);
    free(self->literals.at);
    free(self->short_literals.at);
    free(self->candidates);
    free(self);
}

enum err log_reader_rules(struct log_reader *self, const char *path, const char *text,
                          size_t length, struct err_info *info) {
    struct matcher *matcher = self->matcher;
    REQUIRE(matcher->candidates == NULL);
    struct rule_file *file = list_grow(&matcher->files) ? calloc(1, sizeof *file) : NULL;
    if (file == NULL) return logs_no_memory(info);
    const enum err err = read_file(file, piece_of(path), (struct piece){ text, length }, info);
    if (err != ERR_NONE) {
        free_file(file);
        return err;
    }
    size_t i = 0;
    while (i < matcher->files.count &&
           !text_equal(matcher->files.at[i]->system.name, file->system.name))
        i++;
    if (i < matcher->files.count) free_file(matcher->files.at[i]);
    else matcher->files.count++;
    matcher->files.at[i] = file;
    return ERR_NONE;
}

static uint32_t hash_at(const char *at) {
    static const unsigned char ones[8] = { 0xFF, 0xFF, 0xFF, 0xFF, 0xFF };
    _Static_assert(GRAM == 5 && sizeof ones <= LOG_SLACK_BYTES, "the mask covers one gram");
    uint64_t bytes, mask;
    memcpy(&bytes, at, sizeof bytes);
    memcpy(&mask, ones, sizeof mask);
    return (uint32_t)((bytes & mask) * UINT64_C(0x9E3779B97F4A7C15) >> (64 - HASH_BITS));
}

/* The same for a text without slack after it. */
static uint32_t hash_in(struct piece text, size_t offset) {
    char gram[sizeof(uint64_t)] = { 0 };
    memcpy(gram, text.at + offset, GRAM);
    return hash_at(gram);
}

static bool add_literal(struct matcher *self, struct piece text, uint32_t rule) {
    if (text.length < GRAM + STRIDE - 1 || self->literals.count + STRIDE > LITERALS_MAX)
        return list_add(&self->short_literals, (struct literal){ .text = text, .rule = rule });
    /* Prefer rare grams: those that no other literal has and that span two words. */
    size_t best = 0;
    int least = INT32_MAX;
    for (size_t at = 0; at + GRAM + STRIDE - 1 <= text.length && least > 0; at++) {
        int cost = is_lower(text.at[at + STRIDE]) ? 1 : 0;
        for (size_t i = 0; i < STRIDE; i++) cost += self->first[hash_in(text, at + i)] != 0 ? 2 : 0;
        if (cost >= least) continue;
        least = cost;
        best = at;
    }
    for (size_t at = best; at < best + STRIDE; at++) {
        uint16_t *first = &self->first[hash_in(text, at)];
        if (!list_add(&self->literals, (struct literal){ text, rule, (uint16_t)at, *first }))
            return false;
        *first = (uint16_t)self->literals.count;
    }
    return true;
}

bool matcher_compile(struct matcher *self) {
    if (self->candidates != NULL) return true;
    for (size_t f = 0; f < self->files.count; f++) {
        const struct rule_file *file = self->files.at[f];
        for (size_t i = 0; i < file->rules.count; i++) {
            const struct compiled_rule rule = { &file->rules.at[i], &file->patterns.at[i] };
            struct piece literals[CHOICES_MAX];
            for (int count = required_literals(rule.pattern, literals); count-- > 0;) {
                if (!add_literal(self, literals[count], (uint32_t)self->rules.count)) return false;
            }
            if (!list_add(&self->rules, rule)) return false;
        }
    }
    self->candidates = calloc(self->rules.count / 64 + 1, sizeof *self->candidates);
    return self->candidates != NULL;
}

void matcher_begin(struct matcher *self, struct piece line) {
    const size_t words = self->rules.count / 64 + 1;
    while (self->word < words) self->candidates[self->word++] = 0;
    self->line = line;
    self->decided = NULL;
    self->repeats_left = 0;
    for (size_t at = 0; at + GRAM <= line.length; at += STRIDE) {
        for (unsigned next = self->first[hash_at(line.at + at)]; next != 0;) {
            const struct literal *literal = &self->literals.at[next - 1];
            const size_t start = at - literal->offset;
            next = literal->next;
            if (at < literal->offset || line.at[start] != *literal->text.at ||
                line.length - start < literal->text.length ||
                memcmp(line.at + start, literal->text.at, literal->text.length) != 0)
                continue;
            self->candidates[literal->rule / 64] |= UINT64_C(1) << literal->rule % 64;
            self->word = 0;
        }
    }
    for (size_t i = 0; i < self->short_literals.count; i++) {
        const struct literal *literal = &self->short_literals.at[i];
        if (piece_find(line, literal->text) == NULL) continue;
        self->candidates[literal->rule / 64] |= UINT64_C(1) << literal->rule % 64;
        self->word = 0;
    }
}

const struct piece *matcher_next(struct matcher *self) {
    struct piece *whole = &self->match.whole;
    if (self->repeats_left > 0) {
        const struct piece rest =
            piece_between(whole->at + whole->length, self->line.at + self->line.length);
        self->repeats_left--;
        if (pattern_find(self->matched->pattern, rest, &self->match)) return whole;
    }
    for (; self->word <= self->rules.count / 64; self->word++) {
        for (uint64_t *bits = &self->candidates[self->word]; *bits != 0;) {
            self->matched = &self->rules.at[self->word * 64 + (size_t)__builtin_ctzll(*bits)];
            *bits &= *bits - 1;
            const struct log_rule *rule = self->matched->rule;
            const bool declares = rule_only_declares(rule);
            if (!declares && rule->system == self->decided) continue;
            if (!pattern_find(self->matched->pattern, self->line, &self->match)) continue;
            if (!declares) self->decided = rule->system;
            self->repeats_left = declares && (rule->means & MEANS(SAME)) != 0 ? SAME_MAX - 1 : 0;
            return whole;
        }
    }
    return NULL;
}

bool matcher_fact(const struct matcher *self, struct pool *pool, struct fact *out) {
    const struct match *match = &self->match;
    const struct piece *field = match->field;
    *out = (struct fact){
        .rule = self->matched->rule,
        .me = pool_name(pool, field[PATTERN_ME]),
        .who = pool_name(pool, field[PATTERN_WHO]),
        .as = pool_name(pool, field[PATTERN_AS]),
        .group = pool_name(pool, field[PATTERN_GROUP]),
        .key = pool_name(pool, field[PATTERN_KEY]),
        .term =
            pattern_number(match, PATTERN_TERM, pattern_number(match, PATTERN_HEX, FACT_NO_TERM)),
        .count = pattern_number(match, PATTERN_COUNT, 0),
        .times = 1,
    };

    static const struct {
        enum pattern_field field;
        double us;
    } units[] = { { PATTERN_NS, 1e-3 }, { PATTERN_MS, 1e3 }, { PATTERN_S, 1e6 } };
    double us = -1;
    if (field[PATTERN_LONG].at != NULL) (void)read_duration(field[PATTERN_LONG].at, &us);
    for (size_t i = 0; i < COUNT_OF(units) && us < 0; i++) {
        if (field[units[i].field].at == NULL) continue;
        (void)read_number(field[units[i].field].at, &us);
        us *= units[i].us;
    }
    out->long_us = us >= 0 && us <= LONG_MAX_US ? (int64_t)(us + 0.5) : -1;

    /* {ip} and {port} make one name, which stands in for {who} or else {as}. */
    const struct piece ip = field[PATTERN_IP], port = field[PATTERN_PORT];
    const char **name = field[PATTERN_WHO].length == 0 ? &out->who : &out->as;
    if (ip.length > 0 && (field[PATTERN_WHO].length == 0 || field[PATTERN_AS].length == 0)) {
        char both[2 * PATTERN_FIELD_BYTES_MAX + 1];
        memcpy(both, ip.at, ip.length);
        both[ip.length] = ':';
        if (port.length > 0) memcpy(both + ip.length + 1, port.at, port.length);
        *name =
            pool_name(pool, (struct piece){ both, ip.length + (port.length > 0) + port.length });
    }
    return out->me != NULL && out->who != NULL && out->as != NULL && out->group != NULL &&
           out->key != NULL;
}
