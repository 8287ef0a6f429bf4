/* Puts the report of `survey` together, in the words of commands/survey_words.h. */
#include "commands/survey_report.h"

#include "base/error.h"
#include "base/text.h"
#include "commands/report_job.h"
#include "commands/survey.h"
#include "commands/survey_words.h"
#include "report/document.h"
#include "report/repeat.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "trace/header.h"
#include "trace/summary.h"

static bool has_damage(const struct survey_row *row) {
    return row->status == SURVEY_MEASURED &&
           (row->summary.lost_writes > 0 || row->summary.split_brain_us > 0);
}

/* Adds the title and the conclusion.  A survey only measures, unless it is strict, so it has a word
 * such as FAIL only if its exit code is not 0. */
static void add_head(struct document *document, const struct survey *survey, int exit) {
    struct text title = text_local(SURVEY_WORDS_BYTES), method = text_local(SURVEY_WORDS_BYTES);
    struct text conclusion = text_local(SURVEY_WORDS_BYTES);
    text_add(&title, "What faults cost ");
    sections_name_setup(&survey->header, &title);

    survey_describe_method(survey, &method);
    sections_describe_load(&survey->header, &method);
    survey_conclude(survey, &conclusion);
    sections_add_title(document, title.data, method.data);

    enum tone tone = TONE_PLAIN;
    for (int i = 0; i < survey->row_count; i++)
        tone = has_damage(&survey->row[i]) ? TONE_BAD : tone;
    if (exit == EXIT_HOLDS && !survey->strict)
        document_add_toned(document, BLOCK_VERDICT, tone, "\t%s", conclusion.data);
    else
        sections_add_verdict(document, exit, conclusion.data);
}

static void add_table(struct document *document, const struct survey *survey) {
    bool has_remarks = false;
    for (int i = 0; i < survey->row_count; i++)
        has_remarks |= survey->row[i].status == SURVEY_NOT_RUN ||
                       survey->row[i].remark[0] != '\0' || survey->row[i].summary.machine_busy;

    sections_add_numbers_head(document, "Fault", has_remarks ? "~Remark" : NULL);
    for (const struct survey_row *row = survey->row; row < survey->row + survey->row_count; row++) {
        const struct summary summary =
            row->status == SURVEY_MEASURED ? row->summary : summary_unmeasured();
        struct text remark = text_local(SURVEY_WORDS_BYTES);
        if (row->status == SURVEY_NOT_RUN)
            text_add(&remark, "It was not run.");
        else
            survey_describe_remark(row, &remark);

        sections_add_numbers_row(document, has_damage(row) ? TONE_BAD : TONE_PLAIN,
                                 row->fault->name, &summary, has_remarks ? remark.data : NULL);
    }

    const struct survey_legend legend = survey_legend(survey);
    for (int i = 0; i < legend.count; i++)
        document_add(document, BLOCK_TERM, "%s\t%s", legend.entry[i].word, legend.entry[i].meaning);
}

static void add_row_section(struct document *document, const struct survey_row *row,
                            const struct run_record *record) {
    struct text words = text_local(4 * SURVEY_WORDS_BYTES);
    text_add(&words, row->fault->meaning);
    for (enum survey_phase phase = SURVEY_DURING;
         phase <= SURVEY_OVER && row->status == SURVEY_MEASURED; phase++) {
        text_add_char(&words, ' ');
        survey_describe_phase(row, phase, &words);
    }

    text_add_char(&words, ' ');
    survey_describe_remark(row, &words);

    document_add(document, BLOCK_HEADING, "%s", row->fault->name);
    if (row->status == SURVEY_MEASURED)
        sections_add_numbers_line(document, &row->summary);
    document_add(document, BLOCK_PARAGRAPH, "%s", words.data);
    sections_add_timeline(document, record, record->timeline.end_us);
    sections_add_folded_course(document, record);
}

void survey_report(struct report_job *job, const struct survey *survey,
                   struct run_record *const records[], int exit) {
    struct document *document = &job->document;
    add_head(document, survey, exit);
    add_table(document, survey);

    document_add(document, BLOCK_HEADING, "How to repeat it");
    report_job_add_command(job);
    repeat_add_remark(document, &survey->header);

    for (int i = 0; i < survey->row_count; i++) {
        if (records[i] != NULL)
            add_row_section(document, &survey->row[i], records[i]);
    }

    sections_add_settings(document, &survey->header);
}
