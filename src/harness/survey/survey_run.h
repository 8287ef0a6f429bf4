/* Executes one run of a survey, in a worker. */
#pragma once

#include <stdatomic.h>

#include "campaign/campaign.h"

/* State that the workers of a survey share with each other and their parent, in zero-initialized
 * shared memory. */
struct survey_shared {
    /* The first cluster to start sets these in order.  can_move_leader: `link-cut` has an extra row
     * with another leader.  link_count: the number of distinct links. */
    atomic_bool has_started, can_move_leader;
    atomic_int link_count;
};

/* Executes a run whose private data is a struct survey_row with its plan set. */
void survey_run_execute(struct campaign_run *run, struct survey_shared *shared);
