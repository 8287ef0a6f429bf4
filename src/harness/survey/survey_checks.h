/* What is checked in each row of a survey: the kinds of failure, and the metrics that can have a
 * limit.  The file of --expected uses these names; see assets/manual/ci.md. */
#pragma once

#include <stdint.h>

#include "campaign/results.h"
#include "core/base/text.h"
#include "core/trace/header.h"

/* In the order in which they are printed. */
enum survey_check {
    CHECK_NO_FAILOVER,
    CHECK_NO_RECOVERY,
    CHECK_STUCK_CLIENT,
    CHECK_SLOW_RECOVERY,
    CHECK_NO_STANDBY,
    CHECK_NO_SHUTDOWN,
    CHECK_UNHEALTHY_MEMBER,
    CHECK_LOST_WRITES,
    CHECK_SPLIT_BRAIN,
    CHECK_SHARED_TERM,
    CHECK_TERM_REGRESSION,
    CHECK_STALE_READS,
    CHECK_STALE_TOKEN,
    CHECK_REPEATED_JOBS,
    CHECK_SKIPPED_JOBS,
    CHECK_STORE_LOST_WRITES,
    CHECK_APP_OUTAGE,
    CHECK_APP_NO_RECOVERY,
    CHECK_DUPLICATE_JOBS,
    CHECK_LOST_JOBS,

    /* Every run has these times, so they fail only if they exceed a limit. */
    CHECK_FAILOVER,
    CHECK_DOWNTIME,
    CHECK_APP_DOWNTIME,
    SURVEY_CHECK_COUNT
};

/* A set of checks is a uint32_t with these bits. */
#define CHECK_BIT(check) (UINT32_C(1) << (check))
#define CHECKS_FAILURES (CHECK_BIT(CHECK_FAILOVER) - 1)
/* The failures after which the external client is not served again. */
#define CHECKS_STILL_DOWN (CHECK_BIT(CHECK_NO_RECOVERY) | CHECK_BIT(CHECK_STUCK_CLIENT))

struct survey_check_info {
    const char *name; /* "lost-writes" */
    enum { CHECK_HAS_NO_VALUE, CHECK_IS_TIME, CHECK_IS_COUNT } type;
    const char *property; /* name of the property that it violates, or NULL */
    enum { NEEDS_NOTHING, NEEDS_STORE, NEEDS_SERVICE_JOBS, NEEDS_APP, NEEDS_APP_JOBS } needs;
};

extern const struct survey_check_info survey_checks[SURVEY_CHECK_COUNT];

/* Returns the check with this name, or SURVEY_CHECK_COUNT. */
enum survey_check survey_check_find(const char *name);
/* Returns what a survey of `header` lacks to measure the check, such as "--store", or NULL. */
const char *survey_check_missing_input(enum survey_check check, const struct trace_header *header);
/* Appends the names of a set, each followed by a newline. */
void survey_checks_append_lines(uint32_t checks, struct text *out);
/* The inverse of survey_checks_append_lines().  Ignores unknown names. */
uint32_t survey_checks_parse(const char *lines);

static inline uint32_t survey_checks_failed_in(const struct entry *entry) {
    return survey_checks_parse(entry->failure_kinds);
}

/* Returns the value in the table, in microseconds or as a count.  Returns SUMMARY_UNMEASURED if
 * there is none, and for a downtime that a failure such as `no-recovery` left without an end,
 * because that only shows how long the row waited. */
int64_t survey_check_value(enum survey_check check, const struct entry *entry);
/* Returns the largest value that differs from `value` only by noise: 50% more, rounded up to a
 * whole second or count, plus 3 s, 100 writes or 10 jobs.  So 4.2 s gives 10 s, and 10 lost writes
 * give 115. */
int64_t survey_check_add_margin(enum survey_check check, int64_t value);
/* Formats a value: "4.8 s" or "1,024". */
struct short_text survey_check_format(enum survey_check check, int64_t value);
