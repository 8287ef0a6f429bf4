/* Sets up the file system of a sandbox.  The host's files are read-only, and its devices and Unix
 * sockets are hidden.  This only guards against accidents, since a command in the sandbox can undo
 * it by mounting. */
#pragma once

#include <stdio.h>

#include "core/base/error.h"

struct mounts_plan {
    const char *run_dir;    /* stays writable */
    const char *log_dir;    /* stays writable; may be "" */
    bool has_config;        /* the run uses --config */
    FILE *sockets;          /* from mounts_open_socket_list() */
    const char *parent_dir; /* stays readable, for the Python package; may be "" */
    const char *hidden_dir; /* appears empty, even below the current directory; may be "" */
};

/* Opens the list of the host's Unix sockets.  Call before sandbox_open().  Returns NULL if there is
 * no list. */
FILE *mounts_open_socket_list(void);

/* Mounts a private /proc, /sys and /dev, and an empty /run, /tmp, /var/tmp and /dev/shm.  Call in
 * the sandbox's init process.  Closes plan->sockets.  Returns false and fills *info on failure.
 *
 * The current directory stays readable, and so do paths under /tmp, /var/tmp and /dev/shm that an
 * environment variable mentions.  If the kernel cannot make the host's files read-only, they stay
 * writable.  That is an error only if plan->has_config is set.
 */
bool mounts_setup(const struct mounts_plan *plan, struct err_info *info);

/* Makes the current directory writable in the whole sandbox, if it is writable on the host.  The
 * second function does so only for this process and its children. */
void mounts_make_cwd_writable(void);
void mounts_make_cwd_writable_for_process(void);
