/* Combines the secrets that have a form with the known values.  The values only grow in number, so
 * readers need no lock. */
#include "core/base/redact.h"

#include <ctype.h>
#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/secret_forms.h"

/* ---- known values ---- */

static struct known_value {
    const char *bytes;
    size_t length;
    enum redact_scope scope;
} values[REDACT_VALUES_MAX];
static _Atomic size_t value_count;

/* For each byte, a bit for each kind of byte that follows it at the start of a value. */
static _Atomic uint64_t value_starts[UCHAR_MAX + 1];

static uint64_t bit_of(char c) {
    return UINT64_C(1) << (unsigned char)c % 64;
}

bool redact_add_value(struct byte_range value, enum redact_scope scope) {
    const size_t count = value_count, length = (size_t)(value.end - value.begin);
    if (length == 0)
        return true;

    for (size_t i = 0; i < count; i++) {
        if (values[i].length == length && memcmp(values[i].bytes, value.begin, length) == 0)
            return true;
    }

    if (count == REDACT_VALUES_MAX)
        return false;

    values[count] = (struct known_value){ value.begin, length, scope };
    value_count = count + 1;
    value_starts[(unsigned char)*value.begin] |= length > 1 ? bit_of(value.begin[1]) : UINT64_MAX;
    return true;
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

static bool is_in_scope(struct byte_range text, const char *at, const struct known_value *value) {
    const int before = at > text.begin ? (unsigned char)at[-1] : ' ';
    const int after = at + value->length < text.end ? (unsigned char)at[value->length] : ' ';
    if (value->scope == REDACT_ANYWHERE)
        return true;
    if (isalnum(before) || isalnum(after))
        return false;

    return value->scope == REDACT_AS_WORD || (before == ':' && after == '@') ||
           follows_name(text.begin, at);
}

/* Returns the longest of the first known values at or after `from`, or a range of NULLs. */
static struct byte_range find_value(struct byte_range text, const char *from) {
    const size_t count = value_count;
    for (const char *at = from; count > 0 && at < text.end; at++) {
        const uint64_t seconds = value_starts[(unsigned char)*at];
        if (seconds == 0 || (at + 1 < text.end && (seconds & bit_of(at[1])) == 0))
            continue;

        size_t longest = 0;
        for (const struct known_value *value = values; value < values + count; value++) {
            if (*value->bytes == *at && value->length > longest &&
                value->length <= (size_t)(text.end - at) &&
                memcmp(at, value->bytes, value->length) == 0 && is_in_scope(text, at, value))
                longest = value->length;
        }

        if (longest > 0)
            return (struct byte_range){ at, at + longest };
    }

    return (struct byte_range){};
}

/* ---- both kinds ---- */

struct redaction redaction_begin(const char *text, size_t length) {
    constexpr size_t BYTES_MIN = 4; /* most arguments of a format are shorter, such as "A" */
    struct redaction self = { .text = { text, text + length }, .done = text };
    if (length >= BYTES_MIN) {
        self.form = secret_forms_find(self.text, text);
        self.value = find_value(self.text, text);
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
            self->value = find_value(self->text, out->begin + 1); /* values may overlap */
        }

        if (out->end > self->done) {
            out->begin = out->begin > self->done ? out->begin : self->done;
            self->done = out->end;
            return true;
        }
    }

    return false;
}

void redact_copy(const char *text, size_t length, char *copy, size_t count) {
    struct redaction secrets = redaction_begin(text, length);
    for (struct byte_range secret;
         redaction_next(&secrets, &secret) && secret.begin < text + count;)
        memset(copy + (secret.begin - text), '*',
               (size_t)((secret.end < text + count ? secret.end : text + count) - secret.begin));
}

void redact_in_place(char *text, size_t length) {
    redact_copy(text, length, text, length);
}
