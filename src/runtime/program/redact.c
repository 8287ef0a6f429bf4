/* Masks secrets.  The list only grows, so readers need only its atomic length and no lock. */
#include "runtime/program/redact.h"

#include <ctype.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/text.h"
#include "runtime/threads/memory.h"

enum {
    TINY_BYTES = 3,   /* secrets up to this length often occur by chance */
    WORD_BYTES = 10,  /* secrets up to this length may be part of a word or number */
    LABEL_BYTES = 20, /* maximum distance from the end of a label to a tiny secret */
};

static char list[REDACT_LIST_BYTES];
static atomic_size_t list_length;
static _Atomic(redact_label_test *) ends_in_label; /* set before the list has a secret */

/* ---- the list ---- */

static bool append(const struct text *secret) {
    const size_t length = list_length;
    for (const char *at = list; *at != '\0'; at += strcspn(at, "\n") + 1) {
        if (text_starts_with(at, secret->data) && at[secret->length] == '\n')
            return true;
    }

    if (secret->truncated || length + secret->length + 1 >= sizeof list)
        return false;

    memcpy(list + length, secret->data, secret->length);
    list[length + secret->length] = '\n';
    list_length = length + secret->length + 1;
    return true;
}

bool redact_register(const char *secret, redact_label_test *label_test) {
    ends_in_label = label_test;
    struct text plain = text_local(REDACT_LIST_BYTES), in_url = text_local(REDACT_LIST_BYTES),
                in_json = text_local(REDACT_LIST_BYTES);
    text_append(&plain, secret);

    for (const char *at = secret; *at != '\0'; at++) {
        if (isalnum((unsigned char)*at) || strchr("-._~", *at) != NULL)
            text_append_char(&in_url, *at);
        else
            text_appendf(&in_url, "%%%02X", (unsigned)(unsigned char)*at);

        if (*at == '"' || *at == '\\')
            text_append_char(&in_json, '\\');
        text_append_char(&in_json, *at);
    }

    return plain.length == 0 || (append(&plain) && append(&in_url) && append(&in_json));
}

const char *redact_secret_list(void) {
    return list;
}

void redact_inherit(const char *inherited, redact_label_test *label_test) {
    ends_in_label = label_test;
    struct text all = text_init(list, sizeof list);
    text_append(&all, inherited);
    list_length = all.length;
}

/* ---- matching ---- */

struct byte_range {
    const char *begin, *end;
};

static bool is_word_or_number(const char *secret, size_t length) {
    size_t letters = 0, digits = 0;
    for (size_t i = 0; i < length; i++) {
        letters += isalpha((unsigned char)secret[i]) != 0;
        digits += isdigit((unsigned char)secret[i]) != 0;
    }

    return length <= TINY_BYTES ||
           (length <= WORD_BYTES && (letters == length || digits == length));
}

static bool follows_label(struct byte_range text, const char *position) {
    for (const char *end = position;
         end > text.begin && end[-1] != '\n' && position - end < LABEL_BYTES; end--) {
        if (ends_in_label(text.begin, end))
            return true;
    }

    return false;
}

/* Returns true if the context suggests that the match at `position` is really the secret. */
static bool is_secret_in_context(struct byte_range text, const char *position, size_t length) {
    const int before = position > text.begin ? (unsigned char)position[-1] : ' ';
    const int after = position + length < text.end ? (unsigned char)position[length] : ' ';
    if (!is_word_or_number(position, length))
        return true;
    if (isalnum(before) || isalnum(after))
        return false;

    return length > TINY_BYTES || after == '@' || follows_label(text, position);
}

/* Returns the length of the longest secret at `position`, or 0. */
static size_t secret_at(struct byte_range text, const char *position) {
    size_t longest = 0, length;
    for (const char *at = list, *end = list + list_length; at < end;) {
        const char *secret = text_next_line(&at, end, &length);
        if (length > longest && length <= (size_t)(text.end - position) &&
            memcmp(position, secret, length) == 0 && is_secret_in_context(text, position, length))
            longest = length;
    }

    return longest;
}

/* Masks the secrets in copy[0, count), which is the start of `text` or a copy of it. */
static void mask(struct byte_range text, char *copy, size_t count) {
    size_t masked_until = 0;
    for (size_t i = 0; i < count; i++) {
        const size_t end = i + secret_at(text, text.begin + i);
        if (end > masked_until)
            masked_until = end;
        if (i < masked_until)
            copy[i] = '*';
    }
}

/* ---- texts and files ---- */

void redact_append(struct text *out, const char *bytes, size_t length) {
    const size_t before = out->length;
    text_append_n(out, bytes, length);
    if (out->length > before && list_length > 0)
        mask((struct byte_range){ bytes, bytes + length }, out->data + before,
             out->length - before);
}

ssize_t redact_pread(int fd, char *out, size_t bytes, int64_t offset) {
    if (list_length == 0)
        return pread(fd, out, bytes, offset);

    const size_t margin = list_length + 2 * (size_t)LABEL_BYTES;
    const size_t before = offset < (int64_t)margin ? (size_t)offset : margin;
    char *wider = xmalloc(before + bytes + margin);

    const ssize_t got = pread(fd, wider, before + bytes + margin, offset - (int64_t)before);
    size_t count = got > (ssize_t)before ? (size_t)got - before : 0;
    if (count > bytes)
        count = bytes;
    if (count > 0) {
        mask((struct byte_range){ wider, wider + got }, wider, before + count);
        memcpy(out, wider + before, count);
    }

    free(wider);
    return got < 0 ? -1 : (ssize_t)count;
}

void redact_in_place(char *bytes, size_t length) {
    if (list_length > 0)
        mask((struct byte_range){ bytes, bytes + length }, bytes, length);
}
