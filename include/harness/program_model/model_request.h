/* The options of a model check, independent of the number of nodes. */
#pragma once

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"

struct model_request {
    struct explore_config config;
    struct search_limits limits;
    bool has_fault_bounds; /* the user set one of config.bound */
    bool has_term_bound;   /* the user set the term bound, so skipping higher terms is intended */
    bool allows_unsafe_timers; /* allow timers that violate an enum timer_inequality */
    bool should_shrink;
};

/* Derives the timers of the built-in election for config.cluster.node_count.  Returns ERR_USAGE if
 * the timers are too long or unsafe, or if there are too many initial states. */
enum err model_request_configure(struct model_request *self, struct err_info *info);
