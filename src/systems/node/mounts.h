/* The files that a sandbox sees.  Those of the machine are read-only, and its devices and Unix
 * sockets are hidden.  This guards against accidents: a command in the sandbox may mount, and so
 * could undo it. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "core/base/error.h"

struct mounts_plan {
    const char *run_folder;    /* stays writable */
    const char *log_folder;    /* likewise; may be "" */
    bool has_config;           /* the run has a file of --config */
    FILE *sockets;             /* from mounts_list_sockets() */
    const char *parent_folder; /* stays readable, for the Python package; may be "" */
};

/* Opens the list of the machine's Unix sockets, before sandbox_open().  NULL: there is none. */
FILE *mounts_list_sockets(void);

/* For the first process of a sandbox: mounts its own /proc, /sys and /dev, and an empty /run, /tmp,
 * /var/tmp and /dev/shm.  What the environment names in the last three stays readable, as does the
 * current folder.  On a kernel that cannot make the rest read-only it stays writable, which is an
 * error only with `has_config`.  Closes `sockets`.  False: *info. */
bool mounts_setup(const struct mounts_plan *plan, struct err_info *info);

/* Makes the current folder as writable as it is on the machine: for the whole sandbox, or only for
 * this process and its children. */
void mounts_unlock_current_folder(void);
void mounts_unlock_current_folder_privately(void);
