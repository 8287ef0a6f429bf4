/* run/nodes.h - the nodes that a header asks for: the built-in election, or a program.
 *
 * Only here it is asked which: what comes out is a ring, whose kind knows its nodes (ring/ring.c).
 * On failure nothing is left open, *out is NULL and *info says why.
 */
#ifndef RUN_NODES_H
#define RUN_NODES_H

#include "sim.h"
#include "threads.h"

/* In virtual time; all have started.
 *   past  it is driven by a recording first (sim/retrace.c) */
enum err nodes_open_sim(const struct trace_header *header, bool past, struct event_sink *sink,
                        struct sim **out, struct err_info *info);
void nodes_close_sim(struct sim *self);
/* In real time, to be closed by cluster_close(). */
enum err nodes_open_cluster(const struct trace_header *header, struct cluster **out,
                            struct err_info *info);

#endif
