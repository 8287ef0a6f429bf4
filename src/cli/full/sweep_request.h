/* From the options of `sweep` to what is swept; `test` needs that, too. */
#pragma once

#include "bench/sweep/cluster_sweep.h"
#include "bench/sweep/sweep.h"
#include "cli/options.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"

/* Fills in the defaults, which differ for programs.  *self borrows from the command line and points
 * into itself, so it must not move. */
void sweep_request_read(struct sweep_request *self, const struct options *options);
/* Returns the numbers of nodes to draw from.  By default they are all that include the --voters. */
struct number_range sweep_request_nodes(const struct options *options);
/* Gives the settings that have another default in a sweep. */
void sweep_request_defaults(struct settings *out);

/* Checks what a simulated sweep is told: the messages of --tell, --lasting, and the timers for
 * every number of nodes.  Returns EXIT_HOLDS, or the exit code of an error that it has printed. */
int sweep_request_check(const struct options *options);
/* Makes the folder of --out, if that is given.  Returns likewise. */
int sweep_request_make_folder(const struct options *options);
/* From --jobs, --keep-going, --quiet, --out and --force. */
struct sweep_options sweep_request_options(const struct options *options);

/* ---- in real time: a real system or a service ---- */

#define CLUSTER_SWEEP_MINUTES 10 /* without --time and --seeds */

/* Checks the options, and fills *header for the subject.  Returns as sweep_request_check(). */
int sweep_request_prepare_clusters(const struct options *options, struct trace_header *header);
/* From --format and --quiet. */
struct sum_style sweep_request_style(const struct options *options);
/* As sweep_request_read(); *self also borrows the header. */
void sweep_request_read_clusters(struct cluster_sweep_request *self, const struct options *options,
                                 const struct trace_header *header);
