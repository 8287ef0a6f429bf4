/* Tracks the faults that exempt a service from running a job.  A graceful shutdown of an instance
 * is not such a fault. */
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
    struct job_exemption of_instance[NODES_MAX]; /* the last fault of each instance */
    bool is_store_unavailable;
    int64_t max_clock_offset_us; /* largest clock offset so far */
    struct job_exemption clock;
};

/* The instance that runs a schedule's jobs, and its exemptions.  Zero-initialize before use. */
struct job_holder {
    uint8_t node;              /* began the last job */
    uint32_t consecutive_jobs; /* consecutive jobs begun by `node` */
    struct job_exemption current;
    struct job_exemption
        any_instance; /* last fault of any instance, which may have been next to run */
};

/* Updates the faults from `state`.  `command` has just been applied, or is NULL.  Returns the newly
 * affected instances. */
struct node_set job_faults_update(struct job_faults *self, const struct state *state,
                                  const struct command *command);

/* Records that `node` begins a job. */
void job_holder_begin_job(struct job_holder *self, uint8_t node);
/* Updates the holder's exemptions.  Call after job_faults_update(), passing its result. */
void job_holder_update(struct job_holder *self, const struct job_faults *faults,
                       struct node_set newly_faulted, int64_t now_us);
/* Records a graceful shutdown of `instances`.  Clears the exemptions that ended by last_job_us, the
 * time of the last job. */
void job_holder_handle_shutdown(struct job_holder *self, struct node_set instances,
                                int64_t last_job_us);
/* Returns the exemption that ends last. */
struct job_exemption job_holder_exemption(const struct job_holder *self,
                                          const struct job_faults *faults);
/* Returns the exemption that ends last for a job begun by `node`. */
struct job_exemption job_holder_exemption_for_node(const struct job_holder *self,
                                                   const struct job_faults *faults, uint8_t node);
