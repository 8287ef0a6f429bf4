/* Plays and steers one run of a survey, in a worker. */
#pragma once

#include <stdatomic.h>

#include "campaign/campaign.h"

/* What the runs of a survey tell each other and their parent while they go on.  It lies in shared
 * memory, and begins as zeroes. */
struct survey_shared {
    /* The first cluster that starts shows how many links differ, and whether `link-cut` has one
     * more row, with another leader.  It writes them in this order. */
    atomic_bool has_started, can_move_leader;
    atomic_int link_count;
};

/* run->own is a struct survey_row with its plan. */
void survey_run_execute(struct campaign_run *run, struct survey_shared *shared);
