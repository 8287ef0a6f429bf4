/* The JSON of `explain` for a trace.  assets/manual/traces.md lists its fields. */
#pragma once

#include <stdio.h>

#include "bench/account/trace_account.h"

/* Writes all of an account that has ended, as one object. */
void trace_json_write(const struct trace_account *account, FILE *file);
