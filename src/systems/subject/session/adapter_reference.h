/* The verbs and metadata keys of an adapter.  `ringleader help adapter` is made from the same
 * tables that these lookups use. */
#pragma once

#include "core/base/error.h"

bool adapter_is_verb(const char *name);
bool adapter_is_key(const char *key);
/* Returns true for a key that a class generates.  A script may have it, too. */
bool adapter_is_class_key(const char *key);
/* Returns the key for scripts that is closest to the misspelled `word`, or NULL. */
const char *adapter_closest_key(const char *word);

/* Sets *out to the text of `ringleader help adapter`, which is never freed.  Returns the errors of
 * adapter_file_run_builtin_verb(). */
enum err adapter_reference_text(const char **out, struct err_info *info);
