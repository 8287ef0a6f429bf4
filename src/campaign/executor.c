/* The execution of a run, shared by all executors. */
#include "campaign/executor.h"

#include "campaign/campaign.h"
#include "campaign/run.h"
#include "campaign/scratch.h"

void pending_run_execute(struct pending_run *self) {
    const struct campaign *campaign = self->campaign;
    struct campaign_run *run = &self->run;

    scratch_prepare(&run->scratch, &run->spec);
    if (campaign->execute != NULL)
        campaign->execute(campaign, run);
    else
        run_execute(&run->spec, NULL, &run->result);

    self->has_result = true;
}
