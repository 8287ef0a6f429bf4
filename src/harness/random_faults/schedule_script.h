/* Converts a fault schedule to the text of a scenario.  The `test` command executes exactly this
 * text, so the `run` command can reproduce a failure from it. */
#pragma once

#include "harness/random_faults/schedule.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"

enum { SCHEDULE_SCRIPT_BYTES = 3072 };

/* Statement indexes count from 0, like the lines of a struct scenario. */
struct schedule_script {
    char text[SCHEDULE_SCRIPT_BYTES];
    int statement_count;
    int injection_indexes[EPISODE_SCHEDULE_FAULTS_MAX]; /* the first statement of each fault */
    /* The statement that crashes the leader at the end, or statement_count if there is none. */
    int final_crash_index;
};

/* Writes the script for a schedule.  After each episode the cluster must recover within --recover
 * if that is set, and otherwise within the run's wait timeout. */
void schedule_script_write(const struct schedule *schedule, const struct trace_header *header,
                           struct schedule_script *out);

/* Builds the scenario for a schedule, converting multiples of the failover time to absolute
 * durations. */
void schedule_to_scenario(const struct schedule *schedule, const struct trace_header *header,
                          struct scenario *out);

/* Appends a description such as "`kill leader` for 4.5 s; just after that, `pause next` for 0.9
 * s". */
void schedule_describe(const struct schedule *schedule, const struct trace_header *header,
                       struct text *out);
