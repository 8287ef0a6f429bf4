/* A thread beside a cluster that notices a busy machine, and says so with BUSY events. */
#pragma once

#include "base/error.h"

/* If this variable is set and not empty, the user vouches for the machine: nothing is measured. */
#define ASSUME_QUIET_VARIABLE "RINGLEADER_ASSUME_QUIET"

struct cluster;
struct busy_watch;

/* Starts to watch, and sets *out, which the caller owns; to NULL if nothing is to be measured.
 * Errors: ERR_NO_MEMORY, ERR_NO_FD, ERR_NO_THREAD. */
enum err busy_watch_open(struct cluster *cluster, struct busy_watch **out, struct err_info *info);
/* Reports the waiting up to now, if the cluster still makes steps, and frees the watch.  Call it
 * without the cluster's lock.  NULL is allowed. */
void busy_watch_close(struct busy_watch *self);
