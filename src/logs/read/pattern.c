/* Parses patterns, and matches lines against them by backtracking.
 *
 * A pattern is a sequence of tokens: plain text, a choice {a|b}, a gap `...` that matches anything,
 * `$` for the end of the line, and fields such as {who} or {term}, which capture text of a certain
 * shape.
 */
#include "logs/read/pattern.h"

#include <string.h>

#include "base/macros.h"
#include "base/text.h"
#include "logs/read/forms.h"
#include "logs/read/slice.h"

/* What a token of a pattern matches. */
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

/* The budget for backtracking in one line. */
enum { STEPS_AT_LEAST = 4000, STEPS_PER_BYTE = 16 };

#define DURATION_MAX_US 1e15 /* thirty years: a bound against overflow */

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

static struct slice text_of(const struct pattern *self, const struct pattern_token *token) {
    return (struct slice){ self->text + token->at, token->length };
}

/* Is it plain text or a choice? */
static bool has_texts(const struct pattern_token *token) {
    return token->shape == CAPTURE_TEXT || token->shape == CAPTURE_CHOICE;
}

/* Removes the first alternative from `rest`, what is left of a token's text, and returns it.
 * After the last one, rest->data is NULL.  Plain text is a choice of one. */
static struct slice next_choice(const struct pattern_token *token, struct slice *rest) {
    const struct slice all = *rest;
    const char *bar = token->shape == CAPTURE_CHOICE ? memchr(all.data, '|', all.length) : NULL;
    *rest = bar != NULL ? slice_between(bar + 1, all.data + all.length) : (struct slice){ 0 };
    return bar != NULL ? slice_between(all.data, bar) : all;
}

/* Is the text of this field kept?  {w} and {n} match a word or a number that nobody needs. */
static bool is_captured(unsigned field) {
    return field != PATTERN_W && field != PATTERN_N;
}

/* ---- parsing a pattern ----------------------------------------------------------------------- */

/* The text in the braces that open at `at`, if they are properly closed. */
static struct slice in_braces(struct slice text, size_t at) {
    if (text.data[at] != '{')
        return (struct slice){ 0 };

    size_t end = at + 1;
    while (end < text.length && text.data[end] != '{' && text.data[end] != '}')
        end++;
    if (end == text.length || text.data[end] != '}')
        return (struct slice){ 0 };

    return (struct slice){ text.data + at + 1, end - at - 1 };
}

/* Parses the token at `at` and returns its length; 0 if it is plain text, and *out then means
 * nothing.  A token is { shape, field, offset, length } in the pattern's text. */
static size_t special_at(struct slice text, size_t at, struct pattern_token *out) {
    *out = (struct pattern_token){ .shape = CAPTURE_END };
    if (text.data[at] == '$')
        return at + 1 == text.length ? 1 : 0;

    out->shape = CAPTURE_GAP;
    if (text.data[at] == '.')
        return text.length - at >= 3 && text_starts(text.data + at, "...") ? 3 : 0;

    const struct slice inner = in_braces(text, at);
    if (inner.length == 0)
        return 0;

    /* Braces hold a choice or the name of a field.  The 2 that is added counts the braces. */
    *out = (struct pattern_token){ CAPTURE_CHOICE, 0, (uint16_t)(at + 1), (uint16_t)inner.length };
    if (memchr(inner.data, '|', inner.length) != NULL)
        return inner.length + 2;

    for (int field = 0; field < PATTERN_FIELD_COUNT; field++) {
        if (!slice_is(inner, field_names[field]))
            continue;
        out->shape = field_shapes[field];
        out->field = (uint8_t)field;
        return inner.length + 2;
    }

    return 0;
}

/* The length of the plain text at `at`, up to the next byte that may begin another token. */
static uint16_t plain_length(struct slice text, size_t at) {
    size_t end = at + 1;
    while (end < text.length && text.data[end] != '{' && text.data[end] != '.' &&
           text.data[end] != '$')
        end++;
    return (uint16_t)(end - at);
}

/* Appends a token, merging adjacent text and adjacent gaps.  Returns false if there are too
 * many. */
static bool add_token(struct pattern *self, struct pattern_token token) {
    struct pattern_token *last = self->count > 0 ? &self->tokens[self->count - 1] : NULL;
    /* A gap at the start is needless, because a match may begin anywhere in the line. */
    if (token.shape == CAPTURE_GAP && (last == NULL || last->shape == CAPTURE_GAP))
        return true;
    if (token.shape == CAPTURE_TEXT && last != NULL && last->shape == CAPTURE_TEXT) {
        last->length += token.length;
        return true;
    }

    if (self->count == PATTERN_TOKENS_MAX)
        return false;
    if (token.shape >= CAPTURE_WORD) {
        self->repeats |= is_captured(token.field) && (self->fields >> token.field & 1u) != 0;
        self->fields |= 1u << token.field;
    }

    self->tokens[self->count++] = token;
    return true;
}

/* Returns the longest part of a text that has no digit, except right after a small letter. */
static struct slice without_digits(struct slice text) {
    struct slice longest = { text.data, 0 };
    for (size_t from = 0, to = 0; from < text.length; from = ++to) {
        while (to < text.length &&
               (!is_digit(text.data[to]) || (to > from && is_lower(text.data[to - 1]))))
            to++;
        if (to - from > longest.length)
            longest = (struct slice){ text.data + from, to - from };
    }

    return longest;
}

/* Does the text stand here, perhaps with other digits? */
static bool is_similar_at(const char *at, struct slice text) {
    for (size_t i = 0; i < text.length; i++) {
        if (at[i] != text.data[i] && !(is_digit(at[i]) && is_digit(text.data[i])))
            return false;
    }

    return true;
}

/* Is the text in the line, perhaps with other digits?  The `fixed` part of it must be there as it
 * is, or the text is in no line of the template. */
static bool has_similar_text(struct slice line, struct slice text, struct slice fixed) {
    const size_t before = (size_t)(fixed.data - text.data);
    for (size_t at = 0; at + text.length <= line.length; at++) {
        if (fixed.length > 0) {
            const char *from = line.data + at + before;
            const char *found = slice_find(slice_between(from, line.data + line.length), fixed);
            if (found == NULL)
                return false;
            at += (size_t)(found - from);
        }

        if (at + text.length <= line.length && is_similar_at(line.data + at, text))
            return true;
    }

    return false;
}

bool pattern_depends_on_digits(const struct pattern *self, struct slice line) {
    for (const struct pattern_token *token = self->tokens;
         self->has_digits && token < self->tokens + self->count; token++) {
        for (struct slice rest = text_of(self, token); rest.data != NULL;) {
            const struct slice text = next_choice(token, &rest);
            const struct slice fixed = without_digits(text);
            if (fixed.length < text.length && has_similar_text(line, text, fixed))
                return true;
        }
    }

    return self->repeats;
}

/* The texts of which every line that matches one token must contain one. */
struct literals {
    struct slice text[CHOICES_MAX];
    int count;             /* 0 if the token has no such texts */
    size_t shortest_bytes; /* of them */
};

static void find_literals(const struct pattern *self, const struct pattern_token *token,
                          struct literals *out) {
    struct slice rest = text_of(self, token);
    out->count = 0;
    out->shortest_bytes = rest.length;
    if (!has_texts(token))
        return;

    while (rest.data != NULL) {
        const struct slice choice = next_choice(token, &rest);
        if (choice.length == 0 || out->count == CHOICES_MAX) {
            out->count = 0;
            return;
        }

        const struct slice text = self->has_digits ? without_digits(choice) : choice;
        out->text[out->count++] = text;
        if (text.length < out->shortest_bytes)
            out->shortest_bytes = text.length;
    }
}

int pattern_required_literals(const struct pattern *self, struct slice out[CHOICES_MAX]) {
    /* Take the token whose shortest alternative is longest. */
    size_t longest_bytes = 0;
    int best_count = 0;
    for (int i = 0; i < self->count; i++) {
        struct literals literals;
        find_literals(self, &self->tokens[i], &literals);
        if (literals.count == 0 || (literals.shortest_bytes <= longest_bytes && best_count > 0))
            continue;

        longest_bytes = literals.shortest_bytes;
        best_count = literals.count;
        memcpy(out, literals.text, (size_t)literals.count * sizeof *out);
    }

    return best_count;
}

int pattern_missing_literals(const struct pattern *self, struct slice line, size_t least_bytes,
                             struct slice out[CHOICES_MAX]) {
    for (int i = 0; i < self->count; i++) {
        struct literals literals;
        find_literals(self, &self->tokens[i], &literals);

        bool are_missing = literals.count > 0 && literals.shortest_bytes >= least_bytes;
        for (int k = 0; are_missing && k < literals.count; k++)
            are_missing = slice_find(line, literals.text[k]) == NULL;

        if (are_missing) {
            memcpy(out, literals.text, (size_t)literals.count * sizeof *out);
            return literals.count;
        }
    }

    return 0;
}

static bool has_digit(struct slice text) {
    bool found = false;
    for (size_t i = 0; i < text.length; i++)
        found |= is_digit(text.data[i]);
    return found;
}

/* Does the pattern consist of texts or choices with a gap between each two, and end with a text? */
static bool is_only_texts(const struct pattern *self) {
    for (int i = 0; i < self->count; i++) {
        const unsigned shape = self->tokens[i].shape;
        if (i % 2 == 1 ? shape != CAPTURE_GAP : shape != CAPTURE_TEXT && shape != CAPTURE_CHOICE)
            return false;
    }

    return self->tokens[self->count - 1].shape == CAPTURE_TEXT;
}

bool pattern_read(struct pattern *self, struct slice text, size_t *wrong, struct text *message) {
    *self = (struct pattern){ .text = text.data, .has_digits = has_digit(text) };
    *wrong = 0;
    if (text.length > PATTERN_BYTES_MAX) {
        text_addf(message, "a pattern has at most %d bytes", PATTERN_BYTES_MAX);
        return false;
    }

    for (size_t at = 0; at < text.length;) {
        struct pattern_token token;
        const size_t bytes = special_at(text, at, &token);
        *wrong = at;
        const struct slice inner = in_braces(text, at);

        if (bytes == 0 && inner.length >= 3) {
            /* A misspelled field would count as plain text, and never match. */
            struct text word = text_local(16);
            text_add_n(&word, inner.data, inner.length);
            /* Short words and another first letter are too weak a sign of a slip: logs have braces
             * too. */
            const char *meant = text_nearest(word.data, field_names, PATTERN_FIELD_COUNT);

            if (meant != NULL && strlen(meant) >= 3 && meant[0] == word.data[0]) {
                text_addf(message, "there is no field {%s}; did you mean {%s}?", word.data, meant);
                return false;
            }
        }

        if (bytes == 0)
            token = (struct pattern_token){ CAPTURE_TEXT, 0, (uint16_t)at, plain_length(text, at) };
        if (!add_token(self, token)) {
            text_addf(message, "a pattern has at most %d parts", PATTERN_TOKENS_MAX);
            return false;
        }

        at += bytes > 0 ? bytes : token.length;
    }

    struct slice literals[CHOICES_MAX];
    *wrong = 0;
    if (pattern_required_literals(self, literals) == 0) {
        text_add(message, "a pattern needs some plain text besides its fields");
        return false;
    }

    /* A phrase needs something behind it to end it, so at the end it is one word. */
    struct pattern_token *last = &self->tokens[self->count - 1];
    if (last->shape == CAPTURE_PHRASE)
        last->shape = CAPTURE_WORD;

    self->is_only_texts = is_only_texts(self);
    return true;
}

/* ---- what fields match ----------------------------------------------------------------------- */

static bool is_hex(char c) {
    return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
}

/* Can this character be part of a field of this shape? */
static inline bool in_shape(unsigned shape, char c) {
    switch (shape) {
    case CAPTURE_WORD:
        /* Enough for host names, addresses and URLs. */
        return is_word_char(c) || c == '.' || c == ':' || c == '@' || c == '/' || c == '-';

    case CAPTURE_KEY:
        return is_word_char(c) || c == '.';
    case CAPTURE_HEX:
        return is_hex(c);
    case CAPTURE_PHRASE:
        /* A phrase may have blanks in it. */
        return c != '\0' && c != '|' && c != '(';
    default:
        return is_digit(c);
    }
}

/* Reads a number such as "12" or "12.5" into *out, and returns its end; `at` if there is none. */
static inline const char *read_number(const char *at, double *out) {
    const char *first = at;
    for (*out = 0; is_digit(*at) && at - first < PATTERN_FIELD_BYTES_MAX; at++)
        *out = *out * 10 + (*at - '0');
    if (at == first || *at != '.' || !is_digit(at[1]))
        return at;

    /* A division for each of the usual digits would take longer than all the rest. */
    static const double units[] = { 1e-1, 1e-2, 1e-3, 1e-4, 1e-5 };
    double unit = 1;
    size_t place = 0;
    for (at++; is_digit(*at) && at - first < PATTERN_FIELD_BYTES_MAX; at++, place++) {
        unit = place < COUNT_OF(units) ? units[place] : unit / 10;
        *out += unit * (*at - '0');
    }

    return at;
}

/* Reads a duration as Go writes it, such as "1m2.5s", and returns its end; `at` if there is
 * none. */
static inline const char *read_duration(const char *at, double *out_us) {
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
        while (i < UNITS && !text_starts(unit, units[i].name))
            i++;
        if (i == UNITS)
            break;

        *out_us += amount * units[i].us;
        at = unit + strlen(units[i].name);
    }

    return at;
}

/* The most bytes that a field can match here. */
static size_t field_length(unsigned shape, const char *at) {
    double value;
    if (shape == CAPTURE_NUMBER)
        return (size_t)(read_number(at, &value) - at);
    if (shape == CAPTURE_DURATION)
        return (size_t)(read_duration(at, &value) - at);
    if (shape == CAPTURE_WORD && *at == '[') { /* "[::1]:2380" or "[::1]" */
        /* An IPv6 address has at least two colons, and perhaps a zone after `%`.  64 bytes are
         * ample for it, and 8 more for the bracket and the port. */
        int colons = 0;
        const char *end = at + 1;
        for (; end - at < 64 && (is_word_char(*end) || *end == ':' || *end == '.' || *end == '%');
             end++)
            colons += *end == ':';
        if (*end++ != ']' || colons < 2)
            return 0;
        if (*end == ':' && is_digit(end[1])) {
            for (end++; is_digit(*end) && end - at < 72;)
                end++;
        }
        return (size_t)(end - at);
    }

    if (shape == CAPTURE_PHRASE && is_blank(*at))
        return 0;

    /* Skip a prefix "0x".  The NUL that ends the line fits no shape, so it stops the loop. */
    size_t length = shape == CAPTURE_HEX && at[0] == '0' && at[1] == 'x' && is_hex(at[2]) ? 2 : 0;
    while (length < PATTERN_FIELD_BYTES_MAX && in_shape(shape, at[length]))
        length++;
    return length;
}

/* ---- matching a pattern ---------------------------------------------------------------------- */

struct backtracker {
    const struct pattern *pattern;
    const char *end;       /* of the line */
    const char *match_end; /* set when the last token has matched */
    struct match *match;
    long steps; /* remaining */
    /* For each `...`: the rest is known not to match from here on; or NULL. */
    const char *fails_from[PATTERN_TOKENS_MAX];
};

static bool matches(struct backtracker *self, int index, const char *at);

/* Is `text` here, and do the tokens after `index` match behind it? */
static bool matches_text(struct backtracker *self, int index, const char *at, struct slice text) {
    return (size_t)(self->end - at) >= text.length && memcmp(at, text.data, text.length) == 0 &&
           matches(self, index + 1, at + text.length);
}

/* Searches `line` for the alternatives of the text or choice token at `index`.  Returns the
 * earliest start of any, or NULL; *end becomes the earliest end. */
static const char *find_texts(const struct pattern *pattern, int index, struct slice line,
                              const char **end) {
    const struct pattern_token *token = &pattern->tokens[index];
    const char *first = NULL;
    if (token->shape == CAPTURE_TEXT) {
        first = slice_find(line, text_of(pattern, token));
        if (first != NULL)
            *end = first + token->length;
        return first;
    }

    for (struct slice rest = text_of(pattern, token); rest.data != NULL;) {
        const struct slice text = next_choice(token, &rest);

        /* An alternative that begins behind one that was found is of no interest. */
        struct slice range = line;
        if (first != NULL && (size_t)(*end - line.data) + text.length < line.length)
            range.length = (size_t)(*end - line.data) + text.length;

        const char *at = text.length > 0 ? slice_find(range, text) : line.data;
        if (at == NULL)
            continue;
        if (first == NULL || at + text.length < *end)
            *end = at + text.length;
        if (first == NULL || at < first)
            first = at;
    }

    return first;
}

/* The first position at or after `from` where the tokens from `index` on match, or NULL. */
static const char *find_match(struct backtracker *self, int index, const char *from) {
    const unsigned shape = self->pattern->tokens[index].shape;
    for (const char *at = from; at <= self->end && self->steps > 0; at++) {
        if (shape == CAPTURE_TEXT || shape == CAPTURE_CHOICE) {
            const char *end,
                *next = find_texts(self->pattern, index, slice_between(at, self->end), &end);
            /* Charge the budget for the bytes searched: up to the hit for plain text, and the
             * whole rest for a choice, of which some alternative may be missing. */
            self->steps -=
                ((shape == CAPTURE_TEXT && next != NULL ? next : self->end) - at) / STEPS_PER_BYTE;
            if (next == NULL)
                return NULL;

            at = next;
        } else if (shape >= CAPTURE_WORD && at > from && in_shape(shape, at[-1]) &&
                   in_shape(shape, *at) && (shape != CAPTURE_PHRASE || at[-1] != ' ')) {
            self->steps--;
            continue; /* a field never starts in the middle of a word */
        }

        if (matches(self, index, at))
            return at;
    }

    return NULL;
}

/* A capitalised name may have blanks if the pattern puts it in brackets, as in "[Iron Fist]".
 * Returns the length of such a name for the field at `index`, or 0. */
static size_t bracketed_length(const struct pattern *pattern, int index, const char *at) {
    const struct pattern_token *token = &pattern->tokens[index];
    if (token->shape != CAPTURE_WORD || *at < 'A' || *at > 'Z' || index == 0 ||
        index + 1 == pattern->count || token[-1].shape != CAPTURE_TEXT ||
        token[1].shape != CAPTURE_TEXT || (at[-1] != '[' && at[-1] != '{'))
        return 0;

    size_t length = 0;
    while (length < PATTERN_FIELD_BYTES_MAX &&
           (in_shape(CAPTURE_WORD, at[length]) || at[length] == ' ' || at[length] == '\''))
        length++;

    const char closing = at[-1] == '[' ? ']' : '}';
    return at[length] == closing && *text_of(pattern, token + 1).data == closing ? length : 0;
}

/* Does the field at `index` match here, and the rest of the pattern behind it?  Tries the longest
 * text first, but for a phrase the shortest. */
static bool matches_field(struct backtracker *self, int index, const char *at) {
    const struct pattern_token *token = &self->pattern->tokens[index];
    struct slice *field = &self->match->field[token->field];
    const struct slice before = *field;
    const size_t bracketed = bracketed_length(self->pattern, index, at);
    const size_t most = bracketed > 0 ? bracketed : field_length(token->shape, at);
    /* Scanning is cheaper than trying a token: four bytes cost one step. */
    self->steps -= (long)most / 4;

    for (size_t i = 0; i < most && self->steps > 0; i++) {
        const struct slice taken = { at, token->shape == CAPTURE_PHRASE ? i + 1 : most - i };

        /* A shorter word must end at a word character or a `]`.  Numbers are never shortened. */
        const char last = at[taken.length - 1];
        const bool is_all = taken.length == most;
        if (token->shape == CAPTURE_WORD &&
            !(*at == '[' ? last == ']' || is_all : is_word_char(last)))
            continue;
        if ((token->shape == CAPTURE_NUMBER || token->shape == CAPTURE_DURATION) && !is_all)
            continue;
        /* A field that has matched earlier in the pattern must have the same text again. */
        if (before.data != NULL && is_captured(token->field) && !slice_equal(before, taken))
            continue;

        *field = taken;
        if (matches(self, index + 1, at + taken.length))
            return true;
    }

    *field = before;
    return false;
}

/* Do the tokens from `index` on match exactly here? */
static bool matches(struct backtracker *self, int index, const char *at) {
    if (index == self->pattern->count) {
        self->match_end = at;
        return true;
    }

    if (--self->steps < 0)
        return false;

    const struct pattern_token *token = &self->pattern->tokens[index];
    struct slice text = text_of(self->pattern, token);

    switch (token->shape) {
    case CAPTURE_TEXT:
        return *at == *text.data && matches_text(self, index, at, text);
    case CAPTURE_GAP:
        if (index + 1 == self->pattern->count)
            return matches(self, index + 1, at);
        /* If the rest matches nowhere from one position on, it cannot from a later one.  With a
         * repeated field that depends on the text captured, so failures are then not noted. */
        if (self->fails_from[index] != NULL && at >= self->fails_from[index])
            return false;
        if (find_match(self, index + 1, at) != NULL)
            return true;
        if (!self->pattern->repeats)
            self->fails_from[index] = at;
        return false;
    case CAPTURE_END:
        return at == self->end && matches(self, index + 1, at);
    case CAPTURE_CHOICE:
        while (text.data != NULL) {
            if (matches_text(self, index, at, next_choice(token, &text)))
                return true;
        }
        return false;
    default:
        return matches_field(self, index, at);
    }
}

/* The length of the longest alternative of a choice. */
static size_t longest_choice_bytes(const struct pattern *self, const struct pattern_token *token) {
    size_t longest_bytes = 0;
    for (struct slice rest = text_of(self, token); rest.data != NULL;) {
        const size_t bytes = next_choice(token, &rest).length;
        if (bytes > longest_bytes)
            longest_bytes = bytes;
    }

    return longest_bytes;
}

/* As find_texts() for the choice with which the pattern begins, but with the help of the memo. */
static const char *find_first_choice(const struct pattern *self, struct pattern_memo *memo,
                                     struct slice line, const char **end) {
    if (memo->head_bytes > 0 && memo->head_bytes <= line.length &&
        memcmp(memo->head, line.data, memo->head_bytes) == 0) {
        *end = line.data + memo->end;
        return line.data + memo->start;
    }

    const char *found = find_texts(self, 0, line, end);
    if (found == NULL || found - line.data >= PATTERN_MEMO_BYTES)
        return found;

    /* Whatever begins or ends before what was found lies within these bytes. */
    const size_t start = (size_t)(found - line.data);
    const size_t head_bytes = start + longest_choice_bytes(self, self->tokens);
    if (head_bytes <= PATTERN_MEMO_BYTES && head_bytes <= line.length) {
        memcpy(memo->head, line.data, head_bytes);
        memo->head_bytes = (uint8_t)head_bytes;
        memo->start = (uint8_t)start;
        memo->end = (uint8_t)(*end - line.data);
    }

    return found;
}

bool pattern_find(const struct pattern *self, struct pattern_memo *memo, struct slice line,
                  struct match *out) {
    /* Most candidate lines lack one of the pattern's other literals, which is cheap to check. */
    const char *earliest = line.data, *from = line.data, *end = line.data + line.length;
    for (int i = 0; i < self->count; i++) {
        const unsigned shape = self->tokens[i].shape;
        if (!has_texts(&self->tokens[i]))
            continue;

        const char *found = i == 0 && shape == CAPTURE_CHOICE
                                ? find_first_choice(self, memo, line, &from)
                                : find_texts(self, i, slice_between(from, end), &from);
        if (found == NULL)
            return false;
        if (i == 0)
            earliest = found;
    }

    /* Without fields, texts that only gaps separate match where they were found. */
    match_reset(out, slice_between(earliest, from), self->fields);
    if (self->is_only_texts)
        return true;

    struct backtracker backtracker = { .pattern = self,
                                       .end = end,
                                       .match = out,
                                       .steps =
                                           STEPS_AT_LEAST + STEPS_PER_BYTE * (long)line.length };

    const char *start =
        matches(&backtracker, 0, earliest) ? earliest : find_match(&backtracker, 0, earliest);
    if (start != NULL)
        out->whole = slice_between(start, backtracker.match_end);
    return start != NULL;
}

/* ---- matching all lines of a form ------------------------------------------------------------ */

/* As form_find(), for the least certain alternative of a text or choice token. */
static enum form_presence token_in_form(const struct pattern *self, int index,
                                        const struct line_form *form, size_t from, size_t to) {
    const struct pattern_token *token = &self->tokens[index];
    enum form_presence found = FORM_ABSENT;
    for (struct slice rest = text_of(self, token); rest.data != NULL;) {
        const enum form_presence here = form_find(form, next_choice(token, &rest), from, to);
        if (here > found)
            found = here;
    }

    return found;
}

/* Has some text or choice token this presence in the form, from this position on? */
static bool has_token_that_is(const struct pattern *self, enum form_presence presence,
                              const struct line_form *form, size_t from) {
    for (int i = 0; i < self->count; i++) {
        if (has_texts(&self->tokens[i]) &&
            token_in_form(self, i, form, from, form->length) == presence)
            return true;
    }

    return false;
}

enum form_presence pattern_in_form(const struct pattern *self, const struct line_form *form,
                                   struct slice line) {
    if (has_token_that_is(self, FORM_ABSENT, form, 0))
        return FORM_ABSENT;

    /* This follows the search for the texts in pattern_find().  It goes the same way in every line
     * unless a text may begin on a byte that varies, before the end of what is found here. */
    const char *from = line.data, *end = line.data + line.length;
    size_t earliest = 0;
    for (int i = 0; i < self->count; i++) {
        if (!has_texts(&self->tokens[i]))
            continue;

        const size_t began = (size_t)(from - line.data);
        const char *found = find_texts(self, i, slice_between(from, end), &from);
        const size_t ended = found != NULL ? (size_t)(from - line.data) : line.length;
        if (token_in_form(self, i, form, began, ended) == FORM_VARIES)
            return FORM_VARIES;
        if (found == NULL)
            return FORM_ABSENT;
        if (i == 0)
            earliest = (size_t)(found - line.data);
    }

    /* Backtracking may read all from the earliest start on, but no field tells digits apart. */
    const bool is_alike =
        self->is_only_texts || (!self->repeats && form_varies_only_in_digits(form, earliest) &&
                                !has_token_that_is(self, FORM_VARIES, form, earliest));
    return is_alike ? FORM_ALIKE : FORM_VARIES;
}

/* ---- the values of fields -------------------------------------------------------------------- */

uint32_t pattern_number(const struct match *match, enum pattern_field field, uint32_t none) {
    const struct slice digits = match->field[field];
    const unsigned base = field_shapes[field] == CAPTURE_HEX ? 16 : 10;
    uint64_t value = 0;

    for (size_t i = 0; i < digits.length; i++) {
        const char c = digits.data[i];
        /* The only `x` can be that of "0x".  `| 0x20` makes a letter lower case. */
        if (c != 'x')
            value = value * base + (unsigned)(is_digit(c) ? c - '0' : (c | 0x20) - 'a' + 10);
        if (value > UINT32_MAX)
            return none;
    }

    return digits.length > 0 ? (uint32_t)value : none;
}

int64_t pattern_duration_us(const struct match *match) {
    const struct slice *field = match->field;
    static const struct {
        enum pattern_field field;
        double us;
    } units[] = { { PATTERN_NS, 1e-3 }, { PATTERN_MS, 1e3 }, { PATTERN_S, 1e6 } };
    double us = -1;
    if (field[PATTERN_LONG].data != NULL)
        (void)read_duration(field[PATTERN_LONG].data, &us);

    for (size_t i = 0; i < COUNT_OF(units) && us < 0; i++) {
        if (field[units[i].field].data == NULL)
            continue;
        (void)read_number(field[units[i].field].data, &us);
        us *= units[i].us;
    }

    return us >= 0 && us <= DURATION_MAX_US ? (int64_t)(us + 0.5) : -1;
}
