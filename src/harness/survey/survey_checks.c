/* The table of a row's checks, and their values in an entry. */
#include "harness/survey/survey_checks.h"

#include "core/base/time.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/system_setup.h"

/* Lost writes are those of a period, so they vary as much as a time: an isolated Patroni primary
 * steps down after 1 to 3 s, and acknowledges 30 to 130 writes meanwhile. */
enum { MARGIN_S = 3, MARGIN_WRITES = 100, MARGIN_JOBS = 10 };

static_assert(SURVEY_CHECK_COUNT <= 32, "a set of checks is a uint32_t");

const struct survey_check_info survey_checks[SURVEY_CHECK_COUNT] = {
    [CHECK_NO_FAILOVER] = { "no-failover", CHECK_HAS_NO_VALUE, NULL, NEEDS_NOTHING },
    [CHECK_NO_RECOVERY] = { "no-recovery", CHECK_HAS_NO_VALUE, NULL, NEEDS_NOTHING },
    [CHECK_STUCK_CLIENT] = { "stuck-client", CHECK_HAS_NO_VALUE, NULL, NEEDS_NOTHING },
    [CHECK_SLOW_RECOVERY] = { "slow-recovery", CHECK_HAS_NO_VALUE, "recovery", NEEDS_NOTHING },
    [CHECK_NO_STANDBY] = { "no-standby", CHECK_HAS_NO_VALUE, NULL, NEEDS_NOTHING },
    [CHECK_NO_SHUTDOWN] = { "no-shutdown", CHECK_HAS_NO_VALUE, NULL, NEEDS_NOTHING },
    [CHECK_UNHEALTHY_MEMBER] = { "unhealthy-member", CHECK_HAS_NO_VALUE, "healthy-members",
                                 NEEDS_NOTHING },
    [CHECK_LOST_WRITES] = { "lost-writes", CHECK_IS_COUNT, "durability", NEEDS_NOTHING },
    [CHECK_SPLIT_BRAIN] = { "split-brain", CHECK_IS_TIME, "single-leader", NEEDS_NOTHING },
    [CHECK_SHARED_TERM] = { "shared-term", CHECK_HAS_NO_VALUE, "election-safety", NEEDS_NOTHING },
    [CHECK_TERM_REGRESSION] = { "term-regression", CHECK_HAS_NO_VALUE, "vote-and-term",
                                NEEDS_NOTHING },
    [CHECK_STALE_READS] = { "stale-reads", CHECK_HAS_NO_VALUE, "fresh-reads", NEEDS_NOTHING },
    [CHECK_STALE_TOKEN] = { "stale-token", CHECK_HAS_NO_VALUE, "rising-tokens", NEEDS_NOTHING },
    [CHECK_REPEATED_JOBS] = { "repeated-jobs", CHECK_IS_COUNT, "at-most-once", NEEDS_SERVICE_JOBS },
    [CHECK_SKIPPED_JOBS] = { "skipped-jobs", CHECK_IS_COUNT, "at-least-once", NEEDS_SERVICE_JOBS },
    [CHECK_STORE_LOST_WRITES] = { "store-lost-writes", CHECK_IS_COUNT, "store-durability",
                                  NEEDS_STORE },
    [CHECK_APP_OUTAGE] = { "app-outage", CHECK_HAS_NO_VALUE, "application", NEEDS_APP },
    [CHECK_APP_NO_RECOVERY] = { "app-no-recovery", CHECK_HAS_NO_VALUE, NULL, NEEDS_APP },
    [CHECK_DUPLICATE_JOBS] = { "duplicate-jobs", CHECK_IS_COUNT, "at-most-once", NEEDS_APP_JOBS },
    [CHECK_LOST_JOBS] = { "lost-jobs", CHECK_IS_COUNT, "at-least-once", NEEDS_APP_JOBS },
    [CHECK_FAILOVER] = { "failover", CHECK_IS_TIME, NULL, NEEDS_NOTHING },
    [CHECK_DOWNTIME] = { "downtime", CHECK_IS_TIME, "downtime-limit", NEEDS_NOTHING },
    [CHECK_APP_DOWNTIME] = { "app-downtime", CHECK_IS_TIME, NULL, NEEDS_APP },
};

enum survey_check survey_check_find(const char *name) {
    enum survey_check check = 0;
    while (check < SURVEY_CHECK_COUNT && !text_equal(survey_checks[check].name, name))
        check++;
    return check;
}

const char *survey_check_missing_input(enum survey_check check, const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    switch (survey_checks[check].needs) {
    case NEEDS_STORE:
        return setup->store_node_count > 0 ? NULL : "--store";
    case NEEDS_SERVICE_JOBS:
        return !setup->has_app && setup->groups.has_job
                   ? NULL
                   : "a service whose pattern has a group named `job` (ringleader help locks)";
    case NEEDS_APP:
        return setup->has_app ? NULL : "an application (ringleader help applications)";
    case NEEDS_APP_JOBS:
        return setup->has_app && setup->groups.has_job
                   ? NULL
                   : "an application whose pattern has a group named `job` (ringleader help "
                     "applications)";
    default:
        return NULL;
    }
}

void survey_checks_append_lines(uint32_t checks, struct text *out) {
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        if ((checks & CHECK_BIT(check)) != 0)
            text_appendf(out, "%s\n", survey_checks[check].name);
    }
}

uint32_t survey_checks_parse(const char *lines) {
    struct text name = text_local(NAME_BYTES);
    uint32_t checks = 0;
    while (results_next_line(&lines, &name))
        checks |= CHECK_BIT(survey_check_find(name.data));
    return checks & ~CHECK_BIT(SURVEY_CHECK_COUNT);
}

static int64_t value_if(bool is_measured, int64_t value) {
    return is_measured ? value : SUMMARY_UNMEASURED;
}

int64_t survey_check_value(enum survey_check check, const struct entry *entry) {
    const uint32_t endless = CHECK_BIT(CHECK_NO_FAILOVER) | CHECKS_STILL_DOWN;
    const uint32_t failed = survey_checks_failed_in(entry);
    const struct summary *summary = &entry->summary;
    const struct app_summary *app = &summary->app;
    if (!entry->is_measured)
        return SUMMARY_UNMEASURED;

    switch (check) {
    case CHECK_LOST_WRITES:
        return summary->lost_writes;
    case CHECK_SPLIT_BRAIN:
        return summary->split_brain_us;
    case CHECK_REPEATED_JOBS:
        return value_if(summary->jobs.applies && !app->has_jobs, summary->jobs.repeated);
    case CHECK_SKIPPED_JOBS:
        return value_if(summary->jobs.applies && !app->has_jobs, summary->jobs.skipped);
    case CHECK_STORE_LOST_WRITES:
        return value_if(entry->has_store_summary, entry->store_summary.lost_writes);
    case CHECK_DUPLICATE_JOBS:
        return value_if(app->has_jobs, app->duplicate_jobs);
    case CHECK_LOST_JOBS:
        return value_if(app->has_jobs, app->lost_jobs);
    case CHECK_FAILOVER:
        return summary_needed_no_failover(summary) ? 0 : summary->failover_us;
    case CHECK_DOWNTIME:
        return value_if((failed & endless) == 0, summary->downtime_us);
    case CHECK_APP_DOWNTIME:
        return value_if(app->is_measured && (failed & (endless | CHECK_BIT(CHECK_APP_OUTAGE))) == 0,
                        app->downtime_us);
    default:
        return SUMMARY_UNMEASURED;
    }
}

int64_t survey_check_add_margin(enum survey_check check, int64_t value) {
    const int64_t larger = value + (value + 1) / 2;
    if (check == CHECK_LOST_WRITES || check == CHECK_STORE_LOST_WRITES)
        return larger + MARGIN_WRITES;
    if (survey_checks[check].type == CHECK_IS_COUNT)
        return larger + MARGIN_JOBS;
    return ((larger + US_PER_S - 1) / US_PER_S + MARGIN_S) * US_PER_S;
}

struct short_text survey_check_format(enum survey_check check, int64_t value) {
    return survey_checks[check].type == CHECK_IS_COUNT ? short_count((uint64_t)value)
                                                       : summary_time(value);
}
