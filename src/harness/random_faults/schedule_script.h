/* Converts a schedule to a scenario.  `test` executes exactly this text, so `run` can reproduce
 * it. */
#pragma once

#include "harness/random_faults/schedule.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"

enum { SCHEDULE_SCRIPT_BYTES = 3072 };

/* Statements are counted from 0, as the lines of a struct scenario are. */
struct schedule_script {
    char text[SCHEDULE_SCRIPT_BYTES];
    int statement_count;                                /* number of statements */
    int injection_indexes[EPISODE_SCHEDULE_FAULTS_MAX]; /* the first statement of each fault */
    int final_crash_index; /* the statement that crashes the leader at the end, or `count` */
};

/* Writes the script for a schedule.  After each episode the cluster must recover within --recover,
 * or by default the run's wait timeout. */
void schedule_script_write(const struct schedule *schedule, const struct trace_header *header,
                           struct schedule_script *out);

/* Builds the scenario for a schedule, with real times. */
void schedule_to_scenario(const struct schedule *schedule, const struct trace_header *header,
                          struct scenario *out);

/* Appends a description such as "`kill leader` for 4.5 s; just after that, `pause next` for 0.9
 * s". */
void schedule_describe(const struct schedule *schedule, const struct trace_header *header,
                       struct text *out);
