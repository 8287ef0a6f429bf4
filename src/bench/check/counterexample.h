/* The counterexample of a check, as text and as a trace. */
#pragma once

#include <stdio.h>

#include "bench/check/check.h"
#include "core/base/error.h"

/* Replays the violation that the search has found before the judges of a trace, and sets
 * check->detail to their words.  Prints the steps on `out` unless that is NULL, and writes the
 * trace that the request names.  ERR_WRITE, ERR_NO_MEMORY; ERR_TRACE if the judges find no
 * violation. */
enum err counterexample_write(struct check *check, FILE *out, struct err_info *info);
