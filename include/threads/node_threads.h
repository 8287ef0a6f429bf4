/* The built-in election in real time: a thread for each node, and a pipe for each receiver. */
#pragma once

#include "base/error.h"
#include "threads/cluster.h"
#include "trace/header.h"

/* The built-in election on threads.  All nodes have started when this returns.  On failure nothing
 * is left open and *out is NULL. */
enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
