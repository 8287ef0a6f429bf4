/* Reads the words of a line, and explains what was expected where it failed. */
#include "core/base/reader.h"

#include <ctype.h>
#include <stdarg.h>
#include <string.h>

#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"

enum { QUOTE_CHARACTERS_MAX = 40, WORD_MAX = 32, TIMERS_COUNTED_MAX = 1000 };

static bool is_blank(char c) {
    return c == ' ' || c == '\t';
}

/* Returns the letter of the last node. */
static char last_name(const struct reader *self) {
    return node_letter((uint8_t)(self->nodes - 1));
}

bool reader_more(const struct reader *self) {
    return self->at < self->length;
}

uint32_t reader_column(const struct reader *self) {
    uint32_t column = 1;
    for (size_t i = 0; i < self->at; i++)
        column += !text_is_continuation(self->text[i]);
    return column;
}

/* Has something of this kind been noted as acceptable at the current word? */
static bool wants(const struct reader *self, enum want kind) {
    for (int i = 0; i < self->wanted_count; i++) {
        if (self->wanted[i].kind == kind)
            return true;
    }
    return false;
}

/* Notes what would have been accepted at the current word, and returns false.  Each literal word
 * is noted, but of the other kinds only the first. */
static bool note_wanted(struct reader *self, enum want kind, const char *words) {
    if (self->failed || (kind != WANT_WORD && wants(self, kind)))
        return false;
    /* The callers' grammar, not the input, decides how many choices there are at one word. */
    REQUIRE(self->wanted_count < READER_WANTED_MAX);
    self->wanted[self->wanted_count++] = (struct wanted){ kind, words };
    return false;
}

/* ---- errors ---------------------------------------------------------------------------------- */

bool reader_failf(struct reader *self, const char *format, ...) {
    if (self->failed)
        return false;

    struct text message = text_in(self->error.message, sizeof self->error.message);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&message, format, arguments);
    va_end(arguments);
    self->error.column = reader_column(self);
    self->failed = true;
    return false;
}

bool reader_fail_with(struct reader *self, const char *message) {
    return reader_failf(self, "%s", message);
}

/* Adds the text from the current word up to `end` in backquotes; a long one is cut short. */
static void quote(const struct reader *self, size_t end, struct text *out) {
    size_t stop = self->at;
    for (int count = 0; stop < end; stop++) {
        if (!text_is_continuation(self->text[stop]) && count++ == QUOTE_CHARACTERS_MAX)
            break;
    }

    text_add_char(out, '`');
    text_add_n(out, self->text + self->at, stop - self->at);
    text_add(out, stop < end ? "...`" : "`");
}

void reader_describe_wanted(const struct reader *self, struct text *out) {
    const int count = self->wanted_count;
    if (count > 2)
        text_add(out, "one of ");

    for (int i = 0; i < count; i++) {
        /* Before each item but the first comes a comma, or " or " before the last. */
        text_add_separator(out, i, count, " or ");
        const struct wanted *it = &self->wanted[i];
        text_addf(out, it->kind == WANT_WORD && count <= 2 ? "`%s`" : "%s", it->words);
        if (it->kind == WANT_NODE)
            text_addf(out, " (A to %c)", last_name(self));
    }
}

/* Returns the wanted word of which the current one is probably a misspelling, or NULL. */
static const char *guess_word(const struct reader *self) {
    const size_t length = self->end - self->at;
    const char *word = self->text + self->at, *words[READER_WANTED_MAX];

    /* one or two letters are too few to guess from */
    if (length > WORD_MAX || (length < 3 && isalnum((unsigned char)word[0])))
        return NULL;

    char typed[WORD_MAX + 1] = "";
    size_t count = 0;
    memcpy(typed, word, length);

    for (int i = 0; i < self->wanted_count; i++) {
        if (self->wanted[i].kind == WANT_WORD)
            words[count++] = self->wanted[i].words;
    }

    return text_nearest(typed, words, count);
}

/* Fails if the current word is a common mistake with node names: a small letter, a letter beyond
 * the last node, or several names without blanks. */
static void check_names(struct reader *self) {
    const char *word = self->text + self->at, last = last_name(self);
    const size_t length = self->end - self->at;
    if (length == 1 && word[0] >= 'a' && word[0] <= tolower(last))
        (void)reader_failf(self, "node names are capital letters: `%c`", toupper(word[0]));
    if (length == 1 && word[0] > last && word[0] <= 'Z')
        (void)reader_failf(self, "there is no node `%c`: the nodes are A to %c", word[0], last);
    if (length < 2 || length > NODES_MAX)
        return;

    struct text apart = text_local(2 * NODES_MAX);
    for (size_t i = 0; i < length; i++) {
        if (word[i] < 'A' || word[i] > last)
            return;
        text_addf(&apart, "%s%c", i > 0 ? " " : "", word[i]);
    }

    (void)reader_failf(self, "separate the names: `%s`", apart.data);
}

bool reader_fail(struct reader *self) {
    if (self->failed)
        return false;

    /* only reader_node() can leave the list empty */
    if (self->wanted_count == 0)
        return reader_failf(self, "expected a node, but all are named already");

    struct text wanted = text_local(STATEMENT_MESSAGE_BYTES),
                word = text_local(STATEMENT_MESSAGE_BYTES);
    reader_describe_wanted(self, &wanted);
    if (!reader_more(self))
        return reader_failf(self, "the line ends here, but expected %s", wanted.data);

    quote(self, self->end, &word);
    if (self->wanted_count == 1 && wants(self, WANT_END))
        return reader_failf(self, "unexpected %s: expected the end of the line", word.data);

    /* the first failure counts, so the most specific message comes first */
    if (wants(self, WANT_NODE))
        check_names(self);
    int64_t number;
    /* A bare number where a duration is wanted lacks its unit. */
    if (wants(self, WANT_DURATION) &&
        text_parse_int(self->text + self->at, self->end - self->at, &number))
        return reader_failf(self, "%s %s", word.data,
                            number < 0 ? "is not a duration: it cannot be negative"
                                       : "needs a unit: us, ms, s or m");

    if (wants(self, WANT_NODE) && memchr(self->text + self->at, ',', self->end - self->at) != NULL)
        return reader_failf(self, "%s: separate nodes with spaces, not commas", word.data);

    const char *guess = guess_word(self);
    if (guess == NULL)
        return reader_failf(self, "expected %s, not %s", wanted.data, word.data);

    return reader_failf(self, "unknown word %s; did you mean `%s`? expected %s", word.data, guess,
                        wanted.data);
}

/* ---- words ----------------------------------------------------------------------------------- */

/* Moves on to the next word, and returns true.  `|`, `>` and `>=` need no blanks around them. */
static bool advance(struct reader *self) {
    const char *text = self->text;
    size_t at = self->end;
    while (at < self->length && is_blank(text[at]))
        at++;
    size_t end = at;
    while (end < self->length && !is_blank(text[end]) && text[end] != '|' && text[end] != '>')
        end++;
    /* The word is empty only at `|` or `>`, which is then a word itself, as is `>=`. */
    if (end == at && at < self->length)
        end += text[at] == '>' && at + 1 < self->length && text[at + 1] == '=' ? 2 : 1;

    self->at = at;
    self->end = end;
    self->wanted_count = 0;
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

void reader_init(struct reader *self, const char *text, size_t length, uint8_t nodes) {
    REQUIRE(nodes >= 1 && nodes <= NODES_MAX);

    *self = (struct reader){ .text = text, .nodes = nodes };

    /* Check the whole line first, comments too, so that any part of it is safe to print. */
    size_t printable = 0;
    while (printable < length && text[printable] >= ' ' && text[printable] <= '~')
        printable++;

    self->at = printable;
    while (self->at < length && !self->failed) {
        const size_t bytes = text_character(text + self->at, length - self->at);
        const uint32_t code = text_code(text + self->at, bytes > 0 ? bytes : 1);
        if (bytes == 0)
            (void)reader_failf(self, "not UTF-8: byte 0x%02x", (unsigned char)text[self->at]);
        /* These are the control characters of ASCII except the tab, and those of Latin-1. */
        else if ((code < 0x20 && code != '\t') || (code >= 0x7F && code < 0xA0))
            (void)reader_failf(self, "a control character: \\u%04x", code);
        else
            self->at += bytes;
    }

    /* After a failure, only the part before the bad character is left. */
    length = self->at;

    /* `#` begins a comment, except within a quotation.  A quote that is never closed begins
     * none. */
    size_t end = length > 0 && memchr(text, '#', length) != NULL ? 0 : length;
    for (; end < length && text[end] != '#'; end++) {
        const size_t closing = text[end] == '"' ? closing_quote(text, length, end) : length;
        if (closing < length)
            end = closing;
    }

    while (end > 0 && is_blank(text[end - 1]))
        end--;
    self->length = end;
    (void)advance(self);
}

bool reader_starts(const struct reader *self, const char *characters) {
    return reader_more(self) && strchr(characters, self->text[self->at]) != NULL;
}

/* Is the current word exactly word[0, length)?  Never after a failure. */
static bool word_is(const struct reader *self, const char *word, size_t length) {
    if (self->failed || !reader_more(self))
        return false;

    return self->end - self->at == length && memcmp(self->text + self->at, word, length) == 0;
}

bool reader_is(const struct reader *self, const char *word) {
    return word_is(self, word, strlen(word));
}

bool reader_word(struct reader *self, const char *words) {
    const size_t first = strcspn(words, " ");
    if (!word_is(self, words, first))
        return note_wanted(self, WANT_WORD, words);
    (void)advance(self);
    return words[first] == '\0' || reader_word(self, words + first + 1) || reader_fail(self);
}

int reader_choice(struct reader *self, const char *const *words, int count) {
    for (int i = 0; i < count; i++) {
        if (reader_word(self, words[i]))
            return i;
    }
    return -1;
}

size_t reader_any(struct reader *self, const char **word) {
    const size_t length = self->end - self->at;
    if (self->failed || !reader_more(self))
        return 0;
    *word = self->text + self->at;
    (void)advance(self);
    return length;
}

bool reader_end(struct reader *self) {
    (void)note_wanted(self, WANT_END, "the end of the line");
    return !self->failed && (!reader_more(self) || reader_fail(self));
}

/* ---- values ---------------------------------------------------------------------------------- */

bool reader_node(struct reader *self, uint8_t *out) {
    if (self->failed)
        return false;

    const char name = self->end - self->at == 1 ? self->text[self->at] : '\0';
    if (name < 'A' || name > last_name(self))
        return !set_equal(self->named, set_all(self->nodes)) &&
               note_wanted(self, WANT_NODE, "a node");
    const uint8_t node = (uint8_t)(name - 'A');
    if (set_has(self->named, node))
        return reader_failf(self, "`%c` is named twice", name);

    self->named = set_with(self->named, node);
    /* The caller may empty `named` for another list on the same line; the first column stays. */
    if (self->column[node] == 0) {
        const uint32_t column = reader_column(self);
        self->column[node] = column < UINT16_MAX ? (uint16_t)column : UINT16_MAX;
    }

    *out = node;
    return advance(self);
}

/* Reads a duration that begins `skip` bytes into the word.  If `counted`, its unit may be a
 * timer of the protocol ("2P"), and then its amount is in thousandths.  `what` names it in
 * messages. */
static bool read_duration(struct reader *self, size_t skip, bool counted, const char *what,
                          struct duration *out) {
    struct duration duration;
    if (self->failed ||
        !text_parse_counted(self->text + self->at + skip, self->end - self->at - skip, &duration) ||
        (!counted && duration.unit != DURATION_US))
        return note_wanted(self, WANT_DURATION, what);

    /* Errors point at the number, behind what is skipped. */
    self->at += skip;
    if (duration.unit == DURATION_US && duration.amount > STATEMENT_DURATION_MAX_US)
        return reader_failf(self, "too long: expected at most 1000000s");
    if (duration.unit != DURATION_US && duration.amount > TIMERS_COUNTED_MAX * 1000)
        return reader_failf(self, "too long: expected at most 1000 of a timer");

    *out = duration;
    return advance(self);
}

bool reader_duration(struct reader *self, int64_t *out_us) {
    struct duration duration = { 0 };
    if (!read_duration(self, 0, false, "a duration such as 200ms or 1.5s", &duration))
        return false;
    *out_us = duration.amount;
    return true;
}

bool reader_counted(struct reader *self, struct duration *out) {
    return read_duration(self, 0, true, "a duration such as 200ms or 1.5s", out);
}

bool reader_time(struct reader *self, struct duration *out, bool *relative) {
    *relative = reader_starts(self, "+");
    /* A plus sign is the one byte to skip. */
    return read_duration(self, *relative, true, "a time such as 2s or +200ms", out);
}

bool reader_offset(struct reader *self, int64_t *out_us) {
    const int64_t max_us = 10000 * US_PER_DAY;
    int64_t us;
    if (self->failed || !text_parse_offset(self->text + self->at, self->end - self->at, &us)) {
        if (!self->failed && reader_starts(self, "+-.0123456789"))
            return reader_fail_with(self, "a step has a sign, a number and a unit (us, ms, s, m, "
                                          "h or d), such as +1h or -90s");
        return note_wanted(self, WANT_VALUE, "a step such as +1h or -90s");
    }

    if (us == 0)
        return reader_fail_with(self, "a step of 0 does nothing; `resync` restores the true time");
    if (us > max_us || us < -max_us)
        return reader_fail_with(self, "too far: expected at most 10000d");

    *out_us = us;
    return advance(self);
}

bool reader_percent(struct reader *self, uint32_t *out_ppm) {
    if (self->failed || !text_parse_percent(self->text + self->at, self->end - self->at, out_ppm))
        return note_wanted(self, WANT_VALUE, "a percentage from 0 to 100");
    return advance(self);
}

bool reader_int(struct reader *self, const char *what, int64_t min, int64_t max, int64_t *out) {
    int64_t value;
    if (self->failed || !text_parse_int(self->text + self->at, self->end - self->at, &value) ||
        value < min || value > max)
        return note_wanted(self, WANT_VALUE, what);
    *out = value;
    return advance(self);
}

bool reader_seed(struct reader *self, uint64_t *out) {
    if (self->failed || !text_parse_uint(self->text + self->at, self->end - self->at, out))
        return note_wanted(self, WANT_VALUE, "a number, decimal or 0x...");
    return advance(self);
}

bool reader_name(struct reader *self, char *out, size_t bytes) {
    const char *word = self->text + self->at;
    const size_t length = self->end - self->at;
    size_t plain = 0;
    while (plain < length && strchr("/\\%", word[plain]) == NULL)
        plain++;
    if (self->failed || length == 0 || plain < length)
        return note_wanted(self, WANT_VALUE, "a word without `/` or `%`");
    if (word[0] == '.')
        return reader_failf(self, "a name cannot begin with a dot");
    if (length >= bytes)
        return reader_failf(self, "the name is too long");

    memcpy(out, word, length);
    out[length] = '\0';
    return advance(self);
}

bool reader_identifier(struct reader *self, const char *what, char *out, size_t bytes) {
    bool fits = reader_starts(self, "abcdefghijklmnopqrstuvwxyz");
    for (size_t i = self->at; i < self->end; i++)
        fits &= strchr("abcdefghijklmnopqrstuvwxyz0123456789-_", self->text[i]) != NULL;

    return fits ? reader_name(self, out, bytes) : note_wanted(self, WANT_VALUE, what);
}

bool reader_text(struct reader *self, char *out, size_t bytes) {
    const char *text = self->text + self->at;
    const size_t length = self->length - self->at;
    if (self->failed || length == 0)
        return note_wanted(self, WANT_VALUE, "a text");
    if (length >= bytes)
        return reader_failf(self, "the text is too long: expected at most %zu bytes, not %zu",
                            bytes - 1, length);
    for (size_t i = 0; i < length; i++)
        out[i] = text[i] == '\t' ? ' ' : text[i];

    out[length] = '\0';
    /* Make the rest of the line the current word, so that advance() consumes it. */
    self->end = self->length;
    return advance(self);
}

bool reader_object(struct reader *self, char *out, size_t bytes) {
    const char *text = self->text + self->at;
    size_t wrong;
    if (self->failed || !reader_starts(self, "{"))
        return note_wanted(self, WANT_VALUE, "a message such as {\"type\":\"stand\"}");
    /* On failure, `wrong` is the offset of the first bad byte, at which the error then points. */
    if (!json_check(text, self->length - self->at, &wrong)) {
        struct text rest = text_local(STATEMENT_MESSAGE_BYTES);
        self->at += wrong;
        if (!reader_more(self))
            return reader_failf(self, "this is not JSON: it ends too early");
        quote(self, self->length, &rest);
        return reader_failf(self, "this is not JSON: unexpected %s", rest.data);
    }

    const char *type = json_find(text, "type");
    if (type != NULL && json_type_of(type) == JSON_STRING && !json_string_is(type, ""))
        return reader_text(self, out, bytes);

    return reader_failf(self, "the message needs a \"type\", such as {\"type\":\"stand\"}");
}

bool reader_quoted(struct reader *self, char *out, size_t bytes) {
    if (self->failed || !reader_starts(self, "\""))
        return note_wanted(self, WANT_VALUE, "a text in \"...\"");

    const size_t end = closing_quote(self->text, self->length, self->at);
    if (end == self->length)
        return reader_failf(self, "the text has no closing \"");

    struct text text = text_in(out, bytes);
    for (size_t at = self->at + 1; at < end; at++) {
        if (self->text[at] == '\\')
            at++;
        text_add_char(&text, self->text[at]);
    }

    if (text.cut)
        return reader_failf(self, "the text is too long: at most %zu bytes", bytes - 1);
    if (text.length == 0)
        return reader_failf(self, "the text is empty");

    self->end = end + 1;
    return advance(self);
}

void reader_print_quoted(const char *string, struct text *out) {
    text_add(out, " \"");
    for (const char *at = string; *at != '\0'; at++) {
        if (*at == '"' || *at == '\\')
            text_add_char(out, '\\');
        text_add_char(out, *at);
    }
    text_add_char(out, '"');
}
