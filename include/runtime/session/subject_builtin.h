/* The subject (system under test) for the built-in ring election of core/election. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_builtin;
