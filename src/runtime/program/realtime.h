/* Runs node programs in real time. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/launcher.h"
#include "runtime/threads/cluster.h"

/* Starts the programs in parallel.  Cluster time stays at 0 until all have responded to `init`.
 * Borrows `launcher`.  On failure, nothing is left open and *out is NULL. */
enum err realtime_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, struct cluster **out, struct err_info *info);
