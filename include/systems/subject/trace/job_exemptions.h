/* The faults for which a service may skip a job.  A graceful shutdown of a copy is none. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/state.h"

enum excuse_kind { EXCUSE_NONE, EXCUSE_STORE, EXCUSE_CLOCK, EXCUSE_HOLDER, EXCUSE_KINDS };

struct job_excuse {
    enum excuse_kind kind;
    int64_t until_us; /* the end of its fault, or TIME_NEVER */
};

/* What concerns all schedules.  It begins as zeroes. */
struct job_faults {
    struct node_set struck; /* the copies that are killed, crashed, paused or cut off */
    struct node_set able;   /* the others that run */
    struct job_excuse of_copy[NODES_MAX]; /* the last time that each was struck */
    bool lacks_store;
    int64_t step_us; /* the most by which a clock has been wrong */
    struct job_excuse clock;
};

/* Who runs the jobs of one schedule, and what has kept it from that.  It begins as zeroes. */
struct job_holder {
    uint8_t node;    /* it has begun the last job */
    uint32_t streak; /* and so many in a row */
    struct job_excuse own;
    struct job_excuse others; /* the last fault of any copy, whose turn it may have been */
};

/* Takes in the faults that the state shows.  `command` has just been applied, or is NULL.  Returns
 * the copies that are struck at this moment, and were not before. */
struct node_set job_faults_follow(struct job_faults *self, const struct state *state,
                                  const struct command *command);

/* This copy begins a job. */
void job_holder_set(struct job_holder *self, uint8_t node);
/* Call this after job_faults_follow(), with what that has returned. */
void job_holder_follow(struct job_holder *self, const struct job_faults *faults,
                       struct node_set hit, int64_t now_us);
/* These copies are shut down.  Faults that were over by the job at worked_us excuse nothing more.
 */
void job_holder_shut_down(struct job_holder *self, struct node_set copies, int64_t worked_us);
/* Returns the excuse that ends last. */
struct job_excuse job_holder_excuse(const struct job_holder *self, const struct job_faults *faults);
/* The same for a job that this copy has begun. */
struct job_excuse job_holder_excuse_of(const struct job_holder *self,
                                       const struct job_faults *faults, uint8_t node);
