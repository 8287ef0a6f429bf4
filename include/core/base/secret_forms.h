/* Recognizes secrets by how they are written: after a name from secret_names.inc, in a URL, or as
 * an option of a well-known client.  The text may be escaped for JSON, CSV or a shell, at any
 * depth. To hide secrets, use core/base/redact.h. */
#pragma once

#include "core/base/byte_range.h"

/* Returns the first secret whose form begins at or after `from`, or a range of NULLs.  A secret
 * excludes its quotes, and only a private key spans lines. */
struct byte_range secret_forms_find(struct byte_range text, const char *from);

/* Returns true if `text` ends in the name of a secret. */
bool secret_forms_ends_in_name(struct byte_range text);
