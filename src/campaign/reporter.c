/* Decides which runs to save, and writes the results in the requested format. */
#include "campaign/reporter.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "campaign/campaign.h"
#include "campaign/save.h"
#include "campaign/results.h"
#include "campaign/results_ci.h"
#include "campaign/results_json.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/report_files.h"
#include "report/run_record.h"
#include "report/terminal.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/waiting.h"

static void report_error(struct reporter *self, enum err err, const struct err_info *info) {
    self->write_error_exit =
        exit_code_most_severe(self->write_error_exit, diagnostics_report(err, info));
}

int reporter_open(struct reporter *self, const struct results_kind *kind,
                  const struct reporter_request *request) {
    const struct report_request *report = &request->report;
    *self = (struct reporter){ .request = *request,
                               .save = { .requested_path = request->save_path,
                                         .overwrite = report->overwrite } };
    results_init(&self->results, kind);

    const int check_exit = report_files_check(report);
    if (check_exit != EXIT_PASS)
        return check_exit;

    struct err_info info;
    if (request->save_path != NULL && strlen(request->save_path) >= SAVE_DIR_BYTES)
        return diagnostics_usage_error("--keep: the path is longer than %d bytes",
                                       SAVE_DIR_BYTES - 1);
    if (request->save_path != NULL &&
        output_check_dir_writable(request->save_path, &info) != ERR_NONE)
        return diagnostics_report(ERR_WRITE, &info);

    self->results.command_line = &self->request.report.line;
    self->results.command = results_format_command(&self->results, &(struct command_line_edits){});
    if (request->shard.count > 0)
        self->results.shard = request->shard;

    /* The command identifies the campaign when its shards are merged. */
    if (request->shard.count > 1 && self->results.command[0] == '\0')
        return diagnostics_usage_error("--shard: the command line is longer than %d bytes",
                                       COMMAND_LINE_BYTES - 1);
    return EXIT_PASS;
}

static void print_document(struct reporter *self, struct document *document) {
    FILE *out = self->request.out;
    if (document->first != NULL) {
        waiting_erase();
        terminal_write(document, out);
        (void)fflush(out);
        output_record_error(out);
    }

    document_free(document);
}

void reporter_print_header(struct reporter *self) {
    struct document document = {};
    struct text line = text_local(RUN_LINE_BYTES + PATH_MAX);
    const char *unread = self->request.format == RESULTS_TEXT ? self->results.unread : "";
    while (results_next_line(&unread, &line))
        document_add(&document, BLOCK_RESULT, "%s\t%s", verdict_label(EXIT_INCONCLUSIVE),
                     line.data);
    if (self->request.format == RESULTS_TEXT && self->results.kind->describe_header != NULL)
        self->results.kind->describe_header(&self->results, &document);
    print_document(self, &document);
}

/* ---- entries ---- */

static void print_entry(struct reporter *self, const struct entry *entry) {
    const struct results *results = &self->results;
    if (self->request.format != RESULTS_TEXT || results->kind->describe_entry == NULL)
        return;

    struct document document = {};
    results->kind->describe_entry(results, entry, self->request.audience, &document);
    print_document(self, &document);
}

enum err reporter_trace_path(const struct reporter_request *request, const char *name,
                             char out[PATH_MAX], struct err_info *info) {
    struct text path = text_init_exact(out, PATH_MAX);
    output_expand_trace_path(request->trace_path, name, &path);
    if (path.truncated)
        return err_describe(info, ERR_USAGE, "--trace: the path is longer than %d bytes",
                            PATH_MAX - 1);
    return output_check_overwrite(request->report.overwrite, out, OUTPUT_TRACE, info);
}

/* Exports `run`, the worst of its group so far, for --trace and --report. */
static enum err export_run(const struct reporter_request *request, struct entry *entry,
                           struct campaign_run *run, struct err_info *info) {
    const enum err err =
        request->report.path_count > 0 ? save_load_record(entry, run, info) : ERR_NONE;
    if (err != ERR_NONE || request->trace_path == NULL || run->spec.trace_path != NULL)
        return err;

    char path[PATH_MAX];
    if (reporter_trace_path(request, entry->group, path, info) != ERR_NONE)
        return ERR_WRITE;
    if (!run_has_result(&run->result) && output_keep_earlier(path))
        return ERR_NONE;
    return save_trace(run, request->report.overwrite, path, info);
}

/* A run that was ended by an error, a signal or a closed stdout cannot be reproduced. */
static bool can_have_trace(const struct run_result *result) {
    if (result->has_scratch_trace || ferror(stdout))
        return result->has_scratch_trace;

    return result->verdict.exit == EXIT_VIOLATED ||
           (result->err == ERR_NONE && result->cause != CAUSE_INTERRUPTED);
}

static void save_requested(struct reporter *self, struct entry *entry, struct campaign_run *run) {
    const bool is_worst = results_is_worst_so_far(&self->results, entry);
    const bool has_failed =
        (entry->exit_code == EXIT_VIOLATED || save_is_failed_start(run)) && !entry->is_skipped;
    const bool had_record = entry->record != NULL;
    struct err_info info = {};

    if (self->request.save_path != NULL || (is_worst && has_failed))
        save_run(&self->save, &self->results, entry, run);

    if (is_worst) {
        report_error(self, export_run(&self->request, entry, run, &info), &info);
    } else if (!had_record) {
        run_record_free(entry->record);
        entry->record = NULL;
    }
}

void reporter_add(struct reporter *self, struct entry *entry, struct campaign_run *run) {
    print_entry(self, entry);
    if (run != NULL && can_have_trace(&run->result))
        save_requested(self, entry, run);
}

/* ---- final output ---- */

static void print_results(struct reporter *self) {
    const struct results *results = &self->results;
    FILE *out = self->request.out;
    struct document document = {};

    switch (self->request.format) {
    case RESULTS_TEXT:
        results->kind->describe(results, self->request.audience, &document);
        print_document(self, &document);
        break;
    case RESULTS_JSON:
        results_json_write(results, out);
        break;
    case RESULTS_JUNIT:
        results_write_junit(results, out);
        break;
    case RESULTS_TAP:
        results_write_tap(results, out);
        break;
    case RESULTS_FILES_ONLY:
        break;
    }

    (void)fflush(out);
    output_record_error(out);
}

static bool is_result(const struct results *results, const struct entry *entry) {
    if (entry->exit_code == EXIT_VIOLATED)
        return true;
    if (entry->is_measured)
        return entry->cause != CAUSE_NOT_STARTED && entry->cause != CAUSE_INTERRUPTED;

    /* A search has a verdict, but no metrics.  An interrupted one has passed only so far. */
    return results->ending < ENDING_INTERRUPTED &&
           (entry->exit_code == EXIT_PASS ||
            (entry->exit_code == EXIT_INCONCLUSIVE && entry->cause != CAUSE_INTERRUPTED &&
             entry->cause != CAUSE_BUSY_MACHINE));
}

/* Returns false if the runs did not start, or were stopped before any had a verdict. */
static bool has_any_result(const struct results *results) {
    size_t skipped = 0;
    for (size_t i = 0; i < results->count; i++) {
        if (results->entries[i]->is_skipped)
            skipped++;
        else if (is_result(results, results->entries[i]))
            return true;
    }

    return skipped == results->count && results->ending < ENDING_INTERRUPTED;
}

static void write_reports(struct reporter *self) {
    const bool has_dir = self->save.path[0] != '\0';
    if (!has_dir && self->request.report.path_count == 0)
        return;

    const bool has_result = has_any_result(&self->results);
    struct document report = {};
    self->request.report.keeps_earlier = !has_result;
    self->results.kind->describe(&self->results, FOR_REPORT, &report);
    self->write_error_exit = exit_code_most_severe(
        self->write_error_exit, report_files_write(&self->request.report, &report));
    if (has_dir)
        save_campaign_report(&self->save, &report, self->results.shard, has_result);
    document_free(&report);
}

static void print_saved(const struct reporter *self) {
    const struct results *results = &self->results;
    FILE *out = self->request.format == RESULTS_TEXT ? self->request.out : stderr;

    if (self->save.err != ERR_NONE)
        print(stderr, "ringleader: %s was saved: %s\n",
              results->saved_dirs[0] != '\0' ? "not everything" : "nothing",
              self->save.info.text[0] != '\0' ? self->save.info.text : err_text(self->save.err));
    if (results->saved_dirs[0] == '\0')
        return;

    struct text dir = text_local(PATH_MAX);
    const char *before = "Saved in ";
    for (const char *at = results->saved_dirs; results_next_line(&at, &dir); before = ", ")
        print(out, "%s%s", before, dir.data);
    print(out, ".%s%s\n", results->show_command[0] != '\0' ? " To see the failure: " : "",
          results->show_command);
    if (self->save.start_logs_path[0] != '\0')
        print(out, "The logs of the failed start are in %s.\n", self->save.start_logs_path);
}

static int finish(struct reporter *self) {
    if (!ferror(stdout))
        print_results(self);
    write_reports(self);
    print_saved(self);
    if (self->request.save_path != NULL && self->save.err != ERR_NONE)
        self->write_error_exit = exit_code_most_severe(self->write_error_exit, EXIT_ENVIRONMENT);

    const int exit = exit_code_most_severe(self->results.exit_code, self->write_error_exit);
    if (exit != self->results.exit_code && self->request.format == RESULTS_TEXT)
        print(self->request.out, "%s the output is incomplete\n", verdict_label(exit));

    results_free(&self->results);
    return exit;
}

int reporter_close(struct reporter *self) {
    results_conclude(&self->results, signals_pending());
    return finish(self);
}

int reporter_print_loaded(struct results *saved, const struct reporter_request *request) {
    const int check_exit = report_files_check(&request->report);
    if (check_exit != EXIT_PASS) {
        results_free(saved);
        return check_exit;
    }

    struct reporter self = { .results = *saved, .request = *request };
    results_init(saved, saved->kind);
    results_conclude(&self.results, 0);
    reporter_print_header(&self);
    for (size_t i = 0; i < self.results.count; i++)
        print_entry(&self, self.results.entries[i]);
    return finish(&self);
}
