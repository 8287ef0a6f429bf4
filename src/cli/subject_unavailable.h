/* Placeholder for the subjects (kinds of system under test) that the minimal build omits.  It
 * recognizes and rejects their commands and traces, which would otherwise be mistaken for those of
 * node programs. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_unavailable;
