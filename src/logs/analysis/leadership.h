/* Who led when. */
#pragma once

#include "logs/analysis/findings.h"

/* Finds the leads and their overlaps, and sets `ends_lead` and `in_shutdown` of the entries. */
void leads_find(struct analysis *analysis);
