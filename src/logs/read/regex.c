/* Translates a pattern into a regular expression of PCRE2.  Lines are bytes, and need not be UTF-8.
 */
#include "logs/read/regex.h"

#include <stdint.h>
#include <stdlib.h>

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "logs/read/pattern.h"
#include "logs/read/slice.h"
#include "runtime/threads/memory.h"

/* The budget for backtracking in one line. */
enum { STEPS_MIN = 4000, STEPS_PER_BYTE = 16 };

/* Each byte of a pattern may be escaped, and no token adds more than 300 bytes. */
enum { SOURCE_BYTES = 2 * PATTERN_BYTES_MAX + 300 * PATTERN_TOKENS_MAX };

struct regex {
    struct pattern pattern;
    pcre2_code *code;
    pcre2_match_data *match_data;
    pcre2_match_context *limits;
    size_t group_of[PATTERN_FIELD_COUNT]; /* capture group of each field; 0: none */
    size_t group_count;
};

/* ---- translating ----------------------------------------------------------------------------- */

static_assert(PATTERN_FIELD_BYTES_MAX == 255, "the expressions below hard-code this limit");

/* A host name, an address, or a URL, in which stars may have replaced a password. */
#define NAME "(?!\\*)[\\w.:@/*-]{0,254}\\w"
#define NAME_WITH_BLANKS "[A-Z][\\w.:@/ '-]{0,253}\\w"
#define IPV6_ADDRESS "\\[(?=(?:[\\w.%]*+:){2})[\\w.%:]{2,63}+\\](?::\\d{1,6}+)?"
#define NUMBER "\\d{1,255}+(?:\\.\\d{1,255}+)?+"

static const struct {
    const char *expression;
    const char *token_char; /* a field never starts between two such characters */
} shapes[] = {
    [SHAPE_WORD] = { NAME "|" IPV6_ADDRESS, "[\\w.:@/-]" },
    [SHAPE_KEY] = { "[\\w.]{1,255}", "[\\w.]" },
    [SHAPE_DIGITS] = { "\\d{1,255}", "\\d" },
    [SHAPE_HEX] = { "(?:0x)?[[:xdigit:]]{1,253}", "[[:xdigit:]]" },
    [SHAPE_NUMBER] = { NUMBER, "\\d" },
    [SHAPE_DURATION] = { "(?:" NUMBER "(?:ms|us|µs|μs|ns|s|m|h))++", "\\d" },
    [SHAPE_PHRASE] = { "[^|( \\t][^|(]{0,254}?", "[^|( ]" },
};

static void append_literal(const struct pattern_token *token, struct text *out) {
    text_append(out, token->shape == SHAPE_CHOICE ? "(?:" : "");
    for (size_t i = 0; i < token->text.length; i++) {
        const char c = token->text.data[i];
        const bool separates = c == '|' && token->shape == SHAPE_CHOICE;
        if (!is_word_char(c) && !separates)
            text_append_char(out, '\\');
        text_append_char(out, c);
    }

    text_append(out, token->shape == SHAPE_CHOICE ? ")" : "");
}

/* Adds a non-greedy gap before the token `next`. */
static void append_gap(const struct pattern_token *next, struct text *out) {
    const char *token_char = shapes[next->shape].token_char;
    if (token_char != NULL)
        text_appendf(out, "(?:.+?(?!(?<=%s)%s))??", token_char, token_char);
    else
        text_append(out, ".*?");
}

static bool is_bracketed(const struct pattern *pattern, int index) {
    const struct pattern_token *token = &pattern->tokens[index];
    if (index == 0 || index + 1 == pattern->count || token[-1].shape != SHAPE_TEXT ||
        token[1].shape != SHAPE_TEXT)
        return false;

    const char before = token[-1].text.data[token[-1].text.length - 1];
    const char after = token[1].text.data[0];
    return (before == '[' && after == ']') || (before == '{' && after == '}');
}

static void append_field(struct regex *self, int index, struct text *out) {
    const struct pattern_token *token = &self->pattern.tokens[index];

    /* A field that occurs twice must have the same text again. */
    if (self->group_of[token->field] != 0) {
        text_appendf(out, "\\g{%zu}", self->group_of[token->field]);
        return;
    }

    /* {w} and {n} match a word or a number without capturing it. */
    const bool is_captured = token->field != PATTERN_W && token->field != PATTERN_N;
    if (is_captured)
        self->group_of[token->field] = ++self->group_count;
    text_append(out, is_captured ? "(" : "(?:");

    /* In brackets a capitalised name may have blanks, as in "[Iron Fist]". */
    if (token->shape == SHAPE_WORD && is_bracketed(&self->pattern, index))
        text_append(out, NAME_WITH_BLANKS "|");
    text_appendf(out, "%s)", shapes[token->shape].expression);
}

static void translate(struct regex *self, struct text *out) {
    const struct pattern *pattern = &self->pattern;

    /* PCRE2 resets its step count at each start position.  The expression is therefore anchored and
     * does the search itself.  The match begins at \K. */
    text_append(out, "\\A");
    append_gap(pattern->tokens, out);
    text_append(out, "\\K");

    for (int i = 0; i < pattern->count; i++) {
        const struct pattern_token *token = &pattern->tokens[i];
        if (token->shape == SHAPE_TEXT || token->shape == SHAPE_CHOICE)
            append_literal(token, out);
        else if (token->shape == SHAPE_END)
            text_append(out, "\\z");
        else if (token->shape != SHAPE_GAP)
            append_field(self, i, out);
        else if (i + 1 < pattern->count)
            append_gap(token + 1, out);
    }
}

/* ---- compiling and matching ------------------------------------------------------------------ */

struct regex *regex_compile(const struct pattern *pattern) {
    struct regex *self = xcalloc(1, sizeof *self);
    struct text source = text_local_exact(SOURCE_BYTES);
    self->pattern = *pattern;
    translate(self, &source);
    ENSURE(!source.truncated);

    int error;
    PCRE2_SIZE offset;
    self->code =
        pcre2_compile((PCRE2_SPTR)source.data, source.length, PCRE2_DOTALL, &error, &offset, NULL);
    if (error == PCRE2_ERROR_HEAP_FAILED)
        out_of_memory();
    ENSURE(self->code != NULL);

    self->match_data = memory_check(pcre2_match_data_create((uint32_t)self->group_count + 1, NULL));
    self->limits = memory_check(pcre2_match_context_create(NULL));

    /* If JIT compilation fails, PCRE2 interprets the expression. */
    (void)pcre2_jit_compile(self->code, PCRE2_JIT_COMPLETE);
    return self;
}

void regex_free(struct regex *self) {
    if (self == NULL)
        return;

    pcre2_match_context_free(self->limits);
    pcre2_match_data_free(self->match_data);
    pcre2_code_free(self->code);
    free(self);
}

static struct slice group_in(struct slice line, const PCRE2_SIZE *offsets, size_t group) {
    return slice_between(line.data + offsets[2 * group], line.data + offsets[2 * group + 1]);
}

bool regex_find(struct regex *self, struct slice line, struct match *out) {
    /* Skip ahead first, because the anchored expression searches slowly, byte by byte. */
    line = pattern_narrow_search(&self->pattern, line);
    if (line.length == 0)
        return false;

    (void)pcre2_set_match_limit(self->limits, STEPS_MIN + STEPS_PER_BYTE * (uint32_t)line.length);
    const int result = pcre2_match(self->code, (PCRE2_SPTR)line.data, line.length, 0, 0,
                                   self->match_data, self->limits);
    if (result == PCRE2_ERROR_NOMEMORY)
        out_of_memory();
    if (result < 0)
        return false;

    const PCRE2_SIZE *offsets = pcre2_get_ovector_pointer(self->match_data);
    out->whole = group_in(line, offsets, 0);
    for (int field = 0; field < PATTERN_FIELD_COUNT; field++) {
        const size_t group = self->group_of[field];
        out->field[field] = group != 0 ? group_in(line, offsets, group) : (struct slice){};
    }

    return true;
}
