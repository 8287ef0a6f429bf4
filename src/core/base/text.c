/* Building, escaping and parsing text in fixed buffers. */
#define _XOPEN_SOURCE 700 /* for wcwidth() */
#include "core/base/text.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/require.h"
#include "core/base/time.h"

static size_t min_size(size_t a, size_t b) {
    return a < b ? a : b;
}

struct text text_init(char *buffer, size_t bytes) {
    REQUIRE(bytes >= 1);
    buffer[0] = '\0';
    return (struct text){ .data = buffer, .capacity = bytes };
}

struct text text_init_exact(char *buffer, size_t bytes) {
    struct text text = text_init(buffer, bytes);
    text.is_exact = true;
    return text;
}

/* Ends a text that has filled its buffer and still does not fit. */
static void overflow(struct text *self) {
    static const char mark[] = "...";
    self->truncated = true;
    self->length = 0;
    if (!self->is_exact) {
        redact_in_place(self->data, self->capacity - 1); /* before the mark hides a part */
        const size_t dots = min_size(sizeof mark, self->capacity) - 1;
        self->length = self->capacity - 1 - dots;
        while (self->length > 0 && text_is_continuation(self->data[self->length]))
            self->length--;
        memcpy(self->data + self->length, mark, dots);
        self->length += dots;
    }

    self->data[self->length] = '\0';
}

void text_append_n(struct text *self, const char *string, size_t length) {
    if (self->truncated || length == 0)
        return;

    const size_t fitting = min_size(length, self->capacity - 1 - self->length);
    memmove(self->data + self->length, string, fitting);
    self->length += fitting;
    self->data[self->length] = '\0';
    if (fitting < length) {
        /* What is left of a secret might not be recognized later. */
        redact_part((struct byte_range){ string, string + length },
                    (struct byte_range){ string, string + fitting },
                    self->data + self->length - fitting);
        overflow(self);
    }
}

void text_append_with_stars(struct text *self, const char *string, size_t length,
                            void (*append)(struct text *, const char *, size_t)) {
    if (self->truncated)
        return;

    const char *at = string;
    struct redaction secrets = redaction_begin(string, length);
    for (struct byte_range secret; !self->truncated && redaction_next(&secrets, &secret);) {
        append(self, at, (size_t)(secret.begin - at));
        for (at = secret.begin; at < secret.end; at++)
            text_append_char(self, '*');
    }

    append(self, at, length - (size_t)(at - string));
}

void text_append_redacted(struct text *self, const char *string, size_t length) {
    text_append_with_stars(self, string, length, text_append_n);
}

void text_append(struct text *self, const char *string) {
    text_append_n(self, string, strlen(string));
}

void text_append_char(struct text *self, char c) {
    if (self->truncated)
        return;

    if (self->length + 1 < self->capacity) {
        self->data[self->length++] = c;
        self->data[self->length] = '\0';
    } else {
        overflow(self);
    }
}

void text_append_spaces(struct text *self, int count) {
    for (int i = 0; i < count; i++)
        text_append_char(self, ' ');
}

void text_append_codepoint(struct text *self, uint32_t code) {
    static const unsigned char lead[] = { 0x00, 0xc0, 0xe0, 0xf0 };
    const int continuation_bytes = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    text_append_char(self, (char)(lead[continuation_bytes] | code >> 6 * continuation_bytes));
    for (int i = continuation_bytes - 1; i >= 0; i--)
        text_append_char(self, (char)(0x80u | (code >> 6 * i & 0x3fu)));
}

void text_copy(char *out, size_t bytes, const char *string) {
    struct text text = text_init(out, bytes);
    text_append(&text, string);
}

bool text_copy_exact(char *out, size_t bytes, const char *string) {
    return text_format_exact(out, bytes, "%s", string);
}

/* ---- untrusted text ---- */

bool text_is_unprintable(uint32_t code) {
    static const uint32_t unprintable[][2] = {
        { 0x00, 0x1f },     { 0x7f, 0x9f },       /* controls */
        { 0xad, 0xad },     { 0x61c, 0x61c },     /* soft hyphen, Arabic letter mark */
        { 0x180e, 0x180e }, { 0x200b, 0x200b },   /* zero-width spaces, but not the joiners */
        { 0x200e, 0x200f },                       /* direction marks */
        { 0x2028, 0x202e }, { 0x2060, 0x206f },   /* line separators, bidi controls */
        { 0xfeff, 0xfeff }, { 0xfff9, 0xfffb },   /* byte order mark, annotations */
        { 0xfffe, 0xffff }, { 0xe0000, 0xe0fff }, /* noncharacters, tags */
    };

    for (size_t i = 0; i < COUNT_OF(unprintable); i++) {
        if (code >= unprintable[i][0] && code <= unprintable[i][1])
            return true;
    }

    return false;
}

/* Decodes the first code point of string[0, length).  An invalid byte counts as an unprintable
 * U+FFFD.  Decoding stops at a NUL, so `length` may be SIZE_MAX for a terminated string. */
static uint32_t next_codepoint(const char *string, size_t length, size_t *bytes,
                               bool *unprintable) {
    *bytes = text_char_length(string, length);
    const uint32_t code = *bytes > 0 ? text_decode_char(string, *bytes) : 0xfffd;
    *unprintable = *bytes == 0 || text_is_unprintable(code);
    if (*bytes == 0)
        *bytes = 1;
    return code;
}

/* Like text_append_escaped_char(), but reads at most `length` bytes. */
static size_t append_escaped_char(struct text *self, const char *string, size_t length) {
    size_t bytes;
    bool unprintable;
    if (*string >= 0x20 && *string < 0x7f) {
        text_append_char(self, *string);
        return 1;
    }

    uint32_t code = next_codepoint(string, length, &bytes, &unprintable);
    if (!unprintable) {
        text_append_n(self, string, bytes);
        return bytes;
    }

    if (code > 0xffff) { /* a UTF-16 surrogate pair, as in JSON */
        /* Simplified from 0xd800 + ((code - 0x10000) >> 10). */
        text_appendf(self, "\\u%04x", 0xd7c0 + (code >> 10));
        code = 0xdc00 | (code & 0x3ffu);
    }

    text_appendf(self, "\\u%04x", code);
    return bytes;
}

size_t text_append_escaped_char(struct text *self, const char *string) {
    return append_escaped_char(self, string, SIZE_MAX);
}

static bool needs_quotes(const char *word) {
    for (; *word != '\0'; word++) {
        if (!isalnum((unsigned char)*word) && strchr("+,-./:%=@_", *word) == NULL)
            return true;
    }
    return false;
}

void text_append_shell_word(struct text *self, const char *word) {
    bool unprintable = false;
    for (size_t at = 0, bytes; word[at] != '\0' && !unprintable; at += bytes)
        (void)next_codepoint(word + at, SIZE_MAX, &bytes, &unprintable);
    if (!unprintable) {
        text_append_posix_quoted(self, word);
        return;
    }

    text_append(self, "$'");
    for (size_t bytes; *word != '\0'; word += bytes) {
        (void)next_codepoint(word, SIZE_MAX, &bytes, &unprintable);
        if (*word == '\'' || *word == '\\')
            text_append_char(self, '\\');
        if (!unprintable)
            text_append_n(self, word, bytes);
        for (size_t i = 0; unprintable && i < bytes; i++)
            text_appendf(self, "\\x%02x", (unsigned char)word[i]);
    }

    text_append_char(self, '\'');
}

void text_append_shell_path(struct text *self, const char *path) {
    /* A lone "-" stands for stdin or stdout. */
    if (path[0] == '-' && path[1] != '\0')
        text_append(self, "./");
    text_append_shell_word(self, path);
}

void text_append_posix_quoted(struct text *self, const char *argument) {
    const bool quotes = *argument == '\0' || needs_quotes(argument);
    if (quotes)
        text_append_char(self, '\'');

    for (; *argument != '\0'; argument++) {
        if (*argument == '\'')
            text_append(self, "'\\''");
        else
            text_append_char(self, *argument);
    }

    if (quotes)
        text_append_char(self, '\'');
}

const char *text_read_shell_word(const char *command, struct text *out, bool *is_literal) {
    const char *at = command + strspn(command, " \t\n");
    char quote = '\0';
    for (; *at != '\0' && (quote != '\0' || strchr(" \t\n", *at) == NULL); at++) {
        if (*at == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*at == '\'' || *at == '"')) {
            quote = *at;
        } else if (*at == '\\' && at[1] != '\0' &&
                   (quote == '\0' || (quote == '"' && strchr("$`\"\\", at[1]) != NULL))) {
            text_append_char(out, *++at);
        } else {
            const char *special = quote == '\0' ? "$`=(){};&|<>*?[~!#" : quote == '"' ? "$`" : "";
            *is_literal &= strchr(special, *at) == NULL;
            text_append_char(out, *at);
        }
    }

    *is_literal &= quote == '\0';
    return at;
}

/* Returns the display width of the first character after escaping, and sets *bytes to its length.
 * An escape takes 6 columns and a surrogate pair 12. */
static int next_columns(const char *string, size_t *bytes) {
    bool unprintable;
    *bytes = 1;
    if (*string >= 0x20 && *string < 0x7f)
        return 1;

    const uint32_t code = next_codepoint(string, SIZE_MAX, bytes, &unprintable);
    if (unprintable)
        return code > 0xffff ? 12 : 6;

    const int columns = wcwidth((wchar_t)code);
    return columns < 0 ? 1 : columns;
}

int text_columns(const char *string) {
    int columns = 0;
    for (size_t bytes; *string != '\0'; string += bytes)
        columns += next_columns(string, &bytes);
    return columns;
}

size_t text_fitting_length(const char *string, int columns) {
    size_t length = 0;
    for (size_t bytes; string[length] != '\0'; length += bytes) {
        columns -= next_columns(string + length, &bytes);
        if (columns < 0)
            break;
    }

    return length;
}

size_t text_fitting_words_length(const char *text, int columns) {
    const size_t fitting = text_fitting_length(text, columns > 0 ? columns : 0);
    if (text[fitting] == '\0')
        return fitting;

    /* Find the last space that fits, and the last space outside backquotes. */
    size_t last = 0, last_outside = 0;
    bool in_code = false;
    for (size_t i = 0; i <= fitting; i++) {
        if (text[i] == '`')
            in_code = !in_code;
        if (i == 0 || text[i] != ' ' || text[i - 1] == ' ')
            continue;

        last = i;
        if (!in_code)
            last_outside = i;
    }

    /* Avoid breaking inside backquotes, unless over half of the line would be empty. */
    if (last_outside > fitting / 2)
        return last_outside;
    return last > 0 ? last : fitting + strcspn(text + fitting, " ");
}

/* ---- formatting ---- */

/* One conversion of a printf format, with the values of its `*` filled in. */
struct conversion {
    char flags[8];    /* each at most once, and without '-' */
    int width;        /* negative: pad on the right */
    int precision;    /* negative: none */
    char modifier[3]; /* such as "ll" */
    char letter;
};

/* Reads the digits at *at, or the argument for a `*`. */
static int read_count(const char **at, va_list *arguments) {
    if (**at == '*') {
        ++*at;
        return va_arg(*arguments, int);
    }

    int count = 0;
    while (isdigit((unsigned char)**at))
        count = 10 * count + (*(*at)++ - '0');
    return count;
}

/* Parses the conversion after a '%', and returns the rest of the format. */
static const char *parse_conversion(const char *at, va_list *arguments, struct conversion *out) {
    *out = (struct conversion){ .precision = -1 };
    bool is_left = false;
    for (; *at == '-' || *at == '0' || *at == '+' || *at == ' ' || *at == '#'; at++) {
        if (*at == '-')
            is_left = true;
        else if (strchr(out->flags, *at) == NULL)
            out->flags[strlen(out->flags)] = *at;
    }

    out->width = read_count(&at, arguments);
    if (is_left)
        out->width = -abs(out->width);
    if (*at == '.') {
        at++;
        out->precision = read_count(&at, arguments);
    }

    for (size_t i = 0; i < 2 && *at != '\0' && strchr("hljztL", *at) != NULL; i++)
        out->modifier[i] = *at++;
    out->letter = *at;
    return at + 1;
}

static void append_escaped(struct text *self, const char *string, size_t length) {
    for (size_t at = 0; at < length;)
        at += append_escaped_char(self, string + at, length - at);
}

/* Appends `length` bytes for %s or %c.  The padding ignores what escaping adds. */
static void append_string(struct text *self, int width, const char *string, size_t length) {
    const int padding = length < (size_t)abs(width) ? abs(width) - (int)length : 0;
    text_append_spaces(self, width > 0 ? padding : 0);
    text_append_with_stars(self, string, length, append_escaped);
    text_append_spaces(self, width < 0 ? padding : 0);
}

/* Appends what the C library prints. */
static void __attribute__((format(printf, 2, 0)))
append_printed(struct text *self, const char *format, va_list arguments) {
    if (self->truncated)
        return;

    const size_t space = self->capacity - self->length;
    const int length = vsnprintf(self->data + self->length, space, format, arguments);
    REQUIRE(length >= 0);
    if ((size_t)length < space)
        self->length += (size_t)length;
    else
        overflow(self);
}

/* Appends a number.  The arguments are the width, the precision, and a value of the type that
 * `modifier` names. */
static void append_number(struct text *self, const struct conversion *spec, const char *modifier,
                          ...) {
    struct text format = text_local(16);
    text_append_char(&format, '%');
    text_append(&format, spec->flags);
    text_append(&format, "*.*");
    text_append(&format, modifier);
    text_append_char(&format, spec->letter);

    va_list arguments;
    va_start(arguments, modifier);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    append_printed(self, format.data, arguments);
#pragma GCC diagnostic pop
    va_end(arguments);
}

/* Fetches an integer of the type that the conversion names, and appends it. */
static void append_integer(struct text *self, const struct conversion *spec, va_list *arguments) {
#define APPEND(type)                                                                               \
    append_number(self, spec, spec->modifier, spec->width, spec->precision,                        \
                  va_arg(*arguments, type))
    /* A signed type and its unsigned counterpart are passed alike; so are char, short and int. */
    if (spec->modifier[0] == 'l' && spec->modifier[1] == 'l')
        APPEND(long long);
    else if (spec->modifier[0] == 'l')
        APPEND(long);
    else if (spec->modifier[0] == 'j')
        APPEND(intmax_t);
    else if (spec->modifier[0] == 'z')
        APPEND(size_t);
    else if (spec->modifier[0] == 't')
        APPEND(ptrdiff_t);
    else
        APPEND(int);
#undef APPEND
}

static void append_conversion(struct text *self, const struct conversion *spec,
                              va_list *arguments) {
    const bool is_plain = spec->modifier[0] == '\0';
    REQUIRE(spec->letter != '\0');
    if (spec->letter == 's' && is_plain) {
        const char *string = va_arg(*arguments, const char *);
        if (string == NULL)
            string = "(null)";
        /* With a precision, the string need not be terminated. */
        size_t length = spec->precision < 0 ? strlen(string) : 0;
        while ((int)length < spec->precision && string[length] != '\0')
            length++;
        append_string(self, spec->width, string, length);
    } else if (strchr("diuxXo", spec->letter) != NULL) {
        append_integer(self, spec, arguments);
    } else if (spec->letter == 'c' && is_plain) {
        const char c = (char)va_arg(*arguments, int);
        append_string(self, spec->width, &c, 1);
    } else if (spec->letter == '%') {
        text_append_char(self, '%');
    } else if (spec->letter == 'p') {
        append_number(self, spec, "", spec->width, -1, va_arg(*arguments, void *));
    } else {
        REQUIRE(strchr("fFeEgGaA", spec->letter) != NULL);
        if (spec->modifier[0] == 'L')
            append_number(self, spec, "L", spec->width, spec->precision,
                          va_arg(*arguments, long double));
        else
            append_number(self, spec, "", spec->width, spec->precision, va_arg(*arguments, double));
    }
}

void text_vappendf(struct text *self, const char *format, va_list arguments) {
    if (self->is_exact) {
        append_printed(self, format, arguments);
        return;
    }

    va_list rest; /* a copy, because a va_list parameter has no portable address */
    va_copy(rest, arguments);
    for (const char *percent; (percent = strchr(format, '%')) != NULL;) {
        struct conversion spec;
        text_append_n(self, format, (size_t)(percent - format));
        format = parse_conversion(percent + 1, &rest, &spec);
        append_conversion(self, &spec, &rest);
    }

    text_append(self, format);
    va_end(rest);
}

void text_append_padded(struct text *self, const char *string, int columns) {
    const int padding = abs(columns) - text_columns(string);
    text_append_spaces(self, columns > 0 ? padding : 0);
    text_append_with_stars(self, string, strlen(string), append_escaped);
    text_append_spaces(self, columns < 0 ? padding : 0);
}

bool text_format_exact(char *out, size_t bytes, const char *format, ...) {
    struct text text = text_init_exact(out, bytes);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    if (text.truncated)
        errno = ENAMETOOLONG;
    return !text.truncated;
}

char *text_format(char *out, size_t bytes, const char *format, ...) {
    struct text text = text_init(out, bytes);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    return out;
}

void text_appendf(struct text *self, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(self, format, arguments);
    va_end(arguments);
}

/* ---- numbers, times, names ------------------------------------------------------------- */

void text_append_int(struct text *self, int64_t value) {
    /* This is faster than text_appendf(), and traces consist mostly of numbers. */
    char digits[20];
    size_t count = 0;
    if (value < 0)
        text_append_char(self, '-');

    do {
        digits[count++] = (char)('0' + llabs(value % 10));
        value /= 10;
    } while (value != 0);

    while (count > 0)
        text_append_char(self, digits[--count]);
}

struct short_text short_decimal(int64_t value, int64_t unit) {
    int digits = 0;
    int64_t fraction = value % unit;
    if (fraction == 0)
        return short_format("%" PRId64, value / unit);

    for (int64_t rest = unit; rest > 1; rest /= 10)
        digits++;
    for (; fraction % 10 == 0; fraction /= 10)
        digits--;
    return short_format("%" PRId64 ".%0*" PRId64, value / unit, digits, fraction);
}

void text_append_separator(struct text *self, int index, int count, const char *last) {
    if (index > 0)
        text_append(self, index + 1 == count ? last : ", ");
}

/* Joins node letters with `between`, using `last` as the final separator. */
static struct short_text join_nodes(struct node_set set, const char *between, const char *last) {
    struct short_text out;
    struct text text = text_init(out.data, sizeof out.data);
    for (uint8_t node = set_first(set); node != NODE_NONE; node = set_first(set)) {
        set = set_without(set, node);
        if (text.length > 0)
            text_append(&text, set_is_empty(set) ? last : between);
        text_append_char(&text, node_letter(node));
    }

    return out;
}

struct short_text short_letters(struct node_set set) {
    return join_nodes(set, "", "");
}

struct short_text short_set(struct node_set set) {
    return set_is_empty(set) ? short_format("nobody") : join_nodes(set, " ", " ");
}

struct short_text short_names(struct node_set set) {
    return set_is_empty(set) ? short_format("nobody") : join_nodes(set, ", ", " and ");
}

/* Duration units.  `scale` converts to microseconds, or to thousandths of a protocol timer.  The
 * first rows follow the order of enum duration_unit. */
static const struct {
    const char *name;
    int64_t scale;
    enum duration_unit unit;
} units[] = {
    { "us", 1, DURATION_US },
    { "d", 1000, DURATION_HOP },
    { "TH", 1000, DURATION_HOP_TIMEOUT },
    { "H", 1000, DURATION_HEARTBEAT },
    { "L", 1000, DURATION_LEASE },
    { "P", 1000, DURATION_VOTE_TIMEOUT },
    { "E", 1000, DURATION_PRE_VOTE_INTERVAL },
    { "R", 1000, DURATION_RING },
    { "ms", US_PER_MS, DURATION_US },
    { "s", US_PER_S, DURATION_US },
    { "m", 60 * US_PER_S, DURATION_US },
    { "h", 3600 * US_PER_S, DURATION_US },
};

/* Clock offset units, largest first.  Here "d" is a day, not a hop. */
static const struct {
    const char *name;
    int64_t us;
} offset_units[] = {
    { "d", US_PER_DAY }, { "h", 3600 * US_PER_S }, { "m", 60 * US_PER_S },
    { "s", US_PER_S },   { "ms", US_PER_MS },      { "us", 1 },
};

struct short_text short_offset_size(int64_t us) {
    size_t i = 0;
    while (us % offset_units[i].us != 0)
        i++;
    return short_format("%lld%s", llabs(us / offset_units[i].us), offset_units[i].name);
}

struct short_text short_offset(int64_t us) {
    return short_format("%s%s", us < 0 ? "-" : "+", short_offset_size(us).data);
}

struct short_text short_duration(int64_t us) {
    if (us % US_PER_S == 0)
        return short_format("%llds", (long long)(us / US_PER_S));
    if (us % US_PER_MS == 0)
        return short_format("%lldms", (long long)(us / US_PER_MS));
    return short_format("%lldus", (long long)us);
}

struct short_text short_symbolic_duration(struct duration duration) {
    if (duration.unit == DURATION_US)
        return short_duration(duration.amount);
    return short_format("%s%s", short_decimal(duration.amount, 1000).data,
                        units[duration.unit].name);
}

struct short_text short_count(uint64_t count) {
    struct short_text out;
    struct text digits = text_local(24), text = text_init(out.data, sizeof out.data);
    text_appendf(&digits, "%" PRIu64, count);

    for (size_t i = 0; i < digits.length; i++) {
        if (i > 0 && (digits.length - i) % 3 == 0)
            text_append_char(&text, ',');
        text_append_char(&text, digits.data[i]);
    }

    return out;
}

struct short_text short_seconds(int64_t us) {
    /* Round half up to tenths of a second. */
    const int64_t tenths = (us / (50 * US_PER_MS) + 1) / 2;
    return short_format("%lld.%d s", (long long)(tenths / 10), (int)(tenths % 10));
}

struct short_text short_whole_seconds(int64_t us) {
    return short_format("%lld s", (long long)((us / (US_PER_S / 2) + 1) / 2));
}

struct short_text short_format(const char *format, ...) {
    struct short_text out;
    struct text text = text_init(out.data, sizeof out.data);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    return out;
}

struct short_text short_time(int64_t us) {
    if (us == TIME_DISTANT_PAST || us == TIME_NEVER)
        return short_format("-");

    const char *sign = us < 0 ? "-" : "";
    const long long size = llabs(us), ms = size / US_PER_MS;
    if (ms >= 1000)
        return short_format("%s%lld.%02lld s", sign, ms / 1000, ms % 1000 / 10);
    if (ms >= 10)
        return short_format("%s%lld ms", sign, ms);

    return short_format("%s%lld.%lld ms", sign, ms, size % 1000 / 100);
}

const char *node_name(uint8_t node) {
    static const char names[NODES_MAX][2] = { "A", "B", "C", "D", "E", "F", "G", "H", "I", "J" };
    return node < NODES_MAX ? names[node] : "nobody";
}

/* ---- parsing ---- */

size_t text_char_length(const char *string, size_t length) {
    /* RFC 3629 forbids overlong forms, surrogates and values above U+10FFFF. */
    const unsigned char *at = (const unsigned char *)string;
    if (at[0] < 0x80)
        return 1;

    const size_t size = at[0] < 0xE0 ? 2 : at[0] < 0xF0 ? 3 : 4;
    /* Lead bytes below 0xC2 are continuations or overlong; those above 0xF4 exceed U+10FFFF. */
    if (at[0] < 0xC2 || at[0] > 0xF4 || size > length)
        return 0;

    for (size_t i = 1; i < size; i++) {
        if ((at[i] & 0xC0u) != 0x80u)
            return 0;
    }

    const bool overlong = (at[0] == 0xE0 && at[1] < 0xA0) || (at[0] == 0xF0 && at[1] < 0x90);
    const bool surrogate = at[0] == 0xED && at[1] >= 0xA0;
    const bool too_large = at[0] == 0xF4 && at[1] >= 0x90;
    return overlong || surrogate || too_large ? 0 : size;
}

uint32_t text_decode_char(const char *character, size_t bytes) {
    uint32_t code = (unsigned char)character[0] & (bytes == 1 ? 0x7fu : 0xffu >> (bytes + 1));
    for (size_t i = 1; i < bytes; i++)
        code = code << 6 | ((unsigned char)character[i] & 0x3fu);
    return code;
}

const char *text_next_line(const char **at, const char *end, size_t *length) {
    const char *line = *at, *newline = memchr(line, '\n', (size_t)(end - line));
    *length = (size_t)((newline != NULL ? newline : end) - line);
    *at += *length + (newline != NULL);
    if (*length > 0 && line[*length - 1] == '\r')
        --*length;
    return line;
}

int text_find(const char *text, size_t bytes, const char *needle) {
    const size_t length = strlen(needle);
    for (size_t at = 0; at + length <= bytes; at++) {
        size_t matched = 0;
        while (matched < length && tolower((unsigned char)text[at + matched]) ==
                                       tolower((unsigned char)needle[matched]))
            matched++;
        if (matched == length)
            return (int)at;
    }

    return -1;
}

bool text_parse_uint(const char *string, size_t length, uint64_t *out) {
    unsigned base = 10;
    size_t at = 0;
    if (length > 2 && string[0] == '0' && (string[1] == 'x' || string[1] == 'X')) {
        base = 16;
        at = 2;
    }

    if (at == length)
        return false;

    uint64_t value = 0;
    for (; at < length; at++) {
        const int c = tolower((unsigned char)string[at]);
        if (base == 16 ? !isxdigit(c) : !isdigit(c))
            return false;

        const int digit = isdigit(c) ? c - '0' : c - 'a' + 10;
        if (ckd_mul(&value, value, base) || ckd_add(&value, value, digit))
            return false;
    }

    *out = value;
    return true;
}

bool text_parse_int(const char *string, size_t length, int64_t *out) {
    const bool negative = length > 0 && string[0] == '-';
    const size_t sign = length > 0 && (string[0] == '-' || string[0] == '+') ? 1 : 0;
    uint64_t size;
    if (!text_parse_uint(string + sign, length - sign, &size) || size > INT64_MAX)
        return false;

    *out = negative ? -(int64_t)size : (int64_t)size;
    return true;
}

/* Parses digits[.digits] and multiplies by `scale`, rounding down.  Returns false on a syntax error
 * or overflow. */
static bool parse_scaled(const char *string, size_t length, int64_t scale, int64_t *out) {
    const int64_t limit = INT64_MAX / 2 / scale;
    int64_t whole = 0, fraction = 0, weight = scale;
    bool point = false;

    for (size_t at = 0; at < length; at++) {
        const int digit = string[at] - '0';
        if (string[at] == '.' && !point) {
            point = true;
        } else if (digit < 0 || digit > 9 || (!point && whole > (limit - digit) / 10)) {
            return false;
        } else if (point) {
            weight /= 10;
            fraction += weight * digit;
        } else {
            whole = whole * 10 + digit;
        }
    }

    *out = whole * scale + fraction;
    /* Reject "" and ".". */
    return length > (point ? 1 : 0);
}

bool text_parse_symbolic_duration(const char *string, size_t length, struct duration *out) {
    if (length == 1 && string[0] == '0') {
        *out = (struct duration){};
        return true;
    }

    for (size_t i = 0; i < COUNT_OF(units); i++) {
        const size_t suffix = strlen(units[i].name);
        int64_t amount;
        /* The order of the units does not matter: "5ms" fails to parse with the unit "s". */
        if (length > suffix && memcmp(string + length - suffix, units[i].name, suffix) == 0 &&
            parse_scaled(string, length - suffix, units[i].scale, &amount)) {
            *out = (struct duration){ amount, units[i].unit };
            return true;
        }
    }

    return false;
}

bool text_parse_duration(const char *string, size_t length, int64_t *out_us) {
    struct duration duration;
    if (!text_parse_symbolic_duration(string, length, &duration) || duration.unit != DURATION_US)
        return false;
    *out_us = duration.amount;
    return true;
}

bool text_has_decimal_comma(const char *string, size_t length) {
    const size_t sign = length > 0 && (string[0] == '+' || string[0] == '-') ? 1 : 0;
    size_t at = sign;
    while (at < length && (isdigit((unsigned char)string[at]) || string[at] == '.'))
        at++;
    return at > sign && at + 1 < length && string[at] == ',' &&
           isdigit((unsigned char)string[at + 1]);
}

bool text_parse_offset(const char *string, size_t length, int64_t *out_us) {
    if (length == 0 || (string[0] != '+' && string[0] != '-'))
        return false;

    for (size_t i = 0; i < COUNT_OF(offset_units); i++) {
        const size_t suffix = strlen(offset_units[i].name);
        int64_t us;
        if (length > suffix &&
            memcmp(string + length - suffix, offset_units[i].name, suffix) == 0 &&
            parse_scaled(string + 1, length - suffix - 1, offset_units[i].us, &us)) {
            *out_us = string[0] == '-' ? -us : us;
            return true;
        }
    }

    return false;
}

bool text_parse_percent(const char *string, size_t length, uint32_t *out_ppm) {
    if (length > 0 && string[length - 1] == '%')
        length--;
    int64_t value;
    /* 1% is 10000 ppm. */
    if (!parse_scaled(string, length, 10000, &value) || value > PPM_PER_ONE)
        return false;

    *out_ppm = (uint32_t)value;
    return true;
}

enum {
    MATCH_LENGTH_MAX = 32,
    LONG_WORD_LENGTH = 7, /* words of this length or more tolerate two edits */
};

static bool is_same_letter(char a, char b) {
    return tolower((unsigned char)a) == tolower((unsigned char)b);
}

/* Returns the optimal string alignment distance between `a` and `b`: insertions, deletions,
 * substitutions and adjacent swaps.  Both lengths must be at most MATCH_LENGTH_MAX. */
static size_t edit_distance(const char *a, size_t a_length, const char *b, size_t b_length) {
    /* edits[i][j] is the distance between a[0, i) and b[0, j). */
    size_t edits[MATCH_LENGTH_MAX + 1][MATCH_LENGTH_MAX + 1] = {};
    for (size_t j = 0; j <= b_length; j++)
        edits[0][j] = j;

    for (size_t i = 1; i <= a_length; i++) {
        edits[i][0] = i;
        for (size_t j = 1; j <= b_length; j++) {
            const size_t changed =
                edits[i - 1][j - 1] + (is_same_letter(a[i - 1], b[j - 1]) ? 0 : 1);
            edits[i][j] = min_size(changed, min_size(edits[i - 1][j], edits[i][j - 1]) + 1);
            if (i > 1 && j > 1 && is_same_letter(a[i - 1], b[j - 2]) &&
                is_same_letter(a[i - 2], b[j - 1]))
                edits[i][j] = min_size(edits[i][j], edits[i - 2][j - 2] + 1);
        }
    }

    return edits[a_length][b_length];
}

const char *text_closest_match(const char *word, const char *const *words, size_t count) {
    const size_t length = strlen(word);
    const char *best = NULL;
    size_t best_distance = SIZE_MAX;
    if (length == 0 || length > MATCH_LENGTH_MAX)
        return NULL;

    for (size_t i = 0; i < count; i++) {
        const size_t other = strlen(words[i]);
        if (other > MATCH_LENGTH_MAX)
            continue;

        const size_t distance = edit_distance(word, length, words[i], other);
        const size_t allowed = min_size(length, other) >= LONG_WORD_LENGTH ? 2 : 1;
        if (distance <= allowed && distance < best_distance) {
            best = words[i];
            best_distance = distance;
        }
    }

    return best;
}
