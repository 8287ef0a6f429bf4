/* Masks known secrets, such as passwords from a configuration file, in program output.  Each byte
 * of a secret becomes an asterisk.  Redact text after matching patterns against it, and before
 * truncating it.
 *
 * A secret that could be an ordinary word or number is not masked inside a longer one.  A secret of
 * up to three bytes is masked only after a label such as "password", or before the `@` of a URL.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/text.h"

enum { REDACT_LIST_BYTES = 32768 };

/* Returns true if the text from `begin` to `end` ends in a label.  The labels belong to the full
 * program, so the caller passes secrets_ends_in_label(). */
typedef bool redact_label_test(const char *begin, const char *end);

/* Registers a secret for the lifetime of the process, including its URL and JSON encodings.  Only
 * one thread may register; others may redact concurrently.  Returns false if the list is full. */
bool redact_register(const char *secret, redact_label_test *label_test);
/* Returns the registered secrets, one per line, for redact_inherit() in another process. */
const char *redact_secret_list(void);
void redact_inherit(const char *inherited, redact_label_test *label_test);

/* Appends bytes[0, length) to `out`, redacted.  Truncation never exposes part of a secret. */
void redact_append(struct text *out, const char *bytes, size_t length);
/* Like pread(), but redacts, including secrets that lie only partly in the range read. */
ssize_t redact_pread(int fd, char *out, size_t bytes, int64_t offset);
void redact_in_place(char *bytes, size_t length);
