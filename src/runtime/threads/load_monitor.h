/* A thread beside a cluster that notices a busy machine, and says so with BUSY events. */
#pragma once

#include "core/base/error.h"

struct cluster;
struct busy_watch;

/* Starts to watch, and sets *out, which the caller owns.
 * Errors: ERR_NO_MEMORY, ERR_NO_FD, ERR_NO_THREAD. */
enum err busy_watch_open(struct cluster *cluster, struct busy_watch **out, struct err_info *info);
/* Reports the waiting up to now, if the cluster still makes steps, and frees the watch.  Call it
 * without the cluster's lock.  NULL is allowed. */
void busy_watch_close(struct busy_watch *self);
