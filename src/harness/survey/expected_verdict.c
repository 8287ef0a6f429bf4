/* Accepted failures are masked while a row runs.  Limits are checked afterwards, on the values in
 * the table, so that they cannot change what is measured. */
#include "harness/survey/expected_verdict.h"

#include "harness/survey/survey_checks.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/unchecked.h"
#include "core/checker/verdict.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/system_setup.h"

/* A line with one of these allows outages that --max-downtime would not. */
#define CHECKS_OF_OUTAGES                                                                          \
    (CHECK_BIT(CHECK_NO_FAILOVER) | CHECKS_STILL_DOWN | CHECK_BIT(CHECK_NO_STANDBY) |              \
     CHECK_BIT(CHECK_APP_OUTAGE) | CHECK_BIT(CHECK_DOWNTIME) | CHECK_BIT(CHECK_APP_DOWNTIME))

#define CHECKS_OF_RECOVERY (CHECKS_STILL_DOWN | CHECK_BIT(CHECK_UNHEALTHY_MEMBER))

enum { REASON_BYTES = 2000 };

void expected_prepare_run(const struct expected_row *expected, bool is_update,
                          struct campaign_run *run) {
    struct survey_plan *plan = &((struct survey_row *)run->private_data)->plan;
    const uint32_t accepted = expected_row_accepted(expected);
    plan->accepted_checks = is_update ? CHECKS_FAILURES : accepted;
    plan->ignores_violations = is_update;

    const uint32_t masked = is_update ? 0 : accepted;
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        if ((masked & CHECK_BIT(check)) != 0 && survey_checks[check].property != NULL)
            run->spec.allowed_violations |= 1u << property_by_name(survey_checks[check].property);
    }

    if (is_update || (expected->checks & CHECKS_OF_OUTAGES) != 0)
        run->spec.header.max_downtime_us = 0;

    /* A store's writes are read back only on request. */
    if ((expected->checks & CHECK_BIT(CHECK_STORE_LOST_WRITES)) != 0)
        system_setup(&run->spec.header)->max_lost.is_specified = true;
}

/* Applies --max-downtime to a downtime for which the line has no term of its own. */
static void inherit_limit(struct expected_row *self, enum survey_check check, int64_t outage_us,
                          int64_t max_downtime_us) {
    if ((self->checks & CHECK_BIT(check)) == 0 && outage_us > max_downtime_us) {
        self->checks |= CHECK_BIT(check);
        self->limits[check] = max_downtime_us;
    }
}

/* Returns true if the run has failed in a way that cannot be accepted, since it tested nothing. */
static bool is_broken(const struct campaign_run *run) {
    const struct survey_row *row = run->private_data;
    return row->phase[PHASE_BASELINE].result != PHASE_PASSED ||
           (run->result.violated_properties & PROPERTY_BIT(NODE_PROTOCOL)) != 0;
}

/* Returns true if the run has left nothing undecided that could have been decided.  A failed
 * recovery explains a timeout at the end, and writes cannot be read back from a cluster that does
 * not serve. */
static bool is_conclusive(const struct campaign_run *run) {
    const struct survey_row *row = run->private_data;
    const struct run_result *result = &run->result;
    const struct verdict *verdict = &result->verdict;
    const bool is_down = (row->failed_checks & CHECK_BIT(CHECK_NO_RECOVERY)) != 0;

    return result->err == ERR_NONE && !result->is_uncertain &&
           verdict->counts.commands_failed == 0 &&
           survey_row_failed_phase(row) == SURVEY_PHASE_COUNT &&
           (!result->leader_wait_timed_out || (row->failed_checks & CHECKS_OF_RECOVERY) != 0) &&
           (is_down || !unchecked_any_required(&verdict->unchecked, verdict->required));
}

/* ---- limits ---- */

/* Returns how much of a value the nodes may have spent waiting for a CPU. */
static int64_t cpu_wait_us(enum survey_check check, const struct summary *summary) {
    return check == CHECK_FAILOVER       ? summary->waited_us[SUMMARY_FAILOVER]
           : check == CHECK_DOWNTIME     ? summary->waited_us[SUMMARY_DOWNTIME]
           : check == CHECK_SPLIT_BRAIN  ? summary->waited_us[SUMMARY_SPLIT_BRAIN]
           : check == CHECK_APP_DOWNTIME ? summary->app.waited_us
                                         : 0;
}

/* A time that is only an upper bound has not been seen to exceed anything. */
static bool is_upper_bound(enum survey_check check, const struct summary *summary) {
    return (check == CHECK_DOWNTIME && summary->is_upper_bound) ||
           (check == CHECK_APP_DOWNTIME && summary->app.is_upper_bound);
}

/* The checks of one run. */
struct comparison {
    uint32_t occurred; /* kinds of failure */
    uint32_t exceeded; /* limits */
    bool is_certain;   /* machine load cannot explain all of `exceeded` */
};

static struct comparison compare(const struct expected_row *expected, const struct entry *entry) {
    struct comparison self = { .occurred = survey_checks_failed_in(entry) & CHECKS_FAILURES };
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        const int64_t value = survey_check_value(check, entry), limit = expected->limits[check];
        if ((expected->checks & CHECK_BIT(check)) == 0 || is_upper_bound(check, &entry->summary))
            continue;

        /* The line replaces the options that tolerate some of it, such as --max-lost. */
        if (value > 0)
            self.occurred |= CHECK_BIT(check) & CHECKS_FAILURES;
        if (value > limit) {
            self.exceeded |= CHECK_BIT(check);
            self.is_certain |= value - cpu_wait_us(check, &entry->summary) > limit;
        }
    }

    return self;
}

/* ---- the verdict ---- */

/* Appends "lost-writes 75, expected at most 60" for each check. */
static void describe_checks(uint32_t checks, const struct expected_row *expected,
                            const struct entry *entry, struct text *out) {
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        if ((checks & CHECK_BIT(check)) == 0)
            continue;

        const int64_t value = survey_check_value(check, entry);
        text_appendf(out, "%s%s", out->length > 0 ? "; " : "", survey_checks[check].name);
        const struct short_text measured = survey_check_format(check, value);
        const int64_t limit = expected->limits[check];
        const bool hides_excess = (expected->checks & CHECK_BIT(check)) != 0 && value > limit &&
                                  text_equal(measured.data, survey_check_format(check, limit).data);
        if (value > 0)
            text_appendf(out, " %s%s", hides_excess ? "just over " : "", measured.data);

        if ((expected->checks & CHECK_BIT(check)) == 0)
            text_append(out, value > 0 ? ", expected none" : " was not expected");
        else if (limit == EXPECTED_NO_LIMIT)
            text_append(out, ", as expected");
        else
            text_appendf(out, ", expected at most %s", survey_check_format(check, limit).data);
    }
}

static void set_kinds(struct results *results, const char **lines, uint32_t checks) {
    struct text names = text_local(REASON_BYTES);
    survey_checks_append_lines(checks, &names);
    results_add_lines(results, lines, names.data);
}

static void set_verdict(struct entry *entry, int exit_code, enum run_cause cause) {
    entry->exit_code = exit_code;
    entry->cause = cause;
}

/* Revises the run's own verdict where that is due to an accepted failure. */
static void discount_accepted(const struct campaign_run *run, bool is_update,
                              struct results *results, struct entry *entry) {
    const struct survey_row *row = run->private_data;
    const bool is_accepted = entry->exit_code == EXIT_VIOLATED
                                 ? is_update
                                 : entry->exit_code == EXIT_INCONCLUSIVE &&
                                       (row->failed_checks & CHECKS_OF_RECOVERY) != 0;
    if (is_accepted && is_conclusive(run)) {
        set_verdict(entry, EXIT_PASS, CAUSE_PASSED);
    } else if (is_accepted && entry->exit_code == EXIT_VIOLATED) {
        if (entry->cause != CAUSE_GAVE_UP)
            entry->reason = results_copy_string(
                results, text_temp("%s, and other checks remained undecided", entry->reason));
        set_verdict(entry, EXIT_INCONCLUSIVE, CAUSE_GAVE_UP);
    }
}

/* An update accepts the failures as they are. */
static struct expected_row accept_all(const struct entry *entry) {
    struct expected_row row = { .checks = survey_checks_failed_in(entry) };
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++)
        row.limits[check] = EXPECTED_NO_LIMIT;
    return row;
}

void expected_check_run(const struct expected_row *line, bool is_update, int64_t max_downtime_us,
                        const struct campaign_run *run, struct results *results,
                        struct entry *entry) {
    if (!entry->is_measured || entry->is_skipped || is_broken(run))
        return;

    struct expected_row expected = is_update ? accept_all(entry) : *line;
    discount_accepted(run, is_update, results, entry);
    if (!is_update && max_downtime_us > run->spec.header.max_downtime_us) {
        const struct summary *summary = &entry->summary;
        inherit_limit(&expected, CHECK_DOWNTIME, summary->longest_outage.length_us,
                      max_downtime_us);
        inherit_limit(&expected, CHECK_APP_DOWNTIME, summary->app.worst_outage_us, max_downtime_us);
    }

    const struct comparison found = compare(&expected, entry);
    const uint32_t accepted = expected_row_accepted(&expected);
    const uint32_t unexpected = (found.occurred & ~accepted) | found.exceeded;
    struct text reason = text_local(REASON_BYTES);
    if (entry->exit_code != EXIT_PASS)
        text_append(&reason, entry->reason);
    describe_checks(unexpected, &expected, entry, &reason);

    if (entry->exit_code == EXIT_VIOLATED) {
        /* The run has failed by itself. */
    } else if (found.is_certain ||
               (entry->exit_code == EXIT_PASS && unexpected != found.exceeded)) {
        set_verdict(entry, EXIT_VIOLATED, CAUSE_EXPECTATION);
    } else if (found.exceeded != 0) {
        set_verdict(entry, EXIT_INCONCLUSIVE, CAUSE_BUSY_MACHINE);
        text_append(&reason, ", but CPU contention may be the cause");
    } else if (entry->exit_code == EXIT_PASS && found.occurred != 0) {
        entry->expectation = EXPECTATION_XFAIL;
        describe_checks(found.occurred, &expected, entry, &reason);
    } else if (entry->exit_code == EXIT_PASS && accepted != 0) {
        entry->expectation = EXPECTATION_XPASS;
        text_append(&reason, "no expected failure occurred");
    }

    /* An accepted failure needs no explanation, and an exceeded limit has its own values. */
    if (entry->expectation == EXPECTATION_XFAIL || found.exceeded != 0)
        entry->metrics[SURVEY_FINGERPRINT] = SUMMARY_UNMEASURED;

    set_kinds(results, &entry->failure_kinds, found.occurred | found.exceeded);
    set_kinds(results, &entry->expected_kinds, accepted);
    if (reason.length > 0)
        entry->reason = results_copy_string(results, reason.data);
}
