/* The fault matrix of `survey` as data: its faults, and what each of them cost.
 *
 * This module only measures.  commands/survey_words.h puts the results into words,
 * commands/survey_print.h prints them, and cmd_survey.c runs the clusters.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/time.h"
#include "judge/monitor.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/state.h"
#include "trace/summary.h"
#include "trace/writes.h"

#define SURVEY_BEFORE_US (3 * US_PER_S) /* a cluster runs so long before its fault */
#define SURVEY_AFTER_US (20 * US_PER_S) /* and after it, and on until the writes are read back */

/* The columns are those of struct survey_fault. */
#define SURVEY_FAULTS(X)                                                                           \
    X("kill", "kill", "kill leader", "revive all", "The leader loses power.")                      \
    X("shutdown", "clean-stop", "shutdown leader", "revive all",                                   \
      "The leader is shut down gracefully, with SIGTERM.")                                         \
    X("partition", "cut", "isolate leader", "heal",                                                \
      "The leader is partitioned from all other nodes.")                                           \
    X("partition-outbound", "mute", "cut leader > all", "heal",                                    \
      "The leader receives packets, but all that it sends are dropped.")                           \
    X("partition-inbound", "deaf", "cut all > leader", "heal",                                     \
      "The leader's packets arrive, but it receives none.")                                        \
    X("pause", "frozen", "pause leader", "resume all",                                             \
      "The leader's processes are paused, like a virtual machine.")                                \
    X("hung-disk", "hung-disk", "hang disk leader", "free disk all",                               \
      "Writes to the leader's disk do not return.")                                                \
    X("follower-partition", "follower-cut", "isolate next", "heal",                                \
      "One follower is partitioned from all other nodes.")                                         \
    X("link-cut", "link-cut", "cut leader next", "heal",                                           \
      "The link between the leader and one follower is cut.")                                      \
    X("kill-all", "kill-all", "kill all", "revive all", "All nodes lose power at the same time.")

struct survey_fault {
    const char *name;
    const char *earlier_name; /* --only still accepts it, and the JSON has it as `fault` */
    const char *begin, *end;  /* the statements that begin and end it */
    const char *meaning;      /* a whole sentence, for the legend */
};

#define X(...) +1
enum { SURVEY_FAULT_COUNT = SURVEY_FAULTS(X) };
#undef X
extern const struct survey_fault survey_faults[SURVEY_FAULT_COUNT];

enum survey_phase { SURVEY_BEFORE, SURVEY_DURING, SURVEY_AFTER, SURVEY_OVER };

/* For how long, within one phase, something was so.  TIME_NEVER: it could not be measured. */
struct survey_detail {
    int64_t no_writes_us;   /* no write succeeded */
    int64_t no_leader_us;   /* no node led */
    int64_t two_leaders_us; /* two nodes claimed to lead */
    int64_t two_writers_us; /* two leaders acknowledged writes */
};

enum survey_status {
    SURVEY_NOT_RUN,  /* its turn has not come, or the survey has ended before it */
    SURVEY_FAILED,   /* its run ended early, so it has only a remark */
    SURVEY_MEASURED, /* all fields of the row are filled */
};

/* One fault, and what it cost on a cluster of its own. */
struct survey_row {
    const struct survey_fault *fault;
    enum survey_status status;
    int64_t took_us;               /* the length of its run */
    char remark[EVENT_TEXT_BYTES]; /* why it failed, or what else a reader should know; or "" */

    struct summary summary; /* the four numbers */
    bool violated;          /* `run` would not pass this run, and neither does --strict */
    bool gave_up;           /* it ended without a single leader; the remark says so */
    bool read_back;         /* the clients could check their writes at the end */
    struct writes writes;   /* as they were at the end */
    struct survey_detail during, after;
    bool is_in_doubt;        /* it has missed a time limit, but a busy machine can explain that */
    uint8_t old;             /* the leader when the fault began */
    uint8_t next;            /* the last other node that took over during it, or NODE_NONE */
    int64_t next_us;         /* when the first did, from the start of the fault; or TIME_NEVER */
    struct node_set leaders; /* at the end */

    /* The rest is for survey.c, while the run goes on. */
    enum survey_phase phase;
    struct survey_mark { /* the running totals when a phase began */
        int64_t t_us;
        struct availability spent;
        struct write_cost cost;
    } mark[SURVEY_OVER + 1];
    bool disk_unused;
    uint64_t elections;
};

struct survey {
    struct trace_header header; /* of the system, as each row runs it */
    int64_t fault_us;           /* how long each fault lasts */
    int64_t day_us;             /* when the survey began, as sys_day_us() tells it */
    int signal;                 /* that has interrupted it, or 0 */
    bool strict;                /* a row that is `violated` fails the survey */
    int row_count;
    struct survey_row row[SURVEY_FAULT_COUNT]; /* the chosen faults, in the order of the table */
};

/* Adds a row for this fault, which is not run yet, and returns it.  Requires room for it. */
struct survey_row *survey_add_row(struct survey *self, const struct survey_fault *fault);

/* Takes the next event of the row's run, after the monitor has. */
void survey_row_event(struct survey_row *self, const struct monitor *monitor,
                      const struct event *event);
/* Measures the row when its run has ended at now_us.  Its status becomes SURVEY_MEASURED, or
 * SURVEY_FAILED if the fault never began or never ended. */
void survey_row_end(struct survey_row *self, const struct monitor *monitor, int64_t now_us);
/* Marks the row as SURVEY_FAILED.  `why` becomes its remark. */
void survey_row_fail(struct survey_row *self, const char *why);

/* The exit code that a measured row asks for: EXIT_VIOLATED only in a strict survey, and
 * EXIT_INCONCLUSIVE if its run gave up or its clients could not read back. */
int survey_row_exit(const struct survey *self, const struct survey_row *row);
