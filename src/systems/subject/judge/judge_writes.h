/* Judges a real system: like a program, and by what its clients write and read. */
#pragma once

#include "core/trace/property.h"

extern const struct subject_judge system_judge;

/* Reports W1 (durability) if more writes are lost than is allowed or has been reported. */
void judge_durability(struct monitor *monitor, const struct event *event, enum property property);
/* Judges R1 (fresh reads).  A stretch that goes on through several readings is reported once. */
void judge_fresh_reads(struct monitor *monitor, const struct event *event, enum property property);
