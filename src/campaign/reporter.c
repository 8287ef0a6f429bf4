/* Decides what is kept of which run, and writes the results in the format that was asked for. */
#include "campaign/reporter.h"

#include <limits.h>
#include <stdio.h>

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
#include "report/files.h"
#include "report/run_record.h"
#include "report/terminal.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/setup.h"
#include "runtime/threads/waiting.h"

static void note_error(struct reporter *self, enum err err, const struct err_info *info) {
    self->error_exit = exit_code_worse(self->error_exit, exit_code_report(err, info));
}

int reporter_open(struct reporter *self, const struct results_kind *kind,
                  const struct reporter_request *request) {
    const struct report_request *report = &request->report;
    *self =
        (struct reporter){ .request = *request,
                           .keep = { .wanted = request->keep, .overwrite = report->overwrite } };
    results_init(&self->results, kind);

    const int refusal = report_files_check(report);
    if (refusal != EXIT_HOLDS)
        return refusal;

    struct err_info info;
    if (request->keep != NULL && output_try_folder(request->keep, &info) != ERR_NONE)
        return exit_code_report(ERR_WRITE, &info);

    self->results.line = &self->request.report.line;
    self->results.command = results_command(&self->results, &(struct line_changes){ 0 });
    if (request->shard.count > 0)
        self->results.shard = request->shard;
    return EXIT_HOLDS;
}

/* Prints a document, and frees it. */
static void print_document(struct reporter *self, struct document *document) {
    FILE *out = self->request.out;
    self->results.lacks_memory |= document->lacks_memory;

    if (document->first != NULL && !document->lacks_memory) {
        waiting_erase();
        terminal_write(document, out);
        (void)fflush(out);
        output_note(out);
    }

    document_free(document);
}

void reporter_introduce(struct reporter *self) {
    struct document document = { 0 };
    if (self->request.format == RESULTS_TEXT && self->results.kind->introduce != NULL)
        self->results.kind->introduce(&self->results, &document);
    print_document(self, &document);
}

/* ---- each entry ---- */

static void announce(struct reporter *self, const struct entry *entry) {
    const struct results *results = &self->results;
    if (self->request.format != RESULTS_TEXT || results->kind->announce == NULL)
        return;

    struct document document = { 0 };
    results->kind->announce(results, entry, self->request.audience, &document);
    print_document(self, &document);
}

/* Serves --trace and --report with the run that now stands for its group. */
static enum err show_run(const struct reporter_request *request, struct entry *entry,
                         struct campaign_run *run, struct err_info *info) {
    const enum err err = request->report.path_count > 0 ? keep_record(entry, run, info) : ERR_NONE;
    if (err != ERR_NONE || request->trace == NULL || run->spec.trace != NULL)
        return err;

    struct text path = text_local(PATH_MAX);
    output_trace_name(request->trace, entry->group, &path);
    return keep_trace(run, request->report.overwrite, path.data, info);
}

/* What an error, a signal or a closed stdout has ended cannot be played again. */
static bool can_have_trace(const struct run_result *result) {
    if (result->has_scratch_trace || ferror(stdout))
        return result->has_scratch_trace;

    return result->verdict.exit == EXIT_VIOLATED ||
           (result->err == ERR_NONE && result->cause != CAUSE_INTERRUPTED);
}

static void keep_wanted(struct reporter *self, struct entry *entry, struct campaign_run *run) {
    const bool is_shown = results_is_worst_so_far(&self->results, entry);
    const bool has_failed = entry->exit == EXIT_VIOLATED && !entry->is_skipped;
    const bool had_record = entry->record != NULL;
    struct err_info info = { "" };

    if (self->request.keep != NULL || (is_shown && has_failed))
        keep_run(&self->keep, &self->results, entry, run);

    if (is_shown) {
        note_error(self, show_run(&self->request, entry, run, &info), &info);
    } else if (!had_record) {
        run_record_free(entry->record);
        entry->record = NULL;
    }
}

void reporter_take(struct reporter *self, struct entry *entry, struct campaign_run *run) {
    if (entry == NULL)
        return;

    announce(self, entry);
    if (run != NULL && can_have_trace(&run->result))
        keep_wanted(self, entry, run);
}

/* ---- the end ---- */

static void print_results(struct reporter *self) {
    const struct results *results = &self->results;
    FILE *out = self->request.out;
    struct document document = { 0 };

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
    }

    (void)fflush(out);
    output_note(out);
}

static void write_reports(struct reporter *self) {
    const bool has_folder = self->keep.folder[0] != '\0';
    if (!has_folder && self->request.report.path_count == 0)
        return;

    struct document report = { 0 };
    self->results.kind->describe(&self->results, FOR_REPORT, &report);
    self->error_exit =
        exit_code_worse(self->error_exit, report_files_write(&self->request.report, &report));
    if (has_folder)
        keep_report(&self->keep, &report, self->results.shard);
    document_free(&report);
}

static void print_kept(const struct reporter *self) {
    const struct results *results = &self->results;
    FILE *out = self->request.format == RESULTS_TEXT ? self->request.out : stderr;

    if (self->keep.err != ERR_NONE)
        print(stderr, "ringleader: %s is kept: %s\n",
              results->kept[0] != '\0' ? "not everything" : "nothing",
              self->keep.info.text[0] != '\0' ? self->keep.info.text : err_text(self->keep.err));
    if (results->kept[0] == '\0')
        return;

    struct text folder = text_local(PATH_MAX);
    const char *before = "Kept in ";
    for (const char *at = results->kept; results_next_line(&at, &folder); before = ", ")
        print(out, "%s%s", before, folder.data);
    print(out, ".%s%s\n", results->show[0] != '\0' ? " To see the failure: " : "", results->show);
}

static int finish(struct reporter *self) {
    if (!ferror(stdout))
        print_results(self);
    write_reports(self);
    print_kept(self);
    if (self->results.lacks_memory)
        note_error(self, ERR_NO_MEMORY, NULL);

    const int exit = exit_code_worse(self->results.exit, self->error_exit);
    if (exit != self->results.exit && self->request.format == RESULTS_TEXT)
        print(self->request.out, "%s the output is incomplete\n", verdict_word(exit));

    results_free(&self->results);
    return exit;
}

int reporter_close(struct reporter *self) {
    results_conclude(&self->results, signals_pending());
    return finish(self);
}

int reporter_retell(struct results *saved, const struct reporter_request *request) {
    const int refusal = report_files_check(&request->report);
    if (refusal != EXIT_HOLDS) {
        results_free(saved);
        return refusal;
    }

    struct reporter self = { .results = *saved, .request = *request };
    results_init(saved, saved->kind);
    results_conclude(&self.results, 0);
    reporter_introduce(&self);
    for (size_t i = 0; i < self.results.count; i++)
        announce(&self, self.results.entry[i]);
    return finish(&self);
}
