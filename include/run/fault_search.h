/* The search for a fault plan that leads from one moment of a run to a violation.  It always
 * tries plans in the same order.
 *
 * A plan is a list of commands; afterwards the nodes run on, but not the run's scenario.
 * Command i comes at t_us + at_us + i + 1: no event shares that instant, so a saved scenario has
 * all in the same order. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "judge/monitor.h"
#include "run/history.h"
#include "run/session.h"
#include "sim/fault_plan.h"
#include "sim/sim.h"

enum { FAULT_SEARCH_STEPS_MAX = NODES_MAX * (NODES_MAX + 4), FAULT_SEARCH_DEPTH_MAX = 32 };

/* Zero it and set the first five members; at the end, close `session`.  Large; must not move. */
struct fault_search {
    const struct session *parent; /* these four as for session_fork(); borrowed */
    const struct history *past;
    size_t count;
    int64_t t_us;
    uint32_t ignored; /* a bit for each property that does not count */

    enum {
        FAULT_SEARCH_SEARCHING,
        FAULT_SEARCH_SHRINKING,
        FAULT_SEARCH_FOUND,
        FAULT_SEARCH_FAILED
    } stage;                      /* after FAILED, session.info says why */
    uint64_t tried, drawn;        /* all plans; the random ones */
    uint64_t work, drawn_work;    /* for those; the unit is an event of the built-in election */
    int depth, covered;           /* steps of the plans being tried; all hold up to so many */
    bool gaps;                    /* some plan was not played to its end */
    struct fault_plan plan, best; /* best: the shortest found */
    int64_t broken_us;            /* when that breaks a property, … */
    bool silent;                  /* … by time alone */
    int edit, in_vain;            /* shrinking: the last change; how many failed in a row */
    struct session session;       /* on which plans are played */
    struct sim sim;               /* its ring and its judges at the moment */
    struct monitor monitor;
    struct fault step[FAULT_SEARCH_STEPS_MAX]; /* to choose from; a NOTE waits for at_us */
    int step_count, chosen[FAULT_SEARCH_DEPTH_MAX];
};

/* Tries one more plan, and updates self->stage.  Requires that the stage is SEARCHING or
 * SHRINKING. */
void fault_search_try(struct fault_search *self);

/* Adds the best plan in words: "pause A, wait 1.2 s, cut B > C, wait 30 ms". */
void fault_search_describe(const struct fault_search *self, struct text *out);
