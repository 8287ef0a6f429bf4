/* The faults for which a service may skip a job.  A graceful shutdown of a copy is none. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/state.h"

enum exemption_kind {
    EXEMPTION_NONE,
    EXEMPTION_STORE,
    EXEMPTION_CLOCK,
    EXEMPTION_HOLDER,
    EXEMPTION_KINDS
};

struct job_exemption {
    enum exemption_kind kind;
    int64_t until_us; /* the end of its fault, or TIME_NEVER */
};

/* What concerns all schedules.  It begins as zeroes. */
struct job_faults {
    struct node_set faulted; /* the copies that are killed, crashed, paused or cut off */
    struct node_set healthy; /* the others that run */
    struct job_exemption of_instance[NODES_MAX]; /* the last time that each was struck */
    bool is_store_unavailable;
    int64_t step_us; /* the most by which a clock has been wrong */
    struct job_exemption clock;
};

/* Who runs the jobs of one schedule, and what has kept it from that.  It begins as zeroes. */
struct job_holder {
    uint8_t node;    /* it has begun the last job */
    uint32_t streak; /* and so many in a row */
    struct job_exemption current;
    struct job_exemption others; /* the last fault of any copy, whose turn it may have been */
};

/* Takes in the faults that the state shows.  `command` has just been applied, or is NULL.  Returns
 * the copies that are struck at this moment, and were not before. */
struct node_set job_faults_update(struct job_faults *self, const struct state *state,
                                  const struct command *command);

/* This copy begins a job. */
void job_holder_set(struct job_holder *self, uint8_t node);
/* Call this after job_faults_update(), with what that has returned. */
void job_holder_update(struct job_holder *self, const struct job_faults *faults,
                       struct node_set newly_faulted, int64_t now_us);
/* These copies are shut down.  Faults that were over by the job at worked_us excuse nothing more.
 */
void job_holder_shut_down(struct job_holder *self, struct node_set instances, int64_t worked_us);
/* Returns the excuse that ends last. */
struct job_exemption job_holder_exemption(const struct job_holder *self,
                                          const struct job_faults *faults);
/* The same for a job that this copy has begun. */
struct job_exemption job_holder_exemption_of(const struct job_holder *self,
                                             const struct job_faults *faults, uint8_t node);
