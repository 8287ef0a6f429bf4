/* The analysis: who led when, how long none did, and how the clocks differ. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"

struct log_rule;
struct analysis;
struct entry;
struct facts;
struct gap;
struct log_reader;
struct tenure;
struct wait;

/* What the user has specified; NULL or 0: it is taken from the logs. */
struct analysis_options {
    const char *system; /* the name of its rules */
    const char *group;  /* a part of its name */
    int64_t timeout_us;
};

/* ERR_USAGE: the reader has no rules for the system that is wanted.  That may be NULL. */
enum err analysis_check_system(const struct log_reader *reader, const char *wanted,
                               struct err_info *info);

/* Of all that was read.  Borrows the reader.  ERR_TRACE: no line is about an election, or the
 * options match nothing.  ERR_NO_MEMORY.  Free *out after an error, too. */
enum err analysis_new(struct analysis **out, struct log_reader *reader,
                      const struct analysis_options *options, struct err_info *info);
void analysis_free(struct analysis *self); /* NULL is allowed */

/* Analyses the facts, which it borrows, as logs of the system that fits them best or that the
 * options name.  The result is valid until the facts change.  ERR_TRACE with a message in *info: no
 * line is about an election, or the options match nothing.  ERR_NO_MEMORY.  Close it after an
 * error, too. */
enum err analysis_open(struct analysis *self, const struct facts *facts,
                       const struct analysis_options *options, struct err_info *info);

/* Frees what the analysis owns and zeroes it, but does not free *self. */
void analysis_close(struct analysis *self);

/* Does a duration, or the order of two leaders, depend on clocks that are only assumed to agree? */
bool analysis_assumes_clocks(const struct analysis *self);

/* Is the rule one of its system, of one that this relies on, or of the other that the logs show? */
bool analysis_reads(const struct analysis *self, const struct log_rule *rule);

/* Counts the log lines that say something about the election, with their repetitions.  Lines that
 * only give names or settings do not count. */
uint64_t analysis_lines(const struct analysis *self);

/* Returns when the first thing went wrong: the earliest time at which a leader was cut off or a
 * tenure ended; or TIME_NEVER. */
int64_t analysis_incident_us(const struct analysis *self);

/* If the logs begin with the start of a cluster that soon has a leader, returns when it had
 * settled.  Otherwise returns TIME_PAST. */
int64_t analysis_started_us(const struct analysis *self);

/* Returns the period without a leader in which a member's wait for one began, or NULL. */
const struct gap *analysis_gap_of(const struct analysis *self, const struct wait *wait);
/* Does the wait say more than the outages do? */
bool analysis_tells_wait(const struct analysis *self, const struct wait *wait);
/* Returns the longest of those waits, or NULL. */
const struct wait *analysis_main_wait(const struct analysis *self);

/* Returns the line from which it is inferred that a leader was cut off yet led on, or NULL. */
const struct entry *analysis_isolation_evidence(const struct analysis *self,
                                                const struct tenure *tenure);
