/* The one filter for secrets.  Each byte of a secret becomes an asterisk.  A secret is recognized
 * by its form (secret_forms.h), or is a known value, such as a password from a configuration file.
 *
 * Most code need not call it: display text hides secrets as it escapes controls (text.h), and so do
 * the writers of JSON and of the screen.  Call it for text that is saved as it is, or that is about
 * to be split up, and only after matching patterns against it.
 */
#pragma once

#include <stddef.h>

#include "core/base/secret_forms.h"

enum { REDACT_VALUES_MAX = 4096 };

/* Where a known value is hidden.  The shorter and more common it is, the more often it is chance.
 */
enum redact_scope {
    REDACT_ANYWHERE,
    REDACT_AS_WORD,    /* not within a longer word or number */
    REDACT_AS_PASSWORD /* only after the name of a secret, or in a URL */
};

/* Adds a known value, which is borrowed for the lifetime of the process.  Only one thread may add;
 * others may redact meanwhile.  Returns false if there are too many. */
bool redact_add_value(struct byte_range value, enum redact_scope scope);

/* Iterates over the secrets of a text. */
struct redaction {
    struct byte_range text;
    const char *done;              /* the end of the last secret */
    struct byte_range form, value; /* the next of each kind, or NULLs */
};

struct redaction redaction_begin(const char *text, size_t length);
/* Sets *out to the next secret, which begins after the previous one.  Returns false at the end. */
bool redaction_next(struct redaction *self, struct byte_range *out);

/* Hides the secrets in copy[0, count), which is the start of `text` or a copy of it. */
void redact_copy(const char *text, size_t length, char *copy, size_t count);
void redact_in_place(char *text, size_t length);
