/* The output queue is an anonymous file.  Writers append at the file offset, and the reader tracks
 * its own. */
#include "tui/terminal/output_queue.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "core/base/error.h"

enum {
    CHUNK_BYTES = 1 << 16,     /* maximum bytes per write; no terminal accepts more */
    REWIND_BYTES = 1 << 16,    /* truncate an empty queue after this many bytes */
    FILE_LIMIT_BYTES = 1 << 20 /* several times the largest screen that pages draw */
};

static FILE *file;
static off_t sent_bytes;
static bool is_waiting;

/* Opens a file without a name, in memory where the system can.  The programs that we start do
 * not inherit it.  Returns NULL, with errno set, if that fails. */
static FILE *open_memory_file(void) {
#ifdef __linux__
    const int fd = memfd_create("frames", MFD_CLOEXEC);
    if (fd >= 0) {
        FILE *const stream = fdopen(fd, "w");
        if (stream == NULL)
            close(fd);
        return stream;
    }
#endif
    FILE *const stream = tmpfile();
    if (stream != NULL)
        (void)fcntl(fileno(stream), F_SETFD, FD_CLOEXEC);
    return stream;
}

enum err output_queue_open(struct err_info *info) {
    /* `ulimit -f` also applies to in-memory files, and curses ignores failed writes. */
    struct rlimit limit;
    if (getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur < FILE_LIMIT_BYTES) {
        return err_describe(info, ERR_NO_TERMINAL,
                            "the dashboard needs a file size limit (ulimit -f) of at least 1 MiB");
    }

    file = open_memory_file();
    if (file == NULL)
        return err_describe(info, ERR_NO_FD, "cannot open a file for the screen: %s",
                            strerror(errno));

    output_queue_clear();
    return ERR_NONE;
}

void output_queue_close(void) {
    if (file != NULL)
        (void)fclose(file);
    file = NULL;
    is_waiting = false;
}

FILE *output_queue_file(void) {
    return file;
}

void output_queue_append(const char *bytes) {
    if (write(fileno(file), bytes, strlen(bytes)) > 0)
        is_waiting = true;
}

void output_queue_clear(void) {
    const int fd = fileno(file);
    if (ftruncate(fd, 0) == 0)
        (void)lseek(fd, 0, SEEK_SET);

    sent_bytes = lseek(fd, 0, SEEK_CUR);
    is_waiting = false;
}

bool output_queue_drain(char *string, size_t size) {
    const ssize_t count = pread(fileno(file), string, size, sent_bytes);
    const bool fits = count >= 0 && (size_t)count < size;
    string[fits ? count : 0] = '\0';

    output_queue_clear();
    return fits;
}

void output_queue_send(int fd) {
    char chunk[CHUNK_BYTES];
    const ssize_t count = pread(fileno(file), chunk, sizeof chunk, sent_bytes);
    const ssize_t written = count > 0 ? write(fd, chunk, (size_t)count) : count;
    if (written < 0) {
        is_waiting = errno == EAGAIN || errno == EINTR;
        if (!is_waiting)
            output_queue_clear();
        return;
    }

    sent_bytes += written;
    /* After a full chunk the file may hold more. */
    is_waiting = written < count || count == CHUNK_BYTES;
    /* Truncate the file periodically, or it would grow with every frame. */
    if (!is_waiting && sent_bytes >= REWIND_BYTES)
        output_queue_clear();
}

bool output_queue_has_pending(void) {
    return is_waiting;
}
