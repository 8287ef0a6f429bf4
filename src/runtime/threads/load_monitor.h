/* A thread that detects an overloaded machine and emits EVENT_BUSY into a cluster. */
#pragma once

#include "core/base/error.h"

struct cluster;
struct load_monitor;

/* Starts the thread and sets *out, which the caller owns.  Errors: ERR_NO_FD, ERR_NO_THREAD. */
enum err load_monitor_open(struct cluster *cluster, struct load_monitor **out,
                           struct err_info *info);
/* Emits a final reading unless the cluster has stopped, and frees the monitor.  Call without the
 * cluster's lock.  `self` may be NULL. */
void load_monitor_close(struct load_monitor *self);
