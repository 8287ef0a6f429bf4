/* The fault matrix of `survey` as data: what each of its faults has cost.
 *
 * This module only measures, and leaves the rows of a service to bench/survey/survey_trial.h.
 * bench/survey/survey_words.h puts the results into words,
 * bench/survey/survey_print.h prints them, and bench/survey/survey_series.h runs the clusters.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_links.h"
#include "bench/survey/survey_proof.h"
#include "bench/survey/survey_trial.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/writes.h"

#define SURVEY_BEFORE_US (3 * US_PER_S) /* a cluster runs so long before its fault */
#define SURVEY_AFTER_US (20 * US_PER_S) /* and after it, unless it has settled sooner */
#define SURVEY_CALM_US (10 * US_PER_S)  /* to have settled, all must look well at least so long */

enum { SURVEY_SHARDS_MAX = 1000, SURVEY_ROWS_MAX = SURVEY_FAULT_COUNT + SURVEY_LINKS_MAX };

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

/* One fault, and what it cost on a cluster of its own.  A row of the table stands for one or more
 * such runs: of its results it has only `line`, and the status and summary of the worst. */
struct survey_row {
    const struct survey_fault *fault;
    char name[NAME_BYTES];   /* the fault's, with a number from the second link on: link-cut-2 */
    int link_index;          /* COURSE_EACH_LINK: which of struct survey_links it cuts … */
    struct survey_link link; /* … and that link, once its cluster has started */
    bool moves_leader; /* instead of link_index: the row in which the first node does not lead */
    bool is_asked_for; /* --only names it */
    enum survey_status status;
    int64_t took_us;               /* the length of its run */
    char remark[EVENT_TEXT_BYTES]; /* why it failed, or what else a reader should know; or "" */
    int error_exit; /* the exit code of the error that has left it without a result, or 0 */
    struct survey_line line;

    struct summary summary; /* the four numbers */
    bool violated;          /* `run` would not pass this run, and neither does --strict */
    struct survey_proof proof;
    struct service_trial trial; /* of a service, which has of what follows only is_in_doubt */
    bool gave_up;               /* it ended without a single leader; the remark says so */
    bool read_back;             /* the clients could check their writes at the end */
    struct writes writes;       /* as they were at the end */
    struct survey_detail during, after;
    bool is_in_doubt;        /* it has missed a time limit, but a busy machine can explain that */
    uint8_t next;            /* the last other node that took over during it, or NODE_NONE */
    int64_t next_us;         /* when the first did, from the start of the fault; or TIME_NEVER */
    struct node_set leaders; /* at the end */
    bool has_many_leaders;   /* several primaries are the system's normal state */
    bool ends_with_rivals;   /* those are several, and not primaries that work together */

    /* The rest is for survey.c, while the run goes on. */
    enum survey_phase phase;
    struct survey_mark { /* the running totals when a phase began */
        int64_t t_us;
        struct availability spent;
        struct write_cost cost;
    } mark[SURVEY_OVER + 1];
    uint64_t elections;
    int64_t restless_us; /* the last time at which the cluster did not look settled, or 0 */
};

struct survey {
    struct trace_header header; /* of the system, as each row runs it */
    int64_t fault_us;           /* how long each fault of a real system lasts */
    struct trial_times times;   /* what decides that for a service */
    int64_t day_us;             /* when the survey began, as sys_day_us() tells it */
    int signal;                 /* that has interrupted it, or 0 */
    bool strict;                /* a row that is `violated` fails the survey */
    int repeats;                /* the runs of each row */
    int shard, shards;          /* --shard I/N; both 0 without it, and the first after --merge */
    bool is_chosen[SURVEY_FAULT_COUNT]; /* for all shards together */
    char command[SURVEY_WORDS_BYTES];   /* that runs them all */
    int row_count;
    struct survey_row row[SURVEY_ROWS_MAX]; /* the chosen faults, in the order of the table */
    int left_out_count;
    struct survey_left_out { /* a fault that this system or this machine cannot have */
        const struct survey_fault *fault;
        char why[EVENT_TEXT_BYTES];
    } left_out[SURVEY_FAULT_COUNT];
};

/* Is a service surveyed, rather than a real system? */
static inline bool survey_is_of_service(const struct survey *self) {
    return self->header.subject == &subject_service;
}
/* Is it put together from shards? */
static inline bool survey_is_merged(const struct survey *self) {
    return self->shards > 0 && self->shard == 0;
}
/* As survey_is_of_service(), for one who has only a row. */
static inline bool survey_row_is_of_service(const struct survey_row *self) {
    return self->fault->scope != FOR_SYSTEM;
}

/* Returns the words for a row's claims to lead that are in conflict. */
static inline const char *survey_row_rivals(const struct survey_row *self) {
    return self->has_many_leaders ? "there were primaries on two sides"
                                  : "two nodes claimed to lead";
}

/* Adds a row for this fault, which is not run yet, and returns it.  Requires room for it. */
struct survey_row *survey_add_row(struct survey *self, const struct survey_fault *fault);
/* Returns the row of this fault and link, or NULL. */
struct survey_row *survey_find_row(struct survey *self, const struct survey_fault *fault,
                                   int link_index);
/* Returns the shard that has all rows of this fault, from 1; 0 without shards, or if none has. */
int survey_shard_of(const struct survey *self, const struct survey_fault *fault);

/* Gives a row of `link-cut` so many rows in all, for the links that its cluster has shown.  The
 * rows behind it move, and must not have been printed. */
void survey_add_links(struct survey *self, struct survey_row *first, int link_count);
/* Removes the last row, whose fault cannot be had.  Of `why`, the advice after a colon is dropped.
 */
void survey_leave_out(struct survey *self, const char *why);

/* Takes the next event of the row's run, after the monitor has. */
void survey_row_event(struct survey_row *self, const struct monitor *monitor,
                      const struct event *event);
/* Measures the row when its run has ended at now_us.  Its status becomes SURVEY_MEASURED, or
 * SURVEY_FAILED if the fault never began or never ended. */
void survey_row_end(struct survey_row *self, const struct monitor *monitor, int64_t now_us);
/* Returns for how long all must look well until a real system has settled.  Any of its timeouts may
 * still be running, so this is at least its failover time. */
int64_t survey_calm_us(const struct trace_header *header);
/* Has a real system settled?  Then every node has been ready, and every client served, for
 * survey_calm_us().  Ask after each event from the repair on.  Without clients, or after a fault
 * that has no repair, nothing shows that no more harm is coming, and the answer is no. */
bool survey_row_has_settled(struct survey_row *self, const struct monitor *monitor, int64_t now_us);
/* Is there nothing more to see in the run of a service's row? */
bool survey_row_is_over(const struct survey_row *self);
/* Marks the row as SURVEY_FAILED.  `why` becomes its remark. */
void survey_row_fail(struct survey_row *self, const char *why);

/* Returns when the fault of a measured row was repaired, or if it has no repair, when it began. */
int64_t survey_row_origin_us(const struct survey_row *self);
/* Was the row measured without harm, but only because its fault has touched nothing?  It has
 * neither passed nor failed then. */
bool survey_row_is_void(const struct survey_row *self);

/* The exit code that a run asks for: EXIT_VIOLATED only in a strict survey, and
 * EXIT_INCONCLUSIVE if its run gave up or its clients could not read back.  A void row is skipped,
 * unless a strict survey was asked for just that fault by name: then it is inconclusive. */
int survey_row_exit(const struct survey *self, const struct survey_row *row);
/* The verdict on a row of a service, as an exit code.  Without a result it is EXIT_INCONCLUSIVE,
 * or that of its error. */
int survey_row_verdict(const struct survey_row *self);
/* The verdict on all lines, as an exit code. */
int survey_verdict(const struct survey *self);
/* Returns the first row of a service that has failed, or else the first that is in doubt, or NULL.
 */
const struct survey_row *survey_first_failure(const struct survey *self);
/* Returns the command that repeats that row, or NULL if there is none. */
const char *survey_again(const struct survey *self);
