/* What the model checker is to explore, with any number of nodes. */
#pragma once

#include <stdbool.h>

#include "harness/model_checker/config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"

struct model_request {
    struct explore_config config;
    struct search_limits limits;
    bool has_fault_bounds; /* the user has chosen one of config.bound */
    bool has_term_bound;   /* likewise the terms, so what lies beyond is left out on purpose */
    bool allows_unsafe;    /* timers that break their inequalities */
    bool should_shrink;
};

/* Derives the timers of the built-in election for config.elect.nodes.  ERR_USAGE: it cannot be
 * explored as asked. */
enum err model_request_complete(struct model_request *self, struct err_info *info);
