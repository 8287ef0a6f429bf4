/* Puts the report of `sweep` together. */
#include "bench/sweep/sweep_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "bench/sweep/sweep.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/judge/unjudged.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/repeat.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "runtime/io/version.h"
#include "runtime/session/subject_builtin.h"

struct short_text sweep_percentile_time(const uint64_t runs[HISTOGRAM_BUCKETS], int percent) {
    const int64_t us = histogram_percentile_us(runs, percent);
    if (us > 0 && us < 10 * US_PER_MS)
        return short_format("%d ms", (int)(us / US_PER_MS));
    return summary_time(us);
}

/* Adds the verdict, which names the first failure, and how far the sweep has come. */
static void add_verdict(struct document *document, const struct sweep_totals *sum, int exit) {
    const struct sweep_request *request = &sum->request;
    const uint64_t runs = sum->counts.runs, seeds = sweep_seed_count(request);
    struct text reason = text_local(2 * EVENT_TEXT_BYTES), extent = text_local(2000);
    text_addf(&reason, "%s of %s run%s failed.",
              sum->counts.failed > 0 ? short_count(sum->counts.failed).data : "None",
              short_count(runs).data, plural(runs));
    if (sum->described > 0)
        text_addf(&reason, " Seed %" PRIu64 " violated %s", sum->failures[0].seed,
                  sum->failures[0].detail);
    sections_add_verdict(document, exit, reason.data);

    text_addf(&extent, "The sweep has one run of %d", request->plan.nodes_min);
    if (request->plan.nodes_max > request->plan.nodes_min)
        text_addf(&extent, " to %d", request->plan.nodes_max);
    text_add(&extent, " nodes");
    if (request->plan.programs == NULL)
        text_addf(&extent, " with --quorum %s", quorum_table[request->plan.policy].name);
    text_addf(&extent, " for each seed from %" PRIu64 " to %" PRIu64 ".", request->first_seed,
              request->last_seed);
    if (request->shards > 1)
        text_addf(&extent, " This is its shard %" PRIu64 "/%" PRIu64 ".", request->shard,
                  request->shards);
    if (runs < seeds)
        text_addf(&extent, " It stopped after %" PRIu64 " of %" PRIu64 " seeds.", runs, seeds);
    if (sum->missing[0] != '\0')
        text_addf(&extent, " Still to run: --shard %s.", sum->missing);

    document_add(document, BLOCK_PARAGRAPH, "%s", extent.data);
    sections_add_unjudged(document, &sum->counts.unjudged);
}

/* Adds the row of one of the three times.  A single run has no percentiles. */
static void add_spread(struct document *document, const struct sweep_totals *sum,
                       enum summary_number number) {
    const uint64_t measured = sum->counts.measured[number];
    const struct sweep_worst worst = sum->counts.worst[number];
    struct short_text cell[] = { { "-" }, { "-" }, { "-" }, { "" } };
    if (measured == 1)
        cell[0] = cell[1] = short_format("too few runs");
    if (measured > 1) {
        cell[0] = sweep_percentile_time(sum->histogram[number], 50);
        cell[1] = sweep_percentile_time(sum->histogram[number], 99);
    }

    if (measured > 0)
        cell[2] = summary_time((int64_t)worst.value);
    if (measured > 0 && worst.value > 0)
        cell[3] = short_format("%" PRIu64, worst.seed);

    document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s\t%s\t%s", sections_number_title(number),
                 cell[0].data, cell[1].data, cell[2].data, cell[3].data,
                 short_count(measured).data);
}

static void add_numbers(struct document *document, const struct sweep_totals *sum) {
    if (sum->described > 0 && !sum->request.as_found)
        document_add(document, BLOCK_PARAGRAPH,
                     "A run that fails is shrunk: faults and nodes are taken away for as long as "
                     "it still violates the same property. The following table is about the "
                     "original runs. What is said about a single seed is about its shrunk run, "
                     "which is another run with other times.");

    document_add(document, BLOCK_PARAGRAPH,
                 "The times include those in which the faults allowed no election at all. A run "
                 "in which the leadership did not move to another node has no failover time.");
    if (sum->counts.worst[SUMMARY_SPLIT_BRAIN].value > 0 &&
        sum->counts.unjudged.why[PROPERTY_S2] != UNJUDGED_NOT)
        document_add(document, BLOCK_PARAGRAPH,
                     "S2 (single leader) could not be checked, so the split brain is measured, "
                     "but does not fail a run by itself.");

    for (enum summary_number number = SUMMARY_DOWNTIME; number < SUMMARY_TIMES; number++) {
        const uint64_t runs = sum->counts.going_on[number];
        if (runs > 0)
            document_add(document, BLOCK_PARAGRAPH, "In %s run%s, the %s was " SUMMARY_GOES_ON ".",
                         short_count(runs).data, plural(runs), summary_info[number].name);
    }

    document_add(document, BLOCK_TABLE,
                 "In one run\t>p50\t>p99\t>Worst\t>Seed of the worst\t>Runs measured");
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++)
        add_spread(document, sum, number);

    /* A simulation has no clients, whatever its nodes are. */
    document_add(document, BLOCK_ROW, "%s\t-\t-\t-\t\t0",
                 sections_number_title(SUMMARY_LOST_WRITES));
    sections_add_definitions(document, &(struct trace_header){ .subject = &subject_builtin });
}

static void add_what_was_tried(struct document *document, const struct sweep_totals *sum) {
    const struct sweep_counts *counts = &sum->counts;
    const struct plan_options *plan = &sum->request.plan;
    document_add(document, BLOCK_HEADING, "What was tried");
    document_add(document, BLOCK_PARAGRAPH,
                 "Each seed simulates one cluster, injects random faults into it, repairs them, "
                 "and expects a leader again. The properties of the election are checked at every "
                 "event, except those of which this report says that they could not be checked. "
                 "`ringleader list properties` names them.");
    document_add(document, BLOCK_TABLE,
                 ">Runs\t>Failed\t>Faults\t>Elections\t>Events\t>Simulated time\t>Real time");
    document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s\t%s\t%s\t%.1f s",
                 short_count(counts->runs).data, short_count(counts->failed).data,
                 short_count(counts->faults).data, short_count(counts->elections).data,
                 short_count(counts->events).data, summary_time((int64_t)counts->cluster_us).data,
                 sum->seconds);
    if (counts->runs == 0 || plan->programs != NULL)
        return;

    document_add(document, BLOCK_FOLD, "In how many runs each situation occurred");
    document_add(document, BLOCK_TABLE, "Situation\t>Runs");
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        if (sometimes_applies(kind, plan->policy))
            document_add(document, BLOCK_ROW, "%s\t%s", sometimes_table[kind].help,
                         short_count(counts->sometimes[kind]).data);
    }

    document_add(document, BLOCK_FOLD_END, "%s", "");
}

/* Passes events to a record. */
struct recording_sink {
    struct event_sink sink; /* first, so that record_event() finds the rest */
    struct run_record *record;
};

static void record_event(struct event_sink *sink, const struct event *event) {
    run_record_event(((struct recording_sink *)sink)->record, event);
}

void sweep_report_add_example(struct report_job *job, const struct fault_plan *plan) {
    struct document *document = &job->document;
    const struct trace_header header = plan_header(plan, program_version);
    struct recording_sink to = { { record_event }, report_job_record(job, &header) };
    struct sweep_replay replay = { .to = &to.sink };
    if (to.record == NULL || !sweep_replay(plan, &replay)) {
        document_add(document, BLOCK_PARAGRAPH, "It could not be run again for its timeline.");
        return;
    }

    run_record_end(to.record, replay.ended_us);
    sections_add_timeline(document, to.record, to.record->timeline.end_us);
    sections_add_story(document, to.record);
    if (replay.scenario == NULL)
        return;

    document_add(document, BLOCK_PARAGRAPH, "This scenario fails in the same way:");
    const char *program = plan->programs != NULL ? plan->programs->command : NULL;
    struct text command = text_local(2 * PROGRAM_BYTES);
    text_addf(&command, "ringleader run -%s%s", program != NULL ? " -- " : "",
              program != NULL ? program : "");
    repeat_add_command_with_lines(document, command.data, replay.scenario);
    free(replay.scenario);
}

static void add_failure(struct report_job *job, const struct sweep_totals *sum,
                        const struct sweep_failure *failure, const struct fault_plan *plan) {
    struct document *document = &job->document;
    const bool is_shrunk = !sum->request.as_found;
    document_add(document, BLOCK_HEADING, "Seed %" PRIu64 "%s", failure->seed,
                 is_shrunk ? ", shrunk" : "");
    sections_add_verdict(document, EXIT_VIOLATED, failure->detail);
    document_add(document, BLOCK_PARAGRAPH,
                 "The %s has %" PRIu64 " fault%s on %" PRIu64 " nodes, and fails at %s.",
                 is_shrunk ? "shrunk run" : "run", failure->faults, plural(failure->faults),
                 failure->nodes, short_time((int64_t)failure->t_us).data);
    if (plan != NULL)
        sweep_report_add_example(job, plan);

    document_add(document, BLOCK_PARAGRAPH,
                 "This repeats the original run%s:", is_shrunk ? ", and shrinks it again" : "");
    repeat_add_command(document, failure->replay, NULL);
}

/* Adds a section for each of the first failures, and a table of the others. */
static void add_failures(struct report_job *job, const struct sweep_totals *sum,
                         const struct sweep_examples *examples) {
    struct document *document = &job->document;
    size_t next = 0;
    for (; next < sum->described && next < SWEEP_EXAMPLES_MAX; next++) {
        const struct sweep_failure *failure = &sum->failures[next];
        add_failure(job, sum, failure, sweep_example(examples, failure->seed));
    }

    if (next < sum->described) {
        document_add(document, BLOCK_HEADING, "Other seeds that fail");
        document_add(document, BLOCK_LOG, ">Seed\tViolation\t>Nodes\t>Faults");
    }

    for (; next < sum->described; next++) {
        const struct sweep_failure *failure = &sum->failures[next];
        document_add(document, BLOCK_ROW, "%" PRIu64 "\t%s\t%" PRIu64 "\t%" PRIu64, failure->seed,
                     failure->detail, failure->nodes, failure->faults);
    }

    if (sum->counts.failed > sum->described)
        document_add(document, BLOCK_PARAGRAPH, "%s more seeds fail.",
                     short_count(sum->counts.failed - sum->described).data);
}

/* Adds the command that runs all seeds of merged shards on one machine. */
static void add_merged_command(struct document *document, const struct sweep_request *request) {
    struct text command = text_local(sizeof request->options + 100);
    text_addf(&command, "ringleader sweep --seeds %" PRIu64 "..%" PRIu64 " %s", request->first_seed,
              request->last_seed, request->options + (request->options[0] == ' '));
    repeat_add_command(document, command.data, NULL);
}

void sweep_report(struct report_job *job, const struct sweep_totals *sum,
                  const struct sweep_examples *examples, bool is_merged, int exit) {
    struct document *document = &job->document;
    const struct programs *programs = sum->request.plan.programs;
    struct text title = text_local(2 * PROGRAM_BYTES);
    text_add(&title, "Random testing");
    /* The JSON of a shard names its program only among its options. */
    if (!is_merged)
        text_addf(&title, " of %s", programs != NULL ? programs->command : "the built-in election");

    sections_add_title(document, title.data, "");
    sections_add_broken_rules(document, sum->request.plan.broken);
    add_verdict(document, sum, exit);
    add_numbers(document, sum);
    add_failures(job, sum, examples);
    add_what_was_tried(document, sum);

    document_add(document, BLOCK_HEADING, "How to repeat the whole sweep");
    if (is_merged)
        add_merged_command(document, &sum->request);
    else
        report_job_add_command(job);
    document_add(document, BLOCK_REMARK, "A seed gives exactly the same run in %s.", sum->version);
}
