/* Makes a report like that of `run` from the history of the dashboard. */
#include "tui/pages/save_report.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/files.h"
#include "report/run_record.h"
#include "runtime/io/output.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/pages/save.h"
#include "campaign/entry_blocks.h"
#include "campaign/results.h"
#include "campaign/run_entry.h"

/* Returns a record of the events that the history still has, or NULL without memory. */
static struct run_record *record_history(const struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    struct event event;
    struct moment *earliest = calloc(1, sizeof *earliest);
    struct run_record *record = earliest != NULL ? run_record_new(&d->session->header) : NULL;
    if (record == NULL) {
        free(earliest);
        return NULL;
    }

    if (history->first > 0)
        run_record_skip(record, history_view(history, earliest, history->first)->state);
    free(earliest);

    for (size_t number = history->first; number < history->count; number++)
        run_record_event(record, history_get(history, number, &event));

    run_record_end(record, dashboard_newest_us(d));
    return record;
}

static void describe_run(const struct dashboard *d, struct run_record *record,
                         struct document *document) {
    struct results results;
    results_init(&results, NULL);
    struct entry *entry = run_entry_add_session(&results, d->session, record->timeline.end_us, "");
    document->lacks_memory |= entry == NULL;

    if (entry != NULL) {
        entry->summary = record->summary;
        entry->record = record;
        entry_blocks_add_report(document, &results, entry);
        entry->record = NULL;
    }

    results_free(&results);
}

/* Writes the document to a new file, whose extension is known.  On false, *info says why not. */
static bool write_new(const struct dashboard *d, const struct document *document, const char *file,
                      struct err_info *info) {
    enum document_format format = DOCUMENT_HTML;
    (void)document_format_of(file, &format);

    FILE *out = output_new(file, d->scripted, info);
    const bool has_memory = out == NULL || document_write(document, format, out);
    if (!output_close_new(out, file, info))
        return false;
    if (has_memory)
        return true;

    unlink(file);
    output_refuse(file, ERR_NO_MEMORY, err_text(ERR_NO_MEMORY), info);
    return false;
}

/* Makes the report, and writes it to `file` and, unless that is "", to `second`. */
static bool write_files(struct dashboard *d, const char *file, const char *second) {
    struct document document = { 0 };
    struct err_info info;
    struct run_record *record = record_history(d);
    if (record == NULL)
        return answer_refuse(d, "%s", err_text(ERR_NO_MEMORY));

    describe_run(d, record, &document);

    const bool is_written = write_new(d, &document, file, &info) &&
                            (second[0] == '\0' || write_new(d, &document, second, &info));
    const bool is_early = summary_downtime_is_provisional(&record->summary);
    document_free(&document);
    run_record_free(record);
    if (!is_written)
        return answer_refuse(d, "%s", info.text);

    if (is_early) {
        answer_with(d, "not read back yet, so export again later; wrote %s", file);
        return true;
    }

    answer_with(d, "wrote the report to %s%s", file, second[0] != '\0' ? " and .md" : "");
    return true;
}

bool save_report(struct dashboard *d, const char *path) {
    char file[SAVE_PATH_BYTES], second[SAVE_PATH_BYTES] = "";
    enum document_format format;
    if (d->reading)
        return answer_refuse(d, "the recording is still being read; try again in a moment");

    save_name_file(path, ".html", file);
    if (!document_format_of(file, &format))
        return answer_refuse(d, "expected the name of a file that ends in .html or .md");
    if (path[0] == '\0')
        text_format(second, sizeof second, "%.*s.md", (int)(strlen(file) - strlen(".html")), file);

    return write_files(d, file, second);
}

void save_report_by_key(struct dashboard *d) {
    save_report(d, "");
}
