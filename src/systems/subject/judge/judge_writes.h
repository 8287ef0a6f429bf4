/* Judges a real system: like a program, and by what its clients write and read. */
#pragma once

struct subject_judge;

extern const struct subject_judge system_judge;
