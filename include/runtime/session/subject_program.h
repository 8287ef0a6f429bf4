/* The subject (system under test) for node programs, which implement the node protocol
 * (assets/manual/nodes.md). */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_program;
