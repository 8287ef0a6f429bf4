/* Renders a results entry as document blocks. */
#include "campaign/entry_blocks.h"

#include "campaign/results.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/reproduce.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "runtime/io/print.h"
#include "core/base/time.h"
#include "core/trace/summary.h"

enum { LINE_BYTES = 8000 };

static void add_lines(struct document *document, const char *lines) {
    if (lines[0] != '\0')
        document_add_text(document, BLOCK_LINES, TONE_PLAIN, lines);
}

void entry_blocks_add_quotes(struct document *document, const struct entry *entry) {
    struct text quotes = text_local(ENTRY_QUOTES_BYTES);
    entry_describe_quotes(entry, &quotes);
    add_lines(document, quotes.data);
}

/* Adds a block with the metrics of the lock store, if `entry` has them. */
static void add_store_metrics(struct document *document, enum block_kind kind,
                              const struct entry *entry) {
    if (!entry->is_measured || !entry->has_store_summary)
        return;

    const bool is_ascii = document->is_ascii || (kind == BLOCK_LINES && !print_is_unicode());
    struct text line = text_local(500);
    summary_describe_store(&entry->store_summary, is_ascii ? SUMMARY_ASCII : 0, &line);
    if (summary_has_excess_claims(&entry->store_summary)) {
        text_append(&line, "; ");
        summary_describe_claims(&entry->store_summary, &line);
    }

    document_add_text(document, kind, TONE_PLAIN, line.data);
}

static void describe_reason(const struct entry *entry, struct text *out) {
    text_append(out, entry->reason);
    results_describe_altered(entry->altered_settings, "; ", out);
}

void entry_blocks_add(struct document *document, const struct entry *entry,
                      enum audience audience) {
    struct text reason = text_local(LINE_BYTES);
    describe_reason(entry, &reason);
    document_add_with_tone(document, BLOCK_RESULT, sections_verdict_tone(entry->exit_code),
                           "%s\t%s: %s", entry_verdict_word(entry), entry->name, reason.data);
    if (entry->is_measured)
        add_lines(
            document,
            print_format_metrics(&entry->summary, document->is_ascii ? SUMMARY_ASCII : 0).data);
    add_store_metrics(document, BLOCK_LINES, entry);

    add_lines(document, entry->notes);
    if (audience >= FOR_VERBOSE)
        add_lines(document, entry->details);
    add_lines(document, entry->advice);
    add_lines(document, entry->incident);
    entry_blocks_add_quotes(document, entry);

    if (entry->exit_code != EXIT_PASS && entry->repeat_command[0] != '\0')
        document_add(document, BLOCK_LINES, "to repeat: %s", entry->repeat_command);
}

void entry_blocks_add_setup(struct document *document, const struct results *results) {
    struct text line = text_local(LINE_BYTES);
    for (const char *at = results->setup; results_next_line(&at, &line);)
        document_add(document, BLOCK_ITEM, "%s", line.data);
}

/* ---- reports ---- */

static void add_verdict(struct document *document, const struct entry *entry) {
    struct text reason = text_local(LINE_BYTES);
    describe_reason(entry, &reason);
    if (entry->is_skipped || entry->expectation != EXPECTATION_NONE)
        document_add(document, BLOCK_VERDICT, "%s\t%s", entry_verdict_word(entry), reason.data);
    else
        sections_add_verdict(document, entry->exit_code, reason.data);

    struct text line = text_local(4000);
    for (const char *at = entry->advice; results_next_line(&at, &line);)
        document_add(document, BLOCK_PARAGRAPH, "%s", line.data);
    entry_blocks_add_quotes(document, entry);
}

static void add_repeat_instructions(struct document *document, const struct results *results,
                                    const struct entry *entry) {
    struct trace_header effective = entry->record->header;
    const struct trace_header *header = &effective;
    if (entry->record->state.has_new_timers)
        effective.cluster.timers = entry->record->state.cluster.timers;

    if (entry->scenario_operand == NULL && entry->repeat_command[0] == '\0') {
        reproduce_add_recorded(document, entry->record);
        return;
    }

    if (entry->scenario_operand != NULL)
        reproduce_add_scenario(document, results->command_line, entry->scenario_operand,
                               entry->configuration, entry->scenario, header);
    else
        reproduce_add_command(document, entry->repeat_command, NULL);
    reproduce_add_note(document, header);
}

static void add_reproduction(struct document *document, const struct results *results,
                             const struct entry *entry) {
    document_add(document, BLOCK_FOLD, "Reproduction steps and settings");
    document_add(document, BLOCK_PARAGRAPH, "%s", phrases_of(&entry->record->header).description);
    add_repeat_instructions(document, results, entry);
    sections_add_settings_table(document, entry->record);
    sections_add_unchecked(document, &entry->unchecked);
    document_add(document, BLOCK_FOLD_END, "%s", "");
}

void entry_blocks_add_section(struct document *document, const struct results *results,
                              const struct entry *entry, bool is_brief) {
    const struct run_record *record = entry->record;
    if (record == NULL) {
        entry_blocks_add(document, entry, FOR_REPORT);
        return;
    }

    document->marks_new_blocks_minor = entry->exit_code == EXIT_PASS;
    document_add(document, BLOCK_HEADING, "%s", entry->name);
    sections_add_broken_rules(document, record->header.cluster.broken_rules);
    add_verdict(document, entry);
    sections_add_metrics_line(document, &entry->summary, &record->header);
    add_store_metrics(document, BLOCK_PARAGRAPH, entry);
    sections_add_timeline(document, record,
                          time_max(record->timeline.end_us, entry->min_timeline_us));
    if (!is_brief || entry->exit_code != EXIT_PASS)
        sections_add_collapsed_history(document, record);

    if (!is_brief)
        add_reproduction(document, results, entry);
    else if (entry->exit_code != EXIT_PASS && entry->repeat_command[0] != '\0')
        reproduce_add_command(document, entry->repeat_command, NULL);
    document->marks_new_blocks_minor = false;
}

void entry_blocks_add_report(struct document *document, const struct results *results,
                             const struct entry *entry) {
    const struct run_record *record = entry->record;
    if (record == NULL) {
        sections_add_title(document, entry->name, "");
        if (results->subject[0] != '\0')
            document_add(document, BLOCK_PARAGRAPH, "Under test: %s.", results->subject);
        entry_blocks_add(document, entry, FOR_REPORT);
        entry_blocks_add_setup(document, results);
        return;
    }

    sections_add_run_title(document, &record->header);
    add_verdict(document, entry);
    if (record->header.engine == ENGINE_CHECK) {
        add_lines(document, entry->notes);
        add_lines(document, entry->incident);
    } else {
        sections_add_metrics(document, &entry->summary, &record->header);
    }
    if (entry->has_store_summary)
        sections_add_store_metrics(document, &entry->store_summary, &record->header);
    sections_add_history(document, record);

    document_add(document, BLOCK_HEADING, "How to repeat it");
    add_repeat_instructions(document, results, entry);
    document_add(document, BLOCK_HEADING, "Versions and settings");
    sections_add_settings_table(document, record);
    sections_add_unchecked(document, &entry->unchecked);
}
