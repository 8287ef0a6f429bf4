/* Puts the report of `survey` together, in the words of bench/survey/survey_words.h. */
#include "bench/survey/survey_report.h"

#include <ctype.h>
#include <stddef.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_words.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/repeat.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "systems/subject/report/system_report.h"

static bool has_damage(const struct survey_row *row) {
    if (survey_row_is_of_service(row))
        return row->line.failed_runs > 0;
    return row->status == SURVEY_MEASURED &&
           (row->line.value[SUMMARY_LOST_WRITES] > 0 || row->line.value[SUMMARY_SPLIT_BRAIN] > 0);
}

/* Adds the title and the conclusion.  A survey only measures, unless it is strict, so it has a word
 * such as FAIL only if its exit code is not 0. */
static void add_head(struct document *document, const struct survey *survey, int exit) {
    struct text title = text_local(SURVEY_WORDS_BYTES), method = text_local(SURVEY_WORDS_BYTES);
    struct text conclusion = text_local(SURVEY_WORDS_BYTES);
    text_add(&title, "What faults cost ");
    if (survey_is_of_service(survey) || survey_is_merged(survey))
        survey_describe_system(survey, &title);
    else
        text_addf(&title, "%s", phrases_of(&survey->header).name);

    survey_describe_method(survey, &method);
    if (!survey_is_merged(survey))
        system_describe_load(&survey->header, &method);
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

static void describe_remark(const struct survey_row *row, struct text *out) {
    if (row->status == SURVEY_NOT_RUN)
        text_add(out, "It was not run.");

    text_add(out, row->line.proof);
    text_add(out, row->status == SURVEY_MEASURED && row->line.remark[0] != '\0' ? " " : "");
    text_add(out, row->line.remark);
}

static void add_headings(struct document *document, const struct survey *survey) {
    struct text cells = text_local(SURVEY_WORDS_BYTES);
    text_add(&cells, "Fault");
    for (int column = 0; column < SURVEY_COLUMNS; column++) {
        const char *heading = survey_heading(column);
        if (!survey_has_column(survey, column))
            continue;

        text_add(&cells, "\t>");
        text_addf(&cells, "%c%s", toupper((unsigned char)heading[0]), heading + 1);
    }

    text_add(&cells, "\t~Remark");
    document_add_text(document, BLOCK_TABLE, TONE_PLAIN, cells.data);
}

static void add_row(struct document *document, const struct survey *survey,
                    const struct survey_row *row) {
    struct text cells = text_local(2 * SURVEY_WORDS_BYTES);
    text_add(&cells, row->name);
    for (int column = 0; column < SURVEY_COLUMNS; column++) {
        const char *median = row->line.median[column].data, *worst = row->line.worst[column].data;
        if (!survey_has_column(survey, column))
            continue;

        text_addf(&cells, "\t%s", median);
        if (!text_equal(median, worst))
            text_addf(&cells, " (worst: %s)", worst);
    }

    text_add_char(&cells, '\t');
    describe_remark(row, &cells);

    document_add_text(document, BLOCK_ROW, has_damage(row) ? TONE_BAD : TONE_PLAIN, cells.data);
}

static void add_table(struct document *document, const struct survey *survey) {
    add_headings(document, survey);
    for (int i = 0; i < survey->row_count; i++)
        add_row(document, survey, &survey->row[i]);

    const struct survey_legend legend = survey_legend(survey);
    for (int i = 0; i < legend.count; i++)
        document_add(document, BLOCK_TERM, "%s\t%s", legend.entry[i].word, legend.entry[i].meaning);
}

static void add_row_section(struct document *document, const struct survey_row *row,
                            const struct run_record *record) {
    struct text words = text_local(4 * SURVEY_WORDS_BYTES);
    text_add(&words, row->fault->meaning);
    for (int phase = 0; phase < SURVEY_TOLD_PHASES && row->status == SURVEY_MEASURED; phase++) {
        text_add_char(&words, ' ');
        text_add(&words, row->line.phase[phase]);
    }

    text_add_char(&words, ' ');
    describe_remark(row, &words);

    document_add(document, BLOCK_HEADING, "%s", row->name);
    if (row->status == SURVEY_MEASURED)
        sections_add_numbers_line(document, &row->summary, &record->header);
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
    if (survey_is_merged(survey))
        repeat_add_command(document, survey->command, NULL);
    else
        report_job_add_command(job);

    if (survey_again(survey) != NULL) {
        document_add(document, BLOCK_PARAGRAPH,
                     "To repeat only `%s`:", survey_first_failure(survey)->name);
        repeat_add_command(document, survey_again(survey), NULL);
    }

    /* A shard brings neither its events nor all its settings. */
    if (survey_is_merged(survey))
        return;

    repeat_add_remark(document, &survey->header);

    for (int i = 0; i < survey->row_count; i++) {
        if (records[i] != NULL)
            add_row_section(document, &survey->row[i], records[i]);
    }

    sections_add_settings(document, &survey->header);
}
