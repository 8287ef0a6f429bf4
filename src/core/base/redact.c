/* Combines the secrets that have a form with the known values.  The values only grow in number, so
 * readers need no lock. */
#include "core/base/redact.h"

#include <ctype.h>
#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/secret_forms.h"
#include "core/base/text.h"

/* ---- known values ---- */

static struct known_value {
    const char *bytes;
    size_t length;
    _Atomic enum redact_scope scope;
} values[REDACT_VALUES_MAX];
static _Atomic size_t value_count;

/* For each byte, a bit for each kind of byte that follows it at the start of a value. */
static _Atomic uint64_t value_starts[UCHAR_MAX + 1];

/* Returns true for a character that is never escaped. */
static bool is_plain(char c) {
    return (unsigned char)c < 0x80 && isalnum((unsigned char)c);
}

static uint64_t bit_of(char c) {
    return UINT64_C(1) << (unsigned char)c % 64;
}

bool redact_add_value(struct byte_range value, enum redact_scope scope) {
    const size_t count = value_count, length = (size_t)(value.end - value.begin);
    if (length == 0)
        return true;

    for (size_t i = 0; i < count; i++) {
        if (values[i].length == length && memcmp(values[i].bytes, value.begin, length) == 0) {
            if (scope == REDACT_IN_OUTPUT)
                values[i].scope = scope;
            return true;
        }
    }

    if (count == REDACT_VALUES_MAX)
        return false;

    values[count].bytes = value.begin;
    values[count].length = length;
    values[count].scope = scope;
    value_count = count + 1;

    const bool has_plain_second =
        length > 1 && is_plain(value.begin[0]) && is_plain(value.begin[1]);
    value_starts[(unsigned char)*value.begin] |=
        has_plain_second ? bit_of(value.begin[1]) : UINT64_MAX;
    for (const char *escape = "%\\&'"; !is_plain(*value.begin) && *escape != '\0'; escape++)
        value_starts[(unsigned char)*escape] = UINT64_MAX;
    return true;
}

void redact_allow(const char *name) {
    for (struct known_value *value = values; value < values + value_count; value++) {
        for (const char *at = name; strlen(at) >= value->length; at++) {
            if (memcmp(at, value->bytes, value->length) == 0)
                value->scope = REDACT_AS_PASSWORD;
        }
    }
}

/* Returns true if the text begins like `pattern`, in which H is a hexadecimal digit. */
static bool fits(struct byte_range text, const char *pattern) {
    for (const char *at = text.begin; *pattern != '\0'; at++, pattern++) {
        if (at == text.end || (*pattern == 'H' ? !isxdigit((unsigned char)*at) : *at != *pattern))
            return false;
    }

    return true;
}

/* Returns the length of the escape that `text` begins with, if it may stand for the character at
 * `wanted`, and otherwise 0.  Sets *bytes to the length of what it stands for.  Its code is not
 * compared: the letters and digits around it are evidence enough. */
static size_t escape_length(struct byte_range text, struct byte_range wanted, size_t *bytes) {
    static const char *const of_byte[] = { "%HH", "\\xHH" };
    static const char *const of_character[] = { "\\udHHH\\udHHH", "\\uHHHH", "&#xHH;", "&#HHH;",
                                                "&#HH;",          "&amp;",   "&quot;", "&apos;",
                                                "&lt;",           "&gt;" };
    *bytes = 1;
    if (*wanted.begin == '\'' && range_shell_quote_length(text) > 0)
        return range_shell_quote_length(text);
    if (*wanted.begin == '%' && !fits(text, "%25"))
        return 0;

    for (size_t i = 0; i < COUNT_OF(of_byte); i++) {
        if (fits(text, of_byte[i]))
            return strlen(of_byte[i]);
    }

    for (size_t i = 0; i < COUNT_OF(of_character); i++) {
        if (!fits(text, of_character[i]))
            continue;
        while (wanted.begin + *bytes < wanted.end && text_is_continuation(wanted.begin[*bytes]))
            ++*bytes;
        return strlen(of_character[i]);
    }

    return *wanted.begin == ' ' && fits(text, "+");
}

/* Returns the end of `value` if `text` begins with it, and otherwise NULL.  Quoting adds and
 * removes backslashes, so they do not count. */
static const char *match(struct byte_range text, const struct known_value *value) {
    struct byte_range wanted = { value->bytes, value->bytes + value->length };
    if ((size_t)(text.end - text.begin) >= value->length &&
        memcmp(text.begin, value->bytes, value->length) == 0 && wanted.end[-1] != '\\')
        return text.begin + value->length;

    constexpr int BACKSLASHES_MAX = 16; /* in a row; this bounds the cost of a long run of them */
    for (int skipped = 0; wanted.begin < wanted.end;) {
        size_t bytes = 1;
        const size_t escape = is_plain(*wanted.begin) ? 0 : escape_length(text, wanted, &bytes);
        const bool has_more = text.begin < text.end;
        if (escape > 0 || (has_more && *text.begin == *wanted.begin && *text.begin != '\\')) {
            text.begin += escape > 0 ? escape : 1;
            wanted.begin += bytes;
            skipped = 0;
        } else if (has_more && *text.begin == '\\' && skipped++ < BACKSLASHES_MAX &&
                   (wanted.begin > value->bytes || !is_plain(*wanted.begin))) {
            text.begin++;
        } else if (*wanted.begin == '\\') {
            wanted.begin++;
        } else {
            return NULL;
        }
    }

    return text.begin;
}

/* As in `password x`, `"password": "x"` or `the password is x`. */
static bool follows_name(const char *begin, const char *at) {
    constexpr ptrdiff_t GAP_BYTES_MAX = 8;
    const char *end = at;
    while (end > begin && at - end < GAP_BYTES_MAX && end[-1] != '\0' &&
           strchr(" \t\"'`\\:=>(", end[-1]) != NULL)
        end--;
    if (end - begin > 3 && memcmp(end - 3, " is", 3) == 0)
        end -= 3;

    /* A short number after `token` is a fencing token. */
    const bool is_token = end - begin > 3 && memcmp(end - 4, "oken", 4) == 0;
    return secret_forms_ends_in_name((struct byte_range){ begin, end }) &&
           !(is_token && isdigit((unsigned char)*at));
}

static bool is_in_scope(const struct redaction *self, struct byte_range found,
                        const struct known_value *value) {
    const struct byte_range text = self->text;
    const int before = found.begin > text.begin ? (unsigned char)found.begin[-1] : ' ';
    const int after = found.end < text.end ? (unsigned char)*found.end : ' ';
    if (value->scope == REDACT_ANYWHERE)
        return true;
    if (isalnum(before) || isalnum(after))
        return false;

    return value->scope == REDACT_AS_WORD ||
           (value->scope == REDACT_IN_OUTPUT && self->is_output) ||
           (before == ':' && after == '@') || follows_name(text.begin, found.begin);
}

/* Returns the longest of the first known values at or after `from`, or a range of NULLs. */
static struct byte_range find_value(const struct redaction *self, const char *from) {
    const struct byte_range text = self->text;
    const size_t count = value_count;
    for (const char *at = from; count > 0 && at < text.end; at++) {
        const uint64_t seconds = value_starts[(unsigned char)*at];
        if (seconds == 0 || (at + 1 < text.end && (seconds & bit_of(at[1])) == 0))
            continue;

        struct byte_range longest = { at, at };
        for (const struct known_value *value = values; value < values + count; value++) {
            const char *end = *value->bytes == *at || !is_plain(*value->bytes)
                                  ? match((struct byte_range){ at, text.end }, value)
                                  : NULL;
            if (end != NULL && end > longest.end &&
                is_in_scope(self, (struct byte_range){ at, end }, value))
                longest.end = end;
        }

        if (longest.end > at)
            return longest;
    }

    return (struct byte_range){};
}

/* ---- both kinds ---- */

struct redaction redaction_begin(const char *text, size_t length) {
    constexpr size_t BYTES_MIN = 4; /* most arguments of a format are shorter, such as "A" */
    struct redaction self = { .text = { text, text + length }, .done = text };
    if (length >= BYTES_MIN) {
        self.form = secret_forms_find(self.text, text);
        self.value = find_value(&self, text);
    }

    return self;
}

bool redaction_next(struct redaction *self, struct byte_range *out) {
    while (self->form.begin != NULL || self->value.begin != NULL) {
        if (self->value.begin == NULL ||
            (self->form.begin != NULL && self->form.begin <= self->value.begin)) {
            *out = self->form;
            /* A data source is found at its `@`, which is where its password ends. */
            const bool is_at_sign = out->end < self->text.end && *out->end == '@';
            self->form = secret_forms_find(self->text, out->end + is_at_sign);
        } else {
            *out = self->value;
            self->value = find_value(self, out->begin + 1); /* values may overlap */
        }

        if (out->end > self->done) {
            out->begin = out->begin > self->done ? out->begin : self->done;
            self->done = out->end;
            return true;
        }
    }

    return false;
}

static void hide(struct redaction secrets, struct byte_range part, char *copy) {
    for (struct byte_range secret; redaction_next(&secrets, &secret) && secret.begin < part.end;) {
        for (const char *at = secret.begin > part.begin ? secret.begin : part.begin;
             at < secret.end && at < part.end; at++)
            copy[at - part.begin] = *at == '\n' ? '\n' : '*';
    }
}

void redact_part(struct byte_range text, struct byte_range part, char *copy) {
    hide(redaction_begin(text.begin, (size_t)(text.end - text.begin)), part, copy);
}

void redact_output(struct byte_range text, struct byte_range part, char *copy) {
    struct redaction secrets = { text, text.begin, secret_forms_find(text, text.begin),
                                 .is_output = true };
    secrets.value = find_value(&secrets, text.begin);
    hide(secrets, part, copy);
}

void redact_in_place(char *text, size_t length) {
    hide(redaction_begin(text, length), (struct byte_range){ text, text + length }, text);
}

void redact_forms_in_place(char *text, size_t length) {
    const struct byte_range all = { text, text + length };
    const struct redaction secrets = { all, text, .form = secret_forms_find(all, text) };
    if (secrets.form.begin != NULL)
        hide(secrets, all, text);
}
