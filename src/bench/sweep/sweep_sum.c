/* The functions that read take a pointer into JSON text whose syntax has been checked, and note
 * the first problem in *info. */
#include "bench/sweep/sweep_sum.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "bench/pool/sum_fields.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/sweep.h"
#include "bench/sweep/sweep_report.h"
#include "bench/sweep/sweep_story.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/judge/unjudged.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "report/junit.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"

/* The version of the JSON that `--merge` reads back; it rises when a name in it changes. */
enum { SUM_SCHEMA = 2 };

/* ---- printing -------------------------------------------------------------------------------- */

/* Writes a failing seed: what was violated, the story of `plan` unless that is NULL, and the
 * commands that repeat it and show it. */
static void put_failure(struct writer *out, const struct sweep_failure *failure,
                        const struct sweep_totals *sum, const struct fault_plan *plan) {
    const struct sweep_request *request = &sum->request;
    const struct programs *programs = request->plan.programs;
    struct text trace = text_local(2 * SWEEP_PATH_BYTES);
    struct text scenario = text_local(2 * SWEEP_PATH_BYTES);
    writer_begin(out, NULL, '{');
    writer_seed(out, "seed", failure->seed, "seed %s: ");
    writer_put(out, "version", sum->version);
    writer_put(out, "property", failure->property);
    writer_show(out, "detail", failure->detail, "%s\n");
    writer_put(out, "replay", failure->replay);
    writer_put(out, "trace", failure->trace[0] != '\0' ? failure->trace : NULL);
    writer_put(out, "scenario", failure->scenario[0] != '\0' ? failure->scenario : NULL);
    writer_put(out, "t_us", failure->t_us);
    writer_put(out, "nodes", failure->nodes);
    writer_put(out, "faults", failure->faults);
    writer_end(out);

    /* The rest is only for the text. */
    text_add_shell_path(&trace, failure->trace);
    text_add_shell_path(&scenario, failure->scenario);
    writer_text(out, "  %s%" PRIu64 " fault%s on %" PRIu64 " nodes, violated at %s\n",
                request->as_found ? "" : "shrunk to ", failure->faults, plural(failure->faults),
                failure->nodes, short_time((int64_t)failure->t_us).data);
    if (plan != NULL)
        sweep_story_write(out->out, plan);

    writer_text(out, "  to repeat: %s" VERSION_COMMENT "\n", failure->replay, sum->version);
    if (failure->trace[0] == '\0')
        writer_text(out, "  to replay: add --out DIR to that command to keep the trace\n");
    else
        writer_text(out, "  to replay: ringleader replay %s" VERSION_COMMENT "\n", trace.data,
                    program_version);
    if (failure->scenario[0] != '\0')
        writer_text(out, "  scenario:  ringleader run %s%s%s\n", scenario.data,
                    programs != NULL ? " -- " : "", programs != NULL ? programs->command : "");
}

/* Writes in how many runs each situation occurred that a good search should sometimes reach.
 * The text ends with those that were never reached; it has none of this for programs. */
static void put_sometimes(struct writer *out, const struct sweep_totals *sum) {
    const bool as_text = sum->counts.runs > 0 && sum->request.plan.programs == NULL;
    const uint64_t *runs = sum->counts.sometimes;
    if (as_text)
        writer_text(out, "coverage (in how many runs each situation occurred):\n");
    writer_begin(out, "sometimes", '{');

    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        /* Some situations cannot occur under some quorum policies. */
        if (!sometimes_applies(kind, sum->request.plan.policy))
            continue;
        writer_put(out, sometimes_table[kind].name, runs[kind]);
        if (as_text && runs[kind] > 0)
            writer_text(out, "%10" PRIu64 "  %s\n", runs[kind], sometimes_table[kind].help);
    }

    writer_end(out);
    for (enum sometimes_kind kind = 0; as_text && kind < SOMETIMES_COUNT; kind++) {
        if (sometimes_applies(kind, sum->request.plan.policy) && runs[kind] == 0)
            writer_text(out, "         0  %s\n", sometimes_table[kind].help);
    }
}

/* Returns the key of a figure in the JSON. */
static const char *figure_key(int figure) {
    if (figure < SUMMARY_TIMES)
        return summary_info[figure].key;
    return figure == SWEEP_FIGURE_OUTAGE ? "outage_us" : "two_leaders_us";
}

/* Writes a line of text with the spread of a figure over the runs that have it.  A single run has
 * no percentiles. */
static void put_spread(struct writer *out, const struct sweep_totals *sum, int figure,
                       const char *name) {
    const struct sweep_worst worst = sum->counts.worst[figure];
    const uint64_t measured = sum->counts.measured[figure];
    const uint64_t going_on = sum->counts.going_on[figure];
    const bool has_led = sum->counts.measured[SUMMARY_DOWNTIME] > 0;
    writer_text(out, "%-15s ", text_temp("%s:", name));

    if (measured == 0)
        writer_text(out, figure == SUMMARY_FAILOVER && has_led && going_on == 0 ? "none"
                                                                                : "not measured");
    else if (worst.value == 0 && going_on == 0 && figure != SUMMARY_FAILOVER)
        writer_text(out, "none");
    else if (measured == 1 || worst.value == 0) /* then no seed is worse than another */
        writer_text(out, "%s", summary_time((int64_t)worst.value).data);
    else
        writer_text(out, "p50 %s, p99 %s, worst %s (seed %" PRIu64 ")",
                    sweep_percentile_time(sum->histogram[figure], 50).data,
                    sweep_percentile_time(sum->histogram[figure], 99).data,
                    summary_time((int64_t)worst.value).data, worst.seed);

    if (measured > 0 && measured < sum->counts.runs)
        writer_text(out, "; measured in %" PRIu64 " run%s", measured, plural(measured));
    if (going_on > 0)
        writer_text(out, "; %s" SUMMARY_GOES_ON, figure == SUMMARY_FAILOVER ? "one was " : "");
    if (going_on > 0 && sum->counts.runs > 1)
        writer_text(out, ", in %" PRIu64 " run%s", going_on, plural(going_on));
    writer_text(out, "\n");
}

/* Writes the JSON of a figure: its percentiles, which are null if no run has it, and the buckets of
 * its histogram, so that shards can be merged. */
static void put_histogram(struct writer *out, const struct sweep_totals *sum, int figure) {
    const uint64_t *runs = sum->histogram[figure];
    const struct sweep_worst worst = sum->counts.worst[figure];
    writer_begin(out, figure_key(figure), '{');

    if (sum->counts.measured[figure] > 0) {
        writer_put(out, "median", histogram_percentile_us(runs, 50));
        writer_put(out, "p99", histogram_percentile_us(runs, 99));
        writer_put(out, "worst", worst.value);
    } else {
        writer_literal(out, "median", "null", NULL);
        writer_literal(out, "p99", "null", NULL);
        writer_literal(out, "worst", "null", NULL);
    }

    if (sum->counts.going_on[figure] > 0)
        writer_put(out, "going_on", sum->counts.going_on[figure]);

    writer_seed(out, "worst_seed", worst.seed, NULL);
    writer_begin(out, "times", '['); /* pairs of a duration and a number of runs */
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++) {
        if (runs[i] == 0)
            continue;
        writer_begin(out, NULL, '[');
        writer_put(out, NULL, histogram_us(i));
        writer_put(out, NULL, runs[i]);
        writer_end(out);
    }

    writer_end(out);
    writer_end(out);
}

/* Writes the spread of each figure.  The text leaves out the time in which two nodes only claimed
 * to lead, unless it is not known whether that was a split brain. */
static void put_figures(struct writer *out, const struct sweep_totals *sum) {
    for (int figure = 0; figure < SUMMARY_TIMES; figure++)
        put_spread(out, sum, figure, summary_info[figure].name);
    put_spread(out, sum, SWEEP_FIGURE_OUTAGE, "longest outage");
    if (sum->counts.measured[SUMMARY_SPLIT_BRAIN] < sum->counts.runs &&
        sum->counts.worst[SWEEP_FIGURE_CLAIMS].value > 0)
        put_spread(out, sum, SWEEP_FIGURE_CLAIMS, "two nodes claim to lead");

    for (int figure = 0; figure < SWEEP_FIGURE_COUNT; figure++)
        put_histogram(out, sum, figure);
}

/* Writes what the sweep has covered, its figures, and its slowest recovery.
 * counts->recovery.value is in thousandths of the time that a recovery may take. */
static void put_statistics(struct writer *out, const struct sweep_totals *sum) {
    const struct sweep_counts *counts = &sum->counts;
    const struct programs *programs = sum->request.plan.programs;
    if (sum->described > 0 && !sum->request.as_found)
        writer_text(out, "the numbers below are of the original run%s, before shrinking:\n",
                    plural(counts->runs));

    put_sometimes(out, sum);
    writer_text(out,
                "%" PRIu64 " fault%s, %" PRIu64 " event%s, %" PRIu64 " election%s, %" PRIu64
                " s of virtual time in %.1f s\n",
                counts->faults, plural(counts->faults), counts->events, plural(counts->events),
                counts->elections, plural(counts->elections), counts->cluster_us / US_PER_S,
                sum->seconds);
    put_figures(out, sum);

    /* For programs the time allowed is the same in every run, so a duration says more. */
    if (programs != NULL) {
        const int64_t slowest_us = (int64_t)counts->recovery_us.value;
        writer_text(out, "after the last fault, a node had to lead within %s (%s--recover)",
                    short_time(programs->recover_us).data,
                    sum->request.is_recover_default ? "a sweep's default for " : "");
        if (slowest_us > 0)
            writer_text(out, "; the slowest took %s, seed %" PRIu64, short_time(slowest_us).data,
                        counts->recovery_us.seed);

        writer_text(out, "\n");
    } else if (counts->recovery.value > 0) {
        writer_text(
            out,
            "slowest recovery after the last fault: %.1f%% of the time allowed, seed %" PRIu64 "\n",
            (double)counts->recovery.value / 10, counts->recovery.seed);
    }
}

/* Writes the last line of the text: what was swept, how many runs failed, and what is left to
 * run or could not be judged. */
static void put_verdict(struct writer *out, const struct sweep_totals *sum) {
    const struct sweep_request *request = &sum->request;
    const struct plan_options *plan = &request->plan;
    const uint64_t runs = sum->counts.runs, seeds = sweep_seed_count(request);
    writer_text(out, "%" PRIu64 " run%s of %d", runs, plural(runs), plan->nodes_min);
    if (plan->nodes_max > plan->nodes_min)
        writer_text(out, "..%d", plan->nodes_max);
    if (plan->programs != NULL)
        writer_text(out, " nodes, each `%s`", plan->programs->command);
    else
        writer_text(out, " nodes, quorum %s", quorum_table[plan->policy].name);

    writer_text(out, ", seeds %" PRIu64 "..%" PRIu64, request->first_seed, request->last_seed);
    if (request->shards > 1)
        writer_text(out, ", shard %" PRIu64 "/%" PRIu64, request->shard, request->shards);
    if (sum->counts.failed == 0)
        writer_text(out, ": no violation");
    else
        writer_text(out, ": %" PRIu64 " FAILED", sum->counts.failed);
    if (runs < seeds)
        writer_text(out, ", stopped after %" PRIu64 " of %" PRIu64 " seeds", runs, seeds);
    if (sum->missing[0] != '\0')
        writer_text(out, "; still to run: --shard %s", sum->missing);

    writer_unjudged(out, "not_checked", &sum->counts.unjudged);
    writer_text(out, "\n");
}

/* Adds the test case of a seed that failed. */
static void put_junit_failure(struct junit *junit, const struct sweep_totals *sum,
                              const struct sweep_failure *failure) {
    struct text again = text_local(sizeof failure->replay + 100);
    text_addf(&again, "%s" VERSION_COMMENT, failure->replay, sum->version);
    junit_case(junit, text_temp("seed %" PRIu64, failure->seed), (int64_t)failure->t_us,
               JUNIT_FAILED, failure->detail);
    junit_line(junit, failure->detail);
    junit_line(junit, again.data);
}

/* Adds a test case for each seed.  Seeds that passed were only counted, so they are enumerated
 * again, in step with the failures, which are in the same order. */
static void put_junit_seeds(struct junit *junit, const struct sweep_totals *sum) {
    size_t next = 0;
    for (uint64_t nth = 0; nth < sum->counts.runs; nth++) {
        const uint64_t seed = sweep_nth_seed(&sum->request, nth);
        if (next < sum->described && sum->failures[next].seed == seed)
            put_junit_failure(junit, sum, &sum->failures[next++]);
        else
            junit_case(junit, text_temp("seed %" PRIu64, seed), JUNIT_UNTIMED, JUNIT_PASSED, NULL);
    }
}

/* Adds a test case for each failure that is described, and one each for the other seeds that
 * failed, those that passed and those that did not run. */
static void put_junit_groups(struct junit *junit, const struct sweep_totals *sum) {
    const struct sweep_counts *counts = &sum->counts;
    const uint64_t more = counts->failed - sum->described, passed = counts->runs - counts->failed;
    const uint64_t asked = sweep_seed_count(&sum->request);
    for (size_t i = 0; i < sum->described; i++)
        put_junit_failure(junit, sum, &sum->failures[i]);

    if (more > 0)
        junit_case(junit, "further seeds that failed", JUNIT_UNTIMED, JUNIT_FAILED,
                   text_temp("%" PRIu64 " more seed%s failed", more, plural(more)));
    if (passed > 0)
        junit_case(junit, text_temp("%" PRIu64 " seed%s that passed", passed, plural(passed)),
                   JUNIT_UNTIMED, JUNIT_PASSED, NULL);
    if (asked > counts->runs)
        junit_case(
            junit, "seeds that did not run", JUNIT_UNTIMED, JUNIT_SKIPPED,
            text_temp("%" PRIu64 " of %" PRIu64 " seeds did not run", asked - counts->runs, asked));
}

/* Writes the sum as JUnit XML, whose times are cluster time.  A seed that passed gets a test case
 * of its own only if it is known which ones did, and they are not too many for a CI server. */
static void put_junit(FILE *out, const struct sweep_totals *sum) {
    enum { CASES_MAX = 10000 };
    const struct sweep_counts *counts = &sum->counts;
    struct junit junit;
    junit_begin(&junit, out, "ringleader");
    if (counts->failed == sum->described && counts->runs == sweep_seed_count(&sum->request) &&
        counts->runs <= CASES_MAX)
        put_junit_seeds(&junit, sum);
    else
        put_junit_groups(&junit, sum);

    /* The figures are our own text, without any character that XML would need escaped. */
    struct writer figures = { .out = junit.cases };
    junit_end_case(&junit);
    writer_text(&figures, "  <system-out>");
    put_figures(&figures, sum);

    struct text unchecked = text_local(600);
    unjudged_describe(&counts->unjudged, &unchecked);
    if (unchecked.length > 0)
        writer_text(&figures, "not checked: %s\n", unchecked.data);
    writer_text(&figures, "</system-out>\n");

    junit.time_us = (int64_t)counts->cluster_us;
    junit_end(&junit);
}

void sweep_sum_print(const struct sweep_totals *sum, const struct sweep_examples *examples,
                     struct sum_style style) {
    const struct sweep_counts *counts = &sum->counts;
    const struct sweep_request *request = &sum->request;
    struct writer writer = { .out = stdout, .json = style.format == SUM_JSON }, *out = &writer;
    if (style.format == SUM_JUNIT) {
        put_junit(stdout, sum);
        return;
    }

    writer_begin(out, NULL, '{');
    writer_put(out, "seeds",
               text_temp("%" PRIu64 "..%" PRIu64, request->first_seed, request->last_seed));
    writer_put(out, "shard", text_temp("%" PRIu64 "/%" PRIu64, request->shard, request->shards));
    writer_put(out, "nodes", text_temp("%d..%d", request->plan.nodes_min, request->plan.nodes_max));
    writer_put(out, "quorum", quorum_table[request->plan.policy].name);
    writer_rules(out, "broken", request->plan.broken);
    /* The options that repeat a seed, without their leading blank. */
    writer_put(out, "options", request->options + (request->options[0] == ' '));
    writer_bool(out, "complete", sum->counts.runs >= sweep_seed_count(request), NULL);
    if (sum->missing[0] != '\0')
        writer_put(out, "missing", sum->missing);

    writer_put(out, "runs", counts->runs);
    writer_put(out, "failed", counts->failed);
    writer_put(out, "events", counts->events);
    writer_put(out, "elections", counts->elections);
    writer_put(out, "faults", counts->faults);
    writer_put(out, "cluster_us", counts->cluster_us);
    writer_begin(out, "failures", '[');
    for (size_t i = 0; i < sum->described; i++) {
        /* Only the first failure has its story told. */
        const bool is_told = i == 0 && !out->json && !style.is_quiet;
        put_failure(out, &sum->failures[i], sum,
                    is_told ? sweep_example(examples, sum->failures[i].seed) : NULL);
    }

    writer_end(out);
    if (counts->failed > sum->described)
        writer_text(out, "... and %" PRIu64 " more failing seed%s\n",
                    counts->failed - sum->described, plural(counts->failed - sum->described));
    if (out->json || !style.is_quiet)
        put_statistics(out, sum);

    put_verdict(out, sum);
    writer_put(out, "recovery_permille_max", counts->recovery.value);
    writer_seed(out, "recovery_seed", counts->recovery.seed, NULL);
    writer_put(out, "v", (int)SUM_SCHEMA);
    writer_put(out, "seconds", sum->seconds);
    writer_put(out, "version", sum->version);
    writer_end(out);
}

/* ---- reading a sum back ---------------------------------------------------------------------- */

/* Reads into *out the histogram of a figure, as put_histogram() wrote it into the sum `whole`. */
static void read_histogram(const char *whole, int figure, struct sweep_totals *out,
                           struct err_info *info) {
    const char *object = sum_member(whole, figure_key(figure), info);
    uint64_t *runs = out->histogram[figure];
    struct json_member pair, us, count;
    /* histogram_bucket() puts any longer duration into the last bucket, so the index is safe. */
    for (const char *list = sum_read_list(object, "times", info); json_next(&list, &pair);) {
        if (json_type_of(pair.value) == JSON_LIST && json_next(&pair.value, &us) &&
            json_next(&pair.value, &count))
            runs[histogram_bucket((int64_t)sum_count_in(us.value, "times", info))] +=
                sum_count_in(count.value, "times", info);
        else
            sum_refuse(info, "`times`: expected pairs of a time and a number of runs");
    }

    if (json_find(object, "going_on") != NULL)
        out->counts.going_on[figure] = sum_read_count(object, "going_on", info);

    for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
        out->counts.measured[figure] += runs[i];
    if (out->counts.measured[figure] == 0)
        return;

    out->counts.worst[figure].value = sum_read_count(object, "worst", info);
    out->counts.worst[figure].seed = sum_read_seed(object, "worst_seed", info);
}

/* Reads the counts of a sum, and the properties that it could not judge, into *out.  Counts that
 * contradict each other or the request are noted in *info. */
static void read_counts(const char *object, const struct sweep_request *request,
                        struct sweep_counts *out, struct err_info *info) {
    struct json_member item;
    const uint64_t seeds = sweep_seed_count(request);
    out->runs = sum_read_count(object, "runs", info);
    out->failed = sum_read_count(object, "failed", info);
    out->events = sum_read_count(object, "events", info);
    out->elections = sum_read_count(object, "elections", info);
    out->faults = sum_read_count(object, "faults", info);
    out->cluster_us = sum_read_count(object, "cluster_us", info);
    out->recovery.value = sum_read_count(object, "recovery_permille_max", info);
    out->recovery.seed = sum_read_seed(object, "recovery_seed", info);
    if (out->runs > seeds)
        sum_refuse(info, "`runs` is more than the %" PRIu64 " seeds", seeds);
    if (out->failed > out->runs)
        sum_refuse(info, "`failed` is more than `runs`");

    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        const char *name = sometimes_table[kind].name;
        if (!sometimes_applies(kind, request->plan.policy))
            continue;
        out->sometimes[kind] = sum_read_count(sum_member(object, "sometimes", info), name, info);
        if (out->sometimes[kind] > out->runs)
            sum_refuse(info, "`%s` is more than `runs`", name);
    }

    for (const char *list = sum_read_list(object, "not_checked", info); json_next(&list, &item);) {
        char name[8], words[256];
        sum_read_text(item.value, "property", name, sizeof name, info);
        sum_read_text(item.value, "why", words, sizeof words, info);
        const enum property property = property_by_name(name);
        enum unjudged_reason why = UNJUDGED_NOT + 1;
        while (why < UNJUDGED_OWN && !text_equal(unjudged_reason(why), words))
            why++;
        if (property < PROPERTY_COUNT && why < UNJUDGED_OWN)
            out->unjudged.why[property] = why;
        else
            sum_refuse(info, "`not_checked`: there is no `%s: %s`", name, words);
    }
}

/* Reads a failure that put_failure() wrote into *out. */
static void read_failure(const char *object, struct sweep_failure *out, struct err_info *info) {
    out->seed = sum_read_seed(object, "seed", info);
    sum_read_text(object, "property", out->property, sizeof out->property, info);
    sum_read_text(object, "detail", out->detail, sizeof out->detail, info);
    sum_read_text(object, "replay", out->replay, sizeof out->replay, info);
    sum_read_text(object, "trace", out->trace, sizeof out->trace, info);
    sum_read_text(object, "scenario", out->scenario, sizeof out->scenario, info);
    out->t_us = sum_read_count(object, "t_us", info);
    out->nodes = sum_read_count(object, "nodes", info);
    out->faults = sum_read_count(object, "faults", info);
}

/* Notes in *info if the sum has another version than SUM_SCHEMA.
 * What is no sum at all passes here, and gets a better message later. */
static void check_schema(const char *object, struct err_info *info) {
    if (json_type_of(object) != JSON_OBJECT || json_find(object, "sometimes") == NULL)
        return;

    const uint64_t schema = sum_read_count(object, "v", info);
    if (schema != SUM_SCHEMA) {
        sum_refuse(info, "schema version %" PRIu64 "; this program reads version %d", schema,
                   SUM_SCHEMA);
    }
}

/* Reads a sum that sweep_sum_print() wrote into *out, which must be all zeroes; the caller frees
 * out->failures.  Returns ERR_USAGE if it is not valid, or ERR_NO_MEMORY. */
static enum err read_sum(const char *object, sweep_request_reader *read_request,
                         struct sweep_totals *out, struct err_info *info) {
    struct json_member item;
    struct sweep_failure failure;
    char *end;
    check_schema(object, info);
    read_request(object, &out->request, info);
    if (info->text[0] != '\0')
        return ERR_USAGE;

    read_counts(object, &out->request, &out->counts, info);
    const char *seconds = sum_member(object, "seconds", info);
    out->seconds = strtod(seconds, &end); /* the object's brace ends it at the latest */
    if (end == seconds || !(out->seconds >= 0 && out->seconds < (double)SUM_COUNT_MAX))
        sum_refuse(info, "`seconds`: expected a duration");

    sum_read_text(object, "version", out->version, sizeof out->version, info);
    for (int figure = 0; figure < SWEEP_FIGURE_COUNT; figure++)
        read_histogram(object, figure, out, info);

    for (const char *list = sum_read_list(object, "failures", info); json_next(&list, &item);) {
        read_failure(item.value, &failure, info);
        if (out->described == out->counts.failed)
            sum_refuse(info, "`failures`: more than `failed`");
        if (info->text[0] != '\0')
            break;
        if (!sweep_add_failure(out, &failure))
            return ERR_NO_MEMORY;
    }

    return info->text[0] != '\0' ? ERR_USAGE : ERR_NONE;
}

/* ---- merging --------------------------------------------------------------------------------- */

struct shards {
    sweep_request_reader *read_request;
    struct sweep_totals *sum; /* owned; one for each line that was read */
    size_t count;
    struct cluster_shards *of_clusters; /* borrowed: gets the sums of sweeps in real time instead */
};

/* Reads one sum and appends it to self->sum.  Returns ERR_USAGE if it is not valid or does not
 * belong to the same sweep and version as the first one, or ERR_NO_MEMORY. */
static enum err read_shard(void *context, const char *object, struct err_info *info) {
    struct shards *self = context;
    if (json_find(object, "left_out") != NULL)
        return err_describe(info, ERR_USAGE,
                            "this is the result of a survey: use `ringleader survey --merge`");
    if (cluster_sum_is_meant(object) ? self->count > 0 : self->of_clusters->first != NULL)
        return err_describe(info, ERR_USAGE, SUM_OF_ANOTHER_SWEEP);
    if (cluster_sum_is_meant(object))
        return cluster_shards_read(self->of_clusters, object, info);

    struct sweep_totals *all = realloc(self->sum, (self->count + 1) * sizeof *all);
    if (all == NULL)
        return ERR_NO_MEMORY;

    self->sum = all;
    struct sweep_totals *sum = memset(&all[self->count++], 0, sizeof *all);
    const enum err err = read_sum(object, self->read_request, sum, info);
    if (err != ERR_NONE)
        return err;

    /* For the first sum, these comparisons are with itself. */
    const struct sweep_request *request = &sum->request, *first = &all->request;
    if (request->first_seed != first->first_seed || request->last_seed != first->last_seed ||
        request->shards != first->shards || request->plan.nodes_min != first->plan.nodes_min ||
        request->plan.nodes_max != first->plan.nodes_max ||
        request->plan.policy != first->plan.policy ||
        request->plan.broken.bits != first->plan.broken.bits ||
        !text_equal(request->options, first->options))
        return err_describe(info, ERR_USAGE, SUM_OF_ANOTHER_SWEEP);
    if (text_equal(sum->version, all->version))
        return ERR_NONE;

    return err_describe(info, ERR_USAGE,
                        "this is a sum of %s, the first one is of %s; a seed is the same run "
                        "only in the same version",
                        sum->version, all->version);
}

/* Returns the sum for the shard with this number, or NULL.  If a shard was run several times,
 * the sum with most failures counts, and among those the one with most runs. */
static const struct sweep_totals *find_shard(const struct shards *self, uint64_t shard) {
    const struct sweep_totals *best = NULL;
    for (size_t i = 0; i < self->count; i++) {
        const struct sweep_counts *counts = &self->sum[i].counts;
        if (self->sum[i].request.shard != shard)
            continue;
        if (best == NULL || counts->failed > best->counts.failed ||
            (counts->failed == best->counts.failed && counts->runs >= best->counts.runs))
            best = &self->sum[i];
    }

    return best;
}

/* Appends the shards that are absent or unfinished, as "2/8 5/8", and "..." if space runs out.
 * One that stopped at a failure counts as finished, since it would stop there again. */
static void name_missing(const struct shards *shards, struct text *out) {
    /* A copy whose `shard` counts up, so that sweep_seed_count() gives each shard's size. */
    struct sweep_request request = shards->sum->request;
    for (request.shard = 1; request.shards > 1 && request.shard <= request.shards;
         request.shard++) {
        const struct sweep_totals *sum = find_shard(shards, request.shard);
        const uint64_t seeds = sweep_seed_count(&request);
        /* There are more shards than seeds, so this one and all later ones are empty. */
        if (seeds == 0)
            return;
        if (sum != NULL && (sum->counts.runs >= seeds || sum->counts.failed > 0))
            continue;
        if (!sum_name_missing(request.shard, request.shards, out))
            return;
    }
}

enum err sweep_sum_merge(sweep_request_reader *read_request, struct sweep_totals *sum,
                         struct cluster_shards *of_clusters, struct err_info *info) {
    struct shards shards = { .read_request = read_request, .of_clusters = of_clusters };
    struct text missing = text_in(sum->missing, sizeof sum->missing);
    enum err err = sum_read_lines("sweep", read_shard, &shards, info);
    if (err == ERR_NONE && shards.count > 0) {
        /* The merged sum is that of the whole sweep: shard 1 of 1. */
        sum->request = shards.sum->request;
        sum->request.shard = 1;
        sum->request.shards = 1;
        text_copy(sum->version, sizeof sum->version, shards.sum->version);
        name_missing(&shards, &missing);
    }

    for (size_t i = 0; i < shards.count; i++) {
        const struct sweep_totals *part = &shards.sum[i];
        const bool counts = err == ERR_NONE && part == find_shard(&shards, part->request.shard);
        if (counts && !sweep_add(sum, part))
            err = ERR_NO_MEMORY;
        free(part->failures);
    }

    free(shards.sum);
    return err;
}
