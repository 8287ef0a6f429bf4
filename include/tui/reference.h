/* What the help and the man page say about the dashboard. */
#pragma once

#include "runtime/io/manual.h"

/* The i-th word of --view; NULL: no more. */
const char *reference_view_name(int i);
/* Lists the keys of every page, and the statements of a script for --keys. */
void reference_keys(struct manual *out);
