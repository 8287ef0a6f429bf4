/* The control of a survey row: the same cluster and application for the same time, without the
 * fault.  It shows how much the application slows down or pauses by itself; see struct app_control
 * and assets/manual/applications.md. */
#pragma once

#include "campaign/campaign.h"

/* If a control could change the result of the finished `run` (app_needs_control()), executes one,
 * adds it to the header of the run and of its trace, and checks that trace again.  If the control
 * cannot be completed, `run` stays as it is. */
void survey_control_execute(struct campaign_run *run);
