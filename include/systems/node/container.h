/* Runs a function in a process tree that cannot leave anything behind.  Linux only. */
#pragma once

#include <sys/types.h>

#include "core/base/error.h"

/* Creates a PID namespace for all future children of this process, which must have no threads.
 * Calls run(context) in a new process there, with its own session, /dev/null as stdin, and stderr
 * as stdout.  When that returns, the kernel kills all other processes in the namespace.
 *
 * `child_fd` is closed in this process, and `parent_fd` in the others.  Each end of a socket pair
 * can thus notice the end of the other.
 *
 * Sets *out to the namespace's init process, which exits with run()'s result once the namespace is
 * empty.  Returns ERR_UNSUPPORTED if the kernel does not allow the namespace.
 */
enum err container_start(int (*run)(void *context), void *context, int child_fd, int parent_fd,
                         pid_t *out, struct err_info *info);
