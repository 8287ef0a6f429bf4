/* A thread beside a cluster that notices a busy machine, and says so with BUSY events. */
#pragma once

#include "core/base/error.h"

struct cluster;
struct load_monitor;

/* Starts to watch, and sets *out, which the caller owns.
 * Errors: ERR_NO_MEMORY, ERR_NO_FD, ERR_NO_THREAD. */
enum err load_monitor_open(struct cluster *cluster, struct load_monitor **out,
                           struct err_info *info);
/* Reports the waiting up to now, if the cluster still makes steps, and frees the watch.  Call it
 * without the cluster's lock.  NULL is allowed. */
void load_monitor_close(struct load_monitor *self);
