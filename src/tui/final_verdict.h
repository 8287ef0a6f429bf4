/* Prints the run's verdict and metrics after the dashboard exits. */
#pragma once

#include <stdio.h>

#include "core/base/error.h"

struct dashboard;

/* Captures the verdict of the run, and of the second cluster of --compare if there is one.
 * Replaces an earlier capture.  Call it before the dashboard closes and stops its nodes. */
void final_verdict_capture(const struct dashboard *d);
/* Prints and discards the captured verdict, if any. */
void final_verdict_print(FILE *out);
