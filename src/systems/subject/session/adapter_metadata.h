/* Extracts the metadata lines "# KEY: VALUE" of an adapter, in the form of adapter_file.metadata.
 */
#pragma once

#include <stddef.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/threads/buffer.h"

/* Adds the lines that a class has printed to *out, as they are. */
void adapter_metadata_of_class(const char *description, struct buffer *out);

/* Adds the lines of a script to *out, with single spaces.  Appends a line to `warnings` for each
 * comment that looks like metadata, but has no effect.  Returns ERR_USAGE for a removed key, or for
 * a value that is not one of the key's choices. */
enum err adapter_metadata_of_script(const char *path, const char *text, size_t length,
                                    struct buffer *out, struct text *warnings,
                                    struct err_info *info);
