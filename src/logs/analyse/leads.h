/* Who led when. */
#pragma once

#include "logs/analyse/findings.h"

/* Finds the leads, and the incidents that begin with a line that misses or ends one. */
void leads_find(struct analysis *analysis);
