/* The line parser and its error messages. */
#include "core/base/reader.h"

#include <ctype.h>
#include <stdarg.h>
#include <string.h>

#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"

enum { QUOTE_CHARACTERS_MAX = 40, WORD_MAX = 32, TIMER_MULTIPLE_MAX = 1000 };

static bool is_blank(char c) {
    return c == ' ' || c == '\t';
}

static char last_node_letter(const struct reader *self) {
    return node_letter((uint8_t)(self->node_count - 1));
}

bool reader_has_word(const struct reader *self) {
    return self->word_start < self->length;
}

uint32_t reader_column(const struct reader *self) {
    uint32_t column = 1;
    for (size_t i = 0; i < self->word_start; i++)
        column += !text_is_continuation(self->text[i]);
    return column;
}

static bool is_expected(const struct reader *self, enum expected_kind kind) {
    for (int i = 0; i < self->expected_count; i++) {
        if (self->expected[i].kind == kind)
            return true;
    }
    return false;
}

/* Records an item expected at the current word and returns false.  Records every literal word, but
 * only the first item of each other kind. */
static bool record_expected(struct reader *self, enum expected_kind kind, const char *text) {
    if (self->failed || (kind != EXPECTED_WORD && is_expected(self, kind)))
        return false;
    /* The number of alternatives depends on the grammar, not on the input. */
    REQUIRE(self->expected_count < READER_EXPECTED_MAX);
    self->expected[self->expected_count++] = (struct expected){ kind, text };
    return false;
}

/* ---- errors ---------------------------------------------------------------------------------- */

bool reader_failf(struct reader *self, const char *format, ...) {
    if (self->failed)
        return false;

    struct text message = text_init(self->error.message, sizeof self->error.message);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&message, format, arguments);
    va_end(arguments);
    self->error.column = reader_column(self);
    self->failed = true;
    return false;
}

bool reader_fail_with(struct reader *self, const char *message) {
    return reader_failf(self, "%s", message);
}

/* Appends the text from the current word up to `end` in backquotes, truncated if long. */
static void append_quoted_input(const struct reader *self, size_t end, struct text *out) {
    size_t stop = self->word_start;
    for (int count = 0; stop < end; stop++) {
        if (!text_is_continuation(self->text[stop]) && count++ == QUOTE_CHARACTERS_MAX)
            break;
    }

    text_append_char(out, '`');
    const size_t before = out->length;
    const char *word = self->text + self->word_start;
    text_append_n(out, word, stop - self->word_start);
    if (!out->truncated)
        redact_part((struct byte_range){ self->text, self->text + self->length },
                    (struct byte_range){ word, self->text + stop }, out->data + before);
    text_append(out, stop < end ? "...`" : "`");
}

void reader_describe_expected(const struct reader *self, struct text *out) {
    const int count = self->expected_count;
    if (count > 2)
        text_append(out, "one of ");

    for (int i = 0; i < count; i++) {
        text_append_separator(out, i, count, " or ");
        const struct expected *item = &self->expected[i];
        text_appendf(out, item->kind == EXPECTED_WORD && count <= 2 ? "`%s`" : "%s", item->text);
        if (item->kind == EXPECTED_NODE)
            text_appendf(out, " (A to %c)", last_node_letter(self));
    }
}

/* Returns the expected word that the current word probably misspells, or NULL. */
static const char *suggest_word(const struct reader *self) {
    const size_t length = self->word_end - self->word_start;
    const char *word = self->text + self->word_start, *words[READER_EXPECTED_MAX];

    /* One or two letters are too few for a suggestion. */
    if (length > WORD_MAX || (length < 3 && isalnum((unsigned char)word[0])))
        return NULL;

    char typed[WORD_MAX + 1] = "";
    size_t count = 0;
    memcpy(typed, word, length);

    for (int i = 0; i < self->expected_count; i++) {
        if (self->expected[i].kind == EXPECTED_WORD)
            words[count++] = self->expected[i].text;
    }

    return text_closest_match(typed, words, count);
}

/* Diagnoses common errors in node names: lower case, a letter past the last node, or missing
 * spaces. */
static void diagnose_node_names(struct reader *self) {
    const char *word = self->text + self->word_start, last = last_node_letter(self);
    const size_t length = self->word_end - self->word_start;
    if (length == 1 && word[0] >= 'a' && word[0] <= tolower(last))
        (void)reader_failf(self, "node names are capital letters: `%c`", toupper(word[0]));
    if (length == 1 && word[0] > last && word[0] <= 'Z')
        (void)reader_failf(self, "there is no node `%c`: the nodes are A to %c", word[0], last);
    if (length < 2 || length > NODES_MAX)
        return;

    struct text separated = text_local(2 * NODES_MAX);
    for (size_t i = 0; i < length; i++) {
        if (word[i] < 'A' || word[i] > last)
            return;
        text_appendf(&separated, "%s%c", i > 0 ? " " : "", word[i]);
    }

    (void)reader_failf(self, "separate the node names with spaces: `%s`", separated.data);
}

bool reader_reject_decimal_comma(struct reader *self) {
    if (!text_has_decimal_comma(self->text + self->word_start, self->word_end - self->word_start))
        return false;

    struct text word = text_local(STATEMENT_MESSAGE_BYTES);
    append_quoted_input(self, self->word_end, &word);
    (void)reader_failf(self, "%s: " NO_DECIMAL_COMMA, word.data);
    return true;
}

bool reader_fail(struct reader *self) {
    if (self->failed)
        return false;

    /* Only reader_node() can leave the list empty. */
    if (self->expected_count == 0)
        return reader_failf(self, "expected a node, but all nodes are already listed");

    struct text expected = text_local(STATEMENT_MESSAGE_BYTES),
                word = text_local(STATEMENT_MESSAGE_BYTES);
    reader_describe_expected(self, &expected);
    if (!reader_has_word(self))
        return reader_failf(self, "unexpected end of line: expected %s", expected.data);

    append_quoted_input(self, self->word_end, &word);
    if (self->expected_count == 1 && is_expected(self, EXPECTED_END))
        return reader_failf(self, "unexpected %s: expected the end of the line", word.data);

    /* The first error wins, so try the most specific messages first. */
    if (strstr(word.data, NO_BREAK_SPACE) != NULL)
        return reader_failf(self, "%s has a no-break space (U+00A0); use a plain space", word.data);
    if (is_expected(self, EXPECTED_DURATION) || is_expected(self, EXPECTED_VALUE))
        (void)reader_reject_decimal_comma(self);
    if (is_expected(self, EXPECTED_NODE))
        diagnose_node_names(self);
    int64_t number;
    if (is_expected(self, EXPECTED_DURATION) &&
        text_parse_int(self->text + self->word_start, self->word_end - self->word_start, &number))
        return reader_failf(self, "%s %s", word.data,
                            number < 0 ? "is not a duration: it cannot be negative"
                                       : "needs a unit: " DURATION_UNITS);

    if (is_expected(self, EXPECTED_NODE) &&
        memchr(self->text + self->word_start, ',', self->word_end - self->word_start) != NULL)
        return reader_failf(self, "%s: separate nodes with spaces, not commas", word.data);

    const char *guess = suggest_word(self);
    if (guess == NULL)
        return reader_failf(self, "expected %s, not %s", expected.data, word.data);

    return reader_failf(self, "unknown word %s; did you mean `%s`? expected %s", word.data, guess,
                        expected.data);
}

/* ---- words ----------------------------------------------------------------------------------- */

/* Advances to the next word and returns true.  `|`, `>` and `>=` need no surrounding spaces. */
static bool advance(struct reader *self) {
    const char *text = self->text;
    size_t at = self->word_end;
    while (at < self->length && is_blank(text[at]))
        at++;
    size_t end = at;
    while (end < self->length && !is_blank(text[end]) && text[end] != '|' && text[end] != '>')
        end++;
    if (end == at && at < self->length)
        end += text[at] == '>' && at + 1 < self->length && text[at + 1] == '=' ? 2 : 1;

    self->word_start = at;
    self->word_end = end;
    self->expected_count = 0;
    return true;
}

/* Returns the offset of the quote that closes the one at `at`, or `length` if there is none.  A
 * backslash escapes the next character. */
static size_t closing_quote(const char *text, size_t length, size_t at) {
    size_t end = at + 1;
    while (end < length && text[end] != '"')
        end += text[end] == '\\' ? 2 : 1;
    return end < length ? end : length;
}

/* Ends the line at the first `#` from `from` on that begins a comment, and before trailing blanks.
 * A `#` inside quotes begins none.  An unclosed quote is an ordinary character. */
static void end_at_comment(struct reader *self, size_t from, bool must_stand_alone) {
    const char *text = self->text;
    const size_t length = self->line_length;
    size_t end = from < length && memchr(text + from, '#', length - from) != NULL ? from : length;
    for (bool may_close = true; end < length; end++) {
        const bool stands_alone =
            (end == 0 || is_blank(text[end - 1])) && (end + 1 == length || is_blank(text[end + 1]));
        if (text[end] == '#' && (stands_alone || !must_stand_alone))
            break;
        if (text[end] != '"' || !may_close)
            continue;

        const size_t closing = closing_quote(text, length, end);
        may_close = closing < length;
        end = may_close ? closing : end;
    }

    while (end > from && is_blank(text[end - 1]))
        end--;
    self->length = end;
}

void reader_init(struct reader *self, const char *text, size_t length, uint8_t nodes) {
    REQUIRE(nodes >= 1 && nodes <= NODES_MAX);

    *self = (struct reader){ .text = text, .node_count = nodes };

    /* Validate the whole line, including comments, so that any part of it is safe to print. */
    size_t printable = 0;
    while (printable < length && text[printable] >= ' ' && text[printable] <= '~')
        printable++;

    self->word_start = printable;
    while (self->word_start < length && !self->failed) {
        const size_t bytes = text_char_length(text + self->word_start, length - self->word_start);
        const uint32_t code = text_decode_char(text + self->word_start, bytes > 0 ? bytes : 1);
        if (bytes == 0 || code == 0)
            (void)reader_failf(self, NOT_UTF8, (unsigned char)text[self->word_start]);
        else if (code == '\r')
            (void)reader_failf(self, "a carriage return within a line; end lines with LF or CRLF");
        /* C0 controls except tab, DEL, and C1 controls. */
        else if ((code < 0x20 && code != '\t') || (code >= 0x7F && code < 0xA0))
            (void)reader_failf(self, "invalid control character: \\u%04x", code);
        else
            self->word_start += bytes;
    }

    /* After a failure, only the part before the bad character is left. */
    self->line_length = self->word_start;
    end_at_comment(self, 0, false);
    (void)advance(self);
}

bool reader_next_line(struct reader *self, struct text_lines *lines, uint8_t nodes) {
    if (!text_lines_next(lines))
        return false;

    reader_init(self, lines->line, lines->length, nodes);
    if (self->failed && text_utf8_length(lines->line, lines->length) < lines->length)
        lines->at = lines->end;
    return true;
}

void reader_begin_text(struct reader *self) {
    if (self->failed)
        return;

    end_at_comment(self, self->word_start, true);
    self->word_end = self->word_start;
    (void)advance(self);
}

bool reader_starts_with_any(const struct reader *self, const char *characters) {
    return reader_has_word(self) && strchr(characters, self->text[self->word_start]) != NULL;
}

/* Returns true if the current word equals word[0, length) and no error has occurred. */
static bool word_is(const struct reader *self, const char *word, size_t length) {
    if (self->failed || !reader_has_word(self))
        return false;

    return self->word_end - self->word_start == length &&
           memcmp(self->text + self->word_start, word, length) == 0;
}

bool reader_word_equals(const struct reader *self, const char *word) {
    return word_is(self, word, strlen(word));
}

bool reader_word(struct reader *self, const char *phrase) {
    const size_t first = strcspn(phrase, " ");
    if (!word_is(self, phrase, first))
        return record_expected(self, EXPECTED_WORD, phrase);
    (void)advance(self);
    return phrase[first] == '\0' || reader_word(self, phrase + first + 1) || reader_fail(self);
}

int reader_choice(struct reader *self, const char *const *words, int count) {
    for (int i = 0; i < count; i++) {
        if (reader_word(self, words[i]))
            return i;
    }
    return -1;
}

size_t reader_any_word(struct reader *self, const char **word) {
    const size_t length = self->word_end - self->word_start;
    if (self->failed || !reader_has_word(self))
        return 0;
    *word = self->text + self->word_start;
    (void)advance(self);
    return length;
}

bool reader_end(struct reader *self) {
    (void)record_expected(self, EXPECTED_END, "the end of the line");
    return !self->failed && (!reader_has_word(self) || reader_fail(self));
}

/* ---- values ---------------------------------------------------------------------------------- */

bool reader_node(struct reader *self, uint8_t *out) {
    if (self->failed)
        return false;

    const char name = self->word_end - self->word_start == 1 ? self->text[self->word_start] : '\0';
    if (name < 'A' || name > last_node_letter(self))
        return !set_equal(self->used_nodes, set_all(self->node_count)) &&
               record_expected(self, EXPECTED_NODE, "a node");
    const uint8_t node = (uint8_t)(name - 'A');
    if (set_has(self->used_nodes, node))
        return reader_failf(self, "`%c` is listed twice", name);

    self->used_nodes = set_with(self->used_nodes, node);
    /* Keep the first column even if the caller clears `used_nodes` for a second list. */
    if (self->node_column[node] == 0) {
        const uint32_t column = reader_column(self);
        self->node_column[node] = column < UINT16_MAX ? (uint16_t)column : UINT16_MAX;
    }

    *out = node;
    return advance(self);
}

/* Reads a duration starting `skip` bytes into the word.  A multiple of a timer ("2P") is stored in
 * thousandths. */
static bool read_duration(struct reader *self, size_t skip, bool allow_timer_units,
                          const char *description, struct duration *out) {
    struct duration duration;
    if (self->failed ||
        !text_parse_symbolic_duration(self->text + self->word_start + skip,
                                      self->word_end - self->word_start - skip, &duration) ||
        (!allow_timer_units && duration.unit != DURATION_US))
        return record_expected(self, EXPECTED_DURATION, description);

    /* Errors point at the number. */
    self->word_start += skip;
    if (duration.unit == DURATION_US && duration.amount > STATEMENT_DURATION_MAX_US)
        return reader_failf(self, "too long: expected at most 1000000s");
    if (duration.unit != DURATION_US && duration.amount > TIMER_MULTIPLE_MAX * 1000)
        return reader_failf(self, "too long: expected at most 1000 times a timer");

    *out = duration;
    return advance(self);
}

bool reader_duration(struct reader *self, int64_t *out_us) {
    struct duration duration = {};
    if (!read_duration(self, 0, false, "a duration such as 200ms or 1.5s", &duration))
        return false;
    *out_us = duration.amount;
    return true;
}

bool reader_symbolic_duration(struct reader *self, struct duration *out) {
    return read_duration(self, 0, true, "a duration such as 200ms or 1.5s", out);
}

bool reader_time(struct reader *self, struct duration *out, bool *relative) {
    *relative = reader_starts_with_any(self, "+");
    return read_duration(self, *relative, true, "a time such as 2s or +200ms", out);
}

bool reader_offset(struct reader *self, int64_t *out_us) {
    const int64_t max_us = 10000 * US_PER_DAY;
    int64_t us;
    if (self->failed ||
        !text_parse_offset(self->text + self->word_start, self->word_end - self->word_start, &us)) {
        if (!reader_reject_decimal_comma(self) && reader_starts_with_any(self, "+-.0123456789"))
            return reader_fail_with(self, "a clock step needs a sign, a number and a unit (us, ms, "
                                          "s, m, h or d), such as +1h or -90s");
        return record_expected(self, EXPECTED_VALUE, "a step such as +1h or -90s");
    }

    if (us == 0)
        return reader_fail_with(self, "a step of 0 does nothing; `resync` restores the true time");
    if (us > max_us || us < -max_us)
        return reader_fail_with(self, "step too large: expected at most 10000d");

    *out_us = us;
    return advance(self);
}

bool reader_percent(struct reader *self, uint32_t *out_ppm) {
    if (self->failed || !text_parse_percent(self->text + self->word_start,
                                            self->word_end - self->word_start, out_ppm))
        return record_expected(self, EXPECTED_VALUE, "a percentage from 0 to 100");
    return advance(self);
}

bool reader_int(struct reader *self, const char *description, int64_t min, int64_t max,
                int64_t *out) {
    int64_t value;
    if (self->failed ||
        !text_parse_int(self->text + self->word_start, self->word_end - self->word_start, &value) ||
        value < min || value > max)
        return record_expected(self, EXPECTED_VALUE, description);
    *out = value;
    return advance(self);
}

bool reader_seed(struct reader *self, uint64_t *out) {
    if (self->failed ||
        !text_parse_uint(self->text + self->word_start, self->word_end - self->word_start, out))
        return record_expected(self, EXPECTED_VALUE, "a number, decimal or 0x...");
    return advance(self);
}

bool reader_file_name(struct reader *self, char *out, size_t bytes) {
    const char *word = self->text + self->word_start;
    const size_t length = self->word_end - self->word_start;
    size_t plain = 0;
    while (plain < length && strchr("/\\%", word[plain]) == NULL)
        plain++;
    if (self->failed || length == 0 || plain < length)
        return record_expected(self, EXPECTED_VALUE, "a word without `/` or `%`");
    if (word[0] == '.')
        return reader_failf(self, "a name cannot begin with a dot");
    if (length >= bytes)
        return reader_failf(self, "the name is longer than %zu bytes", bytes - 1);

    memcpy(out, word, length);
    out[length] = '\0';
    return advance(self);
}

bool reader_identifier(struct reader *self, const char *description, char *out, size_t bytes) {
    bool is_valid = reader_starts_with_any(self, "abcdefghijklmnopqrstuvwxyz");
    for (size_t i = self->word_start; i < self->word_end; i++)
        is_valid &= strchr("abcdefghijklmnopqrstuvwxyz0123456789-_", self->text[i]) != NULL;

    return is_valid ? reader_file_name(self, out, bytes)
                    : record_expected(self, EXPECTED_VALUE, description);
}

bool reader_rest_of_line(struct reader *self, char *out, size_t bytes) {
    const char *text = self->text + self->word_start;
    const size_t length = self->length - self->word_start;
    if (self->failed || length == 0)
        return record_expected(self, EXPECTED_VALUE, "text");
    if (length >= bytes)
        return reader_failf(self, "the text is too long: expected at most %zu bytes, not %zu",
                            bytes - 1, length);
    for (size_t i = 0; i < length; i++)
        out[i] = text[i] == '\t' ? ' ' : text[i];

    out[length] = '\0';
    /* Make the rest of the line the current word, so that advance() consumes it. */
    self->word_end = self->length;
    return advance(self);
}

bool reader_json_message(struct reader *self, char *out, size_t bytes) {
    const char *text = self->text + self->word_start;
    size_t error_offset;
    if (self->failed || !reader_starts_with_any(self, "{"))
        return record_expected(self, EXPECTED_VALUE, "a message such as {\"type\":\"stand\"}");
    if (!json_validate(text, self->length - self->word_start, &error_offset)) {
        struct text rest = text_local(STATEMENT_MESSAGE_BYTES);
        self->word_start += error_offset;
        if (!reader_has_word(self))
            return reader_failf(self, "invalid JSON: unexpected end of line");
        append_quoted_input(self, self->length, &rest);
        return reader_failf(self, "invalid JSON: unexpected %s", rest.data);
    }

    const char *type = json_find(text, "type");
    if (type != NULL && json_type_of(type) == JSON_STRING && !json_string_equals(type, ""))
        return reader_rest_of_line(self, out, bytes);

    return reader_failf(self, "the message needs a \"type\", such as {\"type\":\"stand\"}");
}

bool reader_quoted(struct reader *self, char *out, size_t bytes) {
    if (self->failed || !reader_starts_with_any(self, "\""))
        return record_expected(self, EXPECTED_VALUE, "text in \"...\"");

    const size_t end = closing_quote(self->text, self->length, self->word_start);
    if (end == self->length)
        return reader_failf(self, "the text has no closing \"");

    struct text text = text_init(out, bytes);
    for (size_t at = self->word_start + 1; at < end; at++) {
        if (self->text[at] == '\\')
            at++;
        text_append_char(&text, self->text[at]);
    }

    if (text.truncated)
        return reader_failf(self, "the text is too long: at most %zu bytes", bytes - 1);
    if (text.length == 0)
        return reader_failf(self, "the text is empty");

    self->word_end = end + 1;
    return advance(self);
}

void reader_append_quoted(const char *string, struct text *out) {
    text_append(out, " \"");
    for (const char *at = string; *at != '\0'; at++) {
        if (*at == '"' || *at == '\\')
            text_append_char(out, '\\');
        text_append_char(out, *at);
    }
    text_append_char(out, '"');
}
