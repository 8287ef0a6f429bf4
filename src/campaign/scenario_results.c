/* Formats the results of `run`.  A single run is printed when it ends.  For a series, only the
 * first failing run is printed, followed by a table. */
#include "campaign/scenario_results.h"

#include <inttypes.h>

#include "campaign/entry_blocks.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/table.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "report/document.h"
#include "report/sections.h"

enum { SEEDS_LISTED_MAX = 10 };

static bool is_series(const struct results *results) {
    return results->totals[SCENARIO_RUNS_PER_GROUP] > 0;
}

static bool has_one_run_per_row(const struct results *results) {
    return results->totals[SCENARIO_CONFIGURATIONS] > 0 &&
           results->totals[SCENARIO_RUNS_PER_GROUP] == 1;
}

static const char *heading_of(const struct results *results) {
    return results->totals[SCENARIO_CONFIGURATIONS] > 0 ? "configuration" : "scenario";
}

static bool is_single(const struct results *results) {
    return results->count == 1 && results->runs_remaining == 0 &&
           results->missing_shards[0] == '\0' && results->unread[0] == '\0' && !is_series(results);
}

/* ---- counts ---- */

/* Appends the seeds of the failed runs, unless all runs share one seed. */
static void list_failed_seeds(const struct entry_group *group, struct text *out) {
    struct text seeds = text_local(RUN_LINE_BYTES);
    uint64_t count = 0, last = 0;

    for (size_t i = 0; i < group->count; i++) {
        const struct entry *entry = group->entries[i];
        if (entry->exit_code != EXIT_VIOLATED || (count > 0 && entry->seed == last))
            continue;

        last = entry->seed;
        if (count++ < SEEDS_LISTED_MAX)
            text_appendf(&seeds, "%s%" PRIu64, count > 1 ? ", " : "", last);
    }

    if (count > 0 && group->entries[0]->seed != group->entries[group->count - 1]->seed)
        text_appendf(out, "; failing seed%s: %s%s", plural(count), seeds.data,
                     count > SEEDS_LISTED_MAX ? ", ..." : "");
}

/* Appends "17 passed, 3 failed", and the counts of any other outcomes. */
static void describe_counts(struct entry *const entry[], size_t count, struct text *out) {
    uint64_t passed = 0, failed = 0, inconclusive = 0;
    for (size_t i = 0; i < count; i++) {
        passed += entry[i]->exit_code == EXIT_PASS;
        failed += entry[i]->exit_code == EXIT_VIOLATED;
        inconclusive += entry[i]->exit_code == EXIT_INCONCLUSIVE;
    }

    text_appendf(out, "%" PRIu64 " passed, %" PRIu64 " failed", passed, failed);
    if (inconclusive > 0)
        text_appendf(out, ", %" PRIu64 " inconclusive", inconclusive);
    if (count > passed + failed + inconclusive)
        text_appendf(out, ", %" PRIu64 " without a verdict",
                     count - passed - failed - inconclusive);
}

static int conclude(const struct results *results, struct text *reason) {
    if (results->count == 0) {
        text_append(reason, "nothing was tested");
        return EXIT_INCONCLUSIVE;
    }

    describe_counts(results->entries, results->count, reason);
    return EXIT_PASS;
}

/* ---- on a terminal ---- */

static void describe_entry(const struct results *results, const struct entry *entry,
                           enum audience audience, struct document *out) {
    if (!is_series(results) || audience == FOR_VERBOSE ||
        (has_one_run_per_row(results) && entry->advice[0] != '\0') ||
        (entry->exit_code != EXIT_PASS && results_is_worst_so_far(results, entry)))
        entry_blocks_add(out, entry, audience);
}

/* Adds the verdict of one series.  A series that may be missing runs does not pass. */
static void add_series_verdict(const struct results *results, const struct entry_group *group,
                               struct document *out) {
    const struct entry *shown = group->worst;
    const bool is_incomplete = !results_are_complete(results) &&
                               (int64_t)group->count < results->totals[SCENARIO_RUNS_PER_GROUP];
    const int exit =
        exit_code_most_severe(shown->exit_code, is_incomplete ? EXIT_INCONCLUSIVE : EXIT_PASS);
    struct text counts = text_local(2 * RUN_LINE_BYTES);

    describe_counts(group->entries, group->count, &counts);
    list_failed_seeds(group, &counts);
    results_describe_altered(shown->altered_settings, "; ", &counts);
    document_add(out, BLOCK_RESULT, "%s\t%s: %s", verdict_label(exit), shown->group, counts.data);
    if (exit == EXIT_PASS)
        document_add_text(out, BLOCK_LINES, TONE_PLAIN, shown->advice);
}

static void add_series(const struct results *results, struct document *out) {
    bool has_metrics = false;
    for (size_t i = 0; i < results->count; i++)
        has_metrics |= results->entries[i]->is_measured;
    if (has_metrics)
        table_add(out, results,
                  &(struct table_style){ .heading = heading_of(results),
                                         .has_verdicts = has_one_run_per_row(results) });
    if (has_one_run_per_row(results))
        return;

    for (struct entry_group group = {}; table_next_group(results, &group);)
        add_series_verdict(results, &group, out);
}

static void add_busy_line(const struct results *results, struct document *out) {
    for (size_t i = 0; i < results->count; i++) {
        if (results->entries[i]->is_measured)
            sections_add_busy_note(out, BLOCK_LINES, &results->entries[i]->summary);
    }
}

/* Returns true if a line with the overall verdict is needed.  It is not needed if the only run or
 * series already printed the same verdict. */
static bool needs_total(const struct results *results) {
    if (is_single(results))
        return results->exit_code != results->entries[0]->exit_code;

    struct entry_group first = {};
    return !is_series(results) || has_one_run_per_row(results) || !results_are_complete(results) ||
           !table_next_group(results, &first) || first.count < results->count ||
           first.worst->exit_code != results->exit_code;
}

static void add_ending(const struct results *results, enum audience audience,
                       struct document *out) {
    if (is_series(results))
        add_series(results, out);
    else
        add_busy_line(results, out);

    /* If the run was narrated, the narration has already named the system under test. */
    const bool was_narrated =
        audience != FOR_QUIET && !is_series(results) && results->command_line != NULL;
    if (results->totals[SCENARIO_REAL_RUNS] > 0 && !was_narrated)
        document_add(out, BLOCK_LINES, "under test: %s", results->subject);
    entry_blocks_add_setup(out, results);
    if (needs_total(results))
        document_add(out, BLOCK_RESULT, "%s\t%s", verdict_label(results->exit_code),
                     results->reason);
}

/* ---- in a report ---- */

static void add_overview(const struct results *results, struct document *out) {
    const char *runs =
        text_temp("%s run%s", short_count(results->count).data, plural(results->count));

    sections_add_title(
        out, results->subject[0] != '\0' ? text_temp("%s of %s", runs, results->subject) : runs,
        "");
    sections_add_verdict(out, results->exit_code, results->reason);
    table_add(out, results,
              &(struct table_style){ .heading = heading_of(results), .has_verdicts = true });

    for (size_t i = 0; i < results->count; i++) {
        if (results->entries[i]->record != NULL) {
            sections_add_metric_definitions(out, &results->entries[i]->record->header);
            break;
        }
    }

    for (struct entry_group group = {}; table_next_group(results, &group);)
        entry_blocks_add_section(out, results, group.worst, false);
}

static void describe(const struct results *results, enum audience audience, struct document *out) {
    if (audience != FOR_REPORT)
        add_ending(results, audience, out);
    else if (is_single(results))
        entry_blocks_add_report(out, results, results->entries[0]);
    else
        add_overview(results, out);
}

const struct results_kind scenario_results = {
    .name = "run",
    .totals[SCENARIO_RUNS_PER_GROUP] = { "series_length", TOTAL_IS_MAXIMUM },
    .totals[SCENARIO_REAL_RUNS] = { "real_clusters", TOTAL_IS_SUM },
    .totals[SCENARIO_CONFIGURATIONS] = { "configurations", TOTAL_IS_MAXIMUM },
    .conclude = conclude,
    .describe_entry = describe_entry,
    .describe = describe,
};
