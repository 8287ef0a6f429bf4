/* What the nodes complained of. */
#pragma once

#include "logs/analyse/findings.h"

/* Counts the lines of each trouble, and gives each incident those that lie near it. */
void troubles_find(struct analysis *analysis);
