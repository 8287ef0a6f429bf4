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
    REDACT_AS_WORD,     /* not within a longer word or number */
    REDACT_IN_OUTPUT,   /* as a word by redact_output(), and otherwise as a password */
    REDACT_AS_PASSWORD, /* only after the name of a secret, or in a URL */
};

/* Adds a known value, which is borrowed for the lifetime of the process.  It is also found with its
 * punctuation escaped, as in a URL, JSON, HTML or a shell.  Only one thread may add;
 * others may redact meanwhile.  Returns false if there are too many. */
bool redact_add_value(struct byte_range value, enum redact_scope scope);

/* Gives each known value within `name`, which programs must get and stored files keep as it is, the
 * scope REDACT_AS_PASSWORD. */
void redact_allow(const char *name);

/* Iterates over the secrets of a text. */
struct redaction {
    struct byte_range text;
    const char *done;              /* the end of the last secret */
    struct byte_range form, value; /* the next of each kind, or NULLs */
    bool is_output;                /* of a program, without any words of ours */
};

struct redaction redaction_begin(const char *text, size_t length);
/* Sets *out to the next secret, which begins after the previous one.  Returns false at the end. */
bool redaction_next(struct redaction *self, struct byte_range *out);

/* Hides the secrets in `copy`, which is `part` of `text` or a copy of it.  Line breaks stay. */
void redact_part(struct byte_range text, struct byte_range part, char *copy);
/* The same for what a program has printed. */
void redact_output(struct byte_range text, struct byte_range part, char *copy);
void redact_in_place(char *text, size_t length);
/* Leaves the known values, for text that is yet to be parsed: one may also be a host's name. */
void redact_forms_in_place(char *text, size_t length);
