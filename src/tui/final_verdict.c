/* Builds the final verdict.  It covers the whole run, even if the screen was showing the past. */
#include "tui/final_verdict.h"

#include <stdio.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/verdict.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "runtime/session/comparison.h"
#include "runtime/session/session.h"
#include "tui/model/dashboard.h"
#include "tui/subject_tui.h"
#include "tui/tui_options.h"
#include "campaign/campaign.h"
#include "campaign/entry_blocks.h"
#include "campaign/results.h"
#include "campaign/run_entry.h"
#include "core/base/error.h"
#include "report/document.h"
#include "report/sections.h"
#include "report/terminal.h"

static struct document captured;

static bool has_busy_mark(const struct summary *summary) {
    bool has_mark = summary->app.is_busy;
    for (int i = 0; i < SUMMARY_TIME_METRIC_COUNT; i++)
        has_mark |= summary->is_busy[i];
    return has_mark;
}

/* Captures one session's verdict.  The heading includes the elapsed time, since the user may quit
 * at any point.  `label` distinguishes two clusters, or is "". */
static void capture_session(struct session *session, const char *label) {
    struct text name = text_local(RUN_NAME_BYTES);
    const struct trace_header *header = &session->header;
    const struct run_title title = subject_title(header, SCREEN_COLS);
    const int64_t now_us = time_max(session->now_us, session->monitor.state.now_us);

    if (label[0] != '\0')
        text_appendf(&name, "%s, ", label);
    else if (title.verdict_name[0] != '\0')
        text_appendf(&name, "%s, ", text_excerpt(title.verdict_name, 80));
    text_appendf(&name, "after %s", summary_time(now_us).data);

    struct results results;
    results_init(&results, NULL);
    const struct entry *entry = run_entry_add_session(&results, session, now_us, name.data);

    /* After an error there is no verdict, and the error has been printed. */
    if (entry->is_measured) {
        entry_blocks_add(&captured, entry, FOR_TERMINAL);
        if (entry->cause == CAUSE_BUSY_MACHINE || has_busy_mark(&entry->summary))
            sections_add_busy_note(&captured, BLOCK_LINES, &entry->summary);
    }

    results_free(&results);
}

void final_verdict_capture(const struct dashboard *d) {
    struct text label = text_local(100);
    document_free(&captured);
    captured.is_ascii = d->is_ascii;

    if (d->comparison != NULL)
        comparison_append_label(d->comparison, COMPARISON_FIRST, &label);
    capture_session(d->session, label.data);
    if (d->comparison == NULL)
        return;

    label = text_init(label.data, label.capacity);
    comparison_append_label(d->comparison, COMPARISON_SECOND, &label);
    capture_session(&d->comparison->session, label.data);
}

void final_verdict_print(FILE *out) {
    terminal_write(&captured, out);
    document_free(&captured);
}
