/* Applies core/base/redact.h to the files that programs write. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Like pread(), but hides secrets, including those that lie only partly in the range read. */
ssize_t redact_pread(int fd, char *out, size_t bytes, int64_t offset);

/* Hides the secrets in the regular files of `dir`, and removes any file for which that fails. */
void redact_files(const char *dir);
