/* The story of the last incident, and the cursor in it. */
#pragma once

#include <stdint.h>

#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "tui/model/dashboard.h"

/* The story of a view up to this time, whatever the cursor has picked.  With two worlds, the steps
 * about refused writes to the shared resource are left out: they would be mistaken for the clients'
 * writes shown there. */
struct incident last_incident_of_view(const struct dashboard *d, const struct view *view,
                                      int64_t now_us);
/* The story of the last incident, up to the moment shown.  While the user has picked a step it is
 * the story as it was when picked, which would otherwise shrink on going back in time. */
struct incident last_incident_shown(const struct dashboard *d);
/* Puts the cursor on this step, or on the nearest one.  Refuses if the story is empty. */
void last_incident_select_step(struct dashboard *d, int index);
