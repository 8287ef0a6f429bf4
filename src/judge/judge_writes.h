/* The judge of W1 (durability): no write that a real system has acknowledged is lost. */
#pragma once

#include <stdint.h>

struct event;
struct monitor;
struct state;

/* Call it after the clients have read back.  Adds a violation to monitor->found if more writes are
 * lost than is allowed or has been reported. */
void judge_writes_check(struct monitor *monitor);
/* Judges R1 (fresh reads).  Call it after each event of a run that has `max-stale`.  A stretch that
 * goes on through several readings is reported once. */
void judge_writes_check_reads(struct monitor *monitor, const struct event *event);
/* Returns until when to wait for the clients to read back, or TIME_PAST for not at all. */
int64_t judge_writes_open_us(const struct monitor *monitor);
