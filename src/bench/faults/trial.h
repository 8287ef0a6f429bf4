/* One plan, run and judged up to its first violation.  Half a megabyte; reusable. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "core/base/error.h"
#include "core/judge/monitor.h"
#include "core/judge/violations.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

struct plan_trial {
    struct event_sink sink;    /* of the monitor */
    struct event_sink *to;     /* borrowed: where events go from here; may be NULL */
    bool (*interrupted)(void); /* set by the owner, asked now and then; may be NULL */
    /* Set by the owner if the nodes are programs: runs self->plan into self->sink, and sets the
     * monitor, err, broken_off, ended_us and recovered_us. */
    void (*play)(struct plan_trial *self, const struct trace_header *header);
    enum err err; /* why it could not be run; implies broken_off */
    struct err_info info;
    const struct fault_plan *plan; /* borrowed while it runs */
    struct fault_plan done;        /* the same run, as its commands were carried out */
    struct sim sim;                /* of the built-in election */
    const struct state *state;     /* before the current event */
    struct monitor monitor;
    struct sometimes sometimes;
    uint32_t hits[MOMENT_COUNT]; /* programs: the turns that have met each kind of step */
    struct aim_progress reached;
    uint64_t steps;
    int lives;       /* START events */
    bool broken_off; /* interrupted: nothing is known about the plan */
    bool failed;
    struct violation violation; /* the first, if failed */
    bool by_time;               /* no event caused it */
    int64_t ended_us;           /* how far it was played */
    int64_t recovered_us;       /* from calm_us until there was a leader; -1: not in time */
};

/* Runs and judges a plan, passing its events on to `to`, which may be NULL.  Returns true if
 * nothing was violated; that is so, too, if the run was broken off. */
bool trial_run(struct plan_trial *self, const struct fault_plan *plan, struct event_sink *to);

/* Shrinks a plan that has just failed here, as long as it breaks the same property: fewer faults,
 * fewer nodes, an earlier end.  Replaces *plan and self->violation.
 *   effort  at most so many runs; for programs, so many starts of a node
 * Returns the effort that it used. */
int trial_shrink(struct plan_trial *self, struct fault_plan *plan, struct fault_plan *scratch,
                 int effort);

/* Shrinks a plan whose faults are still to be aimed, and that has just failed here.  Unlike fixed
 * commands, they still meet their moments when earlier ones are left out.  Afterwards the trial is
 * as if the smaller plan had just failed.  Effort as for trial_shrink(). */
int trial_shrink_aimed(struct plan_trial *self, struct fault_plan *plan, struct fault_plan *scratch,
                       int effort);
