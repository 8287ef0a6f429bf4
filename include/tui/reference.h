/* Generates the parts of the help and the man page that describe the dashboard. */
#pragma once

#include "runtime/io/manual.h"

/* Returns the name of page `i` for --view, or NULL past the last page. */
const char *reference_view_name(int i);
/* Prints the key bindings of every page. */
void reference_print_keys(struct manual *out);
