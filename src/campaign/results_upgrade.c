/* Each step rewrites the JSON of one format as that of the next.  It spells out all names, because
 * those in the rest of the program may change, and those in stored files do not. */
#include "campaign/results_upgrade.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"
#include "runtime/threads/memory.h"

/* ---- copying JSON ---- */

struct rename {
    const char *old_key; /* NULL ends a table */
    const char *new_key; /* NULL omits the member */
};

static bool is_object(const char *value) {
    return json_type_of(value) == JSON_OBJECT;
}

static bool is_null(const char *value) {
    return json_type_of(value) == JSON_NULL;
}

static bool is_true(const char *object, const char *key) {
    return json_member_or_null(object, key)[0] == 't';
}

/* Returns an integer member that is not negative, or -1. */
static int64_t count_of(const char *object, const char *key) {
    int64_t count = -1;
    (void)json_parse_integer(json_member_or_null(object, key), 0, INT64_MAX, &count);
    return count;
}

/* Returns a member that is a list, or else an empty list. */
static const char *list_of(const char *object, const char *key) {
    const char *list = json_member_or_null(object, key);
    return json_type_of(list) == JSON_ARRAY ? list : "[]";
}

static bool has_items(const char *list) {
    return json_next(&list, &(struct json_member){});
}

static void append_value(struct writer *out, const char *value) {
    print_lines_until(out->out, value, value + json_length(value));
}

static void copy_value(struct writer *out, const char *key, const char *value) {
    writer_literal(out, key, "");
    append_value(out, value);
}

static void copy_members(struct writer *out, const char *object, const struct rename *renames) {
    for (struct json_member member; json_next(&object, &member);) {
        const struct rename *row = renames;
        while (row->old_key != NULL && !json_string_equals(member.name, row->old_key))
            row++;

        if (row->old_key == NULL) {
            copy_value(out, NULL, member.name);
            (void)fputc(':', out->out);
            append_value(out, member.value);
        } else if (row->new_key != NULL) {
            copy_value(out, row->new_key, member.value);
        }
    }
}

/* Opens a copy of parent[key], to which the caller may add members before writer_end().  Writes
 * nothing and returns false if that is not an object. */
static bool begin_copy(struct writer *out, const char *parent, const char *key,
                       const struct rename *renames) {
    const char *object = json_member_or_null(parent, key);
    if (!is_object(object))
        return false;

    writer_begin(out, key, '{');
    copy_members(out, object, renames);
    return true;
}

/* ---- format 1: a row of a survey by version 0.2 ---- */

/* Version 0.2 has `failed_by` in place of `failure_kinds`, `fault_began_us` and `fingerprint`. */
enum { FAILED_BY_SPLIT_BRAIN = 2, FAILED_BY_LOST_WRITES = 3, FAILED_BEFORE_FAULT = 4 };

static bool is_old_row(const char *run) {
    return json_find(run, "failed_by") != NULL;
}

/* Returns true if one of the run's `failures` has `beginning` after its time, as "durability:" in
 * "violated at 29.350 s: durability: ...". */
static bool has_failure(const char *run, const char *beginning) {
    const char *failures = list_of(run, "failures");
    for (struct json_member failure; json_next(&failures, &failure);) {
        struct text line = text_local(200);
        if (json_type_of(failure.value) == JSON_STRING)
            json_decode_string(failure.value, &line);

        const char *colon = strstr(line.data, ": ");
        if (colon != NULL && text_starts_with(colon + strlen(": "), beginning))
            return true;
    }

    return false;
}

/* `failed_by` names only the main failure, and `failures` only the first 16, so both count. */
static void write_failure_kinds(struct writer *out, const char *run) {
    const char *recovery = json_member_or_null(json_member_or_null(run, "phases"), "recovery");
    const int64_t failed_by = count_of(run, "failed_by");
    const bool has_app_jobs = is_true(json_member_or_null(run, "display"), "has_app_jobs");
    const bool has_not_recovered = has_failure(run, "recovery failed:");
    const bool lacks_only_members =
        has_items(list_of(recovery, "unhealthy")) &&
        !is_true(json_member_or_null(run, "summary"), "downtime_goes_on");
    const bool is_app_overdue = has_failure(run, "application: it did not recover, although");

    const struct {
        const char *name;
        bool has_occurred;
    } kinds[] = {
        { "no-failover", has_failure(run, "failover failed:") },
        { "no-recovery", has_not_recovered && !lacks_only_members },
        { "slow-recovery", has_failure(run, "recovery:") },
        { "no-standby", has_failure(run, "last step failed:") },
        { "no-shutdown", has_failure(run, "fault failed:") },
        { "unhealthy-member",
          (has_not_recovered && lacks_only_members) || has_failure(run, "healthy members:") },
        { "lost-writes", failed_by == FAILED_BY_LOST_WRITES || has_failure(run, "durability:") },
        { "split-brain", failed_by == FAILED_BY_SPLIT_BRAIN || has_failure(run, "single leader:") },
        { "shared-term", has_failure(run, "election safety:") },
        { "term-regression", has_failure(run, "vote and term:") },
        { "stale-reads", has_failure(run, "fresh reads:") },
        { "stale-token", has_failure(run, "rising tokens:") },
        { "repeated-jobs", !has_app_jobs && has_failure(run, "at most once:") },
        { "skipped-jobs", !has_app_jobs && has_failure(run, "at least once:") },
        { "store-lost-writes", has_failure(run, "store durability:") },
        { "app-outage", is_app_overdue },
        { "duplicate-jobs", has_app_jobs && has_failure(run, "at most once:") },
        { "lost-jobs", has_app_jobs && has_failure(run, "at least once:") },
        { "downtime", has_failure(run, "downtime limit:") },
        { "app-downtime", !is_app_overdue && has_failure(run, "application:") },
    };

    writer_begin(out, "failure_kinds", '[');
    for (size_t i = 0; i < COUNT_OF(kinds); i++) {
        if (kinds[i].has_occurred)
            writer_put(out, NULL, kinds[i].name);
    }
    writer_end(out);
}

static void write_fault_start(struct writer *out, const char *run) {
    const char *phases = json_member_or_null(run, "phases");
    const char *start = json_member_or_null(json_member_or_null(phases, "fault"), "from_us");

    /* A phase that has not ended has no times. */
    if (is_null(start))
        start = json_member_or_null(json_member_or_null(phases, "baseline"), "until_us");
    copy_value(out, "fault_began_us",
               count_of(run, "failed_by") == FAILED_BEFORE_FAULT ? "null" : start);
}

/* Failed rows without a fingerprint are grouped by their reason.  A row that passed needs one for
 * its advice on the application to be shown. */
static void write_fingerprint(struct writer *out, const char *run) {
    const char *display = json_member_or_null(run, "display"), *advice = list_of(display, "advice");
    if (count_of(run, "exit") == 0 && is_true(display, "has_app") && has_items(advice))
        writer_put(out, "fingerprint", (uint32_t)hash_bytes(advice, json_length(advice)));
    else
        writer_literal(out, "fingerprint", "null");
}

/* It was the application's even if that had no downtime.  Now it is then the cluster's. */
static void write_longest_outage(struct writer *out, const char *run) {
    const char *summary = json_member_or_null(run, "summary");
    const char *writes = json_member_or_null(run, "writes");
    if (count_of(summary, "app_downtime_us") == 0 && count_of(summary, "downtime_us") > 0)
        copy_value(out, "longest_outage_us",
                   json_member_or_null(is_object(writes) ? writes : run, "outage_us"));
    else
        copy_value(out, "longest_outage_us", json_member_or_null(run, "longest_outage_us"));
}

/* ---- format 1 ---- */

static bool is_advice_line(const char *value) {
    return text_starts_with(value, "\"  ");
}

/* In version 0.2, the advice on a log line follows it in `log_excerpts`, and is indented. */
static void split_log_excerpts(struct writer *out, const char *lines) {
    struct json_member line, next;
    writer_begin(out, "log_excerpts", '[');
    for (const char *at = lines; json_next(&at, &line);) {
        if (!is_advice_line(line.value))
            copy_value(out, NULL, line.value);
    }
    writer_end(out);

    writer_begin(out, "log_advice", '[');
    for (const char *at = lines; json_next(&at, &line);) {
        const char *ahead = at;
        if (is_advice_line(line.value))
            continue;

        writer_literal(out, NULL, "\"");
        if (json_next(&ahead, &next) && is_advice_line(next.value))
            print_lines_until(out->out, next.value + strlen("\"  "),
                              next.value + json_length(next.value));
        else
            (void)fputc('"', out->out);
    }
    writer_end(out);
}

static void upgrade_display_from_1(struct writer *out, const char *results, const char *run) {
    static const struct rename without_excerpts[] = { { "log_excerpts", NULL }, {} };
    static const struct rename unchanged[] = { {} };
    const char *display = json_member_or_null(run, "display");
    const bool has_mixed_excerpts = has_items(list_of(display, "log_excerpts")) &&
                                    is_null(json_member_or_null(display, "log_advice"));
    if (!begin_copy(out, run, "display", has_mixed_excerpts ? without_excerpts : unchanged))
        return;

    if (has_mixed_excerpts)
        split_log_excerpts(out, list_of(display, "log_excerpts"));
    /* A survey now shows the setup of one of its rows. */
    if (is_old_row(run) && has_items(list_of(results, "setup")))
        copy_value(out, "setup", list_of(results, "setup"));
    writer_end(out);
}

static void upgrade_run_from_1(struct writer *out, const char *results, const char *run) {
    static const struct rename of_run[] = {
        { "outage_us", "longest_leaderless_us" },
        { "outage_from_us", "longest_leaderless_from_us" },
        { "two_leaders_us", "claim_overlap_us" },
        { "failed_by", NULL },
        /* These are written below. */
        { "longest_outage_us", NULL },
        { "writes", NULL },
        { "display", NULL },
        {},
    };
    static const struct rename of_writes[] = {
        { "outage_us", "longest_gap_us" },
        { "outage_from_us", "longest_gap_from_us" },
        {},
    };

    writer_begin(out, NULL, '{');
    copy_members(out, run, of_run);
    if (is_old_row(run)) {
        write_failure_kinds(out, run);
        write_fault_start(out, run);
        write_fingerprint(out, run);
        write_longest_outage(out, run);
    } else if (json_find(run, "longest_outage_us") != NULL) {
        copy_value(out, "longest_outage_us", json_find(run, "longest_outage_us"));
    }

    if (begin_copy(out, run, "writes", of_writes))
        writer_end(out);
    upgrade_display_from_1(out, results, run);
    writer_end(out);
}

/* Version 0.2 did not count these in `test`, but has an entry for each run that did not pass. */
static int64_t count_apps_not_recovered(const char *results) {
    const char *runs = list_of(results, "runs");
    int64_t count = 0;
    for (struct json_member run; json_next(&runs, &run);)
        count += is_true(json_member_or_null(run.value, "summary"), "app_downtime_goes_on");
    return count;
}

/* Versions 0.2 and 0.3 both wrote format 1, and are told apart by their members. */
static void upgrade_from_1(struct writer *out, const char *results) {
    static const struct rename of_results[] = {
        { "format", NULL }, { "totals", NULL }, { "runs", NULL }, {}
    };
    static const struct rename unchanged[] = { {} };
    const char *totals = json_member_or_null(results, "totals");
    const char *runs = json_member_or_null(results, "runs");

    copy_members(out, results, of_results);
    if (begin_copy(out, results, "totals", unchanged)) {
        if (json_find(totals, "apps_with_exits") != NULL &&
            json_find(totals, "apps_not_recovered") == NULL)
            writer_put(out, "apps_not_recovered", count_apps_not_recovered(results));
        writer_end(out);
    }
    if (json_type_of(runs) != JSON_ARRAY)
        return;

    writer_begin(out, "runs", '[');
    for (struct json_member run; json_next(&runs, &run);) {
        if (is_object(run.value))
            upgrade_run_from_1(out, results, run.value);
        else
            copy_value(out, NULL, run.value);
    }
    writer_end(out);
}

/* ---- all formats ---- */

/* steps[i] writes the members of format i + 2, from results of format i + 1. */
static void (*const steps[])(struct writer *out, const char *results) = { upgrade_from_1 };
static_assert(COUNT_OF(steps) == RESULTS_FORMAT - 1, "each older format needs a step");

enum err results_upgrade(const char *object, char **out, struct err_info *info) {
    int64_t format =
        json_find(object, RESULTS_FORMAT_KEY) != NULL ? count_of(object, RESULTS_FORMAT_KEY) : 1;
    if (format < 1)
        return err_describe(info, ERR_USAGE, "`" RESULTS_FORMAT_KEY "` must be a positive integer");
    if (format > RESULTS_FORMAT)
        return err_describe(info, ERR_USAGE,
                            "these results are from a newer ringleader: they have format %" PRId64
                            ", and %s reads formats up to %d",
                            format, program_version, RESULTS_FORMAT);

    /* Printing would escape tabs and CRs, and escapes are valid only inside strings. */
    *out = xstrndup(object, json_length(object));
    for (char *blank = *out; (blank = strpbrk(blank, "\t\r")) != NULL;)
        *blank = ' ';

    for (; format < RESULTS_FORMAT; format++) {
        struct memory_stream stream;
        struct writer writer = { .out = memory_stream_open(&stream) };
        writer_begin(&writer, NULL, '{');
        steps[format - 1](&writer, *out);
        writer_end(&writer);

        free(*out);
        *out = memory_stream_close(&stream);
    }

    return ERR_NONE;
}
