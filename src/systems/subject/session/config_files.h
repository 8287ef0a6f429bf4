/* Copies the user's --config files to a directory that the sandboxed nodes can read. */
#pragma once

#include "core/base/error.h"
#include "runtime/threads/buffer.h"
#include "systems/node/node_config.h"

/* Copies the files into the directory of programs_launcher, which must be open, and stores the
 * path of each copy in `out` as a line.  `paths` has one path per line.  A path may have a node
 * scope, as in "B:FILE".  `home` replaces a tilde after a scope, and may be NULL.
 *
 * A node may not be allowed to read the original.  Each file is read only once, so all runs of a
 * campaign get the same contents.  Returns ERR_USAGE if a path is not a readable text file, or if
 * there are too many.  The other error is ERR_WRITE.
 */
enum err config_files_copy(const char *paths, const char *home, char out[CONFIG_FILES_BYTES],
                           struct err_info *info);

/* Appends a struct config_hash to *out for each line of `paths`.  Errors: ERR_USAGE. */
enum err config_files_hash(const char *paths, const char *home, struct buffer *out,
                           struct err_info *info);
