#include "logs/pattern.h"

enum shape {
    CAPTURE_TEXT,
    CAPTURE_CHOICE,
    CAPTURE_GAP,
    CAPTURE_END,
    CAPTURE_WORD, /* from here on: of fields */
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

/* Takes the first text of a choice off it; behind the last one its `at` is NULL. */
static struct piece next_choice(struct piece *choices) {
    const struct piece all = *choices;
    const char *bar = memchr(all.at, '|', all.length);
    *choices = bar != NULL ? piece_between(bar + 1, all.at + all.length) : (struct piece){ 0 };
    return bar != NULL ? piece_between(all.at, bar) : all;
}

static bool is_kept(unsigned field) {
    return field != PATTERN_W && field != PATTERN_N;
}

/* ---- reading -------------------------------------------------------------------------------- */

/* What stands between the brace at `at` and the next one, if that closes it. */
static struct piece in_braces(struct piece text, size_t at) {
    if (text.at[at] != '{') return (struct piece){ 0 };
    size_t end = at + 1;
    while (end < text.length && text.at[end] != '{' && text.at[end] != '}') end++;
    if (end == text.length || text.at[end] != '}') return (struct piece){ 0 };
    return (struct piece){ text.at + at + 1, end - at - 1 };
}

/* The bytes of the token that begins at `at`; 0: plain text stands there. */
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

/* A slip in the name of a field would be plain text that no line has. */
static bool is_slip(struct piece inner, struct text *message) {
    if (inner.length < 3) return false;
    struct text word = text_local(16);
    text_add_n(&word, inner.at, inner.length);
    const char *meant = text_nearest(word.at, field_names, PATTERN_FIELD_COUNT);
    if (meant == NULL || strlen(meant) < 3 || meant[0] != word.at[0]) return false;
    text_addf(message, "there is no field {%s}; did you mean {%s}?", word.at, meant);
    return true;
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
        self->repeats |= is_kept(token.field) && (self->fields >> token.field & 1u) != 0;
        self->fields |= 1u << token.field;
    }
    self->tokens[self->count++] = token;
    return true;
}

bool pattern_read(struct pattern *self, struct piece text, size_t *wrong, struct text *message) {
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
        if (bytes == 0 && is_slip(in_braces(text, at), message)) return false;
        if (bytes == 0) token = (struct pattern_token){ CAPTURE_TEXT, 0, (uint16_t)at, 1 };
        if (!add_token(self, token)) {
            text_addf(message, "a pattern has at most %d parts", PATTERN_TOKENS_MAX);
            return false;
        }
        at += bytes > 0 ? bytes : 1;
    }
    struct piece clues[PATTERN_CLUES_MAX];
    *wrong = 0;
    if (pattern_clues(self, clues) == 0) {
        text_add(message, "a pattern needs some plain text beside its fields");
        return false;
    }
    struct pattern_token *last = &self->tokens[self->count - 1];
    if (last->shape == CAPTURE_PHRASE) last->shape = CAPTURE_WORD;
    return true;
}

/* The length of the shortest of the token's texts; 0: it is no clue. */
static size_t clues_of(const struct pattern *self, const struct pattern_token *token,
                       struct piece out[PATTERN_CLUES_MAX], int *count) {
    struct piece rest = text_of(self, token);
    size_t shortest = rest.length;
    out[0] = rest;
    *count = 1;
    if (token->shape != CAPTURE_CHOICE) return token->shape == CAPTURE_TEXT ? shortest : 0;
    for (*count = 0; rest.at != NULL; ++*count) {
        if (*count == PATTERN_CLUES_MAX) return 0;
        out[*count] = next_choice(&rest);
        if (out[*count].length < shortest) shortest = out[*count].length;
    }
    return shortest;
}

int pattern_clues(const struct pattern *self, struct piece out[PATTERN_CLUES_MAX]) {
    size_t longest = 0;
    int best = -1, count = 0;
    for (int i = 0; i < self->count; i++) {
        const size_t length = clues_of(self, &self->tokens[i], out, &count);
        if (length <= longest) continue;
        longest = length;
        best = i;
    }
    if (best < 0) return 0;
    (void)clues_of(self, &self->tokens[best], out, &count);
    return count;
}

/* ---- what fields fit ------------------------------------------------------------------------ */

static bool is_hex(char c) {
    return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
}

static bool belongs(unsigned shape, char c) {
    switch (shape) {
    case CAPTURE_WORD:
        return is_wordy(c) || c == '.' || c == ':' || c == '@' || c == '/' || c == '-';
    case CAPTURE_KEY: return is_wordy(c) || c == '.';
    case CAPTURE_HEX: return is_hex(c);
    case CAPTURE_PHRASE: return c != '\0' && c != '|' && c != '(';
    default: return is_digit(c);
    }
}

/* Reads "12" or "12.5"; returns what stands behind it. */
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
    enum { UNITS = sizeof units / sizeof *units };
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

/* The bytes of "[::1]:2380" or "[::1]"; 0: something else stands there. */
static size_t bracketed_address(const char *at) {
    int colons = 0;
    const char *end = at + 1;
    for (; end - at < 64 && (is_wordy(*end) || *end == ':' || *end == '.' || *end == '%'); end++)
        colons += *end == ':';
    if (*end++ != ']' || colons < 2) return 0;
    if (*end == ':' && is_digit(end[1])) {
        for (end++; is_digit(*end) && end - at < 72;) end++;
    }
    return (size_t)(end - at);
}

/* How many bytes a field can take at most. */
static size_t reach_of(unsigned shape, const char *at) {
    double value;
    if (shape == CAPTURE_NUMBER) return (size_t)(read_number(at, &value) - at);
    if (shape == CAPTURE_DURATION) return (size_t)(read_duration(at, &value) - at);
    if (shape == CAPTURE_WORD && *at == '[') return bracketed_address(at);
    if (shape == CAPTURE_PHRASE && is_blank(*at)) return 0;
    size_t length = shape == CAPTURE_HEX && at[0] == '0' && at[1] == 'x' && is_hex(at[2]) ? 2 : 0;
    while (length < PATTERN_FIELD_BYTES_MAX && belongs(shape, at[length])) length++;
    return length;
}

/* May it take fewer than the `most` bytes that it can? */
static bool may_take(unsigned shape, struct piece taken, size_t most) {
    const char last = taken.at[taken.length - 1];
    if (shape == CAPTURE_WORD)
        return *taken.at == '[' ? last == ']' || taken.length == most : is_wordy(last);
    if (shape == CAPTURE_NUMBER || shape == CAPTURE_DURATION) return taken.length == most;
    return true;
}

/* ---- finding -------------------------------------------------------------------------------- */

struct search {
    const struct pattern *pattern;
    const char *end;
    struct pattern_fit *fit;
    long steps; /* that are left */
    /* For each `...`: from here on the rest is known to fit nowhere; NULL. */
    const char *hopeless[PATTERN_TOKENS_MAX];
};

static bool fits(struct search *self, int index, const char *at);

static bool fits_text(struct search *self, int index, const char *at, struct piece text) {
    return (size_t)(self->end - at) >= text.length && memcmp(at, text.at, text.length) == 0 &&
           fits(self, index + 1, at + text.length);
}

/* The first place in the line where one of the texts of a token stands, and the first where one
 * ends; NULL: none does.  A plain text counts as a choice of one. */
static const char *find_texts(const struct pattern *pattern, int index, struct piece line,
                              const char **end) {
    const struct pattern_token *token = &pattern->tokens[index];
    const char *first = NULL;
    for (struct piece rest = text_of(pattern, token); rest.at != NULL;) {
        struct piece text = rest;
        if (token->shape == CAPTURE_CHOICE) text = next_choice(&rest);
        else rest.at = NULL;
        const char *at = text.length > 0 ? piece_find(line, text) : line.at;
        if (at == NULL) continue;
        if (first == NULL || at + text.length < *end) *end = at + text.length;
        if (first == NULL || at < first) first = at;
    }
    return first;
}

/* Do the tokens from `index` on fit at `from` or later?  Returns where; NULL. */
static const char *fits_somewhere(struct search *self, int index, const char *from) {
    const unsigned shape = self->pattern->tokens[index].shape;
    for (const char *at = from; at <= self->end && self->steps > 0; at++) {
        if (shape == CAPTURE_TEXT || shape == CAPTURE_CHOICE) {
            const char *end,
                *next = find_texts(self->pattern, index, piece_between(at, self->end), &end);
            self->steps -=
                ((shape == CAPTURE_TEXT && next != NULL ? next : self->end) - at) / STEPS_PER_BYTE;
            if (next == NULL) return NULL;
            at = next;
        } else if (shape >= CAPTURE_WORD && at > from && belongs(shape, at[-1]) &&
                   belongs(shape, *at) && (shape != CAPTURE_PHRASE || at[-1] != ' ')) {
            self->steps--;
            continue; /* no field begins in the middle of its like */
        }
        if (fits(self, index, at)) return at;
    }
    return NULL;
}

static bool fits_gap(struct search *self, int index, const char *at) {
    if (index + 1 == self->pattern->count) return fits(self, index + 1, at);
    if (self->hopeless[index] != NULL && at >= self->hopeless[index]) return false;
    if (fits_somewhere(self, index + 1, at) != NULL) return true;
    if (!self->pattern->repeats) self->hopeless[index] = at;
    return false;
}

static bool fits_field(struct search *self, int index, const char *at) {
    const struct pattern_token *token = &self->pattern->tokens[index];
    struct piece *field = &self->fit->field[token->field];
    const struct piece before = *field;
    const size_t most = reach_of(token->shape, at);
    self->steps -= (long)most / 4;
    for (size_t i = 0; i < most && self->steps > 0; i++) {
        const struct piece taken = { at, token->shape == CAPTURE_PHRASE ? i + 1 : most - i };
        if (!may_take(token->shape, taken, most)) continue;
        if (before.at != NULL && is_kept(token->field) && !piece_equal(before, taken)) continue;
        *field = taken;
        if (fits(self, index + 1, at + taken.length)) return true;
    }
    *field = before;
    return false;
}

static bool fits(struct search *self, int index, const char *at) {
    if (index == self->pattern->count) {
        self->fit->whole.at = at;
        return true;
    }
    if (--self->steps < 0) return false;
    const struct pattern_token *token = &self->pattern->tokens[index];
    struct piece text = text_of(self->pattern, token);
    switch (token->shape) {
    case CAPTURE_TEXT: return *at == *text.at && fits_text(self, index, at, text);
    case CAPTURE_GAP: return fits_gap(self, index, at);
    case CAPTURE_END: return at == self->end && fits(self, index + 1, at);
    case CAPTURE_CHOICE:
        while (text.at != NULL) {
            if (fits_text(self, index, at, next_choice(&text))) return true;
        }
        return false;
    default: return fits_field(self, index, at);
    }
}

/* Most lines that have a pattern's clue lack another of its texts, which is quickly seen. */
static bool has_texts(const struct pattern *self, struct piece line) {
    for (int i = 0; i < self->count; i++) {
        const char *end;
        if (self->tokens[i].shape != CAPTURE_TEXT && self->tokens[i].shape != CAPTURE_CHOICE)
            continue;
        if (find_texts(self, i, line, &end) == NULL) return false;
        line = piece_between(end, line.at + line.length);
    }
    return true;
}

bool pattern_find(const struct pattern *self, struct piece line, struct pattern_fit *out) {
    if (!has_texts(self, line)) return false;
    struct search search = { .pattern = self,
                             .end = line.at + line.length,
                             .fit = out,
                             .steps = STEPS_AT_LEAST + STEPS_PER_BYTE * (long)line.length };
    *out = (struct pattern_fit){ 0 };
    const char *start = fits_somewhere(&search, 0, line.at);
    if (start != NULL) out->whole = piece_between(start, out->whole.at);
    return start != NULL;
}

/* ---- values --------------------------------------------------------------------------------- */

uint32_t pattern_number(const struct pattern_fit *fit, enum pattern_field field, uint32_t none) {
    const struct piece digits = fit->field[field];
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

int64_t pattern_long_us(const struct pattern_fit *fit) {
    const struct piece *field = fit->field;
    static const struct {
        enum pattern_field field;
        double us;
    } units[] = { { PATTERN_NS, 1e-3 }, { PATTERN_MS, 1e3 }, { PATTERN_S, 1e6 } };
    double us = -1;
    if (field[PATTERN_LONG].at != NULL) (void)read_duration(field[PATTERN_LONG].at, &us);
    for (size_t i = 0; i < sizeof units / sizeof *units && us < 0; i++) {
        if (field[units[i].field].at == NULL) continue;
        (void)read_number(field[units[i].field].at, &us);
        us *= units[i].us;
    }
    return us >= 0 && us <= LONG_MAX_US ? (int64_t)(us + 0.5) : -1;
}
