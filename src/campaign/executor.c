/* What every executor does with a job. */
#include "campaign/executor.h"

#include "campaign/campaign.h"
#include "campaign/run.h"
#include "campaign/scratch.h"

static void play_once(const struct campaign *campaign, struct campaign_run *run) {
    scratch_prepare(&run->scratch, &run->spec);
    if (campaign->play != NULL)
        campaign->play(campaign, run);
    else
        run_play(&run->spec, NULL, &run->result);
}

void job_play(struct job *self) {
    play_once(self->campaign, &self->run);
    if (self->run.starts_over && !run_must_stop(&self->run.spec)) {
        self->run.is_replay = true;
        play_once(self->campaign, &self->run);
    }

    self->has_result = true;
}
