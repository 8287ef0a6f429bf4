/* The output of one copy of a service, as the first process of its sandbox reads it.
 *
 * The service prints to pseudo-terminals, because most programs hold back what they write to a
 * pipe.  All of it is copied to a log, and ringleader gets these lines:
 *   work KIND TIME MERGED TEXTS           a pattern matches; KIND is an enum work_kind, and TEXTS
 *                                         are the lock, job, token and line, with tabs between
 *   said LINE                             it shows no work; only while ringleader wants to know
 *   exit STATUS TIME LAST-WORDS           the service has ended
 *   clock TIME                            every line up to this time has been reported
 * Times are microseconds of sys_real_ns(), which is the same clock in all sandboxes. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/process.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

/* If a service fails this soon after its first match, that may have been a line of its error. */
#define FALSE_START_US US_PER_S

#define INSTANCE_CLOCK_INTERVAL_US (40 * US_PER_MS) /* the least time between two `clock` lines */

/* Stdout and stderr are apart, or a piece of a traceback could join a line of work. */
enum { INSTANCE_STREAMS = 2, INSTANCE_LINE_BYTES = 160 };

struct instance_output {
    struct patterns *patterns;               /* owned */
    struct process stream[INSTANCE_STREAMS]; /* only `out`, our end, and its buffer */
    int service_fd[INSTANCE_STREAMS];        /* the ends that the service gets */
    int log_fd;                              /* borrowed; at first our stderr, the node's log */
    char prefix[16];                         /* of all its lines but `clock`; at first "" */
    bool ends_are_work;     /* a line of --ends is a success, and so is not `said` */
    bool reports_unmatched; /* `said` is wanted */
    /* What is read next has been printed at this time.  The owner sets it whenever it lets a write
     * of the service go on, so that a line is timed within its write() however late it is read. */
    int64_t written_us;
    int64_t clock_us;   /* of the last `clock` */
    int64_t matched_us; /* when a pattern has last matched */

    /* Of lines that come in quick succession with one token and no job, only the last is reported.
     */
    struct pending_line {
        struct pattern_match match;
        int64_t printed_us, reported_us;
        uint32_t count; /* 0: none is held */
    } pending[WORK_LOCKS_MAX];

    struct stderr_tail stderr_tail; /* since its last work */
    int64_t first_matched_us;       /* since the service was last started; 0: no line has */
};

/* Sets all up, with patterns as patterns_open() takes them.  Its errors, and ERR_NO_FD. */
enum err instance_output_open(struct instance_output *self,
                              const char *const sources[PATTERN_KINDS], struct err_info *info);

/* Handles a limited number of lines from each stream, as printed at `written_us`.  Returns true if
 * there may be more. */
bool instance_output_read_lines(struct instance_output *self);
/* Reports the lines that are held back for merging. */
void instance_output_flush(struct instance_output *self);

/* Handles what has been printed until now_us, which must be a time before the call.  Returns true
 * if there may be more.  Unless `is_frozen`, it sends a `clock` now and then. */
bool instance_output_read(struct instance_output *self, int64_t now_us, bool is_frozen);

/* The service has ended with this status.  Handles its last output, and reports that. */
void instance_output_exit(struct instance_output *self, int status, int64_t now_us,
                          bool is_expected);

/* For ringleader, which reads these lines: takes a number and the blank after it. */
int64_t instance_output_parse_number(const char **at);
/* Returns the cluster time at a TIME that has just passed.  now_us is the present cluster time. */
int64_t instance_output_cluster_us(int64_t real_us, int64_t now_us);
