/* Reads the output of one instance of the user's service, in the init process of its sandbox.  A
 * work line is a line that matches the --works, --begins or --ends pattern.
 *
 * The service prints to pseudo-terminals, because most programs buffer their output to a pipe.  All
 * output is copied to a log, and ringleader receives these lines:
 *
 *     work KIND TIME MERGED WORKS TEXTS
 *                                  a pattern matched; KIND and WORKS are as in struct
 *                                  pattern_match, and TEXTS are the lock, job, token and line,
 *                                  separated by tabs
 *     output LINE                  a line that shows no work; only while reports_unmatched is set
 *     exit STATUS TIME TAIL        the service has exited
 *     clock TIME                   every line up to this time has been reported
 *
 * Times are microseconds of sys_real_ns(), which is the same clock in all sandboxes.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/process.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

/* If a service fails this soon after its first match, the matched line may have been part of its
 * error. */
#define EARLY_FAILURE_US US_PER_S

#define INSTANCE_CLOCK_INTERVAL_US (40 * US_PER_MS) /* minimum time between `clock` lines */

/* Stdout and stderr are separate, so that part of a traceback cannot merge with a work line. */
enum { INSTANCE_STREAMS = 2, INSTANCE_LINE_BYTES = 160 };

struct instance_output {
    struct patterns *patterns;                /* owned */
    struct process streams[INSTANCE_STREAMS]; /* only `out`, our end, and its buffer */
    int slave_fds[INSTANCE_STREAMS];          /* the service's ends of the pseudo-terminals */
    int log_fd;                               /* borrowed; at first our stderr, the node's log */
    char prefix[16];                          /* for all reports except `clock`; initially "" */
    bool ends_are_work; /* an --ends line counts as a success, and is not reported as `output` */
    bool reports_unmatched; /* send `output` lines */
    /* The time at which the output that is read next was printed.  The caller intercepts the
     * service's write() calls and sets this at each one, so a line gets the time of its write()
     * however late it is read. */
    int64_t written_us;
    int64_t clock_us;
    int64_t matched_us;

    /* Work lines in quick succession with the same fencing token and no job name are merged, and
     * only the last is reported. */
    struct pending_line {
        struct pattern_match match;
        int64_t printed_us, reported_us;
        uint32_t count; /* 0: none pending */
    } pending[WORK_LOCKS_MAX];

    struct stderr_tail stderr_tail; /* since the last work line */
    int64_t first_matched_us;       /* since the service last started; 0: no match yet */
};

/* Opens the pseudo-terminals and compiles `sources` with patterns_open().  Returns its errors, or
 * ERR_NO_FD. */
enum err instance_output_open(struct instance_output *self,
                              const char *const sources[PATTERN_KINDS], struct err_info *info);

/* Handles a limited number of lines from each stream, as printed at `written_us`.  Returns true if
 * there may be more. */
bool instance_output_read_lines(struct instance_output *self);
/* Reports the lines that are held back for merging. */
void instance_output_flush(struct instance_output *self);

/* Handles the output printed up to now_us, which must be a time before the call.  Returns true if
 * there may be more.  Unless is_paused is set, periodically sends a `clock` line. */
bool instance_output_read(struct instance_output *self, int64_t now_us, bool is_paused);

/* Handles the final output of a service that has exited with `status`, and reports the exit unless
 * `is_expected`. */
void instance_output_handle_exit(struct instance_output *self, int status, int64_t now_us,
                                 bool is_expected);

/* Parses a number and the following blank from one of these report lines. */
int64_t instance_output_parse_number(const char **at);
/* Converts a recent TIME from a report line to the time since the start of the run.  now_us is the
 * current time on that scale. */
int64_t instance_output_to_cluster_us(int64_t real_us, int64_t now_us);
