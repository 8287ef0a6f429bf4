/* What every executor does with a job. */
#include "campaign/executor.h"

#include "campaign/campaign.h"
#include "campaign/run.h"
#include "campaign/scratch.h"

void job_play(struct job *self) {
    const struct campaign *campaign = self->campaign;
    struct campaign_run *run = &self->run;

    scratch_prepare(&run->scratch, &run->spec);
    if (campaign->play != NULL)
        campaign->play(campaign, run);
    else
        run_play(&run->spec, NULL, &run->result);

    self->has_result = true;
}
