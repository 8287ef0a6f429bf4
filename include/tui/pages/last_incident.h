/* The last incident (a fault and the recovery from it) as shown on the main page, and its selected
 * step. */
#pragma once

#include <stdint.h>

#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "tui/model/dashboard.h"

/* Returns the last incident of `view` up to now_us, ignoring the selection.  In compare mode, omits
 * INCIDENT_WRITE_REFUSED steps, which could be confused with the client writes shown there. */
struct incident last_incident_of_view(const struct dashboard *d, const struct view *view,
                                      int64_t now_us);
/* Returns the last incident up to the displayed time.  While a step is selected, returns the copy
 * taken at selection, so that no steps disappear when the user moves back in time. */
struct incident last_incident_shown(const struct dashboard *d);
/* Selects the step nearest to `index`.  Shows an error if there are no steps. */
void last_incident_select_step(struct dashboard *d, int index);
