/* Judges a service: like a program, and by its work. */
#pragma once

struct subject_judge;

extern const struct subject_judge service_judge;
