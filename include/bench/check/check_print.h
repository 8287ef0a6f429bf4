/* The result of a check, as text or JSON: bounds, size of the search, what holds, and caveats. */
#pragma once

#include "bench/check/check.h"
#include "runtime/io/writer.h"

/* Requires self->searched.  The steps of a counterexample are printed by check_run(). */
void check_print(const struct check *self, struct writer *out);
