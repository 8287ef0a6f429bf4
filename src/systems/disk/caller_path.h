/* Finds the file that a path names for another thread.  Linux only.
 *
 * A prefix such as /proc/PID/cwd is not enough: an absolute link would start at our root, and
 * /proc/self, to which /dev/stderr leads, would be our process.
 */
#pragma once

#ifdef __linux__
#include <limits.h>
#include <sys/types.h>

struct caller_path {
    pid_t thread;
    int dir_fd; /* the thread's descriptor at which a relative path begins, or AT_FDCWD */
    const char *path;
    bool is_dir_root;  /* an absolute path begins there too */
    bool follows_last; /* the link in the last name is followed */
};

/* Writes a path in /proc with the same meaning for us.  It need not exist.  Returns false if it is
 * too long, or has too many links. */
bool caller_path_resolve(const struct caller_path *self, char out[static PATH_MAX]);
#endif
