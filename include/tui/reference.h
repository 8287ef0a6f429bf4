/* Generates the parts of the help and the man page that describe the dashboard. */
#pragma once

#include "runtime/io/manual.h"

/* Prints the key bindings of every page. */
void reference_print_keys(struct manual *out);
