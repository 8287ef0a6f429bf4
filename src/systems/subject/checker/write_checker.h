/* Judges a real system: like a program, and by what its clients write and read. */
#pragma once

#include "core/trace/property.h"
#include "core/checker/unchecked.h"

extern const struct subject_judge system_judge;

/* Reports the property if more writes are lost than is allowed or has been reported. */
void judge_durability(struct monitor *monitor, const struct event *event, enum property property);
/* Judges R1 (fresh reads).  A stretch that goes on through several readings is reported once. */
void judge_fresh_reads(struct monitor *monitor, const struct event *event, enum property property);

/* Returns until when to wait for the clients to read back, or TIME_PAST for not at all. */
int64_t judge_reading_due_us(const struct monitor *monitor);

/* Why durability is not judged if they have not, and if there is nothing to read. */
extern const struct own_reason judge_not_read_back, judge_no_data;
