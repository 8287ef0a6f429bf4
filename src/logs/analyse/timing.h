/* What the rules of a system say about its timing and its quorum. */
#pragma once

#include <stdint.h>

#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"

enum { EXPIRES_US = 30000000 }; /* a suspicion lasts at least this long */

/* The range of a delay, given what is known of T. */
struct span timing_delay(const struct analysis *analysis, const struct delay *delay);

/* The interval between a leader's `leads` lines. */
int64_t timing_beat_interval_us(const struct analysis *analysis, const struct entry *beat);

/* After this time a suspicion that was not repeated may be out of date. */
int64_t timing_suspicion_lasts_us(const struct analysis *analysis);

/* A leader that is cut off logs something within this time; TIME_NEVER: it need not. */
int64_t timing_notices_within_us(const struct analysis *analysis);

/* How many members a leader must lose to lose its majority. */
int timing_quorum_loss(const struct analysis *analysis);
