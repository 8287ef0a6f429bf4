/* In the short program, this stands for all subjects that are left out.  It claims what may be one
 * of theirs and refuses it, so that it is not taken for a node program, and judged as one. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_unavailable;
