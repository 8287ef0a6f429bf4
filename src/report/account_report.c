/* Lays the account of `explain` out as a report. */
#include "report/account_report.h"

#include <stddef.h>

#include "base/text.h"
#include "logs/report/account.h"
#include "report/document.h"
#include "report/sections.h"
#include "trace/header.h"
#include "base/calendar.h"
#include "base/time.h"
#include "logs/report/chart.h"
#include "report/timeline.h"
#include "trace/summary.h"

static void add_each(struct document *document, enum block_kind kind,
                     const struct account_texts *texts) {
    for (size_t i = 0; i < texts->count; i++)
        document_add(document, kind, "%s", texts->data[i]);
}

/* Adds the headings of a table, or with `row` one of its rows.  Empty columns are left out. */
static void add_cells(struct document *document, const struct account_table *table,
                      const size_t *row) {
    struct text cells = text_local(8192);
    const char *before = "";
    for (int column = 0; column < table->columns; column++) {
        if (!account_has_column(table, column))
            continue;

        text_add(&cells, before);
        text_addf(&cells, "%s",
                  row != NULL ? account_cell(table, *row, column) : table->heading[column]);
        before = "\t";
    }

    document_add_text(document, row != NULL ? BLOCK_ROW : BLOCK_TABLE, TONE_PLAIN, cells.data);
}

static void add_table(struct document *document, const struct account_table *table) {
    if (account_rows(table) == 0)
        return;

    document_add(document, BLOCK_SUBHEADING, "%s", table->title);
    add_cells(document, table, NULL);
    for (size_t row = 0; row < account_rows(table); row++)
        add_cells(document, table, &row);
    if (table->left_out > 0)
        document_add(document, BLOCK_REMARK, "%zu more rows are listed with --all.",
                     table->left_out);
}

/* Adds each reason with its line, its advice and its command. */
static void add_reasons(struct document *document, const struct account *account) {
    for (size_t i = 0; i < account->reasons.count; i++) {
        const char *text = account->reasons.data[i];
        const size_t part = i % REASON_PARTS;
        if (text[0] == '\0')
            continue;

        if (part == REASON_COMMAND)
            document_add(document, BLOCK_REMARK, "To reproduce:");
        const bool is_code = part == REASON_LINE || part == REASON_COMMAND;
        document_add(document, is_code ? BLOCK_CODE : BLOCK_PARAGRAPH, "%s", text);
    }
}

static void add_finding(struct document *document, const struct account *account) {
    const struct summary *summary = &account->summary;
    const bool has_damage =
        summary->lost_writes > 0 || sections_is_certain(summary, SUMMARY_SPLIT_BRAIN);
    document_add_toned(document, BLOCK_VERDICT, has_damage ? TONE_BAD : TONE_PLAIN, "\t%s",
                       account->finding.data[0]);
    for (size_t i = 1; i < account->finding.count; i++)
        document_add(document, BLOCK_PARAGRAPH, "%s", account->finding.data[i]);
    add_reasons(document, account);
}

/* Adds the tables, the notes, and what cannot be told. */
static void add_details(struct document *document, const struct account *account) {
    document_add(document, BLOCK_HEADING, "Findings");
    for (int i = 0; i < ACCOUNT_TABLE_COUNT; i++) {
        /* The commands of a run have a section of their own. */
        if (i != ACCOUNT_FAULTS)
            add_table(document, &account->table[i]);
        if (i == ACCOUNT_OUTAGES && account_rows(&account->table[i]) > 1 &&
            account->summary.is_range[SUMMARY_DOWNTIME])
            document_add(document, BLOCK_REMARK,
                         "Each range is rounded outward, so the rows need not add up exactly to "
                         "the total downtime.");
    }

    add_each(document, BLOCK_PARAGRAPH, &account->notes);
    add_each(document, BLOCK_REMARK, &account->details);

    if (account->unknown.count > 0)
        document_add(document, BLOCK_HEADING, "%s", account->unknown_title);
    add_each(document, BLOCK_ITEM, &account->unknown);
}

/* ---- log files ---- */

static void draw_bar(void *timeline, const struct chart_bar *bar) {
    struct lane_stretch stretch = { .from_us = bar->from_us };
    int lane = bar->node;
    switch (bar->kind) {
    case BAR_LEADER:
        stretch.state = bar->is_certain ? LANE_LEADER : LANE_HEARSAY;
        stretch.detail = bar->term;
        break;
    case BAR_DOWNTIME:
        lane = TIMELINE_DOWNTIME;
        stretch.state = bar->is_certain ? LANE_DOWNTIME : LANE_POSSIBLE_DOWNTIME;
        break;
    case BAR_SPLIT_BRAIN:
        lane = TIMELINE_SPLIT_BRAIN;
        stretch.state = bar->is_certain ? LANE_SPLIT_BRAIN : LANE_POSSIBLE_SPLIT_BRAIN;
        break;
    }

    timeline_set(timeline, lane, stretch);
    timeline_set(timeline, lane, (struct lane_stretch){ .from_us = bar->until_us });
}

static void begin_timeline(struct timeline *timeline, const struct chart *chart) {
    *timeline = (struct timeline){
        .wall_clock = { chart->began_us, chart->has_year, chart->zone, chart->clock_node },
        .names.count = chart->nodes,
        .term_word = chart->term_word,
        .end_us = chart->end_us,
    };
    for (uint8_t node = 0; node < chart->nodes; node++)
        text_copy(timeline->names.of[node], NAME_BYTES, chart->name[node]);
}

static void add_numbers_of_logs(struct document *document, const struct summary *summary) {
    static const char *const meanings[SUMMARY_TIMES] = {
        [SUMMARY_FAILOVER] = "The longest time from a fault that struck the leader until another "
                             "node led. Logs show only roughly when a fault began.",
        [SUMMARY_DOWNTIME] = "The total time in which no leader could act, after the first "
                             "election. Clients usually measure more.",
        [SUMMARY_SPLIT_BRAIN] = "The total time in which two nodes could both act as the leader.",
    };
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++)
        sections_add_number(document, summary, number, meanings[number]);
}

void account_report_logs(struct document *document, const struct account *account,
                         const struct chronicle *chronicle, struct timeline *timeline) {
    const struct chart chart = chart_of(chronicle);
    begin_timeline(timeline, &chart);
    chart_draw_bars(chronicle, draw_bar, timeline);
    document->lacks_memory |= timeline->lacks_memory;

    struct text title = text_local(2 * PROGRAM_BYTES);
    struct text about = text_local(sizeof account->source + 1);
    text_addf(&title, "What happened to %s, ", chart.title);
    calendar_add_date(&title, chart.began_us, chart.has_year ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
    text_addf(&about, "%s.", account->source);
    sections_add_title(document, title.data, about.data);

    add_finding(document, account);
    add_numbers_of_logs(document, &account->summary);
    add_each(document, BLOCK_PARAGRAPH, &account->incident);

    if (chart.has_bars) {
        document_add(document, BLOCK_HEADING, "Timeline");
        document_add(
            document, BLOCK_REMARK,
            "Logs give some times only as ranges. The timeline shows one course of events that "
            "fits these ranges.");
        sections_add_plots(document, timeline, 0, timeline->end_us);
    }

    add_details(document, account);
}
