/* Allocation that cannot fail. */
#include "runtime/threads/memory.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

static void (*restore_terminal)(void);
static pid_t terminal_owner;

void memory_set_terminal_restorer(void (*restore)(void)) {
    restore_terminal = restore;
    terminal_owner = getpid();
}

void out_of_memory(void) {
    static const char message[] =
        "ringleader: out of memory: close other programs, or raise the limit (`ulimit -v`)\n";
    static atomic_bool is_exiting;
    if (atomic_exchange(&is_exiting, true)) {
        for (;;) /* another thread is ending the process */
            (void)sys_poll(NULL, 0, NS_PER_S);
    }

    if (getpid() == terminal_owner) {
        restore_terminal();
        waiting_erase();
        (void)fflush(stdout);
    }

    (void)!write(STDERR_FILENO, message, sizeof message - 1);
    _exit(EXIT_ENVIRONMENT);
}

void *memory_check(void *memory) {
    if (memory == NULL)
        out_of_memory();
    return memory;
}

void *xmalloc(size_t bytes) {
    return memory_check(malloc(bytes > 0 ? bytes : 1));
}

void *xcalloc(size_t count, size_t bytes) {
    return memory_check(count > 0 && bytes > 0 ? calloc(count, bytes) : malloc(1));
}

void *xrealloc(void *old, size_t bytes) {
    return memory_check(realloc(old, bytes > 0 ? bytes : 1));
}

char *xstrdup(const char *string) {
    return memory_check(strdup(string));
}

char *xstrndup(const char *string, size_t bytes_max) {
    return memory_check(strndup(string, bytes_max));
}

#ifdef __GLIBC__
static ssize_t write_to_memory(void *cookie, const char *data, size_t bytes) {
    struct memory_stream *self = cookie;
    self->text = xrealloc(self->text, self->bytes + bytes + 1);
    memcpy(self->text + self->bytes, data, bytes);
    self->bytes += bytes;
    self->text[self->bytes] = '\0';
    return (ssize_t)bytes;
}
#endif

FILE *memory_stream_open(struct memory_stream *self) {
#ifdef __GLIBC__ /* its open_memstream() drops what it cannot store, and ferror() does not show it \
                  */
    *self = (struct memory_stream){ .text = xstrdup("") };
    self->file = fopencookie(self, "w", (cookie_io_functions_t){ .write = write_to_memory });
#else
    self->file = open_memstream(&self->text, &self->bytes);
#endif
    return memory_check(self->file);
}

size_t memory_stream_flush(struct memory_stream *self) {
    if (fflush(self->file) != 0 || ferror(self->file))
        out_of_memory();
    return self->bytes;
}

char *memory_stream_close(struct memory_stream *self) {
    (void)memory_stream_flush(self);
    (void)fclose(self->file);
    self->file = NULL;
    return memory_check(self->text);
}
