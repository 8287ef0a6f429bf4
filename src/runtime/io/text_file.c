/* Reads a user's text file whole. */
#include "runtime/io/text_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/io/lines.h"
#include "runtime/threads/waiting.h"

static enum err fail(const char *name, int error, const char *reason, struct err_info *info) {
    err_info_set(info, "cannot read %s: %s", text_excerpt(name, 300), reason);
    errno = error;
    const bool is_users =
        error == ENOENT || error == EISDIR || error == ENOTDIR || error == EFBIG || error == EINVAL;
    return is_users ? ERR_USAGE : ERR_READ;
}

/* Reads the file at `path`, or stdin for NULL. */
static enum err read_whole(const char *path, char *out, size_t bytes, size_t *length,
                           struct err_info *info) {
    struct wait_handle waiting = lines_begin_waiting(path != NULL ? path : "-");
    FILE *file = path != NULL ? fopen(path, "re") : stdin;
    const size_t count = file != NULL ? fread(out, 1, bytes, file) : 0;
    const int error = file == NULL || ferror(file) ? errno : 0;
    waiting_end(&waiting);
    if (file != NULL && path != NULL)
        (void)fclose(file);

    const char *name = path != NULL ? path : "stdin";
    *length = count < bytes ? count : bytes - 1;
    out[*length] = '\0';
    if (error != 0)
        return fail(name, error, strerror(error), info);
    if (count == bytes)
        return fail(name, EFBIG, text_temp("it is larger than %zu KiB", bytes >> 10), info);
    return ERR_NONE;
}

enum err text_file_read(const char *path, char *out, size_t bytes, size_t *length,
                        struct err_info *info) {
    return read_whole(text_equal(path, "-") ? NULL : path, out, bytes, length, info);
}

enum err text_file_read_regular(const char *path, char *out, size_t bytes, size_t *length,
                                struct err_info *info) {
    struct stat status;
    *length = 0;
    out[0] = '\0';
    if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
        return fail(path, EINVAL, "not a regular file", info);
    return read_whole(path, out, bytes, length, info);
}
