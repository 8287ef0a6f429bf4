/* A program that speaks the node protocol (assets/manual/nodes.md) as a subject. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject subject_program;
