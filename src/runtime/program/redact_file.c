/* Hides the secrets in programs' logs. */
#include "runtime/program/redact_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/redact.h"
#include "runtime/threads/memory.h"

enum { CONTEXT_BYTES = 8 << 10 }; /* read before and after a range */

/* A range of a file with the text around it, as it is and with its secrets hidden. */
struct window {
    char *raw, *hidden; /* one allocation, at `raw` */
    size_t before;      /* bytes that precede the range */
    ssize_t count;      /* bytes of the range that exist, or -1 */
};

static struct window read_window(int fd, size_t bytes, int64_t offset) {
    struct window self = { .before = offset < CONTEXT_BYTES ? (size_t)offset : CONTEXT_BYTES };
    const size_t capacity = self.before + bytes + CONTEXT_BYTES;
    self.raw = xmalloc(2 * capacity);
    self.hidden = self.raw + capacity;

    const ssize_t got = pread(fd, self.raw, capacity, offset - (int64_t)self.before);
    if (got <= (ssize_t)self.before) {
        self.count = got < 0 ? -1 : 0;
        return self;
    }

    const size_t end = (size_t)got < self.before + bytes ? (size_t)got : self.before + bytes;
    const struct byte_range part = { self.raw + self.before, self.raw + end };
    memcpy(self.hidden + self.before, part.begin, end - self.before);
    redact_output((struct byte_range){ self.raw, self.raw + got }, part, self.hidden + self.before);
    self.count = (ssize_t)(end - self.before);
    return self;
}

ssize_t redact_pread(int fd, char *out, size_t bytes, int64_t offset) {
    const struct window window = read_window(fd, bytes, offset);
    if (window.count > 0)
        memcpy(out, window.hidden + window.before, (size_t)window.count);
    free(window.raw);
    return window.count;
}

/* Returns false if the file may still have secrets. */
static bool redact_file(int fd) {
    constexpr size_t CHUNK_BYTES = 256 << 10;
    for (int64_t offset = 0;;) {
        const struct window window = read_window(fd, CHUNK_BYTES, offset);
        const char *hidden = window.hidden + window.before;

        /* The next chunk begins a line if it can: half a known value would not be recognized. */
        const char *newline = window.count > 0 ? memrchr(hidden, '\n', (size_t)window.count) : NULL;
        const ssize_t count = newline != NULL ? newline + 1 - hidden : window.count;
        const bool is_done = count <= 0 ||
                             memcmp(hidden, window.raw + window.before, (size_t)count) == 0 ||
                             pwrite(fd, hidden, (size_t)count, offset) == count;
        free(window.raw);
        if (count <= 0 || !is_done)
            return count == 0;
        offset += count;
    }
}

void redact_files(const char *dir) {
    DIR *entries = opendir(dir);
    if (entries == NULL)
        return;

    for (const struct dirent *entry; (entry = readdir(entries)) != NULL;) {
        struct stat status;
        if (fstatat(dirfd(entries), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) != 0 ||
            !S_ISREG(status.st_mode))
            continue;

        const int fd = openat(dirfd(entries), entry->d_name, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
        if (fd < 0 || !redact_file(fd))
            (void)unlinkat(dirfd(entries), entry->d_name, 0);
        if (fd >= 0)
            close(fd);
    }

    closedir(entries);
}
