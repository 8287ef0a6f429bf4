/* The dashboard's part of the help and the man page. */
#pragma once

#include "runtime/io/manual.h"

/* Returns choice `i` of --view, or NULL past the last. */
const char *reference_view_name(int i);
/* Lists the keys of every page. */
void reference_print_keys(struct manual *out);
