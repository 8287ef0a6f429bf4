/* The report of `outage`. */
#pragma once

#include <stdbool.h>

#include "io/writer.h"

struct analysis;

/* The report of `outage`.  all: every leader, not only ten lines. */
void outage_json_write(const struct analysis *analysis, bool all, struct writer *out);
