/* Repeatedly reads the /proc files of one thread.  Opening such a file costs several times as much
 * as reading it, so the descriptors can be cached. */
#pragma once

#include <stddef.h>

enum thread_file {
    THREAD_SCHEDSTAT,
    THREAD_STAT,
    THREAD_CHILDREN,
    THREAD_PROCESS_STAT, /* the `stat` of its whole process */
    THREAD_FILE_COUNT,
};

struct thread_files {
    long process, thread;
    bool caches_fds;           /* keep descriptors open while enough are free */
    int fd[THREAD_FILE_COUNT]; /* owned; -1: not open */
};

/* Returns a struct with no files open. */
struct thread_files thread_files_init(long process, long thread, bool caches_fds);
void thread_files_close(struct thread_files *self);

/* Reads the beginning of a file as a string.  Returns false if it is empty, or the thread is gone.
 */
bool thread_files_read(struct thread_files *self, enum thread_file which, char *out, size_t bytes);
