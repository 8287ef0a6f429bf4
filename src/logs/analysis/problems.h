/* The known problems that the lines show. */
#pragma once

#include "logs/analysis/findings.h"

/* Counts the lines of each problem. */
void problems_find(struct analysis *analysis);
