/* Collects the known problems that appear in the logs. */
#pragma once

#include "logs/analysis/findings.h"

/* Fills analysis->problems, with a line count for each. */
void problems_collect(struct analysis *analysis);
