/* Sets up the file system of a sandbox.  The machine's files are read-only, and its devices and
 * Unix sockets are hidden.  This only guards against accidents, since a command in the sandbox can
 * undo it by mounting. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "core/base/error.h"

struct mounts_plan {
    const char *run_dir;    /* stays writable */
    const char *log_dir;    /* stays writable; may be "" */
    bool has_config;        /* the run uses --config */
    FILE *sockets;          /* from mounts_open_socket_list() */
    const char *parent_dir; /* stays readable, for the Python package; may be "" */
};

/* Opens the list of the machine's Unix sockets.  Call before sandbox_open().  Returns NULL if there
 * is no list. */
FILE *mounts_open_socket_list(void);

/* Mounts a private /proc, /sys and /dev, and an empty /run, /tmp, /var/tmp and /dev/shm.  Call in
 * the sandbox's init process.  Paths in the last three that the environment mentions stay readable,
 * as does the current directory.  If the kernel cannot make the rest read-only it stays writable,
 * which is an error only with `has_config`.  Closes `sockets`.  Returns false and fills *info on
 * failure. */
bool mounts_setup(const struct mounts_plan *plan, struct err_info *info);

/* Makes the current directory as writable as it is on the machine: for the whole sandbox, or only
 * for this process and its children. */
void mounts_make_cwd_writable(void);
void mounts_make_cwd_writable_for_process(void);
