/* Writes a schedule as a scenario.  `test` plays this very text, so `run` repeats what it did. */
#pragma once

#include "harness/random_faults/schedule.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"

enum { SCHEDULE_SCRIPT_BYTES = 3072 };

/* Statements are counted from 0, as the lines of a struct scenario are. */
struct schedule_script {
    char text[SCHEDULE_SCRIPT_BYTES];
    int count;                           /* of all statements */
    int injections[SCHEDULE_FAULTS_MAX]; /* the statement with which each fault begins */
    int final_crash; /* that which crashes the leader at the end; else `count` */
};

/* After each episode the cluster must recover within --recover, or else the run's patience. */
void schedule_script_write(const struct schedule *schedule, const struct trace_header *header,
                           struct schedule_script *out);

/* Makes the scenario of that script, with real times. */
void schedule_scenario(const struct schedule *schedule, const struct trace_header *header,
                       struct scenario *out);

/* Adds the faults in words: "`kill leader` for 4.5 s; just after that, `pause next` for 0.9 s". */
void schedule_describe(const struct schedule *schedule, const struct trace_header *header,
                       struct text *out);
