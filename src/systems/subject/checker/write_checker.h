/* Judges a real system: like a program, and by what its clients write and read. */
#pragma once

#include "core/trace/property.h"
#include "core/checker/unchecked.h"

extern const struct subject_checker system_checker_ops;

/* Reports the property if more writes are lost than is allowed or has been reported. */
void write_checker_durability(struct monitor *monitor, const struct event *event,
                              enum property property);
/* Judges R1 (fresh reads).  A stretch that goes on through several readings is reported once. */
void write_checker_fresh_reads(struct monitor *monitor, const struct event *event,
                               enum property property);

/* Returns until when to wait for the clients to read back, or TIME_PAST for not at all. */
int64_t write_checker_read_back_deadline_us(const struct monitor *monitor);

/* Why durability is not judged if they have not, and if there is nothing to read. */
extern const struct custom_unchecked_reason unchecked_not_read_back, unchecked_no_data;
