/* The three formats of `survey`. */
#include "bench/survey/survey_print.h"

#include <stdint.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_shard.h"
#include "bench/survey/survey_words.h"
#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/verdict.h"
#include "core/trace/summary.h"
#include "report/junit.h"
#include "runtime/io/manual.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/setup.h"

enum { LINE_COLUMNS = 80, FAULT_COLUMNS = 18, NUMBER_COLUMNS = 15 };

/* ---- text ------------------------------------------------------------------------------- */

/* Prints `lead` and then the words, wrapped below their beginning.  Prints nothing without words.
 */
static void print_wrapped(FILE *out, const char *lead, const char *words) {
    struct manual manual = { .out = out, .columns = LINE_COLUMNS };
    if (words[0] != '\0')
        manual_wrap(&manual, lead, words);
}

/* Returns how wide a column of the table is, which is 0 if the survey lacks it. */
static int width_of(const struct survey *survey, int column) {
    static const int of_service[SURVEY_COLUMNS] = {
        [SUMMARY_FAILOVER] = 14, [SUMMARY_DOWNTIME] = 12, [SUMMARY_SPLIT_BRAIN] = 14,
        [SURVEY_LAST_STEP] = 12, [SURVEY_VERDICT] = 10,
    };

    if (!survey_has_column(survey, column))
        return 0;
    return survey_is_of_service(survey) ? of_service[column] : NUMBER_COLUMNS;
}

/* Prints a line of the table: these cells, or with NULL the headings. */
static void print_cells(FILE *out, const struct survey *survey, const char *name,
                        const struct short_text cells[]) {
    print(out, "%-*s", FAULT_COLUMNS, name);
    for (int column = 0; column < SURVEY_COLUMNS; column++) {
        if (width_of(survey, column) > 0)
            print(out, "%*s", width_of(survey, column),
                  cells != NULL ? cells[column].data : survey_heading(column));
    }
    print(out, "\n");
}

/* Prints the conclusion; for a service with its verdict, and how to see a failure again. */
static void print_conclusion(FILE *out, const struct survey *survey) {
    struct manual manual = { .out = out, .columns = LINE_COLUMNS };
    struct text conclusion = text_local(SURVEY_WORDS_BYTES);
    survey_conclude(survey, &conclusion);
    print_wrapped(
        out,
        survey_is_of_service(survey) ? text_temp("%s  ", verdict_word(survey_verdict(survey))) : "",
        conclusion.data);
    if (survey_again(survey) == NULL)
        return;

    print(out, "\nTo repeat `%s`:\n", survey_first_failure(survey)->name);
    manual_command(&manual, 2, survey_again(survey));
}

static void begin_text(FILE *out, const struct survey *survey) {
    struct text system = text_local(SURVEY_WORDS_BYTES), method = text_local(SURVEY_WORDS_BYTES);
    survey_describe_system(survey, &system);
    survey_describe_method(survey, &method);
    print_wrapped(out, "", system.data);
    print_wrapped(out, "", method.data);

    print(out, "\n");
    print_cells(out, survey, "fault", NULL);
}

static void print_text_row(FILE *out, const struct survey *survey, const struct survey_row *row,
                           bool verbose) {
    const struct survey_line *line = &row->line;
    print_cells(out, survey, row->name, line->median);
    if (line->runs > 1)
        print_cells(out, survey, text_temp("  worst of %d", line->runs), line->worst);

    print_wrapped(out, "    ", line->proof);
    print_wrapped(out, "    ", line->remark);
    for (int phase = 0; verbose && phase < SURVEY_TOLD_PHASES; phase++)
        print_wrapped(out, "    ", line->phase[phase]);
}

static void end_text(FILE *out, const struct survey *survey) {
    const struct survey_legend legend = survey_legend(survey);
    print(out, "\nLegend (%s):\n",
          survey_is_of_service(survey) ? "`ringleader help locks` says more"
                                       : "`ringleader help results` defines the four numbers");
    for (int i = 0; i < legend.count; i++)
        print_wrapped(out, text_temp("  %-*s ", FAULT_COLUMNS, legend.entry[i].word),
                      legend.entry[i].meaning);

    print(out, "\n");
    print_conclusion(out, survey);
}

/* ---- JSON ------------------------------------------------------------------------------- */

/* Writes what was surveyed. */
static void put_subject(struct writer *out, const struct survey *survey) {
    const struct programs *programs = &survey->header.programs;
    struct text date = text_local(16);
    calendar_add_date(&date, survey->day_us, DATE_WITH_YEAR);

    writer_put(out, "version", program_version);
    writer_put(out, "program", programs->command);
    writer_put(out, "system", programs_setup(programs)->system);
    writer_put(out, "timeouts", programs_setup(programs)->timeouts);
    writer_put(out, "nodes", survey->header.elect.nodes);
    writer_put(out, "date", date.data);
    if (survey_is_of_service(survey)) {
        writer_put(out, "store_nodes", programs_setup(programs)->store_nodes);
        writer_put(out, "measured", programs_setup(programs)->works[0] != '\0' ? "work" : "belief");
    } else {
        writer_put(out, "fault_us", survey->fault_us);
    }
}

/* The list of faults has only the measured ones, and another has the names of the others. */
static void print_json(struct writer *out, const struct survey *survey) {
    writer_begin(out, NULL, '{');
    put_subject(out, survey);

    writer_begin(out, "faults", '[');
    for (int i = 0; i < survey->row_count; i++) {
        if (survey->row[i].status == SURVEY_MEASURED)
            writer_literal(out, NULL, survey->row[i].line.json, NULL);
    }
    writer_end(out);

    writer_begin(out, "not_measured", '[');
    for (int i = 0; i < survey->row_count; i++) {
        if (survey->row[i].status != SURVEY_MEASURED)
            writer_put(out, NULL, survey->row[i].name);
    }
    writer_end(out);

    writer_begin(out, "left_out", '{');
    for (int i = 0; i < survey->left_out_count; i++)
        writer_put(out, survey->left_out[i].fault->name, survey->left_out[i].why);
    writer_end(out);

    writer_bool(out, "interrupted", survey->signal != 0, NULL);
    if (survey_is_of_service(survey)) {
        writer_put(out, "verdict", verdict_word(survey_verdict(survey)));
        writer_put(out, "repeat", survey_again(survey));
    }

    struct text conclusion = text_local(SURVEY_WORDS_BYTES);
    survey_conclude(survey, &conclusion);
    writer_put(out, "conclusion", conclusion.data);
    if (survey->shard > 0)
        survey_shard_put(out, survey);
    writer_end(out);
}

/* ---- JUnit ------------------------------------------------------------------------------ */

/* Adds a measured row as a case.  Its result agrees with the exit code, so lost writes fail it only
 * in a strict survey.  Its output has the four numbers and the details in any case. */
static void add_measured_case(struct junit *junit, const struct survey *survey,
                              const struct survey_row *row) {
    const struct survey_line *line = &row->line;
    enum junit_result result = line->exit == EXIT_VIOLATED ? JUNIT_FAILED : JUNIT_ERROR;
    if (line->exit == EXIT_HOLDS)
        result = line->is_void ? JUNIT_SKIPPED : JUNIT_PASSED;

    junit_case(junit, row->name, line->took_us, result, line->reason);
    junit_output(junit, row->fault->meaning);
    junit_output(junit, line->numbers);
    junit_output(junit, line->proof);
    if (line->remark[0] != '\0')
        junit_output(junit, line->remark);
    if (line->failed_runs > 0 && !survey->strict)
        junit_output(junit, "This fault would fail a run. A survey only measures; with --strict, "
                            "this test case fails.");

    for (int phase = 0; phase < SURVEY_TOLD_PHASES; phase++) {
        if (line->phase[phase][0] != '\0')
            junit_output(junit, line->phase[phase]);
    }
}

static void print_junit(FILE *out, const struct survey *survey) {
    struct junit junit;
    junit_begin(&junit, out, "ringleader survey");

    for (const struct survey_row *row = survey->row; row < survey->row + survey->row_count; row++) {
        if (row->status == SURVEY_MEASURED)
            add_measured_case(&junit, survey, row);
        else if (row->status == SURVEY_FAILED)
            junit_case(&junit, row->name, row->line.took_us, JUNIT_ERROR, row->line.reason);
        else if (survey_is_merged(survey))
            junit_case(&junit, row->name, 0, JUNIT_ERROR, "no shard has measured this fault");
        else
            junit_case(&junit, row->name, 0, JUNIT_SKIPPED, "the survey stopped before this fault");
    }

    junit_end(&junit);

    /* XML has no place for the conclusion, which also says what --strict would make of it. */
    if (out == stdout) {
        fflush(out);
        print_conclusion(stderr, survey);
    }
}

/* ---- any format ------------------------------------------------------------------------- */

void survey_print_begin(struct survey_printer *self, const struct survey *survey) {
    self->survey = survey;
    if (self->format == SURVEY_TEXT)
        begin_text(self->out, survey);
}

void survey_print_row(struct survey_printer *self, const struct survey_row *row) {
    if (self->format == SURVEY_TEXT && row->status != SURVEY_NOT_RUN)
        print_text_row(self->out, self->survey, row, self->verbose);
}

void survey_print_end(struct survey_printer *self, const struct survey *survey) {
    if (self->format == SURVEY_TEXT)
        end_text(self->out, survey);
    else if (self->format == SURVEY_JSON)
        print_json(&(struct writer){ .out = self->out, .json = true }, survey);
    else
        print_junit(self->out, survey);
}
