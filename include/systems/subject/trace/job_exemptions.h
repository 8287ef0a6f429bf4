/* Tracks the faults that allow a scheduled service to skip a job (see jobs.h): an unavailable lock
 * store, a clock step, or a fault on the instance that runs the jobs.  A graceful shutdown of an
 * instance is not such a fault.
 *
 * A schedule is the sequence of jobs under one lock.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "core/trace/state.h"

enum exemption_kind {
    EXEMPTION_NONE,
    EXEMPTION_STORE,
    EXEMPTION_CLOCK,
    EXEMPTION_HOLDER,
    EXEMPTION_KIND_COUNT
};

struct job_exemption {
    enum exemption_kind kind;
    int64_t until_us; /* end of the fault, or TIME_NEVER */
};

/* The faults that affect all schedules.  Zero-initialize before use. */
struct job_faults {
    struct node_set faulted; /* instances that are killed, crashed, paused or partitioned */
    struct node_set healthy; /* the other running instances */
    struct job_exemption of_instance[NODES_MAX];
    bool is_store_unavailable;
    int64_t max_clock_offset_us; /* largest absolute value so far */
    struct job_exemption clock;
};

/* The instance that runs a schedule's jobs, and the exemptions that apply to the schedule.
 * Zero-initialize before use. */
struct job_holder {
    uint8_t node;              /* the instance that began the last job */
    uint32_t consecutive_jobs; /* begun by `node` */
    struct job_exemption current;
    /* The last fault of any instance, because that instance may have been next to run a job. */
    struct job_exemption any_instance;
};

/* Updates the faults from `state`.  `command` is the command that was just applied, or NULL.
 * Returns the newly affected instances. */
struct node_set job_faults_update(struct job_faults *self, const struct state *state,
                                  const struct command *command);

void job_holder_begin_job(struct job_holder *self, uint8_t node);
/* Updates the holder's exemptions.  Call after job_faults_update(), passing its result. */
void job_holder_update(struct job_holder *self, const struct job_faults *faults,
                       struct node_set newly_faulted, int64_t now_us);
/* Records a graceful shutdown of `instances`.  Clears the exemptions that ended by last_job_us. */
void job_holder_handle_shutdown(struct job_holder *self, struct node_set instances,
                                int64_t last_job_us);
/* Returns the exemption for a job that no instance began.  If several apply, returns the one that
 * ends last. */
struct job_exemption job_holder_exemption(const struct job_holder *self,
                                          const struct job_faults *faults);
/* Like job_holder_exemption(), but for a job that `node` began and did not finish. */
struct job_exemption job_holder_exemption_for_node(const struct job_holder *self,
                                                   const struct job_faults *faults, uint8_t node);
