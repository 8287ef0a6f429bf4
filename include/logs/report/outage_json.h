/* The output of `explain`. */
#pragma once

#include <stdbool.h>

#include "io/writer.h"

struct account;
struct chronicle;

/* Writes the account of a chronicle as text, or both of them as JSON, as `out` asks.  verbose: the
 * text also says how much was read. */
void outage_json_write(const struct chronicle *chronicle, const struct account *account,
                       bool verbose, struct writer *out);
