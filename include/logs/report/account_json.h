/* The answer for logs as JSON, which assets/manual/logs.md describes. */
#pragma once

#include <stdio.h>

#include "logs/report/account.h"

/* Writes every statement; the extent only says whether the timeline is added. */
void account_json_write(FILE *file, const struct analysis *analysis, enum account_extent extent);
