/* Executes one run of a survey in a worker process. */
#pragma once

#include <stdatomic.h>

#include "campaign/campaign.h"

/* State that the workers of a survey share with each other and their parent, in zero-initialized
 * shared memory. */
struct survey_shared {
    /* The first cluster to start sets these, in this order.  can_move_leader is true if the fault
     * `link-cut` gets an extra row with another leader.  link_count is the number of distinct links
     * (survey_links.h). */
    atomic_bool has_started, can_move_leader;
    atomic_int link_count;
};

/* Executes `run`, whose private_data is a struct survey_row with `plan` set. */
void survey_run_execute(struct campaign_run *run, struct survey_shared *shared);
