/* Hides the known secrets, such as the passwords of a configuration file, in what programs print.
 * Each byte of one becomes a star.  Apply it to free text, after any matching and before the text
 * is cut to length.
 *
 * A secret that could be an ordinary word or number is not hidden inside a longer one.  One of up
 * to three bytes is hidden only after a word such as "password", or before the `@` of a URL. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/text.h"

enum { REDACT_LIST_BYTES = 32768 };

/* Makes a secret known to this process for good, also as a URL and as JSON spell it.  Only one
 * thread may add; others may redact meanwhile.  False: there is no room for it. */
bool redact_register(const char *secret);
/* Returns all that is known, a secret on each line, for redact_inherit() in another process. */
const char *redact_list(void);
void redact_inherit(const char *inherited);

/* Adds bytes[0, length) to a text.  If that is cut, no part of a secret is left at its end. */
void redact_add(struct text *out, const char *bytes, size_t length);
/* Like pread(), but also hides a secret that lies only partly in what is read. */
ssize_t redact_pread(int fd, char *out, size_t bytes, int64_t offset);
void redact_in_place(char *bytes, size_t length);
