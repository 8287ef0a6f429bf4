/* Formats the results of `test`.  A failure gets its incident summary.  A pass lists what was
 * covered and what was not. */
#include "harness/test_suite/test_results.h"

#include "harness/random_faults/sometimes.h"
#include "harness/test_suite/scenario_search.h"
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/search_clusters.h"
#include "harness/test_suite/search_model.h"
#include "campaign/campaign.h"
#include "campaign/entry_blocks.h"
#include "campaign/results.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "core/scenario/waiver.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "core/trace/survives.h"
#include "report/document.h"
#include "report/reproduce.h"
#include "report/sections.h"

enum { DESCRIPTION_BYTES = 4000 };

/* Returns the first entry with the worst verdict, or NULL if all have passed. */
static const struct entry *find_worst(const struct results *results) {
    const int exit = results_worst_exit(results);

    for (size_t i = 0; i < results->count && exit != EXIT_PASS; i++) {
        if (!results->entries[i]->is_skipped && results->entries[i]->exit_code == exit)
            return results->entries[i];
    }

    return NULL;
}

static void append_item(struct text *list, const char *item) {
    text_appendf(list, "%s%s", list->length > 0 ? ", " : "", item);
}

static void append_count(struct text *out, int64_t count, const char *noun) {
    text_appendf(out, "%s %s%s", short_count((uint64_t)count).data, noun, plural((uint64_t)count));
}

/* ---- coverage ---- */

static void describe_scenarios(const struct results *results, struct text *out) {
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (text_equal(entry->group, SCENARIOS_GROUP) && !entry->is_skipped &&
            entry->exit_code == EXIT_PASS)
            append_item(out, entry->name);
    }
}

static void describe_simulated(const int64_t *total, struct text *out) {
    append_count(out, total[TOTAL_RANDOM_RUNS], "run");
    text_append(out, " with ");
    append_count(out, total[TOTAL_FAULTS], "fault");

    if (total[TOTAL_PERMANENT_FAULT_RUNS] > 0)
        text_appendf(out, "; %s of the runs had faults that were never repaired",
                     short_count((uint64_t)total[TOTAL_PERMANENT_FAULT_RUNS]).data);
    if (total[TOTAL_WORST_SPLIT_BRAIN] > 0)
        text_appendf(out, "; one had a split brain of %s, which no checked property forbids",
                     summary_time(total[TOTAL_WORST_SPLIT_BRAIN]).data);
}

static void describe_random(const struct results *results, struct text *out) {
    const int64_t *total = results->totals;
    if (total[TOTAL_RANDOM_RUNS] > 0)
        describe_simulated(total, out);
    else
        search_clusters_describe(results, out);

    if (total[TOTAL_WORST_STALE_LEADER] > 0)
        text_appendf(out, "; in one, two nodes claimed to lead for %s",
                     summary_time(total[TOTAL_WORST_STALE_LEADER]).data);
}

static const struct search_reporter {
    const char *name;
    void (*describe)(const struct results *results, struct text *out);
} searches[TEST_SEARCH_COUNT] = {
    [SEARCH_SCENARIOS] = { SCENARIOS_GROUP, describe_scenarios },
    [SEARCH_RANDOM] = { RANDOM_GROUP, describe_random },
    [SEARCH_MODEL] = { MODEL_GROUP, search_model_describe },
};

/* Writes the worst metrics of the simulated runs, and the situations that none of them reached. */
static void describe_details(const struct results *results, struct text *out) {
    const int64_t *total = results->totals;
    if (total[TOTAL_RANDOM_RUNS] == 0)
        return;

    text_append(out, "at worst: ");
    if (total[TOTAL_WORST_FAILOVER] > 0)
        text_appendf(out, "failover %s, ", summary_time(total[TOTAL_WORST_FAILOVER]).data);
    text_appendf(out, "outage %s, a leader %s after the last fault\n",
                 summary_time(total[TOTAL_WORST_OUTAGE]).data,
                 summary_time(total[TOTAL_WORST_RECOVERY]).data);

    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        if ((total[TOTAL_SITUATIONS] >> kind & 1) == 0)
            text_appendf(out, "never seen: %s\n", sometimes_table[kind].description);
    }
}

void test_results_add_random(struct results *results) {
    struct text details = text_local(DESCRIPTION_BYTES);
    describe_random(results, &details);
    if (details.length == 0 || find_worst(results) != NULL)
        return;

    struct entry *entry = results_add(results, RANDOM_GROUP, RANDOM_GROUP);

    text_append_char(&details, '\n');
    describe_details(results, &details);

    entry->order = (struct run_order){ TEST_SCENARIO_COUNT, .part = results->shard.index - 1 };
    entry->reason = "no failure was found";
    entry->details = results_copy_string(results, details.data);
}

/* ---- conclusion: each check returns true after writing why the test cannot pass ---- */

static int64_t unchecked_bits(const struct results *results) {
    int64_t bits = 0;
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        bits |= (int64_t)(results->unchecked_reasons[property][0] != '\0') << property;
    return bits;
}

static bool has_too_few_runs(const struct results *results, struct text *reason) {
    const int64_t runs = results->totals[TOTAL_RANDOM_RUNS],
                  required = results->totals[TOTAL_RANDOM_RUNS_REQUIRED];
    if (runs >= required)
        return false;

    text_append(reason, "the time limit was reached after ");
    append_count(reason, runs, "random run");
    text_appendf(reason, ", and a pass requires %d; use a longer --time", (int)required);
    return true;
}

static bool cannot_detect_two_leaders(const struct results *results, struct text *reason) {
    const int64_t properties = results->totals[TOTAL_TWO_LEADERS];
    if (results->has_checked && (properties == 0 || (properties & ~unchecked_bits(results)) != 0))
        return false;

    text_appendf(reason, "no search could check for two leaders%s",
                 results->has_checked ? "" : ", because none ran");
    return true;
}

static bool has_unchecked_required(const struct results *results, struct text *reason) {
    const int64_t required = results->totals[TOTAL_REQUIRED];
    const bool requires_all = (required >> PROPERTY_COUNT & 1) != 0;
    const int64_t missing = unchecked_bits(results) & (requires_all ? INT64_MAX : required);
    if (missing == 0)
        return false;

    text_appendf(reason, "%s is required, but could not be checked",
                 property_title((enum property)__builtin_ctzll((uint64_t)missing)));
    return true;
}

static bool waives_all_leader_faults(const struct results *results, struct text *reason) {
    const unsigned deposing = SURVIVES(PARTITION) | SURVIVES(PAUSE) | SURVIVES(RESTART);
    if ((results->totals[TOTAL_WAIVED] & deposing) != deposing)
        return false;

    text_append(reason, "the program waives ");
    waiver_append_faults(deposing, reason);
    text_append(reason, ", so no leader had to be replaced");
    return true;
}

static bool has_no_takeover(const struct results *results, struct text *reason) {
    if (results->totals[TOTAL_RANDOM_RUNS] < TEST_RUNS_MIN ||
        results->totals[TOTAL_TAKEOVER_RUNS] > 0)
        return false;

    text_append(reason, "no other node took over from the first leader in any random run");
    return true;
}

static bool is_inconclusive(const struct results *results, struct text *reason) {
    return waives_all_leader_faults(results, reason) || has_too_few_runs(results, reason) ||
           search_clusters_conclude(results, reason) != EXIT_PASS ||
           cannot_detect_two_leaders(results, reason) || has_unchecked_required(results, reason) ||
           has_no_takeover(results, reason);
}

static int conclude(const struct results *results, struct text *reason) {
    const struct entry *worst = find_worst(results);

    if (worst != NULL)
        text_appendf(reason, "%s: %s", worst->name, worst->reason);
    else if (!results_are_complete(results))
        text_append(reason, "no failure so far");
    else if (is_inconclusive(results, reason))
        return EXIT_INCONCLUSIVE;
    else
        text_append(reason, "no failure was found");

    return EXIT_PASS;
}

/* ---- coverage gaps ---- */

/* Appends a line "A, B: reason" for each distinct reason, in order of first use. */
static void describe_gaps(const char *const name[], const char *const reasons[], int count,
                          struct text *lines) {
    for (int first = 0; first < count; first++) {
        struct text names = text_local(RUN_LINE_BYTES);
        bool is_new = reasons[first][0] != '\0';

        for (int i = 0; i < count && is_new; i++) {
            if (!text_equal(reasons[i], reasons[first]))
                continue;

            is_new = i >= first;
            append_item(&names, name[i]);
        }

        if (is_new)
            text_appendf(lines, "%s: %s\n", names.data, reasons[first]);
    }
}

static void describe_unchecked(const struct results *results, struct text *lines) {
    const char *titles[PROPERTY_COUNT];
    int count = 0;
    for (; count < (int)property_count_in_use(); count++)
        titles[count] = property_title((enum property)count);

    describe_gaps(titles, results->unchecked_reasons, count, lines);
}

static void describe_skipped(const struct results *results, struct text *lines) {
    const char *names[TEST_SCENARIO_COUNT] = { NULL }, *reasons[TEST_SCENARIO_COUNT] = { NULL };
    int count = 0;

    for (size_t i = 0; i < results->count && count < TEST_SCENARIO_COUNT; i++) {
        const struct entry *entry = results->entries[i];
        if (entry->is_skipped && text_equal(entry->group, SCENARIOS_GROUP)) {
            names[count] = entry->name;
            reasons[count++] = entry->reason;
        }
    }

    describe_gaps(names, reasons, count, lines);
}

static void describe_waived(const struct results *results, struct text *lines) {
    if (results->totals[TOTAL_WAIVED] == 0)
        return;

    waiver_append_faults((unsigned)results->totals[TOTAL_WAIVED], lines);
    text_append(lines, ": waived in the program's `init_ok`\n");
}

/* ---- the document ---- */

static void add_list(struct document *out, const char *heading, const char *lines) {
    struct text line = text_local(DESCRIPTION_BYTES);
    if (lines[0] != '\0')
        document_add(out, BLOCK_HEADING, "%s", heading);

    while (results_next_line(&lines, &line))
        document_add(out, BLOCK_ITEM, "%s", line.data);
}

static void add_coverage(const struct results *results, enum audience audience,
                         struct document *out) {
    struct text covered = text_local(2 * DESCRIPTION_BYTES);
    for (enum test_search search = 0; search < TEST_SEARCH_COUNT; search++) {
        struct text text = text_local(DESCRIPTION_BYTES);
        searches[search].describe(results, &text);
        if (text.length > 0)
            text_appendf(&covered, "%s: %s\n", searches[search].name, text.data);
    }
    add_list(out, "Covered", covered.data);

    /* If nothing has run, list only what was skipped on purpose. */
    const bool has_run = covered.length > 0 || find_worst(results) != NULL;
    struct text gaps = text_local(2 * DESCRIPTION_BYTES);
    describe_waived(results, &gaps);
    if (has_run)
        describe_unchecked(results, &gaps);
    describe_skipped(results, &gaps);
    if (has_run)
        text_append(&gaps, results->notes);
    add_list(out, "Not covered", gaps.data);

    struct text details = text_local(DESCRIPTION_BYTES);
    if (audience >= FOR_VERBOSE)
        describe_details(results, &details);
    add_list(out, "In the random runs", details.data);
}

static void add_failure_report(const struct results *results, const struct entry *entry,
                               struct document *out) {
    entry_blocks_add_report(out, results, entry);

    if (entry->record != NULL && entry->record->header.engine == ENGINE_SIM &&
        text_equal(entry->group, RANDOM_GROUP)) {
        document_add(out, BLOCK_HEADING, "As a scenario");
        reproduce_add_recorded(out, entry->record);
    }
}

/* Each shard may have found a failure.  The first is reported in full. */
static void add_failures(const struct results *results, const struct entry *first,
                         enum audience audience, struct document *out) {
    if (audience == FOR_REPORT)
        add_failure_report(results, first, out);
    else
        entry_blocks_add(out, first, audience);

    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (entry == first || entry->is_skipped || entry->exit_code != EXIT_VIOLATED)
            continue;

        document_add_with_tone(out, BLOCK_RESULT, TONE_BAD, "%s\t%s: %s", entry_verdict_word(entry),
                               entry->name, entry->reason);
        document_add(out, BLOCK_LINES, "to repeat: %s", entry->repeat_command);
    }

    struct text busy = text_local(RUN_LINE_BYTES);
    summary_describe_busy(&first->summary, &busy);
    if (busy.length > 0 && audience != FOR_REPORT)
        document_add(out, BLOCK_LINES, "%s", busy.data);

    if (results->totals[TOTAL_CLUSTER_RUNS] > 0)
        document_add(out, BLOCK_LINES, "under test: %s", results->subject);
    if (results->missing_shards[0] != '\0')
        document_add(out, BLOCK_PARAGRAPH, "shards that are missing or incomplete: %s",
                     results->missing_shards);
}

static void describe_results(const struct results *results, enum audience audience,
                             struct document *out) {
    const struct entry *worst = find_worst(results);
    if (worst != NULL) {
        add_failures(results, worst, audience, out);
    } else if (audience == FOR_REPORT) {
        sections_add_title(out, text_temp("Test of %s", results->subject), "");
        sections_add_verdict(out, results->exit_code, results->reason);
        reproduce_add_command(out, results->command, NULL);
    }

    /* A failure ends the output only if its verdict is that of the whole command. */
    if (audience != FOR_REPORT && (worst == NULL || (worst->exit_code != results->exit_code &&
                                                     results->exit_code < EXIT_SIGNAL_BASE))) {
        document_add(out, BLOCK_RESULT, "%s\t%s: %s", verdict_label(results->exit_code),
                     results->subject, results->reason);
    }

    if (worst == NULL || audience != FOR_REPORT)
        entry_blocks_add_setup(out, results);
    if (audience != FOR_QUIET && (worst == NULL || worst->exit_code == EXIT_INCONCLUSIVE))
        add_coverage(results, audience, out);
}

#define X(symbol, key, rule) { key, TOTAL_IS_##rule },
const struct results_kind test_results = {
    .name = "test",
    .totals = { TEST_TOTALS(X) },
    .conclude = conclude,
    .describe = describe_results,
};
#undef X
