/* The ring election of core/election as a subject. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_builtin;
