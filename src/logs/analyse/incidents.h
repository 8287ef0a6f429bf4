/* The list of incidents. */
#pragma once

#include "logs/analyse/findings.h"

/* Adds an incident, with the interval between its two lines. */
void incidents_add(struct analysis *analysis, struct incident incident);

/* Adds the incidents that only whole leads show, and puts the gravest incident first: one that is
 * still open, then two leaders, then the longest. */
void incidents_complete(struct analysis *analysis);
