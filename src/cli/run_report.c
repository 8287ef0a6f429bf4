/* Puts the report of `run` together from the outcomes and the records of its scenarios. */
#include "cli/run_report.h"

#include <inttypes.h>

#include "cli/outcome.h"
#include "cli/scenario_job.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/unjudged.h"
#include "core/judge/verdict.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/repeat.h"
#include "report/report_job.h"
#include "report/sections.h"

/* Adds the verdict, and what a reader must know to trust it. */
static void add_verdict(struct document *document, const struct outcome *outcome) {
    sections_add_verdict(document, outcome->verdict.exit, outcome_reason(outcome).data);
    if (outcome->series != NULL)
        document_add(document, BLOCK_PARAGRAPH, "This is the run with the seed %" PRIu64 "; %s.",
                     outcome->header.seed, outcome->series);
    if (outcome->caveat != NULL)
        document_add(document, BLOCK_PARAGRAPH, "%s", outcome->caveat);
    if (outcome->hint[0] != '\0')
        document_add(document, BLOCK_PARAGRAPH, "%s", outcome->hint);
}

static void add_repetition(struct report_job *report, const struct scenario_job *job) {
    report_job_add_scenario_command(report, job->source, job->scenario, &job->header);
    repeat_add_remark(&report->document, &job->header);
}

static void add_only_run(struct report_job *report, const struct scenario_job *job,
                         const struct outcome *outcome) {
    struct document *document = &report->document;
    sections_add_run_title(document, &job->header);
    add_verdict(document, outcome);
    sections_add_numbers(document, &job->record->summary, &job->header);
    sections_add_course(document, job->record);

    document_add(document, BLOCK_HEADING, "How to repeat it");
    add_repetition(report, job);
    sections_add_settings(document, &job->header);
    sections_add_unjudged(document, &outcome->unjudged);
}

/* Adds the section of one of several runs.  If space is short, those that pass give way. */
static void add_one_of_several(struct report_job *report, const struct scenario_job *job,
                               const struct outcome *outcome) {
    struct document *document = &report->document;
    document->adds_minor = outcome->verdict.exit == EXIT_HOLDS;

    document_add(document, BLOCK_HEADING, "%s", outcome->name);
    sections_add_broken_rules(document, job->header.elect.broken);
    add_verdict(document, outcome);
    sections_add_numbers_line(document, &job->record->summary, &job->header);
    sections_add_timeline(document, job->record, job->record->timeline.end_us);
    sections_add_folded_course(document, job->record);

    document_add(document, BLOCK_FOLD, "How to repeat it, and the settings");
    document_add(document, BLOCK_PARAGRAPH, "%s", phrases_of(&job->header).about);
    add_repetition(report, job);
    sections_add_settings_table(document, &job->header);
    sections_add_unjudged(document, &outcome->unjudged);
    document_add(document, BLOCK_FOLD_END, "%s", "");
    document->adds_minor = false;
}

void run_report_add(struct run_report *self, const struct scenario_job *job,
                    const struct outcome *outcome) {
    const int exit = outcome->verdict.exit;
    if (job->record == NULL)
        return;

    self->played++;
    self->passed += exit == EXIT_HOLDS;
    self->exit = exit_code_worse(self->exit, exit);
    if (self->total == 1) {
        add_only_run(&self->job, job, outcome);
        return;
    }

    add_one_of_several(&self->job, job, outcome);
    sections_add_numbers_row(&self->rows, exit == EXIT_HOLDS ? TONE_PLAIN : TONE_BAD, outcome->name,
                             &job->record->summary, verdict_word(exit));
}

/* Adds the verdict of all scenarios and their table, above their sections. */
static void add_overview(struct run_report *self) {
    struct document *document = &self->job.document;
    struct text reason = text_local(200);
    const int unplayed = self->total - self->played;
    text_addf(&reason, "%d of %d scenarios passed", self->passed, self->total);
    if (unplayed > 0)
        text_addf(&reason, "; the command ended before %d of them were played", unplayed);

    document_go_to_top(document);
    sections_add_title(document, text_temp("%d scenarios", self->total), "");
    sections_add_verdict(
        document, exit_code_worse(self->exit, unplayed > 0 ? EXIT_INCONCLUSIVE : 0), reason.data);
    sections_add_numbers_head(document, "Scenario", "Verdict");
    document_take(document, &self->rows);
    sections_add_definitions(document, &self->job.records->header);
}

int run_report_close(struct run_report *self, int code) {
    if (self->total > 1 && self->played > 0)
        add_overview(self);
    return report_job_close(&self->job, code);
}
