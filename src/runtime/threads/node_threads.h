/* The built-in election in real time: a thread for each node, and a pipe for each receiver. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/threads/cluster.h"

/* Starts the built-in election on threads.  All nodes have started on return.  On failure, nothing
 * is left open and *out is NULL. */
enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
