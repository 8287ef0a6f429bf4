/* Saves scenarios, reports and screenshots.  Never overwrites a file or leaves a partial one.  A
 * key script may write only below the working directory. */
#include "tui/pages/save_to_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "campaign/entry_blocks.h"
#include "campaign/results.h"
#include "campaign/run_entry.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/threads/memory.h"
#include "tui/draw/screenshot.h"
#include "tui/model/status_message.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/pages/screen.h"
#include "tui/themes.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/report_files.h"
#include "report/reproduce.h"
#include "report/run_record.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"
#include "tui/model/limits.h"

enum { SAVE_PATH_BYTES = PROMPT_LINE_BYTES + 40 };

static void generate_name(const char *extension, char out[SAVE_PATH_BYTES]) {
    enum { TRIES_MAX = 99 };
    const time_t now = time(NULL);
    char stem[40] = "ringleader";
    struct tm local;
    if (localtime_r(&now, &local) != NULL)
        (void)strftime(stem, sizeof stem, "ringleader-%Y%m%d-%H%M%S", &local);

    ENSURE(text_format_exact(out, SAVE_PATH_BYTES, "%s%s", stem, extension));
    for (int number = 2; number <= TRIES_MAX && access(out, F_OK) == 0; number++)
        ENSURE(text_format_exact(out, SAVE_PATH_BYTES, "%s-%d%s", stem, number, extension));
}

static void build_file_name(const char *path, const char *extension, char out[SAVE_PATH_BYTES]) {
    if (*path == '\0') {
        generate_name(extension, out);
        return;
    }

    const char *slash = strrchr(path, '/');
    const bool has_extension = strchr(slash == NULL ? path : slash, '.') != NULL;
    ENSURE(text_format_exact(out, SAVE_PATH_BYTES, "%s%s", path, has_extension ? "" : extension));
}

bool save_scenario(struct dashboard *d, const char *path) {
    const struct trace_header *header = &d->session->header;
    char file[SAVE_PATH_BYTES], name[NAME_BYTES];
    build_file_name(path, ".ring", file);

    /* The scenario's name is the file's base name, cut to one word. */
    const char *base = strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    size_t length = strcspn(base, " \t#");
    const size_t extension = strlen(".ring");
    if (length > extension && strncmp(base + length - extension, ".ring", extension) == 0)
        length -= extension;
    if (length == 0)
        text_copy(name, sizeof name, "recorded");
    else
        text_format(name, sizeof name, "%.*s", (int)length, base);

    struct err_info info;
    struct output_file out;
    if (output_create(&out, file, d->is_scripted, &info) != ERR_NONE)
        return status_message_error(d, "%s", info.text);

    command_log_write_scenario(d->command_log, dashboard_present(d)->state, header, name,
                               out.stream);
    if (output_file_close(&out, &info) != ERR_NONE)
        return status_message_error(d, "%s", info.text);

    struct text command = text_local(COMMAND_LINE_BYTES);
    reproduce_format_file_command(header, file, 0, &command);

    struct text message = status_message_begin(d);
    text_append(&message, "saved; run it again: ");
    text_append(&message, command.data);

    return true;
}

void save_scenario_by_key(struct dashboard *d) {
    save_scenario(d, "");
}

bool save_screen(struct dashboard *d, const char *path) {
    char file[SAVE_PATH_BYTES];
    enum screenshot_format format;
    build_file_name(path, ".svg", file);
    if (!screenshot_format_from_path(file, &format))
        return status_message_error(d, "expected a file name that ends in .txt, .ans or .svg");

    screen_draw(d); /* redraw without the prompt */
    struct err_info info;
    struct output_file out;
    if (output_create(&out, file, d->is_scripted, &info) != ERR_NONE)
        return status_message_error(d, "%s", info.text);

    screenshot_write(d->cells, format, d->theme, out.stream);
    if (output_file_close(&out, &info) != ERR_NONE)
        return status_message_error(d, "%s", info.text);

    status_message_info(d, "saved the screen as %s", file);
    return true;
}

/* ---- reports ---- */

/* Returns a run record of the events still in the history. */
static struct run_record *record_history(const struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    struct event event;
    struct history_cursor *earliest = xcalloc(1, sizeof *earliest);
    struct run_record *record = run_record_new(&d->session->header);

    if (history->first_retained > 0)
        run_record_start_from(record,
                              history_view(history, earliest, history->first_retained)->state);
    free(earliest);

    for (size_t number = history->first_retained; number < history->count; number++)
        run_record_handle_event(record, history_get(history, number, &event));

    run_record_finish(record, dashboard_newest_us(d));
    return record;
}

static void describe_run(const struct dashboard *d, struct run_record *record,
                         struct document *document) {
    struct results results;
    results_init(&results, NULL);
    struct entry *entry = run_entry_add_session(&results, d->session, record->timeline.end_us, "");
    entry->summary = record->summary;
    entry->record = record;
    entry_blocks_add_report(document, &results, entry);
    entry->record = NULL;

    results_free(&results);
}

/* Writes the document to a new file with a valid extension.  On failure, sets *info and returns
 * false. */
static bool write_new(const struct dashboard *d, const struct document *document, const char *file,
                      struct err_info *info) {
    enum document_format format = DOCUMENT_HTML;
    (void)document_format_of(file, &format);

    struct output_file out;
    if (output_create(&out, file, d->is_scripted, info) != ERR_NONE)
        return false;

    document_write(document, format, out.stream);
    return output_file_close(&out, info) == ERR_NONE;
}

static bool write_files(struct dashboard *d, const char *file, const char *second) {
    struct document document = {};
    struct err_info info;
    struct run_record *record = record_history(d);

    describe_run(d, record, &document);

    const bool is_written = write_new(d, &document, file, &info) &&
                            (second[0] == '\0' || write_new(d, &document, second, &info));
    const bool is_provisional = summary_downtime_is_provisional(&record->summary);
    document_free(&document);
    run_record_free(record);
    if (!is_written)
        return status_message_error(d, "%s", info.text);

    if (is_provisional) {
        status_message_info(d, "writes not yet verified, export again later; wrote %s", file);
        return true;
    }

    status_message_info(d, "wrote the report to %s%s", file, second[0] != '\0' ? " and .md" : "");
    return true;
}

bool save_report(struct dashboard *d, const char *path) {
    char file[SAVE_PATH_BYTES], second[SAVE_PATH_BYTES] = "";
    enum document_format format;
    if (d->is_loading)
        return status_message_error(d, "the recording is still being read; try again in a moment");

    build_file_name(path, ".html", file);
    if (!document_format_of(file, &format))
        return status_message_error(d, "expected the name of a file that ends in .html or .md");
    if (path[0] == '\0')
        ENSURE(text_format_exact(second, sizeof second, "%.*s.md",
                                 (int)(strlen(file) - strlen(".html")), file));

    return write_files(d, file, second);
}

void save_report_by_key(struct dashboard *d) {
    save_report(d, "");
}
