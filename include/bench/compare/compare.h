/* Plays a scenario in several configurations (`worlds`), each once for each seed. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/pool/cluster_pool.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "report/report_job.h"
#include "report/run_record.h"

enum { COMPARED_WORLDS_MAX = 16 };

enum compare_format { COMPARE_TEXT, COMPARE_JSON, COMPARE_CSV };

struct compare_request {
    const char *source; /* borrowed: the scenario's file or name */
    int64_t for_us;     /* each run lasts at least so long */
    struct cluster_pool_options pool;
    enum compare_format format;
    bool is_verbose;
    bool is_strict; /* a run that does not pass decides the exit code */
};

struct variant {
    char label[160];          /* as given, or its `name` */
    struct settings settings; /* of its --with */
    struct trace_header header;
    uint64_t first_seed;

    /* The rest is for comparison_run(), and begins as zeroes. */
    struct compared_run *runs; /* by rising seed */
    int played;                /* how many there are; a seed without a result has none */
    /* The run that a report shows: the first that does not pass, or else the first.  Both may be
     * NULL. */
    const struct compared_run *shown;
    struct run_record *record; /* belongs to the report */
};

struct comparison {
    struct compare_request request;
    const struct scenario *scenario;
    struct variant world[COMPARED_WORLDS_MAX];
    int world_count, run_count; /* each world has so many runs */

    /* The rest is for comparison_run(), and begins as zeroes. */
    bool interrupted; /* by a signal, so that only the runs that were `played` have results */
    bool has_results; /* that are worth printing, although other runs may have had errors */
    bool clients;     /* in any world */
};

/* Plays every world with every seed, prints the result and fills the report.  Returns the exit
 * code. */
int comparison_run(struct comparison *self, struct report_job *report);
