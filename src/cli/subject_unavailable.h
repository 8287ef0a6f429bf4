/* Placeholder for the subjects that the minimal build omits.  It matches and rejects their commands
 * and traces, so that they are not mistaken for node programs. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_unavailable;
